/* Tests the vote with which a node answers a membership change (qdiskd/protocol/vote.c): when it
 * casts, when it withdraws, and how long it lets corosync wait. See qdisk-rules(7), "Vote". */
#include "protocol_scene.h"

/* Stop the master's heartbeats until it times out. */
static void master_dies(void)
{
	m.beating &= ~qd_bit(1);
	cycles(K + 1);
	assert_int_equal(m.s.master_count, 0);
}

/* Install a new membership of all nodes that the master does not record. Return the time from
 * which corosync waits for the answer. */
static uint64_t ring_without_the_master(void)
{
	m.following &= ~qd_bit(1);
	ring_comes(2, 7);
	return m.tick_ms + 50;
}

CASE(answer_is_never_the_previous_vote, follower, (void)ring_without_the_master(), express(60),
     is(requests(), 0), is(m.s.vote.state, QD_VOTE_NONE), assert_true(m.express))
CASE(answer_is_1_when_the_master_shows_the_ring_with_me, follower, ring_comes(2, 3), express(60),
     is(m.cast, 1), is(m.votes[0], 0), is(m.vote.vote.ring.seq, 2))
CASE(answer_of_a_cycle_begun_in_the_old_ring_waits, follower, look(), ring(2, 7),
     peer(1)->ext.ring = m.in.cs.ring, write_done(10), is(m.votes[1], 0))

/* Neither this node's membership nor the master's contains the other node. */
CASE(answer_is_0_when_we_lost, follower, peer_ring(1, 2, 1), ring_comes(3, 6),
     read_done(/* tick */ false, 60), is(m.cast, 0), is(m.vote.vote.ring.seq, 3))

/* The master still records the membership of nodes 1 to 3. */
CASE(answer_waits_while_the_master_shows_a_ring_with_me, follower, m.following &= ~qd_bit(1),
     ring_comes(2, 6), express(60), is(requests(), 0))

/* The master lags behind, and still records a membership without this node. */
CASE(answer_waits_for_a_master_of_my_ring, follower, peer_ring(1, 2, 1), ring_comes(3, 7),
     express(60), is(requests(), 0))
CASE(answer_waits_while_the_master_is_replaced, follower, master_dies(), forget(), ring_comes(2, 6),
     express(60), is(requests(), 0))

TEST(answer_waits_at_most_y_less_i, follower)
{
	uint64_t since = ring_without_the_master();

	cycles((Y - I) / I - 1);
	assert_int_equal(requests(), 0);
	assert_true(m.s.wake_ms <= since + Y - I);
	cycles(2);
	assert_int_equal(m.cast, 0);
}

TEST(answer_limit_has_a_deadline_of_its_own, follower)
{
	uint64_t since = ring_without_the_master();

	cycles((Y - I) / I - 1);
	assert_int_equal(m.s.wake_ms, since + Y - I);
	alarm_at(since + Y - I - 1 - m.tick_ms);
	assert_int_equal(requests(), 0);
	alarm_at(since + Y - I - m.tick_ms);
	assert_int_equal(m.cast, 0);
}

/* One slow storage path must not hold up the sync phase of the whole partition. */
CASE(answer_with_my_write_late_by_more_than_i_is_0, follower, (void)ring_without_the_master(),
     read_fails(QD_IO_LATE), read_fails(QD_IO_LATE), is(requests(), 0), read_fails(QD_IO_LATE),
     is(m.cast, 0))

TEST(vote_answer_with_a_seat_and_a_late_write_is_zero, follower)
{
	ring_comes(2, 7);
	look(); /* this node is in the quorate set */
	read_fails(QD_IO_LATE); /* but its write hangs */
	read_fails(QD_IO_LATE);
	read_fails(QD_IO_LATE);
	assert_int_equal(m.cast, 0);
}

TEST(answer_of_the_master_with_a_late_write_is_zero, master)
{
	ring_comes(2, 7);
	for (unsigned i = 0; i < 3; i++)
		read_fails(QD_IO_LATE);
	assert_int_equal(m.cast, 0);
}

/* The master has recorded the new ring ID, but must read this node's block before it can add the
 * node to its quorate set. */
TEST(answer_to_a_ring_shown_without_me_waits_2_i_after_my_completion, follower)
{
	peer(1)->master_mask = 1;
	ring_comes(2, 7);
	express(60); /* the write completes at 70 ms */
	cycles(2);
	alarm_at(69);
	assert_int_equal(requests(), 0);
	alarm_at(70);
	assert_int_equal(m.cast, 0);
}

/* With master_wins a follower casts no vote, and would lose quorum by answering at once. */
TEST(answer_with_master_wins_waits_while_the_master_is_replaced, follower)
{
	m.s.p.master_wins = true;
	cycles(2);
	is(m.cast, 0);
	silent(1, 2);
	peer_ring(1, 1, 7);
	forget();
	ring(2, 6);
	m.in.cs.in_sync = m.in.cs.quorate = true;
	m.in.cs.view = 7;
	cycles(3);
	is(requests(), 0);
}

TEST(answer_to_a_legacy_master_waits_2_i, follower)
{
	peer_is_legacy(1);
	cycle();
	forget();
	peer(1)->master_mask = 1;
	ring_comes(2, 7);
	express(60);
	assert_int_equal(requests(), 0);
	cycles(2);
	alarm_at(50);
	assert_int_equal(m.cast, 0);
}

CASE(answer_while_starting_is_0, fresh, event(QD_EV_RING, 10), is(m.cast, 0))
CASE(answer_with_no_vote_to_keep_is_0, follower, peer(1)->master_mask = 5, cycles(2), forget(),
     ring_comes(2, 7), is(m.votes[0], 1))
CASE(answer_after_two_rings_is_for_the_newer, follower, ring_comes(2, 7), ring(3, 7),
     event(QD_EV_RING, 55), express(60), is(requests(), 1), is(m.vote.vote.ring.seq, 3))

/* The losing side of a partition withdraws in the immediate cycle, without waiting for a tick. */
CASE(answer_to_a_split_comes_in_the_express_cycle, follower, peer_ring(1, 2, 1), peer_ring(3, 2, 6),
     ring_comes(2, 6), express(55), is(m.votes[0] > 0, 1), is(m.votes[1], 0))

/* The block was built while corosync still reported the old view. */
CASE(vote_waits_for_a_mark_with_the_present_view, follower, ring(2, 7), m.in.cs.in_sync = true,
     m.in.cs.view = 3, m.stays_quorate = true, look(), ring(2, 7), write_done(10),
     is(m.votes[1], 0), cycle(), is(m.votes[1], 1))

static void ring_in_sync(uint64_t seq)
{
	peer_ring(1, seq, 5);
	ring(seq, 2);
	m.in.cs.in_sync = true;
	event(QD_EV_RING, 50);
}

CASE(answer_0_after_an_interrupted_synchronisation_waits_for_an_interval, follower, ring_in_sync(8), cycles(2),
     is(m.cast, 0), forget(), ring_in_sync(12), is(requests(), 0), cycles(2), is(m.cast, 0))
