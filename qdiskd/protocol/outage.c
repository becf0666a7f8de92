/* SPDX-License-Identifier: BSD-3-Clause */
/* Outage mode: keeps the cluster quorate while no node can reach the quorum disk.
 *
 * The cluster then behaves as it would without a quorum disk. A partition with more than half of
 * the nodes' votes stays quorate; of two nodes with equal votes (a pair), the master does.
 *
 * The danger is a node that regains the disk, sees no heartbeats, concludes that the others are
 * dead and takes the vote, while they are still quorate in outage mode. Before outage mode begins,
 * each node therefore promises its peers not to draw that conclusion. While a peer to which it has
 * made the promise is outside its partition, a node does not vote, bid or stay master, unless its
 * own partition is the one that stays quorate; see qd_outage_blockers().
 *
 * The promise to a peer is outstanding until it is released, normally because that peer has shut
 * down, was fenced, or writes heartbeats that show that it has left outage mode; promises_release()
 * lists all cases. Promises are not stored: a daemon that starts assumes that it has made one to
 * every peer. struct qd_outage describes the stages. See qdisk-protocol(7), "Outage mode".
 */
#include "internal.h"

/* The number of heartbeats that release a promise. Two are not enough, because they may be
 * writes from before the outage that were reported as failed and reach the disk late. */
#define RELEASE_HEARTBEATS 3u

static qd_mask outside(const struct qd_state *s)
{
	return peers(s) & ~s->cs.members;
}

static bool has_disk(const struct qd_state *s)
{
	return s->self.has_heartbeat && !s->liveness.msg.disk_failed;
}

/* ---- Which partition stays quorate ---- */

static bool is_majority(const struct qd_state *s)
{
	return 2 * node_votes(&s->params, outside(s)) < node_votes(&s->params, s->params.nodes);
}

/* Return true if the cluster consists of two nodes with equal votes. */
static bool is_pair(const struct qd_state *s)
{
	const uint32_t other = qd_lowest(peers(s));

	return other && peers(s) == qd_bit(other) &&
	       s->params.node_votes[other - 1] == s->params.node_votes[s->params.node_id - 1];
}

/* Return true if this partition takes precedence in an outage: it has the majority, or this node
 * is the winner of a pair. */
static bool wins(const struct qd_state *s)
{
	return is_majority(s) || (s->outage.active && s->outage.pair_winner);
}

/* ---- Outstanding promises and their release ---- */

qd_mask qd_outage_promised_to(const struct qd_state *s)
{
	qd_mask promised_to = 0;

	for_each_node (id, s->outage.promised_to) {
		const struct qd_peer *m = peer_of(s, id);

		/* A promise matters only if the peer can enter outage mode. If its block has
		 * never been read, assume that it is configured like this node. */
		if (m->block_valid ? (m->block.ext.flags & QD_EXT_OUTAGE_CAPABLE) != 0
				   : s->params.outage_mode)
			promised_to |= qd_bit(id);
	}
	return promised_to;
}

/* A winning partition need not wait for the others, except for a peer that advertises a smaller
 * quorum. That peer counts fewer nodes, and may consider its own partition the majority. */
qd_mask qd_outage_blockers(const struct qd_state *s)
{
	qd_mask awaited = 0;

	for_each_node (id, s->cs.connected ? qd_outage_promised_to(s) & outside(s) : 0) {
		if (!wins(s) || peer_of(s, id)->block.ext.quorum <
					qd_guard_advertised_quorum(&s->guard, &s->params))
			awaited |= qd_bit(id);
	}
	return awaited;
}

bool outage_peer_has_ended(const struct qd_peer *m)
{
	return m->readable && m->ended_incarnation && m->ended_incarnation == m->block.incarnation;
}

/* Record that a peer has shut down or was fenced, which releases the promise to it. If this node is
 * one of a pair and in outage mode, it is now the winner, even if it was not master.
 *
 * Except in a pair, this node must also read the disk again before it makes a promise. Suppose that
 * its last read showed a third node as shut down. It would not ask that node for a promise, because
 * the node's next daemon starts with a promise to every peer. That daemon may have started since
 * the read, however, and the heartbeats of the peer that has now ended may have released all of its
 * promises. This node could then enter outage mode while the third node is free to vote. */
void outage_record_peer_end(struct qd_state *s, uint32_t id)
{
	s->outage.ready &= is_pair(s);
	peer_mut(s, id)->ended_incarnation = peer_of(s, id)->block.incarnation;
	s->outage.pair_winner |= s->outage.active && is_pair(s);

	/* Until this daemon has written, its slot may hold its predecessor's shutdown record. The
	 * peer's next daemon could read that record and enter outage mode without asking for a promise,
	 * so the promise must remain. */
	if (s->liveness.last_write_ms)
		s->outage.promised_to &= ~qd_bit(id);
}

/* Update a count of consecutive heartbeats that have none of `flags` set. The count stops at the
 * number that releases a promise. */
static uint8_t heartbeats_without(const struct qd_peer *m, uint32_t flags, uint8_t so_far)
{
	return m->block.ext.flags & flags
		       ? 0
		       : (uint8_t)(so_far + (m->new_heartbeat && so_far < RELEASE_HEARTBEATS));
}

/* Release promises according to a peer's block.
 *
 * The promise to this peer is released if the peer was fenced, has shut down, cannot enter outage
 * mode, or has written RELEASE_HEARTBEATS heartbeats in a row without QD_EXT_OUTAGE_MODE. The last
 * test below releases the promises to all other peers too. */
static void promises_release(struct qd_state *s, uint32_t id)
{
	struct qd_peer *m = peer_mut(s, id);
	const uint32_t flags = m->block.ext.flags;

	if (peer_fenced(m) || (flags & QD_EXT_LEAVING))
		outage_record_peer_end(s, id);
	m->heartbeats_without_outage =
		heartbeats_without(m, QD_EXT_OUTAGE_MODE, m->heartbeats_without_outage);
	m->heartbeats_without_promise = heartbeats_without(
		m, QD_EXT_OUTAGE_MODE | QD_EXT_OUTAGE_PROMISED, m->heartbeats_without_promise);
	if (!(flags & QD_EXT_OUTAGE_CAPABLE) || m->heartbeats_without_outage == RELEASE_HEARTBEATS)
		s->outage.promised_to &= ~qd_bit(id);

	/* A node in outage mode has a promise from every peer that is running: the peer either made
	 * it in the exchange, or has started since and assumed it. This peer is running, has no
	 * outstanding promise and is not in outage mode itself. No node can therefore be in outage
	 * mode, and all of this node's promises are released. */
	if (m->heartbeats_without_promise == RELEASE_HEARTBEATS && (flags & QD_EXT_OUTAGE_CAPABLE))
		s->outage.promised_to = 0;
}

/* The slots count only after this node has written its own. Of two daemons that start at the same
 * time, at least one then sees the other's new block. Otherwise both could read the other's old
 * shutdown record, and both would consider their promise released. */
void outage_apply_slots(struct qd_state *s, const struct qd_input *in)
{
	const struct qd_status_ext *own = &in->slots[s->params.node_id - 1].block.ext;
	/* This node's own slot must already show that it can enter outage mode, and show its
	 * current quorum. The peers use both values to decide whether to wait for this node; see
	 * qd_outage_promised_to() and qd_outage_blockers(). */
	bool ready = s->params.outage_mode && (own->flags & QD_EXT_OUTAGE_CAPABLE) &&
		     own->quorum == qd_guard_advertised_quorum(&s->guard, &s->params);

	if (!has_disk(s) || !s->cycle.read_ok)
		return;

	/* Another daemon has overwritten this node's block, so the peers may not have seen it. */
	if (s->own.foreign)
		return;

	/* There is neither a promise to prepare for nor one to release. */
	if (!s->params.outage_mode && !s->outage.promised_to)
		return;
	for_each_node (id, peers(s)) {
		const struct qd_peer *m = peer_of(s, id);

		ready &= (m->block.ext.flags & QD_EXT_OUTAGE_CAPABLE) != 0;
		if (m->readable)
			promises_release(s, id);
	}
	s->outage.ready = ready;
}

/* ---- Making the promise ---- */

/* Return the peers whose daemon may be running: all that are not known to have shut down or been
 * fenced, and any that reports a failed disk. That includes a peer that has crashed and has not
 * been fenced yet, so the result says nothing about heartbeats or QD_STATE_RUN. The other peers
 * need not promise, because their next daemon starts with a promise to every node. */
static qd_mask possibly_running(const struct qd_state *s)
{
	qd_mask nodes = s->cs.disk_failed & peers(s);

	for_each_node (id, peers(s)) {
		if (!outage_peer_has_ended(peer_of(s, id)))
			nodes |= qd_bit(id);
	}
	return nodes;
}

bool qd_outage_mode_possible(const struct qd_state *s)
{
	if (!s->outage.ready)
		return false;

	/* Every peer that may be running must make a promise, which only a member can do. */
	if (possibly_running(s) & outside(s))
		return false;
	return is_majority(s) || is_pair(s);
}

/* Return true if this node makes its promise now. */
static bool may_promise(const struct qd_state *s, uint64_t now_ms)
{
	if (!s->outage.ready || !s->liveness.msg.disk_failed)
		return false;

	/* Wait for half of withdraw_timeout. That excludes a disk that is merely slow, and leaves
	 * time for the exchange before the master must withdraw its vote. */
	if (now_ms - s->liveness.last_write_ms < s->enforced.withdraw_timeout_ms / 2)
		return false;

	/* The exchange needs a working corosync and a settled membership. */
	if (!cs_usable(&s->cs) || s->cs.syncing)
		return false;

	/* Every peer that may be running must be a member and report a failed disk. Otherwise that
	 * peer may still be using the disk. */
	if (possibly_running(s) & ~(s->cs.members & s->cs.disk_failed))
		return false;

	/* Do not promise to a peer that is being fenced. Its next incarnation could receive the
	 * promise and rely on it, and the success of the fencing would then release the promise
	 * wrongly.
	 *
	 * Do not promise to an evicted peer until its next incarnation has been seen. The notice
	 * may still match its slot. A daemon that starts during the outage could read it, conclude
	 * that the peer was fenced, and consider its own promise released. */
	for_each_node (id, possibly_running(s)) {
		if (peer_of(s, id)->fencing || peer_evicted(peer_of(s, id)))
			return false;
	}
	return true;
}

/* Return true if this node claims to be the winner of a pair, should outage mode begin now.
 *
 * The master claims that, if its vote is cast. Safety does not depend on there being only one
 * master: a node wins only if the peer's promise carries no claim, and the peer cannot raise one
 * while that promise is outstanding. A node also wins if its peer has shut down or was fenced; see
 * promises_exchange() and outage_record_peer_end(). */
static bool claims_pair(const struct qd_state *s)
{
	if (s->master != s->params.node_id || !s->guard.vote.cast)
		return false;

	/* A master whose heartbeat is overdue may have been replaced. */
	if (s->self.heartbeat_lapsed)
		return false;

	/* While its promise is outstanding, a node can remain the winner but cannot become it. */
	return s->outage.pair_winner || !s->outage.promised_to;
}

/* Return true if all of `others` have made their promise to this node. */
static bool all_have_promised(const struct qd_state *s, qd_mask others)
{
	if (!others)
		return true;
	if (others & ~s->cs.promised_by)
		return false;

	/* A peer's promise counts only if it answers a message that this node sent after its own
	 * promise began. From then on this node's blocks carry QD_EXT_OUTAGE_MODE. An older promise
	 * may have been released since, by heartbeats of this node that lacked the flag. */
	return s->cs.promised_ms >= s->outage.promised_since_ms;
}

/* Make this node's promise, and enter outage mode once all running peers have made theirs. */
static void promises_exchange(struct qd_state *s, uint64_t now_ms, struct qd_actions *out)
{
	struct qd_outage *o = &s->outage;
	qd_mask others;

	if (!o->active)
		o->pair_winner = claims_pair(s);
	o->promising = may_promise(s, now_ms);
	if (!o->promising)
		return;
	others = possibly_running(s);
	o->promised_to |= others;
	for_each_node (id, peers(s))
		peer_mut(s, id)->heartbeats_without_outage =
			peer_mut(s, id)->heartbeats_without_promise = 0;
	for_each_node (id, others)
		peer_mut(s, id)->ended_incarnation = 0;
	if (!o->promised_since_ms)
		o->promised_since_ms = now_ms;
	if (o->active || !all_have_promised(s, others))
		return;

	/* If both nodes of a pair claim to be the winner, this one gives way. */
	if (others & s->cs.pair_claimed_by)
		o->pair_winner = false;

	/* In a pair, a node whose peer is not running wins even if it was not master. */
	o->pair_winner = is_pair(s) && (o->pair_winner || !others);
	o->active = o->pair_winner || is_majority(s);
	if (o->active)
		logmsg_add(out, QD_LOGMSG_OUTAGE, s->params.node_id, 0, 0);
}

void outage_reset(struct qd_state *s)
{
	s->outage.ready = s->outage.active = s->outage.pair_winner = false;
}

uint32_t outage_flags(const struct qd_state *s)
{
	return (s->params.outage_mode ? QD_EXT_OUTAGE_CAPABLE : 0u) |
	       (qd_outage_promised_to(s) ? QD_EXT_OUTAGE_PROMISED : 0u) |
	       (s->outage.promised_since_ms ? QD_EXT_OUTAGE_CAPABLE | QD_EXT_OUTAGE_MODE : 0u);
}

/* ---- The vote ---- */

bool outage_votes(const struct qd_state *s, uint64_t now_ms)
{
	if (!s->outage.active || !wins(s))
		return false;
	if (s->stop.wanted || s->params.vote_disabled)
		return false;

	/* As outside outage mode, the disk has a vote only if all nodes are known to share it. */
	if (!s->guard.disk_in_use || s->cs.other_disk || s->split_disk_peers)
		return false;

	/* Another partition may be quorate without the disk, because it uses a smaller quorum or
	 * still counts a member whose corosync has restarted. */
	return !qd_guard_quorum_mismatch(&s->guard, &s->params) &&
	       !qd_guard_restart_blocker(&s->guard, &s->params, now_ms);
}

/* Return true if a node that is in outage mode and has the disk again may leave that mode. `reason`
 * is as in outage_end(). `settled` tells whether the normal rules let the node cast the vote again,
 * or it has no voting mark and so no vote to lose. */
static bool may_leave_outage_mode(const struct qd_state *s, enum qd_vote_reason reason,
				  bool settled)
{
	/* The winner of a pair leaves last, when its own promise has been released. */
	if (s->outage.pair_winner && s->outage.promised_to)
		return false;

	/* The outage is not over while a peer reports a failed disk. */
	if (s->cs.disk_failed & peers(s))
		return false;

	/* Leaving must not cost this node a vote that it should have. */
	if (settled)
		return true;

	/* An outranked node should not vote anyway, and neither should a follower under
	 * master_wins. */
	if (reason == QD_REASON_OUTRANKED)
		return true;
	return reason == QD_REASON_MASTER_WINS && qd_has(s->cs.members, s->master);
}

/* Leave outage mode if this node has the disk again and may_leave_outage_mode() allows it.
 *
 * `reason` is the result of the normal rules for the vote in this step. */
void outage_end(struct qd_state *s, enum qd_vote_reason reason, struct qd_actions *out)
{
	struct qd_outage *o = &s->outage;
	bool settled = reason == QD_REASON_IN_QUORATE_SET || !qd_guard_voting(&s->guard);

	if (!o->promised_since_ms || !has_disk(s))
		return;
	if (o->active && may_leave_outage_mode(s, reason, settled)) {
		o->active = o->pair_winner = false;
		logmsg_add(out, QD_LOGMSG_OUTAGE_OVER, s->params.node_id, 0, 0);
	}

	/* From now on this node's blocks lack QD_EXT_OUTAGE_MODE, so its heartbeats release the
	 * peers from their promises to it. */
	if (!o->active && settled)
		o->promised_since_ms = 0;
}

/* ---- Fencing ---- */

bool qd_in_outage_mode(const struct qd_state *s)
{
	return s->outage.active && s->liveness.msg.disk_failed;
}

/* Return true if the rules for a node with the disk decide whom this node fences. They also apply
 * outside outage mode on a disk that works, but is so slow that the node has reported it as failed
 * again whenever a read completes. Otherwise neither set of rules would ever let that node fence. */
static bool fences_with_disk(const struct qd_state *s)
{
	if (has_disk(s))
		return true;
	return s->cycle.slow_ms && !s->outage.active && s->self.has_heartbeat &&
	       !s->self.heartbeat_lapsed;
}

/* Return how long to wait before fencing a missing peer. The winning partition fences first,
 * after a token timeout; any other waits for vote_expiry_wait. If neither node of a pair was
 * master, the higher ID waits twice as long, so that they do not fence each other
 * simultaneously. */
static uint64_t fence_wait_ms(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);
	const bool was_master = m->block.state == QD_STATE_MASTER && !peer_evicted(m);
	const bool goes_second = !fences_with_disk(s) && id < s->params.node_id && !was_master;

	if (wins(s) && !fences_with_disk(s))
		return peer_suspect_after_ms(s, id);
	return qd_guard_expiry_wait_ms(&s->guard, &s->params, id) * (goes_second ? 2 : 1);
}

/* Return true if a missing peer must not be fenced yet. */
static bool fencing_must_wait(const struct qd_state *s, uint32_t id, uint64_t now_ms)
{
	const struct qd_peer *m = peer_of(s, id);
	uint64_t since_ms = m->last_alive_ms > s->guard.membership.since_ms
				    ? m->last_alive_ms
				    : s->guard.membership.since_ms;

	if (now_ms - since_ms < fence_wait_ms(s, id) + s->params.post_fail_ms)
		return true;

	/* Without the disk, there is no further evidence to consider. */
	if (!fences_with_disk(s))
		return false;

	/* The peer may be alive if its slot could hide heartbeats, or if it has not missed enough
	 * of them. */
	return !m->readable || m->missed <= peer_miss_limit(m, &s->params);
}

/* Return the peers to fence now.
 *
 * In outage mode without the disk, these are all missing peers to which this node has a promise
 * outstanding, provided that this partition has the majority or the cluster is a pair. In an even
 * split of a larger cluster, neither side fences. With the disk and no master, they are the peers
 * that block this node's vote. No peer is fenced until the wait has passed for all of them, or
 * while the disk suggests that one of them may be alive. */
static qd_mask to_fence(const struct qd_state *s, uint64_t now_ms)
{
	qd_mask nodes = 0;

	if (qd_in_outage_mode(s) && (wins(s) || is_pair(s)))
		nodes = qd_outage_promised_to(s) & outside(s);
	else if (fences_with_disk(s) && s->cycle.read_ok && s->role == QD_STATE_RUN &&
		 !s->master_count)
		nodes = qd_outage_blockers(s);
	for_each_node (id, nodes) {
		if (fencing_must_wait(s, id, now_ms))
			return 0;
	}
	return nodes;
}

/* Fence missing peers at a tick. There is no master, so the member with the lowest ID does it. */
static void fence_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	const uint64_t now_ms = in->now_ms;

	/* If the disk has only just returned, wait until its contents have been evaluated. */
	bool reads_again = in->read == QD_IO_OK && !s->cycle.read_ok;
	qd_mask fellow_members = s->cs.members & (fences_with_disk(s) ? s->up : s->cs.disk_failed);
	bool first = qd_lowest(fellow_members | qd_bit(s->params.node_id)) == s->params.node_id;
	qd_mask nodes =
		first && !reads_again && !qd_fencing_suspended(s, now_ms) ? to_fence(s, now_ms) : 0;

	for_each_node (id, peers(s)) {
		const struct qd_peer *m = peer_of(s, id);
		const bool requested = m->fence_wanted && qd_in_outage_mode(s);

		if (requested || (qd_has(nodes, id) && now_ms >= m->fence_next_ms))
			fence_by_agent(s, id, out);
	}
}

/* ---- At each step ---- */

/* Return true if corosync's report that the peer's daemon has left concerns the incarnation in the
 * peer's last block. If the daemon restarts while the token is lost, that report arrives after the
 * first blocks of its successor. The successor registers the quorum device only after one of its
 * own messages has been delivered, and that message follows the report. */
static bool departure_matches_block(const struct qd_state *s, uint32_t id)
{
	return !(peer_of(s, id)->block.ext.flags & QD_EXT_UNREGISTERED);
}

/* Without the disk, only corosync shows that a peer's daemon has shut down or that a fenced node
 * has rejoined. */
void outage_apply_corosync(struct qd_state *s, const struct qd_corosync *cs)
{
	for_each_node (id, cs->left & ~s->cs.left & peers(s)) {
		if (!departure_matches_block(s, id))
			continue;
		if (s->liveness.msg.disk_failed || peer_of(s, id)->missed > 1)
			outage_record_peer_end(s, id);
	}

	/* A peer that begins to report a failed disk is running, even if it has recovered by the time
	 * that this node makes its promise. It must then make a promise too. */
	for_each_node (id, cs->disk_failed & ~s->cs.disk_failed & peers(s))
		peer_mut(s, id)->ended_incarnation = 0;

	/* A new membership in outage mode shows that its members are running, even those that were
	 * fenced. */
	if (!qd_in_outage_mode(s) || qd_ring_id_equal(cs->ring, s->cs.ring))
		return;
	for_each_node (id, cs->members & peers(s)) {
		struct qd_peer *m = peer_mut(s, id);

		m->fenced = false;
		m->fabric_fenced_incarnation = m->fence_next_ms = m->fence_attempts = 0;
	}
}

void outage_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	qd_mask awaited =
		s->role == QD_STATE_INIT && !qd_in_outage_mode(s) ? 0 : qd_outage_blockers(s);

	/* A disk with another label ends outage mode. Outstanding promises remain. */
	if (s->cycle.label_mismatch_logged)
		outage_reset(s);
	s->outage.ready &= !s->own.unreadable && !s->own.foreign;
	promises_exchange(s, in->now_ms, out);
	for_each_node (id, awaited & ~s->outage.logged)
		logmsg_add(out, QD_LOGMSG_OUTAGE_WAITS, id, 0, 0);
	s->outage.logged = awaited;
	if (!in->tick || !(awaited || s->outage.active))
		return;

	/* Only a working corosync shows which peers are missing, and a daemon that is stopping
	 * starts no fencing. */
	if (cs_usable(&s->cs) && !s->stop.wanted)
		fence_step(s, in, out);
}
