/* SPDX-License-Identifier: BSD-3-Clause */
/* Compares outputs with the expected texts; see expected.h. */
#include "expected.h"

#include <stdlib.h>
#include <string.h>

#define MARK "\n==== "

static FILE *stream;
static char *collected;
static size_t collected_size;

FILE *output(void)
{
	if (!stream)
		stream = open_memstream(&collected, &collected_size);
	assert_non_null(stream);
	return stream;
}

/* Return the heading of the running test's next comparison, in a static buffer. */
static const char *heading_next(void)
{
	static char heading[256];
	static const char *test;
	static unsigned number;

	number = test == test_name ? number + 1 : 1;
	test = test_name;
	(void)snprintf(heading, sizeof(heading), MARK "%s %u\n", test, number);
	return heading;
}

static void section_write(const char *path, const char *heading)
{
	static bool begun;
	FILE *f = fopen(path, begun ? "ae" : "we");

	begun = true;
	assert_non_null(f);
	assert_true(fprintf(f, "%s%s", heading, collected) > 0);
	assert_int_equal(fclose(f), 0);
}

/* Return the text under a heading, in a static buffer. */
static const char *section_read(const char *path, const char *heading)
{
	static char text[1 << 18];
	FILE *f = fopen(path, "re");
	char *begin, *end;

	assert_non_null(f);
	text[fread(text, 1, sizeof(text) - 1, f)] = '\0';
	(void)fclose(f);
	begin = strstr(text, heading);
	if (!begin)
		return "(no text is recorded for this comparison)";
	begin += strlen(heading);
	end = strstr(begin, MARK);
	if (end)
		*end = '\0';
	return begin;
}

/* Print the first line in which two different texts differ. */
static void difference_print(const char *found, const char *wanted)
{
	size_t start = 0;

	for (size_t i = 0; found[i] == wanted[i]; i++)
		start = found[i] == '\n' ? i + 1 : start;
	print_error("found:    %.*s\n", (int)strcspn(found + start, "\n"), found + start);
	print_error("expected: %.*s\n", (int)strcspn(wanted + start, "\n"), wanted + start);
}

void test_output(const char *path, const char *file, int line)
{
	const char *heading = heading_next(), *wanted;
	bool same;

	assert_int_equal(fclose(output()), 0);
	stream = NULL;
	if (getenv("TEST_WRITE"))
		section_write(path, heading);
	wanted = section_read(path, heading);
	same = strcmp(collected, wanted) == 0;
	if (!same) {
		print_error("%s:%s", path, heading);
		difference_print(collected, wanted);
	}
	free(collected);
	if (!same)
		_fail(file, line);
}
