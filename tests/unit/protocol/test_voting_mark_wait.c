/* Tests which voting marks of peers block a takeover, and for how long (qdiskd/protocol/vote.c).
 * See qdisk-rules(7), "Voting mark". */
#include "protocol_scene.h"

/* Run one cycle, and return true if node 3's voting mark would block a takeover by this node. */
static bool waits_for_3(void)
{
	cycle();
	return mark_makes_wait(&m.s, 3, m.tick_ms);
}

CASE(wait_for_one_without_mark_no, follower, assert_false(waits_for_3()))
CASE(wait_for_a_view_without_me_yes, follower, peer_votes(3, 5), assert_true(waits_for_3()))
CASE(wait_for_a_view_with_me_no, follower, peer_votes(3, 6), assert_false(waits_for_3()))

/* The local corosync has restarted since that view was formed. */
TEST(wait_for_a_view_with_my_earlier_life_yes, fresh)
{
	ring(9, 1 << 1);
	peer_ring(3, 8, 6);
	peer_votes(3, 6);
	assert_true(waits_for_3());
	m.s.ring.past = m.s.ring.first; /* no restart: the previous daemon had this ring ID */
	assert_false(waits_for_3());
}

CASE(wait_for_an_empty_view_yes, follower, peer_votes(3, 0), assert_true(waits_for_3()))
CASE(wait_for_an_evicted_voter_yes, follower, peer_votes(3, 5), evict(3, 3, PEER_LIFE(3)),
     assert_true(waits_for_3()))
CASE(wait_for_one_evicted_as_fenced_no, follower, peer_votes(3, 5), evict(3, 3, PEER_LIFE(3)),
     peer(3)->ext.flags |= QD_EXT_FENCED, assert_false(waits_for_3()))
CASE(wait_for_an_unreadable_slot_yes_without_limit, follower, m.slot[2].result = QD_SLOT_CORRUPT,
     cycles(2 * Z / I), assert_true(waits_for_3()))
CASE(wait_for_a_slot_readable_again_as_it_says, follower, m.slot[2].result = QD_SLOT_CORRUPT,
     cycles(5), m.slot[2].result = QD_SLOT_OK, assert_false(waits_for_3()))

TEST(wait_for_a_silent_voter_until_z, follower)
{
	uint64_t beat_ms;

	peer_votes(3, 5);
	cycle();
	beat_ms = m.tick_ms;
	m.beating &= ~qd_bit(3);
	cycles(Z / I - 1);
	assert_true(mark_makes_wait(&m.s, 3, beat_ms + Z - 1));
	assert_false(mark_makes_wait(&m.s, 3, beat_ms + Z));
}

/* The peer's corosync uses a longer token timeout than the local one. */
TEST(wait_for_a_voter_as_long_as_its_block_says, follower)
{
	const uint64_t mine_ms = qd_law_counted_ms(&m.s.p);
	uint64_t beat_ms;

	peer_votes(3, 5);
	peer(3)->ext.counted_ms = (uint32_t)mine_ms + 5000;
	cycle();
	beat_ms = m.tick_ms;
	m.beating &= ~qd_bit(3);
	cycles(Z / I - 1);
	assert_true(mark_makes_wait(&m.s, 3, beat_ms + Z + 5000 - 1));
	assert_false(mark_makes_wait(&m.s, 3, beat_ms + Z + 5000 + 5000 / (2 * K) + 2));
	peer(3)->ext.counted_ms = 1; /* a shorter value does not shorten the wait */
	m.beating |= qd_bit(3);
	cycle();
	assert_true(mark_makes_wait(&m.s, 3, m.tick_ms + Z - 1));
}

CASE(wait_for_a_beating_voter_without_limit, follower, peer_votes(3, 5), cycles(2 * Z / I),
     assert_true(waits_for_3()))

/* The wait for a block that is found at startup begins with that first read. */
CASE(wait_for_a_leftover_voter_z_from_the_start, fresh, peer_votes(3, 5), cycle(),
     assert_true(mark_makes_wait(&m.s, 3, m.tick_ms + Z - 1)),
     assert_false(mark_makes_wait(&m.s, 3, m.tick_ms + Z)))
CASE(wait_for_a_leftover_evicted_voter_z_from_the_start, fresh, peer_votes(3, 5),
     evict(3, 3, PEER_LIFE(3)), cycle(), assert_true(mark_makes_wait(&m.s, 3, m.tick_ms + Z - 1)),
     assert_false(mark_makes_wait(&m.s, 3, m.tick_ms + Z)))

TEST(wait_for_a_voter_z_from_its_last_beat, follower)
{
	peer_votes(3, 5);
	peer(3)->incarnation++; /* a new incarnation counts as a heartbeat */
	cycle();
	m.beating &= ~qd_bit(3);
	assert_true(mark_makes_wait(&m.s, 3, m.tick_ms + Z - 1));
	assert_false(mark_makes_wait(&m.s, 3, m.tick_ms + Z));
}

CASE(wait_for_a_slot_never_read_yes, fresh, assert_true(mark_makes_wait(&m.s, 3, m.tick_ms)))

/* The extension is lost, and the voting mark with it. */
CASE(wait_for_a_torn_block_yes, follower, peer(3)->has_ext = false, assert_true(waits_for_3()))
CASE(wait_for_a_torn_eviction_yes, follower, peer_votes(3, 4), cycle(), evict(3, 1, 0),
     peer(3)->has_ext = false, assert_true(waits_for_3()))
CASE(wait_for_a_legacy_node_no, follower, peer_is_legacy(3), assert_false(waits_for_3()))

/* The peer has a longer token timeout. Its daemon is waiting for corosync, which still reports
 * the old view. */
CASE(wait_after_a_start_is_as_long_as_a_node_without_a_daemon_may_count, follower, peer(3)->state = QD_STATE_NONE,
     peer(3)->ext.counted_ms = (uint32_t)qd_law_counted_ms(&m.s.p) + 5000, cycles(2),
     assert_true(qd_forget_ms(&m.s) >= Z + 5000))
