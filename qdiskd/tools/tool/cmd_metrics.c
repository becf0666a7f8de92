/* SPDX-License-Identifier: BSD-3-Clause */
/* The command `qdisk-tool metrics`: converts qdiskd's status reply to Prometheus metrics. */
#include "cmd_metrics.h"

#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "tools/client/status_reply.h"
#include "tools/client/exit_status.h"
#include "daemon/status/client.h"
#include "daemon/status/problem.h"
#include "io/system/file.h"
#include "tools/client/text.h"

#define PREFIX	    "ha_cluster_qdisk_"
#define TIMEOUT_MS  3000u
#define POWER_FIRST 7u	/* the first histogram bucket ends at 2^7 us = 128 us */
#define POWER_LAST  25u /* the last finite bucket ends at 2^25 us = 33.6 s */

/*
 * Metrics that each correspond to one number or boolean in the status reply. `value` is its path in
 * the reply. Values whose path ends in "_ms" are converted to seconds.
 */
static const struct {
	const char *name, *value, *help;
} rows[] = {
	{ "quorate", "corosync.quorate", "Whether this node is quorate." },
	{ "votes", "corosync.total_votes", "Total votes that corosync counts on this node." },
	{ "votes_expected", "corosync.expected_votes", "Votes that corosync expects." },
	{ "votes_needed", "corosync.quorum", "Votes required for quorum." },
	{ "safe", "safe",
	  "Whether the cluster would survive the failure of a node, the disk or the network." },
	{ "score", "score", "Heuristic score of this node." },
	{ "score_required", "score_required", "Minimum heuristic score that is sufficient." },
	{ "io_in_flight_seconds", "latency.in_flight_ms",
	  "Age of the quorum disk I/O that is in flight; 0 if there is none." },
	{ "io_failing_seconds", "latency.failing.for_ms",
	  "Time since quorum disk I/O began to fail; 0 if it works." },
	{ "interval_seconds", "timings.interval_ms", "Heartbeat interval." },
	{ "maintenance_seconds", "maintenance_s", "Time left in the maintenance window." },
	{ "uptime_seconds", "uptime_ms", "Time since qdiskd started." },
	{ "io_errors_total", "counts.io_errors", "Failed reads and writes of the quorum disk." },
	{ "io_late_total", "counts.io_late",
	  "Reads and writes that were in flight for two intervals or longer." },
	{ "io_late_vote_kept_total", "counts.io_late_vote_kept",
	  "Late reads and writes during which this node did not withdraw its vote." },
	{ "votes_lost_total", "counts.votes_lost",
	  "Number of times that this node withdrew the quorum disk vote." },
	{ "masters_total", "counts.masters",
	  "Number of times that this node saw a node become master." },
	{ "cycles_total", "cycles", "Heartbeat cycles that qdiskd has run." },
	{ "cycles_late_total", "late_ticks", "Heartbeat cycles that started late." },
};

/* ---- Prometheus text format ---- */

static bool ends_with(const char *text, const char *end)
{
	size_t length = strlen(text), size = strlen(end);

	return length >= size && strcmp(text + length - size, end) == 0;
}

static void print_header(FILE *out, const char *name, const char *help)
{
	(void)fprintf(out, "# HELP " PREFIX "%s %s\n# TYPE " PREFIX "%s %s\n", name, help, name,
		      ends_with(name, "_total") ? "counter" : "gauge");
}

/*
 * Print one sample as NAME{KEY="TEXT",...} VALUE. The arguments after the value are one or more
 * pairs of a label name and its text.
 */
#define series(...) series_put(__VA_ARGS__, (const char *)NULL)
static void series_put(FILE *out, const char *name, int64_t value, ...)
{
	const char *key, *comma = "{";
	va_list ap;

	(void)fprintf(out, PREFIX "%s", name);
	va_start(ap, value);
	while ((key = va_arg(ap, const char *))) {
		const char *label_text = va_arg(ap, const char *);

		(void)fprintf(out, "%s%s=\"", comma, key);
		for (size_t n; *label_text; label_text += n ? n : 1) {
			char one[8];

			n = qd_utf8_length(label_text);
			(void)snprintf(one, sizeof(one), "%.*s", n ? (int)n : 1, label_text);
			(void)fputs(*label_text == '"' || *label_text == '\\' ? "\\" : "", out);
			tool_text_show(out, one);
		}
		(void)fputc('"', out);
		comma = ",";
	}
	va_end(ap);
	(void)fprintf(out, "} %" PRId64 "\n", value);
}

/* ---- Groups of metrics ---- */

static void print_rows(FILE *out, json_object *r)
{
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		int64_t n = reply_number(r, rows[i].value);

		print_header(out, rows[i].name, rows[i].help);
		if (ends_with(rows[i].value, "_ms"))
			(void)fprintf(out, PREFIX "%s %.3f\n", rows[i].name,
				      (double)(n < 0 ? 0 : n) / 1e3);
		else
			(void)fprintf(out, PREFIX "%s %" PRId64 "\n", rows[i].name, n);
	}
	print_header(out, "info", "Names of this cluster, node and quorum disk.");
	series(out, "info", 1, "cluster", reply_string(r, "cluster"), "node",
	       reply_string(r, "node_name"), "device", reply_string(r, "device"), "disk",
	       reply_string(r, "label"));
	print_header(out, "fence_operations_total", "Fencing operations of this node, by result.");
	series(out, "fence_operations_total", reply_number(r, "counts.fenced"), "result",
	       "success");
	series(out, "fence_operations_total", reply_number(r, "counts.fencing_failed"), "result",
	       "failed");
	series(out, "fence_operations_total", reply_number(r, "counts.fencing_impossible"),
	       "result", "undefined");
}

static void print_vote(FILE *out, json_object *r)
{
	static const char *const states[] = { "cast", "unchanged", "held", "withdrawn" };
	json_object *losses = reply_get(r, "if_lost");

	print_header(out, "vote", "State of the quorum disk vote on this node.");
	for (size_t i = 0; i < sizeof(states) / sizeof(states[0]); i++)
		series(out, "vote", strcmp(reply_string(r, "vote.state"), states[i]) == 0, "state",
		       states[i]);
	print_header(out, "vote_reason", "Reason for the state of the quorum disk vote.");
	series(out, "vote_reason", 1, "reason", reply_string(r, "vote.reason"));
	print_header(out, "survives", "Whether the services would run after this loss.");
	for (size_t i = 0; i < reply_count(losses); i++) {
		json_object *loss = json_object_array_get_idx(losses, i);

		series(out, "survives", reply_bool(loss, "survives"), "loss",
		       reply_string(loss, "loss"));
	}
}

static void print_nodes(FILE *out, json_object *r)
{
	static const char *const names[] = { "node_up", "node_member", "node_master" };
	static const char *const help[] = { "Whether the node is writing heartbeats.",
					    "Whether the node is a corosync member.",
					    "Whether the node is the master." };
	json_object *nodes = reply_get(r, "nodes"), *heuristics = reply_get(r, "heuristics");
	char number[24];

	for (int k = 0; k < 3; k++) {
		print_header(out, names[k], help[k]);
		for (size_t i = 0; i < reply_count(nodes); i++) {
			json_object *n = json_object_array_get_idx(nodes, i);
			int64_t id = reply_number(n, "id");
			bool is[] = { reply_bool(n, "up") && !reply_bool(n, "evicted"),
				      reply_has(reply_get(r, "corosync.members"), id),
				      reply_number(r, "master") == id };

			(void)snprintf(number, sizeof(number), "%" PRId64, id);
			series(out, names[k], is[k], "node_id", number, "node",
			       reply_string(n, "name"));
		}
	}
	print_header(out, "heuristic_up", "Whether this heuristic succeeds.");
	for (size_t i = 0; i < reply_count(heuristics); i++) {
		json_object *h = json_object_array_get_idx(heuristics, i);
		char program[QD_PROGRAM_LEN];

		/* Metrics are public even if root collects them. */
		(void)snprintf(program, sizeof(program), "%s", reply_string(h, "program"));
		status_redact_command(program);
		(void)snprintf(number, sizeof(number), "%zu", i + 1);
		series(out, "heuristic_up", reply_bool(h, "up"), "number", number, "program",
		       program);
	}
}

/* Print a latency histogram. Prometheus buckets are cumulative; those in the reply are not. */
static void print_histogram(FILE *out, json_object *l, const char *io)
{
	json_object *powers = reply_get(l, "powers");
	int64_t below = 0;

	for (size_t i = 0; i < reply_count(powers); i++) {
		below += reply_item(powers, i);
		if (i >= POWER_FIRST && i <= POWER_LAST)
			(void)fprintf(out,
				      PREFIX "io_seconds_bucket{io=\"%s\",le=\"%.6f\"} %" PRId64
					     "\n",
				      io, (double)(INT64_C(1) << i) / 1e6, below);
	}
	(void)fprintf(out, PREFIX "io_seconds_bucket{io=\"%s\",le=\"+Inf\"} %" PRId64 "\n", io,
		      below);
	(void)fprintf(out, PREFIX "io_seconds_sum{io=\"%s\"} %.6f\n", io,
		      (double)reply_number(l, "sum_us") / 1e6);
	(void)fprintf(out, PREFIX "io_seconds_count{io=\"%s\"} %" PRId64 "\n", io, below);
}

/*
 * Print every known problem, with 0 if it is absent, so that alerting rules always find a series.
 */
static void print_problems(FILE *out, json_object *found)
{
	print_header(out, "problem", "Whether qdisk-tool status shows this problem.");
	for (const struct problem_type *type = problem_types; type->name; type++) {
		bool present = false;

		for (size_t k = 0; k < reply_count(found); k++)
			present |= strcmp(reply_string(json_object_array_get_idx(found, k), "name"),
					  type->name) == 0;
		series(out, "problem", present, "problem", type->name);
	}
}

void metrics_print(const char *reply, FILE *out)
{
	json_object *r = reply ? reply_parse(reply) : NULL;

	print_header(out, "up", "Whether qdiskd responds on this node.");
	(void)fprintf(out, PREFIX "up %d\n", r != NULL);
	if (!r)
		return;
	print_rows(out, r);
	print_vote(out, r);
	print_nodes(out, r);
	(void)fputs("# HELP " PREFIX "io_seconds Latency of reads and writes of the quorum disk.\n"
		    "# TYPE " PREFIX "io_seconds histogram\n",
		    out);
	print_histogram(out, reply_get(r, "latency.read"), "read");
	print_histogram(out, reply_get(r, "latency.write"), "write");
	print_problems(out, reply_get(r, "problems"));
	(void)json_object_put(r);
}

/* ---- The command ---- */

/*
 * Write the metrics to a file. The file is replaced atomically and is world-readable, because
 * node_exporter may read it at any time and does not run as root. Return 0 or a negative errno.
 */
static int file_write(const char *path, const char *reply)
{
	char *text = NULL;
	size_t size = 0;
	FILE *out = open_memstream(&text, &size);
	int rc = -ENOMEM;

	if (!out)
		return rc;
	metrics_print(reply, out);
	if (fclose(out) == 0)
		rc = file_replace(path, 0644, FILE_NO_SYNC, text, size);
	free(text);
	return rc;
}

int cmd_metrics(const struct options *o)
{
	static char reply[STATUS_REPLY_MAX + 1];
	int asked = tool_ask(o->socket, "status", TIMEOUT_MS, reply, sizeof(reply)), rc;

	if (!o->textfile) {
		if (asked < 0)
			(void)fprintf(stderr, "qdisk-tool: %s: %s\n", o->socket,
				      tool_ask_error(asked));
		metrics_print(asked < 0 ? NULL : reply, stdout);
		return asked < 0 ? TOOL_COROSYNC : TOOL_OK;
	}
	rc = file_write(o->textfile, asked < 0 ? NULL : reply);
	if (rc != 0)
		return tool_error(TOOL_NO, "cannot write %s: %s", o->textfile, strerror(-rc));
	return TOOL_OK; /* if qdiskd did not reply, the metric "up" in the file reports that */
}
