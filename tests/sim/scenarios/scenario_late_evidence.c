/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios in which a node decides correctly from what it can know, although the simulator knows
 * better. The evidence exists, but it is unreadable or still on its way. The checker must judge the
 * decision by what has reached the node, and report nothing. */
#include "../sim.h"

#define LATENCY_STEP_US 20u /* shorter than any I/O or message */

static bool has_evicted(const struct sim_world *w, uint32_t id)
{
	return sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, id, 0) > 0;
}

/* Start a pair in which fencing fails, and split its network. Node 1 is master. */
static void split_pair(struct sim_world *w)
{
	struct sim_setup s = sim_stage_default_times(2);

	s.fence_ok_per_mille = 0;
	sim_stage(w, s);
	sim_stage_networks(w, "ab");
}

/* Run until the node has just completed a read. Its next one is almost an interval away. */
static void await_end_of_read(struct sim_world *w, const struct sim_node *n)
{
	AWAIT(n->read_in_flight, LATENCY_STEP_US);
	AWAIT(!n->read_in_flight, LATENCY_STEP_US);
}

static void timings_reload(struct sim_world *w, struct sim_node *n, uint32_t interval_ms,
			   uint32_t tko)
{
	n->want.timings.interval_ms = interval_ms;
	n->want.timings.tko = tko;
	sim_derive_timeouts(&w->setup, &n->want);
	sim_reload(n);
}

/* ---- Unreadable slots ---- */

/* The master can read the slot of node 2 for a moment, but only between two of its reads. */
SCENARIO(checker_accepts_eviction_if_slot_was_readable_only_between_reads)
{
	struct sim_node *master = &w->node[0];

	split_pair(w);
	sim_stage_wait(w, 10000);
	sim_disk_blind(w, master, 2);
	sim_stage_wait(w, 6000);
	await_end_of_read(w, master);
	sim_disk_unblind(w, master);
	sim_stage_wait(w, 50);
	sim_disk_blind(w, master, 2);
	sim_stage_wait(w, 2000);
	EXPECT(has_evicted(w, 2), "node 2 is not evicted");
}

/* Node 2 advertises longer timings, but its slot becomes unreadable before the master reads it. */
SCENARIO(checker_accepts_eviction_by_the_last_timings_that_were_readable)
{
	split_pair(w);
	sim_stage_wait(w, 10000);
	await_end_of_read(w, &w->node[0]);
	timings_reload(w, &w->node[1], 1000, 32);
	sim_stage_wait(w, 150);
	EXPECT(w->storage.eviction_timeout_ms[2] == 32000, "the new timings are not advertised");
	sim_disk_set_unreadable(w, 2, w->now);
	sim_stage_wait(w, 10000);
	EXPECT(has_evicted(w, 2), "node 2 is not evicted");
}

/* The dead master boots while node 2 fences it. Node 2 cannot read the new heartbeats, and evicts
 * the old incarnation after the fencing. */
SCENARIO(checker_accepts_eviction_of_fenced_incarnation_whose_successor_is_unreadable)
{
	split_pair(w);
	w->setup.fence_ok_per_mille = 1000;
	w->setup.fence_min_ms = w->setup.fence_max_ms = 2600;
	w->setup.daemon_min_ms = w->setup.daemon_max_ms = 100;
	sim_stage_wait(w, 10000);
	sim_power_off(w, &w->node[0], "dies");
	AWAIT(w->node[1].fencing[1].in_progress, 1000);
	sim_stage_wait(w, 800);
	sim_disk_blind(w, &w->node[1], 1);
	sim_boot(w, &w->node[0]);
	sim_stage_wait(w, 5000);
	EXPECT(has_evicted(w, 1), "node 1 is not evicted");
}

/* The master cannot read the slot of node 2, and evicts it although it writes heartbeats. Node 2 is
 * still in the old membership, and completes a slow cycle whose read preceded the eviction. */
SCENARIO(checker_accepts_cast_whose_read_preceded_an_eviction_for_an_unreadable_slot)
{
	struct sim_setup s = sim_stage_default_times(2);
	struct sim_node *victim = &w->node[1];

	s.fence_ok_per_mille = 0;
	sim_stage(w, s);
	victim->stuck_until = w->now + 20000000;
	sim_stage_networks(w, "ab");
	sim_disk_blind(w, &w->node[0], 2);
	sim_stage_wait(w, 5800);
	AWAIT(victim->own_writes, LATENCY_STEP_US);
	victim->hang_until = w->now + 1500000;
	sim_stage_wait(w, 1490);
	EXPECT(has_evicted(w, 2), "node 2 is not evicted during its write");
	sim_stage_wait(w, 2000);
	EXPECT(!victim->on, "node 2 does not obey the eviction");
}

/* Node 1 is the sole survivor and loses the disk. Node 2 has watched its heartbeats end, joins it and
 * becomes master. When the network fails, node 2 evicts a node that cannot read the notice. */
SCENARIO(checker_accepts_cast_of_an_evicted_node_under_its_survivor_lease)
{
	struct sim_setup s = sim_stage_default_times(2);

	s.outage_mode = true;
	s.fence_ok_per_mille = 0;
	sim_stage(w, s);
	sim_corosync_stop(w, &w->node[1], /* clean */ true);
	sim_stage_wait(w, 5000);
	w->node[0].hang_until = SIM_NEVER;
	sim_corosync_start(w, &w->node[1]);
	sim_stage_wait(w, 15000);
	sim_stage_networks(w, "ab");
	sim_stage_wait(w, 15000);
	EXPECT(has_evicted(w, 1), "node 1 is not evicted");
	EXPECT(sim_all_quorate(w, 1), "node 1 does not use its lease");
}

/* ---- Liveness messages ---- */

static void pause_follower(struct sim_world *w)
{
	sim_stage(w, sim_stage_default_times(2));
	sim_daemon_pause(w, &w->node[1]);
	w->node[1].hang_until = SIM_NEVER;
}

/* A paused daemon resumes and sends a liveness message just as the master declares it dead. Corosync
 * may have delivered the message although the master's daemon has not processed it yet. */
SCENARIO(checker_accepts_eviction_that_crosses_a_liveness_message)
{
	uint64_t evicted_at;

	pause_follower(w);
	sim_stage_wait(w, 30000);
	evicted_at = sim_stage_log_time(w, QD_LOGMSG_EVICTION, 1, 0);
	EXPECT(evicted_at, "node 2 is not evicted");
	for (uint64_t early_us = 0; early_us < 4000; early_us += 50) {
		pause_follower(w);
		sim_run(w, evicted_at - early_us);
		sim_daemon_resume(w, &w->node[1]);
		sim_stage_wait(w, 100);
		EXPECT(true, "");
	}
}

/* Node 2 reports a failed disk while the master's corosync is stalled, and then its daemon dies. The
 * report arrives late. The corosync of node 2 still runs, so the node gets vote_lifetime. */
SCENARIO(node_is_not_evicted_soon_after_the_delayed_message_of_its_dead_daemon)
{
	struct sim_setup s = sim_stage_default_times(2);

	s.token_ms = 6000;
	s.consensus_ms = 7200;
	sim_stage(w, s);
	w->node[1].hang_until = SIM_NEVER;
	sim_corosync_freeze(w, &w->node[0]);
	sim_stage_wait(w, 2000);
	sim_daemon_kill(w, &w->node[1]);
	sim_stage_wait(w, 3000);
	sim_corosync_resume(w, &w->node[0]);
	sim_stage_wait(w, 6000);
	EXPECT(!has_evicted(w, 2), "node 2 is evicted early");
	sim_stage_wait(w, 30000);
	EXPECT(has_evicted(w, 2), "node 2 is never evicted");
}

/* A liveness ack takes effect at a tick, so the time that it needs depends on the current interval.
 * Here the interval has been tripled, and the acks begin less than one interval before the watchdog
 * expires. */
SCENARIO(checker_accepts_watchdog_reset_if_acks_begin_too_late_for_a_longer_interval)
{
	struct sim_setup s = sim_stage_default_times(2);
	struct sim_node *n = &w->node[1];

	s.watchdog = true;
	sim_stage(w, s);
	timings_reload(w, n, 600, 12);
	sim_stage_wait(w, 5000);
	sim_daemon_pause(w, n);
	n->hang_until = SIM_NEVER;
	sim_run(w, n->watchdog_at - 550000);
	sim_daemon_resume(w, n);
	sim_stage_wait(w, 1000);
	EXPECT(!n->on, "node 2 is not reset");
}

static bool has_message_from(const struct sim_node *n, uint32_t id)
{
	for (uint32_t i = 0; i < n->cs_thread.inbox_count; i++) {
		if (n->cs_thread.inbox_from[i] == id)
			return true;
	}
	return false;
}

/* Node 3 is removed while node 2 has no disk. Node 2 cannot advertise the smaller quorum, so it may
 * keep running only for as long as it receives liveness acks. The master's daemon dies before it
 * has answered the first message of the new membership. */
SCENARIO(checker_accepts_self_fence_if_no_message_of_the_new_membership_was_acked)
{
	struct sim_node *master = &w->node[0], *n = &w->node[1];

	sim_stage(w, sim_stage_default_times(3));
	n->hang_until = SIM_NEVER;
	sim_stage_wait(w, 20000);
	sim_daemon_stop(w, &w->node[2]);
	sim_stage_wait(w, 500);
	master->latency = 40000; /* prolongs the sync phase */
	sim_corosync_stop(w, &w->node[2], /* clean */ true);
	sim_votes_reload(w, master, 3, /* device */ 1);
	sim_votes_reload(w, n, 3, /* device */ 1);
	AWAIT(master->co.reported_view == 3 && has_message_from(master, 2), LATENCY_STEP_US);
	sim_daemon_kill(w, master);
	sim_stage_wait(w, 5000);
	EXPECT(true, "");
}

/* ---- Scores ---- */

static void drop_score_of_follower(struct sim_world *w)
{
	struct sim_setup s = sim_stage_default_times(2);

	s.heuristics = s.reboot = true;
	sim_stage(w, s);
	w->node[1].score = 0;
}

/* The master's score drops just before node 2 reboots for its own score. The master knows that
 * already, but has not written it to the disk yet. */
SCENARIO(checker_accepts_score_reboot_before_the_score_of_the_master_is_written)
{
	uint64_t reboots_at;

	drop_score_of_follower(w);
	AWAIT(!w->node[1].on, 1000);
	reboots_at = w->now;
	drop_score_of_follower(w);
	sim_run(w, reboots_at - 2000);
	w->node[0].score = 0;

	/* Any event makes the daemon read its score. A queued one would draw a random number, and
	 * could thereby move the reboot. */
	qd_engine_corosync_changed(&w->node[0].d.engine);
	sim_stage_wait(w, 100);
	EXPECT(!w->node[1].on, "node 2 does not reboot");
}

/* ---- Outage mode ---- */

/* Corosync restarts during an outage. The daemon connects only once per second, which is longer than
 * the checker otherwise tolerates a loss of quorum with these timings. */
SCENARIO(checker_accepts_loss_of_quorum_in_outage_mode_until_the_daemon_reconnects)
{
	struct sim_setup s = sim_stage_setup(2);
	struct sim_node *n = &w->node[0];

	s.outage_mode = true;
	sim_stage(w, s);
	sim_power_off(w, &w->node[1], "dies");
	sim_stage_wait(w, 30000);
	n->hang_until = SIM_NEVER;
	AWAIT(sim_in_outage_mode(n), 1000);
	AWAIT(sim_local_to_sim(n, n->tick_local) - w->now < 20000, 1000);
	sim_corosync_stop(w, n, /* clean */ false);
	sim_corosync_start(w, n);
	sim_stage_wait(w, 2000);
	EXPECT(true, "");
	AWAIT(sim_all_quorate(w, 1), 1000);
}

/* Node 4 is down, and the others lose the disk. Only the master regains it, after it may have been
 * evicted. An unreadable slot could hide that notice, so the master sends no liveness acks. */
SCENARIO(checker_accepts_watchdog_reset_if_an_unreadable_slot_prevents_liveness_acks)
{
	struct sim_setup s = sim_stage_early_verdict(4);

	s.watchdog = true;
	sim_stage(w, s);
	sim_corosync_stop(w, &w->node[3], /* clean */ true);
	for (uint32_t i = 0; i < 4; i++)
		w->node[i].hang_until = i == 0 ? w->now + 4000000 : SIM_NEVER;
	sim_disk_set_unreadable(w, 3, w->now);
	sim_stage_wait(w, 10000);
	EXPECT(!w->node[1].on, "node 2 has not been reset");
}
