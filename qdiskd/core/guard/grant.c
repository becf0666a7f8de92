/* SPDX-License-Identifier: BSD-3-Clause */
/* This node's voting mark and its grant: the rules "announce" and "check" of include/qd_guard.h. */
#include <string.h>

#include "internal.h"

#define ALL_NODES UINT64_MAX

/* The flags that only the guard sets. */
#define GUARD_FLAGS \
	((uint32_t)(QD_EXT_VOTING | QD_EXT_COROSYNC_RESTARTED | QD_EXT_IN_USE | QD_EXT_DOUBTS))

/* ---- Startup ---- */

void qd_guard_init(struct qd_guard *g, const struct qd_params *p, uint64_t now_ms)
{
	memset(g, 0, sizeof(*g));
	g->counted.any = true;
	g->slot.mark_until_ms = now_ms + qd_vote_lifetime_ms(p);
	g->wake_ms = UINT64_MAX;
	guard_outage_init(g, p);
	guard_consent_init(g, p);
}

void qd_guard_set_past_ring(struct qd_guard *g, struct qd_ring_id ring)
{
	g->process.past = ring;
}

/* Return true if the previous daemon may have cast the vote in outage mode, which needs no mark. One of
 * a pair may even have started without the disk, and written no block at all. */
static bool may_have_voted_unmarked(const struct qd_guard *g, const struct qd_status_ext *ext)
{
	return (ext->flags & QD_EXT_OUTAGE_MODE) || g->outage.announced;
}

/* Take over the previous daemon's mark, quorum and ring ID, because corosync may still count that
 * daemon's vote. */
static void slot_inherit(struct qd_guard *g, const struct qd_params *p, const struct qd_slot *own)
{
	const struct qd_status_ext *ext = &own->block.ext;

	g->slot.inherited = true;

	/* The slot does not show how that daemon voted if it is unreadable, torn, written by CMAN or
	 * unused. An unused slot proves nothing because the daemon may have used another disk. */
	if (own->result != QD_SLOT_OK || !own->block.has_ext || !own->block.incarnation)
		return;
	if (!may_have_voted_unmarked(g, ext) && !guard_may_have_voted_by_consent(g, p, own)) {
		g->counted.any = g->counted.any && (ext->flags & QD_EXT_VOTING);
		g->counted.common = g->counted.any ? ext->view : 0;
	}
	g->slot.recorded_quorum = ext->quorum;

	/* If corosync still has the ring ID in this block, it has not restarted since the block was
	 * written. That is not enough if the block itself reports a recent restart. */
	if (!(ext->flags & QD_EXT_COROSYNC_RESTARTED))
		g->process.past = ext->ring;
}

/* ---- Announce ---- */

/* End the grant unless the slot's mark is part of every membership for which the grant holds. */
static void grant_limit_to_mark(struct qd_guard *g, const struct qd_params *p, bool marked,
				qd_mask view)
{
	if (!marked || (view & ~g->cs.members))
		grant_revoke(g);
	if (view & ~qd_bit(p->node_id))
		g->grant.alone = false;
}

/* Set the mark to the nodes that are common to all views in which the vote may count: those in
 * which it may count already, and the current membership if the protocol asks for a grant. */
static void mark_stamp(const struct qd_guard *g, bool wanted, struct qd_status_ext *ext)
{
	ext->view = 0;
	if (!wanted && !g->counted.any)
		return;
	ext->flags |= QD_EXT_VOTING;
	ext->view = (g->counted.any ? g->counted.common : ALL_NODES) &
		    (wanted ? g->cs.members : ALL_NODES);
}

/* Return by how much the mark's deadline follows the end of vote_lifetime. */
static uint64_t mark_margin_ms(const struct qd_params *p)
{
	return (uint64_t)p->timings.interval_ms * 3 / 2;
}

/* Remember the block, and the deadlines that follow from it.
 *
 * A peer waits for vote_lifetime and two intervals after it has first seen the block, and for the
 * survivor lease if the block claims one. The mark's deadline is half an interval earlier. The
 * grant ends much earlier, so that corosync normally has time to drop the vote by itself. */
static void write_remember(struct qd_guard *g, const struct qd_params *p, const struct qd_block *b,
			   uint64_t now_ms)
{
	const uint64_t interval_ms = p->timings.interval_ms;
	const uint64_t from_ms = now_ms + (b->ext.flags & QD_EXT_SURVIVOR_LEASE ? p->lease_ms : 0);

	g->write.incarnation = b->incarnation;
	g->write.heartbeat_seq = b->ext.heartbeat_seq;
	g->write.marked = (b->ext.flags & QD_EXT_VOTING) != 0;
	g->write.view = b->ext.view;
	g->write.quorum = b->ext.quorum;
	g->write.completed = false;
	g->write.submitted_ms = now_ms;
	g->write.grant_until_ms = from_ms + qd_heartbeat_timeout_ms(&p->timings) + interval_ms;
	g->write.mark_until_ms = from_ms + qd_vote_lifetime_ms(p) + mark_margin_ms(p);
}

uint64_t guard_granted_mark_ms(const struct qd_guard *g, const struct qd_params *p)
{
	const uint64_t grant_ms = qd_heartbeat_timeout_ms(&p->timings) + p->timings.interval_ms;

	return g->grant.until_ms + qd_vote_lifetime_ms(p) + mark_margin_ms(p) - grant_ms;
}

void qd_guard_stamp(struct qd_guard *g, const struct qd_params *p, struct qd_block *b,
		    uint64_t now_ms)
{
	struct qd_status_ext *ext = &b->ext;
	const bool wanted = g->cs.connected && (ext->flags & QD_EXT_VOTING);

	ext->flags &= ~GUARD_FLAGS;
	mark_stamp(g, wanted, ext);
	if (guard_announces_restart(g, p, now_ms))
		ext->flags |= QD_EXT_COROSYNC_RESTARTED;
	if (g->disk_in_use)
		ext->flags |= QD_EXT_IN_USE;
	ext->ring = g->cs.ring;
	ext->members = g->cs.members;
	ext->nodes = p->nodes;
	ext->quorum = qd_guard_advertised_quorum(g, p);
	ext->interval_ms = p->timings.interval_ms;
	ext->vote_lifetime_ms = (uint32_t)qd_vote_lifetime_ms(p);
	guard_outage_stamp(g, p, b);
	guard_consent_stamp(g, p, ext);
	write_remember(g, p, b, now_ms);

	/* The block may reach the disk at once, even if its write fails or hangs. Whatever it takes
	 * away is therefore gone now, while whatever it adds must wait until it has been read. */
	grant_limit_to_mark(g, p, g->write.marked, g->write.view);
	g->grant.until_ms = min_of(g->grant.until_ms, g->write.grant_until_ms);
	g->slot.mark_until_ms = min_of(g->slot.mark_until_ms, g->write.mark_until_ms);
}

void qd_guard_observe_write(struct qd_guard *g)
{
	g->write.completed = true;
	g->consent.has_written = true;
	g->slot.recorded_quorum = g->write.quorum;
}

void qd_guard_observe_pause(struct qd_guard *g, const struct qd_params *p, uint64_t since_ms,
			    uint64_t now_ms)
{
	const uint64_t until_ms = g->slot.mark_until_ms;

	/* After a shorter pause, a peer that has kept running may rely on the deadline. */
	if (since_ms < until_ms && now_ms + mark_margin_ms(p) >= until_ms)
		g->slot.mark_until_ms = max_of(until_ms, now_ms + qd_guard_respite_ms(p));
	guard_marks_prolong(g, p, now_ms);
}

/* ---- Check ---- */

/* Return true if the block that was submitted last has a mark for the current membership. */
static bool membership_announced(const struct qd_guard *g)
{
	return g->write.marked && !(g->write.view & ~g->cs.members);
}

/* The first read starts the wait for the marks of dead nodes that are no longer configured, so that
 * those marks have expired before a failover needs a grant. */
bool qd_guard_needs_all_slots(const struct qd_guard *g, const struct qd_params *p, uint64_t now_ms)
{
	if (!g->disk_slots)
		return true;
	if (qd_guard_granted(g, now_ms))
		return false;
	return membership_announced(g) || (qd_guard_conflicting_nodes(g, p) & ~p->nodes);
}

/* Give a grant if the last read justifies one. A grant that has been given stays when a peer writes
 * a conflicting mark later, because that peer's own check finds this node's mark. */
static void grant_try(struct qd_guard *g, const struct qd_params *p)
{
	if (!g->grant.checked || qd_guard_conflicting_nodes(g, p) || qd_guard_outage_blockers(g, p))
		return;
	g->grant.given = true;
	g->grant.alone = g->grant.alone || g->cs.members == qd_bit(p->node_id);
}

/* Return true if the slot holds the block that was submitted last, and its write had completed. */
static bool is_last_write(const struct qd_guard *g, const struct qd_block *b)
{
	if (!g->write.completed || b->state == QD_STATE_EVICTED)
		return false;
	return b->incarnation == g->write.incarnation &&
	       b->ext.heartbeat_seq == g->write.heartbeat_seq;
}

/* Check this node's own slot. Only a block that has been read back extends the deadlines, because a
 * write can complete on a path that leads to another disk. */
static void own_slot_read(struct qd_guard *g, const struct qd_params *p, const struct qd_block *b,
			  uint64_t now_ms)
{
	g->disk_in_use = g->disk_in_use || (b->ext.flags & QD_EXT_IN_USE);
	grant_limit_to_mark(g, p, (b->ext.flags & QD_EXT_VOTING) != 0, b->ext.view);
	if (!is_last_write(g, b))
		return;

	/* Peers restart their wait only for a block with a higher sequence number. */
	if (g->write.heartbeat_seq > g->slot.renewed_seq) {
		g->slot.renewed_seq = g->write.heartbeat_seq;
		g->grant.until_ms = g->write.grant_until_ms;

		/* A cast in outage mode may already have set a later deadline. */
		g->slot.mark_until_ms = max_of(g->slot.mark_until_ms, g->write.mark_until_ms);
	}
	if (now_ms >= g->grant.until_ms)
		return;
	g->grant.checked = membership_announced(g);
}

void qd_guard_observe_read(struct qd_guard *g, const struct qd_params *p,
			   const struct qd_slot *slots, qd_mask disk_slots, uint64_t start_ms,
			   uint64_t now_ms)
{
	const struct qd_slot *own = &slots[p->node_id - 1];
	const bool own_is_valid = own->result == QD_SLOT_OK && own->block.has_ext;

	if (!g->slot.inherited)
		slot_inherit(g, p, own);
	if (disk_slots)
		g->disk_slots = disk_slots;
	guard_marks_keep(g, p);
	for_each_node (id, (p->nodes | disk_slots) & ~qd_bit(p->node_id)) {
		const bool is_heartbeat =
			guard_peer_read(&g->peer[id - 1], &slots[id - 1], start_ms, now_ms);

		guard_doubt_observe_slot(g, id, is_heartbeat);
	}

	/* Peers may have ignored the mark since the grant ended, so only a new check counts. */
	if (now_ms >= g->grant.until_ms)
		grant_revoke(g);
	g->grant.checked = false;
	if (own_is_valid)
		own_slot_read(g, p, &own->block, now_ms);
	guard_outage_observe_read(g, p, own, own_is_valid && is_last_write(g, &own->block));
	guard_doubt_observe_read(g, p, slots);
	if (!disk_slots)
		g->grant.checked = false;
	guard_disk_use_update(g, p);
	grant_try(g, p);
}

/* A fenced peer needs no further read. Its next incarnation must write and read before it votes,
 * and will then find this node's mark. */
void qd_guard_observe_fencing(struct qd_guard *g, const struct qd_params *p, uint32_t id,
			      bool fenced, uint64_t incarnation)
{
	struct qd_guard_peer *peer = &g->peer[id - 1];
	const bool was_fenced = peer->fenced;

	peer->fenced = fenced && peer->incarnation == incarnation;
	if (!peer->fenced || was_fenced)
		return;
	guard_disk_use_update(g, p);
	grant_try(g, p);
}

void qd_guard_observe_power_off(struct qd_guard *g, uint32_t id)
{
	g->process.met |= qd_bit(id);
}
