/* SPDX-License-Identifier: BSD-3-Clause */
/* Writes the HTML report of `qdisk-tool why --html`. */
#include "report.h"

#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "explain.h"
#include "now.h"
#include "history.h"
#include "chart.h"
#include "report_style.h"
#include "daemon/status/server.h"
#include "tools/client/text.h"
#include "io/system/command_output.h"
#include "io/system/libexec.h"
#include "io/system/time_limit.h"

#define JOURNAL_MAX  600u /* lines */
#define CYCLES_BYTES 65536u
#define DATE	     "%A, %-d %B %Y, %H:%M:%S %Z"

/* Print a line of text, and mark up the commands in `backquotes` as code. */
static void line_show(FILE *out, char *line)
{
	bool code = false;

	for (char *part; (part = strsep(&line, "`")); code = !code)
		tool_html(out, code ? "<code>%s</code>" : "%s", part);
}

/* Print each line of `text` as a paragraph. Modifies `text`. */
static void lines_show(FILE *out, char *text, const char *class)
{
	for (char *line = strtok(text, "\n"); line; line = strtok(NULL, "\n")) {
		(void)fprintf(out, "<p%s>", class);
		line_show(out, line + strspn(line, " "));
		(void)fputs("</p>\n", out);
	}
}

/*
 * Print the current state of the cluster, which is the first thing that an administrator on call
 * wants to know.
 */
static void summary_show(FILE *out, const struct report *r)
{
	char text[NOW_TEXT_LEN];
	bool healthy = now_describe(r->timeline, r->status, text);

	tool_html(out, "<div class=\"now%s\">\n", healthy ? "" : " ill");
	lines_show(out, text, "");
	(void)fputs("</div>\n", out);
}

/*
 * Return the start of the period covered: the requested start or the first event, whichever is
 * later.
 */
static uint64_t period_start_ms(const struct report *r)
{
	const uint64_t first_ms = r->timeline->count ? r->timeline->event[0].at_ms : r->now_ms;

	return first_ms > r->since_ms ? first_ms : r->since_ms;
}

static void incident_show(FILE *out, const struct report *r, const struct incident *i, bool first)
{
	uint64_t edge_ms = (i->to_ms - i->from_ms) / 12 + 1000;
	char text[INCIDENT_TEXT_LEN], at[TOOL_TIME_LEN];
	const uint64_t at_ms = incident_title(i, text);

	tool_html(out, first ? "<h1>%s</h1>\n" : "<section>\n<h2>%s</h2>\n", text);
	tool_html(out, "<p class=\"when\">%s</p>\n", tool_time(DATE, at_ms, at));
	if (first)
		summary_show(out, r);
	incident_explain(i, text);
	lines_show(out, text, first ? " class=\"lead\"" : "");
	picture_lanes(out, i->timeline, i->from_ms - edge_ms, i->to_ms + edge_ms);
	(void)fputs(first ? "" : "</section>\n", out);
}

static void table_show(FILE *out, const struct report *r)
{
	char text[TOOL_TIME_LEN], day[TOOL_TIME_LEN] = "";

	(void)fputs("<section>\n<h2>All events</h2>\n<table>\n<tbody>\n", out);
	for (uint32_t i = 0; i < r->timeline->count; i++) {
		const struct timeline_event *e = &r->timeline->event[i];

		if (e->at_ms < r->since_ms)
			continue;
		if (strcmp(tool_time("%A, %-d %B", e->at_ms, text), day) != 0) {
			memcpy(day, text, sizeof(day));
			tool_html(out, "<tr><th colspan=\"3\">%s</th></tr>\n", day);
		}
		tool_html(out, "<tr class=\"%s\"><td><time>%s.%u</time></td>",
			  e->data.level <= 3   ? "bad"
			  : e->data.level == 4 ? "warn"
					       : "",
			  tool_time("%H:%M:%S", e->at_ms, text), (unsigned)(e->at_ms % 1000 / 100));
		tool_html(out, "<td>%s</td><td>%s",
			  timeline_node_name(r->timeline, e->data.writer, text), e->data.text);
		if (e->data.lost)
			tool_html(out, " (%u earlier events were dropped)", e->data.lost);
		(void)fputs("</td></tr>\n", out);
	}
	(void)fputs("</tbody>\n</table>\n</section>\n", out);
}

/* Print a log as a collapsed section. Print nothing if the log is empty. */
static void log_show(FILE *out, const char *what, const char *of, FILE *lines)
{
	char line[1024];
	unsigned count = 0;

	while (count < JOURNAL_MAX && fgets(line, sizeof(line), lines)) {
		line[strcspn(line, "\n")] = '\0';
		if (count++ == 0)
			tool_html(out, "<details>\n<summary>%s of %s</summary>\n<pre>\n", what, of);
		tool_html(out, "%s\n", line);
	}
	(void)fputs(count ? "</pre>\n</details>\n" : "", out);
}

/* Print each node's cycle history. */
static void cycles_show(FILE *out, const struct report *r)
{
	char name[QD_NAME_LEN];

	for (uint32_t id = 1; id <= r->area->slots && !r->timeline->from_journal; id++) {
		FILE *lines = qd_has(timeline_nodes(r->timeline), id)
				      ? fmemopen(NULL, CYCLES_BYTES, "w+")
				      : NULL;

		if (!lines)
			continue;
		(void)tool_cycles_show(id, tool_area_slot(r->area, 1), r->area->slots, lines);
		(void)fseek(lines, 0, SEEK_SET);
		clearerr(lines); /* truncation is harmless */
		log_show(out, "The last cycles", timeline_node_name(r->timeline, id, name), lines);
		(void)fclose(lines);
	}
}

static void foot_show(FILE *out, const struct report *r)
{
	char text[8192] = "", at[TOOL_TIME_LEN];
	FILE *lacks = fmemopen(text, sizeof(text), "w");

	(void)fputs("<footer>\n", out);
	if (lacks) {
		timeline_print_limitations(r->timeline, r->area, "", lacks);
		(void)fclose(lacks); /* truncation is harmless */
		lines_show(out, text, "");
	}
	tool_html(out,
		  "<p>Generated by qdisk-tool " QD_VERSION
		  " on %s, %s.</p>\n</footer>\n</main>\n</body>\n</html>\n",
		  r->host, tool_time(DATE, r->now_ms, at));
}

void report_write(const struct report *r, FILE *out)
{
	static struct incident list[INCIDENTS_MAX]; /* large */
	uint32_t count = incidents_find(r->timeline, r->since_ms, list);
	const struct incident *main = count ? &list[count - 1] : NULL;
	char title[INCIDENT_TEXT_LEN] = "No incident is recorded", at[TOOL_TIME_LEN];

	if (main)
		(void)incident_title(main, title);
	tool_html(out,
		  "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
		  "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
		  "<meta name=\"color-scheme\" content=\"light dark\">\n<title>%s \xe2\x80\x93 "
		  "%s</title>\n",
		  title, r->area->label.cluster);
	(void)fprintf(out, "<style>\n%s</style>\n</head>\n<body>\n<main>\n", report_style);
	tool_html(out, "<p class=\"cluster\">Cluster %s</p>\n", r->area->label.cluster);
	if (main) {
		incident_show(out, r, main, /* first */ true);
	} else {
		tool_html(out, "<h1>%s</h1>\n<p class=\"when\">since %s</p>\n", title,
			  tool_time(DATE, period_start_ms(r), at));
		summary_show(out, r);
		if (r->timeline->count) {
			picture_lanes(out, r->timeline, period_start_ms(r), r->now_ms);
		}
	}
	if (r->timeline->count)
		picture_legend(out);
	for (uint32_t i = count; i > 1; i--)
		incident_show(out, r, &list[i - 2], /* first */ false);
	table_show(out, r);
	(void)fputs("<section>\n", out);
	cycles_show(out, r);
	if (r->journal)
		log_show(out, "The journal", r->host, r->journal);
	(void)fputs("</section>\n", out);
	foot_show(out, r);
}

/* ---- The command ---- */

/* Return the start of the heuristic's command that the text quotes, or NULL. */
static char *command_find(char *text)
{
	while ((text = strcasestr(text, "heuristic"))) {
		text += strlen("heuristic");
		text += strspn(text, ": ");
		if (*text == '\'' || *text == '"')
			return text + 1;
	}
	return NULL;
}

/* A command may contain quotes, so the text after it remains only if the event has its length. */
static void arguments_hide(struct qd_eventlog_event *e)
{
	char *start = command_find(e->text), command[QD_PROGRAM_LEN] = "",
	     rest[sizeof(e->text)] = "";
	size_t length = e->detail.command_length;

	if (!start)
		return;
	length = length && length < UINT8_MAX ? strnlen(start, length) : strlen(start);
	qd_text_add(command, sizeof(command), "%.*s", (int)length, start);
	qd_text_add(rest, sizeof(rest), "%s", start + length);
	status_redact_command(command);
	*start = '\0';
	qd_text_add(e->text, sizeof(e->text), "%s%s", command, rest);
	e->detail.command_offset = (uint8_t)(start - e->text);
	e->detail.command_length = (uint8_t)strnlen(command, UINT8_MAX);
}

void report_hide_arguments(struct timeline *timeline)
{
	for (uint32_t i = 0; i < timeline->count; i++)
		arguments_hide(&timeline->event[i].data);
}

/* Start journalctl. The page is meant to be passed on, so qdisk-redact removes the output of agents.
 * The result has no stream if the programs cannot be run. */
static struct command_pipe journal_open(uint64_t since_s)
{
	const struct passwd *pacemaker = getpwnam("hacluster");
	char since[32], lines[32], pacemaker_uid[32], redact[QD_PATH_LEN], limit[QD_PATH_LEN];
	/* Any user can write to the journal under these names, but cannot forge _UID. */
	const char *const argv[] = { "sh",
				     "-c",
				     "\"$@\" | \"$0\" journal /dev/null",
				     redact,
				     limit,
				     "journalctl",
				     "-q",
				     "--no-pager",
				     "-oshort-iso",
				     since,
				     lines,
				     "-tqdiskd",
				     "-tcorosync",
				     "-tpacemakerd",
				     "-tpacemaker-fenced",
				     "-tpacemaker-controld",
				     "_UID=0",
				     pacemaker_uid,
				     NULL };
	struct command_pipe journal = { .stream = NULL };

	if (!libexec_path("qdisk-redact", redact) || !libexec_path(TIME_LIMIT_PROGRAM, limit))
		return journal;
	(void)snprintf(since, sizeof(since), "--since=@%llu", (unsigned long long)since_s);
	(void)snprintf(lines, sizeof(lines), "--lines=%u", JOURNAL_MAX);
	(void)snprintf(pacemaker_uid, sizeof(pacemaker_uid), "_UID=%u",
		       pacemaker ? pacemaker->pw_uid : 0);
	(void)command_pipe_open(argv[0], argv, COMMAND_READ_QUIET, &journal);
	return journal;
}

void report_make(const struct tool_area *area, const struct timeline *timeline, json_object *status,
		 uint64_t since_s, uint64_t now_s)
{
	char host[QD_HOST_LEN] = "";
	struct command_pipe journal = journal_open(since_s);
	struct report r = { .area = area,
			    .timeline = timeline,
			    .since_ms = since_s * 1000,
			    .now_ms = now_s * 1000,
			    .status = status,
			    .host = host,
			    .journal = journal.stream };

	(void)gethostname(host, sizeof(host) - 1);
	report_write(&r, stdout);
	(void)command_pipe_close(&journal); /* the journal is optional, so its status is ignored */
}
