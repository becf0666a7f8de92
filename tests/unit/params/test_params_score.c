/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of the validation of heuristic scores, min_score and master_wins in
 * qdiskd/core/params/params.c.
 */
#include "params_fixture.h"

static void heuristic(uint32_t score, const char *program)
{
	struct qd_heuristic *h = &config.heuristic[config.heuristic_count++];

	h->score = score;
	h->line = 20 + config.heuristic_count;
	(void)snprintf(h->program, sizeof(h->program), "%s", program);
}

CASE(score_sum_of_65535_is_accepted, three, heuristic(65534, "true"), heuristic(1, "true"),
     assert_accepted())
CASE(score_sum_above_65535_is_rejected, three, heuristic(65535, "true"), heuristic(1, "true"),
     assert_rejected(FILE_NAME ":7", "65536", "65535"))
CASE(heuristic_without_a_program_is_rejected, three, heuristic(1, ""),
     assert_rejected(FILE_NAME ":21", "<heuristic>", "program"))

TEST(min_score_out_of_reach_is_a_warning, three)
{
	heuristic(2, "true");
	config.min_score = 2;
	assert_accepted();
	assert_int_equal(findings.count, 0);
	assert_int_equal(params.heuristic_count, 1);
	config.min_score = 3;
	assert_accepted();
	assert_int_equal(params.min_score, 3);
	assert_finding(QD_SEV_WARNING,
		       "Minimum score (3) is impossible to achieve (heuristic total = 2)");
}

CASE(master_wins_is_enabled_automatically_for_two_nodes, two, assert_accepted(),
     assert_true(params.master_wins),
     assert_finding(QD_SEV_INFO, "Enabling master-wins mode for simple two-node cluster"))
CASE(master_wins_is_not_automatic_with_explicit_votes, two, config.votes = 1, assert_accepted(),
     assert_false(params.master_wins))

TEST(master_wins_applies_without_cluster_conf_only_if_it_is_set, two)
{
	config.corosync_conf_only = true;
	assert_accepted();
	assert_false(params.master_wins);
	config.master_wins = 1;
	assert_accepted();
	assert_true(params.master_wins);
}

TEST(errors_name_the_corosync_conf_key_if_there_is_no_cluster_conf, two)
{
	config.corosync_conf_only = true;
	(void)snprintf(config.file, sizeof(config.file), "corosync.conf");
	config.tko = 2;
	assert_rejected("corosync.conf: quorum.device.qdisk.tko: value 2 is not allowed");
	config.tko = QD_UNSET;
	config.votes = 0;
	assert_rejected("corosync.conf: quorum.device.votes: value 0 is not allowed");
}

CASE(master_wins_is_not_automatic_if_disabled_explicitly, two, config.master_wins = 0,
     assert_accepted(), assert_false(params.master_wins))
CASE(master_wins_is_not_automatic_with_heuristics, two, heuristic(1, "true"), assert_accepted(),
     assert_false(params.master_wins))
CASE(explicit_master_wins_is_disabled_with_a_warning_if_there_are_heuristics, two,
     config.master_wins = 1, heuristic(1, "true"), assert_accepted(),
     assert_false(params.master_wins), assert_finding(QD_SEV_WARNING, "Master-wins mode disabled"))
CASE(explicit_master_wins_is_accepted_for_two_nodes, two, config.master_wins = 1, config.votes = 1,
     assert_accepted(), assert_true(params.master_wins))

/*
 * With master_wins, only the master counts the device's votes. With more than two nodes, members of
 * the same partition could then disagree about quorum.
 */
CASE(master_wins_is_rejected_for_three_nodes, three, config.master_wins = 1,
     assert_rejected(FILE_NAME ":7", "master_wins", "two nodes", "3", "remove the setting"))
