/* Tests when dead peers are fenced, how failures are retried, and how results are recorded
 * (qdiskd/protocol/fence.c and qdiskd/protocol/eviction.c). See qdisk-rules(7), "Fencing". */
#include "protocol_scene.h"

CASE(fence_without_quorum_waits, master, m.stays_quorate = true, m.in.cs.quorate = false,
     silent(3, 2 * K), is(m.fences + m.evictions, 0), m.in.cs.quorate = true, cycle(),
     is(m.evicted, qd_bit(3)), is(m.fences, 1))
CASE(fence_none_configured_fences_nobody, master, m.s.p.fencing = false, silent(3, 2 * K), is(m.fences, 0))
CASE(fence_under_way_is_not_started_twice, bereaved, cycles(10 * K), is(m.fences, 1))
CASE(fence_that_fails_is_retried_after_a_pause, bereaved,
     fencing_ends(3, PEER_LIFE(3), QD_FENCE_FAILED), cycles(1000 / I), is(m.fences, 1), cycle(),
     is(m.fences, 2))

TEST(fence_pauses_grow_to_a_minute, bereaved)
{
	uint64_t pause = 0, before;

	for (unsigned i = 0; i < 12; i++) {
		before = pause;
		fencing_ends(3, PEER_LIFE(3), QD_FENCE_FAILED);
		pause = m.note[QD_NOTE_FENCE_FAILED].a;
		assert_true(pause >= 2 * before || pause == 60000);
		cycles((unsigned)(pause / I) + 1);
		assert_int_equal(m.fences, i + 2);
	}
	assert_int_equal(pause, 60000);
}

TEST(evict_fencing_that_fails_in_a_later_life_pauses, bereaved)
{
	alarm_at(L2); /* this node starts a new incarnation */
	m.tick_ms += L2;
	cycles(2);
	fencing_ends(3, PEER_LIFE(3), QD_FENCE_FAILED);
	assert_in_range(m.note[QD_NOTE_FENCE_FAILED].a, 1000, 60000);
}

CASE(fence_with_success_is_over, bereaved, fencing_ends(3, PEER_LIFE(3), QD_FENCE_SUCCESS),
     cycles(10 * K), is(m.fences, 1), is(m.noted[QD_NOTE_FENCE_OK], 1))

/* An administrator can unfence a running node at any time, so Pacemaker must not be told later
 * that the node is still cut off. */
CASE(storage_fencing_is_forgotten_if_the_node_runs_on_without_eviction, master,
     fencing_ends(3, PEER_LIFE(3), QD_FENCE_LOCKED), is(qd_fence_ask(&m.s, 3, false), QD_ASK_LOCKED),
     cycles(2), is(qd_fence_ask(&m.s, 3, false), QD_ASK_MAY))

/* Shared storage is safe, so Pacemaker may start the services. For every other purpose the node
 * counts as not fenced. */
TEST(fence_that_only_locks_out_is_over_and_the_node_is_not_dead, bereaved)
{
	fencing_ends(3, PEER_LIFE(3), QD_FENCE_LOCKED);
	cycles(10 * K);
	assert_int_equal(m.fences, 1);
	assert_int_equal(m.noted[QD_NOTE_FENCE_LOCKED], 1);
	assert_int_equal(qd_fence_ask(&m.s, 3, false), QD_ASK_LOCKED);
	assert_int_equal(qd_fence_ask(&m.s, 3, true), QD_ASK_UNARMED);
	assert_false(m.eviction.ext.flags & QD_EXT_FENCED);
	assert_int_equal(written()->ext.fence_result, QD_FENCE_SUCCESS);
	writes_again(PEER_LIFE(3));
	cycle();
	assert_int_equal(m.noted[QD_NOTE_FENCE_LIED], 0);
}

/* The result in the master's own block would be lost if the master died. */
TEST(fence_with_success_is_written_into_the_eviction, bereaved)
{
	fencing_ends(3, PEER_LIFE(3), QD_FENCE_SUCCESS);
	cycle();
	assert_int_equal(m.evictions, 2);
	assert_true(m.eviction.ext.flags & QD_EXT_FENCED);
	assert_int_equal(m.eviction.ext.victim_incarnation, PEER_LIFE(3));
	cycles(3);
	assert_int_equal(m.evictions, 2);
}

CASE(fence_with_success_is_in_my_block, bereaved, fencing_ends(3, PEER_LIFE(3), QD_FENCE_SUCCESS),
     cycle(), is(written()->ext.fence_victim, 3), is(written()->ext.fence_result, QD_FENCE_SUCCESS),
     assert_in_range(written()->ext.fence_wall_s, m.tick_ms / 1000 - 1, m.tick_ms / 1000))
CASE(fence_of_another_incarnation_does_not_count, bereaved,
     fencing_ends(3, 0xBEEF, QD_FENCE_SUCCESS), assert_false(see(3)->fenced))
CASE(fence_result_for_a_stranger_is_ignored, bereaved, fencing_ends(64, 1, QD_FENCE_SUCCESS),
     fencing_ends(0, 1, QD_FENCE_FAILED), fencing_ends(1, LIFE, QD_FENCE_SUCCESS),
     is(m.s.fenced.victim, 0))
CASE(fence_undefined_is_not_retried, bereaved, fencing_ends(3, PEER_LIFE(3), QD_FENCE_UNDEFINED),
     cycles(10 * K), is(m.fences, 1), is(m.noted[QD_NOTE_FENCE_UNDEFINED], 1))
CASE(fence_of_a_node_that_came_back_is_dropped, bereaved,
     fencing_ends(3, PEER_LIFE(3), QD_FENCE_FAILED), writes_again(0xBEEF), m.beating |= qd_bit(3),
     cycles(10 * K), is(m.fences, 1), is(m.noted[QD_NOTE_FENCE_DROPPED], 1))

/* Node 3 comes back as a new incarnation while it is being fenced, and dies again. */
static void next_incarnation_dies(void)
{
	writes_again(0xBEEF);
	m.beating |= qd_bit(3);
	cycles(U + 2);
	assert_int_equal(m.fences, 1);
	silent(3, K + 1);
	assert_int_equal(m.fences, 2);
	assert_int_equal(m.fenced_incarnation, 0xBEEF);
}

CASE(fence_of_the_next_incarnation_begins_anew, bereaved, next_incarnation_dies(),
     is(m.note[QD_NOTE_FENCE_START].a, 1))
CASE(fence_of_the_next_incarnation_waits_for_no_pause, bereaved,
     fencing_ends(3, PEER_LIFE(3), QD_FENCE_FAILED), m.s.member[2].fence_next_ms += 60000,
     next_incarnation_dies())
CASE(fence_of_the_next_incarnation_is_tried_without_means_too, bereaved,
     fencing_ends(3, PEER_LIFE(3), QD_FENCE_UNDEFINED), next_incarnation_dies())
CASE(fence_is_not_begun_while_stopping, master, silent(3, K), m.in.cs.registered = true,
     event(QD_EV_STOP, 50), cycle(), is(m.fences, 0))

/* Node 1 is about to bid. Only the voting mark of node 3, which has died, will hold it back. */
static void held_bidder(void)
{
	no_master(1, 3);
	peer_votes(3, qd_bit(3));
	peer_ring(3, 9, qd_bit(3));
	ring(2, 3);
	m.acking = qd_bit(2);
	m.beating &= ~qd_bit(3);
}

CASE(fence_by_a_bidder_held_by_the_dead_is_begun, master, held_bidder(), cycles(K + 1 + 2 * M),
     is(m.s.role, QD_STATE_RUN), is(m.fenced, qd_bit(3)), is(m.evictions, 0))

TEST(fence_by_a_bidder_not_before_m_cycles, master)
{
	held_bidder();
	peer(2)->state = QD_STATE_MASTER; /* prevents bids until node 3 is dead */
	cycles(K + 2);
	peer(2)->state = QD_STATE_RUN;
	cycles(M);
	assert_int_equal(m.fences, 0);
}

CASE(fence_by_a_bidder_needs_all_acks, master, held_bidder(), m.acking = 0,
     peer_bids(2, 1)->ext.flags |= QD_EXT_HELD_BACK, cycles(K + 1 + 2 * M), is(m.fences, 0))
CASE(fence_by_a_bidder_of_one_not_dead_never, master, held_bidder(), m.beating |= qd_bit(3),
     cycles(3 * K), is(m.fences, 0), assert_int_not_equal(m.s.role, QD_STATE_MASTER))

/* Node 2 is alive but not running, and may still vote in a partition without this node. */
TEST(fence_by_a_bidder_held_by_a_living_one_too_waits, master)
{
	held_bidder();
	peer(2)->state = QD_STATE_NONE;
	peer_ring(2, 9, qd_bit(2) | qd_bit(3));
	peer_votes(2, qd_bit(2) | qd_bit(3));
	ring(2, 1);
	cycles(3 * K);
	assert_int_equal(m.fences, 0);
	peer(2)->ext.flags &= ~(uint32_t)QD_EXT_VOTING;
	cycles(2);
	assert_int_equal(m.fenced, qd_bit(3));
}

CASE(fence_by_a_bidder_that_only_locks_out_leaves_it_waiting, master, held_bidder(),
     cycles(K + 1 + 2 * M), fencing_ends(3, PEER_LIFE(3), QD_FENCE_LOCKED), cycles(2),
     is(m.s.role, QD_STATE_RUN))

TEST(fence_by_a_bidder_with_success_makes_it_master, master)
{
	held_bidder();
	cycles(K + 1 + 2 * M);
	fencing_ends(3, PEER_LIFE(3), QD_FENCE_SUCCESS);
	cycle();
	assert_int_equal(m.s.role, QD_STATE_MASTER);
	cycle();
	assert_true(m.eviction.ext.flags & QD_EXT_FENCED);
}
