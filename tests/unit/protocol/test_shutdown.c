/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests the clean shutdown (qdiskd/core/protocol/shutdown.c): withdraw the vote, unregister the
 * quorum device, write the shutdown record, and exit. See doc/protocol.txt, "Shutdown".
 */
#include "protocol_scene.h"

CASE(shutdown_withdraws_vote_immediately, follower, event(QD_INPUT_STOP, 50), is(m.cast, 0),
     is(m.unregisters, 0))

/* The shutdown record must not be written before the quorum device is unregistered. */
TEST(shutdown_unregisters_device_before_writing_record, follower)
{
	event(QD_INPUT_STOP, 50);
	read_done(/* tick */ false, 60);
	assert_false(written()->ext.flags & QD_EXT_LEAVING);
	write_done(70);
	event(QD_INPUT_COROSYNC, 80);
	assert_int_equal(m.unregisters, 1);
	immediate_cycle(90);
	immediate_cycle(100);
	assert_true(written()->ext.flags & QD_EXT_LEAVING);
}

CASE(shutdown_exits_0_after_record_is_written, follower, event(QD_INPUT_STOP, 50), cycles(4),
     is(m.exit, 0), is(own()->state, QD_STATE_NONE), assert_true(own()->ext.flags &QD_EXT_LEAVING))

TEST(shutdown_does_not_exit_before_record_is_written, follower)
{
	event(QD_INPUT_STOP, 50);
	for (unsigned i = 0; i < 4; i++) {
		tick_and_read();
		write_fails(10);
	}
	assert_int_equal(m.exit, -1);
}

CASE(shutdown_waits_one_interval_for_voting_mark_to_clear, follower, alone_and_quorate(),
     immediate_cycle(40), event(QD_INPUT_STOP, 50), alarm_at(50 + INTERVAL - 1),
     is(m.unregisters, 0), alarm_at(50 + INTERVAL), is(m.unregisters, 1))

/* A cast may be in flight. A daemon that exits before its delivery must kill corosync. */
TEST(shutdown_waits_longer_for_cast_in_flight, follower)
{
	alone_and_quorate();
	m.in.cs.cast_in_flight = true;
	immediate_cycle(40);
	event(QD_INPUT_STOP, 50);
	alarm_at(50 + INTERVAL);
	assert_int_equal(m.unregisters, 0);
	assert_true(m.s.wake_ms > m.tick_ms + 50 + INTERVAL);
	cycles(2000 / INTERVAL - 1);
	assert_int_equal(m.unregisters, 0);
	cycles(2);
	assert_int_equal(m.unregisters, 1);
}

/* The same applies to a withdrawal if the view is quorate only because of the quorum disk. */
TEST(shutdown_waits_longer_for_withdrawal_that_ends_quorum, follower)
{
	alone_and_quorate();
	m.in.cs.vote_in_flight = true;
	immediate_cycle(40);
	event(QD_INPUT_STOP, 50);
	alarm_at(50 + INTERVAL);
	assert_int_equal(m.unregisters, 0);
	cycles(2000 / INTERVAL + 1);
	assert_int_equal(m.unregisters, 1);
	assert_true(qd_guard_vote_outlives_daemon(&m.s.guard, &m.s.params));
}

CASE(shutdown_does_not_wait_for_echo_if_nodes_alone_are_quorate, follower, m.stays_quorate = true,
     set_membership(2, 7), m.in.cs.quorate = true, m.in.cs.vote_in_flight = true,
     immediate_cycle(40), event(QD_INPUT_STOP, 50), alarm_at(50 + INTERVAL), is(m.unregisters, 1),
     assert_false(qd_guard_vote_outlives_daemon(&m.s.guard, &m.s.params)))

TEST(shutdown_unregisters_device_as_soon_as_voting_mark_clears, follower)
{
	set_membership(2, 3); /* quorate only with the quorum disk */
	cycles(2);
	event(QD_INPUT_STOP, 50);
	assert_int_equal(m.unregisters, 0);
	event(QD_INPUT_COROSYNC, 55); /* the withdrawal is confirmed */
	assert_int_equal(m.unregisters, 1);
}

TEST(shutdown_waits_one_interval_for_unregistration, follower)
{
	m.unregister_stuck = true;
	event(QD_INPUT_STOP, 50);
	event(QD_INPUT_COROSYNC, 55);
	assert_int_equal(m.unregisters, 1);
	assert_int_equal(m.s.wake_ms, m.tick_ms + 55 + INTERVAL);
	alarm_at(55 + INTERVAL - 1);
	assert_false(m.s.stop.leaving);
	alarm_at(55 + INTERVAL);
	assert_true(m.s.stop.leaving);
}

CASE(shutdown_schedules_wake_up_for_voting_mark_deadline, follower, m.votes_unanswered = true,
     event(QD_INPUT_STOP, 50), is(m.s.wake_ms, m.tick_ms + 50 + INTERVAL))

TEST(shutdown_requests_immediate_cycle_for_record, follower)
{
	event(QD_INPUT_STOP, 50);
	event(QD_INPUT_COROSYNC, 55); /* unregisters */
	m.immediate_requested = false;
	event(QD_INPUT_COROSYNC, 57);
	assert_true(m.s.stop.leaving);
	assert_true(m.immediate_requested);
}

CASE(shutdown_sends_no_vote_after_unregistration, follower, event(QD_INPUT_STOP, 50),
     event(QD_INPUT_COROSYNC, 55), is(m.unregisters, 1), reset_record(), cycles(2),
     is(m.votes[0] + m.votes[1], 0))

TEST(shutdown_without_corosync_exits_immediately, follower)
{
	m.in.cs = (struct qd_corosync){ .process_exited = true };
	cycle();
	event(QD_INPUT_STOP, 50);
	immediate_cycle(60);
	assert_int_equal(m.exit, 0);
	assert_int_equal(m.unregisters, 0);
}

TEST(shutdown_record_keeps_voting_mark_that_did_not_clear, follower)
{
	m.stays_quorate = true;
	m.in.cs.quorate = true;
	m.s.params.node_votes[0] = m.s.params.node_votes[1] = m.s.params.node_votes[2] = 0;
	event(QD_INPUT_STOP, 50);
	cycles(5);
	assert_int_equal(m.exit, 0);
	assert_true(own()->ext.flags & QD_EXT_VOTING);
}

TEST(shutdown_with_hung_disk_exits_within_5_seconds, follower)
{
	event(QD_INPUT_STOP, 50);
	for (unsigned i = 0; i < 5000 / INTERVAL && m.exit < 0; i++)
		read_fails(QD_IO_LATE);
	assert_int_equal(m.exit, 0);
	assert_int_equal(m.logged[QD_LOGMSG_STOP_UNWRITTEN], 1);
}

/* A shutdown is clean at any moment, including startup. */
CASE(legacy_28_shutdown_while_initializing_is_clean, fresh, event(QD_INPUT_STOP, 0), cycles(4),
     is(m.exit, 0), is(own()->state, QD_STATE_NONE))
CASE(shutdown_of_master_names_lowest_running_id_as_successor, master, event(QD_INPUT_STOP, 50),
     cycles(4), is(own()->ext.successor, 2))

TEST(shutdown_of_master_names_no_successor_outside_quorate_set, master)
{
	peer_ring(2, 77, 6); /* node 2 records another membership */
	cycle();
	event(QD_INPUT_STOP, 50);
	cycles(4);
	assert_int_equal(own()->ext.successor, 3);
}

CASE(shutdown_of_follower_names_no_successor, follower, event(QD_INPUT_STOP, 50), cycles(4),
     is(own()->ext.successor, 0))

/* The quorum disk is removed from the configuration while this master waits for its successor. */
static void quorum_shrinks_after_the_leaving_block(void)
{
	master();
	event(QD_INPUT_STOP, 50);
	for (unsigned i = 0; i < TKO && !qd_shutdown_recorded(&m.s); i++)
		cycle();
	assert_true(qd_shutdown_recorded(&m.s));
	assert_int_equal(m.exit, -1);
	assert_int_equal(own()->ext.quorum, 3);
	m.s.params.expected = 3;
}

TEST(shutdown_record_is_rewritten_if_quorum_shrinks, quorum_shrinks_after_the_leaving_block)
{
	for (unsigned i = 0; i < TKO && m.exit == -1; i++)
		cycle();
	assert_int_equal(m.exit, 0);
	assert_int_equal(own()->ext.quorum, 2);
	assert_true(own()->ext.flags & QD_EXT_LEAVING);
}

/* Peers have read the first shutdown record, and so expect the watchdog to be disarmed. */
TEST(shutdown_disarms_watchdog_even_if_rewrite_of_record_fails,
     quorum_shrinks_after_the_leaving_block)
{
	for (unsigned i = 0; i < 5000 / INTERVAL && m.exit == -1; i++) {
		tick_and_read();
		write_fails(10);
	}
	assert_int_equal(written()->ext.quorum, 2);
	assert_true(qd_guard_quorum_reduced(&m.s.guard, &m.s.params));
	assert_int_equal(m.exit, 0);
	assert_true(qd_may_disarm(&m.s));
}
