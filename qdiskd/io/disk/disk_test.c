/* SPDX-License-Identifier: BSD-3-Clause */
/* Disk test that reads and writes the quorum disk as qdiskd would; see disk_test.h. */
#include "disk_test.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>
#include <sys/prctl.h>
#include <sys/random.h>

#include "nfs.h"
#include "qd_history.h"
#include "io/system/clock.h"
#include "io/system/file.h"

/* ---- The child ---- */

struct tester {
	const struct disk_test_plan *plan;
	struct qd_device device;
	uint8_t *area, *before; /* label and all slots, from this cycle and the previous one */
	size_t size;		/* size of each of these buffers, in bytes */
	uint8_t *original;	/* contents of the tested slot at the start */
	bool marked;		/* a marker has been written to that slot */
	struct qd_test_marker marker; /* the last marker that was written */
	uint64_t start_ms;
	struct disk_test_cycle cycle;
};

static uint32_t took_us(uint64_t start_us)
{
	uint64_t us = clock_now_us() - start_us;

	return us == 0 ? 1 : us > UINT32_MAX ? UINT32_MAX : (uint32_t)us;
}

static const uint8_t *slot_of(const struct tester *t, const uint8_t *area, uint32_t id)
{
	return area + (size_t)id * t->plan->slot_size;
}

/* Return true if the test marker in this slot has changed since the previous cycle. */
static bool marker_changed(const struct tester *t, uint32_t id, struct qd_test_marker *ret)
{
	struct qd_test_marker old;

	return qd_test_marker_get(slot_of(t, t->area, id) + QD_HISTORY_OFFSET, ret) &&
	       (!qd_test_marker_get(slot_of(t, t->before, id) + QD_HISTORY_OFFSET, &old) ||
		old.run != ret->run || old.count != ret->count);
}

/* Return true if the tested slot has its original contents, apart from this test's own marker. */
static bool slot_is_ours(const struct tester *t)
{
	const uint8_t *slot = slot_of(t, t->area, t->plan->node_id);
	uint8_t want[QD_SLOT_BYTES];
	struct qd_test_marker m;

	if (memcmp(slot, t->original, QD_SLOT_BYTES) == 0)
		return true;
	if (!t->marked || !qd_test_marker_get(slot + QD_HISTORY_OFFSET, &m) ||
	    m.run != t->marker.run)
		return false;
	memcpy(want, t->original, sizeof(want));
	qd_test_marker_put(want + QD_HISTORY_OFFSET, &m);
	return memcmp(slot, want, sizeof(want)) == 0;
}

/*
 * Return true if the disk has been relabeled. Only the identity is compared, because a starting
 * daemon also updates the label, with the cluster's name.
 */
static bool label_replaced(const struct tester *t)
{
	struct qd_label now, old;

	return qd_label_decode(t->area, QD_SLOT_BYTES, &now) != QD_CORRUPT_NONE ||
	       qd_label_decode(t->before, QD_SLOT_BYTES, &old) != QD_CORRUPT_NONE ||
	       now.created_s != old.created_s || memcmp(now.uuid, old.uuid, sizeof(now.uuid)) != 0;
}

/*
 * Compare this read with the previous one to find the nodes that write heartbeats or run a test of
 * their own, and decide whether it is still safe to write.
 */
static void area_check(struct tester *t)
{
	struct disk_test_cycle *c = &t->cycle;
	uint32_t own = t->plan->node_id;
	struct qd_test_marker m;

	for (uint32_t id = 1; id <= t->plan->capacity; id++) {
		if (memcmp(slot_of(t, t->area, id), slot_of(t, t->before, id), QD_HISTORY_OFFSET) !=
		    0)
			c->heartbeating |= qd_bit(id);
		if (id != own && marker_changed(t, id, &m)) {
			c->tests |= qd_bit(id);
			c->seen_by |= own && qd_has(m.sees, own) ? qd_bit(id) : 0;
		}
	}
	if (c->stop != DISK_TEST_WROTE)
		return;
	if (label_replaced(t))
		c->stop = DISK_TEST_RELABELED;
	else if (c->heartbeating || memcmp(t->area, t->before, QD_HISTORY_OFFSET) != 0)
		c->stop = DISK_TEST_HEARTBEATS_SEEN;
	else if (!slot_is_ours(t))
		c->stop = DISK_TEST_DUPLICATE_ID;
	if (c->stop == DISK_TEST_DUPLICATE_ID &&
	    qd_test_marker_get(slot_of(t, t->area, own) + QD_HISTORY_OFFSET, &m))
		memcpy(c->duplicate_host, m.host, sizeof(c->duplicate_host));
	qd_text_clean(c->duplicate_host); /* any machine with access to the disk can choose it */
}

/* Time a read of the size that a daemon uses, then read all slots to observe every node. */
static bool area_read(struct tester *t)
{
	struct disk_test_cycle *c = &t->cycle;
	uint64_t start_us = clock_now_us();

	c->read_error = device_read(&t->device, 0, t->area,
				    (size_t)t->plan->slot_size * (t->plan->timed_slots + 1));
	c->read_us = c->read_error ? 0 : took_us(start_us);
	if (c->read_error == 0)
		c->read_error = device_read(&t->device, 0, t->area, t->size);
	return c->read_error == 0;
}

static void slot_write(struct tester *t, const uint8_t *slot)
{
	uint64_t start_us = clock_now_us();
	int error = device_write(&t->device, (uint64_t)t->plan->node_id * t->plan->slot_size, slot,
				 QD_SLOT_BYTES);

	t->cycle.write_error = error;
	t->cycle.write_us = error ? 0 : took_us(start_us);
}

static void marker_write(struct tester *t)
{
	uint8_t slot[QD_SLOT_BYTES];

	t->marker.count++;
	t->marker.sees = t->cycle.tests;
	t->marked = true;
	memcpy(slot, t->original, sizeof(slot));
	qd_test_marker_put(slot + QD_HISTORY_OFFSET, &t->marker);
	slot_write(t, slot);
}

static void cycle_run(struct tester *t)
{
	uint8_t *old = t->before;
	bool watched = clock_now_us() / 1000 - t->start_ms >= t->plan->watch_ms;

	t->cycle.write_us = 0;
	t->cycle.write_error = 0;
	if (!area_read(t))
		return;
	area_check(t);
	t->before = t->area;
	t->area = old;
	if (t->cycle.stop == DISK_TEST_WROTE && watched)
		marker_write(t);
}

/* Restore the original contents of the slot, provided that writing is still safe. */
static void tester_end(struct tester *t)
{
	if (!t->marked || t->cycle.stop != DISK_TEST_WROTE || !area_read(t))
		return;
	area_check(t);
	if (t->cycle.stop == DISK_TEST_WROTE)
		slot_write(t, t->original);
}

/*
 * Return true if the device is claimed exclusively, for example by a daemon or a mounted file
 * system. The test releases its own claim at once, so that a starting qdiskd finds the device free.
 */
static bool device_held(const char *path)
{
	int fd = nfs_open(path, O_RDONLY | O_EXCL);
	bool held = fd == -EBUSY;

	fd_close(&fd);
	return held;
}

static void tester_open(struct tester *t)
{
	const struct disk_test_plan *plan = t->plan;
	struct disk_test_cycle *c = &t->cycle;

	c->stop = plan->stop != DISK_TEST_WROTE ? plan->stop
		  : device_held(plan->path)	? DISK_TEST_BUSY
						: DISK_TEST_WROTE;
	if (c->stop == DISK_TEST_WROTE) {
		c->write_error = device_open(plan->path, DEVICE_WRITE, &t->device);
		if (c->write_error)
			c->stop = DISK_TEST_READ_ONLY;
	}
	if (c->stop != DISK_TEST_WROTE)
		c->read_error = device_open(plan->path, DEVICE_READ, &t->device);
	t->size = (size_t)plan->slot_size *
		  ((plan->capacity > plan->timed_slots ? plan->capacity : plan->timed_slots) + 1);
	t->area = calloc(1, t->size);
	t->before = calloc(1, t->size);
	t->original = calloc(1, QD_SLOT_BYTES);
	if (!t->area || !t->before || !t->original)
		c->read_error = -ENOMEM;
	if (c->read_error == 0)
		c->read_error = device_read(&t->device, 0, t->before, t->size);
	if (c->read_error == 0)
		memcpy(t->original, slot_of(t, t->before, plan->node_id), QD_SLOT_BYTES);
}

/*
 * Block the termination signals. They are accepted only between cycles, so no cycle is cut short.
 */
static void signals_block(sigset_t *ret_ending)
{
	(void)sigemptyset(ret_ending); /* these cannot fail */
	(void)sigaddset(ret_ending, SIGINT);
	(void)sigaddset(ret_ending, SIGTERM);
	(void)sigaddset(ret_ending, SIGHUP);
	(void)sigprocmask(SIG_BLOCK, ret_ending, NULL);
	(void)signal(SIGPIPE, SIG_IGN);
	(void)prctl(PR_SET_PDEATHSIG, SIGTERM);
}

/*
 * Send the cycle's result to the parent. It is smaller than PIPE_BUF, so the write is atomic. An
 * error only means that the parent has stopped reading.
 */
static void cycle_report(const struct tester *t, int fd)
{
	(void)!write(fd, &t->cycle, sizeof(t->cycle));
}

static void tester_run(int fd, const void *arg)
{
	struct tester t = { .plan = arg,
			    .device = { .fd = -1 },
			    .start_ms = clock_now_us() / 1000 };
	const struct timespec pause = { .tv_sec = (time_t)(t.plan->pause_ms / 1000),
					.tv_nsec = (long)(t.plan->pause_ms % 1000) * 1000000 };
	sigset_t ending;

	signals_block(&ending);
	while (t.marker.run == 0 && getrandom(&t.marker.run, sizeof(t.marker.run), 0) > 0)
		;
	if (gethostname(t.marker.host, sizeof(t.marker.host)) < 0 && errno != ENAMETOOLONG)
		t.marker.host[0] = '\0';
	t.marker.host[sizeof(t.marker.host) - 1] = '\0';
	tester_open(&t);
	cycle_report(&t, fd);
	while (t.cycle.read_error != -ENOMEM && t.device.fd >= 0 &&
	       sigtimedwait(&ending, NULL, &pause) < 0) {
		cycle_run(&t);
		cycle_report(&t, fd);
	}
	tester_end(&t);
}

/* ---- The caller ---- */

int disk_test_start(struct disk_test *t, const struct disk_test_plan *plan)
{
	int error = child_set_open(&t->child);

	if (error == 0)
		error = child_set_spawn(&t->child, tester_run, plan);
	fd_close(&t->child.write_fd); /* so that the pipe reports EOF when the child exits */
	return error;
}

int disk_test_next(const struct disk_test *t, int wait_ms, struct disk_test_cycle *ret)
{
	struct pollfd p = { .fd = t->child.read_fd, .events = POLLIN };
	int n = poll(&p, 1, wait_ms);
	ssize_t got;

	if (n <= 0)
		return n < 0 ? -errno : 0;
	got = read(t->child.read_fd, ret, sizeof(*ret)); /* the child writes it atomically */
	return got == (ssize_t)sizeof(*ret) ? 1 : got < 0 ? -errno : -EPIPE;
}

bool disk_test_stop(struct disk_test *t, unsigned wait_ms)
{
	struct disk_test_cycle last;
	bool ended = t->child.count == 0;

	if (!ended) {
		(void)kill(t->child.pid[0], SIGTERM); /* may fail if it has just exited */
		while (!ended) {
			int n = disk_test_next(t, (int)wait_ms, &last);

			ended = n == -EPIPE;
			if (n == 0)
				break;
		}
	}
	child_set_close(&t->child);
	return ended;
}
