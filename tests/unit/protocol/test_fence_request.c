/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests fencing on request, the fencing delays, and when an administrator may confirm that a node is
 * off (qdiskd/core/protocol/fence.c). See qdisk-protocol(7), "Fencing". */
#include "protocol_scene.h"

/* ---- Fencing on request ---- */

static void ask(uint32_t id)
{
	m.in.fenced_node = id;
	event(QD_INPUT_FENCE_REQUEST, 60);
}

CASE(fence_request_evicts_and_fences_live_peer_in_next_cycle, master,
     is(qd_fence_check(&m.s, 3), QD_FENCE_STATUS_ALLOWED), ask(3),
     is(qd_fence_check(&m.s, 3), QD_FENCE_STATUS_IN_PROGRESS), cycle(), is(m.evicted, qd_bit(3)),
     is(m.fenced, qd_bit(3)), is(m.fenced_incarnation, PEER_INCARNATION(3)))

/* Node 1 loses the master role before it has served the request, and is later elected again. */
TEST(request_lapses_with_the_master_role, master)
{
	ask(3);
	m.s.role = QD_STATE_RUN;
	cycle();
	m.acking = qd_bit(2) | qd_bit(3);
	cycles(TKO + UPGRADE_WAIT + MASTER_WAIT);
	assert_int_equal(m.s.role, QD_STATE_MASTER);
	assert_int_equal(m.evictions, 0);
	stop_heartbeats(3, TKO + 2);
	assert_int_equal(m.logged[QD_LOGMSG_FENCE_START], 1);
	assert_int_equal(m.fences, 1);
}

/* A node that was never seen running is not evicted, so only the agents act. */
CASE(fence_request_only_runs_agents_for_peer_never_seen_running, master,
     m.heartbeating &= ~qd_bit(3), peer_state(3)->heartbeat_seen = false, ask(3), cycle(),
     is(m.fences, 1), is(m.evictions, 0))

TEST(forbidden_fence_request_is_rejected_with_reason, master)
{
	assert_int_equal(qd_fence_check(&m.s, 1), QD_FENCE_STATUS_SELF);
	assert_int_equal(qd_fence_check(&m.s, 0), QD_FENCE_STATUS_NO_SUCH_NODE);
	assert_int_equal(qd_fence_check(&m.s, 64), QD_FENCE_STATUS_NO_SUCH_NODE);
	peer_state(2)->block_valid = false;
	assert_int_equal(qd_fence_check(&m.s, 2), QD_FENCE_STATUS_UNSEEN);
	peer_state(3)->fence_op = QD_FENCE_OP_UNDEFINED;
	assert_int_equal(qd_fence_check(&m.s, 3), QD_FENCE_STATUS_UNDEFINED);
	m.s.cs.quorate = false;
	assert_int_equal(qd_fence_check(&m.s, 3), QD_FENCE_STATUS_NO_QUORUM);
	m.s.params.fencing = false;
	assert_int_equal(qd_fence_check(&m.s, 3), QD_FENCE_STATUS_OFF);
}

CASE(follower_rejects_fence_request, follower,
     is(qd_fence_check(&m.s, 3), QD_FENCE_STATUS_NOT_MASTER), ask(3), cycles(3),
     is(m.fences + m.evictions, 0), m.s.master = 0,
     is(qd_fence_check(&m.s, 3), QD_FENCE_STATUS_NO_MASTER))

TEST(follower_reports_progress_of_fencing_by_master, follower)
{
	stop_heartbeats(3, TKO);
	evict(3, 1, PEER_INCARNATION(3));
	cycle();
	assert_int_equal(qd_fence_check(&m.s, 3), QD_FENCE_STATUS_MASTER_FENCES);
	evict_as_fenced(3, 1);
	cycle();
	assert_int_equal(qd_fence_check(&m.s, 3), QD_FENCE_STATUS_DONE);
}

TEST(every_fence_status_has_text)
{
	for (unsigned a = 0; a <= QD_FENCE_STATUS_TURN_OVER; a++)
		assert_string_not_equal(qd_fence_status_text((enum qd_fence_status)a), "unknown");
	assert_string_equal(qd_fence_status_text((enum qd_fence_status)9999), "unknown");
}

/* ---- Delays, false successes and manual confirmation ---- */

TEST(fencing_waits_for_post_fail_delay, master)
{
	m.s.params.post_fail_ms = 2000;
	m.s.params.post_join_ms = 6000;
	stop_heartbeats(3, TKO + 1 + 2000 / INTERVAL - 1);
	assert_int_equal(m.fences, 0);
	assert_int_equal(m.evicted, qd_bit(3)); /* the eviction is not delayed */
	cycles(2);
	assert_int_equal(m.fences, 1);
}

CASE(fencing_waits_for_post_join_delay_if_node_came_up_meanwhile, master,
     m.s.params.post_fail_ms = 2000, m.s.params.post_join_ms = 6000, stop_heartbeats(3, 3),
     m.s.joined_ms = m.tick_ms, cycles(TKO + 1 - 3 + 6000 / INTERVAL - 1), is(m.fences, 0),
     cycles(2), is(m.fences, 1))

/* No device can be blamed for a success that may be older than the peer's return. */
TEST(peer_that_keeps_writing_after_second_hand_success_is_fenced_again, master_fencing_node_3)
{
	fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_SUCCESS);
	writes_again(PEER_INCARNATION(3));
	m.heartbeating |= qd_bit(3);
	cycles(TKO);
	is(m.fences, 1);
	cycles(TKO);
	is(m.fences, 2);
}

TEST(manual_fence_ack_is_rejected_while_peer_writes_heartbeats, master)
{
	assert_true(qd_peer_may_be_running(&m.s, 3));
	stop_heartbeats(3, TKO);
	assert_true(qd_peer_may_be_running(&m.s, 3));
	cycle();
	assert_false(qd_peer_may_be_running(&m.s, 3));
	writes_again(PEER_INCARNATION(3));
	cycle();
	assert_true(qd_peer_may_be_running(&m.s, 3));
}
