/* SPDX-License-Identifier: BSD-3-Clause */
/* libcman: determines which ports are bound on each node, from the members of the CPG groups. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "private.h"

#define PORT_MAX 255

CMAN_PUBLIC int cman_is_listening(cman_handle_t handle, int nodeid, uint8_t port)
{
	const struct cman_stack *s = cache_get(handle, CACHE_MEMBER | CACHE_NODES | CACHE_PORTS);
	const uint32_t id = s && nodeid == CMAN_NODEID_US ? s->node_id : (uint32_t)nodeid;
	const struct table_node *node = s ? table_by_id(&s->cache.table, id) : NULL;

	if (!s)
		return -1;
	if (!node || !node->member)
		return handle_fail(node ? -ENOTCONN : -ENOENT);
	if (!port || (id == s->node_id && port == s->port)) /* port 0 belongs to CMAN itself */
		return 1;
	for (unsigned i = 0; i < s->cache.ports.count; i++) {
		if (s->cache.ports.list[i].node_id == id && s->cache.ports.list[i].port == port)
			return 1;
	}
	/*
	 * If a membership change is blocking the query, the port may have been bound in the
	 * meantime.
	 */
	return s->query_pending ? handle_fail(-EBUSY) : 0;
}

struct cpg_name port_group_name(const char *kind, unsigned port)
{
	struct cpg_name name = { .length = 0 };

	name.length = (uint32_t)snprintf(name.value, sizeof(name.value), "cman.%s.%u", kind, port);
	return name;
}

/*
 * Return the port that a CPG group represents, or 0 if it represents none. The name must match
 * exactly, because other programs may use similar group names.
 */
static uint8_t port_of_group(const struct cpg_name *group)
{
	char name[CPG_MAX_NAME_LENGTH + 1] = "";
	struct cpg_name same;
	unsigned port;

	memcpy(name, group->value,
	       group->length < sizeof(name) ? group->length : CPG_MAX_NAME_LENGTH);
	if (sscanf(name, "cman.port.%u", &port) != 1 || port > PORT_MAX)
		return 0;
	same = port_group_name("port", port);
	if (group->length != same.length || memcmp(group->value, same.value, same.length) != 0)
		return 0;
	return (uint8_t)port;
}

static int ports_add(struct cman_ports *p, struct cman_port port)
{
	struct cman_port *list = realloc(p->list, (p->count + 1) * sizeof(*list));

	if (!list)
		return -ENOMEM;
	p->list = list;
	list[p->count++] = port;
	return 0;
}

static int read_ports(struct cman_ports *p, const struct cman_conn *cpg)
{
	struct cpg_iteration_description_t member;
	cpg_iteration_handle_t iteration;
	cs_error_t rc = CS_RETRY_LOCKED(
		cpg_iteration_initialize(cpg->handle, CPG_ITERATION_ALL, NULL, &iteration));
	int error = 0;

	if (rc != CS_OK)
		return -text_errno(rc);
	while (!error && (rc = cpg_iteration_next(iteration, &member)) == CS_OK) {
		uint8_t port = port_of_group(&member.group);

		if (port)
			error = ports_add(
				p, (struct cman_port){ .node_id = member.nodeid, .port = port });
	}
	/* An error does not matter: closing the connection also releases the iterator. */
	(void)CS_RETRY_LOCKED(cpg_iteration_finalize(iteration));
	return error || rc == CS_ERR_NO_SECTIONS ? error : -text_errno(rc);
}

int ports_load(struct cman_ports *p)
{
	struct cman_conn cpg = { .handle = 0 };
	int error = conn_add(&cpg, SERVICE_CPG);

	if (!error)
		error = read_ports(p, &cpg);
	conn_close(&cpg);
	return error;
}
