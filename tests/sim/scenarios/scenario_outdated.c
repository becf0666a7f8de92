/* SPDX-License-Identifier: BSD-3-Clause */
/* A node whose data may be outdated does not start alone: doc/protocol.txt, "Startup wait". The
 * checker verifies no-outdated-start throughout. */
#include "../sim.h"

/* Long enough for a start, including the wait for a dead node's vote and its survivor lease. */
#define START_MS 90000u

static struct sim_setup setup_of(uint32_t nodes)
{
	struct sim_setup s = sim_stage_default_times(nodes);

	s.wait_for_last = true;
	return s;
}

static void node_1_is_master(struct sim_world *w, uint32_t nodes)
{
	struct sim_setup s = sim_traced_default_times(nodes);

	s.wait_for_last = true;
	sim_traced_begin(w, s);
	EXPECT(sim_master(w) == &w->node[0], "node 1 is not master");
}

/* Power the machines off at the same moment, and let the others go on. */
static void lose_power(struct sim_world *w, sim_set machines)
{
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		if (machines >> i & 1)
			sim_power_off(w, &w->node[i], "loses its power");
	}
	sim_stage_wait(w, 30000);
}

static void shut_down(struct sim_world *w, struct sim_node *n)
{
	sim_daemon_stop(w, n);
	AWAIT(!n->running, 10000);
	sim_corosync_stop(w, n, /* clean */ true);
	lose_power(w, 1u << n->index);
}

static void boot(struct sim_world *w, sim_set machines)
{
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		if (machines >> i & 1)
			sim_boot(w, &w->node[i]);
	}
}

static void starts(struct sim_world *w, sim_set machines)
{
	sim_stage_wait(w, START_MS);
	EXPECT(sim_all_quorate(w, machines), "the partition does not start");
}

static void waits_for(struct sim_world *w, const struct sim_node *n, qd_mask awaited)
{
	const uint64_t fences = w->stats.fences;

	sim_stage_wait(w, START_MS);
	EXPECT(!n->co.reported_quorate && n->d.engine.state.role == QD_STATE_NONE,
	       "the node does not wait");
	EXPECT(n->d.engine.state.starting.awaited == awaited, "the node waits for the wrong nodes");
	EXPECT(w->stats.fences == fences, "a node is fenced");
}

/* Stop node 2 first, so that node 1 is the last quorate node when it stops too. */
static void node_1_runs_last(struct sim_world *w, struct sim_setup s, bool clean)
{
	sim_stage(w, s);
	for (uint32_t i = 2; i-- > 0;) {
		EXPECT(w->node[i].co.reported_quorate, "the node is not quorate before it stops");
		if (clean)
			shut_down(w, &w->node[i]);
		else
			lose_power(w, 1u << i);
	}
}

SCENARIO(outdated_node_waits_until_the_last_node_joins)
{
	for (unsigned run = 0; run < 8; run++) {
		struct sim_setup s = setup_of(2);

		s.outage_mode = run & 2;
		s.master_wins = run & 4;
		node_1_runs_last(w, s, /* clean */ run & 1);
		boot(w, 2);
		waits_for(w, &w->node[1], 1);
		boot(w, 1);
		AWAIT(sim_goal_settled(w), 10000);
	}
}

SCENARIO(last_node_starts_alone)
{
	for (unsigned run = 0; run < 4; run++) {
		struct sim_setup s = setup_of(2);

		s.outage_mode = run & 2;
		node_1_runs_last(w, s, /* clean */ run & 1);
		boot(w, 1);
		starts(w, 1);
	}
}

SCENARIO(either_node_starts_alone_after_a_simultaneous_power_failure)
{
	for (sim_set first = 1; first <= 2; first++) {
		sim_stage(w, setup_of(2));
		lose_power(w, 3);
		sim_cache_lose(w, 3);
		boot(w, first);
		starts(w, first);
	}
}

SCENARIO(outdated_node_starts_alone_without_wait_for_last)
{
	node_1_runs_last(w, sim_stage_default_times(2), /* clean */ true);
	boot(w, 2);
	starts(w, 2);
}

/* Node 2 has the better score and is there first, so it would otherwise outrank node 1. */
SCENARIO(waiting_node_does_not_keep_the_last_node_from_starting_in_another_partition)
{
	for (unsigned outage_mode = 0; outage_mode < 2; outage_mode++) {
		struct sim_setup s = setup_of(2);

		s.heuristics = true;
		s.outage_mode = outage_mode;
		node_1_runs_last(w, s, /* clean */ true);
		sim_stage_networks(w, "ab");
		boot(w, 2);
		waits_for(w, &w->node[1], 1);
		w->node[0].score = 0;
		boot(w, 1);
		starts(w, 1);
		waits_for(w, &w->node[1], 1);
	}
}

/* Node 1 boots without its corosync, so it overwrites its slot without being quorate. */
SCENARIO(record_survives_restarts_of_both_nodes)
{
	node_1_runs_last(w, setup_of(2), /* clean */ true);
	boot(w, 1);
	sim_corosync_stop(w, &w->node[0], /* clean */ true);
	sim_stage_wait(w, 10000);
	EXPECT(w->node[0].d.engine.state.self.has_heartbeat, "node 1 has not written its slot");
	lose_power(w, 1);
	boot(w, 2);
	waits_for(w, &w->node[1], 1);
	sim_daemon_kill(w, &w->node[1]);
	sim_daemon_start(w, &w->node[1]);
	waits_for(w, &w->node[1], 1);
}

/* Both nodes keep writing heartbeats in a partition, so only its content makes the write durable. */
SCENARIO(record_survives_a_lost_write_cache)
{
	node_1_is_master(w, 2);
	sim_stage_networks(w, "ab");
	AWAIT(w->check.last.members == 1, 1000);
	sim_power_off(w, &w->node[0], "loses its power");
	sim_power_off(w, &w->node[1], "loses its power");
	sim_cache_lose(w, 3);
	boot(w, 2);
	waits_for(w, &w->node[1], 1);
}

/* Node 2 loses a partition, and its daemon restarts before node 1 dies. */
static void loser_restarts(struct sim_world *w, bool with_corosync)
{
	node_1_is_master(w, 2);
	sim_stage_networks(w, "ab");
	sim_stage_wait(w, 30000);
	EXPECT(w->check.last.members == 1, "node 1 has not won");
	sim_daemon_kill(w, &w->node[1]);
	if (with_corosync) {
		sim_corosync_stop(w, &w->node[1], /* clean */ true);
		sim_corosync_start(w, &w->node[1]);
	}
	sim_daemon_start(w, &w->node[1]);
	lose_power(w, 1);
}

SCENARIO(node_that_was_quorate_takes_over_until_its_corosync_restarts)
{
	loser_restarts(w, /* with_corosync */ false);
	starts(w, 2);
	loser_restarts(w, /* with_corosync */ true);
	waits_for(w, &w->node[1], 1);
}

/* Nodes 1 and 3 have lost a partition. Node 1 boots, and must still vote together with node 3. */
SCENARIO(partition_with_a_node_that_was_quorate_does_not_wait)
{
	node_1_is_master(w, 3);
	sim_stage_networks(w, "abc");
	sim_stage_wait(w, 30000);
	EXPECT(w->check.last.members == 2, "node 2 has not won");
	lose_power(w, 3);
	sim_stage_networks(w, "aba");
	boot(w, 1);
	starts(w, 5);
}

/* The corosync of node 2 forms no membership, and keeps reporting both nodes as quorate. */
SCENARIO(stale_view_does_not_replace_the_newer_record)
{
	struct sim_node *stuck = &w->node[1];

	node_1_is_master(w, 2);
	stuck->isolated_until = stuck->stuck_until = w->now + 20000000;
	sim_totem_change(w, /* clean */ false);
	AWAIT(w->check.last.members == 1, 1000);
	sim_power_off(w, &w->node[0], "loses its power");
	sim_stage_wait(w, 1000);
	EXPECT(stuck->co.reported_quorate && stuck->co.reported_view == 3, "the view is not stale");
	lose_power(w, 2);
	boot(w, 2);
	waits_for(w, stuck, 1);
}

/* Every node in turn is the only one to boot, after the nodes have failed from the highest down. */
SCENARIO(only_a_member_of_the_last_membership_starts_in_a_larger_cluster)
{
	for (uint32_t i = 0; i < 4; i++) {
		sim_stage(w, setup_of(4));
		lose_power(w, 8);
		lose_power(w, 4);
		lose_power(w, 3);
		boot(w, 1u << i);
		if (i < 2)
			starts(w, 1u << i);
		else
			waits_for(w, &w->node[i], 3);
	}
}

SCENARIO(node_waits_for_a_peer_whose_slot_is_unreadable)
{
	node_1_runs_last(w, setup_of(2), /* clean */ true);
	sim_disk_set_unreadable(w, 1, w->now);
	boot(w, 2);
	waits_for(w, &w->node[1], 1);
}

SCENARIO(administrator_lets_an_outdated_node_start_and_the_other_becomes_outdated)
{
	node_1_runs_last(w, setup_of(2), /* clean */ true);
	boot(w, 2);
	waits_for(w, &w->node[1], 1);
	w->node[1].data_accepted = true;
	qd_engine_accept_outdated(&w->node[1].d.engine);
	starts(w, 2);
	shut_down(w, &w->node[1]);
	boot(w, 1);
	waits_for(w, &w->node[0], 2);
}
