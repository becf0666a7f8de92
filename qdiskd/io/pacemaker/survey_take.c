/* SPDX-License-Identifier: BSD-3-Clause */
/* Take the survey of the local Pacemaker, in the helper program. See survey.h.
 *
 * The settings come from crm_mon rather than from the CIB file. The file outlives Pacemaker, and
 * its values may depend on rules. It is only the fallback for a Pacemaker that does not answer. */
#include "survey.h"

#include <sys/param.h>

#include "io/config/known_agents.h"
#include "tools.h"

#define CRM_MON_TIMEOUT_MS 10000u
#define DEFAULT_TIMEOUT_MS 60000u /* of stonith-timeout */

static bool uses_keys(const struct cib *cib)
{
	for (uint32_t i = 0; i < cib->device_count; i++) {
		if (cib_device_uses_keys(&cib->device[i]))
			return true;
	}
	return false;
}

/* A device may be left with Pacemaker's default timeout. */
static void timeouts_take(const struct cib *cib, struct survey *survey)
{
	uint64_t limit_ms = 0;

	for (uint32_t i = 0; i < cib->node_count; i++)
		limit_ms = MAX(limit_ms,
			       cib_operation_limit_ms(cib, &cib->node[i], DEFAULT_TIMEOUT_MS));
	survey->operation_limit_ms = (uint32_t)MIN(limit_ms, UINT32_MAX);
	survey->shortest_timeout_ms =
		MIN(DEFAULT_TIMEOUT_MS, cib->timeout_ms ? cib->shortest_timeout_ms : UINT32_MAX);
}

/* The CIB file lacks the transient attributes of the nodes, and may be a moment behind. What crm_mon
 * says about a resource must not count: it calls one blocked only because its node is lost. */
static enum cib_recovery recovery_of(const struct cib *cib, const struct pacemaker_cluster *cluster)
{
	const enum cib_recovery stored = cib_recovery_judge(cib);

	if (stored != CIB_RECOVERY_PLAIN)
		return stored;
	if (cluster->maintenance_mode || cluster->unmanaged)
		return CIB_RECOVERY_MAINTENANCE;
	return cluster->fencing_disabled ? CIB_RECOVERY_NO_FENCING : CIB_RECOVERY_PLAIN;
}

struct survey survey_take(struct runner *r, const struct cib *cib)
{
	struct survey survey = { .state = SURVEY_ABSENT };
	const int code = pacemaker_cluster_fetch(r, cib, CRM_MON_TIMEOUT_MS, &survey.cluster);

	if (code == PACEMAKER_NOT_INSTALLED)
		return survey;
	if (cib)
		timeouts_take(cib, &survey);
	survey.action_off = cib && cib->action_off;
	survey.may_leave_running = cib && cib_fencing_may_leave_running(cib);
	survey.may_only_isolate = cib && cib_fencing_may_only_isolate(cib);
	survey.delayed_by_priority = cib && cib->delayed_by_priority;
	survey.has_dlm = cib && cib->has_dlm;
	survey.has_dates = cib && cib->has_dates;
	survey.would_fence = !cib || cib->defines_device || cib->watchdog_fences;
	survey.no_startup_fencing = !cib || cib->no_startup_fencing;
	survey.only_fence_qdisk = cib && cib->device_count && !cib->watchdog_fences;
	for (uint32_t i = 0; cib && i < cib->device_count; i++) {
		survey.device_delayed |= cib->device[i].delayed;
		survey.only_fence_qdisk &=
			agent_has_trait(cib->device[i].agent, AGENT_NEEDS_QDISKD);
	}
	if (code == PACEMAKER_NOT_RUNNING) {
		survey.state = SURVEY_STOPPED;
		return survey;
	}
	survey.state = code == 0 && cib ? SURVEY_RUNNING : SURVEY_UNCLEAR;
	if (survey.state == SURVEY_RUNNING)
		survey.recovery = recovery_of(cib, &survey.cluster);
	survey.uses_keys = cib && uses_keys(cib);
	survey.needs_quorum = !cib || cib_fencing_needs_quorum(cib, NULL);
	if (code != 0 && cib) {
		survey.cluster.freezes = cib->policy == CIB_POLICY_FREEZE;
		survey.cluster.maintenance_mode = cib->maintenance_mode;
		survey.cluster.fencing_disabled = cib->fencing_disabled;
	}
	return survey;
}
