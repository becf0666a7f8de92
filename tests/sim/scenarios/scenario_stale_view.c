/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios in which one-way packet loss keeps a corosync from forming any membership. Its clients
 * therefore still see the old view as quorate. All use the default timings. */
#include "../sim.h"

/* Cut the node off for this many intervals, during which its corosync forms no membership. */
static void get_stuck(struct sim_world *w, struct sim_node *n, uint32_t intervals)
{
	n->isolated_until = n->stuck_until = w->now + sim_cycles(w, intervals);
	sim_totem_change(w, /* clean */ false);
	sim_fault_later(w, n, SIM_F_ONE_WAY, sim_cycles(w, intervals));
}

static bool node_1_has_dropped_node_2(struct sim_world *w)
{
	return w->node[0].co.reported_quorate && !qd_has(w->node[0].co.reported_view, 2);
}

/* Let node 2 get stuck, and run until master 1 is quorate without it. */
static void stage_stuck_follower(struct sim_world *w, uint32_t nodes, uint32_t intervals)
{
	sim_stage(w, sim_stage_default_times(nodes));
	get_stuck(w, &w->node[1], intervals);
	EXPECT(sim_stage_until(w, 60, node_1_has_dropped_node_2), "node 1 keeps its old view");
	EXPECT(w->node[1].co.reported_quorate, "the views do not overlap");
}

static uint32_t kills(const struct sim_world *w)
{
	return sim_stage_log_count(w, QD_LOGMSG_STALE_VIEW, 0, 0, 0);
}

/* From now on, these machines must be quorate at all times. */
static void must_stay_quorate(struct sim_world *w, sim_set machines)
{
	w->goal.quorate = machines;
	w->goal.quorate_from = w->now;
	w->goal.quorate_name = "survivor-quorum";
}

/* vote_lifetime is 79 intervals. */
static void stale_view_ends(struct sim_world *w, uint32_t nodes)
{
	stage_stuck_follower(w, nodes, 400);
	must_stay_quorate(w, 1u << 0);
	sim_stage_pass(w, 77000);
	EXPECT(w->node[1].co.up, "corosync is killed before vote_lifetime");
	sim_stage_pass(w, 12000);
	EXPECT(kills(w) == 1 && !w->node[1].co.reported_quorate, "the stale view remains");
	EXPECT(w->node[1].on && w->node[1].running, "the node or its daemon has ended");
}

SCENARIO(stale_view_ends_after_vote_lifetime_beside_a_majority)
{
	stale_view_ends(w, 3);
}

SCENARIO(stale_view_ends_after_vote_lifetime_beside_the_master_of_a_pair)
{
	stale_view_ends(w, 2);
}

/* Start a cluster, and run until no corosync counts as recently restarted. */
static void stage_steady(struct sim_world *w, uint32_t nodes, bool master_wins)
{
	struct sim_setup s = sim_stage_default_times(nodes);

	s.master_wins = master_wins;
	sim_stage(w, s);
	sim_stage_pass(w, 90000);
}

static void stuck_master_is_replaced(struct sim_world *w, uint32_t nodes, bool master_wins)
{
	const sim_set others = (1u << nodes) - 2;

	stage_steady(w, nodes, master_wins);
	must_stay_quorate(w, master_wins ? 1u << 1 : others);
	get_stuck(w, &w->node[0], 400);
	sim_stage_pass(w, 60000);
	EXPECT(sim_master(w) == &w->node[1], "node 2 is not master");
	EXPECT(!qd_has(w->node[1].co.reported_view, 1), "node 2 keeps its old view");
	sim_stage_pass(w, 80000);
	EXPECT(kills(w) == 1 && !w->node[0].co.reported_quorate, "the stale view remains");
}

SCENARIO(majority_replaces_a_stuck_master_without_losing_quorum)
{
	stuck_master_is_replaced(w, 3, /* master_wins */ false);
}

SCENARIO(peer_replaces_a_stuck_master_without_losing_quorum)
{
	stuck_master_is_replaced(w, 2, /* master_wins */ false);
}

SCENARIO(peer_replaces_a_stuck_master_without_losing_quorum_with_master_wins)
{
	stuck_master_is_replaced(w, 2, /* master_wins */ true);
}

/* The master forms a membership alone and steps down, while the other two nodes form none for 20
 * seconds. Real corosync does this with knet if one of three links is broken. */
SCENARIO(stuck_majority_keeps_quorum_beside_a_master_that_is_alone)
{
	stage_steady(w, 3, /* master_wins */ false);
	must_stay_quorate(w, 6);
	w->node[1].stuck_until = w->now + sim_cycles(w, 100);
	w->node[0].group = 1;
	sim_totem_change(w, /* clean */ false);
	sim_stage_pass(w, 140000);
	EXPECT(sim_master(w) == &w->node[1], "node 2 is not master");
	EXPECT(w->node[1].co.reported_view == 6, "node 2 keeps its old view");
}

/* Each of the two faults is shorter than vote_lifetime, but together they are longer. */
SCENARIO(stale_view_is_tolerated_if_the_node_rejoins_in_time)
{
	stage_stuck_follower(w, 3, 100);
	EXPECT(sim_stage_until(w, 100, sim_stage_settled), "node 2 does not rejoin");
	get_stuck(w, &w->node[1], 100);
	sim_stage_pass(w, 150000);
	EXPECT(kills(w) == 0, "corosync was killed");
	EXPECT(sim_stage_settled(w), "node 2 does not rejoin again");
}

/* Node 2 forms a membership of its own, but gets no vote, because the services run on the master.
 * Node 1 remains the only quorate node. */
SCENARIO(stale_view_is_tolerated_beside_a_minority_without_the_vote)
{
	struct qd_engine *master = &w->node[0].d.engine;

	stage_steady(w, 2, /* master_wins */ false);
	get_stuck(w, &w->node[0], 400);
	AWAIT(master->state.partition.nodes, 100000);
	qd_engine_probed(master, (struct qd_probe){ .id = master->state.partition.probe_id,
						    .results = QD_EXT_SERVING });
	sim_stage_pass(w, 290000);
	EXPECT(w->node[1].co.members == qd_bit(2), "node 2 has formed no membership");
	EXPECT(!w->node[1].co.reported_quorate, "node 2 is quorate");
	EXPECT(kills(w) == 0, "corosync was killed");
}

SCENARIO(stale_view_is_tolerated_while_fencing_is_suspended)
{
	stage_stuck_follower(w, 3, 400);
	w->node[1].d.engine.fencing.pacemaker = QD_PACEMAKER_SUSPENDS;
	sim_stage_pass(w, 200000);
	EXPECT(kills(w) == 0, "corosync was killed");
	w->node[1].d.engine.fencing.pacemaker = QD_PACEMAKER_FENCES;
	sim_stage_pass(w, 85000);
	EXPECT(kills(w) == 1, "the stale view outlasts the suspension");
}

/* The daemons of the other partition stall shortly before the wait ends. Their last blocks do not
 * prove that this partition still exists. */
SCENARIO(stale_view_is_tolerated_without_a_new_heartbeat)
{
	stage_stuck_follower(w, 3, 400);
	sim_stage_pass(w, 74000);
	sim_daemon_pause(w, &w->node[0]);
	sim_daemon_pause(w, &w->node[2]);
	sim_stage_pass(w, 10000);
	EXPECT(kills(w) == 0, "corosync was killed");
}

/* The daemon of node 2 is made to restart its wait again and again. */
SCENARIO(checker_reports_view_overlap_beyond_the_bound)
{
	stage_stuck_follower(w, 3, 400);
	for (uint32_t i = 0; i < 90 && !w->check.failed; i++) {
		w->node[1].d.engine.state.stale_view.since_ms = 0;
		sim_stage_pass(w, 1000);
	}
	sim_expect_violation(w, "bounded-view-overlap");
}

/* The daemon starts while corosync forms no membership, so its registration does not return. */
SCENARIO(checker_excuses_stale_view_of_a_daemon_that_cannot_register)
{
	struct sim_node *n = &w->node[1];

	stage_steady(w, 2, /* master_wins */ false);
	sim_daemon_stop(w, n);
	sim_stage_wait(w, 2000);
	get_stuck(w, n, 400);
	sim_daemon_start(w, n);
	sim_stage_wait(w, 50000);
	EXPECT(n->cs_thread.registering && n->co.reported_quorate, "the stale view has ended");
}
