/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * qdisk-cib-watcher: report each change of the live CIB; see cib_watcher.h. The program exits when
 * Pacemaker stops or does not answer, and when its parent is gone.
 *
 * It is not part of the fencer's listener, because a call to a CIB manager that hangs would hold up the
 * news of a fencing.
 */
#include "cib_watcher.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>

#include <crm/cib.h>
#include <crm/common/ipc.h>
#include <glib.h>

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

/* Only a running pacemakerd completes the handshake of a new connection. */
static bool pacemakerd_answers(void)
{
	pcmk_ipc_api_t *api = NULL;
	bool answers;

	if (pcmk_new_ipc_api(&api, pcmk_ipc_pacemakerd) != pcmk_rc_ok)
		return false;
	answers = ipc_owner_check(IPC_PACEMAKER, "pacemakerd", NULL) == 0 &&
		  pcmk_connect_ipc(api, pcmk_ipc_dispatch_sync) == pcmk_rc_ok;
	pcmk_free_ipc_api(api);
	return answers;
}

/* A daemon that hangs is as silent as an idle one, so ask those that crm_mon needs. The query returns only
 * the root element. */
static gboolean on_period(gpointer data)
{
	cib_t *cib = data;

	if (!pacemakerd_answers() ||
	    cib->cmds->query(cib, NULL, NULL, cib_sync_call | cib_no_children) != 0)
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
	(void)prctl(PR_SET_PDEATHSIG, SIGKILL); /* cannot fail: a valid signal */
	cib = cib_new();
	if (!cib || !subscribe(cib))
		return EXIT_FAILURE;

	/* The last survey may be older than the subscription. */
	report(CIB_WATCHER_CHANGED);
	(void)g_timeout_add_seconds(CIB_WATCHER_PERIOD_S, on_period, cib);
	g_main_loop_run(g_main_loop_new(NULL, FALSE));
	return EXIT_SUCCESS;
}
