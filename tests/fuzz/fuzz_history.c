/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fuzzes the cycle history in a node's slot, which any machine with access to the quorum disk can
 * overwrite. It must be safe to decode, to inherit, and to display with qdisk-tool.
 */
#include "fuzz.h"

#include <zlib.h>
#include <stdlib.h>
#include <string.h>

#include "tools/incident/history.h"
#include "tools/client/exit_status.h"
#include "qd_history.h"

#define RECORD 64u

/* Correct the CRC of a 64-byte record. Its first 4 bytes are the big-endian CRC of the rest. */
static void seal_part(uint8_t *at)
{
	uint32_t crc = (uint32_t)crc32_z(0, at + 4, RECORD - 4);

	for (unsigned i = 0; i < 4; i++)
		at[i] = (uint8_t)(crc >> (24 - 8 * i));
}

static void seal(uint8_t *history, uint32_t node_id)
{
	static const uint8_t head[] = { 0x51, 0x44, 0x42, 0x42, 0, 1, 0, RECORD, 0, 0, 0 };

	memcpy(history + 4, head, sizeof(head));
	history[4 + sizeof(head)] = (uint8_t)node_id;
	for (unsigned i = 0; i < 1 + QD_HISTORY_RECENT + QD_HISTORY_EARLIER; i++)
		seal_part(history + (size_t)i * RECORD);
}

static void check_order(const struct qd_history_record *list, uint32_t count, uint32_t most)
{
	MUST(count <= most);
	for (uint32_t i = 0; i < count; i++)
		MUST(list[i].cycle != 0);
}

/* A new incarnation inherits its predecessor's newest records. The result must be readable. */
static void check_inherit(const uint8_t *found, uint32_t node_id)
{
	static uint8_t local[QD_HISTORY_BYTES];
	static struct qd_history history;
	struct qd_history_record r = {
		.cycle = 1, .now_ms = 5, .heartbeat_age_ms = UINT32_MAX, .ring_node = 200
	};

	qd_history_begin(local, &(struct qd_history_head){ .node_id = node_id, .incarnation = 9 });
	qd_history_inherit(local, found);
	MUST(qd_history_read(local, node_id, &history));
	MUST(history.recent_count == 0);
	MUST(history.head.incarnation == 9);
	qd_history_put(local, &r);
	MUST(qd_history_read(local, node_id, &history));
	MUST(history.recent_count == 1);
	MUST(history.recent[0].cycle == 1);
	MUST(history.recent[0].ring_node == 200);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct qd_history history;
	struct fuzz f = { data, size };
	unsigned how = fuzz_u8(&f);
	uint32_t node_id = 1 + fuzz_u8(&f) % QD_NODE_MAX;
	uint8_t *slots = calloc(node_id, QD_SLOT_BYTES), *slot;
	struct fuzz_out out;
	int code;

	MUST(slots);
	slot = slots + (size_t)(node_id - 1) * QD_SLOT_BYTES;
	(void)fuzz_bytes(&f, slot + QD_HISTORY_OFFSET, QD_HISTORY_BYTES);
	(void)fuzz_bytes(&f, slot, QD_HISTORY_OFFSET);
	fuzz_seal_status(slot, QD_SLOT_BYTES, how, node_id);
	if (how & 1 << 7)
		seal(slot + QD_HISTORY_OFFSET, node_id);
	if (qd_history_read(slot + QD_HISTORY_OFFSET, node_id, &history)) {
		MUST(history.head.node_id == node_id);
		check_order(history.recent, history.recent_count, QD_HISTORY_RECENT);
		check_order(history.earlier, history.earlier_count, QD_HISTORY_EARLIER);
	}
	check_inherit(slot + QD_HISTORY_OFFSET, node_id);
	fuzz_out_open(&out);
	code = tool_cycles_show(node_id, slots, node_id, out.stream);
	MUST(code == TOOL_OK || code == TOOL_NO);
	fuzz_out_check(&out);
	free(slots);
	return 0;
}
