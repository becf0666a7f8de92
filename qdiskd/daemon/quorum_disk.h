/* SPDX-License-Identifier: BSD-3-Clause */
/* The quorum disk that the daemon uses. startup.c opens it. */
#ifndef QD_DAEMON_QUORUM_DISK_H
#define QD_DAEMON_QUORUM_DISK_H

#include "io/disk/device.h"
#include "io/disk/discover.h"
#include "io/disk/identity.h"
#include "qd_format.h"

/** The quorum disk, as it was opened at startup or reopened later by disk_reopen.c. */
struct quorum_disk {
	struct qd_device device;
	struct qd_label label;
	char path[QD_PATH_LEN];
	char id[DISCOVER_ID_MAX];      /* the storage's identifier; see discover_id() */
	struct discover_disk found;    /* result of the search at startup, before any write */
	struct disk_identity identity; /* identity of the disk that an earlier start recorded */
	bool duplicate_label;	       /* other disks have the same label */
	bool may_be_absent; /* the disk is unreachable, and this start does not require it */
	/* The daemon was started without the disk, and never opens it. Only the label, the sizes in
	 * `device` and `path` are then set. The path is the configured device or label. */
	bool absent;
	bool diskless_start; /* such a start is on record; see startup_record_diskless_start() */
	int hold_fd; /* exclusive open that keeps tools such as mkfs off the disk; -1 if none */
};

#endif
