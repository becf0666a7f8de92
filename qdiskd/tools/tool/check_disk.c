/* SPDX-License-Identifier: BSD-3-Clause */
/* Inspects the quorum disk and its storage paths, for `qdisk-tool check`. */
#include "cmd_check.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "io/config/agent_args.h"
#include "io/disk/kind.h"
#include "io/disk/identity.h"
#include "io/system/file.h"
#include "io/system/command_output.h"
#include "io/system/libexec.h"

/* Read a sysfs attribute of a block device into the array `text`. */
#define read_sys(text, rdev, name) \
	file_read(text, sizeof(text), "/sys/dev/block/%u:%u/" name, major(rdev), minor(rdev))

/* ---- I/O scheduler ---- */

/* Read the I/O scheduler: the name in brackets, as in "none [mq-deadline] kyber". A
 * partition has its disk's scheduler. */
static void read_scheduler(dev_t rdev, char *ret_name, size_t size)
{
	char text[256], *begin;

	if (!read_sys(text, rdev, "queue/scheduler") && !read_sys(text, rdev, "../queue/scheduler"))
		return;
	begin = strchr(text, '[');
	if (begin)
		(void)snprintf(ret_name, size, "%.*s", (int)strcspn(begin + 1, "]\n"), begin + 1);
}

/* ---- Storage paths ---- */

struct paths {
	struct check_disk_info *disk;
	struct check_report *report;
};

/*
 * Handle one line from qdisk-check-paths. "queue SECONDS" reports how long multipath queues I/O
 * while no path is available; 0 means forever. Any other line is a finding.
 */
static void on_path_line(void *arg, const char *line)
{
	const struct paths *p = arg;
	unsigned long s;

	if (strncmp(line, CHECK_INTERFACE_PREFIX, strlen(CHECK_INTERFACE_PREFIX)) == 0)
		return; /* only the status uses this */
	if (strncmp(line, "queue ", 6) != 0) {
		if (p->report)
			check_add_record(p->report, line);
		return;
	}
	s = strtoul(line + 6, NULL, 10);
	p->disk->queue = s ? CHECK_QUEUE_LIMITED : CHECK_QUEUE_FOREVER;
	p->disk->queue_ms = s > UINT32_MAX / 1000 ? UINT32_MAX : (uint32_t)s * 1000;
}

void tool_check_paths(struct check_disk_info *disk, struct check_report *report)
{
	struct paths p = { .disk = disk, .report = report };
	char program[QD_PATH_LEN];
	const char *const argv[] = { program, disk->path, NULL };

	if (libexec_path("qdisk-check-paths", program))
		(void)command_output_read(program, argv, on_path_line, &p);
}

/* ---- The quorum disk ---- */

void tool_check_device(dev_t rdev, struct check_disk_info *ret_disk)
{
	struct disk_report_paths paths;

	tool_path_timeouts("/sys", rdev, &paths);
	ret_disk->nvme_keep_alive_s = paths.multipath ? paths.nvme_keep_alive_s : 0;
	ret_disk->kind = device_kind(rdev);
	read_scheduler(rdev, ret_disk->scheduler, sizeof(ret_disk->scheduler));
}

/*
 * Return true if the block device is listed in a fence agent's parameter devices=A,B, so that
 * fabric fencing cuts a node off from it. The parameters are in the configuration's string pool.
 */
static bool is_fabric_fenced_device(const struct qd_config *config, dev_t rdev)
{
	char devices[QD_FENCE_ARGS_MAX];
	struct stat st;

	for (uint32_t at = 0; at < config->pool_used;
	     at += (uint32_t)strlen(config->pool + at) + 1) {
		char *rest = devices;

		if (!agent_args_get(config->pool + at, "devices", devices, sizeof(devices)))
			continue;
		while (rest) {
			const char *path = strsep(&rest, ", ");

			if (stat(path, &st) == 0 && S_ISBLK(st.st_mode) && st.st_rdev == rdev)
				return true;
		}
	}
	return false;
}

void tool_check_disk(const struct qd_config *config, struct check_disk_info *ret_disk)
{
	const struct disk_identity_name name = { .label = config->label,
						 .uuid = config->uuid,
						 .device = config->device,
						 .cluster = config->cluster };
	static struct discover_list list; /* large */
	const struct discover_probe *probe = &list.disk[0].probe;
	struct disk_identity identity;
	int rc;

	(void)disk_identity_read(DISK_IDENTITY_FILE,
				 &identity); /* qdiskd reports a damaged file at startup */
	rc = disk_identity_find(&identity, &name, &list);
	if (rc != 0) {
		disk_identity_explain(rc, &identity, &name, &list, ret_disk->error,
				      sizeof(ret_disk->error));
		return;
	}
	(void)snprintf(ret_disk->path, sizeof(ret_disk->path), "%s", list.disk[0].path);
	if (probe->error && nfs_problem(probe->mount.verdict, -probe->error)) {
		discover_probe_text(list.disk[0].path, probe, ret_disk->error,
				    sizeof(ret_disk->error));
		return;
	}
	if (probe->error || probe->corruption != QD_CORRUPT_NONE) {
		(void)snprintf(ret_disk->error, sizeof(ret_disk->error), "%.150s: %.80s",
			       ret_disk->path,
			       probe->error ? strerror(-probe->error)
					    : qd_corrupt_text(probe->corruption));
		return;
	}
	ret_disk->known = true;
	ret_disk->label = probe->label;
	ret_disk->is_exposed = probe->mount.exposed;
	if (probe->content.found)
		(void)snprintf(ret_disk->content, sizeof(ret_disk->content), "%.*s",
			       (int)sizeof(ret_disk->content) - 1, probe->content.text);
	tool_check_device(probe->rdev, ret_disk);
	ret_disk->is_fence_target = is_fabric_fenced_device(config, probe->rdev);
}
