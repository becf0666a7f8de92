/* SPDX-License-Identifier: BSD-3-Clause */
/* Check whether a block device is suitable for a quorum disk: its kind, its multipath settings and
 * its I/O scheduler. The interface is in qdiskd/core/check/config_check.h. */
#include "config_check.h"

#include <string.h>

/* Allowance for the kernel's coarse request timer and for the teardown of the failed path. */
#define NVME_RECOVERY_S 2u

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

/* The longest I/O stall that cannot cost the vote. When a stall begins, the last heartbeat may
 * already be one interval old. */
static uint64_t tolerated_stall_ms(const struct qd_timings *t)
{
	return (uint64_t)(t->tko - 2) * t->interval_ms;
}

static void check_multipath(struct check_report *r, const struct check_disk_info *disk,
			    const struct qd_timings *t)
{
	uint64_t tolerated_ms = tolerated_stall_ms(t);

	if (disk->queue == CHECK_QUEUE_FOREVER)
		check_add_finding(
			r, QD_SEV_WARNING, "multipath-queue",
			"set 'no_path_retry fail' for the quorum disk in /etc/multipath.conf",
			"%s: multipath queues I/O indefinitely if all paths fail, so "
			"qdiskd's I/O would hang instead of returning an error",
			disk->path);
	if (disk->queue == CHECK_QUEUE_LIMITED && disk->queue_ms > tolerated_ms)
		check_add_finding(
			r, QD_SEV_WARNING, "multipath-queue",
			"set 'no_path_retry fail' for the quorum disk in /etc/multipath.conf",
			"%s: multipath queues I/O for %u ms if all paths fail, but this "
			"node may withdraw its vote if I/O stalls for more than %llu ms",
			disk->path, disk->queue_ms, (unsigned long long)tolerated_ms);
}

uint32_t check_nvme_failover_s(uint32_t keep_alive_s)
{
	/* The kernel sends a keep-alive command up to half a timeout after the last response. In
	 * Linux 6.1, that command must time out twice before I/O moves to another path. */
	return (keep_alive_s + 1) / 2 + 2 * keep_alive_s + NVME_RECOVERY_S;
}

static void check_nvme(struct check_report *r, const struct check_disk_info *disk,
		       const struct qd_timings *t)
{
	static const char remedy[] = "connect with --keep-alive-tmo=2 and use the timings for a "
				     "token timeout of 5000 ms or more; see qdisk-storage(7)";
	uint32_t failover_s;

	if (disk->nvme_keep_alive_s == 0)
		return;
	failover_s = check_nvme_failover_s(disk->nvme_keep_alive_s);
	if (1000 * (uint64_t)failover_s <= tolerated_stall_ms(t))
		return;
	check_add_finding(
		r, QD_SEV_WARNING, "nvme-failover", remedy,
		"%s: an NVMe path failover can take about %u s (keep-alive timeout %u s), "
		"but this node may withdraw its vote if I/O stalls for more than %llu ms",
		disk->path, failover_s, disk->nvme_keep_alive_s,
		(unsigned long long)tolerated_stall_ms(t));
}

void check_block_device(struct check_report *r, const struct check_disk_info *disk,
			const struct qd_timings *t)
{
	check_device_kind(r, disk);
	check_multipath(r, disk, t);
	check_nvme(r, disk, t);
	if (disk->scheduler[0] && strcmp(disk->scheduler, "mq-deadline") != 0 &&
	    strcmp(disk->scheduler, "none") != 0)
		check_add_finding(r, QD_SEV_WARNING, "disk-scheduler",
				  "select the scheduler mq-deadline or none with a udev rule",
				  "%s uses the I/O scheduler %s, which can delay heartbeats for "
				  "seconds under heavy I/O load",
				  disk->path, disk->scheduler);
}
