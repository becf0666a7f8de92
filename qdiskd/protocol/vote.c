/* The quorum disk vote and the voting mark.
 *
 * In each step, this node does one of the following:
 *   - casts the vote;
 *   - leaves it unchanged, while this cycle's I/O is in flight;
 *   - holds it, while a master is being elected;
 *   - withdraws it;
 *   - delays its answer to a membership change, which corosync waits for in its sync phase.
 *
 * If the node decides against the vote, it withdraws it explicitly instead of waiting for
 * corosync's device_timeout. A vote that is left unchanged is not renewed, however. If the I/O
 * hangs, corosync may therefore drop it at device_timeout, before this node withdraws it at
 * withdraw_timeout. That is safe, because losing a vote cannot make a second partition quorate.
 *
 * Corosync applies a withdrawal only when the message has been delivered to the membership, which
 * takes token + consensus if a member is dead. Having withdrawn is therefore no proof that the vote
 * is gone, so peers rely on the voting mark instead. A node writes the mark to its slot before it
 * casts the vote, and clears it only when its corosync no longer counts the vote. The absence of
 * the mark thus proves that the vote is gone. See qdisk-rules(7), "Vote" and "Voting mark", and the
 * concepts in qdiskd/README.
 */
#include "internal.h"

/* ---- What corosync counts ---- */

uint32_t node_votes(const struct qd_params *p, qd_mask nodes)
{
	uint32_t sum = 0;

	for_each_node (id, nodes)
		sum += p->node_votes[id - 1];
	return sum;
}

bool quorate_by_device(const struct qd_state *s)
{
	return s->cs.connected && s->cs.quorate &&
	       node_votes(&s->params, s->cs.view) < effective_quorum(s);
}

bool withdrawal_confirmed(const struct qd_state *s)
{
	const struct qd_corosync *cs = &s->cs;

	/* This node's latest request must be a withdrawal in the current membership. */
	if (s->vote.cast || !qd_ring_id_equal(s->vote.ring, cs->ring))
		return false;

	/* Corosync must have accepted that very request. */
	if (!cs->polled_accepted || cs->polled_seq != s->vote.seq)
		return false;
	return !cs->polled_cast && qd_ring_id_equal(cs->polled_ring, cs->ring);
}

bool sync_answer_pending(const struct qd_state *s)
{
	return cs_usable(&s->cs) && s->cs.ring.seq != 0 &&
	       !qd_ring_id_equal(s->vote.ring, s->cs.ring);
}

/* ---- Voting mark ---- */

bool voting_mark_blocks_takeover(const struct qd_state *s, uint32_t id, uint64_t now_ms)
{
	const struct qd_peer *m = peer_of(s, id);
	const struct qd_status_ext *ext = &m->block.ext;

	if (peer_fenced(m))
		return false;

	/* An unreadable slot may hide a voting mark, so assume that it does. */
	if (!m->readable)
		return true;

	/* CMAN's blocks have no extension and therefore no voting mark. */
	if (!m->block.has_ext || !(ext->flags & QD_EXT_VOTING))
		return false;

	/* A voting mark is harmless if its view contains this node. Split brain needs two quorate
	 * views without a common node, and that view shares this node with any partition of which
	 * this node becomes master. The exception is a restart of the local corosync. The peer's
	 * view may then list the previous corosync process, which is a different member with the
	 * same node ID, so this node must wait as if it were not in the view. */
	if (qd_has(ext->view, s->params.node_id) && !view_predates_restart(s, id))
		return false;

	/* Without new heartbeats, the peer's vote and any survivor lease eventually expire. */
	return now_ms - m->last_heartbeat_ms <
	       vote_expiry_wait_ms(s, m) + survivor_wait_ms(s, &m->block);
}

/* Return the view to record with the voting mark. Normally that is the current membership.
 *
 * During a sync phase, corosync's clients may still see an older view that depends on the vote, and
 * the vote is about to count in the new membership as well. A peer skips the wait for the mark if
 * it finds itself in the recorded view, so only the nodes that are in both are recorded. */
static qd_mask voting_mark_view(const struct qd_state *s)
{
	if (s->cs.syncing && quorate_by_device(s))
		return s->cs.view & s->cs.members;
	return s->cs.members;
}

/* Return true if the connected corosync provably cannot report quorum because of this node's
 * vote. */
static bool vote_is_gone(const struct qd_state *s)
{
	const struct qd_corosync *cs = &s->cs;

	/* A stalled corosync's state is outdated, and during a sync phase its clients still see the
	 * old view. */
	if (cs->stalled || cs->syncing)
		return false;

	/* A withdrawal takes effect only when this node's own message has been delivered.
	 * Votequorum's total and its cast flag change earlier, so they prove nothing. */
	if (cs->vote_in_flight || !withdrawal_confirmed(s))
		return false;
	if (!cs->polled_quorate)
		return true;

	/* The view is still quorate, so it must be quorate by its nodes alone. */
	return cs->quorum && node_votes(&s->params, voting_mark_view(s)) >= effective_quorum(s);
}

void voting_mark_update(struct qd_state *s, struct qd_actions *out)
{
	const struct qd_corosync *cs = &s->cs;
	bool cleared;

	if (!s->vote.voting_mark)
		return;
	if (!cs->connected) {
		/* A corosync that has exited reports no quorum. A lost connection proves
		 * nothing. */
		cleared = cs->process_exited;
	} else if (s->vote.voting_mark_wanted) {
		return; /* this cycle is about to cast the vote */
	} else {
		cleared = vote_is_gone(s);
	}
	if (!cleared)
		return;
	s->vote.voting_mark = false;
	s->vote.view = 0;
	out->want_immediate_cycle = true;
	logmsg_add(out, QD_LOGMSG_MARK_CLEARED, s->params.node_id, 0, 0);
}

/* ---- Vote ---- */

/* Return true if this node, as master, may cast the vote. If its vote is currently withdrawn,
 * another partition may have elected a master of its own and be voting. It must therefore first
 * wait for the voting marks there, as a bidder does. `reason` is set as in in_quorate_set(). */
static bool master_may_vote(const struct qd_state *s, uint64_t now_ms, enum qd_vote_reason *reason)
{
	*reason = QD_REASON_MAY_BE_QUORATE;
	for_each_node (id, s->vote.cast ? 0 : peers(s)) {
		if (voting_mark_blocks_takeover(s, id, now_ms))
			return false;
	}
	*reason = QD_REASON_NOT_IN_QUORATE_SET;
	return qd_has(s->elect.quorate_set, s->params.node_id);
}

/* Return true if exactly one live master is seen, it records this node's ring ID, and its
 * quorate set contains this node. CMAN records no ring ID, so its quorate set alone decides.
 * With master_wins, only the master qualifies.
 *
 * `reason` is always set, but is accurate only if the result is false. If the result is true, it is
 * left at QD_REASON_NOT_IN_QUORATE_SET.
 */
static bool in_quorate_set(const struct qd_state *s, uint64_t now_ms, enum qd_vote_reason *reason)
{
	const struct qd_peer *m;
	bool has_ring = true;

	*reason = s->master_count > 1 ? QD_REASON_TWO_MASTERS : QD_REASON_NO_MASTER;
	if (s->master == 0)
		return false;
	if (s->master == s->params.node_id)
		return master_may_vote(s, now_ms, reason);
	m = peer_of(s, s->master);
	*reason = QD_REASON_MASTER_WINS;
	if (s->params.master_wins)
		return false;
	if (m->block.has_ext)
		has_ring = qd_ring_id_equal(m->block.ext.ring, s->cs.ring);
	*reason = has_ring ? QD_REASON_NOT_IN_QUORATE_SET : QD_REASON_OTHER_PARTITION;
	return has_ring && qd_has(m->block.quorate_set, s->params.node_id);
}

/* Return true if this node is in the quorate set and need not wait after a restart of corosync.
 *
 * For example, corosync restarts on node 2 of two, and the network fails at the same time. Node 1
 * still reports the old view {1, 2} as quorate. If node 2 cast the vote now, {2} would be quorate
 * too. corosync_restart_blocker() detects such cases. */
static bool may_vote(const struct qd_state *s, uint64_t now_ms, enum qd_vote_reason *reason)
{
	bool eligible = in_quorate_set(s, now_ms, reason);

	if (!eligible || !corosync_restart_blocker(s, now_ms))
		return eligible;
	*reason = QD_REASON_MAY_BE_QUORATE;
	return false;
}

/* Return true if this node's heartbeat is so old that it may have been replaced, and no survivor
 * lease covers it. */
static bool heartbeat_overdue(const struct qd_state *s, uint64_t now_ms)
{
	if (survivor_lease_valid(s, now_ms))
		return false;
	return s->self.heartbeat_lapsed ||
	       qd_heartbeat_age_ms(s, now_ms) >= s->enforced.withdraw_timeout_ms;
}

/* Return true, and set `reason`, if this node must not vote regardless of the master. The first
 * matching reason is reported:
 *   - the daemon is stopping, or the parameters disable the vote;
 *   - this node has stepped down for a higher-ranked one, whose score need not be better;
 *   - a missing peer may be quorate in outage mode;
 *   - this node is not running yet;
 *   - its heartbeat is overdue and no survivor lease covers it, so it may have been replaced;
 *   - another daemon has written to its slot;
 *   - the nodes outside this partition use a smaller quorum, and could reach it without the disk
 *     (a quorum mismatch);
 *   - the disk cannot arbitrate, because not all nodes are known to share it: a peer uses another
 *     disk or a copy of this one (a split disk), or has yet to write to it (a fresh disk);
 *   - this node has just given up the master role;
 *   - it is about to acknowledge a bidder in another partition. */
static bool forbidden(const struct qd_state *s, uint64_t now_ms, enum qd_vote_reason *reason)
{
	bool runs = s->role == QD_STATE_RUN || s->role == QD_STATE_MASTER;

	if (s->stop.wanted)
		*reason = QD_REASON_STOPPING;
	else if (s->params.vote_disabled)
		*reason = QD_REASON_VOTE_DISABLED;
	else if (s->ranking.outranked)
		*reason = QD_REASON_OUTRANKED;
	else if ((runs || qd_in_outage_mode(s)) && qd_outage_blockers(s))
		*reason = QD_REASON_OUTAGE_PROMISE;
	else if (!runs)
		*reason = node_lists_disagree(s, now_ms) ? QD_REASON_NODE_LIST_MISMATCH
							 : QD_REASON_STARTING;
	else if (heartbeat_overdue(s, now_ms))
		*reason = QD_REASON_HEARTBEAT_OVERDUE;
	else if (s->own.foreign)
		*reason = QD_REASON_FOREIGN;
	else if (quorum_mismatch_peer(s))
		*reason = QD_REASON_QUORUM_MISMATCH;
	else if (s->cs.other_disk)
		*reason = QD_REASON_OTHER_DISK;
	else if (s->split_disk_peers)
		*reason = QD_REASON_SPLIT_DISK;
	else if (!s->disk_in_use)
		*reason = QD_REASON_FRESH_DISK;
	else if (s->partition.successor)
		*reason = QD_REASON_BETTER_PARTITION;
	else if (s->elect.abdicated)
		*reason = QD_REASON_TWO_MASTERS;
	else if (s->elect.ack_other_partition)
		*reason = QD_REASON_ACK_OTHER_PARTITION;
	else
		return false;
	return true;
}

void voting_mark_prepare(struct qd_state *s, uint64_t now_ms)
{
	enum qd_vote_reason reason;

	s->vote.voting_mark_wanted =
		cs_usable(&s->cs) && !forbidden(s, now_ms, &reason) && may_vote(s, now_ms, &reason);
	s->vote.voting_mark_new = !s->own.completed || !(s->own.block.ext.flags & QD_EXT_VOTING);
	if (s->vote.voting_mark_wanted)
		s->vote.voting_mark = true;
	if (s->vote.voting_mark && s->cs.connected)
		s->vote.view = voting_mark_view(s);
}

/* Return until when the vote may be cast on the basis of this cycle's read. The deadline
 * protects against a stall between the decision and the call to corosync.
 *
 * It is normally one interval after the start of the cycle. A slow disk would never meet that,
 * so the deadline is extended for as long as completed writes prove that no peer can have
 * replaced this node or its master, or declared this node dead. */
static uint64_t vote_good_until(const struct qd_state *s, uint64_t now_ms)
{
	uint64_t until_ms = s->cycle.start_ms + s->params.timings.interval_ms;
	uint64_t slow_ms = s->self.completed_start_ms + s->enforced.withdraw_timeout_ms - 1,
		 master_ms;

	if (survivor_lease_valid(s, now_ms)) {
		slow_ms = now_ms + s->params.timings.interval_ms;
		return s->lease.until_ms < slow_ms ? s->lease.until_ms : slow_ms;
	}

	/* The extension assumes that a peer waits for this node before it takes over. A daemon that
	 * has just started has seen none of this node's heartbeats, so it waits only if it finds
	 * the voting mark. If this cycle is the first to write the mark, such a peer may have
	 * become master while the write was slow. This node must then read the disk again before it
	 * casts the vote. */
	if (s->vote.voting_mark_new)
		return until_ms;
	if (s->master != s->params.node_id) {
		const struct qd_peer *m = peer_of(s, s->master);
		struct peer_timings timings = advertised_timings(m, &s->params);

		/* Without a lower bound on the time of the master's heartbeat, nothing is
		 * proven. */
		if (m->heartbeat_after_ms == 0)
			return until_ms;
		master_ms = m->heartbeat_after_ms + timings.heartbeat_timeout_ms -
			    timings.interval_ms - 1;
		slow_ms = master_ms < slow_ms ? master_ms : slow_ms;
	}
	if (slow_ms >= safe_from_eviction_until_ms(s))
		slow_ms = safe_from_eviction_until_ms(s) - 1;
	return slow_ms > until_ms ? slow_ms : until_ms;
}

/* Return true if this step completes a cycle that justifies casting the vote. */
static bool cycle_complete(const struct qd_state *s, const struct qd_input *in)
{
	/* This step must report a successful write of the current incarnation. */
	if (in->event != QD_INPUT_WRITTEN || in->wrote != QD_IO_OK || !s->own.completed)
		return false;

	/* Without a valid read, this node may have missed its eviction or a new master. */
	if (!s->cycle.read_ok)
		return false;

	/* The cycle's decision is valid only in the membership that its block records. */
	if (!qd_ring_id_equal(s->own.block.ext.ring, s->cs.ring))
		return false;

	/* The voting mark must be on the disk, with the current view, before the vote is cast. */
	if (!s->vote.voting_mark_wanted || s->own.block.ext.view != voting_mark_view(s))
		return false;
	return in->now_ms <= vote_good_until(s, in->now_ms);
}

/* Return true if the master is in another partition. This compares members and not ring IDs,
 * because two memberships with the same nodes can follow each other within milliseconds. */
static bool master_in_other_partition(const struct qd_state *s)
{
	const struct qd_peer *m;

	if (s->master == 0 || s->master == s->params.node_id)
		return false;
	m = peer_of(s, s->master);
	return m->block.has_ext && !qd_has(m->block.ext.members, s->params.node_id) &&
	       !qd_has(s->cs.members, s->master);
}

/* Return true if a withdrawal could cost this node quorum. */
static bool has_vote_to_keep(const struct qd_state *s)
{
	if (s->vote.cast)
		return true;

	/* With master_wins a follower casts no vote, but it has quorum to lose if a node has left
	 * its quorate view, because it may have to replace the master. */
	return s->params.master_wins && s->cs.quorate && (s->cs.view & ~s->cs.members);
}

/* Return true if the answer to a membership change may be delayed in the hope of casting the
 * vote. Corosync waits for every member's answer, so a delay holds up the whole partition. */
static bool answer_may_wait(const struct qd_state *s, const struct qd_input *in)
{
	const struct qd_peer *m;

	/* A node that has nothing to lose, or has already lost, withdraws immediately. */
	if (!has_vote_to_keep(s) || master_in_other_partition(s))
		return false;

	/* An election is in progress, or this node is master and needs to complete a cycle. */
	if (s->master == 0 || s->master == s->params.node_id)
		return true;
	if (s->params.master_wins && qd_has(s->cs.members, s->master))
		return false;
	m = peer_of(s, s->master);

	/* CMAN records no ring ID, so allow a fixed time for it to update its quorate set. */
	if (!m->block.has_ext)
		return in->now_ms - s->membership.since_ms <
		       2 * (uint64_t)s->params.timings.interval_ms;

	/* The master knows the new membership, and needs time to read this node's block. */
	if (qd_ring_id_equal(m->block.ext.ring, s->cs.ring))
		return s->membership.recorded_ms == 0 ||
		       in->now_ms - s->membership.recorded_ms <
			       2 * (uint64_t)s->longest_interval_ms;

	/* The master has not recorded the new membership yet, but may be on this side. */
	return qd_has(s->cs.members, s->master) || qd_has(m->block.ext.members, s->params.node_id);
}

/* Return true if the answer to a membership change can wait no longer: one interval before
 * sync_timeout, or when this node's own I/O is more than an interval late. One slow storage path
 * must not hold up the sync phase of all nodes. This also schedules a wake-up for the first
 * limit. */
static bool answer_overdue(struct qd_state *s, uint64_t now_ms)
{
	uint64_t interval_ms = s->params.timings.interval_ms;

	return check_deadline(s, s->membership.since_ms + s->params.sync_timeout_ms - interval_ms,
			      now_ms) ||
	       qd_heartbeat_age_ms(s, now_ms) > 2 * interval_ms;
}

/* Return true while the vote may be held, that is, neither renewed nor withdrawn. This is not a
 * pure test: the first call starts the hold, and each call schedules a wake-up for its end.
 *
 * The hold ends one interval before device_timeout. After a re-exec, the time counts from the old
 * program's cast. */
static bool try_hold_vote(struct qd_state *s, uint64_t now_ms)
{
	if (s->vote.hold_since_ms == 0)
		s->vote.hold_since_ms = s->reexec.cast_ms ? s->reexec.cast_ms : now_ms;
	return !check_deadline(s,
			       s->vote.hold_since_ms + s->params.device_timeout_ms -
				       s->params.timings.interval_ms,
			       now_ms);
}

/* Decide what to do with the vote, and set `reason`. Casting needs a completed cycle or the
 * survivor lease; a withdrawal is immediate. QD_VOTE_NONE delays the answer to a membership
 * change. */
static enum qd_vote choose(struct qd_state *s, const struct qd_input *in,
			   enum qd_vote_reason *reason)
{
	bool cast_here = s->vote.cast && qd_ring_id_equal(s->vote.ring, s->cs.ring);
	bool eligible, complete = cycle_complete(s, in) || survivor_votes(s, in);

	if (forbidden(s, in->now_ms, reason)) {
		/* A daemon that is only starting may hold the vote that it inherited through a
		 * re-exec. */
		if (*reason == QD_REASON_STARTING && reexec_holds_vote(s, in->now_ms) &&
		    try_hold_vote(s, in->now_ms))
			return QD_VOTE_HELD;
		return QD_VOTE_WITHDRAWN;
	}
	eligible = may_vote(s, in->now_ms, reason);
	if (eligible)
		s->vote.hold_since_ms = 0;
	if (eligible && complete) {
		*reason = QD_REASON_IN_QUORATE_SET;
		return QD_VOTE_CAST;
	}
	if (sync_answer_pending(s)) {
		if (answer_overdue(s, in->now_ms) || (!eligible && !answer_may_wait(s, in)))
			return QD_VOTE_WITHDRAWN;
		/* This reason stands for every delayed answer, whatever the master has recorded. */
		*reason = QD_REASON_ANSWER_DELAYED;
		return QD_VOTE_NONE;
	}
	if (cast_here && eligible) {
		*reason = QD_REASON_IO_IN_FLIGHT;
		return QD_VOTE_UNCHANGED;
	}
	if (cast_here && s->master_count == 0 && try_hold_vote(s, in->now_ms)) {
		*reason = QD_REASON_ELECTION;
		return QD_VOTE_HELD;
	}
	if (*reason == QD_REASON_NOT_IN_QUORATE_SET && reexec_holds_vote(s, in->now_ms) &&
	    try_hold_vote(s, in->now_ms))
		return QD_VOTE_HELD; /* re-exec: the master has yet to see this node running */

	/* An eligible node also gets here if it has not cast the vote in this membership and its
	 * cycle is not complete yet. `reason` is then still QD_REASON_NOT_IN_QUORATE_SET, although
	 * the node is in the quorate set. */
	return QD_VOTE_WITHDRAWN;
}

/* Decide on the vote during and just after a disk outage. In outage mode, casting does not need
 * a completed cycle. */
static enum qd_vote choose_in_outage(struct qd_state *s, const struct qd_input *in,
				     enum qd_vote_reason *reason, struct qd_actions *out)
{
	enum qd_vote vote = choose(s, in, reason);

	outage_end(s, *reason, out);
	if (!outage_votes(s, in->now_ms))
		return vote;
	*reason = QD_REASON_OUTAGE;
	s->vote.voting_mark = true;

	/* Renew the vote at each tick. */
	if (in->tick)
		return QD_VOTE_CAST;

	/* Between ticks, cast it only if it has not been cast for outage mode in this membership
	 * yet. */
	if (!s->vote.cast || s->vote.reason != *reason || sync_answer_pending(s))
		return QD_VOTE_CAST;
	return QD_VOTE_UNCHANGED;
}

/* Ask the engine to cast or withdraw the vote in the current membership. */
static void vote_request(struct qd_state *s, bool cast, uint64_t now_ms, struct qd_actions *out)
{
	struct qd_action *a = action_add(out, QD_ACT_VOTE);
	bool by_disk = s->vote.reason != QD_REASON_OUTAGE;

	assert(!cast || s->vote.voting_mark);
	s->vote.seq++;
	s->vote.ring = s->cs.ring;
	s->vote.cast = cast;
	s->reexec.cast_ms = 0;

	/* A withdrawal cancels this cycle's intention to cast, so that the voting mark can be
	 * cleared. A cast in outage mode belongs to no cycle, and leaves the intention as it is. */
	s->vote.voting_mark_wanted = cast && (by_disk || s->vote.voting_mark_wanted);
	a->vote.seq = s->vote.seq;
	a->vote.ring = s->cs.ring;
	a->vote.cast = cast;
	if (!cast)
		a->vote.good_until_ms = 0;
	else if (by_disk)
		a->vote.good_until_ms = vote_good_until(s, now_ms);
	else
		a->vote.good_until_ms = now_ms + s->params.timings.interval_ms;
}

/* Log a change of the vote or of its reason. */
static void vote_log(struct qd_state *s, enum qd_vote vote, enum qd_vote_reason reason,
		     struct qd_actions *out)
{
	/* "Cast" and "unchanged" alternate within every cycle, so they count as one state. */
	bool was_cast = s->vote.state == QD_VOTE_CAST || s->vote.state == QD_VOTE_UNCHANGED;
	bool is_cast = vote == QD_VOTE_CAST || vote == QD_VOTE_UNCHANGED;

	if (was_cast && is_cast)
		return;
	if (s->vote.state == vote && s->vote.reason == reason)
		return;
	logmsg_add(out, QD_LOGMSG_VOTE, s->params.node_id, vote, reason);
}

/* Return true if the local corosync must be killed because of a stale cast: one that was made in an
 * older membership and whose message may not have been delivered yet.
 *
 * Corosync may deliver that message after the sync phase and count the vote, whatever this node
 * answers. That could make a losing partition quorate, and only killing corosync prevents it. */
static bool stale_vote_requires_kill(const struct qd_state *s, enum qd_vote vote)
{
	/* A cast by the previous daemon is possible unless the slot was read and had no voting
	 * mark. */
	bool marked = s->vote.voting_mark || !s->own.voting_mark_inherited;
	bool stale = s->cs.stale_cast || (s->cs.stale_cast_inherited && marked);

	if (!cs_usable(&s->cs) || !sync_answer_pending(s))
		return false;

	/* A cast that a stalled corosync executed late requires the kill on any membership change.
	 * That cast may outlive this daemon, and nothing would then withdraw it. */
	if (s->cs.stale_cast_late)
		return true;

	/* Any other stale cast matters only if this node has decided against the vote. */
	if (!stale || vote != QD_VOTE_WITHDRAWN)
		return false;

	/* The cast is harmless if the members reach the quorum by themselves. */
	return node_votes(&s->params, s->cs.members) < effective_quorum(s);
}

/* Return true if the daemon has started during a sync phase and must delay its answer. */
static bool answer_waits_for_own_slot(struct qd_state *s, uint64_t now_ms)
{
	if (!cs_usable(&s->cs) || !sync_answer_pending(s))
		return false;

	/* Only this node's slot shows whether the previous daemon may have cast the vote, so it
	 * must be read first. */
	if (!s->cs.stale_cast_inherited || s->own.voting_mark_inherited)
		return false;
	return !answer_overdue(s, now_ms);
}

/* Return true if corosync must be killed because a cast that it executed late is no longer
 * justified and has not been delivered for two intervals. The next membership would receive it,
 * perhaps after this daemon has exited.
 *
 * Delivery normally takes milliseconds. A message that is sent during a sync phase is delivered
 * in that phase, so that time does not count. */
static bool late_vote_requires_kill(struct qd_state *s, enum qd_vote vote, uint64_t now_ms)
{
	if (!cs_usable(&s->cs) || !s->cs.late_cast_in_flight || s->cs.syncing)
		s->vote.late_since_ms = 0;
	else if (s->vote.late_since_ms == 0)
		s->vote.late_since_ms = now_ms;
	if (!s->vote.late_since_ms)
		return false;

	/* The late cast is no longer justified only if the vote is now withdrawn or held. */
	if (vote != QD_VOTE_WITHDRAWN && vote != QD_VOTE_HELD)
		return false;
	return check_deadline(s, s->vote.late_since_ms + 2u * s->params.timings.interval_ms,
			      now_ms);
}

static void kill_local_corosync(struct qd_state *s, enum qd_logmsg_id reason,
				struct qd_actions *out)
{
	if (qd_ring_id_equal(s->vote.killed_ring, s->cs.ring))
		return; /* already requested in this membership */
	s->vote.killed_ring = s->cs.ring;
	logmsg_add(out, reason, s->params.node_id, 0, 0);
	action_add(out, QD_ACT_KILL_LOCAL_COROSYNC);
}

/* The limit is the longer of the token timeout and heartbeat_timeout, so that corosync is not
 * killed for a pause that the cluster would survive. Until the token times out, the other nodes
 * keep the stalled corosync as a member, and until heartbeat_timeout they would tolerate a pause of
 * this daemon too. Meanwhile the voting mark stays set and keeps other partitions waiting. */
uint64_t stall_limit_ms(const struct qd_state *s)
{
	uint64_t heartbeat_timeout_ms = qd_heartbeat_timeout_ms(&s->params.timings);

	return s->params.token_ms > heartbeat_timeout_ms ? s->params.token_ms
							 : heartbeat_timeout_ms;
}

/* Return true if a stalled corosync must be killed, because it could count the vote
 * indefinitely. */
static bool stalls_with_vote(struct qd_state *s, uint64_t now_ms)
{
	if (!s->cs.connected || !s->cs.stalled)
		s->vote.stalled_ms = 0;
	else if (s->vote.stalled_ms == 0)
		s->vote.stalled_ms = now_ms;
	if (!s->vote.stalled_ms || !s->vote.voting_mark)
		return false;
	if (check_deadline(s, s->vote.stalled_ms + stall_limit_ms(s), now_ms))
		return true;

	/* With a quorum mismatch, the other nodes may be quorate before the time limit. */
	return quorum_mismatch_peer(s) != 0;
}

/* Return true if a withdrawal must wait, for up to one interval, because the previous sync phase
 * was interrupted. Its remaining messages are delivered at the start of this one and may restore
 * an old cast. A withdrawal before that would change nothing, send no message, and then be
 * undone. */
static bool answer_waits_for_messages(const struct qd_state *s, uint64_t now_ms)
{
	if (!s->membership.interrupted_sync || !s->cs.syncing)
		return false;

	/* An old cast is possible only while the voting mark is set. If the last request was a
	 * cast, the withdrawal changes the vote and so does send a message. */
	if (!s->vote.voting_mark || s->vote.cast)
		return false;
	if (!sync_answer_pending(s))
		return false;
	return now_ms - s->membership.since_ms < s->params.timings.interval_ms;
}

void vote_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	enum qd_vote vote = QD_VOTE_NONE;
	enum qd_vote_reason reason =
		s->stop.unregister_sent ? QD_REASON_STOPPING : QD_REASON_NOT_CONNECTED;
	bool again;

	if (cs_usable(&s->cs) && s->cs.ring.seq != 0 && !s->stop.unregister_sent)
		vote = s->outage.promised_since_ms ? choose_in_outage(s, in, &reason, out)
						   : choose(s, in, &reason);
	if (vote == QD_VOTE_WITHDRAWN && answer_waits_for_own_slot(s, in->now_ms))
		vote = QD_VOTE_NONE;
	vote_log(s, vote, reason, out);
	s->vote.state = vote;
	s->vote.reason = reason;
	s->elect.abdicated = false;
	if (stalls_with_vote(s, in->now_ms)) {
		kill_local_corosync(s, QD_LOGMSG_STALLED_VOTE, out);
		return;
	}
	if (late_vote_requires_kill(s, vote, in->now_ms)) {
		kill_local_corosync(s, QD_LOGMSG_LATE_VOTE, out);
		return;
	}
	if (stale_vote_requires_kill(s, vote)) {
		kill_local_corosync(s, QD_LOGMSG_STALE_VOTE, out);
		return;
	}
	if (vote == QD_VOTE_WITHDRAWN && answer_waits_for_messages(s, in->now_ms))
		return;

	/* This cast does not follow a heartbeat, so vote_lifetime must be counted from now. */
	if (vote == QD_VOTE_CAST && in->event != QD_INPUT_WRITTEN)
		s->lease.voted_ms = in->now_ms;
	if (vote == QD_VOTE_CAST) {
		vote_request(s, /* cast */ true, in->now_ms, out);
	} else if (vote == QD_VOTE_WITHDRAWN) {
		/* Withdraw immediately, and repeat it in each cycle so that the quorum device
		 * stays alive. */
		again = in->event == QD_INPUT_WRITTEN && in->wrote == QD_IO_OK;
		if (s->vote.cast || sync_answer_pending(s) || again)
			vote_request(s, /* cast */ false, in->now_ms, out);
		s->vote.hold_since_ms = 0;
	}
	if (vote == QD_VOTE_NONE && sync_answer_pending(s))
		out->want_immediate_cycle = true;
}
