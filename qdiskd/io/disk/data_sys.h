/* SPDX-License-Identifier: BSD-3-Clause */
/* What /sys says about the devices of services. Nothing here blocks. Private to data_disks.c. */
#ifndef QD_DISK_DATA_SYS_H
#define QD_DISK_DATA_SYS_H

#include <stdbool.h>
#include <sys/types.h>

#include "discover.h"

/** Build the present path of a block device in /dev, which need not have that file. Return false if
 * the kernel has no such device. */
bool data_sys_path(dev_t device, char ret_path[DISCOVER_PATH_MAX]);

/**
 * Return true if a failed read of this logical volume shows that its storage is lost. That is not so
 * for a snapshot, which fails every read once it has overflowed or while it is merged, for a
 * volume that was activated without its first physical volume, or for a device that does not exist.
 */
bool data_sys_volume_shows_loss(dev_t volume);

#endif
