/* SPDX-License-Identifier: BSD-3-Clause */
/* Asks the fence agents whether they cut the power, for `qdisk-tool check`. */
#include "cmd_check.h"

static void message_ignore(void *arg, enum fence_msg kind, const char *text)
{
	(void)arg, (void)kind, (void)text;
}

struct fence_session *tool_check_session_new(const struct qd_config *config)
{
	const struct fence_task task = fence_task_of(config, /* node_id */ 0, /* self_id */ 0, "");

	return fence_session_new(&task, NULL, message_ignore, NULL);
}

void tool_check_power_devices(struct fence_session *s, const struct cib *cib,
			      const struct check_inputs *inputs, struct check_report *report)
{
	for_each_node (id, s ? inputs->params->nodes : 0) {
		const struct cib_node *node = cib_node_find(cib, id, "");

		if (node && !qd_config_fences_with_methods(inputs->config, id) &&
		    !fence_node_has_power_device(s, cib, node))
			check_add_finding(
				report, QD_SEV_ERROR, "outage-fencing",
				"enable or configure power fencing for that node, "
				"or set outage_mode to 0",
				"outage mode is on, but Pacemaker has no enabled fence device "
				"that is known to turn %.64s off",
				node->name);
	}
}

qd_mask tool_check_outage_fencing(struct fence_session *s, const struct check_inputs *inputs,
				  const struct cib *cib, struct check_report *report)
{
	qd_mask nodes = 0;

	for_each_node (id, s ? inputs->params->nodes : 0) {
		const struct cib_node *node = cib ? cib_node_find(cib, id, "") : NULL;

		s->task.node_id = id;
		if (!qd_config_fences_with_methods(inputs->config, id)) {
			nodes |= cib && fence_success_cuts_power(s, cib, node) ? 0 : qd_bit(id);
		} else if (!fence_methods_cut_power(s)) {
			nodes |= qd_bit(id);
			check_add_finding(
				report, QD_SEV_WARNING, "outage-fencing",
				"set outage_mode=\"0\", or let a script that cuts the power print metadata as in qdisk-from-cman(7), \"Custom fence scripts\"",
				"outage mode is on, but a fence method of %.64s is not known to cut the power, so a node that boots alone gets no vote by fencing with it",
				qd_config_node_of(inputs->config, id)->name);
		}
	}
	return nodes;
}
