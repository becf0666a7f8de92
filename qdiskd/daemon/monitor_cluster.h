/* SPDX-License-Identifier: BSD-3-Clause */
/* Exchange values with the peers, and find the settings in which the nodes differ. */
#ifndef QD_DAEMON_MONITOR_CLUSTER_H
#define QD_DAEMON_MONITOR_CLUSTER_H

#include "io/corosync/cs.h"

struct daemon;

/** What the peers have reported. */
struct cluster_monitor {
	struct qd_announced announced; /* as of the last call to values_check() */
};

/** Exchange the settings and the reason of the maintenance window with the peers, and update
 * d->snapshot.differs and d->cluster_monitor.announced. */
void values_check(struct daemon *d);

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
