/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Helpers shared by the encoders and decoders in this directory: conversion of integers, node masks
 * and strings, the envelope that precedes each payload, and the header of the extension record that
 * follows it. This header is private to qdiskd/core/format/.
 */
#ifndef QD_FORMAT_BYTES_H
#define QD_FORMAT_BYTES_H

#include <endian.h>
#include <zlib.h>
#include <string.h>

#include "qd_format.h"

/**
 * Define the accessors for one type of on-disk integer, such as qd_get_be32(v) and
 * qd_put_be32(&p, v). They use memcpy() because the integers may be unaligned. Each compiles to a
 * move and at most one byte swap.
 */
#define QD_NUMBER(order, bits)                                                         \
	static inline uint##bits##_t qd_get_##order##bits(qd_##order##bits v)          \
	{                                                                              \
		uint##bits##_t x;                                                      \
                                                                                       \
		memcpy(&x, v.b, sizeof(x));                                            \
		return order##bits##toh(x);                                            \
	}                                                                              \
	static inline void qd_put_##order##bits(qd_##order##bits *p, uint##bits##_t v) \
	{                                                                              \
		v = hto##order##bits(v);                                               \
		memcpy(p->b, &v, sizeof(v));                                           \
	}
QD_NUMBER(be, 16)
QD_NUMBER(be, 32)
QD_NUMBER(be, 64)
QD_NUMBER(le, 32)
QD_NUMBER(le, 64)
#undef QD_NUMBER

/** Decode a node mask. On the disk, node n is bit (n - 1) % 8 of byte (n - 1) / 8. */
static inline qd_mask qd_get_mask(const uint8_t b[8])
{
	uint64_t x;

	memcpy(&x, b, sizeof(x));
	return le64toh(x);
}

/** Encode a node mask. */
static inline void qd_put_mask(uint8_t (*p)[8], qd_mask v)
{
	v = htole64(v);
	memcpy(p, &v, sizeof(v));
}

/**
 * QD_FIELDS() generates conversions for the fields that have the same name in the on-disk type
 * `disk` and in the decoded type `host`. It defines name_put(), which encodes them, and name_get(),
 * which decodes them. `list` is a macro that applies its argument to each pair (encoding, field).
 */
#define QD_PUT_FIELD(type, field) qd_put_##type(&d->field, x->field);
#define QD_GET_FIELD(type, field) x->field = (typeof(x->field))qd_get_##type(d->field);
#define QD_FIELDS(name, disk, host, list)                     \
	static inline void name##_put(disk *d, const host *x) \
	{                                                     \
		list(QD_PUT_FIELD)                            \
	}                                                     \
	static inline void name##_get(const disk *d, host *x) \
	{                                                     \
		list(QD_GET_FIELD)                            \
	}

/** Return true if there is a NUL within the first `size` bytes. */
static inline bool qd_text_is_terminated(const void *text, size_t size)
{
	return memchr(text, 0, size) != NULL;
}

/**
 * Decode a string field: truncate it to size - 1 bytes and sanitize it with qd_text_clean(). The
 * rest of `ret` is zeroed, because CMAN leaves garbage after the NUL.
 *
 * @param size  size in bytes of both `ret` and `text`
 */
static inline void qd_get_text(char *ret, const uint8_t *text, size_t size)
{
	memset(ret, 0, size);
	memcpy(ret, text, strnlen((const char *)text, size - 1));
	qd_text_clean(ret);
}

/** Encode a string into a field of `size` bytes: truncate it to size - 1, and pad it with zeros. */
static inline void qd_put_text(uint8_t *ret, const char *text, size_t size)
{
	memset(ret, 0, size);
	memcpy(ret, text, strnlen(text, size - 1));
}

/**
 * Compute the CRC-32 that zlib uses.
 *
 * @param start  0, or the CRC of the preceding bytes to continue a computation
 */
static inline uint32_t qd_crc(uint32_t start, const void *bytes, size_t size)
{
	return (uint32_t)crc32_z(start, bytes, size);
}

/**
 * Check an envelope's magic number and payload length, but not its CRCs.
 *
 * @param length  the expected size of the payload in bytes
 * @return QD_CORRUPT_NONE, QD_BAD_ENVELOPE_MAGIC or QD_BAD_LENGTH
 */
enum qd_corrupt qd_envelope_check_header(const struct qd_disk_envelope *e, size_t length);

/**
 * Validate an envelope, including both CRCs. The length stored in the envelope is only compared
 * with `length`, so a corrupt value cannot cause a read beyond the payload.
 *
 * @param payload  the `length` bytes that follow the envelope
 * @return QD_CORRUPT_NONE, or the reason for rejecting the block
 */
enum qd_corrupt qd_envelope_check(const struct qd_disk_envelope *e, const void *payload,
				  size_t length);

/**
 * Fill in the envelope for a complete payload.
 *
 * The format does not allow a CRC of 0, which would occur once in about four billion blocks. In
 * that case the function sets an otherwise unused field to 1, because changing one bit always
 * changes a CRC-32. It uses `zero` for the data CRC, and the envelope's `view` for the header CRC.
 *
 * @param[out] e  the envelope, which must be all zeros on entry
 * @param wall_s  the time stamp, in seconds since 1970
 * @param zero    an unused field within the payload, which must be 0 on entry
 */
void qd_envelope_put(struct qd_disk_envelope *e, const void *payload, size_t length,
		     uint64_t wall_s, qd_be32 *zero);

/** Check an extension record's magic number, version and exact length, but not its CRC. */
bool qd_ext_header_valid(const struct qd_disk_ext_head *head, size_t length);

/**
 * Check that an extension record is intact and belongs to the payload that precedes it.
 *
 * The record's CRC also covers the incarnation and the payload's CRC. A record is therefore
 * rejected if it was left behind when CMAN's qdiskd overwrote the payload.
 *
 * @param head         the beginning of the record
 * @param incarnation  the raw bytes from the payload; eight zeros for the label
 * @param length       the expected size of the whole record in bytes
 */
bool qd_ext_valid(const struct qd_disk_ext_head *head, const uint8_t incarnation[8],
		  const struct qd_disk_envelope *e, size_t length);

/**
 * Fill in the header of an extension record, including its CRC. The rest of the record and the
 * envelope must be complete. If the CRC would be 0, head->zero is set to 1 to change it. The
 * parameters are those of qd_ext_valid().
 */
void qd_ext_seal(struct qd_disk_ext_head *head, const uint8_t incarnation[8],
		 const struct qd_disk_envelope *e, size_t length);

#endif
