/* SPDX-License-Identifier: BSD-3-Clause */
/* Regression scenarios for bugs that the simulator has found. */
#include "../sim.h"

static bool master_1_knows_3(struct sim_world *w)
{
	return sim_master(w) == &w->node[0] && qd_has(w->node[0].d.engine.state.up, 3);
}

/* A membership change starts a cycle between two ticks while the master's disk is slow. Ticks then
 * follow each other closely, but the count of missed heartbeats must still reflect elapsed time.
 * The checker verifies no-early-eviction. */
SCENARIO(closely_spaced_ticks_cause_no_early_eviction)
{
	struct sim_setup s = sim_stage_setup(3);

	s.timings.tko = 4;
	for (s.seed = 1; s.seed <= 300; s.seed++) {
		sim_stage(w, s);
		w->node[0].latency = (uint32_t)sim_random(w, 60000, 195000);
		sim_corosync_stop(w, &w->node[2], /* clean */ true);
		sim_stage_pass(w, sim_random(w, 300, 3500));
		sim_power_off(w, &w->node[1], "dies");
		w->node[0].latency = 500;
		sim_stage_pass(w, 12000);
		EXPECT(true, "");
	}
}

/* An abandoned write lands late and overwrites a newer block of the same incarnation. */
SCENARIO(late_completion_of_an_own_write_is_repaired)
{
	uint8_t *slot = w->storage.image + 3 * QD_SLOT_BYTES;
	uint8_t old[SIM_SECTOR];
	uint64_t incarnation, begin;

	sim_stage(w, sim_stage_setup(3));
	incarnation = w->node[2].d.engine.state.self.incarnation;
	memcpy(old, slot, sizeof(old));
	sim_stage_pass(w, 3000);
	begin = w->now;
	while (w->storage.completed[3] != w->now)
		sim_run(w, w->now + 1);
	memcpy(slot, old, sizeof(old));
	for (uint32_t i = 0; i < 20; i++) {
		sim_stage_pass(w, 1000);
		EXPECT(w->node[2].co.cast, "it costs the vote");
	}
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_OWN_STALE, 3, 0, begin) > 0, "it goes unseen");
	EXPECT(w->node[2].d.engine.state.self.incarnation == incarnation, "it costs the life");
}

/* A slow write of node 3 lands, and its slot becomes unreadable before any peer has read it. The
 * heartbeats that it missed before that write must not count toward its eviction. The checker
 * verifies no-early-eviction. */
SCENARIO(heartbeat_hidden_by_unreadable_slot_causes_no_early_eviction)
{
	struct sim_setup s = sim_stage_setup(3);
	struct sim_node *n = &w->node[2];

	for (s.seed = 1; s.seed <= 10; s.seed++) {
		uint64_t begin;

		sim_stage(w, s);
		sim_stage_networks(w, "aab");
		sim_stage_pass(w, 60000);
		n->hang_until = w->now + sim_cycles(w, 5);
		while (w->now < n->hang_until || w->storage.completed[3] != w->now)
			sim_run(w, w->now + 1);
		sim_disk_set_unreadable(w, 3, w->now);
		begin = w->now;
		sim_stage_pass(w, 7000);
		EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 1, 3, begin) == 0,
		       "it is evicted at once");
		sim_stage_pass(w, 3500);
		EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 1, 3, begin) == 1,
		       "it is never evicted");
	}
}

static bool evicts_3(struct sim_world *w)
{
	return sim_stage_log_count(w, QD_LOGMSG_EVICTION, 1, 3, 0) > 0;
}

/* A node times out, but its eviction notice is lost, and it resumes writing heartbeats in the same
 * incarnation, as CMAN's qdiskd does. The master must still treat it as evicted and must write the
 * notice again. */
SCENARIO(eviction_that_did_not_land_is_repeated)
{
	struct sim_setup s = sim_stage_setup(3);
	struct sim_node *n = &w->node[2];

	s.timings.interval_ms = 1000;
	s.token_ms = 15000;
	s.consensus_ms = 18000;
	s.fencing = false;
	sim_stage_empty(w, s);
	n->is_cman = true;
	for (uint32_t i = 0; i < 3; i++)
		sim_boot(w, &w->node[i]);
	EXPECT(sim_stage_until(w, 60, master_1_knows_3), "the cluster does not start");
	w->node[0].d.engine.state.params.allow_kill = false;
	n->hang_until = w->now + 10500000;
	while (!evicts_3(w) && w->now < n->hang_until)
		sim_run(w, w->now + 50); /* stop while the eviction is in flight */
	EXPECT(evicts_3(w), "it is not evicted");
	for (uint32_t i = 0; i < SIM_WRITES; i++) {
		if (w->storage.write[i].used && w->storage.write[i].slot == 3 &&
		    w->storage.write[i].node == 0)
			w->storage.write[i].error = w->storage.write[i].cancelled = true;
	}
	w->node[0].error_per_mille = 1000; /* the master cannot retry yet */
	while (w->now < n->hang_until || w->storage.completed[3] != w->now)
		sim_run(w, w->now + 1);
	sim_stage_pass(w, 2500);
	w->node[0].error_per_mille = 0;
	sim_stage_pass(w, 3000);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION_AGAIN, 1, 3, 0) > 0,
	       "it is not evicted again");
}

static bool undone_2(struct sim_world *w)
{
	return !w->node[1].co.syncing && w->node[1].co.members == 3 && !w->node[1].co.cast;
}

/* Node 2 withdraws its vote while the token is lost and casts it in the next membership, where the
 * withdrawal is delivered after the cast. The token is lost again before the daemon notices. Its
 * renewal therefore sends a message, which would be delivered in a partition that has lost. The checker
 * verifies no-split-brain. */
SCENARIO(renewal_of_an_undone_vote_does_not_count_in_the_next_membership)
{
	struct sim_setup s = sim_stage_setup(3);

	sim_stage(w, s);
	sim_stage_networks(w, "aab");
	w->node[1].d.engine.state.params.vote_disabled = true;
	sim_stage_pass(w, 1500);
	EXPECT(!w->node[1].co.cast, "no 0 is polled");
	w->node[1].d.engine.state.params.vote_disabled = false;
	sim_stage_pass(w, 10000);
	while (w->now < sim_cycles(w, 200) && !undone_2(w))
		sim_run(w, w->now + 1);
	EXPECT(undone_2(w), "the 0 is not heard behind the 1");
	sim_stage_networks(w, "abc");
	sim_stage_pass(w, 5000);
	EXPECT(w->node[1].co.members == 3, "there is another ring by now");
	EXPECT(w->node[1].co.cast, "the vote is not renewed");
	sim_stage_pass(w, 80000);
	EXPECT(w->node[1].co_gen > 1, "the loser's corosync is not killed");
	EXPECT(sim_all_quorate(w, 1), "the master's side is not quorate");
}

/* Run with fast reads and with writes that take 2.25 intervals. The node writes a heartbeat at
 * every third tick. That is enough for it to bid, but too rare for its peers to consider it up. */
static void slow_writes(struct sim_world *w, struct sim_node *n, uint64_t per_mille)
{
	uint64_t end = w->now + w->interval_us * per_mille / 1000;

	while (w->now < end && !w->check.failed) {
		n->latency = n->read_in_flight ? 450000 : 50000; /* applies to its next I/O */
		sim_run(w, w->now + w->interval_us / 200);
	}
}

/* Master 2 steps down, and both node 3 and node 1 bid. Node 1 is never considered up, but its bid
 * counts all the same. Node 3 must yield to it, or the two would block each other for as long as
 * the writes are slow. */
SCENARIO(bidder_yields_to_slow_bidder_that_is_never_up)
{
	struct sim_setup s = sim_stage_setup(3);
	struct sim_node *n = &w->node[0];

	s.heuristics = true;
	for (s.seed = 1; s.seed <= 10; s.seed++) {
		sim_stage_empty(w, s);
		for (uint32_t i = 0; i < 3; i++)
			sim_boot(w, &w->node[i]);
		slow_writes(w, n, 60000);
		EXPECT(sim_master(w) == &w->node[1] && n->d.engine.state.role == QD_STATE_RUN,
		       "the stage is not set");
		while (!n->read_in_flight)
			slow_writes(w, n, 10);
		/* So that its next read is the first after the score drops. */
		slow_writes(w, n, 2250);
		sim_stage_drop_score(&w->node[1]);
		slow_writes(w, n, 20000);
		EXPECT(!sim_stage_up(w, 1), "the slow bidder is up");
		EXPECT(sim_master(w), "two bidders block each other");
	}
}

static bool quorate_2(struct sim_world *w)
{
	return sim_all_quorate(w, 2);
}

/* Node 2 has lost a split. Then node 1 dies, node 3 can no longer form a membership, and the daemon
 * of node 3 is stopped. Its withdrawal is never delivered, so its corosync would report {1,3} as
 * quorate forever. The checker verifies no-split-brain. */
SCENARIO(clean_stop_leaves_no_quorate_view_when_no_membership_forms)
{
	struct sim_setup s = sim_stage_setup(3);

	s.fencing = false;
	sim_stage(w, s);
	sim_stage_networks(w, "aba");
	sim_stage_pass(w, 60000);
	w->node[2].isolated_until = w->node[2].stuck_until = w->now + sim_cycles(w, 400);
	sim_totem_change(w, /* clean */ false);
	sim_power_off(w, &w->node[0], "dies");
	sim_stage_pass(w, 300);
	sim_daemon_stop(w, &w->node[2]);
	EXPECT(sim_stage_until(w, 150, quorate_2), "node 2 never rules");
	EXPECT(w->node[2].exited && w->node[2].exit_status == 0, "the stop is no clean stop");
}

/* Node 1 is cut off, and its corosync stalls with a cast pending until device_timeout has passed.
 * When corosync resumes, it executes the cast while the token is lost. The token timeout is short,
 * so a new membership follows soon. */
static void stage_late_cast(struct sim_world *w)
{
	struct sim_setup s = sim_stage_setup(3);
	struct sim_node *n = &w->node[0];

	s.token_ms = 400;
	s.consensus_ms = 480;
	sim_stage(w, s);
	n->want.allow_kill = n->d.engine.state.params.allow_kill = false;
	sim_stage_networks(w, "abb");
	sim_corosync_freeze(w, n);
	sim_stage_pass(w, 8500); /* any longer, and the daemon would kill corosync */
	EXPECT(n->cs_thread.hung && n->cs_thread.current.cast, "no poll 1 hangs");
	EXPECT(sim_all_quorate(w, 6), "the others are not quorate");
	sim_corosync_resume(w, n);
	EXPECT(n->cs_thread.echo.late_in_flight && n->co.members == 7,
	       "it is not carried out while the token is lost");
}

/* That cast would make node 1 quorate beside the others, so it must never be delivered. */
SCENARIO(late_cast_kills_corosync_before_it_is_delivered)
{
	stage_late_cast(w);
	sim_stage_pass(w, 60000);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_STALE_VOTE, 1, 0, 0), "corosync is not ended");
	EXPECT(sim_all_quorate(w, 6), "the others are not quorate at the end");
}

/* The daemon is killed before it can kill corosync, and the next daemon starts during the sync
 * phase of the new membership. It must conclude from its slot that an old cast may still be
 * counted. The checker verifies no-split-brain. */
SCENARIO(daemon_started_in_sync_phase_detects_late_cast_of_its_predecessor)
{
	struct sim_node *n = &w->node[0];
	uint64_t end;

	stage_late_cast(w);
	end = w->now + sim_cycles(w, 7);
	sim_stage_pass(w, 400);
	sim_daemon_kill(w, n);
	while (!n->co.syncing && w->now < end)
		sim_run(w, w->now + 1);
	EXPECT(n->co.syncing && n->co.members == 1, "no ring, or it does not wait for an answer");
	sim_daemon_start(w, n);
	sim_stage_pass(w, 2000);
	EXPECT(!n->co.up, "corosync is not ended");
	sim_stage_pass(w, 60000);
	EXPECT(sim_all_quorate(w, 6), "the others are not quorate at the end");
}

/* The same, but two daemons start before the membership changes. The first one has cast nothing
 * itself, and must still not tell the second one that the votes are settled. */
SCENARIO(late_cast_is_remembered_across_two_restarts_of_the_daemon)
{
	struct sim_node *n = &w->node[0];

	stage_late_cast(w);
	sim_stage_pass(w, 400);
	for (unsigned i = 0; i < 2; i++) {
		sim_daemon_kill(w, n);
		sim_daemon_start(w, n);
		sim_stage_wait(w, 50);
		EXPECT(n->cs_thread.cs.connected && !n->co.syncing, "the daemon starts too late");
	}
	sim_stage_wait(w, 1000);
	EXPECT(!n->co.up, "corosync is not ended");
}

/* A node dies, and the other node's daemon is killed and restarted before the new membership. No
 * echo can return in that period, but the previous daemon has left no cast in flight. */
static void daemon_restarts_after_death_of_peer(struct sim_world *w, uint32_t index,
						uint64_t after_ms)
{
	struct sim_node *n = &w->node[index];

	sim_stage(w, sim_stage_default_times(2));
	sim_power_off(w, &w->node[1 - index], "dies");
	sim_stage_wait(w, after_ms);
	EXPECT(n->co.reported_view == 3, "the membership has changed before the restart");
	sim_daemon_kill(w, n);
	sim_stage_wait(w, 300);
	sim_daemon_start(w, n);
	sim_stage_wait(w, 60000);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_STALE_VOTE, n->id, 0, 0) == 0,
	       "the survivor's corosync is ended");
	EXPECT(n->co.reported_quorate && n->co.reported_view == qd_bit(n->id),
	       "the survivor has not taken over");
}

SCENARIO(survivor_whose_daemon_restarts_before_the_new_membership_takes_over)
{
	for (uint64_t after_ms = 100; after_ms <= 3100; after_ms += 500) {
		daemon_restarts_after_death_of_peer(w, /* index */ 0, after_ms);
		daemon_restarts_after_death_of_peer(w, /* index */ 1, after_ms);
	}
}

/* Node 1 died with its voting mark set, and reboots while node 3 is the sole survivor. They form a
 * membership just after the daemon of node 1 has connected, before its first echo has returned.
 * That corosync is as new as the daemon and cannot hold an old vote, so it must not be killed. */
SCENARIO(node_that_boots_into_a_membership_change_keeps_its_corosync)
{
	struct sim_setup s = sim_stage_setup(3);
	struct sim_node *n = &w->node[0];

	s.daemon_min_ms = 1000;
	s.daemon_max_ms = 1001;
	for (uint64_t joined_ms = 725; joined_ms < 750; joined_ms++) {
		uint64_t begin;

		sim_stage(w, s);
		sim_power_off(w, n, "dies");
		sim_stage_pass(w, 60000);
		sim_power_off(w, &w->node[1], "dies");
		sim_stage_pass(w, 60000);
		sim_stage_networks(w, "abb");
		begin = w->now;
		sim_boot(w, n);
		sim_run(w, begin + 1000 * joined_ms);
		sim_stage_networks(w, "aba");
		sim_stage_pass(w, 60000);
		EXPECT(sim_stage_log_count(w, QD_LOGMSG_STALE_VOTE, 1, 0, begin) == 0,
		       "its corosync is ended");
		EXPECT(sim_all_quorate(w, 5), "it does not come back");
	}
}

/* One of three nodes is off. Another one reboots into a separate network within the token timeout,
 * and the master's path hangs. The master's corosync still reports a view that contains the
 * rebooted node. The checker verifies no-split-brain. */
static void boots_beside_a_hanging_master(struct sim_world *w, struct sim_setup s,
					  uint64_t hangs_us)
{
	for (uint64_t hang_ms = 1000; hang_ms <= 3000; hang_ms += 250) {
		uint64_t begin;

		sim_stage(w, s);
		sim_power_off(w, &w->node[1], "is off");
		sim_stage_pass(w, 200000);
		sim_power_off(w, &w->node[2], "reboots");
		sim_stage_networks(w, "aab");
		begin = w->now;
		sim_push(w, begin + 700000, SIM_EV_BOOT, 2, 0, w->node[2].power_gen);
		sim_run(w, begin + 1000 * hang_ms);
		w->node[0].hang_until = w->now + hangs_us;
		sim_run(w, begin + 30000000);
		EXPECT(!w->check.failed, w->check.text);
		EXPECT(sim_all_quorate(w, 1) || sim_all_quorate(w, 4), "neither of them goes on");
	}
}

SCENARIO(rebooted_node_has_no_vote_alone_while_an_old_view_may_count_it)
{
	struct sim_setup s = sim_stage_default_times(3);

	boots_beside_a_hanging_master(w, s, 4500000);
	/* Make the old view outlast heartbeat_timeout, for which a node waits for a master
	 * anyway. */
	s.consensus_ms = 9000;
	boots_beside_a_hanging_master(w, s, 9000000);
}

/* Return true if the node will win its bid when the read in flight completes. */
static bool reads_to_win(const struct sim_world *w, const struct sim_node *n)
{
	return n->read_in_flight &&
	       n->d.engine.state.elect.bid_ticks + 1 == w->setup.timings.master_wait;
}

/* The network is split, and the master's daemon is restarted. The other node wins the election, but
 * the write that announces this hangs, so the starting daemon sees a bid without new heartbeats.
 * The checker verifies no-split-brain and single-voting-master. */
SCENARIO(bidder_whose_write_hangs_is_not_master_beside_a_node_that_starts)
{
	struct sim_setup s = sim_stage_default_times(2);
	struct sim_node *winner = &w->node[1];

	s.fence_ok_per_mille = 0;
	for (s.seed = 1; s.seed <= 20; s.seed++) {
		sim_stage(w, s);
		sim_stage_networks(w, "ab");
		sim_stage_pass(w, 100000);
		sim_daemon_stop(w, &w->node[0]);
		for (uint64_t end = w->now + sim_cycles(w, 20);
		     w->now < end && !w->check.failed && !reads_to_win(w, winner);)
			sim_run(w, w->now + 50);
		EXPECT(reads_to_win(w, winner), "it does not bid");
		winner->slow_per_mille = 1000;
		winner->slow_us = 6000000;
		sim_stage_pass(w, 100);
		winner->slow_per_mille = 0;
		EXPECT(sim_master(w) == winner && winner->own_writes,
		       "it has not won, or that is written");
		sim_daemon_start(w, &w->node[0]);
		sim_stage_pass(w, 100000);
		EXPECT(!w->check.failed, w->check.text);
		EXPECT(sim_all_quorate(w, 1) + sim_all_quorate(w, 2) == 1,
		       "not one side is quorate");
	}
}

static bool node_1_is_evicting(struct sim_world *w)
{
	return qd_peer_being_fenced(&w->node[0].d.engine.state.peer[1]);
}

/* The daemon of node 2 restarts so late that its first heartbeat crosses the notice for its predecessor.
 * It must still know that its node may be fenced at any moment. */
SCENARIO(daemon_that_starts_during_its_eviction_delays_its_own_fencing)
{
	struct sim_node *n = &w->node[1];

	sim_stage(w, sim_stage_setup(3));
	w->setup.fence_min_ms = w->setup.fence_max_ms = 4000;
	w->node[0].latency = 60000;
	sim_daemon_kill(w, n);
	EXPECT(sim_stage_until(w, 200, node_1_is_evicting), "node 2 is not evicted");
	sim_push(w, w->now, SIM_EV_DAEMON, n->index, 0, n->power_gen);
	sim_stage_pass(w, 3000);
	EXPECT(n->d.engine.state.self.has_heartbeat, "node 2 has not started");
	EXPECT(n->d.engine.state.own.eviction_read_ms, "node 2 has missed the notice");
}
