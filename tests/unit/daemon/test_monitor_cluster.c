/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of what qdiskd/daemon/monitor_cluster.c exchanges with the peers. */
#include <string.h>

#include "../test.h"

#include "core/params/setting_table.h"
#include "daemon/daemon.h"

static struct daemon d;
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
	memset(&d, 0, sizeof(d));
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

TEST(state_of_the_storage_is_exchanged_where_old_daemons_send_0, connected)
{
	is(offsetof(struct cs_values, storage), 31 * sizeof(uint32_t));
	is(sizeof(struct cs_values), 212);
	d.storage_monitor.state = QD_STORAGE_HANGS;
	received[1] = (struct cs_values){ .value = { 1 }, .storage = QD_STORAGE_FAILS };
	received[2] = (struct cs_values){ .value = { 1 }, .storage = QD_STORAGE_FAILS + 1 };
	values_check(&d);
	is(d.cluster_monitor.announced.storage_lost, 3);
	is(d.cluster_monitor.announced.storage_fails, 2);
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

/* Daemons of other versions rely on these positions. */
TEST(values_keep_their_positions_in_the_message, connected)
{
	char names[512] = "";

	for (unsigned position = 0; position < sizeof(sent.value) / sizeof(sent.value[0]);
	     position++) {
		for_each_setting (r, NULL) {
			if (r->must_agree && r->position == position)
				qd_text_add(names, sizeof(names), "%u %s ", position, r->name);
		}
	}
	assert_string_equal(
		names,
		"0 token 1 votes 2 expected_votes 3 interval 4 tko 5 tko_up 6 upgrade_wait "
		"7 master_wait 8 path_timeout 9 timeout 10 sync_timeout 11 min_score "
		"12 heuristics 13 master_wins 14 reboot 15 allow_kill 16 outage_mode 17 fencing "
		"18 wait_for_last 19 startup_fence_delay 20 fence_delay 21 post_fail_delay "
		"22 consensus ");
}

TEST(path_timeout_without_a_limit_is_compared_too, connected)
{
	d.params.path_timeout_ms = UINT64_MAX;
	peer_announces((struct qd_params){ .path_timeout_ms = 150000, .reboot = true });
	assert_string_equal(d.snapshot.differs, "path_timeout never here, 150000 on node 2; "
						"reboot 0 here, 1 on node 2");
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
