/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Connect the engine to the code that runs fence agents. This file tracks which incarnation each
 * operation is about, and notices fenced nodes that come back.
 */
#include "fencing.h"

#include <assert.h>
#include <stdlib.h>
#include <sys/param.h>
#include <syslog.h>

#include "clock.h"
#include "context.h"
#include "daemon.h"
#include "log_backoff.h"
#include "monitor_fence.h"
#include "status_snapshot.h"
#include "system/log.h"

/* ---- Fenced nodes that may have returned ---- */

/* Return the nodes that may have been part of the cluster since the previous membership. */
static qd_mask possibly_present(const struct node_returns *r, const struct qd_state *s)
{
	/* Any node may have been in a membership that this daemon has missed. */
	if (s->cs.membership_count != r->latest + 1)
		return s->params.nodes;

	/* A node that joins may have formed a partition with any other node in the meantime. */
	if (s->cs.members & ~r->members)
		return s->params.nodes;
	return s->cs.members;
}

static void returns_update(struct node_returns *r, const struct qd_state *s)
{
	if (s->cs.membership_count != r->latest) {
		for_each_node (id, possibly_present(r, s)) {
			r->present_in[id - 1] = s->cs.membership_count;
			r->present_ms[id - 1] = daemon_now_ms();
		}
		r->latest = s->cs.membership_count;
		r->members = s->cs.members;
	}

	/* A boot always causes a new membership. If the incarnation in a slot has written the ID of
	 * this one, the node has not booted since, and a fencing of that incarnation is newer. */
	for_each_node (id, s->cs.members & s->params.nodes) {
		if (qd_ring_id_equal(s->peer[id - 1].block.ext.ring, s->cs.ring))
			r->covered[id - 1] = r->latest;
	}
}

static void returns_cover(struct node_returns *r, uint32_t node_id, uint32_t membership)
{
	r->covered[node_id - 1] = MAX(r->covered[node_id - 1], membership);
}

bool fencing_may_be_outdated(struct daemon *d, uint32_t node_id)
{
	struct node_returns *r = &d->fencing.returns;

	/* No cycle may have ended since the last change of the membership. */
	returns_update(r, &d->engine.state);
	if (!d->engine.state.cs.connected || !r->covered[node_id - 1])
		return true;
	return r->present_in[node_id - 1] > r->covered[node_id - 1];
}

void fencing_confirmed(struct daemon *d, uint32_t node_id)
{
	returns_cover(&d->fencing.returns, node_id, d->engine.state.cs.membership_count);
}

/* ---- First-hand results ---- */

/* The pause between two reads of the history, until one has shown no pending operation. */
#define HISTORY_PERIOD_MS 2000u

static bool history_is_first_hand(const struct history_watch *w)
{
	return w->idle_ms > w->returned_ms && w->idle_s;
}

static void history_was_idle(struct history_watch *w, uint64_t idle_ms)
{
	w->idle_ms = idle_ms;
	w->idle_s = 0;
}

static void on_history_message(void *arg, enum fence_msg kind, const char *text)
{
	struct history_watch *w = arg;

	if (kind == FENCE_MSG_RESULT && (strtoul(text, NULL, 10) & FENCE_HISTORY_IDLE))
		history_was_idle(w, w->read_ms);
}

static void on_history_done(void *arg, enum fence_outcome outcome, uint64_t now_ms)
{
	(void)arg, (void)outcome, (void)now_ms; /* the result has arrived as a message */
}

static void history_read_start(struct daemon *d, uint32_t id, uint64_t now_ms)
{
	struct history_watch *w = &d->fencing.history;
	const struct fence_task task =
		fence_task_of(&d->config, id, d->params.node_id, daemon_node_name(d, id));

	w->read_ms = now_ms;
	w->helper = (struct fence_helper){ .on_message = on_history_message,
					   .done = on_history_done,
					   .arg = w };

	/* After a failure, the read is simply repeated. */
	(void)fence_helper_start(&w->helper, &d->runner, FENCE_TASK_PROBE_HISTORY, &task, now_ms);
}

/* Notice each return of the peer of a pair, and then read the history until no operation is pending. */
static void history_watch(struct daemon *d, const struct qd_state *s, uint32_t id, uint64_t wall_s)
{
	struct history_watch *w = &d->fencing.history;
	const enum survey_state pacemaker = d->pacemaker.survey.state;
	const uint64_t now_ms = daemon_now_ms();

	if (w->incarnation != s->peer[id - 1].block.incarnation)
		w->returned_ms = now_ms;
	w->incarnation = s->peer[id - 1].block.incarnation;
	w->returned_ms = MAX(w->returned_ms, d->fencing.returns.present_ms[id - 1]);
	if (w->idle_ms && !w->idle_s)
		w->idle_s = MAX(wall_s, d->fencing.heartbeats.latest_s) + 1;
	if (history_is_first_hand(w) || w->helper.running)
		return;
	if (pacemaker == SURVEY_ABSENT || pacemaker == SURVEY_STOPPED)
		history_was_idle(w, now_ms); /* a fencer that does not run has no operation */
	else if (now_ms >= w->read_ms + HISTORY_PERIOD_MS)
		history_read_start(d, id, now_ms);
}

/* Return the time from which a success in Pacemaker's history counts, or 0 if none does. */
static uint64_t history_counts_from_s(const struct daemon *d, uint32_t id)
{
	const uint64_t alive_s = d->fencing.heartbeats.heartbeat_s[id - 1];

	/* An operation that was pending at the peer's return has ended before the history was idle. */
	if (alive_s && history_is_first_hand(&d->fencing.history))
		return MAX(alive_s, d->fencing.history.idle_s);
	return qd_needs_first_hand_news(&d->engine.state, id) ? 0 : alive_s;
}

/* ---- Operations ---- */

/* The action of an explicit request takes precedence over stonith-action. */
static bool leaves_off(const struct daemon *d, uint32_t node_id, uint64_t incarnation)
{
	const struct requested_action *requested = &d->fencing.action[node_id - 1];

	return requested->incarnation == incarnation ? requested->leave_off
						     : d->pacemaker.survey.action_off;
}

/* In outage mode, the other partition may have quorum too. */
static bool dropped_by_quorum(const struct qd_state *s, uint32_t node_id)
{
	return qd_fences_with_quorum(s) && !qd_in_outage_mode(s) && !qd_has(s->cs.members, node_id);
}

static void fencing_start(struct daemon *d, uint32_t node_id, uint64_t incarnation)
{
	const struct fence_seen seen = { .name = daemon_node_name(d, node_id),
					 .since_s = history_counts_from_s(d, node_id),
					 .leave_off = leaves_off(d, node_id, incarnation),
					 .has_quorum = qd_fences_with_quorum(&d->engine.state),
					 .dropped_by_quorum =
						 dropped_by_quorum(&d->engine.state, node_id) };

	assert(node_id >= 1);
	assert(node_id <= QD_NODE_MAX);
	d->fencing.running[node_id - 1] = incarnation;
	d->fencing.superseded &= ~qd_bit(node_id);
	d->fencing.first_hand &= ~qd_bit(node_id);
	if (!seen.since_s || history_is_first_hand(&d->fencing.history))
		d->fencing.first_hand |= qd_bit(node_id);
	d->fencing.returns.started_in[node_id - 1] = d->engine.state.cs.membership_count;
	if (fence_start(&d->fence, node_id, &seen) != 0)
		log_line(LOG_ERR, "cannot start fencing node %s",
			 QD_NODE_TEXT(&d->cs_config, node_id));
}

void fencing_request(void *ctx, uint32_t node_id, uint64_t incarnation)
{
	struct daemon *d = ctx;

	fence_monitor_stop(d);
	if (!fence_busy(&d->fence, node_id)) {
		fencing_start(d, node_id, incarnation);
		return;
	}

	/* An earlier operation is still running. Its agent may have cut the power before this
	 * incarnation started, so its result does not count, and a new operation follows it. */
	fence_drop(&d->fence, node_id);
	d->fencing.next[node_id - 1] = incarnation;
}

void fencing_on_result(void *arg, uint32_t node_id, enum qd_fence_result result)
{
	struct daemon *d = arg;
	const struct qd_peer *m = &d->engine.state.peer[node_id - 1];
	const uint64_t fenced = d->fencing.running[node_id - 1],
		       next = d->fencing.next[node_id - 1];

	/* A fence device acts on the machine, whether or not qdiskd runs there. */
	if (result == QD_FENCE_SUCCESS || result == QD_FENCE_FABRIC)
		returns_cover(&d->fencing.returns, node_id,
			      d->fencing.returns.started_in[node_id - 1]);
	d->fencing.next[node_id - 1] = 0;
	if (next != 0 && qd_peer_being_fenced(m) && next == m->block.incarnation)
		fencing_start(d, node_id, next);
	else if (!qd_has(d->fencing.superseded, node_id))
		qd_engine_fenced(&d->engine, node_id, fenced, result,
				 qd_has(d->fencing.first_hand, node_id));
	status_refresh(d);
}

void fencing_on_message(void *arg, enum fence_msg kind, const char *text)
{
	const struct daemon *d = arg;

	log_line(fence_log_limit_hides_agents(&d->fencing.log_limit)	 ? LOG_DEBUG
		 : kind == FENCE_MSG_REASON || kind == FENCE_MSG_PROBLEM ? LOG_WARNING
									 : LOG_NOTICE,
		 "%s", text);
}

void fencing_on_event(int fd, void *data)
{
	struct daemon *d = data;

	(void)fd;
	fence_dispatch(&d->fence, daemon_now_ms());
}

/* ---- Tracking the peers ---- */

/* Return true if the peer's slot still holds the incarnation that was fenced. */
static bool fenced_still(const struct qd_peer *m)
{
	if (!m->block_valid)
		return false;
	if (m->fenced && m->fenced_incarnation == m->block.incarnation)
		return true;
	return m->fabric_fenced_incarnation == m->block.incarnation;
}

/* Forget Pacemaker's request once it has been met, or once a later incarnation may have started
 * resources. From then on, a boot proves nothing about what Pacemaker wants fenced. */
static void request_expire(struct daemon *d, uint32_t id, const struct qd_peer *m)
{
	uint64_t *requested = &d->fencing.requested[id - 1];

	if (*requested == m->block.incarnation ? fenced_still(m) : !qd_peer_just_booted(m))
		*requested = 0;
}

/* Drop an operation whose incarnation has been replaced. Pacemaker's fencer does not check quorum, so
 * an operation is also dropped when another node has become master, before it sends a request. */
static void operation_expire(struct daemon *d, const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = &s->peer[id - 1];

	if (!fence_busy(&d->fence, id))
		return;
	if ((m->block_valid && m->block.incarnation != d->fencing.running[id - 1]) ||
	    qd_fencing_left_to_master(s))
		fence_drop(&d->fence, id);
}

/* Return the time before which no fencing in Pacemaker's history counts, or 0 if none does. */
static uint64_t last_alive_ms(const struct daemon *d, const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = &s->peer[id - 1];
	uint64_t alive_ms = m->heartbeat_seen ? m->last_heartbeat_ms : 0;

	/* During a disk outage, the peer may have been fenced and have rebooted since its last
	 * heartbeat. Use its last sign of life over corosync if that is newer. */
	if (qd_runs_without_disk(s) && m->last_traffic_ms > m->last_heartbeat_ms)
		alive_ms = m->last_traffic_ms;

	/* The peer may also have returned without qdiskd. */
	return alive_ms ? MAX(alive_ms, d->fencing.returns.present_ms[id - 1]) : 0;
}

void fencing_track_peers(struct daemon *d, const struct qd_state *state, uint64_t wall_s)
{
	returns_update(&d->fencing.returns, state);
	for_each_node (id, state->params.nodes & ~qd_bit(state->params.node_id)) {
		const struct qd_peer *m = &state->peer[id - 1];

		if (state->params.outage_mode && state->params.node_count == 2)
			history_watch(d, state, id, wall_s);
		fence_heartbeats_record(&d->fencing.heartbeats, id, last_alive_ms(d, state, id));
		request_expire(d, id, m);
		operation_expire(d, state, id);
	}
	fence_heartbeats_read_done(&d->fencing.heartbeats, wall_s);
}
