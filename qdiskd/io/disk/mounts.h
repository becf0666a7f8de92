/* SPDX-License-Identifier: BSD-3-Clause */
/* Find what is mounted on a directory. Private to data_disks.c. */
#ifndef QD_DISK_MOUNTS_H
#define QD_DISK_MOUNTS_H

#include <stdbool.h>
#include <sys/types.h>

#include "qd_config.h"

/** A mounted file system. */
struct mount {
	bool has_device; /* it lies on a block device */
	dev_t device; /* that device, unless the major number is 0; then only `source` names it */
	char source[QD_PATH_LEN]; /* as it was given to mount(2); "" if it is too long */
};

/**
 * Find the file system on a directory. Of several, this is the uppermost that lies on a block device,
 * if any does.
 *
 * @param table      the path of a file such as /proc/self/mountinfo
 * @param directory  need not be canonical. If the table does not have it as it is, a child process
 *                   resolves it, for which this function waits about a second at most.
 * @return false if nothing is mounted there, or the table or the directory cannot be looked up
 */
bool mount_find(const char *table, const char *directory, struct mount *ret);

#endif
