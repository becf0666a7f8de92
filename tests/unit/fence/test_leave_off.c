/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of the fence methods when Pacemaker wants the node turned off instead of rebooted. */
#include "agent_fixture.h"

#define CALL(device, action) device " nodename=n2 action=" action " n2/2\n"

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
