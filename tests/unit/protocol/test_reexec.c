/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests that the vote survives a re-exec, and when a re-exec is rejected
 * (qdiskd/protocol/reexec.c). See qdisk-protocol(7), "Re-exec". */
#include "protocol_scene.h"

/* Inherit the state of a program that cast the vote in this membership 100 ms ago. */
static void inherit(qd_mask members, uint64_t alone_ms)
{
	const uint64_t now_ms = m.tick_ms;

	set_membership(8, members);
	own()->ext.ring = m.in.cs.ring;
	qd_reexec_restore(&m.s, &(struct qd_reexec_state){ .incarnation = 0x9999,
							   .ring = m.in.cs.ring,
							   .cast_ms = now_ms - 100,
							   .sole_master_until_ms = alone_ms });
}

CASE(reexec_of_sole_survivor_resumes_as_master_immediately, fresh,
     inherit(1 << 1, m.tick_ms + WITHDRAW_TIMEOUT), cycle(), is(m.s.role, QD_STATE_MASTER),
     is(m.votes[0], 0), is(m.cast, 1))

CASE(reexec_of_sole_survivor_votes_despite_recent_corosync_restart, fresh,
     inherit(1 << 1, m.tick_ms + WITHDRAW_TIMEOUT), own()->ext.flags |= QD_EXT_COROSYNC_RESTARTED,
     cycle(), is(m.votes[0], 0), is(m.cast, 1))

/* After withdraw_timeout the node may have been replaced. */
CASE(reexec_of_sole_survivor_starts_normally_after_deadline, fresh, inherit(1 << 1, m.tick_ms),
     cycle(), is(m.s.role, QD_STATE_INIT), is(m.s.vote.state, QD_VOTE_HELD))

TEST(reexec_holds_vote_and_withdraws_it_before_device_timeout, fresh)
{
	uint64_t cast_ms = m.tick_ms - 100;

	inherit(7, 0);
	while (m.votes[0] == 0 && m.tick_ms < cast_ms + 2 * DEVICE_TIMEOUT)
		cycle();
	assert_true(m.tick_ms + 10 >= cast_ms + DEVICE_TIMEOUT - INTERVAL);
	assert_true(m.tick_ms <= cast_ms + DEVICE_TIMEOUT);
	assert_int_equal(m.votes[1], 0);
}

CASE(reexec_withdraws_held_vote_in_new_membership, fresh, inherit(7, 0), cycle(), is(m.votes[0], 0),
     set_membership(12, 6), cycle(), is(m.cast, 0))

TEST(reexec_obeys_eviction_of_previous_incarnation, fresh)
{
	inherit(7, 0);
	own()->incarnation = 0x9999;
	evict(2, 1, 0x9999);
	read_done(true, 0);
	assert_int_equal(m.self_fence, QD_SELF_FENCE_EVICTED);
}

TEST(reexec_is_rejected_during_fencing_or_sync_phase, master)
{
	assert_null(qd_reexec_blocker(&m.s));
	m.s.peer[1].fencing = true;
	assert_non_null(qd_reexec_blocker(&m.s));
	m.s.peer[1].fencing = false;
	m.in.cs.syncing = true;
	event(QD_INPUT_COROSYNC, 20);
	assert_non_null(qd_reexec_blocker(&m.s));
}

/* The member has died, and corosync will notice that only seconds later. */
CASE(reexec_is_rejected_while_member_misses_heartbeats, master, stop_heartbeats(3, 3),
     assert_non_null(qd_reexec_blocker(&m.s)), set_membership(12, 3), cycles(2),
     assert_null(qd_reexec_blocker(&m.s)))

TEST(reexec_state_records_incarnation_and_last_cast, master)
{
	struct qd_reexec_state h = qd_reexec_save(&m.s, 4711);

	assert_int_equal(h.incarnation, m.s.self.incarnation);
	assert_int_equal(h.cast_ms, 4711);
	assert_true(qd_ring_id_equal(h.ring, m.s.cs.ring));
	assert_int_equal(h.sole_master_until_ms, 0); /* the master is not alone */
}
