/* SPDX-License-Identifier: BSD-3-Clause */
/* Apply the result of a fencing by qdiskd, Pacemaker or fence_qdisk, and schedule the retry after a
 * failure. See include/qd_fencing.h. */
#include "internal.h"

/* Draw the conclusions from the end of the peer's current incarnation. */
static void stop_record(struct qd_state *s, uint32_t id, bool first_hand)
{
	peer_record_off(s, id);
	if (first_hand)
		qd_guard_observe_stop(&s->guard, &s->params, id, peer_of(s, id)->block.incarnation);
	s->own.defeated |= s->guard.outage.stopped;
}

void fence_result_note(struct qd_state *s, uint32_t id, enum qd_fence_result result,
		       const struct qd_input *in)
{
	s->fenced.victim = id;
	s->fenced.result = result;
	s->fenced.wall_s = in->wall_s;
	s->fenced.ms = in->now_ms;
}

static void failure_record(struct qd_state *s, uint32_t id, uint64_t now_ms, struct qd_actions *out)
{
	struct qd_peer *m = peer_mut(s, id);

	s->turn.failed |= s->partition.separated & qd_bit(id);
	m->op.next_ms = now_ms + fence_pause_ms(m->op.attempts);
	logmsg_add(out, QD_LOGMSG_FENCE_FAILED, id, fence_pause_ms(m->op.attempts), 0);
}

void fence_result_apply(struct qd_state *s, uint32_t id, const struct fence_result *r,
			const struct qd_input *in, struct qd_actions *out)
{
	struct qd_peer *m = peer_mut(s, id);

	/* A fence device acts on the machine, whether or not qdiskd runs there. */
	if (is_success(r->result) && r->covers)
		life_record_fencing(m, r->returned_ms);
	if (r->result == QD_FENCE_SUCCESS && !witness_accepts(s, id, r, in->now_ms)) {
		fence_op_end(m, QD_FENCE_NONE, /* evicts */ false);
		if (qd_success_is_unproven(s, id))
			logmsg_add(out, QD_LOGMSG_FENCE_UNPROVEN, id, 0, 0);
		return;
	}
	fence_result_note(s, id, r->result, in);
	if (is_success(r->result)) {
		s->starting.confirmed |= qd_bit(id);
		s->partition.has_fenced |= qd_peer_being_fenced(m) || r->requested;
	}
	fence_op_end(m, r->result, r->requested);
	switch (r->result) {
	case QD_FENCE_SUCCESS:
		/* A peer that has been back since may run a daemon that this node has not read. */
		stop_record(s, id, r->first_hand && !r->returned_ms);
		if (qd_needs_first_hand_news(s, id))
			m->op.next_ms = in->now_ms + fence_pause_ms(m->op.attempts);
		logmsg_add(out, QD_LOGMSG_FENCE_OK, id, 0, 0);
		break;
	case QD_FENCE_FABRIC:
		logmsg_add(out, QD_LOGMSG_FENCE_FABRIC, id, 0, 0);
		break;
	case QD_FENCE_UNDEFINED:
		logmsg_add(out, QD_LOGMSG_FENCE_UNDEFINED, id, 0, 0);
		break;
	case QD_FENCE_NONE:
	case QD_FENCE_FAILED:
		failure_record(s, id, in->now_ms, out);
		break;
	}
}

void fence_witness_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	for_each_node (id, peers(s)) {
		struct qd_peer *m = peer_mut(s, id);

		if (!witness_update(s, id, in, out))
			continue;
		s->starting.confirmed |= qd_bit(id);
		s->partition.has_fenced |= m->op.attempts > 0;
		fence_op_end(m, QD_FENCE_SUCCESS, /* evicts */ false);

		/* A machine that is known to have survived may only have lost the disk since. */
		m->survived_fencing = m->witness.reported && !m->witness.has_reset;
		stop_record(s, id, m->witness.first_hand);
		logmsg_add(out, QD_LOGMSG_FENCE_WITNESSED, id, 0, 0);
	}
}
