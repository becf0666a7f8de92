/* SPDX-License-Identifier: BSD-3-Clause */
/* Leave a fencing to Pacemaker's controller where it has quorum, or will have it once the node is off.
 *
 * A request of qdiskd would bypass the scheduler, which notifies the clones, and could reset a node that
 * is booting after the controller's request. See doc/protocol.txt, "Fencing through Pacemaker". */
#include "internal.h"

/* ---- Who asks the fencer ---- */

/* Return true if this partition gets no vote until the peer has been fenced. */
static bool vote_waits_for(const struct qd_state *s, uint32_t id, uint64_t now_ms)
{
	if (qd_has(s->fence_first.nodes, id))
		return true;
	if (node_votes(&s->params, s->cs.members) >= s->cs.quorum || outage_votes(s, now_ms))
		return false;
	return !qd_guard_granted(&s->guard, now_ms) && guard_waits_for(s, id, now_ms);
}

/* Return true if the peer's slot would keep some later partition from voting. The mark of a view with all
 * nodes conflicts with none. */
static bool later_vote_depends_on(const struct qd_state *s, const struct qd_peer *m)
{
	const struct qd_status_ext *ext = &m->block.ext;

	if (!m->readable || (ext->flags & QD_EXT_OUTAGE_MODE))
		return true;
	return (ext->flags & QD_EXT_VOTING) && (s->params.nodes & ~ext->view);
}

/* In the sync phase, corosync still reports the old quorum, and Pacemaker has not heard of the loss. */
bool fencing_is_left_to_controller(const struct qd_state *s, uint32_t id, uint64_t now_ms)
{
	if (!s->means.controller_fences || !s->cs.connected || !s->cs.quorate)
		return false;
	if (s->cs.syncing && vote_waits_for(s, id, now_ms))
		return false;
	if (!s->means.current || !qd_has(s->means.spared & ~s->cs.members, id))
		return true;
	return !later_vote_depends_on(s, peer_of(s, id));
}

/* The last survey may be older than a stop of the peer's Pacemaker, which the peer's block shows too. The
 * block does not tell a stop from a death together with corosync, but a proof does. */
bool fencing_keeps_off(const struct qd_state *s, uint32_t id)
{
	if (qd_has(s->means.spared, id) || s->means.manages_nothing)
		return true;
	return s->means.has_cib && !qd_has(s->unclean | s->proofs.unclean, id) &&
	       !(peer_of(s, id)->block.ext.flags & QD_EXT_PACEMAKER);
}

/* The scheduler notifies the clones only if it fences the node itself. No clone runs before the first
 * quorum. */
bool fencing_is_unannounced(const struct qd_state *s, uint32_t id)
{
	if (s->fence_first.plain || !s->means.controller_fences || fencing_keeps_off(s, id))
		return false;
	return !qd_has(s->cs.members | s->starting.awaited, id);
}

/* ---- Members ---- */

/* A DC that fences itself takes its transition with it, and its successor finds the node fenced. It must
 * therefore leave the membership first, if the successor will fence it and has notifications to send. */
static bool dc_must_leave(const struct qd_state *s, uint32_t id)
{
	return s->means.dc == id && !s->fence_first.plain && !s->means.manages_nothing;
}

/* The scheduler runs only when the pending actions have ended, and a start on a node whose services have lost
 * their storage lasts until its timeout. The loss of that node ends it at once, and costs no service. */
static bool may_block_scheduler(const struct qd_state *s, uint32_t id)
{
	return qd_has(s->storage.lost, id) && !s->means.manages_nothing;
}

/* While corosync's traffic stands still, the member may be leaving anyway, and a kill could reach it after
 * its boot. While fencing is suspended, its services could be started elsewhere although they still run. */
static void member_remove(struct qd_state *s, uint32_t id, uint64_t now_ms, struct qd_actions *out)
{
	struct qd_fence_attempt *attempt = &peer_mut(s, id)->op.attempt;

	if (attempt->has_killed || qd_traffic_stalled(s, now_ms) || qd_fencing_suspended(s, now_ms))
		return;
	attempt->has_killed = true;
	logmsg_add(out, attempt->terminates ? QD_LOGMSG_FENCE_BLOCKED : QD_LOGMSG_FENCE_DC, id, 0,
		   0);
	action_add(out, QD_ACT_KILL_PEER_COROSYNC)->node = id;
}

void member_hand_over(struct qd_state *s, uint32_t id, uint64_t now_ms, struct qd_actions *out)
{
	const uint64_t leaving_ms = 2 * ((uint64_t)s->params.token_ms + s->params.consensus_ms);
	struct qd_fence_attempt *attempt = &peer_mut(s, id)->op.attempt;

	if (!attempt->handed_over_ms)
		attempt->handed_over_ms = now_ms;

	if (attempt->terminates) {
		if (now_ms >= attempt->handed_over_ms + leaving_ms && may_block_scheduler(s, id))
			member_remove(s, id, now_ms, out);
		return;
	}
	if ((attempt->has_killed || dc_must_leave(s, id)) &&
	    now_ms < attempt->handed_over_ms + leaving_ms) {
		member_remove(s, id, now_ms, out);
		return;
	}
	attempt->terminates = true;
	logmsg_add(out, QD_LOGMSG_FENCE_TERMINATE, id, 0, 0);
}

qd_mask qd_nodes_to_terminate(const struct qd_state *s)
{
	qd_mask nodes = 0;

	for_each_node (id, peers(s) & s->cs.members) {
		const struct qd_peer *m = peer_of(s, id);

		nodes |= qd_peer_being_fenced(m) && m->op.attempt.terminates ? qd_bit(id) : 0;
	}
	return nodes;
}
