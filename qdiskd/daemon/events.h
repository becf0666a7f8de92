/* Tell what happens: to the log, to the diary on the quorum disk, and to hooks. */
#ifndef DAEMON_EVENTS_H
#define DAEMON_EVENTS_H

#include "lun/aio.h"
#include "qd_core.h"
#include "qd_diary.h"
#include "qd_note.h"

struct daemon;

#define EVENTS_MAX 16u
#define EVENT_TEXT_LEN 256u

/* Something that the hooks are told. */
struct event {
	const char *name;
	uint32_t node;
	uint64_t wall_s;
	char text[EVENT_TEXT_LEN];	/* the line in the log */
};

/* What events.c remembers between two notes. */
struct events {
	struct event queue[EVENTS_MAX];	/* from `first` on */
	uint32_t first, count;
	uint32_t lost;			/* events that found it full, since the last one that was told */
	bool running;			/* hooks run */
	enum { HOOKS_UNKNOWN, HOOKS_NONE, HOOKS_SOME } hooks;	/* as their last run has shown */
	bool votes;			/* the device's votes are given here */
	bool corosync_lost;
	bool quorate;			/* as told last */
	qd_mask members;		/* of corosync's ring, as told last */
	uint32_t votes_lost_before;	/* snapshot.counts.votes_lost when an I/O was late */
};

#define DIARY_QUEUE 64u

/* This node's part of the diary: diary.c. */
struct diary {
	uint64_t offset;		/* on the LUN; 0: there is none */
	uint32_t number;		/* of the newest event */
	uint32_t count, writing;	/* the newest events wait; the first of these are being
					 * written */
	uint16_t lost;			/* since the last one that found room */
	bool failed;			/* it was logged that it cannot be written */
	uint64_t again_ms;		/* nothing is written before */
	uint8_t sector[QD_SECTOR_MAX];	/* as written last */
	uint8_t queue[DIARY_QUEUE][QD_EVENT_BYTES];	/* at [number % DIARY_QUEUE] */
};

/* events.c: count what the rules note, and tell what happens. events_note(): returns the
 * event's name, or NULL: none. events_node(): the node that it is about. events_tell(): the
 * only way to tell of an event: to the log, the diary and the hooks; `name` NULL: only a line
 * in the log. events_begin(): at start and after a reload; looks whether there are hooks.
 * events_end(): this node ends itself; no hook can run any more. events_look(): after each
 * cycle; has corosync's membership or quorum changed? */
const char *events_note(struct daemon *d, const struct qd_note *note);
uint32_t events_node(const struct daemon *d, const struct qd_note *note);
void events_tell(struct daemon *d, int level, const char *name, uint32_t node, const char *text);
void events_begin(struct daemon *d, const char *name, const char *text);
void events_end(struct daemon *d, enum qd_self_fence reason);
void events_look(struct daemon *d, const struct qd_state *state);

/** Return the reason code and heartbeat age that the event log records for a protocol message. */
struct qd_event_detail events_detail(const struct qd_note *note);

/** Report an event as events_tell() does, and store `detail` with it in the event log. */
void events_report(struct daemon *d, int level, const char *name, uint32_t node, const char *text,
		   struct qd_event_detail detail);

/* diary.c: keep events on the LUN. diary_open(): at start; without a diary the others do
 * nothing. diary_put(): never waits. diary_done(): was it a write of ours that has ended?
 * diary_tick(): at each tick, write what could not be written. */
void diary_open(struct daemon *d);
void diary_put(struct daemon *d, struct qd_diary_event *event);
bool diary_done(struct daemon *d, const struct aio_done *done);
void diary_tick(struct daemon *d);

#endif
