/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * qdisk-fencer-listener: report each result of Pacemaker's fencer as it occurs. See listener.h.
 *
 * The fencing history cannot show that a result is recent. Its times come from clocks that can be set,
 * and a fencer that starts imports old entries from its peers. The fencer notifies its clients only of
 * an operation that has just ended, so this program reads the history only for the pending ones.
 *
 * The program waits for the fencer to start, and exits when the fencer or the reader of its output
 * does. It is separate from qdiskd, which must run without Pacemaker's libraries.
 */
#include "listener.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <crm/stonith-ng.h>

#include "cib.h"
#include "io/config/config.h"
#include "io/system/clock.h"
#include "io/system/ipc_owner.h"

/* The pause between two attempts to connect, and the precision of the reported times. */
#define PERIOD_MS 200

#define HISTORY_TIMEOUT_S 60

struct listener {
	stonith_t *fencer;
	bool history_changed; /* since `pending` was read */
	qd_mask pending;
	uint64_t drained_ms; /* every notification from before this time has been handled */
	uint64_t idle_ms[QD_NODE_MAX]; /* the last such time at which the node had no operation */
	struct cib cib;
};

/* The library passes no argument of its caller to a callback. */
static struct listener listener;

static void report(enum listener_report kind, qd_mask nodes, uint64_t began_ms, uint64_t ended_ms)
{
	(void)printf("%c %c %" PRIu64 " %" PRIu64 " %" PRIu64 "\n", LISTENER_PREFIX, (char)kind,
		     (uint64_t)nodes, began_ms, ended_ms);
	(void)fflush(stdout); /* events_wait() notices that the reader is gone */
}

/* Return the bit of the cluster node with this name, 0 if there is none, or `in_doubt` if the CIB
 * cannot be read. */
static qd_mask node_named(struct listener *l, const char *name, qd_mask in_doubt)
{
	char error[CONFIG_ERROR_LEN];
	const struct cib_node *node;

	if (!name || cib_read(CIB_FILE, &l->cib, error, sizeof(error)) != 0)
		return in_doubt;
	node = cib_node_find(&l->cib, /* id */ 0, name);
	return node ? qd_bit(node->id) : 0;
}

static void on_result(stonith_t *fencer, stonith_event_t *event)
{
	struct listener *l = &listener;
	const qd_mask node = node_named(l, event->target, /* in_doubt */ 0);

	(void)fencer;
	if (!node || !event->action || strcmp(event->action, "on") == 0)
		return;
	if (event->result != 0)
		report(LISTENER_FAILED, node, l->idle_ms[qd_lowest(node) - 1], l->drained_ms);
	else if (event->executioner && strcmp(event->executioner, "a human") == 0)
		report(LISTENER_CONFIRMED, node, l->drained_ms, l->drained_ms);
	else
		report(LISTENER_FENCED, node, l->idle_ms[qd_lowest(node) - 1], l->drained_ms);
}

static void on_history(stonith_t *fencer, stonith_event_t *event)
{
	(void)fencer, (void)event;
	listener.history_changed = true;
}

/* Read which nodes have a pending operation. Return false if the fencer does not answer. */
static bool pending_read(struct listener *l)
{
	stonith_history_t *history = NULL;

	if (l->fencer->cmds->history(l->fencer, st_opt_sync_call, NULL, &history,
				     HISTORY_TIMEOUT_S) != 0)
		return false;
	l->history_changed = false;
	l->pending = 0;
	for (const stonith_history_t *entry = history; entry; entry = entry->next) {
		if (entry->state != st_done && entry->state != st_failed)
			l->pending |= node_named(l, entry->target, /* in_doubt */ ~(qd_mask)0);
	}
	stonith_history_free(history);
	return true;
}

/* Handle all notifications that have arrived. An operation's result is reported before the report that
 * it is no longer pending. Return false if the connection is lost. */
static bool notifications_drain(struct listener *l)
{
	const uint64_t now_ms = clock_now_ms();
	bool changed;

	if (!stonith_dispatch(l->fencer))
		return false;
	changed = l->history_changed;
	while (l->history_changed) {
		if (!pending_read(l) || !stonith_dispatch(l->fencer))
			return false;
	}
	if (changed)
		report(LISTENER_PENDING, l->pending, /* began_ms */ 0, /* ended_ms */ 0);
	l->drained_ms = now_ms;
	for (uint32_t id = 1; id <= QD_NODE_MAX; id++) {
		if (!qd_has(l->pending, id))
			l->idle_ms[id - 1] = now_ms;
	}
	return true;
}

/* Wait up to PERIOD_MS for input on `fd`, which may be -1. Return false if the fencer or the reader of
 * the reports is gone. */
static bool events_wait(int fd)
{
	struct pollfd fds[] = { { .fd = fd, .events = POLLIN }, { .fd = STDOUT_FILENO } };

	return poll(fds, 2, PERIOD_MS) >= 0 && !((fds[0].revents | fds[1].revents) & ~POLLIN);
}

/* Wait for the fencer, and connect to it. Return false if the reader of the reports is gone. */
static bool fencer_await(stonith_t *fencer, int *ret_fd)
{
	char warning[IPC_WARNING_LEN];
	bool warned = false;

	while (ipc_owner_check(IPC_PACEMAKER, IPC_FENCER, warning) != 0 ||
	       fencer->cmds->connect(fencer, LISTENER_PROGRAM, ret_fd) != 0) {
		if (warning[0] && !warned)
			(void)dprintf(STDOUT_FILENO, "%c %s\n", LISTENER_WARNING, warning);
		warned |= warning[0] != '\0';
		if (!events_wait(-1))
			return false;
	}
	return true;
}

static void fencer_follow(struct listener *l)
{
	stonith_t *fencer = l->fencer;
	int fd = -1;

	if (!fencer_await(fencer, &fd))
		return;
	l->drained_ms = clock_now_ms();
	l->history_changed = true;
	if (fencer->cmds->register_notification(fencer, "st_notify_fence", on_result) != 0 ||
	    fencer->cmds->register_notification(fencer, "st_notify_history", on_history) != 0)
		return;
	while (notifications_drain(l) && events_wait(fd))
		continue;
}

int main(int argc, char **argv)
{
	(void)argv;
	if (argc != 1) {
		(void)fputs("usage: " LISTENER_PROGRAM "\nThis program is run by qdiskd.\n",
			    stderr);
		return 2;
	}
	listener.fencer = stonith_api_new();
	if (!listener.fencer)
		return EXIT_FAILURE;
	fencer_follow(&listener);
	stonith_api_delete(listener.fencer);
	return EXIT_SUCCESS;
}
