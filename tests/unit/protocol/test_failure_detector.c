/* Tests the failure detector (qdiskd/protocol/failure_detector.c): what counts as a sign of life, and when a
 * peer is declared dead. See qdisk-rules(7), "Death". */
#include "protocol_scene.h"

enum { DEFAULT_K = 32, T = TOKEN / I }; /* the token timeout in intervals */

/* Switch to the default timings, which are derived from the token timeout. */
static void default_times(void)
{
	m.s.p.t.tko = DEFAULT_K;
	m.s.p.v_ms = (DEFAULT_K - 1) * I;
	m.s.p.death_ms = TOKEN;
	m.s.p.path_ms = 150000;
	times_known();
}

static void patient_master(void)
{
	master();
	default_times();
}

static void patient_follower(void)
{
	follower();
	default_times();
	m.acking = 4;
}

/* Run cycles during which corosync keeps delivering this node's messages. */
static void cycles_in_a_ring_that_works(unsigned count)
{
	while (count--) {
		m.in.cs.carried_ms = m.tick_ms + I;
		cycle();
	}
}

/* ---- Peers that have timed out ---- */

CASE(node_with_hung_daemon_is_evicted_after_the_vote_lifetime, patient_master,
     m.beating &= ~qd_bit(3), cycles_in_a_ring_that_works((unsigned)qd_law_counted_ms(&m.s.p) / I - 1),
     is(m.evictions, 0), cycles_in_a_ring_that_works(2), is(m.evicted, qd_bit(3)),
     is(m.noted[QD_NOTE_NODE_DEAD], 1))
CASE(silent_node_by_hand_dies_at_once, master, silent(3, K + 1), is(m.evicted, qd_bit(3)))

/* With timings agreed on by older daemons, heartbeat_timeout can be shorter than the token. */
CASE(silent_node_is_never_dead_before_the_token, master, m.s.p.death_ms = TOKEN,
     m.s.p.path_ms = 150000, times_known(), silent(3, T - 1), assert_true(see(3)->silent),
     is(m.evictions, 0), cycles(1), is(m.evicted, qd_bit(3)))
CASE(silent_node_that_says_its_lun_is_dead_lives, patient_master, m.in.cs.lun_dead = qd_bit(3),
     silent(3, 10 * DEFAULT_K), assert_true(see(3)->silent), is(m.evictions, 0))
CASE(silent_node_that_lives_dies_after_path_timeout, patient_master, m.in.cs.lun_dead = qd_bit(3),
     m.s.p.path_ms = 20000, silent(3, 20000 / I - 1), is(m.evictions, 0), cycles(2),
     is(m.evicted, qd_bit(3)), is(m.noted[QD_NOTE_PATH_DEAD], 1))
CASE(silent_node_that_lives_never_dies_without_path_timeout, patient_master,
     m.in.cs.lun_dead = qd_bit(3), m.s.p.path_ms = UINT64_MAX, silent(3, 2000), is(m.evictions, 0))
CASE(node_with_hung_daemon_is_evicted_when_corosync_traffic_stops, patient_master,
     m.beating &= ~qd_bit(3), cycles_in_a_ring_that_works(DEFAULT_K + 2), cycles(T - 2),
     is(m.evictions, 0), cycles(5), is(m.evicted, qd_bit(3)), is(m.noted[QD_NOTE_NODE_DEAD], 1))
CASE(silent_node_in_a_new_ring_gives_a_sign, patient_master, m.s.p.fencing = false,
     silent(3, DEFAULT_K - 1), ring(2, 7), cycles(DEFAULT_K - 1), is(m.evictions, 0), cycles(3),
     is(m.evicted, qd_bit(3)))

/* ---- Unresponsive peers ---- */

CASE(mute_node_dies_after_the_token, patient_master, silent(3, T - 2), is(m.evictions, 0),
     cycles(2), is(m.evicted, qd_bit(3)), assert_false(see(3)->silent))
CASE(mute_counts_only_where_somebody_fences, patient_master, m.s.p.fencing = false,
     silent(3, DEFAULT_K - 1), is(m.evictions, 0))
CASE(mute_node_that_said_its_lun_is_dead_lives, patient_master, m.in.cs.lun_dead = qd_bit(3),
     silent(3, DEFAULT_K - 1), is(m.evictions, 0))

/* Heartbeats that this node could not see, because its own reads failed, prove nothing. */
TEST(mute_counts_my_own_looks_only, patient_master)
{
	m.beating &= ~qd_bit(3);
	for (unsigned i = 0; i < 5; i++)
		read_fails(QD_IO_ERROR);
	cycles(T - 2);
	assert_int_equal(m.evictions, 0);
	cycles(2);
	assert_int_equal(m.evicted, qd_bit(3));
}

/* Either node could have stopped the traffic. Only the next membership shows which is alive. */
CASE(mute_two_in_one_ring_wait_for_the_next, patient_master, m.beating &= ~(qd_mask)6,
     m.stays_quorate = true, cycles(T + 5), is(m.evictions, 0), ring(2, 3), cycles(2),
     is(m.evicted, qd_bit(3)), assert_false(see(2)->dead))

/* This node could not have received the peer's messages. */
CASE(mute_in_a_ring_without_me_is_nobody, patient_master, peer_ring(3, 9, qd_bit(3)), cycles(2),
     silent(3, DEFAULT_K - 1), is(m.evictions, 0))
CASE(mute_node_that_others_show_in_a_newer_ring_lives, patient_master, cycle(), peer_ring(2, 9, 6),
     ring(8, 1), m.stays_quorate = m.in.cs.quorate = true, silent(3, 3 * DEFAULT_K),
     is(m.evictions, 0))

/* Corosync traffic is sampled once per interval, so it counts for one more interval. */
TEST(mute_counts_from_the_look_after_the_last_word, patient_master)
{
	m.beating &= ~qd_bit(3);
	cycles_in_a_ring_that_works(5);
	while (!m.evictions)
		cycle();
	assert_int_equal(m.tick_ms - m.in.cs.carried_ms, TOKEN + I);
}

/* The local interval may have been as long as the peer's until now. */
TEST(mute_counts_from_the_look_of_the_slower_node, patient_master)
{
	peer(3)->ext.interval_ms = 3 * I / 2;
	cycle();
	m.beating &= ~qd_bit(3);
	cycles_in_a_ring_that_works(5);
	while (!m.evictions)
		cycle();
	assert_int_equal(m.tick_ms - m.in.cs.carried_ms, TOKEN + 2 * I);
}

CASE(mute_needs_ten_intervals_of_the_node_itself, patient_master, peer(3)->ext.interval_ms = 1000,
     cycles(12), silent(3, 30), is(m.evictions, 0))

/* ---- An unresponsive master ---- */

/* Node 1, the master, stops responding. Node 2 bids and node 3 acknowledges. */
static void bids_beside_a_mute_master(void)
{
	silent(1, T - M - 1);
	for (unsigned i = 0; i < 3 && !bidding(); i++)
		cycle();
	assert_true(bidding());
	assert_int_equal(m.fences, 0);
}

CASE(mute_master_is_fenced_by_its_successor_and_replaced, patient_follower,
     bids_beside_a_mute_master(), cycles(M + 3), is(m.fenced, qd_bit(1)),
     is(m.s.role, QD_STATE_RUN), fencing_ends(1, PEER_LIFE(1), QD_FENCE_SUCCESS), cycles(2),
     is(m.s.role, QD_STATE_MASTER))
CASE(mute_master_that_is_not_fenced_is_replaced_after_k_intervals, patient_follower,
     bids_beside_a_mute_master(), cycles(DEFAULT_K - T), is(m.s.role, QD_STATE_RUN), cycles(M + 3),
     is(m.s.role, QD_STATE_MASTER))

/* A single heartbeat may be a delayed write. */
CASE(mute_master_rules_again_with_its_second_beat, patient_follower, bids_beside_a_mute_master(),
     m.beating |= qd_bit(1), cycle(), is(m.s.master, 0), cycle(), is(m.s.master, 1),
     assert_false(bidding()))

/* The first heartbeat may be a delayed write of a master that died before this node started. */
CASE(master_found_at_the_start_needs_two_beats, fresh, peer_is_master(1, 7), m.beating = 0,
     cycles(2), peer(1)->ext.beat++, cycle(), is(m.s.master, 0), peer(1)->ext.beat++, cycle(),
     is(m.s.master, 1))
