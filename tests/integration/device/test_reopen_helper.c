/*
 * Tests the reopen helper on loop devices, which have no hardware identifier: which device it
 * accepts as the quorum disk in use, and that the descriptors it returns work. Needs root.
 */
#include "aio_lun.h"
#include "disk/reopen_helper.h"

#include <sys/stat.h>

#define NODE 2u
#define LIFE 0x1122334455667788u

/* Write the label that all disks in this test share, and this node's block with this heartbeat. */
static struct qd_label disk_fill(const struct lun *lun, uint64_t beat)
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
					.incarnation = LIFE,
					.has_ext = true,
					.ext = { .beat = beat } };
	uint8_t bytes[QD_SLOT_BYTES];

	(void)snprintf((char *)label.uuid, sizeof(label.uuid), "%d", (int)getpid()); /* unique per run */
	qd_label_encode(&label, bytes, sizeof(bytes));
	assert_int_equal(pwrite(lun->file_fd, bytes, sizeof(bytes), 0), sizeof(bytes));
	qd_block_encode(&block, bytes, sizeof(bytes));
	assert_int_equal(pwrite(lun->file_fd, bytes, sizeof(bytes), NODE * SLOT), sizeof(bytes));
	return label;
}

static dev_t rdev_of(const struct lun *lun)
{
	struct stat st;

	assert_int_equal(fstat(lun->fd, &st), 0);
	return st.st_rdev;
}

/*
 * Ask the helper to find the lost disk. `heartbeat_seq` is that of this node's last write to it.
 * The block on the other device always has sequence number 7.
 */
static struct finder_answer ask(const struct finder *f, const struct lun *lost,
				const struct lun *other, uint64_t beat)
{
	struct finder_question q = { .lost = true,
				     .rdev = rdev_of(lost),
				     .sector_size = 512,
				     .node_id = NODE,
				     .incarnation = LIFE,
				     .beat = beat };
	struct pollfd p = { .fd = f->fd, .events = POLLIN };
	struct finder_answer a;

	(void)disk_fill(lost, beat);
	q.label = disk_fill(other, 7);
	assert_int_equal(finder_ask(f, &q), 0);
	assert_int_equal(poll(&p, 1, 60000), 1);
	assert_int_equal(finder_hear(f, &a), 1);
	assert_int_equal(finder_hear(f, &a), 0);
	return a;
}

TEST(finder_takes_the_disk_with_our_last_block_and_no_older_copy)
{
	char dir[2][64];
	struct lun lost, other;
	struct finder f;
	struct finder_answer a;

	for (int i = 0; i < 2; i++) {
		(void)snprintf(dir[i], sizeof(dir[i]), "%.40s/%d", work_dir, i);
		assert_int_equal(mkdir(dir[i], 0700), 0);
	}
	lun_make(&lost, dir[0], 512, 2 * LUN_BYTES);
	lun_make(&other, dir[1], 512, 2 * LUN_BYTES);
	assert_int_equal(finder_start(&f), 0);
	a = ask(&f, &lost, &other, 8);
	assert_false(a.found);
	a = ask(&f, &lost, &other, 7);
	assert_true(a.found);
	assert_string_equal(a.path, other.device);
	assert_int_equal(aio_move(lost.aio, a.device.fd), 0);
	assert_int_equal(pwrite(other.file_fd, "other", 5, 3 * SLOT), 5);
	assert_int_equal(aio_read_slots(lost.aio), 0);
	assert_int_equal(aio_move(lost.aio, lost.fd), -EBUSY);
	assert_int_equal(lun_wait(&lost, 1, 2000), 1);
	assert_memory_equal(aio_slots(lost.aio) + 3 * SLOT, "other", 5);
	finder_close(&f, a.device.fd, a.hold_fd);
	assert_int_equal(fcntl(a.device.fd, F_GETFD), -1);
	assert_int_equal(waitpid(finder_end(&f), NULL, 0) > 0, 1);
	lun_drop(&lost);
	lun_drop(&other);
	for (int i = 0; i < 2; i++)
		assert_int_equal(rmdir(dir[i]), 0);
}
