/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Reads from sysfs the SCSI, iSCSI, Fibre Channel and NVMe timeouts that apply when a storage path
 * fails.
 */

#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>

#include "cmd_check.h"
#include "io/system/file.h"

#define DEPTH_MAX    4u /* a partition on a volume on a multipath device on its paths */
#define SYS_PATH_LEN 512
#define PATTERN_LEN  (SYS_PATH_LEN + 64)

struct path_scan {
	const char *sys;
	struct disk_report_paths *paths;
};

/*
 * Read a number from a file, using the caller's buffer `text`. The result is 0 if the file cannot
 * be read or contains no number, such as "off".
 */
#define number_in(...) \
	(file_read(text, sizeof(text), __VA_ARGS__) ? (uint32_t)strtoul(text, NULL, 10) : 0)

static void keep_longest(uint32_t *longest, uint32_t value)
{
	if (value > *longest)
		*longest = value;
}

/*
 * Account for one path. `real` is the disk's canonical sysfs directory, which is below that of its
 * iSCSI session or Fibre Channel remote port, as in ".../session3/...".
 */
static void path_add(const struct path_scan *l, const char *real)
{
	const char *session = strstr(real, "/session"), *port = strstr(real, "/rport-");
	struct disk_report_paths *p = l->paths;
	char text[32];

	p->count++;
	keep_longest(&p->scsi_s, number_in("%s/device/timeout", real));
	keep_longest(&p->nvme_keep_alive_s, number_in("%s/device/kato", real));
	if (session) {
		unsigned n = (unsigned)strtoul(session + strlen("/session"), NULL, 10);

		keep_longest(&p->iscsi_replace_s,
			     number_in("%s/class/iscsi_session/session%u/recovery_tmo", l->sys, n));
		keep_longest(
			&p->iscsi_notice_s,
			number_in("%s/class/iscsi_connection/connection%u:0/recv_tmo", l->sys, n) +
				number_in("%s/class/iscsi_connection/connection%u:0/ping_tmo",
					  l->sys, n));
	}
	if (port) {
		int length = (int)strcspn(port + 1, "/");
		uint32_t fail_s = number_in("%s/class/fc_remote_ports/%.*s/fast_io_fail_tmo",
					    l->sys, length, port + 1);

		keep_longest(&p->fc_fail_s,
			     fail_s ? fail_s
				    : number_in("%s/class/fc_remote_ports/%.*s/dev_loss_tmo",
						l->sys, length, port + 1));
	}
}

/*
 * Build the glob(7) pattern for the devices directly below the one with the canonical sysfs
 * directory `real`. Returns true if the device is an NVMe namespace. With native multipath, the
 * path to nvme0n1 through the controller nvme2 is ../nvme2/nvme0c2n1.
 */
static bool lower_devices_pattern(const char *real, char ret_pattern[PATTERN_LEN])
{
	unsigned subsystem, instance;
	char text[16];

	if (file_read(text, sizeof(text), "%s/partition", real)) {
		(void)snprintf(ret_pattern, PATTERN_LEN, "%.*s/..", SYS_PATH_LEN, real);
		return false;
	}
	if (sscanf(strrchr(real, '/'), "/nvme%un%u", &subsystem, &instance) == 2) {
		(void)snprintf(ret_pattern, PATTERN_LEN, "%.*s/../nvme*/nvme%uc*n%u", SYS_PATH_LEN,
			       real, subsystem, instance);
		return true;
	}
	(void)snprintf(ret_pattern, PATTERN_LEN, "%.*s/slaves/*", SYS_PATH_LEN, real);
	return false;
}

/* Descend through stacked block devices. Each device at the bottom counts as one path. */
static void device_scan(const struct path_scan *l, const char *directory, unsigned depth)
{
	char below[PATTERN_LEN], uuid[16] = "";
	char *real = realpath(directory, NULL);
	glob_t slaves = { 0 };
	bool is_namespace;

	if (!real)
		return;
	if (file_read(uuid, sizeof(uuid), "%s/dm/uuid", real) && strncmp(uuid, "mpath-", 6) == 0)
		l->paths->multipath = true;
	is_namespace = lower_devices_pattern(real, below);
	if (depth < DEPTH_MAX)
		(void)glob(below, 0, NULL, &slaves); /* an error leaves the list empty */
	if (is_namespace && slaves.gl_pathc > 1)
		l->paths->multipath = true;
	for (size_t i = 0; i < slaves.gl_pathc; i++)
		device_scan(l, slaves.gl_pathv[i], depth + 1);
	if (slaves.gl_pathc == 0)
		path_add(l, real);
	globfree(&slaves);
	free(real);
}

void tool_path_timeouts(const char *sys, dev_t rdev, struct disk_report_paths *ret_paths)
{
	const struct path_scan l = { .sys = sys, .paths = ret_paths };
	char directory[SYS_PATH_LEN];

	*ret_paths = (struct disk_report_paths){ 0 };
	(void)snprintf(directory, sizeof(directory), "%.400s/dev/block/%u:%u", sys, major(rdev),
		       minor(rdev));
	device_scan(&l, directory, 0);
}
