/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Write this node's events to its event log on the quorum disk.
 *
 * The writes are independent of the cycle, cover one sector at a time, and happen only while the
 * disk responds. No cycle waits for them; a restart or a self-fence waits only for a limited time.
 * Events wait in a queue until they can be written. If the queue is full, they are only counted.
 */
#include "eventlog.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "clock.h"
#include "io/disk/discover.h"
#include "io/system/log.h"

#define RETRY_MS 2000u /* delay before a failed write is retried */

/* No daemon counts this far. Continuing from a higher number could wrap to 0, which is invalid. */
#define NUMBER_MAX (UINT32_MAX / 2)

/* ---- Startup ---- */

/* Find the newest event, and load the sector that holds it so that its events are preserved. */
static void find_newest(struct eventlog_writer *writer, uint32_t node_id, const uint8_t *area)
{
	const uint32_t size = writer->target.disk->device.sector_size;
	struct qd_eventlog_event e;

	for (uint32_t i = 0; i < QD_EVENTLOG_EVENTS; i++) {
		if (qd_event_decode(area + (size_t)i * QD_EVENT_BYTES,
				    writer->target.disk->label.uuid, node_id, &e) == QD_EVENT_OK &&
		    e.number > writer->number && e.number <= NUMBER_MAX)
			writer->number = e.number;
	}
	memcpy(writer->sector,
	       area + (size_t)writer->number % QD_EVENTLOG_EVENTS * QD_EVENT_BYTES / size * size,
	       size);
}

int eventlog_open(struct eventlog_writer *writer, struct eventlog_target target, uint32_t node_id)
{
	const uint64_t offset = qd_eventlog_offset(node_id);
	uint8_t *area = malloc(QD_EVENTLOG_BYTES);
	int rc = area ? 0 : -ENOMEM;

	writer->target = target;
	if (rc == 0 && !qd_eventlog_fits(target.disk->device.size, &target.disk->label))
		goto out;
	if (rc == 0)
		rc = discover_read(target.disk->path, offset, area, QD_EVENTLOG_BYTES);
	if (rc == 0) {
		find_newest(writer, node_id, area);
		writer->offset = offset;
	}
out:
	free(area);
	return rc;
}

/* ---- Writing ---- */

static uint32_t offset_of(uint32_t number)
{
	return number % QD_EVENTLOG_EVENTS * QD_EVENT_BYTES;
}

/* Do not write while other I/O hangs, because this write would hang too. */
static bool may_write(const struct eventlog_writer *writer)
{
	const struct qd_engine *e = writer->target.engine;

	return !e->reads.late_since_ms && !e->writes.late_since_ms;
}

/* Write the oldest queued event, and as many later ones as belong in the same sector. */
static void write_next(struct eventlog_writer *writer)
{
	const uint32_t size = writer->target.disk->device.sector_size;
	uint32_t number = writer->number + 1 - writer->count, sector = offset_of(number) / size;
	int rc;

	if (writer->count == 0 || writer->writing || !may_write(writer))
		return;
	if (offset_of(number) % size == 0)
		memset(writer->sector, 0, size);
	for (; writer->writing < writer->count && offset_of(number) / size == sector;
	     number++, writer->writing++)
		memcpy(writer->sector + offset_of(number) % size,
		       writer->queue[number % EVENTLOG_QUEUE], QD_EVENT_BYTES);
	rc = aio_evict(*writer->target.aio, writer->offset + (uint64_t)sector * size,
		       writer->sector, size, AIO_CACHED);
	if (rc == 0)
		return;
	writer->writing = 0;
	if (rc != -AIO_UNVERIFIED) /* such a write has not reached the disk, so it needs no pause */
		writer->retry_ms = daemon_now_ms() + RETRY_MS;
}

bool eventlog_done(struct eventlog_writer *writer, const struct aio_done *done)
{
	if (done->kind != AIO_EVICT || done->offset < QD_EVENTLOG_OFFSET)
		return false;
	if (done->result == 0) {
		writer->count -= writer->writing - (writer->replaced ? 1 : 0);
		writer->failed = false;
	} else {
		if (!writer->failed && done->result != -EAGAIN)
			log_line(LOG_WARNING,
				 "cannot write the event log on the quorum disk: %s; retrying",
				 device_error(-done->result));
		writer->failed |= done->result != -EAGAIN;
		writer->retry_ms = daemon_now_ms() + RETRY_MS;
	}
	writer->writing = 0;
	writer->replaced = false;
	if (done->result == 0)
		write_next(writer);
	return true;
}

void eventlog_tick(struct eventlog_writer *writer)
{
	if (writer->count && !writer->writing && daemon_now_ms() >= writer->retry_ms)
		write_next(writer);
}

/* Queue the newest event's entry again, unless it is still waiting. */
static void newest_reopen(struct eventlog_writer *writer)
{
	if (writer->count == 0)
		writer->count = 1;
	else if (writer->count == writer->writing)
		writer->replaced = true;
}

void eventlog_put(struct eventlog_writer *writer, struct qd_eventlog_event *event)
{
	const bool is_reload = strcmp(event->name, "reloaded") == 0;

	if (writer->offset == 0)
		return;
	if (is_reload && writer->reloads == 2) {
		newest_reopen(writer);
	} else if (writer->count == EVENTLOG_QUEUE) {
		writer->lost =
			writer->lost < UINT16_MAX ? (uint16_t)(writer->lost + 1) : UINT16_MAX;
		writer->reloads = 0; /* the next event must record the loss */
		return;
	} else {
		writer->reloads = is_reload ? (uint8_t)(writer->reloads + 1) : 0;
		writer->number++;
		writer->count++;
	}
	event->number = writer->number;
	event->lost = writer->lost;
	writer->lost = 0;
	qd_event_encode(event, writer->target.disk->label.uuid,
			writer->queue[event->number % EVENTLOG_QUEUE]);
	if (daemon_now_ms() >= writer->retry_ms)
		write_next(writer);
}
