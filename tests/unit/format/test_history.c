/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of the cycle history in a node's slot: its layout, its ring buffer, and what remains of it
 * after corruption or a restart. See qdisk-format(5).
 */
#include "format_fixture.h"
#include "qd_history.h"

static uint8_t history[QD_HISTORY_BYTES];
static struct qd_history out;

static const struct qd_history_head head = { .node_id = 3,
					     .incarnation = 0x0102030405060708u,
					     .start_s = 99 };

static void empty_history(void)
{
	memset(history, 0xEE, sizeof(history));
	qd_history_begin(history, &head);
}

static void put(uint32_t cycle)
{
	qd_history_put(history, &(struct qd_history_record){ .cycle = cycle,
							     .now_ms = 1000 * (uint64_t)cycle });
}

static struct qd_history_record full_record(void)
{
	return (struct qd_history_record){
		.cycle = 5,
		.now_ms = 0x1122334455u,
		.wall_s = 1700000000,
		.read_us = 300,
		.write_us = 400,
		.heartbeat_age_ms = 1234,
		.score = 2,
		.score_max = 10,
		.state = QD_STATE_MASTER,
		.vote = 1,
		.reason = 3,
		.flags = QD_HISTORY_TICK | QD_HISTORY_BIDS,
		.master = 3,
		.ack_to = 2,
		.self_fence = 4,
		.ticks_late = 7,
		.up = 7,
		.members = 6,
		.ring_node = 2,
		.ring_seq = 28,
	};
}

TEST(only_an_intact_record_shows_a_self_fencing, empty_history)
{
	qd_history_put(history, &(struct qd_history_record){ .cycle = 1 });
	assert_false(qd_history_has_self_fence(history));
	qd_history_put(history, &(struct qd_history_record){ .cycle = 2, .self_fence = 2 });
	assert_true(qd_history_has_self_fence(history));
	history[4] ^= 1; /* the magic number */
	assert_false(qd_history_has_self_fence(history));
	history[4] ^= 1;
	memset(history + 3 * 64 + 32, 1, 32); /* as an eviction notice would */
	assert_false(qd_history_has_self_fence(history));
}

CASE(history_record_may_have_the_vote_reason_of_a_later_release, empty_history,
     qd_history_put(history, &(struct qd_history_record){ .cycle = 1, .reason = UINT8_MAX }),
     assert_true(qd_history_read(history, 3, &out)), is(out.recent_count, 1),
     is(out.recent[0].reason, UINT8_MAX))

TEST(history_record_round_trips, empty_history)
{
	struct qd_history_record r = full_record();
	uint8_t again[QD_HISTORY_BYTES];

	memcpy(again, history, sizeof(again));
	qd_history_put(history, &r);
	assert_true(qd_history_read(history, 3, &out));
	assert_int_equal(out.recent_count, 1);
	assert_int_equal(out.earlier_count, 0);
	qd_history_put(again, &out.recent[0]);
	assert_memory_equal(again, history, sizeof(history));
	assert_true(out.recent[0].up == r.up);
	assert_int_equal(out.recent[0].heartbeat_age_ms, r.heartbeat_age_ms);
	assert_int_equal(out.recent[0].ring_node, r.ring_node);
	assert_int_equal(out.head.start_s, 99);
	assert_true(out.head.incarnation == head.incarnation);
}

/* Compare every byte with the table in qdisk-format(5). */
TEST(history_record_has_the_documented_layout, empty_history)
{
	static const uint8_t bytes[60] = {
		0,    0,    0, 5, 0,	0, 0, 0x11, 0x22, 0x33, 0x44, 0x55, 0x65, 0x53, 0xf1,
		0x00, 0,    0, 1, 0x2c, 0, 0, 1,    0x90, 0,	2,    0,    10,	  6,	1,
		3,    0x81, 3, 2, 4,	7, 7, 0,    0,	  0,	0,    0,    0,	  0,	6,
		0,    0,    0, 0, 0,	0, 0, 0,    0,	  0,	28,   2,    0,	  4,	0xd2,
	};
	struct qd_history_record r = full_record();

	qd_history_put(history, &r);
	assert_memory_equal(history + 6 * 64 + 4, bytes, sizeof(bytes));
}

TEST(history_header_has_the_documented_layout, empty_history)
{
	static const uint8_t bytes[12] = { 'Q', 'D', 'B', 'B', 0, 1, 0, 64, 0, 0, 0, 3 };

	assert_memory_equal(history + 4, bytes, sizeof(bytes));
	assert_memory_equal(history + 16, &head.incarnation, 8);
	assert_int_equal(history[31], 99);
	for (size_t i = 32; i < sizeof(history); i++)
		assert_int_equal(history[i], 0);
}

TEST(history_keeps_the_newest_records_in_order, empty_history)
{
	for (uint32_t cycle = 1; cycle <= 100; cycle++)
		put(cycle);
	assert_true(qd_history_read(history, 3, &out));
	assert_int_equal(out.recent_count, QD_HISTORY_RECENT);
	for (uint32_t i = 0; i < QD_HISTORY_RECENT; i++)
		assert_int_equal(out.recent[i].cycle, 100 - QD_HISTORY_RECENT + 1 + i);
}

CASE(history_cycle_number_may_wrap, empty_history, put(UINT32_MAX - 1), put(UINT32_MAX), put(1),
     assert_true(qd_history_read(history, 3, &out)), is(out.recent_count, 3),
     is(out.recent[2].cycle, 1))
CASE(history_loses_only_the_torn_record, empty_history, put(1), put(2), put(3),
     history[3 * 64 + 40] ^= 1, assert_true(qd_history_read(history, 3, &out)),
     is(out.recent_count, 2), is(out.recent[0].cycle, 1), is(out.recent[1].cycle, 3))

TEST(history_is_rejected_if_its_header_is_corrupt_or_names_another_node, empty_history)
{
	static const size_t at[] = { 0, 5, 9, 11, 15, 20 };

	assert_false(qd_history_read(history, 2, &out));
	for (size_t i = 0; i < sizeof(at) / sizeof(at[0]); i++) {
		history[at[i]] ^= 1;
		assert_false(qd_history_read(history, 3, &out));
		history[at[i]] ^= 1;
	}
	memset(history, 0xA5, sizeof(history));
	assert_false(qd_history_read(history, 3, &out));
	assert_int_equal(out.recent_count, 0);
}

TEST(history_inherits_the_last_records_of_the_previous_daemon, empty_history)
{
	uint8_t before[QD_HISTORY_BYTES];

	for (uint32_t cycle = 1; cycle <= 60; cycle++)
		put(cycle);
	memcpy(before, history, sizeof(before));
	empty_history();
	qd_history_inherit(history, before);
	put(1);
	assert_true(qd_history_read(history, 3, &out));
	assert_int_equal(out.recent_count, 1);
	assert_int_equal(out.earlier_count, QD_HISTORY_EARLIER);
	assert_int_equal(out.earlier[0].cycle, 60 - QD_HISTORY_EARLIER + 1);
	assert_int_equal(out.earlier[QD_HISTORY_EARLIER - 1].cycle, 60);
}

TEST(history_inherits_nothing_from_garbage, empty_history)
{
	uint8_t garbage[QD_HISTORY_BYTES];

	memset(garbage, 0x5A, sizeof(garbage));
	qd_history_inherit(history, garbage);
	assert_true(qd_history_read(history, 3, &out));
	assert_int_equal(out.recent_count + out.earlier_count, 0);
}

TEST(history_heartbeat_age_saturates_at_three_bytes, empty_history)
{
	qd_history_put(history, &(struct qd_history_record){ .cycle = 1,
							     .heartbeat_age_ms = UINT32_MAX,
							     .ring_node = 64 });
	assert_true(qd_history_read(history, 3, &out));
	assert_int_equal(out.recent[0].heartbeat_age_ms, 0xFFFFFF);
	assert_int_equal(out.recent[0].ring_node, 64);
}

/* A disk test writes its marker to bytes that readers of the cycle history ignore. */
TEST(history_is_unaffected_by_a_disk_test_marker, empty_history)
{
	struct qd_test_marker marker = { .run = 7, .count = 9, .sees = 6, .host = "n1" }, found;
	struct qd_history_record r = full_record();
	static struct qd_history marked;
	uint8_t before[QD_HISTORY_BYTES];

	qd_history_put(history, &r);
	memcpy(before, history, sizeof(history));
	assert_false(qd_test_marker_get(history, &found));
	qd_test_marker_put(history, &marker);
	assert_true(qd_test_marker_get(history, &found));
	assert_true(found.run == 7 && found.count == 9 && found.sees == 6);
	assert_string_equal(found.host, "n1");
	assert_true(qd_history_read(history, 3, &marked));
	assert_true(marked.head.incarnation == head.incarnation);
	assert_int_equal(marked.recent_count, 1);
	assert_memory_equal(history + 64, before + 64, sizeof(history) - 64); /* records */
}

TEST(disk_test_marker_in_an_empty_slot_creates_no_history, empty_history)
{
	struct qd_test_marker marker = { .run = 7, .host = "a-long-name" }, found;
	static const uint8_t nothing[QD_HISTORY_BYTES];

	memset(history, 0, sizeof(history));
	qd_test_marker_put(history, &marker);
	assert_true(qd_test_marker_get(history, &found));
	assert_string_equal(found.host, "a-long-name");
	assert_int_equal(qd_history_version(history), 0);
	assert_false(qd_history_read(history, 3, &out));
	assert_memory_equal(history, nothing, 32);
	assert_memory_equal(history + 64, nothing, sizeof(history) - 64);
	memset(history + 32, 0xff, 32);
	assert_false(qd_test_marker_get(history, &found));
}
