/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of turning a node off without Pacemaker's controller learning of it (qdiskd/io/fence/unannounced.c).
 * The fake tools append their arguments to the file "calls". */
#include "fence_fixture.h"

/* The "off" of a device fails if a file has its name, with the status in that file. The node is on if the
 * file "on" exists. */
static const char client_script[] = "#!/bin/sh\n"
				    "cd \"${0%/*}\" || exit 9\n"
				    "[ \"$1\" = off ] || { [ -e on ] && exit 0; exit 3; }\n"
				    "echo \"$1 $2 $3\" >>calls\n"
				    "[ ! -e \"$2\" ] || exit \"$(cat \"$2\")\"\n";

/* The file "capable" lists the devices that can fence the node. */
static const char stonith_script[] = "#!/bin/sh\n"
				     "cd \"${0%/*}\" || exit 9\n"
				     "[ \"$1\" != --list ] || exec cat capable\n"
				     "echo \"$1 $2\" >>calls\n";

/* Node 2 is unclean until the file "fenced" exists. There is quorum if the file "quorate" does. */
static const char crm_mon_script[] =
	"#!/bin/sh\n"
	"[ -e \"${0%/*}/fenced\" ] && unclean=false || unclean=true\n"
	"[ -e \"${0%/*}/quorate\" ] && quorum=true || quorum=false\n"
	"echo \"<r><summary><current_dc with_quorum='$quorum'/><cluster_options/></summary>"
	"<nodes><node id='2' online='false' unclean='$unclean'/></nodes></r>\"\n";

static const char agent_script[] =
	"#!/bin/sh\n"
	"echo '<resource-agent name=\"x\"><parameters><parameter name=\"action\"/>"
	"<parameter name=\"power_timeout\"/></parameters>"
	"<actions>" POWER_ACTIONS "</actions></resource-agent>'\n";

#define F DEVICE("f", "fence_test", "")
#define G DEVICE("g", "fence_test", "")
#define H DEVICE("h", "fence_test", "")

#define LEVEL(index, devices) \
	"<fencing-level id='l" index "' index='" index "' target='n2' devices='" devices "'/>"

static void setup(void)
{
	char path[256];

	test_after(fence_teardown);
	file("stonith_admin", 0755, stonith_script);
	file("capable", 0644, "f\ng\nh\n3 fence devices found\n");
	file("crm_mon", 0755, crm_mon_script);
	file("fence_test", 0755, agent_script);
	(void)snprintf(path, sizeof(path), "%s:/usr/bin:/bin", in_dir(""));
	fence_setup(path);
	tools_fake();
	file("qdisk-fencer-client", 0755, client_script);
	config.fence = QD_FENCE_AUTO;
	config.node_count = 1;
	config.node[0].node_id = 2;
	(void)snprintf(config.node[0].name, sizeof(config.node[0].name), "n2");
}

/* Start the task, and wait for its result. */
static void answers(const char *devices, const char *levels, enum qd_fence_result result)
{
	const struct qd_fence_order order = { .task = QD_TASK_REQUEST, .unannounced = true };
	char text[2048] = "";

	qd_text_add(text, sizeof(text),
		    "<cib><configuration><nodes><node id='2' uname='n2'/></nodes>"
		    "<resources>%s</resources><fencing-topology>%s</fencing-topology>"
		    "</configuration></cib>",
		    devices, levels);
	file("cib.xml", 0644, text);
	fence_start(&fence, 2, "n2", order, /* leave_off */ false);
	turn(1, WAIT_LIMIT_MS);
	is(done_result, result);
}

static void ends_with_calls(const char *expected)
{
	for (unsigned ms = 0; fence_busy(&fence, 2) && ms < WAIT_LIMIT_MS; ms += 10)
		turn_once(10);
	assert_false(fence_busy(&fence, 2));
	assert_string_equal(calls(), expected);
}

static void scheduler_reboots(void)
{
	file("on", 0644, "");
	file("fenced", 0644, "");
}

CASE(node_is_turned_off_and_left_to_the_scheduler, setup, answers(F, "", QD_FENCE_SUCCESS),
     assert_true(fence_busy(&fence, 2)), scheduler_reboots(), ends_with_calls("off f n2\n"))
CASE(node_that_pacemaker_forgets_is_turned_on, setup, answers(F, "", QD_FENCE_SUCCESS),
     file("fenced", 0644, ""), ends_with_calls("off f n2\n--unfence n2\n"))
CASE(node_is_turned_on_if_no_quorum_follows, setup, fence.defaults.base_timeout_ms = 2000,
     answers(F, "", QD_FENCE_SUCCESS), ends_with_calls("off f n2\n--unfence n2\n"))

TEST(node_stays_off_while_a_quorate_scheduler_is_busy, setup)
{
	fence.defaults.base_timeout_ms = 1000;
	file("quorate", 0644, "");
	answers(F, "", QD_FENCE_SUCCESS);
	for (unsigned ms = 0; ms < 3000; ms += 100)
		turn_once(100);
	scheduler_reboots();
	ends_with_calls("off f n2\n");
}

/* A second attempt could reach the device in the peer's round of the race. */
CASE(device_that_fails_is_not_asked_again, setup, file("f", 0644, "1"),
     answers(F, "", QD_FENCE_FAILED), ends_with_calls("off f n2\n"))
CASE(fencer_that_refuses_gets_an_ordinary_request, setup, file("f", 0644, "69"),
     answers(F, "", QD_FENCE_SUCCESS), ends_with_calls("off f n2\n--reboot n2\n"))

CASE(all_devices_of_the_first_level_are_turned_off, setup, scheduler_reboots(),
     answers(F G H, LEVEL("2", "f") LEVEL("1", "h,g"), QD_FENCE_SUCCESS),
     ends_with_calls("off h n2\noff g n2\n"))
CASE(next_level_follows_a_failure, setup, scheduler_reboots(), file("f", 0644, "124"),
     answers(F G H, LEVEL("1", "f,g") LEVEL("2", "h"), QD_FENCE_SUCCESS),
     ends_with_calls("off f n2\noff h n2\n"))
CASE(level_with_the_device_of_another_node_is_skipped, setup, scheduler_reboots(),
     file("capable", 0644, "g\nh\n"),
     answers(F G H, LEVEL("1", "g,f") LEVEL("2", "h"), QD_FENCE_SUCCESS),
     ends_with_calls("off h n2\n"))
CASE(no_device_is_run_that_the_fencer_does_not_list, setup, file("capable", 0644, ""),
     answers(F, "", QD_FENCE_SUCCESS), ends_with_calls("--reboot n2\n"))
CASE(without_levels_one_device_is_enough, setup, scheduler_reboots(),
     answers(F G, "", QD_FENCE_SUCCESS), ends_with_calls("off f n2\n"))

CASE(device_that_cycles_gets_an_ordinary_request, setup,
     answers(DEVICE("f", "fence_test", NVPAIR("method", "cycle")), "", QD_FENCE_SUCCESS),
     ends_with_calls("--reboot n2\n"))
CASE(device_with_its_own_actions_gets_an_ordinary_request, setup,
     answers(F DEVICE("g", "fence_test", NVPAIR("pcmk_off_action", "diag")),
	     LEVEL("1", "f") LEVEL("2", "g"), QD_FENCE_SUCCESS),
     ends_with_calls("--reboot n2\n"))
