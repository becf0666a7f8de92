/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of the parsers for the XML output of stonith_admin and crm_mon. */
#include "io/pacemaker/output.h"

#include <errno.h>
#include <string.h>

#include "../test.h"
#include "io/pacemaker/survey.h"

#define HISTORY(attributes)                                                         \
	"<pacemaker-result><list name=\"Fencing history\"><fence_event " attributes \
	"/></list></pacemaker-result>"

static bool is_pending(const char *xml)
{
	return pacemaker_history_pending(xml, strlen(xml));
}

TEST(result_or_error_is_not_a_pending_operation)
{
	assert_false(is_pending(HISTORY("status='success'/><fence_event status='failed'")));
	assert_false(is_pending("error: not connected"));
}

/* Pacemaker turns a reboot through two outlets into "off" and "on". */
TEST(second_half_of_a_reboot_is_pending)
{
	assert_true(is_pending(HISTORY("action='on' status='pending'")));
}

TEST(pending_operation_is_found_after_another_one)
{
	assert_true(is_pending(HISTORY("status='failed'/><fence_event status='pending'")));
}

#define MONITOR(resources, failures)                                                           \
	"<pacemaker-result><summary><cluster_options/></summary><nodes/><resources>" resources \
	"</resources><failures>" failures "</failures></pacemaker-result>"
#define STOPPED(id)	 "<resource id='" id "' active='false' failed='false'/>"
#define FAILED_START(id) "<failure op_key='" id "_start_0' task='start'/>"

static struct pacemaker_cluster cluster_of(const char *xml)
{
	static const char text[] =
		"<cib><configuration><resources><primitive id='f1' class='stonith'/>"
		"</resources></configuration></cib>";
	static struct cib cib; /* large */
	struct pacemaker_cluster cluster;

	is(cib_parse(text, strlen(text), &cib, NULL, 0), 0);
	is(pacemaker_cluster_read(xml, strlen(xml), &cib, &cluster), 0);
	cib_done(&cib);
	return cluster;
}

static bool f1_failed(const char *xml)
{
	return cluster_of(xml).devices_digest != cluster_of(MONITOR("", "")).devices_digest;
}

TEST(device_has_failed_only_if_pacemaker_records_a_failure_of_it)
{
	is(f1_failed(MONITOR(STOPPED("f1"), "")), 0);
	is(f1_failed(MONITOR(STOPPED("f1") STOPPED("f1_b"), FAILED_START("f1_b"))), 0);
	is(f1_failed(
		   MONITOR("<resource id='f1' active='true' failed='false'/>", FAILED_START("f1"))),
	   0);
	is(f1_failed(MONITOR(STOPPED("f1"), FAILED_START("f1"))), 1);
	is(f1_failed(MONITOR(
		   "<group id='g'><resource id='f1' active='true' failed='true'/></group>", "")),
	   1);
}

#define POLICY(name)                                                                \
	"<pacemaker-result><summary><cluster_options no-quorum-policy='" name "'/>" \
	"</summary><nodes/><resources/></pacemaker-result>"

static struct pacemaker_cluster cluster_as_received(const char *xml)
{
	struct survey survey = { .state = SURVEY_RUNNING, .cluster = cluster_of(xml) };
	char text[512];

	survey_format(&survey, text, sizeof(text));
	assert_true(survey_parse(text, &survey));
	return survey.cluster;
}

/* A daemon of release 1.0.0 reads the first 26 numbers, and may still run after an upgrade. */
TEST(survey_begins_with_the_members_of_the_previous_release)
{
	const struct survey survey = { .state = SURVEY_RUNNING,
				       .needs_quorum = true,
				       .only_fence_qdisk = true };
	char text[256];

	survey_format(&survey, text, sizeof(text));
	text[52] = '\0';
	assert_string_equal(text, "4 0 0 0 0 0 0 0 0 0 0 0 0 1 0 0 0 0 0 0 0 0 0 0 0 1 ");
}

TEST(daemon_learns_whether_pacemaker_ignores_quorum)
{
	assert_true(cluster_as_received(POLICY("ignore")).ignores_quorum);
	assert_false(cluster_as_received(POLICY("freeze")).ignores_quorum);
}

#define CLUSTER(nodes, resources)                                              \
	"<pacemaker-result><summary><cluster_options/></summary><nodes>" nodes \
	"</nodes><resources>" resources "</resources></pacemaker-result>"
#define RUNS(agent, role, id)                                                              \
	"<resource resource_agent='" agent "' role='" role "' active='true'><node id='" id \
	"'/></resource>"

static struct pacemaker_nodes nodes_of(const char *xml)
{
	return cluster_of(xml).nodes;
}

TEST(node_that_shuts_down_is_told_apart_from_one_in_standby)
{
	const struct pacemaker_nodes nodes = nodes_of(
		CLUSTER("<node id='1' shutdown='true'/><node id='2' standby='true'/>", ""));

	is(nodes.stopping, qd_bit(1));
}

/* Pacemaker reports a node that has not joined yet as online and in standby. */
TEST(pending_node_is_told_apart_from_one_in_standby)
{
	const struct pacemaker_nodes nodes =
		nodes_of(CLUSTER("<node id='1' online='true' standby='true' pending='true'/>"
				 "<node id='2' online='true' standby='true' pending='false'/>",
				 ""));

	is(nodes.pending, qd_bit(1));
}

TEST(pending_operation_makes_the_cluster_busy)
{
	assert_false(cluster_of(CLUSTER("", RUNS("ocf:heartbeat:IPaddr2", "Started", "1"))).busy);
	assert_true(cluster_of(CLUSTER("", "<group><resource role='Stopping'/></group>")).busy);
}

TEST(node_states_are_read_and_remote_nodes_are_ignored)
{
	struct pacemaker_nodes nodes =
		nodes_of(CLUSTER("<node id='1' online='true' standby='false'/>"
				 "<node id='2' online='true' standby='true'/>"
				 "<node id='3' online='false' unclean='true'/>"
				 "<node id='4th' online='true'/>",
				 ""));

	is(nodes.online, qd_bit(1) | qd_bit(2));
	is(nodes.standby, qd_bit(2));
	is(nodes.unclean, qd_bit(3));
	is(pacemaker_cluster_read("not connected", 13, NULL, &(struct pacemaker_cluster){ 0 }),
	   -EBADMSG);
}

TEST(fence_devices_and_unpromoted_clone_instances_are_not_services)
{
	is(nodes_of(CLUSTER("", RUNS("stonith:fence_ipmilan", "Started", "1") "<group>" RUNS(
					"systemd:httpd", "Started", "2") "</group>"))
		   .serving,
	   qd_bit(2));
	is(nodes_of(CLUSTER("", "<clone>" RUNS("ocf:linbit:drbd", "Promoted", "1")
					RUNS("ocf:linbit:drbd", "Unpromoted", "2") "</clone>"))
		   .serving,
	   qd_bit(1));
	is(nodes_of(CLUSTER("", "<clone><group>" RUNS("ocf:pacemaker:controld", "Started",
						      "1") "</group></clone>"))
		   .serving,
	   0);
}

TEST(promoted_instances_are_counted_for_each_node)
{
	const struct pacemaker_nodes nodes = nodes_of(CLUSTER(
		"", "<clone>" RUNS("ocf:linbit:drbd", "Promoted", "1")
			    RUNS("ocf:linbit:drbd", "Unpromoted", "2") "</clone><clone>" RUNS(
				    "ocf:heartbeat:mysql", "Master", "1") "</clone>"));

	is(nodes.promoted[0], 2);
	is(nodes.promoted[1], 0);
}

TEST(promoted_instance_in_a_bundle_counts_for_its_host)
{
	const struct pacemaker_nodes nodes = nodes_of(CLUSTER(
		"", "<bundle><replica>" RUNS("ocf:heartbeat:redis", "Promoted", "redis-0")
			    RUNS("ocf:heartbeat:podman", "Started", "2") "</replica></bundle>"));

	is(nodes.promoted[1], 1);
}

#define OPTIONS(attributes)                                       \
	"<pacemaker-result><summary><cluster_options " attributes \
	"/></summary><nodes/></pacemaker-result>"

TEST(fencing_settings_are_read_under_the_names_of_pacemaker_2_and_3)
{
	assert_true(cluster_of(OPTIONS("stonith-enabled='false'")).fencing_disabled);
	assert_true(cluster_of(OPTIONS("fencing-enabled='false'")).fencing_disabled);
	assert_false(cluster_of(OPTIONS("stonith-enabled='true'")).fencing_disabled);
	assert_true(cluster_of(OPTIONS("maintenance-mode='true'")).maintenance_mode);
	assert_false(cluster_of(OPTIONS("maintenance-mode='false'")).maintenance_mode);
}
