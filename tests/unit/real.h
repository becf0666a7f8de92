/* SPDX-License-Identifier: BSD-3-Clause */
/* Clocks, counts and a bounded wait, for unit tests that use real files and processes. */
#ifndef TEST_REAL_H
#define TEST_REAL_H

#include "test.h"

/* Return CLOCK_BOOTTIME in milliseconds. */
uint64_t now_ms(void);

/*
 * Return the time that this thread has spent asleep, in milliseconds. The origin is arbitrary, so
 * only differences are meaningful. Time spent waiting for a CPU on a busy machine does not count.
 */
int64_t asleep_ms(void);

/* Return the number of open descriptors plus a constant, so only differences are meaningful. */
unsigned descriptor_count(void);

/*
 * Wait until the file contains `needle`, and return its text in a static buffer. The test fails if
 * that takes more than five seconds.
 */
const char *file_text_with(const char *path, const char *needle);

#endif
