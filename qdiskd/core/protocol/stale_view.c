/* SPDX-License-Identifier: BSD-3-Clause */
/* Ends a stale view: one that corosync still reports as quorate although its members have formed a
 * membership without this node.
 *
 * Corosync replaces a view only when it has formed a new membership and completed the sync phase.
 * With one-way packet loss, it may fail to do so for as long as the fault lasts. Withdrawing the
 * vote does not help, because a withdrawal also needs a working membership. The other nodes' blocks
 * show that they have moved on, so this node kills its corosync after vote_lifetime.
 *
 * The node does not self-fence. The other partition fences it if it can. If it cannot, it cannot
 * recover this node's services either, and a reset would only stop them.
 * See doc/protocol.txt, "Stale view". */
#include "internal.h"

/* Ring IDs need not be compared. Corosync reports a view only after all its members have installed
 * that membership, so a member that now has another one has left later, even if its corosync has
 * restarted and lost its ring sequence number. A block that predates the view is replaced by the
 * peer's next heartbeat. */
qd_mask departed_members(const struct qd_state *s)
{
	qd_mask departed = 0;

	for_each_node (id, s->cs.view & s->up) {
		const struct qd_block *b = &peer_of(s, id)->block;

		/* CMAN records no membership, and neither does a daemon without corosync. */
		if (!b->has_ext || !qd_has(b->ext.members, id))
			continue;
		if (!qd_has(b->ext.members, s->params.node_id))
			departed |= qd_bit(id);
	}
	return departed;
}

/* Return true if the partition that this block records is entitled to take over. */
static bool partition_prevails(const struct qd_state *s, const struct qd_status_ext *ext)
{
	const uint32_t votes = node_votes(&s->params, ext->members & s->params.nodes);

	/* A majority would be quorate in a cluster without a quorum disk. Here it may still lack
	 * the vote, because this node is the master and has not noticed the partition. */
	if (2 * votes > node_votes(&s->params, s->params.nodes))
		return true;

	/* A minority needs the vote. The voting mark alone may be left over from the old view. */
	return (ext->flags & QD_EXT_VOTING) && s->master && qd_has(ext->members, s->master);
}

/* Return a departed member whose new heartbeat shows that its partition prevails, or 0. */
static uint32_t prevailing_peer(const struct qd_state *s, qd_mask departed)
{
	for_each_node (id, departed) {
		const struct qd_peer *m = peer_of(s, id);

		/* An unchanged block may be outdated: its node may have rejoined since. */
		if (m->new_heartbeat && partition_prevails(s, &m->block.ext))
			return id;
	}
	return 0;
}

/* Return true if the wait that began at stale_view.since_ms must be abandoned. */
static bool wait_is_void(const struct qd_state *s, qd_mask departed, uint64_t now_ms)
{
	if (!s->cs.quorate || !departed)
		return true;

	/* A corosync that completes sync phases is working, however often the members change. */
	if (s->cs.view_seq != s->stale_view.view_seq)
		return true;

	/* While fencing is suspended, the cluster waits for this node to rejoin. Without corosync
	 * it could not, and Pacemaker could no longer stop a service that then runs twice. */
	return qd_fencing_suspended(s, now_ms);
}

void stale_view_step(struct qd_state *s, uint64_t now_ms, struct qd_actions *out)
{
	const qd_mask departed = departed_members(s);
	const uint32_t peer = prevailing_peer(s, departed);
	uint64_t waited_ms;

	if (wait_is_void(s, departed, now_ms)) {
		s->stale_view.view_seq = s->cs.view_seq;
		s->stale_view.since_ms = 0;
		return;
	}
	if (!peer)
		return;
	if (!s->stale_view.since_ms)
		s->stale_view.since_ms = now_ms;

	/* In an ordinary partition, both sides replace their views well within this time. */
	waited_ms = now_ms - s->stale_view.since_ms;
	if (waited_ms < qd_vote_lifetime_ms(&s->params))
		return;
	s->stale_view.since_ms = 0;
	logmsg_add(out, QD_LOGMSG_STALE_VIEW, peer, waited_ms, 0);
	action_add(out, QD_ACT_KILL_LOCAL_COROSYNC);
}
