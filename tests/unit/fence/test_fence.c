/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of jobs.c and methods.c with fake agents: which methods and devices are run, in which order, and with
 * which result.
 */
#include "agent_fixture.h"

CASE(second_method_is_not_tried_if_first_succeeds, agents_setup,
     is(fence_2("a=1|b=1"), QD_FENCE_SUCCESS),
     assert_string_equal(calls(), "a=1 nodename=n2 n2/2\n"),
     assert_string_equal(notes, "fence n2 dev 0.0 agent fence_test result: "
				"success\nfence n2 success\n"))

TEST(second_method_is_tried_if_first_fails, agents_setup)
{
	assert_int_equal(fence_2("do=fail|b=1"), QD_FENCE_SUCCESS);
	assert_string_equal(calls(), "do=fail nodename=n2 n2/2\nb=1 nodename=n2 n2/2\n");
	has(notes, "fence n2 dev 0.0 agent fence_test result: error from agent\n");
	has(notes, "\nagent fence_test output: talk no route to bmc\n");
	has(notes, "fence n2 dev 1.0 agent fence_test result: success\n");
}

CASE(fencing_fails_if_all_methods_fail, agents_setup,
     is(fence_2("do=fail|do=die"), QD_FENCE_FAILED), has(notes, "killed by signal 9"),
     has(notes, "\nfence n2 failed\n"))

/* On most processors, the number of this signal is also the helper's exit status for success. */
CASE(fencing_fails_if_the_helper_is_killed_by_a_signal, agents_setup,
     is(fence_2("do=kill-helper"), QD_FENCE_FAILED), has(notes, "ended without a result"))

#define OFF(device)	 device " nodename=n2 action=off n2/2\n"
#define ON(device)	 device " nodename=n2 action=on n2/2\n"
#define ASKED(device)	 device " nodename=n2 action=status n2/2\n"
#define ON_ASKED(device) ON(device) ASKED(device)

/* A machine with two power supplies loses power only while both are off at the same time. */
TEST(all_devices_are_turned_off_before_any_is_turned_on, agents_setup)
{
	assert_int_equal(fence_2("psu=1,psu=2\naction=reboot"), QD_FENCE_SUCCESS);
	assert_string_equal(calls(), OFF("psu=1") OFF("psu=2") ON_ASKED("psu=1") ON_ASKED("psu=2"));
	has(notes, "fence n2 dev 0.1 agent fence_test result: success\n"
		   "switch on n2 dev 0.0 agent fence_test result: success\n");
	has(notes, "\nfence n2 success\n");
}

/* The delay decides a race to fence. It would only keep the node off for longer afterward. */
CASE(delay_applies_to_off_but_not_to_on, agents_setup,
     is(fence_2("psu=1\ndelay=5,psu=2"), QD_FENCE_SUCCESS),
     assert_string_equal(calls(),
			 OFF("psu=1 delay=5") OFF("psu=2") ON_ASKED("psu=1") ON_ASKED("psu=2")))
CASE(delay_applies_to_a_reboot, agents_setup, is(fence_2("a=1\ndelay=5"), QD_FENCE_SUCCESS),
     assert_string_equal(calls(), "a=1 delay=5 nodename=n2 n2/2\n"))

TEST(explicit_off_actions_run_before_explicit_on_actions, agents_setup)
{
	assert_int_equal(
		fence_2("psu=1\naction=off,psu=1\naction=on,psu=2\noption=off,psu=2\noption=on"),
		QD_FENCE_SUCCESS);
	assert_string_equal(
		calls(),
		"psu=1 action=off nodename=n2 n2/2\npsu=2 option=off nodename=n2 action=off n2/2\n"
		"psu=1 action=on nodename=n2 n2/2\n" ASKED(
			"psu=1") "psu=2 option=on nodename=n2 action=on n2/2\n" ASKED("psu=2"));
}

/* Return what the agent of a method's only device receives. */
static const char *input_for(const char *device)
{
	config.node_count = 0;
	memset(config.node, 0, sizeof(config.node));
	plan(&config, 2, device);
	file("calls", 0644, "");
	(void)fence_methods(session_for(2));
	return calls();
}

TEST(agent_gets_the_current_name_of_the_action, agents_setup)
{
	assert_string_equal(input_for("a=1\naction=poweroff"), OFF("a=1"));
	assert_string_equal(input_for("a=1\naction=Disable "), OFF("a=1"));
	assert_string_equal(input_for("option=poweroff"), OFF("option=poweroff"));
	assert_string_equal(input_for("action=reset"), "nodename=n2 action=reboot n2/2\n");
	assert_string_equal(input_for("action="), "nodename=n2 action=reboot n2/2\n");
	has(input_for("a=1,a=2\naction=poweron"), ON("a=2"));
}

/* The default of a storage agent is "off", and it rejects "reboot". */
CASE(option_reboot_leaves_the_agent_its_default, agents_setup,
     assert_string_equal(input_for("san=1\noption=reboot"),
			 "san=1 option=reboot nodename=n2 n2/2\n"))

TEST(last_of_action_and_option_decides, agents_setup)
{
	assert_string_equal(input_for("action=on\noption=off"), OFF("option=off"));
	assert_string_equal(input_for("option=on\naction=off"), "action=off nodename=n2 n2/2\n");
}

CASE(option_status_does_not_reboot, agents_setup,
     has(input_for("option=status,a=1"), "option=status nodename=n2 action=status n2/2\n"))

TEST(two_supplies_are_not_cycled_in_turn_for_another_spelling_of_reboot, agents_setup)
{
	assert_string_equal(input_for("psu=1\naction=reset,psu=2\naction=reboot "),
			    OFF("psu=1") OFF("psu=2") ON_ASKED("psu=1") ON_ASKED("psu=2"));
}

/* A fabric-fenced node may still be running. Turning its ports on would let it write again. */
CASE(san_switches_count_as_fabric_fencing_and_stay_off, agents_setup,
     is(fence_2("san=1,san=2"), QD_FENCE_FABRIC),
     has(notes, "\nfence n2 success, cut off from shared storage\n"),
     assert_string_equal(calls(), OFF("san=1") OFF("san=2")), lacks(notes, "manually"))
CASE(single_storage_device_counts_as_fabric_fencing, agents_setup,
     is(fence_2("do=fail|san=1\naction=off"), QD_FENCE_FABRIC))
CASE(method_fails_if_its_second_device_fails, agents_setup,
     is(fence_2("psu=1,do=fail,psu=3|do=fail"), QD_FENCE_FAILED),
     assert_string_equal(calls(),
			 OFF("psu=1") OFF("do=fail") ON("psu=1") "do=fail nodename=n2 n2/2\n"))
CASE(fence_result_is_undefined_without_methods, agents_setup, is(fence_2(""), QD_FENCE_UNDEFINED),
     assert_string_equal(notes, "fence n2 dev 0.0 agent none result: error no "
				"method\nfence n2 undefined\n"))
CASE(fence_result_is_undefined_for_unconfigured_node, agents_setup, task_begin(9, QD_TASK_METHODS),
     turn(1, WAIT_LIMIT_MS), is(done_result, QD_FENCE_UNDEFINED),
     has(notes, "fence n9 undefined\n"))
CASE(fence_method_without_devices_fails, agents_setup, is(fence_2("-|b=1"), QD_FENCE_SUCCESS),
     has(notes, "fence n2 dev 0.0 agent none result: error no device\n"),
     has(notes, "fence n2 dev 1.0 agent fence_test result: success\n"))
CASE(fencing_fails_if_agent_is_missing, agents_setup, is(fence_2("!|?"), QD_FENCE_FAILED),
     has(notes, "fence n2 dev 0.0 agent fence_nobody result: error from agent\n"),
     has(notes, "exit status 127"),
     has(notes, "fence n2 dev 1.0 agent none result: error config agent\n"))

TEST(agent_that_hangs_is_killed_and_next_method_runs, agents_setup)
{
	fence.defaults.base_timeout_ms = 500;
	is(fence_2("do=hang|b=1\npower_timeout=30"), QD_FENCE_SUCCESS);
	has(notes, "timed out and was killed");
}

CASE(agent_that_floods_its_output_does_not_hang, agents_setup,
     is(fence_2("do=flood"), QD_FENCE_SUCCESS))

TEST(concurrent_operations_for_64_nodes_all_finish, agents_setup)
{
	for (uint32_t id = 1; id <= QD_NODE_MAX; id++)
		plan(&config, id, "a=1");
	for (uint32_t id = 1; id <= QD_NODE_MAX; id++)
		task_begin(id, QD_TASK_METHODS);
	turn(QD_NODE_MAX, WAIT_LIMIT_MS);
	assert_int_equal(done_count, QD_NODE_MAX);
	assert_int_equal(done_result, QD_FENCE_SUCCESS);
}

CASE(completion_callback_can_restart_the_operation, agents_setup, retries = 2,
     fence_2_begin("do=fail"), turn(3, WAIT_LIMIT_MS), is(done_count, 3),
     assert_false(fence_busy(&fence, 2)))

CASE(reload_does_not_interrupt_a_method, agents_setup, plan(&config2, 2, "new=1,new=2"),
     fence_2_begin("old=1,old=2"), reload_during_operation(), is(done_result, QD_FENCE_SUCCESS),
     assert_string_equal(calls(), OFF("old=1") OFF("old=2") ON_ASKED("old=1") ON_ASKED("old=2")))
CASE(method_counts_if_reload_removes_its_node_meanwhile, agents_setup, plan(&config2, 3, "new=1"),
     fence_2_begin("old=1"), reload_during_operation(), is(done_result, QD_FENCE_SUCCESS),
     assert_string_equal(calls(), "old=1 nodename=n2 n2/2\n"))

/* Unfence node 2. `devices` has the format of one method in plan(). */
static enum fence_outcome unfence_2(const char *devices)
{
	struct qd_config_node *n = &config.node[0];

	plan(&config, 2, devices);
	n->unfence_count = n->method[0].device_count;
	memcpy(n->unfence, n->method[0].device, sizeof(n->unfence));
	n->method_count = 0;
	return fence_unfence(session_for(2), /* leave_to_pacemaker */ true);
}

TEST(unfence_tries_all_devices_and_fails_if_one_does, agents_setup)
{
	is(unfence_2("do=fail,b=1"), FENCE_FAILED);
	assert_string_equal(calls(), ON("do=fail") ON("b=1"));
	has(notes, "unfence n2 dev 0.0 agent fence_test result: error from agent\n");
}

CASE(unfence_succeeds_if_all_devices_do, agents_setup, is(unfence_2("a=1,b=1"), FENCE_SUCCEEDED))
CASE(unfencing_is_left_to_pacemakers_device_with_the_same_agent, agents_setup,
     cib_write("", DEVICE("f", "fence_test", "")), is(unfence_2("a=1"), FENCE_UNDEFINED),
     assert_string_equal(calls(), ""))
CASE(unfencing_keeps_the_option_on_for_a_script_that_reads_no_action, agents_setup,
     is(unfence_2("option=on,option=off"), FENCE_SUCCEEDED),
     assert_string_equal(calls(), ON("option=on") "nodename=n2 action=on n2/2\n"))
CASE(unfence_without_devices_is_undefined, agents_setup, is(unfence_2("-"), FENCE_UNDEFINED))
CASE(unfence_fails_whatever_the_agents_exit_status, agents_setup,
     is(unfence_2("do=exit100"), FENCE_FAILED))

/* ---- An operation that ends early must not leave the node off ---- */

/* Drop the operation while the agent with "do=wait" is running. */
static void drop_during_operation(const char *methods, enum qd_fence_result result)
{
	fence_2_begin(methods);
	wait_for_file("waiting");
	fence_stop(&fence, 2);
	file("go", 0644, "");
	ends(result);
}

CASE(dropped_operation_starts_no_further_method, agents_setup,
     drop_during_operation("do=wait then=fail|b=1", QD_FENCE_FAILED), lacks(calls(), "b=1"))
CASE(dropped_operation_is_not_logged_as_a_failure, agents_setup,
     drop_during_operation("do=wait then=fail|b=1", QD_FENCE_FAILED),
     lacks(notes, "fence n2 failed"))
CASE(dropped_operation_lets_a_reboot_complete, agents_setup,
     drop_during_operation("do=wait", QD_FENCE_SUCCESS), is(access(in_dir("completed"), F_OK), 0))
CASE(dropped_operation_turns_on_what_it_has_turned_off, agents_setup,
     drop_during_operation("do=wait,psu=2", QD_FENCE_FAILED),
     assert_string_equal(calls(), OFF("do=wait") ON("do=wait")))
CASE(failed_method_runs_its_explicit_on_devices, agents_setup,
     is(fence_2("psu=1\naction=off,do=fail\naction=off,psu=1\naction=on"), QD_FENCE_FAILED),
     has(calls(), "psu=1 action=on"))

TEST(method_turns_the_node_on_again_after_the_daemon_has_stopped, agents_setup)
{
	fence_2_begin("psu=1,do=wait");
	wait_for_file("waiting");
	fence_close(&fence);
	file("go", 0644, "");
	for (uint64_t end_ms = now_ms() + WAIT_LIMIT_MS; !strstr(calls(), ON("do=wait"));
	     turn_once(20))
		assert_true(now_ms() < end_ms);
	has(calls(), ON("psu=1"));
	is(done_count, 0);
}
