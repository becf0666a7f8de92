/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios with the proofs of death; see qdiskd/core/protocol/proof.c. */
#include "../sim.h"

#define OPERATION_MS 500u

/* Corosync's own wait is more than twice as long. */
#define PROOF_MS 3200u

/* Node 1 is master. The node `host` runs the services, under the policy freeze. */
static struct sim_node *cluster_start(struct sim_world *w, uint32_t nodes, uint32_t host)
{
	struct sim_setup s = sim_stage_default_times(nodes);

	s.death_proofs = s.outage_mode = true;
	s.without_cluster_conf = UINT32_MAX;
	s.fence_min_ms = s.fence_max_ms = OPERATION_MS;
	sim_stage(w, s);
	for (uint32_t i = 0; i < nodes; i++)
		w->node[i].pacemaker = (struct sim_pacemaker){ .runs = true,
							       .freezes = true,
							       .device_works = true,
							       .operation_ms = OPERATION_MS };
	sim_stage_wait(w, 20000);
	w->node[host - 1].pacemaker.serves = true;
	return &w->node[host - 1];
}

static uint32_t logged(const struct sim_world *w, enum qd_logmsg_id id)
{
	return sim_stage_log_count(w, id, 0, 0, 0);
}

static uint32_t proofs(const struct sim_world *w)
{
	return logged(w, QD_LOGMSG_PROVEN_OFF) + logged(w, QD_LOGMSG_PROVEN_DIED);
}

/* Return true if all machines but `lost` have one membership. */
static bool is_dropped(const struct sim_world *w, qd_mask lost)
{
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		const struct sim_node *n = &w->node[i];

		if (!qd_has(lost, n->id) && n->co.members != (n->d.params.nodes & ~lost))
			return false;
	}
	return true;
}

/* Let time pass, and fail if another node is quorate without `lost` while that has power. */
static void expect_takeover(struct sim_world *w, const struct sim_node *lost)
{
	const struct sim_node *survivor = &w->node[lost->index == 0];

	for (uint32_t ms = 0; ms < 5000 && !w->check.failed; ms += 10) {
		sim_stage_wait(w, 10);
		EXPECT(!lost->on || !survivor->co.reported_quorate ||
			       qd_has(survivor->co.reported_view, lost->id),
		       "the vote has not waited");
	}
	EXPECT(!lost->on, "the lost node still runs");
	EXPECT(survivor->co.reported_quorate, "the survivor has no quorum");
}

static void pause_for(struct sim_world *w, struct sim_node *n, uint32_t ms)
{
	sim_freeze(w, n);
	sim_stage_wait(w, ms);
	sim_thaw(w, n);
	sim_stage_wait(w, 3000);
}

SCENARIO(machine_that_is_off_is_dropped_early_by_one_node)
{
	for (uint32_t i = 0; i < 8; i++) {
		const uint32_t nodes = 2 + i / 2;
		struct sim_node *lost = cluster_start(w, nodes, i % 2 ? 1 : nodes);

		sim_power_off(w, lost, "loses power");
		sim_stage_wait(w, PROOF_MS);
		EXPECT(is_dropped(w, qd_bit(lost->id)), "corosync still waits");
		EXPECT(logged(w, QD_LOGMSG_POWER_ASKED) == 1, "the device was not asked once");
		EXPECT(proofs(w) == 1, "the wait was not ended exactly once");
		expect_takeover(w, lost);
	}
}

SCENARIO(node_that_proves_the_master_off_succeeds_it_at_once)
{
	for (uint32_t nodes = 2; nodes <= 5; nodes++) {
		sim_power_off(w, cluster_start(w, nodes, 1), "loses power");
		for (uint32_t ms = 0; ms < PROOF_MS && !is_dropped(w, qd_bit(1)); ms += 10)
			sim_stage_wait(w, 10);
		sim_stage_wait(w, 50);
		EXPECT(sim_master(w) == &w->node[1], "node 2 has not become master");
	}
}

/* With quorum, Pacemaker's controller could request a reboot of its own. */
SCENARIO(machine_that_is_off_is_fenced_before_the_vote)
{
	for (uint32_t nodes = 2; nodes <= 4; nodes++) {
		sim_power_off(w, cluster_start(w, nodes, nodes), "loses power");
		for (uint32_t ms = 0; ms < PROOF_MS && !is_dropped(w, qd_bit(nodes)); ms += 10)
			sim_stage_wait(w, 10);
		sim_stage_wait(w, 100);
		EXPECT(!w->node[0].co.reported_quorate, "the vote has not waited");
		sim_stage_wait(w, 2500);
		EXPECT(w->node[0].co.reported_quorate, "the survivors have no quorum");
	}
}

SCENARIO(node_whose_corosync_has_died_is_dropped_early_and_fenced_before_the_vote)
{
	for (uint32_t i = 0; i < 12; i++) {
		const uint32_t nodes = 2 + i / 4;
		struct sim_node *lost = cluster_start(w, nodes, i % 2 ? 1 : nodes);

		w->setup.wrong_plugs = i & 2 ? qd_bit(lost->id) : 0;
		sim_corosync_stop(w, lost, /* clean */ false);
		sim_stage_wait(w, 1000);
		EXPECT(!proofs(w), "corosync has had no time to restart");
		expect_takeover(w, lost);
		EXPECT(logged(w, QD_LOGMSG_PROVEN_DIED) == 1,
		       "the wait was not ended exactly once");
	}
}

SCENARIO(corosync_that_restarts_at_once_gives_no_proof)
{
	struct sim_node *n = cluster_start(w, 2, 1);

	sim_corosync_stop(w, n, /* clean */ false);
	sim_stage_wait(w, 900);
	sim_stage_networks(w, "ab"); /* its links need time to come up */
	sim_corosync_start(w, n);
	sim_stage_wait(w, 3000);
	EXPECT(!proofs(w) && n->on, "the node was not left to corosync");
}

SCENARIO(wait_ends_only_if_every_silent_member_is_proven_dead)
{
	cluster_start(w, 4, 1);
	sim_power_off(w, &w->node[3], "loses power");
	sim_freeze(w, &w->node[2]);
	sim_stage_wait(w, 3900);
	EXPECT(!proofs(w), "the paused node may have been dropped");
	sim_thaw(w, &w->node[2]);
	sim_stage_wait(w, 1500);
	EXPECT(is_dropped(w, qd_bit(4)), "corosync still waits after the pause");

	cluster_start(w, 4, 1);
	sim_power_off(w, &w->node[0], "loses power");
	sim_corosync_stop(w, &w->node[3], /* clean */ false);
	sim_stage_wait(w, PROOF_MS);
	EXPECT(is_dropped(w, qd_bit(1) | qd_bit(4)), "corosync still waits for two dead nodes");
}

SCENARIO(pause_and_replug_give_no_proof)
{
	struct sim_node *n = cluster_start(w, 2, 1);

	pause_for(w, n, 5500);
	EXPECT(logged(w, QD_LOGMSG_POWER_ASKED) == 1, "the device was not asked once");
	sim_stage_networks(w, "ab");
	sim_stage_wait(w, 5500);
	sim_stage_networks(w, "aa");
	sim_stage_wait(w, 10000);
	EXPECT(logged(w, QD_LOGMSG_POWER_ASKED) == 1, "a node that writes was taken for silent");
	EXPECT(!proofs(w) && n->on && is_dropped(w, 0), "the node has not survived");
}

SCENARIO(node_that_pauses_often_causes_few_logins)
{
	struct sim_node *n = cluster_start(w, 2, 1);

	for (uint32_t i = 0; i < 20; i++)
		pause_for(w, n, 2000);
	EXPECT(logged(w, QD_LOGMSG_POWER_ASKED) == 11, "the logins are not limited");
	sim_stage_wait(w, 60000);
	sim_power_off(w, n, "loses power");
	sim_stage_wait(w, PROOF_MS);
	EXPECT(proofs(w) == 1, "the pauses have disabled the proof");
}

SCENARIO(device_that_is_not_on_the_list_gives_no_proof)
{
	struct sim_node *n = cluster_start(w, 2, 1);
	struct sim_node *other = &w->node[1];

	w->setup.devices_unlisted = true;
	w->setup.devices_say_off = w->setup.wrong_plugs = qd_bit(1);
	qd_engine_power_reported(&other->d.engine, (struct qd_power_report){ 1, .by_test = true });
	pause_for(w, n, 5500);
	EXPECT(!logged(w, QD_LOGMSG_POWER_ASKED), "the device was asked");
	EXPECT(n->on && is_dropped(w, 0), "the node has not survived");
}

SCENARIO(heartbeat_voids_a_false_answer_and_its_device_is_not_asked_again)
{
	struct sim_node *n = cluster_start(w, 2, 1);

	w->setup.devices_say_off = qd_bit(1);
	sim_freeze(w, n);
	while (!w->node[1].power_query[1].ends && !w->check.failed)
		sim_stage_wait(w, 10);
	w->node[1].power_query[1].ends = w->now;
	sim_power_answer(w, &w->node[1], 1);
	sim_thaw(w, n);
	sim_stage_wait(w, 5000);
	EXPECT(logged(w, QD_LOGMSG_POWER_REFUTED) == 1, "the false answer was not noticed");
	pause_for(w, n, 5500);
	EXPECT(logged(w, QD_LOGMSG_POWER_ASKED) == 1, "the device was asked again");
	EXPECT(!proofs(w) && n->on && is_dropped(w, 0), "the node has not survived");
}

/* A device on the list that says "off" for a paused node shortens the tolerated pause. If it fences no
 * better, the node resets itself as after any false success. */
SCENARIO(node_that_outlives_a_false_proof_and_its_fencing_resets_itself)
{
	struct sim_node *n = cluster_start(w, 2, 1);

	w->setup.devices_say_off = w->setup.wrong_plugs = qd_bit(1);
	pause_for(w, n, 5500);
	EXPECT(proofs(w) == 1, "the device has not been believed");
	EXPECT(n->self_fenced, "the node keeps running");
}

SCENARIO(maintenance_window_suspends_the_proofs)
{
	struct sim_node *n = cluster_start(w, 2, 2);

	qd_engine_maintenance(&w->node[0].d.engine, 60);
	sim_corosync_stop(w, n, /* clean */ false);
	sim_stage_wait(w, 5000);
	EXPECT(!proofs(w), "the wait was ended");
}
