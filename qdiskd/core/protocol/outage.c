/* SPDX-License-Identifier: BSD-3-Clause */
/* Outage mode: how the cluster decides without the quorum disk.
 *
 * In a pair, fencing is the second arbiter: a node may vote without the disk once it has stopped its
 * peer. In a larger cluster, a majority of the nodes may. The vote guard enforces those rules
 * (qdiskd/core/guard/outage.c), so safety depends on nothing in this file. It decides when this
 * node announces outage mode, and when it casts the vote on that basis.
 * qdiskd/core/protocol/race_order.c decides which node of a pair fences first. See
 * doc/protocol.txt, "Outage mode". */
#include "internal.h"

static bool is_pair(const struct qd_state *s)
{
	return qd_count(s->params.nodes) == 2;
}

static bool is_majority(const struct qd_state *s, qd_mask side)
{
	return qd_is_majority(side, s->params.nodes);
}

qd_mask qd_outage_blockers(const struct qd_state *s)
{
	return qd_guard_outage_blockers(&s->guard, &s->params);
}

bool qd_outage_mode_possible(const struct qd_state *s)
{
	return qd_guard_outage_ready(&s->guard, &s->params);
}

bool qd_runs_without_disk(const struct qd_state *s)
{
	return s->liveness.msg.disk_failed && qd_outage_mode_possible(s);
}

bool qd_in_outage_mode(const struct qd_state *s)
{
	return s->outage.active;
}

/* ---- The announcement ---- */

/* Decide whether a node of a larger cluster announces outage mode.
 *
 * The flag keeps every minority from voting until this node has been fenced. A node therefore sets it
 * only under a grant, so that it cannot stop a partition that is quorate. A node outside a majority
 * keeps it only while a majority of flagged nodes may exist. Otherwise the last two nodes would block
 * each other in a partition, which the disk can decide. A node whose corosync has exited is in no majority,
 * and so keeps no survivor waiting. */
static bool announces_majority(const struct qd_state *s, const struct qd_input *in)
{
	const qd_mask members = s->cs.members;

	if (!cs_usable(&s->cs))
		return s->guard.outage.announced && !s->cs.process_exited;
	if (!is_majority(s, members))
		return s->guard.outage.announced && is_majority(s, qd_outage_blockers(s));
	return s->guard.outage.announced || qd_guard_granted(&s->guard, in->now_ms);
}

/* The shutdown record of one of a pair keeps the flag, because its next daemon may start without the
 * disk. */
uint32_t outage_flags(const struct qd_state *s, const struct qd_input *in)
{
	if (is_pair(s) || (!s->stop.leaving && announces_majority(s, in)))
		return QD_EXT_OUTAGE_MODE;
	return 0;
}

/* ---- Readiness without the disk ---- */

static enum qd_readiness readiness_of(const struct qd_state *s, bool disk_failed)
{
	if (!disk_failed || is_pair(s))
		return QD_READINESS_UNSTATED;
	if (qd_outage_mode_possible(s))
		return QD_READINESS_READY;
	return qd_guard_needs_consent(&s->guard, &s->params) ? QD_READINESS_ASKS
							     : QD_READINESS_UNREADY;
}

/* A fencing ends the doubt that a consent begins, so none that is older may be reported afterward. The
 * node may have booted since it lost power. */
static qd_mask consent_give(struct qd_state *s)
{
	qd_mask nodes = 0;

	for_each_node (id, s->cs.asking & peers(s)) {
		const struct qd_peer *m = peer_of(s, id);

		nodes |= qd_peer_being_fenced(m) || m->op.caller_ms ? 0 : qd_bit(id);
	}
	nodes = qd_guard_consent(&s->guard, &s->params, nodes);
	for_each_node (id, nodes)
		witness_forget(peer_mut(s, id));
	return nodes;
}

void outage_complete_message(struct qd_state *s, struct qd_liveness_msg *msg)
{
	msg->readiness = readiness_of(s, msg->disk_failed);
	msg->consents = consent_give(s);
	if (msg->consents || msg->readiness == QD_READINESS_ASKS)
		msg->ring = s->cs.ring;
}

qd_mask qd_doubted_peers(const struct qd_state *s)
{
	return qd_guard_doubted(&s->guard, &s->params) & ~s->cs.members;
}

/* ---- The vote ---- */

bool outage_votes(const struct qd_state *s, uint64_t now_ms)
{
	if (!qd_guard_outage_grant(&s->guard, &s->params))
		return false;
	if (s->stop.wanted || s->params.vote_disabled || s->starting.awaited)
		return false;

	/* The guard would refuse the cast in the remaining cases. */
	if (s->cs.other_disk || s->split_disk_peers || qd_outage_blockers(s))
		return false;
	return !qd_guard_quorum_mismatch(&s->guard, &s->params) &&
	       !qd_guard_restart_blocker(&s->guard, &s->params, now_ms);
}

bool outage_bars_partition(const struct qd_state *s, qd_mask members)
{
	const qd_mask running = s->up | qd_bit(s->params.node_id);
	bool flagged = qd_outage_mode_possible(s);

	/* This node may have cleared its own flag before its partition became a majority. */
	for_each_node (id, is_majority(s, s->cs.members) ? s->cs.members & s->up & peers(s) : 0)
		flagged |= (peer_of(s, id)->block.ext.flags & QD_EXT_OUTAGE_MODE) != 0;
	return flagged && is_majority(s, running & ~members);
}

/* ---- Fencing ---- */

/* A node on a slow disk may report a failure in every cycle, and still has heartbeats. */
bool disk_is_lost(const struct qd_state *s)
{
	return qd_runs_without_disk(s) && (s->self.heartbeat_lapsed || !s->self.has_heartbeat);
}

bool qd_needs_first_hand_news(const struct qd_state *s, uint32_t id)
{
	if (!qd_has(peers(s) & ~s->cs.members, id))
		return false;
	if (!is_pair(s))
		return !disk_is_lost(s) && qd_has(qd_doubted_peers(s), id) &&
		       qd_has(qd_outage_blockers(s), id);
	if (qd_has(qd_outage_blockers(s), id))
		return true;
	return disk_is_lost(s) && !qd_has(s->guard.outage.stopped, id);
}

/* ---- At each step ---- */

void outage_apply_corosync(struct qd_state *s, const struct qd_corosync *cs)
{
	/* The two nodes could otherwise disagree about who goes first in the next race. */
	for_each_node (id, cs->daemons_since_join & ~s->cs.daemons_since_join & peers(s))
		qd_guard_forget_stop(&s->guard, id);

	/* Without the disk, only a new membership shows that a fenced node is running again. */
	if (!qd_runs_without_disk(s) || qd_ring_id_equal(cs->ring, s->cs.ring))
		return;
	for_each_node (id, cs->members & peers(s)) {
		struct qd_peer *m = peer_mut(s, id);

		fence_success_forget(m);
		witness_forget(m);
		m->op.next_ms = m->op.attempts = 0;
	}
}

/* Enter outage mode when this partition is quorate although none of its daemons has the disk. Leave it
 * when one of them has. The reports of a failed disk are repeated in each membership, so their absence
 * alone ends nothing. */
static void mode_update(struct qd_state *s, struct qd_actions *out)
{
	const struct qd_corosync *cs = &s->cs;
	const qd_mask daemons = cs->members & cs->daemons & peers(s);
	const bool was_active = s->outage.active;

	if (!qd_runs_without_disk(s) || (cs->heard & ~cs->disk_failed & peers(s)))
		s->outage.active = false;
	else if (disk_is_lost(s) && cs->quorate && !cs->syncing && !(daemons & ~cs->disk_failed))
		s->outage.active = true;
	if (s->outage.active != was_active)
		logmsg_add(out, was_active ? QD_LOGMSG_OUTAGE_OVER : QD_LOGMSG_OUTAGE,
			   s->params.node_id, 0, 0);
}

/* A starting node has not had the time to be released, so its wait is not worth a message. The
 * startup wait has a message of its own. */
static void blockers_log(struct qd_state *s, struct qd_actions *out)
{
	const bool starting = s->role == QD_STATE_INIT && !disk_is_lost(s);
	const qd_mask blockers = starting || s->starting.awaited ? 0 : qd_outage_blockers(s);

	for_each_node (id, blockers & ~s->outage.logged)
		logmsg_add(out, QD_LOGMSG_OUTAGE_WAITS, id, 0, 0);
	s->outage.logged = blockers;
}

static void consent_log(const struct qd_state *s, struct qd_actions *out)
{
	if (s->guard.consent.received && s->liveness.msg.readiness == QD_READINESS_ASKS)
		logmsg_add(out, QD_LOGMSG_OUTAGE_CONSENT, s->params.node_id, 0, 0);
}

void outage_step(struct qd_state *s, struct qd_actions *out)
{
	consent_log(s, out);
	mode_update(s, out);
	blockers_log(s, out);
}
