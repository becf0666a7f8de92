/* SPDX-License-Identifier: BSD-3-Clause */
/* Apply configuration changes to the running daemon. */
#ifndef QD_DAEMON_RELOAD_H
#define QD_DAEMON_RELOAD_H

#include "io/config/config.h"
#include "qd_params.h"

struct daemon;

/** Buffer size for the names of the settings that need a restart, in bytes. */
#define RELOAD_NAMES_LEN 80

/** A reload in progress. It is large, so it exists only while the file is being read. */
struct reload_reading {
	struct config_reader reader; /* the child process that parses the file */
	struct qd_config next;
	uint64_t began_s; /* wall-clock time at which the reload began */
	bool requested;	  /* requested by SIGHUP or qdisk-tool, not started automatically */
	/* The last dry run has shown that its configuration selects the current disk. */
	bool same_disk;
};

/** The state of configuration changes. At startup, next_params must be set to the parameters. */
struct reload {
	struct reload_reading *reading; /* the reload in progress, or NULL */
	/* Why the newest configuration was rejected; "" if it was not. */
	char reject_reason[QD_FINDING_LEN];
	uint64_t rejected_ms; /* when it was last rejected */
	bool requested; /* as in struct reload_reading, for the reload that has led to a dry run */
	/* The changed settings that take effect only at the next start; "" if there are none. */
	char restart_required[RELOAD_NAMES_LEN];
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

/**
 * Apply deferred changes. Call this when the engine publishes its state, because a slow disk has a
 * request in flight at every tick.
 */
void reload_cycle_ended(struct daemon *d);

/**
 * Begin a coordinated restart that is due, and retry a rejected file. Call this at each tick, before
 * the engine.
 */
void reload_tick(struct daemon *d);

/** Return true while the file is being read or is rejected, or a coordinated restart is pending. */
bool reload_unfinished(const struct daemon *d);

/**
 * Answer a request of "qdisk-tool reload".
 *
 * @param begin  true to start a reload, false only to report its progress
 * @return the length of the reply in `text`, a buffer of `size` bytes
 */
size_t reload_reply(struct daemon *d, bool begin, char *text, size_t size);

/**
 * Check whether a program may stop and start qdiskd now, without an administrator. The answer stays
 * valid if other nodes restart their daemons at the same time, because it relies only on the nodes'
 * own votes. It does not cover whether the installed program would start.
 *
 * @return NULL if it may, or else a static clause that gives the reason
 */
const char *reload_restart_risk(const struct daemon *d);

#endif
