/* SPDX-License-Identifier: BSD-3-Clause */
/* Readiness without the disk in a cluster of three or more nodes: the rule "consent" of
 * include/qd_guard.h. tests/model/consent.pml is its model.
 *
 * The flag in a node's slot keeps every minority from voting beside that node's majority. A node that
 * cannot write the flag asks all other nodes to act as if it had: they doubt its slot. The doubt must
 * outlive a daemon, so a new one doubts all slots until it has evidence that it need not. */
#include "internal.h"

/* What the next read must bring toward the end of a doubt. A node submits no block without the flag while
 * it is ready, and a block that it submits after its request voids the consent. Any block that is newer
 * than the consent therefore shows the truth. */
enum evidence {
	ANY_RESULT, /* that read may have begun before the consent */
	ANY_BLOCK,
	FIRST_HEARTBEAT, /* its write may have been on the way since before the consent */
	SECOND_HEARTBEAT,
	ENOUGH,
};

static bool has_majority_rule(const struct qd_params *p)
{
	return qd_count(p->nodes) > 2;
}

/* ---- The doubt ---- */

static void doubt_begin(struct qd_guard *g, const struct qd_params *p, qd_mask nodes,
			enum evidence needed)
{
	g->consent.doubted |= nodes;
	for_each_node (id, nodes) {
		g->peer[id - 1].doubt_nodes = p->nodes;
		g->peer[id - 1].doubt_evidence = (uint8_t)needed;
	}
}

void guard_doubt_end(struct qd_guard *g, uint32_t id)
{
	g->consent.doubted &= ~qd_bit(id);
	g->consent.given &= ~qd_bit(id);
}

void guard_consent_init(struct qd_guard *g, const struct qd_params *p)
{
	if (p->outage_mode && has_majority_rule(p))
		doubt_begin(g, p, guard_peers(p), ANY_BLOCK);
}

void qd_guard_set_diskless_start(struct qd_guard *g)
{
	g->consent.diskless_start = true;
}

/* A reload of this node alone ends no doubt. But where the fence devices rule outage mode out, they do so
 * for all nodes, and no fencing would end one. Only this daemon's own consent counts there. */
qd_mask qd_guard_doubted(const struct qd_guard *g, const struct qd_params *p)
{
	const bool ruled_out = p->outage_mode && !g->outage.allowed;
	qd_mask doubted = 0;

	for_each_node (id, guard_peers(p) & (ruled_out ? g->consent.given : g->consent.doubted))
		doubted |= guard_peer_may_run_qdiskd(g, id) ? qd_bit(id) : 0;
	return doubted;
}

qd_mask guard_doubt_blockers(const struct qd_guard *g, const struct qd_params *p)
{
	qd_mask blockers = 0;

	for_each_node (id, qd_guard_doubted(g, p) & ~g->cs.members) {
		if (qd_is_majority(~g->cs.members, g->peer[id - 1].doubt_nodes))
			blockers |= qd_bit(id);
	}
	return blockers;
}

/* ---- The end of a doubt ---- */

void guard_doubt_observe_slot(struct qd_guard *g, uint32_t id, bool is_heartbeat)
{
	struct qd_guard_peer *peer = &g->peer[id - 1];

	if (!qd_has(g->consent.doubted, id))
		return;
	if (peer->doubt_evidence == ANY_RESULT || is_heartbeat ||
	    (peer->doubt_evidence == ANY_BLOCK && peer->readable))
		peer->doubt_evidence++;
	if (peer->doubt_evidence == ENOUGH)
		guard_doubt_end(g, id);
}

/* Return true if the slot has a block from the current membership, and that lacks a node. No consent can
 * have been given since that block was submitted. */
static bool is_from_incomplete_ring(const struct qd_guard *g, const struct qd_params *p,
				    const struct qd_slot *slot)
{
	const struct qd_status_ext *ext = &slot->block.ext;

	if (slot->result != QD_SLOT_OK || !g->cs.connected || !(p->nodes & ~g->cs.members))
		return false;
	return qd_ring_id_equal(ext->ring, g->cs.ring) && ext->nodes == p->nodes;
}

/* Return true if this is the first read, and no daemon of this node has taken part in a consent since the
 * shutdown record in the slot. See takes_part(). */
static bool is_last_record(const struct qd_guard *g, const struct qd_slot *own)
{
	if (g->consent.has_read || g->consent.diskless_start)
		return false;
	return own->result == QD_SLOT_OK && (own->block.ext.flags & QD_EXT_LEAVING);
}

static bool own_slot_is_current(const struct qd_guard *g, const struct qd_params *p,
				const struct qd_slot *own)
{
	return is_last_record(g, own) || is_from_incomplete_ring(g, p, own);
}

bool guard_may_have_voted_by_consent(const struct qd_guard *g, const struct qd_params *p,
				     const struct qd_slot *own)
{
	return g->outage.allowed && has_majority_rule(p) && !own_slot_is_current(g, p, own);
}

/* Return true if a block shows that its writer had no doubt, and no consent has been given since. */
static bool some_block_rules_out_consent(const struct qd_guard *g, const struct qd_params *p,
					 const struct qd_slot *slots)
{
	for_each_node (id, p->nodes) {
		const struct qd_slot *slot = &slots[id - 1];
		const bool is_current = id == p->node_id ? own_slot_is_current(g, p, slot)
							 : is_from_incomplete_ring(g, p, slot);

		if (is_current && !(slot->block.ext.flags & QD_EXT_DOUBTS))
			return true;
	}
	return false;
}

void guard_doubt_observe_read(struct qd_guard *g, const struct qd_params *p,
			      const struct qd_slot *slots)
{
	const bool needless = g->consent.doubted && some_block_rules_out_consent(g, p, slots);

	g->consent.has_read = true;
	for_each_node (id, needless ? g->consent.doubted : 0) {
		if (g->peer[id - 1].doubt_nodes != p->nodes)
			continue;
		guard_doubt_end(g, id);

		/* The writer may have seen a flag that is newer than this read's copy of that slot. */
		g->grant.checked = false;
	}
}

void guard_consent_stamp(struct qd_guard *g, const struct qd_params *p, struct qd_status_ext *ext)
{
	if (g->consent.doubted & p->nodes)
		ext->flags |= QD_EXT_DOUBTS;
	g->consent.retired = g->consent.retired || (ext->flags & QD_EXT_LEAVING);
}

/* ---- The consent ---- */

/* Return true if this node may ask for consent or give it.
 *
 * The next daemon must not take a shutdown record for the last word then. The sync phase must be over, so
 * that corosync counts no vote in an older view. All who take part in one membership have it as their list
 * of nodes, so their lists are the same. */
static bool takes_part(const struct qd_guard *g, const struct qd_params *p)
{
	if (!g->outage.allowed || !has_majority_rule(p))
		return false;
	if (g->consent.retired || !(g->consent.has_written || g->consent.diskless_start))
		return false;
	return g->cs.members == p->nodes && !g->cs.syncing;
}

bool qd_guard_needs_consent(const struct qd_guard *g, const struct qd_params *p)
{
	return takes_part(g, p) && !qd_guard_outage_ready(g, p);
}

qd_mask qd_guard_consent(struct qd_guard *g, const struct qd_params *p, qd_mask asking)
{
	const qd_mask nodes = takes_part(g, p) ? asking & guard_peers(p) : 0;

	doubt_begin(g, p, nodes, ANY_RESULT);
	g->consent.given |= nodes;

	/* Those nodes will not check this node's mark, so its next membership needs a check of its own. */
	if (nodes)
		g->grant.alone = false;
	return nodes;
}

/* Return true if the peers' doubts no longer cover this node. They hold for one list of nodes, and a
 * daemon of qdisk 1.0.0 has none. */
static bool consent_is_void(const struct qd_guard *g, const struct qd_params *p, qd_mask nodes)
{
	return nodes != p->nodes || (g->cs.announced.old & g->cs.members);
}

void guard_consent_observe_corosync(struct qd_guard *g, const struct qd_params *p)
{
	const struct qd_consent *consent = &g->cs.consent;

	if (g->consent.received && consent_is_void(g, p, g->outage.nodes))
		g->outage.ready = g->consent.received = false;
	if (!g->outage.allowed || qd_guard_outage_ready(g, p) ||
	    consent_is_void(g, p, consent->nodes))
		return;
	if (consent->asked_ms <= g->write.submitted_ms)
		return;
	g->outage.announced = g->outage.ready = g->consent.received = true;
	g->outage.nodes = p->nodes;
}
