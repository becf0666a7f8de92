/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The time limits of the programs that the tools run. One table in time_limit.c holds them. Scripts
 * apply them through qdisk-limit, or through qdisk-run-client for a tool of corosync or Pacemaker.
 *
 * The daemon's runner has deadlines of its own, because they follow from the configuration.
 */
#ifndef QD_SYSTEM_TIME_LIMIT_H
#define QD_SYSTEM_TIME_LIMIT_H

#include <stdint.h>

/** The helper program that runs its arguments with time_limit_run(); see libexec_path(). */
#define TIME_LIMIT_PROGRAM "qdisk-limit"

/**
 * The environment variable with the --timeout of a command that changes the cluster, in seconds. It
 * raises the limits of the programs whose work grows with the cluster, and lowers none.
 */
#define TIME_LIMIT_VARIABLE "QDISK_TIMEOUT"

/** The results of time_limit_run() that are not the program's own. They are those of timeout(1). */
enum { TIME_LIMIT_EXCEEDED = 124, TIME_LIMIT_CANNOT_RUN = 126, TIME_LIMIT_NOT_FOUND = 127 };

/**
 * Return the limit of a command in milliseconds. An unlisted program gets a default.
 *
 * @param argv  the program and its arguments, up to a NULL
 * @return 0 for a program that only runs under a deadline of the runner
 */
uint32_t time_limit_ms(const char *const argv[]);

/**
 * Run a command and wait for it. If it exceeds the limit, end it and all its descendants, and say so
 * on standard error. A process that is stuck in the kernel is abandoned after two more seconds.
 *
 * Unlike with timeout(1), the command stays in the caller's process group, so that it can use the
 * terminal. SIGINT, SIGTERM and SIGHUP end the command and then the caller, unless they are ignored.
 * The caller must have a single thread and no other child.
 *
 * @param limit_ms  usually time_limit_ms(argv); must not be 0
 * @param argv      the program, which is looked up in PATH, and its arguments, up to a NULL
 * @return the exit status, 128 plus the number of a fatal signal, or one of the results above
 */
int time_limit_run(uint32_t limit_ms, const char *const argv[]);

#endif
