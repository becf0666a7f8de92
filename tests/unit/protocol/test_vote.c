/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests when a node casts, holds and withdraws the vote, with and without master_wins
 * (qdiskd/core/protocol/vote.c). See doc/protocol.txt, "Vote". */
#include "protocol_scene.h"

/* ---- Casting and withdrawing ---- */

CASE(vote_is_cast_in_each_completed_cycle, follower, cycles(3), is(m.votes[1], 3),
     is(m.votes[0], 0))
CASE(vote_request_carries_ring_id_and_deadline, follower, cycle(),
     assert_true(qd_ring_id_equal(m.vote.vote.ring, m.in.cs.ring)),
     assert_true(m.vote.vote.good_until_ms >= m.tick_ms + INTERVAL))

/* The first cast follows the read that finds the mark, and not the write of the mark. */
TEST(voting_mark_is_on_disk_before_first_cast, fresh)
{
	peer_is_master(1, 7);
	for (unsigned i = 0; i < 2 * TKO && !has_voting_mark(); i++) {
		tick_and_read();
		write_done(10);
	}
	assert_true(own()->ext.flags & QD_EXT_VOTING);
	assert_int_equal(own()->ext.view, 7);
	assert_int_equal(m.votes[1], 0);
	assert_true(m.out.want_immediate_cycle);
	read_done(/* tick */ false, 20);
	assert_int_equal(m.votes[1], 1);
}

CASE(vote_is_withdrawn_outside_quorate_set, follower, peer(1)->quorate_set = 5, cycle(),
     is(m.cast, 0), is(m.s.vote.reason, QD_REASON_NOT_IN_QUORATE_SET))

/* The vote is withdrawn in the same step in which the node loses its eligibility. */
CASE(legacy_27_vote_is_withdrawn_immediately_on_leaving_quorate_set, follower,
     peer(1)->quorate_set = 5, tick_and_read(), is(m.votes[0], 1))
CASE(vote_is_withdrawn_if_master_records_other_ring_id, follower, peer_ring(1, 77, 5), cycle(),
     is(m.cast, 0), is(m.s.vote.reason, QD_REASON_OTHER_PARTITION))
CASE(vote_is_held_if_master_records_the_next_membership_first, follower, peer_ring(1, 77, 3),
     cycle(), is(m.votes[0], 0), is(m.s.vote.state, QD_VOTE_HELD))
CASE(vote_under_cman_master_depends_only_on_quorate_set, follower, peer(1)->has_ext = false,
     memset(&peer(1)->ext, 0, sizeof(peer(1)->ext)), cycles(2), is(m.cast, 1), is(m.votes[0], 0))
CASE(vote_is_withdrawn_with_two_masters, follower, peer_is_master(3, 7), cycle(), is(m.cast, 0),
     is(m.s.vote.reason, QD_REASON_TWO_MASTERS))
CASE(master_casts_vote, master, cycle(), is(m.cast, 1))

/* Another master may have been elected while this one had no vote. */
TEST(master_without_vote_waits_for_voting_marks_of_peers, master)
{
	set_membership(9, 3);
	peer_ring(3, 8, 4);
	peer_votes(3, 4);
	m.s.guard.vote.cast = false;
	reset_record();
	cycles(2);
	assert_int_equal(m.votes[1], 0);
	assert_int_equal(m.s.vote.reason, QD_REASON_MAY_BE_QUORATE);
	peer(3)->ext.flags = 0;
	cycles(2);
	assert_int_not_equal(m.votes[1], 0);
}

CASE(follower_waits_for_voting_marks_of_peers_in_new_membership, follower, set_membership(9, 3),
     peer_ring(3, 8, 4), peer_votes(3, 4), cycles(2), is(m.votes[1], 0), peer(3)->ext.flags = 0,
     cycle(), is(m.cast, 1))

/* Other nodes may still count this node's previous corosync as a member. */
TEST(lone_node_votes_only_vote_expiry_wait_after_corosync_start, fresh)
{
	const uint64_t start_ms = m.tick_ms;

	set_membership(9, 1 << 1);
	m.heartbeating = m.following = 0;
	while (m.votes[1] == 0 && m.tick_ms < start_ms + 2 * VOTE_EXPIRY_WAIT)
		cycle();
	is_between(m.tick_ms - start_ms, VOTE_EXPIRY_WAIT, VOTE_EXPIRY_WAIT + 3 * INTERVAL);
}

/* The CMAN node may have restarted too, and cannot report that. Node 1 may still count both. */
CASE(cman_peer_counts_as_recently_restarted_while_this_node_does, fresh, set_membership(9, 6),
     peers_are(4, QD_STATE_RUN), peer_is_cman(3), m.heartbeating = 4, cycles(5), is(m.s.up, 4),
     is(qd_guard_restart_blocker(&m.s.guard, &m.s.params, m.tick_ms), 1))

/* Both peers were fenced, so nothing that starts there later can count the previous corosync. */
TEST(lone_node_keeps_vote_when_fenced_peers_start, fresh)
{
	set_membership(9, 1 << 1);
	m.heartbeating = m.following = 0;
	cycle();
	for (uint32_t id = 1; id <= 3; id += 2)
		fencing_ends(id, PEER_INCARNATION(id), QD_FENCE_SUCCESS);
	for (const uint64_t start_ms = m.tick_ms;
	     m.votes[1] == 0 && m.tick_ms < start_ms + VOTE_EXPIRY_WAIT / 2;)
		cycle();
	assert_int_not_equal(m.votes[1], 0);
	reset_record();
	for (uint32_t id = 1; id <= 3; id += 2) {
		peer(id)->incarnation++;
		peer(id)->state = QD_STATE_INIT;
		peer_ring(id, 1, qd_bit(id));
	}
	m.heartbeating = 5;
	cycles(5);
	assert_int_equal(m.votes[0], 0);
	assert_int_equal(m.votes[1], 5);
}

CASE(withdrawal_is_repeated_in_each_cycle, follower, peer(1)->quorate_set = 5, cycle(),
     reset_record(), cycles(5), is(m.votes[0], 5))
CASE(no_vote_is_requested_while_corosync_is_gone, follower, m.in.cs.connected = false, cycles(3),
     is(requests(), 0), is(m.s.vote.state, QD_VOTE_NONE))
CASE(no_vote_is_requested_while_corosync_is_stalled, follower, m.in.cs.stalled = true, cycles(3),
     is(requests(), 0))
CASE(vote_is_withdrawn_first_after_corosync_stall, follower, m.in.cs.stalled = true, cycle(),
     m.in.cs.stalled = false, event(QD_INPUT_COROSYNC, 50), is(m.cast, 0))

/* ---- Holding ---- */

CASE(vote_is_held_when_master_times_out, follower, m.heartbeating &= ~qd_bit(1), cycles(TKO),
     reset_record(), cycle(), is(m.s.vote.state, QD_VOTE_HELD), is(requests(), 0))
CASE(vote_is_held_when_master_shuts_down, follower, peer(1)->state = QD_STATE_NONE, cycle(),
     is(m.s.vote.state, QD_VOTE_HELD), is(requests(), 0))

TEST(held_vote_is_withdrawn_one_interval_before_device_timeout, follower)
{
	uint64_t since;

	peer(1)->state = QD_STATE_NONE;
	cycle();
	since = m.s.vote.hold_since_ms;
	assert_int_equal(m.s.wake_ms, since + DEVICE_TIMEOUT - INTERVAL);
	alarm_at(since + DEVICE_TIMEOUT - INTERVAL - 1 - m.tick_ms);
	assert_int_equal(requests(), 0);
	alarm_at(since + DEVICE_TIMEOUT - INTERVAL - m.tick_ms);
	assert_int_equal(m.cast, 0);
}

CASE(withdrawn_vote_is_not_held, follower, peer(1)->quorate_set = 5, cycles(2),
     peer(1)->state = QD_STATE_NONE, cycle(), is(m.s.vote.state, QD_VOTE_WITHDRAWN))
CASE(held_vote_is_cast_under_new_master, follower, peer(1)->state = QD_STATE_NONE, cycle(),
     peer_is_master(3, 6), cycle(), is(m.cast, 1), is(m.votes[0], 0))

/* device_timeout counts from the last cast, so a hold after new casts starts from zero. */
TEST(hold_time_restarts_after_new_cast, follower)
{
	for (unsigned i = 0; i < 2; i++) {
		peer(1)->state = QD_STATE_NONE;
		cycles(DEVICE_TIMEOUT / INTERVAL - 2);
		assert_int_equal(m.s.vote.state, QD_VOTE_HELD);
		peer_is_master(1, 7);
		cycles(TKO_UP + 2);
		assert_int_equal(m.cast, 1);
	}
	assert_int_equal(m.votes[0], 0);
}

TEST(vote_is_logged_only_when_it_changes, follower)
{
	cycles(5);
	assert_int_equal(m.logged[QD_LOGMSG_VOTE], 0);
	peer(1)->quorate_set = 5;
	cycles(5);
	assert_int_equal(m.logged[QD_LOGMSG_VOTE], 1);
	assert_int_equal(m.logmsg[QD_LOGMSG_VOTE].a, QD_VOTE_WITHDRAWN);
	assert_int_equal(m.logmsg[QD_LOGMSG_VOTE].b, QD_REASON_NOT_IN_QUORATE_SET);
	peer(1)->quorate_set = 7;
	cycles(5);
	assert_int_equal(m.logged[QD_LOGMSG_VOTE], 2);
}

CASE(vote_is_not_held_if_master_is_in_other_partition, follower, peer_ring(1, 77, 5),
     tick_and_read(), is(m.cast, 0))

/* ---- master_wins ---- */

CASE(vote_with_master_wins_is_not_cast_by_a_follower, follower, m.s.params.master_wins = true,
     cycles(3), is(m.votes[1], 0), is(m.cast, 0), is(m.s.vote.reason, QD_REASON_MASTER_WINS))
CASE(vote_with_master_wins_is_cast_by_the_master, master, m.s.params.master_wins = true, cycle(),
     is(m.cast, 1))
CASE(sync_answer_of_follower_is_withdrawal_with_master_wins, follower,
     m.s.params.master_wins = true, membership_changes(2, 7), is(m.cast, 0))

/* ---- Helper functions ---- */

CASE(node_votes_are_summed, follower, m.s.params.node_votes[2] = 4,
     is(node_votes(&m.s.params, 0), 0), is(node_votes(&m.s.params, 3), 2),
     is(node_votes(&m.s.params, 7), 6))

TEST(quorum_through_device_is_distinguished_from_quorum_of_nodes, follower)
{
	static const struct {
		bool quorate;
		qd_mask view;
		bool by_device;
	} rows[] = {
		{ true, 7, false },
		{ true, 3, true },
		{ true, 2, true },
		{ false, 3, false },
	};

	for (unsigned i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		m.s.guard.cs.quorate = rows[i].quorate;
		m.s.guard.cs.view = rows[i].view;
		assert_int_equal(qd_guard_quorate_by_device(&m.s.guard, &m.s.params),
				 rows[i].by_device);
	}
}
