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
	bool outlived = !idle && e->cycle_start_ms < s->life.start_ms;
	bool wakes = !idle && s->life.was_silent && e->cycle_start_ms < s->life.was_silent_ms;
	uint64_t dead = qd_law_replaced_ms(&s->p.t), most = dead + 3 * XP_INTERVAL;

	past(t, &e->cycle_start_ms, idle ? t->step_ms : most);
	past(t, &s->cycle.start_ms, most);
	/*
	 * A held bid is evaluated again when its wait ends, and then needs the cycle's start time.
	 */
	if (e->phase != QD_PHASE_WRITING && !s->elect.bid_held)
		s->cycle.start_ms = 0;
	/* Until its first heartbeat, an incarnation measures its heartbeat age from its start. */
	past(t, &s->life.start_ms, outlived || idle ? dead : most + XP_INTERVAL);
	if (s->life.completed)
		s->life.start_ms = outlived ? e->cycle_start_ms + 1 : 0;
	s->life.was_silent_ms = wakes ? e->cycle_start_ms + 1 : 0;
}

static void engine_times(const struct times *t, struct qd_engine *e, bool write_out)
{
	cycle_times(t, e);
	past(t, &e->write_start_ms, qd_law_replaced_ms(&e->state.p.t));
	if (!write_out)
		e->write_start_ms = 0;
	if (!e->express_wanted)
		e->express_ms = 0;
	future(t, &e->express_ms);
	future(t, &e->alarm_ms);
}

/* Evidence of a peer's heartbeat is worthless after withdraw_timeout, so it is then cleared. */
static void proof(const struct times *t, uint64_t *at, const struct qd_params *p)
{
	past(t, at, qd_law_withdraw_ms(&p->t));
	if (*at == XP_BASE - qd_law_withdraw_ms(&p->t))
		*at = 0;
}

static void member_times(const struct times *t, struct qd_member *m, const struct qd_params *p)
{
	past(t, &m->beat_ms, qd_law_forget_ms(p));
	proof(t, &m->read_ms, p);
	proof(t, &m->beat_after_ms, p);
	/* The additional heartbeat_timeout allows for a late cycle. */
	past(t, &m->sign_ms, (p->without_disk ? 2 : 1) * qd_law_forget_ms(p) + qd_law_replaced_ms(&p->t));
	/* This model has no unresponsive peers and no poison-pill fencing. */
	m->ring_ms = m->may_pet_ms = m->may_be_away = 0;
	m->rank_ms = 0; /* every running node has a sufficient score and may be quorate */
	if (m->fence_next_ms <= t->now)
		m->fence_next_ms = 0;
	future(t, &m->fence_next_ms);
}

static void state_times(const struct times *t, struct qd_engine *e, uint32_t nodes)
{
	struct qd_state *s = &e->state;
	bool waits = s->p.without_disk && (s->outage.bound & ~s->cs.members);

	if (!s->life.completed)
		s->life.completed_start_ms = 0;
	past(t, &s->life.completed_start_ms, qd_law_replaced_ms(&s->p.t));
	if (qd_ring_equal(s->vote.ring, s->cs.ring) && !waits) /* corosync is not waiting for a poll */
		s->ring.since_ms = 0;
	past(t, &s->ring.since_ms, waits ? 2 * qd_law_forget_ms(&s->p) : s->p.y_ms);
	past(t, &s->outage.shown_ms, 0);
	if (s->lease.voted_ms <= s->alive.seen_ms)
		s->lease.voted_ms = 0;
	past(t, &s->lease.voted_ms, qd_law_counted_ms(&s->p));
	past(t, &s->vote.hold_since_ms, s->p.v_ms);
	past(t, &s->ring.shown_ms, 2 * XP_INTERVAL);
	past(t, &s->ring.first_ms, qd_law_forget_ms(&s->p));
	past(t, &s->stop.since_ms, 5000);
	past(t, &s->stop.leave_ms, 2 * XP_INTERVAL);
	past(t, &s->stop.left_ms, 2 * XP_INTERVAL);
	past(t, &s->alive.seen_ms, qd_law_counted_ms(&s->p));
	past(t, &s->alive.known_ms, s->p.death_ms);
	if (s->alive.recount_ms <= t->now)
		s->alive.recount_ms = 0;
	future(t, &s->alive.recount_ms);
	s->alive.shown_ms = 0; /* in this model, no path leads to a different disk */
	s->alive.ring_ms = s->alive.said_dead_ms = s->fitness.rank_ms = 0;
	s->fenced.ms = s->fenced.wall_s = 0;
	s->joined_ms = 0;
	future(t, &s->wake_ms);
	for (uint32_t j = 0; j < nodes; j++)
		member_times(t, &s->member[j], &s->p);
}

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

static void proof_times(const struct times *t, struct xp_node *n, uint32_t v_ms)
{
	struct cs_echo *p = &n->echo;
	bool again = p->again || p->one; /* a new membership may require the poll to be repeated */

	if (!p->one && !p->kept) {
		p->ring = (struct qd_ring){ 0 };
		p->polled_ms = p->v_ms = 0;
	}
	past(t, &p->polled_ms, v_ms);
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
	uint64_t dead = qd_law_replaced_ms(&r->params[i].t);

	n->tick_due = n->tick_due ? n->tick_due - t->now + XP_BASE : 0; /* keeps its lateness */
	future(t, &n->guard_at);
	past(t, &n->completed_start, dead);
	past(t, &n->slot_completed, dead);
	past(t, &n->slot_gap_end, 2 * XP_INTERVAL + 1);
	good_until(t, &n->call.good_until_ms);
	proof_times(t, n, r->params[i].v_ms);
	past(t, &n->co.lost_at, r->setup.token_ms + r->setup.consensus_ms);
	future(t, &n->co.deadline);
	if (n->running) {
		engine_times(t, &r->engine[i], n->write_out);
		state_times(t, &r->engine[i], r->setup.nodes);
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
