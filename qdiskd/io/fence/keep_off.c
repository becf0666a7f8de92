/* SPDX-License-Identifier: BSD-3-Clause */
/* Find out whether somebody has switched off a node that Pacemaker does not want fenced.
 *
 * A reboot would switch that node on. The answer only chooses between "off" and "reboot", and proves
 * nothing, so any agent with a status action may give it. One outlet of two says nothing about the node,
 * so all power devices of a method or a level must agree. */
#include "session.h"

#include "io/config/agent_args.h"
#include "io/config/known_agents.h"
#include "io/pacemaker/tools.h"

/* The "off" of any other device means that the node is cut off, or means nothing. */
static bool may_switch_power(struct fence_session *s, enum fence_source source, const char *agent,
			     const char *args)
{
	const enum fence_effect effect = fence_agent_effect(s, source, agent, args);

	return fence_power_concerns(agent, /* isolates */ false) &&
	       (effect == FENCE_EFFECT_POWER || effect == FENCE_EFFECT_UNKNOWN);
}

/* ---- The methods of cluster.conf ---- */

static bool method_is_off(struct fence_session *s, const struct qd_fence_method *method)
{
	bool is_off = false;

	for (uint32_t i = 0; i < method->device_count; i++) {
		const char *agent = qd_config_text(s->task.config, method->device[i].agent);
		const char *args = qd_config_text(s->task.config, method->device[i].args);
		char error[RUNNER_TAIL + 1];

		if (agent_args_action(args) == AGENT_ACTION_ON ||
		    !may_switch_power(s, FENCE_IN_CONF, agent, args))
			continue;
		if (fence_agent_status(s, agent, args, error) != FENCE_STATUS_OFF)
			return false;
		is_off = true;
	}
	return is_off;
}

static bool methods_report_off(struct fence_session *s)
{
	const struct qd_config_node *node = qd_config_node_of(s->task.config, s->task.node_id);

	for (uint32_t i = 0; node && i < node->method_count && !fence_stop_requested(); i++) {
		if (method_is_off(s, &node->method[i]))
			return true;
	}
	return false;
}

/* ---- Pacemaker's devices ---- */

static bool has_status(struct fence_session *s, const char *agent)
{
	return agent_has_trait(agent, AGENT_POWER_PLUGIN) ||
	       clusterconf_agent_obeys(fence_agent_metadata(s, FENCE_IN_CIB, agent), "status");
}

/* A fence_qdisk device stands for the node's methods. */
static bool device_is_off(struct fence_session *s, const struct cib_device *device)
{
	const uint64_t timeout_ms = s->task.base_timeout_ms / 2;
	struct runner_job job;

	if (agent_has_trait(device->agent, AGENT_NEEDS_QDISKD))
		return methods_report_off(s);
	if (!has_status(s, device->agent))
		return false;
	pacemaker_query_start(&s->runner, device->id, fence_session_cib_name(s), timeout_ms, &job);
	return runner_job_finish(&s->runner, &job, timeout_ms + PACEMAKER_TOOL_MARGIN_MS) ==
	       PACEMAKER_REPORTED_OFF;
}

static bool device_switches_power(struct fence_session *s, const struct cib_device *device)
{
	return agent_has_trait(device->agent, AGENT_NEEDS_QDISKD) ||
	       (!device->isolates && may_switch_power(s, FENCE_IN_CIB, device->agent, ""));
}

static bool level_is_off(struct fence_session *s, const struct cib *cib, const char *ids)
{
	char id[QD_NODE_NAME_LEN];
	bool is_off = false;

	while (cib_list_next(&ids, id)) {
		const struct cib_device *device = cib_device_find(cib, id);

		if (!device || !device_switches_power(s, device))
			continue;
		if (!device_is_off(s, device))
			return false;
		is_off = true;
	}
	return is_off;
}

/* Without levels, each device is a level of its own. */
bool fence_pacemaker_reports_off(struct fence_session *s)
{
	const struct cib *cib = fence_session_cib(s);
	const struct cib_node *node = fence_session_cib_node(s);
	const bool has_levels = node && (cib->nodes_with_levels & node->bit);

	for (uint32_t i = 0; has_levels && i < cib->level_count; i++) {
		if ((cib->level[i].targets & node->bit) &&
		    level_is_off(s, cib, cib->level[i].devices))
			return true;
	}
	for (uint32_t i = 0; cib && !has_levels && i < cib->device_count; i++) {
		if (cib_device_targets(&cib->device[i], node) &&
		    level_is_off(s, cib, cib->device[i].id))
			return true;
	}
	return false;
}

void fence_keep_off_check(struct fence_session *s, enum fence_source source)
{
	if (!s->task.keeps_off)
		return;
	s->found_off =
		source == FENCE_IN_CONF ? methods_report_off(s) : fence_pacemaker_reports_off(s);
	if (!s->found_off)
		return;
	s->task.leave_off = true;
	fence_log(
		s, FENCE_MSG_STEP,
		"fence %s: the node is off, and stays off because Pacemaker does not want it fenced",
		s->task.name);
}
