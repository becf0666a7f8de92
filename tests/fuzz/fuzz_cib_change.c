/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fuzzes the answers that qdisk-setup-helper gives to the change commands about a CIB. The scripts
 * read them line by line, so no value may add a line, or shift the fields of a delay.
 *
 * The input consists of a byte that selects the list, and the CIB.
 */
#include "fuzz.h"

#include <setjmp.h>
#include <unistd.h>

#include "tools/change/helper.h"

/* A rejection returns to the target instead of ending the process. */
static jmp_buf rejected;
#undef helper_fail
#define helper_fail(...) ((void)snprintf(NULL, 0, __VA_ARGS__), longjmp(rejected, 1))

#include "tools/change/cib_questions.c"

#define DELAY_LISTS 3u

static char lists[][24] = { "delays-to-remove",	  "delays-to-restore", "unrestored-delays",
			    "protected-delays",	  "protected-devices", "saved-durations",
			    "replaceable-policy", "undelayed-devices", "qdisk-devices",
			    "saved-settings",	  "node-devices",      "cycling-devices",
			    "retrying-devices",	  "saved-retries" };

static void delays_check(const char *text)
{
	static const char names[] = CIB_DEVICE_DELAYS " " CIB_PRIORITY_DELAY;

	for (const char *line = text; *line; line = strchr(line, '\n') + 1) {
		const char *name = line + strcspn(line, "|\n") + 1;

		MUST(name[-1] == '|');
		MUST(qd_text_is_one_of(name, strcspn(name, "|\n"), names));
		MUST(name[strcspn(name, "|\n")] == '|');
	}
}

static void list_check(char *path, size_t index)
{
	static struct fuzz_out out; /* static, so that longjmp() preserves it */
	char node[] = "n1", *args[] = { path, lists[index], node, NULL };
	FILE *const terminal = stdout;

	fuzz_out_open(&out);
	stdout = out.stream;
	if (setjmp(rejected) == 0)
		(void)helper_cib_list(args);
	stdout = terminal;
	MUST(fflush(out.stream) == 0);
	if (index < DELAY_LISTS)
		delays_check(out.text);
	fuzz_out_check(&out);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct cib cib; /* large */
	struct fuzz f = { data, size };
	const size_t index = fuzz_u8(&f) % (sizeof(lists) / sizeof(lists[0]));
	char path[32], error[256];
	int fd;

	/* The target "pacemaker" covers the rejection of a whole CIB. */
	if (cib_parse((const char *)f.at, f.left, &cib, error, sizeof(error)) != 0)
		return 0;
	MUST(!cib_can_race(&cib) || cib.device_count > 0);
	(void)cib_race_has_delay(&cib);
	for (uint32_t i = 0; i < cib.device_count; i++)
		MUST(!strchr(cib.device[i].agent, '/') ||
		     strncmp(cib.device[i].agent, "external/", strlen("external/")) == 0);
	cib_done(&cib);
	fd = fuzz_file(f.at, f.left);
	(void)snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
	list_check(path, index);
	(void)close(fd);
	return 0;
}
