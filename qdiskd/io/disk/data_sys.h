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

/** The most devices of a btrfs. Further ones are ignored. */
#define DATA_SYS_BTRFS_MAX 32u

/** The devices of a mounted btrfs, including those that have vanished. */
struct data_sys_btrfs {
	bool is_redundant; /* all data survives the loss of one device */
	unsigned count;
	char path[DATA_SYS_BTRFS_MAX][DISCOVER_PATH_MAX];
};

/**
 * Describe the mounted btrfs that a device belongs to. The count is 0 if there is none.
 *
 * @param path, device  the device's file, and its number or 0 if it has vanished
 */
void data_sys_btrfs_find(const char *path, dev_t device, struct data_sys_btrfs *ret);

#endif
