/* SPDX-License-Identifier: BSD-3-Clause */
/* Format the status_file as CMAN's qdiskd did, and write it from a child process. See server.h. */
#include "server.h"
#include "writer.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <syslog.h>
#include <time.h>
#include <unistd.h>

#include "io/system/child.h"
#include "io/system/file.h"
#include "io/system/log.h"

/* ---- The text ---- */

static void put_set(struct out *o, const char *name, qd_mask mask)
{
	put(o, "%s: {", name);
	for (; mask; mask &= mask - 1)
		put(o, " %u", qd_lowest(mask));
	put(o, " }\n");
}

size_t status_text(const struct status_snapshot *snapshot, char *ret_text, size_t size)
{
	const struct status_snapshot *s = snapshot;
	struct out o = { .text = ret_text, .size = size };
	time_t wall = (time_t)s->wall_s;
	char when[32] = "";
	struct tm tm;

	if (localtime_r(&wall, &tm))
		(void)strftime(when, sizeof(when), "%a %b %e %H:%M:%S %Y", &tm); /* as ctime(3) */
	put(&o, "Time Stamp: %s\nNode ID: %u\n", when, s->node_id);
	put(&o, "Score: %u/%u (Minimum required = %u)\n", s->score, s->score_max,
	    s->score_required);
	put(&o, "Current state: %s\n", qd_state_text(s->state));
	put_set(&o, "Initializing Set", s->initializing);
	put_set(&o, "Visible Set", s->visible);
	if (s->state != QD_STATE_INIT && s->master)
		put(&o, "Master Node ID: %u\n", s->master);
	else if (s->state != QD_STATE_INIT)
		put(&o, "Master Node ID: (none)\n");
	if (s->state != QD_STATE_INIT && s->master)
		put_set(&o, "Quorate Set", s->quorate_set);
	put(&o, "\n");
	return o.used;
}

/* ---- The child ---- */

/* A FIFO without a reader is not an error. The update is skipped. */
static void fifo_write(const char *path, const char *text, size_t size)
{
	int fd = open(path, O_WRONLY | O_NONBLOCK | O_NOFOLLOW | O_CLOEXEC);
	struct stat st;

	if (fd < 0)
		return;
	if (fstat(fd, &st) == 0 && S_ISFIFO(st.st_mode))
		(void)!write(fd, text, size);
	(void)close(fd);
}

/* Write one update. Check the file's type each time, since it may change. Return 0 or -errno. */
static int child_write(const char *path, const char *text, size_t size)
{
	struct stat st = { .st_mode = S_IFREG }; /* a missing file is created as a regular one */

	if (strcmp(path, "-") == 0)
		return write(STDOUT_FILENO, text, size) < 0 ? -errno : 0;
	if (lstat(path, &st) < 0 && errno != ENOENT)
		return -errno;
	if (S_ISREG(st.st_mode))
		return file_replace(path, 0644, FILE_NO_SYNC, text, size);
	if (!S_ISFIFO(st.st_mode))
		return -EINVAL;
	fifo_write(path, text, size);
	return 0;
}

static void child_run(const char *path)
{
	char text[STATUS_TEXT_MAX];
	int rc, logged = 0;
	ssize_t n, more;

	do {
		n = recv(STDIN_FILENO, text, sizeof(text), 0);
		if (n <= 0)
			return;
		/* If more updates are waiting, write only the newest. */
		while ((more = recv(STDIN_FILENO, text, sizeof(text), MSG_DONTWAIT)) > 0)
			n = more;
		rc = child_write(path, text, (size_t)n);
		if (rc < 0 && rc != logged)
			log_line_of_child(LOG_ERR,
					  "cannot write status_file %s: %s; quorum is not affected",
					  path, strerror(-rc));
		logged = rc;
	} while (more < 0);
}

/*
 * Run in the forked child. Close all of the daemon's descriptors, except stdout if it is the status
 * file, and stderr, which receives the log if the daemon runs in the foreground.
 */
static void child_begin(int fd, const char *path)
{
	int null = strcmp(path, "-") == 0 ? -1 : open("/dev/null", O_WRONLY);

	if (null >= 0)
		(void)dup2(null, STDOUT_FILENO);
	(void)signal(SIGPIPE, SIG_IGN); /* it is blocked, so write() returns EPIPE in either case */
	(void)prctl(PR_SET_NAME, "qdiskd-status", 0, 0, 0);
	if (dup2(fd, STDIN_FILENO) < 0)
		return;
	(void)close_range(STDERR_FILENO + 1, ~0u, 0);
	child_run(path);
}

/* ---- The daemon's side ---- */

int status_file_open(const char *path, struct status_file *f)
{
	if (!path[0] || strlen(path) >= QD_PATH_LEN)
		return -EINVAL;
	f->fd = child_reader(SOCK_SEQPACKET, child_begin, path, &f->pid);
	return f->fd < 0 ? f->fd : 0;
}

int status_file_publish(const struct status_file *f, const struct status_snapshot *snapshot)
{
	char text[STATUS_TEXT_MAX];
	size_t size = status_text(snapshot, text, sizeof(text));

	if (send(f->fd, text, size, MSG_DONTWAIT | MSG_NOSIGNAL) >= 0)
		return 0;
	return errno == EAGAIN || errno == ENOBUFS ? -EAGAIN : -errno;
}

void status_file_close(struct status_file *f)
{
	if (f->old_pid && waitpid(f->old_pid, NULL, WNOHANG) == 0) {
		(void)kill(f->old_pid, SIGKILL);
		(void)waitpid(f->old_pid, NULL, WNOHANG);
	}
	f->old_pid = 0;
	if (!f->pid)
		return;
	(void)close(f->fd);
	f->fd = -1;
	if (waitpid(f->pid, NULL, WNOHANG) == 0)
		f->old_pid = f->pid;
	f->pid = 0;
}
