/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Turn the protocol's log messages into events, count them for the status, and report them to the
 * log, the event log on the quorum disk and the hooks in /etc/qdisk/events.d. See qdiskd(8),
 * "HOOKS".
 *
 * One shell at a time runs the hooks, with a deadline. Further events wait in a short queue, and
 * are only counted if it is full. The cycle never waits for any of this.
 */
#include "events.h"

#include <stdio.h>
#include <string.h>
#include <syslog.h>
#include <time.h>

#include "clock.h"
#include "context.h"
#include "daemon.h"
#include "eventlog.h"
#include "io/system/libexec.h"
#include "io/system/log.h"

#define HOOKS_DEADLINE_MS 60000u
#define NO_HOOKS	  3	 /* exit status of qdisk-run-hooks if there are no hooks */
#define STALL_MS	  2000u	 /* a tick that is this late is reported as a stall */
#define ERRORS_MS	  1000u	 /* I/O errors are reported once they have lasted this long */
#define REQUEST_REPEAT_MS 20000u /* Pacemaker's retries must not flood the event log */

/* ---- Counting ---- */

/* Return an event name if the vote has changed between cast and withdrawn, and NULL otherwise. */
static const char *vote_event(struct daemon *d, enum qd_vote vote)
{
	if (vote == QD_VOTE_CAST && !d->events.votes) {
		d->events.votes = true;
		return "vote-back";
	}
	if (vote != QD_VOTE_WITHDRAWN || !d->events.votes)
		return NULL;
	d->events.votes = false;
	d->snapshot.counts.votes_lost++;
	return "vote-lost";
}

/* Count late I/O, and separately the late I/O during which the vote was not withdrawn. */
static const char *late_io_event(struct daemon *d, bool back)
{
	struct status_counts *c = &d->snapshot.counts;

	if (!back) {
		c->io_late++;
		d->events.votes_lost_before = c->votes_lost;
	} else if (c->votes_lost == d->events.votes_lost_before) {
		c->io_late_vote_kept++;
	}
	return back ? "disk-answers" : "disk-hangs";
}

/* Distinguish a disk outage, which all other members report too, from a local loss of the disk. */
static const char *disk_lost_event(const struct daemon *d)
{
	qd_mask others = d->cs_state.members & ~qd_bit(d->params.node_id);

	return others && (others & ~d->cs_state.disk_failed) == 0 ? "disk-lost-for-all"
								  : "disk-lost";
}

/* Return an event name only for a change. The first connection is not "corosync-back". */
static const char *corosync_event(struct daemon *d, bool back)
{
	bool lost = d->events.corosync_lost;

	d->events.corosync_lost = !back;
	return lost == !back ? NULL : back ? "corosync-back" : "corosync-lost";
}

static bool kills_corosync(enum qd_logmsg_id id)
{
	return id == QD_LOGMSG_STALE_VOTE || id == QD_LOGMSG_EXPIRED_VOTE ||
	       id == QD_LOGMSG_STALLED_VOTE || id == QD_LOGMSG_STALE_VIEW;
}

const char *events_classify(struct daemon *d, const struct qd_logmsg *msg)
{
	struct status_counts *c = &d->snapshot.counts;

	if (msg->id == QD_LOGMSG_VOTE)
		return vote_event(d, (enum qd_vote)msg->a);
	if (msg->id == QD_LOGMSG_IO_IN_FLIGHT || msg->id == QD_LOGMSG_IO_RECOVERED)
		return late_io_event(d, msg->id == QD_LOGMSG_IO_RECOVERED);
	if (msg->id == QD_LOGMSG_HEARTBEAT_OVERDUE) /* a pause has its own event, "stalled" */
		return msg->b == QD_LAPSE_PAUSE ? NULL : disk_lost_event(d);
	if (msg->id == QD_LOGMSG_COROSYNC_GONE || msg->id == QD_LOGMSG_COROSYNC_STALLED ||
	    msg->id == QD_LOGMSG_COROSYNC_BACK)
		return corosync_event(d, msg->id == QD_LOGMSG_COROSYNC_BACK);
	if (kills_corosync(msg->id))
		return "corosync-killed";
	if (msg->id == QD_LOGMSG_MASTER || msg->id == QD_LOGMSG_TAKEOVER ||
	    msg->id == QD_LOGMSG_MASTER_IS)
		c->masters++;
	else if (msg->id == QD_LOGMSG_FENCE_OK || msg->id == QD_LOGMSG_FENCE_FABRIC)
		c->fenced++;
	else if (msg->id == QD_LOGMSG_FENCE_FAILED)
		c->fencing_failed++;
	else if (msg->id == QD_LOGMSG_FENCE_UNDEFINED)
		c->fencing_impossible++;
	return qd_logmsg_event(msg);
}

uint32_t events_node(const struct daemon *d, const struct qd_logmsg *msg)
{
	bool local = msg->id == QD_LOGMSG_VOTE || msg->id == QD_LOGMSG_MASTER ||
		     msg->id == QD_LOGMSG_TAKEOVER || kills_corosync(msg->id) || msg->node == 0;

	return local ? d->params.node_id : msg->node;
}

struct qd_event_detail events_detail(const struct qd_logmsg *msg)
{
	struct qd_event_detail detail = { 0 };

	if (msg->id == QD_LOGMSG_VOTE)
		detail.reason = QD_EVENT_REASON(msg->b);
	else if (msg->id == QD_LOGMSG_HEARTBEAT_OVERDUE)
		detail.reason = QD_EVENT_REASON(QD_REASON_HEARTBEAT_OVERDUE);
	else if (msg->id == QD_LOGMSG_OUTAGE)
		detail.reason = QD_EVENT_REASON(QD_REASON_OUTAGE);
	else if (msg->id == QD_LOGMSG_STALE_VIEW || msg->id == QD_LOGMSG_STALE_VOTE)
		detail.reason = QD_EVENT_REASON(QD_REASON_OTHER_PARTITION);
	else if (msg->id == QD_LOGMSG_PATH_TIMEOUT)
		detail.reason = QD_DEAD_PATH_TIMEOUT;
	else if (msg->id == QD_LOGMSG_STORAGE_TIMEOUT)
		detail.reason = QD_DEAD_STORAGE_LOST;
	else if (msg->id == QD_LOGMSG_DC_LACKS_QUORUM)
		detail.reason = QD_DEAD_DC;
	else if (msg->id == QD_LOGMSG_FENCE_START)
		detail.reason = (uint8_t)msg->b;
	else if (msg->id == QD_LOGMSG_FENCE_FABRIC)
		detail.reason = QD_FENCED_FABRIC;
	else if (msg->id == QD_LOGMSG_COROSYNC_STALLED)
		detail.reason = QD_COROSYNC_STALLED;
	if (msg->id == QD_LOGMSG_NODE_DEAD || msg->id == QD_LOGMSG_PATH_TIMEOUT ||
	    msg->id == QD_LOGMSG_STORAGE_TIMEOUT || msg->id == QD_LOGMSG_IO_IN_FLIGHT ||
	    msg->id == QD_LOGMSG_HEARTBEAT_OVERDUE || msg->id == QD_LOGMSG_DC_LACKS_QUORUM)
		detail.age_ms = msg->a < UINT32_MAX ? (uint32_t)msg->a : UINT32_MAX;
	return detail;
}

/* ---- Hooks ---- */

static void hooks_start(struct daemon *d);

static void on_hooks(void *arg, const struct runner_result *r)
{
	struct daemon *d = arg;
	struct events *e = &d->events;

	e->running = false;
	e->hooks = r->end == RUNNER_EXITED && r->code == NO_HOOKS ? HOOKS_NONE : HOOKS_SOME;
	if (r->end == RUNNER_TIMED_OUT)
		log_line(LOG_WARNING,
			 "event hooks: killed after running for %u s; check the programs in "
			 "/etc/qdisk/events.d",
			 HOOKS_DEADLINE_MS / 1000);
	for (const char *line = r->output; *line; line += strspn(line, "\n")) {
		size_t size = strcspn(line, "\n");

		log_line(LOG_WARNING, "event hooks: %.*s", (int)size, line);
		line += size;
	}
	if (e->hooks == HOOKS_NONE)
		e->count = 0;
	hooks_start(d);
}

static void hooks_start(struct daemon *d)
{
	struct events *e = &d->events;
	const struct event *next = &e->queue[e->first];
	char name[64], node[32], node_name[QD_NODE_NAME_LEN + 32], cluster[QD_NODE_NAME_LEN + 32];
	char message[EVENT_TEXT_LEN + 32], at[64], lost[64];
	char program[QD_PATH_LEN];
	const char *const env[] = { name, node, node_name, cluster, message, at, lost, NULL };
	const struct runner_command c = { .agent = program,
					  .env = env,
					  .keep_output = true,
					  .deadline_ms = HOOKS_DEADLINE_MS,
					  .done = on_hooks,
					  .arg = d };

	if (e->running || !e->count)
		return;
	if (!libexec_path("qdisk-run-hooks", program))
		return;
	(void)snprintf(name, sizeof(name), "QDISK_EVENT=%s", next->name);
	(void)snprintf(node, sizeof(node), "QDISK_NODE_ID=%u", next->node);
	(void)snprintf(node_name, sizeof(node_name), "QDISK_NODE=%s",
		       daemon_node_name(d, next->node));
	(void)snprintf(cluster, sizeof(cluster), "QDISK_CLUSTER=%s", d->cs_config.cluster);
	(void)snprintf(message, sizeof(message), "QDISK_MESSAGE=%s", next->text);
	(void)snprintf(at, sizeof(at), "QDISK_TIME=%llu", (unsigned long long)next->wall_s);
	(void)snprintf(lost, sizeof(lost), "QDISK_LOST=%u", e->lost);
	if (runner_start(&d->runner, RUNNER_ANY, &c, daemon_now_ms()) < 0)
		return; /* for example, no slot is free; retry at the next event */
	e->running = true;
	e->lost = 0;
	e->first = (e->first + 1) % EVENTS_MAX;
	e->count--;
}

static void hooks_enqueue(struct daemon *d, const char *name, uint32_t node, const char *text)
{
	struct events *e = &d->events;
	struct event *last = &e->queue[(e->first + e->count) % EVENTS_MAX];

	if (e->hooks == HOOKS_NONE)
		return;
	if (e->count == EVENTS_MAX) {
		if (e->lost++ == 0)
			log_line(
				LOG_WARNING,
				"event hooks: dropping events because the queue is full; check for "
				"slow programs in /etc/qdisk/events.d");
	} else {
		*last = (struct event){ .name = name,
					.node = node,
					.wall_s = (uint64_t)time(NULL) };
		(void)snprintf(last->text, sizeof(last->text), "%s", text);
		e->count++;
	}
	hooks_start(d);
}

/* ---- The event log ---- */

/*
 * Record how far this node's clock is ahead of the master's, or else of the lowest-numbered peer's.
 * A reader needs that to merge the events of nodes whose clocks differ. Small offsets are left out,
 * because the time in a status block is in whole seconds and may be one interval old.
 */
static void clock_compare(const struct daemon *d, uint64_t now_ms, struct qd_eventlog_event *e)
{
	const struct qd_state *s = &d->engine.state;
	qd_mask others = s->up & ~qd_bit(s->params.node_id);
	uint32_t id = qd_has(others, s->master) ? s->master : qd_lowest(others);
	const struct qd_peer *m = id ? &s->peer[id - 1] : NULL;
	int64_t ahead_ms;

	if (!m || !m->block_valid)
		return;
	ahead_ms = (int64_t)(e->wall_ms - (now_ms - m->last_heartbeat_ms)) -
		   (int64_t)m->block.wall_s * 1000;
	e->clock_node = (uint8_t)id;
	if (ahead_ms < -1000 || ahead_ms > 2000 + (int64_t)s->params.timings.interval_ms)
		e->ahead_s = (int32_t)(ahead_ms / 1000);
}

static struct qd_eventlog_event event_of(const struct daemon *d, int level, const char *name,
					 uint32_t node, const char *text,
					 struct qd_event_detail detail)
{
	const struct qd_state *s = &d->engine.state;
	struct qd_eventlog_event e = {
		.writer = (uint8_t)s->params.node_id,
		.node = (uint8_t)node,
		.level = (uint8_t)level,
		.score = (uint16_t)s->ranking.score,
		.score_max = (uint16_t)s->ranking.score_max,
		.state = (uint8_t)s->role,
		.master = (uint8_t)s->master,
		.read_us = d->engine.read_us,
		.write_us = d->engine.write_us,
		.up = s->up,
		.members = s->cs.members,
		.detail = detail,
	};
	struct timespec wall;

	(void)clock_gettime(CLOCK_REALTIME, &wall); /* cannot fail */
	e.wall_ms = (uint64_t)wall.tv_sec * 1000 + (uint64_t)wall.tv_nsec / 1000000;
	e.flags = (uint8_t)((s->cs.connected ? QD_EVENT_CONNECTED : 0) |
			    (s->cs.quorate ? QD_EVENT_QUORATE : 0) |
			    (d->events.votes ? QD_EVENT_VOTES : 0));
	clock_compare(d, daemon_now_ms(), &e);
	(void)snprintf(e.name, sizeof(e.name), "%s", name);
	(void)snprintf(e.text, sizeof(e.text), "%s", text);
	return e;
}

/* ---- Reporting to all destinations ---- */

/* The journal gets the whole record, for 'qdisk-tool why', because it may never reach the disk. */
static void store_event(struct daemon *d, int level, const char *name, uint32_t node,
			const char *text, struct qd_event_detail detail)
{
	struct qd_eventlog_event e = event_of(d, level, name, node, text, detail);
	char record[QD_EVENT_HEX_LEN] = "";

	e.number = ++d->events.journal_number;
	if (e.number && e.writer)
		qd_event_to_hex(&e, record);
	log_event(level, name, daemon_node_name(d, node), record, text);
	eventlog_put(&d->eventlog, &e);
}

/*
 * Record a stall before the events that it causes, which would otherwise suggest a failure of the
 * disk or the network. No hook is run, because the node may be about to self-fence.
 */
static void record_stall(struct daemon *d)
{
	const uint64_t due_ms = d->events.tick_due_ms, now_ms = daemon_now_ms();
	struct qd_event_detail detail = { 0 };
	char text[EVENT_TEXT_LEN];

	if (!due_ms || now_ms < due_ms + STALL_MS)
		return;
	d->events.tick_due_ms = 0;
	detail.age_ms = now_ms - due_ms < UINT32_MAX ? (uint32_t)(now_ms - due_ms) : UINT32_MAX;
	(void)snprintf(
		text, sizeof(text),
		"qdiskd did not run for %u ms; check whether this machine was paused or overloaded",
		detail.age_ms);
	store_event(d, LOG_NOTICE, "stalled", d->params.node_id, text, detail);
}

static void record_event(struct daemon *d, int level, const char *name, uint32_t node,
			 const char *text, struct qd_event_detail detail)
{
	if (!name) {
		log_line(level, "%s", text);
		return;
	}
	record_stall(d);
	store_event(d, level, name, node, text, detail);
}

void event_emit(struct daemon *d, int level, const char *name, uint32_t node, const char *text)
{
	events_report(d, level, name, node, text, (struct qd_event_detail){ 0 });
}

void events_report(struct daemon *d, int level, const char *name, uint32_t node, const char *text,
		   struct qd_event_detail detail)
{
	record_event(d, level, name, node, text, detail);
	if (name)
		hooks_enqueue(d, name, node, text);
}

void events_begin(struct daemon *d, const char *name, uint8_t reason, const char *text)
{
	struct events *e = &d->events;
	bool waits = e->hooks != HOOKS_SOME && e->count;

	e->tick_due_ms = 0; /* a reload may change the interval */
	record_event(d, LOG_INFO, name, d->params.node_id, text,
		     (struct qd_event_detail){ .reason = reason });
	/* A queued event will find the hooks, too, so a burst of reloads starts few shells. */
	if (waits)
		return;
	if (e->hooks == HOOKS_NONE)
		e->hooks = HOOKS_UNKNOWN;
	hooks_enqueue(d, name, d->params.node_id, text);
}

static void report_disk_errors(struct daemon *d, uint64_t now_ms)
{
	struct events *e = &d->events;

	if (!d->snapshot.failing.error) {
		if (e->errors_reported)
			event_emit(d, LOG_INFO, "disk-errors-over", d->params.node_id,
				   "requests to the quorum disk no longer return errors");
		e->errors_since_ms = 0;
		e->errors_reported = false;
	} else if (!e->errors_since_ms) {
		e->errors_since_ms = now_ms;
	} else if (!e->errors_reported && now_ms - e->errors_since_ms >= ERRORS_MS) {
		const struct qd_event_detail detail = { .age_ms = (uint32_t)(now_ms -
									     e->errors_since_ms) };

		e->errors_reported = true;
		events_report(
			d, LOG_NOTICE, "disk-errors", d->params.node_id,
			d->disk.absent
				? "the quorum disk is unavailable, because qdiskd was started without it"
				: "requests to the quorum disk keep returning errors; see the kernel log",
			detail);
	}
}

void events_tick(struct daemon *d)
{
	const uint64_t now_ms = daemon_now_ms();

	record_stall(d);
	d->events.tick_due_ms = now_ms + d->params.timings.interval_ms;
	report_disk_errors(d, now_ms);
}

void events_fence_requested(struct daemon *d, uint32_t node)
{
	const uint64_t now_ms = daemon_now_ms();
	char text[EVENT_TEXT_LEN];
	uint64_t *last_ms;

	if (!qd_bit(node))
		return;
	last_ms = &d->events.requested_ms[node - 1];
	if (*last_ms && now_ms - *last_ms < REQUEST_REPEAT_MS)
		return;
	*last_ms = now_ms;
	(void)snprintf(text, sizeof(text), "fence_qdisk has received a request to fence %.128s",
		       daemon_node_name(d, node));
	event_emit(d, LOG_NOTICE, "fence-requested", node, text);
}

void events_self_fence(struct daemon *d, enum qd_self_fence reason)
{
	char text[EVENT_TEXT_LEN];

	(void)snprintf(text, sizeof(text), "%s - REBOOTING", qd_self_fence_text(reason));
	record_event(d, LOG_EMERG, "self-fenced", d->params.node_id, text,
		     (struct qd_event_detail){ .reason = QD_EVENT_REASON(reason) });
}

static void report_membership(struct daemon *d, qd_mask members)
{
	char text[EVENT_TEXT_LEN] = "the corosync membership is now:";

	for_each_node (id, members)
		qd_text_add(text, sizeof(text), " %s", daemon_node_name(d, id));
	event_emit(d, LOG_INFO, "membership-changed", d->params.node_id, text);
}

void events_check_corosync(struct daemon *d, const struct qd_state *state)
{
	const struct qd_corosync *cs = &state->cs;
	struct events *e = &d->events;

	if (!cs->connected || cs->syncing)
		return;
	if (cs->members != e->members)
		report_membership(d, cs->members);
	if (cs->quorate && !e->quorate)
		event_emit(d, LOG_INFO, "quorum-back", d->params.node_id, "this node is quorate");
	else if (!cs->quorate && e->quorate)
		event_emit(d, LOG_WARNING, "quorum-lost", d->params.node_id,
			   "this node is no longer quorate");
	e->members = cs->members;
	e->quorate = cs->quorate;
}
