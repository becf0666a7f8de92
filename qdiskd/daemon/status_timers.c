/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Predict when a timer will have a node fenced, reset or evicted. The predictions follow
 * protocol/failure_detector.c, and serve only the status and the log.
 */
#include "status_timers.h"

#include <sys/param.h>

#include "qd_params.h"
#include "qd_protocol.h"

/* Corosync's traffic counts as flowing for this many intervals after the last evidence of it. */
#define TRAFFIC_INTERVALS 4u

/* Return true if this node's partition would evict a dead peer, and if that would harm the peer. */
static bool evictions_matter(const struct qd_state *s)
{
	if (s->liveness.msg.disk_failed || !s->cs.quorate || s->suspension.active)
		return false;
	return s->params.fencing || s->params.allow_kill || s->params.self_fence_on_timeout;
}

/* Return true if the peer has stopped its heartbeats without a shutdown, and awaits the verdict. */
static bool awaits_verdict(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = &s->peer[id - 1];
	const bool fenced = m->fenced && m->fenced_incarnation == m->block.incarnation;

	if (!m->missed || !m->heartbeat_seen || !m->readable || m->block.state == QD_STATE_NONE)
		return false;
	return !m->left_cleanly && !m->dead && !qd_peer_evicted(m) && !fenced &&
	       !qd_has(s->split_disk_peers, id);
}

/* Return the timer of a member that has reported the loss of the disk. */
static struct status_timer path_timer(const struct qd_state *s, uint32_t id)
{
	if (s->params.path_timeout_ms == UINT64_MAX) /* "never" */
		return (struct status_timer){ .kind = STATUS_TIMER_NONE };
	return (struct status_timer){ STATUS_TIMER_PATH, s->params.node_id,
				      qd_path_timeout_end_ms(s, id) };
}

static struct status_timer peer_timer(const struct qd_state *s, uint32_t id, uint64_t now_ms)
{
	const struct qd_peer *m = &s->peer[id - 1];
	const uint64_t window_end_ms = s->maintenance.until_ms;
	const uint64_t silence_end_ms = m->last_alive_ms + qd_vote_lifetime_ms(&s->params);
	const uint64_t traffic_ms = TRAFFIC_INTERVALS * (uint64_t)s->params.timings.interval_ms;
	const bool corosync_runs =
		qd_has(s->cs.members, id) && now_ms < m->last_traffic_ms + traffic_ms;
	const uint32_t self = s->params.node_id;

	if (!evictions_matter(s) || !awaits_verdict(s, id))
		return (struct status_timer){ .kind = STATUS_TIMER_NONE };
	if (qd_has(s->cs.members & s->cs.disk_failed, id))
		return path_timer(s, id);
	if (m->timed_out && corosync_runs)
		return (struct status_timer){ STATUS_TIMER_DAEMON, self,
					      MAX(silence_end_ms, window_end_ms) };
	if (m->timed_out && window_end_ms > now_ms)
		return (struct status_timer){ STATUS_TIMER_WINDOW, self, window_end_ms };
	return (struct status_timer){ .kind = STATUS_TIMER_NONE };
}

static struct status_timer own_timer(const struct qd_state *s, const struct status_timer *reported,
				     uint64_t now_ms)
{
	const uint64_t reset_ms = qd_self_fence_due_ms(s, now_ms);

	if (!s->liveness.msg.disk_failed)
		return (struct status_timer){ .kind = STATUS_TIMER_NONE };
	if (reported->kind != STATUS_TIMER_NONE && (!reset_ms || reported->due_ms < reset_ms))
		return *reported;
	return (struct status_timer){ .kind = reset_ms ? STATUS_TIMER_SELF_FENCE
						       : STATUS_TIMER_NONE,
				      .due_ms = reset_ms };
}

void timers_fill(struct status_snapshot *s, const struct qd_state *state,
		 const struct status_timer *reported, uint64_t now_ms)
{
	for (uint32_t i = 0; i < s->node_count; i++) {
		struct status_node *row = &s->node[i];

		row->timer = row->id == s->node_id ? own_timer(state, reported, now_ms)
						   : peer_timer(state, row->id, now_ms);
	}
}
