/*
 * Reopen the quorum disk when it appears as another block device. That happens if the disk comes
 * back under another name, or if multipathd builds a map on top of the open path.
 *
 * Opening a dead device can block, so a helper process searches and opens; see
 * disk/reopen_helper.h. This file queries the helper and switches devices between two cycles:
 *
 *  1. Every 15 seconds, the daemon asks the helper to search. While writes succeed, only a
 *     multipath map is of interest. Otherwise, any device with the same disk will do.
 *  2. When the helper has found a device, the daemon waits until all I/O on the old one has
 *     completed. A delayed write could otherwise overwrite newer blocks.
 *  3. The next cycle reads from the new device.
 */
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "daemon.h"

#define LOST_MS	     3000u
#define ASK_EVERY_MS 15000u
#define ANSWER_MS    120000u /* a helper that takes longer is considered hung */

/* Return true if no heartbeat has been written for some time. A short path failover is ignored. */
static bool disk_is_lost(const struct daemon *d, uint64_t now_ms)
{
	uint64_t seen_ms = d->engine.state.alive.seen_ms;

	return now_ms - (seen_ms ? seen_ms : d->start_ms) >=
	       LOST_MS + 4 * (uint64_t)d->params.t.interval_ms;
}

static void finder_stop(struct daemon *d)
{
	loop_remove(&d->loop, d->look.finder.fd);
	d->look.old_pid = finder_end(&d->look.finder);
	d->look.waiting = false;
}

static void on_answer(int fd, void *data)
{
	struct daemon *d = data;
	struct disk_look *l = &d->look;
	struct finder_answer a;
	int rc = finder_hear(&l->finder, &a);

	(void)fd;
	if (rc == 0)
		return;
	if (rc < 0) {
		finder_stop(d);
		return;
	}
	l->waiting = false;
	if (a.let_go && d->lun.hold_fd >= 0) {
		finder_close(&l->finder, -1, d->lun.hold_fd);
		d->lun.hold_fd = -1;
	}
	if (a.found && l->found.found)
		finder_close(&l->finder, a.device.fd, a.hold_fd);
	else if (a.found)
		l->found = a;
}

static void ask(struct daemon *d, bool lost)
{
	struct disk_look *l = &d->look;
	struct finder_question q = {
		.lost = lost,
		.held = d->lun.hold_fd >= 0,
		.rdev = d->lun.device.rdev,
		.sector_size = d->lun.device.sector_size,
		.node_id = d->params.node_id,
		.incarnation = l->incarnation,
		.beat = l->beat,
		.label = d->lun.label,
	};

	(void)snprintf(q.id, sizeof(q.id), "%s", d->lun.id);
	if (l->finder.pid == 0 && finder_start(&l->finder) == 0 &&
	    loop_add(&d->loop, l->finder.fd, LOOP_LAST, on_answer, d) != 0)
		l->old_pid = finder_end(&l->finder);
	l->waiting = l->finder.pid && finder_ask(&l->finder, &q) == 0;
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
	const bool other = e->cycles && e->label_io == QD_IO_STRANGER;
	struct qd_label now;

	if (other && d->lun.hold_fd >= 0) {
		(void)close(d->lun.hold_fd); /* it is read-only, so closing flushes nothing */
		d->lun.hold_fd = -1;
	}
	if (!other || qd_label_decode(e->label_bytes, e->slot_size, &now) != QD_FINE ||
	    strcmp(now.name, e->label.name) != 0 || qd_label_same_disk(&now, &e->label))
		d->look.relabelled_ms = now_ms;
	if (now_ms - d->look.relabelled_ms >= qd_forget_ms(&d->engine.state)) {
		log_line(LOG_ERR, "the quorum disk was labelled anew as '%s': ending, for a new start on it", now.name);
		daemon_exit(d, EXIT_DEVICE);
	}
}

void disk_look_tick(struct daemon *d)
{
	const uint64_t now_ms = daemon_now_ms();
	struct disk_look *l = &d->look;
	uint64_t pause_ms = now_ms - (l->asked_ms ? l->asked_ms : d->start_ms);

	follow_label(d, now_ms);
	if (l->old_pid && waitpid(l->old_pid, NULL, WNOHANG) != 0)
		l->old_pid = 0;
	if (l->waiting && pause_ms >= ANSWER_MS)
		finder_stop(d);
	if (l->waiting || l->found.found || l->old_pid || pause_ms < ASK_EVERY_MS)
		return;
	l->asked_ms = now_ms;
	ask(d, disk_is_lost(d, now_ms));
}

void disk_look_take(struct daemon *d)
{
	struct disk_look *l = &d->look;
	struct finder_answer *f = &l->found;
	struct lun *lun = &d->lun;
	int old_fd = lun->device.fd, old_hold_fd = lun->hold_fd;

	if (!f->map && !disk_is_lost(d, daemon_now_ms())) {
		finder_close(&l->finder, f->device.fd, f->hold_fd); /* the old device works again */
		f->found = false;
		return;
	}
	if (aio_move(d->aio, f->device.fd) != 0)
		return; /* I/O is still in flight; try again before the next cycle */
	log_line(LOG_NOTICE, "quorum disk %s %s %s, which is used from now on", lun->path,
		 f->map ? "has a multipath map:" : "is found again:", f->path);
	lun->device = f->device;
	lun->hold_fd = f->hold_fd;
	(void)snprintf(lun->path, sizeof(lun->path), "%s", f->path);
	if (f->id[0])
		(void)snprintf(lun->id, sizeof(lun->id), "%s", f->id);
	d->reads_health = d->writes_health = (struct io_health){ 0 };
	d->snapshot.node_count = 0; /* make snapshot_take() pick up the new path */
	f->found = false;
	finder_close(&l->finder, old_fd, old_hold_fd);
}
