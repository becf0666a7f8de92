/* SPDX-License-Identifier: BSD-3-Clause */
/* Hand the result of a fencing to the next daemon, so that a restart of qdiskd resets no node twice.
 *
 * A helper that switches a node outlives its daemon. It keeps the node's record locked while it runs. The
 * first line says which daemon has asked, when, and in which situation; a second one is added for the
 * outcome. The helper of a later daemon reports that outcome as its own if the situation is the same,
 * which means that the node cannot have returned since; see daemon/fence_situation.h.
 *
 * Any error only leaves a record unusable, so that the node is fenced again. */
#include "session.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "io/system/clock.h"
#include "io/system/file.h"

#define OUTCOME_POLL_MS 50

/* A record as it has been read. Times are milliseconds of CLOCK_BOOTTIME. */
struct record {
	bool locked; /* its helper is running */
	uint64_t daemon_id, began_ms;
	char situation[FENCE_SITUATION_LEN];
	int outcome; /* an enum fence_outcome, or 0 if there is none yet */
	uint64_t ended_ms;
};

/* Stands between a session and the receiver of its messages, to learn of an early answer. */
struct writer {
	int fd;
	bool has_outcome;
	fence_msg_fn on_message;
	void *arg;
};

static bool record_path(const struct fence_task *task, char ret_path[static QD_PATH_LEN])
{
	return task->record_dir && snprintf(ret_path, QD_PATH_LEN, "%s/fencing.%u",
					    task->record_dir, task->node_id) < (int)QD_PATH_LEN;
}

/* ---- Writing ---- */

/* Return the descriptor of a new, locked record, or -1. An earlier helper keeps the file that it has. Only
 * root may open the record, because any user who can open a file can also lock it. */
static int record_create(const struct fence_task *task, const char *path)
{
	int fd;

	(void)unlink(path); /* there may be none */
	fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd >= 0 && (flock(fd, LOCK_EX | LOCK_NB) != 0 ||
			dprintf(fd, "%" PRIu64 " %" PRIu64 " %s\n", task->daemon_id, clock_now_ms(),
				task->situation) < 0))
		fd_close(&fd);
	return fd;
}

/* Whatever becomes of the second half of a reboot, the first one has fenced the node. */
static void outcome_write(struct writer *w, int outcome)
{
	if (w->fd >= 0 && !w->has_outcome)
		(void)dprintf(w->fd, "%d %" PRIu64 "\n", outcome, clock_now_ms());
	w->has_outcome = true;
}

static void message_pass(void *arg, enum fence_msg kind, const char *text)
{
	struct writer *w = arg;

	if (kind == FENCE_MSG_OUTCOME)
		outcome_write(w, (int)strtol(text, NULL, 10));
	w->on_message(w->arg, kind, text);
}

static enum fence_outcome recorded_run(struct fence_session *s, const char *path,
				       fence_switch_fn run)
{
	struct writer w = { .fd = record_create(&s->task, path),
			    .on_message = s->on_message,
			    .arg = s->arg };
	enum fence_outcome outcome;

	s->on_message = message_pass;
	s->arg = &w;
	outcome = run(s);
	s->on_message = w.on_message;
	s->arg = w.arg;
	outcome_write(&w, (int)outcome);
	fd_close(&w.fd);
	return outcome;
}

/* ---- Reading ---- */

/* A line counts only when it is complete. */
static bool record_parse(char *text, struct record *ret)
{
	const char *first = strsep(&text, "\n"), *second = text ? strsep(&text, "\n") : NULL;

	_Static_assert(FENCE_SITUATION_LEN == 80, "the format has the length");
	if (!second || sscanf(first, "%" SCNu64 " %" SCNu64 " %79s", &ret->daemon_id,
			      &ret->began_ms, ret->situation) != 3)
		return false;
	return !text || sscanf(second, "%d %" SCNu64, &ret->outcome, &ret->ended_ms) == 2;
}

/* Return true if there is a record of another daemon's fencing in the task's situation. The lock is tried
 * first, so that a record without it has been read in full. */
static bool record_read(const struct fence_task *task, const char *path, struct record *ret)
{
	char text[2 * FENCE_SITUATION_LEN + 1] = "";
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
	ssize_t size;

	if (fd < 0)
		return false;
	*ret = (struct record){ .locked = flock(fd, LOCK_SH | LOCK_NB) != 0 };
	size = read(fd, text, sizeof(text) - 1);
	fd_close(&fd);
	return size > 0 && record_parse(text, ret) && ret->daemon_id != task->daemon_id &&
	       strcmp(ret->situation, task->situation) == 0;
}

static bool is_recent(struct fence_session *s, uint64_t at_ms)
{
	return clock_now_ms() - at_ms < fence_operation_limit_ms(s);
}

static bool is_under_way(struct fence_session *s, const struct record *r)
{
	return r->locked && !r->outcome && is_recent(s, r->began_ms);
}

/* Wait for the outcome of the record in `r`, and update it. Return false unless the node was fenced. */
static bool outcome_await(struct fence_session *s, const char *path, struct record *r)
{
	enum qd_fence_result result;

	fence_log(
		s, FENCE_MSG_STEP,
		"fence %s: the previous qdiskd has begun to fence the node; waiting for the result",
		s->task.name);
	while (is_under_way(s, r) && !fence_is_unwanted()) {
		clock_pause(OUTCOME_POLL_MS);
		if (!record_read(&s->task, path, r))
			return false;
	}
	result = fence_result_of((enum fence_outcome)r->outcome);
	return result == QD_FENCE_SUCCESS || result == QD_FENCE_FABRIC;
}

/* ---- The interface ---- */

enum fence_outcome fence_once(struct fence_session *s, fence_switch_fn run)
{
	char path[QD_PATH_LEN];
	struct record r;

	if (!s->task.situation || !record_path(&s->task, path))
		return run(s);
	if (!record_read(&s->task, path, &r))
		return recorded_run(s, path, run);

	/* No attempt follows the wait for one that fails, because this node's time in a race may be over.
	 * If this daemon has gone too, the record stays for the next one. */
	if ((is_under_way(s, &r) && !outcome_await(s, path, &r)) || fence_is_unwanted())
		return FENCE_FAILED;
	if (r.outcome != FENCE_POWERED_OFF || !is_recent(s, r.ended_ms) || unlink(path) != 0)
		return recorded_run(s, path, run);
	fence_log(
		s, FENCE_MSG_STEP,
		"fence %s: the fencing that the previous qdiskd began has succeeded, and is not repeated",
		s->task.name);
	return FENCE_POWERED_OFF;
}

void fence_record_discard(const struct fence_session *s)
{
	char path[QD_PATH_LEN];

	if (record_path(&s->task, path))
		(void)unlink(path); /* there may be none */
}
