/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * qdisk-tool, the administration tool: main(), the table of commands, and the polling loop of
 * `qdisk-tool status`. See qdisk-tool(8).
 */
#include <stdio.h>
#include <unistd.h>

#include "io/config/config.h"
#include "daemon/status/client.h"
#include "daemon/status/server.h"
#include "io/system/clock.h"
#include "cmd_check.h"
#include "cmd_test_disk.h"
#include "cmd_metrics.h"
#include "options.h"
#include "tools/client/status_reply.h"
#include "cmd_status.h"
#include "cmd_why.h"
#include "tools/client/text.h"
#include "io/system/libexec.h"

#define TIMEOUT_MS 3000u
#define WATCH_S	   1u
#define START_MS   1000

/* ---- The commands ---- */

/*
 * Return true if qdiskd has only just started, as it has directly after `systemctl start`. Its
 * status is then misleading, because it has neither queried corosync nor seen any heartbeats.
 */
static bool has_just_started(const char *reply)
{
	json_object *r = reply_parse(reply);
	const bool young = r && !reply_bool(r, "corosync.connected") &&
			   reply_number(r, "uptime_ms") < START_MS;

	(void)json_object_put(r);
	return young;
}

/* Request the status from qdiskd and print it once. Return the exit status. */
static int status_once(const struct options *o)
{
	static char reply[STATUS_REPLY_MAX + 1];
	const struct screen screen = screen_of(stdout);
	int r = tool_ask(o->socket, "status", TIMEOUT_MS, reply, sizeof(reply));

	if (r >= 0 && has_just_started(reply)) {
		clock_pause(START_MS);
		r = tool_ask(o->socket, "status", TIMEOUT_MS, reply, sizeof(reply));
	}
	if (r < 0)
		return tool_request_failed(o->socket, r);
	if (o->key_count)
		r = tool_status_get(reply, o->key, o->key_count, stdout);
	else
		r = tool_status_show(reply, o->json ? NULL : &screen, o->verbose);
	if (r < 0)
		return tool_request_failed(o->socket, r);
	if (o->json)
		(void)fputs(reply, stdout);
	return r;
}

static int status(const struct options *o)
{
	for (;;) {
		int code;

		if (o->watch && !o->json && isatty(STDOUT_FILENO))
			(void)fputs("\033[H\033[2J", stdout);
		code = status_once(o);
		if (fflush(stdout) != 0)
			return TOOL_NO; /* the reader of our output has gone */
		if (!o->watch)
			return code;
		(void)sleep(WATCH_S);
	}
}

/* Replace this process with a helper program. Returns only on failure. */
static int program_run(const char *name, char **argv)
{
	char program[QD_PATH_LEN];

	if (libexec_path(name, program)) {
		argv[0] = program;
		(void)execv(program, argv);
	}
	return tool_error(TOOL_NO, "cannot run %s: %m; reinstall the qdisk package", name);
}

static int test_fence(const struct options *o)
{
	char program[QD_PATH_LEN];

	if (libexec_path("qdisk-fence-helper", program))
		(void)execl(program, program, "-t", o->where ? o->where : "", o->node,
			    (char *)NULL);
	return tool_error(TOOL_NO,
			  "cannot run qdisk-fence-helper: %m; reinstall the qdisk package");
}

static int fence_ack(const struct options *o)
{
	if (o->all && (o->node || o->yes))
		return tool_error(TOOL_USAGE, "fence-ack: --all accepts neither a node nor -y");
	if (o->all)
		return cmd_fence_ack_all(o);
	if (!o->node)
		return tool_error(TOOL_USAGE, "fence-ack: " NODE_MISSING);
	return cmd_fence_ack(o);
}

const struct command commands[] = {
	{ "add-disk", .script = "qdisk-change" },
	{ "remove-disk", .script = "qdisk-change" },
	{ "replace-disk", .script = "qdisk-change" },
	{ "set", .script = "qdisk-change" },
	{ "remove-node", .script = "qdisk-change" },
	{ "drill", .script = "qdisk-change" },
	{ "report", .script = "qdisk-report" },
	{ "status", "gjwv", 0, 0, status, NULL, NULL },
	{ "why", "cSHvj", 0, 1, tool_why, NULL, NULL },
	{ "check", "cjv", 0, 0, cmd_check, NULL, NULL },
	{ "test-disk", "jn", 1, 2, cmd_test_disk, "the path of a device is missing", NULL },
	{ "metrics", "o", 0, 0, cmd_metrics, NULL, NULL },
	{ "test-fence", "c", 0, 1, test_fence, NULL, NULL },
	{ "fence-ack", "ay", 0, 1, fence_ack, NULL, NULL },
	{ "maintenance", "", 1, 2, cmd_maintenance, "specify a duration such as 30m, or 'end'",
	  NULL },
	{ "reload", "", 0, 0, cmd_reload, NULL, NULL },
	{ .name = NULL },
};

int main(int argc, char **argv)
{
	const struct command *first = argc > 1 ? command_find(argv[1]) : NULL;
	struct options options;

	if (first && first->script)
		return program_run(first->script, argv);
	if (options_read(argc, argv, &options) < 0) {
		(void)fprintf(stderr, "Run 'qdisk-tool %s%s--help' for usage.\n",
			      first ? first->name : "", first ? " " : "");
		return TOOL_USAGE;
	}
	return options.command->run(&options);
}
