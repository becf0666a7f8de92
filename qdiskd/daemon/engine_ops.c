/*
 * Implement the engine's operations with the daemon's subsystems, open and close those subsystems,
 * and pass changes of corosync's state to the engine.
 */
#include <assert.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>
#include <syslog.h>

#include "daemon.h"

/* ---- Time and random numbers ---- */

static void port_clock(void *ctx, uint64_t *ret_now_ms, uint64_t *ret_wall_s)
{
	(void)ctx;
	*ret_now_ms = daemon_now_ms();
	*ret_wall_s = (uint64_t)time(NULL);
}

static uint64_t port_random(void *ctx)
{
	uint64_t value = 0;

	(void)ctx;
	while (value == 0) {
		if (getrandom(&value, sizeof(value), 0) != sizeof(value))
			value = daemon_now_ms() << 20 ^ (uint64_t)getpid();
	}
	return value;
}

static void port_alarm(void *ctx, uint64_t at_ms)
{
	struct daemon *d = ctx;
	struct itimerspec at = { .it_value = { .tv_sec = (time_t)(at_ms / 1000),
					       .tv_nsec = (long)(at_ms % 1000) * 1000000 } };

	if (at_ms == 0)
		at.it_value.tv_nsec = 1;	/* 0 would disarm the timer */
	(void)timerfd_settime(d->alarm_fd, TFD_TIMER_ABSTIME, &at, NULL);
}

/* ---- Corosync ---- */

static void port_corosync(void *ctx, uint64_t now_ms, struct qd_corosync *ret_cs)
{
	struct daemon *d = ctx;

	cs_look(d->cs, now_ms, &d->seen);
	*ret_cs = d->seen;
}

static void port_vote(void *ctx, uint64_t seq, struct qd_ring ring, bool cast,
		      uint64_t good_until_ms)
{
	struct daemon *d = ctx;

	cs_vote(d->cs, &(struct cs_vote){ .seq = seq, .ring = ring, .cast = cast,
					  .good_until_ms = good_until_ms });
}

static void port_unregister(void *ctx)
{
	struct daemon *d = ctx;

	log_line(LOG_NOTICE, "Unregistering quorum device.");
	cs_unregister(d->cs);
}

static void port_end_corosync(void *ctx)
{
	struct daemon *d = ctx;

	(void)cs_end(d->cs); /* fails if it was never connected, or cannot be signaled */
}

static void port_kill(void *ctx, uint32_t node_id)
{
	struct daemon *d = ctx;

	cs_kill(d->cs, node_id, "evicted by qdiskd");
}

static void port_say(void *ctx, struct qd_words words)
{
	struct daemon *d = ctx;

	cs_say(d->cs, d->params.node_id, &words);
}

static void on_corosync(int fd, void *data)
{
	struct daemon *d = data;
	struct cs_news news;

	(void)fd;
	cs_event_clear(d->cs);
	qd_engine_ring(&d->engine);
	snapshot_corosync(d);
	if (d->snapshot.node_count) /* 0 while a new configuration awaits its first cycle */
		ports_status_show(d);
	cs_news(d->cs, &news);
	if (news.error_changes != d->cs_errors) {
		d->cs_errors = news.error_changes;
		log_line(LOG_ERR, "corosync: %s", news.error);
	}
	if (news.facts_changes != d->facts_changes) {
		d->facts_changes = news.facts_changes;
		reload_facts(d);
	}
}

/* ---- Log messages, status and exit ---- */

static void port_note(void *ctx, const struct qd_note *note)
{
	const char *event = events_note(ctx, note);
	uint32_t node = events_node(ctx, note);
	struct daemon *d = ctx;
	bool hidden = fence_words_hide(&d->fence_words, note, daemon_now_ms() / 1000);
	char text[EVENT_TEXT_LEN];

	(void)qd_note_format(note, text, sizeof(text));
	/* A suppressed message is not an event, or it would flood the event log and the hooks. */
	events_report(ctx, hidden ? LOG_DEBUG : qd_note_level(note), hidden ? NULL : event, node,
		      text, events_detail(note));
}

static void port_publish(void *ctx, const struct qd_state *state, uint64_t now_ms, uint64_t wall_s)
{
	snapshot_take(ctx, state, now_ms, wall_s);
	ports_status_show(ctx);
	ports_fence_watch(ctx, state, wall_s);
	missing_look(ctx, state, now_ms);
	events_look(ctx, state);
}

static void port_self_fence(void *ctx, enum qd_self_fence reason)
{
	self_fence_now(ctx, reason);
}

static void port_exit(void *ctx, int status)
{
	struct daemon *d = ctx;

	if (status != EXIT_OK) /* a clean stop has already withdrawn the vote */
		cs_unregister(d->cs);
	if (qd_vote_outlives(&d->engine.state)) {
		/* Corosync may still count the vote, and no daemon will be left to withdraw it. */
		log_line(LOG_CRIT, "corosync %s and may still count the quorum device, ending it",
			 d->seen.stalled ? "does not answer" : "has a vote on its way");
		(void)cs_end(d->cs);
	}
	ports_watchdog_leave(d);
	daemon_exit(d, status);
}

/* ---- Opening and closing ---- */

void ports_status_file(struct daemon *d)
{
	int rc;

	status_file_close(&d->status_file);
	if (d->config.status_file[0] == '\0')
		return;
	rc = status_file_open(d->config.status_file, &d->status_file);
	if (rc != 0)
		log_line(LOG_ERR, "status_file %s: %s; it is not written", d->config.status_file,
			 strerror(-rc));
}

/* Return the number of slots to read, which is the highest ID among `nodes`. */
static uint32_t slot_count(qd_mask nodes)
{
	return nodes ? QD_NODE_MAX - (uint32_t)__builtin_clzll(nodes) : 0;
}

static int parts_open(struct daemon *d)
{
	struct cs_lun lun = { .uuid = { 0 } };
	const struct qd_device *dev = &d->lun.device;
	int rc;

	d->status_file.fd = -1;
	d->watchdog.fd = -1;
	rc = aio_open(dev->fd, slot_count(d->params.nodes), dev->slot_size, dev->sector_size, &d->aio);

	if (rc == 0)
		rc = runner_open(&d->runner, QD_HEURISTICSDIR);
	if (rc == 0)
		rc = fence_open(&d->fence, &d->runner, ports_on_fenced, ports_on_fence_note, d);
	if (rc == 0)
		rc = status_open(CONTROL_SOCKET, STATUS_CONTROL, &d->control);
	/* Capabilities are per thread, so drop them before a second thread exists. */
	if (rc == 0)
		rc = privileges_drop();
	memcpy(lun.uuid, d->lun.label.uuid, sizeof(lun.uuid));
	(void)snprintf(lun.label, sizeof(lun.label), "%s", d->lun.label.name);
	if (rc == 0)
		rc = cs_start(start_device_name(d), d->params.t.interval_ms,
			      d->restarted.handed_on.cast_ms ? d->restarted.handed_on.ring
							     : (struct qd_ring){ 0 },
			      &lun, &d->cs);
	if (rc != 0)
		return rc;
	fence_configure(&d->fence, &d->config, d->params.node_id);
	rehearse_anew(d);
	ports_status_file(d);
	return 0;
}

static int parts_watch(struct daemon *d)
{
	int rc = loop_add(&d->loop, aio_fd(d->aio), LOOP_FIRST | LOOP_EVENT, ports_on_aio, d);

	if (rc == 0)
		rc = loop_add(&d->loop, cs_fd(d->cs), LOOP_FIRST, on_corosync, d);
	if (rc == 0)
		rc = loop_add(&d->loop, runner_fd(&d->runner), LOOP_LAST, ports_on_runner, d);
	if (rc == 0)
		rc = loop_add(&d->loop, fence_fd(&d->fence), LOOP_LAST, ports_on_fence, d);
	return rc;
}

int ports_open(struct daemon *d)
{
	int rc = parts_open(d);

	if (rc == 0)
		rc = parts_watch(d);
	if (rc != 0)
		return rc;
	d->ports = (struct qd_ports){
		.ctx = d, .clock = port_clock, .random = port_random, .read = ports_read,
		.write = ports_write, .corosync = port_corosync, .vote = port_vote,
		.unregister = port_unregister, .end_corosync = port_end_corosync, .kill = port_kill, .fence = ports_fence,
		.score = ports_score, .pet = ports_pet, .say = port_say, .self_fence = port_self_fence, .exit = port_exit,
		.note = port_note, .alarm = port_alarm, .publish = port_publish,
	};
	d->start_ms = daemon_now_ms();
	qd_score_init(&d->score, &d->config, &d->params, d->start_ms);
	qd_engine_init(&d->engine, &d->ports, &d->params, &d->lun.label, d->lun.device.sector_size,
		       slot_count(d->params.nodes));
	d->engine.state.booted = instance_first(RUN_DIR "/has-run");
	pacemaker_watch_begin(d);
	unfence_begin(d);
	restart_inherit(d);
	snapshot_take(d, &d->engine.state, d->start_ms, (uint64_t)time(NULL));
	events_begin(d, "started", "qdiskd " QD_VERSION " has started");
	return ports_status_begin(d);
}

bool ports_idle(const struct daemon *d)
{
	return qd_engine_idle(&d->engine) && aio_busy(d->aio) == 0;
}

/* The read buffer has a fixed size, so reading more slots needs a new AIO context. */
int ports_grow(struct daemon *d, qd_mask nodes)
{
	const struct qd_device *dev = &d->lun.device;
	struct aio *more;
	int rc;

	if (slot_count(nodes) <= d->engine.slot_count)
		return 0;
	assert(ports_idle(d));
	rc = aio_open(dev->fd, slot_count(nodes), dev->slot_size, dev->sector_size, &more);
	if (rc == 0) {
		rc = loop_add(&d->loop, aio_fd(more), LOOP_FIRST | LOOP_EVENT, ports_on_aio, d);
		if (rc != 0)
			(void)aio_close(more);
	}
	if (rc != 0)
		return rc;
	aio_learn_from(more, d->aio);
	loop_remove(&d->loop, aio_fd(d->aio));
	(void)aio_close(d->aio); /* cannot fail: no I/O is in flight */
	d->aio = more;
	qd_engine_grow(&d->engine, slot_count(nodes));
	return 0;
}

void ports_close(struct daemon *d)
{
	/* The threads still answer clients that are connected. tool_ask() relies on this order. */
	(void)unlink(STATUS_SOCKET);
	(void)unlink(CONTROL_SOCKET);
	status_file_close(&d->status_file);
	fence_close(&d->fence);
	runner_close(&d->runner);
	if (d->look.finder.pid)
		(void)finder_end(&d->look.finder);
	(void)aio_close(d->aio); /* this does not wait for I/O that is still in flight */
}
