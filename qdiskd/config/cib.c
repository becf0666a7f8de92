/* SPDX-License-Identifier: BSD-3-Clause */
/* Conversion of Pacemaker's CIB to struct qd_config: nodes and their fence devices. See cib.h. */
#include "cib.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* Append as much of the remedy to the notice as fits, and record where it begins. */
static void remedy_append(struct qd_notice *n, const char *remedy)
{
	static const char separator[] = "; remedy: ";
	const size_t length = strlen(n->text), offset = length + strlen(separator);

	if (offset >= sizeof(n->text))
		return;
	(void)snprintf(n->text + length, sizeof(n->text) - length, "%s%s", separator, remedy);
	n->problem_length = (uint16_t)length;
	n->remedy_offset = (uint16_t)offset;
}

/* Add a notice that fencing of the current node is left to Pacemaker. */
static void leave_to_pacemaker(const struct cib *c, uint32_t line, const char *device,
			       struct cib_reason reason)
{
	struct qd_config *config = c->cc->config;
	const uint32_t index = config->notice_count;

	clusterconf_notice(c->cc, line,
			   "only Pacemaker can fence node %.64s, which is slower: device %.64s: %s",
			   c->node->name, device, reason.text);
	if (index == config->notice_count)
		return; /* the list is full */
	config->notice[index].invalid_agent = reason.text == cib_invalid_agent;
	remedy_append(&config->notice[index], reason.remedy);
}

/* ---- Fencing levels ---- */

/* Return the node's lowest fencing level with an index above *last, and update *last; or NULL. */
static const struct clusterconf_element *level_next(const struct cib *c, unsigned long *last)
{
	const struct clusterconf_element *all = clusterconf_child(c->top, "fencing-topology"),
					 *found = NULL;
	unsigned long lowest = 0;

	for_each_child (l, all, "fencing-level") {
		const char *target = clusterconf_get(l, "target"),
			   *text = clusterconf_get(l, "index");
		unsigned long index = text ? strtoul(text, NULL, 10) : 0;

		/* A level without a target uses a pattern or an attribute, so it may apply. */
		if (target && strcasecmp(target, c->node->name) != 0)
			continue;
		if (index <= *last || (found && index >= lowest))
			continue;
		found = l;
		lowest = index;
	}
	*last = lowest;
	return found;
}

static bool device_named(const struct cib *c, const char *id, struct cib_device *ret)
{
	*ret = (struct cib_device){ .primitive = NULL };
	while (cib_device_next(c, ret)) {
		if (strcmp(cib_device_id(ret), id) == 0)
			return true;
	}
	return false;
}

/*
 * Return the reason why this level must be left to Pacemaker. If there is none, the result has no
 * text, and *ret_device is the level's only device.
 */
static struct cib_reason level_unusable_reason(const struct cib *c,
					       const struct clusterconf_element *level,
					       struct cib_device *ret_device)
{
	const char *devices = clusterconf_get(level, "devices");

	if (!clusterconf_get(level, "target"))
		return (struct cib_reason){
			"a fencing level selects its targets by a pattern or an attribute",
			"define the fencing levels by node name"
		};
	if (!devices || strchr(devices, ','))
		return (struct cib_reason){
			"the fencing level has several devices, which Pacemaker must coordinate",
			"no action is needed"
		};
	if (!device_named(c, devices, ret_device))
		return (struct cib_reason){
			"the device does not exist or is disabled",
			"create or enable the device, or remove it from the fencing level"
		};
	return cib_device_unusable_reason(c, ret_device);
}

/* Add the node's levels as methods, up to the first one that must be left to Pacemaker. */
static bool read_levels(const struct cib *c)
{
	const struct clusterconf_element *level;
	unsigned long index = 0;

	while ((level = level_next(c, &index))) {
		const char *devices = clusterconf_get(level, "devices");
		struct cib_device d;
		const struct cib_reason reason = level_unusable_reason(c, level, &d);

		if (reason.text && c->node->method_count == 0)
			leave_to_pacemaker(c, level->line, devices ? devices : "", reason);
		if (reason.text)
			return true;
		if (!cib_device_add(c, &d))
			return false;
	}
	return true;
}

/* Return true if a level that may apply to the node has several devices. */
static bool has_combined_level(const struct cib *c)
{
	for_each_child (level, clusterconf_child(c->top, "fencing-topology"), "fencing-level") {
		const char *target = clusterconf_get(level, "target"),
			   *devices = clusterconf_get(level, "devices");

		if ((!target || strcasecmp(target, c->node->name) == 0) && devices &&
		    strchr(devices, ','))
			return true;
	}
	return false;
}

/* ---- Devices without levels ---- */

/* Pacemaker may choose any device that targets the node, so qdiskd must be able to run them all. */
static bool read_devices(const struct cib *c)
{
	struct cib_device d = { .primitive = NULL };

	while (cib_device_next(c, &d)) {
		struct cib_reason reason;

		if (cib_device_fences(&d, c->node->name) == CIB_FENCES_NOT)
			continue;
		reason = cib_device_unusable_reason(c, &d);
		if (reason.text) {
			leave_to_pacemaker(c, d.primitive->line, cib_device_id(&d), reason);
			return true;
		}
	}
	while (cib_device_next(c, &d)) {
		if (cib_device_fences(&d, c->node->name) == CIB_FENCES && !cib_device_add(c, &d))
			return false;
	}
	return true;
}

/* ---- The nodes ---- */

/* Return true if a wrapped agent may fence this node. If none does, no notice is needed either. */
static bool has_wrapped_agent(const struct cib *c)
{
	struct cib_device d = { .primitive = NULL };

	while (cib_device_next(c, &d)) {
		if (cib_device_agent(&d) && cib_device_fences(&d, c->node->name) != CIB_FENCES_NOT)
			return true;
	}
	return false;
}

/* Return the name of the node if it can have a slot on the quorum disk, and NULL otherwise. The CIB
 * also lists remote nodes, and keeps the entries of former nodes until they are removed. */
static const char *member_name(const struct clusterconf_element *e)
{
	const char *type = clusterconf_get(e, "type"), *id = clusterconf_get(e, "id"),
		   *name = clusterconf_get(e, "uname");
	unsigned long number;
	char *end;

	if (!id || !name || (type && strcmp(type, "member") != 0))
		return NULL;
	number = strtoul(id, &end, 10);
	if (*end || number < 1 || number > QD_NODE_MAX)
		return NULL;
	if (!name[0] || strlen(name) >= QD_NODE_NAME_LEN ||
	    !qd_text_is_line(name, strlen(name) + 1))
		return NULL;
	return name;
}

/* Pacemaker fences by name, and a stale entry may share its ID with a current node. The nodes are
 * therefore numbered in the order of the file, and callers look them up by name. */
static bool read_node(struct cib *c, const struct clusterconf_element *e)
{
	const char *name = member_name(e), *enabled = cib_property(c, CIB_FENCING_ENABLED);
	struct qd_config *config = c->cc->config;
	unsigned long index = 0;

	if (!name || qd_config_node_named(config, name) || config->node_count == QD_NODE_MAX)
		return true;
	c->node = &config->node[config->node_count++];
	c->node->node_id = config->node_count;
	c->node->line = e->line;
	c->node->votes = 1;
	(void)snprintf(c->node->name, sizeof(c->node->name), "%s", name);
	if (has_combined_level(c))
		config->cib.combined_levels |= qd_bit(c->node->node_id);
	if ((enabled && config->cib.fencing_disabled) || !has_wrapped_agent(c))
		return true;
	return level_next(c, &index) ? read_levels(c) : read_devices(c);
}

/* Return true if the property is a duration other than zero. */
static bool duration_is_set(const struct cib *c, const char *name)
{
	const char *value = cib_property(c, name);

	return value && strpbrk(value, "123456789") != NULL;
}

static void read_properties(const struct cib *c, struct qd_cib *ret)
{
	ret->fencing_disabled = cib_property_may_be(c, CIB_FENCING_ENABLED, CIB_FALSE);
	ret->maintenance_mode = cib_property_may_be(c, "maintenance-mode", CIB_TRUE);
	ret->action_off = cib_property_may_be(c, CIB_FENCING_ACTION, "off poweroff");
	ret->quorum_ignored = cib_property_may_be(c, "no-quorum-policy", "ignore");
	ret->have_watchdog = cib_property_may_be(c, "have-watchdog", CIB_TRUE);
	ret->favors_services = duration_is_set(c, "priority-fencing-delay") ||
			       duration_is_set(c, "qdisk-saved-priority-fencing-delay");
	cib_timeouts_read(c, ret);
	ret->delayed_by_priority = cib_delayed_by_priority(c);
}

bool clusterconf_cib(struct clusterconf *cc, const struct clusterconf_element *root)
{
	struct cib c = { .cc = cc, .top = clusterconf_child(root, "configuration") };
	struct cib_device d = { .primitive = NULL };

	cc->config->pacemaker = true;
	(void)snprintf(cc->config->cluster, sizeof(cc->config->cluster), "pacemaker");
	if (!c.top)
		return true;
	read_properties(&c, &cc->config->cib);
	for_each_child (e, clusterconf_child(c.top, "nodes"), "node") {
		if (!read_node(&c, e))
			return false;
	}
	while (cib_device_next(&c, &d)) {
		if (!cib_device_record(&c, &d))
			return false;
	}
	for (uint32_t i = 0; i < cc->config->node_count; i++) {
		c.node = &cc->config->node[i];
		cib_status_devices_record(&c);
	}
	return true;
}
