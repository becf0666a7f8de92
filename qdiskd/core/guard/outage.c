/* SPDX-License-Identifier: BSD-3-Clause */
/* Outage mode: the rules by which a node may cast the vote without a grant from the disk, and by
 * which the other nodes then refrain from voting through the disk. include/qd_guard.h lists the rules,
 * and tests/model/pair.pml and tests/model/majority.pml are their models.
 *
 * No rule depends on a timeout. Whenever a node renounces the right to vote without the disk, the
 * block that says so has a voting mark for any vote that corosync may still count. */
#include "internal.h"

/* The layout of the value that qd_guard_memory() returns. */
#define MEMORY_RELEASED	  2u
#define MEMORY_STOPPED	  4u
#define MEMORY_PEER_SHIFT 3u
#define MEMORY_PEER_MASK  0x7Fu
#define MEMORY_MET	  0x400u
#define MEMORY_RING_SHIFT 11u

/* ---- Counting nodes ---- */

static bool is_pair(qd_mask nodes)
{
	return qd_count(nodes) == 2;
}

/* Return the other node of a pair, or 0 in a cluster of any other size. */
static uint32_t pair_peer(const struct qd_params *p)
{
	return is_pair(p->nodes) ? qd_lowest(guard_peers(p)) : 0;
}

/* ---- Who may vote ---- */

/* Return true if the peers know, for the present list of nodes, that this node may vote without the disk. */
static bool is_ready(const struct qd_guard *g, const struct qd_params *p)
{
	return g->outage.allowed && g->outage.ready && g->outage.nodes == p->nodes;
}

bool qd_guard_outage_ready(const struct qd_guard *g, const struct qd_params *p)
{
	return is_ready(g, p);
}

bool qd_guard_outage_grant(const struct qd_guard *g, const struct qd_params *p)
{
	if (!is_ready(g, p))
		return false;
	if (is_pair(p->nodes))
		return qd_has(g->outage.stopped, pair_peer(p));
	return qd_is_majority(g->cs.members, p->nodes);
}

bool qd_guard_unrivaled(const struct qd_guard *g, const struct qd_params *p)
{
	if (p->watchdog || p->keeps_vote_deadline || !qd_guard_outage_grant(g, p))
		return false;
	if (is_pair(p->nodes))
		return g->cs.members == qd_bit(p->node_id);

	/* Only a minority can be disjoint from such views, and the flag bars it. */
	return g->counted.any && qd_is_majority(g->counted.common, p->nodes);
}

/* Return true if the peer may be voting as one of a pair, should it consider this node stopped. */
static bool may_vote_in_pair(const struct qd_guard *g, const struct qd_params *p, uint32_t id)
{
	const struct qd_guard_peer *peer = &g->peer[id - 1];

	if ((peer->flags & QD_EXT_OUTAGE_MODE) && is_pair(peer->nodes))
		return true;

	/* A peer that has started without the disk could not set the flag, so it is assumed to be
	 * configured like this node. */
	return g->outage.allowed && is_pair(p->nodes) && guard_peer_may_run_qdiskd(g, id);
}

/* Return true if the peer may be voting in a majority that contains no member. The peer's own list of
 * nodes defines that majority, because the lists differ while a node is added or removed. */
static bool may_vote_in_majority(const struct qd_guard *g, const struct qd_params *p, uint32_t id)
{
	const struct qd_guard_peer *peer = &g->peer[id - 1];

	if (peer->fenced)
		return false;
	if ((peer->flags & QD_EXT_OUTAGE_MODE) && qd_is_majority(~g->cs.members, peer->nodes))
		return true;

	/* An unreadable slot may hide the flag. */
	return g->outage.allowed && !peer->readable && qd_is_majority(~g->cs.members, p->nodes);
}

qd_mask qd_guard_outage_blockers(const struct qd_guard *g, const struct qd_params *p)
{
	qd_mask blockers = g->cs.connected ? guard_doubt_blockers(g, p) : 0;

	for_each_node (id, g->cs.connected ? guard_peers(p) & ~g->cs.members : 0) {
		const bool unreleased =
			may_vote_in_pair(g, p, id) && !qd_has(g->outage.released, id);

		/* Both may apply, because the peer may have missed the removal of a third node. */
		if (unreleased || may_vote_in_majority(g, p, id))
			blockers |= qd_bit(id);
	}
	return blockers;
}

/* ---- First-hand news ---- */

/* The peer's daemon has ended while this one ran, and no later daemon of the peer has been read. A
 * later one waits for its release only if it has reason to, so the vote needs the flag too. */
static void peer_has_stopped(struct qd_guard *g, const struct qd_params *p, uint32_t id)
{
	g->outage.released |= qd_bit(id);
	if (is_ready(g, p) && id == pair_peer(p))
		g->outage.stopped = qd_bit(id);
}

/* Give up the news that the peer has stopped, including what the previous daemon has left. */
static void news_drop(struct qd_guard *g)
{
	g->outage.stopped = 0;
	g->outage.inherited &= ~(uint64_t)MEMORY_STOPPED;
}

void qd_guard_observe_stop(struct qd_guard *g, const struct qd_params *p, uint32_t id,
			   uint64_t incarnation)
{
	if (g->peer[id - 1].incarnation != incarnation)
		return;
	peer_has_stopped(g, p, id);
	guard_doubt_end(g, id);
}

void qd_guard_forget_stop(struct qd_guard *g, uint32_t id)
{
	g->outage.stopped &= ~qd_bit(id);
}

/* Return true if the peer's last block cannot be from a daemon that has started since the leave that
 * corosync is reporting now. g->cs is still the state before that report.
 *
 * A daemon registers the quorum device only after one of its messages has been delivered, and that
 * message follows its predecessor's leave. If such a daemon had written the block, the leave would
 * therefore have arrived before any message that this node sent after reading the block. */
static bool block_precedes_leave(const struct qd_guard *g, uint32_t id)
{
	const struct qd_guard_peer *peer = &g->peer[id - 1];

	if (!qd_has(g->cs.members, id) || (peer->flags & QD_EXT_UNREGISTERED))
		return false;
	return peer->changed_ms < g->cs.round_trip_sent_ms;
}

/* A leave also counts if the peer's last block is a shutdown record, because no later daemon has
 * written then. The record must list this node as a member, or the next daemon may inherit a release.
 * It must also have no mark, because the leave may be that of an earlier daemon. */
static void shutdowns_apply(struct qd_guard *g, const struct qd_params *p, qd_mask left)
{
	for_each_node (id, left & guard_peers(p)) {
		const struct qd_guard_peer *peer = &g->peer[id - 1];
		const uint32_t flags = peer->flags & (QD_EXT_LEAVING | QD_EXT_VOTING);

		if (peer->readable && flags == QD_EXT_LEAVING && qd_has(peer->members, p->node_id))
			peer_has_stopped(g, p, id);
	}
}

/* ---- What outlives the daemon ---- */

uint64_t qd_guard_memory(const struct qd_guard *g, const struct qd_params *p)
{
	const uint32_t id = pair_peer(p);
	const uint64_t memory = id << MEMORY_PEER_SHIFT;

	if (!g->cs.connected || qd_has(g->cs.members, id) || g->outage.left_peer)
		return memory;
	return memory | g->cs.ring.seq << MEMORY_RING_SHIFT |
	       (qd_has(g->outage.released, id) ? MEMORY_RELEASED : 0) |
	       (qd_has(g->outage.stopped, id) ? MEMORY_STOPPED : 0) |
	       (qd_has(g->process.met, id) ? MEMORY_MET : 0);
}

void qd_guard_recall(struct qd_guard *g, const struct qd_params *p, uint64_t memory)
{
	if ((memory >> MEMORY_PEER_SHIFT & MEMORY_PEER_MASK) != pair_peer(p))
		return;
	g->outage.inherited = memory;
}

/* Continue where the previous daemon ended, if this node has been alone ever since. The peer can then
 * not have heard that daemon leave. The registration proves that the leave has been delivered. */
static void memory_apply(struct qd_guard *g, const struct qd_params *p,
			 const struct qd_corosync *cs)
{
	const uint64_t memory = g->outage.inherited;

	if (!cs->connected || !cs->registered)
		return;
	g->outage.inherited = 0;
	if (memory >> MEMORY_RING_SHIFT != cs->ring.seq || cs->members != qd_bit(p->node_id))
		return;
	if (memory & MEMORY_RELEASED)
		g->outage.released |= qd_bit(pair_peer(p));
	if (memory & MEMORY_STOPPED)
		peer_has_stopped(g, p, pair_peer(p));

	/* Without the disk, nothing else shows that the peer cannot be counting an earlier corosync. */
	if (memory & MEMORY_MET)
		g->process.met |= qd_bit(pair_peer(p));
}

/* ---- Observations ---- */

/* One of a pair is ready from the start, because it may never get to read its slot. */
void guard_outage_init(struct qd_guard *g, const struct qd_params *p)
{
	g->outage.allowed = p->outage_mode;
	g->outage.announced = g->outage.ready = p->outage_mode && is_pair(p->nodes);
	g->outage.nodes = p->nodes;
}

static void readiness_end(struct qd_guard *g)
{
	g->outage.ready = g->consent.received = false;
	news_drop(g);
}

void qd_guard_allow_outage_mode(struct qd_guard *g, bool allowed)
{
	g->outage.allowed = allowed;
}

void guard_outage_observe_corosync(struct qd_guard *g, const struct qd_params *p,
				   const struct qd_corosync *cs)
{
	for_each_node (id, cs->left & ~g->cs.left & guard_peers(p)) {
		if (block_precedes_leave(g, id))
			peer_has_stopped(g, p, id);
	}
	shutdowns_apply(g, p, cs->left);
	memory_apply(g, p, cs);
}

/* Return true if, by the last read, a majority of this node's list of nodes overlaps every view in
 * which another node may be voting. */
static bool majority_is_unopposed(const struct qd_guard *g, const struct qd_params *p)
{
	for_each_node (id, guard_peers(p)) {
		const struct qd_guard_peer *peer = &g->peer[id - 1];

		if (peer->nodes != p->nodes)
			return false;

		/* A member's mark counts too, because its corosync may still report an old view. */
		if (guard_peer_marked(g, p, id) &&
		    (!peer->readable || qd_is_majority(~peer->view, p->nodes)))
			return false;
	}
	return true;
}

void guard_outage_observe_read(struct qd_guard *g, const struct qd_params *p,
			       const struct qd_slot *own, bool is_last_write)
{
	const uint32_t id = pair_peer(p);

	/* A consent may have changed the list since the last block was submitted. */
	const bool same_list = g->outage.nodes == p->nodes && own->block.ext.nodes == p->nodes;

	if (own->result == QD_SLOT_OK && !(own->block.ext.flags & QD_EXT_OUTAGE_MODE)) {
		/* The peers doubt the slot until it has the flag, so the return of the disk costs no vote. */
		if (!g->consent.received)
			readiness_end(g);
	} else if (is_last_write && g->outage.announced && same_list) {
		g->outage.ready = g->outage.ready || id || majority_is_unopposed(g, p);
		g->consent.received = false;
	}
	for_each_node (other, g->write.incarnation ? guard_peers(p) : 0) {
		if (g->peer[other - 1].releases == qd_incarnation_tag(g->write.incarnation))
			g->outage.released |= qd_bit(other);
	}
	shutdowns_apply(g, p, g->cs.left);
}

/* ---- This node's block ---- */

/* Release the peer's incarnation that was read last. From now on, news of an earlier one is ignored. */
static uint32_t peer_release(struct qd_guard *g, uint32_t id)
{
	news_drop(g);
	return qd_incarnation_tag(g->peer[id - 1].incarnation);
}

void guard_outage_stamp(struct qd_guard *g, const struct qd_params *p, struct qd_block *b)
{
	const uint32_t id = pair_peer(p);

	if (!g->outage.allowed)
		b->ext.flags &= ~(uint32_t)QD_EXT_OUTAGE_MODE;
	g->outage.announced = (b->ext.flags & QD_EXT_OUTAGE_MODE) != 0;
	if (!g->outage.announced || g->outage.nodes != p->nodes)
		readiness_end(g);
	g->outage.nodes = p->nodes;
	b->ext.releases = qd_has(b->online, id) ? peer_release(g, id) : 0;
	if ((b->ext.flags & QD_EXT_LEAVING) && qd_has(g->cs.members, id))
		g->outage.left_peer = true;
}
