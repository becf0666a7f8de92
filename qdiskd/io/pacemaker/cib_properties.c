/* SPDX-License-Identifier: BSD-3-Clause */
/* Read the cluster properties and the fencing timeouts from the CIB. See cib_internal.h. */
#include "cib_internal.h"

#include <sys/param.h>

static enum cib_policy policy_read(const xmlNode *options)
{
	static const char name[] = "no-quorum-policy";

	if (cib_may_be(options, name, "ignore"))
		return CIB_POLICY_IGNORE;
	if (cib_may_be(options, name, "fence suicide"))
		return CIB_POLICY_FENCE;
	if (cib_may_differ(options, name, "stop freeze"))
		return CIB_POLICY_OTHER;
	return cib_may_be(options, name, "freeze") && !cib_may_be(options, name, "stop")
		       ? CIB_POLICY_FREEZE
		       : CIB_POLICY_STOP;
}

static void timeouts_read(const xmlNode *top, struct cib *cib)
{
	static const char names[] =
		"stonith-timeout fencing-timeout pcmk_reboot_timeout pcmk_off_timeout";

	for_each_below (pair, top, "nvpair") {
		const uint32_t ms = cib_is_one_of(pair, "name", names)
					    ? cib_duration_ms(xml_text(pair, "value"))
					    : 0;

		if (!ms)
			continue;
		cib->shortest_timeout_ms = cib->timeout_ms ? MIN(cib->shortest_timeout_ms, ms) : ms;
		cib->timeout_ms = MAX(cib->timeout_ms, ms);
	}
}

static bool has_dates(const xmlNode *section)
{
	return xml_below(section, section, "date_expression");
}

void cib_properties_read(struct cib *cib)
{
	const xmlNode *top = cib->tree->configuration;
	const xmlNode *options = xml_child(top, "crm_config");

	cib->fencing_disabled = cib_may_be(options, "stonith-enabled fencing-enabled", CIB_FALSE);
	cib->maintenance_mode = cib_may_be(options, "maintenance-mode", CIB_TRUE);
	cib->no_startup_fencing = cib_may_be(options, "startup-fencing", CIB_FALSE);
	cib->action_off = cib_may_be(options, "stonith-action fencing-action", "off poweroff");
	cib->policy = policy_read(options);
	cib->unfences = cib_may_be(top, "provides requires", "unfencing");
	cib->have_watchdog = cib_may_be(options, "have-watchdog", CIB_TRUE);
	cib->watchdog_fences =
		cib->have_watchdog &&
		cib_longest_ms(options, "stonith-watchdog-timeout fencing-watchdog-timeout") > 0;
	cib->delayed_by_priority = cib_longest_ms(options, CIB_PRIORITY_DELAY) > 0;
	cib->compares_priorities = cib->delayed_by_priority ||
				   cib_longest_ms(options, CIB_SAVED CIB_PRIORITY_DELAY) > 0;
	cib->has_dates = has_dates(options) || has_dates(xml_child(top, "nodes"));
	timeouts_read(top, cib);
}
