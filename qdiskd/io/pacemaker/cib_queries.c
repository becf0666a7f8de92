/* SPDX-License-Identifier: BSD-3-Clause */
/* Answer questions about the hints from the CIB. See cib.h. */
#include "cib_internal.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "io/config/known_agents.h"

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
	char resource[QD_NODE_NAME_LEN];

	(void)snprintf(resource, sizeof(resource), "%.*s", (int)strcspn(id, ":"), id);
	return cib_index_find(cib->tree->device_by_id, resource);
}

bool cib_device_targets(const struct cib_device *device, const struct cib_node *node)
{
	return !node || (device->targets & node->bit);
}

bool cib_device_is_used(const struct cib *cib, const struct cib_device *device,
			const struct cib_node *node)
{
	return device->targets & node->bit & (device->listed_for | ~cib->nodes_with_levels);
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

/* A level succeeds only if all of its devices do, so one that stops the node is enough. */
static bool level_only_isolates(const struct cib *cib, const char *list)
{
	char id[QD_NODE_NAME_LEN];
	bool isolates = false;

	while (cib_list_next(&list, id)) {
		const struct cib_device *device = cib_device_find(cib, id);

		if (device && device->isolates)
			isolates = true;
		else if (!device || !agent_has_trait(device->agent, AGENT_CONDITION))
			return false;
	}
	return isolates;
}

bool cib_fencing_may_only_isolate(const struct cib *cib)
{
	for (const struct cib_level *l = cib->level; l < cib->level + cib->level_count; l++) {
		if (l->targets && level_only_isolates(cib, l->devices))
			return true;
	}
	for (const struct cib_device *d = cib->device; d < cib->device + cib->device_count; d++) {
		if (d->isolates && (d->targets & ~cib->nodes_with_levels))
			return true;
	}
	return false;
}

bool cib_fencing_may_leave_running(const struct cib *cib)
{
	for (const struct cib_device *d = cib->device; d < cib->device + cib->device_count; d++) {
		if (d->isolates)
			return true;
	}
	return cib_fencing_needs_quorum(cib, NULL);
}

/* One more timeout covers the devices' delays, the wait for corosync's membership, or a query that
 * occupies a device. */
uint64_t cib_operation_limit_ms(const struct cib *cib, const struct cib_node *node,
				uint32_t base_ms)
{
	const uint64_t device_ms = MAX(base_ms, cib ? cib->timeout_ms : 0);
	uint64_t timeouts = 0, wait_ms = device_ms;

	for (uint32_t i = 0; cib && i < cib->device_count; i++) {
		timeouts += cib_device_targets(&cib->device[i], node);
		wait_ms = MAX(wait_ms, cib->device[i].status_timeout_ms);
	}
	return wait_ms + timeouts * device_ms;
}
