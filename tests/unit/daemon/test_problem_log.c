/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of how qdiskd/daemon/problem_log.c logs problems. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "../test.h"

#include "daemon/daemon.h"

static struct daemon d;
static uint64_t now_s;
static char events[4096]; /* such as "would-start/1 "; the name is "-" for a plain message */
static char last_text[1024];
static int last_level;

void event_emit(struct daemon *daemon, int level, const char *event, uint32_t node,
		const char *text)
{
	(void)daemon;
	qd_text_add(events, sizeof(events), "%s/%u ", event ? event : "-", node);
	(void)snprintf(last_text, sizeof(last_text), "%s", text);
	last_level = level;
}

/* Run one cycle per second, and assert that these cycles report exactly the expected events. */
static void expect(unsigned seconds, const char *expected)
{
	events[0] = '\0';
	for (unsigned i = 0; i < seconds; i++)
		problems_log(&d, 1000 * ++now_s);
	assert_string_equal(events, expected);
}

/* Node 1 of a healthy cluster of three. */
static void setup(void)
{
	memset(&d, 0, sizeof(d));
	d.snapshot.node_id = 1;
	d.snapshot.node_count = 3;
	d.snapshot.corosync.members = 7;
	for (uint32_t i = 0; i < 3; i++)
		d.snapshot.node[i] = (struct status_node){ .id = i + 1, .up = true };
	expect(100, "");
}

TEST(problem_is_logged_once_with_the_text_and_remedy_of_the_status, setup)
{
	strcpy(d.snapshot.startup_problem, "no disk");
	expect(7200, "would-not-start/1 ");
	assert_string_equal(last_text,
			    "qdiskd would not start again on this node: no disk; remedy: "
			    "fix this before you restart qdiskd or reboot this node");
	is(last_level, LOG_WARNING);
	d.snapshot.startup_problem[0] = '\0';
	expect(5, "would-start/1 ");
	assert_string_equal(last_text, "problem no longer reported: qdiskd would not start again "
				       "on this node: no disk");
}

TEST(problem_is_logged_again_if_its_text_changes, setup)
{
	d.snapshot.storage.state = STATUS_STORAGE_UNKNOWN;
	expect(5, "fence-device-down/1 ");
	d.snapshot.storage.state = STATUS_STORAGE_CUT_OFF;
	expect(5, "fence-device-down/1 ");
	is(last_level, LOG_ERR);
}

TEST(problems_of_two_nodes_begin_and_end_separately, setup)
{
	strcpy(d.snapshot.node[1].device, "login denied");
	strcpy(d.snapshot.node[2].device, "login denied");
	expect(5, "fence-device-down/2 fence-device-down/3 ");
	d.snapshot.node[1].device[0] = '\0';
	expect(5, "fence-device-up/2 ");
	d.snapshot.node[2].device[0] = '\0';
	expect(5, "fence-device-up/3 ");
}

TEST(freeze_with_three_nodes_is_logged, setup)
{
	d.snapshot.pacemaker.cluster.freezes = true;
	expect(5, "-/1 ");
	has(last_text, "freeze with more than two nodes");
}

TEST(problem_that_ends_within_its_delay_is_not_logged, setup)
{
	for (int i = 0; i < 2; i++) {
		d.snapshot.node[1].up = false;
		expect(30, "");
		d.snapshot.node[1].up = true;
		expect(1, "");
	}
	d.snapshot.node[1].up = false;
	expect(31, "-/2 ");
}

TEST(problem_with_a_delay_is_repeated_once_an_hour, setup)
{
	d.snapshot.failing = (struct status_failing){ .error = EIO, .since_ms = 1000 * now_s };
	expect(60, "");
	expect(3600, "-/1 ");
	expect(1, "-/1 ");
}

TEST(maintenance_window_neither_hides_nor_ends_a_problem, setup)
{
	d.snapshot.suspension = STATUS_SUSPENDED_MAINTENANCE;
	expect(5, "fencing-suspended/1 ");
	d.snapshot.maintenance_s = 600;
	strcpy(d.snapshot.paths.text, "one path is down");
	expect(5, "-/1 ");
	d.snapshot.suspension = STATUS_NOT_SUSPENDED;
	expect(5, "fencing-resumed/1 ");
}

TEST(all_problems_of_the_largest_cluster_are_tracked, setup)
{
	d.snapshot.node_count = QD_NODE_MAX;
	d.snapshot.corosync.members = UINT64_MAX;
	for (uint32_t i = 0; i < QD_NODE_MAX; i++)
		d.snapshot.node[i] = (struct status_node){ .id = i + 1, .device = "login denied" };
	problems_log(&d, 1000 * now_s);
	is(d.problem_log.count, 2 * QD_NODE_MAX);
}

TEST(timeout_is_logged_once_as_an_error, setup)
{
	d.snapshot.node[1].timeout = STATUS_TIMEOUT_PATH;
	expect(100, "-/2 ");
	is(last_level, LOG_ERR);
}
