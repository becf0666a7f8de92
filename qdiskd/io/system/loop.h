/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The daemon's main loop: wait until descriptors are readable and call their handlers.
 *
 * libqb's loop is not used because it walks all of its descriptors, with locking, on every wakeup.
 * That takes as much CPU time per cycle as the protocol itself.
 */
#ifndef QD_SYSTEM_LOOP_H
#define QD_SYSTEM_LOOP_H

#include <stdbool.h>

/** Maximum number of registered descriptors. */
#define LOOP_FDS 16u
/** Maximum number of pending loop_later() calls. */
#define LOOP_LATER 4u

/** A handler. It must not block, and must tolerate a spurious call with nothing to read. */
typedef void (*loop_fn)(int fd, void *data);

/** Flags for loop_add(). */
enum loop_how {
	LOOP_LAST = 0,
	LOOP_FIRST = 1, /* call before the LOOP_LAST handlers of the same wakeup */
	LOOP_EVENT = 2, /* edge-triggered, for an eventfd that is never read */
};

/** A registered or deferred handler. */
struct loop_call {
	loop_fn fn; /* NULL if this entry is unused */
	int fd;
	unsigned how; /* enum loop_how flags */
	void *data;
};

/** State of the loop. Not thread-safe. */
struct loop {
	int epoll_fd;
	bool stop; /* set by loop_stop() */
	struct loop_call call[LOOP_FDS];
	struct loop_call later[LOOP_LATER]; /* deferred calls, oldest first */
	unsigned later_count;
};

/** Initialize the loop. Returns 0 or a negative errno. */
int loop_open(struct loop *l);

/**
 * Call `fn` whenever `fd` is readable. The caller keeps ownership of `fd`.
 *
 * @param how  enum loop_how flags
 * @return 0, -ENOSPC if LOOP_FDS descriptors are already registered, or another negative errno
 */
int loop_add(struct loop *l, int fd, unsigned how, loop_fn fn, void *data);

/** Unregister `fd`, which must still be open. */
void loop_remove(struct loop *l, int fd);

/**
 * Call `fn` once, with fd -1, after the handlers of the current wakeup have returned. At most
 * LOOP_LATER calls may be pending.
 */
void loop_later(struct loop *l, loop_fn fn, void *data);

/** Dispatch events until loop_stop() is called. */
void loop_run(struct loop *l);

/** Make loop_run() return as soon as the current handler does. No further handler is called. */
void loop_stop(struct loop *l);

#endif
