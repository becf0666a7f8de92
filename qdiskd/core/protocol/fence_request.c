/* SPDX-License-Identifier: BSD-3-Clause */
/* The answer to fence_qdisk, through which Pacemaker uses the fence methods in cluster.conf.
 *
 * That agent runs the methods itself. It only asks whether that is needless, because the peer has been
 * fenced or has rebooted, or is premature, because a daemon is running them already. */
#include "internal.h"

/* ---- A reboot instead of a fencing ---- */

/* Return true if the peer's slot holds the first incarnation after a boot, and that incarnation is too
 * young for Pacemaker to have started a resource on the peer. */
static bool has_just_booted(const struct qd_peer *m)
{
	const struct qd_status_ext *ext = &m->block.ext;

	if (!(ext->flags & QD_EXT_BOOTED))
		return false;

	/* An evicted incarnation has stopped writing, so its block does not show its age. */
	if (peer_evicted(m))
		return false;
	return ext->heartbeat_seq * ext->interval_ms < JUST_BOOTED_MS;
}

/* Return true if a reboot seems to have ended the incarnation that Pacemaker is waiting for. That is as
 * good as fencing, and spares the peer a second reboot. Pacemaker repeats a request that has failed, so
 * this also answers a later one, until the peer has rejoined. */
static bool seems_rebooted(const struct qd_peer *m)
{
	if (!m->op.requested || m->op.requested == m->block.incarnation)
		return false;

	/* If the new incarnation has stopped writing, its block no longer shows its age. */
	return has_just_booted(m) && !m->dead && !m->timed_out;
}

/* An incarnation is not recorded if it has shut down, or if the peer has been a member since its last
 * heartbeat. The machine may have booted before the request and be running without qdiskd, so that a
 * later start of qdiskd would look like a boot. */
void request_record(struct qd_peer *m)
{
	if (m->life.returned_ms > m->last_heartbeat_ms)
		return;
	m->op.requested = m->block.state == QD_STATE_NONE ? 0 : m->block.incarnation;
	m->op.rejoined_ms = 0;
}

/* A request that follows the peer's return may concern the services that it has started since, however
 * young its qdiskd is. The reboot before that return does not answer it. */
static void earlier_request_drop(struct qd_peer *m, uint64_t requested_ms)
{
	if (m->op.rejoined_ms && m->op.rejoined_ms <= requested_ms)
		m->op.requested = 0;
}

/* Return true if Pacemaker has ended the operation for which fence_qdisk was running. It kills an agent
 * that has timed out, which then reports nothing, and a later fencing level may still succeed. */
static bool caller_is_outlived(const struct qd_peer *m, bool pending)
{
	const uint64_t ended_ms = max_u64(m->news.fenced.heard_ms, m->news.failed.heard_ms);

	return !pending && max_u64(ended_ms, m->news.confirmed.heard_ms) > m->op.caller_ms;
}

void request_expire(struct qd_state *s, uint32_t id, const struct qd_input *in)
{
	struct qd_peer *m = peer_mut(s, id);

	if (in->now_ms >= m->op.caller_ms + s->operation_limit_ms ||
	    caller_is_outlived(m, qd_has(in->probe.progress.pending, id)))
		m->op.caller_ms = 0;
	if (m->op.requested == m->block.incarnation ? peer_fenced(m) || peer_fabric_fenced(m)
						    : !has_just_booted(m))
		m->op.requested = 0;
}

/* ---- Progress ---- */

/* A success is withheld until the disk has borne it out, and the methods must not run again meanwhile. */
static bool methods_are_under_way(const struct qd_peer *m)
{
	return m->op.stage == QD_STAGE_METHODS || m->op.stage == QD_STAGE_JUDGING ||
	       m->witness.withheld;
}

uint32_t methods_flags(const struct qd_state *s)
{
	for_each_node (id, s->role == QD_STATE_MASTER ? peers(s) : 0) {
		if (methods_are_under_way(peer_of(s, id)))
			return QD_EXT_RUNS_METHODS;
	}
	return 0;
}

static bool master_runs_methods(const struct qd_state *s, uint32_t id)
{
	if (!qd_has(peers(s), s->master) || !peer_evicted(peer_of(s, id)) || disk_is_lost(s))
		return false;
	return (peer_of(s, s->master)->block.ext.flags & QD_EXT_RUNS_METHODS) != 0;
}

/* After an agent has fenced a running node, the result is reported only once the node has been evicted
 * too, so that it self-fences if the agent's success was false, and once it has stopped writing. Without
 * the disk neither can happen, and Pacemaker must not wait for them. */
bool qd_fence_is_checked(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);

	if (m->witness.withheld)
		return true;
	return !s->liveness.msg.disk_failed &&
	       (m->op.evict_next_tick || (peer_fenced(m) && peer_still_writes(s, m)));
}

enum qd_fence_status qd_fence_check(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m;

	if (!qd_has(s->params.nodes, id))
		return QD_FENCE_STATUS_NO_SUCH_NODE;
	if (id == s->params.node_id)
		return QD_FENCE_STATUS_SELF;
	m = peer_of(s, id);

	/* A single block may be a late write of an older incarnation. Only one that keeps writing
	 * heartbeats is certain to be the newer one. */
	if (seems_rebooted(m))
		return m->up && m->missed == 0 ? QD_FENCE_STATUS_REBOOTED
					       : QD_FENCE_STATUS_PERHAPS_REBOOTED;
	if (qd_fence_is_checked(s, id))
		return QD_FENCE_STATUS_IN_PROGRESS;
	if (peer_fenced(m) && (m->block_valid || qd_runs_without_disk(s)))
		return QD_FENCE_STATUS_DONE;
	if (peer_fabric_fenced(m) || m->notice_reports_cut_off)
		return QD_FENCE_STATUS_FABRIC_FENCED;
	if (methods_are_under_way(m))
		return QD_FENCE_STATUS_IN_PROGRESS;
	return master_runs_methods(s, id) ? QD_FENCE_STATUS_MASTER_FENCES : QD_FENCE_STATUS_ALLOWED;
}

/* ---- Permission ---- */

/* Return true if the request is for an awaited node, and must come from an administrator, because
 * Pacemaker's controller would make none without quorum. */
static bool administrator_fences_awaited_node(const struct qd_state *s, uint32_t id)
{
	return qd_has(s->starting.awaited, id) && qd_awaits_power_loss(s, id) &&
	       s->means.needs_quorum;
}

/* Decide whether fence_qdisk may run the peer's methods. */
static enum qd_fence_status permission(const struct qd_state *s, uint32_t id)
{
	if (!s->params.fencing)
		return QD_FENCE_STATUS_OFF;
	if (qd_has(s->means.no_methods, id))
		return QD_FENCE_STATUS_UNDEFINED;
	if (administrator_fences_awaited_node(s, id))
		return QD_FENCE_STATUS_ALLOWED;
	if (s->turn.over)
		return QD_FENCE_STATUS_TURN_OVER;
	if (!s->cs.connected || !s->cs.quorate)
		return QD_FENCE_STATUS_NO_QUORUM;

	/* A master whose heartbeat is overdue withdraws its vote. */
	if (s->role == QD_STATE_MASTER && s->self.heartbeat_lapsed && !qd_in_outage_mode(s))
		return QD_FENCE_STATUS_NO_QUORUM;
	return QD_FENCE_STATUS_ALLOWED;
}

enum qd_fence_status qd_fence_request(struct qd_state *s, uint32_t id, uint64_t requested_ms,
				      uint64_t now_ms)
{
	enum qd_fence_status status;
	bool fenced;

	if (!qd_has(peers(s), id))
		return qd_fence_check(s, id);
	earlier_request_drop(peer_mut(s, id), requested_ms);
	status = qd_fence_check(s, id);
	fenced = status == QD_FENCE_STATUS_DONE || status == QD_FENCE_STATUS_FABRIC_FENCED;
	if (seems_rebooted(peer_of(s, id)))
		return status;
	if (fenced && qd_fencing_is_current(s, id, requested_ms))
		return status;
	request_record(peer_mut(s, id));
	if (fenced || status == QD_FENCE_STATUS_ALLOWED)
		status = permission(s, id);
	if (status != QD_FENCE_STATUS_ALLOWED)
		return status;
	peer_mut(s, id)->op.caller_ms = now_ms;
	s->starting.told |= s->starting.awaited & qd_bit(id);
	return status;
}
