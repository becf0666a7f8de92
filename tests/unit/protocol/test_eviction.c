/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests which peers a master evicts, when it does so, and what the eviction contains
 * (qdiskd/core/protocol/eviction.c). See doc/protocol.txt, "Failure detection" and "Evictions". */
#include "protocol_scene.h"

static void corrupt(uint32_t id)
{
	m.slot[id - 1].result = QD_SLOT_CORRUPT;
}

/* ---- Eviction ---- */

CASE(peer_is_not_evicted_after_tko_misses, master, stop_heartbeats(3, TKO),
     is(m.evictions + m.kills + m.fences, 0))
CASE(peer_is_evicted_and_fenced_after_more_than_tko_misses, master, stop_heartbeats(3, TKO + 1),
     is(m.evicted, qd_bit(3)), is(m.fenced, qd_bit(3)),
     is(m.fenced_incarnation, PEER_INCARNATION(3)))

/* The kill follows two ticks later. A node that can read its eviction has reset itself by then. */
CASE(evicted_peer_is_killed_if_it_remains_member, master, stop_heartbeats(3, TKO + 2),
     is(m.kills, 0), stop_heartbeats(3, 1), is(m.killed, qd_bit(3)))
CASE(evicted_peer_is_not_killed_after_leaving_membership, master, stop_heartbeats(3, TKO + 1),
     set_membership(2, 3), stop_heartbeats(3, 3), is(m.kills, 0))
CASE(dead_peer_is_evicted_killed_and_fenced_once, master, stop_heartbeats(3, 3 * TKO),
     is(m.evictions, 1), is(m.kills, 1), is(m.fences, 1))

TEST(immediate_cycle_never_evicts, master)
{
	stop_heartbeats(3, TKO);
	for (unsigned i = 1; i < 19; i++)
		immediate_cycle(i * 10);
	assert_int_equal(m.evictions, 0);
}

CASE(follower_never_evicts, master, follower(), stop_heartbeats(3, 5 * TKO),
     is(m.evictions + m.kills + m.fences, 0))

/* The master has never seen a heartbeat from node 3. */
TEST(legacy_05_peer_without_observed_heartbeat_is_not_evicted, master)
{
	cluster_of(1, 3);
	peers_are(qd_bit(2), QD_STATE_RUN);
	peer(3)->state = QD_STATE_RUN; /* left over from an earlier incarnation */
	m.acking = 6;
	until_it_runs();
	cycles(5 * TKO);
	assert_int_equal(m.s.role, QD_STATE_MASTER);
	assert_int_equal(m.evictions + m.kills + m.fences, 0);
}

CASE(peer_that_shut_down_is_not_evicted, master, peer(3)->state = QD_STATE_NONE, cycle(),
     stop_heartbeats(3, 5 * TKO), is(m.evictions + m.kills + m.fences, 0))
CASE(peer_that_died_while_initializing_is_evicted, master, peer(3)->state = QD_STATE_INIT, cycle(),
     stop_heartbeats(3, TKO + 1), is(m.evicted, qd_bit(3)))

TEST(master_does_not_evict_in_first_cycle_after_stall, master)
{
	stop_heartbeats(3, TKO);
	m.tick_ms += WITHDRAW_TIMEOUT - INTERVAL; /* the daemon is stalled for this time */
	cycle();
	assert_int_equal(m.evictions, 0);
	cycle();
	assert_int_equal(m.evictions, 1);
}

CASE(new_master_evicts_peer_that_died_before_election, master, no_master(1, 3), m.acking = 6,
     stop_heartbeats(3, TKO + 1), cycles(MASTER_WAIT + UPGRADE_WAIT + 3),
     is(m.s.role, QD_STATE_MASTER), is(m.evicted, qd_bit(3)))

/* ---- The notice ---- */

TEST(master_publishes_eviction_in_its_own_slot, master)
{
	stop_heartbeats(3, TKO + 1);
	assert_int_equal(written()->ext.notices, qd_bit(3));
	assert_false(qd_has(written()->quorate_set, 3));
	assert_int_equal(m.eviction.victim, 3);
	assert_int_equal(m.eviction.evictor, 1);
	assert_int_equal(m.eviction.incarnation, PEER_INCARNATION(3));
	assert_int_equal(m.eviction.wall_s, m.tick_ms / 1000);
	assert_false(m.eviction.fenced);
}

TEST(eviction_leaves_slot_of_victim_unchanged, master)
{
	const uint32_t flags = QD_EXT_VOTING | QD_EXT_COROSYNC_RESTARTED;
	struct qd_block before;

	peer(3)->ext.flags = flags;
	cycle();
	memcpy(&before, peer(3), sizeof(before));
	stop_heartbeats(3, 2 * TKO);
	assert_int_equal(m.evicted, qd_bit(3));
	assert_memory_equal(peer(3), &before, sizeof(before));
	assert_int_equal(peer_state(3)->block.ext.flags, flags);
}

/* The previous daemon's corosync had just restarted. Its ring ID must not end the wait that follows
 * a restart, even though that daemon was evicted. */
TEST(startup_after_eviction_still_knows_that_corosync_has_recently_restarted, fresh)
{
	own()->ext.flags = QD_EXT_COROSYNC_RESTARTED;
	own()->ext.ring = m.in.cs.ring;
	evict(2, 1, PEER_INCARNATION(2));
	cycle();
	assert_true(written()->ext.flags & QD_EXT_COROSYNC_RESTARTED);
}

/* The master decides on the eviction, and the write that should publish it fails. */
static void eviction_not_written(void)
{
	master();
	stop_heartbeats(3, TKO);
	tick_and_read();
	assert_int_equal(written()->ext.notices, qd_bit(3));
	write_fails(10);
}

CASE(lost_eviction_is_written_again, eviction_not_written, cycle(),
     is(own()->ext.notices, qd_bit(3)), cycles(3), is(m.kills, 1))

/* The victim may be quorate in another partition by now. */
CASE(lost_eviction_is_not_written_again_without_quorum, eviction_not_written,
     m.stays_quorate = true, m.in.cs.quorate = false, cycle(), is(own()->ext.notices, 0))
CASE(notice_that_was_written_stays_without_quorum, master, stop_heartbeats(3, TKO + 1), corrupt(3),
     m.stays_quorate = true, m.in.cs.quorate = false, cycle(), is(own()->ext.notices, qd_bit(3)))

TEST(follower_repeats_notice_until_victim_has_new_incarnation, follower)
{
	evict_as_fenced(3, 1);
	cycle();
	peer(1)->ext.notices = 0;
	cycles(2);
	assert_int_equal(own()->ext.notices, qd_bit(3));
	assert_int_equal(m.eviction.evictor, 1);
	assert_true(m.eviction.fenced);
	writes_again(0xBEEF);
	cycle();
	assert_int_equal(own()->ext.notices, 0);
}

CASE(startup_inherits_notice_from_own_slot, fresh, evict_as_fenced(3, 2), cycle(),
     is(written()->ext.notices, qd_bit(3)), assert_true(peer_fenced(peer_state(3))))
CASE(heartbeat_after_fencing_voids_the_fencing_but_not_the_eviction, fresh, evict_as_fenced(3, 1),
     writes_again(PEER_INCARNATION(3)), cycle(), assert_true(peer_evicted(peer_state(3))),
     assert_false(peer_fenced(peer_state(3))))
CASE(fencing_is_not_adopted_from_a_stale_read_of_the_victim, follower, stop_heartbeats(3, 1),
     peer(3)->ext.heartbeat_seq--, evict_as_fenced(3, 1), cycle(),
     assert_false(peer_fenced(peer_state(3))))
CASE(notice_applies_to_last_valid_block_of_unreadable_slot, follower, evict_as_fenced(3, 1),
     corrupt(3), cycle(), assert_true(peer_fenced(peer_state(3))))
CASE(notice_does_not_apply_to_slot_that_was_never_readable, fresh, evict_as_fenced(3, 1),
     corrupt(3), cycle(), assert_false(peer_fenced(peer_state(3))))

/* ---- Peers that run CMAN's qdiskd ---- */

static void cman_peer_dies(void)
{
	master();
	peer_is_cman(3);
	cycles(TKO_UP + 2);
	m.heartbeating &= ~qd_bit(3);
}

TEST(eviction_of_cman_peer_is_also_written_to_its_slot, cman_peer_dies)
{
	cycles(5 * (TKO + 1));
	assert_int_equal(m.cman_evictions, 1);
	assert_int_equal(peer(3)->state, QD_STATE_EVICTED);
	assert_int_equal(peer(3)->writer_id, 1);
	assert_false(peer(3)->has_ext);
	assert_int_equal(m.eviction.incarnation, CMAN_INCARNATION(3));
}

CASE(lost_eviction_of_cman_peer_is_written_again, cman_peer_dies, m.evictions_lost = true,
     cycles(5 * (TKO + 1)), m.evictions_lost = false, reset_record(), cycles(3),
     is(m.cman_evictions, 1), is(peer(3)->state, QD_STATE_EVICTED))

TEST(fencing_of_cman_peer_is_recorded_in_notice, cman_peer_dies)
{
	cycles(5 * (TKO + 1));
	fencing_ends(3, CMAN_INCARNATION(3), QD_FENCE_SUCCESS);
	cycles(2);
	assert_true(m.slot[2].eviction.fenced);
}

TEST(undead_cman_peer_is_evicted_again, cman_peer_dies)
{
	cycles(5 * (TKO + 1));
	reset_record();
	peer(3)->state = QD_STATE_RUN;
	peer(3)->writer_id = 3;
	peer(3)->wall_s++;
	cycle();
	assert_int_equal(m.logged[QD_LOGMSG_NODE_UNDEAD], 1);
	assert_int_equal(m.cman_evictions, 1);
}

/* ---- Unreadable slots ---- */

/* An unreadable slot alone must not cause an eviction, or healthy nodes would be fenced. */
CASE(corosync_member_with_unreadable_slot_is_not_evicted, master, corrupt(3), cycles(5 * TKO),
     is(m.evictions + m.kills + m.fences, 0), assert_false(peer_state(3)->up))
CASE(peer_with_unreadable_slot_is_not_evicted_while_others_see_it, master, set_membership(2, 3),
     cycle(), corrupt(3), peer(2)->online = 7, cycles(5 * TKO),
     is(m.evictions + m.kills + m.fences, 0))
CASE(peer_with_unreadable_slot_is_evicted_if_not_member_and_unseen, master, set_membership(2, 3),
     cycle(), corrupt(3), peer(2)->online = 3, cycles(TKO + 1), is(m.evicted, qd_bit(3)),
     is(m.fenced, qd_bit(3)))

/* The node was declared dead long ago, while the master was not quorate and could not evict. A
 * slot that has just become unreadable may mean that the node is writing at this moment. */
TEST(eviction_is_delayed_if_slot_has_just_become_unreadable, master)
{
	peer(2)->online = 3;
	set_membership(2, 3);
	m.stays_quorate = true;
	m.in.cs.quorate = false;
	stop_heartbeats(3, 3 * TKO);
	m.in.cs.quorate = true;
	corrupt(3);
	cycle();
	assert_int_equal(m.evictions, 0);
	cycle();
	assert_int_equal(m.evicted, qd_bit(3));
}

/* ---- Undead ---- */

CASE(undead_peer_is_evicted_and_killed_again, master_fencing_node_3, reset_record(),
     writes_again(PEER_INCARNATION(3)), cycles(3), is(written()->ext.notices, qd_bit(3)),
     is(m.killed, qd_bit(3)), is(m.logged[QD_LOGMSG_NODE_UNDEAD], 1))

TEST(undead_peer_is_no_longer_fenced_after_reported_success, fenced)
{
	writes_again(PEER_INCARNATION(3));
	cycle();
	assert_int_equal(m.fences, 0);
	assert_false(m.eviction.fenced);
	assert_true(m.eviction.reported_fenced);
}

/* The heartbeat may predate the power-off, but it may also carry the voting mark of a master
 * that is still running. */
CASE(heartbeat_at_first_read_after_fencing_disproves_success, master_fencing_node_3,
     writes_again(PEER_INCARNATION(3)), fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_SUCCESS),
     cycle(), assert_false(peer_fenced(peer_state(3))))

/* The peer was fenced while this node could not read the disk, and the heartbeat predates that. */
CASE(heartbeat_at_first_read_after_own_timeout_does_not_disprove_fencing, master_fencing_node_3,
     fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_SUCCESS), peer_state(3)->tick_known = false,
     writes_again(PEER_INCARNATION(3)), cycle(), assert_true(peer_fenced(peer_state(3))),
     writes_again(PEER_INCARNATION(3)), peer(3)->ext.heartbeat_seq++, cycle(),
     assert_false(peer_fenced(peer_state(3))))

/* A daemon that cannot read its eviction starts a new incarnation on the machine that survived
 * its fencing. */
TEST(peer_that_survived_fencing_is_fenced_in_new_incarnation_until_it_boots, fenced)
{
	writes_again(PEER_INCARNATION(3));
	cycle();
	writes_again(0xBEEF);
	cycles(2);
	assert_int_equal(m.fenced_incarnation, 0xBEEF);
	fencing_ends(3, 0xBEEF, QD_FENCE_FAILED);
	reset_record();
	writes_again(0xF00D);
	peer(3)->ext.flags |= QD_EXT_BOOTED;
	cycles(2);
	writes_again(0xD00F); /* the daemon restarts after the boot */
	peer(3)->ext.flags &= ~(uint32_t)QD_EXT_BOOTED;
	cycles(2);
	assert_int_equal(m.fences + m.evictions, 0);
}

/* Node 2 is master. Node 3 survives a fencing that no eviction has accompanied. */
TEST(notice_for_new_incarnation_is_adopted_after_false_fencing_without_eviction, master)
{
	m.s.role = QD_STATE_RUN;
	peer_is_master(2, 7);
	m.confirmed = true;
	fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_SUCCESS);
	cycle();
	assert_true(peer_state(3)->survived_fencing);
	writes_again(0xBEEF);
	cycles(2);
	assert_false(qd_peer_evicted(peer_state(3)));
	evict(3, 2, 0xBEEF);
	cycle();
	assert_true(qd_peer_evicted(peer_state(3)));
}

CASE(fencing_without_method_is_retried_for_undead_peer, master_fencing_node_3,
     fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_UNDEFINED), writes_again(PEER_INCARNATION(3)),
     cycles(2), is(m.fences, 2))
CASE(undead_peer_is_evicted_again_if_other_master_evicted_it, master,
     evict(3, 2, PEER_INCARNATION(3)), cycle(), writes_again(PEER_INCARNATION(3)), cycle(),
     is(m.logged[QD_LOGMSG_EVICTION_AGAIN], 1), is(written()->ext.notices, qd_bit(3)))
CASE(delayed_write_of_evicted_incarnation_does_not_get_next_one_fenced, master_fencing_node_3,
     reset_record(), writes_again(0xBEEF), cycles(2), writes_again(PEER_INCARNATION(3)), cycle(),
     is(m.evictions + m.fences, 0))

/* Node 2 has stopped, so its slot still has the notice when the delayed write lands. */
CASE(leftover_notice_and_delayed_write_do_not_get_next_incarnation_fenced, master_fencing_node_3,
     evict(3, 2, PEER_INCARNATION(3)), reset_record(), writes_again(0xBEEF), cycles(2),
     writes_again(PEER_INCARNATION(3)), cycle(), is(m.evictions + m.fences, 0))
CASE(new_incarnation_of_evicted_peer_is_not_undead, master_fencing_node_3, reset_record(),
     writes_again(0xBEEF), cycles(1), is(m.evictions + m.kills + m.fences, 0))

/* ---- Kill ---- */

CASE(peer_is_evicted_but_not_killed_without_allow_kill, master, m.s.params.allow_kill = false,
     stop_heartbeats(3, 3 * TKO), is(m.kills, 0), is(m.evicted, qd_bit(3)))
CASE(evicted_peer_is_killed_with_allow_kill, master, stop_heartbeats(3, 3 * TKO),
     is(m.killed, qd_bit(3)))
CASE(master_of_64_nodes_evicts_and_fences_63_in_one_step, NULL, cluster_of(1, QD_NODE_MAX),
     peers_are(~(qd_mask)1, QD_STATE_RUN), m.acking = ~(qd_mask)1, until_it_runs(),
     cycles(UPGRADE_WAIT + MASTER_WAIT + 2), m.heartbeating = 0, cycles(TKO + 1),
     is(m.evictions, 63), is(m.fences, 63))
