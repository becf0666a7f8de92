/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of the event loop in loop.c: which callbacks are called, and in which order. */
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "../test.h"

#include "io/system/loop.h"

static struct loop loop;
static int first[2], second[2];
static char called[16];

static void call_record(char tag)
{
	assert_true(strlen(called) + 1 < sizeof(called));
	called[strlen(called)] = tag;
}

static void byte_read(int fd, void *data)
{
	char byte;

	assert_int_equal(read(fd, &byte, 1), 1);
	call_record(*(const char *)data);
}

static void stop_now(int fd, void *data)
{
	(void)fd;
	(void)data;
	call_record('.');
	loop_stop(&loop);
}

static void stop_later(int fd, void *data)
{
	byte_read(fd, data);
	loop_later(&loop, stop_now, NULL);
}

static void other_remove(int fd, void *data)
{
	byte_read(fd, data);
	loop_remove(&loop, second[0]);
	loop_later(&loop, stop_now, NULL);
}

static void end(void)
{
	assert_false(close(first[0]) || close(first[1]) || close(second[0]) || close(second[1]));
	assert_int_equal(close(loop.epoll_fd), 0);
}

static void begin(void)
{
	test_after(end);
	memset(called, 0, sizeof(called));
	assert_int_equal(loop_open(&loop), 0);
	assert_false(pipe(first) || pipe(second));
	assert_true(write(first[1], "x", 1) == 1 && write(second[1], "x", 1) == 1);
}

CASE(loop_runs_urgent_callbacks_first, begin,
     is(loop_add(&loop, first[0], LOOP_LAST, stop_later, "n"), 0),
     is(loop_add(&loop, second[0], LOOP_FIRST, byte_read, "u"), 0), loop_run(&loop),
     assert_string_equal(called, "un."))

TEST(loop_skips_callback_removed_in_same_iteration, begin)
{
	assert_int_equal(loop_add(&loop, second[0], LOOP_LAST, byte_read, "n"), 0);
	assert_int_equal(loop_add(&loop, first[0], LOOP_FIRST, other_remove, "u"), 0);
	loop_run(&loop);
	assert_string_equal(called, "u.");
	assert_int_equal(loop_add(&loop, second[0], LOOP_LAST, byte_read, "n"), 0);
}

CASE(loop_runs_no_callback_after_stop, begin,
     is(loop_add(&loop, first[0], LOOP_FIRST, stop_now, NULL), 0),
     is(loop_add(&loop, second[0], LOOP_FIRST, stop_now, NULL), 0), loop_run(&loop),
     assert_string_equal(called, "."))

static void event_count(int fd, void *data)
{
	call_record(*(const char *)data);
	if (strlen(called) < 3)
		assert_int_equal(eventfd_write(fd, 1), 0);
	else
		loop_later(&loop, stop_now, NULL);
}

/*
 * The eventfd is never read and therefore stays readable. The loop must still call its callback
 * only once for each write.
 */
TEST(loop_calls_once_for_each_event, begin)
{
	int fd = eventfd(1, EFD_NONBLOCK);

	assert_true(fd >= 0);
	assert_int_equal(loop_add(&loop, fd, LOOP_FIRST | LOOP_EVENT, event_count, "e"), 0);
	loop_run(&loop);
	assert_string_equal(called, "eee.");
	loop.stop = false;
	assert_int_equal(loop_add(&loop, first[0], LOOP_LAST, stop_later, "n"), 0);
	loop_run(&loop);
	assert_string_equal(called, "eee.n.");
	assert_int_equal(close(fd), 0);
}

TEST(loop_add_fails_for_invalid_descriptor_or_full_table, begin)
{
	assert_true(loop_add(&loop, -1, LOOP_LAST, stop_now, NULL) < 0);
	for (unsigned i = 0; i < LOOP_FDS; i++)
		loop.call[i].fn = stop_now;
	assert_true(loop_add(&loop, first[0], LOOP_LAST, stop_now, NULL) < 0);
}
