/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of fencing through Pacemaker (qdiskd/io/fence/by_pacemaker.c). They use a fake
 * stonith_admin whose output follows Pacemaker 2.1.5.
 */
#include "fence_fixture.h"

/* The fake stonith_admin. It appends its arguments to the file "calls". If the file "absent" exists, it
 * fails as if Pacemaker were not running. An "on" blocks while the file "slow" exists, and
 * fails once if the file "busy" does. */
static const char stonith_script[] =
	"#!/bin/sh\n"
	"cd \"${0%/*}\" || exit 9\n"
	"[ ! -e absent ] || exit 121\n"
	"echo \"$*\" >>calls\n"
	"case $* in\n"
	"*--unfence*) ! rm busy 2>/dev/null || exit 1\n"
	"  : >turning-on; while [ -e slow ]; do sleep 0.05; done; : >turned-on;;\n"
	"esac\n";

static const char agent_script[] = "#!/bin/sh\n"
				   "[ \"$(cat)\" != action=metadata ] || { " METADATA(
					   POWER_ACTIONS) "; exit; }\n"
							  "echo fence_test >>\"${0%/*}/calls\"\n";

static void setup(void)
{
	char path[256];

	test_after(fence_teardown);
	file("stonith_admin", 0755, stonith_script);
	file("fence_test", 0755, agent_script);
	cib_write("", DEVICE("f", "fence_test", ""));
	/* The fake must come first in PATH, because a real stonith_admin may be installed. */
	(void)snprintf(path, sizeof(path), "%s:/usr/bin:/bin", in_dir(""));
	fence_setup(path);
	tools_fake();
	config.fence = QD_FENCE_AUTO;
	config.node_count = 1;
	config.node[0].node_id = 2;
	(void)snprintf(config.node[0].name, sizeof(config.node[0].name), "n2");
}

/* Give node 2 one fence method, which uses the agent fence_test. */
static void with_a_method(void)
{
	struct qd_fence_method *m = &config.node[0].method[0];

	config.node[0].method_count = 1;
	m->device_count = 1;
	(void)snprintf(config.pool + 1, sizeof(config.pool) - 1, "fence_test");
	m->device[0].agent = 1;
	m->device[0].args = 1 + sizeof("fence_test");
	config.pool_used = 2 + sizeof("fence_test");
}

#define begin() task_begin(2, QD_TASK_REQUEST)
#define judge() task_begin(2, QD_TASK_JUDGE)

CASE(own_request_turns_the_node_off_if_pacemaker_wants_that, setup,
     fence_start(&fence, 2, "n2", (struct qd_fence_order){ .task = QD_TASK_REQUEST },
		 /* leave_off */ true),
     ends(QD_FENCE_SUCCESS), has(calls(), "--fence n2 --timeout 60\n"), lacks(calls(), "--reboot"))
CASE(judgment_switches_nothing, setup, judge(), ends(QD_FENCE_SUCCESS),
     assert_string_equal(calls(), ""))
CASE(confirmation_is_no_fencing, setup, task_begin(2, QD_TASK_CONFIRM), turn(1, WAIT_LIMIT_MS),
     assert_string_equal(calls(), "--confirm n2\n"), lacks(notes, "success"))

/* cluster.conf may have fully qualified names while corosync and Pacemaker use short ones. */
CASE(pacemaker_is_asked_by_the_name_that_it_knows, setup,
     (void)snprintf(config.node[0].name, sizeof(config.node[0].name), "n2.example.com"), begin(),
     ends(QD_FENCE_SUCCESS), has(calls(), "--reboot n2 --timeout 60\n"))
/* Pacemaker does not report which device it used, so qdiskd must assume the weakest one. */
CASE(pacemaker_success_is_fabric_fencing_if_a_storage_device_exists, setup,
     cib_write("", DEVICE("f", "fence_test", "") DEVICE("g", "fence_san", "")),
     file("fence_san", 0755, "#!/bin/sh\n" METADATA("<action name=\"on\" automatic=\"1\"/>")),
     begin(), ends(QD_FENCE_FABRIC), has(calls(), "--reboot n2"), judge(), turn(2, WAIT_LIMIT_MS),
     is(done_result, QD_FENCE_FABRIC))
CASE(success_of_an_unknown_device_is_not_power_fencing, setup,
     cib_write("", DEVICE("f", "fence_test", "") DEVICE("g", "fence_nobody", "")), begin(),
     ends(QD_FENCE_FABRIC))
CASE(success_of_a_script_without_a_declaration_is_power_fencing, setup,
     file("metadata", 0755, "#!/bin/sh\n" METADATA(POWER_ACTIONS)),
     file("fence_test", 0755, "#!/bin/sh\nexec \"${0%/*}/metadata\"\n"), begin(),
     ends(QD_FENCE_SUCCESS))
CASE(success_of_a_linux_ha_power_plugin_is_power_fencing, setup,
     cib_write("", DEVICE("f", "external/ipmi", "")), begin(), ends(QD_FENCE_SUCCESS))
CASE(success_of_another_linux_ha_plugin_is_not_power_fencing, setup,
     cib_write("", DEVICE("f", "external/ssh", "")), begin(), ends(QD_FENCE_FABRIC))
CASE(success_with_an_untrusted_agent_does_not_count, setup, file("n2:fence_test", 0644, ""),
     begin(), ends(QD_FENCE_FAILED), has(notes, "Pacemaker's success does not count"))

/* Fence node 2 in a cluster with sbd, with or without quorum. */
static void sbd_fences(enum qd_fence_task task, bool has_quorum)
{
	cib_write(NVPAIR("have-watchdog", "true"), DEVICE("f", "fence_test", ""));
	fence_start(&fence, 2, "n2",
		    (struct qd_fence_order){ .task = task, .has_quorum = has_quorum },
		    /* leave_off */ false);
}

CASE(watchdog_is_power_fencing_for_a_node_with_quorum, setup, sbd_fences(QD_TASK_REQUEST, true),
     ends(QD_FENCE_SUCCESS))
CASE(watchdog_is_not_power_fencing_for_a_node_without_quorum, setup,
     sbd_fences(QD_TASK_JUDGE, false), ends(QD_FENCE_FABRIC))
CASE(node_without_quorum_sends_no_request_that_a_watchdog_could_answer, setup,
     sbd_fences(QD_TASK_REQUEST, false), ends(QD_FENCE_FAILED), lacks(calls(), "--reboot"))
CASE(success_of_network_fencing_is_not_power_fencing, setup,
     cib_write("", DEVICE("f", "fence_test", NVPAIR("network_fencing", "on"))), begin(),
     ends(QD_FENCE_FABRIC))
CASE(success_is_not_power_fencing_if_the_cib_is_unreadable, setup, file("cib.xml", 0644, "<cib>"),
     begin(), ends(QD_FENCE_FABRIC))
CASE(device_of_another_node_does_not_weaken_the_success, setup,
     cib_write("", DEVICE("f", "fence_test", "")
			   DEVICE("g", "fence_nobody", NVPAIR("pcmk_host_list", "n1"))),
     begin(), ends(QD_FENCE_SUCCESS))
CASE(success_of_fence_qdisk_is_only_as_strong_as_the_methods, setup, with_a_method(),
     cib_write("", DEVICE("f", "fence_qdisk", "")), judge(), ends(QD_FENCE_SUCCESS),
     file("fence_test", 0755, "#!/bin/sh\n" METADATA("<action name=\"on\" automatic=\"1\"/>")),
     judge(), turn(2, WAIT_LIMIT_MS), is(done_result, QD_FENCE_FABRIC))
CASE(request_has_pacemakers_own_timeout, setup,
     cib_write(NVPAIR("stonith-timeout", "5min"), DEVICE("f", "fence_test", "")), begin(),
     ends(QD_FENCE_SUCCESS), has(calls(), "--reboot n2 --timeout 300\n"))

/* If corosync.conf has no names, Pacemaker uses the host names. */
CASE(request_uses_pacemakers_name_for_the_node_id, setup, config.node_count = 0,
     fence_start(&fence, 2, "192.0.2.2", (struct qd_fence_order){ .task = QD_TASK_REQUEST },
		 /* leave_off */ false),
     ends(QD_FENCE_SUCCESS), has(calls(), "--reboot n2 "))
CASE(attempt_fails_if_pacemaker_is_stopped, setup, file("absent", 0644, ""), begin(),
     ends(QD_FENCE_FAILED), has(notes, "error not running"))
CASE(fencing_is_undefined_if_pacemaker_has_never_run, setup, file("absent", 0644, ""),
     is(unlink(in_dir("cib.xml")), 0), begin(), ends(QD_FENCE_UNDEFINED))

/* ---- A reboot in halves ---- */

/* An agent of the fence-agents library. */
#define LIBRARY_AGENT                                                                       \
	"#!/bin/sh\n# qdisk: standard fence agent\n"                                        \
	"in=$(cat); case $*$in in *metadata*) echo '<resource-agent name=\"x\">"            \
	"<parameters><parameter name=\"action\"/><parameter name=\"power_timeout\"/>"       \
	"</parameters><actions>" POWER_ACTIONS "</actions></resource-agent>'; exit; esac\n" \
	"echo \"$in\" | grep ^action= >>\"${0%/*}/calls\"\n"

static void halves_begin(const char *devices)
{
	const struct qd_fence_order order = { .task = config.node[0].method_count ? QD_TASK_METHODS
										  : QD_TASK_REQUEST,
					      .answers_early = true };

	file("fence_test", 0755, LIBRARY_AGENT);
	cib_write("", devices);
	fence_start(&fence, 2, "n2", order, /* leave_off */ false);
}

static void idle_await(void)
{
	for (unsigned ms = 0; fence_busy(&fence, 2) && ms < WAIT_LIMIT_MS; ms += 10)
		turn_once(10);
	assert_false(fence_busy(&fence, 2));
}

TEST(waiting_vote_gets_its_result_before_the_node_is_turned_on, setup)
{
	file("slow", 0644, "");
	halves_begin(DEVICE("f", "fence_test", ""));
	ends(QD_FENCE_SUCCESS);
	assert_non_null(strstr(calls(), "--fence n2"));
	assert_true(fence_busy(&fence, 2));

	/* An order to stop must not cancel the second half. */
	wait_for_file("turning-on");
	fence_stop(&fence, 2);
	turn_once(100);
	assert_int_equal(unlink(in_dir("slow")), 0);
	idle_await();
	assert_int_equal(access(in_dir("turned-on"), F_OK), 0);
}

TEST(refused_on_is_requested_again, setup)
{
	file("busy", 0644, "");
	fence.defaults.base_timeout_ms = 12000;
	halves_begin(DEVICE("f", "fence_test", ""));
	ends(QD_FENCE_SUCCESS);
	idle_await();
	assert_int_equal(access(in_dir("turned-on"), F_OK), 0);
	lacks(notes, "switch it on manually");
}

static void expect_whole_reboot(const char *devices)
{
	halves_begin(devices);
	ends(QD_FENCE_SUCCESS);
	assert_non_null(strstr(calls(), "--reboot n2"));
	assert_null(strstr(calls(), "--unfence"));
}

TEST(device_with_its_own_reboot_action_gets_a_whole_reboot, setup)
{
	expect_whole_reboot(DEVICE("f", "fence_test", NVPAIR("pcmk_reboot_action", "off")));
}

TEST(device_that_cycles_gets_a_whole_reboot, setup)
{
	expect_whole_reboot(DEVICE("f", "fence_test", NVPAIR("method", "cycle")));
}

TEST(node_with_two_devices_gets_a_whole_reboot, setup)
{
	expect_whole_reboot(DEVICE("f", "fence_test", "") DEVICE("g", "fence_test", ""));
}

TEST(single_device_of_a_method_is_turned_off_and_on_for_a_waiting_vote, setup)
{
	with_a_method();
	halves_begin(DEVICE("f", "fence_test", ""));
	turn(1, WAIT_LIMIT_MS);
	is(done_result, QD_FENCE_SUCCESS);
	idle_await();
	assert_non_null(strstr(calls(), "action=off\naction=on\n"));
}

/* ---- A node that somebody has switched off ---- */

/* Fence with the devices f and g, of which only f reports the node as off. `level` may be NULL. */
static void keeps_off(const char *level)
{
	const struct qd_fence_order order = { .task = QD_TASK_REQUEST,
					      .answers_early = true,
					      .keeps_off = true };
	char text[1024] =
		"<cib><configuration><nodes><node id='2' uname='n2'/></nodes><resources>" DEVICE(
			"f", "fence_test", "") DEVICE("g", "fence_test", "") "</resources>";

	if (level)
		qd_text_add(text, sizeof(text),
			    "<fencing-topology><fencing-level id='l' index='1' target='n2' "
			    "devices='%s'/></fencing-topology>",
			    level);
	qd_text_add(text, sizeof(text), "</configuration></cib>");
	file("cib.xml", 0644, text);
	file("qdisk-fencer-client", 0755, "#!/bin/sh\n[ \"$2\" != f ] || exit 3\n");
	fence_start(&fence, 2, "n2", order, /* leave_off */ false);
	ends(QD_FENCE_SUCCESS);
	idle_await();
}

CASE(request_for_a_node_that_is_found_off_is_only_off, setup, keeps_off(NULL),
     assert_string_equal(calls(), "--fence n2 --timeout 60\n"))
CASE(level_may_find_the_node_off, setup, keeps_off("f"), has(calls(), "--fence n2"))
CASE(all_devices_of_a_level_must_find_the_node_off, setup, keeps_off("f,g"),
     has(calls(), "--reboot n2"))
CASE(device_outside_the_levels_is_not_asked, setup, keeps_off("g"), has(calls(), "--reboot n2"))
