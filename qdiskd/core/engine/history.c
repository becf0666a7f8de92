/* SPDX-License-Identifier: BSD-3-Clause */
/* Record each cycle in this node's cycle history, whose format include/qd_history.h describes. */
#include <string.h>

#include "internal.h"

void engine_history_begin(struct qd_engine *e, uint64_t wall_s)
{
	const struct qd_history_head head = { .node_id = e->state.params.node_id,
					      .incarnation = e->state.self.incarnation,
					      .start_s = wall_s };

	qd_history_begin(e->own_slot_bytes + QD_HISTORY_OFFSET, &head);
}

/* The protocol publishes the notices again in its first block. They are copied here because the
 * final record of a node that self-fences before then must not erase them. */
static void notices_inherit(struct qd_engine *e, const uint8_t *slot)
{
	const struct qd_slot *own = &e->slots[e->state.params.node_id - 1];

	e->own_notices = own->result == QD_SLOT_OK ? own->block.ext.notices : 0;
	for_each_node (victim, e->own_notices) {
		memcpy(e->own_slot_bytes + qd_notice_offset(victim),
		       slot + qd_notice_offset(victim), sizeof(struct qd_disk_notice));
	}
}

void engine_history_inherit(struct qd_engine *e, const uint8_t *slot)
{
	if (e->history_inherited)
		return;
	qd_history_inherit(e->own_slot_bytes + QD_HISTORY_OFFSET, slot + QD_HISTORY_OFFSET);
	notices_inherit(e, slot);
	e->history_inherited = true;
}

static uint8_t flags(const struct qd_engine *e)
{
	const struct qd_state *s = &e->state;

	return (uint8_t)((e->tick ? QD_HISTORY_TICK : 0) |
			 (e->read_io == QD_IO_OK ? QD_HISTORY_READ : 0) |
			 (e->write_io == QD_IO_OK ? QD_HISTORY_WROTE : 0) |
			 (s->cs.connected ? QD_HISTORY_CONNECTED : 0) |
			 (s->cs.syncing ? QD_HISTORY_SYNC : 0) |
			 (s->cs.quorate ? QD_HISTORY_QUORATE : 0) |
			 (qd_guard_voting(&s->guard) ? QD_HISTORY_VOTING : 0) |
			 (s->elect.bidding ? QD_HISTORY_BIDS : 0));
}

void engine_history_record(struct qd_engine *e, uint64_t now_ms, uint64_t wall_s,
			   uint8_t self_fence)
{
	const struct qd_state *s = &e->state;
	uint64_t age_ms = qd_heartbeat_age_ms(s, now_ms);
	bool runs = s->role == QD_STATE_RUN || s->role == QD_STATE_MASTER;

	/* Skip 0 on wraparound, because it marks an unused record, and skip the positions that
	 * eviction notices occupy. Notices can take only half of them. */
	do
		e->history_cycle++;
	while (e->history_cycle == 0 || (qd_history_overlaps(e->history_cycle) & e->own_notices));
	qd_history_put(
		e->own_slot_bytes + QD_HISTORY_OFFSET,
		&(struct qd_history_record){
			.cycle = e->history_cycle,
			.now_ms = now_ms,
			.wall_s = (uint32_t)wall_s,
			.read_us = e->read_us,
			.write_us = e->write_us,
			.heartbeat_age_ms = age_ms < UINT32_MAX ? (uint32_t)age_ms : UINT32_MAX,
			.score = (uint16_t)s->ranking.score,
			.score_max = (uint16_t)s->ranking.score_max,
			.state = (uint8_t)s->role,
			.vote = (uint8_t)s->vote.state,
			.reason = (uint8_t)s->vote.reason,
			.flags = flags(e),
			.master = (uint8_t)s->master,
			.ack_to = (uint8_t)s->elect.ack_to,
			.self_fence = self_fence,
			.ticks_late = (uint8_t)(e->ticks_missed < UINT8_MAX ? e->ticks_missed
									    : UINT8_MAX),
			.up = s->up | (runs ? qd_bit(s->params.node_id) : 0),
			.members = s->cs.members,
			.ring_node = (uint8_t)s->cs.ring.node_id,
			.ring_seq = (uint32_t)s->cs.ring.seq,
		});
	e->ticks_missed = 0;
}

const uint8_t *qd_engine_final_record(struct qd_engine *e, enum qd_self_fence reason,
				      uint32_t *ret_offset, uint32_t *ret_size)
{
	uint64_t now_ms, wall_s;

	e->ops->clock(e->ops->ctx, &now_ms, &wall_s);
	engine_history_record(e, now_ms, wall_s, (uint8_t)(1 + (unsigned)reason));
	*ret_offset = e->sector_size > QD_HISTORY_OFFSET ? 0 : QD_HISTORY_OFFSET;
	*ret_size = QD_SLOT_BYTES - *ret_offset;
	if (*ret_offset == 0 && e->read_bytes)
		memcpy(e->own_slot_bytes,
		       e->read_bytes + (size_t)e->state.params.node_id * e->slot_size,
		       QD_HISTORY_OFFSET);
	return e->own_slot_bytes + *ret_offset;
}
