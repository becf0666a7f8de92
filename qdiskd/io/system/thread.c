/* SPDX-License-Identifier: BSD-3-Clause */
/* Thread creation; see thread.h. */
#include "thread.h"

#include <errno.h>
#include <sched.h>
#include <signal.h>

/*
 * Set the caller's real-time policy explicitly, because SCHED_RESET_ON_FORK prevents inheriting it.
 * Returns 0 or a positive errno.
 */
static int attr_inherit_realtime(pthread_attr_t *attr)
{
	struct sched_param param;
	int policy = sched_getscheduler(0);
	int rc;

	if (policy < 0 || sched_getparam(0, &param) < 0)
		return errno;
	policy &= ~SCHED_RESET_ON_FORK;
	if (policy != SCHED_RR && policy != SCHED_FIFO)
		return 0;
	rc = pthread_attr_setschedpolicy(attr, policy);
	if (!rc)
		rc = pthread_attr_setschedparam(attr, &param);
	if (!rc)
		rc = pthread_attr_setinheritsched(attr, PTHREAD_EXPLICIT_SCHED);
	return rc;
}

int thread_start(size_t stack_bytes, void *(*start_routine)(void *arg), void *arg,
		 pthread_t *ret_thread)
{
	sigset_t all, before;
	pthread_attr_t attr;
	int rc = pthread_attr_init(&attr);

	if (rc)
		return -rc;
	rc = pthread_attr_setstacksize(&attr, stack_bytes);
	if (!rc)
		rc = attr_inherit_realtime(&attr);
	(void)sigfillset(&all);
	(void)pthread_sigmask(SIG_SETMASK, &all, &before); /* cannot fail: valid arguments */
	if (!rc)
		rc = pthread_create(ret_thread, &attr, start_routine, arg);
	(void)pthread_sigmask(SIG_SETMASK, &before, NULL);
	(void)pthread_attr_destroy(&attr);
	return -rc;
}
