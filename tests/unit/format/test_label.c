/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of qdiskd/core/format/label.c: labels must match the tables in qdisk-format(5). */
#include "format_fixture.h"

static uint8_t bytes[4096];
static struct qd_label label;

/* ---- Layout ---- */

TEST(legacy_06_label_has_the_documented_layout_for_both_sector_sizes)
{
	static const uint32_t sizes[] = { 512, 4096 };

	for (unsigned i = 0; i < 2; i++) {
		uint8_t expected[4096];
		struct qd_label decoded;

		label = make_label(sizes[i], true);
		expect_label(expected, sizes[i], true);
		qd_label_encode(&label, bytes, sizeof(bytes));
		assert_memory_equal(bytes, expected, 4096);
		assert_int_equal(qd_label_decode(expected, 512, &decoded), QD_CORRUPT_NONE);
		assert_same_label(&decoded, &label);
		assert_int_equal(qd_label_decode(expected, 4096, &decoded), QD_CORRUPT_NONE);
		assert_same_label(&decoded, &label);
	}
}

CASE(legacy_06_slot_is_4096_bytes_on_both_sector_sizes, NULL, is(qd_slot_size(512), 4096),
     is(qd_slot_size(4096), 4096))

TEST(label_without_extension_is_written_and_read_in_cman_format)
{
	uint8_t expected[4096];
	struct qd_label decoded;

	label = make_label(512, false);
	expect_label(expected, 512, false);
	qd_label_encode(&label, bytes, sizeof(bytes));
	assert_memory_equal(bytes, expected, 4096);
	memset(expected + 304, 0xa5, 4096 - 304);
	assert_int_equal(qd_label_decode(expected, 4096, &decoded), QD_CORRUPT_NONE);
	assert_same_label(&decoded, &label);
	assert_int_equal(qd_label_capacity(&decoded), 16);
}

TEST(label_identifies_a_disk_by_uuid_or_in_cman_format_by_time_and_host)
{
	struct qd_label a = make_label(512, true), b = a, old = make_label(512, false), older = old;

	b.name[0] ^= 1;
	assert_true(qd_label_same_disk(&a, &b));
	b.uuid[15] ^= 1;
	assert_false(qd_label_same_disk(&a, &b));
	assert_false(qd_label_same_disk(&a, &old));
	assert_true(qd_label_same_disk(&old, &older));
	older.created_s--;
	assert_false(qd_label_same_disk(&old, &older));
	older = old;
	older.host[0] ^= 1;
	assert_false(qd_label_same_disk(&old, &older));
}

TEST(label_written_by_cman_decodes)
{
	/* The names from a real CMAN label, including the garbage after the host name's NUL. */
	static const struct row rows[] = {
		{ 32 + 16, "766d00a6aa550000341a8ca6aa550000ff" },
		{ 32 + 144, "7268656c362d676f6c64656e" },
	};

	expect_label(bytes, 512, false);
	put_rows(bytes, ROWS(rows));
	seal_payload(bytes, 272);
	assert_int_equal(qd_label_decode(bytes, 512, &label), QD_CORRUPT_NONE);
	assert_string_equal(label.host, "vm");
	assert_string_equal(label.name, "rhel6-golden");
	for (unsigned i = 2; i < QD_HOST_LEN; i++)
		assert_int_equal(label.host[i], 0);
}

TEST(label_text_is_read_up_to_119_and_127_characters)
{
	expect_label(bytes, 512, false);
	memset(bytes + 32 + 16, 'h', 127);
	memset(bytes + 32 + 144, 'l', 119);
	seal_payload(bytes, 272);
	assert_int_equal(qd_label_decode(bytes, 512, &label), QD_CORRUPT_NONE);
	assert_int_equal(strlen(label.host), 127);
	assert_int_equal(strlen(label.name), 119);
}

/* The texts contain ESC [ 2 J, and CSI both in UTF-8 and as one byte, which some terminals obey. */
TEST(label_text_cannot_control_a_terminal)
{
	expect_label(bytes, 512, false);
	memcpy(bytes + 32 + 16, "vm\033[2J\n", 8);
	memcpy(bytes + 32 + 144,
	       "\xd0\x9b\xc3\xbc\xe2\x82\xac\xc2\x9b"
	       "2J\x9b"
	       "2J\x7f",
	       15);
	seal_payload(bytes, 272);
	assert_int_equal(qd_label_decode(bytes, 512, &label), QD_CORRUPT_NONE);
	assert_string_equal(label.host, "vm?[2J?");
	assert_string_equal(label.name, "\xd0\x9b\xc3\xbc\xe2\x82\xac??2J?2J?");
}

TEST(label_with_unterminated_text_is_rejected)
{
	expect_label(bytes, 512, false);
	memset(bytes + 32 + 144, 'l', 120);
	seal_payload(bytes, 272);
	assert_int_equal(qd_label_decode(bytes, 512, &label), QD_BAD_TEXT);
	expect_label(bytes, 512, false);
	memset(bytes + 32 + 16, 'h', 128);
	seal_payload(bytes, 272);
	assert_int_equal(qd_label_decode(bytes, 512, &label), QD_BAD_TEXT);
}

TEST(label_of_rhcm_12_is_recognized_and_rejected)
{
	expect_label(bytes, 512, false);
	put_be32(bytes + 32, 0x39119FCD);
	seal_payload(bytes, 272);
	assert_int_equal(qd_label_decode(bytes, 512, &label), QD_BAD_RHCM12);
	put_le32(bytes + 12, 144); /* that format also has a different length */
	assert_int_equal(qd_label_decode(bytes, 512, &label), QD_BAD_RHCM12);
	bytes[0] = 0;
	assert_int_equal(qd_label_decode(bytes, 512, &label), QD_BAD_ENVELOPE_MAGIC);
}

TEST(label_with_wrong_magic_version_or_sector_size_is_rejected)
{
	static const struct {
		unsigned offset;
		uint32_t value;
		enum qd_corrupt why;
	} rows[] = {
		{ 32, 0x47BACEF8, QD_BAD_MAGIC },
		{ 32 + 4, 0, QD_BAD_VERSION },
		{ 32 + 264, 0, QD_BAD_SECTOR_SIZE },
		{ 32 + 264, 256, QD_BAD_SECTOR_SIZE },
		{ 32 + 264, 513, QD_BAD_SECTOR_SIZE },
		{ 32 + 264, 8192, QD_BAD_SECTOR_SIZE },
		{ 32 + 264, 0x80000000, QD_BAD_SECTOR_SIZE },
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		expect_label(bytes, 512, false);
		put_be32(bytes + rows[i].offset, rows[i].value);
		seal_payload(bytes, 272);
		assert_int_equal(qd_label_decode(bytes, 512, &label), rows[i].why);
	}
}

/* ---- The extension record ---- */

TEST(label_extension_is_ignored_if_a_value_is_out_of_range)
{
	static const struct row rows[] = {
		{ 304 + 96, "0000000f" }, /* capacity 15 */
		{ 304 + 96, "00000041" }, /* capacity 65 */
	};
	struct qd_label expected = make_label(512, false);

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		expect_label(bytes, 512, true);
		put_rows(bytes, &rows[i], 1);
		seal_ext(bytes, 304, 208);
		assert_int_equal(qd_label_decode(bytes, 512, &label), QD_CORRUPT_NONE);
		assert_same_label(&label, &expected);
	}
	expect_label(bytes, 512, true);
	memset(bytes + 304 + 32, 'c', 64);
	seal_ext(bytes, 304, 208);
	assert_int_equal(qd_label_decode(bytes, 512, &label), QD_CORRUPT_NONE);
	assert_same_label(&label, &expected);
}

/* ---- Validation before encoding ---- */

TEST(label_out_of_range_is_not_valid)
{
	label = make_label(512, true);
	assert_true(qd_label_valid(&label));
	label.capacity = 65;
	assert_false(qd_label_valid(&label));
	label.capacity = 15;
	assert_false(qd_label_valid(&label));
	label = make_label(1000, true);
	assert_false(qd_label_valid(&label));
	label = make_label(512, true);
	memset(label.name, 'l', QD_LABEL_LEN);
	assert_false(qd_label_valid(&label));
	label = make_label(512, true);
	memset(label.cluster, 'c', QD_NAME_LEN);
	assert_false(qd_label_valid(&label));
}
