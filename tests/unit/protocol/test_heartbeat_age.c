/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests what a node does when its own heartbeats stop (qdiskd/core/protocol/step.c and
 * qdiskd/core/protocol/own_slot.c): withdraw_timeout, heartbeat_timeout, resuming after a stall,
 * and the next incarnation. See doc/protocol.txt, "Timeouts" and "Local slot". */
#include "protocol_scene.h"

/* ---- withdraw_timeout ---- */

CASE(vote_is_not_withdrawn_before_withdraw_timeout, follower, alarm_at(WITHDRAW_TIMEOUT - 1),
     is(m.votes[0], 0))
CASE(vote_is_withdrawn_at_withdraw_timeout, follower, alarm_at(WITHDRAW_TIMEOUT), is(m.cast, 0),
     is(m.logged[QD_LOGMSG_HEARTBEAT_OVERDUE], 1))
CASE(wake_up_is_scheduled_for_withdraw_timeout_then_heartbeat_timeout, follower,
     is(m.s.wake_ms, m.tick_ms + WITHDRAW_TIMEOUT), alarm_at(WITHDRAW_TIMEOUT),
     is(m.s.wake_ms, m.tick_ms + HEARTBEAT_TIMEOUT))

CASE(lapse_without_any_step_is_blamed_on_a_pause, follower, alarm_at(HEARTBEAT_TIMEOUT),
     is(m.logmsg[QD_LOGMSG_HEARTBEAT_OVERDUE].b, QD_LAPSE_PAUSE),
     is(m.logmsg[QD_LOGMSG_NEW_INCARNATION].b, QD_LAPSE_PAUSE))

TEST(lapse_of_a_running_daemon_is_blamed_on_the_disk, follower)
{
	for (uint64_t ms = 100; ms < WITHDRAW_TIMEOUT + 100; ms += 100)
		alarm_at(ms);
	is(m.logged[QD_LOGMSG_HEARTBEAT_OVERDUE], 1);
	is(m.logmsg[QD_LOGMSG_HEARTBEAT_OVERDUE].b, QD_LAPSE_DISK);
}

/* The heartbeat age counts from the start of the write, not from its completion. */
CASE(heartbeat_age_counts_from_start_of_write, follower, tick_and_read(), write_done(150),
     is(qd_heartbeat_age_ms(&m.s, m.tick_ms + 160), 160))

TEST(failed_write_does_not_reset_heartbeat_age, follower)
{
	uint64_t before = m.tick_ms;

	tick_and_read();
	write_fails(10);
	assert_int_equal(qd_heartbeat_age_ms(&m.s, m.tick_ms), m.tick_ms - before);
}

/* A node whose corosync hangs is still alive and writes heartbeats. */
CASE(petting_continues_while_corosync_is_stalled, follower, m.s.params.watchdog = true,
     m.in.cs.stalled = true, cycles(3), is(m.pets, 2 * 3))
CASE(petting_continues_after_corosync_has_exited, follower, m.s.params.watchdog = true,
     m.in.cs = (struct qd_corosync){ .process_exited = true }, cycles(3), is(m.pets, 2 * 3))

/* ---- Resuming after a stall ---- */

/* Any input may be the first one after a stall. */
CASE(vote_is_withdrawn_if_membership_change_follows_stall, follower,
     event(QD_INPUT_COROSYNC, WITHDRAW_TIMEOUT + 50), is(m.cast, 0))
CASE(vote_is_withdrawn_if_write_completion_follows_stall, follower, tick_and_read(),
     write_done(WITHDRAW_TIMEOUT + 1), is(m.cast, 0))

/* The read that completes when the daemon resumes may predate the stall. */
TEST(vote_is_not_cast_by_cycle_whose_read_spans_stall, follower)
{
	tick();
	read_late(WITHDRAW_TIMEOUT - INTERVAL);
	write_done(WITHDRAW_TIMEOUT - INTERVAL + 10);
	assert_int_equal(m.votes[1], 0);
	assert_int_equal(m.cast, 0);
	assert_true(m.s.self.heartbeat_lapsed); /* the cycle does not count as a recovery */
}

TEST(vote_is_cast_again_after_clean_cycles_follow_stall, follower)
{
	alarm_at(WITHDRAW_TIMEOUT);
	m.tick_ms += WITHDRAW_TIMEOUT - INTERVAL + 20;
	cycle(); /* finds no eviction, and writes the voting mark */
	cycle();
	assert_int_equal(m.cast, 1);
}

CASE(master_keeps_role_after_stall_shorter_than_heartbeat_timeout, master,
     alarm_at(WITHDRAW_TIMEOUT + 10), is(m.s.role, QD_STATE_MASTER), is(m.cast, 0))

/* ---- heartbeat_timeout ---- */

CASE(new_incarnation_begins_at_heartbeat_timeout, follower, m.in.cs.quorate = false,
     m.stays_quorate = true, alarm_at(HEARTBEAT_TIMEOUT),
     is(m.s.self.incarnation, NEXT_INCARNATION), is(m.s.role, QD_STATE_INIT), is(m.self_fence, -1),
     is(m.cast, 0))

/* Peers take the boot flag as proof that everything that ran on the machine before has stopped. */
TEST(new_incarnation_clears_boot_flag, follower)
{
	m.s.booted = true;
	cycle();
	assert_true(written()->ext.flags & QD_EXT_BOOTED);
	alarm_at(HEARTBEAT_TIMEOUT);
	m.tick_ms += HEARTBEAT_TIMEOUT;
	cycle();
	assert_false(written()->ext.flags & QD_EXT_BOOTED);
}

TEST(withdraw_timeout_is_logged_once_per_occurrence, follower)
{
	for (unsigned i = 0; i < 2; i++) {
		alarm_at(WITHDRAW_TIMEOUT);
		alarm_at(WITHDRAW_TIMEOUT + 5);
		m.tick_ms += WITHDRAW_TIMEOUT - INTERVAL + 20;
		cycles(2);
		assert_int_equal(m.logged[QD_LOGMSG_HEARTBEAT_OVERDUE], i + 1);
	}
}

CASE(new_incarnation_begins_at_heartbeat_timeout_while_initializing, fresh, cycles(2),
     alarm_at(HEARTBEAT_TIMEOUT), is(m.s.self.incarnation, NEXT_INCARNATION))
CASE(heartbeat_age_restarts_with_new_incarnation, follower, alarm_at(HEARTBEAT_TIMEOUT),
     is(qd_heartbeat_age_ms(&m.s, m.tick_ms + HEARTBEAT_TIMEOUT), 0),
     is(qd_heartbeat_age_ms(&m.s, m.tick_ms + HEARTBEAT_TIMEOUT + 50), 50))

/* Otherwise a peer that died in the meantime would never be fenced. */
TEST(new_incarnation_remembers_peers_but_reevaluates_their_state, follower)
{
	alarm_at(HEARTBEAT_TIMEOUT);
	for (uint32_t id = 1; id <= 3; id += 2)
		assert_true(peer_state(id)->block_valid && peer_state(id)->heartbeat_seen &&
			    !peer_state(id)->up && !peer_state(id)->tick_known);
	assert_int_equal(m.s.up, 0);
	assert_int_equal(m.s.master, 0);
	assert_int_equal(m.s.master_count, 0);
	assert_int_equal(m.s.elect.last_master, 0);
	assert_int_equal(m.s.elect.master_at_last_tick, 0);
}

CASE(new_incarnation_drops_election_message, follower, peer_bids(1, 5)->state = QD_STATE_RUN,
     cycle(), is(written()->message, QD_MSG_ACK), alarm_at(HEARTBEAT_TIMEOUT),
     m.tick_ms += HEARTBEAT_TIMEOUT, cycle(), is(written()->message, QD_MSG_NONE))
CASE(incarnation_is_kept_before_heartbeat_timeout, follower, alarm_at(HEARTBEAT_TIMEOUT - 1),
     is(m.s.self.incarnation, INCARNATION))
CASE(master_role_is_dropped_at_heartbeat_timeout, master, alarm_at(HEARTBEAT_TIMEOUT),
     is(m.s.role, QD_STATE_INIT), is(m.s.elect.quorate_set, 0), assert_int_not_equal(m.s.master, 1))

/* A write that completes after heartbeat_timeout does not save the incarnation. */
CASE(write_completing_after_heartbeat_timeout_does_not_save_incarnation, follower, tick_and_read(),
     write_done(HEARTBEAT_TIMEOUT), is(m.s.self.incarnation, NEXT_INCARNATION),
     assert_false(m.s.self.has_heartbeat), is(m.votes[1], 0))
CASE(node_self_fences_at_heartbeat_timeout_if_configured, follower,
     m.s.params.self_fence_on_timeout = true, runs_until(HEARTBEAT_TIMEOUT),
     is(m.self_fence, QD_SELF_FENCE_HEARTBEAT))

TEST(node_quorate_without_disk_does_not_self_fence_at_heartbeat_timeout, follower)
{
	m.stays_quorate = true;
	m.in.cs.quorate = true; /* all three nodes are members */
	alarm_at(HEARTBEAT_TIMEOUT);
	assert_int_equal(m.self_fence, -1);
}

/* While the I/O still hangs, the node withdraws at withdraw_timeout and self-fences at
 * heartbeat_timeout. */
TEST(legacy_04_hung_disk_withdraws_vote_then_self_fences, follower)
{
	m.s.params.self_fence_on_timeout = true;
	tick();
	for (unsigned i = 0; i < TKO - 2; i++)
		read_fails(QD_IO_LATE);
	assert_int_equal(m.cast, 0);
	assert_int_equal(m.self_fence, -1);
	read_fails(QD_IO_LATE);
	assert_int_equal(m.self_fence, QD_SELF_FENCE_HEARTBEAT);
}

CASE(write_of_earlier_incarnation_does_not_count, follower, tick_and_read(),
     alarm_at(HEARTBEAT_TIMEOUT), write_done(HEARTBEAT_TIMEOUT + 5),
     assert_false(m.s.self.has_heartbeat))

static void evict_previous_incarnation(void)
{
	evict(2, 1, INCARNATION);
}

/* After a stall, the node reads its slot first and obeys the eviction. */
CASE(new_incarnation_obeys_eviction_of_previous_one, follower, alarm_at(HEARTBEAT_TIMEOUT),
     m.tick_ms += HEARTBEAT_TIMEOUT, evict_previous_incarnation(), reset_record(), cycle(),
     is(m.self_fence, QD_SELF_FENCE_EVICTED), is(m.own_writes, 0))
CASE(new_incarnation_obeys_cman_eviction_of_previous_one, follower, alarm_at(HEARTBEAT_TIMEOUT),
     m.tick_ms += HEARTBEAT_TIMEOUT, peer_is_cman(1), evict_by_overwriting(2, 1), cycle(),
     is(m.self_fence, QD_SELF_FENCE_EVICTED))
CASE(new_incarnation_overwrites_old_eviction_after_first_heartbeat, follower,
     alarm_at(HEARTBEAT_TIMEOUT), m.tick_ms += HEARTBEAT_TIMEOUT, cycle(),
     evict_previous_incarnation(), cycle(), is(m.self_fence, -1),
     is(written()->incarnation, NEXT_INCARNATION))

TEST(heartbeat_sequence_keeps_increasing_across_incarnations, follower)
{
	uint64_t heartbeat_seq = written()->ext.heartbeat_seq;

	alarm_at(HEARTBEAT_TIMEOUT);
	m.tick_ms += HEARTBEAT_TIMEOUT;
	cycle();
	assert_true(written()->ext.heartbeat_seq > heartbeat_seq);
}

CASE(new_incarnation_does_not_cast_vote_while_initializing, follower, alarm_at(HEARTBEAT_TIMEOUT),
     m.tick_ms += HEARTBEAT_TIMEOUT, reset_record(), cycles(TKO - 1), is(m.votes[1], 0))

/* ---- Outdated reads ---- */

/* An eviction may have been written since, so the node must read again before it writes. */
CASE(read_from_before_withdraw_timeout_is_repeated, follower, tick(),
     alarm_at(WITHDRAW_TIMEOUT - INTERVAL), read_late(WITHDRAW_TIMEOUT - INTERVAL + 10),
     is(m.own_writes, 0), assert_true(m.immediate_requested))
CASE(read_from_previous_incarnation_is_repeated, follower, alarm_at(WITHDRAW_TIMEOUT),
     m.tick_ms += WITHDRAW_TIMEOUT + 50, alarm_at(INTERVAL),
     is(m.s.self.incarnation, NEXT_INCARNATION), read_late(INTERVAL + 10), is(m.own_writes, 0))

/* The master may have died in the meantime, and a single heartbeat may be a delayed write. */
CASE(new_incarnation_does_not_trust_previous_master, follower, m.heartbeating &= ~qd_bit(1),
     alarm_at(HEARTBEAT_TIMEOUT), m.tick_ms += HEARTBEAT_TIMEOUT, cycle(), is(m.s.master, 0))
