/* SPDX-License-Identifier: BSD-3-Clause */
/* Spawning of commands in a clean process environment. See runner_spawn.h. */
#include "runner_spawn.h"
#include "file.h"
#include "pidfd.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "thread.h"

/* The prologue is a separate line, so that the shell parses the command as if it stood alone. */
#define PROLOGUE "echo 0 2>/dev/null >/proc/self/oom_score_adj\n"

/* The spawn thread needs little stack, because posix_spawn() gives the child its own. */
#define STACK_BYTES ((size_t)128 << 10)

static int actions_fill(posix_spawn_file_actions_t *fa, struct runner_fds fds)
{
	int e = fds.input >= 0 ? posix_spawn_file_actions_adddup2(fa, fds.input, 0)
			       : posix_spawn_file_actions_addopen(fa, 0, "/dev/null", O_RDONLY, 0);

	if (e == 0)
		e = fds.output >= 0
			    ? posix_spawn_file_actions_adddup2(fa, fds.output, 1)
			    : posix_spawn_file_actions_addopen(fa, 1, "/dev/null", O_WRONLY, 0);
	if (e == 0)
		e = fds.discard_stderr
			    ? posix_spawn_file_actions_addopen(fa, 2, "/dev/null", O_WRONLY, 0)
			    : posix_spawn_file_actions_adddup2(fa, 1, 2);
	if (e == 0)
		e = posix_spawn_file_actions_addclosefrom_np(fa, 3);
	if (e == 0)
		e = posix_spawn_file_actions_addchdir_np(fa, "/");
	return -e;
}

static int attributes_fill(posix_spawnattr_t *attr)
{
	const struct sched_param other = { .sched_priority = 0 };
	sigset_t none, all;
	int e;

	(void)sigemptyset(&none);
	(void)sigfillset(&all);
	e = posix_spawnattr_setsigmask(attr, &none);
	if (e == 0)
		e = posix_spawnattr_setsigdefault(attr, &all);
	if (e == 0)
		e = posix_spawnattr_setschedpolicy(attr, SCHED_OTHER);
	if (e == 0)
		e = posix_spawnattr_setschedparam(attr, &other);
	if (e == 0)
		e = posix_spawnattr_setflags(attr, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF |
							   POSIX_SPAWN_SETSCHEDULER |
							   POSIX_SPAWN_SETSID);
	return -e;
}

/* Spawn a process. Returns its ID or a negative errno. */
static int spawn(char *const argv[], char *const env[], struct runner_fds fds)
{
	posix_spawn_file_actions_t fa;
	posix_spawnattr_t attr;
	pid_t pid = 0;
	int r;

	if (posix_spawn_file_actions_init(&fa) != 0)
		return -ENOMEM;
	if (posix_spawnattr_init(&attr) != 0) {
		(void)posix_spawn_file_actions_destroy(&fa);
		return -ENOMEM;
	}
	r = actions_fill(&fa, fds);
	if (r == 0)
		r = attributes_fill(&attr);
	if (r == 0)
		r = -posix_spawn(&pid, argv[0], &fa, &attr, argv, env);
	(void)posix_spawnattr_destroy(&attr);
	(void)posix_spawn_file_actions_destroy(&fa);
	if (r < 0)
		return r;
	(void)setpriority(PRIO_PGRP, (id_t)pid, 0); /* the daemon may have a nice value */
	return pid;
}

/* ---- The command line ---- */

/* Copy a string into the request's buffer. Returns the copy, or NULL if it does not fit. */
static char *text_keep(struct runner_start *s, const char *text)
{
	size_t size = strlen(text) + 1;
	char *at = s->text + s->used;

	if (size > sizeof(s->text) - s->used)
		return NULL;
	memcpy(at, text, size);
	s->used += size;
	return at;
}

/* Build the argument vector and the environment. The shell runs PROLOGUE, then the command. */
static int command_keep(struct runner_start *s, const char *path, const struct runner_command *c)
{
	char script[sizeof(PROLOGUE) + RUNNER_SHELL_MAX];
	/* Disable core dumps for agents, because their memory contains passwords. */
	int n = snprintf(script, sizeof(script), PROLOGUE "%s",
			 c->shell ? c->shell : "ulimit -c 0; exec \"$0\" \"$@\"");
	const char *argv[4 + RUNNER_ARGS_MAX] = { "/bin/sh", "-c", script,
						  c->shell ? "sh" : c->agent };
	uint32_t env = 0;

	if (n < 0 || (size_t)n >= sizeof(script))
		return -E2BIG;
	memcpy(argv + 4, c->args, sizeof(c->args));
	for (uint32_t i = 0; i < sizeof(argv) / sizeof(argv[0]) && argv[i]; i++) {
		s->argv[i] = text_keep(s, argv[i]);
		if (!s->argv[i])
			return -E2BIG;
	}
	s->env[env] = text_keep(s, path);
	if (!s->env[env++])
		return -E2BIG;
	for (uint32_t i = 0; c->env && c->env[i]; i++) {
		if (i == RUNNER_ENV_MAX)
			return -E2BIG;
		s->env[env] = text_keep(s, c->env[i]);
		if (!s->env[env++])
			return -E2BIG;
	}
	return 0;
}

/*
 * Create a memory file that holds `text`, positioned at its start. Unlike a pipe, it never blocks.
 */
static int input_make(const char *text)
{
	size_t size = strlen(text), done = 0;
	int error, fd = memfd_create("qdiskd-input", MFD_CLOEXEC);

	if (fd < 0)
		return -errno;
	while (done < size) {
		ssize_t n = write(fd, text + done, size - done);

		if (n <= 0)
			goto out;
		done += (size_t)n;
	}
	if (lseek(fd, 0, SEEK_SET) == 0)
		return fd;
out:
	error = errno ? -errno : -EIO;
	(void)close(fd);
	return error;
}

static int output_make(int *ret_read, int *ret_write)
{
	int ends[2];

	if (pipe2(ends, O_CLOEXEC) < 0)
		return -errno;
	if (fcntl(ends[0], F_SETFL, O_NONBLOCK) < 0) {
		int r = -errno;

		(void)close(ends[0]);
		(void)close(ends[1]);
		return r;
	}
	*ret_read = ends[0];
	*ret_write = ends[1];
	return 0;
}

int runner_start_make(const char *path, const struct runner_command *c,
		      struct runner_start **ret_start, int *ret_output)
{
	struct runner_start *s;
	int rc = 0;

	*ret_output = -1;
	if (!c->shell == !c->agent)
		return -EINVAL;
	if (c->agent && (!c->agent[0] || c->agent[0] == '-'))
		return -EINVAL; /* the shell would parse it as an option */
	s = calloc(1, sizeof(*s));
	if (!s)
		return -ENOMEM;
	s->fds.input = s->fds.output = s->pid_fd = -1;
	s->fds.discard_stderr = c->discard_stderr;
	rc = command_keep(s, path, c);
	if (rc == 0 && c->input)
		rc = s->fds.input = input_make(c->input);
	if (rc >= 0 && c->keep_output)
		rc = output_make(ret_output, &s->fds.output);
	if (rc < 0) {
		runner_start_free(s);
		fd_close(ret_output);
		return rc;
	}
	*ret_start = s;
	return 0;
}

void runner_start_free(struct runner_start *s)
{
	fd_close(&s->fds.input);
	fd_close(&s->fds.output);
	fd_close(&s->pid_fd);
	free(s);
}

/* ---- The thread ---- */

void runner_start_drop(struct runner_start *s)
{
	if (s->pid > 0)
		(void)kill(-s->pid, SIGKILL);
	runner_start_free(s);
}

static void request_spawn(struct runner_start *s)
{
	s->pid = spawn(s->argv, s->env, s->fds);
	fd_close(&s->fds.input);
	fd_close(&s->fds.output);
	if (s->pid < 0)
		return;
	s->pid_fd = pidfd_of(s->pid);
	if (s->pid_fd >= 0)
		return;
	(void)kill(-s->pid, SIGKILL);
	(void)waitpid(s->pid, NULL, 0);
	s->pid = -EMFILE;
}

/* The thread closes its own pipe ends, because it may still be blocked when the runner closes. */
static void *thread_main(void *arg)
{
	const int requests = ((int *)arg)[0], results = ((int *)arg)[1];
	struct runner_start *s;

	free(arg);
	while (read(requests, &s, sizeof(void *)) == sizeof(void *)) {
		request_spawn(s);
		if (write(results, &s, sizeof(void *)) != sizeof(void *))
			runner_start_drop(s); /* the runner is closed */
	}
	(void)close(requests);
	(void)close(results);
	return NULL;
}

int runner_thread_open(int *ret_request_fd, int *ret_result_fd)
{
	int requests[2] = { -1, -1 }, results[2] = { -1, -1 }, *ends = malloc(2 * sizeof(*ends));
	pthread_t thread = 0;
	int rc;

	if (!ends)
		return -ENOMEM;
	rc = pipe2(requests, O_CLOEXEC) == 0 && pipe2(results, O_CLOEXEC) == 0 &&
			     fcntl(results[0], F_SETFL, O_NONBLOCK) == 0
		     ? 0
		     : -errno;
	if (rc == 0) {
		ends[0] = requests[0];
		ends[1] = results[1];
		rc = thread_start(STACK_BYTES, thread_main, ends, &thread);
	}
	if (rc != 0) {
		for (int i = 0; i < 2; i++) {
			fd_close(&requests[i]);
			fd_close(&results[i]);
		}
		free(ends);
		return rc;
	}
	(void)pthread_detach(thread);
	*ret_request_fd = requests[1];
	*ret_result_fd = results[0];
	return 0;
}
