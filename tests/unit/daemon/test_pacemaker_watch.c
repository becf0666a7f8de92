/* SPDX-License-Identifier: BSD-3-Clause */
/* When the daemon surveys Pacemaker, and what it passes to the engine. The clock and the helper are
 * stubs, and the tests' directory takes the place of Pacemaker's. */
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/inotify.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "daemon_fixture.h"
#include "daemon/fencing_input.h"
#include "io/pacemaker/cib_watcher.h"

static struct survey pacemaker; /* what the helper finds */
static bool helper_crashes;
static bool cib_answers; /* to the watcher's queries */

int fence_helper_start(struct fence_helper *helper, struct runner *runner, const char *name,
		       const struct fence_task *task, uint64_t now_ms)
{
	(void)runner, (void)task, (void)now_ms;
	assert_string_equal(name, FENCE_TASK_SURVEY);
	helper->running = true;
	return 0;
}

int cib_watcher_start(struct fence_helper *helper, struct runner *runner, uint64_t now_ms)
{
	(void)runner, (void)now_ms;
	helper->running = true;
	return 0;
}

int fence_listener_start(struct fence_helper *helper, struct runner *runner, uint32_t self_id,
			 uint64_t now_ms)
{
	is(self_id, 1);
	return cib_watcher_start(helper, runner, now_ms);
}

static void watcher_says(const char *word)
{
	assert_true(d.pacemaker.watcher.running);
	d.pacemaker.watcher.on_message(d.pacemaker.watcher.arg, FENCE_MSG_SURVEY, word);
}

void fence_monitor_test_soon(struct daemon *daemon, uint32_t id)
{
	daemon->fence_monitor.due_ms[id - 1] = 0;
}

bool fence_monitor_cannot_fence(const struct fence_monitor *r, uint32_t id)
{
	return r->problem[id - 1][0];
}

int inotify_add_watch(int fd, const char *path, uint32_t mask)
{
	assert_string_equal(path, CIB_DIR);
	return (int)syscall(SYS_inotify_add_watch, fd, work_dir, mask);
}

static void tick(void)
{
	pacemaker_watch_tick(&d);
	fencing_input_update(&d);
}

/* Let time pass, with one tick per second. Return the number of surveys. */
static unsigned pass(unsigned seconds)
{
	struct fence_helper *helper = &d.pacemaker.helper;
	unsigned surveys = 0;
	char text[256];

	while (seconds--) {
		clock_ms += 1000;
		if (cib_answers && clock_ms / 1000 % CIB_WATCHER_PERIOD_S == 0)
			watcher_says(CIB_WATCHER_ANSWERS);
		tick();
		if (!helper->running)
			continue;
		surveys++;
		survey_format(&pacemaker, text, sizeof(text));
		if (!helper_crashes)
			helper->on_message(helper->arg, FENCE_MSG_SURVEY, text);
		helper->running = false;
		helper->done(helper->arg, FENCE_SUCCEEDED, daemon_now_ms());
	}
	return surveys;
}

/* Two nodes are online, and the first survey has been taken. */
static void setup(void)
{
	memset(&d, 0, sizeof(d));
	helper_crashes = cib_answers = false;
	d.params.node_id = 1;
	d.params.nodes = d.cs_state.members = 3;
	d.pacemaker.watching = d.pacemaker.outdated = true;
	d.pacemaker.survey.state = SURVEY_PENDING;
	pacemaker = (struct survey){ .state = SURVEY_RUNNING, .cluster.nodes.online = 3 };
	is(pass(1), 1);
}

/* The surveys that follow the first one have ended. */
static void idle(void)
{
	setup();
	(void)pass(10);
}

/* ---- The CIB watcher ---- */

static void watched(void)
{
	idle();
	cib_answers = true;
}

static uint64_t survey_age_ms(void)
{
	return clock_ms - pacemaker_watch_known_ms(&d.pacemaker);
}

CASE(idle_cluster_is_not_surveyed, watched, is(pass(600), 0),
     assert_true(survey_age_ms() <= 1000 * (uint64_t)CIB_WATCHER_PERIOD_S))
CASE(survey_expires_if_pacemaker_does_not_answer, idle, is(pass(600), 20))
CASE(survey_expires_if_the_cib_file_is_not_watched, watched, d.pacemaker.watching = false,
     d.pacemaker.missing_logged = true, is(pass(600), 20))
CASE(survey_expires_if_a_rule_depends_on_the_time, watched,
     pacemaker.has_dates = d.pacemaker.outdated = true, is(pass(600), 20))
CASE(unclear_survey_expires, watched, helper_crashes = d.pacemaker.outdated = true, (void)pass(100),
     is(pass(600), 20))

TEST(change_of_an_idle_cib_causes_one_survey_at_once, watched)
{
	(void)pass(100);
	watcher_says(CIB_WATCHER_CHANGED);
	is(pass(1), 1);
	is(pass(600), 0);
}

TEST(change_that_closely_follows_a_survey_is_not_lost, watched)
{
	watcher_says(CIB_WATCHER_CHANGED);
	is(pass(30), 1);
	is(pass(600), 0);
}

TEST(cib_that_changes_all_the_time_is_surveyed_twice_a_minute, watched)
{
	unsigned surveys = 0;

	for (unsigned second = 0; second < 600; second++) {
		watcher_says(CIB_WATCHER_CHANGED);
		surveys += pass(1);
	}
	is(surveys, 20);
}

TEST(watcher_that_has_ended_is_replaced_with_the_next_survey, watched)
{
	struct fence_helper *watcher = &d.pacemaker.watcher;

	(void)pass(100);
	cib_answers = watcher->running = false;
	watcher->done(watcher->arg, FENCE_FAILED, clock_ms);
	is(pass(1), 1);
	assert_true(watcher->running);
}

/* ---- What the engine is told ---- */

TEST(stopping_daemon_does_not_claim_a_pacemaker_whose_fencer_has_gone, idle)
{
	d.engine.state.stop.wanted = true;
	tick();
	assert_true(d.engine.fencing.pacemaker_may_run);
	pacemaker_watch_refresh(&d.pacemaker, clock_ms);
	tick();
	assert_false(d.engine.fencing.pacemaker_may_run);
}

TEST(startup_wait_follows_the_stored_cib_even_with_fence_none, setup)
{
	is(d.engine.fencing.startup, QD_STARTUP_NOTHING_FENCES);
	d.config.fence = QD_FENCE_OFF;
	pacemaker = (struct survey){ .state = SURVEY_STOPPED, .would_fence = true };
	(void)pass(60);
	is(d.engine.fencing.startup, QD_STARTUP_FENCES);
	pacemaker.no_startup_fencing = true;
	(void)pass(60);
	is(d.engine.fencing.startup, QD_STARTUP_FORBIDS_FENCING);
}

TEST(outage_mode_causes_the_startup_wait_with_an_empty_cib, setup)
{
	pacemaker = (struct survey){ .state = SURVEY_RUNNING };
	(void)pass(60);
	is(d.engine.fencing.startup, QD_STARTUP_NOTHING_FENCES);
	d.params.outage_mode = true;
	(void)pass(1);
	is(d.engine.fencing.startup, QD_STARTUP_FENCES);
}

TEST(fence_methods_cause_the_startup_wait_without_pacemaker, setup)
{
	d.config.node_count = 1;
	d.config.node[0].node_id = 2;
	d.config.node[0].method_count = 1;
	(void)pass(1);
	is(d.engine.fencing.startup, QD_STARTUP_FENCES);
}

TEST(means_follow_the_configuration_and_the_survey, setup)
{
	const struct qd_fence_means *means = &d.engine.fencing.means;

	d.config.node_count = d.config.node[0].method_count = 1;
	d.config.node[0].node_id = 2;
	pacemaker.cluster.nodes.unclean = qd_bit(3);
	(void)pass(60);
	is(means->no_methods, d.params.nodes & ~qd_bit(2));
	is(means->unclean, qd_bit(3));
	assert_true(means->asks_pacemaker && means->current && means->needs_quorum);
	d.config.fence = QD_FENCE_AGENTS;
	pacemaker.cluster.ignores_quorum = true;
	(void)pass(60);
	assert_false(means->asks_pacemaker || means->needs_quorum);
}

TEST(pacemaker_counts_as_starting_while_it_runs_without_an_online_node, setup)
{
	pacemaker = (struct survey){ .state = SURVEY_STOPPED };
	(void)pass(60);
	assert_false(d.engine.fencing.pacemaker_starts);
	pacemaker.state = SURVEY_RUNNING;
	(void)pass(60);
	assert_true(d.engine.fencing.pacemaker_starts);
	pacemaker.cluster.nodes.online = qd_bit(2);
	(void)pass(60);
	assert_false(d.engine.fencing.pacemaker_starts);
}

CASE(cluster_without_pacemaker_is_not_surveyed, setup, d.pacemaker.survey.state = SURVEY_ABSENT,
     d.cs_state.members = 1, is(pass(600), 0))

TEST(guests_are_surveyed_every_five_seconds_and_unknown_after_a_failed_survey, setup)
{
	d.pacemaker.on_proxmox = true;
	d.pacemaker.survey.state = SURVEY_ABSENT;
	pacemaker = (struct survey){ .guests = QD_GUESTS_HA };
	is(pass(600), 120);
	is(d.engine.fencing.guests, QD_GUESTS_HA);
	helper_crashes = true;
	(void)pass(6);
	is(d.engine.fencing.guests, QD_GUESTS_UNKNOWN);
}

TEST(surveys_are_frequent_for_a_limited_time_while_a_member_is_offline, setup)
{
	d.cs_state.members = 7;
	is(pass(10), 5);
	(void)pass(100);
	is(pass(600), 20);
}

/* ---- Events cause a survey long before the periodic one ---- */

static int cib_dir;

static void watch_ends(void)
{
	(void)unlinkat(cib_dir, CIB_NAME, 0); /* they need not exist */
	(void)unlinkat(cib_dir, "cib.new", 0);
	is(close(cib_dir), 0);
	is(close(d.loop.call[0].fd), 0);
	is(close(d.loop.epoll_fd), 0);
}

static void watching(void)
{
	setup();
	is(loop_open(&d.loop), 0);
	pacemaker_watch_begin(&d);
	cib_dir = open(work_dir, O_DIRECTORY | O_CLOEXEC);
	test_after(watch_ends);
	assert_true(d.pacemaker.watching);
	(void)pass(11);
	is(pass(5), 0);
}

static void file_write(const char *name)
{
	is(close(openat(cib_dir, name, O_WRONLY | O_CREAT | O_CLOEXEC, 0600)), 0);
}

/* Deliver the kernel's notifications, and check whether they cause a survey in the next tick and a
 * run of 'qdisk-tool check'. */
static void expect_reaction(bool expected)
{
	const struct loop_call *call = &d.loop.call[0];

	while (poll(&(struct pollfd){ .fd = call->fd, .events = POLLIN }, 1, 0) == 1)
		call->fn(call->fd, call->data);
	is(pass(1), expected);
	is(d.startup_monitor.config_changed, expected);
	d.startup_monitor.config_changed = false;
}

/* Pacemaker writes a temporary file and renames it. */
TEST(replaced_cib_file_causes_a_survey_and_a_check_at_once, watching)
{
	file_write("cib.new");
	expect_reaction(false);
	is(renameat(cib_dir, "cib.new", cib_dir, CIB_NAME), 0);
	expect_reaction(true);
}

TEST(rewritten_or_deleted_cib_file_causes_a_survey_and_a_check_at_once, watching)
{
	file_write(CIB_NAME);
	expect_reaction(true);
	is(unlinkat(cib_dir, CIB_NAME, 0), 0);
	expect_reaction(true);
}

CASE(membership_change_causes_a_survey_at_once, idle, (void)pass(95), is(pass(5), 0),
     d.cs_state.members = 1, is(pass(1), 1))

CASE(cib_change_is_surveyed_at_once_while_a_lost_node_is_shown_as_online, idle,
     d.cs_state.members = 1, is(pass(1), 1), watcher_says(CIB_WATCHER_CHANGED),
     pacemaker.cluster.nodes.online = 1, is(pass(1), 1), watcher_says(CIB_WATCHER_CHANGED),
     is(pass(1), 0))

/* ---- The surveys after a change ---- */

static void cib_changes(void)
{
	d.pacemaker.outdated = true;
	d.pacemaker.changed_ms = daemon_now_ms();
}

TEST(service_that_starts_after_the_first_survey_of_a_change_is_seen, idle)
{
	cib_changes();
	is(pass(5), 3);
	pacemaker.cluster.nodes.serving = qd_bit(2);
	(void)pass(2);
	is(d.pacemaker.survey.cluster.nodes.serving, qd_bit(2));
}

TEST(surveys_are_frequent_until_the_services_have_moved, idle)
{
	pacemaker.cluster.busy = true;
	cib_changes();
	is(pass(60), 30);
	pacemaker.cluster.busy = false;
	pacemaker.cluster.nodes.serving = qd_bit(2);
	is(pass(10), 5);
	is(pass(20), 0);
}

CASE(surveys_are_frequent_while_a_node_is_pending, idle, pacemaker.cluster.nodes.pending = 2,
     cib_changes(), is(pass(60), 30))

static enum survey_state state_in_status(void)
{
	return pacemaker_watch_current(&d.pacemaker, d.cs_state.members).state;
}

TEST(status_does_not_use_a_survey_from_before_a_membership_change, idle)
{
	struct fence_helper *helper = &d.pacemaker.helper;
	char text[256];

	cib_changes();
	tick();
	is(state_in_status(), SURVEY_RUNNING);
	d.cs_state.members = 1;
	is(state_in_status(), SURVEY_PENDING);
	tick();
	is(d.engine.fencing.pacemaker, QD_PACEMAKER_FENCES);

	/* The survey that was running at the change ends. */
	survey_format(&pacemaker, text, sizeof(text));
	helper->on_message(helper->arg, FENCE_MSG_SURVEY, text);
	helper->running = false;
	helper->done(helper->arg, FENCE_SUCCEEDED, daemon_now_ms());
	is(state_in_status(), SURVEY_PENDING);
	is(pass(1), 1);
	is(state_in_status(), SURVEY_RUNNING);
}

TEST(suspension_outlasts_a_failed_survey_and_ends_when_pacemaker_stops, setup)
{
	pacemaker.cluster.maintenance_mode = true;
	(void)pass(31);
	is(d.engine.fencing.pacemaker, QD_PACEMAKER_SUSPENDS);
	helper_crashes = true;
	(void)pass(31);
	is(d.pacemaker.survey.state, SURVEY_UNCLEAR);
	is(d.engine.fencing.pacemaker, QD_PACEMAKER_SUSPENDS);
	is(d.snapshot.suspension, STATUS_SUSPENDED_MAINTENANCE);
	helper_crashes = false;
	pacemaker = (struct survey){ .state = SURVEY_STOPPED };
	(void)pass(31);
	is(d.engine.fencing.pacemaker, QD_PACEMAKER_ABSENT);
	is(d.snapshot.suspension, STATUS_NOT_SUSPENDED);
}

/* Return true if the next survey has the devices of n2 tested. */
static bool survey_causes_a_test(void)
{
	d.fence_monitor.due_ms[1] = 1;
	(void)pass(31);
	return d.fence_monitor.due_ms[1] == 0;
}

TEST(devices_are_tested_when_they_change_and_when_a_node_comes_online, setup)
{
	assert_false(survey_causes_a_test());
	pacemaker.cluster.devices_digest++;
	assert_true(survey_causes_a_test());
	for (qd_mask id = 1; id <= 2; id++) {
		pacemaker.cluster.nodes.online = id;
		assert_false(survey_causes_a_test());
		is(d.fence_monitor.pacemaker_online, id == 1);
		pacemaker.cluster.nodes.online = 3;
		assert_true(survey_causes_a_test());
	}
}

CASE(failing_device_is_published, setup, d.fence_monitor.problem[1][0] = 'x', (void)pass(1),
     assert_true(d.engine.fencing.failing_devices))

static enum qd_fencer fencer_with(struct survey survey)
{
	pacemaker = survey;
	(void)pass(31);
	return d.engine.fencing.fencer;
}

TEST(pacemaker_limits_fencing_only_if_there_are_no_fence_methods, setup)
{
	is(d.engine.fencing.fencer, QD_FENCER_NEEDS_QUORUM); /* before the first survey */
	is(fencer_with(pacemaker), QD_FENCER_READY);
	is(fencer_with((struct survey){ .state = SURVEY_RUNNING, .needs_quorum = true }),
	   QD_FENCER_NEEDS_QUORUM);
	is(fencer_with((struct survey){ .state = SURVEY_STOPPED }), QD_FENCER_STOPPED);
	d.config.node_count = d.config.node[0].method_count = 1;
	d.config.node[0].node_id = 2;
	is(fencer_with(pacemaker), QD_FENCER_READY);
}

TEST(engine_learns_what_limits_outage_mode, setup)
{
	(void)fencer_with((struct survey){ .state = SURVEY_RUNNING, .may_leave_running = true });
	assert_true(d.engine.fencing.may_leave_running);
	(void)fencer_with((struct survey){ .state = SURVEY_RUNNING });
	assert_false(d.engine.fencing.may_leave_running);
}

TEST(engine_learns_which_nodes_accept_no_service, setup)
{
	struct survey survey = { .state = SURVEY_RUNNING,
				 .cluster = { .nodes = { .online = 7, .standby = 2 },
					      .unmanaged = 4 } };

	(void)fencer_with(survey);
	is(~d.engine.fencing.no_hosts, 1);
	survey.state = SURVEY_STOPPED;
	(void)fencer_with(survey);
	is(d.engine.fencing.no_hosts, 1);
	survey.state = SURVEY_UNCLEAR;
	(void)fencer_with(survey);
	is(d.engine.fencing.no_hosts, 0);
}

/* ---- The fencer ---- */

static struct qd_fencer_event heard;

static void on_event(struct daemon *daemon, const struct qd_fencer_event *event)
{
	(void)daemon;
	heard = *event;
}

static bool listener_runs(void)
{
	pacemaker_watch_listen(&d, on_event);
	return d.pacemaker.listener.running;
}

static void listener_says(enum fence_msg kind, const char *text)
{
	assert_true(listener_runs());
	d.pacemaker.listener.on_message(&d, kind, text);
}

static void listener_ends(void)
{
	d.pacemaker.listener.running = false;
	d.pacemaker.listener.done(&d, FENCE_FAILED, clock_ms);
}

TEST(events_about_peers_are_passed_on_whole, setup)
{
	listener_says(FENCE_MSG_RESULT, "s 2 o 10 20 1 3 controld.7 pdu");
	listener_says(FENCE_MSG_RESULT, "f 1 r 0 0 0 0 - -");
	listener_says(FENCE_MSG_RESULT, "f 65 r 0 0 0 0 - -");
	listener_says(FENCE_MSG_RESULT, "f 2 r 0");
	is(heard.result, QD_OP_SUCCEEDED), is(heard.action, QD_OP_OFF), is(heard.target, 2);
	is(heard.began_after_ms, 10), is(heard.ended_after_ms, 20), is(heard.heard_ms, clock_ms);
	is(heard.origin, 1), is(heard.executor, 3);
	has(heard.client, "controld.7"), has(heard.device, "pdu");
}

TEST(nothing_is_known_of_a_fencer_that_has_gone, setup)
{
	listener_says(FENCE_MSG_SURVEY, "2 900 4");
	is(d.pacemaker.fencer.origins, 4);
	is(d.pacemaker.fencer.pending, 2), is(d.pacemaker.fencer.read_ms, 900);
	listener_ends();
	is(d.pacemaker.fencer.listening_ms | d.pacemaker.fencer.read_ms, 0);
	assert_true(d.pacemaker.superseded);
}

CASE(listener_is_replaced_at_once_only_if_it_has_worked, setup,
     listener_says(FENCE_MSG_SURVEY, "0 900 0"), listener_ends(), assert_true(listener_runs()),
     listener_ends(), assert_false(listener_runs()), clock_ms += 10000,
     assert_true(listener_runs()))
CASE(no_listener_runs_without_pacemaker, setup, d.pacemaker.survey.state = SURVEY_ABSENT,
     assert_false(listener_runs()))
