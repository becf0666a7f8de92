/* SPDX-License-Identifier: BSD-3-Clause */
/* Put the configuration into effect in the parts that all modules share, and end the main loop. */
#ifndef QD_DAEMON_RUNTIME_H
#define QD_DAEMON_RUNTIME_H

#include <stdint.h>

#include "process.h"

struct daemon;

/** The file to which recent log messages are dumped on SIGUSR2 and after a crash. */
#define BLACKBOX RUN_DIR "/blackbox"

/** Put a changed d->params into effect in the tick timer, the corosync thread and the engine. */
void daemon_reconfig(struct daemon *d);

/** Start or restart the child that writes the status_file, if any. A failure is only logged. */
void daemon_status_file_open(struct daemon *d);

/** Open the log if necessary, and apply d->config.log. Return 0 or negative errno. */
int daemon_log(struct daemon *d);

/** End the main loop after the current callback. daemon_finish() in main.c then exits. */
void daemon_exit(struct daemon *d, int status);

/**
 * Start or restart the periodic tick, with the first one in `after_ms`. The timer is absolute, so
 * ticks do not drift, and a late tick reports how many were missed.
 *
 * @return 0 or negative errno
 */
int daemon_ticks_begin(struct daemon *d, uint64_t after_ms);

#endif
