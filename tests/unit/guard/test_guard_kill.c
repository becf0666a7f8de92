/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests when the guard has the local corosync killed (qdiskd/core/guard/vote.c). */
#include "guard_fixture.h"

/* Show `cs` to the guard, and assert the verdict on a request to leave the vote unchanged. */
#define verdict_is(wanted) (observe(), is(leave(), wanted))
#define no_kill()	   verdict_is(QD_GUARD_NOTHING)

/* Assert that the guard schedules a wake-up for `at_ms`, and gives this verdict only then. */
static void verdict_at(uint64_t at_ms, enum qd_guard_verdict verdict)
{
	no_kill();
	is(guard.wake_ms, at_ms);
	now = at_ms - 1;
	no_kill();
	now = at_ms;
	verdict_is(verdict);
	assert_true(guard.wake_ms > now);
}

/* ---- The mark expires ---- */

/* The deadline of the mark has been reached, and corosync is still quorate because of the vote. */
static void expired(void)
{
	voting();
	now += MARK_DURATION;
}

CASE(expiry_kills_corosync_if_quorate_by_device, voting,
     verdict_at(START + MARK_DURATION, QD_GUARD_KILL_EXPIRED))
CASE(expiry_kills_corosync_if_own_slot_was_never_read, connected, cs.quorate = true,
     verdict_at(START + VOTE_LIFETIME, QD_GUARD_KILL_EXPIRED))
CASE(expiry_kills_corosync_after_last_cast_in_outage_mode, voting,
     params.keeps_vote_deadline = true, announce_outage_mode(), now += 500, cast_passes(),
     verdict_at(now + INTERVAL + VOTE_LIFETIME, QD_GUARD_KILL_EXPIRED))
CASE(expiry_kills_corosync_if_stalled, expired, cs.quorate = false, cs.stalled = true,
     verdict_is(QD_GUARD_KILL_EXPIRED))
CASE(expiry_kills_corosync_if_cast_is_in_flight, expired, cs.quorate = false,
     cs.cast_in_flight = true, verdict_is(QD_GUARD_KILL_EXPIRED))
CASE(expiry_kills_stalled_corosync_if_quorum_is_unknown, connected, cs.quorum = 0,
     cs.stalled = true, now += VOTE_LIFETIME, verdict_is(QD_GUARD_KILL_EXPIRED))
CASE(expiry_spares_stalled_corosync_in_view_of_all_nodes, voting, change_membership(N1 | N2 | N3),
     announce_and_check(), cast_passes(), accept_vote(), observe(), now += MARK_DURATION,
     cs.stalled = true, no_kill())
CASE(expiry_spares_corosync_of_majority_in_outage_mode, voting, announce_outage_mode(),
     now += EXPIRY_WAIT, cs.stalled = true, no_kill())
CASE(expiry_spares_corosync_if_inquorate, expired, cs.quorate = false, no_kill())
CASE(expiry_spares_corosync_if_nodes_reach_its_own_quorum, expired, cs.quorum = 2, no_kill())
CASE(expiry_spares_corosync_if_unconfigured_node_completes_quorum, expired, cs.view |= N4,
     no_kill())
CASE(expiry_spares_corosync_if_no_vote_may_count, started, now += MARK_DURATION, cs.quorate = true,
     no_kill())
CASE(wake_up_is_canceled_when_no_deadline_remains, voting, no_kill(), cs.quorate = false, no_kill(),
     is(guard.wake_ms, UINT64_MAX))

TEST(cast_in_outage_mode_does_not_prolong_a_later_vote_by_the_mark, started)
{
	change_membership(N1);
	announce();
	qd_guard_allow_outage_mode(&guard, true);
	write_block(QD_EXT_VOTING | QD_EXT_OUTAGE_MODE);
	read_slots();
	now += 500;
	change_membership(N1 | N2);
	cast_passes();
	change_membership(N1);
	read_slots();
	cast_passes();
	accept_vote();
	verdict_at(START + MARK_DURATION, QD_GUARD_KILL_EXPIRED);
}

/* ---- A pause ---- */

static void pause_for(uint64_t ms)
{
	now += ms;
	qd_guard_observe_pause(&guard, &params, now - ms, now);
}

CASE(pause_within_vote_lifetime_moves_no_deadline, voting, pause_for(VOTE_LIFETIME - 1),
     verdict_at(START + MARK_DURATION, QD_GUARD_KILL_EXPIRED))
CASE(longer_pause_is_followed_by_a_respite, voting, pause_for(VOTE_LIFETIME),
     verdict_at(now + qd_guard_respite_ms(&params), QD_GUARD_KILL_EXPIRED))
CASE(mark_is_renewed_during_the_respite, voting, pause_for(10 * VOTE_LIFETIME), no_kill(),
     announce_and_check(), verdict_at(now + MARK_DURATION, QD_GUARD_KILL_EXPIRED))

/* ---- A cast from an older membership ---- */

/* A membership without a grant is in its sync phase, and the last cast may still arrive in it. */
static void stale(void)
{
	voting();
	now += 10;
	cs.stale_cast = true;
	begin_sync(N1);
}

#define withdrawal_kills()  (observe(), is(withdraw(), QD_GUARD_KILL_STALE))
#define withdrawal_passes() (observe(), is(withdraw(), QD_GUARD_VOTE))

CASE(stale_cast_kills_corosync_instead_of_withdrawal, stale, withdrawal_kills())
CASE(stale_cast_kills_corosync_instead_of_refused_cast, stale, is(cast(), QD_GUARD_KILL_STALE))
CASE(stale_cast_kills_corosync_one_interval_before_sync_timeout, stale,
     verdict_at(now + SYNC_TIMEOUT - INTERVAL, QD_GUARD_KILL_STALE))
CASE(stale_cast_kills_corosync_if_sync_phase_is_over, stale, end_sync(),
     verdict_is(QD_GUARD_KILL_STALE))
CASE(stale_cast_kills_corosync_if_device_is_unregistered, stale, request.unregisters = true,
     verdict_is(QD_GUARD_KILL_STALE))
CASE(stale_cast_of_previous_daemon_kills_corosync, stale, cs.stale_cast = false,
     cs.stale_cast_inherited = true, withdrawal_kills())
CASE(membership_change_spares_corosync_without_stale_cast, stale, cs.stale_cast = false,
     withdrawal_passes())
CASE(stale_cast_spares_corosync_if_cast_passes, stale, announce_and_check(), cast_passes())
CASE(stale_cast_spares_corosync_if_membership_was_answered, stale, announce_and_check(),
     cast_passes(), withdrawal_passes())
CASE(stale_cast_spares_corosync_if_no_vote_may_count, started, cs.stale_cast_inherited = true,
     withdrawal_passes())
CASE(stale_cast_spares_corosync_if_members_reach_quorum, stale, begin_sync(N1 | N2 | N3),
     withdrawal_passes())
CASE(stale_cast_spares_corosync_while_stalled, stale, cs.stalled = true, observe(),
     is(withdraw(), QD_GUARD_NOTHING))
CASE(stale_cast_spares_corosync_if_membership_has_a_grant, stale, announce_and_check(),
     withdrawal_passes(), is(guard.counted.common, N1))

/* ---- A cast that corosync executed late ---- */

/* Corosync has executed a cast late, 50 ms after the guard passed it on, and has not delivered it. */
static void late(void)
{
	voting();
	now += 50;
	cs.late_cast_in_flight = true;
	no_kill();
}

#define withdrawn_at(at_ms) (verdict_at(at_ms, QD_GUARD_VOTE), is(guard.vote.cast, false))

CASE(late_cast_is_withdrawn_after_two_intervals, late, withdrawn_at(now + 2 * INTERVAL))
CASE(withdrawal_of_late_cast_is_repeated_in_each_interval, late, withdrawn_at(now + 2 * INTERVAL),
     withdrawn_at(now + INTERVAL))
CASE(late_cast_stays_once_delivered, late, now += 2 * INTERVAL, cs.late_cast_in_flight = false,
     no_kill())
CASE(late_cast_stays_during_sync_phase, late, now += 2 * INTERVAL, cs.syncing = true, no_kill())
CASE(late_cast_deadline_restarts_after_stall, late, cs.stalled = true, no_kill(), now += 30,
     cs.stalled = false, withdrawn_at(now + 2 * INTERVAL))
CASE(late_cast_deadline_does_not_restart_with_new_cast, late, now += 30, cast_passes(),
     withdrawn_at(now - 30 + 2 * INTERVAL))
CASE(no_cast_passes_while_late_cast_lingers, late, withdrawn_at(now + 2 * INTERVAL),
     is(cast(), QD_GUARD_NOTHING))

/* ---- A stalled corosync ---- */

#define mismatch_arises() (renew(3)->quorum = 1, read_slots())

CASE(stall_kills_corosync_if_voting_during_quorum_mismatch, voting, mismatch_arises(),
     cs.stalled = true, verdict_is(QD_GUARD_KILL_STALLED))
CASE(stall_spares_corosync_without_quorum_mismatch, voting, cs.stalled = true, no_kill())
CASE(stall_spares_corosync_if_not_voting, started, mismatch_arises(), cs.stalled = true, no_kill())
CASE(quorum_mismatch_only_withdraws_vote_without_stall, voting, mismatch_arises(),
     verdict_is(QD_GUARD_VOTE), is(guard.vote.cast, false))

/* ---- The daemon exits ---- */

#define awaits_delivery() (observe(), qd_guard_awaits_delivery(&guard, &params))
#define outlives()	  (observe(), qd_guard_vote_outlives_daemon(&guard, &params))

CASE(delivery_is_awaited_for_cast_in_flight, started, cs.cast_in_flight = true,
     is(awaits_delivery(), true))
CASE(delivery_is_awaited_for_withdrawal_if_quorate_by_device, voting, cs.vote_in_flight = true,
     is(awaits_delivery(), true))
CASE(delivery_is_not_awaited_for_withdrawal_if_inquorate, started, cs.vote_in_flight = true,
     is(awaits_delivery(), false))
CASE(delivery_is_not_awaited_if_nothing_is_in_flight, voting, is(awaits_delivery(), false))

CASE(vote_does_not_outlive_daemon_if_corosync_can_drop_it, voting, is(outlives(), false))
CASE(vote_outlives_daemon_if_corosync_is_stalled, voting, cs.stalled = true, is(outlives(), true))
CASE(vote_outlives_daemon_if_delivery_is_awaited, voting, cs.cast_in_flight = true,
     is(outlives(), true))
CASE(vote_does_not_outlive_daemon_if_not_voting, started, cs.stalled = true, is(outlives(), false))
CASE(vote_does_not_outlive_daemon_without_connection, voting, cs.stalled = true,
     cs.connected = false, is(outlives(), false))
CASE(vote_outlives_daemon_if_smaller_quorum_is_unwritten, voting, cs.quorum = 2,
     is(outlives(), true))
CASE(vote_does_not_outlive_daemon_if_inquorate_with_smaller_quorum, voting, cs.quorum = 2,
     cs.quorate = false, is(outlives(), false))
CASE(vote_does_not_outlive_daemon_if_corosync_reports_no_quorum, voting, params.expected = 3,
     cs.quorum = 0, is(outlives(), false))
