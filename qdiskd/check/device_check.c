/* Check whether a block device is suitable for a quorum disk: its kind, its multipath settings and
 * its I/O scheduler. The interface is in qdiskd/check/config_check.h. */
#include "config_check.h"

#include <string.h>

const char *check_kind_problem(enum check_kind kind)
{
	switch (kind) {
	case CHECK_DISK:
		break;
	case CHECK_DRBD:
		return "on DRBD, so each side of a network partition would use its own copy";
	case CHECK_MD:
		return "on a redundant Linux md array, so the nodes could use different copies";
	case CHECK_MIRROR:
		return "on an LVM mirror, so the nodes could use different copies";
	case CHECK_NETWORK_FILE:
		return "on a loop device that caches a network or FUSE file system, so the nodes "
		       "would not see each other's writes";
	}
	return NULL;
}

const char *check_kind_remedy(enum check_kind kind)
{
	if (kind == CHECK_NETWORK_FILE)
		return "attach the file with 'losetup --direct-io=on' on every node";
	return "use a single LUN that all nodes access directly";
}

static void check_device_kind(struct check_report *r, const struct check_disk_info *disk)
{
	if (disk->kind != CHECK_DISK)
		check_add_finding(r, QD_SEV_ERROR, "disk-kind", check_kind_remedy(disk->kind),
				  "%s is %s", disk->path, check_kind_problem(disk->kind));
}

static void check_multipath(struct check_report *r, const struct check_disk_info *disk,
			    const struct qd_timings *t)
{
	uint64_t tolerated_ms = (uint64_t)(t->tko - 2) * t->interval_ms;

	if (disk->queue == CHECK_QUEUE_FOREVER)
		check_add_finding(
			r, QD_SEV_WARNING, "multipath-queue",
			"no_path_retry fail in /etc/multipath.conf",
			"%s: multipath holds I/O for ever while there is no path: the node "
			"hangs where it could say that its LUN is dead",
			disk->path);
	if (disk->queue == CHECK_QUEUE_LIMITED && disk->queue_ms > tolerated_ms)
		check_add_finding(
			r, QD_SEV_WARNING, "multipath-queue",
			"no_path_retry fail in /etc/multipath.conf",
			"%s: multipath holds I/O for %u ms while there is no path; after (tko - "
			"2) * interval = %llu ms the vote goes",
			disk->path, disk->queue_ms, (unsigned long long)tolerated_ms);
}

void check_block_device(struct check_report *r, const struct check_disk_info *disk,
			const struct qd_timings *t)
{
	check_device_kind(r, disk);
	check_multipath(r, disk, t);
	if (disk->scheduler[0] && strcmp(disk->scheduler, "mq-deadline") != 0 &&
	    strcmp(disk->scheduler, "none") != 0)
		check_add_finding(
			r, QD_SEV_WARNING, "disk-scheduler", "mq-deadline or none, by a udev rule",
			"%s: its I/O scheduler is %s: beside much other I/O a beat can wait for "
			"seconds",
			disk->path, disk->scheduler);
}
