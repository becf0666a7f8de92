/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Report events to the log, to the event log on the quorum disk, and to hooks. All functions run in
 * the main thread, and none of them blocks.
 */
#ifndef QD_DAEMON_EVENTS_H
#define QD_DAEMON_EVENTS_H

#include "qd_protocol.h"
#include "qd_eventlog.h"
#include "qd_logmsg.h"

struct daemon;

/** Number of events that can wait for the hooks. */
#define EVENTS_MAX 16u
/** Size of an event's message in bytes, including the NUL. */
#define EVENT_TEXT_LEN 512u

/** An event that is waiting for the hooks. */
struct event {
	const char *name;	   /* a static string, such as "vote-lost" */
	uint32_t node;		   /* ID of the node that the event is about */
	uint64_t wall_s;	   /* wall-clock time, in seconds */
	char text[EVENT_TEXT_LEN]; /* the log message */
};

/** State of events.c. All zero is the initial state. */
struct events {
	struct event queue[EVENTS_MAX]; /* circular; holds `count` events from index `first` */
	uint32_t first, count;
	uint32_t lost; /* events dropped for a full queue since the hooks were last started */
	bool running;  /* the hooks are running */
	enum { HOOKS_UNKNOWN, HOOKS_NONE, HOOKS_SOME } hooks; /* what the last run has found */
	bool votes; /* this node casts the quorum disk's vote */
	bool corosync_lost;
	bool quorate;		    /* as last reported */
	qd_mask members;	    /* corosync's membership, as last reported */
	uint32_t votes_lost_before; /* snapshot.counts.votes_lost when the last I/O became late */
	uint32_t journal_number;    /* number of this daemon's events so far */
	uint64_t tick_due_ms;	    /* when the next tick is expected; 0 if unknown */
	uint64_t errors_since_ms;   /* since when disk I/O has been failing; 0 if it is not */
	bool errors_reported;
	bool start_logged; /* the event "started" has reached the quorum disk */
	uint64_t
		requested_ms[QD_NODE_MAX]; /* the last "fence-requested" for each node; 0 if none */
};

/**
 * Count a log message of the protocol in the status, and find the event that it stands for.
 *
 * @return the static name of the event, or NULL if the message is not an event
 */
const char *events_classify(struct daemon *d, const struct qd_logmsg *msg);

/** Return the ID of the node that a log message of the protocol is about. */
uint32_t events_node(const struct daemon *d, const struct qd_logmsg *msg);

/**
 * Report an event to the log, the event log and the hooks.
 *
 * @param level  syslog priority
 * @param name   static name of the event, or NULL to write only a log message
 * @param node   ID of the node that the event is about
 * @param text   the message; it is copied
 */
void event_emit(struct daemon *d, int level, const char *name, uint32_t node, const char *text);

/**
 * Report the event of a start or a reload, and find out again whether any hooks exist. `reason` is
 * a QD_STARTED_* code, or 0 if none applies.
 */
void events_begin(struct daemon *d, const char *name, uint8_t reason, const char *text);

/** Report a stall of this daemon, and lasting I/O errors. Call this first at each tick. */
void events_tick(struct daemon *d);

/** Report that fence_qdisk asks for the fencing of a node, unless it did so moments ago. */
void events_fence_requested(struct daemon *d, uint32_t node);

/** Report that this node is about to self-fence. No hook is run, because there is no time. */
void events_self_fence(struct daemon *d, enum qd_self_fence reason);

/** Report changes of corosync's membership and of quorum. Call this after each cycle. */
void events_check_corosync(struct daemon *d, const struct qd_state *state);

/** Return the reason code and heartbeat age that the event log records for a protocol message. */
struct qd_event_detail events_detail(const struct qd_logmsg *msg);

/** Report an event as event_emit() does, and store `detail` with it in the event log. */
void events_report(struct daemon *d, int level, const char *name, uint32_t node, const char *text,
		   struct qd_event_detail detail);

#endif
