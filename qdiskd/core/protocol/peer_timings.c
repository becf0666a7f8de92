/* SPDX-License-Identifier: BSD-3-Clause */
/* Advertised timings and enforced timeouts.
 *
 * Each node advertises its timings in its block, and peers apply only those timings to it, so
 * the nodes need not be configured alike. A node must never allow itself more time than a peer
 * may have read. It therefore enforces shorter timings immediately, and longer ones only after
 * it has read them back from its slot. Waits that involve several nodes, such as elections,
 * follow the slowest one. See doc/protocol.txt, "Advertised timings". */
#include "internal.h"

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
static void enforced_timeouts_lower(struct qd_state *s, uint64_t interval_ms, uint64_t tko,
				    uint64_t eviction_timeout_ms, uint64_t vote_lifetime_ms)
{
	at_most(&s->enforced.interval_ms, interval_ms);
	at_most(&s->enforced.withdraw_timeout_ms, (tko - 1) * interval_ms);
	at_most(&s->enforced.heartbeat_timeout_ms, tko * interval_ms);
	at_most(&s->enforced.eviction_timeout_ms, eviction_timeout_ms);
	at_most(&s->enforced.watchdog_ms, qd_watchdog_timeout_ms(eviction_timeout_ms, interval_ms));
	at_most(&s->enforced.vote_lifetime_ms, vote_lifetime_ms);
	s->enforced.unconfirmed = true;
}

void enforced_timeouts_reconfigure(struct qd_state *s)
{
	enforced_timeouts_lower(s, s->params.timings.interval_ms, s->params.timings.tko,
				s->params.eviction_timeout_ms, qd_vote_lifetime_ms(&s->params));
}

void enforced_timeouts_reset(struct qd_state *s)
{
	/* Start from the maximum, so that only the configured timings remain. */
	memset(&s->enforced, 0xff, sizeof(s->enforced));
	enforced_timeouts_reconfigure(s);
	s->enforced.unconfirmed = false;
}

void enforced_timeouts_read_back(struct qd_state *s, const struct qd_block *b)
{
	const struct qd_status_ext *ext = &b->ext;

	if (!b->has_ext || !ext->eviction_timeout_ms || ext->interval_ms < QD_INTERVAL_MS_MIN ||
	    ext->tko < QD_TKO_MIN)
		return;
	if (ext->interval_ms == s->params.timings.interval_ms &&
	    ext->tko == s->params.timings.tko &&
	    ext->eviction_timeout_ms == s->params.eviction_timeout_ms &&
	    ext->vote_lifetime_ms == (uint32_t)qd_vote_lifetime_ms(&s->params))
		enforced_timeouts_reset(s);
	else if (!s->own.was_read) /* the block is the previous daemon's */
		enforced_timeouts_lower(s, ext->interval_ms, ext->tko, ext->eviction_timeout_ms,
					ext->vote_lifetime_ms ? ext->vote_lifetime_ms : UINT64_MAX);
}

uint32_t qd_enforced_watchdog_ms(const struct qd_state *s)
{
	return (uint32_t)s->enforced.watchdog_ms;
}

/* ---- The peers' advertised timings ---- */

/* Missing or implausible values are replaced by the local ones. With implausible values, a peer
 * might never time out. */
struct peer_timings advertised_timings(const struct qd_peer *m, const struct qd_params *p)
{
	const struct qd_status_ext *ext = &m->block.ext;
	struct peer_timings timings = { p->timings.interval_ms,
					qd_heartbeat_timeout_ms(&p->timings),
					p->eviction_timeout_ms };

	if (m->block_valid && !m->block.has_ext) {
		/* CMAN's heartbeat is a timestamp in whole seconds. */
		timings.interval_ms = larger(timings.interval_ms, 1000);
		timings.heartbeat_timeout_ms = (uint64_t)p->timings.tko * timings.interval_ms;
	} else if (m->block_valid && ext->interval_ms && ext->interval_ms <= 60000 && ext->tko &&
		   ext->tko <= 1000) {
		timings.interval_ms = ext->interval_ms;
		timings.heartbeat_timeout_ms = (uint64_t)ext->tko * ext->interval_ms;
		/* No daemon advertises 0. Do not let such a damaged value shorten the wait. */
		timings.eviction_timeout_ms =
			ext->eviction_timeout_ms ? ext->eviction_timeout_ms
						 : larger(p->eviction_timeout_ms,
							  (uint32_t)timings.heartbeat_timeout_ms);
	}
	return timings;
}

uint32_t peer_suspect_after_ms(const struct qd_state *s, uint32_t id)
{
	const uint32_t ms = advertised_timings(peer_of(s, id), &s->params).eviction_timeout_ms;

	return ms < s->params.token_ms ? ms : s->params.token_ms;
}

uint32_t peer_interval_ticks(const struct qd_peer *m, const struct qd_params *p)
{
	return rounded_up(advertised_timings(m, p).interval_ms, p->timings.interval_ms);
}

uint32_t peer_miss_limit(const struct qd_peer *m, const struct qd_params *p)
{
	return rounded_up(advertised_timings(m, p).heartbeat_timeout_ms, peer_interval_ms(m, p));
}

uint64_t qd_cluster_vote_expiry_wait_ms(const struct qd_state *s)
{
	return qd_guard_expiry_wait_ms(&s->guard, &s->params, 0);
}

/* ---- CMAN nodes, which advertise no timings ---- */

bool qd_block_from_running_cman(const struct qd_block *b)
{
	return state_is_active(b->state) && !b->has_ext;
}

bool qd_cman_peer_is_running(const struct qd_state *s)
{
	for_each_node (id, peers(s)) {
		const struct qd_peer *m = peer_of(s, id);

		if (m->heartbeat_seen && !m->timed_out && qd_block_from_running_cman(&m->block))
			return true;
	}
	return false;
}

/* ---- Cluster-wide maximums ---- */

void longest_timings_update(struct qd_state *s)
{
	s->longest_interval_ms = s->params.timings.interval_ms;
	s->longest_heartbeat_timeout_ms = qd_heartbeat_timeout_ms(&s->params.timings);
	for_each_node (id, peers(s)) {
		const struct qd_peer *m = peer_of(s, id);
		struct peer_timings timings = advertised_timings(m, &s->params);

		if (!m->block_valid || !state_is_active(m->block.state) || peer_evicted(m) ||
		    m->missed > peer_miss_limit(m, &s->params))
			continue;
		s->longest_interval_ms = larger(s->longest_interval_ms, timings.interval_ms);
		s->longest_heartbeat_timeout_ms =
			s->longest_heartbeat_timeout_ms > timings.heartbeat_timeout_ms
				? s->longest_heartbeat_timeout_ms
				: timings.heartbeat_timeout_ms;
	}
}

uint32_t slowest_cycles_to_ticks(const struct qd_state *s, uint32_t cycles)
{
	return rounded_up((uint64_t)cycles * s->longest_interval_ms, s->params.timings.interval_ms);
}
