/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of the timing constraints and value ranges in qdiskd/core/params/params.c.
 * See doc/protocol.txt, "Timeouts".
 */
#include "params_fixture.h"

/* Set interval and tko explicitly, as a CMAN configuration does, with a matching device_timeout. */
static void explicit_timings(void)
{
	config.interval_ms = 200;
	config.tko = 8;
	config.master_wait = 3;
	cs_config.device_timeout_ms = 1400;
}

/* ---- Timing constraints ---- */

TEST(default_timings_yield_the_documented_timeouts, three)
{
	assert_accepted();
	assert_int_equal(qd_withdraw_timeout_ms(&params.timings), 6200);
	assert_int_equal(qd_heartbeat_timeout_ms(&params.timings), 6400);
	assert_int_equal(qd_startup_cycles(&params.timings), 8);
	assert_int_equal(qd_min_sync_timeout_ms(&params.timings), 3000);
	assert_int_equal(params.eviction_timeout_ms, 6200);
	assert_int_equal(params.path_timeout_ms, 150000);
	assert_int_equal(params.score_stable_ms, 2000);
	assert_int_equal(qd_vote_lifetime_ms(&params), 6200 + 3000 + 3600 + 3000);
	assert_int_equal(qd_vote_expiry_wait_ms(&params), 15800 + 247 + 400); /* drift: 1 in 64 */
}

/* The interval is read from the disk, so it may have any value. */
CASE(activity_watch_lasts_two_intervals_within_limits, NULL, is(qd_activity_watch_ms(0), 3000),
     is(qd_activity_watch_ms(1500), 3000), is(qd_activity_watch_ms(1501), 3002),
     is(qd_activity_watch_ms(QD_INTERVAL_MS_MAX), 120000),
     is(qd_activity_watch_ms(0x80000000u), 120000))
CASE(default_timings_satisfy_all_constraints, three, assert_accepted(), is(findings.count, 0),
     is(params.device_timeout_ms, 6200), is(params.sync_timeout_ms, 3000), is(params.node_id, 2),
     is(params.nodes, 7), is(params.votes, 2), assert_string_equal(params.node_name, "n2"))
CASE(device_timeout_above_withdraw_timeout_is_rejected, three, cs_config.device_timeout_ms = 6201,
     assert_rejected("corosync.conf", "quorum.device.timeout", "6201", "6200"))

/* corosync's own defaults violate device-timeout-max. */
CASE(default_device_timeout_of_corosync_is_rejected, three, cs_config.device_timeout_ms = 10000,
     cs_config.device_sync_timeout_ms = 30000,
     assert_rejected("quorum.device.timeout", "10000", "6200"))
CASE(master_recovery_shorter_than_the_token_is_accepted, three, explicit_timings(),
     cs_config.token_ms = 2601, assert_accepted())

TEST(master_recovery_as_long_as_the_token_is_rejected, three)
{
	explicit_timings();
	cs_config.token_ms = 2600;
	assert_rejected("Quorum disk timings are too slow for configured token timeout");
	assert_finding(QD_SEV_ERROR, " * Totem Token timeout: 2600ms");
	assert_finding(QD_SEV_ERROR, " * Min. Master recovery time: 2600ms");
	assert_finding(QD_SEV_ERROR, "Please set token timeout to at least 2800ms");
}

CASE(sync_timeout_below_the_minimum_is_rejected, three, cs_config.device_sync_timeout_ms = 2999,
     assert_rejected("corosync.conf", "quorum.device.sync_timeout", "2999", "3000"))
CASE(sync_timeout_equal_to_the_sbd_watchdog_timeout_is_accepted, three,
     cs_config.sbd_watchdog_ms = 3000, assert_accepted())
CASE(sync_timeout_above_the_sbd_watchdog_timeout_is_rejected, three,
     cs_config.sbd_watchdog_ms = 2999,
     assert_rejected("corosync.conf", "quorum.device.sync_timeout", "3000", "2999", "sbd"))

/* The watchdog timeout is eviction_timeout plus two intervals, rounded up. */
TEST(watchdog_timeout_is_rounded_up_to_whole_seconds, three)
{
	(void)strcpy(config.watchdog, "/dev/watchdog");
	assert_accepted();
	assert_true(params.watchdog && params.self_fence_on_timeout);
	assert_int_equal(qd_watchdog_timeout_s(&params), 7); /* 6.6 s */
	explicit_timings();
	assert_accepted();
	assert_int_equal(qd_watchdog_timeout_s(&params), 2); /* 2.0 s */
}

/*
 * The watchdog must reset a stalled node within vote_expiry_wait. Here the reset takes up to
 * withdraw_timeout + 1 s, plus 1 part in 2 * tko for clock drift.
 */
TEST(watchdog_is_rejected_if_it_could_fire_after_vote_expiry_wait, three)
{
	(void)strcpy(config.watchdog, "/dev/watchdog");
	cs_config.token_ms = 160;
	cs_config.consensus_ms = 200;
	config.interval_ms = 20;
	config.tko = 4;
	config.upgrade_wait = 1;
	config.master_wait = 2;
	cs_config.device_timeout_ms = 60;
	cs_config.device_sync_timeout_ms = 500;
	assert_rejected("attribute watchdog", "whole seconds", "1 s", "20 ms");
	cs_config.device_sync_timeout_ms = 610;
	assert_accepted();
}

CASE(device_timeout_below_the_minimum_is_a_warning, three, explicit_timings(),
     cs_config.device_timeout_ms = 1399, assert_accepted(),
     assert_finding(QD_SEV_WARNING, "master_wait", "1400", "1399"))

/* The token was shortened from 3000 ms, and the device's timeouts were left as they were. */
TEST(sync_timeout_that_ends_before_the_election_is_a_warning, two)
{
	cs_config.token_ms = 1000;
	cs_config.consensus_ms = 1200;
	cs_config.device_timeout_ms = 6200;
	cs_config.device_sync_timeout_ms = 3000;
	assert_accepted();
	assert_finding(QD_SEV_WARNING, "device.timeout: 6200", "set it to 2000");
	cs_config.device_timeout_ms = 2000;
	assert_accepted();
	assert_false(found(QD_SEV_WARNING, (const char *const[]){ "lost briefly", NULL }));
}

/* The successor is elected by the token timeout, and takes over once corosync drops the master. */
TEST(short_consensus_needs_no_other_device_timeouts, two)
{
	cs_config.token_ms = 3000;
	cs_config.consensus_ms = 600;
	cs_config.device_timeout_ms = 6200;
	cs_config.device_sync_timeout_ms = 3000;
	assert_accepted();
	assert_false(found(QD_SEV_WARNING, (const char *const[]){ "lost briefly", NULL }));
}

/* With a token below one second, the master is not declared dead before its heartbeat_timeout. */
TEST(sync_timeout_that_is_too_short_for_a_short_consensus_is_a_warning, two)
{
	cs_config.token_ms = 900;
	cs_config.consensus_ms = 100;
	cs_config.device_timeout_ms = 3100;
	cs_config.device_sync_timeout_ms = 1500;
	assert_accepted();
	assert_finding(QD_SEV_WARNING, "lost briefly");
}

TEST(consensus_below_the_token_is_a_warning_with_three_nodes, three)
{
	cs_config.consensus_ms = 600;
	assert_accepted();
	assert_finding(QD_SEV_WARNING, "totem.consensus: 600", "3 nodes", "at least 3600");
}

TEST(minimum_device_timeout_is_checked_without_corosync_too, three)
{
	cs_config.known = false;
	config.interval_ms = 200;
	/* (master_wait + 4) * interval is 1400 ms, but (tko - 1) * interval is only 1200 ms. */
	config.tko = 7;
	config.token_ms = 3000;
	assert_accepted();
	assert_finding(QD_SEV_WARNING, "flap", "1400", "1200");
}

/* ---- eviction_timeout and path_timeout ---- */

CASE(explicit_timings_select_the_eviction_and_path_timeouts_of_cman, three, explicit_timings(),
     assert_accepted(), is(params.eviction_timeout_ms, 1600), is(params.path_timeout_ms, 0),
     assert_false(params.waits_for_corosync), config.path_timeout_ms = 30000, assert_accepted(),
     is(params.path_timeout_ms, 30000))

TEST(path_timeout_defaults_to_never_without_cluster_conf, three)
{
	config.corosync_conf_only = true;
	assert_accepted();
	assert_true(params.path_timeout_ms == UINT64_MAX);
	explicit_timings();
	assert_accepted();
	assert_true(params.path_timeout_ms == UINT64_MAX);
	config.path_timeout_ms = 0;
	assert_accepted();
	assert_int_equal(params.path_timeout_ms, 0);
}

/* The file sets no timings. These stay in effect because a CMAN node is running. */
TEST(eviction_timeout_is_at_least_the_token_with_frozen_timings, three)
{
	cs_config.frozen_timings = (struct qd_timings){ 200, 8, 2, 2, 3 };
	cs_config.device_timeout_ms = 1400;
	assert_accepted();
	assert_int_equal(params.timings.tko, 8);
	assert_int_equal(params.eviction_timeout_ms, 3000);
	assert_int_equal(params.path_timeout_ms, 150000);
}

/* Less than ten intervals is too short to distinguish a dead node from a hanging storage path. */
CASE(eviction_timeout_equals_heartbeat_timeout_if_the_token_is_short, three,
     cs_config.token_ms = 900, cs_config.consensus_ms = 1080, cs_config.device_timeout_ms = 700,
     assert_accepted(), is(params.timings.interval_ms, 100),
     is(params.eviction_timeout_ms, qd_heartbeat_timeout_ms(&params.timings)))

TEST(path_timeout_may_be_0_long_or_never, three)
{
	static const struct {
		uint32_t ms;
		uint64_t want_ms;
	} rows[] = {
		{ 0, 0 },
		{ 3000, 3000 },
		{ 86400000, 86400000 },
		{ QD_NEVER, UINT64_MAX },
	};

	for (unsigned i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		config.path_timeout_ms = rows[i].ms;
		assert_accepted();
		assert_true(params.path_timeout_ms == rows[i].want_ms);
	}
}

CASE(path_timeout_below_the_token_is_rejected, three, config.path_timeout_ms = 2999,
     assert_rejected(FILE_NAME, "<quorumd>", "path_timeout", "2999", "3000", "never"))

TEST(heuristic_slower_than_a_membership_change_is_a_warning, three)
{
	config.heuristic_count = 1;
	config.heuristic[0] = (struct qd_heuristic){ .program = "p",
						     .score = 1,
						     .interval_ms = QD_UNSET,
						     .tko = QD_UNSET,
						     .timeout_ms = QD_UNSET };
	assert_accepted();
	assert_int_equal(findings.count, 0);
	config.heuristic[0].interval_ms = 1000;
	assert_accepted();
	assert_int_equal(findings.count, 0);
	config.heuristic[0].interval_ms = 1600;
	assert_accepted();
	assert_int_equal(findings.count, 1);
	assert_finding(QD_SEV_WARNING, "heuristic p", "6800 ms", "6600", "quorate first");
}

static void assert_heuristic_timeout(uint32_t token_ms, uint32_t consensus_ms, uint32_t timeout_ms)
{
	cs_config.token_ms = token_ms;
	cs_config.consensus_ms = consensus_ms;
	(void)check();
	is(params.heuristic_timeout_ms, timeout_ms);
}

TEST(heuristic_timeout_follows_the_token_up_to_half_of_a_membership_change, two)
{
	for (int i = 0; i < 2; i++) {
		config.corosync_conf_only = i;
		assert_heuristic_timeout(1500, 1800, 1650);
		assert_heuristic_timeout(3000, 600, 1800);
		assert_heuristic_timeout(3000, 3600, 3000);
		assert_heuristic_timeout(10000, 2000, 3000);
		assert_heuristic_timeout(11000, 2000, 4000);
		assert_heuristic_timeout(21000, 2000, 9000);
		assert_true(params.heuristic_timeout_is_derived);
	}
}

TEST(only_timings_in_cluster_conf_determine_the_heuristic_timeout, three)
{
	config.heuristic_count = 1;
	config.heuristic[0] =
		(struct qd_heuristic){ .program = "p", .score = 1, .interval_ms = 500 };
	config.interval_ms = 200;
	config.tko = 10;
	assert_heuristic_timeout(3000, 3600, 1800);
	assert_false(params.heuristic_timeout_is_derived);
	is(params.score_stable_ms, 500 + 1800 + 2 * 200);

	config.corosync_conf_only = true;
	assert_heuristic_timeout(3000, 3600, 3000);
	is(params.score_stable_ms, 500 + 3000 + 2 * 200);
}

TEST(slowest_heuristic_determines_the_settling_time, three)
{
	const struct qd_heuristic fast = { .program = "p", .score = 1, .interval_ms = 500 };

	config.heuristic_count = 3;
	config.heuristic[0] = config.heuristic[1] = config.heuristic[2] = fast;
	config.heuristic[1].timeout_ms = 5000;
	assert_accepted();
	is(params.score_stable_ms, 500 + 5000 + 2 * 200);
}

/* ---- Ranges ---- */

TEST(out_of_range_timing_is_rejected_with_its_name_value_and_limits, three)
{
	static const struct {
		uint32_t i, k, u, w, mw;
		const char *name, *value, *limits;
	} rows[] = {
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
		assert_rejected(FILE_NAME, "<quorumd>", rows[i].name, rows[i].value,
				rows[i].limits);
	}
}

CASE(range_error_includes_the_line_number, three, config.interval_ms = 19, config.tko = 8,
     assert_rejected(FILE_NAME ":7:", "interval", "19"))

TEST(tko_below_4_is_a_warning, three)
{
	config.interval_ms = 200;
	config.tko = 3;
	config.master_wait = 2;
	cs_config.device_timeout_ms = 400;
	assert_accepted();
	assert_finding(QD_SEV_WARNING, "Quorum disk TKO (3) is too low!");
	config.tko = 4;
	assert_accepted();
	for (uint32_t i = 0; i < findings.count; i++)
		lacks(findings.finding[i].text, "too low");
}

CASE(largest_timings_do_not_overflow, three, config.interval_ms = 60000,
     config.tko = config.tko_up = config.upgrade_wait = config.master_wait = 1000,
     cs_config.token_ms = 3600000, assert_rejected("Quorum disk timings are too slow"),
     assert_finding(QD_SEV_ERROR, "180000000ms"))

/* ---- Limits ---- */

TEST(findings_beyond_the_limit_are_counted_but_not_stored, three)
{
	cluster(64);
	for (uint32_t i = 0; i < 64; i++)
		cs_config.node[i].node_id = 1000 + i;
	assert_true(check() >= 64);
	assert_int_equal(findings.count, QD_FINDINGS_MAX);
	for (uint32_t i = 0; i < findings.count; i++)
		is_between(strlen(findings.finding[i].text), 1, QD_FINDING_LEN - 1);
}

CASE(findings_of_an_earlier_check_are_discarded, three, cs_config.two_node = true, (void)check(),
     cs_config.two_node = false, assert_accepted(), is(findings.count, 0))
CASE(sixty_four_nodes_are_accepted, three, cluster(64), assert_accepted(),
     assert_true(params.nodes == ~(qd_mask)0), is(params.votes, 63))
