/* SPDX-License-Identifier: BSD-3-Clause */
/* Child processes for work that may hang or that handles untrusted data. */
#ifndef QD_SYSTEM_CHILD_H
#define QD_SYSTEM_CHILD_H

#include <sys/types.h>

/** A child process. */
struct child {
	pid_t pid; /* 0 if there is no child */
	int fd;	   /* pidfd; becomes readable when the child exits */
};

/**
 * Fork a child and open a pidfd for it. `*ret` is set only in the parent.
 *
 * @return 0 in the child and its process ID in the parent, or a negative errno. If the pidfd cannot
 *         be opened, the child is killed.
 */
pid_t child_fork(struct child *ret);

/**
 * Wait for the child to exit, without reaping it.
 *
 * @param wait_ms  timeout; -1 waits indefinitely
 * @return the exit status, -ETIMEDOUT, -EIO if a signal killed the child, or another negative errno
 */
int child_wait(const struct child *c, int wait_ms);

/**
 * Kill the child if it is still running, and reap it. A child that is stuck on a dead device cannot
 * exit and is abandoned after `wait_ms`. Does nothing if there is no child.
 */
void child_kill(struct child *c, int wait_ms);

/**
 * Fork a child that consumes data from this process through a socket pair.
 *
 * The child starts with all signals blocked. It therefore exits at the end of its input, and not
 * when a service manager signals every process of the service.
 *
 * @param type  socket type, as for socketpair(2)
 * @param run   runs in the child, with the child's end of the socket and `path`
 * @return the descriptor to send to, which the caller must close, or a negative errno
 */
int child_reader(int type, void (*run)(int input, const char *path), const char *path,
		 pid_t *ret_pid);

#endif
