/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decides whether a regular file can be a quorum disk, and opens the path of a quorum disk.
 *
 * All nodes must see each other's direct I/O at once. NFS is the only file system for which that has
 * been verified, so a file on any other is refused. See qdisk-storage(7), "A FILE ON NFS".
 *
 * Other hosts and users can change what a share contains. A symbolic link or a device node there
 * could direct root's writes to a local disk, so only directories and regular files are accepted.
 */
#ifndef QD_DISK_NFS_H
#define QD_DISK_NFS_H

#include <errno.h>
#include <stdbool.h>

/** The errno value for a symbolic link, or anything else but a regular file, on a share. */
#define NFS_NOT_REGULAR EISNAM

/** Buffer size for the name of a share, in bytes. A longer name is truncated. */
#define NFS_SOURCE_MAX 160

/** Whether a file system can hold a quorum disk file. */
enum nfs_verdict {
	NFS_NOT_A_FILE,	 /* the path is a device or a directory, or could not be examined */
	NFS_USABLE,	 /* a hard NFS mount */
	NFS_SOFT,	 /* an NFS mount with the option soft or softerr */
	NFS_SMB,	 /* an SMB mount */
	NFS_NOT_MOUNTED, /* any other file system, such as the one under an unused mount point */
};

/** The mount that holds a file, or that would hold it if it were created. */
struct nfs_mount {
	enum nfs_verdict verdict;
	char source[NFS_SOURCE_MAX]; /* "SERVER:/EXPORT"; meaningful only with NFS_USABLE */
	bool exposed; /* the mode lets a group or all users write the file, or replace it */
};

/**
 * Examine the mount of a regular file. If the path does not exist and is not in /dev, examine that of
 * its nearest existing directory. Triggers an automount, and blocks while the server is unreachable.
 */
struct nfs_mount nfs_mount_of(const char *path);

/**
 * Open the path of a quorum disk as open(2) does, but follow no symbolic link that lies on an NFS or
 * SMB share, and accept only a regular file there. Local links are followed. Blocks like
 * nfs_mount_of().
 *
 * @param flags  for open(2); O_CLOEXEC and O_NOCTTY are added. O_CREAT uses the mode 0600.
 * @return a descriptor that the caller closes, -NFS_NOT_REGULAR, or the negative errno of open(2)
 */
int nfs_open(const char *path, int flags);

/** Delete a file, following the same links as nfs_open(). Returns 0 or a negative errno. */
int nfs_unlink(const char *path);

/** Classify one line of /proc/self/mountinfo. A malformed line gives NFS_NOT_MOUNTED. */
struct nfs_mount nfs_mount_parse(const char *line);

/**
 * Explain an error of a quorum disk file.
 *
 * @param error  a positive errno value from opening or creating the file
 * @return the reason and the remedy, as a static text that follows the path in a sentence; NULL if
 *         the error has no explanation that is specific to files
 */
const char *nfs_problem(enum nfs_verdict verdict, int error);

#endif
