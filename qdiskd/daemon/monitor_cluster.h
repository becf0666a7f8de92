/* SPDX-License-Identifier: BSD-3-Clause */
/* Log the problems of the status, and find the settings in which the nodes differ. */
#ifndef QD_DAEMON_MONITOR_CLUSTER_H
#define QD_DAEMON_MONITOR_CLUSTER_H

#include "io/corosync/cs.h"
#include "daemon/status/problem.h"

struct daemon;

/** Room for three problems of each peer, and for those of this node. Further ones are not logged. */
#define TRACKED_PROBLEMS_MAX (3u * QD_NODE_MAX + 16u)

/** The current problems of the types that are logged. All zero is the initial state. */
struct cluster_monitor {
	struct tracked_problem {
		const struct problem_type *type;
		uint32_t node;
		bool found;	 /* the running call to problems_log() has found it again */
		uint64_t due_ms; /* when to log it next, if its type has a delay */
		char logged[PROBLEM_TEXT_LEN]; /* the text that was last logged; "" if none */
	} problem[TRACKED_PROBLEMS_MAX];
	unsigned count;
	uint32_t window_order; /* the maintenance order that snapshot.maintenance_reason explains */
	struct qd_announced announced; /* as of the last call to values_check() */
};

/** Record the administrator's reason for the current maintenance order. It is truncated to fit. */
void window_reason_set(struct daemon *d, const char *reason);

/** Log the problems that have begun or ended in d->snapshot. Call this after each cycle. */
void problems_log(struct daemon *d, uint64_t now_ms);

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
