/* SPDX-License-Identifier: BSD-3-Clause */
/* The guard's picture of the other slots: which peers have a voting mark, when a mark expires, and
 * whether all nodes use this disk. */
#include <string.h>

#include "internal.h"

/* Larger advertised values are ignored, so that no peer can cause an endless wait. */
#define VOTE_LIFETIME_MS_MAX 600000u
#define INTERVAL_MS_MAX	     60000u

/* A block without an extension is believed after this many reads, because a block that is being
 * written can look the same. */
#define PLAIN_READS_NEEDED 2u

/* ---- Reading a slot ---- */

/* Return true if a block without an extension is complete, and is not a torn block that has lost
 * its mark. */
static bool plain_block_is_complete(const struct qd_guard_peer *peer, const struct qd_block *b)
{
	/* CMAN's master writes an eviction notice into the victim's slot. */
	if (b->state == QD_STATE_EVICTED)
		return peer->plain_reads == PLAIN_READS_NEEDED;

	/* A peer that has written an extension before does not run CMAN. */
	if (peer->interval_ms)
		return false;

	/* The slot has never been used, or CMAN writes it. */
	return b->incarnation == 0 || peer->plain_reads == PLAIN_READS_NEEDED;
}

/* Return true if the block replaces the one that is remembered for the peer. */
static bool is_newer(const struct qd_guard_peer *peer, const struct qd_block *b)
{
	/* CMAN's eviction notice says nothing about the victim's vote, so the last mark remains. */
	if (b->state == QD_STATE_EVICTED && !b->has_ext && peer->incarnation)
		return false;
	if (b->incarnation != peer->incarnation)
		return true;

	/* A sequence number that goes backward comes from a stale read or a delayed write. */
	return b->ext.heartbeat_seq > peer->heartbeat_seq;
}

static void block_remember(struct qd_guard_peer *peer, const struct qd_block *b, uint64_t now_ms)
{
	peer->changed_ms = now_ms;
	peer->fenced = false;
	peer->incarnation = b->incarnation;
	peer->heartbeat_seq = b->ext.heartbeat_seq;
	peer->flags = b->ext.flags;
	peer->quorum = b->ext.quorum;
	peer->interval_ms = b->ext.interval_ms;
	peer->vote_lifetime_ms = b->ext.vote_lifetime_ms;
	peer->view = b->ext.view;
	peer->releases = b->ext.releases;
	peer->members = b->ext.members;
	peer->nodes = b->ext.nodes;
	peer->ring = b->ext.ring;
}

bool guard_peer_read(struct qd_guard_peer *peer, const struct qd_slot *slot, uint64_t start_ms,
		     uint64_t now_ms)
{
	const bool valid = slot->result == QD_SLOT_OK;
	const bool plain = valid && !slot->block.has_ext;
	const bool was_unreadable = peer->read_ms && !peer->readable;
	const uint64_t incarnation = peer->incarnation, heartbeat_seq = peer->heartbeat_seq;

	peer->plain_reads = plain ? (uint8_t)min_of(peer->plain_reads + 1u, PLAIN_READS_NEEDED) : 0;
	peer->readable = plain ? plain_block_is_complete(peer, &slot->block) : valid;
	peer->read_ms = start_ms;
	if (peer->readable && is_newer(peer, &slot->block))
		block_remember(peer, &slot->block, now_ms);
	if (!peer->readable && (!was_unreadable || slot->digest != peer->digest)) {
		peer->digest = slot->digest;
		peer->digest_since_ms = now_ms;
	}
	return peer->incarnation == incarnation && peer->heartbeat_seq > heartbeat_seq;
}

bool guard_peer_may_run_qdiskd(const struct qd_guard *g, uint32_t id)
{
	const struct qd_guard_peer *peer = &g->peer[id - 1];

	return !peer->readable || peer->interval_ms || (!peer->incarnation && g->disk_in_use);
}

/* ---- Marks and their expiry ---- */

/* Return true if the slot is unreadable and must be assumed to hide a mark. Damage to a slot that no
 * configured node uses must not stop the cluster, so there the last valid block counts instead. */
static bool may_hide_mark(const struct qd_guard *g, const struct qd_params *p, uint32_t id)
{
	return !g->peer[id - 1].readable && qd_has(p->nodes, id);
}

uint64_t qd_guard_expiry_wait_ms(const struct qd_guard *g, const struct qd_params *p, uint32_t id)
{
	uint64_t lifetime_ms = qd_vote_lifetime_ms(p), interval_ms = p->timings.interval_ms;

	for_each_node (other, id ? qd_bit(id) : guard_peers(p)) {
		const struct qd_guard_peer *peer = &g->peer[other - 1];

		if (peer->vote_lifetime_ms <= VOTE_LIFETIME_MS_MAX)
			lifetime_ms = max_of(lifetime_ms, peer->vote_lifetime_ms);
		if (peer->interval_ms <= INTERVAL_MS_MAX)
			interval_ms = max_of(interval_ms, peer->interval_ms);
	}
	return qd_with_drift_ms(&p->timings, lifetime_ms) + 2 * interval_ms;
}

/* Return when the peer's mark expires if this node is not paused. */
static uint64_t regular_expiry_ms(const struct qd_guard *g, const struct qd_params *p, uint32_t id)
{
	const struct qd_guard_peer *peer = &g->peer[id - 1];
	const uint64_t lease_ms = qd_with_drift_ms(&p->timings, p->lease_ms);

	/* The owner can renew a mark only by changing the bytes of its slot, whether or not they are
	 * readable here. They may hide a lease, and the longest timings known here. */
	if (may_hide_mark(g, p, id))
		return peer->digest_since_ms + qd_guard_expiry_wait_ms(g, p, 0) + lease_ms;
	return peer->changed_ms + qd_guard_expiry_wait_ms(g, p, id) +
	       (peer->flags & QD_EXT_SURVIVOR_LEASE ? lease_ms : 0);
}

uint64_t qd_guard_mark_expiry_ms(const struct qd_guard *g, const struct qd_params *p, uint32_t id)
{
	return max_of(regular_expiry_ms(g, p, id), g->peer[id - 1].respite_until_ms);
}

bool guard_peer_marked(const struct qd_guard *g, const struct qd_params *p, uint32_t id)
{
	const struct qd_guard_peer *peer = &g->peer[id - 1];

	if (peer->fenced)
		return false;
	if (!(peer->flags & QD_EXT_VOTING) && !may_hide_mark(g, p, id))
		return false;
	if (qd_has(g->kept, id))
		return true;

	/* Only a read that began after the expiry proves that the mark was not renewed. */
	return peer->read_ms < qd_guard_mark_expiry_ms(g, p, id);
}

/* The owner's respite is half of its device_timeout, which is a part of its vote_lifetime. */
void guard_marks_prolong(struct qd_guard *g, const struct qd_params *p, uint64_t now_ms)
{
	const qd_mask others = (p->nodes | g->disk_slots) & ~qd_bit(p->node_id);

	for_each_node (id, others) {
		if (guard_peer_marked(g, p, id))
			g->peer[id - 1].respite_until_ms =
				now_ms + qd_guard_expiry_wait_ms(g, p, id) / 2;
	}
}

void qd_guard_keep_marks(struct qd_guard *g, qd_mask nodes)
{
	g->keeps = nodes;
}

void guard_marks_keep(struct qd_guard *g, const struct qd_params *p)
{
	qd_mask kept = 0;

	for_each_node (id, g->keeps)
		kept |= guard_peer_marked(g, p, id) ? qd_bit(id) : 0;
	g->kept = kept;
}

bool qd_guard_mark_conflicts(const struct qd_guard *g, const struct qd_params *p, uint32_t id)
{
	const struct qd_guard_peer *peer = &g->peer[id - 1];

	/* Each view of a member contains that member, and so overlaps this membership. */
	if (qd_has(g->cs.members, id))
		return false;
	if (!guard_peer_marked(g, p, id))
		return false;
	if (may_hide_mark(g, p, id))
		return true;

	/* A removed node's last mark stays on the disk, and must not delay every later start. A
	 * daemon refuses to start while an unconfigured node runs, so restarts need no check here. */
	if (!qd_has(p->nodes, id))
		return !(peer->view & g->cs.members);
	return !(peer->view & guard_members_known_to(g, p, id));
}

qd_mask qd_guard_conflicting_nodes(const struct qd_guard *g, const struct qd_params *p)
{
	qd_mask nodes = 0;

	for_each_node (id, (p->nodes | g->disk_slots) & ~qd_bit(p->node_id)) {
		if (qd_guard_mark_conflicts(g, p, id))
			nodes |= qd_bit(id);
	}
	return nodes;
}

/* ---- A fresh disk ---- */

/* A node that is moved to a new disk alone would find no marks there, while the other nodes keep
 * using the old disk. A disk therefore gives no vote until every configured node has written to it
 * or is known to be fenced. From then on the blocks carry QD_EXT_IN_USE, so adding a node later has
 * no effect. See doc/protocol.txt, "Fresh disk". */
void guard_disk_use_update(struct qd_guard *g, const struct qd_params *p)
{
	bool missing = false;

	if (g->disk_in_use || !g->slot.inherited)
		return;
	for_each_node (id, guard_peers(p)) {
		const struct qd_guard_peer *peer = &g->peer[id - 1];

		/* CMAN has no such flag, so any block of a CMAN node is proof. */
		const bool cman = peer->incarnation && !peer->interval_ms;

		g->disk_in_use = g->disk_in_use || cman || (peer->flags & QD_EXT_IN_USE);
		missing = missing || (!peer->incarnation && !peer->fenced);
	}
	g->disk_in_use = g->disk_in_use || !missing;
}
