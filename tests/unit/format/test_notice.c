/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of qdiskd/core/format/notice.c: the encoding of eviction notices, and which slot they apply
 * to. See qdisk-format(5).
 */
#include <string.h>

#include "../test.h"

#include "qd_history.h"

enum { SEQ = 500, EVICTED_S = 1700000100 };

static uint8_t disk[QD_NODE_MAX][QD_SLOT_BYTES];
static struct qd_slot slots[QD_NODE_MAX];

/* Write the block of a running node whose incarnation is 1000 plus its ID. */
static void block_put(uint32_t id, uint64_t heartbeat_seq, qd_mask notices)
{
	const struct qd_block block = { .node_id = id,
					.writer_id = id,
					.state = QD_STATE_RUN,
					.incarnation = 1000 + id,
					.has_ext = true,
					.ext = { .heartbeat_seq = heartbeat_seq,
						 .notices = notices } };

	qd_block_encode(&block, disk[id - 1], QD_HISTORY_OFFSET);
}

static bool notice_put(uint32_t holder, uint32_t victim, bool fenced)
{
	const struct qd_eviction_notice notice = { .victim = victim,
						   .evictor = 1,
						   .incarnation = 1000 + victim,
						   .wall_s = EVICTED_S,
						   .fenced = fenced,
						   .fenced_seq = fenced ? SEQ : 0 };

	return qd_notice_encode(&notice, disk[holder - 1]);
}

/* Node 1 has evicted node 3. */
static void evicted(void)
{
	memset(disk, 0, sizeof(disk));
	for (uint32_t id = 1; id <= QD_NODE_MAX; id++)
		block_put(id, SEQ, id == 1 ? qd_bit(3) : 0);
	assert_true(notice_put(1, 3, /* fenced */ false));
}

static const struct qd_slot *shown(uint32_t id)
{
	qd_slots_decode_for_display(disk, QD_NODE_MAX, slots);
	return &slots[id - 1];
}

CASE(evicted_node_is_displayed_as_cman_would_write_it, evicted,
     is(shown(3)->block.state, QD_STATE_EVICTED), is(shown(3)->block.writer_id, 1),
     is(shown(3)->block.wall_s, EVICTED_S), is(shown(2)->block.state, QD_STATE_RUN))
CASE(encoding_reports_only_a_changed_notice, evicted, assert_false(notice_put(1, 3, false)),
     assert_true(notice_put(1, 3, true)))
CASE(notice_that_the_block_does_not_list_is_ignored, evicted, block_put(1, SEQ, 0),
     is(shown(3)->eviction.victim, 0))
CASE(notice_in_a_corrupt_slot_is_ignored, evicted, disk[0][40] ^= 1,
     is(shown(3)->eviction.victim, 0))
CASE(notice_for_another_incarnation_is_ignored, evicted,
     qd_notice_encode(&(struct qd_eviction_notice){ .victim = 3, .incarnation = 7 }, disk[0]),
     is(shown(3)->eviction.victim, 0))
CASE(notice_that_records_fencing_takes_precedence, evicted, block_put(2, SEQ, qd_bit(3)),
     notice_put(2, 3, true), block_put(4, SEQ, qd_bit(3)), notice_put(4, 3, false),
     assert_true(shown(3)->eviction.fenced))
CASE(later_heartbeat_voids_only_the_fencing, evicted, notice_put(1, 3, true),
     block_put(3, SEQ + 1, 0), assert_false(shown(3)->eviction.fenced),
     is(shown(3)->eviction.victim, 3))

TEST(report_of_fencing_in_any_notice_outlasts_a_later_heartbeat, evicted)
{
	const struct qd_eviction_notice notice = { .victim = 3,
						   .incarnation = 1003,
						   .fenced = true,
						   .fenced_seq = SEQ,
						   .reported_fenced = true };

	assert_false(shown(3)->eviction.reported_fenced);
	block_put(2, SEQ, qd_bit(3));
	assert_true(qd_notice_encode(&notice, disk[1]));
	assert_int_equal(disk[1][qd_notice_offset(3) + 7], 1);
	block_put(3, SEQ + 1, 0);
	assert_false(shown(3)->eviction.fenced);
	assert_true(shown(3)->eviction.reported_fenced);
}

TEST(notice_has_the_documented_layout, evicted)
{
	static const uint8_t head[] = { 3, 1, 1, 0 };
	static const uint8_t tail[] = { 0, 0, 0, 0, 0,	  0,	0x01, 0xf4,
					0, 0, 0, 0, 0x65, 0x53, 0xf1, 0x64 };

	(void)notice_put(1, 3, /* fenced */ true);
	assert_memory_equal(&disk[0][4000 + 4], head, sizeof(head));
	assert_memory_equal(&disk[0][4000 + 16], tail, sizeof(tail));
}

TEST(notice_with_any_flipped_bit_is_absent, evicted)
{
	for (unsigned bit = 0; bit < 8 * sizeof(struct qd_disk_notice); bit++) {
		uint8_t *byte = &disk[0][qd_notice_offset(3) + bit / 8];

		*byte ^= (uint8_t)(1u << bit % 8);
		assert_int_equal(qd_notice_decode(disk[0], 3).victim, 0);
		*byte ^= (uint8_t)(1u << bit % 8);
	}
}

TEST(one_slot_holds_notices_for_63_victims, evicted)
{
	block_put(1, SEQ, ~qd_bit(1));
	for (uint32_t id = 2; id <= QD_NODE_MAX; id++)
		(void)notice_put(1, id, /* fenced */ true);
	(void)shown(1);
	for (uint32_t id = 2; id <= QD_NODE_MAX; id++)
		assert_true(slots[id - 1].eviction.fenced);
}

TEST(history_record_overwrites_exactly_the_notices_that_it_overlaps, evicted)
{
	for (uint32_t cycle = 1; cycle <= QD_HISTORY_RECENT; cycle++) {
		qd_mask lost = 0;

		for_each_node (id, ~(qd_mask)0)
			(void)notice_put(1, id, /* fenced */ false);
		qd_history_put(disk[0] + QD_HISTORY_OFFSET,
			       &(struct qd_history_record){ .cycle = cycle });
		for_each_node (id, ~(qd_mask)0)
			lost |= qd_notice_decode(disk[0], id).victim ? 0 : qd_bit(id);
		assert_true(lost == qd_history_overlaps(cycle));
	}
}
