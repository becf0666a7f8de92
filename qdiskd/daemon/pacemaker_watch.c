/* SPDX-License-Identifier: BSD-3-Clause */
/* Follow the settings and the state of the local Pacemaker, without ever waiting for it.
 *
 * The listener (io/pacemaker/fencer_client.h) is the only source of the fencer's state and results.
 *
 * The helper program takes a survey (io/pacemaker/survey.h) as soon as Pacemaker has rewritten its
 * CIB file, which it does at its start and at every change of the configuration, and whenever
 * corosync's membership has changed. That survey comes before Pacemaker has reacted to the change,
 * so further ones follow until it has.
 *
 * The state of nodes and resources is not in the CIB file. The CIB watcher
 * (io/pacemaker/cib_watcher.h) reports its changes, so an idle cluster is not surveyed. A survey
 * expires if the watcher cannot show that it still holds. See qdiskd(8), "PACEMAKER".
 *
 * On a node of Proxmox VE without Pacemaker, the same surveys follow the guests. */
#include "pacemaker_watch.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/inotify.h>
#include <sys/param.h>
#include <syslog.h>
#include <unistd.h>

#include "clock.h"
#include "daemon.h"
#include "monitor_fence.h"
#include "io/pacemaker/cib_watcher.h"
#include "io/pacemaker/fencer_client.h"
#include "io/system/file.h"
#include "io/system/host.h"
#include "io/system/log.h"

/* A survey expires after this time. A CIB that changes all the time is surveyed no more often. */
#define IDLE_PERIOD_MS 30000u

/* Partitions are ranked by the last survey of the guests, so it must not be much older than this. */
#define GUESTS_PERIOD_MS 5000u

/* After a change, surveys are frequent for REACTION_MS, in which Pacemaker begins to act. They stay
 * frequent until all nodes have joined and no operation is in progress, but for a limited time. */
#define REACTION_MS	   10000u
#define SETTLING_PERIOD_MS 2000u
#define SETTLING_LIMIT_MS  90000u

/* The pause after a listener that has ended without a report. */
#define LISTENER_RETRY_MS 10000u

#define ASK_PERIOD_MS 1000u

static void change_record(struct pacemaker_watch *w, uint64_t now_ms)
{
	w->outdated = true;
	w->changed_ms = now_ms;
}

/* ---- The CIB file ---- */

static void on_inotify(int fd, void *data)
{
	struct daemon *d = data;
	struct pacemaker_watch *w = &d->pacemaker;
	char events[4096] __attribute__((aligned(__alignof__(struct inotify_event))));
	const ssize_t size = read(fd, events, sizeof(events));

	for (ssize_t at = 0; at < size;) {
		const struct inotify_event *event = (const void *)(events + at);

		if (event->mask & IN_IGNORED)
			w->watching = false;

		/* An event without a name means that the directory is gone or events were lost. */
		if (event->len == 0 || strcmp(event->name, CIB_NAME) == 0) {
			change_record(w, daemon_now_ms());
			d->startup_monitor.config_changed = true;
		}
		at += (ssize_t)(sizeof(*event) + event->len);
	}
}

/* The watch is set up only here, because the main loop must never look up a path. */
void pacemaker_watch_begin(struct daemon *d)
{
	struct pacemaker_watch *w = &d->pacemaker;
	int fd = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);

	w->watching =
		fd >= 0 &&
		inotify_add_watch(fd, CIB_DIR, IN_MOVED_TO | IN_CLOSE_WRITE | IN_DELETE) >= 0 &&
		loop_add(&d->loop, fd, LOOP_LAST, on_inotify, d) == 0;
	if (!w->watching)
		fd_close(&fd); /* otherwise it stays open until the process ends */
	w->survey_ms = daemon_now_ms();
	w->outdated = w->on_proxmox = host_is_proxmox();
	if (access(CIB_FILE, F_OK) != 0)
		return;

	/* Until a survey has succeeded, a starting partition must assume the worst of that file. */
	w->survey = (struct survey){ .state = SURVEY_PENDING,
				     .would_fence = true,
				     .no_startup_fencing = true };
	change_record(w, w->survey_ms);
}

static void missing_watch_log(struct pacemaker_watch *w)
{
	if (w->watching || w->missing_logged)
		return;
	w->missing_logged = true;
	log_line(LOG_WARNING,
		 "changes of Pacemaker's settings are noticed only every %u s, because " CIB_DIR
		 " is not being watched; restart qdiskd, and if this message returns, "
		 "raise the limits in fs.inotify",
		 IDLE_PERIOD_MS / 1000);
}

/* ---- The live CIB ---- */

/* Return true if the survey holds for as long as the watcher reports no change. Pacemaker writes the CIB
 * file, which a survey reads too, only after it has reported the change. */
static bool survey_lasts(const struct pacemaker_watch *w)
{
	if (w->cib_changed || w->helper.running || !w->watching)
		return false;
	return w->survey.state == SURVEY_RUNNING && !w->survey.has_dates;
}

static void on_watcher_message(void *arg, enum fence_msg kind, const char *text)
{
	struct pacemaker_watch *w = arg;

	if (kind != FENCE_MSG_SURVEY) {
		log_line(LOG_DEBUG, CIB_WATCHER ": %s", text);
	} else if (strcmp(text, CIB_WATCHER_ANSWERS) != 0) {
		w->cib_changed = true;
		w->unchanged_ms = 0;
	} else if (survey_lasts(w)) {
		w->unchanged_ms = daemon_now_ms();
	}
}

static void on_watcher_done(void *arg, enum fence_outcome outcome, uint64_t now_ms)
{
	(void)outcome, (void)now_ms;
	((struct pacemaker_watch *)arg)->unchanged_ms = 0;
}

/* If the watcher cannot be started, the next survey tries again. */
static void watcher_start(struct daemon *d, uint64_t now_ms)
{
	struct pacemaker_watch *w = &d->pacemaker;

	if (w->watcher.running || w->survey.state != SURVEY_RUNNING)
		return;
	w->watcher = (struct fence_helper){ .on_message = on_watcher_message,
					    .done = on_watcher_done,
					    .arg = w };
	(void)cib_watcher_start(&w->watcher, &d->runner, now_ms);
}

/* ---- Surveys ---- */

/* Return a value that changes whenever the result of a test of Pacemaker's devices may. */
static uint64_t devices_state(const struct daemon *d)
{
	const struct pacemaker_cluster *cluster = &d->pacemaker.survey.cluster;

	return qd_has(cluster->nodes.online, d->params.node_id) ? cluster->devices_digest + 1ull
								: 0;
}

static void on_message(void *arg, enum fence_msg kind, const char *text)
{
	struct daemon *d = arg;
	struct pacemaker_watch *w = &d->pacemaker;
	const uint64_t devices_before = devices_state(d);
	const struct survey previous = w->survey;
	const struct pacemaker_nodes before = previous.cluster.nodes;

	if (kind != FENCE_MSG_SURVEY || !survey_parse(text, &w->survey)) {
		log_line(LOG_DEBUG, "%s", text);
		return;
	}
	survey_carry_over(&w->survey, &previous);
	w->received = true;
	if (memcmp(&before, &w->survey.cluster.nodes, sizeof(before)) != 0)
		w->moved_ms = daemon_now_ms();
	d->fence_monitor.pacemaker_online = devices_state(d) != 0;

	/* Test now, or the status would be wrong for up to an hour. A node that was off could not be
	 * tested, so its devices are also tested when it comes online. */
	for_each_node (id, devices_state(d) ? d->params.nodes & ~qd_bit(d->params.node_id) : 0) {
		if (devices_state(d) != devices_before ||
		    qd_has(w->survey.cluster.nodes.online & ~before.online, id))
			fence_monitor_test_soon(d, id);
	}
}

/* If the helper has failed, the last settings stay in effect. */
static void on_done(void *arg, enum fence_outcome outcome, uint64_t now_ms)
{
	struct pacemaker_watch *w = &((struct daemon *)arg)->pacemaker;

	(void)outcome;
	w->survey_ms = now_ms;
	w->superseded = w->superseded && w->outdated;
	if (!w->received)
		w->survey.guests = QD_GUESTS_UNKNOWN;
	if (w->survey.state == SURVEY_ABSENT)
		return;
	missing_watch_log(w);
	if (!w->received)
		w->survey.state = SURVEY_UNCLEAR;
}

static bool survey_due(const struct pacemaker_watch *w, uint64_t now_ms)
{
	const struct pacemaker_nodes *nodes = &w->survey.cluster.nodes;
	const bool settled = w->survey.state == SURVEY_RUNNING && nodes->online == w->members &&
			     !nodes->pending && !nodes->unclean && !w->survey.cluster.busy;
	const uint64_t quiet_ms = now_ms - MAX(w->changed_ms, w->moved_ms);

	if (w->outdated)
		return true;

	/* The fencing of a lost node may be waiting for Pacemaker to notice the loss. */
	if (w->cib_changed && (nodes->online & ~w->members) && now_ms - w->changed_ms < REACTION_MS)
		return true;
	if (w->survey.state == SURVEY_ABSENT && w->on_proxmox)
		return now_ms - w->survey_ms >= GUESTS_PERIOD_MS;
	if (w->survey.state == SURVEY_ABSENT)
		return !w->watching && now_ms - w->survey_ms >= IDLE_PERIOD_MS;
	if (quiet_ms < (settled ? REACTION_MS : SETTLING_LIMIT_MS))
		return now_ms - w->survey_ms >= SETTLING_PERIOD_MS;
	return now_ms - pacemaker_watch_known_ms(w) >= IDLE_PERIOD_MS;
}

static void survey_start(struct daemon *d, uint64_t now_ms)
{
	const uint32_t self = d->params.node_id;
	const struct fence_task task = fence_task_of(&d->config, self, self, "");
	struct pacemaker_watch *w = &d->pacemaker;

	watcher_start(d, now_ms);
	w->outdated = w->received = w->cib_changed = false;
	w->helper = (struct fence_helper){ .on_message = on_message, .done = on_done, .arg = d };
	if (fence_helper_start(&w->helper, &d->runner, FENCE_TASK_SURVEY, &task, now_ms) != 0)
		on_done(d, FENCE_FAILED, now_ms);
}

/* ---- The fencer ---- */

static bool event_pass_on(struct daemon *d, const char *text)
{
	struct qd_fencer_event e = { .heard_ms = daemon_now_ms() };
	char result, action;

	_Static_assert(QD_FENCER_NAME_LEN == 64, "the format has the size of the names");
	if (sscanf(text, "%c %u %c %" SCNu64 " %" SCNu64 " %u %u %63s %63s", &result, &e.target,
		   &action, &e.began_after_ms, &e.ended_after_ms, &e.origin, &e.executor, e.client,
		   e.device) != 9)
		return false;
	e.result = (enum qd_fencer_result)result;
	e.action = (enum qd_fencer_action)action;
	if (qd_has(d->params.nodes, e.target) && e.target != d->params.node_id)
		d->pacemaker.on_event(d, &e);
	return true;
}

static void on_listener_message(void *arg, enum fence_msg kind, const char *text)
{
	struct daemon *d = arg;
	struct qd_fencer_view *fencer = &d->pacemaker.fencer;
	uint64_t pending, read_ms, origins;

	if (kind == FENCE_MSG_SURVEY &&
	    sscanf(text, "%" SCNu64 " %" SCNu64 " %" SCNu64, &pending, &read_ms, &origins) == 3) {
		fencer->pending = (qd_mask)pending;
		fencer->origins = (qd_mask)origins;
		fencer->read_ms = read_ms;
	} else if (kind != FENCE_MSG_RESULT || !event_pass_on(d, text)) {
		log_line(kind == FENCE_MSG_OUTPUT ? LOG_WARNING : LOG_DEBUG, FENCER_CLIENT ": %s",
			 text);
		return;
	}
	if (!fencer->listening_ms)
		fencer->listening_ms = daemon_now_ms();
	d->pacemaker.next_listener_ms = 0;
}

static void on_listener_done(void *arg, enum fence_outcome outcome, uint64_t now_ms)
{
	struct pacemaker_watch *w = &((struct daemon *)arg)->pacemaker;

	(void)outcome;
	if (w->fencer.listening_ms) {
		/* Pacemaker has probably stopped, and has then forgotten all confirmations. */
		pacemaker_watch_refresh(w, now_ms);
	} else {
		log_line(
			w->next_listener_ms ? LOG_DEBUG : LOG_WARNING, FENCER_CLIENT
			" has failed; until it works, a node may be fenced twice, and only 'qdisk-tool fence-ack' can confirm that a node is down");
		w->next_listener_ms = now_ms + LISTENER_RETRY_MS;
	}
	w->fencer = (struct qd_fencer_view){ 0 };
}

void pacemaker_watch_listen(struct daemon *d, pacemaker_event_fn on_event)
{
	struct pacemaker_watch *w = &d->pacemaker;
	const uint64_t now_ms = daemon_now_ms();

	if (w->listener.running || now_ms < w->next_listener_ms || w->survey.state == SURVEY_ABSENT)
		return;
	w->on_event = on_event;
	w->listener = (struct fence_helper){ .on_message = on_listener_message,
					     .done = on_listener_done,
					     .arg = d };
	if (fence_listener_start(&w->listener, &d->runner, d->params.node_id, now_ms) != 0)
		on_listener_done(d, FENCE_FAILED, now_ms);
}

void pacemaker_watch_ask(struct daemon *d)
{
	struct pacemaker_watch *w = &d->pacemaker;

	if (!w->fencer.listening_ms || daemon_now_ms() < w->next_ask_ms)
		return;
	w->next_ask_ms = daemon_now_ms() + ASK_PERIOD_MS;
	runner_signal(&d->runner, w->listener.slot, LISTENER_ASK_SIGNAL);
}

/* ---- The tick ---- */

void pacemaker_watch_tick(struct daemon *d)
{
	struct pacemaker_watch *w = &d->pacemaker;
	const qd_mask exited = d->engine.state.proofs.exited;
	const qd_mask voters = d->engine.state.elect.quorate_set;
	const uint64_t now_ms = daemon_now_ms();

	if ((w->members != d->cs_state.members || (exited & ~w->exited)) &&
	    w->survey.state != SURVEY_ABSENT) {
		change_record(w, now_ms);
		w->superseded = true;
	}

	/* Pacemaker's quorum is that of its DC, which may have lost or regained its vote. */
	if (w->voters != voters && w->survey.state == SURVEY_RUNNING)
		w->changed_ms = now_ms;
	w->members = d->cs_state.members;
	w->exited = exited;
	w->voters = voters;
	if (!w->helper.running && survey_due(w, now_ms))
		survey_start(d, now_ms);
}
