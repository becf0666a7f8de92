/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests what a node writes to its own slot, and how it reacts to finding anything else there
 * (qdiskd/core/protocol/own_slot.c). See doc/protocol.txt, "Local slot". */
#include "protocol_scene.h"

/* ---- The block ---- */

TEST(heartbeat_sequence_increases_with_every_write, follower)
{
	uint64_t heartbeat_seq = written()->ext.heartbeat_seq;

	cycle();
	immediate_cycle(50);
	assert_int_equal(written()->ext.heartbeat_seq, heartbeat_seq + 2);
}

TEST(own_block_records_identity_timings_and_membership, follower)
{
	const struct qd_block *b = written();

	assert_int_equal(b->node_id, 2);
	assert_int_equal(b->writer_id, 2);
	assert_int_equal(b->incarnation, INCARNATION);
	assert_int_equal(b->ext.interval_ms, INTERVAL);
	assert_int_equal(b->ext.tko, TKO);
	assert_true(qd_ring_id_equal(b->ext.ring, m.in.cs.ring));
	assert_int_equal(b->ext.members, 7);
	assert_string_equal(b->ext.node_name, "me");
}

CASE(own_block_records_score_0_of_0_without_heuristics, follower, is(written()->score, 0),
     is(written()->score_max, 0))
CASE(own_block_records_score_of_heuristics, follower, m.s.params.heuristic_count = 2,
     m.in.score = 3, m.in.score_max = 4, cycle(), is(written()->score, 3),
     is(written()->score_max, 4))
CASE(own_block_lists_this_node_and_peers_that_are_up_as_online, follower,
     m.heartbeating &= ~qd_bit(3), cycles(TKO + 1), is(written()->online, qd_bit(1) | qd_bit(2)))
CASE(own_block_is_read_before_it_is_written, follower, evict(2, 1, INCARNATION),
     immediate_cycle(50), is(m.own_writes, 0))
CASE(failed_read_writes_nothing, follower, read_fails(QD_IO_ERROR), is(m.own_writes, 0))

TEST(label_mismatch_prevents_writes, follower)
{
	for (unsigned i = 0; i < 3; i++)
		read_fails(QD_IO_LABEL_MISMATCH);
	assert_int_equal(m.own_writes, 0);
	assert_int_equal(m.logged[QD_LOGMSG_LABEL_MISMATCH], 1);
}

/* ---- Unreadable ---- */

CASE(unreadable_own_slot_is_overwritten, follower, m.slot[1].result = QD_SLOT_CORRUPT, cycle(),
     is(m.own_writes, 1))
CASE(unreadable_own_slot_leaves_vote_unchanged, follower, m.slot[1].result = QD_SLOT_CORRUPT,
     cycle(), is(m.votes[0] + m.votes[1], 0), is(m.s.vote.state, QD_VOTE_UNCHANGED))

TEST(write_to_unreadable_own_slot_does_not_count_as_heartbeat, follower)
{
	for (unsigned i = 0; i < TKO - 1; i++) {
		m.slot[1].result = QD_SLOT_CORRUPT;
		cycle();
	}
	assert_int_equal(m.cast, 0);
	assert_int_equal(m.s.vote.reason, QD_REASON_HEARTBEAT_OVERDUE);
}

CASE(torn_own_slot_leaves_vote_unchanged, follower, own()->has_ext = false, cycle(),
     is(m.logged[QD_LOGMSG_OWN_SLOT_BAD], 1), is(m.own_writes, 1),
     is(m.s.vote.state, QD_VOTE_UNCHANGED))
CASE(vote_is_cast_when_own_slot_is_readable_again, follower, m.slot[1].result = QD_SLOT_CORRUPT,
     cycle(), cycles(2 * TKO), is(m.cast, 1), is(m.votes[0], 0),
     is(m.logged[QD_LOGMSG_OWN_SLOT_BAD], 1))

/* ---- Evicted ---- */

CASE(node_self_fences_on_eviction_of_current_incarnation, follower, evict(2, 1, INCARNATION),
     cycle(), is(m.self_fence, QD_SELF_FENCE_EVICTED))

CASE(node_obeys_notice_that_only_a_follower_repeats, follower, evict(2, 3, INCARNATION), cycle(),
     is(m.self_fence, QD_SELF_FENCE_EVICTED))
CASE(own_write_that_lands_after_the_eviction_does_not_hide_it, follower, tick_and_read(),
     evict(2, 1, INCARNATION), write_done(10), cycle(), is(m.self_fence, QD_SELF_FENCE_EVICTED))

/* The node was stalled for long enough to be evicted, and the notice would be in the master's
 * slot. */
TEST(vote_is_not_cast_after_a_stall_while_slot_of_running_peer_is_unreadable, follower)
{
	alarm_at(WITHDRAW_TIMEOUT);
	m.tick_ms += WITHDRAW_TIMEOUT - INTERVAL + 20;
	m.slot[0].result = QD_SLOT_CORRUPT;
	cycles(3);
	assert_int_equal(m.votes[1], 0);
	m.slot[0].result = QD_SLOT_OK;
	cycles(2);
	assert_int_equal(m.cast, 1);
}

/* A node that was evicted before its reboot starts normally. */
CASE(eviction_of_earlier_incarnation_is_ignored_at_startup, fresh, evict(2, 1, PEER_INCARNATION(2)),
     cycle(), is(m.self_fence, -1), is(m.own_writes, 1))

TEST(delayed_eviction_of_earlier_incarnation_is_ignored, follower)
{
	/* The eviction reaches the disk after this node's own write. */
	evict(2, 1, 0x77);
	cycle();
	assert_int_equal(m.self_fence, -1);
	assert_int_equal(m.own_writes, 1);
}

CASE(cman_eviction_is_overwritten_at_startup, fresh, evict_by_overwriting(2, 1), cycle(),
     is(m.self_fence, -1))

/* This master is not CMAN, so its write was meant for the CMAN daemon that ran here before. */
CASE(delayed_eviction_of_cman_predecessor_is_overwritten, follower, evict_by_overwriting(2, 1),
     cycle(), is(m.self_fence, -1), is(written()->state, QD_STATE_RUN))
CASE(node_self_fences_on_cman_eviction_after_first_heartbeat, follower, peer_is_cman(1), cycles(3),
     evict_by_overwriting(2, 1), cycle(), is(m.self_fence, QD_SELF_FENCE_EVICTED))
CASE(no_action_follows_self_fence, follower, evict(2, 1, INCARNATION), cycles(3), reset_record(),
     cycles(3), is(m.own_writes + m.votes[0] + m.votes[1] + m.pets, 0),
     assert_true(m.s.wake_ms == UINT64_MAX))

/* ---- Evicted, without a setting that asks for a reset ---- */

static void rejoining_follower(void)
{
	follower();
	m.s.params.rejoins = true;
}

/* The notice is still on the disk in all later cycles. */
static void assert_rejoins_once(void)
{
	cycles(3 * TKO);
	assert_int_equal(m.self_fence, -1);
	assert_int_equal(m.logged[QD_LOGMSG_REJOINING], 1);
	assert_true(written()->incarnation != INCARNATION);
	assert_true(written()->ext.flags & QD_EXT_REJOINS);
	assert_int_equal(m.cast, 1);
}

CASE(evicted_node_withdraws_its_vote_and_rejoins, rejoining_follower, evict(2, 1, INCARNATION),
     cycle(), is(m.cast, 0), is(m.own_writes, 0), is(m.s.role, QD_STATE_INIT),
     assert_rejoins_once())
CASE(node_rejoins_after_cman_eviction, rejoining_follower, peer_is_cman(1), cycles(3),
     evict_by_overwriting(2, 1), cycle(), is(m.cast, 0), cycles(3), is(m.self_fence, -1),
     is(m.logged[QD_LOGMSG_REJOINING], 1), is(written()->state, QD_STATE_INIT))
CASE(node_that_was_reported_as_fenced_self_fences_instead_of_rejoining, rejoining_follower,
     evict_as_fenced(2, 1), cycle(), is(m.self_fence, QD_SELF_FENCE_EVICTED))

/* ---- Foreign and stale blocks ---- */

static void foreign(uint64_t heartbeat_seq)
{
	*own() = (struct qd_block){ .node_id = 2,
				    .writer_id = 2,
				    .state = QD_STATE_RUN,
				    .incarnation = 0xF00,
				    .has_ext = true,
				    .ext = { .heartbeat_seq = heartbeat_seq } };
}

/* Another writer has used this node's slot. */
CASE(legacy_19_foreign_block_withdraws_vote_and_is_overwritten, follower, foreign(5), cycle(),
     is(m.cast, 0), is(m.own_writes, 1), is(m.logged[QD_LOGMSG_FOREIGN], 1), is(m.exit, -1))

/* A delayed write of an earlier incarnation looks like this. */
CASE(delayed_write_of_earlier_incarnation_does_not_stop_daemon, follower, foreign(5), cycles(2),
     foreign(5), cycles(3), is(m.exit, -1), is(m.cast, 1))
CASE(legacy_19_duplicate_node_id_is_detected_within_two_cycles, follower, foreign(5), cycle(),
     foreign(6), cycle(), is(m.exit, QD_EXIT_DUPLICATE_ID), is(m.logged[QD_LOGMSG_DUPLICATE_ID], 1))
CASE(duplicate_node_id_is_not_assumed_before_own_write_succeeds, follower, foreign(5),
     tick_and_read(), write_fails(10), foreign(6), cycle(), is(m.exit, -1))
CASE(restored_snapshot_exits_on_heartbeat_that_it_did_not_write, follower, cycle(),
     own()->ext.heartbeat_seq = m.s.self.heartbeat_seq + 1, cycle(),
     is(m.exit, QD_EXIT_DUPLICATE_ID), is(m.logged[QD_LOGMSG_DUPLICATE_ID], 1))
CASE(two_different_foreign_incarnations_are_no_duplicate_node_id, follower, foreign(5), cycle(),
     foreign(6), own()->incarnation = 0xF01, cycle(), is(m.exit, -1))
CASE(old_block_in_own_slot_is_not_foreign_at_startup, fresh, foreign(5), cycle(),
     is(m.logged[QD_LOGMSG_FOREIGN], 0))
CASE(legacy_19_block_of_other_writer_withdraws_vote, follower, own()->writer_id = 3,
     own()->state = QD_STATE_INIT, cycle(), is(m.cast, 0), is(m.s.vote.reason, QD_REASON_FOREIGN))
CASE(stale_own_block_is_rewritten, follower, cycle(), own()->ext.heartbeat_seq--, reset_record(),
     cycle(), is(m.own_writes, 1), is(m.logged[QD_LOGMSG_OWN_STALE], 1))

TEST(write_after_stale_read_does_not_count_as_heartbeat, follower)
{
	uint64_t since;

	cycle();
	since = m.s.self.completed_start_ms;
	own()->ext.heartbeat_seq--;
	cycle();
	assert_int_equal(m.s.self.completed_start_ms, since);
}

CASE(stale_own_block_is_logged_once_per_occurrence, follower, cycle(), own()->ext.heartbeat_seq--,
     cycles(3), is(m.logged[QD_LOGMSG_OWN_STALE], 1),
     own()->ext.heartbeat_seq = m.s.self.heartbeat_seq, cycle(), own()->ext.heartbeat_seq--,
     cycle(), is(m.logged[QD_LOGMSG_OWN_STALE], 2))
CASE(stale_read_counts_no_misses_for_peers, follower, m.heartbeating &= ~qd_bit(3),
     own()->ext.heartbeat_seq--, cycle(), is(m.s.peer[2].missed, 0))
