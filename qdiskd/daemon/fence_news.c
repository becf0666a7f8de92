/* SPDX-License-Identifier: BSD-3-Clause */
/* Run the listener, and record its reports. See fence_news.h. */
#include "fence_news.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>
#include <syslog.h>

#include "clock.h"
#include "context.h"
#include "daemon.h"
#include "events.h"
#include "io/pacemaker/listener.h"
#include "pacemaker_watch.h"
#include "io/system/log.h"

/* The pause after a listener that has ended without a report. */
#define RETRY_MS 10000u

static void result_record(struct daemon *d, char kind, uint32_t id, struct news_item item)
{
	struct fence_news *n = &d->fence_news;

	if (kind == LISTENER_FAILED) {
		n->failed[id - 1] = item;
	} else if (kind == LISTENER_FENCED) {
		n->fenced[id - 1] = item;
		n->new_fenced |= qd_bit(id);
		if (d->engine.state.starting.awaited)
			pacemaker_watch_refresh(&d->pacemaker, item.heard_ms);
		n->on_news(d, id);
	} else if (kind == LISTENER_CONFIRMED) {
		n->confirmed[id - 1] = item;
		n->new_confirmed |= qd_bit(id);
		pacemaker_watch_refresh(&d->pacemaker, item.heard_ms);
		n->on_news(d, id);
	}
}

static void on_message(void *arg, enum fence_msg message, const char *text)
{
	struct daemon *d = arg;
	struct fence_news *n = &d->fence_news;
	struct news_item item = { .heard_ms = daemon_now_ms() };
	uint64_t nodes;
	char kind;

	if (message != FENCE_MSG_RESULT ||
	    sscanf(text, "%c %" SCNu64 " %" SCNu64 " %" SCNu64, &kind, &nodes, &item.began_after_ms,
		   &item.ended_after_ms) != 4) {
		log_line(message == LISTENER_WARNING ? LOG_WARNING : LOG_DEBUG,
			 LISTENER_PROGRAM ": %s", text);
		return;
	}
	if (!n->listening)
		n->listening_ms = item.heard_ms;
	n->listening = true;
	n->next_start_ms = 0;
	if (kind == LISTENER_PENDING)
		n->pending = (qd_mask)nodes;
	for_each_node (id, (qd_mask)nodes & d->params.nodes & ~qd_bit(d->params.node_id))
		result_record(d, kind, id, item);
}

static void on_done(void *arg, enum fence_outcome outcome, uint64_t now_ms)
{
	struct daemon *d = arg;
	struct fence_news *n = &d->fence_news;

	(void)outcome;
	if (n->listening) {
		/* Pacemaker has probably stopped, and has then forgotten all confirmations. */
		pacemaker_watch_refresh(&d->pacemaker, now_ms);
	} else {
		log_line(
			n->next_start_ms ? LOG_DEBUG : LOG_WARNING, LISTENER_PROGRAM
			" has failed; until it works, a node may be fenced twice, and only 'qdisk-tool fence-ack' can confirm that a node is down");
		n->next_start_ms = now_ms + RETRY_MS;
	}
	n->listening = false;
	n->pending = 0;
}

static void engine_tell(struct daemon *d, uint32_t id, const struct news_item *item, bool confirmed)
{
	qd_engine_heard(&d->engine,
			&(struct qd_fence_news){ .node = id,
						 .confirmed = confirmed,
						 .began_after_ms = item->began_after_ms,
						 .heard_ms = item->heard_ms,
						 .listening_ms = d->fence_news.listening_ms });
}

/* The age lets 'qdisk-tool why' tell whether the operation began before the node failed. */
static void success_report(struct daemon *d, uint32_t id, bool powered_off, uint64_t now_ms)
{
	const uint64_t began_ms = d->fence_news.fenced[id - 1].began_after_ms;
	const struct qd_event_detail detail = {
		.reason = powered_off ? 0 : QD_FENCED_FABRIC,
		.age_ms = began_ms ? (uint32_t)MIN(now_ms - began_ms, UINT32_MAX) : 0,
	};
	char text[EVENT_TEXT_LEN];

	(void)snprintf(text, sizeof(text), "Pacemaker reports that it has fenced %.128s",
		       daemon_node_name(d, id));
	events_report(d, LOG_NOTICE, "pacemaker-fenced", id, text, detail);
}

/* This waits for a tick, because an event may start a hook, which no callback of the listener may do. */
static void news_pass_on(struct daemon *d, uint64_t now_ms)
{
	struct fence_news *n = &d->fence_news;

	for_each_node (id, n->new_fenced) {
		const bool powered_off = qd_has(d->fence_trust.powered_off, id);

		if (powered_off)
			engine_tell(d, id, &n->fenced[id - 1], /* confirmed */ false);
		success_report(d, id, powered_off, now_ms);
	}
	for_each_node (id, n->new_confirmed)
		engine_tell(d, id, &n->confirmed[id - 1], /* confirmed */ true);
	n->new_fenced = n->new_confirmed = 0;
}

void fence_news_tick(struct daemon *d, fence_news_fn on_news)
{
	struct fence_news *n = &d->fence_news;
	const uint64_t now_ms = daemon_now_ms();

	news_pass_on(d, now_ms);
	if (n->listener.running || now_ms < n->next_start_ms ||
	    d->pacemaker.survey.state == SURVEY_ABSENT)
		return;
	n->on_news = on_news;
	n->listener = (struct fence_helper){ .on_message = on_message, .done = on_done, .arg = d };
	if (fence_listener_start(&n->listener, &d->runner, now_ms) != 0)
		on_done(d, FENCE_FAILED, now_ms);
}
