/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios in which a lost node may keep its services. See doc/protocol.txt, "Fencing before the
 * vote". */
#include "../sim.h"

#define OPERATION_MS 2000u

/* Corosync's wait, an election, a second for the node to rejoin, the fencing and a silent second. */
#define TAKEOVER_MS 15000u

/* The last node runs the services, and loses every split because it is alone and reaches no device. */
static struct sim_node *cluster_start(struct sim_world *w, struct sim_setup setup)
{
	sim_stage(w, setup);
	for (uint32_t i = 0; i < setup.nodes; i++)
		w->node[i].pacemaker = (struct sim_pacemaker){ .runs = true,
							       .freezes = true,
							       .device_works = i + 1 < setup.nodes,
							       .operation_ms = OPERATION_MS };
	sim_stage_wait(w, 20000);
	w->node[setup.nodes - 1].pacemaker.serves = true;
	return &w->node[setup.nodes - 1];
}

static void isolate_last_node(struct sim_world *w)
{
	sim_stage_networks(w, &"aaab"[4 - w->setup.nodes]);
}

static bool is_quorate_without(const struct sim_node *n, const struct sim_node *lost)
{
	return n->co.reported_quorate && !qd_has(n->co.reported_view, lost->id);
}

/* Let time pass, and fail if another node is quorate without `lost` while that has power. */
static void watch(struct sim_world *w, const struct sim_node *lost, uint32_t ms)
{
	for (; ms >= 10 && !w->check.failed; ms -= 10) {
		sim_stage_wait(w, 10);
		for (uint32_t i = 0; lost->on && i < w->setup.nodes; i++)
			EXPECT(!is_quorate_without(&w->node[i], lost), "the vote has not waited");
	}
}

static void expect_takeover(struct sim_world *w, const struct sim_node *lost)
{
	watch(w, lost, TAKEOVER_MS);
	EXPECT(!lost->on, "the lost node still runs");
	for (uint32_t i = 0; i + 1 < w->setup.nodes; i++)
		EXPECT(is_quorate_without(&w->node[i], lost), "a survivor has no quorum");
}

static uint32_t fencings(const struct sim_world *w)
{
	return sim_stage_log_count(w, QD_LOGMSG_FENCE_START, 0, 0, 0);
}

static bool node_1_fences(struct sim_world *w)
{
	return w->node[0].fencing[w->setup.nodes].in_progress;
}

static bool node_1_waits(struct sim_world *w)
{
	return w->node[0].d.engine.state.vote.reason == QD_REASON_FENCE_FIRST;
}

SCENARIO(vote_follows_the_fencing_of_a_separated_node)
{
	for (uint32_t nodes = 2; nodes <= 4; nodes++) {
		const struct sim_node *lost = cluster_start(w, sim_stage_default_times(nodes));

		isolate_last_node(w);
		expect_takeover(w, lost);
		EXPECT(fencings(w) == 1, "the node was not fenced exactly once");
	}
}

SCENARIO(vote_follows_the_reset_of_a_node_with_a_wrong_plug)
{
	for (uint32_t i = 0; i < 6; i++) {
		struct sim_setup setup = sim_stage_default_times(2 + i / 2);
		const struct sim_node *lost;

		setup.without_cluster_conf = i % 2 ? UINT32_MAX : 0;
		setup.outage_mode = i % 2;
		lost = cluster_start(w, setup);
		w->setup.wrong_plugs = qd_bit(lost->id);
		isolate_last_node(w);
		expect_takeover(w, lost);
		EXPECT(lost->self_fenced, "the node has not reset itself");
	}
}

SCENARIO(vote_follows_the_silence_of_a_node_whose_device_answers_early)
{
	const struct sim_node *lost = cluster_start(w, sim_stage_default_times(2));

	w->setup.devices_answer_early = true;
	isolate_last_node(w);
	expect_takeover(w, lost);
}

SCENARIO(vote_follows_the_reset_of_a_node_whose_corosync_has_crashed)
{
	for (uint32_t nodes = 2; nodes <= 4; nodes++) {
		struct sim_node *lost = cluster_start(w, sim_stage_default_times(nodes));

		w->setup.wrong_plugs = qd_bit(lost->id);
		sim_corosync_stop(w, lost, /* clean */ false);
		expect_takeover(w, lost);
	}
}

/* A call to a corosync that has crashed blocks for two seconds, and Pacemaker is seen to end first. */
SCENARIO(node_whose_pacemaker_seems_to_end_before_its_corosync_is_awaited)
{
	struct sim_node *lost = cluster_start(w, sim_stage_default_times(2));

	w->setup.wrong_plugs = qd_bit(lost->id);
	lost->pacemaker.has_exited = true;
	sim_stage_wait(w, 1500);
	sim_corosync_stop(w, lost, /* clean */ false);
	expect_takeover(w, lost);
}

SCENARIO(node_that_is_lost_while_pacemaker_joins_is_fenced)
{
	for (int crashes = 0; crashes <= 1; crashes++) {
		struct sim_node *lost = cluster_start(w, sim_stage_default_times(2));

		w->setup.pacemaker_forgets = true;
		w->node[0].pacemaker.started_at = w->now;
		if (crashes)
			sim_corosync_stop(w, lost, /* clean */ false);
		else
			isolate_last_node(w);
		expect_takeover(w, lost);
		EXPECT(lost->forgotten, "Pacemaker has not forgotten the node");
	}
}

/* Start a cluster in which all Pacemakers are joining but that of the last node, and return that node. */
static struct sim_node *others_join(struct sim_world *w, uint32_t nodes)
{
	struct sim_setup setup = sim_stage_default_times(nodes);
	struct sim_node *last;

	setup.death_proofs = true;
	last = cluster_start(w, setup);
	w->setup.pacemaker_forgets = true;
	for (uint32_t i = 0; i + 1 < nodes; i++)
		w->node[i].pacemaker.started_at = w->now;
	return last;
}

SCENARIO(node_whose_pacemaker_ends_first_while_the_others_join_is_fenced)
{
	for (uint32_t nodes = 2; nodes <= 4; nodes++) {
		struct sim_node *lost = others_join(w, nodes);

		lost->pacemaker.has_exited = true;
		sim_stage_wait(w, 1500);
		sim_corosync_stop(w, lost, /* clean */ false);
		expect_takeover(w, lost);
		EXPECT(lost->forgotten, "Pacemaker has not forgotten the node");
	}
}

SCENARIO(new_daemon_fences_a_node_whose_corosync_has_crashed_while_pacemaker_joins)
{
	struct sim_node *lost = others_join(w, 2);

	sim_daemon_kill(w, &w->node[0]);
	sim_corosync_stop(w, lost, /* clean */ false);
	sim_stage_wait(w, 500);
	sim_daemon_start(w, &w->node[0]);
	expect_takeover(w, lost);
	EXPECT(lost->forgotten, "Pacemaker has not forgotten the node");
}

SCENARIO(node_that_stops_cleanly_while_the_others_join_is_not_fenced)
{
	for (uint32_t nodes = 2; nodes <= 4; nodes++) {
		struct sim_node *n = others_join(w, nodes);

		sim_pacemaker_leaves(w, n);
		n->pacemaker.has_exited = true;
		sim_stage_wait(w, 1000);
		sim_corosync_stop(w, n, /* clean */ true);
		sim_stage_wait(w, 60000);
		EXPECT(n->on && !fencings(w), "the node was fenced");
	}
}

SCENARIO(node_without_qdiskd_that_is_lost_while_pacemaker_joins_is_fenced)
{
	for (uint32_t nodes = 2; nodes <= 4; nodes++) {
		struct sim_setup setup = sim_stage_default_times(nodes);
		struct sim_node *lost;

		setup.outage_mode = true;
		setup.without_cluster_conf = UINT32_MAX;
		lost = cluster_start(w, setup);
		sim_daemon_stop(w, lost);
		sim_stage_wait(w, 5000);
		w->setup.pacemaker_forgets = true;
		for (uint32_t i = 0; i + 1 < nodes; i++)
			w->node[i].pacemaker.started_at = w->now;
		isolate_last_node(w);
		expect_takeover(w, lost);
		EXPECT(lost->forgotten, "Pacemaker has not forgotten the node");
	}
}

SCENARIO(node_that_stops_qdiskd_before_pacemaker_is_not_fenced)
{
	for (uint32_t run = 0; run < 6; run++) {
		struct sim_node *n = cluster_start(w, sim_stage_default_times(2 + run / 2));

		sim_daemon_stop(w, n);
		sim_stage_wait(w, run % 2 ? 5000 : 500);
		w->goal.quorate = 1;
		w->goal.quorate_from = w->now;
		w->goal.quorate_name = "survivor-quorum";
		sim_corosync_stop(w, n, /* clean */ true);
		sim_stage_wait(w, 60000);
		EXPECT(n->on && !fencings(w), "the node was fenced");
	}
}

/* Node 1 has requested the fencing of node 2, and then fails. Both devices work, but slowly. */
static void requester_fails(struct sim_world *w,
			    void (*fault)(struct sim_world *, struct sim_node *))
{
	struct sim_node *other = cluster_start(w, sim_stage_default_times(2));

	w->setup.devices_act_last = true;
	w->node[0].pacemaker.operation_ms = other->pacemaker.operation_ms = 4800;
	other->pacemaker.serves = false;
	isolate_last_node(w);
	EXPECT(sim_stage_until(w, 100, node_1_fences), "node 1 does not fence");
	other->pacemaker.device_works = true;
	w->setup.refused = EXCEPTION(pending_request, true);
	sim_stage_wait(w, 400);
	fault(w, &w->node[0]);
	sim_stage_wait(w, 10000);
	EXPECT(w->node[0].on && !other->on, "the wrong nodes were fenced");
}

static void daemon_restarts(struct sim_world *w, struct sim_node *n)
{
	sim_daemon_stop(w, n);
	sim_stage_wait(w, 500);
	sim_daemon_start(w, n);
}

SCENARIO(request_holds_back_its_target_although_the_sender_restarts)
{
	requester_fails(w, daemon_restarts);
}

SCENARIO(loss_of_power_costs_the_survivors_no_quorum)
{
	for (uint32_t nodes = 2; nodes <= 4; nodes++) {
		struct sim_node *lost = cluster_start(w, sim_stage_default_times(nodes));

		w->goal.quorate = (1u << (nodes - 1)) - 1;
		w->goal.quorate_from = w->now;
		w->goal.quorate_name = "survivor-quorum";
		sim_power_off(w, lost, "loses power");
		expect_takeover(w, lost);
	}
}

SCENARIO(quick_clean_stop_of_pacemaker_and_corosync_gets_no_node_fenced)
{
	for (uint32_t nodes = 2; nodes <= 4; nodes++) {
		struct sim_node *n = cluster_start(w, sim_stage_default_times(nodes));

		sim_corosync_stop(w, n, /* clean */ true);
		sim_stage_wait(w, 1000);
		EXPECT(is_quorate_without(&w->node[0], n), "the others have no quorum");
		sim_stage_wait(w, 60000);
		EXPECT(n->on && !fencings(w), "the node was fenced");
	}
}

SCENARIO(lost_node_that_rejoins_within_a_second_is_not_fenced)
{
	const struct sim_node *lost = cluster_start(w, sim_stage_default_times(2));

	isolate_last_node(w);
	EXPECT(sim_stage_until(w, 100, node_1_waits), "node 1 does not wait");
	sim_stage_networks(w, "aa");
	sim_stage_wait(w, 30000);
	EXPECT(lost->on && !fencings(w), "the node was fenced");
	EXPECT(sim_stage_settled(w), "the pair has not recovered");
}

SCENARIO(lost_node_that_rejoins_during_a_failing_attempt_is_not_evicted)
{
	const struct sim_node *lost = cluster_start(w, sim_stage_default_times(2));

	w->node[0].pacemaker.device_works = false;
	w->node[0].pacemaker.operation_ms = 8000;
	isolate_last_node(w);
	EXPECT(sim_stage_until(w, 100, node_1_fences), "node 1 does not fence");
	sim_stage_networks(w, "aa");
	sim_stage_wait(w, 30000);
	EXPECT(lost->on && !sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, 0, 0),
	       "the node was evicted");
	EXPECT(sim_stage_settled(w), "the pair has not recovered");
}

SCENARIO(confirmation_ends_the_wait_for_a_fencing_that_fails)
{
	for (uint32_t nodes = 2; nodes <= 4; nodes++) {
		struct sim_node *lost = cluster_start(w, sim_stage_default_times(nodes));

		for (uint32_t i = 0; i < nodes; i++)
			w->node[i].pacemaker.device_works = false;
		sim_corosync_stop(w, lost, /* clean */ false);
		watch(w, lost, 30000);
		sim_power_off(w, lost, "is switched off");
		sim_stage_wait(w, 10000);
		EXPECT(!w->node[0].co.reported_quorate, "silence alone has ended the wait");
		EXPECT(qd_peer_awaited(&w->node[0].d.engine.state, lost->id), "no node is awaited");
		EXPECT(sim_confirm(w, &w->node[0], lost->id), "the confirmation is refused");
		expect_takeover(w, lost);
	}
}

SCENARIO(restarted_daemon_fences_the_lost_node_before_it_votes)
{
	const struct sim_node *lost = cluster_start(w, sim_stage_default_times(2));

	w->node[0].pacemaker.device_works = false;
	isolate_last_node(w);
	EXPECT(sim_stage_until(w, 100, node_1_fences), "node 1 does not fence");
	w->node[1].hang_until = SIM_NEVER; /* silent, but not stopped */
	watch(w, lost, 15000);
	sim_daemon_kill(w, &w->node[0]);
	sim_daemon_start(w, &w->node[0]);
	watch(w, lost, 15000);
	w->node[0].pacemaker.device_works = true;
	watch(w, lost, 60000);
	expect_takeover(w, lost);
}

/* A master that does not wait behaves like a daemon of release 1.0. */
SCENARIO(member_does_not_wait_for_a_master_that_does_not_fence_first)
{
	const struct sim_node *lost = cluster_start(w, sim_stage_default_times(3));

	w->node[0].pacemaker.freezes = false;
	w->node[0].pacemaker.device_works = w->node[1].pacemaker.device_works = false;
	w->node[0].pacemaker.operation_ms = w->node[1].pacemaker.operation_ms = 30000;
	isolate_last_node(w);
	sim_stage_wait(w, TAKEOVER_MS);
	EXPECT(is_quorate_without(&w->node[1], lost), "node 2 waits for a fencing");
}

SCENARIO(vote_does_not_wait_while_fencing_is_suspended)
{
	const struct sim_node *lost = cluster_start(w, sim_stage_default_times(2));

	w->node[0].pacemaker.device_works = false;
	qd_engine_maintenance(&w->node[0].d.engine, 600);
	isolate_last_node(w);
	sim_stage_wait(w, TAKEOVER_MS);
	EXPECT(is_quorate_without(&w->node[0], lost) && !fencings(w), "node 1 fences first");
}

static void disk_returns_after_a_takeover(struct sim_world *w, uint32_t nodes)
{
	struct sim_setup setup = sim_stage_default_times(nodes);
	struct sim_node *lost;

	setup.outage_mode = true;
	setup.without_cluster_conf = UINT32_MAX;
	lost = cluster_start(w, setup);

	/* The survivors read the peer's last heartbeat only when the disk returns. */
	for (uint32_t i = 0; i < nodes - 1; i++)
		w->node[i].error_per_mille = 1000;
	sim_stage_wait(w, 1000);
	lost->error_per_mille = 1000;
	sim_stage_wait(w, 20000);
	sim_power_off(w, lost, "loses power");
	sim_stage_wait(w, 90000);
	EXPECT(is_quorate_without(&w->node[0], lost), "node 1 has not taken over");
	w->goal.quorate = (1u << (nodes - 1)) - 1;
	w->goal.quorate_from = w->now;
	w->goal.quorate_name = "survivor-quorum";
	for (uint32_t i = 0; i < nodes - 1; i++)
		w->node[i].error_per_mille = 0;
	sim_stage_wait(w, 30000);
	EXPECT(is_quorate_without(&w->node[0], lost), "node 1 has lost quorum");
}

SCENARIO(survivors_of_an_outage_keep_quorum_when_the_disk_returns)
{
	for (uint32_t nodes = 2; nodes <= 4; nodes++)
		disk_returns_after_a_takeover(w, nodes);
}

/* Node 3 is cut off, and node 2 is the DC. Whenever the agent returns, the block that ends the wait has the
 * notice, or the DC's Pacemaker would repeat the fencing and violate fenced-once. */
SCENARIO(member_reads_the_notice_before_it_votes)
{
	for (uint32_t agent_ms = 2000; agent_ms < 4000 && !w->check.failed; agent_ms += 50) {
		struct sim_setup s = sim_real_setup(3, /* has_cluster_conf */ true);

		s.freezes = true;
		s.devices_act_last = false;
		s.fence_min_ms = s.fence_max_ms = agent_ms;
		sim_real_stage(w, s);
		w->node[0].pacemaker.started_at = w->node[1].pacemaker.started_at + 1;
		isolate_last_node(w);
		sim_stage_wait(w, 35000);
		EXPECT(is_quorate_without(&w->node[1], &w->node[2]), "node 2 has no quorum");
	}
}
