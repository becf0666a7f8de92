/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests the failure detector (qdiskd/core/protocol/failure_detector.c): what counts as a sign of
 * life, and when a peer is declared dead. See doc/protocol.txt, "Failure detection".
 */
#include "protocol_scene.h"

enum { DEFAULT_TKO = 32, TOKEN_TICKS = TOKEN / INTERVAL }; /* the token timeout in intervals */

/* Switch to the default timings, which are derived from the token timeout. */
static void default_timings(void)
{
	m.s.params.timings.tko = DEFAULT_TKO;
	m.s.params.device_timeout_ms = (DEFAULT_TKO - 1) * INTERVAL;
	m.s.params.eviction_timeout_ms = TOKEN;
	m.s.params.path_timeout_ms = 150000;
	timings_settle();
}

static void master_with_default_tko(void)
{
	master();
	default_timings();
}

static void follower_with_default_tko(void)
{
	follower();
	default_timings();
	m.acking = 4;
}

/* Run cycles during which corosync keeps delivering this node's messages. */
static void cycles_with_corosync_traffic(unsigned count)
{
	while (count--) {
		m.in.cs.round_trip_sent_ms = m.tick_ms + INTERVAL;
		cycle();
	}
}

/* ---- Peers that have timed out ---- */

CASE(node_with_hung_daemon_is_evicted_after_the_vote_lifetime, master_with_default_tko,
     m.heartbeating &= ~qd_bit(3),
     cycles_with_corosync_traffic((unsigned)qd_vote_lifetime_ms(&m.s.params) / INTERVAL - 1),
     is(m.evictions, 0), cycles_with_corosync_traffic(2), is(m.evicted, qd_bit(3)),
     is(m.logged[QD_LOGMSG_NODE_DEAD], 1))

/* The token timeout has been shortened, but the peer cannot advertise that without the disk. */
CASE(peer_is_not_evicted_within_an_eviction_timeout_that_exceeds_the_local_vote_lifetime,
     master_with_default_tko, peer(3)->ext.eviction_timeout_ms = 60000, cycle(),
     stop_heartbeats(3, 60000 / INTERVAL - 1), is(m.evictions, 0), cycles(2),
     is(m.evicted, qd_bit(3)))
CASE(timed_out_peer_is_evicted_immediately_with_explicit_timings, master,
     stop_heartbeats(3, TKO + 1), is(m.evicted, qd_bit(3)))

/* While a CMAN node freezes the timings, heartbeat_timeout can be shorter than the token. */
CASE(timed_out_peer_is_not_evicted_before_token_timeout, master,
     m.s.params.eviction_timeout_ms = TOKEN, m.s.params.path_timeout_ms = 150000, timings_settle(),
     stop_heartbeats(3, TOKEN_TICKS - 1), assert_true(peer_state(3)->timed_out), is(m.evictions, 0),
     cycles(1), is(m.evicted, qd_bit(3)))
CASE(peer_that_advertises_eviction_timeout_0_is_not_evicted_before_heartbeat_timeout,
     master_with_default_tko, peer(3)->ext.eviction_timeout_ms = 0, cycle(),
     stop_heartbeats(3, DEFAULT_TKO - 1), is(m.evictions, 0), cycles(2), is(m.evicted, qd_bit(3)))
CASE(timed_out_peer_is_not_evicted_while_it_reports_disk_failure, master_with_default_tko,
     m.in.cs.disk_failed = qd_bit(3), stop_heartbeats(3, 10 * DEFAULT_TKO),
     assert_true(peer_state(3)->timed_out), is(m.evictions, 0))
CASE(peer_without_disk_is_evicted_after_path_timeout, master_with_default_tko,
     m.in.cs.disk_failed = qd_bit(3), m.s.params.path_timeout_ms = 20000,
     stop_heartbeats(3, 20000 / INTERVAL - 1), is(m.evictions, 0), cycles(2),
     is(m.evicted, qd_bit(3)), is(m.logged[QD_LOGMSG_PATH_TIMEOUT], 1))
CASE(peer_without_disk_is_never_evicted_if_path_timeout_is_never, master_with_default_tko,
     m.in.cs.disk_failed = qd_bit(3), m.s.params.path_timeout_ms = UINT64_MAX,
     stop_heartbeats(3, 2000), is(m.evictions, 0))
CASE(node_with_hung_daemon_is_evicted_when_corosync_traffic_stops, master_with_default_tko,
     m.heartbeating &= ~qd_bit(3), cycles_with_corosync_traffic(DEFAULT_TKO + 2),
     cycles(TOKEN_TICKS - 2), is(m.evictions, 0), cycles(5), is(m.evicted, qd_bit(3)),
     is(m.logged[QD_LOGMSG_NODE_DEAD], 1))
CASE(new_membership_counts_as_sign_of_life, master_with_default_tko, m.s.params.fencing = false,
     stop_heartbeats(3, DEFAULT_TKO - 1), set_membership(2, 7), cycles(DEFAULT_TKO - 1),
     is(m.evictions, 0), cycles(3), is(m.evicted, qd_bit(3)))

/* ---- Unresponsive peers ---- */

CASE(unresponsive_peer_is_evicted_after_token_timeout, master_with_default_tko,
     stop_heartbeats(3, TOKEN_TICKS - 2), is(m.evictions, 0), cycles(2), is(m.evicted, qd_bit(3)),
     assert_false(peer_state(3)->timed_out))
CASE(unresponsive_peer_is_not_evicted_early_if_fencing_is_disabled, master_with_default_tko,
     m.s.params.fencing = false, stop_heartbeats(3, DEFAULT_TKO - 1), is(m.evictions, 0))
CASE(peer_that_reported_disk_failure_is_not_unresponsive, master_with_default_tko,
     m.in.cs.disk_failed = qd_bit(3), stop_heartbeats(3, DEFAULT_TKO - 1), is(m.evictions, 0))

/* Heartbeats that this node could not see, because its own reads failed, prove nothing. */
TEST(unresponsive_time_excludes_failed_local_reads, master_with_default_tko)
{
	m.heartbeating &= ~qd_bit(3);
	for (unsigned i = 0; i < 5; i++)
		read_fails(QD_IO_ERROR);
	cycles(TOKEN_TICKS - 2);
	assert_int_equal(m.evictions, 0);
	cycles(2);
	assert_int_equal(m.evicted, qd_bit(3));
}

/* Either node could have stopped the traffic. Only the next membership shows which is alive. */
CASE(eviction_waits_for_next_membership_if_two_members_fail, master_with_default_tko,
     m.heartbeating &= ~(qd_mask)6, m.stays_quorate = true, cycles(TOKEN_TICKS + 5),
     is(m.evictions, 0), set_membership(2, 3), cycles(2), is(m.evicted, qd_bit(3)),
     assert_false(peer_state(2)->dead))

/* This node could not have received the peer's messages. */
CASE(peer_in_other_partition_is_not_unresponsive, master_with_default_tko,
     peer_ring(3, 9, qd_bit(3)), cycles(2), stop_heartbeats(3, DEFAULT_TKO - 1), is(m.evictions, 0))
CASE(peer_is_alive_if_another_records_it_in_newer_membership, master_with_default_tko, cycle(),
     peer_ring(2, 9, 6), set_membership(8, 1), m.stays_quorate = m.in.cs.quorate = true,
     stop_heartbeats(3, 3 * DEFAULT_TKO), is(m.evictions, 0))

/* Corosync traffic is sampled once per interval, so it counts for one more interval. */
TEST(unresponsive_time_starts_one_interval_after_last_traffic, master_with_default_tko)
{
	m.heartbeating &= ~qd_bit(3);
	cycles_with_corosync_traffic(5);
	while (!m.evictions)
		cycle();
	assert_int_equal(m.tick_ms - m.in.cs.round_trip_sent_ms, TOKEN + INTERVAL);
}

/* The local interval may have been as long as the peer's until now. */
TEST(unresponsive_time_starts_after_interval_of_slower_node, master_with_default_tko)
{
	peer(3)->ext.interval_ms = 3 * INTERVAL / 2;
	cycle();
	m.heartbeating &= ~qd_bit(3);
	cycles_with_corosync_traffic(5);
	while (!m.evictions)
		cycle();
	assert_int_equal(m.tick_ms - m.in.cs.round_trip_sent_ms, TOKEN + 2 * INTERVAL);
}

CASE(early_eviction_requires_timeout_of_ten_peer_intervals, master_with_default_tko,
     peer(3)->ext.interval_ms = 1000, cycles(12), stop_heartbeats(3, 30), is(m.evictions, 0))

/* ---- An unresponsive master ---- */

/* Node 1, the master, stops responding. Node 2 bids and node 3 acknowledges. */
static void bids_against_unresponsive_master(void)
{
	stop_heartbeats(1, TOKEN_TICKS - MASTER_WAIT - 1);
	for (unsigned i = 0; i < 3 && !bidding(); i++)
		cycle();
	assert_true(bidding());
	assert_int_equal(m.fences, 0);
}

CASE(unresponsive_master_is_fenced_and_replaced_by_successor, follower_with_default_tko,
     bids_against_unresponsive_master(), cycles(MASTER_WAIT + 3), is(m.fenced, qd_bit(1)),
     is(m.s.role, QD_STATE_RUN), fencing_ends(1, PEER_INCARNATION(1), QD_FENCE_SUCCESS), cycles(2),
     is(m.s.role, QD_STATE_MASTER))
CASE(unfenced_unresponsive_master_is_replaced_after_heartbeat_timeout, follower_with_default_tko,
     bids_against_unresponsive_master(), cycles(DEFAULT_TKO - TOKEN_TICKS),
     is(m.s.role, QD_STATE_RUN), cycles(MASTER_WAIT + 3), is(m.s.role, QD_STATE_MASTER))

/* A single heartbeat may be a delayed write. */
CASE(unresponsive_master_is_trusted_again_after_two_heartbeats, follower_with_default_tko,
     bids_against_unresponsive_master(), m.heartbeating |= qd_bit(1), cycle(), is(m.s.master, 0),
     cycle(), is(m.s.master, 1), assert_false(bidding()))

/* The first heartbeat may be a delayed write of a master that died before this node started. */
CASE(master_found_at_startup_is_trusted_after_two_heartbeats, fresh, peer_is_master(1, 7),
     m.heartbeating = 0, cycles(2), peer(1)->ext.heartbeat_seq++, cycle(), is(m.s.master, 0),
     peer(1)->ext.heartbeat_seq++, cycle(), is(m.s.master, 1))
