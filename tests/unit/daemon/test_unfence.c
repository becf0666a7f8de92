/* SPDX-License-Identifier: BSD-3-Clause */
/* When the daemon unfences its own node and checks its storage access, with a simulated clock and
 * helper. tests/integration/cluster/fencing/false_success.sh tests the same with real processes. */
#include <string.h>

#include "daemon_fixture.h"

static unsigned unfencings, checks;
static enum fence_outcome unfence_outcome, check_outcome, running_outcome;

int fence_helper_start(struct fence_helper *helper, struct runner *runner, const char *name,
		       const struct fence_task *task, uint64_t now_ms)
{
	const bool unfences = strcmp(name, FENCE_TASK_UNFENCE) == 0;

	(void)runner, (void)now_ms;
	is(task->node_id, 1);
	unfencings += unfences;
	checks += !unfences;
	running_outcome = unfences ? unfence_outcome : check_outcome;
	helper->running = true;
	return 0;
}

/* Let time pass. Each task takes one second. */
static void pass(unsigned seconds)
{
	struct fence_helper *helper = &d.unfencing.helper;

	while (seconds--) {
		clock_ms += 1000;
		if (helper->running) {
			helper->running = false;
			helper->done(helper->arg, running_outcome, daemon_now_ms());
		}
		unfence_tick(&d);
	}
}

/* Node 1 has booted and is quorate. It has one <unfence> device. */
static void setup(void)
{
	memset(&d, 0, sizeof(d));
	d.params.node_id = d.config.node[0].node_id = 1;
	d.config.node_count = d.config.node[0].unfence_count = 1;
	d.fence_monitor.period_ms = 3600000;
	d.engine.state.cs.connected = d.engine.state.cs.quorate = true;
	unfencings = checks = 0;
	unfence_outcome = check_outcome = FENCE_SUCCEEDED;
}

#define SHOWS(wanted) is(d.unfencing.status.state, STATUS_STORAGE_##wanted)

CASE(node_is_unfenced_only_when_it_is_quorate, setup, d.engine.state.cs.quorate = false, pass(100),
     is(unfencings, 0), SHOWS(NOT_UNFENCED), d.engine.state.cs.quorate = true, pass(2),
     is(unfencings, 1), SHOWS(OK))
CASE(unfencing_is_cancelled_when_quorum_is_lost, setup, pass(1), d.engine.state.cs.quorate = false,
     unfence_tick(&d), assert_false(d.unfencing.helper.running))
CASE(node_without_unfence_devices_runs_nothing, setup, d.config.node[0].unfence_count = 0,
     pass(100), is(unfencings + checks, 0), SHOWS(OK))

TEST(failed_unfencing_is_shown_and_retried_until_it_succeeds, setup)
{
	unfence_outcome = FENCE_FAILED;
	pass(3600);
	is_between(unfencings, 100, 130);
	SHOWS(UNFENCING_FAILS);
	unfence_outcome = FENCE_SUCCEEDED;
	pass(35);
	SHOWS(OK);
}

TEST(lost_key_is_shown_within_a_minute_and_the_node_is_not_unfenced_again, setup)
{
	pass(1000);
	check_outcome = FENCE_REPORTED_OFF;
	pass(59);
	SHOWS(CUT_OFF);
	pass(3600);
	is(unfencings, 1);
	check_outcome = FENCE_SUCCEEDED;
	pass(59);
	SHOWS(OK);
}

TEST(node_that_pacemaker_unfences_is_cut_off_only_after_it_had_access, setup)
{
	unfence_outcome = FENCE_UNDEFINED;
	check_outcome = FENCE_REPORTED_OFF;
	pass(100);
	SHOWS(NOT_UNFENCED);
	check_outcome = FENCE_SUCCEEDED;
	pass(59);
	SHOWS(OK);
	check_outcome = FENCE_REPORTED_OFF;
	pass(59);
	SHOWS(CUT_OFF);
}

TEST(key_of_a_device_in_the_cib_is_checked_but_never_registered, setup)
{
	d.config.node_count = 0;
	d.pacemaker.survey.uses_keys = true;
	pass(1);
	SHOWS(NOT_UNFENCED);
	pass(1);
	SHOWS(OK);
	check_outcome = FENCE_FAILED;
	pass(3600);
	SHOWS(UNKNOWN);
	check_outcome = FENCE_REPORTED_OFF;
	pass(35);
	SHOWS(CUT_OFF);
	is(unfencings, 0);
	d.pacemaker.survey.uses_keys = false;
	pass(1);
	SHOWS(OK);
}

TEST(key_that_was_lost_before_the_daemon_started_becomes_an_error, setup)
{
	d.config.node_count = 0;
	d.pacemaker.survey.uses_keys = true;
	check_outcome = FENCE_REPORTED_OFF;
	pass(3600);
	SHOWS(NOT_UNFENCED);
	assert_true(d.fence_monitor.own_key_fails);
	d.pacemaker.survey.cluster.nodes.online = qd_bit(1);
	pass(180);
	SHOWS(CUT_OFF);
}

CASE(key_of_a_device_that_cannot_be_asked_is_unknown, setup, d.config.node_count = 0,
     d.pacemaker.survey.uses_keys = true, check_outcome = FENCE_UNDEFINED, pass(2), SHOWS(UNKNOWN),
     assert_false(d.fence_monitor.own_key_fails))
CASE(no_check_runs_while_a_node_is_being_fenced, setup, pass(2),
     d.fence.job[1] = (struct fence_job){ .state = FENCE_RUNNING, .order.task = QD_TASK_METHODS },
     pass(100), is(checks, 0), d.fence.job[1].state = FENCE_IDLE, pass(1), is(checks, 1))
CASE(check_that_fails_is_shown_and_repeated_less_often, setup, check_outcome = FENCE_FAILED,
     pass(3600), SHOWS(UNKNOWN), is_between(checks, 10, 20))
