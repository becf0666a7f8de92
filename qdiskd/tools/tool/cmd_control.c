/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The commands of qdisk-tool that send control requests to qdiskd: reload, maintenance and
 * fence-ack.
 */
#include "options.h"

#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "io/fence/session.h"
#include "qd_format.h"
#include "tools/client/exit_status.h"
#include "daemon/status/client.h"
#include "daemon/status/server.h"
#include "io/system/clock.h"
#include "io/system/file.h"
#include "io/system/pidfd.h"
#include "tools/client/text.h"

#define PID_FILE	 "/run/qdiskd.pid"
#define TIMEOUT_MS	 3000u
#define REPLY_MAX	 1024
#define REQUEST_MAX	 300 /* the longest request that qdiskd accepts */
#define POLL_INTERVAL_MS 100u
/*
 * A rejected reload is polled for another second. corosync may be about to notify qdiskd of its own
 * new configuration, with which the file is valid.
 */
#define REJECTIONS_MAX (1000 / POLL_INTERVAL_MS)

/* How long Pacemaker's controller may take to record a confirmation, and qdiskd to see that. */
#define CONTROLLER_TIMEOUT_MS 60000u

static bool begins(const char *reply, const char *prefix)
{
	return strncmp(reply, prefix, strlen(prefix)) == 0;
}

static int print_message(FILE *out, const char *command, const char *text, int code)
{
	(void)fprintf(out, "qdisk-tool: %s: ", command);
	if (begins(text, "refused ")) { /* separate qdiskd's keyword from its reason */
		(void)fputs("refused:", out);
		text += strlen("refused");
	}
	tool_text_show(out, text);
	(void)fputc('\n', out);
	return code;
}

/*
 * Send a request, and strip the final newline from the reply. Return 0, or the error of tool_ask().
 */
static int ask_quietly(const char *socket, const char *request, char reply[REPLY_MAX])
{
	int n = tool_ask(socket, request, TIMEOUT_MS, reply, REPLY_MAX);

	if (n > 0 && reply[n - 1] == '\n')
		reply[n - 1] = '\0';
	return n < 0 ? n : 0;
}

static int ask(const char *socket, const char *request, char reply[REPLY_MAX])
{
	int r = ask_quietly(socket, request, reply);

	return r < 0 ? print_message(stderr, socket, tool_ask_error(r), TOOL_COROSYNC) : TOOL_OK;
}

/* ---- reload ---- */

/*
 * Request a reload with SIGHUP. qdiskd does not serve its socket during a coordinated restart, but
 * the signal stays pending until qdiskd can handle it. Return true if the signal was sent.
 */
static bool signal_starting(const char *socket)
{
	char path[64], program[4096], status[1024], *name;
	FILE *file = strcmp(socket, STATUS_SOCKET) == 0 ? fopen(PID_FILE, "re") : NULL;
	int pid = 0, fd = file && fscanf(file, "%d", &pid) == 1 && pid > 0 ? pidfd_of(pid) : -1;
	bool sent = false;
	ssize_t size;

	if (file)
		(void)fclose(file);
	if (fd < 0)
		return false;
	/*
	 * Verify that the process is qdiskd, now that the pidfd pins its identity. Use exe, because
	 * comm briefly has a different value after an exec. After a crash, the PID may belong to any user.
	 */
	(void)snprintf(path, sizeof(path), "/proc/%d/exe", pid);
	size = readlink(path, program, sizeof(program) - 1);
	program[size > 0 ? size : 0] = '\0';
	name = strrchr(program, '/');
	if (name && begins(name, "/qdiskd") && /* " (deleted)" may follow */
	    file_read(status, sizeof(status), "/proc/%d/status", pid) &&
	    strstr(status, "\nUid:\t0\t"))
		sent = pidfd_kill(fd, SIGHUP) == 0;
	(void)close(fd);
	return sent;
}

int cmd_reload(const struct options *o)
{
	char reply[REPLY_MAX] = "";
	unsigned rejections = 0;
	int r = ask_quietly(o->socket, "reload", reply);

	if (r < 0)
		return signal_starting(o->socket)
			       ? print_message(stdout, "reload",
					       "qdiskd is starting, and will reload afterward; "
					       "see its log for the result",
					       TOOL_OK)
			       : print_message(stderr, "reload", tool_ask_error(r), TOOL_COROSYNC);
	for (unsigned ms = 0; ms < 60000; ms += POLL_INTERVAL_MS) {
		if (!begins(reply, "runs") &&
		    (!begins(reply, "refused") || rejections++ == REJECTIONS_MAX))
			break;
		clock_pause(POLL_INTERVAL_MS);
		/*
		 * qdiskd restarts if the change replaces the disk, and exits if it removes the
		 * disk.
		 */
		if (ask_quietly(o->socket, "reload-wait", reply) < 0)
			return print_message(stdout, "reload",
					     "qdiskd no longer responds, probably because the "
					     "change makes it restart or stop; see its log",
					     TOOL_OK);
	}
	if (begins(reply, "done"))
		return TOOL_OK;
	if (begins(reply, "partial ")) /* a restart is required */
		return print_message(stdout, "reload", reply + strlen("partial "), TOOL_OK);
	if (begins(reply, "waits "))
		return print_message(stdout, "reload", reply, TOOL_OK);
	return print_message(
		stderr, "reload",
		begins(reply, "runs")
			? "qdiskd has not finished reloading after a minute; see its log"
			: reply,
		TOOL_NO);
}

/* ---- maintenance ---- */

#define CONFIRMATION_S 10u

/* Wait until all other nodes have confirmed the order with this number. Return the exit status. */
static int maintenance_wait(const char *socket, const char *order)
{
	const uint64_t until_ms = clock_now_ms() + 1000u * CONFIRMATION_S;
	char request[REQUEST_MAX], reply[REPLY_MAX];
	const char *nodes = reply + strlen("runs ");

	(void)snprintf(request, sizeof(request), "maintenance-wait %.16s", order);
	do {
		const int code = ask(socket, request, reply);

		if (code != TOOL_OK || begins(reply, "done "))
			return code;
		if (!begins(reply, "runs "))
			return print_message(stderr, "maintenance", reply, TOOL_NO);
		clock_pause(POLL_INTERVAL_MS);
	} while (clock_now_ms() < until_ms);
	return tool_error(TOOL_NO,
			  "maintenance: the change applies on this node, but %s did not confirm it "
			  "through the quorum disk within %u seconds; run the same command on %s, "
			  "unless you have already done so",
			  nodes, CONFIRMATION_S, nodes);
}

int cmd_maintenance(const struct options *o)
{
	char request[REQUEST_MAX], reply[REPLY_MAX];
	int64_t seconds = strcmp(o->node, "end") == 0 ? 0 : tool_seconds(o->node);
	int code;

	if (seconds < 0 || seconds > (int64_t)QD_MAINTENANCE_MAX_S)
		return tool_error(TOOL_USAGE,
				  "maintenance: %s: expected a duration of at most 24h, such as "
				  "90s, 30m or 2h, or 'end'",
				  o->node);
	(void)snprintf(request, sizeof(request), "maintenance %d %.200s", (int)seconds,
		       o->second ? o->second : "");
	code = ask(o->socket, request, reply);
	if (code != TOOL_OK)
		return code;
	if (!begins(reply, "ok "))
		return print_message(stderr, "maintenance", reply, TOOL_NO);
	code = maintenance_wait(o->socket, reply + strlen("ok "));
	if (code == TOOL_OK)
		(void)puts(seconds ? "The maintenance window has started. Evictions are suspended "
				     "until it ends."
				   : "The maintenance window has ended.");
	return code;
}

/* ---- fence-ack ---- */

/* Read one line from standard input, without its newline. The line is empty at end of file. */
static void answer_read(char line[REPLY_MAX])
{
	line[0] = '\0';
	(void)fflush(stdout);
	if (!fgets(line, REPLY_MAX, stdin))
		(void)putchar('\n');
	line[strcspn(line, "\n")] = '\0';
}

static bool answered(const char *question, const char *wanted)
{
	char line[REPLY_MAX];

	(void)printf("%s [NO/%s]? ", question, wanted);
	answer_read(line);
	return strcmp(line, wanted) == 0;
}

static int nothing_done(void)
{
	(void)printf("Canceled. Nothing was changed.\n");
	return TOOL_NO;
}

static void log_print(void *arg, enum fence_msg kind, const char *text)
{
	(void)arg;
	(void)kind;
	(void)print_message(stderr, "fence-ack", text, TOOL_NO);
}

/* Pacemaker waits for the same confirmation before it recovers the node's resources. `text` is from
 * qdiskd's reply, and is modified. It has the node's name in corosync and its ID, by which Pacemaker's
 * name is found. */
static enum fence_outcome pacemaker_confirm(char *text, const char *node)
{
	const char *name = strsep(&text, " ");
	const struct fence_task task =
		fence_task_of(NULL, text ? (uint32_t)strtoul(text, NULL, 10) : 0, /* self_id */ 0,
			      name[0] ? name : node);
	const char *inherited = getenv("PATH");
	enum fence_outcome outcome = FENCE_FAILED;
	struct fence_session *s;
	char path[512];

	(void)snprintf(path, sizeof(path), "%.480s:/usr/sbin:/sbin",
		       inherited ? inherited : "/usr/bin");
	s = fence_session_new(&task, path, log_print, NULL);
	if (s)
		outcome = fence_pacemaker_confirm(s);
	fence_session_free(s);
	return outcome;
}

static int pacemaker_outcome_print(enum fence_outcome outcome)
{
	if (outcome == FENCE_SUCCEEDED)
		(void)puts("Pacemaker has accepted the confirmation.");
	else if (outcome == FENCE_PENDING)
		(void)puts(
			"Pacemaker is not running on this node, and may fence the node when it starts. "
			"To prevent that, run 'qdisk-tool fence-ack' for that node again as soon as it runs.");
	else if (outcome != FENCE_UNDEFINED)
		return print_message(
			stderr, "fence-ack",
			"qdiskd has accepted the confirmation, but Pacemaker has not; run the "
			"command again, or 'stonith_admin --confirm NODE'",
			TOOL_NO);
	return TOOL_OK;
}

/* Ask whether this node may start without the newer data on these nodes. No option answers this
 * question, because a script that confirms a fencing must not discard data. */
static bool discard_confirmed(const char *nodes)
{
	(void)fputs("WARNING: this node's data may be outdated. If it starts now, newer data on ",
		    stdout);
	tool_text_show(stdout, nodes);
	(void)puts("\nmay be lost, including changes of the cluster's configuration.");
	return answered("Start with this node's data", "discard");
}

/* Give the confirmation to Pacemaker, and repeat the request until qdiskd has another reply than
 * "pacemaker". Return an exit status. */
static int pacemaker_goes_first(const char *socket, const char *node, const char *request,
				char reply[REPLY_MAX])
{
	const bool sent = pacemaker_confirm(reply + strlen("pacemaker "), node) == FENCE_SUCCEEDED;
	const uint64_t end_ms = clock_now_ms() + CONTROLLER_TIMEOUT_MS;

	while (sent && clock_now_ms() < end_ms) {
		const int code = ask(socket, request, reply);

		if (code != TOOL_OK || !begins(reply, "pacemaker "))
			return code;
		clock_pause(POLL_INTERVAL_MS);
	}
	return print_message(
		stderr, "fence-ack",
		"Pacemaker has not accepted the confirmation, so qdiskd keeps waiting; "
		"check that Pacemaker runs on this node, and try again",
		TOOL_NO);
}

static int declare_off(const char *socket, const char *node)
{
	char request[REQUEST_MAX], reply[REPLY_MAX];
	bool pacemaker_first;
	int code;

	(void)snprintf(request, sizeof(request), "fence-ack %s", node);
	code = ask(socket, request, reply);
	if (code == TOOL_OK && begins(reply, "outdated ")) {
		if (!discard_confirmed(reply + strlen("outdated ")))
			return nothing_done();
		qd_text_add(request, sizeof(request), " discard");
		code = ask(socket, request, reply);
	}
	pacemaker_first = code == TOOL_OK && begins(reply, "pacemaker ");
	if (pacemaker_first)
		code = pacemaker_goes_first(socket, node, request, reply);
	if (code != TOOL_OK)
		return code;
	if (!begins(reply, "ok "))
		return print_message(stderr, request, reply, TOOL_NO);
	(void)printf("qdiskd has recorded node %s as fenced.\n", node);
	return pacemaker_outcome_print(
		pacemaker_first ? FENCE_SUCCEEDED : pacemaker_confirm(reply + strlen("ok "), node));
}

int cmd_fence_ack(const struct options *o)
{
	if (strlen(o->node) > 255)
		return print_message(stderr, "fence-ack", "the node name is too long", TOOL_NO);
	if (o->yes < 2)
		(void)printf("WARNING: if node %s is still active, this can corrupt shared data.\n"
			     "The node must be off, or run neither cluster software nor services.\n"
			     "A paused machine is not off.\n",
			     o->node);
	if ((o->yes < 1 && !answered("Have you verified this", "yes")) ||
	    (o->yes < 2 && !answered("Continue", "absolutely")))
		return nothing_done();
	return declare_off(o->socket, o->node);
}

int cmd_fence_ack_all(const struct options *o)
{
	char reply[REPLY_MAX], line[REPLY_MAX], copy[REPLY_MAX], *rest, *name;
	int code = ask(o->socket, "fence-missing", reply);

	if (code != TOOL_OK)
		return code;
	if (!begins(reply, "ok"))
		return print_message(stderr, "fence-ack", reply, TOOL_NO);
	if (strlen(reply) <= strlen("ok\n")) {
		(void)printf("qdiskd is not waiting for any node. If Pacemaker shows a node as "
			     "UNCLEAN, and you "
			     "have verified that it is off, run 'qdisk-tool fence-ack NODE'.\n");
		return TOOL_OK;
	}
	(void)printf("This node is waiting for the following nodes:\n%s\n"
		     "WARNING: if one of them is still active, this can corrupt shared data.\n"
		     "Each must be off, or run neither cluster software nor services.\n"
		     "A paused machine is not off.\n"
		     "If you have verified this, type their names, separated by spaces: ",
		     reply + strlen("ok\n"));
	answer_read(line);
	(void)snprintf(copy, sizeof(copy), "%s", reply + strlen("ok\n"));
	for (rest = copy; (name = strsep(&rest, "\n"));) {
		if (!qd_text_is_one_of(name, strlen(name), line))
			return nothing_done();
	}
	for (rest = reply + strlen("ok\n"); code == TOOL_OK && (name = strsep(&rest, "\n"));)
		code = declare_off(o->socket, name);
	return code;
}
