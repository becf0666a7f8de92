/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests poison-pill fencing, fencing on request, the fencing delays, and when an administrator
 * may confirm that a node is off (qdiskd/protocol/fence.c). See qdisk-protocol(7), "Fencing" and
 * "Poison-pill fencing". */
#include "protocol_scene.h"

enum { WATCHDOG = 2000 };

/* Node 1 is the master of three nodes with fence="poison_pill". Node 3 records an armed watchdog. */
static void armed(void)
{
	master();
	m.s.params.poison_pill = true;
	peer(3)->ext.flags |= QD_EXT_ARMED;
	peer(3)->ext.watchdog_ms = WATCHDOG;
	cycles(2);
	reset_record();
}

/* Run at most `most` cycles. Return after how many node 3 counts as fenced, or 0 if it does not. */
static unsigned fenced_after(unsigned most)
{
	for (unsigned cycles = 1; cycles <= most; cycles++) {
		cycle();
		if (peer_state(3)->fenced)
			return cycles;
	}
	return 0;
}

/* The expected wait, in milliseconds and in cycles: the watchdog's timeout plus
 * heartbeat_timeout, increased by 1 part in 2 * tko for a slower clock. The last heartbeat is
 * seen at most one tick after it was written. */
enum {
	WAIT_MS = (WATCHDOG + TKO * INTERVAL) * (2 * TKO + 1) / (2 * TKO) + 1,
	WAIT = (WAIT_MS + INTERVAL - 1) / INTERVAL
};

TEST(poison_pill_succeeds_after_watchdog_and_heartbeat_timeouts, armed)
{
	m.heartbeating &= ~qd_bit(3);
	is_between(fenced_after(100), WAIT, WAIT + 1);
	assert_int_equal(m.fences, 0); /* no fence agent was run */
	assert_int_equal(m.evicted, qd_bit(3));
	assert_int_equal(m.logged[QD_LOGMSG_FENCE_OK], 1);
	cycles(2);
	assert_true(m.eviction.fenced);
}

/* Node 2 has become master and may send liveness acks to node 3, which would then keep petting
 * its watchdog. */
TEST(poison_pill_wait_is_canceled_when_other_node_is_master, armed)
{
	m.heartbeating &= ~qd_bit(3);
	while (peer_state(3)->fence_op != QD_FENCE_OP_POISON_PILL)
		cycle();
	m.s.role = QD_STATE_RUN;
	peer_is_master(2, 6);
	cycle();
	assert_int_equal(peer_state(3)->fence_op, QD_FENCE_OP_IDLE);
	assert_int_equal(fenced_after(100), 0);
}

/* Assume the slowest clock that the protocol allows. The peer's last pet comes withdraw_timeout
 * after its last heartbeat, and it survives that pet by the watchdog's timeout. */
TEST(poison_pill_wait_outlasts_slowest_allowed_clock, armed)
{
	const uint64_t alive_ms =
		(uint64_t)(WITHDRAW_TIMEOUT + WATCHDOG) * (2 * TKO + 1) / (2 * TKO);
	uint64_t last_ms = peer_state(3)->last_possible_pet_ms;

	assert_true(alive_ms > WATCHDOG + TKO * INTERVAL);
	m.heartbeating &= ~qd_bit(3);
	assert_int_not_equal(fenced_after(100), 0);
	assert_true(m.in.cycle_start_ms > last_ms + alive_ms);
}

/* This node's report of a failed disk may have let node 3 pet its watchdog without a heartbeat. */
TEST(poison_pill_wait_restarts_after_local_disk_failure, armed)
{
	stop_heartbeats(3, WAIT - 5);
	for (unsigned i = 0; i < TKO - 2; i++) {
		tick_and_read();
		write_fails(10);
	}
	assert_int_equal(m.liveness_msgs[true], 1);
	assert_false(peer_state(3)->fenced);
	is_between(fenced_after(100), WAIT, WAIT + 2);
}

CASE(poison_pill_wait_uses_longer_tko_of_victim, armed, peer(3)->ext.tko = 3 * TKO,
     peer(3)->ext.interval_ms = INTERVAL, cycles(2), m.heartbeating &= ~qd_bit(3),
     is_between(fenced_after(200), WAIT + 2 * TKO, WAIT + 2 * TKO + 1))
CASE(poison_pill_wait_restarts_after_new_heartbeat, armed, stop_heartbeats(3, WAIT - 1),
     writes_again(PEER_INCARNATION(3)), peer(3)->ext.flags = QD_EXT_ARMED,
     is_between(fenced_after(100), WAIT, WAIT + 1 + 1), is(m.logged[QD_LOGMSG_NODE_UNDEAD], 1))

/* The peer may be writing heartbeats that no node can see. */
CASE(poison_pill_wait_restarts_after_unreadable_slot, armed, stop_heartbeats(3, TKO + 1),
     m.slot[2].result = QD_SLOT_CORRUPT, cycles(WAIT), assert_false(peer_state(3)->fenced),
     m.slot[2].result = QD_SLOT_OK, is_between(fenced_after(100), WAIT, WAIT + 1))

/* Reads that do not complete prove nothing. The next one that does shows that no heartbeat was
 * written in the meantime. */
TEST(poison_pill_wait_is_not_restarted_by_late_reads, armed)
{
	stop_heartbeats(3, WAIT - 2);
	for (unsigned i = 0; i < 2; i++) {
		tick();
		alarm_at(10);
		assert_false(peer_state(3)->fenced);
	}
	assert_int_equal(fenced_after(3), 1);
}

/* Let a CMAN node overwrite the block of node 3, `ticks` after its last visible heartbeat. Return
 * after how many more cycles node 3 counts as fenced. */
static unsigned fenced_after_overwrite(unsigned ticks)
{
	armed();
	peer_is_cman(2);
	stop_heartbeats(3, ticks);
	evict_by_overwriting(3, 2);
	return fenced_after(100);
}

/* The write of a CMAN master may have replaced heartbeats that this node never saw. */
TEST(poison_pill_wait_restarts_if_other_node_evicts_peer_not_yet_dead)
{
	const unsigned wait = fenced_after_overwrite(1);

	assert_true(wait >= WAIT);
	assert_int_equal(fenced_after_overwrite(4), wait);
}

CASE(poison_pill_is_rejected_once_without_armed_watchdog, armed,
     peer(3)->ext.flags &= ~(uint32_t)QD_EXT_ARMED, cycles(2), m.heartbeating &= ~qd_bit(3),
     is(fenced_after(10 * WAIT), 0), is(m.logged[QD_LOGMSG_FENCE_UNARMED], 1),
     is(m.s.fenced.result, QD_FENCE_UNDEFINED))

/* A node disarms its watchdog after writing its shutdown record, which still has the armed flag.
 * Here the slot was unreadable when the record was written. */
TEST(poison_pill_never_succeeds_for_peer_that_shut_down, armed)
{
	stop_heartbeats(3, TKO + 1);
	m.slot[2].result = QD_SLOT_CORRUPT;
	peer(3)->state = QD_STATE_NONE;
	peer(3)->ext.flags |= QD_EXT_LEAVING;
	peer(3)->ext.heartbeat_seq++;
	cycles(2);
	m.slot[2].result = QD_SLOT_OK;
	assert_int_equal(fenced_after(10 * WAIT), 0);
}

/* As above, but a CMAN master has overwritten the shutdown record before any node could read it. */
TEST(poison_pill_is_rejected_if_eviction_may_hide_shutdown_record, armed)
{
	set_membership(2, 3);
	stop_heartbeats(3, 2);
	m.slot[2].result = QD_SLOT_CORRUPT;
	peer_ring(2, 2, 3);
	peer(2)->online = 3;
	cycles(2 * TKO);
	assert_int_equal(m.evicted, qd_bit(3));
	m.slot[2].result = QD_SLOT_OK;
	peer_is_cman(2);
	evict_by_overwriting(3, 2);
	assert_int_equal(fenced_after(10 * WAIT), 0);
	assert_int_equal(m.logged[QD_LOGMSG_FENCE_UNARMED], 1);
}

CASE(poison_pill_is_rejected_for_cman_peer, armed, peer_is_cman(3), cycles(8),
     m.heartbeating &= ~qd_bit(3), is(fenced_after(20 * WAIT), 0),
     is(m.logged[QD_LOGMSG_FENCE_UNARMED], 1))
CASE(fence_agents_take_over_when_reload_disables_poison_pill, armed, stop_heartbeats(3, TKO + 2),
     m.s.params.poison_pill = false, cycles(2), is(m.fences, 1))

/* Another partition may send liveness acks until it has seen this node bid or become master. */
TEST(poison_pill_wait_allows_other_partition_to_see_bid_and_new_master, first_of_3)
{
	set_membership(9, 3);
	run_until_bid();
	assert_int_equal(peer_state(3)->last_possible_pet_ms, m.tick_ms + HEARTBEAT_TIMEOUT);
	while (m.s.role != QD_STATE_MASTER)
		cycle();
	assert_int_equal(peer_state(3)->last_possible_pet_ms, m.tick_ms + HEARTBEAT_TIMEOUT);
}

/* ---- Fencing on request ---- */

static void ask(uint32_t id, bool poison_pill)
{
	m.in.fenced_node = id;
	m.in.poison_pill = poison_pill;
	event(QD_INPUT_FENCE_REQUEST, 60);
}

CASE(fence_request_evicts_and_fences_live_peer_in_next_cycle, master,
     is(qd_fence_check(&m.s, 3, false), QD_FENCE_STATUS_ALLOWED), ask(3, false),
     is(qd_fence_check(&m.s, 3, false), QD_FENCE_STATUS_IN_PROGRESS), cycle(),
     is(m.evicted, qd_bit(3)), is(m.fenced, qd_bit(3)),
     is(m.fenced_incarnation, PEER_INCARNATION(3)))

TEST(poison_pill_request_runs_no_agent_and_waits_full_time, armed)
{
	m.s.params.poison_pill = false;
	m.s.params.fencing = false;
	ask(3, true);
	m.heartbeating &= ~qd_bit(3); /* the peer obeys its eviction */
	is_between(fenced_after(100), WAIT, WAIT + 2);
	assert_int_equal(m.fences, 0);
	assert_int_equal(qd_fence_check(&m.s, 3, true), QD_FENCE_STATUS_DONE);
}

/* Node 1 loses the master role before it has served the request, and is later elected again. */
TEST(lapsed_poison_pill_request_does_not_replace_fence_agents, armed)
{
	m.s.params.poison_pill = false;
	ask(3, true);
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

/* Fail reads for long enough that this node reports a disk failure, but remains master. */
static void disk_fails_briefly(void)
{
	for (unsigned i = 0; i < TKO && !m.liveness_msg.disk_failed; i++)
		read_fails(QD_IO_ERROR);
	assert_true(m.liveness_msg.disk_failed);
	cycles(2);
}

/* If fence agents are configured, a node keeps petting its watchdog for as long as it assumes a
 * disk outage. */
TEST(poison_pill_request_is_rejected_while_victim_may_assume_disk_outage, armed)
{
	m.s.params.poison_pill = false;
	disk_fails_briefly();
	assert_int_equal(qd_fence_check(&m.s, 3, true), QD_FENCE_STATUS_UNARMED);
	cycles((unsigned)(qd_vote_lifetime_ms(&m.s.params) / INTERVAL) + 2);
	assert_int_equal(qd_fence_check(&m.s, 3, true), QD_FENCE_STATUS_ALLOWED);
}

CASE(fence_agents_take_over_when_watchdog_of_victim_becomes_uncertain, armed,
     m.s.params.poison_pill = false, ask(3, true), stop_heartbeats(3, 1), disk_fails_briefly(),
     is(m.logged[QD_LOGMSG_FENCE_UNARMED], 1), is(peer_state(3)->fenced, false), is(m.fences, 0),
     cycles(1000 / INTERVAL + 1), is(m.fences, 1))

CASE(poison_pill_request_is_accepted_while_fence_agent_runs, armed, m.s.params.poison_pill = false,
     stop_heartbeats(3, TKO + 2), is(m.fences, 1),
     is(qd_fence_check(&m.s, 3, false), QD_FENCE_STATUS_IN_PROGRESS),
     is(qd_fence_check(&m.s, 3, true), QD_FENCE_STATUS_ALLOWED), ask(3, true),
     assert_int_not_equal(fenced_after(WAIT), 0))

/* A node that was never seen running is not evicted, so only the agents act. */
CASE(fence_request_only_runs_agents_for_peer_never_seen_running, armed,
     m.s.params.poison_pill = false, m.heartbeating &= ~qd_bit(3),
     peer_state(3)->heartbeat_seen = false, ask(3, false), cycle(), is(m.fences, 1),
     is(m.evictions, 0))

TEST(forbidden_fence_request_is_rejected_with_reason, armed)
{
	assert_int_equal(qd_fence_check(&m.s, 1, false), QD_FENCE_STATUS_SELF);
	assert_int_equal(qd_fence_check(&m.s, 0, false), QD_FENCE_STATUS_NO_SUCH_NODE);
	assert_int_equal(qd_fence_check(&m.s, 64, false), QD_FENCE_STATUS_NO_SUCH_NODE);
	assert_int_equal(qd_fence_check(&m.s, 2, true), QD_FENCE_STATUS_UNARMED);
	m.s.params.poison_pill = false;
	peer_state(2)->block_valid = false;
	assert_int_equal(qd_fence_check(&m.s, 2, false), QD_FENCE_STATUS_UNSEEN);
	peer_state(3)->fence_op = QD_FENCE_OP_UNDEFINED;
	assert_int_equal(qd_fence_check(&m.s, 3, false), QD_FENCE_STATUS_UNDEFINED);
	m.s.cs.quorate = false;
	assert_int_equal(qd_fence_check(&m.s, 3, false), QD_FENCE_STATUS_NO_QUORUM);
	m.s.params.fencing = false;
	assert_int_equal(qd_fence_check(&m.s, 3, false), QD_FENCE_STATUS_OFF);
}

CASE(follower_rejects_fence_request, follower,
     is(qd_fence_check(&m.s, 3, false), QD_FENCE_STATUS_NOT_MASTER), ask(3, false), cycles(3),
     is(m.fences + m.evictions, 0), m.s.master = 0,
     is(qd_fence_check(&m.s, 3, false), QD_FENCE_STATUS_NO_MASTER))

TEST(follower_reports_progress_of_fencing_by_master, follower)
{
	stop_heartbeats(3, TKO);
	evict(3, 1, PEER_INCARNATION(3));
	cycle();
	assert_int_equal(qd_fence_check(&m.s, 3, false), QD_FENCE_STATUS_MASTER_FENCES);
	evict_as_fenced(3, 1);
	cycle();
	assert_int_equal(qd_fence_check(&m.s, 3, false), QD_FENCE_STATUS_DONE);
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

/* A heartbeat after a reported success is logged. From the second time on, the retry is delayed. */
TEST(fencing_is_retried_with_delay_after_repeated_false_success, master_fencing_node_3)
{
	for (unsigned i = 0; i < 10; i++) {
		fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_SUCCESS);
		writes_again(PEER_INCARNATION(3));
		cycle();
	}
	is_between(m.logged[QD_LOGMSG_FENCE_FALSE_SUCCESS], 1, 10);
	is_between(m.fences, 2, 3);
	cycles(2000 / INTERVAL);
	is_between(m.fences, 3, 4);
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
