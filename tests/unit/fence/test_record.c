/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of handing the result of a fencing to the next daemon (qdiskd/io/fence/record.c). */
#include "agent_fixture.h"

#include <sys/stat.h>

#include "io/system/clock.h"

#define AWAITS "waiting for the result"

/* A request that switches the node off blocks until the file "go" exists. */
static const char stonith_script[] =
	"#!/bin/sh\n"
	"cd \"${0%/*}\" || exit 9\n"
	"[ \"$1\" != --list ] || exec echo f\n"
	"echo \"$1\" >>calls\n"
	"[ \"$1\" = --unfence ] || { : >waiting; until [ -e go ]; do sleep 0.02; done; }\n";

static const char library_agent_metadata[] =
	"echo '<resource-agent name=\"x\"><parameters><parameter name=\"action\"/>"
	"<parameter name=\"power_timeout\"/></parameters>"
	"<actions>" POWER_ACTIONS "</actions></resource-agent>'\n";

/* Node 2 stays unclean until the file "fenced" exists. */
static const char crm_mon_script[] =
	"#!/bin/sh\n"
	"[ ! -e \"${0%/*}/fenced\" ] || exit 1\n"
	"echo \"<r><summary><current_dc with_quorum='false'/><cluster_options/></summary>"
	"<nodes><node id='2' online='false' unclean='true'/></nodes></r>\"\n";

static struct qd_fence_order order;

static void setup(void)
{
	agents_setup();
	fence.defaults.record_dir = work_dir;
	order = (struct qd_fence_order){ .task = QD_TASK_METHODS };
}

static void with_pacemaker(void)
{
	setup();
	file("stonith_admin", 0755, stonith_script);
	file("crm_mon", 0755, crm_mon_script);
	file("fence_test.metadata", 0644, library_agent_metadata);
	cib_write("", DEVICE("f", "fence_test", ""));
	(void)snprintf(runner.path, sizeof(runner.path), "PATH=%s:/usr/bin:/bin", work_dir);
	tools_fake();
	file("qdisk-fencer-client", 0755, stonith_script);
	order.task = QD_TASK_REQUEST;
}

static void begins(const char *situation)
{
	done_count = 0;
	fence_start(&fence, 2, "n2", order, /* leave_off */ false);
	if (situation)
		fence_set_situation(&fence, 2, situation);
}

static void fences(const char *situation)
{
	begins(situation);
	ends(QD_FENCE_SUCCESS);
}

/* The runner stays, and keeps tracking the helpers that it has released. */
static void daemon_restarts(void)
{
	const struct fence old = fence;
	uint64_t daemon_id;

	fence_close(&fence);
	is(fence_open(&fence, &runner, old.on_event, old.on_message, old.arg), 0);
	daemon_id = fence.defaults.daemon_id;
	fence.defaults = old.defaults;
	fence.defaults.daemon_id = daemon_id;
}

static void has_fenced_before(const char *methods)
{
	plan(&config, 2, methods);
	fences("a");
	daemon_restarts();
}

static void restarts_during_the_fencing(void)
{
	begins("a");
	wait_for_file("waiting");
	daemon_restarts();
	begins("a");
	noted(AWAITS);
}

static unsigned count_of(const char *text)
{
	unsigned count = 0;

	for (const char *at = calls(); (at = strstr(at, text)); at++)
		count++;
	return count;
}

#define resets_are(count) is(count_of("nodename=n2"), count)

static void device_answers(void)
{
	file("go", 0644, "");
}

/* ---- Which records count ---- */

CASE(next_daemon_does_not_repeat_a_success, setup, has_fenced_before("a=1"), fences("a"),
     resets_are(1), has(notes, "is not repeated"))
CASE(success_is_used_once, setup, has_fenced_before("a=1"), fences("a"), daemon_restarts(),
     fences("a"), resets_are(2))
CASE(daemon_repeats_its_own_success, setup, plan(&config, 2, "a=1"), fences("a"), fences("a"),
     resets_are(2))
CASE(success_in_another_situation_is_repeated, setup, has_fenced_before("a=1"), fences("b"),
     resets_are(2))
CASE(success_is_repeated_in_an_unknown_situation, setup, has_fenced_before("a=1"), fences(NULL),
     resets_are(2))
CASE(old_success_is_repeated, setup, has_fenced_before("a=1"), clock_pause(300),
     fence.defaults.base_timeout_ms = 300, begins("a"), turn(1, WAIT_LIMIT_MS),
     lacks(notes, "is not repeated"))
CASE(storage_fencing_is_repeated, setup, plan(&config, 2, "san=1"), begins("a"),
     ends(QD_FENCE_FABRIC), daemon_restarts(), begins("a"), ends(QD_FENCE_FABRIC), resets_are(2))
CASE(earlier_failure_does_not_prevent_an_attempt, setup, plan(&config, 2, "do=fail"), begins("a"),
     ends(QD_FENCE_FAILED), daemon_restarts(), begins("a"), ends(QD_FENCE_FAILED), resets_are(2))

TEST(incomplete_record_does_not_count, setup)
{
	struct stat st;

	has_fenced_before("a=1");
	is(stat(in_dir("fencing.2"), &st), 0);
	is(st.st_mode & 0777, 0600);
	is(truncate(in_dir("fencing.2"), st.st_size - 1), 0);
	fences("a");
	resets_are(2);
}

CASE(node_is_fenced_if_no_record_can_be_written, setup, fence.defaults.record_dir = "/proc/none",
     has_fenced_before("a=1"), fences("a"), resets_are(2))

static void on_revoked(void *arg, enum fence_outcome outcome, uint64_t at_ms)
{
	(void)arg, (void)outcome, (void)at_ms;
	done_count++;
}

TEST(false_success_is_not_handed_on, setup)
{
	static struct fence_helper helper = { .on_message = on_note, .done = on_revoked };
	struct fence_task task = fence.defaults;

	has_fenced_before("a=1");
	task.node_id = 2;
	is(fence_helper_start(&helper, &runner, FENCE_TASK_TRUST_REVOKE, &task, now_ms()), 0);
	turn(2, WAIT_LIMIT_MS);
	fences("a");
	resets_are(2);
}

/* ---- A fencing that is under way ---- */

CASE(running_method_is_awaited, setup, plan(&config, 2, "do=wait"), restarts_during_the_fencing(),
     is(done_count, 0), device_answers(), ends(QD_FENCE_SUCCESS), resets_are(1))
CASE(no_attempt_follows_an_awaited_one_that_fails, setup, plan(&config, 2, "do=wait then=fail"),
     restarts_during_the_fencing(), device_answers(), ends(QD_FENCE_FAILED), resets_are(1))
CASE(wait_ends_at_a_request_to_stop, setup, plan(&config, 2, "do=wait"),
     restarts_during_the_fencing(), fence_stop(&fence, 2), ends(QD_FENCE_FAILED), device_answers())
CASE(result_outlives_a_daemon_that_only_waits_for_it, with_pacemaker, restarts_during_the_fencing(),
     daemon_restarts(), device_answers(), fences("a"), assert_string_equal(calls(), "--reboot\n"))

TEST(wait_ends_at_the_limit_of_an_operation, setup)
{
	plan(&config, 2, "do=wait");
	begins("a");
	wait_for_file("waiting");
	daemon_restarts();
	fence.defaults.base_timeout_ms = 2000;
	begins("a");
	ends(QD_FENCE_FAILED);
	device_answers();
}

CASE(whole_reboot_by_pacemaker_is_awaited, with_pacemaker, restarts_during_the_fencing(),
     device_answers(), ends(QD_FENCE_SUCCESS), assert_string_equal(calls(), "--reboot\n"))
CASE(first_half_of_a_reboot_is_awaited, with_pacemaker, order.answers_early = true,
     restarts_during_the_fencing(), device_answers(), ends(QD_FENCE_SUCCESS),
     is(count_of("--fence"), 1))
CASE(unannounced_off_counts_while_its_helper_awaits_the_scheduler, with_pacemaker,
     order.unannounced = true, restarts_during_the_fencing(), device_answers(),
     ends(QD_FENCE_SUCCESS), assert_string_equal(calls(), "off\n"), file("fenced", 0644, ""))

TEST(request_is_not_sent_after_the_daemon_has_gone, with_pacemaker)
{
	file("fence_test.metadata", 0644,
	     "cd \"${0%/*}\"; : >waiting; until [ -e go ]; do sleep 0.02; done");
	order.answers_early = true;
	begins("a");
	wait_for_file("waiting");
	daemon_restarts();
	begins("a");
	noted(AWAITS);
	device_answers();
	ends(QD_FENCE_FAILED);
	assert_string_equal(calls(), "");
}
