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

TEST(every_request_has_its_action_on_stdin, with_methods)
{
	script(DECLARATION WRAPPED);
	is(fence_test(session_for(2)), FENCE_SUCCEEDED);
	assert_string_equal(calls(), "[-o metadata] action=metadata\n"
				     "[] site=1 nodename=n2 action=status\n");
}
