/* A LUN that is new to the cluster. A node that was moved to it alone would be its master, and vote,
 * while the other nodes go on with the old LUN: after a split both sides would be quorate. So a LUN
 * gives no votes before every configured node has beaten on it once, or was declared off by an
 * administrator. From then on the blocks on it say that it is in use, and a node that is added later
 * changes nothing. Rules: qdisk-rules(7), "A new LUN". */
#include "rules.h"

/* Older daemons, whose blocks say no D, say it by their votes; those of 2011 by being there. Our own
 * voting mark says nothing: a start may set it without a vote. A read that is torn looks like 2011, once. */
static bool shows_use(const struct qd_block *b, const struct qd_member *m)
{
	const uint32_t signs = QD_EXT_IN_USE | (b->ext.death_ms ? 0u : QD_EXT_VOTING);

	return b->has_ext ? (b->ext.flags & signs) != 0 : m->readable && (m->missed || m->beating);
}

void fresh_disk_look(struct qd_state *s, const struct qd_slot *slots)
{
	bool missing = false;

	if (s->lun_in_use)
		return;
	for_each_node(id, s->p.nodes) {
		const struct qd_slot *slot = &slots[id - 1];
		bool beaten = slot->result == QD_SLOT_OK && slot->block.incarnation != 0;

		s->lun_in_use = s->lun_in_use || (beaten && shows_use(&slot->block, member_see(s, id)));
		missing = missing ||
			  (id != s->p.node_id && !beaten && !member_fenced(member_see(s, id)));
	}
	s->lun_in_use = s->lun_in_use || !missing;
}
