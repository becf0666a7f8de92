/* SPDX-License-Identifier: BSD-3-Clause */
/* Displays the cycle history in a node's slot, for `qdisk-tool why NODE --verbose`. */
#ifndef QD_INCIDENT_HISTORY_H
#define QD_INCIDENT_HISTORY_H

#include <stdio.h>

#include "qd_history.h"

/**
 * Print a node's status block and the last cycles of its current and previous daemon.
 *
 * @param slots  the slots of nodes 1 to `count`, QD_SLOT_BYTES bytes each. The other nodes' slots
 *               show whether this node was evicted.
 * @param count  from `node_id` to QD_NODE_MAX
 * @return TOOL_OK, or TOOL_NO if the slot has no history or one in an unsupported version
 */
int tool_cycles_show(uint32_t node_id, const uint8_t *slots, uint32_t count, FILE *out);

#endif
