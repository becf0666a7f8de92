/* SPDX-License-Identifier: BSD-3-Clause */
/* Fencing operations: their start, their retries, and what a result means. No operation starts without
 * a reason from qdiskd/core/protocol/fence_decision.c.
 *
 * The daemon runs the fence agents on QD_ACT_FENCE and reports the result. See qdisk-protocol(7), "Fencing".
 */
#include "internal.h"

/* ---- Results ---- */

/* Draw the conclusions from the end of the peer's current incarnation. */
static void stop_record(struct qd_state *s, uint32_t id, bool first_hand)
{
	peer_record_off(s, id);
	if (first_hand)
		qd_guard_observe_stop(&s->guard, &s->params, id, peer_of(s, id)->block.incarnation);
	s->own.defeated |= s->guard.outage.stopped;
}

/* Apply the result of a fencing operation on the peer's current incarnation. */
static void fence_result_apply(struct qd_state *s, uint32_t id, enum qd_fence_result result,
			       const struct qd_input *in, struct qd_actions *out)
{
	struct qd_peer *m = peer_mut(s, id);

	if (result == QD_FENCE_SUCCESS && !witness_accepts(s, id, in)) {
		fence_op_end(m, QD_FENCE_NONE);
		if (qd_success_is_unproven(s, id))
			logmsg_add(out, QD_LOGMSG_FENCE_UNPROVEN, id, 0, 0);
		return;
	}
	s->fenced.victim = id;
	s->fenced.result = result;
	s->fenced.wall_s = in->wall_s;
	s->fenced.ms = in->now_ms;
	if (result == QD_FENCE_SUCCESS || result == QD_FENCE_FABRIC) {
		s->starting.confirmed |= qd_bit(id);
		s->partition.has_fenced |= qd_peer_being_fenced(m);
	}
	fence_op_end(m, result);
	switch (result) {
	case QD_FENCE_SUCCESS:
		stop_record(s, id, in->first_hand);
		if (qd_needs_first_hand_news(s, id))
			m->fence_next_ms = in->now_ms + fence_pause_ms(m->fence_attempts);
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
		s->turn.failed |= s->partition.separated & qd_bit(id);
		m->fence_next_ms = in->now_ms + fence_pause_ms(m->fence_attempts);
		logmsg_add(out, QD_LOGMSG_FENCE_FAILED, id, fence_pause_ms(m->fence_attempts), 0);
		break;
	}
}

void fence_ended(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	const struct qd_peer *m;

	if (!qd_has(peers(s), in->fenced_node))
		return;
	m = peer_of(s, in->fenced_node);

	/* The peer may be running, so it must be fenced again if that is still needed. */
	if (qd_peer_being_fenced(m) && qd_has(s->outage.rejoined, in->fenced_node) &&
	    in->fenced == QD_FENCE_SUCCESS) {
		fence_op_cancel(peer_mut(s, in->fenced_node));
		logmsg_add(out, QD_LOGMSG_FENCE_DROPPED, in->fenced_node, 0, 0);
		return;
	}

	/* The incarnation is 0 if the slot has never held a valid block, or has not been read. */
	if ((m->slot_read || qd_runs_without_disk(s)) &&
	    m->block.incarnation == in->fenced_incarnation) {
		fence_result_apply(s, in->fenced_node, in->fenced, in, out);
		return;
	}

	/* A reload has ended outage mode since the operation began without the disk. */
	if (!m->slot_read)
		fence_op_cancel(peer_mut(s, in->fenced_node));

	/* The result does not apply to the peer's current incarnation. Only record it. */
	s->fenced.victim = in->fenced_node;
	s->fenced.result = in->fenced;
	s->fenced.wall_s = in->wall_s;
	s->fenced.ms = in->now_ms;
}

void fence_witness_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	for_each_node (id, peers(s)) {
		struct qd_peer *m = peer_mut(s, id);

		if (!witness_update(s, id, in, out))
			continue;
		s->starting.confirmed |= qd_bit(id);
		s->partition.has_fenced |= m->fence_attempts > 0;
		fence_op_end(m, QD_FENCE_SUCCESS);

		/* A machine that is known to have survived may only have lost the disk since. */
		m->survived_fencing = m->witness.reported && !m->witness.has_reset;
		stop_record(s, id, m->witness.first_hand);
		logmsg_add(out, QD_LOGMSG_FENCE_WITNESSED, id, 0, 0);
	}
}

/* ---- Starting and advancing an operation ---- */

void fence_if_allowed(struct qd_state *s, uint32_t id, uint64_t now_ms, struct qd_actions *out)
{
	const enum qd_fence_reason reason = fence_decide(s, id, now_ms).reason;
	struct qd_peer *m = peer_mut(s, id);
	struct qd_action *a;

	if (reason == QD_FENCE_REASON_NONE)
		return;
	s->outage.rejoined &= ~qd_bit(id);
	fence_op_begin(m, reason);
	m->fence_began_ms = now_ms;
	logmsg_add(out, QD_LOGMSG_FENCE_START, id, m->fence_attempts, reason);
	a = action_add(out, QD_ACT_FENCE);
	a->node = id;
	a->incarnation = m->block.incarnation;
}

void fence_peer_step(struct qd_state *s, uint32_t id, const struct qd_input *in,
		     struct qd_actions *out)
{
	struct qd_peer *m = peer_mut(s, id);

	fence_if_allowed(s, id, in->now_ms, out);
	if (s->role != QD_STATE_MASTER && !qd_in_outage_mode(s))
		fence_request_drop(m); /* a request lapses with the master role */

	/* A request that has not been started also lapses with the turn. */
	if (s->turn.over && !qd_peer_being_fenced(m))
		fence_request_drop(m);
}

/* ---- Fencing on request ---- */

enum qd_fence_status qd_fence_check(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m;
	enum qd_fence_status status;

	if (!qd_has(s->params.nodes, id))
		return QD_FENCE_STATUS_NO_SUCH_NODE;
	if (id == s->params.node_id)
		return QD_FENCE_STATUS_SELF;
	m = peer_of(s, id);

	/* After an agent has fenced a running node on request, the result is reported only once the
	 * node has been evicted too, so that it self-fences if the agent's success was false.
	 * Without the disk the eviction cannot be written, and Pacemaker must not wait for it. */
	if (m->evict_next_tick && !s->liveness.msg.disk_failed)
		return QD_FENCE_STATUS_IN_PROGRESS;
	if (peer_fenced(m) && (m->block_valid || qd_runs_without_disk(s)))
		return QD_FENCE_STATUS_DONE;
	if (peer_fabric_fenced(m))
		return QD_FENCE_STATUS_FABRIC_FENCED;
	if (!s->params.fencing)
		return QD_FENCE_STATUS_OFF;
	if (fence_is_requested(m) || qd_peer_being_fenced(m) || m->witness.withheld)
		return QD_FENCE_STATUS_IN_PROGRESS;

	status = fence_decide(s, id, s->cycle.start_ms).request;
	if (status != QD_FENCE_STATUS_ALLOWED)
		return status;
	if (m->fence_op == QD_FENCE_OP_UNDEFINED)
		return QD_FENCE_STATUS_UNDEFINED;
	return QD_FENCE_STATUS_ALLOWED;
}

void fence_requested(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	if (qd_fence_check(s, in->fenced_node) != QD_FENCE_STATUS_ALLOWED)
		return;
	fence_request_record(peer_mut(s, in->fenced_node));
	logmsg_add(out, QD_LOGMSG_FENCE_WANTED, in->fenced_node, 0, 0);
}

bool qd_peer_may_be_running(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);

	if (qd_runs_without_disk(s))
		return qd_has(s->cs.members, id);

	/* No daemon is known to have used the slot. */
	if (!m->block_valid || !m->block.incarnation)
		return false;

	/* This node has not yet begun to count the peer's missed heartbeats. */
	if (!m->tick_known)
		return true;
	return m->missed <= peer_miss_limit(m, &s->params);
}
