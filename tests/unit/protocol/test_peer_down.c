/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests how a peer's state changes for reasons other than missed heartbeats: a new incarnation,
 * an unreadable slot, an eviction, or a leftover block (qdiskd/core/protocol/peer.c). See
 * doc/protocol.txt, "Peer states". */
#include "protocol_scene.h"

static void corrupt(uint32_t id, bool is)
{
	m.slot[id - 1].result = is ? QD_SLOT_CORRUPT : QD_SLOT_OK;
}

/* ---- Down ---- */

CASE(peer_is_down_after_changing_to_state_none, follower, peer(3)->state = QD_STATE_NONE, cycle(),
     assert_false(peer_state(3)->up), is(m.logged[QD_LOGMSG_NODE_SHUTDOWN], 1))
CASE(peer_is_down_after_changing_incarnation, follower, peer(3)->incarnation++,
     peer(3)->ext.heartbeat_seq = 1, cycle(), assert_false(peer_state(3)->up))
CASE(new_incarnation_of_peer_restarts_heartbeat_count, follower, peer(3)->incarnation++,
     cycles(TKO_UP), assert_false(peer_state(3)->up), cycle(), assert_true(peer_state(3)->up))
CASE(new_incarnation_of_peer_ends_its_timeout, follower, stop_heartbeats(3, TKO + 1),
     assert_true(peer_state(3)->timed_out), peer(3)->incarnation++, immediate_cycle(50),
     assert_false(peer_state(3)->timed_out))

/* An incarnation that differs from the one found at startup counts as a heartbeat. */
CASE(new_incarnation_after_leftover_block_counts_as_heartbeat, fresh, peer(3)->state = QD_STATE_RUN,
     cycles(3), assert_false(peer_state(3)->heartbeat_seen), peer(3)->incarnation++, cycle(),
     assert_true(peer_state(3)->heartbeat_seen))

/* Even a quick restart is recognized as a new incarnation. */
TEST(legacy_18_quick_restart_of_peer_is_detected, follower)
{
	peer(3)->incarnation++; /* with the same timestamp and sequence number */
	m.heartbeating &= ~qd_bit(3);
	cycle();
	assert_int_equal(m.logged[QD_LOGMSG_NODE_DOWN], 1);
}

/* ---- Unreadable slots ---- */

/* An unreadable slot affects only its own node. */
CASE(legacy_03_unreadable_slot_is_miss_of_its_node_only, follower, corrupt(3, true), cycle(),
     is(peer_state(3)->missed, 1), is(peer_state(1)->missed, 0))
CASE(legacy_03_unreadable_slot_of_follower_does_not_affect_vote, follower, corrupt(3, true),
     cycles(3 * TKO), is(m.votes[0], 0), is(m.votes[1], 3 * TKO))
CASE(legacy_03_one_bad_read_of_master_slot_does_not_affect_vote, follower, corrupt(1, true),
     cycle(), corrupt(1, false), cycle(), is(m.votes[0], 0), is(m.self_fence, -1))

TEST(legacy_03_slots_of_unconfigured_nodes_are_ignored, follower)
{
	/* Slots 4 to 64 always hold garbage. Make one of them look like a live master. */
	m.slot[40] = m.slot[0];
	for (unsigned i = 0; i < TKO; i++) {
		m.slot[40].block.node_id = m.slot[40].block.writer_id = 41;
		m.slot[40].block.ext.heartbeat_seq++;
		cycle();
	}
	assert_int_equal(m.votes[0], 0);
	assert_int_equal(m.s.up, qd_bit(1) | qd_bit(3));
}

CASE(peer_does_not_time_out_if_slot_was_never_readable, fresh, corrupt(3, true), cycles(3 * TKO),
     assert_false(peer_state(3)->timed_out), is(m.logged[QD_LOGMSG_SLOT_BAD], 1))
CASE(peer_stays_up_if_slot_is_readable_again_in_time, follower, corrupt(3, true), cycles(TKO),
     corrupt(3, false), cycle(), assert_true(peer_state(3)->up), is(peer_state(3)->missed, 0),
     is(m.logged[QD_LOGMSG_SLOT_GOOD], 1))
CASE(peer_is_down_if_slot_is_unreadable_for_more_than_tko_updates, follower, corrupt(3, true),
     cycles(TKO + 1), assert_false(peer_state(3)->up))

/* Heartbeats that were written after the last successful read could not be seen. */
CASE(timeout_counts_from_last_good_read_if_slot_becomes_unreadable, follower,
     stop_heartbeats(3, TKO - 1), corrupt(3, true), cycles(TKO - 1),
     assert_false(peer_state(3)->timed_out), cycle(), assert_true(peer_state(3)->timed_out))

/* One garbled read postpones the timeout only until the next read. */
CASE(one_bad_read_postpones_timeout_only_until_next_read, follower, stop_heartbeats(3, TKO),
     corrupt(3, true), cycle(), assert_false(peer_state(3)->timed_out), corrupt(3, false),
     stop_heartbeats(3, 1), assert_true(peer_state(3)->timed_out))

/* ---- Evictions and leftover blocks ---- */

/* Only a master's eviction is permanent. A follower's timeout ends with the next heartbeat. */
CASE(timed_out_peer_comes_up_again_on_follower_when_heartbeats_resume, follower,
     stop_heartbeats(3, TKO + 1), m.heartbeating |= qd_bit(3), cycles(TKO_UP + 1),
     assert_true(peer_state(3)->up), assert_false(peer_state(3)->timed_out))

/* The master is not CMAN, so its write was meant for a CMAN daemon and has landed late. It may hide
 * a voting mark. */
CASE(delayed_overwrite_of_upgraded_peer_counts_as_unreadable, follower, cycles(3),
     evict_by_overwriting(3, 1), cycle(), assert_false(m.s.peer[2].readable),
     is(m.s.peer[2].eviction, QD_EVICTION_NONE))
CASE(peer_is_down_when_its_eviction_is_read, follower, evict(3, 1, PEER_INCARNATION(3)), cycles(3),
     assert_false(peer_state(3)->up), is(m.logged[QD_LOGMSG_NODE_EVICTED], 1),
     is(m.logmsg[QD_LOGMSG_NODE_EVICTED].node, 3))

/* All nodes treat the peer as undead until it has a new incarnation. */
CASE(legacy_35_undead_is_not_up_for_a_follower, follower, evict(3, 1, PEER_INCARNATION(3)), cycle(),
     writes_again(PEER_INCARNATION(3)), m.heartbeating |= qd_bit(3), cycles(3 * TKO),
     assert_false(peer_state(3)->up))
CASE(legacy_35_undead_peer_is_up_in_new_incarnation, follower, evict(3, 1, PEER_INCARNATION(3)),
     cycle(), writes_again(0xBEEF), m.heartbeating |= qd_bit(3), cycles(TKO_UP + 1),
     assert_true(peer_state(3)->up))
CASE(eviction_of_earlier_incarnation_does_not_make_peer_undead, follower, evict(3, 1, 0x5), cycle(),
     writes_again(PEER_INCARNATION(3)), m.heartbeating |= qd_bit(3), cycles(TKO_UP + 2),
     assert_true(peer_state(3)->up))

/* An eviction by CMAN carries the master's incarnation, not the victim's. */
TEST(legacy_35_undead_peer_is_not_up_after_cman_eviction, follower)
{
	struct qd_status_ext ext = peer(3)->ext;

	peer_is_cman(1);
	cycles(2);
	evict_by_overwriting(3, 1);
	cycle();
	peer(3)->has_ext = true;
	peer(3)->ext = ext;
	writes_again(PEER_INCARNATION(3));
	m.heartbeating |= qd_bit(3);
	cycles(3 * TKO);
	assert_false(peer_state(3)->up);
}

TEST(undead_master_is_not_live, follower)
{
	struct qd_block live = *peer(1);

	evict(1, 3, PEER_INCARNATION(1));
	cycle();
	live.ext.heartbeat_seq += 2;
	*peer(1) = live;
	m.heartbeating |= qd_bit(1);
	cycles(3);
	assert_int_not_equal(m.s.master, 1);
}

/* A block that is left over from an earlier incarnation does not show a live node. */
TEST(legacy_05_leftover_running_block_is_neither_up_nor_timed_out, fresh)
{
	peer(3)->state = QD_STATE_RUN; /* but it never writes a heartbeat */
	cycles(5 * TKO);
	assert_false(peer_state(3)->up);
	assert_false(peer_state(3)->timed_out);
}

CASE(legacy_05_leftover_master_block_does_not_count_as_master, fresh,
     peer(1)->state = QD_STATE_MASTER, peer(1)->quorate_set = 7, cycles(3), is(m.s.master, 0),
     is(m.s.elect.last_master, 0))
