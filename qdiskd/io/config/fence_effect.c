/* SPDX-License-Identifier: BSD-3-Clause */
/* The definition of power fencing. See fence_effect.h. */
#include "fence_effect.h"

#include "known_agents.h"

enum fence_effect fence_effect_of(const char *agent, bool isolates,
				  const struct clusterconf_agent *metadata)
{
	if (agent_has_trait(agent, AGENT_NO_EFFECT))
		return FENCE_EFFECT_NONE;
	if (isolates || agent_has_trait(agent, AGENT_ISOLATES) ||
	    (metadata && metadata->fabric_fencing))
		return FENCE_EFFECT_STORAGE;

	/* A power agent can reboot the node and can report whether it is on. */
	if (metadata && metadata->has_reboot && metadata->has_status)
		return FENCE_EFFECT_POWER;
	if (agent_has_trait(agent, AGENT_POWER_PLUGIN) ||
	    agent_has_trait(agent, AGENT_STOPS_WITHOUT_STATUS))
		return FENCE_EFFECT_POWER;
	return FENCE_EFFECT_UNKNOWN;
}

bool fence_args_cut_network(const char *args)
{
	char value[1];

	return agent_args_get(args, FENCE_NETWORK_KEYS, value, sizeof(value));
}

bool fence_device_unfences(const struct qd_config *config, const struct qd_config_node *node,
			   const char *agent, const char *args)
{
	for (uint32_t i = 0; node && i < node->unfence_count; i++) {
		if (strcmp(qd_config_text(config, node->unfence[i].agent), agent) == 0 &&
		    agent_args_same_target(qd_config_text(config, node->unfence[i].args), args))
			return true;
	}
	return false;
}
