/* SPDX-License-Identifier: BSD-3-Clause */
/* The command `qdisk-tool why`, which explains past failures from the quorum disk's contents. */
#ifndef QD_TOOL_CMD_WHY_H
#define QD_TOOL_CMD_WHY_H

#include "options.h"
#include "tools/client/terminal.h"
#include "tools/incident/timeline.h"

/**
 * Run `qdisk-tool why`. By default it explains the last incident. The options select a list of
 * events (--since), JSON, an HTML report (--html) or a node's cycle history (--verbose) instead.
 *
 * @return an exit code; TOOL_NO if there is nothing to display or the output cannot be written
 */
int tool_why(const struct options *o);

/**
 * Print the events of a timeline, oldest first.
 *
 * @param since_s  omit events before this time, in seconds since the epoch
 * @return TOOL_OK, or TOOL_NO if no event was printed
 */
int tool_events_show(const struct timeline *timeline, uint64_t since_s,
		     const struct screen *screen);

/**
 * Parse the argument of --since: a duration before now, or a local date or time. A time of day
 * without a date means its most recent occurrence.
 *
 * @param now_s       the current time, in seconds since the epoch
 * @param[out] ret_s  the parsed time, in seconds since the epoch
 * @return false if `text` is not in a supported format
 */
bool tool_since(const char *text, uint64_t now_s, uint64_t *ret_s);

/** Examples of the formats that tool_since() accepts, for messages. */
#define TOOL_SINCE_FORMS "90s, 30m, 2h, 3d, 03:00, yesterday, 2026-12-20 or \"2026-12-20 03:00\""

#endif
