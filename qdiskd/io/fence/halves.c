/* SPDX-License-Identifier: BSD-3-Clause */
/* Reboot a node in two halves, and report the fencing between them.
 *
 * An agent reports a reboot only when the node is on again, which takes seconds that a waiting vote need
 * not lose. The helper that has turned the node off also turns it on. It outlives a restart of qdiskd,
 * so the node comes back by itself in any case. */
#include "session.h"

#include <string.h>

static const struct clusterconf_parameter *parameter_find(const struct clusterconf_agent *agent,
							  const char *name)
{
	for (unsigned i = 0; i < agent->count; i++) {
		if (strcmp(agent->parameter[i].name, name) == 0)
			return &agent->parameter[i];
	}
	return NULL;
}

/* The parameter power_timeout marks the library of the fence-agents project. Its reboot consists of
 * "off" and "on", unless the method is "cycle". Other agents may do more, or may be unable to turn on
 * what they have turned off. */
bool fence_agent_has_halves(struct fence_session *s, enum fence_source source, const char *agent)
{
	const struct clusterconf_parameter *method;
	const struct clusterconf_agent *metadata;

	if (!s->task.answers_early || s->task.leave_off ||
	    fence_agent_effect(s, source, agent, "") != FENCE_EFFECT_POWER)
		return false;
	metadata = fence_agent_metadata(s, source, agent);
	method = parameter_find(metadata, "method");
	if (!clusterconf_agent_obeys(metadata, "off") || !clusterconf_agent_obeys(metadata, "on"))
		return false;
	return parameter_find(metadata, "power_timeout") &&
	       !(method && strcmp(method->value, "cycle") == 0);
}

void fence_answer_early(const struct fence_session *s, enum fence_outcome outcome)
{
	if (s->task.answers_early && outcome != FENCE_FAILED)
		fence_log(s, FENCE_MSG_OUTCOME, "%d", outcome);
}
