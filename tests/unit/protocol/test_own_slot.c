/* Tests what a node writes to its own slot, and how it reacts to finding anything else there
 * (qdiskd/protocol/own_slot.c). See qdisk-rules(7), "Own block". */
#include "protocol_scene.h"

/* ---- The block ---- */

TEST(own_block_beat_grows_with_every_write, follower)
{
	uint64_t beat = written()->ext.beat;

	cycle();
	express(50);
	assert_int_equal(written()->ext.beat, beat + 2);
}

TEST(own_block_says_who_and_where, follower)
{
	const struct qd_block *b = written();

	assert_int_equal(b->node_id, 2);
	assert_int_equal(b->writer_id, 2);
	assert_int_equal(b->incarnation, LIFE);
	assert_int_equal(b->ext.interval_ms, I);
	assert_int_equal(b->ext.tko, K);
	assert_true(qd_ring_equal(b->ext.ring, m.in.cs.ring));
	assert_int_equal(b->ext.members, 7);
	assert_string_equal(b->ext.node_name, "me");
}

CASE(own_block_without_heuristics_says_score_0_of_0, follower, is(written()->score, 0),
     is(written()->score_max, 0))
CASE(own_block_with_heuristics_says_the_score, follower, m.s.p.heuristic_count = 2, m.in.score = 3,
     m.in.score_max = 4, cycle(), is(written()->score, 3), is(written()->score_max, 4))
CASE(own_block_online_is_me_and_those_up, follower, m.beating &= ~qd_bit(3), cycles(K + 1),
     is(written()->online, qd_bit(1) | qd_bit(2)))
CASE(own_block_is_read_before_it_is_written, follower, own()->state = QD_STATE_EVICTED,
     own()->ext.victim_incarnation = LIFE, express(50), is(m.own_writes, 0))
CASE(failed_read_writes_nothing, follower, read_fails(QD_IO_ERROR), is(m.own_writes, 0))

TEST(label_replaced_writes_nothing, follower)
{
	for (unsigned i = 0; i < 3; i++)
		read_fails(QD_IO_STRANGER);
	assert_int_equal(m.own_writes, 0);
	assert_int_equal(m.noted[QD_NOTE_STRANGER], 1);
}

/* ---- Unreadable ---- */

CASE(own_slot_unreadable_is_written, follower, m.slot[1].result = QD_SLOT_CORRUPT, cycle(), is(m.own_writes, 1))
CASE(own_slot_unreadable_stands, follower, m.slot[1].result = QD_SLOT_CORRUPT, cycle(),
     is(m.votes[0] + m.votes[1], 0), is(m.s.vote.state, QD_VOTE_STANDS))

TEST(own_slot_unreadable_does_not_end_the_silence, follower)
{
	for (unsigned i = 0; i < K - 1; i++) {
		m.slot[1].result = QD_SLOT_CORRUPT;
		cycle();
	}
	assert_int_equal(m.cast, 0);
	assert_int_equal(m.s.vote.why, QD_WHY_SILENCE);
}

CASE(own_slot_torn_stands, follower, own()->has_ext = false, cycle(),
     is(m.noted[QD_NOTE_OWN_SLOT_BAD], 1), is(m.own_writes, 1), is(m.s.vote.state, QD_VOTE_STANDS))
CASE(own_slot_readable_again_casts, follower, m.slot[1].result = QD_SLOT_CORRUPT, cycle(),
     cycles(2 * K), is(m.cast, 1), is(m.votes[0], 0), is(m.noted[QD_NOTE_OWN_SLOT_BAD], 1))

/* ---- Evicted ---- */

CASE(evicted_in_my_incarnation_fences_myself, follower, evict(2, 1, LIFE), cycle(),
     is(m.self_fence, QD_FENCED_EVICTED))

/* A node that was evicted before its reboot starts normally. */
CASE(evicted_in_an_earlier_life_is_overwritten, fresh, evict(2, 1, PEER_LIFE(2)), cycle(),
     is(m.self_fence, -1), is(m.own_writes, 1))

TEST(evicted_late_in_an_earlier_life_is_overwritten, follower)
{
	/* The eviction reaches the disk after this node's own write. */
	evict(2, 1, 0x77);
	cycle();
	assert_int_equal(m.self_fence, -1);
	assert_int_equal(m.own_writes, 1);
}

CASE(evicted_by_legacy_at_start_is_overwritten, fresh, evict(2, 1, 0), own()->has_ext = false,
     cycle(), is(m.self_fence, -1))

/* This master writes extensions, so the eviction is torn and may name an earlier incarnation. */
CASE(evicted_by_a_torn_block_is_overwritten, follower, evict(2, 1, 0), own()->has_ext = false,
     cycle(), is(m.self_fence, -1), is(written()->state, QD_STATE_RUN))
CASE(evicted_by_legacy_after_my_completion_fences_myself, follower, peer_is_legacy(1), cycles(3),
     evict(2, 1, 0), own()->has_ext = false, cycle(), is(m.self_fence, QD_FENCED_EVICTED))
CASE(evicted_nothing_follows_the_self_fence, follower, evict(2, 2, LIFE), cycles(3), forget(),
     cycles(3), is(m.own_writes + m.votes[0] + m.votes[1] + m.pets, 0),
     assert_true(m.s.wake_ms == UINT64_MAX))

/* ---- Foreign and stale blocks ---- */

static void foreign(uint64_t beat)
{
	*own() = (struct qd_block){ .node_id = 2, .writer_id = 2, .state = QD_STATE_RUN,
				    .incarnation = 0xF00, .has_ext = true, .ext = { .beat = beat } };
}

/* Another writer has used this node's slot. */
CASE(legacy_19_foreign_block_casts_0_and_is_overwritten, follower, foreign(5), cycle(),
     is(m.cast, 0), is(m.own_writes, 1), is(m.noted[QD_NOTE_FOREIGN], 1), is(m.exit, -1))

/* A delayed write of an earlier incarnation looks like this. */
CASE(own_block_of_an_earlier_life_completion_late_is_survived, follower, foreign(5), cycles(2),
     foreign(5), cycles(3), is(m.exit, -1), is(m.cast, 1))
CASE(legacy_19_twin_is_found_within_two_cycles, follower, foreign(5), cycle(), foreign(6), cycle(),
     is(m.exit, QD_EXIT_TWIN), is(m.noted[QD_NOTE_TWIN], 1))
CASE(twin_seen_again_before_a_write_of_mine_completed_is_not_proof, follower, foreign(5), look(),
     write_fails(10), foreign(6), cycle(), is(m.exit, -1))
CASE(restored_copy_of_a_node_ends_at_the_first_beat_that_it_has_not_written, follower, cycle(),
     own()->ext.beat = m.s.life.beat + 1, cycle(), is(m.exit, QD_EXIT_TWIN),
     is(m.noted[QD_NOTE_TWIN], 1))
CASE(two_strangers_in_turn_are_no_twin, follower, foreign(5), cycle(), foreign(6),
     own()->incarnation = 0xF01, cycle(), is(m.exit, -1))
CASE(own_earlier_block_at_start_is_no_stranger, fresh, foreign(5), cycle(), is(m.noted[QD_NOTE_FOREIGN], 0))
CASE(legacy_19_other_state_by_another_writer_casts_0, follower, own()->writer_id = 3,
     own()->state = QD_STATE_INIT, cycle(), is(m.cast, 0), is(m.s.vote.why, QD_WHY_FOREIGN))
CASE(own_beat_older_than_completed_is_written_anew, follower, cycle(), own()->ext.beat--, forget(),
     cycle(), is(m.own_writes, 1), is(m.noted[QD_NOTE_OWN_STALE], 1))

TEST(own_beat_older_than_completed_ends_no_silence, follower)
{
	uint64_t since;

	cycle();
	since = m.s.life.completed_start_ms;
	own()->ext.beat--;
	cycle();
	assert_int_equal(m.s.life.completed_start_ms, since);
}

CASE(own_beat_older_than_completed_is_said_once, follower, cycle(), own()->ext.beat--, cycles(3),
     is(m.noted[QD_NOTE_OWN_STALE], 1), own()->ext.beat = m.s.life.beat, cycle(), own()->ext.beat--,
     cycle(), is(m.noted[QD_NOTE_OWN_STALE], 2))
CASE(own_beat_older_than_completed_says_nothing_of_peers, follower, m.beating &= ~qd_bit(3),
     own()->ext.beat--, cycle(), is(m.s.member[2].missed, 0))
