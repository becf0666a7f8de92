/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * qdisk-fencer-client: the only code that uses the client library of Pacemaker's fencer. It is a program
 * of its own, so that qdiskd and its tools run without Pacemaker's libraries.
 *
 *	qdisk-fencer-client listen LOCAL_NODE_ID
 *
 * Report each operation of the local fencer as it occurs; see fencer_client.h. The program waits for the
 * fencer to start, and exits when the fencer or the reader of its output does.
 *
 * The fencing history cannot show that a result is recent. Its times come from clocks that can be set,
 * and a fencer that starts imports old entries from its peers. The fencer notifies its clients only of
 * an operation that has just ended, so this program reads the history only for the pending ones.
 *
 *	qdisk-fencer-client query DEVICE NODE SECONDS
 *
 * Have the fencer ask one of its devices whether a node is on. The exit status is 0 if so; tools.h
 * lists the others.
 *
 * "stonith_admin --query" cannot do this. The fencer runs a device's monitor only on the node where
 * the resource is started. If the monitor is refused or fails, the tool tries the action "list",
 * which agents such as fence_ipmilan answer with success without contacting the device.
 *
 *	qdisk-fencer-client off DEVICE NODE SECONDS
 *
 * Have the fencer turn a node off with one of its devices; see fencer_off.c.
 */
#include "fencer_client.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include <crm/stonith-ng.h>

#include "io/config/config.h"
#include "io/system/clock.h"
#include "io/system/ipc_owner.h"
#include "qd_fencer.h"
#include "tools.h"

enum { USAGE = 2, NO_ANSWER_YET = -1 };

/* ---- The listener ---- */

/* The pause between two attempts to connect, and the precision of the reported times. */
#define PERIOD_MS 200

#define HISTORY_TIMEOUT_S 60

/* The fencer that has begun an operation ends it in its history, but notifies its clients only when its
 * own broadcast has come back through corosync. A node stays pending in between, or the operation would
 * seem to have begun then. The wait is limited, because a result that comes with a peer's history is
 * never notified. For that reason, there is none for the operations of other fencers. */
#define RESULT_WAIT_MS 10000u

struct listener {
	stonith_t *fencer;
	uint32_t self_id;
	int signal_fd;	      /* receives LISTENER_ASK_SIGNAL */
	bool history_changed; /* since `listed` was read */
	qd_mask listed;	      /* the nodes for which the history has a pending operation */
	qd_mask listed_own;   /* those of them for which the local fencer has begun one */
	qd_mask origins;      /* the nodes that have begun the listed operations */
	qd_mask pending;      /* the listed nodes, and the nodes whose result is still awaited */
	uint64_t drained_ms;  /* every notification from before this time has been handled */
	uint64_t idle_ms[QD_NODE_MAX]; /* the last such time at which the node had no operation */
	uint64_t awaited_until_ms[QD_NODE_MAX]; /* 0 once the result has arrived */
	struct cib cib; /* has the nodes' names; all zero unless an operation is pending */
};

/* The library passes no argument of its caller to a callback. */
static struct listener listener;

/* Read the CIB unless that has been done. Return false if it cannot be read. */
static bool names_read(struct listener *l)
{
	char error[CONFIG_ERROR_LEN];

	return l->cib.tree || cib_read(CIB_FILE, &l->cib, error, sizeof(error)) == 0;
}

/* Return the ID of the cluster node with this name, or 0. */
static uint32_t node_named(struct listener *l, const char *name)
{
	const struct cib_node *node =
		name && names_read(l) ? cib_node_find(&l->cib, /* id */ 0, name) : NULL;

	return node ? node->id : 0;
}

/* A client chooses its own name, which must not pass for another field or another report. */
static void word_print(const char *text)
{
	(void)putchar(' ');
	if (!text || !text[0])
		text = "-";
	for (size_t i = 0; i < QD_FENCER_NAME_LEN - 1 && text[i]; i++)
		(void)putchar(text[i] > ' ' && text[i] <= '~' ? text[i] : '_');
}

static enum qd_fencer_action action_named(const char *name)
{
	if (strcmp(name, "on") == 0)
		return QD_OP_ON;
	return strcmp(name, "reboot") == 0 ? QD_OP_REBOOT : QD_OP_OFF;
}

/* Errors of the output are ignored, because events_wait() notices that the reader is gone. */
static void event_report(struct listener *l, enum qd_fencer_result result, const stonith_event_t *e)
{
	const uint32_t id = node_named(l, e->target);

	if (!id || !e->action)
		return;
	(void)printf("%c %c %u %c %" PRIu64 " %" PRIu64 " %u %u", LISTENER_EVENT, (char)result, id,
		     (char)action_named(e->action),
		     result == QD_OP_CONFIRMED ? l->drained_ms : l->idle_ms[id - 1],
		     result == QD_OP_PENDING ? 0 : l->drained_ms, node_named(l, e->origin),
		     node_named(l, e->executioner));
	word_print(e->client_origin);
	word_print(e->device);
	(void)putchar('\n');
}

static void on_result(stonith_t *fencer, stonith_event_t *event)
{
	const uint32_t id = node_named(&listener, event->target);

	(void)fencer;
	if (id)
		listener.awaited_until_ms[id - 1] = 0;
	listener.history_changed = true;
	if (event->result != 0)
		event_report(&listener, QD_OP_FAILED, event);
	else if (event->executioner && strcmp(event->executioner, "a human") == 0)
		event_report(&listener, QD_OP_CONFIRMED, event);
	else
		event_report(&listener, QD_OP_SUCCEEDED, event);
	cib_done(&listener.cib);
}

static void on_history(stonith_t *fencer, stonith_event_t *event)
{
	(void)fencer, (void)event;
	listener.history_changed = true;
}

/* If the CIB cannot be read, the target may be any node. */
static void pending_add(struct listener *l, const stonith_history_t *entry)
{
	const uint32_t id = node_named(l, entry->target), origin = node_named(l, entry->origin);
	const stonith_event_t event = { .target = entry->target,
					.action = entry->action,
					.origin = entry->origin,
					.client_origin = entry->client,
					.executioner = entry->delegate };

	if (id)
		l->listed |= qd_bit(id);
	else if (!entry->target || !names_read(l))
		l->listed = ~(qd_mask)0;
	l->origins |= origin ? qd_bit(origin) : ~(qd_mask)0;
	if (origin == l->self_id)
		l->listed_own |= qd_bit(id);
	if (l->history_changed)
		event_report(l, QD_OP_PENDING, &event);
}

/* Read which nodes have a pending operation. Return false if the fencer does not answer. */
static bool pending_read(struct listener *l)
{
	stonith_history_t *history = NULL;

	if (l->fencer->cmds->history(l->fencer, st_opt_sync_call, NULL, &history,
				     HISTORY_TIMEOUT_S) != 0)
		return false;
	l->listed = l->listed_own = l->origins = 0;
	for (const stonith_history_t *entry = history; entry; entry = entry->next) {
		if (entry->state != st_done && entry->state != st_failed)
			pending_add(l, entry);
	}
	l->history_changed = false;
	stonith_history_free(history);

	/* The notice to the victim of a false success must not wait until a large CIB has been read. */
	if (!l->listed && !l->pending)
		cib_done(&l->cib);
	return true;
}

/* Return true if `pending` has changed. */
static bool pending_update(struct listener *l, uint64_t now_ms)
{
	const qd_mask before = l->pending;

	l->pending = l->listed;
	for (uint32_t id = 1; id <= QD_NODE_MAX; id++) {
		if (qd_has(l->listed_own, id))
			l->awaited_until_ms[id - 1] = now_ms + RESULT_WAIT_MS;
		if (now_ms < l->awaited_until_ms[id - 1])
			l->pending |= qd_bit(id);
	}
	return l->pending != before;
}

/* A node that is pending but not listed awaits the result of an operation that began here. */
static void view_report(const struct listener *l, uint64_t now_ms)
{
	const qd_mask origins = l->origins | (l->pending != l->listed ? qd_bit(l->self_id) : 0);

	(void)printf("%c %" PRIu64 " %" PRIu64 " %" PRIu64 "\n", LISTENER_VIEW,
		     (uint64_t)l->pending, now_ms, (uint64_t)origins);
}

/* Handle all notifications that have arrived. An operation's result is reported before the report that
 * it is no longer pending. Return false if the connection is lost. */
static bool notifications_drain(struct listener *l)
{
	struct signalfd_siginfo info;
	const bool asked = read(l->signal_fd, &info, sizeof(info)) > 0;
	const uint64_t now_ms = clock_now_ms();

	if (!stonith_dispatch(l->fencer))
		return false;
	if (asked || l->history_changed || pending_update(l, now_ms)) {
		do {
			if (!pending_read(l) || !stonith_dispatch(l->fencer))
				return false;
		} while (l->history_changed);
		(void)pending_update(l, now_ms);
		view_report(l, now_ms);
	}
	l->drained_ms = now_ms;
	for_each_node (id, ~l->pending)
		l->idle_ms[id - 1] = now_ms;
	return true;
}

/* Wait up to PERIOD_MS for input on two descriptors, which may be -1. Return false if the fencer or the
 * reader of the reports is gone. */
static bool events_wait(int fencer_fd, int signal_fd)
{
	struct pollfd fds[] = { { .fd = fencer_fd, .events = POLLIN },
				{ .fd = STDOUT_FILENO },
				{ .fd = signal_fd, .events = POLLIN } };

	return poll(fds, 3, PERIOD_MS) >= 0 && !((fds[0].revents | fds[1].revents) & ~POLLIN);
}

/* Wait for the fencer, and connect to it. Return false if the reader of the reports is gone. */
static bool fencer_await(stonith_t *fencer, int *ret_fd)
{
	char warning[IPC_WARNING_LEN];
	bool warned = false;

	while (ipc_owner_check(IPC_PACEMAKER, IPC_FENCER, warning) != 0 ||
	       fencer->cmds->connect(fencer, FENCER_CLIENT, ret_fd) != 0) {
		if (warning[0] && !warned)
			(void)printf("%c %s\n", LISTENER_WARNING, warning);
		warned |= warning[0] != '\0';
		if (!events_wait(-1, -1))
			return false;
	}
	return true;
}

/* Return the exit status. */
static int fencer_follow(struct listener *l, stonith_t *fencer)
{
	sigset_t ask;
	int fd = -1;

	if (sigemptyset(&ask) != 0 || sigaddset(&ask, LISTENER_ASK_SIGNAL) != 0 ||
	    sigprocmask(SIG_BLOCK, &ask, NULL) != 0 || setvbuf(stdout, NULL, _IOLBF, 0) != 0)
		return EXIT_FAILURE;
	l->fencer = fencer;
	l->signal_fd = signalfd(-1, &ask, SFD_NONBLOCK | SFD_CLOEXEC);
	if (l->signal_fd < 0 || !fencer_await(fencer, &fd))
		return EXIT_FAILURE;
	l->drained_ms = clock_now_ms();
	l->history_changed = true;
	if (fencer->cmds->register_notification(fencer, "st_notify_fence", on_result) != 0 ||
	    fencer->cmds->register_notification(fencer, "st_notify_history", on_history) != 0)
		return EXIT_FAILURE;
	while (notifications_drain(l) && events_wait(fd, l->signal_fd))
		continue;
	return EXIT_SUCCESS;
}

/* ---- The query of a device ---- */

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
	    fencer->cmds->connect(fencer, FENCER_CLIENT, &connection.fd) != 0)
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
	const long self_id =
		argc == 3 && strcmp(argv[1], "listen") == 0 ? strtol(argv[2], NULL, 10) : 0;
	const bool listens = self_id >= 1 && self_id <= (long)QD_NODE_MAX;
	const bool turns_off = argc == 5 && strcmp(argv[1], "off") == 0;
	const bool queries = argc == 5 && strcmp(argv[1], "query") == 0;
	const long timeout_s = turns_off || queries ? strtol(argv[4], NULL, 10) : 0;
	stonith_t *fencer;
	int status;

	if (!listens && (timeout_s < 1 || timeout_s > (long)(QD_MS_MAX / 1000))) {
		(void)fputs("usage: " FENCER_CLIENT " listen ID | query|off DEVICE NODE SECONDS\n"
			    "This program is run by qdiskd and qdisk-tool.\n",
			    stderr);
		return USAGE;
	}
	if (turns_off)
		return fencer_off(argv[2], argv[3], (int)timeout_s);
	listener.self_id = (uint32_t)self_id;
	fencer = stonith_api_new();
	if (!fencer)
		return PACEMAKER_NOT_RUNNING;
	status = listens ? fencer_follow(&listener, fencer)
			 : query(fencer, argv[2], argv[3], (int)timeout_s);
	stonith_api_delete(fencer);
	return status;
}
