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

/* Node 1, the master of a pair, loses its power, its corosync or its network. */
SCENARIO(pair_needs_no_election_when_the_lost_master_cannot_bid)
{
	for (uint32_t fault = 0; fault < 3; fault++) {
		struct sim_setup s = sim_stage_default_times(2);
		struct sim_node *heir = &w->node[1];
		uint64_t since;

		s.probes = s.devices_in_group_0 = true;
		sim_stage(w, s);
		since = w->now;
		if (fault == 0)
			sim_power_off(w, &w->node[0], "dies");
		else if (fault == 1)
			sim_corosync_stop(w, &w->node[0], /* clean */ false);
		else
			sim_stage_networks(w, "ba");
		AWAIT(heir->d.engine.state.cs.members == qd_bit(2), 1000);
		sim_stage_wait(w, 2 * (uint64_t)heir->d.params.timings.interval_ms + 50);
		EXPECT(sim_master(w) == heir, "node 2 is not master after two intervals");
		EXPECT(fault != 2 || !sim_stage_log_count(w, QD_LOGMSG_BID, 2, 0, since),
		       "the successor bids");
	}
}

/* Nodes 2 and 3 find that the token stands still, whereas node 3 keeps repeating it to node 1. */
SCENARIO(node_before_a_broken_link_probes_in_time_because_its_peer_asks)
{
	struct sim_setup s = sim_stage_default_times(3);
	uint64_t since;

	s.probes = true;
	sim_stage(w, s);
	since = w->now;
	sim_stage_networks(w, "aba");
	sim_stage_wait(w, s.token_ms);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_PROBING, 1, 0, since) == 1,
	       "node 1 does not probe");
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
