/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Replace this process with a new instance of the installed program, to complete a coordinated
 * restart or to use a quorum disk that was absent at startup. One environment variable passes the
 * state that survives. The new configuration or disk thus gets an ordinary startup, with no leftover
 * state and with full privileges, and the process ID stays the same.
 *
 * A service that keeps failing to start also retries in this way. See qdiskd(8), "EXIT STATUS".
 */
#include "restart_exec.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <syslog.h>
#include <time.h>
#include <unistd.h>

#include "clock.h"
#include "context.h"
#include "daemon.h"
#include "exit_status.h"
#include "log_backoff.h"
#include "process.h"
#include "startup_log.h"
#include "io/system/file.h"

/* Its format must stay compatible between versions. */
#define VARIABLE    "QDISKD_RESTARTED"
#define FOR_DISK    "disk" /* its value for restart.for_disk; otherwise it holds a ring ID */
#define TRY_EVERY_S 5u
#define RECENT_S    60 /* an older record of failed starts is ignored */

void restart_exec(struct daemon *d, const struct restart *next)
{
	char text[64];

	(void)snprintf(text, sizeof(text), "%u %" PRIu64, next->ring.node_id, next->ring.seq);
	if (!restart_has_happened(next) ||
	    setenv(VARIABLE, next->for_disk ? FOR_DISK : text, 1) == 0)
		process_exec(&d->process, d->log_started);
	_exit(EXIT_DEVICE); /* the service manager will start a new daemon */
}

void restart_load_state(struct daemon *d)
{
	struct refused_start *r = &d->refused_start;
	struct qd_ring_id ring = { 0 };
	const char *given = getenv(VARIABLE);
	char text[128];
	struct stat st;

	if (given && sscanf(given, "%u %" SCNu64, &ring.node_id, &ring.seq) == 2)
		d->restarted = (struct restart){ .coordinated = true, .ring = ring };
	d->restarted.for_disk = given && strcmp(given, FOR_DISK) == 0;
	(void)unsetenv(VARIABLE);

	/* Only the starts of the service form a series of failed starts. */
	if (d->options.check || !process_is_service())
		return;

	/* An old record belongs to a series that has ended. */
	if (stat(STATUS_REFUSED, &st) != 0 || time(NULL) - st.st_mtime >= RECENT_S)
		return;
	if (file_read(text, sizeof(text), STATUS_REFUSED))
		(void)sscanf(text, "%" SCNu64 " %" SCNu64 " %" SCNu64, &r->since_s,
			     &r->backoff.logged_s, &r->backoff.pause_s);
}

void restart_inherit(struct daemon *d)
{
	struct qd_restart_request request = { 0 };

	if (!d->restarted.coordinated)
		return;

	/* Keep advertising the request: on the same disk, a slower peer may not have read it
	 * yet. */
	request.digest = qd_restart_request_digest(d->disk.label.uuid, quorum_device_name(d));
	qd_engine_set_restart_request(&d->engine, &request);

	/* A slot on another disk cannot show that corosync was already running. */
	qd_engine_set_past_ring(&d->engine, d->restarted.ring);
}

/* ---- Failed starts ---- */

/*
 * Record a failed start in a file, for the next attempt and for qdisk-tool, and log a summary if
 * one is due. If the file cannot be written, each attempt logs its errors.
 */
static void failure_record(struct daemon *d, uint64_t now_s)
{
	struct refused_start *r = &d->refused_start;
	char text[sizeof(d->startup_message) + 128] = "unable to start for ";

	if (!r->since_s) {
		r->since_s = now_s;
	} else if (log_backoff_due(&r->backoff, now_s)) {
		qd_text_add_time(text, sizeof(text), 1000 * (now_s - r->since_s));
		qd_text_add(text, sizeof(text), ": %s; retrying every %u s, next report in ",
			    d->startup_message, TRY_EVERY_S);
		qd_text_add_time(text, sizeof(text), 1000 * r->backoff.pause_s);
		startup_emit(d, text);
	}
	(void)snprintf(text, sizeof(text), "%" PRIu64 " %" PRIu64 " %" PRIu64 " %s\n", r->since_s,
		       r->backoff.logged_s, r->backoff.pause_s, d->startup_message);
	(void)mkdir(RUN_DIR, 0755); /* it may exist */
	/* Only root may read the reason, because it may quote the configuration. */
	(void)file_replace(STATUS_REFUSED, 0600, FILE_NO_SYNC, text, strlen(text));
}

int restart_finish_startup(struct daemon *d, int rc)
{
	const uint64_t now_s = daemon_now_ms() / 1000, since_s = d->refused_start.since_s;
	char text[sizeof(d->startup_message) + 64] = "starting now, after retrying for ";

	while (waitpid(-1, NULL, WNOHANG) > 0)
		; /* reap the log writer of the daemon before the restart */
	if (rc == EXIT_OK && since_s && unlink(STATUS_REFUSED) == 0) {
		qd_text_add_time(text, sizeof(text), 1000 * (now_s - since_s));
		startup_emit(d, text);
		restart_exec(d, &d->restarted); /* start again, to log any suppressed warnings */
	}
	if (rc == EXIT_OK || !process_is_service())
		return rc;
	failure_record(d, now_s);
	if (!since_s && !restart_has_happened(&d->restarted))
		return rc; /* report the first failure to the caller of systemctl */
	(void)snprintf(text, sizeof(text), "READY=1\nSTATUS=cannot start yet: %s",
		       d->startup_message);
	(void)process_notify(text); /* otherwise the service manager would kill and restart it */
	if (process_pause(1000 * TRY_EVERY_S))
		restart_exec(d, &d->restarted);
	(void)unlink(STATUS_REFUSED);
	_exit(EXIT_OK);
}
