/* Times in one form, for canon.c: "now" becomes XP_BASE, every other time keeps its
 * distance, as far as any rule asks for it. */
#include "explore.h"

struct times {
	uint64_t now, step_ms;
};

/* A time in the past, or 0 none; older than `most` is `most`. */
static void past(const struct times *t, uint64_t *at, uint64_t most)
{
	uint64_t age = t->now - *at;

	if (*at)
		*at = XP_BASE - (age < most ? age : most);
}

/* A time to come, or 0 none. Only whole steps are ever looked at. */
static void future(const struct times *t, uint64_t *at)
{
	uint64_t left = *at > t->now ? *at - t->now : 0;

	if (*at && *at != UINT64_MAX)
		*at = XP_BASE + (left + t->step_ms - 1) / t->step_ms * t->step_ms;
}

/* The cycle under way: how late is it, was it begun before this life, or before a
 * silence was found? Without one nothing is asked: the next begins now or later. */
static void cycle_times(const struct times *t, struct qd_engine *e)
{
	struct qd_state *s = &e->state;
	bool idle = e->phase == QD_PHASE_IDLE;
	bool outlived = !idle && e->cycle_start_ms < s->life.start_ms;
	bool wakes = !idle && s->life.was_silent && e->cycle_start_ms < s->life.was_silent_ms;
	uint64_t dead = qd_law_replaced_ms(&s->p.t), most = dead + 3 * XP_INTERVAL;

	past(t, &e->cycle_start_ms, idle ? t->step_ms : most);
	past(t, &s->cycle.start_ms, most);
	if (e->phase != QD_PHASE_WRITING && !s->elect.bid_held)	/* that one looks again when its wait is over */
		s->cycle.start_ms = 0;
	/* A life without a beat counts its silence from its beginning. */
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

/* That a node has beaten since: older than L1 it proves nothing, as if unknown. */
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
	past(t, &m->sign_ms, (p->without_disk ? 2 : 1) * qd_law_forget_ms(p) + qd_law_replaced_ms(&p->t)); /* by a cycle that is late */
	m->ring_ms = m->may_pet_ms = m->may_be_away = 0;	/* nobody is mute, or fenced over the LUN */
	m->rank_ms = 0;			/* all that run are fit, and may be quorate */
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
	if (qd_ring_equal(s->vote.ring, s->cs.ring) && !waits)	/* no answer is owed */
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
	s->alive.shown_ms = 0;	/* no path leads to another LUN here */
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

/* A vote that nothing asks for is none. */
static void vote_times(const struct times *t, struct cs_vote *vote, bool asked)
{
	if (!asked)
		memset(vote, 0, sizeof(*vote));
	good_until(t, &vote->good_until_ms);
}

static void proof_times(const struct times *t, struct xp_node *n, uint32_t v_ms)
{
	struct cs_echo *p = &n->echo;
	bool again = p->again || p->one;	/* a new ring may ask for it */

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

	n->tick_due = n->tick_due ? n->tick_due - t->now + XP_BASE : 0;	/* a late one says how late */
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
