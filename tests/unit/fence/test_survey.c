/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of the survey of the local Pacemaker's state, with the real helper and a fake crm_mon. */
#include "io/pacemaker/survey.h"
#include "io/pacemaker/tools.h"
#include "fence_fixture.h"

#define DEVICE_FOR(id, node) DEVICE(id, "fence_test", NVPAIR("pcmk_host_list", node))
#define FAILED(id)	     "<resource id='" id "' active='true' failed='true'/>"
#define MAINTENANCE	     NVPAIR("maintenance-mode", "true")

static struct survey survey;
static bool ended;
static const char *n2_state; /* its attributes in the output of crm_mon */

static void on_survey(void *arg, enum fence_msg kind, const char *text)
{
	(void)arg;
	if (kind == FENCE_MSG_SURVEY)
		assert_true(survey_parse(text, &survey));
}

static void on_ended(void *arg, enum fence_outcome outcome, uint64_t at_ms)
{
	(void)arg, (void)at_ms;
	is(outcome, FENCE_SUCCEEDED);
	ended = true;
}

static void setup(void)
{
	char path[256];

	test_after(fence_teardown);
	(void)snprintf(path, sizeof(path), "%s:/usr/bin:/bin", in_dir(""));
	fence_setup(path);
	tools_fake();
	n2_state = "online='true' maintenance='true'";
}

/* Take a survey while crm_mon prints these options and resources, and exits with this status. The
 * node IDs differ from the positions of the nodes in the CIB. */
static void take(int exit_status, const char *options, const char *resources)
{
	struct fence_helper helper = { .on_message = on_survey, .done = on_ended };
	struct fence_task task = fence.defaults;
	char script[2048];

	(void)snprintf(script, sizeof(script),
		       "#!/bin/sh\necho \"<r><summary><cluster_options %s/></summary><nodes>"
		       "<node name='n1' id='3' online='true' standby='true'/>"
		       "<node name='n2' id='4' %s/></nodes>"
		       "<resources>%s</resources></r>\"\nexit %d\n",
		       options, n2_state, resources, exit_status);
	file("crm_mon", 0755, script);
	survey = (struct survey){ .state = SURVEY_PENDING };
	ended = false;
	task.node_id = task.self_id;
	is(fence_helper_start(&helper, &runner, FENCE_TASK_SURVEY, &task, now_ms()), 0);
	for (uint64_t end_ms = now_ms() + WAIT_LIMIT_MS; !ended; turn_once(20))
		assert_true(now_ms() < end_ms);
}

CASE(cluster_without_a_cib_does_not_use_pacemaker, setup, take(0, "", ""),
     is(survey.state, SURVEY_ABSENT))

/* That is the status of Pacemaker's tools if their own connection fails. */
CASE(pacemaker_that_refuses_a_connection_is_not_stopped, setup, cib_write("", ""),
     take(102, "", ""), is(survey.state, SURVEY_UNCLEAR))

TEST(survey_names_the_limit_that_the_cib_exceeds, setup)
{
	cib_write("", "");
	take(0, "", "");
	is(survey.cib_exceeds, CIB_LIMIT_NONE);
	is(truncate(fence.defaults.cib_path, CIB_BYTES_MAX + 1), 0);
	take(0, "", "");
	is(survey.state, SURVEY_UNCLEAR);
	is(survey.cib_exceeds, CIB_LIMIT_BYTES);
}

/* If the runner paused between its reads, these 20 MB would exceed the time limit for crm_mon. */
TEST(survey_reads_a_large_report_of_crm_mon, setup)
{
	cib_write("", "");
	take(0, "", "$(yes \"<resource id='$(printf %01000d 0)'/>\" | head -n 20000)");
	is(survey.state, SURVEY_RUNNING);
	is(survey.cluster.nodes.online, qd_bit(3) | qd_bit(4));
}

static bool has_only_fence_qdisk(const char *properties, const char *devices)
{
	cib_write(properties, devices);
	take(0, "", "");
	return survey.only_fence_qdisk;
}

TEST(survey_reports_whether_fence_qdisk_is_the_only_means_of_fencing, setup)
{
	assert_true(has_only_fence_qdisk("", DEVICE("q", "fence_qdisk", "")));
	assert_false(has_only_fence_qdisk("", ""));
	assert_false(
		has_only_fence_qdisk("", DEVICE_FOR("power", "n1") DEVICE("q", "fence_qdisk", "")));
	assert_false(has_only_fence_qdisk(NVPAIR("have-watchdog", "true")
						  NVPAIR("stonith-watchdog-timeout", "10"),
					  DEVICE("q", "fence_qdisk", "")));
}

TEST(survey_reports_reservation_keys_unless_pacemaker_is_stopped, setup)
{
	cib_write("", DEVICE_FOR("power", "n1"));
	take(0, "", "");
	assert_false(survey.uses_keys);
	cib_write("", DEVICE("keys", "fence_mpath", NVPAIR("pcmk_host_map", "n1:1;n2:2")));
	take(0, "", "");
	assert_true(survey.uses_keys);
	take(PACEMAKER_NOT_RUNNING, "", "");
	assert_false(survey.uses_keys);
}

TEST(running_pacemaker_takes_precedence_over_the_file, setup)
{
	cib_write(MAINTENANCE, "");
	take(0, "maintenance-mode='false' stonith-enabled='false'", "");
	is(survey.state, SURVEY_RUNNING);
	assert_false(survey.cluster.maintenance_mode);
	assert_true(survey.cluster.fencing_disabled);
	is(survey.cluster.nodes.online, qd_bit(3) | qd_bit(4));
	is(survey.cluster.nodes.standby, qd_bit(3));
	is(survey.cluster.unmanaged, qd_bit(4));
}

static enum cib_recovery recovery_with(int exit_status, const char *options, const char *n2)
{
	n2_state = n2;
	take(exit_status, options, "<resource id='power' blocked='true' managed='false'/>");
	return survey.recovery;
}

TEST(recovery_is_plain_only_if_the_file_and_a_running_pacemaker_agree, setup)
{
	cib_write("", DEVICE_FOR("power", "n2"));
	is(recovery_with(0, "", "online='true'"), CIB_RECOVERY_PLAIN);
	is(recovery_with(0, "", "online='true' maintenance='true'"), CIB_RECOVERY_MAINTENANCE);
	is(recovery_with(0, "maintenance-mode='true'", ""), CIB_RECOVERY_MAINTENANCE);
	is(recovery_with(0, "stonith-enabled='false'", ""), CIB_RECOVERY_NO_FENCING);
	is(recovery_with(1, "", ""), CIB_RECOVERY_UNKNOWN);
	is(recovery_with(PACEMAKER_NOT_RUNNING, "", ""), CIB_RECOVERY_UNKNOWN);
	cib_write("", DEVICE_FOR("power", "n2") "<master/>");
	is(recovery_with(0, "", "online='true'"), CIB_RECOVERY_PROMOTABLE);
}

TEST(loss_of_a_node_does_not_change_the_recovery, setup)
{
	cib_write("", DEVICE_FOR("power", "n2"));
	is(recovery_with(0, "", "online='false' unclean='true'"), CIB_RECOVERY_PLAIN);
	is(recovery_with(0, "", "online='false' unclean='true' maintenance='true'"),
	   CIB_RECOVERY_MAINTENANCE);
}

TEST(file_of_a_stopped_pacemaker_does_not_suspend_fencing, setup)
{
	cib_write(MAINTENANCE NVPAIR("stonith-enabled", "false"), "");
	take(PACEMAKER_NOT_RUNNING, "", "");
	is(survey.state, SURVEY_STOPPED);
	assert_false(survey.cluster.maintenance_mode || survey.cluster.fencing_disabled);
}

CASE(file_counts_if_pacemaker_gives_no_answer, setup, cib_write(MAINTENANCE, ""), take(1, "", ""),
     is(survey.state, SURVEY_UNCLEAR), assert_true(survey.cluster.maintenance_mode))

TEST(action_off_is_read_under_the_names_of_pacemaker_2_and_3, setup)
{
	cib_write(NVPAIR("stonith-action", "reboot"), "");
	take(0, "", "");
	assert_false(survey.action_off);
	cib_write(NVPAIR("stonith-action", "poweroff"), "");
	take(0, "", "");
	assert_true(survey.action_off);
	cib_write(NVPAIR("fencing-action", "off"), "");
	take(0, "", "");
	assert_true(survey.action_off);
}

TEST(stored_cib_tells_whether_a_stopped_pacemaker_would_fence, setup)
{
	cib_write("", "");
	take(PACEMAKER_NOT_RUNNING, "", "");
	is(survey.would_fence, false);
	cib_write(MAINTENANCE, DEVICE_FOR("power", "n2"));
	take(PACEMAKER_NOT_RUNNING, "", "");
	is(survey.would_fence, true), is(survey.no_startup_fencing, false);
	cib_write(NVPAIR("startup-fencing", "false"), DEVICE_FOR("power", "n2"));
	take(PACEMAKER_NOT_RUNNING, "", "");
	is(survey.would_fence, true), is(survey.no_startup_fencing, true);
	cib_write(NVPAIR("stonith-enabled", "false"), DEVICE_FOR("power", "n2"));
	take(PACEMAKER_NOT_RUNNING, "", "");
	is(survey.would_fence, true);
	cib_write("", "<primitive id='power' class='stonith' type='fence_apc'><meta_attributes>"
		      "<nvpair name='target-role' value='Stopped'/></meta_attributes></primitive>");
	take(PACEMAKER_NOT_RUNNING, "", "");
	is(survey.would_fence, true);
}

TEST(survey_reports_only_the_delay_of_a_device, setup)
{
	cib_write(NVPAIR("priority-fencing-delay", "15s"), "");
	take(0, "", "");
	is(survey.device_delayed, false);
	cib_write("", DEVICE("a", "fence_test", NVPAIR("pcmk_delay_base", "5s")));
	take(0, "", "");
	is(survey.device_delayed, true);
}

TEST(survey_notices_missing_devices_and_failed_monitors, setup)
{
	uint32_t before;

	cib_write("", DEVICE_FOR("a", "n2"));
	take(0, "", "");
	is(survey.cluster.no_device, qd_bit(3));
	before = survey.cluster.devices_digest;
	take(0, "", FAILED("a"));
	assert_int_not_equal(survey.cluster.devices_digest, before);
}

CASE(survey_reports_fencing_that_needs_quorum, setup, cib_write("", DEVICE_FOR("a", "n2")),
     take(0, "", ""), assert_false(survey.needs_quorum),
     cib_write(NVPAIR("have-watchdog", "true"), ""), take(0, "", ""),
     assert_true(survey.needs_quorum))

static const struct survey *survey_of(const char *resources)
{
	cib_write("", resources);
	take(0, "", "");
	return &survey;
}

#define POWER_AND_KEYS \
	DEVICE_FOR("power", "n2") DEVICE("keys", "fence_scsi", NVPAIR("pcmk_host_list", "n2"))
#define LEVEL(devices)	 "<fencing-level id='l' target='n2' devices='" devices "'/>"
#define TOPOLOGY(levels) "</resources><fencing-topology>" levels "</fencing-topology><resources>"

TEST(survey_reports_storage_fencing_unless_the_power_is_cut_too, setup)
{
	assert_false(survey_of(DEVICE("a", "fence_sbd", ""))->may_only_isolate);
	assert_true(survey_of(POWER_AND_KEYS)->may_only_isolate);
	assert_true(
		survey_of(POWER_AND_KEYS TOPOLOGY(LEVEL("power") LEVEL("keys")))->may_only_isolate);
	assert_false(survey_of(POWER_AND_KEYS TOPOLOGY(LEVEL("keys,power")))->may_only_isolate);
}

TEST(survey_reports_dlm, setup)
{
	assert_false(
		survey_of("<primitive id='f'>" NVPAIR("fstype", "xfs") "</primitive>")->has_dlm);
	assert_true(
		survey_of("<primitive id='f'>" NVPAIR("fstype", "gfs2") "</primitive>")->has_dlm);
	assert_true(survey_of("<clone><primitive id='d' type='controld'/></clone>")->has_dlm);
	assert_true(survey_of("<template id='d' type='controld'/>")->has_dlm);
}

TEST(survey_reports_a_property_that_depends_on_the_time, setup)
{
	cib_write("<rule id='r'><expression attribute='a'/></rule>" MAINTENANCE, "");
	take(0, "", "");
	assert_false(survey.has_dates);
	cib_write("<rule id='r'><date_expression operation='gt'/></rule>" MAINTENANCE, "");
	take(0, "", "");
	assert_true(survey.has_dates);
}

static bool may_leave_running(const char *properties, const char *devices, int exit_status)
{
	cib_write(properties, devices);
	take(exit_status, "", "");
	return survey.may_leave_running;
}

/* Outage mode must stay off while Pacemaker is stopped, because the peer's may be running. */
TEST(survey_reports_fencing_that_may_leave_a_node_running_even_if_pacemaker_is_stopped, setup)
{
	assert_false(may_leave_running("", DEVICE_FOR("a", "n2"), 0));
	assert_true(may_leave_running(NVPAIR("have-watchdog", "true"), "", PACEMAKER_NOT_RUNNING));
	assert_true(may_leave_running("", DEVICE("a", "fence_sbd", ""), 0));
	assert_true(may_leave_running("", DEVICE_FOR("a", "n2") DEVICE("b", "fence_scsi", ""), 0));
}

TEST(survey_reports_the_limits_that_follow_from_the_configured_timeouts, setup)
{
	(void)survey_of(DEVICE("bmc", "fence_test",
			       NVPAIR("pcmk_host_list", "n2") NVPAIR("pcmk_reboot_timeout", "20s")
				       NVPAIR("pcmk_status_timeout", "2min")));
	is(survey.operation_limit_ms, 180000);
	is(survey.shortest_timeout_ms, 20000);
}
