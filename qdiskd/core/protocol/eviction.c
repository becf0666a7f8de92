/* SPDX-License-Identifier: BSD-3-Clause */
/* Eviction. The master publishes an eviction notice for a dead node in its own slot, and can ask
 * corosync to kill the node. A victim that reads the notice self-fences or begins a new
 * incarnation; see qdiskd/core/protocol/own_slot.c. Fencing follows in
 * qdiskd/core/protocol/fence_operation.c.
 *
 * The master must not write to the victim's slot, because that write could be delayed and then
 * erase a voting mark that the victim has written since. The exception is a victim that runs CMAN's
 * qdiskd, which looks nowhere else and has no voting mark. See doc/protocol.txt,
 * "Failure detection" and "Evictions". */
#include "internal.h"

/* The delay between an eviction and the request to kill the victim's corosync, in intervals of the
 * victim. A victim that can read the disk has obeyed the notice by then. */
#define KILL_AFTER 2u

/* Overwrite the block of an evicted peer if the peer runs CMAN's qdiskd, unless that has been done.
 * The new block has no extension, and keeps the victim's incarnation. */
static void cman_eviction_write(struct qd_state *s, uint32_t id, uint64_t wall_s,
				struct qd_actions *out)
{
	const struct qd_peer *m = peer_of(s, id);
	struct qd_action *a;

	if (!qd_block_from_running_cman(&m->block))
		return;
	a = action_add(out, QD_ACT_WRITE);
	a->node = id;
	a->block = m->block;
	a->block.state = QD_STATE_EVICTED;
	a->block.writer_id = s->params.node_id;
	a->block.wall_s = wall_s;
	a->block.message = QD_MSG_NONE;
}

/* Evict the peer's current incarnation. The block that this cycle writes publishes the notice. */
static void evict(struct qd_state *s, uint32_t id, uint64_t wall_s)
{
	struct qd_peer *m = peer_mut(s, id);

	eviction_record(m, m->block.incarnation, s->params.node_id, wall_s);
	s->up &= ~qd_bit(id);

	/* The block that publishes the notice must not allow the victim to vote. */
	s->elect.quorate_set &= ~qd_bit(id);
	m->kill_in = (uint8_t)(KILL_AFTER * peer_interval_ticks(m, &s->params));
}

/* Count down to the kill request, and send it if the victim is still a member and not fenced.
 *
 * The request is delayed because a victim that reads its eviction may reset itself. The message
 * would then stay queued in the local corosync until the next membership, where it could kill
 * the corosync of the rebooted node. */
static void kill_step(struct qd_state *s, uint32_t id, struct qd_actions *out)
{
	struct qd_peer *m = peer_mut(s, id);

	if (!m->kill_in)
		return;
	m->kill_in--;
	if (m->kill_in || !s->params.allow_kill)
		return;

	/* The eviction no longer applies if the peer has begun a new incarnation. */
	if (!peer_evicted(m))
		return;

	/* The request travels through corosync, so it can reach only a member. */
	if (!cs_usable(&s->cs) || !qd_has(s->cs.members, id))
		return;

	/* A fenced peer is off, so the request could only hit its corosync after the reboot. */
	if (peer_fenced(m) || peer_is_taken_for_off(m))
		return;

	/* So may this one, if it has rejoined while a slow agent has not returned. Pacemaker will take that
	 * success for the end of its new services, which it stops only if it hears of the success too. */
	if (m->life.returned_ms > m->last_heartbeat_ms && m->op.stage == QD_STAGE_WAITING)
		return;
	logmsg_add(out, QD_LOGMSG_KILL, id, 0, 0);
	action_add(out, QD_ACT_KILL_PEER_COROSYNC)->node = id;
}

/* Return true if the slot became unreadable less than two intervals ago. A block that is being
 * written at this moment can look the same, so the peer may be alive. */
static bool may_be_writing_now(const struct qd_state *s, const struct qd_peer *m)
{
	return !m->readable &&
	       s->cycle.start_ms - m->read_ms < 2 * (uint64_t)s->params.timings.interval_ms;
}

/* Return true if the peer has been fenced, and its slot keeps other nodes from voting unless a notice
 * tells them so. That includes daemons that start later. A peer that still runs its services must read
 * the notice too, even if a crash of its corosync makes it look inactive. */
static bool fencing_must_be_published(const struct qd_peer *m)
{
	if (peer_reported_as_fenced(m) && (m->host_incarnation || block_allows_services(m)))
		return true;
	return peer_fenced(m) &&
	       (!m->readable || (m->block.ext.flags & (QD_EXT_VOTING | QD_EXT_OUTAGE_MODE)));
}

/* Return true if a peer that has not been evicted yet must be evicted now. */
static bool eviction_due(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);

	if (fencing_must_be_published(m))
		return true;

	/* A peer that has shut down, or has otherwise become inactive, is not evicted. */
	if (!state_is_active(m->block.state))
		return false;

	/* A running peer is evicted only after its fence agent has succeeded. Suppose that it reset itself
	 * on reading its eviction, and that its fence device then failed. This partition could not take
	 * over the services, and the peer would be gone. */
	if (m->op.evict_next_tick)
		return true;
	return m->dead && !may_be_writing_now(s, m);
}

/* Evict a peer if necessary. The master calls this at each tick. */
static void evict_peer(struct qd_state *s, uint32_t id, uint64_t wall_s, struct qd_actions *out)
{
	struct qd_peer *m = peer_mut(s, id);

	/* A block without an observed heartbeat may be left over from long ago. */
	if (!m->block_valid || (!m->heartbeat_seen && !fencing_must_be_published(m)))
		return;
	if (!peer_evicted(m)) {
		if (!eviction_due(s, id))
			return;
		logmsg_add(out, QD_LOGMSG_EVICTION, id, m->missed, 0);
		evict(s, id, wall_s);
		if (s->fencer == QD_FENCER_STOPPED && !peer_fenced(m))
			logmsg_add(out, QD_LOGMSG_FENCE_LEFT, id, 0, 0);
	} else if (m->readable && m->block.state != QD_STATE_EVICTED && m->missed == 0 &&
		   !peer_is_taken_for_off(m)) {
		/* The evicted incarnation has written another heartbeat: it is undead. The notice
		 * still applies, but the victim must be killed and fenced again. */
		logmsg_add(out, QD_LOGMSG_NODE_UNDEAD, id, 0, 0);
		logmsg_add(out, QD_LOGMSG_EVICTION_AGAIN, id, 0, 0);
		fence_op_allow(m);
		evict(s, id, wall_s);
	}
	cman_eviction_write(s, id, wall_s, out);
}

/* Return true if this node may evict peers. Only a master does, except in evict_survivors(). */
static bool may_evict(const struct qd_state *s)
{
	if (s->role != QD_STATE_MASTER)
		return false;

	/* A master whose heartbeat is overdue, or that is handing over its role, may have been
	 * replaced. */
	if (s->self.heartbeat_lapsed || s->stop.leaving)
		return false;

	/* A partition without quorum must not reset the nodes of one that may have it. */
	return has_mandate(s);
}

/* Evict and fence the dead nodes that corosync has dropped, without waiting for a tick.
 *
 * That shortens the failover. In addition, a successor may take over between two ticks, before the
 * old master's heartbeat_timeout. Its first block as master must evict the old one, which could
 * otherwise resume and contest the role. */
static void evict_dropped_peers(struct qd_state *s, const struct qd_input *in,
				struct qd_actions *out)
{
	for_each_node (id, may_evict(s) ? peers(s) & ~s->cs.members : 0) {
		if (peer_evicted(peer_of(s, id)) || !peer_is_dead_and_dropped(s, id))
			continue;
		evict_peer(s, id, in->wall_s, out);
		fence_if_allowed(s, id, in, out);
	}
}

/* The block that ends the wait for a fencing must have the notice. A member would otherwise vote, and let
 * its Pacemaker repeat the fencing, before it has heard of the success. At that moment, the master neither
 * waits nor has quorum, so it relies on the mandate under which the peer was fenced. */
static bool has_just_fenced(const struct qd_state *s, const struct qd_peer *m)
{
	return s->role == QD_STATE_MASTER && !s->self.heartbeat_lapsed && m->op.evict_next_tick &&
	       peer_fenced(m);
}

static void evict_fenced_peers(struct qd_state *s, uint64_t wall_s, struct qd_actions *out)
{
	for_each_node (id, peers(s)) {
		if (has_just_fenced(s, peer_of(s, id)) && !peer_evicted(peer_of(s, id)))
			evict_peer(s, id, wall_s, out);
	}
}

void evict_survivors(struct qd_state *s, uint64_t wall_s, struct qd_actions *out)
{
	for_each_node (id, peers(s)) {
		const struct qd_peer *m = peer_of(s, id);

		if (!peer_must_reset(m) || peer_evicted(m))
			continue;
		logmsg_add(out, QD_LOGMSG_EVICTION, id, m->missed, 0);
		evict(s, id, wall_s);
	}
}

/* Return true if the peer's state cannot call for its eviction or fencing. */
static bool peer_is_untroubled(const struct qd_peer *m)
{
	if (m->dead || !m->readable || m->eviction != QD_EVICTION_NONE || m->fenced)
		return false;
	return !m->op.evict_next_tick;
}

void evict_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	evict_survivors(s, in->wall_s, out);
	if (!in->tick) {
		evict_dropped_peers(s, in, out);
		evict_fenced_peers(s, in->wall_s, out);
		for_each_node (id, s->role == QD_STATE_MASTER ? s->fence_first.nodes : 0)
			fence_if_allowed(s, id, in, out);
		return;
	}
	for_each_node (id, peers(s)) {
		struct qd_peer *m = peer_mut(s, id);

		if (peer_is_untroubled(m) && !s->elect.bid_held &&
		    !qd_has(s->fence_first.nodes, id) && !qd_mark_awaits_fencing(s, id))
			continue;
		kill_step(s, id, out);
		if (may_evict(s))
			evict_peer(s, id, in->wall_s, out);
		m->op.evict_next_tick = false;
		fence_if_allowed(s, id, in, out);
	}
}

/* ---- Publishing the notices ---- */

/* Return true if this node must publish the notice for an evicted peer. */
static bool notice_wanted(const struct qd_state *s, const struct qd_peer *m)
{
	/* Every node repeats a notice that has been on the disk, so that the notice outlives the
	 * master's slot. */
	if (eviction_is_published(m))
		return true;
	if (peer_must_reset(m) || has_just_fenced(s, m))
		return true;

	/* Writing a notice for the first time resets the victim, so a master whose write has failed
	 * may try again only while it may still evict. */
	return (m->heartbeat_seen || peer_fenced(m)) && may_evict(s);
}

qd_mask notices_to_publish(const struct qd_state *s)
{
	qd_mask victims = 0;

	for_each_node (id, peers(s)) {
		if (peer_evicted(peer_of(s, id)) && notice_wanted(s, peer_of(s, id)))
			victims |= qd_bit(id);
	}
	return victims;
}

void notices_submitted(struct qd_state *s)
{
	for_each_node (id, s->own.block.ext.notices & peers(s))
		peer_mut(s, id)->witness.notified = peer_must_reset(peer_of(s, id));
}

void notices_written(struct qd_state *s)
{
	for_each_node (id, s->own.block.ext.notices & peers(s))
		eviction_record_notice(peer_mut(s, id), /* fenced */ false);
}

struct qd_eviction_notice qd_peer_notice(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);

	return (struct qd_eviction_notice){
		.victim = id,
		.evictor = m->evictor,
		.incarnation = m->evicted_incarnation,
		.wall_s = m->evicted_wall_s,
		.fenced = peer_fenced(m),
		.fenced_seq = peer_fenced(m) ? qd_block_heartbeat_seq(&m->block) : 0,
		.reported_fenced = peer_reported_as_fenced(m),
		.cut_off = peer_fabric_fenced(m) || m->notice_reports_cut_off,
	};
}
