/* SPDX-License-Identifier: BSD-3-Clause */
/* Derives each node's state, and for how long each record proves it; see node_state.h. */
#include "node_state.h"

#include <string.h>

#include "qd_protocol.h"

#define DISK_FAULTS (LACKS_DISK | IN_DISK_OUTAGE | HAS_FAILING_IO)

/* The conditions that a node's own events begin and end. See qdisk-status(5), "EVENTS". */
static const struct {
	event_mask events;
	uint32_t begins, ends;
} effects[] = {
	{ EVENT_STARTED, 0, UINT32_MAX },
	{ EVENT_STOPPING | EVENT_SELF_FENCED, HAS_ENDED, 0 },
	{ EVENT_COROSYNC_LOST | EVENT_COROSYNC_KILLED, LACKS_COROSYNC, 0 },
	{ EVENT_COROSYNC_BACK, 0, LACKS_COROSYNC },
	{ EVENT_DISK_SLOW, HAS_SLOW_DISK, 0 },
	{ EVENT_DISK_LATENCY_OK, 0, HAS_SLOW_DISK },
	{ EVENT_DISK_HANGS | EVENT_DISK_ERRORS, HAS_FAILING_IO, 0 },
	{ EVENT_DISK_LOST, LACKS_DISK, 0 },
	{ EVENT_DISK_LOST_FOR_ALL, LACKS_DISK | IN_DISK_OUTAGE, 0 },
	{ EVENT_DISK_ANSWERS | EVENT_DISK_ERRORS_OVER, 0, DISK_FAULTS },
	{ EVENT_OUTAGE_ENDED | EVENT_MASTER, 0, LACKS_DISK | IN_DISK_OUTAGE },
};

static uint32_t conditions_after(uint32_t before, const struct timeline_event *e)
{
	uint32_t c = before & ~(uint32_t)(QUORUM_STATE | IS_MASTER | FAILS_HEURISTIC);

	for (size_t i = 0; i < sizeof(effects) / sizeof(effects[0]); i++) {
		if (event_is(e, effects[i].events))
			c = (c & ~effects[i].ends) | effects[i].begins;
	}
	if (event_is(e, EVENT_VOTE_BACK) &&
	    e->data.detail.reason != QD_EVENT_REASON(QD_REASON_OUTAGE))
		c &= ~(uint32_t)DISK_FAULTS;

	/* A node that cannot write may still read of a new master, or leave outage mode. */
	if (c & HAS_FAILING_IO)
		c |= LACKS_DISK;
	if (c & HAS_ENDED)
		return HAS_ENDED;
	if (e->data.state == QD_STATE_MASTER)
		c |= IS_MASTER;

	/* The flags of a corosync that hangs are out of date. */
	if ((c & LACKS_COROSYNC) || !(e->data.flags & QD_EVENT_CONNECTED))
		return c;
	return c | (e->data.flags & QD_EVENT_QUORATE ? IS_QUORATE : IS_INQUORATE);
}

/* Return true if this is an entry of the node's own log, or a start that only its slot records. */
static bool is_own(const struct timeline_event *e, uint32_t node)
{
	return e->data.writer == node && (e->data.number || event_is(e, EVENT_STARTED));
}

/* Return the last heartbeat between `e` and `end_ms` that a peer saw, or else the time of `e`. */
static uint64_t seen_until_ms(const struct timeline *s, const struct timeline_event *e,
			      uint64_t end_ms)
{
	qd_mask restarted = 0; /* these peers were not watching all the time */

	for (const struct timeline_event *o = e; o < s->event + s->count && o->at_ms < end_ms;
	     o++) {
		if (event_is(o, EVENT_STARTED | EVENT_STALLED | EVENT_DISK_ANSWERS |
					EVENT_DISK_ERRORS_OVER))
			restarted |= qd_bit(o->data.writer);
		if (event_is(o, EVENT_NODE_DEAD) && o->data.node == e->data.writer &&
		    o->data.detail.age_ms && !qd_has(restarted, o->data.writer))
			return timeline_event_start_ms(o);
	}
	return e->at_ms;
}

/* Return until when a daemon whose last event is `e` is known to have run without a change. */
static uint64_t ran_until_ms(const struct timeline *s, const struct timeline_event *e,
			     uint64_t end_ms)
{
	const struct timeline_node *n = &s->node[e->data.writer - 1];
	const struct last_cycle *cycle = end_ms == UINT64_MAX ? &n->current : &n->previous;

	if (!cycle->at_ms || cycle->at_ms > end_ms)
		return seen_until_ms(s, e, end_ms);

	/* If the cycle contradicts the event, a later event has not reached the log. */
	return cycle->quorate == !!(e->data.flags & QD_EVENT_QUORATE) ? cycle->at_ms : e->at_ms;
}

/*
 * Return until when a daemon ran between two consecutive events. A paused machine whose clock stops
 * records no stall, so the only evidence is that a peer declared the node dead.
 */
static uint64_t awake_until_ms(const struct timeline_event *e, const struct timeline_event *next)
{
	if (event_is(next, EVENT_STALLED))
		return timeline_event_start_ms(next);
	if (e->conditions & LACKS_DISK)
		return next->at_ms; /* the disk explains the missing heartbeats */
	for (const struct timeline_event *o = e; o < next; o++) {
		if (o->data.node == e->data.writer && event_is(o, EVENT_NODE_DEAD))
			return timeline_event_start_ms(o);
	}
	return next->at_ms;
}

/* Return until when the state in `e` holds. `next` is the node's next event, or NULL. */
static uint64_t known_until_ms(const struct timeline *s, const struct timeline_event *e,
			       const struct timeline_event *next)
{
	if (!next)
		return ran_until_ms(s, e, UINT64_MAX);
	if (event_is_new_daemon(next))
		return ran_until_ms(s, e, next->at_ms);
	if (next->data.lost || next->data.number != e->data.number + 1)
		return e->at_ms; /* events are missing */
	return awake_until_ms(e, next);
}

/* The "heuristic-down" events of one node whose heuristics have not recovered yet. */
struct failing_heuristics {
	struct timeline_event *event[QD_HEURISTICS_MAX];
	uint32_t count;
};

/* The offsets come from the disk, and must not lead past the end of the texts. */
static bool same_command(const struct qd_eventlog_event *a, const struct qd_eventlog_event *b)
{
	return a->detail.command_length == b->detail.command_length &&
	       strncmp(a->text + strnlen(a->text, a->detail.command_offset),
		       b->text + strnlen(b->text, b->detail.command_offset),
		       a->detail.command_length) == 0;
}

/* Apply an event to the list. Return true if a heuristic is failing after that event. */
static bool heuristics_track(struct failing_heuristics *failing, struct timeline_event *e)
{
	if (event_is(e, EVENT_STARTED) || (e->conditions & HAS_ENDED)) {
		failing->count = 0;
	} else if (event_is(e, EVENT_HEURISTIC_DOWN) && failing->count < QD_HEURISTICS_MAX) {
		failing->event[failing->count++] = e;
	} else if (event_is(e, EVENT_HEURISTIC_UP)) {
		for (uint32_t i = failing->count; i > 0; i--) {
			if (!same_command(&failing->event[i - 1]->data, &e->data))
				continue;
			failing->event[i - 1]->recovered_ms = e->at_ms;
			failing->event[i - 1] = failing->event[--failing->count];
		}
	}
	return failing->count > 0;
}

static void derive_for_node(struct timeline *s, uint32_t node)
{
	struct failing_heuristics failing = { .count = 0 };
	struct timeline_event *last = NULL;

	for (struct timeline_event *e = s->event; e < s->event + s->count; e++) {
		const uint32_t before = last ? last->conditions : 0;

		if (!is_own(e, node))
			continue;
		e->conditions = conditions_after(before, e);
		if (heuristics_track(&failing, e))
			e->conditions |= FAILS_HEURISTIC;
		if (last) {
			last->until_ms = known_until_ms(s, last, e);
			e->unclean_start =
				e->data.number && event_is_new_daemon(e) && !(before & HAS_ENDED);
			if ((before & QUORUM_STATE) && (e->conditions & QUORUM_STATE) &&
			    e->data.members) {
				e->left = last->data.members & ~e->data.members;
				e->joined = e->data.members & ~last->data.members;
			}
		}
		last = e;
	}
	if (last)
		last->until_ms = known_until_ms(s, last, NULL);
}

void node_states_derive(struct timeline *timeline)
{
	for (uint32_t id = 1; id <= QD_NODE_MAX; id++)
		derive_for_node(timeline, id);
}

bool node_span_next(const struct timeline *s, uint32_t node, uint32_t select, uint64_t end_ms,
		    struct span *span)
{
	const uint64_t from_ms = span->to_ms;

	if (from_ms >= end_ms)
		return false;
	*span = (struct span){ .from_ms = from_ms, .to_ms = end_ms };
	for (const struct timeline_event *e = s->event; e < s->event + s->count; e++) {
		const uint32_t c = e->conditions & select;

		if (e->data.writer != node || !c || e->until_ms <= from_ms ||
		    e->until_ms <= e->at_ms)
			continue;
		if (!span->conditions && e->at_ms > from_ms) {
			span->to_ms = e->at_ms;
			break;
		}
		if (span->conditions && (c != span->conditions || e->at_ms > span->to_ms))
			break;
		span->conditions = c;
		span->to_ms = e->until_ms;
	}
	if (span->to_ms > end_ms)
		span->to_ms = end_ms;
	return true;
}

uint32_t node_state_at(const struct timeline *timeline, uint32_t node, uint64_t at_ms)
{
	struct span span = { .to_ms = at_ms };

	(void)node_span_next(timeline, node, UINT32_MAX, at_ms + 1, &span);
	return span.conditions;
}

const char *quorum_state_name(uint32_t conditions)
{
	if (conditions & IS_QUORATE)
		return "quorate";
	return conditions & IS_INQUORATE ? "inquorate" : "unknown";
}
