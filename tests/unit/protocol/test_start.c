/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests the startup of a daemon: the initial cycles, the waits after a restart of corosync, and
 * the voting mark and quorum that it takes over from its slot. See doc/protocol.txt, "Startup" and
 * "Restarted corosync". */
#include "protocol_scene.h"

/* ---- Start ---- */

TEST(startup_initializes_for_tko_cycles, fresh)
{
	for (unsigned i = 0; i < TKO; i++) {
		cycle();
		assert_int_equal(written()->state, QD_STATE_INIT);
	}
	cycle();
	assert_int_not_equal(written()->state, QD_STATE_INIT);
}

CASE(startup_with_sufficient_score_runs_after_tko_cycles, fresh, cycles(TKO + 2),
     is(written()->state, QD_STATE_RUN))

TEST(startup_is_not_shortened_by_immediate_cycles, fresh)
{
	cycle();
	for (unsigned i = 1; i < 19; i++)
		immediate_cycle(i * 10);
	assert_int_equal(written()->state, QD_STATE_INIT);
}

CASE(startup_stays_in_state_none_without_corosync, fresh, m.in.cs.connected = false,
     cycles(3 * TKO), is(written()->state, QD_STATE_NONE))
CASE(startup_waits_until_active_peers_know_this_node, fresh, peers_are(4, QD_STATE_RUN),
     peer_ring(3, 8, 4), peer(3)->online = 4, cycles(3 * TKO), is(written()->state, QD_STATE_INIT),
     is(m.s.vote.reason, QD_REASON_NODE_LIST_MISMATCH), peer(3)->online = 6, cycles(3),
     is(written()->state, QD_STATE_RUN))
CASE(startup_does_not_wait_for_a_silent_peer_that_is_configured_with_this_node, fresh,
     peers_are(4, QD_STATE_RUN), peer_ring(3, 8, 4), peer(3)->online = 4, peer(3)->ext.nodes = 7,
     cycles(3 * TKO), is(written()->state, QD_STATE_INIT), stop_heartbeats(3, 1000 / INTERVAL + 3),
     is(written()->state, QD_STATE_RUN))
CASE(startup_also_waits_for_unaware_peer_in_state_none, fresh, peers_are(4, QD_STATE_NONE),
     peer_ring(3, 8, 4), peer(3)->online = 4, cycles(3 * TKO), is(written()->state, QD_STATE_INIT),
     peer(3)->ext.flags |= QD_EXT_LEAVING, cycles(3), is(written()->state, QD_STATE_RUN))
/* Node 1 may still count both other nodes. Node 3 wrote its block before its corosync started. */
CASE(bid_is_held_while_block_of_member_predates_its_corosync, fresh, set_membership(9, 6),
     peers_are(4, QD_STATE_RUN), peer_ring(3, 0, 0), cycles(2 * TKO), is(m.s.elect.bid_held, true),
     peer_ring(3, 9, 6), cycles(TKO), is(m.s.role, QD_STATE_MASTER))
/* Node 1 has begun a sync phase with the new local corosync, but its view still dates from the
 * previous one. */
CASE(bid_is_held_by_view_of_peer_that_never_completed_sync_phase, fresh, set_membership(9, 3),
     m.in.cs.syncing = true, peers_are(5, QD_STATE_RUN), peer_ring(1, 9, 3), peer_votes(1, 3),
     cycle(), set_membership(13, 6), cycles(2 * TKO), is(m.s.elect.bid_held, true),
     is(m.s.role, QD_STATE_RUN))

static void third_is_shown_fenced(void)
{
	evict_as_fenced(3, 1);
	cycle();
}

static void corosync_starts_again_alone(void)
{
	m.in.cs = (struct qd_corosync){ .process_exited = true };
	event(QD_INPUT_COROSYNC, 20);
	m.in.cs.connected = true;
	membership_changes(20, 2);
}

CASE(restart_check_accepts_fencing_after_corosync_start, follower, corosync_starts_again_alone(),
     cycle(), third_is_shown_fenced(), is(m.s.guard.process.met, 6))
/* Node 3 may have booted since its fencing, and joined a membership with the previous corosync. */
CASE(restart_check_ignores_fencing_that_may_predate_corosync, follower,
     corosync_starts_again_alone(), third_is_shown_fenced(), is(m.s.guard.process.met, 2))
/* The previous read could not see whether the master's slot already recorded the fencing. */
CASE(restart_check_ignores_fencing_that_an_unreadable_slot_may_have_hidden, follower,
     corosync_starts_again_alone(), m.slot[0].result = QD_SLOT_CORRUPT, cycle(),
     m.slot[0].result = QD_SLOT_OK, third_is_shown_fenced(), is(m.s.guard.process.met, 2))
CASE(restart_check_ignores_old_fencing_reread_by_new_incarnation, follower, third_is_shown_fenced(),
     corosync_starts_again_alone(), cycle(), m.tick_ms += HEARTBEAT_TIMEOUT, cycles(2),
     is(m.s.guard.process.met, 2))

CASE(startup_does_not_cast_vote_while_initializing, fresh, peer_is_master(1, 7), cycles(TKO - 1),
     is(m.votes[1], 0))

TEST(startup_with_hung_disk_does_not_self_fence, fresh)
{
	m.s.params.self_fence_on_timeout = true;
	for (unsigned i = 0; i < 10 * TKO; i++)
		read_fails(QD_IO_LATE);
	assert_int_equal(m.self_fence, -1);
	assert_int_equal(m.s.self.incarnation, INCARNATION);
}

CASE(startup_schedules_wake_up_only_for_withdraw_timeout, fresh, event(QD_INPUT_COROSYNC, 1),
     is(m.s.wake_ms, m.tick_ms + WITHDRAW_TIMEOUT), alarm_at(WITHDRAW_TIMEOUT),
     assert_true(m.s.wake_ms == UINT64_MAX))

/* The heartbeat age counts from the start of the daemon until a write has succeeded. */
CASE(legacy_11_read_error_in_first_cycle_does_not_self_fence, fresh,
     m.s.params.self_fence_on_timeout = m.s.params.reboot = true, read_fails(QD_IO_ERROR),
     alarm_at(1), is(m.self_fence, -1), is(m.exit, -1))

/* ---- The voting mark found at startup ---- */

static void fresh_without_corosync(void)
{
	fresh();
	m.in.cs = (struct qd_corosync){ 0 };
}

CASE(startup_inherits_voting_mark_from_own_slot, fresh_without_corosync, peer_votes(2, 3), cycle(),
     assert_true(has_voting_mark()), is(written()->ext.view, 3))
CASE(startup_inherits_voting_mark_from_eviction, fresh_without_corosync, peer_votes(2, 3),
     evict(2, 1, PEER_INCARNATION(2)), cycle(), assert_true(has_voting_mark()))
CASE(startup_with_unreadable_slot_sets_voting_mark_with_empty_view, fresh_without_corosync,
     m.slot[1].result = QD_SLOT_CORRUPT, cycle(), assert_true(has_voting_mark()),
     is(written()->ext.view, 0))

/* The block is torn or was written by CMAN. Either way a daemon has run there and may have
 * voted. */
CASE(startup_with_torn_slot_sets_voting_mark_with_empty_view, fresh_without_corosync,
     own()->incarnation = PEER_INCARNATION(2), own()->has_ext = false, cycle(),
     assert_true(has_voting_mark()), is(written()->ext.view, 0))
CASE(startup_sets_no_voting_mark_if_slot_has_none, fresh, cycle(), assert_false(has_voting_mark()))

/* One node and the disk are too few for quorum, and corosync has not yet accepted the withdrawal. */
static void marked_with_one_disk_vote(void)
{
	fresh();
	m.s.params.votes = 1;
	m.s.params.expected = 4;
	m.s.params.eviction_timeout_ms = 24 * INTERVAL; /* the wait ends after 4 intervals */
	timings_settle();
	m.votes_unanswered = true;
	peer_votes(2, 7);
}

CASE(first_block_after_boot_waits_until_voting_mark_is_cleared, marked_with_one_disk_vote,
     m.s.booted = true, cycle(), m.votes_unanswered = false, cycle(), is(m.own_writes, 0), cycle(),
     is(m.own_writes, 1), assert_false(has_voting_mark()))
CASE(stop_before_the_first_block_writes_no_voting_mark, marked_with_one_disk_vote,
     m.s.booted = true, m.in.cs = (struct qd_corosync){ 0 }, event(QD_INPUT_STOP, 1), cycle(),
     is(m.exit, 0), is(m.own_writes, 0))
CASE(only_the_first_block_waits_even_if_its_write_fails, marked_with_one_disk_vote, tick_and_read(),
     write_fails(1), m.s.booted = true, cycle(), is(m.own_writes, 2))
CASE(first_block_does_not_take_an_unreadable_slot_for_unused, marked_with_one_disk_vote,
     own()->incarnation = 0, m.slot[1].result = QD_SLOT_CORRUPT, cycle(), is(m.own_writes, 1))
CASE(first_block_in_unused_slot_waits_too, marked_with_one_disk_vote, own()->incarnation = 0,
     cycle(), is(m.own_writes, 0))
CASE(first_block_is_written_before_a_disk_failure_would_be_reported, marked_with_one_disk_vote,
     m.s.booted = true, cycles(TKO), assert_true(has_voting_mark()), is(m.liveness_msgs[1], 0))
CASE(first_block_does_not_wait_after_a_restart_of_the_daemon, marked_with_one_disk_vote, cycle(),
     is(m.own_writes, 1))
CASE(first_block_does_not_wait_with_the_default_votes, marked_with_one_disk_vote, m.s.booted = true,
     m.s.params.votes = 2, m.s.params.expected = 5, cycle(), is(m.own_writes, 1))
CASE(first_block_does_not_wait_without_a_voting_mark, marked_with_one_disk_vote, m.s.booted = true,
     own()->ext.flags = 0, cycle(), is(m.own_writes, 1))

/* Peers may rely on the old value: corosync kept running, and its nodes may be quorate without
 * the disk. */
TEST(startup_advertises_quorum_from_slot_until_corosync_reports_one, fresh_without_corosync)
{
	own()->has_ext = true;
	own()->ext.quorum = 2;
	cycle();
	assert_int_equal(written()->ext.quorum, 2);
	m.in.cs.connected = true;
	m.in.cs.quorum = 0;
	cycle();
	assert_int_equal(written()->ext.quorum, 2);
	m.in.cs.quorum = 3;
	cycle();
	assert_int_equal(written()->ext.quorum, 3);
}

/* The quorum disk is removed while corosync is unavailable, so this block may be the last. */
CASE(smaller_configured_quorum_is_advertised_without_corosync, fresh_without_corosync,
     own()->has_ext = true, own()->ext.quorum = 3, cycle(), m.s.params.expected = 3, cycle(),
     is(written()->ext.quorum, 2))

CASE(configured_quorum_is_advertised_if_neither_slot_nor_corosync_has_one, fresh_without_corosync,
     m.s.params.expected = 3, cycle(), is(written()->ext.quorum, 2))

/* Node 1 has never written to this disk. */
CASE(torn_read_does_not_put_fresh_disk_in_use, fresh, m.s.guard.disk_in_use = false,
     peer(1)->incarnation = 0, peers_are(qd_bit(3), QD_STATE_RUN), peer(3)->has_ext = false,
     cycle(), peer(3)->has_ext = true, cycles(3), peer(3)->has_ext = false, cycles(3),
     is(m.s.guard.disk_in_use, false))

/* A daemon may set the voting mark at startup without having voted. */
CASE(voting_mark_does_not_put_fresh_disk_in_use, fresh, m.s.guard.disk_in_use = false,
     peer(1)->incarnation = 0, peers_are(qd_bit(3), QD_STATE_RUN), peer_votes(3, 0), cycles(3),
     is(m.s.guard.disk_in_use, false), peer(3)->ext.flags |= QD_EXT_IN_USE, cycle(),
     is(m.s.guard.disk_in_use, true))

/* Node 3's block records it as running, but it writes no heartbeats. */
static void third_writes_no_heartbeats(void)
{
	fresh();
	peers_are(qd_bit(3), QD_STATE_RUN);
	m.heartbeating = 0;
}

CASE(startup_waits_for_master_without_heartbeats_or_voting_mark, third_writes_no_heartbeats,
     peer(3)->state = QD_STATE_MASTER, cycle(),
     assert_true(peer_blocks_takeover(&m.s, 3, m.tick_ms)))
CASE(startup_does_not_wait_for_follower_without_heartbeats, third_writes_no_heartbeats, cycle(),
     assert_false(peer_blocks_takeover(&m.s, 3, m.tick_ms)))
