/* Tests the clean shutdown (qdiskd/protocol/shutdown.c): withdraw the vote, unregister the quorum
 * device, write the shutdown record, and exit. See qdisk-rules(7), "Election". */
#include "protocol_scene.h"

CASE(stop_casts_0_at_once, follower, event(QD_EV_STOP, 50), is(m.cast, 0), is(m.unregisters, 0))

/* The shutdown record must not be written before the quorum device is unregistered. */
TEST(stop_unregisters_before_the_leaving_block, follower)
{
	event(QD_EV_STOP, 50);
	read_done(/* tick */ false, 60);
	assert_false(written()->ext.flags & QD_EXT_LEAVING);
	write_done(70);
	event(QD_EV_RING, 80);
	assert_int_equal(m.unregisters, 1);
	express(90);
	express(100);
	assert_true(written()->ext.flags & QD_EXT_LEAVING);
}

CASE(stop_exits_0_when_the_leaving_block_has_completed, follower, event(QD_EV_STOP, 50), cycles(4),
     is(m.exit, 0), is(own()->state, QD_STATE_NONE), assert_true(own()->ext.flags & QD_EXT_LEAVING))

TEST(stop_does_not_exit_before_the_leaving_block_has_completed, follower)
{
	event(QD_EV_STOP, 50);
	for (unsigned i = 0; i < 4; i++) {
		look();
		write_fails(10);
	}
	assert_int_equal(m.exit, -1);
}

CASE(stop_waits_one_interval_for_the_mark, follower, alone_and_quorate(), express(40),
     event(QD_EV_STOP, 50), alarm_at(50 + I - 1), is(m.unregisters, 0), alarm_at(50 + I),
     is(m.unregisters, 1))

/* A cast may be in flight. A daemon that exits before its delivery must kill corosync. */
TEST(stop_waits_longer_for_a_one_on_its_way, follower)
{
	alone_and_quorate();
	m.in.cs.unheard_one = true;
	express(40);
	event(QD_EV_STOP, 50);
	alarm_at(50 + I);
	assert_int_equal(m.unregisters, 0);
	assert_true(m.s.wake_ms > m.tick_ms + 50 + I);
	cycles(2000 / I - 1);
	assert_int_equal(m.unregisters, 0);
	cycles(2);
	assert_int_equal(m.unregisters, 1);
}

/* The same applies to a withdrawal if the view is quorate only because of the quorum disk. */
TEST(stop_waits_longer_for_a_zero_that_quorum_hangs_on, follower)
{
	alone_and_quorate();
	m.in.cs.unheard = true;
	express(40);
	event(QD_EV_STOP, 50);
	alarm_at(50 + I);
	assert_int_equal(m.unregisters, 0);
	cycles(2000 / I + 1);
	assert_int_equal(m.unregisters, 1);
	assert_true(qd_vote_outlives(&m.s));
}

CASE(stop_with_the_nodes_alone_quorate_waits_for_no_echo, follower, m.stays_quorate = true,
     ring(2, 7), m.in.cs.quorate = true, m.in.cs.unheard = true, express(40), event(QD_EV_STOP, 50),
     alarm_at(50 + I), is(m.unregisters, 1), assert_false(qd_vote_outlives(&m.s)))

TEST(stop_with_the_mark_cleared_unregisters_at_once, follower)
{
	ring(2, 3); /* quorate only with the quorum disk */
	cycles(2);
	event(QD_EV_STOP, 50);
	assert_int_equal(m.unregisters, 0);
	event(QD_EV_RING, 55); /* the withdrawal is confirmed */
	assert_int_equal(m.unregisters, 1);
}

TEST(stop_waits_one_interval_for_the_unregistering, follower)
{
	m.unregister_stuck = true;
	event(QD_EV_STOP, 50);
	event(QD_EV_RING, 55);
	assert_int_equal(m.unregisters, 1);
	assert_int_equal(m.s.wake_ms, m.tick_ms + 55 + I);
	alarm_at(55 + I - 1);
	assert_false(m.s.stop.leaving);
	alarm_at(55 + I);
	assert_true(m.s.stop.leaving);
}

CASE(stop_deadline_is_one_interval_for_the_mark, follower, m.hand_stuck = true,
     event(QD_EV_STOP, 50), is(m.s.wake_ms, m.tick_ms + 50 + I))

TEST(stop_that_leaves_wants_an_express_cycle, follower)
{
	event(QD_EV_STOP, 50);
	event(QD_EV_RING, 55); /* unregisters */
	m.express = false;
	event(QD_EV_RING, 57);
	assert_true(m.s.stop.leaving);
	assert_true(m.express);
}

CASE(stop_after_it_unregistered_casts_no_more, follower, event(QD_EV_STOP, 50),
     event(QD_EV_RING, 55), is(m.unregisters, 1), forget(), cycles(2),
     is(m.votes[0] + m.votes[1], 0))

TEST(stop_without_corosync_leaves_at_once, follower)
{
	m.in.cs = (struct qd_corosync){ .ended = true };
	cycle();
	event(QD_EV_STOP, 50);
	express(60);
	assert_int_equal(m.exit, 0);
	assert_int_equal(m.unregisters, 0);
}

TEST(stop_leaving_block_carries_the_mark_that_did_not_clear, follower)
{
	m.stays_quorate = true;
	m.in.cs.quorate = true;
	m.s.p.node_votes[0] = m.s.p.node_votes[1] = m.s.p.node_votes[2] = 0;
	event(QD_EV_STOP, 50);
	cycles(5);
	assert_int_equal(m.exit, 0);
	assert_true(own()->ext.flags & QD_EXT_VOTING);
}

TEST(stop_with_a_hanging_lun_ends_within_5_s, follower)
{
	event(QD_EV_STOP, 50);
	for (unsigned i = 0; i < 5000 / I && m.exit < 0; i++)
		read_fails(QD_IO_LATE);
	assert_int_equal(m.exit, 0);
	assert_int_equal(m.noted[QD_NOTE_STOP_UNWRITTEN], 1);
}

/* A shutdown is clean at any moment, including startup. */
CASE(legacy_28_stop_while_initialising_is_clean, fresh, event(QD_EV_STOP, 0), cycles(4),
     is(m.exit, 0), is(own()->state, QD_STATE_NONE))
CASE(stop_of_a_master_names_the_lowest_running_of_its_mask, master, event(QD_EV_STOP, 50),
     cycles(4), is(own()->ext.successor, 2))

TEST(stop_of_a_master_names_nobody_outside_its_mask, master)
{
	peer_ring(2, 77, 6); /* node 2 records another membership */
	cycle();
	event(QD_EV_STOP, 50);
	cycles(4);
	assert_int_equal(own()->ext.successor, 3);
}

CASE(stop_of_a_follower_names_nobody, follower, event(QD_EV_STOP, 50), cycles(4), is(own()->ext.successor, 0))

/* The quorum disk is removed from the configuration while this master waits for its successor. */
static void quorum_shrinks_after_the_leaving_block(void)
{
	master();
	event(QD_EV_STOP, 50);
	for (unsigned i = 0; i < K && !qd_has_left(&m.s); i++)
		cycle();
	assert_true(qd_has_left(&m.s));
	assert_int_equal(m.exit, -1);
	assert_int_equal(own()->ext.quorum, 3);
	m.s.p.expected = 3;
}

TEST(stop_names_a_quorum_that_has_become_smaller_since_its_last_block, quorum_shrinks_after_the_leaving_block)
{
	for (unsigned i = 0; i < K && m.exit == -1; i++)
		cycle();
	assert_int_equal(m.exit, 0);
	assert_int_equal(own()->ext.quorum, 2);
	assert_true(own()->ext.flags & QD_EXT_LEAVING);
}

/* Peers have read the first shutdown record, and so expect the watchdog to be disarmed. */
TEST(stop_has_left_though_the_block_with_the_smaller_quorum_fails, quorum_shrinks_after_the_leaving_block)
{
	for (unsigned i = 0; i < 5000 / I && m.exit == -1; i++) {
		look();
		write_fails(10);
	}
	assert_int_equal(written()->ext.quorum, 2);
	assert_true(count_shrunk(&m.s));
	assert_int_equal(m.exit, 0);
	assert_true(qd_may_disarm(&m.s));
}
