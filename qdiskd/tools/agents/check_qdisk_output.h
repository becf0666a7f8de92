/* SPDX-License-Identifier: BSD-3-Clause */
/* The output of check_qdisk(8): one line and an exit status for a monitoring system. */
#ifndef QD_AGENTS_CHECK_QDISK_OUTPUT_H
#define QD_AGENTS_CHECK_QDISK_OUTPUT_H

#include <stddef.h>
#include <stdint.h>

/** Exit codes of a monitoring plugin. */
enum plugin_state {
	PLUGIN_OK = 0,
	PLUGIN_WARNING = 1,
	PLUGIN_CRITICAL = 2,
	PLUGIN_UNKNOWN = 3,
};

/** Limits for the 99th percentile of the read or write latency. A limit of 0 is not set. */
struct plugin_limits {
	uint32_t warning_ms, critical_ms;
};

/**
 * Evaluate a status reply from qdiskd.
 *
 * @param reply          the JSON text; if it is invalid, the result is PLUGIN_UNKNOWN
 * @param[out] ret_line  `size` bytes for the output line, with performance data and without a
 *                       newline; truncated to fit
 */
enum plugin_state plugin_evaluate(const char *reply, const struct plugin_limits *limits,
				  char *ret_line, size_t size);

/**
 * Produce the result for a status request that failed.
 *
 * @param error          negative errno from tool_ask()
 * @param[out] ret_line  `size` bytes for the output line, without a newline
 * @return PLUGIN_CRITICAL if qdiskd is not running or timed out, otherwise PLUGIN_UNKNOWN
 */
enum plugin_state plugin_unanswered(int error, char *ret_line, size_t size);

#endif
