/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests how a node behaves while corosync is gone or stalled, and that it does nothing after
 * requesting its exit (qdiskd/core/protocol/step.c). */
#include "protocol_scene.h"

/* The daemon survives the death of corosync. */
TEST(heartbeats_continue_in_state_none_without_corosync, master)
{
	m.in.cs = (struct qd_corosync){ 0 };
	cycles(3);
	assert_int_equal(written()->state, QD_STATE_NONE);
	assert_int_equal(m.own_writes, 3);
	assert_int_equal(m.exit, -1);
	assert_int_equal(m.logged[QD_LOGMSG_COROSYNC_GONE], 1);
}

TEST(loss_of_corosync_causes_no_eviction, master)
{
	m.in.cs = (struct qd_corosync){ 0 };
	for (unsigned i = 0; i < 1000; i++)
		event(QD_INPUT_COROSYNC, 1 + i / 10);
	assert_int_equal(m.evictions + m.kills, 0);
}

CASE(stalled_corosync_is_treated_as_gone, master, m.in.cs.stalled = true, cycle(),
     is(written()->state, QD_STATE_NONE), is(m.logged[QD_LOGMSG_COROSYNC_STALLED], 1))

TEST(node_resumes_when_corosync_returns, follower)
{
	struct qd_corosync before = m.in.cs;

	m.in.cs = (struct qd_corosync){ 0 };
	cycles(3);
	m.in.cs = before;
	set_membership(9, 7);
	cycles(3);
	assert_int_equal(m.s.role, QD_STATE_RUN);
	assert_int_equal(m.cast, 1);
	assert_int_equal(m.logged[QD_LOGMSG_COROSYNC_BACK], 1);
}

/* A daemon that was stalled sees only the new corosync. */
TEST(corosync_restart_between_two_cycles_is_detected, follower)
{
	m.in.cs.disconnect_count++;
	set_membership(9, 7);
	cycle();
	assert_int_equal(m.logged[QD_LOGMSG_COROSYNC_GONE], 1);
	assert_int_equal(m.s.guard.process.first.seq, 9);
}

CASE(no_action_follows_exit, follower, own()->ext.heartbeat_seq = m.s.self.heartbeat_seq + 1,
     tick_and_read(), is(m.exit, QD_EXIT_DUPLICATE_ID), reset_record(), cycles(3),
     is(m.own_writes + m.votes[0] + m.votes[1], 0))
