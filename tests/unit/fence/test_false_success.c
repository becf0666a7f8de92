/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of when an agent's success counts as power fencing, as fabric fencing, or not at all.
 * Pacemaker starts services based on these results, so a false success can corrupt data.
 */
#include "agent_fixture.h"

#include "io/config/agent_args.h"

/* ---- Exit statuses ---- */

/* The list includes the helper's own exit statuses, which mean nothing if an agent returns them. */
TEST(no_exit_status_but_0_is_a_success, agents_setup)
{
	is(fence_2("do=exit2|do=exit10|do=exit11|do=exit12|do=exit100|do=exit101|do=exit102"),
	   QD_FENCE_FAILED);
	has(notes, "fence n2 dev 6.0 agent fence_test result: error from agent\n");
}

static void on_outcome(void *arg, enum fence_outcome outcome, uint64_t at_ms)
{
	(void)at_ms;
	*(enum fence_outcome *)arg = outcome;
	done_count++;
}

TEST(helper_that_exits_with_0_has_failed, agents_setup)
{
	enum fence_outcome outcome = FENCE_UNDEFINED;
	struct fence_helper helper = { .on_message = on_note, .done = on_outcome, .arg = &outcome };
	char *before = strdup(getenv("QDISK_LIBEXECDIR"));

	file(QDISK_FENCE, 0755, "#!/bin/sh\n");
	is(setenv("QDISK_LIBEXECDIR", work_dir, 1), 0);
	is(fence_helper_start(&helper, &runner, FENCE_TASK_METHODS, &fence.defaults, now_ms()), 0);
	is(setenv("QDISK_LIBEXECDIR", before, 1), 0);
	free(before);
	turn(1, WAIT_LIMIT_MS);
	is(outcome, FENCE_FAILED);
}

TEST(truncated_task_description_is_rejected)
{
	static struct qd_config parsed;
	char text[] = "target 2\nnode 2\nmethod\ndevice psu1\nagent fence_test\n";
	struct fence_task task;

	assert_true(fence_task_parse(text, &parsed, &task) < 0);
}

TEST(task_description_of_the_previous_release_is_understood)
{
	static struct qd_config parsed;
	char text[] = "target 2\nwas-pending\nhas-quorum\ndropped-by-quorum\nnode 2\nmethod\n"
		      "device psu1\nagent fence_test\nend\n";
	struct fence_task task;

	is(fence_task_parse(text, &parsed, &task), 0);
	assert_true(task.has_quorum);
	is(parsed.node[0].method[0].device_count, 1);
}

TEST(task_description_with_an_unknown_value_is_rejected)
{
	static struct qd_config parsed;
	char text[] = "target 2\naction off\nend\n";
	struct fence_task task;

	assert_true(fence_task_parse(text, &parsed, &task) < 0);
}

/* ---- What counts as power fencing ---- */

CASE(condition_before_a_storage_device_is_not_power_fencing, agents_setup,
     is(fence_2("ping=1,san=1"), QD_FENCE_FABRIC))
CASE(condition_before_a_power_device_is_power_fencing, agents_setup,
     is(fence_2("ping=1,psu=1"), QD_FENCE_SUCCESS))
CASE(condition_alone_does_not_count_as_fencing, agents_setup,
     is(fence_2("ping=1"), QD_FENCE_FAILED), has(notes, "only check conditions"))
CASE(agent_without_metadata_is_not_power_fencing, agents_setup,
     is(fence_2("site=1"), QD_FENCE_FABRIC), has(notes, "\nfence n2 success\n"),
     has(notes, "is known to cut the power"))
CASE(network_fencing_is_on_even_if_it_is_false, agents_setup,
     is(fence_2("a=1\nnetwork_fencing=false"), QD_FENCE_FABRIC))
CASE(network_fencing_is_not_power_fencing, agents_setup,
     is(fence_2("a=1\nnetwork_fencing=on"), QD_FENCE_FABRIC))
CASE(method_that_only_turns_on_fails_and_is_not_run, agents_setup,
     is(fence_2("action=on|option=On,action=on|action=status"), QD_FENCE_FAILED),
     assert_string_equal(calls(), ""))
CASE(storage_access_is_not_returned_to_a_node_that_may_run, agents_setup,
     is(fence_2("san=1\naction=off,san=1\naction=on"), QD_FENCE_FABRIC),
     lacks(calls(), "action=on"))
CASE(storage_access_is_returned_as_configured_after_power_fencing, agents_setup,
     is(fence_2("san=1\naction=off,psu=1,san=1\naction=on"), QD_FENCE_SUCCESS),
     has(calls(), "san=1 action=on"))

/* ---- Reservation keys ---- */

CASE(reservation_counts_if_own_key_is_registered, agents_setup, plan(&config, 1, "key=1"),
     is(fence_2("key=2"), QD_FENCE_FABRIC), has(calls(), "key=1 nodename=n1 action=status"))
CASE(reservation_does_not_count_if_own_key_is_lost, agents_setup, plan(&config, 1, "key=1"),
     file("off-key=1", 0644, ""), is(fence_2("key=2"), QD_FENCE_FAILED),
     has(notes, "own reservation key is missing"))
CASE(reservation_does_not_count_if_own_key_is_unknown, agents_setup, plan(&config, 1, "psu=1"),
     is(fence_2("key=2"), QD_FENCE_FAILED))

TEST(own_key_is_checked_on_each_disk, agents_setup)
{
	plan(&config, 1, "key=1\ndevices=/dev/a /dev/b");
	is(fence_own_access(session_for(1), "fence_keys"), FENCE_SUCCEEDED);
	has(calls(), "nodename=n1 devices=/dev/a action=status");
	has(calls(), "nodename=n1 devices=/dev/b action=status");
}

/* ---- A device that reports a running node as off ---- */

static unsigned heartbeats_left, polls_until_reboot;
static struct fence_heartbeat last_heartbeat;
static bool manual;

/* The node writes `heartbeats_left` more heartbeats, and is then declared down. */
static bool heartbeat(const struct fence_task *task, struct fence_heartbeat *ret)
{
	(void)task;
	if (heartbeats_left == 0)
		return false;
	heartbeats_left--;
	last_heartbeat.sequence++;
	last_heartbeat.incarnation += polls_until_reboot-- == 0;
	*ret = last_heartbeat;
	return true;
}

/* Test the fence devices of node 2 while that node writes this many more heartbeats. */
static enum fence_outcome test_2(unsigned heartbeats)
{
	struct fence_session *s = session_for(2);

	heartbeats_left = heartbeats;
	s->heartbeat = heartbeat;
	s->periodic = !manual;
	return fence_test(s);
}

/* Give node 2 a device that reports it as off, as happens if the wrong outlet is configured. */
static void wrong_outlet(void)
{
	agents_setup();
	polls_until_reboot = 1000;
	manual = false;
	plan(&config, 2, "plug=7");
	file("off-plug=7", 0644, "");
}

static void fencing_ends(enum qd_fence_result result)
{
	task_begin(2, QD_TASK_METHODS);
	ends(result);
}

CASE(device_that_reports_a_running_node_as_off_is_not_used, wrong_outlet,
     is(test_2(1000), FENCE_REPORTED_OFF), fencing_ends(QD_FENCE_FAILED),
     has(notes, "fence_test is not used"), lacks(calls(), "plug=7 nodename=n2 n2/2"))
CASE(untrusted_device_fails_its_method_even_if_the_other_supply_is_off, wrong_outlet,
     is(test_2(1000), FENCE_REPORTED_OFF), config.node_count = 0,
     memset(config.node, 0, sizeof(config.node)), is(fence_2("psu=1,plug=7"), QD_FENCE_FAILED),
     has(calls(), "psu=1 nodename=n2 action=off"), has(calls(), "psu=1 nodename=n2 action=on"))
CASE(untrusted_device_keeps_failing_the_test_while_the_node_is_down, wrong_outlet,
     is(test_2(1000), FENCE_REPORTED_OFF), is(test_2(0), FENCE_REPORTED_OFF))
CASE(untrusted_device_is_used_if_it_reports_on_again, wrong_outlet,
     is(test_2(1000), FENCE_REPORTED_OFF), is(unlink(in_dir("off-plug=7")), 0),
     fencing_ends(QD_FENCE_SUCCESS))
CASE(passed_test_restores_trust, wrong_outlet, is(test_2(1000), FENCE_REPORTED_OFF),
     is(unlink(in_dir("off-plug=7")), 0), is(test_2(1000), FENCE_SUCCEEDED),
     file("off-plug=7", 0644, ""), fencing_ends(QD_FENCE_SUCCESS))
CASE(test_of_inactive_configuration_does_not_restore_trust, wrong_outlet,
     is(test_2(1000), FENCE_REPORTED_OFF), is(unlink(in_dir("off-plug=7")), 0), manual = true,
     is(test_2(1000), FENCE_SUCCEEDED), file("off-plug=7", 0644, ""), fencing_ends(QD_FENCE_FAILED))

/* The node has booted and has not been unfenced yet. */
TEST(device_that_unfences_the_node_may_report_it_as_off, wrong_outlet)
{
	is(test_2(1000), FENCE_REPORTED_OFF);
	plan(&config, 3, "action=on\nplug=7\nnodename=n2");
	config.node[0].unfence[0] = config.node[1].method[0].device[0];
	config.node[0].unfence_count = 1;
	fencing_ends(QD_FENCE_FAILED); /* it has nodename=n3 too, so it is another device */
	config.node[0].unfence[0] = config.node[0].method[0].device[0];
	is(fence_methods(session_for(2)), FENCE_CUT_OFF); /* although its metadata says power */
}

TEST(devices_have_the_same_target_if_only_their_actions_and_order_differ)
{
	assert_true(agent_args_same_target("port=7\nip=a\n", "action=on\nip=a\nport=7\n"));
	assert_false(agent_args_same_target("port=7\n", "action=on\nport=77\n"));
	assert_false(agent_args_same_target("port=7\n", "port=7\nip=b\n"));
}

/* In these cases "off" may be true, and distrust would prevent the fencing of a dead node. */
CASE(device_stays_trusted_if_the_node_is_down, wrong_outlet, is(test_2(0), FENCE_SUCCEEDED),
     fencing_ends(QD_FENCE_SUCCESS))
CASE(device_stays_trusted_if_the_node_dies_during_the_test, wrong_outlet,
     is(test_2(3), FENCE_SUCCEEDED), fencing_ends(QD_FENCE_SUCCESS))
CASE(device_stays_trusted_if_the_node_reboots_during_the_test, wrong_outlet, polls_until_reboot = 1,
     is(test_2(1000), FENCE_SUCCEEDED), fencing_ends(QD_FENCE_SUCCESS))

CASE(test_fails_for_a_method_that_cannot_fence, agents_setup, plan(&config, 2, "action=on|ping=1"),
     is(test_2(0), FENCE_FAILED), has(notes, "n2: method 0 FAILS"),
     has(notes, "n2: method 1 FAILS"))

CASE(trust_is_not_restored_while_another_device_of_the_agent_is_off, agents_setup, manual = false,
     plan(&config, 2, "psu=1,psu=2"), file("n2:fence_test", 0644, ""), file("off-psu=2", 0644, ""),
     is(test_2(0), FENCE_REPORTED_OFF), is(access(in_dir("n2:fence_test"), F_OK), 0))
CASE(test_warns_if_it_cannot_record_an_untrusted_device, wrong_outlet,
     fence.defaults.untrusted_dir = "/dev/null/x", is(test_2(1000), FENCE_REPORTED_OFF),
     has(notes, "a false success of fence_test would not be noticed"),
     has(notes, "\nd (fence_test) FAILS: it reports the node as off, but the node is running"))
CASE(test_of_a_working_device_reports_no_problem, agents_setup, plan(&config, 2, "psu=1"),
     is(test_2(0), FENCE_SUCCEEDED),
     assert_string_equal(notes, "n2: d (fence_test) answers, the node is on\n"))
CASE(agent_without_a_status_action_is_not_run_by_the_test, agents_setup, plan(&config, 2, "site=1"),
     is(test_2(0), FENCE_UNDEFINED), has(notes, "NOT TESTED"), assert_string_equal(calls(), ""))
CASE(failed_condition_fails_the_method_before_the_node_is_touched, agents_setup,
     is(fence_2("a=1\naction=status\ndo=deny,psu=1"), QD_FENCE_FAILED), lacks(calls(), "psu=1"))
CASE(device_without_an_agent_fails_its_method, agents_setup,
     is(fence_2("psu=1,?"), QD_FENCE_FAILED), has(notes, "agent none result: error config agent"))
CASE(lost_reservation_fails_its_method_even_after_power_fencing, agents_setup,
     plan(&config, 1, "key=1"), file("off-key=1", 0644, ""),
     is(fence_2("psu=1,key=2"), QD_FENCE_FAILED), has(notes, "reports this node as off"))
CASE(own_access_fails_if_the_agent_does, agents_setup, plan(&config, 1, "key=1\ndo=deny"),
     is(fence_own_access(session_for(1), "fence_keys"), FENCE_FAILED),
     has(notes, "d (fence_keys) fails: "))

/* ---- Whether Pacemaker's fencing always turns a node off ---- */

#define FOR(node, agent) DEVICE(node agent, agent, NVPAIR("pcmk_host_list", node))
#define BOTH_POWERED	 FOR("n1", "fence_test") FOR("n2", "fence_test")

static bool powers_off(const char *properties, const char *devices, qd_mask nodes)
{
	struct fence_session *s;

	if (config.node_count == 0)
		plan(&config, 1, "-");
	cib_write(properties, devices);
	s = session_for(1);
	assert_non_null(fence_session_cib(s));
	return fence_pacemaker_powers_off(s, fence_session_cib(s), nodes);
}

TEST(power_fencing_needs_a_power_device_for_each_node, agents_setup)
{
	const qd_mask both = qd_bit(1) | qd_bit(2);

	assert_true(powers_off("", BOTH_POWERED, both));
	assert_true(powers_off("", FOR("n1", "fence_test"), qd_bit(1)));
	assert_false(powers_off("", FOR("n1", "fence_test"), both));
	assert_false(powers_off("", FOR("n1", "fence_test") FOR("n2", "fence_heuristics_x"), both));
	assert_false(powers_off("", BOTH_POWERED, qd_bit(3)));
}

/* Each agent has the metadata of fence_test, a power agent. */
TEST(agent_that_isolates_by_its_name_is_not_power_fencing, agents_setup)
{
	static const char *const agents[] = { "fence_aws_vpc_net", "fence_ifmib" };
	char metadata[64];

	plan(&config, 1, "-");
	for (size_t i = 0; i < sizeof(agents) / sizeof(agents[0]); i++) {
		(void)snprintf(metadata, sizeof(metadata), "%s.metadata", agents[i]);
		is(symlink("fence_test", in_dir(agents[i])), 0);
		is(symlink("fence_test.metadata", in_dir(metadata)), 0);
		assert_true(
			fence_agent_metadata(session_for(1), FENCE_IN_CIB, agents[i])->has_reboot);
		is(fence_agent_effect(session_for(1), FENCE_IN_CONF, agents[i], ""),
		   FENCE_EFFECT_STORAGE);
	}
	assert_false(powers_off("", BOTH_POWERED FOR("n2", "fence_aws_vpc_net"), qd_bit(1)));
}

static bool has_power_device(const char *devices)
{
	struct fence_session *s;

	cib_write("", devices);
	s = session_for(1);
	return fence_node_has_power_device(s, fence_session_cib(s), fence_session_cib_node(s));
}

TEST(device_that_isolates_by_its_attributes_is_no_power_device, agents_setup)
{
	plan(&config, 1, "-");
	assert_true(has_power_device(DEVICE("d", "fence_test", NVPAIR("lanplus", "1"))));
	assert_false(has_power_device(DEVICE("d", "fence_test", NVPAIR("network_fencing", "0"))));
	assert_false(has_power_device(DEVICE("d", "fence_test", NVPAIR("network_fencing", "1"))));
}

TEST(power_fencing_excludes_any_fencing_that_may_leave_a_node_running, agents_setup)
{
	assert_true(powers_off("", BOTH_POWERED FOR("n2", "fence_heuristics_x"), qd_bit(1)));
	assert_false(powers_off("", BOTH_POWERED FOR("n2", "fence_san"), qd_bit(1)));
	assert_false(powers_off("", BOTH_POWERED FOR("n2", "fence_site"), qd_bit(1)));
	assert_false(powers_off(NVPAIR("stonith-enabled", "false"), BOTH_POWERED, qd_bit(1)));
	assert_false(fence_agent_powers_off(session_for(1), "fence_kdump"));
}

/* ---- Timeouts ---- */

static uint64_t timeout_ms(const char *args)
{
	return fence_agent_timeout_ms(session_for(2), "fence_test", args);
}

TEST(timeout_follows_the_agents_parameters_and_defaults, agents_setup)
{
	plan(&config, 2, "a=1");
	is(timeout_ms("ip=a\n"), 60000);
	is(timeout_ms("delay=60\n"), 120000);
	is(timeout_ms("power_timeout=240\npower_wait=5\ndisable_timeout=1\n"), 550000);
	is(timeout_ms("delay=99999999999999999999\n"), QD_MS_MAX);
	file("fence_test.metadata", 0644,
	     "echo '<resource-agent><parameters><parameter name=\"power_timeout\">"
	     "<content default=\"150\"/></parameter></parameters></resource-agent>'");
	is(timeout_ms(""), 360000);
	is(timeout_ms("power_timeout=20\n"), 100000);
}

CASE(slow_agent_completes_within_its_own_timeout, agents_setup,
     fence.defaults.base_timeout_ms = 500,
     is(fence_2("do=slow\npower_timeout=30"), QD_FENCE_SUCCESS))
CASE(slow_agent_completes_within_pacemakers_timeout, agents_setup,
     fence.defaults.base_timeout_ms = 500, cib_write(NVPAIR("stonith-timeout", "60s"), ""),
     is(fence_2("do=slow"), QD_FENCE_SUCCESS))
