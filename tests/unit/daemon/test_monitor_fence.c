/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of when qdiskd/daemon/monitor_fence.c monitors the fence devices of the other nodes, with a
 * simulated clock. tests/integration/cluster/fencing/fence_agents.sh covers what the agents are asked to do.
 */
#include <stdio.h>
#include <string.h>

#include "daemon_fixture.h"

static uint32_t fenced;	  /* the node that is being fenced; 0 if none */
static char tested[1024]; /* the nodes whose devices were tested, such as "n2 n3 " */
static const char *last_task;
static enum fence_outcome outcome_of_n2;

bool fence_busy(const struct fence *f, uint32_t node_id)
{
	(void)f;
	return node_id == fenced;
}

int fence_helper_start(struct fence_helper *helper, struct runner *runner, const char *name,
		       const struct fence_task *task, uint64_t now_ms)
{
	(void)helper, (void)runner, (void)now_ms;
	last_task = name;
	qd_text_add(tested, sizeof(tested), "n%u ", task->node_id);
	return 0;
}

/* Start the daemon as node `self_id` of a three-node cluster. */
static void start_as(uint32_t self_id)
{
	memset(&d, 0, sizeof(d));
	tested[0] = '\0';
	cancelled = fenced = 0;
	d.params.node_id = self_id;
	d.params.nodes = 7;
	d.config.node_count = d.snapshot.node_count = 3;
	for (uint32_t i = 0; i < 3; i++) {
		d.config.node[i].node_id = d.snapshot.node[i].id = i + 1;
		d.config.node[i].method_count = 1;
		(void)snprintf(d.config.node[i].name, sizeof(d.config.node[i].name), "n%u", i + 1);
		d.snapshot.node[i].up = true;
	}
	fence_monitor_reset(&d);
}

static void setup(void)
{
	clock_ms = 1000000000;
	outcome_of_n2 = FENCE_SUCCEEDED;
	start_as(1);
}

/* Let time pass, and return the nodes whose devices were tested. Each test takes one second. */
static const char *pass(unsigned seconds)
{
	const struct fence_helper *helper = &d.fence_monitor.helper;

	tested[0] = '\0';
	while (seconds--) {
		clock_ms += 1000;
		if (d.fence_monitor.node) {
			helper->on_message(helper->arg, FENCE_MSG_STEP, "the device answers");
			helper->done(helper->arg,
				     d.fence_monitor.node == 2 ? outcome_of_n2 : FENCE_SUCCEEDED,
				     daemon_now_ms());
		}
		fence_monitor_tick(&d);
	}
	return tested;
}

TEST(fence_devices_are_tested_a_minute_after_startup_and_then_hourly, setup)
{
	assert_string_equal(pass(60), "");
	assert_string_equal(pass(60), "n2 n3 ");
	assert_string_equal(pass(3400), "");
	assert_string_equal(pass(200), "n2 n3 ");
	assert_int_equal(d.fence_monitor.took_ms[1], 1000);
}

TEST(device_that_was_not_tested_has_no_measured_time, setup)
{
	outcome_of_n2 = FENCE_UNDEFINED;
	assert_string_equal(pass(120), "n2 n3 ");
	assert_int_equal(d.fence_monitor.took_ms[1], 0);
}

/* Many fence devices allow only one login at a time. */
TEST(fence_device_is_not_tested_by_two_nodes_at_once, setup)
{
	uint64_t at_s[3];

	for (uint32_t self_id = 1; self_id <= 2; self_id++) {
		setup();
		start_as(self_id);
		while (!strstr(tested, "n3"))
			(void)pass(1);
		at_s[self_id] = clock_ms / 1000;
	}
	assert_true(at_s[2] >= at_s[1] + 5);
}

TEST(fence_devices_are_not_tested_while_a_node_is_being_fenced, setup)
{
	while (!d.fence_monitor.node)
		(void)pass(1);
	fenced = 3;
	fence_monitor_tick(&d);
	assert_int_equal(cancelled, 1);
	assert_string_equal(pass(7200), "");
	fenced = 0;
	has(pass(120), "n2 ");
}

CASE(fence_devices_are_not_tested_just_after_a_node_failure, setup, (void)pass(60),
     d.snapshot.node[2].up = false, d.snapshot.node[2].since_ms = daemon_now_ms(),
     assert_string_equal(pass(119), ""), has(pass(10), "n2 "))

/* Return the whole minutes until the next test of n2 starts. */
static unsigned minutes_until_n2_is_tested(void)
{
	unsigned seconds = 1;

	while (!strstr(pass(1), "n2"))
		assert_true(++seconds < 86400);
	return seconds / 60;
}

TEST(pause_doubles_after_each_failure_and_the_test_never_stops, setup)
{
	static const unsigned minutes[] = { 1, 5, 10, 20, 40, 60, 60, 60 };

	outcome_of_n2 = FENCE_FAILED;
	for (size_t i = 0; i < sizeof(minutes) / sizeof(minutes[0]); i++)
		is(minutes_until_n2_is_tested(), minutes[i]);
}

TEST(success_resets_the_pause, setup)
{
	(void)pass(200);
	for (int i = 0; i < 4; i++)
		fence_monitor_record(&d, 2, FENCE_FAILED, "login denied");
	fence_monitor_record(&d, 2, FENCE_SUCCEEDED, "");
	assert_string_equal(d.fence_monitor.problem[1], "");
	fence_monitor_record(&d, 2, FENCE_FAILED, "login denied");
	is(minutes_until_n2_is_tested(), 5);
}

CASE(problem_stays_if_a_test_learns_nothing, setup,
     fence_monitor_record(&d, 2, FENCE_REPORTED_OFF, "off"),
     fence_monitor_record(&d, 2, FENCE_PENDING, ""), is(d.fence_monitor.reported_off, qd_bit(2)),
     assert_string_equal(d.fence_monitor.problem[1], "off"))

TEST(lost_redundancy_is_a_problem_but_the_node_can_be_fenced, setup)
{
	fence_monitor_record(&d, 2, FENCE_DEGRADED, "pdu fails");
	assert_string_equal(d.fence_monitor.problem[1], "pdu fails");
	assert_false(fence_monitor_cannot_fence(&d.fence_monitor, 2));
	fence_monitor_record(&d, 2, FENCE_FAILED, "bmc fails");
	assert_true(fence_monitor_cannot_fence(&d.fence_monitor, 2));
}

/* Return the task with which the devices of n2 are tested now, or "" if they are not. */
static const char *task_for_n2(void)
{
	last_task = "";
	fence_monitor_test_soon(&d, 2);
	(void)pass(1);
	return last_task;
}

TEST(pacemakers_devices_are_tested_while_it_is_online_and_the_peer_runs, setup)
{
	d.engine.state.up = qd_bit(2);
	assert_string_equal(task_for_n2(), FENCE_TASK_TEST_METHODS);
	d.fence_monitor.pacemaker_online = true;
	assert_string_equal(task_for_n2(), FENCE_TASK_TEST_BOTH);
	d.config.node_count = 0;
	assert_string_equal(task_for_n2(), FENCE_TASK_TEST_PACEMAKER);
	d.engine.state.up = 0;
	assert_string_equal(task_for_n2(), "");
}

static qd_mask left_off_with(qd_mask members, uint64_t incarnation)
{
	memset(&d, 0, sizeof(d));
	d.fence_monitor.left_off = qd_bit(2);
	d.fence_monitor.left_off_incarnation[1] = 5;
	d.engine.state.cs.members = members;
	d.engine.state.peer[1].block.incarnation = incarnation;
	fence_monitor_tick(&d);
	return d.fence_monitor.left_off;
}

CASE(node_is_left_off_until_it_joins_or_writes, NULL, is(left_off_with(1, 5), qd_bit(2)),
     is(left_off_with(3, 5), 0), is(left_off_with(1, 6), 0))
