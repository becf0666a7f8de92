/* SPDX-License-Identifier: BSD-3-Clause */
/* Fencing operations: their start, their retries, and what a result means. No operation starts without
 * a reason from qdiskd/protocol/fence_decision.c.
 *
 * The daemon runs the fence agents on QD_ACT_FENCE and reports the result. Poison-pill fencing
 * needs no agent. The pill is the eviction notice: a victim that reads it self-fences, and one that
 * cannot read it stops petting its watchdog. The victim confirms nothing, so this file waits until
 * the watchdog must have fired, and then reports success. See qdisk-protocol(7), "Fencing" and, for
 * the poison pill, qdisk-protocol(7), "Poison-pill fencing".
 */
#include "internal.h"

/* ---- Results ---- */

/* Apply the result of a fencing operation on the peer's current incarnation. */
static void fence_result_apply(struct qd_state *s, uint32_t id, enum qd_fence_result result,
			       const struct qd_input *in, struct qd_actions *out)
{
	struct qd_peer *m = peer_mut(s, id);

	s->fenced.victim = id;
	s->fenced.result = result;
	s->fenced.wall_s = in->wall_s;
	s->fenced.ms = in->now_ms;
	fence_op_end(m, result);
	if (result == QD_FENCE_SUCCESS || result == QD_FENCE_FABRIC)
		s->starting.confirmed |= qd_bit(id);
	switch (result) {
	case QD_FENCE_SUCCESS:
		peer_record_off(s, id);
		if (in->first_hand)
			qd_guard_observe_stop(&s->guard, &s->params, id, in->fenced_incarnation);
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

	/* The peer has a new incarnation, to which the result does not apply. Only record it. */
	s->fenced.victim = in->fenced_node;
	s->fenced.result = in->fenced;
	s->fenced.wall_s = in->wall_s;
	s->fenced.ms = in->now_ms;
}

/* ---- Poison-pill fencing ---- */

/* Return true if the peer's watchdog is certain to reset it. */
static bool surely_armed(const struct qd_peer *m)
{
	/* The peer's last heartbeat must record an armed watchdog. */
	if (!m->armed_ms)
		return false;

	/* The peer may have shut down, and disarmed the watchdog, while its slot was unreadable. */
	if (m->may_have_left)
		return false;

	/* The peer may assume a disk outage, during which it keeps petting the watchdog. */
	if (m->outage_heartbeats_left)
		return false;

	/* A peer that has announced outage mode keeps petting the watchdog without the disk. */
	return !(m->block.ext.flags & QD_EXT_OUTAGE_MODE);
}

/* Return how long, by the local clock, the peer can survive its last sign of life.
 *
 * The watchdog's timeout alone is not enough, because the peer keeps petting for a while. may_pet()
 * in qdiskd/protocol/liveness.c stops that at the earlier of two limits:
 *   - one interval before eviction_timeout, counted from the peer's last sign of life, which may be
 *     corosync traffic;
 *   - one interval before heartbeat_timeout, counted from its last heartbeat or liveness ack.
 *
 * The shorter of the two timeouts is therefore added. If the peer's membership excludes this node,
 * its partition may have seen later signs of life, so heartbeat_timeout is always used. The peer's
 * clock may be slower by 1 part in 2 * tko. A survivor lease adds its duration.
 *
 * Example with fast_failover, interval 200 ms, tko 32, eviction_timeout 3000 ms and a watchdog
 * timeout of 4000 ms, in local time since the last sign of life:
 *   - 2844 ms: the last pet, at 3000 - 200 = 2800 ms by the peer's clock;
 *   - 6907 ms: the watchdog fires, 4000 ms later by the peer's clock;
 *   - 7110 ms: this wait ends, (4000 + 3000) * (1 + 1/64). */
static uint64_t poison_pill_wait_ms(const struct qd_state *s, const struct qd_peer *m)
{
	struct peer_timings timings = advertised_timings(m, &s->params);
	uint64_t pets_ms = timings.heartbeat_timeout_ms;

	if (qd_has(m->block.ext.members, s->params.node_id) &&
	    timings.eviction_timeout_ms < timings.heartbeat_timeout_ms)
		pets_ms = timings.eviction_timeout_ms;
	return qd_with_drift_ms(&s->params.timings, m->armed_ms + pets_ms) +
	       survivor_wait_ms(s, &m->block);
}

/* Return the start of that wait: the latest time at which the peer may have had reason to keep
 * petting its watchdog. */
static uint64_t last_pet_counts_from_ms(const struct qd_peer *m)
{
	uint64_t evidence_ms =
		m->last_alive_ms > m->last_traffic_ms ? m->last_alive_ms : m->last_traffic_ms;

	return evidence_ms > m->last_possible_pet_ms ? evidence_ms : m->last_possible_pet_ms;
}

/* Return true if the peer's watchdog must have reset it. `read_ms` is the start of a read that
 * showed no new heartbeat. */
static bool poison_pill_certain(const struct qd_state *s, const struct qd_peer *m, uint64_t read_ms)
{
	/* This node's report of a failed disk may allow the peer to keep petting; see
	 * qdiskd/protocol/liveness.c. */
	if (s->liveness.msg.disk_failed)
		return false;

	/* An unreadable slot may hide heartbeats, after which the peer pets its watchdog. */
	if (!m->readable)
		return false;
	if (!surely_armed(m))
		return false;
	return read_ms >= last_pet_counts_from_ms(m) + poison_pill_wait_ms(s, m);
}

/* Return true if poison-pill fencing cannot succeed, because the peer's watchdog may not reset
 * it. */
static bool poison_pill_hopeless(const struct qd_peer *m)
{
	/* The watchdog is not armed, or the peer may keep petting it because it assumes a disk
	 * outage. */
	if (!m->armed_ms || m->outage_heartbeats_left || (m->block.ext.flags & QD_EXT_OUTAGE_MODE))
		return true;

	/* The peer may have shut down unnoticed. While its slot is unreadable, a block may still
	 * appear that settles this. */
	return m->may_have_left && m->readable;
}

/* Advance poison-pill fencing at a tick. Give up if the watchdog cannot be relied on; that
 * counts as a failure if fence agents can be tried next. */
static void poison_pill_step(struct qd_state *s, uint32_t id, const struct qd_input *in,
			     struct qd_actions *out)
{
	const struct qd_peer *m = peer_of(s, id);

	if (poison_pill_hopeless(m)) {
		logmsg_add(out, QD_LOGMSG_FENCE_UNARMED, id, 0, 0);
		fence_result_apply(
			s, id, fences_by_agents(s) ? QD_FENCE_FAILED : QD_FENCE_UNDEFINED, in, out);
	} else if (poison_pill_certain(s, m, in->cycle_start_ms)) {
		fence_result_apply(s, id, QD_FENCE_SUCCESS, in, out);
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
	fence_op_begin(m,
		       s->params.poison_pill || m->fence_request == QD_FENCE_REQUEST_POISON_PILL);
	logmsg_add(out, QD_LOGMSG_FENCE_START, id, m->fence_attempts, reason);
	if (m->fence_op == QD_FENCE_OP_POISON_PILL)
		return;
	a = action_add(out, QD_ACT_FENCE);
	a->node = id;
	a->incarnation = m->block.incarnation;
}

void fence_peer_step(struct qd_state *s, uint32_t id, const struct qd_input *in,
		     struct qd_actions *out)
{
	struct qd_peer *m = peer_mut(s, id);

	/* Cancel the wait if a reload has switched to another means of fencing. */
	if (m->fence_op == QD_FENCE_OP_POISON_PILL && !s->params.poison_pill &&
	    m->fence_request != QD_FENCE_REQUEST_POISON_PILL)
		fence_op_cancel(m);

	/* Cancel it too if this node is neither master nor bidding. Another node may then be master
	 * and send the victim liveness acks, which allow it to keep petting its watchdog. */
	if (m->fence_op == QD_FENCE_OP_POISON_PILL && s->role != QD_STATE_MASTER &&
	    !s->elect.bidding)
		fence_op_cancel(m);
	fence_if_allowed(s, id, in->now_ms, out);
	if (m->fence_op == QD_FENCE_OP_POISON_PILL)
		poison_pill_step(s, id, in, out);
	if (s->role != QD_STATE_MASTER && !qd_in_outage_mode(s))
		fence_request_drop(m); /* a request lapses with the master role */

	/* A request that has not been started also lapses with the turn. */
	if (s->turn.over && !qd_peer_being_fenced(m))
		fence_request_drop(m);
}

/* ---- Fencing on request ---- */

enum qd_fence_status qd_fence_check(const struct qd_state *s, uint32_t id, bool poison_pill)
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
	if (peer_fabric_fenced(m) && !poison_pill)
		return QD_FENCE_STATUS_FABRIC_FENCED;
	if (!s->params.fencing && !poison_pill)
		return QD_FENCE_STATUS_OFF;
	if (fence_is_requested(m))
		return QD_FENCE_STATUS_IN_PROGRESS;

	/* A running operation covers the request, except that a poison pill may be added to a
	 * running agent. */
	if (m->fence_op == QD_FENCE_OP_POISON_PILL ||
	    (m->fence_op == QD_FENCE_OP_AGENT && !poison_pill))
		return QD_FENCE_STATUS_IN_PROGRESS;

	status = fence_decide(s, id, s->cycle.start_ms).request;
	if (status != QD_FENCE_STATUS_ALLOWED)
		return status;
	if (poison_pill && qd_in_outage_mode(s))
		return QD_FENCE_STATUS_NO_MASTER; /* only a master can write the pill */
	if ((poison_pill || s->params.poison_pill) && !surely_armed(m))
		return QD_FENCE_STATUS_UNARMED;
	if (m->fence_op == QD_FENCE_OP_UNDEFINED && !poison_pill)
		return QD_FENCE_STATUS_UNDEFINED;
	return QD_FENCE_STATUS_ALLOWED;
}

void fence_requested(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	if (qd_fence_check(s, in->fenced_node, in->poison_pill) != QD_FENCE_STATUS_ALLOWED)
		return;
	fence_request_record(peer_mut(s, in->fenced_node), in->poison_pill);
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
