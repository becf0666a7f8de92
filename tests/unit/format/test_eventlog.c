/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of the on-disk event log: the layout and validation of an event. See qdisk-format(5). */
#include "format_fixture.h"
#include "qd_eventlog.h"

#include <zlib.h>
#include <stdio.h>

static const uint8_t uuid[QD_UUID_LEN] = "0123456789abcde";
static uint8_t bytes[QD_EVENT_BYTES];
static struct qd_eventlog_event out;

static const struct qd_eventlog_event full = {
	.number = 7,
	.wall_ms = 0x0102030405060708u,
	.writer = 3,
	.node = 2,
	.level = 4,
	.clock_node = 1,
	.ahead_s = -2,
	.lost = 9,
	.score = 1,
	.score_max = 10,
	.state = QD_STATE_MASTER,
	.master = 3,
	.flags = QD_EVENT_QUORATE,
	.read_us = 300,
	.write_us = 400,
	.up = 7,
	.members = 6,
	.detail = { .reason = 5, .command_offset = 12, .command_length = 13, .age_ms = 0x0a0b0c0d },
	.name = "node-timed-out",
	.text = "node 2 missed 9 of 8 updates, no longer up",
};

TEST(event_text_cannot_control_a_terminal)
{
	struct qd_eventlog_event event = full;

	(void)snprintf(event.text, sizeof(event.text),
		       "a\033[2J\xc2\x9b"
		       "b");
	qd_event_encode(&event, uuid, bytes);
	assert_int_equal(qd_event_decode(bytes, uuid, 3, &out), QD_EVENT_OK);
	assert_string_equal(out.text, "a?[2J??b");
}

static void encoded(void)
{
	memset(bytes, 0xEE, sizeof(bytes));
	qd_event_encode(&full, uuid, bytes);
}

static void seal_event(void)
{
	put_be32(bytes, (uint32_t)crc32_z(0, bytes + 4, QD_EVENT_BYTES - 4));
}

TEST(event_has_the_documented_layout, encoded)
{
	static const struct row rows[] = {
		{ 4, "51444556 0001 0100 00000007" },
		{ 32, "0102030405060708 03 02 04 01 fffffffe" },
		{ 48, "0009 0001 000a 06 03 02 050c0d 0000012c 00000190" },
		{ 68, "0700000000000000 0600000000000000 6e6f64652d74696d65642d6f7574 00" },
		{ 104, "0a0b0c0d 6e6f6465" },
	};
	uint8_t wanted[QD_EVENT_BYTES];

	memcpy(wanted, bytes, sizeof(wanted));
	put_rows(wanted, ROWS(rows));
	memcpy(wanted + 16, uuid, sizeof(uuid));
	put_be32(wanted, (uint32_t)crc32_z(0, wanted + 4, QD_EVENT_BYTES - 4));
	assert_memory_equal(bytes, wanted, sizeof(bytes));
}

TEST(event_round_trips, encoded)
{
	uint8_t again[QD_EVENT_BYTES];

	assert_int_equal(qd_event_decode(bytes, uuid, 3, &out), QD_EVENT_OK);
	assert_int_equal(out.ahead_s, -2);
	assert_string_equal(out.text, full.text);
	qd_event_encode(&out, uuid, again);
	assert_memory_equal(again, bytes, sizeof(bytes));
}

TEST(event_text_is_truncated_if_too_long, encoded)
{
	struct qd_eventlog_event e = full;

	memset(e.text, 'x', sizeof(e.text));
	qd_event_encode(&e, uuid, bytes);
	assert_int_equal(qd_event_decode(bytes, uuid, 3, &out), QD_EVENT_OK);
	assert_int_equal(strlen(out.text), QD_EVENT_TEXT_LEN - 1);
}

TEST(event_is_rejected_if_any_bit_is_flipped, encoded)
{
	for (unsigned bit = 0; bit < QD_EVENT_BYTES * 8; bit++) {
		bytes[bit / 8] ^= (uint8_t)(1 << bit % 8);
		assert_int_not_equal(qd_event_decode(bytes, uuid, 3, &out), QD_EVENT_OK);
		bytes[bit / 8] ^= (uint8_t)(1 << bit % 8);
	}
}

TEST(event_decoder_distinguishes_foreign_newer_torn_and_missing_events, encoded)
{
	static const uint8_t other[QD_UUID_LEN] = "another";

	assert_int_equal(qd_event_decode(bytes, other, 3, &out), QD_EVENT_FOREIGN);
	assert_int_equal(qd_event_decode(bytes, uuid, 2, &out), QD_EVENT_FOREIGN);
	bytes[9] = 2;
	seal_event();
	assert_int_equal(qd_event_decode(bytes, uuid, 3, &out), QD_EVENT_NEWER);
	memset(bytes + 128, 0, 128);
	assert_int_equal(qd_event_decode(bytes, uuid, 3, &out), QD_EVENT_TORN);
	memset(bytes, 0xEE, sizeof(bytes));
	assert_int_equal(qd_event_decode(bytes, uuid, 3, &out), QD_EVENT_NONE);
}

/* A correct CRC does not prove that the values are in range. */
TEST(event_with_a_value_out_of_range_is_rejected, encoded)
{
	static const struct row wrong[] = { { 12, "00000000" }, { 41, "00" }, { 41, "41" },
					    { 42, "08" },	{ 43, "41" }, { 55, "41" } };

	for (unsigned i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
		encoded();
		put_rows(bytes, &wrong[i], 1);
		seal_event();
		assert_int_equal(qd_event_decode(bytes, uuid, 3, &out), QD_EVENT_TORN);
	}
}

TEST(event_log_needs_enough_space_and_a_label_with_extension)
{
	struct qd_label label = { .has_ext = true };

	assert_int_equal(qd_eventlog_offset(1), 1 << 20);
	assert_int_equal(qd_eventlog_offset(QD_NODE_MAX) + QD_EVENTLOG_BYTES, 5 << 20);
	assert_true(qd_eventlog_fits(5 << 20, &label));
	assert_false(qd_eventlog_fits((5 << 20) - 1, &label));
	label.has_ext = false;
	assert_false(qd_eventlog_fits(5 << 20, &label));
}
