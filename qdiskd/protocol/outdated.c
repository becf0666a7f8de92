/* SPDX-License-Identifier: BSD-3-Clause */
/* Keeps a partition whose data may be outdated from starting without the nodes that ran last.
 *
 * Every block repeats the last quorate membership that its node knows of. A partition in which no node
 * has been quorate since it booted must contain a member of that membership. Otherwise its nodes stay
 * in QD_STATE_NONE, in which they neither vote, bid nor fence, and outrank no other node.
 *
 * The records are ordered by a generation, which each change increments. Wall clocks may be wrong, and
 * the ring IDs of nodes that have not met cannot be compared.
 *
 * This file only withholds votes and fencing, so the vote guard does not depend on it. See
 * qdisk-protocol(7), "Outdated nodes". */
#include "internal.h"

/* Return the members, without those that have since been seen in a newer membership elsewhere. Corosync
 * needs several seconds to notice that they have left. */
static qd_mask present_members(const struct qd_state *s)
{
	qd_mask members = s->cs.members;

	for_each_node (id, s->cs.members & peers(s)) {
		if (peer_of(s, id)->heartbeat_seen && has_left_for_newer_membership(s, id))
			members &= ~qd_bit(id);
	}
	return members;
}

/* ---- The record ---- */

/* Merge `other` into `newest`. Two nodes may write different records of one generation at the same
 * time. Their order is unknown, so only the nodes that are in both are certain to be up to date. */
static void record_merge(struct qd_last_quorate *newest, struct qd_last_quorate other)
{
	if (other.generation > newest->generation)
		*newest = other;
	else if (other.generation == newest->generation)
		newest->members &= other.members;
}

/* Return the members that this node's block must record, if the newest record has `recorded`.
 *
 * Corosync may still report a view as quorate after some of its members have gone on without this
 * node, and their blocks need not show that. Only a recorded node may therefore add others to a
 * recorded one. A quorate view without any recorded node cannot be such a view, because two
 * disjoint views are never both quorate. */
static qd_mask members_to_record(const struct qd_state *s, qd_mask recorded)
{
	const struct qd_corosync *cs = &s->cs;

	if (!cs_usable(cs) || !cs->quorate || cs->syncing || cs->view != present_members(s))
		return recorded;
	if (qd_has(recorded, s->params.node_id) || !(recorded & cs->view))
		return cs->view;
	return recorded & cs->view;
}

/* A change counts only once it is on the disk. A node whose writes fail would otherwise run ahead of
 * the generations of the others, and its outdated record would win when it can write again. */
void last_quorate_update(struct qd_state *s, const struct qd_input *in)
{
	struct qd_last_quorate *newest = &s->outdated.newest;
	qd_mask members;

	if (s->own.completed)
		record_merge(newest, s->own.block.ext.last_quorate);
	for_each_node (id, s->params.nodes) {
		const struct qd_slot *slot = &in->slots[id - 1];

		if (slot->result == QD_SLOT_OK && slot->block.has_ext)
			record_merge(newest, slot->block.ext.last_quorate);
	}
	members = members_to_record(s, newest->members);
	s->outdated.to_write = (struct qd_last_quorate){
		.generation = newest->generation + (members != newest->members),
		.members = members,
	};
}

/* ---- The wait ---- */

/* Return true if a node of this partition need not wait. A block from another membership may be from
 * before its node's reboot. */
static bool partition_is_exempt(const struct qd_state *s)
{
	if (s->outdated.exempt)
		return true;
	for_each_node (id, s->cs.members & peers(s)) {
		const struct qd_peer *m = peer_of(s, id);

		if (m->heartbeat_seen && (m->block.ext.flags & QD_EXT_WAS_QUORATE) &&
		    qd_ring_id_equal(m->block.ext.ring, s->cs.ring))
			return true;
	}
	return false;
}

/* Return the nodes outside this partition that may have newer data than all of its members. */
static qd_mask newer_nodes(const struct qd_state *s)
{
	const qd_mask present = present_members(s), absent = peers(s) & ~present;
	const qd_mask recorded = s->outdated.newest.members & s->params.nodes;
	qd_mask nodes = recorded & present ? 0 : recorded & absent;

	/* The records conflict, or their nodes have been removed, so any node may be the newest. */
	if (s->outdated.newest.generation && !recorded)
		return absent;

	/* A slot that cannot be read may hold a newer record. */
	for_each_node (id, absent)
		nodes |= peer_of(s, id)->readable ? 0 : qd_bit(id);
	return nodes;
}

void outdated_update(struct qd_state *s)
{
	if (s->cs.connected && s->cs.quorate)
		s->outdated.exempt = true;
	if (!s->params.wait_for_last || !s->cs.members || partition_is_exempt(s))
		s->outdated.awaited = 0;
	else
		s->outdated.awaited = newer_nodes(s);
}

/* ---- What outlives the daemon ---- */

/* The guard's value reaches this bit only with a ring ID that corosync never attains. */
#define MEMORY_EXEMPT ((uint64_t)1 << 63)

uint64_t qd_memory(const struct qd_state *s)
{
	return (qd_guard_memory(&s->guard, &s->params) & ~MEMORY_EXEMPT) |
	       (s->outdated.exempt ? MEMORY_EXEMPT : 0);
}

void qd_recall(struct qd_state *s, uint64_t memory)
{
	s->outdated.exempt = (memory & MEMORY_EXEMPT) != 0;
	qd_guard_recall(&s->guard, &s->params, memory & ~MEMORY_EXEMPT);
}
