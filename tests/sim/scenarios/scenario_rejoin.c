/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios for nodes without cluster.conf and without a watchdog, which rejoin after an eviction.
 * The checker verifies no-unrequested-reset. See doc/protocol.txt, "Evictions". */
#include "../sim.h"

static struct sim_setup rejoining_pair(bool fencing)
{
	struct sim_setup s = sim_stage_default_times(2);

	s.without_cluster_conf = UINT32_MAX;
	s.fencing = fencing;
	return s;
}

/* Start a healthy cluster, and count events from then on. */
static void stage(struct sim_world *w, struct sim_setup setup)
{
	sim_stage(w, setup);
	w->stats.evictions = w->stats.rejoins = w->stats.fences = 0;
}

/* Cut off node 2 from the network and the disk for this long. */
static void cable_fault(struct sim_world *w, uint64_t ms)
{
	w->node[1].hang_until = w->now + 1000 * ms;
	sim_stage_networks(w, "ab");
	sim_stage_wait(w, ms);
	sim_stage_networks(w, "aa");
}

/* Expect that the cluster becomes healthy after one eviction, with its first corosync processes. */
static void expect_rejoin(struct sim_world *w)
{
	EXPECT(sim_stage_until(w, 300, sim_stage_settled), "the node does not rejoin");
	sim_stage_wait(w, 30000);
	EXPECT(sim_stage_settled(w), "the cluster does not stay healthy");
	EXPECT(w->stats.evictions == 1, "there was not exactly one eviction");
	EXPECT(w->stats.rejoins == 1, "the eviction was not obeyed exactly once");
	EXPECT(w->node[0].co_gen == 1 && w->node[1].co_gen == 1, "a corosync has been restarted");
}

SCENARIO(node_rejoins_after_losing_its_only_cable)
{
	for (uint64_t ms = 8000; ms <= 64000; ms *= 2) {
		stage(w, rejoining_pair(/* fencing */ false));
		cable_fault(w, ms);
		expect_rejoin(w);
	}
}

/* The switch carries corosync and the disk. One of its ports returns later than the other. */
static void switch_restart(struct sim_world *w, uint32_t late, uint64_t skew_ms)
{
	stage(w, rejoining_pair(/* fencing */ false));
	w->node[0].hang_until = w->node[1].hang_until = w->now + 20000000;
	w->node[late].hang_until += 1000 * skew_ms;
	sim_stage_networks(w, "ab");
	sim_stage_wait(w, 20000 + skew_ms);
	sim_stage_networks(w, "aa");
	EXPECT(sim_stage_until(w, 300, sim_stage_settled), "the cluster does not recover");
	EXPECT(w->node[0].co_gen == 1 && w->node[1].co_gen == 1, "a corosync has been restarted");
}

SCENARIO(nodes_rejoin_after_a_switch_restart)
{
	for (uint32_t late = 0; late < 2; late++) {
		switch_restart(w, late, 4000);
		switch_restart(w, late, 9000);
		switch_restart(w, late, 30000);
		EXPECT(w->stats.rejoins == 1, "the late node has not been evicted");
	}
}

SCENARIO(node_that_loses_only_the_disk_keeps_its_corosync)
{
	stage(w, rejoining_pair(/* fencing */ false));
	w->node[1].hang_until = w->now + 200000000;
	while (w->now < w->node[1].hang_until) {
		sim_stage_wait(w, 100);
		EXPECT(sim_all_quorate(w, 3), "a node loses quorum");
	}
	expect_rejoin(w);
}

/* The node reads a notice for the incarnation that it still has, because it has written heartbeats
 * that the master could not read. */
SCENARIO(running_node_rejoins_with_a_new_incarnation)
{
	uint64_t incarnation;

	stage(w, rejoining_pair(/* fencing */ false));
	incarnation = w->node[1].d.engine.state.self.incarnation;
	w->node[0].blind = 1u << 2;
	w->node[0].blind_since[2] = w->now;
	sim_stage_networks(w, "ab");
	AWAIT(w->stats.rejoins, 1000);
	EXPECT(w->node[1].d.engine.state.self.incarnation != incarnation, "the incarnation stays");
	w->node[0].blind = 0;
	sim_stage_networks(w, "aa");
	expect_rejoin(w);
}

/* ---- With fencing ---- */

/* The power is cut only after the node has rejoined. It has not booted in between, so the result
 * concerns its new incarnation too. */
SCENARIO(node_that_rejoins_during_its_fencing_is_fenced_once)
{
	struct sim_setup s = rejoining_pair(/* fencing */ true);

	s.fence_min_ms = s.fence_max_ms = 40000;
	stage(w, s);
	cable_fault(w, 10000);
	EXPECT(w->stats.fences == 1, "the node is not being fenced");
	EXPECT(sim_stage_until(w, 80, sim_stage_settled), "the node does not rejoin");
	AWAIT(!w->node[1].on, 1000);
	sim_stage_wait(w, 60000);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_OK, 1, 2, 0), "the result does not count");
	EXPECT(w->stats.fences == 1, "the node is fenced again");
}

/* If the master evicted the node first, the new incarnation would cancel the request. */
SCENARIO(requested_fencing_of_a_node_that_would_rejoin_succeeds)
{
	struct sim_setup s = rejoining_pair(/* fencing */ true);

	s.fence_min_ms = s.fence_max_ms = 4000;
	stage(w, s);
	sim_request_fence(w, &w->node[1]);
	sim_stage_wait(w, 6000);
	EXPECT(qd_fence_check(&w->node[0].d.engine.state, 2) == QD_FENCE_STATUS_DONE,
	       "the request is not reported as done");
}

/* The services of the node may be running elsewhere, and the master would evict it again and again. */
SCENARIO(node_that_would_rejoin_resets_itself_after_a_false_success)
{
	struct sim_setup s = rejoining_pair(/* fencing */ true);

	s.fence_ok_per_mille = 0;
	s.fence_false_success_per_mille = 1000;
	stage(w, s);
	cable_fault(w, 20000);
	EXPECT(w->node[1].undead || w->node[1].self_fenced, "no success has been reported");
	sim_stage_wait(w, 2000);
	EXPECT(w->node[1].self_fenced, "the node keeps running");
}

/* Pacemaker would unfence a node that rejoins, although its services have been recovered. The node
 * reads its eviction only after the master that fenced it has died, so node 2 must repeat the result. */
SCENARIO(node_that_would_rejoin_resets_itself_after_storage_fencing)
{
	struct sim_setup s = sim_stage_default_times(3);

	s.without_cluster_conf = UINT32_MAX;
	s.fabric_fencing = true;
	stage(w, s);
	sim_daemon_pause(w, &w->node[2]);
	AWAIT(w->node[2].fabric_fenced, 1000);
	sim_stage_wait(w, 1000);
	w->setup.fence_ok_per_mille = 0;
	sim_power_off(w, &w->node[0], "dies");
	memset(sim_disk_slot(w, 0, 1), 0, QD_SLOT_BYTES);
	sim_daemon_resume(w, &w->node[2]);
	sim_stage_wait(w, 1000);
	EXPECT(w->node[2].self_fenced, "the node keeps running");
}

/* ---- Other configurations ---- */

SCENARIO(evicted_node_resets_itself_with_cluster_conf_although_the_master_has_none)
{
	struct sim_setup s = rejoining_pair(/* fencing */ false);

	s.without_cluster_conf = 1;
	stage(w, s);
	cable_fault(w, 10000);
	sim_stage_wait(w, 2000);
	EXPECT(w->node[1].self_fenced, "the node keeps running");
}

/* With a short tko, node 2 can return and find node 1 dead before node 1's fence device has acted. */
static void evictor_stalls_after_the_return(struct sim_world *w, bool device_works)
{
	struct sim_node *evictor = &w->node[0], *victim = &w->node[1];
	struct sim_setup s = sim_stage_setup(2);

	s.without_cluster_conf = UINT32_MAX;
	s.fence_min_ms = s.fence_max_ms = 4900;
	s.fence_ok_per_mille = device_works ? 1000 : 0;
	s.devices_act_last = true;
	stage(w, s);
	sim_daemon_kill(w, victim);
	AWAIT(evictor->fencing[victim->id].in_progress, 20000);
	sim_stage_wait(w, 100);
	sim_daemon_start(w, victim);
	AWAIT(qd_has(victim->d.engine.state.up, evictor->id), 4000);
	sim_daemon_pause(w, evictor);
}

SCENARIO(node_that_returns_during_its_fencing_does_not_fence_its_evictor)
{
	evictor_stalls_after_the_return(w, /* device_works */ true);
	AWAIT(!w->node[1].on, 6000);
	sim_daemon_resume(w, &w->node[0]);
	sim_stage_wait(w, 10000);
	EXPECT(w->node[0].on, "both nodes have lost their power");
}

SCENARIO(node_that_outlives_its_fencing_fences_its_dead_evictor)
{
	evictor_stalls_after_the_return(w, /* device_works */ false);
	AWAIT(w->node[1].fencing[1].in_progress, 6000);
}
