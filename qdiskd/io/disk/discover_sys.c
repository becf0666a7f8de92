/* SPDX-License-Identifier: BSD-3-Clause */
/* Lookup of device names and identifiers in /dev and /sys; see discover.h and discover_sys.h. */
#include <dirent.h>
#include <fts.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "discover_sys.h"
#include "io/system/file.h"

static const char *root_dev(const struct discover_roots *roots)
{
	return roots && roots->dev ? roots->dev : "/dev";
}

const char *discover_root_partitions(const struct discover_roots *roots)
{
	return roots && roots->partitions ? roots->partitions : "/proc/partitions";
}

/* Build the path /sys/dev/block/MAJOR:MINOR/NAME. Returns false if it is too long. */
static bool sys_path(const struct discover_roots *roots, dev_t rdev, const char *name,
		     char ret_path[DISCOVER_PATH_MAX])
{
	int n = snprintf(ret_path, DISCOVER_PATH_MAX, "%s/dev/block/%u:%u/%s",
			 roots && roots->sys ? roots->sys : "/sys", major(rdev), minor(rdev), name);

	return n > 0 && n < DISCOVER_PATH_MAX;
}

/* Get the name of the first entry of a directory. Returns false if there is none. */
static bool entry_first(const char *path, char *ret_name, size_t size)
{
	const struct dirent *entry;
	bool found = false;
	DIR *dir = opendir(path);

	if (!dir)
		return false;
	while (!found && (entry = readdir(dir)) != NULL) {
		found = entry->d_name[0] != '.';
		if (found && snprintf(ret_name, size, "%s", entry->d_name) < 0)
			ret_name[0] = 0;
	}
	(void)closedir(dir); /* read only */
	return found;
}

bool discover_holder(const struct discover_roots *roots, dev_t rdev, char *ret_name, size_t size)
{
	char path[DISCOVER_PATH_MAX];

	return sys_path(roots, rdev, "holders", path) && entry_first(path, ret_name, size);
}

/* Read the first line of DIR/NAME. Returns false if the file is missing or the line is empty. */
static bool line_read(const char *dir, const char *name, char ret_line[DISCOVER_ID_MAX])
{
	bool found = file_read(ret_line, DISCOVER_ID_MAX, "%s/%s", dir, name);

	ret_line[strcspn(ret_line, "\n")] = 0;
	return found && ret_line[0] != 0;
}

/* ---- Device identifiers ---- */

bool discover_mapped(const struct discover_roots *roots, dev_t rdev)
{
	char path[DISCOVER_PATH_MAX];

	return sys_path(roots, rdev, "dm", path) && access(path, F_OK) == 0;
}

/*
 * For a partition or a multipath map, get the sysfs directory of the underlying device, which
 * supplies the identifier. Returns false for any other device.
 */
static bool dir_below(const char *dir, char ret_dir[DISCOVER_PATH_MAX], unsigned *ret_partition)
{
	char text[DISCOVER_ID_MAX], slaves[DISCOVER_PATH_MAX], name[64];
	const char *kind = text, *dash;
	int n;

	*ret_partition = 0;
	if (line_read(dir, "partition", text) && sscanf(text, "%u", ret_partition) == 1) {
		n = snprintf(ret_dir, DISCOVER_PATH_MAX, "%s/..", dir);
		return n > 0 && n < DISCOVER_PATH_MAX;
	}
	if (!line_read(dir, "dm/uuid", text))
		return false;
	dash = strchr(text, '-');
	if (dash && sscanf(text, "part%u-", ret_partition) == 1)
		kind = dash + 1; /* "part1-mpath-..." */
	n = snprintf(slaves, sizeof(slaves), "%s/slaves", dir);
	if (strncmp(kind, "mpath-", 6) != 0 || n < 0 || (size_t)n >= sizeof(slaves) ||
	    !entry_first(slaves, name, sizeof(name)))
		return false;
	n = snprintf(ret_dir, DISCOVER_PATH_MAX, "%s/%s", slaves, name);
	return n > 0 && n < DISCOVER_PATH_MAX;
}

void discover_id(const struct discover_roots *roots, dev_t rdev, char ret_id[DISCOVER_ID_MAX])
{
	char dir[DISCOVER_PATH_MAX], below[DISCOVER_PATH_MAX], text[DISCOVER_ID_MAX];
	unsigned partition = 0, number;

	ret_id[0] = 0;
	if (!sys_path(roots, rdev, "", dir))
		return;
	for (unsigned depth = 0; depth < 3 && dir_below(dir, below, &number); depth++) {
		memcpy(dir, below, sizeof(dir));
		partition = number ? number : partition;
	}
	if (!line_read(dir, "device/wwid", text) && !line_read(dir, "wwid", text) &&
	    !line_read(dir, "dm/uuid", text) && !line_read(dir, "device/uid", text) &&
	    !line_read(dir, "serial", text) && !line_read(dir, "loop/backing_file", text))
		return;
	(void)snprintf(ret_id, DISCOVER_ID_MAX, "%u:%.*s", partition, DISCOVER_ID_MAX - 12, text);
}

/* ---- Names ---- */

void discover_file_id(const struct nfs_mount *mount, uint64_t inode, char ret_id[DISCOVER_ID_MAX])
{
	(void)snprintf(ret_id, DISCOVER_ID_MAX, "0:inode %llu on %s", (unsigned long long)inode,
		       mount->source); /* it fits */
}

bool discover_device_path(const struct discover_roots *roots, dev_t rdev, const char *name,
			  char ret_path[DISCOVER_PATH_MAX])
{
	char dir[DISCOVER_PATH_MAX], mapper[DISCOVER_ID_MAX];
	struct stat st;
	int n;

	if (sys_path(roots, rdev, "dm", dir) && line_read(dir, "name", mapper)) {
		n = snprintf(ret_path, DISCOVER_PATH_MAX, "%s/mapper/%s", root_dev(roots), mapper);
		if (n > 0 && n < DISCOVER_PATH_MAX && stat(ret_path, &st) == 0)
			return true;
	}
	n = snprintf(ret_path, DISCOVER_PATH_MAX, "%s/%s", root_dev(roots), name);
	return n > 0 && n < DISCOVER_PATH_MAX;
}

/* ---- All names ---- */

/*
 * Return true if a symbolic link is relative or points into /dev. Other links are not followed,
 * because they may lead to an unresponsive file server.
 */
static bool link_is_local(const char *path)
{
	char target[DISCOVER_PATH_MAX];
	ssize_t n = readlink(path, target, sizeof(target) - 1);

	target[n > 0 ? n : 0] = 0;
	return n > 0 && (target[0] != '/' || strncmp(target, "/dev/", 5) == 0);
}

static int path_compare(const void *a, const void *b)
{
	return strcmp(a, b);
}

/* Add a name to each listed disk that has this device number. */
static void name_add(const struct discover_list *list, dev_t rdev, const FTSENT *e,
		     struct discover_paths *paths)
{
	for (unsigned i = 0; i < list->count; i++) {
		if (list->disk[i].probe.rdev == rdev && paths[i].count < DISCOVER_PATHS_MAX)
			memcpy(paths[i].path[paths[i].count++], e->fts_path, e->fts_pathlen + 1u);
	}
}

void discover_paths(const struct discover_roots *roots, const struct discover_list *list,
		    struct discover_paths *ret_paths)
{
	char root[DISCOVER_PATH_MAX], *const roots_of_walk[] = { root, NULL };
	const FTSENT *e;
	FTS *walk;

	(void)snprintf(root, sizeof(root), "%s", root_dev(roots)); /* it fits */
	for (unsigned i = 0; i < list->count; i++)
		ret_paths[i].count = 0;
	walk = fts_open(roots_of_walk, FTS_PHYSICAL | FTS_XDEV | FTS_NOCHDIR, NULL);
	while (walk && (e = fts_read(walk)) != NULL) {
		struct stat st = { .st_mode = 0 };

		/* Only a symbolic link or a special file can lead to a block device. */
		if (e->fts_info != FTS_SL && e->fts_info != FTS_DEFAULT)
			continue;
		if (e->fts_pathlen >= DISCOVER_PATH_MAX)
			continue;
		if (e->fts_info == FTS_SL && !link_is_local(e->fts_path))
			continue;
		if (stat(e->fts_path, &st) < 0)
			continue;
		if (S_ISBLK(st.st_mode))
			name_add(list, st.st_rdev, e, ret_paths);
	}
	if (walk)
		(void)fts_close(walk); /* read only */
	for (unsigned i = 0; i < list->count; i++)
		qsort(ret_paths[i].path, ret_paths[i].count, sizeof(ret_paths[i].path[0]),
		      path_compare);
}
