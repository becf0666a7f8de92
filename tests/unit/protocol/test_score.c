/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests the scheduling of heuristics and the score that results from them
 * (qdiskd/core/protocol/score.c). No program is run. See doc/protocol.txt, "Heuristics". */
#include <stdio.h>

#include "protocol_fixture.h"
#include "qd_score.h"

static struct qd_config config;
static struct qd_score score;
static const struct qd_params tko_10 = { .timings = { 1000, 10, 3, 2, 5 },
					 .token_ms = 21000,
					 .consensus_ms = 25200 };
#define NEXT UINT64_C(5000000)

static void empty(void)
{
	memset(&config, 0, sizeof(config));
	memset(&score, 0xA5, sizeof(score));
}

static void heuristic(uint32_t points, uint32_t interval_ms, uint32_t tko)
{
	struct qd_heuristic *h = &config.heuristic[config.heuristic_count++];

	h->score = points;
	h->interval_ms = interval_ms;
	h->tko = tko;
}

/* Run heuristic 0 once, when it is next due, with the result `end`. */
static enum qd_heuristic_change run(enum qd_heuristic_end end)
{
	uint64_t now = score.heuristic[0].next_ms;

	assert_int_equal(qd_score_due(&score, now), 0);
	return qd_score_ended(&score, 0, end, now + 10);
}

static void one(void)
{
	empty();
	heuristic(3, 2000, 3);
	qd_score_init(&score, &config, &tko_10, NEXT);
}

static void one_up(void)
{
	one();
	(void)run(QD_RUN_OK);
}

/* ---- Sum ---- */

TEST(score_without_heuristics_is_1_of_1, empty)
{
	uint32_t got, max;

	qd_score_init(&score, &config, &tko_10, NEXT);
	qd_score_sum(&score, &got, &max);
	assert_int_equal(got, 1);
	assert_int_equal(max, 1);
}

TEST(score_is_sum_of_heuristics_that_are_up, empty)
{
	uint32_t got, max;

	heuristic(1, 2000, 3);
	heuristic(2, 2000, 3);
	heuristic(4, 2000, 3);
	qd_score_init(&score, &config, &tko_10, NEXT);
	for (int i = 0; i < 3; i++)
		assert_int_equal(qd_score_due(&score, NEXT), i);
	(void)qd_score_ended(&score, 0, QD_RUN_OK, NEXT + 1);
	(void)qd_score_ended(&score, 1, QD_RUN_FAILED, NEXT + 1);
	(void)qd_score_ended(&score, 2, QD_RUN_OK, NEXT + 1);
	qd_score_sum(&score, &got, &max);
	assert_int_equal(got, 5);
	assert_int_equal(max, 7);
}

TEST(score_before_the_first_run_is_0, one)
{
	uint32_t got, max;

	qd_score_sum(&score, &got, &max);
	assert_int_equal(got, 0);
	assert_int_equal(max, 3);
}

TEST(required_score_is_min_score_or_majority)
{
	static const struct {
		uint32_t min, max, required;
	} rows[] = {
		{ 0, 1, 1 },  { 0, 2, 2 },    { 0, 3, 2 },    { 0, 4, 3 },	   { 0, 10, 6 },
		{ 1, 10, 1 }, { 10, 10, 10 }, { 11, 10, 11 }, { 0, 65535, 32768 },
	};

	for (unsigned i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
		assert_int_equal(qd_score_required(rows[i].min, rows[i].max), rows[i].required);
}

/* ---- Defaults ---- */

/* Four runs of the heuristic, ten intervals of a stable score and an election must fit into the
 * time that corosync needs to form a new membership. */
TEST(default_heuristic_interval_fits_membership_change, empty)
{
	static const struct {
		uint32_t token_ms, interval_ms, want_ms;
	} rows[] = {
		{ 3000, 200, 900 }, { 3650, 240, 1100 },  { 1500, 100, 400 },	 { 1000, 100, 100 },
		{ 500, 100, 100 },  { 10000, 660, 2000 }, { 21000, 1000, 2000 },
	};

	heuristic(1, QD_UNSET, QD_UNSET);
	for (unsigned i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		struct qd_params p = { .timings = { rows[i].interval_ms, 32, 2, 2, 3 },
				       .token_ms = rows[i].token_ms,
				       .consensus_ms = rows[i].token_ms * 6 / 5 };

		qd_score_init(&score, &config, &p, NEXT);
		assert_int_equal(score.heuristic[0].interval_ms, rows[i].want_ms);
		assert_int_equal(score.heuristic[0].tko, 3);
		assert_int_equal(qd_heuristic_down_ms(&config.heuristic[0], &p),
				 4 * rows[i].want_ms);
	}
}

TEST(default_heuristic_interval_is_half_a_second_with_a_short_consensus_timeout, empty)
{
	const struct qd_params p = { .timings = { 200, 17, 2, 2, 3 },
				     .token_ms = 3000,
				     .consensus_ms = 600 };

	heuristic(1, QD_UNSET, QD_UNSET);
	qd_score_init(&score, &config, &p, NEXT);
	assert_int_equal(score.heuristic[0].interval_ms, 500);
}

CASE(explicit_heuristic_settings_are_kept, one, is(score.heuristic[0].interval_ms, 2000),
     is(score.heuristic[0].tko, 3), is(score.heuristic[0].score, 3))
CASE(heuristic_timeout_defaults_to_its_interval, one, is(score.heuristic[0].timeout_ms, 2000))

/* CMAN supported only ten heuristics. */
TEST(legacy_29_thirty_two_heuristics_all_run, empty)
{
	for (unsigned i = 0; i < QD_HEURISTICS_MAX; i++)
		heuristic(1, 2000, 1);
	qd_score_init(&score, &config, &tko_10, NEXT);
	for (int i = 0; i < QD_HEURISTICS_MAX; i++)
		assert_int_equal(qd_score_due(&score, NEXT), i);
	assert_int_equal(qd_score_due(&score, NEXT), -1);
}

TEST(legacy_29_heuristic_defaults_are_valid_for_all_timings, empty)
{
	heuristic(1, QD_UNSET, QD_UNSET);
	for (uint32_t cycle_interval_ms = 20; cycle_interval_ms <= 60000;
	     cycle_interval_ms = cycle_interval_ms * 3 / 2) {
		for (uint32_t tko = 3; tko <= 1000; tko++) {
			struct qd_params p = { .timings = { cycle_interval_ms, tko, 2, 2, 3 },
					       .token_ms = 3 * cycle_interval_ms,
					       .consensus_ms = 4 * cycle_interval_ms };

			qd_score_init(&score, &config, &p, NEXT);
			is_between(score.heuristic[0].interval_ms, 100, 2000);
			assert_int_equal(score.heuristic[0].timeout_ms,
					 score.heuristic[0].interval_ms);
		}
	}
}

/* ---- Up and down ---- */

CASE(heuristic_is_up_after_one_success, one, is(run(QD_RUN_OK), QD_HEUR_UP),
     assert_true(score.heuristic[0].up), is(run(QD_RUN_OK), QD_HEUR_SAME))
CASE(heuristic_stays_up_after_fewer_than_tko_failures, one_up,
     is(run(QD_RUN_FAILED), QD_HEUR_MISSED), is(run(QD_RUN_FAILED), QD_HEUR_MISSED),
     assert_true(score.heuristic[0].up))
CASE(heuristic_is_down_after_tko_consecutive_failures, one_up, (void)run(QD_RUN_FAILED),
     (void)run(QD_RUN_FAILED), is(run(QD_RUN_FAILED), QD_HEUR_DOWN),
     assert_false(score.heuristic[0].up), is(run(QD_RUN_FAILED), QD_HEUR_SAME))
CASE(heuristic_success_resets_failure_count, one_up, (void)run(QD_RUN_FAILED),
     (void)run(QD_RUN_FAILED), (void)run(QD_RUN_OK), (void)run(QD_RUN_FAILED),
     (void)run(QD_RUN_FAILED), assert_true(score.heuristic[0].up))

/* A busy machine must not be mistaken for a broken link. */
CASE(heuristic_timeout_counts_as_one_failure, one_up, is(run(QD_RUN_OVERDUE), QD_HEUR_MISSED),
     assert_true(score.heuristic[0].up))

TEST(heuristic_recovers_after_one_success, one_up)
{
	for (unsigned i = 0; i < 3; i++)
		(void)run(QD_RUN_OVERDUE);
	assert_int_equal(run(QD_RUN_OK), QD_HEUR_UP);
}

/* ---- Scheduling ---- */

CASE(heuristic_is_due_at_once, one, is(qd_score_due(&score, NEXT), 0))
CASE(heuristic_running_is_not_started_twice, one, is(qd_score_due(&score, NEXT), 0),
     is(qd_score_due(&score, NEXT + 100000), -1))
CASE(heuristic_is_due_one_interval_after_its_start, one, is(qd_score_due(&score, NEXT), 0),
     (void)qd_score_ended(&score, 0, QD_RUN_OK, NEXT + 500),
     is(qd_score_due(&score, NEXT + 1999), -1), is(qd_score_due(&score, NEXT + 2000), 0))
CASE(heuristic_that_ran_longer_is_due_when_it_ends, one, is(qd_score_due(&score, NEXT), 0),
     (void)qd_score_ended(&score, 0, QD_RUN_OK, NEXT + 8000),
     is(qd_score_due(&score, NEXT + 8000), 0))

/* Over 10,000 simulated hours, each run starts at most its interval plus one tick after the
 * previous one. The runs take a random time of up to 1.5 seconds. */
TEST(legacy_13_heuristics_stay_on_schedule_for_10000_hours, empty)
{
	const uint64_t tick = 1000, end = NEXT + UINT64_C(10000) * 3600 * 1000;
	uint64_t started[2] = { NEXT, NEXT }, ends[2] = { 0, 0 }, runs = 0, random = 1;

	heuristic(1, 2500, 3);
	heuristic(1, 7000, 1);
	qd_score_init(&score, &config, &tko_10, NEXT);
	for (uint64_t now = NEXT; now < end; now += tick) {
		for (unsigned i = 0; i < 2; i++) {
			if (ends[i] && ends[i] <= now) {
				(void)qd_score_ended(&score, i, QD_RUN_FAILED, ends[i]);
				ends[i] = 0;
			}
		}
		for (int i; (i = qd_score_due(&score, now)) >= 0; runs++) {
			assert_true(now - started[i] <= config.heuristic[i].interval_ms + tick);
			started[i] = now;
			random = random * UINT64_C(6364136223846793005) + 1442695040888963407u;
			ends[i] = now + (random >> 33) % 1500;
		}
	}
	assert_true(runs > 2 * (end - NEXT) / 7000);
}

TEST(explicit_heuristic_timeout_is_used, one)
{
	static const struct {
		uint32_t timeout_ms, want_ms;
	} rows[] = {
		{ 500, 500 },
		{ 9000, 9000 },
		{ QD_UNSET, 2000 },
	};

	for (unsigned i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		config.heuristic[0].timeout_ms = rows[i].timeout_ms;
		qd_score_init(&score, &config, &tko_10, NEXT);
		assert_int_equal(score.heuristic[0].timeout_ms, rows[i].want_ms);
	}
}

TEST(late_start_does_not_delay_the_next_run, one)
{
	is(qd_score_due(&score, NEXT + 1), 0);
	is(qd_score_ended(&score, 0, QD_RUN_OK, NEXT + 10), QD_HEUR_UP);
	is(qd_score_due(&score, NEXT + 2000), 0);
}

TEST(runs_that_the_daemon_has_missed_are_not_made_up, one)
{
	const uint64_t late_ms = NEXT + 60000;

	is(qd_score_due(&score, late_ms), 0);
	is(qd_score_ended(&score, 0, QD_RUN_OK, late_ms + 10), QD_HEUR_UP);
	is(qd_score_due(&score, late_ms + 1999), -1);
	is(qd_score_due(&score, late_ms + 2000), 0);
}

/* ---- Slow runs ---- */

/* The heuristic is up, and has an interval of 2 seconds and a default timeout of 9. */
static void slow_one_up(uint32_t tko)
{
	struct qd_params p = tko_10;

	p.heuristic_timeout_ms = 9000;
	empty();
	heuristic(1, 2000, tko);
	qd_score_init(&score, &config, &p, NEXT);
	is(run(QD_RUN_OK), QD_HEUR_UP);
}

static enum qd_heuristic_change run_for(uint32_t took_ms, enum qd_heuristic_end end)
{
	const uint64_t now = score.heuristic[0].next_ms;

	is(qd_score_due(&score, now), 0);
	return qd_score_ended(&score, 0, end, now + took_ms);
}

TEST(default_timeout_is_at_least_the_interval)
{
	const struct qd_params p = { .heuristic_timeout_ms = 9000 };

	is(qd_heuristic_timeout_ms(&(struct qd_heuristic){ .interval_ms = 2000 }, &p), 9000);
	is(qd_heuristic_timeout_ms(&(struct qd_heuristic){ .interval_ms = 12000 }, &p), 12000);
}

TEST(hanging_heuristic_is_down_after_one_timeout)
{
	slow_one_up(4);
	is(run_for(8900, QD_RUN_OK), QD_HEUR_SAME);
	is(run_for(9000, QD_RUN_OVERDUE), QD_HEUR_DOWN);
}

TEST(delay_of_the_daemon_does_not_count_as_failures, one_up)
{
	is(run_for(60000, QD_RUN_OVERDUE), QD_HEUR_MISSED);
	is(score.heuristic[0].misses, 1);
}

TEST(fractions_of_an_interval_add_up_until_a_success)
{
	slow_one_up(3);
	is(run_for(3000, QD_RUN_FAILED), QD_HEUR_MISSED);
	is(run(QD_RUN_OK), QD_HEUR_SAME);
	is(run_for(3000, QD_RUN_FAILED), QD_HEUR_MISSED);
	is(score.heuristic[0].misses, 1);
	is(run_for(3000, QD_RUN_FAILED), QD_HEUR_DOWN);
}

TEST(slow_failures_bring_a_heuristic_down_within_a_timeout_after_tko_intervals)
{
	for (uint32_t tko = 1; tko <= 20; tko++) {
		for (uint32_t took_ms = 2000; took_ms <= 9000; took_ms += 100) {
			uint32_t total_ms = took_ms;

			slow_one_up(tko);
			while (run_for(took_ms, QD_RUN_FAILED) != QD_HEUR_DOWN)
				total_ms += took_ms;
			is_between(total_ms, tko * 2000, tko * 2000 + 9000);
		}
	}
}

TEST(unproven_heuristic_that_hangs_is_reported_once)
{
	slow_one_up(3);
	score.heuristic[0].proven = false;
	is(run_for(9000, QD_RUN_OVERDUE), QD_HEUR_UNPROVEN);
	is(run_for(9000, QD_RUN_OVERDUE), QD_HEUR_SAME);
}

/* ---- Reload ---- */

static void program(struct qd_heuristic *h, const char *text)
{
	(void)snprintf(h->program, sizeof(h->program), "%s", text);
}

/* Start with heuristic "a", which is up with one failure, and "b", which is down after three.
 * Then reload with "b", "new" and "a", in that order and with other values. The argument is
 * whether the node's score was sufficient before the reload. */
static void change(bool score_was_sufficient)
{
	struct qd_config next;

	heuristic(1, 2000, 3);
	heuristic(1, 2000, 3);
	program(&config.heuristic[0], "a");
	program(&config.heuristic[1], "b");
	qd_score_init(&score, &config, &tko_10, NEXT);
	score.heuristic[0].up = true;
	score.heuristic[0].misses = 1;
	score.heuristic[0].phase = QD_HEUR_RUNNING;
	score.heuristic[1].misses = 3;
	next = config;
	next.heuristic_count = 3;
	program(&next.heuristic[0], "b");
	program(&next.heuristic[1], "new");
	next.heuristic[1].score = 5;
	next.heuristic[1].interval_ms = 4000;
	program(&next.heuristic[2], "a");
	next.heuristic[2].score = 7;
	next.heuristic[2].interval_ms = 1000;
	qd_score_change(&score, &config, &next, &tko_10, score_was_sufficient, NEXT + 100);
}

TEST(reload_keeps_state_of_heuristic_with_same_program, empty)
{
	change(/* score_was_sufficient */ true);
	assert_int_equal(score.count, 3);
	assert_false(score.heuristic[0].up);
	assert_int_equal(score.heuristic[0].misses, 3);
	assert_true(score.heuristic[2].up);
	assert_int_equal(score.heuristic[2].misses, 1);
	assert_int_equal(score.heuristic[2].score, 7);
	assert_int_equal(score.heuristic[2].phase, QD_HEUR_IDLE);
}

TEST(reload_starts_new_heuristic_up_only_if_score_was_sufficient, empty)
{
	change(/* score_was_sufficient */ true);
	assert_true(score.heuristic[1].up);
	assert_int_equal(score.heuristic[1].misses, 0);
	empty();
	change(/* score_was_sufficient */ false);
	assert_false(score.heuristic[1].up);
}

/* The command may contain a typo. After its first success the heuristic counts like any other. */
TEST(reload_keeps_new_heuristic_up_until_its_first_success, empty)
{
	change(/* score_was_sufficient */ true);
	for (int i = 0; i < 9; i++)
		assert_int_equal(qd_score_ended(&score, 1, QD_RUN_FAILED, NEXT),
				 i < 2	  ? QD_HEUR_MISSED
				 : i == 2 ? QD_HEUR_UNPROVEN
					  : QD_HEUR_SAME);
	assert_true(score.heuristic[1].up);
	(void)qd_score_ended(&score, 1, QD_RUN_OK, NEXT);
	for (int i = 0; i < 3; i++)
		(void)qd_score_ended(&score, 1, QD_RUN_FAILED, NEXT);
	assert_false(score.heuristic[1].up);
}

TEST(reload_schedules_each_heuristic_one_interval_later, empty)
{
	change(/* score_was_sufficient */ true);
	assert_int_equal(qd_score_due(&score, NEXT + 1099), -1);
	assert_int_equal(qd_score_due(&score, NEXT + 1100), 2);
	assert_int_equal(qd_score_due(&score, NEXT + 2100), 0);
	assert_int_equal(qd_score_due(&score, NEXT + 4100), 1);
}
