/* Tests changes of the parameters at run time, including added and removed nodes. See qdisk(5),
 * "What changes while it runs". */
#include "protocol_scene.h"

/* Reload the configuration with `nodes` as the set of nodes, each with one vote. */
static void configure(qd_mask nodes)
{
	static struct qd_params p;

	p = m.s.p;
	p.nodes = nodes;
	p.node_count = (uint32_t)__builtin_popcountll(nodes);
	for (uint32_t id = 1; id <= QD_NODE_MAX; id++)
		p.node_votes[id - 1] = qd_has(nodes, id);
	m.in.params = &p;
	event(QD_EV_RECONFIG, 50);
}

/* Shut a peer down cleanly: it writes its shutdown record and leaves the membership. */
static void leaves(uint32_t id)
{
	struct qd_block *b = peer(id);

	m.beating &= ~qd_bit(id);
	b->state = QD_STATE_NONE;
	b->ext.flags = QD_EXT_LEAVING;
	b->ext.beat++;
	ring(m.in.cs.ring.seq + 4, m.in.cs.members & ~qd_bit(id));
	cycle();
}

static bool may_remove(uint32_t id) { return qd_may_remove(&m.s, id, m.tick_ms); }

TEST(reconfig_takes_the_new_values, follower)
{
	struct qd_params p = m.s.p;

	p.reboot = true;
	m.in.params = &p;
	event(QD_EV_RECONFIG, 50);
	assert_true(m.s.p.reboot);
	m.in.score = 0;
	cycles(24);
	assert_int_equal(m.self_fence, QD_FENCED_SCORE);
}

CASE(reconfig_costs_no_vote_and_no_mastership, master, m.slot[3] = m.slot[2], configure(0xf),
     cycles(3 * K), is(m.s.role, QD_STATE_MASTER), is(m.s.vote.state, QD_VOTE_CASTS),
     is(m.votes[0], 0))

static void reconfig_tko(uint32_t tko, uint64_t after_ms)
{
	static struct qd_params p;

	p = m.s.p;
	p.t.tko = tko;
	p.v_ms = (uint32_t)qd_law_withdraw_ms(&p.t);
	p.death_ms = (uint32_t)qd_law_replaced_ms(&p.t);
	m.in.params = &p;
	event(QD_EV_RECONFIG, after_ms);
}

/* Peers may apply the shorter timings as soon as they are on the disk. */
CASE(reconfig_with_shorter_times_binds_at_once, follower, reconfig_tko(K - 2, 50),
     is(m.s.bound.withdraw_ms, L1 - 2 * I), is(m.s.bound.death_ms, L2 - 2 * I))

/* The disk hangs, so the slot keeps advertising the longer timings, and peers apply those. */
TEST(reconfig_with_shorter_times_ends_nobody_at_once, follower)
{
	alone_and_quorate();
	reconfig_tko(K - 3, FORGETS - 2 * I);
	assert_int_equal(m.self_fence, -1);
	alarm_at(FORGETS - 1);
	assert_int_equal(m.self_fence, -1);
	alarm_at(FORGETS);
	assert_int_equal(m.self_fence, QD_FENCED_QUORATE);
}

TEST(reconfig_with_longer_times_binds_when_my_slot_shows_them, follower)
{
	reconfig_tko(2 * K, 50);
	assert_int_equal(m.s.bound.withdraw_ms, L1);
	cycle(); /* writes the new timings */
	assert_int_equal(m.s.bound.dead_ms, L2);
	assert_true(m.express);
	cycle();
	assert_int_equal(m.s.bound.dead_ms, 2 * L2);
	assert_int_equal(m.s.bound.death_ms, 2 * L2);
}

CASE(older_daemon_beats_as_long_as_one_says_no_d, master, peer(2)->ext.death_ms = L2, cycle(),
     assert_true(qd_older_beats(&m.s)), peer(3)->ext.death_ms = L2, cycle(),
     assert_false(qd_older_beats(&m.s)))

/* The new node's slot may hold any old block, which must not count without a heartbeat. */
TEST(reconfig_with_a_new_node_takes_its_old_block_for_nobody, follower)
{
	m.slot[3] = (struct qd_slot){ .result = QD_SLOT_OK, .block = m.slot[2].block };
	m.slot[3].block.node_id = m.slot[3].block.writer_id = 4;
	m.slot[3].block.state = QD_STATE_MASTER;
	configure(0xf);
	cycles(3 * K);
	assert_false(qd_has(m.s.up, 4));
	assert_int_equal(m.s.master, 1);
	assert_int_equal(m.evictions, 0);
	assert_int_equal(m.fences, 0);
}

TEST(reconfig_with_a_new_node_counts_it_in_when_it_beats, master)
{
	configure(0xf);
	m.slot[3] = m.slot[2];
	m.slot[3].block.node_id = m.slot[3].block.writer_id = 4;
	m.slot[3].block.incarnation = PEER_LIFE(4);
	ring(m.in.cs.ring.seq + 4, 0xf);
	m.following |= qd_bit(4);
	m.beating |= qd_bit(4);
	cycles(U + 2);
	assert_true(qd_has(m.s.up, 4));
	assert_true(qd_has(m.s.elect.mask, 4));
}

TEST(node_that_left_may_be_removed_and_is_forgotten, master)
{
	leaves(3);
	assert_true(may_remove(3));
	configure(0x3);
	assert_false(see(3)->known);
	assert_false(qd_has(m.s.elect.mask, 3));
	cycles(3 * K);
	assert_int_equal(m.s.vote.state, QD_VOTE_CASTS);
	assert_false(see(3)->known); /* the slot is no longer evaluated */
}

TEST(node_that_runs_may_not_be_removed, master)
{
	assert_false(may_remove(3));
	ring(m.in.cs.ring.seq + 4, 0x3); /* node 3 is not a member, but writes heartbeats */
	cycle();
	assert_false(may_remove(3));
}

CASE(node_that_left_and_is_still_in_the_ring_may_not_be_removed, master, leaves(3),
     ring(m.in.cs.ring.seq + 4, 0x7), cycle(), assert_false(may_remove(3)))
CASE(this_node_may_not_be_removed, master, assert_false(may_remove(1)))
CASE(node_that_is_being_fenced_may_not_be_removed, bereaved, ring(m.in.cs.ring.seq + 4, 0x3),
     cycle(), assert_true(see(3)->fencing), assert_false(may_remove(3)))
CASE(node_that_was_fenced_may_be_removed, fenced, ring(m.in.cs.ring.seq + 4, 0x3), cycle(),
     assert_true(may_remove(3)))

/* The node has timed out but was not fenced, so its corosync may still count the vote. */
CASE(node_with_a_mark_may_be_removed_after_z, master, peer_votes(3, qd_bit(3)),
     m.s.p.fencing = false, ring(m.in.cs.ring.seq + 4, 0x3), cycle(), m.beating &= ~qd_bit(3),
     cycles(2 * K), assert_false(may_remove(3)), cycles(Z / I + 1), assert_true(may_remove(3)))
CASE(node_whose_slot_is_unreadable_may_not_be_removed, master, leaves(3),
     m.slot[2].result = QD_SLOT_CORRUPT, cycle(), assert_false(may_remove(3)))

/* A node is removed, and another machine is later added with the same ID. */
TEST(node_that_is_added_again_begins_anew, master)
{
	leaves(3);
	configure(0x3);
	configure(0x7);
	assert_false(see(3)->looked);
	peers_are(qd_bit(3), QD_STATE_RUN);
	peer(3)->incarnation = 0x777;
	peer(3)->ext.flags = 0;
	ring(m.in.cs.ring.seq + 4, 0x7);
	cycles(U + 2);
	assert_true(qd_has(m.s.elect.mask, 3));
	assert_int_equal(m.evictions, 0);
}

/* The heartbeat may be the delayed last write of a dead master. */
TEST(reconfig_with_a_new_node_takes_one_beat_for_no_master, follower)
{
	m.slot[3] = (struct qd_slot){ .result = QD_SLOT_OK, .block = m.slot[2].block };
	m.slot[3].block.node_id = m.slot[3].block.writer_id = 4;
	m.slot[3].block.state = QD_STATE_MASTER;
	configure(0xf);
	cycle();
	peer(4)->ext.beat++;
	cycle();
	assert_int_equal(m.s.master, 1);
}
