/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of the default values in qdiskd/core/params/params.c and
 * qdiskd/core/params/corosync_checks.c, with and without a running corosync. See doc/protocol.txt,
 * "Timeouts".
 */
#include "params_fixture.h"

static void assert_timings(uint32_t i, uint32_t tko, uint32_t tko_up, uint32_t upgrade_wait,
			   uint32_t master_wait)
{
	struct qd_timings t = resolve_timings(&config, cs_config.token_ms,
					      qd_default_consensus_ms(cs_config.token_ms));

	assert_int_equal(t.interval_ms, i);
	assert_int_equal(t.tko, tko);
	assert_int_equal(t.tko_up, tko_up);
	assert_int_equal(t.upgrade_wait, upgrade_wait);
	assert_int_equal(t.master_wait, master_wait);
}

/* ---- Defaults ---- */

CASE(defaults_at_token_3000, two, assert_timings(200, 32, 2, 2, 3))

TEST(hung_daemon_is_restarted_after_a_tolerated_pause_and_before_it_is_fenced, two)
{
	is(qd_params_resolve(&config, &cs_config, &params, &findings), 0);
	is_between(qd_hang_timeout_ms(&params) * 15 / 16, params.token_ms + params.consensus_ms,
		   qd_vote_lifetime_ms(&params) / 2);

	/* With explicit timings, a member is fenced at its heartbeat_timeout. */
	params.path_timeout_ms = 0;
	is(qd_hang_timeout_ms(&params), qd_heartbeat_timeout_ms(&params.timings) / 2);
}

TEST(default_interval_is_a_fifteenth_of_the_token_in_steps_of_10_ms, two)
{
	/* tko * interval is a little less than token + consensus, which is 2.2 * token. */
	static const struct {
		uint32_t token_ms, interval_ms, tko;
	} rows[] = {
		{ 10000, 660, 32 }, { 3650, 240, 32 },	 { 3000, 200, 32 },
		{ 1650, 110, 32 },  { 1500, 100, 32 },	 { 1499, 100, 31 },
		{ 1000, 100, 21 },  { 30000, 2000, 32 }, { 300, 100, 8 },
	};

	for (unsigned i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		cs_config.token_ms = rows[i].token_ms;
		assert_timings(rows[i].interval_ms, rows[i].tko, 2, 2, 3);
	}
}

TEST(default_tko_follows_the_consensus_timeout_within_limits, two)
{
	static const struct {
		uint32_t consensus_ms, tko;
	} rows[] = { { 100, 17 }, { 600, 17 }, { 2000, 24 }, { 3600, 32 }, { 36000, 32 } };

	for (unsigned i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
		assert_int_equal(resolve_timings(&config, 3000, rows[i].consensus_ms).tko,
				 rows[i].tko);
}

/* The device's timeouts were written for a token of 3000 ms and the same consensus timeout. */
TEST(longer_token_with_a_short_consensus_keeps_a_watchdog_valid, two)
{
	(void)strcpy(config.watchdog, "/dev/watchdog");
	cs_config.consensus_ms = 600;
	cs_config.device_timeout_ms = 3200;
	for (cs_config.token_ms = 3000; cs_config.token_ms <= 30000; cs_config.token_ms += 500)
		assert_accepted();
}

TEST(cman_consensus_is_a_fifth_of_the_token_only_for_two_nodes, two)
{
	assert_int_equal(qd_cman_consensus_ms(500, 2), 200);
	assert_int_equal(qd_cman_consensus_ms(3000, 2), 600);
	assert_int_equal(qd_cman_consensus_ms(21000, 2), 2000);
	assert_int_equal(qd_cman_consensus_ms(21000, 3), 23000);
}

TEST(silent_member_is_left_to_corosync_by_default, two)
{
	assert_accepted();
	assert_true(params.waits_for_corosync);
}

TEST(eviction_timeout_ends_before_the_membership_with_a_short_consensus, two)
{
	cs_config.consensus_ms = 600;
	assert_accepted();
	assert_int_equal(params.eviction_timeout_ms, 3200);
}

/* tko = (token - interval) / (2 * interval), but at least 4. */
TEST(default_tko_follows_from_an_explicit_interval, two)
{
	static const struct {
		uint32_t token_ms, interval_ms, tko, tko_up, master_wait;
	} rows[] = {
		{ 10000, 1000, 4, 2, 3 }, { 21000, 1000, 10, 3, 5 },  { 54000, 2000, 13, 4, 6 },
		{ 3000, 200, 7, 2, 3 },	  { 3000, 1000, 4, 2, 3 },    { 1000, 1000, 4, 2, 3 },
		{ 500, 1000, 4, 2, 3 },	  { 41000, 1000, 20, 6, 10 },
	};

	for (unsigned i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		cs_config.token_ms = rows[i].token_ms;
		config.interval_ms = rows[i].interval_ms;
		assert_timings(rows[i].interval_ms, rows[i].tko, rows[i].tko_up, 2,
			       rows[i].master_wait);
	}
}

TEST(default_interval_is_1_s_with_an_explicit_tko, two)
{
	config.tko = 10;
	assert_timings(1000, 10, 3, 2, 5);
	config.tko = 3; /* an explicit tko is not raised to 4 */
	assert_timings(1000, 3, 2, 2, 3);
}

CASE(explicit_interval_and_tko_are_kept, two, config.interval_ms = 500, config.tko = 12,
     assert_timings(500, 12, 4, 2, 6))

TEST(explicit_timings_are_kept_and_the_rest_are_derived, two)
{
	config.interval_ms = 500;
	config.tko = 12;
	config.upgrade_wait = 5;
	config.tko_up = 7;
	assert_timings(500, 12, 7, 5, 8); /* master_wait is at least tko_up + 1 */
	config.master_wait = 2;
	assert_timings(500, 12, 7, 5, 2);
}

CASE(default_master_wait_grows_with_an_explicit_tko_up, two, config.tko_up = 5,
     assert_timings(200, 32, 5, 2, 6))
CASE(explicit_interval_may_be_below_100_ms, two, config.interval_ms = 50, config.tko = 8,
     assert_timings(50, 8, 2, 2, 4))

/*
 * After the token is changed, corosync.conf still has the device timeouts for the old token. They
 * must remain valid even with a fresh disk, which has no record of the old timings.
 */
TEST(default_timings_still_fit_corosync_conf_after_a_token_change, two)
{
	static const uint32_t tokens_ms[] = { 1000, 1649, 3000, 3149, 3650, 4000, 10000, 21000 };
	const size_t count = sizeof(tokens_ms) / sizeof(tokens_ms[0]);

	for (size_t i = 0; i < count * count; i++) {
		struct qd_timings first =
			resolve_timings(&config, tokens_ms[i / count],
					qd_default_consensus_ms(tokens_ms[i / count]));

		cs_config.token_ms = tokens_ms[i % count];
		cs_config.consensus_ms = cs_config.token_ms / 5 * 6;
		cs_config.device_timeout_ms = (uint32_t)qd_withdraw_timeout_ms(&first);
		cs_config.device_sync_timeout_ms = (uint32_t)qd_min_sync_timeout_ms(&first);
		assert_accepted();
	}
}

TEST(defaults_are_the_nearest_that_corosync_conf_allows, two)
{
	static const struct {
		uint32_t token_ms, device_timeout_ms, sync_timeout_ms, interval_ms, tko;
	} rows[] = {
		{ 3000, 6200, 3000, 200, 32 }, { 4000, 6200, 3000, 200, 32 },
		{ 2000, 6200, 3000, 200, 32 }, { 3000, 20460, 9900, 660, 32 },
		{ 4000, 6400, 3000, 200, 33 },				       /* for token 3149 */
		{ 4500, 6000, 4000, 260, 32 }, { 2000, 6000, 30000, 200, 32 }, /* set manually */
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		cs_config.token_ms = rows[i].token_ms;
		cs_config.consensus_ms = cs_config.token_ms / 5 * 6;
		cs_config.device_timeout_ms = rows[i].device_timeout_ms;
		cs_config.device_sync_timeout_ms = rows[i].sync_timeout_ms;
		assert_accepted();
		assert_int_equal(params.timings.interval_ms, rows[i].interval_ms);
		assert_int_equal(params.timings.tko, rows[i].tko);
	}
}

CASE(policy_settings_have_the_documented_defaults, three, assert_accepted(),
     assert_true(params.reboot), assert_true(params.allow_kill), assert_true(params.fencing),
     assert_false(params.self_fence_on_timeout), assert_false(params.master_wins),
     is(params.min_score, 0))

TEST(node_without_cluster_conf_is_reset_only_on_request, three)
{
	assert_accepted();
	assert_false(params.rejoins);
	config.corosync_conf_only = true;
	assert_accepted();
	assert_true(params.rejoins);
	assert_false(params.reboot || params.allow_kill || params.self_fence_on_timeout);
	config.reboot = config.allow_kill = 1;
	assert_accepted();
	assert_true(params.rejoins && params.reboot && params.allow_kill);
	strcpy(config.watchdog, "/dev/watchdog");
	assert_accepted();
	assert_false(params.rejoins);
}

TEST(policy_defaults_can_be_overridden, three)
{
	config.reboot = config.allow_kill = 0;
	config.self_fence_on_timeout = 1;
	config.fence = QD_FENCE_OFF;
	assert_accepted();
	assert_false(params.reboot);
	assert_false(params.allow_kill);
	assert_false(params.fencing);
	assert_true(params.self_fence_on_timeout);
}

TEST(proxmox_keeps_its_watchdog_and_its_fencing, two)
{
	cs_config.proxmox = true;
	config.fence = QD_FENCE_OFF;
	strcpy(config.watchdog, "/dev/watchdog");
	assert_rejected("Proxmox VE needs this watchdog");
	strcpy(config.watchdog, "/dev/watchdog0");
	assert_rejected("Proxmox VE needs this watchdog");
	strcpy(config.watchdog, "/dev/watchdog1");
	assert_accepted();
}

TEST(outage_mode_is_rejected_on_proxmox_without_the_advice_to_fence, two)
{
	config.fence = QD_FENCE_OFF;
	config.outage_mode = 1;
	assert_rejected("set fence to auto");
	cs_config.proxmox = true;
	assert_rejected("set outage_mode to 0");
	assert_false(found(QD_SEV_ERROR, (const char *const[]){ "set fence to auto", NULL }));
}

CASE(fence_delays_are_seconds, three, config.post_fail_delay_s = 3, config.post_join_delay_s = 20,
     assert_accepted(), is(params.post_fail_ms, 3000), is(params.post_join_ms, 20000))

/* ---- Without corosync ---- */

TEST(generated_corosync_settings_apply_if_corosync_is_not_running, three)
{
	cs_config.known = false;
	cs_config.device_timeout_ms = cs_config.device_sync_timeout_ms = 0;
	cs_config.node_id = 0;
	config.token_ms = 3000;
	assert_accepted();
	assert_int_equal(params.node_id, 1); /* any node will do to generate the lines */
	assert_int_equal(params.device_timeout_ms, 6200);
	assert_int_equal(params.sync_timeout_ms, 3000);
	assert_int_equal(params.consensus_ms, 5000); /* CMAN's default for three nodes */
	assert_int_equal(params.nodes, 7);
}

CASE(token_defaults_to_10_s_as_in_cman_if_corosync_is_not_running, three, cs_config.known = false,
     assert_accepted(), is(params.token_ms, 10000), is(params.timings.interval_ms, 660))

TEST(generated_quorum_section_has_the_expected_text, three)
{
	char text[400];
	size_t size;

	assert_accepted();
	size = qd_corosync_lines(&params, text, sizeof(text));
	assert_int_equal(size, strlen(text));
	assert_string_equal(text, "quorum {\n"
				  "\tprovider: corosync_votequorum\n"
				  "\texpected_votes: 5\n"
				  "\tdevice {\n"
				  "\t\tmodel: qdisk\n"
				  "\t\tvotes: 2\n"
				  "\t\ttimeout: 6200\n"
				  "\t\tsync_timeout: 3000\n"
				  "\t}\n"
				  "}\n");
}

TEST(generated_quorum_section_is_truncated_to_fit_the_buffer, three)
{
	char text[64];

	assert_accepted();
	memset(text, 'x', sizeof(text));
	assert_true(qd_corosync_lines(&params, text, 20) > 20);
	assert_int_equal(strlen(text), 19);
	assert_int_equal(text[20], 'x');
}

/* Give every node a power fence method, and choose explicit timings. */
static void resembles_the_guide(void)
{
	for (uint32_t i = 0; i < config.node_count; i++)
		config.node[i].method_count = 1;
	config.outage_mode = config.path_timeout_ms = QD_UNSET;
	config.interval_ms = 1000;
	config.tko = 10;
	config.token_ms = 21000;
	cs_config.known = false;
	assert_accepted();
}

TEST(pair_with_explicit_timings_keeps_startup_wait_and_outage_mode, two)
{
	resembles_the_guide();
	is(params.startup_fence_delay_ms, 300000);
	assert_true(params.outage_mode);
	assert_false(params.wait_for_last);
}

TEST(pair_that_turns_fencing_off_is_accepted_without_outage_mode, two)
{
	config.fence = QD_FENCE_OFF;
	resembles_the_guide();
	assert_false(params.outage_mode);
}

TEST(larger_cluster_has_startup_wait_but_no_outage_mode_whatever_the_timings, three)
{
	resembles_the_guide();
	is(params.startup_fence_delay_ms, 300000);
	assert_false(params.outage_mode);
	config.interval_ms = config.tko = QD_UNSET;
	assert_accepted();
	assert_false(params.outage_mode);
}

TEST(lost_storage_has_a_timeout_unless_path_timeout_is_configured, two)
{
	assert_accepted();
	is(params.storage_timeout_ms, 150000);
	config.path_timeout_ms = QD_NEVER;
	assert_accepted();
	is(params.storage_timeout_ms, 0);
	config.path_timeout_ms = 600000;
	assert_accepted();
	is(params.storage_timeout_ms, 0);
}

TEST(explicit_timings_tolerate_a_lost_path_only_without_allow_kill, two)
{
	resembles_the_guide();
	is(params.path_timeout_ms, 0);
	config.allow_kill = 0;
	assert_accepted();
	is(params.path_timeout_ms, 150000);
	config.allow_kill = 1;
	assert_accepted();
	is(params.path_timeout_ms, 0);
}

CASE(corosync_conf_has_a_startup_wait_unless_it_is_turned_off, two,
     config.corosync_conf_only = true, assert_accepted(), is(params.startup_fence_delay_ms, 300000),
     config.startup_fence_delay_ms = 0, assert_accepted(), is(params.startup_fence_delay_ms, 0))
CASE(death_proofs_are_on_unless_they_are_turned_off, two, assert_accepted(),
     is(params.death_proofs, true), config.corosync_conf_only = true, assert_accepted(),
     is(params.death_proofs, true), config.death_proofs = 0, assert_accepted(),
     is(params.death_proofs, false))

CASE(wait_for_last_is_the_default_only_without_cluster_conf, two, assert_accepted(),
     is(params.wait_for_last, false), config.corosync_conf_only = true, assert_accepted(),
     is(params.wait_for_last, true), config.wait_for_last = 0, assert_accepted(),
     is(params.wait_for_last, false))

TEST(outage_mode_is_enabled_by_default_if_all_nodes_have_power_fencing, two)
{
	config.outage_mode = QD_UNSET;
	for (uint32_t i = 0; i < 3; i++) {
		config.node[0].method_count = 1;
		config.node[1].method_count = i > 0;
		config.node[1].unfence_count = i > 1;
		assert_accepted();
		assert_int_equal(params.outage_mode, i == 1);
	}
}

TEST(storage_agent_without_unfencing_counts_as_storage_fencing, two)
{
	config.node[0].method_count = config.node[1].method_count = 1;
	config.has_storage_agent = 1;
	assert_accepted();
	assert_false(params.outage_mode);
	assert_true(params.keeps_vote_deadline);
}

TEST(vote_keeps_its_deadline_with_proxmox_sbd_or_storage_fencing, two)
{
	config.outage_mode = 1;
	for (uint32_t i = 0; i < 4; i++) {
		cs_config.proxmox = i == 1;
		cs_config.sbd_watchdog_ms = i == 2 ? 600000 : 0;
		config.node[1].unfence_count = i == 3;
		assert_accepted();
		assert_int_equal(params.keeps_vote_deadline, i > 0);
	}
}

CASE(outage_mode_needs_fencing, two, config.outage_mode = 1, config.fence = QD_FENCE_OFF,
     assert_rejected("outage_mode", "needs fencing"))

static void assert_outage_mode(bool used, const char *obstacle)
{
	config.outage_mode = 1;
	assert_accepted();
	is(params.outage_mode, used);
	if (!used)
		assert_finding(QD_SEV_INFO, "Outage mode is not used", obstacle);
}

static void node_has_votes(uint32_t id, uint32_t votes)
{
	cs_config.expected_votes += votes - config.node[id - 1].votes;
	config.node[id - 1].votes = cs_config.node[id - 1].votes = votes;
}

static void has_heuristic(void)
{
	config.heuristic[config.heuristic_count++] = (struct qd_heuristic){
		.program = "true", .score = 1, .interval_ms = QD_UNSET, .tko = QD_UNSET
	};
}

CASE(outage_mode_of_a_pair_needs_equal_votes, two, node_has_votes(1, 2),
     assert_outage_mode(false, "different votes"), node_has_votes(2, 2),
     assert_outage_mode(true, NULL))
CASE(outage_mode_of_a_larger_cluster_needs_one_vote_per_node, three, assert_outage_mode(true, NULL),
     node_has_votes(1, 2), node_has_votes(2, 2), node_has_votes(3, 2),
     assert_outage_mode(false, "one vote"))
CASE(outage_mode_of_a_larger_cluster_excludes_heuristics, three, has_heuristic(),
     assert_outage_mode(false, "heuristics"))
CASE(outage_mode_of_a_pair_allows_heuristics, two, has_heuristic(), assert_outage_mode(true, NULL))

#define margin_ms() (params.token_ms + params.consensus_ms)

CASE(default_fence_delay_is_15_seconds_and_a_margin, two, assert_accepted(),
     is(params.fence_delay_ms, 15000 + margin_ms()), is(params.old_fence_delay_ms, 15000),
     config.fence_delay_ms = 12000, assert_accepted(), is(params.fence_delay_ms, 12000),
     is(params.old_fence_delay_ms, 12000))

static uint32_t fence_delay_with(const char *args_of_n2)
{
	config.node[1].method_count = config.node[1].method[0].device_count = 1;
	config.node[1].method[0].device[0].args = 1;
	(void)snprintf(config.pool + 1, sizeof(config.pool) - 1, "%s", args_of_n2);
	assert_accepted();
	return params.fence_delay_ms;
}

TEST(default_fence_delay_exceeds_the_delay_of_a_fence_device, two)
{
	assert_accepted();
	is(fence_delay_with("delay=5\nport=2\n"), 20000 + margin_ms());
	is(params.old_fence_delay_ms, 20000);
	is(fence_delay_with("delay=5\nport=2\ndelay=30\n"), 45000 + margin_ms());
	is(fence_delay_with("port=2\nstart_delay=30\n"), 15000 + margin_ms());
	is(fence_delay_with("delay=999999999999\n"), QD_MS_MAX);
}
