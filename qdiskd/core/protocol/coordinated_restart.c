/* SPDX-License-Identifier: BSD-3-Clause */
/* Coordinated restart. Settings that cannot be reloaded are changed on all nodes together: each
 * daemon shuts down cleanly and starts with the new values. This file determines which nodes
 * have yet to request the restart, and when this node can stop without a loss of quorum. See
 * qdisk-admin(7), "Coordinated restart". */
#include "internal.h"

/* Return true if the peer takes no part in the restart: it was evicted and fenced, has never used
 * the slot, or has shut down cleanly and its corosync no longer counts the vote. */
static bool takes_no_part(const struct qd_peer *m)
{
	const struct qd_block *b = &m->block;

	if (peer_evicted(m))
		return peer_fenced(m);
	if (b->state != QD_STATE_NONE)
		return false;
	return b->incarnation == 0 ||
	       (b->has_ext && (b->ext.flags & QD_EXT_LEAVING) && !(b->ext.flags & QD_EXT_VOTING));
}

static bool writes_heartbeats(const struct qd_peer *m)
{
	return m->up || (m->heartbeat_seen && !m->timed_out && !peer_evicted(m));
}

/* Return true if vote_expiry_wait has passed since the peer's last heartbeat, so that none of
 * its votes can still count. Until then, a member's daemon may be about to write again. */
static bool vote_has_expired(const struct qd_state *s, uint32_t id, uint64_t now_ms)
{
	return now_ms >= peer_of(s, id)->last_heartbeat_ms +
				 qd_guard_expiry_wait_ms(&s->guard, &s->params, id);
}

/* Return true if corosync shows that no daemon has run on this member for so long that its vote
 * and any survivor lease have expired. This is the only evidence if the slot is unreadable.
 * CMAN's daemon sends no messages, so the test does not apply to a node that was last seen
 * running it. */
static bool has_no_daemon(const struct qd_state *s, const struct qd_peer *m, uint32_t id,
			  uint64_t now_ms)
{
	uint64_t since_ms = m->read_ms > s->guard.membership.since_ms
				    ? m->read_ms
				    : s->guard.membership.since_ms;

	if (!qd_has(s->cs.members & ~s->cs.daemons_since_join, id))
		return false;

	/* CMAN's daemon may be running although it has sent no message. */
	if (!m->block.has_ext && state_is_active(m->block.state))
		return false;
	return now_ms - since_ms >=
	       qd_guard_expiry_wait_ms(&s->guard, &s->params, id) + QD_LEASE_MS;
}

/* Return true if the restart must wait for the peer. `requested` tells whether the peer's slot
 * holds the same restart request as this node's. */
static bool is_awaited(const struct qd_state *s, uint32_t id, bool requested, uint64_t now_ms)
{
	const struct qd_peer *m = peer_of(s, id);

	/* An unreadable slot may hide a running daemon. */
	if (!m->slot_read || !m->readable)
		return !has_no_daemon(s, m, id, now_ms);
	if (requested || takes_no_part(m))
		return false;

	/* The peer's daemon has been gone for so long that none of its votes can still count. */
	if (vote_has_expired(s, id, now_ms))
		return false;
	return writes_heartbeats(m) || qd_has(s->cs.members, id);
}

qd_mask qd_coord_restart_awaited(const struct qd_state *s, const uint32_t digests[QD_NODE_MAX],
				 uint32_t digest, uint64_t now_ms)
{
	qd_mask awaited = 0;

	for_each_node (id, peers(s)) {
		if (is_awaited(s, id, digests[id - 1] == digest, now_ms))
			awaited |= qd_bit(id);
	}
	return awaited;
}

bool qd_coord_restart_votes_suffice(const struct qd_state *s)
{
	uint32_t votes = node_votes(&s->params, s->cs.members);

	return s->cs.connected && votes >= s->cs.quorum && votes >= configured_quorum(&s->params);
}

/* Return true if a member's own vote can be relied on. Corosync keeps listing a dead node until
 * the token times out, which may be long after the node was evicted and fenced. A peer therefore
 * counts only if there is evidence that its corosync is running. */
static bool vote_is_sure(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);
	const struct qd_block *b = &m->block;

	if (id == s->params.node_id)
		return true;

	/* The peer has shut down its daemon cleanly, so its missing heartbeats do not suggest a
	 * failure. */
	if (b->state == QD_STATE_NONE && !peer_evicted(m) && takes_no_part(m))
		return true;

	/* Corosync would have dropped a dead node by vote_expiry_wait after its last heartbeat. */
	if (vote_has_expired(s, id, m->read_ms))
		return true;
	if (writes_heartbeats(m) && m->missed <= 1)
		return true;

	/* The current membership includes the peer, and was formed after its last heartbeat. */
	return m->last_heartbeat_ms < s->guard.membership.since_ms;
}

/* Return true if the members that are certainly alive reach the quorum without the quorum disk. */
static bool sure_votes_suffice(const struct qd_state *s)
{
	qd_mask sure = 0;
	uint32_t votes;

	for_each_node (id, s->cs.members & s->params.nodes) {
		if (vote_is_sure(s, id))
			sure |= qd_bit(id);
	}
	votes = node_votes(&s->params, sure);
	return votes >= s->cs.quorum && votes >= configured_quorum(&s->params);
}

bool qd_coord_restart_may_leave(const struct qd_state *s)
{
	/* The partition must stay quorate while the quorum disk provides no vote. */
	if (!quorate_without_disk(s) || !sure_votes_suffice(s))
		return false;

	/* Corosync must accept the withdrawal of the vote. */
	if (!cs_usable(&s->cs))
		return false;

	/* The shutdown record and the next start both need a working quorum disk. */
	if (!s->self.has_heartbeat || s->self.heartbeat_lapsed || s->liveness.msg.disk_failed)
		return false;
	return !s->stop.wanted;
}
