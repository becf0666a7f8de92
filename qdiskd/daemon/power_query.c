/* SPDX-License-Identifier: BSD-3-Clause */
/* Run the helper that asks a peer's fence devices for its power, and pass on the answer. See
 * power_query.h. */
#include "power_query.h"

#include <string.h>
#include <sys/param.h>
#include <syslog.h>

#include "clock.h"
#include "context.h"
#include "daemon.h"
#include "monitor_fence.h"
#include "io/system/log.h"

static void on_message(void *arg, enum fence_msg kind, const char *text)
{
	struct power_query *q = arg;

	if (kind == FENCE_MSG_RESULT)
		q->report.power = fence_power_parse(text);
	else
		log_line(LOG_DEBUG, "%s", text);
}

static void on_done(void *arg, enum fence_outcome outcome, uint64_t now_ms)
{
	const struct power_query *q = arg;
	const enum qd_power power = q->report.power;

	(void)outcome, (void)now_ms;
	log_line(LOG_INFO, "the fence devices of %s %s",
		 daemon_node_name(q->daemon, q->report.node),
		 power == QD_POWER_OFF	? "report it as off"
		 : power == QD_POWER_ON ? "report it as on"
					: "do not say whether it is on");
	qd_engine_power_reported(&q->daemon->engine, q->report);
}

/* These are the devices that the periodic test has asked. */
static const char *task_for(const struct daemon *d, uint32_t id)
{
	if (!qd_config_fences_with_methods(&d->config, id))
		return FENCE_TASK_POWER_PACEMAKER;
	return d->fence_monitor.pacemaker_online ? FENCE_TASK_POWER_BOTH : FENCE_TASK_POWER_METHODS;
}

void power_query_start(void *ctx, uint32_t node_id)
{
	struct daemon *d = ctx;
	struct power_query *q = &d->power_query[node_id - 1];
	struct fence_task task =
		fence_task_of(&d->config, node_id, d->params.node_id, daemon_node_name(d, node_id));
	int rc;

	/* Pacemaker's fencer cannot be made to stop an agent, and needs the device when corosync's own
	 * wait is over. */
	task.base_timeout_ms =
		MIN(task.base_timeout_ms, d->params.token_ms + d->params.consensus_ms / 2);
	fence_monitor_stop(d); /* many devices allow only one login */
	fence_helper_cancel(&q->helper, &d->runner);
	*q = (struct power_query){
		.daemon = d,
		.helper = { .on_message = on_message, .done = on_done, .arg = q },
		.report = { .node = node_id }
	};
	rc = fence_helper_start(&q->helper, &d->runner, task_for(d, node_id), &task,
				daemon_now_ms());
	if (rc != 0)
		log_line(LOG_WARNING, "the fence devices of %s cannot be asked (%s)", task.name,
			 strerror(-rc));
}

void power_query_tick(struct daemon *d)
{
	struct fence_monitor *r = &d->fence_monitor;

	for_each_node (id, r->power_news) {
		const struct qd_power_report report = {
			.node = id,
			.power = qd_has(r->reported_on, id) ? QD_POWER_ON : QD_POWER_UNKNOWN,
			.by_test = true,
		};

		qd_engine_power_reported(&d->engine, report);
	}
	r->power_news = 0;
}

void power_queries_expire(struct daemon *d)
{
	const struct qd_state *s = &d->engine.state;

	for_each_node (id, s->params.nodes) {
		if (!qd_power_matters(s, id))
			fence_helper_cancel(&d->power_query[id - 1].helper, &d->runner);
	}
}
