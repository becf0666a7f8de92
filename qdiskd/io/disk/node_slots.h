/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Snapshots of all node slots, for programs that are not running the heartbeat cycle: mkqdisk, and
 * qdiskd during startup.
 */
#ifndef QD_DISK_NODE_SLOTS_H
#define QD_DISK_NODE_SLOTS_H

#include "qd_format.h"

/** The decoded slots of all nodes. Both arrays are indexed by node ID - 1. */
struct node_slots {
	struct qd_slot slot[QD_NODE_MAX];
	struct qd_restart_request
		restart_request[QD_NODE_MAX]; /* last restart request of a node that has left */
};

/**
 * Read and decode the slots of nodes 1 to `capacity`. Blocks like discover_read(). An evicted
 * node has the state QD_STATE_EVICTED; see qd_slots_decode_for_display().
 *
 * @param[out] ret  the slots; zeroed on error
 * @return as discover_read()
 */
int node_slots_read(const char *path, uint32_t capacity, struct node_slots *ret);

/**
 * Return how long the slots of `nodes` must be watched to detect a running daemon, in milliseconds.
 * Returns 0 if none of these slots has been written since mkqdisk initialized it.
 */
uint32_t node_slots_watch_ms(const struct node_slots *slots, qd_mask nodes);

#endif
