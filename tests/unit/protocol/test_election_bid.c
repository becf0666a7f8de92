/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests when a node bids for master, and which voting marks hold its bid back
 * (qdiskd/core/protocol/election.c). See doc/protocol.txt, "Election". */
#include "protocol_scene.h"

/* ---- Bids ---- */

CASE(bid_starts_after_upgrade_wait, first_of_3, cycles(UPGRADE_WAIT - 1), assert_false(bidding()),
     cycle(), assert_true(bidding()))
CASE(larger_upgrade_wait_delays_the_bid, first_of_3, m.s.params.timings.upgrade_wait = 5, cycles(4),
     assert_false(bidding()), cycle(), assert_true(bidding()))
CASE(node_does_not_bid_if_lower_id_runs_in_its_partition, second_of_3, cycles(5 * MASTER_WAIT),
     is(m.logged[QD_LOGMSG_BID], 0))
CASE(node_bids_if_lower_id_is_still_initializing, second_of_3, peer(1)->state = QD_STATE_INIT,
     run_until_bid())

TEST(node_bids_if_lower_id_is_in_other_partition, second_of_3)
{
	set_membership(2, 6); /* node 1 is up, in another partition */
	peer_ring(1, 3, 1);
	run_until_bid();
}

CASE(node_does_not_bid_while_master_is_live, first_of_3, peer_is_master(3, 7),
     cycles(5 * MASTER_WAIT), is(m.logged[QD_LOGMSG_BID], 0))

/* A master stays live until it has missed more than tko updates. */
CASE(master_stays_live_for_tko_missed_updates, follower, m.heartbeating &= ~qd_bit(1), cycles(TKO),
     is(m.s.master, 1), cycle(), is(m.s.master, 0))
CASE(master_with_unreadable_slot_stays_live_for_tko_updates, follower,
     m.slot[0].result = QD_SLOT_CORRUPT, cycles(TKO), is(m.s.master, 1), cycle(), is(m.s.master, 0))

TEST(bid_does_not_start_in_immediate_cycle, first_of_3)
{
	cycles(UPGRADE_WAIT - 1);
	for (unsigned i = 1; i < 19; i++)
		immediate_cycle(10 * i);
	assert_false(bidding());
}

TEST(each_bid_has_new_sequence_number, first_of_3)
{
	uint16_t before;

	m.acking = 0;
	run_until_bid();
	before = written()->sequence;
	peer_bids(2, 1); /* a worse bidder, because node 1 has the lower ID */
	alarm_at(WITHDRAW_TIMEOUT);
	m.tick_ms += WITHDRAW_TIMEOUT - INTERVAL + 20;
	cycle(); /* the first cycle after the stall withdraws the bid */
	assert_false(bidding());
	peer_bids(2, 0);
	cycles(2);
	assert_true(bidding());
	assert_int_not_equal(written()->sequence, before);
}

CASE(bid_is_withdrawn_after_stall, first_of_3, m.acking = 0, run_until_bid(),
     m.tick_ms += WITHDRAW_TIMEOUT - INTERVAL, cycle(), assert_false(bidding()),
     is(m.logged[QD_LOGMSG_BID_RESCINDED], 1))
CASE(bid_does_not_win_in_first_cycle_after_stall, first_of_3, run_until_bid(),
     cycles(MASTER_WAIT - 1), m.tick_ms += WITHDRAW_TIMEOUT - INTERVAL, cycle(),
     is(m.s.role, QD_STATE_RUN))

TEST(bid_does_not_start_in_first_cycle_after_stall, first_of_3)
{
	cycles(UPGRADE_WAIT - 1);
	m.tick_ms += WITHDRAW_TIMEOUT - INTERVAL;
	cycle(); /* the first tick after upgrade_wait */
	assert_false(bidding());
	assert_int_equal(m.logged[QD_LOGMSG_BID], 0);
}

CASE(bid_does_not_start_during_shutdown, first_of_3, cycles(UPGRADE_WAIT - 1),
     m.votes_unanswered = true, event(QD_INPUT_STOP, 50), cycle(), assert_false(bidding()),
     is(m.logged[QD_LOGMSG_BID], 0))
CASE(bid_sequence_number_skips_zero, first_of_3, m.s.elect.bid_sequence = 65535, run_until_bid(),
     is(written()->sequence, 1))
CASE(bid_is_withdrawn_on_shutdown, first_of_3, run_until_bid(), event(QD_INPUT_STOP, 50), cycle(),
     assert_false(bidding()))
CASE(bid_does_not_start_with_foreign_block_in_own_slot, first_of_3, cycles(UPGRADE_WAIT - 1),
     m.slot[0].block.incarnation = 0xF00, cycle(), assert_false(bidding()))

/* The bidder reads again as soon as the master has certainly given up its role, without waiting
 * for the next tick. */
TEST(held_bidder_reads_again_as_soon_as_old_master_must_have_timed_out, follower)
{
	uint64_t incarnation_end_ms;

	m.s.params.timings.tko = 2 * TKO;
	m.s.params.eviction_timeout_ms =
		12 * INTERVAL; /* the election ends before heartbeat_timeout */
	timings_settle();
	incarnation_end_ms =
		m.tick_ms +
		qd_with_drift_ms(&m.s.params.timings, qd_heartbeat_timeout_ms(&m.s.params.timings));
	m.heartbeating &= ~qd_bit(1);
	while (m.tick_ms + INTERVAL < incarnation_end_ms)
		cycle();
	assert_true(m.s.elect.bid_held);
	assert_int_equal(m.s.wake_ms, incarnation_end_ms);
	reset_record();
	alarm_at(incarnation_end_ms - 1 - m.tick_ms);
	assert_false(m.immediate_requested);
	event(QD_INPUT_COROSYNC, incarnation_end_ms - m.tick_ms);
	assert_true(m.immediate_requested);
}

TEST(dead_master_is_replaced_as_soon_as_corosync_has_dropped_it, follower)
{
	m.s.params.timings.tko = 4 * TKO;
	m.s.params.eviction_timeout_ms = 12 * INTERVAL;
	timings_settle();
	m.acking = qd_bit(3);
	peer_ring(1, 1, 7);
	stop_heartbeats(1, 16);
	assert_true(peer_state(1)->dead && m.s.elect.bid_held);
	set_membership(2, 6);
	immediate_cycle(50);
	is(m.s.role, QD_STATE_MASTER);
}

/* ---- The voting mark ---- */

/* Node 3 is in another partition and votes there. */
static void other_partition_votes(void)
{
	set_membership(2, 3);
	peer_ring(3, 3, 4);
	peer_votes(3, 4);
	peer(3)->state = QD_STATE_INIT; /* keeps it out of the election */
	m.acking = 2;
}

TEST(bid_is_held_by_voting_mark_whose_view_excludes_bidder, first_of_3)
{
	other_partition_votes();
	run_until_bid();
	cycles(20 * MASTER_WAIT);
	assert_int_equal(m.s.role, QD_STATE_RUN);
	assert_true(bidding());
	assert_true(written()->ext.flags & QD_EXT_HELD_BACK);
}

CASE(held_bid_is_logged_once, first_of_3, other_partition_votes(),
     cycles(UPGRADE_WAIT + 5 * MASTER_WAIT), is(m.logged[QD_LOGMSG_BID_HELD], 1),
     is(m.logmsg[QD_LOGMSG_BID_HELD].node, 3))
CASE(bid_is_held_by_voting_mark_that_appears_later, first_of_3, other_partition_votes(),
     peer(3)->ext.flags = 0, run_until_bid(), peer_votes(3, 4), cycles(5 * MASTER_WAIT),
     is(m.s.role, QD_STATE_RUN), is(m.logged[QD_LOGMSG_BID_HELD], 1))
CASE(bid_is_not_held_by_voting_mark_whose_view_includes_bidder, first_of_3, other_partition_votes(),
     peer_votes(3, 5), run_until_bid(), cycles(MASTER_WAIT), is(m.s.role, QD_STATE_MASTER))
CASE(held_bid_wins_when_voting_mark_is_cleared, first_of_3, other_partition_votes(),
     run_until_bid(), cycles(3 * MASTER_WAIT), peer(3)->ext.flags = 0, cycle(),
     is(m.s.role, QD_STATE_MASTER))

TEST(voting_mark_of_timed_out_peer_holds_bid_for_vote_expiry_wait, first_of_3)
{
	uint64_t heartbeat_ms;

	other_partition_votes();
	run_until_bid();
	heartbeat_ms = m.tick_ms;
	m.heartbeating &= ~qd_bit(3);
	m.s.params.fencing = false;
	while (m.tick_ms + INTERVAL < heartbeat_ms + VOTE_EXPIRY_WAIT)
		cycle();
	assert_int_equal(m.s.role, QD_STATE_RUN);
	cycle();
	assert_int_equal(m.s.role, QD_STATE_MASTER);
}

CASE(bid_is_held_by_unreadable_slot, first_of_3, set_membership(2, 3),
     m.slot[2].result = QD_SLOT_CORRUPT, cycles(UPGRADE_WAIT + 10 * MASTER_WAIT),
     is(m.s.role, QD_STATE_RUN))

/* Each view of a member contains that member, whatever mark its slot may hide. */
CASE(bid_is_not_held_by_unreadable_slot_of_member, first_of_3, m.slot[2].result = QD_SLOT_CORRUPT,
     cycles(UPGRADE_WAIT + 10 * MASTER_WAIT), is(m.s.role, QD_STATE_MASTER))

TEST(voting_mark_counts_again_if_fenced_peer_keeps_writing, first_of_3)
{
	struct qd_block live;

	other_partition_votes();
	cycles(TKO_UP + 2);
	live = *peer(3);
	evict_as_fenced(3, 2);
	cycle();
	assert_false(qd_guard_mark_conflicts(&m.s.guard, &m.s.params, 3));
	live.ext.heartbeat_seq += 5; /* the fence agent falsely reported success */
	*peer(3) = live;
	cycle();
	assert_true(qd_guard_mark_conflicts(&m.s.guard, &m.s.params, 3));
}
