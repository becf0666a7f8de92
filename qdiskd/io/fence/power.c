/* SPDX-License-Identifier: BSD-3-Clause */
/* Decide what Pacemaker's fencing does to a node. If it always turns the node off, qdisk-tool add-disk
 * chooses no-quorum-policy=freeze and outage mode, and "qdisk-tool check" recommends that policy. */
#include "session.h"

#include "io/config/known_agents.h"

bool fence_agent_powers_off(struct fence_session *s, const char *agent)
{
	return !agent_has_trait(agent, AGENT_INDIRECT) &&
	       fence_agent_effect(s, FENCE_IN_CIB, agent, "") == FENCE_EFFECT_POWER;
}

bool fence_node_has_power_device(struct fence_session *s, const struct cib *cib,
				 const struct cib_node *node)
{
	for (const struct cib_device *d = cib->device; d < cib->device + cib->device_count; d++) {
		if (cib_device_is_used(cib, d, node) && !d->isolates &&
		    fence_agent_powers_off(s, d->agent))
			return true;
	}
	return false;
}

enum fence_effect fence_device_effect(struct fence_session *s, const struct cib_device *d)
{
	if (d->isolates)
		return FENCE_EFFECT_STORAGE;
	if (!agent_has_trait(d->agent, AGENT_NEEDS_QDISKD))
		return fence_agent_effect(s, FENCE_IN_CIB, d->agent, "");
	return fence_methods_cut_power(s) ? FENCE_EFFECT_POWER : FENCE_EFFECT_UNKNOWN;
}

enum fence_outcome fence_success_outcome(struct fence_session *s, const struct cib *cib,
					 const struct cib_node *node, bool has_quorum)
{
	bool power = cib->watchdog_fences, unknown = false;

	for (const struct cib_device *d = cib->device; d < cib->device + cib->device_count; d++) {
		const enum fence_effect effect =
			cib_device_targets(d, node) ? fence_device_effect(s, d) : FENCE_EFFECT_NONE;

		if (effect == FENCE_EFFECT_STORAGE)
			return FENCE_CUT_OFF;
		power |= effect == FENCE_EFFECT_POWER;
		unknown |= effect == FENCE_EFFECT_UNKNOWN;
	}
	if (!has_quorum && cib_fencing_needs_quorum(cib, node))
		return FENCE_SUCCEEDED;
	return power && !unknown ? FENCE_POWERED_OFF : FENCE_SUCCEEDED;
}

bool fence_success_cuts_power(struct fence_session *s, const struct cib *cib,
			      const struct cib_node *node)
{
	return fence_success_outcome(s, cib, node, /* has_quorum */ false) == FENCE_POWERED_OFF;
}

/* Return true if a node cannot be running after Pacemaker has fenced it, whichever device did that. */
static bool has_only_power_fencing(struct fence_session *s, const struct cib *cib)
{
	if (cib->fencing_disabled || cib_fencing_may_leave_running(cib))
		return false;
	for (const struct cib_device *d = cib->device; d < cib->device + cib->device_count; d++) {
		enum fence_effect effect;

		/* The session keeps the metadata of only one agent. */
		if (d->repeats_agent)
			continue;
		effect = fence_agent_effect(s, FENCE_IN_CIB, d->agent, "");
		if (effect != FENCE_EFFECT_POWER && effect != FENCE_EFFECT_NONE)
			return false;
	}
	return true;
}

bool fence_pacemaker_powers_off(struct fence_session *s, const struct cib *cib, qd_mask nodes)
{
	if (!has_only_power_fencing(s, cib))
		return false;
	for_each_node (id, nodes) {
		const struct cib_node *node = cib_node_find(cib, id, "");

		if (!node || !fence_node_has_power_device(s, cib, node))
			return false;
	}
	return true;
}
