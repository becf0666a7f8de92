/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Readers for <clusternodes>, the nodes' fence methods, and <fencedevices>.
 *
 * A fence agent receives key=value lines in this order: the attributes of the node's <device>, then
 * nodename=, then the attributes of the <fencedevice>. name= is omitted from both. The order is
 * part of the interface, because an agent uses the last value of a repeated key.
 */

#include <stdio.h>
#include <string.h>

#include "agent_args.h"
#include "internal.h"
#include "fence_effect.h"

#define FENCEDEVICES_MAX 256u

struct fencedevices {
	unsigned count;
	const struct clusterconf_element *element[FENCEDEVICES_MAX];
	struct qd_fence_device device[FENCEDEVICES_MAX]; /* name and agent */
};

/* Return the index of the device with this name, or all->count if there is none. */
static unsigned find_device(const struct clusterconf *cc, const struct fencedevices *all,
			    const char *name)
{
	unsigned i = 0;

	while (i < all->count && strcmp(qd_config_text(cc->config, all->device[i].name), name) != 0)
		i++;
	return i;
}

static bool read_fencedevice(struct clusterconf *cc, const struct clusterconf_element *e,
			     struct fencedevices *all)
{
	unsigned duplicate;

	if (!clusterconf_check_count(cc, e, all->count, FENCEDEVICES_MAX) ||
	    !clusterconf_read_attributes(cc, e, "fencedevice", &all->device[all->count]))
		return false;
	duplicate = find_device(cc, all, clusterconf_get(e, "name"));
	if (duplicate < all->count)
		return clusterconf_reject(
			cc, e->line,
			"<fencedevice> name=\"%.100s\" is already used in line %u; choose a "
			"unique name",
			clusterconf_get(e, "name"), all->element[duplicate]->line);
	all->element[all->count++] = e;
	return true;
}

bool clusterconf_args_add(struct clusterconf *cc, const struct clusterconf_element *e,
			  struct clusterconf_args *args, const char *key, const char *value)
{
	size_t room = sizeof(args->text) - args->used;
	int n = snprintf(args->text + args->used, room, "%s=%s\n", key, value);

	if (n < 0 || (size_t)n >= room)
		return clusterconf_reject(
			cc, e->line,
			"<%s> %.64s= makes the fence agent's parameters longer than the "
			"maximum of %u bytes",
			e->name, key, QD_FENCE_ARGS_MAX - 1);
	args->used += (size_t)n;
	return true;
}

static bool args_add_attributes(struct clusterconf *cc, const struct clusterconf_element *e,
				struct clusterconf_args *args)
{
	for (const struct clusterconf_attribute *a = e->attributes; a; a = a->next) {
		if (strcmp(a->name, "name") != 0 &&
		    !clusterconf_args_add(cc, e, args, a->name, a->value))
			return false;
	}
	return true;
}

/* Reject a <device> that names no <fencedevice>, and list the names that exist. */
static bool reject_device(struct clusterconf *cc, const struct clusterconf_element *e,
			  const struct fencedevices *all)
{
	char names[200] = "";

	for (unsigned i = 0; i < all->count; i++)
		qd_text_add(names, sizeof(names), "%s%s", i ? ", " : "",
			    qd_config_text(cc->config, all->device[i].name));
	return clusterconf_reject(cc, e->line,
				  "<device> name=\"%.100s\" is invalid: no <fencedevice> has this "
				  "name; defined names: %s",
				  clusterconf_get(e, "name"), names[0] ? names : "(none)");
}

static bool read_device(struct clusterconf *cc, const struct clusterconf_element *e,
			const struct fencedevices *all, const char *victim,
			struct qd_fence_device *ret)
{
	struct clusterconf_args args = { .used = 0 };
	unsigned d;

	if (!clusterconf_read_attributes(cc, e, "device", ret))
		return false;
	d = find_device(cc, all, clusterconf_get(e, "name"));
	if (d == all->count)
		return reject_device(cc, e, all);
	if (!args_add_attributes(cc, e, &args) ||
	    (!strstr(args.text, "nodename=") &&
	     !clusterconf_args_add(cc, e, &args, "nodename", victim)) ||
	    !args_add_attributes(cc, all->element[d], &args))
		return false;
	*ret = all->device[d];
	if (fence_effect_of(qd_config_text(cc->config, ret->agent),
			    fence_args_cut_network(args.text), NULL) == FENCE_EFFECT_STORAGE)
		cc->config->has_storage_agent = 1;
	return clusterconf_store_text(cc, e, args.text, &ret->args);
}

/* Read all <device> elements of a <method> or an <unfence>. */
static bool read_devices(struct clusterconf *cc, const struct clusterconf_element *parent,
			 const struct fencedevices *all, const char *victim,
			 struct qd_fence_device *ret, uint32_t *ret_count)
{
	uint32_t count = 0;

	for_each_child (e, parent, "device") {
		if (!clusterconf_check_count(cc, e, count, QD_DEVICES_MAX) ||
		    !read_device(cc, e, all, victim, &ret[count]))
			return false;
		count++;
	}
	if (count == 0)
		clusterconf_warn(cc, parent->line,
				 "<%s> of node %s has no <device> and can never succeed",
				 parent->name, victim);
	*ret_count = count;
	return true;
}

static bool node_has_plug(const struct qd_config *config, const struct qd_config_node *node,
			  const char *args)
{
	for (const struct qd_fence_method *m = node->method; m < node->method + node->method_count;
	     m++) {
		for (uint32_t i = 0; i < m->device_count; i++) {
			if (agent_args_same_plug(qd_config_text(config, m->device[i].args), args))
				return true;
		}
	}
	return false;
}

/* A <clusternode> is often a copy of the previous one, and its plug is easily left unchanged. */
static void check_plug(struct clusterconf *cc, uint32_t line, const struct qd_config_node *node,
		       const struct qd_fence_device *device)
{
	for (const struct qd_config_node *other = cc->config->node; other < node; other++) {
		if (!node_has_plug(cc->config, other, qd_config_text(cc->config, device->args)))
			continue;
		clusterconf_warn(
			cc, line,
			"<device> name=\"%.40s\" gives node %.60s the same plug or BMC as node %.60s, so the wrong machine may be fenced; correct its port or address",
			qd_config_text(cc->config, device->name), node->name, other->name);
		return;
	}
}

static bool read_method(struct clusterconf *cc, const struct clusterconf_element *e,
			const struct fencedevices *all, struct qd_config_node *node)
{
	struct qd_fence_method *m = &node->method[node->method_count];
	const char *name;

	if (!clusterconf_check_count(cc, e, node->method_count, QD_METHODS_MAX) ||
	    !clusterconf_read_attributes(cc, e, "method", m))
		return false;
	name = clusterconf_get(e, "name");
	for (uint32_t i = 0; i < node->method_count; i++) {
		if (strcmp(qd_config_text(cc->config, node->method[i].name), name) == 0)
			clusterconf_notice(
				cc, e->line,
				"<method> name=\"%.100s\" of node %.100s appears twice; both methods "
				"are tried, in order",
				name, node->name);
	}
	if (!read_devices(cc, e, all, node->name, m->device, &m->device_count))
		return false;
	if (m->device_count > 0 && !agent_method_fences(cc->config, m))
		clusterconf_warn(
			cc, e->line,
			"<method> name=\"%.100s\" of node %.100s can never succeed, because "
			"none of its devices has action=\"reboot\" or action=\"off\"",
			name, node->name);
	for (uint32_t i = 0; i < m->device_count; i++)
		check_plug(cc, e->line, node, &m->device[i]);
	node->method_count++;
	return true;
}

static bool read_node_fencing(struct clusterconf *cc, const struct clusterconf_element *e,
			      const struct fencedevices *all, struct qd_config_node *node)
{
	const struct clusterconf_element *fence = clusterconf_single(cc, e, "fence");
	const struct clusterconf_element *unfence = clusterconf_single(cc, e, "unfence");

	for_each_child (m, fence, "method") {
		if (!read_method(cc, m, all, node))
			return false;
	}
	return !unfence ||
	       read_devices(cc, unfence, all, node->name, node->unfence, &node->unfence_count);
}

static bool check_duplicates(struct clusterconf *cc, const struct qd_config_node *node)
{
	for (const struct qd_config_node *n = cc->config->node; n < node; n++) {
		if (n->node_id == node->node_id)
			return clusterconf_reject(
				cc, node->line,
				"<clusternode> nodeid=\"%u\" is already used by %.100s in line %u; "
				"choose a unique ID",
				node->node_id, n->name, n->line);
		if (strcmp(n->name, node->name) == 0)
			return clusterconf_reject(
				cc, node->line,
				"<clusternode> name=\"%.100s\" is already used in line %u; choose a "
				"unique name",
				node->name, n->line);
	}
	return true;
}

/* With a quorum disk, a node's ID is also its slot number, which limits the range. */
static bool check_slot(struct clusterconf *cc, const struct clusterconf_element *e,
		       const struct qd_config_node *node)
{
	const struct clusterconf_element *root = e->parent->parent;

	return node->node_id <= QD_NODE_MAX || !clusterconf_child(root, "quorumd") ||
	       clusterconf_reject(
		       cc, e->line,
		       "<clusternode> nodeid=\"%u\" is invalid: the ID selects the node's "
		       "slot on the quorum disk; expected: 1 to %u",
		       node->node_id, QD_NODE_MAX);
}

/* Read the node's additional addresses, which become links 1 and up. */
static bool read_altnames(struct clusterconf *cc, const struct clusterconf_element *clusternode,
			  struct qd_config_node *node)
{
	for_each_child (e, clusternode, "altname") {
		struct clusterconf_link link = { .number = node->altname_count + 1 };

		if (!clusterconf_check_count(cc, e, node->altname_count, QD_LINKS_MAX - 1) ||
		    !clusterconf_link(cc, e, &link))
			return false;
		node->altname[node->altname_count++] = link.address;
	}
	return true;
}

static bool read_node(struct clusterconf *cc, const struct clusterconf_element *e,
		      const struct fencedevices *all)
{
	struct qd_config *config = cc->config;
	struct qd_config_node *node = &config->node[config->node_count];

	if (!clusterconf_check_count(cc, e, config->node_count, QD_NODE_MAX))
		return false;
	memset(node, 0, sizeof(*node)); /* a rejected node may have left data here */
	node->line = e->line;
	node->votes = 1;
	if (!clusterconf_read_attributes(cc, e, "clusternode", node) || !check_slot(cc, e, node) ||
	    !check_duplicates(cc, node) || !read_altnames(cc, e, node) ||
	    !read_node_fencing(cc, e, all, node))
		return false;
	config->node_count++;
	return true;
}

bool clusterconf_nodes(struct clusterconf *cc, const struct clusterconf_element *root)
{
	const struct clusterconf_element *devices = clusterconf_single(cc, root, "fencedevices");
	const struct clusterconf_element *nodes = clusterconf_single(cc, root, "clusternodes");
	struct fencedevices all = { .count = 0 };
	bool good = true;

	for_each_child (e, devices, "fencedevice")
		good = read_fencedevice(cc, e, &all) && good;
	for_each_child (e, nodes, "clusternode")
		good = read_node(cc, e, &all) && good;
	return good;
}
