/* SPDX-License-Identifier: BSD-3-Clause */
/* Prints the result of `qdisk-tool check` as text or as JSON. */
#include <assert.h>

#include "cmd_check.h"

#include "tools/client/text.h"

static const char *const severities[] = { [QD_SEV_ERROR] = "ERROR",
					  [QD_SEV_WARNING] = "warning",
					  [QD_SEV_INFO] = "info" };

static void show_finding(const struct check_finding *c, FILE *out)
{
	(void)fprintf(out, "%-8s %s: ", severities[c->severity], c->name);
	tool_text_show(out, c->text);
	(void)fputc('\n', out);
	if (c->remedy[0])
		(void)fprintf(out, "         remedy: %s\n", c->remedy);
}

/* Print the effective parameters, with one timeout per line. */
static void show_timeouts(const struct qd_params *p, FILE *out)
{
	const struct {
		const char *name, *words;
		unsigned long long ms;
	} rows[] = {
		{ "interval", "time between two heartbeats", p->timings.interval_ms },
		{ "withdraw_timeout", "a node without heartbeats withdraws its vote",
		  qd_withdraw_timeout_ms(&p->timings) },
		{ "heartbeat_timeout", "a node without heartbeats may be replaced",
		  qd_heartbeat_timeout_ms(&p->timings) },
		{ "eviction_timeout",
		  p->waits_for_corosync ? "a silent node may be fenced once corosync drops it"
					: "an unresponsive node may be fenced",
		  p->eviction_timeout_ms },
		{ "path_timeout", "a node without disk access is evicted", p->path_timeout_ms },
		{ "token", "corosync suspects a node failure", p->token_ms },
		{ "consensus", "further wait before a new membership", p->consensus_ms },
		{ "device_timeout", "quorum.device.timeout, at most withdraw_timeout",
		  p->device_timeout_ms },
		{ "sync_timeout", "quorum.device.sync_timeout, covers an election",
		  p->sync_timeout_ms },
		{ "vote_lifetime", "a member whose qdiskd is silent may be fenced",
		  qd_vote_lifetime_ms(p) },
		{ "vote_expiry_wait", "how long a timed-out node's vote may count",
		  qd_vote_expiry_wait_ms(p) },
	};

	(void)fprintf(out,
		      "tko %u, tko_up %u, upgrade_wait %u, master_wait %u, votes %u, nodes %u\n",
		      p->timings.tko, p->timings.tko_up, p->timings.upgrade_wait,
		      p->timings.master_wait, p->votes, p->node_count);
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		if (rows[i].ms == UINT64_MAX)
			(void)fprintf(out, "%-17s  never     %s\n", rows[i].name, rows[i].words);
		else
			(void)fprintf(out, "%-17s %6llu ms  %s\n", rows[i].name, rows[i].ms,
				      rows[i].words);
	}
}

void tool_check_show(const struct check_inputs *inputs, const struct check_report *report,
		     bool verbose, FILE *out)
{
	for (unsigned i = 0; i < report->count; i++)
		show_finding(&report->finding[i], out);
	(void)fprintf(out, "%u error%s, %u warning%s\n", report->errors,
		      report->errors == 1 ? "" : "s", report->warnings,
		      report->warnings == 1 ? "" : "s");
	(void)fputs("Checked ", out);
	tool_text_show(out, inputs->config->file);
	(void)fputs(inputs->corosync->known ? " against the running corosync.\n"
					    : " alone, because corosync is not available.\n",
		    out);
	if (!verbose || !inputs->params->timings.interval_ms)
		return;
	(void)fputc('\n', out);
	show_timeouts(inputs->params, out);
}

/* ---- JSON ---- */

void tool_findings_json(struct out *o, const struct check_report *report)
{
	put_open(o, "findings", '[');
	for (unsigned i = 0; i < report->count; i++) {
		const struct check_finding *c = &report->finding[i];

		put_open(o, NULL, '{');
		put_text(o, "severity",
			 c->severity == QD_SEV_ERROR ? "error" : severities[c->severity],
			 TOOL_TEXT_MAX);
		put_text(o, "name", c->name, TOOL_TEXT_MAX);
		put_text(o, "text", c->text, TOOL_TEXT_MAX);
		put_text(o, "remedy", c->remedy, TOOL_TEXT_MAX);
		put_close(o, '}');
	}
	put_close(o, ']');
}

void tool_check_json(const struct check_inputs *inputs, const struct check_report *report,
		     FILE *out)
{
	static char text[TOOL_JSON_MAX]; /* large */
	struct out json = { .text = text, .size = sizeof(text) }, *o = &json;
	const struct qd_params *p = inputs->params;

	put_open(o, NULL, '{');
	put_number(o, "version", 1);
	put_flag(o, "ok", !report->errors);
	put_numbers(o, { "errors", report->errors }, { "warnings", report->warnings });
	put_flag(o, "corosync", inputs->corosync->known);
	put_text(o, "file", inputs->config->file, TOOL_TEXT_MAX);
	put_open(o, "timings", '{');
	put_numbers(o, { "interval_ms", p->timings.interval_ms }, { "tko", p->timings.tko },
		    { "tko_up", p->timings.tko_up }, { "upgrade_wait", p->timings.upgrade_wait },
		    { "master_wait", p->timings.master_wait }, { "token_ms", p->token_ms },
		    { "consensus_ms", p->consensus_ms },
		    { "device_timeout_ms", p->device_timeout_ms },
		    { "sync_timeout_ms", p->sync_timeout_ms });
	put_close(o, '}');
	put_numbers(o, { "votes", p->votes }, { "nodes", p->node_count });
	tool_findings_json(o, report);
	put_close(o, '}');
	assert(!o->overflow); /* all inputs have a bounded size */
	(void)fprintf(out, "%s\n", text);
}
