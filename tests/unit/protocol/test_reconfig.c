/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests changes of the parameters at run time, including added and removed nodes. See qdisk(5),
 * "Reloading". */
#include "protocol_scene.h"

/* Reload the configuration with `nodes` as the set of nodes, each with one vote. */
static void configure(qd_mask nodes)
{
	static struct qd_params p;

	p = m.s.params;
	p.nodes = nodes;
	p.node_count = (uint32_t)__builtin_popcountll(nodes);
	for (uint32_t id = 1; id <= QD_NODE_MAX; id++)
		p.node_votes[id - 1] = qd_has(nodes, id);
	m.in.params = &p;
	event(QD_INPUT_RECONFIG, 50);
}

/* Shut a peer down cleanly: it writes its shutdown record and leaves the membership. */
static void leaves(uint32_t id)
{
	struct qd_block *b = peer(id);

	m.heartbeating &= ~qd_bit(id);
	b->state = QD_STATE_NONE;
	b->ext.flags = QD_EXT_LEAVING;
	b->ext.heartbeat_seq++;
	set_membership(m.in.cs.ring.seq + 4, m.in.cs.members & ~qd_bit(id));
	cycle();
}

static bool may_remove(uint32_t id)
{
	return qd_may_remove(&m.s, id);
}

TEST(reconfig_applies_new_parameters, follower)
{
	struct qd_params p = m.s.params;

	p.reboot = true;
	m.in.params = &p;
	event(QD_INPUT_RECONFIG, 50);
	assert_true(m.s.params.reboot);
	m.in.score = 0;
	cycles(24);
	assert_int_equal(m.self_fence, QD_SELF_FENCE_SCORE);
}

CASE(reconfig_keeps_vote_and_master_role, master, m.slot[3] = m.slot[2], configure(0xf),
     cycles(3 * TKO), is(m.s.role, QD_STATE_MASTER), is(m.s.vote.state, QD_VOTE_CAST),
     is(m.votes[0], 0))

static void reconfig_tko(uint32_t tko, uint64_t after_ms)
{
	static struct qd_params p;

	p = m.s.params;
	p.timings.tko = tko;
	p.device_timeout_ms = (uint32_t)qd_withdraw_timeout_ms(&p.timings);
	p.eviction_timeout_ms = (uint32_t)qd_heartbeat_timeout_ms(&p.timings);
	m.in.params = &p;
	event(QD_INPUT_RECONFIG, after_ms);
}

/* Peers may apply the shorter timings as soon as they are on the disk. */
CASE(reconfig_enforces_shorter_timings_immediately, follower, reconfig_tko(TKO - 2, 50),
     is(m.s.enforced.withdraw_timeout_ms, WITHDRAW_TIMEOUT - 2 * INTERVAL),
     is(m.s.enforced.eviction_timeout_ms, HEARTBEAT_TIMEOUT - 2 * INTERVAL))

/* The disk hangs, so the slot keeps advertising the longer timings, and peers apply those. */
TEST(reconfig_with_shorter_timings_does_not_advance_self_fence, follower)
{
	alone_and_quorate();
	reconfig_tko(TKO - 3, VOTE_LIFETIME - 2 * INTERVAL);
	assert_int_equal(m.self_fence, -1);
	alarm_at(VOTE_LIFETIME - 1);
	assert_int_equal(m.self_fence, -1);
	alarm_at(VOTE_LIFETIME);
	assert_int_equal(m.self_fence, QD_SELF_FENCE_QUORATE);
}

TEST(reconfig_enforces_longer_timings_after_they_are_read_back, follower)
{
	reconfig_tko(2 * TKO, 50);
	assert_int_equal(m.s.enforced.withdraw_timeout_ms, WITHDRAW_TIMEOUT);
	cycle(); /* writes the new timings */
	assert_int_equal(m.s.enforced.heartbeat_timeout_ms, HEARTBEAT_TIMEOUT);
	assert_true(m.immediate_requested);
	cycle();
	assert_int_equal(m.s.enforced.heartbeat_timeout_ms, 2 * HEARTBEAT_TIMEOUT);
	assert_int_equal(m.s.enforced.eviction_timeout_ms, 2 * HEARTBEAT_TIMEOUT);
}

CASE(cman_peer_is_reported_while_it_writes_heartbeats, master, cycle(),
     assert_false(qd_cman_peer_is_running(&m.s)), peer_is_cman(3), cycles(2),
     assert_true(qd_cman_peer_is_running(&m.s)), peer(3)->state = QD_STATE_NONE, cycles(2),
     assert_false(qd_cman_peer_is_running(&m.s)))

/* The new node's slot may hold any old block, which must not count without a heartbeat. */
TEST(leftover_block_of_added_node_is_ignored, follower)
{
	m.slot[3] = (struct qd_slot){ .result = QD_SLOT_OK, .block = m.slot[2].block };
	m.slot[3].block.node_id = m.slot[3].block.writer_id = 4;
	m.slot[3].block.state = QD_STATE_MASTER;
	configure(0xf);
	cycles(3 * TKO);
	assert_false(qd_has(m.s.up, 4));
	assert_int_equal(m.s.master, 1);
	assert_int_equal(m.evictions, 0);
	assert_int_equal(m.fences, 0);
}

TEST(added_node_joins_quorate_set_when_it_writes_heartbeats, master)
{
	configure(0xf);
	m.slot[3] = m.slot[2];
	m.slot[3].block.node_id = m.slot[3].block.writer_id = 4;
	m.slot[3].block.incarnation = PEER_INCARNATION(4);
	set_membership(m.in.cs.ring.seq + 4, 0xf);
	m.following |= qd_bit(4);
	m.heartbeating |= qd_bit(4);
	cycles(TKO_UP + 2);
	assert_true(qd_has(m.s.up, 4));
	assert_true(qd_has(m.s.elect.quorate_set, 4));
}

TEST(node_that_left_may_be_removed_and_is_forgotten, master)
{
	leaves(3);
	assert_true(may_remove(3));
	configure(0x3);
	assert_false(peer_state(3)->block_valid);
	assert_false(qd_has(m.s.elect.quorate_set, 3));
	cycles(3 * TKO);
	assert_int_equal(m.s.vote.state, QD_VOTE_CAST);
	assert_false(peer_state(3)->block_valid); /* the slot is no longer evaluated */
}

TEST(node_that_runs_may_not_be_removed, master)
{
	assert_false(may_remove(3));
	set_membership(m.in.cs.ring.seq + 4,
		       0x3); /* node 3 is not a member, but writes heartbeats */
	cycle();
	assert_false(may_remove(3));
}

CASE(stopped_node_may_not_be_removed_while_it_is_member, master, leaves(3),
     set_membership(m.in.cs.ring.seq + 4, 0x7), cycle(), assert_false(may_remove(3)))
CASE(this_node_may_not_be_removed, master, assert_false(may_remove(1)))
CASE(node_that_is_being_fenced_may_not_be_removed, master_fencing_node_3,
     set_membership(m.in.cs.ring.seq + 4, 0x3), cycle(),
     assert_true(qd_peer_being_fenced(peer_state(3))), assert_false(may_remove(3)))
CASE(node_that_was_fenced_may_be_removed, fenced, set_membership(m.in.cs.ring.seq + 4, 0x3),
     cycle(), assert_true(may_remove(3)))

/* The node has timed out but was not fenced, so its corosync may still count the vote. */
CASE(node_with_voting_mark_may_be_removed_after_vote_expiry_wait, master, peer_votes(3, qd_bit(3)),
     m.s.params.fencing = false, set_membership(m.in.cs.ring.seq + 4, 0x3), cycle(),
     m.heartbeating &= ~qd_bit(3), cycles(2 * TKO), assert_false(may_remove(3)),
     cycles(VOTE_EXPIRY_WAIT / INTERVAL + 1), assert_true(may_remove(3)))
CASE(node_whose_slot_is_unreadable_may_not_be_removed, master, leaves(3),
     m.slot[2].result = QD_SLOT_CORRUPT, cycle(), assert_false(may_remove(3)))

/* A node is removed, and another machine is later added with the same ID. */
TEST(node_that_is_added_again_starts_with_fresh_state, master)
{
	leaves(3);
	configure(0x3);
	configure(0x7);
	assert_false(peer_state(3)->slot_read);
	peers_are(qd_bit(3), QD_STATE_RUN);
	peer(3)->incarnation = 0x777;
	peer(3)->ext.flags = 0;
	set_membership(m.in.cs.ring.seq + 4, 0x7);
	cycles(TKO_UP + 2);
	assert_true(qd_has(m.s.elect.quorate_set, 3));
	assert_int_equal(m.evictions, 0);
}

/* The heartbeat may be the delayed last write of a dead master. */
TEST(added_node_is_not_trusted_as_master_after_one_heartbeat, follower)
{
	m.slot[3] = (struct qd_slot){ .result = QD_SLOT_OK, .block = m.slot[2].block };
	m.slot[3].block.node_id = m.slot[3].block.writer_id = 4;
	m.slot[3].block.state = QD_STATE_MASTER;
	configure(0xf);
	cycle();
	peer(4)->ext.heartbeat_seq++;
	cycle();
	assert_int_equal(m.s.master, 1);
}
