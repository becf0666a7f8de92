/* The timeline: the events of all nodes, read from the event logs and slots of the quorum disk. */
#ifndef QD_INCIDENT_TIMELINE_H
#define QD_INCIDENT_TIMELINE_H

#include <stdio.h>

#include "disk_reader.h"
#include "qd_eventlog.h"

/** An event, with its time converted to the timeline's reference clock. */
struct timeline_event {
	struct qd_eventlog_event data;
	uint64_t at_ms; /* milliseconds since the epoch, by the reference clock */
};

/** What the quorum disk records about one node, apart from its events. */
struct timeline_node {
	char name[QD_NAME_LEN];		    /* empty if the slot records no name */
	uint32_t found[QD_EVENT_NEWER + 1]; /* event log entries, by enum qd_event_result */
	bool clock_known;	    /* its clock could be compared with the reference clock */
	int64_t ahead_s;	    /* how far its clock was last ahead of the reference clock */
	uint64_t last_heartbeat_ms; /* its last heartbeat, by the reference clock; 0 if unknown */
	bool score_low;		    /* its score was below the maximum at that heartbeat */
	bool vote_withdrawn; /* its last cycle withdrew the vote, other than for master_wins */
};

/** The events of all nodes in chronological order. */
struct timeline {
	struct timeline_event *event; /* `count` events, oldest first */
	uint32_t count;
	uint32_t clock_node; /* has the reference clock; 0 if there are no events */
	struct timeline_node node[QD_NODE_MAX]; /* indexed by node ID - 1 */
};

/**
 * Read the event logs from the quorum disk and build the timeline. Blocks on disk I/O.
 *
 * @param area      the label and slots, from tool_area_read()
 * @param local_id  the node whose clock is the reference. If this is 0, or if that node has
 *                  recorded no event, the lowest node ID that has recorded one is used.
 * @param[out] ret  release it with timeline_free(), even after an error
 * @return TOOL_OK, or TOOL_DEVICE after printing the reason to standard error
 */
int timeline_read(const struct tool_area *area, uint32_t local_id, struct timeline *ret);

/** Free the events of a timeline. Calling this twice is harmless. */
void timeline_free(struct timeline *timeline);

/**
 * Build the timeline as timeline_read() does, from event logs that are already in memory.
 *
 * @param eventlog  QD_EVENTLOG_BYTES for each of the node IDs 1 to `nodes`, or NULL
 * @return 0 or -ENOMEM
 */
int timeline_build(const struct tool_area *area, const uint8_t *eventlog, uint32_t nodes,
		   uint32_t local_id, struct timeline *ret);

/** The size of the buffer for timeline_node_names(). */
#define TIMELINE_NAMES_LEN 512u

/** Format the names of a set of nodes, such as "n1, n3 and n4". Return `text`. */
const char *timeline_node_names(const struct timeline *timeline, qd_mask nodes,
				char text[TIMELINE_NAMES_LEN]);

/** Return a node's name. If the name is unknown, write "node ID" to `text` and return that. */
const char *timeline_node_name(const struct timeline *timeline, uint32_t node_id,
			       char text[QD_NAME_LEN]);

/** Return true if any event was recorded by this node or concerns it. */
bool timeline_mentions_node(const struct timeline *timeline, uint32_t node_id);

/**
 * Return the time at which the condition that an event reports began, by the reference clock. For
 * "node-dead" this is the node's last heartbeat. For other events it is the event's own time.
 */
uint64_t timeline_event_start_ms(const struct timeline_event *event);

/**
 * Print the timeline's limitations: a missing event log, entries that could not be used, and
 * clocks that differ from the reference clock. Each line starts with `before`.
 */
void timeline_print_limitations(const struct timeline *timeline, const struct tool_area *area,
				const char *before, FILE *out);

#endif
