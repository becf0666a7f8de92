/* SPDX-License-Identifier: BSD-3-Clause */
/* When the daemon sets and deletes the node attribute "terminate". The helper is a stub. */
#include <string.h>

#include "daemon_fixture.h"

static const char *started; /* the running task, or "" */

int fence_helper_start(struct fence_helper *helper, struct runner *runner, const char *name,
		       const struct fence_task *task, uint64_t now_ms)
{
	(void)runner, (void)now_ms;
	is(task->node_id, d.engine.state.self.has_heartbeat ? 1 : 2);
	helper->running = true;
	started = name;
	return 0;
}

static void wanted(bool is_wanted)
{
	d.engine.state.peer[1].op.stage = is_wanted ? QD_STAGE_WAITING : QD_STAGE_IDLE;
}

static void tick_starts(const char *task)
{
	started = "";
	pacemaker_terminate_tick(&d);
	assert_string_equal(started, task);
}

static void helper_ends(enum fence_outcome outcome)
{
	struct fence_helper *helper = &d.pacemaker_terminate.helper;

	helper->running = false;
	helper->done(helper->arg, outcome, clock_ms);
}

static void is_being_set(void)
{
	memset(&d, 0, sizeof(d));
	d.params.node_id = 1;
	d.params.nodes = d.engine.state.cs.members = 3;
	d.engine.state.params = d.params;
	d.engine.state.peer[1].op.attempt.terminates = true;
	tick_starts("");
	wanted(true);
	tick_starts(FENCE_TASK_TERMINATE);
}

CASE(attribute_is_set_and_deleted_once, is_being_set, helper_ends(FENCE_SUCCEEDED), tick_starts(""),
     wanted(false), tick_starts(FENCE_TASK_SPARE), helper_ends(FENCE_SUCCEEDED), tick_starts(""))
CASE(deletion_does_not_overtake_the_update, is_being_set, wanted(false), tick_starts(""),
     helper_ends(FENCE_SUCCEEDED), tick_starts(FENCE_TASK_SPARE))
CASE(failed_update_is_repeated_after_a_pause, is_being_set, helper_ends(FENCE_FAILED),
     tick_starts(""), clock_ms += 2000, tick_starts(FENCE_TASK_TERMINATE))
CASE(node_that_has_recovered_deletes_its_own_attribute_once, is_being_set,
     helper_ends(FENCE_SUCCEEDED), d.pacemaker.survey.state = SURVEY_RUNNING,
     d.engine.state.self.incarnation = 7, d.engine.state.self.has_heartbeat = true, tick_starts(""),
     tick_starts(FENCE_TASK_SPARE), helper_ends(FENCE_SUCCEEDED), tick_starts(""), tick_starts(""))
CASE(update_goes_before_a_deletion, is_being_set, helper_ends(FENCE_FAILED),
     d.pacemaker_terminate.unsure |= 1, clock_ms += 2000, tick_starts(FENCE_TASK_TERMINATE))
CASE(failed_deletion_is_repeated, is_being_set, helper_ends(FENCE_SUCCEEDED), wanted(false),
     tick_starts(FENCE_TASK_SPARE), helper_ends(FENCE_FAILED), clock_ms += 2000,
     tick_starts(FENCE_TASK_SPARE))
