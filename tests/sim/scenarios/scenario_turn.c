/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios in which the winner of a network partition is slow to fence, or cannot fence although
 * its probes succeed. See doc/protocol.txt, "If fencing fails". */
#include <string.h>

#include "../sim.h"

/* The time within which the master role passes on once no operation is pending. */
#define HANDOVER_MS 4000u

/* How often AWAIT() checks its condition. */
#define STEP_US 100000u

/* Start a cluster in which no fence device works. Node 1 is master. */
static void cluster_start(struct sim_world *w, uint32_t nodes, bool freezes, uint32_t operation_ms)
{
	sim_stage(w, sim_stage_default_times(nodes));
	for (uint32_t i = 0; i < nodes; i++)
		w->node[i].pacemaker = (struct sim_pacemaker){ .runs = true,
							       .freezes = freezes,
							       .operation_ms = operation_ms };
}

/* Under freeze, the daemon makes the request. */
static bool fences(const struct sim_node *n)
{
	for_each_node (id, n->d.params.nodes) {
		if (n->fencing[id].in_progress && n->fencing[id].for_pacemaker)
			return true;
	}
	return n->pacemaker.pending != 0;
}

static bool node_1_fences(struct sim_world *w)
{
	return fences(&w->node[0]);
}

static void network_fails(struct sim_world *w, const char *groups)
{
	sim_stage_networks(w, groups);
	EXPECT(sim_stage_until(w, 100, node_1_fences), "node 1 has not won the partition");
}

static void node_1_must_keep_quorum(struct sim_world *w)
{
	w->goal.quorate = 1u << 0;
	w->goal.quorate_from = w->now;
	w->goal.quorate_name = "survivor-quorum";
}

static uint32_t handovers(const struct sim_world *w)
{
	return sim_stage_log_count(w, QD_LOGMSG_TURN_PASSED, 0, 0, 0);
}

static void expect_winner(struct sim_world *w, uint32_t id)
{
	EXPECT(sim_master(w) == sim_by_id(w, id), "the wrong node is master");
	EXPECT(sim_has_turn(sim_by_id(w, id)), "the master does not have the turn");
}

/* Node 2 could fence, but its probe does not show that. */
SCENARIO(winner_that_cannot_fence_is_fenced_whatever_the_probes_say)
{
	cluster_start(w, 2, /* freezes */ true, 1000);
	w->setup.devices_in_group_0 = true;
	w->node[0].pacemaker.serves = w->node[1].pacemaker.device_works = true;
	network_fails(w, "ab");
	sim_stage_wait(w, QD_TURN_MS + HANDOVER_MS + 2000);
	EXPECT(!w->node[0].on, "node 1 was not fenced");
	expect_winner(w, 2);
}

SCENARIO(winner_passes_the_turn_only_after_its_pending_operation)
{
	cluster_start(w, 2, /* freezes */ true, 40000);
	w->node[1].pacemaker.device_works = true;
	network_fails(w, "ab");
	sim_stage_wait(w, 39000);
	EXPECT(!w->node[0].co.reported_quorate, "node 1 has not withdrawn the vote");
	EXPECT(!w->node[1].co.reported_quorate, "node 2 is quorate too early");
	sim_stage_wait(w, 1000 + HANDOVER_MS);
	expect_winner(w, 2);
}

/* Under the policy "stop", the requests are Pacemaker's own, and the turn ends during the second. */
SCENARIO(winner_stays_master_while_pacemaker_repeats_its_request)
{
	cluster_start(w, 2, /* freezes */ false, QD_TURN_MS - 2000);
	w->node[1].pacemaker.device_works = true;
	network_fails(w, "ab");
	AWAIT(!w->node[0].co.reported_quorate, 10000);
	sim_stage_wait(w, 3000);
	EXPECT(w->node[0].pacemaker.pending, "no request is pending");
	EXPECT(sim_master(w) == &w->node[0], "node 1 has stepped down");
	sim_stage_wait(w, QD_TURN_MS - 7000 + HANDOVER_MS);
	expect_winner(w, 2);
}

SCENARIO(operation_that_never_ends_delays_the_handover_only_until_its_timeout)
{
	cluster_start(w, 2, /* freezes */ true, 1000000);
	w->setup.fabric_fencing = true; /* so that the request is Pacemaker's */
	network_fails(w, "ab");
	sim_stage_wait(w, QD_TURN_MS + 110000);
	EXPECT(handovers(w) == 0, "node 1 has passed the turn on before the timeout");

	/* The operation is still pending, so node 2 must not begin one of its own. */
	w->node[1].pacemaker.runs = false;
	sim_stage_wait(w, 10000 + HANDOVER_MS);
	EXPECT(handovers(w) == 1, "node 1 has not passed the turn on");
}

SCENARIO(device_that_needs_8_seconds_costs_no_quorum)
{
	cluster_start(w, 2, /* freezes */ false, 8000);
	w->node[0].pacemaker.device_works = true;
	node_1_must_keep_quorum(w);
	network_fails(w, "ab");
	sim_stage_wait(w, 60000);
	EXPECT(!w->node[1].on, "node 2 was not fenced");
}

/* The first level times out, and the second cuts node 2 off from storage and leaves it running. */
SCENARIO(winner_regains_quorum_when_its_late_operation_succeeds)
{
	cluster_start(w, 2, /* freezes */ true, 65000);
	w->node[0].pacemaker.device_works = w->setup.fabric_fencing = true;
	network_fails(w, "ab");
	sim_stage_wait(w, 66000);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_TURN_OVER, 1, 2, 0) == 1, "the turn has not ended");
	expect_winner(w, 1);
	node_1_must_keep_quorum(w);
	sim_stage_wait(w, 60000);
}

SCENARIO(first_operation_keeps_quorum_if_its_loss_would_stop_the_services)
{
	cluster_start(w, 2, /* freezes */ false, 65000);
	w->node[0].pacemaker.device_works = w->node[0].pacemaker.serves = true;
	node_1_must_keep_quorum(w);
	network_fails(w, "ab");
	sim_stage_wait(w, 90000);
	EXPECT(!w->node[1].on, "node 2 was not fenced");
}

SCENARIO(services_are_not_stopped_for_a_partition_that_reaches_no_device)
{
	cluster_start(w, 2, /* freezes */ false, 1000);
	w->setup.devices_in_group_0 = w->node[0].pacemaker.serves = true;
	node_1_must_keep_quorum(w);
	network_fails(w, "ab");
	sim_stage_wait(w, 60000);
}

static void no_side_can_fence(struct sim_world *w, const char *groups, uint32_t serving,
			      uint32_t handovers_wanted)
{
	cluster_start(w, (uint32_t)strlen(groups), /* freezes */ true, 3000);
	sim_by_id(w, serving)->pacemaker.serves = true;
	sim_stage_networks(w, groups);
	sim_stage_wait(w, 120000);
	EXPECT(sim_has_turn(sim_by_id(w, serving)), "the services do not have the turn");
	EXPECT(handovers(w) == handovers_wanted, "the number of handovers is wrong");
}

SCENARIO(quorum_returns_to_the_services_if_no_side_can_fence)
{
	no_side_can_fence(w, "ab", 1, 2);
}

SCENARIO(quorum_stays_with_the_services_if_no_side_can_fence)
{
	no_side_can_fence(w, "ab", 2, 1);
}

SCENARIO(each_of_three_partitions_has_one_turn)
{
	no_side_can_fence(w, "abc", 2, 3);
}

SCENARIO(all_members_of_a_partition_give_up_quorum_before_the_handover)
{
	no_side_can_fence(w, "aabb", 2, 2);
}

SCENARIO(majority_with_services_keeps_quorum_although_it_cannot_fence)
{
	no_side_can_fence(w, "aab", 2, 0);
}

SCENARIO(majority_that_cannot_fence_gives_way_to_the_services)
{
	no_side_can_fence(w, "aab", 3, 1);
}

/* No node reaches a fence device until it is put into group 0. Node 1 is master. */
static void devices_are_out_of_reach(struct sim_world *w, const char *groups, uint32_t serving)
{
	cluster_start(w, (uint32_t)strlen(groups), /* freezes */ false, 1000);
	w->setup.devices_in_group_0 = true;
	sim_by_id(w, serving)->pacemaker.serves = true;
	for (uint32_t i = 0; i < w->setup.nodes; i++)
		w->node[i].pacemaker.network = QD_EXT_GATEWAY_ANSWERS;
	network_fails(w, groups);
	sim_stage_wait(w, 60000);
}

static void last_node_reaches_devices_and_takes_over(struct sim_world *w)
{
	struct sim_node *last = &w->node[w->setup.nodes - 1];

	EXPECT(sim_master(w) != last, "the node has the turn already");
	last->group = 0;
	last->pacemaker.device_works = true;
	sim_stage_wait(w, QD_PROBE_PERIOD_MS + 2 * QD_TURN_MS + 2 * HANDOVER_MS);
	EXPECT(!w->node[0].on, "node 1 was not fenced");
	expect_winner(w, last->id);
}

/* Its first probe has failed, so the master had no reason to stop the services for it. */
SCENARIO(partition_that_reaches_a_device_late_gets_its_first_turn)
{
	devices_are_out_of_reach(w, "ab", 1);
	w->setup.notifies = true; /* plain services would be left alone */
	last_node_reaches_devices_and_takes_over(w);
}

SCENARIO(majority_gives_way_to_stopped_services_only_when_their_node_can_fence)
{
	devices_are_out_of_reach(w, "aab", 3);
	EXPECT(handovers(w) == 0, "the majority has given way in vain");
	last_node_reaches_devices_and_takes_over(w);
}

/* The master's new probes must cover its own partition, or it misjudges whose device the other has asked. */
SCENARIO(majority_that_has_forgotten_the_partition_still_gives_way)
{
	devices_are_out_of_reach(w, "aab", 3);
	w->node[0].d.engine.state.partition = (struct qd_partition){ 0 };
	last_node_reaches_devices_and_takes_over(w);
}

/* The protocol's knowledge of the partition is lost, as it is when qdiskd restarts. */
SCENARIO(winner_that_has_forgotten_the_partition_still_passes_the_turn)
{
	cluster_start(w, 2, /* freezes */ true, 1000);
	w->node[1].pacemaker.device_works = true;
	network_fails(w, "ab");
	w->node[0].d.engine.state.partition = (struct qd_partition){ 0 };
	w->node[0].d.engine.state.turn = (struct qd_turn){ 0 };
	sim_stage_wait(w, QD_TURN_MS + HANDOVER_MS + 2000);
	EXPECT(!w->node[0].on, "node 1 was not fenced");
}

/* ---- Three to five nodes ---- */

/* The last two nodes, of which the very last runs the services, lose a split. */
static void two_losers_are_fenced_serially(struct sim_world *w, const char *groups)
{
	const uint32_t nodes = (uint32_t)strlen(groups);

	for (uint32_t run = 0; run < 4; run++) {
		cluster_start(w, nodes, /* freezes */ run % 2, run / 2 ? 30000 : 11000);
		for (uint32_t i = 0; i < nodes; i++)
			w->node[i].pacemaker.device_works = w->node[i].pacemaker.serial = true;
		sim_by_id(w, nodes)->pacemaker.serves = true;
		network_fails(w, groups);
		sim_stage_wait(w, 100000);
		for (uint32_t id = 1; id <= nodes; id++)
			EXPECT(sim_by_id(w, id)->on == (id < nodes - 1),
			       "the wrong nodes were fenced");
		expect_winner(w, 1);
	}
}

SCENARIO(winner_that_has_fenced_one_node_may_fence_the_next)
{
	two_losers_are_fenced_serially(w, "abc");
	two_losers_are_fenced_serially(w, "aabb");
	two_losers_are_fenced_serially(w, "aaabb");
}

/* Nodes 1 and 2 win a split and fence node 3. The device of node 4 passes the probe, but does not work. */
static void second_device_is_broken(struct sim_world *w, bool freezes, uint32_t serving)
{
	cluster_start(w, 4, freezes, 11000);
	for (uint32_t i = 0; i < 4; i++) {
		w->node[i].pacemaker.device_works = w->node[i].pacemaker.serial = true;
		w->node[i].pacemaker.broken = qd_bit(4);
		w->node[i].pacemaker.network = i < 2 ? QD_EXT_GATEWAY_ANSWERS : 0;
	}
	sim_by_id(w, serving)->pacemaker.serves = true;
	network_fails(w, "aabb");
	AWAIT(!w->node[2].on, STEP_US);
	sim_stage_wait(w, 100000);
}

SCENARIO(winner_that_has_fenced_one_node_keeps_the_turn_while_the_services_run)
{
	for (uint32_t run = 0; run < 3; run++) {
		second_device_is_broken(w, /* freezes */ run > 0, /* serving */ run < 2 ? 1 : 4);
		EXPECT(w->node[0].on && w->node[1].on, "a winner was fenced");
		expect_winner(w, 1);
	}
}

SCENARIO(winner_that_has_fenced_one_node_gives_way_if_the_services_have_stopped)
{
	second_device_is_broken(w, /* freezes */ false, /* serving */ 4);
	EXPECT(!w->node[0].on && !w->node[1].on, "the winners were not fenced");
	expect_winner(w, 4);
}

SCENARIO(success_outlasts_a_stall_among_the_winners_but_not_their_separation)
{
	second_device_is_broken(w, /* freezes */ true, /* serving */ 4);
	w->node[1].pacemaker.runs = false;
	w->node[1].pacemaker.pending = 0;
	sim_stage_networks(w, "acbb");
	sim_stage_wait(w, 1800);
	sim_stage_networks(w, "aabb");
	sim_stage_wait(w, 60000);
	EXPECT(handovers(w) == 0, "the stall has limited the turn");
	sim_stage_networks(w, "acbb");
	AWAIT(!w->node[0].d.engine.state.partition.has_fenced, STEP_US);
}

/* All nodes lose each other. Those without services merge before, during or after their turns. */
SCENARIO(majority_that_forms_after_a_switch_outage_gets_a_turn)
{
	for (uint32_t run = 0; run < 16; run++) {
		const uint32_t nodes = 3 + run % 2;

		cluster_start(w, nodes, /* freezes */ run / 2 % 2, 1000);
		w->node[1].pacemaker.serves = true;
		sim_stage_networks(w, nodes == 3 ? "abc" : "abcd");
		sim_stage_wait(w, 12000 + run / 4 * 20000);
		sim_stage_networks(w, nodes == 3 ? "aba" : "abaa");
		w->node[0].pacemaker.device_works = true;
		AWAIT(!w->node[1].on, STEP_US);
	}
}

SCENARIO(running_turn_restarts_when_the_partition_gains_a_member)
{
	cluster_start(w, 4, /* freezes */ true, 1000);
	network_fails(w, "abcd");
	sim_stage_wait(w, QD_TURN_MS / 2);
	sim_stage_networks(w, "aacd");
	sim_stage_wait(w, QD_TURN_MS - 1000);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_TURN_OVER, 0, 0, 0) == 0,
	       "the old turn has run out");
	AWAIT(handovers(w) == 1, STEP_US);
}

/* ---- If all nodes lose the network ---- */

#define MERGE_MS	6600u /* token + consensus */
#define NETWORK_WAIT_MS 300000u

/* The devices can fence, but no node reaches them until it is put into group 0. */
static void switched_cluster_start(struct sim_world *w, uint32_t nodes, bool freezes)
{
	cluster_start(w, nodes, freezes, 1000);
	w->setup.devices_in_group_0 = true;
	for (uint32_t i = 0; i < nodes; i++) {
		w->node[i].pacemaker.device_works = true;
		w->node[i].pacemaker.network = QD_EXT_NO_CARRIER | QD_EXT_GATEWAY_SILENT;
	}
}

static bool some_node_fences(struct sim_world *w)
{
	return fences(&w->node[0]) || fences(&w->node[1]);
}

static bool fencing_begins_within(struct sim_world *w, uint32_t ms)
{
	return sim_stage_until(w, ms / w->setup.timings.interval_ms, some_node_fences);
}

static void pair_waits(struct sim_world *w, uint32_t serving)
{
	switched_cluster_start(w, 2, /* freezes */ true);
	sim_by_id(w, serving)->pacemaker.serves = true;
	sim_stage_networks(w, "ab");
	EXPECT(!fencing_begins_within(w, 20000), "a node fences without a network");
}

static void expect_takeover_by_node_2(struct sim_world *w, uint32_t not_before_ms)
{
	EXPECT(!fencing_begins_within(w, not_before_ms), "a node fences too early");
	EXPECT(fencing_begins_within(w, QD_PROBE_PERIOD_MS + HANDOVER_MS),
	       "the wait has not ended");
	expect_winner(w, 2);
}

static void expect_no_wait(struct sim_world *w, const char *groups)
{
	sim_stage_networks(w, groups);
	EXPECT(fencing_begins_within(w, MERGE_MS + HANDOVER_MS), "the nodes wait for the network");
}

SCENARIO(switch_restart_resets_no_node_of_a_pair)
{
	for (uint32_t serving = 1; serving <= 2; serving++) {
		pair_waits(w, serving);

		/* The links are up, but the switch does not forward yet. */
		w->node[0].pacemaker.network = w->node[1].pacemaker.network = QD_EXT_GATEWAY_SILENT;
		EXPECT(!fencing_begins_within(w, 70000), "carrier alone ends the wait");

		/* The gateway answers some seconds before corosync's links are back. */
		w->node[0].pacemaker.network = w->node[1].pacemaker.network =
			QD_EXT_GATEWAY_ANSWERS;
		EXPECT(!fencing_begins_within(w, MERGE_MS - 1000), "corosync has no time to merge");
		sim_stage_networks(w, "aa");
		EXPECT(!fencing_begins_within(w, 60000), "a node fences after the merge");
		EXPECT(sim_stage_settled(w), "the pair is not complete");
	}
}

SCENARIO(nodes_wait_if_a_link_drops_late)
{
	for (uint32_t run = 0; run < 8; run++) {
		struct sim_node *late = &w->node[run % 2];
		const uint32_t nodes = 2 + run % 3;

		switched_cluster_start(w, nodes, /* freezes */ nodes == 2 || run > 3);
		sim_stage_networks(w, &"dcba"[4 - nodes]);
		late->group = 0;
		late->pacemaker.network = QD_EXT_GATEWAY_ANSWERS;
		sim_stage_wait(w, 2000 + run / 2 * 1200);
		late->group = 'z';
		late->pacemaker.network = QD_EXT_NO_CARRIER | QD_EXT_GATEWAY_SILENT;
		EXPECT(!fencing_begins_within(w, 30000), "a node fences without a network");
	}
}

SCENARIO(pair_waits_although_one_link_is_back_when_the_other_drops)
{
	switched_cluster_start(w, 2, /* freezes */ true);
	w->node[1].pacemaker.network = QD_EXT_GATEWAY_SILENT;
	sim_stage_networks(w, "ab");
	sim_stage_wait(w, 2500);
	w->node[0].pacemaker.network = QD_EXT_GATEWAY_SILENT;
	sim_stage_wait(w, 1500);
	w->node[1].pacemaker.network |= QD_EXT_NO_CARRIER;
	AWAIT(w->node[0].d.engine.state.partition.separated, STEP_US);
	sim_stage_wait(w, QD_PROBE_PERIOD_MS - 1000);
	EXPECT(w->node[0].d.engine.state.partition.results & QD_EXT_NO_CARRIER,
	       "a late peer would miss the loss of carrier");
	EXPECT(!fencing_begins_within(w, 30000), "a node fences without a network");
}

/* Node 1 runs the services, and has lost its cable. */
SCENARIO(bouncing_link_does_not_decide_the_ranking_of_a_pair_that_cannot_wait)
{
	switched_cluster_start(w, 2, /* freezes */ false);
	w->node[0].pacemaker.serves = true;
	w->node[1].pacemaker.network = QD_EXT_GATEWAY_ANSWERS;
	sim_stage_networks(w, "ab");
	sim_stage_wait(w, 3000);
	w->node[1].pacemaker.network = w->node[0].pacemaker.network;
	AWAIT(some_node_fences(w), STEP_US);
	expect_winner(w, 2);
}

SCENARIO(second_switch_restart_is_awaited_too)
{
	pair_waits(w, 1);
	sim_stage_networks(w, "aa");
	sim_stage_wait(w, NETWORK_WAIT_MS);
	sim_stage_networks(w, "ab");
	EXPECT(!fencing_begins_within(w, 60000), "a node fences without a network");
}

SCENARIO(node_that_reaches_a_device_again_replaces_a_master_with_a_dead_port)
{
	pair_waits(w, 1);
	w->node[1].group = 0;
	expect_takeover_by_node_2(w, MERGE_MS);
}

SCENARIO(gateway_ends_the_wait_if_the_device_fails_every_probe)
{
	pair_waits(w, 1);
	w->node[1].pacemaker.network = QD_EXT_GATEWAY_ANSWERS;
	expect_takeover_by_node_2(w, MERGE_MS);
}

SCENARIO(wait_for_the_network_ends_five_minutes_after_carrier_returns)
{
	pair_waits(w, 1);
	EXPECT(!fencing_begins_within(w, 3 * NETWORK_WAIT_MS), "a node fences without carrier");
	w->node[1].pacemaker.network = QD_EXT_GATEWAY_SILENT;
	expect_takeover_by_node_2(w, NETWORK_WAIT_MS + MERGE_MS - 1000);
}

SCENARIO(death_of_the_peer_ends_the_wait_for_the_network)
{
	for (uint32_t victim = 0; victim < 2; victim++) {
		pair_waits(w, 1);
		sim_power_off(w, &w->node[victim], "dies");
		EXPECT(fencing_begins_within(w, 20000), "the survivor still waits");
		expect_winner(w, 2 - victim);
	}
}

SCENARIO(restart_of_a_daemon_does_not_end_the_wait_for_the_network)
{
	for (uint32_t i = 0; i < 4; i++) {
		struct sim_node *n = &w->node[i % 2];

		pair_waits(w, 1);
		if (i < 2)
			sim_daemon_stop(w, n);
		else
			sim_daemon_kill(w, n);
		EXPECT(!fencing_begins_within(w, 2000), "the peer of the stopped daemon fences");
		sim_push(w, w->now, SIM_EV_DAEMON, n->index, 0, n->power_gen);
		EXPECT(!fencing_begins_within(w, 60000), "a node fences without a network");
		EXPECT(sim_awake(n), "the daemon has not restarted");
	}
}

SCENARIO(stall_of_both_corosyncs_does_not_end_the_wait_for_the_network)
{
	pair_waits(w, 1);
	for (uint32_t i = 0; i < 2; i++)
		sim_corosync_freeze(w, &w->node[i]);
	AWAIT(!sim_master(w), STEP_US);
	sim_stage_wait(w, 1000);
	for (uint32_t i = 0; i < 2; i++) {
		EXPECT(w->node[i].d.engine.state.network_wait.active, "the wait has ended");
		sim_corosync_resume(w, &w->node[i]);
	}
	EXPECT(!fencing_begins_within(w, 60000), "a node fences without a network");
}

/* Fail the network. After `silent_ms`, a probe that has been running all along reaches a device. */
static void device_answers_before_the_separation(struct sim_world *w, uint32_t silent_ms)
{
	switched_cluster_start(w, 2, /* freezes */ true);
	sim_stage_networks(w, "ab");
	sim_stage_wait(w, silent_ms);
	w->node[0].group = 0;
	w->node[0].d.probes.prober.found.results |= QD_EXT_CAN_FENCE;
}

SCENARIO(switch_that_returns_just_before_the_separation_resets_no_node)
{
	device_answers_before_the_separation(w, 5000);
	EXPECT(!fencing_begins_within(w, MERGE_MS - 500), "corosync has no time to merge");
	EXPECT(fencing_begins_within(w, 500 + HANDOVER_MS), "the wait has not ended");
}

SCENARIO(pair_with_a_direct_cable_does_not_wait_for_a_ping_that_takes_a_moment)
{
	device_answers_before_the_separation(w, 2000);
	EXPECT(fencing_begins_within(w, MERGE_MS - 1000), "the nodes wait for the network");
}

SCENARIO(disk_that_hangs_during_the_wait_for_the_network_resets_no_node)
{
	for (uint32_t hang_ms = 3000; hang_ms <= 30000; hang_ms += 27000) {
		pair_waits(w, 1);
		w->node[0].hang_until = w->node[1].hang_until = w->now + 1000 * (uint64_t)hang_ms;
		EXPECT(!fencing_begins_within(w, 60000), "a node fences without a network");
		sim_stage_networks(w, "aa");
		EXPECT(sim_stage_until(w, 200, sim_stage_settled), "the pair is not complete");
	}
}

SCENARIO(pair_does_not_wait_if_one_node_has_carrier)
{
	switched_cluster_start(w, 2, /* freezes */ true);
	w->node[1].pacemaker.network = QD_EXT_GATEWAY_SILENT;
	expect_no_wait(w, "ab");
}

SCENARIO(pair_with_a_direct_cable_does_not_wait_if_a_gateway_answers)
{
	switched_cluster_start(w, 2, /* freezes */ true);
	w->node[1].pacemaker.network = QD_EXT_NO_CARRIER | QD_EXT_GATEWAY_ANSWERS;
	expect_no_wait(w, "ab");
}

SCENARIO(pair_with_a_direct_cable_does_not_wait_if_a_device_answers)
{
	switched_cluster_start(w, 2, /* freezes */ true);
	w->setup.devices_in_group_0 = false;
	expect_no_wait(w, "ab");
}

SCENARIO(pair_does_not_wait_if_the_loss_of_quorum_would_stop_services)
{
	switched_cluster_start(w, 2, /* freezes */ false);
	expect_no_wait(w, "ab");
}

static void larger_cluster_waits(struct sim_world *w, uint32_t nodes, bool freezes)
{
	switched_cluster_start(w, nodes, freezes);
	sim_stage_networks(w, &"edcba"[5 - nodes]);
	EXPECT(!fencing_begins_within(w, 40000), "a node fences without a network");
}

SCENARIO(switch_restart_resets_no_node_of_a_larger_cluster)
{
	for (uint32_t run = 0; run < 6; run++) {
		larger_cluster_waits(w, 3 + run % 3, /* freezes */ run / 3);
		sim_stage_networks(w, &"aaaaa"[5 - w->setup.nodes]);
		EXPECT(!fencing_begins_within(w, 20000), "a node fences after the merge");
		EXPECT(sim_stage_settled(w), "the cluster is not complete");
	}
}

/* The port of the master or of another node stays dead, and nothing answers a probe. */
SCENARIO(majority_that_forms_ends_the_wait_for_the_network)
{
	static const char *const groups[] = { "baa", "aba", "baaa", "abaa", "bcaaa", "abcaa" };

	for (uint32_t run = 0; run < 12; run++) {
		larger_cluster_waits(w, (uint32_t)strlen(groups[run % 6]), /* freezes */ run / 6);
		sim_stage_networks(w, groups[run % 6]);
		sim_stage_wait(w, MERGE_MS + 2 * HANDOVER_MS);
		for (uint32_t i = 0; i < w->setup.nodes; i++)
			EXPECT(w->node[i].on == (groups[run % 6][i] == 'a'),
			       "the wrong nodes were fenced");
	}
}

/* The operation of node 1 outlasts any wait. The model of Pacemaker fails if node 2 begins another. */
SCENARIO(late_probe_results_do_not_interrupt_a_turn)
{
	switched_cluster_start(w, 2, /* freezes */ true);
	w->node[0].pacemaker.operation_ms = 60000;
	w->node[0].pacemaker.network = w->node[1].pacemaker.network = 0;
	network_fails(w, "ab");
	for (uint32_t i = 0; i < 2; i++)
		w->node[i].pacemaker.network = QD_EXT_NO_CARRIER;
	sim_stage_wait(w, QD_PROBE_PERIOD_MS + 2000);
	EXPECT(!w->node[0].d.engine.state.network_wait.active, "node 1 interrupts its turn");
	w->node[1].group = 0;
	w->node[1].pacemaker.network = 0;
	sim_stage_wait(w, 45000);
	EXPECT(!w->node[1].co.reported_quorate, "node 2 has a turn beside a pending operation");
}

SCENARIO(wait_for_the_network_probes_once_per_period_and_is_no_turn)
{
	const struct qd_state *s = &w->node[0].d.engine.state;
	uint32_t probe_id, repeat_id;

	pair_waits(w, 1);
	probe_id = s->outage.probe_id;
	repeat_id = s->partition.repeat_id;
	sim_stage_wait(w, 10 * QD_PROBE_PERIOD_MS);
	EXPECT(s->outage.probe_id - probe_id <= 11 && s->partition.repeat_id - repeat_id <= 11,
	       "the probes are repeated too often");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_TURN_OVER, 0, 0, 0) == 0,
	       "a turn has run out during the wait");
}

/* ---- A node without any network ---- */

/* The last node runs the services and loses its cable. The others cannot fence for a minute. */
static void cable_is_pulled_while_the_devices_are_away(struct sim_world *w, uint32_t run)
{
	const uint32_t nodes = 2 + run % 3;

	switched_cluster_start(w, nodes, /* freezes */ run / 3);
	for (uint32_t i = 0; i < nodes; i++)
		w->node[i].pacemaker.device_works = false;
	for (uint32_t i = 0; i < nodes - 1; i++)
		w->node[i].pacemaker.network = QD_EXT_GATEWAY_SILENT;
	sim_by_id(w, nodes)->pacemaker.serves = true;
	network_fails(w, &"aaab"[4 - nodes]);
	sim_stage_wait(w, 60000);
	EXPECT(handovers(w) == 0, "the turn has passed to a node without a network");
}

SCENARIO(node_without_any_network_gets_no_turn)
{
	for (uint32_t run = 0; run < 6; run++) {
		cable_is_pulled_while_the_devices_are_away(w, run);
		w->node[0].pacemaker.device_works = true;
		AWAIT(!sim_by_id(w, w->setup.nodes)->on, STEP_US);
	}
}

SCENARIO(node_gets_its_turn_once_it_has_carrier_again)
{
	cable_is_pulled_while_the_devices_are_away(w, 3);
	w->node[1].pacemaker.network = QD_EXT_GATEWAY_SILENT;
	w->node[1].pacemaker.device_works = true;
	AWAIT(!w->node[0].on, STEP_US);
}

SCENARIO(node_without_carrier_gets_a_turn_if_it_reaches_a_device_or_the_master_has_none)
{
	for (uint32_t reaches = 0; reaches < 2; reaches++) {
		switched_cluster_start(w, 2, /* freezes */ false);
		w->setup.devices_in_group_0 = !reaches;
		w->node[0].pacemaker.device_works = false;
		w->node[0].pacemaker.network = reaches ? QD_EXT_GATEWAY_ANSWERS : QD_EXT_NO_CARRIER;
		network_fails(w, "ab");
		AWAIT(!w->node[0].on, STEP_US);
	}
}

SCENARIO(node_without_carrier_gets_a_turn_if_its_gateway_answers)
{
	cable_is_pulled_while_the_devices_are_away(w, 3);
	w->node[1].pacemaker.network = QD_EXT_NO_CARRIER | QD_EXT_GATEWAY_ANSWERS;
	AWAIT(handovers(w) == 1, STEP_US);
}

SCENARIO(partition_of_two_gets_a_turn_whatever_its_probes_have_found)
{
	switched_cluster_start(w, 4, /* freezes */ true);
	w->node[0].pacemaker.device_works = w->node[1].pacemaker.device_works = false;
	w->node[0].pacemaker.network = QD_EXT_GATEWAY_ANSWERS;
	network_fails(w, "aabb");
	AWAIT(!w->node[0].on, STEP_US);
}

/* ---- A turn that comes back ---- */

/* Both halves use up their turns while no device answers, and the turn returns to the services in the
 * second half. Only then does the first half reach the devices. */
static void devices_return_to_the_first_half(struct sim_world *w, uint32_t nodes)
{
	switched_cluster_start(w, nodes, /* freezes */ true);
	for (uint32_t i = 0; i < nodes; i++) {
		w->node[i].pacemaker.device_works = false;
		w->node[i].pacemaker.network = QD_EXT_GATEWAY_SILENT;
	}
	sim_by_id(w, nodes)->pacemaker.serves = true;
	sim_stage_networks(w, nodes == 2 ? "ab" : "aabb");
	sim_stage_wait(w, 120000);
	EXPECT(w->node[0].d.engine.state.partition.had_turn, "node 1 has had no turn");
	for (uint32_t i = 0; i < nodes / 2; i++) {
		w->node[i].group = 0;
		w->node[i].pacemaker.device_works = true;
	}
}

SCENARIO(used_turn_comes_back_when_the_fence_device_answers)
{
	for (uint32_t nodes = 2; nodes <= 4; nodes += 2) {
		devices_return_to_the_first_half(w, nodes);
		sim_stage_wait(w, MERGE_MS - 1000);
		EXPECT(sim_by_id(w, nodes)->on, "corosync had no time to merge the partitions");
		sim_stage_wait(w, 60000);
		EXPECT(!sim_by_id(w, nodes)->on, "the unreachable services were not taken over");
	}
}

/* Node 2 serves its clients. No device answers at first, and later only that which node 1 uses. */
static void devices_return_to_the_idle_node(struct sim_world *w, bool notifies)
{
	switched_cluster_start(w, 2, /* freezes */ true);
	w->setup.notifies = notifies;
	for (uint32_t i = 0; i < 2; i++) {
		w->node[i].pacemaker.device_works = false;
		w->node[i].pacemaker.network = QD_EXT_GATEWAY_ANSWERS;
	}
	w->node[1].pacemaker.serves = true;
	sim_stage_networks(w, "ab");
	sim_stage_wait(w, 120000);
	EXPECT(!handovers(w), "node 2 has given way to a side that cannot fence");
	w->node[0].group = 0;
	w->node[0].pacemaker.device_works = true;
	sim_stage_wait(w, 120000);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_TURN_RENEWED, 2, 1, 0) == 1,
	       "node 2 has not tried once more");
}

SCENARIO(plain_services_that_reach_their_gateway_are_left_alone)
{
	devices_return_to_the_idle_node(w, /* notifies */ false);
	EXPECT(w->node[1].on, "the services were reset");
}

SCENARIO(services_that_may_need_the_fencing_give_way_after_another_attempt)
{
	devices_return_to_the_idle_node(w, /* notifies */ true);
	EXPECT(!w->node[1].on, "node 1 has not fenced");
}

/* ---- A master that loses its role during a request ---- */

SCENARIO(loser_does_not_fence_a_winner_whose_request_is_pending)
{
	for (uint32_t run = 0; run < 4; run++) {
		/* A daemon that stops is awaited only for fence_delay, which is 5 seconds here. */
		cluster_start(w, 2, /* freezes */ run % 2, run / 2 ? 5000 : 12000);
		w->node[0].pacemaker.device_works = w->node[1].pacemaker.device_works = true;
		network_fails(w, "ab");
		sim_stage_wait(w, 1000);
		if (run / 2)
			sim_daemon_stop(w, &w->node[0]);
		else
			sim_stage_drop_score(&w->node[0]);
		sim_stage_wait(w, 40000);
		EXPECT(w->node[0].on && !w->node[1].on, "the wrong nodes were fenced");
	}
}

/* ---- A service that fences all nodes, such as vCenter, is away ---- */

/* Start a cluster and split it into halves, while no device answers for `away_ms`. */
static void split_without_devices(struct sim_world *w, struct sim_setup s, uint32_t host,
				  uint32_t away_ms)
{
	s.devices_in_group_0 = true;
	sim_real_stage(w, s);
	w->devices_return_at = w->now + 1000 * (uint64_t)away_ms;
	for (uint32_t i = 0; i < s.nodes; i++) {
		w->node[i].pacemaker.serves = w->node[i].id == host;
		for (uint32_t other = s.nodes / 2; i < s.nodes / 2 && other < s.nodes; other++)
			sim_totem_link(w, &w->node[i], &w->node[other], /* whole */ false);
	}
}

SCENARIO(side_that_serves_wins_when_the_devices_of_both_sides_return)
{
	for (uint32_t i = 0; i < 48; i++) {
		struct sim_setup s = sim_real_setup(i & 1 ? 4 : 2, /* has_cluster_conf */ i & 2);
		const struct sim_node *host = &w->node[i & 4 ? s.nodes - 1 : 0];
		const uint32_t away_ms = 40000 + 11000 * (i % 7);

		s.freezes = i < 32;
		s.notifies = i & 8;
		s.agent_retry_ms = i & 16 ? 3000 : 40000;
		split_without_devices(w, s, (uint32_t)(host - w->node) + 1, away_ms);
		for (uint32_t ms = 0; ms < away_ms + 90000; ms += 1000) {
			sim_stage_wait(w, 1000);
			EXPECT(host->on && host->pacemaker.serves, "the services have stopped");
		}
		EXPECT(sim_may_serve(w, host), "the other side has not been fenced");
	}
}

/* Node 1 has passed its probe, and loses the devices before its turn. The services are out of reach. */
SCENARIO(used_turn_comes_back_if_the_device_fell_silent_after_its_probe)
{
	switched_cluster_start(w, 2, /* freezes */ true);
	for (uint32_t i = 0; i < 2; i++) {
		w->node[i].pacemaker.device_works = false;
		w->node[i].pacemaker.network = QD_EXT_GATEWAY_SILENT;
	}
	w->node[1].pacemaker.serves = true;
	w->node[1].group = 1;
	sim_totem_change(w, /* clean */ false);
	AWAIT(fences(&w->node[0]), STEP_US);
	w->node[0].group = 2;
	sim_stage_wait(w, 120000);
	EXPECT(sim_master(w) == &w->node[1], "quorum has not returned to the services");
	w->node[0].group = 0;
	w->node[0].pacemaker.device_works = true;
	sim_stage_wait(w, 120000);
	EXPECT(!w->node[1].on, "the unreachable services were not taken over");
}
