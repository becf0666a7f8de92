/* SPDX-License-Identifier: BSD-3-Clause */
/* Lookup of a quorum disk by its label, and messages for discovery errors; see discover.h. */
#include <errno.h>
#include <string.h>

#include "discover.h"

#define add qd_text_add

bool discover_label_matches(const char *stored, const char *wanted)
{
	if (strcmp(stored, wanted) == 0)
		return true;
	return strlen(wanted) > QD_LABEL_WRITE_MAX && strlen(stored) == QD_LABEL_WRITE_MAX &&
	       strncmp(stored, wanted, QD_LABEL_WRITE_MAX) == 0;
}

/*
 * Remove the individual paths of any LUN whose multipath map is also in the list. At boot,
 * multipathd builds the map from the first path and adds the others a moment later, so a scan can
 * see both.
 */
static void paths_of_maps_drop(const struct discover_roots *roots, struct discover_list *list)
{
	for (unsigned i = list->count; i-- > 0;) {
		struct discover_disk *disk = &list->disk[i];
		bool has_map = false;

		for (unsigned k = 0; k < list->count && disk->wwid[0]; k++)
			has_map |= strcmp(list->disk[k].wwid, disk->wwid) == 0 &&
				   discover_mapped(roots, list->disk[k].probe.rdev);
		if (has_map && !discover_mapped(roots, disk->probe.rdev))
			memmove(disk, disk + 1, (--list->count - i) * sizeof(*disk));
	}
}

int discover_by_label(const struct discover_roots *roots, const char *label,
		      struct discover_list *ret_list)
{
	const int error = discover_scan(roots, label, ret_list);

	if (error < 0)
		return error;
	for (unsigned i = 0; i < ret_list->count; i++)
		discover_id(roots, ret_list->disk[i].probe.rdev, ret_list->disk[i].wwid);
	paths_of_maps_drop(roots, ret_list);
	return 0;
}

int discover_single(const struct discover_list *list)
{
	const struct discover_disk *first = &list->disk[0];

	if (list->count == 0)
		return -ENODEV;
	for (unsigned i = 1; i < list->count; i++) {
		if (!qd_label_same_disk(&first->probe.label, &list->disk[i].probe.label))
			return -ENOTUNIQ;
	}
	for (unsigned i = 1; i < list->count; i++) {
		if (strcmp(first->wwid, list->disk[i].wwid) != 0)
			return -EEXIST;
	}
	return list->count == 1 ? 0 : -EMLINK;
}

/* ---- Explaining errors ---- */

void discover_uuid_text(const uint8_t uuid[QD_UUID_LEN], char ret_text[DISCOVER_UUID_MAX])
{
	ret_text[0] = '\0';
	for (unsigned i = 0; i < QD_UUID_LEN; i++)
		add(ret_text, DISCOVER_UUID_MAX, "%02x%s", uuid[i],
		    i == 3 || i == 5 || i == 7 || i == 9 ? "-" : "");
}

static void add_disks(char *text, size_t size, const struct discover_list *list, unsigned first,
		      unsigned count, bool with_uuid)
{
	char uuid[DISCOVER_UUID_MAX];

	for (unsigned i = first; i < first + count; i++) {
		const struct qd_label *label = &list->disk[i].probe.label;

		add(text, size, "%s%s", i > first ? ", " : "", list->disk[i].path);
		if (!with_uuid)
			continue;
		discover_uuid_text(label->uuid, uuid);
		add(text, size, " (%s%s, created by '%s')", label->has_ext ? "UUID " : "no UUID",
		    label->has_ext ? uuid : "", label->host);
	}
}

void discover_disks_text(const struct discover_list *list, unsigned first, unsigned count,
			 char *ret_text, size_t size)
{
	ret_text[0] = '\0';
	add_disks(ret_text, size, list, first, count, /* with_uuid */ true);
}

void discover_probe_text(const char *path, const struct discover_probe *p, char *ret_text,
			 size_t size)
{
	const char *file_problem = nfs_problem(p->mount.verdict, -p->error);

	ret_text[0] = '\0';
	if (file_problem) {
		add(ret_text, size, "%s %s", path, file_problem);
		return;
	}
	switch (-p->error) {
	case ENOTBLK:
		add(ret_text, size,
		    "%s is not a block device; a quorum disk needs a shared block device or a file on NFS",
		    path);
		break;
	case ENOSPC:
		add(ret_text, size,
		    "%s is too small: it has %llu bytes, but a quorum disk needs at least %llu",
		    path, (unsigned long long)p->size,
		    (unsigned long long)device_size_min(p->sector_size));
		break;
	case EMEDIUMTYPE:
		add(ret_text, size, "%s has sectors of %u bytes; at most %u are supported", path,
		    p->sector_size, QD_SECTOR_MAX);
		break;
	case ETIMEDOUT:
		add(ret_text, size,
		    "%s did not respond within %u ms; check the storage and the paths to it", path,
		    (unsigned)DISCOVER_DEADLINE_MS);
		break;
	case EACCES:
	case EPERM:
		add(ret_text, size, "%s cannot be opened: %s; run as root", path,
		    device_error(-p->error));
		break;
	default:
		add(ret_text, size, "%s cannot be read: %s; check the device name and the storage",
		    path, device_error(-p->error));
		break;
	}
}

void discover_explain(int error, const char *label, const struct discover_list *list,
		      char *ret_text, size_t size)
{
	ret_text[0] = '\0';
	if (error == 0) {
		add(ret_text, size, "label '%s' is on %s", label, list->disk[0].path);
	} else if (error == -ENODEV) {
		add(ret_text, size, "no device has the label '%s'", label);
		for (unsigned i = 0; i < list->skip_count;
		     i++) /* the wanted disk may be one of the skipped devices */
			add(ret_text, size, "; %s", list->skip[i]);
		if (list->nodeless)
			add(ret_text, size,
			    "; %u block device(s) could not be searched because udev has not created "
			    "%s%s",
			    list->nodeless, list->nodeless_path, list->nodeless > 1 ? " ..." : "");
	} else if (error == -EMLINK && list->disk[0].wwid[0]) {
		add(ret_text, size, "label '%s' is on %u paths of one LUN: ", label, list->count);
		add_disks(ret_text, size, list, 0, list->count, false);
		add(ret_text, size, "; use the multipath device");
	} else if (error == -EMLINK || error == -EEXIST) {
		add(ret_text, size, "label '%s' is on %u devices with the same UUID: ", label,
		    list->count);
		add_disks(ret_text, size, list, 0, list->count, false);
		add(ret_text, size,
		    error == -EEXIST ? "; one is a copy, such as a snapshot. Unmap the copy"
				     : "; if they are paths to one LUN, use the multipath device. "
				       "If one is a copy, such as a snapshot, unmap the copy");
	} else if (error == -ENOTUNIQ) {
		add(ret_text, size, "label '%s' is on %u devices: ", label, list->count);
		add_disks(ret_text, size, list, 0, list->count, true);
		add(ret_text, size,
		    "; use a unique label, or configure the quorum disk by device path");
	} else {
		add(ret_text, size, "cannot list the block devices: %s", device_error(-error));
	}
}
