/* SPDX-License-Identifier: BSD-3-Clause */
/* Find the fence devices in cluster.conf that reboot with method=cycle. See cycling.h. */
#include "cycling.h"

#include <string.h>
#include <strings.h>

#include "agent_args.h"
#include "known_agents.h"

#define USES_PER_NODE (QD_METHODS_MAX * QD_DEVICES_MAX)

/* The agents apply the parameter only to the action "reboot". */
static bool cycles(const struct qd_config *config, const struct qd_fence_device *device)
{
	const char *args = qd_config_text(config, device->args);
	char method[sizeof("cycle") + 1];

	return agent_args_get(args, "method", method, sizeof(method)) &&
	       strcasecmp(method, "cycle") == 0 && agent_args_action(args) == AGENT_ACTION_REBOOT &&
	       !agent_has_trait(qd_config_text(config, device->agent), AGENT_CYCLES_BY_DESIGN);
}

/* Number the places for a <device> in all methods of all nodes. Return the name of the device in
 * this place if it cycles, and NULL otherwise. */
static const char *cycling_name(const struct qd_config *config, uint32_t place)
{
	const struct qd_config_node *node = &config->node[place / USES_PER_NODE];
	const uint32_t m = place % USES_PER_NODE / QD_DEVICES_MAX, d = place % QD_DEVICES_MAX;

	if (m >= node->method_count || d >= node->method[m].device_count ||
	    !cycles(config, &node->method[m].device[d]))
		return NULL;
	return qd_config_text(config, node->method[m].device[d].name);
}

static bool cycles_earlier(const struct qd_config *config, uint32_t place, const char *name)
{
	while (place-- > 0) {
		const char *other = cycling_name(config, place);

		if (other && strcmp(other, name) == 0)
			return true;
	}
	return false;
}

void cycling_devices_visit(const struct qd_config *config,
			   void (*visit)(void *arg, const char *name), void *arg)
{
	for (uint32_t place = 0; place < config->node_count * USES_PER_NODE; place++) {
		const char *name = cycling_name(config, place);

		if (name && !cycles_earlier(config, place, name))
			visit(arg, name);
	}
}
