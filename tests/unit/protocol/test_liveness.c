/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests local liveness (qdiskd/core/protocol/liveness.c): liveness messages and acks, self-fencing
 * and the watchdog. See doc/protocol.txt, "Failure detection" and "Self-fencing".
 */
#include "protocol_scene.h"

enum { REPORT_DELAY = 7 * INTERVAL / 2, SELF_FENCE_DELAY = VOTE_LIFETIME };

/* Node 2 has lost the disk, is configured to self-fence, and is quorate by the nodes' votes. */
static void follower_without_disk(void)
{
	follower();
	m.s.params.self_fence_on_timeout = true;
	m.s.params.path_timeout_ms = 150000;
	m.stays_quorate = m.in.cs.quorate = true;
	alarm_at(WITHDRAW_TIMEOUT);
	assert_int_equal(m.liveness_msgs[true], 1);
}

static void armed(void)
{
	follower();
	m.s.params.watchdog = true;
}

/* ---- Liveness messages ---- */

CASE(disk_failure_is_reported_before_peers_can_declare_node_dead, follower,
     alarm_at(REPORT_DELAY - 1), is(m.liveness_msgs[true], 0), alarm_at(REPORT_DELAY),
     is(m.liveness_msgs[true], 1))

TEST(disk_failure_report_is_requested_only_once, follower)
{
	for (uint64_t ms = REPORT_DELAY; ms < 5 * HEARTBEAT_TIMEOUT; ms += INTERVAL)
		alarm_at(ms);
	assert_int_equal(m.liveness_msgs[true], 1);
	assert_int_equal(m.liveness_msgs[false], 0);
}

CASE(disk_failure_report_needs_more_than_three_missed_heartbeats, follower,
     m.s.params.eviction_timeout_ms = 4 * INTERVAL, timings_settle(),
     alarm_at(7 * INTERVAL / 2 - 1), is(m.liveness_msgs[true], 0))

TEST(disk_failure_report_is_retracted_after_successful_write, follower)
{
	alarm_at(WITHDRAW_TIMEOUT);
	tick();
	read_done(/* tick */ true, WITHDRAW_TIMEOUT);
	write_done(WITHDRAW_TIMEOUT + 10);
	assert_int_equal(m.liveness_msgs[false], 1);
}

CASE(disk_failure_report_survives_new_incarnation, follower, alarm_at(HEARTBEAT_TIMEOUT),
     is(m.s.self.incarnation, NEXT_INCARNATION), alarm_at(HEARTBEAT_TIMEOUT + 10),
     is(m.liveness_msgs[false], 0))

/* A node that can only read is of no use: it cannot become master without writing. */
TEST(disk_failure_is_reported_when_only_writes_fail, follower)
{
	for (unsigned i = 0; i < TKO - 2; i++) {
		tick_and_read();
		write_fails(10);
	}
	assert_int_equal(m.liveness_msgs[true], 1);
}

CASE(corosync_is_probed_when_member_misses_two_heartbeats, follower, stop_heartbeats(3, 1),
     assert_false(m.liveness_msg.probe), cycle(), assert_true(m.liveness_msg.probe),
     m.heartbeating |= qd_bit(3), cycle(), assert_false(m.liveness_msg.probe))

/* ---- Liveness acks ---- */

CASE(liveness_ack_sent_for_member_without_disk, follower, m.s.params.path_timeout_ms = 150000,
     m.in.cs.disk_failed = qd_bit(3), stop_heartbeats(3, 3 * TKO),
     is(m.liveness_msg.acked, qd_bit(3)))
CASE(liveness_ack_withheld_after_path_timeout, follower, m.s.params.path_timeout_ms = 20 * INTERVAL,
     m.in.cs.disk_failed = qd_bit(3), stop_heartbeats(3, 21), is(m.liveness_msg.acked, 0))
CASE(liveness_ack_withheld_for_evicted_peer, follower, m.s.params.path_timeout_ms = 150000,
     m.in.cs.disk_failed = qd_bit(3), cycle(), peer_state(3)->eviction = QD_EVICTION_UNPUBLISHED,
     peer_state(3)->evicted_incarnation = PEER_INCARNATION(3), alarm_at(20),
     is(m.liveness_msg.acked, 0))

/* The master does not receive this partition's messages, and may have node 3 fenced. */
CASE(liveness_ack_withheld_when_master_is_in_other_partition, follower,
     m.s.params.path_timeout_ms = 150000, set_membership(2, 6), m.stays_quorate = true,
     m.in.cs.quorate = false, peer_ring(1, 3, 1), m.in.cs.disk_failed = qd_bit(3), cycles(3),
     is(m.liveness_msg.acked, 0))
CASE(liveness_ack_without_disk_requires_all_members_to_lack_it, follower_without_disk,
     m.in.cs.disk_failed = qd_bit(3), alarm_at(WITHDRAW_TIMEOUT + 10), is(m.liveness_msg.acked, 0),
     m.in.cs.disk_failed = 5, alarm_at(WITHDRAW_TIMEOUT + 20), is(m.liveness_msg.acked, 5))
CASE(liveness_ack_without_disk_requires_quorum_of_nodes_alone, follower_without_disk,
     m.in.cs.disk_failed = 5, m.in.cs.quorum = 4, alarm_at(WITHDRAW_TIMEOUT + 10),
     is(m.liveness_msg.acked, 0))

/* ---- Safety from eviction ---- */

static void follower_with_default_tko(void)
{
	follower();
	m.s.params.timings.tko = 32;
	m.s.params.eviction_timeout_ms = TOKEN;
	timings_settle();
}

CASE(vote_is_withdrawn_when_node_is_no_longer_safe_from_eviction, follower_with_default_tko,
     alarm_at(TOKEN - INTERVAL - 1), is(m.votes[0], 0), alarm_at(TOKEN - INTERVAL), is(m.cast, 0),
     is(m.s.self.incarnation, INCARNATION))
/* The same limit applies to the vote of a slow cycle. */
CASE(vote_request_expires_when_node_is_no_longer_safe_from_eviction, follower_with_default_tko,
     cycles(2), is(m.vote.vote.good_until_ms, m.tick_ms + TOKEN - INTERVAL - 1))
CASE(corosync_traffic_postpones_withdrawal, follower_with_default_tko,
     m.in.cs.round_trip_sent_ms = m.tick_ms + 2 * INTERVAL, alarm_at(TOKEN - 1), is(m.votes[0], 0),
     alarm_at(TOKEN), is(m.cast, 0))

/* Node 3 is running in another partition, and receives no liveness messages from this one. */
CASE(corosync_traffic_does_not_postpone_withdrawal_if_peer_runs_outside, follower_with_default_tko,
     set_membership(2, 3), peer_ring(3, 3, 4), cycles(3), reset_record(),
     m.in.cs.round_trip_sent_ms = m.tick_ms + 5 * INTERVAL, alarm_at(TOKEN - INTERVAL),
     is(m.cast, 0))

/* ---- Self-fencing ---- */

CASE(node_self_fences_after_vote_lifetime_without_liveness_ack, follower_without_disk,
     runs_until(SELF_FENCE_DELAY - 1), is(m.self_fence, -1), runs_until(SELF_FENCE_DELAY),
     is(m.self_fence, QD_SELF_FENCE_HEARTBEAT))

TEST(node_does_not_self_fence_while_liveness_acks_arrive, follower_without_disk)
{
	for (uint64_t ms = HEARTBEAT_TIMEOUT; ms < 20 * SELF_FENCE_DELAY; ms += INTERVAL) {
		m.in.cs.liveness_acked_ms = m.tick_ms + ms - INTERVAL;
		runs_until(ms);
	}
	assert_int_equal(m.self_fence, -1);
}

CASE(node_does_not_self_fence_on_timeout_unless_configured, follower_without_disk,
     m.s.params.self_fence_on_timeout = false, runs_until(20 * SELF_FENCE_DELAY),
     is(m.self_fence, -1))
CASE(node_self_fences_at_heartbeat_timeout_if_path_timeout_is_zero, follower_without_disk,
     m.s.params.path_timeout_ms = 0, runs_until(HEARTBEAT_TIMEOUT),
     is(m.self_fence, QD_SELF_FENCE_HEARTBEAT))

TEST(self_fence_deadline_schedules_wake_up, follower_without_disk)
{
	runs_until(HEARTBEAT_TIMEOUT + 10); /* starts a new incarnation */
	runs_until(HEARTBEAT_TIMEOUT + 10 + WITHDRAW_TIMEOUT);
	assert_int_equal(m.s.wake_ms, m.tick_ms + SELF_FENCE_DELAY);
}

/* The vote is withdrawn, but corosync still counts it. */
CASE(node_self_fences_if_vote_is_still_counted_after_vote_lifetime, follower, alone_and_quorate(),
     runs_until(SELF_FENCE_DELAY - 1), is(m.self_fence, -1), runs_until(SELF_FENCE_DELAY),
     is(m.self_fence, QD_SELF_FENCE_QUORATE))

CASE(node_that_rejoins_kills_its_corosync_instead_of_self_fencing, follower,
     m.s.params.rejoins = true, m.s.params.self_fence_on_timeout = false, alone_and_quorate(),
     runs_until(SELF_FENCE_DELAY), is(m.self_fence, -1), is(m.local_corosync_kills, 1))
CASE(io_timeout_asks_for_self_fencing_if_vote_is_still_counted, follower, m.s.params.rejoins = true,
     m.s.params.self_fence_on_timeout = true, alone_and_quorate(), runs_until(SELF_FENCE_DELAY),
     is(m.self_fence, QD_SELF_FENCE_QUORATE))

CASE(longer_vote_lifetime_does_not_apply_before_it_is_read_back, follower, alone_and_quorate(),
     m.s.params.token_ms *= 2, runs_until(SELF_FENCE_DELAY),
     is(m.self_fence, QD_SELF_FENCE_QUORATE))

/* Corosync already counts a fourth node. The daemon adopts the new configuration only when a
 * read completes, and this read hangs. */
TEST(added_node_does_not_cause_self_fence_while_disk_hangs, follower)
{
	m.stays_quorate = true;
	set_membership(2, 15);
	m.in.cs.quorate = true;
	m.in.cs.quorum = 4;
	m.in.cs.view = 15;
	for (uint64_t ms = HEARTBEAT_TIMEOUT; ms < 2 * SELF_FENCE_DELAY; ms += INTERVAL) {
		m.in.cs.liveness_acked_ms = m.tick_ms + ms - INTERVAL;
		runs_until(ms);
	}
	assert_int_equal(m.self_fence, -1);
}

/* The quorum has dropped since the last heartbeat, so corosync no longer needs the quorum disk,
 * and a peer acknowledges this node's liveness. */
CASE(node_quorate_without_disk_keeps_running_while_liveness_acks_arrive, follower,
     alone_and_quorate(), m.in.cs.quorum = 1, runs_until(SELF_FENCE_DELAY - INTERVAL),
     m.in.cs.liveness_acked_ms = m.tick_ms + SELF_FENCE_DELAY, runs_until(SELF_FENCE_DELAY + 1),
     is(m.self_fence, -1))

/* Corosync reports the new quorum and the quorate flag separately. */
CASE(raised_quorum_delays_self_fence_by_one_interval, follower, alone_and_quorate(),
     m.in.cs.quorum = 1, m.in.cs.liveness_acked_ms = m.tick_ms + SELF_FENCE_DELAY - INTERVAL,
     runs_until(SELF_FENCE_DELAY), m.in.cs.quorum = 3, runs_until(SELF_FENCE_DELAY + 1),
     is(m.self_fence, -1), runs_until(SELF_FENCE_DELAY + 1 + INTERVAL),
     is(m.self_fence, QD_SELF_FENCE_QUORATE))

/* ---- The watchdog ---- */

static unsigned pets_at(uint64_t after_ms, uint64_t acked_ms)
{
	unsigned before = m.pets;

	m.in.cs.liveness_acked_ms = acked_ms;
	read_late(after_ms);
	return m.pets - before;
}

CASE(petting_stops_when_node_is_no_longer_safe_from_eviction, armed,
     is(pets_at(WITHDRAW_TIMEOUT - 1, 0), 1), is(pets_at(WITHDRAW_TIMEOUT, 0), 0))

TEST(petting_continues_while_liveness_acks_arrive, armed)
{
	for (uint64_t ms = WITHDRAW_TIMEOUT; ms < 10 * HEARTBEAT_TIMEOUT; ms += INTERVAL)
		assert_int_equal(pets_at(ms, m.tick_ms + ms - INTERVAL), 1);
	assert_int_equal(pets_at(11 * HEARTBEAT_TIMEOUT, m.tick_ms + 9 * HEARTBEAT_TIMEOUT), 0);
}

CASE(watchdog_is_not_armed_before_first_heartbeat, fresh, m.s.params.watchdog = true,
     tick_and_read(), is(m.pets, 0), write_done(10), is(m.pets, 1))

/* The watchdog's timeout counts from the last pet, and still suits the old interval. */
CASE(petting_keeps_old_interval_until_longer_one_is_read_back, armed,
     m.s.params.timings.interval_ms = 3 * INTERVAL, alarm_at(10), is(m.pets, 1),
     alarm_at(INTERVAL + 9), is(m.pets, 1), alarm_at(INTERVAL + 10), is(m.pets, 2))
/* A liveness ack may allow petting again long before the next tick. */
CASE(denied_pet_is_retried_at_old_interval, armed, m.s.params.timings.interval_ms = 3 * INTERVAL,
     alarm_at(HEARTBEAT_TIMEOUT + 10), is(m.pets, 0),
     m.in.cs.liveness_acked_ms = m.tick_ms + HEARTBEAT_TIMEOUT,
     is(m.s.wake_ms, m.tick_ms + HEARTBEAT_TIMEOUT + 10 + INTERVAL),
     alarm_at(HEARTBEAT_TIMEOUT + 10 + INTERVAL), is(m.pets, 1))
