/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Wrappers for the pidfd system calls. glibc provides them in <sys/pidfd.h> only since 2.36, which
 * is newer than the versions in RHEL 9 and Ubuntu 22.04.
 */
#ifndef QD_SYSTEM_PIDFD_H
#define QD_SYSTEM_PIDFD_H

#include <stddef.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

/** Open a descriptor that becomes readable when the process exits, or return -1 and set errno. */
static inline int pidfd_of(pid_t pid)
{
	return (int)syscall(SYS_pidfd_open, pid, 0);
}

/** Send signal `number` to the process. Returns 0, or -1 with errno set. */
static inline int pidfd_kill(int pidfd, int number)
{
	return (int)syscall(SYS_pidfd_send_signal, pidfd, number, NULL, 0);
}

/**
 * Call waitid(2) for the child that `pidfd` refers to.
 *
 * @param[out] ret  the child's state; si_pid is 0 if WNOHANG is given and nothing has changed
 * @param options   as for waitid(2)
 * @return 0, or -1 with errno set
 */
static inline int pidfd_wait(int pidfd, siginfo_t *ret, int options)
{
	/* This is P_PIDFD from <linux/wait.h>, which cannot be included beside <sys/wait.h>. */
	const int by_pidfd = 3;

	return waitid((idtype_t)by_pidfd, (id_t)pidfd, ret, options);
}

#endif
