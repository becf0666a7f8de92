/* SPDX-License-Identifier: BSD-3-Clause */
/* Chooses the timings of the race to fence, so that nodes with different settings stay in step.
 *
 * All use the longest values that any of them has announced. A node's own values count only once their
 * announcement has returned, so that a reload changes the rounds of both nodes of a pair, or of neither.
 * See doc/protocol.txt, "Outage mode". */
#include "internal.h"

static void at_least(uint32_t *ms, uint32_t other_ms)
{
	if (*ms < other_ms)
		*ms = other_ms;
}

void qd_race_timings_raise(struct qd_race_timings *timings, struct qd_race_timings other)
{
	at_least(&timings->fence_delay_ms, other.fence_delay_ms);
	at_least(&timings->post_fail_ms, other.post_fail_ms);
	at_least(&timings->token_ms, other.token_ms);
	at_least(&timings->interval_ms, other.interval_ms);
	at_least(&timings->heartbeat_timeout_ms, other.heartbeat_timeout_ms);
	at_least(&timings->separation_ms, other.separation_ms);
}

/* Return true if every node knows the same announcements. In the sync phase, corosync also delivers
 * messages that have never left this node. */
static bool all_have_announced(const struct qd_state *s)
{
	return !s->cs.syncing && !(s->params.nodes & ~(s->cs.members & s->cs.announced.nodes));
}

/* Use these timings. A node whose corosync is faster than its peer's is alone earlier by the difference. */
static void adopt(struct qd_state *s, struct qd_race_timings timings)
{
	const uint32_t own_ms = qd_race_timings_of(&s->params).separation_ms;

	s->outage.timings = timings;
	s->outage.head_start_ms =
		timings.separation_ms > own_ms ? timings.separation_ms - own_ms : 0;
}

/* An old daemon follows only its own configuration, which is assumed to be the same as this node's. */
static struct qd_race_timings timings_of_old_peer(const struct qd_params *p)
{
	struct qd_race_timings timings = qd_race_timings_of(p);

	timings.fence_delay_ms = p->old_fence_delay_ms;
	return timings;
}

void race_timings_update(struct qd_state *s)
{
	const struct qd_announced *announced = &s->cs.announced;
	const bool has_rounds = qd_count(s->params.nodes) == 2;

	if (all_have_announced(s)) {
		adopt(s, has_rounds && (announced->old & peers(s)) ? timings_of_old_peer(&s->params)
								   : announced->longest);
		s->outage.timings_agreed = true;
	} else if (!has_rounds) {
		/* A longer lead for the majority is always safe, and an absent node may need it. */
		qd_race_timings_raise(&s->outage.timings, qd_race_timings_of(&s->params));
		qd_race_timings_raise(&s->outage.timings, announced->longest);
	} else if (!s->outage.timings_agreed) {
		adopt(s, qd_race_timings_of(&s->params));
	}
}
