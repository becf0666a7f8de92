/* SPDX-License-Identifier: BSD-3-Clause */
/* Recognize block devices on which the nodes would not see each other's writes.
 *
 * mkqdisk, qdiskd and qdisk-tool all use this one check. See qdisk-storage(7). */
#ifndef QD_DISK_KIND_H
#define QD_DISK_KIND_H

#include <sys/types.h>

#include "core/check/config_check.h"

/**
 * Classify a block device and every device below it.
 *
 * A partition, a logical volume or a multipath map is only as suitable as the devices that it is
 * built on. The function reads sysfs and the mount table only, so it does not block on a device
 * or a file server that has stopped responding. It cannot see replication inside a storage array
 * or a hypervisor.
 *
 * @param rdev  device number of the block device
 * @return the first unsuitable kind that was found, or CHECK_DISK if none was found
 */
enum check_kind device_kind(dev_t rdev);

#endif
