/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios that show unfixed faults of the product; see "Known faults" in exceptions.txt.
 *
 * Each one refuses the exception for its fault, and expects the violation. It therefore fails when the
 * fault is fixed. Then make it expect the right result, and remove the exception if it is a known fault's. */
#include "../sim.h"

#define STEP_US 10000u /* how often AWAIT() checks its condition */

/* Move these nodes to a network of their own, or back to the working switch if `group` is 0. */
static void plug(struct sim_world *w, qd_mask nodes, uint32_t group)
{
	for_each_node (id, nodes) {
		sim_trace_add(w, id, "is plugged into network %llu", group, 0, 0);
		sim_by_id(w, id)->group = group;
	}
	sim_totem_change(w, /* clean */ false);
}

static bool command_is_under_way(struct sim_world *w, uint32_t by, uint32_t victim)
{
	return sim_by_id(w, by)->command[sim_by_id(w, victim)->index].acts_at > w->now;
}

/* ---- no-mutual-fencing ---- */

/* The link between two rooms fails. Node 1 keeps the disk, but both fence devices are in the room of
 * node 2, so its Pacemaker keeps trying. Node 2 cannot read of that, and fences node 1 when its round has
 * come. The link returns before the device has acted, and the old request of node 1 gets through. */
SCENARIO(known_fault_returning_link_lets_an_old_request_cross)
{
	struct sim_setup s = sim_real_setup(2, /* has_cluster_conf */ false);

	s.devices_in_group_0 = s.disk_in_group_0 = true;
	s.second_room.nodes = qd_bit(2);
	s.second_room.devices = qd_bit(1) | qd_bit(2);
	s.agent_retry_ms = 40000;
	s.refused = EXCEPTION(returning_link, true);
	sim_real_stage(w, s);
	plug(w, qd_bit(2), SIM_ROOM_GROUP);
	AWAIT(command_is_under_way(w, 2, 1), STEP_US);
	w->node[1].isolated_until = w->now + 1000000; /* corosync needs a moment to merge */
	plug(w, qd_bit(2), 0);
	sim_stage_wait(w, 5000);
	sim_expect_violation(w, "no-mutual-fencing");
}

/* Node 1 loses its only cable, and with it the disk. Node 2 fences it at once, but the device needs longer
 * than fence_delay. Node 1 takes its survival for a sign that node 2 is gone, and fences that. This breaks
 * the assumption timely-fencing, but one pulled cable is all that happens. */
SCENARIO(known_fault_slow_device_lets_a_node_without_the_disk_fence_back)
{
	struct sim_setup s = sim_real_setup(2, /* has_cluster_conf */ false);

	s.disk_in_group_0 = true;
	s.refused = EXCEPTION(slow_device, true);
	sim_real_stage(w, s);
	w->node[1].pacemaker.operation_ms = w->node[1].d.params.fence_delay_ms + 5000;
	plug(w, qd_bit(1), 1);
	AWAIT(command_is_under_way(w, 2, 1), STEP_US);
	sim_stage_wait(w, w->node[1].pacemaker.operation_ms);
	sim_expect_violation(w, "no-mutual-fencing");
}

/* Node 1 has died and been fenced. Node 3 then loses the disk and its link to node 2, which fences it. Node 1
 * boots beside node 3, and the two are a majority in outage mode. Their Pacemaker fences node 2 at once,
 * because they cannot read that its request is under way. */
SCENARIO(known_fault_booted_node_completes_a_majority_that_fences_back)
{
	struct sim_setup s = sim_real_setup(3, /* has_cluster_conf */ false);

	s.disk_in_group_0 = true;
	s.refused = EXCEPTION(unseen_majority, true);
	sim_real_stage(w, s);
	sim_power_off(w, &w->node[0], "dies");
	sim_stage_wait(w, 30000);
	plug(w, qd_bit(1) | qd_bit(3), 1);
	AWAIT(command_is_under_way(w, 2, 3), STEP_US);
	sim_boot(w, &w->node[0]);
	sim_stage_wait(w, 5000);
	sim_expect_violation(w, "no-mutual-fencing");
}

/* Nodes 1 and 3 lose the disk and their link to node 2, and node 1 dies before they can fence. Node 2 gives
 * that majority its time, and then fences both. Node 1 boots just then, and the majority fences node 2. */
SCENARIO(known_fault_majority_that_forms_again_too_late_fences_back)
{
	struct sim_setup s = sim_real_setup(3, /* has_cluster_conf */ false);

	s.disk_in_group_0 = true;
	s.refused = EXCEPTION(unseen_majority, true);
	sim_real_stage(w, s);
	plug(w, qd_bit(1) | qd_bit(3), 1);
	sim_stage_wait(w, s.token_ms + s.consensus_ms - 1000);
	sim_power_off(w, &w->node[0], "dies");
	AWAIT(command_is_under_way(w, 2, 3), STEP_US);
	sim_boot(w, &w->node[0]);
	sim_stage_wait(w, 5000);
	sim_expect_violation(w, "no-mutual-fencing");
}

/* The daemon of node 2 is killed, and node 1 fences that node. The next daemon reads its eviction, and would
 * wait before it fences, but it restarts too, which loses that knowledge. Node 1 then dies, and node 2
 * fences it, although it is about to lose its own power. */
SCENARIO(known_fault_restarted_daemon_fences_its_dead_requester)
{
	struct sim_setup s = sim_traced_default_times(2);

	s.fence_min_ms = s.fence_max_ms = 15000;
	s.devices_act_last = true;
	s.refused = EXCEPTION(dead_requester, true);
	sim_stage(w, s);
	for (uint32_t i = 0; i < 2; i++)
		w->node[i].want.fence_delay_ms = w->node[i].d.params.fence_delay_ms = 20000;
	sim_daemon_kill(w, &w->node[1]);
	AWAIT(command_is_under_way(w, 1, 2), STEP_US);
	sim_daemon_start(w, &w->node[1]);
	AWAIT(w->node[1].d.engine.state.master == 1, STEP_US);
	sim_daemon_kill(w, &w->node[1]);
	sim_daemon_start(w, &w->node[1]);
	AWAIT(w->node[1].d.engine.state.master == 1, STEP_US);
	sim_power_off(w, &w->node[0], "dies");
	sim_stage_wait(w, 15000);
	sim_expect_violation(w, "no-mutual-fencing");
}

/* ---- fenced-once ---- */

/* Node 3 is cut off and becomes unfit, so the master does not evict it when its daemon stalls. The daemon
 * resumes and begins a new incarnation just before Pacemaker's device cuts the power. The master reads that
 * block only after the agent's success, so fence_qdisk fails, and Pacemaker fences the node again. */
SCENARIO(known_fault_node_that_rejoins_just_before_its_power_loss_is_fenced_twice)
{
	struct sim_setup s = sim_real_setup(3, /* has_cluster_conf */ true);
	const struct sim_command *command = &w->node[0].command[2];

	s.gateway_in_group_0 = true;

	/* The stall must outlast heartbeat_timeout, and the agent returns right after the power loss. */
	s.fence_min_ms = s.fence_max_ms = s.timings.tko * s.timings.interval_ms - 20;
	s.refused = EXCEPTION(late_rejoin, true);
	sim_real_stage(w, s);
	plug(w, qd_bit(3), 1);
	AWAIT(w->node[2].d.engine.state.role == QD_STATE_NONE, STEP_US);
	sim_stage_pass(w, 2000);
	sim_daemon_pause(w, &w->node[2]);
	AWAIT(command_is_under_way(w, 1, 3), STEP_US);
	sim_run(w, command->acts_at - 20000);
	sim_daemon_resume(w, &w->node[2]);
	sim_stage_wait(w, 5000);
	sim_expect_violation(w, "fenced-once");
}

/* ---- members-agree ---- */

/* Four nodes lose carrier and split into halves, so they wait for the network. The daemon of node 2 restarts,
 * does not know of that wait, and votes. The master of its half keeps waiting. */
SCENARIO(known_fault_restarted_member_votes_while_its_master_waits_for_the_network)
{
	struct sim_setup s = sim_traced_default_times(4);

	s.devices_in_group_0 = true;
	s.refused = EXCEPTION(forgotten_wait, true);
	sim_stage(w, s);
	sim_push(w, w->now, SIM_EV_CHECK_GOALS, 0, 0, 0);
	for (uint32_t i = 0; i < 4; i++)
		w->node[i].pacemaker = (struct sim_pacemaker){
			.runs = true,
			.operation_ms = 1000,
			.network = QD_EXT_NO_CARRIER | QD_EXT_GATEWAY_SILENT,
		};
	sim_stage_networks(w, "aabb");
	AWAIT(w->node[0].d.engine.state.vote.reason == QD_REASON_NETWORK_WAIT, STEP_US);
	sim_daemon_stop(w, &w->node[1]);
	AWAIT(!w->node[1].running, STEP_US);
	w->node[1].pacemaker.network = QD_EXT_GATEWAY_SILENT;
	sim_daemon_start(w, &w->node[1]);
	sim_run(w, w->now + 2 * sim_settling_time(w));
	sim_expect_violation(w, "members-agree");
}
