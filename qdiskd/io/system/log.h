/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Logging to syslog, a log file, stderr and libqb's blackbox.
 *
 * The blackbox keeps the most recent messages of all priorities in memory, and is written to a file
 * on request or after a crash.
 *
 * A stalled syslog daemon or a hung file system must not delay the heartbeat, so logging never
 * blocks:
 *   - syslog receives one non-blocking datagram on /dev/log;
 *   - the log file is written by a child shell that reads from a socket;
 *   - stderr is written only if poll(2) reports that it is writable.
 * A message that a destination cannot accept is dropped. The next message that it accepts includes
 * the number of dropped ones.
 *
 * The format is that of CMAN's qdiskd: the syslog identifier is "qdiskd", and lines in the file
 * read "Mon DD HH:MM:SS qdiskd TEXT". There is one log per process. log_line() may be called from
 * any thread, but libqb drops a message that arrives while another thread is logging.
 */
#ifndef QD_SYSTEM_LOG_H
#define QD_SYSTEM_LOG_H

#include <stdbool.h>

#include "qd_config.h"

/** Default syslog socket. */
#define LOG_SYSLOG_PATH "/dev/log"
/** Default socket for the journal's native protocol. */
#define LOG_JOURNAL_PATH "/run/systemd/journal/socket"
/** Default prefix of the blackbox's backing files. Only root can create files in that directory. */
#define LOG_BLACKBOX_PATH "/run/qdiskd/recorder"

/** Settings that are fixed for the lifetime of the log. */
struct log_options {
	bool foreground; /* also log to stderr */
	bool debug;	 /* option -d: enable debug messages regardless of the configuration */
	const char *syslog_path;   /* NULL: LOG_SYSLOG_PATH */
	const char *journal_path;  /* NULL: LOG_JOURNAL_PATH */
	const char *blackbox_path; /* NULL: LOG_BLACKBOX_PATH */
};

/**
 * Start logging to the blackbox and to syslog, with facility local4 and priority info, and also to
 * stderr if in the foreground. May be called before daemonizing; call log_apply() afterwards.
 * The process ignores SIGPIPE and SIGXFSZ from then on.
 *
 * @return 0 or a negative errno
 */
int log_init(const struct log_options *options);

/**
 * Apply the logging configuration. The daemon also calls this on each reload, which reopens the log
 * file for logrotate.
 *
 * A child process opens the log file, creates its directory if necessary, and logs a warning if it
 * fails, so this function never waits for a file system. Debug messages, if enabled, go to the file
 * and to stderr. They go to syslog only if there is no log file.
 *
 * @return 0; -EINVAL for an unknown facility or priority, in which case nothing has changed; or
 *         another negative errno if the child could not be started, in which case the other
 *         settings are in effect
 */
int log_apply(const struct qd_log_config *c);

/** Toggle debug messages, as SIGUSR1 requests. Returns true if they are now enabled. */
bool log_debug_toggle(void);

/** Log a message, truncated to 511 bytes. `priority` is LOG_EMERG to LOG_DEBUG, as in syslog(3). */
void log_line(int priority, const char *format, ...) __attribute__((format(printf, 2, 3)));

/**
 * Log a message from a forked child that has closed the log's descriptors, except stderr. The
 * message goes only to syslog and stderr.
 */
void log_line_of_child(int priority, const char *format, ...) __attribute__((format(printf, 2, 3)));

/**
 * Log a message about an event. If /dev/log belongs to the journal, the entry also gets the fields
 * QDISK_EVENT, QDISK_NODE and QDISK_RECORD, the last of which is the result of qd_event_to_hex().
 * If `event` is NULL, this is equivalent to log_line().
 */
void log_event(int priority, const char *event, const char *node, const char *record,
	       const char *text);

/** Write the blackbox to a file for qb-blackbox. May block. Returns 0 or a negative errno. */
int log_dump(const char *path);

/**
 * Install handlers that write the blackbox to `path` on SIGSEGV, SIGBUS, SIGILL, SIGFPE and
 * SIGABRT. The process then still dies from the signal.
 *
 * @return 0 or a negative errno
 */
int log_dump_on_crash(const char *path);

/** Shut down logging. The log file's child still writes the messages that it has received. */
void log_done(void);

#endif
