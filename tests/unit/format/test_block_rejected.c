/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests that the decoders of status blocks and labels reject wrong lengths, node IDs and magic
 * numbers, and that they detect every single-bit error.
 */
#include "format_fixture.h"

static uint8_t bytes[4096];
static struct qd_block block;
static struct qd_label label;

TEST(legacy_07_wrong_payload_length_is_rejected)
{
	for (uint32_t length = 0; length <= 4096; length++) {
		/* Everything else is valid, including the payload's CRC over that length. */
		expect_status(bytes, true);
		put_le32(bytes + 12, length);
		seal_payload(bytes, length <= 4096 - 32 ? length : 4096 - 32);
		assert_int_equal(qd_block_decode(bytes, sizeof(bytes), 2, &block),
				 length == 80 ? QD_CORRUPT_NONE : QD_BAD_LENGTH);
		expect_label(bytes, 512, true);
		put_le32(bytes + 12, length);
		seal_payload(bytes, length <= 4096 - 32 ? length : 4096 - 32);
		assert_int_equal(qd_label_decode(bytes, sizeof(bytes), &label),
				 length == 272 ? QD_CORRUPT_NONE : QD_BAD_LENGTH);
	}
	expect_status(bytes, true);
	put_le32(bytes + 12, 0xffffffff);
	seal_payload(bytes, 80);
	assert_int_equal(qd_block_decode(bytes, sizeof(bytes), 2, &block), QD_BAD_LENGTH);
}

/* The heap buffer has exactly the given size, so that a sanitizer detects any read past its end. */
TEST(legacy_07_every_buffer_size_is_read_within_its_bounds)
{
	uint8_t label_bytes[4096];

	expect_status(bytes, true);
	expect_label(label_bytes, 512, true);
	for (size_t size = 0; size <= 600; size++) {
		uint8_t *p = malloc(size + (size == 0));

		assert_non_null(p);
		memcpy(p, bytes, size);
		assert_int_equal(qd_block_decode(p, size, 2, &block),
				 size < 112 ? QD_BAD_SHORT : QD_CORRUPT_NONE);
		if (size >= 112)
			assert_int_equal(block.has_ext, size >= 512);
		memcpy(p, label_bytes, size);
		assert_int_equal(qd_label_decode(p, size, &label),
				 size < 304 ? QD_BAD_SHORT : QD_CORRUPT_NONE);
		if (size >= 304)
			assert_int_equal(label.has_ext, size >= 512);
		free(p);
	}
}

TEST(legacy_08_node_id_that_does_not_match_the_slot_is_rejected)
{
	expect_status(bytes, true);
	for (uint32_t id = 0; id <= 100; id++)
		assert_int_equal(qd_block_decode(bytes, 512, id, &block),
				 id == 2 ? QD_CORRUPT_NONE : QD_BAD_NODE_ID);
	for (unsigned bit = 0; bit < 32; bit++) {
		uint32_t id = 1u << bit;

		put_be32(bytes + 32 + 16, id);
		seal_payload(bytes, 80);
		assert_int_equal(qd_block_decode(bytes, 512, 2, &block),
				 id == 2 ? QD_CORRUPT_NONE : QD_BAD_NODE_ID);
	}
	/* An ID that does not fit in a node mask is rejected even if the caller expects that ID. */
	put_be32(bytes + 32 + 16, 65);
	seal_payload(bytes, 80);
	assert_int_equal(qd_block_decode(bytes, 512, 65, &block), QD_BAD_NODE_ID);
	put_be32(bytes + 32 + 16, 0);
	seal_payload(bytes, 80);
	assert_int_equal(qd_block_decode(bytes, 512, 0, &block), QD_BAD_NODE_ID);
}

CASE(legacy_08_wrong_payload_magic_is_rejected, NULL, expect_status(bytes, true),
     put_be32(bytes + 32, 0xEB7A62C2), seal_payload(bytes, 80),
     is(qd_block_decode(bytes, 512, 2, &block), QD_BAD_MAGIC))

TEST(failed_decoding_leaves_the_result_untouched)
{
	struct qd_block before;
	struct qd_label label_before;

	memset(&block, 0x77, sizeof(block));
	memcpy(&before, &block, sizeof(block));
	expect_status(bytes, true);
	bytes[40] ^= 1;
	assert_int_equal(qd_block_decode(bytes, 512, 2, &block), QD_BAD_DATA_CRC);
	assert_memory_equal(&block, &before, sizeof(block));
	memset(&label, 0x77, sizeof(label));
	memcpy(&label_before, &label, sizeof(label));
	assert_int_equal(qd_label_decode(bytes, 512, &label), QD_BAD_LENGTH);
	assert_memory_equal(&label, &label_before, sizeof(label));
}

/* ---- Single-bit errors ---- */

TEST(status_block_with_any_bit_flipped_never_means_something_else)
{
	struct qd_block expected = make_block(true);
	unsigned rejected = 0, lost = 0;

	expect_status(bytes, true);
	for (unsigned bit = 0; bit < 512 * 8; bit++) {
		bytes[bit / 8] ^= (uint8_t)(1u << bit % 8);
		if (qd_block_decode(bytes, 512, 2, &block) != QD_CORRUPT_NONE) {
			rejected++;
		} else {
			assert_same_block(&block, &expected);
			assert_false(block.has_ext);
			lost++;
		}
		bytes[bit / 8] ^= (uint8_t)(1u << bit % 8);
	}
	assert_int_equal(rejected, 112 * 8);
	assert_int_equal(lost, 400 * 8);
}

TEST(label_with_any_bit_flipped_never_means_something_else)
{
	struct qd_label expected = make_label(512, false);
	unsigned rejected = 0, lost = 0;

	expect_label(bytes, 512, true);
	for (unsigned bit = 0; bit < 512 * 8; bit++) {
		bytes[bit / 8] ^= (uint8_t)(1u << bit % 8);
		if (qd_label_decode(bytes, 512, &label) != QD_CORRUPT_NONE) {
			rejected++;
		} else {
			assert_same_label(&label, &expected);
			lost++;
		}
		bytes[bit / 8] ^= (uint8_t)(1u << bit % 8);
	}
	assert_int_equal(rejected, 304 * 8);
	assert_int_equal(lost, 208 * 8);
}
