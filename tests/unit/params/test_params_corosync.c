/*
 * Tests of qdiskd/params/corosync_checks.c, which compares the nodes, votes and quorum device settings in
 * cluster.conf with corosync's runtime configuration.
 */
#include "params_fixture.h"

/* ---- Nodes ---- */

CASE(node_missing_in_the_file_is_told, three, config.node_count = 2, assert_accepted(),
     assert_said(QD_SEV_WARNING, FILE_NAME, "node 3 (n3)", "clusternodes", "fence"))
CASE(node_missing_in_corosync_does_not_count, three, facts.node_count = 2, facts.device_votes = 2,
     assert_accepted(), assert_said(QD_SEV_WARNING, FILE_NAME ":13", "n3", "nodeid 3", "nodelist"),
     is(params.nodes, 3))
CASE(node_of_another_name_is_told, three,
     (void)snprintf(facts.node[0].name, QD_NODE_NAME_LEN, "other"), assert_accepted(),
     assert_said(QD_SEV_WARNING, FILE_NAME ":11", "node 1", "n1", "other"))
CASE(node_of_other_votes_has_corosyncs, three, facts.node[0].votes = 3, assert_accepted(),
     assert_said(QD_SEV_WARNING, FILE_NAME ":11", "n1", "votes 1", "3 in corosync.conf"),
     is(params.node_votes[0], 3))
CASE(node_without_a_name_in_corosync_is_accepted, three, facts.node[0].name[0] = '\0', assert_accepted())
CASE(file_without_nodes_takes_corosyncs, three, config.node_count = 0, assert_accepted(), is(params.nodes, 7))
CASE(own_id_outside_the_nodelist_is_refused, three, facts.node_id = 9,
     assert_refused("corosync.conf", "nodelist", "9"))
CASE(own_name_too_long_is_cut, three, config.node_count = 0,
     memset(facts.node[1].name, 'n', QD_NODE_NAME_LEN - 1), assert_accepted(),
     is(strlen(params.node_name), QD_NAME_LEN - 1))
/* The ID is rejected at startup, before anything is written to the disk. */
CASE(legacy_20_node_id_above_64_is_refused, three, config.node_count = 0,
     facts.node[2].node_id = 65, assert_refused("corosync.conf", "nodelist", "n3", "65", "1 to 64"))
CASE(legacy_20_node_id_0_is_refused, three, config.node_count = 0, facts.node[2].node_id = 0,
     assert_refused("corosync.conf", "nodelist", "n3", "nodeid 0 ", "1 to 64"))
CASE(legacy_20_node_id_above_64_in_the_file_names_its_line, three, facts.known = false,
     config.node[2].node_id = 65, assert_refused(FILE_NAME ":13", "n3", "65", "1 to 64"))
CASE(cluster_of_another_name_is_refused, three, (void)snprintf(facts.cluster, sizeof(facts.cluster), "beta"),
     assert_refused(FILE_NAME, "<cluster>", "name", "alpha", "beta"))
CASE(token_that_corosync_does_not_run_does_not_count, three, config.token_ms = 10000,
     assert_accepted(), assert_said(QD_SEV_WARNING, FILE_NAME, "<totem>", "token", "10000", "3000"),
     is(params.token_ms, 3000))
CASE(token_of_corosync_is_the_truth, three, facts.token_ms = 3650, facts.consensus_ms = 4380,
     facts.device_timeout_ms = 1680, facts.device_sync_timeout_ms = 3600, assert_accepted(),
     is(params.token_ms, 3650), is(params.consensus_ms, 4380), is(params.t.interval_ms, 240))
CASE(nodes_named_by_nobody_are_refused, three, facts.known = false, config.token_ms = 3000,
     config.node_count = 0, assert_refused("no clusternodes, and corosync does not run"))

/* ---- Votes ---- */

CASE(votes_absent_are_nodes_less_1, three, facts.known = false, config.token_ms = 3000,
     assert_accepted(), is(params.votes, 2))

TEST(votes_absent_with_uneven_nodes_are_refused, three)
{
	facts.known = false;
	config.token_ms = 3000;
	config.node[1].votes = 3;
	assert_refused("vote count is 3");
	assert_said(QD_SEV_ERROR, "Set all node vote counts to 1 or specify qdiskd's votes");
	assert_said(QD_SEV_ERROR, "Unable to determine qdiskd votes automatically");
}

CASE(votes_absent_are_what_corosync_has, three, facts.device_votes = 1, facts.expected_votes = 4,
     assert_accepted(), is(params.votes, 1))
CASE(votes_0_are_refused, three, config.votes = 0, assert_refused(FILE_NAME ":7", "votes", "value 0", "1 to 255"))
CASE(votes_that_differ_are_corosyncs, three, config.votes = 1, assert_accepted(),
     assert_said(QD_SEV_WARNING, FILE_NAME ":7", "votes", "1 here", "counts 2"),
     is(params.votes, 2))
CASE(votes_and_expected_votes_missing_are_computed, three,
     facts.device_votes = facts.expected_votes = QD_UNSET, assert_accepted(), is(findings.count, 0),
     is(params.votes, 2), is(params.expected, 5))

/* Without expected_votes, n1 and n2 could be quorate by themselves, and n3 with the device. */
CASE(expected_votes_missing_are_refused, three, facts.expected_votes = QD_UNSET,
     assert_refused("corosync.conf", "quorum.device.votes: 2", "delete the line", "expected_votes: 5"))

CASE(expected_votes_too_low_are_told, three, facts.expected_votes = 3, assert_accepted(),
     assert_said(QD_SEV_WARNING, "corosync.conf", "quorum.expected_votes", "3", "write 5"),
     is(params.expected, 3))
CASE(expected_votes_wrong_in_the_file_are_told, three, config.expected_votes = 3, assert_accepted(),
     assert_said(QD_SEV_WARNING, FILE_NAME, "<cman>", "expected_votes", "3", "5"))
CASE(expected_votes_of_255_are_accepted, three, config.votes = facts.device_votes = 252,
     facts.expected_votes = 255, assert_accepted())
CASE(expected_votes_above_255_are_refused, three, config.votes = facts.device_votes = 253,
     facts.expected_votes = 256, assert_refused("expected votes", "256", "255"))

/* ---- The quorum device and related settings ---- */

CASE(device_missing_is_refused, three, facts.model[0] = '\0',
     assert_refused("corosync.conf", "quorum.device", "missing", "qdiskd -t"))
CASE(device_of_another_model_is_refused, three, (void)snprintf(facts.model, sizeof(facts.model), "net"),
     assert_refused("corosync.conf", "quorum.device.model", "'net'", "qdisk"))
CASE(provider_of_another_kind_is_refused, three, facts.provider[0] = '\0',
     assert_refused("corosync.conf", "quorum.provider", "corosync_votequorum"))

TEST(device_neighbours_are_refused, three)
{
	static const char *const names[] = { "two_node", "last_man_standing", "auto_tie_breaker",
					     "allow_downscale" };

	for (unsigned i = 0; i < 4; i++) {
		cluster(3);
		facts.two_node = i == 0;
		facts.last_man_standing = i == 1;
		facts.auto_tie_breaker = i == 2;
		facts.allow_downscale = i == 3;
		assert_refused("corosync.conf", names[i], "1", "remove it");
		assert_int_equal(findings.errors, 1);
	}
}

CASE(expected_votes_without_device_votes_are_refused, three, facts.device_votes = QD_UNSET,
     assert_refused("quorum.expected_votes", "quorum.device.votes", "remove"))
CASE(device_beside_wait_for_all_is_refused, three, facts.wait_for_all = true,
     assert_refused("quorum.wait_for_all", "remove it"))
CASE(two_node_in_the_file_is_dropped_with_a_message, three, config.two_node = 1, assert_accepted(),
     assert_said(QD_SEV_WARNING, FILE_NAME, "two_node", "dropped"))
CASE(lun_not_named_is_refused, three, config.label[0] = '\0',
     assert_refused(FILE_NAME ":7", "<quorumd>", "label", "device"))
CASE(lun_named_twice_is_a_warning, three,
     (void)snprintf(config.device, sizeof(config.device), "/dev/sdx"), assert_accepted(),
     assert_said(QD_SEV_WARNING, FILE_NAME ":7", "label is used"))
