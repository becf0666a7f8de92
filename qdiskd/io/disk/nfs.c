/* SPDX-License-Identifier: BSD-3-Clause */
/* Resolution of a quorum disk's path, and classification of its mount; see nfs.h. */
#include "nfs.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <mntent.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/stat.h>
#include <sys/vfs.h>

#include <linux/magic.h>

#include "io/system/file.h"

#define LINKS_MAX 40 /* symbolic links in one path; the kernel has the same limit */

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

/* ---- Path resolution ---- */

/* How far the resolution of a path has come. */
struct place {
	int dir_fd;		 /* the last directory that was reached, opened with O_PATH */
	char name[NAME_MAX + 1]; /* the current component, an entry of that directory */
	char rest[PATH_MAX];	 /* what follows the component */
	struct statx st;	 /* describes the component itself, and not the target of a link */
};

/* Describe a directory entry or, if the name is "", the descriptor. Return 0 or -errno. */
static int describe(int fd, const char *name, struct statx *ret_st)
{
	const int flags = AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW | AT_STATX_DONT_SYNC;

	if (statx(fd, name, flags, STATX_TYPE | STATX_MODE | STATX_MNT_ID, ret_st) < 0)
		return -errno;
	return 0;
}

/* `fd` is the described file or its directory. Linux before 5.8 does not report mount IDs. */
static bool is_on_share(int fd, const struct statx *st)
{
	struct statfs fs;

	if (st->stx_mask & STATX_MNT_ID)
		return mount_by_id(st->stx_mnt_id).verdict != NFS_NOT_MOUNTED;
	return fstatfs(fd, &fs) == 0 && fs.f_type == NFS_SUPER_MAGIC;
}

static bool is_forbidden(int fd, const struct statx *st)
{
	return !S_ISREG(st->stx_mode) && is_on_share(fd, st);
}

/* Enter a directory, unless it is a link. O_DIRECTORY triggers an automount. */
static int place_enter(struct place *p, const char *name)
{
	const int fd = openat(p->dir_fd, name, O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);

	if (fd < 0)
		return -errno;
	fd_close(&p->dir_fd);
	p->dir_fd = fd;
	return 0;
}

/* Make the next component the current one. A trailing slash counts as the component ".". */
static int place_advance(struct place *p)
{
	const char *start = p->rest + strspn(p->rest, "/");
	const size_t length = strcspn(start, "/");

	if (length > NAME_MAX)
		return -ENAMETOOLONG;
	(void)snprintf(p->name, sizeof(p->name), "%.*s", length ? (int)length : 1,
		       length ? start : ".");
	memmove(p->rest, start + length, strlen(start + length) + 1);
	return describe(p->dir_fd, p->name, &p->st);
}

/* Put a path in front of the components that remain. */
static int place_prepend(struct place *p, const char *path)
{
	const size_t length = strlen(path), rest_size = strlen(p->rest) + 1;

	if (length + rest_size > sizeof(p->rest))
		return -ENAMETOOLONG;
	memmove(p->rest + length, p->rest, rest_size);
	memcpy(p->rest, path, length);
	return path[0] == '/' ? place_enter(p, "/") : 0;
}

static int place_follow(struct place *p)
{
	char target[PATH_MAX] = "";

	if (is_on_share(p->dir_fd, &p->st))
		return -NFS_NOT_REGULAR;
	if (readlinkat(p->dir_fd, p->name, target, sizeof(target) - 1) < 0)
		return -errno;
	return place_prepend(p, target);
}

/*
 * Resolve a path one component at a time, so that a link that appears meanwhile is not followed
 * either. Return 0 or -errno. The caller closes `dir_fd` in both cases.
 */
static int place_find(const char *path, struct place *p)
{
	unsigned links = 0;
	int error;

	*p = (struct place){ .dir_fd = AT_FDCWD };
	error = path[0] ? place_prepend(p, path) : -ENOENT;
	while (error == 0 && (error = place_advance(p)) == 0) {
		if (S_ISLNK(p->st.stx_mode))
			error = ++links > LINKS_MAX ? -ELOOP : place_follow(p);
		else if (p->rest[0])
			error = place_enter(p, p->name);
		else
			return is_forbidden(p->dir_fd, &p->st) ? -NFS_NOT_REGULAR : 0;
	}
	return error;
}

int nfs_open(const char *path, int flags)
{
	struct place p;
	int fd = -1, error = place_find(path, &p);

	if (error == 0 || (error == -ENOENT && (flags & O_CREAT) && p.name[0] && !p.rest[0])) {
		fd = openat(p.dir_fd, p.name, flags | O_NOFOLLOW | O_CLOEXEC | O_NOCTTY, 0600);
		error = fd < 0 ? -errno : describe(fd, "", &p.st);
	}
	if (error == 0 && is_forbidden(fd, &p.st))
		error = -NFS_NOT_REGULAR; /* the file was replaced after place_find() */
	fd_close(&p.dir_fd);
	if (error < 0)
		fd_close(&fd);
	return error < 0 ? error : fd;
}

int nfs_unlink(const char *path)
{
	struct place p;
	int error = place_find(path, &p);

	if (error == 0 && unlinkat(p.dir_fd, p.name, 0) < 0)
		error = -errno;
	fd_close(&p.dir_fd);
	return error;
}

/* `file` is NULL if the file does not exist. In a sticky directory, only its owner can replace it. */
static struct nfs_mount mount_examine(const struct statx *dir, const struct statx *file)
{
	const struct statx *st = file ? file : dir;
	const unsigned others = S_IWGRP | S_IWOTH;
	struct nfs_mount mount = { .verdict = NFS_NOT_A_FILE };

	if (st->stx_mask & STATX_MNT_ID)
		mount = mount_by_id(st->stx_mnt_id);
	mount.exposed = (file && (file->stx_mode & others)) ||
			((dir->stx_mode & others) && !(dir->stx_mode & S_ISVTX));
	return mount;
}

struct nfs_mount nfs_mount_of(const char *path)
{
	struct nfs_mount mount = { .verdict = NFS_NOT_A_FILE };
	struct place p;
	struct statx dir;
	const int error = place_find(path, &p);
	const bool is_file = error == 0 && S_ISREG(p.st.stx_mode);
	const bool is_missing_file =
		(error == -ENOENT || error == -EACCES) && strncmp(path, "/dev/", 5) != 0;

	if ((is_file || is_missing_file) && describe(p.dir_fd, "", &dir) == 0)
		mount = mount_examine(&dir, is_file ? &p.st : NULL);
	fd_close(&p.dir_fd);
	return mount;
}

/* ---- Messages ---- */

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
	if (error == NFS_NOT_REGULAR)
		return "leads to a symbolic link or to something other than a regular file on a share; "
		       "name the file by its real path, or find out who has replaced it";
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
