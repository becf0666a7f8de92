/* SPDX-License-Identifier: BSD-3-Clause */
/* Run the helpers that probe this node's surroundings. See probe_helpers.h. */
#include "probe_helpers.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <syslog.h>

#include "clock.h"
#include "context.h"
#include "daemon.h"
#include "events.h"
#include "monitor_fence.h"
#include "io/system/log.h"

static void finding_log(struct daemon *d, struct qd_probe_finding finding, const char *words)
{
	char line[EVENT_TEXT_LEN];

	if (finding.kind == QD_PROBE_RACE) {
		log_line(LOG_WARNING,
			 "no fence device of %s answers; fencing waits until a device does",
			 daemon_node_name(d, d->probes.prober.task[QD_PROBE_RACE].node));
		return;
	}
	(void)snprintf(line, sizeof(line), "probe result:%s", words);
	event_emit(d, LOG_NOTICE, finding.flags & QD_EXT_NO_CARRIER ? "link-lost" : NULL,
		   d->params.node_id, line);
}

static void on_message(void *arg, enum fence_msg kind, const char *text)
{
	const struct probe_helper *helper = arg;
	struct daemon *d = helper->daemon;
	struct qd_probe_finding finding = { .kind = helper->kind, .now_ms = daemon_now_ms() };
	char *words;

	if (kind != FENCE_MSG_RESULT || helper->kind == QD_PROBE_RACE)
		log_line(LOG_DEBUG, "%s", text);
	if (kind != FENCE_MSG_RESULT)
		return;
	finding.flags = (uint32_t)strtoul(text, &words, 10);
	finding.queried = strcmp(words, " " FENCE_PROBE_ANSWER) == 0;
	if (qd_prober_found(&d->probes.prober, &d->engine.state, finding))
		finding_log(d, finding, words);
	qd_engine_probed(&d->engine, d->probes.prober.found);
}

static void on_done(void *arg, enum fence_outcome outcome, uint64_t now_ms)
{
	const struct probe_helper *helper = arg;

	(void)outcome, (void)now_ms; /* the results have arrived as messages */
	helper->daemon->probes.prober.task[helper->kind].running = false;
}

static void device_probe_log(const struct daemon *d, const struct qd_probe_task *task)
{
	if (d->probes.prober.needs_query)
		log_line(LOG_NOTICE,
			 "the fence device of %s has failed its last test, so it counts only if it "
			 "answers a status query",
			 daemon_node_name(d, task->node));
	if (!task->logs_in)
		log_line(LOG_WARNING,
			 "the fence device of %s is only pinged, because corosync traffic has "
			 "stalled more than %u times in %u minutes; check the cluster network",
			 daemon_node_name(d, task->node), QD_PROBE_LOGINS_MAX,
			 QD_PROBE_LOGINS_PERIOD_MS / 60000u);
}

static const char *task_name(enum qd_probe_kind kind, bool logs_in)
{
	if (kind == QD_PROBE_NETWORK)
		return FENCE_TASK_PROBE_NETWORK;
	if (kind == QD_PROBE_PACEMAKER)
		return FENCE_TASK_PROBE_PACEMAKER;
	if (!logs_in)
		return FENCE_TASK_PROBE_PING;
	return kind == QD_PROBE_RACE ? FENCE_TASK_PROBE_RACE : FENCE_TASK_PROBE_DEVICE;
}

static void helper_start(struct daemon *d, enum qd_probe_kind kind)
{
	struct qd_probe_task *task = &d->probes.prober.task[kind];
	struct probe_helper *helper = &d->probes.helper[kind];
	const char *name = task_name(kind, task->logs_in);
	const struct fence_task work = fence_task_of(&d->config, task->node, d->params.node_id,
						     daemon_node_name(d, task->node));
	int rc;

	if (kind == QD_PROBE_DEVICE)
		device_probe_log(d, task);
	if (task->logs_in || kind == QD_PROBE_RACE)
		fence_monitor_stop(d); /* many devices allow only one login */
	*helper = (struct probe_helper){
		.process = { .on_message = on_message, .done = on_done, .arg = helper },
		.daemon = d,
		.kind = kind,
	};
	rc = fence_helper_start(&helper->process, &d->runner, name, &work, daemon_now_ms());
	task->running = rc == 0;
	if (rc != 0)
		log_line(LOG_WARNING,
			 "the task %s cannot be started (%s), so partitions are ranked without its "
			 "result",
			 name, strerror(-rc));
}

static struct qd_pacemaker_facts pacemaker_facts(const struct daemon *d)
{
	const struct survey *survey = &d->pacemaker.survey;
	const struct pacemaker_nodes *nodes = &survey->cluster.nodes;

	return (struct qd_pacemaker_facts){
		.may_run = survey->state != SURVEY_ABSENT && survey->state != SURVEY_STOPPED,
		.freezes = survey->cluster.freezes && !survey->needs_quorum,
		.online = nodes->online,
		.unclean = nodes->unclean,
		.joined = nodes->online & ~nodes->pending,
		.changed_ms = d->pacemaker.changed_ms,
		.limit_ms = survey->operation_limit_ms,
		.timeout_ms = survey->shortest_timeout_ms,
		.fencer = d->pacemaker.fencer,
	};
}

void probes_tick(struct daemon *d)
{
	struct qd_prober *prober = &d->probes.prober;
	const uint32_t target = d->engine.state.partition.probe_target;
	const struct qd_prober_input input = {
		.now_ms = daemon_now_ms(),
		.device_failed_test = target && d->fence_monitor.failures[target - 1] > 0 &&
				      fence_monitor_cannot_fence(&d->fence_monitor, target),
		.device_in_use = fence_busy(&d->fence, target),
		.pacemaker = pacemaker_facts(d),
	};

	qd_prober_tick(prober, &d->engine.state, &input);
	qd_engine_probed(&d->engine, prober->found);
	for (enum qd_probe_kind kind = 0; kind < QD_PROBE_KINDS; kind++) {
		if (prober->task[kind].starts || !prober->task[kind].running)
			fence_helper_cancel(&d->probes.helper[kind].process, &d->runner);
		if (prober->task[kind].starts)
			helper_start(d, kind);
	}
	if (prober->asks_fencer)
		pacemaker_watch_ask(d);
}
