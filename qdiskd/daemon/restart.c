/* Replace this process by a new start of the program. The only place that does it, and one
 * environment variable tells the new start why, and what it must know.
 *
 * It executes a program instead of starting again inside the process. So a new configuration gets
 * the same start as always, with no state left over, and with the privileges that
 * privileges_drop() gave up. The process id stays, for a service manager.
 *
 * A start that is refused again and again is one of the reasons: qdiskd(8), EXIT STATUS. The
 * first one ends with its exit code. When the next is refused too, this process stays, counts as started,
 * and tries again by starting itself anew.
 * Only as the main process of a service: any other caller gets the exit code. A start that follows on a
 * running daemon has no caller, and begins at T0+5 s. */
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <syslog.h>
#include <time.h>
#include <unistd.h>

#include "daemon.h"
#include "system/file.h"

#define VARIABLE    "QDISKD_HERITAGE"
#define SAID_MAX    4096u
#define TRY_EVERY_S 5u
#define LATELY_S    60 /* a start after a longer time is a new one */

/* ---- The variable: a contract between versions. An older one gives the first five numbers, when
 * its program is changed ---- */

static int variable_set(const struct restart *r)
{
	const struct qd_handed_on *h = &r->handed_on;
	char text[256];

	(void)snprintf(text, sizeof(text), "%" PRIx64 " %u %" PRIu64 " %" PRIu64 " %" PRIu64 " %u",
		       h->incarnation, h->ring.node_id, h->ring.seq, h->cast_ms, h->alone_ms, (unsigned)r->why);
	return setenv(VARIABLE, text, 1);
}

static void variable_take(struct restart *ret)
{
	struct restart r = { 0 };
	struct qd_handed_on *h = &r.handed_on;
	unsigned why = RESTART_PROGRAM;
	const char *text = getenv(VARIABLE);

	if (text &&
	    sscanf(text, "%" SCNx64 " %u %" SCNu64 " %" SCNu64 " %" SCNu64 " %u", &h->incarnation,
		   &h->ring.node_id, &h->ring.seq, &h->cast_ms, &h->alone_ms, &why) >= 5 &&
	    why <= RESTART_PROGRAM) {
		r.why = why;
		*ret = r;
	}
	(void)unsetenv(VARIABLE);
}

void restart_exec(struct daemon *d, const struct restart *next)
{
	if (variable_set(next) == 0)
		process_exec(d);
	_exit(EXIT_DEVICE); /* a service manager starts us again */
}

void restart_inherit(struct daemon *d)
{
	const struct restart *r = &d->restarted;

	if (r->why == RESTART_IN_STEP) /* on the same disk a slower node still waits to read that we want it */
		d->engine.wish.digest = qd_wish_digest(d->lun.label.uuid, start_device_name(d));
	if (r->why == RESTART_PROGRAM)
		qd_engine_inherit(&d->engine, &r->handed_on);
	else /* the slot on another disk does not tell that corosync was there before */
		d->engine.state.ring.past = r->handed_on.ring;
}

/* ---- What was refused last: for the next start, and for qdisk-tool ---- */

void next_start_said(const char *said, char ret_line[RUNNER_TAIL])
{
	const char *line = said;

	for (const char *next = line; (next = strchr(next, '\n')) != NULL && next[1];)
		line = ++next;
	if (strncmp(line, "qdiskd: ", 8) == 0)
		line += 8;
	(void)snprintf(ret_line, RUNNER_TAIL, "%.*s", (int)strcspn(line, "\n"), line);
}

static void refusal_write(const struct refused_start *r, const char *why)
{
	char text[RUNNER_TAIL + 64];
	int n = snprintf(text, sizeof(text), "%" PRIu64 " %" PRIu64 " %" PRIu64 " %s\n", r->since_s, r->told.told_s,
			 r->told.pause_s, why);

	(void)mkdir(RUN_DIR, 0755); /* it may exist */
	(void)file_replace(STATUS_REFUSED, 0644, FILE_NO_SYNC, text, (size_t)n); /* without it, it is told each time */
}

static void refusal_read(struct refused_start *ret)
{
	struct refused_start r;
	struct stat st;
	FILE *f = fopen(STATUS_REFUSED, "re");

	if (f && fstat(fileno(f), &st) == 0 && time(NULL) - st.st_mtime < LATELY_S &&
	    fscanf(f, "%" SCNu64 " %" SCNu64 " %" SCNu64, &r.since_s, &r.told.told_s,
		   &r.told.pause_s) == 3)
		*ret = r;
	if (f)
		(void)fclose(f);
}

/* ---- In the new start ---- */

void restart_recall(struct daemon *d)
{
	int memory;

	variable_take(&d->restarted);
	if (!d->options.check && process_is_service())
		refusal_read(&d->refused_start);
	/* in the foreground stderr leads to a terminal, and the log goes there too */
	if (!d->refused_start.since_s &&
	    (d->restarted.why == RESTART_NONE || d->options.foreground))
		return;
	memory = memfd_create("start", MFD_CLOEXEC);
	d->start_stderr = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
	if (memory >= 0)
		(void)dup2(memory, STDERR_FILENO);
	(void)close(memory);
}

/* Give stderr back, and get what the start has said. */
static void said_take(const struct daemon *d, char text[SAID_MAX])
{
	ssize_t n = pread(STDERR_FILENO, text, SAID_MAX - 1, 0);

	text[n > 0 ? n : 0] = '\0';
	(void)dup2(d->start_stderr, STDERR_FILENO);
	(void)close(d->start_stderr);
}

/* After a restart stderr leads nowhere, so it is logged. */
static void tell(struct daemon *d, char *text)
{
	for (char *line; (line = strsep(&text, "\n")) != NULL;) {
		if (line[0] && d->restarted.why == RESTART_NONE)
			fprintf(stderr, "%s\n", line);
		else if (line[0] && daemon_log(d) == 0)
			log_line(LOG_ERR, "%s", line);
	}
}

/* Nobody hears the exit code: wait, and start anew. */
static void refused_again(struct daemon *d, char text[SAID_MAX], uint64_t now_s)
	__attribute__((noreturn));
static void refused_again(struct daemon *d, char text[SAID_MAX], uint64_t now_s)
{
	struct refused_start *r = &d->refused_start;
	char status[RUNNER_TAIL + 32], why[RUNNER_TAIL];

	r->since_s = r->since_s ? r->since_s : now_s;
	next_start_said(text, why);
	if (log_backoff_due(&r->told, now_s)) {
		(void)snprintf(text, SAID_MAX, "qdiskd: no start for ");
		qd_text_add_time(text, SAID_MAX, 1000 * (now_s - r->since_s));
		qd_text_add(text, SAID_MAX, ": %s; tried every %u s, told again in ", why, TRY_EVERY_S);
		qd_text_add_time(text, SAID_MAX, 1000 * r->told.pause_s);
		tell(d, text);
	}
	refusal_write(r, why);
	(void)snprintf(status, sizeof(status), "READY=1\nSTATUS=waits: %s", why);
	(void)process_notify(status); /* else the service manager ends us, and starts us again */
	if (process_pause(1000 * TRY_EVERY_S))
		restart_exec(d, &d->restarted);
	(void)unlink(STATUS_REFUSED);
	_exit(EXIT_OK);
}

int restart_begun(struct daemon *d, int rc)
{
	const struct refused_start first = { .since_s = daemon_now_ms() / 1000 };
	const uint64_t since_s = d->refused_start.since_s;
	const bool again = since_s || (d->restarted.why != RESTART_NONE && !d->options.foreground);
	char text[SAID_MAX] = "";

	while (waitpid(-1, NULL, WNOHANG) > 0)
		; /* the child that wrote the log before a restart; it has ended by now */
	if (again)
		said_take(d, text);
	if (again && rc != EXIT_OK && process_is_service())
		refused_again(d, text, first.since_s);
	tell(d, text);
	if (rc == EXIT_OK && since_s) {
		(void)snprintf(text, sizeof(text), "qdiskd: starts now, after ");
		qd_text_add_time(text, sizeof(text), 1000 * (first.since_s - since_s));
		tell(d, text);
		(void)unlink(STATUS_REFUSED);
	} else if (rc != EXIT_OK && rc != EXIT_USAGE && process_is_service()) {
		refusal_write(&first, "see journalctl -u qdiskd");
	}
	return rc;
}
