/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Writes the label and the status blocks of a new quorum disk.
 *
 * The old label is erased first and the new one is written last, so an interrupted mkqdisk leaves a
 * device without a label. Every slot is written in full, with every byte defined, and is then read
 * back, bypassing the page cache.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>
#include <sys/random.h>

#include "io/disk/identity.h"
#include "mkqdisk.h"
#include "qd_eventlog.h"

/* Write a slot and verify it. Return 0, -EILSEQ if it reads back differently, or another -errno. */
static int slot_write(const struct qd_device *device, uint32_t slot, const uint8_t *bytes)
{
	uint8_t back[QD_SLOT_BYTES];
	uint64_t offset = (uint64_t)slot * device->slot_size;
	int error = device_write(device, offset, bytes, QD_SLOT_BYTES);

	if (error == 0)
		error = device_read(device, offset, back, sizeof(back));
	if (error == 0 && memcmp(back, bytes, sizeof(back)) != 0)
		error = -EILSEQ;
	return error;
}

/* Write the label's slot and flush it to the medium. */
static int label_write(const struct qd_device *device, const uint8_t *bytes)
{
	int error = slot_write(device, 0, bytes);

	return error == 0 ? device_flush(device) : error;
}

/*
 * Return true if a write succeeded. Otherwise print the error, with `message` as its description.
 */
static bool written(const struct mk_options *o, int error, const char *message)
{
	if (error < 0)
		mk_warn("%s: %s: %s; labeling is incomplete. Check the storage, then run "
			"mkqdisk again",
			o->device, message,
			error == -EILSEQ ? "the data read back differs from the data written"
					 : device_error(-error));
	return error == 0;
}

static bool blocks_write(const struct mk_options *o, const struct qd_device *device,
			 uint64_t wall_s)
{
	uint8_t bytes[QD_SLOT_BYTES];
	uint32_t capacity = device_capacity(device);
	int error;

	for (uint32_t id = 1; id <= capacity; id++) {
		struct qd_block block = { .node_id = id, .wall_s = wall_s, .state = QD_STATE_NONE };

		if (id <= QD_NODE_MAX_CMAN)
			printf("Initializing status block for node %u...\n", id);
		qd_block_encode(&block, bytes, sizeof(bytes));
		error = slot_write(device, id, bytes);
		if (error < 0)
			printf("Error writing node ID block %u\n", id);
		if (!written(o, error, "cannot write a status block"))
			return false;
	}
	return written(o, device_flush(device), "cannot flush the status blocks");
}

/* Erase the event log, so that no events of an earlier quorum disk remain. */
static bool eventlog_erase(const struct mk_options *o, const struct qd_device *device)
{
	static const uint8_t nothing[QD_EVENTLOG_BYTES];
	int error = 0;

	if (device->size < QD_EVENTLOG_END)
		return true; /* the device is too small for an event log */
	for (uint32_t id = 1; id <= QD_NODE_MAX && error == 0; id++)
		error = device_write(device, qd_eventlog_offset(id), nothing, sizeof(nothing));
	return written(o, error, "cannot erase the event log");
}

/*
 * Record in the label which quorum disks the new one replaces: the one that was on this device, and
 * the one that this node's cluster uses. This tells the other nodes that the new disk does not
 * belong to a different cluster.
 */
static void replaces_fill(const struct discover_probe *before, struct qd_label *label)
{
	struct disk_identity current;
	unsigned n = 0;

	if (before->corruption == QD_CORRUPT_NONE)
		qd_label_identity(&before->label, label->replaces[n++]);
	if (disk_identity_read(DISK_IDENTITY_FILE, &current) < 0)
		mk_warn("cannot read %s, so the new label does not record that it replaces this "
			"node's quorum disk; other nodes may reject it. See qdisk-storage(7)",
			DISK_IDENTITY_FILE);
	if (current.name[0] && !qd_label_replaces(label, current.identity))
		memcpy(label->replaces[n++], current.identity, QD_UUID_LEN);
	/* Add that disk's predecessors: a node that has been off may know only one of those. */
	for (unsigned i = 0; n < QD_REPLACES_MAX; i++)
		memcpy(label->replaces[n++], current.replaces[i], QD_UUID_LEN);
}

/* Make a label with a random UUID as in RFC 4122. */
static int label_make(const struct mk_options *o, const struct qd_device *device,
		      const struct discover_probe *before, uint64_t wall_s, struct qd_label *ret)
{
	*ret = (struct qd_label){ .created_s = wall_s,
				  .sector_size = device->sector_size,
				  .has_ext = true,
				  .capacity = device_capacity(device) };
	(void)snprintf(ret->name, sizeof(ret->name), "%.*s", QD_LABEL_WRITE_MAX, o->label);
	if (gethostname(ret->host, sizeof(ret->host) - 1) < 0)
		return -errno;
	if (getrandom(ret->uuid, sizeof(ret->uuid), 0) != sizeof(ret->uuid))
		return -EIO;
	ret->uuid[6] = (uint8_t)((ret->uuid[6] & 0x0f) | 0x40);
	ret->uuid[8] = (uint8_t)((ret->uuid[8] & 0x3f) | 0x80);
	replaces_fill(before, ret);
	return 0;
}

/* Erase the old label, and then the signatures of any other contents. */
static bool device_prepare(const struct mk_options *o, const struct qd_device *device)
{
	const uint8_t nothing[QD_SLOT_BYTES] = { 0 };
	int error = label_write(device, nothing);

	if (error < 0)
		return !mk_warn("%s: cannot erase the old label: %s", o->device,
				error == -EILSEQ ? "the device did not store the data"
						 : device_error(-error));
	return written(o, device_erase_signatures(o->device), "cannot erase the old signatures");
}

static int device_write_all(const struct mk_options *o, const struct qd_device *device,
			    const struct discover_probe *before)
{
	uint64_t wall_s = (uint64_t)time(NULL);
	uint8_t bytes[QD_SLOT_BYTES];
	struct qd_label label;
	int error = label_make(o, device, before, wall_s, &label);

	if (error < 0)
		return mk_warn("%s: cannot generate a label: %s; nothing was written", o->device,
			       device_error(-error));
	if (!device_prepare(o, device) || !eventlog_erase(o, device) ||
	    !blocks_write(o, device, wall_s))
		return MK_EXIT_REFUSED;
	qd_label_encode(&label, bytes, sizeof(bytes));
	return written(o, label_write(device, bytes), "cannot write the label") ? 0
										: MK_EXIT_REFUSED;
}

int mk_write(const struct mk_options *o, const struct discover_probe *probe)
{
	struct qd_device device = { .fd = -1 };
	int error = device_open(o->device, DEVICE_WRITE | (o->force ? 0 : DEVICE_EXCL), &device);
	int code;

	if (error < 0)
		return mk_warn("%s cannot be opened for writing: %s; nothing was written",
			       o->device, device_error(-error));
	if (device.rdev != probe->rdev || (probe->inode != 0 && device.inode != probe->inode)) {
		code = mk_warn("%s no longer refers to the device that was checked; "
			       "nothing was written; verify the path and try again",
			       o->device);
	} else {
		if (probe->corruption == QD_CORRUPT_NONE)
			printf("Warning: Initializing previously initialized partition\n");
		else if (probe->corruption == QD_BAD_RHCM12)
			printf("Warning: Red Hat Cluster Manager 1.2.x header found\n");
		code = device_write_all(o, &device, probe);
	}
	device_close(&device);
	return code;
}
