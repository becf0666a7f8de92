/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Log a persistent failure less and less often. Otherwise a start that fails every 5 seconds, or a
 * fencing operation that logs about eight lines a minute, could fill the log for days.
 *
 * The functions perform no I/O. Times are in seconds of CLOCK_BOOTTIME unless stated otherwise.
 */
#ifndef QD_DAEMON_LOG_BACKOFF_H
#define QD_DAEMON_LOG_BACKOFF_H

#include "qd_format.h"
#include "qd_logmsg.h"

/** The rate limit of one message. All zero is the initial state. */
struct log_backoff {
	uint64_t logged_s, pause_s; /* when it was last logged; the pause since then, or 0 */
};

/**
 * Return true if the message should be logged at time `at_s`, and if so, start the next pause. The
 * pauses last 1, 5 and 25 minutes, and then one hour.
 */
bool log_backoff_due(struct log_backoff *b, uint64_t at_s);

/**
 * Return the pause before the next attempt: first_ms after at most one failure, twice as long after
 * each further consecutive failure, and never more than max_ms.
 */
uint64_t retry_pause_ms(uint32_t failures, uint32_t first_ms, uint32_t max_ms);

/** The rate limits for messages about repeated fencing attempts. All zero is the initial state. */
struct fence_log_limit {
	qd_mask running; /* nodes that are being fenced */
	qd_mask quiet;	 /* those among them whose current attempt is not logged */
	struct log_backoff backoff[QD_NODE_MAX]; /* at [node ID - 1] */
};

/**
 * Return true if a log message of the protocol should be suppressed. Pass every message to this
 * function, because it also tracks the start and end of fencing attempts.
 */
bool fence_log_limit_hides(struct fence_log_limit *w, const struct qd_logmsg *msg, uint64_t at_s);

/**
 * Return true if the output of fence agents should be suppressed. That output cannot be attributed
 * to a node, so it is suppressed only if all running attempts are.
 */
static inline bool fence_log_limit_hides_agents(const struct fence_log_limit *limit)
{
	return limit->running && (limit->running & ~limit->quiet) == 0;
}

#endif
