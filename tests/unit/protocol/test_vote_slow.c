/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests that slow I/O has no effect on the vote until withdraw_timeout
 * (qdiskd/core/protocol/vote.c). The vote stays unchanged, or is cast if this node has a recent
 * heartbeat. See doc/protocol.txt, "Vote".
 */
#include "protocol_scene.h"

CASE(vote_is_unchanged_while_write_is_in_flight, follower, tick_and_read(), is(requests(), 0),
     is(m.s.vote.state, QD_VOTE_UNCHANGED))
CASE(vote_is_unchanged_after_failed_write, follower, tick_and_read(), write_fails(10),
     is(requests(), 0), is(m.s.vote.state, QD_VOTE_UNCHANGED))

/* Slow I/O has no effect on quorum until withdraw_timeout. */
TEST(vote_is_unchanged_with_late_reads_until_withdraw_timeout, follower)
{
	for (unsigned i = 0; i < TKO - 2; i++)
		read_fails(QD_IO_LATE);
	assert_int_equal(requests(), 0);
	read_fails(QD_IO_LATE);
	assert_int_equal(m.cast, 0);
	assert_int_equal(m.s.vote.reason, QD_REASON_HEARTBEAT_OVERDUE);
}

CASE(vote_is_cast_by_cycle_that_takes_one_interval, follower, tick_and_read(), write_done(INTERVAL),
     is(m.cast, 1))

/* Run a cycle whose read and write start at the tick, and whose write completes after this time. */
static void cycle_completes_after(uint64_t after_ms)
{
	tick_and_read();
	write_done(after_ms);
}

/* This node has a recent heartbeat, so it cannot have been declared dead. */
CASE(slow_cycle_casts_vote_while_node_and_master_have_recent_heartbeats, follower, cycles(2),
     cycle_completes_after(WITHDRAW_TIMEOUT - INTERVAL - 1), is(m.cast, 1),
     is(m.vote.vote.good_until_ms, m.tick_ms + WITHDRAW_TIMEOUT - 1))

CASE(slow_cycle_casts_vote_even_if_master_missed_update, follower, stop_heartbeats(1, 1),
     reset_record(), cycle_completes_after(WITHDRAW_TIMEOUT - INTERVAL - 1), is(m.cast, 1))

CASE(slow_cycle_of_master_casts_vote_until_withdraw_timeout, master, cycles(2),
     cycle_completes_after(WITHDRAW_TIMEOUT - INTERVAL - 1), is(m.cast, 1))

CASE(slow_cycle_casts_vote_under_cman_master, follower, peer_is_cman(1), cycles(20), reset_record(),
     cycle_completes_after(INTERVAL + 1), is(m.cast, 1))

/* The first cast follows a read. If that read starts just before withdraw_timeout, less than the
 * usual interval remains for the call to corosync. */
TEST(first_cast_after_late_read_expires_at_withdraw_timeout, fresh)
{
	peer_is_master(1, 7);
	for (unsigned i = 0; i < 2 * TKO && !has_voting_mark(); i++) {
		tick_and_read();
		write_done(10);
	}
	read_done(/* tick */ false, WITHDRAW_TIMEOUT - INTERVAL / 2);
	assert_int_equal(m.votes[1], 1);
	assert_int_equal(m.vote.vote.good_until_ms,
			 m.s.self.completed_start_ms + WITHDRAW_TIMEOUT - 1);
}

/* The thread that calls corosync found the request expired, and withdrew the vote instead. */
CASE(expired_cast_counts_as_withdrawal, follower, m.in.cs.polled_cast = false,
     event(QD_INPUT_COROSYNC, 50), is(m.s.vote.state, QD_VOTE_WITHDRAWN), cycle(), is(m.cast, 1))

/* While the voting mark was being written, the master may have shut down and a starting node may
 * have taken its place. */
TEST(slow_cycle_with_new_voting_mark_does_not_cast_vote, follower)
{
	peer(1)->quorate_set = qd_bit(1);
	cycles(4);
	assert_false(has_voting_mark());
	peer(1)->quorate_set = 7;
	cycle_completes_after(INTERVAL + 1);
	assert_true(has_voting_mark());
	assert_int_equal(m.cast, 0);
	m.tick_ms += INTERVAL;
	cycle_completes_after(INTERVAL + 1);
	assert_int_equal(m.cast, 1);
}
