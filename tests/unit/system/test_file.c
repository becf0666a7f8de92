/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of file_map_word() in qdiskd/io/system/file.c, by which a number outlives the daemon. */
#include <errno.h>
#include <stdio.h>
#include <unistd.h>

#include "../test.h"

#include "io/system/file.h"

static char path[64];
static _Atomic uint64_t *word;

static void teardown(void)
{
	file_unmap_word(&word);
	(void)unlink(path);
}

static void setup(void)
{
	(void)snprintf(path, sizeof(path), "%s/word", work_dir);
	test_after(teardown);
}

static uint64_t mapped_again(void)
{
	file_unmap_word(&word);
	assert_null(word);
	is(file_map_word(path, &word), 0);
	assert_non_null(word);
	return *word;
}

TEST(word_starts_as_zero_and_outlives_its_mapping, setup)
{
	is(mapped_again(), 0);
	*word = 0x1122334455667788;
	is(mapped_again(), 0x1122334455667788);
}

CASE(truncated_word_is_reset, setup, is(file_replace(path, 0600, FILE_NO_SYNC, "abc", 3), 0),
     is(mapped_again(), 0))
CASE(symbolic_link_is_refused, setup, is(symlink("/dev/zero", path), 0),
     is(file_map_word(path, &word), -ELOOP))
