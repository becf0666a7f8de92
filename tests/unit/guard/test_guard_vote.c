/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests which votes the guard passes on to corosync, and when it releases the mark
 * (qdiskd/core/guard/vote.c). */
#include "guard_fixture.h"

/* ---- Casting ---- */

CASE(cast_passes_with_grant, granted, now += 5, cast_passes(), is(guard.vote.seq, 1),
     assert_true(qd_ring_id_equal(guard.vote.ring, cs.ring)), is(guard.vote.sent_ms, now),
     is(is_voting(), true))
CASE(cast_is_refused_without_grant, started, cast_is_refused(), is(is_voting(), false))
CASE(cast_is_refused_after_deadline_of_grant, granted, now += GRANT_DURATION, cast_is_refused())
CASE(cast_passes_without_grant_in_outage_mode, started, announce_outage_mode(), cast_passes())
CASE(cast_is_refused_on_fresh_disk, connected, erase(3), read_slots(), announce_and_check(),
     is(has_grant(), true), cast_is_refused())
CASE(cast_is_refused_if_a_node_uses_another_disk, granted, cs.other_disk = N2, observe(),
     cast_is_refused())
CASE(cast_is_refused_if_request_forbids_it, granted, request.forbidden = true, cast_is_refused())
CASE(grant_ends_when_request_forbids_a_cast, granted, request.forbidden = true, leave(),
     request.forbidden = false, cast_is_refused(), read_slots(), cast_passes())
CASE(cast_is_refused_in_outage_mode_if_request_forbids_it, started, announce_outage_mode(),
     request.forbidden = true, cast_is_refused())
CASE(cast_is_refused_during_quorum_mismatch, granted, renew(3)->quorum = 1, read_slots(),
     cast_is_refused())
CASE(cast_is_refused_while_restart_blocks_it, restarted,
     renew(2)->flags = QD_EXT_COROSYNC_RESTARTED, announce_and_check(), is(has_grant(), true),
     cast_is_refused())
CASE(cast_is_dropped_without_connection, granted, cs.connected = false, observe(),
     is(cast(), QD_GUARD_NOTHING))
CASE(cast_is_dropped_before_first_membership, started, cs.ring.seq = 0, observe(),
     is(cast(), QD_GUARD_NOTHING))
CASE(cast_is_dropped_while_corosync_is_stalled, granted, cs.stalled = true, observe(),
     is(cast(), QD_GUARD_NOTHING))
CASE(cast_deadline_is_end_of_grant_if_earlier, granted, cast_passes(),
     is(guard.vote.good_until_ms, START + GRANT_DURATION - 1))
CASE(cast_deadline_is_that_of_request_if_earlier, granted, request.good_until_ms = now + 7,
     cast_passes(), is(guard.vote.good_until_ms, now + 7))
CASE(cast_deadline_is_one_interval_in_outage_mode, started, announce_outage_mode(), cast_passes(),
     is(guard.vote.good_until_ms, now + INTERVAL))
CASE(cast_deadline_in_outage_mode_is_end_of_grant_if_later, voting, announce_outage_mode(),
     cast_passes(), is(guard.vote.good_until_ms, START + GRANT_DURATION - 1))

/* ---- Withdrawing ---- */

CASE(withdrawal_passes_despite_grant, voting, is(withdraw(), QD_GUARD_VOTE),
     is(guard.vote.cast, false), is(guard.vote.seq, 2), is(guard.vote.good_until_ms, 0))
CASE(vote_is_left_unchanged_on_request, voting, is(leave(), QD_GUARD_NOTHING))
CASE(barred_vote_is_withdrawn_unasked, voting, request.forbidden = true, is(leave(), QD_GUARD_VOTE),
     is(guard.vote.cast, false))
CASE(barred_vote_is_left_alone_if_already_withdrawn, voting, withdraw(), request.forbidden = true,
     is(leave(), QD_GUARD_NOTHING))
CASE(barred_vote_is_left_alone_if_cast_in_older_membership, voting, begin_sync(N1 | N2),
     request.forbidden = true, is(leave(), QD_GUARD_NOTHING))

/* ---- A withdrawal after an interrupted sync phase ---- */

/* This node has withdrawn its cast in a sync phase, which another membership has interrupted. */
static void interrupted(void)
{
	voting();
	begin_sync(N1 | N2);
	withdraw();
	now += 10;
	begin_sync(N1);
}

#define withdrawal_passes() is(withdraw(), QD_GUARD_VOTE)

CASE(withdrawal_waits_one_interval_after_interrupted_sync, interrupted,
     is(withdraw(), QD_GUARD_NOTHING), is(guard.wake_ms, now + INTERVAL), now += INTERVAL - 1,
     is(withdraw(), QD_GUARD_NOTHING), now++, withdrawal_passes())
CASE(withdrawal_does_not_wait_if_previous_sync_completed, voting, withdraw(), begin_sync(N1),
     withdrawal_passes())
CASE(withdrawal_does_not_wait_on_new_connection, interrupted, cs.disconnect_count++, observe(),
     withdrawal_passes())
CASE(withdrawal_does_not_wait_after_sync_phase, interrupted, end_sync(), withdrawal_passes())
CASE(withdrawal_does_not_wait_if_membership_was_answered, interrupted, begin_sync(N1 | N2),
     announce_outage_mode(), cast_passes(), withdraw(), withdrawal_passes())
CASE(withdrawal_does_not_wait_if_no_vote_may_count, started, begin_sync(N1 | N2), begin_sync(N1),
     withdrawal_passes())
CASE(withdrawal_does_not_wait_if_last_vote_was_cast, voting, begin_sync(N1 | N2), begin_sync(N1),
     withdrawal_passes())

/* ---- The views in which the vote may count ---- */

#define counted_in(nodes) (stamp(0), is(stamped.ext.view, nodes))

/* This node has cast the vote in nodes 1 and 2, and now in the sync phase of nodes 1 and 3. */
static void cast_in_sync_phase(void)
{
	voting();
	begin_sync(N1 | N3);
	announce_and_check();
	cast_passes();
}

CASE(first_cast_counts_in_its_membership, granted, cast_passes(), counted_in(N1 | N2))
CASE(cast_counts_in_both_views_during_sync_phase, cast_in_sync_phase, observe(), counted_in(N1))
CASE(cast_counts_only_in_new_view_after_sync_phase, cast_in_sync_phase, end_sync(),
     counted_in(N1 | N3))
CASE(cast_counts_in_old_view_if_new_membership_is_unanswered, voting, change_membership(N1 | N3),
     counted_in(N1 | N2))

/* ---- Release ---- */

/* Corosync has accepted a withdrawal and has lost quorum, but the guard has not seen that yet. */
static void withdrawn(void)
{
	voting();
	withdraw();
	accept_vote();
}

/* As withdrawn(), but all three nodes are members, so that corosync is still quorate. */
static void withdrawn_but_quorate(void)
{
	voting();
	change_membership(N1 | N2 | N3);
	withdraw();
	accept_vote();
	cs.quorate = cs.polled_quorate = true;
}

#define mark_is_released() (observe(), is(is_voting(), false))
#define mark_stays()	   (observe(), is(is_voting(), true))

CASE(mark_is_released_after_confirmed_withdrawal, withdrawn, is(is_voting(), true),
     mark_is_released())
CASE(mark_stays_if_withdrawal_was_rejected, withdrawn, cs.polled_accepted = false, mark_stays())
CASE(mark_stays_if_confirmation_is_for_older_vote, withdrawn, cs.polled_seq--, mark_stays())
CASE(mark_stays_if_corosync_reports_a_cast, withdrawn, cs.polled_cast = true, mark_stays())
CASE(mark_stays_if_confirmation_is_for_older_membership, withdrawn, cs.polled_ring.seq--,
     mark_stays())
CASE(mark_stays_while_withdrawal_is_in_flight, withdrawn, cs.vote_in_flight = true, mark_stays())
CASE(mark_stays_while_view_is_quorate_by_device, withdrawn, cs.polled_quorate = true, mark_stays())
CASE(mark_stays_without_connection, withdrawn, cs.connected = false, mark_stays())
CASE(mark_stays_while_corosync_is_stalled, withdrawn, cs.stalled = true, mark_stays())
CASE(mark_stays_during_sync_phase, withdrawn, cs.syncing = true, mark_stays())
CASE(mark_is_released_if_nodes_alone_are_quorate, withdrawn_but_quorate, mark_is_released())
CASE(mark_stays_in_quorate_view_if_quorum_is_unknown, withdrawn_but_quorate, cs.quorum = 0,
     mark_stays())
CASE(mark_is_released_if_corosync_has_exited, voting, disconnect(), mark_stays(),
     cs.process_exited = true, mark_is_released())

/* ---- A cast that was overdue when corosync was called ---- */

/* Corosync has accepted a withdrawal instead of the last cast. The guard has not seen that yet. */
static void overdue(void)
{
	voting();
	cast_passes();
	accept_vote();
	cs.polled_cast = false;
}

#define counts_as_cast(wanted) (observe(), is(guard.vote.cast, wanted))

CASE(cast_counts_as_withdrawal_if_corosync_accepted_one_instead, overdue, counts_as_cast(false))
CASE(cast_stands_if_accepted_withdrawal_is_older, overdue, cs.polled_seq--, counts_as_cast(true))
CASE(cast_stands_if_withdrawal_instead_of_it_was_rejected, overdue, cs.polled_accepted = false,
     counts_as_cast(true))
CASE(cast_stands_if_corosync_accepted_it, overdue, cs.polled_cast = true, counts_as_cast(true))

/* ---- Connections and memberships ---- */

CASE(corosync_process_is_dated_by_first_ring_id, initialized, now += 5, observe(), now += 5,
     change_membership(N1), is(guard.process.first.seq, 4), is(guard.process.first_ms, START + 5))
CASE(corosync_process_counts_as_new_after_unobserved_disconnection, started, now += 5,
     cs.disconnect_count++, change_membership(N1), is(guard.process.first.seq, 5),
     is(guard.process.first_ms, now), is(guard.process.met, N1))
CASE(membership_is_dated_by_its_first_observation, started, now += 5, begin_sync(N1), now += 5,
     end_sync(), is(guard.membership.since_ms, START + 5))
CASE(grant_ends_on_new_connection_with_same_ring_id, granted, cs.disconnect_count++, observe(),
     is(has_grant(), false))
CASE(cast_that_corosync_rejects_is_not_taken_for_a_withdrawal, granted, cast_passes(),
     cs.polled_seq = guard.vote.seq, observe(), is(guard.vote.cast, true))
