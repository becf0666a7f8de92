/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests the reopen helper on loop devices, which have no hardware identifier: which device it
 * accepts as the quorum disk in use, and that the descriptors it returns work. Needs root.
 */
#include "aio_lun.h"
#include "io/disk/reopen_helper.h"

#include <sys/stat.h>

#define NODE	    2u
#define INCARNATION 0x1122334455667788u

/* Write the label that all disks in this test share, and this node's block with this heartbeat. */
static struct qd_label disk_fill(const struct disk *disk, uint64_t heartbeat_seq)
{
	struct qd_label label = { .sector_size = 512,
				  .has_ext = true,
				  .capacity = 16,
				  .created_s = 1,
				  .host = "n1",
				  .name = "finder" };
	const struct qd_block block = { .node_id = NODE,
					.writer_id = NODE,
					.state = QD_STATE_RUN,
					.incarnation = INCARNATION,
					.has_ext = true,
					.ext = { .heartbeat_seq = heartbeat_seq } };
	uint8_t bytes[QD_SLOT_BYTES];

	(void)snprintf((char *)label.uuid, sizeof(label.uuid), "%d",
		       (int)getpid()); /* unique per run */
	qd_label_encode(&label, bytes, sizeof(bytes));
	assert_int_equal(pwrite(disk->file_fd, bytes, sizeof(bytes), 0), sizeof(bytes));
	qd_block_encode(&block, bytes, sizeof(bytes));
	assert_int_equal(pwrite(disk->file_fd, bytes, sizeof(bytes), NODE * SLOT), sizeof(bytes));
	return label;
}

static dev_t rdev_of(const struct disk *disk)
{
	struct stat st;

	assert_int_equal(fstat(disk->fd, &st), 0);
	return st.st_rdev;
}

/*
 * Ask the helper to find the lost disk. `heartbeat_seq` is that of this node's last write to it.
 * The block on the other device always has sequence number 7.
 */
static struct reopen_helper_reply ask(const struct reopen_helper *f, const struct disk *lost,
				      const struct disk *other, uint64_t heartbeat_seq)
{
	struct reopen_helper_request q = { .lost = true,
					   .rdev = rdev_of(lost),
					   .sector_size = 512,
					   .node_id = NODE,
					   .incarnation = INCARNATION,
					   .heartbeat_seq = heartbeat_seq };
	struct pollfd p = { .fd = f->fd, .events = POLLIN };
	struct reopen_helper_reply a;

	(void)disk_fill(lost, heartbeat_seq);
	q.label = disk_fill(other, 7);
	assert_int_equal(reopen_helper_send(f, &q), 0);
	assert_int_equal(poll(&p, 1, 60000), 1);
	assert_int_equal(reopen_helper_receive(f, &a), 1);
	assert_int_equal(reopen_helper_receive(f, &a), 0);
	return a;
}

TEST(reopen_helper_accepts_disk_with_latest_block_but_not_stale_copy)
{
	char dir[2][64];
	struct disk lost, other;
	struct reopen_helper f;
	struct reopen_helper_reply a;

	if (!test_is_privileged())
		SKIP(NEEDS_PRIVILEGES);
	for (int i = 0; i < 2; i++) {
		(void)snprintf(dir[i], sizeof(dir[i]), "%.40s/%d", work_dir, i);
		assert_int_equal(mkdir(dir[i], 0700), 0);
	}
	loop_disk_create(&lost, dir[0], 512, 2 * LOOP_DISK_BYTES);
	loop_disk_create(&other, dir[1], 512, 2 * LOOP_DISK_BYTES);
	assert_int_equal(reopen_helper_start(&f), 0);
	a = ask(&f, &lost, &other, 8);
	assert_false(a.found);
	a = ask(&f, &lost, &other, 7);
	assert_true(a.found);
	assert_string_equal(a.path, other.device);
	assert_int_equal(aio_move(lost.aio, a.device.fd), 0);
	assert_int_equal(pwrite(other.file_fd, "other", 5, 3 * SLOT), 5);
	assert_int_equal(aio_read_slots(lost.aio, SLOTS), 0);
	assert_int_equal(aio_move(lost.aio, lost.fd), -EBUSY);
	assert_int_equal(loop_disk_wait(&lost, 1, 2000), 1);
	assert_memory_equal(aio_slots(lost.aio) + 3 * SLOT, "other", 5);
	reopen_helper_close(&f, a.device.fd, a.claim_fd);
	assert_int_equal(fcntl(a.device.fd, F_GETFD), -1);
	assert_int_equal(waitpid(reopen_helper_kill(&f), NULL, 0) > 0, 1);
	loop_disk_destroy(&lost);
	loop_disk_destroy(&other);
	for (int i = 0; i < 2; i++)
		assert_int_equal(rmdir(dir[i]), 0);
}
