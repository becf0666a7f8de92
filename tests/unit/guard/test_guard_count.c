/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests how the guard counts votes, detects a quorum mismatch, and handles restarts of corosync
 * (qdiskd/core/guard/count.c). */
#include "guard_fixture.h"

#define by_device()  (observe(), qd_guard_quorate_by_device(&guard, &params))
#define advertised() qd_guard_advertised_quorum(&guard, &params)
#define reduced()    qd_guard_quorum_reduced(&guard, &params)
#define mismatch()   (read_slots(), qd_guard_quorum_mismatch(&guard, &params))
#define blocker()    (read_slots(), qd_guard_restart_blocker(&guard, &params, now))

/* ---- Whether a view depends on the vote ---- */

CASE(view_is_quorate_by_device_if_its_nodes_lack_quorum, voting, is(by_device(), true))
CASE(view_is_not_quorate_by_device_if_inquorate, voting, cs.quorate = false, is(by_device(), false))
CASE(view_is_not_quorate_by_device_if_its_nodes_reach_quorum, voting, cs.view = N1 | N2 | N3,
     is(by_device(), false))
CASE(view_is_not_quorate_by_device_if_a_node_has_enough_votes, voting, params.node_votes[1] = 2,
     is(by_device(), false))
CASE(view_is_quorate_by_device_if_it_needs_unconfigured_node, voting, params.node_votes[3] = 1,
     cs.view |= N4, is(by_device(), true))
CASE(view_is_quorate_by_device_until_smaller_quorum_is_written, voting, cs.quorum = 2,
     is(by_device(), true), stamp(0), is(by_device(), true), qd_guard_observe_write(&guard),
     is(by_device(), false))
CASE(view_is_quorate_by_device_at_once_if_quorum_grows, voting, cs.view = N1 | N2 | N3,
     cs.quorum = 4, is(by_device(), true))

/* ---- The advertised quorum ---- */

CASE(advertised_quorum_is_that_of_corosync_if_smaller, started, cs.quorum = 2, observe(),
     is(advertised(), 2))
CASE(advertised_quorum_is_configured_one_if_smaller, started, params.expected = 3,
     is(advertised(), 2))
CASE(advertised_quorum_is_that_of_slot_if_corosync_reports_none, initialized, renew(1)->quorum = 2,
     read_slots(), is(advertised(), 2))
CASE(advertised_quorum_is_configured_one_if_no_other_is_known, initialized, is(advertised(), 3))
CASE(quorum_is_reduced_only_if_smaller_than_in_slot, started, is(reduced(), false), cs.quorum = 2,
     observe(), is(reduced(), true))

/* ---- Quorum mismatch ---- */

CASE(mismatch_exists_if_outside_node_reaches_its_quorum, started, renew(3)->quorum = 1,
     is(mismatch(), 3))
CASE(mismatch_is_absent_if_outside_node_lacks_its_quorum, started, renew(3)->quorum = 2,
     is(mismatch(), 0))
CASE(mismatch_exists_if_outside_nodes_reach_quorum_together, started, change_membership(N1),
     renew(3)->quorum = 2, is(mismatch(), 3))
CASE(mismatch_is_absent_without_connection, started, renew(3)->quorum = 1, disconnect(),
     is(mismatch(), 0))
CASE(mismatch_is_absent_if_smaller_quorum_is_that_of_a_member, started, renew(2)->quorum = 1,
     is(mismatch(), 0))
CASE(mismatch_is_absent_if_peer_advertises_no_quorum, started, renew(3)->quorum = 0,
     is(mismatch(), 0))
CASE(mismatch_counts_one_vote_for_unconfigured_member_of_peer, started, renew(3)->members = N3 | N4,
     is(mismatch(), 0), renew(3)->quorum = 2, is(mismatch(), 3))
CASE(mismatch_counts_one_vote_for_node_that_only_the_peer_has_configured, started,
     renew(3)->quorum = 2, is(mismatch(), 0), renew(3)->nodes = N3 | N4, is(mismatch(), 3))
CASE(mismatch_ignores_unconfigured_node_that_is_a_member_here, started,
     change_membership(N1 | N2 | N4), renew(3)->members = N3 | N4, renew(3)->quorum = 2,
     is(mismatch(), 0))
CASE(mismatch_remains_if_slot_becomes_unreadable, started, renew(3)->quorum = 1, read_slots(),
     corrupt(3), is(mismatch(), 3))

/* ---- Announcing a restart ---- */

static bool announces_restart(void)
{
	read_slots();
	stamp(0);
	return stamped_with(QD_EXT_COROSYNC_RESTARTED);
}

/* Corosync restarted vote_expiry_wait ago. Node 3 has a mark that still lists this node. */
static void listed_after_restart(void)
{
	restarted();
	now += EXPIRY_WAIT;
	mark(3, N1 | N3);
}

CASE(restart_is_announced_for_expiry_wait, restarted, now += EXPIRY_WAIT - 1,
     is(announces_restart(), true), now++, is(announces_restart(), false))
CASE(restart_is_announced_for_longer_if_a_peer_has_longer_timings, restarted, now += EXPIRY_WAIT,
     renew(2)->interval_ms++, is(announces_restart(), true))
CASE(restart_is_not_announced_if_ring_id_is_unchanged, started, is(announces_restart(), false))
CASE(restart_is_not_announced_without_connection, restarted, disconnect(),
     is(announces_restart(), false))
CASE(restart_stays_announced_while_a_mark_lists_this_node, listed_after_restart,
     is(announces_restart(), true))
CASE(restart_stays_announced_while_a_slot_is_unreadable, restarted, now += EXPIRY_WAIT, corrupt(3),
     is(announces_restart(), true))
CASE(restart_stays_announced_if_mark_lacks_this_node, listed_after_restart, mark(3, N3),
     is(announces_restart(), true))
CASE(restart_announcement_ends_if_mark_is_cleared, listed_after_restart, renew(3)->flags = 0,
     is(announces_restart(), false))
CASE(restart_announcement_ends_if_mark_has_expired, listed_after_restart, read_slots(),
     now += EXPIRY_WAIT, is(announces_restart(), false))
CASE(restart_announcement_ends_if_marked_peer_has_met_corosync, listed_after_restart,
     change_membership(N1 | N3), change_membership(N1), is(announces_restart(), false))
CASE(restart_announcement_ends_if_marked_peer_is_joining, listed_after_restart, begin_sync(N1 | N3),
     is(announces_restart(), false))
CASE(restart_is_not_announced_for_a_mark_if_ring_id_is_unchanged, started, mark(3, N1 | N3),
     is(announces_restart(), false))

/* ---- Marks that may list a previous corosync process ---- */

/* Give node 3 a mark that contains itself and `member`, and return true if it conflicts. */
static bool conflicts_despite(qd_mask member)
{
	mark(3, member | N3);
	read_slots();
	return conflicts(3);
}

CASE(mark_with_this_node_conflicts_after_restart, restarted, is(conflicts_despite(N1), true))
CASE(mark_with_this_node_is_harmless_if_peer_has_met_corosync, restarted,
     change_membership(N1 | N3), change_membership(N1), is(conflicts_despite(N1), false))
CASE(mark_with_this_node_conflicts_if_peer_left_during_sync_phase, restarted, begin_sync(N1 | N3),
     change_membership(N1), is(conflicts_despite(N1), true))
CASE(mark_with_this_node_is_harmless_if_peer_was_powered_off, restarted,
     qd_guard_observe_power_off(&guard, 3), is(conflicts_despite(N1), false))
CASE(mark_with_member_conflicts_if_that_member_has_restarted, started,
     renew(2)->flags = QD_EXT_COROSYNC_RESTARTED, is(conflicts_despite(N2), true))
CASE(mark_with_member_conflicts_if_its_block_has_old_ring_id, started, renew(2)->ring.seq--,
     is(conflicts_despite(N2), true))
CASE(mark_with_former_member_conflicts, started, change_membership(N1), renew(2)->ring = cs.ring,
     is(conflicts_despite(N2), true))

/* ---- Waiting after a restart ---- */

/* The corosync of both members has just restarted. */
static void both_restarted(void)
{
	restarted();
	renew(2)->flags = QD_EXT_COROSYNC_RESTARTED;
}

/* No corosync has restarted. The quorum disk has one vote, so the quorum needs both members. */
static void both_needed(void)
{
	started();
	params.votes = 1;
}

CASE(restart_blocks_if_quorum_needs_restarted_members, both_restarted, is(blocker(), 3))
CASE(restart_does_not_block_if_other_members_reach_quorum, restarted, is(blocker(), 0))
CASE(restart_blocks_only_for_expiry_wait, both_restarted, now += EXPIRY_WAIT - 1, is(blocker(), 3),
     now++, is(blocker(), 0))
CASE(restart_does_not_block_if_all_peers_have_met_corosync, both_restarted,
     qd_guard_observe_power_off(&guard, 3), is(blocker(), 0))
CASE(restart_does_not_block_without_connection, both_needed, disconnect(), is(blocker(), 0))
CASE(restart_blocks_until_smaller_quorum_is_written, both_restarted, cs.quorum = 2, observe(),
     is(blocker(), 3), write_block(0), is(blocker(), 0))
CASE(restart_of_another_member_blocks_if_quorum_needs_it, both_needed,
     renew(2)->flags = QD_EXT_COROSYNC_RESTARTED, is(blocker(), 3))
CASE(member_with_old_ring_id_counts_as_restarted_if_this_node_does, restarted, renew(2)->ring.seq--,
     is(blocker(), 3))
CASE(member_with_old_ring_id_counts_as_steady_if_this_node_does, both_needed, renew(2)->ring.seq--,
     is(blocker(), 0))
