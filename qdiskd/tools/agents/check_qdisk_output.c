/* SPDX-License-Identifier: BSD-3-Clause */
/* Converts qdiskd's status reply to the output line and exit status of check_qdisk(8). */
#include "check_qdisk_output.h"

#include <errno.h>
#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "qd_format.h"
#include "tools/client/status_reply.h"
#include "daemon/status/client.h"

static const char *const state_names[] = {
	[PLUGIN_OK] = "OK",
	[PLUGIN_WARNING] = "WARNING",
	[PLUGIN_CRITICAL] = "CRITICAL",
	[PLUGIN_UNKNOWN] = "UNKNOWN",
};

/* Sanitize the text: a '|' would start the performance data, and a newline a second line. */
static void line_clean(char *line)
{
	qd_text_clean(line);
	while ((line = strchr(line, '|')))
		*line = ' ';
}

static int64_t slowest_us(json_object *r)
{
	int64_t read_us = reply_number(r, "latency.read.p99_us"),
		write_us = reply_number(r, "latency.write.p99_us");

	return read_us > write_us ? read_us : write_us;
}

/* Append the performance data. Each item has the form NAME=VALUE[UNIT];WARNING;CRITICAL;MIN;MAX. */
static void data_put(json_object *r, const struct plugin_limits *l, char *text, size_t size)
{
	qd_text_add(text, size, " | latency=%.6fs;", (double)slowest_us(r) / 1e6);
	if (l->warning_ms)
		qd_text_add(text, size, "%.3f", l->warning_ms / 1e3);
	qd_text_add(text, size, ";");
	if (l->critical_ms)
		qd_text_add(text, size, "%.3f", l->critical_ms / 1e3);
	qd_text_add(text, size,
		    ";0 inflight=%.3fs;;;0 votes=%" PRId64 ";;;0;%" PRId64
		    " nodes=%zu;;;0;%zu late=%" PRId64 "c",
		    (double)reply_number(r, "latency.in_flight_ms") / 1e3,
		    reply_number(r, "corosync.total_votes"),
		    reply_number(r, "corosync.expected_votes"),
		    reply_count(reply_get(r, "visible")), reply_count(reply_get(r, "nodes")),
		    reply_number(r, "late_ticks"));
}

static bool limit_reached(int64_t us, uint32_t limit_ms)
{
	return limit_ms && us >= 1000 * (int64_t)limit_ms;
}

/*
 * Describe the first problem, count the others, and return the state for the most severe one. If
 * the user has set a latency limit (`own_limit`), qdiskd's warning about a slow disk is ignored.
 */
static enum plugin_state problems_put(json_object *r, bool own_limit, char *text, size_t size)
{
	json_object *all = reply_get(r, "problems"), *first = NULL;
	enum plugin_state state = PLUGIN_OK;
	unsigned count = 0;

	for (size_t i = 0; i < reply_count(all); i++) {
		json_object *p = json_object_array_get_idx(all, i);

		if (own_limit && strcmp(reply_string(p, "name"), "disk-slow") == 0)
			continue;
		first = count++ ? first : p;
		if (strcmp(reply_string(p, "level"), "critical") == 0)
			state = PLUGIN_CRITICAL;
		else if (state == PLUGIN_OK)
			state = PLUGIN_WARNING;
	}
	if (!first)
		return state;
	(void)snprintf(text, size, "%s", reply_string(first, "text"));
	if (*reply_string(first, "remedy"))
		qd_text_add(text, size, " (%s)", reply_string(first, "remedy"));
	if (count > 1)
		qd_text_add(text, size, "; for %u more, run 'qdisk-tool status'", count - 1);
	return state;
}

/* Describe the cluster with the daemon's own verdict, so that the plugin cannot contradict
 * 'qdisk-tool status'. A problem replaces a good verdict, and follows a bad one. */
static enum plugin_state summary_put(json_object *r, bool own_limit, char *text, size_t size)
{
	const char *verdict = reply_string(r, "verdict");
	const size_t length = strnlen(verdict, 200);
	const bool safe = reply_bool(r, "safe"), in_window = reply_number(r, "maintenance_s") != 0;
	char problem[1024] = "";
	const enum plugin_state state = problems_put(r, own_limit, problem, sizeof(problem));

	/* Without quorum the verdict would only repeat the problem. */
	if (problem[0] && (safe || !reply_bool(r, "corosync.quorate"))) {
		(void)snprintf(text, size, "%s", problem);
		return state;
	}
	(void)snprintf(text, size, "cluster %.100s %.*s", reply_string(r, "cluster"),
		       (int)(length && verdict[length - 1] == '.' ? length - 1 : length), verdict);
	if (problem[0])
		qd_text_add(text, size, "; %s", problem);
	if (in_window)
		qd_text_add(text, size, "; warnings are suppressed during the maintenance window");
	return state == PLUGIN_OK && !safe && !in_window ? PLUGIN_WARNING : state;
}

enum plugin_state plugin_evaluate(const char *reply, const struct plugin_limits *limits,
				  char *ret_line, size_t size)
{
	json_object *r = reply_parse(reply);
	char text[1408], slow[128] = "";
	int64_t us = slowest_us(r);
	enum plugin_state state;

	if (!r)
		return plugin_unanswered(-EBADMSG, ret_line, size);
	state = summary_put(r, limits->warning_ms || limits->critical_ms, text, sizeof(text));
	if (limit_reached(us, limits->critical_ms))
		state = PLUGIN_CRITICAL;
	else if (limit_reached(us, limits->warning_ms) && state == PLUGIN_OK)
		state = PLUGIN_WARNING;
	if (limit_reached(us, limits->critical_ms) || limit_reached(us, limits->warning_ms))
		(void)snprintf(slow, sizeof(slow),
			       "the quorum disk is slow: its 99th percentile latency is %" PRId64
			       " ms; ",
			       us / 1000);
	line_clean(text);
	(void)snprintf(ret_line, size, "QDISK %s - %s%s", state_names[state], slow, text);
	data_put(r, limits, ret_line, size);
	(void)json_object_put(r);
	return state;
}

enum plugin_state plugin_unanswered(int error, char *ret_line, size_t size)
{
	bool dead = error == -ENOENT || error == -ECONNREFUSED || error == -ETIMEDOUT;
	enum plugin_state state = dead ? PLUGIN_CRITICAL : PLUGIN_UNKNOWN;
	char reason[640];

	tool_ask_explain(error, reason, sizeof(reason));
	(void)snprintf(ret_line, size, "QDISK %s - %s", state_names[state], reason);
	return state;
}
