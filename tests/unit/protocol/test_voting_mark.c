/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests when this node's voting mark is set and cleared, and which view it records
 * (qdiskd/core/guard/). See doc/protocol.txt, "Voting mark". */
#include "protocol_scene.h"

/* Remove this node from the quorate set, and run until it has withdrawn and written a block. */
static void vote_ends(void)
{
	peer(1)->quorate_set = 5;
	cycles(3);
}

CASE(voting_mark_view_is_current_membership, follower, set_membership(2, 3), immediate_cycle(50),
     is(written()->ext.view, 3))

TEST(voting_mark_view_in_sync_phase_is_intersection_with_old_view, follower)
{
	set_membership(2, 3);
	cycle();
	set_membership(3, 6);
	m.in.cs.syncing = m.in.cs.quorate = true;
	m.in.cs.view = 3; /* two of three nodes, quorate only with the quorum disk */
	m.stays_quorate = true;
	immediate_cycle(50);
	assert_int_equal(written()->ext.view, 2);
}

TEST(voting_mark_view_in_sync_phase_is_membership_if_old_view_needs_no_disk, follower)
{
	m.in.cs.quorum = 2; /* nodes 2 and 3 reach this by themselves */
	cycle();
	set_membership(2, 3);
	m.in.cs.syncing = m.in.cs.quorate = true;
	m.in.cs.view = 6;
	m.stays_quorate = true;
	immediate_cycle(50);
	assert_int_equal(written()->ext.view, 3);
}

CASE(voting_mark_is_cleared_when_withdrawal_ends_quorum, follower, set_membership(2, 3), cycles(2),
     assert_true(has_voting_mark()), vote_ends(), assert_false(has_voting_mark()),
     is(written()->ext.view, 0))
CASE(voting_mark_stays_while_vote_is_in_flight, follower, set_membership(2, 3), cycles(2),
     m.in.cs.vote_in_flight = true, vote_ends(), assert_true(has_voting_mark()),
     m.in.cs.vote_in_flight = false, cycles(1), assert_false(has_voting_mark()))

/* Votequorum's total and its cast flag change immediately, and so prove nothing. */
CASE(voting_mark_stays_while_corosync_reports_quorum, follower, set_membership(2, 3), cycles(2),
     m.stays_quorate = true, vote_ends(), assert_true(has_voting_mark()))

TEST(voting_mark_is_cleared_if_nodes_alone_are_quorate, follower)
{
	m.stays_quorate = true; /* all three nodes are members */
	vote_ends();
	assert_false(has_voting_mark());
}

CASE(voting_mark_stays_during_sync_phase, follower, m.in.cs.syncing = true, vote_ends(),
     assert_true(has_voting_mark()))
CASE(voting_mark_stays_while_withdrawal_is_unanswered, follower, m.votes_unanswered = true,
     vote_ends(), assert_true(has_voting_mark()))
CASE(voting_mark_stays_if_withdrawal_is_rejected, follower, m.votes_unanswered = true,
     peer(1)->quorate_set = 5, cycle(), m.in.cs.polled_seq = m.s.guard.vote.seq,
     m.in.cs.polled_accepted = false, m.in.cs.polled_cast = false, event(QD_INPUT_COROSYNC, 50),
     assert_true(qd_guard_voting(&m.s.guard)))
CASE(voting_mark_stays_if_withdrawal_was_in_older_membership, follower, peer(1)->quorate_set = 5,
     m.in.cs.syncing = true, cycle(), m.votes_unanswered = true, set_membership(2, 3),
     m.in.cs.quorate = m.in.cs.polled_quorate = false, event(QD_INPUT_COROSYNC, 50),
     assert_true(qd_guard_voting(&m.s.guard)))

TEST(voting_mark_stays_if_smaller_membership_is_still_quorate, follower)
{
	/* The last block recorded the view of nodes 1 to 3. The new membership is nodes 1 and 2. */
	m.stays_quorate = true;
	peer(1)->quorate_set = 5;
	set_membership(2, 3);
	m.in.cs.quorate = true;
	m.s.ranking.outranked = true; /* withdraws before any write in this membership */
	event(QD_INPUT_COROSYNC, 50);
	assert_int_equal(m.cast, 0);
	event(QD_INPUT_COROSYNC, 60);
	assert_true(qd_guard_voting(&m.s.guard));
}

/* Take this node out of the quorate set and add it again. The withdrawal that was confirmed in
 * between must not clear the voting mark for the new cast. */
static void rejoin_quorate_set(void)
{
	set_membership(2, 3); /* two of three nodes, quorate only with the quorum disk */
	peer(1)->quorate_set = 1;
	cycles(4);
	assert_false(has_voting_mark());
	peer(1)->quorate_set = 3;
	cycle();
	assert_int_equal(m.cast, 1);
	reset_record();
}

CASE(voting_mark_for_new_cast_is_not_cleared_by_earlier_withdrawal, follower, rejoin_quorate_set(),
     assert_true(qd_guard_voting(&m.s.guard)), is(m.logged[QD_LOGMSG_MARK_CLEARED], 0))
CASE(voting_mark_stays_in_block_of_cycle_that_withdraws_vote, follower, rejoin_quorate_set(),
     m.stays_quorate = true, peer(1)->quorate_set = 1, tick_and_read(), is(m.cast, 0),
     assert_true(has_voting_mark()))
CASE(voting_mark_is_cleared_if_intended_vote_was_never_cast, follower, set_membership(2, 3),
     peer(1)->quorate_set = 1, cycles(4), peer(1)->quorate_set = 3, tick_and_read(),
     write_fails(10), peer(1)->quorate_set = 1, cycles(3), assert_false(has_voting_mark()))
CASE(voting_mark_is_cleared_when_corosync_has_exited, follower,
     m.in.cs = (struct qd_corosync){ .process_exited = true }, cycles(2),
     assert_false(has_voting_mark()))

/* A lost connection does not prove that corosync has stopped counting the vote. */
CASE(voting_mark_stays_when_corosync_connection_is_lost, follower,
     m.in.cs = (struct qd_corosync){ 0 }, cycles(3 * TKO), assert_true(has_voting_mark()),
     is(written()->ext.view, 7))
CASE(cleared_voting_mark_is_written_in_immediate_cycle, follower, peer(1)->quorate_set = 5, cycle(),
     assert_true(has_voting_mark()), assert_true(m.immediate_requested), immediate_cycle(50),
     assert_false(has_voting_mark()))
CASE(voting_mark_stays_while_corosync_is_stalled, follower, m.in.cs.stalled = true, cycles(3),
     assert_true(has_voting_mark()))
CASE(inherited_voting_mark_stays_while_corosync_is_unavailable, fresh, peer_votes(2, 6),
     m.in.cs = (struct qd_corosync){ 0 }, cycles(3 * TKO), assert_true(has_voting_mark()),
     is(written()->ext.view, 6))
CASE(voting_mark_survives_new_incarnation, follower, m.votes_unanswered = true,
     alarm_at(HEARTBEAT_TIMEOUT), is(m.s.role, QD_STATE_INIT), m.tick_ms += HEARTBEAT_TIMEOUT,
     cycle(), assert_true(has_voting_mark()))
CASE(voting_mark_is_not_set_by_node_that_never_casts, fresh, peer_is_master(1, 5), cycles(3 * TKO),
     assert_false(has_voting_mark()))
