/* SPDX-License-Identifier: BSD-3-Clause */
/* libcman: queries about individual nodes and the list of nodes. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "private.h"

/*
 * Convert a node to the public structure. corosync records neither when a node joined nor under
 * which ring ID. So a member's incarnation is the current ring sequence number, and the join time
 * is always 0.
 */
static void node_export(const struct table_node *node, uint64_t ring_seq, cman_node_t *ret_node)
{
	memset(ret_node, 0, sizeof(*ret_node));
	ret_node->cn_address = text_address("");
	ret_node->cn_nodeid = (int)node->id;
	memcpy(ret_node->cn_name, node->name, sizeof(ret_node->cn_name));
	if (node->member) {
		ret_node->cn_member = 1;
		ret_node->cn_address = node->addresses[0];
		ret_node->cn_incarnation = (int)(uint32_t)ring_seq;
	}
}

static void device_export(const struct cman_qdev_info *device, cman_node_t *ret_node)
{
	memset(ret_node, 0, sizeof(*ret_node));
	ret_node->cn_address = text_address("");
	memcpy(ret_node->cn_name, device->qi_name, sizeof(ret_node->cn_name));
	ret_node->cn_member = device->qi_state == CLUSTER_NODESTATE_MEMBER;
}

CMAN_PUBLIC int cman_get_node_count(cman_handle_t handle)
{
	const struct cman_stack *s = cache_get(handle, CACHE_MEMBER | CACHE_NODES);
	struct cman_qdev_info device;

	return s ? (int)s->cache.table.count + stack_device(s, &device) : -1;
}

CMAN_PUBLIC int cman_get_nodes(cman_handle_t handle, int maxnodes, int *retnodes,
			       cman_node_t *nodes)
{
	const struct cman_stack *s = cache_get(handle, CACHE_MEMBER | CACHE_NODES);
	struct cman_qdev_info device;
	int count = 0;

	if (!s)
		return -1;
	if (!retnodes || !nodes || maxnodes < 1)
		return handle_fail(-EINVAL);
	for (unsigned i = 0; i < s->cache.table.count && count < maxnodes; i++)
		node_export(&s->cache.table.nodes[i], s->membership.id.seq, &nodes[count++]);
	if (count < maxnodes && stack_device(s, &device))
		device_export(&device, &nodes[count++]);
	*retnodes = count;
	return 0;
}

/* CMAN marked nodes with diverging state as disallowed. corosync has no such nodes. */
CMAN_PUBLIC int cman_get_disallowed_nodes(cman_handle_t handle, int maxnodes, int *retnodes,
					  cman_node_t *nodes)
{
	if (!cache_get(handle, CACHE_MEMBER))
		return -1;
	if (!retnodes || !nodes || maxnodes < 1)
		return handle_fail(-EINVAL);
	*retnodes = 0;
	return 0;
}

/* Find the node that cman_get_node() asks for: by name if one is set, else by ID. NULL if none. */
static const struct table_node *node_meant(const struct cman_table *t, uint32_t own_id, int nodeid,
					   const cman_node_t *node)
{
	char name[CMAN_MAX_NODENAME_LEN + 1];

	if (!node->cn_name[0])
		return table_by_id(t, nodeid == CMAN_NODEID_US ? own_id : (uint32_t)nodeid);
	/* The caller's name may fill the field without a terminating zero. */
	(void)snprintf(name, sizeof(name), "%.*s", CMAN_MAX_NODENAME_LEN, node->cn_name);
	return table_by_name(t, name);
}

CMAN_PUBLIC int cman_get_node(cman_handle_t handle, int nodeid, cman_node_t *node)
{
	const struct cman_stack *s = cache_get(handle, CACHE_MEMBER | CACHE_NODES);
	const struct table_node *found;
	struct cman_qdev_info device;

	if (!s)
		return -1;
	if (!node)
		return handle_fail(-EINVAL);
	if (nodeid == CMAN_NODEID_QDISK) {
		if (!stack_device(s, &device))
			return handle_fail(-ENOENT);
		device_export(&device, node);
		return 0;
	}
	found = node_meant(&s->cache.table, s->node_id, nodeid, node);
	if (!found)
		return handle_fail(-ENOENT);
	node_export(found, s->membership.id.seq, node);
	return 0;
}

/*
 * Read the votes of one node into s->other, which outlives the call. If votequorum has never seen
 * the node, use its configured votes.
 */
static int read_extra(struct cman_stack *s, const struct cman_request *r)
{
	const uint32_t id = r->node_id ? r->node_id : s->node_id;
	const struct table_node *node;
	int error = cache_refresh(s, CACHE_MEMBER | CACHE_NODES);

	if (error)
		return error;
	error = stack_votes(s, id, &s->other);
	if (error != -ENOENT)
		return error;
	node = table_by_id(&s->cache.table, id);
	if (!node)
		return -EINVAL;
	s->other = (struct votequorum_info){ .node_id = id,
					     .node_votes = node->votes,
					     .node_expected_votes = s->own.highest_expected,
					     .node_state = VOTEQUORUM_NODESTATE_DEAD };
	return 0;
}

CMAN_PUBLIC int cman_get_node_extra(cman_handle_t handle, int nodeid, cman_node_extra_t *node)
{
	const struct cman_request r = { .node_id = (uint32_t)nodeid };
	const struct votequorum_info *votes;

	if (handle_call(handle, HANDLE_ANY, read_extra, r) < 0)
		return -1;
	if (!node || nodeid == CMAN_NODEID_QDISK)
		return handle_fail(-EINVAL);
	votes = &handle_find(handle)->stack->other;
	*node = (cman_node_extra_t){ .cnx_nodeid = (int)votes->node_id,
				     .cnx_state = text_node_state(votes->node_state),
				     .cnx_votes = (int)votes->node_votes,
				     .cnx_expected_votes = (int)votes->node_expected_votes,
				     .cnx_leave_reason = CLUSTER_LEAVEREASON_DOWN };
	return 0;
}

CMAN_PUBLIC int cman_get_node_addrs(cman_handle_t handle, int nodeid, int max_addrs, int *num_addrs,
				    struct cman_node_address *addrs)
{
	const struct cman_stack *s = cache_get(handle, CACHE_NODES);
	const struct table_node *node = s ? table_by_id(&s->cache.table, (uint32_t)nodeid) : NULL;
	int count;

	if (!s)
		return -1;
	if (!node || !num_addrs || max_addrs < 0 || (max_addrs && !addrs))
		return handle_fail(-EINVAL);
	count = node->member ? (int)node->address_count : 0;
	for (int i = 0; i < count && i < max_addrs; i++)
		addrs[i] = node->addresses[i];
	*num_addrs = count;
	return 0;
}
