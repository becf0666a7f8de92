/* SPDX-License-Identifier: BSD-3-Clause */
/* Reopen the quorum disk when it appears as another block device. */
#ifndef QD_DAEMON_DISK_REOPEN_H
#define QD_DAEMON_DISK_REOPEN_H

#include "io/disk/reopen_helper.h"

struct daemon;

/** The search for another block device that leads to the quorum disk. */
struct disk_reopen {
	struct reopen_helper helper;
	pid_t old_pid;	       /* a helper that was killed but not yet reaped; 0 if none */
	uint64_t requested_ms; /* time of the last request to the helper; 0 if none */
	bool waiting;	       /* the helper has not answered that request yet */
	/* A block device that the helper has opened. The daemon switches to it as soon as no I/O
	 * is in flight on the current one. */
	struct reopen_helper_reply found;
	uint64_t incarnation,
		heartbeat_seq; /* of the last status block that this node has written */
	/* The last time at which the disk did not have a new label with the configured name. */
	uint64_t relabeled_ms;
	bool read_failed; /* the latest read completed with an error */
	int file_error;	  /* the last logged reason why a file could not be reopened; 0 if none */
};

/**
 * Ask the helper periodically for another block device that leads to the quorum disk, and exit if
 * the disk has been relabeled. Call this at each tick.
 */
void disk_reopen_tick(struct daemon *d);

/**
 * Switch to the block device that the helper has found, unless the current one works again. Call
 * this before the read of a cycle. If I/O is still in flight, nothing happens.
 *
 * @return true if the daemon uses the new device from now on
 */
bool disk_reopen_apply(struct daemon *d);

#endif
