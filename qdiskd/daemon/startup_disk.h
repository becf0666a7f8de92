/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The steps of startup that write the quorum disk's label or watch its slots. Each step may block,
 * reports its errors with startup_log(), and returns an exit code, which is EXIT_OK if startup may
 * continue.
 */
#ifndef QD_DAEMON_STARTUP_DISK_H
#define QD_DAEMON_STARTUP_DISK_H

struct daemon;

/**
 * Refuse to start if another machine writes heartbeats with this node's ID, or with an ID that is
 * not configured here. Watching the slots can take several intervals. This step also sets
 * d->peer_without_timings if a CMAN node is running.
 */
int startup_check_duplicate_id(struct daemon *d);

/**
 * Write d->disk.label to the quorum disk and read it back. On success, d->disk.label holds what was
 * read. This function blocks, but child processes with a deadline do the I/O.
 *
 * @return EXIT_OK or EXIT_DEVICE
 */
int label_write(struct daemon *d);

#endif
