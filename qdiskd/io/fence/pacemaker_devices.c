/* SPDX-License-Identifier: BSD-3-Clause */
/* Find out whether the local Pacemaker can fence a node, without fencing it.
 *
 * The fencer lists the devices that it would use, and asks each of them whether the node is on. The
 * fencing levels in the CIB then combine the answers: a level works if all of its devices do, and
 * the node can be fenced if any level works. Without levels, each device is a level of its own.
 * "qdisk-tool test-fence", the daemon's periodic test and the ranking of partitions all get their
 * answer from node_health(). */
#include "session.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "io/config/known_agents.h"
#include "io/pacemaker/tools.h"
#include "io/system/clock.h"

#define DEVICES_MAX 32u /* for one node; the runner has twice as many slots */
#define POLL_MS	    20u

/* The condition of a device, a level or a node. More is better. */
enum health {
	FAILS,
	SILENT,	  /* there is no answer yet, or there was none within the timeout */
	UNTESTED, /* it cannot be asked, and is assumed to work */
	WORKS,
	AUXILIARY, /* the device cannot fence a running node, and need not work */
};

struct device {
	char id[QD_NODE_NAME_LEN];
	const struct cib_device *hint; /* NULL if the CIB does not have the device */
	enum health health;
	const char *finding; /* a static text that follows the device's name in a message */
	int code;	     /* the exit status of its query; -1 if there is none */
	bool asked;	     /* `job` has been started, and its result has not been taken */
	struct runner_job job;
};

/* The examination of one node's devices. */
struct examination {
	struct fence_session *s;
	const struct cib *cib;
	const struct cib_node *node; /* NULL if the CIB does not have the node */
	const char *name;	     /* Pacemaker's name of the node */
	uint64_t timeout_ms;
	bool is_probe;	 /* fencing may follow at once */
	bool may_be_off; /* a device that reports the node as off works */
	unsigned count;
	struct device device[DEVICES_MAX];
};

/* ---- Devices and levels ---- */

static const char *agent_of(const struct device *device)
{
	return device->hint ? device->hint->agent : "not in the CIB";
}

static const struct device *device_find(const struct examination *x, const char *id)
{
	for (unsigned i = 0; i < x->count; i++) {
		if (cib_same_resource(x->device[i].id, id))
			return &x->device[i];
	}
	return NULL;
}

static void device_set(struct device *device, enum health health, const char *finding)
{
	device->health = health;
	device->finding = finding;
}

/* fence_kdump only listens for a crashed node. For any other node it fails, and so does its level. */
static bool is_kdump(const char *agent)
{
	return agent_has_trait(agent, AGENT_NEEDS_CRASH);
}

/* A heuristic only checks a condition. */
static bool is_auxiliary(const char *agent)
{
	return is_kdump(agent) || agent_has_trait(agent, AGENT_CONDITION);
}

static void device_add(struct examination *x, const char *id)
{
	struct device *device = &x->device[x->count];

	if (x->count == DEVICES_MAX || device_find(x, id))
		return;
	x->count++;
	(void)snprintf(device->id, sizeof(device->id), "%s", id);
	device->hint = cib_device_find(x->cib, id);
	device->code = -1;
	if (is_auxiliary(agent_of(device)))
		device_set(device, AUXILIARY, "is not tested, because it fences no running node");
	else if (strcmp(id, "watchdog") == 0 || agent_has_trait(agent_of(device), AGENT_WATCHDOG))
		device_set(device, UNTESTED, "NOT TESTED: a watchdog cannot be queried");
	else
		device_set(device, SILENT, "FAILS: it did not answer in time");
}

static void devices_add(struct examination *x, const char *list)
{
	char id[QD_NODE_NAME_LEN];

	while (cib_list_next(&list, id))
		device_add(x, id);
}

static bool level_applies(const struct examination *x, uint32_t index)
{
	return x->node && (x->cib->level[index].targets & x->node->bit);
}

/* Select the devices of the node's levels. If it has no levels, select all of `otherwise`. */
static void devices_select(struct examination *x, const char *otherwise)
{
	x->count = 0;
	for (uint32_t i = 0; i < x->cib->level_count; i++) {
		if (level_applies(x, i))
			devices_add(x, x->cib->level[i].devices);
	}
	if (x->count == 0)
		devices_add(x, otherwise);
	if (x->count == 0 && x->cib->watchdog_fences)
		device_add(x, "watchdog");
}

/* A heuristic cannot be asked whether it would let its level proceed. A probe assumes that it would. */
static enum health level_health(const struct examination *x, const char *list)
{
	enum health health = AUXILIARY, limit = WORKS;
	char id[QD_NODE_NAME_LEN];

	while (cib_list_next(&list, id)) {
		const struct device *device = device_find(x, id);

		if (device && is_kdump(agent_of(device)))
			return FAILS;
		if (device && device->health == AUXILIARY && !x->is_probe)
			limit = UNTESTED;
		health = MIN(health, device ? device->health : UNTESTED);
	}
	return health == AUXILIARY ? FAILS : MIN(health, limit);
}

/* Return the health of the best of the node's levels that have this selector. */
static enum health selector_health(const struct examination *x, uint32_t selector)
{
	enum health health = FAILS;

	for (uint32_t i = 0; i < x->cib->level_count; i++) {
		if (level_applies(x, i) && x->cib->level[i].selector == selector)
			health = MAX(health, level_health(x, x->cib->level[i].devices));
	}
	return health;
}

/* If several patterns or attributes select the node, Pacemaker uses the levels of only one of them.
 * It does not define which, so the worst one counts. */
static enum health node_health(const struct examination *x)
{
	enum health worst_selector = WORKS, best_device = FAILS;
	bool has_levels = false;

	for (uint32_t i = 0; i < x->cib->level_count; i++) {
		if (!level_applies(x, i))
			continue;
		worst_selector = MIN(worst_selector, selector_health(x, x->cib->level[i].selector));
		has_levels = true;
	}
	if (has_levels)
		return worst_selector;
	for (unsigned i = 0; i < x->count; i++)
		best_device = MAX(best_device, level_health(x, x->device[i].id));
	return best_device;
}

/* ---- Asking the fencer ---- */

/* Return the examination, which the caller frees, or NULL if the CIB cannot be read. */
static struct examination *examination_new(struct fence_session *s, uint32_t node_id,
					   const char *name, uint64_t timeout_ms)
{
	const struct cib *cib = fence_session_cib(s);
	struct examination *x = cib ? calloc(1, sizeof(*x)) : NULL;

	if (!x)
		return NULL;
	x->s = s;
	x->cib = cib;
	x->node = cib_node_find(cib, node_id, name);
	x->name = x->node ? x->node->name : name;
	x->timeout_ms = timeout_ms;
	return x;
}

static const char is_fencing[] = "Pacemaker is fencing a node";

/* Return why the fencer must not or cannot be asked now, or NULL if it can. A query would delay a
 * fencing operation, because a device runs one action at a time. */
static const char *fencer_obstacle(const struct examination *x)
{
	bool pending;
	const int code = pacemaker_history_fetch(&x->s->runner, "*", x->timeout_ms, &pending);

	if (code == PACEMAKER_NOT_RUNNING || code == PACEMAKER_NOT_INSTALLED)
		return "Pacemaker is not running on this node";
	if (code != 0)
		return "Pacemaker's fencer does not answer";
	return pending ? is_fencing : NULL;
}

/* Select the devices that the fencer would use. Return false if its list may be incomplete, because
 * it or a device has not answered in time. */
static bool devices_list(struct examination *x)
{
	const uint64_t end_ms = clock_now_ms() + x->timeout_ms;
	char listed[DEVICES_MAX * QD_NODE_NAME_LEN];
	const bool complete = pacemaker_devices_list(&x->s->runner, x->name, x->timeout_ms, listed,
						     sizeof(listed)) == 0 &&
			      clock_now_ms() < end_ms;

	devices_select(x, listed);
	for (struct device *device = x->device; device < x->device + x->count; device++) {
		if (device->health == SILENT && !cib_list_has(listed, device->id))
			device_set(device, FAILS,
				   "FAILS: Pacemaker on this node cannot use it for that node");
	}
	return complete;
}

/* Pacemaker runs any installed program as an agent, whatever its name. Any other type can only be a
 * Linux-HA plugin, for which a query is the same request as Pacemaker's monitor. */
static bool is_plugin(struct examination *x, const struct cib_device *device)
{
	return !device->type_is_path && strncmp(device->agent, "fence_", strlen("fence_")) != 0 &&
	       fence_agent_missing(x->s, FENCE_IN_CIB, device->agent);
}

static bool can_be_asked(struct examination *x, struct device *device)
{
	const char *agent = agent_of(device);

	if (device->hint &&
	    (is_plugin(x, device->hint) ||
	     clusterconf_agent_obeys(fence_agent_metadata(x->s, FENCE_IN_CIB, agent), "status")))
		return true;
	if (device->hint && !device->hint->type_is_path &&
	    fence_agent_missing(x->s, FENCE_IN_CIB, agent))
		device_set(device, FAILS, "FAILS: the agent is not installed");
	else
		device_set(device, UNTESTED,
			   "NOT TESTED: its agent is not known to have a status action");
	return false;
}

/* The fencer prefers a device's pcmk_status_timeout to the timeout of the request, and lets the agent
 * run on when the requester has gone. */
static bool would_stay_occupied(const struct examination *x, const struct device *device)
{
	return x->is_probe && device->hint && device->hint->status_timeout_ms > x->timeout_ms;
}

static void queries_start(struct examination *x)
{
	for (struct device *device = x->device; device < x->device + x->count; device++) {
		device->asked = device->health == SILENT && can_be_asked(x, device) &&
				!would_stay_occupied(x, device);
		if (device->asked)
			pacemaker_query_start(&x->s->runner, device->id, x->name, x->timeout_ms,
					      &device->job);
	}
}

/* Take the result of a query if it has ended. Return true if it is still running. */
static bool query_poll(struct examination *x, struct device *device)
{
	const uint64_t limit_ms = x->timeout_ms + PACEMAKER_TOOL_MARGIN_MS,
		       until_ms = clock_now_ms() - device->job.start_ms + POLL_MS;
	int code;

	if (!runner_job_wait(&x->s->runner, &device->job, until_ms) && until_ms < limit_ms)
		return true;
	code = runner_job_finish(&x->s->runner, &device->job, limit_ms);
	device->asked = false;
	device->code = code;
	if (code == 0 && clock_now_ms() - device->job.start_ms > FENCE_PROBE_TIMEOUT_MS)
		device_set(device, WORKS, "answers, the node is on, but " FENCE_TOO_SLOW_TO_PROBE);
	else if (code == 0)
		device_set(device, WORKS, "answers, the node is on");
	else if (code == PACEMAKER_REPORTED_OFF && x->may_be_off)
		device_set(device, WORKS, "answers, the node is off");
	else if (code == PACEMAKER_AGENT_FAILED || code == PACEMAKER_REPORTED_OFF)
		device_set(
			device, FAILS,
			"FAILS: it does not report the node as on; Pacemaker's log has the reason");
	else if (code != PACEMAKER_TIMED_OUT && code >= 0)
		device_set(device, SILENT, "FAILS: Pacemaker's fencer could not be asked");
	return false;
}

/* Wait a moment for the queries. Return true if any of them is still running. */
static bool queries_poll(struct examination *x)
{
	bool running = false;

	for (struct device *device = x->device; device < x->device + x->count; device++)
		running |= device->asked && query_poll(x, device);
	return running;
}

static void queries_run(struct examination *x)
{
	queries_start(x);
	while (queries_poll(x))
		continue;
}

static bool isolates(const struct device *device)
{
	return device->hint && device->hint->isolates;
}

static void power_note(const struct examination *x)
{
	for (const struct device *device = x->device; device < x->device + x->count; device++) {
		if (strcmp(device->id, "watchdog") == 0)
			continue;
		fence_power_note_cib(x->s, device->hint,
				     device->code == 0 ? FENCE_STATUS_ON
				     : device->code == PACEMAKER_REPORTED_OFF
					     ? FENCE_STATUS_OFF
					     : FENCE_STATUS_FAILED);
	}
}

/* ---- The test ---- */

static enum fence_outcome not_tested(const struct fence_session *s, const char *reason)
{
	fence_log(s, FENCE_MSG_STEP, "%s: Pacemaker's fence devices were NOT TESTED, because %s",
		  s->task.name, reason);
	return FENCE_PENDING;
}

/* Send the finding for each device. Return true if one of them fails. */
static bool findings_send(const struct examination *x)
{
	bool fails = false;

	for (const struct device *device = x->device; device < x->device + x->count; device++) {
		fence_log(x->s, FENCE_MSG_STEP, "%s: %s (%s) %s", x->name, device->id,
			  agent_of(device), device->finding);
		if (device->health > SILENT)
			continue;
		fence_log(x->s, FENCE_MSG_PROBLEM, "%s (%s) %s", device->id, agent_of(device),
			  device->finding);
		fails = true;
	}
	return fails;
}

static enum fence_outcome nothing_fences(const struct examination *x)
{
	static const char problem[] = "Pacemaker on this node has no device that can fence it";

	fence_log(x->s, FENCE_MSG_STEP, "%s: %s", x->name, problem);
	if (!cib_has_fencing(x->cib, x->node))
		return FENCE_UNDEFINED;
	fence_log(x->s, FENCE_MSG_PROBLEM, "%s", problem);
	return FENCE_FAILED;
}

/* A peer has no key until Pacemaker has unfenced it. Each daemon checks its own node's key instead,
 * because it can tell that from a lost key. */
static void keys_skip(struct examination *x)
{
	for (struct device *device = x->device; device < x->device + x->count; device++) {
		if (device->health == SILENT && device->hint && cib_device_uses_keys(device->hint))
			device_set(device, UNTESTED, "NOT TESTED: each node checks its own key");
	}
}

static enum fence_outcome test_run(struct examination *x)
{
	const char *obstacle = fencer_obstacle(x);
	struct fence_heartbeat before;
	const bool was_running = x->s->heartbeat && x->s->heartbeat(&x->s->task, &before);
	bool one_fails;

	if (obstacle)
		return not_tested(x->s, obstacle);
	(void)devices_list(x); /* a device that is too slow to be listed fails */
	if (x->s->periodic)
		keys_skip(x);
	queries_run(x);
	power_note(x);
	one_fails = findings_send(x);

	/* The answer "off" has counted as a failure. */
	if (one_fails && !(was_running && fence_node_kept_running(x->s, &before)))
		return not_tested(x->s, "the node may be off; test again when qdiskd runs on it");
	if (node_health(x) <= SILENT)
		return one_fails ? FENCE_FAILED : nothing_fences(x);
	if (one_fails)
		return FENCE_DEGRADED;
	return node_health(x) == WORKS ? FENCE_SUCCEEDED : FENCE_UNDEFINED;
}

enum fence_outcome fence_pacemaker_test(struct fence_session *s)
{
	struct examination *x =
		examination_new(s, s->task.node_id, s->task.name, s->task.base_timeout_ms / 2);
	const enum fence_outcome outcome =
		x ? test_run(x) : not_tested(s, "the CIB cannot be read on this node");

	free(x);
	return outcome;
}

bool fence_pacemaker_has_own_devices(struct fence_session *s)
{
	const struct cib *cib = fence_session_cib(s);
	const struct cib_node *node = fence_session_cib_node(s);

	for (uint32_t i = 0; cib && i < cib->device_count; i++) {
		if (cib_device_targets(&cib->device[i], node) &&
		    agent_has_trait(cib->device[i].agent, AGENT_NEEDS_QDISKD))
			return false;
	}
	return cib && cib_has_fencing(cib, node);
}

/* ---- The node's power ---- */

/* The test has shown that these devices can be asked, so no time is spent on their metadata. */
static bool power_ask(struct examination *x)
{
	x->is_probe = true;
	if (fencer_obstacle(x) || !devices_list(x))
		return false;
	for (struct device *device = x->device; device < x->device + x->count; device++) {
		device->asked = device->health == SILENT && !would_stay_occupied(x, device) &&
				fence_power_concerns(agent_of(device), isolates(device));
		if (device->asked)
			pacemaker_query_start(&x->s->runner, device->id, x->name, x->timeout_ms,
					      &device->job);
	}
	while (queries_poll(x))
		continue;
	power_note(x);
	return true;
}

enum fence_outcome fence_power_of_pacemaker(struct fence_session *s)
{
	struct examination *x =
		examination_new(s, s->task.node_id, s->task.name, s->task.base_timeout_ms);

	if (!x || !power_ask(x))
		s->power_answers |= 1u << FENCE_STATUS_FAILED;
	free(x);
	return FENCE_SUCCEEDED;
}

/* ---- This node's reservation keys ---- */

static enum fence_outcome keys_check(struct examination *x)
{
	enum fence_outcome outcome = FENCE_UNDEFINED;
	char listed[DEVICES_MAX * QD_NODE_NAME_LEN];

	if (pacemaker_devices_list(&x->s->runner, x->name, x->timeout_ms, listed, sizeof(listed)) !=
	    0) {
		fence_log(x->s, FENCE_MSG_PROBLEM, "Pacemaker's fencer does not answer");
		return FENCE_FAILED;
	}
	for (const struct cib_device *d = x->cib->device; d < x->cib->device + x->cib->device_count;
	     d++) {
		if (cib_device_uses_keys(d) && cib_list_has(listed, d->id))
			device_add(x, d->id);
	}
	queries_run(x);
	for (const struct device *device = x->device; device < x->device + x->count; device++) {
		if (device->health != WORKS) {
			fence_log(x->s, FENCE_MSG_PROBLEM, "%s (%s) %s", device->id,
				  agent_of(device), device->finding);
			return device->health == FAILS ? FENCE_REPORTED_OFF : FENCE_FAILED;
		}
		outcome = FENCE_SUCCEEDED;
	}
	return outcome;
}

enum fence_outcome fence_pacemaker_keys(struct fence_session *s)
{
	struct examination *x =
		examination_new(s, s->task.self_id, "", s->task.base_timeout_ms / 2);
	const enum fence_outcome outcome = x && x->node ? keys_check(x) : FENCE_UNDEFINED;

	free(x);
	return outcome;
}

bool fence_pacemaker_is_fencing(struct fence_session *s)
{
	bool pending;

	(void)pacemaker_history_fetch(&s->runner, "*", s->task.base_timeout_ms,
				      &pending); /* false after an error */
	return pending;
}

/* ---- The probe ---- */

/* The fencer's list is not used here, because making it may need a login to a device. */
static bool level_answers_ping(struct examination *x)
{
	char ids[DEVICES_MAX * QD_NODE_NAME_LEN] = "";

	for (uint32_t i = 0; i < x->cib->device_count; i++) {
		if (cib_device_targets(&x->cib->device[i], x->node))
			qd_text_add(ids, sizeof(ids), "%s,", x->cib->device[i].id);
	}
	devices_select(x, ids);
	for (struct device *device = x->device; device < x->device + x->count; device++) {
		if (device->health == SILENT && device->hint &&
		    fence_address_answers(x->s, device->hint->address))
			device->health = WORKS;
		if (node_health(x) == WORKS)
			return true;
	}
	return false;
}

static void queries_run_until_level_works(struct examination *x)
{
	queries_start(x);
	while (node_health(x) != WORKS && queries_poll(x))
		continue;
}

static enum fence_outcome probe_run(struct examination *x, bool may_log_in)
{
	const char *obstacle = fencer_obstacle(x);
	bool complete;

	x->is_probe = true;
	if (obstacle && obstacle != is_fencing)
		return fence_probe_result(x->s, 0, obstacle);
	if (level_answers_ping(x))
		(void)fence_probe_result(x->s, QD_EXT_CAN_FENCE, FENCE_PROBE_PING);
	if (obstacle || !may_log_in)
		return FENCE_UNDEFINED;
	complete = devices_list(x);
	queries_run_until_level_works(x);
	if (node_health(x) == WORKS)
		return fence_probe_result(x->s, QD_EXT_CAN_FENCE, FENCE_PROBE_ANSWER);
	if (node_health(x) == UNTESTED)
		return fence_probe_result(x->s, QD_EXT_CAN_FENCE, FENCE_PROBE_ASSUMED);

	/* A login may take longer than a probe is allowed, so the result of the ping stays. */
	if (node_health(x) == SILENT || !complete)
		return FENCE_UNDEFINED;
	return fence_probe_result(x->s, 0,
				  x->count ? FENCE_PROBE_NO_ANSWER : FENCE_PROBE_NO_DEVICE);
}

enum fence_outcome fence_pacemaker_probe(struct fence_session *s, bool may_log_in)
{
	struct examination *x =
		examination_new(s, s->task.node_id, s->task.name,
				MIN(FENCE_PROBE_TIMEOUT_MS, s->task.base_timeout_ms));
	const enum fence_outcome outcome =
		x ? probe_run(x, may_log_in) : fence_probe_result(s, 0, FENCE_PROBE_NO_DEVICE);

	free(x);
	return outcome;
}

/* ---- The probe for a race ---- */

/* Return the longest time that Pacemaker gives a device to fence or to report a status. */
static uint64_t full_timeout_ms(const struct examination *x)
{
	uint64_t timeout_ms = MAX(x->s->task.base_timeout_ms, x->cib->timeout_ms);

	for (uint32_t i = 0; i < x->cib->device_count; i++)
		timeout_ms = MAX(timeout_ms, x->cib->device[i].status_timeout_ms);
	return timeout_ms;
}

static bool has_only_auxiliary_devices(const struct examination *x)
{
	for (unsigned i = 0; i < x->count; i++) {
		if (x->device[i].health != AUXILIARY)
			return false;
	}
	return x->count > 0;
}

/* A pending operation is no obstacle, because one that the lost peer has begun may never end. */
static bool race_probe_run(struct examination *x)
{
	const char *obstacle = fencer_obstacle(x);

	if (obstacle && obstacle != is_fencing)
		return false;
	x->is_probe = x->may_be_off = true;
	x->timeout_ms = full_timeout_ms(x);
	if (level_answers_ping(x) || has_only_auxiliary_devices(x))
		return true;
	(void)devices_list(x); /* a device that is too slow to be listed has not answered */
	queries_run_until_level_works(x);
	return node_health(x) >= UNTESTED;
}

bool fence_pacemaker_devices_answer(struct fence_session *s)
{
	struct examination *x =
		examination_new(s, s->task.node_id, s->task.name, s->task.base_timeout_ms);
	const bool answers = x && race_probe_run(x);

	free(x);
	return answers;
}
