/* SPDX-License-Identifier: BSD-3-Clause */
/* Find out whether the block devices that hold the data of services can still be read. */
#ifndef QD_DISK_DATA_DISKS_H
#define QD_DISK_DATA_DISKS_H

#include "discover.h"
#include "qd_config.h"
#include "qd_storage.h"

/** The most devices in a set. Further ones are ignored. */
#define DATA_DISKS_MAX 256u

/** A set of block devices. Begin with `count` 0. No function that adds to it opens a device. */
struct data_disks {
	const char *mounts; /* "/proc/self/mountinfo", or another file in tests */
	unsigned count;
	char path[DATA_DISKS_MAX][QD_PATH_LEN];
	dev_t mirror
		[DATA_DISKS_MAX]; /* devices that share a number other than 0 replace each other */
};

/** Add the block devices in a list of paths that are separated by spaces. Anything else is ignored,
 * and so are paths outside /dev, because even their lookup could hang. */
void data_disks_add(struct data_disks *set, const char *paths);

/** Add `volume` of an LVM volume group if it is active. If `volume` is NULL, add all active volumes
 * except those that fail on healthy storage; see data_sys_volume_shows_loss(). */
void data_disks_add_group(struct data_disks *set, const char *group, const char *volume);

/**
 * Add the devices of the file system on a directory, even those that have vanished. This takes up to
 * a second if the lookup of the directory hangs.
 *
 * @return false if nothing is mounted there
 */
bool data_disks_add_mount(struct data_disks *set, const char *directory);

/**
 * Read the first block of each device with direct I/O, in child processes. At most one process per
 * device stays behind in the kernel, however often this is called; see child_lock_device(). A mirror
 * hangs if one of its devices does, but fails only if all do.
 *
 * @param limit_ms       a read that takes longer hangs. The function returns soon after that time.
 * @param[out] ret_path  a device that is in the worst state, which belongs to `set`; "" if none is lost
 * @return the worst enum qd_storage of any device, or a negative errno if they could not be read
 */
int data_disks_read(const struct data_disks *set, int limit_ms, const char **ret_path);

#endif
