/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * How daemon/disk_io.c counts and logs a series of I/O errors. The disk and the engine are stubs.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../test.h"

#include "daemon/daemon.h"
#include "daemon/disk_reopen.h"
#include "io/system/log.h"

#define HEALTHY_AFTER 64 /* consecutive successes that end a series of errors */

static struct daemon d;
static struct aio_done completion;
static char logged[1024];
static bool label_verified;

void log_line(int priority, const char *format, ...)
{
	const size_t used = strlen(logged);
	va_list arguments;

	(void)priority;
	va_start(arguments, format);
	(void)vsnprintf(logged + used, sizeof(logged) - used, format, arguments);
	va_end(arguments);
}

int aio_reap(struct aio *a, aio_done_fn done, void *arg)
{
	(void)a;
	done(arg, &completion);
	return 1;
}

void aio_set_label_verified(struct aio *a, bool verified)
{
	(void)a;
	label_verified = verified;
}

enum qd_io qd_engine_check_label(struct qd_engine *engine, const uint8_t *bytes)
{
	(void)bytes;
	return engine->label_io;
}

/* The remaining stubs only satisfy the linker. */
int aio_wait(struct aio *a, uint32_t limit_ms, aio_done_fn done, void *arg)
{
	(void)a, (void)limit_ms, (void)done, (void)arg;
	return 0;
}

unsigned aio_busy(const struct aio *a)
{
	(void)a;
	return 0;
}

const uint8_t *aio_slots(const struct aio *a)
{
	(void)a;
	return NULL;
}

int aio_read_slots(struct aio *a, uint32_t slot_count)
{
	(void)a, (void)slot_count;
	return 0;
}

int aio_write_block(struct aio *a, uint64_t offset, const void *bytes, size_t size,
		    enum aio_durability durability)
{
	(void)a, (void)offset, (void)bytes, (void)size, (void)durability;
	return 0;
}

int aio_evict(struct aio *a, uint64_t offset, const void *bytes, size_t size,
	      enum aio_durability durability)
{
	return aio_write_block(a, offset, bytes, size, durability);
}

bool disk_reopen_apply(struct daemon *daemon)
{
	(void)daemon;
	return false;
}

void qd_engine_read_done(struct qd_engine *engine, enum qd_io io, const uint8_t *bytes,
			 uint32_t latency_us)
{
	(void)engine, (void)io, (void)bytes, (void)latency_us;
}

void qd_engine_write_done(struct qd_engine *engine, uint32_t slot, enum qd_io io,
			  uint32_t latency_us)
{
	(void)engine, (void)slot, (void)io, (void)latency_us;
}

bool qd_engine_idle(const struct qd_engine *engine)
{
	(void)engine;
	return true;
}

static void setup(void)
{
	memset(&d, 0, sizeof(d));
	(void)snprintf(d.disk.path, sizeof(d.disk.path), "/dev/sdq");
	d.engine.slot_size = 4096;
	d.engine.label_io = QD_IO_OK;
}

/* Complete `count` requests with this result, and return what they have logged. */
static const char *complete(enum aio_kind kind, int result, unsigned count)
{
	completion = (struct aio_done){ .kind = kind, .result = result };
	logged[0] = '\0';
	while (count--)
		disk_io_on_event(-1, &d);
	return logged;
}

static void series_is_logged_at_its_start_and_its_end(enum aio_kind kind, const char *start,
						      const char *end)
{
	has(complete(kind, -EIO, 1), start);
	assert_string_equal(complete(kind, 0, HEALTHY_AFTER - 1), "");
	assert_string_equal(complete(kind, -EIO, 1), "");
	assert_string_equal(complete(kind, 0, HEALTHY_AFTER - 1), "");
	assert_string_equal(complete(kind, 0, 1), end);
	is(d.snapshot.counts.io_errors, 2);
	has(complete(kind, -EIO, 1), start);
}

CASE(read_errors_are_logged_once_until_reads_succeed_again, setup,
     series_is_logged_at_its_start_and_its_end(
	     AIO_READ, "quorum disk /dev/sdq: read failed: Input/output error",
	     "quorum disk /dev/sdq: reads are succeeding again after 2 failure(s)"))
CASE(write_errors_are_logged_once_until_writes_succeed_again, setup,
     series_is_logged_at_its_start_and_its_end(
	     AIO_WRITE, "quorum disk /dev/sdq: write failed: Input/output error",
	     "quorum disk /dev/sdq: writes are succeeding again after 2 failure(s)"))

CASE(changed_label_counts_as_a_read_error, setup, d.engine.label_io = QD_IO_LABEL_MISMATCH,
     has(complete(AIO_READ, 0, 1), device_error(DEVICE_LABEL_CHANGED)),
     is(d.io.reads_health.error, DEVICE_LABEL_CHANGED))

CASE(full_queue_is_no_error, setup, assert_string_equal(complete(AIO_READ, -EAGAIN, 1), ""),
     is(d.snapshot.counts.io_errors, 0))

CASE(only_the_right_label_allows_writes, setup, complete(AIO_READ, 0, 1),
     assert_true(label_verified), d.engine.label_io = QD_IO_LABEL_MISMATCH,
     complete(AIO_READ, 0, 1), assert_false(label_verified))
