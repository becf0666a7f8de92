/* SPDX-License-Identifier: BSD-3-Clause */
/* Read the block devices that hold the data of services. See data_disks.h. */
#include "data_disks.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "data_sys.h"
#include "discover_child.h"
#include "mounts.h"

#define DEV	   "/dev/"
#define READ_BYTES 4096

/* ---- The set ---- */

static bool is_in_dev(const char *path)
{
	return strncmp(path, DEV, strlen(DEV)) == 0;
}

/* Return the number of the block device at `path`, or 0 if there is none or the path is outside /dev. */
static dev_t device_at(const char *path)
{
	struct stat st;

	return is_in_dev(path) && stat(path, &st) == 0 && S_ISBLK(st.st_mode) ? st.st_rdev : 0;
}

static void member_add(struct data_disks *set, const char *path, dev_t mirror)
{
	for (unsigned i = 0; i < set->count; i++) {
		if (strcmp(set->path[i], path) == 0 && set->mirror[i] == mirror)
			return;
	}
	if (set->count == DATA_DISKS_MAX || strlen(path) >= QD_PATH_LEN)
		return;
	set->mirror[set->count] = mirror;
	(void)snprintf(set->path[set->count++], QD_PATH_LEN, "%s", path);
}

static void path_add(struct data_disks *set, const char *path)
{
	member_add(set, path, 0);
}

void data_disks_add(struct data_disks *set, const char *paths)
{
	for (size_t length; *paths; paths += length + strspn(paths + length, " ")) {
		char path[QD_PATH_LEN];

		length = strcspn(paths, " ");
		(void)snprintf(path, sizeof(path), "%.*s", (int)length, paths);
		if (length < sizeof(path) && device_at(path))
			path_add(set, path);
	}
}

/* Without a name, the directory would be /dev itself, which has the quorum disk too. */
void data_disks_add_group(struct data_disks *set, const char *group, const char *volume)
{
	char path[3 * QD_PATH_LEN];
	const struct dirent *entry;
	DIR *dir;

	(void)snprintf(path, sizeof(path), DEV "%.255s", group);
	dir = group[strspn(group, "./")] ? opendir(path) : NULL;
	if (!dir)
		return;
	while ((entry = readdir(dir))) {
		(void)snprintf(path, sizeof(path), DEV "%.255s/%s", group, entry->d_name);
		if (volume ? strcmp(volume, entry->d_name) == 0
			   : data_sys_volume_shows_loss(device_at(path)))
			data_disks_add(set, path);
	}
	(void)closedir(dir); /* it was only read */
}

/* The table keeps the name by which a device was mounted, even if that has been changed or given to
 * another device since. For a device that has vanished, any path will do that leads nowhere. */
static void mounted_device_add(struct data_disks *set, const struct mount *mount)
{
	const dev_t named = device_at(mount->source);
	char path[QD_PATH_LEN];

	if (named == mount->device) {
		path_add(set, mount->source);
	} else if (data_sys_path(mount->device, path)) {
		if (device_at(path) == mount->device)
			path_add(set, path);
	} else {
		(void)snprintf(path, sizeof(path), DEV "block/%u:%u", major(mount->device),
			       minor(mount->device));
		path_add(set, named || !is_in_dev(mount->source) ? path : mount->source);
	}
}

/* The table shows only one of the devices of a btrfs. */
static void source_add(struct data_disks *set, const struct mount *mount)
{
	struct data_sys_btrfs btrfs;

	data_sys_btrfs_find(mount->source, device_at(mount->source), &btrfs);
	if (btrfs.count < 2) {
		path_add(set, mount->source);
		return;
	}
	for (unsigned i = 0; i < btrfs.count; i++)
		member_add(set, btrfs.path[i], btrfs.is_redundant ? mount->device : 0);
}

bool data_disks_add_mount(struct data_disks *set, const char *directory)
{
	struct mount mount;

	if (!mount_find(set->mounts, directory, &mount))
		return false;
	if (major(mount.device) != 0)
		mounted_device_add(set, &mount);
	else if (mount.has_device && is_in_dev(mount.source))
		source_add(set, &mount);
	return true;
}

/* ---- Reading ---- */

/* The work of one child. */
struct reader {
	const char *path;
	_Atomic int *state; /* an enum qd_storage, in shared memory */
};

/* Return true if the error comes from the storage or its absence, and not from this process. */
static bool means_loss(int error)
{
	return error == EIO || error == ENXIO || error == ENODEV || error == ENOENT ||
	       error == ENOLINK || error == EREMOTEIO || error == EBADE || error == ETIMEDOUT;
}

/* A device that has lost its storage may remain with the size 0. The result is stored before the
 * device is closed, because even that can hang. */
static void reader_run(int pipe_fd, const void *arg)
{
	const struct reader *reader = arg;
	char block[READ_BYTES] __attribute__((aligned(READ_BYTES)));
	ssize_t size = -1;
	int fd;

	(void)pipe_fd;
	child_lock_device(reader->path);
	fd = open(reader->path, O_RDONLY | O_DIRECT | O_CLOEXEC);
	if (fd >= 0)
		size = read(fd, block, sizeof(block));
	*reader->state = size == 0 || (size < 0 && means_loss(errno)) ? QD_STORAGE_FAILS
								      : QD_STORAGE_NOT_LOST;
}

/* Fill in the state of each device. Return 0 or a negative errno. */
static int readers_run(const struct data_disks *set, int limit_ms, _Atomic int *state)
{
	struct child_set children;
	int rc = child_set_open(&children);

	for (unsigned i = 0; rc == 0 && i < set->count; i++) {
		state[i] = QD_STORAGE_HANGS;
		rc = child_set_spawn(&children, reader_run,
				     &(struct reader){ .path = set->path[i], .state = &state[i] });
	}
	if (rc == 0)
		rc = child_set_wait(&children, limit_ms);
	child_set_close(&children);

	/* Children that have ended without a result, as after a failure of their own, prove nothing. */
	for (unsigned i = 0; rc == 0 && i < set->count; i++)
		rc = state[i] == QD_STORAGE_HANGS ? -ECHILD : 0;
	return rc == -ETIMEDOUT ? 0 : rc;
}

/* Return true if another device of the same mirror has not failed. */
static bool is_replaced(const struct data_disks *set, const _Atomic int *state, unsigned device)
{
	for (unsigned i = 0; set->mirror[device] && i < set->count; i++) {
		if (set->mirror[i] == set->mirror[device] && state[i] != QD_STORAGE_FAILS)
			return true;
	}
	return false;
}

int data_disks_read(const struct data_disks *set, int limit_ms, const char **ret_path)
{
	const size_t size = DATA_DISKS_MAX * sizeof(_Atomic int);
	_Atomic int *state =
		mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	int worst = QD_STORAGE_NOT_LOST, rc;

	if (state == MAP_FAILED)
		return -errno;
	rc = readers_run(set, limit_ms, state);
	*ret_path = "";
	for (unsigned i = 0; rc == 0 && i < set->count; i++) {
		const int found = state[i];

		if (found > worst && !(found == QD_STORAGE_FAILS && is_replaced(set, state, i))) {
			worst = found;
			*ret_path = set->path[i];
		}
	}
	(void)munmap((void *)state, size); /* cannot fail: this is the whole mapping */
	return rc == 0 ? worst : rc;
}
