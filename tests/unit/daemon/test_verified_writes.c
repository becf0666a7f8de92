/* SPDX-License-Identifier: BSD-3-Clause */
/* The daemon writes only to a device whose label is verified. A file in memory is the device. */
#include <errno.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "../test.h"

#include "daemon/daemon.h"
#include "daemon/exit_status.h"
#include "daemon/startup_disk.h"

enum { SECTOR = 512, SLOT = 4096 };

static struct aio *aio;
static int fd, result;

static void on_done(void *arg, const struct aio_done *done)
{
	(void)arg;
	result = done->result;
}

/* Return the result of a request for which the submission has returned `rc`. */
static int result_of(int rc)
{
	if (rc != 0)
		return rc;
	is(aio_wait(aio, 60000, on_done, NULL), 1);
	return result;
}

static void writes_return(int expected)
{
	static const uint8_t sector[SECTOR];

	is(result_of(aio_write_block(aio, SLOT, sector, SECTOR, AIO_CACHED)), expected);
	is(result_of(aio_evict(aio, SLOT, sector, SECTOR, AIO_CACHED)), expected);
}

/* The second of the two slots lies beyond the end of the device. */
static void opened(void)
{
	is(aio_close(aio), 0);
	fd = memfd_create("disk", MFD_CLOEXEC);
	is(ftruncate(fd, 2 * SLOT), 0);
	is(aio_open(fd, 2, SLOT, SECTOR, &aio), 0);
}

static void verified(void)
{
	opened();
	aio_set_label_verified(aio, true);
	writes_return(0);
}

TEST(failed_read_stops_all_writes_until_the_label_is_verified, verified)
{
	is(result_of(aio_read_slots(aio, 2)), -ENODATA);
	writes_return(-AIO_UNVERIFIED);
	is(result_of(aio_read_slots(aio, 1)), 0);
	writes_return(-AIO_UNVERIFIED);
	aio_set_label_verified(aio, true);
	writes_return(0);
}

CASE(new_device_is_not_written, opened, writes_return(-AIO_UNVERIFIED))
CASE(reopened_device_is_not_written, verified, is(aio_move(aio, fd), 0),
     writes_return(-AIO_UNVERIFIED))
CASE(read_that_cannot_be_submitted_stops_all_writes, verified, is(close(fd), 0),
     is(aio_read_slots(aio, 1), -EBADF), writes_return(-AIO_UNVERIFIED))

TEST(label_is_not_written_over_foreign_data, opened)
{
	static struct daemon d; /* large */
	char found[sizeof("foreign")];

	d.instance.lock_fd = -1;
	d.disk.device = (struct qd_device){
		.fd = fd, .sector_size = SECTOR, .slot_size = SLOT, .size = 2 * SLOT
	};
	d.disk.label = (struct qd_label){ .name = "ours", .sector_size = SECTOR };
	is(pwrite(fd, "foreign", sizeof(found), 0), sizeof(found));
	is(label_write(&d), EXIT_DEVICE);
	has(d.startup_message, device_error(DEVICE_LABEL_CHANGED));
	is(pread(fd, found, sizeof(found), 0), sizeof(found));
	assert_memory_equal(found, "foreign", sizeof(found));
}
