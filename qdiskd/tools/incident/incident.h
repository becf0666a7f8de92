/* SPDX-License-Identifier: BSD-3-Clause */
/* Groups the events of a timeline into incidents. These functions perform no I/O. */
#ifndef QD_INCIDENT_INCIDENT_H
#define QD_INCIDENT_INCIDENT_H

#include "timeline.h"

#define INCIDENTS_MAX	64u
#define INCIDENT_GAP_MS 90000u /* without a recovery, an incident ends after this long a silence */

/** The events that show that a node's heartbeats have ended without a clean stop. */
#define SILENCE (EVENT_LAST_HEARTBEAT | EVENT_NODE_DEAD | EVENT_NODE_TIMED_OUT)

/** The events that report a successful fencing. */
#define FENCED (EVENT_NODE_FENCED | EVENT_PACEMAKER_FENCED)

/** The events that show that the cluster has removed a node, or has tried to. */
#define REMOVAL                                                                       \
	(EVENT_NODE_EVICTED | EVENT_FENCING_DECIDED | FENCED | EVENT_FENCING_FAILED | \
	 EVENT_FENCE_REPORTED | EVENT_FENCE_CONFIRMED | EVENT_FALSE_SUCCESS)

/** A run of consecutive events that starts with a failure. It points into its timeline. */
struct incident {
	const struct timeline *timeline;
	uint32_t first, last; /* indexes of the first and last event in the timeline, inclusive */
	/* In milliseconds since the epoch. from_ms precedes the first event if a condition was
	 * reported some time after it had begun. */
	uint64_t from_ms, to_ms;
};

/** Iterate over the events of an incident, oldest first. */
#define for_each_event(e, i)                                                     \
	for (const struct timeline_event *e = &(i)->timeline->event[(i)->first]; \
	     e <= &(i)->timeline->event[(i)->last]; e++)

/**
 * Find the incidents in a timeline. A fault begins a new incident if the cluster had recovered from
 * the previous one, or had removed the nodes that it lost. So does the later loss of another node.
 *
 * @param from_ms   omit incidents that ended before this time, in milliseconds since the epoch
 * @param[out] ret  array of INCIDENTS_MAX entries, filled oldest first. If there are more
 *                  incidents, the newest are kept.
 * @return the number of entries filled
 */
uint32_t incidents_find(const struct timeline *timeline, uint64_t from_ms, struct incident *ret);

/** Return the incident's first event about a node that matches event_is(), or NULL. */
const struct timeline_event *incident_event(const struct incident *i, uint32_t node,
					    event_mask events);

/** Return the nodes for which incident_event() finds an event. */
qd_mask incident_nodes(const struct incident *i, event_mask events);

/** Return the nodes that failed, stopped or left a membership in the incident. */
qd_mask incident_affected(const struct incident *i);

/**
 * Return the nodes that had fallen silent or been fenced before the incident, and that do not return
 * in it. A new master fences such a node again if its predecessor has not published the result.
 */
qd_mask incident_lost_earlier(const struct incident *i);

/** Return true if the node's machine is known to have survived the event `since` without a reboot. */
bool node_kept_running(const struct timeline *timeline, uint32_t id,
		       const struct timeline_event *since);

/** Return true if a node was removed, or its daemon ended without a clean stop. */
bool incident_lost_a_node(const struct incident *i);

/** Return the nodes that an event reports as failed, stopped, removed or gone from a membership. */
qd_mask event_losses(const struct timeline_event *e);

/** Return the nodes whose daemons were running just before `end`, as far as the records show. */
qd_mask nodes_running_before(const struct timeline *timeline, const struct timeline_event *end);

#endif
