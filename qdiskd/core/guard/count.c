/* SPDX-License-Identifier: BSD-3-Clause */
/* The two cases in which another partition can be quorate without a voting mark.
 *
 * Quorum mismatch. All nodes normally compute the same quorum. They differ while a configuration
 * change is in progress, or if a node has missed one. For example, two of three nodes remove the
 * disk from their configuration while the third is cut off. Their two votes are now a quorum, and
 * the third node would find no marks and take the disk's votes. Each block therefore advertises its
 * node's quorum, and no node votes while the nodes outside its partition could reach a quorum that
 * one of them advertises. With identical configurations this never blocks a partition that could be
 * quorate. See doc/protocol.txt, "Quorum mismatch".
 *
 * Restart of corosync. The other nodes keep counting the previous corosync process as a member
 * until they form a new membership. If the network fails in that period, the node is counted on
 * both sides, and the old view may be quorate by its nodes alone. For vote_expiry_wait after a
 * restart, a node therefore sets QD_EXT_COROSYNC_RESTARTED, and a partition that needs such nodes
 * for its quorum waits. See doc/protocol.txt, "Restarted corosync". */
#include "internal.h"

/* ---- The quorum ---- */

uint32_t guard_votes(const struct qd_params *p, qd_mask nodes, uint32_t unknown_votes)
{
	uint32_t sum = 0;

	for_each_node (id, nodes)
		sum += qd_has(p->nodes, id) ? p->node_votes[id - 1] : unknown_votes;
	return sum;
}

static uint64_t effective_quorum(const struct qd_guard *g)
{
	return max_of(g->cs.quorum, g->slot.recorded_quorum);
}

bool guard_needs_device(const struct qd_guard *g, const struct qd_params *p, qd_mask nodes)
{
	return guard_votes(p, nodes, /* unknown_votes */ 0) < effective_quorum(g);
}

bool qd_guard_quorate_by_device(const struct qd_guard *g, const struct qd_params *p)
{
	return g->cs.quorate && guard_needs_device(g, p, g->cs.view);
}

uint32_t qd_guard_advertised_quorum(const struct qd_guard *g, const struct qd_params *p)
{
	/* Until corosync has reported its quorum, the value in the slot is the best one known. */
	const uint32_t current = g->cs.quorum ? g->cs.quorum : g->slot.recorded_quorum;

	/* Corosync will use the configured quorum after its next reload. */
	const uint32_t configured = p->expected / 2 + 1;

	return current && current < configured ? current : configured;
}

bool qd_guard_quorum_reduced(const struct qd_guard *g, const struct qd_params *p)
{
	return qd_guard_advertised_quorum(g, p) < g->slot.recorded_quorum;
}

/* If a slot has become unreadable, its last valid block still counts. */
uint32_t qd_guard_quorum_mismatch(const struct qd_guard *g, const struct qd_params *p)
{
	const qd_mask outside = guard_peers(p) & ~g->cs.members;

	if (!g->cs.connected)
		return 0;
	for_each_node (id, outside) {
		const struct qd_guard_peer *peer = &g->peer[id - 1];

		/* The peer may count on nodes whose addition this node has missed. */
		const qd_mask unconfigured =
			(peer->nodes | peer->members) & ~p->nodes & ~g->cs.members;

		if (peer->quorum &&
		    guard_votes(p, outside | unconfigured, /* unknown_votes */ 1) >= peer->quorum)
			return id;
	}
	return 0;
}

/* ---- Restarts of corosync ---- */

/* Return true unless the first ring ID seen on this connection is the one that the previous daemon
 * recorded, which proves that corosync kept running. */
static bool has_restarted(const struct qd_guard *g)
{
	return g->cs.connected && !qd_ring_id_equal(g->process.first, g->process.past);
}

static bool recently_restarted(const struct qd_guard *g, const struct qd_params *p, uint64_t now_ms)
{
	return has_restarted(g) && now_ms - g->process.first_ms < qd_guard_expiry_wait_ms(g, p, 0);
}

/* Return the peers outside the membership that have not met the running corosync process. The ring
 * ID in a peer's block proves nothing here, because its corosync keeps reporting the old view until
 * it has completed a sync phase with the local one. */
static qd_mask unmet_peers(const struct qd_guard *g, const struct qd_params *p)
{
	return guard_peers(p) & ~g->process.met & ~g->cs.members;
}

bool guard_announces_restart(const struct qd_guard *g, const struct qd_params *p, uint64_t now_ms)
{
	if (recently_restarted(g, p, now_ms))
		return true;

	/* The flag stays for as long as a peer may count the vote in a view with the previous corosync
	 * process, because the other members would otherwise take that view for one that overlaps theirs.
	 * The nodes in the peer's mark prove nothing: the mark shrinks while the peer asks for a grant
	 * for a new membership, and grows again if it stops asking. */
	for_each_node (id, has_restarted(g) ? unmet_peers(g, p) : 0) {
		if (guard_peer_marked(g, p, id))
			return true;
	}
	return false;
}

/* Return the other members whose blocks lack QD_EXT_COROSYNC_RESTARTED.
 *
 * A missing flag is conclusive only in a block that records the current ring ID, because CMAN never
 * sets the flag, and a block may predate its node's corosync. `conclusive` demands such a block. */
static qd_mask peers_not_restarted(const struct qd_guard *g, const struct qd_params *p,
				   bool conclusive)
{
	qd_mask nodes = 0;

	for_each_node (id, guard_peers(p) & g->cs.members) {
		const struct qd_guard_peer *peer = &g->peer[id - 1];

		if (peer->flags & QD_EXT_COROSYNC_RESTARTED)
			continue;
		if (!conclusive || qd_ring_id_equal(peer->ring, g->cs.ring))
			nodes |= qd_bit(id);
	}
	return nodes;
}

qd_mask guard_members_known_to(const struct qd_guard *g, const struct qd_params *p, uint32_t id)
{
	const bool may_list_predecessor = has_restarted(g) && qd_has(unmet_peers(g, p), id);

	return peers_not_restarted(g, p, /* conclusive */ true) |
	       (may_list_predecessor ? 0 : qd_bit(p->node_id));
}

uint32_t qd_guard_restart_blocker(const struct qd_guard *g, const struct qd_params *p,
				  uint64_t now_ms)
{
	bool restarted;
	qd_mask steady;

	if (!g->cs.connected)
		return 0;

	/* A member without a conclusive block is assumed to have restarted if this node has. */
	restarted = recently_restarted(g, p, now_ms);
	steady = peers_not_restarted(g, p, restarted) | (restarted ? 0 : qd_bit(p->node_id));
	if (guard_votes(p, steady, /* unknown_votes */ 1) + p->votes >= effective_quorum(g))
		return 0;
	return qd_lowest(unmet_peers(g, p));
}
