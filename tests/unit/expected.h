/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Compares a whole output with its expected text in a file in tests/unit/data/output/. Each test
 * program has its own file, in which the line "==== TEST NUMBER" precedes the text of each
 * comparison.
 *
 * To regenerate a file, run its whole program with TEST_WRITE=1. Review the changes before you commit.
 */
#ifndef TEST_EXPECTED_H
#define TEST_EXPECTED_H

#include <stdio.h>

#include "test.h"

/* Return the stream that collects the output, and open it if necessary. Do not close it. */
FILE *output(void);

/* Assert that the collected output equals its text in `file`, and start a new output. */
#define output_is_expected(file) test_output(TESTS "/unit/data/output/" file, __FILE__, __LINE__)
void test_output(const char *path, const char *file, int line);

#endif
