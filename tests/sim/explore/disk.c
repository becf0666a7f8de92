/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A model of the quorum disk and of the I/O in flight. Slots are stored decoded, but an engine
 * always reads and writes them as bytes, through the production codec.
 */
#include "explore.h"

void xp_disk_init(struct xp_run *r)
{
	struct qd_label label = { .created_s = 1,
				  .sector_size = XP_SECTOR,
				  .has_ext = true,
				  .capacity = QD_NODE_MAX_CMAN };

	memcpy(label.name, "explored", sizeof("explored"));
	memset(r->image, 0, sizeof(r->image));
	qd_label_encode(&label, r->image, XP_SECTOR);
	for (uint32_t i = 0; i < r->setup.nodes; i++) {
		uint8_t *bytes = r->image + (size_t)xp_id(i) * QD_SLOT_BYTES;
		struct qd_block empty = { .node_id = xp_id(i), .writer_id = xp_id(i) };

		qd_block_encode(&empty, bytes, XP_SECTOR);
		if (qd_block_decode(bytes, XP_SECTOR, xp_id(i), &r->w.slot[i].block) !=
		    QD_CORRUPT_NONE)
			xp_fail(r, "encoding-round-trip: an empty block does not decode");
		r->image_slot[i] = r->w.slot[i];
	}
}

/* ---- Reads ---- */

void xp_read_capture(struct xp_run *r, uint32_t i)
{
	struct xp_node *n = &r->w.node[i];

	memcpy(n->captured, r->w.slot, sizeof(n->captured));
	n->read_captured = true;
}

static void slot_encode(const struct xp_slot *slot, uint8_t *bytes)
{
	qd_block_encode(&slot->block, bytes, XP_SECTOR);
	for_each_node (victim, slot->block.ext.notices) {
		const struct xp_notice *notice = &slot->notice[victim - 1];

		(void)qd_notice_encode(
			&(struct qd_eviction_notice){ .victim = victim,
						      .incarnation = notice->incarnation,
						      .fenced = notice->fenced_seq != 0,
						      .fenced_seq = notice->fenced_seq },
			bytes);
	}
}

static void image_make(struct xp_run *r, const struct xp_slot *slot)
{
	for (uint32_t k = 0; k < r->setup.nodes; k++) {
		if (memcmp(&slot[k], &r->image_slot[k], sizeof(slot[k])) == 0)
			continue;
		slot_encode(&slot[k], r->image + (size_t)xp_id(k) * QD_SLOT_BYTES);
		r->image_slot[k] = slot[k];
	}
}

void xp_read_end(struct xp_run *r, uint32_t i, enum qd_io io)
{
	struct xp_node *n = &r->w.node[i];

	image_make(r, n->read_captured ? n->captured : r->w.slot);
	n->read_in_flight = n->read_captured = false;
	memset(n->captured, 0, sizeof(n->captured));
	qd_engine_read_done(&r->engine[i], io, io == QD_IO_OK ? r->image : NULL, 0);
}

/* ---- Writes to the node's own slot ---- */

/* Get the content of the node's write that is in flight. */
static void slot_being_written(const struct xp_run *r, uint32_t i, struct xp_slot *ret)
{
	ret->block = r->engine[i].state.own.block;
	memcpy(ret->notice, r->w.node[i].writing, sizeof(ret->notice));
}

void xp_own_write_land(struct xp_run *r, uint32_t i)
{
	struct xp_node *n = &r->w.node[i];

	if (n->completed)
		return;
	n->completed = true;
	n->completed_start = r->engine[i].write_start_ms;
	slot_being_written(r, i, &r->w.slot[i]);
	xp_check_completed(r, i);
}

void xp_write_end(struct xp_run *r, uint32_t i, enum qd_io io)
{
	struct xp_node *n = &r->w.node[i];

	if (io == QD_IO_OK)
		xp_own_write_land(r, i);
	n->write_in_flight = n->completed = false;
	memset(n->writing, 0, sizeof(n->writing));
	qd_engine_write_done(&r->engine[i], xp_id(i), io, 0);
}

/* ---- Writes left in flight by dead daemons ---- */

void xp_write_drop(struct xp_run *r, uint32_t index)
{
	assert(index < r->w.writes);
	r->w.writes--;
	memmove(&r->w.write[index], &r->w.write[index + 1],
		(r->w.writes - index) * sizeof(r->w.write[0]));
	memset(&r->w.write[r->w.writes], 0, sizeof(r->w.write[0]));
}

void xp_write_land(struct xp_run *r, uint32_t index)
{
	const struct xp_write *write = &r->w.write[index];

	r->w.slot[write->node] = write->slot;
	xp_check_completed(r, (uint32_t)write->node);
}

void xp_orphan(struct xp_run *r, uint32_t i)
{
	struct xp_node *n = &r->w.node[i];

	if (n->write_in_flight && !n->completed) {
		struct xp_write *write = &r->w.write[r->w.writes];

		assert(r->w.writes < XP_WRITES);
		r->w.writes++;
		write->node = i;
		write->until = r->w.now + 2 * XP_INTERVAL;
		slot_being_written(r, i, &write->slot);
	}
	n->read_in_flight = n->read_captured = n->write_in_flight = n->completed = false;
	memset(n->writing, 0, sizeof(n->writing));
	memset(n->captured, 0, sizeof(n->captured));
}
