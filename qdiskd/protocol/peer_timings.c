/* Advertised timings and enforced timeouts.
 *
 * Each node advertises its timings in its block, and peers apply only those timings to it, so
 * the nodes need not be configured alike. A node must never allow itself more time than a peer
 * may have read. It therefore enforces shorter timings immediately, and longer ones only after
 * it has read them back from its slot. Waits that involve several nodes, such as elections,
 * follow the slowest one. See qdisk-rules(7), "Promises". */
#include "internal.h"

/* A larger advertised vote_lifetime is ignored, so that no peer can cause an endless wait. */
#define COUNTED_MS_MAX 600000u

static uint32_t larger(uint32_t a, uint32_t b)
{
	return a > b ? a : b;
}

static uint32_t rounded_up(uint64_t ms, uint64_t unit_ms)
{
	return (uint32_t)((ms + unit_ms - 1) / unit_ms);
}

/* ---- This node's enforced timeouts ---- */

static void at_most(uint64_t *ms, uint64_t other_ms)
{
	if (*ms > other_ms)
		*ms = other_ms;
}

/* Peers may apply these timings to this node too, so lower the enforced timeouts to them. */
static void promise_narrow(struct qd_state *s, uint64_t interval_ms, uint64_t tko, uint64_t death_ms,
			   uint64_t watchdog_ms, uint64_t counted_ms)
{
	at_most(&s->bound.interval_ms, interval_ms);
	at_most(&s->bound.withdraw_ms, (tko - 1) * interval_ms);
	at_most(&s->bound.dead_ms, tko * interval_ms);
	at_most(&s->bound.death_ms, death_ms);
	at_most(&s->bound.watchdog_ms, watchdog_ms);
	at_most(&s->bound.counted_ms, counted_ms);
	s->bound.unread = true;
}

void promise_change(struct qd_state *s)
{
	promise_narrow(s, s->p.t.interval_ms, s->p.t.tko, s->p.death_ms, qd_law_watchdog_ms(&s->p),
		       qd_law_counted_ms(&s->p));
}

void promise_take(struct qd_state *s)
{
	/* Start from the maximum, so that only the configured timings remain. */
	memset(&s->bound, 0xff, sizeof(s->bound));
	promise_change(s);
	s->bound.unread = false;
}

void promise_read(struct qd_state *s, const struct qd_block *b)
{
	const struct qd_status_ext *ext = &b->ext;

	if (!b->has_ext || !ext->death_ms || ext->interval_ms < QD_INTERVAL_MS_MIN || ext->tko < QD_TKO_MIN)
		return;
	if (ext->interval_ms == s->p.t.interval_ms && ext->tko == s->p.t.tko && ext->death_ms == s->p.death_ms &&
	    ext->counted_ms == (uint32_t)qd_law_counted_ms(&s->p))
		promise_take(s);
	else if (!s->own.mark_taken) /* the block is the previous daemon's */
		promise_narrow(s, ext->interval_ms, ext->tko, ext->death_ms,
			       ext->watchdog_ms ? ext->watchdog_ms : UINT64_MAX,
			       ext->counted_ms ? ext->counted_ms : UINT64_MAX);
}

uint32_t qd_watchdog_ms(const struct qd_state *s)
{
	return (uint32_t)s->bound.watchdog_ms;
}

/* ---- The peers' advertised timings ---- */

/* Missing or implausible values are replaced by the local ones. With implausible values, a peer
 * might never time out. */
struct promise promise_of(const struct qd_member *m, const struct qd_params *p)
{
	const struct qd_status_ext *ext = &m->block.ext;
	struct promise its = { p->t.interval_ms, qd_law_replaced_ms(&p->t), p->death_ms, qd_law_counted_ms(p) };

	if (m->known && !m->block.has_ext) {
		/* CMAN's heartbeat is a timestamp in whole seconds. */
		its.interval_ms = larger(its.interval_ms, 1000);
		its.dead_ms = (uint64_t)p->t.tko * its.interval_ms;
	} else if (m->known && ext->interval_ms && ext->interval_ms <= 60000 && ext->tko && ext->tko <= 1000) {
		its.interval_ms = ext->interval_ms;
		its.dead_ms = (uint64_t)ext->tko * ext->interval_ms;
		if (ext->death_ms)
			its.death_ms = ext->death_ms;
		else if (its.death_ms >=
			 qd_law_replaced_ms(&p->t)) /* an older daemon, and explicit timings */
			its.death_ms = larger(its.death_ms, (uint32_t)its.dead_ms);
		if (ext->counted_ms && ext->counted_ms <= COUNTED_MS_MAX)
			its.counted_ms = ext->counted_ms;
	}
	return its;
}

uint32_t look_ticks(const struct qd_member *m, const struct qd_params *p)
{
	return rounded_up(promise_of(m, p).interval_ms, p->t.interval_ms);
}

uint32_t member_limit(const struct qd_member *m, const struct qd_params *p)
{
	return rounded_up(promise_of(m, p).dead_ms, look_ms(m, p));
}

uint64_t forget_ms(const struct qd_state *s, const struct qd_member *m)
{
	const struct promise of_all = { .interval_ms = s->slowest_ms, .counted_ms = s->counted_ms };
	const struct promise its = m ? promise_of(m, &s->p) : of_all;
	uint64_t mine_ms = qd_law_counted_ms(&s->p);

	return qd_law_drift_ms(&s->p.t, its.counted_ms > mine_ms ? its.counted_ms : mine_ms) +
	       2 * (uint64_t)larger(its.interval_ms, s->p.t.interval_ms);
}

uint64_t qd_forget_ms(const struct qd_state *s)
{
	return forget_ms(s, NULL);
}

/* ---- Older daemons ---- */

bool qd_block_older(const struct qd_block *b)
{
	return state_lives(b->state) && !b->ext.death_ms;
}

bool qd_older_beats(const struct qd_state *s)
{
	for_each_node(id, peers(s)) {
		const struct qd_member *m = member_see(s, id);

		if (m->beating && !m->silent && qd_block_older(&m->block))
			return true;
	}
	return false;
}

/* ---- Cluster-wide maximums ---- */

void slowest_find(struct qd_state *s)
{
	s->slowest_ms = s->p.t.interval_ms;
	s->longest_ms = qd_law_replaced_ms(&s->p.t);
	s->counted_ms = qd_law_counted_ms(&s->p);
	for_each_node(id, peers(s)) {
		const struct qd_member *m = member_see(s, id);
		struct promise its = promise_of(m, &s->p);

		/* Include peers without heartbeats, because their corosync may still be running. */
		s->counted_ms = s->counted_ms > its.counted_ms ? s->counted_ms : its.counted_ms;
		if (!m->known || !state_lives(m->block.state) || member_evicted(m) || m->missed > member_limit(m, &s->p))
			continue;
		s->slowest_ms = larger(s->slowest_ms, its.interval_ms);
		s->longest_ms = s->longest_ms > its.dead_ms ? s->longest_ms : its.dead_ms;
	}
}

uint32_t slow_ticks(const struct qd_state *s, uint32_t cycles)
{
	return rounded_up((uint64_t)cycles * s->slowest_ms, s->p.t.interval_ms);
}
