/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios for elections and quorum. They use no randomness. The traced ones are explained in
 * their files in tests/sim/traces. */
#include "../sim.h"

TRACED_SCENARIO(start)
{
	sim_traced_empty(w, sim_traced_setup(3));
	sim_traced_boot(w, 7);
	EXPECT(sim_stage_until(w, 60, sim_stage_settled), "the cluster does not start");
}

TRACED_SCENARIO(master_dies)
{
	sim_traced_begin(w, sim_traced_default_times(3));
	sim_power_off(w, &w->node[0], "dies");
	sim_stage_pass(w, 40000);
	EXPECT(sim_master(w) == &w->node[1], "node 2 is not master");
}

/* The master's daemon stops and names node 2 as its successor, so no election is needed. */
SCENARIO(clean_hand_over)
{
	sim_traced_begin(w, sim_traced_setup(3));
	sim_daemon_stop(w, &w->node[0]);
	sim_stage_pass(w, 6000);
	sim_corosync_stop(w, &w->node[0], /* clean */ true);
	sim_stage_pass(w, 6000);
	EXPECT(sim_master(w) == &w->node[1], "node 2 is not master");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_BID, 0, 0, w->trace.origin) == 0,
	       "there is an election");
	EXPECT(sim_stage_kept_quorum(w, 6), "a node has lost quorum");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, 0, w->trace.origin) == 0,
	       "a node is evicted");
}

/* The named successor dies before it takes over, so node 3 must be elected. Node 1 is still a
 * member, but has no qdiskd to cast the vote. */
SCENARIO(successor_dies_during_the_hand_over)
{
	sim_traced_begin(w, sim_traced_setup(3));
	sim_daemon_stop(w, &w->node[0]);
	sim_stage_pass(w, 20);
	sim_power_off(w, &w->node[1], "dies");
	sim_stage_pass(w, 40000);
	EXPECT(sim_master(w) == &w->node[2], "node 3 is not master");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_OK, 3, 2, w->trace.origin) == 1,
	       "node 2 is not fenced");
	EXPECT(sim_all_quorate(w, 4) && !sim_all_quorate(w, 1),
	       "node 3 is not the only quorate node");
}

/* Only the winners may be quorate during the split. All nodes keep writing heartbeats. */
static void split(struct sim_world *w, uint32_t nodes, const char *groups, sim_set winners)
{
	sim_traced_begin(w, sim_traced_setup(nodes));
	sim_stage_networks(w, groups);
	sim_stage_pass(w, 50000);
	for (uint32_t i = 0; i < nodes; i++)
		EXPECT(winners >> i & 1 || !sim_all_quorate(w, 1u << i), "a loser is quorate");
	sim_stage_networks(w, "aaaa");
	EXPECT(sim_stage_until(w, 30, sim_stage_settled), "the cluster does not come together");
	EXPECT(sim_stage_kept_quorum(w, winners), "a winner has lost quorum");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, 0, w->trace.origin) == 0,
	       "a node is evicted");
}

TRACED_SCENARIO(split_master_alone)
{
	split(w, 3, "abb", 6);
}

/* The master is in the larger partition, so it keeps its role. */
SCENARIO(split_master_in_majority)
{
	split(w, 3, "aab", 3);
	EXPECT(sim_master(w) == &w->node[0], "node 1 is not master");
}

/* Neither half has a quorum of node votes, so the master's half gets the vote. */
SCENARIO(split_equal_sides)
{
	split(w, 4, "abba", 9);
	EXPECT(sim_master(w) == &w->node[0], "node 1 is not master");
}

/* Three of four nodes die one after the other, each while it is the master. */
SCENARIO(sole_survivor)
{
	sim_traced_begin(w, sim_traced_setup(4));
	for (uint32_t i = 0; i < 3; i++) {
		sim_power_off(w, &w->node[i], "dies");
		sim_stage_pass(w, 50000);
	}
	EXPECT(sim_master(w) == &w->node[3], "the sole survivor is not master");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_OK, 0, 0, w->trace.origin) == 3,
	       "the dead nodes are not fenced once each");
	EXPECT(sim_stage_kept_quorum(w, 8), "a node has lost quorum");
}

/* With a short token, the new membership forms before the election ends. Corosync's sync phase
 * waits for the vote, so its clients see no loss of quorum. */
SCENARIO(membership_change_during_an_election)
{
	struct sim_setup s = sim_traced_setup(4);

	s.token_ms = 900;
	s.consensus_ms = 1080;
	sim_traced_begin(w, s);
	sim_power_off(w, &w->node[0], "dies");
	sim_stage_pass(w, 30000);
	EXPECT(sim_master(w) == &w->node[1], "node 2 is not master");
	EXPECT(sim_stage_kept_quorum(w, 14), "a node has lost quorum");
}

/* Corosync isolates a node that hears the others but is not heard. That node keeps writing
 * heartbeats. */
SCENARIO(one_way_cut)
{
	sim_traced_begin(w, sim_traced_setup(3));
	sim_trace_add(w, 3, "hears the others and is not heard, for 100 intervals", 0, 0, 0);
	w->node[2].isolated_until = w->now + sim_cycles(w, 100);
	sim_totem_change(w, /* clean */ false);
	sim_stage_pass(w, 100000);
	EXPECT(!sim_all_quorate(w, 4) && !w->node[2].co.cast, "node 3 keeps the vote");
	sim_trace_add(w, 3, "is heard again", 0, 0, 0);
	sim_totem_change(w, /* clean */ false);
	EXPECT(sim_stage_until(w, 30, sim_stage_settled), "the cluster does not come together");
	EXPECT(sim_stage_kept_quorum(w, 3), "a node has lost quorum");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, 0, w->trace.origin) == 0,
	       "a node is evicted");
}

/* A node without corosync keeps writing heartbeats, and votes again when corosync is back. */
SCENARIO(corosync_dies)
{
	sim_traced_begin(w, sim_traced_setup(3));
	sim_corosync_stop(w, &w->node[1], /* clean */ false);
	sim_stage_pass(w, 50000);
	sim_corosync_start(w, &w->node[1]);
	EXPECT(sim_stage_until(w, 30, sim_stage_settled), "the cluster does not come together");
	EXPECT(sim_stage_kept_quorum(w, 5), "a node has lost quorum");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, 0, w->trace.origin) == 0,
	       "a node is evicted");
}

/* A stalled corosync could still count the vote when it resumes, so its qdiskd kills it. */
SCENARIO(corosync_hangs)
{
	sim_traced_begin(w, sim_traced_setup(3));
	sim_corosync_freeze(w, &w->node[1]);
	sim_stage_pass(w, 50000);
	EXPECT(!w->node[1].co.up, "the stalled corosync is not killed");
	sim_corosync_resume(w, &w->node[1]);
	EXPECT(sim_stage_until(w, 30, sim_stage_settled), "the cluster does not come together");
	EXPECT(sim_stage_kept_quorum(w, 5), "a node has lost quorum");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, 0, w->trace.origin) == 0,
	       "a node is evicted");
}

/* With master_wins, only the master votes, so a split of a pair does not depend on fencing. */
SCENARIO(master_wins_with_two_nodes)
{
	sim_traced_empty(w, sim_traced_setup(2));
	for (uint32_t i = 0; i < 2; i++)
		w->node[i].want.master_wins = true;
	sim_traced_boot(w, 3);
	sim_stage_pass(w, 25000);
	EXPECT(sim_all_quorate(w, 3), "the cluster does not start");
	w->trace.origin = w->now;
	w->trace.origin_line = w->trace.count;
	sim_stage_networks(w, "ab");
	sim_stage_pass(w, 50000);
	EXPECT(sim_all_quorate(w, 1), "the master is not quorate");
	EXPECT(!sim_all_quorate(w, 2), "both sides are quorate");
	EXPECT(sim_stage_kept_quorum(w, 1), "a node has lost quorum");
	EXPECT(!w->node[1].co.cast, "node 2 votes");
}

/* Write a block as an earlier incarnation of the node would have left it. */
static void leave_block(struct sim_world *w, uint32_t id, enum qd_node_state state, uint32_t flags,
			qd_mask view)
{
	struct qd_block block = { .node_id = id,
				  .writer_id = id,
				  .state = state,
				  .has_ext = true,
				  .incarnation = 100 + id,
				  .ext = { .heartbeat_seq = 9,
					   .interval_ms = w->setup.timings.interval_ms,
					   .tko = w->setup.timings.tko,
					   .flags = flags,
					   .view = view } };

	qd_block_encode(&block, w->storage.image + (size_t)id * QD_SLOT_BYTES, SIM_SECTOR);
}

SCENARIO(cold_start_with_stale_blocks)
{
	sim_traced_empty(w, sim_traced_setup(3));
	sim_trace_add(
		w, 0,
		"the power is back; the slots show node 1 running, node 2 master, node 3 running",
		0, 0, 0);
	leave_block(w, 1, QD_STATE_RUN, 0, 0);
	leave_block(w, 2, QD_STATE_MASTER, 0, 0);
	leave_block(w, 3, QD_STATE_RUN, 0, 0);
	sim_traced_boot(w, 1);
	EXPECT(sim_stage_until(w, 120, sim_stage_has_master), "node 1 is not master alone");
	EXPECT(w->now >= 1000 * qd_vote_expiry_wait_ms(&w->node[0].d.params),
	       "the others may still count it as it was");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, 0, 0) == 0,
	       "a node that has not started is evicted");
	sim_traced_boot(w, 6);
	EXPECT(sim_stage_until(w, 40, sim_stage_settled), "the cluster does not come together");
}

/* Node 1 boots alone. The daemon that has left the mark may have died while its corosync is
 * still quorate in another partition. */
SCENARIO(voting_mark_waited_for)
{
	sim_traced_empty(w, sim_traced_setup(2));
	sim_trace_add(w, 0, "the slot of node 2 has a voting mark for the view {2}", 0, 0, 0);
	leave_block(w, 2, QD_STATE_MASTER, QD_EXT_VOTING, 2);
	sim_traced_boot(w, 1);
	EXPECT(sim_stage_until(w, 120, sim_stage_has_master), "node 1 waits for ever");
	EXPECT(w->now >= 1000 * qd_vote_expiry_wait_ms(&w->node[0].d.params),
	       "it does not wait for vote_expiry_wait");
	sim_stage_pass(w, 3000);
	EXPECT(sim_all_quorate(w, 1), "node 1 is not quorate");
}

/* The protocol itself never makes a second master, but it recovers from one. */
SCENARIO(two_masters)
{
	sim_traced_begin(w, sim_traced_setup(3));
	sim_trace_add(w, 2, "is forced into the master role by the scenario", 0, 0, 0);
	w->node[1].d.engine.state.role = QD_STATE_MASTER;
	EXPECT(sim_stage_until(w, 1, sim_stage_settled) ||
		       sim_stage_until(w, 30, sim_stage_settled),
	       "the cluster does not come together");
	sim_stage_pass(w, 5000);
	EXPECT(sim_master(w) == &w->node[0], "the higher id has not given way");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_ABDICATE, 2, 0, w->trace.origin) == 1,
	       "node 2 does not report the conflict");
	EXPECT(sim_stage_kept_quorum(w, 7), "a node has lost quorum");
}
