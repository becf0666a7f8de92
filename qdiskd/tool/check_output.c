/* Prints the result of `qdisk-tool check` as text or as JSON. */
#include "cmd_check.h"

#include "client/text.h"

static const char *const severities[] = {
	[QD_SEV_ERROR] = "ERROR", [QD_SEV_WARNING] = "warning", [QD_SEV_INFO] = "info"
};

static void show_finding(const struct check_finding *c, FILE *out)
{
	(void)fprintf(out, "%-8s %s: ", severities[c->severity], c->name);
	tool_text_show(out, c->text);
	(void)fputc('\n', out);
	if (c->remedy[0])
		(void)fprintf(out, "         remedy: %s\n", c->remedy);
}

/* Print the effective parameters, with one timeout per line. */
static void show_times(const struct qd_params *p, FILE *out)
{
	const struct {
		const char *name, *words;
		unsigned long long ms;
	} rows[] = {
		{ "interval", "I, from one cycle to the next", p->t.interval_ms },
		{ "vote gone", "(K-1)*I, silence after which a node casts 0",
		  qd_law_withdraw_ms(&p->t) },
		{ "replaced", "K*I, no sooner is a silent node replaced",
		  qd_law_replaced_ms(&p->t) },
		{ "dead", "D, no sooner is a node without a sign of life fenced", p->death_ms },
		{ "path_timeout", "so long a node may live without its LUN", p->path_ms },
		{ "token", "in force", p->token_ms },
		{ "consensus", "in force", p->consensus_ms },
		{ "timeout", "V, quorum.device.timeout, at most (K-1)*I", p->v_ms },
		{ "sync_timeout", "Y, at least I*(min(K,8)+M+W+2)", p->y_ms },
		{ "forget", "Z, how long a silent vote may count", qd_law_forget_ms(p) },
	};

	(void)fprintf(
		out,
		"tko K %u, tko_up U %u, upgrade_wait W %u, master_wait M %u, votes %u, nodes %u\n",
		p->t.tko, p->t.tko_up, p->t.upgrade_wait, p->t.master_wait, p->votes,
		p->node_count);
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		if (rows[i].ms == UINT64_MAX)
			(void)fprintf(out, "%-13s  never     %s\n", rows[i].name, rows[i].words);
		else
			(void)fprintf(out, "%-13s %6llu ms  %s\n", rows[i].name, rows[i].ms,
				      rows[i].words);
	}
}

void tool_check_show(const struct check_facts *facts, const struct check_report *report, FILE *out)
{
	char drawing[CHECK_DRAWING_BYTES];

	(void)fputs("checked: ", out);
	tool_text_show(out, facts->config->file);
	(void)fprintf(out, "%s\n",
		      facts->corosync->known ? ", with the corosync that runs"
					     : ", without a corosync");
	if (facts->params->t.interval_ms) {
		show_times(facts->params, out);
		check_draw(facts->params, "", drawing);
		(void)fprintf(out, "\n%s\n", drawing);
	}
	for (unsigned i = 0; i < report->count; i++)
		show_finding(&report->finding[i], out);
	(void)fprintf(out, "%u errors, %u warnings\n", report->errors, report->warnings);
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

void tool_check_json(const struct check_facts *facts, const struct check_report *report, FILE *out)
{
	static char text[TOOL_JSON_MAX]; /* large */
	struct out json = { .text = text, .size = sizeof(text) }, *o = &json;
	const struct qd_params *p = facts->params;

	put_open(o, NULL, '{');
	put_number(o, "version", 1);
	put_flag(o, "ok", !report->errors);
	put_numbers(o, { "errors", report->errors }, { "warnings", report->warnings });
	put_flag(o, "corosync", facts->corosync->known);
	put_text(o, "file", facts->config->file, TOOL_TEXT_MAX);
	put_open(o, "timings", '{');
	put_numbers(o, { "interval_ms", p->t.interval_ms }, { "tko", p->t.tko },
		    { "tko_up", p->t.tko_up }, { "upgrade_wait", p->t.upgrade_wait },
		    { "master_wait", p->t.master_wait }, { "token_ms", p->token_ms },
		    { "consensus_ms", p->consensus_ms }, { "timeout_ms", p->v_ms },
		    { "sync_timeout_ms", p->y_ms });
	put_close(o, '}');
	put_numbers(o, { "votes", p->votes }, { "nodes", p->node_count });
	tool_findings_json(o, report);
	put_close(o, '}');
	(void)fprintf(out, "%s\n", text);
}
