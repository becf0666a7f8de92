/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests when the daemon kills the local corosync because it may still count a cast from an older
 * membership or from the previous daemon (qdiskd/core/guard/vote.c). See qdisk-protocol(7), "Vote".
 * */
#include "protocol_scene.h"

/* Begin the sync phase of a new membership. Corosync waits for this node's answer. */
static void sync_begins(uint64_t seq, qd_mask members)
{
	set_membership(seq, members);
	m.in.cs.syncing = true;
	event(QD_INPUT_COROSYNC, 50);
}

/* Put this node into a partition without the master. */
static void lost(void)
{
	peer_ring(1, 2, 1);
	sync_begins(3, 6);
	read_done(/* tick */ false, 60);
}

/* No withdrawal can cancel a cast that is in flight, so the sync phase must not complete. */
CASE(stale_cast_kills_corosync_in_losing_partition, follower, m.in.cs.stale_cast = true, lost(),
     is(m.local_corosync_kills, 1), is(requests(), 0), is(m.logged[QD_LOGMSG_STALE_VOTE], 1),
     event(QD_INPUT_COROSYNC, 70), is(m.local_corosync_kills, 1))
CASE(stale_cast_is_tolerated_if_nodes_alone_reach_quorum, follower, m.in.cs.quorum = 2, cycle(),
     m.in.cs.stale_cast = true, lost(), is(m.local_corosync_kills, 0), is(m.cast, 0))
CASE(stale_cast_is_tolerated_in_winning_partition, follower, m.in.cs.stale_cast = true,
     sync_begins(2, 3), immediate_cycle(60), is(m.local_corosync_kills, 0), is(m.cast, 1))
CASE(late_stale_cast_kills_corosync_even_in_winning_partition, follower,
     m.in.cs.stale_cast_late = true, sync_begins(2, 3), is(m.local_corosync_kills, 1))
CASE(stale_cast_of_previous_daemon_kills_corosync_in_losing_partition, follower,
     m.in.cs.stale_cast_inherited = true, assert_true(qd_guard_voting(&m.s.guard)), lost(),
     is(m.local_corosync_kills, 1))

/* This daemon has just started, and the previous one may have cast the vote. Only the voting
 * mark in the slot shows whether it did. */
static void just_started(void)
{
	fresh();
	m.in.cs.stale_cast_inherited = true;
	sync_begins(3, 2);
}

TEST(sync_answer_at_startup_waits_until_own_slot_is_read, just_started)
{
	assert_int_equal(requests(), 0);
	assert_int_equal(m.local_corosync_kills, 0);
	assert_true(m.s.wake_ms <= m.tick_ms + 50 + SYNC_TIMEOUT - INTERVAL);
	own()->ext.flags |= QD_EXT_VOTING;
	read_done(/* tick */ false, 60);
	assert_int_equal(m.local_corosync_kills, 1);
}

CASE(sync_answer_at_startup_is_withdrawal_if_slot_has_no_voting_mark, just_started,
     read_done(/* tick */ false, 60), is(m.local_corosync_kills, 0), is(m.cast, 0),
     is(m.votes[0], 1))

/* A slot that cannot be read may hold a voting mark. */
TEST(corosync_is_killed_at_startup_if_slot_that_may_hold_vote_is_unread, just_started)
{
	for (unsigned i = 0; i < 4; i++)
		read_fails(QD_IO_LATE);
	assert_int_equal(m.local_corosync_kills, 1);
}

/* ---- A cast that corosync executed late and has not delivered ---- */

/* The master drops this node from its quorate set, so the cast is no longer justified. */
static void late_and_unwanted(void)
{
	m.in.cs.vote_in_flight = m.in.cs.cast_in_flight = m.in.cs.late_cast_in_flight = true;
	peer(1)->quorate_set = 1;
	cycle();
	assert_int_equal(m.s.vote.state, QD_VOTE_WITHDRAWN);
}

TEST(undelivered_late_cast_kills_corosync_after_two_intervals, follower)
{
	uint64_t end;

	late_and_unwanted();
	end = m.s.guard.late_cast_since_ms + 2 * INTERVAL;
	assert_int_equal(m.local_corosync_kills, 0);
	assert_true(m.s.wake_ms <= end);
	alarm_at(end - 1 - m.tick_ms);
	assert_int_equal(m.local_corosync_kills, 0);
	alarm_at(end - m.tick_ms);
	assert_int_equal(m.local_corosync_kills, 1);
	assert_int_equal(m.logged[QD_LOGMSG_LATE_VOTE], 1);
}

/* An election may hold a vote that is in effect, but this cast has not been delivered yet. */
CASE(undelivered_late_cast_kills_corosync_while_vote_is_held, follower,
     m.in.cs.vote_in_flight = m.in.cs.cast_in_flight = m.in.cs.late_cast_in_flight = true,
     peers_are(5, QD_STATE_RUN), cycle(), is(m.s.vote.state, QD_VOTE_HELD),
     is(m.local_corosync_kills, 0), cycles(2), is(m.local_corosync_kills, 1))

/* A message that is sent during a sync phase is delivered in that phase. */
CASE(late_cast_is_tolerated_during_sync_phase, follower, late_and_unwanted(),
     m.in.cs.syncing = true, cycles(4), is(m.local_corosync_kills, 0))
CASE(late_cast_is_tolerated_once_delivered, follower, late_and_unwanted(),
     m.in.cs.vote_in_flight = m.in.cs.cast_in_flight = m.in.cs.late_cast_in_flight = false,
     cycles(3), is(m.local_corosync_kills, 0))
CASE(late_cast_is_tolerated_while_vote_is_justified, follower,
     m.in.cs.vote_in_flight = m.in.cs.cast_in_flight = m.in.cs.late_cast_in_flight = true,
     cycles(3), is(m.cast, 1), is(m.local_corosync_kills, 0))
CASE(previous_daemon_is_assumed_not_to_have_voted_without_voting_mark, follower,
     m.in.cs.stale_cast_inherited = true, m.s.guard.counted.any = false, lost(),
     is(m.local_corosync_kills, 0), is(m.cast, 0))
