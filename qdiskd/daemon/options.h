/* SPDX-License-Identifier: BSD-3-Clause */
/* The command-line options of qdiskd. main.c parses them, and they never change afterwards. */
#ifndef QD_DAEMON_OPTIONS_H
#define QD_DAEMON_OPTIONS_H

#include <stdbool.h>

/** Environment variable in which a running daemon passes its disk's UUID to qdiskd -n. */
#define CURRENT_DISK_VARIABLE "QDISKD_LEAVES"

/** Environment variable by which a running daemon lets qdiskd -n reserve a new quorum disk. */
#define RESERVE_VARIABLE "QDISKD_RESERVE"

/** Command-line options, and the environment variables that act as options. */
struct options {
	const char *config_file; /* path of cluster.conf; NULL if only corosync.conf is used */
	bool foreground, debug, check, quiet; /* -f, -d, -t, -Q */
	bool dry_run; /* -n: check whether a start would succeed, including the disk */
	/* With -n, from CURRENT_DISK_VARIABLE: the UUID of the quorum disk that the running daemon uses.
	 * NULL unless that daemon is checking a change of the disk. */
	const char *current_uuid;
	bool reserve; /* with current_uuid: RESERVE_VARIABLE is set */
};

#endif
