/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The remembered identity of the cluster's quorum disk.
 *
 * A label name is enough to find the disk but not to trust it. The same name can appear on a
 * guest's virtual disk, on the disk of a test cluster, or on a backup snapshot. Each node therefore
 * records the identity of the disk that it has used, much as ssh records host keys, and checks it
 * at the next start. See qdisk-storage(7), "How nodes identify the disk".
 */
#ifndef QD_DISK_IDENTITY_H
#define QD_DISK_IDENTITY_H

#include "discover.h"
#include "qd_config.h"
#include "io/system/file.h"

/** Directory of the identity file. */
#define DISK_IDENTITY_DIR "/var/lib/qdisk"
/** The file in which the node remembers its quorum disk. */
#define DISK_IDENTITY_FILE DISK_IDENTITY_DIR "/disk"

/** How the configuration specifies the disk: by label or, if `label` is "", by device path. */
struct disk_identity_name {
	const char *label, *device;
	const char *cluster; /* cluster name; "" if unknown */
	const char *uuid;    /* required UUID if no disk is remembered; NULL or "" for any */
};

/** The contents of the identity file. */
struct disk_identity {
	char name[QD_PATH_LEN + 8];    /* such as "label=alpha"; "" if no disk is remembered */
	char cluster[QD_NAME_LEN];     /* cluster name, truncated as in a disk label */
	uint8_t identity[QD_UUID_LEN]; /* from qd_label_identity() */
	/* Identities of the earlier disks that this one replaces; unused entries are zero. */
	uint8_t replaces[QD_REPLACES_MAX][QD_UUID_LEN];
	char wwid[DISCOVER_ID_MAX]; /* from discover_id(); "" if unknown */
	/* What a daemon must know about the label to run without the disk. */
	char label[QD_LABEL_LEN]; /* the label's name; "" if these three members are unknown */
	uint32_t sector_size;	  /* bytes */
	uint32_t capacity;	  /* number of node slots; 0 for a label of CMAN's mkqdisk */
};

/**
 * Read the identity file. If it is missing or an error occurs, the result's `name` is "".
 *
 * @return 0 (also for a missing file), -EBADMSG if it is corrupt, or another negative errno
 */
int disk_identity_read(const char *path, struct disk_identity *ret_known);

/** Replace the identity file atomically. Returns 0 or a negative errno. */
int disk_identity_write(const char *path, enum file_sync sync, const struct disk_identity *known);

/**
 * Rebuild the label of the remembered disk, without its creation time and host. Performs no I/O.
 *
 * @return false if no disk is remembered for this name and cluster, or if the record does not describe
 *         a valid label; the result is then not set
 */
bool disk_identity_label(const struct disk_identity *known, const struct disk_identity_name *name,
			 struct qd_label *ret_label);

/**
 * Return true if a search has failed only because the remembered disk is absent, does not respond or
 * returns I/O errors. Any other disk in its place, and a label that was erased or changed, give
 * false. Blocks like discover_probe().
 *
 * @param error  the result of disk_identity_find(), which has filled in `list`
 */
bool disk_identity_unreachable(int error, const struct disk_identity *known,
			       const struct discover_list *list);

/** Build the record to remember for a disk that was selected under the configured `name`. */
struct disk_identity disk_identity_from_disk(const struct discover_disk *disk,
					     const struct disk_identity_name *name);

/**
 * Select the cluster's quorum disk among the disks that were found under one name. Performs no I/O.
 *
 * @param known         the remembered disk; ignored if it was recorded for another name or cluster
 * @param[in,out] list  the candidates. Those that are ruled out are moved behind the rest and are
 *                      counted in `others` instead of `count`.
 * @retval 0          list->disk[0] is the quorum disk
 * @retval -ENODEV    there is no candidate
 * @retval -ESTALE    no candidate is or replaces the remembered disk, or the disk of name->uuid
 * @retval -ENOTUNIQ  several different disks remain
 * @retval -EEXIST    several copies of one disk remain, or only a copy of the remembered disk
 * @retval -EMLINK    several paths to one LUN remain, without a multipath map
 */
int disk_identity_choose(const struct disk_identity *known, const struct disk_identity_name *name,
			 struct discover_list *list);

/**
 * Search for the configured disk and apply disk_identity_choose(). Blocks like discover_scan().
 *
 * If the disk is configured by device path and that device is unreadable or has no valid label, the
 * function still returns 0. The caller must check ret_list->disk[0].probe.
 *
 * @return as disk_identity_choose(), or the error of the scan
 */
int disk_identity_find(const struct disk_identity *known, const struct disk_identity_name *name,
		       struct discover_list *ret_list);

/**
 * Describe an error of disk_identity_find(): the devices concerned and the remedy. The text is one line,
 * truncated to `size` bytes.
 */
void disk_identity_explain(int error, const struct disk_identity *known,
			   const struct disk_identity_name *name, const struct discover_list *list,
			   char *ret_text, size_t size);

/**
 * Describe the disks that disk_identity_find() found but ruled out, in one line of at most `size` bytes.
 *
 * @return false if there are none; the text is then not set
 */
bool disk_identity_others(const struct discover_list *list, char *ret_text, size_t size);

/**
 * Add this node's quorum disk to the result of a scan if it is a file, which no scan can find. The
 * path comes from the identity file. See discover_add_file() for `label`.
 */
void disk_identity_add_file(const char *label, struct discover_list *list);

#endif
