/* The quorum disk of this node's cluster, as the node remembers it.
 *
 * A label's name tells how to find the disk, and anybody can write it on any device: a guest on its
 * virtual disk, a test cluster, a backup by its snapshot. So a node knows its cluster's disk as ssh
 * knows a host: by an identity that it has seen before. Rules: qdisk-storage(7), "Which disk is
 * taken". */
#ifndef QD_KNOWN_H
#define QD_KNOWN_H

#include "discover.h"
#include "qd_config.h"

#define KNOWN_DIR  "/var/lib/qdisk"
#define KNOWN_FILE KNOWN_DIR "/disk"

/* How a configuration names its disk: by label or, if that is "", by device. */
struct known_name {
	const char *label, *device;
	const char *cluster; /* "": not known */
	const char *uuid;    /* counts where no disk is remembered; NULL or "": any */
};

struct known_disk {
	char name[QD_PATH_LEN + 8];    /* "label=alpha"; "": no disk is remembered */
	char cluster[QD_NAME_LEN];     /* cut, as in a label */
	uint8_t identity[QD_UUID_LEN]; /* as qd_label_identity() */
	uint8_t replaces[QD_REPLACES_MAX][QD_UUID_LEN];
	char wwid[DISCOVER_ID_MAX]; /* as discover_id(); "": unknown */
};

/* Read the file. 0, also if there is none; -EBADMSG: it is damaged; -errno. Then no disk is
 * remembered. */
int known_read(const char *path, struct known_disk *ret_known);

/* Write the file, as a whole or not at all. 0 or -errno. */
int known_write(const char *path, const struct known_disk *known);

/* Describe a disk that was taken by this name. */
struct known_disk known_of(const struct discover_lun *lun, const struct known_name *name);

/* Which of these disks, all found by one name, is the cluster's? 0: list->lun[0], and the others
 * stand behind it. -ENODEV: none. -ESTALE: there are only others than the remembered one, or
 * that of name->uuid.
 * -ENOTUNIQ: several disks, and nothing tells which. -EEXIST: copies of one disk, or only a copy.
 * -EMLINK: several paths of one LUN, without a multipath device. `known`: what is remembered for
 * another name does not count. Pure. */
int known_choose(const struct known_disk *known, const struct known_name *name,
		 struct discover_list *list);

/* Find the disk that is named so. Returns as known_choose(), or the error of a scan. With a
 * device that is no quorum disk: 0, and its probe tells why. */
int known_find(const struct known_disk *known, const struct known_name *name,
	       struct discover_list *ret_list);

/* Explain an error of known_find() in words: each device concerned, and what to do. One line, cut at
 * `size`. */
void known_explain(int error, const struct known_disk *known, const struct known_name *name,
		   const struct discover_list *list, char *ret_text, size_t size);

/* Name the disks that known_find() has found and not taken. One line, cut at `size`. False: none. */
bool known_others(const struct discover_list *list, char *ret_text, size_t size);

#endif
