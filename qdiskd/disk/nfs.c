/* SPDX-License-Identifier: BSD-3-Clause */
/* Classification of the mount that holds a quorum disk file; see nfs.h. */
#include "nfs.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <mntent.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

/* A line ends with " - TYPE SOURCE OPTIONS". Blanks within a field are escaped. */
struct nfs_mount nfs_mount_parse(const char *line)
{
	struct nfs_mount mount = { .verdict = NFS_NOT_MOUNTED };
	const char *tail = strstr(line, " - ");
	char type[64], source[4096], options[4096];
	const struct mntent entry = { .mnt_opts = options };

	if (!tail || sscanf(tail, " - %63s %4095s %4095s", type, source, options) != 3)
		return mount;
	if (strcmp(type, "cifs") == 0 || strcmp(type, "smb3") == 0)
		mount.verdict = NFS_SMB;
	else if (strcmp(type, "nfs") == 0 || strcmp(type, "nfs4") == 0)
		mount.verdict = hasmntopt(&entry, "hard") ? NFS_USABLE : NFS_SOFT;
	(void)snprintf(mount.source, sizeof(mount.source), "%.*s", NFS_SOURCE_MAX - 1, source);
	return mount;
}

static struct nfs_mount mount_by_id(uint64_t id)
{
	struct nfs_mount mount = { .verdict = NFS_NOT_MOUNTED };
	FILE *mounts = fopen("/proc/self/mountinfo", "re");
	char *line = NULL;
	size_t size = 0;

	if (!mounts)
		return mount;
	while (getline(&line, &size, mounts) > 0) {
		if (strtoull(line, NULL, 10) == id)
			mount = nfs_mount_parse(line);
	}
	free(line);
	(void)fclose(mounts); /* read only */
	return mount;
}

struct nfs_mount nfs_mount_of(const char *path)
{
	const struct nfs_mount none = { .verdict = NFS_NOT_A_FILE };
	char copy[PATH_MAX], *existing = copy;
	unsigned wanted_type = S_IFREG;
	struct statx st;

	(void)snprintf(copy, sizeof(copy), "%s", path);
	while (statx(AT_FDCWD, existing, AT_STATX_DONT_SYNC, STATX_TYPE | STATX_MNT_ID, &st) < 0) {
		if (errno != ENOENT && errno != EACCES)
			return none;
		if (strncmp(existing, "/dev/", 5) == 0)
			return none; /* a block device is missing */
		if (strcmp(existing, "/") == 0 || strcmp(existing, ".") == 0)
			return none;
		existing = dirname(existing);
		wanted_type = S_IFDIR;
	}
	if ((st.stx_mode & S_IFMT) != wanted_type || !(st.stx_mask & STATX_MNT_ID))
		return none;
	return mount_by_id(st.stx_mnt_id);
}

static const char *usable_mount_problem(int error)
{
	switch (error) {
	case ENOENT:
		return "does not exist on the NFS share; check the path, and that all nodes mount the "
		       "same share";
	case EACCES:
	case EPERM:
		return "is denied by the NFS server; run as root, and export the share with "
		       "no_root_squash, or give the directory and the file to the user that root is "
		       "mapped to";
	case EROFS:
		return "is on a read-only NFS share; export and mount the share with the option rw";
	default:
		return NULL;
	}
}

const char *nfs_problem(enum nfs_verdict verdict, int error)
{
	if (error == ESTALE)
		return "has a stale NFS file handle; check the export on the server, then unmount the "
		       "share with 'umount -l' and mount it again";
	switch (verdict) {
	case NFS_NOT_A_FILE:
		break;
	case NFS_USABLE:
		return usable_mount_problem(error);
	case NFS_SOFT:
		return "is on a soft NFS mount, where a write that has timed out can still overwrite a "
		       "newer one; mount the share with the option hard instead of soft or softerr";
	case NFS_SMB:
		return "is on an SMB share, where even asynchronous I/O blocks during a server restart; "
		       "use an NFS share or an iSCSI LUN";
	case NFS_NOT_MOUNTED:
		if (error == ENOENT)
			return "does not exist, and no NFS share is mounted there; mount the share, or "
			       "correct the path";
		if (error == ENOTBLK)
			return "is not a block device or a file on NFS, and no other file system is "
			       "known to be coherent between hosts; mount the NFS share, or use a shared "
			       "block device";
		break;
	}
	return NULL;
}
