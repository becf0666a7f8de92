/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Manage a restart that has been requested but has not happened yet. There is at most one.
 *
 * First, a dry run of the installed program (qdiskd -n) checks whether it would start. The daemon
 * then runs as before until the restart is safe. That depends on the kind of restart:
 *
 *  - Local, for a changed watchdog: the nodes' own votes must be a quorum.
 *  - Coordinated, for another quorum disk or device name: in addition, all nodes must have
 *    requested the same restart. See protocol/coordinated_restart.c.
 *  - Re-exec, for a new program: the engine must be between two cycles, with nothing else in
 *    progress. The vote is kept.
 *
 * For the first two kinds, the daemon stops cleanly and starts with the new configuration, as an
 * administrator would do manually. See qdisk-admin(7), "Coordinated restart", and qdisk-protocol(7),
 * "Re-exec".
 */
#include "reload.h"

#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "clock.h"
#include "context.h"
#include "daemon.h"
#include "disk_io.h"
#include "disk_migration.h"
#include "exit_status.h"
#include "format/bytes.h"
#include "monitor_startup.h"
#include "process.h"
#include "reply.h"
#include "restart_exec.h"
#include "runtime.h"
#include "system/log.h"
#include "watchdog.h"

#define LOG_EVERY_MS	  60000u
#define REEXEC_TIMEOUT_MS 30000u /* how long a re-exec waits for a safe moment */
/* Intervals to wait for the peers to stop. Until all have, corosync rejects a new device name. */
#define LEAVE_TICKS 4u

const char *pending_needed(const struct daemon *d, const struct qd_config *next)
{
	if (strcmp(d->config.label, next->label) != 0 ||
	    strcmp(d->config.device, next->device) != 0)
		return "label or device";
	if (strcmp(d->config.cman_label, next->cman_label) != 0)
		return "cman_label";
	return strcmp(d->config.watchdog, next->watchdog) != 0 ? "watchdog" : NULL;
}

/* Return a checksum of the settings that need a restart. Each string is padded with zeros. */
static uint32_t settings_checksum(const struct qd_config *c)
{
	const uint32_t disk =
		qd_crc(qd_crc(0, c->label, sizeof(c->label)), c->device, sizeof(c->device));

	return qd_crc(qd_crc(disk, c->cman_label, sizeof(c->cman_label)), c->watchdog,
		      sizeof(c->watchdog));
}

/* ---- Rejection and cancellation ---- */

static bool reject(struct daemon *d, const char *reason)
{
	struct pending *p = &d->pending;

	p->phase = PENDING_NONE;
	if (p->next.kind != RESTART_REEXEC) {
		log_line(LOG_ERR,
			 "%s: cannot apply the new %s: %s; keeping the previous "
			 "configuration",
			 d->config.file, p->setting, reason);
		return reload_record_rejection(d, reason);
	}
	log_line(LOG_ERR, "re-exec canceled: %s", reason);
	(void)snprintf(p->reject_reason, sizeof(p->reject_reason), "%s", reason);
	return false;
}

void pending_cancel(struct daemon *d, const char *reason)
{
	struct pending *p = &d->pending;

	if (p->phase == PENDING_NONE)
		return;
	if (p->phase == PENDING_DRY_RUN)
		runner_cancel(&d->runner, p->slot);
	qd_engine_set_restart_request(&d->engine, NULL);
	if (p->next.kind == RESTART_REEXEC)
		(void)reject(d, reason);
	else
		log_line(LOG_NOTICE, "the pending configuration change (%s) is canceled: %s",
			 p->setting, reason);
	p->phase = PENDING_NONE;
}

/* Cancel the restart first, so that this node's last block does not announce a disk migration. */
void daemon_stop(struct daemon *d)
{
	pending_cancel(d, "qdiskd is stopping");
	qd_engine_stop(&d->engine);
}

/* ---- The request and its dry run ---- */

static void on_dry_run_done(struct daemon *d, bool starts, const char *output)
{
	struct pending *p = &d->pending;
	const bool reexec = p->next.kind == RESTART_REEXEC;

	p->phase = PENDING_WAITING;
	p->since_ms = daemon_now_ms();
	if (starts && reexec)
		return; /* a re-exec needs no restart request */
	if (!starts || !restart_request_parse(output, &p->request)) {
		(void)reject(
			d,
			output[0]
				? output
				: "the installed qdiskd failed its startup check; run 'qdiskd -n' for "
				  "details");
		return;
	}

	/* With the same disk and the same device name, the restart concerns only this node. */
	if (p->request.digest ==
	    qd_restart_request_digest(d->disk.label.uuid, quorum_device_name(d)))
		return;
	p->next.kind = RESTART_COORDINATED; /* no node stops until all request the same */
	qd_engine_set_restart_request(&d->engine, &p->request);
}

static bool dry_run_start(struct daemon *d)
{
	const int slot =
		startup_monitor_dry_run(d, d->pending.next.kind != RESTART_REEXEC, on_dry_run_done);

	d->pending.phase = PENDING_DRY_RUN;
	d->pending.slot = (uint32_t)slot;
	return slot >= 0 ||
	       reject(d, "cannot run the installed qdiskd to check that it would start; try "
			 "again");
}

bool pending_request(struct daemon *d, const struct qd_config *next, const struct qd_params *params)
{
	struct pending *p = &d->pending;
	char error[WATCHDOG_ERROR_LEN];

	if (p->phase != PENDING_NONE && p->checksum == settings_checksum(next))
		return true;
	pending_cancel(d, "a newer configuration has been loaded");
	p->next = (struct restart){ .kind = RESTART_LOCAL };
	p->checksum = settings_checksum(next);
	p->setting = pending_needed(d, next);
	p->logged_ms = 0;
	if (!watchdog_stoppable(&d->watchdog.device))
		return reject(d,
			      "qdiskd would have to restart, but the watchdog cannot be disarmed "
			      "(nowayout); reboot this node to apply the change");
	if (strcmp(next->watchdog, d->config.watchdog) != 0 &&
	    !daemon_watchdog_usable(next, params, error, sizeof(error)))
		return reject(d, error);
	if (!qd_coord_restart_votes_suffice(&d->engine.state))
		return reject(d,
			      "qdiskd would have to restart, but the current members have too few "
			      "votes to keep quorum meanwhile; bring the missing nodes back "
			      "first");
	return dry_run_start(d);
}

/* After the re-exec, the new program receives the requests, so it is the one to reply "done". */
size_t pending_reexec_reply(struct daemon *d, bool begin, char *text, size_t size)
{
	struct pending *p = &d->pending;

	if (begin && p->phase == PENDING_NONE) {
		*p = (struct pending){ .next.kind = RESTART_REEXEC };
		log_line(LOG_NOTICE, "re-exec of the installed qdiskd requested");
		if (d->reload.reading || d->reload.reject_reason[0])
			(void)reject(
				d,
				"the latest configuration is not in effect; run 'qdisk-tool reload' "
				"first");
		else if (d->watchdog.device.fd >= 0)
			(void)reject(
				d,
				"a watchdog is armed; stop and start qdiskd instead, while all other nodes are running");
		else
			(void)dry_run_start(d);
	}
	if (p->phase != PENDING_NONE && p->next.kind == RESTART_REEXEC)
		return request_reply(text, size, "runs", "the re-exec is pending");
	if (begin && p->phase != PENDING_NONE)
		return request_reply(
			text, size, "refused",
			"a configuration change is pending; complete or revert it first");
	if (p->reject_reason[0] || d->restarted.kind != RESTART_REEXEC)
		return request_reply(
			text, size, "refused",
			p->reject_reason[0]
				? p->reject_reason
				: "qdiskd was restarted instead of re-executed; check its log");
	if (d->engine.state.role < QD_STATE_RUN || d->engine.state.master == 0)
		return request_reply(text, size, "runs", "the new qdiskd is initializing");
	return request_reply(text, size, "done", QD_VERSION);
}

/* ---- Waiting until the restart is safe ---- */

qd_mask pending_awaited(const struct daemon *d)
{
	if (d->pending.phase != PENDING_WAITING || d->pending.next.kind != RESTART_COORDINATED)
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

static void config_tick(struct daemon *d, uint64_t now_ms)
{
	struct pending *p = &d->pending;
	const qd_mask awaited = pending_awaited(d);
	char text[QD_FINDING_LEN];

	/* The new daemon would kill the fence agents of this one, which could leave a node off. */
	if (fence_agents_running(&d->fence))
		return;
	if (awaited == 0 && qd_coord_restart_may_leave(&d->engine.state)) {
		log_line(LOG_NOTICE, "restarting with the new configuration (%s)%s", p->setting,
			 p->next.kind == RESTART_LOCAL ? "" : ", together with the other nodes");
		if (p->request.label[0]) /* the cluster is migrating to another disk */
			reload_without_disk(d);
		p->phase = PENDING_STOPPING;
		qd_engine_stop(&d->engine);
	} else if (awaited != p->awaited || p->logged_ms == 0 ||
		   now_ms - p->logged_ms >= LOG_EVERY_MS) {
		p->awaited = awaited;
		p->logged_ms = now_ms;
		pending_text(d, text, sizeof(text));
		log_line(LOG_NOTICE, "the new configuration (%s) is waiting %s", p->setting, text);
	}
}

static void reexec_tick(struct daemon *d, uint64_t now_ms)
{
	struct pending *p = &d->pending;
	const char *reason =
		!reload_settled(d) ? "a node that was removed from the configuration may still be "
				     "running; stop or fence it first"
				   : qd_reexec_blocker(&d->engine.state);

	if (fence_agents_running(&d->fence))
		reason = "a fence agent is running; try again when the fencing has ended";
	if (!reason && daemon_io_idle(d)) {
		p->phase = PENDING_STOPPING;
		p->next.inherited = qd_engine_reexec_save(&d->engine);
		log_line(LOG_NOTICE, "re-executing the installed qdiskd; %s",
			 p->next.inherited.cast_ms ? "the vote remains cast"
						   : "this node is not casting the vote");
		daemon_exit(d, EXIT_OK);
	} else if (now_ms - p->since_ms > REEXEC_TIMEOUT_MS) {
		(void)reject(
			d,
			reason ? reason
			       : "the quorum disk is too slow: I/O was in flight at every attempt");
	}
}

bool pending_tick(struct daemon *d)
{
	if (d->pending.phase == PENDING_WAITING && d->pending.next.kind == RESTART_REEXEC)
		reexec_tick(d, daemon_now_ms());
	else if (d->pending.phase == PENDING_WAITING)
		config_tick(d, daemon_now_ms());
	return d->pending.phase == PENDING_STOPPING && d->pending.next.kind == RESTART_REEXEC;
}

void pending_exec(struct daemon *d, bool idle)
{
	const struct qd_status_ext *own = &d->engine.state.own.block.ext;
	struct restart *next = &d->pending.next;

	if (next->kind == RESTART_REEXEC)
		restart_exec(d, next);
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
		next->inherited.ring = own->ring;
	if (next->kind == RESTART_LOCAL ||
	    process_pause(LEAVE_TICKS * d->engine.state.longest_interval_ms))
		restart_exec(d, next);
}
