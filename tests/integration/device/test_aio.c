/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests aio.c on a healthy loop device: submission, completion, durability and the rejection of
 * invalid requests. Needs root.
 */
#include "aio_lun.h"

#include <dirent.h>
#include <libaio.h>
#include <linux/fs.h>
#include <pthread.h>
#include <sys/syscall.h>

static unsigned rejected_flags; /* the flags that the kernel is made to reject */
static pthread_mutex_t submit_gate = PTHREAD_MUTEX_INITIALIZER; /* blocks io_submit() */

/* Replaces libaio's function, to imitate an older kernel. */
int io_submit(io_context_t context, long count, struct iocb *requests[])
{
	long submitted;

	(void)pthread_mutex_lock(&submit_gate);
	(void)pthread_mutex_unlock(&submit_gate);
	if ((unsigned)requests[0]->aio_rw_flags & rejected_flags)
		return -EINVAL;
	submitted = syscall(SYS_io_submit, context, count, requests);
	return submitted < 0 ? -errno : (int)submitted;
}

static void round_trip(unsigned sector_size)
{
	struct disk disk;
	uint8_t block[AIO_WRITE_BYTES];

	loop_disk_create(&disk, work_dir, sector_size, LOOP_DISK_BYTES);
	for (size_t i = 0; i < sizeof(block); i++)
		block[i] = (uint8_t)(i * 7 + 1);
	assert_int_equal(aio_write_block(disk.aio, 3 * SLOT, block, sizeof(block), AIO_CACHED), 0);
	assert_int_equal(loop_disk_wait(&disk, 1, 2000), 1);
	assert_int_equal(disk.last.kind, AIO_WRITE);
	assert_int_equal(disk.last.result, 0);
	assert_int_equal(disk.last.bytes, sizeof(block));
	assert_int_equal(disk.last.offset, 3 * SLOT);
	assert_int_equal(aio_read_slots(disk.aio, SLOTS), 0);
	assert_int_equal(loop_disk_wait(&disk, 1, 2000), 1);
	assert_int_equal(disk.last.kind, AIO_READ);
	assert_int_equal(disk.last.result, 0);
	assert_memory_equal(aio_slots(disk.aio) + 3 * SLOT, block, sizeof(block));
	assert_int_equal(aio_slots(disk.aio)[2 * SLOT], 0);
	assert_true(disk.last.latency_us > 0 && disk.last.latency_us < 2000000);
	loop_disk_destroy(&disk);
}

CASE(aio_write_on_512_is_read_back, NULL, round_trip(512))
CASE(aio_write_on_4096_is_read_back, NULL, round_trip(4096))

/* A loop device has a volatile cache and no FUA, so each durable write causes one flush. */
static unsigned long flush_count(const struct disk *disk)
{
	unsigned long field = 0;
	char path[64];
	FILE *f;

	(void)snprintf(path, sizeof(path), "/sys/block/%s/stat", disk->device + strlen("/dev/"));
	f = fopen(path, "re");
	assert_non_null(f);
	for (unsigned i = 0; i < 16; i++) /* the 16th field counts flushes */
		assert_int_equal(fscanf(f, "%lu", &field), 1);
	(void)fclose(f);
	return field;
}

/* Write one sector successfully. Returns how many flushes reached the device. */
static unsigned long flushes_of_write(struct disk *disk, enum aio_kind kind,
				      enum aio_durability how)
{
	const uint8_t block[512] = { 1 };
	const unsigned long before = flush_count(disk);
	unsigned tries = 0;

	do { /* a device may refuse RWF_NOWAIT */
		assert_int_equal(kind == AIO_WRITE
					 ? aio_write_block(disk->aio, SLOT, block, 512, how)
					 : aio_evict(disk->aio, SLOT, block, 512, how),
				 0);
		assert_int_equal(loop_disk_wait(disk, 1, 60000), 1);
	} while (disk->last.result == -EAGAIN && tries++ < AIO_NOWAIT_TRIES);
	assert_int_equal(disk->last.result, 0);
	return flush_count(disk) - before;
}

static void accept_all_flags(void)
{
	rejected_flags = 0;
}

TEST(aio_only_a_durable_write_flushes_the_cache_of_the_device)
{
	struct disk disk;

	loop_disk_create(&disk, work_dir, 512, LOOP_DISK_BYTES);
	is(flushes_of_write(&disk, AIO_WRITE, AIO_CACHED), 0);
	is(flushes_of_write(&disk, AIO_WRITE, AIO_DURABLE), 1);
	is(flushes_of_write(&disk, AIO_EVICT, AIO_CACHED), 0);
	is(flushes_of_write(&disk, AIO_EVICT, AIO_DURABLE), 1);
	loop_disk_destroy(&disk);
}

TEST(aio_write_stays_durable_when_the_kernel_rejects_nowait)
{
	struct disk disk;

	test_after(accept_all_flags);
	loop_disk_create(&disk, work_dir, 512, LOOP_DISK_BYTES);
	rejected_flags = RWF_NOWAIT;
	is(flushes_of_write(&disk, AIO_WRITE, AIO_DURABLE), 1);
	assert_false(aio_nowait(disk.aio, AIO_WRITE));
	loop_disk_destroy(&disk);
}

static void read_succeeds(struct disk *disk, uint32_t slot_count)
{
	is(aio_read_slots(disk->aio, slot_count), 0);
	is(loop_disk_wait(disk, 1, 60000), 1);
	is(disk->last.result, 0);
}

/* A device may reject only the long reads. The short ones must then still not block. */
TEST(aio_nowait_is_dropped_only_for_the_rejected_kind_of_request)
{
	struct disk disk;

	test_after(accept_all_flags);
	loop_disk_create(&disk, work_dir, 512, LOOP_DISK_BYTES);
	rejected_flags = RWF_NOWAIT;
	read_succeeds(&disk, SLOTS);
	assert_false(aio_nowait(disk.aio, AIO_READ));
	assert_true(aio_nowait(disk.aio, AIO_WRITE));
	rejected_flags = 0;
	read_succeeds(&disk, 1);
	assert_true(aio_nowait(disk.aio, AIO_READ));
	loop_disk_destroy(&disk);
}

TEST(aio_durable_write_fails_when_the_kernel_rejects_dsync)
{
	const uint8_t block[512] = { 1 };
	struct disk disk;

	test_after(accept_all_flags);
	loop_disk_create(&disk, work_dir, 512, LOOP_DISK_BYTES);
	rejected_flags = RWF_DSYNC;
	is(aio_write_block(disk.aio, SLOT, block, sizeof(block), AIO_DURABLE), -EINVAL);
	is(aio_busy(disk.aio), 0);
	loop_disk_destroy(&disk);
}

TEST(aio_64_concurrent_eviction_writes_all_complete)
{
	struct disk disk;
	uint8_t block[512];

	loop_disk_create(&disk, work_dir, 512, LOOP_DISK_BYTES);
	for (unsigned i = 0; i < AIO_EVICT_MAX; i++) {
		memset(block, (int)i + 1, sizeof(block));
		assert_int_equal(aio_evict(disk.aio, i * 512, block, sizeof(block), AIO_CACHED), 0);
	}
	assert_int_equal(aio_busy(disk.aio), 1u << AIO_EVICT);
	assert_int_equal(aio_evict(disk.aio, 5 * 512, block, 512, AIO_CACHED), -EBUSY);
	assert_int_equal(aio_evict(disk.aio, 64 * 512, block, 512, AIO_CACHED), -ENOBUFS);
	assert_int_equal(loop_disk_wait(&disk, AIO_EVICT_MAX, 2000), AIO_EVICT_MAX);
	assert_int_equal(aio_busy(disk.aio), 0);
	assert_int_equal(aio_read_slots(disk.aio, SLOTS), 0);
	assert_int_equal(loop_disk_wait(&disk, 1, 2000), 1);
	for (unsigned i = 0; i < AIO_EVICT_MAX; i++)
		assert_int_equal(aio_slots(disk.aio)[i * 512 + 511], i + 1);
	loop_disk_destroy(&disk);
}

TEST(aio_read_covers_only_the_requested_slots)
{
	struct disk disk;

	loop_disk_create(&disk, work_dir, 512, LOOP_DISK_BYTES);
	assert_int_equal(aio_read_slots(disk.aio, SLOTS + 1), -EINVAL);
	assert_int_equal(aio_read_slots(disk.aio, 2), 0);
	assert_int_equal(loop_disk_wait(&disk, 1, 2000), 1);
	assert_int_equal(disk.last.result, 0);
	assert_int_equal(disk.last.bytes, 3 * SLOT);
	loop_disk_destroy(&disk);
}

TEST(aio_second_request_is_rejected_while_first_is_in_flight)
{
	struct disk disk;
	uint8_t block[AIO_WRITE_BYTES] = { 1 };

	loop_disk_create(&disk, work_dir, 512, LOOP_DISK_BYTES);
	assert_int_equal(aio_read_slots(disk.aio, SLOTS), 0);
	assert_int_equal(aio_read_slots(disk.aio, SLOTS), -EBUSY);
	assert_null(aio_slots(disk.aio));
	assert_int_equal(aio_write_block(disk.aio, SLOT, block, sizeof(block), AIO_CACHED), 0);
	assert_int_equal(aio_write_block(disk.aio, SLOT, block, sizeof(block), AIO_CACHED), -EBUSY);
	assert_int_equal(aio_busy(disk.aio), 1u << AIO_READ | 1u << AIO_WRITE);
	assert_int_equal(loop_disk_wait(&disk, 2, 2000), 2);
	assert_non_null(aio_slots(disk.aio));
	loop_disk_destroy(&disk);
}

TEST(aio_unaligned_or_invalid_sizes_are_rejected)
{
	struct disk disk;
	struct aio *none;
	uint8_t block[2 * AIO_WRITE_BYTES] = { 1 };

	loop_disk_create(&disk, work_dir, 4096, LOOP_DISK_BYTES);
	assert_int_equal(aio_write_block(disk.aio, SLOT, block, 512, AIO_CACHED), -EINVAL);
	assert_int_equal(aio_write_block(disk.aio, 512, block, 4096, AIO_CACHED), -EINVAL);
	assert_int_equal(aio_write_block(disk.aio, SLOT, block, 8192, AIO_CACHED), -EINVAL);
	assert_int_equal(aio_write_block(disk.aio, SLOT, block, 0, AIO_CACHED), -EINVAL);
	assert_int_equal(aio_evict(disk.aio, SLOT, block, 8192, AIO_CACHED), -EINVAL);
	assert_int_equal(aio_open(disk.fd, SLOTS, SLOT, 1000, &none), -EINVAL);
	assert_int_equal(aio_open(disk.fd, SLOTS, 512, 4096, &none), -EINVAL);
	assert_int_equal(aio_busy(disk.aio), 0);
	loop_disk_destroy(&disk);
}

TEST(legacy_30_io_has_no_thread)
{
	struct disk disk;
	unsigned threads = 0;
	DIR *d;

	loop_disk_create(&disk, work_dir, 512, LOOP_DISK_BYTES);
	assert_int_equal(aio_read_slots(disk.aio, SLOTS), 0);
	assert_int_equal(loop_disk_wait(&disk, 1, 2000), 1);
	d = opendir("/proc/self/task");
	assert_non_null(d);
	for (struct dirent *e = readdir(d); e; e = readdir(d))
		threads += e->d_name[0] != '.';
	(void)closedir(d);
	assert_int_equal(threads, 1);
	loop_disk_destroy(&disk);
}

TEST(aio_forked_child_does_not_get_the_buffers)
{
	struct disk disk;
	const uint8_t *slots;
	int status, ends[2];
	pid_t pid;

	loop_disk_create(&disk, work_dir, 512, LOOP_DISK_BYTES);
	assert_int_equal(pipe2(ends, O_CLOEXEC), 0);
	slots = aio_slots(disk.aio);
	pid = fork();
	if (pid == 0)
		_exit(write(ends[1], slots, 1) < 0 && errno == EFAULT ? 0 : 1);
	assert_true(pid > 0);
	assert_int_equal(waitpid(pid, &status, 0), pid);
	assert_int_equal(status, 0);
	(void)close(ends[0]);
	(void)close(ends[1]);
	loop_disk_destroy(&disk);
}

TEST(aio_with_submit_thread_does_not_wait_for_blocked_io_submit)
{
	struct disk disk;

	loop_disk_create(&disk, work_dir, 512, LOOP_DISK_BYTES);
	assert_int_equal(aio_start_submit_thread(disk.aio), 0);
	assert_int_equal(pthread_mutex_lock(&submit_gate), 0);
	assert_int_equal(aio_read_slots(disk.aio, SLOTS), 0);
	assert_int_equal(aio_close(disk.aio), -EBUSY);
	assert_int_equal(pthread_mutex_unlock(&submit_gate), 0);
	assert_int_equal(loop_disk_wait(&disk, 1, 10000), 1);
	assert_int_equal(disk.last.result, 0);
	loop_disk_destroy(&disk);
}

TEST(aio_with_submit_thread_reports_rejected_request_as_completion)
{
	const uint8_t block[AIO_WRITE_BYTES] = { 1 };
	struct disk disk;

	loop_disk_create(&disk, work_dir, 512, LOOP_DISK_BYTES);
	rejected_flags = RWF_DSYNC;
	assert_int_equal(aio_start_submit_thread(disk.aio), 0);
	assert_int_equal(aio_write_block(disk.aio, SLOT, block, sizeof(block), AIO_DURABLE), 0);
	assert_int_equal(loop_disk_wait(&disk, 1, 10000), 1);
	rejected_flags = 0;
	assert_int_equal(disk.last.result, -EINVAL);
	loop_disk_destroy(&disk);
}
