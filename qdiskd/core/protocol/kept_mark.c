/* SPDX-License-Identifier: BSD-3-Clause */
/* Choose the voting marks that do not expire.
 *
 * A mark may expire only on the assumption that its node has withdrawn the vote by then. A paused node
 * cannot do that, and is still quorate when it resumes. The guard therefore keeps the mark of a node that
 * can be power-fenced, until it has been. That wait has no time limit, so a mark may stand in the way
 * only of a node that will do the fencing. See doc/protocol.txt, "Voting mark". */
#include "internal.h"

/* A watchdog stops a stalled node without any help, also if the fence device fails. */
static bool relies_on_power_fencing(const struct qd_state *s, const struct qd_input *in)
{
	if (!s->params.fencing || s->params.watchdog || qd_fencing_suspended(s, in->now_ms))
		return false;
	return in->fencing.fencer == QD_FENCER_READY && !in->fencing.may_leave_running &&
	       in->fencing.startup != QD_STARTUP_NOTHING_FENCES;
}

static bool may_be_power_fenced(const struct qd_state *s, const struct qd_input *in, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);

	if (!m->readable || peer_has_shut_down(m))
		return false;
	if (m->op.stage == QD_STAGE_UNDEFINED || peer_fabric_fenced(m))
		return false;
	return m->heartbeat_seen || in->fencing.startup == QD_STARTUP_FENCES;
}

/* Return true if this node is or may become the master of a partition whose quorum depends on the
 * vote. A follower leaves the wait to its master, which admits no voter meanwhile. */
static bool would_fence_for_the_vote(const struct qd_state *s)
{
	const uint32_t votes = node_votes(&s->params, s->cs.members);

	if (!s->cs.connected)
		return true; /* that is not known yet */
	if (s->role != QD_STATE_MASTER && qd_has(s->cs.members, s->master))
		return false;
	return votes < s->cs.quorum && votes + s->params.votes >= s->cs.quorum;
}

/* A mark that does not conflict still prolongs this node's restart flag, which can hold back others. */
static bool mark_is_worth_keeping(const struct qd_state *s, uint32_t id)
{
	/* A view of all nodes does not need the vote. */
	if (!(s->params.nodes & ~peer_of(s, id)->block.ext.view))
		return false;
	if (qd_guard_mark_conflicts(&s->guard, &s->params, id))
		return would_fence_for_the_vote(s);
	return !(s->own.block.ext.flags & QD_EXT_COROSYNC_RESTARTED);
}

qd_mask marks_to_keep(const struct qd_state *s, const struct qd_input *in)
{
	qd_mask nodes = 0;

	/* A member has left its older views. */
	for_each_node (id, peers(s) & ~s->cs.members) {
		if (relies_on_power_fencing(s, in) && may_be_power_fenced(s, in, id) &&
		    mark_is_worth_keeping(s, id))
			nodes |= qd_bit(id);
	}
	return nodes;
}

/* Return true if the peer's mark is kept, and prevents the grant that this node lacks. */
static bool kept_mark_blocks(const struct qd_state *s, uint32_t id, uint64_t now_ms)
{
	return qd_has(s->guard.kept, id) && !qd_guard_granted(&s->guard, now_ms) &&
	       qd_guard_mark_conflicts(&s->guard, &s->params, id);
}

bool kept_mark_bars_followers(const struct qd_state *s)
{
	const uint64_t now_ms = s->cycle.start_ms;

	for_each_node (id, peers(s) & ~s->cs.members) {
		const uint64_t silent_ms = s->guard.peer[id - 1].changed_ms +
					   qd_heartbeat_timeout_ms(&s->params.timings);

		if (kept_mark_blocks(s, id, now_ms) && now_ms >= silent_ms)
			return true;
	}
	return false;
}

bool qd_mark_awaits_fencing(const struct qd_state *s, uint32_t id)
{
	return kept_mark_blocks(s, id, s->cycle.start_ms) &&
	       s->guard.peer[id - 1].read_ms >= qd_guard_mark_expiry_ms(&s->guard, &s->params, id);
}
