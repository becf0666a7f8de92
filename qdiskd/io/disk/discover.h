/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Discovery of quorum disks among the host's block devices.
 *
 * Each candidate is probed read-only in a child process, and the children of a round share a deadline.
 * An unrelated dead device thus delays its round by two seconds but never prevents startup. A child
 * that is stuck in the kernel is sent SIGKILL and abandoned. Until it has exited, a lock keeps the
 * children of all qdisk programs from opening the same device. Children close the descriptors that
 * they inherit.
 */
#ifndef QD_DISK_DISCOVER_H
#define QD_DISK_DISCOVER_H

#include "device.h"
#include "nfs.h"

/** Buffer size for a device path, in bytes. */
#define DISCOVER_PATH_MAX 256
/** Maximum number of quorum disks in a scan result. */
#define DISCOVER_DISKS_MAX 128
/** Maximum number of skipped devices that a scan result describes. */
#define DISCOVER_SKIPS_MAX 32
/** Maximum number of names that discover_paths() returns for one disk. */
#define DISCOVER_PATHS_MAX 64
/** Maximum number of block devices that a scan probes at once. The others follow in further rounds. */
#define DISCOVER_ROUND_MAX 1024
/** How long a device may take to respond. */
#define DISCOVER_DEADLINE_MS 2000
/** Buffer size for an explanation, in bytes. */
#define DISCOVER_REASON_MAX 1024
/** Buffer size for a device identifier, in bytes; see discover_id(). */
#define DISCOVER_ID_MAX 192
/** Buffer size for a formatted UUID, in bytes. */
#define DISCOVER_UUID_MAX 37

/** Overrides for the kernel's paths. A NULL member, or a NULL pointer, selects the default. */
struct discover_roots {
	const char *partitions; /* /proc/partitions */
	const char *dev;	/* /dev */
	const char *sys;	/* /sys */
};

/** The result of probing one device. */
struct discover_probe {
	int error;		    /* 0, -ETIMEDOUT, or the error of device_open() or of a read */
	uint32_t sector_size;	    /* logical sector size in bytes, from the kernel */
	uint64_t size;		    /* in bytes; also valid if `error` is -ENOSPC */
	dev_t rdev;		    /* device number; 0 for a file */
	uint64_t inode;		    /* inode number of a file; 0 for a block device */
	struct nfs_mount mount;	    /* the mount of a file; also valid after an error */
	enum qd_corrupt corruption; /* result of decoding the label */
	struct qd_label label;	    /* valid if `corruption` is QD_CORRUPT_NONE */
	struct device_content content;
};

/** A quorum disk that was found. */
struct discover_disk {
	char path[DISCOVER_PATH_MAX]; /* /dev/NAME, /dev/mapper/NAME or a file */
	char wwid[DISCOVER_ID_MAX];   /* from discover_id(); not set by discover_scan() */
	struct discover_probe probe;
};

/** The result of a scan. It is large, so do not put it on a small stack. */
struct discover_list {
	unsigned count, skip_count; /* number of valid entries in `disk` and `skip` */
	unsigned others;   /* entries after `count` that disk_identity_choose() has ruled out */
	unsigned more;	   /* disks and skipped devices that did not fit */
	unsigned denied;   /* devices that the user has no permission to read */
	unsigned nodeless; /* devices that the kernel lists but that have no node in /dev */
	char nodeless_path[DISCOVER_PATH_MAX]; /* expected path of the first of those */
	struct discover_disk disk[DISCOVER_DISKS_MAX];
	/* Why devices were skipped that an administrator might expect to see, such as "/dev/sdb did
	 * not answer within 2000 ms". The extra element is scratch space for overflow. */
	char skip[DISCOVER_SKIPS_MAX + 1][DISCOVER_PATH_MAX + 128];
};

/**
 * List all quorum disks, in the order of /proc/partitions.
 *
 * Devices that another device holds, such as the paths of a multipath map or the members of an
 * array, are left out. Blocks until the slowest device has responded, for at most
 * DISCOVER_DEADLINE_MS in each round. See mkqdisk(8), option -L.
 *
 * @param label  list only the disks with this label; NULL for all
 * @return 0, or a negative errno if the scan itself failed
 */
int discover_scan(const struct discover_roots *roots, const char *label,
		  struct discover_list *ret_list);

/** Like discover_scan(), but fill in the WWIDs, and leave out the paths of a listed multipath map. */
int discover_by_label(const struct discover_roots *roots, const char *label,
		      struct discover_list *ret_list);

/**
 * Check that a list contains exactly one quorum disk.
 *
 * @retval 0          it does; the disk is list->disk[0]
 * @retval -ENODEV    the list is empty
 * @retval -ENOTUNIQ  it contains different quorum disks
 * @retval -EEXIST    it contains a disk and copies of it (same label, different WWIDs)
 * @retval -EMLINK    it contains several paths to one LUN that have no multipath map
 */
int discover_single(const struct discover_list *list);

/**
 * Describe an error of discover_by_label() or discover_single(): the devices concerned and the
 * remedy. The text is one line, truncated to `size` bytes.
 */
void discover_explain(int error, const char *label, const struct discover_list *list,
		      char *ret_text, size_t size);

/**
 * Format `count` disks, starting at list->disk[first], as "/dev/sdb (UUID ..., created by 'n1'), ...".
 * The text is truncated to `size` bytes.
 */
void discover_disks_text(const struct discover_list *list, unsigned first, unsigned count,
			 char *ret_text, size_t size);

/** Format a UUID in the usual notation, "00112233-4455-...". */
void discover_uuid_text(const uint8_t uuid[QD_UUID_LEN], char ret_text[DISCOVER_UUID_MAX]);

/** Callback of discover_all(). `probe->error` is -ETIMEDOUT if the device did not respond. */
typedef void (*discover_report_fn)(void *arg, const char *path, const struct discover_probe *probe);

/**
 * Probe every device that is large enough for a quorum disk, including those that another device
 * holds, and call `report` for each in the order of /proc/partitions. Blocks like discover_scan().
 *
 * @return 0, or a negative errno if the scan itself failed
 */
int discover_all(const struct discover_roots *roots, discover_report_fn report, void *arg);

/**
 * Return true if the label stored on a disk matches the wanted one. mkqdisk truncates labels to 118
 * characters, so a stored label of that length also matches any longer one that starts with it.
 */
bool discover_label_matches(const char *stored, const char *wanted);

/**
 * Probe one device in a child process. Blocks for at most DISCOVER_DEADLINE_MS.
 *
 * @return 0, or a negative errno if the child could not be started. Errors of the device, including
 *         a timeout, are returned in ret_probe->error.
 */
int discover_probe(const char *path, struct discover_probe *ret_probe);

/**
 * Like discover_probe(), but leave ret_probe->content empty. This is for callers that only read the
 * disk. It succeeds on a disk that is too slow for the many reads of libblkid. Blocks for at most
 * `deadline_ms`.
 */
int discover_probe_label(const char *path, int deadline_ms, struct discover_probe *ret_probe);

/**
 * Explain why a device cannot be a quorum disk. `probe->error` must not be 0. The text is one line,
 * truncated to `size` bytes.
 */
void discover_probe_text(const char *path, const struct discover_probe *probe, char *ret_text,
			 size_t size);

/**
 * Read from a device in a child process. Blocks for at most DISCOVER_DEADLINE_MS. `offset` and
 * `size` are as for device_read().
 *
 * @return 0, -ETIMEDOUT, or another negative errno, such as from device_open() or device_read()
 */
int discover_read(const char *path, uint64_t offset, void *ret_bytes, size_t size);

/** Like discover_read(), but block for at most `deadline_ms`. */
int discover_read_within(const char *path, int deadline_ms, uint64_t offset, void *ret_bytes,
			 size_t size);

/** Get the name, such as "dm-3", of a device stacked on this one. Returns false if none is. */
bool discover_holder(const struct discover_roots *roots, dev_t rdev, char *ret_name, size_t size);

/**
 * Get an identifier of a device that does not depend on its name. Reads only sysfs.
 *
 * The format is "PARTITION:ID", where PARTITION is 0 for a whole disk. ID is:
 *   - the storage's WWID for a disk, each of its paths and its multipath map;
 *   - the device-mapper UUID for any other device-mapper device;
 *   - the backing file for a loop device.
 *
 * @param[out] ret_id  the identifier, or "" if the kernel has none
 */
void discover_id(const struct discover_roots *roots, dev_t rdev, char ret_id[DISCOVER_ID_MAX]);

/**
 * Format the identifier of a quorum disk file, as discover_id() does for a device. It consists of the
 * share and the inode number. Unlike the NFS file handle, these outlast a change of the export's fsid.
 */
void discover_file_id(const struct nfs_mount *mount, uint64_t inode, char ret_id[DISCOVER_ID_MAX]);

/**
 * Add a file to the result of a scan if it is a quorum disk on NFS. If the file cannot be read, record
 * the reason in list->skip. A block device is ignored. Blocks like discover_probe().
 *
 * @param label  the label that the file must have; NULL for any
 */
void discover_add_file(const char *path, const char *label, struct discover_list *list);

/** Return true if this is a device-mapper device. */
bool discover_mapped(const struct discover_roots *roots, dev_t rdev);

/**
 * Find the multipath map of the disk with this discover_id() identifier. Opens no device.
 *
 * @return true if the map exists; only then are the results set
 */
bool discover_map(const struct discover_roots *roots, const char *id, dev_t *ret_rdev,
		  char ret_path[DISCOVER_PATH_MAX]);

/** Like discover_map(), but accept any device that a scan would probe. An empty `id` matches none. */
bool discover_by_id(const struct discover_roots *roots, const char *id,
		    char ret_path[DISCOVER_PATH_MAX]);

/** All names of one device under /dev, including symbolic links, sorted. */
struct discover_paths {
	unsigned count;
	char path[DISCOVER_PATHS_MAX][DISCOVER_PATH_MAX];
};

/**
 * Find all names of the listed disks, in a single walk through /dev. Opens only directories and
 * crosses no mount point.
 *
 * @param[out] ret_paths  an array of list->count elements, in the order of list->disk
 */
void discover_paths(const struct discover_roots *roots, const struct discover_list *list,
		    struct discover_paths *ret_paths);

#endif
