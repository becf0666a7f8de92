/* SPDX-License-Identifier: BSD-3-Clause */
/* The peers of which this node must hear that they are down, and whether it accepts an administrator's
 * word for that. None of these functions changes the state. */
#include "internal.h"

/* ---- Awaited peers ---- */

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

/*
 * Return true if the peer has been fenced and that is sufficient. Without quorum, this node may
 * still be waiting for a peer that it has not met since its corosync started.
 */
static bool fencing_settles_it(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);

	if (!peer_fenced(m) || (!m->block_valid && !qd_runs_without_disk(s)))
		return false;
	return s->cs.quorate || qd_has(s->guard.process.met, id);
}

bool qd_peer_awaited(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *peer = peer_of(s, id);

	if (id == s->params.node_id)
		return false;
	if (qd_has(qd_outage_blockers(s) | s->starting.awaited | s->fence_first.nodes, id) ||
	    qd_needs_first_hand_news(s, id) || qd_has(qd_doubted_and_spared(s), id))
		return true;
	if (fencing_settles_it(s, id))
		return false;

	/* A member is running, and is no obstacle unless this node has tried to fence it. */
	if (qd_has(s->cs.members, id) && !peer->op.attempts)
		return false;

	/* The slot has never been readable, and may hide a voting mark. */
	if (peer->slot_read && !peer->block_valid)
		return !peer_fenced(peer);

	/* A peer that has never written to the disk matters only while the disk is fresh. */
	if (peer->block.incarnation == 0)
		return !s->guard.disk_in_use;

	/* The peer has not shut down. */
	if (peer->block.state != QD_STATE_NONE)
		return true;

	/* The peer has shut down, but its corosync may still count the vote. */
	return (peer->block.ext.flags & QD_EXT_VOTING) != 0;
}

bool qd_awaits_power_loss(const struct qd_state *s, uint32_t id)
{
	if (qd_has(s->cs.members, id) || qd_peer_may_be_running(s, id))
		return false;
	if (qd_has(s->starting.awaited | s->fence_first.nodes, id) ||
	    qd_needs_first_hand_news(s, id))
		return true;
	if (qd_mark_awaits_fencing(s, id) || qd_has(qd_doubted_and_spared(s), id))
		return true;

	/* A follower learns of the fencing from its master's notice. */
	return qd_peer_awaited(s, id) && !qd_fencing_left_to_master(s);
}

/* ---- Confirmations ---- */

/* No eviction notice applies to a slot that this daemon has never been able to read, so each node
 * needs its own confirmation. */
static bool was_never_readable(const struct qd_state *s, const struct qd_peer *m)
{
	return (m->slot_read || qd_runs_without_disk(s)) && !m->block_valid;
}

/* Return true if a confirmation may give this partition its first quorum, with which Pacemaker would
 * fence every node that its controller does not know to be down. */
static bool startup_fencing_is_ahead(const struct qd_state *s)
{
	if (!s->means.has_cib || s->startup_fencing == QD_STARTUP_NOTHING_FENCES)
		return false;
	return s->starting.awaited ||
	       (s->params.startup_fence_delay_ms && !s->starting.was_quorate);
}

/* The fencer's success does not show that the controller knows of it: one that has just started misses
 * it, and one without a DC only notes it. */
bool controller_would_fence(const struct qd_state *s, uint32_t id)
{
	return startup_fencing_is_ahead(s) && (!s->means.current || qd_has(s->means.unclean, id));
}

/* The wait of a starting node begins with its first membership. */
enum qd_confirm_status qd_confirm_check(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);

	if (!m->block_valid && !was_never_readable(s, m))
		return QD_CONFIRM_UNSEEN;
	if (qd_peer_may_be_running(s, id))
		return QD_CONFIRM_WRITES;
	if (!s->cs.members)
		return QD_CONFIRM_NO_MEMBERSHIP;
	if (qd_has(s->cs.members, id))
		return QD_CONFIRM_MEMBER;
	if (startup_fencing_is_ahead(s) && !s->means.joined)
		return QD_CONFIRM_NO_CONTROLLER;
	if (qd_has(peers(s), s->master) && !was_never_readable(s, m))
		return QD_CONFIRM_FOR_MASTER;
	return controller_would_fence(s, id) ? QD_CONFIRM_PACEMAKER_FIRST : QD_CONFIRM_ACCEPTED;
}

bool may_count_as_down(const struct qd_state *s, uint32_t id)
{
	const enum qd_confirm_status status = qd_confirm_check(s, id);

	return status == QD_CONFIRM_ACCEPTED ||
	       (status == QD_CONFIRM_FOR_MASTER && !controller_would_fence(s, id));
}
