/* SPDX-License-Identifier: BSD-3-Clause */
/* Test fence devices without fencing, and keep track of those whose success would prove nothing.
 *
 * Most agents report success if the node is already off. A device that reports a running node as
 * off therefore "fences" it without touching it. The usual causes are a wrong outlet, a virtual
 * machine that has moved, and a lost reservation key. The test records such a device in a file
 * that is named after the node and the agent. A file is used because it must outlast a reboot, and
 * because every program that fences has to see it. */
#include "session.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "io/config/agent_args.h"
#include "io/config/known_agents.h"
#include "io/system/clock.h"
#include "io/system/file.h"

#define RECORD_PATH_LEN (QD_PATH_LEN + 2 * QD_NODE_NAME_LEN + 2)

/* How long to wait for the heartbeats that prove a node to be running, and how often to poll. */
#define HEARTBEAT_WAIT_MS 60000u
#define HEARTBEAT_POLL_MS 100

#define ONLY_KDUMP \
	"every method needs fence_kdump, which fences only a node whose kernel has crashed"

/* ---- The record of untrusted devices ---- */

static void record_path(const struct fence_session *s, const char *node, const char *agent,
			char ret_path[RECORD_PATH_LEN])
{
	const size_t name_at = strlen(s->task.untrusted_dir) + 1;

	(void)snprintf(ret_path, RECORD_PATH_LEN, "%s/%s:%s", s->task.untrusted_dir, node, agent);
	for (size_t i = name_at; i < strlen(ret_path); i++)
		ret_path[i] = ret_path[i] == '/' ? '_' : ret_path[i];
}

bool fence_agent_untrusted(const struct fence_session *s, const char *node, const char *agent)
{
	char path[RECORD_PATH_LEN];

	record_path(s, node, agent, path);
	return access(path, F_OK) == 0;
}

static void record_create(const struct fence_session *s, const char *node, const char *agent)
{
	char path[RECORD_PATH_LEN];
	int rc;

	record_path(s, node, agent, path);
	(void)mkdir(s->task.untrusted_dir, 0755); /* on failure, the write below fails too */
	rc = file_replace(path, 0644, FILE_SYNC, "", 0);
	if (rc != 0)
		fence_log(
			s, FENCE_MSG_REASON,
			"%s cannot be written (%s), so a false success of %s would not be noticed",
			path, strerror(-rc), agent);
}

static void record_remove(const struct fence_session *s, const char *node, const char *agent)
{
	char path[RECORD_PATH_LEN];

	record_path(s, node, agent, path);
	(void)unlink(path); /* it normally does not exist */
}

bool fence_device_trusted(struct fence_session *s, const char *node, const char *agent,
			  const char *args)
{
	char error[RUNNER_TAIL + 1];

	if (!fence_agent_untrusted(s, node, agent))
		return true;
	if (fence_agent_status(s, agent, args, error) == FENCE_STATUS_ON)
		return true;
	fence_log(
		s, FENCE_MSG_REASON,
		"fence %s: %s is not used, because it reported the node as off while the node was "
		"running, and does not report it as on now. Correct the device's plug or key. "
		"If you have verified that the node is powered off, run 'qdisk-tool fence-ack %s'",
		s->task.name, agent, s->task.name);
	return false;
}

/* ---- The test ---- */

/* Two new heartbeats are required, because the first may have been written before a real power
 * failure. */
bool fence_node_kept_running(const struct fence_session *s, const struct fence_heartbeat *before)
{
	const uint64_t end_ms = clock_now_ms() + HEARTBEAT_WAIT_MS;
	struct fence_heartbeat last, now;
	unsigned changes = 0;

	if (!s->heartbeat(&s->task, &last))
		return false;
	while (last.incarnation == before->incarnation && changes < 2 && clock_now_ms() < end_ms) {
		clock_pause(HEARTBEAT_POLL_MS);
		if (!s->heartbeat(&s->task, &now))
			return false;
		changes += now.sequence != last.sequence;
		last = now;
	}
	return last.incarnation == before->incarnation && changes == 2;
}

/* One device under test. */
struct tested {
	const char *node, *name, *agent, *args;
	enum fence_status status;
};

static enum fence_outcome report(const struct fence_session *s, const struct tested *t,
				 enum fence_outcome outcome, const char *answer, const char *detail)
{
	fence_log(s, FENCE_MSG_STEP, "%s: %s (%s) %s%s", s->task.name, t->name, t->agent, answer,
		  detail);
	if (outcome != FENCE_SUCCEEDED)
		fence_log(s, FENCE_MSG_PROBLEM, "%s (%s) %s%s", t->name, t->agent, answer, detail);
	return outcome;
}

/* Evaluate the answer "off". `before` is the node's heartbeat before the request, or NULL. */
static enum fence_outcome report_off(struct fence_session *s, const struct tested *t,
				     const struct fence_heartbeat *before)
{
	if (before && fence_node_kept_running(s, before)) {
		record_create(s, t->node, t->agent);
		return report(s, t, FENCE_REPORTED_OFF,
			      "FAILS: it reports the node as off, but the node is running; ",
			      fence_agent_uses_keys(s, FENCE_IN_CONF, t->agent)
				      ? "the reservation key is missing"
				      : "check the plug or address");
	}
	if (fence_agent_untrusted(s, t->node, t->agent))
		return report(s, t, FENCE_REPORTED_OFF,
			      "FAILS: it reported the running node as off, and has not reported it "
			      "as on since",
			      "");
	return report(s, t, FENCE_SUCCEEDED, "answers, the node is off",
		      " (qdiskd does not see the node running; test again when it runs)");
}

static enum fence_outcome device_test(struct fence_session *s, struct tested *t)
{
	struct fence_heartbeat before;
	const bool running = s->heartbeat && s->heartbeat(&s->task, &before);
	char error[RUNNER_TAIL + 1];

	t->status = fence_agent_status(s, t->agent, t->args, error);
	fence_power_note_conf(s, t->agent, t->args, t->status);
	switch (t->status) {
	case FENCE_STATUS_ON:
		return report(s, t, FENCE_SUCCEEDED, "answers, the node is on", "");
	case FENCE_STATUS_OFF:
		return report_off(s, t, running ? &before : NULL);
	case FENCE_STATUS_REACHABLE:
		return report(s, t, FENCE_SUCCEEDED, "answers", "");
	case FENCE_STATUS_UNSUPPORTED:
		if (fence_agent_untrusted(s, t->node, t->agent))
			return report_off(s, t, NULL);
		return report(s, t, FENCE_SUCCEEDED,
			      "NOT TESTED: its agent is not known to have a status action", "");
	case FENCE_STATUS_FAILED:
		break;
	}
	return report(s, t, FENCE_FAILED, "FAILS, error: ", error);
}

enum fence_outcome fence_outcome_worse(enum fence_outcome a, enum fence_outcome b)
{
	static const enum fence_outcome worst_first[] = { FENCE_REPORTED_OFF, FENCE_FAILED,
							  FENCE_DEGRADED, FENCE_PENDING,
							  FENCE_SUCCEEDED };

	for (size_t i = 0; i < sizeof(worst_first) / sizeof(worst_first[0]); i++) {
		if (a == worst_first[i] || b == worst_first[i])
			return worst_first[i];
	}
	return FENCE_UNDEFINED;
}

/* An agent is trusted again once all of its devices report the node as on. */
static void trust_restore(const struct fence_session *s, const struct tested *all, uint32_t count)
{
	for (uint32_t i = 0; i < count; i++) {
		bool all_on = true;

		for (uint32_t k = 0; k < count; k++)
			all_on &= strcmp(all[k].agent, all[i].agent) != 0 ||
				  all[k].status == FENCE_STATUS_ON;
		if (all_on)
			record_remove(s, all[i].node, all[i].agent);
	}
}

/* Return true if a method has a device that would fence the node. */
static bool method_can_fence(struct fence_session *s, const struct qd_fence_method *method)
{
	for (uint32_t i = 0; i < method->device_count; i++) {
		const char *agent = qd_config_text(s->task.config, method->device[i].agent);
		const char *args = qd_config_text(s->task.config, method->device[i].args);
		const enum agent_action action = agent_args_action(args);

		if ((action == AGENT_ACTION_REBOOT || action == AGENT_ACTION_OFF) &&
		    fence_agent_effect(s, FENCE_IN_CONF, agent, args) != FENCE_EFFECT_NONE)
			return true;
	}
	return false;
}

/* fence_kdump only listens for a crashed node, so it is no substitute for another method. */
static bool method_needs_a_crash(const struct fence_session *s,
				 const struct qd_fence_method *method)
{
	for (uint32_t i = 0; i < method->device_count; i++) {
		if (agent_has_trait(qd_config_text(s->task.config, method->device[i].agent),
				    AGENT_NEEDS_CRASH))
			return true;
	}
	return false;
}

/* Return true, and describe the fault, if an agent would reject the request to fence. */
static bool method_is_rejected(struct fence_session *s, const struct qd_fence_method *method,
			       char ret_fault[FENCE_MSG_LEN])
{
	for (uint32_t i = 0; i < method->device_count; i++) {
		const char *agent = qd_config_text(s->task.config, method->device[i].agent);
		const char *args = qd_config_text(s->task.config, method->device[i].args);
		char action[AGENT_ACTION_LEN];

		if (!clusterconf_agent_rejects(fence_agent_metadata(s, FENCE_IN_CONF, agent), args,
					       method->device_count > 1, action))
			continue;
		(void)snprintf(ret_fault, FENCE_MSG_LEN, "%.60s does not have the action %s", agent,
			       action);
		return true;
	}
	return false;
}

static enum fence_outcome method_check(struct fence_session *s, uint32_t index,
				       const struct qd_fence_method *method)
{
	char fault[FENCE_MSG_LEN] = "none of its devices reboots or turns off the node";

	if (method_can_fence(s, method) && !method_is_rejected(s, method, fault))
		return FENCE_SUCCEEDED;
	fence_log(s, FENCE_MSG_STEP, "%s: method %u FAILS: %s", s->task.name, index, fault);
	fence_log(s, FENCE_MSG_PROBLEM, "method %u FAILS: %s", index, fault);
	return FENCE_FAILED;
}

enum fence_outcome fence_test(struct fence_session *s)
{
	const struct qd_config *config = s->task.config;
	const struct qd_config_node *node = qd_config_node_of(config, s->task.node_id);
	struct tested all[QD_METHODS_MAX * QD_DEVICES_MAX];
	enum fence_outcome outcome = FENCE_UNDEFINED;
	uint32_t count = 0;
	bool one_works = false, one_has_answered = false;

	for (uint32_t m = 0; node && m < node->method_count; m++) {
		enum fence_outcome method = FENCE_UNDEFINED;
		bool assumed = false;

		for (uint32_t d = 0; d < node->method[m].device_count; d++) {
			const struct qd_fence_device *device = &node->method[m].device[d];

			all[count] =
				(struct tested){ .node = node->name,
						 .name = qd_config_text(config, device->name),
						 .agent = qd_config_text(config, device->agent),
						 .args = qd_config_text(config, device->args) };
			method = fence_outcome_worse(method, device_test(s, &all[count]));
			assumed |= all[count++].status == FENCE_STATUS_UNSUPPORTED;
		}
		method = fence_outcome_worse(method, method_check(s, m, &node->method[m]));
		if (method == FENCE_SUCCEEDED && !method_needs_a_crash(s, &node->method[m])) {
			one_works = true;
			one_has_answered |= !assumed;
		}
		outcome = fence_outcome_worse(outcome, method);
	}
	if (s->periodic)
		trust_restore(s, all, count);
	if (outcome == FENCE_SUCCEEDED && !one_works) {
		fence_log(s, FENCE_MSG_STEP, "%s: " ONLY_KDUMP, s->task.name);
		fence_log(s, FENCE_MSG_PROBLEM, ONLY_KDUMP);
		return FENCE_FAILED;
	}
	if (outcome == FENCE_SUCCEEDED && !one_has_answered)
		return FENCE_UNDEFINED;
	return outcome == FENCE_FAILED && one_works ? FENCE_DEGRADED : outcome;
}

/* ---- This node's access to shared storage ---- */

static enum fence_outcome access_check(struct fence_session *s,
				       const struct qd_fence_device *device)
{
	const struct qd_config *config = s->task.config;
	const char *name = qd_config_text(config, device->name);
	const char *agent = qd_config_text(config, device->agent);
	char error[RUNNER_TAIL + 1];

	switch (fence_agent_status(s, agent, qd_config_text(config, device->args), error)) {
	case FENCE_STATUS_ON:
		return FENCE_SUCCEEDED;
	case FENCE_STATUS_OFF:
		fence_log(s, FENCE_MSG_PROBLEM, "%s (%s) reports this node as off", name, agent);
		return FENCE_REPORTED_OFF;
	case FENCE_STATUS_FAILED:
		fence_log(s, FENCE_MSG_PROBLEM, "%s (%s) fails: %s", name, agent, error);
		return FENCE_FAILED;
	case FENCE_STATUS_REACHABLE:
	case FENCE_STATUS_UNSUPPORTED:
		break;
	}
	return FENCE_UNDEFINED;
}

static enum fence_outcome access_check_all(struct fence_session *s, const char *agent,
					   const struct qd_fence_device *device, uint32_t count)
{
	enum fence_outcome outcome = FENCE_UNDEFINED;

	for (uint32_t i = 0; i < count; i++) {
		if (!agent || strcmp(qd_config_text(s->task.config, device[i].agent), agent) == 0)
			outcome = fence_outcome_worse(outcome, access_check(s, &device[i]));
	}
	return outcome;
}

enum fence_outcome fence_own_access(struct fence_session *s, const char *agent)
{
	const struct qd_config_node *self = qd_config_node_of(s->task.config, s->task.self_id);
	enum fence_outcome outcome;

	if (!self)
		return FENCE_UNDEFINED;
	outcome = access_check_all(s, agent, self->unfence, self->unfence_count);
	for (uint32_t m = 0; agent && outcome == FENCE_UNDEFINED && m < self->method_count; m++)
		outcome = access_check_all(s, agent, self->method[m].device,
					   self->method[m].device_count);
	return outcome;
}
