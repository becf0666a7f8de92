/* SPDX-License-Identifier: BSD-3-Clause */
/* Have Pacemaker fence a node, and decide what its success proves.
 *
 * A node is fenced only once, so a pending operation is waited for. The daemon hears its result
 * (daemon/fence_news.h), and ends a task that waits as soon as the node is fenced.
 *
 * A second request would not do in place of that wait: the fencer merges two requests
 * only if their actions are equal, and it turns a reboot through several devices into "off" and
 * "on". See qdisk-protocol(7), "Fencing". */
#include "session.h"

#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "io/config/known_agents.h"
#include "io/pacemaker/tools.h"
#include "io/system/clock.h"

/* Before the daemon's own methods, a fencer that hangs must not delay the fencing for long. */
#define HISTORY_TIMEOUT_MS 1500u

/* The pause between two reads of the history while an operation is pending. */
#define PENDING_POLL_MS 200

/* How long the daemon may take to hear the result of an operation that has ended. */
#define NEWS_WAIT_MS 1000

/* How long Pacemaker's controller may take to request a fencing itself. It has to elect a DC, and
 * sleeps for a second, sometimes twice, before it runs the scheduler. */
#define CONTROLLER_WAIT_MS 3000u

/* ---- What Pacemaker's success proves ---- */

/* Return true if this node's own reservation key is not found. The disks may then have no
 * reservation either, and accept writes from any node. */
static bool own_key_is_lost(struct fence_session *s, const char *agent)
{
	enum fence_outcome outcome = fence_own_access(s, agent);

	/* The agent is not in cluster.conf. */
	if (outcome == FENCE_UNDEFINED)
		outcome = fence_pacemaker_keys(s);
	return outcome != FENCE_SUCCEEDED && outcome != FENCE_UNDEFINED;
}

/* Return true, and log the reason, if the agent is known to succeed without effect. Pacemaker does
 * not make the checks of device_test.c before it runs an agent. */
static bool success_is_doubtful(struct fence_session *s, const char *agent)
{
	const struct qd_config_node *node = qd_config_node_of(s->task.config, s->task.node_id);
	const char *reason = NULL;

	if (fence_agent_uses_keys(s, FENCE_IN_CIB, agent) && own_key_is_lost(s, agent))
		reason = "does not find this node's own reservation key";
	else if (node && fence_agent_untrusted(s, node->name, agent))
		reason = "has reported a running node as off";
	if (reason)
		fence_log(s, FENCE_MSG_REASON,
			  "fence %s: Pacemaker's success does not count, because %s %s; "
			  "see 'qdisk-tool status'",
			  s->task.name, agent, reason);
	return reason != NULL;
}

/* If this node has no quorum, the victim may have it, and then sbd or its watchdog lets it run on. */
static bool lacks_needed_quorum(struct fence_session *s)
{
	const struct cib *cib = fence_session_cib(s);

	return cib && !s->task.has_quorum &&
	       cib_fencing_needs_quorum(cib, fence_session_cib_node(s));
}

static enum fence_outcome success_outcome(struct fence_session *s)
{
	const struct cib *cib = fence_session_cib(s);
	const struct cib_node *node = fence_session_cib_node(s);

	for (uint32_t i = 0; cib && i < cib->device_count; i++) {
		if (cib_device_targets(&cib->device[i], node) &&
		    success_is_doubtful(s, cib->device[i].agent))
			return FENCE_FAILED;
	}
	return cib ? fence_success_outcome(s, cib, node, s->task.has_quorum) : FENCE_SUCCEEDED;
}

/* ---- The history ---- */

static void result_log(const struct fence_session *s, const char *result)
{
	fence_log(s, FENCE_MSG_STEP, "fence %s dev 0.0 agent Pacemaker result: %s", s->task.name,
		  result);
}

static void failure_log(const struct fence_session *s, const struct runner_job *job)
{
	char reason[FENCE_MSG_LEN];

	fence_failure_describe(&job->result, reason, sizeof(reason));
	fence_log(s, FENCE_MSG_REASON, "fence %s agent " PACEMAKER_FENCE_TOOL ": %s", s->task.name,
		  reason);
	fence_log_output(s, PACEMAKER_FENCE_TOOL, "", &job->result);
}

/* When an operation has just ended, give the daemon the time to end this task. */
static int history_read(struct fence_session *s, uint64_t limit_ms, bool *ret_pending)
{
	const char *name = fence_session_cib_name(s);
	const int code = pacemaker_history_fetch(&s->runner, name, limit_ms, ret_pending);

	if (code == 0 && s->task.was_pending && !*ret_pending)
		clock_pause(NEWS_WAIT_MS);
	s->task.was_pending = *ret_pending;
	return code;
}

enum fence_outcome fence_pacemaker_accept(struct fence_session *s)
{
	const enum fence_outcome outcome = success_outcome(s);

	result_log(s, fence_outcome_text(outcome));
	return outcome;
}

enum fence_outcome fence_pacemaker_history(struct fence_session *s)
{
	bool pending;

	if (history_read(s, HISTORY_TIMEOUT_MS, &pending) < 0)
		fence_log(
			s, FENCE_MSG_REASON,
			"fence %s: Pacemaker did not report within %u ms whether it is fencing the node; qdiskd proceeds, so the node may be fenced twice",
			s->task.name, HISTORY_TIMEOUT_MS);
	return pending ? FENCE_PENDING : FENCE_UNDEFINED;
}

/* ---- Fencing ---- */

/* Return the timeout for each device. */
static uint64_t device_timeout_ms(struct fence_session *s)
{
	const struct cib *cib = fence_session_cib(s);

	return MAX(s->task.base_timeout_ms, cib ? cib->timeout_ms : 0);
}

/* Return the time before which no operation times out. A device may be left with the default. */
static uint64_t shortest_timeout_ms(struct fence_session *s)
{
	const struct cib *cib = fence_session_cib(s);

	return MIN(s->task.base_timeout_ms,
		   cib && cib->timeout_ms ? cib->shortest_timeout_ms : UINT32_MAX);
}

/* Return how long an operation may take if it tries every device. One more timeout covers the
 * devices' delays, the wait for corosync's membership, or a query that occupies a device. */
static uint64_t operation_limit_ms(struct fence_session *s)
{
	const struct cib *cib = fence_session_cib(s);
	uint64_t timeouts = 0, wait_ms = device_timeout_ms(s);

	for (uint32_t i = 0; cib && i < cib->device_count; i++) {
		timeouts += cib_device_targets(&cib->device[i], fence_session_cib_node(s));
		wait_ms = MAX(wait_ms, cib->device[i].status_timeout_ms);
	}
	return wait_ms + timeouts * device_timeout_ms(s);
}

enum fence_outcome fence_pacemaker_progress(struct fence_session *s)
{
	bool pending;
	const int code = history_read(s, s->task.base_timeout_ms, &pending);

	fence_log(s, FENCE_MSG_RESULT, "%d %u %u", code == 0 && !pending,
		  (unsigned)MIN(operation_limit_ms(s), UINT32_MAX),
		  (unsigned)shortest_timeout_ms(s));
	return FENCE_SUCCEEDED;
}

/* The wait is limited, because an operation whose originator has died can stay pending for good. */
enum fence_outcome fence_pacemaker_wait(struct fence_session *s)
{
	const uint64_t end_ms = clock_now_ms() + operation_limit_ms(s);
	bool pending;

	fence_log(s, FENCE_MSG_STEP,
		  "fence %s: Pacemaker is already fencing the node; waiting for the result",
		  s->task.name);
	s->task.was_pending = true;
	do {
		clock_pause(PENDING_POLL_MS);
		(void)history_read(s, s->task.base_timeout_ms, &pending); /* false after an error */
	} while (pending && clock_now_ms() < end_ms);
	if (pending)
		return FENCE_PENDING;
	result_log(s, "error from agent");
	return FENCE_FAILED;
}

/* Return the node's only device if its reboot may be requested in halves, or NULL. With several devices,
 * the fencer might use one for "off" and another for "on". */
static const struct cib_device *device_with_halves(struct fence_session *s)
{
	const struct cib *cib = fence_session_cib(s);
	const struct cib_device *found = NULL;

	for (uint32_t i = 0; cib && i < cib->device_count; i++) {
		if (!cib_device_targets(&cib->device[i], fence_session_cib_node(s)))
			continue;
		if (found)
			return NULL;
		found = &cib->device[i];
	}
	if (!found || found->isolates || found->cycles || found->has_own_actions)
		return NULL;
	return fence_agent_has_halves(s, FENCE_IN_CIB, found->agent) ? found : NULL;
}

static void power_on(struct fence_session *s)
{
	struct runner_job job;

	if (pacemaker_power_on(&s->runner, fence_session_cib_name(s), device_timeout_ms(s),
			       operation_limit_ms(s), &job) == 0)
		return;
	failure_log(s, &job);
	fence_log(s, FENCE_MSG_REASON,
		  "%s could not be switched on again after fencing, so it may stay off; "
		  "switch it on manually",
		  s->task.name);
}

static enum fence_outcome request_send(struct fence_session *s)
{
	const struct cib_device *halved = device_with_halves(s);
	enum fence_outcome outcome;
	struct runner_job job;

	/* The protocol starts no such operation, unless this node has fence methods to try first. */
	if (lacks_needed_quorum(s)) {
		fence_log(s, FENCE_MSG_REASON,
			  "fence %s: Pacemaker is not asked, because it may use sbd or a watchdog, "
			  "and this node has no quorum",
			  s->task.name);
		return FENCE_FAILED;
	}
	if (halved) {
		/* From here on, the daemon must let this process run to its end. */
		fence_signals_defer();
		fence_log(s, FENCE_MSG_DEVICE, "0 0 %s", halved->agent);
	}
	if (pacemaker_fence(&s->runner, fence_session_cib_name(s), s->task.leave_off || halved,
			    device_timeout_ms(s), operation_limit_ms(s), &job) != 0) {
		result_log(s, "error from agent");
		failure_log(s, &job);
		return FENCE_FAILED;
	}
	outcome = fence_pacemaker_accept(s);
	if (halved) {
		fence_answer_early(s, outcome);
		power_on(s);
	}
	return outcome;
}

/* A cluster that has a CIB uses Pacemaker, so a later attempt may find it running. */
static enum fence_outcome absence_outcome(struct fence_session *s, int code)
{
	const bool stopped = code == PACEMAKER_NOT_RUNNING;

	result_log(s, stopped ? "error not running" : "error not installed");
	return stopped && access(s->task.cib_path, F_OK) == 0 ? FENCE_FAILED : FENCE_UNDEFINED;
}

/* Return true if Pacemaker's controller is about to request the fencing, and nothing is gained by
 * asking before it. If Pacemaker ignores quorum, the other partition fences too, so the early request
 * wins the race. priority-fencing-delay delays only the controller's requests. */
static bool controller_will_request(struct fence_session *s)
{
	const struct cib *cib = fence_session_cib(s);

	if (!s->task.dropped_by_quorum || !cib)
		return false;
	return !cib->fencing_disabled && !cib->maintenance_mode &&
	       cib->policy != CIB_POLICY_IGNORE && !cib->delayed_by_priority;
}

/* Read the history until it shows an operation, or CONTROLLER_WAIT_MS have passed.
 *
 * The success of any other client's request makes the controller abort its transition, and usually
 * sleep for a second before it calculates the next one. After its own request, the controller starts
 * the services at once. */
static void controller_wait(struct fence_session *s, bool *pending)
{
	const uint64_t end_ms = clock_now_ms() + CONTROLLER_WAIT_MS;

	while (!*pending && clock_now_ms() < end_ms) {
		clock_pause(PENDING_POLL_MS);
		(void)history_read(s, s->task.base_timeout_ms, pending); /* false after an error */
	}
}

/* Reading the history also fails at once if Pacemaker is not running, whereas a request fails only
 * after 18 s. If a pending operation fails, the daemon decides again whether it may still fence. */
enum fence_outcome fence_pacemaker_request(struct fence_session *s)
{
	bool pending;
	const int code = history_read(s, s->task.base_timeout_ms, &pending);
	enum fence_outcome outcome = FENCE_PENDING;

	if (code == PACEMAKER_NOT_RUNNING || code == PACEMAKER_NOT_INSTALLED)
		return absence_outcome(s, code);
	if (controller_will_request(s))
		controller_wait(s, &pending);
	if (pending)
		outcome = fence_pacemaker_wait(s);
	return outcome == FENCE_PENDING ? request_send(s) : outcome;
}

enum fence_outcome fence_pacemaker_confirm(struct fence_session *s)
{
	bool pending;
	const int code = history_read(s, s->task.base_timeout_ms, &pending);
	struct runner_job job;

	if (code == PACEMAKER_NOT_INSTALLED)
		return FENCE_UNDEFINED;
	if (code == PACEMAKER_NOT_RUNNING)
		return FENCE_PENDING;
	if (pacemaker_confirm_off(&s->runner, fence_session_cib_name(s), s->task.base_timeout_ms,
				  &job) == 0)
		return FENCE_SUCCEEDED;
	failure_log(s, &job);
	return FENCE_FAILED;
}
