/* SPDX-License-Identifier: BSD-3-Clause */
/* Log lasting problems of the cluster that would go unnoticed until the next failure. */
#ifndef QD_DAEMON_MONITOR_CLUSTER_H
#define QD_DAEMON_MONITOR_CLUSTER_H

#include "corosync/cs.h"
#include "qd_protocol.h"

struct daemon;

/** A condition that monitor_cluster.c logs only if it persists. */
struct persistent_condition {
	uint64_t since_ms, logged_ms; /* when it began and when it was last logged; 0 if not */
};

/** The conditions that are being watched. All zero is the initial state. */
struct cluster_monitor {
	/* Corosync members that write no heartbeats, at [node ID - 1]. */
	struct persistent_condition absent[QD_NODE_MAX];
	struct persistent_condition disk_unavailable; /* the disk accepts no writes */
	struct persistent_condition differs;	      /* the nodes' settings differ */
};

/** Log problems that would go unnoticed until the next failure. Call this after each cycle. */
void cluster_monitor_check(struct daemon *d, const struct qd_state *state, uint64_t now_ms);

/**
 * Describe the settings in which other nodes differ from node `self_id`.
 *
 * @param reported   the settings of each node, at [node ID - 1], from cs_values()
 * @param names      the source of node names; see qd_node_text()
 * @param[out] text  buffer of `size` bytes; "" if there is no difference
 */
void values_differ(const struct cs_values reported[QD_NODE_MAX], uint32_t self_id,
		   const struct qd_cs_config *names, char *text, size_t size);

#endif
