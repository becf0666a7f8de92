/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests who counts as a rival, and what a pause or a stalled corosync costs a node
 * (qdiskd/core/protocol/stall.c). See doc/protocol.txt, "Stalls". */
#include "protocol_scene.h"

#define LONG_STALL (3 * VOTE_LIFETIME / INTERVAL) /* in cycles */

/* ---- A stalled corosync ---- */

/* Corosync has stalled long ago, and the peers still record this node as a member. */
static void stalled(void)
{
	follower();
	m.in.cs.stalled = true;
	cycles(LONG_STALL);
	assert_int_equal(m.local_corosync_kills, 0);
}

#define kills_are(count) (cycles(2), is(m.local_corosync_kills, count))

CASE(peer_in_a_membership_without_this_node_is_a_rival, stalled, peer_ring(1, 2, 5), kills_are(1),
     is(m.logged[QD_LOGMSG_STALLED_VOTE], 1))
CASE(peer_without_corosync_is_no_rival, stalled, peer_ring(1, 0, 0), kills_are(0))
CASE(peer_that_has_shut_down_is_no_rival, stalled, peer_ring(3, 2, 4),
     peer(3)->ext.flags |= QD_EXT_LEAVING, kills_are(0))
CASE(peer_that_cannot_reach_quorum_is_no_rival, stalled, m.s.params.votes = 1, peer_ring(3, 2, 4),
     kills_are(0))
CASE(running_cman_peer_is_a_rival, stalled, peer_is_cman(3), kills_are(1))

TEST(silent_peer_is_no_rival, follower)
{
	peer_ring(3, 2, 4);
	cycle();
	m.heartbeating &= ~qd_bit(3);
	m.in.cs.stalled = true;
	cycles(LONG_STALL);
	assert_int_equal(m.local_corosync_kills, 0);
}

CASE(short_stall_is_tolerated_despite_a_rival, follower, m.in.cs.stalled = true, peer_ring(1, 2, 5),
     kills_are(0), cycles(LONG_STALL), is(m.logged[QD_LOGMSG_STALLED_VOTE], 1))

/* ---- A pause of the daemon ---- */

/* The node resumes after vote_lifetime, and its corosync is still quorate because of the vote. */
static void resumes(void)
{
	m.stays_quorate = true;
	m.s.params.votes = 3;
	m.s.params.expected = 6;
	m.in.cs.quorum = 4;
	cycles(2);
	m.tick_ms += 2 * VOTE_LIFETIME;
	alarm_at(0);
}

static void resumed(void)
{
	follower();
	m.s.params.watchdog = false;
	resumes();
	assert_int_equal(m.self_fence, -1);
	assert_int_equal(m.local_corosync_kills, 0);
}

CASE(heartbeat_within_the_respite_saves_the_node, resumed, cycles(LONG_STALL), is(m.self_fence, -1),
     is(m.local_corosync_kills, 0))
CASE(node_self_fences_at_the_end_of_the_respite, resumed,
     alarm_at(qd_guard_respite_ms(&m.s.params) - 1), is(m.self_fence, -1),
     alarm_at(qd_guard_respite_ms(&m.s.params)), is(m.self_fence, QD_SELF_FENCE_QUORATE))
CASE(rival_ends_the_respite_at_once, resumed, peer_ring(1, 2, 5), tick_and_read(),
     is(m.self_fence, QD_SELF_FENCE_QUORATE))
CASE(node_with_a_watchdog_has_no_respite, follower, m.s.params.watchdog = true, resumes(),
     is(m.self_fence, QD_SELF_FENCE_QUORATE))
