/* SPDX-License-Identifier: BSD-3-Clause */
/* Details of the proofs of death: qdiskd/core/protocol/proof.c. Node 3 fails, unless a test says
 * otherwise. tests/sim/scenarios/scenario_proof.c has the whole stories. */
#include "protocol_scene.h"

enum { SECOND = 1000 / INTERVAL, N1 = 1, N2 = 2, N3 = 4 };

static void devices_report(uint32_t id, enum qd_power power, bool by_test)
{
	m.in.power = (struct qd_power_report){ .node = id, .power = power, .by_test = by_test };
	event(QD_INPUT_POWER, 50);
}

static void proofs_enable(void)
{
	m.s.params.death_proofs = m.s.params.waits_for_corosync = true;
	m.s.params.path_timeout_ms = UINT64_MAX;
	cycles(2);
	for_each_node (id, peers(&m.s))
		devices_report(id, QD_POWER_ON, /* by_test */ true);
}

static void as_master(void)
{
	master();
	proofs_enable();
}

static void as_follower(void)
{
	follower();
	proofs_enable();
}

static void asking(void)
{
	as_master();
	stop_heartbeats(3, 4);
	is(m.power_queries, 1);
}

static void ending_the_wait(void)
{
	asking();
	devices_report(3, QD_POWER_OFF, /* by_test */ false);
	cycles(2);
	is(m.wait_ends, 1);
}

static void corosync_is_gone(uint32_t id, uint32_t gone_ms)
{
	peer_ring(id, 0, 0);
	peer(id)->state = QD_STATE_NONE;
	peer(id)->ext.corosync_gone_ms = gone_ms;
	cycles(2);
}

CASE(wait_is_ended_once_and_spares_the_live_members, ending_the_wait, cycles(SECOND),
     is(m.wait_ends, 1), is(m.wait_end.end_wait.live, N2), is(m.logged[QD_LOGMSG_PROVEN_OFF], 1))

CASE(proven_node_is_dead_only_when_corosync_has_dropped_it, ending_the_wait,
     is(peer_state(3)->dead, false), membership_changes(2, N1 | N2), cycle(),
     is(peer_state(3)->dead, true))

CASE(heartbeat_calls_off_the_request, ending_the_wait, m.heartbeating |= N3, cycle(),
     is(m.wait_ends, 2), is(m.wait_end.end_wait.ring.seq, 0), is(qd_proven_off(&m.s, 3), false))

CASE(answer_from_before_a_heartbeat_is_void, asking, peer(3)->ext.heartbeat_seq++, cycle(),
     devices_report(3, QD_POWER_OFF, false), cycles(2 * SECOND), is(m.wait_ends, 0))

CASE(traffic_voids_the_answer, asking, devices_report(3, QD_POWER_OFF, false),
     m.in.cs.round_trip_sent_ms = m.tick_ms, cycles(2 * SECOND), is(m.wait_ends, 0))

CASE(answer_on_is_no_proof, asking, devices_report(3, QD_POWER_ON, false), cycles(2 * SECOND),
     is(m.wait_ends, 0), is(m.power_queries, 1))

CASE(answer_that_was_not_asked_for_is_ignored, as_master, devices_report(3, QD_POWER_OFF, false),
     devices_report(64, QD_POWER_OFF, false), stop_heartbeats(3, 2 * SECOND), is(m.wait_ends, 0))

CASE(distrusted_device_is_not_asked, as_master, qd_distrust(&m.s, 3, true),
     stop_heartbeats(3, 2 * SECOND), is(m.power_queries, 0))

CASE(device_that_pacemaker_is_using_is_not_asked, as_master, m.in.probe.progress.pending = N3,
     stop_heartbeats(3, 2 * SECOND), is(m.power_queries, 0))

CASE(device_that_has_failed_its_test_is_not_asked, as_master,
     devices_report(3, QD_POWER_UNKNOWN, true), stop_heartbeats(3, 2 * SECOND),
     is(m.power_queries, 0))

CASE(report_on_for_a_silent_node_gives_no_trust, as_master, stop_heartbeats(3, 2 * SECOND),
     devices_report(3, QD_POWER_ON, true), is(qd_devices_give_proof(&m.s, 3), false))

TEST(peer_that_has_lost_only_the_disk_is_not_asked_about, as_master)
{
	for (unsigned i = 0; i < SECOND; i++) {
		m.in.cs.round_trip_sent_ms = m.tick_ms;
		stop_heartbeats(3, 1);
	}
	is(m.power_queries, 0);
}

TEST(query_does_not_wait_for_a_tick_after_a_late_sign_of_life, as_master)
{
	m.in.cs.round_trip_sent_ms = m.tick_ms + 30;
	stop_heartbeats(3, 2);
	alarm_at(100);
	is(m.power_queries, 0);
	is(m.s.wake_ms, m.tick_ms + 130);
	alarm_at(130);
	is(m.power_queries, 1);
}

TEST(early_answer_is_used_as_soon_as_the_heartbeats_have_ended, as_master)
{
	peer(3)->ext.heartbeat_seq++;
	immediate_cycle(30);
	stop_heartbeats(3, 4);
	devices_report(3, QD_POWER_OFF, /* by_test */ false);
	cycle();
	is(m.wait_ends, 0);
	is(m.s.wake_ms, m.tick_ms + 30);
	reset_record();
	alarm_at(30);
	assert_true(m.immediate_requested);
	immediate_cycle(30);
	is(m.wait_ends, 1);
}

TEST(unanswered_logins_are_limited_sooner, as_master)
{
	for (unsigned i = 0; i < 5; i++) {
		stop_heartbeats(3, SECOND);
		devices_report(3, QD_POWER_UNKNOWN, /* by_test */ false);
		m.heartbeating |= N3;
		cycles(SECOND);
	}
	is(m.power_queries, 2);
	is(m.logged[QD_LOGMSG_POWER_NOT_ASKED], 3);
}

CASE(follower_leaves_the_proof_to_its_master, as_follower, stop_heartbeats(3, 2 * SECOND),
     is(m.power_queries, 0))

CASE(lowest_live_member_acts_for_a_failed_master, as_follower, corosync_is_gone(1, 1001),
     is(m.wait_ends, 1), is(m.wait_end.end_wait.live, N3))

CASE(corosync_gets_a_second_to_restart, as_master, corosync_is_gone(3, 1000), is(m.wait_ends, 0),
     corosync_is_gone(3, 1001), is(m.wait_ends, 1))

CASE(lost_connection_to_corosync_is_no_proof, as_master, corosync_is_gone(3, 0), cycles(SECOND),
     is(m.wait_ends, 0))

CASE(death_of_corosync_in_an_older_membership_is_no_proof, as_master, corosync_is_gone(3, 500),
     membership_changes(2, N1 | N2 | N3), corosync_is_gone(3, 2000), is(m.wait_ends, 0))

CASE(member_in_another_membership_keeps_the_wait, as_master, peer_ring(2, 2, N2),
     corosync_is_gone(3, 2000), is(m.wait_ends, 0))

CASE(member_with_the_previous_release_turns_both_proofs_off, as_master, m.in.cs.announced.old = N2,
     stop_heartbeats(3, 2 * SECOND), is(m.power_queries, 0), m.heartbeating |= N3,
     corosync_is_gone(3, 2000), is(m.wait_ends, 0), m.in.cs.announced.old = 0, cycles(2),
     is(m.wait_ends, 1))

CASE(setting_turns_both_proofs_off, as_master, m.s.params.death_proofs = false,
     corosync_is_gone(2, 2000), stop_heartbeats(3, 2 * SECOND), is(m.power_queries, 0),
     is(m.wait_ends, 0))

CASE(proofs_need_fencing, as_master, m.s.params.fencing = false, corosync_is_gone(3, 2000),
     is(m.wait_ends, 0))

TEST(exit_of_the_local_corosync_is_written_at_once, as_master)
{
	reset_record();
	m.in.cs = (struct qd_corosync){ .process_exited = true, .disconnect_count = 1 };
	event(QD_INPUT_COROSYNC, 50);
	assert_true(m.immediate_requested);
	immediate_cycle(50);
	is(written()->ext.corosync_gone_ms, 1);
	cycle();
	is(written()->ext.corosync_gone_ms, INTERVAL - 50 + 1);
	m.in.cs.restarting = true;
	cycle();
	is(written()->ext.corosync_gone_ms, 0);
}
