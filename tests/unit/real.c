/* SPDX-License-Identifier: BSD-3-Clause */
/* Helpers for unit tests that use real files and processes. See real.h. */
#include "real.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define FILE_WAIT_TIMEOUT_MS 5000

uint64_t now_ms(void)
{
	struct timespec t;

	(void)clock_gettime(CLOCK_BOOTTIME, &t);
	return (uint64_t)t.tv_sec * 1000 + (uint64_t)t.tv_nsec / 1000000;
}

int64_t asleep_ms(void)
{
	unsigned long long ran_ns = 0, waited_ns = 0;
	FILE *f = fopen("/proc/thread-self/schedstat", "re");

	assert_non_null(f);
	assert_int_equal(fscanf(f, "%llu %llu", &ran_ns, &waited_ns), 2);
	(void)fclose(f);
	return (int64_t)now_ms() - (int64_t)((ran_ns + waited_ns) / 1000000);
}

unsigned descriptor_count(void)
{
	unsigned count = 0;
	DIR *d = opendir("/proc/self/fd");

	assert_non_null(d);
	for (struct dirent *e = readdir(d); e; e = readdir(d))
		count++;
	(void)closedir(d);
	return count;
}

const char *file_text_with(const char *path, const char *needle)
{
	static char text[1 << 20];
	uint64_t end_ms = now_ms() + FILE_WAIT_TIMEOUT_MS;

	do {
		FILE *f = fopen(path, "re");
		size_t n = f ? fread(text, 1, sizeof(text) - 1, f) : 0;

		if (f)
			(void)fclose(f);
		text[n] = '\0';
		if (strstr(text, needle))
			return text;
		(void)usleep(1000);
	} while (now_ms() < end_ms);
	fail_msg("%s never said \"%s\"", path, needle);
	return text;
}
