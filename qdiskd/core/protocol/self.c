/* SPDX-License-Identifier: BSD-3-Clause */
/* This node's role and heartbeat age, on which most rules depend. */
#include "internal.h"

/* Return true if this node's role may change from `from` to `to`.
 *
 * A normal start goes from INIT through NONE to RUN. A node stays in NONE until the conditions for
 * running hold, such as a usable corosync and a sufficient rank; see start_step(). It returns there
 * if it loses corosync or is outranked, and can then resume without repeating the startup cycles.
 * Every role can go back to INIT, which begins a new incarnation. */
static bool role_may_follow(enum qd_node_state from, enum qd_node_state to)
{
	switch (from) {
	case QD_STATE_INIT:
		return to == QD_STATE_NONE || to == QD_STATE_INIT;
	case QD_STATE_NONE:
		return to == QD_STATE_RUN || to == QD_STATE_INIT;
	case QD_STATE_RUN:
		return to != QD_STATE_EVICTED;
	case QD_STATE_MASTER:
		return to == QD_STATE_RUN || to == QD_STATE_NONE || to == QD_STATE_INIT;
	case QD_STATE_EVICTED:
		return false; /* only a master writes this state, into another node's slot */
	}
	return false;
}

void role_set(struct qd_state *s, enum qd_node_state role)
{
	assert(role_may_follow(s->role, role));
	s->role = role;
	s->role_ticks = 0;
}

uint64_t heartbeat_age_origin_ms(const struct qd_state *s)
{
	return s->self.has_heartbeat ? s->self.completed_start_ms : s->self.start_ms;
}

uint64_t qd_heartbeat_age_ms(const struct qd_state *s, uint64_t now_ms)
{
	return now_ms > heartbeat_age_origin_ms(s) ? now_ms - heartbeat_age_origin_ms(s) : 0;
}

/* A disk that works gives a resumed daemon its next heartbeat within two intervals. */
enum qd_lapse_cause lapse_cause(const struct qd_state *s)
{
	if (s->own.unreadable)
		return QD_LAPSE_UNREADABLE;
	if (s->pause.resumed_ms &&
	    s->pause.step_ms - s->pause.resumed_ms <= 2 * (uint64_t)s->params.timings.interval_ms)
		return QD_LAPSE_PAUSE;
	return QD_LAPSE_DISK;
}

void kill_local_corosync(struct qd_state *s, enum qd_logmsg_id reason, struct qd_actions *out)
{
	if (qd_ring_id_equal(s->vote.killed_ring, s->cs.ring))
		return; /* already requested in this membership */
	s->vote.killed_ring = s->cs.ring;
	logmsg_add(out, reason, s->params.node_id, 0, lapse_cause(s));
	action_add(out, QD_ACT_KILL_LOCAL_COROSYNC);
}
