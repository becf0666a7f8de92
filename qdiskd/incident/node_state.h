/*
 * Tracks the state of each node along a timeline. The chart in the HTML report and the text
 * summary both use this module, so that they agree. It performs no I/O.
 */
#ifndef QD_INCIDENT_NODE_STATE_H
#define QD_INCIDENT_NODE_STATE_H

#include "timeline.h"

/** The conditions that can apply to a node. */
enum condition {
	/* At most one of the first five applies. If none does, the node's state is unknown. */
	IS_QUORATE,
	IS_INQUORATE,	 /* running, but not quorate */
	IS_UNRESPONSIVE, /* declared dead or evicted, or its heartbeats have stopped */
	IS_OFF,		 /* fenced or self-fenced, or qdiskd was stopped */
	LACKS_COROSYNC,	 /* corosync does not respond, so the quorum state is unknown */
	/* Any of the following can apply in addition. */
	IS_MASTER,
	FAILS_HEURISTIC,
	LACKS_DISK,
	HAS_SLOW_DISK,
	WITHHOLDS_VOTE,
	IS_NOT_FENCED, /* an attempt to fence the node has failed */
	CONDITIONS
};

/** The state of one node. Initialize it with zeros. */
struct conditions {
	uint32_t now;		       /* bit N is set if condition N applies */
	uint64_t since_ms[CONDITIONS]; /* when each condition last changed; 0 if unknown */
};

/** Return true if the condition currently applies. */
static inline bool condition_is(const struct conditions *c, enum condition which)
{
	return c->now & 1u << which;
}

/** Update the state of `node` with the next event of the timeline, whichever node recorded it. */
void conditions_apply(struct conditions *c, uint32_t node, const struct timeline_event *event);

/** The size of the buffer for summary_format(). */
#define SUMMARY_LEN 4096u

/**
 * Describe the cluster at the end of the timeline: one line for each node that has a problem,
 * and one line for all healthy nodes.
 *
 * @param now_ms  the current time, in milliseconds since the epoch
 * @param again   an incident was reported, so describe a healthy cluster as recovered
 * @return true if all nodes are healthy and the newest heartbeat, if any, is at most a minute old
 */
bool summary_format(const struct timeline *timeline, uint64_t now_ms, bool again,
		    char text[SUMMARY_LEN]);

#endif
