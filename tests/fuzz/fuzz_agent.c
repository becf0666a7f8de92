/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fuzzes the output of a failing fence agent, heuristic or stonith_admin, which may be any bytes in
 * chunks of any size. The log message that quotes this output must be a single line and must not
 * contain the agent's password.
 */
#include "fuzz.h"

#include <stdlib.h>
#include <string.h>

/* runner.c is included to reach its static function tail_append(). */
#include "io/fence/session.h"
#include "io/system/runner.c"

enum { ARGS_MAX = 300, TOTAL_MAX = 4096 };

static char quoted[RUNNER_TAIL + 1];

/*
 * Append the input to the slot's output in chunks, as a pipe delivers them. A chunk size of 0
 * inserts the password instead. Assert that the slot keeps exactly the tail of the output.
 */
static void output_fill(struct fuzz *f, const char *password, struct runner_slot *slot)
{
	static char all[TOTAL_MAX];
	size_t total = 0, keep;

	slot->tail_size = 0;
	slot->tail[0] = '\0';
	while (f->left && total < sizeof(all)) {
		size_t room = sizeof(all) - total, piece = fuzz_u8(f) * 4u;
		struct fuzz secret = { (const uint8_t *)password, strlen(password) };
		size_t n = fuzz_bytes(piece ? f : &secret, all + total,
				      piece && piece < room ? piece : room);
		char *exact = malloc(n ? n : 1);

		MUST(exact);
		memcpy(exact, all + total, n);
		tail_append(slot, exact, n);
		free(exact);
		total += n;
	}
	keep = total < RUNNER_TAIL ? total : RUNNER_TAIL;
	MUST(slot->tail_size == keep);
	MUST(memcmp(slot->tail, all + total - keep, keep) == 0);
	MUST(slot->tail[keep] == '\0');
}

/*
 * Assert that no password from `args` occurs in `text`. Passwords that contain an asterisk or a
 * space are exempt, because masking and sanitizing insert those characters and could recreate them.
 */
static void check_secrets(const char *args, const char *text)
{
	char value[ARGS_MAX];

	for (const char *line = args; *line; line = strchrnul(line, '\n'), line += *line == '\n') {
		size_t size = strcspn(line, "\n");

		if (size <= 7 || strncmp(line, "passwd=", 7) != 0)
			continue;
		memcpy(value, line + 7, size - 7);
		value[size - 7] = '\0';
		MUST(strpbrk(value, "* ") || !strstr(text, value));
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct runner_slot slot;
	struct runner_result result = { .took_ms = 5 };
	struct fuzz f = { data, size };
	char args[ARGS_MAX];

	result.end = fuzz_u8(&f) % (RUNNER_LOST + 1);
	result.code = fuzz_u8(&f);
	memset(args, 0, sizeof(args));
	memcpy(args, "passwd=", 7);
	(void)fuzz_bytes(&f, args + 7, fuzz_u8(&f));
	output_fill(&f, args + 7, &slot);
	result.output = slot.tail;
	result.output_size = slot.tail_size;
	fence_last_lines(&result, args, quoted);
	MUST(fuzz_one_line(quoted));
	check_secrets(args, quoted);
	return 0;
}
