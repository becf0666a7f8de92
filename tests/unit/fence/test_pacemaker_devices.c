/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of the one answer to "can Pacemaker on this node fence that node"
 * (io/fence/pacemaker_devices.c). Scripts stand in for the fencer; tests/integration/cluster has
 * the same cases with the real one.
 */
#include "agent_fixture.h"

#define FOR(node)      NVPAIR("pcmk_host_list", node)
#define POWER(id)      DEVICE(id, "fence_test", FOR("n2") NVPAIR("ip", id))
#define LEVEL(devices) "<fencing-level id='l' target='n2' devices='" devices "'/>"
#define PATTERN(pattern, devices) \
	"<fencing-level id='l' target-pattern='" pattern "' devices='" devices "'/>"
#define KEYS(node)	 DEVICE("keys-" node, "fence_scsi", FOR(node))
#define SHORT_TIMEOUT_MS 2000u

/* The fencer lists the devices in the file "list-NODE", and prints the file "xml" as its history. */
static const char stonith_script[] =
	"#!/bin/sh\n"
	"cd \"${0%/*}\"\n"
	"[ ! -e stopped ] || exit 121\n"
	"case $* in\n"
	"--list*) [ ! -e unlisted ] || exit 124\n"
	"  tr ' ' '\\n' <\"list-$2\"; echo; echo 'some fence devices found';;\n"
	"*--history*) echo \"<r>$(cat xml)</r>\";;\n"
	"esac\n";

/* A query exits with the status in the file "status-DEVICE", or with 0. "hang" never ends, and "slow"
 * succeeds too late for a probe. */
static const char query_script[] = "#!/bin/sh\n"
				   "cd \"${0%/*}\"\n"
				   "echo \"$*\" >>calls\n"
				   "status=$(cat \"status-$2\") || exit 0\n"
				   "[ $status != hang ] || exec sleep 600\n"
				   "[ $status != slow ] || exec sleep 4.1\n"
				   "exit $status\n";

static bool node_runs;

static bool heartbeat(const struct fence_task *task, struct fence_heartbeat *ret)
{
	static uint64_t sequence;

	(void)task;
	sequence++;
	*ret = (struct fence_heartbeat){ .incarnation = 1, .sequence = sequence };
	return node_runs;
}

static void setup(void)
{
	agents_setup();
	tools_fake();
	file("stonith_admin", 0755, stonith_script);
	file("qdisk-fencer-client", 0755, query_script);
	file("ping", 0755, "#!/bin/sh\ntest -e \"${0%/*}/pings-$5\"\n");
	file("fence_scsi", 0755, "#!/bin/sh\n" METADATA(ACTION("status")));
	file("xml", 0644, "");
	file("list-n1", 0644, "");
	plan(&config, 2, "");
	node_runs = true;
}

static void cluster(const char *resources, const char *listed, const char *levels)
{
	char text[2048];

	/* The closing tag ends the resources, and the last one opens an empty section. */
	(void)snprintf(text, sizeof(text),
		       "%s</resources><fencing-topology>%s</fencing-topology><resources>",
		       resources, levels);
	cib_write("", text);
	file("list-n2", 0644, listed);
}

static struct fence_session *session(void)
{
	struct fence_session *s = session_for(2);

	notes[0] = '\0';
	s->heartbeat = heartbeat;
	return s;
}

static enum fence_outcome test(void)
{
	return fence_pacemaker_test(session());
}

/* Return the last result of the probe, or "" if it has sent none. */
static const char *probe(void)
{
	const char *last;

	(void)fence_probe_device(session());
	if (notes[0])
		notes[strlen(notes) - 1] = '\0';
	last = strrchr(notes, '\n');
	return last ? last + 1 : notes;
}

#define CAN_FENCE "16384 "

static void bmc_and_two_pdus(void)
{
	setup();
	cluster(POWER("bmc") POWER("pdu1") POWER("pdu2") POWER("unused"), "bmc pdu1 pdu2 unused",
		LEVEL("bmc") LEVEL("pdu1,pdu2"));
}

static void one_bmc(void)
{
	setup();
	cluster(POWER("bmc"), "bmc", "");
}

TEST(script_without_a_declaration_is_queried, one_bmc)
{
	file("metadata", 0755, "#!/bin/sh\n" METADATA(POWER_ACTIONS));
	file("fence_test", 0755, "#!/bin/sh\nexec \"${0%/*}/metadata\"\n");
	is(test(), FENCE_SUCCEEDED);
	has(calls(), "query bmc");
}

/* Return true if the test asks a device of this type for the node's status. */
static bool is_queried(const char *type)
{
	char device[512];

	(void)snprintf(device, sizeof(device), DEVICE("pdu", "%s", FOR("n2")), type);
	cluster(device, "pdu", "");
	file("calls", 0644, "");
	(void)test();
	return strstr(calls(), "query pdu") != NULL;
}

/* The type must be the name of a program in /usr/sbin. The test's own directory comes first in PATH. */
TEST(script_of_any_name_is_queried_only_if_it_lists_status, setup)
{
	file("chroot", 0755, "#!/bin/sh\n" METADATA(ACTION("reboot") ACTION("monitor")));
	assert_false(is_queried("chroot"));
	has(notes, "pdu (chroot) NOT TESTED");
	file("chroot", 0755, "#!/bin/sh\n" METADATA(POWER_ACTIONS));
	assert_true(is_queried("chroot"));
}

TEST(script_without_the_parameter_action_is_not_queried, setup)
{
	file("fence_test", 0755,
	     "#!/bin/sh\necho '<resource-agent><actions>" POWER_ACTIONS
	     "</actions></resource-agent>'");
	assert_false(is_queried("fence_test"));
}

CASE(type_that_is_a_path_is_not_queried, setup, assert_false(is_queried("../local/bin/pdu")),
     has(notes, "pdu (?) NOT TESTED"))
CASE(linux_ha_plugins_are_queried, setup, assert_true(is_queried("external/ipmi")),
     assert_true(is_queried("apcmaster")))

/* ---- Levels ---- */

TEST(devices_of_all_levels_are_asked_through_the_fencer, bmc_and_two_pdus)
{
	is(test(), FENCE_SUCCEEDED);
	has(notes, "n2: pdu2 (fence_test) answers, the node is on\n");
	has(calls(), "query bmc n2 30\n");
	lacks(calls(), "unused");
	lacks(calls(), "action=");
}

CASE(device_that_is_too_slow_for_a_probe_passes_with_a_remark, one_bmc,
     file("status-bmc", 0644, "slow"), is(test(), FENCE_SUCCEEDED),
     has(notes, "the node is on, but it needed more than 4 s"))
CASE(broken_first_level_is_lost_redundancy, bmc_and_two_pdus, file("status-bmc", 0644, "1"),
     is(test(), FENCE_DEGRADED), has(notes, "bmc (fence_test) FAILS"),
     assert_string_equal(probe(), CAN_FENCE FENCE_PROBE_ANSWER))
CASE(level_needs_all_of_its_devices, bmc_and_two_pdus, file("status-bmc", 0644, "1"),
     file("status-pdu2", 0644, "1"), is(test(), FENCE_FAILED),
     assert_string_equal(probe(), "0 " FENCE_PROBE_NO_ANSWER))
CASE(device_that_the_local_fencer_cannot_use_fails_its_level, bmc_and_two_pdus,
     file("list-n2", 0644, "pdu1"), is(test(), FENCE_FAILED), has(notes, "cannot use it"))
CASE(each_matching_pattern_needs_a_level_that_works, setup,
     cluster(POWER("a") POWER("b") POWER("c"), "a b c",
	     PATTERN("n.*", "a") PATTERN("n[12]", "b") PATTERN("n.*", "c")),
     file("status-a", 0644, "1"), is(test(), FENCE_DEGRADED), file("status-a", 0644, "0"),
     file("status-b", 0644, "1"), is(test(), FENCE_FAILED))
CASE(level_with_a_heuristic_is_not_known_to_work, setup,
     cluster(DEVICE("h", "fence_heuristics_ping", "") POWER("a"), "h a", LEVEL("h,a")),
     is(test(), FENCE_UNDEFINED), assert_string_equal(probe(), CAN_FENCE FENCE_PROBE_ANSWER))
CASE(level_of_another_node_is_no_substitute, setup,
     cluster(POWER("a") POWER("b"), "a b",
	     LEVEL("a") "<fencing-level id='m' target='n1' devices='b'/>"),
     file("status-a", 0644, "1"), is(test(), FENCE_FAILED))
CASE(any_device_suffices_without_levels, setup, cluster(POWER("a") POWER("b"), "a b", ""),
     file("status-a", 0644, "1"), is(test(), FENCE_DEGRADED), file("status-b", 0644, "1"),
     is(test(), FENCE_FAILED))
CASE(kdump_is_no_substitute_for_a_broken_device, setup,
     cluster(DEVICE("dump", "fence_kdump", "") POWER("bmc"), "dump bmc",
	     LEVEL("dump") LEVEL("bmc")),
     is(test(), FENCE_SUCCEEDED), file("status-bmc", 0644, "1"), is(test(), FENCE_FAILED),
     lacks(calls(), "query dump"))

/* fence_kdump fails for a node that has not crashed, and the fencer then abandons the level. */
CASE(level_with_kdump_does_not_fence_a_running_node, setup,
     cluster(DEVICE("dump", "fence_kdump", "") POWER("bmc"), "dump bmc", LEVEL("dump,bmc")),
     is(test(), FENCE_FAILED), assert_string_equal(probe(), "0 " FENCE_PROBE_NO_ANSWER),
     cluster(DEVICE("dump", "fence_kdump", "") POWER("bmc"), "dump bmc",
	     LEVEL("dump,bmc") LEVEL("bmc")),
     is(test(), FENCE_SUCCEEDED))

/* The fencer has a clone's device under two IDs on a node that runs an instance, and else only under
 * the second. */
CASE(cloned_device_is_one_device, setup, cluster(POWER("pdu"), "pdu pdu:0", ""),
     is(test(), FENCE_SUCCEEDED), lacks(notes, "pdu:0"), file("status-pdu", 0644, "1"),
     is(test(), FENCE_FAILED), assert_string_equal(probe(), "0 " FENCE_PROBE_NO_ANSWER))
CASE(cloned_device_is_asked_where_no_instance_runs, setup, cluster(POWER("pdu"), "pdu:0", ""),
     is(test(), FENCE_SUCCEEDED), has(calls(), "query pdu:0 n2 "))

static void methods_fail(void)
{
	config.node_count = 0;
	plan(&config, 2, "!missing=1");
}

CASE(pacemakers_own_device_is_probed_if_the_methods_fail, one_bmc, methods_fail(),
     assert_string_equal(probe(), CAN_FENCE FENCE_PROBE_ANSWER))
CASE(fence_qdisk_is_no_substitute_for_methods_that_fail, setup, methods_fail(),
     cluster(DEVICE("f", "fence_qdisk", ""), "f", ""),
     assert_string_equal(probe(), "0 " FENCE_PROBE_NO_ANSWER))

/* ---- What cannot be tested ---- */

CASE(node_without_a_device_cannot_be_fenced, setup, cluster("", "", ""),
     is(test(), FENCE_UNDEFINED), assert_string_equal(probe(), "0 " FENCE_PROBE_NO_DEVICE))
CASE(device_that_is_banned_from_this_node_fails, one_bmc, file("list-n2", 0644, ""),
     is(test(), FENCE_FAILED))
CASE(agent_without_a_status_action_is_not_asked, setup,
     cluster(DEVICE("site", "fence_site", ""), "site", ""), is(test(), FENCE_UNDEFINED),
     has(probe(), "is assumed to work"), lacks(calls(), "query"))
CASE(agent_that_is_not_installed_fails, setup, cluster(DEVICE("f", "fence_nobody", ""), "f", ""),
     is(test(), FENCE_FAILED), has(notes, "not installed"))
CASE(sbd_without_a_watchdog_timeout_fences_nothing, setup,
     cib_write(NVPAIR("have-watchdog", "true") NVPAIR("stonith-watchdog-timeout", "0"), ""),
     file("list-n2", 0644, ""), assert_string_equal(probe(), "0 " FENCE_PROBE_NO_DEVICE))
CASE(watchdog_is_assumed_to_work, setup,
     cib_write(NVPAIR("have-watchdog", "true") NVPAIR("stonith-watchdog-timeout", "10s"), ""),
     file("list-n2", 0644, ""), has(probe(), "is assumed to work"))
CASE(failure_proves_nothing_if_the_node_may_be_off, one_bmc, file("status-bmc", 0644, "1"),
     node_runs = false, is(test(), FENCE_PENDING))
CASE(stopped_pacemaker_cannot_fence, one_bmc, file("stopped", 0644, ""), is(test(), FENCE_PENDING),
     assert_string_equal(probe(), "0 Pacemaker is not running on this node"))
CASE(no_query_starts_while_a_fencing_is_pending, one_bmc,
     file("xml", 0644, "<fence_event action='reboot' status='pending'/>"),
     is(test(), FENCE_PENDING), file("pings-bmc", 0644, ""),
     assert_string_equal(probe(), CAN_FENCE FENCE_PROBE_PING), lacks(calls(), "query"))

/* The daemon reports a dead node's last heartbeat until that node has timed out. */
static bool last_heartbeat(const struct fence_task *task, struct fence_heartbeat *ret)
{
	static unsigned requests;

	(void)task;
	*ret = (struct fence_heartbeat){ .incarnation = 1, .sequence = 7 };
	return ++requests < 6;
}

TEST(device_is_not_blamed_if_its_node_dies_during_the_test, one_bmc)
{
	struct fence_session *s = session();

	s->heartbeat = last_heartbeat;
	file("status-bmc", 0644, "3");
	is(fence_pacemaker_test(s), FENCE_PENDING);
	has(calls(), "query bmc n2 ");
}

/* ---- Devices that are slow or hang ---- */

TEST(test_ends_if_the_fencer_never_answers_a_query, one_bmc)
{
	file("status-bmc", 0644, "hang");
	fence.defaults.base_timeout_ms = 2 * SHORT_TIMEOUT_MS;
	is(test(), FENCE_FAILED);
	has(notes, "did not answer in time");
}

CASE(probe_does_not_wait_for_a_hung_level_if_another_works, bmc_and_two_pdus,
     file("status-bmc", 0644, "hang"), assert_string_equal(probe(), CAN_FENCE FENCE_PROBE_ANSWER),
     has(calls(), "query pdu1 n2 4\n"))
CASE(reply_to_a_ping_stands_if_the_login_is_too_slow, one_bmc, file("status-bmc", 0644, "124"),
     assert_string_equal(probe(), ""), file("pings-bmc", 0644, ""),
     assert_string_equal(probe(), CAN_FENCE FENCE_PROBE_PING))
CASE(reply_to_a_ping_stands_if_the_fencer_gives_no_list, one_bmc, file("unlisted", 0644, ""),
     file("pings-bmc", 0644, ""), assert_string_equal(probe(), CAN_FENCE FENCE_PROBE_PING))
CASE(probe_only_pings_a_device_whose_own_timeout_is_longer, setup,
     cluster(DEVICE("bmc", "fence_test", NVPAIR("ip", "bmc") NVPAIR("pcmk_status_timeout", "60s")),
	     "bmc", ""),
     file("pings-bmc", 0644, ""), assert_string_equal(probe(), CAN_FENCE FENCE_PROBE_PING),
     is(test(), FENCE_SUCCEEDED), lacks(calls(), "query bmc n2 4\n"))
CASE(probe_without_a_login_sends_no_query, one_bmc,
     is(fence_probe_ping(session_for(2)), FENCE_UNDEFINED), lacks(notes, FENCE_PROBE_ANSWER),
     file("pings-bmc", 0644, ""), (void)fence_probe_ping(session_for(2)),
     has(notes, FENCE_PROBE_PING), lacks(calls(), "query"))
CASE(refused_login_replaces_the_reply_to_a_ping, one_bmc, file("status-bmc", 0644, "1"),
     file("pings-bmc", 0644, ""), assert_string_equal(probe(), "0 " FENCE_PROBE_NO_ANSWER),
     has(notes, FENCE_PROBE_PING))

/* ---- The race of a pair without the disk ---- */

static bool answers_race(void)
{
	is(fence_probe_race(session()), FENCE_SUCCEEDED);
	return strstr(notes, CAN_FENCE) != NULL;
}

TEST(race_gives_a_device_its_full_timeout, one_bmc)
{
	assert_true(answers_race());
	has(calls(), "query bmc n2 60\n");
	cluster(DEVICE("bmc", "fence_test", NVPAIR("pcmk_reboot_timeout", "90s")), "bmc", "");
	assert_true(answers_race());
	has(calls(), "query bmc n2 90\n");
	cluster(DEVICE("bmc", "fence_test", NVPAIR("pcmk_status_timeout", "2min")), "bmc", "");
	assert_true(answers_race());
	has(calls(), "query bmc n2 120\n");
}

CASE(device_that_fails_or_times_out_does_not_answer_the_race, one_bmc,
     file("status-bmc", 0644, "1"), assert_false(answers_race()), file("status-bmc", 0644, "124"),
     assert_false(answers_race()))
CASE(off_is_an_answer_only_in_the_race, one_bmc, file("status-bmc", 0644, "3"),
     assert_true(answers_race()), is(test(), FENCE_FAILED),
     assert_string_equal(probe(), "0 " FENCE_PROBE_NO_ANSWER))
CASE(race_does_not_occupy_a_device_that_answers_a_ping, one_bmc, file("pings-bmc", 0644, ""),
     assert_true(answers_race()), lacks(calls(), "query"))
CASE(pending_fencing_does_not_keep_a_device_from_answering_the_race, one_bmc,
     file("xml", 0644, "<fence_event action='reboot' status='pending'/>"),
     assert_true(answers_race()))
CASE(device_that_cannot_be_probed_answers_the_race, setup,
     cluster(DEVICE("site", "fence_site", ""), "site", ""), assert_true(answers_race()),
     cluster(DEVICE("dump", "fence_kdump", ""), "dump", ""), assert_true(answers_race()),
     lacks(calls(), "query"))
CASE(kdump_does_not_answer_for_a_silent_device, setup,
     cluster(DEVICE("dump", "fence_kdump", "") POWER("bmc"), "dump bmc",
	     LEVEL("dump") LEVEL("bmc")),
     file("status-bmc", 0644, "124"), assert_false(answers_race()))

/* ---- Names and reservation keys ---- */

TEST(node_without_a_name_in_corosync_is_tested_under_pacemakers_name, one_bmc)
{
	(void)snprintf(config.node[0].name, sizeof(config.node[0].name), "192.0.2.2");
	is(test(), FENCE_SUCCEEDED);
	has(calls(), "query bmc n2 ");
}

static void reservation_keys(void)
{
	setup();
	cluster(KEYS("n1") KEYS("n2"), "keys-n2", "");
	file("list-n1", 0644, "keys-n1");
}

CASE(own_key_is_checked_through_the_fencer, reservation_keys,
     is(fence_pacemaker_keys(session()), FENCE_SUCCEEDED),
     assert_string_equal(calls(), "query keys-n1 n1 30\n"), file("status-keys-n1", 0644, "1"),
     is(fence_pacemaker_keys(session()), FENCE_REPORTED_OFF), file("status-keys-n1", 0644, "121"),
     is(fence_pacemaker_keys(session()), FENCE_FAILED))
CASE(success_of_fence_scsi_counts_only_if_this_node_has_its_key, reservation_keys,
     is(fence_pacemaker_request(session()), FENCE_CUT_OFF), file("status-keys-n1", 0644, "1"),
     is(fence_pacemaker_request(session()), FENCE_FAILED),
     has(notes, "Pacemaker's success does not count"))

TEST(periodic_test_leaves_a_peers_key_to_that_peer, reservation_keys)
{
	struct fence_session *s = session();

	file("status-keys-n2", 0644, "1");
	s->periodic = true;
	is(fence_pacemaker_test(s), FENCE_UNDEFINED);
	is(test(), FENCE_FAILED);
}
