/* Tests when a node casts, holds and withdraws the vote, with and without master_wins
 * (qdiskd/protocol/vote.c). See qdisk-rules(7), "Vote". */
#include "protocol_scene.h"

/* ---- Casting and withdrawing ---- */

CASE(vote_read_and_write_completed_casts_1, follower, cycles(3), is(m.votes[1], 3), is(m.votes[0], 0))
CASE(vote_request_names_ring_and_cycle, follower, cycle(),
     assert_true(qd_ring_equal(m.vote.vote.ring, m.in.cs.ring)),
     assert_true(m.vote.vote.good_until_ms >= m.tick_ms + I))

TEST(vote_mark_has_completed_before_the_first_1, fresh)
{
	peer_is_master(1, 7);
	for (unsigned i = 0; i < 2 * K; i++) {
		look();
		if (!(m.s.own.block.ext.flags & QD_EXT_VOTING))
			assert_int_equal(m.votes[1], 0);
		write_done(10);
		if (m.votes[1])
			break;
	}
	assert_int_equal(m.votes[1], 1);
	assert_true(m.slot[1].block.ext.flags & QD_EXT_VOTING);
	assert_int_equal(m.slot[1].block.ext.view, 7);
}

CASE(vote_without_my_seat_in_the_mask_casts_0, follower, peer(1)->master_mask = 5, cycle(),
     is(m.cast, 0), is(m.s.vote.why, QD_WHY_NOT_IN_MASK))

/* The vote is withdrawn in the same step in which the node loses its eligibility. */
CASE(legacy_27_no_longer_in_the_mask_casts_0_at_once, follower, peer(1)->master_mask = 5, look(),
     is(m.votes[0], 1))
CASE(vote_for_a_master_that_shows_another_ring_casts_0, follower, peer_ring(1, 77, 7), cycle(),
     is(m.cast, 0), is(m.s.vote.why, QD_WHY_OTHER_RING))
CASE(vote_for_a_legacy_master_needs_its_mask_alone, follower, peer(1)->has_ext = false,
     memset(&peer(1)->ext, 0, sizeof(peer(1)->ext)), cycles(2), is(m.cast, 1), is(m.votes[0], 0))
CASE(vote_with_two_masters_casts_0, follower, peer_is_master(3, 7), cycle(), is(m.cast, 0),
     is(m.s.vote.why, QD_WHY_TWO_MASTERS))
CASE(vote_of_the_master_is_cast, master, cycle(), is(m.cast, 1))

/* Another master may have been elected while this one had no vote. */
TEST(vote_of_a_master_that_has_none_waits_for_the_marks_of_others, master)
{
	ring(9, 3);
	peer_ring(3, 8, 4);
	peer_votes(3, 4);
	m.s.vote.cast = false;
	forget();
	cycles(2);
	assert_int_equal(m.votes[1], 0);
	assert_int_equal(m.s.vote.why, QD_WHY_MAY_BE_QUORATE);
	peer(3)->ext.flags = 0;
	cycles(2);
	assert_int_not_equal(m.votes[1], 0);
}

/* Other nodes may still count this node's previous corosync as a member. */
TEST(vote_alone_waits_for_z_after_the_start_of_corosync, fresh)
{
	const uint64_t start_ms = m.tick_ms;

	ring(9, 1 << 1);
	m.beating = m.following = 0;
	while (m.votes[1] == 0 && m.tick_ms < start_ms + 2 * Z)
		cycle();
	assert_in_range(m.tick_ms - start_ms, Z, Z + 3 * I);
}

/* The CMAN node may have restarted too, and cannot report that. Node 1 may still count both. */
CASE(vote_beside_one_of_2011_waits_as_long, fresh, ring(9, 6), peers_are(4, QD_STATE_RUN), peer_is_legacy(3),
     m.beating = 4, cycles(5), is(m.s.up, 4), is(count_before(&m.s, m.tick_ms), 1))

/* Both peers were fenced, so nothing that starts there later can count the previous corosync. */
TEST(vote_alone_stays_when_nodes_that_were_off_start, fresh)
{
	ring(9, 1 << 1);
	m.beating = m.following = 0;
	cycle();
	for (uint32_t id = 1; id <= 3; id += 2)
		fencing_ends(id, PEER_LIFE(id), QD_FENCE_SUCCESS);
	for (const uint64_t start_ms = m.tick_ms; m.votes[1] == 0 && m.tick_ms < start_ms + Z / 2;)
		cycle();
	assert_int_not_equal(m.votes[1], 0);
	forget();
	for (uint32_t id = 1; id <= 3; id += 2) {
		peer(id)->incarnation++;
		peer(id)->state = QD_STATE_INIT;
		peer_ring(id, 1, qd_bit(id));
	}
	m.beating = 5;
	cycles(5);
	assert_int_equal(m.votes[0], 0);
	assert_int_equal(m.votes[1], 5);
}

CASE(vote_0_is_repeated_in_each_cycle, follower, peer(1)->master_mask = 5, cycle(), forget(),
     cycles(5), is(m.votes[0], 5))
CASE(vote_corosync_gone_requests_nothing, follower, m.in.cs.connected = false, cycles(3),
     is(requests(), 0), is(m.s.vote.state, QD_VOTE_NONE))
CASE(vote_corosync_stalled_requests_nothing, follower, m.in.cs.stalled = true, cycles(3), is(requests(), 0))
CASE(vote_after_a_stall_begins_with_0, follower, m.in.cs.stalled = true, cycle(),
     m.in.cs.stalled = false, event(QD_EV_RING, 50), is(m.cast, 0))

/* ---- Holding ---- */

CASE(vote_of_a_dead_master_holds, follower, m.beating &= ~qd_bit(1), cycles(K), forget(), cycle(),
     is(m.s.vote.state, QD_VOTE_HOLDS), is(requests(), 0))
CASE(vote_of_a_master_that_left_holds, follower, peer(1)->state = QD_STATE_NONE, cycle(),
     is(m.s.vote.state, QD_VOTE_HOLDS), is(requests(), 0))

TEST(vote_held_for_v_less_i_casts_0, follower)
{
	uint64_t since;

	peer(1)->state = QD_STATE_NONE;
	cycle();
	since = m.s.vote.hold_since_ms;
	assert_int_equal(m.s.wake_ms, since + V - I);
	alarm_at(since + V - I - 1 - m.tick_ms);
	assert_int_equal(requests(), 0);
	alarm_at(since + V - I - m.tick_ms);
	assert_int_equal(m.cast, 0);
}

CASE(vote_not_cast_before_is_not_held, follower, peer(1)->master_mask = 5, cycles(2),
     peer(1)->state = QD_STATE_NONE, cycle(), is(m.s.vote.state, QD_VOTE_CASTS_0))
CASE(vote_held_then_a_new_master_casts_1, follower, peer(1)->state = QD_STATE_NONE, cycle(),
     peer_is_master(3, 6), cycle(), is(m.cast, 1), is(m.votes[0], 0))

/* device_timeout counts from the last cast, so a hold after new casts starts from zero. */
TEST(vote_held_twice_counts_from_the_second, follower)
{
	for (unsigned i = 0; i < 2; i++) {
		peer(1)->state = QD_STATE_NONE;
		cycles(V / I - 2);
		assert_int_equal(m.s.vote.state, QD_VOTE_HOLDS);
		peer_is_master(1, 7);
		cycles(U + 2);
		assert_int_equal(m.cast, 1);
	}
	assert_int_equal(m.votes[0], 0);
}

TEST(vote_is_noted_when_it_changes_only, follower)
{
	cycles(5);
	assert_int_equal(m.noted[QD_NOTE_VOTE], 0);
	peer(1)->master_mask = 5;
	cycles(5);
	assert_int_equal(m.noted[QD_NOTE_VOTE], 1);
	assert_int_equal(m.note[QD_NOTE_VOTE].a, QD_VOTE_CASTS_0);
	assert_int_equal(m.note[QD_NOTE_VOTE].b, QD_WHY_NOT_IN_MASK);
	peer(1)->master_mask = 7;
	cycles(5);
	assert_int_equal(m.noted[QD_NOTE_VOTE], 2);
}

CASE(vote_of_a_master_in_another_ring_is_not_held, follower, peer_ring(1, 77, 5), look(), is(m.cast, 0))

/* ---- master_wins ---- */

CASE(vote_with_master_wins_is_not_cast_by_a_follower, follower, m.s.p.master_wins = true, cycles(3),
     is(m.votes[1], 0), is(m.cast, 0), is(m.s.vote.why, QD_WHY_MASTER_WINS))
CASE(vote_with_master_wins_is_cast_by_the_master, master, m.s.p.master_wins = true, cycle(), is(m.cast, 1))
CASE(vote_with_master_wins_answers_0_to_a_ring, follower, m.s.p.master_wins = true,
     ring_comes(2, 7), is(m.cast, 0))

/* ---- Helper functions ---- */

CASE(node_votes_are_summed, follower, m.s.p.node_votes[2] = 4, is(node_votes(&m.s.p, 0), 0),
     is(node_votes(&m.s.p, 3), 2), is(node_votes(&m.s.p, 7), 6))

TEST(quorate_by_device_is_told_from_quorate_by_nodes, follower)
{
	static const struct {
		bool connected, quorate;
		qd_mask view;
		bool by_device;
	} rows[] = {
		{ true, true, 7, false }, { true, true, 3, true }, { true, true, 2, true },
		{ true, false, 3, false }, { false, true, 3, false },
	};

	for (unsigned i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		m.s.cs.connected = rows[i].connected;
		m.s.cs.quorate = rows[i].quorate;
		m.s.cs.view = rows[i].view;
		assert_int_equal(quorate_by_device(&m.s), rows[i].by_device);
	}
}
