/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests how heartbeats and missed updates are counted, and when a peer is up or has timed out
 * (qdiskd/core/protocol/peer.c). See doc/protocol.txt, "Peer states". */
#include "protocol_scene.h"

/* ---- Up ---- */

TEST(peer_is_not_up_after_tko_up_heartbeats, fresh)
{
	cycle(); /* the first read of the slot */
	peers_are(qd_bit(3), QD_STATE_RUN);
	cycles(TKO_UP);
	assert_false(peer_state(3)->up);
}

CASE(peer_is_up_after_more_than_tko_up_heartbeats, fresh, cycle(),
     peers_are(qd_bit(3), QD_STATE_RUN), cycles(TKO_UP + 1), assert_true(peer_state(3)->up),
     is(m.logged[QD_LOGMSG_NODE_UP], 1))
CASE(larger_tko_up_needs_more_heartbeats, fresh, m.s.params.timings.tko_up = 5, cycle(),
     peers_are(qd_bit(3), QD_STATE_RUN), cycles(5), assert_false(peer_state(3)->up), cycle(),
     assert_true(peer_state(3)->up))
CASE(initializing_peer_with_heartbeats_is_up, fresh, peers_are(qd_bit(3), QD_STATE_INIT),
     cycles(TKO_UP + 2), assert_true(peer_state(3)->up))
CASE(peer_in_state_none_is_not_up_despite_heartbeats, fresh, peers_are(qd_bit(3), QD_STATE_NONE),
     cycles(3 * TKO), assert_false(peer_state(3)->up), assert_false(peer_state(3)->timed_out))
CASE(one_miss_does_not_reset_heartbeat_count, fresh, cycle(), peers_are(qd_bit(3), QD_STATE_RUN),
     cycles(TKO_UP), stop_heartbeats(3, 1), m.heartbeating |= qd_bit(3), cycle(),
     assert_true(peer_state(3)->up))
CASE(two_consecutive_misses_reset_heartbeat_count, fresh, cycle(),
     peers_are(qd_bit(3), QD_STATE_RUN), cycles(TKO_UP), stop_heartbeats(3, 2),
     m.heartbeating |= qd_bit(3), cycle(), assert_false(peer_state(3)->up))

TEST(heartbeats_seen_only_in_immediate_cycles_do_not_bring_peer_up, fresh)
{
	cycle();
	peer(3)->state = QD_STATE_RUN;
	for (unsigned i = 1; i < 20; i++) {
		peer(3)->ext.heartbeat_seq++;
		immediate_cycle(10 * i);
	}
	assert_false(peer_state(3)->up);
}

CASE(peer_in_state_master_is_recognized_as_master, fresh, peer_is_master(1, 7), cycles(TKO_UP + 2),
     is(m.s.master, 1))

/* ---- Misses ---- */

CASE(peer_stays_up_after_tko_misses, follower, stop_heartbeats(3, TKO),
     assert_true(peer_state(3)->up), assert_false(peer_state(3)->timed_out))
CASE(peer_times_out_after_more_than_tko_misses, follower, stop_heartbeats(3, TKO + 1),
     assert_true(peer_state(3)->timed_out), assert_false(peer_state(3)->up))

TEST(misses_are_logged_from_second_one, follower)
{
	stop_heartbeats(3, 1);
	assert_int_equal(m.logged[QD_LOGMSG_NODE_MISSED], 0);
	stop_heartbeats(3, 1);
	assert_int_equal(m.logged[QD_LOGMSG_NODE_MISSED], 1);
	assert_int_equal(m.logmsg[QD_LOGMSG_NODE_MISSED].node, 3);
	assert_int_equal(m.logmsg[QD_LOGMSG_NODE_MISSED].a, 2);
	assert_int_equal(m.logmsg[QD_LOGMSG_NODE_MISSED].b, TKO);
	stop_heartbeats(3, TKO - 2);
	assert_int_equal(m.logged[QD_LOGMSG_NODE_MISSED], TKO - 1);
}

/* Slow reads can be less than an interval apart, so the count of misses alone must not cause a
 * timeout (the no-early-eviction property). */
TEST(peer_does_not_time_out_before_heartbeat_timeout_despite_miss_count, follower)
{
	uint64_t heartbeat_ms;

	tick(); /* this read completes late in its interval */
	m.heartbeating &= ~qd_bit(3);
	read_slow(190);
	write_done(195);
	heartbeat_ms = m.tick_ms + 190;
	cycles(TKO - 1);
	m.s.peer[2].missed = TKO + 5; /* however many misses were counted */
	cycle();
	assert_true(m.tick_ms < heartbeat_ms + TKO * INTERVAL);
	assert_true(peer_state(3)->up);
	cycle();
	assert_false(peer_state(3)->up);
}

CASE(heartbeat_resets_miss_count, follower, stop_heartbeats(3, TKO), m.heartbeating |= qd_bit(3),
     cycle(), stop_heartbeats(3, TKO), assert_true(peer_state(3)->up))

TEST(failed_reads_count_no_misses, follower)
{
	for (unsigned i = 0; i < 3; i++)
		read_fails(QD_IO_ERROR);
	m.heartbeating &= ~qd_bit(3);
	read_fails(QD_IO_LATE);
	assert_int_equal(peer_state(3)->missed, 0);
}

TEST(heartbeat_during_failed_read_counts_at_next_read, follower)
{
	stop_heartbeats(3, 1);
	m.heartbeating |= qd_bit(3);
	read_fails(QD_IO_ERROR); /* the peer writes only during this failed read */
	stop_heartbeats(3, 1);
	assert_int_equal(peer_state(3)->missed, 0);
}

/* Misses are counted only at ticks, however many other inputs arrive. */
TEST(legacy_01_event_storm_evicts_no_node, master)
{
	static const enum qd_input_type storm[] = { QD_INPUT_COROSYNC, QD_INPUT_TIMER,
						    QD_INPUT_CYCLE };

	m.heartbeating = 0; /* no peer writes between two ticks */
	for (unsigned i = 0; i < 1000; i++) {
		enum qd_input_type what = storm[i % 3];

		if (what == QD_INPUT_CYCLE)
			immediate_cycle(10 + i / 6);
		else
			event(what, 10 + i / 6);
	}
	assert_int_equal(peer_state(2)->missed + peer_state(3)->missed, 0);
	assert_int_equal(m.evictions + m.kills + m.fences, 0);
	assert_int_equal(m.votes[0], 0);
}

/* A heartbeat that an immediate cycle has already seen must still count at the next tick. */
CASE(heartbeat_seen_in_immediate_cycle_counts_at_next_tick, follower, m.heartbeating &= ~qd_bit(3),
     peer(3)->ext.heartbeat_seq++, immediate_cycle(50), cycle(), is(peer_state(3)->missed, 0))
CASE(decreasing_heartbeat_sequence_counts_as_miss, follower, m.heartbeating &= ~qd_bit(3),
     peer(3)->ext.heartbeat_seq -= 5, cycle(), is(peer_state(3)->missed, 1))

TEST(stale_peer_block_does_not_replace_newer_one, follower)
{
	uint64_t heartbeat_seq = peer(3)->ext.heartbeat_seq;

	m.heartbeating &= ~qd_bit(3);
	peer(3)->ext.heartbeat_seq = heartbeat_seq - 1;
	peer(3)->state = QD_STATE_NONE;
	cycle();
	assert_true(peer_state(3)->up);
	assert_int_equal(peer_state(3)->block.ext.heartbeat_seq, heartbeat_seq);
}

/* ---- Advertised timings ---- */

CASE(peer_times_out_by_its_advertised_longer_timings, follower, peer(3)->ext.tko = 2 * TKO, cycle(),
     stop_heartbeats(3, 2 * TKO), assert_true(peer_state(3)->up), cycle(),
     assert_true(peer_state(3)->timed_out))
CASE(peer_times_out_by_its_advertised_shorter_timings, follower, peer(3)->ext.tko = 4, cycle(),
     stop_heartbeats(3, 4), assert_true(peer_state(3)->up), cycle(),
     assert_true(peer_state(3)->timed_out))
CASE(peer_with_implausible_timings_times_out_by_local_ones, follower, peer(3)->ext.tko = 0xffffffff,
     peer(3)->ext.interval_ms = 0xffffffff, cycle(), stop_heartbeats(3, TKO + 1),
     assert_true(peer_state(3)->timed_out))

/* A torn block must not be mistaken for one of CMAN. */
CASE(peer_block_that_lost_its_extension_counts_as_unreadable, follower, peer(3)->has_ext = false,
     cycle(), assert_false(peer_state(3)->readable), is(m.logged[QD_LOGMSG_SLOT_BAD], 1),
     peer(3)->has_ext = true, cycle(), assert_true(peer_state(3)->readable),
     assert_true(peer_state(3)->up))

/* CMAN's heartbeat is a timestamp in whole seconds, so its timeout is tko times the longer of
 * interval and one second. */
CASE(cman_peer_timeout_assumes_interval_of_at_least_one_second, follower, peer_is_cman(3),
     cycles(TKO_UP + 2), stop_heartbeats(3, TKO * 5 + 4), assert_true(peer_state(3)->up), cycle(),
     assert_true(peer_state(3)->timed_out))

/* Liveness depends on the heartbeat sequence number, not on the wall clock. */
TEST(legacy_22_peer_with_frozen_wall_clock_stays_up, follower)
{
	for (unsigned i = 0; i < 3 * TKO; i++) {
		peer(3)->wall_s = 1;
		cycle();
	}
	assert_true(peer_state(3)->up);
}

TEST(legacy_22_wall_clock_steps_do_not_count_as_heartbeats, follower)
{
	stop_heartbeats(3, TKO);
	for (unsigned i = 0; i < 4; i++) {
		peer(3)->wall_s += i & 1 ? 100000 : (uint64_t)-100000;
		cycle();
	}
	assert_true(peer_state(3)->timed_out);
}

/* The master has been writing heartbeats all along, to a slot that this node could not read. */
CASE(master_is_live_again_as_soon_as_its_slot_shows_heartbeat, follower,
     m.slot[0].result = QD_SLOT_CORRUPT, cycles(4 * TKO), is(bidding(), true),
     m.slot[0].result = QD_SLOT_OK, immediate_cycle(50), is(m.s.master, 1),
     is(m.s.role, QD_STATE_RUN))
