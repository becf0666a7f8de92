/* SPDX-License-Identifier: BSD-3-Clause */
/* Classification of a block device and the devices below it; see kind.h. */
#include "kind.h"

#include <glob.h>
#include <limits.h>
#include <mntent.h>
#include <stdio.h>
#include <string.h>
#include <sys/sysmacros.h>

#include "io/system/file.h"

#define DRBD_MAJOR  147u
#define DEVICES_MAX 256u /* devices of one stack that are examined, each path counted */
#define VALUE_MAX   256	 /* bytes of a sysfs attribute or a file system type */

/* Read an attribute of a block device. Returns false if the device has no such attribute. */
#define attribute_read(text, rdev, name) \
	file_read(text, sizeof(text), "/sys/dev/block/%u:%u/" name, major(rdev), minor(rdev))

/* The devices of one stack, from the top down. */
struct stack {
	dev_t device[DEVICES_MAX];
	unsigned count;
};

static bool path_is_below(const char *path, const char *directory)
{
	size_t length = strcmp(directory, "/") == 0 ? 0 : strlen(directory);

	return strncmp(path, directory, length) == 0 &&
	       (path[length] == '/' || path[length] == '\0');
}

/* Find the type of the file system that holds `path`, or "". statfs(2) is not used because it
 * blocks for as long as a file server is unreachable. */
static void file_system_type(const char *path, char ret_type[VALUE_MAX])
{
	FILE *mounts = setmntent("/proc/self/mounts", "re");
	char line[2 * PATH_MAX];
	struct mntent mount;
	size_t longest = 0;

	ret_type[0] = '\0';
	if (!mounts)
		return;
	while (getmntent_r(mounts, &mount, line, sizeof(line))) {
		if (strlen(mount.mnt_dir) < longest || !path_is_below(path, mount.mnt_dir))
			continue;
		longest = strlen(mount.mnt_dir);
		(void)snprintf(ret_type, VALUE_MAX, "%s", mount.mnt_type);
	}
	(void)endmntent(mounts); /* always succeeds */
}

/* FUSE counts as remote because GlusterFS, sshfs and others use it, under names of their choice. */
static bool file_is_remote(const char *path)
{
	char type[VALUE_MAX];

	file_system_type(path, type);
	return qd_text_is_one_of(type, strcspn(type, "."),
				 "nfs nfs4 cifs smb3 ceph 9p virtiofs afs lustre beegfs fuse");
}

static bool is_cached_network_file(dev_t rdev)
{
	char direct_io[VALUE_MAX], file[PATH_MAX];

	if (!attribute_read(file, rdev, "loop/backing_file"))
		return false;
	if (attribute_read(direct_io, rdev, "loop/dio") && strcmp(direct_io, "1") == 0)
		return false;
	return file_is_remote(file);
}

/* Striped and concatenated arrays keep a single copy of each sector. */
static bool is_redundant_md(dev_t rdev)
{
	char level[VALUE_MAX];

	return attribute_read(level, rdev, "md/level") && strcmp(level, "raid0") != 0 &&
	       strcmp(level, "linear") != 0;
}

/* LVM builds a mirror or RAID volume on hidden volumes with these reserved names. */
static bool is_lvm_mirror_image(dev_t rdev)
{
	char name[VALUE_MAX];

	return attribute_read(name, rdev, "dm/name") &&
	       (strstr(name, "_mimage_") || strstr(name, "_rimage_"));
}

static enum check_kind layer_kind(dev_t rdev)
{
	if (major(rdev) == DRBD_MAJOR)
		return CHECK_DRBD;
	if (is_redundant_md(rdev))
		return CHECK_MD;
	if (is_lvm_mirror_image(rdev))
		return CHECK_MIRROR;
	if (is_cached_network_file(rdev))
		return CHECK_NETWORK_FILE;
	return CHECK_DISK;
}

/* Append the device whose number is in `text`, as "MAJOR:MINOR". */
static void stack_append(struct stack *stack, const char *text)
{
	unsigned major_id, minor_id;

	if (stack->count < DEVICES_MAX && sscanf(text, "%u:%u", &major_id, &minor_id) == 2)
		stack->device[stack->count++] = makedev(major_id, minor_id);
}

/* Append the devices directly below `rdev`: the disk of a partition, or the members of a map. */
static void stack_append_lower(struct stack *stack, dev_t rdev)
{
	char text[VALUE_MAX];
	glob_t members = { 0 };

	if (attribute_read(text, rdev, "partition") && attribute_read(text, rdev, "../dev"))
		stack_append(stack, text);
	(void)snprintf(text, sizeof(text), "/sys/dev/block/%u:%u/slaves/*/dev", major(rdev),
		       minor(rdev));
	(void)glob(text, 0, NULL, &members); /* an error leaves the list empty */
	for (size_t i = 0; i < members.gl_pathc; i++) {
		if (file_read(text, sizeof(text), "%s", members.gl_pathv[i]))
			stack_append(stack, text);
	}
	globfree(&members);
}

enum check_kind device_kind(dev_t rdev)
{
	struct stack stack = { .device = { rdev }, .count = 1 };

	for (unsigned i = 0; i < stack.count; i++) {
		enum check_kind kind = layer_kind(stack.device[i]);

		if (kind != CHECK_DISK)
			return kind;
		stack_append_lower(&stack, stack.device[i]);
	}
	return CHECK_DISK;
}
