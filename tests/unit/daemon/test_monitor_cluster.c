/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of how qdiskd/daemon/monitor_cluster.c logs problems, and what it exchanges with peers. */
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
	is(d.cluster_monitor.count, 2 * QD_NODE_MAX);
}

TEST(timeout_is_logged_once_as_an_error, setup)
{
	d.snapshot.node[1].timeout = STATUS_TIMEOUT_PATH;
	expect(100, "-/2 ");
	is(last_level, LOG_ERR);
}

/* ---- What the daemons exchange ---- */

static struct cs_values sent, received[QD_NODE_MAX];

void cs_values(struct cs *cs, uint32_t node_id, const struct cs_values *local,
	       struct cs_values ret_reported[QD_NODE_MAX])
{
	(void)cs;
	received[node_id - 1] = sent = *local;
	memcpy(ret_reported, received, sizeof(received));
}

static void connected(void)
{
	setup();
	memset(received, 0, sizeof(received));
	d.params.node_id = 1;
	d.params.nodes = d.cs_state.members = 7;
}

TEST(reason_of_a_window_is_learned_passed_on_and_forgotten_with_its_order, connected)
{
	d.engine.state.maintenance.order = 4;
	received[1] = (struct cs_values){ .window_order = 4, .window_reason = "firmware" };
	received[2] = (struct cs_values){ .window_order = 3, .window_reason = "older" };
	values_check(&d);
	assert_string_equal(d.snapshot.maintenance_reason, "firmware");
	values_check(&d);
	assert_string_equal(sent.window_reason, "firmware");
	is(sent.window_order, 4);
	d.engine.state.maintenance.order = 5;
	values_check(&d);
	assert_string_equal(d.snapshot.maintenance_reason, "");
}

/* Node 2 has sent these parameters, and node 1 has its own again. */
static void peer_announces(struct qd_params of_peer)
{
	const struct qd_params own = d.params;

	d.params = of_peer;
	d.params.node_id = 2;
	values_check(&d);
	d.params = own;
	values_check(&d);
}

TEST(longest_race_timings_are_found_and_differences_reported, connected)
{
	const struct qd_announced *announced = &d.cluster_monitor.announced;

	d.params.post_fail_ms = 2000;
	d.params.token_ms = 3000;
	d.params.consensus_ms = 9000;
	peer_announces((struct qd_params){ .fence_delay_ms = 30000,
					   .token_ms = 5000,
					   .consensus_ms = 6000,
					   .timings = { .interval_ms = 500, .tko = 9 } });
	is(announced->nodes, 3);
	is(announced->old, 0);
	is(announced->longest.fence_delay_ms, 30000);
	is(announced->longest.post_fail_ms, 2000);
	is(announced->longest.token_ms, 5000);
	is(announced->longest.separation_ms, 12000);
	is(announced->longest.interval_ms, 500);
	is(announced->longest.heartbeat_timeout_ms, 4500);
	assert_non_null(strstr(d.snapshot.differs, "; fence_delay 0 here, 30000 on node"));
}

TEST(daemon_that_sends_only_twenty_values_is_old, connected)
{
	d.params.fence_delay_ms = 21600;
	peer_announces(d.params);
	memset(&received[1].value[20], 0, sizeof(received[1].value) - 20 * sizeof(uint32_t));
	values_check(&d);
	is(d.cluster_monitor.announced.nodes, 3);
	is(d.cluster_monitor.announced.old, 2);
	is(d.cluster_monitor.announced.longest.fence_delay_ms, 21600);
	assert_string_equal(d.snapshot.differs, "");
}
