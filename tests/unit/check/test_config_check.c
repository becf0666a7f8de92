/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests that `qdisk-tool check` reports each known mistake under its name, and nothing else. */
#include "../expected.h"
#include "check_fixture.h"

static const struct check_finding *find_name(const char *name)
{
	for (unsigned i = 0; i < report.count; i++) {
		if (strcmp(report.finding[i].name, name) == 0)
			return &report.finding[i];
	}
	return NULL;
}

/* Compare the wording of all findings. The path of the temporary file varies, so omit it. */
static void assert_wording(void)
{
	for (const struct check_finding *c = report.finding; c < report.finding + report.count;
	     c++) {
		const char *path = strstr(c->text, conf_path);

		(void)fprintf(output(), "%s: %s\n  remedy: %s\n", c->name,
			      path ? path + strlen(conf_path) : c->text,
			      c->remedy[0] ? c->remedy : "none");
	}
	output_is_expected("findings.txt");
}

/*
 * Assert that every finding has this name; there may be several, such as one per node. The first
 * must have the given severity and contain `text`.
 */
static void assert_only(const char *name, enum qd_severity severity, const char *text)
{
	check_configuration(&inputs, &report);
	for (unsigned i = 0; i < report.count; i++) {
		if (strcmp(report.finding[i].name, name) != 0)
			fail_msg("%s: besides %s: %s", name, report.finding[i].name,
				 report.finding[i].text);
	}
	if (!find_name(name) || !strstr(find_name(name)->text, text))
		fail_msg("no %s that says \"%s\"", name, text);
	assert_int_equal(find_name(name)->severity, severity);
	assert_int_equal(report.errors > 0, severity == QD_SEV_ERROR);
	assert_true(strcmp(name, "parameters") == 0 || strcmp(name, "notice") == 0 ||
		    find_name(name)->remedy[0]);
	assert_wording();
}

TEST(good_configuration_has_no_findings)
{
	good();
	check_configuration(&inputs, &report);
	if (report.count)
		fail_msg("%s: %s", report.finding[0].name, report.finding[0].text);
	assert_int_equal(report.errors + report.warnings, 0);
}

/* ---- Mistakes in the configuration file ---- */

#define TOTEM	 "<totem token=\"21000\"/>"
#define WATCHDOG "watchdog=\"/dev/watchdog\" "

static const struct row {
	const char *name;
	enum qd_severity severity;
	const char *text, *inside;
} rows[] = {
	{ "parameters", QD_SEV_ERROR, "too slow for configured token timeout",
	  "<totem token=\"20500\"/>" NODES("") QUORUMD(WATCHDOG "master_wait=\"9\"", PING) },
	{ "parameters", QD_SEV_WARNING, "Master-wins mode disabled",
	  TOTEM NODES("") QUORUMD(WATCHDOG "master_wins=\"1\"", PING) },
	{ "parameters", QD_SEV_WARNING, "label is also set",
	  TOTEM NODES("") QUORUMD(WATCHDOG "device=\"/dev/sdb\"", PING) },
	{ "parameters", QD_SEV_ERROR, "remove the attribute",
	  "<cman expected_votes=\"2\"/>" TOTEM NODES("") QUORUMD(WATCHDOG, PING) },
	{ "notice", QD_SEV_INFO, "two_node=\"1\" is ignored",
	  "<cman two_node=\"1\"/>" TOTEM NODES("") QUORUMD(WATCHDOG, PING) },
	{ "notice", QD_SEV_INFO, "two_node=\"1\" and expected_votes=\"1\" are ignored",
	  "<cman two_node=\"1\" expected_votes=\"1\"/>" TOTEM NODES("") QUORUMD(WATCHDOG, PING) },
	{ "notice", QD_SEV_INFO, "use_uptime=\"0\" has no effect",
	  TOTEM NODES("") QUORUMD(WATCHDOG "use_uptime=\"0\"", PING) },
	{ "token-guide", QD_SEV_INFO, "does not exceed twice heartbeat_timeout (20000 ms)",
	  "<totem token=\"20000\"/>" NODES("") QUORUMD(WATCHDOG, PING) },
	{ "node-votes", QD_SEV_WARNING, "node n1 has 2 votes",
	  TOTEM NODES("votes=\"2\"") QUORUMD(WATCHDOG "outage_mode=\"0\"", PING) },
	{ "parameters", QD_SEV_WARNING, "a master on which it fails takes up to 34000 ms",
	  TOTEM NODES("")
		  QUORUMD(WATCHDOG, "<heuristic program=\"true\" interval=\"2\" tko=\"15\"/>") },
	{ "ping-deadline", QD_SEV_WARNING, "without -w, ping",
	  TOTEM NODES("") QUORUMD(WATCHDOG, "<heuristic program=\"ping -c1 r\"/>") },
	{ "ping-ttl", QD_SEV_WARNING, "-t sets the time to live",
	  TOTEM NODES("")
		  QUORUMD(WATCHDOG, "<heuristic program=\"/usr/bin/ping -c1 -t1 -w1 r\"/>") },
	{ "reboot", QD_SEV_WARNING, "reboot is disabled",
	  TOTEM NODES("") QUORUMD(WATCHDOG "reboot=\"0\"", PING) },
	{ "allow-kill", QD_SEV_WARNING, "allow_kill is disabled",
	  TOTEM NODES("") QUORUMD(WATCHDOG "allow_kill=\"0\"", PING) },
	{ "no-fencing", QD_SEV_WARNING, "node n2 has no fence method",
	  TOTEM "<clusternodes>" NODE(
		  "n1", "1",
		  "") "<clusternode name=\"n2\" nodeid=\"2\"/></clusternodes>"
		      "<fencedevices><fencedevice name=\"d\" agent=\"fence_x\"/></fencedevices>" QUORUMD(
			      WATCHDOG, PING) },
	{ "sole-survivor", QD_SEV_WARNING, "too few votes (1, while the nodes have 3)",
	  TOTEM "<clusternodes>" NODE("n1", "1", "") NODE("n2", "2", "") NODE(
		  "n3", "3",
		  "") "</clusternodes>"
		      "<fencedevices><fencedevice name=\"d\" agent=\"fence_x\"/></fencedevices>" QUORUMD(
			      WATCHDOG, PING) },
	{ "device-votes", QD_SEV_WARNING, "disk has 2 votes and the 2 nodes have 2",
	  TOTEM NODES("") "<quorumd label=\"l\" interval=\"1\" tko=\"10\" votes=\"2\" " WATCHDOG
			  ">" PING "</quorumd>" },
};

TEST(check_reports_each_configuration_mistake_separately)
{
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		gather(rows[i].inside);
		assert_only(rows[i].name, rows[i].severity, rows[i].text);
	}
}

CASE(check_does_not_mistake_other_programs_for_ping, NULL,
     gather(TOTEM NODES("")
		    QUORUMD(WATCHDOG, "<heuristic program=\"qdisk-ping r\"/><heuristic "
				      "program=\"/x/fping r\"/><heuristic program=\"pingpong\"/>")),
     check_configuration(&inputs, &report), is(report.count, 0))

/* ---- Problems of the host and the quorum disk ---- */

TEST(check_reports_an_error_if_the_disk_is_not_truly_shared)
{
	static const struct {
		enum check_kind kind;
		const char *text;
	} kinds[] = { { CHECK_DRBD, "DRBD" },
		      { CHECK_MD, "md array" },
		      { CHECK_MIRROR, "LVM mirror" },
		      { CHECK_NETWORK_FILE, "network or FUSE file system" } };

	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
		good();
		inputs.disk.kind = kinds[i].kind;
		assert_only("disk-kind", QD_SEV_ERROR, kinds[i].text);
	}
}

TEST(check_warns_of_an_unsuitable_io_scheduler)
{
	static const char *const fine[] = { "", "none", "mq-deadline" };

	good();
	(void)snprintf(inputs.disk.scheduler, sizeof(inputs.disk.scheduler), "bfq");
	assert_only("disk-scheduler", QD_SEV_WARNING, "uses the I/O scheduler bfq");
	for (size_t i = 0; i < 3; i++) {
		(void)snprintf(inputs.disk.scheduler, sizeof(inputs.disk.scheduler), "%s", fine[i]);
		check_configuration(&inputs, &report);
		assert_int_equal(report.count, 0);
	}
}

TEST(check_warns_if_multipath_queues_io_for_too_long)
{
	good();
	inputs.disk.queue = CHECK_QUEUE_FOREVER;
	assert_only("multipath-queue", QD_SEV_WARNING, "indefinitely");
	inputs.disk.queue = CHECK_QUEUE_LIMITED;
	inputs.disk.queue_ms = 8001;
	assert_only("multipath-queue", QD_SEV_WARNING, "stalls for more than 8000 ms");
	inputs.disk.queue_ms = 8000;
	check_configuration(&inputs, &report);
	assert_int_equal(report.count, 0);
}

TEST(check_warns_if_nvme_failover_takes_too_long)
{
	good();
	inputs.disk.nvme_keep_alive_s = 5;
	assert_only("nvme-failover", QD_SEV_WARNING, "about 15 s (keep-alive timeout 5 s)");
	inputs.disk.nvme_keep_alive_s = 2;
	check_configuration(&inputs, &report);
	assert_int_equal(report.count, 0);
}

TEST(check_reports_an_error_if_the_disk_is_too_small_foreign_or_missing)
{
	good();
	inputs.disk.label.capacity = 1;
	assert_only("disk-capacity", QD_SEV_ERROR,
		    "node IDs 1 to 1 only, but node ID 2 is configured");
	good();
	(void)snprintf(inputs.disk.label.cluster, sizeof(inputs.disk.label.cluster), "other");
	corosync.known = true; /* the parameters are not validated again */
	(void)snprintf(corosync.cluster, sizeof(corosync.cluster), "c");
	assert_only("disk-cluster", QD_SEV_ERROR,
		    "belongs to cluster 'other', but this node is in cluster 'c'");
	good();
	inputs.disk.known = false;
	(void)snprintf(inputs.disk.error, sizeof(inputs.disk.error), "no device has the label 'l'");
	assert_only("disk-unavailable", QD_SEV_ERROR, "no device has the label 'l'");
}

CASE(check_reports_an_error_if_the_disk_has_a_partition_table, NULL, good(),
     (void)snprintf(inputs.disk.content, sizeof(inputs.disk.content), "dos partition table"),
     assert_only("disk-shared", QD_SEV_ERROR, "also contains dos partition table"))

CASE(check_reports_an_error_if_a_node_name_resolves_to_loopback, NULL, good(),
     inputs.loopback_name = "n1", inputs.loopback_address = "127.0.1.1",
     assert_only("node-loopback", QD_SEV_ERROR,
		 "/etc/hosts: n1 resolves to the loopback address 127.0.1.1"))

TEST(check_reports_an_error_if_a_watchdog_is_configured_while_sbd_runs)
{
	good();
	corosync.sbd_watchdog_ms = 60000;
	assert_only("watchdog-shared", QD_SEV_ERROR, "both sbd and qdiskd");
	config.watchdog[0] = '\0';
	check_configuration(&inputs, &report);
	assert_int_equal(report.count, 0);
}

CASE(check_reports_an_error_if_sync_timeout_exceeds_the_sbd_watchdog_timeout, NULL, good(),
     config.watchdog[0] = '\0', corosync.sbd_watchdog_ms = 5000,
     (void)qd_params_resolve(&config, &corosync, &params, &param_findings),
     assert_only("parameters", QD_SEV_ERROR, "exceeds sbd's watchdog timeout (5000 ms)"))

TEST(check_accepts_a_disabled_reboot_only_with_the_health_agent)
{
	good();
	config.reboot = 0;
	assert_only("reboot", QD_SEV_WARNING, "reboot is disabled");
	inputs.may_use_health = true;
	check_configuration(&inputs, &report);
	assert_int_equal(report.count, 0);
}

TEST(check_reports_pacemaker_with_fencing_disabled)
{
	good();
	inputs.stonith_off = true; /* irrelevant without Pacemaker */
	check_configuration(&inputs, &report);
	assert_int_equal(report.count, 0);
	inputs.pacemaker = true;
	assert_only("stonith-off", QD_SEV_WARNING, "stonith-enabled is false");
}

/* Pacemaker would ask qdiskd to fence a dead node, and qdiskd would ask Pacemaker, in a loop. */
TEST(check_reports_an_error_if_pacemaker_and_qdiskd_delegate_fencing_to_each_other)
{
	good();
	inputs.pacemaker = inputs.fence_qdisk = true;
	check_configuration(&inputs, &report);
	assert_int_equal(report.count, 0); /* qdiskd uses the fence methods in cluster.conf */
	config.fence = QD_FENCE_PACEMAKER;
	assert_only("fence-circle", QD_SEV_ERROR, "qdiskd passes them back to Pacemaker");
	config.fence = QD_FENCE_AUTO;
	for (uint32_t i = 0; i < config.node_count; i++)
		config.node[i].method_count = 0;
	assert_only("fence-circle", QD_SEV_ERROR, "qdiskd passes them back to Pacemaker");
	inputs.fence_qdisk = false;
	check_configuration(&inputs, &report);
	assert_int_equal(report.count, 0);
}

/* Make this line of a helper program the only finding about the host. */
static void host_reports(const char *line)
{
	static struct check_report host;

	memset(&host, 0, sizeof(host));
	check_add_record(&host, line);
	inputs.host = &host;
}

TEST(check_turns_the_output_of_the_agent_check_into_findings)
{
	good();
	host_reports("error\tagent-missing\tf:3: node n1: agent fence_x: TEXT\tR");
	assert_only("agent-missing", QD_SEV_ERROR, "f:3: node n1: agent fence_x: TEXT");
	assert_string_equal(find_name("agent-missing")->text, "f:3: node n1: agent fence_x: TEXT");
	assert_string_equal(find_name("agent-missing")->remedy, "R");
	host_reports("warning\tagent-attribute\tTEXT; remedy: part of the text\tR");
	assert_only("agent-attribute", QD_SEV_WARNING, "TEXT; remedy: part of the text");
	assert_string_equal(find_name("agent-attribute")->remedy, "R");
	host_reports("error\tagent-missing\tno remedy given");
	check_configuration(&inputs, &report);
	assert_int_equal(report.errors, 1);
	assert_string_equal(find_name("agent-missing")->text, "no remedy given");
	host_reports("what is this");
	check_configuration(&inputs, &report);
	assert_string_equal(report.finding[0].text, "what is this");
	assert_int_equal(report.warnings, 1);
}

CASE(check_warns_of_missing_fencing_without_cluster_conf_and_pacemaker, NULL, good(),
     config.corosync_conf_only = true, config.node_count = 0,
     assert_only("no-fencing", QD_SEV_WARNING, "qdiskd has no fence device"),
     inputs.pacemaker = true, check_configuration(&inputs, &report), is(report.count, 0))

CASE(check_accepts_the_defaults_without_cluster_conf_if_they_are_explicit, NULL, good(),
     config.corosync_conf_only = true, config.node_count = 0, inputs.pacemaker = true,
     config.reboot = config.allow_kill = 0, check_configuration(&inputs, &report),
     is(report.count, 0))

TEST(check_names_a_fence_delay_that_is_shorter_than_the_default)
{
	good();
	config.corosync_conf_only = inputs.pacemaker = params.outage_mode = true;
	config.node_count = 0;
	check_configuration(&inputs, &report);
	is(report.count, 0);
	params.fence_delay_ms = 5000;
	assert_only("fence-margin", QD_SEV_WARNING, "fence_delay is 5000 ms");
	params.outage_mode = false;
	check_configuration(&inputs, &report);
	is(report.count, 0);
}

/* Its HA manager fences, and owns the watchdog. */
TEST(check_advises_no_fencing_on_proxmox)
{
	good();
	corosync.proxmox = true;
	config.watchdog[0] = '\0';
	config.fence = QD_FENCE_OFF;
	(void)qd_params_resolve(&config, &corosync, &params, &param_findings);
	check_configuration(&inputs, &report);
	assert_int_equal(report.count, 0);
	config.fence = QD_FENCE_AUTO;
	(void)qd_params_resolve(&config, &corosync, &params, &param_findings);
	config.corosync_conf_only = true;
	config.node_count = 0;
	assert_only("parameters", QD_SEV_WARNING, "qdisk-tool set fence=none");
}

/* Findings that do not fit in the report must still be counted, and must not overflow it. */
TEST(check_counts_findings_that_do_not_fit_in_the_report)
{
	static struct qd_findings many;

	good();
	many.count = QD_FINDINGS_MAX;
	for (unsigned i = 0; i < many.count; i++)
		many.finding[i].severity = QD_SEV_ERROR;
	inputs.findings = &many;
	config.notice_count = QD_NOTICES_MAX;
	config.heuristic_count = QD_HEURISTICS_MAX;
	for (unsigned i = 0; i < QD_HEURISTICS_MAX; i++)
		config.heuristic[i] = (struct qd_heuristic){
			.program = "ping -t", .score = 1, .interval_ms = 20000, .tko = 9
		};
	check_configuration(&inputs, &report);
	assert_int_equal(report.count, CHECK_FINDINGS_MAX);
	assert_int_equal(report.errors, QD_FINDINGS_MAX);
	assert_int_equal(report.warnings, 2 * QD_HEURISTICS_MAX);
}
