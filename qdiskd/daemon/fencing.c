/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Connect the engine to the code that runs fence agents. This file tracks which incarnation each
 * operation is about, and notices fenced nodes that come back.
 */
#include "fencing.h"

#include <syslog.h>

#include "clock.h"
#include "context.h"
#include "daemon.h"
#include "log_backoff.h"
#include "monitor_fence.h"
#include "status_snapshot.h"
#include "system/log.h"

/* The action of an explicit request takes precedence over stonith-action. */
static bool leaves_off(const struct daemon *d, uint32_t node_id, uint64_t incarnation)
{
	const struct requested_action *requested = &d->fencing.action[node_id - 1];

	return requested->incarnation == incarnation ? requested->leave_off
						     : d->pacemaker.survey.action_off;
}

static void fencing_start(struct daemon *d, uint32_t node_id, uint64_t incarnation)
{
	const struct fence_seen seen = { .name = daemon_node_name(d, node_id),
					 .since_s = d->fencing.heartbeats.heartbeat_s[node_id - 1],
					 .leave_off = leaves_off(d, node_id, incarnation) };

	d->fencing.running[node_id - 1] = incarnation;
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

	d->fencing.next[node_id - 1] = 0;
	if (next != 0 && m->fencing && next == m->block.incarnation)
		fencing_start(d, node_id, next);
	else if (fenced != 0)
		qd_engine_fenced(&d->engine, node_id, fenced, result);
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

/*
 * Track a node that is being fenced or has been fenced. Drop an operation whose incarnation has
 * been replaced, and notice if a fenced node leaves and then rejoins corosync's membership.
 */
static void fenced_watch(struct daemon *d, uint32_t id, const struct qd_peer *m, bool member)
{
	if (fence_busy(&d->fence, id) && m->block_valid &&
	    m->block.incarnation != d->fencing.running[id - 1])
		fence_drop(&d->fence, id);
	if (!fenced_still(m))
		d->fencing.left &= ~qd_bit(id), d->fencing.returned &= ~qd_bit(id);
	else if (!member)
		d->fencing.left |= qd_bit(id);
	else if (qd_has(d->fencing.left, id))
		d->fencing.returned |= qd_bit(id);
}

/* Return true if fenced_watch() may have something to do for this peer. */
static bool needs_watching(const struct daemon *d, uint32_t id, const struct qd_peer *m)
{
	/* A fenced peer may leave the membership and come back. */
	if (m->fenced || m->fabric_fenced_incarnation)
		return true;

	/* The incarnation that this daemon has begun to fence may be replaced. */
	if (d->fencing.running[id - 1])
		return true;

	/* The record that the peer has left must be cleared when it has a new incarnation. */
	return qd_has(d->fencing.left, id);
}

void fencing_track_peers(struct daemon *d, const struct qd_state *state, uint64_t wall_s)
{
	for_each_node (id, state->params.nodes & ~qd_bit(state->params.node_id)) {
		const struct qd_peer *m = &state->peer[id - 1];
		/* During a disk outage, the peer may have been fenced and have rebooted since its
		 * last heartbeat. Use its last sign of life over corosync if that is newer. */
		bool by_corosync =
			(state->outage.active || qd_has(state->outage.promised_to, id)) &&
			m->last_traffic_ms > m->last_heartbeat_ms;

		fence_heartbeats_record(&d->fencing.heartbeats, id,
					by_corosync	    ? m->last_traffic_ms
					: m->heartbeat_seen ? m->last_heartbeat_ms
							    : 0);
		request_expire(d, id, m);
		if (needs_watching(d, id, m))
			fenced_watch(d, id, m, qd_has(state->cs.members, id));
	}
	fence_heartbeats_read_done(&d->fencing.heartbeats, wall_s);
}
