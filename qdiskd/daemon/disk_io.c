/* SPDX-License-Identifier: BSD-3-Clause */
/* Submit the engine's reads and writes to the quorum disk, report their results, and log errors. */
#include "disk_io.h"

#include <errno.h>
#include <syslog.h>

#include "clock.h"
#include "daemon.h"
#include "disk_reopen.h"
#include "eventlog.h"
#include "process.h"
#include "io/system/file.h"
#include "io/system/log.h"

/* Consecutive successes that end a series of errors. Intermittent errors are thus logged once. */
#define HEALTHY_AFTER 64u

static enum qd_io io_of(int result)
{
	return result == 0 ? QD_IO_OK : result == -EAGAIN ? QD_IO_LATE : QD_IO_ERROR;
}

/* ---- Logging ---- */

static void failure_log(const struct daemon *d, bool write, int result, uint32_t bytes)
{
	const char *what = write ? "write" : "read";

	if (d->disk.absent)
		return; /* startup has logged that */
	if (result == -ENODATA && bytes)
		log_line(LOG_ERR,
			 "quorum disk %s: %s failed after %u bytes because the disk has "
			 "shrunk; restore its size on the storage system",
			 d->disk.path, what, bytes);
	else /* ENODATA without any bytes means that the kernel has removed the device */
		log_line(LOG_ERR,
			 "quorum disk %s: %s failed: %s; retrying. Check the path to the "
			 "storage",
			 d->disk.path, what, device_error(result == -ENODATA ? ENXIO : -result));
}

/*
 * Log the start and the end of a series of errors, rather than one line per cycle. A disk that has
 * shrunk is logged separately, because it causes other errors until the kernel learns its new size.
 */
static void health_update(struct daemon *d, bool write, int result, uint32_t bytes)
{
	struct io_health *h = write ? &d->io.writes_health : &d->io.reads_health;

	if (io_of(result) == QD_IO_ERROR) {
		if (h->failures == 0 || h->successes)
			h->since_ms = daemon_now_ms();
		h->error = -result;
		d->snapshot.counts.io_errors++;
		if (h->failures++ == 0 || (result == -ENODATA && !h->shrunk))
			failure_log(d, write, result, bytes);
		h->shrunk |= result == -ENODATA;
		h->successes = 0;
	} else if (io_of(result) == QD_IO_OK && h->failures && ++h->successes == HEALTHY_AFTER) {
		log_line(LOG_NOTICE, "quorum disk %s: %ss are succeeding again after %u failure(s)",
			 d->disk.path, write ? "write" : "read", h->failures);
		*h = (struct io_health){ 0 };
	}
}

/* ---- Submission ---- */

/*
 * Report requests that could not be submitted. This runs from the main loop, because the engine
 * must not be called from within one of its own operations.
 */
static void failures_report(int fd, void *data)
{
	struct daemon *d = data;
	qd_mask slots = d->io.write_failed;
	bool read = d->io.read_failed;

	(void)fd;
	d->io.failure_queued = false;
	d->io.read_failed = false;
	d->io.write_failed = 0;
	if (read)
		qd_engine_read_done(&d->engine, d->io.read_io, NULL, 0);
	for_each_node (id, slots)
		qd_engine_write_done(&d->engine, id, d->io.write_io, 0);
}

static void failure_queue(struct daemon *d, bool write, int result)
{
	health_update(d, write, result, 0);
	if (!d->io.failure_queued)
		loop_later(&d->loop, failures_report, d);
	d->io.failure_queued = true;
}

void disk_io_read(void *ctx, uint32_t slot_count)
{
	struct daemon *d = ctx;
	int rc;

	if (d->reopen.found.found && disk_reopen_apply(d))
		d->io.reads_health = d->io.writes_health = (struct io_health){ 0 };
	rc = d->disk.absent ? -DEVICE_NOT_OPENED : aio_read_slots(d->aio, slot_count);
	if (rc == 0)
		return;
	d->io.read_failed = true;
	d->io.read_io = io_of(rc);
	failure_queue(d, /* write */ false, rc);
}

void disk_io_write(void *ctx, uint32_t slot, const void *bytes, size_t size, bool durable)
{
	struct daemon *d = ctx;
	uint64_t offset = (uint64_t)slot * d->engine.slot_size;
	enum aio_durability how = durable ? AIO_DURABLE : AIO_CACHED;
	int rc;

	if (slot == d->params.node_id)
		rc = aio_write_block(d->aio, offset, bytes, size, how);
	else
		rc = aio_evict(d->aio, offset, bytes, size, how);
	if (rc == 0)
		return;
	d->io.write_failed |= qd_bit(slot);
	d->io.write_io = io_of(rc);
	failure_queue(d, /* write */ true, rc);
}

/* ---- Completion ---- */

/* Return true if this node's slot was last seen without the last block that the node wrote. */
static bool own_slot_is_outdated(const struct qd_state *s)
{
	return s->vote.stale_read_logged || s->own.foreign;
}

static void read_done(struct daemon *d, enum qd_io io, uint32_t latency_us)
{
	const bool was_outdated = own_slot_is_outdated(&d->engine.state);
	const uint8_t *bytes = io == QD_IO_OK ? aio_slots(d->aio) : NULL;

	if (io == QD_IO_OK)
		aio_set_label_verified(d->aio,
				       qd_engine_check_label(&d->engine, bytes) == QD_IO_OK);
	d->reopen.read_failed = io == QD_IO_ERROR;
	qd_engine_read_done(&d->engine, io, bytes, latency_us);
	if (device_is_file(&d->disk.device) && !was_outdated &&
	    own_slot_is_outdated(&d->engine.state))
		log_line(
			LOG_ERR,
			"quorum disk %s may have been rolled back to a snapshot: this node's last write is "
			"gone; writing it again. Never restore the file, and check that the export has the option sync",
			d->disk.path);
}

/* Tell later daemons that the event log has a start from this boot. If that fails, they only leave
 * open whether the machine has rebooted. */
static void note_start_logged(struct daemon *d)
{
	if (!d->events.start_logged)
		(void)file_replace(HAS_LOGGED_FILE, 0600, FILE_NO_SYNC, "", 0);
	d->events.start_logged = true;
}

static void on_io(void *arg, const struct aio_done *done)
{
	struct daemon *d = arg;
	enum qd_io io = io_of(done->result);

	if (eventlog_done(&d->eventlog, done)) {
		if (io == QD_IO_OK)
			note_start_logged(d);
		return;
	}
	if (done->kind != AIO_READ || io != QD_IO_OK)
		health_update(d, done->kind != AIO_READ, done->result, done->bytes);
	if (done->kind == AIO_WRITE && io == QD_IO_OK) {
		d->reopen.incarnation = d->engine.state.own.block.incarnation;
		d->reopen.heartbeat_seq = d->engine.state.own.block.ext.heartbeat_seq;
	}
	if (done->kind == AIO_READ)
		read_done(d, io, done->latency_us);
	else
		qd_engine_write_done(&d->engine, (uint32_t)(done->offset / d->engine.slot_size), io,
				     done->latency_us);
	/* A label mismatch counts as a read error, because this node must not write to the disk. */
	if (done->kind == AIO_READ && io == QD_IO_OK)
		health_update(
			d, /* write */ false,
			d->engine.label_io == QD_IO_LABEL_MISMATCH ? -DEVICE_LABEL_CHANGED : 0, 0);
}

void disk_io_on_event(int fd, void *data)
{
	struct daemon *d = data;

	(void)fd;
	(void)aio_reap(d->aio, on_io, d);
}

bool disk_io_drain(struct daemon *d, uint32_t limit_ms)
{
	const uint64_t end_ms = daemon_now_ms() + limit_ms;

	for (uint64_t now_ms; aio_busy(d->aio) && (now_ms = daemon_now_ms()) < end_ms;)
		(void)aio_wait(d->aio, (uint32_t)(end_ms - now_ms), on_io, d);
	return aio_busy(d->aio) == 0;
}

bool daemon_io_idle(const struct daemon *d)
{
	return qd_engine_idle(&d->engine) && aio_busy(d->aio) == 0;
}
