/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Process creation for runner.c; private to the runner.
 *
 * posix_spawn() returns only when the new process has executed its program, which may have to be
 * loaded from a hung disk. A separate thread therefore calls it, so that the daemon never blocks.
 */
#ifndef QD_SYSTEM_RUNNER_SPAWN_H
#define QD_SYSTEM_RUNNER_SPAWN_H

#include <sys/types.h>

#include "runner.h"

/** Standard input and output of a child; -1 stands for /dev/null. */
struct runner_fds {
	int input, output;
	bool discard_stderr; /* send stderr to /dev/null instead of `output` */
};

/** A self-contained request to spawn a process, and its result. */
struct runner_start {
	uint32_t slot;
	pid_t pid;  /* set by the spawn thread; a negative errno on failure */
	int pid_fd; /* pidfd of the process; the runner takes ownership */
	struct runner_fds fds;
	char *argv[4 + RUNNER_ARGS_MAX + 1], *env[RUNNER_ENV_MAX + 2];
	size_t used;	 /* bytes of `text` in use */
	char text[4096]; /* storage for the strings in `argv` and `env` */
};

/**
 * Build a spawn request from a copy of `c`.
 *
 * @param path             the "PATH=..." entry of the command's environment
 * @param[out] ret_start   the request; release it with runner_start_free()
 * @param[out] ret_output  with c->keep_output, the non-blocking read end of the output pipe, which
 *                         the caller must close; otherwise -1
 * @return 0, -EINVAL or -E2BIG for an invalid command, or another negative errno. After an error,
 *         there is nothing to release.
 */
int runner_start_make(const char *path, const struct runner_command *c,
		      struct runner_start **ret_start, int *ret_output);

/** Free a request and close the descriptors that it still owns. */
void runner_start_free(struct runner_start *s);

/** Like runner_start_free(), but first kill the process group if the process was spawned. */
void runner_start_drop(struct runner_start *s);

/**
 * Start the spawn thread.
 *
 * @param[out] ret_request_fd  write a pointer to a request here to have it spawned. Closing this
 *                             descriptor makes the thread exit.
 * @param[out] ret_result_fd   non-blocking; returns each pointer once the spawn has succeeded or
 *                             failed
 * @return 0 or a negative errno
 */
int runner_thread_open(int *ret_request_fd, int *ret_result_fd);

#endif
