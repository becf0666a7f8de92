/* SPDX-License-Identifier: BSD-3-Clause */
/* Test fixture: a loop device that is opened for asynchronous I/O. The header has the interface. */
#include "aio_lun.h"

#include <linux/fs.h>
#include <linux/loop.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

void loop_disk_record_completion(void *arg, const struct aio_done *done)
{
	struct disk *disk = arg;

	disk->last = *done;
	disk->done_count++;
}

/* Open loop device `number`. Create its device node if it is missing, as it is without udev. */
static int loop_node_open(int number, struct disk *disk)
{
	int fd;

	(void)snprintf(disk->device, sizeof(disk->device), "/dev/loop%d", number);
	fd = open(disk->device, O_RDWR | O_CLOEXEC | O_DIRECT);
	if (fd >= 0 || errno != ENOENT)
		return fd;
	if (mknod(disk->device, S_IFBLK | 0600, makedev(7, (unsigned)number)) < 0)
		return -1;
	return open(disk->device, O_RDWR | O_CLOEXEC | O_DIRECT);
}

/* Attach a loop device to the backing file. It is detached when its last descriptor is closed. */
static int loop_attach(struct disk *disk, unsigned sector_size)
{
	struct loop_config config = {
		.fd = (unsigned)disk->file_fd,
		.block_size = sector_size,
		.info = { .lo_flags = LO_FLAGS_DIRECT_IO | LO_FLAGS_AUTOCLEAR },
	};
	int control = open("/dev/loop-control", O_RDWR | O_CLOEXEC), fd = -1;

	if (control < 0)
		return -1;
	for (int tries = 0; tries < 50; tries++) { /* other processes may take the same device */
		int number = ioctl(control, LOOP_CTL_GET_FREE);

		fd = number < 0 ? -1 : loop_node_open(number, disk);
		if (fd >= 0 && ioctl(fd, LOOP_CONFIGURE, &config) == 0)
			break;
		if (fd >= 0)
			(void)close(fd);
		fd = -1;
		(void)usleep(10000);
	}
	(void)close(control);
	return fd;
}

/*
 * udev reads each new device through the page cache, and the kernel refuses RWF_NOWAIT for a write to
 * a cached page. The lock waits for a probe that is under way, and keeps udev from starting another.
 */
static void udev_exclude(int fd)
{
	assert_int_equal(flock(fd, LOCK_EX), 0);
	assert_int_equal(ioctl(fd, BLKFLSBUF, 0), 0);
}

void loop_disk_create(struct disk *disk, const char *dir, unsigned sector_size, off_t bytes)
{
	memset(disk, 0, sizeof(*disk));
	if (!test_is_privileged())
		SKIP(NEEDS_PRIVILEGES);
	(void)snprintf(disk->file, sizeof(disk->file), "%.48s/lun", dir);
	disk->file_fd = open(disk->file, O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	assert_true(disk->file_fd >= 0);
	assert_int_equal(ftruncate(disk->file_fd, bytes), 0);
	disk->fd = loop_attach(disk, sector_size);
	assert_true(disk->fd >= 0);
	udev_exclude(disk->fd);
	assert_int_equal(aio_open(disk->fd, SLOTS, SLOT, sector_size, &disk->aio), 0);
	aio_set_label_verified(disk->aio, true);
}

void loop_disk_destroy(struct disk *disk)
{
	assert_int_equal(aio_close(disk->aio), 0);
	assert_int_equal(close(disk->fd), 0);
	assert_int_equal(close(disk->file_fd), 0);
	assert_int_equal(unlink(disk->file), 0);
}

unsigned loop_disk_wait(struct disk *disk, unsigned count, int timeout_ms)
{
	unsigned before = disk->done_count;
	int n = 1;

	while (disk->done_count - before < count && n > 0) {
		n = aio_wait(disk->aio, (uint32_t)timeout_ms, loop_disk_record_completion, disk);
		assert_true(n >= 0);
	}
	return disk->done_count - before;
}
