/* SPDX-License-Identifier: BSD-3-Clause */
/* Fence and unfence a node with its configured devices.
 *
 * A method with one device runs that device as configured. A method with several devices runs in
 * two passes, because a machine with two power supplies loses power only while both are off. The
 * first pass turns all devices off, which is the fencing. The second pass turns them on again. It
 * also runs after a failure and after a request to stop, for each device that has reported "off". A
 * single device gets both passes too if a vote waits for the first; see halves.c. Otherwise it gets the
 * second pass only if its agent says that the reboot has left the node off. */
#include "session.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "io/config/agent_args.h"
#include "io/system/file.h"

/* One device at its position in a node's configuration. */
struct step {
	const char *verb;	 /* for messages: "fence", "switch on" or "unfence" */
	uint32_t method, device; /* counted from 0 */
	const char *agent, *args;
};

/* What the first pass over a method has achieved. */
struct progress {
	bool two_passes;	      /* a reboot is sent as "off", and later as "on" */
	bool half_done;		      /* a reboot has succeeded without its "on" */
	uint32_t done;		      /* the number of devices that the pass has got past */
	bool power, storage, unknown; /* a device with this enum fence_effect has fenced the node */
};

static struct step step_of(const struct fence_session *s, const char *verb, uint32_t method,
			   const struct qd_fence_device *devices, uint32_t device)
{
	return (struct step){ .verb = verb,
			      .method = method,
			      .device = device,
			      .agent = qd_config_text(s->task.config, devices[device].agent),
			      .args = qd_config_text(s->task.config, devices[device].args) };
}

/* ---- One device ---- */

/* Log a result in the format of CMAN's fenced. */
static void step_log(const struct fence_session *s, const struct step *step, const char *result)
{
	fence_log(s, FENCE_MSG_STEP, "%s %s dev %u.%u agent %s result: %s", step->verb,
		  s->task.name, step->method, step->device, step->agent[0] ? step->agent : "none",
		  result);
}

static void step_log_args(const struct fence_session *s, const struct step *step)
{
	char text[FENCE_MSG_LEN];

	if (!s->want_args)
		return;
	fence_secret_mask(step->args, step->args, text, sizeof(text));
	for (char *c = text; *c; c++)
		*c = *c == '\n' ? ' ' : *c;
	fence_log(s, FENCE_MSG_ARGS, "agent args: %s", text);
}

/* Run a device, and log the reason if it fails. A NULL `action` is the configured one. Only the
 * exit status 0 is a success. `command` receives how the agent has ended. */
static bool step_run(struct fence_session *s, const struct step *step, const char *action,
		     struct runner_job *command)
{
	char reason[FENCE_MSG_LEN];
	bool success;

	if (!step->agent[0]) {
		step_log(s, step, "error config agent");
		return false;
	}
	fence_log(s, FENCE_MSG_DEVICE, "%u %u %s", step->method, step->device, step->agent);
	success = fence_agent_run(s, step->agent, step->args, action, command) == 0;
	step_log(s, step, success ? "success" : "error from agent");
	step_log_args(s, step);
	if (success)
		return true;
	fence_failure_describe(&command->result, reason, sizeof(reason));
	fence_log(s, FENCE_MSG_REASON, "%s %s agent %s: %s", step->verb, s->task.name, step->agent,
		  reason);
	fence_log_output(s, step->agent, step->args, &command->result);
	return false;
}

/* A reservation agent succeeds without doing anything if the victim's key is absent. That excludes
 * the victim only while this node's own key, and so the reservation, is still in place. */
static bool reservation_holds(struct fence_session *s, const struct step *step)
{
	if (fence_own_access(s, step->agent) == FENCE_SUCCEEDED)
		return true;
	fence_log(s, FENCE_MSG_REASON,
		  "fence %s: the success of %s does not count, because this node's own reservation "
		  "key is missing or cannot be verified; %s may still be able to write",
		  s->task.name, step->agent, s->task.name);
	return false;
}

/* Run a device that reboots the node or turns it off, and record its effect. */
static bool step_fence(struct fence_session *s, const struct step *step, const char *action,
		       struct progress *progress)
{
	const struct qd_config_node *victim = qd_config_node_of(s->task.config, s->task.node_id);
	struct runner_job command;
	enum fence_effect effect;

	/* A device with which the node unfences itself rightly reports it as off until then. The node
	 * itself notices a wrong port or key. */
	if (!fence_device_unfences(s->task.config, victim, step->agent, step->args) &&
	    !fence_device_trusted(s, victim->name, step->agent, step->args))
		return false;
	if (!step_run(s, step, action, &command))
		return false;
	if (fence_agent_uses_keys(s, FENCE_IN_CONF, step->agent) && !reservation_holds(s, step))
		return false;
	effect = fence_agent_effect(s, FENCE_IN_CONF, step->agent, step->args);
	progress->power |= effect == FENCE_EFFECT_POWER;
	progress->half_done |= effect == FENCE_EFFECT_POWER && fence_reboot_is_half_done(&command);
	progress->storage |= effect == FENCE_EFFECT_STORAGE;
	progress->unknown |= effect == FENCE_EFFECT_UNKNOWN;
	return true;
}

/* ---- One method ---- */

/* Return true if the device is to leave the node off. An action in the configuration takes
 * precedence over the task's. */
static bool step_leaves_off(const struct fence_session *s, const struct step *step)
{
	char action[2];

	(void)agent_args_get(step->args, "action option", action, sizeof(action));
	return s->task.leave_off && !action[0];
}

/* Run the first pass. Return true if every device succeeded. */
static bool method_turn_off(struct fence_session *s, uint32_t index,
			    const struct qd_fence_method *method, struct progress *progress)
{
	for (; progress->done < method->device_count; progress->done++) {
		const struct step step = step_of(s, "fence", index, method->device, progress->done);
		const enum agent_action action = agent_args_action(step.args);
		const bool split = action == AGENT_ACTION_REBOOT && progress->two_passes;
		const bool off = split || step_leaves_off(s, &step) ||
				 (action == AGENT_ACTION_REBOOT && s->found_off);
		struct runner_job command;

		if (action == AGENT_ACTION_ON)
			continue;
		if (fence_stop_requested())
			return false;
		if (action == AGENT_ACTION_OTHER
			    ? !step_run(s, &step, NULL, &command)
			    : !step_fence(s, &step, off ? "off" : NULL, progress))
			return false;
	}
	return true;
}

/* Decide whether the second pass turns a device on. */
static bool step_turns_on(struct fence_session *s, const struct step *step,
			  const struct progress *progress, bool fenced)
{
	const enum agent_action action = agent_args_action(step->args);
	const bool was_split = action == AGENT_ACTION_REBOOT && step->device < progress->done;
	enum fence_effect effect;

	if (!was_split && action != AGENT_ACTION_ON)
		return false;

	/* After a failure the node is still running, and gets its redundant supply back. */
	if (fenced && step_leaves_off(s, step))
		return false;
	effect = fence_agent_effect(s, FENCE_IN_CONF, step->agent, step->args);

	/* Storage access is returned only as configured, and only to a node that has lost power. */
	if (effect == FENCE_EFFECT_STORAGE)
		return action == AGENT_ACTION_ON && fenced && progress->power;
	if (s->found_off)
		return false;
	if (action == AGENT_ACTION_ON)
		return true;

	/* An agent that is not known to switch the power might return storage access instead. */
	if (effect == FENCE_EFFECT_UNKNOWN)
		step_log(s, step,
			 "left off, because its metadata does not describe a power device");
	return effect == FENCE_EFFECT_POWER &&
	       fence_agent_metadata(s, FENCE_IN_CONF, step->agent)->has_on;
}

/* The second pass over a method. */
struct second_pass {
	uint32_t index;
	const struct qd_fence_method *method;
	bool pending[QD_DEVICES_MAX]; /* the devices that have yet to be turned on */
	bool verifies;		      /* a success must not be contradicted by the status */
	bool has_power;		      /* a device that switches the power has been turned on */
};

static bool step_switches_power(struct fence_session *s, const struct step *step)
{
	return fence_agent_effect(s, FENCE_IN_CONF, step->agent, step->args) == FENCE_EFFECT_POWER;
}

static bool step_stays_off(struct fence_session *s, const struct step *step)
{
	char error[RUNNER_TAIL + 1];

	if (!step_switches_power(s, step) ||
	    fence_agent_awaits_power(s, FENCE_IN_CONF, step->agent) ||
	    fence_agent_status(s, step->agent, step->args, error) != FENCE_STATUS_OFF)
		return false;
	step_log(s, step, "no effect");
	return true;
}

static bool pending_turn_on(struct fence_session *s, void *arg)
{
	struct second_pass *pass = arg;
	bool complete = true;

	for (uint32_t i = 0; i < pass->method->device_count; i++) {
		const struct step step =
			step_of(s, "switch on", pass->index, pass->method->device, i);
		const bool configured = agent_args_action(step.args) == AGENT_ACTION_ON;
		struct runner_job command;

		if (!pass->pending[i])
			continue;
		pass->pending[i] = !step_run(s, &step, configured ? NULL : "on", &command) ||
				   (pass->verifies && step_stays_off(s, &step));
		pass->has_power |= !pass->pending[i] && step_switches_power(s, &step);
		complete &= !pass->pending[i];
	}
	return complete;
}

static void pending_report(struct fence_session *s, const struct second_pass *pass)
{
	for (uint32_t i = 0; i < pass->method->device_count; i++) {
		const struct step step =
			step_of(s, "switch on", pass->index, pass->method->device, i);

		if (!pass->pending[i])
			continue;
		s->left_off |= pass->verifies && !pass->has_power && step_switches_power(s, &step);
		fence_log(
			s, FENCE_MSG_REASON,
			"%s: device %u.%u could not be switched on again after fencing, so the node may stay off; switch it on manually",
			s->task.name, pass->index, i);
	}
}

/* Run the second pass. A failure here does not undo the fencing. If the fencing has failed, the node still
 * has power, and no repetition delays the next method. */
static void method_turn_on(struct fence_session *s, uint32_t index,
			   const struct qd_fence_method *method, const struct progress *progress,
			   enum fence_outcome outcome)
{
	const bool fenced = progress->done == method->device_count;
	struct second_pass pass = { .index = index,
				    .method = method,
				    .verifies = outcome != FENCE_FAILED };

	for (uint32_t i = 0; i < method->device_count; i++) {
		const struct step step = step_of(s, "switch on", index, method->device, i);

		pass.pending[i] = step_turns_on(s, &step, progress, fenced);
	}
	if (outcome == FENCE_FAILED ? !pending_turn_on(s, &pass)
				    : !fence_second_half(s, outcome, pending_turn_on, &pass))
		pending_report(s, &pass);
}

/* Return the outcome of a method whose devices have all succeeded. */
static enum fence_outcome method_outcome(const struct fence_session *s, uint32_t index,
					 const struct progress *progress)
{
	if (progress->power)
		return FENCE_POWERED_OFF;
	if (progress->storage)
		return FENCE_CUT_OFF;
	if (progress->unknown) {
		fence_log(
			s, FENCE_MSG_REASON,
			"fence %s: no agent of method %u is known to cut the power, so the node "
			"counts as fenced but possibly running; see qdisk(5), \"Power and storage "
			"fencing\"",
			s->task.name, index);
		return FENCE_SUCCEEDED;
	}
	fence_log(s, FENCE_MSG_REASON,
		  "fence %s: the agents of method %u only check conditions, so the node was not "
		  "fenced; add a fence device to the method",
		  s->task.name, index);
	return FENCE_FAILED;
}

/* A device with a method of its own is left to reboot in its own way. */
static bool has_two_passes(struct fence_session *s, const struct qd_fence_method *method)
{
	const struct step step =
		step_of(s, "fence", /* method */ 0, method->device, /* device */ 0);
	char value[sizeof("cycle")];

	if (method->device_count > 1)
		return true;
	if (agent_args_get(step.args, "method", value, sizeof(value)) &&
	    strcasecmp(value, "onoff") != 0)
		return false;
	return fence_agent_has_halves(s, FENCE_IN_CONF, step.agent);
}

static enum fence_outcome method_run(struct fence_session *s, uint32_t index,
				     const struct qd_fence_method *method)
{
	struct progress progress = { .done = 0 };
	enum fence_outcome outcome;
	bool fenced;

	if (!agent_method_fences(s->task.config, method)) {
		step_log(s, &(struct step){ .verb = "fence", .method = index, .agent = "" },
			 method->device_count ? "error no device reboots or turns off the node"
					      : "error no device");
		return FENCE_FAILED;
	}
	progress.two_passes = has_two_passes(s, method);
	fenced = method_turn_off(s, index, method, &progress);
	outcome = fenced ? method_outcome(s, index, &progress) : FENCE_FAILED;
	if (progress.half_done) {
		fence_log(s, FENCE_MSG_REASON, "fence %s: the reboot has not switched the node on",
			  s->task.name);

		/* The agent has made the first attempt, and no further one may delay the result. */
		s->task.answers_early |= s->heartbeat != NULL;
	}
	if ((progress.two_passes || progress.half_done) && progress.done > 0)
		method_turn_on(s, index, method, &progress, outcome);
	return outcome;
}

enum fence_outcome fence_methods(struct fence_session *s)
{
	const struct qd_config_node *victim = qd_config_node_of(s->task.config, s->task.node_id);

	if (!victim || !victim->method_count) {
		step_log(s, &(struct step){ .verb = "fence", .agent = "" }, "error no method");
		return FENCE_UNDEFINED;
	}
	fence_keep_off_check(s, FENCE_IN_CONF);
	for (uint32_t i = 0; i < victim->method_count && !fence_stop_requested(); i++) {
		enum fence_outcome outcome = method_run(s, i, &victim->method[i]);

		if (outcome != FENCE_FAILED)
			return outcome;
	}
	return FENCE_FAILED;
}

bool fence_methods_cut_power(struct fence_session *s)
{
	const struct qd_config *config = s->task.config;
	const struct qd_config_node *node = qd_config_node_of(config, s->task.node_id);

	for (uint32_t m = 0; node && m < node->method_count; m++) {
		bool power = false;

		for (uint32_t d = 0; d < node->method[m].device_count && !power; d++) {
			const struct qd_fence_device *device = &node->method[m].device[d];

			power = fence_agent_effect(
					s, FENCE_IN_CONF, qd_config_text(config, device->agent),
					qd_config_text(config, device->args)) == FENCE_EFFECT_POWER;
		}
		if (!power)
			return false;
	}
	return true;
}

/* ---- Unfencing ---- */

static bool pacemaker_unfences(struct fence_session *s, const char *agent)
{
	const struct cib *cib = fence_session_cib(s);

	for (uint32_t i = 0; cib && i < cib->device_count; i++) {
		if (strcmp(cib->device[i].agent, agent) == 0)
			return true;
	}
	return false;
}

bool fence_unfence_needed(struct fence_session *s)
{
	const struct qd_config_node *node = qd_config_node_of(s->task.config, s->task.node_id);

	for (uint32_t i = 0; node && i < node->unfence_count; i++) {
		if (!pacemaker_unfences(s, qd_config_text(s->task.config, node->unfence[i].agent)))
			return true;
	}
	return false;
}

/* Without qdiskd the directory does not exist, and nothing waits for the file. */
static bool unfencing_record(const struct fence_session *s)
{
	int rc = file_replace(FENCE_UNFENCED_FILE, 0644, FILE_NO_SYNC, "", 0);

	if (rc == 0 || rc == -ENOENT)
		return true;
	fence_log(s, FENCE_MSG_REASON, "unfence %s: " FENCE_UNFENCED_FILE ": %s", s->task.name,
		  strerror(-rc));
	return false;
}

enum fence_outcome fence_unfence(struct fence_session *s, bool leave_to_pacemaker)
{
	const struct qd_config_node *node = qd_config_node_of(s->task.config, s->task.node_id);
	bool success = true;

	if (!node || !node->unfence_count)
		return FENCE_UNDEFINED;
	if (leave_to_pacemaker && !fence_unfence_needed(s))
		return FENCE_UNDEFINED;
	for (uint32_t i = 0; i < node->unfence_count; i++) {
		const struct step step = step_of(s, "unfence", 0, node->unfence, i);
		struct runner_job command;

		if (leave_to_pacemaker && pacemaker_unfences(s, step.agent))
			step_log(s, &step, "left to Pacemaker, which has a device with this agent");
		else if (!step_run(s, &step, "on", &command))
			success = false;
	}
	if (success && s->task.node_id == s->task.self_id)
		success = unfencing_record(s);
	return success ? FENCE_SUCCEEDED : FENCE_FAILED;
}
