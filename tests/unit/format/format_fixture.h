/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A reference status block and label, both as on-disk bytes and as decoded structures.
 *
 * The expected bytes are listed by offset, following the tables in qdisk-format(5), and the fixture
 * computes their CRCs itself. None of them comes from the encoder under test.
 */
#ifndef TEST_FORMAT_FORMAT_FIXTURE_H
#define TEST_FORMAT_FORMAT_FIXTURE_H

#include <stdlib.h>
#include <string.h>

#include "../test.h"

#include "qd_format.h"

/* The bytes at an offset, in hexadecimal. Spaces are ignored. */
struct row {
	unsigned offset;
	const char *hex;
};

#define ROWS(t) (t), sizeof(t) / sizeof((t)[0])

/* The status block's extension record. The first three rows are its magic, version and length. */
extern const struct row status_ext_rows[];

void put_rows(uint8_t *bytes, const struct row *rows, size_t count);
void put_le32(uint8_t *b, uint32_t v);
void put_be32(uint8_t *b, uint32_t v);

/* Update the payload's CRC at offset 8, and then the envelope's header CRC at offset 4. */
void seal_payload(uint8_t *bytes, size_t length);

/*
 * Update the CRC of the extension record at `offset`. It covers the incarnation (zeros for a
 * label), the payload's CRC, and the record from its byte 8 on.
 */
void seal_ext(uint8_t *bytes, size_t offset, size_t length);

/* Fill `bytes` from the tables, with or without the extension record. All other bytes are 0. */
void expect_status(uint8_t bytes[4096], bool ext);
void expect_label(uint8_t bytes[4096], uint32_t sector_size, bool ext);

/* The structures that correspond to those bytes. */
struct qd_block make_block(bool ext);
extern const struct qd_latencies some_latencies;
struct qd_label make_label(uint32_t sector_size, bool ext);

/* Compare field by field. assert_same_block() does not compare the extension record. */
void assert_same_block(const struct qd_block *a, const struct qd_block *b);
void assert_same_ext(const struct qd_status_ext *a, const struct qd_status_ext *b);
void assert_same_label(const struct qd_label *a, const struct qd_label *b);

#endif
