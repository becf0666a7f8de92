/* Tests which nodes the master includes in its quorate set, and how quickly it updates the set
 * after a membership change (qdiskd/protocol/election.c). See qdisk-rules(7), "Election". */
#include "protocol_scene.h"

static qd_mask mask(void)
{
	cycle();
	return written()->master_mask;
}

CASE(mask_has_all_that_run_here, master, is(mask(), 7))
CASE(mask_without_one_not_up, master, m.beating &= ~qd_bit(3), cycles(K), is(mask(), 3))
CASE(mask_without_one_initialising, master, peer(3)->state = QD_STATE_INIT, is(mask(), 3))
CASE(mask_without_one_outside_my_membership, master, ring(2, 3), is(mask(), 3))
CASE(mask_without_one_that_shows_another_ring, master, peer_ring(3, 77, 7), is(mask(), 3))
CASE(mask_has_a_legacy_node_whatever_its_ring, master, peer(3)->has_ext = false,
     memset(&peer(3)->ext, 0, sizeof(peer(3)->ext)), cycle(), is(mask(), 7))
CASE(mask_of_a_follower_is_empty, follower, is(mask(), 0))

/* Report a new membership, and run this many immediate cycles in it. */
static void new_ring(unsigned cycles)
{
	ring_comes(2, 7);
	for (unsigned i = 0; i < cycles; i++)
		express(60 + 10 * i);
}

static bool another_express_cycle_is_wanted(void)
{
	forget();
	express(80);
	return m.express;
}

/* Immediate cycles repeat until the quorate set matches the membership. */
CASE(mask_incomplete_in_a_new_ring_wants_an_express_cycle, master, m.following &= ~qd_bit(3),
     new_ring(1), assert_true(another_express_cycle_is_wanted()))
CASE(mask_complete_wants_no_express_cycle, master, new_ring(2), assert_false(another_express_cycle_is_wanted()))

/* If a member never records the new ring ID, the master falls back to regular ticks. */
CASE(mask_incomplete_for_long_wants_no_express_cycle, master, m.following &= ~qd_bit(3), ring(2, 7),
     cycles(5), forget(), express(60), assert_false(m.express))
CASE(mask_of_another_is_not_waited_for, follower, m.following &= ~qd_bit(3), new_ring(2),
     assert_false(another_express_cycle_is_wanted()))
CASE(mask_is_in_the_new_ring_within_two_express_cycles, master, new_ring(2),
     is(written()->master_mask, 7), is(written()->ext.ring.seq, 2))
