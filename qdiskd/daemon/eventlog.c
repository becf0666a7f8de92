/*
 * Write this node's events to its event log on the quorum disk.
 *
 * The writes are independent of the cycle, cover one sector at a time, and happen only while the
 * disk responds. No cycle waits for them; a restart or a self-fence waits only for a limited time.
 * Events wait in a queue until they can be written. If the queue is full, they are only counted.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "daemon.h"
#include "disk/discover.h"

#define AGAIN_MS 2000u /* delay before a failed write is retried */

/* ---- Startup ---- */

/* Find the newest event, and load the sector that holds it so that its events are preserved. */
static void newest_find(struct daemon *d, const uint8_t *area)
{
	const uint32_t size = d->lun.device.sector_size;
	struct diary *y = &d->diary;
	struct qd_diary_event e;

	for (uint32_t i = 0; i < QD_DIARY_EVENTS; i++) {
		if (qd_event_decode(area + (size_t)i * QD_EVENT_BYTES, d->lun.label.uuid,
				    d->params.node_id, &e) == QD_EVENT_OK &&
		    e.number > y->number)
			y->number = e.number;
	}
	memcpy(y->sector, area + (size_t)y->number % QD_DIARY_EVENTS * QD_EVENT_BYTES / size * size,
	       size);
}

void diary_open(struct daemon *d)
{
	const uint64_t offset = qd_diary_offset(d->params.node_id);
	uint8_t *area = malloc(QD_DIARY_BYTES);
	int rc = area ? 0 : -ENOMEM;

	if (rc == 0 && !qd_diary_fits(d->lun.device.size, &d->lun.label))
		goto out;
	if (rc == 0)
		rc = discover_read(d->lun.path, offset, area, QD_DIARY_BYTES);
	if (rc == 0) {
		newest_find(d, area);
		d->diary.offset = offset;
	} else {
		start_say(d, "%s: the diary cannot be read, and is not kept: %s", d->lun.path, device_error(-rc));
	}
out:
	free(area);
}

/* ---- Writing ---- */

static uint32_t place_of(uint32_t number)
{
	return number % QD_DIARY_EVENTS * QD_EVENT_BYTES;
}

/*
 * Do not write while other I/O hangs, because this write would hang too. Do not write unless the
 * last read has confirmed the label, because the disk may no longer belong to this cluster.
 */
static bool may_write(const struct daemon *d)
{
	const struct qd_engine *e = &d->engine;

	return e->label_io == QD_IO_OK && !e->reads.late_since_ms && !e->writes.late_since_ms;
}

/* Write the oldest queued event, and as many later ones as belong in the same sector. */
static void write_next(struct daemon *d)
{
	const uint32_t size = d->lun.device.sector_size;
	struct diary *y = &d->diary;
	uint32_t number = y->number + 1 - y->count, sector = place_of(number) / size;

	if (y->count == 0 || y->writing || !may_write(d))
		return;
	if (place_of(number) % size == 0)
		memset(y->sector, 0, size);
	for (; y->writing < y->count && place_of(number) / size == sector; number++, y->writing++)
		memcpy(y->sector + place_of(number) % size, y->queue[number % DIARY_QUEUE],
		       QD_EVENT_BYTES);
	if (aio_evict(d->aio, y->offset + (uint64_t)sector * size, y->sector, size, AIO_CACHED) ==
	    0)
		return;
	y->writing = 0;
	y->again_ms = daemon_now_ms() + AGAIN_MS;
}

bool diary_done(struct daemon *d, const struct aio_done *done)
{
	struct diary *y = &d->diary;

	if (done->kind != AIO_EVICT || done->offset < QD_DIARY_OFFSET)
		return false;
	if (done->result == 0) {
		y->count -= y->writing;
		y->failed = false;
	} else {
		if (!y->failed && done->result != -EAGAIN)
			log_line(LOG_WARNING, "the diary on the quorum disk cannot be written: %s",
				 device_error(-done->result));
		y->failed |= done->result != -EAGAIN;
		y->again_ms = daemon_now_ms() + AGAIN_MS;
	}
	y->writing = 0;
	if (done->result == 0)
		write_next(d);
	return true;
}

void diary_tick(struct daemon *d)
{
	if (d->diary.count && !d->diary.writing && daemon_now_ms() >= d->diary.again_ms)
		write_next(d);
}

void diary_put(struct daemon *d, struct qd_diary_event *event)
{
	struct diary *y = &d->diary;

	if (y->offset == 0)
		return;
	if (y->count == DIARY_QUEUE) {
		y->lost = y->lost < UINT16_MAX ? (uint16_t)(y->lost + 1) : UINT16_MAX;
		return;
	}
	event->number = ++y->number;
	event->lost = y->lost;
	y->lost = 0;
	qd_event_encode(event, d->lun.label.uuid, y->queue[event->number % DIARY_QUEUE]);
	y->count++;
	if (daemon_now_ms() >= y->again_ms)
		write_next(d);
}
