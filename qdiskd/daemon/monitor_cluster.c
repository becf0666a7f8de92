/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Log the beginning and the end of the problems that the table in daemon/status/problem.c marks as
 * logged, with the text and the remedy that the status shows. Also find the settings in which nodes
 * differ.
 */
#include "monitor_cluster.h"

#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "daemon.h"
#include "events.h"

#define REPEAT_MS 3600000u

/* ---- The log of problems ---- */

/* Return the entry of a problem, which is added if the problem is new; NULL if there is no room. */
static struct tracked_problem *entry_of(struct cluster_monitor *m, const struct problem_search *f)
{
	for (unsigned i = 0; i < m->count; i++) {
		if (m->problem[i].type == f->type && m->problem[i].node == f->node)
			return &m->problem[i];
	}
	if (m->count == TRACKED_PROBLEMS_MAX)
		return NULL;
	m->problem[m->count] = (struct tracked_problem){
		.type = f->type,
		.node = f->node,
		.due_ms = f->now_ms + 1000 * (uint64_t)f->type->log_after_s,
	};
	return &m->problem[m->count++];
}

/* A problem without a delay is logged whenever its text changes. The text of a problem with a delay
 * may contain a duration, so that problem is repeated once an hour instead. */
static void on_problem(const struct problem_search *f, enum problem_level level, const char *text,
		       const char *remedy)
{
	struct daemon *d = f->arg;
	struct tracked_problem *entry = entry_of(&d->cluster_monitor, f);
	char line[2 * PROBLEM_TEXT_LEN];

	if (!entry)
		return;
	entry->found = true;
	if (f->type->log_after_s ? f->now_ms < entry->due_ms : strcmp(entry->logged, text) == 0)
		return;
	entry->due_ms = f->now_ms + REPEAT_MS;
	(void)snprintf(entry->logged, sizeof(entry->logged), "%s", text);
	(void)snprintf(line, sizeof(line), "%s%s%s", text, remedy[0] ? "; remedy: " : "", remedy);
	event_emit(d, level == CRITICAL ? LOG_ERR : LOG_WARNING, f->type->begin_event, f->node,
		   line);
}

/* The message claims no repair, because a problem also ends if this node can no longer see it. */
static void end_log(struct daemon *d, const struct tracked_problem *entry)
{
	char line[2 * PROBLEM_TEXT_LEN];

	(void)snprintf(line, sizeof(line), "problem no longer reported: %s", entry->logged);
	event_emit(d, LOG_NOTICE, entry->type->end_event, entry->node, line);
}

void problems_log(struct daemon *d, uint64_t now_ms)
{
	struct cluster_monitor *m = &d->cluster_monitor;

	for (const struct problem_type *type = problem_types; type->name; type++) {
		if (type->logged)
			type->find(&(struct problem_search){ type, &d->snapshot, now_ms,
							     d->snapshot.node_id, on_problem, d });
	}
	for (unsigned i = m->count; i > 0; i--) {
		struct tracked_problem *entry = &m->problem[i - 1];

		if (!entry->found && entry->logged[0])
			end_log(d, entry);
		if (!entry->found)
			*entry = m->problem[--m->count];
		entry->found = false;
	}
}

/* ---- Nodes whose settings differ ---- */

/*
 * Each daemon sends its effective values to its peers in this order. It adds 1 to each value, so
 * that 0 means "not reported". Append new values at the end, for compatibility between versions.
 */
static const char *const value_name[] = {
	"token",	"votes",	   "expected_votes", "interval",      "tko",
	"tko_up",	"upgrade_wait",	   "master_wait",    "path_timeout",  "timeout",
	"sync_timeout", "min_score",	   "heuristics",     "master_wins",   "reboot",
	"allow_kill",	"outage_mode",	   "fencing",	     "wait_for_last", "startup_fence_delay",
	"fence_delay",	"post_fail_delay", "consensus",
};
#define VALUES (sizeof(value_name) / sizeof(value_name[0]))

/* The positions of the values that shift the race to fence. qdisk 1.0.0 sends none from FENCE_DELAY on. */
enum value_index { TOKEN = 0, INTERVAL = 3, TKO, FENCE_DELAY = 20, POST_FAIL_DELAY, CONSENSUS };

static struct cs_values values_of(const struct qd_params *p)
{
	struct cs_values v = { .value = { p->token_ms,
					  p->votes,
					  p->expected,
					  p->timings.interval_ms,
					  p->timings.tko,
					  p->timings.tko_up,
					  p->timings.upgrade_wait,
					  p->timings.master_wait,
					  (uint32_t)p->path_timeout_ms,
					  p->device_timeout_ms,
					  p->sync_timeout_ms,
					  p->min_score,
					  p->heuristic_count,
					  p->master_wins,
					  p->reboot,
					  p->allow_kill,
					  p->outage_mode,
					  p->fencing,
					  p->wait_for_last,
					  p->startup_fence_delay_ms,
					  p->fence_delay_ms,
					  p->post_fail_ms,
					  p->consensus_ms } };

	for (unsigned i = 0; i < VALUES; i++)
		v.value[i]++;
	return v;
}

void values_differ(const struct cs_values reported[QD_NODE_MAX], uint32_t self_id,
		   const struct qd_cs_config *names, char *text, size_t size)
{
	text[0] = '\0';
	for (uint32_t id = 1; id <= QD_NODE_MAX; id++) {
		for (unsigned i = 0; i < VALUES; i++) {
			const uint32_t local = reported[self_id - 1].value[i],
				       remote = reported[id - 1].value[i];

			if (local && remote && remote != local)
				qd_text_add(text, size, "%s%s %u here, %u on node %s",
					    text[0] ? "; " : "", value_name[i], local - 1,
					    remote - 1, QD_NODE_TEXT(names, id));
		}
	}
}

static uint32_t value_of(const struct cs_values *v, enum value_index index)
{
	return v->value[index] - 1;
}

static struct qd_race_timings race_timings_of(const struct cs_values *v)
{
	return (struct qd_race_timings){
		.fence_delay_ms = value_of(v, FENCE_DELAY),
		.post_fail_ms = value_of(v, POST_FAIL_DELAY),
		.token_ms = value_of(v, TOKEN),
		.interval_ms = value_of(v, INTERVAL),
		.heartbeat_timeout_ms = value_of(v, INTERVAL) * value_of(v, TKO),
		.separation_ms = value_of(v, TOKEN) + value_of(v, CONSENSUS),
	};
}

/* Sum up what these nodes have reported about the race to fence. */
static struct qd_announced announced_by(qd_mask nodes, const struct cs_values reported[QD_NODE_MAX])
{
	struct qd_announced announced = { 0 };

	for_each_node (id, nodes) {
		const struct cs_values *v = &reported[id - 1];

		if (!v->value[TOKEN])
			continue;
		announced.nodes |= qd_bit(id);
		if (v->value[FENCE_DELAY])
			qd_race_timings_raise(&announced.longest, race_timings_of(v));
		else
			announced.old |= qd_bit(id);
	}
	return announced;
}

/* ---- The reason of a maintenance window ---- */

void window_reason_set(struct daemon *d, const char *reason)
{
	d->cluster_monitor.window_order = d->engine.state.maintenance.order;
	(void)snprintf(d->snapshot.maintenance_reason, STATUS_WINDOW_REASON_LEN, "%.*s",
		       STATUS_WINDOW_REASON_LEN - 1, reason);
}

/* Every node passes the reason on, so that it outlasts a reboot of the node on which it was given. */
static void window_reason_learn(struct daemon *d, const struct cs_values reported[QD_NODE_MAX])
{
	const uint32_t order = d->engine.state.maintenance.order;

	if (d->cluster_monitor.window_order != order)
		window_reason_set(d, "");
	for_each_node (id, d->snapshot.maintenance_reason[0] ? 0 : d->params.nodes) {
		if (reported[id - 1].window_order == order && reported[id - 1].window_reason[0])
			window_reason_set(d, reported[id - 1].window_reason);
	}
}

void values_check(struct daemon *d)
{
	struct cs_values local = values_of(&d->params), reported[QD_NODE_MAX];

	static_assert(sizeof(local.window_reason) == STATUS_WINDOW_REASON_LEN, "same size");
	if (d->snapshot.maintenance_reason[0]) {
		local.window_order = d->cluster_monitor.window_order;
		memcpy(local.window_reason, d->snapshot.maintenance_reason,
		       sizeof(local.window_reason));
	}
	cs_values(d->cs, d->params.node_id, &local, reported);
	values_differ(reported, d->params.node_id, &d->cs_config, d->snapshot.differs,
		      sizeof(d->snapshot.differs));
	d->cluster_monitor.announced = announced_by(d->params.nodes, reported);
	window_reason_learn(d, reported);
}
