/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests what the guard inherits at startup, which mark it writes, and when it gives and ends a
 * grant (qdiskd/core/guard/grant.c). */
#include "guard_fixture.h"

/* Assert that the last block has a mark with these nodes, or that it has no mark. */
#define mark_is(nodes) (is(stamped_with(QD_EXT_VOTING), true), is(stamped.ext.view, nodes))
#define no_mark()      (is(stamped_with(QD_EXT_VOTING), false), is(stamped.ext.view, 0))

/* Read the slots, and submit a block that does not ask for a grant. */
#define first_block() (read_slots(), stamp(0))

/* ---- Startup ---- */

CASE(guard_has_no_grant_and_no_deadline_at_startup, initialized, is(has_grant(), false),
     is(guard.wake_ms, UINT64_MAX))
CASE(mark_is_empty_before_own_slot_is_read, connected, stamp(0), mark_is(0))
CASE(node_is_not_voting_before_own_slot_is_read, connected, is(is_voting(), false))
CASE(mark_is_inherited_from_own_slot, connected, mark(1, N1 | N3), first_block(), mark_is(N1 | N3),
     is(is_voting(), true))
CASE(mark_is_not_inherited_if_own_slot_has_none, connected, renew(1)->view = N1, first_block(),
     no_mark(), is(guard.counted.common, 0))
CASE(mark_is_not_inherited_if_corosync_has_exited, initialized, mark(1, N1),
     cs = (struct qd_corosync){ .process_exited = true }, observe(), first_block(), no_mark())
CASE(mark_is_inherited_only_at_first_read, voting, renew(1)->flags = 0, first_block(),
     mark_is(N1 | N2))
CASE(inherited_mark_is_empty_if_own_slot_is_unreadable, connected, corrupt(1), first_block(),
     mark_is(0))
CASE(inherited_mark_is_empty_if_own_block_has_no_extension, connected, strip(1), first_block(),
     mark_is(0))
CASE(inherited_mark_is_empty_if_own_block_has_no_incarnation, connected,
     block_of(1)->incarnation = 0, first_block(), mark_is(0))
CASE(outage_flag_sets_mark_if_own_slot_has_none, connected, renew(1)->flags = QD_EXT_OUTAGE_MODE,
     first_block(), mark_is(0))
CASE(outage_flag_empties_inherited_mark, connected, renew(1)->flags = QD_EXT_OUTAGE_MODE,
     mark(1, N1), first_block(), mark_is(0))
CASE(ring_id_is_not_inherited_from_block_that_announces_restart, connected,
     renew(1)->flags = QD_EXT_COROSYNC_RESTARTED, first_block(),
     is(stamped_with(QD_EXT_COROSYNC_RESTARTED), true))
CASE(past_ring_id_disproves_restart_if_own_slot_is_unused, initialized,
     qd_guard_set_past_ring(&guard, cs.ring), observe(), erase(1), first_block(),
     is(stamped_with(QD_EXT_COROSYNC_RESTARTED), false))

/* ---- The block ---- */

CASE(mark_is_absent_if_not_wanted, started, stamp(0), no_mark())
CASE(mark_is_membership_if_wanted, started, stamp(QD_EXT_VOTING), mark_is(N1 | N2))
CASE(mark_is_absent_without_connection, started, disconnect(), stamp(QD_EXT_VOTING), no_mark())
CASE(mark_is_dropped_if_vote_was_never_cast, granted, stamp(0), no_mark())
CASE(mark_stays_while_vote_may_count, voting, stamp(0), mark_is(N1 | N2))
CASE(mark_is_intersection_with_old_view_if_wanted, voting, begin_sync(N1 | N3),
     stamp(QD_EXT_VOTING), mark_is(N1))
CASE(mark_keeps_old_view_if_not_wanted, voting, begin_sync(N1 | N3), stamp(0), mark_is(N1 | N2))
CASE(view_from_caller_is_overwritten, started, stamp(0), stamped.ext.view = N3,
     qd_guard_stamp(&guard, &params, &stamped, now), no_mark())
CASE(flags_of_guard_are_overwritten_and_others_are_kept, connected, erase(2), read_slots(),
     stamp(QD_EXT_IN_USE | QD_EXT_COROSYNC_RESTARTED | QD_EXT_SCORE_LOW),
     is(stamped.ext.flags, QD_EXT_SCORE_LOW))
CASE(block_has_in_use_flag_if_disk_is_in_use, started, stamp(0),
     is(stamped.ext.flags, QD_EXT_IN_USE))
CASE(block_records_membership_quorum_and_timings, started, stamp(0),
     assert_true(qd_ring_id_equal(stamped.ext.ring, cs.ring)), is(stamped.ext.members, N1 | N2),
     is(stamped.ext.quorum, 3), is(stamped.ext.interval_ms, INTERVAL),
     is(stamped.ext.vote_lifetime_ms, VOTE_LIFETIME))

/* ---- Giving a grant ---- */

/* The mark has been written, but not read back. */
static void announced(void)
{
	started();
	announce();
}

/* The check has found a conflicting mark of node 3. */
static void blocked(void)
{
	started();
	mark(3, N3);
	announce_and_check();
}

#define read_gives_no_grant() (read_slots(), is(has_grant(), false))

CASE(grant_is_given_only_by_read_after_write, announced, is(has_grant(), false), read_slots(),
     is(has_grant(), true))
CASE(grant_is_refused_if_block_has_no_mark, started, write_block(0), read_gives_no_grant())
CASE(grant_is_refused_if_write_has_not_completed, started, write_block(0), stamp(QD_EXT_VOTING),
     land(), read_gives_no_grant())
CASE(grant_is_refused_if_own_slot_is_unreadable, announced, corrupt(1), read_gives_no_grant())
CASE(grant_is_refused_if_own_block_has_no_extension, announced, block_of(1)->has_ext = false,
     read_gives_no_grant())
CASE(grant_is_refused_if_own_slot_holds_eviction, announced, block_of(1)->state = QD_STATE_EVICTED,
     read_gives_no_grant())
CASE(grant_is_refused_if_own_slot_holds_other_incarnation, announced, block_of(1)->incarnation++,
     read_gives_no_grant())
CASE(grant_is_refused_if_own_slot_holds_older_block, announced, announce(),
     block_of(1)->ext.heartbeat_seq--, read_gives_no_grant())
CASE(grant_is_refused_if_mark_contains_former_member, announced, change_membership(N1),
     read_gives_no_grant())
CASE(grant_is_given_if_mark_is_part_of_larger_membership, announced,
     change_membership(N1 | N2 | N3), read_slots(), is(has_grant(), true))
CASE(grant_is_refused_if_read_ends_at_its_deadline, announced, now += GRANT_DURATION,
     read_gives_no_grant(), is(guard.grant.given, false))
CASE(grant_is_refused_if_a_mark_conflicts, blocked, is(has_grant(), false))
CASE(grant_is_given_when_conflicting_mark_is_cleared, blocked, renew(3)->flags = 0, read_slots(),
     is(has_grant(), true))

/* ---- Fencing ---- */

CASE(fencing_gives_grant_without_another_read, blocked, fence(3), is(has_grant(), true))
CASE(fencing_gives_no_grant_before_check, announced, fence(3), is(has_grant(), false))
CASE(fencing_gives_no_grant_if_last_read_missed_own_mark, blocked, corrupt(1), read_slots(),
     fence(3), is(has_grant(), false))
CASE(fencing_gives_no_grant_after_mark_was_dropped, blocked, stamp(0), fence(3),
     is(has_grant(), false))
CASE(fencing_gives_no_grant_after_membership_change, blocked, change_membership(N1 | N2), fence(3),
     is(has_grant(), false))
CASE(fencing_is_ignored_for_other_incarnation, blocked,
     qd_guard_observe_fencing(&guard, &params, 3, /* fenced */ true, SLOT_INCARNATION(3) + 1),
     is(conflicts(3), true), is(has_grant(), false))
CASE(fencing_is_forgotten_if_report_is_retracted, blocked, fence(3),
     qd_guard_observe_fencing(&guard, &params, 3, /* fenced */ false, SLOT_INCARNATION(3)),
     is(conflicts(3), true))

/* Node 3 leaves the configuration, so that the check would now succeed if it were repeated. */
CASE(report_of_unfenced_peer_does_not_repeat_check, blocked, params.nodes = N1 | N2,
     qd_guard_observe_fencing(&guard, &params, 2, /* fenced */ false, SLOT_INCARNATION(2)),
     is(has_grant(), false))
CASE(report_of_known_fencing_does_not_repeat_check, blocked, fence(2), params.nodes = N1 | N2,
     fence(2), is(has_grant(), false))

/* ---- Keeping and ending a grant ---- */

#define grant_ends_at(at_ms) \
	(is(qd_guard_granted(&guard, (at_ms)-1), true), is(qd_guard_granted(&guard, at_ms), false))

/* The grant rests on a block that claims the survivor lease. */
static void leased(void)
{
	started();
	write_block(QD_EXT_VOTING | QD_EXT_SURVIVOR_LEASE);
	read_slots();
}

CASE(grant_stays_if_conflicting_mark_appears_later, granted, mark(3, N3), announce_and_check(),
     is(has_grant(), true))
CASE(grant_stays_if_own_slot_becomes_unreadable, granted, corrupt(1), read_slots(),
     is(has_grant(), true))
CASE(grant_ends_when_block_without_mark_is_submitted, granted, stamp(0), is(has_grant(), false))
CASE(grant_ends_if_own_slot_has_lost_mark, granted, renew(1)->flags = 0, read_gives_no_grant())
CASE(grant_ends_if_mark_in_own_slot_contains_outside_node, granted, mark(1, N1 | N3),
     read_gives_no_grant())
CASE(grant_ends_with_its_membership, granted, begin_sync(N1 | N2), is(has_grant(), false))
CASE(grant_deadline_counts_from_submission_of_block, announced, now += 30, read_slots(),
     grant_ends_at(START + GRANT_DURATION))
CASE(grant_is_extended_only_when_block_is_read_back, granted, now += 30, announce(),
     grant_ends_at(START + GRANT_DURATION), read_slots(),
     grant_ends_at(START + 30 + GRANT_DURATION))
CASE(grant_is_not_extended_by_block_with_same_sequence_number, granted, now += 30,
     stamped.ext.heartbeat_seq--, announce_and_check(), grant_ends_at(START + GRANT_DURATION))
CASE(grant_includes_lease_if_block_claims_one, leased,
     grant_ends_at(START + LEASE + GRANT_DURATION))
CASE(grant_loses_lease_when_block_without_one_is_submitted, leased, stamp(QD_EXT_VOTING),
     grant_ends_at(START + GRANT_DURATION))
CASE(grant_needs_new_check_after_its_deadline, granted, mark(3, N3), now += GRANT_DURATION,
     announce(), read_gives_no_grant())

/* ---- A grant for this node alone ---- */

/* This node is the only member, and has a grant. */
static void granted_alone(void)
{
	started();
	change_membership(N1);
	announce_and_check();
}

CASE(lone_grant_holds_in_next_membership, granted_alone, begin_sync(N1 | N2), is(has_grant(), true))
CASE(lone_grant_survives_check_in_larger_membership, granted_alone, begin_sync(N1 | N2),
     read_slots(), begin_sync(N1 | N3), is(has_grant(), true))
CASE(lone_grant_survives_block_with_same_mark, granted_alone, stamp(QD_EXT_VOTING),
     begin_sync(N1 | N2), is(has_grant(), true))
CASE(lone_grant_is_limited_to_membership_once_mark_grows, granted_alone, begin_sync(N1 | N2),
     stamp(QD_EXT_VOTING), is(has_grant(), true), begin_sync(N1), is(has_grant(), false))
CASE(lone_grant_ends_when_mark_is_dropped, granted_alone, stamp(0), begin_sync(N1 | N2),
     is(has_grant(), false))
CASE(lone_grant_ends_with_connection, granted_alone, cs.disconnect_count++, observe(),
     is(has_grant(), false))

/* ---- The deadline of the mark ---- */

#define mark_ends_at(at_ms) is(guard.slot.mark_until_ms, at_ms)

CASE(mark_deadline_is_vote_lifetime_at_startup, started, mark_ends_at(START + VOTE_LIFETIME))
CASE(mark_deadline_is_extended_only_when_block_is_read_back, granted, now += 30, announce(),
     mark_ends_at(START + MARK_DURATION), read_slots(), mark_ends_at(START + 30 + MARK_DURATION))
CASE(mark_deadline_includes_lease_if_block_claims_one, leased,
     mark_ends_at(START + LEASE + MARK_DURATION))
CASE(mark_deadline_loses_lease_when_block_without_one_is_submitted, leased, stamp(QD_EXT_VOTING),
     mark_ends_at(START + MARK_DURATION))
CASE(mark_deadline_of_outage_cast_survives_read_of_older_block, started, announce_outage_mode(),
     write_block(QD_EXT_OUTAGE_MODE), now += 500, cast_passes(), read_slots(),
     mark_ends_at(now + INTERVAL + VOTE_LIFETIME))
CASE(outage_cast_does_not_shorten_deadline_of_mark, started, announce_outage_mode(),
     write_block(QD_EXT_OUTAGE_MODE | QD_EXT_SURVIVOR_LEASE), read_slots(), cast_passes(),
     mark_ends_at(START + LEASE + MARK_DURATION))
