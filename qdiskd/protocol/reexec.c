/* Re-exec: replaces the running program without a shutdown. Corosync keeps counting the vote
 * that the old program cast, and the new program holds that vote while it starts. See
 * qdisk-rules(7), "Change of the program". */
#include "internal.h"

/* Return true if corosync has accepted the intended vote and delivered it to the membership. The
 * latest request may still be unanswered, because it only repeats that vote. */
static bool vote_settled(const struct qd_state *s)
{
	const struct qd_corosync *cs = &s->cs;

	return cs_usable(cs) && !cs->in_sync && !cs->unheard && cs->polled_accepted &&
	       cs->polled_seq + 1 >= s->vote.seq && cs->polled_cast == s->vote.cast &&
	       qd_ring_equal(s->vote.ring, cs->ring);
}

/* Return true if a member may have died. A new membership is then imminent, and the vote in it
 * cannot wait for the new program to start. */
static bool may_have_died(const struct qd_state *s, uint32_t id)
{
	const struct qd_member *m = member_see(s, id);

	return qd_has(s->cs.members, id) && m->known && m->block.state != QD_STATE_NONE &&
	       (m->missed > 1 || member_evicted(m));
}

const char *qd_hand_on_refusal(const struct qd_state *s)
{
	bool runs = s->role == QD_STATE_RUN || s->role == QD_STATE_MASTER;

	if (!runs || s->stop.wanted || s->own.foreign)
		return "this node does not run yet, or stops";
	if (!s->life.completed || s->life.was_silent || !s->own.completed || s->own.unreadable)
		return "the LUN does not answer";
	if (s->outage.shown_ms || qd_outage_bound(s))
		return "a node may go on without the quorum disk; if it is off for certain: qdisk-tool go";
	if (!vote_settled(s))
		return "corosync does not answer, or forms a new ring";
	for_each_node(id, peers(s)) {
		if (member_see(s, id)->fencing)
			return "a node is being fenced";
		if (may_have_died(s, id))
			return "a member of corosync's ring does not beat on the LUN";
	}
	return NULL;
}

/* Return until when no peer can have replaced this node, if it is master and the only member.
 * Otherwise return 0. */
static uint64_t alone_until_ms(const struct qd_state *s)
{
	uint64_t until_ms = s->life.completed_start_ms + s->bound.withdraw_ms;

	if (s->role != QD_STATE_MASTER || s->cs.members != qd_bit(s->p.node_id))
		return 0;
	return alive_until_ms(s) < until_ms ? alive_until_ms(s) : until_ms;
}

struct qd_handed_on qd_hand_on(const struct qd_state *s, uint64_t cast_ms)
{
	return (struct qd_handed_on){ .incarnation = s->life.incarnation,
				      .ring = s->vote.ring,
				      .cast_ms = s->vote.cast ? cast_ms : 0,
				      .alone_ms = alone_until_ms(s) };
}

void qd_state_inherit(struct qd_state *s, const struct qd_handed_on *past)
{
	assert(s->role == QD_STATE_INIT);
	s->life.past_incarnation = past->incarnation; /* its eviction still applies */
	s->upgrade.cast_ms = past->cast_ms;
	s->vote.cast = past->cast_ms != 0;
	s->vote.ring = past->ring;

	/* A re-exec is not allowed while a promise is outstanding, so there is none to inherit. */
	s->outage.bound = 0;
	s->upgrade.alone_ms = past->alone_ms;
}

bool upgrade_holds(const struct qd_state *s, uint64_t now_ms)
{
	return s->upgrade.cast_ms && s->vote.cast && qd_ring_equal(s->vote.ring, s->cs.ring) &&
	       now_ms - s->upgrade.cast_ms + s->p.t.interval_ms < s->p.v_ms;
}

/* A sole survivor has no time for the startup cycles and an election: with a long interval, its
 * vote would expire first. It resumes like a master that was stalled for a moment. */
void upgrade_rules_on(struct qd_state *s, uint64_t now_ms, struct qd_actions *out)
{
	if (s->role != QD_STATE_INIT || now_ms >= s->upgrade.alone_ms || s->stop.wanted ||
	    s->cs.in_sync || s->cs.members != qd_bit(s->p.node_id) || !cs_usable(&s->cs) ||
	    !upgrade_holds(s, now_ms))
		return;

	/* The old program voted alone, so it has already waited for all other nodes after
	 * corosync's start. See qdiskd/protocol/quorum_mismatch.c. */
	s->ring.met = s->p.nodes;
	role_set(s, QD_STATE_NONE);
	role_set(s, QD_STATE_RUN);
	master_become(s, now_ms, out, /* leaver */ 0);
}
