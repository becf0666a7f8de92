/* SPDX-License-Identifier: BSD-3-Clause */
/* Get an eviction notice to the victim of a false success before its services start elsewhere.
 *
 * Pacemaker starts them about 100 ms after the success. In regular cycles, the notice would need a read
 * and a write on one side, and up to an interval and a read on the other. So the node that hears of the
 * success writes without a read of its own, and a node that may be the victim reads without writing.
 * See doc/protocol.txt, "False successes". */
#include "internal.h"

/* ---- The node that hears of a success ---- */

/* To the peers, a write that follows the last read by up to an interval is like that of a slow cycle. */
static bool last_read_allows_write(const struct qd_state *s, uint64_t now_ms)
{
	if (!s->cycle.read_ok || !s->own.completed || s->self.heartbeat_lapsed || s->stop.leaving)
		return false;
	return now_ms <= s->cycle.start_ms + s->params.timings.interval_ms;
}

bool qd_notice_is_due(const struct qd_state *s)
{
	for_each_node (id, peers(s)) {
		const struct qd_peer *m = peer_of(s, id);

		if (peer_must_reset(m) && !m->witness.notified)
			return true;
	}
	return false;
}

void notice_write(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	if (!last_read_allows_write(s, in->now_ms)) {
		out->want_immediate_cycle = s->cycle.read_ok && s->own.completed;
		return;
	}
	evict_survivors(s, in->wall_s, out);
	own_write(s, in, out);
}

/* ---- The possible victim ---- */

/* A request shows in its sender's block only after a tick, and a device that lies can be faster. A node
 * that has lost quorum therefore polls until the other side has had the time to form and to fence it. */
static bool may_be_fenced_by(const struct qd_state *s, uint32_t id, uint64_t now_ms)
{
	const struct qd_peer *m = peer_of(s, id);

	if (!peer_still_writes(s, m))
		return false;
	if (m->block.ext.flags & QD_EXT_REQUESTS)
		return true;
	return !s->cs.quorate && !qd_has(s->cs.members, id) && s->quorate_ms &&
	       now_ms < s->quorate_ms + qd_vote_lifetime_ms(&s->params) + QD_TURN_MS;
}

bool qd_polls_for_notice(const struct qd_state *s, uint64_t now_ms)
{
	if (!s->means.has_cib || !s->cycle.read_ok || s->stop.wanted)
		return false;
	for_each_node (id, peers(s)) {
		if (may_be_fenced_by(s, id, now_ms))
			return true;
	}
	return false;
}
