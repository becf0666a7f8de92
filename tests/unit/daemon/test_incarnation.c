/* SPDX-License-Identifier: BSD-3-Clause */
/* A fencing result belongs to one incarnation of one node. These tests run the daemon's request
 * handlers and its fencing callbacks, with stubs for the engine and the fence agents. */
#include <stdio.h>
#include <string.h>

#include "../test.h"

#include "daemon/daemon.h"
#include "daemon/clock.h"
#include "daemon/control.h"
#include "daemon/status_snapshot.h"
#include "io/pacemaker/listener.h"

enum { FAILED_ONE = 5, NEXT_ONE = 6 }; /* incarnations of n2 */

static struct daemon d;
static struct qd_peer *const n2 = &d.engine.state.peer[1];
static bool agent_runs, dropped, left_off, news_only;
static bool same_methods, is_retry;
static unsigned agents_started, checks_started;
static uint64_t credited; /* the incarnation that the engine was last given a result for */
static bool credited_first_hand, credited_confirmation;
static struct qd_fence_news witnessed; /* what the engine was last asked to check */
static const char *reported_event;
static struct qd_event_detail reported_detail;
static enum fence_news_kind news; /* what the last operation has been told */

static uint64_t clock_ms = 100000;

uint64_t daemon_now_ms(void)
{
	return clock_ms;
}

void qd_engine_fence(struct qd_engine *engine, uint32_t node_id)
{
	engine->state.peer[node_id - 1].fence_requested = true;
}

void qd_engine_fenced(struct qd_engine *engine, uint32_t node_id, uint64_t incarnation,
		      enum qd_fence_result result, bool first_hand)
{
	(void)engine, (void)node_id, (void)result;
	credited_first_hand = first_hand;
	credited = incarnation;
	credited_confirmation = false;
}

void qd_engine_confirmed(struct qd_engine *engine, uint32_t node_id, uint64_t incarnation)
{
	qd_engine_fenced(engine, node_id, incarnation, QD_FENCE_SUCCESS, /* first_hand */ true);
	credited_confirmation = true;
}

void qd_engine_heard(struct qd_engine *engine, const struct qd_fence_news *heard)
{
	(void)engine;
	witnessed = *heard;
}

void events_report(struct daemon *daemon, int level, const char *event, uint32_t node,
		   const char *text, struct qd_event_detail detail)
{
	(void)daemon, (void)level, (void)node, (void)text;
	reported_event = event;
	reported_detail = detail;
}

int fence_start(struct fence *f, uint32_t node_id, const struct fence_seen *seen)
{
	(void)f, (void)node_id;
	same_methods = seen->same_methods;
	is_retry = seen->is_retry;
	left_off = seen->leave_off;
	news = FENCE_NEWS_NONE;
	assert_true(!agent_runs || news_only);
	assert_false(d.fence_monitor.helper.running);
	agent_runs = true;
	news_only = seen->news_only;
	assert_false(news_only && seen->has_quorum);
	checks_started += news_only;
	agents_started += !news_only;
	return 0;
}

bool fence_busy(const struct fence *f, uint32_t node_id)
{
	(void)f;
	return node_id == 2 && agent_runs;
}

void fence_heard(struct fence *f, uint32_t node_id, enum fence_news_kind kind)
{
	(void)f, (void)node_id;
	news = kind;
}

void fence_drop(struct fence *f, uint32_t node_id)
{
	(void)f, (void)node_id;
	dropped = true;
}

bool fence_awaited(struct fence *f, uint32_t node_id, uint64_t now_ms)
{
	(void)f, (void)node_id, (void)now_ms;
	return true;
}

int fence_listener_start(struct fence_helper *helper, struct runner *runner, uint64_t now_ms)
{
	(void)runner, (void)now_ms;
	helper->running = true;
	return 0;
}

void fence_helper_cancel(struct fence_helper *helper, struct runner *runner)
{
	(void)runner;
	helper->running = false;
}

/* The remaining stubs only satisfy the linker. */
int fence_helper_start(struct fence_helper *helper, struct runner *runner, const char *name,
		       const struct fence_task *task, uint64_t now_ms)
{
	(void)helper, (void)runner, (void)name, (void)task, (void)now_ms;
	return 0;
}

struct fence_task fence_task_of(const struct qd_config *config, uint32_t node_id, uint32_t self_id,
				const char *name)
{
	return (struct fence_task){
		.config = config, .node_id = node_id, .self_id = self_id, .name = name
	};
}

void qd_engine_maintenance(struct qd_engine *engine, uint32_t seconds)
{
	(void)engine, (void)seconds;
}

void qd_engine_accept_outdated(struct qd_engine *engine)
{
	engine->state.starting.data_accepted = true;
}

void fence_dispatch(struct fence *f, uint64_t now_ms)
{
	(void)f, (void)now_ms;
}

size_t reload_reply(struct daemon *daemon, bool begin, char *text, size_t size)
{
	(void)daemon, (void)begin, (void)text, (void)size;
	return 0;
}

void events_fence_requested(struct daemon *daemon, uint32_t node)
{
	(void)daemon, (void)node;
}

void status_refresh(struct daemon *daemon)
{
	(void)daemon;
}

void event_emit(struct daemon *daemon, int level, const char *event, uint32_t node,
		const char *text)
{
	(void)daemon, (void)level, (void)event, (void)node, (void)text;
}

/* This node, n1, is the quorate master. n2 has been running since it booted an hour ago. */
static void setup(void)
{
	struct qd_state *s = &d.engine.state;

	memset(&d, 0, sizeof(d));
	agent_runs = dropped = false;
	agents_started = checks_started = 0;
	credited = 0;
	witnessed = (struct qd_fence_news){ 0 };
	reported_event = "";
	d.params.node_id = s->params.node_id = s->master = 1;
	d.params.nodes = s->params.nodes = 3;
	s->params.fencing = s->cs.connected = s->cs.quorate = true;
	s->params.timings = (struct qd_timings){ .interval_ms = 200, .tko = 8 };
	s->role = QD_STATE_MASTER;
	d.cs_config.node_count = 1;
	d.cs_config.node[0].node_id = 2;
	(void)snprintf(d.cs_config.node[0].name, sizeof(d.cs_config.node[0].name), "n2");
	*n2 = (struct qd_peer){ .block_valid = true, .up = true };
	n2->block = (struct qd_block){ .state = QD_STATE_RUN,
				       .incarnation = FAILED_ONE,
				       .has_ext = true };
	n2->block.ext = (struct qd_status_ext){ .flags = QD_EXT_BOOTED,
						.interval_ms = 200,
						.heartbeat_seq = 18000 };
}

static void cycle(void)
{
	fencing_track_peers(&d, &d.engine.state);
}

static void replies(const char *request, const char *wanted)
{
	char text[512] = "";

	(void)control_handle_request(&d, request, /* root */ true, text, sizeof(text));
	if (strncmp(text, wanted, strlen(wanted)) != 0)
		fail_msg("the reply to \"%s\" is \"%s\", not \"%s\"", request, text, wanted);
}

/* A new incarnation of n2 has written five heartbeats. */
static void n2_restarts(uint32_t flags)
{
	n2->block.state = QD_STATE_INIT;
	n2->block.incarnation = NEXT_ONE;
	n2->block.ext.flags = flags;
	n2->block.ext.heartbeat_seq = 5;
	n2->fence_requested = false;
	n2->fence_op = QD_FENCE_OP_IDLE;
	cycle();
}

static void requested(void)
{
	setup();
	replies("fence-incarnation n2", "ok 5\n");
	replies("fence n2 5", "runs ");
	cycle();
}

/* ---- A reboot instead of fencing ---- */

CASE(reboot_satisfies_the_request, requested, n2_restarts(QD_EXT_BOOTED),
     replies("fence-wait n2 5", "done "))
CASE(daemon_restart_does_not_satisfy_the_request, requested, n2_restarts(0),
     replies("fence-wait n2 5", "may "))
CASE(single_late_write_does_not_prove_a_reboot, requested, n2->up = false,
     n2_restarts(QD_EXT_BOOTED), replies("fence-wait n2 5", "runs "), n2->dead = true,
     replies("fence-wait n2 5", "may "))
CASE(repeated_request_is_satisfied_just_after_the_reboot, requested, n2_restarts(QD_EXT_BOOTED),
     replies("fence-incarnation n2", "ok 5\n"), replies("fence n2 5", "done "))
CASE(request_for_the_new_incarnation_is_not_satisfied_by_its_own_boot, requested,
     n2_restarts(QD_EXT_BOOTED), replies("fence-wait n2 6", "may "))
CASE(request_without_an_incarnation_is_not_satisfied_by_a_reboot, requested,
     n2_restarts(QD_EXT_BOOTED), replies("fence-wait n2", "may "))

TEST(old_request_is_forgotten_once_resources_may_have_started, requested)
{
	n2_restarts(QD_EXT_BOOTED);
	n2->block.ext.heartbeat_seq = 25;
	cycle();
	is(d.fencing.requested[1], 0);
	replies("fence-incarnation n2", "ok 6\n");
	replies("fence-wait n2 5", "may ");
	replies("fence-wait n2 6", "may ");
}

TEST(request_is_forgotten_once_the_node_is_fenced, requested)
{
	n2->fenced = true;
	n2->fenced_incarnation = FAILED_ONE;
	cycle();
	n2_restarts(QD_EXT_BOOTED);
	replies("fence-incarnation n2", "ok 6\n");
}

/* The machine may have run for days without qdiskd. */
CASE(first_start_after_a_clean_stop_does_not_satisfy_the_request, setup,
     n2->block.state = QD_STATE_NONE, replies("fence n2 5", "runs "), n2_restarts(QD_EXT_BOOTED),
     replies("fence-wait n2 5", "may "))

/* ---- Results of agents ---- */

CASE(reported_success_is_credited_to_the_named_incarnation, setup,
     replies("fence-done n2 5", "ok "), is(credited, FAILED_ONE))
CASE(reported_success_is_not_credited_to_the_next_incarnation, setup, n2_restarts(QD_EXT_BOOTED),
     replies("fence-done n2 5", "refused "), replies("fence-done-fabric n2 5", "refused "),
     replies("fence-done n2", "refused "), is(credited, 0))

static void agent_ends(enum qd_fence_result result)
{
	agent_runs = false;
	fencing_on_result(&d, 2, result);
}

CASE(own_success_is_not_credited_to_the_next_incarnation, setup, fencing_request(&d, 2, FAILED_ONE),
     n2_restarts(QD_EXT_BOOTED), assert_true(dropped), agent_ends(QD_FENCE_SUCCESS),
     is(credited, FAILED_ONE))

TEST(next_incarnation_is_fenced_by_an_operation_of_its_own, setup)
{
	fencing_request(&d, 2, FAILED_ONE);
	n2_restarts(QD_EXT_BOOTED);
	n2->fence_op = QD_FENCE_OP_AGENT;
	fencing_request(&d, 2, NEXT_ONE);
	is(agents_started, 1);
	agent_ends(QD_FENCE_SUCCESS);
	is(credited, 0);
	is(agents_started, 2);
	agent_ends(QD_FENCE_SUCCESS);
	is(credited, NEXT_ONE);
}

/* The operation might otherwise ask Pacemaker to fence the partition that has won. */
CASE(operation_is_dropped_when_another_node_becomes_master, setup,
     fencing_request(&d, 2, FAILED_ONE), cycle(), assert_false(dropped),
     d.engine.state.role = QD_STATE_RUN, d.engine.state.master = 2, cycle(), assert_true(dropped))

CASE(own_failure_is_ignored_after_a_reported_success, setup, fencing_request(&d, 2, FAILED_ONE),
     replies("fence-done n2 5", "ok "), assert_true(dropped), credited = 0,
     agent_ends(QD_FENCE_FAILED), is(credited, 0))

CASE(reported_success_does_not_hide_the_result_of_a_later_operation, setup,
     replies("fence-done n2 5", "ok "), n2_restarts(QD_EXT_BOOTED),
     fencing_request(&d, 2, NEXT_ONE), agent_ends(QD_FENCE_SUCCESS), is(credited, NEXT_ONE))

/* The node cannot reach the quorum disk, but corosync still hears it. */
TEST(confirmation_is_rejected_while_the_node_is_a_corosync_member, setup)
{
	n2->block.incarnation = 0; /* its slot has never been written */
	d.engine.state.cs.members = qd_bit(1) | qd_bit(2);
	replies("fence-ack 2", "refused corosync still lists it");
	is(credited, 0);
	d.engine.state.cs.members = qd_bit(1);
	replies("fence-ack 2", "ok n2 2");
}

CASE(confirmation_is_rejected_until_the_membership_is_known, setup, n2->block.incarnation = 0,
     d.engine.state.cs.members = 0, replies("fence-missing", "refused qdiskd does not know"),
     replies("fence-ack 2", "refused qdiskd does not know"), is(credited, 0))

CASE(rejected_confirmation_blames_the_disk_if_it_cannot_be_read, setup,
     replies("fence-ack 2", "refused its last heartbeat"), d.snapshot.failing.error = EIO,
     replies("fence-ack 2", "refused this node cannot read the quorum disk"))

TEST(confirmation_discards_newer_data_only_if_it_says_so, setup)
{
	n2->block.incarnation = 0;
	d.engine.state.cs.members = qd_bit(1);
	d.engine.state.starting.newer = qd_bit(2);
	replies("fence-ack 2", "outdated n2");
	assert_false(d.engine.state.starting.data_accepted);
	replies("fence-ack 2 discard", "ok n2 2");
	assert_true(d.engine.state.starting.data_accepted);
}

CASE(confirmation_does_not_discard_the_data_of_a_running_node, setup,
     d.engine.state.starting.newer = qd_bit(2), replies("fence-ack 2 discard", "refused "),
     assert_false(d.engine.state.starting.data_accepted))

/* ---- Who runs the fence methods ---- */

/* n3 is the master, and cluster.conf has a fence method for n2. */
static void follower(void)
{
	setup();
	d.params.nodes = d.engine.state.params.nodes = 7;
	d.engine.state.role = QD_STATE_RUN;
	d.engine.state.master = 3;
	d.config.node_count = d.config.node[0].method_count = 1;
	d.config.node[0].node_id = 2;
}

CASE(caller_fences_a_running_node_if_this_node_is_not_master, follower,
     replies("fence n2 5", "yours "))
/* The master may never have seen the node run. */
CASE(caller_fences_a_dead_node_that_the_master_has_not_evicted, follower, n2->dead = true,
     replies("fence n2 5", "yours "))
CASE(caller_fences_once_the_master_reports_a_success_that_is_not_power_fencing, follower,
     n2->eviction = QD_EVICTION_PUBLISHED, n2->evicted_incarnation = FAILED_ONE,
     replies("fence n2 5", "runs "), n2->notice_reports_fencing = true,
     replies("fence-wait n2", "yours "))
CASE(caller_does_not_fence_a_node_that_has_rebooted_after_the_fencing_by_the_master, follower,
     n2->eviction = QD_EVICTION_PUBLISHED, n2->evicted_incarnation = FAILED_ONE,
     n2->notice_reports_fencing = true, replies("fence n2 5", "yours "),
     n2->eviction = QD_EVICTION_NONE, n2_restarts(QD_EXT_BOOTED),
     replies("fence-incarnation n2", "ok 5\n"), replies("fence n2 5", "done "))
CASE(caller_does_not_fence_without_quorum, follower, d.engine.state.cs.quorate = false,
     replies("fence n2 5", "later "))

static void attempt_begins(uint32_t attempt)
{
	agent_runs = false;
	n2->fence_attempts = attempt;
	fencing_request(&d, 2, FAILED_ONE);
}

/* A retry does not wait for Pacemaker, whose fence_qdisk may be running the methods. */
CASE(first_attempt_is_no_retry, setup, attempt_begins(1), assert_false(is_retry), attempt_begins(2),
     assert_true(is_retry))

TEST(pacemaker_is_skipped_only_if_it_would_run_the_same_methods, follower)
{
	attempt_begins(1);
	assert_false(same_methods);
	d.pacemaker.survey.only_fence_qdisk = true;
	attempt_begins(1);
	assert_true(same_methods);
	d.config.node[0].method_count = 0;
	attempt_begins(1);
	assert_false(same_methods);
}

/* ---- Fenced nodes that return without qdiskd ---- */

enum { N1 = 1, N1_N2 = 3, N1_N3 = 5, ALL = 7 };

static void membership_unnoticed(qd_mask members)
{
	struct qd_corosync *cs = &d.engine.state.cs;

	cs->members = members;
	cs->ring.seq++;
	cs->membership_count++;
}

static void membership(qd_mask members)
{
	membership_unnoticed(members);
	cycle();
}

/* The quorum disk has a notice that n2 was fenced, and cluster.conf has a fence method for n2. */
static void notice_found(void)
{
	setup();
	d.params.nodes = d.engine.state.params.nodes = ALL;
	d.config.node_count = 1;
	d.config.node[0].node_id = 2;
	d.config.node[0].method_count = 1;
	n2->fenced = true;
	n2->fenced_incarnation = FAILED_ONE;
}

/* The incarnation that was fenced wrote its last heartbeat in the current membership. */
static void fenced_as_member(void)
{
	notice_found();
	membership(ALL);
	n2->block.ext.ring = d.engine.state.cs.ring;
	cycle();
}

static void reported_as_fenced(void)
{
	replies("fence n2 5", "done ");
	replies("fence-power n2", "off ");
}

static void fenced_again(void)
{
	replies("fence n2 5", "yours ");
	replies("fence-power n2", "unknown ");
}

/* A lapsed heartbeat makes the protocol forget the fencing, until it reads the notice again. */
static void disk_stalls(void)
{
	n2->fenced = false;
	cycle();
	n2->fenced = true;
	cycle();
}

CASE(fencing_counts_while_the_membership_only_shrinks, fenced_as_member, reported_as_fenced(),
     membership(N1_N3), reported_as_fenced(), disk_stalls(), membership(N1), reported_as_fenced())
CASE(return_is_remembered_across_a_disk_stall, fenced_as_member, membership(N1_N3), membership(ALL),
     disk_stalls(), membership(N1_N3), fenced_again())
CASE(return_before_corosync_has_dropped_the_node_is_noticed, fenced_as_member, membership(ALL),
     fenced_again())
CASE(return_is_noticed_before_the_next_cycle, fenced_as_member, membership(N1_N3),
     membership_unnoticed(ALL), fenced_again())
CASE(missed_membership_may_hide_a_return, fenced_as_member, membership_unnoticed(ALL),
     membership(N1_N3), fenced_again())
CASE(joining_node_may_have_seen_a_return, fenced_as_member, membership(N1), membership(N1_N3),
     fenced_again())
CASE(notice_from_before_the_start_of_the_daemon_does_not_count, notice_found, membership(N1_N3),
     fenced_again())
CASE(own_fencing_counts_unless_the_node_has_joined_since_it_began, notice_found, membership(ALL),
     fencing_request(&d, 2, FAILED_ONE), membership(N1), agent_ends(QD_FENCE_SUCCESS),
     reported_as_fenced(), fencing_request(&d, 2, FAILED_ONE), membership(N1_N2),
     agent_ends(QD_FENCE_SUCCESS), fenced_again())
CASE(failed_fencing_does_not_revive_an_old_notice, notice_found, membership(ALL),
     fencing_request(&d, 2, FAILED_ONE), agent_ends(QD_FENCE_FAILED), fenced_again())
CASE(confirmation_counts, notice_found, membership(N1), n2->tick_known = true, n2->missed = 99,
     replies("fence-ack n2", "ok "), reported_as_fenced())

/* ---- News from Pacemaker ---- */

static void later(void)
{
	clock_ms += 10000;
	cycle();
	fence_news_tick(&d, fencing_on_news);
	control_tick(&d);
}

static void heartbeat_is_read(void)
{
	n2->heartbeat_seen = true;
	n2->last_heartbeat_ms = clock_ms;
	later();
}

/* Pacemaker runs on this node, and n2 has left after a heartbeat. */
static void n2_has_left(void)
{
	setup();
	d.pacemaker.survey.state = SURVEY_RUNNING;
	membership(N1_N2);
	heartbeat_is_read();
	membership(N1);
	n2->tick_known = true;
	n2->missed = 99;
}

static void listener_reports(enum listener_report kind, uint64_t began_ms, uint64_t ended_ms)
{
	struct fence_helper *listener = &d.fence_news.listener;
	char text[64];

	assert_true(listener->running);
	(void)snprintf(text, sizeof(text), "%c 2 %u %u", (char)kind, (unsigned)began_ms,
		       (unsigned)ended_ms);
	listener->on_message(listener->arg, FENCE_MSG_RESULT, text);
	later();
}

static void reported(enum listener_report kind)
{
	later();
	listener_reports(kind, clock_ms - 2, clock_ms - 1);
}

/* Fence n2 with success, and check which news the operation was given. */
static void fencing_uses(enum fence_news_kind expected)
{
	fencing_request(&d, 2, n2->block.incarnation);
	is(news, expected);
	agent_ends(QD_FENCE_SUCCESS);
}

static void fenced_by_pacemaker(void)
{
	n2_has_left();
	reported(LISTENER_FENCED);
}

static void n2_joins_and_leaves(void)
{
	membership(N1_N2);
	membership(N1);
}

CASE(news_reaches_a_running_operation, n2_has_left, fencing_request(&d, 2, FAILED_ONE),
     reported(LISTENER_FAILED), is(news, FENCE_NEWS_NONE), reported(LISTENER_FENCED),
     is(news, FENCE_NEWS_FENCED))
CASE(news_survives_a_heartbeat_that_is_read_late, fenced_by_pacemaker, heartbeat_is_read(),
     fencing_uses(FENCE_NEWS_FENCED), assert_true(credited_first_hand))
CASE(news_ends_with_a_second_heartbeat, fenced_by_pacemaker, heartbeat_is_read(),
     heartbeat_is_read(), fencing_uses(FENCE_NEWS_NONE))
CASE(news_ends_when_the_protocol_disproves_it, fenced_by_pacemaker, heartbeat_is_read(),
     n2->survived_fencing = true, fencing_uses(FENCE_NEWS_NONE))
CASE(news_ends_with_corosync_traffic, fenced_by_pacemaker, n2->last_traffic_ms = clock_ms,
     fencing_uses(FENCE_NEWS_NONE))
CASE(news_ends_when_the_peer_returns, fenced_by_pacemaker, membership_unnoticed(N1_N2),
     fencing_uses(FENCE_NEWS_NONE))
CASE(news_ends_with_a_new_incarnation, fenced_by_pacemaker, n2_restarts(0),
     fencing_uses(FENCE_NEWS_NONE))

TEST(only_a_loss_of_power_is_checked_but_every_fencing_is_an_event, fenced_by_pacemaker)
{
	assert_string_equal(reported_event, "pacemaker-fenced");
	is(reported_detail.reason, QD_FENCED_FABRIC);
	is(witnessed.node, 0);
	d.fence_trust.powered_off = qd_bit(2);
	reported(LISTENER_FENCED);
	is(reported_detail.reason, 0);
	is(witnessed.node, 2);
	is(witnessed.began_after_ms, witnessed.heard_ms - 2);
	assert_false(witnessed.confirmed);
}

CASE(confirmation_is_not_a_devices_word, n2_has_left, reported(LISTENER_CONFIRMED),
     assert_true(witnessed.confirmed), assert_true(credited_confirmation))

TEST(late_report_from_before_a_return_does_not_count, n2_has_left)
{
	const uint64_t ended_ms = clock_ms - 1;

	n2_joins_and_leaves();
	later();
	listener_reports(LISTENER_FENCED, ended_ms, ended_ms);
	fencing_uses(FENCE_NEWS_NONE);
}

static void listener_ends(void)
{
	d.fence_news.listener.running = false;
	d.fence_news.listener.done(&d, FENCE_FAILED, clock_ms);
	fence_news_tick(&d, fencing_on_news);
}

CASE(listener_is_replaced_at_once_only_if_it_has_worked, fenced_by_pacemaker, listener_ends(),
     assert_true(d.fence_news.listener.running), listener_ends(),
     assert_false(d.fence_news.listener.running), later(),
     assert_true(d.fence_news.listener.running))
CASE(no_listener_runs_without_pacemaker, setup, later(),
     assert_false(d.fence_news.listener.running))

/* ---- Confirmations and Pacemaker ---- */

CASE(pacemakers_confirmation_counts_once, n2_has_left, reported(LISTENER_CONFIRMED),
     is(credited, FAILED_ONE), assert_true(credited_first_hand), credited = 0, later(),
     is(credited, 0))
CASE(pacemakers_confirmation_waits_for_the_heartbeat_to_time_out, n2_has_left, n2->missed = 0,
     reported(LISTENER_CONFIRMED), is(credited, 0), n2->missed = 99, later(),
     is(credited, FAILED_ONE))
CASE(pacemakers_confirmation_of_a_running_node_never_counts, n2_has_left, n2->missed = 0,
     reported(LISTENER_CONFIRMED), heartbeat_is_read(), heartbeat_is_read(), n2->missed = 99,
     later(), is(credited, 0))
CASE(pacemakers_confirmation_is_left_to_the_master, n2_has_left, d.engine.state.master = 3,
     reported(LISTENER_CONFIRMED), is(credited, 0))
CASE(confirmed_node_is_not_reset_until_it_has_returned, n2_has_left, replies("fence-ack n2", "ok "),
     later(), fencing_uses(FENCE_NEWS_CONFIRMED), n2_joins_and_leaves(),
     fencing_uses(FENCE_NEWS_NONE))
CASE(pacemakers_echo_of_fence_ack_is_ignored, n2_has_left, replies("fence-ack n2", "ok "),
     n2->fenced = true, n2->fenced_incarnation = FAILED_ONE, credited = 0,
     reported(LISTENER_CONFIRMED), is(credited, 0))

static void survey_shows(qd_mask online, qd_mask unclean)
{
	d.pacemaker.survey.cluster.nodes =
		(struct pacemaker_nodes){ .online = online, .unclean = unclean };
	d.pacemaker.members = d.engine.state.cs.members;
	d.pacemaker.superseded = false;
	later();
}

/* This node is starting, and Pacemaker will fence n2 as soon as it has quorum. */
static void n2_is_awaited(void)
{
	n2_has_left();
	d.engine.state.starting.awaited = qd_bit(2);
	survey_shows(N1, qd_bit(2));
}

CASE(fence_ack_at_startup_is_refused_until_pacemaker_has_joined, n2_is_awaited, survey_shows(0, 0),
     replies("fence-ack n2", "refused Pacemaker cannot"), is(credited, 0))
CASE(fence_ack_at_startup_is_refused_while_this_node_is_pending, n2_is_awaited,
     d.pacemaker.survey.cluster.nodes.pending = N1,
     replies("fence-ack n2", "refused Pacemaker cannot"))
CASE(fence_ack_needs_no_pacemaker_that_would_not_fence, n2_is_awaited, survey_shows(0, 0),
     d.engine.fencing.startup = QD_STARTUP_NOTHING_FENCES, replies("fence-ack n2", "ok "),
     is(d.pacemaker.confirmed, qd_bit(2)))
CASE(confirmation_that_waits_for_the_controller_prevents_a_reset, n2_is_awaited,
     reported(LISTENER_CONFIRMED), is(credited, 0), fencing_uses(FENCE_NEWS_CONFIRMED))
CASE(fence_ack_at_startup_goes_to_pacemaker_first, n2_is_awaited,
     replies("fence-ack n2", "pacemaker n2 2"), is(credited, 0), survey_shows(N1, 0),
     replies("fence-ack n2", "ok n2 2"), is(credited, FAILED_ONE))
CASE(fence_ack_after_the_delay_goes_to_pacemaker_first_until_quorum, n2_is_awaited,
     d.engine.state.starting.awaited = 0, d.engine.state.params.startup_fence_delay_ms = 1000,
     replies("fence-ack n2", "pacemaker "), d.engine.state.starting.was_quorate = true,
     replies("fence-ack n2", "ok "))
CASE(fence_ack_distrusts_the_survey_of_a_pacemaker_that_has_stopped, n2_is_awaited,
     reported(LISTENER_PENDING), survey_shows(N1, 0), listener_ends(),
     replies("fence-ack n2", "pacemaker "))
CASE(pacemakers_confirmation_at_startup_waits_for_the_controller, n2_is_awaited,
     reported(LISTENER_CONFIRMED), survey_shows(N1, qd_bit(2)), is(credited, 0),
     survey_shows(N1, 0), is(credited, FAILED_ONE))
CASE(pacemakers_confirmation_discards_no_data, n2_is_awaited,
     d.engine.state.starting.newer = qd_bit(2), reported(LISTENER_CONFIRMED), survey_shows(N1, 0),
     is(credited, FAILED_ONE), assert_false(d.engine.state.starting.data_accepted))

/* ---- First-hand results ---- */

/* n2 is the other node of a pair with outage mode. It has just left, and has not released n1. */
static void news_needed(void)
{
	struct qd_state *s = &d.engine.state;

	setup();
	later();
	s->params.node_count = 2;
	s->params.outage_mode = n2->heartbeat_seen = true;
	n2->last_heartbeat_ms = clock_ms;
	d.pacemaker.survey.state = SURVEY_RUNNING;
	qd_guard_init(&s->guard, &s->params, clock_ms);
	membership(N1_N2);
	membership(N1);
	qd_guard_observe_corosync(&s->guard, &s->params, &s->cs, clock_ms);
	assert_true(qd_needs_first_hand_news(s, 2));
}

static void old_operation_succeeds(void)
{
	later();
	listener_reports(LISTENER_FENCED, /* began_ms */ 1, clock_ms - 1);
}

CASE(operation_from_before_a_return_is_not_first_hand_news, news_needed, old_operation_succeeds(),
     fencing_uses(FENCE_NEWS_NONE), reported(LISTENER_FENCED), fencing_uses(FENCE_NEWS_FENCED),
     assert_true(credited_first_hand))
CASE(operation_that_has_used_an_old_result_is_not_first_hand, n2_has_left, old_operation_succeeds(),
     fencing_uses(FENCE_NEWS_FENCED), assert_false(credited_first_hand))

TEST(slot_that_was_never_read_can_be_confirmed_only_without_the_disk, news_needed)
{
	*n2 = (struct qd_peer){ 0 };
	replies("fence-ack n2", "refused ");
	d.engine.state.liveness.msg.disk_failed = true;
	replies("fence-ack n2", "ok ");
}

CASE(confirmation_is_first_hand_but_a_reported_success_is_not, news_needed,
     replies("fence-done n2 5", "ok "), assert_false(credited_first_hand), n2->tick_known = true,
     n2->missed = 99, replies("fence-ack n2", "ok "), assert_true(credited_first_hand))

/* ---- News that arrives while no operation runs ---- */

static void waiting_for_a_round(void)
{
	news_needed();
	n2->tick_known = true;
	n2->missed = 99;
}

static void news_is_checked(void)
{
	waiting_for_a_round();
	reported(LISTENER_FENCED);
	is(checks_started, 1);
	is(news, FENCE_NEWS_FENCED);
	is(credited, 0);
}

static void success_is_not_checked(void)
{
	reported(LISTENER_FENCED);
	is(checks_started, 0);
}

CASE(needed_news_counts_without_an_operation, news_is_checked, agent_ends(QD_FENCE_SUCCESS),
     is(credited, FAILED_ONE), assert_true(credited_first_hand), is(agents_started, 0),
     assert_false(fencing_may_be_outdated(&d, 2)))
CASE(success_without_a_loss_of_power_is_left_to_an_operation, news_is_checked,
     agent_ends(QD_FENCE_FABRIC), is(credited, 0), fencing_uses(FENCE_NEWS_FENCED))
CASE(each_success_is_checked_once_and_in_turn, news_is_checked, reported(LISTENER_FENCED),
     is(checks_started, 1), agent_ends(QD_FENCE_FAILED), later(), is(checks_started, 2),
     agent_ends(QD_FENCE_FABRIC), later(), is(checks_started, 2), is(credited, 0))
CASE(return_during_the_check_voids_the_news, news_is_checked, n2_joins_and_leaves(),
     agent_ends(QD_FENCE_SUCCESS), is(credited, 0))
CASE(sign_of_life_during_the_check_voids_the_news, news_is_checked, n2->last_traffic_ms = clock_ms,
     agent_ends(QD_FENCE_SUCCESS), is(credited, 0))

TEST(operation_that_starts_during_the_check_takes_the_news, news_is_checked)
{
	fencing_request(&d, 2, FAILED_ONE);
	is(agents_started, 1);
	is(news, FENCE_NEWS_FENCED);
	agent_ends(QD_FENCE_FABRIC);
	is(credited, FAILED_ONE);
}

/* It sends no request, and its report would not be judged again. */
TEST(check_continues_when_another_node_is_master, waiting_for_a_round)
{
	reported(LISTENER_FENCED);
	is(checks_started, 1);
	d.engine.state.role = QD_STATE_RUN;
	d.engine.state.master = 2;
	assert_true(qd_fencing_left_to_master(&d.engine.state));
	cycle();
	assert_false(dropped);
}

CASE(old_operation_is_not_checked, waiting_for_a_round, old_operation_succeeds(),
     is(checks_started, 0))
CASE(check_waits_for_the_heartbeat_to_time_out, waiting_for_a_round, n2->missed = 0,
     success_is_not_checked(), n2->missed = 99, later(), is(checks_started, 1))
CASE(operation_from_the_moment_of_a_return_is_not_checked, waiting_for_a_round, later(),
     listener_reports(LISTENER_FENCED, d.fencing.life[1].returned_ms, clock_ms),
     is(checks_started, 0))

TEST(fencing_of_an_awaited_node_counts_once_the_controller_knows_of_it, n2_is_awaited)
{
	d.engine.state.starting.newer = qd_bit(2);
	reported(LISTENER_FENCED);
	assert_true(d.pacemaker.outdated);
	survey_shows(N1, qd_bit(2));
	survey_shows(0, 0);
	is(checks_started, 0);
	survey_shows(N1, 0);
	is(checks_started, 1);
	agent_ends(QD_FENCE_SUCCESS);
	is(credited, FAILED_ONE);
	is(d.pacemaker.confirmed, qd_bit(2));
	assert_false(d.engine.state.starting.data_accepted);
}

TEST(only_an_administrator_may_run_the_methods_for_a_silent_awaited_node, n2_is_awaited)
{
	struct qd_state *s = &d.engine.state;

	d.config.node_count = d.config.node[0].method_count = 1;
	d.config.node[0].node_id = 2;
	s->role = QD_STATE_NONE;
	s->master = 0;
	s->cs.quorate = false;
	d.pacemaker.survey.cluster.ignores_quorum = true;
	replies("fence n2 5", "later ");
	d.pacemaker.survey.cluster.ignores_quorum = false;
	d.pacemaker.survey.state = SURVEY_PENDING;
	replies("fence n2 5", "later ");
	d.pacemaker.survey.state = SURVEY_RUNNING;
	n2->missed = 0;
	replies("fence n2 5", "later ");
	n2->missed = 99;
	replies("fence n2 5", "yours ");
	is(d.pacemaker.confirmed, qd_bit(2));
	s->starting.awaited = 0;
	n2->dead = true;
	replies("fence n2 5", "later ");
}

/* This node has the disk and needs no first-hand news, but has lost quorum while it hung. */
static void back_from_a_hang(void)
{
	n2_has_left();
	n2->dead = true;
	d.engine.state.cs.quorate = false;
}

CASE(news_counts_without_an_operation_after_a_hang, back_from_a_hang, reported(LISTENER_FENCED),
     is(checks_started, 1), agent_ends(QD_FENCE_SUCCESS), is(credited, FAILED_ONE))
CASE(node_with_the_disk_first_declares_the_peer_dead, back_from_a_hang, n2->dead = false,
     success_is_not_checked())
CASE(quorate_node_leaves_the_news_to_an_operation, back_from_a_hang,
     d.engine.state.cs.quorate = true, success_is_not_checked())
CASE(larger_cluster_leaves_the_news_to_an_operation, back_from_a_hang,
     d.engine.state.params.nodes = ALL, success_is_not_checked())
CASE(success_for_a_member_is_not_checked, back_from_a_hang, membership(N1_N2),
     success_is_not_checked())
CASE(success_for_a_fenced_peer_is_not_checked, back_from_a_hang, n2->fenced = true,
     n2->fenced_incarnation = FAILED_ONE, success_is_not_checked())

/* ---- Turning the node off, or rebooting it ---- */

static bool fencing_leaves_off(uint64_t incarnation)
{
	agent_runs = false;
	fencing_request(&d, 2, incarnation);
	return left_off;
}

CASE(own_fencing_follows_stonith_action, setup, assert_false(fencing_leaves_off(FAILED_ONE)),
     d.pacemaker.survey.action_off = true, assert_true(fencing_leaves_off(FAILED_ONE)))
CASE(request_for_off_applies_to_one_incarnation, setup, replies("fence n2 5 off", "runs "),
     assert_true(fencing_leaves_off(FAILED_ONE)), assert_false(fencing_leaves_off(NEXT_ONE)))
CASE(request_for_a_reboot_overrides_stonith_action, setup, d.pacemaker.survey.action_off = true,
     replies("fence n2 5", "runs "), assert_false(fencing_leaves_off(FAILED_ONE)))

/* A device may allow only one session. The stub of fence_start() checks the order. */
TEST(periodic_test_of_the_devices_is_cancelled_before_fencing_starts, setup)
{
	d.fence_monitor.node = 2;
	d.fence_monitor.helper.running = true;
	fencing_request(&d, 2, FAILED_ONE);
	is(agents_started, 1);
}

/* ---- Requests that bring the periodic test of the fence devices forward ---- */

static bool causes_a_test(const char *request)
{
	d.fence_monitor.due_ms[1] = clock_ms + 3600000;
	replies(request, "ok ");
	return d.fence_monitor.due_ms[1] <= clock_ms;
}

static const char *tested(enum fence_outcome outcome)
{
	static char request[64];

	(void)snprintf(request, sizeof(request), "fence-tested n2 %d no route", (int)outcome);
	return request;
}

TEST(failed_test_of_an_administrator_counts_at_once_and_a_success_is_verified, setup)
{
	d.fence_monitor.period_ms = 3600000;
	assert_false(causes_a_test(tested(FENCE_FAILED)));
	assert_string_equal(d.fence_monitor.problem[1], "no route");
	assert_true(causes_a_test(tested(FENCE_SUCCEEDED)));
	assert_string_equal(d.fence_monitor.problem[1], "no route");
}

TEST(success_of_an_administrator_needs_no_second_test_if_no_problem_is_recorded, setup)
{
	d.fence_monitor.period_ms = 3600000;
	assert_false(causes_a_test(tested(FENCE_SUCCEEDED)));
	replies(tested(FENCE_SUCCEEDED), "ok the test result is recorded");
}

/* The daemon never tests its own node's devices, so only an administrator can end this problem. */
TEST(success_of_an_administrator_clears_the_problem_of_the_own_node, setup)
{
	d.params.node_id = 2;
	d.fence_monitor.period_ms = 3600000;
	replies(tested(FENCE_FAILED), "ok ");
	assert_string_equal(d.fence_monitor.problem[1], "no route");
	replies(tested(FENCE_SUCCEEDED), "ok the test result is recorded");
	assert_string_equal(d.fence_monitor.problem[1], "");
}

CASE(devices_are_tested_at_once_after_storage_fencing, setup,
     assert_true(causes_a_test("fence-done-fabric n2 5")))
