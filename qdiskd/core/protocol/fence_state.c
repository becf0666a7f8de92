/* SPDX-License-Identifier: BSD-3-Clause */
/* The state of each peer's eviction and fencing. This file makes the transitions that include/qd_state.h
 * and include/qd_fencing.h describe, and records whether the peer counts as fenced. The files above it
 * decide when. */
#include "internal.h"

#define FENCE_PAUSE_MIN_MS 1000u
#define FENCE_PAUSE_MAX_MS 60000u

/* ---- The eviction ---- */

void eviction_record(struct qd_peer *m, uint64_t incarnation, uint32_t evictor, uint64_t wall_s)
{
	/* A notice that has been published for another incarnation does not count for this one. */
	if (m->eviction == QD_EVICTION_NONE || m->evicted_incarnation != incarnation)
		m->eviction = QD_EVICTION_UNPUBLISHED;
	m->evicted_incarnation = incarnation;
	m->evictor = evictor;
	m->evicted_wall_s = wall_s;
	peer_down(m);
}

void eviction_record_notice(struct qd_peer *m, bool fenced)
{
	if (m->eviction == QD_EVICTION_UNPUBLISHED)
		m->eviction = QD_EVICTION_PUBLISHED;
	if (m->eviction == QD_EVICTION_NONE || !fenced)
		return;
	m->eviction = QD_EVICTION_NOTICE_FENCED;
	m->fenced = true;
	m->fenced_incarnation = m->evicted_incarnation;
}

/* ---- The operation ---- */

void fence_op_begin(struct qd_peer *m, enum qd_fence_reason reason, uint64_t now_ms)
{
	assert(m->op.stage == QD_STAGE_IDLE);
	m->op.stage = QD_STAGE_WAITING;
	m->op.attempts++;
	m->op.attempt =
		(struct qd_fence_attempt){ .incarnation = m->block.incarnation,
					   .began_ms = now_ms,
					   .precedes_vote = reason == QD_FENCE_REASON_LOST };

	/* An earlier task may have cut the power before this incarnation started. */
	m->op.task_counts = false;
	m->fenced = false; /* the earlier fencing was not first-hand */
}

void fence_task_begin(struct qd_peer *m, enum qd_fence_task task)
{
	assert(!m->op.task);
	m->op.task = task;
	m->op.task_counts = true;
	m->op.task_stopping = false;
	if (!qd_peer_being_fenced(m))
		return;
	m->op.stage = task == QD_TASK_JUDGE	? QD_STAGE_JUDGING
		      : task == QD_TASK_METHODS ? QD_STAGE_METHODS
						: QD_STAGE_REQUEST;
}

void fence_task_answer(struct qd_peer *m, bool ended)
{
	m->op.task = ended ? QD_TASK_NONE : m->op.task;
	m->op.task_counts = false;
	m->op.task_stopping = true;
	if (qd_peer_being_fenced(m))
		m->op.stage = QD_STAGE_WAITING;
}

void fence_op_cancel(struct qd_peer *m)
{
	m->op.task_counts = false;
	if (qd_peer_being_fenced(m))
		m->op.stage = QD_STAGE_IDLE;
}

void fence_op_allow(struct qd_peer *m)
{
	if (m->op.stage == QD_STAGE_UNDEFINED)
		m->op.stage = QD_STAGE_IDLE;
}

void fence_op_end(struct qd_peer *m, enum qd_fence_result result, bool evicts)
{
	/* The peer may have been running, and then nothing else would get it evicted in time. */
	evicts |= qd_peer_being_fenced(m) && m->op.attempt.precedes_vote;
	m->op.evict_next_tick = evicts && !peer_evicted(m) && is_success(result);
	fence_op_cancel(m);
	switch (result) {
	case QD_FENCE_SUCCESS:
		m->fenced = true;
		m->fenced_incarnation = m->block.incarnation;
		m->survived_fencing = false;
		break;
	case QD_FENCE_FABRIC:
		m->fabric_fenced_incarnation = m->block.incarnation;

		/* That cannot be recorded if no block has been read, and must not be repeated. */
		if (!m->block_valid)
			m->op.stage = QD_STAGE_UNDEFINED;
		break;
	case QD_FENCE_UNDEFINED:
		m->op.stage = QD_STAGE_UNDEFINED;
		break;
	case QD_FENCE_NONE:
	case QD_FENCE_FAILED:
		break;
	}
}

/* A target loses power, and so is no longer separated, before its operation ends. Without Pacemaker,
 * nothing else shows that fence_qdisk is at work. */
bool daemon_is_fencing(const struct qd_state *s)
{
	for_each_node (id, peers(s)) {
		const struct qd_peer *m = peer_of(s, id);

		if (qd_peer_being_fenced(m) || (m->op.caller_ms && !s->means.has_cib))
			return true;
	}
	return false;
}

uint64_t fence_pause_ms(uint32_t attempts)
{
	uint32_t doublings = 0;
	uint64_t pause;

	/* The count is 0 if it was reset while the attempt was in progress. */
	if (attempts > 0)
		doublings = attempts < 10 ? attempts - 1 : 9;
	pause = (uint64_t)FENCE_PAUSE_MIN_MS << doublings;
	return pause < FENCE_PAUSE_MAX_MS ? pause : FENCE_PAUSE_MAX_MS;
}

/* ---- The peer returns ---- */

void fence_state_restart(struct qd_peer *m, const struct qd_block *b, bool same_boot)
{
	/* Methods that have not cut the power yet will stop the new incarnation too. */
	if (same_boot && m->op.stage == QD_STAGE_METHODS) {
		m->op.attempt.incarnation = b->incarnation;
		m->op.attempt.inherited = true;
	} else {
		m->op.stage = QD_STAGE_IDLE;
		m->op.task_counts = false;
	}
	m->op.attempts = 0;
	m->op.next_ms = 0;
	m->op.evict_next_tick = false;
	m->notice_reports_fencing = m->notice_reports_cut_off = false;
	witness_forget(m);
	m->survived_fencing &= !(b->ext.flags & QD_EXT_BOOTED);

	/* If the peer survived fencing and has not booted since, its services may now run twice, so
	 * the eviction carries over to the new incarnation. Otherwise forget the eviction, so that a
	 * delayed write of the old incarnation cannot get the new one fenced. */
	if (m->survived_fencing && m->eviction != QD_EVICTION_NONE) {
		m->eviction = QD_EVICTION_UNPUBLISHED;
		m->evicted_incarnation = b->incarnation;
	} else {
		m->eviction = QD_EVICTION_NONE;
	}
}

void fence_success_forget(struct qd_peer *m)
{
	m->fenced = false;
	m->fabric_fenced_incarnation = 0;
}

/* ---- A success in doubt ---- */

void witness_forget(struct qd_peer *m)
{
	m->witness = (struct qd_witness){ 0 };
}

void witness_withhold(struct qd_peer *m, uint64_t now_ms)
{
	struct qd_witness *w = &m->witness;

	/* A success that this node knows only from a notice or an administrator has not been watched. */
	if (!w->ended_ms)
		w->ended_ms = now_ms;
	if (!w->withheld)
		w->withheld_ms = now_ms;
	w->withheld = true;
	w->settled = false;
}

void fence_disproved(struct qd_state *s, uint32_t id, uint64_t now_ms)
{
	struct qd_peer *m = peer_mut(s, id);

	if (m->eviction == QD_EVICTION_NOTICE_FENCED)
		m->eviction = QD_EVICTION_PUBLISHED;
	m->fenced = false;
	m->survived_fencing = true;
	qd_guard_forget_stop(&s->guard, id);
	witness_withhold(m, now_ms);
}

/* ---- The guard ---- */

void guard_report_fencing(struct qd_state *s)
{
	for_each_node (id, peers(s)) {
		const struct qd_peer *m = peer_of(s, id);

		qd_guard_observe_fencing(&s->guard, &s->params, id, peer_fenced(m),
					 m->block.incarnation);
	}
}
