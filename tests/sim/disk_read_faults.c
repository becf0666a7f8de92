/* SPDX-License-Identifier: BSD-3-Clause */
/* Faults that make a read differ from the disk's content: a slot that one path cannot read, a torn
 * read, a path to the wrong disk, or a split array. This file also formats disks, as mkqdisk
 * does. */
#include "sim.h"

#define OFFSET_SPOILT 40u

const char *const sim_disk_labels[] = { "simulated", "next" };

bool sim_disk_read_is_altered(const struct sim_world *w, const struct sim_node *n)
{
	return n->early || n->blind || n->torn_per_mille || n->wrong_disk || w->storage.is_split ||
	       w->setup.defects & (SIM_DEFECT_OWN | SIM_DEFECT_STALE);
}

/* ---- Labels ---- */

/* Disk 1 is the target of migrations. Its label names no cluster, because it is unused. */
static void label_make(const struct sim_world *w, uint32_t disk, uint8_t version, uint8_t *bytes)
{
	struct qd_label label = { .created_s = 1700000000u + version,
				  .has_ext = w->setup.kind != SIM_LEGACY,
				  .capacity = SIM_NODES };

	label.sector_size = w->setup.sector_size ? w->setup.sector_size : SIM_SECTOR;
	memcpy(label.host, "simulated", sizeof("simulated"));
	(void)snprintf(label.name, sizeof(label.name), "%s", sim_disk_labels[disk]);
	if (disk == 0)
		memcpy(label.cluster, "simulated", sizeof("simulated"));
	memset(label.uuid, (int)(0x51 + version + 50 * disk), sizeof(label.uuid));
	qd_label_encode(&label, bytes, SIM_SECTOR);
}

void sim_disk_format(struct sim_world *w, uint32_t disk, uint8_t version, bool wipe)
{
	qd_mask ids = 0;

	label_make(w, disk, version, sim_disk_slot(w, disk, 0));
	for (uint32_t i = 0; i < w->setup.nodes; i++)
		ids |= qd_bit(w->node[i].id);

	/* The daemons read no slot above the highest node ID. */
	for (uint32_t id = 1; id <= qd_highest(ids) && wipe; id++) {
		struct qd_block empty = { .node_id = id, .writer_id = id };

		qd_block_encode(&empty, sim_disk_slot(w, disk, id), SIM_SECTOR);
		sim_cache_flush(w, disk, id);
	}
}

/* ---- Reads ---- */

/* If a write landed during this read, possibly return the start of the new block with the end of
 * the old one. */
static void alter_torn(struct sim_world *w, struct sim_node *n, uint32_t slot)
{
	uint8_t *bytes_read = n->buffer + (size_t)slot * QD_SLOT_BYTES;
	uint64_t cut = 4 * sim_random(w, 1, SIM_SECTOR / 4 - 1);

	if (w->storage.changed[slot] <= n->read_start || w->storage.changed_disk[slot] != n->disk ||
	    !sim_rng_chance(&w->rng, n->torn_per_mille))
		return;
	sim_trace_add(w, n->id, "reads slot %llu torn at byte %llu", slot, cut, 0);
	memcpy(bytes_read + cut, w->storage.previous[slot] + cut, SIM_SECTOR - cut);
}

static void alter_wrong_disk(struct sim_world *w, struct sim_node *n)
{
	memset(n->buffer, 0, (size_t)(n->d.engine.slot_count + 1) * QD_SLOT_BYTES);
	label_make(w, 0, 100, n->buffer);
}

/* Apply SIM_DEFECT_OWN and SIM_DEFECT_STALE. */
static void alter_for_defect(struct sim_world *w, struct sim_node *n)
{
	uint32_t defect_node = w->setup.defect_node;
	uint8_t *bytes_read = n->buffer + (size_t)defect_node * QD_SLOT_BYTES;

	if (w->setup.defects & SIM_DEFECT_OWN && n->id == defect_node) {
		for (uint32_t slot = 1; slot <= n->d.engine.slot_count; slot++)
			memset(n->buffer + (size_t)slot * QD_SLOT_BYTES + SIM_NOTICE_OFFSET, 0,
			       SIM_NOTICE_BYTES);
	}
	if (w->setup.defects & SIM_DEFECT_STALE && n->id != defect_node) {
		if (!w->storage.stale_set)
			memcpy(w->storage.stale_of_defect_node, sim_disk_slot(w, 0, defect_node),
			       SIM_SECTOR);
		w->storage.stale_set = true;
		memcpy(bytes_read, w->storage.stale_of_defect_node, SIM_SECTOR);
	}
}

/* Return true if `n` uses a different half of a split array than the owner of the slot. */
bool sim_disk_on_other_half(const struct sim_world *w, const struct sim_node *n, uint32_t slot)
{
	for (uint32_t i = 0; w->storage.is_split && i < w->setup.nodes; i++) {
		if (w->node[i].id == slot)
			return w->node[i].other_half != n->other_half;
	}
	return false;
}

/* Split the array into two independent copies. The machines in `other` use the second one. */
void sim_disk_split(struct sim_world *w, sim_set other)
{
	sim_trace_add(w, 0, "the array splits, the other half is for %llx", other, 0, 0);
	for (uint32_t slot = 0; slot < SIM_SLOTS; slot++) {
		memcpy(w->storage.other_half[slot], sim_disk_slot(w, 0, slot), SIM_SECTOR);
		memcpy(w->storage.other_half_notices[slot],
		       sim_disk_slot(w, 0, slot) + SIM_NOTICE_OFFSET, SIM_NOTICE_BYTES);
	}
	for (uint32_t i = 0; i < w->setup.nodes; i++)
		w->node[i].other_half = other >> i & 1;
	w->storage.is_split = true;
}

static void alter_other_half(struct sim_world *w, struct sim_node *n, uint32_t slot)
{
	uint8_t *bytes_read = n->buffer + (size_t)slot * QD_SLOT_BYTES;

	memcpy(bytes_read, w->storage.other_half[slot], SIM_SECTOR);
	memcpy(bytes_read + SIM_NOTICE_OFFSET, w->storage.other_half_notices[slot],
	       SIM_NOTICE_BYTES);
}

void sim_disk_alter_read(struct sim_world *w, struct sim_node *n)
{
	if (n->wrong_disk) {
		alter_wrong_disk(w, n);
		return;
	}
	for (uint32_t slot = 1; slot <= n->d.engine.slot_count; slot++) {
		if (sim_disk_on_other_half(w, n, slot))
			alter_other_half(w, n, slot);
		if (n->torn_per_mille)
			alter_torn(w, n, slot);
		if (n->blind >> slot & 1)
			n->buffer[(size_t)slot * QD_SLOT_BYTES + OFFSET_SPOILT] ^= 0x5A;
	}
	if (w->setup.defects & (SIM_DEFECT_OWN | SIM_DEFECT_STALE))
		alter_for_defect(w, n);
}

void sim_disk_heal(struct sim_world *w, struct sim_node *n)
{
	if (n->hang_until == SIM_NEVER)
		sim_power_off(w, n, "is switched off and on: its quorum disk hangs");
	n->hang_until = 0;
	n->slow_per_mille = n->tail_per_mille = n->error_per_mille = 0;
	n->stale_per_mille = n->torn_per_mille = 0;
	n->blind = 0;
	n->wrong_disk = false;
}
