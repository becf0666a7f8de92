/*
 * Wrappers for the pidfd system calls. glibc provides them in <sys/pidfd.h> only since 2.36, which
 * is newer than the versions in RHEL 9 and Ubuntu 22.04.
 */
#ifndef QD_SYSTEM_PIDFD_H
#define QD_SYSTEM_PIDFD_H

#include <stddef.h>
#include <sys/syscall.h>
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

#endif
