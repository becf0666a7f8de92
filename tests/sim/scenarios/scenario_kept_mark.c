/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios in which a node is paused while it has the vote, and no watchdog resets it. The checker
 * verifies no-split-brain. See doc/protocol.txt, "Voting mark". */
#include "../sim.h"

static const char *const networks[] = { [2] = "ab", [3] = "abb", [4] = "abbb" };

static sim_set others(const struct sim_world *w)
{
	return (1u << w->setup.nodes) - 2;
}

/* Node 1 has the vote alone, because the others were stopped. They return behind a failed link. */
static void first_node_votes_alone(struct sim_world *w, struct sim_setup s)
{
	s.fence_ok_per_mille = 0;
	sim_stage(w, s);
	sim_stage_wait(w, 20000);
	for (uint32_t i = 1; i < s.nodes; i++) {
		sim_daemon_stop(w, &w->node[i]);
		sim_stage_wait(w, 3000);
	}
	sim_stage_networks(w, networks[s.nodes]);
	sim_stage_wait(w, 20000);
	for (uint32_t i = 1; i < s.nodes; i++)
		sim_daemon_start(w, &w->node[i]);
	sim_stage_wait(w, 20000);
	EXPECT(sim_all_quorate(w, 1), "node 1 is not quorate");
}

static void others_wait_for_the_fencing(struct sim_world *w)
{
	sim_stage_wait(w, 120000);
	EXPECT(w->node[0].on && !sim_all_quorate(w, 2), "they do not wait");
	w->setup.fence_ok_per_mille = 1000;
	sim_stage_wait(w, 70000);
	EXPECT(!w->node[0].on, "node 1 is not fenced");
	EXPECT(sim_all_quorate(w, others(w)), "they do not take over");
}

SCENARIO(paused_node_keeps_its_mark_until_it_is_fenced)
{
	for (uint32_t nodes = 2; nodes <= 4; nodes++) {
		first_node_votes_alone(w, sim_stage_default_times(nodes));
		sim_freeze(w, &w->node[0]);
		others_wait_for_the_fencing(w);
	}
}

SCENARIO(paused_node_is_fenced_by_daemons_that_never_saw_it_run)
{
	for (uint32_t nodes = 2; nodes <= 4; nodes++) {
		first_node_votes_alone(w, sim_stage_default_times(nodes));
		for (uint32_t i = 1; i < nodes; i++)
			sim_daemon_stop(w, &w->node[i]);
		sim_stage_wait(w, 3000);
		sim_freeze(w, &w->node[0]);
		for (uint32_t i = 1; i < nodes; i++)
			sim_daemon_start(w, &w->node[i]);
		others_wait_for_the_fencing(w);
	}
}

/* The last node votes with the first, which evicts it but cannot fence it. Then the first one dies too. */
SCENARIO(node_that_was_evicted_but_not_fenced_is_fenced_by_daemons_that_start_later)
{
	for (uint32_t nodes = 3; nodes <= 5; nodes++) {
		struct sim_setup s = sim_stage_default_times(nodes);

		s.fence_ok_per_mille = 0;
		sim_stage(w, s);
		for (uint32_t i = 1; i < nodes - 1; i++) {
			sim_daemon_stop(w, &w->node[i]);
			sim_stage_wait(w, 3000);
			sim_corosync_stop(w, &w->node[i], /* clean */ true);
		}
		sim_stage_wait(w, 20000);
		sim_power_off(w, &w->node[nodes - 1], "dies");
		sim_stage_wait(w, 20000);
		EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 1, nodes, 0),
		       "it is not evicted");
		sim_power_off(w, &w->node[0], "dies");
		w->setup.fence_ok_per_mille = 1000;
		sim_corosync_start(w, &w->node[1]);
		sim_daemon_start(w, &w->node[1]);
		sim_stage_wait(w, 120000);
		EXPECT(sim_all_quorate(w, 2), "node 2 does not take over");
	}
}

SCENARIO(mark_of_a_dead_node_expires_without_fencing)
{
	for (uint32_t nodes = 2; nodes <= 4; nodes++) {
		struct sim_setup s = sim_stage_default_times(nodes);

		s.fencing = false;
		first_node_votes_alone(w, s);
		sim_power_off(w, &w->node[0], "dies");
		sim_stage_wait(w, 20000);
		EXPECT(sim_all_quorate(w, others(w)), "they do not take over");
	}
}
