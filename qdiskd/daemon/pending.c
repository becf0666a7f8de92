/* A restart that is wanted: by a value that cannot change while the daemon runs, or for the installed
 * program. There is one at most, and it comes when it costs nobody the quorum.
 *
 * First the installed program says, in a process of its own, whether it would start (-n). Then the
 * daemon goes on as before until it may restart:
 *	alone		its watchdog has changed: when the nodes' own votes are a quorum
 *	in step		the disk has changed: the same, and all nodes want it. Our block says what we
 *			wait for. Which nodes are waited for: rules/instep.c
 *	the program	between two cycles, while nothing else happens: the vote stays
 * In the first two cases it stops cleanly and starts with the new configuration, as an administrator
 * would do by hand. Rules: qdisk(5), "Restart in step"; qdisk-rules(7), "Change of the program". */
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "daemon.h"
#include "format/bytes.h"

#define SAY_EVERY_MS 60000u
#define PATIENCE_MS  30000u /* for a change of the program */
#define LEAVE_TICKS  4u	    /* for the others: corosync takes another name for the device when all have left */

/* ---- What is wanted ---- */

const char *pending_needed(const struct daemon *d, const struct qd_config *next)
{
	const struct qd_config *now = &d->config;

	if (strcmp(now->label, next->label) != 0 || strcmp(now->device, next->device) != 0)
		return "label or device";
	if (strcmp(now->cman_label, next->cman_label) != 0)
		return "cman_label";
	return strcmp(now->watchdog, next->watchdog) != 0 ? "watchdog" : NULL;
}

/* The same for two configurations that need the same restart. */
static uint32_t want_of(const struct qd_config *c)
{
	const char *const text[] = { c->label, c->device, c->cman_label, c->watchdog };
	uint32_t crc = 0;

	for (unsigned i = 0; i < sizeof(text) / sizeof(text[0]); i++)
		crc = qd_crc(crc, text[i], strlen(text[i]) + 1);
	return crc;
}

/* ---- Given up ---- */

static bool refuse(struct daemon *d, const char *why)
{
	struct pending *p = &d->pending;

	p->phase = PENDING_NONE;
	if (p->next.why == RESTART_PROGRAM) {
		(void)snprintf(p->refused, sizeof(p->refused), "%s", why);
		log_line(LOG_ERR, "the program is not changed: %s", why);
		return false;
	}
	reload_refused(d, why);
	log_line(LOG_ERR, "%s: %s changed; %s; the old configuration stays", d->config.file, p->what, why);
	return false;
}

void pending_cancel(struct daemon *d, const char *why)
{
	struct pending *p = &d->pending;

	if (p->phase == PENDING_NONE)
		return;
	if (p->phase == PENDING_TRIED)
		runner_cancel(&d->runner, p->slot);
	p->phase = PENDING_NONE;
	p->awaited = 0;
	qd_engine_wish(&d->engine, NULL);
	if (p->next.why == RESTART_PROGRAM)
		(void)snprintf(p->refused, sizeof(p->refused), "%s", why);
	log_line(LOG_NOTICE, "the new configuration (%s) no longer waits: %s", p->what, why);
}

/* After this stop, other nodes must not read in our slot that we move to another LUN. */
void daemon_stop(struct daemon *d)
{
	pending_cancel(d, "qdiskd stops");
	qd_engine_stop(&d->engine);
}

/* ---- Tried ---- */

/* All nodes must want the same before one of them leaves, unless it is as now. */
static void wish_show(struct daemon *d)
{
	struct pending *p = &d->pending;

	if (p->wish.digest == qd_wish_digest(d->lun.label.uuid, start_device_name(d)))
		return;
	p->next.why = RESTART_IN_STEP;
	qd_engine_wish(&d->engine, &p->wish);
}

static void on_tried(void *arg, const struct runner_result *r)
{
	struct daemon *d = arg;
	struct pending *p = &d->pending;
	const bool program = p->next.why == RESTART_PROGRAM;
	char line[RUNNER_TAIL];

	next_start_said(r->output, line);
	if (r->end != RUNNER_EXITED || (r->code != EXIT_OK && r->code != EXIT_NO) ||
	    (!program && !wish_hear(line, &p->wish))) {
		(void)refuse(d, line[0] ? line : "the installed program does not start");
		return;
	}
	p->phase = PENDING_WAITS;
	p->since_ms = r->now_ms;
	if (!program)
		wish_show(d);
}

/* Would the installed program start? */
static bool try_it(struct daemon *d)
{
	struct pending *p = &d->pending;
	const int slot = next_start_try(d, p->next.why != RESTART_PROGRAM, on_tried);

	if (slot < 0)
		return refuse(d, "the installed program cannot be tried");
	p->phase = PENDING_TRIED;
	p->slot = (uint32_t)slot;
	p->awaited = 0;
	p->said_ms = 0;
	return true;
}

/* ---- For a new configuration ---- */

static const char *refusal(const struct daemon *d, const struct qd_config *next, const struct qd_params *params)
{
	static char error[WATCHDOG_ERROR_LEN];

	if (params->node_id != d->params.node_id)
		return "so has the id of this node, and that needs a stop and start of qdiskd";
	if (!watchdog_stoppable(&d->watchdog))
		return "that needs a restart, and the watchdog cannot be stopped (nowayout): stop "
		       "and start this node";
	if (strcmp(next->watchdog, d->config.watchdog) != 0 &&
	    !ports_watchdog_good(next, params, error, sizeof(error)))
		return error;
	if (!qd_instep_votes(&d->engine.state))
		return "that needs a restart of qdiskd on all nodes, and the votes of the nodes "
		       "that are here are too few without it: bring the missing nodes back first";
	return NULL;
}

static void leave_for_it(struct daemon *d)
{
	log_line(LOG_NOTICE, "restarting with the new configuration (%s)%s", d->pending.what,
		 d->pending.next.why == RESTART_ALONE ? "" : ", in step with the other nodes");
	d->pending.phase = PENDING_LEAVES;
	qd_engine_stop(&d->engine);
}

bool pending_ask(struct daemon *d, const struct qd_config *next, const struct qd_params *params)
{
	struct pending *p = &d->pending;
	const uint32_t want = want_of(next);
	const char *why;

	if (p->phase != PENDING_NONE && p->next.why != RESTART_PROGRAM && want == p->want)
		return true;
	pending_cancel(d, "there is a newer one");
	p->want = want;
	p->what = pending_needed(d, next);
	p->next = (struct restart){ .why = RESTART_ALONE };
	why = refusal(d, next, params);
	return why ? refuse(d, why) : try_it(d);
}

qd_mask pending_awaited(const struct daemon *d)
{
	if (d->pending.phase != PENDING_WAITS || d->pending.next.why != RESTART_IN_STEP)
		return 0;
	return qd_instep_awaited(&d->engine.state, d->engine.wishes, d->pending.wish.digest, daemon_now_ms());
}

static void say(const struct pending *p)
{
	char nodes[NODES_TEXT_LEN];

	nodes_text(p->awaited, nodes);
	if (p->awaited)
		log_line(LOG_NOTICE, "the new configuration (%s) waits for node%s%s to be told of it; "
			 "the old one is in force",
			 p->what, p->awaited & (p->awaited - 1) ? "s" : "", nodes);
	else
		log_line(LOG_NOTICE, "the new configuration (%s) waits until the nodes' own votes are a "
			 "quorum; the old one is in force",
			 p->what);
}

static void config_tick(struct daemon *d, uint64_t now_ms)
{
	struct pending *p = &d->pending;
	const qd_mask awaited = pending_awaited(d);

	if (awaited == 0 && qd_instep_may_leave(&d->engine.state)) {
		leave_for_it(d);
	} else if (awaited != p->awaited || p->said_ms == 0 || now_ms - p->said_ms >= SAY_EVERY_MS) {
		p->awaited = awaited;
		p->said_ms = now_ms;
		say(p);
	}
}

/* ---- For the installed program: `qdisk-tool restart` ---- */

/* After an exec the new program answers, so "done" comes from there. */
static size_t state_answer(const struct daemon *d, char *text, size_t size)
{
	const enum qd_node_state role = d->engine.state.role;

	if (d->pending.phase != PENDING_NONE && d->pending.next.why == RESTART_PROGRAM)
		return request_reply(text, size, "runs", "the program is about to be changed");
	if (d->pending.refused[0])
		return request_reply(text, size, "refused", d->pending.refused);
	if (d->restarted.why != RESTART_PROGRAM)
		return request_reply(text, size, "refused", "this daemon was started in another way");
	if ((role != QD_STATE_RUN && role != QD_STATE_MASTER) || d->engine.state.master == 0)
		return request_reply(text, size, "runs", "it starts");
	return request_reply(text, size, "done", QD_VERSION);
}

size_t pending_answer(struct daemon *d, bool begin, char *text, size_t size)
{
	struct pending *p = &d->pending;

	if (!begin || (p->phase != PENDING_NONE && p->next.why == RESTART_PROGRAM))
		return state_answer(d, text, size);
	if (p->phase != PENDING_NONE)
		return request_reply(text, size, "refused", "a new configuration waits for the other nodes");
	if (d->reload || d->refused[0])
		return request_reply(text, size, "refused", "the configuration is not in force: qdisk-tool reload");
	if (d->watchdog.fd >= 0)
		return request_reply(text, size, "refused",
				     "a watchdog is armed; stop and start qdiskd instead, while "
				     "another node is quorate");
	log_line(LOG_NOTICE, "asked to change to the installed program");
	p->next = (struct restart){ .why = RESTART_PROGRAM };
	p->what = "the installed program";
	p->refused[0] = '\0';
	(void)try_it(d);
	return state_answer(d, text, size);
}

static bool program_tick(struct daemon *d, uint64_t now_ms)
{
	struct pending *p = &d->pending;
	const char *why = !reload_settled(d) ? "a node that is no longer configured has not left"
					     : qd_hand_on_refusal(&d->engine.state);

	if (!why && ports_idle(d)) {
		p->phase = PENDING_LEAVES;
		p->next.handed_on = qd_engine_hand_on(&d->engine);
		daemon_exit(d, EXIT_OK);
		return true;
	}
	if (now_ms - p->since_ms > PATIENCE_MS)
		(void)refuse(d, why ? why : "the LUN is too slow");
	return false;
}

/* ---- Done ---- */

bool pending_tick(struct daemon *d)
{
	const uint64_t now_ms = daemon_now_ms();

	if (d->pending.phase != PENDING_WAITS)
		return false;
	if (d->pending.next.why == RESTART_PROGRAM)
		return program_tick(d, now_ms);
	config_tick(d, now_ms);
	return false;
}

void pending_exec(struct daemon *d, bool idle)
{
	const struct qd_status_ext *own = &d->engine.state.own.block.ext;
	struct restart *next = &d->pending.next;

	if (next->why == RESTART_PROGRAM) {
		log_line(LOG_NOTICE, "changing to the installed program, %s",
			 next->handed_on.cast_ms ? "the vote stays" : "without a vote");
		restart_exec(d, next);
	}
	if (!idle || !qd_has_left(&d->engine.state)) {
		log_line(LOG_ERR, "%s does not answer, so this daemon ends instead of starting again; "
			 "if the service manager does not start it: systemctl start qdiskd",
			 d->lun.path);
		d->exit_status = EXIT_DEVICE;
		return;
	}
	log_line(LOG_INFO, "Starting again with the new configuration");
	if (!(own->flags & QD_EXT_NEW))
		next->handed_on.ring = own->ring;
	if (next->why == RESTART_ALONE || process_pause(LEAVE_TICKS * d->engine.state.slowest_ms))
		restart_exec(d, next);
}
