/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios for single faults of the quorum disk. They use no randomness. */
#include "../sim.h"

static void hang(struct sim_world *w, struct sim_node *n, uint64_t cycles)
{
	sim_trace_add(w, n->id, "its quorum disk hangs for %llu intervals", cycles, 0, 0);
	n->hang_until = w->now + sim_cycles(w, cycles);
}

/* The first hang is as short as a path failover. The second outlasts heartbeat_timeout, but
 * corosync still reaches the node. */
SCENARIO(disk_hangs_on_the_master)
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
	EXPECT(sim_stage_kept_quorum(w, 7), "a node has lost quorum");
}

/* Three nodes are quorate by their own votes, so none is reset, despite io_timeout and a
 * watchdog. */
SCENARIO(disk_hangs_on_all_nodes)
{
	struct sim_setup s = sim_traced_default_times(3);

	s.io_timeout = s.watchdog = true;
	sim_traced_begin(w, s);
	for (uint32_t i = 0; i < 3; i++)
		hang(w, &w->node[i], 100);
	sim_stage_pass(w, 100000);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_HEARTBEAT_OVERDUE, 0, 0, w->trace.origin) == 3,
	       "a node keeps its vote");
	EXPECT(sim_stage_until(w, 60, sim_stage_settled), "the cluster does not come together");
	EXPECT(w->node[0].on && w->node[1].on && w->node[2].on, "a node ends itself");
	EXPECT(sim_stage_kept_quorum(w, 7), "a node has lost quorum");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, 0, w->trace.origin) == 0,
	       "a node is evicted");
}

/* The disk returns for node 2, then for node 1, and never for node 3, which is fenced after
 * path_timeout. */
SCENARIO(disk_returns_for_one_node_first)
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
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_OK, 2, 3, w->trace.origin) == 1,
	       "node 3 is not fenced");
	EXPECT(sim_master(w) == &w->node[1], "node 2 is not master");
	EXPECT(sim_stage_kept_quorum(w, 3), "a node has lost quorum");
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

/* Heartbeats that are late, but within heartbeat_timeout, only cause a warning. */
SCENARIO(disk_slow_for_a_while)
{
	sim_traced_begin(w, sim_traced_setup(3));
	slow_for(w, 4);
	EXPECT(w->node[1].co.cast, "a few slow cycles cost the vote");
	sim_stage_pass(w, 8000);
	slow_for(w, 12);
	sim_stage_pass(w, 8000);
	EXPECT(sim_goal_settled(w), "the cluster does not come together");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_IO_SLOW, 2, 0, w->trace.origin) > 0,
	       "the slow disk is not reported");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_MARK_CLEARED, 2, 0, w->trace.origin) == 0,
	       "node 2 has withdrawn its vote");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, 0, w->trace.origin) == 0,
	       "a node is evicted");
}

/* A node that cannot check its slot for an eviction notice withdraws its vote. It is not
 * evicted, because it is still a member. */
SCENARIO(slot_unreadable)
{
	sim_traced_begin(w, sim_traced_setup(3));
	w->storage.unreadable_since[2] = w->now;
	sim_trace_add(w, 0, "no node can read slot 2, for 20 intervals", 0, 0, 0);
	sim_stage_pass(w, 20000);
	EXPECT(sim_all_quorate(w, 7), "it costs quorum");
	EXPECT(w->node[0].co.cast && !w->node[1].co.cast, "node 2 is not the one that withdraws");
	w->storage.unreadable_since[2] = 0;
	sim_trace_add(w, 0, "slot 2 can be read again", 0, 0, 0);
	EXPECT(sim_stage_until(w, 30, sim_stage_settled), "the cluster does not come together");
	EXPECT(sim_stage_kept_quorum(w, 7), "a node has lost quorum");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, 0, w->trace.origin) == 0,
	       "a node is evicted");
}

/* A third machine has the ID of node 2. It is on another network, so only the disk shows the
 * conflict. */
SCENARIO(duplicate_id)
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
	EXPECT(sim_stage_kept_quorum(w, 3), "a node has lost quorum");
	EXPECT(!sim_all_quorate(w, 4), "the third machine is quorate");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_DUPLICATE_ID, 0, 0, w->trace.origin) > 0,
	       "the cause is not logged");
}

/* The reads of node 3 do not show its eviction, so it keeps writing heartbeats. */
SCENARIO(undead)
{
	struct sim_setup s = sim_traced_setup(3);

	s.fence_ok_per_mille = 0;
	sim_traced_begin(w, s);
	sim_trace_add(w, 0, "the master evicts node 3, whose reads do not show the notice", 0, 0,
		      0);
	(void)sim_stage_evict_unseen(w, 1, 3);
	sim_stage_pass(w, 12000);
	EXPECT(!sim_stage_up(w, 3), "an undead node is taken back");
	EXPECT(!w->node[2].co.cast, "the undead node votes");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION_AGAIN, 1, 3, w->trace.origin) > 1,
	       "the notice is not written again");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_START, 1, 3, w->trace.origin) > 1,
	       "the fencing is not repeated");
}

/* A node recognizes its own older heartbeat, and does not suspect a duplicate node ID. */
SCENARIO(old_own_block_completes_late)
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
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_OWN_STALE, 3, 0, w->trace.origin) == 1,
	       "the stale read is not logged");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_FOREIGN, 0, 0, w->trace.origin) == 0,
	       "it is taken for a foreign write");
}
