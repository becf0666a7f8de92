/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Constants for the events that the analysis of an incident evaluates.
 *
 * The disk and the journal store an event's name. An event that is not listed here, such as one
 * from a newer version, matches no constant, but is still displayed.
 */
#ifndef QD_INCIDENT_EVENT_KIND_H
#define QD_INCIDENT_EVENT_KIND_H

#include <stdbool.h>
#include <stdint.h>

/** The names are from qdisk-status(5), "EVENTS", and "last-heartbeat" from timeline_finish(). */
#define EVENT_KINDS(X)                                  \
	X(EVENT_COROSYNC_BACK, "corosync-back")         \
	X(EVENT_COROSYNC_DIED, "corosync-died")         \
	X(EVENT_COROSYNC_KILLED, "corosync-killed")     \
	X(EVENT_COROSYNC_LOST, "corosync-lost")         \
	X(EVENT_DISK_ANSWERS, "disk-answers")           \
	X(EVENT_DISK_ERRORS, "disk-errors")             \
	X(EVENT_DISK_ERRORS_OVER, "disk-errors-over")   \
	X(EVENT_DISK_HANGS, "disk-hangs")               \
	X(EVENT_DISK_LATENCY_OK, "disk-latency-ok")     \
	X(EVENT_DISK_LOST, "disk-lost")                 \
	X(EVENT_DISK_LOST_FOR_ALL, "disk-lost-for-all") \
	X(EVENT_DISK_SLOW, "disk-slow")                 \
	X(EVENT_DISK_SPLIT, "disk-split")               \
	X(EVENT_FALSE_SUCCESS, "false-success")         \
	X(EVENT_FENCE_CONFIRMED, "fence-confirmed")     \
	X(EVENT_FENCE_REPORTED, "fence-reported")       \
	X(EVENT_FENCE_REQUESTED, "fence-requested")     \
	X(EVENT_FENCING_DECIDED, "fencing-decided")     \
	X(EVENT_FENCING_FAILED, "fencing-failed")       \
	X(EVENT_HEURISTIC_DOWN, "heuristic-down")       \
	X(EVENT_HEURISTIC_UP, "heuristic-up")           \
	X(EVENT_LAST_HEARTBEAT, "last-heartbeat")       \
	X(EVENT_LINK_LOST, "link-lost")                 \
	X(EVENT_MASTER, "master")                       \
	X(EVENT_NODE_BACK, "node-back")                 \
	X(EVENT_NODE_DEAD, "node-dead")                 \
	X(EVENT_NODE_EVICTED, "node-evicted")           \
	X(EVENT_NODE_FENCED, "node-fenced")             \
	X(EVENT_NODE_OFF, "node-off")                   \
	X(EVENT_NODE_TIMED_OUT, "node-timed-out")       \
	X(EVENT_OUTAGE_ENDED, "outage-ended")           \
	X(EVENT_PACEMAKER_FENCED, "pacemaker-fenced")   \
	X(EVENT_QUORUM_LOST, "quorum-lost")             \
	X(EVENT_REJOINING, "rejoining")                 \
	X(EVENT_SELF_FENCED, "self-fenced")             \
	X(EVENT_STALLED, "stalled")                     \
	X(EVENT_STARTED, "started")                     \
	X(EVENT_STOPPING, "stopping")                   \
	X(EVENT_STORAGE_LOST, "storage-lost")           \
	X(EVENT_VOTE_BACK, "vote-back")                 \
	X(EVENT_VOTE_LOST, "vote-lost")

/** The position of each kind in that list. */
enum {
#define POSITION(kind, name) kind##_POSITION,
	EVENT_KINDS(POSITION)
#undef POSITION
};

/** The kinds of event. Each is one bit of an event_mask. The values are not stored anywhere. */
enum event_kind {
#define BIT(kind, name) kind = UINT64_C(1) << kind##_POSITION,
	EVENT_KINDS(BIT)
#undef BIT
};

/** A set of kinds, such as EVENT_STARTED | EVENT_NODE_BACK. */
typedef uint64_t event_mask;

/** Return the name of one kind of event, as a static string. */
const char *event_kind_name(enum event_kind kind);

/** Return true if one of the events has this name, ignoring case. */
bool event_mask_has(event_mask events, const char *name);

#endif
