/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Encode and decode eviction notices, and match them with the slots of their victims.
 * include/qd_format.h documents the interface, and qdisk-format(5) gives the layout.
 */
#include "bytes.h"

/* The CRC excludes the first four bytes, in which it is stored. */
static uint32_t notice_crc(const struct qd_disk_notice *d)
{
	return qd_crc(0, (const uint8_t *)d + sizeof(d->crc), sizeof(*d) - sizeof(d->crc));
}

bool qd_notice_encode(const struct qd_eviction_notice *notice, void *slot)
{
	struct qd_disk_notice d = { .victim = (uint8_t)notice->victim,
				    .evictor = (uint8_t)notice->evictor,
				    .fenced = notice->fenced,
				    .reported_fenced = notice->reported_fenced };
	uint8_t *at;

	assert(qd_bit(notice->victim) != 0);
	memcpy(d.incarnation, &notice->incarnation, sizeof(d.incarnation));
	qd_put_be64(&d.fenced_seq, notice->fenced ? notice->fenced_seq : notice->cut_off);
	qd_put_be64(&d.wall_s, notice->wall_s);
	qd_put_be32(&d.crc, notice_crc(&d));
	at = (uint8_t *)slot + qd_notice_offset(notice->victim);
	if (memcmp(at, &d, sizeof(d)) == 0)
		return false;
	memcpy(at, &d, sizeof(d));
	return true;
}

struct qd_eviction_notice qd_notice_decode(const void *slot, uint32_t victim)
{
	struct qd_eviction_notice notice = { 0 };
	struct qd_disk_notice d;

	assert(qd_bit(victim) != 0);
	memcpy(&d, (const uint8_t *)slot + qd_notice_offset(victim), sizeof(d));
	if (d.victim != victim || qd_get_be32(d.crc) != notice_crc(&d))
		return notice;
	notice.victim = victim;
	notice.evictor = d.evictor;
	memcpy(&notice.incarnation, d.incarnation, sizeof(d.incarnation));
	notice.wall_s = qd_get_be64(d.wall_s);
	notice.fenced = d.fenced == 1;
	notice.reported_fenced = d.reported_fenced == 1;
	notice.fenced_seq = notice.fenced ? qd_get_be64(d.fenced_seq) : 0;
	notice.cut_off = !notice.fenced && qd_get_be64(d.fenced_seq) == 1;
	return notice;
}

/* Attach a notice to its victim's slot if it applies, and if it adds to what is known. */
static void notice_apply(struct qd_eviction_notice notice, struct qd_slot *slot)
{
	if (!notice.victim || notice.incarnation != slot->block.incarnation)
		return;

	/* The victim has written a heartbeat since it was reported as fenced. */
	if (notice.fenced_seq != qd_block_heartbeat_seq(&slot->block)) {
		notice.fenced = false;
		notice.fenced_seq = 0;
	}
	if (!slot->eviction.victim || notice.fenced)
		slot->eviction = notice;
	slot->eviction.reported_fenced |= notice.reported_fenced;
	slot->eviction.cut_off |= notice.cut_off;
}

/* A corrupt slot shows no incarnation, so attach the most recent notice, whichever it names. */
static void notice_apply_to_corrupt(struct qd_eviction_notice notice, struct qd_slot *slot)
{
	if (!notice.victim || notice.wall_s < slot->eviction.wall_s)
		return;
	if (notice.wall_s > slot->eviction.wall_s || !slot->eviction.fenced)
		slot->eviction = notice;
}

void qd_slots_apply_notices(const void *bytes, qd_mask nodes, struct qd_slot slots[QD_NODE_MAX])
{
	qd_mask valid = 0;

	for_each_node (id, nodes) {
		slots[id - 1].eviction = (struct qd_eviction_notice){ 0 };
		if (slots[id - 1].result == QD_SLOT_OK)
			valid |= qd_bit(id);
	}
	for_each_node (id, valid) {
		const uint8_t *slot = (const uint8_t *)bytes + (size_t)(id - 1) * QD_SLOT_BYTES;

		for_each_node (victim, slots[id - 1].block.ext.notices & valid) {
			/* Every running node repeats the notice, and no copy can add to one
			 * that records the fencing. */
			if (!slots[victim - 1].eviction.fenced)
				notice_apply(qd_notice_decode(slot, victim), &slots[victim - 1]);
		}
		for_each_node (victim, slots[id - 1].block.ext.notices & nodes & ~valid)
			notice_apply_to_corrupt(qd_notice_decode(slot, victim), &slots[victim - 1]);
	}
}

void qd_slots_decode_for_display(const void *bytes, uint32_t count,
				 struct qd_slot ret_slots[QD_NODE_MAX])
{
	qd_mask nodes = 0;

	assert(count <= QD_NODE_MAX);
	memset(ret_slots, 0, QD_NODE_MAX * sizeof(ret_slots[0]));
	for (uint32_t id = 1; id <= count; id++) {
		const uint8_t *at = (const uint8_t *)bytes + (size_t)(id - 1) * QD_SLOT_BYTES;
		struct qd_slot *slot = &ret_slots[id - 1];

		if (qd_block_decode(at, QD_SLOT_BYTES, id, &slot->block) != QD_CORRUPT_NONE)
			slot->result = QD_SLOT_CORRUPT;
		nodes |= qd_bit(id);
	}
	qd_slots_apply_notices(bytes, nodes, ret_slots);
	for_each_node (id, nodes) {
		struct qd_slot *slot = &ret_slots[id - 1];

		if (slot->result != QD_SLOT_OK || !slot->eviction.victim)
			continue;
		slot->block.state = QD_STATE_EVICTED;
		slot->block.writer_id = slot->eviction.evictor;
		slot->block.wall_s = slot->eviction.wall_s;
	}
}
