/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * qdisk-limit: run a program under its time limit; see time_limit.h.
 *
 *	qdisk-limit PROGRAM [ARGUMENT...]         the exit status is that of time_limit_run()
 *	qdisk-limit --show PROGRAM [ARGUMENT...]  only print the limit, in seconds
 */
#include <stdio.h>
#include <string.h>

#include "time_limit.h"

enum { USAGE = 2 };

int main(int argc, char **argv)
{
	const int first = argc > 1 && strcmp(argv[1], "--show") == 0 ? 2 : 1;
	const char *const *command = (const char *const *)argv + first;
	const uint32_t limit_ms = argc > first ? time_limit_ms(command) : 0;

	if (limit_ms == 0) {
		(void)fputs("qdisk-limit is internal; use qdisk-tool\n", stderr);
		return USAGE;
	}
	if (first == 2)
		return printf("%u\n", limit_ms / 1000) < 0;
	return time_limit_run(limit_ms, command);
}
