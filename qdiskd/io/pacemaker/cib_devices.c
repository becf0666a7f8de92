/* SPDX-License-Identifier: BSD-3-Clause */
/* Read the agents, parameters and targets of the fence devices in the CIB. See cib_internal.h. */
#include "cib_internal.h"

#include <errno.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>
#include <unistd.h>

#include "io/config/fence_effect.h"
#include "io/config/known_agents.h"

#define HOST_SEPARATORS " \t\n,;:="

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
static bool may_fence(const struct cib_primitive *p, const char *name)
{
	const xmlNode *const sources[] = { p->own, p->template };
	bool has_list = false;

	for (size_t i = 0; i < sizeof(sources) / sizeof(sources[0]); i++) {
		if (cib_needs_evaluation(sources[i]) ||
		    cib_may_differ(sources[i], "pcmk_host_check", "static-list"))
			return true;
		for_each_below (pair, sources[i], "nvpair") {
			if (!cib_is_one_of(pair, "name", "pcmk_host_list pcmk_host_map"))
				continue;
			if (hosts_may_include(xml_get(pair, "value"), name))
				return true;
			has_list = true;
		}
	}
	return !has_list;
}

/* Add what the parameters of a primitive or its template say. `e` may be NULL. */
static void parameters_read(const xmlNode *e, struct cib_device *device)
{
	if (!device->address[0])
		cib_name_copy(device->address, cib_value_below(e, "ip ipaddr"), "");
	device->isolates |= cib_may_be(e, "provides", "unfencing") ||
			    cib_may_differ(e, FENCE_NETWORK_KEYS, /* values */ "");
	device->delayed |= cib_longest_ms(e, CIB_DEVICE_DELAYS) > 0;
	device->cycles |= cib_may_be(e, "method", "cycle") &&
			  !agent_has_trait(device->agent, AGENT_CYCLES_BY_DESIGN);
	device->has_own_actions |= cib_may_differ(e, "pcmk_reboot_action action", "reboot") ||
				   cib_may_differ(e, "pcmk_off_action", "off") ||
				   cib_may_differ(e, "pcmk_on_action", "on");
	device->aptpl |= cib_value_below(e, "aptpl") != NULL;
	device->status_timeout_ms =
		MAX(device->status_timeout_ms, cib_longest_ms(e, "pcmk_status_timeout"));
}

static bool has_loose_off(const xmlNode *e)
{
	return cib_may_differ(e, FENCE_LOOSE_OFF_KEYS, /* values */ "");
}

/* A reference may lead to a parameter of any resource. */
static bool proves_off(const struct cib_primitive *p, bool any_has_loose_off)
{
	if (!agent_has_trait(p->device->agent, AGENT_KNOWS_POWER))
		return false;
	if (cib_needs_evaluation(p->own) || cib_needs_evaluation(p->template))
		return !any_has_loose_off;
	return !has_loose_off(p->own) && !has_loose_off(p->template);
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

static uint32_t pairs_digest(uint32_t digest, const xmlNode *e)
{
	for_each_below (pair, e, "nvpair")
		digest = cib_digest_add(digest, pair);
	return digest;
}

/* Meta attributes and IDs are left out, because tools change them without changing the device. So is
 * the parameter that add-disk adds, which must neither void a proof nor end a distrust. */
static uint32_t parameters_digest(const xmlNode *e)
{
	const bool has_added = cib_value_below(e, CIB_SAVED CIB_RETRIES) != NULL;
	uint32_t digest = 0;

	for_each_element (set, e, "instance_attributes") {
		for_each_element (pair, set, "nvpair") {
			if (!has_added || !xml_is(pair, "name", CIB_RETRIES))
				digest += qd_text_digest(qd_text_digest(0, xml_text(pair, "value")),
							 xml_text(pair, "name"));
		}
	}
	return digest;
}

static void device_read(struct cib *cib, const struct cib_primitive *p, struct cib_device *device)
{
	const char *type = xml_get(p->template ? p->template : p->own, "type");

	cib_name_copy(device->id, xml_get(p->own, "id"), "?");
	cib_name_copy(device->agent, type && is_agent(type) ? type : NULL, "?");
	device->type_is_path = type && strchr(type, '/') && !is_agent(type);
	device->isolates =
		fence_effect_of(device->agent, /* isolates */ false, NULL) == FENCE_EFFECT_STORAGE;
	parameters_read(p->own, device);
	parameters_read(p->template, device);
	device->digest = parameters_digest(p->own) + parameters_digest(p->template);
	device->edit_restarts = p->edit_restarts;
	for (uint32_t i = 0; i < cib->node_count; i++)
		device->targets |= may_fence(p, cib->node[i].name) ? cib->node[i].bit : 0;
	cib->digest = cib_digest_add(cib->digest, p->own);
	cib->digest = pairs_digest(pairs_digest(cib->digest, p->own), p->template);
}

static bool devices_index(struct cib *cib)
{
	xmlHashTable *agents = xmlHashCreate(0);
	bool done = agents != NULL;

	for (uint32_t i = 0; done && i < cib->device_count; i++) {
		struct cib_device *device = &cib->device[i];
		char id[QD_NODE_NAME_LEN];

		(void)snprintf(id, sizeof(id), "%.*s", (int)strcspn(device->id, ":"), device->id);
		device->repeats_agent = cib_index_find(agents, device->agent) != NULL;
		done = cib_index_add(cib->tree->device_by_id, id, device) &&
		       cib_index_add(agents, device->agent, device);
	}
	xmlHashFree(agents, NULL);
	return done;
}

int cib_devices_read(struct cib *cib)
{
	const bool any_has_loose_off = has_loose_off(cib_section(cib, "resources"));

	cib->defines_device = cib->tree->primitive_count > 0;
	cib->device = calloc(cib->tree->primitive_count + 1, sizeof(*cib->device));
	cib->tree->device_by_id = xmlHashCreate(0);
	if (!cib->device || !cib->tree->device_by_id)
		return -ENOMEM;
	for_each_primitive (p, cib) {
		struct cib_device *device = &cib->device[cib->device_count];

		if (p->stopped)
			continue;
		p->device = device;
		cib->device_count++;
		device_read(cib, p, device);
		device->proves_off = proves_off(p, any_has_loose_off);
	}
	if (!devices_index(cib))
		return -ENOMEM;
	for_each_element (location, cib_section(cib, "constraints"), "rsc_location") {
		if (cib_device_find(cib, xml_text(location, "rsc")))
			cib->digest = cib_digest_add(cib->digest, location);
	}
	return 0;
}
