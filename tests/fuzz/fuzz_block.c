/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fuzzes the decoder for status blocks. A block that is accepted must belong to the slot's node,
 * must have all fields in range, and must encode to the same bytes again.
 */
#include "fuzz.h"

#include <stdlib.h>
#include <string.h>

#include "core/format/bytes.h"

#define US_MAX 1000000u

/*
 * Clear what the decoder discards on purpose: unused fields, the invalid message of a block that
 * CMAN has just initialized, and times whose microseconds are out of range.
 */
static void payload_normalize(struct qd_disk_status *d, const struct qd_disk_status *written)
{
	memset(&d->zero0, 0, sizeof(d->zero0));
	d->zero1 = 0;
	if (d->state == QD_STATE_NONE && qd_get_be16(d->message) > QD_MSG_NACK)
		qd_put_be16(&d->message, QD_MSG_NONE);
	if (qd_get_be32(d->average_us) >= US_MAX)
		d->average_s = written->average_s, d->average_us = written->average_us;
	if (qd_get_be32(d->last_us) >= US_MAX)
		d->last_s = written->last_s, d->last_us = written->last_us;
}

static void ext_normalize(struct qd_disk_status_ext *x)
{
	memset(&x->head, 0, sizeof(x->head));
	qd_put_be32(&x->flags, qd_get_be32(x->flags) & QD_EXT_FLAGS_KNOWN);
	fuzz_text_tail(x->node_name, sizeof(x->node_name));
	x->restart_label[sizeof(x->restart_label) - 1] = 0;
	fuzz_text_tail(x->restart_label, sizeof(x->restart_label));
	x->version[sizeof(x->version) - 1] = 0;
	fuzz_text_tail(x->version, sizeof(x->version));
	if (qd_get_be32(x->maintenance_s) > QD_MAINTENANCE_MAX_S)
		qd_put_be32(&x->maintenance_s, 0);
}

static void check_same_bytes(const uint8_t *found, const uint8_t *written, bool ext)
{
	struct qd_disk_status a, b;
	struct qd_disk_status_ext x, y;

	memcpy(&a, found + sizeof(struct qd_disk_envelope), sizeof(a));
	memcpy(&b, written + sizeof(struct qd_disk_envelope), sizeof(b));
	payload_normalize(&a, &b);
	payload_normalize(&b, &b);
	MUST(memcmp(&a, &b, sizeof(a)) == 0);
	if (!ext)
		return;
	memcpy(&x, found + QD_STATUS_EXT_OFFSET, sizeof(x));
	memcpy(&y, written + QD_STATUS_EXT_OFFSET, sizeof(y));
	ext_normalize(&x);
	ext_normalize(&y);
	MUST(memcmp(&x, &y, sizeof(x)) == 0);
}

static void check_accepted(const uint8_t *bytes, size_t size, uint32_t node_id,
			   const struct qd_block *block)
{
	const struct qd_disk_envelope *e = (const void *)bytes;
	static uint8_t written[QD_STATUS_BYTES], again[QD_STATUS_BYTES];
	uint8_t whole[512] = { 0 };
	struct qd_latencies latencies;
	struct qd_restart_request request;
	struct qd_block back;

	memcpy(whole, bytes, size < sizeof(whole) ? size : sizeof(whole));
	latencies = qd_block_latencies(whole);
	request = qd_block_restart_request(whole);
	MUST(block->node_id == node_id);
	MUST(qd_bit(node_id) != 0);
	MUST(qd_get_le32(e->length) == sizeof(struct qd_disk_status));
	MUST(qd_block_valid(block));
	MUST(!block->has_ext || size >= 512);
	/* Start with different contents, to prove that the encoder writes every byte. */
	memset(written, 0xa5, sizeof(written));
	memset(again, 0x5a, sizeof(again));
	qd_block_encode_with(block, &latencies, &request, written, sizeof(written));
	MUST(qd_block_decode(written, sizeof(written), node_id, &back) == QD_CORRUPT_NONE);
	MUST(back.has_ext == block->has_ext);
	qd_block_encode_with(&back, &latencies, &request, again, sizeof(again));
	MUST_BE_DEFINED(written, sizeof(written));
	MUST(memcmp(written, again, sizeof(written)) == 0);
	check_same_bytes(bytes, written, block->has_ext);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct fuzz f = { data, size };
	unsigned how = fuzz_u8(&f);
	uint32_t node_id = fuzz_u8(&f) % (QD_NODE_MAX + 2);
	uint8_t *bytes = fuzz_rest(&f, &size);
	uint8_t untouched[sizeof(struct qd_block)];
	struct qd_block block;
	enum qd_corrupt corruption;

	fuzz_seal_status(bytes, size, how, node_id);
	memset(untouched, 0x77, sizeof(untouched));
	memcpy(&block, untouched, sizeof(block));
	corruption = qd_block_decode(bytes, size, node_id, &block);
	MUST(qd_corrupt_text(corruption)[0]);
	if (corruption == QD_CORRUPT_NONE)
		check_accepted(bytes, size, node_id, &block);
	else
		MUST(memcmp((const uint8_t *)&block, untouched, sizeof(block)) == 0);
	free(bytes);
	return 0;
}
