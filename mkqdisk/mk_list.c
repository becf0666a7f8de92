/* SPDX-License-Identifier: BSD-3-Clause */
/* mkqdisk -L and -f: list quorum disks. */
#include <endian.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "io/disk/identity.h"
#include "mkqdisk.h"

static void disk_print(const struct mk_options *o, const struct discover_disk *disk,
		       const struct discover_paths *paths)
{
	struct qd_label label = disk->probe.label;
	char created[MK_TIME_MAX], uuid[DISCOVER_UUID_MAX];

	mk_time_text(label.created_s, created);
	for (unsigned i = 0; i < paths->count; i++)
		printf("%s:\n", paths->path[i]);
	if (paths->count == 0)
		printf("%s:\n", disk->path);
	printf("\tMagic:                %08x\n"
	       "\tLabel:                %s\n"
	       "\tCreated:              %s\n"
	       "\tHost:                 %s\n"
	       "\tKernel Sector Size:   %u\n"
	       "\tRecorded Sector Size: %u\n",
	       QD_MAGIC_LABEL, label.name, created, label.host, disk->probe.sector_size,
	       label.sector_size);
	discover_uuid_text(label.uuid, uuid);
	if (o->debug && label.has_ext) /* only with -d: scripts for CMAN parse the plain list */
		printf("\tUUID:                 %s\n", uuid);
	putchar('\n');
}

static void block_print(const struct qd_block *b, const struct qd_latencies *l)
{
	char when[MK_TIME_MAX];

	mk_time_text(b->wall_s, when);
	fprintf(stderr,
		"Status block for node %u\n"
		"\tLast updated by node %u\n"
		"\tLast updated on %s\n"
		"\tState: %s\n"
		"\tFlags: %04x\n"
		"\tScore: %u/%u\n"
		"\tAverage Cycle speed: %" PRIu64 ".%06" PRIu64 " seconds\n"
		"\tLast Cycle speed: %" PRIu64 ".%06" PRIu64 " seconds\n"
		"\tIncarnation: %016" PRIx64 "\n",
		b->node_id, b->writer_id, when, qd_state_text(b->state), b->flags, b->score,
		b->score_max, l->average_us / 1000000, l->average_us % 1000000,
		l->last_us / 1000000, l->last_us % 1000000, be64toh(b->incarnation));
}

/*
 * Print each status block whose state is not "none". A corrupt block is reported and does not
 * affect the others.
 */
static void blocks_print(const struct discover_disk *disk)
{
	static uint8_t bytes[(QD_NODE_MAX + 1) * QD_SLOT_BYTES];
	static struct qd_slot slots[QD_NODE_MAX]; /* large */
	const uint32_t capacity = qd_label_capacity(&disk->probe.label);
	const size_t size = (size_t)(capacity + 1) * QD_SLOT_BYTES;
	int error = size <= disk->probe.size ? discover_read(disk->path, 0, bytes, size) : -ENOSPC;

	if (error < 0)
		mk_warn("%s: cannot read the status blocks: %s", disk->path, device_error(-error));
	else
		qd_slots_decode_for_display(&bytes[QD_SLOT_BYTES], capacity, slots);
	for (uint32_t id = 1; error == 0 && id <= capacity; id++) {
		const uint8_t *slot = &bytes[id * QD_SLOT_BYTES];
		const struct qd_latencies latencies = qd_block_latencies(slot);
		struct qd_block block;
		enum qd_corrupt reason = qd_block_decode(slot, QD_SLOT_BYTES, id, &block);

		if (reason != QD_CORRUPT_NONE)
			mk_warn("%s: status block of node %u: %s", disk->path, id,
				qd_corrupt_text(reason));
		else if (slots[id - 1].block.state != QD_STATE_NONE)
			block_print(&slots[id - 1].block, &latencies);
	}
}

static void disks_print(const struct mk_options *o, const struct discover_list *list)
{
	static struct discover_paths paths[DISCOVER_DISKS_MAX]; /* large */

	if (list->count > 0)
		discover_paths(&o->roots, list, paths);
	for (unsigned i = 0; i < list->count; i++) {
		disk_print(o, &list->disk[i], &paths[i]);
		if (o->debug >= MK_DEBUG_STATUS)
			blocks_print(&list->disk[i]);
	}
}

/* Return true if the error means that the scan worked, but did not find exactly one disk. */
static bool is_match_count_error(int error)
{
	return error == -ENODEV || error == -ENOTUNIQ || error == -EEXIST || error == -EMLINK;
}

int mk_list(const struct mk_options *o)
{
	static struct discover_list all, *const list = &all; /* large */
	int error = o->find ? discover_by_label(&o->roots, o->find, list)
			    : discover_scan(&o->roots, /* label */ NULL, list);
	char reason[DISCOVER_REASON_MAX];

	if (error == 0 && o->device)
		discover_add_file(o->device, o->find, list);
	else if (error == 0)
		disk_identity_add_file(o->find, list);
	if (error == 0 && o->find)
		error = discover_single(list);
	if (error < 0 && !(o->find && is_match_count_error(error)))
		return mk_warn("cannot list the block devices from %s: %s",
			       o->roots.partitions ? o->roots.partitions : "/proc/partitions",
			       device_error(-error));
	disks_print(o, list);
	for (unsigned i = 0; i < list->skip_count; i++)
		mk_warn("%s; not listed", list->skip[i]);
	if (error < 0) {
		discover_explain(error, o->find, list, reason, sizeof(reason));
		mk_warn("%s", reason);
	}
	if (list->denied > 0)
		mk_warn("%u block device(s) could not be searched: permission denied; run as root",
			list->denied);
	else if (!o->find && list->count == 0)
		mk_warn("no quorum disk found");
	if (list->more > 0)
		mk_warn("the list is too long; %u more devices are not shown", list->more);
	return list->count > 0 ? 0 : MK_EXIT_REFUSED;
}
