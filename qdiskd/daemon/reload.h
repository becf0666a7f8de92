/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Apply configuration changes to the running daemon (reload.c), and manage the restart that a
 * change or an administrator has requested (restart_pending.c). The two files form one state
 * machine: a reload can request or cancel a restart, and a restart that fails rejects the reload.
 */
#ifndef QD_DAEMON_RELOAD_H
#define QD_DAEMON_RELOAD_H

#include "config/config.h"
#include "qd_params.h"
#include "restart_state.h"
#include "system/runner.h"

struct daemon;

/** Progress of a pending restart. */
enum pending_phase {
	PENDING_NONE,
	PENDING_DRY_RUN,  /* the installed program is checking whether it would start */
	PENDING_WAITING,  /* waiting until the restart would not cause a loss of quorum */
	PENDING_STOPPING, /* the daemon is stopping and will then execute the installed program */
};

/** A restart that has been requested but has not happened yet. */
struct pending {
	enum pending_phase phase;
	uint32_t slot;	     /* the runner's slot during PENDING_DRY_RUN */
	struct restart next; /* what to pass to the next daemon */
	const char *setting; /* static text that names the changed setting */
	uint32_t checksum;   /* checksum of the requested settings that need a restart */
	struct qd_restart_request request;
	qd_mask awaited;	      /* the nodes that the last log message named as not ready */
	uint64_t since_ms, logged_ms; /* when the wait began, and when it was last logged */
	char reject_reason[RUNNER_TAIL]; /* why the last re-exec was rejected; "" if it was not */
};

/** A reload in progress. It is large, so it exists only while the file is being read. */
struct reload_reading {
	struct config_reader reader; /* the child process that parses the file */
	struct qd_config next;
	uint64_t began_s; /* wall-clock time at which the reload began */
	bool requested;	  /* requested by SIGHUP or qdisk-tool, not started automatically */
};

/** The state of configuration changes. At startup, next_params must be set to the parameters. */
struct reload {
	struct reload_reading *reading; /* the reload in progress, or NULL */
	/* Why the newest configuration was rejected; "" if it was not. */
	char reject_reason[QD_FINDING_LEN];
	uint64_t rejected_ms;	      /* when it was last rejected */
	struct qd_params next_params; /* accepted parameters; d->params follows when it can */
};

/**
 * Start to read the configuration file again, in a child process.
 *
 * @param requested  true if an administrator has asked for the reload. The configuration is then
 *                   applied even if it has not changed.
 */
void reload_begin(struct daemon *d, bool requested);

/** Log each finding at the level of its severity. Startup uses this function, too. */
void reload_log(const struct qd_findings *findings);

/** Apply a change of corosync's runtime configuration. Stops the daemon if its device is gone. */
void reload_cs_config(struct daemon *d);

/** Lower the expected votes before a stop after which this node will not return to its disk. */
void reload_without_disk(struct daemon *d);

/** Record why a new configuration is rejected, so that the old one stays. Always returns false. */
bool reload_record_rejection(struct daemon *d, const char *reason);

/** Apply deferred changes and retry a rejected file. Call this at each tick, before the engine. */
void reload_tick(struct daemon *d);

/** Return true if all accepted parameters are in effect. */
bool reload_settled(const struct daemon *d);

/** Return true while the file is being read or is rejected, or while a restart is pending. */
bool reload_unfinished(const struct daemon *d);

/**
 * Answer a request of "qdisk-tool reload".
 *
 * @param begin  true to start a reload, false only to report its progress
 * @return the length of the reply in `text`, a buffer of `size` bytes
 */
size_t reload_reply(struct daemon *d, bool begin, char *text, size_t size);

/** Return the static name of a setting in `next` whose change needs a restart, or NULL if none. */
const char *pending_needed(const struct daemon *d, const struct qd_config *next);

/**
 * Request a restart with the configuration `next`. It replaces a different pending restart.
 *
 * @param params  the effective parameters of `next`
 * @return false if the request is rejected; the reason is then logged and stored in
 *         d->reload.reject_reason
 */
bool pending_request(struct daemon *d, const struct qd_config *next,
		     const struct qd_params *params);

/** Cancel the pending restart, if any, and log the reason. */
void pending_cancel(struct daemon *d, const char *reason);

/**
 * Begin the pending restart if that is safe now. Call this first at each tick.
 *
 * @return true if a re-exec has begun, in which case the caller must not use the engine again
 */
bool pending_tick(struct daemon *d);

/**
 * Execute the installed program after the main loop has ended. This function returns only if the
 * daemon must exit instead: the stop was not recorded on the disk, or a stop signal has arrived.
 *
 * @param idle  true if no I/O is in flight on the quorum disk
 */
void pending_exec(struct daemon *d, bool idle);

/** Return the nodes that have not yet requested the pending coordinated restart; 0 if none. */
qd_mask pending_awaited(const struct daemon *d);

/** Describe what the pending restart is waiting for, in a clause that can follow "waits". */
void pending_text(const struct daemon *d, char *text, size_t size);

/**
 * Answer a request of "qdisk-tool reexec", which asks for a re-exec of the installed program.
 *
 * @param begin  true to start the re-exec, false only to report its progress
 * @return the length of the reply in `text`, a buffer of `size` bytes
 */
size_t pending_reexec_reply(struct daemon *d, bool begin, char *text, size_t size);

/** Cancel a pending restart and begin a clean stop. The engine ends the main loop later. */
void daemon_stop(struct daemon *d);

#endif
