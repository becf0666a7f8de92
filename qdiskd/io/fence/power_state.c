/* SPDX-License-Identifier: BSD-3-Clause */
/* Find out whether a node's machine is on or off, for the proof in core/protocol/proof.c.
 *
 * All devices that may cut the node's power must be known to speak for the machine wherever it runs, and
 * must agree. One outlet of two proves nothing, and neither does the hypervisor that a guest has left. */
#include "session.h"

#include <string.h>

#include "io/config/agent_args.h"
#include "io/config/known_agents.h"

/* A program of the same name in another directory is somebody's script. */
static bool speaks_for_machine(const char *agent, const char *args)
{
	static const char directory[] = "/usr/sbin/";
	char value[1];

	if (strncmp(agent, directory, sizeof(directory) - 1) == 0)
		agent += sizeof(directory) - 1;
	return !strchr(agent, '/') && agent_has_trait(agent, AGENT_KNOWS_POWER) &&
	       !agent_args_get(args, FENCE_LOOSE_OFF_KEYS, value, sizeof(value));
}

bool fence_power_concerns(const char *agent, bool isolates)
{
	return !isolates && !agent_has_trait(agent, AGENT_ISOLATES) &&
	       !agent_has_trait(agent, AGENT_INDIRECT) && !agent_has_trait(agent, AGENT_NO_EFFECT);
}

void fence_power_note_conf(struct fence_session *s, const char *agent, const char *args,
			   enum fence_status status)
{
	if (fence_power_concerns(agent, fence_args_cut_network(args)))
		s->power_answers |=
			1u << (speaks_for_machine(agent, args) ? status : FENCE_STATUS_FAILED);
}

void fence_power_note_cib(struct fence_session *s, const struct cib_device *device,
			  enum fence_status status)
{
	if (!device || fence_power_concerns(device->agent, device->isolates))
		s->power_answers |=
			1u << (device && device->proves_off ? status : FENCE_STATUS_FAILED);
}

void fence_power_send(const struct fence_session *s)
{
	enum qd_power power = QD_POWER_UNKNOWN;

	if (s->power_answers == 1u << FENCE_STATUS_ON)
		power = QD_POWER_ON;
	else if (s->power_answers == 1u << FENCE_STATUS_OFF)
		power = QD_POWER_OFF;
	fence_log(s, FENCE_MSG_RESULT, "%d", power);
}

/* Return true if no further answer can make the node count as off. */
static bool is_not_off(const struct fence_session *s)
{
	return (s->power_answers & ~(1u << FENCE_STATUS_OFF)) != 0;
}

/* A device that turns the node on is the second half of one that has turned it off. */
static void method_ask(struct fence_session *s, const struct qd_fence_method *method)
{
	for (uint32_t i = 0; i < method->device_count && !is_not_off(s); i++) {
		const char *agent = qd_config_text(s->task.config, method->device[i].agent);
		const char *args = qd_config_text(s->task.config, method->device[i].args);
		char error[RUNNER_TAIL + 1];

		if (fence_power_concerns(agent, fence_args_cut_network(args)) &&
		    agent_args_action(args) != AGENT_ACTION_ON)
			fence_power_note_conf(s, agent, args,
					      fence_agent_status(s, agent, args, error));
	}
}

enum fence_outcome fence_power_of_methods(struct fence_session *s)
{
	const struct qd_config_node *node = qd_config_node_of(s->task.config, s->task.node_id);

	for (uint32_t i = 0; node && i < node->method_count; i++)
		method_ask(s, &node->method[i]);
	return FENCE_SUCCEEDED;
}

enum fence_outcome fence_power_of_both(struct fence_session *s)
{
	(void)fence_power_of_methods(s); /* it always succeeds */
	if (is_not_off(s) || !fence_pacemaker_has_own_devices(s))
		return FENCE_SUCCEEDED;
	return fence_power_of_pacemaker(s);
}
