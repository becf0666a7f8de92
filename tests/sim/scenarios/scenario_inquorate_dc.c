/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios in which Pacemaker's DC has no vote while other nodes are down; see
 * qdiskd/core/protocol/inquorate_dc.c. */
#include "../sim.h"

#define STEP_US 10000u /* how often AWAIT() checks its condition */

/* Stop all nodes but the first two. Node 1 is the DC, and node 2 runs the services. */
static struct sim_node *two_are_left(struct sim_world *w, struct sim_setup s)
{
	sim_real_stage(w, s);
	for (uint32_t i = 0; i < s.nodes; i++)
		w->node[i].pacemaker.serves = i == 1;
	for (uint32_t i = 2; i < s.nodes; i++) {
		sim_daemon_stop(w, &w->node[i]);
		AWAIT(!w->node[i].running, STEP_US);
		sim_corosync_stop(w, &w->node[i], /* clean */ true);
		sim_stage_wait(w, 5000);
	}
	EXPECT(sim_is_dc(w, &w->node[0]) && w->node[1].pacemaker.serves, "the stage is wrong");
	return &w->node[0];
}

static uint32_t kills(const struct sim_world *w)
{
	return sim_stage_log_count(w, QD_LOGMSG_DC_LACKS_QUORUM, 0, 0, 0);
}

SCENARIO(dc_without_the_disk_is_replaced_while_other_nodes_are_down)
{
	for (uint32_t i = 0; i < 6; i++) {
		struct sim_setup s = sim_real_setup(i % 3 == 2 ? 3 : 4, /* cluster.conf */ i % 3);
		struct sim_node *dc;

		s.notifies = i >= 3;
		dc = two_are_left(w, s);
		dc->hang_until = SIM_NEVER;
		sim_stage_wait(w, 30000);
		EXPECT(!w->node[1].pacemaker.serves, "the fault has not stopped the services");
		sim_stage_wait(w, 90000);
		EXPECT(kills(w) == 1 && !dc->on, "the DC was not removed once");
		EXPECT(w->node[1].pacemaker.serves, "the services are not back");
	}
}

SCENARIO(dc_whose_path_returns_in_time_is_not_reset)
{
	struct sim_node *dc = two_are_left(w, sim_real_setup(4, /* has_cluster_conf */ false));

	dc->hang_until = w->now + 25000000;
	sim_stage_wait(w, 90000);
	EXPECT(!kills(w) && sim_may_serve(w, dc), "the DC was removed");
}

SCENARIO(dc_whose_daemon_was_stopped_on_purpose_is_not_reset)
{
	struct sim_node *dc = two_are_left(w, sim_real_setup(4, /* has_cluster_conf */ false));

	sim_daemon_stop(w, dc);
	sim_stage_wait(w, 90000);
	EXPECT(!sim_pacemaker_has_quorum(dc), "the DC has kept its quorum");
	EXPECT(!kills(w) && dc->on, "the DC was removed");
}

SCENARIO(dc_without_the_disk_stays_while_the_services_are_only_frozen)
{
	struct sim_setup s = sim_real_setup(4, /* has_cluster_conf */ false);

	s.freezes = true;
	two_are_left(w, s)->hang_until = SIM_NEVER;
	sim_stage_wait(w, 120000);
	EXPECT(!sim_pacemaker_has_quorum(&w->node[1]), "the DC has kept its quorum");
	EXPECT(!kills(w) && w->node[1].pacemaker.serves, "the DC was removed");
}

SCENARIO(dc_that_cannot_be_fenced_stays_until_its_disk_returns)
{
	struct sim_setup s = sim_real_setup(4, /* has_cluster_conf */ false);
	struct sim_node *dc;

	s.devices_in_group_0 = true;
	dc = two_are_left(w, s);
	w->devices_return_at = SIM_NEVER;
	dc->hang_until = w->now + 90000000;
	sim_stage_wait(w, 100000);
	EXPECT(!kills(w) && sim_may_serve(w, dc), "the services are not back");
}

SCENARIO(dc_is_left_to_a_path_timeout_that_is_set)
{
	struct sim_node *dc = two_are_left(w, sim_real_setup(4, /* has_cluster_conf */ false));

	w->node[1].d.engine.state.params.storage_timeout_ms = 0;
	dc->hang_until = SIM_NEVER;
	sim_stage_wait(w, 90000);
	EXPECT(!sim_pacemaker_has_quorum(dc), "the DC has kept its quorum");
	EXPECT(!kills(w), "the DC was removed");
}

/* With cluster.conf, a majority of three has no vote without the disk. */
SCENARIO(dc_that_serves_is_not_reset_for_a_lost_node_that_ran_nothing)
{
	struct sim_setup s = sim_real_setup(3, /* has_cluster_conf */ true);

	s.freezes = s.notifies = true;
	sim_real_stage(w, s);
	for (uint32_t i = 0; i < s.nodes; i++)
		w->node[i].pacemaker.serves = i == 0;
	w->node[0].hang_until = SIM_NEVER;
	sim_stage_wait(w, 20000);
	sim_power_off(w, &w->node[2], "loses power");
	sim_stage_wait(w, 100000);
	EXPECT(!sim_pacemaker_has_quorum(&w->node[1]), "the DC has kept its quorum");
	EXPECT(!kills(w) && w->node[0].pacemaker.serves, "the services have stopped");
}

/* Node 2 loses the disk and restarts its daemon, which therefore does not vote. Node 1, which serves, is then
 * cut off. Node 3 becomes master and quorate, but node 2 is the DC. */
SCENARIO(dc_without_the_disk_does_not_block_a_takeover)
{
	for (uint32_t kind = 0; kind < 3; kind++) {
		struct sim_setup s = sim_real_setup(3, /* has_cluster_conf */ false);

		s.freezes = kind > 0;
		s.notifies = kind > 1;
		sim_real_stage(w, s);
		for (uint32_t i = 0; i < s.nodes; i++)
			w->node[i].pacemaker.serves = i == 0;
		w->node[1].hang_until = SIM_NEVER;
		sim_daemon_kill(w, &w->node[1]);
		sim_daemon_start(w, &w->node[1]);
		sim_stage_networks(w, "baa");
		sim_stage_wait(w, 150000);
		EXPECT(sim_may_serve(w, &w->node[2]), "the services cannot start");
	}
}
