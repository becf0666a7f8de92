/*
 * Tests aio.c on a healthy loop device: submission, completion, durability and the rejection of
 * invalid requests. Needs root.
 */
#include "aio_lun.h"

#include <dirent.h>
#include <libaio.h>
#include <linux/fs.h>
#include <sys/syscall.h>

static unsigned rejected_flags; /* the flags that the kernel is made to reject */

/* Replaces libaio's function, to imitate an older kernel. */
int io_submit(io_context_t context, long count, struct iocb *requests[])
{
	long submitted;

	if ((unsigned)requests[0]->aio_rw_flags & rejected_flags)
		return -EINVAL;
	submitted = syscall(SYS_io_submit, context, count, requests);
	return submitted < 0 ? -errno : (int)submitted;
}

static void round_trip(unsigned sector_size)
{
	struct lun lun;
	uint8_t block[AIO_WRITE_BYTES];

	lun_make(&lun, work_dir, sector_size, LUN_BYTES);
	for (size_t i = 0; i < sizeof(block); i++)
		block[i] = (uint8_t)(i * 7 + 1);
	assert_int_equal(aio_write_block(lun.aio, 3 * SLOT, block, sizeof(block), AIO_CACHED), 0);
	assert_int_equal(lun_wait(&lun, 1, 2000), 1);
	assert_int_equal(lun.last.kind, AIO_WRITE);
	assert_int_equal(lun.last.result, 0);
	assert_int_equal(lun.last.bytes, sizeof(block));
	assert_int_equal(lun.last.offset, 3 * SLOT);
	assert_int_equal(aio_read_slots(lun.aio), 0);
	assert_int_equal(lun_wait(&lun, 1, 2000), 1);
	assert_int_equal(lun.last.kind, AIO_READ);
	assert_int_equal(lun.last.result, 0);
	assert_memory_equal(aio_slots(lun.aio) + 3 * SLOT, block, sizeof(block));
	assert_int_equal(aio_slots(lun.aio)[2 * SLOT], 0);
	assert_true(lun.last.latency_us > 0 && lun.last.latency_us < 2000000);
	lun_drop(&lun);
}

CASE(aio_write_on_512_is_read_back, NULL, round_trip(512))
CASE(aio_write_on_4096_is_read_back, NULL, round_trip(4096))

/* A loop device has a volatile cache and no FUA, so each durable write causes one flush. */
static unsigned long flush_count(const struct lun *lun)
{
	unsigned long field = 0;
	char path[64];
	FILE *f;

	(void)snprintf(path, sizeof(path), "/sys/block/%s/stat", lun->device + strlen("/dev/"));
	f = fopen(path, "re");
	assert_non_null(f);
	for (unsigned i = 0; i < 16; i++) /* the 16th field counts flushes */
		assert_int_equal(fscanf(f, "%lu", &field), 1);
	(void)fclose(f);
	return field;
}

/* Write one sector successfully. Returns how many flushes reached the device. */
static unsigned long flushes_of_write(struct lun *lun, enum aio_kind kind, enum aio_durability how)
{
	const uint8_t block[512] = { 1 };
	const unsigned long before = flush_count(lun);
	unsigned tries = 0;

	do { /* a device may refuse RWF_NOWAIT */
		assert_int_equal(kind == AIO_WRITE ? aio_write_block(lun->aio, SLOT, block, 512, how)
						   : aio_evict(lun->aio, SLOT, block, 512, how), 0);
		assert_int_equal(lun_wait(lun, 1, 60000), 1);
	} while (lun->last.result == -EAGAIN && tries++ < AIO_NOWAIT_TRIES);
	assert_int_equal(lun->last.result, 0);
	return flush_count(lun) - before;
}

static void accept_all_flags(void)
{
	rejected_flags = 0;
}

TEST(aio_only_a_durable_write_flushes_the_cache_of_the_device)
{
	struct lun lun;

	lun_make(&lun, work_dir, 512, LUN_BYTES);
	is(flushes_of_write(&lun, AIO_WRITE, AIO_CACHED), 0);
	is(flushes_of_write(&lun, AIO_WRITE, AIO_DURABLE), 1);
	is(flushes_of_write(&lun, AIO_EVICT, AIO_CACHED), 0);
	is(flushes_of_write(&lun, AIO_EVICT, AIO_DURABLE), 1);
	lun_drop(&lun);
}

TEST(aio_write_stays_durable_when_the_kernel_rejects_nowait)
{
	struct lun lun;

	test_after(accept_all_flags);
	lun_make(&lun, work_dir, 512, LUN_BYTES);
	rejected_flags = RWF_NOWAIT;
	is(flushes_of_write(&lun, AIO_WRITE, AIO_DURABLE), 1);
	assert_false(aio_nowait(lun.aio, AIO_WRITE));
	lun_drop(&lun);
}

TEST(aio_durable_write_fails_when_the_kernel_rejects_dsync)
{
	const uint8_t block[512] = { 1 };
	struct lun lun;

	test_after(accept_all_flags);
	lun_make(&lun, work_dir, 512, LUN_BYTES);
	rejected_flags = RWF_DSYNC;
	is(aio_write_block(lun.aio, SLOT, block, sizeof(block), AIO_DURABLE), -EINVAL);
	is(aio_busy(lun.aio), 0);
	lun_drop(&lun);
}

TEST(aio_evictions_64_at_once_all_land)
{
	struct lun lun;
	uint8_t block[512];

	lun_make(&lun, work_dir, 512, LUN_BYTES);
	for (unsigned i = 0; i < AIO_EVICT_MAX; i++) {
		memset(block, (int)i + 1, sizeof(block));
		assert_int_equal(aio_evict(lun.aio, i * 512, block, sizeof(block), AIO_CACHED), 0);
	}
	assert_int_equal(aio_busy(lun.aio), 1u << AIO_EVICT);
	assert_int_equal(aio_evict(lun.aio, 5 * 512, block, 512, AIO_CACHED), -EBUSY);
	assert_int_equal(aio_evict(lun.aio, 64 * 512, block, 512, AIO_CACHED), -ENOBUFS);
	assert_int_equal(lun_wait(&lun, AIO_EVICT_MAX, 2000), AIO_EVICT_MAX);
	assert_int_equal(aio_busy(lun.aio), 0);
	assert_int_equal(aio_read_slots(lun.aio), 0);
	assert_int_equal(lun_wait(&lun, 1, 2000), 1);
	for (unsigned i = 0; i < AIO_EVICT_MAX; i++)
		assert_int_equal(aio_slots(lun.aio)[i * 512 + 511], i + 1);
	lun_drop(&lun);
}

TEST(aio_request_out_second_is_refused)
{
	struct lun lun;
	uint8_t block[AIO_WRITE_BYTES] = { 1 };

	lun_make(&lun, work_dir, 512, LUN_BYTES);
	assert_int_equal(aio_read_slots(lun.aio), 0);
	assert_int_equal(aio_read_slots(lun.aio), -EBUSY);
	assert_null(aio_slots(lun.aio));
	assert_int_equal(aio_write_block(lun.aio, SLOT, block, sizeof(block), AIO_CACHED), 0);
	assert_int_equal(aio_write_block(lun.aio, SLOT, block, sizeof(block), AIO_CACHED), -EBUSY);
	assert_int_equal(aio_busy(lun.aio), 1u << AIO_READ | 1u << AIO_WRITE);
	assert_int_equal(lun_wait(&lun, 2, 2000), 2);
	assert_non_null(aio_slots(lun.aio));
	lun_drop(&lun);
}

TEST(aio_sizes_not_in_sectors_are_refused)
{
	struct lun lun;
	struct aio *none;
	uint8_t block[2 * AIO_WRITE_BYTES] = { 1 };

	lun_make(&lun, work_dir, 4096, LUN_BYTES);
	assert_int_equal(aio_write_block(lun.aio, SLOT, block, 512, AIO_CACHED), -EINVAL);
	assert_int_equal(aio_write_block(lun.aio, 512, block, 4096, AIO_CACHED), -EINVAL);
	assert_int_equal(aio_write_block(lun.aio, SLOT, block, 8192, AIO_CACHED), -EINVAL);
	assert_int_equal(aio_write_block(lun.aio, SLOT, block, 0, AIO_CACHED), -EINVAL);
	assert_int_equal(aio_evict(lun.aio, SLOT, block, 8192, AIO_CACHED), -EINVAL);
	assert_int_equal(aio_open(lun.fd, SLOTS, SLOT, 1000, &none), -EINVAL);
	assert_int_equal(aio_open(lun.fd, SLOTS, 512, 4096, &none), -EINVAL);
	assert_int_equal(aio_busy(lun.aio), 0);
	lun_drop(&lun);
}

TEST(legacy_30_io_has_no_thread)
{
	struct lun lun;
	unsigned threads = 0;
	DIR *d;

	lun_make(&lun, work_dir, 512, LUN_BYTES);
	assert_int_equal(aio_read_slots(lun.aio), 0);
	assert_int_equal(lun_wait(&lun, 1, 2000), 1);
	d = opendir("/proc/self/task");
	assert_non_null(d);
	for (struct dirent *e = readdir(d); e; e = readdir(d))
		threads += e->d_name[0] != '.';
	(void)closedir(d);
	assert_int_equal(threads, 1);
	lun_drop(&lun);
}

TEST(aio_forked_child_does_not_get_the_buffers)
{
	struct lun lun;
	const uint8_t *slots;
	int status, ends[2];
	pid_t pid;

	lun_make(&lun, work_dir, 512, LUN_BYTES);
	assert_int_equal(pipe2(ends, O_CLOEXEC), 0);
	slots = aio_slots(lun.aio);
	pid = fork();
	if (pid == 0)
		_exit(write(ends[1], slots, 1) < 0 && errno == EFAULT ? 0 : 1);
	assert_true(pid > 0);
	assert_int_equal(waitpid(pid, &status, 0), pid);
	assert_int_equal(status, 0);
	(void)close(ends[0]);
	(void)close(ends[1]);
	lun_drop(&lun);
}
