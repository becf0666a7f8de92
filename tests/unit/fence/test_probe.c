/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of io/fence/probe.c, which checks whether another node's fence device responds. */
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

TEST(reply_to_a_ping_is_reported_before_the_result_of_the_agent, agents_setup)
{
	file("ping", 0755, "#!/bin/sh\ntest \"$5\" = near\n");
	file("off-ip=near", 0644, "");
	assert_true(answers("ip=near"));
	has(strstr(notes, ANSWERS " a ping"), "no fence device of the other node answers");
}

TEST(device_that_ignores_pings_is_still_asked, agents_setup)
{
	file("ping", 0755, "#!/bin/sh\nexit 1\n");
	assert_true(answers("ip=far"));
	lacks(notes, "ping");
}

TEST(probe_without_a_login_reports_only_a_device_that_answers_the_ping, agents_setup)
{
	file("ping", 0755, "#!/bin/sh\ntest \"$5\" = near\n");
	plan(&config, 2, "ip=far");
	is(fence_probe_ping(session_for(2)), FENCE_UNDEFINED);
	lacks(notes, ANSWERS);
	plan(&config, 3, "ip=near");
	is(fence_probe_ping(session_for(3)), FENCE_SUCCEEDED);
	has(notes, ANSWERS " a ping");
	lacks(calls(), "action=status");
}

static bool answers_race(const char *methods)
{
	plan(&config, 2, methods);
	is(fence_probe_race(session_for(2)), FENCE_SUCCEEDED);
	lacks(calls(), "action=reboot");
	return strstr(notes, ANSWERS) != NULL;
}

CASE(method_that_reports_the_rival_as_off_answers, agents_setup, file("off-psu=1", 0644, ""),
     assert_true(answers_race("psu=1")))
CASE(method_with_a_failing_device_does_not_answer_the_race, agents_setup,
     assert_false(answers_race("psu=1,do=deny")))
CASE(method_with_nothing_to_probe_answers_the_race, agents_setup,
     assert_true(answers_race("ping=1")))

TEST(broken_backup_method_is_lost_redundancy, agents_setup)
{
	plan(&config, 2, "psu=1|do=deny");
	is(fence_test(session_for(2)), FENCE_DEGRADED);
	plan(&config, 3, "psu=1,do=deny");
	is(fence_test(session_for(3)), FENCE_FAILED);
}

static void pacemaker_setup(void)
{
	agents_setup();
	tools_fake();
}

/* ---- Pacemaker ---- */

/* Probe node 1 while crm_mon shows it with these attributes, and runs a service on node `server`. That is
 * promoted if the expected `flags` say so. */
static void pacemaker_probe(const char *attributes, unsigned server, unsigned flags,
			    const char *finding)
{
	const char *role = flags & QD_PROBE_PROMOTED ? "Promoted" : "Started";
	char text[1024];

	(void)snprintf(text, sizeof(text),
		       "#!/bin/sh\necho '<pacemaker-result><summary><cluster_options/></summary>"
		       "<nodes><node name=\"n1\" id=\"1\" %s/>"
		       "<node name=\"n2\" id=\"2\" online=\"true\"/></nodes><resources>"
		       "<resource id=\"r\" resource_agent=\"ocf:heartbeat:Dummy\" role=\"%s\" "
		       "active=\"true\" managed=\"true\"><node name=\"n%u\" id=\"%u\"/></resource>"
		       "</resources></pacemaker-result>'\n",
		       attributes, role, server, server);
	file("crm_mon", 0755, text);
	plan(&config, 1, "-");
	is(fence_probe_pacemaker(session_for(1)), FENCE_SUCCEEDED);
	(void)snprintf(text, sizeof(text), "%u %s\n", flags, finding);
	assert_string_equal(notes, text);
}

CASE(node_with_a_service_is_serving, pacemaker_setup,
     pacemaker_probe("online=\"true\"", 1, QD_EXT_ACTIVE | QD_EXT_SERVING,
		     "Pacemaker runs services on this node"))
CASE(node_reports_its_promoted_instances, pacemaker_setup,
     pacemaker_probe("online=\"true\"", 1, QD_EXT_ACTIVE | QD_EXT_SERVING | 1,
		     "Pacemaker runs a promoted instance on this node"))
CASE(node_without_a_service_is_only_active, pacemaker_setup,
     pacemaker_probe("online=\"true\"", 2, QD_EXT_ACTIVE, "Pacemaker runs no service on this node"))
CASE(node_in_standby_is_not_active, pacemaker_setup,
     pacemaker_probe("online=\"true\" standby=\"true\"", 2, 0,
		     "this node is in standby or offline in Pacemaker"))
CASE(probe_reports_nothing_if_pacemaker_does_not_answer, pacemaker_setup, plan(&config, 1, "-"),
     file("crm_mon", 0755, "#!/bin/sh\nexit 121\n"),
     is(fence_probe_pacemaker(session_for(1)), FENCE_UNDEFINED), assert_string_equal(notes, ""))
