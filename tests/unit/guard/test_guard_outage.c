/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests when the guard allows a vote without the disk, and when it expects a peer to cast one
 * (qdiskd/core/guard/outage.c). */
#include "guard_fixture.h"

#define is_ready()	   qd_guard_outage_ready(&guard, &params)
#define has_outage_grant() qd_guard_outage_grant(&guard, &params)
#define blockers()	   qd_guard_outage_blockers(&guard, &params)
#define allow(allowed)	   qd_guard_allow_outage_mode(&guard, allowed)

/* Assert that node 2 counts as stopped, or that nothing is known about it. */
#define peer_is_stopped() (is(has_outage_grant(), true), is(blockers(), 0))
#define peer_may_run()	  (is(has_outage_grant(), false), is(blockers(), N2))

/* Report that the incarnation of node 2 that was read last has been powered off. */
#define stop_peer() qd_guard_observe_stop(&guard, &params, 2, guard.peer[1].incarnation)

/* Let the peer write a block that releases this incarnation. */
#define released_by_peer(incarnation) \
	(renew(2)->releases = qd_incarnation_tag(incarnation), read_slots())

/* Read the first block of the peer's next daemon. */
#define peer_returns() (block_of(2)->incarnation++, read_slots())

/* ======== A pair ======== */

static void nodes_set(qd_mask nodes)
{
	params.nodes = nodes;
	params.node_count = qd_count(nodes);
	for_each_node (id, nodes) {
		params.node_votes[id - 1] = 1;
		renew(id)->nodes = nodes;
	}
}

/* Start the next daemon, with the memory that this one has left. It has not registered yet. */
static void restart_daemon(void)
{
	const uint64_t memory = qd_guard_memory(&guard, &params);

	qd_guard_init(&guard, &params, now);
	qd_guard_set_past_ring(&guard, cs.ring);
	qd_guard_recall(&guard, &params, memory);
	cs.registered = false;
	observe();
}

static void register_device(void)
{
	cs.registered = true;
	observe();
}

/* Node 1 of a pair is alone, and has not read the disk. Both slots have the flag. */
static void alone_without_disk(void)
{
	initialized();
	nodes_set(N1 | N2);
	params.outage_mode = true;
	block_of(1)->ext.flags = block_of(2)->ext.flags = QD_EXT_OUTAGE_MODE;
	cs.members = cs.view = N1;
	cs.registered = true;
	qd_guard_init(&guard, &params, now);
	qd_guard_set_past_ring(&guard, cs.ring);
	observe();
}

static void alone(void)
{
	alone_without_disk();
	read_slots();
	announce_outage_mode();
}

static void survivor(void)
{
	alone();
	stop_peer();
	peer_is_stopped();
}

/* Both nodes are members, and a message that was sent after the last read has come back. */
static void together(void)
{
	alone();
	change_membership(N1 | N2);
	cs.round_trip_sent_ms = ++now;
	observe();
}

/* Report the leave of the peer's daemon, and then a membership without the peer. */
static void peer_leaves(void)
{
	cs.left = N2;
	observe();
	change_membership(N1);
}

/* Let the peer write a shutdown record that has these members. */
static void peer_writes_record(qd_mask members)
{
	renew(2)->flags |= QD_EXT_LEAVING | QD_EXT_UNREGISTERED;
	block_of(2)->ext.members = members;
}

/* Submit a block that lists the peer as online. */
static void release_peer(void)
{
	stamped.online = N1 | N2;
	stamped.ext.flags = QD_EXT_OUTAGE_MODE;
	stamped.ext.heartbeat_seq++;
	qd_guard_stamp(&guard, &params, &stamped, now);
}

/* ---- The last node ---- */

/* The survivor's corosync has stalled with the vote, and has been spared at the mark's deadline. */
static void overdue(void)
{
	survivor();
	cast_passes();
	accept_vote();
	cs.stalled = true;
	now += EXPIRY_WAIT;
	observe();
	is(leave(), QD_GUARD_NOTHING);
}

TEST(last_node_casts_again_after_a_stall, overdue)
{
	cs.stalled = false;
	observe();
	cast_passes();
}

TEST(deadline_returns_with_release_of_peer, overdue)
{
	peer_returns();
	release_peer();
	is(leave(), QD_GUARD_KILL_EXPIRED);
}

TEST(deadline_stays_without_outage_mode, overdue)
{
	allow(false);
	is(leave(), QD_GUARD_KILL_EXPIRED);
}

TEST(deadline_stays_if_fencing_may_not_cut_the_power, overdue)
{
	params.keeps_vote_deadline = true;
	is(leave(), QD_GUARD_KILL_EXPIRED);
}

TEST(deadline_stays_if_no_cast_would_pass, overdue)
{
	request.forbidden = true;
	is(leave(), QD_GUARD_KILL_EXPIRED);
}

TEST(stale_cast_spares_corosync_of_last_node, overdue)
{
	cs.stalled = false;
	cs.stale_cast = true;
	begin_sync(N1);
	is(withdraw(), QD_GUARD_VOTE);
}

/* ---- Fencing ---- */

CASE(pair_is_ready_from_the_start, alone_without_disk, is(is_ready(), true))
CASE(pair_casts_no_vote_without_news, alone_without_disk, peer_may_run(), cast_is_refused())
CASE(pair_votes_after_fencing_without_any_read, alone_without_disk, stop_peer(), cast_passes(),
     is(is_voting(), true))
CASE(first_read_does_not_erase_vote_in_outage_mode, alone_without_disk, stop_peer(), cast_passes(),
     allow(false), stamp(0), renew(1)->flags = 0, read_slots(), is(is_voting(), true))
CASE(previous_daemon_of_pair_may_have_voted_without_flag, alone_without_disk, renew(1)->flags = 0,
     read_slots(), is(is_voting(), true))
CASE(fencing_result_is_ignored_after_later_daemon_was_read, alone, peer_returns(),
     qd_guard_observe_stop(&guard, &params, 2, SLOT_INCARNATION(2)), peer_may_run())
CASE(fencing_that_is_not_first_hand_is_no_news, alone, fence(2), peer_may_run())
CASE(news_can_be_given_up, survivor, qd_guard_forget_stop(&guard, 2), is(has_outage_grant(), false),
     is(blockers(), 0))

/* ---- The flag ---- */

CASE(news_gives_no_vote_without_flag, alone, write_block(0), stop_peer(), announce_outage_mode(),
     is(has_outage_grant(), false), is(blockers(), 0))
CASE(block_without_flag_ends_news, survivor, write_block(0), announce_outage_mode(),
     is(is_ready(), true), is(has_outage_grant(), false))
CASE(own_slot_without_flag_ends_readiness, survivor, renew(1)->flags = 0, read_slots(),
     is(is_ready(), false))
CASE(unreadable_own_slot_keeps_readiness, survivor, renew(1)->flags = 0, corrupt(1), read_slots(),
     peer_is_stopped())
CASE(outage_grant_ends_when_mode_is_not_allowed, survivor, allow(false),
     is(has_outage_grant(), false))
CASE(flag_is_removed_when_mode_is_not_allowed, alone, allow(false), stamp(QD_EXT_OUTAGE_MODE),
     is(stamped_with(QD_EXT_OUTAGE_MODE), false))

/* ---- The release ---- */

CASE(disk_gives_no_grant_before_release, alone, announce_and_check(), is(has_grant(), false))
CASE(block_that_names_this_incarnation_releases, alone, released_by_peer(INCARNATION),
     announce_and_check(), cast_passes(), is(has_outage_grant(), false))
CASE(block_that_names_another_incarnation_does_not_release, alone,
     released_by_peer(INCARNATION + 1), peer_may_run())
CASE(empty_release_does_not_match_before_first_block, alone_without_disk, read_slots(),
     peer_may_run())
CASE(common_membership_does_not_release, together, change_membership(N1), peer_may_run())
CASE(release_names_incarnation_that_was_read, survivor, peer_returns(), release_peer(),
     is(stamped.ext.releases, qd_incarnation_tag(block_of(2)->incarnation)))
CASE(release_ends_news_when_it_is_submitted, survivor, peer_returns(), peer_is_stopped(),
     release_peer(), is(has_outage_grant(), false))
CASE(block_that_omits_peer_releases_nothing, survivor, stamp(QD_EXT_OUTAGE_MODE),
     is(stamped.ext.releases, 0), peer_is_stopped())

/* ---- For whom a node waits ---- */

CASE(member_does_not_block, together, is(blockers(), 0))
CASE(nobody_blocks_without_connection, alone, disconnect(), is(blockers(), 0))
CASE(flag_of_pair_blocks_node_without_outage_mode, alone, allow(false), is(blockers(), N2))
CASE(peer_without_flag_is_assumed_to_be_configured_alike, alone, renew(2)->flags = 0, read_slots(),
     is(blockers(), N2), allow(false), is(blockers(), 0))
CASE(peer_with_unused_slot_blocks_once_the_disk_is_in_use, alone_without_disk, erase(2),
     read_slots(), is(blockers(), 0), guard.disk_in_use = true, is(blockers(), N2))
CASE(peer_that_runs_cman_does_not_block, alone_without_disk, strip(2), read_slots(),
     is(blockers(), N2), read_slots(), is(blockers(), 0))
CASE(released_node_waits_for_peer_that_still_has_three_nodes, alone, released_by_peer(INCARNATION),
     renew(2)->nodes = N1 | N2 | N3, read_slots(), is(blockers(), N2))

/* ---- A clean shutdown ---- */

CASE(leave_is_news, together, peer_leaves(), peer_is_stopped())
CASE(leave_is_no_news_if_block_is_newer_than_round_trip, together, renew(2), read_slots(),
     peer_leaves(), peer_may_run())
CASE(leave_is_no_news_if_last_block_is_from_unregistered_daemon, together,
     renew(2)->flags |= QD_EXT_UNREGISTERED, read_slots(), cs.round_trip_sent_ms = ++now, observe(),
     peer_leaves(), peer_may_run())
CASE(leave_is_no_news_if_peer_is_no_member, together, change_membership(N1), peer_leaves(),
     peer_may_run())
CASE(leave_is_news_only_once, together, cs.left = N2, observe(), release_peer(), observe(),
     is(has_outage_grant(), false))
CASE(record_and_later_leave_are_news, together, peer_writes_record(N1 | N2), read_slots(),
     peer_leaves(), peer_is_stopped())
CASE(leave_and_later_record_are_news, alone, peer_leaves(), peer_writes_record(N1 | N2),
     read_slots(), peer_is_stopped())
CASE(record_without_leave_is_no_news, alone, peer_writes_record(N1 | N2), read_slots(),
     peer_may_run())
CASE(record_that_omits_this_node_is_no_news, alone, peer_leaves(), peer_writes_record(N2),
     read_slots(), peer_may_run())
CASE(record_with_mark_is_no_news, alone, peer_leaves(), peer_writes_record(N1 | N2), mark(2, N2),
     read_slots(), peer_may_run())
CASE(record_is_no_news_once_slot_is_unreadable, alone, peer_writes_record(N1 | N2), read_slots(),
     corrupt(2), read_slots(), peer_leaves(), peer_may_run())
CASE(own_record_that_lists_peer_ends_all_casts, survivor, change_membership(N1 | N2),
     stamp(QD_EXT_OUTAGE_MODE | QD_EXT_LEAVING), change_membership(N1), cast_is_refused())

/* ---- A restart of the daemon ---- */

CASE(next_daemon_inherits_news_when_it_has_registered, survivor, restart_daemon(), peer_may_run(),
     register_device(), peer_is_stopped())
CASE(next_daemon_inherits_release, alone, released_by_peer(INCARNATION), restart_daemon(),
     register_device(), is(blockers(), 0), is(has_outage_grant(), false))
CASE(next_daemon_inherits_nothing_in_new_membership, survivor, restart_daemon(),
     change_membership(N1), register_device(), peer_may_run())
CASE(next_daemon_inherits_nothing_from_common_membership, survivor, change_membership(N1 | N2),
     restart_daemon(), register_device(), change_membership(N1), peer_may_run())
CASE(next_daemon_inherits_nothing_after_record_that_lists_peer, survivor,
     change_membership(N1 | N2), stamp(QD_EXT_OUTAGE_MODE | QD_EXT_LEAVING), change_membership(N1),
     restart_daemon(), register_device(), peer_may_run())
CASE(next_daemon_inherits_news_after_record_of_sole_node, survivor,
     stamp(QD_EXT_OUTAGE_MODE | QD_EXT_LEAVING), restart_daemon(), register_device(),
     peer_is_stopped())
CASE(release_ends_inherited_news, survivor, restart_daemon(), peer_returns(), release_peer(),
     register_device(), is(has_outage_grant(), false))
CASE(block_without_flag_ends_inherited_news, survivor, restart_daemon(), write_block(0),
     announce_outage_mode(), register_device(), is(has_outage_grant(), false))

CASE(next_daemon_knows_that_peer_cannot_count_earlier_corosync, survivor,
     qd_guard_observe_power_off(&guard, 2), restart_daemon(), is(guard.process.met, N1),
     register_device(), is(guard.process.met, N1 | N2))

TEST(memory_of_another_peer_is_ignored)
{
	uint64_t memory;

	survivor();
	memory = qd_guard_memory(&guard, &params);
	nodes_set(N1 | N3);
	qd_guard_init(&guard, &params, now);
	qd_guard_recall(&guard, &params, memory);
	register_device();
	is(has_outage_grant(), false);
	is(blockers(), N3);
}

/* ======== Three or more nodes ======== */

/* Node 1 of three is ready, and is in a membership with node 2. */
static void ready(void)
{
	started();
	announce_outage_mode();
	assert_true(is_ready());
}

/* Node 1 of three is alone, and the slot of node 3 has the flag. */
static void minority(void)
{
	started();
	renew(3)->flags = QD_EXT_OUTAGE_MODE;
	change_membership(N1);
	read_slots();
}

/* Node 1 of four is ready, and is in a membership with node 2. Node 3 has the flag. */
static void half(void)
{
	started();
	*block_of(4) = *block_of(3);
	nodes_set(N1 | N2 | N3 | N4);
	renew(3)->flags = QD_EXT_OUTAGE_MODE;
	announce_outage_mode();
	assert_true(is_ready());
}

/* ---- Readiness ---- */

CASE(majority_has_no_outage_grant_before_it_is_ready, started, allow(true), cast_is_refused())
CASE(flag_must_be_read_back, started, allow(true), write_block(QD_EXT_OUTAGE_MODE),
     is(is_ready(), false), read_slots(), is(is_ready(), true))
CASE(flag_of_incomplete_write_does_not_count, started, allow(true), stamp(QD_EXT_OUTAGE_MODE),
     land(), read_slots(), is(is_ready(), false))
CASE(mark_of_minority_prevents_readiness, started, mark(3, N3), announce_outage_mode(),
     is(is_ready(), false))
CASE(minority_mark_of_member_prevents_readiness, started, mark(2, N2), announce_outage_mode(),
     is(is_ready(), false))
CASE(mark_of_majority_allows_readiness, started, mark(3, N2 | N3), announce_outage_mode(),
     is(is_ready(), true))
CASE(unreadable_slot_prevents_readiness, started, mark(3, N2 | N3), read_slots(), corrupt(3),
     announce_outage_mode(), is(is_ready(), false))
CASE(other_list_of_nodes_prevents_readiness, started, renew(3)->nodes |= N4, announce_outage_mode(),
     is(is_ready(), false))
CASE(later_mark_of_minority_keeps_readiness, ready, mark(3, N3), read_slots(), is(is_ready(), true))
CASE(readiness_ends_when_block_without_flag_is_submitted, ready, stamp(0), is(is_ready(), false))
CASE(readiness_ends_with_list_of_nodes, ready, params.nodes |= N4, is(is_ready(), false),
     stamp(QD_EXT_OUTAGE_MODE), is(is_ready(), false))

/* ---- Who votes ---- */

CASE(ready_node_votes_in_any_majority_without_reading, ready, change_membership(N1 | N3),
     cast_passes())
CASE(minority_has_no_outage_grant, ready, change_membership(N1), is(has_outage_grant(), false))
CASE(half_votes_only_through_disk, half, is(has_outage_grant(), false), is(blockers(), 0),
     announce_and_check(), is(has_grant(), true))
CASE(three_of_four_have_outage_grant, half, change_membership(N1 | N2 | N4),
     is(has_outage_grant(), true))
CASE(minority_waits_for_flagged_node, minority, is(blockers(), N3), announce_and_check(),
     is(has_grant(), false))
CASE(minority_votes_after_fencing, minority, announce_and_check(), fence(3), cast_passes())
CASE(minority_votes_when_flag_is_gone, minority, renew(3)->flags = 0, announce_and_check(),
     cast_passes())
CASE(flag_ends_grant_of_minority, minority, renew(3)->flags = 0, announce_and_check(),
     renew(3)->flags = QD_EXT_OUTAGE_MODE, read_slots(), cast_is_refused(), is(has_grant(), false))
CASE(unreadable_slot_may_hide_flag, minority, corrupt(2), read_slots(), is(blockers(), N3),
     allow(true), is(blockers(), N2 | N3))
CASE(list_of_peer_defines_its_majority, half, renew(3)->nodes = N1 | N3 | N4, read_slots(),
     is(blockers(), N3))
