/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * qdisk-cib-watcher: report each change of the live CIB; see cib_watcher.h. The program exits when
 * Pacemaker's CIB manager stops or does not answer, and when the reader of its output is gone.
 *
 * It is not part of the fencer's listener, because a call to a CIB manager that hangs would hold up the
 * news of a fencing.
 */
#include "cib_watcher.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <crm/cib.h>
#include <glib-unix.h>

#include "io/system/ipc_owner.h"

enum { USAGE = 2 };

static void report(const char *word)
{
	if (printf("V %s\n", word) < 0 || fflush(stdout) != 0)
		exit(EXIT_SUCCESS);
}

static void on_change(const char *event, xmlNode *message)
{
	(void)event, (void)message;
	report(CIB_WATCHER_CHANGED);
}

static void on_disconnect(gpointer data)
{
	(void)data;
	exit(EXIT_SUCCESS);
}

static gboolean on_reader_gone(int fd, GIOCondition condition, gpointer data)
{
	(void)fd, (void)condition, (void)data;
	exit(EXIT_SUCCESS);
}

/* A CIB manager that hangs is as silent as an idle one, so ask it for the root element alone. */
static gboolean on_period(gpointer data)
{
	cib_t *cib = data;

	if (cib->cmds->query(cib, NULL, NULL, cib_sync_call | cib_no_children) != 0)
		exit(EXIT_FAILURE);
	report(CIB_WATCHER_ANSWERS);
	return G_SOURCE_CONTINUE;
}

/* The library chooses between the two sockets. */
static bool subscribe(cib_t *cib)
{
	if (ipc_owner_check(IPC_PACEMAKER, "cib_rw", NULL) != 0 ||
	    ipc_owner_check(IPC_PACEMAKER, "cib_ro", NULL) != 0 ||
	    cib->cmds->signon(cib, CIB_WATCHER, cib_query) != 0)
		return false;
	return cib->cmds->set_connection_dnotify(cib, on_disconnect) == 0 &&
	       cib->cmds->add_notify_callback(cib, "cib_diff_notify", on_change) == 0;
}

int main(int argc, char **argv)
{
	cib_t *cib;

	(void)argv;
	if (argc != 1) {
		(void)fputs("usage: " CIB_WATCHER "\nThis program is run by qdiskd.\n", stderr);
		return USAGE;
	}
	cib = cib_new();
	if (!cib || !subscribe(cib))
		return EXIT_FAILURE;

	/* The last survey may be older than the subscription. */
	report(CIB_WATCHER_CHANGED);
	(void)g_timeout_add_seconds(CIB_WATCHER_PERIOD_S, on_period, cib);
	(void)g_unix_fd_add(STDOUT_FILENO, G_IO_ERR | G_IO_HUP, on_reader_gone, NULL);
	g_main_loop_run(g_main_loop_new(NULL, FALSE));
	return EXIT_SUCCESS;
}
