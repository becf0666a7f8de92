/* SPDX-License-Identifier: BSD-3-Clause */
/* Lookup of device names in /dev and /sys. Private to discover*.c. */
#ifndef QD_DISK_DISCOVER_SYS_H
#define QD_DISK_DISCOVER_SYS_H

#include "discover.h"

/** Return the path of the partitions file: the override in `roots`, or /proc/partitions. */
const char *discover_root_partitions(const struct discover_roots *roots);

/**
 * Build the path of a device that the partitions file lists as `name`: /dev/mapper/MAPPER_NAME for
 * a device-mapper device if that exists, and /dev/NAME otherwise.
 *
 * @return false if the path is too long
 */
bool discover_device_path(const struct discover_roots *roots, dev_t rdev, const char *name,
			  char ret_path[DISCOVER_PATH_MAX]);

#endif
