/* SPDX-License-Identifier: BSD-3-Clause */
/* Start the helpers that probe this node's surroundings, and pass on their results. See probe.h. */
#include "probe.h"

#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <time.h>

#include "clock.h"
#include "context.h"
#include "daemon.h"
#include "monitor_fence.h"
#include "system/log.h"

/* While another partition exists, the master reads Pacemaker's fencing history this often. */
#define FAILURES_PERIOD_MS 5000u

static void results_add(struct daemon *d, uint32_t flags)
{
	d->probes.found.results |= flags;
	qd_engine_probed(&d->engine, d->probes.found);
}

static void on_message(void *arg, enum fence_msg kind, const char *text)
{
	char *finding;

	if (kind != FENCE_MSG_RESULT) {
		log_line(LOG_DEBUG, "%s", text);
		return;
	}
	results_add(arg, (uint32_t)strtoul(text, &finding, 10));
	log_line(LOG_NOTICE, "probe result:%s", finding);
}

/* The probe of the fence device may report twice, and its later result replaces the earlier one. */
static void on_device_message(void *arg, enum fence_msg kind, const char *text)
{
	struct daemon *d = arg;

	if (kind == FENCE_MSG_RESULT)
		d->probes.found.results &= ~(uint32_t)QD_EXT_CAN_FENCE;
	on_message(arg, kind, text);
}

static void on_done(void *arg, enum fence_outcome outcome, uint64_t now_ms)
{
	(void)arg, (void)outcome, (void)now_ms; /* the results have arrived as messages */
}

static void helper_start(struct daemon *d, struct fence_helper *helper, const char *name,
			 uint32_t node_id)
{
	struct fence_task task =
		fence_task_of(&d->config, node_id, d->params.node_id, daemon_node_name(d, node_id));
	int rc;

	task.since_s = d->probes.begun_s;
	*helper = (struct fence_helper){
		.on_message = helper == &d->probes.device ? on_device_message : on_message,
		.done = on_done,
		.arg = d,
	};
	rc = fence_helper_start(helper, &d->runner, name, &task, daemon_now_ms());
	if (rc != 0)
		log_line(LOG_WARNING,
			 "the task %s cannot be started (%s), so partitions are ranked without its "
			 "result",
			 name, strerror(-rc));
}

/* Use up one of the permitted logins. Return false if none is left. */
static bool login_take(struct probes *p)
{
	const uint64_t now_ms = daemon_now_ms();

	for (uint32_t i = 0; i < PROBE_LOGINS_MAX; i++) {
		if (now_ms >= p->login_allowed_ms[i]) {
			p->login_allowed_ms[i] = now_ms + PROBE_LOGINS_PERIOD_MS;
			return true;
		}
	}
	return false;
}

/* A node that needs no fence device counts as able to fence, unless a test has shown otherwise. */
static void device_probe_start(struct daemon *d, uint32_t id)
{
	const char *name = daemon_node_name(d, id);

	if (d->fence_monitor.failures[id - 1] > 0 &&
	    fence_monitor_cannot_fence(&d->fence_monitor, id)) {
		log_line(LOG_NOTICE,
			 "probe result: the fence device of %s has failed its last test", name);
	} else if (!d->params.fencing || d->params.poison_pill) {
		results_add(d, QD_EXT_CAN_FENCE);
	} else if (!login_take(&d->probes)) {
		log_line(LOG_WARNING,
			 "the fence device of %s is only pinged, because corosync traffic has "
			 "stalled more than %u times in %u minutes; check the cluster network",
			 name, PROBE_LOGINS_MAX, PROBE_LOGINS_PERIOD_MS / 60000u);
		helper_start(d, &d->probes.device, FENCE_TASK_PROBE_PING, id);
	} else {
		fence_monitor_stop(d); /* many devices allow only one login */
		helper_start(d, &d->probes.device, FENCE_TASK_PROBE_DEVICE, id);
	}
}

static void probes_cancel(struct daemon *d)
{
	fence_helper_cancel(&d->probes.device, &d->runner);
	fence_helper_cancel(&d->probes.network, &d->runner);
	fence_helper_cancel(&d->probes.pacemaker, &d->runner);
	fence_helper_cancel(&d->probes.failures, &d->runner);
}

static void probes_start(struct daemon *d, const struct qd_partition *partition)
{
	struct probes *p = &d->probes;

	probes_cancel(d);
	p->found = (struct qd_probe){ .id = partition->probe_id };
	p->begun_s = (uint64_t)time(NULL);
	device_probe_start(d, partition->probe_target);
	helper_start(d, &p->network, FENCE_TASK_PROBE_NETWORK, d->params.node_id);
	helper_start(d, &p->pacemaker, FENCE_TASK_PROBE_PACEMAKER, d->params.node_id);
}

/*
 * The protocol counts the daemon's own failures to fence. Pacemaker's are only in its history,
 * which is read for one separated node after the other.
 */
static void failures_poll(struct daemon *d, qd_mask separated)
{
	struct probes *p = &d->probes;

	if (p->failures.running || daemon_now_ms() < p->failures_due_ms)
		return;

	/* A failure is already known, and the result stays until the next probes start. */
	if (p->found.results & QD_EXT_FENCING_FAILS)
		return;
	p->failures_due_ms = daemon_now_ms() + FAILURES_PERIOD_MS;
	p->failures_node = qd_next(separated, p->failures_node);
	helper_start(d, &p->failures, FENCE_TASK_PROBE_FAILURES, p->failures_node);
}

/* Return true if other nodes are separated from this partition, and this one has kept quorum. */
static bool partition_has_won(const struct qd_state *s)
{
	if (!s->partition.separated)
		return false;

	/* Traffic is still stalled in the old membership, whose quorum proves nothing. */
	if (s->cs.test_sent_ms && qd_ring_id_equal(s->partition.ring, s->cs.ring))
		return false;

	/* During the sync phase, corosync still reports the quorum of the old view. */
	if (s->cs.syncing)
		return false;
	return s->cs.quorate;
}

void probes_tick(struct daemon *d)
{
	const struct qd_state *s = &d->engine.state;
	const struct qd_partition *partition = &s->partition;
	const bool has_won = partition_has_won(s);

	if (!partition->nodes) {
		probes_cancel(d);
		return;
	}
	if (partition->probe_id != d->probes.found.id)
		probes_start(d, partition);

	/* A probe must not occupy a fence device that is about to be used. */
	if (has_won || fence_busy(&d->fence, partition->probe_target))
		fence_helper_cancel(&d->probes.device, &d->runner);
	if (has_won && s->role == QD_STATE_MASTER)
		failures_poll(d, partition->separated);
	else
		d->probes.failures_due_ms = daemon_now_ms() + FAILURES_PERIOD_MS;
}
