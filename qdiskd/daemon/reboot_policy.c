/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decide whether this process may reset its node, and whether that node is a real machine.
 *
 * QDISK_REBOOT=deny in the environment denies reboots.
 *
 * The file /run/qdisk-node marks a test node. It must contain the inode number of this process's
 * PID namespace. If it names another namespace, reboots are denied as well.
 */
#include "reboot_policy.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define NODE_MARKER	    "/run/qdisk-node"
#define FIRST_PID_NAMESPACE 0xEFFFFFFCu /* the kernel's PROC_PID_INIT_INO; it is constant */

enum marker { MARKER_NONE, MARKER_OURS, MARKER_FOREIGN };

static enum marker marker_read(void)
{
	unsigned long long inode = 0;
	struct stat st;
	FILE *f = fopen(NODE_MARKER, "re");

	if (!f)
		return MARKER_NONE; /* a real machine */
	if (fscanf(f, "%llu", &inode) != 1)
		inode = 0;
	(void)fclose(f);
	return stat("/proc/self/ns/pid", &st) == 0 && st.st_ino == inode ? MARKER_OURS
									 : MARKER_FOREIGN;
}

static bool denied_by_environment(void)
{
	const char *how = getenv("QDISK_REBOOT");

	return how && strcmp(how, "deny") == 0;
}

bool reboot_denied(void)
{
	return denied_by_environment() || marker_read() == MARKER_FOREIGN;
}

bool self_fence_is_test(void)
{
	return denied_by_environment() || marker_read() == MARKER_OURS;
}

bool machine_is_ours(void)
{
	struct stat st;

	return marker_read() == MARKER_NONE && stat("/proc/self/ns/pid", &st) == 0 &&
	       st.st_ino == FIRST_PID_NAMESPACE;
}
