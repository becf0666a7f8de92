/* Tests that `qdisk-tool check` reports each known mistake under its name, and nothing else. */
#include "check_fixture.h"

static const struct check_finding *find_name(const char *name)
{
	for (unsigned i = 0; i < report.count; i++) {
		if (strcmp(report.finding[i].name, name) == 0)
			return &report.finding[i];
	}
	return NULL;
}

/*
 * Assert that every finding has this name; there may be several, such as one per node. The first
 * must have the given severity and contain `text`.
 */
static void assert_only(const char *name, enum qd_severity severity, const char *text)
{
	check_judge(&facts, &report);
	for (unsigned i = 0; i < report.count; i++) {
		if (strcmp(report.finding[i].name, name) != 0)
			fail_msg("%s: besides %s: %s", name, report.finding[i].name, report.finding[i].text);
	}
	if (!find_name(name) || !strstr(find_name(name)->text, text))
		fail_msg("no %s that says \"%s\"", name, text);
	assert_int_equal(find_name(name)->severity, severity);
	assert_int_equal(report.errors > 0, severity == QD_SEV_ERROR);
	assert_true(strcmp(name, "law") == 0 || strcmp(name, "notice") == 0 || find_name(name)->remedy[0]);
}

TEST(good_configuration_has_no_findings)
{
	good();
	check_judge(&facts, &report);
	if (report.count)
		fail_msg("%s: %s", report.finding[0].name, report.finding[0].text);
	assert_int_equal(report.errors + report.warnings, 0);
}

/* ---- Mistakes in the configuration file ---- */

#define TOTEM "<totem token=\"21000\"/>"
#define DOG "watchdog=\"/dev/watchdog\" "

static const struct row {
	const char *name;
	enum qd_severity severity;
	const char *text, *inside;
} rows[] = {
	{ "law", QD_SEV_ERROR, "too slow for configured token timeout",
	  "<totem token=\"20500\"/>" NODES("") QUORUMD(DOG "master_wait=\"9\"", PING) },
	{ "law", QD_SEV_WARNING, "Master-wins mode disabled", TOTEM NODES("") QUORUMD(DOG "master_wins=\"1\"", PING) },
	{ "law", QD_SEV_WARNING, "both label and device", TOTEM NODES("") QUORUMD(DOG "device=\"/dev/sdb\"", PING) },
	{ "law", QD_SEV_ERROR, "remedy: leave it out",
	  "<cman expected_votes=\"2\"/>" TOTEM NODES("") QUORUMD(DOG, PING) },
	{ "notice", QD_SEV_INFO, "two_node=\"1\" is dropped",
	  "<cman two_node=\"1\"/>" TOTEM NODES("") QUORUMD(DOG, PING) },
	{ "notice", QD_SEV_INFO, "two_node=\"1\" and expected_votes=\"1\" are dropped",
	  "<cman two_node=\"1\" expected_votes=\"1\"/>" TOTEM NODES("") QUORUMD(DOG, PING) },
	{ "notice", QD_SEV_INFO, "use_uptime=\"0\" has no effect", TOTEM NODES("") QUORUMD(DOG "use_uptime=\"0\"", PING) },
	{ "token-guide", QD_SEV_INFO, "not above 2 * interval * tko = 20000 ms",
	  "<totem token=\"20000\"/>" NODES("") QUORUMD(DOG, PING) },
	{ "node-votes", QD_SEV_WARNING, "node 1 has 2 votes", TOTEM NODES("votes=\"2\"") QUORUMD(DOG, PING) },
	{ "law", QD_SEV_WARNING, "a failure moves the mastership after up to 49000 ms",
	  TOTEM NODES("") QUORUMD(DOG, "<heuristic program=\"true\" interval=\"2\" tko=\"15\"/>") },
	{ "ping-deadline", QD_SEV_WARNING, "without -w ping",
	  TOTEM NODES("") QUORUMD(DOG, "<heuristic program=\"ping -c1 r\"/>") },
	{ "ping-ttl", QD_SEV_WARNING, "-t of ping is the time to live",
	  TOTEM NODES("") QUORUMD(DOG, "<heuristic program=\"/usr/bin/ping -c1 -t1 -w1 r\"/>") },
	{ "reboot", QD_SEV_WARNING, "reboot is off", TOTEM NODES("") QUORUMD(DOG "reboot=\"0\"", PING) },
	{ "allow-kill", QD_SEV_WARNING, "allow_kill is off", TOTEM NODES("") QUORUMD(DOG "allow_kill=\"0\"", PING) },
	{ "no-watchdog", QD_SEV_INFO, "no watchdog", TOTEM NODES("") QUORUMD("", PING) },
	{ "no-fencing", QD_SEV_WARNING, "node n2 has no fence method",
	  TOTEM "<clusternodes>" NODE("n1", "1", "") "<clusternode name=\"n2\" nodeid=\"2\"/></clusternodes>"
	  "<fencedevices><fencedevice name=\"d\" agent=\"fence_x\"/></fencedevices>" QUORUMD(DOG, PING) },
	{ "last-man", QD_SEV_WARNING, "with 1 votes of the device and 3 of the nodes",
	  TOTEM "<clusternodes>" NODE("n1", "1", "") NODE("n2", "2", "") NODE("n3", "3", "") "</clusternodes>"
	  "<fencedevices><fencedevice name=\"d\" agent=\"fence_x\"/></fencedevices>" QUORUMD(DOG, PING) },
	{ "device-votes", QD_SEV_WARNING, "the device has 2 votes, the 2 nodes have 2",
	  TOTEM NODES("") "<quorumd label=\"l\" interval=\"1\" tko=\"10\" votes=\"2\" " DOG ">" PING "</quorumd>" },
};

TEST(mistakes_in_the_file_are_found_one_by_one)
{
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		gather(rows[i].inside);
		assert_only(rows[i].name, rows[i].severity, rows[i].text);
	}
}

CASE(qdisk_ping_and_other_programs_are_no_ping, NULL, gather(TOTEM NODES("")
		    QUORUMD(DOG, "<heuristic program=\"qdisk-ping r\"/><heuristic "
				 "program=\"/x/fping r\"/><heuristic program=\"pingpong\"/>")),
     check_judge(&facts, &report), is(report.count, 0))

/* ---- Problems of the host and the quorum disk ---- */

TEST(lun_that_is_no_shared_disk_is_an_error)
{
	static const struct {
		enum check_kind kind;
		const char *text;
	} kinds[] = { { CHECK_DRBD, "DRBD" }, { CHECK_MD, "md array" }, { CHECK_MIRROR, "LVM mirror" },
		      { CHECK_NETWORK_FILE, "network or FUSE file system" } };

	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
		good();
		facts.lun.kind = kinds[i].kind;
		assert_only("lun-kind", QD_SEV_ERROR, kinds[i].text);
	}
}

TEST(lun_scheduler_is_told)
{
	static const char *const fine[] = { "", "none", "mq-deadline" };

	good();
	(void)snprintf(facts.lun.scheduler, sizeof(facts.lun.scheduler), "bfq");
	assert_only("lun-scheduler", QD_SEV_WARNING, "its I/O scheduler is bfq");
	for (size_t i = 0; i < 3; i++) {
		(void)snprintf(facts.lun.scheduler, sizeof(facts.lun.scheduler), "%s", fine[i]);
		check_judge(&facts, &report);
		assert_int_equal(report.count, 0);
	}
}

TEST(multipath_that_holds_io_is_told)
{
	good();
	facts.lun.queue = CHECK_QUEUE_FOR_EVER;
	assert_only("multipath-queue", QD_SEV_WARNING, "for ever");
	facts.lun.queue = CHECK_QUEUE_FOR;
	facts.lun.queue_ms = 8001;
	assert_only("multipath-queue", QD_SEV_WARNING, "(tko - 2) * interval = 8000 ms");
	facts.lun.queue_ms = 8000;
	check_judge(&facts, &report);
	assert_int_equal(report.count, 0);
}

TEST(lun_of_others_is_an_error)
{
	good();
	facts.lun.label.capacity = 1;
	assert_only("lun-capacity", QD_SEV_ERROR, "node ids 1 to 1, node 2 is configured");
	good();
	(void)snprintf(facts.lun.label.cluster, sizeof(facts.lun.label.cluster), "other");
	corosync.known = true; /* the parameters are not validated again */
	(void)snprintf(corosync.cluster, sizeof(corosync.cluster), "c");
	assert_only("lun-cluster", QD_SEV_ERROR, "belongs to cluster 'other', this is 'c'");
	good();
	facts.lun.known = false;
	(void)snprintf(facts.lun.error, sizeof(facts.lun.error), "no device has the label 'l'");
	assert_only("lun", QD_SEV_ERROR, "no device has the label 'l'");
}

CASE(lun_that_another_machine_has_partitioned_is_an_error, NULL, good(),
     (void)snprintf(facts.lun.content, sizeof(facts.lun.content), "dos partition table"),
     assert_only("lun-shared", QD_SEV_ERROR, "and over it dos partition table"))

CASE(node_name_on_the_loopback_is_an_error, NULL, good(), facts.loopback_name = "n1",
     facts.loopback_address = "127.0.1.1",
     assert_only("node-loopback", QD_SEV_ERROR, "/etc/hosts: n1 is 127.0.1.1"))

TEST(watchdog_beside_sbd_is_an_error)
{
	good();
	corosync.sbd_watchdog_ms = 60000;
	assert_only("watchdog-shared", QD_SEV_ERROR, "sbd runs here");
	config.watchdog[0] = '\0'; /* with sbd, a missing watchdog is not a finding */
	check_judge(&facts, &report);
	assert_int_equal(report.count, 0);
}

CASE(sync_timeout_beyond_sbds_watchdog_is_an_error, NULL, good(), config.watchdog[0] = '\0',
     corosync.sbd_watchdog_ms = 5000, (void)qd_config_check(&config, &corosync, &params, &laws),
     assert_only("law", QD_SEV_ERROR, "longer than sbd's watchdog timeout of 5000"))

TEST(pacemaker_without_fencing_or_quorum_is_told)
{
	good();
	facts.stonith_off = facts.quorum_ignored = true; /* irrelevant without Pacemaker */
	check_judge(&facts, &report);
	assert_int_equal(report.count, 0);
	facts.pacemaker = true;
	facts.quorum_ignored = false;
	assert_only("stonith-off", QD_SEV_WARNING, "stonith-enabled is false");
	facts.stonith_off = false;
	facts.quorum_ignored = true;
	assert_only("quorum-ignored", QD_SEV_ERROR, "no-quorum-policy is ignore");
}

/* Pacemaker would ask qdiskd to fence a dead node, and qdiskd would ask Pacemaker, in a loop. */
TEST(pacemaker_and_qdiskd_that_ask_each_other_are_an_error)
{
	good();
	facts.pacemaker = facts.fence_qdisk = true;
	check_judge(&facts, &report);
	assert_int_equal(report.count, 0); /* qdiskd uses the fence methods in cluster.conf */
	config.fence = QD_FENCE_PACEMAKER;
	assert_only("fence-circle", QD_SEV_ERROR, "which asks qdiskd, which asks Pacemaker: nothing fences");
	config.fence = QD_FENCE_AUTO;
	for (uint32_t i = 0; i < config.node_count; i++)
		config.node[i].method_count = 0;
	assert_only("fence-circle", QD_SEV_ERROR, "which asks Pacemaker: nothing fences a node");
	facts.fence_agent = true; /* fence_qdisk now has a wrapped agent */
	check_judge(&facts, &report);
	assert_int_equal(report.count, 0);
	facts.fence_qdisk = facts.fence_agent = false;
	check_judge(&facts, &report);
	assert_int_equal(report.count, 0);
}

TEST(pacemaker_that_fences_alone_is_late)
{
	good();
	facts.pacemaker = facts.fence_late = true;
	check_judge(&facts, &report);
	assert_int_equal(report.count, 0); /* qdiskd fences early with its own methods */
	for (uint32_t i = 0; i < config.node_count; i++)
		config.node[i].method_count = 0;
	assert_only("fence-late", QD_SEV_INFO, "only when corosync has its new membership");
}

TEST(lines_about_agents_are_findings)
{
	static struct check_agents agents = { .count = 1 };

	good();
	facts.agents = &agents;
	(void)snprintf(agents.line[0], CHECK_LINE_LEN, "error agent-missing: f:3: node n1: agent fence_x: TEXT; remedy: R");
	assert_only("agent-missing", QD_SEV_ERROR, "f:3: node n1: agent fence_x: TEXT");
	assert_string_equal(find_name("agent-missing")->text, "f:3: node n1: agent fence_x: TEXT");
	assert_string_equal(find_name("agent-missing")->remedy, "R");
	(void)snprintf(agents.line[0], CHECK_LINE_LEN, "warning agent-attribute: TEXT; remedy: R");
	assert_only("agent-attribute", QD_SEV_WARNING, "TEXT");
	(void)snprintf(agents.line[0], CHECK_LINE_LEN, "error agent-missing: no remedy given");
	check_judge(&facts, &report);
	assert_int_equal(report.errors, 1);
	assert_string_equal(find_name("agent-missing")->text, "no remedy given");
	(void)snprintf(agents.line[0], CHECK_LINE_LEN, "what is this");
	check_judge(&facts, &report);
	assert_string_equal(report.finding[0].text, "what is this");
	assert_int_equal(report.warnings, 1);
}

CASE(corosync_conf_alone_has_no_fence_methods, NULL, good(), config.corosync_conf_only = true,
     config.node_count = 0,
     assert_only("no-fencing", QD_SEV_WARNING, "corosync.conf has no fence methods"),
     facts.pacemaker = true, check_judge(&facts, &report), is(report.count, 0))

/* Findings that do not fit in the report must still be counted, and must not overflow it. */
TEST(more_findings_than_fit_are_counted)
{
	static struct qd_findings many;

	good();
	many.count = QD_FINDINGS_MAX;
	for (unsigned i = 0; i < many.count; i++)
		many.finding[i].severity = QD_SEV_ERROR;
	facts.laws = &many;
	config.notice_count = QD_NOTICES_MAX;
	config.heuristic_count = QD_HEURISTICS_MAX;
	for (unsigned i = 0; i < QD_HEURISTICS_MAX; i++)
		config.heuristic[i] = (struct qd_heuristic){ .program = "ping -t", .score = 1, .interval_ms = 20000,
							     .tko = 9 };
	check_judge(&facts, &report);
	assert_int_equal(report.count, CHECK_FINDINGS_MAX);
	assert_int_equal(report.errors, QD_FINDINGS_MAX);
	assert_int_equal(report.warnings, 2 * QD_HEURISTICS_MAX);
}
