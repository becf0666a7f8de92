/* SPDX-License-Identifier: BSD-3-Clause */
/* Extract hints from Pacemaker's configuration. See cib.h. */
#include "cib.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fnmatch.h>
#include <regex.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>
#include <unistd.h>

#include "io/config/known_agents.h"
#include "io/config/tree.h"

/* Pacemaker's spellings of the two boolean values. Case does not matter. */
#define TRUE_WORDS  "true yes on y 1"
#define FALSE_WORDS "false no off n 0"

#define HOST_SEPARATORS " \t\n,;:="

/* A <primitive> of class stonith. */
struct primitive {
	const struct clusterconf_element *own;
	const struct clusterconf_element *template; /* supplies its defaults; may be NULL */
};

/* ---- Names and values ---- */

/* Return true if the attribute is set to one of these words, which are separated by spaces. */
static bool is_one_of(const struct clusterconf_element *e, const char *attribute, const char *words)
{
	const char *text = clusterconf_get(e, attribute);

	return text && qd_text_is_one_of(text, strlen(text), words);
}

/* Return the value of the first pair below `e` that has one of these names, or NULL. */
static const char *value_below(const struct clusterconf_element *e, const char *names)
{
	for_each_below (pair, e, "nvpair") {
		if (is_one_of(pair, "name", names) && clusterconf_get(pair, "value"))
			return clusterconf_get(pair, "value");
	}
	return NULL;
}

/* Return true if any pair below `e` gives one of these names one of these values. */
static bool may_be(const struct clusterconf_element *e, const char *names, const char *values)
{
	for_each_below (pair, e, "nvpair") {
		if (is_one_of(pair, "name", names) && is_one_of(pair, "value", values))
			return true;
	}
	return false;
}

/* Return true if any pair below `e` gives one of these names none of these values. */
static bool may_differ(const struct clusterconf_element *e, const char *names, const char *values)
{
	for_each_below (pair, e, "nvpair") {
		if (is_one_of(pair, "name", names) && !is_one_of(pair, "value", values))
			return true;
	}
	return false;
}

/* Return the milliseconds of the unit, which has `size` bytes, or 0 if it is unknown. */
static uint32_t unit_ms(const char *unit, size_t size)
{
	if (size == 0 || qd_text_is_one_of(unit, size, "s sec"))
		return 1000;
	if (qd_text_is_one_of(unit, size, "ms msec"))
		return 1;
	if (qd_text_is_one_of(unit, size, "m min"))
		return 60000;
	return qd_text_is_one_of(unit, size, "h hr") ? 3600000 : 0;
}

/* Read a number such as "1.5" in thousandths, and advance the text. False if there is none. */
static bool thousandths_read(const char **text, uint64_t *ret)
{
	char *end;
	const unsigned long whole = strtoul(*text, &end, 10);

	if (end == *text || whole > QD_MS_MAX)
		return false;
	*ret = (uint64_t)whole * 1000;
	if (*end == '.') {
		end++;
		for (uint64_t weight = 100; *end >= '0' && *end <= '9'; weight /= 10)
			*ret += weight * (uint64_t)(*end++ - '0');
	}
	*text = end + strspn(end, " ");
	return true;
}

bool cib_duration_parse(const char *text, uint64_t *ret_ms)
{
	uint64_t ms = 0, thousandths;

	if (strncasecmp(text, "PT", 2) == 0 && text[2])
		text += 2;
	for (size_t size; *text; text += size + strspn(text + size, " ")) {
		if (!thousandths_read(&text, &thousandths))
			return false;
		size = strcspn(text, " 0123456789");
		if (unit_ms(text, size) == 0)
			return false;
		ms += thousandths * unit_ms(text, size) / 1000;
	}
	*ret_ms = ms;
	return true;
}

uint32_t cib_duration_ms(const char *text)
{
	uint64_t ms;

	return cib_duration_parse(text, &ms) ? (uint32_t)MIN(ms, QD_MS_MAX) : QD_MS_MAX;
}

/* Return the longest duration that a pair below `e` gives one of these names, or 0. A list of
 * delays by node, such as "n1:0;n2:5", is not understood and therefore counts as the longest. */
static uint32_t longest_ms(const struct clusterconf_element *e, const char *names)
{
	uint32_t longest = 0;

	for_each_below (pair, e, "nvpair") {
		const char *value = clusterconf_get(pair, "value");

		if (value && is_one_of(pair, "name", names))
			longest = MAX(longest, cib_duration_ms(value));
	}
	return longest;
}

static void timeouts_read(const struct clusterconf_element *top, struct cib *cib)
{
	for_each_below (pair, top, "nvpair") {
		const char *value = clusterconf_get(pair, "value");
		const uint32_t ms = value ? cib_duration_ms(value) : 0;

		if (!ms ||
		    !is_one_of(
			    pair, "name",
			    "stonith-timeout fencing-timeout pcmk_reboot_timeout pcmk_off_timeout"))
			continue;
		cib->shortest_timeout_ms = cib->timeout_ms ? MIN(cib->shortest_timeout_ms, ms) : ms;
		cib->timeout_ms = MAX(cib->timeout_ms, ms);
	}
}

/* Return true if the text is a non-empty name of valid length, without spaces or line breaks. */
static bool is_word(const char *text)
{
	return text && text[0] && strlen(text) < QD_NODE_NAME_LEN && !strchr(text, ' ') &&
	       qd_text_is_line(text, strlen(text) + 1);
}

/* Copy a name. One that is missing or unsafe to log is replaced by `otherwise`. */
static void name_copy(char ret_name[QD_NODE_NAME_LEN], const char *name, const char *otherwise)
{
	(void)snprintf(ret_name, QD_NODE_NAME_LEN, "%s", is_word(name) ? name : otherwise);
}

/* `text` may be NULL. */
static uint32_t text_digest(uint32_t digest, const char *text)
{
	for (const char *at = text; at && *at; at++)
		digest = digest * 31 + (unsigned char)*at;
	return digest;
}

static uint32_t attributes_digest(uint32_t digest, const struct clusterconf_element *e)
{
	for (const struct clusterconf_attribute *a = e->attributes; a; a = a->next)
		digest = text_digest(digest, a->value);
	return digest;
}

static uint32_t pairs_digest(uint32_t digest, const struct clusterconf_element *e)
{
	for_each_below (pair, e, "nvpair")
		digest = attributes_digest(digest, pair);
	return digest;
}

/* ---- Cluster properties and nodes ---- */

static enum cib_policy policy_read(const struct clusterconf_element *options)
{
	static const char name[] = "no-quorum-policy";

	if (may_be(options, name, "ignore"))
		return CIB_POLICY_IGNORE;
	if (may_be(options, name, "fence suicide"))
		return CIB_POLICY_FENCE;
	if (may_differ(options, name, "stop freeze"))
		return CIB_POLICY_OTHER;
	return may_be(options, name, "freeze") && !may_be(options, name, "stop") ? CIB_POLICY_FREEZE
										 : CIB_POLICY_STOP;
}

static bool has_dlm(const struct clusterconf_element *resources)
{
	static const char agents[] = "controld lvmlockd clvm";

	for_each_below (e, resources, "primitive") {
		if (is_one_of(e, "type", agents))
			return true;
	}
	for_each_child (e, resources, "template") {
		if (is_one_of(e, "type", agents))
			return true;
	}
	return may_be(resources, "fstype", "gfs2 ocfs2");
}

static void properties_read(const struct clusterconf_element *top, struct cib *cib)
{
	const struct clusterconf_element *options = clusterconf_child(top, "crm_config");

	cib->fencing_disabled = may_be(options, "stonith-enabled fencing-enabled", FALSE_WORDS);
	cib->maintenance_mode = may_be(options, "maintenance-mode", TRUE_WORDS);
	cib->no_startup_fencing = may_be(options, "startup-fencing", FALSE_WORDS);
	cib->action_off = may_be(options, "stonith-action fencing-action", "off poweroff");
	cib->policy = policy_read(options);
	cib->has_dlm = has_dlm(clusterconf_child(top, "resources"));
	cib->unfences = may_be(top, "provides requires", "unfencing");
	cib->have_watchdog = may_be(options, "have-watchdog", TRUE_WORDS);
	cib->watchdog_fences =
		cib->have_watchdog &&
		longest_ms(options, "stonith-watchdog-timeout fencing-watchdog-timeout") > 0;
	cib->delayed_by_priority = longest_ms(options, CIB_PRIORITY_DELAY) > 0;
	cib->compares_priorities =
		cib->delayed_by_priority || longest_ms(options, CIB_SAVED CIB_PRIORITY_DELAY) > 0;
	timeouts_read(top, cib);
}

/* Return the node ID if the node can have a slot on the quorum disk, and 0 otherwise. The CIB also
 * lists remote nodes. */
static uint32_t member_id(const struct clusterconf_element *node)
{
	const char *type = clusterconf_get(node, "type"), *text = clusterconf_get(node, "id");
	char *end;
	const unsigned long id = text ? strtoul(text, &end, 10) : 0;

	if (!id || *end || id > QD_NODE_MAX || (type && strcmp(type, "member") != 0))
		return 0;
	return is_word(clusterconf_get(node, "uname")) ? (uint32_t)id : 0;
}

/* ---- Fencing levels ---- */

/* The ways in which a level can select a node. Pacemaker uses only the levels of the highest kind. */
enum selection { NOT_SELECTED, BY_ATTRIBUTE, BY_PATTERN, BY_NAME };

static bool pattern_matches(const char *pattern, const char *name)
{
	regex_t regex;
	bool matches;

	if (regcomp(&regex, pattern, REG_EXTENDED | REG_NOSUB) != 0)
		return false;
	matches = regexec(&regex, name, 0, NULL, 0) == 0;
	regfree(&regex);
	return matches;
}

static enum selection selection_of(const struct clusterconf_element *level,
				   const struct clusterconf_element *node)
{
	const char *name = clusterconf_get(node, "uname"),
		   *target = clusterconf_get(level, "target"),
		   *pattern = clusterconf_get(level, "target-pattern"),
		   *attribute = clusterconf_get(level, "target-attribute"),
		   *value = clusterconf_get(level, "target-value");

	if (target)
		return strcasecmp(target, name) == 0 ? BY_NAME : NOT_SELECTED;
	if (pattern)
		return pattern_matches(pattern, name) ? BY_PATTERN : NOT_SELECTED;
	for_each_below (pair, attribute && value ? node : NULL, "nvpair") {
		if (clusterconf_is(pair, "name", attribute) && clusterconf_is(pair, "value", value))
			return BY_ATTRIBUTE;
	}
	return NOT_SELECTED;
}

static uint32_t selector_of(const struct clusterconf_element *level)
{
	const uint32_t pattern = text_digest(0, clusterconf_get(level, "target-pattern"));

	/* The value need not be included, because a node has only one for each attribute. */
	return text_digest(pattern, clusterconf_get(level, "target-attribute"));
}

static bool levels_read(const struct clusterconf_element *topology, struct cib *cib)
{
	for_each_child (level, topology, "fencing-level") {
		const char *devices = clusterconf_get(level, "devices");

		if (cib->level_count == CIB_LEVELS_MAX || !devices ||
		    strlen(devices) >= CIB_LEVEL_LEN)
			return false;
		cib->level[cib->level_count].selector = selector_of(level);
		(void)snprintf(cib->level[cib->level_count].devices, CIB_LEVEL_LEN, "%s", devices);
		qd_text_clean(cib->level[cib->level_count++].devices);
		cib->digest = attributes_digest(cib->digest, level);
	}
	return true;
}

/* Add the node to the targets of its levels, which levels_read() has stored in the same order. */
static void levels_assign(const struct clusterconf_element *topology,
			  const struct clusterconf_element *node, qd_mask bit, struct cib *cib)
{
	enum selection best = BY_ATTRIBUTE;
	struct cib_level *stored = cib->level;

	for_each_child (level, topology, "fencing-level")
		best = MAX(best, selection_of(level, node));
	for_each_child (level, topology, "fencing-level")
		stored++->targets |= selection_of(level, node) == best ? bit : 0;
}

static void nodes_read(const struct clusterconf_element *top, struct cib *cib)
{
	for_each_child (e, clusterconf_child(top, "nodes"), "node") {
		struct cib_node *node = &cib->node[cib->node_count];

		if (!member_id(e) || cib->node_count == QD_NODE_MAX)
			continue;
		node->id = member_id(e);
		node->bit = qd_bit(++cib->node_count);
		name_copy(node->name, clusterconf_get(e, "uname"), "");
		levels_assign(clusterconf_child(top, "fencing-topology"), e, node->bit, cib);
	}
}

/* ---- Fence devices ---- */

bool cib_needs_evaluation(const struct clusterconf_element *e)
{
	for_each_child (set, e, "instance_attributes") {
		if (clusterconf_get(set, "id-ref") || clusterconf_child(set, "rule"))
			return true;
		for_each_child (pair, set, "nvpair") {
			if (clusterconf_get(pair, "id-ref"))
				return true;
		}
	}
	return false;
}

/* Return true if the name is a word of a host list or map, or if that has escapes or is empty. */
static bool hosts_may_include(const char *hosts, const char *name)
{
	if (!hosts || !hosts[0] || strchr(hosts, '\\'))
		return true;
	for (size_t size; *hosts; hosts += size + strspn(hosts + size, HOST_SEPARATORS)) {
		size = strcspn(hosts, HOST_SEPARATORS);
		if (size == strlen(name) && strncasecmp(hosts, name, size) == 0)
			return true;
	}
	return false;
}

/* Return false only if the device has fixed lists of its targets, and none includes the node. */
static bool may_fence(const struct primitive *p, const char *name)
{
	const struct clusterconf_element *const sources[] = { p->own, p->template };
	bool has_list = false;

	for (size_t i = 0; i < sizeof(sources) / sizeof(sources[0]); i++) {
		if (cib_needs_evaluation(sources[i]) ||
		    may_differ(sources[i], "pcmk_host_check", "static-list"))
			return true;
		for_each_below (pair, sources[i], "nvpair") {
			if (!is_one_of(pair, "name", "pcmk_host_list pcmk_host_map"))
				continue;
			if (hosts_may_include(clusterconf_get(pair, "value"), name))
				return true;
			has_list = true;
		}
	}
	return !has_list;
}

static const char *role_in(const struct clusterconf_element *e)
{
	for_each_child (set, e, "meta_attributes") {
		if (value_below(set, "target-role"))
			return value_below(set, "target-role");
	}
	return NULL;
}

static bool is_stopped(const struct clusterconf_element *top, const struct primitive *p)
{
	const char *role = NULL;

	/* The primitive may inherit target-role from its group or clone. */
	for (const struct clusterconf_element *e = p->own; !role && e != top; e = e->parent)
		role = role_in(e);
	role = role ? role : role_in(p->template);
	role = role ? role : role_in(clusterconf_child(top, "rsc_defaults"));
	return role && strcasecmp(role, "Stopped") == 0;
}

/* Return true if an order constraint may start something after this resource, template or tag. */
static bool is_ordered_first(const struct clusterconf_element *top, const char *id)
{
	for_each_child (order, id ? clusterconf_child(top, "constraints") : NULL, "rsc_order") {
		if (clusterconf_is(order, "first", id))
			return true;
		for_each_below (member, order, "resource_ref") {
			if (clusterconf_is(member, "id", id))
				return true;
		}
	}
	return false;
}

/* The same, but also through the resource's tags. `id` may be NULL. */
static bool has_dependents(const struct clusterconf_element *top, const char *id)
{
	const struct clusterconf_element *tags = id ? clusterconf_child(top, "tags") : NULL;

	for_each_below (member, tags, "obj_ref") {
		if (clusterconf_is(member, "id", id) &&
		    is_ordered_first(top, clusterconf_get(member->parent, "id")))
			return true;
	}
	return is_ordered_first(top, id);
}

/* The later members of a group restart too, and so does whatever is ordered after them. */
static bool precedes_service_in_group(const struct clusterconf_element *top,
				      const struct clusterconf_element *e)
{
	if (strcmp(e->parent->name, "group") != 0)
		return false;
	while ((e = clusterconf_next(e))) {
		const struct clusterconf_element *template = cib_template_of(e);

		if (!clusterconf_is(template ? template : e, "class", "stonith"))
			return true;
		if (has_dependents(top, clusterconf_get(e, "id")) ||
		    has_dependents(top, clusterconf_get(e, "template")))
			return true;
	}
	return false;
}

/* Return true if another resource refers to the device's parameters, and would change with them. */
static bool shares_parameters(const struct clusterconf_element *top,
			      const struct clusterconf_element *device)
{
	for_each_child (set, device, "instance_attributes") {
		const char *id = clusterconf_get(set, "id");

		for_each_below (other, top, "instance_attributes") {
			if (id && clusterconf_is(other, "id-ref", id))
				return true;
		}
	}
	return false;
}

bool cib_edit_restarts(const struct cib *cib, const struct clusterconf_element *device)
{
	const struct clusterconf_element *top = cib->configuration;

	for (const struct clusterconf_element *e = device; e != top; e = e->parent) {
		if (has_dependents(top, clusterconf_get(e, "id")))
			return true;
	}
	return cib->unfences || precedes_service_in_group(top, device) ||
	       shares_parameters(top, device) ||
	       has_dependents(top, clusterconf_get(device, "template"));
}

/* Add what the parameters of a primitive or its template say. `e` may be NULL. */
static void parameters_read(const struct clusterconf_element *e, struct cib_device *device)
{
	if (!device->address[0])
		name_copy(device->address, value_below(e, "ip ipaddr"), "");
	device->isolates |= may_be(e, "provides", "unfencing") ||
			    may_differ(e, "network_fencing network-fencing", FALSE_WORDS);
	device->delayed |= longest_ms(e, CIB_DEVICE_DELAYS) > 0;
	device->cycles |= may_be(e, "method", "cycle") &&
			  !agent_has_trait(device->agent, AGENT_CYCLES_BY_DESIGN);
	device->has_own_actions |= may_differ(e, "pcmk_reboot_action action", "reboot") ||
				   may_differ(e, "pcmk_off_action", "off") ||
				   may_differ(e, "pcmk_on_action", "on");
	device->aptpl |= value_below(e, "aptpl") != NULL;
	device->status_timeout_ms =
		MAX(device->status_timeout_ms, longest_ms(e, "pcmk_status_timeout"));
}

/*
 * The helpers run a device's agent as root to read its metadata, so the type must not lead to any
 * other program. Pacemaker takes its agents from /usr/sbin. The names of Linux-HA plugins are kept
 * for their traits, and lead to no program.
 */
static bool is_agent(const char *type)
{
	char path[sizeof("/usr/sbin/") + QD_NODE_NAME_LEN];

	if (strchr(type, '/'))
		return fnmatch("external/*", type, FNM_PATHNAME) == 0;
	(void)snprintf(path, sizeof(path), "/usr/sbin/%s", type);
	return fnmatch("fence_*", type, 0) == 0 || agent_has_trait(type, AGENT_CANNOT_RACE) ||
	       access(path, F_OK) == 0;
}

static void device_read(const struct clusterconf_element *top, const struct primitive *p,
			struct cib *cib)
{
	struct cib_device *device = &cib->device[cib->device_count++];
	const char *type = clusterconf_get(p->template ? p->template : p->own, "type");

	name_copy(device->id, clusterconf_get(p->own, "id"), "?");
	name_copy(device->agent, type && is_agent(type) ? type : NULL, "?");
	device->type_is_path = type && strchr(type, '/') && !is_agent(type);
	parameters_read(p->own, device);
	parameters_read(p->template, device);
	device->edit_restarts = cib_edit_restarts(cib, p->own);
	for (uint32_t i = 0; i < cib->node_count; i++)
		device->targets |= may_fence(p, cib->node[i].name) ? cib->node[i].bit : 0;
	cib->digest = attributes_digest(cib->digest, p->own);
	cib->digest = pairs_digest(pairs_digest(cib->digest, p->own), p->template);
	for_each_child (location, clusterconf_child(top, "constraints"), "rsc_location") {
		if (clusterconf_is(location, "rsc", device->id))
			cib->digest = attributes_digest(cib->digest, location);
	}
}

const struct clusterconf_element *cib_template_of(const struct clusterconf_element *primitive)
{
	const char *id = clusterconf_get(primitive, "template");

	for (const struct clusterconf_element *e = primitive->parent; id && e; e = e->parent) {
		for_each_child (template, e, "template") {
			if (clusterconf_is(template, "id", id))
				return template;
		}
	}
	return NULL;
}

static bool devices_read(const struct clusterconf_element *top, struct cib *cib)
{
	const struct clusterconf_element *resources = clusterconf_child(top, "resources");

	for_each_below (e, resources, "primitive") {
		const struct primitive p = { .own = e, .template = cib_template_of(e) };

		if (!clusterconf_is(p.template ? p.template : e, "class", "stonith"))
			continue;
		cib->defines_device = true;
		if (is_stopped(top, &p))
			continue;
		if (cib->device_count == CIB_DEVICES_MAX)
			return false;
		device_read(top, &p, cib);
	}
	return true;
}

/* ---- The health agent ---- */

static bool has_health_agent(const struct clusterconf_element *top)
{
	for_each_child (clone, clusterconf_child(top, "resources"), "clone") {
		for_each_below (e, clone, "primitive") {
			if (clusterconf_is(e, "provider", "qdisk") &&
			    clusterconf_is(e, "type", "health") &&
			    !is_stopped(top, &(struct primitive){ .own = e }))
				return true;
		}
	}
	return false;
}

static bool has_health_rule(const struct clusterconf_element *constraints)
{
	bool missing = false, red = false;

	for_each_below (e, constraints, "expression") {
		if (!clusterconf_is(e, "attribute", "qdisk-health"))
			continue;
		missing |= clusterconf_is(e, "operation", "not_defined");
		red |= clusterconf_is(e, "value", "red");
	}
	return missing && red;
}

/* ---- The addresses of the services ---- */

static bool address_parse(const char *text, struct sockaddr_storage *ret)
{
	struct sockaddr_in ipv4 = { .sin_family = AF_INET };
	struct sockaddr_in6 ipv6 = { .sin6_family = AF_INET6 };

	if (inet_pton(AF_INET, text, &ipv4.sin_addr) == 1)
		memcpy(ret, &ipv4, sizeof(ipv4));
	else if (inet_pton(AF_INET6, text, &ipv6.sin6_addr) == 1)
		memcpy(ret, &ipv6, sizeof(ipv6));
	else
		return false;
	return true;
}

static void addresses_read(const struct clusterconf_element *top, struct cib *cib)
{
	const struct clusterconf_element *resources = clusterconf_child(top, "resources");

	for_each_below (e, resources, "primitive") {
		const char *ip =
			is_one_of(e, "type", "IPaddr IPaddr2") ? value_below(e, "ip") : NULL;

		if (ip && cib->address_count < CIB_ADDRESSES_MAX &&
		    address_parse(ip, &cib->address[cib->address_count]))
			cib->address_count++;
	}
}

/* ---- The document ---- */

static int document_read(const char *file, const struct clusterconf_element *root, struct cib *ret,
			 char *error, size_t error_size)
{
	const struct clusterconf_element *top =
		root ? clusterconf_child(root, "configuration") : NULL;

	memset(ret, 0, sizeof(*ret));
	if (!top)
		return root ? 0 : -EINVAL;
	ret->configuration = top;
	properties_read(top, ret);
	addresses_read(top, ret);
	ret->has_health_agent = has_health_agent(top);
	ret->has_health_rule = has_health_rule(clusterconf_child(top, "constraints"));
	if (levels_read(clusterconf_child(top, "fencing-topology"), ret)) {
		nodes_read(top, ret);
		if (devices_read(top, ret))
			return 0;
	}
	(void)snprintf(
		error, error_size,
		"%s: qdiskd supports at most %u fence devices and %u fencing levels, each with "
		"a list of devices shorter than %u bytes",
		file, CIB_DEVICES_MAX, CIB_LEVELS_MAX, CIB_LEVEL_LEN);
	return -EINVAL;
}

int cib_parse(const char *xml, size_t size, struct cib *ret, char *error, size_t error_size)
{
	return document_read(CIB_NAME,
			     clusterconf_tree_parse(CIB_NAME, xml, size, error, error_size), ret,
			     error, error_size);
}

int cib_read(const char *path, struct cib *ret, char *error, size_t error_size)
{
	return document_read(path, clusterconf_tree_read(path, error, error_size), ret, error,
			     error_size);
}

/* ---- Queries ---- */

const struct cib_node *cib_node_find(const struct cib *cib, uint32_t id, const char *name)
{
	const struct cib_node *by_id = NULL, *by_name = NULL;
	unsigned with_id = 0;

	for (const struct cib_node *node = cib->node; node < cib->node + cib->node_count; node++) {
		if (strcasecmp(node->name, name) == 0)
			by_name = node;
		if (node->id == id)
			by_id = node;
		with_id += node->id == id;
	}
	return with_id == 1 ? by_id : by_name;
}

bool cib_list_next(const char **list, char ret_id[QD_NODE_NAME_LEN])
{
	const size_t size = strcspn(*list += strspn(*list, ", "), ", ");

	(void)snprintf(ret_id, QD_NODE_NAME_LEN, "%.*s", (int)size, *list);
	*list += size;
	return size > 0;
}

bool cib_list_has(const char *list, const char *id)
{
	char other[QD_NODE_NAME_LEN];

	while (cib_list_next(&list, other)) {
		if (strcmp(other, id) == 0)
			return true;
	}
	return false;
}

bool cib_same_resource(const char *id, const char *other)
{
	const size_t size = strcspn(id, ":");

	return strcspn(other, ":") == size && strncmp(id, other, size) == 0;
}

const struct cib_device *cib_device_find(const struct cib *cib, const char *id)
{
	for (uint32_t i = 0; i < cib->device_count; i++) {
		if (cib_same_resource(cib->device[i].id, id))
			return &cib->device[i];
	}
	return NULL;
}

bool cib_device_targets(const struct cib_device *device, const struct cib_node *node)
{
	return !node || (device->targets & node->bit);
}

bool cib_device_is_used(const struct cib *cib, const struct cib_device *device,
			const struct cib_node *node)
{
	bool has_levels = false, is_listed = false;

	for (const struct cib_level *l = cib->level; l < cib->level + cib->level_count; l++) {
		if (!(l->targets & node->bit))
			continue;
		has_levels = true;
		is_listed |= cib_list_has(l->devices, device->id);
	}
	return cib_device_targets(device, node) && (is_listed || !has_levels);
}

bool cib_has_fencing(const struct cib *cib, const struct cib_node *node)
{
	for (uint32_t i = 0; i < cib->device_count; i++) {
		if (cib_device_targets(&cib->device[i], node))
			return true;
	}
	return cib->watchdog_fences;
}

bool cib_device_uses_keys(const struct cib_device *device)
{
	return agent_has_trait(device->agent, AGENT_USES_KEYS);
}

bool cib_fencing_needs_quorum(const struct cib *cib, const struct cib_node *node)
{
	for (const struct cib_device *d = cib->device; d < cib->device + cib->device_count; d++) {
		if (cib_device_targets(d, node) &&
		    agent_has_trait(d->agent, AGENT_NEEDS_QUORUM_LOSS))
			return true;
	}
	return cib->have_watchdog;
}

static bool only_isolates(const struct cib_device *device)
{
	return device->isolates || cib_device_uses_keys(device) ||
	       agent_has_trait(device->agent, AGENT_DISABLES_PORT);
}

/* A level succeeds only if all of its devices do, so one that stops the node is enough. */
static bool level_only_isolates(const struct cib *cib, const char *list)
{
	char id[QD_NODE_NAME_LEN];
	bool isolates = false;

	while (cib_list_next(&list, id)) {
		const struct cib_device *device = cib_device_find(cib, id);

		if (device && only_isolates(device))
			isolates = true;
		else if (!device || !agent_has_trait(device->agent, AGENT_CONDITION))
			return false;
	}
	return isolates;
}

bool cib_fencing_may_only_isolate(const struct cib *cib)
{
	qd_mask with_levels = 0;

	for (const struct cib_level *l = cib->level; l < cib->level + cib->level_count; l++) {
		if (l->targets && level_only_isolates(cib, l->devices))
			return true;
		with_levels |= l->targets;
	}
	for (const struct cib_device *d = cib->device; d < cib->device + cib->device_count; d++) {
		if (only_isolates(d) && (d->targets & ~with_levels))
			return true;
	}
	return false;
}

bool cib_fencing_may_leave_running(const struct cib *cib)
{
	for (const struct cib_device *d = cib->device; d < cib->device + cib->device_count; d++) {
		if (only_isolates(d))
			return true;
	}
	return cib_fencing_needs_quorum(cib, NULL);
}
