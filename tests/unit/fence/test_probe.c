/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of fence/probe.c, which checks whether another node's fence device responds. */
#include "agent_fixture.h"

#define ANSWERS "the other node's fence device answers"

static bool answers(const char *methods)
{
	notes[0] = '\0';
	plan(&config, 2, methods);
	is(fence_probe_device(session_for(2)), FENCE_SUCCEEDED);
	lacks(calls(), "action=reboot");
	return strstr(notes, ANSWERS) != NULL;
}

TEST(device_that_reports_the_node_as_on_answers, agents_setup)
{
	assert_true(answers("psu=1"));
}

TEST(method_needs_all_of_its_devices, agents_setup)
{
	file("off-psu=2", 0644, "");
	assert_false(answers("psu=1,psu=2"));
}

TEST(one_working_method_is_enough, agents_setup)
{
	assert_true(answers("!missing=1|psu=1"));
}

TEST(condition_alone_does_not_count_as_fence_device, agents_setup)
{
	assert_false(answers("ping=1"));
}

TEST(device_of_pacemaker_is_asked_with_its_own_parameters, agents_setup)
{
	plan(&config, 2, "");
	cib_write("", DEVICE("f1", "fence_test", NVPAIR("psu", "1") NVPAIR("pcmk_host_list", "n1"))
			      DEVICE("f2", "fence_test",
				     NVPAIR("psu", "2") NVPAIR("pcmk_host_map", "n2:7")));
	is(fence_probe_device(session_for(2)), FENCE_SUCCEEDED);
	has(notes, ANSWERS);
	has(calls(), "plug=7");
	has(calls(), "psu=2");
	has(calls(), "action=status");
}

TEST(device_that_only_pacemaker_can_run_is_assumed_to_work, agents_setup)
{
	plan(&config, 2, "");
	cib_write("", DEVICE("f", "fence_qdisk", NVPAIR("method", "lun")));
	is(fence_probe_device(session_for(2)), FENCE_SUCCEEDED);
	has(notes, "is assumed to work");
}

/* Probe a device with this address. The stand-in for ping gets a reply only from the address "near". */
static void probe_with_address(const char *devices)
{
	file("ping", 0755, "#!/bin/sh\ntest \"$4\" = near\n");
	plan(&config, 2, "");
	cib_write("", devices);
	is(fence_probe_device(session_for(2)), FENCE_SUCCEEDED);
}

TEST(reply_to_a_ping_is_reported_before_the_result_of_the_agent, agents_setup)
{
	file("off-plug=n2", 0644, "");
	probe_with_address(DEVICE("f", "fence_test",
				  NVPAIR("psu", "2") NVPAIR("ip", "near")
					  NVPAIR("pcmk_host_list", "n2")));
	has(notes, ANSWERS " a ping");
	has(strstr(notes, " a ping"), "no fence device of the other node answers");
}

TEST(device_that_ignores_pings_is_still_asked, agents_setup)
{
	probe_with_address(DEVICE("f", "fence_test",
				  NVPAIR("psu", "2") NVPAIR("ip", "far")
					  NVPAIR("pcmk_host_list", "n2")));
	lacks(notes, "ping");
	has(notes, ANSWERS);
}
