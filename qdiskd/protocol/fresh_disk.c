/* Withholds the vote of a fresh quorum disk, which is one that not all nodes have used yet.
 *
 * A node that is moved to a new disk alone would become master there, while the other nodes keep
 * using the old disk. After a network failure both sides would be quorate. A disk therefore
 * gives no vote until every configured node has written a heartbeat to it or is known to be
 * fenced, which includes an administrator's confirmation. From then on the blocks carry
 * QD_EXT_IN_USE, so adding a node later has no effect. See qdisk-rules(7), "A new LUN". */
#include "internal.h"

/* Return true if the block proves that the cluster already uses this disk.
 *
 * QD_EXT_IN_USE is proof. A voting mark is not, because it may be set at startup without a vote. A
 * block without an extension, as CMAN writes it, is proof too, but only after more than one read,
 * because a torn block looks the same. */
static bool shows_use(const struct qd_block *b, const struct qd_peer *m)
{
	return b->has_ext ? (b->ext.flags & QD_EXT_IN_USE) != 0
			  : m->readable && (m->missed || m->heartbeat_seen);
}

void fresh_disk_update(struct qd_state *s, const struct qd_slot *slots)
{
	bool missing = false;

	if (s->disk_in_use)
		return;
	for_each_node (id, s->params.nodes) {
		const struct qd_slot *slot = &slots[id - 1];
		bool written = slot->result == QD_SLOT_OK && slot->block.incarnation != 0;

		s->disk_in_use =
			s->disk_in_use || (written && shows_use(&slot->block, peer_of(s, id)));
		missing = missing ||
			  (id != s->params.node_id && !written && !peer_fenced(peer_of(s, id)));
	}
	s->disk_in_use = s->disk_in_use || !missing;
}
