/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios for the sole survivor and for nodes that start later, mostly with default settings. See
 * doc/protocol.txt, "Survivor lease". The checker verifies no-split-brain. */
#include "../sim.h"

#define SECOND 5000u /* in thousandths of an interval of 200 ms */

static void hangs(struct sim_world *w, struct sim_node *n, uint64_t seconds)
{
	n->hang_until = w->now + seconds * 1000000;
}

/* Power off all machines except node 1, one after the other. */
static void alone(struct sim_world *w, struct sim_setup *s)
{
	sim_stage(w, *s);
	for (uint32_t i = s->nodes - 1; i > 0; i--) {
		sim_power_off(w, &w->node[i], "is shut down");
		sim_stage_pass(w, 30 * SECOND);
	}
	EXPECT(sim_all_quorate(w, 1), "the last one is not quorate");
}

/* Return for how many seconds machine `i` stays continuously quorate, up to `limit`. */
static uint32_t stays_quorate(struct sim_world *w, uint32_t i, uint32_t limit)
{
	uint32_t twentieths = 0;

	while (twentieths < limit * 20 && !w->check.failed && sim_all_quorate(w, 1u << i)) {
		sim_stage_pass(w, SECOND / 20);
		twentieths++;
	}
	return twentieths / 20;
}

SCENARIO(sole_survivor_keeps_quorum_while_its_path_hangs_for_30_s)
{
	struct sim_setup s = sim_stage_default_times(2);

	for (s.nodes = 2; s.nodes <= 3; s.nodes++) {
		for (unsigned watched = 0; watched < 2; watched++) {
			s.watchdog = watched;
			alone(w, &s);
			hangs(w, &w->node[0], 30);
			EXPECT(stays_quorate(w, 0, 60) == 60, "its services stop");
			EXPECT(w->node[0].on && !w->node[0].self_fenced, "it ends itself");
		}
	}
}

/* When the lease has expired, the survivor must withdraw its vote like any other node. */
SCENARIO(sole_survivor_loses_its_vote_when_the_lease_expires)
{
	struct sim_setup s = sim_stage_default_times(2);
	uint32_t seconds;

	alone(w, &s);
	hangs(w, &w->node[0], 600);
	seconds = stays_quorate(w, 0, 100);
	EXPECT(seconds >= QD_LEASE_MS / 1000 - 2 && seconds <= QD_LEASE_MS / 1000,
	       "it keeps its vote for another time than its lease");
}

SCENARIO(short_path_timeout_limits_the_survivor_lease)
{
	struct sim_setup s = sim_stage_default_times(2);
	uint32_t seconds;

	s.path_timeout_ms = 20000;
	alone(w, &s);
	hangs(w, &w->node[0], 600);
	seconds = stays_quorate(w, 0, 100);
	EXPECT(seconds >= 18 && seconds <= 20, "its vote does not end at path_timeout");
}

/* The two nodes can communicate, so they are quorate without the disk's vote. */
SCENARIO(sole_survivor_keeps_quorum_when_a_node_joins_its_membership)
{
	struct sim_setup s = sim_stage_default_times(2);

	alone(w, &s);
	hangs(w, &w->node[0], 30);
	sim_stage_pass(w, 5 * SECOND);
	sim_boot(w, &w->node[1]);
	EXPECT(stays_quorate(w, 0, 60) == 60, "the sole survivor loses quorum");
	EXPECT(sim_goal_settled(w), "they do not come together");
}

/* The two nodes cannot communicate. The starting node waits for the lease and then for the
 * survivor's vote to expire. */
SCENARIO(starting_node_in_another_partition_waits_for_the_survivor_lease)
{
	struct sim_setup s = sim_stage_default_times(2);
	uint32_t seconds = 0;

	s.fencing = false;
	for (s.seed = 1; s.seed <= 20; s.seed++) {
		alone(w, &s);
		sim_stage_networks(w, "abb");
		hangs(w, &w->node[0], 600);
		sim_stage_pass(w, sim_random(w, 0, 30) * SECOND);
		sim_boot(w, &w->node[1]);
		for (seconds = 0; seconds < 90 && !sim_all_quorate(w, 2); seconds++)
			sim_stage_pass(w, SECOND);
		EXPECT(!sim_all_quorate(w, 1), "both sides are quorate");
		EXPECT(seconds < 70, "the newcomer waits for ever");
	}
}

/* The survivor sees the other node start and releases its lease. When its path hangs later, the
 * other node takes over without waiting for a lease. */
SCENARIO(sole_survivor_releases_its_lease_when_another_node_starts)
{
	struct sim_setup s = sim_stage_default_times(2);

	s.fencing = false;
	for (s.seed = 1; s.seed <= 10; s.seed++) {
		alone(w, &s);
		sim_stage_networks(w, "abb");
		sim_boot(w, &w->node[1]);
		sim_stage_pass(w, 8 * SECOND);
		hangs(w, &w->node[0], 600);
		sim_stage_pass(w, 30 * SECOND);
		EXPECT(sim_all_quorate(w, 2) && !sim_all_quorate(w, 1),
		       "the newcomer waits for a lease that is over");
	}
}

/* The survivor dies while no peer is running. A node that starts later can take over sooner if
 * fencing works. */
SCENARIO(starting_node_fences_or_waits_out_a_dead_sole_survivor)
{
	struct sim_setup s = sim_stage_default_times(2);

	for (unsigned fenced = 0; fenced < 2; fenced++) {
		uint32_t seconds = 0;

		s.fencing = fenced;
		alone(w, &s);
		sim_power_off(w, &w->node[0], "dies");
		sim_stage_pass(w, 10 * SECOND);
		sim_boot(w, &w->node[1]);
		while (seconds < 90 && !sim_all_quorate(w, 2)) {
			sim_stage_pass(w, SECOND);
			seconds++;
		}
		EXPECT(s.fencing ? seconds <= 25 : seconds >= 40 && seconds <= 65,
		       "it waits for another time than it must");
	}
}
