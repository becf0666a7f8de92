/* Tests the coordinated restart (qdiskd/protocol/coordinated_restart.c): which nodes are waited for, and when
 * this node may stop. See qdisk(5), "Restart in step". */
#include "protocol_scene.h"

#define WISH 0x77u

static uint32_t wishes[QD_NODE_MAX];

static void all_run(void)
{
	memset(wishes, 0, sizeof(wishes));
	follower();
}

static qd_mask awaited(void) { return qd_instep_awaited(&m.s, wishes, WISH, m.tick_ms); }

static void wish(uint32_t id, uint32_t digest) { wishes[id - 1] = digest; }

/* Shut a peer down cleanly. If `voting` is true, its voting mark remains set. */
static void leaves(uint32_t id, bool voting)
{
	struct qd_block *b = peer(id);

	m.beating &= ~qd_bit(id);
	b->state = QD_STATE_NONE;
	b->ext.flags = QD_EXT_LEAVING | (voting ? QD_EXT_VOTING : 0u);
	b->ext.beat++;
	cycle();
}

CASE(awaits_all_who_beat_until_they_wish_the_same, all_run, is(awaited(), qd_bit(1) | qd_bit(3)),
     wish(3, WISH + 1), is(awaited(), qd_bit(1) | qd_bit(3)), wish(3, WISH),
     is(awaited(), qd_bit(1)), wish(1, WISH), is(awaited(), 0))
CASE(awaits_who_beats_outside_the_ring, all_run, wish(1, WISH), ring(8, qd_bit(1) | qd_bit(2)),
     cycle(), is(awaited(), qd_bit(3)))

/* The member's daemon may be about to start again, with any configuration. */
CASE(awaits_a_silent_member_of_the_ring_until_z, all_run, wish(1, WISH), silent(3, Z / I - 1),
     is(awaited(), qd_bit(3)), silent(3, 2), is(awaited(), 0))
CASE(awaits_nobody_who_is_dead_and_out_of_the_ring, all_run, wish(1, WISH), silent(3, K + 2),
     is(awaited(), qd_bit(3)), ring(8, qd_bit(1) | qd_bit(2)), cycle(), is(awaited(), 0))

TEST(awaits_nobody_who_has_left_and_is_counted_no_longer, all_run)
{
	wish(1, WISH);
	leaves(3, /* voting */ true);
	assert_int_equal(awaited(), qd_bit(3));
	peer(3)->ext.flags = QD_EXT_LEAVING;
	peer(3)->ext.beat++;
	cycle();
	assert_int_equal(awaited(), 0);
}

TEST(awaits_who_has_left_still_voting_no_longer_once_it_wishes_the_same, all_run)
{
	wish(1, WISH);
	leaves(3, /* voting */ true);
	wish(3, WISH);
	assert_int_equal(awaited(), 0);
}

CASE(awaits_whose_slot_cannot_be_read, all_run, wish(1, WISH), wish(3, WISH),
     m.slot[2].result = QD_SLOT_CORRUPT, cycle(), is(awaited(), qd_bit(3)))
CASE(awaits_whose_slot_cannot_be_read_while_its_daemon_runs, all_run, wish(1, WISH),
     m.slot[2].result = QD_SLOT_CORRUPT, m.in.cs.heard = m.in.cs.members, cycles((Z + QD_LEASE_MS) / I + 1),
     is(awaited(), qd_bit(3)), m.in.cs.heard &= ~qd_bit(3), cycle(), is(awaited(), 0))

TEST(votes_of_the_members_must_be_a_quorum, all_run)
{
	m.in.cs.quorum = 3; /* three nodes, and two votes of the quorum disk */
	cycle();
	assert_true(qd_instep_votes(&m.s));
	assert_true(qd_instep_may_leave(&m.s));
	ring(8, qd_bit(1) | qd_bit(2));
	m.in.cs.quorum = 3;
	cycle();
	assert_false(qd_instep_votes(&m.s));
	assert_false(qd_instep_may_leave(&m.s));
}

/* An administrator has lowered corosync's expected votes. */
CASE(votes_are_counted_by_what_is_configured, all_run, ring(8, qd_bit(1) | qd_bit(2)),
     m.in.cs.quorum = 2, cycle(), assert_false(qd_instep_votes(&m.s)))

TEST(leaves_only_a_ring_that_is_shown_to_be_quorate, all_run)
{
	cycle();
	assert_true(qd_instep_may_leave(&m.s));
	m.in.cs.quorate = false;
	cycle();
	assert_false(qd_instep_may_leave(&m.s));
	m.in.cs.quorate = true;
	m.in.cs.in_sync = true;
	cycle();
	assert_false(qd_instep_may_leave(&m.s));
	m.in.cs.in_sync = false;
	cycle();
	assert_true(qd_instep_may_leave(&m.s));
}

/* Node 3 has died, but corosync lists it as a member until the token times out. */
TEST(leaves_nobody_to_a_ring_with_a_dead_member, all_run)
{
	cycle();
	assert_true(qd_instep_may_leave(&m.s));
	silent(3, 2);
	assert_false(qd_instep_may_leave(&m.s));
	silent(3, K);
	peer(3)->state = QD_STATE_EVICTED;
	peer(3)->ext.flags = QD_EXT_FENCED;
	cycle();
	assert_false(qd_instep_may_leave(&m.s));
	ring(8, qd_bit(1) | qd_bit(2));
	cycle();
	assert_false(qd_instep_may_leave(&m.s));
	ring(12, qd_bit(1) | qd_bit(2) | qd_bit(3)); /* node 3 is back, without qdiskd */
	cycle();
	assert_true(qd_instep_may_leave(&m.s));
}

/* The node was gone so briefly that its heartbeats have not timed out yet. */
CASE(leaves_with_a_member_that_is_back_without_its_daemon, all_run, cycle(), silent(3, 4),
     assert_false(qd_instep_may_leave(&m.s)), ring(12, qd_bit(1) | qd_bit(2) | qd_bit(3)), cycle(),
     assert_true(qd_instep_may_leave(&m.s)))

/* If the node were dead, corosync would have dropped it long ago. */
CASE(leaves_with_an_evicted_member_that_stays_in_the_ring, all_run, cycle(), silent(3, 1), evict(3, 1, PEER_LIFE(3)), cycles(K),
     assert_false(qd_instep_may_leave(&m.s)), cycles((unsigned)qd_forget_ms(&m.s) / I), assert_true(qd_instep_may_leave(&m.s)))

/* The last successful read of the slot showed a new heartbeat. */
CASE(leaves_nobody_to_a_member_whose_slot_has_become_unreadable, all_run, tick(), read_slow(20), write_done(30),
     m.slot[2].result = QD_SLOT_CORRUPT, silent(3, 3), assert_false(qd_instep_may_leave(&m.s)))

TEST(leaves_with_a_member_that_has_left_before, all_run)
{
	leaves(3, /* voting */ false);
	cycles(K + 2);
	assert_true(qd_instep_may_leave(&m.s));
}

TEST(leaves_no_lun_that_does_not_answer, all_run)
{
	cycle();
	for (unsigned i = 0; i < K; i++)
		read_fails(QD_IO_ERROR);
	assert_false(qd_instep_may_leave(&m.s));
}

CASE(leaves_once, all_run, cycle(), event(QD_EV_STOP, 50), assert_false(qd_instep_may_leave(&m.s)))

/* The node could not write its shutdown record, so its watchdog would stay armed. */
CASE(does_not_leave_while_its_disk_is_dead, all_run, cycle(),
     assert_true(qd_instep_may_leave(&m.s)), m.s.alive.words.lun_dead = true,
     assert_false(qd_instep_may_leave(&m.s)))

/* The peer's corosync did not respond during the shutdown, so its voting mark is never cleared. */
CASE(leaves_with_a_member_that_was_counted_when_it_left, all_run, wish(1, WISH), leaves(3, true),
     silent(3, 2), assert_false(qd_instep_may_leave(&m.s)), silent(3, Z / I + 1), is(awaited(), 0),
     assert_true(qd_instep_may_leave(&m.s)))
