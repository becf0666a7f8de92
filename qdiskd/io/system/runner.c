/* SPDX-License-Identifier: BSD-3-Clause */
/* Tracking of running commands: deadlines, output and exit statuses. See runner.h. */
#include "file.h"
#include "pidfd.h"
#include "runner_spawn.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>

#define SYSTEM_PATH "/usr/sbin:/usr/bin:/sbin:/bin"

/*
 * Read at most DRAIN_BYTES of a command's output every DRAIN_PAUSE_MS. A command that writes faster
 * blocks on its pipe and cannot keep the daemon busy.
 */
#define DRAIN_PAUSE_MS	50u
#define DRAIN_BYTES	65536u
#define STRAYS_PAUSE_MS 100u
#define EVENTS_MAX	16

/* epoll keys. A slot's pidfd uses the slot number, and its output pipe that number | KEY_OUTPUT. */
#define KEY_TIMER   UINT64_MAX
#define KEY_SPAWNED (UINT64_MAX - 1)
#define KEY_OUTPUT  0x100u

int runner_open(struct runner *r, const char *own_dirs)
{
	struct epoll_event e = { .events = EPOLLIN, .data.u64 = KEY_TIMER };
	int n, error;

	memset(r, 0, sizeof(*r));
	r->epoll_fd = r->timer_fd = r->request_fd = r->result_fd = -1;
	for (uint32_t i = 0; i < RUNNER_SLOTS; i++)
		r->slot[i].pid_fd = r->slot[i].output_fd = -1;
	n = snprintf(r->path, sizeof(r->path), "PATH=%s%s%s", SYSTEM_PATH, own_dirs ? ":" : "",
		     own_dirs ? own_dirs : "");
	if (n < 0 || (size_t)n >= sizeof(r->path))
		return -ENAMETOOLONG;
	r->epoll_fd = epoll_create1(EPOLL_CLOEXEC);
	if (r->epoll_fd < 0)
		return -errno;
	r->timer_fd = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC | TFD_NONBLOCK);
	if (r->timer_fd < 0)
		goto out;
	if (epoll_ctl(r->epoll_fd, EPOLL_CTL_ADD, r->timer_fd, &e) == 0 &&
	    prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) == 0)
		return 0;
out:
	error = -errno;
	runner_close(r);
	return error;
}

/*
 * Kill the command's process group, and keep only the state that is needed to reap it. If the
 * process has not been spawned yet, slots_spawned() kills it later.
 */
static void slot_kill(struct runner *r, struct runner_slot *s)
{
	if (s->pid > 0) /* the leader has not been reaped, so the group ID is still valid */
		(void)kill(-s->pid, SIGKILL);
	fd_close(&s->output_fd);
	s->state = RUNNER_DYING;
	s->done = NULL;
	s->drain_ms = 0;
	r->stray_scans = 2; /* now, and once more when the killed processes are gone */
}

void runner_close(struct runner *r)
{
	struct runner_start *start;

	for (uint32_t i = 0; i < RUNNER_SLOTS; i++) {
		struct runner_slot *s = &r->slot[i];

		if (s->state == RUNNER_RUNNING)
			slot_kill(r, s);
		fd_close(&s->pid_fd);
		s->state = RUNNER_IDLE;
	}
	fd_close(&r->request_fd);
	while (r->result_fd >= 0 && read(r->result_fd, &start, sizeof(void *)) == sizeof(void *))
		runner_start_drop(start);
	fd_close(&r->result_fd);
	fd_close(&r->timer_fd);
	fd_close(&r->epoll_fd);
}

int runner_fd(const struct runner *r)
{
	return r->epoll_fd;
}

static void earlier(uint64_t *at_ms, uint64_t candidate_ms)
{
	if (candidate_ms && (!*at_ms || candidate_ms < *at_ms))
		*at_ms = candidate_ms;
}

/* Set the timer to the earliest deadline. */
static void timer_arm(struct runner *r)
{
	struct itimerspec when = { 0 };
	uint64_t at_ms = 0;

	if (r->stray_scans)
		earlier(&at_ms, r->strays_ms);
	for (uint32_t i = 0; i < RUNNER_SLOTS; i++) {
		if (r->slot[i].state != RUNNER_RUNNING)
			continue;
		earlier(&at_ms, r->slot[i].deadline_ms);
		earlier(&at_ms, r->slot[i].drain_ms);
	}
	if (at_ms == r->armed_ms)
		return;
	when.it_value.tv_sec = (time_t)(at_ms / 1000);
	when.it_value.tv_nsec = (long)(at_ms % 1000) * 1000000;
	if (timerfd_settime(r->timer_fd, TFD_TIMER_ABSTIME, &when, NULL) == 0)
		r->armed_ms = at_ms;
}

/* ---- Starting ---- */

static int slot_find(const struct runner *r, uint32_t slot)
{
	if (slot < RUNNER_HEURISTICS)
		return r->slot[slot].state == RUNNER_IDLE ? (int)slot : -EBUSY;
	if (slot != RUNNER_ANY)
		return -EINVAL;
	for (uint32_t i = RUNNER_HEURISTICS; i < RUNNER_SLOTS; i++)
		if (r->slot[i].state == RUNNER_IDLE)
			return (int)i;
	return -ENOBUFS;
}

/* Add the descriptors of a spawned command to the epoll set. */
static int slot_watch(struct runner *r, uint32_t i)
{
	struct runner_slot *s = &r->slot[i];
	struct epoll_event exit = { .events = EPOLLIN, .data.u64 = i };
	struct epoll_event output = { .events = EPOLLIN | EPOLLONESHOT,
				      .data.u64 = i | KEY_OUTPUT };

	if (epoll_ctl(r->epoll_fd, EPOLL_CTL_ADD, s->pid_fd, &exit) < 0)
		return -errno;
	if (s->output_fd >= 0 && epoll_ctl(r->epoll_fd, EPOLL_CTL_ADD, s->output_fd, &output) < 0)
		return -errno;
	return 0;
}

/*
 * Pass a command to the spawn thread. The thread is created on first use, so that it starts after
 * the daemon has dropped its privileges.
 */
static int slot_start(struct runner *r, uint32_t i, const struct runner_command *c)
{
	struct epoll_event spawned = { .events = EPOLLIN, .data.u64 = KEY_SPAWNED };
	struct runner_start *start = NULL;
	int rc = r->request_fd >= 0 ? 0 : runner_thread_open(&r->request_fd, &r->result_fd);

	if (rc == 0 && epoll_ctl(r->epoll_fd, EPOLL_CTL_ADD, r->result_fd, &spawned) < 0 &&
	    errno != EEXIST)
		rc = -errno;
	if (rc == 0)
		rc = runner_start_make(r->path, c, &start, &r->slot[i].output_fd);
	if (rc != 0)
		return rc;
	start->slot = i;
	if (write(r->request_fd, &start, sizeof(void *)) == sizeof(void *))
		return 0; /* the pipe cannot fill up: it holds at most one request per slot */
	runner_start_free(start);
	return -EIO;
}

int runner_start(struct runner *r, uint32_t slot, const struct runner_command *c, uint64_t now_ms)
{
	struct runner_slot *s;
	int i, ret;

	if (!c->done || !c->deadline_ms)
		return -EINVAL;
	i = slot_find(r, slot);
	if (i < 0)
		return i;
	s = &r->slot[i];
	ret = slot_start(r, (uint32_t)i, c);
	if (ret < 0)
		return ret;
	s->state = RUNNER_RUNNING;
	s->pid = 0;
	s->start_ms = now_ms;
	s->deadline_ms = now_ms + c->deadline_ms;
	s->drain_pause_ms = c->unthrottled ? 0 : DRAIN_PAUSE_MS;
	s->drain_ms = 0;
	s->done = c->done;
	s->output = c->output;
	s->terminate = false;
	s->arg = c->arg;
	s->tail_size = 0;
	s->tail[0] = '\0';
	timer_arm(r);
	return i;
}

void runner_cancel(struct runner *r, uint32_t slot)
{
	if (slot < RUNNER_SLOTS && r->slot[slot].state == RUNNER_RUNNING)
		slot_kill(r, &r->slot[slot]);
}

void runner_signal(const struct runner *r, uint32_t slot, int number)
{
	/* The process has not been reaped, so the pid is still its own. */
	if (slot < RUNNER_SLOTS && r->slot[slot].state == RUNNER_RUNNING && r->slot[slot].pid > 0)
		(void)kill(r->slot[slot].pid, number);
}

void runner_terminate(struct runner *r, uint32_t slot)
{
	if (slot >= RUNNER_SLOTS || r->slot[slot].state != RUNNER_RUNNING)
		return;
	r->slot[slot].terminate = true;
	runner_signal(r, slot, SIGTERM);
}

void runner_release(struct runner *r, uint32_t slot)
{
	if (slot >= RUNNER_SLOTS || r->slot[slot].state != RUNNER_RUNNING)
		return;
	fd_close(&r->slot[slot].output_fd);
	r->slot[slot].state = RUNNER_DYING;
	r->slot[slot].done = NULL;
}

void runner_detach(struct runner *r, uint32_t slot)
{
	runner_terminate(r, slot);
	runner_release(r, slot);
}

/* ---- Completion ---- */

/* Keep the last RUNNER_TAIL bytes of what has been written so far. */
static void tail_append(struct runner_slot *s, const char *bytes, size_t size)
{
	size_t keep;

	if (size > RUNNER_TAIL) {
		bytes += size - RUNNER_TAIL;
		size = RUNNER_TAIL;
	}
	keep = s->tail_size + size > RUNNER_TAIL ? RUNNER_TAIL - size : s->tail_size;
	memmove(s->tail, s->tail + s->tail_size - keep, keep);
	memcpy(s->tail + keep, bytes, size);
	s->tail_size = keep + size;
	s->tail[s->tail_size] = '\0';
}

/* Read at most DRAIN_BYTES from the pipe. Returns false at EOF or on an error. */
static bool output_read(struct runner_slot *s)
{
	char bytes[4096];

	for (size_t done = 0; s->output_fd >= 0 && done < DRAIN_BYTES;) {
		ssize_t n = read(s->output_fd, bytes, sizeof(bytes));

		if (n <= 0)
			return n < 0 && (errno == EAGAIN || errno == EINTR);
		tail_append(s, bytes, (size_t)n);
		if (s->output)
			s->output(s->arg, bytes, (size_t)n);
		done += (size_t)n;
	}
	return s->output_fd >= 0;
}

/* Call the completion callback once. The output is copied, as the callback may reuse the slot. */
static void slot_report(struct runner *r, uint32_t i, enum runner_end end, int code,
			uint64_t now_ms)
{
	struct runner_slot *s = &r->slot[i];
	runner_done_fn done = s->done;
	char tail[RUNNER_TAIL + 1];
	const struct runner_result result = { .slot = i,
					      .end = end,
					      .code = code,
					      .took_ms = now_ms - s->start_ms,
					      .now_ms = now_ms,
					      .output = tail,
					      .output_size = s->tail_size };

	memcpy(tail, s->tail, s->tail_size + 1);
	s->done = NULL;
	if (done)
		done(s->arg, &result);
}

/*
 * Close the slot's pidfd. Closing alone does not remove it from the epoll set while a child that
 * has just been forked holds a copy. The pidfd would remain readable, and the main loop would spin
 * at real-time priority, which in turn can keep that child from running.
 */
static void slot_close_pidfd(struct runner *r, struct runner_slot *s)
{
	if (s->pid_fd >= 0)
		(void)epoll_ctl(r->epoll_fd, EPOLL_CTL_DEL, s->pid_fd, NULL);
	fd_close(&s->pid_fd);
}

/* Free a slot whose process no longer exists, and report the result. */
static void slot_end(struct runner *r, uint32_t i, enum runner_end end, int code, uint64_t now_ms)
{
	struct runner_slot *s = &r->slot[i];

	fd_close(&s->output_fd);
	slot_close_pidfd(r, s);
	s->state = RUNNER_IDLE;
	s->drain_ms = 0;
	r->stray_scans = 2;
	r->strays_ms = now_ms;
	slot_report(r, i, end, code, now_ms);
}

/* The command has exited. Kill the rest of its process group before reaping the leader. */
static void slot_reap(struct runner *r, uint32_t i, uint64_t now_ms)
{
	struct runner_slot *s = &r->slot[i];
	enum runner_end end = RUNNER_LOST;
	siginfo_t info = { 0 };

	if (pidfd_wait(s->pid_fd, &info, WEXITED | WNOHANG | WNOWAIT) == 0) {
		if (!info.si_pid)
			return;
		(void)kill(-s->pid, SIGKILL);
		(void)pidfd_wait(s->pid_fd, &info, WEXITED | WNOHANG);
		end = info.si_code == CLD_EXITED ? RUNNER_EXITED : RUNNER_SIGNALED;
	}
	(void)output_read(s);
	slot_end(r, i, end, info.si_status, now_ms);
}

/* Collect the results of the spawn thread. */
static void slots_spawned(struct runner *r, uint64_t now_ms)
{
	struct runner_start *start;

	while (read(r->result_fd, &start, sizeof(void *)) == sizeof(void *)) {
		struct runner_slot *s = &r->slot[start->slot];
		int rc = start->pid;

		if (rc > 0) {
			s->pid = start->pid;
			s->pid_fd = start->pid_fd;
			start->pid_fd = -1;
			rc = slot_watch(r, start->slot);
		}
		if (rc < 0) {
			if (s->pid > 0) /* it cannot be watched, and is reaped as a stray */
				(void)kill(-s->pid, SIGKILL);
			slot_end(r, start->slot, RUNNER_LOST, -rc, now_ms);
		} else if (s->state == RUNNER_DYING) {
			slot_kill(r, s);
		} else if (s->terminate) {
			runner_terminate(r, start->slot);
		}
		runner_start_free(start);
	}
}

static void slot_time_out(struct runner *r, uint32_t i, uint64_t now_ms)
{
	struct runner_slot *s = &r->slot[i];
	runner_done_fn done = s->done;

	(void)output_read(s);
	slot_kill(r, s);
	r->strays_ms = now_ms;
	s->done = done;
	slot_report(r, i, RUNNER_TIMED_OUT, 0, now_ms);
}

void runner_expire(struct runner *r, uint32_t slot, uint64_t now_ms)
{
	if (slot < RUNNER_SLOTS && r->slot[slot].state == RUNNER_RUNNING)
		slot_time_out(r, slot, now_ms);
}

/* Read the output once. EPOLLONESHOT then suppresses further events until drain_ms. */
static void slot_drain(struct runner_slot *s, uint64_t now_ms)
{
	if (s->state == RUNNER_RUNNING && output_read(s))
		s->drain_ms = now_ms + s->drain_pause_ms;
	else
		fd_close(&s->output_fd);
}

/* Kill commands that are past their deadline, and resume reading output after its pause. */
static void slots_due(struct runner *r, uint64_t now_ms)
{
	for (uint32_t i = 0; i < RUNNER_SLOTS; i++) {
		struct runner_slot *s = &r->slot[i];
		struct epoll_event e = { .events = EPOLLIN | EPOLLONESHOT,
					 .data.u64 = i | KEY_OUTPUT };

		if (s->state == RUNNER_RUNNING && now_ms >= s->deadline_ms) {
			slot_time_out(r, i, now_ms);
		} else if (s->drain_ms && now_ms >= s->drain_ms) {
			s->drain_ms = 0;
			(void)epoll_ctl(r->epoll_fd, EPOLL_CTL_MOD, s->output_fd, &e);
		}
	}
}

static void event_handle(struct runner *r, uint64_t key, uint64_t now_ms)
{
	uint32_t i = (uint32_t)(key & (KEY_OUTPUT - 1));
	uint64_t expirations;

	if (key == KEY_SPAWNED) {
		slots_spawned(r, now_ms);
	} else if (key == KEY_TIMER) {
		if (read(r->timer_fd, &expirations, sizeof(expirations)) > 0)
			r->armed_ms = 0;
	} else if (key & KEY_OUTPUT) {
		if (r->slot[i].output_fd >= 0)
			slot_drain(&r->slot[i], now_ms);
	} else if (r->slot[i].pid_fd >= 0) {
		slot_reap(r, i, now_ms);
	}
}

void runner_dispatch(struct runner *r, uint64_t now_ms)
{
	struct epoll_event events[EVENTS_MAX];
	int n = epoll_wait(r->epoll_fd, events, EVENTS_MAX, 0);

	for (int i = 0; i < n; i++)
		event_handle(r, events[i].data.u64, now_ms);
	slots_due(r, now_ms);
	if (r->stray_scans && now_ms >= r->strays_ms) {
		if (runner_reap_strays(r) > 0)
			r->stray_scans = 2;
		else
			r->stray_scans--;
		r->strays_ms = now_ms + STRAYS_PAUSE_MS;
	}
	timer_arm(r);
}
