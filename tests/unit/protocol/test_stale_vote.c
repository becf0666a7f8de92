/* Tests when the daemon kills the local corosync because it may still count a cast from an older
 * membership or from the previous daemon (qdiskd/protocol/vote.c). See qdisk-rules(7), "Vote". */
#include "protocol_scene.h"

/* Put this node into a partition without the master. */
static void lost(void)
{
	peer_ring(1, 2, 1);
	ring_comes(3, 6);
	read_done(/* tick */ false, 60);
}

/* No withdrawal can cancel a cast that is in flight, so the sync phase must not complete. */
CASE(answer_lost_with_a_stale_one_ends_corosync, follower, m.in.cs.stale_one = true, lost(),
     is(m.ended_corosyncs, 1), is(requests(), 0), is(m.noted[QD_NOTE_STALE_VOTE], 1),
     event(QD_EV_RING, 70), is(m.ended_corosyncs, 1))
CASE(answer_lost_with_a_stale_one_is_0_where_the_nodes_reach_the_quorum, follower,
     m.in.cs.quorum = 2, cycle(), m.in.cs.stale_one = true, lost(), is(m.ended_corosyncs, 0),
     is(m.cast, 0))
CASE(answer_won_with_a_stale_one_is_1, follower, m.in.cs.stale_one = true, ring_comes(2, 3),
     express(60), is(m.ended_corosyncs, 0), is(m.cast, 1))
CASE(answer_with_a_one_carried_out_late_ends_corosync, follower, m.in.cs.stale_late = true,
     ring_comes(2, 3), is(m.ended_corosyncs, 1))
CASE(answer_lost_with_a_vote_of_the_daemon_before_ends_corosync, follower,
     m.in.cs.stale_past = true, assert_true(m.s.vote.mark), lost(), is(m.ended_corosyncs, 1))

/* This daemon has just started, and the previous one may have cast the vote. Only the voting
 * mark in the slot shows whether it did. */
static void just_started(void)
{
	fresh();
	m.in.cs.stale_past = true;
	ring_comes(3, 2);
}

TEST(answer_of_a_daemon_just_started_waits_for_the_mark, just_started)
{
	assert_int_equal(requests(), 0);
	assert_int_equal(m.ended_corosyncs, 0);
	assert_true(m.s.wake_ms <= m.tick_ms + 50 + Y - I);
	own()->ext.flags |= QD_EXT_VOTING;
	read_done(/* tick */ false, 60);
	assert_int_equal(m.ended_corosyncs, 1);
}

CASE(answer_of_a_daemon_just_started_without_a_mark_is_0, just_started,
     read_done(/* tick */ false, 60), is(m.ended_corosyncs, 0), is(m.cast, 0), is(m.votes[0], 1))

/* A slot that cannot be read may hold a voting mark. */
TEST(answer_of_a_daemon_that_cannot_read_its_slot_ends_corosync, just_started)
{
	for (unsigned i = 0; i < 3; i++)
		read_fails(QD_IO_LATE);
	assert_int_equal(m.ended_corosyncs, 1);
}

/* ---- A cast that corosync executed late and has not delivered ---- */

/* The master drops this node from its quorate set, so the cast is no longer justified. */
static void late_and_unwanted(void)
{
	m.in.cs.unheard = m.in.cs.unheard_one = m.in.cs.unheard_late = true;
	peer(1)->master_mask = 1;
	cycle();
	assert_int_equal(m.s.vote.state, QD_VOTE_CASTS_0);
}

TEST(one_carried_out_late_ends_corosync_after_two_intervals, follower)
{
	uint64_t end;

	late_and_unwanted();
	end = m.s.vote.late_since_ms + 2 * I;
	assert_int_equal(m.ended_corosyncs, 0);
	assert_true(m.s.wake_ms <= end);
	alarm_at(end - 1 - m.tick_ms);
	assert_int_equal(m.ended_corosyncs, 0);
	alarm_at(end - m.tick_ms);
	assert_int_equal(m.ended_corosyncs, 1);
	assert_int_equal(m.noted[QD_NOTE_LATE_VOTE], 1);
}

/* An election may hold a vote that is in effect, but this cast has not been delivered yet. */
CASE(one_carried_out_late_and_held_ends_corosync, follower,
     m.in.cs.unheard = m.in.cs.unheard_one = m.in.cs.unheard_late = true,
     peers_are(5, QD_STATE_RUN), cycle(), is(m.s.vote.state, QD_VOTE_HOLDS),
     is(m.ended_corosyncs, 0), cycles(2), is(m.ended_corosyncs, 1))

/* A message that is sent during a sync phase is delivered in that phase. */
CASE(one_carried_out_late_within_a_sync_ends_nothing, follower, late_and_unwanted(),
     m.in.cs.in_sync = true, cycles(4), is(m.ended_corosyncs, 0))
CASE(one_carried_out_late_and_heard_ends_nothing, follower, late_and_unwanted(),
     m.in.cs.unheard = m.in.cs.unheard_one = m.in.cs.unheard_late = false, cycles(3),
     is(m.ended_corosyncs, 0))
CASE(one_carried_out_late_and_wanted_ends_nothing, follower,
     m.in.cs.unheard = m.in.cs.unheard_one = m.in.cs.unheard_late = true, cycles(3), is(m.cast, 1),
     is(m.ended_corosyncs, 0))
CASE(answer_lost_without_a_mark_knows_of_no_vote_before, follower, m.in.cs.stale_past = true,
     m.s.vote.mark = false, lost(), is(m.ended_corosyncs, 0), is(m.cast, 0))
