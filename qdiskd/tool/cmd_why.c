/* Implements `qdisk-tool why`: selects the quorum disk and the form of output; see cmd_why.h. */
#include "cmd_why.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "incident/node_state.h"
#include "incident/history.h"
#include "incident/incident.h"
#include "client/status_reply.h"
#include "incident/report.h"
#include "cmd_status.h"
#include "status/client.h"
#include "status/server.h"
#include "client/text.h"

#define TIMEOUT_MS	3000u
#define REPORT_PERIOD_S 86400u /* the period that the HTML report covers by default */
#define DATE		"%A, %-d %B %Y, %H:%M:%S"
#define BEFORE_S	10u /* the event list starts this long before the incident */

/* ---- --since ---- */

bool tool_since(const char *text, uint64_t now_s, uint64_t *ret_s)
{
	static const char *const forms[] = { "%Y-%m-%d %H:%M:%S", "%Y-%m-%d %H:%M", "%Y-%m-%d",
					     "%H:%M:%S", "%H:%M" };
	const int64_t ago_s = tool_seconds(text);
	const time_t now = (time_t)now_s;
	const bool yesterday = strcmp(text, "yesterday") == 0;

	if (ago_s >= 0) {
		*ret_s = now_s > (uint64_t)ago_s ? now_s - (uint64_t)ago_s : 0;
		return true;
	}
	text = yesterday || strcmp(text, "today") == 0 ? "00:00" : text;
	for (unsigned i = 0; i < 5; i++) {
		struct tm tm;
		const char *end;
		time_t t;

		if (!localtime_r(&now, &tm))
			return false;
		tm.tm_hour = tm.tm_min = tm.tm_sec = 0;
		tm.tm_isdst = -1;
		end = strptime(text, forms[i], &tm);
		if (!end || *end)
			continue;
		t = mktime(&tm);
		if (yesterday || (i >= 3 && t > now)) { /* use the previous day */
			tm.tm_mday--;
			tm.tm_isdst = -1;
			t = mktime(&tm);
		}
		*ret_s = t > 0 ? (uint64_t)t : 0;
		return true;
	}
	return false;
}

/* ---- The event list ---- */

/*
 * Print one event: its time, the node that recorded it, the message and, in brackets, the event's
 * name and the affected node if that is a different one. `width` is that of the node column.
 */
static void event_show(const struct timeline *timeline, const struct timeline_event *e,
		       unsigned width, const struct screen *screen)
{
	char name[QD_NAME_LEN], at[TOOL_TIME_LEN],
		text[QD_EVENT_TEXT_LEN + QD_EVENT_NAME_LEN + QD_NAME_LEN + 8];
	bool another = e->data.node != e->data.writer;

	(void)fprintf(screen->out, "%s.%u  ", tool_time("%Y-%m-%d %H:%M:%S", e->at_ms, at),
		      (unsigned)(e->at_ms % 1000 / 100));
	(void)fprintf(screen->out, "%*s",
		      (int)screen_cell(screen, timeline_node_name(timeline, e->data.writer, name),
				       width) +
			      2,
		      "");
	(void)snprintf(text, sizeof(text), "%s  [%s%s%s]", e->data.text, e->data.name,
		       another ? " " : "",
		       another ? timeline_node_name(timeline, e->data.node, name) : "");
	screen_color(screen, e->data.level <= 3	  ? SCREEN_BAD
			     : e->data.level == 4 ? SCREEN_WARN
						  : SCREEN_PLAIN);
	screen_wrap(screen, 25 + width, 25 + width, text);
	screen_color(screen, SCREEN_PLAIN);
	if (e->data.lost)
		(void)fprintf(screen->out, "%*s(%u events before it are missing)\n",
			      25 + (int)width, "", e->data.lost);
}

int tool_events_show(const struct timeline *timeline, uint64_t since_s, const struct screen *screen)
{
	unsigned width = 0, shown = 0;
	char text[QD_NAME_LEN];

	for (uint32_t i = 0; i < timeline->count; i++) {
		unsigned columns = screen_columns(
			timeline_node_name(timeline, timeline->event[i].data.writer, text));

		width = columns > width ? columns : width;
	}
	width = width > 16 ? 16 : width;
	for (uint32_t i = 0; i < timeline->count; i++) {
		if (timeline->event[i].at_ms / 1000 < since_s)
			continue;
		event_show(timeline, &timeline->event[i], width, screen);
		shown++;
	}
	return shown ? TOOL_OK : TOOL_NO;
}

/* ---- The last incident ---- */

/* What the user has asked for. */
struct why {
	enum { WHY_LAST, WHY_EVENTS, WHY_CYCLES, WHY_PAGE } what;
	const char *node;	 /* node ID or name; NULL for all nodes */
	uint32_t local_id;	 /* ID of the local node; 0 if unknown */
	uint64_t since_s, now_s; /* seconds since the epoch, by the local clock */
};

static void lines_show(const struct screen *screen, char *text)
{
	for (char *line = strtok(text, "\n"); line; line = strtok(NULL, "\n"))
		screen_wrap(screen, 0, 0, line + strspn(line, " "));
}

static void summary_show(const struct screen *screen, const struct timeline *timeline,
			 const struct why *why, bool again)
{
	char text[SUMMARY_LEN];

	(void)summary_format(timeline, why->now_s * 1000, again, text);
	lines_show(screen, text);
}

static int last_show(const struct timeline *timeline, const struct why *why, uint32_t id,
		     const struct screen *screen)
{
	static struct incident list[INCIDENTS_MAX]; /* large */
	uint32_t count = incidents_find(timeline, 0, list);
	char text[INCIDENT_TEXT_LEN], at[TOOL_TIME_LEN];
	const struct incident *last;

	/* If a node was specified, find the newest incident that affected it. */
	while (id && count && !incident_severity(&list[count - 1], id))
		count--;
	if (count == 0) {
		(void)fprintf(screen->out, "Nothing has gone wrong%s%s.\n", why->node ? " on " : "",
			      why->node ? why->node : "");
		if (timeline->count)
			(void)fprintf(screen->out, "What is known begins on %s\n",
				      tool_time(DATE, timeline->event[0].at_ms, at));
		summary_show(screen, timeline, why, /* again */ false);
		return TOOL_NO;
	}
	last = &list[count - 1];
	incident_title(last, text);
	screen_color(screen, SCREEN_BAD);
	screen_wrap(screen, 0, 0, text);
	screen_color(screen, SCREEN_PLAIN);
	(void)fprintf(screen->out, "%s\n", tool_time(DATE, last->from_ms, at));
	incident_explain(last, text);
	lines_show(screen, text);
	(void)fputs("\nNow: ", screen->out);
	summary_show(screen, timeline, why, /* again */ true);
	(void)fputs("\nWhat the nodes said:\n", screen->out);
	return tool_events_show(timeline, last->from_ms / 1000 - BEFORE_S, screen);
}

static int timeline_show(const struct tool_area *area, const struct why *why, uint32_t id)
{
	struct screen screen = screen_of(stdout);
	static struct timeline timeline;
	int rc = timeline_read(area, why->local_id, &timeline);

	if (rc == TOOL_OK && why->what == WHY_PAGE) {
		report_make(area, &timeline, why->since_s, why->now_s);
	} else if (rc == TOOL_OK) {
		if (!isatty(STDOUT_FILENO))
			screen.width = UINT_MAX; /* keep each event on one line, for grep */
		rc = why->what == WHY_LAST ? last_show(&timeline, why, id, &screen)
					   : tool_events_show(&timeline, why->since_s, &screen);
		if (rc != TOOL_OK && why->what == WHY_EVENTS)
			(void)fputs("qdisk-tool: nothing has happened since then\n", stderr);
		(void)fflush(stdout);
		timeline_print_limitations(&timeline, area, "qdisk-tool: ", stderr);
	}
	timeline_free(&timeline);
	return rc;
}

/* ---- The command ---- */

/* Choose the form of output. */
static struct why why_of(const struct options *o)
{
	struct why w = { .what = WHY_LAST, .node = o->node, .now_s = (uint64_t)time(NULL) };

	if (o->since)
		w.what = WHY_EVENTS;
	if (o->html) {
		w.what = WHY_PAGE;
		w.since_s = w.now_s - REPORT_PERIOD_S;
	}
	if (o->verbose)
		w.what = WHY_CYCLES;
	return w;
}

/*
 * Choose the quorum disk: the one that the user specified, otherwise the running daemon's,
 * otherwise the only one on this host. Set *ret_local_id to the local node's ID, or to 0 if the
 * daemon does not respond. Return an exit code.
 */
static int disk_find(const struct options *o, char ret_path[QD_PATH_LEN], uint32_t *ret_local_id)
{
	static char reply[STATUS_REPLY_MAX + 1];
	int r = tool_ask(o->socket, "status", TIMEOUT_MS, reply, sizeof(reply));
	json_object *answer = r >= 0 ? reply_parse(reply) : NULL;

	*ret_local_id = (uint32_t)reply_factor(answer, "node_id");
	(void)snprintf(ret_path, QD_PATH_LEN, "%s",
		       o->where ? o->where : reply_string(answer, "device"));
	(void)json_object_put(answer);
	if (*ret_path || tool_area_find_single(ret_path))
		return TOOL_OK;
	r = tool_request_failed(o->socket, r < 0 ? r : -EBADMSG);
	return tool_error(r, "name the LUN with -c DEVICE or -c LABEL");
}

static int area_show(const struct tool_area *area, const struct why *why)
{
	uint32_t id = why->node ? tool_area_node(area, why->node) : 0;

	if (why->node && id == 0)
		return tool_error(TOOL_USAGE, "%s: no node of this name, and no id of 1 to %u",
				  why->node, area->slots);
	return why->what == WHY_CYCLES
		       ? tool_cycles_show(id, tool_area_slot(area, 1), area->slots, stdout)
		       : timeline_show(area, why, id);
}

/* Validate the options and parse --since. Return false after printing a usage error. */
static bool options_valid(const struct options *o, struct why *why)
{
	if (why->what == WHY_CYCLES && !o->node)
		(void)fputs("qdisk-tool: why --verbose: " NODE_MISSING "\n", stderr);
	else if (why->what == WHY_PAGE && isatty(STDOUT_FILENO))
		(void)fputs("qdisk-tool: this is a page for a browser: qdisk-tool why --html > "
			    "why.html\n",
			    stderr);
	else if (o->since && !tool_since(o->since, why->now_s, &why->since_s))
		(void)fprintf(stderr,
			      "qdisk-tool: --since %s: no time; expected: " TOOL_SINCE_FORMS "\n",
			      o->since);
	else
		return true;
	return false;
}

int tool_why(const struct options *o)
{
	static struct tool_area area; /* large */
	struct why why = why_of(o);
	char path[QD_PATH_LEN];
	int rc;

	if (!options_valid(o, &why))
		return TOOL_USAGE;
	rc = disk_find(o, path, &why.local_id);
	if (rc == TOOL_OK)
		rc = tool_area_read(path, &area);
	if (rc == TOOL_OK)
		rc = area_show(&area, &why);
	tool_area_free(&area);
	if (fflush(stdout) == 0 && !ferror(stdout))
		return rc;
	return tool_error(TOOL_NO, "the answer could not be written whole: %s", strerror(errno));
}
