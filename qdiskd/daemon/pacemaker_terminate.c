/* SPDX-License-Identifier: BSD-3-Clause */
/* Keep the node attribute "terminate" set for the members that the protocol wants fenced.
 *
 * A request to the fencer would bypass the scheduler, so that no clone would be notified. The attribute
 * is deleted as soon as the operation has ended, however that came about. Otherwise it could get a node
 * fenced that has recovered or rebooted. */
#include "pacemaker_terminate.h"

#include <syslog.h>

#include "clock.h"
#include "context.h"
#include "daemon.h"
#include "io/system/log.h"

#define RETRY_MS 2000u

static void on_message(void *arg, enum fence_msg kind, const char *text)
{
	(void)arg, (void)kind;
	log_line(LOG_DEBUG, "%s", text);
}

/* A helper that has failed may have had its effect. A stopped Pacemaker keeps no attributes. */
static void on_done(void *arg, enum fence_outcome outcome, uint64_t now_ms)
{
	struct daemon *d = arg;
	struct pacemaker_terminate *t = &d->pacemaker_terminate;
	const qd_mask node = qd_bit(t->node);

	t->set = t->sets ? t->set | node : t->set & ~node;
	if (outcome != FENCE_FAILED) {
		t->unsure &= ~node;
		return;
	}
	log_line(t->unsure & node ? LOG_DEBUG : LOG_WARNING,
		 "the node attribute terminate of %s could not be %s; trying again",
		 daemon_node_name(d, t->node), t->sets ? "set" : "deleted");
	t->unsure |= node;
	t->retry_ms = now_ms + RETRY_MS;
}

/* The daemon that has set the attribute may have stopped since. A node that recovers begins a new
 * incarnation, and so deletes its own. */
static void recovery_notice(struct daemon *d)
{
	const struct qd_state *s = &d->engine.state;
	struct pacemaker_terminate *t = &d->pacemaker_terminate;

	if (!s->self.has_heartbeat || s->self.incarnation == t->incarnation ||
	    d->pacemaker.survey.state != SURVEY_RUNNING)
		return;
	t->incarnation = s->self.incarnation;
	t->unsure |= qd_bit(d->params.node_id);
}

void pacemaker_terminate_tick(struct daemon *d)
{
	struct pacemaker_terminate *t = &d->pacemaker_terminate;
	const qd_mask wanted = qd_nodes_to_terminate(&d->engine.state);
	const qd_mask due = ((wanted ^ t->set) | t->unsure) & d->params.nodes;
	const uint64_t now_ms = daemon_now_ms();
	struct fence_task task;

	recovery_notice(d);
	if (!due || t->helper.running || now_ms < t->retry_ms)
		return;

	/* A deletion that keeps failing must not hold up a fencing. */
	t->node = qd_lowest(due & wanted ? due & wanted : due);
	t->sets = qd_has(wanted, t->node);
	task = fence_task_of(&d->config, t->node, d->params.node_id, daemon_node_name(d, t->node));
	t->helper = (struct fence_helper){ .on_message = on_message, .done = on_done, .arg = d };
	if (fence_helper_start(&t->helper, &d->runner,
			       t->sets ? FENCE_TASK_TERMINATE : FENCE_TASK_SPARE, &task, now_ms))
		on_done(d, FENCE_FAILED, now_ms);
}
