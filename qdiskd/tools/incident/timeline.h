/* SPDX-License-Identifier: BSD-3-Clause */
/* The timeline: the events of all nodes, read from the event logs and slots of the quorum disk. */
#ifndef QD_INCIDENT_TIMELINE_H
#define QD_INCIDENT_TIMELINE_H

#include <stdio.h>

#include "disk_reader.h"
#include "event_kind.h"
#include "qd_eventlog.h"

/** An event, with its time converted to the timeline's reference clock. */
struct timeline_event {
	struct qd_eventlog_event data;
	uint64_t at_ms; /* milliseconds since the epoch, by the reference clock */
	/* timeline_finish() derives the remaining members. They describe the event's writer. */
	uint32_t conditions;   /* its state after the event; see enum condition */
	uint64_t until_ms;     /* the records prove that state until this time */
	uint64_t recovered_ms; /* for "heuristic-down": when that heuristic passed again, or 0 */
	qd_mask left, joined;  /* changes of its membership since its previous event */
	bool unclean_start; /* it has started, and the end of its previous daemon is not in its log */
};

/** The last cycle of a daemon that the cycle history records. */
struct last_cycle {
	uint64_t at_ms; /* by the reference clock, rounded down to a second; 0 if unknown */
	bool quorate;
};

/** What the quorum disk records about one node, apart from its events. */
struct timeline_node {
	char name[QD_NAME_LEN];		    /* empty if the slot records no name */
	uint32_t found[QD_EVENT_NEWER + 1]; /* event log entries, by enum qd_event_result */
	bool clock_known; /* its clock could be compared with the reference clock */
	int64_t ahead_s;  /* how far its clock was last ahead of the reference clock */
	struct last_cycle current, previous; /* of its newest daemon, and of the one before */
	uint64_t heartbeat_timeout_ms;	     /* as advertised in its slot */
	uint64_t up_since_ms; /* the machine is known to have run since then; 0 if unknown */
};

/** The events of all nodes in chronological order. */
struct timeline {
	struct timeline_event *event; /* `count` events, oldest first */
	uint32_t count;
	uint32_t clock_node; /* has the reference clock; 0 if there are no events */
	struct timeline_node node[QD_NODE_MAX]; /* indexed by node ID - 1 */
	uint64_t now_ms;			/* when the timeline was read */
	qd_mask members;   /* the local node's corosync membership at that time; 0 if unknown */
	uint64_t leave_ms; /* how long corosync needs to remove a dead member; 0 if unknown */
	bool from_journal; /* the events come from the local journal instead of the disk */
	enum { STORAGE_DEVICE, STORAGE_FILE } storage; /* the kind of quorum disk */
};

/**
 * Read the event logs from the quorum disk and build the timeline. Blocks on disk I/O.
 *
 * @param area      the label and slots, from tool_area_read()
 * @param local_id  the node whose clock is the reference. If this is 0, or if that node has
 *                  recorded no event, the lowest node ID that has recorded one is used.
 * @param journal   the result of journal_read(), or NULL. It supplies the local events that never
 *                  reached the disk.
 * @param[out] ret  release it with timeline_free(), even after an error
 * @return TOOL_OK, or TOOL_DEVICE after printing the reason to standard error
 */
int timeline_read(const struct tool_area *area, uint32_t local_id, const struct timeline *journal,
		  struct timeline *ret);

/** Free the events of a timeline. Calling this twice is harmless. */
void timeline_free(struct timeline *timeline);

/**
 * Build the timeline as timeline_read() does, from event logs that are already in memory.
 *
 * @param eventlog  QD_EVENTLOG_BYTES for each of the node IDs 1 to `nodes`, or NULL
 * @return 0 or -ENOMEM
 */
int timeline_build(const struct tool_area *area, const uint8_t *eventlog, uint32_t nodes,
		   uint32_t local_id, const struct timeline *journal, struct timeline *ret);

/**
 * Prepare a timeline for analysis. This adds the event "last-heartbeat" for each daemon whose
 * heartbeats ended without a clean stop, and derives the nodes' states. Call it once.
 *
 * @param running  the nodes that are known to be running now
 */
void timeline_finish(struct timeline *timeline, uint64_t now_ms, qd_mask running);

/** Return true if the event is of one of these kinds, such as EVENT_STARTED | EVENT_STALLED. */
bool event_is(const struct timeline_event *event, event_mask events);

/** Return true if the event is the start of a daemon. */
bool event_is_new_daemon(const struct timeline_event *event);

/** The size of the buffer for timeline_node_names(). */
#define TIMELINE_NAMES_LEN 512u

/** Format the names of a set of nodes, such as "n1, n3 and n4". Return `text`. */
const char *timeline_node_names(const struct timeline *timeline, qd_mask nodes,
				char text[TIMELINE_NAMES_LEN]);

/** Return a node's name. If the name is unknown, write "node ID" to `text` and return that. */
const char *timeline_node_name(const struct timeline *timeline, uint32_t node_id,
			       char text[QD_NAME_LEN]);

/** Return the nodes that have recorded an event, are the subject of one, or left a membership. */
qd_mask timeline_nodes(const struct timeline *timeline);

/**
 * Return the time at which the condition that an event reports began, by the reference clock. For
 * "node-dead" this is the node's last heartbeat. Without an age, it is the event's own time.
 */
uint64_t timeline_event_start_ms(const struct timeline_event *event);

/**
 * Print the timeline's limitations: a missing event log, entries that could not be used, and
 * clocks that differ from the reference clock. Each line starts with `before`.
 */
void timeline_print_limitations(const struct timeline *timeline, const struct tool_area *area,
				const char *before, FILE *out);

#endif
