/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Finds the causes of an incident from the names and reason codes of its events, never from their
 * messages. See qdisk-tool(8), "EXPLAINING AN INCIDENT". These functions perform no I/O.
 */
#ifndef QD_INCIDENT_CAUSE_H
#define QD_INCIDENT_CAUSE_H

#include "incident.h"

#define CAUSES_MAX (4u * QD_NODE_MAX + 3u) /* four for each node and three for the cluster */

/** The kinds of cause. */
enum cause_kind {
	CAUSE_UNKNOWN,
	CAUSE_BLACKOUT,
	CAUSE_PARTITION,
	CAUSE_DISK_OUTAGE,
	CAUSE_DISK_ACCESS,
	CAUSE_DISK_SLOW,
	CAUSE_DISK_SPLIT,
	CAUSE_FENCE_REQUEST,
	CAUSE_FENCE_DECISION, /* a node that qdiskd has not seen fail was due to be fenced */
	CAUSE_STALL,
	CAUSE_COROSYNC,
	CAUSE_HEURISTIC,
	CAUSE_STOP,
	CAUSE_CLUSTER_STOP,
};

/** One cause of an incident. */
struct cause {
	enum cause_kind kind;
	bool guess; /* the records suggest this cause, but do not establish it */
	qd_mask nodes;
	qd_mask unlinked; /* in a partition, the nodes that found no carrier on any corosync link */
	const struct timeline_event *event; /* the evidence; its start is the time of the cause */
	uint64_t end_ms;		    /* when the condition ended; 0 if no end is recorded */
};

/** The causes of an incident, oldest first. There is always at least one. */
struct causes {
	struct cause cause[CAUSES_MAX];
	uint32_t count;
};

/** Find the causes of an incident. The result points into the incident's timeline. */
void causes_find(const struct incident *i, struct causes *ret);

/** Return the nodes of all causes of one kind. */
qd_mask causes_nodes(const struct causes *all, enum cause_kind kind);

#endif
