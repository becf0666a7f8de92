/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios for single faults of a machine or its daemon. They use no randomness. */
#include "../sim.h"

SCENARIO(pause_past_eviction)
{
	struct sim_setup s = sim_traced_setup(3);

	s.fencing = false;
	s.boot_min_ms = s.boot_max_ms = 2000;
	sim_traced_begin(w, s);
	for (uint32_t i = 0; i < 3; i++)
		w->node[i].d.engine.state.params.allow_kill = false;
	sim_daemon_pause(w, &w->node[2]);
	sim_stage_pass(w, 14000);
	EXPECT(w->check.evicted[3].count == 1, "the paused node is not evicted");
	sim_daemon_resume(w, &w->node[2]);
	sim_stage_pass(w, 1000);
	EXPECT(sim_stage_until(w, 60, sim_stage_settled), "it does not come back");
}

/* The master's daemon is stopped for less than heartbeat_timeout and device_timeout. */
SCENARIO(pause_too_short_to_matter)
{
	sim_traced_begin(w, sim_traced_setup(3));
	sim_daemon_pause(w, &w->node[0]);
	sim_stage_pass(w, 5000);
	sim_daemon_resume(w, &w->node[0]);
	sim_stage_pass(w, 5000);
	EXPECT(sim_goal_settled(w), "a short pause has cost something");
	EXPECT(sim_master(w) == &w->node[0], "it has cost the mastership");
	EXPECT(sim_stage_kept_quorum(w, 7), "a node has lost quorum");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_BID, 0, 0, w->trace.origin) == 0,
	       "there is an election");
}

static void score_set(struct sim_world *w, struct sim_node *n, uint32_t score)
{
	sim_trace_add(w, n->id, "its heuristics now score %llu of %llu", score, n->score_max, 0);
	n->score = score;
}

/* The master's score drops twice. Only the second drop lasts long enough to count. */
SCENARIO(heuristics_flap)
{
	struct sim_setup s = sim_traced_default_times(3);

	s.heuristics = true;
	sim_traced_begin(w, s);
	for (uint32_t i = 0; i < 2; i++) {
		score_set(w, &w->node[0], 3);
		sim_stage_pass(w, 5000 + 15000 * i);
		score_set(w, &w->node[0], 10);
		sim_stage_pass(w, 12000);
	}
	EXPECT(sim_goal_settled(w), "the cluster does not come together");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_SCORE_INSUFFICIENT, 1, 0, w->trace.origin) == 1,
	       "node 1 does not step down exactly once");
	EXPECT(sim_master(w) == &w->node[1], "node 2 is not master");
	EXPECT(sim_stage_kept_quorum(w, 7), "a node has lost quorum");
}

/* An unfit node resets itself only after a master with a sufficient score has kept running. */
SCENARIO(score_too_low_reboots)
{
	struct sim_setup s = sim_traced_default_times(3);

	s.heuristics = s.reboot = true;
	sim_traced_begin(w, s);
	score_set(w, &w->node[1], 3);
	sim_stage_pass(w, 15000);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_SCORE_INSUFFICIENT, 2, 0, w->trace.origin) == 1,
	       "its score does not count");
	EXPECT(w->node[1].on, "it reboots at once");
	sim_stage_pass(w, 25000);
	EXPECT(!w->node[1].on, "it does not reboot");
	EXPECT(sim_stage_kept_quorum(w, 5), "a node has lost quorum");
}

/* The peers notice even the quickest restart, because the new daemon has another incarnation. */
SCENARIO(restart_within_one_interval)
{
	sim_traced_begin(w, sim_traced_setup(3));
	sim_daemon_kill(w, &w->node[2]);
	sim_stage_pass(w, 300);
	sim_daemon_start(w, &w->node[2]);
	sim_stage_pass(w, 1000);
	EXPECT(sim_stage_until(w, 30, sim_stage_settled), "it does not come back");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, 0, 0) == 0, "somebody is evicted");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_NODE_DOWN, 1, 3, w->trace.origin) == 1,
	       "the restart goes unnoticed");
	EXPECT(sim_stage_kept_quorum(w, 7), "a node has lost quorum");
}

/* The master repeats a failed fencing after one second, and then after two seconds. */
SCENARIO(fencing_fails_and_is_tried_again)
{
	struct sim_setup s = sim_traced_setup(3);

	s.fence_ok_per_mille = 0;
	s.boot_min_ms = s.boot_max_ms = 4000;
	sim_traced_begin(w, s);
	w->node[2].boot_ms = 0;
	sim_power_off(w, &w->node[2], "dies");
	sim_stage_pass(w, 25000);
	sim_trace_add(w, 0, "from now on fencing works", 0, 0, 0);
	w->setup.fence_ok_per_mille = 1000;
	sim_stage_pass(w, 40000);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_OK, 1, 3, 0) == 1, "it is not tried again");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_FAILED, 1, 3, w->trace.origin) == 2,
	       "the attempts do not back off");
	EXPECT(sim_stage_kept_quorum(w, 3), "a node has lost quorum");
}

/* The master's whole machine is paused. Its watchdog resets it, and node 2 takes over. The
 * eviction applies only to the old incarnation, so node 1 can rejoin. */
SCENARIO(frozen_node_and_its_watchdog)
{
	struct sim_setup s = sim_traced_default_times(3);

	s.watchdog = true;
	s.boot_min_ms = s.boot_max_ms = 2000;
	sim_traced_begin(w, s);
	sim_freeze(w, &w->node[0]);
	sim_stage_pass(w, 20000);
	EXPECT(sim_stage_until(w, 80, sim_stage_settled), "it does not come back");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_OK, 2, 1, w->trace.origin) == 1,
	       "node 1 is not fenced once");
	EXPECT(sim_master(w) == &w->node[1], "node 2 is not master");
	EXPECT(sim_stage_kept_quorum(w, 6), "a node has lost quorum");
}

SCENARIO(all_stop_one_by_one)
{
	sim_traced_begin(w, sim_traced_setup(3));
	for (uint32_t i = 0; i < 3; i++) {
		sim_daemon_stop(w, &w->node[i]);
		sim_stage_pass(w, 5000);
		sim_corosync_stop(w, &w->node[i], /* clean */ true);
		sim_stage_pass(w, 5000);
		EXPECT(w->node[i].exited && w->node[i].exit_status == 0, "a stop is not clean");
	}
}
