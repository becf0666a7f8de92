/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fixture for the logging tests. It provides a socket that replaces /dev/log, and a real log file
 * with its writer process.
 */
#ifndef TEST_SYSTEM_LOG_FIXTURE_H
#define TEST_SYSTEM_LOG_FIXTURE_H

#include "io/system/log.h"

#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "../real.h"

/* These paths are all in work_dir. */
extern char syslog_path[64], journal_path[64], file_path[64], dump_path[64], blackbox_path[64];
extern int syslogd; /* the receiving end of the syslog socket */

/* Create the syslog socket and register log_teardown(). Logging is not initialized yet. */
void log_setup(void);

/* Like log_setup(), but also start logging to syslog and to the log file. */
void log_running(void);

/* Stop logging, delete the files, and wait for all child processes. */
void log_teardown(void);

/* Return a configuration that logs to syslog and to the log file, at priority "info". */
struct qd_log_config config_default(void);

/* Call log_init() with the fixture's paths. */
void init(bool foreground, bool debug);

/* Apply config_default(). */
void apply(void);

/* Wait until the log file contains `needle`, and return the file's content. */
const char *file_text(const char *needle);

/* Return the next syslog message, or "" if none is pending. */
const char *syslog_text(void);

/* Wait for the next syslog message and return it. Use this if another process sends it. */
const char *syslog_await(void);

/* Assert that `text` matches an extended regular expression. */
void assert_like(const char *text, const char *pattern);

#endif
