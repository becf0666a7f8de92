/* SPDX-License-Identifier: BSD-3-Clause */
/* Write this node's events to its event log on the quorum disk. */
#ifndef QD_DAEMON_EVENTLOG_H
#define QD_DAEMON_EVENTLOG_H

#include "io/disk/aio.h"
#include "qd_engine.h"
#include "qd_eventlog.h"
#include "quorum_disk.h"

/** Number of events that can wait to be written to the quorum disk. */
#define EVENTLOG_QUEUE 64u

/** Where the events are written. The objects must stay valid for as long as the writer is used. */
struct eventlog_target {
	const struct quorum_disk *disk;
	/* The engine tells whether the disk responds. */
	const struct qd_engine *engine;
	struct aio *const *aio; /* indirect, because a reload may replace the AIO context */
};

/** The writer of this node's event log. All zero is the initial state, which discards events. */
struct eventlog_writer {
	struct eventlog_target target;
	uint64_t offset; /* of the event log on the quorum disk, in bytes; 0 if none is kept */
	uint32_t number; /* sequence number of the newest event */
	/* The newest `count` events are queued. The oldest `writing` of those are in flight. */
	uint32_t count, writing;
	uint8_t reloads; /* how many of the newest events are "reloaded", in a row; at most 2 */
	bool replaced; /* the newest event in flight has been replaced, and must be written again */
	uint16_t lost; /* events dropped since the last one that was queued */
	bool failed;   /* the current series of write errors has been logged */
	uint64_t retry_ms;	       /* after an error, the earliest time for the next write */
	uint8_t sector[QD_SECTOR_MAX]; /* the sector that was written last */
	uint8_t queue[EVENTLOG_QUEUE][QD_EVENT_BYTES]; /* encoded, at [number % EVENTLOG_QUEUE] */
};

/**
 * Read this node's event log at startup, to continue after its newest event. If the disk has no
 * room for an event log, or the read fails, later events are not written to the disk. This is the
 * only function here that blocks.
 *
 * @return 0, also if the disk has no room; negative errno if the event log cannot be read
 */
int eventlog_open(struct eventlog_writer *writer, struct eventlog_target target, uint32_t node_id);

/**
 * Assign a sequence number to `event`, queue a copy, and start a write if possible.
 *
 * Of consecutive "reloaded" events, only the first and the last are kept, so that routine reloads do
 * not push incidents out of the log: a third one takes the number and the place of the second.
 */
void eventlog_put(struct eventlog_writer *writer, struct qd_eventlog_event *event);

/** Handle a completed I/O request. Return false if it was not a write of the event log. */
bool eventlog_done(struct eventlog_writer *writer, const struct aio_done *done);

/** Write queued events that could not be written earlier. Call this at each tick. */
void eventlog_tick(struct eventlog_writer *writer);

#endif
