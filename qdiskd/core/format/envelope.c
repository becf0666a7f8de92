/* SPDX-License-Identifier: BSD-3-Clause */
/* Create and validate the envelope that precedes each payload, and the header of the extension
 * record that follows it. bytes.h documents the interface. */
#include "bytes.h"

#define EXT_VERSION 1u

static uint32_t envelope_crc(const struct qd_disk_envelope *e)
{
	struct qd_disk_envelope copy = *e;

	qd_put_le32(&copy.header_crc, 0);
	return qd_crc(0, &copy, sizeof(copy));
}

enum qd_corrupt qd_envelope_check_header(const struct qd_disk_envelope *e, size_t length)
{
	if (qd_get_le32(e->magic) != QD_MAGIC_ENVELOPE)
		return QD_BAD_ENVELOPE_MAGIC;
	return qd_get_le32(e->length) == length ? QD_CORRUPT_NONE : QD_BAD_LENGTH;
}

enum qd_corrupt qd_envelope_check(const struct qd_disk_envelope *e, const void *payload,
				  size_t length)
{
	uint32_t header = qd_get_le32(e->header_crc);
	uint32_t data = qd_get_le32(e->data_crc);
	enum qd_corrupt reason = qd_envelope_check_header(e, length);

	if (reason != QD_CORRUPT_NONE)
		return reason;
	if (header == 0 || header != envelope_crc(e))
		return QD_BAD_HEADER_CRC;
	if (data == 0 || data != qd_crc(0, payload, length))
		return QD_BAD_DATA_CRC;
	return QD_CORRUPT_NONE;
}

void qd_envelope_put(struct qd_disk_envelope *e, const void *payload, size_t length,
		     uint64_t wall_s, qd_be32 *zero)
{
	uint32_t header, data = qd_crc(0, payload, length);

	if (data == 0) {
		qd_put_be32(zero, 1);
		data = qd_crc(0, payload, length);
	}
	qd_put_le32(&e->magic, QD_MAGIC_ENVELOPE);
	qd_put_le32(&e->data_crc, data);
	qd_put_le32(&e->length, (uint32_t)length);
	qd_put_le64(&e->wall_s, wall_s);
	header = envelope_crc(e);
	if (header == 0) {
		qd_put_le64(&e->view, 1);
		header = envelope_crc(e);
	}
	qd_put_le32(&e->header_crc, header);
}

/* Compute the CRC of an extension record. The first 16 bytes of input are gathered in one buffer,
 * because the CRC routine is slower on shorter pieces. */
static uint32_t ext_crc(const struct qd_disk_ext_head *head, const uint8_t incarnation[8],
			const struct qd_disk_envelope *e, size_t length)
{
	const size_t done = offsetof(struct qd_disk_ext_head, zero);
	struct {
		uint8_t incarnation[8];
		qd_le32 data_crc;
		qd_be16 version, length;
	} first = { .data_crc = e->data_crc, .version = head->version, .length = head->length };

	static_assert(sizeof(first) == 16, "shorter pieces take longer");
	assert(length > done);
	memcpy(first.incarnation, incarnation, sizeof(first.incarnation));
	return qd_crc(qd_crc(0, &first, sizeof(first)), (const uint8_t *)head + done,
		      length - done);
}

bool qd_ext_header_valid(const struct qd_disk_ext_head *head, size_t length)
{
	return qd_get_be32(head->magic) == QD_MAGIC_EXTENSION &&
	       qd_get_be16(head->version) == EXT_VERSION && qd_get_be16(head->length) == length;
}

bool qd_ext_valid(const struct qd_disk_ext_head *head, const uint8_t incarnation[8],
		  const struct qd_disk_envelope *e, size_t length)
{
	uint32_t v = qd_get_be32(head->crc);

	return qd_ext_header_valid(head, length) && v != 0 &&
	       v == ext_crc(head, incarnation, e, length);
}

void qd_ext_seal(struct qd_disk_ext_head *head, const uint8_t incarnation[8],
		 const struct qd_disk_envelope *e, size_t length)
{
	uint32_t v;

	qd_put_be32(&head->magic, QD_MAGIC_EXTENSION);
	qd_put_be16(&head->version, EXT_VERSION);
	qd_put_be16(&head->length, (uint16_t)length);
	v = ext_crc(head, incarnation, e, length);
	if (v == 0) {
		qd_put_be32(&head->zero, 1);
		v = ext_crc(head, incarnation, e, length);
	}
	qd_put_be32(&head->crc, v);
}
