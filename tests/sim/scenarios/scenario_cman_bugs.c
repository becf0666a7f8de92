/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios for known bugs of CMAN's qdiskd. Each recreates the conditions of one bug and verifies
 * that our engine does not have it. */
#include "../sim.h"

static bool all_cast(const struct sim_world *w, sim_set set)
{
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		if (set >> i & 1 && !w->node[i].co.cast)
			return false;
	}
	return true;
}

static bool no_node_evicted(const struct sim_world *w)
{
	return sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, 0, 0) == 0 &&
	       sim_stage_log_count(w, QD_LOGMSG_NODE_TIMED_OUT, 0, 0, 0) == 0;
}

/* Only the master receives the events; the other nodes run at their normal pace. */
SCENARIO(legacy_01_event_storm_evicts_no_node)
{
	sim_stage(w, sim_stage_setup(3));
	for (uint32_t i = 0; i < 1000; i++) {
		qd_engine_corosync_changed(&w->node[0].d.engine);
		qd_engine_reconfig(&w->node[0].d.engine, &w->node[0].want);
		sim_run(w, w->now + 1000);
		EXPECT(all_cast(w, 7), "an event costs a vote");
	}
	EXPECT(no_node_evicted(w), "somebody is evicted");
}

SCENARIO(legacy_02_corosync_crash_evicts_no_node)
{
	uint64_t cycles;

	sim_stage(w, sim_stage_setup(3));
	cycles = w->node[1].d.engine.cycles;
	sim_corosync_stop(w, &w->node[1], /* clean */ false);
	sim_stage_pass(w, 50000);
	EXPECT(no_node_evicted(w), "corosync's death evicts somebody");
	EXPECT(w->node[1].d.engine.cycles - cycles < 60, "the daemon spins");
}

SCENARIO(legacy_03_bad_slot_concerns_its_own_node_only)
{
	sim_stage_empty(w, sim_stage_setup(3));
	w->node[2].id = 7; /* slots 3 to 6 are unused */
	sim_params_init(w);
	memset(w->storage.image + 3 * QD_SLOT_BYTES, 0xA5, 2 * QD_SLOT_BYTES);
	for (uint32_t i = 0; i < 3; i++)
		sim_boot(w, &w->node[i]);
	EXPECT(sim_stage_until(w, 60, sim_stage_settled), "slots of nobody hinder the start");
	sim_disk_set_unreadable(w, 2, w->now);
	for (uint32_t i = 0; i < 30; i++) {
		sim_stage_pass(w, 1000);
		EXPECT(all_cast(w, 5), "a bad slot costs others their vote");
	}
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, 0, 0) == 0,
	       "a bad slot evicts a member of the ring");
	sim_disk_set_unreadable(w, 2, 0);
	EXPECT(sim_stage_until(w, 20, sim_stage_settled), "the node does not come back");
}

SCENARIO(legacy_04_node_self_fences_while_its_io_hangs)
{
	struct sim_setup s = sim_stage_setup(3);
	struct sim_node *n = &w->node[2];

	s.timings.tko = 4;
	s.io_timeout = true;
	s.fencing = false;
	sim_stage(w, s);
	n->hang_until = w->now + 20000000;
	sim_stage_pass(w, 3000 + 50);
	EXPECT(!n->co.cast, "the vote is still there after withdraw_timeout");
	sim_stage_pass(w, 1000);
	EXPECT(n->self_fenced && n->self_fence_reason == QD_SELF_FENCE_HEARTBEAT,
	       "no self-fence by heartbeat_timeout while the I/O hangs");
}

/* The same without io_timeout. When the I/O completes, the node reads first, finds its eviction,
 * and never votes again in that incarnation. */
SCENARIO(legacy_04_node_obeys_its_eviction_after_hung_io_completes)
{
	struct sim_setup s = sim_stage_setup(3);
	struct sim_node *n = &w->node[2];
	struct qd_block block;
	uint64_t incarnation;

	s.timings.tko = 4;
	s.fencing = false;
	sim_stage(w, s);
	incarnation = n->d.engine.state.self.incarnation;
	for (uint32_t i = 0; i < 3; i++)
		w->node[i].want.allow_kill = false;
	n->hang_until = w->now + 20000000;
	sim_stage_pass(w, 101000);
	EXPECT(w->check.evicted[3].count == 1, "the hung node was not evicted");
	EXPECT(w->check.evicted[3].incarnation[0] == incarnation, "another life was evicted");
	EXPECT(n->self_fenced && n->self_fence_reason == QD_SELF_FENCE_EVICTED,
	       "it does not obey its eviction");
	EXPECT(sim_disk_block(w, 3, &block) && block.incarnation == incarnation,
	       "it writes as a new incarnation despite its eviction");
}

SCENARIO(legacy_05_blocks_of_earlier_incarnations_cause_no_eviction)
{
	sim_stage_empty(w, sim_stage_setup(3));
	for (uint32_t id = 2; id <= 3; id++) {
		struct qd_block old = {
			.node_id = id,
			.writer_id = id,
			.state = QD_STATE_RUN,
			.incarnation = 100 + id,
			.has_ext = true,
			.ext = { .heartbeat_seq = 9, .interval_ms = 200, .tko = 8 }
		};

		qd_block_encode(&old, w->storage.image + (size_t)id * QD_SLOT_BYTES, SIM_SECTOR);
	}
	sim_boot(w, &w->node[0]);
	sim_stage_pass(w, 60000);
	/* Wait until no peer can still count this node from before its boot. */
	sim_run(w, w->now + 1000 * qd_vote_expiry_wait_ms(&w->node[0].d.params));
	EXPECT(sim_master(w) == &w->node[0], "old blocks hinder the election");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, 0, 0) == 0,
	       "a node that has not started is evicted");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_START, 0, 0, 0) == 0,
	       "a node that has not started is fenced");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_KILL, 0, 0, 0) == 0,
	       "a node that has not started is killed");
}

/* Return the number of cycles from node 1's first bid until it is master, or 0 on failure. */
static uint64_t election_takes(struct sim_world *w, uint32_t defect)
{
	struct sim_setup s = sim_stage_setup(3);

	s.defects = defect;
	s.defect_node = 2;
	sim_stage_empty(w, s);
	for (uint32_t i = 0; i < 3; i++)
		sim_boot(w, &w->node[i]);
	if (!sim_stage_until(w, 60, sim_stage_has_master))
		return 0;
	return (sim_stage_log_time(w, QD_LOGMSG_MASTER, 1, 0) -
		sim_stage_log_time(w, QD_LOGMSG_BID, 1, 0) + w->interval_us / 2) /
	       w->interval_us;
}

SCENARIO(legacy_09_election_completes_when_a_node_never_acks)
{
	EXPECT(election_takes(w, 0) == 3, "an answered bid does not take master_wait cycles");
	EXPECT(election_takes(w, SIM_DEFECT_NO_ACK) == 6,
	       "a mute node does not cost 2 * master_wait cycles");
}

SCENARIO(legacy_10_old_ack_does_not_count)
{
	EXPECT(election_takes(w, SIM_DEFECT_OLD_ACK) == 6, "an ack of another bid counts");
}

SCENARIO(legacy_11_read_error_in_first_cycle_does_not_reboot)
{
	struct sim_setup s = sim_stage_setup(2);

	s.io_timeout = true;
	sim_stage_empty(w, s);
	w->node[0].error_per_mille = 1000;
	sim_boot(w, &w->node[0]);
	sim_boot(w, &w->node[1]);
	sim_stage_pass(w, 25000); /* more than tko intervals after the daemon's start */
	w->node[0].error_per_mille = 0;
	EXPECT(!w->node[0].self_fenced && w->node[0].running, "errors at the start end the daemon");
	EXPECT(sim_stage_until(w, 60, sim_stage_settled), "the cluster does not start");
}

SCENARIO(legacy_18_quick_restart_is_a_new_incarnation)
{
	uint64_t before;

	sim_stage(w, sim_stage_setup(3));
	EXPECT(w->node[0].d.engine.state.self.incarnation !=
		       w->node[1].d.engine.state.self.incarnation,
	       "two nodes have one incarnation");
	/* All within one or two seconds of wall-clock time. */
	for (uint32_t i = 0; i < 4; i++) {
		before = w->node[2].d.engine.state.self.incarnation;
		sim_daemon_kill(w, &w->node[2]);
		sim_run(w, w->now + 1000);
		sim_daemon_start(w, &w->node[2]);
		sim_stage_pass(w, 500);
		EXPECT(w->node[2].running, "a new life does not begin");
		EXPECT(w->node[2].d.engine.state.self.incarnation != before,
		       "a new life has the old incarnation");
	}
	sim_stage_pass(w, 1500);
	EXPECT(!sim_stage_up(w, 3), "a restart within a millisecond goes unseen");
}

SCENARIO(legacy_21_slow_cycle_keeps_detection_time)
{
	uint64_t last;

	sim_stage(w, sim_stage_setup(3));
	for (uint32_t i = 0; i < 3; i++)
		w->node[i].latency = 90000; /* a read and a write: 180 of 200 ms */
	sim_stage_pass(w, 10000);
	sim_power_off(w, &w->node[2], "dies");
	sim_stage_pass(w, 12000);
	last = w->storage.completed[3]; /* any write in flight has landed or been lost by now */
	EXPECT(w->check.evicted[3].count == 1, "the dead node is not evicted");
	EXPECT(sim_stage_log_time(w, QD_LOGMSG_EVICTION, 1, 0) - last <= sim_cycles(w, 10) + 90000,
	       "a slow cycle delays the eviction");
}

SCENARIO(legacy_22_wall_clock_step_changes_nothing)
{
	sim_stage(w, sim_stage_setup(3));
	for (uint32_t i = 0; i < 300; i++) {
		w->node[i % 3].wall_s += i & 1 ? 86400 : -(int64_t)(i * 1000);
		sim_stage_pass(w, 200);
		EXPECT(all_cast(w, 7), "a step of the wall clock costs a vote");
	}
	EXPECT(no_node_evicted(w), "a step of the wall clock evicts somebody");
	for (uint32_t i = 0; i < 300; i++) { /* now the wall clock is stopped */
		w->node[2].wall_s = 1000000 - (int64_t)(w->now / 1000000);
		sim_stage_pass(w, 200);
		EXPECT(all_cast(w, 7), "a wall clock that stands still costs a vote");
	}
	EXPECT(no_node_evicted(w), "a wall clock that stands still evicts somebody");
}

SCENARIO(legacy_26_corosync_death_does_not_end_the_daemon)
{
	struct qd_block block;

	sim_stage(w, sim_stage_setup(3));
	sim_corosync_stop(w, &w->node[1], /* clean */ false);
	sim_stage_pass(w, 2000);
	EXPECT(w->node[1].running, "the daemon ends with corosync");
	EXPECT(sim_disk_block(w, 2, &block) && block.state == QD_STATE_NONE,
	       "its block does not say none");
	sim_stage_pass(w, 40000);
	sim_corosync_start(w, &w->node[1]);
	EXPECT(sim_stage_until(w, 60, sim_stage_settled), "it does not find back to corosync");
}

static bool node_2_stepped_down(struct sim_world *w)
{
	return w->node[1].d.engine.state.role == QD_STATE_NONE;
}

SCENARIO(legacy_27_vote_withdrawn_in_the_same_cycle)
{
	struct sim_setup s = sim_stage_setup(2);

	s.heuristics = true;
	for (s.seed = 1; s.seed <= 20; s.seed++) {
		sim_stage(w, s);
		w->node[1].score = 0;
		EXPECT(sim_stage_until(w, 30, node_2_stepped_down), "it does not give way");
		sim_stage_pass(w, 50);
		EXPECT(!w->node[1].co.cast, "the vote outlives the cycle");
		EXPECT(w->node[1].co.alive, "it only stopped polling");
	}
}

SCENARIO(legacy_28_stop_at_any_instant_is_clean)
{
	struct sim_setup s = sim_stage_setup(3);
	struct sim_node *n = &w->node[2];

	for (s.seed = 1; s.seed <= 80; s.seed++) {
		sim_stage(w, s);
		sim_power_off(w, n, "is switched off");
		sim_stage_pass(w, 60000);
		sim_boot(w, n);
		while (!n->running)
			sim_run(w, w->now + 100);
		sim_run(w, w->now + sim_random(w, 0, s.seed) * 40000);
		sim_daemon_stop(w, n);
		sim_stage_pass(w, 30000);
		EXPECT(n->exited && n->exit_status == 0, "a stop is not a clean stop");
		EXPECT(!n->co.registered, "the device is left registered");
		EXPECT(!n->self_fenced && n->on, "a stop ends in a reset");
	}
}

/* No peer accepts the node again until it has a new incarnation. */
SCENARIO(legacy_35_all_peers_reject_an_undead_node)
{
	struct sim_setup s = sim_stage_setup(3);
	uint64_t incarnation;

	s.fence_ok_per_mille = 0;
	sim_stage(w, s);
	incarnation = sim_stage_evict_unseen(w, 1, 3);
	sim_stage_pass(w, 2500);
	EXPECT(incarnation != 0, "no block of node 3");
	for (uint32_t i = 0; i < 30; i++) {
		sim_stage_pass(w, 500);
		EXPECT(!sim_stage_up(w, 3), "an undead node is taken back");
	}
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION_AGAIN, 1, 3, 0) > 1,
	       "it is not evicted again");
	w->setup.defects = 0;
	w->setup.fence_ok_per_mille = 1000;
	w->setup.boot_min_ms = w->setup.boot_max_ms = 2000;
	w->node[2].boot_ms = 1;
	EXPECT(sim_stage_until(w, 200, sim_stage_settled), "its new life is not taken back");
	EXPECT(w->node[2].d.engine.state.self.incarnation != incarnation,
	       "it still is the old life");
}
