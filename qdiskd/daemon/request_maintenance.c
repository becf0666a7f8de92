/* SPDX-License-Identifier: BSD-3-Clause */
/* Begin and end maintenance windows on request. See request_maintenance.h. */
#include "request_maintenance.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "daemon.h"
#include "io/system/log.h"

size_t on_maintenance(const struct request *q)
{
	char *reason, order[16];
	unsigned long seconds = strtoul(q->arguments, &reason, 10);

	if (reason == q->arguments || seconds > QD_MAINTENANCE_MAX_S)
		return reply(q, "refused", "a maintenance window can last at most 24 hours");
	reason += strspn(reason, " ");
	if (*reason)
		log_line(LOG_NOTICE, "maintenance: %.200s", reason);
	qd_engine_maintenance(&q->d->engine, (uint32_t)seconds);
	window_reason_set(q->d, reason);
	(void)snprintf(order, sizeof(order), "%" PRIu32, q->d->engine.state.maintenance.order);
	return reply(q, "ok", order);
}

size_t on_maintenance_wait(const struct request *q)
{
	const struct qd_state *s = &q->d->engine.state;
	const qd_mask unconfirmed = qd_maintenance_unconfirmed(s);
	char names[512] = "";

	if (strtoul(q->arguments, NULL, 10) != s->maintenance.order)
		return reply(q, "refused",
			     "another maintenance command or a restart of qdiskd has overridden "
			     "this one; check 'qdisk-tool status', and repeat it if necessary");
	if (!unconfirmed)
		return reply(q, "done", "all nodes have confirmed the change");
	qd_node_list_add(names, sizeof(names), &q->d->cs_config, unconfirmed);
	return reply(q, "runs", names);
}
