/* SPDX-License-Identifier: BSD-3-Clause */
/* The daemon's process: daemonizing, systemd notification, PID file, scheduling and memory. */
#ifndef QD_DAEMON_PROCESS_H
#define QD_DAEMON_PROCESS_H

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#define RUN_DIR		"/run/qdiskd"
#define HAS_RUN_FILE	RUN_DIR "/has-run"    /* created by the first daemon after each boot */
#define HAS_LOGGED_FILE RUN_DIR "/has-logged" /* the event log has a start from this boot */
#define PID_FILE	"/run/qdiskd.pid"

/** The state of the process. At startup, the owner sets argv, and sets ready_fd to -1. */
struct process {
	char **argv;  /* kept for executing the program again */
	int ready_fd; /* pipe to the parent process that waits for startup to end; -1 if none */
	/* The stream on /dev/null that becomes stderr once the daemon is ready; NULL if none. */
	FILE *null_stderr;
	uint64_t alive_due_ms; /* when process_alive() sends its next message */
};

/** Store the path from which this program was started, even if the file has been replaced since. */
void installed_program_path(char path[PATH_MAX]);

/**
 * Fork into the background, unless this is the main process of a systemd service. Only the child
 * returns. The parent exits with 0 when the child is ready, or else with the child's exit code.
 */
void process_background(struct process *process);

/** Report successful startup to systemd or the waiting parent, and release the caller's stderr. */
void process_ready(struct process *process);

/** Return true if this is the main process of a service that must report its readiness. */
bool process_is_service(void);

/** Send `text` to the service manager, if any, like sd_notify(3). Return 0 or negative errno. */
int process_notify(const char *text);

/**
 * Tell the service manager, if any, that the main loop runs. systemd kills and restarts the daemon if
 * no further call follows within `timeout_ms`. Call this at each tick; it never blocks.
 */
void process_alive(struct process *process, uint64_t timeout_ms, uint64_t now_ms);

/** End that supervision, because the main loop has ended. */
void process_alive_end(void);

/** Redirect stdin, stdout and stderr to /dev/null. */
void process_stdio_close(void);

/**
 * Execute the installed program with the same arguments. Exit with EXIT_DEVICE if that fails.
 *
 * @param log_started  true if the log is open, in which case this function closes it first
 */
void process_exec(const struct process *process, bool log_started) __attribute__((noreturn));

/** Sleep for `ms` milliseconds. Return false at once if SIGTERM or SIGINT arrives. */
bool process_pause(uint32_t ms);

/** Write PID_FILE. A failure is only logged. */
void process_pid_file(void);

/** Set real-time priority, lock memory, and opt out of the OOM killer. Failures are only logged. */
void process_priority(void);

#endif
