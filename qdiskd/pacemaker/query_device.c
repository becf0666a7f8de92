/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * qdisk-query-device: have the local fencer ask one of its devices whether a node is on.
 *
 *	qdisk-query-device DEVICE NODE SECONDS
 *
 * The exit status is 0 if the device reports the node as on; tools.h lists the others.
 *
 * "stonith_admin --query" cannot do this. The fencer runs a device's monitor only on the node where
 * the resource is started. If the monitor is refused or fails, the tool tries the action "list",
 * which agents such as fence_ipmilan answer with success without contacting the device.
 *
 * This is a program of its own, so that no other program needs Pacemaker's libraries.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include <crm/stonith-ng.h>

#include "tools.h"

enum { USAGE = 2 };

static int query(stonith_t *fencer, const char *device, const char *node, int timeout_s)
{
	int rc;

	if (fencer->cmds->connect(fencer, "qdisk-query-device", NULL) != 0)
		return PACEMAKER_NOT_RUNNING;
	rc = fencer->cmds->status(fencer, st_opt_sync_call, device, node, timeout_s);
	(void)fencer->cmds->disconnect(fencer); /* the answer has arrived */
	if (rc == -ENOTCONN || rc == -ECOMM)
		return PACEMAKER_NOT_RUNNING;
	if (rc == -ETIME || rc == -ETIMEDOUT)
		return PACEMAKER_TIMED_OUT;
	return rc == 0 ? 0 : PACEMAKER_AGENT_FAILED;
}

int main(int argc, char **argv)
{
	const long timeout_s = argc == 4 ? strtol(argv[3], NULL, 10) : 0;
	stonith_t *fencer;
	int status;

	if (timeout_s < 1 || timeout_s > (long)(QD_MS_MAX / 1000)) {
		(void)fputs("usage: qdisk-query-device DEVICE NODE SECONDS\n"
			    "This program is run by qdiskd and qdisk-tool.\n",
			    stderr);
		return USAGE;
	}
	fencer = stonith_api_new();
	if (!fencer)
		return PACEMAKER_NOT_RUNNING;
	status = query(fencer, argv[1], argv[2], (int)timeout_s);
	stonith_api_delete(fencer);
	return status;
}
