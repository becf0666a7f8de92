/* SPDX-License-Identifier: BSD-3-Clause */
/* Locates the quorum disk and reads its label and slots for qdisk-tool; see disk_reader.h. */
#include "disk_reader.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "io/disk/identity.h"
#include "tools/client/exit_status.h"
#include "tools/client/text.h"

static int failed(const char *where, int error)
{
	return tool_error(TOOL_DEVICE, "%s: %s", where,
			  error == -EACCES || error == -EPERM
				  ? "permission denied; run this command as root"
			  : error == -ETIMEDOUT ? "the quorum disk does not respond"
						: strerror(-error));
}

/* Find the device that has this label. Return an exit code, after printing any error. */
static int label_find(const char *label, char ret_path[QD_PATH_LEN])
{
	static struct discover_list list; /* large */
	const struct disk_identity_name name = { .label = label, .device = "", .cluster = "" };
	struct disk_identity known;
	char why[DISCOVER_REASON_MAX];
	int rc;

	(void)disk_identity_read(DISK_IDENTITY_FILE,
				 &known); /* if this fails, search by label alone */
	rc = disk_identity_find(&known, &name, &list);
	if (rc == -ENODEV) {
		disk_identity_add_file(label, &list);
		rc = discover_single(&list);
	}
	if (rc != 0) {
		disk_identity_explain(rc, &known, &name, &list, why, sizeof(why));
		return tool_error(TOOL_DEVICE, "%s: %s", label, why);
	}
	(void)snprintf(ret_path, QD_PATH_LEN, "%s", list.disk[0].path);
	return TOOL_OK;
}

int tool_area_read(const char *where, struct tool_area *ret)
{
	static struct discover_probe probe; /* large */
	size_t size;
	int rc = TOOL_OK;

	*ret = (struct tool_area){ .bytes = NULL };
	if (where[0] == '/')
		(void)snprintf(ret->path, sizeof(ret->path), "%s", where);
	else
		rc = label_find(where, ret->path);
	if (rc != TOOL_OK)
		return rc;
	rc = discover_probe_label(ret->path, TOOL_READ_DEADLINE_MS, &probe);
	if (rc != 0 || probe.error)
		return failed(ret->path, rc ? rc : probe.error);
	if (probe.corruption != QD_CORRUPT_NONE)
		return tool_error(TOOL_DEVICE, "%s: %s", ret->path,
				  qd_corrupt_text(probe.corruption));
	ret->label = probe.label;
	ret->size = probe.size;
	ret->slots = qd_label_capacity(&probe.label);
	size = (size_t)(1 + ret->slots) * QD_SLOT_BYTES;
	ret->bytes = aligned_alloc(QD_SLOT_BYTES, size);
	if (!ret->bytes)
		return tool_error(TOOL_DEVICE, "%s: %s", ret->path, "out of memory");
	rc = discover_read_within(ret->path, TOOL_READ_DEADLINE_MS, 0, ret->bytes, size);
	return rc == 0 ? TOOL_OK : failed(ret->path, rc);
}

void tool_area_free(struct tool_area *area)
{
	free(area->bytes);
	area->bytes = NULL;
}

const uint8_t *tool_area_slot(const struct tool_area *area, uint32_t node_id)
{
	return area->bytes + (size_t)node_id * QD_SLOT_BYTES;
}

uint32_t tool_area_node(const struct tool_area *area, const char *node)
{
	uint32_t id;

	for (uint32_t i = 1; i <= area->slots; i++) {
		struct qd_block b;

		if (qd_block_decode(tool_area_slot(area, i), QD_SLOT_BYTES, i, &b) ==
			    QD_CORRUPT_NONE &&
		    b.has_ext && strcmp(b.ext.node_name, node) == 0)
			return i;
	}
	return tool_number(node, 1, area->slots, &id) ? id : 0;
}

bool tool_area_find_single(char ret_path[QD_PATH_LEN])
{
	static struct discover_list list; /* large */

	if (discover_scan(NULL, /* label */ NULL, &list) != 0)
		return false;
	disk_identity_add_file(/* label */ NULL, &list);
	if (list.count != 1)
		return false;
	(void)snprintf(ret_path, QD_PATH_LEN, "%s", list.disk[0].path);
	return true;
}
