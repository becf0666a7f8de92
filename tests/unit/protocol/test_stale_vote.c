/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests when the daemon kills the local corosync because it may still count a cast from an older
 * membership or from the previous daemon (qdiskd/core/guard/vote.c). See doc/protocol.txt, "Vote".
 * */
#include "protocol_scene.h"

/* Begin the sync phase of a new membership. Corosync waits for this node's answer. */
static void sync_begins(uint64_t seq, qd_mask members)
{
	set_membership(seq, members);
	m.in.cs.syncing = true;
	event(QD_INPUT_COROSYNC, 50);
}

/* Put this node into a partition without the master, which has a mark for its own. */
static void lost(void)
{
	peer_ring(1, 2, 1);
	peer_votes(1, 1);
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
CASE(stale_cast_delays_the_answer_until_a_partition_has_won, follower, m.in.cs.stale_cast = true,
     peer_ring(1, 2, 1), sync_begins(3, 6), read_done(/* tick */ false, 60),
     is(m.local_corosync_kills, 0), is(requests(), 0), alarm_at(50 + SYNC_TIMEOUT - INTERVAL),
     is(m.local_corosync_kills, 1))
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
	assert_int_equal(requests(), 0);
	alarm_at(50 + SYNC_TIMEOUT - INTERVAL);
	assert_int_equal(m.local_corosync_kills, 1);
}

CASE(sync_answer_at_startup_is_withdrawal_if_slot_has_no_voting_mark, just_started,
     read_done(/* tick */ false, 60), is(m.local_corosync_kills, 0), is(m.cast, 0),
     is(m.votes[0], 1))

/* A slot that cannot be read may hold a voting mark. */
TEST(corosync_is_killed_at_startup_if_slot_that_may_hold_vote_is_unread, just_started)
{
	for (unsigned i = 0; i < SYNC_TIMEOUT / INTERVAL; i++)
		read_fails(QD_IO_LATE);
	assert_int_equal(m.local_corosync_kills, 1);
}

/* ---- A cast that corosync executed late and has not delivered ---- */

static void late(void)
{
	follower();
	m.in.cs.vote_in_flight = m.in.cs.cast_in_flight = m.in.cs.late_cast_in_flight = true;
	cycles(3);
}

CASE(undelivered_late_cast_is_withdrawn_although_vote_is_justified, late, is(m.cast, 0),
     is(m.local_corosync_kills, 0))
CASE(vote_returns_when_late_cast_is_delivered, late,
     m.in.cs.vote_in_flight = m.in.cs.cast_in_flight = m.in.cs.late_cast_in_flight = false, cycle(),
     is(m.cast, 1))
CASE(previous_daemon_is_assumed_not_to_have_voted_without_voting_mark, follower,
     m.in.cs.stale_cast_inherited = true, m.s.guard.counted.any = false, lost(),
     is(m.local_corosync_kills, 0), is(m.cast, 0))
