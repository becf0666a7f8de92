/* SPDX-License-Identifier: BSD-3-Clause */
/* Tell the status which timeout threatens a node. Only the protocol knows when it expires. */
#include "status_timeout.h"

#include "qd_params.h"
#include "qd_protocol.h"

/* Return true if the settings allow an eviction, and if it would harm the evicted node. */
static bool evictions_matter(const struct qd_state *s)
{
	if (s->suspension.active)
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

static enum status_timeout path_timeout(const struct qd_state *s, uint32_t id)
{
	/* Only the master knows whether the services wait for that DC. */
	if (s->role == QD_STATE_MASTER ? s->inquorate_dc.node == id : qd_dc_withholds_quorum(s, id))
		return STATUS_TIMEOUT_DC;

	/* A master that runs qdisk 1.0.0 ignores the report. */
	if (qd_storage_timeout_applies(s, id) && !qd_has(s->cs.announced.old, s->master))
		return STATUS_TIMEOUT_STORAGE;
	return s->params.path_timeout_ms == UINT64_MAX ? STATUS_TIMEOUT_NONE : STATUS_TIMEOUT_PATH;
}

static enum status_timeout peer_timeout(const struct qd_state *s, uint32_t id, uint64_t now_ms)
{
	const bool timed_out = s->peer[id - 1].timed_out;

	if (s->liveness.msg.disk_failed || !s->cs.quorate || !evictions_matter(s) ||
	    !awaits_verdict(s, id))
		return STATUS_TIMEOUT_NONE;
	if (qd_has(s->cs.members & s->cs.disk_failed, id))
		return path_timeout(s, id);
	if (!timed_out)
		return STATUS_TIMEOUT_NONE;
	if (qd_has(s->cs.members, id) && !qd_traffic_stalled(s, now_ms))
		return STATUS_TIMEOUT_DAEMON;
	return qd_maintenance_s(s, now_ms) ? STATUS_TIMEOUT_WINDOW : STATUS_TIMEOUT_NONE;
}

/* Return true if this node needs liveness acks in place of its heartbeats, but receives none. */
static bool lacks_acks(const struct qd_state *s, uint64_t now_ms)
{
	if (!s->liveness.last_write_ms || s->liveness.disk_outage || s->lease.until_ms > now_ms)
		return false;
	return now_ms > s->liveness.known_alive_ms + s->enforced.heartbeat_timeout_ms / 2;
}

enum status_timeout status_timeout_of(const struct qd_state *s, uint32_t id, uint64_t now_ms)
{
	const qd_mask with_disk = s->cs.members & ~s->cs.disk_failed & ~qd_bit(id);

	if (id != s->params.node_id)
		return peer_timeout(s, id, now_ms);
	if (!s->liveness.msg.disk_failed)
		return STATUS_TIMEOUT_NONE;
	if (s->params.self_fence_on_timeout && lacks_acks(s, now_ms))
		return STATUS_TIMEOUT_SELF_FENCE;
	if (with_disk && s->liveness.last_write_ms && evictions_matter(s))
		return path_timeout(s, id);
	return STATUS_TIMEOUT_NONE;
}
