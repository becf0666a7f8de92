/* SPDX-License-Identifier: BSD-3-Clause */
/* The sole-survivor lease.
 *
 * A node normally withdraws its vote when it cannot write heartbeats, because a peer may be
 * about to take over. If it is the only node left, no peer can, and withdrawing would stop the
 * cluster for something as routine as a storage failover. The master therefore sets
 * QD_EXT_SURVIVOR_LEASE in its block while it is alone. Each such block is a lease during which the
 * master keeps its vote without the disk. This is safe because a node that starts in the meantime
 * finds the flag, and adds the length of the lease to its wait for the master's voting mark. See
 * doc/protocol.txt, "Survivor lease".
 */
#include "internal.h"

/* Return true if the peer is neither a member nor active on the disk, and its daemon would honor
 * a lease if it started again. CMAN's qdiskd would not. */
static bool is_off(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);

	if (!m->block_valid || !m->readable || !(m->block.ext.flags & QD_EXT_HONORS_LEASE) ||
	    qd_has(s->cs.members, id))
		return false;
	if (peer_evicted(m) || !state_is_active(m->block.state))
		return true;
	return m->tick_known && m->missed > peer_miss_limit(m, &s->params);
}

/* Return true if this node meets the conditions for both taking and using a lease. */
static bool may_hold_lease(const struct qd_state *s)
{
	/* This node must be the only master. */
	if (s->role != QD_STATE_MASTER || s->master != s->params.node_id)
		return false;

	/* A peer waits for the lease only as part of its wait for the voting mark. */
	if (!qd_guard_voting(&s->guard))
		return false;
	if (s->stop.wanted)
		return false;

	/* Peers may not find the lease if another daemon has overwritten the slot, or if the path
	 * now leads to another disk. */
	if (s->own.foreign || s->cycle.label_mismatch_logged)
		return false;
	return cs_usable(&s->cs);
}

bool is_sole_survivor(const struct qd_state *s)
{
	qd_mask self = qd_bit(s->params.node_id);

	/* A path_timeout or a lease of 0 disables leases. */
	if (!s->params.path_timeout_ms || !s->params.lease_ms)
		return false;
	if (!may_hold_lease(s))
		return false;

	/* If this node cannot read its slot, peers may be unable to read a lease there. */
	if (s->own.unreadable)
		return false;

	/* This node must be alone, both in a settled membership and in the view of its voting mark.
	 * A peer that found itself in that view would not wait. */
	if (s->cs.syncing || s->cs.members != self || s->guard.counted.common != self)
		return false;
	for_each_node (id, peers(s)) {
		if (!is_off(s, id))
			return false;
	}
	return true;
}

/* A block without the lease flag may reach the disk immediately, even if its completion is
 * delayed. Peers then wait only for the ordinary timeouts, so the lease must end one interval
 * before the shorter of them. */
void survivor_write_started(struct qd_state *s, uint64_t now_ms)
{
	uint64_t timeout_ms = s->enforced.heartbeat_timeout_ms < s->enforced.eviction_timeout_ms
				      ? s->enforced.heartbeat_timeout_ms
				      : s->enforced.eviction_timeout_ms;
	uint64_t end_ms = now_ms + timeout_ms - s->params.timings.interval_ms;

	if (!(s->own.block.ext.flags & QD_EXT_SURVIVOR_LEASE) && s->lease.until_ms > end_ms)
		s->lease.until_ms = end_ms;
}

void survivor_write_completed(struct qd_state *s, uint64_t write_start_ms)
{
	uint64_t lease_ms = s->params.path_timeout_ms < s->params.lease_ms
				    ? s->params.path_timeout_ms
				    : s->params.lease_ms;

	if (s->own.block.ext.flags & QD_EXT_SURVIVOR_LEASE)
		/* The holder gives up the lease one interval early, so that it has done so before
		 * any peer stops waiting. */
		s->lease.until_ms = write_start_ms + lease_ms - s->params.timings.interval_ms;
}

bool survivor_lease_valid(const struct qd_state *s, uint64_t now_ms)
{
	return s->lease.until_ms > now_ms && may_hold_lease(s);
}

/* Once two heartbeats are overdue, the vote can no longer wait for a complete cycle. The node
 * casts it at each tick, and immediately after a membership change. */
bool survivor_votes(const struct qd_state *s, const struct qd_input *in)
{
	if (!survivor_lease_valid(s, in->now_ms))
		return false;
	if (qd_heartbeat_age_ms(s, in->now_ms) < 2u * (uint64_t)s->params.timings.interval_ms)
		return false;
	return in->tick || sync_answer_pending(s);
}
