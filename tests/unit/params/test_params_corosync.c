/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of qdiskd/core/params/corosync_checks.c, which compares the nodes, votes and quorum device
 * settings in cluster.conf with corosync's runtime configuration.
 */
#include "params_fixture.h"

/* ---- Nodes ---- */

CASE(node_missing_from_cluster_conf_is_a_warning, three, config.node_count = 2, assert_accepted(),
     assert_finding(QD_SEV_WARNING, FILE_NAME, "node 3 (n3)", "clusternodes", "fence"))
CASE(node_missing_from_corosync_is_ignored_with_a_warning, three, cs_config.node_count = 2,
     cs_config.device_votes = 2, assert_accepted(),
     assert_finding(QD_SEV_WARNING, FILE_NAME ":13", "n3", "nodeid 3", "nodelist"),
     is(params.nodes, 3))
CASE(node_name_mismatch_is_a_warning, three,
     (void)snprintf(cs_config.node[0].name, QD_NODE_NAME_LEN, "other"), assert_accepted(),
     assert_finding(QD_SEV_WARNING, FILE_NAME ":11", "node 1", "n1", "other"))
CASE(node_votes_of_corosync_override_cluster_conf, three, cs_config.node[0].votes = 3,
     assert_accepted(),
     assert_finding(QD_SEV_WARNING, FILE_NAME ":11", "n1", "has 1 votes", "3 in corosync.conf"),
     is(params.node_votes[0], 3))
CASE(node_without_a_name_in_corosync_is_accepted, three, cs_config.node[0].name[0] = '\0',
     assert_accepted())
CASE(node_list_of_corosync_is_used_if_cluster_conf_has_none, three, config.node_count = 0,
     assert_accepted(), is(params.nodes, 7))
CASE(own_node_id_outside_the_nodelist_is_rejected, three, cs_config.node_id = 9,
     assert_rejected("corosync.conf", "nodelist", "9"))
CASE(own_node_name_is_truncated_if_too_long, three, config.node_count = 0,
     memset(cs_config.node[1].name, 'n', QD_NODE_NAME_LEN - 1), assert_accepted(),
     is(strlen(params.node_name), QD_NAME_LEN - 1))
/* The ID is rejected at startup, before anything is written to the disk. */
CASE(legacy_20_node_id_above_64_is_rejected, three, config.node_count = 0,
     cs_config.node[2].node_id = 65,
     assert_rejected("corosync.conf", "nodelist", "n3", "65", "1 to 64"))
CASE(legacy_20_node_id_0_is_rejected, three, config.node_count = 0, cs_config.node[2].node_id = 0,
     assert_rejected("corosync.conf", "nodelist", "n3", "nodeid 0 ", "1 to 64"))
CASE(legacy_20_node_id_above_64_in_cluster_conf_is_reported_with_its_line, three,
     cs_config.known = false, config.node[2].node_id = 65,
     assert_rejected(FILE_NAME ":13", "n3", "65", "1 to 64"))
CASE(cluster_name_mismatch_is_rejected, three,
     (void)snprintf(cs_config.cluster, sizeof(cs_config.cluster), "beta"),
     assert_rejected(FILE_NAME, "<cluster>", "name", "alpha", "beta"))
CASE(token_in_cluster_conf_is_ignored_with_a_warning_if_corosync_differs, three,
     config.token_ms = 10000, assert_accepted(),
     assert_finding(QD_SEV_WARNING, FILE_NAME, "<totem>", "token", "10000", "3000"),
     is(params.token_ms, 3000))
CASE(timings_are_derived_from_the_token_of_corosync, three, cs_config.token_ms = 3650,
     cs_config.consensus_ms = 4380, cs_config.device_timeout_ms = 1680,
     cs_config.device_sync_timeout_ms = 3600, assert_accepted(), is(params.token_ms, 3650),
     is(params.consensus_ms, 4380), is(params.timings.interval_ms, 240))
CASE(configuration_without_nodes_is_rejected_if_corosync_is_not_running, three,
     cs_config.known = false, config.token_ms = 3000, config.node_count = 0,
     assert_rejected("no <clusternodes> and corosync is not running"))

/* ---- Votes ---- */

CASE(device_votes_default_to_the_node_count_minus_1, three, cs_config.known = false,
     config.token_ms = 3000, assert_accepted(), is(params.votes, 2))

TEST(device_votes_are_required_if_a_node_has_more_than_one_vote, three)
{
	cs_config.known = false;
	config.token_ms = 3000;
	config.node[1].votes = 3;
	assert_rejected("vote count is 3");
	assert_finding(QD_SEV_ERROR, "Set all node vote counts to 1 or specify qdiskd's votes");
	assert_finding(QD_SEV_ERROR, "Unable to determine qdiskd votes automatically");
}

CASE(device_votes_default_to_the_value_in_corosync, three, cs_config.device_votes = 1,
     cs_config.expected_votes = 4, assert_accepted(), is(params.votes, 1))
CASE(configured_device_votes_apply_if_corosync_is_not_running, three, cs_config.known = false,
     config.votes = 1, assert_accepted(), is(params.votes, 1), is(params.expected, 4))
CASE(device_votes_of_0_are_rejected, three, config.votes = 0,
     assert_rejected(FILE_NAME ":7", "votes", "value 0", "1 to 255"))
CASE(device_votes_of_corosync_override_cluster_conf, three, config.votes = 1, assert_accepted(),
     assert_finding(QD_SEV_WARNING, FILE_NAME ":7", "votes", "1 is ignored", "counts 2"),
     is(params.votes, 2))
CASE(device_votes_and_expected_votes_are_computed_if_both_are_missing, three,
     cs_config.device_votes = cs_config.expected_votes = QD_UNSET, assert_accepted(),
     is(findings.count, 0), is(params.votes, 2), is(params.expected, 5))

/* Without expected_votes, n1 and n2 could be quorate by themselves, and n3 with the device. */
CASE(device_votes_without_expected_votes_are_rejected, three, cs_config.expected_votes = QD_UNSET,
     assert_rejected("corosync.conf", "quorum.device.votes: 2", "remove votes",
		     "expected_votes: 5"))

CASE(expected_votes_too_low_are_a_warning, three, cs_config.expected_votes = 3, assert_accepted(),
     assert_finding(QD_SEV_WARNING, "corosync.conf", "quorum.expected_votes", "3", "set it to 5"),
     is(params.expected, 3))
CASE(expected_votes_wrong_in_cluster_conf_are_a_warning, three, config.expected_votes = 3,
     assert_accepted(),
     assert_finding(QD_SEV_WARNING, FILE_NAME, "<cman>", "expected_votes", "3", "5"))
CASE(expected_votes_of_255_are_accepted, three, config.votes = cs_config.device_votes = 252,
     cs_config.expected_votes = 255, assert_accepted())
CASE(expected_votes_above_255_are_rejected, three, config.votes = cs_config.device_votes = 253,
     cs_config.expected_votes = 256, assert_rejected("expected votes", "256", "255"))

/* ---- The quorum device and related settings ---- */

CASE(missing_quorum_device_is_rejected, three, cs_config.model[0] = '\0',
     assert_rejected("corosync.conf", "quorum.device", "missing", "qdiskd -t"))
CASE(quorum_device_of_another_model_is_rejected, three,
     (void)snprintf(cs_config.model, sizeof(cs_config.model), "net"),
     assert_rejected("corosync.conf", "quorum.device.model", "'net'", "qdisk"))
CASE(quorum_provider_other_than_votequorum_is_rejected, three, cs_config.provider[0] = '\0',
     assert_rejected("corosync.conf", "quorum.provider", "corosync_votequorum"))

TEST(conflicting_votequorum_options_are_rejected, three)
{
	static const char *const names[] = { "two_node", "last_man_standing", "auto_tie_breaker",
					     "allow_downscale" };

	for (unsigned i = 0; i < 4; i++) {
		cluster(3);
		cs_config.two_node = i == 0;
		cs_config.last_man_standing = i == 1;
		cs_config.auto_tie_breaker = i == 2;
		cs_config.allow_downscale = i == 3;
		assert_rejected("corosync.conf", names[i], "1", "remove it");
		assert_int_equal(findings.errors, 1);
	}
}

CASE(expected_votes_without_device_votes_are_rejected, three, cs_config.device_votes = QD_UNSET,
     assert_rejected("quorum.expected_votes", "quorum.device.votes", "remove"))
CASE(wait_for_all_is_rejected, three, cs_config.wait_for_all = true,
     assert_rejected("quorum.wait_for_all", "remove it"))
CASE(two_node_in_the_file_is_dropped_with_a_message, three, config.two_node = 1, assert_accepted(),
     assert_finding(QD_SEV_WARNING, FILE_NAME, "two_node", "ignored"))
CASE(configuration_without_label_or_device_is_rejected, three, config.label[0] = '\0',
     assert_rejected(FILE_NAME ":7", "<quorumd>", "label", "device"))
CASE(configuration_with_both_label_and_device_is_a_warning, three,
     (void)snprintf(config.device, sizeof(config.device), "/dev/sdx"), assert_accepted(),
     assert_finding(QD_SEV_WARNING, FILE_NAME ":7", "label is also set"))
