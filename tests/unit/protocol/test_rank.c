/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests when a node steps down for a higher-ranked one, resumes, or reboots because of its score
 * (qdiskd/core/protocol/rank.c). See doc/protocol.txt, "Score". */
#include "protocol_scene.h"

enum { SETTLE = 10 }; /* intervals for which both ranks must be stable */

static void score_is_low(uint32_t id)
{
	peer(id)->ext.flags |= QD_EXT_SCORE_LOW;
}

/* ---- Stepping down ---- */

TEST(node_with_low_score_steps_down_once_ranks_are_stable, follower)
{
	m.in.score = 0;
	cycles(SETTLE);
	assert_int_equal(m.s.role, QD_STATE_RUN);
	assert_true(written()->ext.flags & QD_EXT_SCORE_LOW);
	cycle();
	assert_int_equal(m.s.role, QD_STATE_NONE);
	assert_int_equal(m.cast, 1);
	assert_int_equal(m.logged[QD_LOGMSG_SCORE_INSUFFICIENT], 1);
}

CASE(min_score_can_require_more_than_a_majority, follower, m.s.params.min_score = 3,
     m.in.score_max = 3, m.in.score = 2, cycles(SETTLE + 1), is(m.s.role, QD_STATE_NONE))
CASE(master_with_low_score_steps_down, master, m.in.score = 0, cycles(SETTLE + 1),
     is(m.s.role, QD_STATE_NONE), is(m.s.vote.state, QD_VOTE_HELD))
CASE(node_with_low_score_keeps_running_if_all_scores_are_low, follower, score_is_low(1),
     score_is_low(3), m.in.score = 0, cycles(5 * SETTLE), is(m.s.role, QD_STATE_RUN), is(m.cast, 1),
     is(m.logged[QD_LOGMSG_SCORE_LOW_BUT_BEST], 1))
CASE(master_with_low_score_stays_if_no_peer_is_running, master, peers_are(6, QD_STATE_NONE),
     m.in.score = 0, cycles(5 * SETTLE), is(m.s.role, QD_STATE_MASTER))
CASE(brief_score_drop_does_not_affect_vote, follower, m.in.score = 0, cycles(SETTLE - 1),
     m.in.score = 1, cycles(5 * SETTLE), is(m.s.role, QD_STATE_RUN), is(m.votes[0], 0))

/* The peer's rank must be stable too, because the peer may merely have recovered first. */
CASE(node_with_low_score_waits_until_rank_of_peer_is_stable, follower, score_is_low(1),
     score_is_low(3), m.in.score = 0, cycles(3 * SETTLE), peer(3)->ext.flags = 0, cycles(SETTLE),
     is(m.s.role, QD_STATE_RUN), cycle(), is(m.s.role, QD_STATE_NONE))

/* There are five nodes, and the quorum disk has one vote. With it, three nodes are quorate and
 * two are not. */
TEST(partition_that_cannot_be_quorate_steps_down, fresh)
{
	cluster_of(4, 5);
	m.s.params.votes = 1;
	m.s.params.expected = 4;
	set_membership(2, 8 | 16);
	peers_are(16, QD_STATE_RUN);
	peer_is_master(1, 7);
	peers_are(6, QD_STATE_RUN);
	for (uint32_t id = 1; id <= 3; id++) {
		peer_ring(id, 3, 7);
		score_is_low(id);
	}
	cycles(3 * SETTLE);
	assert_int_equal(m.s.role, QD_STATE_NONE);
	assert_false(m.s.ranking.outranked && m.s.ranking.score_sufficient &&
		     m.s.ranking.stepped_down_ms);
}

/* The peers died when this node's score dropped, and have not timed out yet. */
CASE(node_does_not_step_down_for_peer_that_may_be_dead, follower,
     m.s.params.timings.tko = 4 * SETTLE, m.s.params.eviction_timeout_ms = 4 * SETTLE * INTERVAL,
     m.heartbeating = 0, m.in.score = 0, cycles(3 * SETTLE),
     is(m.logged[QD_LOGMSG_SCORE_INSUFFICIENT], 0), assert_int_not_equal(m.s.role, QD_STATE_NONE))

/* ---- Starting and resuming ---- */

CASE(node_resumes_when_score_recovers, follower, m.in.score = 0, cycles(SETTLE + 2), m.in.score = 1,
     cycles(2), is(m.s.role, QD_STATE_RUN), is(m.cast, 1))
CASE(node_with_low_score_does_not_start_running_if_better_peer_runs, fresh, peer_is_master(1, 7),
     m.in.score = 0, cycles(10 * SETTLE), is(m.s.role, QD_STATE_NONE))

/* The wait gives a node with a sufficient score time to appear. */
CASE(node_with_low_score_starts_running_after_delay_if_alone, fresh, m.in.score = 0,
     cycles(TKO + SETTLE), is(m.s.role, QD_STATE_NONE), cycles(4), is(m.s.role, QD_STATE_RUN))

/* ---- reboot="1" ---- */

static void reboots(void)
{
	follower();
	m.s.params.reboot = true;
}

CASE(score_reboot_waits_until_healthy_master_has_taken_over, reboots, m.in.score = 0,
     cycles(2 * SETTLE), is(m.self_fence, -1), cycles(2), is(m.self_fence, QD_SELF_FENCE_SCORE))

CASE(score_reboot_is_skipped_unless_configured, follower, m.in.score = 0, cycles(10 * SETTLE),
     is(m.s.role, QD_STATE_NONE), is(m.self_fence, -1))

CASE(score_reboot_waits_for_heartbeat_of_master, reboots, m.in.score = 0, cycles(2 * SETTLE),
     m.heartbeating = qd_bit(3), cycles(2), is(m.self_fence, -1))

/* Whatever delayed the read may have affected the master too. */
CASE(score_reboot_waits_for_timely_read, reboots, m.in.score = 0, cycles(2 * SETTLE), tick(),
     m.in.cycle_start_ms = m.tick_ms, m.in.now_ms = m.tick_ms += 3 * INTERVAL,
     m.in.event = QD_INPUT_CYCLE, qd_step(&m.s, &m.in, &m.out), is(m.s.finished, false), cycles(2),
     is(m.self_fence, QD_SELF_FENCE_SCORE))

CASE(score_reboot_ignores_heartbeat_that_may_predate_slow_write, reboots, m.in.score = 0,
     cycles(2 * SETTLE - 1), tick_and_read(), m.tick_ms += 3 * INTERVAL, write_done(10), cycle(),
     is(m.self_fence, -1), cycle(), is(m.self_fence, QD_SELF_FENCE_SCORE))

TEST(score_reboot_is_skipped_if_score_of_master_is_low, reboots)
{
	score_is_low(1);
	m.in.score = 0;
	cycles(10 * SETTLE);
	assert_int_equal(m.s.role, QD_STATE_NONE); /* node 3 has a sufficient score */
	assert_int_equal(m.self_fence, -1);
}

/* The heuristic failed on all nodes, and recovered on node 1 first. */
CASE(score_reboot_is_skipped_if_master_merely_recovered_first, reboots, score_is_low(1),
     score_is_low(3), m.in.score = 0, cycles(5), peer(1)->ext.flags = 0, cycles(10 * SETTLE),
     is(m.s.role, QD_STATE_NONE), is(m.self_fence, -1))
CASE(score_reboot_is_skipped_if_score_was_low_since_startup, fresh, m.s.params.reboot = true,
     peer_is_master(1, 7), m.in.score = 0, cycles(10 * SETTLE), is(m.self_fence, -1))
