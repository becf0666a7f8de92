/* SPDX-License-Identifier: BSD-3-Clause */
/* Re-exec: replaces the running program without a shutdown. Corosync keeps counting the vote
 * that the old program cast, and the new program holds that vote while it starts. See
 * qdisk-protocol(7), "Re-exec". */
#include "internal.h"

/* Return true if corosync has accepted the intended vote and delivered it to the membership. */
static bool vote_settled(const struct qd_state *s)
{
	const struct qd_corosync *cs = &s->cs;

	if (!cs_usable(cs) || cs->syncing)
		return false;
	if (cs->vote_in_flight || !cs->polled_accepted)
		return false;

	/* The latest request may still be unanswered, provided that it only repeats the accepted
	 * vote. */
	if (cs->polled_seq + 1 < s->guard.vote.seq || cs->polled_cast != s->guard.vote.cast)
		return false;
	return qd_ring_id_equal(s->guard.vote.ring, cs->ring);
}

/* Return true if a member may have died. A new membership is then imminent, and the vote in it
 * cannot wait for the new program to start. */
static bool may_have_died(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);

	if (!qd_has(s->cs.members, id))
		return false;

	/* Missing heartbeats mean nothing if the peer's daemon is not known to be active. */
	if (!m->block_valid || m->block.state == QD_STATE_NONE)
		return false;
	return m->missed > 1 || peer_evicted(m);
}

const char *qd_reexec_blocker(const struct qd_state *s)
{
	bool runs = s->role == QD_STATE_RUN || s->role == QD_STATE_MASTER;

	if (!runs || s->stop.wanted || s->own.foreign)
		return "qdiskd is initializing or stopping, or another machine has written "
		       "to its slot";
	if (!s->self.has_heartbeat || s->self.heartbeat_lapsed || !s->own.completed ||
	    s->own.unreadable)
		return "this node cannot write heartbeats to the quorum disk; check the "
		       "storage";
	if (s->outage.promised_since_ms || qd_outage_promised_to(s))
		return "a node may be in outage mode; wait until all nodes are using the "
		       "quorum disk. If you have verified that the missing nodes are "
		       "powered off, run 'qdisk-tool fence-ack --all'";
	if (!vote_settled(s))
		return "corosync is not responding or is forming a new membership; try "
		       "again later";
	for_each_node (id, peers(s)) {
		if (peer_of(s, id)->fencing)
			return "a node is being fenced; try again when the fencing has ended";
		if (may_have_died(s, id))
			return "a corosync member has stopped writing heartbeats; run 'qdisk-tool "
			       "status'";
	}
	return NULL;
}

/* Return until when no peer can have replaced this node, if it is master and the only member.
 * Otherwise return 0. */
static uint64_t sole_master_deadline_ms(const struct qd_state *s)
{
	uint64_t until_ms = s->self.completed_start_ms + s->enforced.withdraw_timeout_ms;

	if (s->role != QD_STATE_MASTER || s->cs.members != qd_bit(s->params.node_id))
		return 0;
	return safe_from_eviction_until_ms(s) < until_ms ? safe_from_eviction_until_ms(s)
							 : until_ms;
}

struct qd_reexec_state qd_reexec_save(const struct qd_state *s, uint64_t cast_ms)
{
	return (struct qd_reexec_state){ .incarnation = s->self.incarnation,
					 .ring = s->guard.vote.ring,
					 .cast_ms = s->guard.vote.cast ? cast_ms : 0,
					 .sole_master_until_ms = sole_master_deadline_ms(s) };
}

void qd_reexec_restore(struct qd_state *s, const struct qd_reexec_state *saved)
{
	assert(s->role == QD_STATE_INIT);
	s->self.past_incarnation = saved->incarnation; /* its eviction still applies */
	s->reexec.cast_ms = saved->cast_ms;
	qd_guard_inherit_vote(&s->guard, &s->params, saved->ring, saved->cast_ms);

	/* If the old program voted alone, it had completed the wait that follows a restart of
	 * corosync. Do not repeat that wait. */
	if (saved->cast_ms && saved->sole_master_until_ms)
		qd_guard_set_past_ring(&s->guard, saved->ring);

	/* A re-exec is not allowed while an outage promise is outstanding, so none is inherited. */
	s->outage.promised_to = 0;
	s->reexec.sole_master_until_ms = saved->sole_master_until_ms;
}

bool reexec_holds_vote(const struct qd_state *s, uint64_t now_ms)
{
	/* A cast is valid only in the membership in which it was made. */
	if (!s->reexec.cast_ms || !s->guard.vote.cast ||
	    !qd_ring_id_equal(s->guard.vote.ring, s->cs.ring))
		return false;

	/* The hold ends one interval before corosync would drop the vote. */
	return now_ms - s->reexec.cast_ms + s->params.timings.interval_ms <
	       s->params.device_timeout_ms;
}

/* A master that is the only member has no time for the startup cycles and an election: with a long
 * interval, its vote would expire first. It resumes the role directly, like a master that was
 * stalled for a moment. That is safe until sole_master_until_ms, because no peer can have replaced
 * it by then. */
void reexec_resume_master(struct qd_state *s, uint64_t now_ms, struct qd_actions *out)
{
	if (s->role != QD_STATE_INIT || now_ms >= s->reexec.sole_master_until_ms)
		return;
	if (s->stop.wanted)
		return;

	/* This node must still be the only member of a settled membership. */
	if (s->cs.syncing || s->cs.members != qd_bit(s->params.node_id))
		return;

	/* Corosync must still be counting the old program's vote. */
	if (!cs_usable(&s->cs) || !reexec_holds_vote(s, now_ms))
		return;
	role_set(s, QD_STATE_NONE);
	role_set(s, QD_STATE_RUN);
	master_become(s, now_ms, out, /* predecessor */ 0);
}
