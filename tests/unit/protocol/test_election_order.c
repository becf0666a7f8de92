/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests which bid a node acknowledges (qdiskd/core/protocol/election.c): the order of bidders, and
 * bids from another partition. See doc/protocol.txt, "Election".
 */
#include "protocol_scene.h"

static uint32_t acks(void)
{
	const struct qd_block *b = written();

	return b->message == QD_MSG_ACK ? b->argument : 0;
}

/* Set up four nodes. Nodes 1 and 2, one of which is `self_id`, form ring ID 9. Nodes 3 and 4 form
 * ring ID 8. Node 4 is master, has stopped writing, and times out in the next cycle. */
static void other_ring_had_the_master(uint32_t self_id)
{
	cluster_of(self_id, 4);
	set_membership(9, 3);
	peers_are(3u & ~qd_bit(self_id), QD_STATE_RUN);
	peers_are(qd_bit(3), QD_STATE_RUN);
	peer_is_master(4, 12);
	peer_ring(3, 8, 12);
	peer_ring(4, 8, 12);
	until_it_runs();
	cycles(UPGRADE_WAIT + 2);
	m.heartbeating &= ~qd_bit(4);
	cycles(TKO);
	assert_int_equal(m.s.elect.last_master, 4);
	assert_int_equal(m.s.master, 4);
	reset_record();
}

/* ---- Acks and order ---- */

CASE(ack_carries_sequence_number_of_bid, second_of_3, peer_bids(1, 42), cycle(), is(acks(), 1),
     is(written()->sequence, 42))

TEST(bidder_with_higher_id_is_acked, second_of_3)
{
	/* Node 1 has not bid yet, so node 2 acknowledges node 3. */
	peer_bids(3, 5);
	cycle();
	assert_int_equal(acks(), 3);
}

CASE(lower_id_of_two_bidders_is_acked, second_of_3, peer_bids(3, 5), cycle(), peer_bids(1, 6),
     cycle(), is(acks(), 1))
CASE(ack_is_logged_once_per_bid, second_of_3, peer_bids(1, 42), cycles(5),
     is(m.logged[QD_LOGMSG_ACK], 1), peer_bids(1, 43), cycles(5), is(m.logged[QD_LOGMSG_ACK], 2))
CASE(ack_is_dropped_when_bidder_becomes_master, second_of_3, peer_bids(1, 42), cycle(),
     peer_bids(1, 0), peer_is_master(1, 7), cycle(), is(acks(), 0), is(m.cast, 1))

TEST(ack_and_bid_are_dropped_when_node_steps_down_for_score, second_of_3)
{
	peer_bids(1, 42);
	cycle();
	m.in.score = 0;
	cycles(12); /* this node steps down for node 1 */
	assert_int_equal(written()->message, QD_MSG_NONE);
	m.in.score = 1;
	peer(1)->state = QD_STATE_INIT;
	cycle();
	run_until_bid();
	m.in.score = 0;
	cycles(12); /* this node steps down for node 1 */
	assert_int_equal(written()->message, QD_MSG_NONE);
	assert_int_equal(written()->state, QD_STATE_NONE);
}

CASE(bid_is_dropped_when_corosync_disconnects, first_of_3, run_until_bid(),
     m.in.cs.connected = false, cycle(), is(written()->message, QD_MSG_NONE))
CASE(ack_is_dropped_when_bid_is_withdrawn, second_of_3, peer_bids(1, 42), cycle(), peer_bids(1, 0),
     cycle(), is(acks(), 0))
CASE(bid_of_initializing_peer_is_not_acked, second_of_3, peer_bids(1, 42)->state = QD_STATE_INIT,
     cycle(), is(acks(), 0))
CASE(bidder_withdraws_and_acks_better_bidder, second_of_3, peer(1)->state = QD_STATE_INIT,
     run_until_bid(), peer_bids(1, 3)->state = QD_STATE_RUN, cycle(), is(acks(), 1),
     is(m.logmsg[QD_LOGMSG_BID_RESCINDED].a, 1))
CASE(bidder_keeps_bid_against_worse_bidder, first_of_3, run_until_bid(), peer_bids(2, 3), cycle(),
     assert_true(bidding()))
CASE(held_bidder_ranks_after_unheld_bidder, second_of_3,
     peer_bids(1, 3)->ext.flags |= QD_EXT_HELD_BACK, peer_bids(3, 3), cycle(), is(acks(), 3))

TEST(bidder_in_partition_of_last_master_ranks_first, first_of_3)
{
	other_ring_had_the_master(2);
	cycle(); /* the master times out */
	peer_bids(1, 3);
	peer_bids(3, 3);
	m.in.cs.members = 7;
	cycle();
	assert_int_equal(acks(), 3);
}

CASE(bidder_order_ignores_partition_after_twice_master_wait, first_of_3,
     other_ring_had_the_master(2), cycle(), peer_bids(1, 3), peer_bids(3, 3), m.in.cs.members = 7,
     cycles(2 * MASTER_WAIT), is(acks(), 3), cycle(), is(acks(), 1))

/* One old bid is enough, because the bidders may disagree about the last master's partition. */
CASE(bidder_order_ignores_partition_if_only_one_bid_is_old, first_of_3,
     other_ring_had_the_master(2), cycle(), peer_bids(1, 3), m.in.cs.members = 7,
     cycles(2 * MASTER_WAIT), peer_bids(3, 3), cycle(), is(acks(), 1))

TEST(bid_age_restarts_with_new_or_resumed_bid, first_of_3)
{
	other_ring_had_the_master(2);
	cycle();
	m.in.cs.members = 7;
	peer_bids(1, 3);
	cycles(2 * MASTER_WAIT);
	peer_bids(1, 4); /* a new bid */
	peer_bids(3, 3);
	cycle();
	assert_int_equal(acks(), 3);
	peer_bids(1, 0);
	cycles(MASTER_WAIT);
	peer_bids(1, 4); /* the same bid, after a pause */
	cycle();
	assert_int_equal(acks(), 3);
}

/* The dead master's ring ID is often one that no node has any longer. */
TEST(bidder_order_ignores_ring_id_that_no_node_records, first_of_3)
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

CASE(other_partition_bids_after_twice_master_wait_without_bids, first_of_3,
     other_ring_had_the_master(1), m.acking = 2, cycles(2 * MASTER_WAIT - 1),
     assert_false(bidding()), cycle(), assert_true(bidding()))
CASE(other_partition_does_not_bid_while_partition_of_last_master_bids, first_of_3,
     other_ring_had_the_master(1), cycle(), peer_bids(3, 3), cycles(6 * MASTER_WAIT),
     assert_false(bidding()))
CASE(other_partition_bids_immediately_if_ring_id_of_last_master_is_gone, first_of_3,
     other_ring_had_the_master(1), peer_ring(3, 10, 4), cycles(2), assert_true(bidding()))

TEST(held_bidder_is_acked_by_node_that_would_be_held_too, second_of_3)
{
	/* All three nodes are in different partitions. The voting mark of node 3 holds back both
	 * node 1 and this node. */
	set_membership(2, qd_bit(2));
	peer_ring(1, 3, 1);
	peer_ring(3, 4, 4);
	peer_votes(3, 4);
	peer_bids(1, 3)->ext.flags |= QD_EXT_HELD_BACK;
	cycles(6 * MASTER_WAIT);
	assert_true(m.logged[QD_LOGMSG_BID] <= 1);
	assert_int_equal(acks(), 1);
}

/* ---- A bid from another partition ---- */

static void other_partition_bids(void)
{
	peer_is_master(1, 7);
	cycles(2);
	assert_int_equal(m.cast, 1);
	peer(1)->state = QD_STATE_RUN;
	set_membership(2, 6);
	peer_ring(1, 3, 1);
	peer_bids(1, 3);
	reset_record();
}

/* This node's voting mark keeps the bidder from voting while corosync may count the vote. */
CASE(bidder_in_other_partition_is_acked_without_withdrawal, second_of_3, other_partition_bids(),
     cycle(), is(acks(), 1), is(m.votes[0], 0), assert_true(has_voting_mark()))

CASE(vote_is_cast_again_after_bidder_in_other_partition_withdraws, second_of_3,
     other_partition_bids(), cycles(3), is(m.votes[1], 0), peer_bids(1, 0), peer_is_master(3, 6),
     cycles(3), is(m.cast, 1))

TEST(ack_to_member_with_outdated_ring_id_needs_no_withdrawal, second_of_3)
{
	peer_is_master(3, 7);
	cycles(2);
	peer(3)->state = QD_STATE_RUN;
	peer_ring(1, 3, 1); /* node 1 has not recorded the current ring ID yet */
	peer_bids(1, 3);
	reset_record();
	cycle();
	assert_int_equal(acks(), 1);
	assert_int_equal(m.votes[0], 0);
}
