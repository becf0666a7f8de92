/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios in which the network decides whether a node can fence. */
#include "../sim.h"

/* Node 1, the master of a pair, loses its network and therefore its access to the fence devices. */
static void master_is_isolated(struct sim_world *w, bool master_wins)
{
	struct sim_setup s = sim_stage_default_times(2);

	s.probes = s.devices_in_group_0 = true;
	s.master_wins = master_wins;
	sim_stage(w, s);
	w->goal.quorate = 1u << 1;
	w->goal.quorate_from = w->now;
	w->goal.quorate_name = "survivor-quorum";
	w->node[0].group = 1;
	sim_totem_change(w, /* clean */ false);
	sim_stage_pass(w, 60000);
	EXPECT(sim_master(w) == &w->node[1], "node 2 is not master");
	EXPECT(!w->node[0].co.reported_quorate, "the isolated node is quorate");
	sim_request_fence(w, &w->node[0]);
	sim_stage_pass(w, 20000);
	EXPECT(!w->node[0].on, "the isolated node was not fenced");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_FALSE_SUCCESS, 0, 0, 0) == 0,
	       "its last heartbeat is taken for a false success");
}

SCENARIO(peer_of_an_isolated_master_never_loses_quorum)
{
	master_is_isolated(w, false);
}
SCENARIO(peer_of_an_isolated_master_never_loses_quorum_with_master_wins)
{
	master_is_isolated(w, true);
}

/* There is no Pacemaker. The master loses the fence devices after it has probed them. */
SCENARIO(master_that_fails_to_fence_on_request_steps_down_and_resets_no_node)
{
	struct sim_setup s = sim_stage_default_times(2);
	struct sim_node *winner, *loser;

	s.probes = true;
	sim_stage(w, s);
	w->node[0].group = 1;
	sim_totem_change(w, /* clean */ false);
	sim_stage_pass(w, 60000);
	winner = sim_master(w);
	EXPECT(winner != NULL, "there is no master");
	if (!winner)
		return;
	loser = &w->node[1 - winner->index];
	w->setup.fence_ok_per_mille = 0;
	sim_stage_wait(w, 3 * QD_TURN_MS);
	EXPECT(sim_master(w) == winner,
	       "the master has stepped down although no fencing was wanted");
	sim_request_fence(w, loser);
	sim_stage_wait(w, 2 * QD_TURN_MS);
	EXPECT(loser->on && !loser->self_fenced, "the other node was reset");
	EXPECT(sim_master(w) == loser && loser->co.reported_quorate,
	       "the other node has not taken over");
	EXPECT(!winner->co.reported_quorate, "the former master is still quorate");
}
