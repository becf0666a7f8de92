/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Reopen the quorum disk when it appears as another block device. That happens if the disk comes
 * back under another name, or if multipathd builds a map on top of the open path.
 *
 * Opening a dead device can block, so a helper process searches and opens; see
 * io/disk/reopen_helper.h. This file queries the helper and switches devices between two cycles:
 *
 *  1. Every 15 seconds, the daemon asks the helper to search. While writes succeed, only a
 *     multipath map is of interest. Otherwise, any device with the same disk will do.
 *  2. When the helper has found a device, the daemon waits until all I/O on the old one has
 *     completed. A delayed write could otherwise overwrite newer blocks.
 *  3. The next cycle reads from the new device.
 *
 * A file on NFS is reopened in the same way, but only if reads fail, as they do with a stale handle.
 * I/O that merely hangs continues by itself when the server is back.
 */
#include "disk_reopen.h"

#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "clock.h"
#include "daemon.h"
#include "exit_status.h"
#include "runtime.h"
#include "io/system/log.h"

#define LOST_MS	     3000u
#define ASK_EVERY_MS 15000u
#define ANSWER_MS    120000u /* a helper that takes longer is considered hung */

/* Return true if no heartbeat has been written for some time. A short path failover is ignored. */
static bool disk_is_lost(const struct daemon *d, uint64_t now_ms)
{
	uint64_t seen_ms = d->engine.state.liveness.last_write_ms;

	return now_ms - (seen_ms ? seen_ms : d->start_ms) >=
	       LOST_MS + 4 * (uint64_t)d->params.timings.interval_ms;
}

static void reopen_helper_stop(struct daemon *d)
{
	loop_remove(&d->loop, d->reopen.helper.fd);
	d->reopen.old_pid = reopen_helper_kill(&d->reopen.helper);
	d->reopen.waiting = false;
}

/* Log why the quorum disk file cannot be reopened, once for each reason. */
static void file_error_log(struct daemon *d, int error)
{
	if (error == 0 || error == d->reopen.file_error)
		return;
	d->reopen.file_error = error;
	if (error == -EEXIST)
		log_line(
			LOG_ERR,
			"quorum disk %s has been replaced, such as by a copy or a restored snapshot, "
			"and is not used; stop the cluster on all nodes and relabel the file with mkqdisk -c",
			d->disk.path);
	else
		log_line(
			LOG_ERR,
			"quorum disk %s cannot be reopened: %s; still trying. Run 'qdiskd -n' for the remedy",
			d->disk.path,
			error == -ENOTBLK ? "not on a hard NFS mount" : device_error(-error));
}

static void on_answer(int fd, void *data)
{
	struct daemon *d = data;
	struct disk_reopen *l = &d->reopen;
	struct reopen_helper_reply a;
	int rc = reopen_helper_receive(&l->helper, &a);

	(void)fd;
	if (rc == 0)
		return;
	if (rc < 0) {
		reopen_helper_stop(d);
		return;
	}
	l->waiting = false;
	file_error_log(d, a.error);
	if (a.release_claim && d->disk.hold_fd >= 0) {
		reopen_helper_close(&l->helper, -1, d->disk.hold_fd);
		d->disk.hold_fd = -1;
	}
	if (a.found && l->found.found)
		reopen_helper_close(&l->helper, a.device.fd, a.claim_fd);
	else if (a.found)
		l->found = a;
}

static void request_search(struct daemon *d, bool lost)
{
	struct disk_reopen *l = &d->reopen;
	struct reopen_helper_request q = {
		.lost = lost,
		.claimed = d->disk.hold_fd >= 0,
		.rdev = d->disk.device.rdev,
		.sector_size = d->disk.device.sector_size,
		.node_id = d->params.node_id,
		.incarnation = l->incarnation,
		.heartbeat_seq = l->heartbeat_seq,
		.label = d->disk.label,
	};

	(void)snprintf(q.id, sizeof(q.id), "%s", d->disk.id);
	if (device_is_file(&d->disk.device))
		(void)snprintf(q.file, sizeof(q.file), "%s", d->disk.path);
	if (l->helper.pid == 0 && reopen_helper_start(&l->helper) == 0 &&
	    loop_add(&d->loop, l->helper.fd, LOOP_LAST, on_answer, d) != 0)
		l->old_pid = reopen_helper_kill(&l->helper);
	l->waiting = l->helper.pid && reopen_helper_send(&l->helper, &q) == 0;
}

/* Decode the label that was read last. Return true if it is a new one with the configured name. */
static bool relabeled_with_same_name(const struct qd_engine *e, struct qd_label *ret_label)
{
	if (qd_label_decode(e->label_bytes, e->slot_size, ret_label) != QD_CORRUPT_NONE)
		return false;

	/* A new daemon would not accept a disk with another name either. */
	if (strcmp(ret_label->name, e->label.name) != 0)
		return false;
	return !qd_label_same_disk(ret_label, &e->label);
}

/*
 * Handle a label that changes while the daemon runs, for example because a partitioning tool has
 * overwritten it. The daemon releases the disk, so that an administrator can run mkqdisk on it.
 *
 * If a new label with the same name appears, only a new daemon can use the disk. This one exits,
 * and the service manager restarts it. It first waits until all votes that were cast under the old
 * label have expired, because the relabeled disk has no record of them. While the disk has no label
 * or one with another name, the daemon keeps waiting.
 */
static void follow_label(struct daemon *d, uint64_t now_ms)
{
	const struct qd_engine *e = &d->engine;
	const bool other = e->label_io == QD_IO_LABEL_MISMATCH;
	struct qd_label now;

	if (other && d->disk.hold_fd >= 0) {
		(void)close(d->disk.hold_fd); /* it is read-only, so closing flushes nothing */
		d->disk.hold_fd = -1;
	}
	if (!other || !relabeled_with_same_name(e, &now))
		d->reopen.relabeled_ms = now_ms;
	if (now_ms - d->reopen.relabeled_ms >= qd_cluster_vote_expiry_wait_ms(&d->engine.state)) {
		log_line(LOG_ERR,
			 "the quorum disk has been relabeled as '%s'; exiting, because "
			 "qdiskd must restart to use the new label",
			 now.name);
		daemon_exit(d, EXIT_DEVICE);
	}
}

void disk_reopen_tick(struct daemon *d)
{
	const uint64_t now_ms = daemon_now_ms();
	struct disk_reopen *l = &d->reopen;
	uint64_t pause_ms = now_ms - (l->requested_ms ? l->requested_ms : d->start_ms);

	if (d->disk.absent)
		return; /* only a new daemon can make the checks that must precede the first use */
	follow_label(d, now_ms);
	if (l->old_pid && waitpid(l->old_pid, NULL, WNOHANG) != 0)
		l->old_pid = 0;
	if (l->waiting && pause_ms >= ANSWER_MS)
		reopen_helper_stop(d);
	if (l->waiting || l->found.found)
		return; /* the previous search is not finished */
	if (l->old_pid)
		return; /* do not add a helper while a killed one is still stuck */
	if (pause_ms < ASK_EVERY_MS)
		return;
	if (device_is_file(&d->disk.device) && !(l->read_failed && disk_is_lost(d, now_ms)))
		return;
	l->requested_ms = now_ms;
	request_search(d, disk_is_lost(d, now_ms));
}

bool disk_reopen_apply(struct daemon *d)
{
	struct disk_reopen *l = &d->reopen;
	struct reopen_helper_reply *f = &l->found;
	struct quorum_disk *quorum_disk = &d->disk;
	int old_fd = quorum_disk->device.fd, old_hold_fd = quorum_disk->hold_fd;

	if (!f->map && !disk_is_lost(d, daemon_now_ms())) {
		reopen_helper_close(&l->helper, f->device.fd,
				    f->claim_fd); /* the old device works again */
		f->found = false;
		return false;
	}
	if (aio_move(d->aio, f->device.fd) != 0)
		return false; /* I/O is still in flight; try again before the next cycle */
	l->file_error = 0;
	if (device_is_file(&f->device))
		log_line(LOG_NOTICE, "quorum disk %s has been reopened", f->path);
	else
		log_line(LOG_NOTICE, "quorum disk %s %s %s; switching to that device",
			 quorum_disk->path,
			 f->map ? "now has the multipath map" : "has reappeared as", f->path);
	quorum_disk->device = f->device;
	quorum_disk->hold_fd = f->claim_fd;
	(void)snprintf(quorum_disk->path, sizeof(quorum_disk->path), "%s", f->path);
	if (f->id[0])
		(void)snprintf(quorum_disk->id, sizeof(quorum_disk->id), "%s", f->id);
	d->snapshot.node_count = 0; /* make snapshot_take() pick up the new path */
	f->found = false;
	reopen_helper_close(&l->helper, old_fd, old_hold_fd);
	return true;
}
