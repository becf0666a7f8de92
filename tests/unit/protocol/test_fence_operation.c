/* SPDX-License-Identifier: BSD-3-Clause */
/* The stages of a fencing operation, and the news that it uses. See include/qd_fencing.h. The victim is
 * node 3. */
#include "protocol_scene.h"

enum { SECOND = 1000 / INTERVAL, NEXT_ONE = 0xBEEF, N1_N2 = 3, N3 = 4, ALL = 7 };

#define means	     (m.in.fencing.means)
#define stage_is(x)  is(peer_state(3)->op.stage, QD_STAGE_##x)
#define ends(result) fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_##result)

static void with_methods(void)
{
	master();
	means.asks_pacemaker = m.first_hand = true;
}

static void with_devices(void)
{
	with_methods();
	means.no_methods = ALL;
}

static void dies(void)
{
	stop_heartbeats(3, TKO + 1);
}

static void members_become(qd_mask members)
{
	membership_changes(m.in.cs.ring.seq + 1, members);
	cycle();
}

static void hears_since(enum qd_news_kind kind, uint64_t began_ms)
{
	const uint64_t now_ms = m.tick_ms + 60;

	qd_hear_of_fencing(&m.s, &(struct qd_fence_news){ .kind = kind,
							  .node = 3,
							  .may_leave_running = true,
							  .report = { began_ms, now_ms, now_ms } });
	alarm_at(60);
	cycle();
}

#define hears(kind) hears_since(QD_NEWS_##kind, m.tick_ms + 55)

/* ---- The means ---- */

CASE(pacemaker_is_asked_after_the_methods_have_failed, with_methods, dies(), stage_is(METHODS),
     ends(FAILED), stage_is(REQUEST), assert_true(m.order.has_quorum), ends(UNDEFINED),
     is(m.logged[QD_LOGMSG_FENCE_FAILED], 1))
CASE(pacemaker_is_not_asked_to_repeat_the_failed_methods, with_methods, means.same_methods = true,
     dies(), ends(FAILED), stage_is(IDLE))
CASE(fencing_is_undefined_without_pacemaker, with_devices, dies(), ends(UNDEFINED),
     stage_is(UNDEFINED))
CASE(absence_of_the_only_means_is_a_failure, with_devices, means.only_pacemaker = true, dies(),
     ends(UNDEFINED), is(m.logged[QD_LOGMSG_FENCE_FAILED], 1))

static void pacemaker_is_fencing(void)
{
	m.in.probe.progress = (struct qd_fence_progress){ .pending = N3,
							  .stated_ms = m.tick_ms + 60000,
							  .limit_ms = 20000 };
	dies();
	cycles(10 * SECOND);
	stage_is(WAITING);
}

CASE(pending_operation_takes_the_place_of_the_methods, with_methods, pacemaker_is_fencing(),
     hears(FENCED), stage_is(JUDGING), ends(SUCCESS), assert_true(peer_state(3)->fenced),
     is(m.fences, 0))
CASE(methods_run_if_the_pending_operation_fails, with_methods, pacemaker_is_fencing(),
     hears(FAILED), stage_is(METHODS))
CASE(methods_run_if_the_fencer_hangs, with_methods, pacemaker_is_fencing(),
     m.in.probe.progress.stated_ms = m.tick_ms, cycles(3 * SECOND), stage_is(METHODS))
CASE(no_request_follows_a_pending_operation_that_fails, with_devices, pacemaker_is_fencing(),
     hears(FAILED), is(m.logged[QD_LOGMSG_FENCE_FAILED], 1), is(m.fences, 0))
CASE(pending_operation_that_ends_without_news_is_no_failure, with_devices, pacemaker_is_fencing(),
     m.in.probe.progress.pending = 0, cycle(), stage_is(IDLE), cycles(SECOND + 1),
     stage_is(REQUEST), is(m.logged[QD_LOGMSG_FENCE_FAILED], 0))
CASE(operation_that_stays_pending_for_good_does_not_prevent_fencing, with_devices,
     pacemaker_is_fencing(), cycles(10 * SECOND + 1), stage_is(REQUEST))
CASE(request_of_a_node_that_has_left_is_not_waited_for, with_devices, pacemaker_is_fencing(),
     m.in.probe.progress.orphaned = true, cycles(2 * SECOND), stage_is(REQUEST))
CASE(corosync_that_has_rejoined_during_a_pending_operation_is_not_killed, with_devices,
     stop_heartbeats(3, 2), members_become(N1_N2), members_become(ALL), pacemaker_is_fencing(),
     is(m.evictions, 1), is(m.kills, 0))
CASE(fence_qdisk_is_never_kept_waiting_by_an_operation_that_waits_for_it, with_methods,
     pacemaker_is_fencing(), is(request(3), QD_FENCE_STATUS_ALLOWED), ends(SUCCESS), stage_is(IDLE),
     is(m.fences, 0))
CASE(killed_fence_qdisk_does_not_keep_a_later_operation_waiting, with_methods,
     is(request(3), QD_FENCE_STATUS_ALLOWED), cycle(), hears(FAILED), dies(), stage_is(METHODS))
CASE(killed_fence_qdisk_is_forgotten_when_a_later_level_succeeds, with_methods,
     is(request(3), QD_FENCE_STATUS_ALLOWED), cycle(), hears(FENCED), writes_again(NEXT_ONE),
     cycles(TKO_UP + 2), dies(), stage_is(METHODS))
CASE(fence_qdisk_outlasts_the_failure_of_another_operation, with_methods,
     is(request(3), QD_FENCE_STATUS_ALLOWED), m.in.probe.progress.pending = N3, cycle(),
     hears(FAILED), assert_true(peer_state(3)->op.caller_ms))
CASE(fence_qdisk_that_follows_a_failure_is_waited_for, with_methods, hears(FAILED), cycle(),
     is(request(3), QD_FENCE_STATUS_ALLOWED), dies(), stage_is(WAITING))

/* ---- With quorum, Pacemaker's controller decides ---- */

static void with_controller(void)
{
	with_devices();
	means.controller_fences = means.has_cib = means.joined = means.current = true;
}

static void is_lost(void)
{
	members_become(N1_N2);
	dies();
	cycles(300 * SECOND);
}

static void has_stopped_pacemaker(void)
{
	with_controller();
	means.spared = N3;
}

static void keeps_later_partitions_waiting(void)
{
	peer(3)->ext.flags |= QD_EXT_OUTAGE_MODE;
	cycle();
}

CASE(lost_node_is_left_to_the_controller_for_good, with_controller,
     keeps_later_partitions_waiting(), is_lost(), stage_is(IDLE),
     is(m.logged[QD_LOGMSG_FENCE_START], 0))
CASE(operation_of_the_controller_is_followed, with_controller, members_become(N1_N2),
     pacemaker_is_fencing(), hears(FENCED), ends(SUCCESS), assert_true(peer_state(3)->fenced),
     is(m.orders[QD_TASK_REQUEST], 0))
CASE(request_of_a_node_that_has_left_is_repeated_by_the_controller, with_controller,
     members_become(N1_N2), pacemaker_is_fencing(), m.in.probe.progress.orphaned = true,
     cycles(100 * SECOND), is(m.orders[QD_TASK_REQUEST], 0))
CASE(failed_methods_are_repeated_instead_of_a_request, with_controller, means.no_methods = 0,
     members_become(N1_N2), dies(), ends(FAILED), cycles(2 * SECOND),
     is(m.orders[QD_TASK_METHODS], 2), is(m.orders[QD_TASK_REQUEST], 0))
CASE(spared_node_is_left_alone_if_no_vote_depends_on_it, has_stopped_pacemaker, is_lost(),
     is(m.logged[QD_LOGMSG_FENCE_START], 0))
CASE(spared_node_is_fenced_for_a_later_vote_and_not_switched_on, has_stopped_pacemaker,
     keeps_later_partitions_waiting(), is_lost(), stage_is(REQUEST), assert_true(m.order.keeps_off))
CASE(outdated_survey_spares_no_node, has_stopped_pacemaker, means.current = false,
     keeps_later_partitions_waiting(), is_lost(), stage_is(IDLE))
CASE(methods_do_not_switch_a_spared_node_on, has_stopped_pacemaker, means.no_methods = 0, dies(),
     stage_is(METHODS), assert_true(m.order.keeps_off))
CASE(block_shows_a_stop_of_pacemaker_before_the_survey_does, with_controller, means.no_methods = 0,
     dies(), assert_true(m.order.keeps_off))
CASE(pacemaker_that_has_died_with_corosync_has_not_stopped, with_controller, means.no_methods = 0,
     peer(3)->ext.corosync_gone_ms = 1, cycle(), m.s.proofs.unclean = N3, dies(), stage_is(METHODS),
     assert_false(m.order.keeps_off))
CASE(methods_reboot_a_node_that_pacemaker_wants_fenced, with_controller, means.no_methods = 0,
     peer(3)->ext.flags |= QD_EXT_PACEMAKER, cycle(), dies(), stage_is(METHODS),
     assert_false(m.order.keeps_off))
CASE(methods_reboot_any_node_of_a_cluster_without_pacemaker, with_methods, dies(),
     assert_false(m.order.keeps_off))

static void scheduler_is_asked(void)
{
	with_controller();
	dies();
	is(qd_nodes_to_terminate(&m.s), N3);
	is(m.orders[QD_TASK_REQUEST], 0);
}

CASE(attribute_is_deleted_after_the_fencing, scheduler_is_asked, hears(FENCED), ends(SUCCESS),
     is(qd_nodes_to_terminate(&m.s), 0))
CASE(attribute_is_deleted_when_the_member_recovers, scheduler_is_asked, writes_again(NEXT_ONE),
     cycle(), is(qd_nodes_to_terminate(&m.s), 0))
CASE(attribute_is_deleted_when_the_member_leaves, scheduler_is_asked, members_become(N1_N2),
     is(qd_nodes_to_terminate(&m.s), 0), cycles(300 * SECOND), is(m.orders[QD_TASK_REQUEST], 0))
CASE(no_request_replaces_the_attribute_when_quorum_is_lost, scheduler_is_asked,
     m.stays_quorate = true, m.in.cs.quorate = false, cycles(2), stage_is(IDLE),
     is(m.orders[QD_TASK_REQUEST], 0))
CASE(dc_that_survives_the_kill_gets_the_attribute, with_controller, means.dc = 3,
     m.s.params.allow_kill = false, dies(), cycles(10 * SECOND), is(m.kills, 1),
     is(qd_nodes_to_terminate(&m.s), 0), cycles(4 * SECOND), is(qd_nodes_to_terminate(&m.s), N3))

static void member_lacks_storage(void)
{
	with_controller();
	m.s.params.allow_kill = false;
	m.in.cs.daemons = m.in.cs.announced.nodes = ALL;
	m.in.cs.announced.storage_lost = N3;
	dies();
}

CASE(member_with_storage_waits_for_a_busy_scheduler, with_controller, m.s.params.allow_kill = false,
     dies(), cycles(30 * SECOND), is(m.kills, 0))
CASE(member_is_not_removed_while_fencing_is_suspended, member_lacks_storage,
     m.in.fencing.pacemaker = QD_PACEMAKER_SUSPENDS, cycles(30 * SECOND), is(m.kills, 0))
CASE(member_without_storage_is_removed_if_the_scheduler_does_not_begin, member_lacks_storage,
     cycles(10 * SECOND), is(m.kills, 0), cycles(4 * SECOND), is(m.kills, 1),
     is(qd_nodes_to_terminate(&m.s), N3), cycles(30 * SECOND), is(m.kills, 1))
CASE(member_is_not_removed_while_pacemaker_fences_it, member_lacks_storage, pacemaker_is_fencing(),
     cycles(5 * SECOND), is(m.kills, 0))
CASE(dc_that_nobody_would_fence_is_not_killed, with_controller, means.dc = 3,
     means.manages_nothing = true, m.s.params.allow_kill = false, dies(), cycles(30 * SECOND),
     is(m.kills, 0))
CASE(methods_do_not_switch_an_unmanaged_node_on, with_controller, means.no_methods = 0,
     means.manages_nothing = true, peer(3)->ext.flags |= QD_EXT_PACEMAKER, cycle(), dies(),
     assert_true(m.order.keeps_off))
CASE(dc_of_plain_services_gets_the_attribute_at_once, with_controller, means.dc = 3,
     m.in.fencing.plain_services = true, dies(), is(qd_nodes_to_terminate(&m.s), N3))
CASE(scheduler_that_does_not_act_is_a_failure, scheduler_is_asked, cycles(120 * SECOND),
     is(m.logged[QD_LOGMSG_FENCE_FAILED], 1))

/* ---- Tasks that outlast their operation ---- */

/* The victim begins a new incarnation while the methods run, on a machine with this uptime. */
static void restarts_after(uint16_t uptime_s)
{
	dies();
	peer(3)->flags = uptime_s;
	writes_again(NEXT_ONE);
	cycle();
}

CASE(loss_of_power_counts_for_the_next_incarnation_of_the_same_boot, with_methods,
     restarts_after(200), ends(SUCCESS), is(peer_state(3)->fenced_incarnation, NEXT_ONE))
CASE(loss_of_power_does_not_count_after_a_boot_without_the_disk, with_methods, restarts_after(2),
     ends(SUCCESS), assert_false(peer_state(3)->fenced))
CASE(storage_fencing_does_not_count_for_the_next_incarnation, with_methods, restarts_after(200),
     ends(FABRIC), stage_is(IDLE), is(peer_state(3)->fabric_fenced_incarnation, 0))
CASE(no_request_follows_failed_methods_for_the_next_incarnation, with_methods, restarts_after(200),
     ends(FAILED), cycles(2), stage_is(IDLE), is(m.orders[QD_TASK_REQUEST], 0))

TEST(next_incarnation_is_fenced_by_a_task_of_its_own, with_methods)
{
	dies();
	writes_again(NEXT_ONE);
	cycles(TKO + 2);
	is(m.orders[QD_TASK_NONE], 1);
	stage_is(WAITING);
	ends(SUCCESS);
	assert_false(peer_state(3)->fenced);
	is(m.fenced_incarnation, NEXT_ONE);
}

/* The operation might otherwise ask Pacemaker to fence the partition that has won. */
CASE(operation_is_abandoned_when_another_node_becomes_master, with_methods, dies(),
     m.s.role = QD_STATE_RUN, peer_is_master(2, ALL), cycles(4), is(m.orders[QD_TASK_NONE], 1),
     ends(FAILED), is(m.logged[QD_LOGMSG_FENCE_ABANDONED], 1), is(m.fences, 1))

TEST(early_answer_counts_once_and_does_not_stop_the_task, with_methods)
{
	dies();
	m.in.fence = (struct qd_fence_event){ .kind = QD_FENCE_TASK_ANSWERED,
					      .node = 3,
					      .result = QD_FENCE_SUCCESS };
	event(QD_INPUT_FENCE_EVENT, 50);
	cycles(3);
	ends(SUCCESS);
	is(m.logged[QD_LOGMSG_FENCE_OK], 1);
	is(m.orders[QD_TASK_NONE], 0);
}

/* ---- News ---- */

/* The node might stay off if its agent were killed. */
CASE(news_does_not_interrupt_the_methods, with_methods, dies(), hears(FENCED),
     is(m.orders[QD_TASK_NONE], 0), ends(FAILED), stage_is(JUDGING))
CASE(news_interrupts_a_request, with_devices, dies(), hears(FENCED), is(m.orders[QD_TASK_NONE], 1),
     ends(FAILED), stage_is(JUDGING))
CASE(methods_run_after_news_of_an_untrusted_device, with_methods, stop_heartbeats(3, 1),
     hears(FENCED), dies(), stage_is(JUDGING), ends(FAILED), stage_is(METHODS), ends(FAILED),
     stage_is(IDLE))
CASE(news_survives_one_heartbeat_that_is_read_late, with_devices, hears(FENCED), dies(),
     stage_is(JUDGING))
CASE(news_ends_with_a_second_heartbeat, with_devices, hears(FENCED), cycle(), dies(),
     stage_is(REQUEST))
CASE(news_ends_when_the_peer_returns, with_devices, stop_heartbeats(3, 1), hears(FENCED),
     members_become(ALL), dies(), stage_is(REQUEST))
CASE(late_report_from_before_a_return_does_not_count, with_devices, stop_heartbeats(3, 1),
     members_become(ALL), hears(FENCED), peer_state(3)->news.fenced.ended_after_ms -= 2 * INTERVAL,
     dies(), stage_is(REQUEST))
CASE(news_ends_with_a_new_incarnation, with_devices, stop_heartbeats(3, 1), hears(FENCED),
     writes_again(NEXT_ONE), cycle(), dies(), stage_is(REQUEST))
CASE(operation_from_before_a_boot_does_not_count, with_devices, writes_again(NEXT_ONE),
     peer(3)->ext.flags = QD_EXT_BOOTED, peer(3)->ext.heartbeat_seq = 1, cycles(SECOND),
     stop_heartbeats(3, 1), hears_since(QD_NEWS_FENCED, 1), dies(), stage_is(REQUEST))
CASE(operation_from_before_a_return_is_not_first_hand, with_devices, stop_heartbeats(3, 1),
     hears_since(QD_NEWS_FENCED, 0), dies(), assert_true(peer_state(3)->op.attempt.second_hand))

/* Node 3 has left, and no operation begins against it. */
static void no_operation(void)
{
	with_devices();
	m.in.fencing.pacemaker = QD_PACEMAKER_SUSPENDS;
	members_become(N1_N2);
	dies();
}

CASE(loss_of_power_counts_without_an_operation, no_operation, hears(FENCED),
     assert_false(m.order.has_quorum), ends(SUCCESS), assert_true(peer_state(3)->fenced))
CASE(other_success_is_judged_once_and_left_to_an_operation, no_operation, hears(FENCED),
     ends(FABRIC), cycles(3), is(m.orders[QD_TASK_JUDGE], 1),
     is(qd_fence_check(&m.s, 3), QD_FENCE_STATUS_ALLOWED))
CASE(return_during_the_judgment_voids_the_news, no_operation, hears(FENCED), members_become(ALL),
     members_become(N1_N2), ends(SUCCESS), assert_false(peer_state(3)->fenced))
CASE(news_ends_when_corosync_stops, no_operation, hears(FENCED), members_become(0), ends(SUCCESS),
     assert_false(peer_state(3)->fenced))
CASE(old_operation_is_not_judged_without_an_operation, no_operation, hears_since(QD_NEWS_FENCED, 0),
     is(m.orders[QD_TASK_JUDGE], 0))
CASE(news_is_kept_until_the_peer_is_silent, with_devices,
     m.in.fencing.pacemaker = QD_PACEMAKER_SUSPENDS, members_become(N1_N2), stop_heartbeats(3, 1),
     hears(FENCED), is(m.orders[QD_TASK_JUDGE], 0), dies(), is(m.orders[QD_TASK_JUDGE], 1))

/* ---- Confirmations ---- */

CASE(confirmation_by_pacemaker_counts_once, no_operation, hears(CONFIRMED), hears(CONFIRMED),
     is(m.logged[QD_LOGMSG_FENCE_CONFIRMED], 1), assert_true(peer_state(3)->fenced))
CASE(confirmation_ends_a_request, with_devices, members_become(N1_N2), dies(), hears(CONFIRMED),
     stage_is(IDLE), is(m.orders[QD_TASK_NONE], 1), assert_true(peer_state(3)->fenced))
CASE(confirmation_of_a_running_node_never_counts, with_devices, hears(CONFIRMED), cycles(2), dies(),
     stage_is(REQUEST))
CASE(confirmation_prevents_a_reset, with_methods, stop_heartbeats(3, 1), hears(CONFIRMED), dies(),
     is(m.fences, 0), assert_true(peer_state(3)->fenced))
CASE(confirmation_is_left_to_the_master, follower, members_become(N1_N2), dies(), hears(CONFIRMED),
     is(qd_confirm_check(&m.s, 3), QD_CONFIRM_FOR_MASTER), assert_false(peer_state(3)->fenced))
CASE(confirmation_is_refused_while_the_node_may_be_running, master,
     is(qd_confirm_check(&m.s, 3), QD_CONFIRM_WRITES), dies(),
     is(qd_confirm_check(&m.s, 3), QD_CONFIRM_MEMBER), m.s.cs.members = 0,
     is(qd_confirm_check(&m.s, 3), QD_CONFIRM_NO_MEMBERSHIP))
