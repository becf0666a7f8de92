/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios for a quorum device with a single vote. A partition can then be quorate by its nodes
 * alone, and its members acknowledge each other's liveness without regard to bidders outside. No
 * such bidder may fence them. */
#include "../sim.h"

/* Cut off node 4 of four. If `stuck` is set, its corosync forms no new membership, so it still takes
 * the other nodes for members. */
static void cut_off_node_4(struct sim_world *w, struct sim_setup s, bool stuck)
{
	s.few_votes = true;
	sim_stage(w, s);
	if (stuck)
		w->node[3].stuck_until = w->now + 60000000;
	sim_stage_networks(w, "aaab");
	sim_stage_wait(w, 8000);
}

static void expect_majority_to_survive(struct sim_world *w)
{
	sim_stage_wait(w, 90000);
	EXPECT(sim_all_quorate(w, 7), "the majority does not keep running");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_START, 4, 0, 0) == 0, "node 4 fences a peer");
}

static void majority_loses_the_disk(struct sim_world *w)
{
	for (uint32_t i = 0; i < 3; i++)
		w->node[i].hang_until = SIM_NEVER;
}

/* Node 4 sees no heartbeats. It does not bid, because the nodes outside its membership can reach the
 * quorum that they advertise. */
SCENARIO(isolated_node_does_not_fence_majority_that_has_lost_the_disk)
{
	cut_off_node_4(w, sim_stage_default_times(4), /* stuck */ false);
	majority_loses_the_disk(w);
	expect_majority_to_survive(w);
}

/* No node is outside the outdated membership of node 4, so it does bid. */
SCENARIO(node_with_outdated_membership_does_not_fence_majority_that_has_lost_the_disk)
{
	cut_off_node_4(w, sim_stage_default_times(4), /* stuck */ true);
	majority_loses_the_disk(w);
	expect_majority_to_survive(w);
}

/* Only the master loses the disk. Nodes 2 and 3 leave the bid to node 4 because of their scores, and
 * their liveness acks let the master keep running, so node 4 must not fence it. */
SCENARIO(node_with_outdated_membership_does_not_fence_peer_that_receives_liveness_acks)
{
	struct sim_setup s = sim_stage_default_times(4);

	s.watchdog = s.heuristics = true;
	cut_off_node_4(w, s, /* stuck */ true);
	w->node[1].score = w->node[2].score = 0;
	sim_stage_wait(w, 4000);
	w->node[0].hang_until = SIM_NEVER;
	expect_majority_to_survive(w);
}
