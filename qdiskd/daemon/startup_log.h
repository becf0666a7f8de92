/* SPDX-License-Identifier: BSD-3-Clause */
/* Report problems during startup, when the log may not be open yet. */
#ifndef QD_DAEMON_STARTUP_LOG_H
#define QD_DAEMON_STARTUP_LOG_H

#include "log_backoff.h"

struct daemon;

/** A series of failed starts of the service (restart_exec.c). */
struct refused_start {
	uint64_t since_s; /* first failure, in seconds of CLOCK_BOOTTIME; 0 if there was none */
	struct log_backoff backoff;
};

/**
 * Report one line during startup: on stderr, or in the log after a restart in the background.
 * While the service keeps failing to start, the line is only stored for an occasional summary.
 */
__attribute__((format(printf, 2, 3))) void startup_log(struct daemon *d, const char *format, ...);

/** Report one line as startup_log() does, but even while the service keeps failing to start. */
void startup_emit(struct daemon *d, const char *text);

#endif
