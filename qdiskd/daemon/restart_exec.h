/* SPDX-License-Identifier: BSD-3-Clause */
/* Replace this process with the installed program, and take over from the previous daemon. */
#ifndef QD_DAEMON_RESTART_EXEC_H
#define QD_DAEMON_RESTART_EXEC_H

#include "restart_state.h"

struct daemon;

/** Replace this process with the installed program, and pass `next` to it. */
void restart_exec(struct daemon *d, const struct restart *next) __attribute__((noreturn));

/** At startup, load what the previous daemon has passed on, and any record of failed starts. */
void restart_load_state(struct daemon *d);

/** Pass the inherited state to the engine. Call this after qd_engine_init(), before any cycle. */
void restart_inherit(struct daemon *d);

/**
 * Finish startup, whose steps have ended with the exit code `rc`. If a service has failed to start
 * repeatedly, or fails after a restart, this function waits, tries again and does not return.
 *
 * @return `rc`
 */
int restart_finish_startup(struct daemon *d, int rc);

#endif
