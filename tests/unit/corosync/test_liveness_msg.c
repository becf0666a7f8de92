/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of qdiskd/io/corosync/liveness_msg.c: the liveness messages that members exchange over CPG,
 * their wire format, and the point in time up to which each message proves something.
 */
#include <stdlib.h>
#include <string.h>

#include "../test.h"

#include "io/corosync/liveness_msg.h"

enum { NOW = 100000, NODES = 3, SHORT = 40 };

static struct liveness_msg node[NODES + 1]; /* by node id */
static uint8_t bytes[LIVENESS_MSG_BYTES];
static size_t size;
static const struct qd_ring_id ring_8 = { 1, 8 }, ring_12 = { 1, 12 };
static const struct qd_liveness_msg disk_failed = { .disk_failed = true },
				    disk_ok = { .disk_failed = false }, probe = { .probe = true };

/* Three nodes share one membership and have not sent any message yet. */
static void three(void)
{
	for (uint32_t id = 1; id <= NODES; id++) {
		liveness_msg_begin(&node[id], 1000 * id);
		liveness_msg_new_membership(&node[id], ring_8);
	}
}

static void put(uint32_t id, const struct qd_liveness_msg *msg, uint64_t now_ms)
{
	memset(bytes, 0xA5, sizeof(bytes));
	size = liveness_msg_encode(&node[id], id, msg, now_ms, bytes);
	is_between(size, SHORT, sizeof(bytes));
	liveness_msg_sent(&node[id]);
}

/* Send a message from node `id` and deliver it to all nodes, including the sender. */
static void broadcast(uint32_t id, const struct qd_liveness_msg *msg, uint64_t now_ms)
{
	put(id, msg, now_ms);
	for (uint32_t other = 1; other <= NODES; other++)
		assert_true(liveness_msg_receive(&node[other], id, bytes, size, now_ms));
}

static void acknowledge(uint32_t id, uint32_t peer_id, uint64_t now_ms)
{
	const struct qd_liveness_msg msg = { .acked = qd_bit(peer_id) };

	broadcast(id, &msg, now_ms);
}

static qd_mask disk_failures_seen_by(uint32_t id)
{
	return liveness_msg_disk_failed(&node[id], 7);
}

/* ---- Reports of disk failure ---- */

TEST(disk_failure_report_reaches_all_peers, three)
{
	broadcast(2, &disk_failed, NOW);
	broadcast(3, &disk_failed, NOW);
	for (uint32_t id = 1; id <= NODES; id++)
		assert_int_equal(disk_failures_seen_by(id), 6 & ~qd_bit(id));
}

CASE(disk_failure_report_is_cleared_by_a_later_message, three, broadcast(2, &disk_failed, NOW),
     broadcast(2, &disk_ok, NOW + 50), is(disk_failures_seen_by(1), 0))
CASE(message_counts_as_heard_only_while_it_is_recent, three, broadcast(2, &probe, NOW),
     is(liveness_msg_heard(&node[1], 7, NOW - 1), 2), is(liveness_msg_heard(&node[1], 7, NOW), 0),
     broadcast(2, &disk_failed, NOW + 50), is(liveness_msg_heard(&node[1], 7, NOW), 2))
CASE(disk_failure_reports_are_limited_to_the_requested_nodes, three,
     broadcast(2, &disk_failed, NOW), broadcast(3, &disk_failed, NOW),
     is(liveness_msg_disk_failed(&node[1], 1 | 4), qd_bit(3)))
CASE(disk_failure_report_is_cleared_by_a_membership_change, three, broadcast(2, &disk_failed, NOW),
     liveness_msg_new_membership(&node[1], ring_12), is(disk_failures_seen_by(1), 0))
CASE(disk_failure_report_is_cleared_when_its_daemon_exits, three, broadcast(2, &disk_failed, NOW),
     liveness_msg_gone(&node[1], 2), is(disk_failures_seen_by(1), 0))
CASE(liveness_msg_from_another_membership_is_ignored, three, put(2, &disk_failed, NOW),
     liveness_msg_new_membership(&node[1], ring_12),
     assert_false(liveness_msg_receive(&node[1], 2, bytes, size, 0)),
     is(disk_failures_seen_by(1), 0))

/* ---- Round trips, which prove that corosync delivers messages ---- */

TEST(round_trip_is_dated_by_its_send_time, three)
{
	put(1, &probe, NOW);
	assert_int_equal(node[1].round_trip_sent_ms, 0);
	assert_true(
		liveness_msg_receive(&node[1], 1, bytes, size, 0)); /* arrival time is ignored */
	assert_int_equal(node[1].round_trip_sent_ms, NOW);
}

CASE(liveness_msg_is_in_flight_until_it_returns_to_the_sender, three, put(1, &probe, NOW),
     assert_true(node[1].in_flight), assert_true(liveness_msg_receive(&node[1], 1, bytes, size, 0)),
     assert_false(node[1].in_flight))
CASE(round_trip_is_not_completed_across_a_membership_change, three, put(1, &probe, NOW),
     liveness_msg_new_membership(&node[1], ring_12), assert_false(node[1].in_flight),
     assert_false(liveness_msg_receive(&node[1], 1, bytes, size, 0)),
     is(node[1].round_trip_sent_ms, 0))
CASE(round_trip_is_not_completed_by_the_message_of_a_peer, three, broadcast(2, &probe, NOW),
     is(node[1].round_trip_sent_ms, 0))

/* ---- Liveness acks ---- */

CASE(liveness_ack_is_dated_by_the_message_that_it_answers, three, broadcast(1, &disk_failed, NOW),
     acknowledge(2, 1, NOW + 70), is(node[1].liveness_acked_ms, NOW),
     broadcast(1, &disk_failed, NOW + 80), acknowledge(2, 1, NOW + 90),
     is(node[1].liveness_acked_ms, NOW + 80))
CASE(liveness_ack_is_omitted_for_a_node_that_has_sent_nothing, three, acknowledge(2, 1, NOW),
     is(size, SHORT), is(node[1].liveness_acked_ms, 0))
CASE(liveness_ack_counts_only_for_the_node_that_it_names, three, broadcast(1, &disk_failed, NOW),
     broadcast(3, &disk_failed, NOW), acknowledge(2, 3, NOW + 10), is(node[1].liveness_acked_ms, 0),
     is(node[3].liveness_acked_ms, NOW))

/* The ack was queued while the token was lost. Node 1's later messages were never delivered. */
TEST(delayed_liveness_ack_is_dated_by_the_message_that_it_answers, three)
{
	const struct qd_liveness_msg msg = { .acked = qd_bit(1) };
	uint8_t undelivered[LIVENESS_MSG_BYTES];

	broadcast(1, &disk_failed, NOW);
	put(2, &msg, NOW + 10);
	for (uint64_t ms = 50; ms <= 500; ms += 50)
		(void)liveness_msg_encode(&node[1], 1, &disk_failed, NOW + ms, undelivered);
	assert_true(liveness_msg_receive(&node[1], 2, bytes, size, 0));
	assert_int_equal(node[1].liveness_acked_ms, NOW);
}

TEST(liveness_ack_is_ignored_if_the_message_is_too_old, three)
{
	const struct qd_liveness_msg msg = { .acked = qd_bit(1) };
	uint8_t undelivered[LIVENESS_MSG_BYTES];

	broadcast(1, &disk_failed, NOW);
	put(2, &msg, NOW + 10);
	for (uint32_t i = 0; i < LIVENESS_MSG_KEPT; i++)
		(void)liveness_msg_encode(&node[1], 1, &disk_failed, NOW + 50, undelivered);
	assert_true(liveness_msg_receive(&node[1], 2, bytes, size, 0));
	assert_int_equal(node[1].liveness_acked_ms, 0);
}

/* The ack refers to a message of this node's previous daemon, which used other sequence numbers. */
TEST(liveness_ack_for_the_previous_daemon_is_ignored, three)
{
	broadcast(1, &disk_failed, NOW);
	liveness_msg_begin(&node[1], 777);
	liveness_msg_new_membership(&node[1], ring_8);
	put(1, &disk_failed, NOW + 20); /* not delivered */
	acknowledge(2, 1, NOW + 30);
	assert_int_equal(node[1].liveness_acked_ms, 0);
}

/* ---- Wire format ---- */

TEST(liveness_msg_fits_in_a_cluster_of_64_nodes, three)
{
	const struct qd_liveness_msg all = { .disk_failed = true, .acked = ~(qd_mask)1 };

	for (uint32_t id = 2; id <= QD_NODE_MAX; id++) {
		struct liveness_msg other;

		liveness_msg_begin(&other, id);
		liveness_msg_new_membership(&other, ring_8);
		size = liveness_msg_encode(&other, id, &disk_failed, NOW, bytes);
		assert_true(liveness_msg_receive(&node[1], id, bytes, size, 0));
	}
	put(1, &all, NOW);
	assert_int_equal(size, SHORT + 8 * (QD_NODE_MAX - 1));
	assert_true(liveness_msg_receive(&node[2], 1, bytes, size, 0));
}

/* Other versions of qdiskd depend on this layout. */
TEST(liveness_msg_has_the_expected_wire_format, three)
{
	static const uint8_t wanted[48] = {
		'Q', 'D', 'L', 'W', 0, 2, 0, 1, 0, 0, 0, 1, 0, 0, 0,	1,
		0,   0,	  0,   0,   0, 0, 0, 8, 0, 0, 0, 0, 0, 0, 0x01, 0xF5,
		0,   0,	  0,   0,   0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0x03, 0xE9,
	};
	const struct qd_liveness_msg msg = { .disk_failed = true, .acked = 2 };

	broadcast(2, &disk_failed, NOW);
	put(1, &msg, NOW);
	assert_int_equal(size, sizeof(wanted));
	assert_memory_equal(bytes, wanted, sizeof(wanted));
}

CASE(liveness_msg_with_an_unknown_flag_is_ignored, three, put(2, &disk_failed, NOW), bytes[7] |= 2,
     assert_false(liveness_msg_receive(&node[1], 2, bytes, size, 0)))

CASE(liveness_msg_of_another_version_is_ignored, three, put(2, &disk_failed, NOW), bytes[5] = 1,
     assert_false(liveness_msg_receive(&node[1], 2, bytes, size, 0)), bytes[5] = 3,
     assert_false(liveness_msg_receive(&node[1], 2, bytes, size, 0)))

TEST(liveness_msg_of_the_wrong_length_is_ignored, three)
{
	put(2, &disk_failed, NOW);
	for (size_t cut = 0; cut <= sizeof(bytes); cut++)
		assert_int_equal(liveness_msg_receive(&node[1], 2, bytes, cut, 0), cut == size);
}

/* Corrupt each byte that has only one valid value: magic, version, flags, node ID and ring ID. */
TEST(liveness_msg_with_a_corrupt_header_is_ignored, three)
{
	put(2, &disk_failed, NOW);
	for (size_t i = 0; i < 24; i++) {
		bytes[i] ^= 0x40;
		assert_false(liveness_msg_receive(&node[1], 2, bytes, size, 0));
		bytes[i] ^= 0x40;
	}
	assert_true(liveness_msg_receive(&node[1], 2, bytes, size, 0));
}

CASE(liveness_msg_with_an_invalid_or_mismatched_sender_is_ignored, three, put(2, &disk_failed, NOW),
     assert_false(liveness_msg_receive(&node[1], 0, bytes, size, 0)),
     assert_false(liveness_msg_receive(&node[1], 3, bytes, size, 0)),
     assert_false(liveness_msg_receive(&node[1], QD_NODE_MAX + 2, bytes, size, 0)))

/* The decoder must terminate on any input. valgrind or ASan detects reads beyond the message. */
TEST(liveness_msg_with_random_bytes_is_handled_safely, three)
{
	uint32_t seed = 1;

	for (uint32_t round = 0; round < 20000; round++) {
		uint8_t *copy;

		put(2, &disk_failed, NOW);
		for (uint32_t i = 0; i < 3; i++) {
			seed = seed * 1664525u + 1013904223u;
			bytes[24 + (seed >> 8) % (SHORT - 24)] = (uint8_t)(seed >> 24);
		}
		copy = malloc(size);
		assert_non_null(copy);
		memcpy(copy, bytes, size);
		(void)liveness_msg_receive(&node[1], 2, copy, size, 0);
		free(copy);
		assert_int_equal(disk_failures_seen_by(1) & ~(qd_mask)2, 0);
	}
}

/* ---- Consent ---- */

static struct qd_corosync seen_by(uint32_t id)
{
	struct qd_corosync cs = { .members = 7 };

	liveness_msg_export(&node[id], 0, &cs);
	return cs;
}

static void reports(uint32_t id, enum qd_readiness readiness, uint64_t now_ms)
{
	const struct qd_liveness_msg msg = { .disk_failed = true,
					     .readiness = readiness,
					     .ring = ring_8 };

	broadcast(id, &msg, now_ms);
}

static void consents(uint32_t id, qd_mask acked)
{
	const struct qd_liveness_msg msg = { .consents = qd_bit(2),
					     .acked = acked,
					     .ring = ring_8 };

	broadcast(id, &msg, NOW + 500);
}

static void node_2_asks(void)
{
	three();
	reports(2, QD_READINESS_ASKS, NOW);
}

static void ring_changes(void)
{
	for (uint32_t id = 1; id <= NODES; id++)
		liveness_msg_new_membership(&node[id], ring_12);
}

CASE(readiness_reaches_the_peers, node_2_asks, reports(3, QD_READINESS_READY, NOW),
     is(seen_by(1).asking, 2), is(seen_by(1).unready, 2), is(seen_by(1).ready, 4))
CASE(consent_needs_every_member_and_dates_from_the_oldest_request, node_2_asks, consents(1, 0),
     is(seen_by(2).consent.nodes, 0), reports(2, QD_READINESS_ASKS, NOW + 50), consents(3, 0),
     is(seen_by(2).consent.nodes, 7), is(seen_by(2).consent.asked_ms, NOW))
CASE(consent_names_a_request_with_a_large_number, three, node[2].number = UINT64_C(3) << 61,
     reports(2, QD_READINESS_ASKS, NOW), consents(1, 0), consents(3, 0),
     is(seen_by(2).consent.asked_ms, NOW))
CASE(consent_is_no_liveness_ack, node_2_asks, consents(1, 0), is(node[2].liveness_acked_ms, 0),
     consents(1, qd_bit(2)), is(node[2].liveness_acked_ms, NOW))
CASE(liveness_ack_is_no_consent, node_2_asks, consents(1, 0), acknowledge(3, 2, NOW),
     is(seen_by(2).consent.nodes, 0))
CASE(only_a_request_gets_consent, three, reports(2, QD_READINESS_UNREADY, NOW), consents(1, 0),
     is(size, SHORT))
CASE(request_is_not_sent_in_another_membership, three, ring_changes(),
     reports(2, QD_READINESS_ASKS, NOW), is(seen_by(1).asking, 0), is(seen_by(1).unready, 2))
CASE(consent_is_not_sent_in_another_membership, three, ring_changes(),
     broadcast(2, &(struct qd_liveness_msg){ .readiness = QD_READINESS_ASKS, .ring = ring_12 },
	       NOW),
     consents(1, 0), is(size, SHORT))
