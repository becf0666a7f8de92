/* SPDX-License-Identifier: BSD-3-Clause */
/* Collects the tests that TEST() and CASE() define and runs them with cmocka. See test.h. */
#include "test.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define TESTS_MAX 1000

char work_dir[32];
const char *test_name;
static struct CMUnitTest tests[TESTS_MAX];
static size_t count;
static void (*before_them_all)(void), (*after_them_all)(void), (*after_this)(void);

static int call(void (*function)(void))
{
	if (function)
		function();
	return 0;
}

static int before(void **test)
{
	test_name = ((struct test *)*test)->name;
	return call(((struct test *)*test)->before);
}

static void run(void **test)
{
	(void)call(((struct test *)*test)->run);
}

void test_after(void (*function)(void))
{
	after_this = function;
}

static int after(void **test)
{
	void (*function)(void) = after_this;

	(void)test;
	after_this = NULL;
	return call(function);
}

void test_add(struct test *test)
{
	const char *only = getenv("TEST_ONLY");

	if (only && strcmp(only, test->name) != 0)
		return;
	if (count == TESTS_MAX)
		abort();
	tests[count++] = (struct CMUnitTest){ test->name, run, before, after, test };
}

void test_is(const char *what, long long value, long long wanted, const char *file, int line)
{
	if (value == wanted)
		return;
	print_error("%s is %lld, not %lld\n", what, value, wanted);
	_fail(file, line);
}

void test_is_between(const char *what, long long value, long long low, long long high,
		     const char *file, int line)
{
	if (value >= low && value <= high)
		return;
	print_error("%s is %lld, not between %lld and %lld\n", what, value, low, high);
	_fail(file, line);
}

void test_has(const char *text, const char *substring, bool wanted, const char *file, int line)
{
	if (text && (strstr(text, substring) != NULL) == wanted)
		return;
	print_error("\"%s\" %s \"%s\"\n", text ? text : "(null)", wanted ? "lacks" : "has",
		    substring);
	_fail(file, line);
}

static int before_all(void **state)
{
	(void)state;
	(void)snprintf(work_dir, sizeof(work_dir), "/tmp/qdisk-test.XXXXXX");
	return mkdtemp(work_dir) ? call(before_them_all) : -1;
}

static int after_all(void **state)
{
	(void)state;
	(void)call(after_them_all);
	return rmdir(work_dir);
}

int tests_run(void (*before_them)(void), void (*after_them)(void))
{
	before_them_all = before_them;
	after_them_all = after_them;
	cmocka_set_message_output(CM_OUTPUT_TAP);
	return _cmocka_run_group_tests("tests", tests, count, before_all, after_all) != 0;
}

__attribute__((weak)) int main(void)
{
	return tests_run(NULL, NULL);
}

bool test_is_privileged(void)
{
	return geteuid() == 0 && !getenv("TESTS_UNPRIVILEGED");
}
