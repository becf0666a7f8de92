/* SPDX-License-Identifier: BSD-3-Clause */
/* Test the other nodes' fence devices periodically, so that a broken device is noticed before it is
 * needed. The helper program asks each device for the node's status. It runs the agents of
 * cluster.conf itself, and has Pacemaker's fencer run those of the CIB.
 *
 * No test runs while a node is being fenced, because many devices allow only one login. After a
 * failure the pause grows, because repeated failed logins can lock an account. The schedule is in
 * qdiskd(8), "Periodic checks". */
#include "monitor_fence.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "clock.h"
#include "context.h"
#include "daemon.h"
#include "log_backoff.h"
#include "io/system/log.h"

/* Delays, as divisors of the test period, which is one hour. */
#define FIRST	60u  /* from the start to the first test */
#define NEXT	180u /* between the first tests of two nodes' devices */
#define OTHER	720u /* between the first tests of nodes with consecutive IDs */
#define FAILED	12u  /* from the first failure to the next test */
#define SETTLED 30u  /* from a node's failure, or a test without a result, to the next test */

void fence_monitor_record(struct daemon *d, uint32_t id, enum fence_outcome outcome,
			  const char *problem)
{
	struct fence_monitor *r = &d->fence_monitor;
	const bool refused = outcome == FENCE_FAILED || outcome == FENCE_DEGRADED;
	const bool failed = refused || outcome == FENCE_REPORTED_OFF;

	if (outcome == FENCE_PENDING) {
		r->due_ms[id - 1] = daemon_now_ms() + r->period_ms / SETTLED;
		return; /* nothing was learned, so a problem stays */
	}

	/* A device that answers "off" has accepted the login, so the pause need not grow. */
	r->failures[id - 1] = refused ? r->failures[id - 1] + 1 : 0;
	r->due_ms[id - 1] = daemon_now_ms() + retry_pause_ms(r->failures[id - 1],
							     r->period_ms / (failed ? FAILED : 1),
							     r->period_ms);
	r->degraded &= ~qd_bit(id);
	if (outcome == FENCE_DEGRADED)
		r->degraded |= qd_bit(id);
	if (outcome == FENCE_REPORTED_OFF)
		r->reported_off |= qd_bit(id);
	else if (!failed)
		r->reported_off &= ~qd_bit(id);
	(void)snprintf(r->problem[id - 1], STATUS_REASON_LEN, "%s",
		       !failed	    ? ""
		       : problem[0] ? problem
				    : "the test gave no reason");
}

static void on_message(void *arg, enum fence_msg kind, const char *text)
{
	struct fence_monitor *r = &((struct daemon *)arg)->fence_monitor;

	r->agent_ran |= kind == FENCE_MSG_STEP;
	if (kind == FENCE_MSG_RESULT)
		r->power = fence_power_parse(text);
	if (kind == FENCE_MSG_PROBLEM && !r->first_problem[0])
		(void)snprintf(r->first_problem, sizeof(r->first_problem), "%s", text);
	log_line(kind == FENCE_MSG_REASON || kind == FENCE_MSG_OUTPUT ? LOG_WARNING : LOG_DEBUG,
		 "%s", text);
}

static void power_record(struct fence_monitor *r, qd_mask nodes, enum qd_power power)
{
	r->reported_on = power == QD_POWER_ON ? r->reported_on | nodes : r->reported_on & ~nodes;
	r->power_news |= nodes;
}

static void on_done(void *arg, enum fence_outcome outcome, uint64_t now_ms)
{
	struct daemon *d = arg;
	struct fence_monitor *r = &d->fence_monitor;
	const uint32_t id = r->node;

	r->node = 0;
	r->took_ms[id - 1] =
		r->agent_ran && outcome != FENCE_UNDEFINED ? (uint32_t)(now_ms - r->started_ms) : 0;
	fence_monitor_record(d, id, outcome, r->first_problem);
	if (outcome != FENCE_PENDING)
		power_record(r, qd_bit(id), r->power);
}

/* Return the task that tests the node's devices, or NULL if none of them can be tested. Pacemaker's
 * fencer knows its devices by the time that this node is online. It reports the answer "off" as a
 * failure, so its test can show a fault only while the peer is running. */
static const char *task_for(const struct daemon *d, uint32_t id)
{
	const bool pacemaker = d->fence_monitor.pacemaker_online && qd_has(d->engine.state.up, id);

	if (qd_config_fences_with_methods(&d->config, id))
		return pacemaker ? FENCE_TASK_TEST_BOTH : FENCE_TASK_TEST_METHODS;
	return pacemaker ? FENCE_TASK_TEST_PACEMAKER : NULL;
}

static void test(struct daemon *d, uint32_t id, uint64_t now_ms)
{
	const char *name = task_for(d, id);
	const struct fence_task task =
		fence_task_of(&d->config, id, d->params.node_id, daemon_node_name(d, id));
	struct fence_monitor *r = &d->fence_monitor;

	r->due_ms[id - 1] = now_ms + r->period_ms / FAILED; /* in case no helper is started */
	r->helper = (struct fence_helper){ .on_message = on_message, .done = on_done, .arg = d };
	if (!name || fence_helper_start(&r->helper, &d->runner, name, &task, now_ms) != 0)
		return;
	r->node = id;
	r->started_ms = now_ms;
	r->agent_ran = false;
	r->power = QD_POWER_UNKNOWN;
	r->first_problem[0] = '\0';
}

void fence_monitor_test_soon(struct daemon *d, uint32_t id)
{
	struct fence_monitor *r = &d->fence_monitor;

	/* A running test may have asked the devices before they were changed. */
	if (r->node == id)
		fence_monitor_stop(d);
	r->due_ms[id - 1] = 0;
	power_record(r, qd_bit(id), QD_POWER_UNKNOWN);
}

bool fence_monitor_cannot_fence(const struct fence_monitor *r, uint32_t id)
{
	return r->problem[id - 1][0] && !qd_has(r->degraded, id);
}

void fence_monitor_stop(struct daemon *d)
{
	struct fence_monitor *r = &d->fence_monitor;

	if (!r->node)
		return;
	fence_helper_cancel(&r->helper, &d->runner);
	r->due_ms[r->node - 1] = daemon_now_ms() + r->period_ms / SETTLED;
	r->node = 0;
}

/* Return true if this node is not fencing, and no node went down recently enough to be fenced. */
static bool all_is_quiet(const struct daemon *d, uint64_t now_ms)
{
	for (uint32_t i = 0; i < d->snapshot.node_count; i++) {
		const struct status_node *n = &d->snapshot.node[i];

		if (fence_busy(&d->fence, n->id))
			return false;

		/* Another node, or Pacemaker, may be about to fence a node that has just gone down. */
		if (!n->up && now_ms - n->since_ms < d->fence_monitor.period_ms / SETTLED)
			return false;
	}
	return true;
}

static void left_off_update(struct fence_monitor *r, const struct qd_state *s)
{
	for_each_node (id, r->left_off) {
		if (qd_has(s->cs.members, id) ||
		    s->peer[id - 1].block.incarnation != r->left_off_incarnation[id - 1])
			r->left_off &= ~qd_bit(id);
	}
}

void fence_monitor_tick(struct daemon *d)
{
	const struct fence_monitor *r = &d->fence_monitor;
	uint64_t now_ms = daemon_now_ms();

	left_off_update(&d->fence_monitor, &d->engine.state);
	if (!all_is_quiet(d, now_ms)) {
		fence_monitor_stop(d);
		return;
	}
	for (uint32_t id = 1; id <= QD_NODE_MAX && !r->node; id++) {
		if (!qd_has(d->params.nodes, id) || id == d->params.node_id)
			continue; /* it is not a peer */
		if (now_ms >= r->due_ms[id - 1])
			test(d, id, now_ms);
	}
}

void fence_monitor_reset(struct daemon *d)
{
	const char *given = getenv("QDISK_FENCE_TEST_S");
	unsigned long hour_s = given ? strtoul(given, NULL, 10) : 0;
	uint32_t hour_ms = 1000u * (hour_s && hour_s < 3600 ? (uint32_t)hour_s : 3600u);
	uint64_t at_ms = daemon_now_ms() + hour_ms / FIRST + hour_ms / OTHER * d->params.node_id;

	fence_monitor_stop(d); /* a running test has the previous configuration */
	d->fence_monitor.period_ms = hour_ms;
	d->fence_monitor.resets++;
	power_record(&d->fence_monitor, d->fence_monitor.reported_on, QD_POWER_UNKNOWN);
	for (uint32_t id = 1; id <= QD_NODE_MAX; id++) {
		d->fence_monitor.failures[id - 1] = 0;
		d->fence_monitor.due_ms[id - 1] = at_ms;
		if (qd_has(d->params.nodes, id))
			at_ms += hour_ms / NEXT;
	}
}
