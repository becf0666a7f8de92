/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests the vote with which a node answers a membership change (qdiskd/core/protocol/vote.c): when
 * it casts, when it withdraws, and how long it lets corosync wait. See doc/protocol.txt, "Vote".
 */
#include "protocol_scene.h"

/* Stop the master's heartbeats until it times out. */
static void master_dies(void)
{
	m.heartbeating &= ~qd_bit(1);
	cycles(TKO + 1);
	assert_int_equal(m.s.master_count, 0);
}

/* Install a new membership of all nodes that the master does not record. Return the time from
 * which corosync waits for the answer. */
static uint64_t membership_unrecorded_by_master(void)
{
	m.following &= ~qd_bit(1);
	membership_changes(2, 7);
	return m.tick_ms + 50;
}

CASE(sync_answer_does_not_repeat_previous_vote, follower, (void)membership_unrecorded_by_master(),
     immediate_cycle(60), is(requests(), 0), is(m.s.vote.state, QD_VOTE_NONE),
     assert_true(m.immediate_requested))
CASE(sync_answer_is_cast_when_master_includes_node_in_new_membership, follower,
     membership_changes(2, 3), immediate_cycle(60), is(m.cast, 1), is(m.votes[0], 0),
     is(m.vote.vote.ring.seq, 2))
CASE(sync_answer_is_not_cast_by_cycle_from_old_membership, follower, tick_and_read(),
     set_membership(2, 7), peer(1)->ext.ring = m.in.cs.ring, write_done(10), is(m.votes[1], 0))

/* Neither this node's membership nor the master's contains the other node. */
CASE(sync_answer_is_withdrawal_when_master_is_in_other_partition, follower, peer_ring(1, 2, 1),
     membership_changes(3, 6), read_done(/* tick */ false, 60), is(m.cast, 0),
     is(m.vote.vote.ring.seq, 3))

/* The master still records the membership of nodes 1 to 3. */
CASE(sync_answer_waits_while_master_records_old_membership_with_node, follower,
     m.following &= ~qd_bit(1), membership_changes(2, 6), immediate_cycle(60), is(requests(), 0))

/* The master lags behind, and still records a membership without this node. */
CASE(sync_answer_waits_for_lagging_master_in_same_partition, follower, peer_ring(1, 2, 1),
     membership_changes(3, 7), immediate_cycle(60), is(requests(), 0))
CASE(sync_answer_waits_while_master_is_replaced, follower, master_dies(), reset_record(),
     membership_changes(2, 6), immediate_cycle(60), is(requests(), 0))

TEST(sync_answer_waits_at_most_sync_timeout_minus_interval, follower)
{
	uint64_t since = membership_unrecorded_by_master();

	cycles((SYNC_TIMEOUT - INTERVAL) / INTERVAL - 1);
	assert_int_equal(requests(), 0);
	assert_true(m.s.wake_ms <= since + SYNC_TIMEOUT - INTERVAL);
	cycles(2);
	assert_int_equal(m.cast, 0);
}

TEST(sync_answer_deadline_schedules_wake_up, follower)
{
	uint64_t since = membership_unrecorded_by_master();

	cycles((SYNC_TIMEOUT - INTERVAL) / INTERVAL - 1);
	assert_int_equal(m.s.wake_ms, since + SYNC_TIMEOUT - INTERVAL);
	alarm_at(since + SYNC_TIMEOUT - INTERVAL - 1 - m.tick_ms);
	assert_int_equal(requests(), 0);
	alarm_at(since + SYNC_TIMEOUT - INTERVAL - m.tick_ms);
	assert_int_equal(m.cast, 0);
}

static void io_is_late(unsigned ticks)
{
	while (ticks--)
		read_fails(QD_IO_LATE);
}

/* One hung storage path must not hold up the sync phase of the whole partition. */
CASE(sync_answer_is_withdrawal_when_node_reports_disk_failure, follower,
     (void)membership_unrecorded_by_master(), io_is_late(3), is(requests(), 0),
     is(m.liveness_msgs[1], 0), io_is_late(1), is(m.cast, 0), is(m.liveness_msgs[1], 1))

/* The write of the new voting mark takes more than two intervals. */
TEST(sync_answer_survives_one_slow_write, follower)
{
	membership_changes(2, 3);
	tick_and_read();
	io_is_late(2);
	write_done(50);
	immediate_cycle(60);
	is(m.votes[0], 0);
	is(m.cast, 1);
	is(m.vote.vote.ring.seq, 2);
}

TEST(sync_answer_is_withdrawal_on_late_write_even_in_quorate_set, follower)
{
	membership_changes(2, 3);
	tick_and_read(); /* this node is in the quorate set, and needs a new mark */
	io_is_late(3);	 /* but its write hangs */
	assert_int_equal(m.cast, 0);
}

TEST(sync_answer_of_master_is_withdrawal_when_io_is_late, master)
{
	membership_changes(2, 7);
	io_is_late(4);
	assert_int_equal(m.cast, 0);
}

/* The master has recorded the new ring ID, but must read this node's block before it can add the
 * node to its quorate set. */
TEST(sync_answer_waits_two_intervals_for_master_to_add_node, follower)
{
	peer(1)->quorate_set = 1;
	membership_changes(2, 7);
	immediate_cycle(60); /* the write completes at 70 ms */
	cycles(2);
	alarm_at(69);
	assert_int_equal(requests(), 0);
	alarm_at(70);
	assert_int_equal(m.cast, 0);
}

/* With master_wins a follower casts no vote, and would lose quorum by answering at once. */
TEST(sync_answer_with_master_wins_waits_while_master_is_replaced, follower)
{
	m.s.params.master_wins = true;
	cycles(2);
	is(m.cast, 0);
	stop_heartbeats(1, 2);
	peer_ring(1, 1, 7);
	reset_record();
	set_membership(2, 6);
	m.in.cs.syncing = m.in.cs.quorate = true;
	m.in.cs.view = 7;
	cycles(3);
	is(requests(), 0);
}

TEST(sync_answer_waits_two_intervals_for_cman_master, follower)
{
	peer_is_cman(1);
	cycle();
	reset_record();
	peer(1)->quorate_set = 1;
	membership_changes(2, 7);
	immediate_cycle(60);
	assert_int_equal(requests(), 0);
	cycles(2);
	alarm_at(50);
	assert_int_equal(m.cast, 0);
}

CASE(sync_answer_is_withdrawal_during_startup, fresh, event(QD_INPUT_COROSYNC, 10), is(m.cast, 0))
CASE(sync_answer_is_immediate_withdrawal_if_vote_was_not_cast, follower, peer(1)->quorate_set = 5,
     cycles(2), reset_record(), membership_changes(2, 7), is(m.votes[0], 1))
CASE(sync_answer_after_two_membership_changes_names_newer_ring_id, follower,
     membership_changes(2, 7), set_membership(3, 7), event(QD_INPUT_COROSYNC, 55),
     peer(1)->ext.ring = m.in.cs.ring, peer(1)->ext.heartbeat_seq++,
     read_done(/* tick */ false, 60), is(requests(), 1), is(m.vote.vote.ring.seq, 3))

/* The losing side of a partition withdraws in the immediate cycle, without waiting for a tick. */
CASE(sync_answer_of_losing_partition_comes_in_immediate_cycle, follower, peer_ring(1, 2, 1),
     peer_ring(3, 2, 6), membership_changes(2, 6), immediate_cycle(55), is(m.votes[0] > 0, 1),
     is(m.votes[1], 0))

/* The mark on the disk still contains node 3, which has left the membership. */
CASE(cast_waits_for_voting_mark_with_current_view, follower, set_membership(2, 3), tick_and_read(),
     write_done(10), is(m.votes[1], 0), read_done(/* tick */ false, 20), is(m.votes[1], 1))

static void sync_phase_begins(uint64_t seq)
{
	peer_ring(1, seq, 5);
	set_membership(seq, 2);
	m.in.cs.syncing = true;
	event(QD_INPUT_COROSYNC, 50);
}

CASE(withdrawal_waits_one_interval_after_interrupted_sync_phase, follower, sync_phase_begins(8),
     cycles(2), is(m.cast, 0), reset_record(), sync_phase_begins(12), is(requests(), 0), cycles(2),
     is(m.cast, 0))
