/* SPDX-License-Identifier: BSD-3-Clause */
/* Fence a node from fence_qdisk, for the requests that the daemon cannot carry out.
 *
 * Pacemaker must be able to fence any node. The daemon cannot fence the master of the quorum disk,
 * and it cannot fence at all while it is stopped or hung. In those cases fence_qdisk runs the
 * node's methods in cluster.conf itself, as any other fence device of Pacemaker's would.
 * The exception is a hung daemon for which the peers may fence this node; see fence_qdisk(8). */
#ifndef QD_AGENTS_FENCE_LOCAL_H
#define QD_AGENTS_FENCE_LOCAL_H

#include "io/fence/task.h"

/**
 * Run a node's fence methods and wait for them. They run in a helper process, which turns the node
 * on again even if Pacemaker kills the caller at its timeout.
 *
 * @param node        the node's name in corosync.conf or cluster.conf, or its node ID
 * @param leave_off   devices without a configured action turn the node off instead of rebooting it
 * @param on_message  called with `arg` for each message
 * @return as fence_methods(); FENCE_UNDEFINED also if there is no readable cluster.conf, if its
 *         fence= setting does not allow the methods, or if `node` is this node
 */
enum fence_outcome fence_local(const char *node, bool leave_off, fence_msg_fn on_message,
			       void *arg);

/** Return qd_evicts_at_tko() for cluster.conf, or false if that file or corosync cannot be read. */
bool fence_local_peers_evict_at_tko(void);

/**
 * List the nodes for which cluster.conf has fence methods, as lines "NAME,ID" with corosync's
 * names.
 *
 * @param[out] ret_text  `size` bytes for the NUL-terminated list, which is truncated to fit
 * @return false if there is no such node, or if cluster.conf or corosync cannot be read
 */
bool fence_local_list(char *ret_text, size_t size);

#endif
