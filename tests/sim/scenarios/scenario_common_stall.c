/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios in which all running nodes stall together. Nothing resets a paused node here, and the
 * checker verifies no-split-brain. See doc/protocol.txt, "Stalls". */
#include "../sim.h"

enum stall {
	MACHINES,	 /* the machines are paused */
	DURING_A_CALL,	 /* they are paused while qdiskd calls corosync */
	COROSYNC,	 /* only corosync stalls */
	COROSYNC_AND_IO, /* the disk hangs too */
	STALLS
};

/* These lie on both sides of device_timeout and of vote_lifetime. */
static const uint32_t durations_ms[] = { 4000, 9000, 15500, 15900, 30000 };

#define DURATIONS (sizeof(durations_ms) / sizeof(durations_ms[0]))

struct cluster {
	uint32_t nodes, running;
	bool outage_mode; /* otherwise the cluster has storage fencing */
	bool cluster_conf;
};

static sim_set running_set(const struct cluster *c)
{
	return (1u << c->running) - 1;
}

/* Start the cluster, and stop the nodes that are to be down. */
static void cluster_stage(struct sim_world *w, const struct cluster *c)
{
	struct sim_setup s = sim_stage_default_times(c->nodes);

	s.outage_mode = c->outage_mode;
	s.fabric_fencing = !c->outage_mode;
	s.without_cluster_conf = c->cluster_conf ? 0 : UINT32_MAX;
	sim_stage(w, s);
	sim_stage_wait(w, 20000);
	for (struct sim_node *n = w->node + c->running; n < w->node + c->nodes; n++) {
		sim_daemon_stop(w, n);
		sim_stage_wait(w, 2000);
		sim_corosync_stop(w, n, /* clean */ true);
		sim_stage_wait(w, 5000);
	}
	EXPECT(sim_all_quorate(w, running_set(c)), "the running nodes have no quorum");
}

static void for_all(struct sim_world *w, uint32_t count,
		    void (*act)(struct sim_world *w, struct sim_node *n))
{
	for (uint32_t i = 0; i < count; i++)
		act(w, &w->node[i]);
}

/* Stall the first `count` nodes. */
static void stall_begin(struct sim_world *w, uint32_t count, enum stall stall, uint32_t ms)
{
	if (stall != MACHINES)
		for_all(w, count, sim_corosync_freeze);
	if (stall == DURING_A_CALL)
		sim_stage_wait(w, 400);
	if (stall == MACHINES || stall == DURING_A_CALL)
		for_all(w, count, sim_freeze);
	for (uint32_t i = 0; stall == COROSYNC_AND_IO && i < count; i++)
		w->node[i].hang_until = w->now + 1000 * (uint64_t)(ms + 3000);
}

static void stall_end(struct sim_world *w, uint32_t count)
{
	for_all(w, count, sim_thaw);
	for_all(w, count, sim_corosync_resume);
}

static uint64_t harm(const struct sim_world *w)
{
	return w->stats.killed_corosyncs + w->stats.self_fences + w->stats.fences;
}

/* Return for how many milliseconds some running node lacks quorum during the next `ms`. */
static uint32_t inquorate_ms(struct sim_world *w, const struct cluster *c, uint32_t ms)
{
	uint32_t sum = 0;

	while (ms-- > 0) {
		sim_stage_wait(w, 1);
		sum += !sim_all_quorate(w, running_set(c));
	}
	return sum;
}

/* Stall the cluster once, and expect that it is whole afterward. Return how long it lacked quorum. */
static uint32_t survives(struct sim_world *w, const struct cluster *c, enum stall stall,
			 uint32_t ms)
{
	const uint64_t before = harm(w);
	uint32_t gap_ms;

	sim_trace_add(w, 0, "stall %llu of %llu nodes, for %llu ms", stall, c->running, ms);
	stall_begin(w, c->running, stall, ms);
	sim_stage_wait(w, ms);
	stall_end(w, c->running);
	gap_ms = inquorate_ms(w, c, 8000);
	sim_stage_wait(w, 12000);
	EXPECT(harm(w) == before, "a corosync is killed, or a node is reset or fenced");
	EXPECT(sim_all_quorate(w, running_set(c)), "the cluster has no quorum afterward");
	EXPECT(sim_master(w) != NULL, "the cluster has no master afterward");
	return gap_ms;
}

/* Try each kind of stall before `end`, for each duration. Return the longest loss of quorum. */
static uint32_t survives_all(struct sim_world *w, struct cluster c, enum stall end)
{
	uint32_t longest_ms = 0;

	/* With a cluster.conf, a node resets itself where it would otherwise kill its corosync. */
	c.cluster_conf = c.nodes != 3;
	cluster_stage(w, &c);
	for (uint32_t i = 0; i < end * DURATIONS; i++) {
		const uint32_t gap_ms = survives(w, &c, i / DURATIONS, durations_ms[i % DURATIONS]);

		longest_ms = gap_ms > longest_ms ? gap_ms : longest_ms;
	}
	return longest_ms;
}

SCENARIO(common_stall_of_all_nodes_costs_nothing)
{
	for (uint32_t nodes = 2; nodes <= 4; nodes++) {
		EXPECT(!survives_all(w, (struct cluster){ nodes, nodes, true, false }, STALLS),
		       "quorum is lost");
		EXPECT(!survives_all(w, (struct cluster){ nodes, nodes, false, false }, STALLS),
		       "quorum is lost with storage fencing");
	}
}

/* Corosync drops the vote, which outage mode restores without an election. */
SCENARIO(common_stall_with_a_node_down_kills_nothing)
{
	for (uint32_t nodes = 2; nodes <= 4; nodes++)
		EXPECT(survives_all(w, (struct cluster){ nodes, nodes - 1, true, false }, STALLS) <
			       20,
		       "quorum does not return at once");
}

/* Without outage mode, the vote of these nodes does need the disk. */
SCENARIO(common_stall_with_a_node_down_and_storage_fencing_kills_nothing)
{
	for (uint32_t nodes = 2; nodes <= 4; nodes++)
		survives_all(w, (struct cluster){ nodes, nodes - 1, false, false },
			     COROSYNC_AND_IO);
}

SCENARIO(common_stall_of_half_of_the_nodes_kills_nothing)
{
	survives_all(w, (struct cluster){ 4, 2, true, false }, COROSYNC_AND_IO);
}

/* Outage mode bars the third node from the vote, so it is no rival. */
SCENARIO(stalled_majority_keeps_its_corosyncs)
{
	const struct cluster c = { 3, 3, true, false };
	const uint64_t before = harm(w);

	cluster_stage(w, &c);
	stall_begin(w, 2, COROSYNC, 30000);
	sim_stage_wait(w, 30000);
	EXPECT(w->node[2].co.members == qd_bit(3), "node 3 has not gone on alone");
	stall_end(w, 2);
	sim_stage_wait(w, 20000);
	EXPECT(harm(w) == before && sim_all_quorate(w, 7), "the cluster is not whole afterward");
}

SCENARIO(stalled_corosync_is_killed_once_a_rival_resumes)
{
	for (uint32_t nodes = 2; nodes <= 4; nodes++) {
		const struct cluster c = { nodes, nodes, true, false };

		cluster_stage(w, &c);
		stall_begin(w, nodes, COROSYNC, 30000);
		sim_stage_wait(w, 30000);
		EXPECT(w->node[nodes - 1].co.up, "corosync is killed without a rival");
		stall_end(w, nodes - 1);
		sim_stage_wait(w, 15000);
		EXPECT(sim_stage_log_count(w, QD_LOGMSG_STALLED_VOTE, nodes, 0, 0) == 1,
		       "the corosync that is still stalled is not killed");
		EXPECT(sim_all_quorate(w, running_set(&c) >> 1), "the others do not take over");
	}
}

/* Return true if exactly the nodes on one side of the split before the last node are quorate. */
static bool one_side_carries_on(const struct sim_world *w, const struct cluster *c)
{
	const sim_set first = running_set(c) >> 1, last = running_set(c) & ~first;

	return sim_all_quorate(w, first) != sim_all_quorate(w, last);
}

SCENARIO(one_side_carries_on_after_a_split_during_a_common_stall)
{
	static const char *const networks[] = { [2] = "ab", [3] = "aab", [4] = "aaab" };

	for (uint32_t i = 0; i < 3 * 2 * 2 * COROSYNC_AND_IO; i++) {
		const uint32_t nodes = 2 + i % 3, ms = i / 3 % 2 ? 9000 : 30000;
		const struct cluster c = { nodes, nodes, i / 6 % 2, false };

		cluster_stage(w, &c);
		stall_begin(w, nodes, i / 12, ms);
		sim_stage_networks(w, networks[nodes]);
		sim_stage_wait(w, ms);
		stall_end(w, nodes);
		sim_stage_wait(w, 30000);
		EXPECT(one_side_carries_on(w, &c), "not exactly one side carries on");
	}
}

/* The last node is cut off during the stall, and its daemon dies before corosync has formed a membership.
 * No timer would end the late cast there. */
SCENARIO(late_cast_does_not_outlast_its_daemon)
{
	const struct cluster c = { 3, 3, true, false };
	struct sim_node *n = &w->node[2];

	cluster_stage(w, &c);
	w->setup.fence_ok_per_mille = 0;
	stall_begin(w, 3, COROSYNC, 9000);
	sim_stage_networks(w, "aab");
	sim_stage_wait(w, 9000);
	stall_end(w, 3);
	sim_stage_wait(w, 1000);
	EXPECT(n->cs_thread.echo.late_in_flight, "no late cast is in flight");
	sim_daemon_kill(w, n);
	sim_stage_wait(w, 15000);
	EXPECT(n->co.members == qd_bit(3) && !n->co.reported_quorate, "the late cast still counts");
}

/* The other node has taken over during the pause, so the first read ends the respite. */
SCENARIO(node_that_was_paused_alone_ends_its_view_at_the_first_read)
{
	const struct cluster c = { 3, 2, false, false };
	struct sim_node *n = &w->node[0];

	cluster_stage(w, &c);
	sim_freeze(w, n);
	sim_stage_wait(w, 30000);
	EXPECT(sim_all_quorate(w, 2), "node 2 has not taken over");
	sim_thaw(w, n);
	sim_stage_wait(w, 250);
	EXPECT(!n->co.up, "the old view is still reported");
}

/* Without the disk, the node cannot tell whether it was paused alone. */
SCENARIO(respite_ends_if_the_disk_does_not_return_after_a_pause)
{
	const struct cluster c = { 3, 2, false, false };
	struct sim_node *n = &w->node[0];

	cluster_stage(w, &c);
	for_all(w, 2, sim_freeze);
	n->hang_until = SIM_NEVER;
	sim_stage_wait(w, 30000);
	sim_thaw(w, n);
	sim_stage_wait(w, qd_guard_respite_ms(&n->d.params) - 10);
	EXPECT(n->co.up && n->co.reported_quorate, "the view has ended early");
	sim_stage_wait(w, 20);
	EXPECT(!n->co.up, "the view outlasts the respite");
}
