/* SPDX-License-Identifier: BSD-3-Clause */
/* The guard's dealings with corosync: the rules "vote", "release" and "expire" of
 * include/qd_guard.h.
 *
 * Corosync applies a vote only when its message has been delivered to the membership, which takes
 * token + consensus if a member is dead. A withdrawal is therefore no proof that the vote is gone,
 * and a cast can arrive in a membership for which it was not meant. Where a withdrawal cannot help,
 * the guard has the local corosync killed. qdiskd/io/corosync/echo.h describes these messages. */
#include "internal.h"

/* Return true if `at_ms` has been reached. Otherwise schedule a wake-up for it. */
static bool deadline_reached(struct qd_guard *g, uint64_t at_ms, uint64_t now_ms)
{
	if (at_ms > now_ms)
		g->wake_ms = min_of(g->wake_ms, at_ms);
	return at_ms <= now_ms;
}

/* Return true if the last vote, a cast or a withdrawal, was made in the current membership. */
static bool answered(const struct qd_guard *g)
{
	return qd_ring_id_equal(g->vote.ring, g->cs.ring);
}

/* ---- Release ---- */

/* Return true if corosync has accepted the last vote, and that was a withdrawal. */
static bool withdrawal_confirmed(const struct qd_guard *g)
{
	const struct qd_corosync *cs = &g->cs;

	if (!cs->polled_accepted || cs->polled_seq != g->vote.seq)
		return false;
	return !cs->polled_cast && qd_ring_id_equal(cs->polled_ring, cs->ring);
}

/* Return true if corosync, whose sync phase is over, cannot report quorum because of the vote. */
static bool vote_is_gone(const struct qd_guard *g, const struct qd_params *p)
{
	/* A withdrawal takes effect only when this node's own message has been delivered.
	 * Votequorum's total and its cast flag change earlier, so they prove nothing. */
	if (!withdrawal_confirmed(g) || g->cs.vote_in_flight)
		return false;
	if (!g->cs.polled_quorate)
		return true;

	/* The view is still quorate, so it must be quorate by its nodes alone. */
	return g->cs.quorum && !guard_needs_device(g, p, g->cs.members);
}

/* Drop the views in which corosync can no longer count the vote. */
static void counted_update(struct qd_guard *g, const struct qd_params *p)
{
	const struct qd_corosync *cs = &g->cs;

	/* A corosync that has exited reports no quorum. A lost connection proves nothing. */
	if (cs->process_exited)
		g->counted.any = false;

	/* A stalled corosync's state is outdated, and during a sync phase its clients still see the
	 * old view. */
	if (!cs->connected || cs->stalled || cs->syncing || !answered(g))
		return;
	if (g->vote.cast)
		g->counted.common = cs->members;
	else if (vote_is_gone(g, p))
		g->counted.any = false;
}

void qd_guard_observe_corosync(struct qd_guard *g, const struct qd_params *p,
			       const struct qd_corosync *cs, uint64_t now_ms)
{
	const bool reconnected = !g->cs.ring.seq || cs->disconnect_count != g->cs.disconnect_count;

	/* On a new connection, corosync may have restarted. */
	if (reconnected) {
		g->process.first = cs->ring;
		g->process.first_ms = now_ms;
		g->process.met = 0;
		g->grant.alone = false;
	}
	if (reconnected || !qd_ring_id_equal(g->cs.ring, cs->ring)) {
		g->membership.since_ms = now_ms;
		g->membership.interrupted_sync = !reconnected && g->cs.syncing;
		g->grant.checked = false;
		g->grant.given = g->grant.alone;
	}
	guard_outage_observe_corosync(g, p, cs);
	g->cs = *cs;
	guard_consent_observe_corosync(g, p);
	if (!cs->syncing)
		g->process.met |= cs->members;

	/* The thread that calls corosync turns a cast into a withdrawal if it is overdue. */
	if (cs->polled_seq == g->vote.seq && cs->polled_accepted && !cs->polled_cast)
		g->vote.cast = false;
	counted_update(g, p);
}

/* ---- When corosync must be killed ---- */

bool qd_guard_awaits_delivery(const struct qd_guard *g, const struct qd_params *p)
{
	return g->cs.cast_in_flight || (g->cs.vote_in_flight && qd_guard_quorate_by_device(g, p));
}

bool qd_guard_vote_outlives_daemon(const struct qd_guard *g, const struct qd_params *p)
{
	if (!qd_guard_voting(g) || !g->cs.connected)
		return false;

	/* The vote may remain if corosync cannot accept a withdrawal, or has not delivered the last
	 * vote yet. */
	if (g->cs.stalled || qd_guard_awaits_delivery(g, p))
		return true;

	/* The view may also be quorate only by a smaller quorum than the one that the peers can
	 * read, and no daemon would be left to publish it. */
	return g->cs.quorum && qd_guard_quorum_reduced(g, p) && qd_guard_quorate_by_device(g, p);
}

/* Return true if the peers are about to ignore the mark, while corosync may still count the vote. */
static bool mark_expires_with_vote(struct qd_guard *g, const struct qd_params *p, uint64_t now_ms)
{
	const struct qd_corosync *cs = &g->cs;

	/* This uses corosync's own quorum, so that a cluster can give up a disk that has failed. */
	const bool by_device =
		cs->quorate && guard_votes(p, cs->view, /* unknown_votes */ 1) < cs->quorum;

	/* Corosync's state may be about to change. That does not matter to views that are quorate by
	 * their nodes, such as the one of all nodes. */
	const bool in_doubt = (cs->stalled || cs->cast_in_flight) &&
			      (!cs->quorum || guard_needs_device(g, p, g->counted.common));

	if (!g->counted.any || !(by_device || in_doubt))
		return false;
	return deadline_reached(g, g->slot.mark_until_ms, now_ms);
}

/* Corosync delivers that message after the sync phase, whatever this node answers. */
bool qd_guard_stale_cast_pending(const struct qd_guard *g, const struct qd_params *p)
{
	if (answered(g) || !g->counted.any)
		return false;
	if (!g->cs.stale_cast && !g->cs.stale_cast_inherited)
		return false;

	/* The cast is harmless if the members reach the quorum by themselves. */
	return guard_needs_device(g, p, g->cs.members);
}

/* Return true if the sync phase is over or is about to end, because this node answers it or because
 * corosync stops waiting. */
static bool sync_ends(struct qd_guard *g, const struct qd_params *p,
		      const struct qd_guard_request *request, uint64_t now_ms)
{
	if (!g->cs.syncing || request->wish != QD_GUARD_LEAVE_UNCHANGED || request->unregisters)
		return true;
	return deadline_reached(
		g, g->membership.since_ms + p->sync_timeout_ms - p->timings.interval_ms, now_ms);
}

/* Return the reason for killing corosync, or QD_GUARD_NOTHING. `barred` tells whether no grant
 * would let a cast pass, and `allowed` whether one would pass in this step. */
static enum qd_guard_verdict kill_verdict(struct qd_guard *g, const struct qd_params *p,
					  const struct qd_guard_request *request, bool barred,
					  bool allowed, uint64_t now_ms)
{
	/* The vote needs no deadline while the guard would let every new cast pass. */
	const bool has_deadline = barred || !qd_guard_unrivaled(g, p);

	if (has_deadline && mark_expires_with_vote(g, p, now_ms))
		return QD_GUARD_KILL_EXPIRED;

	/* A stalled corosync accepts no withdrawal. The mark keeps other partitions waiting, except
	 * for one that is quorate without the disk. */
	if (g->cs.stalled && qd_guard_voting(g) && qd_guard_quorum_mismatch(g, p))
		return QD_GUARD_KILL_STALLED;
	if (g->cs.stalled)
		return QD_GUARD_NOTHING;
	if (!allowed && qd_guard_stale_cast_pending(g, p) && sync_ends(g, p, request, now_ms))
		return QD_GUARD_KILL_STALE;
	return QD_GUARD_NOTHING;
}

/* ---- Vote ---- */

/* Return true if some node may be writing its marks to another disk, or may be casting the vote in
 * outage mode. Such a node does not check this node's mark. */
static bool marks_are_bypassed(const struct qd_guard *g, const struct qd_params *p,
			       const struct qd_guard_request *request)
{
	return g->cs.other_disk || request->forbidden || qd_guard_outage_blockers(g, p);
}

/* Return true if another partition could be quorate without a mark that this node can read. */
static bool marks_are_insufficient(const struct qd_guard *g, const struct qd_params *p,
				   const struct qd_guard_request *request, uint64_t now_ms)
{
	if (marks_are_bypassed(g, p, request))
		return true;

	/* The peer of a pair may take this daemon's shutdown record for the end of its vote. */
	if (g->outage.left_peer)
		return true;

	/* A grant from outage mode does not rest on the marks, so the disk may be fresh or unread. */
	if (!g->disk_in_use && !qd_guard_outage_grant(g, p))
		return true;
	return qd_guard_quorum_mismatch(g, p) || qd_guard_restart_blocker(g, p, now_ms);
}

/* Return true if a withdrawal must wait, for up to one interval, because the previous sync phase
 * was interrupted. Its remaining messages are delivered at the start of this one and may restore
 * an old cast. A withdrawal before that would change nothing, send no message, and then be
 * undone. */
static bool withdrawal_waits(struct qd_guard *g, const struct qd_params *p, uint64_t now_ms)
{
	if (!g->membership.interrupted_sync || !g->cs.syncing || answered(g))
		return false;

	/* If the last vote was a cast, the withdrawal changes the vote and so does send a message. */
	if (!g->counted.any || g->vote.cast)
		return false;
	return !deadline_reached(g, g->membership.since_ms + p->timings.interval_ms, now_ms);
}

static enum qd_guard_verdict vote_pass(struct qd_guard *g, bool cast, uint64_t good_until_ms,
				       uint64_t now_ms)
{
	g->vote = (struct qd_guard_vote){ .seq = g->vote.seq + 1,
					  .ring = g->cs.ring,
					  .cast = cast,
					  .sent_ms = now_ms,
					  .good_until_ms = good_until_ms };
	return QD_GUARD_VOTE;
}

/* Record that corosync may count the vote in the current membership, which has a grant. */
static void membership_count(struct qd_guard *g, const struct qd_params *p, uint64_t now_ms)
{
	const uint64_t renewal_ms = now_ms + p->timings.interval_ms;

	g->counted.common = g->counted.any ? g->counted.common & g->cs.members : g->cs.members;
	g->counted.any = true;

	/* In outage mode the peers wait because of the flag in the slot, and not because of the mark.
	 * The slot may not even have been read, and a later read must not erase this vote. */
	if (qd_guard_outage_grant(g, p)) {
		g->slot.inherited = true;
		g->slot.mark_until_ms =
			max_of(g->slot.mark_until_ms, renewal_ms + qd_vote_lifetime_ms(p));
	} else if (g->outage.ready) {
		/* Such a later deadline does not apply to a vote that rests on the mark again. */
		g->slot.mark_until_ms = min_of(g->slot.mark_until_ms, guard_granted_mark_ms(g, p));
	}
}

static enum qd_guard_verdict cast_pass(struct qd_guard *g, const struct qd_params *p,
				       const struct qd_guard_request *request, uint64_t now_ms)
{
	uint64_t until_ms = qd_guard_granted(g, now_ms) ? g->grant.until_ms - 1 : 0;

	membership_count(g, p, now_ms);
	if (qd_guard_outage_grant(g, p))
		until_ms = max_of(until_ms, now_ms + p->timings.interval_ms);
	return vote_pass(g, /* cast */ true, min_of(until_ms, request->good_until_ms), now_ms);
}

/* Return true if a cast that a stalled corosync executed late is still in flight, so that the next
 * membership will receive it. Delivery normally takes milliseconds, so two intervals are allowed. */
static bool late_cast_lingers(struct qd_guard *g, const struct qd_params *p, uint64_t now_ms)
{
	const uint64_t limit_ms = 2 * (uint64_t)p->timings.interval_ms;

	/* A message that is sent during a sync phase is delivered in that phase. */
	if (!g->cs.late_cast_in_flight || g->cs.syncing || g->cs.stalled) {
		g->late_cast_since_ms = 0;
		return false;
	}
	if (!g->late_cast_since_ms)
		g->late_cast_since_ms = now_ms;
	return deadline_reached(g, g->late_cast_since_ms + limit_ms, now_ms);
}

/* Send a withdrawal after the late cast, so that the cast does not last even if this daemon dies. Repeat
 * it once per interval, because the next sync phase waits only for a device that is alive. */
static enum qd_guard_verdict late_cast_cancel(struct qd_guard *g, const struct qd_params *p,
					      uint64_t now_ms)
{
	if (!g->vote.cast && !deadline_reached(g, g->vote.sent_ms + p->timings.interval_ms, now_ms))
		return QD_GUARD_NOTHING;
	return vote_pass(g, /* cast */ false, 0, now_ms);
}

enum qd_guard_verdict qd_guard_decide(struct qd_guard *g, const struct qd_params *p,
				      const struct qd_guard_request *request, uint64_t now_ms)
{
	const bool is_cast = g->vote.cast && answered(g);
	bool barred, allowed, lingers;
	enum qd_guard_verdict kill;

	g->wake_ms = UINT64_MAX;
	if (!g->cs.connected || !g->cs.ring.seq)
		return QD_GUARD_NOTHING;

	/* A grant lasts only because later voters must check this node's mark. One that has not done
	 * so may still be counted when it leaves outage mode, and only a new check finds its mark. */
	if (marks_are_bypassed(g, p, request))
		grant_revoke(g);
	barred = marks_are_insufficient(g, p, request, now_ms);
	allowed = !barred && (qd_guard_outage_grant(g, p) || qd_guard_granted(g, now_ms));

	/* A grant covers an older cast just as it would cover a new one. */
	if (allowed && qd_guard_stale_cast_pending(g, p)) {
		membership_count(g, p, now_ms);
		(void)deadline_reached(g, g->grant.until_ms, now_ms); /* to decide again then */
	}
	lingers = late_cast_lingers(g, p, now_ms);
	kill = kill_verdict(g, p, request, barred, allowed, now_ms);
	if (kill != QD_GUARD_NOTHING || g->cs.stalled)
		return kill;
	if (lingers)
		return late_cast_cancel(g, p, now_ms);
	if (allowed && request->wish == QD_GUARD_CAST)
		return cast_pass(g, p, request, now_ms);
	if (request->wish == QD_GUARD_LEAVE_UNCHANGED && !(is_cast && barred))
		return QD_GUARD_NOTHING;
	if (withdrawal_waits(g, p, now_ms))
		return QD_GUARD_NOTHING;
	return vote_pass(g, /* cast */ false, 0, now_ms);
}
