/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Derives a node's state over time from the node's own records. The text, the JSON and the charts
 * all use this module, so that they agree. It performs no I/O.
 */
#ifndef QD_INCIDENT_NODE_STATE_H
#define QD_INCIDENT_NODE_STATE_H

#include "timeline.h"

/** The conditions of a node. If neither of the first two applies, its quorum state is unknown. */
enum condition {
	IS_QUORATE = 1 << 0,
	IS_INQUORATE = 1 << 1,
	IS_MASTER = 1 << 2,
	FAILS_HEURISTIC = 1 << 3,
	LACKS_DISK = 1 << 4,
	HAS_SLOW_DISK = 1 << 5,
	IN_DISK_OUTAGE = 1 << 6,
	LACKS_COROSYNC = 1 << 7,
	HAS_ENDED = 1 << 8,	 /* the daemon is stopping or self-fencing */
	HAS_FAILING_IO = 1 << 9, /* its I/O hangs or returns errors; implies LACKS_DISK */
};

/** The conditions that make up the quorum state. */
#define QUORUM_STATE (IS_QUORATE | IS_INQUORATE)

/** A period in which the selected conditions of a node did not change. */
struct span {
	uint64_t from_ms, to_ms;
	uint32_t conditions;
};

/** Compute the derived members of all events. The timeline must be sorted. */
void node_states_derive(struct timeline *timeline);

/** Return the conditions that a node has recorded for a time; 0 if no record covers that time. */
uint32_t node_state_at(const struct timeline *timeline, uint32_t node, uint64_t at_ms);

/**
 * Advance to the span that begins at span->to_ms. Initialize that member to the start of the period.
 *
 * @param select  the conditions of interest
 * @return false if `end_ms` has been reached
 */
bool node_span_next(const struct timeline *timeline, uint32_t node, uint32_t select,
		    uint64_t end_ms, struct span *span);

/** Return "quorate", "inquorate" or "unknown". */
const char *quorum_state_name(uint32_t conditions);

#endif
