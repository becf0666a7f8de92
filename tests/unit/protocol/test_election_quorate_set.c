/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests which nodes the master includes in its quorate set, and how quickly it updates the set
 * after a membership change (qdiskd/core/protocol/election.c). See doc/protocol.txt, "Election".
 * */
#include "protocol_scene.h"

static qd_mask mask(void)
{
	cycle();
	return written()->quorate_set;
}

CASE(quorate_set_contains_all_running_members, master, is(mask(), 7))
CASE(quorate_set_excludes_peer_that_is_not_up, master, m.heartbeating &= ~qd_bit(3), cycles(TKO),
     is(mask(), 3))
CASE(quorate_set_excludes_initializing_peer, master, peer(3)->state = QD_STATE_INIT, is(mask(), 3))
CASE(quorate_set_excludes_peer_outside_membership, master, set_membership(2, 3), is(mask(), 3))
CASE(quorate_set_excludes_peer_with_other_ring_id, master, peer_ring(3, 77, 7), is(mask(), 3))
CASE(quorate_set_includes_cman_peer_without_ring_id, master, peer(3)->has_ext = false,
     memset(&peer(3)->ext, 0, sizeof(peer(3)->ext)), cycle(), is(mask(), 7))
CASE(follower_publishes_empty_quorate_set, follower, is(mask(), 0))

/* Node 3 has stepped down because of its score, and still writes heartbeats. */
static void node_3_is_unfit(void)
{
	master();
	peer(3)->ext.flags |= QD_EXT_SCORE_LOW;
	peer(3)->state = QD_STATE_NONE;
	cycles(2);
}

CASE(quorate_set_includes_unfit_member, node_3_is_unfit, is(mask(), 7))
CASE(quorate_set_excludes_unfit_member_without_heartbeats, node_3_is_unfit,
     m.heartbeating &= ~qd_bit(3), cycles(TKO), is(mask(), 3))
CASE(quorate_set_excludes_unfit_member_that_is_leaving, node_3_is_unfit,
     peer(3)->ext.flags |= QD_EXT_LEAVING, is(mask(), 3))

/* Report a new membership, and run this many immediate cycles in it. */
static void new_ring(unsigned cycles)
{
	membership_changes(2, 7);
	for (unsigned i = 0; i < cycles; i++)
		immediate_cycle(60 + 10 * i);
}

static bool immediate_cycle_is_requested(void)
{
	reset_record();
	immediate_cycle(80);
	return m.immediate_requested;
}

/* Immediate cycles repeat until the quorate set matches the membership. */
CASE(incomplete_quorate_set_requests_immediate_cycle_in_new_membership, master,
     m.following &= ~qd_bit(3), new_ring(1), assert_true(immediate_cycle_is_requested()))
CASE(lagging_unfit_member_causes_immediate_cycle, node_3_is_unfit, m.following &= ~qd_bit(3),
     new_ring(1), assert_true(immediate_cycle_is_requested()))
CASE(complete_quorate_set_requests_no_immediate_cycle, master, new_ring(2),
     assert_false(immediate_cycle_is_requested()))

/* If a member never records the new ring ID, the master falls back to regular ticks. */
CASE(incomplete_quorate_set_stops_requesting_immediate_cycles_eventually, master,
     m.following &= ~qd_bit(3), set_membership(2, 7), cycles(5), reset_record(),
     immediate_cycle(60), assert_false(m.immediate_requested))
CASE(follower_requests_no_immediate_cycle_for_lagging_member, follower, m.following &= ~qd_bit(3),
     new_ring(2), assert_false(immediate_cycle_is_requested()))
CASE(quorate_set_is_updated_within_two_immediate_cycles, master, new_ring(2),
     is(written()->quorate_set, 7), is(written()->ext.ring.seq, 2))
