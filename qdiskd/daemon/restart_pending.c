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
 * administrator would do manually. See qdisk(5), "Restart in step", and qdisk-rules(7), "Change of
 * the program".
 */
#include <syslog.h>

#include "daemon.h"
#include "format/bytes.h"

#define SAY_EVERY_MS 60000u
#define PATIENCE_MS  30000u /* how long a re-exec waits for a safe moment */
/* Intervals to wait for the peers to stop. Until all have, corosync rejects a new device name. */
#define LEAVE_TICKS  4u

const char *pending_needed(const struct daemon *d, const struct qd_config *next)
{
	if (strcmp(d->config.label, next->label) != 0 || strcmp(d->config.device, next->device) != 0)
		return "label or device";
	if (strcmp(d->config.cman_label, next->cman_label) != 0)
		return "cman_label";
	return strcmp(d->config.watchdog, next->watchdog) != 0 ? "watchdog" : NULL;
}

/* Return a checksum of the settings that need a restart. Each string is padded with zeros. */
static uint32_t want_of(const struct qd_config *c)
{
	const uint32_t disk = qd_crc(qd_crc(0, c->label, sizeof(c->label)), c->device, sizeof(c->device));

	return qd_crc(qd_crc(disk, c->cman_label, sizeof(c->cman_label)), c->watchdog, sizeof(c->watchdog));
}

/* ---- Rejection and cancellation ---- */

static bool refuse(struct daemon *d, const char *why)
{
	struct pending *p = &d->pending;

	p->phase = PENDING_NONE;
	if (p->next.why != RESTART_PROGRAM) {
		log_line(LOG_ERR, "%s: %s changed; %s; the old configuration stays", d->config.file, p->what, why);
		return reload_refused(d, why);
	}
	log_line(LOG_ERR, "the program is not changed: %s", why);
	(void)snprintf(p->refused, sizeof(p->refused), "%s", why);
	return false;
}

void pending_cancel(struct daemon *d, const char *why)
{
	struct pending *p = &d->pending;

	if (p->phase == PENDING_NONE)
		return;
	if (p->phase == PENDING_TRIED)
		runner_cancel(&d->runner, p->slot);
	qd_engine_wish(&d->engine, NULL);
	if (p->next.why == RESTART_PROGRAM)
		(void)refuse(d, why);
	else
		log_line(LOG_NOTICE, "the new configuration (%s) no longer waits: %s", p->what, why);
	p->phase = PENDING_NONE;
}

/* Cancel the restart first, so that this node's last block does not announce a disk migration. */
void daemon_stop(struct daemon *d)
{
	pending_cancel(d, "qdiskd stops");
	qd_engine_stop(&d->engine);
}

/* ---- The request and its dry run ---- */

static bool try_it(struct daemon *d)
{
	const int slot = next_start_try(d, d->pending.next.why != RESTART_PROGRAM);

	d->pending.phase = PENDING_TRIED;
	d->pending.slot = (uint32_t)slot;
	return slot >= 0 || refuse(d, "the installed program cannot be tried");
}

void pending_tried(struct daemon *d, bool starts, const char *said)
{
	struct pending *p = &d->pending;
	const bool program = p->next.why == RESTART_PROGRAM;

	p->phase = PENDING_WAITS;
	p->since_ms = daemon_now_ms();
	if (!starts || (!program && !wish_hear(said, &p->wish))) {
		(void)refuse(d, said[0] ? said : "the installed program does not start");
	} else if (!program && p->wish.digest != qd_wish_digest(d->lun.label.uuid, start_device_name(d))) {
		p->next.why = RESTART_IN_STEP; /* no node stops until all request the same */
		qd_engine_wish(&d->engine, &p->wish);
	}
}

bool pending_ask(struct daemon *d, const struct qd_config *next, const struct qd_params *params)
{
	struct pending *p = &d->pending;
	char error[WATCHDOG_ERROR_LEN];

	if (p->phase != PENDING_NONE && p->want == want_of(next))
		return true;
	pending_cancel(d, "there is a newer configuration");
	p->next = (struct restart){ .why = RESTART_ALONE };
	p->want = want_of(next);
	p->what = pending_needed(d, next);
	p->said_ms = 0;
	if (!watchdog_stoppable(&d->watchdog))
		return refuse(d, "that needs a restart, and the watchdog cannot be stopped (nowayout): stop and start this node");
	if (strcmp(next->watchdog, d->config.watchdog) != 0 && !ports_watchdog_good(next, params, error, sizeof(error)))
		return refuse(d, error);
	if (!qd_instep_votes(&d->engine.state))
		return refuse(d, "that needs a restart of qdiskd on all nodes, and the votes of the nodes that are here are "
				 "too few without it: bring the missing nodes back first");
	return try_it(d);
}

/* After the re-exec, the new program receives the requests, so it is the one to reply "done". */
size_t pending_answer(struct daemon *d, bool begin, char *text, size_t size)
{
	struct pending *p = &d->pending;

	if (begin && p->phase == PENDING_NONE) {
		*p = (struct pending){ .next.why = RESTART_PROGRAM };
		log_line(LOG_NOTICE, "asked to change to the installed program");
		if (d->reload || d->refused[0])
			(void)refuse(d, "the configuration is not in force: qdisk-tool reload");
		else if (d->watchdog.fd >= 0)
			(void)refuse(d, "a watchdog is armed; stop and start qdiskd instead, while another node is quorate");
		else
			(void)try_it(d);
	}
	if (p->phase != PENDING_NONE && p->next.why == RESTART_PROGRAM)
		return request_reply(text, size, "runs", "the program is about to be changed");
	if (begin && p->phase != PENDING_NONE)
		return request_reply(text, size, "refused", "a new configuration waits for the other nodes");
	if (p->refused[0] || d->restarted.why != RESTART_PROGRAM)
		return request_reply(text, size, "refused", p->refused[0] ? p->refused : "this daemon was started in another way");
	if (d->engine.state.role < QD_STATE_RUN || d->engine.state.master == 0)
		return request_reply(text, size, "runs", "it starts");
	return request_reply(text, size, "done", QD_VERSION);
}

/* ---- Waiting until the restart is safe ---- */

qd_mask pending_awaited(const struct daemon *d)
{
	if (d->pending.phase != PENDING_WAITS || d->pending.next.why != RESTART_IN_STEP)
		return 0;
	return qd_instep_awaited(&d->engine.state, d->engine.wishes, d->pending.wish.digest, daemon_now_ms());
}

void pending_text(const struct daemon *d, char *text, size_t size)
{
	const qd_mask awaited = pending_awaited(d);

	if (awaited)
		(void)snprintf(text, size, "for node%s ", awaited & (awaited - 1) ? "s" : "");
	else
		(void)snprintf(text, size, "%s", d->pending.phase == PENDING_LEAVES || qd_instep_may_leave(&d->engine.state)
			       ? "for the restart of qdiskd, which begins now" : "until the nodes' own votes are a quorum");
	qd_text_add_nodes(text, size, awaited);
	qd_text_add(text, size, "%s; the old one is in force", awaited ? " to be told of it" : "");
}

static void config_tick(struct daemon *d, uint64_t now_ms)
{
	struct pending *p = &d->pending;
	const qd_mask awaited = pending_awaited(d);
	char text[QD_FINDING_LEN];

	/* The new daemon would kill the fence agents of this one, which could leave a node off. */
	if (fence_agents_running(&d->fence))
		return;
	if (awaited == 0 && qd_instep_may_leave(&d->engine.state)) {
		log_line(LOG_NOTICE, "restarting with the new configuration (%s)%s", p->what,
			 p->next.why == RESTART_ALONE ? "" : ", in step with the other nodes");
		if (p->wish.label[0]) /* the cluster is migrating to another disk */
			reload_without_disk(d);
		p->phase = PENDING_LEAVES;
		qd_engine_stop(&d->engine);
	} else if (awaited != p->awaited || p->said_ms == 0 || now_ms - p->said_ms >= SAY_EVERY_MS) {
		p->awaited = awaited;
		p->said_ms = now_ms;
		pending_text(d, text, sizeof(text));
		log_line(LOG_NOTICE, "the new configuration (%s) waits %s", p->what, text);
	}
}

static void program_tick(struct daemon *d, uint64_t now_ms)
{
	struct pending *p = &d->pending;
	const char *why = !reload_settled(d) ? "a node that is no longer configured has not left"
					     : qd_hand_on_refusal(&d->engine.state);

	if (fence_agents_running(&d->fence))
		why = "a fence agent is running; try again when the fencing has ended";
	if (!why && ports_idle(d)) {
		p->phase = PENDING_LEAVES;
		p->next.handed_on = qd_engine_hand_on(&d->engine);
		log_line(LOG_NOTICE, "changing to the installed program, %s",
			 p->next.handed_on.cast_ms ? "the vote stays" : "without a vote");
		daemon_exit(d, EXIT_OK);
	} else if (now_ms - p->since_ms > PATIENCE_MS) {
		(void)refuse(d, why ? why : "the LUN is too slow");
	}
}

bool pending_tick(struct daemon *d)
{
	if (d->pending.phase == PENDING_WAITS && d->pending.next.why == RESTART_PROGRAM)
		program_tick(d, daemon_now_ms());
	else if (d->pending.phase == PENDING_WAITS)
		config_tick(d, daemon_now_ms());
	return d->pending.phase == PENDING_LEAVES && d->pending.next.why == RESTART_PROGRAM;
}

void pending_exec(struct daemon *d, bool idle)
{
	const struct qd_status_ext *own = &d->engine.state.own.block.ext;
	struct restart *next = &d->pending.next;

	if (next->why == RESTART_PROGRAM)
		restart_exec(d, next);
	if (!idle || !qd_has_left(&d->engine.state)) {
		log_line(LOG_ERR, "%s does not answer, so this daemon ends instead of starting again; "
			 "if the service manager does not start it: systemctl start qdiskd", d->lun.path);
		d->exit_status = EXIT_DEVICE;
		return;
	}
	log_line(LOG_INFO, "Starting again with the new configuration");
	if (!(own->flags & QD_EXT_NEW))
		next->handed_on.ring = own->ring;
	if (next->why == RESTART_ALONE || process_pause(LEAVE_TICKS * d->engine.state.slowest_ms))
		restart_exec(d, next);
}
