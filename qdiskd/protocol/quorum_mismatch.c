/* Two checks that keep the quorum disk from making a second partition quorate.
 *
 * Quorum mismatch. All nodes normally compute the same quorum. They differ while a configuration
 * change is in progress, or if a node has missed one. A partition that is quorate by its own
 * configuration does not need the quorum disk, and may have stopped writing to it. For example, two
 * of three nodes remove the disk from their configuration while the third is cut off. Their two
 * votes are now a quorum, and the third node would find no voting marks and take the disk's votes.
 *
 * Each block therefore advertises its node's quorum, and no node votes while the nodes outside its
 * partition could reach a quorum that one of them advertises. With identical configurations this
 * never blocks a partition that could be quorate. See qdisk-rules(7), "Nodes that count otherwise".
 *
 * Recent restart of corosync: see the second half of this file. */
#include "internal.h"

/* Return the smallest quorum that the local corosync may use, now or after a reload: the
 * configured one or the reported one. The argument is the reported quorum, or 0 if it is
 * unknown. */
static uint32_t own_quorum(const struct qd_state *s, uint32_t reported)
{
	uint32_t configured = s->params.expected / 2 + 1;

	return reported && reported < configured ? reported : configured;
}

/* Return true if corosync has reported its quorum. Until then, the value in this node's slot is
 * used instead. */
static bool quorum_is_reported(const struct qd_state *s)
{
	return s->cs.connected && s->cs.quorum;
}

bool quorum_reduced(const struct qd_state *s)
{
	return advertised_quorum(s) < s->own.recorded_quorum;
}

bool quorum_reduction_unpublished(const struct qd_state *s)
{
	return quorum_is_reported(s) && quorum_reduced(s);
}

uint32_t effective_quorum(const struct qd_state *s)
{
	return s->cs.quorum > s->own.recorded_quorum ? s->cs.quorum : s->own.recorded_quorum;
}

uint32_t advertised_quorum(const struct qd_state *s)
{
	return own_quorum(s, quorum_is_reported(s) ? s->cs.quorum : s->own.recorded_quorum);
}

uint32_t count_votes(const struct qd_params *p, qd_mask nodes)
{
	uint32_t votes = 0;

	for_each_node (id, nodes)
		votes += qd_has(p->nodes, id) ? p->node_votes[id - 1] : 1;
	return votes;
}

/* ---- Recently restarted corosync ---- */

/* When corosync restarts on a node, the other nodes keep counting its previous instance as a
 * member until they form a new membership. If the network fails in that period, the node is counted
 * on both sides: in the others' old view, and in its own new partition. The old view may be quorate
 * without the disk, so no voting mark need reveal it. For vote_expiry_wait after a restart, a node
 * therefore sets QD_EXT_COROSYNC_RESTARTED, and a partition that needs such nodes for its quorum
 * waits. See qdisk-rules(7), "A node that has just started".
 *
 * Return true unless the first ring ID seen on this connection is the one that the previous
 * daemon recorded, which proves that corosync kept running. */
static bool has_restarted(const struct qd_state *s)
{
	return s->cs.connected && !qd_ring_id_equal(s->membership.first, s->membership.past);
}

bool corosync_recently_restarted(const struct qd_state *s, uint64_t now_ms)
{
	return has_restarted(s) && now_ms - s->membership.first_ms < vote_expiry_wait_ms(s, NULL);
}

/* The ring ID in the peer's block proves nothing here: its corosync keeps reporting the old view
 * until it has completed a sync phase with the local one. */
bool view_predates_restart(const struct qd_state *s, uint32_t id)
{
	return has_restarted(s) && !qd_has(s->cs.members | s->membership.met, id);
}

/* Return the members that no other partition can still be counting from before a restart.
 *
 * A missing restart flag is conclusive only in a block that records the current ring ID: CMAN
 * never sets the flag, and a block may predate its node's corosync. An inconclusive peer is
 * assumed to have restarted if this node has. */
static qd_mask members_not_restarted(const struct qd_state *s, uint64_t now_ms)
{
	bool new = corosync_recently_restarted(s, now_ms);
	qd_mask steady = new ? 0 : qd_bit(s->params.node_id);

	for_each_node (id, peers(s) & s->cs.members) {
		const struct qd_block *b = &peer_of(s, id)->block;
		const bool conclusive = b->has_ext && qd_has(s->up, id) &&
					qd_ring_id_equal(b->ext.ring, s->cs.ring);

		if (!(b->ext.flags & QD_EXT_COROSYNC_RESTARTED) && (!new || conclusive))
			steady |= qd_bit(id);
	}
	return steady;
}

uint32_t corosync_restart_blocker(const struct qd_state *s, uint64_t now_ms)
{
	if (!s->cs.connected ||
	    count_votes(&s->params, members_not_restarted(s, now_ms)) + s->params.votes >=
		    effective_quorum(s))
		return 0;
	/* Fencing from before the local corosync started does not exempt a node. It may have
	 * rejoined the previous membership afterward, without running qdiskd. */
	return qd_lowest(peers(s) & ~s->membership.met & ~s->cs.members);
}

/* If a slot has become unreadable, its last valid block still counts. */
uint32_t quorum_mismatch_peer(const struct qd_state *s)
{
	qd_mask outside = peers(s) & ~s->cs.members;

	if (!s->cs.connected)
		return 0;
	for_each_node (id, outside) {
		const struct qd_peer *m = peer_of(s, id);
		const struct qd_status_ext *ext = &m->block.ext;

		/* The peer's membership may include nodes that are not configured here. */
		qd_mask unconfigured = ext->members & ~s->params.nodes & ~s->cs.members;

		if (m->block_valid && ext->quorum &&
		    count_votes(&s->params, outside | unconfigured) >= ext->quorum)
			return id;
	}
	return 0;
}
