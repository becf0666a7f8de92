/* Tests which peers a master evicts, when it does so, and what the eviction contains
 * (qdiskd/protocol/eviction.c). See qdisk-rules(7), "Death" and "Evictions". */
#include "protocol_scene.h"

static void corrupt(uint32_t id) { m.slot[id - 1].result = QD_SLOT_CORRUPT; }

/* ---- Eviction ---- */

CASE(evict_missed_k_is_left_alone, master, silent(3, K), is(m.evictions + m.kills + m.fences, 0))
CASE(evict_missed_more_than_k_is_evicted_and_fenced, master, silent(3, K + 1),
     is(m.evicted, qd_bit(3)), is(m.fenced, qd_bit(3)), is(m.fenced_incarnation, PEER_LIFE(3)))

/* The kill follows two ticks later. A node that can read its eviction has reset itself by then. */
CASE(evict_node_that_stays_in_the_ring_is_killed, master, silent(3, K + 2), is(m.kills, 0),
     silent(3, 1), is(m.killed, qd_bit(3)))
CASE(evict_node_that_has_left_the_ring_is_not_killed, master, silent(3, K + 1), ring(2, 3),
     silent(3, 3), is(m.kills, 0))
CASE(evict_happens_once, master, silent(3, 3 * K), is(m.evictions, 1), is(m.kills, 1), is(m.fences, 1))

TEST(evict_never_in_an_express_cycle, master)
{
	silent(3, K);
	for (unsigned i = 1; i < 19; i++)
		express(i * 10);
	assert_int_equal(m.evictions, 0);
}

CASE(evict_by_a_follower_never, master, follower(), silent(3, 5 * K), is(m.evictions + m.kills + m.fences, 0))

/* The master has never seen a heartbeat from node 3. */
TEST(legacy_05_node_that_never_beat_is_left_alone, master)
{
	cluster_of(1, 3);
	peers_are(qd_bit(2), QD_STATE_RUN);
	peer(3)->state = QD_STATE_RUN; /* left over from an earlier incarnation */
	m.acking = 6;
	until_it_runs();
	cycles(5 * K);
	assert_int_equal(m.s.role, QD_STATE_MASTER);
	assert_int_equal(m.evictions + m.kills + m.fences, 0);
}

CASE(evict_node_that_left_is_left_alone, master, peer(3)->state = QD_STATE_NONE, cycle(),
     silent(3, 5 * K), is(m.evictions + m.kills + m.fences, 0))
CASE(evict_initialising_node_that_died_is_evicted, master, peer(3)->state = QD_STATE_INIT, cycle(),
     silent(3, K + 1), is(m.evicted, qd_bit(3)))

TEST(evict_in_the_cycle_of_a_wake_up_waits, master)
{
	silent(3, K);
	m.tick_ms += L1 - I; /* the daemon is stalled for this time */
	cycle();
	assert_int_equal(m.evictions, 0);
	cycle();
	assert_int_equal(m.evictions, 1);
}

CASE(evict_that_did_not_land_is_written_again, master, m.evictions_lost = true, silent(3, K + 1),
     m.evictions_lost = false, cycle(), is(m.evictions, 2), cycles(3), is(m.evictions, 2),
     is(m.kills, 1))
CASE(evict_dead_before_i_was_master_is_evicted_then, master, no_master(1, 3), m.acking = 6,
     silent(3, K + 1), cycles(M + W + 3), is(m.s.role, QD_STATE_MASTER), is(m.evicted, qd_bit(3)))

/* ---- The eviction block ---- */

TEST(eviction_is_the_last_good_block, master)
{
	struct qd_block before;

	peer_votes(3, 6);
	peer(3)->online = 7;
	cycle();
	before = *peer(3);
	silent(3, K + 1);
	assert_int_equal(m.eviction.state, QD_STATE_EVICTED);
	assert_int_equal(m.eviction.node_id, 3);
	assert_int_equal(m.eviction.writer_id, 1);
	assert_int_equal(m.eviction.incarnation, before.incarnation);
	assert_int_equal(m.eviction.ext.beat, before.ext.beat);
	assert_int_equal(m.eviction.online, before.online);
	assert_int_equal(m.eviction.wall_s, m.tick_ms / 1000);
}

CASE(eviction_repeats_no_bid_and_no_ack, master, m.acking = 0, peer_bids(3, 5), cycle(),
     silent(3, K + 1), is(m.eviction.message, QD_MSG_NONE))
CASE(eviction_names_the_victims_incarnation, master, silent(3, K + 1),
     is(m.eviction.ext.victim_incarnation, PEER_LIFE(3)))

TEST(eviction_carries_mark_view_and_ring, master)
{
	peer_votes(3, 6);
	peer_ring(3, 55, 6);
	cycle();
	silent(3, K + 1);
	assert_true(m.eviction.ext.flags & QD_EXT_VOTING);
	assert_int_equal(m.eviction.ext.view, 6);
	assert_int_equal(m.eviction.ext.ring.seq, 55);
}

CASE(eviction_of_a_node_without_mark_has_none, master, silent(3, K + 1),
     assert_false(m.eviction.ext.flags & QD_EXT_VOTING))
CASE(eviction_does_not_repeat_leaving_or_successor, master, peer(3)->ext.flags |= QD_EXT_HELD_BACK,
     peer(3)->ext.successor = 2, cycle(), silent(3, K + 1), is(m.eviction.ext.flags, 0),
     is(m.eviction.ext.successor, 0))

TEST(eviction_keeps_the_watchdog_armed, master)
{
	peer(3)->ext.flags |= QD_EXT_ARMED;
	peer(3)->ext.watchdog_ms = 5000;
	cycle();
	silent(3, K + 1);
	assert_true(m.eviction.ext.flags & QD_EXT_ARMED);
	assert_int_equal(m.eviction.ext.watchdog_ms, 5000);
}

CASE(eviction_of_a_legacy_node_names_it_too, master, peer_is_legacy(3), cycles(U + 2),
     silent(3, 5 * (K + 1)), is(m.evicted, qd_bit(3)), assert_true(m.eviction.has_ext),
     is(m.eviction.ext.victim_incarnation, LEGACY_LIFE(3)))

/* The master's eviction has an extension. The CMAN daemon overwrites it with a block that has
 * none, which must not count as torn. */
TEST(undead_legacy_node_is_evicted_again, master)
{
	peer_is_legacy(3);
	cycles(U + 2);
	silent(3, 5 * (K + 1));
	assert_int_equal(m.evicted, qd_bit(3));
	cycle();
	forget();
	peer_is_legacy(3);
	peer(3)->state = QD_STATE_RUN;
	peer(3)->writer_id = 3;
	peer(3)->wall_s++;
	cycle();
	assert_true(see(3)->readable);
	assert_int_equal(m.noted[QD_NOTE_NODE_UNDEAD], 1);
	assert_int_equal(m.evicted, qd_bit(3));
}

/* ---- Unreadable slots ---- */

/* An unreadable slot alone must not cause an eviction, or healthy nodes would be fenced. */
CASE(unreadable_member_of_my_ring_is_not_evicted, master, corrupt(3), cycles(5 * K),
     is(m.evictions + m.kills + m.fences, 0), assert_false(see(3)->up))
CASE(unreadable_outside_my_ring_but_online_is_not_evicted, master, corrupt(3), peer(2)->online = 7,
     ring(2, 3), cycles(5 * K), is(m.evictions + m.kills + m.fences, 0))
CASE(unreadable_outside_my_ring_and_unseen_is_evicted, master, corrupt(3), peer(2)->online = 3,
     ring(2, 3), cycles(K + 1), is(m.evicted, qd_bit(3)), is(m.fenced, qd_bit(3)))

/* The node was declared dead long ago, while the master was not quorate and could not evict. A
 * slot that has just become unreadable may mean that the node is writing at this moment. */
TEST(unreadable_since_now_is_not_evicted_yet, master)
{
	peer(2)->online = 3;
	ring(2, 3);
	m.stays_quorate = true;
	m.in.cs.quorate = false;
	silent(3, 3 * K);
	m.in.cs.quorate = true;
	corrupt(3);
	cycle();
	assert_int_equal(m.evictions, 0);
	cycle();
	assert_int_equal(m.evicted, qd_bit(3));
}

/* A view of all nodes would make no bidder wait. */
TEST(unreadable_is_evicted_as_voting_in_an_empty_view, master)
{
	peer(3)->ext.view = 6; /* without a voting mark */
	cycle();
	corrupt(3);
	ring(2, 3);
	cycles(K + 1);
	assert_true(m.eviction.ext.flags & QD_EXT_VOTING);
	assert_int_equal(m.eviction.ext.view, 0);
}

CASE(unreadable_eviction_that_did_not_land_is_written_again, master, corrupt(3), ring(2, 3),
     m.evictions_lost = true, cycles(K + 1), m.evictions_lost = false, cycles(3),
     is(m.evictions, 2))

/* ---- Undead ---- */

CASE(undead_is_evicted_and_killed_again, bereaved, forget(), writes_again(PEER_LIFE(3)), cycles(3),
     is(m.evicted, qd_bit(3)), is(m.killed, qd_bit(3)), is(m.noted[QD_NOTE_NODE_UNDEAD], 1))

TEST(undead_after_a_fencing_with_success_is_fenced_again, fenced)
{
	writes_again(PEER_LIFE(3));
	cycle();
	assert_int_equal(m.fenced, qd_bit(3));
	assert_int_equal(m.note[QD_NOTE_FENCE_START].a, 2);
	assert_int_equal(m.noted[QD_NOTE_FENCE_LIED], 1);
	assert_false(m.eviction.ext.flags & QD_EXT_FENCED);
}

/* The heartbeat may predate the power-off, but it may also carry the voting mark of a master
 * that is still running. */
CASE(beat_at_the_first_look_after_a_fencing_disproves_it, bereaved, writes_again(PEER_LIFE(3)),
     fencing_ends(3, PEER_LIFE(3), QD_FENCE_SUCCESS), cycle(), is(m.noted[QD_NOTE_FENCE_LIED], 1))

/* The peer was fenced while this node could not read the disk, and the heartbeat predates that. */
CASE(beat_at_the_first_look_after_a_silence_disproves_no_fencing, fenced, see(3)->tick_known = false,
     writes_again(PEER_LIFE(3)), cycle(), is(m.noted[QD_NOTE_FENCE_LIED], 0), writes_again(PEER_LIFE(3)),
     peer(3)->ext.beat++, cycle(), is(m.noted[QD_NOTE_FENCE_LIED], 1))

/* A daemon that cannot read its eviction starts a new incarnation on the machine that survived
 * its fencing. */
TEST(undead_in_a_new_life_without_a_boot_is_fenced_again, fenced)
{
	writes_again(PEER_LIFE(3));
	cycle();
	fencing_ends(3, PEER_LIFE(3), QD_FENCE_FAILED);
	writes_again(0xBEEF);
	cycles(2);
	assert_int_equal(m.fenced_incarnation, 0xBEEF);
	fencing_ends(3, 0xBEEF, QD_FENCE_FAILED);
	forget();
	writes_again(0xF00D);
	peer(3)->ext.flags |= QD_EXT_BOOTED;
	cycles(2);
	writes_again(0xD00F); /* the daemon restarts after the boot */
	peer(3)->ext.flags &= ~(uint32_t)QD_EXT_BOOTED;
	cycles(2);
	assert_int_equal(m.fences + m.evictions, 0);
}

CASE(undead_without_means_of_fencing_is_tried_again, bereaved,
     fencing_ends(3, PEER_LIFE(3), QD_FENCE_UNDEFINED), writes_again(PEER_LIFE(3)), cycles(2),
     is(m.fences, 2))
CASE(undead_evicted_by_another_master_is_evicted_by_me, master, evict(3, 2, PEER_LIFE(3)), cycle(),
     writes_again(PEER_LIFE(3)), cycle(), is(m.evicted, qd_bit(3)))
CASE(late_write_of_an_evicted_life_does_not_cost_the_next_one, bereaved, forget(), writes_again(0xBEEF), cycles(2),
     writes_again(PEER_LIFE(3)), cycle(), is(m.evictions + m.fences, 0))
CASE(new_incarnation_is_no_undead, bereaved, forget(), writes_again(0xBEEF), cycles(1),
     is(m.evictions + m.kills + m.fences, 0))

/* ---- Kill ---- */

CASE(kill_not_allowed_evicts_all_the_same, master, m.s.p.allow_kill = false, silent(3, K + 1),
     is(m.kills, 0), is(m.evicted, qd_bit(3)))
CASE(bounds_master_of_64_buries_63_in_one_step, NULL, cluster_of(1, QD_NODE_MAX),
     peers_are(~(qd_mask)1, QD_STATE_RUN), m.acking = ~(qd_mask)1, until_it_runs(),
     cycles(W + M + 2), m.beating = 0, cycles(K + 1), is(m.evictions, 63), is(m.fences, 63))
