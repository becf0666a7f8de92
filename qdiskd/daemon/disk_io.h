/* SPDX-License-Identifier: BSD-3-Clause */
/* Submit the engine's reads and writes to the quorum disk, and report their results. */
#ifndef QD_DAEMON_DISK_IO_H
#define QD_DAEMON_DISK_IO_H

#include "qd_protocol.h"

struct daemon;

/** A series of failed reads or writes, tracked so that only its start and its end are logged. */
struct io_health {
	uint32_t failures;  /* failed requests in this series; 0 if the disk is healthy */
	uint32_t successes; /* consecutive successes since the last failure */
	bool shrunk;	    /* the log has reported that the disk has become smaller */
	int error;	    /* positive errno of the last failure */
	uint64_t since_ms;  /* time of the first failure after the last success */
};

/** The state of the reads and writes of the cycle. All zero is the initial state. */
struct disk_io {
	/* I/O requests that could not be submitted. The main loop reports them later, because the
	 * engine must not be called from within one of its own operations. */
	bool failure_queued, read_failed;
	enum qd_io read_io, write_io;
	qd_mask write_failed; /* one bit for each slot */
	struct io_health reads_health, writes_health;
};

/** Return true if the engine is between two cycles and no I/O is in flight on the quorum disk. */
bool daemon_io_idle(const struct daemon *d);

/**
 * Engine operation: submit a read of the label and of slots 1 to `slot_count`. `ctx` is the struct
 * daemon.
 */
void disk_io_read(void *ctx, uint32_t slot_count);

/**
 * Engine operation: submit a write to the start of a slot. The result, even a failure to submit,
 * reaches the engine later through qd_engine_write_done().
 *
 * @param slot     node ID: this node's for a heartbeat, a CMAN peer's for its eviction
 * @param bytes    `size` bytes, which are copied
 * @param durable  true if the data must reach stable storage, not only the disk's cache
 */
void disk_io_write(void *ctx, uint32_t slot, const void *bytes, size_t size, bool durable);

/** Main loop callback: report completed I/O to the engine or the event log. */
void disk_io_on_event(int fd, void *data);

/** Block for at most `limit_ms` until all disk I/O has completed. Return true if it has. */
bool disk_io_drain(struct daemon *d, uint32_t limit_ms);

#endif
