/* SPDX-License-Identifier: BSD-3-Clause */
/* Describe how a command failed, and turn its output into one line for the log. */
#include "session.h"

#include <stdio.h>
#include <string.h>

#define QUOTED_LINES 3u

/*
 * Return true for a line that does not explain the failure: an empty line, a usage hint, a warning,
 * or an indented line, such as the source code that Python quotes.
 */
static bool is_noise(const char *line, size_t size)
{
	static const char *const noise[] = { "'-h' for usage", "Parse error: Ignoring",
					     "Warning: " };

	for (size_t i = 0; i < sizeof(noise) / sizeof(noise[0]); i++) {
		if (memmem(line, size, noise[i], strlen(noise[i])))
			return true;
	}
	return !size || line[0] == ' ';
}

/*
 * Join the last QUOTED_LINES relevant lines at the end of `line`, and return their offset in it.
 * The first `cut` bytes of the output's first line are omitted.
 */
static size_t lines_join(const struct runner_result *result, size_t cut, char line[RUNNER_TAIL + 1])
{
	const char *all = result->output, *start;
	size_t at = RUNNER_TAIL;
	unsigned lines = 0;

	line[at] = '\0';
	for (const char *end = all + result->output_size; end > all && lines < QUOTED_LINES;
	     end = start - (start > all)) {
		for (start = end; start > all && start[-1] != '\n';)
			start--;
		if (is_noise(start, (size_t)(end - start)))
			continue;
		if (lines++)
			line[--at] = ' ';
		for (const char *c = end; c > start + (start == all ? cut : 0);)
			line[--at] = *--c ? *c : ' ';
	}
	return at;
}

void fence_last_lines(const struct runner_result *result, const char *secrets,
		      char ret_line[RUNNER_TAIL + 1])
{
	/* A full tail may begin in the middle of a password, where masking would not recognize it.
	 * Omit as many bytes as could belong to one. */
	size_t longest = fence_secret_longest(secrets), used = 0,
	       cut = result->output_size == RUNNER_TAIL && longest ? longest - 1 : 0;
	char line[RUNNER_TAIL + 1];

	fence_secret_mask(secrets, line + lines_join(result, cut, line), ret_line, RUNNER_TAIL + 1);
	/* Normalize white space only after masking, because a password may contain some. */
	for (size_t n = 0; ret_line[n]; n++) {
		char c =
			(unsigned char)ret_line[n] < ' ' || ret_line[n] == 0x7f ? ' ' : ret_line[n];

		if (c != ' ' || (used > 0 && ret_line[used - 1] != ' '))
			ret_line[used++] = c;
	}
	while (used > 0 && ret_line[used - 1] == ' ')
		used--;
	ret_line[used] = '\0';
}

void fence_failure_describe(const struct runner_result *result, char *ret_text, size_t size)
{
	static const char *const how[] = {
		[RUNNER_EXITED] = "exit status",
		[RUNNER_SIGNALED] = "killed by signal",
		[RUNNER_TIMED_OUT] = "timed out and was killed",
		[RUNNER_LOST] = "could not be started",
	};
	char code[16] = "";

	if (result->end == RUNNER_EXITED || result->end == RUNNER_SIGNALED)
		(void)snprintf(code, sizeof(code), " %d", result->code);
	(void)snprintf(ret_text, size, "%s%s after %llu ms", how[result->end], code,
		       (unsigned long long)result->took_ms);
}
