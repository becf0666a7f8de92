/* SPDX-License-Identifier: BSD-3-Clause */
/* Have Pacemaker fence a node, and decide what its success proves. */
#include "session.h"

#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "io/config/known_agents.h"
#include "io/pacemaker/tools.h"
#include "io/system/clock.h"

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

enum fence_outcome fence_pacemaker_accept(struct fence_session *s)
{
	const enum fence_outcome outcome = success_outcome(s);

	result_log(s, fence_outcome_text(outcome));
	return outcome;
}

/* ---- Fencing ---- */

/* Return the timeout for each device. */
static uint64_t device_timeout_ms(struct fence_session *s)
{
	const struct cib *cib = fence_session_cib(s);

	return MAX(s->task.base_timeout_ms, cib ? cib->timeout_ms : 0);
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

static bool power_on_request(struct fence_session *s, void *timeout_ms)
{
	struct runner_job job;

	if (pacemaker_power_on(&s->runner, fence_session_cib_name(s), *(uint64_t *)timeout_ms,
			       fence_operation_limit_ms(s), &job) == 0)
		return true;
	failure_log(s, &job);
	return false;
}

/* Under Pacemaker, an agent waits for a refused "on" until the request times out. The timeout is therefore
 * shortened to leave room for repetitions, but not below twice the time that "off" has taken. */
static void power_on(struct fence_session *s, enum fence_outcome outcome, uint64_t off_ms)
{
	uint64_t timeout_ms = MIN(device_timeout_ms(s), MAX(device_timeout_ms(s) / 3, 2 * off_ms));

	s->left_off = !fence_second_half(s, outcome, power_on_request, &timeout_ms);
	if (s->left_off)
		fence_log(s, FENCE_MSG_REASON,
			  "%s could not be switched on again after fencing, so it may stay off; "
			  "switch it on manually",
			  s->task.name);
}

/* A cluster that has a CIB uses Pacemaker, so a later attempt may find it running. */
static enum fence_outcome absence_outcome(struct fence_session *s, int code)
{
	const bool stopped = code == PACEMAKER_NOT_RUNNING;

	result_log(s, stopped ? "error not running" : "error not installed");
	return stopped && access(s->task.cib_path, F_OK) == 0 ? FENCE_FAILED : FENCE_UNDEFINED;
}

/* Return FENCE_UNDEFINED if an operation must be requested instead. */
static enum fence_outcome unannounced_request(struct fence_session *s)
{
	const uint64_t began_ms = clock_now_ms();
	enum fence_outcome outcome = fence_unannounced_off(s, device_timeout_ms(s));
	const uint64_t off_ms = clock_now_ms() - began_ms;

	if (outcome == FENCE_FAILED)
		result_log(s, "error from agent");
	if (outcome != FENCE_SUCCEEDED)
		return outcome;
	outcome = fence_pacemaker_accept(s);
	if (s->task.leave_off)
		return outcome;
	fence_answer_send(s, outcome);
	if (outcome == FENCE_FAILED || fence_unannounced_stays_off(s))
		power_on(s, outcome, off_ms);
	return outcome;
}

static enum fence_outcome operation_request(struct fence_session *s)
{
	const struct cib_device *halved = device_with_halves(s);
	enum fence_outcome outcome;
	struct runner_job job;
	int code;

	if (fence_is_unwanted())
		return FENCE_FAILED;
	if (halved) {
		/* From here on, the daemon must let this process run to its end. */
		fence_signals_defer();
		fence_log(s, FENCE_MSG_DEVICE, "0 0 %s", halved->agent);
	}
	code = pacemaker_fence(&s->runner, fence_session_cib_name(s), s->task.leave_off || halved,
			       device_timeout_ms(s), fence_operation_limit_ms(s), &job);
	if (code == PACEMAKER_NOT_RUNNING || code == PACEMAKER_NOT_INSTALLED)
		return absence_outcome(s, code);
	if (code != 0) {
		result_log(s, "error from agent");
		failure_log(s, &job);
		return FENCE_FAILED;
	}
	outcome = fence_pacemaker_accept(s);
	if (halved)
		power_on(s, outcome, clock_now_ms() - job.start_ms);
	return outcome;
}

enum fence_outcome fence_pacemaker_request(struct fence_session *s)
{
	enum fence_outcome outcome;

	/* The protocol starts no such operation, unless this node has fence methods to try first. */
	if (lacks_needed_quorum(s)) {
		fence_log(s, FENCE_MSG_REASON,
			  "fence %s: Pacemaker is not asked, because it may use sbd or a watchdog, "
			  "and this node has no quorum",
			  s->task.name);
		return FENCE_FAILED;
	}
	fence_keep_off_check(s, FENCE_IN_CIB);
	outcome = s->task.unannounced ? unannounced_request(s) : FENCE_UNDEFINED;
	return outcome == FENCE_UNDEFINED ? operation_request(s) : outcome;
}

enum fence_outcome fence_pacemaker_confirm(struct fence_session *s)
{
	struct runner_job job;
	const int code = pacemaker_confirm_off(&s->runner, fence_session_cib_name(s),
					       s->task.base_timeout_ms, &job);

	if (code == 0)
		return FENCE_SUCCEEDED;
	if (code == PACEMAKER_NOT_INSTALLED)
		return FENCE_UNDEFINED;
	if (code == PACEMAKER_NOT_RUNNING)
		return FENCE_PENDING;
	failure_log(s, &job);
	return FENCE_FAILED;
}
