/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios in which both nodes of a pair have a reason to fence each other, with devices that need
 * all of fence_delay. The checker verifies no-mutual-fencing. See doc/protocol.txt, "Outage mode". */
#include "../sim.h"

#define FENCE_DELAY_MS 5000u

/* Start a pair in which node 1 is master. */
static void pair_runs(struct sim_world *w, uint64_t seed)
{
	struct sim_setup s = sim_stage_default_times(2);

	s.seed = seed;
	s.outage_mode = s.master_wins = s.devices_act_last = true;
	s.without_cluster_conf = UINT32_MAX;
	s.fence_min_ms = s.fence_max_ms = FENCE_DELAY_MS;
	sim_stage(w, s);
	sim_stage_wait(w, 20000);
}

static void loses_disk(struct sim_node *n)
{
	sim_trace_add(n->world, n->id, "its quorum disk is dead", 0, 0, 0);
	n->error_per_mille = 1000;
}

static void pair_runs_without_disk(struct sim_world *w, uint64_t seed)
{
	pair_runs(w, seed);
	loses_disk(&w->node[0]);
	loses_disk(&w->node[1]);
	sim_stage_wait(w, 10000);
}

/* Wait until one node has been fenced and the other has taken over. Return the index of the latter. */
static uint32_t survivor(struct sim_world *w)
{
	uint32_t index;

	AWAIT(!w->node[0].on || !w->node[1].on, 100000);
	index = w->node[1].on;
	sim_stage_wait(w, FENCE_DELAY_MS);
	AWAIT(sim_all_quorate(w, 1u << index), 100000);
	return index;
}

/* The machine loses the disk `later_ms` after the network, or before it if that is negative. */
static void loses_network_disk_and_race(struct sim_world *w, uint32_t index, int later_ms)
{
	if (later_ms < 0) {
		loses_disk(&w->node[index]);
		sim_stage_wait(w, (uint64_t)-later_ms);
		sim_stage_networks(w, "ab");
	} else {
		sim_stage_networks(w, "ab");
		sim_stage_wait(w, (uint64_t)later_ms);
		loses_disk(&w->node[index]);
	}
	EXPECT(survivor(w) != index, "the node without the disk has fenced first");
}

SCENARIO(node_whose_only_cable_is_pulled_does_not_fence)
{
	for (uint32_t k = 0; k < 8; k++) {
		pair_runs(w, k);
		loses_network_disk_and_race(w, k % 2, 0);
	}
}

SCENARIO(survivor_fences_in_its_first_round_if_the_disk_dies_with_its_peer)
{
	for (uint32_t k = 0; k < 8; k++) {
		struct sim_node *n = &w->node[k % 2];

		pair_runs(w, k);
		loses_disk(n);
		sim_power_off(w, &w->node[!n->index], "dies");
		AWAIT(n->co.members == qd_bit(n->id), 10000);
		sim_stage_wait(w, n->id * 6500 + 300);
		EXPECT(n->command[!n->index].decided_at, "the survivor waits for a later round");
	}
}

SCENARIO(node_that_loses_the_disk_before_the_network_does_not_fence)
{
	for (uint32_t k = 0; k < 40; k++) {
		pair_runs(w, k);
		loses_network_disk_and_race(w, k % 2, -250 * (int)k);
	}
}

SCENARIO(node_that_loses_the_disk_after_the_network_does_not_fence)
{
	for (uint32_t k = 0; k < 100; k++) {
		pair_runs(w, k);
		loses_network_disk_and_race(w, k % 2, 250 * (int)k);
	}
}

SCENARIO(node_without_the_disk_waits_for_a_peer_with_a_slow_disk)
{
	for (uint32_t k = 0; k < 100; k++) {
		pair_runs(w, k);
		w->node[0].latency = w->node[1].latency = SIM_STATED_LATENCY;
		sim_stage_wait(w, 5000);
		loses_network_disk_and_race(w, k % 2, 250 * (int)k - 5000);
	}
}

SCENARIO(node_without_the_disk_waits_for_the_post_fail_delay_of_its_peer)
{
	for (uint32_t k = 0; k < 20; k++) {
		pair_runs(w, k);
		for (uint32_t i = 0; i < 2; i++)
			w->node[i].d.engine.state.params.post_fail_ms = 1000 * k;
		sim_stage_wait(w, 1000); /* for the announcements */
		loses_network_disk_and_race(w, k % 2, k % 4 < 2 ? 0 : 10000);
	}
}

/* Cut the network of a pair without the disk. Node 1 must be the only one to fence. */
static void lower_id_wins(struct sim_world *w)
{
	sim_stage_wait(w, 1000);
	sim_stage_networks(w, "ab");
	EXPECT(survivor(w) == 0, "node 2 has won");
	EXPECT(!w->node[1].command[0].decided_at, "node 2 has fenced too");
}

/* By its own settings, node 1 would fence about when node 2 does. */
SCENARIO(nodes_with_different_delays_keep_their_order)
{
	for (uint32_t k = 0; k < 8; k++) {
		struct qd_params *p = &w->node[0].d.engine.state.params;

		pair_runs_without_disk(w, k);
		*(k % 2 ? &p->fence_delay_ms : &p->post_fail_ms) += FENCE_DELAY_MS + 500 * k;
		lower_id_wins(w);
	}
}

SCENARIO(half_upgraded_pair_keeps_its_order)
{
	for (uint32_t k = 0; k < 8; k++) {
		struct qd_params *upgraded = &w->node[k % 2].d.engine.state.params;

		pair_runs_without_disk(w, k);
		w->node[!(k % 2)].is_old = true;
		upgraded->old_fence_delay_ms = FENCE_DELAY_MS;
		upgraded->fence_delay_ms =
			FENCE_DELAY_MS + w->setup.token_ms + w->setup.consensus_ms;
		lower_id_wins(w);
	}
}

/* A maintenance window keeps node 2 from fencing first. */
SCENARIO(node_that_can_only_read_the_disk_fences_only_a_silent_peer)
{
	pair_runs(w, 1);
	w->node[0].write_protected = true;
	qd_engine_maintenance(&w->node[1].d.engine, 3600);
	sim_stage_networks(w, "ab");
	sim_stage_wait(w, 60000);
	EXPECT(!w->node[0].command[1].decided_at, "node 1 fences a peer that writes heartbeats");
	sim_power_off(w, &w->node[1], "dies");
	EXPECT(survivor(w) == 0, "node 1 does not take over");
}

/* In half of the runs, Pacemaker fences as soon as the disk has made its node quorate. */
SCENARIO(one_node_survives_if_the_disk_returns_during_the_race)
{
	for (uint32_t k = 0; k < 100; k++) {
		struct sim_node *n = &w->node[k % 2];

		pair_runs_without_disk(w, k);
		n->pacemaker = (struct sim_pacemaker){ .runs = k % 4 < 2,
						       .freezes = true,
						       .device_works = true,
						       .operation_ms = FENCE_DELAY_MS };
		sim_stage_networks(w, "ab");
		sim_stage_wait(w, 150 * k);
		n->error_per_mille = 0;
		(void)survivor(w); /* either may win */
	}
}

/* The outage is too short to cost the node its vote, but it delays the verdict on the peer. */
SCENARIO(one_node_survives_if_a_short_outage_delays_its_verdict)
{
	for (uint32_t k = 0; k < 60; k++) {
		pair_runs(w, k);
		sim_stage_networks(w, "ab");
		sim_stage_wait(w, 500 * (k / 2 % 6));
		loses_disk(&w->node[0]);
		loses_disk(&w->node[1]);
		sim_stage_wait(w, 1500 + 1000 * (k / 12));
		w->node[k % 2].error_per_mille = 0;
		(void)survivor(w); /* either may win */
	}
}

SCENARIO(one_node_survives_if_both_lose_the_disk_at_different_times)
{
	for (uint32_t k = 0; k < 40; k++) {
		pair_runs(w, k);
		sim_stage_networks(w, "ab");
		sim_stage_wait(w, 8000);
		loses_disk(&w->node[k % 2]);
		sim_stage_wait(w, 200 * k);
		loses_disk(&w->node[!(k % 2)]);
		(void)survivor(w); /* either may win */
	}
}

SCENARIO(one_node_survives_if_the_devices_answer_at_different_times)
{
	for (uint32_t k = 0; k < 40; k++) {
		pair_runs_without_disk(w, k);
		w->setup.devices_in_group_0 = true;
		sim_stage_networks(w, "ab");
		sim_stage_wait(w, 10000);
		w->node[k % 2].group = 0;
		sim_stage_wait(w, 300 * k);
		w->setup.devices_in_group_0 = false;
		(void)survivor(w); /* either may win */
	}
}

SCENARIO(one_node_survives_if_the_first_attempts_fail)
{
	for (uint32_t k = 0; k < 40; k++) {
		pair_runs_without_disk(w, k);
		if (k % 3)
			w->node[k % 3 - 1].error_per_mille = 0;
		sim_stage_wait(w, 10000);
		w->setup.fence_ok_per_mille = 0;
		sim_stage_networks(w, "ab");
		sim_stage_wait(w, 10000 + 1000 * k);
		w->setup.fence_ok_per_mille = 1000;
		(void)survivor(w); /* either may win */
	}
}

SCENARIO(checker_excuses_mutual_fencing_by_devices_that_outlast_fence_delay)
{
	pair_runs_without_disk(w, 1);
	w->setup.fence_min_ms = w->setup.fence_max_ms = 2 * FENCE_DELAY_MS;
	sim_stage_networks(w, "ab");
	AWAIT(!w->node[0].on && !w->node[1].on, 100000);
}

/* The stall moves the first round of node 1 onto that of node 2. */
SCENARIO(checker_excuses_mutual_fencing_if_a_daemon_learns_of_the_separation_late)
{
	pair_runs_without_disk(w, 1);
	sim_stage_networks(w, "ab");
	sim_stage_wait(w, 5000);
	sim_daemon_pause(w, &w->node[0]);
	sim_stage_wait(w, 6000);
	sim_daemon_resume(w, &w->node[0]);
	AWAIT(!w->node[0].on && !w->node[1].on, 100000);
}
