/* SPDX-License-Identifier: BSD-3-Clause */
/* Check whether the installed program would start on this node, by running it with -n. */
#ifndef QD_DAEMON_MONITOR_STARTUP_H
#define QD_DAEMON_MONITOR_STARTUP_H

#include "io/system/runner.h"

struct daemon;

/**
 * Receives the result of startup_monitor_dry_run().
 *
 * @param starts  true if the installed program would start
 * @param output  the last line of its output; valid only during the call
 */
typedef void (*dry_run_done_fn)(struct daemon *d, bool starts, const char *output);

/** The periodic check. Its results are the members startup_problem, check_error,
 * check_missing, paths and shared_interface of the snapshot. */
struct startup_monitor {
	bool running;	   /* a check is running */
	bool failed;	   /* the last check found that a start would fail */
	bool disk_is_back; /* the daemon was started without the disk, and the last check has passed */
	uint64_t due_ms;	/* when the next check is due; 0 until the first tick */
	uint64_t tool_ended_ms; /* when `qdisk-tool check` last ended; 0 if it has not run */
	/* Set by reload.c and pacemaker_watch.c: the configuration or the CIB file has changed since
	 * `qdisk-tool check` was last started. */
	bool config_changed;
	/* The last warning about other disks with the same label. */
	char duplicate_warning[RUNNER_TAIL];
	dry_run_done_fn dry_run_done; /* of the last call to startup_monitor_dry_run() */
};

/**
 * Check periodically whether the installed program would start. Call this at each tick.
 *
 * @param config_changing  true to postpone the check, because a configuration change is unfinished
 */
void startup_monitor_tick(struct daemon *d, bool config_changing);

/**
 * Run the installed program with -n in the background, to find the quorum disk that the
 * configuration file now names; see startup_prepare_migration(). The caller may have only one such
 * run at a time, and can cancel it with runner_cancel().
 *
 * @param reserve  true to let the program reserve that disk if it is a new one
 * @param done     called from the main loop when the run has ended, unless it was canceled
 * @return the runner's slot, or negative errno
 */
int startup_monitor_dry_run(struct daemon *d, bool reserve, dry_run_done_fn done);

#endif
