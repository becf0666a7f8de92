/* SPDX-License-Identifier: BSD-3-Clause */
/* Describe the situation in which a fencing begins. See fence_situation.h. */
#include "fence_situation.h"

#include <inttypes.h>
#include <stdio.h>

/* Return the other node of a pair, or 0 in a cluster of any other size. */
static uint32_t pair_peer(const struct qd_params *p)
{
	return qd_count(p->nodes) == 2 ? qd_lowest(p->nodes & ~qd_bit(p->node_id)) : 0;
}

void fence_situation_before_write(const struct fence_situation *f, const struct qd_state *s)
{
	const uint32_t id = pair_peer(&s->params);

	if (f->peer_incarnation && id && s->guard.peer[id - 1].incarnation)
		*f->peer_incarnation = s->guard.peer[id - 1].incarnation;
}

bool fence_situation_describe(const struct fence_situation *f, const struct qd_state *s,
			      uint32_t id, char ret_text[static FENCE_SITUATION_LEN])
{
	const struct qd_peer *m = &s->peer[id - 1];
	uint64_t incarnation = m->block.incarnation;

	if (!s->cs.connected || !s->cs.instance || !s->cs.members || qd_has(s->cs.members, id))
		return false;

	/* With the disk, a slot that has shown no incarnation may hide a new one and its voting mark. */
	if (!incarnation) {
		if (!f->peer_incarnation || id != pair_peer(&s->params) || !qd_runs_without_disk(s))
			return false;
		incarnation = *f->peer_incarnation;
	}
	(void)snprintf(ret_text, FENCE_SITUATION_LEN, "%u/%u.%" PRIx64 "/%" PRIx64, s->cs.instance,
		       s->cs.ring.node_id, s->cs.ring.seq, incarnation);
	return true;
}
