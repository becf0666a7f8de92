/* SPDX-License-Identifier: BSD-3-Clause */
/* The output of `qdisk-tool status`. */
#ifndef QD_TOOL_CMD_STATUS_H
#define QD_TOOL_CMD_STATUS_H

#include <stdbool.h>

#include "tools/client/exit_status.h"
#include "tools/client/terminal.h"

/**
 * Explain on stderr why qdiskd did not reply.
 *
 * @param path   the socket
 * @param error  negative errno from tool_ask() or tool_status_show()
 * @return TOOL_COROSYNC
 */
int tool_request_failed(const char *path, int error);

/**
 * Display a status reply and derive the exit status from it.
 *
 * The output consists of a summary of whether the cluster would survive the next failure, the
 * current problems, a table of the nodes, and the effect of each possible failure.
 *
 * @param reply   the JSON text
 * @param screen  where to print; NULL to print nothing
 * @param detail  also print the remaining members of the reply
 * @return TOOL_OK if the node is quorate; TOOL_NO if it is not; TOOL_COROSYNC if qdiskd is not
 *         connected to corosync; -EBADMSG if the text is not a status reply from qdiskd
 */
int tool_status_show(const char *reply, const struct screen *screen, bool detail);

/**
 * Print values from a status reply, one line for each key. See qdisk-tool(8), option --get.
 *
 * @param reply  the JSON text
 * @param keys   `count` paths such as "vote.state" or "nodes.id,name"
 * @return the same as tool_status_show()
 */
int tool_status_get(const char *reply, const char *const *keys, unsigned count, FILE *out);

/**
 * Print a problem and, unless `remedy` is "", its remedy. The color SCREEN_PLAIN marks the entry as
 * purely informational.
 */
void tool_problem_show(const struct screen *s, enum screen_color color, const char *text,
		       const char *remedy);

#endif
