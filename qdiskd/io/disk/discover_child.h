/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Child processes that access block devices, so that a hung device cannot block the parent.
 * Private to this directory.
 */
#ifndef QD_DISK_DISCOVER_CHILD_H
#define QD_DISK_DISCOVER_CHILD_H

#include <sys/types.h>

#include "discover.h"

/** Children that share one deadline. They return results in shared memory or through one pipe. */
struct child_set {
	int read_fd;  /* read end of the pipe; -1 if closed */
	int write_fd; /* write end, kept until all children have started; -1 if closed */
	unsigned count;
	pid_t pid[DISCOVER_ROUND_MAX]; /* 0 once reaped */
};

/** The function that a child runs. `fd`, the pipe, is its only inherited descriptor. */
typedef void child_fn(int fd, const void *arg);

/** The number that child_isolate() gives to the one descriptor that a child keeps. */
#define CHILD_FD 3

/**
 * Isolate a newly forked child, which may later be stuck in the kernel for hours.
 *
 * Drops privileges, moves `fd` to CHILD_FD, redirects the standard streams to /dev/null, closes all
 * other descriptors, and arranges for the child to be killed when `parent` exits. Exits on failure.
 */
void child_isolate(int fd, pid_t parent);

/**
 * Wait for the per-device lock. A child calls this before it opens the device.
 *
 * A process that hangs on a dead device cannot be killed, but one that waits for this lock can. At
 * most one process is therefore stuck per device, however often the device is probed. qdisk-san
 * uses the same lock. It is released when the child exits. If the lock file cannot be opened, the
 * function returns without the lock.
 */
void child_lock_device(const char *path);

/** Wait for a lock like that of child_lock_device(), for anything else on which a child can hang.
 * `name` is that of a file in /run/qdiskd, and has at most 31 characters. */
void child_lock(const char *name);

/** Initialize an empty set and create its pipe. Returns 0 or a negative errno. */
int child_set_open(struct child_set *set);

/**
 * Fork a child that runs `fn`. Returns 0, -EAGAIN if the set is full, or another negative errno.
 */
int child_set_spawn(struct child_set *set, child_fn *fn, const void *arg);

/**
 * Wait until all children have exited or one has written to the pipe. No more children can be
 * started afterwards.
 *
 * @param deadline_ms  timeout, relative to now
 * @return 0, -ETIMEDOUT, or another negative errno
 */
int child_set_wait(struct child_set *set, int deadline_ms);

/**
 * Kill and reap the remaining children, and close the pipe. A child that has not exited after about
 * 100 ms is stuck in the kernel and is left for the process's regular reaper.
 */
void child_set_close(struct child_set *set);

#endif
