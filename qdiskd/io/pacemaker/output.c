/* SPDX-License-Identifier: BSD-3-Clause */
/* Parse the XML output of stonith_admin and crm_mon. See output.h. */
#include "output.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "io/config/tree.h"

/* Return the element of this name directly below the root, or NULL. */
static const struct clusterconf_element *section(const struct clusterconf_element *root,
						 const char *name)
{
	return root ? clusterconf_child(root, name) : NULL;
}

static const struct clusterconf_element *parse(const char *xml, size_t size)
{
	return xml ? clusterconf_tree_parse("", xml, size, NULL, 0) : NULL;
}

bool pacemaker_history_pending(const char *xml, size_t size)
{
	const struct clusterconf_element *root = parse(xml, size);

	for_each_below (event, root, "fence_event") {
		if (clusterconf_is(event, "status", "pending"))
			return true;
	}
	return false;
}

/* Return true if crm_mon lists a failed operation of this resource. Its key is ID_TASK_INTERVAL. */
static bool has_failed_operation(const struct clusterconf_element *failures, const char *id)
{
	for_each_child (failure, failures, "failure") {
		const char *key = clusterconf_get(failure, "op_key");
		const char *task = clusterconf_get(failure, "task");
		char prefix[2 * QD_NODE_NAME_LEN];

		if (!key || !task)
			continue;
		(void)snprintf(prefix, sizeof(prefix), "%s_%s_", id, task);
		if (strncmp(key, prefix, strlen(prefix)) == 0)
			return true;
	}
	return false;
}

/* Return true if the device is marked as failed, or is stopped after a failed start or monitor. */
static bool device_failed(const struct clusterconf_element *root, const char *id)
{
	const struct clusterconf_element *resources = section(root, "resources");
	bool active = false;

	for_each_below (resource, resources, "resource") {
		if (!clusterconf_is(resource, "id", id))
			continue;
		if (clusterconf_is(resource, "failed", "true"))
			return true;
		active |= clusterconf_is(resource, "active", "true");
	}
	return !active && has_failed_operation(section(root, "failures"), id);
}

/* Return the bit of a <node>, or 0 if it is not a corosync node. The ID of a remote node is a name. */
static qd_mask node_bit(const struct clusterconf_element *node)
{
	const char *text = clusterconf_get(node, "id");
	char *end;
	unsigned long id = text ? strtoul(text, &end, 10) : 0;

	return id && !*end && id <= QD_NODE_MAX ? qd_bit((uint32_t)id) : 0;
}

static bool is_service(const struct clusterconf_element *resource)
{
	const char *agent = clusterconf_get(resource, "resource_agent");

	if (!agent || strncmp(agent, "stonith:", strlen("stonith:")) == 0)
		return false;
	if (!clusterconf_is(resource, "active", "true") ||
	    clusterconf_is(resource, "failed", "true"))
		return false;
	if (clusterconf_is(resource, "role", "Promoted") ||
	    clusterconf_is(resource, "role", "Master"))
		return true;
	for (const struct clusterconf_element *e = resource->parent; e; e = e->parent) {
		if (strcmp(e->name, "clone") == 0)
			return false;
	}
	return true;
}

/* While an operation is in progress, crm_mon prints its name in place of the resource's role. */
static bool is_changing(const struct clusterconf_element *resource)
{
	const char *role = clusterconf_get(resource, "role");

	return role && qd_text_is_one_of(role, strlen(role),
					 "Starting Stopping Migrating Promoting Demoting");
}

static int nodes_read(const struct clusterconf_element *root, struct pacemaker_nodes *ret)
{
	const struct clusterconf_element *nodes = section(root, "nodes");
	const struct clusterconf_element *resources = section(root, "resources");

	*ret = (struct pacemaker_nodes){ .online = 0 };
	if (!nodes)
		return -EBADMSG;
	for_each_child (node, nodes, "node") {
		if (clusterconf_is(node, "online", "true"))
			ret->online |= node_bit(node);
		if (clusterconf_is(node, "standby", "true") ||
		    clusterconf_is(node, "shutdown", "true"))
			ret->standby |= node_bit(node);
		if (clusterconf_is(node, "shutdown", "true"))
			ret->stopping |= node_bit(node);
		if (clusterconf_is(node, "pending", "true"))
			ret->pending |= node_bit(node);
		if (clusterconf_is(node, "unclean", "true"))
			ret->unclean |= node_bit(node);
	}
	for_each_below (resource, resources, "resource") {
		for_each_child (node, resource, "node")
			ret->serving |= is_service(resource) ? node_bit(node) : 0;
	}
	return 0;
}

static bool has_device(const struct cib *cib, const struct clusterconf_element *e)
{
	const char *name = clusterconf_get(e, "name");

	return cib_has_fencing(cib, name ? cib_node_find(cib, /* id */ 0, name) : NULL);
}

static uint32_t devices_digest(const struct clusterconf_element *root, const struct cib *cib)
{
	uint32_t digest = cib->digest;

	for (uint32_t i = 0; i < cib->device_count; i++)
		digest = digest * 31 + device_failed(root, cib->device[i].id);
	return digest;
}

int pacemaker_cluster_read(const char *xml, size_t size, const struct cib *cib,
			   struct pacemaker_cluster *ret)
{
	const struct clusterconf_element *root = parse(xml, size);
	const struct clusterconf_element *options =
		section(section(root, "summary"), "cluster_options");
	const struct clusterconf_element *resources = section(root, "resources");

	*ret = (struct pacemaker_cluster){ .unmanaged = 0 };
	if (!options || nodes_read(root, &ret->nodes) != 0)
		return -EBADMSG;
	ret->freezes = clusterconf_is(options, "no-quorum-policy", "freeze");
	ret->ignores_quorum = clusterconf_is(options, "no-quorum-policy", "ignore");
	ret->maintenance_mode = clusterconf_is(options, "maintenance-mode", "true");
	ret->fencing_disabled = clusterconf_is(options, "stonith-enabled", "false") ||
				clusterconf_is(options, "fencing-enabled", "false");
	for_each_child (node, section(root, "nodes"), "node") {
		if (clusterconf_is(node, "maintenance", "true"))
			ret->unmanaged |= node_bit(node);
		if (cib && !has_device(cib, node))
			ret->no_device |= node_bit(node);
	}
	for_each_below (resource, resources, "resource")
		ret->busy |= is_changing(resource);
	ret->devices_digest = cib ? devices_digest(root, cib) : 0;
	return 0;
}
