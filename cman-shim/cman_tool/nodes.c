/* SPDX-License-Identifier: BSD-3-Clause */
/* cman_tool nodes: queries, sorts and prints the list of nodes. */
#include "cman_tool.h"

#include <errno.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>

/* Does -n select this node? Without -n all nodes are selected. */
static bool is_wanted(const struct cman_tool_options *o, const cman_node_t *node)
{
	for (unsigned i = 0; i < o->name_count; i++) {
		if (strcmp(o->names[i], node->cn_name) == 0)
			return true;
	}
	return o->name_count == 0;
}

static int compare_ids(const void *a, const void *b)
{
	unsigned x = (unsigned)((const cman_node_t *)a)->cn_nodeid;
	unsigned y = (unsigned)((const cman_node_t *)b)->cn_nodeid;

	return (x > y) - (x < y);
}

/* If a node is not configured, use the host name of its address, if there is one. */
static void resolve_placeholder(cman_node_t *node)
{
	char host[NI_MAXHOST];
	struct sockaddr_storage address;
	const cman_node_address_t *from = &node->cn_address;

	if (!cman_tool_is_placeholder(node) || from->cna_addrlen <= 0)
		return;
	memset(&address, 0, sizeof(address));
	memcpy(&address, from->cna_address, (size_t)from->cna_addrlen);
	if (getnameinfo((const struct sockaddr *)&address, (socklen_t)from->cna_addrlen, host,
			sizeof(host), NULL, 0, NI_NAMEREQD) == 0)
		(void)snprintf(node->cn_name, sizeof(node->cn_name), "%.*s", CMAN_MAX_NODENAME_LEN,
			       host);
}

/*
 * Fill in the votes and state of the quorum device. It needs its own query, because its node ID is
 * 0, which the other calls take to mean the local node.
 */
static int fill_device(cman_handle_t handle, struct cman_tool_row *row)
{
	cman_qdev_info_t device = { .qi_state = CLUSTER_NODESTATE_DEAD };

	if (cman_get_node_extra(handle, CMAN_NODEID_US, &row->extra) < 0)
		return -1;
	if (cman_get_quorum_device(handle, &device) < 0 && errno != ENOENT)
		return -1;
	row->extra.cnx_nodeid = 0;
	row->extra.cnx_votes = device.qi_votes;
	row->extra.cnx_state = device.qi_state;
	return 0;
}

/* Query the values that cman_get_nodes() does not provide. Return 0, or -1 with errno set. */
static int fill_row(cman_handle_t handle, struct cman_tool_row *row)
{
	const int id = row->node.cn_nodeid;
	int count = 0;

	if (id == 0)
		return fill_device(handle, row);
	/* EINVAL: the node has just been removed from the configuration. */
	if (cman_get_node_extra(handle, id, &row->extra) < 0 && errno != EINVAL)
		return -1;
	if (cman_get_node_addrs(handle, id, CMAN_TOOL_ADDRESSES_MAX, &count, row->addresses) < 0 &&
	    errno != EINVAL)
		return -1;
	row->address_count = count < CMAN_TOOL_ADDRESSES_MAX ? count : CMAN_TOOL_ADDRESSES_MAX;
	return 0;
}

static int print_node(cman_handle_t handle, const struct cman_tool_options *o,
		      const cman_node_t *node)
{
	struct cman_tool_row row = { .node = *node };

	resolve_placeholder(&row.node);
	if ((o->columns || o->addresses) && fill_row(handle, &row) < 0)
		return -1;
	if (o->columns)
		cman_tool_print_columns(stdout, &row, o->columns);
	else
		cman_tool_print_row(stdout, &row, o->addresses);
	return 0;
}

/*
 * Return all nodes in ascending order of ID, which puts the quorum device first. The caller frees
 * the array. Return NULL after printing an error.
 */
static cman_node_t *read_nodes(cman_handle_t handle, int *ret_count)
{
	cman_node_t *nodes;
	int count = cman_get_node_count(handle);

	if (count < 0) {
		(void)cman_tool_fail_errno("cman_get_node_count failed");
		return NULL;
	}
	if (count == 0)
		count = 1; /* cman_get_nodes() rejects an array of size 0 */
	nodes = calloc((size_t)count, sizeof(*nodes));
	if (!nodes || cman_get_nodes(handle, count, &count, nodes) < 0) {
		(void)cman_tool_fail_errno("cman_get_nodes failed");
		free(nodes);
		return NULL;
	}
	qsort(nodes, (size_t)count, sizeof(*nodes), compare_ids);
	*ret_count = count;
	return nodes;
}

int cman_tool_nodes(cman_handle_t handle, const struct cman_tool_options *o)
{
	int count = 0, code = 0;
	cman_node_t *nodes = read_nodes(handle, &count);

	if (!nodes)
		return EXIT_FAILURE;
	if (!o->columns)
		(void)puts("Node  Sts   Inc   Joined               Name");
	for (int i = 0; i < count && code == 0; i++) {
		if (is_wanted(o, &nodes[i]) && print_node(handle, o, &nodes[i]) < 0)
			code = cman_tool_fail_errno("cman_get_nodes failed");
	}
	free(nodes);
	return code;
}
