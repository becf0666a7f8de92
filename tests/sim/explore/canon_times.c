/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The canonical form of timestamps, for canon.c. The current time becomes XP_BASE. Every other time
 * keeps its distance from it, up to the largest distance that the protocol distinguishes.
 */
#include "explore.h"

struct times {
	uint64_t now, step_ms;
};

/* Rebase a time in the past, and cap its age at `most`. 0 means "not set" and stays 0. */
static void past(const struct times *t, uint64_t *at, uint64_t most)
{
	uint64_t age = t->now - *at;

	if (*at)
		*at = XP_BASE - (age < most ? age : most);
}

/* Rebase a deadline and round it up to a whole step. 0 and UINT64_MAX are left unchanged. */
static void future(const struct times *t, uint64_t *at)
{
	uint64_t left = *at > t->now ? *at - t->now : 0;

	if (*at && *at != UINT64_MAX)
		*at = XP_BASE + (left + t->step_ms - 1) / t->step_ms * t->step_ms;
}

/*
 * Three things matter about a cycle in progress: how late it is, whether it started before the
 * current incarnation, and whether it started before a heartbeat lapse was noticed. If the engine
 * is idle, none of them matters, because the next cycle starts now or later.
 */
static void cycle_times(const struct times *t, struct qd_engine *e)
{
	struct qd_state *s = &e->state;
	bool idle = e->phase == QD_PHASE_IDLE;
	bool outlived = !idle && e->cycle_start_ms < s->self.start_ms;
	bool wakes =
		!idle && s->self.heartbeat_lapsed && e->cycle_start_ms < s->self.lapsed_since_ms;
	uint64_t heartbeat_timeout_ms = qd_heartbeat_timeout_ms(&s->params.timings),
		 most = heartbeat_timeout_ms + 3 * XP_INTERVAL;

	past(t, &e->cycle_start_ms, idle ? t->step_ms : most);
	past(t, &s->cycle.start_ms, most);
	/*
	 * A held bid is evaluated again when its wait ends, and then needs the cycle's start time.
	 */
	if (e->phase != QD_PHASE_WRITING && !s->elect.bid_held)
		s->cycle.start_ms = 0;
	/* Until its first heartbeat, an incarnation measures its heartbeat age from its start. */
	past(t, &s->self.start_ms, outlived || idle ? heartbeat_timeout_ms : most + XP_INTERVAL);
	if (s->self.has_heartbeat)
		s->self.start_ms = outlived ? e->cycle_start_ms + 1 : 0;
	s->self.lapsed_since_ms = wakes ? e->cycle_start_ms + 1 : 0;
}

static void engine_times(const struct times *t, struct qd_engine *e, bool write_in_flight)
{
	cycle_times(t, e);
	past(t, &e->write_start_ms, qd_heartbeat_timeout_ms(&e->state.params.timings));
	if (!write_in_flight)
		e->write_start_ms = 0;
	past(t, &e->tick_read_ms, XP_INTERVAL);
	if (!e->immediate_wanted)
		e->immediate_at_ms = 0;
	future(t, &e->immediate_at_ms);
	future(t, &e->alarm_ms);
}

/* Evidence of a peer's heartbeat is worthless after withdraw_timeout, so it is then cleared. */
static void evidence_time(const struct times *t, uint64_t *at, const struct qd_params *p)
{
	past(t, at, qd_withdraw_timeout_ms(&p->timings));
	if (*at == XP_BASE - qd_withdraw_timeout_ms(&p->timings))
		*at = 0;
}

static void peer_times(const struct times *t, struct qd_peer *m, const struct qd_params *p)
{
	past(t, &m->last_heartbeat_ms, qd_vote_expiry_wait_ms(p));
	evidence_time(t, &m->read_ms, p);
	evidence_time(t, &m->heartbeat_after_ms, p);
	/* The additional heartbeat_timeout allows for a late cycle. */
	past(t, &m->last_alive_ms,
	     (p->outage_mode ? 2 : 1) * qd_vote_expiry_wait_ms(p) +
		     qd_heartbeat_timeout_ms(&p->timings));
	/* This model has no unresponsive peers and no poison-pill fencing. */
	m->last_traffic_ms = m->last_possible_pet_ms = m->outage_heartbeats_left = 0;
	m->rank_ms = 0; /* every running node has a sufficient score and may be quorate */
	if (m->fence_next_ms <= t->now)
		m->fence_next_ms = 0;
	future(t, &m->fence_next_ms);
}

static void state_times(const struct times *t, struct qd_engine *e, uint32_t nodes)
{
	struct qd_state *s = &e->state;
	bool waits = s->params.outage_mode && (s->outage.promised_to & ~s->cs.members);

	if (!s->self.has_heartbeat)
		s->self.completed_start_ms = 0;
	past(t, &s->self.completed_start_ms, qd_heartbeat_timeout_ms(&s->params.timings));
	if (qd_ring_id_equal(s->guard.vote.ring, s->cs.ring) &&
	    !waits) /* corosync is not waiting for a poll */
		s->guard.membership.since_ms = 0;
	past(t, &s->guard.membership.since_ms,
	     waits ? 2 * qd_vote_expiry_wait_ms(&s->params) : s->params.sync_timeout_ms);
	past(t, &s->outage.promised_since_ms, 0);
	if (s->lease.voted_ms <= s->liveness.last_write_ms)
		s->lease.voted_ms = 0;
	past(t, &s->lease.voted_ms, qd_vote_lifetime_ms(&s->params));
	past(t, &s->vote.hold_since_ms, s->params.device_timeout_ms);
	past(t, &s->membership.recorded_ms, 2 * XP_INTERVAL);
	past(t, &s->guard.process.first_ms, qd_vote_expiry_wait_ms(&s->params));
	past(t, &s->stop.since_ms, 5000);
	past(t, &s->stop.leave_ms, 2 * XP_INTERVAL);
	past(t, &s->stop.left_ms, 2 * XP_INTERVAL);
	past(t, &s->liveness.last_write_ms, qd_vote_lifetime_ms(&s->params));
	past(t, &s->liveness.known_alive_ms, s->params.eviction_timeout_ms);
	if (s->liveness.grace_until_ms <= t->now)
		s->liveness.grace_until_ms = 0;
	future(t, &s->liveness.grace_until_ms);
	s->liveness.read_back_write_ms = 0; /* in this model, no path leads to a different disk */
	s->liveness.last_traffic_ms = s->liveness.disk_failure_reported_ms = s->ranking.rank_ms = 0;
	s->fenced.ms = s->fenced.wall_s = 0;
	s->joined_ms = 0;
	/* In this model, corosync always forms a new membership, so no view stays stale. */
	s->stale_view.view_seq = s->stale_view.since_ms = 0;
	future(t, &s->wake_ms);
	for (uint32_t j = 0; j < nodes; j++)
		peer_times(t, &s->peer[j], &s->params);
}

/* ---- The vote guard ---- */

/* Rebase a deadline without rounding it. All deadlines that have been reached become 0. */
static void deadline(const struct times *t, uint64_t *at)
{
	*at = *at > t->now ? *at - t->now + XP_BASE : 0;
}

/*
 * Three things matter about a peer's mark: whether it has expired, whether the read in flight would
 * let it expire, and when a later read would. That read began `read_age_ms` ago, which the canonical
 * form has capped at `capped_age_ms`; both are 0 if no read is in flight.
 */
static void mark_times(const struct times *t, struct qd_state *s, uint32_t id, uint64_t read_age_ms,
		       uint64_t capped_age_ms)
{
	struct qd_guard_peer *peer = &s->guard.peer[id - 1];
	const uint64_t expiry_ms = qd_guard_mark_expiry_ms(&s->guard, &s->params, id);
	uint64_t most = expiry_ms - peer->changed_ms + capped_age_ms;

	if (!(peer->flags & QD_EXT_VOTING)) {
		peer->read_ms = peer->changed_ms = 0;
		return;
	}
	peer->read_ms = peer->read_ms >= expiry_ms ? XP_BASE : 0;

	/* The read must not appear to have begun after the expiry because its age was capped. */
	if (t->now - read_age_ms < expiry_ms)
		most--;
	past(t, &peer->changed_ms, most);
}

/* Return true if the guard has a grant, or can give one without reading back another block. */
static bool grant_possible(const struct qd_guard *g)
{
	if (g->grant.given || g->grant.checked || g->grant.alone)
		return true;
	return g->write.marked && g->slot.renewed_seq == g->write.heartbeat_seq;
}

/* `read_age_ms` is the true age of the read in flight, or 0. Call this after engine_times(). */
static void guard_times(const struct times *t, struct qd_engine *e, uint64_t read_age_ms)
{
	struct qd_state *s = &e->state;
	struct qd_guard *g = &s->guard;

	/* The block that makes a grant possible again also replaces these deadlines. */
	if (!grant_possible(g))
		g->grant.until_ms = 0;
	if (!grant_possible(g) && !g->counted.any)
		g->slot.mark_until_ms = 0;

	/* Only outage mode can cast the vote after a block without a mark. */
	if (!g->write.marked && !s->params.outage_mode)
		g->write.grant_until_ms = g->write.mark_until_ms = 0;
	deadline(t, &g->grant.until_ms);
	deadline(t, &g->slot.mark_until_ms);
	deadline(t, &g->write.grant_until_ms);
	deadline(t, &g->write.mark_until_ms);
	g->vote.sent_ms = 0; /* in this model, corosync never executes a cast late */
	g->vote.good_until_ms = g->wake_ms = 0; /* only read in the step that sets them */
	for_each_node (id, s->params.nodes)
		mark_times(t, s, id, read_age_ms, read_age_ms ? XP_BASE - e->cycle_start_ms : 0);
}

/* ---- Corosync and the machines ---- */

static void good_until(const struct times *t, uint64_t *at)
{
	*at = *at < t->now ? 0 : *at - t->now + XP_BASE;
}

/* Clear a stored vote that will not be polled again, and rebase its validity. */
static void vote_times(const struct times *t, struct cs_vote *vote, bool asked)
{
	if (!asked)
		memset(vote, 0, sizeof(*vote));
	good_until(t, &vote->good_until_ms);
}

static void echo_times(const struct times *t, struct xp_node *n, uint32_t device_timeout_ms)
{
	struct cs_echo *p = &n->echo;
	bool again =
		p->repoll || p->cast; /* a new membership may require the poll to be repeated */

	if (!p->cast && !p->keep_alive) {
		p->ring = (struct qd_ring_id){ 0 };
		p->polled_ms = p->device_timeout_ms = 0;
	}
	past(t, &p->polled_ms, device_timeout_ms);
	vote_times(t, &p->last, again);
	vote_times(t, &p->vote, p->waits);
	if (!again)
		n->last_incarnation = 0;
	if (!p->waits)
		n->waiting_incarnation = 0;
}

static void node_times(const struct times *t, struct xp_run *r, uint32_t i)
{
	struct xp_node *n = &r->w.node[i];
	uint64_t heartbeat_timeout_ms = qd_heartbeat_timeout_ms(&r->params[i].timings);

	n->tick_due = n->tick_due ? n->tick_due - t->now + XP_BASE : 0; /* keeps its lateness */
	future(t, &n->stall_reset_at);
	past(t, &n->completed_start, heartbeat_timeout_ms);
	past(t, &n->slot_completed, heartbeat_timeout_ms);
	past(t, &n->slot_gap_end, 2 * XP_INTERVAL + 1);
	good_until(t, &n->call.good_until_ms);
	echo_times(t, n, r->params[i].device_timeout_ms);
	past(t, &n->co.lost_at, r->setup.token_ms + r->setup.consensus_ms);
	future(t, &n->co.deadline);
	if (n->running) {
		struct qd_engine *e = &r->engine[i];
		uint64_t read_age_ms = n->read_in_flight ? t->now - e->cycle_start_ms : 0;

		engine_times(t, e, n->write_in_flight);
		state_times(t, e, r->setup.nodes);
		guard_times(t, e, read_age_ms);
	}
}

void xp_canon_times(struct xp_run *r)
{
	const struct times t = { .now = r->w.now, .step_ms = r->step_ms };

	for (uint32_t i = 0; i < r->setup.nodes; i++)
		node_times(&t, r, i);
	for (uint32_t k = 0; k < r->w.writes; k++)
		future(&t, &r->w.write[k].until);
	r->w.now = XP_BASE;
}
