/* SPDX-License-Identifier: BSD-3-Clause */
/* cman_tool kill, votes, expected and debug: simple operations that change the running cluster. */
#include "cman_tool.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/*
 * Find a node by name. Return 0, or -1 with errno set. Here ENOENT refers to the named node, not to
 * the local one, so callers print it with strerror() instead of cman_tool_error_text(), as CMAN
 * did.
 */
static int find_node(cman_handle_t handle, const char *name, cman_node_t *ret_node)
{
	memset(ret_node, 0, sizeof(*ret_node));
	(void)snprintf(ret_node->cn_name, sizeof(ret_node->cn_name), "%s", name);
	return cman_get_node(handle, 0, ret_node);
}

/*
 * If a node cannot be killed, print an error and continue with the next one. The exit code is still
 * 0, because fence scripts rely on that.
 */
int cman_tool_kill(cman_handle_t handle, const struct cman_tool_options *o)
{
	cman_node_t node;

	for (unsigned i = 0; i < o->name_count; i++) {
		if (find_node(handle, o->names[i], &node) < 0)
			(void)cman_tool_fail("Can't kill node %s : %s", o->names[i],
					     strerror(errno));
		else if (cman_kill_node(handle, node.cn_nodeid) < 0)
			(void)cman_tool_fail_errno("kill node failed");
	}
	return EXIT_SUCCESS;
}

int cman_tool_votes(cman_handle_t handle, const struct cman_tool_options *o)
{
	cman_node_t node = { .cn_nodeid = CMAN_NODEID_US };

	if (o->name_count && find_node(handle, o->names[0], &node) < 0)
		return cman_tool_fail("can't set votes: %s", strerror(errno));
	if (cman_set_votes(handle, o->votes, node.cn_nodeid) < 0)
		return cman_tool_fail_errno("can't set votes");
	return EXIT_SUCCESS;
}

int cman_tool_expected(cman_handle_t handle, const struct cman_tool_options *o)
{
	if (cman_set_expected_votes(handle, o->expected) < 0)
		return cman_tool_fail_errno("can't set expected votes");
	return EXIT_SUCCESS;
}

int cman_tool_debuglog(cman_handle_t handle, const struct cman_tool_options *o)
{
	if (cman_set_debuglog(handle, o->debug) < 0)
		return cman_tool_fail_errno("can't set debug log");
	return EXIT_SUCCESS;
}
