/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * qdisk-run-client: run a tool of corosync or Pacemaker, but only if trusted users hold all sockets
 * to which it may connect; see io/system/ipc_owner.h. The tool gets its limit from time_limit.h.
 *
 *	qdisk-run-client TOOL [ARGUMENT...]
 *
 * The exit status is that of time_limit_run(). If the tool is not run, it is one of these from
 * tools.h, for either server:
 *
 *	PACEMAKER_NOT_INSTALLED  the tool is not in PATH; nothing is printed
 *	PACEMAKER_NOT_RUNNING    the server counts as stopped; only an untrusted owner is reported
 *	PACEMAKER_BUSY           the server may be running, but one of its sockets accepts no connection
 */
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "io/system/clock.h"
#include "io/system/ipc_owner.h"
#include "io/system/time_limit.h"
#include "tools.h"

enum { USAGE = 2 };

#define SOCKETS_MAX   6u
#define BUSY_LIMIT_MS 2000u
#define BUSY_PAUSE_MS 10

/* The sockets that each tool may use with our options. The server counts as stopped unless a trusted
 * user holds the first one. If only a later one is missing, the rest of the server is running. */
static const struct client {
	const char *tool;
	enum ipc_server server;
	const char *sockets[SOCKETS_MAX]; /* up to the first NULL */
} clients[] = {
	{ "corosync-cmapctl", IPC_COROSYNC, { "cmap" } },
	{ "corosync-cfgtool", IPC_COROSYNC, { "cmap", "cfg" } },
	{ "corosync-quorumtool", IPC_COROSYNC, { "cmap", "cfg", "quorum", "votequorum" } },
	{ "stonith_admin", IPC_PACEMAKER, { IPC_FENCER } },
	{ "attrd_updater", IPC_PACEMAKER, { "attrd" } },
	{ "cibadmin", IPC_PACEMAKER, { "cib_rw", "cib_ro" } },
	{ "crm_resource", IPC_PACEMAKER, { "cib_rw", "cib_ro" } },
	{ "crm_mon", IPC_PACEMAKER, { "cib_rw", "cib_ro", "pacemakerd", "crmd", IPC_FENCER } },
	{ "crm_node",
	  IPC_PACEMAKER,
	  { "cib_rw", "cib_ro", "pacemakerd", "crmd", "attrd", IPC_FENCER } },
};

static bool is_installed(const char *tool)
{
	char path[PATH_MAX];

	for (const char *rest = getenv("PATH"); rest && *rest; rest += *rest == ':') {
		const size_t length = strcspn(rest, ":");

		(void)snprintf(path, sizeof(path), "%.*s/%s", (int)length, rest, tool);
		if (access(path, X_OK) == 0)
			return true;
		rest += length;
	}
	return false;
}

/* Any user can fill the backlog of a real server for a moment, so a busy one gets some time. */
static int owner_await(enum ipc_server server, const char *name, char ret_warning[IPC_WARNING_LEN])
{
	const uint64_t end_ms = clock_now_ms() + BUSY_LIMIT_MS;
	int rc;

	while ((rc = ipc_owner_check(server, name, ret_warning)) == -EAGAIN &&
	       clock_now_ms() < end_ms)
		clock_pause(BUSY_PAUSE_MS);
	return rc;
}

static int client_run(const struct client *c, char **argv)
{
	const char *const *command = (const char *const *)argv;
	const uint32_t limit_ms = time_limit_ms(command);
	char warning[IPC_WARNING_LEN];

	if (!is_installed(c->tool))
		return PACEMAKER_NOT_INSTALLED;
	for (unsigned i = 0; i < SOCKETS_MAX && c->sockets[i]; i++) {
		const int rc = owner_await(c->server, c->sockets[i], warning);

		if (warning[0])
			(void)fprintf(stderr, "%s\n", warning);
		if (rc == -ECONNREFUSED && i == 0)
			return PACEMAKER_NOT_RUNNING;
		if (rc != 0) {
			(void)fprintf(stderr, "%s cannot connect to the socket %s: %s\n", c->tool,
				      c->sockets[i], strerror(-rc));
			return PACEMAKER_BUSY;
		}
	}
	if (limit_ms)
		return time_limit_run(limit_ms, command);
	(void)execvp(c->tool, argv);
	perror(c->tool);
	return TIME_LIMIT_CANNOT_RUN;
}

int main(int argc, char **argv)
{
	for (size_t i = 0; argc > 1 && i < sizeof(clients) / sizeof(clients[0]); i++) {
		if (strcmp(argv[1], clients[i].tool) == 0)
			return client_run(&clients[i], argv + 1);
	}
	(void)fputs("usage: qdisk-run-client TOOL [ARGUMENT...]\n"
		    "This program is internal, and knows only the tools that qdisk runs.\n",
		    stderr);
	return USAGE;
}
