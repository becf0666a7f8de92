/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios in which Pacemaker's scheduler fences, or a device is known to lie. The checker's
 * scheduler-fences applies throughout. See doc/protocol.txt, "Fencing through Pacemaker". */
#include "../sim.h"

#define STEP_US 10000u

/* With cluster.conf, the token timeout is 10 s. */
#define TAKEOVER_MS 45000u

/* The second round of a pair's race has begun by then. */
#define RACE_MS 60000u

/* The clusters: 2 to 4 nodes, after add-disk or with cluster.conf, under freeze or stop. */
#define CLUSTERS 12u

static struct sim_setup setup_of(uint32_t cluster, bool notifies)
{
	struct sim_setup s =
		sim_real_setup(2 + cluster % 3, /* has_cluster_conf */ cluster / 3 % 2);

	s.freezes = cluster < CLUSTERS / 2;
	s.notifies = notifies;
	s.death_proofs = true;
	s.refused = EXCEPTION(no_witness, true) | EXCEPTION(slow_notice, true) |
		    EXCEPTION(stop_policy, true);
	return s;
}

/* Start the cluster, and return its master or its last node, which runs the services. */
static struct sim_node *cluster_start(struct sim_world *w, struct sim_setup s, bool master_serves)
{
	struct sim_node *host;

	sim_real_stage(w, s);
	host = master_serves ? sim_master(w) : &w->node[s.nodes - 1];
	for (uint32_t i = 0; i < s.nodes; i++)
		w->node[i].pacemaker.serves = &w->node[i] == host;
	return host;
}

static struct sim_node *survivor_of(struct sim_world *w, const struct sim_node *lost)
{
	return &w->node[lost->index ? 0 : 1];
}

static void cable_is_pulled(struct sim_world *w, struct sim_node *n)
{
	w->setup.devices_in_group_0 = w->setup.gateway_in_group_0 = true;
	n->group = 1;
	sim_totem_change(w, /* clean */ false);
}

static void power_fails(struct sim_world *w, struct sim_node *n)
{
	sim_power_off(w, n, "loses power");
}

static void corosync_crashes(struct sim_world *w, struct sim_node *n)
{
	sim_corosync_stop(w, n, /* clean */ false);
}

static void expect_takeover(struct sim_world *w, const struct sim_node *lost)
{
	sim_stage_wait(w, TAKEOVER_MS);
	EXPECT(!lost->on, "the lost node still runs");
	EXPECT(sim_may_serve(w, survivor_of(w, lost)), "the services cannot start");
}

static void scheduler_fences_after(struct sim_world *w,
				   void (*fault)(struct sim_world *, struct sim_node *))
{
	for (uint32_t i = 0; i < 2 * CLUSTERS && !w->check.failed; i++) {
		struct sim_node *lost =
			cluster_start(w, setup_of(i / 2, /* notifies */ true), i % 2);

		fault(w, lost);
		expect_takeover(w, lost);
	}
}

SCENARIO(scheduler_fences_a_node_without_its_cable)
{
	scheduler_fences_after(w, cable_is_pulled);
}

SCENARIO(scheduler_fences_a_node_that_is_proven_off)
{
	scheduler_fences_after(w, power_fails);
}

SCENARIO(scheduler_fences_a_node_whose_corosync_has_crashed)
{
	scheduler_fences_after(w, corosync_crashes);
}

SCENARIO(scheduler_fences_a_node_that_hangs)
{
	scheduler_fences_after(w, sim_freeze);
}

/* The survivor of a pair gets no vote until its peer is off, so it must use the device itself. */
SCENARIO(scheduler_fences_a_node_that_is_lost_together_with_the_disk)
{
	for (uint32_t i = 0; i < 4 && !w->check.failed; i++) {
		struct sim_node *lost = cluster_start(w, setup_of(0, /* notifies */ true), i % 2);

		w->node[0].error_per_mille = w->node[1].error_per_mille = 1000;
		(i / 2 ? sim_freeze : power_fails)(w, lost);
		sim_stage_wait(w, RACE_MS);
		expect_takeover(w, lost);
	}
}

/* A loss of quorum would abort the transition that notifies the clones. */
static void expect_takeover_with_quorum(struct sim_world *w, const struct sim_node *lost)
{
	w->goal.quorate = 1u << survivor_of(w, lost)->index;
	w->goal.quorate_from = w->now;
	w->goal.quorate_name = "survivor-quorum";
	expect_takeover(w, lost);
}

SCENARIO(scheduler_keeps_quorum_while_a_slow_device_acts)
{
	for (uint32_t cluster = 0; cluster < CLUSTERS && !w->check.failed; cluster++) {
		struct sim_node *lost =
			cluster_start(w, setup_of(cluster, /* notifies */ true), false);

		for (uint32_t i = 0; i < w->setup.nodes; i++)
			w->node[i].pacemaker.operation_ms = QD_TURN_MS + 5000;
		cable_is_pulled(w, lost);
		expect_takeover_with_quorum(w, lost);
	}
}

/* The daemons are told that the services are plain, as if the CIB had been misread. */
SCENARIO(checker_reports_a_fencing_before_the_scheduler)
{
	struct sim_node *lost = cluster_start(w, setup_of(0, /* notifies */ true), false);

	w->setup.hides_notifications = true;
	cable_is_pulled(w, lost);
	sim_stage_wait(w, TAKEOVER_MS);
	sim_expect_violation(w, "scheduler-fences");
}

SCENARIO(scheduler_is_asked_to_fence_a_member)
{
	for (uint32_t nodes = 2; nodes <= 4; nodes++) {
		struct sim_node *n =
			cluster_start(w, setup_of(nodes - 2, /* notifies */ true), false);

		sim_daemon_kill(w, n);
		w->setup.restart = false;
		expect_takeover(w, n);
		EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_TERMINATE, 0, 0, 0) == 1,
		       "the scheduler was not asked, or not once");
	}
}

SCENARIO(dc_leaves_the_membership_before_it_is_fenced)
{
	for (uint32_t nodes = 2; nodes <= 4; nodes++) {
		struct sim_node *dc =
			cluster_start(w, setup_of(nodes - 2, /* notifies */ true), true);

		sim_daemon_kill(w, dc);
		w->setup.restart = false;
		AWAIT(!dc->co.up, STEP_US);
		EXPECT(dc->on, "the DC was fenced as a member");
		expect_takeover(w, dc);
		EXPECT(!sim_stage_log_count(w, QD_LOGMSG_FENCE_TERMINATE, 0, 0, 0),
		       "the DC was asked to fence itself");
	}
}

SCENARIO(node_that_pacemaker_has_forgotten_is_fenced_first_despite_notifications)
{
	for (uint32_t cluster = 0; cluster < CLUSTERS / 2; cluster++) {
		struct sim_node *lost =
			cluster_start(w, setup_of(cluster, /* notifies */ true), false);

		w->setup.pacemaker_forgets = true;
		for (uint32_t i = 0; i < w->setup.nodes; i++)
			w->node[i].pacemaker.started_at = w->now + 15000000;
		cable_is_pulled(w, lost);
		expect_takeover(w, lost);
		EXPECT(lost->forgotten, "Pacemaker has not forgotten the node");
	}
}

/* ---- Devices that lie ---- */

SCENARIO(victim_of_a_wrong_plug_is_gone_before_the_services_start)
{
	for (uint32_t i = 0; i < 2 * CLUSTERS && !w->check.failed; i++) {
		struct sim_node *lost =
			cluster_start(w, setup_of(i / 2, /* notifies */ i % 2), false);

		w->setup.wrong_plugs = qd_bit(lost->id);
		cable_is_pulled(w, lost);
		(w->setup.notifies ? expect_takeover_with_quorum : expect_takeover)(w, lost);
		EXPECT(lost->self_fenced, "the node has not reset itself");
	}
}

/* Start a cluster under freeze whose nodes all know that the last node's device lies. */
static struct sim_node *distrust_begin(struct sim_world *w, uint32_t i)
{
	struct sim_node *lost = cluster_start(w, setup_of(i / 2, /* notifies */ i % 2), false);

	w->setup.wrong_plugs = qd_bit(lost->id);
	for (uint32_t k = 0; k < w->setup.nodes; k++)
		qd_engine_distrust(&w->node[k].d.engine, lost->id, true);
	return lost;
}

SCENARIO(vote_waits_for_a_paused_node_whose_device_has_lied)
{
	for (uint32_t i = 0; i < CLUSTERS && !w->check.failed; i++) {
		struct sim_node *lost = distrust_begin(w, i);

		sim_freeze(w, lost);
		sim_stage_wait(w, 90000);
		EXPECT(!w->node[0].co.reported_quorate, "silence has ended the wait");
		sim_thaw(w, lost);
		expect_takeover(w, lost);
		EXPECT(lost->self_fenced, "the node has not reset itself");
	}
}

SCENARIO(confirmation_ends_the_wait_for_a_node_whose_device_has_lied)
{
	for (uint32_t i = 0; i < CLUSTERS && !w->check.failed; i++) {
		struct sim_node *lost = distrust_begin(w, i);

		power_fails(w, lost);
		sim_stage_wait(w, 90000);
		EXPECT(!w->node[0].co.reported_quorate, "silence has ended the wait");
		EXPECT(sim_confirm(w, sim_master(w), lost->id), "the confirmation is refused");
		expect_takeover(w, lost);
	}
}

SCENARIO(running_node_whose_device_has_lied_is_stopped_before_the_vote)
{
	for (uint32_t i = 0; i < CLUSTERS && !w->check.failed; i++) {
		struct sim_node *lost = distrust_begin(w, i);

		cable_is_pulled(w, lost);
		AWAIT(!lost->on, STEP_US);
		EXPECT(!w->node[0].co.reported_quorate, "the vote has not waited");
		expect_takeover(w, lost);
	}
}
