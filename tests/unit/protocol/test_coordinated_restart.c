/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests the coordinated restart (qdiskd/core/protocol/coordinated_restart.c): which nodes are
 * waited for, and when this node may stop. See qdisk-admin(7), "Coordinated restart".
 */
#include "protocol_scene.h"

#define REQUEST_DIGEST 0x77u

static uint32_t restart_requests[QD_NODE_MAX];

static void all_run(void)
{
	memset(restart_requests, 0, sizeof(restart_requests));
	follower();
}

static qd_mask awaited(void)
{
	return qd_coord_restart_awaited(&m.s, restart_requests, REQUEST_DIGEST, m.tick_ms);
}

static void request_restart(uint32_t id, uint32_t digest)
{
	restart_requests[id - 1] = digest;
}

/* Shut a peer down cleanly. If `voting` is true, its voting mark remains set. */
static void leaves(uint32_t id, bool voting)
{
	struct qd_block *b = peer(id);

	m.heartbeating &= ~qd_bit(id);
	b->state = QD_STATE_NONE;
	b->ext.flags = QD_EXT_LEAVING | (voting ? QD_EXT_VOTING : 0u);
	b->ext.heartbeat_seq++;
	cycle();
}

CASE(restart_waits_for_active_peers_until_they_request_same_change, all_run,
     is(awaited(), qd_bit(1) | qd_bit(3)), request_restart(3, REQUEST_DIGEST + 1),
     is(awaited(), qd_bit(1) | qd_bit(3)), request_restart(3, REQUEST_DIGEST),
     is(awaited(), qd_bit(1)), request_restart(1, REQUEST_DIGEST), is(awaited(), 0))
CASE(restart_waits_for_active_peer_outside_membership, all_run, request_restart(1, REQUEST_DIGEST),
     set_membership(8, qd_bit(1) | qd_bit(2)), cycle(), is(awaited(), qd_bit(3)))

/* The member's daemon may be about to start again, with any configuration. */
CASE(restart_waits_for_timed_out_member_for_vote_expiry_wait, all_run,
     request_restart(1, REQUEST_DIGEST), stop_heartbeats(3, VOTE_EXPIRY_WAIT / INTERVAL - 1),
     is(awaited(), qd_bit(3)), stop_heartbeats(3, 2), is(awaited(), 0))
CASE(restart_does_not_wait_for_dead_peer_outside_membership, all_run,
     request_restart(1, REQUEST_DIGEST), stop_heartbeats(3, TKO + 2), is(awaited(), qd_bit(3)),
     set_membership(8, qd_bit(1) | qd_bit(2)), cycle(), is(awaited(), 0))

TEST(restart_does_not_wait_for_stopped_peer_without_voting_mark, all_run)
{
	request_restart(1, REQUEST_DIGEST);
	leaves(3, /* voting */ true);
	assert_int_equal(awaited(), qd_bit(3));
	peer(3)->ext.flags = QD_EXT_LEAVING;
	peer(3)->ext.heartbeat_seq++;
	cycle();
	assert_int_equal(awaited(), 0);
}

TEST(restart_does_not_wait_for_stopped_voter_that_requested_same_change, all_run)
{
	request_restart(1, REQUEST_DIGEST);
	leaves(3, /* voting */ true);
	request_restart(3, REQUEST_DIGEST);
	assert_int_equal(awaited(), 0);
}

CASE(restart_waits_for_peer_with_unreadable_slot, all_run, request_restart(1, REQUEST_DIGEST),
     request_restart(3, REQUEST_DIGEST), m.slot[2].result = QD_SLOT_CORRUPT, cycle(),
     is(awaited(), qd_bit(3)))
CASE(restart_waits_for_unreadable_slot_only_while_its_daemon_runs, all_run,
     request_restart(1, REQUEST_DIGEST), m.slot[2].result = QD_SLOT_CORRUPT,
     m.in.cs.daemons_since_join = m.in.cs.members,
     cycles((VOTE_EXPIRY_WAIT + QD_LEASE_MS) / INTERVAL + 1), is(awaited(), qd_bit(3)),
     m.in.cs.daemons_since_join &= ~qd_bit(3), cycle(), is(awaited(), 0))

TEST(restart_requires_quorum_of_members_alone, all_run)
{
	m.in.cs.quorum = 3; /* three nodes, and two votes of the quorum disk */
	cycle();
	assert_true(qd_coord_restart_votes_suffice(&m.s));
	assert_true(qd_coord_restart_may_leave(&m.s));
	set_membership(8, qd_bit(1) | qd_bit(2));
	m.in.cs.quorum = 3;
	cycle();
	assert_false(qd_coord_restart_votes_suffice(&m.s));
	assert_false(qd_coord_restart_may_leave(&m.s));
}

/* An administrator has lowered corosync's expected votes. */
CASE(restart_uses_configured_quorum_if_corosync_reports_smaller_one, all_run,
     set_membership(8, qd_bit(1) | qd_bit(2)), m.in.cs.quorum = 2, cycle(),
     assert_false(qd_coord_restart_votes_suffice(&m.s)))

TEST(restart_stop_requires_quorate_membership_outside_sync_phase, all_run)
{
	cycle();
	assert_true(qd_coord_restart_may_leave(&m.s));
	m.in.cs.quorate = false;
	cycle();
	assert_false(qd_coord_restart_may_leave(&m.s));
	m.in.cs.quorate = true;
	m.in.cs.syncing = true;
	cycle();
	assert_false(qd_coord_restart_may_leave(&m.s));
	m.in.cs.syncing = false;
	cycle();
	assert_true(qd_coord_restart_may_leave(&m.s));
}

/* Node 3 has died, but corosync lists it as a member until the token times out. */
TEST(restart_stop_does_not_count_dead_member, all_run)
{
	cycle();
	assert_true(qd_coord_restart_may_leave(&m.s));
	stop_heartbeats(3, 2);
	assert_false(qd_coord_restart_may_leave(&m.s));
	stop_heartbeats(3, TKO);
	evict_as_fenced(3, 1);
	cycle();
	assert_false(qd_coord_restart_may_leave(&m.s));
	set_membership(8, qd_bit(1) | qd_bit(2));
	cycle();
	assert_false(qd_coord_restart_may_leave(&m.s));
	set_membership(12, qd_bit(1) | qd_bit(2) | qd_bit(3)); /* node 3 is back, without qdiskd */
	cycle();
	assert_true(qd_coord_restart_may_leave(&m.s));
}

/* The node was gone so briefly that its heartbeats have not timed out yet. */
CASE(restart_stop_counts_member_that_rejoined_without_daemon, all_run, cycle(),
     stop_heartbeats(3, 4), assert_false(qd_coord_restart_may_leave(&m.s)),
     set_membership(12, qd_bit(1) | qd_bit(2) | qd_bit(3)), cycle(),
     assert_true(qd_coord_restart_may_leave(&m.s)))

/* If the node were dead, corosync would have dropped it long ago. */
CASE(restart_stop_counts_evicted_member_after_vote_expiry_wait, all_run, cycle(),
     stop_heartbeats(3, 1), evict(3, 1, PEER_INCARNATION(3)), cycles(TKO),
     assert_false(qd_coord_restart_may_leave(&m.s)),
     cycles((unsigned)qd_cluster_vote_expiry_wait_ms(&m.s) / INTERVAL),
     assert_true(qd_coord_restart_may_leave(&m.s)))

/* The last successful read of the slot showed a new heartbeat. */
CASE(restart_stop_does_not_count_member_with_unreadable_slot, all_run, tick(), read_slow(20),
     write_done(30), m.slot[2].result = QD_SLOT_CORRUPT, stop_heartbeats(3, 3),
     assert_false(qd_coord_restart_may_leave(&m.s)))

TEST(restart_stop_counts_member_whose_daemon_has_shut_down, all_run)
{
	leaves(3, /* voting */ false);
	cycles(TKO + 2);
	assert_true(qd_coord_restart_may_leave(&m.s));
}

TEST(restart_stop_is_denied_while_reads_fail, all_run)
{
	cycle();
	for (unsigned i = 0; i < TKO; i++)
		read_fails(QD_IO_ERROR);
	assert_false(qd_coord_restart_may_leave(&m.s));
}

CASE(restart_stop_is_denied_during_shutdown, all_run, cycle(), event(QD_INPUT_STOP, 50),
     assert_false(qd_coord_restart_may_leave(&m.s)))

/* The node could not write its shutdown record, so its watchdog would stay armed. */
CASE(restart_stop_is_denied_while_disk_failure_is_reported, all_run, cycle(),
     assert_true(qd_coord_restart_may_leave(&m.s)), m.s.liveness.msg.disk_failed = true,
     assert_false(qd_coord_restart_may_leave(&m.s)))

/* The peer's corosync did not respond during the shutdown, so its voting mark is never cleared. */
CASE(restart_stop_counts_stopped_voter_after_vote_expiry_wait, all_run,
     request_restart(1, REQUEST_DIGEST), leaves(3, true), stop_heartbeats(3, 2),
     assert_false(qd_coord_restart_may_leave(&m.s)),
     stop_heartbeats(3, VOTE_EXPIRY_WAIT / INTERVAL + 1), is(awaited(), 0),
     assert_true(qd_coord_restart_may_leave(&m.s)))
