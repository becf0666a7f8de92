/* SPDX-License-Identifier: BSD-3-Clause */
/* An LD_PRELOAD library that measures how late qdiskd's ticks are, and how long its cycles take.
 *
 *	BENCH_TICKS_FILE=/dev/shm/ticks LD_PRELOAD=bench_ticks.so qdiskd ...
 *
 * A tick is a read from a periodic timerfd. The second 8-byte read from any other descriptor after
 * a tick is taken as the completion of the cycle's write. The library then appends the line
 * "LATE CYCLE" to the file: the times of the tick and of that completion, in microseconds since the
 * timer was due. Programs that the process starts do not inherit the library. */
#include <dlfcn.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

static FILE *lines;
static int timer_fd = -1;
static int64_t interval_ns, due_ns, late_ns;
static int completed;

static int64_t ns_of(struct timespec t)
{
	return t.tv_sec * INT64_C(1000000000) + t.tv_nsec;
}

static int64_t now(void)
{
	struct timespec t;

	(void)clock_gettime(CLOCK_MONOTONIC, &t);
	return ns_of(t);
}

__attribute__((constructor)) static void begin(void)
{
	(void)unsetenv("LD_PRELOAD");
}

/* The file is opened on first use, because the daemon closes inherited descriptors at startup. */
static void line_write(int64_t cycle_ns)
{
	if (!lines) {
		lines = fopen(getenv("BENCH_TICKS_FILE"), "ae");
		if (!lines)
			abort();
		setlinebuf(lines);
	}
	(void)fprintf(lines, "%lld %lld\n", (long long)late_ns / 1000, (long long)cycle_ns / 1000);
}

int timerfd_settime(int fd, int flags, const struct itimerspec *at, struct itimerspec *old)
{
	static int (*real)(int, int, const struct itimerspec *, struct itimerspec *);

	if (!real)
		*(void **)&real = dlsym(RTLD_NEXT, "timerfd_settime");
	if (ns_of(at->it_interval)) {
		timer_fd = fd;
		interval_ns = ns_of(at->it_interval);
	}
	return real(fd, flags, at, old);
}

static void tick(uint64_t expirations)
{
	struct itimerspec next;

	if (timerfd_gettime(timer_fd, &next) != 0)
		return;
	late_ns = (int64_t)expirations * interval_ns - ns_of(next.it_value);
	due_ns = now() - late_ns;
	completed = 0;
}

ssize_t read(int fd, void *bytes, size_t size)
{
	static ssize_t (*real)(int, void *, size_t);
	ssize_t got;

	if (!real)
		*(void **)&real = dlsym(RTLD_NEXT, "read");
	got = real(fd, bytes, size);
	if (got != sizeof(uint64_t))
		return got;
	if (fd == timer_fd)
		tick(*(uint64_t *)bytes);
	else if (due_ns && ++completed == 2)
		line_write(now() - due_ns);
	return got;
}
