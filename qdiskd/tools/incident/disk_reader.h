/* SPDX-License-Identifier: BSD-3-Clause */
/* Reads the label and the slots of a quorum disk into memory. No running daemon is needed. */
#ifndef QD_INCIDENT_DISK_READER_H
#define QD_INCIDENT_DISK_READER_H

#include "qd_config.h"

/** How long each read may take. A slow disk is a common reason to ask for an explanation. */
#define TOOL_READ_DEADLINE_MS 10000

/** A copy of the beginning of a quorum disk. */
struct tool_area {
	char path[QD_PATH_LEN];
	uint64_t size; /* size of the block device, in bytes */
	struct qd_label label;
	uint32_t slots; /* number of node slots; node IDs range from 1 to this value */
	uint8_t *bytes; /* the label, followed by the slots; each takes QD_SLOT_BYTES */
};

/**
 * Read the label and all slots of a quorum disk. Blocks on disk I/O.
 *
 * @param where     a device path if it starts with '/', otherwise a label
 * @param[out] ret  release it with tool_area_free(), even after an error
 * @return TOOL_OK, or TOOL_DEVICE after printing the reason to standard error
 */
int tool_area_read(const char *where, struct tool_area *ret);

/** Free the buffer that tool_area_read() allocated. Calling this twice is harmless. */
void tool_area_free(struct tool_area *area);

/** Return a node's slot (QD_SLOT_BYTES bytes). `node_id` must be between 1 and area->slots. */
const uint8_t *tool_area_slot(const struct tool_area *area, uint32_t node_id);

/** Return the ID of the node with this name or, failing that, this number; 0 if there is none. */
uint32_t tool_area_node(const struct tool_area *area, const char *node);

/**
 * Scan this host's block devices for a quorum disk, for use when no daemon can name one.
 *
 * @return true if exactly one was found; its path is then in `ret_path`
 */
bool tool_area_find_single(char ret_path[QD_PATH_LEN]);

#endif
