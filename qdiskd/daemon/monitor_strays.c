/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Find nodes that write heartbeats to the quorum disk, although they are not configured here. Such a
 * node was typically removed while it was off, and has booted with its old configuration.
 *
 * This needs no I/O of its own, because the engine reads all slots once in QD_CYCLES_PER_LONG_READ
 * cycles. A node is reported only after it has written for at least half of that time, so that the
 * orderly addition or removal of a node causes no warning.
 */
#include "monitor_strays.h"

#include <stdio.h>

/* Return a number that changes with each heartbeat, or 0 if no daemon is using the slot. */
static uint64_t heartbeat_of(const struct qd_slot *slot)
{
	const struct qd_block *b = &slot->block;

	if (slot->result != QD_SLOT_OK || !b->incarnation || (b->ext.flags & QD_EXT_LEAVING))
		return 0;
	return b->incarnation + qd_block_heartbeat_seq(b);
}

/* Record the slot's current heartbeat, and return true if the node is to be reported. */
static bool slot_update(struct stray_slot *seen, uint64_t heartbeat, uint64_t cycle)
{
	if (!heartbeat || cycle - seen->last_cycle > QD_CYCLES_PER_LONG_READ * 9 / 8)
		seen->first_cycle = seen->last_cycle = 0;
	if (heartbeat && seen->heartbeat && heartbeat != seen->heartbeat) {
		seen->first_cycle = seen->first_cycle ? seen->first_cycle : cycle;
		seen->last_cycle = cycle;
	}
	seen->heartbeat = heartbeat;
	return seen->last_cycle - seen->first_cycle >= QD_CYCLES_PER_LONG_READ / 2;
}

void strays_update(struct stray_monitor *m, const struct qd_engine *e, struct status_snapshot *s)
{
	s->strays = 0;
	for_each_node (id, qd_nodes_up_to(e->slot_count)) {
		const bool configured = qd_has(e->state.params.nodes, id);

		if (slot_update(&m->slot[id - 1], configured ? 0 : heartbeat_of(&e->slots[id - 1]),
				e->cycles))
			s->strays |= qd_bit(id);
	}
	if (s->strays)
		(void)snprintf(s->stray_name, sizeof(s->stray_name), "%s",
			       e->slots[qd_lowest(s->strays) - 1].block.ext.node_name);
}
