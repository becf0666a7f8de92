/* SPDX-License-Identifier: BSD-3-Clause */
/* Connect the engine to the code that runs fence agents. See fencing.h. */
#include "fencing.h"

#include <stdio.h>
#include <sys/param.h>
#include <syslog.h>

#include "clock.h"
#include "context.h"
#include "daemon.h"
#include "events.h"
#include "fence_situation.h"
#include "log_backoff.h"
#include "monitor_fence.h"
#include "pacemaker_watch.h"
#include "status_snapshot.h"
#include "io/system/log.h"

/* ---- Tasks ---- */

void fencing_order(void *ctx, uint32_t node_id, struct qd_fence_order order)
{
	struct daemon *d = ctx;
	char situation[FENCE_SITUATION_LEN];

	if (order.task == QD_TASK_NONE) {
		fence_stop(&d->fence, node_id);
		return;
	}
	fence_monitor_stop(d); /* a device may allow only one session */
	fence_start(&d->fence, node_id, daemon_node_name(d, node_id), order,
		    d->pacemaker.survey.action_off);
	if (fence_situation_describe(&d->fence_situation, &d->engine.state, node_id, situation))
		fence_set_situation(&d->fence, node_id, situation);
}

void fencing_on_result(void *arg, struct qd_fence_event event)
{
	struct daemon *d = arg;

	qd_engine_fence_event(&d->engine, event);
	status_refresh(d);
}

void fencing_on_message(void *arg, enum fence_msg kind, const char *text)
{
	const struct daemon *d = arg;

	log_line(fence_log_limit_hides_agents(&d->fencing.log_limit)	 ? LOG_DEBUG
		 : kind == FENCE_MSG_REASON || kind == FENCE_MSG_PROBLEM ? LOG_WARNING
									 : LOG_NOTICE,
		 "%s", text);
}

void fencing_on_event(int fd, void *data)
{
	struct daemon *d = data;

	(void)fd;
	fence_dispatch(&d->fence, daemon_now_ms());
}

/* ---- News from Pacemaker ---- */

void fencing_on_news(struct daemon *d, const struct qd_fencer_event *event)
{
	const struct qd_fence_news news = {
		.kind = event->result == QD_OP_SUCCEEDED   ? QD_NEWS_FENCED
			: event->result == QD_OP_CONFIRMED ? QD_NEWS_CONFIRMED
							   : QD_NEWS_FAILED,
		.node = event->target,
		.may_leave_running = !qd_has(d->fence_trust.powered_off, event->target),
		.report = { .began_after_ms = event->began_after_ms,
			    .ended_after_ms = event->ended_after_ms,
			    .heard_ms = event->heard_ms },
		.listening_ms = d->pacemaker.fencer.listening_ms,
	};

	if (event->action == QD_OP_ON || event->result == QD_OP_PENDING)
		return;
	if (news.kind == QD_NEWS_FENCED)
		d->fencing.unlogged |= qd_bit(event->target);

	/* Only a new survey shows whether the controller has taken note of it. */
	if (news.kind == QD_NEWS_CONFIRMED ||
	    (news.kind == QD_NEWS_FENCED && d->engine.state.starting.awaited))
		pacemaker_watch_refresh(&d->pacemaker, event->heard_ms);
	qd_engine_heard(&d->engine, &news);
}

/* The age lets 'qdisk-tool why' tell whether the operation began before the node failed. */
static void success_log(struct daemon *d, uint32_t id)
{
	const uint64_t began_ms = d->engine.state.peer[id - 1].news.fenced.began_after_ms;
	const struct qd_event_detail detail = {
		.reason = qd_has(d->fence_trust.powered_off, id) ? 0 : QD_FENCED_FABRIC,
		.age_ms = began_ms ? (uint32_t)MIN(daemon_now_ms() - began_ms, UINT32_MAX) : 0,
	};
	char text[EVENT_TEXT_LEN];

	(void)snprintf(text, sizeof(text), "Pacemaker reports that it has fenced %.128s",
		       daemon_node_name(d, id));
	events_report(d, LOG_NOTICE, "pacemaker-fenced", id, text, detail);
}

/* This waits for a tick, because an event may start a hook, which no callback of the listener may do. */
void fencing_tick(struct daemon *d)
{
	for_each_node (id, d->fencing.unlogged)
		success_log(d, id);
	d->fencing.unlogged = 0;
}
