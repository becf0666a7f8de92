/* SPDX-License-Identifier: BSD-3-Clause */
/* The reason of a maintenance window. See window_reason.h. */
#include "window_reason.h"

#include <stdio.h>
#include <string.h>

#include "daemon.h"

void window_reason_set(struct daemon *d, const char *reason)
{
	d->window_reason.order = d->engine.state.maintenance.order;
	(void)snprintf(d->snapshot.maintenance_reason, STATUS_WINDOW_REASON_LEN, "%.*s",
		       STATUS_WINDOW_REASON_LEN - 1, reason);
}

void window_reason_learn(struct daemon *d, const struct cs_values reported[QD_NODE_MAX])
{
	const uint32_t order = d->engine.state.maintenance.order;

	if (d->window_reason.order != order)
		window_reason_set(d, "");
	for_each_node (id, d->snapshot.maintenance_reason[0] ? 0 : d->params.nodes) {
		if (reported[id - 1].window_order == order && reported[id - 1].window_reason[0])
			window_reason_set(d, reported[id - 1].window_reason);
	}
}

void window_reason_offer(const struct daemon *d, struct cs_values *local)
{
	static_assert(sizeof(local->window_reason) == STATUS_WINDOW_REASON_LEN, "same size");
	if (d->snapshot.maintenance_reason[0]) {
		local->window_order = d->window_reason.order;
		memcpy(local->window_reason, d->snapshot.maintenance_reason,
		       sizeof(local->window_reason));
	}
}
