/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests the answers to fence_qdisk, the fencing delays, and when an administrator may confirm that a node
 * is off. See include/qd_fencing.h. The victim is node 3. */
#include "protocol_scene.h"

enum { NEXT_ONE = 0xBEEF, N1 = 1, N1_N2 = 3, ALL = 7 };

#define answers(status) is(request(3), QD_FENCE_STATUS_##status)

/* ---- Who runs the methods ---- */

CASE(caller_runs_the_methods_on_the_master, master, answers(ALLOWED), cycles(3),
     is(m.fences + m.evictions, 0))
CASE(caller_runs_the_methods_on_a_follower, follower, answers(ALLOWED))
CASE(caller_waits_for_the_running_methods, master_fencing_node_3, answers(IN_PROGRESS),
     assert_true(written()->ext.flags &QD_EXT_RUNS_METHODS),
     fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_FAILED), answers(ALLOWED))
CASE(running_node_is_evicted_before_the_caller_reports_its_success, master, answers(ALLOWED),
     fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_FABRIC), answers(IN_PROGRESS), cycle(),
     assert_true(m.eviction.cut_off), answers(FABRIC_FENCED))

TEST(forbidden_request_is_rejected_with_its_reason, master)
{
	is(request(1), QD_FENCE_STATUS_SELF);
	is(request(0), QD_FENCE_STATUS_NO_SUCH_NODE);
	is(request(64), QD_FENCE_STATUS_NO_SUCH_NODE);
	m.s.cs.quorate = false;
	answers(NO_QUORUM);
	m.s.means.no_methods = qd_bit(3);
	answers(UNDEFINED);
	m.s.params.fencing = false;
	answers(OFF);
}

static void master_runs_the_methods(void)
{
	follower();
	stop_heartbeats(3, TKO);
	evict(3, 1, PEER_INCARNATION(3));
	peer(1)->ext.flags |= QD_EXT_RUNS_METHODS;
	cycle();
	answers(MASTER_FENCES);
	peer(1)->ext.flags &= ~(uint32_t)QD_EXT_RUNS_METHODS;
}

static void notice_records_a_cut_off(void)
{
	const struct qd_eviction_notice notice = { .victim = 3,
						   .incarnation = PEER_INCARNATION(3),
						   .reported_fenced = true,
						   .cut_off = true };

	(void)qd_notice_encode(&notice, m.slot_bytes[0]);
}

CASE(follower_adopts_the_success_of_the_master, master_runs_the_methods, evict_as_fenced(3, 1),
     cycle(), answers(DONE))
CASE(follower_does_not_repeat_the_script_of_the_master, master_runs_the_methods,
     notice_records_a_cut_off(), cycle(), answers(FABRIC_FENCED))
CASE(follower_runs_the_methods_that_the_master_does_not, master_runs_the_methods, cycle(),
     answers(ALLOWED))

TEST(operation_waits_for_the_caller_that_has_begun_first, master)
{
	answers(ALLOWED);
	stop_heartbeats(3, 3 * TKO);
	is(m.logged[QD_LOGMSG_FENCE_JOINED], 1);
	is(m.fences, 0);
	fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_FAILED);
	is(m.fences, 1);
}

/* ---- A reboot instead of fencing ---- */

static void requested(void)
{
	master();
	answers(ALLOWED);
}

static void restarts(uint32_t flags, unsigned heartbeats)
{
	writes_again(NEXT_ONE);
	peer(3)->ext.flags = flags;
	peer(3)->ext.heartbeat_seq = 1;
	cycles(heartbeats);
}

CASE(reboot_satisfies_the_request_once_heartbeats_confirm_it, requested, restarts(QD_EXT_BOOTED, 1),
     answers(PERHAPS_REBOOTED), cycles(TKO_UP + 2), answers(REBOOTED), answers(REBOOTED))
CASE(reboot_does_not_count_once_the_new_incarnation_is_silent, requested,
     restarts(QD_EXT_BOOTED, 5), peer_state(3)->timed_out = true, answers(ALLOWED))
CASE(daemon_restart_does_not_satisfy_the_request, requested, restarts(0, 5), answers(ALLOWED))
CASE(reboot_counts_only_until_resources_may_have_started, requested,
     restarts(QD_EXT_BOOTED, 5000 / INTERVAL), answers(ALLOWED))
CASE(reboot_does_not_satisfy_a_later_request, master, restarts(QD_EXT_BOOTED, 5), answers(ALLOWED),
     answers(ALLOWED))
CASE(request_is_forgotten_once_the_node_is_fenced, requested,
     fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_SUCCESS), restarts(QD_EXT_BOOTED, 5),
     answers(ALLOWED))

/* The machine may have run for days without qdiskd. */
CASE(first_start_after_a_clean_stop_does_not_satisfy_the_request, master,
     peers_are(qd_bit(3), QD_STATE_NONE), cycle(), answers(ALLOWED), restarts(QD_EXT_BOOTED, 5),
     answers(ALLOWED))
CASE(reported_success_is_not_credited_to_the_next_incarnation, requested, restarts(0, 5),
     fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_SUCCESS), assert_false(peer_state(3)->fenced))

/* ---- Fenced nodes that return without qdiskd ---- */

static void members_become(qd_mask members)
{
	membership_changes(m.in.cs.ring.seq + 1, members);
	cycles(3);
}

/* The node has booted and joined, but its qdiskd starts only after the request. */
CASE(late_start_of_qdiskd_does_not_satisfy_the_request, master, stop_heartbeats(3, 2),
     members_become(ALL), answers(ALLOWED), restarts(QD_EXT_BOOTED, 5), answers(ALLOWED))

TEST(request_from_before_the_rejoin_is_satisfied_by_the_reboot, requested)
{
	const uint64_t requested_ms = m.in.now_ms;

	stop_heartbeats(3, 2);
	members_become(ALL);
	is(qd_fence_request(&m.s, 3, requested_ms, m.in.now_ms), QD_FENCE_STATUS_ALLOWED);
	m.heartbeating |= qd_bit(3);
	restarts(QD_EXT_BOOTED, TKO_UP + 3);
	is(qd_fence_request(&m.s, 3, requested_ms, m.in.now_ms), QD_FENCE_STATUS_REBOOTED);
}

/* The first request has failed. The node may have run services for days when the second one comes. */
TEST(reboot_does_not_satisfy_a_request_that_follows_the_rejoin, requested)
{
	stop_heartbeats(3, 2);
	members_become(ALL);
	m.heartbeating |= qd_bit(3);
	restarts(QD_EXT_BOOTED, TKO_UP + 3);
	answers(ALLOWED);
}

TEST(later_membership_does_not_hide_the_rejoin, requested)
{
	uint64_t requested_ms;

	stop_heartbeats(3, 2);
	members_become(ALL);
	requested_ms = m.in.now_ms;
	members_become(ALL);
	m.heartbeating |= qd_bit(3);
	restarts(QD_EXT_BOOTED, TKO_UP + 3);
	is(qd_fence_request(&m.s, 3, requested_ms, m.in.now_ms), QD_FENCE_STATUS_ALLOWED);
}

#define is_current() qd_fencing_is_current(&m.s, 3, m.in.now_ms)

CASE(fencing_counts_while_the_membership_only_shrinks, fenced, members_become(N1_N2), answers(DONE),
     members_become(N1), assert_true(is_current()))
CASE(node_that_has_returned_is_fenced_again, fenced, members_become(N1_N2), members_become(ALL),
     members_become(N1_N2), answers(ALLOWED))
CASE(return_before_corosync_has_dropped_the_node_is_noticed, fenced, members_become(ALL),
     answers(ALLOWED))
CASE(missed_membership_may_hide_a_return, fenced, m.in.cs.membership_count++, members_become(N1_N2),
     answers(ALLOWED))
CASE(joining_node_may_have_seen_a_return, fenced, members_become(N1), members_become(N1_N2),
     assert_false(is_current()))

/* A second run of the slow methods would reset the node that has just rejoined. */
TEST(slow_methods_answer_the_request_from_before_the_return_but_no_later_one, master_fencing_node_3)
{
	const uint64_t requested_ms = m.in.now_ms;

	cycle();
	members_become(ALL);
	fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_FABRIC);
	is(qd_fence_request(&m.s, 3, requested_ms, m.in.now_ms), QD_FENCE_STATUS_FABRIC_FENCED);
	answers(ALLOWED);
}

TEST(every_fence_status_has_text)
{
	for (unsigned a = 0; a <= QD_FENCE_STATUS_TURN_OVER; a++)
		assert_string_not_equal(qd_fence_status_text((enum qd_fence_status)a), "unknown");
	assert_string_equal(qd_fence_status_text((enum qd_fence_status)9999), "unknown");
}

/* ---- Delays, false successes and manual confirmation ---- */

TEST(fencing_waits_for_post_fail_delay, master)
{
	m.s.params.post_fail_ms = 2000;
	m.s.params.post_join_ms = 6000;
	stop_heartbeats(3, TKO + 1 + 2000 / INTERVAL - 1);
	assert_int_equal(m.fences, 0);
	assert_int_equal(m.evicted, qd_bit(3)); /* the eviction is not delayed */
	cycles(2);
	assert_int_equal(m.fences, 1);
}

CASE(fencing_waits_for_post_join_delay_if_node_came_up_meanwhile, master,
     m.s.params.post_fail_ms = 2000, m.s.params.post_join_ms = 6000, stop_heartbeats(3, 3),
     m.s.joined_ms = m.tick_ms, cycles(TKO + 1 - 3 + 6000 / INTERVAL - 1), is(m.fences, 0),
     cycles(2), is(m.fences, 1))

/* No device can be blamed for a success that may be older than the peer's return. */
TEST(peer_that_keeps_writing_after_second_hand_success_is_fenced_again, master_fencing_node_3)
{
	fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_SUCCESS);
	writes_again(PEER_INCARNATION(3));
	m.heartbeating |= qd_bit(3);
	cycles(TKO);
	is(m.fences, 1);
	cycles(TKO);
	is(m.fences, 2);
}

TEST(manual_fence_ack_is_rejected_while_peer_writes_heartbeats, master)
{
	assert_true(qd_peer_may_be_running(&m.s, 3));
	stop_heartbeats(3, TKO);
	assert_true(qd_peer_may_be_running(&m.s, 3));
	cycle();
	assert_false(qd_peer_may_be_running(&m.s, 3));
	writes_again(PEER_INCARNATION(3));
	cycle();
	assert_true(qd_peer_may_be_running(&m.s, 3));
}
