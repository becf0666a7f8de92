/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios in which the slot of an absent node keeps the vote guard from giving a grant. */
#include "../sim.h"

static void expect_quorum_throughout(struct sim_world *w, uint32_t index)
{
	w->goal.quorate = 1u << index;
	w->goal.quorate_from = w->now;
	w->goal.quorate_name = "survivor-quorum";
}

/* The follower dies in the middle of a write, and its slot may hide a voting mark from then on. */
static void follower_dies_with_unreadable_slot(struct sim_world *w)
{
	sim_power_off(w, &w->node[1], "dies");
	sim_disk_set_unreadable(w, 2, w->now);
}

SCENARIO(master_keeps_quorum_by_fencing_a_dead_node_whose_slot_is_unreadable)
{
	sim_stage(w, sim_stage_default_times(2));
	expect_quorum_throughout(w, 0);
	follower_dies_with_unreadable_slot(w);
	sim_stage_pass(w, 200000);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_OK, 1, 2, 0) == 1,
	       "node 2 was not fenced once");
}

/* Fencing fails until the master has lost quorum, and the master must keep trying without it. */
SCENARIO(master_without_quorum_fences_a_dead_node_whose_slot_is_unreadable)
{
	struct sim_setup s = sim_stage_default_times(2);

	s.fence_ok_per_mille = 0;
	sim_stage(w, s);
	follower_dies_with_unreadable_slot(w);
	sim_stage_pass(w, 100000);
	EXPECT(!w->node[0].co.reported_quorate, "the master ignores the unreadable slot");
	w->setup.fence_ok_per_mille = 1000;
	sim_stage_pass(w, 200000);
	EXPECT(w->node[0].co.reported_quorate, "the master has not regained quorum");
}

/* Node 3 has shut down, so it is never declared dead. Its slot is damaged afterward, which matters
 * only at the next membership change. */
SCENARIO(master_keeps_quorum_by_fencing_a_stopped_node_whose_slot_is_unreadable)
{
	sim_stage(w, sim_stage_default_times(3));
	sim_daemon_stop(w, &w->node[2]);
	sim_stage_pass(w, 10000);
	sim_power_off(w, &w->node[2], "is shut down");
	sim_stage_pass(w, 100000);
	sim_disk_set_unreadable(w, 3, w->now);
	sim_stage_pass(w, 100000);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_START, 0, 3, 0) == 0,
	       "node 3 is fenced although it is no obstacle");
	expect_quorum_throughout(w, 0);
	sim_power_off(w, &w->node[1], "dies");
	sim_stage_pass(w, 200000);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_OK, 1, 3, 0) == 1,
	       "node 3 was not fenced once");
}

/* The same, but the slot has been damaged for longer than any mark can last. */
SCENARIO(master_keeps_quorum_without_fencing_beside_a_slot_that_was_damaged_long_ago)
{
	struct sim_setup s = sim_stage_default_times(3);

	s.fencing = false;
	sim_stage(w, s);
	sim_daemon_stop(w, &w->node[2]);
	sim_stage_pass(w, 10000);
	sim_power_off(w, &w->node[2], "is shut down");
	sim_disk_set_unreadable(w, 3, w->now);
	sim_stage_wait(w, 70000);
	expect_quorum_throughout(w, 0);
	sim_power_off(w, &w->node[1], "dies");
	sim_stage_pass(w, 200000);
}

SCENARIO(master_regains_quorum_without_fencing_when_an_unreadable_slot_stays_unchanged)
{
	struct sim_setup s = sim_stage_default_times(2);

	s.fencing = false;
	sim_stage(w, s);
	follower_dies_with_unreadable_slot(w);
	sim_stage_wait(w, 30000);
	EXPECT(!w->node[0].co.reported_quorate, "the slot may hide a lease, which is ignored");
	sim_stage_wait(w, 40000);
	EXPECT(w->node[0].co.reported_quorate, "the master has not regained quorum");
}

/* Node 1 is cut off from the network and the disk while node 2 is added. When its disk returns, node
 * 2 is the only other node left, so no slot of a configured node shows that the cluster runs. */
static void node_returns_beside_unknown_survivor(struct sim_world *w, bool blind)
{
	struct sim_setup s = sim_stage_default_times(3);
	struct sim_node *old = &w->node[0];

	s.fencing = false;
	sim_stage(w, s);
	sim_daemon_stop(w, &w->node[1]);
	sim_stage_wait(w, 2000);
	sim_power_off(w, &w->node[1], "is shut down");
	sim_daemon_stop(w, old);
	sim_stage_wait(w, 10000);
	old->want.nodes &= ~qd_bit(2);
	sim_daemon_start(w, old);
	sim_stage_wait(w, 10000);

	qd_engine_maintenance(&w->node[2].d.engine, /* seconds */ 90); /* prevents the eviction */
	sim_stage_wait(w, 2000);
	sim_stage_networks(w, "abb");
	old->hang_until = w->now + 80000000;
	sim_stage_wait(w, 30000);
	sim_boot(w, &w->node[1]);
	sim_stage_wait(w, 30000);
	sim_daemon_stop(w, &w->node[2]);
	sim_stage_wait(w, 2000);
	sim_power_off(w, &w->node[2], "is shut down");
	if (blind)
		sim_disk_blind(w, old, 2);
	else
		expect_quorum_throughout(w, 1);
	sim_stage_wait(w, 90000);
	EXPECT(old->running && !qd_has(old->d.params.nodes, 2),
	       "node 1 does not run without node 2");
}

SCENARIO(node_that_missed_an_addition_does_not_vote_beside_the_new_node)
{
	node_returns_beside_unknown_survivor(w, /* blind */ false);
	EXPECT(!w->node[0].co.reported_quorate, "node 1 is quorate beside node 2");
}

SCENARIO(checker_excuses_node_that_cannot_read_the_slot_of_an_unknown_node)
{
	node_returns_beside_unknown_survivor(w, /* blind */ true);
	EXPECT(w->node[0].co.reported_quorate, "node 1 has not overlooked node 2");
}

/* The last mark of node 3 stays on the disk for good. */
SCENARIO(mark_of_a_dead_node_that_was_removed_does_not_delay_a_cold_start)
{
	sim_stage(w, sim_stage_default_times(3));
	sim_power_off(w, &w->node[2], "dies");
	sim_stage_wait(w, 30000);
	for (uint32_t i = 0; i < 2; i++) {
		sim_daemon_stop(w, &w->node[i]);
		sim_stage_wait(w, 3000);
	}
	for (uint32_t i = 0; i < 2; i++) {
		sim_power_off(w, &w->node[i], "is shut down");
		sim_boot(w, &w->node[i]);
		w->node[i].want.nodes &= ~qd_bit(3);
	}
	sim_stage_wait(w, 8000);
	EXPECT(!qd_has(w->node[0].d.params.nodes, 3), "node 3 is still configured");
	EXPECT(w->node[0].co.cast && w->node[1].co.cast, "the nodes wait for the mark of node 3");
}

/* Each member needs a grant of its own, so the followers must learn of the master's fencing. */
SCENARIO(follower_keeps_quorum_when_the_master_fences_a_node_whose_slot_is_unreadable)
{
	sim_stage(w, sim_stage_default_times(3));
	expect_quorum_throughout(w, 1);
	sim_power_off(w, &w->node[2], "dies");
	sim_disk_set_unreadable(w, 3, w->now);
	sim_stage_pass(w, 200000);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_OK, 0, 3, 0) == 1,
	       "node 3 was not fenced once");
}

/* The last of three nodes to run is node 3. It dies, and leaves a mark that excludes the others and
 * a survivor lease. Node 1 then boots and takes over. */
static void first_node_succeeds_dead_sole_survivor(struct sim_world *w, bool fencing)
{
	struct sim_setup s = sim_stage_default_times(3);

	s.fencing = fencing;
	sim_stage(w, s);
	sim_power_off(w, &w->node[0], "dies");
	sim_power_off(w, &w->node[1], "dies");
	sim_stage_wait(w, 40000);
	EXPECT(w->node[2].co.reported_quorate, "node 3 has not taken over");
	sim_power_off(w, &w->node[2], "dies");
	sim_boot(w, &w->node[0]);
	sim_stage_wait(w, 90000);
	EXPECT(w->node[0].co.reported_quorate, "node 1 has not taken over");
}

SCENARIO(joining_node_does_not_wait_for_the_mark_of_a_node_that_was_fenced_earlier)
{
	first_node_succeeds_dead_sole_survivor(w, /* fencing */ true);
	sim_boot(w, &w->node[1]);
	sim_stage_wait(w, 12000);
	EXPECT(w->node[1].co.reported_quorate, "node 2 waits for the mark of node 3");
}
