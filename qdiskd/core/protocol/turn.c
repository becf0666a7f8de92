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
 * Once an operation has succeeded, even in step 2, the partition casts the vote and its turn has no
 * limit. No turn begins while no node has a network; see network_wait_step(). Like the
 * ranking, this file only affects who is elected and when. See qdisk-protocol(7), "If fencing fails". */
#include "internal.h"

/* Pacemaker may still send a request for this long after corosync has reported the loss of quorum. */
#define LAST_REQUEST_MS 1000u

/* The longest wait for the network once a node has carrier again. It covers the start of a switch,
 * and ends because a device may be able to fence although it fails every probe. */
#define NETWORK_WAIT_MS 300000u

/* The time within which a gateway or a fence device answers a ping. */
#define PING_MS 1000u

/* A target loses power, and so is no longer separated, before its operation ends. */
static bool daemon_is_fencing(const struct qd_state *s)
{
	for_each_node (id, peers(s)) {
		if (qd_peer_being_fenced(peer_of(s, id)))
			return true;
	}
	return false;
}

/* ---- The wait for the network ---- */

/* Nodes that have merged into a majority have a network too, even if nothing answers their probes. */
static bool network_answers(const struct qd_state *s)
{
	for_each_node (id, s->partition.separated) {
		const qd_mask members = peer_of(s, id)->block.ext.members;

		if (!qd_has(members, s->params.node_id) && qd_is_majority(members, s->params.nodes))
			return true;
	}
	return partition_nodes_with(s, QD_EXT_CAN_FENCE | QD_EXT_GATEWAY_ANSWERS) != 0;
}

/* Record from when until when no node had a network. Silence alone does not begin that time,
 * because many gateways and fence devices ignore pings. Carrier alone does not end it, because a
 * switch raises its links before it forwards. */
static void silence_track(struct qd_state *s, uint64_t now_ms)
{
	struct qd_network_wait *wait = &s->network_wait;

	if (network_answers(s))
		return;
	if (partition_nodes_with(s, QD_EXT_NO_CARRIER) == s->params.nodes)
		wait->no_carrier_ms = now_ms;
	if (!wait->silent_from_ms)
		wait->silent_from_ms = wait->no_carrier_ms;
	if (wait->silent_from_ms && now_ms <= wait->no_carrier_ms + NETWORK_WAIT_MS)
		wait->silent_to_ms = now_ms;
}

/* Return true if this separated node should wait for the network, or for corosync to notice its return. */
static bool network_wait_applies(const struct qd_state *s)
{
	const struct qd_network_wait *wait = &s->network_wait;
	const uint64_t prompt_ms = PING_MS + 2 * (uint64_t)s->longest_interval_ms;

	if (!s->partition.may_wait || !wait->silent_from_ms)
		return false;

	/* A prompt answer shows that only a direct cable has failed. After a late one, the switch may
	 * have returned just too late to prevent the partition. */
	return !network_answers(s) || wait->silent_to_ms - wait->silent_from_ms >= prompt_ms;
}

/* Withhold the vote while the only switch restarts. Pacemaker's request would keep retrying,
 * and reset a healthy node when the network returns. All nodes run this, because any may become
 * master. See qdisk-protocol(7), "If all nodes lose the network". */
static void network_wait_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	struct qd_network_wait *wait = &s->network_wait;

	if (!s->partition.nodes || (wait->settled && !s->partition.separated))
		*wait = (struct qd_network_wait){ 0 };
	if (s->partition.nodes)
		silence_track(s, in->now_ms);
	if (!s->partition.separated)
		return;

	/* With the vote, Pacemaker may have sent a request, so the turn has to end in the usual way.
	 * A vote that is withheld for a fencing has sent nothing until that fencing begins. */
	wait->settled |= is_cast_here(s) || (s->fence_first.nodes && daemon_is_fencing(s));
	if (!wait->settled && network_wait_applies(s))
		wait->settled = wait->active = true;
	if (qd_is_majority(s->cs.members, s->params.nodes))
		wait->active = false;
	if (!wait->active)
		return;
	if (in->now_ms >= wait->silent_to_ms + s->params.token_ms + s->params.consensus_ms) {
		wait->active = false;
		partition_rank_again(s, out);
	} else if (in->now_ms >= wait->next_probe_ms) {
		wait->next_probe_ms = in->now_ms + QD_PROBE_PERIOD_MS;
		s->outage.probe_id++;
	}
}

/* ---- The turn ---- */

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

/* Return true if the partition must withdraw the vote. If the loss of quorum would do harm,
 * Pacemaker's first operation may finish, because its device may only be slow. */
static bool time_is_up(const struct qd_state *s, const struct qd_input *in)
{
	const struct qd_fence_progress *progress = &in->probe.progress;
	const uint64_t end_ms = s->turn.since_ms + QD_TURN_MS;

	if (in->now_ms < end_ms)
		return false;
	return progress->freezes || progress->has_failed || pacemaker_is_done(in, end_ms);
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
	s->partition.results |= QD_EXT_FENCING_FAILS;
	logmsg_add(out, QD_LOGMSG_TURN_PASSED, successor, 0, 0);
}

/* The pause after the failures of an earlier turn could outlast this one. */
static void turn_begin(struct qd_state *s, uint64_t now_ms)
{
	s->turn.since_ms = now_ms;
	for_each_node (id, s->fence_first.nodes)
		peer_mut(s, id)->fence_next_ms = 0;
}

void turn_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	struct qd_turn *turn = &s->turn;
	qd_mask unfenced;
	uint32_t successor;

	network_wait_step(s, in, out);
	if (s->role != QD_STATE_MASTER || s->partition.successor || s->network_wait.active) {
		*turn = (struct qd_turn){ 0 };
		return;
	}
	turn->failed &= s->partition.separated;
	unfenced = unfenced_nodes(s, in);

	/* A winner may have to fence one node at a time. A handover in between would let the remaining
	 * losers reset the winners. */
	if (!unfenced || s->partition.has_fenced) {
		*turn = (struct qd_turn){ .failed = turn->failed };
		return;
	}
	if (!turn->since_ms)
		turn_begin(s, in->now_ms);

	/* The daemon's own operation always runs to its end. It starts no other one in between. */
	if ((daemon_is_fencing(s) && !attempts_overlap(s)) || !(turn->over || time_is_up(s, in)))
		return;
	successor = partition_next_turn(s, unfenced, in->probe.progress.freezes);
	if (successor && !turn->over)
		logmsg_add(out, QD_LOGMSG_TURN_OVER, successor, in->now_ms - turn->since_ms, 0);
	turn->over = successor != 0;
	if (turn->over)
		turn_pass(s, successor, in, out);
	else
		turn->inquorate_ms = 0;
}
