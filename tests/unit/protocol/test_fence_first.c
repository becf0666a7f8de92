/* SPDX-License-Identifier: BSD-3-Clause */
/* Details of the fencing before the vote: qdiskd/core/protocol/fence_first.c. Node 1 is master, and node 3
 * is lost. tests/sim/scenarios/scenario_fence_first.c has the whole stories. */
#include "protocol_scene.h"

enum { SECOND = 1000 / INTERVAL, N3 = 4 };

/* The policy is "freeze", and node 3 may run services. */
static void node_3_hosts(void)
{
	master();
	m.in.fencing.freezes = m.in.fencing.plain_services = true;
	m.in.probe.progress = (struct qd_fence_progress){ .accounted = 7, .freezes = true };
	peer(3)->ext.flags |= QD_EXT_PACEMAKER | QD_EXT_WAS_QUORATE;
	peer(3)->flags |= QD_BLOCK_POLLS;
	cycles(2);
	reset_record();
}

static void node_3_is_separated(void)
{
	peer_ring(3, 2, N3);
	membership_changes(2, 3);
	m.in.probe.progress.unfenced = N3;
}

static void corosync_of_node_3_crashes(void)
{
	peers_are(N3, QD_STATE_NONE);
	peer(3)->ext.flags = 0;
	node_3_is_separated();
}

static void fencing_has_begun(void)
{
	node_3_hosts();
	node_3_is_separated();
	cycles(2 * SECOND);
	is(m.s.vote.reason, QD_REASON_FENCE_FIRST);
	is(m.fences, 1);
}

static void boots_before_the_agent_returns(void)
{
	fencing_has_begun();
	writes_again(0xBEEF);
	peer(3)->ext.flags = QD_EXT_BOOTED;
	peer(3)->ext.heartbeat_seq = 1;
	cycles(TKO_UP + 3);
}

CASE(reboot_answers_the_request_that_has_waited_for_quorum, boots_before_the_agent_returns,
     is(request(3), QD_FENCE_STATUS_REBOOTED))

/* The followers wait for as long as the master's block says so. */
TEST(fenced_node_whose_corosync_has_crashed_is_evicted, node_3_hosts)
{
	corosync_of_node_3_crashes();
	cycles(2 * SECOND);
	is(m.fences, 1);
	fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_SUCCESS);
	cycle();
	is(written()->ext.notices, N3);
	assert_true(m.eviction.reported_fenced);
	assert_true(written()->ext.flags & QD_EXT_FENCES_FIRST);
	stop_heartbeats(3, 2 * SECOND);
	assert_false(written()->ext.flags & QD_EXT_FENCES_FIRST);
}

TEST(node_that_has_resumed_gets_the_time_to_rejoin, node_3_hosts)
{
	node_3_is_separated();
	peer(3)->incarnation++;
	cycles(2 * SECOND);
	is(m.s.vote.reason, QD_REASON_FENCE_FIRST);
	is(m.fences, 0);
	cycles(m.s.params.token_ms / INTERVAL);
	is(m.fences, 1);
}

TEST(old_news_of_a_clean_exit_does_not_release_the_vote, fencing_has_begun)
{
	stop_heartbeats(3, 2 * SECOND);
	m.in.cs.left = N3;
	cycles(2);
	assert_true(peer_state(3)->left_cleanly);
	is(m.s.vote.reason, QD_REASON_FENCE_FIRST);
}

TEST(no_request_follows_failed_methods_if_the_node_has_merged_again, fencing_has_begun)
{
	m.in.fencing.means.asks_pacemaker = true;
	m.following |= qd_bit(3);
	membership_changes(m.in.cs.ring.seq + 1, 7);
	cycles(2);
	fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_FAILED);
	cycles(2);
	is(m.orders[QD_TASK_REQUEST], 0);
}

TEST(new_turn_does_not_inherit_the_pause_between_attempts, fencing_has_begun)
{
	fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_FAILED);
	peer_state(3)->op.next_ms = m.tick_ms + 60000;
	cycles(SECOND);
	is(m.fences, 1);
	m.s.turn = (struct qd_turn){ 0 };
	cycles(2);
	is(m.fences, 2);
}

TEST(winner_answers_a_sync_phase_with_a_cast_if_an_older_one_may_arrive, node_3_hosts)
{
	peer_ring(3, 2, N3);
	set_membership(2, 3);
	m.in.cs.syncing = m.in.cs.stale_cast = true;
	event(QD_INPUT_COROSYNC, 50);
	immediate_cycle(60);
	is(m.local_corosync_kills, 0);
	assert_true(m.votes[1] > 0);
	m.in.cs.syncing = m.in.cs.stale_cast = false;
	cycle();
	is(m.s.vote.reason, QD_REASON_FENCE_FIRST);
	is(m.cast, 0);
}

/* ---- Services that are not plain ---- */

static void votes_at_once(void)
{
	cycles(10 * SECOND);
	is(m.cast, 1);
	is(m.fences, 0);
}

static void scheduler_must_fence(void)
{
	node_3_hosts();
	m.in.fencing.plain_services = false;
}

static void is_fenced_first(void)
{
	cycles(10 * SECOND);
	is(m.s.vote.reason, QD_REASON_FENCE_FIRST);
	is(m.fences, 1);
}

CASE(running_node_is_left_to_the_scheduler, scheduler_must_fence, node_3_is_separated(),
     votes_at_once())
CASE(node_that_pacemaker_has_forgotten_is_fenced_first, scheduler_must_fence, node_3_is_separated(),
     m.in.probe.progress.accounted = 3, is_fenced_first())
CASE(node_of_the_previous_release_is_fenced_first, scheduler_must_fence, peer(3)->flags = 0,
     node_3_is_separated(), is_fenced_first())
CASE(member_of_the_previous_release_is_recognized, scheduler_must_fence,
     assert_false(qd_has_old_member(&m.s)), peer(3)->flags = 0, cycles(2),
     assert_true(qd_has_old_member(&m.s)), node_3_is_separated(),
     assert_false(qd_has_old_member(&m.s)))
CASE(node_that_pacemaker_wants_again_is_left_to_the_scheduler, scheduler_must_fence,
     m.in.fencing.unfenceable = N3, node_3_is_separated(), m.in.probe.progress.accounted = 3,
     cycles(10 * SECOND), m.in.probe.progress.accounted = 7, m.in.fencing.unfenceable = 0,
     votes_at_once())
CASE(fencing_that_has_begun_keeps_the_vote_waiting, fencing_has_begun,
     m.in.fencing.plain_services = false, is_fenced_first())
CASE(change_of_the_services_ends_the_wait_before_the_fencing, node_3_hosts, node_3_is_separated(),
     cycle(), is(m.s.vote.reason, QD_REASON_FENCE_FIRST), m.in.fencing.plain_services = false,
     votes_at_once())

static void daemon_is_new(void)
{
	scheduler_must_fence();
	m.s.fence_first = (struct qd_fence_first){ 0 };
	m.in.fencing.unsurveyed = true;
	m.in.fencing.fencer = QD_FENCER_NEEDS_QUORUM;
	m.in.probe.progress.accounted = 0;
}

static void vote_waits_for_the_first_survey(qd_mask accounted)
{
	cycles(2);
	is(m.s.vote.reason, QD_REASON_FENCE_FIRST);
	m.in.fencing.unsurveyed = false;
	m.in.fencing.fencer = QD_FENCER_READY;
	m.in.fencing.means.joined = true;
	immediate_cycle(60);
	m.in.probe.progress.accounted = accounted;
}

CASE(new_daemon_waits_for_its_survey_and_then_believes_it, daemon_is_new, node_3_is_separated(),
     vote_waits_for_the_first_survey(7), votes_at_once())
CASE(new_daemon_does_not_take_a_crash_of_corosync_for_a_stop, daemon_is_new,
     corosync_of_node_3_crashes(), vote_waits_for_the_first_survey(7), votes_at_once())
CASE(new_daemon_fences_a_crashed_node_that_its_first_survey_lacks, daemon_is_new,
     corosync_of_node_3_crashes(), vote_waits_for_the_first_survey(3), is_fenced_first())

/* ---- A node that cannot be fenced ---- */

static void is_lost_and_unfenceable(void)
{
	m.in.fencing.unfenceable = N3;
	node_3_is_separated();
	cycles(100 * SECOND);
	is(m.s.vote.reason, QD_REASON_UNFENCEABLE);
	assert_true(written()->ext.flags & QD_EXT_FENCES_FIRST);
	is(m.fences, 0);
}

CASE(vote_waits_while_a_node_without_a_device_writes, node_3_hosts, is_lost_and_unfenceable(),
     stop_heartbeats(3, 2 * SECOND), is(m.cast, 1))
CASE(vote_waits_while_fencing_is_switched_off, scheduler_must_fence,
     m.in.fencing.pacemaker = QD_PACEMAKER_SUSPENDS, is_lost_and_unfenceable())
CASE(vote_does_not_wait_for_an_unfenceable_node_that_stops_its_services, node_3_hosts,
     m.in.fencing.freezes = false, m.in.fencing.unfenceable = N3, node_3_is_separated(),
     votes_at_once())
