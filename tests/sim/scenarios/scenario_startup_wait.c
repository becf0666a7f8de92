/* SPDX-License-Identifier: BSD-3-Clause */
/* A starting partition waits for the absent nodes: doc/protocol.txt, "Startup wait". The checker
 * verifies no-early-start throughout. wait_for_last is off, because the wait does not depend on it. */
#include "../sim.h"

/* This is longer than every other wait of a starting node. */
#define DELAY_MS 100000u

static struct sim_setup setup_of(uint32_t nodes)
{
	struct sim_setup s = sim_stage_default_times(nodes);

	s.outage_mode = true;
	s.startup_fence_delay_ms = DELAY_MS;
	return s;
}

/* Stop the cluster software. The machine stays on. */
static void stop(struct sim_world *w, struct sim_node *n)
{
	sim_daemon_stop(w, n);
	AWAIT(!n->running, 10000);
	sim_corosync_stop(w, n, /* clean */ true);
	sim_stage_wait(w, 5000);
}

static void start(struct sim_world *w, struct sim_node *n)
{
	sim_corosync_start(w, n);
	sim_daemon_start(w, n);
}

/* Stop the cluster, with node 1 last, and start only that node again. */
static void node_1_starts_after_a_stop(struct sim_world *w, struct sim_setup s)
{
	sim_stage(w, s);
	for (uint32_t i = s.nodes; i-- > 0;)
		stop(w, &w->node[i]);
	start(w, &w->node[0]);
}

static void node_1_boots_after_a_power_failure(struct sim_world *w, struct sim_setup s)
{
	sim_stage(w, s);
	for (uint32_t i = 0; i < s.nodes; i++)
		sim_power_off(w, &w->node[i], "loses its power");
	sim_stage_wait(w, 10000);
	sim_boot(w, &w->node[0]);
}

static void node_1_waits(struct sim_world *w, uint64_t ms)
{
	const uint64_t fences = w->stats.fences;

	sim_stage_wait(w, ms);
	EXPECT(w->node[0].running && !w->node[0].was_quorate, "node 1 does not wait");
	EXPECT(w->stats.fences == fences, "a node is fenced during the wait");
}

/* The machines must become quorate within a minute, and fence `count` nodes to get there. */
static void start_with_fencings(struct sim_world *w, sim_set machines, uint64_t count)
{
	const uint64_t fences = w->stats.fences;

	AWAIT(sim_all_quorate(w, machines), 100000);
	sim_stage_wait(w, 30000);
	EXPECT(w->stats.fences == fences + count, "too many or too few nodes are fenced");
}

/* With three nodes, the second one completes a majority, which does not wait for the third. */
SCENARIO(stopped_node_is_awaited_until_it_arrives)
{
	for (uint32_t nodes = 2; nodes <= 3; nodes++) {
		node_1_starts_after_a_stop(w, setup_of(nodes));
		node_1_waits(w, 3 * DELAY_MS);
		start(w, &w->node[1]);
		start_with_fencings(w, 3, 0);
	}
}

SCENARIO(half_of_the_nodes_waits_for_the_stopped_half)
{
	node_1_starts_after_a_stop(w, setup_of(4));
	start(w, &w->node[1]);
	node_1_waits(w, 2 * DELAY_MS);
	EXPECT(sim_confirm(w, &w->node[0], 3) && sim_confirm(w, &w->node[0], 4),
	       "a confirmation is refused");
	start_with_fencings(w, 3, 0);
}

/* The record on the disk is no first-hand news, so each boot ends with another fencing. */
SCENARIO(fenced_node_is_awaited_only_for_the_delay)
{
	sim_stage(w, setup_of(2));
	sim_power_off(w, &w->node[1], "dies");
	start_with_fencings(w, 1, 1);
	for (unsigned boots = 0; boots < 2; boots++) {
		sim_power_off(w, &w->node[0], "loses its power");
		sim_boot(w, &w->node[0]);
		node_1_waits(w, DELAY_MS);
		start_with_fencings(w, 1, 1);
	}
}

SCENARIO(node_that_boots_slowly_after_a_power_failure_is_not_fenced)
{
	node_1_boots_after_a_power_failure(w, setup_of(2));
	node_1_waits(w, DELAY_MS - 5000);
	sim_boot(w, &w->node[1]);
	start_with_fencings(w, 3, 0);
}

SCENARIO(site_recovers_from_a_power_failure_after_the_delay)
{
	for (uint32_t nodes = 2; nodes <= 3; nodes++) {
		node_1_boots_after_a_power_failure(w, setup_of(nodes));
		node_1_waits(w, DELAY_MS);
		start_with_fencings(w, 1, nodes - 1);
	}
}

SCENARIO(delay_begins_anew_when_a_new_daemon_appears_on_the_disk)
{
	node_1_boots_after_a_power_failure(w, setup_of(2));
	sim_stage_networks(w, "ab");
	node_1_waits(w, DELAY_MS - 10000);
	sim_boot(w, &w->node[1]);
	node_1_waits(w, 5000);
	sim_power_off(w, &w->node[1], "dies");
	node_1_waits(w, DELAY_MS - 5000);
	start_with_fencings(w, 1, 1);
}

SCENARIO(only_the_administrator_ends_the_wait_if_startup_fencing_is_ruled_out)
{
	for (unsigned by_pacemaker = 0; by_pacemaker < 2; by_pacemaker++) {
		struct sim_setup s = setup_of(2);

		if (by_pacemaker)
			s.startup = QD_STARTUP_FORBIDS_FENCING;
		else
			s.startup_fence_delay_ms = QD_NEVER;
		node_1_boots_after_a_power_failure(w, s);
		node_1_waits(w, 3 * DELAY_MS);
		EXPECT(sim_confirm(w, &w->node[0], 2), "the confirmation is refused");
		start_with_fencings(w, 1, 0);
	}
}

SCENARIO(fencing_by_hand_ends_the_wait)
{
	for (uint32_t nodes = 2; nodes <= 3; nodes++) {
		node_1_starts_after_a_stop(w, setup_of(nodes));
		for (uint32_t id = 2; id <= nodes; id++) {
			node_1_waits(w, 2 * DELAY_MS);
			sim_pacemaker_fences(w, &w->node[0], id);
		}
		start_with_fencings(w, 1, 0);
	}
}

SCENARIO(fencing_by_hand_does_not_end_the_wait_for_newer_data)
{
	struct sim_setup s = setup_of(2);

	s.wait_for_last = true;
	sim_stage(w, s);
	stop(w, &w->node[0]);
	sim_stage_wait(w, 30000);
	stop(w, &w->node[1]);
	start(w, &w->node[0]);
	node_1_waits(w, 30000);
	sim_pacemaker_fences(w, &w->node[0], 2);
	node_1_waits(w, 2 * DELAY_MS);
	EXPECT(w->node[0].d.engine.state.peer[1].fenced, "node 1 has not heard of the fencing");
}

/* The slot then shows the incarnation that the daemon has known since before the restart. */
SCENARIO(confirmation_still_counts_when_the_slot_becomes_readable_again)
{
	struct sim_node *n = &w->node[0];
	struct sim_setup s = setup_of(2);

	s.outage_mode = false; /* the vote must wait for the slot */
	sim_stage(w, s);
	stop(w, &w->node[1]);
	sim_corosync_stop(w, n, /* clean */ false);
	sim_disk_blind(w, n, 2);
	sim_stage_wait(w, 2000);
	sim_corosync_start(w, n);
	node_1_waits(w, 10000);
	EXPECT(sim_confirm(w, n, 2), "the confirmation is refused");
	sim_stage_wait(w, 100);
	sim_disk_unblind(w, n);
	start_with_fencings(w, 1, 0);
}

SCENARIO(confirmation_still_counts_when_the_slot_turns_out_to_be_empty)
{
	struct sim_node *n = &w->node[0];
	struct sim_setup s = setup_of(2);

	s.outage_mode = false;
	node_1_boots_after_a_power_failure(w, s);
	sim_disk_format(w, 0, 0, /* wipe */ true);
	sim_disk_blind(w, n, 2);
	node_1_waits(w, 10000);
	EXPECT(sim_confirm(w, n, 2), "the confirmation is refused");
	sim_stage_wait(w, 100);
	sim_disk_unblind(w, n);
	start_with_fencings(w, 1, 0);
}

SCENARIO(delay_of_0_turns_both_waits_off)
{
	struct sim_setup s = setup_of(2);

	s.startup_fence_delay_ms = 0;
	node_1_starts_after_a_stop(w, s);
	start_with_fencings(w, 1, 1);
	node_1_boots_after_a_power_failure(w, s);
	start_with_fencings(w, 1, 1);
}

SCENARIO(node_without_fencing_waits_only_if_pacemaker_would_fence)
{
	struct sim_setup s = setup_of(2);

	s.fencing = s.outage_mode = false;
	node_1_starts_after_a_stop(w, s);
	node_1_waits(w, 2 * DELAY_MS);
	s.startup = QD_STARTUP_NOTHING_FENCES;
	node_1_starts_after_a_stop(w, s);
	start_with_fencings(w, 1, 0);
}

SCENARIO(confirmation_covers_only_the_named_node_and_resets_none)
{
	for (uint32_t nodes = 2; nodes <= 3; nodes++) {
		node_1_starts_after_a_stop(w, setup_of(nodes));
		for (uint32_t id = 2; id <= nodes; id++) {
			node_1_waits(w, DELAY_MS);
			EXPECT(sim_confirm(w, &w->node[0], id), "the confirmation is refused");
		}
		start_with_fencings(w, 1, 0);
	}
}

SCENARIO(restart_of_qdiskd_alone_does_not_begin_the_wait)
{
	sim_stage(w, setup_of(2));
	stop(w, &w->node[1]);
	sim_daemon_stop(w, &w->node[0]);
	AWAIT(!w->node[0].running && !w->node[0].co.reported_quorate, 10000);
	sim_daemon_start(w, &w->node[0]);
	start_with_fencings(w, 1, 0);
}

SCENARIO(restart_of_corosync_alone_begins_the_wait)
{
	sim_stage(w, setup_of(2));
	stop(w, &w->node[1]);
	sim_corosync_stop(w, &w->node[0], /* clean */ false);
	sim_stage_wait(w, 1000);
	sim_corosync_start(w, &w->node[0]);
	node_1_waits(w, 2 * DELAY_MS);
}

SCENARIO(node_without_the_disk_does_not_fence_a_peer_of_its_previous_corosync)
{
	struct sim_setup s = setup_of(2);

	s.startup_fence_delay_ms = 0;
	node_1_starts_after_a_stop(w, s);
	w->node[0].error_per_mille = 1000;
	node_1_waits(w, DELAY_MS);
}

/* Its peers are stopped for maintenance. The second crash comes during the wait. */
SCENARIO(last_node_that_crashes_waits_only_for_the_delay)
{
	for (uint32_t i = 0; i < 6; i++) {
		struct sim_setup s = setup_of(2 + i / 2);

		s.no_hold = true;
		sim_stage(w, s);
		for (uint32_t other = s.nodes; other-- > 1;)
			stop(w, &w->node[other]);
		for (uint32_t crashes = 0; crashes <= i % 2; crashes++) {
			sim_power_off(w, &w->node[0], "crashes");
			sim_boot(w, &w->node[0]);
			node_1_waits(w, DELAY_MS - 5000);
		}
		w->node[0].pacemaker = (struct sim_pacemaker){ .runs = true,
							       .device_works = true,
							       .operation_ms = 1000 };
		sim_stage_wait(w, 60000);
		EXPECT(sim_may_serve(w, &w->node[0]), "the services cannot start");
	}
}

/* Its data is older than that of the node that was stopped last. */
SCENARIO(node_that_crashed_before_its_peer_was_stopped_waits_without_limit)
{
	sim_stage(w, setup_of(2));
	sim_power_off(w, &w->node[0], "crashes");
	sim_stage_wait(w, 30000);
	stop(w, &w->node[1]);
	sim_boot(w, &w->node[0]);
	node_1_waits(w, 3 * DELAY_MS);
}

/* Node 2 may have served on after the crash, which it could not record without qdiskd. */
SCENARIO(node_that_crashes_beside_a_stopped_daemon_waits_without_limit)
{
	sim_stage(w, setup_of(2));
	sim_daemon_stop(w, &w->node[1]);
	AWAIT(!w->node[1].running, 10000);
	sim_stage_wait(w, 5000);
	sim_power_off(w, &w->node[0], "crashes");
	sim_stage_wait(w, 30000);
	sim_corosync_stop(w, &w->node[1], /* clean */ true);
	sim_boot(w, &w->node[0]);
	node_1_waits(w, 3 * DELAY_MS);
}
