/* SPDX-License-Identifier: BSD-3-Clause */
/* The startup wait: decides for which absent nodes a starting partition waits.
 *
 * A partition is starting if none of its nodes has been quorate since its corosync started. One
 * without a majority also becomes one when its Pacemaker starts again. While it waits, its
 * nodes stay in QD_STATE_NONE, in which they neither vote, bid nor fence, and outrank no other
 * node. It waits for two kinds of node:
 *
 *   - Nodes that would otherwise be fenced, although nobody has seen them fail. They may be booting,
 *     or an administrator may be working on them.
 *   - Nodes that may have newer data. Every block repeats the last quorate membership that its node
 *     knows of, and the partition must contain a member of it. The records are ordered by a
 *     generation, which each change increments. Wall clocks may be wrong, and the ring IDs of nodes
 *     that have not met cannot be compared.
 *
 * This file only withholds votes and fencing, so the vote guard does not depend on it. See
 * doc/protocol.txt, "Startup wait". */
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

/* The first block that a daemon finds in its slot is the last one of its predecessor. */
static void crash_note(struct qd_state *s, const struct qd_slot *own)
{
	if (!s->self.heartbeat_seq)
		s->starting.crashed = own->result == QD_SLOT_OK && own->block.has_ext &&
				      own->block.incarnation &&
				      !(own->block.ext.flags & QD_EXT_LEAVING);
}

/* A change counts only once it is on the disk. A node whose writes fail would otherwise run ahead of
 * the generations of the others, and its outdated record would win when it can write again. */
void last_quorate_update(struct qd_state *s, const struct qd_input *in)
{
	struct qd_last_quorate *newest = &s->starting.newest;
	qd_mask members;

	crash_note(s, &in->slots[s->params.node_id - 1]);
	if (s->own.completed)
		record_merge(newest, s->own.block.ext.last_quorate);
	for_each_node (id, s->params.nodes) {
		const struct qd_slot *slot = &in->slots[id - 1];

		if (slot->result == QD_SLOT_OK && slot->block.has_ext)
			record_merge(newest, slot->block.ext.last_quorate);
	}
	members = members_to_record(s, newest->members);
	s->starting.to_write = (struct qd_last_quorate){
		.generation = newest->generation + (members != newest->members),
		.members = members,
	};
}

/* ---- The wait ---- */

/* Return true if a node of this partition has been quorate since its corosync started. A block from
 * another membership may be from before that start. */
static bool partition_was_quorate(const struct qd_state *s)
{
	if (s->starting.was_quorate)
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
	const qd_mask recorded = s->starting.newest.members & s->params.nodes;
	qd_mask nodes = recorded & present ? 0 : recorded & absent;

	if (!s->params.wait_for_last || s->starting.data_accepted)
		return 0;

	/* The records conflict, or their nodes have been removed, so any node may be the newest. */
	if (s->starting.newest.generation && !recorded)
		return absent;

	/* A slot that cannot be read may hold a newer record. */
	for_each_node (id, absent)
		nodes |= peer_of(s, id)->readable ? 0 : qd_bit(id);
	return nodes;
}

/* Return true if the peer has shut down, or if its slot, which may show that, has not been read. A
 * fenced peer has failed instead, and must not keep the survivor down until it is repaired. */
static bool may_be_down_on_purpose(const struct qd_peer *m)
{
	return !m->slot_read || peer_has_shut_down(m);
}

/* Return the absent nodes for which only their arrival or the administrator ends the wait. A node that has
 * crashed has no administrator at hand, and its services must come back. That holds only if it was quorate
 * after the other had left, because a peer may have served on without qdiskd or without the disk. */
static qd_mask spared_without_limit(const struct qd_state *s, const struct qd_input *in,
				    qd_mask absent)
{
	const qd_mask last = s->starting.newest.members;
	qd_mask nodes = 0;

	if (s->params.startup_fence_delay_ms == QD_NEVER ||
	    in->fencing.startup == QD_STARTUP_FORBIDS_FENCING)
		return absent;
	if (s->starting.crashed && qd_has(last, s->params.node_id))
		absent &= last;
	for_each_node (id, absent)
		nodes |= may_be_down_on_purpose(peer_of(s, id)) ? qd_bit(id) : 0;
	return nodes;
}

/* Return the nodes whose confirmation counts. While the wait lasts, Pacemaker must still know of it too.
 * Afterward, this node may have fenced them itself, which must not begin another wait. */
static qd_mask confirmed_nodes(const struct qd_state *s)
{
	const qd_mask forgotten = s->starting.told & s->means.unclean;

	return s->starting.confirmed & ~(s->starting.awaited ? forgotten : 0);
}

/* Return the peers whose slots were last written by CMAN's qdiskd. They cannot join this corosync
 * until they have been migrated, which may be long after the services have moved here. */
static qd_mask cman_nodes(const struct qd_state *s)
{
	qd_mask nodes = 0;

	for_each_node (id, peers(s)) {
		const struct qd_peer *m = peer_of(s, id);

		if (m->readable && m->block.incarnation && !m->block.has_ext)
			nodes |= qd_bit(id);
	}
	return nodes;
}

/* Find the absent nodes that must not be fenced yet. A majority spares none, because it would start
 * without a quorum disk too. */
static void spared_update(struct qd_state *s, const struct qd_input *in)
{
	const qd_mask present = present_members(s);
	const qd_mask absent = peers(s) & ~present & ~confirmed_nodes(s) & ~cman_nodes(s);

	if (!s->params.startup_fence_delay_ms || in->fencing.startup == QD_STARTUP_NOTHING_FENCES)
		return;
	if (qd_is_majority(present, s->params.nodes))
		return;
	s->starting.spared = spared_without_limit(s, in, absent);
	s->starting.unlimited = s->starting.spared != 0;
	for_each_node (id, absent) {
		if (in->now_ms - peer_of(s, id)->absent_since_ms < s->params.startup_fence_delay_ms)
			s->starting.spared |= qd_bit(id);
	}
}

/* Return true if Pacemaker starts in a partition that would have no quorum without the disk. It
 * does not know that the absent nodes were stopped or fenced, and would reset them. The last node
 * of a pair is exempt, because it does the same with two_node. */
static bool pacemaker_starts_without_majority(const struct qd_state *s, const struct qd_input *in)
{
	if (!s->params.startup_fence_delay_ms || in->fencing.startup != QD_STARTUP_FENCES)
		return false;
	if (!in->fencing.pacemaker_starts || !s->cs.members)
		return false;
	return qd_count(s->params.nodes) != 2 && !qd_is_majority(s->cs.members, s->params.nodes);
}

/* Reset the absence timers of these peers, so that the next wait for them starts from zero. */
static void absences_end(struct qd_state *s, qd_mask nodes)
{
	s->starting.confirmed &= ~(s->starting.tracked & nodes);
	s->starting.tracked &= ~nodes;
}

/* Record that this node is quorate, or make it a starting node again. */
static void quorum_track(struct qd_state *s, const struct qd_input *in)
{
	if (!pacemaker_starts_without_majority(s, in)) {
		s->starting.was_quorate |= s->cs.connected && s->cs.quorate;
		s->starting.crashed &= !s->starting.was_quorate;
	} else if (s->starting.was_quorate) {
		s->starting.was_quorate = false;
		absences_end(s, peers(s));
	}
}

/* Forget what held only for an earlier corosync process, and record what this one has reached. */
static void corosync_track(struct qd_state *s)
{
	const struct qd_corosync *cs = &s->cs;

	if (cs->connected ? cs->instance != s->starting.instance : cs->process_exited) {
		s->starting.instance = cs->instance;
		s->starting.was_quorate = s->starting.joined = s->starting.data_accepted = false;
		absences_end(s, peers(s));
	}
	s->starting.joined |= (peers(s) & ~cs->members) == 0;
}

/* Restart the wait for a peer whenever it is a member or has a new incarnation. A fencing that precedes
 * the first membership counts for the wait that begins with it. */
static void absences_track(struct qd_state *s, uint64_t now_ms)
{
	const qd_mask absent = s->cs.members ? peers(s) & ~s->cs.members : 0;

	absences_end(s, ~absent);
	s->starting.confirmed &= ~s->cs.members;
	for_each_node (id, peers(s)) {
		struct qd_peer *m = peer_mut(s, id);

		if (m->absent_incarnation != m->block.incarnation)
			s->starting.confirmed &= ~qd_bit(id);
		else if (qd_has(s->starting.tracked, id))
			continue;
		m->absent_since_ms = now_ms;
		m->absent_incarnation = m->block.incarnation;
	}
	s->starting.tracked = absent;
}

void startup_wait_update(struct qd_state *s, const struct qd_input *in)
{
	corosync_track(s);
	quorum_track(s, in);
	absences_track(s, in->now_ms);
	s->starting.newer = s->starting.spared = 0;
	s->starting.unlimited = false;
	if (s->cs.members && !partition_was_quorate(s)) {
		s->starting.newer = newer_nodes(s);
		spared_update(s, in);
	}
	s->starting.awaited = s->starting.newer | s->starting.spared;
}

/* ---- What outlives the daemon ---- */

/* The layout of qd_memory.startup. Its low half is corosync's instance. */
#define MEMORY_WAS_QUORATE ((uint64_t)1 << 32)
#define MEMORY_JOINED	   ((uint64_t)1 << 33)

struct qd_memory qd_memory(const struct qd_state *s)
{
	return (struct qd_memory){
		.guard = qd_guard_memory(&s->guard, &s->params),
		.startup = s->starting.instance |
			   (s->starting.was_quorate ? MEMORY_WAS_QUORATE : 0) |
			   (s->starting.joined ? MEMORY_JOINED : 0),
	};
}

void qd_recall(struct qd_state *s, struct qd_memory memory)
{
	s->starting.instance = (uint32_t)memory.startup;
	s->starting.was_quorate = (memory.startup & MEMORY_WAS_QUORATE) != 0;
	s->starting.joined = (memory.startup & MEMORY_JOINED) != 0;
	qd_guard_recall(&s->guard, &s->params, memory.guard);
}
