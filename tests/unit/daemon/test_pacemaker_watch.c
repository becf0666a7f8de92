/* SPDX-License-Identifier: BSD-3-Clause */
/* When the daemon surveys Pacemaker, and what it passes to the engine. The clock and the helper are
 * stubs. tests/integration/cluster/139_pacemaker_settings.sh covers the notification of a changed CIB file. */
#include <string.h>

#include "../test.h"

#include "daemon/daemon.h"
#include "daemon/clock.h"

static struct daemon d;
static uint64_t now_s;
static struct survey pacemaker; /* what the helper finds */
static bool helper_crashes;
static char events[256];

uint64_t daemon_now_ms(void)
{
	return 1000 * now_s;
}

struct fence_task fence_task_of(const struct qd_config *config, uint32_t node_id, uint32_t self_id,
				const char *name)
{
	return (struct fence_task){
		.config = config, .node_id = node_id, .self_id = self_id, .name = name
	};
}

int fence_helper_start(struct fence_helper *helper, struct runner *runner, const char *name,
		       const struct fence_task *task, uint64_t now_ms)
{
	(void)runner, (void)task, (void)now_ms;
	assert_string_equal(name, FENCE_TASK_SURVEY);
	helper->running = true;
	return 0;
}

bool fence_monitor_test_soon(struct daemon *daemon, uint32_t id)
{
	daemon->fence_monitor.due_ms[id - 1] = 0;
	return true;
}

void event_emit(struct daemon *daemon, int level, const char *event, uint32_t node,
		const char *text)
{
	(void)daemon, (void)level, (void)node, (void)text;
	qd_text_add(events, sizeof(events), "%s ", event);
}

/* Let time pass, with one tick per second. Return the number of surveys. */
static unsigned pass(unsigned seconds)
{
	struct fence_helper *helper = &d.pacemaker.helper;
	unsigned surveys = 0;
	char text[256];

	while (seconds--) {
		now_s++;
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
	events[0] = '\0';
	helper_crashes = false;
	d.params.node_id = 1;
	d.params.nodes = d.cs_state.members = 3;
	d.pacemaker.watching = true;
	d.pacemaker.survey.state = SURVEY_PENDING;
	pacemaker = (struct survey){ .state = SURVEY_RUNNING, .cluster.nodes.online = 3 };
	is(pass(1), 1);
}

CASE(idle_cluster_is_surveyed_twice_a_minute, setup, is(pass(600), 20))

CASE(cluster_without_pacemaker_is_not_surveyed, setup, d.pacemaker.survey.state = SURVEY_ABSENT,
     d.cs_state.members = 1, is(pass(600), 0))

TEST(surveys_are_frequent_for_a_limited_time_while_a_member_is_offline, setup)
{
	d.cs_state.members = 7;
	is(pass(10), 5);
	(void)pass(100);
	is(pass(600), 20);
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
	helper_crashes = false;
	pacemaker = (struct survey){ .state = SURVEY_STOPPED };
	(void)pass(31);
	is(d.engine.fencing.pacemaker, QD_PACEMAKER_ABSENT);
	assert_string_equal(events, "fencing-suspended fencing-resumed ");
}

TEST(failing_device_is_published_and_is_tested_again_when_pacemaker_clears_it, setup)
{
	pacemaker.cluster.device_failed = qd_bit(2);
	d.fence_monitor.problem[1][0] = 'x';
	d.fence_monitor.due_ms[1] = 1;
	(void)pass(31);
	assert_true(d.engine.fencing.device_fails);
	is(d.fence_monitor.due_ms[1], 1);
	pacemaker.cluster.device_failed = 0;
	(void)pass(31);
	is(d.fence_monitor.due_ms[1], 0);
}
