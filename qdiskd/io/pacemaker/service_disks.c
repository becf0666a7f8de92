/* SPDX-License-Identifier: BSD-3-Clause */
/* Find the block devices of the resources that Pacemaker runs on this node. See service_disks.h.
 *
 * Only agents that cannot work without their device count. Others, such as storage-mon, may well name
 * the quorum disk, whose loss alone must do no harm. */
#include "service_disks.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "cib_internal.h"

/* The parameters that lead to the devices of each agent; NULL if it has no such parameter. */
static const struct agent {
	const char *type;
	const char *directory; /* a mount point, which is preferred to `devices` */
	const char *devices;
	const char *group, *volume; /* of LVM */
} agents[] = {
	{ "Filesystem", .directory = "directory", .devices = "device" },
	{ "LVM-activate", .group = "vgname", .volume = "lvname" },
	{ "LVM", .group = "volgrpname" },
	{ "Raid1", .devices = "raiddev" },
	{ "mdraid", .devices = "md_dev" },
	{ "iSCSILogicalUnit", .devices = "path" },
	{ "nvmet-namespace", .devices = "backing_path" },
};

/* A <primitive>, and the <template> that supplies its defaults or NULL. */
struct resource {
	const xmlNode *own, *template;
};

/* Return the value of a parameter, or NULL if it is not set or `name` is NULL. */
static const char *parameter(struct resource r, const char *name)
{
	const xmlNode *const places[] = { r.own, r.template };

	for (size_t i = 0; name && i < sizeof(places) / sizeof(places[0]); i++) {
		for_each_element (set, places[i], "instance_attributes") {
			const char *value = cib_value_below(set, name);

			if (value && value[0])
				return value;
		}
	}
	return NULL;
}

static void resource_add(struct resource r, const struct agent *agent, struct data_disks *set)
{
	const char *directory = parameter(r, agent->directory);
	const char *devices = parameter(r, agent->devices), *group = parameter(r, agent->group);

	if (directory && data_disks_add_mount(set, directory))
		return;

	/* A rule may give each node its own value, which can name any device on this one. */
	if (cib_needs_evaluation(r.own) || cib_needs_evaluation(r.template))
		return;
	if (devices)
		data_disks_add(set, devices);
	if (group)
		data_disks_add_group(set, group, parameter(r, agent->volume));
}

/* Index the resources in crm_mon's output that concern the node. An instance of a clone may have a
 * suffix such as ":0". Return false if there is no memory. */
static bool active_index(const xmlNode *resources, uint32_t node_id, xmlHashTable *active)
{
	char self[sizeof("4294967295")], id[QD_PATH_LEN];

	(void)snprintf(self, sizeof(self), "%u", node_id);
	for_each_below (resource, resources, "resource") {
		const char *instance = xml_text(resource, "id");

		if (!xml_is(resource, "active", "true") || xml_is(resource, "managed", "false"))
			continue;
		(void)snprintf(id, sizeof(id), "%.*s", (int)strcspn(instance, ":"), instance);
		for_each_element (node, resource, "node") {
			if (xml_is(node, "id", self) && !cib_index_add(active, id, resource))
				return false;
		}
	}
	return true;
}

/* Return false if there is no memory. */
static bool resources_add(const xmlNode *resources, xmlHashTable *active, xmlHashTable *templates,
			  struct data_disks *set)
{
	for_each_element (e, resources, "template") {
		if (!cib_index_add(templates, xml_get(e, "id"), e))
			return false;
	}
	for_each_below (e, resources, "primitive") {
		const struct resource r = { e, cib_index_find(templates, xml_get(e, "template")) };

		if (!cib_index_find(active, xml_get(e, "id")))
			continue;
		for (size_t i = 0; i < sizeof(agents) / sizeof(agents[0]); i++) {
			if (xml_is(r.template ? r.template : e, "type", agents[i].type))
				resource_add(r, &agents[i], set);
		}
	}
	return true;
}

int service_disks_find(const char *xml, size_t size, const struct cib *cib, uint32_t node_id,
		       struct data_disks *set)
{
	xmlDoc *doc = xml_parse(xml, size, NULL);
	const xmlNode *root = xmlDocGetRootElement(doc);
	xmlHashTable *active = xmlHashCreate(0), *templates = xmlHashCreate(0);
	int rc = xml_child(root, "nodes") ? 0 : -EBADMSG;

	if (rc == 0 &&
	    !(active && templates && active_index(xml_child(root, "resources"), node_id, active) &&
	      resources_add(cib_section(cib, "resources"), active, templates, set)))
		rc = -ENOMEM;
	xmlHashFree(active, NULL);
	xmlHashFree(templates, NULL);
	xmlFreeDoc(doc);
	return rc;
}
