/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The first steps of startup: load and validate the configuration, then find, open and check the
 * quorum disk. Nothing in this file writes to the disk. Each error message should name a remedy.
 */
#include "startup.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "context.h"
#include "daemon.h"
#include "io/disk/kind.h"
#include "io/system/file.h"
#include "io/system/thread.h"
#include "exit_status.h"
#include "startup_log.h"

#define COROSYNC_DEADLINE_MS 5000u
#define DISKLESS_FILE	     DISK_IDENTITY_DIR "/diskless"
#define REMOVAL_STACK_BYTES  ((size_t)256 * 1024)
#define REMOVAL_WAIT_S	     1

/* ---- Configuration ---- */

static void print_findings(struct daemon *d, bool all)
{
	const struct qd_findings *f = &d->findings;

	for (uint32_t i = 0; i < f->count; i++) {
		if (all || f->finding[i].severity != QD_SEV_INFO)
			startup_log(d, "%s", f->finding[i].text);
	}
}

static int corosync_config_load(struct daemon *d)
{
	char error[CS_ERROR_LEN] = "";
	int rc = cs_config_read(COROSYNC_DEADLINE_MS, &d->cs_config, error, sizeof(error));
	const bool unreachable = rc == -ENOTCONN || rc == -ETIMEDOUT || rc == -EAGAIN;

	if (rc == 0)
		return EXIT_OK;
	if (unreachable && d->options.check && d->options.config_file) {
		startup_log(d,
			    "%s; validating the generated corosync.conf instead of the running "
			    "configuration",
			    error);
		memset(&d->cs_config, 0, sizeof(d->cs_config));
		return EXIT_OK;
	}
	startup_log(d, "%s", error);
	return unreachable ? EXIT_COROSYNC : EXIT_CONFIG;
}

/*
 * Read cluster.conf and then corosync's runtime configuration. If there is no cluster.conf, ask
 * corosync first, and read qdiskd's settings from corosync.conf.
 */
static int config_read(struct daemon *d)
{
	const char *file = d->options.config_file;
	char error[CONFIG_ERROR_LEN] = "";
	int rc = file ? EXIT_OK : corosync_config_load(d);

	if (rc != EXIT_OK)
		return rc;
	if (config_load(file ? file : CONFIG_COROSYNC, &d->config, error, sizeof(error)) != 0 ||
	    config_names_device(&d->config, error, sizeof(error)) != 0) {
		startup_log(d, "%s", error);
		return EXIT_CONFIG;
	}
	if (!file)
		return EXIT_OK; /* corosync has already been asked */

	/* If the file lists the nodes, -t validates the corosync.conf that would be
	 * generated from it, so the running corosync is irrelevant. */
	if (d->options.check && d->config.node_count)
		return EXIT_OK;
	return corosync_config_load(d);
}

int startup_load_config(struct daemon *d)
{
	int rc;

	d->config_read_s = (uint64_t)time(NULL);
	rc = config_read(d);
	if (rc != EXIT_OK)
		return rc;
	if (d->options.config_file && d->cs_config.known && d->cs_config.has_disk)
		startup_log(d,
			    "corosync.conf: quorum.device.qdisk is ignored because %s takes "
			    "precedence",
			    d->config.file);
	(void)daemon_params(d, &d->config, &d->params);
	if (d->options.check && d->options.dry_run && !d->findings.errors)
		return EXIT_OK; /* only a failure is reported */
	for (uint32_t i = 0; i < d->config.notice_count; i++) {
		if (!d->config.notice[i].corosync)
			startup_log(d, "%s", d->config.notice[i].text);
	}
	print_findings(d, d->options.check);
	return d->findings.errors ? EXIT_CONFIG : EXIT_OK;
}

/* ---- The quorum disk ---- */

static struct disk_identity_name disk_name(const struct daemon *d)
{
	return (struct disk_identity_name){ .label = d->config.label,
					    .device = d->config.device,
					    .cluster = d->cs_config.cluster,
					    .uuid = d->config.uuid };
}

/* Return true if this start may go ahead without the disk, because fencing or a majority can decide. */
static bool disk_is_optional(const struct daemon *d)
{
	return d->params.outage_mode && !d->restarted.coordinated &&
	       (!d->options.dry_run || d->options.check);
}

static int disk_search(struct daemon *d, struct discover_list *list)
{
	const struct disk_identity_name name = disk_name(d);
	char text[DISCOVER_REASON_MAX];
	int rc = disk_identity_read(DISK_IDENTITY_FILE, &d->disk.identity);

	if (rc != 0)
		startup_log(
			d,
			"cannot read %s: %s; identifying the quorum disk by the configuration alone",
			DISK_IDENTITY_FILE, rc == -EBADMSG ? "the file is corrupt" : strerror(-rc));
	rc = disk_identity_find(&d->disk.identity, &name, list);
	d->disk.may_be_absent =
		disk_is_optional(d) && disk_identity_unreachable(rc, &d->disk.identity, list);
	if (rc != 0) {
		disk_identity_explain(rc, &d->disk.identity, &name, list, text, sizeof(text));
		startup_log(d, "%s", text);
		return EXIT_DEVICE;
	}
	d->disk.duplicate_label = disk_identity_others(list, text, sizeof(text));
	if (d->disk.duplicate_label)
		startup_log(d, "%s", text);
	d->disk.found = list->disk[0];
	(void)snprintf(d->disk.path, sizeof(d->disk.path), "%s", list->disk[0].path);
	return EXIT_OK;
}

static int disk_find(struct daemon *d)
{
	struct discover_list *list = calloc(1, sizeof(*list)); /* large */
	int rc = EXIT_DEVICE;

	if (list)
		rc = disk_search(d, list);
	else
		startup_log(d, "cannot search for the quorum disk: out of memory");
	free(list);
	return rc;
}

void startup_record_disk_identity(struct daemon *d)
{
	const struct disk_identity_name name = disk_name(d);
	struct disk_identity now;
	int rc;

	d->disk.found.probe.label = d->disk.label;
	now = disk_identity_from_disk(&d->disk.found, &name);
	if (memcmp(&now, &d->disk.identity, sizeof(now)) == 0)
		return;
	(void)mkdir(DISK_IDENTITY_DIR, 0755); /* it may exist; other errors make the write fail */
	/* The record must survive a power failure. In a coordinated restart, however, no node has the
	 * quorum disk vote, and a busy local disk must not prolong that. */
	rc = disk_identity_write(DISK_IDENTITY_FILE,
				 d->restarted.coordinated ? FILE_NO_SYNC : FILE_SYNC, &now);
	if (rc != 0)
		startup_log(d,
			    "cannot write %s: %s; the next start may not be able to distinguish "
			    "the quorum disk from another disk with the same label",
			    DISK_IDENTITY_FILE, strerror(-rc));
}

int startup_fail(struct daemon *d, int status, const char *format, ...)
{
	char text[sizeof(d->startup_message)];
	va_list ap;

	va_start(ap, format);
	(void)vsnprintf(text, sizeof(text), format, ap);
	va_end(ap);
	startup_log(d, "%s: %s", d->disk.path, text);
	return status;
}

static int refuse_probe(struct daemon *d, const struct discover_probe *p)
{
	char text[DISCOVER_REASON_MAX];

	if (p->error) {
		discover_probe_text(d->disk.path, p, text, sizeof(text));
		startup_log(d, "%s", text);
		return EXIT_DEVICE;
	}
	if (p->content.found) /* a name such as /dev/sdb can change at each boot */
		return startup_fail(d, EXIT_DEVICE,
				    "not a quorum disk: it contains %s. Device names can change at "
				    "boot, so specify the quorum disk by its label or by a path in "
				    "/dev/disk/by-id",
				    p->content.text);
	return startup_fail(d, EXIT_DEVICE,
			    "Specified partition %s does not have a qdisk label (%s); if this "
			    "is the right device, label it with 'mkqdisk -c %s -l LABEL'",
			    d->disk.path, qd_corrupt_text(p->corruption), d->disk.path);
}

/* Check that the disk has the right sector size, belongs to this cluster, and has enough slots. */
static int disk_check(struct daemon *d)
{
	const struct qd_label *label = &d->disk.label;
	uint32_t capacity = label->has_ext ? label->capacity : QD_NODE_MAX_CMAN;
	uint32_t sector_size = d->disk.device.sector_size;

	if (label->sector_size != sector_size)
		return startup_fail(
			d, EXIT_DEVICE,
			"Specified device %s does not match kernel's reported sector size "
			"(%u != %u); if no other node is using it, relabel it with 'mkqdisk "
			"-c'",
			d->disk.path, label->sector_size, sector_size);
	if (label->has_ext && label->cluster[0] && !d->cs_config.cluster[0])
		return startup_fail(
			d, EXIT_CONFIG,
			"this disk belongs to cluster '%s', but corosync.conf has no "
			"cluster name; add 'cluster_name: %s' to its totem section on all "
			"nodes, then run 'corosync-cfgtool -R'",
			label->cluster, label->cluster);
	if (label->has_ext && label->cluster[0] &&
	    strncmp(label->cluster, d->cs_config.cluster, sizeof(label->cluster) - 1) != 0)
		return startup_fail(
			d, EXIT_DEVICE,
			"this disk belongs to cluster '%s', but this node is in cluster "
			"'%s'; use another disk, or relabel this one with 'mkqdisk -c' if "
			"its cluster no longer exists",
			label->cluster, d->cs_config.cluster);
	for (uint32_t id = capacity + 1; id <= QD_NODE_MAX; id++) {
		if (qd_has(d->params.nodes, id))
			return startup_fail(
				d, EXIT_CONFIG,
				"this disk has slots for node IDs 1 to %u, but node ID %u is "
				"configured; use lower node IDs, or label a larger disk with "
				"'mkqdisk -c'",
				capacity, id);
	}
	return EXIT_OK;
}

/* Refuse a device on which the nodes would not see each other's writes. */
static int disk_kind_check(struct daemon *d, dev_t rdev)
{
	const enum check_kind kind = device_kind(rdev);

	if (kind == CHECK_DISK)
		return EXIT_OK;
	startup_log(d, "%s is %s; %s", d->disk.path, check_kind_problem(kind),
		    check_kind_remedy(kind));
	return EXIT_DEVICE;
}

static int block_device_open(struct daemon *d, const struct discover_probe *probe)
{
	int rc;

	rc = disk_kind_check(d, probe->rdev);
	if (rc != EXIT_OK)
		return rc;
	rc = device_open(d->disk.path,
			 d->options.dry_run && !d->options.reserve ? DEVICE_READ : DEVICE_WRITE,
			 &d->disk.device);
	if (rc != 0)
		return startup_fail(d, EXIT_DEVICE, "Failed to open: %s", device_error(-rc));
	d->disk.hold_fd =
		d->options.dry_run ? -1 : reopen_helper_claim(d->disk.path, d->disk.device.rdev);
	return EXIT_OK;
}

static int file_open(struct daemon *d)
{
	struct discover_probe failure = d->disk.found.probe;

	d->disk.hold_fd = -1; /* a file cannot be claimed */
	failure.error = reopen_helper_open_file(&d->disk.found, &d->disk.device);
	return failure.error ? refuse_probe(d, &failure) : EXIT_OK;
}

/* A child process probes the device first, because opening a dead device would hang startup. */
int startup_open_disk(struct daemon *d)
{
	const struct discover_probe *probe = &d->disk.found.probe;
	int rc = disk_find(d);

	if (rc != EXIT_OK)
		return rc;
	if (probe->error || probe->corruption != QD_CORRUPT_NONE)
		return refuse_probe(d, probe);
	rc = probe->inode != 0 ? file_open(d) : block_device_open(d, probe);
	if (rc != EXIT_OK)
		return rc;
	d->disk.label = probe->label;
	memcpy(d->disk.id, d->disk.found.wwid, sizeof(d->disk.id));
	return disk_check(d);
}

int startup_without_disk(struct daemon *d, int failure)
{
	const struct disk_identity_name name = disk_name(d);
	struct quorum_disk *disk = &d->disk;

	if (!disk->may_be_absent || !disk_identity_label(&disk->identity, &name, &disk->label))
		return failure;
	disk->absent = true;
	disk->hold_fd = -1;
	disk->device = (struct qd_device){ .fd = -1,
					   .sector_size = disk->label.sector_size,
					   .slot_size = qd_slot_size(disk->label.sector_size) };
	(void)snprintf(disk->path, sizeof(disk->path), "%s",
		       name.label[0] ? name.label : name.device);
	return disk_check(d);
}

void startup_record_diskless_start(struct daemon *d)
{
	int rc;

	if (!d->disk.absent) {
		d->disk.diskless_start = access(DISKLESS_FILE, F_OK) == 0 || errno != ENOENT;
		return;
	}
	if (d->params.node_count == 2)
		return; /* a pair needs no consent */
	rc = file_create_durably(DISKLESS_FILE);
	d->disk.diskless_start = rc == 0;
	if (rc != 0)
		startup_log(
			d,
			"cannot write %s: %s; until this is repaired and qdiskd is restarted, no node that "
			"starts without the quorum disk can vote",
			DISKLESS_FILE, strerror(-rc));
}

static void *diskless_file_remove(void *unused)
{
	(void)unlink(DISKLESS_FILE); /* if the file remains, the next daemon only doubts more */
	return unused;
}

/* The local disk may hang, so the main thread does not touch it. */
bool startup_forget_diskless_start(const struct daemon *d)
{
	struct timespec until;
	pthread_t thread;

	if (!d->disk.diskless_start || !qd_shutdown_recorded(&d->engine.state))
		return true;
	if (thread_start(REMOVAL_STACK_BYTES, diskless_file_remove, NULL, &thread) != 0)
		return true;
	(void)clock_gettime(CLOCK_MONOTONIC, &until); /* cannot fail for this clock */
	until.tv_sec += REMOVAL_WAIT_S;
	return pthread_clockjoin_np(thread, NULL, CLOCK_MONOTONIC, &until) == 0;
}

int startup_check_disk(struct daemon *d)
{
	int rc;

	if (!d->cs_config.known)
		(void)snprintf(d->cs_config.cluster, sizeof(d->cs_config.cluster), "%s",
			       d->config.cluster);
	rc = startup_open_disk(d);
	return rc == EXIT_OK ? rc : startup_without_disk(d, rc);
}
