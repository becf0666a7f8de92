/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of fencing through Pacemaker (qdiskd/io/fence/by_pacemaker.c). They use a fake
 * stonith_admin whose output follows Pacemaker 2.1.5.
 */
#include "fence_fixture.h"

/*
 * The fake stonith_admin. It appends its arguments to the file "calls" and prints the file "xml" as
 * the fencing history. If the file "absent" exists, the history query fails as if Pacemaker were
 * not running. A reboot or an "on" blocks while the file "slow" exists. The file "xml.next" becomes the history
 * after the next query.
 */
static const char stonith_script[] =
	"#!/bin/sh\n"
	"cd \"${0%/*}\" || exit 9\n"
	"echo \"$*\" >>calls\n"
	"case $* in\n"
	"*--output-as=xml*) echo '<pacemaker-result><list>'; cat xml; echo '</list></pacemaker-result>'\n"
	"  [ ! -e xml.next ] || mv xml.next xml\n"
	"  [ ! -e absent ] || exit 121;;\n"
	"*--reboot*) while [ -e slow ]; do sleep 0.05; done;;\n"
	"*--unfence*) : >turning-on; while [ -e slow ]; do sleep 0.05; done; : >turned-on;;\n"
	"esac\n";

static const char agent_script[] = "#!/bin/sh\n"
				   "[ \"$(cat)\" != action=metadata ] || { " METADATA(
					   POWER_ACTIONS) "; exit; }\n"
							  "echo fence_test >>\"${0%/*}/calls\"\n";

#define EVENT(action)                   \
	"<fence_event action=\"" action \
	"\" target=\"n2\" client=\"pacemaker-controld.91\" origin=\"n1\" "
#define REBOOT	EVENT("reboot")
#define PENDING REBOOT "status=\"pending\" extended-status=\"1\"/>\n"

static void setup(void)
{
	char path[256];

	test_after(fence_teardown);
	file("stonith_admin", 0755, stonith_script);
	file("fence_test", 0755, agent_script);
	cib_write("", DEVICE("f", "fence_test", ""));
	file("xml", 0644, "");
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

static void begin(void)
{
	is(fence_start(&fence, 2, &(struct fence_seen){ .name = "n2" }), 0);
}

/* The daemon hears that Pacemaker has fenced node 2. */
static void heard(void)
{
	fence_heard(&fence, 2, FENCE_NEWS_FENCED);
}

/* Start to fence node 2 while the history has this pending operation, until qdiskd waits for it. */
static void waits_for(const char *event)
{
	file("xml", 0644, event);
	begin();
	noted("Pacemaker is already fencing the node; waiting for the result\n");
}

CASE(pending_operation_is_waited_for_instead_of_running_the_methods, setup, with_a_method(),
     waits_for(PENDING), heard(), ends(QD_FENCE_SUCCESS), lacks(calls(), "--reboot"),
     lacks(calls(), "fence_test"))
CASE(methods_run_if_the_pending_operation_fails, setup, with_a_method(), waits_for(PENDING),
     file("xml", 0644, ""), ends(QD_FENCE_SUCCESS), has(calls(), "fence_test"))
CASE(pending_operation_is_waited_for_instead_of_sending_a_request, setup,
     waits_for(EVENT("off") "status=\"pending\"/>\n"), heard(), ends(QD_FENCE_SUCCESS),
     lacks(calls(), "--reboot"), lacks(calls(), "--fence"))

/* Start to fence node 2 while Pacemaker has only fence_qdisk, and this history. */
static void begin_with_same_methods(const char *history, bool is_retry)
{
	const struct fence_seen seen = { .name = "n2", .same_methods = true, .is_retry = is_retry };

	with_a_method();
	file("xml", 0644, history);
	is(fence_start(&fence, 2, &seen), 0);
}

CASE(pacemaker_is_not_asked_to_repeat_the_failed_methods, setup,
     file("fence_test", 0755, "#!/bin/sh\nexit 1\n"), begin_with_same_methods("", false),
     ends(QD_FENCE_FAILED), lacks(calls(), "--reboot"))
CASE(retry_does_not_wait_for_fence_qdisk, setup, begin_with_same_methods(PENDING, true),
     ends(QD_FENCE_SUCCESS), lacks(notes, "already fencing"))
CASE(first_attempt_waits_for_fence_qdisk_which_runs_the_methods_itself, setup,
     begin_with_same_methods(PENDING, false), noted("already fencing"), heard(),
     ends(QD_FENCE_SUCCESS), lacks(calls(), "fence_test"))

/* The protocol decides whether to try again, because this node may have lost meanwhile. */
CASE(no_request_follows_a_pending_operation_that_fails, setup, waits_for(PENDING),
     file("xml", 0644, ""), ends(QD_FENCE_FAILED), lacks(calls(), "--reboot"))
CASE(no_request_is_sent_after_the_operation_is_dropped, setup, waits_for(PENDING),
     fence_drop(&fence, 2), ends(QD_FENCE_FAILED), lacks(calls(), "--reboot"))
CASE(operation_that_stays_pending_for_good_does_not_prevent_fencing, setup,
     fence.defaults.base_timeout_ms = 2000, waits_for(PENDING), ends(QD_FENCE_SUCCESS),
     has(calls(), "--reboot"))

/* Start to fence node 2 from the quorate partition. If `controller_requests`, the controller's
 * operation appears just after qdiskd has found the history empty. */
static void begin_dropped(bool controller_requests)
{
	const struct fence_seen seen = { .name = "n2",
					 .has_quorum = true,
					 .dropped_by_quorum = true };

	if (controller_requests)
		file("xml.next", 0644, PENDING);
	is(fence_start(&fence, 2, &seen), 0);
}

/* Check that qdiskd does not wait for the controller in a cluster with these properties. */
static void requests_at_once(const char *properties)
{
	cib_write(properties, DEVICE("f", "fence_test", ""));
	begin_dropped(true);
	ends(QD_FENCE_SUCCESS);
	has(calls(), "--reboot");
	lacks(notes, "already fencing");
}

CASE(dropped_node_is_left_to_the_controller, setup, begin_dropped(true),
     noted("Pacemaker is already fencing the node"), heard(), ends(QD_FENCE_SUCCESS),
     lacks(calls(), "--reboot"))
CASE(request_is_sent_if_the_controller_sends_none, setup, begin_dropped(false),
     ends(QD_FENCE_SUCCESS), has(calls(), "--reboot"))
CASE(member_is_not_left_to_the_controller, setup, file("xml.next", 0644, PENDING), begin(),
     ends(QD_FENCE_SUCCESS), has(calls(), "--reboot"), lacks(notes, "already fencing"))
CASE(controller_is_not_waited_for_if_pacemaker_ignores_quorum, setup,
     requests_at_once(NVPAIR("no-quorum-policy", "ignore")))
CASE(controller_is_not_waited_for_if_priorities_delay_it, setup,
     requests_at_once(NVPAIR("priority-fencing-delay", "15s")))

CASE(own_request_turns_the_node_off_if_pacemaker_wants_that, setup,
     is(fence_start(&fence, 2, &(struct fence_seen){ .name = "n2", .leave_off = true }), 0),
     ends(QD_FENCE_SUCCESS), has(calls(), "--fence n2 --timeout 60\n"), lacks(calls(), "--reboot"))

/* cluster.conf may have fully qualified names while corosync and Pacemaker use short ones. */
CASE(pacemaker_is_asked_by_the_name_that_it_knows, setup,
     (void)snprintf(config.node[0].name, sizeof(config.node[0].name), "n2.example.com"), begin(),
     ends(QD_FENCE_SUCCESS), has(calls(), "--reboot n2 --timeout 60\n"))
/* Pacemaker does not report which device it used, so qdiskd must assume the weakest one. */
CASE(pacemaker_success_is_fabric_fencing_if_a_storage_device_exists, setup,
     cib_write("", DEVICE("f", "fence_test", "") DEVICE("g", "fence_san", "")),
     file("fence_san", 0755, "#!/bin/sh\n" METADATA("<action name=\"on\" automatic=\"1\"/>")),
     begin(), ends(QD_FENCE_FABRIC), has(calls(), "--reboot n2"), begin(), heard(),
     turn(2, WAIT_LIMIT_MS), is(done_result, QD_FENCE_FABRIC),
     has(notes, "Pacemaker has fenced the node since its last heartbeat"))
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
static void sbd_fences(bool has_quorum)
{
	cib_write(NVPAIR("have-watchdog", "true"), DEVICE("f", "fence_test", ""));
	is(fence_start(&fence, 2, &(struct fence_seen){ .name = "n2", .has_quorum = has_quorum }),
	   0);
}

CASE(watchdog_is_power_fencing_for_a_node_with_quorum, setup, sbd_fences(true),
     ends(QD_FENCE_SUCCESS))
CASE(watchdog_is_not_power_fencing_for_a_node_without_quorum, setup, sbd_fences(false), heard(),
     ends(QD_FENCE_FABRIC))
CASE(node_without_quorum_sends_no_request_that_a_watchdog_could_answer, setup, sbd_fences(false),
     ends(QD_FENCE_FAILED), lacks(calls(), "--reboot"))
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
     cib_write("", DEVICE("f", "fence_qdisk", "")), begin(), heard(), ends(QD_FENCE_SUCCESS),
     file("fence_test", 0755, "#!/bin/sh\n" METADATA("<action name=\"on\" automatic=\"1\"/>")),
     begin(), heard(), turn(2, WAIT_LIMIT_MS), is(done_result, QD_FENCE_FABRIC))
CASE(request_has_pacemakers_own_timeout, setup,
     cib_write(NVPAIR("stonith-timeout", "5min"), DEVICE("f", "fence_test", "")), begin(),
     ends(QD_FENCE_SUCCESS), has(calls(), "--reboot n2 --timeout 300\n"))

CASE(news_takes_the_place_of_the_methods, setup, with_a_method(), begin(), heard(),
     ends(QD_FENCE_SUCCESS), lacks(calls(), "fence_test"))
CASE(news_takes_the_place_of_a_request, setup, begin(), heard(), ends(QD_FENCE_SUCCESS),
     lacks(calls(), "--reboot"))
CASE(success_in_the_history_is_no_news, setup, file("xml", 0644, REBOOT "status='success'/>"),
     begin(), ends(QD_FENCE_SUCCESS), has(calls(), "--reboot"))
CASE(news_of_an_untrusted_device_causes_no_request, setup, file("n2:fence_test", 0644, ""), begin(),
     heard(), ends(QD_FENCE_FAILED), lacks(calls(), "--reboot"))
CASE(methods_run_after_news_of_an_untrusted_device, setup, with_a_method(),
     cib_write("", DEVICE("f", "fence_liar", "")), file("n2:fence_liar", 0644, ""), begin(),
     heard(), ends(QD_FENCE_SUCCESS), has(calls(), "fence_test"))
CASE(confirmation_ends_a_pending_operation_whatever_the_devices, setup,
     cib_write("", DEVICE("f", "fence_nobody", "")), waits_for(PENDING),
     fence_heard(&fence, 2, FENCE_NEWS_CONFIRMED), ends(QD_FENCE_SUCCESS),
     lacks(calls(), "--reboot"))

static void news_only_begins(void)
{
	setup();
	with_a_method();
	is(fence_start(&fence, 2, &(struct fence_seen){ .name = "n2", .news_only = true }), 0);
	heard();
}

TEST(unrequested_operation_reports_a_loss_of_power, news_only_begins)
{
	ends(QD_FENCE_SUCCESS);
	lacks(notes, "fencing node");
}

TEST(unrequested_operation_switches_no_device, news_only_begins)
{
	cib_write("", DEVICE("f", "fence_liar", ""));
	file("n2:fence_liar", 0644, "");
	ends(QD_FENCE_FAILED);
	lacks(calls(), "fence_test");
}

TEST(unrequested_operation_needs_permission_to_fence_through_pacemaker, news_only_begins)
{
	config.fence = QD_FENCE_AGENTS;
	ends(QD_FENCE_UNDEFINED);
	lacks(calls(), "fence_test");
}

TEST(request_replaces_an_unrequested_operation, news_only_begins)
{
	fence_dispatch(&fence, now_ms());
	begin();
	ends(QD_FENCE_SUCCESS);
	has(calls(), "fence_test");
}

CASE(fence_pacemaker_skips_the_methods, setup, config.fence = QD_FENCE_PACEMAKER, with_a_method(),
     begin(), ends(QD_FENCE_SUCCESS), has(calls(), "--reboot"), lacks(calls(), "fence_test"))
CASE(fence_agents_does_not_fall_back_to_pacemaker, setup, config.fence = QD_FENCE_AGENTS, begin(),
     ends(QD_FENCE_UNDEFINED), lacks(calls(), "--reboot"))

/* The node might stay off if its agent were killed. */
TEST(news_does_not_interrupt_a_running_method, setup)
{
	with_a_method();
	file("fence_test", 0755,
	     "#!/bin/sh\n"
	     "[ \"$1\" != -o ] && cd \"${0%/*}\" && touch begun || exit\n"
	     "while [ -e begun ]; do sleep 0.05; done\n"
	     "echo completed >>calls; exit 1\n");
	begin();
	wait_for_file("begun");
	heard();
	fence_dispatch(&fence, now_ms());
	is(unlink(in_dir("begun")), 0);
	ends(QD_FENCE_FABRIC);
	has(calls(), "completed");
	lacks(calls(), "--reboot");
}

/* If corosync.conf has no names, Pacemaker uses the host names. */
CASE(request_uses_pacemakers_name_for_the_node_id, setup, config.node_count = 0,
     is(fence_start(&fence, 2, &(struct fence_seen){ .name = "192.0.2.2" }), 0),
     ends(QD_FENCE_SUCCESS), has(calls(), "--history n2 "), has(calls(), "--reboot n2 "))

/* If Pacemaker is installed but not running, a request would take 18 seconds to fail. */
CASE(attempt_fails_at_once_if_pacemaker_is_stopped, setup, file("absent", 0644, ""), begin(),
     ends(QD_FENCE_FAILED), has(calls(), "--history n2 "), lacks(calls(), "--reboot"))
CASE(fencing_is_undefined_if_pacemaker_has_never_run, setup, file("absent", 0644, ""),
     is(unlink(in_dir("cib.xml")), 0), begin(), ends(QD_FENCE_UNDEFINED))

/*
 * Pacemaker's pending operation uses the device fence_qdisk and therefore waits for qdiskd. If
 * qdiskd kept waiting for Pacemaker, the two would deadlock.
 */
TEST(join_is_abandoned_if_pacemaker_waits_for_qdiskd, setup)
{
	with_a_method();
	file("xml", 0644, PENDING);
	begin();
	noted("waiting for the result\n");
	assert_true(fence_awaited(&fence, 2, now_ms()));
	ends(QD_FENCE_SUCCESS);
	has(notes, "Pacemaker has passed its operation on to qdiskd, which now fences the node\n");
	has(calls(), "fence_test");
}

CASE(join_is_skipped_if_pacemaker_already_waits_for_qdiskd, setup, with_a_method(),
     file("xml", 0644, PENDING), begin(), assert_true(fence_awaited(&fence, 2, now_ms())),
     ends(QD_FENCE_SUCCESS), lacks(notes, "waiting for the result\n"), lacks(calls(), "--reboot"),
     has(calls(), "fence_test"))

/*
 * Only Pacemaker can fence the node, and qdiskd has asked it to. When Pacemaker calls back through
 * fence_qdisk, fence_awaited() must report that qdiskd has no other means.
 */
TEST(request_that_loops_back_to_qdiskd_is_detected, setup)
{
	file("slow", 0644, "");
	begin();
	for (uint64_t end_ms = now_ms() + WAIT_LIMIT_MS;
	     !strstr(calls(), "--reboot") && now_ms() < end_ms;)
		turn_once(20);
	assert_non_null(fence_running_job(&fence, 2));
	assert_int_equal(fence_running_job(&fence, 2)->stage, FENCE_STAGE_PACEMAKER);
	assert_false(fence_awaited(&fence, 2, now_ms()));
	assert_int_equal(done_count, 0);
	assert_int_equal(unlink(in_dir("slow")), 0);
	ends(QD_FENCE_SUCCESS); /* the caller of fence_awaited() does not get this result */
	assert_null(fence_running_job(&fence, 2));
}

/* Pacemaker is already waiting for this operation before qdiskd has sent it a request. */
CASE(request_is_skipped_if_pacemaker_already_waits_for_qdiskd, setup, begin(),
     assert_true(fence_awaited(&fence, 2, now_ms())), ends(QD_FENCE_UNDEFINED),
     lacks(calls(), "--reboot"))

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
	file("fence_test", 0755, LIBRARY_AGENT);
	cib_write("", devices);
	is(fence_start(&fence, 2, &(struct fence_seen){ .name = "n2", .answers_early = true }), 0);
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

	/* Neither the news of that success nor the return of the node may cancel the second half. */
	wait_for_file("turning-on");
	heard();
	fence_drop(&fence, 2);
	turn_once(100);
	assert_int_equal(unlink(in_dir("slow")), 0);
	idle_await();
	assert_int_equal(access(in_dir("turned-on"), F_OK), 0);
	assert_null(strstr(notes, "abandoned"));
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
