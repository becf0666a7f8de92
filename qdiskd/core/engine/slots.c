/* SPDX-License-Identifier: BSD-3-Clause */
/* Decode the label and slots that a cycle reads, and encode the blocks that it writes. */
#include <string.h>

#include "internal.h"

/* ---- Decoding ---- */

static bool label_same(const struct qd_label *a, const struct qd_label *b)
{
	return a->created_s == b->created_s && strcmp(a->name, b->name) == 0 &&
	       a->has_ext == b->has_ext && memcmp(a->uuid, b->uuid, QD_UUID_LEN) == 0;
}

/* A label that matched last time is decoded again only if its bytes have changed. */
enum qd_io qd_engine_check_label(struct qd_engine *e, const uint8_t *bytes)
{
	struct qd_label now;

	if (e->label_io == QD_IO_OK && memcmp(bytes, e->label_bytes, sizeof(e->label_bytes)) == 0)
		return QD_IO_OK;
	memcpy(e->label_bytes, bytes, sizeof(e->label_bytes));
	e->label_io = qd_label_decode(bytes, e->slot_size, &now) == QD_CORRUPT_NONE &&
				      label_same(&now, &e->label)
			      ? QD_IO_OK
			      : QD_IO_LABEL_MISMATCH;
	return e->label_io;
}

/* Decode one slot. This node's own slot usually holds exactly the bytes that the engine wrote last,
 * and the CRC checks can then be skipped. */
static enum qd_corrupt slot_decode(const struct qd_engine *e, uint32_t id, const uint8_t *bytes,
				   struct qd_block *ret_block)
{
	if (id == e->state.params.node_id &&
	    memcmp(bytes, e->own_slot_bytes, QD_HISTORY_OFFSET) == 0)
		return qd_block_decode_trusted(bytes, e->sector_size, id, ret_block);
	return qd_block_decode(bytes, e->sector_size, id, ret_block);
}

/* Return the digest of the restart request in a slot, or 0. A request ends with an eviction. */
static uint32_t restart_digest(const struct qd_slot *slot, const uint8_t *bytes)
{
	if (slot->result != QD_SLOT_OK || !slot->block.has_ext || slot->eviction.victim)
		return 0;
	return qd_block_restart_digest(bytes);
}

enum qd_io engine_decode(struct qd_engine *e, const uint8_t *bytes)
{
	const qd_mask configured = e->state.params.nodes;
	enum qd_io io = qd_engine_check_label(e, bytes);

	if (io != QD_IO_OK)
		return io;
	for_each_node (id, e->extent.complete ? qd_nodes_up_to(e->extent.slot_count) : configured) {
		const uint8_t *at = bytes + (size_t)id * e->slot_size;
		struct qd_slot *slot = &e->slots[id - 1];

		slot->result = slot_decode(e, id, at, &slot->block) == QD_CORRUPT_NONE
				       ? QD_SLOT_OK
				       : QD_SLOT_CORRUPT;
		if (slot->result != QD_SLOT_OK || !slot->block.has_ext)
			slot->digest = qd_slot_digest(at);
	}
	qd_slots_apply_notices(bytes + e->slot_size, configured, e->slots);
	for_each_node (id, configured) {
		const uint8_t *at = bytes + (size_t)id * e->slot_size;
		struct qd_slot *slot = &e->slots[id - 1];

		e->restart_digests[id - 1] = restart_digest(slot, at);
		slot->self_fenced = slot->result == QD_SLOT_OK && slot->block.has_ext &&
				    qd_history_has_self_fence(at + QD_HISTORY_OFFSET);
	}
	engine_history_inherit(e, bytes + (size_t)e->state.params.node_id * e->slot_size);
	return QD_IO_OK;
}

/* ---- Encoding ---- */

static const uint8_t *own_slot_encode(struct qd_engine *e, const struct qd_block *block)
{
	const struct qd_latencies measured = qd_engine_latencies(e);

	qd_block_encode_with(block, &measured, &e->restart_request, e->own_slot_bytes,
			     QD_HISTORY_OFFSET);
	e->own_notices = block->ext.notices;
	e->notices_changed = false;
	for_each_node (victim, e->own_notices) {
		const struct qd_eviction_notice notice = qd_peer_notice(&e->state, victim);

		if (qd_notice_encode(&notice, e->own_slot_bytes))
			e->notices_changed = true;
	}
	return e->own_slot_bytes;
}

/* The block keeps the victim's latencies, which mkqdisk displays. */
static const uint8_t *cman_eviction_encode(struct qd_engine *e, const struct qd_block *block)
{
	struct qd_latencies latencies = { 0 };

	assert(e->read_bytes); /* a node is evicted only after a read has succeeded */
	if (e->slots[block->node_id - 1].result == QD_SLOT_OK)
		latencies =
			qd_block_latencies(e->read_bytes + (size_t)block->node_id * e->slot_size);
	qd_block_encode_with(block, &latencies, NULL, e->eviction_bytes, QD_HISTORY_OFFSET);
	return e->eviction_bytes;
}

const uint8_t *engine_encode(struct qd_engine *e, uint32_t slot, const struct qd_block *block)
{
	return slot == e->state.params.node_id ? own_slot_encode(e, block)
					       : cman_eviction_encode(e, block);
}
