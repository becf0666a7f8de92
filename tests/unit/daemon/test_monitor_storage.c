/* SPDX-License-Identifier: BSD-3-Clause */
/* What a node reports about the block devices of its services. The clock and the helper are stubs. */
#include <string.h>

#include "daemon_fixture.h"

static unsigned starts;

int fence_helper_start(struct fence_helper *helper, struct runner *runner, const char *name,
		       const struct fence_task *task, uint64_t now_ms)
{
	(void)runner, (void)name, (void)task, (void)now_ms;
	helper->running = true;
	starts++;
	return 0;
}

/* Let five seconds pass. A check that starts ends with this result, or fails if `result` is NULL. */
static void check(const char *result)
{
	struct fence_helper *helper = &d.storage_monitor.helper;

	clock_ms += 5000;
	storage_monitor_tick(&d);
	if (!helper->running)
		return;
	if (result)
		helper->on_message(helper->arg, FENCE_MSG_RESULT, result);
	helper->running = false;
	helper->done(helper->arg, result ? FENCE_SUCCEEDED : FENCE_FAILED, daemon_now_ms());
}

/* Node 1 lacks the quorum disk, which node 2 has, and a read of a device hangs. */
static void setup(void)
{
	struct qd_state *s = &d.engine.state;

	memset(&d, 0, sizeof(d));
	starts = 0;
	d.pacemaker.survey.state = SURVEY_RUNNING;
	s->params.node_id = 1;
	s->params.nodes = s->cs.members = s->cs.daemons = 3;
	s->liveness.msg.disk_failed = true;
	check("1 /dev/sdb");
	is(d.storage_monitor.state, QD_STORAGE_HANGS);
	assert_string_equal(d.snapshot.lost_device, "/dev/sdb");
}

CASE(each_result_replaces_the_last, setup, check("2 /dev/sdb"),
     is(d.storage_monitor.state, QD_STORAGE_FAILS), check("0 "),
     is(d.storage_monitor.state, QD_STORAGE_NOT_LOST))
CASE(checks_and_report_end_when_the_quorum_disk_returns, setup,
     d.engine.state.liveness.msg.disk_failed = false, check("2 /dev/sdb"), is(starts, 1),
     is(d.storage_monitor.state, QD_STORAGE_NOT_LOST))
CASE(nothing_is_checked_without_pacemaker, setup, d.pacemaker.survey.state = SURVEY_ABSENT,
     check("2 /dev/sdb"), is(starts, 1))
CASE(report_outlasts_a_few_checks_without_a_result, setup, check(NULL), check("3 /dev/sdb"),
     check("x"), is(d.storage_monitor.state, QD_STORAGE_HANGS), clock_ms += 15000, check(NULL),
     is(d.storage_monitor.state, QD_STORAGE_NOT_LOST))
