/* The sole-survivor lease.
 *
 * A node normally withdraws its vote when it cannot write heartbeats, because a peer may be
 * about to take over. If it is the only node left, no peer can, and withdrawing would stop the
 * cluster for something as routine as a storage failover. The master therefore sets QD_EXT_ALONE
 * in its block while it is alone. Each such block is a lease during which the master keeps its
 * vote without the disk, and a node that starts in the meantime waits until the lease has
 * expired. See qdisk-rules(7), "The last man". */
#include "internal.h"

/* Return true if the peer is neither a member nor active on the disk, and its daemon would honor
 * a lease if it started again. */
static bool is_off(const struct qd_state *s, uint32_t id)
{
	const struct qd_member *m = member_see(s, id);

	if (!m->known || !m->readable || !(m->block.ext.flags & QD_EXT_WAITS) || qd_has(s->cs.members, id))
		return false;
	return member_evicted(m) || !state_lives(m->block.state) ||
	       (m->tick_known && m->missed > member_limit(m, &s->p));
}

/* Return true if this node meets the conditions for both taking and using a lease: it is the
 * only master, has set its voting mark, is not stopping, owns its slot on the right disk, and
 * can reach corosync. */
static bool may_go_on(const struct qd_state *s)
{
	return s->role == QD_STATE_MASTER && s->master == s->p.node_id && s->vote.mark && !s->stop.wanted &&
	       !s->own.foreign && !s->cycle.stranger_noted && cs_usable(&s->cs);
}

bool lastman_alone(const struct qd_state *s)
{
	qd_mask me = qd_bit(s->p.node_id);

	if (!s->p.path_ms || !s->p.lease_ms || !may_go_on(s) || s->own.unreadable || s->cs.in_sync ||
	    s->cs.members != me || s->vote.view != me)
		return false;
	for_each_node(id, peers(s)) {
		if (!is_off(s, id))
			return false;
	}
	return true;
}

/* A block without the lease flag may reach the disk immediately, even if its completion is
 * delayed. Peers then wait only for the ordinary timeouts, so the lease must end one interval
 * before the shorter of them. */
void lastman_writes(struct qd_state *s, uint64_t now_ms)
{
	uint64_t patience_ms = s->bound.dead_ms < s->bound.death_ms ? s->bound.dead_ms : s->bound.death_ms;
	uint64_t end_ms = now_ms + patience_ms - s->p.t.interval_ms;

	if (!(s->own.block.ext.flags & QD_EXT_ALONE) && s->lease.until_ms > end_ms)
		s->lease.until_ms = end_ms;
}

void lastman_written(struct qd_state *s, uint64_t write_start_ms)
{
	uint64_t lease_ms = s->p.path_ms < s->p.lease_ms ? s->p.path_ms : s->p.lease_ms;

	if (s->own.block.ext.flags & QD_EXT_ALONE)
		/* The holder gives up the lease one interval early. */
		s->lease.until_ms = write_start_ms + lease_ms - s->p.t.interval_ms;
}

bool lastman_rules(const struct qd_state *s, uint64_t now_ms)
{
	return s->lease.until_ms > now_ms && may_go_on(s);
}

/* Once two heartbeats are overdue, the vote can no longer wait for a complete cycle. The node
 * casts it at each tick, and immediately after a membership change. */
bool lastman_votes(const struct qd_state *s, const struct qd_input *in)
{
	return lastman_rules(s, in->now_ms) && qd_silence(s, in->now_ms) >= 2u * (uint64_t)s->p.t.interval_ms &&
	       (in->tick || vote_answer_owed(s));
}

uint64_t lastman_wait_ms(const struct qd_state *s, const struct qd_block *b)
{
	return b->ext.flags & QD_EXT_ALONE ? qd_law_drift_ms(&s->p.t, s->p.lease_ms) : 0;
}

/* A peer is normally fenced only if it was seen running. This exception lets a starting node end
 * the long wait for the lease of a dead holder. */
bool lastman_gone(const struct qd_state *s, uint32_t id, uint64_t now_ms)
{
	const struct qd_member *m = member_see(s, id);
	struct promise its = promise_of(m, &s->p);

	return m->known && m->readable && !m->beating && (m->block.ext.flags & QD_EXT_ALONE) &&
	       !qd_has(s->cs.members, id) && now_ms - m->beat_ms >= forget_ms(s, m) &&
	       now_ms - m->sign_ms >= (its.dead_ms > its.death_ms ? its.dead_ms : its.death_ms);
}
