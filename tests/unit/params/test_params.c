/*
 * Tests of the timing constraints and value ranges in qdiskd/params/params.c.
 * See qdisk-rules(7), "Timings".
 */
#include "params_fixture.h"

/* Set interval and tko explicitly, as a CMAN configuration does, with a matching device_timeout. */
static void by_hand(void)
{
	config.interval_ms = 200;
	config.tko = 8;
	config.master_wait = 3;
	facts.device_timeout_ms = 1400;
}

/* ---- Timing constraints ---- */

TEST(law_times_of_the_defaults, three)
{
	assert_accepted();
	assert_int_equal(qd_law_withdraw_ms(&params.t), 6200);
	assert_int_equal(qd_law_replaced_ms(&params.t), 6400);
	assert_int_equal(qd_law_look_cycles(&params.t), 8);
	assert_int_equal(qd_law_sync_ms(&params.t), 3000);
	assert_int_equal(params.death_ms, 3000);
	assert_int_equal(params.path_ms, 150000);
	assert_int_equal(params.score_stable_ms, 2000);
	assert_int_equal(qd_law_counted_ms(&params), 6200 + 3000 + 3600 + 3000);
	assert_int_equal(qd_law_forget_ms(&params), 15800 + 247 + 400);	/* drift: 1 in 64 */
}

/* The interval is read from the disk, so it may have any value. */
CASE(law_watch_takes_two_intervals_within_reason, NULL, is(qd_law_watch_ms(0), 3000),
     is(qd_law_watch_ms(1500), 3000), is(qd_law_watch_ms(1501), 3002),
     is(qd_law_watch_ms(QD_INTERVAL_MS_MAX), 120000), is(qd_law_watch_ms(0x80000000u), 120000))
CASE(defaults_break_no_law, three, assert_accepted(), is(findings.count, 0), is(params.v_ms, 6200),
     is(params.y_ms, 3000), is(params.node_id, 2), is(params.nodes, 7), is(params.votes, 2),
     assert_string_equal(params.node_name, "n2"))
CASE(law_3_timeout_above_l1_is_refused, three, facts.device_timeout_ms = 6201,
     assert_refused("corosync.conf", "quorum.device.timeout", "6201", "6200"))

/* corosync's own defaults violate device-timeout-max. */
CASE(law_3_corosyncs_default_is_refused, three, facts.device_timeout_ms = 10000,
     facts.device_sync_timeout_ms = 30000, assert_refused("quorum.device.timeout", "10000", "6200"))
CASE(law_4_recovery_below_the_token_is_accepted, three, by_hand(), facts.token_ms = 2601, assert_accepted())

TEST(law_4_recovery_as_long_as_the_token_is_refused, three)
{
	by_hand();
	facts.token_ms = 2600;
	assert_refused("Quorum disk timings are too slow for configured token timeout");
	assert_said(QD_SEV_ERROR, " * Totem Token timeout: 2600ms");
	assert_said(QD_SEV_ERROR, " * Min. Master recovery time: 2600ms");
	assert_said(QD_SEV_ERROR, "Please set token timeout to at least 2800ms, or remove interval and tko: then they follow from it");
}

CASE(law_5_sync_timeout_too_short_is_refused, three, facts.device_sync_timeout_ms = 2999,
     assert_refused("corosync.conf", "quorum.device.sync_timeout", "2999", "3000"))
CASE(law_5_sync_timeout_as_long_as_sbds_watchdog_is_accepted, three, facts.sbd_watchdog_ms = 3000,
     assert_accepted())
CASE(law_5_sync_timeout_above_sbds_watchdog_is_refused, three, facts.sbd_watchdog_ms = 2999,
     assert_refused("corosync.conf", "quorum.device.sync_timeout", "3000", "2999", "sbd"))

/* The watchdog timeout is eviction_timeout plus two intervals, rounded up. */
TEST(watchdog_takes_whole_seconds, three)
{
	(void)strcpy(config.watchdog, "/dev/watchdog");
	assert_accepted();
	assert_true(params.watchdog && params.ends_itself);
	assert_int_equal(qd_law_watchdog_s(&params), 4);	/* 3.4 s */
	by_hand();
	assert_accepted();
	assert_int_equal(qd_law_watchdog_s(&params), 2);	/* 2.0 s */
}

/*
 * The watchdog must reset a stalled node within vote_expiry_wait. Here the reset takes up to
 * withdraw_timeout + 1 s, plus 1 part in 2 * tko for clock drift.
 */
TEST(watchdog_slower_than_a_mark_is_waited_for_is_refused, three)
{
	(void)strcpy(config.watchdog, "/dev/watchdog");
	facts.token_ms = 160;
	facts.consensus_ms = 200;
	config.interval_ms = 20;
	config.tko = 4;
	config.upgrade_wait = 1;
	config.master_wait = 2;
	facts.device_timeout_ms = 60;
	facts.device_sync_timeout_ms = 500;
	assert_refused("attribute watchdog", "whole seconds", "1 s", "20 ms");
	facts.device_sync_timeout_ms = 610;
	assert_accepted();
}

CASE(law_6_broken_is_a_warning, three, by_hand(), facts.device_timeout_ms = 1399, assert_accepted(),
     assert_said(QD_SEV_WARNING, "master_wait", "1400", "1399"))

TEST(law_6_is_judged_without_corosync_too, three)
{
	facts.known = false;
	config.interval_ms = 200;
	/* (master_wait + 4) * interval is 1400 ms, but (tko - 1) * interval is only 1200 ms. */
	config.tko = 7;
	config.token_ms = 3000;
	assert_accepted();
	assert_said(QD_SEV_WARNING, "flap", "1400", "1200");
}

/* ---- eviction_timeout and path_timeout ---- */

CASE(patience_by_hand_is_that_of_2011, three, by_hand(), assert_accepted(),
     is(params.death_ms, 1600), is(params.path_ms, 0), config.path_timeout_ms = 30000,
     assert_accepted(), is(params.path_ms, 30000))

/* The file sets no timings. These are in use by an older daemon that does not advertise its own. */
TEST(patience_with_times_of_an_older_daemon_is_at_least_the_token, three)
{
	facts.older = (struct qd_timings){ 200, 8, 2, 2, 3 };
	facts.device_timeout_ms = 1400;
	assert_accepted();
	assert_int_equal(params.t.tko, 8);
	assert_int_equal(params.death_ms, 3000);
	assert_int_equal(params.path_ms, 150000);
}

/* Less than ten intervals is too short to distinguish a dead node from a hanging storage path. */
CASE(patience_with_a_short_token_is_k_intervals, three, facts.token_ms = 900,
     facts.consensus_ms = 1080, facts.device_timeout_ms = 700, assert_accepted(),
     is(params.t.interval_ms, 100), is(params.death_ms, qd_law_replaced_ms(&params.t)))

TEST(path_timeout_may_be_0_long_or_never, three)
{
	static const struct { uint32_t ms; uint64_t want_ms; } rows[] = {
		{ 0, 0 }, { 3000, 3000 }, { 86400000, 86400000 }, { QD_NEVER, UINT64_MAX },
	};

	for (unsigned i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		config.path_timeout_ms = rows[i].ms;
		assert_accepted();
		assert_true(params.path_ms == rows[i].want_ms);
	}
}

CASE(path_timeout_below_the_token_is_refused, three, config.path_timeout_ms = 2999,
     assert_refused(FILE_NAME, "<quorumd>", "path_timeout", "2999", "3000", "never"))

TEST(heuristic_slower_than_the_new_ring_is_a_warning, three)
{
	config.heuristic_count = 1;
	config.heuristic[0] = (struct qd_heuristic){ .program = "p", .score = 1, .interval_ms = QD_UNSET,
						     .tko = QD_UNSET, .timeout_ms = QD_UNSET };
	assert_accepted();
	assert_int_equal(findings.count, 0);
	config.heuristic[0].interval_ms = 1000;
	assert_accepted();
	assert_said(QD_SEV_WARNING, "heuristic p", "7000 ms", "6600", "changes sides");
}

/* ---- Ranges ---- */

TEST(range_rows_are_refused_by_name_value_and_limits, three)
{
	static const struct { uint32_t i, k, u, w, mw; const char *name, *value, *limits; } rows[] = {
		{ 19, 8, 2, 2, 3, "interval", "19", "20 to 60000" },
		{ 60001, 8, 2, 2, 3, "interval", "60001", "20 to 60000" },
		{ 200, 2, 2, 2, 3, "tko", "value 2 ", "3 to 1000" },
		{ 200, 1001, 2, 2, 3, "tko", "1001", "3 to 1000" },
		{ 200, 8, 0, 2, 3, "tko_up", "value 0 ", "1 to 1000" },
		{ 200, 8, 1001, 2, 3, "tko_up", "1001", "1 to 1000" },
		{ 200, 8, 2, 0, 3, "upgrade_wait", "value 0 ", "1 to 1000" },
		{ 200, 8, 2, 2, 1, "master_wait", "value 1 ", "2 to 1000" },
		{ 200, 8, 2, 2, 1001, "master_wait", "1001", "2 to 1000" },
	};

	for (unsigned i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		config.interval_ms = rows[i].i;
		config.tko = rows[i].k;
		config.tko_up = rows[i].u;
		config.upgrade_wait = rows[i].w;
		config.master_wait = rows[i].mw;
		assert_refused(FILE_NAME, "<quorumd>", rows[i].name, rows[i].value, rows[i].limits);
	}
}

CASE(range_refusal_names_the_line, three, config.interval_ms = 19, config.tko = 8,
     assert_refused(FILE_NAME ":7:", "interval", "19"))

TEST(range_tko_below_4_is_a_warning, three)
{
	config.interval_ms = 200;
	config.tko = 3;
	config.master_wait = 2;
	facts.device_timeout_ms = 400;
	assert_accepted();
	assert_said(QD_SEV_WARNING, "Quorum disk TKO (3) is too low!");
	config.tko = 4;
	assert_accepted();
	for (uint32_t i = 0; i < findings.count; i++)
		lacks(findings.finding[i].text, "too low");
}

CASE(range_largest_values_do_not_overflow, three, config.interval_ms = 60000,
     config.tko = config.tko_up = config.upgrade_wait = config.master_wait = 1000,
     facts.token_ms = 3600000, assert_refused("Quorum disk timings are too slow"),
     assert_said(QD_SEV_ERROR, "180000000ms"))

/* ---- Limits ---- */

TEST(findings_beyond_the_limit_are_counted_and_cut, three)
{
	cluster(64);
	for (uint32_t i = 0; i < 64; i++)
		facts.node[i].node_id = 1000 + i;
	assert_true(check() >= 64);
	assert_int_equal(findings.count, QD_FINDINGS_MAX);
	for (uint32_t i = 0; i < findings.count; i++)
		assert_in_range(strlen(findings.finding[i].text), 1, QD_FINDING_LEN - 1);
}

CASE(findings_of_an_earlier_check_are_gone, three, facts.two_node = true, (void)check(),
     facts.two_node = false, assert_accepted(), is(findings.count, 0))
CASE(sixty_four_nodes_are_accepted, three, cluster(64), assert_accepted(),
     assert_true(params.nodes == ~(qd_mask)0), is(params.votes, 63))
