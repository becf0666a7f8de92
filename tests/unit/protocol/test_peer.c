/* Tests how heartbeats and missed updates are counted, and when a peer is up or has timed out
 * (qdiskd/protocol/peer.c). See qdisk-rules(7), "Members". */
#include "protocol_scene.h"

/* ---- Up ---- */

TEST(member_seen_u_times_is_not_up, fresh)
{
	cycle(); /* the first read of the slot */
	peers_are(qd_bit(3), QD_STATE_RUN);
	cycles(U);
	assert_false(see(3)->up);
}

CASE(member_seen_more_than_u_times_is_up, fresh, cycle(), peers_are(qd_bit(3), QD_STATE_RUN),
     cycles(U + 1), assert_true(see(3)->up), is(m.noted[QD_NOTE_NODE_UP], 1))
CASE(member_initialising_and_beating_is_up, fresh, peers_are(qd_bit(3), QD_STATE_INIT),
     cycles(U + 2), assert_true(see(3)->up))
CASE(member_in_state_none_and_beating_is_not_up, fresh, peers_are(qd_bit(3), QD_STATE_NONE),
     cycles(3 * K), assert_false(see(3)->up), assert_false(see(3)->silent))
CASE(member_one_miss_keeps_the_count, fresh, cycle(), peers_are(qd_bit(3), QD_STATE_RUN), cycles(U),
     silent(3, 1), m.beating |= qd_bit(3), cycle(), assert_true(see(3)->up))
CASE(member_two_misses_in_a_row_reset_the_count, fresh, cycle(), peers_are(qd_bit(3), QD_STATE_RUN),
     cycles(U), silent(3, 2), m.beating |= qd_bit(3), cycle(), assert_false(see(3)->up))

TEST(member_beats_seen_in_express_cycles_only_is_not_up, fresh)
{
	cycle();
	peer(3)->state = QD_STATE_RUN;
	for (unsigned i = 1; i < 20; i++) {
		peer(3)->ext.beat++;
		express(10 * i);
	}
	assert_false(see(3)->up);
}

CASE(member_says_master_is_master, fresh, peer_is_master(1, 7), cycles(U + 2), is(m.s.master, 1))

/* ---- Misses ---- */

CASE(member_missed_k_times_is_up, follower, silent(3, K), assert_true(see(3)->up), assert_false(see(3)->silent))
CASE(member_missed_more_than_k_times_is_dead, follower, silent(3, K + 1),
     assert_true(see(3)->silent), assert_false(see(3)->up))

TEST(member_misses_are_noted_from_the_second_on, follower)
{
	silent(3, 1);
	assert_int_equal(m.noted[QD_NOTE_NODE_MISSED], 0);
	silent(3, 1);
	assert_int_equal(m.noted[QD_NOTE_NODE_MISSED], 1);
	assert_int_equal(m.note[QD_NOTE_NODE_MISSED].node, 3);
	assert_int_equal(m.note[QD_NOTE_NODE_MISSED].a, 2);
	assert_int_equal(m.note[QD_NOTE_NODE_MISSED].b, K);
	silent(3, K - 2);
	assert_int_equal(m.noted[QD_NOTE_NODE_MISSED], K - 1);
}

/* Slow reads can be less than an interval apart, so the count of misses alone must not cause a
 * timeout (the no-early-eviction property). */
TEST(member_missed_often_but_not_for_k_intervals_is_alive, follower)
{
	uint64_t beat_ms;

	tick(); /* this read completes late in its interval */
	m.beating &= ~qd_bit(3);
	read_slow(190);
	write_done(195);
	beat_ms = m.tick_ms + 190;
	cycles(K - 1);
	m.s.member[2].missed = K + 5; /* however many misses were counted */
	cycle();
	assert_true(m.tick_ms < beat_ms + K * I);
	assert_true(see(3)->up);
	cycle();
	assert_false(see(3)->up);
}

CASE(member_beat_after_k_misses_starts_the_count_anew, follower, silent(3, K),
     m.beating |= qd_bit(3), cycle(), silent(3, K), assert_true(see(3)->up))

TEST(member_failed_reads_miss_nobody, follower)
{
	for (unsigned i = 0; i < 3; i++)
		read_fails(QD_IO_ERROR);
	m.beating &= ~qd_bit(3);
	read_fails(QD_IO_LATE);
	assert_int_equal(see(3)->missed, 0);
}

TEST(member_beat_between_failed_reads_is_no_miss, follower)
{
	silent(3, 1);
	m.beating |= qd_bit(3);
	read_fails(QD_IO_ERROR); /* the peer writes only during this failed read */
	silent(3, 1);
	assert_int_equal(see(3)->missed, 0);
}

/* Misses are counted only at ticks, however many other inputs arrive. */
TEST(legacy_01_event_storm_evicts_nobody, master)
{
	static const enum qd_event storm[] = { QD_EV_RING, QD_EV_TIMER, QD_EV_CYCLE };

	m.beating = 0; /* no peer writes between two ticks */
	for (unsigned i = 0; i < 1000; i++) {
		enum qd_event what = storm[i % 3];

		if (what == QD_EV_CYCLE)
			express(10 + i / 6);
		else
			event(what, 10 + i / 6);
	}
	assert_int_equal(see(2)->missed + see(3)->missed, 0);
	assert_int_equal(m.evictions + m.kills + m.fences, 0);
	assert_int_equal(m.votes[0], 0);
}

/* A heartbeat that an immediate cycle has already seen must still count at the next tick. */
CASE(member_beat_consumed_by_express_cycle_is_no_miss, follower, m.beating &= ~qd_bit(3),
     peer(3)->ext.beat++, express(50), cycle(), is(see(3)->missed, 0))
CASE(member_beat_running_backwards_is_a_miss, follower, m.beating &= ~qd_bit(3),
     peer(3)->ext.beat -= 5, cycle(), is(see(3)->missed, 1))

TEST(member_stale_block_does_not_replace_the_newer, follower)
{
	uint64_t beat = peer(3)->ext.beat;

	m.beating &= ~qd_bit(3);
	peer(3)->ext.beat = beat - 1;
	peer(3)->state = QD_STATE_NONE;
	cycle();
	assert_true(see(3)->up);
	assert_int_equal(see(3)->block.ext.beat, beat);
}

/* ---- Advertised timings ---- */

CASE(member_with_slower_timings_has_its_own_limit, follower, peer(3)->ext.tko = 2 * K, cycle(),
     silent(3, 2 * K), assert_true(see(3)->up), cycle(), assert_true(see(3)->silent))
CASE(member_with_faster_timings_has_its_own_limit, follower, peer(3)->ext.tko = 4, cycle(),
     silent(3, 4), assert_true(see(3)->up), cycle(), assert_true(see(3)->silent))
CASE(member_with_wild_timings_has_my_limit, follower, peer(3)->ext.tko = 0xffffffff,
     peer(3)->ext.interval_ms = 0xffffffff, cycle(), silent(3, K + 1), assert_true(see(3)->silent))

/* A torn block must not be mistaken for one of CMAN. */
CASE(member_extension_gone_in_one_life_is_unreadable, follower, peer(3)->has_ext = false, cycle(),
     assert_false(see(3)->readable), is(m.noted[QD_NOTE_SLOT_BAD], 1), peer(3)->has_ext = true,
     cycle(), assert_true(see(3)->readable), assert_true(see(3)->up))

/* CMAN's heartbeat is a timestamp in whole seconds, so its timeout is tko times the longer of
 * interval and one second. */
CASE(member_legacy_is_judged_by_seconds, follower, peer_is_legacy(3), cycles(U + 2),
     silent(3, K * 5 + 4), assert_true(see(3)->up), cycle(), assert_true(see(3)->silent))

/* Liveness depends on the heartbeat sequence number, not on the wall clock. */
TEST(legacy_22_frozen_wall_clock_is_alive, follower)
{
	for (unsigned i = 0; i < 3 * K; i++) {
		peer(3)->wall_s = 1;
		cycle();
	}
	assert_true(see(3)->up);
}

TEST(legacy_22_wall_clock_steps_change_nothing, follower)
{
	silent(3, K);
	for (unsigned i = 0; i < 4; i++) {
		peer(3)->wall_s += i & 1 ? 100000 : (uint64_t)-100000;
		cycle();
	}
	assert_true(see(3)->silent);
}

/* The master has been writing heartbeats all along, to a slot that this node could not read. */
CASE(member_that_beats_between_two_ticks_is_master_again_at_once, follower, m.slot[0].result = QD_SLOT_CORRUPT,
     cycles(4 * K), is(bidding(), true), m.slot[0].result = QD_SLOT_OK, express(50), is(m.s.master, 1),
     is(m.s.role, QD_STATE_RUN))
