// SPDX-License-Identifier: BSD-3-Clause
/*
 * wallclock.so: a preloaded library that shifts the wall clock of a process. The monotonic clock,
 * timers and the host's clock are not affected.
 *
 * /etc/wallclock contains the offset in seconds as a line of 12 bytes, such as "+0000003600\n".
 * The file is mapped and is parsed whenever the clock is read, so it must be updated in place.
 *
 * The kernel does not know of the offset, so a timed wait could end at once, and a real-time thread
 * that repeats it would stall the whole host. The library therefore converts the deadline with
 * which libqb waits for a reply. Corosync, which has other timed waits, keeps the real time.
 */
#include <errno.h>
#include <fcntl.h>
#include <semaphore.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define LINE_BYTES 12u

static const char *line;

__attribute__((constructor)) static void line_open(void)
{
	void *at;
	int fd;

	if (strcmp(program_invocation_short_name, "corosync") == 0)
		return;
	fd = open("/etc/wallclock", O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return;
	at = mmap(NULL, LINE_BYTES, PROT_READ, MAP_SHARED, fd, 0);
	line = at == MAP_FAILED ? NULL : at;
	(void)close(fd); /* the mapping stays */
}

int clock_gettime(clockid_t clock, struct timespec *now)
{
	int rc = (int)syscall(SYS_clock_gettime, clock, now);

	if (rc == 0 && line && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE))
		now->tv_sec += strtol(line, NULL, 10);
	return rc;
}

int sem_timedwait(sem_t *restrict semaphore, const struct timespec *restrict deadline)
{
	struct timespec real = *deadline;

	if (line)
		real.tv_sec -= strtol(line, NULL, 10);
	return sem_clockwait(semaphore, CLOCK_REALTIME, &real);
}

int gettimeofday(struct timeval *restrict now, void *restrict zone)
{
	struct timespec ts;

	(void)zone;
	(void)clock_gettime(CLOCK_REALTIME, &ts); /* cannot fail for this clock */
	now->tv_sec = ts.tv_sec;
	now->tv_usec = ts.tv_nsec / 1000;
	return 0;
}

time_t time(time_t *ret_now)
{
	struct timespec ts;

	(void)clock_gettime(CLOCK_REALTIME, &ts); /* as above */
	if (ret_now)
		*ret_now = ts.tv_sec;
	return ts.tv_sec;
}
