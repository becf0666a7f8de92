/* SPDX-License-Identifier: BSD-3-Clause */
/* Snapshots of all node slots; see node_slots.h. */
#include "node_slots.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "discover.h"
#include "qd_params.h"

int node_slots_read(const char *path, uint32_t capacity, struct node_slots *ret)
{
	const size_t size = (size_t)capacity * QD_SLOT_BYTES;
	uint8_t (*bytes)[QD_SLOT_BYTES] = malloc(size);
	int error = bytes ? discover_read(path, QD_SLOT_BYTES, bytes, size) : -ENOMEM;

	memset(ret, 0, sizeof(*ret));
	if (error == 0)
		qd_slots_decode_for_display(bytes, capacity, ret->slot);
	for (uint32_t i = 0; error == 0 && i < capacity; i++) {
		if (ret->slot[i].block.ext.flags & QD_EXT_LEAVING)
			ret->restart_request[i] = qd_block_restart_request(bytes[i]);
	}
	free(bytes);
	return error;
}

uint32_t node_slots_watch_ms(const struct node_slots *slots, qd_mask nodes)
{
	uint32_t longest_ms = 0;

	for_each_node (id, nodes) {
		const struct qd_block *block = &slots->slot[id - 1].block;
		uint32_t ms = qd_activity_watch_ms(block->ext.interval_ms);

		if (block->writer_id != 0 && ms > longest_ms) /* 0: initialized by mkqdisk */
			longest_ms = ms;
	}
	return longest_ms;
}
