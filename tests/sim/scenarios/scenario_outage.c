/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios in which something else fails during a disk outage, with default settings and
 * watchdogs. See qdisk-protocol(7), "Outage mode". The checker verifies
 * no-split-brain. */
#include "../sim.h"

#define SECOND 5000u /* in thousandths of an interval of 200 ms */

static struct sim_setup setup_of(uint32_t nodes)
{
	struct sim_setup s = sim_stage_default_times(nodes);

	s.outage_mode = s.watchdog = s.master_wins = true;
	return s;
}

/* Start a cluster in which node 1 is master. */
static void cluster_runs(struct sim_world *w, uint32_t nodes)
{
	sim_stage(w, setup_of(nodes));
	sim_stage_pass(w, 20 * SECOND);
}

/* From now on, only these machines can access the disk. */
static void disk_is_with(struct sim_world *w, sim_set machines)
{
	for (uint32_t i = 0; i < w->setup.nodes; i++)
		w->node[i].error_per_mille = machines >> i & 1 ? 0 : 1000;
}

static void outage(struct sim_world *w, uint32_t nodes)
{
	cluster_runs(w, nodes);
	disk_is_with(w, 0);
	sim_stage_pass(w, 20 * SECOND);
}

/* Run for this long, while the checker verifies after every event that these machines are
 * quorate. */
static void stay_quorate(struct sim_world *w, sim_set machines, uint64_t seconds)
{
	w->goal = (struct sim_goal){ .quorate = machines,
				     .quorate_from = w->now,
				     .quorate_name = "quorum-during-outage" };
	sim_stage_pass(w, seconds * SECOND);
	EXPECT(sim_all_quorate(w, machines), "they do not go on");
	w->goal.quorate = 0;
}

/* The machines must stay quorate for a minute of the outage and for a minute after it. */
static void stay_quorate_past_outage(struct sim_world *w, sim_set machines)
{
	stay_quorate(w, machines, 60);
	disk_is_with(w, ~0u);
	stay_quorate(w, machines, 60);
}

static void shut_down(struct sim_world *w, struct sim_node *n)
{
	sim_daemon_stop(w, n);
	sim_stage_pass(w, 5 * SECOND);
	sim_corosync_stop(w, n, /* clean */ true);
}

static uint32_t fence_count(const struct sim_world *w)
{
	return sim_stage_log_count(w, QD_LOGMSG_FENCE_START, 0, 0, 0);
}

SCENARIO(survivors_stay_quorate_when_a_node_dies_during_an_outage)
{
	static const uint32_t nodes[] = { 2, 3, 3, 5 }, dies[] = { 1, 0, 2, 0 };

	for (uint32_t k = 0; k < 8; k++) {
		outage(w, nodes[k / 2]);
		w->setup.fence_ok_per_mille = k % 2 * 1000;
		sim_power_off(w, &w->node[dies[k / 2]], "dies");
		stay_quorate_past_outage(w, (1u << nodes[k / 2]) - 1 - (1u << dies[k / 2]));
	}
}

SCENARIO(master_of_a_pair_fences_first_in_a_split_during_an_outage)
{
	outage(w, 2);
	sim_stage_networks(w, "ab");
	stay_quorate_past_outage(w, 1);
	EXPECT(!w->node[1].on && fence_count(w) == 1, "the loser is not fenced, or not once");
	EXPECT(!sim_in_outage_mode(&w->node[0]), "the disk does not decide again");
}

SCENARIO(peer_fences_dead_master_of_a_pair_and_is_quorate_during_an_outage)
{
	outage(w, 2);
	sim_power_off(w, &w->node[0], "dies");
	sim_stage_pass(w, 26 * SECOND);
	stay_quorate_past_outage(w, 2);
}

SCENARIO(peers_stay_quorate_when_a_node_shuts_down_during_an_outage)
{
	for (uint32_t k = 0; k < 4; k++) {
		outage(w, 2 + k / 2);
		shut_down(w, &w->node[k % 2]);
		stay_quorate_past_outage(w, (1u << w->setup.nodes) - 1 - (1u << k % 2));
		EXPECT(w->node[k % 2].on && !fence_count(w),
		       "who was shut down is fenced, or reset");
	}
}

SCENARIO(outage_keeps_quorum_when_a_node_was_shut_down_before)
{
	for (uint32_t nodes = 2; nodes <= 3; nodes++) {
		cluster_runs(w, nodes);
		shut_down(w, &w->node[0]);
		sim_stage_pass(w, SECOND);
		disk_is_with(w, 0);
		stay_quorate_past_outage(w, (1u << nodes) - 2);
	}
}

/* This also holds if the node is reinstalled or restored from a backup, because no state is stored
 * locally. */
SCENARIO(loser_that_regains_the_disk_has_no_vote_even_after_a_reboot)
{
	for (uint32_t nodes = 2; nodes <= 3; nodes++) {
		outage(w, nodes);
		w->setup.fence_ok_per_mille = 0;
		sim_stage_networks(w, "aba");
		disk_is_with(w, 2);
		stay_quorate(w, 1, 60);
		sim_power_off(w, &w->node[1], "is switched off and on");
		sim_boot(w, &w->node[1]);
		stay_quorate_past_outage(w, 1);
	}
}

static void restart_daemon(struct sim_world *w, struct sim_node *n, bool flush_shutdown_record)
{
	sim_daemon_stop(w, n);
	sim_stage_pass(w, 5 * SECOND);
	if (flush_shutdown_record)
		sim_cache_flush(w, 0, n->id);
	sim_daemon_start(w, n);
	sim_stage_pass(w, 20 * SECOND);
}

/* Both daemons were restarted, as in an upgrade. If the lost cache brought back the shutdown record
 * of node 1, it would release node 2 from its promise while node 1 is quorate in outage mode. */
SCENARIO(lost_write_cache_does_not_bring_back_a_shutdown_record)
{
	cluster_runs(w, 2);
	restart_daemon(w, &w->node[0], /* flush_shutdown_record */ true);
	restart_daemon(w, &w->node[1], /* flush_shutdown_record */ false);
	disk_is_with(w, 0);
	sim_stage_pass(w, 20 * SECOND);
	EXPECT(w->storage.cache[0][1].dirty, "the cache holds no heartbeat that could be lost");
	sim_cache_lose(w, qd_bit(1) | qd_bit(2));
	sim_stage_networks(w, "ab");
	stay_quorate(w, 1, 30);
	EXPECT(!w->node[1].on, "node 2 was not fenced");
	disk_is_with(w, 2);
	sim_boot(w, &w->node[1]);
	sim_stage_pass(w, 60 * SECOND);
	EXPECT(true, "");
}

/* Node 2 reads the lease of node 1 and then cannot reach the disk for longer than the lease lasts.
 * If the renewals of that time were lost, node 2 would conclude that the lease has expired. */
SCENARIO(lost_write_cache_does_not_hide_the_renewal_of_a_lease)
{
	sim_stage(w, sim_stage_default_times(2));
	sim_power_off(w, &w->node[1], "dies");
	sim_stage_networks(w, "ab");
	sim_stage_pass(w, 30 * SECOND);
	w->setup.fence_ok_per_mille = 0;
	w->node[1].write_protected = true;
	sim_boot(w, &w->node[1]);
	sim_stage_pass(w, 10 * SECOND);
	disk_is_with(w, 1);
	sim_stage_pass(w, 90 * SECOND);
	EXPECT(w->node[0].leased_until > w->now, "node 1 holds no lease");
	disk_is_with(w, 2);
	w->node[1].write_protected = false;
	sim_cache_lose(w, qd_bit(1) | qd_bit(2));
	stay_quorate(w, 1, 30);
}

SCENARIO(lost_write_cache_with_only_heartbeats_keeps_quorum)
{
	cluster_runs(w, 3);
	EXPECT(w->storage.cache[0][1].dirty, "the cache holds no heartbeat that could be lost");
	sim_cache_lose(w, qd_bit(1) | qd_bit(2) | qd_bit(3));
	stay_quorate(w, 7, 30);
	EXPECT(fence_count(w) == 0, "a node was fenced");
}

/* The fenced node rejoins the membership while its daemon still waits for the disk. */
SCENARIO(node_fenced_during_an_outage_counts_as_fenced_only_until_it_rejoins)
{
	outage(w, 2);
	sim_power_off(w, &w->node[1], "dies");
	stay_quorate(w, 1, 20);
	EXPECT(qd_fence_check(&w->node[0].d.engine.state, 2, false) == QD_FENCE_STATUS_DONE,
	       "it is not fenced");
	w->node[1].hang_until = SIM_NEVER;
	sim_boot(w, &w->node[1]);
	stay_quorate(w, 1, 20);
	EXPECT(qd_fence_check(&w->node[0].d.engine.state, 2, false) == QD_FENCE_STATUS_ALLOWED,
	       "it counts as fenced, and runs");
	stay_quorate_past_outage(w, 1);
	EXPECT(fence_count(w) == 1, "it is fenced again, for the time without the disk");
}

/* Node 2 wrote its last heartbeats after the survivor had lost the disk. */
SCENARIO(heartbeats_hidden_by_an_outage_do_not_disprove_successful_fencing)
{
	cluster_runs(w, 2);
	disk_is_with(w, 2);
	sim_stage_pass(w, SECOND);
	disk_is_with(w, 0);
	sim_stage_pass(w, 20 * SECOND);
	sim_power_off(w, &w->node[1], "dies");
	stay_quorate_past_outage(w, 1);
	EXPECT(!sim_stage_log_count(w, QD_LOGMSG_FENCE_FALSE_SUCCESS, 0, 0, 0),
	       "the agent is said to have lied");
}

SCENARIO(node_that_boots_alone_fences_peers_that_may_be_in_outage_mode)
{
	cluster_runs(w, 3);
	shut_down(w, &w->node[1]);
	for (uint32_t i = 0; i < 3; i++)
		sim_power_off(w, &w->node[i], "loses its power");
	sim_boot(w, &w->node[2]);
	sim_stage_pass(w, 24 * SECOND);
	EXPECT(sim_all_quorate(w, 4) && fence_count(w) == 1,
	       "it does not begin, or fences one that had left");
}

/* Node 3 could not be fenced, but node 1 knows that it is not in outage mode. */
SCENARIO(starting_node_is_released_from_promises_by_a_released_peer)
{
	cluster_runs(w, 3);
	w->setup.fence_ok_per_mille = 0;
	sim_power_off(w, &w->node[2], "dies");
	sim_stage_pass(w, 20 * SECOND);
	sim_daemon_kill(w, &w->node[1]);
	sim_daemon_start(w, &w->node[1]);
	sim_stage_pass(w, 20 * SECOND);
	shut_down(w, &w->node[0]);
	stay_quorate(w, 2, 30);
}

/* Node 2 asks for a grant while it waits for node 1, whose slot still shows the mark from before the
 * outage. Node 1 later shuts down with its withdrawal in flight. That releases the promise of node
 * 2, which must then find the newer mark. */
SCENARIO(grant_from_an_outage_is_checked_again_when_the_promise_is_released)
{
	struct sim_setup s = sim_stage_default_times(3);
	struct sim_node *first = &w->node[0], *loser = &w->node[1];

	s.outage_mode = true;
	s.fencing = false;
	sim_stage(w, s);
	sim_stage_pass(w, 20 * SECOND);
	disk_is_with(w, 0);
	sim_stage_pass(w, 20 * SECOND);
	sim_stage_networks(w, "aba");
	sim_stage_pass(w, 10 * SECOND);

	w->setup.adversary = true;
	loser->adversary = (struct sim_adversary){ .until = SIM_NEVER, .voting = SIM_ALWAYS_CASTS };
	loser->ops.step = sim_adversary_step;
	disk_is_with(w, 2);
	sim_stage_pass(w, 3 * SECOND);
	disk_is_with(w, 7);
	sim_daemon_stop(w, &w->node[2]);
	sim_stage_pass(w, SECOND);
	EXPECT(sim_in_outage_mode(first) && sim_all_quorate(w, 1), "node 1 has left outage mode");

	sim_stage_networks(w, "abc");
	sim_daemon_stop(w, first);
	sim_stage_pass(w, 5 * SECOND);
	EXPECT(!sim_all_quorate(w, 2), "node 2 has ignored the mark of node 1");
	sim_stage_pass(w, 25 * SECOND);
	EXPECT(sim_all_quorate(w, 2), "node 2 has not taken over");
}

/* The daemon of node 2 restarts while the token is lost, and node 1 loses the disk. When the token
 * returns, node 1 learns that the previous daemon has left. The new one is running, has the disk and
 * has made no promise, so node 1 must not enter outage mode. */
SCENARIO(late_report_of_a_shutdown_does_not_end_the_next_incarnation)
{
	struct sim_setup s = sim_stage_default_times(2);
	struct sim_node *restarts = &w->node[1];

	s.outage_mode = true;
	s.fencing = false;
	s.fast_failover = true; /* node 1 then reports its failed disk within a second */
	sim_stage(w, s);
	sim_stage_pass(w, 20 * SECOND);
	sim_stage_networks(w, "ab");
	sim_daemon_stop(w, restarts);
	AWAIT(!restarts->running, 1000);
	sim_daemon_start(w, restarts);
	sim_stage_pass(w, 2 * SECOND);
	disk_is_with(w, 2);
	sim_stage_pass(w, SECOND);

	/* The pause lets node 1 act on the report before it hears from the new daemon. */
	sim_daemon_pause(w, restarts);
	sim_stage_networks(w, "aa");
	AWAIT(qd_has(w->node[0].d.engine.state.cs.left, 2), 1000);
	sim_daemon_resume(w, restarts);
	sim_stage_pass(w, 20 * SECOND);
	EXPECT(!sim_in_outage_mode(&w->node[0]), "node 1 is in outage mode without a promise");
}
