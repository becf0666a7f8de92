/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decide whether it matters to the services who fences a lost node. See cib_recovery.h.
 *
 * A value reaches a resource through defaults, templates, parents, references and rules, and each
 * release of Pacemaker ranks them differently. None of that is evaluated here. A setting counts
 * wherever it is written, unless its value is known to be harmless.
 *
 * tests/integration/device/test_scheduler.c compares the answers with Pacemaker's scheduler.
 */
#include "cib_internal.h"

#include <string.h>
#include <sys/param.h>

/* ---- Settings ---- */

#define MANAGED	   CIB_TRUE " default"
#define CONTINUING "ignore restart restart-container standby fence demote"
#define RECOVERING "stop_start stop_unexpected"

static const struct setting {
	const char *name;
	const char *harmless; /* the values, besides "#default" */
	enum cib_recovery reason;
} settings[] = {
	{ "stonith-enabled", CIB_TRUE, CIB_RECOVERY_NO_FENCING },
	{ "fencing-enabled", CIB_TRUE, CIB_RECOVERY_NO_FENCING },
	{ "is-managed", MANAGED, CIB_RECOVERY_UNMANAGED },
	{ "stop-orphan-resources", CIB_TRUE, CIB_RECOVERY_UNMANAGED },
	{ "stop-removed-resources", CIB_TRUE, CIB_RECOVERY_UNMANAGED },
	{ "maintenance", CIB_FALSE, CIB_RECOVERY_MAINTENANCE },
	{ "maintenance-mode", CIB_FALSE, CIB_RECOVERY_MAINTENANCE },
	/* A fencing ends the locks of a node that is lost during its shutdown. */
	{ "shutdown-lock", CIB_FALSE, CIB_RECOVERY_SHUTDOWN_LOCK },
	/* With these three, the choice of a node depends on whether the resource still counts as active. */
	{ "placement-strategy", "default", CIB_RECOVERY_PLACEMENT },
	{ "critical", CIB_TRUE, CIB_RECOVERY_NOT_CRITICAL },
	{ "influence", CIB_TRUE, CIB_RECOVERY_NOT_CRITICAL },
	/* Only the scheduler's own fencing counts as a stop of what the node ran. */
	{ "first-action", "start", CIB_RECOVERY_ORDERED_STOP },
	{ "then-action", "start", CIB_RECOVERY_ORDERED_STOP },
	{ "restart-type", "ignore", CIB_RECOVERY_ORDERED_STOP },
	{ "requires", "fencing unfencing", CIB_RECOVERY_STARTS_EARLY },
	/* A failure on the lost node keeps the resource down for as long as its history is known. */
	{ "on-fail", CONTINUING, CIB_RECOVERY_BLOCKS },
	{ "multiple-active", RECOVERING, CIB_RECOVERY_BLOCKS },
	{ "loss-policy", "stop demote fence", CIB_RECOVERY_BLOCKS },
	{ "notify", CIB_FALSE, CIB_RECOVERY_NOTIFY },
	{ "promotable", CIB_FALSE, CIB_RECOVERY_PROMOTABLE },
	{ "promoted-max", "", CIB_RECOVERY_PROMOTABLE },
	{ "promoted-node-max", "", CIB_RECOVERY_PROMOTABLE },
	{ "remote-node", "", CIB_RECOVERY_REMOTE },

	/* Pacemaker still reads these older names, or translates them when it loads an old CIB. */
	{ "stonith_enabled", CIB_TRUE, CIB_RECOVERY_NO_FENCING },
	{ "is_managed", MANAGED, CIB_RECOVERY_UNMANAGED },
	{ "is-managed-default", MANAGED, CIB_RECOVERY_UNMANAGED },
	{ "is_managed_default", MANAGED, CIB_RECOVERY_UNMANAGED },
	{ "stop_orphan_resources", CIB_TRUE, CIB_RECOVERY_UNMANAGED },
	{ "on_fail", CONTINUING, CIB_RECOVERY_BLOCKS },
	{ "multiple_active", RECOVERING, CIB_RECOVERY_BLOCKS },
	{ "master-max", "", CIB_RECOVERY_PROMOTABLE },
	{ "master-node-max", "", CIB_RECOVERY_PROMOTABLE },
};

static bool is_one_of(const char *text, const char *words)
{
	return qd_text_is_one_of(text, strlen(text), words);
}

static enum cib_recovery setting_judge(const char *name, const char *value)
{
	for (size_t i = 0; i < sizeof(settings) / sizeof(settings[0]); i++) {
		if (strcmp(name, settings[i].name) == 0 &&
		    !is_one_of(value, settings[i].harmless) && !is_one_of(value, "#default"))
			return settings[i].reason;
	}
	return CIB_RECOVERY_PLAIN;
}

static enum cib_recovery graver(enum cib_recovery a, enum cib_recovery b)
{
	return MAX(a, b);
}

/* ---- Elements ---- */

/* A reference without a name of its own has that of its target, which is judged in its own place. */
static enum cib_recovery pair_judge(const xmlNode *pair)
{
	/* Some agents have a parameter of this name. */
	if (xml_is(pair, "name", "container") && xml_is_named(pair->parent, "meta_attributes"))
		return CIB_RECOVERY_REMOTE;
	return setting_judge(xml_text(pair, "name"), xml_text(pair, "value"));
}

/* Pacemaker takes each XML attribute of a resource or an operation as a meta attribute. */
static enum cib_recovery attributes_judge(const xmlNode *e)
{
	enum cib_recovery found = CIB_RECOVERY_PLAIN;

	for (const xmlAttr *a = e->properties; a; a = a->next) {
		const xmlChar *value = a->children ? a->children->content : NULL;

		found = graver(found, setting_judge((const char *)a->name,
						    value ? (const char *)value : ""));
	}
	return found;
}

static enum cib_recovery kind_judge(const xmlNode *e)
{
	const char *kind = (const char *)e->name, *type = xml_get(e, "type");

	if (xml_is_named(e, "master"))
		return CIB_RECOVERY_PROMOTABLE;
	if (xml_is_named(e, "bundle"))
		return CIB_RECOVERY_REMOTE;
	if (xml_is_named(e, "resource_set") && xml_get(e, "action"))
		return setting_judge("first-action", xml_get(e, "action"));
	if (type && is_one_of(type, "remote") && is_one_of(kind, "node primitive template"))
		return CIB_RECOVERY_REMOTE;
	/* Pacemaker takes any other type as "ping", and never fences such a node. */
	if (type && xml_is_named(e, "node") && !is_one_of(type, "member"))
		return CIB_RECOVERY_UNMANAGED;
	return CIB_RECOVERY_PLAIN;
}

static enum cib_recovery element_judge(const xmlNode *e)
{
	return xml_is_named(e, "nvpair") ? pair_judge(e)
					 : graver(kind_judge(e), attributes_judge(e));
}

/* No schema allows this, but Pacemaker 2 gives the value to the name of the target. */
static bool overrides_reference(const xmlNode *e)
{
	return xml_get(e, "id-ref") && xml_get(e, "value") && !xml_get(e, "name");
}

static bool is_device_pair(const xmlNode *e)
{
	const xmlNode *owner = e->parent->parent;

	return xml_is_named(e, "nvpair") && xml_is_named(owner, "primitive") &&
	       xml_is(owner, "class", "stonith");
}

/* ---- The whole configuration ---- */

static enum cib_recovery elements_judge(const xmlNode *top)
{
	enum cib_recovery found = CIB_RECOVERY_PLAIN;
	bool device_starts_early = false, has_references = false;

	for_each_below (e, top, NULL) {
		const enum cib_recovery own = element_judge(e);

		if (overrides_reference(e))
			return CIB_RECOVERY_UNKNOWN;
		has_references |= xml_get(e, "id-ref") != NULL;
		if (own == CIB_RECOVERY_STARTS_EARLY && is_device_pair(e))
			device_starts_early = true;
		else
			found = graver(found, own);
	}
	/* That is normal for a fence device, but a service may refer to its setting. */
	return device_starts_early && has_references ? graver(found, CIB_RECOVERY_STARTS_EARLY)
						     : found;
}

/* Without a resource or a means of fencing, the scheduler fences nobody. */
static enum cib_recovery means_judge(const struct cib *cib)
{
	const xmlNode *resources = cib_section(cib, "resources");
	const bool has_watchdog =
		cib->watchdog_fences &&
		!cib_may_differ(cib_section(cib, "crm_config"), "have-watchdog", CIB_TRUE);

	if (!cib->defines_device && !has_watchdog)
		return CIB_RECOVERY_NO_FENCING;
	return xml_below(resources, resources, "primitive") ? CIB_RECOVERY_PLAIN
							    : CIB_RECOVERY_NO_RESOURCES;
}

enum cib_recovery cib_recovery_judge(const struct cib *cib)
{
	const enum cib_recovery found = elements_judge(cib->tree->configuration);

	if (!cib->has_configuration || found == CIB_RECOVERY_UNKNOWN)
		return CIB_RECOVERY_UNKNOWN;
	return graver(found, means_judge(cib));
}
