/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Implement the engine's operations with the daemon's subsystems, open and close those subsystems,
 * and pass changes of corosync's state to the engine.
 */
#include "engine_ops.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/random.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>
#include <syslog.h>

#include "clock.h"
#include "context.h"
#include "control.h"
#include "daemon.h"
#include "disk_io.h"
#include "events.h"
#include "exit_status.h"
#include "fence_proof.h"
#include "fence_situation.h"
#include "fence_trust.h"
#include "fencing.h"
#include "fencing_input.h"
#include "heuristics.h"
#include "instance_lock.h"
#include "log_backoff.h"
#include "monitor_cluster.h"
#include "monitor_fence.h"
#include "pacemaker_wake.h"
#include "pacemaker_watch.h"
#include "power_query.h"
#include "problem_log.h"
#include "process.h"
#include "reload.h"
#include "restart_exec.h"
#include "restart_pending.h"
#include "runtime.h"
#include "self_fence.h"
#include "status_snapshot.h"
#include "status_thread.h"
#include "io/system/clock.h"
#include "io/system/file.h"
#include "io/system/log.h"
#include "io/system/privileges.h"
#include "unfence.h"
#include "watchdog.h"

/* ---- Time and random numbers ---- */

static void op_clock(void *ctx, uint64_t *ret_now_ms, uint64_t *ret_wall_s)
{
	(void)ctx;
	*ret_now_ms = daemon_now_ms();
	*ret_wall_s = (uint64_t)time(NULL);
}

static uint64_t op_random(void *ctx)
{
	uint64_t value = 0;

	(void)ctx;
	while (value == 0) {
		if (getrandom(&value, sizeof(value), 0) != sizeof(value))
			value = daemon_now_ms() << 20 ^ (uint64_t)getpid();
	}
	return value;
}

static void op_alarm(void *ctx, uint64_t at_ms)
{
	struct daemon *d = ctx;
	struct itimerspec at = { .it_value = { .tv_sec = (time_t)(at_ms / 1000),
					       .tv_nsec = (long)(at_ms % 1000) * 1000000 } };

	if (at_ms == 0)
		at.it_value.tv_nsec = 1; /* 0 would disarm the timer */
	(void)timerfd_settime(d->alarm_fd, TFD_TIMER_ABSTIME, &at, NULL);
}

/* ---- The disk ---- */

static void op_write(void *ctx, uint32_t slot, const void *bytes, size_t size, bool durable)
{
	const struct daemon *d = ctx;

	fence_situation_before_write(&d->fence_situation, &d->engine.state);
	disk_io_write(ctx, slot, bytes, size, durable);
}

/* ---- Corosync ---- */

static void op_corosync(void *ctx, uint64_t now_ms, struct qd_corosync *ret_cs)
{
	struct daemon *d = ctx;

	cs_get_state(d->cs, now_ms, &d->cs_state);
	*ret_cs = d->cs_state;
	ret_cs->announced = d->cluster_monitor.announced;
}

static void op_vote(void *ctx, uint64_t seq, struct qd_ring_id ring, bool cast,
		    uint64_t good_until_ms)
{
	struct daemon *d = ctx;

	cs_vote(d->cs,
		&(struct cs_vote){
			.seq = seq, .ring = ring, .cast = cast, .good_until_ms = good_until_ms });
}

static void op_unregister(void *ctx)
{
	struct daemon *d = ctx;

	log_line(LOG_NOTICE, "Unregistering quorum device.");
	cs_unregister(d->cs);
}

static void op_kill_local_corosync(void *ctx)
{
	struct daemon *d = ctx;

	(void)cs_kill_local(d->cs); /* fails if it was never connected, or cannot be signaled */
}

static void op_kill_peer_corosync(void *ctx, uint32_t node_id)
{
	struct daemon *d = ctx;

	cs_kill_peer(d->cs, node_id, "evicted by qdiskd");
}

static void op_end_wait(void *ctx, struct qd_ring_id ring, qd_mask live)
{
	struct daemon *d = ctx;

	cs_end_wait(d->cs, ring, live);
}

static void op_send_liveness(void *ctx, struct qd_liveness_msg message)
{
	struct daemon *d = ctx;

	cs_send_liveness(d->cs, d->params.node_id, &message);
}

static void on_corosync(int fd, void *data)
{
	struct daemon *d = data;
	struct cs_updates updates;

	(void)fd;
	cs_event_clear(d->cs);
	qd_engine_corosync_changed(&d->engine);
	pacemaker_wake_update(d);
	snapshot_corosync(d);
	if (d->snapshot.node_count) /* 0 while a new configuration awaits its first cycle */
		status_publish(&d->status_threads, &d->snapshot);
	cs_updates(d->cs, &updates);
	if (updates.error_changes != d->engine_ops.cs_errors) {
		d->engine_ops.cs_errors = updates.error_changes;
		log_line(LOG_ERR, "corosync: %s", updates.error);
	}
	if (updates.config_changes != d->engine_ops.cs_config_changes) {
		d->engine_ops.cs_config_changes = updates.config_changes;
		reload_cs_config(d);
	}
}

/* ---- Log messages, status and exit ---- */

static void op_log_message(void *ctx, const struct qd_logmsg *msg)
{
	const char *event = events_classify(ctx, msg);
	uint32_t node = events_node(ctx, msg);
	struct daemon *d = ctx;
	bool hidden = fence_log_limit_hides(&d->fencing.log_limit, msg, daemon_now_ms() / 1000);
	struct qd_event_detail detail = events_detail(msg);
	char text[EVENT_TEXT_LEN];

	(void)qd_logmsg_format(msg, &d->cs_config, text, sizeof(text));
	if (msg->id == QD_LOGMSG_FENCE_FALSE_SUCCESS)
		detail = fence_trust_name_devices(&d->fence_trust, node, text, sizeof(text));
	/* A suppressed message is not an event, or it would flood the event log and the hooks. */
	events_report(ctx, hidden ? LOG_DEBUG : qd_logmsg_level(msg), hidden ? NULL : event, node,
		      text, detail);
}

static void op_publish(void *ctx, const struct qd_state *state, uint64_t now_ms, uint64_t wall_s)
{
	struct daemon *d = ctx;

	snapshot_take(d, state, now_ms, wall_s);
	cs_traffic_test(d->cs, qd_traffic_test_wanted(state));
	values_check(d);
	problems_log(d, now_ms);
	power_queries_expire(d);
	status_publish(&d->status_threads, &d->snapshot);
	pacemaker_wake_update(d);
	events_check_corosync(d, state);
	reload_cycle_ended(d);
}

static void op_self_fence(void *ctx, enum qd_self_fence reason)
{
	self_fence_now(ctx, reason);
}

static void op_exit(void *ctx, int status)
{
	struct daemon *d = ctx;

	if (status != EXIT_OK) /* a clean stop has already withdrawn the vote */
		cs_unregister(d->cs);
	if (qd_guard_vote_outlives_daemon(&d->engine.state.guard, &d->engine.state.params)) {
		/* Corosync may still count the vote, and no daemon will be left to withdraw it. */
		log_line(LOG_CRIT,
			 "killing corosync: qdiskd is exiting, but corosync %s and may still "
			 "count the quorum disk vote. Restart the cluster services on this "
			 "node",
			 d->cs_state.stalled ? "is not responding"
					     : "has not confirmed the last vote");
		(void)cs_kill_local(d->cs);
	}
	daemon_watchdog_release(d);
	daemon_exit(d, status);
}

/* ---- Opening and closing ---- */

/* Stop the daemon, because its watchdog could not be armed. */
static void stop_for_watchdog(int fd, void *data)
{
	struct daemon *d = data;

	(void)fd;
	d->exit_override = true;
	d->exit_status = EXIT_DEVICE;
	daemon_stop(d);
}

static int parts_open(struct daemon *d)
{
	struct cs_disk disk = { .uuid = { 0 } };
	const struct qd_device *dev = &d->disk.device;
	int rc;

	d->status_file.fd = -1;
	d->watchdog.device.fd = -1;
	d->watchdog.on_failure = stop_for_watchdog;
	rc = aio_open(dev->fd, qd_label_capacity(&d->disk.label), dev->slot_size, dev->sector_size,
		      &d->aio);

	if (rc == 0)
		rc = runner_open(&d->runner, QD_SBINDIR ":" QD_HEURISTICSDIR);
	if (rc == 0)
		rc = fence_open(&d->fence, &d->runner, fencing_on_result, fencing_on_message, d);
	if (rc == 0)
		rc = status_open(CONTROL_SOCKET, STATUS_CONTROL, &d->status_threads.control_socket);
	/* Capabilities are per thread, so drop them before a second thread exists. */
	if (rc == 0)
		rc = privileges_drop();
	if (rc == 0 && device_is_file(dev))
		rc = aio_start_submit_thread(d->aio);
	memcpy(disk.uuid, d->disk.label.uuid, sizeof(disk.uuid));
	(void)snprintf(disk.label, sizeof(disk.label), "%s", d->disk.label.name);
	if (rc == 0)
		rc = cs_start(quorum_device_name(d), d->params.timings.interval_ms, &disk,
			      RUN_DIR "/votes-settled", &d->cs);
	if (rc != 0)
		return rc;
	d->fence.defaults.record_dir = RUN_DIR;
	fence_configure(&d->fence, &d->config, d->params.node_id);
	fence_monitor_reset(d);
	daemon_status_file_open(d);
	return 0;
}

static void on_runner(int fd, void *data)
{
	struct daemon *d = data;

	(void)fd;
	runner_dispatch(&d->runner, daemon_now_ms());
}

/* A read may show that a peer's corosync has exited. Its fencing can begin a second later, but only if a
 * survey has been taken in between, and the ticks can be too far apart for that. */
static void on_disk(int fd, void *data)
{
	fencing_input_update(data);
	disk_io_on_event(fd, data);
	pacemaker_watch_tick(data);
}

static int parts_watch(struct daemon *d)
{
	int rc = loop_add(&d->loop, aio_fd(d->aio), LOOP_FIRST | LOOP_EVENT, on_disk, d);

	if (rc == 0)
		rc = loop_add(&d->loop, cs_fd(d->cs), LOOP_FIRST, on_corosync, d);
	if (rc == 0)
		rc = loop_add(&d->loop, runner_fd(&d->runner), LOOP_LAST, on_runner, d);
	if (rc == 0)
		rc = loop_add(&d->loop, fence_fd(&d->fence), LOOP_LAST, fencing_on_event, d);
	return rc;
}

/* A reader concludes from QD_STARTED_AGAIN that the machine has run since the previous start in the
 * event log. That would be wrong if the earlier daemons of this boot had no disk. */
static uint8_t start_reason(bool booted)
{
	if (booted)
		return QD_STARTED_BOOT;
	return access(HAS_LOGGED_FILE, F_OK) == 0 ? QD_STARTED_AGAIN : 0;
}

#define QUORUM_POLL_MS	   2
#define QUORUM_WAIT_MAX_MS 1000u

/* Give corosync up to one interval to report its quorum before the first block is written.
 *
 * That block would otherwise repeat the quorum in the slot. If nodes have been added since, the
 * peers would take it for a quorum mismatch, and withdraw their votes. */
static void corosync_quorum_await(struct daemon *d)
{
	const uint64_t end_ms =
		daemon_now_ms() + MIN(d->params.timings.interval_ms, QUORUM_WAIT_MAX_MS);
	struct qd_corosync state = { 0 };

	while (!state.quorum && daemon_now_ms() < end_ms) {
		clock_pause(QUORUM_POLL_MS);
		cs_get_state(d->cs, daemon_now_ms(), &state);
	}
}

int engine_ops_open(struct daemon *d)
{
	_Atomic uint64_t *guard = NULL, *startup = NULL; /* mapped until the process ends */
	uint64_t first_start_ms;
	int rc = file_map_word(RUN_DIR "/memory", &guard);

	if (rc == 0)
		rc = file_map_word(RUN_DIR "/startup", &startup);
	if (rc == 0)
		rc = file_map_word(RUN_DIR "/peer", &d->fence_situation.peer_incarnation);
	if (rc == 0)
		rc = parts_open(d);
	if (rc == 0)
		rc = parts_watch(d);
	if (rc != 0)
		return rc;
	corosync_quorum_await(d);
	d->engine_ops.table = (struct qd_engine_ops){
		.ctx = d,
		.clock = op_clock,
		.random = op_random,
		.read = disk_io_read,
		.write = op_write,
		.corosync = op_corosync,
		.vote = op_vote,
		.unregister = op_unregister,
		.kill_local_corosync = op_kill_local_corosync,
		.kill_peer_corosync = op_kill_peer_corosync,
		.ask_power = power_query_start,
		.end_wait = op_end_wait,
		.fence = fencing_order,
		.score = heuristics_score,
		.pet = daemon_watchdog_pet,
		.send_liveness = op_send_liveness,
		.self_fence = op_self_fence,
		.exit = op_exit,
		.log_message = op_log_message,
		.alarm = op_alarm,
		.publish = op_publish,
	};
	d->start_ms = daemon_now_ms();
	qd_score_init(&d->score, &d->config, &d->params, d->start_ms);
	qd_engine_init(&d->engine, &d->engine_ops.table, &d->params, &d->disk.label,
		       d->disk.device.sector_size, qd_label_capacity(&d->disk.label));
	first_start_ms = instance_first_start_ms(HAS_RUN_FILE, d->start_ms);
	qd_engine_set_booted(&d->engine, first_start_ms == d->start_ms, first_start_ms);
	if (guard && startup)
		qd_engine_set_memory(&d->engine, guard, startup);
	if (d->disk.diskless_start)
		qd_engine_set_diskless_start(&d->engine);
	pacemaker_watch_begin(d);
	fence_trust_begin(d);
	fence_proof_begin(d);
	unfence_begin(d);
	restart_inherit(d);
	snapshot_take(d, &d->engine.state, d->start_ms, (uint64_t)time(NULL));
	events_begin(d, "started", start_reason(first_start_ms == d->start_ms),
		     "qdiskd " QD_VERSION " has started");
	return status_threads_start(&d->status_threads, &d->loop, &d->snapshot,
				    control_handle_request, d);
}

void engine_ops_close(struct daemon *d)
{
	/* The threads still answer clients that are connected. tool_ask() relies on this order. */
	(void)unlink(STATUS_SOCKET);
	(void)unlink(CONTROL_SOCKET);
	status_file_close(&d->status_file);
	fence_close(&d->fence);
	runner_close(&d->runner);
	if (d->reopen.helper.pid)
		(void)reopen_helper_kill(&d->reopen.helper);
	(void)aio_close(d->aio); /* this does not wait for I/O that is still in flight */
}
