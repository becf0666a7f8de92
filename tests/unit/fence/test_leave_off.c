/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of the fence methods when the node is to stay off, or cannot be turned on again. */
#include "agent_fixture.h"

#define CALL(device, action) device " nodename=n2 action=" action " n2/2\n"

#define LIMIT_MS 3000u /* for an agent, and for the repetitions of "on" */

static enum qd_fence_result turn_off(const char *methods)
{
	plan(&config, 2, methods);
	fence_start(&fence, 2, "n2", (struct qd_fence_order){ .task = QD_TASK_METHODS },
		    /* leave_off */ true);
	turn(1, WAIT_LIMIT_MS);
	is(done_count, 1);
	return done_result;
}

CASE(device_without_an_action_turns_the_node_off, agents_setup,
     is(turn_off("a=1"), QD_FENCE_SUCCESS), assert_string_equal(calls(), CALL("a=1", "off")))

CASE(two_power_supplies_stay_off, agents_setup, is(turn_off("psu=1,psu=2"), QD_FENCE_SUCCESS),
     assert_string_equal(calls(), CALL("psu=1", "off") CALL("psu=2", "off")))

CASE(first_supply_is_turned_on_again_if_the_second_fails, agents_setup,
     is(turn_off("psu=1,do=fail"), QD_FENCE_FAILED), has(calls(), CALL("psu=1", "on")))

CASE(configured_action_takes_precedence, agents_setup,
     is(turn_off("a=1\naction=reboot"), QD_FENCE_SUCCESS), lacks(calls(), "action=off"))

/* ---- A node that somebody has switched off ---- */

/* `off` is the first argument of the device that reports the node as off. */
static void keeps_off(const char *methods, const char *off)
{
	char name[32];

	(void)snprintf(name, sizeof(name), "off-%s", off);
	file(name, 0644, "");
	fence.defaults.base_timeout_ms = LIMIT_MS;
	plan(&config, 2, methods);
	fence_start(&fence, 2, "n2",
		    (struct qd_fence_order){ .task = QD_TASK_METHODS, .keeps_off = true },
		    /* leave_off */ false);
	for (uint64_t end_ms = now_ms() + WAIT_LIMIT_MS; fence_busy(&fence, 2); turn_once(20))
		assert_true(now_ms() < end_ms);
}

CASE(node_that_is_found_off_is_only_turned_off, agents_setup, keeps_off("a=1", "a=1"),
     is(done_result, QD_FENCE_SUCCESS),
     assert_string_equal(calls(), CALL("a=1", "status") CALL("a=1", "off")))
CASE(node_that_is_found_on_is_rebooted, agents_setup, keeps_off("a=1", "b=1"),
     assert_string_equal(calls(), CALL("a=1", "status") "a=1 nodename=n2 n2/2\n"))
CASE(configured_reboot_does_not_switch_it_on, agents_setup, keeps_off("a=1\naction=reboot", "a=1"),
     has(calls(), "action=off"), lacks(calls(), "action=reboot"))
CASE(configured_on_does_not_switch_it_on, agents_setup,
     keeps_off("a=1\naction=off,a=1\naction=on", "a=1"), is(done_result, QD_FENCE_SUCCESS),
     lacks(calls(), "action=on"))
CASE(any_method_may_find_it_off, agents_setup, keeps_off("a=1|b=1", "b=1"),
     has(calls(), CALL("a=1", "off")))
CASE(one_supply_of_two_does_not_make_it_off, agents_setup, keeps_off("psu=1,psu=2", "psu=1"),
     has(calls(), CALL("psu=2", "on")))
CASE(storage_that_is_cut_off_does_not_make_it_off, agents_setup, keeps_off("san=1,a=1", "san=1"),
     has(calls(), CALL("a=1", "on")))

/* ---- An "on" that fails ---- */

static unsigned pauses; /* the FENCE_MSG_OUTCOME messages, which precede the first pause */
static void (*on_pause)(void);
static uint64_t incarnation; /* of n2; 0 while it writes no heartbeats */

static bool heartbeat_fetch(const struct fence_task *task, struct fence_heartbeat *ret)
{
	(void)task;
	*ret = (struct fence_heartbeat){ .incarnation = incarnation };
	return incarnation != 0;
}

static void on_message(void *arg, enum fence_msg kind, const char *text)
{
	on_note(arg, kind, text);
	pauses += kind == FENCE_MSG_OUTCOME;
	if (kind == FENCE_MSG_OUTCOME && on_pause)
		on_pause();
}

static unsigned calls_count(const char *call)
{
	unsigned count = 0;

	for (const char *at = calls(); (at = strstr(at, call)); at++)
		count++;
	return count;
}

/* Fence n2, and return true if it is left off. */
static bool is_left_off(const char *methods, void (*pause)(void), enum fence_outcome outcome)
{
	struct fence_session *s;

	plan(&config, 2, methods);
	s = session_for(2);
	s->task.base_timeout_ms = LIMIT_MS;
	s->heartbeat = heartbeat_fetch;
	s->on_message = on_message;
	on_pause = pause;
	pauses = 0;
	incarnation = 5;
	is(fence_methods(s), outcome);
	return s->left_off;
}

static void outlet_recovers(void)
{
	is(unlink(in_dir("off-psu=1")), 0);
}

static void node_returns(void)
{
	incarnation++;
}

CASE(on_without_effect_is_repeated_after_the_answer, agents_setup, file("off-psu=1", 0644, ""),
     is(is_left_off("psu=1,psu=2", outlet_recovers, FENCE_POWERED_OFF), false), is(pauses, 1),
     is(calls_count(CALL("psu=1", "on")), 2), is(calls_count(CALL("psu=2", "on")), 1),
     lacks(notes, "switch it on manually"))
CASE(refused_on_is_repeated_a_few_times_and_then_reported, agents_setup,
     is(is_left_off("do=stay,do=stay", NULL, FENCE_POWERED_OFF), true),
     assert_true(calls_count("action=on") >= 4 && calls_count("action=on") <= 10),
     has(notes, "n2: device 0.0 could not be switched on again after fencing"))
CASE(on_is_not_repeated_after_the_node_has_returned, agents_setup,
     is(is_left_off("do=stay,do=stay", node_returns, FENCE_POWERED_OFF), false),
     is(calls_count("action=on"), 2))
CASE(node_with_one_supply_is_not_left_off, agents_setup,
     is(is_left_off("do=stay,psu=2", NULL, FENCE_POWERED_OFF), false),
     has(notes, "switch on n2 agent fence_test: exit status 1"),
     has(notes, "switch it on manually"))
CASE(repetition_does_not_delay_the_next_method, agents_setup,
     is(is_left_off("do=stay,do=fail", NULL, FENCE_FAILED), false), is(calls_count("action=on"), 1))

/* ---- An agent's own reboot that leaves the node off ---- */

static void no_on_was_sent(void)
{
	lacks(calls(), "action=on");
}

CASE(half_a_reboot_is_completed_after_the_answer, agents_setup,
     is(is_left_off("reboot=half", no_on_was_sent, FENCE_POWERED_OFF), false), is(pauses, 1),
     is(calls_count("action=on"), 1))
CASE(half_a_reboot_that_cannot_be_completed_is_reported, agents_setup,
     is(is_left_off("do=stay\nreboot=half", no_on_was_sent, FENCE_POWERED_OFF), true),
     assert_true(calls_count("action=on") >= 2), has(notes, "switch it on manually"))
CASE(whole_reboot_needs_no_further_request, agents_setup,
     is(is_left_off("a=1", NULL, FENCE_POWERED_OFF), false),
     assert_string_equal(calls(), "a=1 nodename=n2 n2/2\n"))
CASE(half_a_reboot_does_not_return_storage_access, agents_setup,
     is(is_left_off("san=1\nreboot=half", NULL, FENCE_CUT_OFF), false), no_on_was_sent())
