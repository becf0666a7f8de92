/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of how qdiskd/daemon/eventlog.c queues and retries writes. The test completes each write. */
#include <errno.h>
#include <string.h>

#include "../test.h"

#include "daemon/clock.h"
#include "daemon/eventlog.h"
#include "io/disk/discover.h"

#define NODE	 2
#define RETRY_MS 2000

static struct quorum_disk disk;
static struct qd_engine engine;
static struct aio *aio;
static struct eventlog_writer writer;
static uint8_t area[QD_EVENTLOG_BYTES], sector[QD_SECTOR_MAX];
static uint64_t now_ms = 1, in_flight; /* the offset of the write; 0 if there is none */
static int submit_result;

uint64_t daemon_now_ms(void)
{
	return now_ms;
}

int aio_evict(struct aio *a, uint64_t offset, const void *bytes, size_t size,
	      enum aio_durability durability)
{
	(void)a, (void)durability;
	is(in_flight, 0);
	memcpy(sector, bytes, size);
	in_flight = submit_result ? 0 : offset;
	return submit_result;
}

int discover_read(const char *path, uint64_t offset, void *ret_bytes, size_t size)
{
	(void)path, (void)offset;
	memcpy(ret_bytes, area, size);
	return 0;
}

static void complete(int result)
{
	const struct aio_done done = { .kind = AIO_EVICT, .result = result, .offset = in_flight };

	assert_true(in_flight);
	if (result == 0)
		memcpy(area + (in_flight - writer.offset), sector, disk.device.sector_size);
	in_flight = 0;
	assert_true(eventlog_done(&writer, &done));
}

static void put(unsigned count)
{
	while (count-- > 0)
		eventlog_put(&writer, &(struct qd_eventlog_event){ .writer = NODE, .node = NODE });
}

static void tick(uint64_t after_ms)
{
	now_ms += after_ms;
	eventlog_tick(&writer);
}

/* Return true if the event with this number is on the disk, with this count of lost events. */
static bool stored(uint32_t number, unsigned lost)
{
	const uint8_t *bytes = area + (size_t)number % QD_EVENTLOG_EVENTS * QD_EVENT_BYTES;
	struct qd_eventlog_event e;

	return qd_event_decode(bytes, disk.label.uuid, NODE, &e) == QD_EVENT_OK &&
	       e.number == number && e.lost == lost;
}

static void setup(void)
{
	memset(area, 0, sizeof(area));
	memset(&engine, 0, sizeof(engine));
	in_flight = 0;
	submit_result = 0;
	disk.device.sector_size = 4096;
	writer = (struct eventlog_writer){ .target = { &disk, &engine, &aio },
					   .offset = qd_eventlog_offset(NODE) };
}

TEST(full_queue_keeps_the_oldest_events_and_counts_the_others, setup)
{
	put(EVENTLOG_QUEUE + 3);
	while (in_flight)
		complete(0);
	put(1);
	complete(0);
	for (uint32_t number = 1; number <= EVENTLOG_QUEUE; number++)
		assert_true(stored(number, 0));
	assert_true(stored(EVENTLOG_QUEUE + 1, 3));
}

static void store(uint32_t number)
{
	const struct qd_eventlog_event e = { .number = number, .writer = NODE, .node = NODE };

	qd_event_encode(&e, disk.label.uuid,
			area + (size_t)number % QD_EVENTLOG_EVENTS * QD_EVENT_BYTES);
}

TEST(highest_event_number_on_the_disk_does_not_end_the_daemon, setup)
{
	disk.label.has_ext = true;
	disk.device.size = QD_EVENTLOG_END;
	store(7);
	store(UINT32_MAX);
	is(eventlog_open(&writer, writer.target, NODE), 0);
	put(1);
	complete(0);
	assert_true(stored(8, 0));
}

TEST(new_sector_holds_no_copies_of_older_events, setup)
{
	static const uint8_t nothing[QD_EVENT_BYTES];

	put(4096 / QD_EVENT_BYTES);
	while (in_flight)
		complete(0);
	assert_memory_equal(area + 4096 + QD_EVENT_BYTES, nothing, QD_EVENT_BYTES);
}

static void reload_at(uint64_t wall_ms)
{
	eventlog_put(&writer, &(struct qd_eventlog_event){ .writer = NODE,
							   .node = NODE,
							   .name = "reloaded",
							   .wall_ms = wall_ms });
}

static void complete_all(void)
{
	while (in_flight)
		complete(0);
}

static uint64_t stored_wall_ms(uint32_t number)
{
	struct qd_eventlog_event e;

	is(qd_event_decode(area + (size_t)number * QD_EVENT_BYTES, disk.label.uuid, NODE, &e),
	   QD_EVENT_OK);
	return e.wall_ms;
}

/* The reloads find the previous one written, in flight or waiting, at every place in a sector. */
TEST(only_the_first_and_the_last_of_300_reloads_are_kept)
{
	for (uint32_t before = 1; before <= 20; before++) {
		setup();
		put(before);
		for (uint64_t i = 1; i <= 300; i++) {
			reload_at(i);
			if (i % before == 0)
				complete_all();
		}
		put(1);
		complete_all();
		is(writer.number, before + 3);
		for (uint32_t number = 1; number <= writer.number; number++)
			assert_true(stored(number, 0));
		is(stored_wall_ms(before + 1), 1);
		is(stored_wall_ms(before + 2), 300);
	}
}

CASE(reload_after_another_event_replaces_nothing, setup, reload_at(1), reload_at(2), put(1),
     reload_at(3), complete_all(), is(stored_wall_ms(2), 2), is(stored_wall_ms(4), 3))
CASE(reload_after_a_dropped_event_records_the_loss, setup, put(EVENTLOG_QUEUE - 2), reload_at(1),
     reload_at(2), put(1), complete_all(), reload_at(3), reload_at(4), reload_at(5), complete_all(),
     assert_true(stored(EVENTLOG_QUEUE + 1, 1)))

static void write_is_retried_after_a_pause(void)
{
	put(1);
	tick(RETRY_MS - 1);
	is(in_flight, 0);
	tick(1);
	complete(0);
	assert_true(stored(1, 0) && stored(2, 0));
}

CASE(failed_write_is_retried, setup, put(1), complete(-EIO), write_is_retried_after_a_pause())
CASE(rejected_write_is_retried, setup, submit_result = -EAGAIN, put(1), submit_result = 0,
     write_is_retried_after_a_pause())

TEST(events_wait_only_while_the_disk_hangs_or_its_label_is_unverified, setup)
{
	engine.reads.late_since_ms = 1;
	put(1);
	engine.reads.late_since_ms = 0;
	engine.writes.late_since_ms = 1;
	tick(1);
	engine.writes.late_since_ms = 0;
	submit_result = -AIO_UNVERIFIED;
	tick(1);
	is(in_flight, 0);
	submit_result = 0;
	tick(1);
	complete(0);
	assert_true(stored(1, 0));
}

CASE(disk_without_an_event_log_is_not_written, setup, writer.offset = 0, put(1),
     is(writer.count, 0))
CASE(eviction_notice_is_not_mistaken_for_an_event, setup,
     is(eventlog_done(&writer, &(struct aio_done){ .kind = AIO_EVICT, .offset = 4096 }), false))
