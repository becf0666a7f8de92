/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of which agents are run for anything but fencing; see qdisk-from-cman(7), "Custom fence
 * scripts". A script from CMAN's time may fence whenever it runs.
 */
#include <sys/stat.h>

#include "agent_fixture.h"

#define DECLARATION	"# qdisk: standard fence agent\n"
#define PARAMETER(name) "<parameter name=\"" name "\"/>"
#define POWER_WITH(parameters)                                                                 \
	"echo '<resource-agent><parameters>" parameters "</parameters><actions>" POWER_ACTIONS \
	"</actions></resource-agent>'\n"

/* This line prints metadata that the script itself does not contain, as a wrapper does. */
#define WRAPPED ". \"$0.metadata\"\n"

/* Replace fence_site with a script that records its arguments and input, and then runs `body`. */
static void script(const char *body)
{
	char text[1024];

	(void)snprintf(text, sizeof(text),
		       "#!/bin/sh\necho \"[$*]\" $(cat) >>\"${0%%/*}/calls\"\n%s", body);
	file("fence_site", 0755, text);
	file("calls", 0644, "");
}

static void setup(void)
{
	agents_setup();
	file("fence_site.metadata", 0644, POWER_WITH(PARAMETER("action")));
	script(WRAPPED);
}

static void with_methods(void)
{
	setup();
	plan(&config, 2, "site=1");
}

/* ---- Recognition ---- */

static bool is_run_by_the_test(const char *body)
{
	script(body);
	(void)fence_test(session_for(2));
	return calls()[0] != '\0';
}

TEST(agent_is_recognized_by_metadata_the_library_or_a_declaration, with_methods)
{
	assert_true(is_run_by_the_test(POWER_WITH("")));
	assert_true(is_run_by_the_test("exit\nfrom fencing import *\n"));
	assert_true(is_run_by_the_test(DECLARATION));
	assert_false(is_run_by_the_test(""));
	assert_false(is_run_by_the_test(WRAPPED));
	assert_false(is_run_by_the_test("# Never add: " DECLARATION));
	assert_false(is_run_by_the_test("# It would need <resource-agent> metadata.\n"));
	assert_false(is_run_by_the_test("# Rewrite it with: from fencing import *\n"));
}

TEST(script_whose_metadata_has_option_instead_of_action_is_not_run, with_methods)
{
	assert_false(is_run_by_the_test(POWER_WITH(PARAMETER("option"))));
	assert_false(is_run_by_the_test(POWER_WITH("<parameter unique=\"0\" name=\"option\"/>")));
	assert_false(is_run_by_the_test(POWER_WITH("<parameter name=\\\"option\\\"/>")));
	assert_true(is_run_by_the_test(POWER_WITH(PARAMETER("option") PARAMETER("action"))));
	has(calls(), "action=status");
}

TEST(declared_wrapper_of_an_agent_that_reads_only_option_is_not_asked_for_the_status, with_methods)
{
	file("fence_site.metadata", 0644, POWER_WITH(PARAMETER("option")));
	assert_true(is_run_by_the_test(DECLARATION WRAPPED));
	lacks(calls(), "action=status");
}

TEST(script_that_declares_neither_action_nor_option_is_not_asked_for_the_status, with_methods)
{
	script(POWER_WITH(PARAMETER("port")));
	is(fence_test(session_for(2)), FENCE_UNDEFINED);
	is(fence_probe_device(session_for(2)), FENCE_SUCCEEDED);
	has(calls(), "[-o metadata] action=metadata option=metadata\n");
	lacks(calls(), "site=1");
}

TEST(method_fails_the_test_if_its_agent_lacks_the_action, setup)
{
	script(METADATA(ACTION("reboot") ACTION("status") ACTION("metadata")));
	plan(&config, 2, "site=1");
	is(fence_test(session_for(2)), FENCE_SUCCEEDED);
	plan(&config, 3, "site=1,site=2");
	is(fence_test(session_for(3)), FENCE_FAILED);
	has(notes, "n3: method 0 FAILS: fence_site does not have the action off\n");
}

TEST(every_request_has_its_action_on_stdin, with_methods)
{
	script(DECLARATION WRAPPED);
	is(fence_test(session_for(2)), FENCE_SUCCEEDED);
	assert_string_equal(calls(), "[-o metadata] action=metadata\n"
				     "[] site=1 nodename=n2 action=status\n");
}

/* ---- An unknown script ---- */

TEST(unknown_script_is_run_only_to_fence, with_methods)
{
	struct fence_session *s = session_for(2);

	s->task.self_id = 2;
	is(fence_test(s), FENCE_UNDEFINED);
	is(fence_own_access(s, "fence_site"), FENCE_UNDEFINED);
	is(fence_probe_device(s), FENCE_SUCCEEDED);
	has(notes, FENCE_PROBE_ASSUMED);
	is(fence_probe_race(s), FENCE_SUCCEEDED);
	lacks(notes, FENCE_PROBE_NO_ANSWER);
	assert_false(fence_methods_cut_power(s));
	assert_string_equal(calls(), "");

	is(fence_methods(s), FENCE_SUCCEEDED);
	assert_string_equal(calls(), "[] site=1 nodename=n2\n");
}

CASE(unknown_script_is_no_problem, with_methods, is(fence_test(session_for(2)), FENCE_UNDEFINED),
     assert_string_equal(notes, "n2: d (fence_site) NOT TESTED: its agent is not known to have a "
				"status action\n"))

TEST(unknown_script_is_assumed_to_work_beside_other_devices, setup)
{
	plan(&config, 2, "site=1|psu=1");
	is(fence_test(session_for(2)), FENCE_SUCCEEDED);
	plan(&config, 3, "site=1,psu=1");
	is(fence_test(session_for(3)), FENCE_UNDEFINED);
	plan(&config, 4, "do=deny|site=1");
	is(fence_test(session_for(4)), FENCE_DEGRADED);
	plan(&config, 5, "do=deny,site=1");
	is(fence_test(session_for(5)), FENCE_FAILED);
}

TEST(unknown_scripts_in_one_method_are_run_only_to_fence, setup)
{
	plan(&config, 2, "site=1,site=2");
	is(fence_methods(session_for(2)), FENCE_SUCCEEDED);
	lacks(calls(), "metadata");
}

/* A script that missed the request for "off" would cycle one power supply after the other. */
TEST(unknown_script_gets_the_action_under_both_keys, setup)
{
	plan(&config, 2, "site=1,site=2\noption=off");
	is(fence_methods(session_for(2)), FENCE_SUCCEEDED);
	assert_string_equal(calls(), "[] site=1 nodename=n2 action=off option=off\n"
				     "[] site=2 option=off nodename=n2 action=off\n");
}

TEST(unknown_script_keeps_its_own_name_of_the_action, setup)
{
	plan(&config, 2, "site=1\naction=poweroff");
	is(fence_methods(session_for(2)), FENCE_SUCCEEDED);
	assert_string_equal(calls(), "[] site=1 action=poweroff nodename=n2 option=off\n");
}

TEST(agent_that_cannot_run_is_not_assumed_to_work, with_methods)
{
	script(DECLARATION "exit 1\n");
	is(fence_test(session_for(2)), FENCE_FAILED);
	assert_int_equal(chmod(in_dir("fence_site"), 0644), 0);
	is(fence_test(session_for(2)), FENCE_FAILED);
}

/* The script has lost its declaration after a failed test, so fencing will not use it. */
CASE(untrusted_script_is_not_assumed_to_work, with_methods, file("n2:fence_site", 0644, ""),
     is(fence_test(session_for(2)), FENCE_REPORTED_OFF))

/* ---- Pacemaker's devices ---- */

TEST(script_of_pacemaker_needs_no_declaration_but_stays_unknown_in_cluster_conf, with_methods)
{
	struct fence_session *s = session_for(2);

	assert_true(fence_agent_powers_off(s, "fence_site"));
	is(fence_test(s), FENCE_UNDEFINED);
	assert_string_equal(calls(), "[] action=metadata\n");
}
