/* SPDX-License-Identifier: BSD-3-Clause */
/* Thread creation for the daemon and for libcman. */
#ifndef QD_SYSTEM_THREAD_H
#define QD_SYSTEM_THREAD_H

#include <pthread.h>
#include <stddef.h>

/**
 * Start a joinable thread with all signals blocked. The thread gets the caller's real-time policy
 * and priority, which SCHED_RESET_ON_FORK would otherwise reset.
 *
 * @return 0 or a negative errno
 */
int thread_start(size_t stack_bytes, void *(*start_routine)(void *arg), void *arg,
		 pthread_t *ret_thread);

#endif
