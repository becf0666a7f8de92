/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Disk test: repeatedly read all slots and write one, as qdiskd would, and measure the latency.
 *
 * The I/O runs in a child process, so a hung disk only makes the caller time out.
 *
 * The test writes only to the slot of the given node, and changes only the test marker in that
 * slot's cycle history (qd_history.h), which daemons do not read. The status block therefore stays
 * intact, even if the test is killed. The test reads all slots before each write. It stops writing
 * permanently as soon as the label or any status block changes, or its own slot contains data that
 * it did not write. Otherwise it removes its marker when it finishes.
 */
#ifndef QD_DISK_DISK_TEST_H
#define QD_DISK_DISK_TEST_H

#include "discover_child.h"
#include "core/check/disk_report.h"
#include "qd_history.h"

/** Parameters of a disk test. */
struct disk_test_plan {
	const char *path;
	uint32_t slot_size; /* bytes */
	/* Number of node slots according to the label; 0 if there is no label, in which case
	 * changes on the disk are not interpreted as heartbeats. */
	uint32_t capacity;
	uint32_t timed_slots;	  /* node slots that the timed read covers, after the label */
	enum disk_test_stop stop; /* DISK_TEST_WROTE, or the reason why the test is read-only */
	uint32_t node_id;	  /* node whose slot is written */
	uint32_t pause_ms;	  /* delay between cycles */
	uint32_t watch_ms;	  /* initial read-only period, to detect running daemons */
};

/** The result of one test cycle. */
struct disk_test_cycle {
	int read_error, write_error; /* 0 or negative errno */
	uint32_t read_us, write_us;  /* latency; 0 if the operation failed or was not attempted */
	enum disk_test_stop stop; /* DISK_TEST_WROTE, or the reason why the test no longer writes */
	qd_mask heartbeating;	  /* nodes that have written heartbeats since the test started */
	qd_mask tests;		  /* other nodes that were seen testing the same disk */
	qd_mask seen_by;	  /* those of `tests` that have seen this node's writes */
	char duplicate_host
		[QD_TEST_MARKER_HOST_LEN]; /* with DISK_TEST_DUPLICATE_ID: the other host that writes this slot */
};

/** A running disk test. */
struct disk_test {
	struct child_set child;
};

/** Start the test. Returns 0 or a negative errno. Call disk_test_stop() in either case. */
int disk_test_start(struct disk_test *t, const struct disk_test_plan *plan);

/**
 * Wait up to `wait_ms` for the result of the next cycle.
 *
 * @return 1 if *ret was filled in, 0 on timeout, -EPIPE if the child has exited, -EINTR, or another
 *         negative errno
 */
int disk_test_next(const struct disk_test *t, int wait_ms, struct disk_test_cycle *ret);

/**
 * Stop the test and let the child remove its marker. A child that does not respond within `wait_ms`
 * is sent SIGKILL and abandoned.
 *
 * @return false if the child hung
 */
bool disk_test_stop(struct disk_test *t, unsigned wait_ms);

#endif
