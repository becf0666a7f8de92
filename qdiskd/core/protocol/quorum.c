/* SPDX-License-Identifier: BSD-3-Clause */
/* Counts votes, and answers questions about corosync's quorum. */
#include "internal.h"

uint32_t node_votes(const struct qd_params *p, qd_mask nodes)
{
	uint32_t sum = 0;

	for_each_node (id, nodes)
		sum += p->node_votes[id - 1];
	return sum;
}

uint32_t configured_quorum(const struct qd_params *p)
{
	return (node_votes(p, p->nodes) + p->votes) / 2 + 1;
}

/* This is the strict test, for decisions that rely on this partition being quorate: it requires a
 * completed sync phase, and the configured quorum as well as corosync's. Compare
 * view_reaches_cs_quorum() in qdiskd/core/protocol/liveness.c. */
bool quorate_without_disk(const struct qd_state *s)
{
	const struct qd_corosync *cs = &s->cs;
	uint32_t votes = node_votes(&s->params, cs->members);

	if (!cs->connected || cs->syncing || !cs->quorate)
		return false;

	/* The quorate flag describes the view, which must be this node's current membership. */
	if (cs->view != cs->members || !qd_has(cs->members, s->params.node_id))
		return false;
	return votes >= cs->quorum && votes >= configured_quorum(&s->params);
}

bool sync_answer_pending(const struct qd_state *s)
{
	return cs_usable(&s->cs) && s->cs.ring.seq != 0 &&
	       !qd_ring_id_equal(s->guard.vote.ring, s->cs.ring);
}
