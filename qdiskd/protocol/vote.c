/* The quorum disk vote and the voting mark.
 *
 * In each step, this node does one of the following:
 *   - casts the vote;
 *   - leaves it unchanged, while this cycle's I/O is in flight;
 *   - holds it, while a master is being elected;
 *   - withdraws it;
 *   - delays its answer to a membership change, which corosync waits for in its sync phase.
 *
 * It always withdraws explicitly, and never lets device_timeout decide.
 *
 * Corosync applies a withdrawal only when the message has been delivered to the membership,
 * which takes token + consensus if a member is dead. Having withdrawn is therefore no proof that
 * the vote is gone. The voting mark provides that proof: it is on the disk before the vote is
 * cast, and is cleared only when corosync no longer counts the vote. See qdisk-rules(7), "Vote"
 * and "Voting mark". */
#include "internal.h"

/* ---- What corosync counts ---- */

uint32_t node_votes(const struct qd_params *p, qd_mask nodes)
{
	uint32_t sum = 0;

	for_each_node(id, nodes)
		sum += p->node_votes[id - 1];
	return sum;
}

bool quorate_by_device(const struct qd_state *s)
{
	return s->cs.connected && s->cs.quorate && node_votes(&s->p, s->cs.view) < count_quorum(s);
}

bool vote_zero_confirmed(const struct qd_state *s)
{
	const struct qd_corosync *cs = &s->cs;

	return !s->vote.cast && qd_ring_equal(s->vote.ring, cs->ring) && cs->polled_accepted &&
	       cs->polled_seq == s->vote.seq && !cs->polled_cast &&
	       qd_ring_equal(cs->polled_ring, cs->ring);
}

bool vote_answer_owed(const struct qd_state *s)
{
	return cs_usable(&s->cs) && s->cs.ring.seq != 0 && !qd_ring_equal(s->vote.ring, s->cs.ring);
}

/* ---- Voting mark ---- */

bool mark_makes_wait(const struct qd_state *s, uint32_t id, uint64_t now_ms)
{
	const struct qd_member *m = member_see(s, id);
	const struct qd_status_ext *ext = &m->block.ext;

	if (member_fenced(m))
		return false;

	/* An unreadable slot may hide a voting mark, so assume that it does. */
	if (!m->readable)
		return true;

	/* CMAN's blocks have no voting mark. A view that contains this node is no rival, unless
	 * it may predate the restart of the local corosync. */
	if (!m->block.has_ext || !(ext->flags & QD_EXT_VOTING) ||
	    (qd_has(ext->view, s->p.node_id) && !count_older(s, id)))
		return false;

	/* Without new heartbeats, the peer's vote and any survivor lease eventually expire. */
	return now_ms - m->beat_ms < forget_ms(s, m) + lastman_wait_ms(s, &m->block);
}

/* Return the view to record with the voting mark. Normally that is the current membership.
 * During a sync phase, corosync's clients may still see an older view that depends on the vote;
 * then only the nodes in both are recorded, so that all others wait. */
static qd_mask mark_view(const struct qd_state *s)
{
	if (s->cs.in_sync && quorate_by_device(s))
		return s->cs.view & s->cs.members;
	return s->cs.members;
}

void mark_update(struct qd_state *s, struct qd_actions *out)
{
	const struct qd_corosync *cs = &s->cs;
	bool cleared;

	if (!s->vote.mark)
		return;
	if (!cs->connected) {
		/* A corosync that has exited reports no quorum. A lost connection proves
		 * nothing. */
		cleared = cs->ended;
	} else if (s->vote.mark_wanted) {
		return; /* this cycle is about to cast the vote */
	} else {
		/* A withdrawal takes effect only when this node's own message has been
		 * delivered. Votequorum's total and its cast flag change earlier, so they prove
		 * nothing. Require an accepted and delivered withdrawal in a stable membership
		 * that is either not quorate or quorate by its nodes alone. */
		cleared = !cs->stalled && !cs->in_sync && !cs->unheard && vote_zero_confirmed(s) &&
			  (!cs->polled_quorate ||
			   (cs->quorum && node_votes(&s->p, mark_view(s)) >= count_quorum(s)));
	}
	if (!cleared)
		return;
	s->vote.mark = false;
	s->vote.view = 0;
	out->want_express = true;
	note_add(out, QD_NOTE_MARK_CLEARED, s->p.node_id, 0, 0);
}

/* ---- Vote ---- */

/* Return true if this node, as master, may cast the vote. A master without a vote may have been
 * replaced in another partition long ago, so it waits for the voting marks there like a bidder. */
static bool master_counts_itself(const struct qd_state *s, uint64_t now_ms, enum qd_why *why)
{
	*why = QD_WHY_MAY_BE_QUORATE;
	for_each_node(id, s->vote.cast ? 0 : peers(s)) {
		if (mark_makes_wait(s, id, now_ms))
			return false;
	}
	*why = QD_WHY_NOT_IN_MASK;
	return qd_has(s->elect.mask, s->p.node_id);
}

/* Return true if exactly one live master is seen, it records this node's ring ID, and its
 * quorate set contains this node. CMAN records no ring ID, so its quorate set alone decides.
 * With master_wins, only the master qualifies. `reason` explains a result of false. */
static bool counted_by_master(const struct qd_state *s, uint64_t now_ms, enum qd_why *why)
{
	const struct qd_member *m;
	bool has_ring = true;

	*why = s->master_count > 1 ? QD_WHY_TWO_MASTERS : QD_WHY_NO_MASTER;
	if (s->master == 0)
		return false;
	if (s->master == s->p.node_id)
		return master_counts_itself(s, now_ms, why);
	m = member_see(s, s->master);
	*why = QD_WHY_MASTER_WINS;
	if (s->p.master_wins)
		return false;
	if (m->block.has_ext)
		has_ring = qd_ring_equal(m->block.ext.ring, s->cs.ring);
	*why = has_ring ? QD_WHY_NOT_IN_MASK : QD_WHY_OTHER_RING;
	return has_ring && qd_has(m->block.master_mask, s->p.node_id);
}

/* Return true if this node is in the quorate set, and no other partition can still be counting
 * recently restarted members that this partition needs. */
static bool may_vote(const struct qd_state *s, uint64_t now_ms, enum qd_why *why)
{
	bool seat = counted_by_master(s, now_ms, why);

	if (!seat || !count_before(s, now_ms))
		return seat;
	*why = QD_WHY_MAY_BE_QUORATE;
	return false;
}

/* Return true, and set `reason`, if this node must not vote regardless of the master. The first
 * matching reason is reported:
 *   - the daemon is stopping, or the parameters disable the vote;
 *   - this node has stepped down for a higher-ranked one;
 *   - a missing peer may be quorate in outage mode;
 *   - this node is not running yet;
 *   - its heartbeat is overdue and no survivor lease covers it, so it may have been replaced;
 *   - another daemon has written to its slot;
 *   - another partition may be quorate because of a quorum mismatch;
 *   - a peer uses another quorum disk, or the disk is split or fresh, so the disk cannot
 *     arbitrate;
 *   - this node has just given up the master role;
 *   - it is about to acknowledge a bidder in another partition. */
static bool forbidden(const struct qd_state *s, uint64_t now_ms, enum qd_why *why)
{
	bool runs = s->role == QD_STATE_RUN || s->role == QD_STATE_MASTER;

	if (s->stop.wanted)
		*why = QD_WHY_STOPPING;
	else if (s->p.withheld)
		*why = QD_WHY_WITHHELD;
	else if (s->fitness.outranked)
		*why = QD_WHY_SCORE;
	else if ((runs || qd_without_disk(s)) && qd_outage_awaited(s))
		*why = QD_WHY_BOUND;
	else if (!runs)
		*why = rank_unknown(s, now_ms) ? QD_WHY_UNKNOWN : QD_WHY_STARTING;
	else if (!lastman_rules(s, now_ms) &&
		 (s->life.was_silent || qd_silence(s, now_ms) >= s->bound.withdraw_ms))
		*why = QD_WHY_SILENCE;
	else if (s->own.foreign)
		*why = QD_WHY_FOREIGN;
	else if (quorate_elsewhere(s))
		*why = QD_WHY_COUNTED_ELSEWHERE;
	else if (s->cs.other_lun)
		*why = QD_WHY_OTHER_LUN;
	else if (s->other_half)
		*why = QD_WHY_OTHER_HALF;
	else if (!s->lun_in_use)
		*why = QD_WHY_NEW_LUN;
	else if (s->partition.successor)
		*why = QD_WHY_BETTER_PARTITION;
	else if (s->elect.abdicated)
		*why = QD_WHY_TWO_MASTERS;
	else if (s->elect.ack_other_partition)
		*why = QD_WHY_ACK_OTHER_PARTITION;
	else
		return false;
	return true;
}

void mark_before_write(struct qd_state *s, uint64_t now_ms)
{
	enum qd_why why;

	s->vote.mark_wanted = cs_usable(&s->cs) && !forbidden(s, now_ms, &why) && may_vote(s, now_ms, &why);
	s->vote.mark_new = !s->own.completed || !(s->own.block.ext.flags & QD_EXT_VOTING);
	if (s->vote.mark_wanted)
		s->vote.mark = true;
	if (s->vote.mark && s->cs.connected)
		s->vote.view = mark_view(s);
}

/* Return until when the vote may be cast on the basis of this cycle's read. The deadline
 * protects against a stall between the decision and the call to corosync.
 *
 * It is normally one interval after the start of the cycle. A slow disk would never meet that,
 * so the deadline is extended for as long as completed writes prove that no peer can have
 * replaced this node or its master, or declared this node dead. */
static uint64_t vote_good_until(const struct qd_state *s, uint64_t now_ms)
{
	uint64_t until_ms = s->cycle.start_ms + s->p.t.interval_ms;
	uint64_t slow_ms = s->life.completed_start_ms + s->bound.withdraw_ms - 1, its_ms;

	if (lastman_rules(s, now_ms)) {
		slow_ms = now_ms + s->p.t.interval_ms;
		return s->lease.until_ms < slow_ms ? s->lease.until_ms : slow_ms;
	}

	/* While a new voting mark was being written, no peer had to wait for this node. */
	if (s->vote.mark_new)
		return until_ms;
	if (s->master != s->p.node_id) {
		const struct qd_member *m = member_see(s, s->master);
		struct promise its = promise_of(m, &s->p);

		/* Without a lower bound on the time of the master's heartbeat, nothing is
		 * proven. */
		if (m->beat_after_ms == 0)
			return until_ms;
		its_ms = m->beat_after_ms + its.dead_ms - its.interval_ms - 1;
		slow_ms = its_ms < slow_ms ? its_ms : slow_ms;
	}
	if (slow_ms >= alive_until_ms(s))
		slow_ms = alive_until_ms(s) - 1;
	return slow_ms > until_ms ? slow_ms : until_ms;
}

/* Return true if this step completes a cycle that justifies casting the vote. The read and the
 * write must have succeeded, the block must record the current ring ID and a voting mark with
 * the current view, and the cycle must not be too old. */
static bool cycle_complete(const struct qd_state *s, const struct qd_input *in)
{
	return in->event == QD_EV_WRITTEN && in->wrote == QD_IO_OK && s->own.completed &&
	       s->cycle.read_ok && qd_ring_equal(s->own.block.ext.ring, s->cs.ring) &&
	       s->vote.mark_wanted && s->own.block.ext.view == mark_view(s) &&
	       in->now_ms <= vote_good_until(s, in->now_ms);
}

/* Return true if the master is in another partition. This compares members and not ring IDs,
 * because two memberships with the same nodes can follow each other within milliseconds. */
static bool lost(const struct qd_state *s)
{
	const struct qd_member *m;

	if (s->master == 0 || s->master == s->p.node_id)
		return false;
	m = member_see(s, s->master);
	return m->block.has_ext && !qd_has(m->block.ext.members, s->p.node_id) &&
	       !qd_has(s->cs.members, s->master);
}

/* Return true if a withdrawal could cost this node quorum. With master_wins a follower casts no
 * vote, but it has quorum to lose if it must replace the master. */
static bool has_vote_to_keep(const struct qd_state *s)
{
	return s->vote.cast || (s->p.master_wins && s->cs.quorate && s->cs.view & ~s->cs.members);
}

/* Return true if the answer to a membership change may be delayed in the hope of casting the
 * vote. Corosync waits for every member's answer, so a delay holds up the whole partition. */
static bool answer_may_wait(const struct qd_state *s, const struct qd_input *in)
{
	const struct qd_member *m;

	/* A node that has nothing to lose, or has already lost, withdraws immediately. */
	if (!has_vote_to_keep(s) || lost(s))
		return false;

	/* An election is in progress, or this node is master and needs to complete a cycle. */
	if (s->master == 0 || s->master == s->p.node_id)
		return true;
	if (s->p.master_wins && qd_has(s->cs.members, s->master))
		return false;
	m = member_see(s, s->master);

	/* CMAN records no ring ID, so allow a fixed time for it to update its quorate set. */
	if (!m->block.has_ext)
		return in->now_ms - s->ring.since_ms < 2 * (uint64_t)s->p.t.interval_ms;

	/* The master knows the new membership, and needs time to read this node's block. */
	if (qd_ring_equal(m->block.ext.ring, s->cs.ring))
		return s->ring.shown_ms == 0 || in->now_ms - s->ring.shown_ms < 2 * (uint64_t)s->slowest_ms;

	/* The master has not recorded the new membership yet, but may be on this side. */
	return qd_has(s->cs.members, s->master) || qd_has(m->block.ext.members, s->p.node_id);
}

/* Return true if the answer to a membership change can wait no longer: one interval before
 * sync_timeout, or when this node's own I/O is more than an interval late. One slow storage path
 * must not hold up the sync phase of all nodes. */
static bool answer_overdue(struct qd_state *s, uint64_t now_ms)
{
	uint64_t i_ms = s->p.t.interval_ms;

	return due(s, s->ring.since_ms + s->p.y_ms - i_ms, now_ms) || qd_silence(s, now_ms) > 2 * i_ms;
}

/* Start holding the vote if necessary, and return true while the hold may continue. It ends one
 * interval before device_timeout. After a re-exec, the time counts from the old program's cast. */
static bool hold_fresh(struct qd_state *s, uint64_t now_ms)
{
	if (s->vote.hold_since_ms == 0)
		s->vote.hold_since_ms = s->upgrade.cast_ms ? s->upgrade.cast_ms : now_ms;
	return !due(s, s->vote.hold_since_ms + s->p.v_ms - s->p.t.interval_ms, now_ms);
}

/* Decide what to do with the vote, and set `reason`. Casting needs a completed cycle or the
 * survivor lease; a withdrawal is immediate. QD_VOTE_NONE delays the answer to a membership
 * change. */
static enum qd_vote choose(struct qd_state *s, const struct qd_input *in, enum qd_why *why)
{
	bool cast_1_here = s->vote.cast && qd_ring_equal(s->vote.ring, s->cs.ring);
	bool seat, complete = cycle_complete(s, in) || lastman_votes(s, in);

	/* A daemon that is only starting may hold the vote that it inherited through a re-exec. */
	if (forbidden(s, in->now_ms, why))
		return *why == QD_WHY_STARTING && upgrade_holds(s, in->now_ms) &&
				       hold_fresh(s, in->now_ms)
			       ? QD_VOTE_HOLDS
			       : QD_VOTE_CASTS_0;
	seat = may_vote(s, in->now_ms, why);
	if (seat)
		s->vote.hold_since_ms = 0;
	if (seat && complete) {
		*why = QD_WHY_MASTER;
		return QD_VOTE_CASTS;
	}
	if (vote_answer_owed(s)) {
		if (answer_overdue(s, in->now_ms) || (!seat && !answer_may_wait(s, in)))
			return QD_VOTE_CASTS_0;
		*why = QD_WHY_MASTER_SLOW;
		return QD_VOTE_NONE;
	}
	if (cast_1_here && seat) {
		*why = QD_WHY_IO_OUT;
		return QD_VOTE_STANDS;
	}
	if (cast_1_here && s->master_count == 0 && hold_fresh(s, in->now_ms)) {
		*why = QD_WHY_ELECTION;
		return QD_VOTE_HOLDS;
	}
	if (*why == QD_WHY_NOT_IN_MASK && upgrade_holds(s, in->now_ms) && hold_fresh(s, in->now_ms))
		return QD_VOTE_HOLDS; /* re-exec: the master has yet to see this node running */
	return QD_VOTE_CASTS_0;
}

/* Decide on the vote during and just after a disk outage. In outage mode, casting does not need
 * a completed cycle. */
static enum qd_vote choose_in_outage(struct qd_state *s, const struct qd_input *in, enum qd_why *why,
				     struct qd_actions *out)
{
	enum qd_vote vote = choose(s, in, why);

	outage_end(s, *why, out);
	if (!outage_votes(s, in->now_ms))
		return vote;
	*why = QD_WHY_OUTAGE;
	s->vote.mark = true;
	return in->tick || !s->vote.cast || s->vote.why != *why || vote_answer_owed(s) ? QD_VOTE_CASTS : QD_VOTE_STANDS;
}

/* Ask the engine to cast or withdraw the vote in the current membership. */
static void vote_request(struct qd_state *s, bool cast, uint64_t now_ms, struct qd_actions *out)
{
	struct qd_action *a = action_add(out, QD_ACT_VOTE);
	bool by_disk = s->vote.why != QD_WHY_OUTAGE;

	assert(!cast || s->vote.mark);
	s->vote.seq++;
	s->vote.ring = s->cs.ring;
	s->vote.cast = cast;
	s->upgrade.cast_ms = 0;

	/* A withdrawal cancels this cycle's intention to cast, so that the voting mark can
	 * clear. */
	s->vote.mark_wanted = cast && (by_disk || s->vote.mark_wanted);
	a->vote.seq = s->vote.seq;
	a->vote.ring = s->cs.ring;
	a->vote.cast = cast;
	a->vote.good_until_ms = !cast ? 0 : by_disk ? vote_good_until(s, now_ms) : now_ms + s->p.t.interval_ms;
}

/* Log a change of the vote or of its reason. */
static void vote_note(struct qd_state *s, enum qd_vote vote, enum qd_why why,
		      struct qd_actions *out)
{
	/* "Cast" and "unchanged" alternate within every cycle, so they count as one state. */
	bool was_1 = s->vote.state == QD_VOTE_CASTS || s->vote.state == QD_VOTE_STANDS;
	bool is_1 = vote == QD_VOTE_CASTS || vote == QD_VOTE_STANDS;

	if ((was_1 && is_1) || (s->vote.state == vote && s->vote.why == why))
		return;
	note_add(out, QD_NOTE_VOTE, s->p.node_id, vote, why);
}

/* Return true if the local corosync must be killed because of a stale cast.
 *
 * A cast from an older membership that is still in flight may be counted after the sync phase,
 * whatever this node answers. That could make a losing partition quorate, and only killing
 * corosync prevents it. The cast is harmless if the members reach the quorum by themselves.
 *
 * If a stalled corosync executed the cast late, it is killed on any membership change: that cast
 * may outlive this daemon, and nothing would then withdraw it. */
static bool answer_cannot_help(const struct qd_state *s, enum qd_vote vote)
{
	/* A cast by the previous daemon is possible unless the slot was read and had no voting
	 * mark. */
	bool marked = s->vote.mark || !s->own.mark_taken;
	bool stale = s->cs.stale_one || (s->cs.stale_past && marked);

	if (!cs_usable(&s->cs) || !vote_answer_owed(s))
		return false;
	return s->cs.stale_late || (stale && vote == QD_VOTE_CASTS_0 &&
				    node_votes(&s->p, s->cs.members) < count_quorum(s));
}

/* Return true if the daemon has started during a sync phase and must delay its answer. Only its
 * slot shows whether the previous daemon may have cast the vote, so that must be read first. */
static bool answer_waits_for_mark(struct qd_state *s, uint64_t now_ms)
{
	return cs_usable(&s->cs) && vote_answer_owed(s) && s->cs.stale_past && !s->own.mark_taken &&
	       !answer_overdue(s, now_ms);
}

/* Return true if corosync must be killed because a cast that it executed late is no longer
 * justified and has not been delivered for two intervals. The next membership would receive it,
 * perhaps after this daemon has exited.
 *
 * Delivery normally takes milliseconds. A message that is sent during a sync phase is delivered
 * in that phase, so that time does not count. */
static bool late_one_stays(struct qd_state *s, enum qd_vote vote, uint64_t now_ms)
{
	if (!cs_usable(&s->cs) || !s->cs.unheard_late || s->cs.in_sync)
		s->vote.late_since_ms = 0;
	else if (s->vote.late_since_ms == 0)
		s->vote.late_since_ms = now_ms;
	return s->vote.late_since_ms && (vote == QD_VOTE_CASTS_0 || vote == QD_VOTE_HOLDS) &&
	       due(s, s->vote.late_since_ms + 2u * s->p.t.interval_ms, now_ms);
}

static void corosync_end(struct qd_state *s, enum qd_note_id why, struct qd_actions *out)
{
	if (qd_ring_equal(s->vote.end_ring, s->cs.ring))
		return; /* already requested in this membership */
	s->vote.end_ring = s->cs.ring;
	note_add(out, why, s->p.node_id, 0, 0);
	action_add(out, QD_ACT_END_COROSYNC);
}

/* By the end of the token timeout, the other nodes have dropped a stalled corosync from their
 * membership. */
uint64_t stall_limit_ms(const struct qd_state *s)
{
	uint64_t dead_ms = qd_law_replaced_ms(&s->p.t);

	return s->p.token_ms > dead_ms ? s->p.token_ms : dead_ms;
}

/* Return true if a stalled corosync must be killed, because it could count the vote
 * indefinitely. With a quorum mismatch the other nodes may be quorate before the time limit, so
 * it is killed immediately. */
static bool stalls_with_vote(struct qd_state *s, uint64_t now_ms)
{
	if (!s->cs.connected || !s->cs.stalled)
		s->vote.stalled_ms = 0;
	else if (s->vote.stalled_ms == 0)
		s->vote.stalled_ms = now_ms;
	return s->vote.stalled_ms && s->vote.mark &&
	       (due(s, s->vote.stalled_ms + stall_limit_ms(s), now_ms) || quorate_elsewhere(s));
}

/* Return true if a withdrawal must wait, for up to one interval, because the previous sync phase
 * was interrupted. Its remaining messages are delivered at the start of this one and may restore
 * an old cast. A withdrawal before that would change nothing, send no message, and then be
 * undone. */
static bool answer_waits_for_messages(const struct qd_state *s, uint64_t now_ms)
{
	return s->ring.interrupts && s->cs.in_sync && s->vote.mark && !s->vote.cast && vote_answer_owed(s) &&
	       now_ms - s->ring.since_ms < s->p.t.interval_ms;
}

void vote_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	enum qd_vote vote = QD_VOTE_NONE;
	enum qd_why why = s->stop.unregister_sent ? QD_WHY_STOPPING : QD_WHY_NOT_CONNECTED;
	bool again;

	if (cs_usable(&s->cs) && s->cs.ring.seq != 0 && !s->stop.unregister_sent)
		vote = s->outage.shown_ms ? choose_in_outage(s, in, &why, out) : choose(s, in, &why);
	if (vote == QD_VOTE_CASTS_0 && answer_waits_for_mark(s, in->now_ms))
		vote = QD_VOTE_NONE;
	vote_note(s, vote, why, out);
	s->vote.state = vote;
	s->vote.why = why;
	s->elect.abdicated = false;
	if (stalls_with_vote(s, in->now_ms)) {
		corosync_end(s, QD_NOTE_STALLED_VOTE, out);
		return;
	}
	if (late_one_stays(s, vote, in->now_ms)) {
		corosync_end(s, QD_NOTE_LATE_VOTE, out);
		return;
	}
	if (answer_cannot_help(s, vote)) {
		corosync_end(s, QD_NOTE_STALE_VOTE, out);
		return;
	}
	if (vote == QD_VOTE_CASTS_0 && answer_waits_for_messages(s, in->now_ms))
		return;

	/* This cast does not follow a heartbeat, so vote_lifetime must be counted from now. */
	if (vote == QD_VOTE_CASTS && in->event != QD_EV_WRITTEN)
		s->lease.voted_ms = in->now_ms;
	if (vote == QD_VOTE_CASTS) {
		vote_request(s, /* cast */ true, in->now_ms, out);
	} else if (vote == QD_VOTE_CASTS_0) {
		/* Withdraw immediately, and repeat it in each cycle so that the quorum device
		 * stays alive. */
		again = in->event == QD_EV_WRITTEN && in->wrote == QD_IO_OK;
		if (s->vote.cast || vote_answer_owed(s) || again)
			vote_request(s, /* cast */ false, in->now_ms, out);
		s->vote.hold_since_ms = 0;
	}
	if (vote == QD_VOTE_NONE && vote_answer_owed(s))
		out->want_express = true;
}
