/* SPDX-License-Identifier: BSD-3-Clause */
/* Traced scenarios for faults of the quorum disk. Each file in tests/sim/traces explains its
 * scenario. */
#include "../sim.h"

static void hang(struct sim_world *w, struct sim_node *n, uint64_t cycles)
{
	sim_trace_add(w, n->id, "its quorum disk hangs for %llu intervals", cycles, 0, 0);
	n->hang_until = w->now + sim_cycles(w, cycles);
}

TRACED_SCENARIO(disk_hangs_on_the_master)
{
	sim_traced_begin(w, sim_traced_default_times(3));
	hang(w, &w->node[0], 30);
	sim_stage_pass(w, 40000);
	EXPECT(sim_master(w) == &w->node[0], "it costs the mastership");
	hang(w, &w->node[0], 60);
	sim_stage_pass(w, 61000);
	EXPECT(sim_stage_until(w, 60, sim_stage_settled), "the cluster does not come together");
	EXPECT(sim_master(w) == &w->node[1], "node 2 is not master");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, 0, 0) == 0, "somebody is evicted");
}

TRACED_SCENARIO(disk_hangs_on_all_nodes)
{
	struct sim_setup s = sim_traced_default_times(3);

	s.io_timeout = s.watchdog = true;
	sim_traced_begin(w, s);
	for (uint32_t i = 0; i < 3; i++)
		hang(w, &w->node[i], 100);
	sim_stage_pass(w, 100000);
	EXPECT(sim_stage_until(w, 60, sim_stage_settled), "the cluster does not come together");
	EXPECT(w->node[0].on && w->node[1].on && w->node[2].on, "a node ends itself");
}

TRACED_SCENARIO(disk_returns_for_one_node_first)
{
	struct sim_setup s = sim_traced_default_times(3);

	s.path_timeout_ms = 20000;
	s.boot_min_ms = s.boot_max_ms = 2000;
	sim_traced_begin(w, s);
	hang(w, &w->node[0], 60);
	hang(w, &w->node[1], 50);
	hang(w, &w->node[2], 400);
	sim_stage_pass(w, 160000);
	EXPECT(w->node[0].on && w->node[1].on, "nodes 1 and 2 do not live on");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_PATH_TIMEOUT, 0, 3, 0) > 0,
	       "node 3 is not given up");
}

/* Each read and each write of node 2 takes longer than an interval. */
static void slow_for(struct sim_world *w, uint64_t cycles)
{
	sim_trace_add(
		w, 2,
		"its quorum disk takes 240 ms for each read and each write, for %llu intervals",
		cycles, 0, 0);
	w->node[1].latency = 240000;
	sim_stage_pass(w, 1000 * cycles);
	sim_trace_add(w, 2, "its quorum disk is as fast as before", 0, 0, 0);
	w->node[1].latency = 900;
}

TRACED_SCENARIO(disk_slow_for_a_while)
{
	sim_traced_begin(w, sim_traced_setup(3));
	slow_for(w, 4);
	EXPECT(w->node[1].co.cast, "a few slow cycles cost the vote");
	sim_stage_pass(w, 8000);
	slow_for(w, 12);
	sim_stage_pass(w, 8000);
	EXPECT(sim_goal_settled(w), "the cluster does not come together");
}

TRACED_SCENARIO(slot_unreadable)
{
	sim_traced_begin(w, sim_traced_setup(3));
	w->storage.unreadable_since[2] = w->now;
	sim_trace_add(w, 0, "no node can read slot 2, for 20 intervals", 0, 0, 0);
	sim_stage_pass(w, 20000);
	EXPECT(sim_all_quorate(w, 7), "it costs quorum");
	w->storage.unreadable_since[2] = 0;
	sim_trace_add(w, 0, "slot 2 can be read again", 0, 0, 0);
	EXPECT(sim_stage_until(w, 30, sim_stage_settled), "the cluster does not come together");
}

TRACED_SCENARIO(duplicate_id)
{
	sim_traced_empty(w, sim_traced_setup(3));
	sim_stage_duplicate_id(w);
	sim_traced_boot(w, 3);
	sim_stage_pass(w, 30300);
	EXPECT(sim_all_quorate(w, 3), "the two real nodes are not quorate");
	w->trace.origin = w->now;
	w->trace.origin_line = w->trace.count;
	sim_trace_add(w, 0, "a third machine is configured as node 2 too, on another network", 0, 0,
		      0);
	sim_boot(w, &w->node[2]);
	sim_stage_pass(w, 12000);
	EXPECT(w->node[1].exited || w->node[2].exited, "both nodes 2 go on");
	w->setup.nodes = 3;
}

/* The reads of node 3 do not show its eviction, so it keeps writing heartbeats. */
TRACED_SCENARIO(undead)
{
	struct sim_setup s = sim_traced_setup(3);

	s.fence_ok_per_mille = 0;
	sim_traced_begin(w, s);
	sim_trace_add(w, 0, "the master evicts node 3, whose reads do not show the notice", 0, 0,
		      0);
	(void)sim_stage_evict_unseen(w, 1, 3);
	sim_stage_pass(w, 12000);
	EXPECT(!sim_stage_up(w, 3), "an undead node is taken back");
}

TRACED_SCENARIO(old_own_block_completes_late)
{
	uint8_t *slot, old[SIM_SECTOR];

	sim_traced_begin(w, sim_traced_setup(3));
	slot = w->storage.image + 3 * QD_SLOT_BYTES;
	memcpy(old, slot, sizeof(old));
	sim_stage_pass(w, 3000);
	while (w->storage.completed[3] != w->now)
		sim_run(w, w->now + 1);
	sim_trace_add(w, 3, "an old write of its own completes late, over a newer one", 0, 0, 0);
	memcpy(slot, old, sizeof(old));
	sim_stage_pass(w, 6000);
	EXPECT(w->node[2].co.cast, "it costs the vote");
}
