/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The command `qdisk-tool metrics`: qdiskd's status in the Prometheus text format, version 0.0.4.
 */
#ifndef QD_TOOL_CMD_METRICS_H
#define QD_TOOL_CMD_METRICS_H

#include <stdio.h>

#include "options.h"

/**
 * Print the metrics for a status reply. Label values do not change between scrapes unless the state
 * of the cluster changes. See qdisk-status(5), "METRICS".
 *
 * @param reply  the JSON text. If it is NULL or not a reply from qdiskd, only the metric "up" is
 *               printed, with the value 0.
 */
void metrics_print(const char *reply, FILE *out);

/**
 * Run `qdisk-tool metrics`: request the status from qdiskd and print the metrics.
 *
 * With --textfile, the metrics replace that file atomically, so that a reader never sees a partial
 * file. The file is written even if qdiskd does not reply.
 *
 * @return TOOL_OK; TOOL_NO if the file cannot be written; TOOL_COROSYNC if qdiskd does not reply
 *         and --textfile was not given
 */
int cmd_metrics(const struct options *o);

#endif
