/* SPDX-License-Identifier: BSD-3-Clause */
/* Evaluation of fence devices and cluster properties in Pacemaker's CIB; see cib.h. */
#include "cib.h"
#include "config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

#define WRAPPER_AGENT "fence_qdisk"
#define LIST_ENDS     " \t,;" /* separators in pcmk_host_list */
#define MAP_ENDS      " \t;"  /* separators in pcmk_host_map, whose values may contain commas */

#define DEVICE_DELAYS "pcmk_delay_base pcmk_delay_max delay"

#define PACEMAKER_TIMEOUT_MS 60000u /* the default of stonith-timeout */

/* The characters that every Pacemaker version takes literally in host names and in plugs. */
#define HOST_CHARS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"
#define PLUG_CHARS HOST_CHARS ",/+@"

/* ---- The tree ---- */

/* Return the value of the first <nvpair> with this name in the `set` children of `e`, or NULL. */
static const char *value_in(const struct clusterconf_element *e, const char *set, const char *name)
{
	for_each_child (s, e, set) {
		for_each_child (pair, s, "nvpair") {
			if (clusterconf_is(pair, "name", name))
				return clusterconf_get(pair, "value");
		}
	}
	return NULL;
}

static const char *parameter(const struct cib_device *d, const char *name)
{
	const char *value = value_in(d->primitive, "instance_attributes", name);

	return value ? value : value_in(d->template, "instance_attributes", name);
}

/* Return true if the attribute is set to one of these words, which are separated by spaces. */
static bool is_one_of(const struct clusterconf_element *e, const char *attribute, const char *words)
{
	const char *text = clusterconf_get(e, attribute);

	return text && qd_text_is_one_of(text, strlen(text), words);
}

/* Return true if a set of name/value pairs refers to a set or a pair that is defined elsewhere. */
static bool has_reference(const struct clusterconf_element *set)
{
	for_each_child (pair, set, "nvpair") {
		if (clusterconf_get(pair, "id-ref"))
			return true;
	}
	return clusterconf_get(set, "id-ref") != NULL;
}

const char *cib_property(const struct cib *c, const char *names)
{
	const char *found = NULL;

	for_each_child (set, clusterconf_child(c->top, "crm_config"), "cluster_property_set") {
		if (has_reference(set))
			return NULL;
		for_each_child (pair, set, "nvpair") {
			const char *value = clusterconf_get(pair, "value");

			if (!value || !is_one_of(pair, "name", names))
				continue;
			if (clusterconf_child(set, "rule") || (found && strcmp(found, value) != 0))
				return NULL;
			found = value;
		}
	}
	return found ? found : "";
}

bool cib_property_may_be(const struct cib *c, const char *names, const char *values)
{
	const struct clusterconf_element *options = clusterconf_child(c->top, "crm_config");

	for_each_below (pair, options, "nvpair") {
		if (is_one_of(pair, "name", names) && is_one_of(pair, "value", values))
			return true;
	}
	return false;
}

/* Convert a Pacemaker duration such as "90", "90s", "5 min" or "PT5M". A value that is not
 * understood counts as the longest, because a limit that is too short would prevent fencing. */
static uint32_t duration_ms(const char *text)
{
	static const struct {
		const char *names;
		uint32_t ms;
	} units[] = {
		{ "ms msec", 1 }, { "s sec", 1000 }, { "m min", 60000 }, { "h hr", 3600000 }
	};
	const char *digits = strncmp(text, "PT", 2) == 0 ? text + 2 : text;
	char *unit;
	unsigned long number = strtoul(digits, &unit, 10);

	if (unit == digits || number > QD_MS_MAX)
		return QD_MS_MAX;
	unit += strspn(unit, " ");
	for (size_t i = 0; i < sizeof(units) / sizeof(units[0]); i++) {
		const char *name = *unit ? unit : "s";

		if (qd_text_is_one_of(name, strlen(name), units[i].names))
			return (uint32_t)MIN((uint64_t)number * units[i].ms, QD_MS_MAX);
	}
	return QD_MS_MAX;
}

void cib_timeouts_read(const struct cib *c, struct qd_cib *ret)
{
	static const char names[] = CIB_FENCING_TIMEOUT " pcmk_reboot_timeout pcmk_off_timeout";
	const char *property = cib_property(c, CIB_FENCING_TIMEOUT);

	ret->timeout_ms = 0;
	ret->shortest_timeout_ms = property && property[0] ? QD_MS_MAX : PACEMAKER_TIMEOUT_MS;
	for_each_below (pair, c->top, "nvpair") {
		const char *value = clusterconf_get(pair, "value");
		uint32_t ms = value && is_one_of(pair, "name", names) ? duration_ms(value) : 0;

		ret->timeout_ms = MAX(ret->timeout_ms, ms);
		if (ms > 0)
			ret->shortest_timeout_ms = MIN(ret->shortest_timeout_ms, ms);
	}
}

/* Return true if a pair below `e` sets one of these names to anything but a duration of zero. A list
 * of delays by node, such as "n1:0;n2:5", is not a duration and therefore counts as a delay. */
static bool sets_delay(const struct clusterconf_element *e, const char *names)
{
	if (!e)
		return false;
	for_each_below (pair, e, "nvpair") {
		const char *value = clusterconf_get(pair, "value");

		if (value && value[0] && is_one_of(pair, "name", names) && duration_ms(value) > 0)
			return true;
	}
	return false;
}

bool cib_delayed_by_priority(const struct cib *c)
{
	return sets_delay(clusterconf_child(c->top, "crm_config"), "priority-fencing-delay");
}

/* ---- The devices ---- */

const char *cib_device_id(const struct cib_device *d)
{
	const char *id = clusterconf_get(d->primitive, "id");

	return id ? id : "";
}

/* Return the element that specifies the resource's class and type. */
static const struct clusterconf_element *kind_of(const struct cib_device *d)
{
	return d->template ? d->template : d->primitive;
}

static bool is_stopped(const struct cib *c, const struct cib_device *d)
{
	const struct clusterconf_element *defaults = clusterconf_child(c->top, "rsc_defaults");
	const char *role = NULL;

	/* The primitive may inherit target-role from its group or clone. */
	for (const struct clusterconf_element *e = d->primitive; !role && e != c->top;
	     e = e->parent)
		role = value_in(e, "meta_attributes", "target-role");
	role = role ? role : value_in(d->template, "meta_attributes", "target-role");
	role = role ? role : value_in(defaults, "meta_attributes", "target-role");
	return role && strcasecmp(role, "Stopped") == 0;
}

static const struct clusterconf_element *template_named(const struct clusterconf_element *resources,
							const char *id)
{
	for_each_child (template, resources, "template") {
		if (id && clusterconf_is(template, "id", id))
			return template;
	}
	return NULL;
}

bool cib_device_next(const struct cib *c, struct cib_device *d)
{
	const struct clusterconf_element *resources = clusterconf_child(c->top, "resources");

	while (resources &&
	       (d->primitive = clusterconf_below(resources, d->primitive, "primitive"))) {
		d->template = template_named(resources, clusterconf_get(d->primitive, "template"));
		if (clusterconf_is(kind_of(d), "class", "stonith") && !is_stopped(c, d))
			return true;
	}
	return false;
}

const char *cib_device_agent(const struct cib_device *d)
{
	return clusterconf_is(kind_of(d), "type", WRAPPER_AGENT) ? parameter(d, "agent") : NULL;
}

/* ---- Targets of a device ---- */

/*
 * Find the node in a list of "NODE" or "NODE:PLUG" entries. Returns its plug, or its name if the
 * entry has none, with the length in *ret_size. Returns NULL if the node is not listed.
 */
static const char *plug_in(const char *list, const char *ends, const char *node, size_t *ret_size)
{
	for (list += strspn(list, ends); *list; list += strspn(list, ends)) {
		size_t size = strcspn(list, ends), name = strcspn(list, ":=");

		name = name < size ? name : size;
		if (name == strlen(node) && strncasecmp(list, node, name) == 0) {
			*ret_size = name < size ? size - name - 1 : size;
			return name < size ? list + name + 1 : list;
		}
		list += size;
	}
	return NULL;
}

/* Return true if pcmk_host_list is absent, or consists of plain host names. */
static bool host_list_is_plain(const char *list)
{
	return !list || (list[0] && list[strspn(list, HOST_CHARS LIST_ENDS)] == '\0');
}

/* Return true if pcmk_host_map is absent, or consists of plain NODE:PLUG entries, at most one of
 * them for `node`. Pacemaker versions differ in how they read anything else, such as escapes. */
static bool host_map_is_plain(const char *map, const char *node)
{
	unsigned entries = 0, matches = 0;

	if (!map)
		return true;
	for (map += strspn(map, MAP_ENDS); *map; map += strspn(map, MAP_ENDS)) {
		size_t size = strcspn(map, MAP_ENDS), name = strspn(map, HOST_CHARS);

		if (name == 0 || name + 1 >= size || !strchr(":=", map[name]))
			return false;
		if (name + 1 + strspn(map + name + 1, PLUG_CHARS) != size ||
		    size >= QD_NODE_NAME_LEN)
			return false;
		matches += name == strlen(node) && strncasecmp(map, node, name) == 0;
		entries++;
		map += size;
	}
	return entries > 0 && matches <= 1;
}

static bool hosts_are_plain(const struct cib_device *d, const char *node)
{
	return host_list_is_plain(parameter(d, "pcmk_host_list")) &&
	       host_map_is_plain(parameter(d, "pcmk_host_map"), node);
}

/* Return true if the sets of this kind in `e` need Pacemaker's evaluation: they have rules or
 * references, or there are several, whose precedence depends on their scores. */
static bool sets_need_evaluation(const struct clusterconf_element *e, const char *kind)
{
	unsigned sets = 0;

	for_each_child (set, e, kind) {
		if (sets++ || has_reference(set) || clusterconf_child(set, "rule"))
			return true;
	}
	return false;
}

static bool parameters_need_evaluation(const struct cib_device *d)
{
	return sets_need_evaluation(d->primitive, "instance_attributes") ||
	       sets_need_evaluation(d->template, "instance_attributes");
}

enum cib_fences cib_device_fences(const struct cib_device *d, const char *node)
{
	const char *list = parameter(d, "pcmk_host_list"), *map = parameter(d, "pcmk_host_map");
	const char *check = parameter(d, "pcmk_host_check");
	size_t size;

	if (parameters_need_evaluation(d) || !hosts_are_plain(d, node))
		return CIB_FENCES_PERHAPS;
	if (check && strcmp(check, "none") == 0)
		return CIB_FENCES;
	if (check ? strcmp(check, "static-list") != 0 : !list && !map)
		return CIB_FENCES_PERHAPS;
	if ((list && plug_in(list, LIST_ENDS, node, &size)) ||
	    (map && plug_in(map, MAP_ENDS, node, &size)))
		return CIB_FENCES;
	return CIB_FENCES_NOT;
}

/* ---- Whether qdiskd may run a device ahead of Pacemaker ---- */

/* Return true if the device inherits parameters from its group or clone. */
static bool inherits_parameters(const struct cib *c, const struct cib_device *d)
{
	for (const struct clusterconf_element *e = d->primitive->parent; e != c->top;
	     e = e->parent) {
		if (clusterconf_child(e, "instance_attributes"))
			return true;
	}
	return false;
}

static bool concerns(const struct clusterconf_element *constraint, const char *id)
{
	if (clusterconf_is(constraint, "rsc", id) || clusterconf_get(constraint, "rsc-pattern"))
		return true;
	for_each_below (resource, constraint, "resource_ref") {
		if (clusterconf_is(resource, "id", id))
			return true;
	}
	return false;
}

/* Return true if the constraint applies to the device, or to its group or clone. */
static bool constrains(const struct cib *c, const struct clusterconf_element *constraint,
		       const struct cib_device *d)
{
	for (const struct clusterconf_element *e = d->primitive; e != c->top; e = e->parent) {
		const char *id = clusterconf_get(e, "id");

		if (id && concerns(constraint, id))
			return true;
	}
	return false;
}

/* Return true if constraints may ban the device from a node other than the fencing target. */
static bool is_banned(const struct cib *c, const struct cib_device *d)
{
	for_each_child (l, clusterconf_child(c->top, "constraints"), "rsc_location") {
		const char *score = clusterconf_get(l, "score"), *node = clusterconf_get(l, "node");
		bool keeps_off = !node || !score ||
				 (score[0] == '-' && strcasecmp(node, c->node->name) != 0);

		if (keeps_off && constrains(c, l, d))
			return true;
	}
	return cib_property_may_be(c, "symmetric-cluster symmetric_cluster", CIB_FALSE);
}

static bool is_line(const char *text)
{
	return qd_text_is_line(text, strlen(text) + 1);
}

/* Return true if the text is a non-empty name of valid length, without spaces or line breaks. */
static bool is_word(const char *text)
{
	return text[0] && strlen(text) < QD_NODE_NAME_LEN && is_line(text) && !strchr(text, ' ');
}

static bool is_agent(const char *name)
{
	return is_word(name) && strncmp(name, "fence_", 6) == 0 &&
	       strcmp(name, WRAPPER_AGENT) != 0 && !strchr(name, '/');
}

/* Return true if every parameter can be passed to the agent as a single key=value line. */
static bool is_in_lines(const struct clusterconf_element *e)
{
	for_each_below (pair, e, "nvpair") {
		const char *name = clusterconf_get(pair, "name"),
			   *value = clusterconf_get(pair, "value");

		if (!name || !is_word(name) || strchr(name, '=') || (value && !is_line(value)))
			return false;
	}
	return true;
}

/* Return the action that Pacemaker would request, or NULL unless that is "reboot" or "off". */
static const char *action_of(const struct cib *c, const struct cib_device *d)
{
	const char *wanted = cib_property(c, CIB_FENCING_ACTION), *action;
	bool off;

	if (!wanted ||
	    (*wanted && !qd_text_is_one_of(wanted, strlen(wanted), "reboot off poweroff")))
		return NULL;
	off = *wanted && strcasecmp(wanted, "reboot") != 0;
	action = parameter(d, off ? "pcmk_off_action" : "pcmk_reboot_action");
	if (!action && !off)
		action = parameter(d, "action");
	if (!action)
		return off ? "off" : "reboot";
	return strcmp(action, "reboot") == 0 || strcmp(action, "off") == 0 ? action : NULL;
}

/* Return true if Pacemaker would replace a parameter's value before it runs the agent. */
static bool has_placeholder(const struct clusterconf_element *e)
{
	for_each_below (pair, e, "nvpair") {
		if (is_one_of(pair, "value", "#uname #default"))
			return true;
	}
	return false;
}

/* Return the reason, with its remedy, for which this reader cannot be sure to give the agent the
 * same parameters as Pacemaker does. The reason has no text if it is sure. */
static struct cib_reason parameters_unclear(const struct cib *c, const struct cib_device *d)
{
	if (parameters_need_evaluation(d) || inherits_parameters(c, d) ||
	    has_placeholder(d->primitive) || has_placeholder(d->template))
		return (struct cib_reason){ "its parameters have rules or references",
					    "set literal values on the device itself" };
	if (!hosts_are_plain(d, c->node->name))
		return (struct cib_reason){
			"pcmk_host_list or pcmk_host_map uses syntax that only Pacemaker reads",
			"use one device per node, with pcmk_host_list=NODE and plug=PLUG"
		};
	if (cib_device_fences(d, c->node->name) == CIB_FENCES_PERHAPS)
		return (struct cib_reason){ "its targets are not listed in the CIB",
					    "set pcmk_host_list or pcmk_host_map" };
	if (!is_word(cib_device_id(d)) || !is_in_lines(d->primitive) || !is_in_lines(d->template))
		return (struct cib_reason){
			"a parameter has a line break or another control character",
			"remove that character"
		};
	if (!action_of(c, d))
		return (struct cib_reason){
			"qdiskd cannot determine that its fencing action is reboot or off",
			"check stonith-action, pcmk_reboot_action and pcmk_off_action"
		};
	return (struct cib_reason){ .text = NULL };
}

const char cib_invalid_agent[] = "its agent= does not name a fence agent";

struct cib_reason cib_device_unusable_reason(const struct cib *c, const struct cib_device *d)
{
	const char *agent = cib_device_agent(d);

	if (!agent)
		return (struct cib_reason){
			"it is not a fence_qdisk device with agent=, so it could fence the "
			"node a second time",
			"wrap all of the node's devices in fence_qdisk, or remove the node "
			"from this device's targets"
		};
	if (!is_agent(agent))
		return (struct cib_reason){ cib_invalid_agent,
					    "set agent= to a fence agent, such as fence_ipmilan" };
	if (!cib_property(c, CIB_FENCING_ENABLED))
		return (struct cib_reason){
			"stonith-enabled has rules, references or conflicting values",
			"set it once, without a rule"
		};
	if (is_banned(c, d))
		return (struct cib_reason){
			"location constraints may ban it from some nodes",
			"ban it only from the node that it fences, without a rule"
		};
	return parameters_unclear(c, d);
}

/* Store a name in the pool. A name that is missing or unsafe to log is stored as "?". */
static bool keep_name(const struct cib *c, const struct cib_device *d, const char *name,
		      qd_text *ret_text)
{
	return clusterconf_store_text(c->cc, d->primitive, name && is_word(name) ? name : "?",
				      ret_text);
}

static bool may_be_on(const char *value)
{
	return value && !qd_text_is_one_of(value, strlen(value), CIB_FALSE);
}

bool cib_device_record(const struct cib *c, const struct cib_device *d)
{
	struct qd_config *config = c->cc->config;
	const char *method = parameter(d, "method"), *agent = cib_device_agent(d);
	struct qd_cib_device *device;

	if (!clusterconf_check_count(c->cc, d->primitive, config->cib.device_count,
				     QD_CIB_DEVICES_MAX))
		return false;
	device = &config->cib.device[config->cib.device_count++];
	device->poison_pill = clusterconf_is(kind_of(d), "type", WRAPPER_AGENT) && !agent &&
			      method && strcmp(method, "lun") == 0;
	device->network_fencing = may_be_on(parameter(d, "network_fencing")) ||
				  may_be_on(parameter(d, "network-fencing"));
	device->delayed =
		sets_delay(d->primitive, DEVICE_DELAYS) || sets_delay(d->template, DEVICE_DELAYS);
	for (uint32_t i = 0; i < config->node_count; i++) {
		if (cib_device_fences(d, config->node[i].name) != CIB_FENCES_NOT)
			device->targets |= qd_bit(config->node[i].node_id);
	}
	return keep_name(c, d, cib_device_id(d), &device->id) &&
	       keep_name(c, d, clusterconf_get(kind_of(d), "type"), &device->type) &&
	       (!agent || keep_name(c, d, agent, &device->wrapped_agent));
}

/* ---- Arguments of the agent ---- */

/* Add the argument that identifies the target, unless the device sets it statically or has none. */
static bool add_plug(const struct cib *c, const struct cib_device *d, struct clusterconf_args *args)
{
	const char *key = parameter(d, "pcmk_host_argument"), *map = parameter(d, "pcmk_host_map");
	const char *given = parameter(d, key ? key : "plug");
	char text[QD_NODE_NAME_LEN];
	size_t size = 0;
	const char *plug = map ? plug_in(map, MAP_ENDS, c->node->name, &size) : NULL;

	if ((key && strcasecmp(key, "none") == 0) || (given && strcasecmp(given, "dynamic") != 0))
		return true;
	(void)snprintf(text, sizeof(text), "%.*s", plug ? (int)size : -1,
		       plug ? plug : c->node->name);
	return clusterconf_args_add(c->cc, d->primitive, args, key ? key : "plug", text);
}

/*
 * Return false for parameters that Pacemaker or fence_qdisk interprets. A delay is dropped too: it
 * only serves to decide a fence race, and the quorum disk has already chosen the winner.
 */
static bool is_for_agent(const char *name, const char *value)
{
	return strncmp(name, "pcmk_", 5) != 0 && strcmp(name, "agent") != 0 &&
	       strcmp(name, "action") != 0 && strcmp(name, "delay") != 0 &&
	       strcasecmp(value, "dynamic") != 0;
}

static bool add_parameters(const struct cib *c, const struct clusterconf_element *from,
			   struct clusterconf_args *args)
{
	for_each_child (set, from, "instance_attributes") {
		for_each_child (pair, set, "nvpair") {
			const char *name = clusterconf_get(pair, "name"),
				   *value = clusterconf_get(pair, "value");

			if (value && is_for_agent(name, value) &&
			    !clusterconf_args_add(c->cc, pair, args, name, value))
				return false;
		}
	}
	return true;
}

/*
 * Store the agent and the parameters that Pacemaker would pass to it. If a key occurs twice, the
 * agent uses the last value.
 */
static bool device_store(const struct cib *c, const struct cib_device *d, const char *agent,
			 struct qd_fence_device *ret)
{
	struct clusterconf_args args = { .used = 0 };

	return add_plug(c, d, &args) &&
	       clusterconf_args_add(c->cc, d->primitive, &args, "action", action_of(c, d)) &&
	       clusterconf_args_add(c->cc, d->primitive, &args, "nodename", c->node->name) &&
	       add_parameters(c, d->template, &args) && add_parameters(c, d->primitive, &args) &&
	       clusterconf_store_text(c->cc, d->primitive, cib_device_id(d), &ret->name) &&
	       clusterconf_store_text(c->cc, d->primitive, agent, &ret->agent) &&
	       clusterconf_store_text(c->cc, d->primitive, args.text, &ret->args);
}

bool cib_device_add(const struct cib *c, const struct cib_device *d)
{
	struct qd_fence_method *m = &c->node->method[c->node->method_count];

	if (c->node->method_count == QD_METHODS_MAX)
		return true;
	if (!device_store(c, d, cib_device_agent(d), &m->device[0]))
		return false;
	m->name = m->device[0].name;
	m->device_count = 1;
	c->node->method_count++;
	return true;
}

/* If only the agent knows which nodes it fences, the probe simply asks it for this node. */
static bool may_probe(const struct cib *c, const struct cib_device *d, const char *agent)
{
	if (!agent || !is_agent(agent) || cib_device_fences(d, c->node->name) == CIB_FENCES_NOT)
		return false;
	if (qd_text_is_one_of(agent, strlen(agent), "fence_kdump fence_heuristics_ping"))
		return false; /* these control no device */
	return !parameters_need_evaluation(d) && !inherits_parameters(c, d) &&
	       is_word(cib_device_id(d)) && is_in_lines(d->primitive) && is_in_lines(d->template) &&
	       action_of(c, d);
}

/* A device that may not be meant for this node would rightly report that the node has no key. */
static bool holds_key(const struct cib *c, const struct cib_device *d, const char *agent)
{
	return qd_text_is_one_of(agent, strlen(agent), QD_KEY_AGENTS) &&
	       !parameters_unclear(c, d).text;
}

static void status_device_record(const struct cib *c, const struct cib_device *d, const char *agent)
{
	struct qd_config_node *node = c->node;
	const bool probed = node->method_count == 0 && !node->probed_device.agent;
	const bool keyed = node->unfence_count < QD_DEVICES_MAX && holds_key(c, d, agent);
	struct qd_fence_device device;

	if ((!probed && !keyed) || !device_store(c, d, agent, &device))
		return;
	if (probed)
		node->probed_device = device;
	if (keyed)
		node->unfence[node->unfence_count++] = device;
}

void cib_status_devices_record(const struct cib *c)
{
	char error[CONFIG_ERROR_LEN];
	struct clusterconf quiet = *c->cc;
	const struct cib quiet_cib = { .cc = &quiet, .top = c->top, .node = c->node };
	struct cib_device d = { .primitive = NULL };

	/* A device that is too large to be stored is no reason to reject the CIB. */
	quiet.error = error;
	quiet.error_size = sizeof(error);
	while (cib_device_next(c, &d)) {
		const char *agent = cib_device_agent(&d) ? cib_device_agent(&d)
							 : clusterconf_get(kind_of(&d), "type");

		if (may_probe(c, &d, agent))
			status_device_record(&quiet_cib, &d, agent);
	}
}
