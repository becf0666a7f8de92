/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests which voting marks do not expire, and who fences their nodes (qdiskd/core/protocol/kept_mark.c).
 * See doc/protocol.txt, "Voting mark". */
#include "protocol_scene.h"

/* Node 2 of three is alone, and node 3 has the vote in the view {1,3}. */
static void alone(void)
{
	follower();
	set_membership(2, qd_bit(2));
	peer_votes(3, 5);
	cycle();
}

/* Let node 3 fall silent for longer than vote_expiry_wait, and return true if its mark remains. */
static bool is_kept(void)
{
	m.heartbeating &= ~qd_bit(3);
	cycles(2 * VOTE_EXPIRY_WAIT / INTERVAL);
	return qd_guard_mark_conflicts(&m.s.guard, &m.s.params, 3);
}

CASE(mark_is_kept_with_power_fencing, alone, assert_true(is_kept()),
     assert_true(qd_mark_awaits_fencing(&m.s, 3)), assert_true(qd_awaits_power_loss(&m.s, 3)))
CASE(kept_mark_ends_with_fencing, alone, assert_true(is_kept()), evict_as_fenced(3, 1),
     assert_false(is_kept()))
CASE(mark_expires_without_fencing, alone, m.s.params.fencing = false, assert_false(is_kept()))
CASE(mark_expires_with_a_watchdog, alone, m.s.params.watchdog = true, assert_false(is_kept()))
CASE(mark_expires_if_fencing_may_leave_its_node_running, alone,
     m.in.fencing.may_leave_running = true, assert_false(is_kept()))
CASE(mark_expires_while_fencing_is_suspended, alone, m.in.fencing.pacemaker = QD_PACEMAKER_SUSPENDS,
     assert_false(is_kept()))
CASE(mark_expires_for_good_while_pacemaker_is_stopped, alone,
     m.in.fencing.fencer = QD_FENCER_STOPPED, assert_false(is_kept()),
     m.in.fencing.fencer = QD_FENCER_READY, assert_false(is_kept()))
CASE(mark_expires_after_a_shutdown, alone, peer(3)->ext.flags |= QD_EXT_LEAVING, cycle(),
     assert_false(is_kept()))

/* The master, node 1, does the fencing. */
CASE(mark_expires_for_a_follower, alone, set_membership(3, 3), peer_votes(3, 4), cycle(),
     assert_false(is_kept()))

/* Node 1 is master of {1,2} when a new membership needs a grant, and finds the mark {3}. */
TEST(master_admits_no_voter_and_fences_the_node_whose_mark_it_keeps, master)
{
	peer_votes(3, 4);
	set_membership(2, 3);
	peer_ring(2, 2, 3);
	m.in.cs.quorate = false;
	cycle();
	assert_true(is_kept());
	is(m.s.role, QD_STATE_MASTER);
	is(m.s.elect.quorate_set, qd_bit(1));
	assert_true(qd_peer_being_fenced(&m.s.peer[2]));
}
