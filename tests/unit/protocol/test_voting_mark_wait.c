/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests which voting marks of peers block a takeover, and for how long (qdiskd/core/guard/peers.c).
 * See doc/protocol.txt, "Voting mark". */
#include "protocol_scene.h"

/* Node 2 of three has been a follower, and is now alone. The mark of a member would never block. */
static void alone(void)
{
	follower();
	m.s.params.fencing = false; /* see test_kept_mark.c */
	set_membership(2, qd_bit(2));
}

/* Node 2 of three has just started, and is alone. */
static void starts_alone(void)
{
	fresh();
	set_membership(2, qd_bit(2));
}

/* Return true if node 3's voting mark would block a takeover after a read at this time. */
static bool blocked_at(uint64_t read_ms)
{
	struct qd_guard guard = m.s.guard;

	qd_guard_observe_read(&guard, &m.s.params, m.slot, m.s.params.nodes, read_ms, read_ms);
	return qd_guard_mark_conflicts(&guard, &m.s.params, 3);
}

/* Run one cycle, and return true if node 3's voting mark would block a takeover by this node. */
static bool waits_for_3(void)
{
	cycle();
	return qd_guard_mark_conflicts(&m.s.guard, &m.s.params, 3);
}

CASE(takeover_is_not_blocked_by_peer_without_voting_mark, alone, assert_false(waits_for_3()))
CASE(takeover_is_blocked_by_view_without_this_node, alone, peer_votes(3, 5),
     assert_true(waits_for_3()))
CASE(takeover_is_not_blocked_by_view_with_this_node, alone, peer_votes(3, 6),
     assert_false(waits_for_3()))
CASE(takeover_is_not_blocked_by_voting_mark_of_member, follower, peer_votes(3, 0),
     assert_false(waits_for_3()))

/* The local corosync has restarted since that view was formed. */
TEST(takeover_is_blocked_by_view_from_before_corosync_restart, fresh)
{
	set_membership(9, 1 << 1);
	peer_ring(3, 8, 6);
	peer_votes(3, 6);
	assert_true(waits_for_3());
	m.s.guard.process.past =
		m.s.guard.process.first; /* no restart: the previous daemon had this ring ID */
	assert_false(waits_for_3());
}

CASE(takeover_is_blocked_by_empty_view, alone, peer_votes(3, 0), assert_true(waits_for_3()))
CASE(takeover_is_blocked_by_evicted_voter, alone, peer_votes(3, 5),
     evict(3, 1, PEER_INCARNATION(3)), assert_true(waits_for_3()))
CASE(takeover_is_not_blocked_by_fenced_voter, alone, peer_votes(3, 5), evict_as_fenced(3, 1),
     assert_false(waits_for_3()))
CASE(takeover_is_blocked_by_unreadable_slot_until_it_expires, alone,
     m.slot[2].result = QD_SLOT_CORRUPT, cycles(2), assert_true(waits_for_3()),
     cycles(2 * VOTE_EXPIRY_WAIT / INTERVAL), assert_false(waits_for_3()))
CASE(takeover_is_unblocked_when_slot_is_readable_again, alone, m.slot[2].result = QD_SLOT_CORRUPT,
     cycles(5), m.slot[2].result = QD_SLOT_OK, assert_false(waits_for_3()))

TEST(takeover_is_blocked_by_timed_out_voter_for_vote_expiry_wait, alone)
{
	uint64_t heartbeat_ms;

	peer_votes(3, 5);
	cycle();
	heartbeat_ms = m.tick_ms;
	m.heartbeating &= ~qd_bit(3);
	cycles(VOTE_EXPIRY_WAIT / INTERVAL - 1);
	assert_true(blocked_at(heartbeat_ms + VOTE_EXPIRY_WAIT - 1));
	assert_false(blocked_at(heartbeat_ms + VOTE_EXPIRY_WAIT));
}

/* The peer's corosync uses a longer token timeout than the local one. */
TEST(takeover_waits_for_longer_of_local_and_advertised_vote_lifetime, alone)
{
	const uint64_t local_ms = qd_vote_lifetime_ms(&m.s.params);
	uint64_t heartbeat_ms;

	peer_votes(3, 5);
	peer(3)->ext.vote_lifetime_ms = (uint32_t)local_ms + 5000;
	cycle();
	heartbeat_ms = m.tick_ms;
	m.heartbeating &= ~qd_bit(3);
	cycles(VOTE_EXPIRY_WAIT / INTERVAL - 1);
	assert_true(blocked_at(heartbeat_ms + VOTE_EXPIRY_WAIT + 5000 - 1));
	assert_false(blocked_at(heartbeat_ms + VOTE_EXPIRY_WAIT + 5000 + 5000 / (2 * TKO) + 2));
	peer(3)->ext.vote_lifetime_ms = 1; /* a shorter value does not shorten the wait */
	m.heartbeating |= qd_bit(3);
	cycle();
	assert_true(blocked_at(m.tick_ms + VOTE_EXPIRY_WAIT - 1));
}

CASE(takeover_is_blocked_indefinitely_by_voter_with_heartbeats, alone, peer_votes(3, 5),
     cycles(2 * VOTE_EXPIRY_WAIT / INTERVAL), assert_true(waits_for_3()))

/* The wait for a block that is found at startup begins with that first read. */
CASE(takeover_wait_for_leftover_voting_mark_starts_at_first_read, starts_alone, peer_votes(3, 5),
     cycle(), assert_true(blocked_at(m.tick_ms + VOTE_EXPIRY_WAIT - 1)),
     assert_false(blocked_at(m.tick_ms + VOTE_EXPIRY_WAIT)))
CASE(takeover_wait_for_leftover_evicted_voter_starts_at_first_read, starts_alone, peer_votes(3, 5),
     evict(3, 1, PEER_INCARNATION(3)), cycle(),
     assert_true(blocked_at(m.tick_ms + VOTE_EXPIRY_WAIT - 1)),
     assert_false(blocked_at(m.tick_ms + VOTE_EXPIRY_WAIT)))

TEST(takeover_wait_restarts_with_new_incarnation_of_voter, alone)
{
	peer_votes(3, 5);
	peer(3)->incarnation++; /* a new incarnation counts as a heartbeat */
	cycle();
	m.heartbeating &= ~qd_bit(3);
	assert_true(blocked_at(m.tick_ms + VOTE_EXPIRY_WAIT - 1));
	assert_false(blocked_at(m.tick_ms + VOTE_EXPIRY_WAIT));
}

CASE(takeover_is_blocked_by_slot_that_was_never_read, starts_alone, event(QD_INPUT_COROSYNC, 10),
     assert_true(qd_guard_mark_conflicts(&m.s.guard, &m.s.params, 3)))

/* The extension is lost, and the voting mark with it. */
CASE(takeover_is_blocked_by_torn_block, alone, peer(3)->has_ext = false, assert_true(waits_for_3()))
CASE(takeover_is_blocked_by_delayed_eviction_of_cman_predecessor, alone, peer_votes(3, 4), cycle(),
     evict_by_overwriting(3, 1), assert_true(waits_for_3()))
CASE(takeover_is_not_blocked_by_cman_peer, alone, peer_is_cman(3), cycle(),
     assert_false(waits_for_3()))

/* The peer has a longer token timeout. Its daemon is waiting for corosync, which still reports
 * the old view. */
CASE(cluster_vote_expiry_wait_includes_inactive_peer, alone, peer(3)->state = QD_STATE_NONE,
     peer(3)->ext.vote_lifetime_ms = (uint32_t)qd_vote_lifetime_ms(&m.s.params) + 5000, cycles(2),
     assert_true(qd_cluster_vote_expiry_wait_ms(&m.s) >= VOTE_EXPIRY_WAIT + 5000))

/* The slot may hide a voting mark, and has no incarnation to which a notice could apply. */
TEST(node_whose_slot_was_never_readable_is_awaited_until_it_is_confirmed_off, fresh)
{
	m.slot[2].result = QD_SLOT_CORRUPT;
	set_membership(2, qd_bit(1) | qd_bit(2));
	cycle();
	assert_true(qd_peer_awaited(&m.s, 3));
	assert_true(qd_guard_mark_conflicts(&m.s.guard, &m.s.params, 3));
	fencing_ends(3, 0, QD_FENCE_SUCCESS);
	assert_false(qd_peer_awaited(&m.s, 3));
	assert_false(qd_guard_mark_conflicts(&m.s.guard, &m.s.params, 3));
}
