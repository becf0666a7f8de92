/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Helper for the device tests: inspects and manipulates a quorum disk in ways that mkqdisk cannot.
 *
 *   lun_tool decode DEVICE|IMAGE
 *       Print one line for the label and one for each slot.
 *   lun_tool beat DEVICE NODE INTERVAL_MS
 *       Write heartbeats like a running node, until killed.
 *   lun_tool legacy DEVICE NODE
 *       Write one status block without the extension, as CMAN's qdiskd does.
 *   lun_tool cman-master DEVICE NODE INTERVAL_MS
 *       Write the heartbeats of a CMAN master that is alone, and its shutdown record on SIGTERM.
 *   lun_tool hold DEVICE
 *       Open the device with O_EXCL, print "held" and wait for a signal.
 *   lun_tool event DEVICE NODE NUMBER TIME NAME ABOUT TEXT AGE
 *       Add an event about node ABOUT to the event log of NODE. TIME is in ms since the epoch.
 *       AGE is the heartbeat age to record with the event, in ms.
 *   lun_tool record NODE NUMBER TIME NAME ABOUT TEXT AGE
 *       Print such an event as a field of the journal.
 *   lun_tool scan PARTITIONS DEV SYS [LABEL]
 *       Run device discovery with these replacements for /proc/partitions, /dev and /sys.
 *   lun_tool id SYS MAJOR MINOR
 *       Print the identifier of a device according to the sysfs tree SYS.
 */
#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>
#include <time.h>
#include <unistd.h>

#include "io/disk/discover.h"
#include "qd_eventlog.h"

static int fail(const char *what, int error)
{
	fprintf(stderr, "lun_tool: %s: %s\n", what, strerror(-error));
	return 1;
}

static void print_label(const struct qd_device *device)
{
	enum qd_corrupt reason;
	struct qd_label l;
	int error = device_read_label(device, &reason, &l);

	if (error < 0) {
		printf("label: %s\n", strerror(-error));
		return;
	}
	if (reason != QD_CORRUPT_NONE) {
		printf("label: %s\n", qd_corrupt_text(reason));
		return;
	}
	printf("label: name=%s host=%s created=%" PRIu64 " sector=%u ext=%d capacity=%u\n", l.name,
	       l.host, l.created_s, l.sector_size, l.has_ext, qd_label_capacity(&l));
}

/* `shown` is the block as mkqdisk displays it, with any eviction notice applied. */
static void print_block(uint32_t id, const uint8_t *slot, const struct qd_block *shown)
{
	const struct qd_latencies l = qd_block_latencies(slot);
	struct qd_block b;
	uint8_t incarnation[8];
	enum qd_corrupt reason = qd_block_decode(slot, QD_SLOT_BYTES, id, &b);

	if (reason != QD_CORRUPT_NONE) {
		printf("node %u: %s\n", id, qd_corrupt_text(reason));
		return;
	}
	b = *shown;
	memcpy(incarnation, &b.incarnation, 8);
	printf("node %u: upd=%u ts=%" PRIu64 " state=%s fl=%x score=%u/%u ca=%" PRIu64
	       " lc=%" PRIu64 " inc=",
	       id, b.writer_id, b.wall_s, qd_state_text(b.state), b.flags, b.score, b.score_max,
	       l.average_us, l.last_us);
	for (unsigned i = 0; i < 8; i++)
		printf("%02x", incarnation[i]);
	printf(" msg=%d seq=%u arg=%u mask=%" PRIx64 " mm=%" PRIx64 " ext=%d beat=%" PRIu64 "\n",
	       (int)b.message, b.sequence, b.argument, b.online, b.quorate_set, b.has_ext,
	       b.ext.heartbeat_seq);
}

static int decode(const char *path)
{
	static uint8_t bytes[QD_NODE_MAX][QD_SLOT_BYTES]; /* large */
	static struct qd_slot shown[QD_NODE_MAX];
	struct qd_device device;
	int error = device_open(path, DEVICE_ALLOW_FILE, &device);

	if (error < 0)
		return fail(path, error);
	print_label(&device);
	for (uint32_t id = 1; id <= device_capacity(&device); id++) {
		error = device_read(&device, (uint64_t)id * device.slot_size, bytes[id - 1],
				    QD_SLOT_BYTES);
		if (error < 0)
			return fail(path, error);
	}
	qd_slots_decode_for_display(bytes, device_capacity(&device), shown);
	for (uint32_t id = 1; id <= device_capacity(&device); id++)
		print_block(id, bytes[id - 1], &shown[id - 1].block);
	device_close(&device);
	return 0;
}

/* Open the device. On failure, print the reason and exit. */
static struct qd_device open_or_exit(const char *path, unsigned flags)
{
	struct qd_device device;
	int error = device_open(path, flags, &device);

	if (error < 0)
		exit(fail(path, error));
	return device;
}

static int block_put(const struct qd_device *device, const struct qd_block *b)
{
	uint8_t slot[QD_SLOT_BYTES];

	qd_block_encode(b, slot, sizeof(slot));
	return device_write(device, (uint64_t)b->node_id * device->slot_size, slot, sizeof(slot));
}

static struct qd_block block_make(uint32_t node_id)
{
	return (struct qd_block){
		.node_id = node_id,
		.writer_id = node_id,
		.wall_s = (uint64_t)time(NULL),
		.state = QD_STATE_RUN,
		.incarnation = 0x1122334455667788,
	};
}

static int write_heartbeats(const char *path, uint32_t node_id, uint32_t interval_ms)
{
	struct qd_device device = open_or_exit(path, DEVICE_WRITE);
	struct timespec pause = { .tv_sec = interval_ms / 1000,
				  .tv_nsec = (long)(interval_ms % 1000) * 1000000 };
	struct qd_block b = block_make(node_id);

	b.has_ext = true;
	b.ext.interval_ms = interval_ms;
	b.ext.tko = 8;
	(void)snprintf(b.ext.node_name, sizeof(b.ext.node_name), "beater");
	for (;;) {
		int error = block_put(&device, &b);

		if (error < 0)
			return fail(path, error);
		if (b.ext.heartbeat_seq++ == 0)
			printf("beating\n");
		if (fflush(stdout) == EOF)
			return 1;
		(void)nanosleep(&pause, NULL);
	}
}

static int write_cman_block(const char *path, uint32_t node_id)
{
	struct qd_device device = open_or_exit(path, DEVICE_WRITE);
	struct qd_block b = block_make(node_id);
	int error = block_put(&device, &b);

	device_close(&device);
	return error < 0 ? fail(path, error) : 0;
}

static int play_cman_master(const char *path, uint32_t node_id, uint32_t interval_ms)
{
	const struct qd_device device = open_or_exit(path, DEVICE_WRITE);
	const struct timespec pause = { .tv_sec = interval_ms / 1000,
					.tv_nsec = (long)(interval_ms % 1000) * 1000000 };
	struct qd_block b = block_make(node_id);
	sigset_t term;
	int error = 0;

	sigemptyset(&term);
	sigaddset(&term, SIGTERM);
	sigprocmask(SIG_BLOCK, &term, NULL);
	b.state = QD_STATE_MASTER;
	b.online = b.quorate_set = qd_bit(node_id);
	while (error >= 0 && b.state == QD_STATE_MASTER) {
		if (sigtimedwait(&term, NULL, &pause) == SIGTERM) {
			b.state = QD_STATE_NONE;
			b.online = b.quorate_set = 0;
		}
		b.wall_s++; /* CMAN's heartbeat sequence number */
		error = block_put(&device, &b);
	}
	return error < 0 ? fail(path, error) : 0;
}

static int hold(const char *path)
{
	struct qd_device device = open_or_exit(path, DEVICE_EXCL);

	printf("held\n");
	if (fflush(stdout) == EOF)
		return 1;
	(void)pause();
	device_close(&device);
	return 0;
}

static struct qd_eventlog_event event_of(char **argv)
{
	struct qd_eventlog_event e = {
		.writer = (uint8_t)strtoul(argv[0], NULL, 10),
		.number = (uint32_t)strtoul(argv[1], NULL, 10),
		.wall_ms = strtoull(argv[2], NULL, 10),
		.node = (uint8_t)strtoul(argv[4], NULL, 10),
		.level = 4,
		.detail.age_ms = (uint32_t)strtoul(argv[6], NULL, 10),
		.flags = strstr(argv[3], "lost") ? 0 : QD_EVENT_CONNECTED | QD_EVENT_QUORATE,
	};

	(void)snprintf(e.name, sizeof(e.name), "%s", argv[3]);
	(void)snprintf(e.text, sizeof(e.text), "%s", argv[5]);
	return e;
}

static int record(char **argv)
{
	const struct qd_eventlog_event e = event_of(argv);
	char hex[QD_EVENT_HEX_LEN];

	qd_event_to_hex(&e, hex);
	return printf("QDISK_RECORD=%s\n", hex) < 0;
}

static int event(const char *path, char **argv)
{
	struct qd_device device = open_or_exit(path, DEVICE_WRITE);
	const struct qd_eventlog_event e = event_of(argv);
	uint64_t at = qd_eventlog_offset(e.writer) + e.number % QD_EVENTLOG_EVENTS * QD_EVENT_BYTES;
	uint64_t sector = at / device.sector_size * device.sector_size;
	uint8_t bytes[QD_SECTOR_MAX];
	enum qd_corrupt reason;
	struct qd_label label;
	int error = device_read_label(&device, &reason, &label);

	if (error == 0)
		error = device_read(&device, sector, bytes, device.sector_size);
	if (error == 0) {
		qd_event_encode(&e, label.uuid, bytes + (at - sector));
		error = device_write(&device, sector, bytes, device.sector_size);
	}
	device_close(&device);
	return error < 0 ? fail(path, error) : 0;
}

/* Scan with the roots in argv. "-" selects the default for DEV or SYS. */
static int scan(char **argv, const char *label)
{
	static struct discover_list list;
	const struct discover_roots roots = {
		.partitions = argv[0],
		.dev = strcmp(argv[1], "-") == 0 ? NULL : argv[1],
		.sys = strcmp(argv[2], "-") == 0 ? NULL : argv[2],
	};
	char text[DISCOVER_REASON_MAX];
	int error = label ? discover_by_label(&roots, label, &list)
			  : discover_scan(&roots, /* label */ NULL, &list);

	for (unsigned i = 0; i < list.count; i++)
		printf("%s %s\n", list.disk[i].path, list.disk[i].probe.label.name);
	for (unsigned i = 0; i < list.skip_count; i++)
		printf("skipped: %s\n", list.skip[i]);
	if (label && error == 0)
		error = discover_single(&list);
	if (label) {
		discover_explain(error, label, &list, text, sizeof(text));
		printf("%s\n", text);
	}
	return error < 0;
}

int main(int argc, char **argv)
{
	if (argc == 3 && strcmp(argv[1], "decode") == 0)
		return decode(argv[2]);
	if (argc == 3 && strcmp(argv[1], "hold") == 0)
		return hold(argv[2]);
	if (argc == 4 && strcmp(argv[1], "legacy") == 0)
		return write_cman_block(argv[2], (uint32_t)strtoul(argv[3], NULL, 10));
	if (argc == 5 && strcmp(argv[1], "beat") == 0)
		return write_heartbeats(argv[2], (uint32_t)strtoul(argv[3], NULL, 10),
					(uint32_t)strtoul(argv[4], NULL, 10));
	if (argc == 5 && strcmp(argv[1], "cman-master") == 0)
		return play_cman_master(argv[2], (uint32_t)strtoul(argv[3], NULL, 10),
					(uint32_t)strtoul(argv[4], NULL, 10));
	if (argc == 10 && strcmp(argv[1], "event") == 0)
		return event(argv[2], argv + 3);
	if (argc == 9 && strcmp(argv[1], "record") == 0)
		return record(argv + 2);
	if ((argc == 5 || argc == 6) && strcmp(argv[1], "scan") == 0)
		return scan(argv + 2, argv[5]);
	if (argc == 5 && strcmp(argv[1], "id") == 0) {
		char id[DISCOVER_ID_MAX];

		discover_id(&(struct discover_roots){ .sys = argv[2] },
			    makedev((unsigned)atoi(argv[3]), (unsigned)atoi(argv[4])), id);
		return puts(id) == EOF;
	}
	fprintf(stderr,
		"usage: lun_tool decode DEVICE | beat DEVICE NODE INTERVAL_MS | "
		"cman-master DEVICE NODE INTERVAL_MS | "
		"legacy DEVICE NODE | hold DEVICE | event ... | record ... | scan PARTITIONS DEV SYS [LABEL] | id SYS MAJOR MINOR\n");
	return 2;
}
