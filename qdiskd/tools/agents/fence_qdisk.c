/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * fence_qdisk: the fence agent through which Pacemaker reaches the fence methods in cluster.conf.
 * See fence_qdisk(8).
 *
 * The agent runs the methods itself. It first asks qdiskd, which may have fenced the node already or be
 * doing so, and then reports the result, so that the node is fenced only once. Every request is
 * independent of the previous ones, so qdiskd may restart while the agent is waiting.
 */
#include <errno.h>
#include <getopt.h>
#include <inttypes.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "fence_client.h"
#include "fence_local.h"
#include "fence_metadata.h"
#include "daemon/status/server.h"
#include "daemon/status/client.h"
#include "io/fence/session.h"
#include "io/system/clock.h"
#include "tools/client/text.h"

#define REQUEST_TIMEOUT_MS 3000u
#define LIST_MS		   1000u /* shorter, because Pacemaker asks for the list before it fences */
#define PAUSE_MS	   100
#define TIMEOUT_S	   60u	/* Pacemaker's default timeout for a fence device */
#define DAEMON_RESTART_MS 3000u /* time for a killed qdiskd to restart and learn the quorum state */
#define VALUE_MAX	  256
#define LINES_MAX	  65536

enum { DONE = 0, FAILED = 1, OFF = 2 }; /* exit codes of fence agents */

struct parameters {
	char action[VALUE_MAX], plug[VALUE_MAX], socket[VALUE_MAX];
	char timeout[VALUE_MAX], nodename[VALUE_MAX];
	unsigned timeout_s;    /* 0 if `timeout` was not given */
	uint64_t requested_ms; /* CLOCK_BOOTTIME; 0 unless the action fences */
	bool verbose;
};

/*
 * Print a message on stderr. Both parts are sanitized, because they may contain a reply from a
 * program other than qdiskd that is listening on the socket.
 */
static void print_message(const char *what, const char *reason)
{
	(void)fputs("fence_qdisk: ", stderr);
	tool_text_show(stderr, what);
	(void)fputs(": ", stderr);
	tool_text_show(stderr, reason);
	(void)fputc('\n', stderr);
}

static int fail(const char *what, const char *reason)
{
	print_message(what, reason);
	return FAILED;
}

/* ---- Requests to qdiskd ---- */

/*
 * Send a request about a node to qdiskd. Return the first word of the reply, and store the rest in
 * `ret_reason`. If there is no valid reply, store the cause, and return "hung" after a timeout and
 * "absent" otherwise. The next call overwrites both strings.
 */
static const char *ask(const struct parameters *p, const char *keyword, const char *node,
		       const char **ret_reason)
{
	static char reply[STATUS_REPLY_MAX + 1];
	char request[VALUE_MAX + 64];
	int r;

	(void)snprintf(request, sizeof(request), "%s %s", keyword, node);
	if (p->requested_ms)
		qd_text_add(request, sizeof(request), " %" PRIu64, p->requested_ms);
	r = tool_ask(p->socket, request, REQUEST_TIMEOUT_MS, reply, sizeof(reply));
	*ret_reason = tool_ask_error(r);
	if (r < 0)
		return r == -ETIMEDOUT ? "hung" : "absent";
	reply[strcspn(reply, "\n")] = '\0';
	if (p->verbose)
		print_message(request, reply);
	*ret_reason = strchr(reply, ' ');
	if (!*ret_reason || reply[0] == '{') { /* an unknown request gets an error in JSON */
		*ret_reason =
			"the reply on qdiskd's socket is not valid; after an upgrade, restart qdiskd";
		return "absent";
	}
	reply[*ret_reason - reply] = '\0';
	++*ret_reason;
	return reply;
}

static bool is(const char *text, const char *keyword)
{
	return strcmp(text, keyword) == 0;
}

static bool is_missing(const char *answer)
{
	return is(answer, "absent") || is(answer, "hung");
}

static uint64_t limit_ms(const struct parameters *p)
{
	return 1000u * (uint64_t)(p->timeout_s ? p->timeout_s : TIMEOUT_S);
}

static void log_print(void *arg, enum fence_msg kind, const char *text)
{
	const struct parameters *p = arg;

	(void)kind;
	print_message(p->plug, text);
}

/* A further method would reset a node that has rebooted by itself, and is rejoining. */
static bool has_rebooted(void *arg)
{
	const struct parameters *p = arg;
	const char *reason;

	return is(ask(p, "fence-wait", p->plug, &reason), "rebooted");
}

/* Wait until the quorum disk has borne out a success. If qdiskd goes away, the methods' word stands. */
static int verdict_await(const struct parameters *p)
{
	const uint64_t end_ms = clock_now_ms() + limit_ms(p);
	const char *reason, *answer;

	do {
		clock_pause(PAUSE_MS);
		answer = ask(p, "fence-wait", p->plug, &reason);
	} while (is(answer, "runs") && clock_now_ms() < end_ms);
	if (is(answer, "done") || is(answer, "rebooted") || is_missing(answer))
		return DONE;
	return fail(
		p->plug,
		"the quorum disk does not show that the node has stopped; see 'qdisk-tool status'");
}

/* Run the node's fence methods. Return DONE, FAILED, or -1 if there are none to run. `began_ms` must
 * precede qdiskd's report of the `incarnation`, and is 0 if there was no such report. */
static int fence_here(struct parameters *p, uint64_t began_ms, uint64_t incarnation)
{
	enum fence_outcome outcome;
	sigset_t mask;
	bool checked;

	/* qdiskd waits for the report, so a signal ends this program only after that. */
	(void)sigprocmask(SIG_BLOCK, NULL, &mask);
	fence_signals_defer();
	outcome = fence_local(p->plug, is(p->action, "off"), log_print,
			      began_ms ? has_rebooted : NULL, p);
	checked =
		began_ms && fence_client_report(p->socket, p->plug, incarnation, began_ms, outcome);
	(void)sigprocmask(SIG_SETMASK, &mask, NULL);
	if (outcome == FENCE_UNDEFINED)
		return -1;
	if (outcome == FENCE_PENDING)
		return DONE;
	if (fence_result_of(outcome) == QD_FENCE_FAILED)
		return fail(
			p->plug,
			"all fence methods have failed, so the node may still be running; run 'qdisk-tool test-fence'");
	return checked ? verdict_await(p) : DONE;
}

/* Return true if qdiskd has not answered for longer than it needs for a restart. `*answered_ms` is
 * when it last answered, or when the first request was sent.
 *
 * The time for which qdiskd hangs does not count if the peers may be about to fence this node for
 * that. Two nodes could otherwise power each other off. */
static bool daemon_is_gone(const char *answer, uint64_t *answered_ms)
{
	if (!is_missing(answer) || (is(answer, "hung") && fence_local_peers_evict_at_tko()))
		*answered_ms = clock_now_ms();
	return clock_now_ms() - *answered_ms >= DAEMON_RESTART_MS;
}

/*
 * Fence the node. Wait while a daemon is running the methods, and while this node may not fence yet,
 * because an election may change that. Run the methods if qdiskd allows that, or is gone.
 *
 * Unless a timeout was given, the wait for an operation in progress is unlimited: qdiskd has a
 * timeout for its agents, and Pacemaker has one for this agent.
 */
static int fence(struct parameters *p)
{
	uint64_t end_ms = clock_now_ms() + limit_ms(p), answered_ms = clock_now_ms();

	p->requested_ms = clock_now_ms();
	for (;;) {
		const uint64_t asked_ms = clock_now_ms();
		const char *reason, *answer = ask(p, "fence-begin", p->plug, &reason);
		int rc;

		if (is(answer, "done"))
			return DONE;
		if (is(answer, "refused"))
			return fail(p->plug, reason);
		if (is(answer, "yours")) {
			rc = fence_here(p, asked_ms, strtoull(reason, NULL, 10));
			return rc >= 0 ? rc
				       : fail(p->plug,
					      "cluster.conf has no fence method for the node");
		}
		if (daemon_is_gone(answer, &answered_ms)) {
			rc = fence_here(p, /* began_ms */ 0, /* incarnation */ 0);
			if (rc >= 0)
				return rc;
			answered_ms = clock_now_ms();
		}
		if (is(answer, "runs") && !p->timeout_s)
			end_ms = clock_now_ms() + limit_ms(p);
		if (clock_now_ms() >= end_ms)
			return fail(p->plug, reason);
		clock_pause(PAUSE_MS);
	}
}

/* ---- Other actions ---- */

/*
 * The actions "status" and "on". A node is considered on if it is writing heartbeats. This agent
 * cannot power a node on, so "on" succeeds only if the node is on already.
 */
static int power(const struct parameters *p)
{
	const char *reason, *answer = ask(p, "fence-power", p->plug, &reason);
	bool on = is(answer, "on");

	if (is(p->action, "on") && !on)
		return fail(
			p->plug,
			"the node is not known to be running, and fence_qdisk cannot power it on; use its fence device");
	if (!on && !is(answer, "off"))
		return fail(p->plug, reason);
	(void)printf("Status: %s\n", on ? "ON" : "OFF");
	return on ? DONE : OFF;
}

/* The actions "list" (`show` is true) and "monitor". */
static int list(const struct parameters *p, bool show)
{
	char reply[STATUS_REPLY_MAX + 1];
	int r = tool_ask(p->socket, "fence-list", LIST_MS, reply, sizeof(reply));

	/* Pacemaker uses a device only for the nodes that it lists, also while qdiskd is down. */
	if (r < 0 && !fence_local_list(reply, sizeof(reply))) {
		r = tool_ask(p->socket, "fence-list", REQUEST_TIMEOUT_MS - LIST_MS, reply,
			     sizeof(reply));
		if (r < 0)
			return fail(p->socket, tool_ask_error(r));
	}
	/* A list starts with "NAME,". An error starts with a code and a space. */
	if (reply[strcspn(reply, " ,")] != ',') {
		reply[strcspn(reply, "\n")] = '\0';
		return fail(p->socket, reply);
	}
	for (char *rest = reply, *line; show && (line = strsep(&rest, "\n")) && *line;) {
		tool_text_show(stdout, line);
		(void)putchar('\n');
	}
	return DONE;
}

/* ---- Parameters ---- */

static char *value_of(struct parameters *p, const char *name)
{
	return is(name, "action") || is(name, "option") ? p->action
	       : is(name, "plug") || is(name, "port")	? p->plug
	       : is(name, "timeout")			? p->timeout
	       : is(name, "nodename")			? p->nodename
	       : strncmp(name, "socket", 6) == 0	? p->socket
							: NULL;
}

static void set(char *value, const char *text)
{
	(void)snprintf(value, VALUE_MAX, "%.*s", VALUE_MAX - 1, text);
}

/*
 * Parse lines of the form name=value. As in other fence agents, unknown names are reported and
 * ignored. Pacemaker and CMAN's fenced also send nodename, which is used if plug is missing.
 */
static void lines_read(struct parameters *p, char *lines)
{
	char *line;

	while ((line = strsep(&lines, "\r\n"))) {
		char *value = strchr(line, '=');

		if (!value || line[0] == '#')
			continue;
		*value++ = '\0';
		if (value_of(p, line))
			set(value_of(p, line), value);
		else if (is(line, "verbose"))
			p->verbose = qd_text_is_one_of(value, strlen(value), "1 yes true on");
		else
			print_message(line, "unknown parameter, ignored");
	}
	if (!p->plug[0])
		set(p->plug, p->nodename);
}

static void usage(FILE *out)
{
	(void)fprintf(
		out,
		"usage: fence_qdisk [-o ACTION] [-n NODE] [-t SECONDS]\n"
		"                   [-S SOCKET] [-v] [-h] [-V]\n"
		"\n"
		"  -o, --action=ACTION  reboot (default) or off: fence the node; or on,\n"
		"                       status, list, monitor, metadata, validate-all\n"
		"  -n, --plug=NODE      name or ID of the node\n"
		"  -t, --timeout=SECONDS\n"
		"                       how long to wait for the outcome (default: as long as\n"
		"                       qdiskd is fencing, otherwise %u)\n"
		"  -S, --socket-path=PATH\n"
		"                       socket of qdiskd (default: %s)\n"
		"  -v, --verbose        print each request to qdiskd and its reply\n"
		"  -h, --help           print this help\n"
		"  -V, --version        print the version\n"
		"\n"
		"Without options, fence_qdisk reads name=value lines from standard input.\n",
		TIMEOUT_S, STATUS_SOCKET);
}

/* Convert each command-line option to a name=value line, as if it had come from standard input. */
static void command_line_read(int argc, char **argv, char lines[LINES_MAX])
{
	static const struct option longs[] = {
		{ "action", required_argument, NULL, 'o' },
		{ "plug", required_argument, NULL, 'n' },
		{ "timeout", required_argument, NULL, 't' },
		{ "socket-path", required_argument, NULL, 'S' },
		{ "verbose", no_argument, NULL, 'v' },
		{ "help", no_argument, NULL, 'h' },
		{ "version", no_argument, NULL, 'V' },
		{ NULL, 0, NULL, 0 },
	};
	const struct option *o;
	int c;

	while ((c = getopt_long(argc, argv, "o:n:t:S:vhV", longs, NULL)) != -1) {
		for (o = longs; o->name && o->val != c;)
			o++;
		if (c == 'V') {
			(void)printf("fence_qdisk %s\n", QD_VERSION);
			exit(DONE);
		}
		if (c == 'h' || !o->name) {
			usage(c == 'h' ? stdout : stderr);
			exit(c == 'h' ? DONE : FAILED);
		}
		qd_text_add(lines, LINES_MAX, "%s=%s\n", o->name, optarg ? optarg : "1");
	}
}

/*
 * Validate the parameters and set p->timeout_s. Return an error message, or NULL if they are valid.
 */
static const char *parameters_validate(struct parameters *p, bool needs_plug)
{
	if (p->timeout[0] && !tool_number(p->timeout, 1, 86400, &p->timeout_s))
		return "timeout must be given in whole seconds, from 1 to 86400";
	if (needs_plug && !p->plug[0])
		return "no node was specified; use --plug or plug=";
	return NULL;
}

int main(int argc, char **argv)
{
	struct parameters p = { .action = "reboot", .socket = STATUS_SOCKET };
	static char lines[LINES_MAX];
	const char *reason;
	bool fences;

	if (argc > 1)
		command_line_read(argc, argv, lines);
	else if (fread(lines, 1, sizeof(lines) - 1, stdin) == sizeof(lines) - 1)
		return fail("standard input", "too many parameters");
	lines_read(&p, lines);
	if (is(p.action, "metadata"))
		return fence_metadata_show() ? DONE : FAILED;
	fences = is(p.action, "off") || is(p.action, "reboot");
	reason = parameters_validate(&p, fences || is(p.action, "on") || is(p.action, "status"));
	if (reason)
		return fail(p.action, reason);
	if (is(p.action, "validate-all"))
		return DONE;
	if (is(p.action, "list") || is(p.action, "monitor"))
		return list(&p, is(p.action, "list"));
	if (is(p.action, "on") || is(p.action, "status"))
		return power(&p);
	return fences ? fence(&p) : fail(p.action, "unknown action; see 'fence_qdisk --help'");
}
