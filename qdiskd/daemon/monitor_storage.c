/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Read the block devices of this node's services while the node lacks the quorum disk. The helper
 * program does that, because a read may hang for good. core/protocol/storage.c decides when a check
 * is wanted, and what follows from its result.
 */
#include "monitor_storage.h"

#include <stdio.h>
#include <stdlib.h>
#include <syslog.h>

#include "clock.h"
#include "daemon.h"
#include "io/system/log.h"

#define PAUSE_MS 3000u

/* A check has no result if Pacemaker does not answer. The last result then stands for this long, so
 * that a busy Pacemaker does not restart the timeout, and no node is fenced for an old finding. */
#define RESULT_LIFETIME_MS 30000u

static void on_message(void *arg, enum fence_msg kind, const char *text)
{
	struct daemon *d = arg;
	char *device;
	const unsigned long state = strtoul(text, &device, 10);

	if (kind != FENCE_MSG_RESULT || *device != ' ' || state > QD_STORAGE_FAILS) {
		log_line(LOG_DEBUG, "%s", text);
		return;
	}
	if (!qd_storage_check_wanted(&d->engine.state))
		return;
	d->storage_monitor.state = (enum qd_storage)state;
	d->storage_monitor.result_ms = daemon_now_ms();
	(void)snprintf(d->snapshot.lost_device, sizeof(d->snapshot.lost_device), "%s", device + 1);
}

static void on_done(void *arg, enum fence_outcome outcome, uint64_t now_ms)
{
	struct daemon *d = arg;

	(void)outcome;
	d->storage_monitor.due_ms = now_ms + PAUSE_MS;
}

void storage_monitor_tick(struct daemon *d)
{
	struct storage_monitor *m = &d->storage_monitor;
	const uint32_t self = d->params.node_id;
	const uint64_t now_ms = daemon_now_ms();
	const bool wanted = d->pacemaker.survey.state != SURVEY_ABSENT &&
			    qd_storage_check_wanted(&d->engine.state);
	struct fence_task task;

	if (!wanted || now_ms - m->result_ms > RESULT_LIFETIME_MS)
		m->state = QD_STORAGE_NOT_LOST;
	if (!wanted || m->helper.running || now_ms < m->due_ms)
		return;
	task = fence_task_of(&d->config, self, self, "");
	m->helper = (struct fence_helper){ .on_message = on_message, .done = on_done, .arg = d };
	if (fence_helper_start(&m->helper, &d->runner, FENCE_TASK_STORAGE, &task, now_ms) != 0)
		on_done(d, FENCE_FAILED, now_ms);
}
