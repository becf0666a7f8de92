/* SPDX-License-Identifier: BSD-3-Clause */
/* The state of each peer's eviction and fencing. */
#include "internal.h"

#define FENCE_PAUSE_MIN_MS 1000u
#define FENCE_PAUSE_MAX_MS 60000u

uint64_t fence_pause_ms(uint32_t attempts)
{
	uint32_t doublings = 0;
	uint64_t pause;

	/* The count is 0 if it was reset while the attempt was in progress. */
	if (attempts > 0)
		doublings = attempts < 10 ? attempts - 1 : 9;
	pause = (uint64_t)FENCE_PAUSE_MIN_MS << doublings;
	return pause < FENCE_PAUSE_MAX_MS ? pause : FENCE_PAUSE_MAX_MS;
}

void fence_disproved(struct qd_state *s, uint32_t id, uint64_t now_ms, struct qd_actions *out)
{
	struct qd_peer *m = peer_mut(s, id);

	m->fenced = m->fencing_published = false;
	m->survived_fencing = true;
	qd_guard_forget_stop(&s->guard, id);
	logmsg_add(out, QD_LOGMSG_FENCE_FALSE_SUCCESS, id, 0, 0);

	/* Retry immediately after the first attempt, and with the usual delay after later ones. */
	if (m->fence_attempts > 1)
		m->fence_next_ms = now_ms + fence_pause_ms(m->fence_attempts - 1);
}

void guard_report_fencing(struct qd_state *s)
{
	for_each_node (id, peers(s)) {
		const struct qd_peer *m = peer_of(s, id);

		qd_guard_observe_fencing(&s->guard, &s->params, id, peer_fenced(m),
					 m->block.incarnation);
	}
}
