/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of configuration reloads. Whatever triggers a reload, the daemon compares the new
 * configuration with the active one in the same way. The tests load a real cluster.conf.
 */
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <unistd.h>

#include "../engine/engine_fixture.h"
#include "io/corosync/internal.h"
#include "daemon/daemon.h"
#include "io/disk/aio.h"
#include "daemon/clock.h"
#include "daemon/context.h"
#include "daemon/restart_exec.h"
#include "daemon/runtime.h"

#define CONF(label, quorumd, more)                                                             \
	"<cluster name=\"alpha\" config_version=\"1\"><clusternodes><clusternode name=\"n1\" " \
	"nodeid=\"1\"/>"                                                                       \
	"<clusternode name=\"n2\" nodeid=\"2\"/><clusternode name=\"n3\" nodeid=\"3\"/>" more  \
	"</clusternodes>"                                                                      \
	"<quorumd label=\"" label "\" fence=\"none\" " quorumd "/></cluster>"

static struct daemon d;
static char path[64];

/* ---- Stubs for the functions in clock.c and runtime.c ---- */

uint64_t daemon_now_ms(void)
{
	return w.now;
}

void daemon_exit(struct daemon *daemon, int status)
{
	(void)daemon, (void)status;
	fail();
}

void daemon_reconfig(struct daemon *daemon)
{
	qd_engine_reconfig(&daemon->engine, &daemon->params);
}

int daemon_log(struct daemon *daemon)
{
	(void)daemon;
	return 0;
}

void daemon_status_file_open(struct daemon *daemon)
{
	assert_string_equal(daemon->config.status_file, "");
}

/* ---- Stubs for the dry run and the watchdog ---- */

static bool may_reserve;

int startup_monitor_dry_run(struct daemon *daemon, bool reserve, dry_run_done_fn done)
{
	may_reserve = reserve;
	daemon->startup_monitor.dry_run_done = done;
	return 0;
}

bool daemon_watchdog_usable(const struct qd_config *c, const struct qd_params *p, char *error,
			    size_t size)
{
	(void)p;
	(void)snprintf(error, size, "%s is missing", c->watchdog);
	return strcmp(c->watchdog, "/dev/none") != 0;
}

/* ---- A daemon in a three-node cluster ---- */

static void write_conf(const char *text)
{
	FILE *f = fopen(path, "w");

	assert_non_null(f);
	(void)fputs(text, f);
	assert_int_equal(fclose(f), 0);
}

static void reload_finish(void)
{
	while (d.reload.reading) {
		struct pollfd answer = { .fd = config_fd(&d.reload.reading->reader),
					 .events = POLLIN };

		assert_int_equal(poll(&answer, 1, 20000), 1);
		for (unsigned i = 0; i < LOOP_FDS; i++) {
			if (d.loop.call[i].fn && d.loop.call[i].fd == answer.fd) {
				d.loop.call[i].fn(answer.fd, &d);
				break;
			}
		}
	}
}

static void load(const char *text, bool announced)
{
	write_conf(text);
	reload_begin(&d, announced);
	reload_finish();
}

static void cs_config_fill(uint32_t nodes)
{
	d.cs_config = (struct qd_cs_config){
		.known = true,
		.cluster = "alpha",
		.provider = "corosync_votequorum",
		.model = "qdisk",
		.node_id = ME,
		.token_ms = 3000,
		.consensus_ms = 3600,
		.device_timeout_ms = 6200,
		.device_sync_timeout_ms = 3000,
		.device_votes = nodes - 1,
		.expected_votes = 2 * nodes - 1,
		.node_count = nodes,
	};
	for (uint32_t i = 0; i < nodes; i++) {
		d.cs_config.node[i].node_id = i + 1;
		d.cs_config.node[i].votes = 1;
		(void)snprintf(d.cs_config.node[i].name, QD_NODE_NAME_LEN, "n%u", i + 1);
	}
}

static void ended(void)
{
	runner_close(&d.runner);
	assert_int_equal(unlink(path), 0);
}

static void running(void)
{
	char error[CONFIG_ERROR_LEN];

	test_after(ended);
	(void)snprintf(path, sizeof(path), "%s/cluster.conf", work_dir);
	memset(&d, 0, sizeof(d));
	three();
	cs_config_fill(3);
	write_conf(CONF("lun", "", ""));
	assert_int_equal(config_load(path, &d.config, error, sizeof(error)), 0);
	assert_int_equal(qd_params_resolve(&d.config, &d.cs_config, &d.params, &d.findings), 0);
	d.reload.next_params = d.params;
	d.disk.label = label;
	d.watchdog.device.fd = d.status_file.fd = -1;
	qd_engine_init(&d.engine, engine.ops, &d.params, &label, 512, qd_label_capacity(&label));
	assert_int_equal(loop_open(&d.loop), 0);
	assert_int_equal(runner_open(&d.runner, NULL), 0);
	d.disk.device.slot_size = SLOT;
	d.disk.device.sector_size = 512;
	d.disk.device.fd = open("/dev/null", O_RDWR | O_CLOEXEC);
	assert_int_equal(aio_open(d.disk.device.fd, 3, SLOT, 512, &d.aio), 0);
}

/* ---- Changes that apply at once, later, or only after a restart ---- */

TEST(reload_of_an_unchanged_file_changes_nothing, running)
{
	const uint64_t read_s = d.config_read_s;

	load(CONF("lun", "", ""), false);
	assert_int_equal(d.config_read_s, read_s);
	assert_string_equal(d.reload.reject_reason, "");
}

CASE(reloaded_local_setting_takes_effect_at_once, running,
     load(CONF("lun", "min_score=\"1\" path_timeout=\"20\"", ""), true),
     assert_string_equal(d.reload.reject_reason, ""),
     is(d.engine.state.params.path_timeout_ms, 20000))

TEST(added_node_takes_effect_at_the_end_of_the_cycle, running)
{
	cs_config_fill(4);
	qd_engine_tick(&d.engine, 0);
	load(CONF("lun", "", "<clusternode name=\"n4\" nodeid=\"4\"/>"), true);
	assert_int_equal(d.engine.state.params.nodes, 7);
	d.engine.phase = QD_PHASE_IDLE;
	reload_cycle_ended(&d);
	assert_int_equal(d.engine.state.params.nodes, 15);
}

/* The removed node may still be running in another partition. */
CASE(removed_node_counts_until_it_has_left, running, cs_config_fill(2),
     load(CONF("lun", "", ""), true), is(d.params.node_count, 2),
     is(d.engine.state.params.nodes, 7))

TEST(rejected_file_leaves_the_parameters_unchanged, running)
{
	const struct qd_params before = d.params;

	load(CONF("lun", "votes=\"many\"", ""), true);
	has(d.reload.reject_reason, "votes=\"many\"");
	load("<cluster name=\"alpha\" config_version=\"1\"><clusternodes/><quorumdd label=\"lun\"/></cluster>",
	     true);
	has(d.reload.reject_reason, "there is no <quorumd> element");
	load(CONF("lun", "watchdog=\"/dev/none\"", ""), true);
	has(d.reload.reject_reason, "/dev/none");
	assert_memory_equal(&before, &d.params, sizeof(before));
	load(CONF("lun", "", ""), false);
	assert_string_equal(d.reload.reject_reason, "");
}

/* The clock stands still, so the automatic retry cannot be the cause. */
TEST(rejected_file_is_read_again_at_once_when_corosync_reloads, running)
{
	static struct cs cs = { .lock = PTHREAD_MUTEX_INITIALIZER };

	cs.config = d.cs_config;
	d.cs = &cs;
	load(CONF("lun", "votes=\"many\"", ""), true);
	write_conf(CONF("lun", "", ""));
	reload_tick(&d);
	assert_null(d.reload.reading);
	reload_cs_config(&d);
	reload_finish();
	assert_string_equal(d.reload.reject_reason, "");
}

TEST(reload_brings_the_periodic_checks_forward, running)
{
	d.fence_monitor.due_ms[1] = w.now + 3600000;
	load(CONF("lun", "path_timeout=\"20\"", ""), true);
	assert_true(d.startup_monitor.config_changed);
	assert_true(d.fence_monitor.due_ms[1] < w.now + 120000);
}

/* The main loop does not see the reader's answer for ten ticks, as if the reader were slow. */
static void ticks_leave_the_reader_alone(void)
{
	pid_t reader;

	assert_non_null(d.reload.reading);
	reader = d.reload.reading->reader.child.pid;
	for (unsigned tick = 0; tick < 10; tick++) {
		w.now += d.params.timings.interval_ms;
		reload_tick(&d);
		assert_int_equal(d.reload.reading->reader.child.pid, reader);
	}
}

static void rejected_a_minute_ago_and_corrected(void)
{
	running();
	load(CONF("lun", "votes=\"many\"", ""), true);
	write_conf(CONF("lun", "", ""));
	w.now += 60000;
}

TEST(automatic_retry_completes_when_reading_takes_many_intervals,
     rejected_a_minute_ago_and_corrected)
{
	reload_tick(&d);
	ticks_leave_the_reader_alone();
	reload_finish();
	assert_string_equal(d.reload.reject_reason, "");
}

TEST(requested_reload_completes_when_a_retry_is_due, rejected_a_minute_ago_and_corrected)
{
	reload_begin(&d, /* requested */ true);
	ticks_leave_the_reader_alone();
	reload_finish();
	assert_string_equal(d.reload.reject_reason, "");
}

/*
 * With too long a device_timeout, the vote could outlive its node. cluster.conf does not change
 * here; it becomes valid again when corosync's setting is corrected.
 */
TEST(vote_is_disabled_while_device_timeout_is_too_long, running)
{
	d.cs_config.device_timeout_ms = 20000;
	load(CONF("lun", "", ""), false);
	assert_true(d.engine.state.params.vote_disabled);
	has(d.reload.reject_reason, "timeout");
	d.cs_config.device_timeout_ms = 6200;
	load(CONF("lun", "", ""), false);
	assert_false(d.engine.state.params.vote_disabled);
	assert_string_equal(d.reload.reject_reason, "");
}

/* End the dry run as if it had found the disk with this UUID. */
static void dry_run_finds(const uint8_t uuid[QD_UUID_LEN])
{
	char line[64];

	assert_int_equal(d.pending.phase, PENDING_DRY_RUN);
	(void)snprintf(line, sizeof(line), "wish %x 0 0 ",
		       qd_restart_request_digest(uuid, quorum_device_name(&d)));
	d.startup_monitor.dry_run_done(&d, /* starts */ true, line);
	reload_finish();
}

static void reply_has(const char *wanted)
{
	char text[1024];

	(void)reload_reply(&d, /* begin */ false, text, sizeof(text));
	has(text, wanted);
}

/* The restart is not begun, because the nodes that are present have no quorum without the disk. */
TEST(change_of_disk_is_rejected_if_the_restart_would_lose_quorum, running)
{
	static const uint8_t other[QD_UUID_LEN] = { 47, 11 };

	load(CONF("other", "", ""), true);
	assert_false(may_reserve);
	dry_run_finds(other);
	has(d.reload.reject_reason, "too few votes to keep quorum");
	assert_string_equal(d.config.label, "lun");
}

TEST(another_path_to_the_same_disk_requires_a_restart, running)
{
	load(CONF("lun", "device=\"/dev/other\" path_timeout=\"20\"", ""), true);
	dry_run_finds(d.disk.label.uuid);
	reply_has("restart required to apply device;");
	assert_string_equal(d.config.device, "");
	assert_int_equal(d.engine.state.params.path_timeout_ms, 20000);
}

TEST(new_watchdog_requires_a_restart_until_the_file_is_reverted, running)
{
	load(CONF("lun", "watchdog=\"/dev/watchdog\" path_timeout=\"20\"", ""), false);
	reply_has("restart required to apply watchdog;");
	assert_false(d.engine.state.params.watchdog);
	assert_int_equal(d.engine.state.params.path_timeout_ms, 20000);
	load(CONF("lun", "path_timeout=\"20\"", ""), false);
	reply_has("done");
}

/* An automatic restart cannot change the node ID. */
CASE(change_of_node_id_is_rejected_even_with_a_change_of_disk, running,
     d.cs_config.node_id = ME % 3 + 1, load(CONF("other", "", ""), true),
     has(d.reload.reject_reason, "this node's ID has changed"), is(d.pending.phase, PENDING_NONE))

CASE(node_without_a_slot_in_corosync_conf_is_named_as_the_reason, running,
     d.disk.label.has_ext = false, cs_config_fill(4),
     d.cs_config.node[3].node_id = QD_NODE_MAX_CMAN + 1, load(CONF("lun", "", ""), false),
     has(d.reload.reject_reason, "no slot for the ID of a new node"),
     is(d.engine.state.params.nodes, 7))

/* This reload is automatic, such as when corosync rereads a file that holds qdiskd's settings. */
CASE(pending_restart_is_canceled_when_the_file_is_reverted, running,
     d.pending.phase = PENDING_WAITING, d.pending.setting = "label or device",
     load(CONF("lun", "", ""), false), is(d.pending.phase, PENDING_NONE))

/* ---- The restart of a daemon that was started without the disk ---- */

/* The disk is back, and this node is alone, without quorum. */
static void disk_is_back(void)
{
	running();
	d.disk.absent = d.startup_monitor.disk_is_back = true;
	d.engine.state.cs =
		(struct qd_corosync){ .connected = true, .members = qd_bit(ME), .quorum = 3 };
	d.engine.state.vote.state = QD_VOTE_WITHDRAWN;
}

/* Let token + consensus pass, and return whether the daemon then decides to restart. */
static bool restarts(void)
{
	w.now += d.params.token_ms + d.params.consensus_ms;
	return pending_tick(&d);
}

CASE(daemon_without_disk_restarts_only_after_a_passed_check, disk_is_back,
     d.startup_monitor.disk_is_back = false, assert_false(restarts()),
     d.startup_monitor.disk_is_back = true, assert_true(restarts()),
     is(d.pending.phase, PENDING_STOPPING))

CASE(daemon_without_disk_does_not_restart_while_quorum_needs_its_vote, disk_is_back,
     d.engine.state.cs.quorate = true, assert_false(restarts()), d.engine.state.cs.members = 7,
     assert_true(restarts()))

CASE(daemon_without_disk_does_not_restart_during_or_just_after_fencing, disk_is_back,
     d.engine.state.peer[ME % 3].op.stage = QD_STAGE_METHODS, assert_false(restarts()),
     d.engine.state.peer[ME % 3].op.stage = QD_STAGE_IDLE, assert_false(pending_tick(&d)),
     d.engine.state.vote.state = QD_VOTE_CAST, assert_false(restarts()))

CASE(daemon_without_disk_does_not_restart_while_a_request_has_yet_to_switch_on, disk_is_back,
     d.fence.job[ME % 3].state = FENCE_RUNNING, d.fence.job[ME % 3].order.task = QD_TASK_REQUEST,
     assert_false(restarts()), d.fence.job[ME % 3].state = FENCE_IDLE, assert_true(restarts()))

CASE(daemon_without_disk_does_not_restart_during_a_membership_change, disk_is_back,
     d.engine.state.cs.syncing = true, assert_false(restarts()), d.engine.state.cs.syncing = false,
     assert_true(restarts()))

CASE(daemon_without_disk_postpones_its_restart_when_the_daemons_change, disk_is_back,
     d.engine.state.cs.members = 7, d.pending.daemons = 7, d.engine.state.cs.daemons = qd_bit(ME),
     assert_false(restarts()), assert_true(restarts()))

CASE(stop_signal_cancels_the_restart_of_a_daemon_without_disk, disk_is_back,
     assert_true(restarts()), daemon_stop(&d), assert_false(restarts()),
     is(d.pending.phase, PENDING_NONE))

/* ---- Nodes with different configurations report the values that differ ---- */

TEST(differing_values_are_reported_for_the_local_node_and_the_peer)
{
	/* Each value is sent plus 1, so that 0 means unknown. Node 3 sends only the token. */
	struct cs_values announced[QD_NODE_MAX] = { { .value = { 3001, 3, 6, 201 } },
						    { .value = { 4001, 3, 6, 261 } },
						    { .value = { 4001 } } };
	char text[STATUS_REASON_LEN];

	values_differ(announced, 1, NULL, text, sizeof(text));
	assert_string_equal(text, "token 3000 here, 4000 on node 2; interval 200 here, 260 on node "
				  "2; token 3000 here, 4000 on node 3");
	values_differ(announced, 3, NULL, text, sizeof(text));
	assert_string_equal(text, "token 4000 here, 3000 on node 1");
	announced[0] = announced[2] = announced[1];
	values_differ(announced, 1, NULL, text, sizeof(text));
	assert_string_equal(text, "");
}

/*
 * After a move to another disk, this node's slot is empty and cannot show that corosync was already
 * running. If corosync counted as recently restarted, adding a node would cause a loss of quorum.
 */
TEST(corosync_does_not_count_as_restarted_after_a_change_of_disk, running)
{
	const struct qd_ring_id ring = { 1, 8 };

	d.restarted = (struct restart){ .coordinated = true, .ring = ring };
	restart_inherit(&d);
	assert_true(qd_ring_id_equal(d.engine.state.guard.process.past, ring));
}
