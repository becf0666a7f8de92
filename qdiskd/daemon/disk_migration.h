/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The steps of startup that guard the migration of all nodes to another quorum disk. Each step may
 * block, reports its errors with startup_log(), and returns an exit code, which is EXIT_OK if
 * startup may continue.
 */
#ifndef QD_DAEMON_DISK_MIGRATION_H
#define QD_DAEMON_DISK_MIGRATION_H

#include "qd_protocol.h"

struct daemon;

/**
 * Startup step: reject a quorum disk that the cluster has left, or one that is reserved for a
 * migration that has not happened yet. Return an exit code.
 */
int startup_check_migration(struct daemon *d);

/**
 * In qdiskd -n, prepare a restart on behalf of the daemon that runs on d->options.current_uuid. If
 * the configuration names another disk and d->options.reserve is set, reserve that disk, so that no
 * node can start on it alone.
 * On success, print the restart request for restart_request_parse(). Return an exit code.
 */
int startup_prepare_migration(struct daemon *d);

/** Parse the line that startup_prepare_migration() has printed. Return false for any other line. */
bool restart_request_parse(const char *output, struct qd_restart_request *ret);

/**
 * Startup step: record the cluster name in the label and end a reservation. Return an exit code.
 */
int startup_claim_disk(struct daemon *d);

#endif
