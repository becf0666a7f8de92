/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Manage the coordinated restart that a reload has requested, and the restart of a daemon that was
 * started without the quorum disk. reload.c drives these steps.
 */
#ifndef QD_DAEMON_RESTART_PENDING_H
#define QD_DAEMON_RESTART_PENDING_H

#include "io/config/config.h"
#include "monitor_startup.h"
#include "qd_protocol.h"

struct daemon;

/** Progress of a coordinated restart. */
enum pending_phase {
	PENDING_NONE,
	PENDING_DRY_RUN,  /* the installed program is examining the newly configured disk */
	PENDING_WAITING,  /* waiting until the restart would not cause a loss of quorum */
	PENDING_STOPPING, /* the daemon is stopping and will then execute the installed program */
};

/** A coordinated restart that has been requested but has not happened yet. */
struct pending {
	enum pending_phase phase;
	uint32_t slot;	     /* the runner's slot during PENDING_DRY_RUN */
	const char *setting; /* static text that names the changed setting */
	const char *blocker; /* static text that says why the daemon cannot restart, or NULL */
	uint32_t checksum;   /* pending_checksum() of the requested configuration */
	struct qd_restart_request request;
	qd_mask awaited;    /* the nodes that the last log message named as not ready */
	uint64_t logged_ms; /* when the wait was last logged; 0 if it has not been */
	/* Without the disk: the nodes that ran qdiskd at the last tick, and when that set last changed
	 * or a restart would last have done harm. */
	qd_mask daemons;
	uint64_t unsettled_ms;
};

/** Return the static name of a setting by which `next` may select another disk, or NULL if none. */
const char *pending_needed(const struct daemon *d, const struct qd_config *next);

/** Return a checksum of the settings that pending_needed() compares. */
uint32_t pending_checksum(const struct qd_config *config);

/**
 * Request a coordinated restart with the configuration `next`, and start its dry run. The request
 * replaces a different one. Nothing happens if the same restart is already pending.
 *
 * @param done  receives the result of the dry run, and must pass it to pending_dry_run_done()
 * @return NULL, or a static text that says why the request is rejected
 */
const char *pending_request(struct daemon *d, const struct qd_config *next, dry_run_done_fn done);

/**
 * Evaluate the dry run. If the request is accepted, the phase becomes PENDING_WAITING. It becomes
 * PENDING_NONE if the request is rejected, or if the new configuration selects the current disk, so
 * that the other nodes are not concerned.
 *
 * @return why the request is rejected, which is a static text or `output`; NULL if it is not
 */
const char *pending_dry_run_done(struct daemon *d, bool starts, const char *output);

/** Cancel the pending restart, if any, and log the reason. */
void pending_cancel(struct daemon *d, const char *reason);

/**
 * Check whether the pending restart is safe now, and log what it is waiting for if it is not. Call
 * this at each tick.
 *
 * @return true if the phase has become PENDING_STOPPING; the caller must then stop the engine
 */
bool pending_tick(struct daemon *d);

/**
 * Execute the installed program after the main loop has ended. This function returns only if the
 * daemon must exit instead: the stop was not recorded on the disk, or a stop signal has arrived.
 *
 * @param idle  true if no I/O is in flight on the quorum disk
 */
void pending_exec(struct daemon *d, bool idle);

/** Return the nodes that have not yet requested the pending restart; 0 if none. */
qd_mask pending_awaited(const struct daemon *d);

/** Describe what the pending restart is waiting for, in a clause that can follow "waits". */
void pending_text(const struct daemon *d, char *text, size_t size);

/** Cancel a pending restart and begin a clean stop. The engine ends the main loop later. */
void daemon_stop(struct daemon *d);

#endif
