/* Tests when a node steps down for a higher-ranked one, resumes, or reboots because of its score
 * (qdiskd/protocol/rank.c). See qdisk-rules(7), "Score". */
#include "protocol_scene.h"

enum { SETTLE = 10 }; /* intervals for which both ranks must be stable */

static void unfit_is(uint32_t id) { peer(id)->ext.flags |= QD_EXT_UNFIT; }

/* ---- Stepping down ---- */

TEST(unfit_gives_way_to_a_fit_node_after_a_while, follower)
{
	m.in.score = 0;
	cycles(SETTLE);
	assert_int_equal(m.s.role, QD_STATE_RUN);
	assert_true(written()->ext.flags & QD_EXT_UNFIT);
	cycle();
	assert_int_equal(m.s.role, QD_STATE_NONE);
	assert_int_equal(m.cast, 0);
	assert_int_equal(m.s.vote.why, QD_WHY_SCORE);
	assert_int_equal(m.noted[QD_NOTE_SCORE_SHORT], 1);
}

CASE(unfit_master_gives_way_too, master, m.in.score = 0, cycles(SETTLE + 1),
     is(m.s.role, QD_STATE_NONE), is(m.cast, 0))
CASE(unfit_gives_way_to_nobody_who_is_unfit_too, follower, unfit_is(1), unfit_is(3), m.in.score = 0,
     cycles(5 * SETTLE), is(m.s.role, QD_STATE_RUN), is(m.cast, 1), is(m.noted[QD_NOTE_UNFIT], 1))
CASE(unfit_gives_way_to_nobody_who_does_not_run, master, peers_are(6, QD_STATE_NONE),
     m.in.score = 0, cycles(5 * SETTLE), is(m.s.role, QD_STATE_MASTER))
CASE(unfit_for_a_moment_costs_nothing, follower, m.in.score = 0, cycles(SETTLE - 1), m.in.score = 1,
     cycles(5 * SETTLE), is(m.s.role, QD_STATE_RUN), is(m.votes[0], 0))

/* The peer's rank must be stable too, because the peer may merely have recovered first. */
CASE(unfit_waits_for_the_other_to_settle, follower, unfit_is(1), unfit_is(3), m.in.score = 0,
     cycles(3 * SETTLE), peer(3)->ext.flags = 0, cycles(SETTLE), is(m.s.role, QD_STATE_RUN),
     cycle(), is(m.s.role, QD_STATE_NONE))

/* There are five nodes, and the quorum disk has one vote. With it, three nodes are quorate and
 * two are not. */
TEST(side_that_cannot_be_quorate_gives_way, fresh)
{
	cluster_of(4, 5);
	m.s.p.votes = 1;
	m.s.p.expected = 4;
	ring(2, 8 | 16);
	peers_are(16, QD_STATE_RUN);
	peer_is_master(1, 7);
	peers_are(6, QD_STATE_RUN);
	for (uint32_t id = 1; id <= 3; id++) {
		peer_ring(id, 3, 7);
		unfit_is(id);
	}
	cycles(3 * SETTLE);
	assert_int_equal(m.s.role, QD_STATE_NONE);
	assert_false(m.s.fitness.outranked && m.s.fitness.enough && m.s.fitness.fell_ms);
}

/* The peers died when this node's score dropped, and have not timed out yet. */
CASE(node_that_may_be_dead_is_not_given_way_to, follower, m.s.p.t.tko = 4 * SETTLE,
     m.s.p.death_ms = 4 * SETTLE * I, m.beating = 0, m.in.score = 0, cycles(3 * SETTLE),
     is(m.noted[QD_NOTE_SCORE_SHORT], 0), assert_int_not_equal(m.s.role, QD_STATE_NONE))

/* ---- Starting and resuming ---- */

CASE(score_regained_runs_again, follower, m.in.score = 0, cycles(SETTLE + 2), m.in.score = 1,
     cycles(2), is(m.s.role, QD_STATE_RUN), is(m.cast, 1))
CASE(unfit_at_the_start_stays_outside_beside_a_fit_node, fresh, peer_is_master(1, 7),
     m.in.score = 0, cycles(10 * SETTLE), is(m.s.role, QD_STATE_NONE))

/* The wait gives a node with a sufficient score time to appear. */
CASE(unfit_at_the_start_beside_nobody_runs_after_a_while, fresh, m.in.score = 0, cycles(K + SETTLE),
     is(m.s.role, QD_STATE_NONE), cycles(4), is(m.s.role, QD_STATE_RUN))

/* ---- reboot="1" ---- */

static void reboots(void)
{
	follower();
	m.s.p.reboot = true;
}

CASE(reboot_waits_for_a_fit_master_that_has_taken_over, reboots, m.in.score = 0, cycles(2 * SETTLE),
     is(m.self_fence, -1), cycles(2), is(m.self_fence, QD_FENCED_SCORE))

CASE(reboot_waits_for_a_beat_of_the_master, reboots, m.in.score = 0, cycles(2 * SETTLE),
     m.beating = qd_bit(3), cycles(2), is(m.self_fence, -1))

/* Whatever delayed the read may have affected the master too. */
CASE(reboot_waits_for_a_read_that_is_not_late, reboots, m.in.score = 0, cycles(2 * SETTLE), tick(),
     m.in.cycle_start_ms = m.tick_ms, m.in.now_ms = m.tick_ms += 3 * I, m.in.event = QD_EV_CYCLE,
     qd_step(&m.s, &m.in, &m.out), is(m.s.finished, false), cycles(2), is(m.self_fence, QD_FENCED_SCORE))

CASE(reboot_waits_for_a_beat_that_is_not_from_before_a_late_write, reboots, m.in.score = 0, cycles(2 * SETTLE - 1), look(),
     m.tick_ms += 3 * I, write_done(10), cycle(), is(m.self_fence, -1), cycle(), is(m.self_fence, QD_FENCED_SCORE))

TEST(reboot_beside_an_unfit_master_never, reboots)
{
	unfit_is(1);
	m.in.score = 0;
	cycles(10 * SETTLE);
	assert_int_equal(m.s.role, QD_STATE_NONE); /* node 3 has a sufficient score */
	assert_int_equal(m.self_fence, -1);
}

/* The heuristic failed on all nodes, and recovered on node 1 first. */
CASE(reboot_beside_a_master_that_recovered_first_never, reboots, unfit_is(1), unfit_is(3),
     m.in.score = 0, cycles(5), peer(1)->ext.flags = 0, cycles(10 * SETTLE),
     is(m.s.role, QD_STATE_NONE), is(m.self_fence, -1))
CASE(reboot_for_a_score_short_since_the_start_never, fresh, m.s.p.reboot = true,
     peer_is_master(1, 7), m.in.score = 0, cycles(10 * SETTLE), is(m.self_fence, -1))
