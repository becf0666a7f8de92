/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A thin layer over cmocka. Defining a test also registers it, and main() in test.c runs it:
 *	TEST(sum_of_one_and_one_is_two)
 *	{
 *		assert_int_equal(1 + 1, 2);
 *	}
 *
 * TEST(name, before) calls the setup function `before` first. It may be NULL or omitted.
 * If the environment variable TEST_ONLY is set, only the test with that name runs.
 */
#ifndef TEST_TEST_H
#define TEST_TEST_H

#include <setjmp.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

struct test {
	const char *name;
	void (*run)(void), (*before)(void);
};

void test_add(struct test *test);

/*
 * Register a teardown function for the current test. It runs when the test ends, even if the test
 * fails. Call this from the test or its setup function; a second call replaces the first.
 */
void test_after(void (*function)(void));

#define TEST(title, ...)                                                                   \
	static void title(void);                                                           \
	__attribute__((constructor)) static void title##_is_a_test(void)                   \
	{                                                                                  \
		static struct test test = { .name = #title, .run = (title), __VA_ARGS__ }; \
                                                                                           \
		test_add(&test);                                                           \
	}                                                                                  \
	static void title(void)

/*
 * A compact form of TEST() for short tests. The arguments after the setup function are expressions,
 * usually a few steps followed by assertions, and are evaluated in order:
 *
 *	CASE(push_adds_one_item, empty_stack, push(7), is(depth(), 1))
 */
#define CASE(title, before, ...)     \
	TEST(title, before)          \
	{                            \
		(void)(__VA_ARGS__); \
	}

/* Assert that an integer expression has the wanted value. A failure prints the expression. */
#define is(what, wanted) test_is(#what, (long long)(what), (long long)(wanted), __FILE__, __LINE__)
void test_is(const char *what, long long value, long long wanted, const char *file, int line);

/*
 * Assert that an integer expression lies between two limits, which are included. Unlike cmocka's
 * assertions for ranges, this is an expression in every version of cmocka, so CASE() can use it.
 */
#define is_between(what, low, high)                                                              \
	test_is_between(#what, (long long)(what), (long long)(low), (long long)(high), __FILE__, \
			__LINE__)
void test_is_between(const char *what, long long value, long long low, long long high,
		     const char *file, int line);

/* Assert that a text contains, or does not contain, a substring. */
#define has(text, substring)   test_has(text, substring, true, __FILE__, __LINE__)
#define lacks(text, substring) test_has(text, substring, false, __FILE__, __LINE__)
void test_has(const char *text, const char *substring, bool wanted, const char *file, int line);

/* The name of the running test. */
extern const char *test_name;

/* A temporary directory that exists while the tests run. The tests must leave it empty. */
extern char work_dir[32];

/*
 * Run all tests from a file's own main(), and return the exit status for the program. `before` is
 * called once before the first test and `after` once after the last. Either may be NULL.
 */
int tests_run(void (*before)(void), void (*after)(void));

/** End the test as skipped. The runner shows `reason`, a string, because cmocka has no place for it. */
#define SKIP(reason) (print_message("# skipped: %s\n", reason), skip())

/** The reason for a skip that the runner reports only once; see tests/lib/rig/privileges.sh. */
#define NEEDS_PRIVILEGES "needs privileges"

/** Return whether the test may create namespaces, mounts and loop devices. */
bool test_is_privileged(void);

#endif
