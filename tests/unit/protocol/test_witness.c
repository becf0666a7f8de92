/* SPDX-License-Identifier: BSD-3-Clause */
/* The disk as the second witness of a fencing: qdiskd/core/protocol/witness.c. The victim is node 3. */
#include "protocol_scene.h"

enum { SECOND = 1000 / INTERVAL, N3 = 4 };

static struct qd_fence_news news;

/* All nodes have run for 20 s, and Pacemaker begins to fence node 3. */
static void operation_begins(void)
{
	cycles(20 * SECOND);
	news = (struct qd_fence_news){ .node = 3, .report.began_after_ms = m.tick_ms };
	cycles(2);
	reset_record();
}

static void as_master(void)
{
	master();
	operation_begins();
}

static void as_follower(void)
{
	follower();
	operation_begins();
}

static void success_is_heard(void)
{
	news.report.heard_ms = m.tick_ms + 50;
	qd_hear_of_fencing(&m.s, &news);
}

static void is_told_to_reset(void)
{
	is(written()->ext.notices, N3);
	is(m.eviction.incarnation, PEER_INCARNATION(3));
	assert_true(m.eviction.reported_fenced);
}

static void is_left_alone(void)
{
	cycles(10 * SECOND);
	is(m.evictions + m.fences, 0);
	is(m.s.distrusted, 0);
}

static void resets_itself(void)
{
	m.slot[2].self_fenced = true;
	stop_heartbeats(3, 1);
}

/* ---- A node that outlives its fencing ---- */

CASE(master_tells_a_survivor_to_reset, as_master, success_is_heard(), cycles(2), is_told_to_reset())
CASE(follower_tells_a_survivor_to_reset, as_follower, success_is_heard(), cycles(2),
     is_told_to_reset())
CASE(survivor_without_corosync_is_told_to_reset, as_master, peers_are(N3, QD_STATE_NONE),
     success_is_heard(), cycles(2), is_told_to_reset())

static void notice_is_written_at_once(void)
{
	success_is_heard();
	assert_true(qd_notice_is_due(&m.s));
	event(QD_INPUT_NOTICE, 50);
	is_told_to_reset();
	assert_false(qd_notice_is_due(&m.s));
}

CASE(reset_that_answers_the_notice_before_any_read_blames_the_device, as_follower,
     notice_is_written_at_once(), resets_itself(), is(m.s.distrusted, N3), cycles(2 * SECOND),
     assert_true(peer_fenced(peer_state(3))))
CASE(notice_waits_for_a_read_after_one_that_has_failed, as_master, read_fails(QD_IO_ERROR),
     success_is_heard(), event(QD_INPUT_NOTICE, 50), is(m.evictions, 0), cycle(),
     is_told_to_reset())

TEST(fence_qdisk_reports_no_success_before_the_disk_shows_silence, as_master)
{
	is(request(3), QD_FENCE_STATUS_ALLOWED);
	m.first_hand = true;
	fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_SUCCESS);
	stop_heartbeats(3, SECOND - 2);
	is(qd_fence_check(&m.s, 3), QD_FENCE_STATUS_IN_PROGRESS);
	cycles(3);
	is(qd_fence_check(&m.s, 3), QD_FENCE_STATUS_DONE);
}

TEST(survivor_counts_as_fenced_when_it_is_silent_and_is_not_fenced_again, as_master)
{
	success_is_heard();
	cycles(2);
	resets_itself();
	is(m.logged[QD_LOGMSG_FENCE_FALSE_SUCCESS], 1);
	is(qd_fence_check(&m.s, 3), QD_FENCE_STATUS_IN_PROGRESS);
	cycles(SECOND);
	is(qd_fence_check(&m.s, 3), QD_FENCE_STATUS_DONE);
	cycles(100 * SECOND);
	assert_true(m.eviction.fenced);
	is(m.fences, 0);
	is(m.s.distrusted, N3);
}

TEST(survivor_that_ignores_the_notice_is_fenced_again_only_by_a_changed_device, as_master)
{
	success_is_heard();
	cycles(100 * SECOND);
	is(m.logged[QD_LOGMSG_FENCE_FALSE_SUCCESS], 1);
	stop_heartbeats(3, 100 * SECOND);
	assert_false(peer_fenced(peer_state(3)));
	assert_true(qd_success_is_unproven(&m.s, 3));
	is(m.fences, 0);
	qd_distrust(&m.s, 3, false);
	cycle();
	is(m.fences, 1);
}

TEST(reset_after_own_success_shows_that_it_was_false, master_fencing_node_3)
{
	m.first_hand = true;
	fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_SUCCESS);
	cycle();
	resets_itself();
	is(m.logged[QD_LOGMSG_FENCE_FALSE_SUCCESS], 1);
	is(m.s.distrusted, N3);
}

CASE(wrong_confirmation_resets_a_node_but_blames_no_device, as_master,
     peer(3)->ext.flags |= QD_EXT_WAS_QUORATE, cycle(), news.kind = QD_NEWS_CONFIRMED,
     success_is_heard(), cycles(4), is_told_to_reset(), is(m.s.distrusted, 0))

/* ---- No healthy node is reset, and no honest device is blamed ---- */

CASE(confirmation_spares_a_node_that_has_never_been_quorate, as_master,
     news.kind = QD_NEWS_CONFIRMED, success_is_heard(), is_left_alone())
CASE(news_with_an_unknown_start_is_ignored, as_master, news.report.began_after_ms = 0,
     success_is_heard(), is_left_alone())

static void boots(void)
{
	peer(3)->incarnation = 0xBEEF;
	peer(3)->ext.flags |= QD_EXT_BOOTED;
	cycles(2);
}

CASE(node_that_has_booted_during_the_operation_is_spared, as_master, boots(), cycles(200 * SECOND),
     success_is_heard(), is_left_alone())
CASE(node_that_has_booted_just_before_the_operation_is_spared, as_master, boots(),
     news.report.began_after_ms = m.tick_ms + 1, cycle(), success_is_heard(), is_left_alone())
CASE(node_that_boots_after_the_success_is_spared, as_master, success_is_heard(),
     stop_heartbeats(3, 3), m.heartbeating |= N3, boots(), reset_record(), is_left_alone(),
     is(written()->ext.notices, 0))
CASE(fencer_that_has_just_started_may_have_missed_the_start, as_master,
     news.listening_ms = news.report.began_after_ms - 1000, success_is_heard(), is_left_alone())
CASE(fencer_that_has_just_met_another_may_have_missed_the_start, as_master,
     m.s.membership.grown_ms = news.report.began_after_ms - 1000, success_is_heard(),
     is_left_alone())
CASE(old_incarnation_predates_any_operation, as_master, cycles(120 * SECOND),
     news.listening_ms = news.report.began_after_ms, success_is_heard(), cycles(2),
     is_told_to_reset())
CASE(heartbeat_at_the_first_read_may_precede_the_loss_of_power, as_master, success_is_heard(),
     cycle(), stop_heartbeats(3, SECOND), is(m.kills + m.logged[QD_LOGMSG_NODE_UNDEAD], 0),
     is(m.s.distrusted, 0))
CASE(single_late_write_blames_no_device, as_master, success_is_heard(), cycles(2),
     stop_heartbeats(3, 10 * SECOND), is(m.s.distrusted, 0), is(m.fences, 0))
CASE(reset_before_the_success_blames_no_device, as_master, resets_itself(), success_is_heard(),
     cycles(10 * SECOND), is(m.s.distrusted, 0))
CASE(success_from_before_a_return_blames_no_device, master_fencing_node_3,
     fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_SUCCESS), m.heartbeating |= N3,
     writes_again(PEER_INCARNATION(3)), cycles(4), is(m.s.distrusted, 0))

/* ---- A doubt does not spare a node that may run services ---- */

static void hosts(void)
{
	peer(3)->ext.flags |= QD_EXT_PACEMAKER | QD_EXT_WAS_QUORATE;
	cycle();
}

static void is_reset_without_blame(void)
{
	cycles(4);
	is_told_to_reset();
	is(m.s.distrusted, 0);
}

CASE(host_is_reset_although_the_start_is_unknown, as_master, hosts(),
     news.report.began_after_ms = 0, success_is_heard(), is_reset_without_blame())
CASE(host_is_reset_although_the_fencers_have_just_met, as_follower, hosts(),
     m.s.membership.grown_ms = news.report.began_after_ms - 1000, success_is_heard(),
     is_reset_without_blame())
CASE(host_is_reset_although_its_qdiskd_has_restarted, as_master, hosts(),
     peer(3)->incarnation = 0xBEEF, cycles(2), success_is_heard(), cycles(2),
     is(m.eviction.incarnation, 0xBEEF), assert_true(m.eviction.reported_fenced))

static void boots_and_hosts(void)
{
	peer(3)->ext.heartbeat_seq = 0;
	boots();
	hosts();
}

CASE(host_that_has_booted_during_the_operation_is_spared, as_master, boots_and_hosts(),
     cycles(200 * SECOND), success_is_heard(), is_left_alone())
CASE(host_that_has_booted_just_before_the_operation_is_spared, as_master, boots_and_hosts(),
     cycles(4 * SECOND), news.report.began_after_ms = m.tick_ms, cycle(), success_is_heard(),
     is_left_alone())
CASE(host_that_has_booted_is_spared_if_the_start_is_unknown, as_master, boots_and_hosts(),
     cycles(60 * SECOND), news.report.began_after_ms = 0, success_is_heard(), is_left_alone())
CASE(host_that_has_booted_some_seconds_before_the_operation_is_reset, as_master, boots_and_hosts(),
     cycles(7 * SECOND), news.report.began_after_ms = m.tick_ms, cycle(), success_is_heard(),
     cycles(2), assert_true(m.eviction.reported_fenced))

TEST(boot_of_a_peer_just_before_this_machine_explains_an_early_success, as_master)
{
	peer(3)->ext.heartbeat_seq = (m.tick_ms + 10000) / INTERVAL;
	boots();
	assert_true(boot_explains(peer_state(3), &(struct qd_fence_report){ .heard_ms = 20000 }));
}

/* This node has had no disk while the peer booted and restarted its qdiskd. */
TEST(survivor_that_may_have_booted_unseen_is_spared, as_master)
{
	success_is_heard();
	cycles(4);
	for (unsigned i = 0; i < 2 * TKO; i++)
		read_fails(QD_IO_ERROR);
	peer(3)->incarnation = 0xBEEF;
	cycles(2);
	assert_false(qd_peer_evicted(peer_state(3)));
}

/* ---- What proves a device ---- */

CASE(silence_during_the_operation_proves_the_device, as_master, stop_heartbeats(3, 3),
     success_is_heard(), cycles(SECOND), assert_true(peer_state(3)->witness.stopped_by_device))
CASE(fencing_of_a_dead_node_proves_no_device, as_master, stop_heartbeats(3, 3),
     news.report.began_after_ms = m.tick_ms, success_is_heard(), cycles(SECOND),
     assert_false(peer_state(3)->witness.stopped_by_device))

/* ---- A distrusted device ---- */

static void distrusted(void)
{
	as_master();
	qd_distrust(&m.s, 3, true);
}

CASE(real_fencing_restores_the_trust, distrusted, stop_heartbeats(3, 3), success_is_heard(),
     cycles(SECOND), is(m.s.distrusted, 0), is(m.logged[QD_LOGMSG_FENCE_TRUSTED], 1))
CASE(fencing_of_a_dead_node_does_not_restore_the_trust, distrusted, stop_heartbeats(3, 3),
     news.report.began_after_ms = m.tick_ms, success_is_heard(), cycles(SECOND),
     is(m.s.distrusted, N3))
CASE(reset_does_not_restore_the_trust, distrusted, resets_itself(), cycles(3), success_is_heard(),
     cycles(SECOND), is(m.s.distrusted, N3))
CASE(silence_after_the_success_does_not_restore_the_trust, distrusted, success_is_heard(),
     stop_heartbeats(3, 2 * SECOND), is(m.s.distrusted, N3))

TEST(success_of_a_distrusted_device_counts_only_with_the_record_of_a_reset, master_fencing_node_3)
{
	qd_distrust(&m.s, 3, true);
	fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_SUCCESS);
	is(qd_fence_check(&m.s, 3), QD_FENCE_STATUS_IN_PROGRESS);
	cycles(100 * SECOND);
	assert_true(qd_success_is_unproven(&m.s, 3));
	is(m.fences, 1);
	resets_itself();
	is(qd_fence_check(&m.s, 3), QD_FENCE_STATUS_DONE);
}

TEST(success_that_the_disk_cannot_check_waits_for_a_confirmation, master_fencing_node_3)
{
	qd_distrust(&m.s, 3, true);
	m.slot[2].result = QD_SLOT_CORRUPT;
	cycle();
	fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_SUCCESS);
	cycles(100 * SECOND);
	is(m.logged[QD_LOGMSG_FENCE_UNPROVEN], 1);
	assert_false(peer_fenced(peer_state(3)));
	is(m.fences, 1);
	m.confirmed = true;
	fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_SUCCESS);
	is(qd_fence_check(&m.s, 3), QD_FENCE_STATUS_DONE);
}
