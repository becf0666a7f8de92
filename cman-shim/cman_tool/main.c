/* SPDX-License-Identifier: BSD-3-Clause */
/* cman_tool: CMAN's administration command, reimplemented for corosync 3. See cman_tool(8). */
#include "cman_tool.h"

#include <errno.h>
#include <stdlib.h>

#include "io/system/ipc_owner.h"

static void print_usage(void)
{
	(void)puts("usage: cman_tool OPERATION [OPTION]...\n"
		   "\n"
		   "Operations:\n"
		   "  join      generate corosync.conf, then start corosync and qdiskd\n"
		   "  leave     stop qdiskd and corosync; 'leave force' ignores objections\n"
		   "  status    show the state of the cluster as this node sees it\n"
		   "  nodes     list the nodes and the quorum disk\n"
		   "  version   show the configuration version, or reload with -r\n"
		   "  wait      wait until this node is a cluster member\n"
		   "  kill      stop corosync on the nodes given with -n\n"
		   "  expected  set the cluster's expected votes to the value of -e\n"
		   "  votes     set a node's votes to the value of -v\n"
		   "  debug     turn corosync's debug logging on (with -d) or off\n"
		   "\n"
		   "Options:\n"
		   "  -2        join: use two-node mode (ignored with a quorum disk)\n"
		   "  -a        nodes: also show the addresses\n"
		   "  -c NAME   join: set the cluster name\n"
		   "  -D[MODE]  join, version: validation mode (fail, warn or none)\n"
		   "  -d[MASK]  print debug messages, unless MASK is 0\n"
		   "  -e VOTES  join, expected: set the expected votes\n"
		   "  -F LIST   nodes: select columns from id,name,type,addr,votes,exp,state\n"
		   "  -k FILE   join: set corosync's key file\n"
		   "  -N ID     join: set this node's ID\n"
		   "  -n NAME   join, nodes, kill, votes: select a node\n"
		   "  -P        join: run corosync without real-time priority\n"
		   "  -p PORT   join: set corosync's port\n"
		   "  -q        join, wait: wait for quorum\n"
		   "  -r        version: reload the configuration\n"
		   "  -S        version: omit the reminder that -r changes only this node\n"
		   "  -t SECS   join, leave, wait: time out with exit status 2\n"
		   "  -v VOTES  join, votes: set the node's votes\n"
		   "  -w        join, leave: wait for completion\n"
		   "  -X        not supported: cluster.conf is required\n"
		   "  -A, -C LOADER, -m ADDRESS, -o NAME\n"
		   "            ignored; accepted for compatibility with CMAN\n"
		   "  -h        show this help\n"
		   "  -V        show the version");
}

/* For each operation, the function that opens its handle and the function that performs it. */
static const struct {
	cman_handle_t (*open)(void *privdata);
	int (*run)(cman_handle_t handle, const struct cman_tool_options *o);
} operations[] = {
	[OPERATION_STATUS] = { cman_init, cman_tool_status },
	[OPERATION_NODES] = { cman_init, cman_tool_nodes },
	[OPERATION_WAIT] = { cman_init, cman_tool_wait },
	[OPERATION_VERSION] = { cman_admin_init, cman_tool_version },
	[OPERATION_LEAVE] = { cman_admin_init, cman_tool_leave },
	[OPERATION_KILL] = { cman_admin_init, cman_tool_kill },
	[OPERATION_EXPECTED] = { cman_admin_init, cman_tool_expected },
	[OPERATION_VOTES] = { cman_admin_init, cman_tool_votes },
	[OPERATION_DEBUG] = { cman_admin_init, cman_tool_debuglog },
};

/* libcman reports a call that has timed out in the same way as the exit of corosync. */
static bool corosync_has_hung(cman_handle_t handle)
{
	int owner;

	if (cman_is_quorate(handle) >= 0 || errno != EHOSTDOWN)
		return false;
	owner = ipc_owner_check(IPC_COROSYNC, "cmap", NULL);
	return owner == 0 || owner == -EAGAIN;
}

static int run(const struct cman_tool_options *o)
{
	cman_handle_t handle;
	int code;

	if (o->operation == OPERATION_SERVICES)
		return cman_tool_fail(
			"the services operation is not supported; use corosync-cpgtool "
			"to list groups and systemctl to list services");
	if (o->operation == OPERATION_JOIN)
		return cman_tool_join(o);
	handle = operations[o->operation].open(NULL);
	if (!handle)
		return cman_tool_fail_open(errno);
	code = operations[o->operation].run(handle, o);
	if (code == EXIT_FAILURE && corosync_has_hung(handle))
		cman_tool_note(CMAN_TOOL_HUNG);
	(void)cman_finish(handle); /* errors do not matter: the process is about to exit */
	return code;
}

int main(int argc, char **argv)
{
	struct cman_tool_options options;
	int code = EXIT_SUCCESS;

	switch (cman_tool_parse(argc, argv, &options)) {
	case PARSE_RUN:
		code = run(&options);
		break;
	case PARSE_HELP:
		print_usage();
		break;
	case PARSE_VERSION:
		(void)puts("cman_tool " QD_VERSION " (built " __DATE__ " " __TIME__ ")\n"
			   "Copyright (C) the qdisk authors. All rights reserved.");
		break;
	case PARSE_ERROR:
		return EXIT_FAILURE;
	}
	if (fflush(stdout) != 0 || ferror(stdout))
		return cman_tool_fail("cannot write the output");
	return code;
}
