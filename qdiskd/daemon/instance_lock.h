/* SPDX-License-Identifier: BSD-3-Clause */
/* The lock that allows only one daemon per node. */
#ifndef QD_DAEMON_INSTANCE_LOCK_H
#define QD_DAEMON_INSTANCE_LOCK_H

#include <stdint.h>

#include "process.h"

#define INSTANCE_LOCK_FILE RUN_DIR "/daemon.lock"

/** The lock that this daemon holds. It is valid after instance_lock() has succeeded. */
struct instance {
	int lock_fd; /* INSTANCE_LOCK_FILE; a child that may outlive the daemon must close it */
};

/**
 * Take the lock that allows only one daemon per node. If another daemon is running, this function
 * exits the process with status 0.
 *
 * @return 0, or negative errno if the lock file cannot be used
 */
int instance_lock(struct instance *instance);

/** Write the process ID into the lock file. Call this after the daemon has forked. */
void instance_write_pid(const struct instance *instance);

/** Return the `now_ms` of the first such call since boot, or 0 if that is unknown. That call creates `file`,
 * which must be below /run. */
uint64_t instance_first_start_ms(const char *file, uint64_t now_ms);

/** Release the instance lock, so that a new daemon can start even if this one hangs in exit. */
void instance_unlock(const struct instance *instance);

#endif
