/* SPDX-License-Identifier: BSD-3-Clause */
/* Give this node access to shared storage after it boots, and check that it keeps that access.
 *
 * A storage fence agent cuts a node off until the node is unfenced. As in CMAN, a node runs its
 * <unfence> devices once per boot. It does so when it is quorate, and retries until they succeed.
 * It never does so again in the same boot, because a node that was fenced while it hung may still
 * have old writes in its buffers. Until then, qdisk-unfence.service keeps Pacemaker from starting.
 *
 * Afterwards the node asks the same devices for their status twice a minute. That reveals both a
 * fencing of this node and reservation keys that the storage has lost.
 *
 * If the devices are only in the CIB, Pacemaker unfences the node. It never checks the keys again,
 * so the node has Pacemaker's fencer make the same status requests. */
#include "unfence.h"

#include <stdio.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "clock.h"
#include "context.h"
#include "daemon.h"
#include "log_backoff.h"
#include "io/system/log.h"

#define RETRY_FIRST_MS 1000u
#define RETRY_MAX_MS   30000u

/* The pauses between status requests, as fractions of the test period, which is one hour. */
#define CHECK_DIVISOR	  120u /* 30 seconds */
#define CHECK_MAX_DIVISOR 12u  /* 5 minutes, while the devices fail */

/* The number of checks for which Pacemaker may take to unfence a node that is online. */
#define CHECKS_AWAITING_MAX 4u

static const char *own_name(const struct daemon *d)
{
	return daemon_node_name(d, d->params.node_id);
}

static bool has_unfence_devices(const struct daemon *d)
{
	const struct qd_config_node *self = qd_config_node_of(&d->config, d->params.node_id);

	return self && self->unfence_count > 0;
}

/* Keep the first message that explains a failure, for the status. An agent's output goes only to the
 * log, and is a warning only at the first of a series of failures. */
static void on_message(void *arg, enum fence_msg kind, const char *text)
{
	struct unfencing *u = &((struct daemon *)arg)->unfencing;
	const bool failed_before = u->status.state == STATUS_STORAGE_UNFENCING_FAILS ||
				   u->status.state == STATUS_STORAGE_UNKNOWN;

	if ((kind == FENCE_MSG_REASON || kind == FENCE_MSG_PROBLEM) && !u->first_problem[0])
		(void)snprintf(u->first_problem, sizeof(u->first_problem), "%s", text);
	log_line(kind == FENCE_MSG_OUTPUT && !failed_before ? LOG_WARNING : LOG_DEBUG, "%s", text);
}

static void on_unfenced(void *arg, enum fence_outcome outcome, uint64_t now_ms)
{
	struct daemon *d = arg;
	struct unfencing *u = &d->unfencing;

	if (outcome == FENCE_SUCCEEDED || outcome == FENCE_UNDEFINED) {
		u->awaits_pacemaker = outcome == FENCE_UNDEFINED;
		log_line(LOG_NOTICE, "unfence %s %s", own_name(d),
			 u->awaits_pacemaker ? "is left to Pacemaker" : "success");
		u->done = true;
		u->failures = 0;
		u->status = (struct status_storage){ .state = STATUS_STORAGE_OK };
		u->due_ms = now_ms + d->fence_monitor.period_ms / CHECK_DIVISOR;
		return;
	}
	u->status.state = STATUS_STORAGE_UNFENCING_FAILS;
	memcpy(u->status.why, u->first_problem, sizeof(u->status.why));
	u->due_ms = now_ms + retry_pause_ms(++u->failures, RETRY_FIRST_MS, RETRY_MAX_MS);
	if (log_backoff_due(&u->logged, now_ms / 1000))
		log_line(LOG_ERR, "unfence %s failed, retrying until it succeeds: %s", own_name(d),
			 u->first_problem);
}

/* Classify the answer "off". A daemon that has never seen this node's access work waits for Pacemaker,
 * but not indefinitely: the access may have been lost before the daemon was restarted. */
static enum status_storage_state state_without_access(struct daemon *d)
{
	struct unfencing *u = &d->unfencing;

	if (qd_has(d->pacemaker.survey.cluster.nodes.online, d->params.node_id))
		u->checks_awaiting++;
	if (u->checks_awaiting > CHECKS_AWAITING_MAX)
		u->awaits_pacemaker = false;
	return u->awaits_pacemaker ? STATUS_STORAGE_NOT_UNFENCED : STATUS_STORAGE_CUT_OFF;
}

static void on_checked(void *arg, enum fence_outcome outcome, uint64_t now_ms)
{
	struct daemon *d = arg;
	struct unfencing *u = &d->unfencing;
	enum status_storage_state state = STATUS_STORAGE_OK;

	if (outcome == FENCE_PENDING) {
		u->due_ms = now_ms + RETRY_FIRST_MS;
		return; /* Pacemaker is using the devices */
	}
	if (outcome == FENCE_REPORTED_OFF)
		state = state_without_access(d);
	else if (outcome == FENCE_FAILED || (outcome == FENCE_UNDEFINED && u->status.in_cib))
		state = STATUS_STORAGE_UNKNOWN;
	else
		u->awaits_pacemaker = false;
	u->status.state = state;
	d->fence_monitor.own_key_fails =
		u->status.in_cib && (outcome == FENCE_REPORTED_OFF || outcome == FENCE_FAILED);
	memcpy(u->status.why, u->first_problem, sizeof(u->status.why));

	/* Failed logins can lock an account, but reading reservation keys needs no login. */
	u->failures = outcome == FENCE_FAILED && !u->status.in_cib ? u->failures + 1 : 0;
	u->due_ms = now_ms + retry_pause_ms(u->failures, d->fence_monitor.period_ms / CHECK_DIVISOR,
					    d->fence_monitor.period_ms / CHECK_MAX_DIVISOR);
}

static void task_start(struct daemon *d, const char *name, fence_outcome_fn done, uint64_t now_ms)
{
	const struct fence_task task =
		fence_task_of(&d->config, d->params.node_id, d->params.node_id, own_name(d));
	struct unfencing *u = &d->unfencing;
	int rc;

	u->first_problem[0] = '\0';
	u->helper = (struct fence_helper){ .on_message = on_message, .done = done, .arg = d };
	rc = fence_helper_start(&u->helper, &d->runner, name, &task, now_ms);
	if (rc == 0)
		return;
	(void)snprintf(u->first_problem, sizeof(u->first_problem),
		       QDISK_FENCE " cannot be started: %s", strerror(-rc));
	done(d, FENCE_FAILED, now_ms);
}

void unfence_begin(struct daemon *d)
{
	d->unfencing.done = access(FENCE_UNFENCED_FILE, F_OK) == 0;
}

static void unfence_if_due(struct daemon *d, uint64_t now_ms)
{
	const struct qd_corosync *corosync = &d->engine.state.cs;
	struct unfencing *u = &d->unfencing;

	if (u->status.state == STATUS_STORAGE_OK)
		u->status.state = STATUS_STORAGE_NOT_UNFENCED;

	/* Without quorum this node may be about to be fenced, which unfencing would undo. */
	if (!corosync->connected || !corosync->quorate)
		fence_helper_cancel(&u->helper, &d->runner);
	else if (!u->helper.running && now_ms >= u->due_ms)
		task_start(d, FENCE_TASK_UNFENCE, on_unfenced, now_ms);
}

static void check_if_due(struct daemon *d, uint64_t now_ms)
{
	struct unfencing *u = &d->unfencing;

	/* Many devices allow only one login, which a fencing operation needs more urgently. */
	if (fence_agents_running(&d->fence))
		fence_helper_cancel(&u->helper, &d->runner);
	else if (!u->helper.running && now_ms >= u->due_ms)
		task_start(d, FENCE_TASK_ACCESS, on_checked, now_ms);
}

/* Begin to watch Pacemaker's devices. The key counts as missing until a check has found it. */
static void cib_checks_begin(struct daemon *d)
{
	struct unfencing *u = &d->unfencing;

	fence_helper_cancel(&u->helper, &d->runner);
	u->status = (struct status_storage){ .state = STATUS_STORAGE_NOT_UNFENCED, .in_cib = true };
	u->awaits_pacemaker = true;
	u->checks_awaiting = 0;
	u->due_ms = 0;
}

void unfence_tick(struct daemon *d)
{
	const struct survey *survey = &d->pacemaker.survey;
	const uint64_t now_ms = daemon_now_ms();
	struct unfencing *u = &d->unfencing;

	if (has_unfence_devices(d)) {
		u->status.in_cib = false;
		if (u->done)
			check_if_due(d, now_ms);
		else
			unfence_if_due(d, now_ms);
	} else if (survey->uses_keys && !survey->cluster.fencing_disabled) {
		if (!u->status.in_cib)
			cib_checks_begin(d);
		check_if_due(d, now_ms);
	} else {
		fence_helper_cancel(&u->helper, &d->runner);
		u->status = (struct status_storage){ .state = STATUS_STORAGE_OK };
		d->fence_monitor.own_key_fails = false;
	}
}
