/* SPDX-License-Identifier: BSD-3-Clause */
/* Make Pacemaker act at once on a quorum that has waited for a fencing.
 *
 * A DC that gains quorum gives further nodes five seconds to join before it runs the scheduler. Any
 * update of a node attribute ends that wait. Each node makes one, because the members gain quorum one
 * after the other, and only an update that follows the DC's has an effect.
 *
 * A renewed turn needs the update too: after stonith-max-attempts failures, the controller requests no more
 * fencing until something changes. */
#include "pacemaker_wake.h"

#include <syslog.h>

#include "clock.h"
#include "daemon.h"
#include "io/system/log.h"

static void on_message(void *arg, enum fence_msg kind, const char *text)
{
	(void)arg, (void)kind;
	log_line(LOG_DEBUG, "%s", text);
}

static void on_done(void *arg, enum fence_outcome outcome, uint64_t now_ms)
{
	(void)arg, (void)now_ms;
	if (outcome == FENCE_FAILED)
		log_line(LOG_NOTICE, "Pacemaker could not be woken, and may need a few more "
				     "seconds to start the services");
}

/* Record whether quorum has lapsed at the loss of a node. The scheduler may run before the five seconds are
 * over, and their end would then abort the transition with the notifications. Once a node has joined, the
 * wait has its purpose. */
static void lapse_update(struct pacemaker_wake *w, const struct qd_state *s)
{
	if (s->cs.members & ~w->members) {
		w->members = 0;
		w->lapsed = false;
	} else if (!s->cs.quorate && s->cs.members != w->members) {
		w->members = s->cs.members;
		w->lapsed = s->means.controller_fences && !s->fence_first.plain;
	}
	if (s->cs.quorate)
		w->members = s->cs.view;
}

void pacemaker_wake_update(struct daemon *d)
{
	const struct qd_state *s = &d->engine.state;
	const uint32_t self = d->params.node_id;
	struct pacemaker_wake *w = &d->pacemaker_wake;
	struct fence_task task;

	lapse_update(w, s);
	w->wanted |= s->fence_first.waits && !s->cs.quorate;
	w->wanted |= s->turn.renewed && !w->renewed;
	w->renewed = s->turn.renewed;
	if (!(w->wanted || w->lapsed) || !s->cs.quorate || w->helper.running)
		return;
	w->wanted = w->lapsed = false;
	task = fence_task_of(&d->config, self, self, "");
	w->helper = (struct fence_helper){ .on_message = on_message, .done = on_done };
	if (fence_helper_start(&w->helper, &d->runner, FENCE_TASK_WAKE, &task, daemon_now_ms()))
		on_done(NULL, FENCE_FAILED, 0);
}
