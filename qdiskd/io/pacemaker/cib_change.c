/* SPDX-License-Identifier: BSD-3-Clause */
/* Decide what a change of the cluster must edit in the CIB. See cib_change.h. */
#include "cib_change.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "io/config/known_agents.h"
#include "io/config/tree.h"

#define SPACES		" \t\r\n"
#define LEVEL_INDEX_MAX 9ul

/* The shortest and the longest of several delays. */
struct delay_range {
	uint32_t min_ms, max_ms;
};

/* ---- Elements and values ---- */

static const struct clusterconf_element *section(const struct cib *cib, const char *name)
{
	return cib->configuration ? clusterconf_child(cib->configuration, name) : NULL;
}

/* Return the value of an attribute, or "". */
static const char *text_of(const struct clusterconf_element *e, const char *attribute)
{
	const char *text = clusterconf_get(e, attribute);

	return text ? text : "";
}

/* Return the first value of this name in the sets of this kind, or "". */
static const char *value_in(const struct clusterconf_element *e, const char *kind, const char *name)
{
	for_each_child (set, e, kind) {
		for_each_child (pair, set, "nvpair") {
			if (clusterconf_is(pair, "name", name))
				return text_of(pair, "value");
		}
	}
	return "";
}

static const char *parameter(const struct clusterconf_element *device, const char *name)
{
	const char *own = value_in(device, "instance_attributes", name);

	return own[0] ? own : value_in(cib_template_of(device), "instance_attributes", name);
}

/* Return a cluster property: `unset` if it has no entry, and "" if it has several or a rule. */
static const char *property(const struct cib *cib, const char *name, const char *unset)
{
	const struct clusterconf_element *options = section(cib, "crm_config");
	const char *value = NULL;

	for_each_below (pair, options, "nvpair") {
		if (!clusterconf_is(pair, "name", name))
			continue;
		if (value || clusterconf_child(pair->parent, "rule"))
			return "";
		value = text_of(pair, "value");
	}
	return value ? value : unset;
}

/* This leaves out a device with a template, whose parameters belong to other devices too. */
static bool is_device(const struct clusterconf_element *e)
{
	return clusterconf_is(e, "class", "stonith");
}

static bool has_several_sets(const struct clusterconf_element *device)
{
	const struct clusterconf_element *set = clusterconf_child(device, "instance_attributes");

	return set && clusterconf_next(set);
}

static bool is_editable(const struct cib *cib, const struct clusterconf_element *device)
{
	return !has_several_sets(device) && !cib_needs_evaluation(device) &&
	       !cib_edit_restarts(cib, device);
}

/* ---- Delays and the policy ---- */

void cib_delays_visit(const struct cib *cib, void (*visit)(const struct cib_delay *delay))
{
	const struct clusterconf_element *resources = section(cib, "resources");
	const char *names = CIB_DEVICE_DELAYS;
	char name[QD_NODE_NAME_LEN], saved[sizeof(CIB_SAVED) + QD_NODE_NAME_LEN];

	while (cib_list_next(&names, name)) {
		(void)snprintf(saved, sizeof(saved), CIB_SAVED "%s", name);
		for_each_below (e, resources, "primitive") {
			if (!is_device(e))
				continue;
			visit(&(struct cib_delay){ .device = text_of(e, "id"),
						   .name = name,
						   .value = parameter(e, name),
						   .saved = value_in(e, "meta_attributes", saved),
						   .editable = is_editable(cib, e) });
		}
	}
	visit(&(struct cib_delay){ .device = "",
				   .name = CIB_PRIORITY_DELAY,
				   .value = property(cib, CIB_PRIORITY_DELAY, ""),
				   .saved = property(cib, CIB_SAVED CIB_PRIORITY_DELAY, ""),
				   .editable = true });
}

bool cib_delay_next(const char **delay, char ret_duration[CIB_DURATION_LEN])
{
	const char *at = *delay + strspn(*delay, ";" SPACES);
	size_t size = strcspn(at, ";:");

	if (!*at)
		return false;
	if (at[size] == ':')
		at += size + 1;
	size = strcspn(at, ";:");

	/* A space may precede the unit, or the name of the next node. */
	if (at[size] == ':') {
		while (size > 0 && !strchr(SPACES, at[size]))
			size--;
	}
	(void)snprintf(ret_duration, CIB_DURATION_LEN, "%.*s", (int)size, at);
	*delay = at + size;
	return true;
}

const char *cib_replaceable_policy(const struct cib *cib)
{
	const char *policy = property(cib, "no-quorum-policy", "default");

	if (property(cib, CIB_SAVED "no-quorum-policy", "")[0])
		return NULL;
	return qd_text_is_one_of(policy, strlen(policy), "default stop ignore") ? policy : NULL;
}

/* ---- The fence race of a pair with two_node ---- */

static bool can_race(const struct cib *cib, const struct clusterconf_element *e)
{
	const struct cib_device *device = cib_device_find(cib, text_of(e, "id"));

	return device && !agent_has_trait(device->agent, AGENT_CANNOT_RACE);
}

bool cib_can_race(const struct cib *cib)
{
	const struct clusterconf_element *resources = section(cib, "resources");

	for_each_below (e, resources, "primitive") {
		if (can_race(cib, e))
			return true;
	}
	return false;
}

/* Return the index of the level if it has this device, and 0 otherwise. */
static unsigned long index_in(const struct clusterconf_element *level,
			      const struct clusterconf_element *device)
{
	if (!cib_list_has(text_of(level, "devices"), text_of(device, "id")))
		return 0;
	return strtoul(text_of(level, "index"), NULL, 10);
}

/* Return the index of the first level that can race. One with only fence_kdump cannot. */
static unsigned long first_racing_index(const struct cib *cib)
{
	const struct clusterconf_element *resources = section(cib, "resources");
	unsigned long first = LEVEL_INDEX_MAX;

	for_each_child (level, section(cib, "fencing-topology"), "fencing-level") {
		for_each_below (e, resources, "primitive") {
			if (index_in(level, e) > 0 && can_race(cib, e))
				first = MIN(first, index_in(level, e));
		}
	}
	return first;
}

static bool is_backup(const struct cib *cib, const struct clusterconf_element *device,
		      unsigned long first_index)
{
	for_each_child (level, section(cib, "fencing-topology"), "fencing-level") {
		if (index_in(level, device) > first_index)
			return true;
	}
	return false;
}

static void range_add(struct delay_range *range, uint32_t delay_ms)
{
	range->min_ms = MIN(range->min_ms, delay_ms);
	range->max_ms = MAX(range->max_ms, delay_ms);
}

static struct delay_range base_delays(const struct clusterconf_element *device)
{
	const char *base = parameter(device, "pcmk_delay_base");
	const bool is_by_node = strchr(base, ':') != NULL;
	struct delay_range range = { .min_ms = UINT32_MAX, .max_ms = 0 };
	char duration[CIB_DURATION_LEN];
	unsigned count = 0;

	for (; cib_delay_next(&base, duration); count++)
		range_add(&range, cib_duration_ms(duration));

	/* Pacemaker adds no delay for a node that the list omits. */
	if (count == 0 || (is_by_node && count == 1))
		range_add(&range, 0);
	return range;
}

/* pcmk_delay_max includes pcmk_delay_base, so only the difference is random. */
static bool has_random_delay(const struct clusterconf_element *device)
{
	return cib_duration_ms(parameter(device, "pcmk_delay_max")) > base_delays(device).min_ms;
}

/* The device has no random delay, so any pcmk_delay_max cuts all of its base delays short. */
static void fixed_delays_add(struct delay_range *range, const struct clusterconf_element *device)
{
	const uint32_t agent_ms = cib_duration_ms(parameter(device, "delay"));
	const uint32_t limit_ms = cib_duration_ms(parameter(device, "pcmk_delay_max"));
	const struct delay_range base = base_delays(device);

	range_add(range, agent_ms + (limit_ms ? limit_ms : base.min_ms));
	range_add(range, agent_ms + (limit_ms ? limit_ms : base.max_ms));
}

/* priority-fencing-delay has no effect unless a resource has a priority. */
static bool has_priority_delay(const struct cib *cib)
{
	if (cib_duration_ms(property(cib, CIB_PRIORITY_DELAY, "")) == 0)
		return false;
	for_each_below (set, cib->configuration, "meta_attributes") {
		for_each_child (pair, set, "nvpair") {
			const char *value = text_of(pair, "value");

			if (clusterconf_is(pair, "name", "priority") &&
			    value[strspn(value, "+-0. ")])
				return true;
		}
	}
	return false;
}

/* A delay on a backup device does not decide a race, and fixed delays do so only if they differ. */
bool cib_race_has_delay(const struct cib *cib)
{
	const struct clusterconf_element *resources = section(cib, "resources");
	const unsigned long first_index = first_racing_index(cib);
	struct delay_range fixed = { .min_ms = UINT32_MAX, .max_ms = 0 };

	for_each_below (e, resources, "primitive") {
		if (!can_race(cib, e) || is_backup(cib, e, first_index))
			continue;
		if (has_random_delay(e))
			return true;
		fixed_delays_add(&fixed, e);
	}
	return fixed.min_ms < fixed.max_ms || has_priority_delay(cib);
}

bool cib_undelayed_devices_visit(const struct cib *cib, void (*visit)(const char *id))
{
	const struct clusterconf_element *resources = section(cib, "resources");
	bool any_editable = false;

	for_each_below (e, resources, "primitive") {
		if (!can_race(cib, e) || !is_editable(cib, e))
			continue;
		any_editable = true;
		if (!has_random_delay(e))
			visit(text_of(e, "id"));
	}
	return any_editable;
}

void cib_protected_devices_visit(const struct cib *cib, void (*visit)(const char *id))
{
	const struct clusterconf_element *resources = section(cib, "resources");

	for_each_below (e, resources, "primitive") {
		if (can_race(cib, e) && cib_edit_restarts(cib, e))
			visit(text_of(e, "id"));
	}
}

/* ---- What depends on the quorum disk, or on a node ---- */

void cib_qdisk_devices_visit(const struct cib *cib, void (*visit)(const char *id))
{
	static const char *const kinds[] = { "template", "primitive" };
	const struct clusterconf_element *resources = section(cib, "resources");

	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
		for_each_below (e, resources, kinds[i]) {
			if (is_device(e) && agent_has_trait(text_of(e, "type"), AGENT_NEEDS_QDISKD))
				visit(text_of(e, "id"));
		}
	}
}

void cib_saved_settings_visit(const struct cib *cib, void (*visit)(const char *name))
{
	for_each_below (pair, cib->configuration, "nvpair") {
		if (strncmp(text_of(pair, "name"), CIB_SAVED, strlen(CIB_SAVED)) == 0)
			visit(text_of(pair, "name"));
	}
}

static bool is_blank(const char *text)
{
	return text[strspn(text, SPACES)] == '\0';
}

/* Return what follows the node's name at the start of a host list or map, or NULL. */
static const char *after_name(const char *hosts, const char *node)
{
	hosts += strspn(hosts, SPACES);
	return strncmp(hosts, node, strlen(node)) == 0 ? hosts + strlen(node) : NULL;
}

static bool serves_only(const struct clusterconf_element *device, const char *node)
{
	const char *list = parameter(device, "pcmk_host_list");
	const char *map = parameter(device, "pcmk_host_map");
	const char *others = after_name(list, node), *ports = after_name(map, node);
	const bool by_list = others && is_blank(others);
	const bool by_map =
		ports && ports[0] == ':' && is_blank(ports + strcspn(ports, ";" SPACES));

	return by_list ? by_map || is_blank(map) : by_map && is_blank(list);
}

void cib_node_devices_visit(const struct cib *cib, const char *node, void (*visit)(const char *id))
{
	for_each_child (e, section(cib, "resources"), "primitive") {
		if (is_device(e) && !has_several_sets(e) && serves_only(e, node))
			visit(text_of(e, "id"));
	}
}
