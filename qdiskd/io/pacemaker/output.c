/* SPDX-License-Identifier: BSD-3-Clause */
/* Parse the XML output of stonith_admin and crm_mon. See output.h. */
#include "output.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "xml.h"

/* What crm_mon reports about a fence device. */
struct device_state {
	bool active, failed, has_failed_operation;
};

bool pacemaker_history_pending(const char *xml, size_t size)
{
	xmlDoc *doc = xml_parse(xml, size, NULL);
	const xmlNode *root = xmlDocGetRootElement(doc);
	bool pending = false;

	for_each_below (event, root, "fence_event")
		pending |= xml_is(event, "status", "pending");
	xmlFreeDoc(doc);
	return pending;
}

/* Return the bit of a <node>, or 0 if it is not a corosync node. The ID of a remote node is a name. */
static qd_mask node_bit(const xmlNode *node)
{
	const char *text = xml_get(node, "id");
	char *end;
	unsigned long id = text ? strtoul(text, &end, 10) : 0;

	return id && !*end && id <= QD_NODE_MAX ? qd_bit((uint32_t)id) : 0;
}

static bool is_healthy(const xmlNode *resource)
{
	return xml_is(resource, "active", "true") && !xml_is(resource, "failed", "true");
}

static bool is_promoted(const xmlNode *resource)
{
	return xml_is(resource, "role", "Promoted") || xml_is(resource, "role", "Master");
}

/* Return the ID of the cluster node that runs a resource, or 0. One in a bundle runs on a guest node, and
 * the other resources of its replica run on the host. */
static uint32_t host_of(const xmlNode *resource)
{
	const xmlNode *top =
		xml_is_named(resource->parent, "replica") ? resource->parent : resource;

	for_each_below (node, top, "node") {
		if (node_bit(node))
			return qd_lowest(node_bit(node));
	}
	return 0;
}

static bool is_service(const xmlNode *resource)
{
	const char *agent = xml_get(resource, "resource_agent");

	if (!agent || strncmp(agent, "stonith:", strlen("stonith:")) == 0)
		return false;
	if (!is_healthy(resource))
		return false;
	if (is_promoted(resource))
		return true;
	for (const xmlNode *e = resource->parent; e; e = e->parent) {
		if (xml_is_named(e, "clone"))
			return false;
	}
	return true;
}

/* While an operation is in progress, crm_mon prints its name in place of the resource's role. */
static bool is_changing(const xmlNode *resource)
{
	const char *role = xml_get(resource, "role");

	return role && qd_text_is_one_of(role, strlen(role),
					 "Starting Stopping Migrating Promoting Demoting");
}

static int nodes_read(const xmlNode *root, struct pacemaker_nodes *ret)
{
	const xmlNode *nodes = xml_child(root, "nodes");
	const xmlNode *resources = xml_child(root, "resources");

	*ret = (struct pacemaker_nodes){ .online = 0 };
	if (!nodes)
		return -EBADMSG;
	for_each_element (node, nodes, "node") {
		if (xml_is(node, "online", "true"))
			ret->online |= node_bit(node);
		if (xml_is(node, "standby", "true") || xml_is(node, "shutdown", "true"))
			ret->standby |= node_bit(node);
		if (xml_is(node, "shutdown", "true"))
			ret->stopping |= node_bit(node);
		if (xml_is(node, "pending", "true"))
			ret->pending |= node_bit(node);
		if (xml_is(node, "unclean", "true"))
			ret->unclean |= node_bit(node);
	}
	for_each_below (resource, resources, "resource") {
		for_each_element (node, resource, "node")
			ret->serving |= is_service(resource) ? node_bit(node) : 0;
		if (is_promoted(resource) && is_healthy(resource) && host_of(resource))
			ret->promoted[host_of(resource) - 1]++;
	}
	return 0;
}

static bool has_device(const struct cib *cib, const xmlNode *e)
{
	const char *name = xml_get(e, "name");

	return cib_has_fencing(cib, name ? cib_node_find(cib, /* id */ 0, name) : NULL);
}

/* Return the device whose operation has failed, or NULL. The key is ID_TASK_INTERVAL. */
static const struct cib_device *failure_device(const struct cib *cib, const xmlNode *failure)
{
	const char *key = xml_text(failure, "op_key"), *task = xml_text(failure, "task");
	const char *interval = strrchr(key, '_');
	char id[QD_NODE_NAME_LEN];

	if (!interval || (size_t)(interval - key) <= strlen(task))
		return NULL;
	(void)snprintf(id, sizeof(id), "%.*s", (int)((size_t)(interval - key) - strlen(task) - 1),
		       key);
	return cib_device_find(cib, id);
}

/* A device has failed if it is marked so, or is stopped after a failed start or monitor. */
static uint32_t devices_digest(const xmlNode *root, const struct cib *cib)
{
	const xmlNode *resources = xml_child(root, "resources");
	struct device_state state[CIB_DEVICES_MAX] = { { .active = false } };
	uint32_t digest = cib->digest;

	for_each_below (resource, resources, "resource") {
		const struct cib_device *device = cib_device_find(cib, xml_text(resource, "id"));

		if (!device)
			continue;
		state[device - cib->device].active |= xml_is(resource, "active", "true");
		state[device - cib->device].failed |= xml_is(resource, "failed", "true");
	}
	for_each_element (failure, xml_child(root, "failures"), "failure") {
		const struct cib_device *device = failure_device(cib, failure);

		if (device)
			state[device - cib->device].has_failed_operation = true;
	}
	for (const struct device_state *s = state; s < state + cib->device_count; s++)
		digest = digest * 31 + (s->failed || (!s->active && s->has_failed_operation));
	return digest;
}

static int cluster_read(const xmlNode *root, const struct cib *cib, struct pacemaker_cluster *ret)
{
	const xmlNode *options = xml_child(xml_child(root, "summary"), "cluster_options");
	const xmlNode *dc = xml_child(xml_child(root, "summary"), "current_dc");
	const xmlNode *resources = xml_child(root, "resources");

	*ret = (struct pacemaker_cluster){ .unmanaged = 0 };
	if (!options || nodes_read(root, &ret->nodes) != 0)
		return -EBADMSG;
	ret->freezes = xml_is(options, "no-quorum-policy", "freeze");
	ret->ignores_quorum = xml_is(options, "no-quorum-policy", "ignore");
	ret->maintenance_mode = xml_is(options, "maintenance-mode", "true");
	ret->fencing_disabled = xml_is(options, "stonith-enabled", "false") ||
				xml_is(options, "fencing-enabled", "false");
	for_each_element (node, xml_child(root, "nodes"), "node") {
		if (xml_is(node, "maintenance", "true"))
			ret->unmanaged |= node_bit(node);
		if (cib && node_bit(node) && !has_device(cib, node))
			ret->no_device |= node_bit(node);
	}
	ret->dc = qd_lowest(node_bit(dc));
	ret->quorate = xml_is(dc, "with_quorum", "true");
	ret->manages_nothing = xml_below(resources, resources, "resource") != NULL;
	for_each_below (resource, resources, "resource") {
		ret->busy |= is_changing(resource);
		ret->manages_nothing &= xml_is(resource, "managed", "false");
	}
	ret->devices_digest = cib ? devices_digest(root, cib) : 0;
	return 0;
}

int pacemaker_cluster_read(const char *xml, size_t size, const struct cib *cib,
			   struct pacemaker_cluster *ret)
{
	xmlDoc *doc = xml_parse(xml, size, NULL);
	const int rc = cluster_read(xmlDocGetRootElement(doc), cib, ret);

	xmlFreeDoc(doc);
	return rc;
}
