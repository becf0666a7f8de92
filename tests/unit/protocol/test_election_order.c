/* Tests which bid a node acknowledges (qdiskd/protocol/election.c): the order of bidders, and bids
 * from another partition. See qdisk-rules(7), "Election". */
#include "protocol_scene.h"

static uint32_t acks(void)
{
	const struct qd_block *b = written();

	return b->message == QD_MSG_ACK ? b->argument : 0;
}

/* Set up four nodes. Nodes 1 and 2, one of which is `self_id`, form ring ID 9. Nodes 3 and 4 form
 * ring ID 8. Node 4 is master, has stopped writing, and times out in the next cycle. */
static void other_ring_had_the_master(uint32_t me)
{
	cluster_of(me, 4);
	ring(9, 3);
	peers_are(3u & ~qd_bit(me), QD_STATE_RUN);
	peers_are(qd_bit(3), QD_STATE_RUN);
	peer_is_master(4, 12);
	peer_ring(3, 8, 12);
	peer_ring(4, 8, 12);
	until_it_runs();
	cycles(W + 2);
	m.beating &= ~qd_bit(4);
	cycles(K);
	assert_int_equal(m.s.elect.last_master, 4);
	assert_int_equal(m.s.master, 4);
	forget();
}

/* ---- Acks and order ---- */

CASE(elect_bidder_is_acked_with_its_sequence, second_of_3, peer_bids(1, 42), cycle(), is(acks(), 1),
     is(written()->sequence, 42))

TEST(elect_bidder_of_a_higher_id_is_acked_too, second_of_3)
{
	/* Node 1 has not bid yet, so node 2 acknowledges node 3. */
	peer_bids(3, 5);
	cycle();
	assert_int_equal(acks(), 3);
}

CASE(elect_lower_of_two_bidders_is_acked, second_of_3, peer_bids(3, 5), cycle(), peer_bids(1, 6),
     cycle(), is(acks(), 1))
CASE(elect_ack_is_said_once, second_of_3, peer_bids(1, 42), cycles(5), is(m.noted[QD_NOTE_ACK], 1),
     peer_bids(1, 43), cycles(5), is(m.noted[QD_NOTE_ACK], 2))
CASE(elect_ack_ends_with_the_mastership, second_of_3, peer_bids(1, 42), cycle(), peer_bids(1, 0),
     peer_is_master(1, 7), cycle(), is(acks(), 0), is(m.cast, 1))

TEST(elect_ack_and_bid_end_with_the_score, second_of_3)
{
	peer_bids(1, 42);
	cycle();
	m.in.score = 0;
	cycles(12); /* this node steps down for node 1 */
	assert_int_equal(written()->message, QD_MSG_NONE);
	m.in.score = 1;
	peer(1)->state = QD_STATE_INIT;
	cycle();
	bids_after_w();
	m.in.score = 0;
	cycles(12); /* this node steps down for node 1 */
	assert_int_equal(written()->message, QD_MSG_NONE);
	assert_int_equal(written()->state, QD_STATE_NONE);
}

CASE(elect_bid_ends_with_corosync, first_of_3, bids_after_w(), m.in.cs.connected = false, cycle(),
     is(written()->message, QD_MSG_NONE))
CASE(elect_ack_ends_with_the_bid, second_of_3, peer_bids(1, 42), cycle(), peer_bids(1, 0), cycle(), is(acks(), 0))
CASE(elect_initialising_peers_bid_is_not_acked, second_of_3,
     peer_bids(1, 42)->state = QD_STATE_INIT, cycle(), is(acks(), 0))
CASE(elect_better_bidder_rescinds_mine_and_is_acked, second_of_3, peer(1)->state = QD_STATE_INIT,
     bids_after_w(), peer_bids(1, 3)->state = QD_STATE_RUN, cycle(), is(acks(), 1),
     is(m.note[QD_NOTE_BID_RESCINDED].a, 1))
CASE(elect_worse_bidder_does_not_rescind_mine, first_of_3, bids_after_w(), peer_bids(2, 3), cycle(),
     assert_true(bidding()))
CASE(elect_held_bidder_comes_after_one_that_is_not, second_of_3,
     peer_bids(1, 3)->ext.flags |= QD_EXT_HELD_BACK, peer_bids(3, 3), cycle(), is(acks(), 3))

TEST(elect_bidder_in_the_last_masters_ring_comes_first, first_of_3)
{
	other_ring_had_the_master(2);
	cycle(); /* the master times out */
	peer_bids(1, 3);
	peer_bids(3, 3);
	m.in.cs.members = 7; /* node 3 is a member, so the ack needs no withdrawal */
	cycle();
	assert_int_equal(acks(), 3);
}

CASE(elect_bidder_of_more_than_2_m_cycles_leaves_the_ring_out, first_of_3,
     other_ring_had_the_master(2), cycle(), peer_bids(1, 3), peer_bids(3, 3), m.in.cs.members = 7,
     cycles(2 * M), is(acks(), 3), cycle(), is(acks(), 1))

/* One old bid is enough, because the bidders may disagree about the last master's partition. */
CASE(elect_one_bidder_of_more_than_2_m_cycles_is_enough, first_of_3, other_ring_had_the_master(2),
     cycle(), peer_bids(1, 3), m.in.cs.members = 7, cycles(2 * M), peer_bids(3, 3), cycle(),
     is(acks(), 1))

TEST(elect_bid_begun_anew_ages_from_nothing, first_of_3)
{
	other_ring_had_the_master(2);
	cycle();
	m.in.cs.members = 7;
	peer_bids(1, 3);
	cycles(2 * M);
	peer_bids(1, 4); /* a new bid */
	peer_bids(3, 3);
	cycle();
	assert_int_equal(acks(), 3);
	peer_bids(1, 0);
	cycles(M);
	peer_bids(1, 4); /* the same bid, after a pause */
	cycle();
	assert_int_equal(acks(), 3);
}

/* The dead master's ring ID is often one that no node has any longer. */
TEST(elect_ring_that_nobody_shows_counts_for_nothing, first_of_3)
{
	other_ring_had_the_master(2);
	peer_ring(3, 10, 4); /* node 3 has formed a new membership */
	cycle();
	peer_bids(1, 3);
	peer_bids(3, 3);
	m.in.cs.members = 7;
	cycle();
	assert_int_equal(acks(), 1);
}

CASE(elect_other_ring_bids_after_2_m_quiet_cycles, first_of_3, other_ring_had_the_master(1),
     m.acking = 2, cycles(2 * M - 1), assert_false(bidding()), cycle(), assert_true(bidding()))
CASE(elect_other_ring_waits_while_the_last_masters_bids, first_of_3, other_ring_had_the_master(1),
     cycle(), peer_bids(3, 3), cycles(6 * M), assert_false(bidding()))
CASE(elect_other_ring_bids_at_once_where_nobody_shows_the_masters, first_of_3,
     other_ring_had_the_master(1), peer_ring(3, 10, 4), cycles(2), assert_true(bidding()))

TEST(elect_held_bidder_is_acked_by_one_held_itself, second_of_3)
{
	/* All three nodes are in different partitions. The voting mark of node 3 holds back both
	 * node 1 and this node. */
	ring(2, qd_bit(2));
	peer_ring(1, 3, 1);
	peer_ring(3, 4, 4);
	peer_votes(3, 4);
	peer_bids(1, 3)->ext.flags |= QD_EXT_HELD_BACK;
	cycles(6 * M);
	assert_true(m.noted[QD_NOTE_BID] <= 1);
	assert_int_equal(acks(), 1);
}

/* ---- A bid from another partition ---- */

static void stranger_bids(void)
{
	peer_is_master(1, 7);
	cycles(2);
	assert_int_equal(m.cast, 1);
	peer(1)->state = QD_STATE_RUN;
	ring(2, 6);
	peer_ring(1, 3, 1);
	peer_bids(1, 3);
	forget();
}

/* Corosync may still count the vote that was cast before. */
CASE(stranger_is_not_acked_before_0_is_cast, second_of_3, m.hand_stuck = false, stranger_bids(),
     m.hand_stuck = true, cycles(3), is(m.cast, 0), is(acks(), 0))
CASE(stranger_is_acked_once_0_is_accepted_in_the_present_ring, second_of_3, stranger_bids(),
     cycle(), is(acks(), 0), cycle(), is(acks(), 1), is(m.cast, 0))

TEST(stranger_ack_after_another_ring_needs_another_0, second_of_3)
{
	stranger_bids();
	cycles(2);
	assert_int_equal(acks(), 1);
	m.hand_stuck = true; /* the withdrawal in the new membership stays unconfirmed */
	ring(5, 6);
	cycle();
	assert_int_equal(acks(), 0);
}

CASE(stranger_ack_with_a_refused_0_is_not_given, second_of_3, stranger_bids(), m.hand_stuck = true,
     cycle(), m.in.cs.polled_seq = m.s.vote.seq, m.in.cs.polled_accepted = false,
     m.in.cs.polled_cast = false, m.in.cs.polled_ring = m.in.cs.ring, express(50), is(acks(), 0))
CASE(stranger_that_gives_up_frees_the_vote, second_of_3, stranger_bids(), cycles(3), is(m.cast, 0),
     peer_bids(1, 0), peer_is_master(3, 6), cycles(3), is(m.cast, 1))

TEST(stranger_that_is_a_member_of_my_ring_needs_no_0, second_of_3)
{
	peer_is_master(3, 7);
	cycles(2);
	peer(3)->state = QD_STATE_RUN;
	peer_ring(1, 3, 1); /* node 1 has not recorded the current ring ID yet */
	peer_bids(1, 3);
	forget();
	cycle();
	assert_int_equal(acks(), 1);
	assert_int_equal(m.votes[0], 0);
}
