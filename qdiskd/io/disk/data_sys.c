/* SPDX-License-Identifier: BSD-3-Clause */
/* What /sys says about the devices of services. See data_sys.h. */
#include "data_sys.h"

#include <glob.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "discover_sys.h"
#include "io/system/file.h"

#define BY_NUMBER "/sys/dev/block/%u:%u"
#define VALUE_MAX 256 /* bytes of an attribute or a short path */

/* ---- Names ---- */

/* Get the kernel's name of a device, such as "sdb". Return false if there is no such device. */
static bool kernel_name(dev_t device, char ret_name[VALUE_MAX])
{
	char link[VALUE_MAX], target[PATH_MAX] = "";

	(void)snprintf(link, sizeof(link), BY_NUMBER, major(device), minor(device));
	if (readlink(link, target, sizeof(target) - 1) < 0)
		return false;
	(void)snprintf(ret_name, VALUE_MAX, "%s", basename(target));
	return true;
}

bool data_sys_path(dev_t device, char ret_path[DISCOVER_PATH_MAX])
{
	char name[VALUE_MAX];

	return kernel_name(device, name) && discover_device_path(NULL, device, name, ret_path);
}

/* ---- LVM ---- */

/* LVM names a hidden layer of a volume by appending a suffix to the volume's name. */
static bool is_layer(const char *lower, const char *volume, const char *suffix)
{
	const size_t length = strlen(volume);
	char name[VALUE_MAX];

	return file_read(name, sizeof(name), "%s/dm/name", lower) &&
	       strncmp(name, volume, length) == 0 && strcmp(name + length, suffix) == 0;
}

/* A snapshot lies on its own "-cow". During a merge it lies on nothing, and its origin on that layer.
 * A partial activation replaces each absent stripe with "-missing_SEGMENT_STRIPE", and only the first
 * is read. The link to a disk that has vanished remains. */
bool data_sys_volume_shows_loss(dev_t volume)
{
	char name[VALUE_MAX], pattern[VALUE_MAX];
	glob_t lower = { 0 };
	bool shows;

	(void)file_read(name, sizeof(name), BY_NUMBER "/dm/name", major(volume), minor(volume));
	(void)snprintf(pattern, sizeof(pattern), BY_NUMBER "/slaves/*", major(volume),
		       minor(volume));
	shows = glob(pattern, 0, NULL, &lower) == 0;
	for (size_t i = 0; shows && i < lower.gl_pathc; i++)
		shows = !is_layer(lower.gl_pathv[i], name, "-cow") &&
			!is_layer(lower.gl_pathv[i], name, "-missing_0_0");
	globfree(&lower);
	return shows;
}

/* ---- btrfs. `link` is /sys/fs/btrfs/UUID/devices/NAME for one of its devices. ---- */

static bool btrfs_is_redundant(const char *link)
{
	static const char *const profiles[] = { "single", "dup", "raid0" };
	const int length = (int)(strrchr(link, '/') - link);
	char path[VALUE_MAX];

	for (size_t i = 0; i < sizeof(profiles) / sizeof(profiles[0]); i++) {
		(void)snprintf(path, sizeof(path), "%.*s/../allocation/data/%s", length, link,
			       profiles[i]);
		if (access(path, F_OK) == 0)
			return false;
	}
	return true;
}

static void btrfs_describe(const char *link, struct data_sys_btrfs *ret)
{
	char pattern[VALUE_MAX];
	glob_t devices = { 0 };

	(void)snprintf(pattern, sizeof(pattern), "%.*s/*", (int)(strrchr(link, '/') - link), link);
	(void)glob(pattern, 0, NULL, &devices); /* an error leaves the list empty */
	for (size_t i = 0; i < devices.gl_pathc && i < DATA_SYS_BTRFS_MAX; i++)
		(void)snprintf(ret->path[ret->count++], DISCOVER_PATH_MAX, "/dev/%s",
			       basename(devices.gl_pathv[i]));
	globfree(&devices);
	ret->is_redundant = btrfs_is_redundant(link);
}

void data_sys_btrfs_find(const char *path, dev_t device, struct data_sys_btrfs *ret)
{
	char name[VALUE_MAX];
	glob_t links = { 0 };

	*ret = (struct data_sys_btrfs){ 0 };
	if (!kernel_name(device, name))
		(void)snprintf(name, sizeof(name), "%s", basename(path));
	(void)glob("/sys/fs/btrfs/*/devices/*", 0, NULL,
		   &links); /* an error leaves the list empty */
	for (size_t i = 0; i < links.gl_pathc && ret->count == 0; i++) {
		if (strcmp(basename(links.gl_pathv[i]), name) == 0)
			btrfs_describe(links.gl_pathv[i], ret);
	}
	globfree(&links);
}
