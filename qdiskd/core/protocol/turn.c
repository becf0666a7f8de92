/* SPDX-License-Identifier: BSD-3-Clause */
/* Limit the time for which the winner of a network partition may try to fence the other nodes.
 *
 * The ranking in qdiskd/core/protocol/partition.c can be wrong, for example if a node may query a
 * fence device but not switch it. The winner therefore only has a turn, which ends in three steps:
 *   1. After QD_TURN_MS, its partition withdraws the vote. Without quorum, neither the daemon nor
 *      Pacemaker starts another operation.
 *   2. The master keeps its role until the pending operations have ended, because they cannot be
 *      canceled. No other partition can get the vote meanwhile, so two sides never fence each other.
 *   3. The master names a successor and steps down.
 *
 * Once an operation has succeeded, even in step 2, the partition casts the vote, and only a failure ends
 * its turn. A partition that serves its clients, and whose fence device was silent, tries once more when the
 * devices answer. A partition that could not fence because its network was away gets its turn back; see
 * used_turn.c. No turn begins while no node has a network; see network_wait.c. Like the ranking, this
 * file only affects who is elected and when. See doc/protocol.txt, "If fencing fails". */
#include "internal.h"

/* Pacemaker may still send a request for this long after corosync has reported the loss of quorum. */
#define LAST_REQUEST_MS 1000u

/* A target that has missed more heartbeats than this is in no position to become master, so the request
 * must not hold back a third node. */
#define TARGET_MISSES_MAX 2u

/* Return the separated nodes that ought to be fenced. Without Pacemaker, the daemon fences a running
 * node only on request, so these are only the nodes for which a request has failed. */
static qd_mask unfenced_nodes(const struct qd_state *s, const struct qd_input *in)
{
	qd_mask nodes = in->probe.progress.unfenced | s->fence_first.nodes;

	if (qd_fencing_suspended(s, in->now_ms))
		return 0;
	if (in->fencing.pacemaker == QD_PACEMAKER_ABSENT) {
		nodes |= s->turn.failed;

		/* A single node without Pacemaker is only in the way of a partition that has it. If
		 * the node's Pacemaker ran when the network failed, it may have fenced already. */
		if (s->cs.members == qd_bit(s->params.node_id) &&
		    !(s->partition.results & QD_EXT_ACTIVE))
			nodes |= partition_rivals(s);
	}
	return nodes & s->partition.separated;
}

/* Return true if an attempt has failed while another is running, so that they might always overlap. */
static bool attempts_overlap(const struct qd_state *s)
{
	for_each_node (id, s->turn.failed) {
		if (!qd_peer_being_fenced(peer_of(s, id)))
			return true;
	}
	return false;
}

/* Return true if Pacemaker has no operation left that it began before `since_ms`. */
static bool pacemaker_is_done(const struct qd_input *in, uint64_t since_ms)
{
	const struct qd_fence_progress *progress = &in->probe.progress;

	return progress->idle_ms >= since_ms || in->now_ms >= since_ms + progress->limit_ms;
}

/* Return true if an operation of Pacemaker has failed. A renewed turn counts only its own. */
static bool pacemaker_has_failed(const struct qd_state *s, const struct qd_input *in)
{
	if (!s->turn.renewed)
		return in->probe.progress.has_failed;
	for_each_node (id, s->partition.separated) {
		if (peer_of(s, id)->news.failed.began_after_ms >= s->turn.since_ms)
			return true;
	}
	return false;
}

/* Return true if the partition must withdraw the vote. If the loss of quorum would do harm,
 * Pacemaker's first operation may finish, because its device may only be slow. Even under freeze it
 * aborts the transition, and with it the notifications that follow the fencing. */
static bool time_is_up(const struct qd_state *s, const struct qd_input *in)
{
	const struct qd_fence_progress *progress = &in->probe.progress;
	const uint64_t end_ms = s->turn.since_ms + QD_TURN_MS;

	if (in->now_ms < end_ms)
		return false;
	if (progress->freezes && (in->fencing.plain_services || !s->cs.quorate))
		return true;
	return pacemaker_has_failed(s, in) || pacemaker_is_done(in, end_ms);
}

/* Return true if the Pacemaker of some member may still have quorum. */
static bool may_be_quorate(const struct qd_state *s)
{
	for_each_node (id, s->cs.members & peers(s)) {
		const struct qd_peer *m = peer_of(s, id);

		if ((m->up || peer_may_vote(s, m)) && (m->block.ext.flags & QD_EXT_VOTING))
			return true;
	}
	return s->cs.quorate;
}

/* Name the successor once this partition can no longer fence it. */
static void turn_pass(struct qd_state *s, uint32_t successor, const struct qd_input *in,
		      struct qd_actions *out)
{
	if (may_be_quorate(s) || daemon_is_fencing(s)) {
		s->turn.inquorate_ms = 0;
		return;
	}
	if (!s->turn.inquorate_ms)
		s->turn.inquorate_ms = in->now_ms;
	if (!pacemaker_is_done(in, s->turn.inquorate_ms + LAST_REQUEST_MS))
		return;
	s->partition.successor = successor;
	s->partition.had_turn = true;
	s->partition.lacked = ~partition_reach(s) & (QD_EXT_CAN_FENCE | QD_EXT_GATEWAY_ANSWERS);
	s->partition.results |= QD_EXT_FENCING_FAILS;
	logmsg_add(out, QD_LOGMSG_TURN_PASSED, successor, 0, 0);
}

/* ---- The interface ---- */

/* Pacemaker's history can keep an operation whose originator has died, so that counts only for as long as
 * an operation may take. */
uint32_t turn_flags(const struct qd_state *s, const struct qd_input *in)
{
	const struct qd_fence_progress *progress = &in->probe.progress;
	const bool may_act = s->quorate_ms && in->now_ms < s->quorate_ms + progress->limit_ms;

	for_each_node (id, peers(s)) {
		const struct qd_peer *m = peer_of(s, id);
		const bool matters = m->missed <= TARGET_MISSES_MAX || qd_count(peers(s)) == 1;

		if (m->heartbeat_seen && matters &&
		    (qd_peer_being_fenced(m) || (may_act && qd_has(progress->pending, id))))
			return QD_EXT_REQUESTS;
	}
	return 0;
}

/* The pause after the failures of an earlier turn could outlast this one. */
static void turn_begin(struct qd_state *s, uint64_t now_ms)
{
	s->turn.since_ms = now_ms;
	s->turn.lacked_device = !(partition_reach(s) & QD_EXT_CAN_FENCE);
	for_each_node (id, s->fence_first.nodes)
		peer_mut(s, id)->op.next_ms = 0;
}

/* Return the node whose partition has the next turn, or 0 if this one keeps it.
 *
 * If the device was silent, the failure may be that of a service that fences all nodes. The next partition
 * would then reset this one on its return. Services that reach their gateway therefore get another attempt when
 * the other side's device answers. If that fails too, plain ones are still left alone. Others give way, because
 * they may hang until a node is fenced. */
static uint32_t successor_find(struct qd_state *s, qd_mask unfenced, const struct qd_input *in,
			       struct qd_actions *out)
{
	const bool waits = s->turn.lacked_device && !s->turn.over && partition_serves_clients(s);
	const uint32_t id = partition_next_turn(s, unfenced, in->probe.progress.freezes && !waits);

	if (!id || !waits)
		return id;
	if (s->turn.renewed)
		return in->fencing.plain_services ? 0 : id;
	logmsg_add(out, QD_LOGMSG_TURN_RENEWED, id, 0, 0);
	s->turn.renewed = true;
	turn_begin(s, in->now_ms);
	return 0;
}

void turn_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	struct qd_turn *turn = &s->turn;
	qd_mask unfenced;
	uint32_t successor;

	if (s->cs.quorate)
		s->quorate_ms = in->now_ms;
	used_turn_step(s, in->now_ms);
	if (s->role != QD_STATE_MASTER || s->partition.successor || s->network_wait.active) {
		*turn = (struct qd_turn){ 0 };
		return;
	}
	turn->failed &= s->partition.separated;
	unfenced = unfenced_nodes(s, in);

	/* A winner may have to fence one node at a time. A handover in between would let the remaining
	 * losers reset the winners. */
	if (!unfenced ||
	    (s->partition.has_fenced && !turn->failed && !in->probe.progress.has_failed)) {
		*turn = (struct qd_turn){ .failed = turn->failed };
		return;
	}
	if (!turn->since_ms)
		turn_begin(s, in->now_ms);

	/* The daemon's own operation always runs to its end. It starts no other one in between. */
	if ((daemon_is_fencing(s) && !attempts_overlap(s)) || !(turn->over || time_is_up(s, in)))
		return;
	successor = successor_find(s, unfenced, in, out);
	if (successor && !turn->over)
		logmsg_add(out, QD_LOGMSG_TURN_OVER, successor, in->now_ms - turn->since_ms, 0);
	turn->over = successor != 0;
	if (turn->over)
		turn_pass(s, successor, in, out);
	else
		turn->inquorate_ms = 0;
}
