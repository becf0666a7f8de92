/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests when dead peers are fenced, how failures are retried, and how results are recorded
 * (qdiskd/core/protocol/fence.c and qdiskd/core/protocol/eviction.c). See doc/protocol.txt,
 * "Fencing". */
#include "protocol_scene.h"

CASE(eviction_and_fencing_wait_for_quorum, master, m.stays_quorate = true, m.in.cs.quorate = false,
     stop_heartbeats(3, 2 * TKO), is(m.fences + m.evictions, 0), m.in.cs.quorate = true, cycle(),
     is(m.evicted, qd_bit(3)), is(m.fences, 1))
CASE(dead_peer_is_not_fenced_if_fencing_is_disabled, master, m.s.params.fencing = false,
     stop_heartbeats(3, 2 * TKO), is(m.fences, 0))
CASE(fencing_in_progress_is_not_started_twice, master_fencing_node_3, cycles(10 * TKO),
     is(m.fences, 1))
CASE(failed_fencing_is_retried_after_delay, master_fencing_node_3,
     fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_FAILED), cycles(1000 / INTERVAL),
     is(m.fences, 1), cycle(), is(m.fences, 2))

TEST(fencing_retry_delay_doubles_up_to_one_minute, master_fencing_node_3)
{
	uint64_t pause = 0, before;

	for (unsigned i = 0; i < 12; i++) {
		before = pause;
		fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_FAILED);
		pause = m.logmsg[QD_LOGMSG_FENCE_FAILED].a;
		assert_true(pause >= 2 * before || pause == 60000);
		cycles((unsigned)(pause / INTERVAL) + 1);
		assert_int_equal(m.fences, i + 2);
	}
	assert_int_equal(pause, 60000);
}

TEST(fencing_retry_is_delayed_if_failure_arrives_in_new_incarnation, master_fencing_node_3)
{
	alarm_at(HEARTBEAT_TIMEOUT); /* this node starts a new incarnation */
	m.tick_ms += HEARTBEAT_TIMEOUT;
	cycles(2);
	fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_FAILED);
	is_between(m.logmsg[QD_LOGMSG_FENCE_FAILED].a, 1000, 60000);
}

CASE(successful_fencing_is_not_repeated, master_fencing_node_3,
     fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_SUCCESS), cycles(10 * TKO), is(m.fences, 1),
     is(m.logged[QD_LOGMSG_FENCE_OK], 1))

/* An administrator can unfence a running node at any time, so Pacemaker must not be told later
 * that the node is still cut off. */
CASE(storage_fencing_is_forgotten_if_the_node_runs_on_without_eviction, master,
     fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_FABRIC),
     is(qd_fence_check(&m.s, 3), QD_FENCE_STATUS_FABRIC_FENCED), cycles(2),
     is(qd_fence_check(&m.s, 3), QD_FENCE_STATUS_ALLOWED))

/* Shared storage is safe, so Pacemaker may start the services. For every other purpose the node
 * counts as not fenced. */
TEST(fabric_fencing_is_not_repeated_and_does_not_count_as_power_fencing, master_fencing_node_3)
{
	fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_FABRIC);
	cycles(10 * TKO);
	assert_int_equal(m.fences, 1);
	assert_int_equal(m.logged[QD_LOGMSG_FENCE_FABRIC], 1);
	assert_int_equal(qd_fence_check(&m.s, 3), QD_FENCE_STATUS_FABRIC_FENCED);
	assert_false(m.eviction.fenced);
	assert_int_equal(written()->ext.fence_result, QD_FENCE_SUCCESS);
	writes_again(PEER_INCARNATION(3));
	cycle();
	assert_false(peer_state(3)->survived_fencing);
}

/* The result in the master's own block would be lost if the master died. */
TEST(successful_fencing_is_recorded_in_eviction, master_fencing_node_3)
{
	fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_SUCCESS);
	cycle();
	assert_int_equal(m.evictions, 2);
	assert_true(m.eviction.fenced);
	assert_int_equal(m.eviction.incarnation, PEER_INCARNATION(3));
	cycles(3);
	assert_int_equal(m.evictions, 2);
}

CASE(successful_fencing_is_recorded_in_block_of_master, master_fencing_node_3,
     fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_SUCCESS), cycle(),
     is(written()->ext.fence_victim, 3), is(written()->ext.fence_result, QD_FENCE_SUCCESS),
     is_between(written()->ext.fence_wall_s, m.tick_ms / 1000 - 1, m.tick_ms / 1000))
CASE(fencing_result_for_node_that_is_no_peer_is_ignored, master_fencing_node_3,
     fencing_ends(64, 1, QD_FENCE_SUCCESS), fencing_ends(0, 1, QD_FENCE_FAILED),
     fencing_ends(1, INCARNATION, QD_FENCE_SUCCESS), is(m.s.fenced.victim, 0))
CASE(fencing_without_method_is_not_retried, master_fencing_node_3,
     fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_UNDEFINED), cycles(10 * TKO), is(m.fences, 1),
     is(m.logged[QD_LOGMSG_FENCE_UNDEFINED], 1))
CASE(fencing_is_dropped_when_peer_returns_as_new_incarnation, master_fencing_node_3,
     fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_FAILED), writes_again(0xBEEF),
     m.heartbeating |= qd_bit(3), cycles(10 * TKO), is(m.fences, 1),
     is(m.logged[QD_LOGMSG_FENCE_DROPPED], 1))

/* Node 3 comes back as a new incarnation while it is being fenced, and dies again. */
static void next_incarnation_dies(void)
{
	writes_again(0xBEEF);
	m.heartbeating |= qd_bit(3);
	cycles(TKO_UP + 2);
	assert_int_equal(m.fences, 1);
	if (peer_state(3)->op.task)
		fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_FAILED);
	stop_heartbeats(3, TKO + 1);
	assert_int_equal(m.fences, 2);
	assert_int_equal(m.fenced_incarnation, 0xBEEF);
}

CASE(fencing_attempt_count_restarts_for_next_incarnation, master_fencing_node_3,
     next_incarnation_dies(), is(m.logmsg[QD_LOGMSG_FENCE_START].a, 1))
CASE(fencing_of_next_incarnation_ignores_retry_delay, master_fencing_node_3,
     fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_FAILED), m.s.peer[2].op.next_ms += 60000,
     next_incarnation_dies())
CASE(fencing_without_method_is_retried_for_next_incarnation, master_fencing_node_3,
     fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_UNDEFINED), next_incarnation_dies())
CASE(fencing_does_not_start_during_shutdown, master, stop_heartbeats(3, TKO),
     m.in.cs.registered = true, event(QD_INPUT_STOP, 50), cycle(), is(m.fences, 0))

/* Node 1 is about to bid. Only the voting mark of node 3, which has died, will hold it back. */
static void held_bidder(void)
{
	no_master(1, 3);
	peer_votes(3, qd_bit(3));
	peer_ring(3, 9, qd_bit(3));
	set_membership(2, 3);
	m.acking = qd_bit(2);
	m.heartbeating &= ~qd_bit(3);
}

CASE(bidder_fences_dead_peer_that_holds_its_bid, master, held_bidder(),
     cycles(TKO + 1 + 2 * MASTER_WAIT), is(m.s.role, QD_STATE_RUN), is(m.fenced, qd_bit(3)),
     is(m.evictions, 0))

TEST(bidder_does_not_fence_before_master_wait, master)
{
	held_bidder();
	peer(2)->state = QD_STATE_MASTER; /* prevents bids until node 3 is dead */
	cycles(TKO + 2);
	peer(2)->state = QD_STATE_RUN;
	cycles(MASTER_WAIT);
	assert_int_equal(m.fences, 0);
}

CASE(bidder_does_not_fence_before_winning_election, master, held_bidder(), m.acking = 0,
     peer_bids(2, 1)->ext.flags |= QD_EXT_HELD_BACK, cycles(TKO + 1 + 2 * MASTER_WAIT),
     is(m.fences, 0))
CASE(bidder_does_not_fence_live_peer, master, held_bidder(), m.heartbeating |= qd_bit(3),
     cycles(3 * TKO), is(m.fences, 0), assert_int_not_equal(m.s.role, QD_STATE_MASTER))

/* Node 2 is alive but not running, and may still vote in a partition without this node. */
TEST(bidder_does_not_fence_while_live_peer_also_holds_its_bid, master)
{
	held_bidder();
	peer(2)->state = QD_STATE_NONE;
	peer_ring(2, 9, qd_bit(2) | qd_bit(3));
	peer_votes(2, qd_bit(2) | qd_bit(3));
	set_membership(2, 1);
	cycles(3 * TKO);
	assert_int_equal(m.fences, 0);
	peer(2)->ext.flags &= ~(uint32_t)QD_EXT_VOTING;
	cycles(2);
	assert_int_equal(m.fenced, qd_bit(3));
}

CASE(bid_remains_held_after_fabric_fencing, master, held_bidder(),
     cycles(TKO + 1 + 2 * MASTER_WAIT), fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_FABRIC),
     cycles(2), is(m.s.role, QD_STATE_RUN))

TEST(bidder_becomes_master_after_successful_fencing, master)
{
	held_bidder();
	cycles(TKO + 1 + 2 * MASTER_WAIT);
	fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_SUCCESS);
	cycle();
	assert_int_equal(m.s.role, QD_STATE_MASTER);
	cycle();
	assert_true(m.eviction.fenced);
}

/* Node 3 has left the membership, and its unreadable slot keeps the master from getting a grant. */
static void blocked_master(void)
{
	master();
	m.slot[2].result = QD_SLOT_CORRUPT;
	set_membership(2, 3);
}

TEST(master_without_quorum_fences_peer_whose_unreadable_slot_blocks_grant, blocked_master)
{
	cycles(TKO - 1);
	assert_int_equal(m.fences, 0);
	cycles(2);
	assert_false(m.in.cs.quorate);
	assert_int_equal(m.fenced, qd_bit(3));
	assert_int_equal(m.evictions + m.votes[1], 0);
	fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_SUCCESS);
	cycle();
	assert_int_equal(m.cast, 1);
}

CASE(master_without_quorum_fences_unreadable_peer_that_had_shut_down, master,
     peer(3)->state = QD_STATE_NONE, cycle(), m.slot[2].result = QD_SLOT_CORRUPT,
     set_membership(2, 3), cycles(TKO + 1), is(m.fenced, qd_bit(3)))
CASE(master_without_quorum_does_not_fence_unreadable_peer_that_others_see, blocked_master,
     peer(2)->online = 7, cycles(3 * TKO), is(m.fences, 0))
CASE(master_without_quorum_does_not_fence_while_live_peer_also_blocks_grant, blocked_master,
     set_membership(3, 1), peer_ring(2, 4, 6), peer_votes(2, 6), cycles(3 * TKO), is(m.fences, 0))
CASE(master_without_quorum_retries_failed_fencing_after_delay, blocked_master, cycles(TKO + 1),
     fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_FAILED), cycles(1000 / INTERVAL),
     is(m.fences, 1), cycle(), is(m.fences, 2), is(m.votes[1], 0))

/* ---- Nodes that rely on Pacemaker's fencer ---- */

TEST(master_evicts_but_does_not_fence_while_its_pacemaker_is_stopped, master)
{
	m.in.fencing.fencer = QD_FENCER_STOPPED;
	stop_heartbeats(3, 2 * TKO);
	is(m.evicted, qd_bit(3));
	is(m.fences, 0);
	is(m.logged[QD_LOGMSG_FENCE_LEFT], 1);
	assert_true(written()->ext.flags & QD_EXT_NO_FENCER);
	m.in.fencing.fencer = QD_FENCER_READY;
	cycle();
	is(m.fences, 1);
}

/* Node 1 is master and evicts node 3. Return how often this node fences. */
static unsigned fences_after_eviction(uint32_t flags_of_master)
{
	peer(1)->ext.flags |= flags_of_master;
	evict(3, 1, PEER_INCARNATION(3));
	cycles(2 * TKO);
	return m.fences;
}

CASE(follower_leaves_fencing_to_the_master, follower, is(fences_after_eviction(0), 0),
     assert_true(qd_fencing_left_to_master(&m.s)))
CASE(follower_fences_for_a_master_whose_pacemaker_is_stopped, follower,
     is(fences_after_eviction(QD_EXT_NO_FENCER), 1), assert_false(qd_fencing_left_to_master(&m.s)))
CASE(follower_without_quorum_does_not_fence_for_the_master, follower, m.stays_quorate = true,
     m.in.cs.quorate = false, is(fences_after_eviction(QD_EXT_NO_FENCER), 0))
CASE(follower_does_not_fence_a_node_that_the_master_has_not_evicted, follower,
     peer(1)->ext.flags |= QD_EXT_NO_FENCER, stop_heartbeats(3, 2 * TKO), is(m.fences, 0))

CASE(quorate_master_fences_through_sbd, master, m.in.fencing.fencer = QD_FENCER_NEEDS_QUORUM,
     stop_heartbeats(3, 2 * TKO), is(m.fences, 1))
CASE(bidder_does_not_fence_through_sbd, master, held_bidder(),
     m.in.fencing.fencer = QD_FENCER_NEEDS_QUORUM, cycles(TKO + 1 + 2 * MASTER_WAIT),
     is(m.s.role, QD_STATE_RUN), is(m.fences, 0), m.in.fencing.fencer = QD_FENCER_READY, cycle(),
     is(m.fences, 1))
