/* SPDX-License-Identifier: BSD-3-Clause */
/* The protocol's wishes for the quorum disk vote.
 *
 * In each step, this node does one of the following:
 *   - casts the vote;
 *   - leaves it unchanged, while this cycle's I/O is in flight;
 *   - holds it, while a master is being elected or knows a newer membership;
 *   - withdraws it;
 *   - delays its answer to a membership change, which corosync waits for in its sync phase.
 *
 * If the node decides against the vote, it withdraws it explicitly instead of waiting for
 * corosync's device_timeout. A vote that is left unchanged is not renewed, however. If the I/O
 * hangs, corosync may therefore drop it at device_timeout, before this node withdraws it at
 * withdraw_timeout. That is safe, because losing a vote cannot make a second partition quorate.
 *
 * This file only makes requests. The vote guard (include/qd_guard.h) decides whether a cast is safe,
 * so a mistake here can cost quorum, but cannot make two partitions quorate. The rules below ask
 * the guard in advance, so that they can wait for its grant and report why there is none. See
 * doc/protocol.txt, "Vote".
 */
#include "internal.h"

/* Return true if the guard would refuse a cast because another partition may still be quorate. */
static bool guard_waits(const struct qd_state *s, uint64_t now_ms)
{
	if (qd_guard_restart_blocker(&s->guard, &s->params, now_ms))
		return true;
	return !qd_guard_granted(&s->guard, now_ms) &&
	       qd_guard_conflicting_nodes(&s->guard, &s->params);
}

/* Return true if exactly one live master is seen, it records this node's ring ID, and its
 * quorate set contains this node. CMAN records no ring ID, so its quorate set alone decides.
 * With master_wins, only the master qualifies.
 *
 * `reason` is always set, but is accurate only if the result is false. If the result is true, it is
 * left at QD_REASON_NOT_IN_QUORATE_SET.
 */
static bool in_quorate_set(const struct qd_state *s, enum qd_vote_reason *reason)
{
	const struct qd_peer *m;
	bool has_ring = true;

	*reason = s->master_count > 1 ? QD_REASON_TWO_MASTERS : QD_REASON_NO_MASTER;
	if (s->master == 0)
		return false;
	*reason = QD_REASON_NOT_IN_QUORATE_SET;
	if (s->master == s->params.node_id)
		return qd_has(s->elect.quorate_set, s->params.node_id);
	m = peer_of(s, s->master);
	*reason = QD_REASON_MASTER_WINS;
	if (s->params.master_wins)
		return false;
	if (m->block.has_ext)
		has_ring = qd_ring_id_equal(m->block.ext.ring, s->cs.ring);
	*reason = has_ring ? QD_REASON_NOT_IN_QUORATE_SET : QD_REASON_OTHER_PARTITION;
	return has_ring && qd_has(m->block.quorate_set, s->params.node_id);
}

/* Return true if this node is in the quorate set, and the guard does not wait for a peer. */
static bool may_vote(const struct qd_state *s, uint64_t now_ms, enum qd_vote_reason *reason)
{
	bool eligible = in_quorate_set(s, reason);

	if (!eligible || !guard_waits(s, now_ms))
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

/* Return true if this node waits for a missing peer because of outage mode. A node with the disk that
 * does not run yet has a better reason. */
static bool outage_blocks_vote(const struct qd_state *s, bool runs, uint64_t now_ms)
{
	if (runs && qd_outage_blockers(s))
		return true;
	return qd_runs_without_disk(s) && qd_needs_first_hand_news(s, qd_lowest(peers(s))) &&
	       !survivor_lease_valid(s, now_ms);
}

/* Return true, and set `reason`, if this node must not vote regardless of the master. The first
 * matching reason is reported:
 *   - the daemon is stopping, or the parameters disable the vote;
 *   - this partition is starting, and waits for an absent node;
 *   - this node has stepped down for a higher-ranked one, whose score need not be better, and does
 *     not keep its vote;
 *   - a missing peer may be quorate in outage mode;
 *   - this node is not running yet;
 *   - its heartbeat is overdue and no survivor lease covers it, so it may have been replaced;
 *   - another daemon has written to its slot;
 *   - the nodes outside this partition use a smaller quorum, and could reach it without the disk
 *     (a quorum mismatch);
 *   - the disk cannot arbitrate, because not all nodes are known to share it: a peer uses another
 *     disk or a copy of this one (a split disk), or has yet to write to it (a fresh disk);
 *   - neither node of a separated pair has a network;
 *   - this node has stepped down as master, because another partition ranks higher;
 *   - this node is master, and its partition has not fenced the other one in time. */
static bool forbidden(const struct qd_state *s, uint64_t now_ms, enum qd_vote_reason *reason)
{
	const bool keeps_vote = s->role == QD_STATE_NONE && s->ranking.keeps_vote;
	const bool runs = s->role == QD_STATE_RUN || s->role == QD_STATE_MASTER || keeps_vote;

	if (s->stop.wanted)
		*reason = QD_REASON_STOPPING;
	else if (s->params.vote_disabled)
		*reason = QD_REASON_VOTE_DISABLED;
	else if (s->starting.awaited && s->role != QD_STATE_INIT)
		*reason = QD_REASON_STARTUP_WAIT;
	else if (s->ranking.outranked && !keeps_vote)
		*reason = QD_REASON_OUTRANKED;
	else if (outage_blocks_vote(s, runs, now_ms))
		*reason = QD_REASON_OUTAGE_BLOCKED;
	else if (!runs)
		*reason = node_lists_disagree(s, now_ms) ? QD_REASON_NODE_LIST_MISMATCH
							 : QD_REASON_STARTING;
	else if (heartbeat_overdue(s, now_ms))
		*reason = QD_REASON_HEARTBEAT_OVERDUE;
	else if (s->own.foreign)
		*reason = QD_REASON_FOREIGN;
	else if (qd_guard_quorum_mismatch(&s->guard, &s->params))
		*reason = QD_REASON_QUORUM_MISMATCH;
	else if (s->cs.other_disk)
		*reason = QD_REASON_OTHER_DISK;
	else if (s->split_disk_peers)
		*reason = QD_REASON_SPLIT_DISK;
	else if (!s->guard.disk_in_use)
		*reason = QD_REASON_FRESH_DISK;
	else if (s->network_wait.active)
		*reason = QD_REASON_NETWORK_WAIT;
	else if (s->partition.successor)
		*reason = QD_REASON_BETTER_PARTITION;
	else if (s->turn.over)
		*reason = QD_REASON_TURN_OVER;
	else
		return false;
	return true;
}

bool vote_wanted(const struct qd_state *s, uint64_t now_ms)
{
	enum qd_vote_reason reason;

	return cs_usable(&s->cs) && !forbidden(s, now_ms, &reason) && may_vote(s, now_ms, &reason);
}

/* This needs what a cast needs, so no other partition is quorate or can become so. */
bool has_mandate(const struct qd_state *s)
{
	const uint64_t now_ms = s->cycle.start_ms;

	if (!s->cs.connected || s->cs.quorate)
		return s->cs.connected;
	if (!s->fence_first.waits || !cs_usable(&s->cs) || s->cs.syncing)
		return false;
	if (node_votes(&s->params, s->cs.members) + s->params.votes < s->cs.quorum)
		return false;
	return outage_votes(s, now_ms) ||
	       (vote_wanted(s, now_ms) && qd_guard_granted(&s->guard, now_ms));
}

/* Return until when the vote may be cast on the basis of this cycle's read. The deadline
 * protects against a stall between the decision and the call to corosync.
 *
 * It is normally one interval after the start of the cycle. A slow disk would never meet that,
 * so the deadline is extended for as long as completed writes prove that no peer can have
 * replaced this node or declared it dead. Without a survivor lease, the deadline never reaches
 * withdraw_timeout. */
static uint64_t vote_good_until(const struct qd_state *s, uint64_t now_ms)
{
	uint64_t until_ms = s->cycle.start_ms + s->params.timings.interval_ms;
	uint64_t slow_ms = s->self.completed_start_ms + s->enforced.withdraw_timeout_ms - 1;

	if (survivor_lease_valid(s, now_ms)) {
		slow_ms = now_ms + s->params.timings.interval_ms;
		return s->lease.until_ms < slow_ms ? s->lease.until_ms : slow_ms;
	}

	/* The cycle has started less than one interval before withdraw_timeout. */
	if (until_ms > slow_ms)
		return slow_ms;
	if (slow_ms >= safe_from_eviction_until_ms(s))
		slow_ms = safe_from_eviction_until_ms(s) - 1;
	return slow_ms > until_ms ? slow_ms : until_ms;
}

/* Return true if this step is an occasion to cast the vote.
 *
 * The vote is renewed at the end of each cycle. The first cast in a membership follows the read
 * that brings the guard's grant, without waiting for that cycle's write. */
static bool cast_is_due(const struct qd_state *s, const struct qd_input *in)
{
	const bool written =
		in->event == QD_INPUT_WRITTEN && in->wrote == QD_IO_OK && s->own.completed;
	const bool read = in->event == QD_INPUT_CYCLE && in->read == QD_IO_OK;

	if (!written && !(read && !is_cast_here(s) && s->self.has_heartbeat))
		return false;

	/* Without a valid read, this node may have missed its eviction or a new master. */
	if (!s->cycle.read_ok)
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

/* Return true if the master has recorded a membership with this node that corosync has yet to report here.
 * The disk can be faster than that report. */
static bool master_is_ahead(const struct qd_state *s)
{
	const struct qd_peer *m;

	if (!qd_has(peers(s), s->master))
		return false;
	m = peer_of(s, s->master);
	return m->block.ext.ring.seq > s->cs.ring.seq &&
	       qd_has(m->block.ext.members, s->params.node_id);
}

/* Return true if a withdrawal could cost this node quorum. */
static bool has_vote_to_keep(const struct qd_state *s)
{
	if (s->guard.vote.cast)
		return true;

	/* With master_wins a follower casts no vote, but it has quorum to lose if a node has left
	 * its quorate view, because it may have to replace the master. */
	return s->params.master_wins && s->cs.quorate && (s->cs.view & ~s->cs.members);
}

/* Return true if the answer to a membership change may be delayed in the hope of casting the
 * vote. Corosync waits for every member's answer, so a delay holds up the whole partition. */
static bool answer_may_wait(const struct qd_state *s, const struct qd_input *in)
{
	enum qd_vote_reason reason;
	const struct qd_peer *m;

	/* A node that has nothing to lose, or has already lost, withdraws immediately. */
	if (!has_vote_to_keep(s) || master_in_other_partition(s))
		return false;

	/* An election is in progress, or this node is master and needs to complete a cycle. */
	if (s->master == 0 || s->master == s->params.node_id)
		return true;

	/* Only the guard is in the way, and the master may be fencing the node that it waits for. */
	if (in_quorate_set(s, &reason))
		return true;
	if (s->params.master_wins && qd_has(s->cs.members, s->master))
		return false;
	m = peer_of(s, s->master);

	/* CMAN records no ring ID, so allow a fixed time for it to update its quorate set. */
	if (!m->block.has_ext)
		return in->now_ms - s->guard.membership.since_ms <
		       2 * (uint64_t)s->params.timings.interval_ms;

	/* The master knows the new membership, and needs time to read this node's block. On a slow
	 * disk, it may take two cycles to publish the result, and this node two more to read that. */
	if (qd_ring_id_equal(m->block.ext.ring, s->cs.ring))
		return s->membership.recorded_ms == 0 ||
		       in->now_ms - s->membership.recorded_ms <
			       2 * (uint64_t)s->longest_interval_ms + 4 * s->cycle.slow_ms;

	/* The master has not recorded the new membership yet, but may be on this side. */
	return qd_has(s->cs.members, s->master) || qd_has(m->block.ext.members, s->params.node_id);
}

/* Return true if the answer to a membership change can wait no longer: one interval before
 * sync_timeout, or when this node's own I/O is so late that it reports a disk failure. One hung storage
 * path must not hold up the sync phase of all nodes, but a single slow write must not cost quorum. A
 * disk that is slow but works is allowed two of its cycles in addition. This also schedules a wake-up
 * for the first limit. */
static bool answer_overdue(struct qd_state *s, uint64_t now_ms)
{
	const uint32_t interval_ms = s->params.timings.interval_ms;
	const uint64_t late_ms =
		disk_failure_report_delay_ms(s->params.eviction_timeout_ms, interval_ms);

	return check_deadline(
		       s, s->guard.membership.since_ms + s->params.sync_timeout_ms - interval_ms,
		       now_ms) ||
	       qd_heartbeat_age_ms(s, now_ms) > late_ms + 2 * s->cycle.slow_ms;
}

/* Return true while the vote may be held, that is, neither renewed nor withdrawn. This is not a
 * pure test: the first call starts the hold, and each call schedules a wake-up for its end.
 *
 * The hold ends one interval before device_timeout. */
static bool try_hold_vote(struct qd_state *s, uint64_t now_ms)
{
	if (s->vote.hold_since_ms == 0)
		s->vote.hold_since_ms = now_ms;
	return !check_deadline(s,
			       s->vote.hold_since_ms + s->params.device_timeout_ms -
				       s->params.timings.interval_ms,
			       now_ms);
}

/* Return true if the vote must wait for a fencing. The guard kills corosync if a withdrawal ends a sync
 * phase in which an older cast may arrive. That phase is therefore answered with a cast, which is
 * withdrawn in the next step. */
static bool fencing_comes_first(const struct qd_state *s)
{
	const bool older_cast = s->cs.stale_cast || s->cs.stale_cast_inherited;

	return s->fence_first.waits && !(older_cast && sync_answer_pending(s));
}

static enum qd_vote_reason wait_reason(const struct qd_state *s)
{
	return s->fence_first.unfenceable ? QD_REASON_UNFENCEABLE : QD_REASON_FENCE_FIRST;
}

/* Decide what to do with the vote, and set `reason`. Casting needs a working disk or the survivor
 * lease, and the guard's grant; a withdrawal is immediate. QD_VOTE_NONE delays the answer to a membership
 * change. */
static enum qd_vote choose(struct qd_state *s, const struct qd_input *in,
			   enum qd_vote_reason *reason)
{
	const bool cast_here = is_cast_here(s);
	const bool due = cast_is_due(s, in) || survivor_votes(s, in);
	bool eligible;

	if (forbidden(s, in->now_ms, reason))
		return QD_VOTE_WITHDRAWN;
	eligible = may_vote(s, in->now_ms, reason);
	if (eligible && fencing_comes_first(s)) {
		*reason = wait_reason(s);
		return QD_VOTE_WITHDRAWN;
	}
	if (eligible)
		s->vote.hold_since_ms = 0;
	if (eligible && due && qd_guard_granted(&s->guard, in->now_ms)) {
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
	if (cast_here && (s->master_count == 0 || master_is_ahead(s)) && !s->fence_first.waits &&
	    try_hold_vote(s, in->now_ms)) {
		*reason = s->master ? QD_REASON_ANSWER_DELAYED : QD_REASON_ELECTION;
		return QD_VOTE_HELD;
	}

	/* An eligible node also gets here if it has not cast the vote in this membership and has
	 * no grant yet. `reason` is then still QD_REASON_NOT_IN_QUORATE_SET, although
	 * the node is in the quorate set. */
	return QD_VOTE_WITHDRAWN;
}

/* Return true if the vote rests on the guard's grant from outage mode. */
static bool is_by_outage_mode(enum qd_vote_reason reason)
{
	return reason == QD_REASON_OUTAGE || reason == QD_REASON_UNCONTESTED;
}

/* Decide on the vote, and fall back on outage mode if the disk and the master do not provide it. Such a
 * cast needs no completed cycle. It does not wait for the loss of a node either, because a first cast in
 * the sync phase would let quorum drop for an instant. */
static enum qd_vote choose_with_outage_mode(struct qd_state *s, const struct qd_input *in,
					    enum qd_vote_reason *reason)
{
	const enum qd_vote vote = choose(s, in, reason);
	const bool disk_failed = s->liveness.msg.disk_failed;

	if (vote == QD_VOTE_CAST || (vote == QD_VOTE_UNCHANGED && !disk_failed))
		return vote;
	if (!outage_votes(s, in->now_ms))
		return vote;
	if (fencing_comes_first(s)) {
		*reason = vote == QD_VOTE_WITHDRAWN ? wait_reason(s) : *reason;
		return vote;
	}
	*reason = disk_failed ? QD_REASON_OUTAGE : QD_REASON_UNCONTESTED;

	/* Renew the vote at each tick, and between ticks only if it is new. */
	if (in->tick || !is_cast_here(s) || !is_by_outage_mode(s->vote.reason))
		return QD_VOTE_CAST;
	return QD_VOTE_UNCHANGED;
}

/* Ask the guard to cast or withdraw the vote in the current membership. */
static void vote_request(const struct qd_state *s, bool cast, uint64_t now_ms,
			 struct qd_actions *out)
{
	struct qd_action *a = action_add(out, QD_ACT_VOTE);
	bool by_disk = !is_by_outage_mode(s->vote.reason);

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

/* Return true if this node's mark has just been written and must be read back, to obtain a grant or
 * to renew the mark after a pause. */
static bool grant_needs_read(const struct qd_state *s, const struct qd_input *in)
{
	if (in->event != QD_INPUT_WRITTEN || in->wrote != QD_IO_OK || !s->cycle.read_ok)
		return false;
	if (has_just_resumed(s, in->now_ms) && s->guard.grant.until_ms <= in->now_ms)
		return true;
	return !qd_guard_granted(&s->guard, in->now_ms) && vote_wanted(s, in->now_ms);
}

/* Return true if this step is an occasion to repeat a withdrawal. That follows each write, so that the quorum
 * device stays alive. A daemon without the disk writes nothing, and its first withdrawal may precede the
 * registration. Until one is accepted, the guard assumes a vote of the predecessor, and kills a corosync that
 * stalls. A vote that still gives quorum is left to expire, because this daemon may be about to renew it. */
static bool withdrawal_is_due(const struct qd_state *s, const struct qd_input *in)
{
	if (in->event == QD_INPUT_WRITTEN && in->wrote == QD_IO_OK)
		return true;
	if (in->event == QD_INPUT_CYCLE && s->own.first_block_waits)
		return true;
	return in->tick && s->liveness.msg.disk_failed && s->guard.counted.any &&
	       !qd_guard_quorate_by_device(&s->guard, &s->params);
}

void vote_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	enum qd_vote vote = QD_VOTE_NONE;
	enum qd_vote_reason reason =
		s->stop.unregister_sent ? QD_REASON_STOPPING : QD_REASON_NOT_CONNECTED;

	if (cs_usable(&s->cs) && s->cs.ring.seq != 0 && !s->stop.unregister_sent)
		vote = choose_with_outage_mode(s, in, &reason);
	if (vote == QD_VOTE_WITHDRAWN && stale_cast_awaits_grant(s, in->now_ms))
		vote = QD_VOTE_NONE;
	vote_log(s, vote, reason, out);
	s->vote.state = vote;
	s->vote.reason = reason;
	if (stall_hinders_rival(s, in->now_ms)) {
		kill_local_corosync(s, QD_LOGMSG_STALLED_VOTE, out);
		return;
	}

	/* This cast does not follow a heartbeat, so vote_lifetime must be counted from now. */
	if (vote == QD_VOTE_CAST && (is_by_outage_mode(reason) || survivor_votes(s, in)))
		s->lease.voted_ms = in->now_ms;
	if (vote == QD_VOTE_CAST) {
		vote_request(s, /* cast */ true, in->now_ms, out);
	} else if (vote == QD_VOTE_WITHDRAWN) {
		if (s->guard.vote.cast || sync_answer_pending(s) || withdrawal_is_due(s, in))
			vote_request(s, /* cast */ false, in->now_ms, out);
		s->vote.hold_since_ms = 0;
	}
	if ((vote == QD_VOTE_NONE && sync_answer_pending(s)) || grant_needs_read(s, in))
		out->want_immediate_cycle = true;
}
