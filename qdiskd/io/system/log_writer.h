/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The child process that writes the log file, so that a hung file system blocks the child and not
 * the daemon. Private to log.c.
 */
#ifndef QD_SYSTEM_LOG_WRITER_H
#define QD_SYSTEM_LOG_WRITER_H

/**
 * Open the log file and exec the shell script qdisk-log-writer, which appends the lines from
 * `input` to it. Runs in a child of child_reader(), and returns only on failure.
 *
 * The file is created with mode 0640, and its directory is created if missing. If the file cannot
 * be opened, the child logs a warning, and the shell tries again for each line. The file is never
 * reopened if other users can write to its directory.
 *
 * The shell has SIGTERM, SIGINT and SIGHUP blocked and exits at the end of its input, because a
 * service manager signals all processes of the service before the daemon has logged its last
 * messages. It stays in the daemon's session, so that the runner does not kill it as a stray.
 */
void log_writer_run(int input, const char *path);

#endif
