/* SPDX-License-Identifier: BSD-3-Clause */
/* cman_tool kill, votes, expected and debug: simple operations that change the running cluster. */
#include "cman_tool.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* A killed node stays a member for the token timeout, which can be over a minute with multipath. */
#define KILL_LIMIT_MS 300000u

/*
 * Find a node by name; the empty name selects the local node.
 * Return 0, or -1 with errno set. Here ENOENT refers to the named node, not to
 * the local one, so callers print it with strerror() instead of cman_tool_error_text(), as CMAN
 * did.
 */
static int find_node(cman_handle_t handle, const char *name, cman_node_t *ret_node)
{
	memset(ret_node, 0, sizeof(*ret_node));
	(void)snprintf(ret_node->cn_name, sizeof(ret_node->cn_name), "%s", name);
	return cman_get_node(handle, 0, ret_node);
}

/* ---- kill ---- */

static bool has_left(cman_handle_t handle, const void *name)
{
	cman_node_t node;

	if (find_node(handle, name, &node) == 0)
		return !node.cn_member;
	return errno == ENOENT || errno == EHOSTDOWN; /* the latter if this node was killed */
}

/* Killing a node that has already left is a success, because fence scripts rely on that. */
int cman_tool_kill(cman_handle_t handle, const struct cman_tool_options *o)
{
	cman_node_t self, node[CMAN_TOOL_NAMES_MAX];

	if (find_node(handle, "", &self) < 0)
		return cman_tool_fail_errno("kill node failed");
	for (unsigned i = 0; i < o->name_count; i++) {
		if (find_node(handle, o->names[i], &node[i]) < 0)
			return cman_tool_fail("Can't kill node %s : %s", o->names[i],
					      strerror(errno));
		if (o->name_count > 1 && node[i].cn_nodeid == self.cn_nodeid)
			return cman_tool_fail(
				"%s is this node; kill the other nodes first, with a separate command",
				o->names[i]);
	}
	for (unsigned i = 0; i < o->name_count; i++) {
		if (node[i].cn_member && cman_kill_node(handle, node[i].cn_nodeid) < 0)
			return cman_tool_fail_errno("kill node failed");
	}
	for (unsigned i = 0; i < o->name_count; i++) {
		if (!cman_tool_confirm(handle, has_left, o->names[i], KILL_LIMIT_MS))
			return cman_tool_fail("node %s is still a member; use fence_node",
					      o->names[i]);
	}
	return EXIT_SUCCESS;
}

/* ---- votes ---- */

static bool has_votes(cman_handle_t handle, const void *arg)
{
	const cman_node_extra_t *wanted = arg;
	cman_node_extra_t now;

	return cman_get_node_extra(handle, wanted->cnx_nodeid, &now) == 0 &&
	       now.cnx_votes == wanted->cnx_votes;
}

int cman_tool_votes(cman_handle_t handle, const struct cman_tool_options *o)
{
	cman_node_extra_t wanted = { .cnx_votes = o->votes };
	cman_node_t node;

	if (find_node(handle, o->name_count ? o->names[0] : "", &node) < 0)
		return cman_tool_fail("can't set votes: %s", strerror(errno));
	if (cman_set_votes(handle, o->votes, node.cn_nodeid) < 0)
		return cman_tool_fail_errno("can't set votes");
	wanted.cnx_nodeid = node.cn_nodeid;
	if (!cman_tool_confirm(handle, has_votes, &wanted, CMAN_TOOL_CONFIRM_MS))
		return cman_tool_fail("corosync has not applied the votes; see its log");
	return EXIT_SUCCESS;
}

/* ---- expected ---- */

/* Corosync silently raises the expected votes to those of the members and the quorum device, even if the
 * device withholds its vote. Return that sum in such a case, and otherwise 0. */
static int least_expected(cman_handle_t handle)
{
	cman_extra_info_t info;
	cman_qdev_info_t device;

	if (!cman_tool_info(handle, &info) || cman_get_quorum_device(handle, &device) < 0 ||
	    device.qi_state == CLUSTER_NODESTATE_MEMBER)
		return 0;
	return info.ei_total_votes + device.qi_votes;
}

static bool expects(cman_handle_t handle, const void *votes)
{
	cman_extra_info_t info;

	return cman_tool_info(handle, &info) && info.ei_expected_votes == *(const int *)votes;
}

static int fail_expected(const char *what)
{
	return cman_tool_fail(
		"can't set expected votes: %s. To regain quorum, verify that the missing nodes are off and run 'qdisk-tool fence-ack --all'; see qdisk-troubleshooting(7)",
		what);
}

int cman_tool_expected(cman_handle_t handle, const struct cman_tool_options *o)
{
	cman_extra_info_t before;

	if (o->expected > 0 && o->expected < least_expected(handle))
		return fail_expected(
			"corosync always expects those of the members and the quorum disk");
	if (!cman_tool_info(handle, &before) || cman_set_expected_votes(handle, o->expected) < 0)
		return cman_tool_fail_errno("can't set expected votes");
	if (cman_tool_confirm(handle, expects, &o->expected, CMAN_TOOL_CONFIRM_MS))
		return EXIT_SUCCESS;
	(void)cman_set_expected_votes(handle, before.ei_expected_votes);
	return fail_expected("corosync does not keep this value");
}

/* ---- debug ---- */

int cman_tool_debuglog(cman_handle_t handle, const struct cman_tool_options *o)
{
	if (cman_set_debuglog(handle, o->debug) < 0)
		return cman_tool_fail_errno("can't set debug log");
	return EXIT_SUCCESS;
}
