/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Manage a coordinated restart, which changes the quorum disk or the name of the quorum device on
 * all nodes together. At most one is pending.
 *
 * First, a dry run of the installed program (qdiskd -n) finds and reserves the new disk, which the
 * main loop cannot do without blocking. The daemon then runs as before until all nodes have
 * requested the same restart and their own votes are a quorum; see
 * core/protocol/coordinated_restart.c. Finally it stops cleanly and starts with the new
 * configuration. See qdisk-admin(7), "Coordinated restart".
 *
 * A daemon that was started without the quorum disk restarts alone when the disk is back, so that the
 * disk passes all checks of an ordinary startup. See qdiskd(8), "Starting without the disk".
 */
#include "restart_pending.h"

#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "clock.h"
#include "context.h"
#include "daemon.h"
#include "disk_migration.h"
#include "exit_status.h"
#include "core/format/bytes.h"
#include "monitor_startup.h"
#include "process.h"
#include "restart_exec.h"
#include "io/system/log.h"
#include "watchdog.h"

#define LOG_EVERY_MS 60000u
/* Intervals to wait for the peers to stop. Until all have, corosync rejects a new device name. */
#define LEAVE_TICKS 4u

const char *pending_needed(const struct daemon *d, const struct qd_config *next)
{
	if (strcmp(d->config.label, next->label) != 0 ||
	    strcmp(d->config.device, next->device) != 0)
		return "label or device";
	return strcmp(d->config.cman_label, next->cman_label) != 0 ? "cman_label" : NULL;
}

/* Each string is padded with zeros. */
uint32_t pending_checksum(const struct qd_config *c)
{
	const uint32_t disk =
		qd_crc(qd_crc(0, c->label, sizeof(c->label)), c->device, sizeof(c->device));

	return qd_crc(disk, c->cman_label, sizeof(c->cman_label));
}

/* ---- Cancellation ---- */

void pending_cancel(struct daemon *d, const char *reason)
{
	struct pending *p = &d->pending;

	if (p->phase == PENDING_NONE)
		return;
	if (p->phase == PENDING_DRY_RUN)
		runner_cancel(&d->runner, p->slot);
	qd_engine_set_restart_request(&d->engine, NULL);
	log_line(LOG_NOTICE, "the pending configuration change (%s) is canceled: %s", p->setting,
		 reason);
	p->phase = PENDING_NONE;
}

/* Cancel the restart first, so that this node's last block does not announce a disk migration. */
void daemon_stop(struct daemon *d)
{
	pending_cancel(d, "qdiskd is stopping");
	qd_engine_stop(&d->engine);
}

/* ---- The request and its dry run ---- */

static const char *restart_blocker(const struct daemon *d)
{
	if (d->disk.absent)
		return "qdiskd was started without the quorum disk, so it cannot take part in a coordinated "
		       "restart; it restarts by itself when the configured disk can be used";
	if (!watchdog_stoppable(&d->watchdog.device))
		return "qdiskd would have to restart, but the watchdog cannot be disarmed "
		       "(nowayout); reboot this node to apply the change";
	if (!qd_coord_restart_votes_suffice(&d->engine.state))
		return "qdiskd would have to restart, but the current members have too few "
		       "votes to keep quorum meanwhile; bring the missing nodes back first";
	return NULL;
}

const char *pending_request(struct daemon *d, const struct qd_config *next, dry_run_done_fn done)
{
	struct pending *p = &d->pending;
	int slot;

	if (p->phase != PENDING_NONE && p->checksum == pending_checksum(next))
		return NULL;
	pending_cancel(d, "a newer configuration has been loaded");
	*p = (struct pending){ .setting = pending_needed(d, next),
			       .blocker = restart_blocker(d),
			       .checksum = pending_checksum(next) };

	/* Despite a blocker, the dry run must tell whether the disk is the current one. It must not
	 * reserve a new disk then, because that would prevent a manual restart on that disk. */
	slot = startup_monitor_dry_run(d, /* reserve */ !p->blocker, done);
	if (slot < 0)
		return "cannot run the installed qdiskd to check that it would start; try again";
	p->phase = PENDING_DRY_RUN;
	p->slot = (uint32_t)slot;
	return NULL;
}

const char *pending_dry_run_done(struct daemon *d, bool starts, const char *output)
{
	struct pending *p = &d->pending;
	const uint32_t current =
		qd_restart_request_digest(d->disk.label.uuid, quorum_device_name(d));
	const bool passed = starts && restart_request_parse(output, &p->request);

	p->phase = PENDING_NONE;
	if (passed && p->request.digest == current)
		return NULL;
	if (p->blocker)
		return p->blocker;
	if (!passed)
		return output[0] ? output
				 : "the installed qdiskd failed its startup check; run 'qdiskd -n' "
				   "for details";
	p->phase = PENDING_WAITING;
	qd_engine_set_restart_request(&d->engine, &p->request);
	return NULL;
}

/* ---- Waiting until the restart is safe ---- */

qd_mask pending_awaited(const struct daemon *d)
{
	if (d->pending.phase != PENDING_WAITING)
		return 0;
	return qd_coord_restart_awaited(&d->engine.state, d->engine.restart_digests,
					d->pending.request.digest, daemon_now_ms());
}

void pending_text(const struct daemon *d, char *text, size_t size)
{
	const qd_mask awaited = pending_awaited(d);

	if (awaited)
		(void)snprintf(text, size, "for node%s ", awaited & (awaited - 1) ? "s" : "");
	else
		(void)snprintf(
			text, size, "%s",
			d->pending.phase == PENDING_STOPPING ||
					qd_coord_restart_may_leave(&d->engine.state)
				? "for qdiskd to restart, which is about to happen"
				: "until the members have quorum without the quorum disk vote");
	qd_node_list_add(text, size, &d->cs_config, awaited);
	qd_text_add(text, size, "%s; the previous configuration remains in effect",
		    awaited ? " to load it too ('qdisk-tool reload')" : "");
}

/* The new daemon would kill the helpers of this one, which may have yet to switch a node on again. */
static bool fence_helper_runs(const struct daemon *d)
{
	for_each_node (id, d->params.nodes) {
		if (d->fence.job[id - 1].state != FENCE_IDLE)
			return true;
	}
	return false;
}

/* Return true if a daemon without the disk would lose quorum or disturb a fencing by restarting. */
static bool restart_would_harm(const struct daemon *d)
{
	const struct qd_state *s = &d->engine.state;

	if (!s->cs.connected || s->cs.stalled || s->cs.syncing || fence_helper_runs(d))
		return true;
	for_each_node (id, d->params.nodes) {
		if (qd_peer_being_fenced(&s->peer[id - 1]))
			return true;
	}
	if (qd_coord_restart_votes_suffice(s))
		return false;
	return s->cs.quorate ||
	       (s->vote.state != QD_VOTE_NONE && s->vote.state != QD_VOTE_WITHDRAWN);
}

/*
 * Decide whether a daemon without the disk restarts now. The cluster must have been settled for as long
 * as a new membership takes. The vote follows a fencing only after a moment, and a peer whose daemon has
 * just stopped may be about to stop its corosync, too.
 */
static bool restart_for_disk_tick(struct daemon *d, uint64_t now_ms)
{
	struct pending *p = &d->pending;
	const struct qd_state *s = &d->engine.state;
	const qd_mask daemons = s->cs.daemons & s->cs.members;

	if (daemons != p->daemons || p->phase != PENDING_NONE || restart_would_harm(d))
		p->unsettled_ms = now_ms;
	p->daemons = daemons;
	if (!d->startup_monitor.disk_is_back || s->stop.wanted ||
	    now_ms - p->unsettled_ms < (uint64_t)d->params.token_ms + d->params.consensus_ms)
		return false;
	log_line(LOG_NOTICE, "the quorum disk is back; restarting to use it");
	*p = (struct pending){ .phase = PENDING_STOPPING, .setting = "use of the quorum disk" };
	return true;
}

bool pending_tick(struct daemon *d)
{
	struct pending *p = &d->pending;
	const uint64_t now_ms = daemon_now_ms();
	const qd_mask awaited = pending_awaited(d);
	char text[QD_FINDING_LEN];

	if (d->disk.absent)
		return restart_for_disk_tick(d, now_ms);
	if (p->phase != PENDING_WAITING)
		return false;
	if (fence_helper_runs(d))
		return false;
	if (awaited == 0 && qd_coord_restart_may_leave(&d->engine.state)) {
		log_line(
			LOG_NOTICE,
			"restarting with the new configuration (%s), together with the other nodes",
			p->setting);
		p->phase = PENDING_STOPPING;
		return true;
	}
	if (awaited != p->awaited || p->logged_ms == 0 || now_ms - p->logged_ms >= LOG_EVERY_MS) {
		p->awaited = awaited;
		p->logged_ms = now_ms;
		pending_text(d, text, sizeof(text));
		log_line(LOG_NOTICE, "the new configuration (%s) is waiting %s", p->setting, text);
	}
	return false;
}

void pending_exec(struct daemon *d, bool idle)
{
	const struct qd_status_ext *own = &d->engine.state.own.block.ext;
	struct restart next = { .coordinated = true };

	if (d->disk.absent) {
		if (process_pause(0))
			restart_exec(d, &(struct restart){ .for_disk = true });
		return;
	}
	if (!idle || !qd_shutdown_recorded(&d->engine.state)) {
		log_line(LOG_ERR,
			 "quorum disk %s is not responding, so qdiskd is exiting instead of "
			 "restarting. If systemd does not start it again, run 'systemctl "
			 "start qdiskd'",
			 d->disk.path);
		d->exit_status = EXIT_DEVICE;
		return;
	}
	log_line(LOG_INFO, "Starting again with the new configuration");
	if (!(own->flags & QD_EXT_COROSYNC_RESTARTED))
		next.ring = own->ring;
	if (process_pause(LEAVE_TICKS * d->engine.state.longest_interval_ms))
		restart_exec(d, &next);
}
