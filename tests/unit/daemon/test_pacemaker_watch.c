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

static struct survey pacemaker; /* what the helper finds */
static bool helper_crashes;

int fence_helper_start(struct fence_helper *helper, struct runner *runner, const char *name,
		       const struct fence_task *task, uint64_t now_ms)
{
	(void)runner, (void)task, (void)now_ms;
	assert_string_equal(name, FENCE_TASK_SURVEY);
	helper->running = true;
	return 0;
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

/* Let time pass, with one tick per second. Return the number of surveys. */
static unsigned pass(unsigned seconds)
{
	struct fence_helper *helper = &d.pacemaker.helper;
	unsigned surveys = 0;
	char text[256];

	while (seconds--) {
		clock_ms += 1000;
		pacemaker_watch_tick(&d);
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
	helper_crashes = false;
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

CASE(idle_cluster_is_surveyed_twice_a_minute, idle, is(pass(600), 20))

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

CASE(confirmation_is_forgotten_if_pacemaker_shows_the_node_as_unclean, setup,
     d.pacemaker.confirmed = qd_bit(2) | qd_bit(3),
     pacemaker.cluster.nodes.unclean = qd_bit(2) | qd_bit(4), (void)pass(60),
     is(d.engine.fencing.forgotten, qd_bit(2)))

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
	pacemaker_watch_tick(&d);
	is(state_in_status(), SURVEY_RUNNING);
	d.cs_state.members = 1;
	is(state_in_status(), SURVEY_PENDING);
	pacemaker_watch_tick(&d);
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
     assert_true(d.engine.fencing.device_fails))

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
