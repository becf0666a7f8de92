/* Nodes that count otherwise. All nodes count the same votes, but for the time that a change of the
 * configuration takes, and for a node that does not hear of it. A ring that is quorate by its nodes
 * alone, as one of them counts, has no use for the quorum disk. So nobody votes while the nodes
 * outside its ring could be quorate without the disk, by the count of one of them: it may have left
 * the disk, and tells nobody any more when that happens. Where all count alike that cannot be. Rules:
 * qdisk-rules(7), "Nodes that count otherwise". */
#include "rules.h"

/* The smallest number that my corosync may go by: it may have been told another one. `told` is 0 if none
 * is known. */
static uint32_t own_quorum(const struct qd_state *s, uint32_t told)
{
	uint32_t configured = s->p.expected / 2 + 1;

	return told && told < configured ? told : configured;
}

/* Has corosync said how it counts? Until then what my slot names stands for that. */
static bool is_known(const struct qd_state *s)
{
	return s->cs.connected && s->cs.quorum;
}

bool count_shrunk(const struct qd_state *s)
{
	return count_show(s) < s->own.shown_quorum;
}

bool count_unshown(const struct qd_state *s)
{
	return is_known(s) && count_shrunk(s);
}

uint32_t count_quorum(const struct qd_state *s)
{
	return s->cs.quorum > s->own.shown_quorum ? s->cs.quorum : s->own.shown_quorum;
}

uint32_t count_show(const struct qd_state *s)
{
	return own_quorum(s, is_known(s) ? s->cs.quorum : s->own.shown_quorum);
}

uint32_t count_votes(const struct qd_params *p, qd_mask nodes)
{
	uint32_t votes = 0;

	for_each_node(id, nodes)
		votes += qd_has(p->nodes, id) ? p->node_votes[id - 1] : 1;
	return votes;
}

/* ---- Nodes that others count as they were before ----
 * When corosync starts again on a node, the others go on showing its earlier life as a member, until
 * they have a new ring. Rules: qdisk-rules(7), "A node that has just started". */

/* Corosync has started again since the last block of the daemon before this one, or that is unknown. */
static bool has_restarted(const struct qd_state *s)
{
	return s->cs.connected && !qd_ring_equal(s->ring.first, s->ring.past);
}

bool count_new(const struct qd_state *s, uint64_t now_ms)
{
	return has_restarted(s) && now_ms - s->ring.first_ms < forget_ms(s, NULL);
}

/* The ring in its block does not tell: its corosync shows the old view until it has synchronised with mine. */
bool count_older(const struct qd_state *s, uint32_t id)
{
	return has_restarted(s) && !qd_has(s->cs.members | s->ring.met, id);
}

/* The members of my ring that nobody outside it can count as they were before. One of 2011 does not
 * tell whether its corosync is new, nor does a block that was written before that corosync was there. */
static qd_mask members_steady(const struct qd_state *s, uint64_t now_ms)
{
	bool new = count_new(s, now_ms);
	qd_mask steady = new ? 0 : qd_bit(s->p.node_id);

	for_each_node(id, peers(s) & s->cs.members) {
		const struct qd_block *b = &member_see(s, id)->block;
		const bool tells = b->has_ext && qd_has(s->up, id) && qd_ring_equal(b->ext.ring, s->cs.ring);

		if (!(b->ext.flags & QD_EXT_NEW) && (!new || tells))
			steady |= qd_bit(id);
	}
	return steady;
}

uint32_t count_before(const struct qd_state *s, uint64_t now_ms)
{
	if (!s->cs.connected || count_votes(&s->p, members_steady(s, now_ms)) + s->p.votes >= count_quorum(s))
		return 0;
	/* also one that was fenced before: it may have come back into my last ring, without its daemon */
	return qd_lowest(peers(s) & ~s->ring.met & ~s->cs.members);
}

/* A slot that cannot be read any more counts with what it said last. */
uint32_t quorate_elsewhere(const struct qd_state *s)
{
	qd_mask outside = peers(s) & ~s->cs.members;

	if (!s->cs.connected)
		return 0;
	for_each_node(id, outside) {
		const struct qd_member *m = member_see(s, id);
		const struct qd_status_ext *ext = &m->block.ext;
		qd_mask strangers = ext->members & ~s->p.nodes & ~s->cs.members;

		if (m->known && ext->quorum && count_votes(&s->p, outside | strangers) >= ext->quorum)
			return id;
	}
	return 0;
}
