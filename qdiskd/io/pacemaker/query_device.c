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
 * This is a program of its own, so that qdiskd and its tools run without Pacemaker's libraries.
 */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>

#include <crm/stonith-ng.h>

#include "io/system/ipc_owner.h"
#include "tools.h"

enum { USAGE = 2, NO_ANSWER_YET = -1 };

/* The exit status with which a fence agent reports that the node is off. */
#define AGENT_STATUS_OFF 2

/* Pacemaker's public interface reports "off" like a failure. This function of its library returns the
 * agent's exit status. It is not public, so the program must also run without it. */
extern int stonith__exit_status(stonith_callback_data_t *data) __attribute__((weak));

static int status_of(int rc)
{
	if (rc == -ENOTCONN || rc == -ECOMM)
		return PACEMAKER_NOT_RUNNING;
	if (rc == -ETIME || rc == -ETIMEDOUT)
		return PACEMAKER_TIMED_OUT;
	return rc == 0 ? 0 : PACEMAKER_AGENT_FAILED;
}

static void on_answer(stonith_t *fencer, stonith_callback_data_t *data)
{
	int *status = data->userdata;

	(void)fencer;
	*status = status_of(data->rc);
	if (*status == PACEMAKER_AGENT_FAILED && stonith__exit_status &&
	    stonith__exit_status(data) == AGENT_STATUS_OFF)
		*status = PACEMAKER_REPORTED_OFF;
}

/* The fencer limits the agent, and the caller of this program limits the wait for the fencer. */
static int query(stonith_t *fencer, const char *device, const char *node, int timeout_s)
{
	struct pollfd connection = { .events = POLLIN };
	int call, status = NO_ANSWER_YET;

	if (ipc_owner_check(IPC_PACEMAKER, IPC_FENCER, NULL) != 0 ||
	    fencer->cmds->connect(fencer, "qdisk-query-device", &connection.fd) != 0)
		return PACEMAKER_NOT_RUNNING;
	call = fencer->cmds->status(fencer, st_opt_none, device, node, timeout_s);
	if (call < 0)
		status = status_of(call);
	else if (fencer->cmds->register_callback(fencer, call, /* timeout */ 0, st_opt_none,
						 &status, "on_answer", on_answer) < 0)
		status = PACEMAKER_NOT_RUNNING;
	while (status == NO_ANSWER_YET) {
		if (poll(&connection, 1, -1) < 0 || connection.revents != POLLIN ||
		    !stonith_dispatch(fencer))
			status = PACEMAKER_NOT_RUNNING;
	}
	(void)fencer->cmds->disconnect(fencer); /* the result is known */
	return status;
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
