/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The clock with which qdiskd and its tools measure time: CLOCK_BOOTTIME. It cannot be set, and it
 * keeps running while the machine is suspended.
 */
#ifndef QD_SYSTEM_CLOCK_H
#define QD_SYSTEM_CLOCK_H

#include <stdint.h>
#include <poll.h>
#include <time.h>

/** Return the time since boot in microseconds. */
static inline uint64_t clock_now_us(void)
{
	struct timespec t;

	(void)clock_gettime(CLOCK_BOOTTIME, &t); /* cannot fail */
	return (uint64_t)t.tv_sec * 1000000u + (uint64_t)t.tv_nsec / 1000u;
}

/** Return the time since boot in milliseconds. */
static inline uint64_t clock_now_ms(void)
{
	return clock_now_us() / 1000u;
}

/** Sleep for `ms` milliseconds. A signal may end the sleep early. */
static inline void clock_pause(int ms)
{
	(void)poll(NULL, 0, ms);
}

#endif
