/* Tests when a node bids for master, and which voting marks hold its bid back
 * (qdiskd/protocol/election.c). See qdisk-rules(7), "Election". */
#include "protocol_scene.h"

/* ---- Bids ---- */

CASE(elect_bid_waits_w_cycles, first_of_3, cycles(W - 1), assert_false(bidding()), cycle(),
     assert_true(bidding()))
CASE(elect_not_the_lowest_of_its_ring_does_not_bid, second_of_3, cycles(5 * M), is(m.noted[QD_NOTE_BID], 0))
CASE(elect_lowest_initialising_only_leaves_the_bid_to_me, second_of_3,
     peer(1)->state = QD_STATE_INIT, bids_after_w())

TEST(elect_lowest_of_its_ring_bids_whoever_is_lower_elsewhere, second_of_3)
{
	ring(2, 6); /* node 1 is up, in another partition */
	peer_ring(1, 3, 1);
	bids_after_w();
}

CASE(elect_with_a_live_master_nobody_bids, first_of_3, peer_is_master(3, 7), cycles(5 * M),
     is(m.noted[QD_NOTE_BID], 0))

/* A master stays live until it has missed more than tko updates. */
CASE(elect_master_that_missed_k_is_still_live, follower, m.beating &= ~qd_bit(1), cycles(K),
     is(m.s.master, 1), cycle(), is(m.s.master, 0))
CASE(elect_unreadable_master_is_live_up_to_k, follower, m.slot[0].result = QD_SLOT_CORRUPT,
     cycles(K), is(m.s.master, 1), cycle(), is(m.s.master, 0))

TEST(elect_never_before_a_tick, first_of_3)
{
	cycles(W - 1);
	for (unsigned i = 1; i < 19; i++)
		express(10 * i);
	assert_false(bidding());
}

TEST(elect_bid_sequence_is_new_for_each_bid, first_of_3)
{
	uint16_t before;

	m.acking = 0;
	bids_after_w();
	before = written()->sequence;
	peer_bids(2, 1); /* a worse bidder, because node 1 has the lower ID */
	alarm_at(L1);
	m.tick_ms += L1 - I + 20;
	cycle(); /* the first cycle after the stall withdraws the bid */
	assert_false(bidding());
	peer_bids(2, 0);
	cycles(2);
	assert_true(bidding());
	assert_int_not_equal(written()->sequence, before);
}

CASE(elect_wake_up_rescinds_the_bid, first_of_3, m.acking = 0, bids_after_w(), m.tick_ms += L1 - I,
     cycle(), assert_false(bidding()), is(m.noted[QD_NOTE_BID_RESCINDED], 1))
CASE(elect_wake_up_makes_nobody_master, first_of_3, bids_after_w(), cycles(M - 1),
     m.tick_ms += L1 - I, cycle(), is(m.s.role, QD_STATE_RUN))

TEST(elect_wake_up_starts_no_bid, first_of_3)
{
	cycles(W - 1);
	m.tick_ms += L1 - I;
	cycle(); /* the first tick after upgrade_wait */
	assert_false(bidding());
	assert_int_equal(m.noted[QD_NOTE_BID], 0);
}

CASE(elect_stopping_starts_no_bid, first_of_3, cycles(W - 1), m.hand_stuck = true,
     event(QD_EV_STOP, 50), cycle(), assert_false(bidding()), is(m.noted[QD_NOTE_BID], 0))
CASE(elect_sequence_is_never_0, first_of_3, m.s.elect.bid_sequence = 65535, bids_after_w(),
     is(written()->sequence, 1))
CASE(elect_stopping_bids_no_more, first_of_3, bids_after_w(), event(QD_EV_STOP, 50), cycle(),
     assert_false(bidding()))
CASE(elect_foreign_block_in_my_slot_starts_no_bid, first_of_3, cycles(W - 1),
     m.slot[0].block.incarnation = 0xF00, cycle(), assert_false(bidding()))

/* The bidder reads again as soon as the master has certainly given up its role, without waiting
 * for the next tick. */
TEST(elect_mute_master_that_holds_the_bid_is_read_again_in_time, follower)
{
	uint64_t new_life_ms;

	m.s.p.t.tko = 2 * K;
	m.s.p.death_ms = 12 * I; /* the election ends before heartbeat_timeout */
	times_known();
	new_life_ms = m.tick_ms + qd_law_drift_ms(&m.s.p.t, qd_law_replaced_ms(&m.s.p.t));
	ring(2, 6);
	m.beating &= ~qd_bit(1);
	while (m.tick_ms + I < new_life_ms)
		cycle();
	assert_true(m.s.elect.bid_held);
	assert_int_equal(m.s.wake_ms, new_life_ms);
	forget();
	alarm_at(new_life_ms - 1 - m.tick_ms);
	assert_false(m.express);
	event(QD_EV_RING, new_life_ms - m.tick_ms);
	assert_true(m.express);
}

/* ---- The voting mark ---- */

/* Node 3 is in another partition and votes there. */
static void rival_votes(void)
{
	ring(2, 3);
	peer_ring(3, 3, 4);
	peer_votes(3, 4);
	peer(3)->state = QD_STATE_INIT; /* keeps it out of the election */
	m.acking = 2;
}

TEST(elect_mark_without_me_holds_the_bid, first_of_3)
{
	rival_votes();
	bids_after_w();
	cycles(20 * M);
	assert_int_equal(m.s.role, QD_STATE_RUN);
	assert_true(bidding());
	assert_true(written()->ext.flags & QD_EXT_HELD_BACK);
}

CASE(elect_held_bid_is_said_once, first_of_3, rival_votes(), cycles(W + 5 * M),
     is(m.noted[QD_NOTE_BID_HELD], 1), is(m.note[QD_NOTE_BID_HELD].node, 3))
CASE(elect_mark_set_after_the_bid_holds_it, first_of_3, rival_votes(), peer(3)->ext.flags = 0,
     bids_after_w(), peer_votes(3, 4), cycles(5 * M), is(m.s.role, QD_STATE_RUN),
     is(m.noted[QD_NOTE_BID_HELD], 1))
CASE(elect_mark_with_me_holds_nobody, first_of_3, rival_votes(), peer_votes(3, 5), bids_after_w(),
     cycles(M), is(m.s.role, QD_STATE_MASTER))
CASE(elect_mark_cleared_frees_the_bid, first_of_3, rival_votes(), bids_after_w(), cycles(3 * M),
     peer(3)->ext.flags = 0, cycle(), is(m.s.role, QD_STATE_MASTER))

TEST(elect_mark_of_a_silent_node_holds_for_z, first_of_3)
{
	uint64_t beat_ms;

	rival_votes();
	bids_after_w();
	beat_ms = m.tick_ms;
	m.beating &= ~qd_bit(3);
	m.s.p.fencing = false;
	while (m.tick_ms + I < beat_ms + Z)
		cycle();
	assert_int_equal(m.s.role, QD_STATE_RUN);
	cycle();
	assert_int_equal(m.s.role, QD_STATE_MASTER);
}

CASE(elect_unreadable_slot_holds_the_bid, first_of_3, m.slot[2].result = QD_SLOT_CORRUPT,
     cycles(W + 10 * M), is(m.s.role, QD_STATE_RUN))

TEST(elect_mark_of_a_fenced_node_that_writes_on_makes_wait, first_of_3)
{
	struct qd_block live;

	rival_votes();
	cycles(U + 2);
	live = *peer(3);
	evict(3, 2, live.incarnation);
	peer(3)->ext.flags |= QD_EXT_FENCED;
	cycle();
	assert_false(mark_makes_wait(&m.s, 3, m.tick_ms));
	live.ext.beat += 5; /* the fence agent falsely reported success */
	*peer(3) = live;
	cycle();
	assert_true(mark_makes_wait(&m.s, 3, m.tick_ms));
}
