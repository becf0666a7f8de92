/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios with members whose score is insufficient. See doc/protocol.txt, "Score". */
#include <string.h>

#include "../sim.h"

/* The timings of the cluster.conf in qdisk-setup(7). */
static struct sim_setup guide_setup(uint32_t nodes)
{
	struct sim_setup s = sim_stage_setup(nodes);

	s.timings = (struct qd_timings){ 1000, 10, 3, 2, 5 };
	s.token_ms = 21000;
	s.consensus_ms = 23000;
	return s;
}

/* Start a cluster with heuristics. Node 1 is master. */
static void cluster_start(struct sim_world *w, struct sim_setup s)
{
	s.heuristics = true;
	sim_stage(w, s);
}

static void must_keep_quorum(struct sim_world *w, sim_set machines)
{
	w->goal.quorate = machines;
	w->goal.quorate_from = w->now;
	w->goal.quorate_name = "quorum-across-failover";
}

/* Make these machines unfit, and wait until they have just stepped down. */
static void become_unfit(struct sim_world *w, sim_set machines)
{
	for (uint32_t i = 0; i < w->setup.nodes; i++)
		w->node[i].score = machines >> i & 1 ? 0 : w->node[i].score_max;
	sim_stage_pass(w, 13000);
}

static void settle(struct sim_world *w)
{
	sim_run(w, w->now + sim_settling_time(w));
	EXPECT(true, "");
}

static void node_leaves(struct sim_world *w, struct sim_node *n, bool cleanly)
{
	must_keep_quorum(w, w->goal.quorate & ~(1u << n->index));
	if (cleanly) {
		sim_daemon_stop(w, n);
		sim_stage_pass(w, 5000);
	}
	sim_power_off(w, n, "goes down");
	settle(w);
}

/* For each set of unfit nodes and each first victim, let all nodes but one leave in turn. */
static void survivors_never_lose_quorum(struct sim_world *w, struct sim_setup s, bool cleanly)
{
	const sim_set all = (1u << s.nodes) - 1;

	for (sim_set unfit = 1; unfit <= all; unfit++) {
		for (uint32_t first = 0; first < s.nodes; first++) {
			s.seed++;
			cluster_start(w, s);
			must_keep_quorum(w, all);
			become_unfit(w, unfit);
			sim_stage_pass(w, 10000);
			for (uint32_t i = 0; i < s.nodes - 1; i++)
				node_leaves(w, &w->node[(first + i) % s.nodes], cleanly);
		}
	}
}

SCENARIO(unfit_members_keep_quorum_through_deaths_with_default_timings)
{
	survivors_never_lose_quorum(w, sim_stage_default_times(3), /* cleanly */ false);
	survivors_never_lose_quorum(w, sim_stage_default_times(4), /* cleanly */ false);
}

SCENARIO(unfit_members_keep_quorum_through_deaths_with_the_timings_of_the_guide)
{
	survivors_never_lose_quorum(w, guide_setup(3), /* cleanly */ false);
	survivors_never_lose_quorum(w, guide_setup(4), /* cleanly */ false);
}

SCENARIO(unfit_members_keep_quorum_through_clean_stops)
{
	survivors_never_lose_quorum(w, sim_stage_default_times(3), /* cleanly */ true);
	survivors_never_lose_quorum(w, guide_setup(3), /* cleanly */ true);
}

/* The two survivors of three nodes need the vote. Their scores take every pair of steps. */
SCENARIO(changing_scores_cost_no_quorum_while_the_members_need_the_vote)
{
	cluster_start(w, sim_stage_default_times(3));
	must_keep_quorum(w, 7);
	node_leaves(w, &w->node[2], /* cleanly */ false);
	for (sim_set from = 0; from < 4; from++) {
		for (sim_set to = 0; to < 4; to++) {
			become_unfit(w, from);
			become_unfit(w, to);
		}
	}
	settle(w);
}

SCENARIO(unfit_member_gives_up_the_master_role_but_keeps_the_vote)
{
	cluster_start(w, sim_stage_default_times(3));
	become_unfit(w, 1u << 0);
	settle(w);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_SCORE_INSUFFICIENT, 1, 0, 0) == 1,
	       "node 1 has not stepped down once");
	EXPECT(sim_master(w) == &w->node[1], "node 2 is not master");
	EXPECT(w->node[0].co.cast, "node 1 does not vote");
}

SCENARIO(unfit_node_of_a_pair_withdraws_the_vote)
{
	cluster_start(w, sim_stage_default_times(2));
	become_unfit(w, 1u << 0);
	EXPECT(!w->node[0].co.cast, "node 1 still votes");
}

static bool node_1_has_stepped_down(struct sim_world *w)
{
	return w->node[0].d.engine.state.role == QD_STATE_NONE;
}

SCENARIO(unfit_partition_yields_the_vote_to_a_fit_one_at_once)
{
	cluster_start(w, sim_stage_default_times(3));
	sim_stage_networks(w, "aab");
	settle(w);
	w->node[0].score = w->node[1].score = 0;
	EXPECT(sim_stage_until(w, 20, node_1_has_stepped_down), "node 1 is still master");
	sim_stage_pass(w, 2000);
	EXPECT(!w->node[0].co.cast && !w->node[1].co.cast, "an unfit node still votes");
	settle(w);
	EXPECT(w->node[2].co.reported_quorate, "the fit node has no quorum");
}

SCENARIO(unfit_member_of_the_winning_partition_keeps_quorum)
{
	cluster_start(w, sim_stage_default_times(4));
	become_unfit(w, 1u << 1);
	must_keep_quorum(w, 3);
	sim_stage_networks(w, "aabb");
	settle(w);
}

SCENARIO(checker_reports_members_that_disagree_about_quorum)
{
	cluster_start(w, sim_stage_default_times(3));
	sim_power_off(w, &w->node[2], "dies");
	settle(w);
	w->node[1].d.engine.state.params.vote_disabled = true;
	sim_push(w, w->now, SIM_EV_CHECK_GOALS, 0, 0, 0);
	w->end = UINT64_MAX;
	sim_run(w, w->now + 2 * sim_settling_time(w));
	sim_expect_violation(w, "members-agree");
}
