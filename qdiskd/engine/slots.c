/* Decode the label and slots that a cycle reads, and encode the blocks that it writes. */
#include <string.h>

#include "internal.h"

/* ---- Decoding ---- */

static bool label_same(const struct qd_label *a, const struct qd_label *b)
{
	return a->created_s == b->created_s && strcmp(a->name, b->name) == 0 &&
	       a->has_ext == b->has_ext && memcmp(a->uuid, b->uuid, QD_UUID_LEN) == 0;
}

/* Check that the disk still has the label with which the daemon started. A label that matched last
 * time is decoded again only if its bytes have changed. */
static enum qd_io engine_label(struct qd_engine *e, const uint8_t *bytes)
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

enum qd_io engine_decode(struct qd_engine *e, const uint8_t *bytes)
{
	enum qd_io io = engine_label(e, bytes);

	if (io == QD_IO_OK)
		engine_history_inherit(e, bytes + (size_t)e->state.params.node_id * e->slot_size);
	for (uint32_t id = 1; io == QD_IO_OK && id <= e->slot_count; id++) {
		const uint8_t *at = bytes + (size_t)id * e->slot_size;
		struct qd_slot *slot = &e->slots[id - 1];

		if (!qd_has(e->state.params.nodes, id))
			continue;
		slot->result = slot_decode(e, id, at, &slot->block) == QD_CORRUPT_NONE
				       ? QD_SLOT_OK
				       : QD_SLOT_CORRUPT;
		e->restart_digests[id - 1] = slot->result == QD_SLOT_OK && slot->block.has_ext
						     ? qd_block_restart_digest(at)
						     : 0;
	}
	return io;
}

/* ---- Encoding ---- */

/* An eviction notice is written as one sector, and must not change the victim's cycle history. If
 * that sector overlaps the history, copy the history into the buffer as it was just read. */
static void eviction_keep_history(struct qd_engine *e, uint32_t slot)
{
	if (e->sector_size <= QD_HISTORY_OFFSET)
		return;
	assert(e->read_bytes); /* a node is evicted only after a read has succeeded */
	memcpy(e->eviction_bytes + QD_HISTORY_OFFSET,
	       e->read_bytes + (size_t)slot * e->slot_size + QD_HISTORY_OFFSET, QD_HISTORY_BYTES);
}

/* Return the latencies in the victim's slot, so that the eviction notice preserves them. */
static struct qd_latencies eviction_latencies(const struct qd_engine *e, uint32_t slot)
{
	if (!e->read_bytes || e->slots[slot - 1].result != QD_SLOT_OK)
		return (struct qd_latencies){ 0 };
	return qd_block_latencies(e->read_bytes + (size_t)slot * e->slot_size);
}

const uint8_t *engine_encode(struct qd_engine *e, uint32_t slot, const struct qd_block *block)
{
	bool own_slot = slot == e->state.params.node_id;
	const struct qd_latencies measured =
		own_slot ? qd_engine_latencies(e) : eviction_latencies(e, slot);
	uint8_t *bytes = own_slot ? e->own_slot_bytes : e->eviction_bytes;

	qd_block_encode_with(block, &measured, own_slot ? &e->restart_request : NULL, bytes,
			     QD_HISTORY_OFFSET);
	if (!own_slot)
		eviction_keep_history(e, slot);
	return bytes;
}
