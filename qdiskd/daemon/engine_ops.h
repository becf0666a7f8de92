/* SPDX-License-Identifier: BSD-3-Clause */
/* Connect the engine to the daemon's modules, and open and close those modules. */
#ifndef QD_DAEMON_ENGINE_OPS_H
#define QD_DAEMON_ENGINE_OPS_H

#include "qd_engine.h"

struct daemon;

/** The state of engine_ops.c. */
struct engine_ops {
	struct qd_engine_ops table; /* the engine keeps a pointer to it */
	uint64_t cs_errors;	    /* cs_updates.error_changes when an error was last logged */
	uint64_t cs_config_changes; /* cs_updates.config_changes when it was last handled */
};

/**
 * Open everything that the engine needs, drop privileges, and start the engine, the corosync thread
 * and the status threads. d->loop must be open.
 *
 * @return 0 or negative errno. After an error the caller must exit, because nothing is undone.
 */
int engine_ops_open(struct daemon *d);

/** Remove the sockets and stop the child processes before an exit. Does not wait for disk I/O. */
void engine_ops_close(struct daemon *d);

#endif
