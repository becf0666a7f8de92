/* Tests that slow I/O has no effect on the vote until withdraw_timeout (qdiskd/protocol/vote.c).
 * The vote stays unchanged, or is cast if this node and the master both have a recent heartbeat.
 * See qdisk-rules(7), "Vote". */
#include "protocol_scene.h"

CASE(vote_before_the_write_completed_stands, follower, look(), is(requests(), 0),
     is(m.s.vote.state, QD_VOTE_STANDS))
CASE(vote_with_a_failed_write_stands, follower, look(), write_fails(10), is(requests(), 0),
     is(m.s.vote.state, QD_VOTE_STANDS))

/* Slow I/O has no effect on quorum until withdraw_timeout. */
TEST(vote_with_late_reads_stands_until_l1, follower)
{
	for (unsigned i = 0; i < K - 2; i++)
		read_fails(QD_IO_LATE);
	assert_int_equal(requests(), 0);
	read_fails(QD_IO_LATE);
	assert_int_equal(m.cast, 0);
	assert_int_equal(m.s.vote.why, QD_WHY_SILENCE);
}

CASE(vote_of_a_cycle_as_old_as_i_casts, follower, look(), write_done(I), is(m.cast, 1))

/* Run a cycle whose read and write start at the tick, and whose write completes after this time. */
static void cycle_completes_after(uint64_t after_ms)
{
	look();
	write_done(after_ms);
}

/* Both nodes have a recent heartbeat, so neither can have been replaced or declared dead. */
CASE(vote_of_a_slow_cycle_casts_while_both_beat, follower, cycles(2),
     cycle_completes_after(L1 - I - 1), is(m.cast, 1),
     is(m.vote.vote.good_until_ms, m.tick_ms - I + L1 - 1))

TEST(vote_of_a_slow_cycle_stands_when_the_master_missed, follower)
{
	unsigned before;

	cycles(2);
	m.beating &= ~qd_bit(1);
	cycles(1);
	before = requests();
	cycle_completes_after(L1 - I - 1);
	assert_int_equal(requests(), before);
	assert_int_equal(m.s.vote.state, QD_VOTE_STANDS);
}

CASE(vote_of_a_slow_cycle_of_the_master_is_cast_until_l1, master, cycles(2),
     cycle_completes_after(L1 - I - 1), is(m.cast, 1))

/* A failed read between two good ones proves nothing about the time of the heartbeat. */
TEST(vote_of_a_slow_cycle_counts_from_the_last_good_look, follower)
{
	unsigned before;

	cycles(2);
	m.slot[0].result = QD_SLOT_CORRUPT;
	cycles(1);
	m.slot[0].result = QD_SLOT_OK;
	before = requests();
	cycle_completes_after(L1 - I - 1);
	assert_int_equal(requests(), before);
	assert_int_equal(m.s.vote.state, QD_VOTE_STANDS);
}

CASE(vote_of_a_slow_cycle_for_a_legacy_master_stands, follower, peer_is_legacy(1), cycles(20),
     is(m.cast, 1), cycle_completes_after(I + 1), is(m.s.vote.state, QD_VOTE_STANDS))

/* The thread that calls corosync found the request expired, and withdrew the vote instead. */
CASE(vote_cast_as_0_by_the_hand_no_longer_stands, follower, m.in.cs.polled_cast = false, look(),
     is(m.s.vote.state, QD_VOTE_CASTS_0), write_done(10), is(m.cast, 1))

/* While the voting mark was being written, the master may have shut down and a starting node may
 * have taken its place. */
TEST(vote_of_a_slow_cycle_with_a_new_mark_waits_for_the_next_read, follower)
{
	peer(1)->master_mask = qd_bit(1);
	cycles(4);
	assert_false(marked());
	peer(1)->master_mask = 7;
	cycle_completes_after(I + 1);
	assert_true(marked());
	assert_int_equal(m.cast, 0);
	m.tick_ms += I;
	cycle_completes_after(I + 1);
	assert_int_equal(m.cast, 1);
}
