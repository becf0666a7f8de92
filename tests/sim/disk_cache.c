/* SPDX-License-Identifier: BSD-3-Clause */
/* The volatile write cache of the simulated target. It models the worst case: an ordinary write stays
 * in the cache until a durable write to the same slot replaces it. The cache draws no random
 * numbers, so it does not affect a run in which it is never lost. */
#include "sim.h"

#define OFFSET_SPOILT 40u

/* The image of an unreadable slot has a damaged byte, which is not part of its content. */
static void copy_slot(const struct sim_world *w, uint32_t slot, uint8_t *to, const uint8_t *from)
{
	memcpy(to, from, SIM_SECTOR);
	if (w->storage.unreadable_since[slot])
		to[OFFSET_SPOILT] ^= 0x5A;
}

/* A write that fails, or whose process has ended, may or may not reach the medium. */
static bool reaches_medium(const struct sim_write *write)
{
	if (write->error || write->late)
		return write->start % 2 != 0;
	return write->durable;
}

void sim_cache_flush(struct sim_world *w, uint32_t disk, uint32_t slot)
{
	w->storage.cache[disk][slot].dirty = false;
}

void sim_cache_write(struct sim_world *w, const struct sim_write *write)
{
	struct sim_cached *cached = &w->storage.cache[write->disk][write->slot];

	if (reaches_medium(write)) {
		sim_cache_flush(w, write->disk, write->slot);
	} else if (!cached->dirty) {
		copy_slot(w, write->slot, cached->medium,
			  sim_disk_slot(w, write->disk, write->slot));
		memcpy(cached->medium_notices,
		       sim_disk_slot(w, write->disk, write->slot) + SIM_NOTICE_OFFSET,
		       SIM_NOTICE_BYTES);
		cached->dirty = true;
	}
}

static void slot_revert(struct sim_world *w, uint32_t disk, uint32_t slot)
{
	if (!w->storage.cache[disk][slot].dirty)
		return;
	copy_slot(w, slot, sim_disk_slot(w, disk, slot), w->storage.cache[disk][slot].medium);
	memcpy(sim_disk_slot(w, disk, slot) + SIM_NOTICE_OFFSET,
	       w->storage.cache[disk][slot].medium_notices, SIM_NOTICE_BYTES);
	sim_cache_flush(w, disk, slot);
	/* The peers may not have read the newest heartbeat. */
	w->storage.completed[slot] = w->storage.completed_before[slot];
}

void sim_cache_lose(struct sim_world *w, qd_mask slots)
{
	sim_trace_add(w, 0, "the target loses its write cache for the slots of %llx", slots, 0, 0);
	for_each_node (slot, slots) {
		slot_revert(w, 0, slot);
		slot_revert(w, 1, slot);
	}
}
