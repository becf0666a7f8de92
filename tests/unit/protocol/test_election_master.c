/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests how a bidder becomes master, conflicts between two masters, and handover at shutdown
 * (qdiskd/core/protocol/election.c). See doc/protocol.txt, "Election". */
#include "protocol_scene.h"

/* ---- Becoming master ---- */

CASE(bidder_with_all_acks_becomes_master_after_master_wait, first_of_3, run_until_bid(),
     cycles(MASTER_WAIT - 1), is(m.s.role, QD_STATE_RUN), cycle(), is(m.s.role, QD_STATE_MASTER),
     is(m.logged[QD_LOGMSG_MASTER], 1), is(written()->message, QD_MSG_NONE),
     is(written()->state, QD_STATE_MASTER))
CASE(larger_master_wait_delays_the_new_master, first_of_3, m.s.params.timings.master_wait = 6,
     run_until_bid(), cycles(5), is(m.s.role, QD_STATE_RUN), cycle(), is(m.s.role, QD_STATE_MASTER))
CASE(new_and_lost_master_are_each_logged_once, first_of_3, peer_is_master(3, 7), cycles(5),
     is(m.logged[QD_LOGMSG_MASTER_IS], 1), is(m.logmsg[QD_LOGMSG_MASTER_IS].node, 3),
     peer(3)->state = QD_STATE_NONE, cycles(5), is(m.logged[QD_LOGMSG_MASTER_LOST], 1),
     is(m.logmsg[QD_LOGMSG_MASTER_LOST].node, 3))

TEST(bid_does_not_age_while_its_write_fails, first_of_3)
{
	cycles(UPGRADE_WAIT - 1);
	for (unsigned i = 0; i < MASTER_WAIT + 2; i++) {
		tick_and_read();
		write_fails(10);
	}
	assert_int_equal(m.s.role, QD_STATE_RUN);
	assert_int_equal(m.s.elect.bid_ticks, 0);
}

TEST(bid_does_not_age_in_immediate_cycles, first_of_3)
{
	run_until_bid();
	for (unsigned i = 1; i < 15; i++)
		immediate_cycle(10 * i + 20);
	assert_int_equal(m.s.role, QD_STATE_RUN);
}

/* Only an ack of the current bid counts. */
CASE(legacy_10_ack_of_older_bid_does_not_count, first_of_3, m.acking = qd_bit(2),
     peer(3)->message = QD_MSG_ACK, peer(3)->argument = 1, peer(3)->sequence = 0, run_until_bid(),
     cycles(2 * MASTER_WAIT - 1), is(m.s.role, QD_STATE_RUN))
CASE(ack_for_other_bidder_does_not_count, first_of_3, m.acking = qd_bit(2), run_until_bid(),
     peer(3)->message = QD_MSG_ACK, peer(3)->argument = 2, peer(3)->sequence = written()->sequence,
     cycles(2 * MASTER_WAIT - 1), is(m.s.role, QD_STATE_RUN))
CASE(nack_does_not_count_as_ack, first_of_3, m.acking = qd_bit(2), run_until_bid(),
     peer(3)->message = QD_MSG_NACK, peer(3)->argument = 1, peer(3)->sequence = written()->sequence,
     cycles(2 * MASTER_WAIT - 1), is(m.s.role, QD_STATE_RUN))

/* A peer that never answers must not block the election indefinitely. */
CASE(legacy_09_missing_ack_blocks_bid_only_for_twice_master_wait, first_of_3, m.acking = qd_bit(2),
     run_until_bid(), cycles(2 * MASTER_WAIT - 1), is(m.s.role, QD_STATE_RUN), cycle(),
     is(m.s.role, QD_STATE_MASTER))
CASE(legacy_09_initializing_peer_need_not_acknowledge_bid, first_of_3, m.acking = qd_bit(2),
     peer(3)->state = QD_STATE_INIT, run_until_bid(), cycles(MASTER_WAIT),
     is(m.s.role, QD_STATE_MASTER))

/* Otherwise two bidders could each consider itself the better one, ignore the other as not
 * answering, and both become master. */
CASE(competing_bid_blocks_election_without_time_limit, first_of_3, m.acking = qd_bit(2),
     run_until_bid(), peer_bids(3, 7), cycles(10 * MASTER_WAIT), is(m.s.role, QD_STATE_RUN),
     assert_true(bidding()))

TEST(competing_bid_blocks_election_even_if_peer_is_not_up, first_of_3)
{
	peer_is_master(2, 7); /* prevents bids until node 3 has timed out */
	m.heartbeating &= ~qd_bit(3);
	cycles(TKO + 2);
	peer(2)->state = QD_STATE_RUN;
	m.acking = qd_bit(2);
	run_until_bid();
	cycles(MASTER_WAIT - TKO_UP);
	peers_are(qd_bit(3), QD_STATE_RUN);
	peer_bids(3, 7);
	cycles(TKO_UP); /* node 3 bids, but is not up yet */
	assert_false(m.s.peer[2].up);
	assert_int_equal(m.s.role, QD_STATE_RUN);
}

CASE(only_remaining_node_becomes_master, first_of_3, m.heartbeating = 0,
     cycles(TKO + 1 + UPGRADE_WAIT + MASTER_WAIT), is(m.s.role, QD_STATE_MASTER))

/* ---- Two masters ---- */

TEST(master_steps_down_for_second_master_with_lower_id, first_of_3)
{
	cluster_of(2, 3);
	peers_are(4, QD_STATE_RUN);
	peers_are(1, QD_STATE_INIT);
	m.acking = 4;
	until_it_runs();
	cycles(UPGRADE_WAIT + MASTER_WAIT + 2);
	assert_int_equal(m.s.role, QD_STATE_MASTER);
	reset_record();
	peer_is_master(1, 7);
	tick_and_read();
	assert_int_equal(m.s.role, QD_STATE_RUN);
	assert_int_equal(m.votes[0], 0); /* the new master's quorate set contains this node */
	assert_int_equal(written()->state, QD_STATE_RUN);
	assert_int_equal(m.logged[QD_LOGMSG_ABDICATE], 1);
}

TEST(master_stays_but_withdraws_vote_if_second_master_has_higher_id, master)
{
	peer_is_master(3, 7);
	cycle();
	assert_int_equal(m.s.role, QD_STATE_MASTER);
	assert_int_equal(m.logged[QD_LOGMSG_TWO_MASTERS], 1);
	assert_int_equal(m.cast, 0); /* a vote needs exactly one live master */
}

CASE(former_master_casts_vote_once_in_quorate_set_of_new_master, first_of_3,
     master_steps_down_for_second_master_with_lower_id(), write_done(10), cycles(2), is(m.cast, 1))
CASE(master_records_own_ring_id_as_that_of_last_master, master, set_membership(2, 7), cycle(),
     is(m.s.elect.last_master, 1),
     assert_true(qd_ring_id_equal(m.s.elect.last_master_ring, m.in.cs.ring)))
CASE(former_master_waits_upgrade_wait_before_bidding_again, first_of_3,
     master_steps_down_for_second_master_with_lower_id(), write_done(10),
     peer(1)->state = QD_STATE_INIT, cycles(UPGRADE_WAIT - 1), assert_false(bidding()), cycle(),
     assert_true(bidding()))

/* ---- A bid against a master ---- */

static void wakes_to_a_bid(void)
{
	for (unsigned i = 0; i < MASTER_WAIT; i++)
		tick();
	m.acking = 0;
	peer_bids(2, 7);
	tick_and_read();
}

TEST(master_yields_to_a_bid_after_a_pause, master)
{
	wakes_to_a_bid();
	is(m.logged[QD_LOGMSG_YIELD_TO_BID], 1);
	is(m.s.role, QD_STATE_RUN);
}

TEST(master_that_has_not_paused_ignores_a_bid, master)
{
	m.acking = 0;
	peer_bids(2, 7);
	cycles(2);
	is(m.s.role, QD_STATE_MASTER);
}

TEST(paused_master_ignores_a_bid_from_another_membership, master)
{
	peer_ring(2, m.in.cs.ring.seq + 1, 7);
	wakes_to_a_bid();
	is(m.s.role, QD_STATE_MASTER);
}

/* ---- Handover ---- */

static void leaves_to(uint32_t successor)
{
	peer(1)->state = QD_STATE_NONE;
	peer(1)->quorate_set = 0;
	peer(1)->ext.flags = QD_EXT_LEAVING;
	peer(1)->ext.successor = successor;
}

CASE(handover_makes_successor_master_at_first_tick, follower, leaves_to(2), cycle(),
     is(m.s.role, QD_STATE_MASTER), is(m.logged[QD_LOGMSG_TAKEOVER], 1), is(m.cast, 1),
     is(m.votes[0], 0))
CASE(handover_is_not_accepted_in_immediate_cycle, follower, leaves_to(2), immediate_cycle(50),
     is(m.s.role, QD_STATE_RUN))
CASE(handover_first_seen_in_immediate_cycle_is_accepted_at_next_tick, follower, leaves_to(2),
     m.heartbeating &= ~qd_bit(1), immediate_cycle(50), cycle(), is(m.s.role, QD_STATE_MASTER))
CASE(handover_to_other_node_is_ignored, follower, leaves_to(3), cycle(), is(m.s.role, QD_STATE_RUN))

/* A successor that was stalled must not take over when it resumes. */
TEST(handover_expires_after_first_tick, follower)
{
	m.s.params.timings.upgrade_wait = 50; /* prevents a bid during the test */
	m.s.role_ticks = 0;
	leaves_to(3);
	cycle();
	leaves_to(2);
	cycles(3);
	assert_int_equal(m.s.role, QD_STATE_RUN);
}

CASE(handover_is_not_accepted_after_stall, follower, leaves_to(2),
     m.tick_ms += WITHDRAW_TIMEOUT - INTERVAL, cycle(), is(m.s.role, QD_STATE_RUN))
CASE(handover_is_not_accepted_from_other_ring_id, follower, peer_ring(1, 77, 7), leaves_to(2),
     cycle(), is(m.s.role, QD_STATE_RUN))
CASE(handover_is_not_accepted_while_peer_bids, follower, peer_bids(3, 3), leaves_to(2), cycle(),
     is(m.s.role, QD_STATE_RUN))
CASE(handover_is_not_accepted_while_voting_mark_blocks_takeover, follower, set_membership(2, 3),
     cycle(), peer_votes(3, 4), leaves_to(2), cycle(), is(m.s.role, QD_STATE_RUN))

TEST(handover_is_not_accepted_from_timed_out_master, follower)
{
	m.heartbeating &= ~qd_bit(1);
	cycles(TKO + 1); /* the master has timed out */
	m.heartbeating |= qd_bit(1);
	leaves_to(2);
	cycle();
	assert_int_equal(m.s.role, QD_STATE_RUN);
}

CASE(handover_is_not_accepted_without_shutdown_record, follower, leaves_to(2),
     peer(1)->ext.flags = 0, cycle(), is(m.s.role, QD_STATE_RUN))

/* ---- Quorum mismatch ---- */

/* Node 3 is in another partition, and advertises a quorum that it reaches alone. */
static void quorum_mismatch(void)
{
	set_membership(9, 3);
	peer_ring(3, 8, 4);
	peer(3)->ext.quorum = 1;
}

CASE(quorum_mismatch_prevents_bid, first_of_3, quorum_mismatch(), cycles(UPGRADE_WAIT + 5),
     is(m.logged[QD_LOGMSG_BID], 0))
/* The next change of the votes could make this partition quorate with the disk. */
CASE(quorum_mismatch_prevents_bid_even_if_partition_cannot_be_quorate, first_of_3,
     quorum_mismatch(), m.s.params.expected = 9, m.in.cs.quorum = 5, cycles(UPGRADE_WAIT + 5),
     is(m.logged[QD_LOGMSG_BID], 0))
CASE(quorum_mismatch_persists_when_slot_becomes_unreadable, first_of_3, quorum_mismatch(), cycle(),
     m.slot[2].result = QD_SLOT_CORRUPT, cycle(),
     is(qd_guard_quorum_mismatch(&m.s.guard, &m.s.params), 3))
CASE(quorum_mismatch_withdraws_bid, first_of_3, run_until_bid(), quorum_mismatch(), cycle(),
     assert_false(bidding()))
CASE(quorum_mismatch_prevents_handover, follower, quorum_mismatch(), cycle(), leaves_to(2), cycle(),
     is(m.logged[QD_LOGMSG_TAKEOVER], 0))

/* ---- A slower peer ---- */

TEST(master_wait_is_counted_in_cycles_of_slowest_node, first_of_3)
{
	peer(3)->ext.interval_ms = 2 * INTERVAL;
	while (!bidding())
		cycle();
	cycles(2 * MASTER_WAIT - 1);
	assert_int_equal(m.s.role, QD_STATE_RUN);
	cycle();
	assert_int_equal(m.s.role, QD_STATE_MASTER);
}
