/* SPDX-License-Identifier: BSD-3-Clause */
/* Checks the settings in Pacemaker's CIB, for `qdisk-tool check`. */
#include "cmd_check.h"

#include <unistd.h>

#include "io/config/config.h"
#include "io/config/known_agents.h"

static bool has_fence_qdisk(const struct cib *cib)
{
	for (uint32_t i = 0; i < cib->device_count; i++) {
		if (agent_has_trait(cib->device[i].agent, AGENT_NEEDS_QDISKD))
			return true;
	}
	return false;
}

bool tool_check_pair_races(const struct qd_params *p, const struct cib *cib)
{
	return p->outage_mode && p->node_count == 2 && !(cib && cib_fencing_may_leave_running(cib));
}

/* A fence delay decides a race between two quorate nodes. With a quorum disk only one of them is
 * quorate, so the delay only postpones the recovery, unless two_node is set or Pacemaker ignores
 * quorum. If a pair `races` in outage mode, a device's delay may also cancel fence_delay. */
static void cib_delays_check(const struct cib *cib, bool races, struct check_report *report)
{
	static const char remedy[] =
		"remove the delay, or let this command remove and save it: qdisk-tool add-disk";
	static const char later[] = "remove the delay when downtime is acceptable, because "
				    "Pacemaker may then restart the services";
	unsigned count = 0;

	for (uint32_t i = 0; i < cib->device_count; i++) {
		if (cib->device[i].delayed && count++ < TOOL_CHECK_DEVICES_NAMED)
			check_add_finding(
				report, QD_SEV_WARNING, "fence-delay",
				cib->device[i].edit_restarts ? later : remedy,
				"fence device %.64s has pcmk_delay_base, pcmk_delay_max or delay set, so Pacemaker may wait for a node that is already off%s",
				cib->device[i].id,
				races ? ", and both nodes may be fenced after a partition in outage mode"
				      : "");
	}
	if (count > TOOL_CHECK_DEVICES_NAMED)
		check_add_finding(report, QD_SEV_WARNING, "fence-delay", remedy,
				  "%u more fence devices have a delay",
				  count - TOOL_CHECK_DEVICES_NAMED);
	if (cib->delayed_by_priority)
		check_add_finding(
			report, QD_SEV_WARNING, "fence-delay", remedy,
			"priority-fencing-delay is set, so Pacemaker may wait for a node that is already off");
}

/* With fence_qdisk, the effect of a fencing depends on cluster.conf and not on the CIB. */
static bool methods_decide(const struct cib *cib)
{
	return has_fence_qdisk(cib) && !cib->fencing_disabled &&
	       !cib_fencing_may_leave_running(cib);
}

/* Explain what no-quorum-policy means for a brief loss of quorum, which a quorum disk can cause. */
static void policy_check(struct fence_session *s, const struct cib *cib, const struct qd_params *p,
			 struct check_report *report)
{
	static const char freeze[] = "set the cluster property no-quorum-policy=freeze";
	static const char stop[] =
		"unless a cluster file system needs freeze, set the cluster property no-quorum-policy=stop";
	static const char power[] =
		"use fencing that always turns the node off; keep the policy, because DLM needs it";
	const bool powers_off = s && fence_pacemaker_powers_off(s, cib, p->nodes);
	const bool may_freeze = p->node_count <= 2 || cib->has_dlm;
	const bool should_freeze = may_freeze && powers_off;

	if (cib->policy == CIB_POLICY_IGNORE)
		check_add_finding(
			report, QD_SEV_ERROR, "quorum-ignored",
			should_freeze || cib->has_dlm ? freeze : stop,
			"Pacemaker's no-quorum-policy is ignore, so a partition without quorum starts resources and fences");
	else if (cib->policy == CIB_POLICY_FENCE)
		check_add_finding(
			report, QD_SEV_WARNING, "quorum-policy",
			should_freeze || cib->has_dlm ? freeze : stop,
			"Pacemaker's no-quorum-policy is fence or suicide, so a restart of qdiskd while a node is down can reset all remaining nodes");
	else if (cib->policy == CIB_POLICY_FREEZE && !may_freeze)
		check_add_finding(
			report, QD_SEV_WARNING, "quorum-policy", stop,
			"Pacemaker's no-quorum-policy is freeze with more than two nodes, so a service could run twice if Pacemaker forgets a node that was lost together with its DC");
	else if (cib->policy == CIB_POLICY_FREEZE && (powers_off || methods_decide(cib)))
		check_add_finding(
			report, QD_SEV_INFO, "quorum-policy", "",
			"Pacemaker's no-quorum-policy is freeze, so a node without quorum keeps its services until it is fenced, and starts none");
	else if (cib->policy == CIB_POLICY_FREEZE)
		check_add_finding(
			report, QD_SEV_WARNING, "quorum-policy", cib->has_dlm ? power : stop,
			"Pacemaker's no-quorum-policy is freeze, but fencing may leave a node running, so its services could run on two nodes");
	else if (p->outage_mode && should_freeze)
		check_add_finding(
			report, QD_SEV_WARNING, "quorum-policy", freeze,
			"outage mode is on and Pacemaker's no-quorum-policy is not freeze, so a node that must fence its peer before it regains quorum interrupts its own services");
	else if (should_freeze)
		check_add_finding(
			report, QD_SEV_WARNING, "quorum-policy", freeze,
			"Pacemaker's no-quorum-policy is not freeze, so a brief loss of quorum, as when qdiskd restarts on the last running node, interrupts the services");
}

static void fence_devices_check(struct fence_session *s, const struct cib *cib,
				struct check_inputs *inputs, struct check_report *report)
{
	if (cib_has_fencing(cib, NULL)) {
		if (inputs->params->outage_mode)
			tool_check_power_devices(s, cib, inputs, report);
	} else if (cib->defines_device && cib->device_count == 0) {
		check_add_finding(report, QD_SEV_ERROR, "no-stonith",
				  "enable them: pcs stonith enable DEVICE",
				  "Pacemaker's fence devices are disabled, so it cannot fence a "
				  "failed node");
	} else {
		inputs->fence_none = true;
	}
}

/* Pacemaker learns the result of the heuristics only through the health agent and a rule. */
static void health_check(const struct cib *cib, struct check_report *report)
{
	if (!cib->has_health_agent)
		check_add_finding(
			report, QD_SEV_WARNING, "health-agent",
			"pcs resource create qdisk-health ocf:qdisk:health op monitor interval=2s clone",
			"Pacemaker has no enabled clone of ocf:qdisk:health, so %s; see ocf_qdisk_health(7)",
			cib->has_health_rule
				? "the rules for qdisk-health can keep services from starting"
				: "it does not know on which nodes the heuristics fail");
	if (!cib->has_health_rule)
		check_add_finding(
			report, QD_SEV_WARNING, "health-agent",
			"once 'crm_mon -1A' shows qdisk-health: pcs constraint location SERVICE rule score=-INFINITY not_defined qdisk-health or qdisk-health eq red",
			"no service has the location rule of ocf_qdisk_health(7), so Pacemaker may start services on a node whose heuristics fail");
}

const struct cib *tool_check_pacemaker(struct fence_session *s, struct check_inputs *inputs,
				       struct check_report *report)
{
	static struct cib cib; /* large */
	char error[CONFIG_ERROR_LEN];

	if (access(CIB_FILE, F_OK) != 0)
		return NULL;
	inputs->pacemaker = true;
	if (cib_read(CIB_FILE, &cib, error, sizeof(error)) != 0) {
		const bool too_large = cib.exceeds != CIB_LIMIT_NONE;

		check_add_finding(report, too_large ? QD_SEV_ERROR : QD_SEV_WARNING, "cib",
				  too_large ? CIB_LIMIT_REMEDY
					    : "check the CIB with 'crm_verify --live-check'",
				  "the CIB cannot be read, so Pacemaker's fencing was not checked, "
				  "and qdiskd counts it as storage fencing: %.360s",
				  error);
		return NULL;
	}
	if (cib.policy != CIB_POLICY_IGNORE && !inputs->corosync->two_node)
		cib_delays_check(&cib, tool_check_pair_races(inputs->params, &cib), report);
	inputs->fence_qdisk = has_fence_qdisk(&cib);
	inputs->may_use_health = cib.has_health_agent && cib.has_health_rule;
	inputs->stonith_off = cib.fencing_disabled;
	policy_check(s, &cib, inputs->params, report);
	if (!cib.fencing_disabled)
		fence_devices_check(s, &cib, inputs, report);
	if (inputs->config->heuristic_count || cib.has_health_rule)
		health_check(&cib, report);
	return &cib;
}
