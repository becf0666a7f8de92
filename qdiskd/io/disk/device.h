/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Synchronous access to the block device or NFS file that holds a quorum disk.
 *
 * This module opens the device, determines its sector size and capacity, and provides blocking I/O
 * for daemon startup, mkqdisk and the helper processes. The daemon's cycle uses the same descriptor
 * with libaio instead; see aio.h.
 */
#ifndef QD_DISK_DEVICE_H
#define QD_DISK_DEVICE_H

#include <errno.h>
#include <sys/types.h>

#include "qd_format.h"

/** Minimum size in slots, as in CMAN's qdiskd: the label, 16 node slots and a spare (72 KiB). */
#define DEVICE_SLOTS_MIN (QD_NODE_MAX_CMAN + 2u)
/** Buffer size for the description of a device's content, in bytes. */
#define DEVICE_CONTENT_MAX 192

/** The errno value that stands for a label that has changed while the daemon runs. */
#define DEVICE_LABEL_CHANGED EREMCHG
/** The errno value that stands for any I/O of a daemon that was started without the disk. */
#define DEVICE_NOT_OPENED EUNATCH

/** Flags for device_open(). */
enum {
	DEVICE_READ = 0,
	DEVICE_WRITE = 1 << 0,
	DEVICE_EXCL = 1 << 1,	    /* -EBUSY if mounted, in use by another device, or swap */
	DEVICE_ALLOW_FILE = 1 << 2, /* also accept a regular file that is not on NFS */
};

/** An open block device or regular file. A file has 512-byte sectors. */
struct qd_device {
	int fd;		      /* opened with O_DIRECT and O_CLOEXEC; -1 if closed */
	uint32_t sector_size; /* logical sector size in bytes, from the kernel */
	uint32_t slot_size;   /* bytes */
	uint64_t size;	      /* bytes */
	dev_t rdev;	      /* device number; 0 for a regular file */
	uint64_t inode;	      /* inode number of a regular file; 0 for a block device */
};

/** Return true if the open device is a regular file. */
static inline bool device_is_file(const struct qd_device *device)
{
	return device->inode != 0;
}

/**
 * Open a device and check that it can hold a quorum disk.
 *
 * Anything other than a block device or a file on a hard NFS mount is rejected before it is opened,
 * because opening can have side effects, such as rewinding a tape. No link on a share is followed.
 * Blocks if the device does not respond.
 *
 * @param flags            DEVICE_READ or DEVICE_WRITE, plus DEVICE_EXCL or DEVICE_ALLOW_FILE
 * @param[out] ret_device  the open device. With -ENOSPC it holds the sizes, and its fd is -1.
 * @return 0, -ENOTBLK, -ENOSPC if the device is too small, -EMEDIUMTYPE if its sectors exceed 4096
 *         bytes, -EROFS, -EBUSY (with DEVICE_EXCL), or the negative errno of nfs_open()
 */
int device_open(const char *path, unsigned flags, struct qd_device *ret_device);

/**
 * Like strerror(), but describe storage errors in storage terms, such as EBADE as a reservation
 * conflict.
 *
 * @param error  a positive errno value
 */
const char *device_error(int error);

/** Close the device. Does nothing if it is already closed. */
void device_close(struct qd_device *device);

/** Return the minimum size, in bytes, of a quorum disk with this sector size. */
uint64_t device_size_min(uint32_t sector_size);

/** Return the number of node slots that fit on an open device (16 to 64), without the spare. */
uint32_t device_capacity(const struct qd_device *device);

/**
 * Read from the device, bypassing the page cache. Blocks. The buffer need not be aligned.
 *
 * `offset` and `size` are in bytes and must be multiples of the sector size.
 *
 * @return 0 or a negative errno. A short read is reported as -EIO.
 */
int device_read(const struct qd_device *device, uint64_t offset, void *ret_bytes, size_t size);

/**
 * Write to the device, with the same constraints as device_read(). The data is not durable until
 * device_flush() has succeeded.
 *
 * @return 0 or a negative errno. A short write is reported as -EIO.
 */
[[nodiscard]] int device_write(const struct qd_device *device, uint64_t offset, const void *bytes,
			       size_t size);

/** Wait until all written data is on the medium. Returns 0 or a negative errno. */
[[nodiscard]] int device_flush(const struct qd_device *device);

/**
 * Read and decode the disk label. Blocks.
 *
 * @param[out] ret_corruption  QD_CORRUPT_NONE, or the reason why the label is invalid
 * @param[out] ret_label       valid only with QD_CORRUPT_NONE
 * @return 0 if the read succeeded, even if the label is invalid; otherwise a negative errno
 */
int device_read_label(const struct qd_device *device, enum qd_corrupt *ret_corruption,
		      struct qd_label *ret_label);

/** What libblkid finds on a device. */
struct device_content {
	bool found;		       /* the device has at least one known signature */
	bool raid_member;	       /* it is a member of a Linux md array */
	char text[DEVICE_CONTENT_MAX]; /* such as "ext4 filesystem, label 'data'", or "" */
};

/**
 * Identify the content of a device with libblkid, which does not recognize quorum disks. Opens the
 * device separately, read-only, and blocks.
 *
 * @return 0 or a negative errno
 */
int device_identify_content(const char *path, struct device_content *ret_content);

/**
 * Erase every signature that libblkid recognizes, including those at the end of the device, such as
 * a backup partition table or an md superblock. Blocks.
 *
 * @return 0 or a negative errno
 */
[[nodiscard]] int device_erase_signatures(const char *path);

#endif
