/* Tests the startup of a daemon: the initial cycles, the waits after a restart of corosync, and
 * the voting mark and quorum that it takes over from its slot. See qdisk-rules(7), "Start" and
 * "A node that has just started". */
#include "protocol_scene.h"

/* ---- Start ---- */

TEST(start_initialises_for_k_cycles, fresh)
{
	for (unsigned i = 0; i < K; i++) {
		cycle();
		assert_int_equal(written()->state, QD_STATE_INIT);
	}
	cycle();
	assert_int_not_equal(written()->state, QD_STATE_INIT);
}

CASE(start_with_score_runs_after_k_cycles, fresh, cycles(K + 2), is(written()->state, QD_STATE_RUN))

TEST(start_express_cycles_do_not_shorten_it, fresh)
{
	cycle();
	for (unsigned i = 1; i < 19; i++)
		express(i * 10);
	assert_int_equal(written()->state, QD_STATE_INIT);
}

CASE(start_without_corosync_stays_none, fresh, m.in.cs.connected = false, cycles(3 * K),
     is(written()->state, QD_STATE_NONE))
CASE(start_waits_until_all_that_beat_know_it, fresh, peers_are(4, QD_STATE_RUN), peer_ring(3, 8, 4), peer(3)->online = 4,
     cycles(3 * K), is(written()->state, QD_STATE_INIT), is(m.s.vote.why, QD_WHY_UNKNOWN), peer(3)->online = 6, cycles(3),
     is(written()->state, QD_STATE_RUN))
CASE(start_waits_for_one_whose_corosync_is_gone_too, fresh, peers_are(4, QD_STATE_NONE), peer_ring(3, 8, 4), peer(3)->online = 4,
     cycles(3 * K), is(written()->state, QD_STATE_INIT), peer(3)->ext.flags |= QD_EXT_LEAVING, cycles(3),
     is(written()->state, QD_STATE_RUN))
/* Node 1 may still count both other nodes. Node 3 wrote its block before its corosync started. */
CASE(start_beside_a_block_from_before_its_corosync_waits_for_who_is_outside, fresh, ring(9, 6), peers_are(4, QD_STATE_RUN),
     peer_ring(3, 0, 0), cycles(2 * K), is(m.s.elect.bid_held, true), peer_ring(3, 9, 6), cycles(K),
     is(m.s.role, QD_STATE_MASTER))
/* Node 1 has begun a sync phase with the new local corosync, but its view still dates from the
 * previous one. */
CASE(start_waits_for_a_view_with_me_whose_sync_has_not_ended, fresh, ring(9, 3), m.in.cs.in_sync = true,
     peers_are(5, QD_STATE_RUN), peer_ring(1, 9, 3), peer_votes(1, 3), cycle(), ring(13, 6), cycles(2 * K),
     is(m.s.elect.bid_held, true), is(m.s.role, QD_STATE_RUN))

static void third_is_shown_fenced(void)
{
	evict(3, 1, PEER_LIFE(3));
	peer(3)->ext.flags |= QD_EXT_FENCED;
	cycle();
}

static void corosync_starts_again_alone(void)
{
	m.in.cs = (struct qd_corosync){ .ended = true };
	event(QD_EV_RING, 20);
	m.in.cs.connected = true;
	ring_comes(20, 2);
}

CASE(start_counts_a_fencing_since_its_corosync_has_started, follower, corosync_starts_again_alone(), cycle(),
     third_is_shown_fenced(), is(m.s.ring.met, 6))
/* Node 3 may have booted since its fencing, and joined a membership with the previous corosync. */
CASE(start_counts_no_fencing_that_may_be_older_than_its_corosync, follower, corosync_starts_again_alone(),
     third_is_shown_fenced(), is(m.s.ring.met, 2))
CASE(start_counts_no_old_fencing_that_a_new_life_reads_again, follower, third_is_shown_fenced(), corosync_starts_again_alone(),
     cycle(), m.tick_ms += L2, cycles(2), is(m.s.ring.met, 2))

CASE(start_casts_no_1_while_initialising, fresh, peer_is_master(1, 7), cycles(K - 1), is(m.votes[1], 0))

TEST(start_with_a_hanging_lun_fences_nobody, fresh)
{
	m.s.p.ends_itself = true;
	for (unsigned i = 0; i < 10 * K; i++)
		read_fails(QD_IO_LATE);
	assert_int_equal(m.self_fence, -1);
	assert_int_equal(m.s.life.incarnation, LIFE);
}

CASE(start_deadline_is_l1_and_then_none, fresh, event(QD_EV_RING, 1),
     is(m.s.wake_ms, m.tick_ms + L1), alarm_at(L1), assert_true(m.s.wake_ms == UINT64_MAX))

/* The heartbeat age counts from the start of the daemon until a write has succeeded. */
CASE(legacy_11_read_error_in_the_first_cycle_fences_nobody, fresh,
     m.s.p.ends_itself = m.s.p.reboot = true, read_fails(QD_IO_ERROR), alarm_at(1),
     is(m.self_fence, -1), is(m.exit, -1))

/* ---- The voting mark found at startup ---- */

static void fresh_without_corosync(void)
{
	fresh();
	m.in.cs.connected = false;
}

CASE(start_takes_over_the_mark_in_its_slot, fresh_without_corosync, peer_votes(2, 3), cycle(),
     assert_true(marked()), is(written()->ext.view, 3))
CASE(start_takes_over_the_mark_of_its_eviction, fresh_without_corosync, peer_votes(2, 3),
     evict(2, 1, 0), cycle(), assert_true(marked()))
CASE(start_with_unreadable_slot_votes_in_an_empty_view, fresh_without_corosync,
     m.slot[1].result = QD_SLOT_CORRUPT, cycle(), assert_true(marked()), is(written()->ext.view, 0))

/* The block is torn or was written by CMAN. Either way a daemon has run there and may have
 * voted. */
CASE(start_with_a_torn_slot_votes_in_an_empty_view, fresh_without_corosync,
     own()->incarnation = PEER_LIFE(2), own()->has_ext = false, cycle(), assert_true(marked()),
     is(written()->ext.view, 0))
CASE(start_without_a_mark_has_none, fresh, cycle(), assert_false(marked()))

/* Peers may rely on the old value: corosync kept running, and its nodes may be quorate without
 * the disk. */
TEST(start_names_the_quorum_in_its_slot_until_corosync_does, fresh_without_corosync)
{
	own()->has_ext = true;
	own()->ext.quorum = 2;
	cycle();
	assert_int_equal(written()->ext.quorum, 2);
	m.in.cs.connected = true;
	m.in.cs.quorum = 0;
	cycle();
	assert_int_equal(written()->ext.quorum, 2);
	m.in.cs.quorum = 3;
	cycle();
	assert_int_equal(written()->ext.quorum, 3);
}

/* The quorum disk is removed while corosync is unavailable, so this block may be the last. */
CASE(smaller_quorum_is_named_without_corosync_too, fresh_without_corosync, own()->has_ext = true, own()->ext.quorum = 3,
     cycle(), m.s.p.expected = 3, cycle(), is(written()->ext.quorum, 2))

CASE(quorum_of_the_files_is_named_on_a_new_disk_without_corosync, fresh_without_corosync, m.s.p.expected = 3, cycle(),
     is(written()->ext.quorum, 2))

/* Node 1 has never written to this disk. */
CASE(torn_read_gives_a_new_disk_no_votes, fresh, m.s.lun_in_use = false, peer(1)->incarnation = 0,
     peers_are(qd_bit(3), QD_STATE_RUN), peer(3)->has_ext = false, cycle(), peer(3)->has_ext = true, cycles(3),
     peer(3)->has_ext = false, cycles(3), is(m.s.lun_in_use, false))

/* Node 3 writes no heartbeats, but it may have won an election and have a write in flight. */
static void third_does_not_beat(void)
{
	fresh();
	peers_are(qd_bit(3), QD_STATE_RUN);
	m.beating = 0;
}

CASE(start_waits_k_intervals_for_a_bid_that_does_not_beat, third_does_not_beat, peer(3)->message = QD_MSG_BID,
     cycle(), assert_true(holds_bid(&m.s, 3, m.tick_ms)), cycles(K - 1), assert_true(holds_bid(&m.s, 3, m.tick_ms)),
     cycles(2), assert_false(holds_bid(&m.s, 3, m.tick_ms)))
CASE(start_waits_for_a_master_without_a_mark_that_does_not_beat, third_does_not_beat,
     peer(3)->state = QD_STATE_MASTER, cycle(), assert_true(holds_bid(&m.s, 3, m.tick_ms)))
CASE(start_does_not_wait_for_who_only_runs, third_does_not_beat, cycle(), assert_false(holds_bid(&m.s, 3, m.tick_ms)))
