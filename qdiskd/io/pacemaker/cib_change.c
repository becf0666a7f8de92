/* SPDX-License-Identifier: BSD-3-Clause */
/* Decide what a change of the cluster must edit in the CIB. See cib_change.h. */
#include "cib_change.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "cib_internal.h"
#include "io/config/known_agents.h"

#define SPACES		" \t\r\n"
#define LEVEL_INDEX_MAX 9u

/* The shortest and the longest of several delays. */
struct delay_range {
	uint32_t min_ms, max_ms;
};

/* ---- Elements and values ---- */

/* Return the first value of this name in the sets of this kind, or "". */
static const char *value_in(const xmlNode *e, const char *kind, const char *name)
{
	for_each_element (set, e, kind) {
		for_each_element (pair, set, "nvpair") {
			if (xml_is(pair, "name", name))
				return xml_text(pair, "value");
		}
	}
	return "";
}

static const char *parameter(const struct cib_primitive *p, const char *name)
{
	const char *own = value_in(p->own, "instance_attributes", name);

	return own[0] ? own : value_in(p->template, "instance_attributes", name);
}

/* Return a cluster property: `unset` if it has no entry, and "" if it has several or a rule. */
static const char *property(const struct cib *cib, const char *name, const char *unset)
{
	const xmlNode *options = cib_section(cib, "crm_config");
	const char *value = NULL;

	for_each_below (pair, options, "nvpair") {
		if (!xml_is(pair, "name", name))
			continue;
		if (value || xml_child(pair->parent, "rule"))
			return "";
		value = xml_text(pair, "value");
	}
	return value ? value : unset;
}

/* This leaves out a device with a template, whose parameters belong to other devices too. */
static bool is_device(const xmlNode *e)
{
	return xml_is(e, "class", "stonith");
}

static bool has_several_sets(const xmlNode *device)
{
	const xmlNode *set = xml_child(device, "instance_attributes");

	return xml_next(set, "instance_attributes") != NULL;
}

static bool is_editable(const struct cib_primitive *p)
{
	return !has_several_sets(p->own) && !cib_needs_evaluation(p->own) && !p->edit_restarts;
}

/* ---- Delays and the policy ---- */

void cib_delays_visit(const struct cib *cib, void (*visit)(const struct cib_delay *delay))
{
	const char *names = CIB_DEVICE_DELAYS;
	char name[QD_NODE_NAME_LEN], saved[sizeof(CIB_SAVED) + QD_NODE_NAME_LEN];

	while (cib_list_next(&names, name)) {
		(void)snprintf(saved, sizeof(saved), CIB_SAVED "%s", name);
		for_each_primitive (p, cib) {
			if (!is_device(p->own))
				continue;
			visit(&(struct cib_delay){
				.device = xml_text(p->own, "id"),
				.name = name,
				.value = parameter(p, name),
				.saved = value_in(p->own, "meta_attributes", saved),
				.editable = is_editable(p) });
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

/* ---- The repetition of a status query ---- */

/* Otherwise Pacemaker may ask for the status to choose a device, and that should be repeated. */
static bool has_static_targets(const struct cib_primitive *p)
{
	const char *check = parameter(p, "pcmk_host_check");

	return (!check[0] || strcmp(check, "static-list") == 0) &&
	       (parameter(p, "pcmk_host_list")[0] || parameter(p, "pcmk_host_map")[0]);
}

static bool retries_are_saved(const struct cib_primitive *p)
{
	return value_in(p->own, "meta_attributes", CIB_SAVED CIB_RETRIES)[0] != '\0';
}

void cib_retrying_devices_visit(const struct cib *cib, void (*visit)(const char *id))
{
	for_each_primitive (p, cib) {
		if (is_device(p->own) && p->device && p->device->proves_off && is_editable(p) &&
		    has_static_targets(p) && !parameter(p, CIB_RETRIES)[0] && !retries_are_saved(p))
			visit(xml_text(p->own, "id"));
	}
}

void cib_saved_retries_visit(const struct cib *cib, void (*visit)(const char *id, bool restores))
{
	for_each_primitive (p, cib) {
		if (is_device(p->own) && retries_are_saved(p))
			visit(xml_text(p->own, "id"),
			      is_editable(p) && strcmp(parameter(p, CIB_RETRIES), "1") == 0);
	}
}

/* ---- The fence race of a pair with two_node ---- */

/* `device` is NULL if it is disabled or does not exist. */
static bool can_race(const struct cib_device *device)
{
	return device && !agent_has_trait(device->agent, AGENT_CANNOT_RACE);
}

bool cib_can_race(const struct cib *cib)
{
	for_each_primitive (p, cib) {
		if (can_race(p->device))
			return true;
	}
	return false;
}

/* Return the index of the first level that can race. One with only fence_kdump cannot. */
static uint32_t first_racing_index(const struct cib *cib)
{
	uint32_t first = LEVEL_INDEX_MAX;
	char id[QD_NODE_NAME_LEN];

	for (const struct cib_level *l = cib->level; l < cib->level + cib->level_count; l++) {
		for (const char *list = l->devices; cib_list_next(&list, id);) {
			if (l->index > 0 && can_race(cib_device_find(cib, id)))
				first = MIN(first, l->index);
		}
	}
	return first;
}

/* Set the flag of each entry in cib->device that is in a later level than that one. */
static void backups_mark(const struct cib *cib, bool is_backup[CIB_DEVICES_MAX])
{
	const uint32_t first_index = first_racing_index(cib);
	char id[QD_NODE_NAME_LEN];

	for (const struct cib_level *l = cib->level; l < cib->level + cib->level_count; l++) {
		for (const char *list = l->devices; cib_list_next(&list, id);) {
			const struct cib_device *device = cib_device_find(cib, id);

			if (device && l->index > first_index)
				is_backup[device - cib->device] = true;
		}
	}
}

static void range_add(struct delay_range *range, uint32_t delay_ms)
{
	range->min_ms = MIN(range->min_ms, delay_ms);
	range->max_ms = MAX(range->max_ms, delay_ms);
}

static struct delay_range base_delays(const struct cib_primitive *device)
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
static bool has_random_delay(const struct cib_primitive *device)
{
	return cib_duration_ms(parameter(device, "pcmk_delay_max")) > base_delays(device).min_ms;
}

/* The device has no random delay, so any pcmk_delay_max cuts all of its base delays short. */
static void fixed_delays_add(struct delay_range *range, const struct cib_primitive *device)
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
	for_each_below (set, cib->tree->configuration, "meta_attributes") {
		for_each_element (pair, set, "nvpair") {
			const char *value = xml_text(pair, "value");

			if (xml_is(pair, "name", "priority") && value[strspn(value, "+-0. ")])
				return true;
		}
	}
	return false;
}

/* A delay on a backup device does not decide a race, and fixed delays do so only if they differ. */
bool cib_race_has_delay(const struct cib *cib)
{
	struct delay_range fixed = { .min_ms = UINT32_MAX, .max_ms = 0 };
	bool is_backup[CIB_DEVICES_MAX] = { false };

	backups_mark(cib, is_backup);
	for_each_primitive (p, cib) {
		if (!can_race(p->device) || is_backup[p->device - cib->device])
			continue;
		if (has_random_delay(p))
			return true;
		fixed_delays_add(&fixed, p);
	}
	return fixed.min_ms < fixed.max_ms || has_priority_delay(cib);
}

bool cib_undelayed_devices_visit(const struct cib *cib, void (*visit)(const char *id))
{
	bool any_editable = false;

	for_each_primitive (p, cib) {
		if (!can_race(p->device) || !is_editable(p))
			continue;
		any_editable = true;
		if (!has_random_delay(p))
			visit(xml_text(p->own, "id"));
	}
	return any_editable;
}

void cib_protected_devices_visit(const struct cib *cib, void (*visit)(const char *id))
{
	for_each_primitive (p, cib) {
		if (can_race(p->device) && p->edit_restarts)
			visit(xml_text(p->own, "id"));
	}
}

/* ---- What depends on the quorum disk, or on a node ---- */

void cib_qdisk_devices_visit(const struct cib *cib, void (*visit)(const char *id))
{
	static const char *const kinds[] = { "template", "primitive" };
	const xmlNode *resources = cib_section(cib, "resources");

	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
		for_each_below (e, resources, kinds[i]) {
			if (is_device(e) &&
			    agent_has_trait(xml_text(e, "type"), AGENT_NEEDS_QDISKD))
				visit(xml_text(e, "id"));
		}
	}
}

void cib_saved_settings_visit(const struct cib *cib, void (*visit)(const char *name))
{
	for_each_below (pair, cib->tree->configuration, "nvpair") {
		if (strncmp(xml_text(pair, "name"), CIB_SAVED, strlen(CIB_SAVED)) == 0 &&
		    !xml_is(pair, "name", CIB_SAVED CIB_RETRIES))
			visit(xml_text(pair, "name"));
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

static bool serves_only(const struct cib_primitive *device, const char *node)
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
	for_each_primitive (p, cib) {
		if (xml_is_named(p->own->parent, "resources") && is_device(p->own) &&
		    !has_several_sets(p->own) && serves_only(p, node))
			visit(xml_text(p->own, "id"));
	}
}

bool cib_has_valid_ids(const struct cib *cib)
{
	const xmlNode *resources = cib_section(cib, "resources");

	for_each_below (e, resources, "primitive") {
		if (xmlValidateName((const xmlChar *)xml_text(e, "id"), /* space */ 0) != 0)
			return false;
	}
	return true;
}
