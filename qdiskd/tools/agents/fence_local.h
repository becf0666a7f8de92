/* SPDX-License-Identifier: BSD-3-Clause */
/* Run a node's fence methods in cluster.conf from fence_qdisk. That works without the daemon too, because
 * Pacemaker must be able to fence any node. See fence_qdisk(8). */
#ifndef QD_AGENTS_FENCE_LOCAL_H
#define QD_AGENTS_FENCE_LOCAL_H

#include "io/fence/task.h"

/** Return true if the node need not be fenced any more. */
typedef bool (*fence_needless_fn)(void *arg);

/**
 * Run a node's fence methods and wait for them. They run in a helper process. If Pacemaker kills the
 * caller at its timeout, the helper kills the running agent, and turns on the devices that it has
 * turned off. After fence_signals_defer(), one of those signals does the same, and ends the wait with
 * FENCE_FAILED.
 *
 * @param node        the node's name in corosync.conf or cluster.conf, or its node ID
 * @param leave_off   devices without a configured action turn the node off instead of rebooting it
 * @param on_message  called with `arg` for each message
 * @param is_needless  called with `arg` about twice a second, unless it is NULL. If it returns true, the
 *                    running agent is waited for, and no other one is started.
 * @return as fence_methods(); FENCE_PENDING in that case;
 *         FENCE_UNDEFINED also if there is no readable cluster.conf, if its
 *         fence= setting does not allow the methods, or if `node` is this node
 */
enum fence_outcome fence_local(const char *node, bool leave_off, fence_msg_fn on_message,
			       fence_needless_fn is_needless, void *arg);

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
