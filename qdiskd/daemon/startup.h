/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The first steps of startup, which load the configuration and open the quorum disk. Each step may
 * block, reports its errors with startup_log(), and returns an exit code, which is EXIT_OK if
 * startup may continue.
 */
#ifndef QD_DAEMON_STARTUP_H
#define QD_DAEMON_STARTUP_H

#include <stdbool.h>

struct daemon;

/** Read the configuration file and corosync's runtime configuration, and derive d->params. */
int startup_load_config(struct daemon *d);

/** Find and open the quorum disk, and check that it suits this cluster. Fills in d->disk. */
int startup_open_disk(struct daemon *d);

/**
 * Continue without the quorum disk after startup_open_disk() has failed, by filling in d->disk from
 * what this node remembers. Only a node with outage_mode may do so, only if the disk is
 * unreachable, and not in a coordinated restart.
 *
 * @param failure  the result of startup_open_disk(), which is returned if the disk is required
 */
int startup_without_disk(struct daemon *d, int failure);

/**
 * Set d->disk.diskless_start, after recording this start in a local file if it lacks the disk. Such a
 * daemon leaves no trace in its slot; see qd_guard_set_diskless_start(). A failure is only logged. The
 * caller must hold the instance lock.
 */
void startup_record_diskless_start(struct daemon *d);

/**
 * Remove that file if this daemon has written its shutdown record. This waits for at most a second.
 *
 * @return false if the removal is still under way. The caller must then keep the instance lock, which ends
 *         with the process, or the removal could hit the file of the next daemon.
 */
bool startup_forget_diskless_start(const struct daemon *d);

/** Record the quorum disk's identity in a local file for later starts. A failure is only logged. */
void startup_record_disk_identity(struct daemon *d);

/** Log why the quorum disk cannot be used, prefixed with its path, and return `status`. */
__attribute__((format(printf, 3, 4))) int startup_fail(struct daemon *d, int status,
						       const char *format, ...);

/** Implement "qdiskd -t -n": return the exit status with which the quorum disk would make a start fail. */
int startup_check_disk(struct daemon *d);

#endif
