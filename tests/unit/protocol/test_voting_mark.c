/* Tests when this node's voting mark is set and cleared, and which view it records
 * (qdiskd/protocol/vote.c). See qdisk-rules(7), "Voting mark". */
#include "protocol_scene.h"

/* Remove this node from the quorate set, and run until it has withdrawn and written a block. */
static void vote_ends(void)
{
	peer(1)->master_mask = 5;
	cycles(3);
}

CASE(mark_view_is_the_present_ring, follower, ring(2, 3), express(50), is(written()->ext.view, 3))

TEST(mark_in_sync_of_a_smaller_ring_is_what_is_left, follower)
{
	ring(2, 6);
	m.in.cs.in_sync = m.in.cs.quorate = true;
	m.in.cs.view = 3; /* two of three nodes, quorate only with the quorum disk */
	m.stays_quorate = true;
	express(50);
	assert_int_equal(written()->ext.view, 2);
}

TEST(mark_in_sync_of_a_view_quorate_by_nodes_is_the_ring, follower)
{
	m.in.cs.quorum = 2; /* nodes 2 and 3 reach this by themselves */
	cycle();
	ring(2, 3);
	m.in.cs.in_sync = m.in.cs.quorate = true;
	m.in.cs.view = 6;
	m.stays_quorate = true;
	express(50);
	assert_int_equal(written()->ext.view, 3);
}

CASE(mark_is_cleared_by_a_0_with_quorate_0, follower, ring(2, 3), cycles(2), assert_true(marked()),
     vote_ends(), assert_false(marked()), is(written()->ext.view, 0))
CASE(mark_stays_while_a_poll_may_be_on_its_way, follower, ring(2, 3), cycles(2),
     m.in.cs.unheard = true, vote_ends(), assert_true(marked()), m.in.cs.unheard = false, cycles(1),
     assert_false(marked()))

/* Votequorum's total and its cast flag change immediately, and so prove nothing. */
CASE(mark_stays_while_quorate_is_still_shown, follower, ring(2, 3), cycles(2),
     m.stays_quorate = true, vote_ends(), assert_true(marked()))

TEST(mark_is_cleared_where_the_nodes_alone_are_quorate, follower)
{
	m.stays_quorate = true; /* all three nodes are members */
	vote_ends();
	assert_false(marked());
}

CASE(mark_stays_while_in_sync, follower, m.in.cs.in_sync = true, vote_ends(), assert_true(marked()))
CASE(mark_stays_while_the_0_is_not_answered, follower, m.hand_stuck = true, vote_ends(), assert_true(marked()))
CASE(mark_stays_when_the_0_was_refused, follower, m.hand_stuck = true, peer(1)->master_mask = 5,
     cycle(), m.in.cs.polled_seq = m.s.vote.seq, m.in.cs.polled_accepted = false,
     m.in.cs.polled_cast = false, event(QD_EV_RING, 50), assert_true(m.s.vote.mark))
CASE(mark_stays_when_the_0_was_cast_in_an_older_ring, follower, peer(1)->master_mask = 5,
     m.in.cs.in_sync = true, cycle(), m.hand_stuck = true, ring(2, 3),
     m.in.cs.quorate = m.in.cs.polled_quorate = false, event(QD_EV_RING, 50),
     assert_true(m.s.vote.mark))

TEST(mark_zero_in_a_smaller_ring_still_quorate_keeps_it, follower)
{
	/* The last block recorded the view of nodes 1 to 3. The new membership is nodes 1 and 2. */
	m.stays_quorate = true;
	peer(1)->master_mask = 5;
	ring(2, 3);
	m.in.cs.quorate = true;
	m.s.fitness.outranked = true; /* withdraws before any write in this membership */
	event(QD_EV_RING, 50);
	assert_int_equal(m.cast, 0);
	event(QD_EV_RING, 60);
	assert_true(m.s.vote.mark);
}

/* Take this node out of the quorate set and add it again. The withdrawal that was confirmed in
 * between must not clear the voting mark for the new cast. */
static void seat_given(void)
{
	ring(2, 3); /* two of three nodes, quorate only with the quorum disk */
	peer(1)->master_mask = 1;
	cycles(4);
	assert_false(marked());
	peer(1)->master_mask = 3;
	cycle();
	assert_int_equal(m.cast, 1);
	forget();
}

CASE(mark_set_for_a_vote_outlives_the_0_before_it, follower, seat_given(),
     assert_true(m.s.vote.mark), is(m.noted[QD_NOTE_MARK_CLEARED], 0))
CASE(mark_stays_in_the_block_of_the_cycle_that_withdraws_the_vote, follower, seat_given(),
     m.stays_quorate = true, peer(1)->master_mask = 1, look(), is(m.cast, 0), assert_true(marked()))
CASE(mark_set_for_a_vote_that_was_not_cast_goes_again, follower, ring(2, 3),
     peer(1)->master_mask = 1, cycles(4), peer(1)->master_mask = 3, look(), write_fails(10),
     peer(1)->master_mask = 1, cycles(3), assert_false(marked()))
CASE(mark_is_cleared_when_corosync_has_ended, follower,
     m.in.cs = (struct qd_corosync){ .ended = true }, cycles(2), assert_false(marked()))

/* A lost connection does not prove that corosync has stopped counting the vote. */
CASE(mark_stays_when_the_connection_is_lost, follower, m.in.cs = (struct qd_corosync){ 0 },
     cycles(3 * K), assert_true(marked()), is(written()->ext.view, 7))
CASE(mark_cleared_is_shown_soon, follower, peer(1)->master_mask = 5, cycle(), assert_true(marked()),
     assert_true(m.express), express(50), assert_false(marked()))
CASE(mark_stays_while_corosync_stalls, follower, m.in.cs.stalled = true, cycles(3), assert_true(marked()))
CASE(mark_found_at_start_stays_until_corosync_was_seen, fresh, peer_votes(2, 6),
     m.in.cs = (struct qd_corosync){ 0 }, cycles(3 * K), assert_true(marked()),
     is(written()->ext.view, 6))
CASE(mark_outlives_the_life, follower, m.hand_stuck = true, alarm_at(L2),
     is(m.s.role, QD_STATE_INIT), m.tick_ms += L2, cycle(), assert_true(marked()))
CASE(mark_of_a_node_that_casts_0_only_is_not_set, fresh, peer_is_master(1, 5), cycles(3 * K),
     assert_false(marked()))
