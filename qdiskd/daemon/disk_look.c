/* Follow the quorum disk when it has another device than the one that is open: it has come back
 * under another name, or multipathd has built its map. Another process looks and opens, see
 * finder.h. Here we ask it, and change over between two cycles.
 *
 *	T0	the last write that succeeds; the device is gone, or its path hangs
 *	T0+20 s	at the latest: we ask for the disk, and again every 15 s
 *	T1	it is found. An I/O that is still out on the old device may yet be written, over
 *		newer blocks: so nothing goes to the new one before the kernel has ended it
 *	T2	the next cycle reads from the new one
 */
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "daemon.h"

#define LOST_MS	     3000u
#define ASK_EVERY_MS 15000u
#define ANSWER_MS    120000u /* a finder that takes longer hangs */

/* Has the disk taken no write for long? At T0 of a path that fails over there is nothing to do. */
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

/* Somebody has labelled the disk anew while we run, say after a partitioning tool had overwritten it:
 * he must find it free. Nothing of ours is on it any more, so only a new start can use it, and the
 * service manager starts us again. Not before the votes of all nodes are forgotten that were cast by
 * the old label: the new one cannot tell of them. Without any label we wait for one. */
static void follow_label(struct daemon *d, uint64_t now_ms)
{
	const struct qd_engine *e = &d->engine;
	const bool other = e->cycles && e->label_io == QD_IO_STRANGER;
	struct qd_label now;

	if (other && d->lun.hold_fd >= 0) {
		(void)close(d->lun.hold_fd); /* read only */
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
		return; /* after the next cycle */
	log_line(LOG_NOTICE, "quorum disk %s %s %s, which is used from now on", lun->path,
		 f->map ? "has a multipath map:" : "is found again:", f->path);
	lun->device = f->device;
	lun->hold_fd = f->hold_fd;
	(void)snprintf(lun->path, sizeof(lun->path), "%s", f->path);
	if (f->id[0])
		(void)snprintf(lun->id, sizeof(lun->id), "%s", f->id);
	d->reads_health = d->writes_health = (struct io_health){ 0 };
	d->snapshot.node_count = 0; /* filled anew */
	f->found = false;
	finder_close(&l->finder, old_fd, old_hold_fd);
}
