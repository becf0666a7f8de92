/* Tests how a node behaves while corosync is gone or stalled, and that it does nothing after
 * requesting its exit (qdiskd/protocol/step.c). */
#include "protocol_scene.h"

/* The daemon survives the death of corosync. */
TEST(corosync_gone_beats_on_as_none, master)
{
	m.in.cs = (struct qd_corosync){ 0 };
	cycles(3);
	assert_int_equal(written()->state, QD_STATE_NONE);
	assert_int_equal(m.own_writes, 3);
	assert_int_equal(m.exit, -1);
	assert_int_equal(m.noted[QD_NOTE_COROSYNC_GONE], 1);
}

TEST(corosync_gone_evicts_nobody, master)
{
	m.in.cs = (struct qd_corosync){ 0 };
	for (unsigned i = 0; i < 1000; i++)
		event(QD_EV_RING, 1 + i / 10);
	assert_int_equal(m.evictions + m.kills, 0);
}

CASE(corosync_stalled_is_as_good_as_gone, master, m.in.cs.stalled = true, cycle(),
     is(written()->state, QD_STATE_NONE), is(m.noted[QD_NOTE_COROSYNC_STALLED], 1))

TEST(corosync_back_runs_again, follower)
{
	struct qd_corosync before = m.in.cs;

	m.in.cs = (struct qd_corosync){ 0 };
	cycles(3);
	m.in.cs = before;
	ring(9, 7);
	cycles(3);
	assert_int_equal(m.s.role, QD_STATE_RUN);
	assert_int_equal(m.cast, 1);
	assert_int_equal(m.noted[QD_NOTE_COROSYNC_BACK], 1);
}

/* A daemon that was stalled sees only the new corosync. */
TEST(corosync_gone_and_back_between_two_cycles_is_as_good_as_gone, follower)
{
	m.in.cs.lost++;
	ring(9, 7);
	cycle();
	assert_int_equal(m.noted[QD_NOTE_COROSYNC_GONE], 1);
	assert_int_equal(m.s.ring.first.seq, 9);
}

CASE(exit_is_followed_by_nothing, follower, own()->ext.beat = m.s.life.beat + 1, look(),
     is(m.exit, QD_EXIT_TWIN), forget(), cycles(3),
     is(m.own_writes + m.votes[0] + m.votes[1], 0))
