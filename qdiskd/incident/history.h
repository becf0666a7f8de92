/* Displays the cycle history in a node's slot, for `qdisk-tool why NODE --verbose`. */
#ifndef QD_INCIDENT_HISTORY_H
#define QD_INCIDENT_HISTORY_H

#include <stdio.h>

#include "qd_history.h"

/**
 * Print a node's status block and the last cycles of its current and previous daemon.
 *
 * @param slot  the contents of the node's slot
 * @param size  the length of `slot`; the history is read only if this is at least QD_SLOT_BYTES
 * @return TOOL_OK, or TOOL_NO if the slot has no history or one in an unsupported version
 */
int tool_cycles_show(uint32_t node_id, const uint8_t *slot, size_t size, FILE *out);

#endif
