/* Tests how a bidder becomes master, conflicts between two masters, and handover at shutdown
 * (qdiskd/protocol/election.c). See qdisk-rules(7), "Election". */
#include "protocol_scene.h"

/* ---- Becoming master ---- */

CASE(elect_all_acked_is_master_after_m_cycles, first_of_3, bids_after_w(), cycles(M - 1),
     is(m.s.role, QD_STATE_RUN), cycle(), is(m.s.role, QD_STATE_MASTER),
     is(m.noted[QD_NOTE_MASTER], 1), is(written()->message, QD_MSG_NONE),
     is(written()->state, QD_STATE_MASTER))
CASE(elect_master_is_said_once, first_of_3, peer_is_master(3, 7), cycles(5),
     is(m.noted[QD_NOTE_MASTER_IS], 1), is(m.note[QD_NOTE_MASTER_IS].node, 3),
     peer(3)->state = QD_STATE_NONE, cycles(5), is(m.noted[QD_NOTE_MASTER_LOST], 1),
     is(m.note[QD_NOTE_MASTER_LOST].node, 3))

TEST(elect_bid_that_did_not_land_does_not_age, first_of_3)
{
	cycles(W - 1);
	for (unsigned i = 0; i < M + 2; i++) {
		look();
		write_fails(10);
	}
	assert_int_equal(m.s.role, QD_STATE_RUN);
	assert_int_equal(m.s.elect.bid_ticks, 0);
}

TEST(elect_express_cycles_do_not_age_a_bid, first_of_3)
{
	bids_after_w();
	for (unsigned i = 1; i < 15; i++)
		express(10 * i + 20);
	assert_int_equal(m.s.role, QD_STATE_RUN);
}

/* Only an ack of the current bid counts. */
CASE(legacy_10_ack_of_an_older_bid_does_not_count, first_of_3, m.acking = qd_bit(2),
     peer(3)->message = QD_MSG_ACK, peer(3)->argument = 1, peer(3)->sequence = 0, bids_after_w(),
     cycles(2 * M - 1), is(m.s.role, QD_STATE_RUN))
CASE(elect_ack_for_another_does_not_count, first_of_3, m.acking = qd_bit(2), bids_after_w(),
     peer(3)->message = QD_MSG_ACK, peer(3)->argument = 2, peer(3)->sequence = written()->sequence,
     cycles(2 * M - 1), is(m.s.role, QD_STATE_RUN))
CASE(elect_nack_does_not_count, first_of_3, m.acking = qd_bit(2), bids_after_w(),
     peer(3)->message = QD_MSG_NACK, peer(3)->argument = 1, peer(3)->sequence = written()->sequence,
     cycles(2 * M - 1), is(m.s.role, QD_STATE_RUN))

/* A peer that never answers must not block the election indefinitely. */
CASE(legacy_09_mute_peer_blocks_for_2_m_cycles_only, first_of_3, m.acking = qd_bit(2),
     bids_after_w(), cycles(2 * M - 1), is(m.s.role, QD_STATE_RUN), cycle(),
     is(m.s.role, QD_STATE_MASTER))
CASE(legacy_09_starting_peer_has_no_say, first_of_3, m.acking = qd_bit(2),
     peer(3)->state = QD_STATE_INIT, bids_after_w(), cycles(M), is(m.s.role, QD_STATE_MASTER))

/* Otherwise two bidders could each consider itself the better one, ignore the other as not
 * answering, and both become master. */
CASE(elect_peer_that_bids_always_blocks, first_of_3, m.acking = qd_bit(2), bids_after_w(),
     peer_bids(3, 7), cycles(10 * M), is(m.s.role, QD_STATE_RUN), assert_true(bidding()))

TEST(elect_bid_of_a_peer_not_yet_up_again_blocks, first_of_3)
{
	peer_is_master(2, 7); /* prevents bids until node 3 has timed out */
	m.beating &= ~qd_bit(3);
	cycles(K + 2);
	peer(2)->state = QD_STATE_RUN;
	m.acking = qd_bit(2);
	bids_after_w();
	cycles(M - U);
	peers_are(qd_bit(3), QD_STATE_RUN);
	peer_bids(3, 7);
	cycles(U); /* node 3 bids, but is not up yet */
	assert_false(m.s.member[2].up);
	assert_int_equal(m.s.role, QD_STATE_RUN);
}

CASE(elect_alone_is_master, first_of_3, m.beating = 0, cycles(K + 1 + W + M), is(m.s.role, QD_STATE_MASTER))

/* ---- Two masters ---- */

TEST(elect_master_of_a_lower_id_makes_me_abdicate, first_of_3)
{
	cluster_of(2, 3);
	peers_are(4, QD_STATE_RUN);
	peers_are(1, QD_STATE_INIT);
	m.acking = 4;
	until_it_runs();
	cycles(W + M + 2);
	assert_int_equal(m.s.role, QD_STATE_MASTER);
	forget();
	peer_is_master(1, 7);
	look();
	assert_int_equal(m.s.role, QD_STATE_RUN);
	assert_int_equal(m.cast, 0); /* withdrawn in the same step */
	assert_int_equal(written()->state, QD_STATE_RUN);
	assert_int_equal(m.noted[QD_NOTE_ABDICATE], 1);
}

TEST(elect_master_of_a_higher_id_does_not_make_me_abdicate, master)
{
	peer_is_master(3, 7);
	cycle();
	assert_int_equal(m.s.role, QD_STATE_MASTER);
	assert_int_equal(m.noted[QD_NOTE_TWO_MASTERS], 1);
	assert_int_equal(m.cast, 0); /* a vote needs exactly one live master */
}

CASE(elect_abdicated_casts_for_the_other_once_counted_in, first_of_3,
     elect_master_of_a_lower_id_makes_me_abdicate(), write_done(10), cycles(2), is(m.cast, 1))
CASE(elect_master_remembers_its_ring_as_the_last_masters, master, ring(2, 7), cycle(),
     is(m.s.elect.last_master, 1),
     assert_true(qd_ring_equal(m.s.elect.last_master_ring, m.in.cs.ring)))
CASE(elect_abdicated_waits_w_again, first_of_3, elect_master_of_a_lower_id_makes_me_abdicate(),
     write_done(10), peer(1)->state = QD_STATE_INIT, cycles(W - 1), assert_false(bidding()),
     cycle(), assert_true(bidding()))

/* ---- Handover ---- */

static void leaves_to(uint32_t successor)
{
	peer(1)->state = QD_STATE_NONE;
	peer(1)->master_mask = 0;
	peer(1)->ext.flags = QD_EXT_LEAVING;
	peer(1)->ext.successor = successor;
}

CASE(handover_named_successor_is_master_at_the_first_tick, follower, leaves_to(2), cycle(),
     is(m.s.role, QD_STATE_MASTER), is(m.noted[QD_NOTE_TAKEOVER], 1), is(m.cast, 1),
     is(m.votes[0], 0))
CASE(handover_never_in_an_express_cycle, follower, leaves_to(2), express(50), is(m.s.role, QD_STATE_RUN))
CASE(handover_seen_by_an_express_cycle_first_is_taken_at_the_tick, follower, leaves_to(2),
     m.beating &= ~qd_bit(1), express(50), cycle(), is(m.s.role, QD_STATE_MASTER))
CASE(handover_to_another_is_not_taken, follower, leaves_to(3), cycle(), is(m.s.role, QD_STATE_RUN))

/* A successor that was stalled must not take over when it resumes. */
TEST(handover_missed_at_its_first_tick_is_gone, follower)
{
	m.s.p.t.upgrade_wait = 50; /* prevents a bid during the test */
	m.s.role_ticks = 0;
	leaves_to(3);
	cycle();
	leaves_to(2);
	cycles(3);
	assert_int_equal(m.s.role, QD_STATE_RUN);
}

CASE(handover_after_a_wake_up_is_not_taken, follower, leaves_to(2), m.tick_ms += L1 - I, cycle(),
     is(m.s.role, QD_STATE_RUN))
CASE(handover_from_another_ring_is_not_taken, follower, peer_ring(1, 77, 7), leaves_to(2), cycle(),
     is(m.s.role, QD_STATE_RUN))
CASE(handover_while_somebody_bids_is_not_taken, follower, peer_bids(3, 3), leaves_to(2), cycle(),
     is(m.s.role, QD_STATE_RUN))
CASE(handover_against_a_voting_mark_is_not_taken, follower, peer_votes(3, 4), leaves_to(2), cycle(),
     is(m.s.role, QD_STATE_RUN))

TEST(handover_from_one_that_was_no_live_master_is_not_taken, follower)
{
	m.beating &= ~qd_bit(1);
	cycles(K + 1); /* the master has timed out */
	m.beating |= qd_bit(1);
	leaves_to(2);
	cycle();
	assert_int_equal(m.s.role, QD_STATE_RUN);
}

CASE(handover_without_the_leaving_flag_is_an_election, follower, leaves_to(2),
     peer(1)->ext.flags = 0, cycle(), is(m.s.role, QD_STATE_RUN))

/* ---- Quorum mismatch ---- */

/* Node 3 is in another partition, and advertises a quorum that it reaches alone. */
static void counts_otherwise(void)
{
	ring(9, 3);
	peer_ring(3, 8, 4);
	peer(3)->ext.quorum = 1;
}

CASE(count_otherwise_and_nobody_bids, first_of_3, counts_otherwise(), cycles(W + 5), is(m.noted[QD_NOTE_BID], 0))
/* The next change of the votes could make this partition quorate with the disk. */
CASE(count_otherwise_and_nobody_bids_without_a_quorum_either, first_of_3, counts_otherwise(),
     m.s.p.expected = 9, m.in.cs.quorum = 5, cycles(W + 5), is(m.noted[QD_NOTE_BID], 0))
CASE(count_otherwise_holds_when_that_slot_becomes_unreadable, first_of_3, counts_otherwise(), cycle(),
     m.slot[2].result = QD_SLOT_CORRUPT, cycle(), is(quorate_elsewhere(&m.s), 3))
CASE(count_otherwise_ends_a_bid, first_of_3, bids_after_w(), counts_otherwise(), cycle(), assert_false(bidding()))
CASE(count_otherwise_and_nobody_takes_over, follower, counts_otherwise(), cycle(), leaves_to(2),
     cycle(), is(m.noted[QD_NOTE_TAKEOVER], 0))

/* ---- A slower peer ---- */

TEST(elect_m_cycles_are_those_of_the_slowest_node, first_of_3)
{
	peer(3)->ext.interval_ms = 2 * I;
	while (!bidding())
		cycle();
	cycles(2 * M - 1);
	assert_int_equal(m.s.role, QD_STATE_RUN);
	cycle();
	assert_int_equal(m.s.role, QD_STATE_MASTER);
}
