/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Test fixture: a loop device on a file, opened for asynchronous I/O. Without root, a test that
 * creates one is skipped.
 */
#ifndef TEST_INTEGRATION_DEVICE_AIO_LUN_H
#define TEST_INTEGRATION_DEVICE_AIO_LUN_H

#include "io/disk/aio.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../../unit/real.h"

#define SLOT		4096u
#define SLOTS		16u
#define LOOP_DISK_BYTES ((1 + SLOTS) * SLOT)

struct disk {
	char file[64];
	char device[32];
	int file_fd, fd;
	struct aio *aio;
	struct aio_done last;
	unsigned done_count;
};

/* Create a loop device of `bytes` bytes, backed by a file in `dir`, and open it for aio. */
void loop_disk_create(struct disk *disk, const char *dir, unsigned sector_size, off_t bytes);
void loop_disk_destroy(struct disk *disk);

/* Completion callback: count the completion and store it in `last`. `arg` is the fixture. */
void loop_disk_record_completion(void *arg, const struct aio_done *done);

/* Wait for `count` more completions, up to `timeout_ms` for each. Returns how many arrived. */
unsigned loop_disk_wait(struct disk *disk, unsigned count, int timeout_ms);

#endif
