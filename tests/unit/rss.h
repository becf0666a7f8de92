/* SPDX-License-Identifier: BSD-3-Clause */
/* Helpers for tests that check that the resident memory of this process does not grow. */
#ifndef TEST_RSS_H
#define TEST_RSS_H

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>

/*
 * Return the resident set size in bytes, or a negative number on error. smaps_rollup is exact,
 * because the kernel counts the pages one by one. Since Linux 6.2, /proc/self/statm can be off by
 * 64 pages per CPU.
 */
static inline long rss_bytes(void)
{
	FILE *f = fopen("/proc/self/smaps_rollup", "re");
	char line[200];
	long kib = -1;

	if (!f)
		return -1;
	while (kib < 0 && fgets(line, sizeof(line), f)) {
		if (sscanf(line, "Rss: %ld kB", &kib) != 1)
			kib = -1;
	}
	(void)fclose(f);
	return kib * 1024;
}

/* Return true under AddressSanitizer, which holds on to freed memory and so inflates the RSS. */
static inline bool rss_is_unreliable(void)
{
#if defined(__SANITIZE_ADDRESS__)
	return true;
#elif defined(__has_feature)
#if __has_feature(address_sanitizer)
	return true;
#endif
#endif
	return false;
}

/* Return the repeat count in an environment variable, or `otherwise` if the variable is not set. */
static inline unsigned times(const char *variable, unsigned otherwise)
{
	const char *text = getenv(variable);

	return text ? (unsigned)strtoul(text, NULL, 10) : otherwise;
}

#endif
