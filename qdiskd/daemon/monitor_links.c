/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Find out which of corosync's links are down. The loss of one of several links has no other symptom.
 * The helper program asks corosync, because that call can block and its connection needs much memory.
 */
#include "monitor_links.h"

#include <stdlib.h>
#include <string.h>

#include "clock.h"
#include "daemon.h"

#define PERIOD_MS 10000u

static void on_message(void *arg, enum fence_msg kind, const char *text)
{
	struct daemon *d = arg;

	for (unsigned link = 0; kind == FENCE_MSG_RESULT && link < QD_LINKS_MAX; link++) {
		char *end;

		d->snapshot.link_down[link] = strtoull(text, &end, 16);
		text = end;
	}
}

/* If the helper has failed, the last result is dropped, because it may no longer be true. */
static void on_done(void *arg, enum fence_outcome outcome, uint64_t now_ms)
{
	struct daemon *d = arg;

	d->snapshot.links_unknown = outcome != FENCE_SUCCEEDED;
	if (d->snapshot.links_unknown)
		memset(d->snapshot.link_down, 0, sizeof(d->snapshot.link_down));
	d->link_monitor.due_ms = now_ms + PERIOD_MS;
}

void link_monitor_tick(struct daemon *d)
{
	struct link_monitor *m = &d->link_monitor;
	const uint32_t self = d->params.node_id;
	const uint64_t now_ms = daemon_now_ms();
	struct fence_task task;

	/* The query also waits after a node has joined, because its links come up one by one. */
	if (!d->cs_config.several_links || d->cs_state.members != m->members)
		m->due_ms = now_ms + PERIOD_MS;
	m->members = d->cs_state.members;
	d->snapshot.links_unknown &= d->cs_config.several_links;
	for (unsigned link = 0; link < QD_LINKS_MAX; link++)
		d->snapshot.link_down[link] &= d->cs_config.several_links ? m->members : 0;
	if (m->helper.running || now_ms < m->due_ms)
		return;
	task = fence_task_of(&d->config, self, self, "");
	m->helper = (struct fence_helper){ .on_message = on_message, .done = on_done, .arg = d };
	if (fence_helper_start(&m->helper, &d->runner, FENCE_TASK_LINKS, &task, now_ms) != 0)
		on_done(d, FENCE_FAILED, now_ms);
}
