/* SPDX-License-Identifier: BSD-3-Clause */
/* What a pause of the daemon or a stall of corosync costs this node.
 *
 * Such a node cannot withdraw its vote. Ending its corosync helps only a rival: a running peer that has
 * gone on without this node, and may vote. If all nodes have stalled together, as in a snapshot, there is
 * none, and the cluster would be left without failover. The disk tells the two cases apart.
 *
 * The guard's own deadlines do not depend on this file. See doc/protocol.txt, "Stalls". */
#include "internal.h"

/* ---- Rivals ---- */

/* Return the peers whose slots are changing. This uses the guard's record, which also covers the reads
 * that the other rules discard after a pause. */
static qd_mask running_peers(const struct qd_state *s)
{
	qd_mask nodes = 0;

	for_each_node (id, peers(s)) {
		const struct qd_guard_peer *seen = &s->guard.peer[id - 1];
		const uint64_t changed_ms =
			seen->readable ? seen->changed_ms : seen->digest_since_ms;

		if (!changed_ms || seen->fenced || (seen->flags & QD_EXT_LEAVING))
			continue;
		if (seen->read_ms <
		    changed_ms +
			    advertised_timings(peer_of(s, id), &s->params).heartbeat_timeout_ms)
			nodes |= qd_bit(id);
	}
	return nodes;
}

/* Return true if a partition with these members could become quorate while the nodes in `running` run. */
static bool may_become_quorate(const struct qd_state *s, qd_mask members, qd_mask running)
{
	if (node_votes(&s->params, members) + s->params.votes < configured_quorum(&s->params))
		return false;
	return !qd_outage_mode_possible(s) || !qd_is_majority(running & ~members, s->params.nodes);
}

static qd_mask rivals(const struct qd_state *s)
{
	const qd_mask self = qd_bit(s->params.node_id), running = running_peers(s);
	qd_mask nodes = 0;

	for_each_node (id, running) {
		const struct qd_guard_peer *seen = &s->guard.peer[id - 1];
		const bool hides_members = !seen->readable || !seen->interval_ms; /* or runs CMAN */
		const bool has_left = seen->members && !(seen->members & self);

		if (hides_members ||
		    (has_left && may_become_quorate(s, seen->members, running | self)))
			nodes |= qd_bit(id);
	}
	return nodes;
}

/* ---- A pause of the daemon ---- */

/* Ticks cause steps even while the disk hangs, and the engine skips at most one of them. */
void pause_note(struct qd_state *s, uint64_t now_ms)
{
	const uint64_t gap_ms = s->pause.step_ms ? now_ms - s->pause.step_ms : 0;

	if (2 * gap_ms > 5 * (uint64_t)s->params.timings.interval_ms &&
	    2 * gap_ms >= s->enforced.withdraw_timeout_ms) {
		s->pause.resumed_ms = now_ms;
		qd_guard_observe_pause(&s->guard, &s->params, s->pause.step_ms, now_ms);
	}
	s->pause.step_ms = now_ms;
}

bool has_just_resumed(const struct qd_state *s, uint64_t now_ms)
{
	return s->pause.resumed_ms &&
	       now_ms < s->pause.resumed_ms + qd_guard_respite_ms(&s->params);
}

/* With a watchdog, the peers expect the pause to have reset this node. */
bool pause_is_excused(struct qd_state *s, uint64_t now_ms)
{
	if (s->params.watchdog || !has_just_resumed(s, now_ms) || rivals(s))
		return false;
	return !check_deadline(s, s->pause.resumed_ms + qd_guard_respite_ms(&s->params), now_ms);
}

/* ---- A stall of corosync ---- */

/* Return the longer of the token timeout and heartbeat_timeout, so that corosync is not killed for a
 * pause that the cluster would survive. Until the token times out, the other nodes keep the stalled
 * corosync as a member, and until heartbeat_timeout they would tolerate a pause of this daemon too.
 * Meanwhile the voting mark stays set and keeps other partitions waiting. */
static uint64_t stall_limit_ms(const struct qd_state *s)
{
	uint64_t heartbeat_timeout_ms = qd_heartbeat_timeout_ms(&s->params.timings);

	return s->params.token_ms > heartbeat_timeout_ms ? s->params.token_ms
							 : heartbeat_timeout_ms;
}

bool stall_hinders_rival(struct qd_state *s, uint64_t now_ms)
{
	if (!s->cs.connected || !s->cs.stalled)
		s->vote.stalled_ms = 0;
	else if (s->vote.stalled_ms == 0)
		s->vote.stalled_ms = now_ms;
	if (!s->vote.stalled_ms || !qd_guard_voting(&s->guard) || !rivals(s))
		return false;
	return check_deadline(s, s->vote.stalled_ms + stall_limit_ms(s), now_ms);
}

/* A stalled corosync executes its last cast when it resumes, and then forms a new membership. A new
 * daemon waits here too, until its slot shows whether its predecessor has voted. The guard ends the wait
 * before sync_timeout. */
bool stale_cast_awaits_grant(const struct qd_state *s, uint64_t now_ms)
{
	if (!qd_guard_stale_cast_pending(&s->guard, &s->params))
		return false;
	if (qd_guard_granted(&s->guard, now_ms) || qd_guard_outage_grant(&s->guard, &s->params))
		return false;

	/* A rival has won if it has a mark for its own membership. */
	return !(rivals(s) & qd_guard_conflicting_nodes(&s->guard, &s->params));
}
