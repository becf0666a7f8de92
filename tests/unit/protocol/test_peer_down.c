/* Tests how a peer's state changes for reasons other than missed heartbeats: a new incarnation,
 * an unreadable slot, an eviction, or a leftover block (qdiskd/protocol/peer.c). See
 * qdisk-rules(7), "Members". */
#include "protocol_scene.h"

static void corrupt(uint32_t id, bool is)
{
	m.slot[id - 1].result = is ? QD_SLOT_CORRUPT : QD_SLOT_OK;
}

/* ---- Down ---- */

CASE(member_goes_to_none_is_down, follower, peer(3)->state = QD_STATE_NONE, cycle(),
     assert_false(see(3)->up), is(m.noted[QD_NOTE_NODE_SHUTDOWN], 1))
CASE(member_new_incarnation_is_down, follower, peer(3)->incarnation++, peer(3)->ext.beat = 1,
     cycle(), assert_false(see(3)->up))
CASE(member_new_incarnation_counts_from_nothing, follower, peer(3)->incarnation++, cycles(U),
     assert_false(see(3)->up), cycle(), assert_true(see(3)->up))
CASE(member_new_incarnation_of_the_dead_is_alive, follower, silent(3, K + 1),
     assert_true(see(3)->silent), peer(3)->incarnation++, express(50), assert_false(see(3)->silent))

/* An incarnation that differs from the one found at startup counts as a heartbeat. */
CASE(member_new_incarnation_of_a_leftover_is_seen_beating, fresh, peer(3)->state = QD_STATE_RUN,
     cycles(3), assert_false(see(3)->beating), peer(3)->incarnation++, cycle(),
     assert_true(see(3)->beating))

/* Even a quick restart is recognized as a new incarnation. */
TEST(legacy_18_quick_restart_is_seen, follower)
{
	peer(3)->incarnation++; /* with the same timestamp and sequence number */
	m.beating &= ~qd_bit(3);
	cycle();
	assert_int_equal(m.noted[QD_NOTE_NODE_DOWN], 1);
}

/* ---- Unreadable slots ---- */

/* An unreadable slot affects only its own node. */
CASE(legacy_03_bad_slot_is_a_miss_of_its_node_only, follower, corrupt(3, true), cycle(),
     is(see(3)->missed, 1), is(see(1)->missed, 0))
CASE(legacy_03_bad_slot_of_a_follower_costs_no_vote, follower, corrupt(3, true), cycles(3 * K),
     is(m.votes[0], 0), is(m.votes[1], 3 * K))
CASE(legacy_03_one_bad_read_of_the_masters_slot_costs_no_vote, follower, corrupt(1, true), cycle(),
     corrupt(1, false), cycle(), is(m.votes[0], 0), is(m.self_fence, -1))

TEST(legacy_03_slots_of_strangers_concern_nobody, follower)
{
	/* Slots 4 to 64 always hold garbage. Make one of them look like a live master. */
	m.slot[40] = m.slot[0];
	for (unsigned i = 0; i < K; i++) {
		m.slot[40].block.node_id = m.slot[40].block.writer_id = 41;
		m.slot[40].block.ext.beat++;
		cycle();
	}
	assert_int_equal(m.votes[0], 0);
	assert_int_equal(m.s.up, qd_bit(1) | qd_bit(3));
}

CASE(member_unreadable_since_start_misses_nothing, fresh, corrupt(3, true), cycles(3 * K),
     assert_false(see(3)->silent), is(m.noted[QD_NOTE_SLOT_BAD], 1))
CASE(member_readable_again_is_believed, follower, corrupt(3, true), cycles(K), corrupt(3, false),
     cycle(), assert_true(see(3)->up), is(see(3)->missed, 0), is(m.noted[QD_NOTE_SLOT_GOOD], 1))
CASE(member_unreadable_beyond_k_is_not_up, follower, corrupt(3, true), cycles(K + 1), assert_false(see(3)->up))

/* Heartbeats that were written after the last successful read could not be seen. */
CASE(member_unreadable_after_misses_is_dead_only_after_k_more, follower, silent(3, K - 1),
     corrupt(3, true), cycles(K - 1), assert_false(see(3)->silent), cycle(),
     assert_true(see(3)->silent))

/* One garbled read postpones the timeout only until the next read. */
CASE(member_silent_with_one_bad_look_is_dead_at_the_next, follower, silent(3, K), corrupt(3, true),
     cycle(), assert_false(see(3)->silent), corrupt(3, false), silent(3, 1),
     assert_true(see(3)->silent))

/* ---- Evictions and leftover blocks ---- */

/* Only a master's eviction is permanent. A follower's timeout ends with the next heartbeat. */
CASE(member_silent_at_a_follower_counts_anew_at_its_next_beat, follower, silent(3, K + 1),
     m.beating |= qd_bit(3), cycles(U + 1), assert_true(see(3)->up), assert_false(see(3)->silent))

/* A torn eviction has lost its victim's incarnation, so the slot counts as unreadable. */
CASE(member_eviction_torn_is_unreadable, follower, cycles(3), evict(3, 1, 0),
     peer(3)->has_ext = false, cycle(), assert_false(m.s.member[2].readable),
     assert_false(m.s.member[2].evicted))
CASE(member_eviction_seen_is_down, follower, evict(3, 1, PEER_LIFE(3)), cycles(3),
     assert_false(see(3)->up), is(m.noted[QD_NOTE_NODE_EVICTED], 1),
     is(m.note[QD_NOTE_NODE_EVICTED].node, 3))

/* All nodes treat the peer as undead until it has a new incarnation. */
CASE(legacy_35_undead_is_not_up_for_a_follower, follower, evict(3, 1, PEER_LIFE(3)), cycle(),
     writes_again(PEER_LIFE(3)), m.beating |= qd_bit(3), cycles(3 * K), assert_false(see(3)->up))
CASE(legacy_35_undead_is_up_in_a_new_incarnation, follower, evict(3, 1, PEER_LIFE(3)), cycle(),
     writes_again(0xBEEF), m.beating |= qd_bit(3), cycles(U + 1), assert_true(see(3)->up))
CASE(member_eviction_of_an_earlier_life_makes_nobody_undead, follower, evict(3, 1, 0x5), cycle(),
     writes_again(PEER_LIFE(3)), m.beating |= qd_bit(3), cycles(U + 2), assert_true(see(3)->up))

/* An eviction by CMAN carries the master's incarnation, not the victim's. */
TEST(legacy_35_undead_by_a_legacy_eviction_is_not_up, follower)
{
	struct qd_status_ext ext = peer(3)->ext;

	peer_is_legacy(1);
	cycles(2);
	evict(3, 1, 0);
	peer(3)->has_ext = false;
	peer(3)->incarnation = peer(1)->incarnation;
	memset(&peer(3)->ext, 0, sizeof(ext));
	cycle();
	peer(3)->has_ext = true;
	peer(3)->ext = ext;
	writes_again(PEER_LIFE(3));
	m.beating |= qd_bit(3);
	cycles(3 * K);
	assert_false(see(3)->up);
}

TEST(undead_master_is_not_live, follower)
{
	struct qd_block live = *peer(1);

	evict(1, 1, PEER_LIFE(1));
	cycle();
	live.ext.beat += 2;
	*peer(1) = live;
	m.beating |= qd_bit(1);
	cycles(3);
	assert_int_not_equal(m.s.master, 1);
}

/* A block that is left over from an earlier incarnation does not show a live node. */
TEST(legacy_05_leftover_running_block_is_nobody, fresh)
{
	peer(3)->state = QD_STATE_RUN; /* but it never writes a heartbeat */
	cycles(5 * K);
	assert_false(see(3)->up);
	assert_false(see(3)->silent);
}

CASE(legacy_05_leftover_master_block_is_no_master, fresh, peer(1)->state = QD_STATE_MASTER,
     peer(1)->master_mask = 7, cycles(3), is(m.s.master, 0), is(m.s.elect.last_master, 0))
