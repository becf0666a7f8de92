/* SPDX-License-Identifier: BSD-3-Clause */
/* Take the survey of the local Pacemaker, in the helper program. See survey.h.
 *
 * The settings come from crm_mon rather than from the CIB file. The file outlives Pacemaker, and
 * its values may depend on rules. It is only the fallback for a Pacemaker that does not answer. */
#include "survey.h"

#include "io/config/known_agents.h"
#include "tools.h"

#define CRM_MON_TIMEOUT_MS 10000u

static bool uses_keys(const struct cib *cib)
{
	for (uint32_t i = 0; i < cib->device_count; i++) {
		if (cib_device_uses_keys(&cib->device[i]))
			return true;
	}
	return false;
}

struct survey survey_take(struct runner *r, const struct cib *cib)
{
	struct survey survey = { .state = SURVEY_ABSENT };
	const int code = pacemaker_cluster_fetch(r, cib, CRM_MON_TIMEOUT_MS, &survey.cluster);

	if (code == PACEMAKER_NOT_INSTALLED)
		return survey;
	survey.action_off = cib && cib->action_off;
	survey.may_leave_running = cib && cib_fencing_may_leave_running(cib);
	survey.may_only_isolate = cib && cib_fencing_may_only_isolate(cib);
	survey.has_dlm = cib && cib->has_dlm;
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
	survey.uses_keys = cib && uses_keys(cib);
	survey.needs_quorum = !cib || cib_fencing_needs_quorum(cib, NULL);
	if (code != 0 && cib) {
		survey.cluster.freezes = cib->policy == CIB_POLICY_FREEZE;
		survey.cluster.maintenance_mode = cib->maintenance_mode;
		survey.cluster.fencing_disabled = cib->fencing_disabled;
	}
	return survey;
}
