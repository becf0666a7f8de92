/* SPDX-License-Identifier: BSD-3-Clause */
/* Implements `qdisk-tool why`: selects the quorum disk and the form of output; see cmd_why.h. */
#include "cmd_why.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "io/corosync/cs.h"
#include "daemon/process.h"
#include "tools/incident/explain.h"
#include "tools/incident/history.h"
#include "tools/incident/incident_json.h"
#include "tools/incident/journal.h"
#include "tools/incident/now.h"
#include "tools/client/exit_status.h"
#include "tools/client/status_reply.h"
#include "tools/incident/report.h"
#include "daemon/status/client.h"
#include "daemon/status/server.h"
#include "tools/client/text.h"

#define TIMEOUT_MS	3000u
#define COROSYNC_MS	1000u
#define HUNG_MS		2000   /* the daemon's I/O counts as hung after this time */
#define REPORT_PERIOD_S 86400u /* the period that the HTML report covers by default */
#define DATE		"%A, %-d %B %Y, %H:%M:%S"
#define SHORT_DATE	"%F %T"
#define LABEL_WIDTH	8u	 /* columns for a label such as "Effect:" */
#define EARLIER_MS	3600000u /* the loss of a node is mentioned for this long after it */
#define BEFORE_S	10u	 /* the event list starts this long before the incident */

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
		(void)fprintf(screen->out, "%*s(%u earlier events were dropped)\n", 25 + (int)width,
			      "", e->data.lost);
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
	enum { WHY_LAST, WHY_EVENTS, WHY_PAGE, WHY_JSON } what;
	const char *node;    /* node ID or name; NULL for all nodes */
	json_object *status; /* of the local daemon, if it uses the disk in question; else NULL */
	struct qd_cs_config corosync; /* all zero if the local corosync does not respond */
	uint64_t now_ms;	      /* when the status was received */
	bool all;     /* report all incidents since since_s, instead of the last one */
	bool verbose; /* add the events and, if there is a node of interest, its cycles */
	uint64_t since_s, now_s; /* seconds since the epoch, by the local clock */
};

/* Print lines of the form "Label: text", with the texts aligned and wrapped. Modifies `text`. */
static void lines_show(const struct screen *screen, char *text)
{
	for (char *line = strtok(text, "\n"); line; line = strtok(NULL, "\n")) {
		const char *label = strsep(&line, " ");

		(void)fprintf(screen->out, "%-*s", (int)LABEL_WIDTH, label);
		screen_wrap(screen, LABEL_WIDTH, LABEL_WIDTH, line ? line : "");
	}
}

static void now_show(const struct screen *screen, const struct timeline *timeline,
		     const struct why *why)
{
	char text[NOW_TEXT_LEN];

	(void)now_describe(timeline, why->status, text);
	lines_show(screen, text);
}

/* Find the incidents that involve the node `id`, or all incidents if that is 0. */
static uint32_t incidents_select(const struct timeline *timeline, const struct why *why,
				 uint32_t id, struct incident *list)
{
	const uint32_t found = incidents_find(timeline, why->since_s * 1000, list);
	uint32_t count = 0;

	for (uint32_t n = 0; n < found; n++) {
		if (!id || qd_has(incident_affected(&list[n]), id))
			list[count++] = list[n];
	}
	return count;
}

static void headline_add(const struct incident *i, char text[INCIDENT_TEXT_LEN])
{
	char title[INCIDENT_TEXT_LEN], at[TOOL_TIME_LEN];
	const uint64_t at_ms = incident_title(i, title);

	qd_text_add(text, INCIDENT_TEXT_LEN, "%s (%s).", title, tool_time(SHORT_DATE, at_ms, at));
}

/* Mention the recent loss of a node, which a harmless later incident would otherwise hide. */
static void earlier_show(const struct screen *screen, const struct incident *list, uint32_t count)
{
	char text[INCIDENT_TEXT_LEN] = "Before: ";
	uint32_t n = count - 1;

	while (n > 0 && !incident_lost_a_node(&list[n]))
		n--;
	if (n == count - 1 || !incident_lost_a_node(&list[n]) ||
	    list[n].to_ms + EARLIER_MS < list[count - 1].from_ms)
		return;
	headline_add(&list[n], text);
	lines_show(screen, text);
}

/* Keep each event on one line unless the output is a terminal, so that grep finds all of it. */
static int events_show(const struct timeline *timeline, uint64_t since_s, struct screen screen)
{
	if (!isatty(fileno(screen.out)))
		screen.width = UINT_MAX;
	return tool_events_show(timeline, since_s, &screen);
}

static int last_show(const struct timeline *timeline, const struct why *why, uint32_t id,
		     const struct screen *screen)
{
	struct incident list[INCIDENTS_MAX];
	const uint32_t count = incidents_select(timeline, why, id, list);
	const struct incident *last = count ? &list[count - 1] : NULL;
	char text[INCIDENT_TEXT_LEN] = "", at[TOOL_TIME_LEN];

	if (!last) {
		(void)fprintf(screen->out, "No incident is recorded%s%s.\n",
			      why->node ? " for node " : "", why->node ? why->node : "");
		if (timeline->count)
			(void)fprintf(screen->out, "The records begin on %s.\n",
				      tool_time(DATE, timeline->event[0].at_ms, at));
		now_show(screen, timeline, why);
		return TOOL_NO;
	}
	headline_add(last, text);
	screen_color(screen, SCREEN_BAD);
	screen_wrap(screen, 0, 0, text);
	screen_color(screen, SCREEN_PLAIN);
	incident_explain(last, text);
	lines_show(screen, text);
	earlier_show(screen, list, count);
	now_show(screen, timeline, why);
	if (!why->verbose)
		return TOOL_OK;
	(void)fputs("\nEvents:\n", screen->out);
	return events_show(timeline, last->from_ms / 1000 - BEFORE_S, *screen);
}

static int json_show(const struct timeline *timeline, const struct why *why, uint32_t id)
{
	struct incident list[INCIDENTS_MAX];
	const uint32_t count = incidents_select(timeline, why, id, list);
	const uint32_t skipped = why->all || !count ? 0 : count - 1;

	if (incidents_print_json(timeline, list + skipped, count - skipped, why->status, stdout) !=
	    0)
		return tool_error(TOOL_NO, "out of memory");
	return count ? TOOL_OK : TOOL_NO;
}

static int timeline_show(const struct tool_area *area, const struct timeline *timeline,
			 const struct why *why, uint32_t id)
{
	const struct screen screen = screen_of(stdout);
	int rc;

	if (why->what == WHY_PAGE) {
		report_make(area, timeline, why->status, why->since_s, why->now_s);
		return TOOL_OK;
	}
	if (why->what == WHY_JSON)
		rc = json_show(timeline, why, id);
	else if (why->what == WHY_LAST)
		rc = last_show(timeline, why, id, &screen);
	else
		rc = events_show(timeline, why->since_s, screen);
	if (rc != TOOL_OK && why->what == WHY_EVENTS)
		(void)fputs("qdisk-tool: no event has been recorded since then\n", stderr);
	(void)fflush(stdout);
	timeline_print_limitations(timeline, area, "qdisk-tool: ", stderr);
	return rc;
}

/* ---- The command ---- */

/* Choose the form of output. */
static struct why why_of(const struct options *o)
{
	struct why w = { .what = WHY_LAST,
			 .node = o->node,
			 .all = o->since != NULL,
			 .verbose = o->verbose,
			 .now_s = (uint64_t)time(NULL) };

	if (o->since)
		w.what = WHY_EVENTS;
	if (o->html) {
		w.what = WHY_PAGE;
		w.since_s = w.now_s - REPORT_PERIOD_S;
	}
	if (o->json)
		w.what = WHY_JSON;
	return w;
}

static bool is_device(const char *path)
{
	return strncmp(path, "/dev/", strlen("/dev/")) == 0;
}

/* Return true if two paths name the same device. Files are not examined, because NFS may hang. */
static bool same_disk(const char *one, const char *other)
{
	struct stat a, b;

	if (strcmp(one, other) == 0)
		return true;
	if (!is_device(one) || !is_device(other) || stat(one, &a) != 0 || stat(other, &b) != 0)
		return false;
	return S_ISBLK(a.st_mode) && S_ISBLK(b.st_mode) && a.st_rdev == b.st_rdev;
}

/* Return the daemon's status, or NULL if it does not reply or the user has named another disk. */
static json_object *status_get(const struct options *o)
{
	static char reply[STATUS_REPLY_MAX + 1];
	const int r = tool_ask(o->socket, "status", TIMEOUT_MS, reply, sizeof(reply));
	json_object *status = r >= 0 ? reply_parse(reply) : NULL;

	if (!o->where || strcmp(o->where, reply_string(status, "label")) == 0 ||
	    same_disk(o->where, reply_string(status, "device")))
		return status;
	(void)json_object_put(status);
	return NULL;
}

/* Read the disk that the user has named, or else the daemon's, or else the only one on this host. */
static int disk_read(const struct options *o, const struct why *why, struct tool_area *area)
{
	const char *where = o->where ? o->where : reply_string(why->status, "device");
	char path[QD_PATH_LEN];

	if (*where)
		return tool_area_read(where, area);
	if (tool_area_find_single(path))
		return tool_area_read(path, area);
	return tool_error(
		TOOL_COROSYNC,
		"qdiskd does not respond, and this host does not see exactly one quorum disk; specify the disk with -c DEVICE or -c LABEL");
}

/* Replace the timeline with the journal's. Return false, changing nothing, if that has no events. */
static bool journal_use(const struct why *why, struct timeline *journal, struct tool_area *area,
			struct timeline *timeline)
{
	if (journal->count == 0)
		return false;
	timeline_free(timeline);
	*timeline = *journal;
	journal->event = NULL; /* the timeline owns the events now */
	area->label.cluster[0] = '\0';
	qd_text_add(area->label.cluster, sizeof(area->label.cluster), "%s",
		    reply_string(why->status, "cluster"));
	return true;
}

static bool wants_cycles(const struct why *why)
{
	return why->verbose && why->node && why->what != WHY_PAGE;
}

/* Return true if the local daemon's I/O fails or hangs, so that the disk lacks its newest events. */
static bool daemon_lacks_disk(json_object *status)
{
	return reply_get(status, "latency.failing") ||
	       reply_number(status, "latency.in_flight_ms") > HUNG_MS;
}

/*
 * Read the events from the quorum disk and the journal, or from the journal alone while the disk is
 * unavailable. The caller must free `journal`.
 */
static int events_read(const struct options *o, const struct why *why, struct timeline *journal,
		       struct tool_area *area, struct timeline *timeline)
{
	const bool local =
		!o->where || why->status; /* else the journal may be about another disk */
	int rc;

	if (local && journal_read(journal) != 0)
		return tool_error(TOOL_NO, "out of memory");
	if (daemon_lacks_disk(why->status) && !wants_cycles(why) &&
	    journal_use(why, journal, area, timeline))
		return TOOL_OK;
	rc = disk_read(o, why, area);
	if (rc == TOOL_OK)
		rc = timeline_read(area,
				   why->status ? (uint32_t)reply_factor(why->status, "node_id")
					       : why->corosync.node_id,
				   journal, timeline);
	if (rc == TOOL_OK || wants_cycles(why) || !local)
		return rc;
	if (journal_use(why, journal, area, timeline))
		return TOOL_OK;
	return tool_error(
		rc,
		"the journal has no readable events of qdiskd either; run 'qdisk-tool status', or try another node");
}

/* Add what the local corosync and this machine know, which does not depend on a working qdiskd. */
static void host_facts_add(const struct qd_cs_config *corosync, const struct tool_area *area,
			   struct timeline *timeline)
{
	const char *cluster = area->label.cluster;
	struct stat first_start;

	if (!qd_bit(corosync->node_id) || (*cluster && strcmp(cluster, corosync->cluster) != 0))
		return;
	timeline->leave_ms = (uint64_t)corosync->token_ms + corosync->consensus_ms;
	if (stat(HAS_RUN_FILE, &first_start) == 0)
		timeline->node[corosync->node_id - 1].up_since_ms =
			(uint64_t)first_start.st_mtime * 1000;
}

static int records_read(const struct options *o, const struct why *why, struct tool_area *area,
			struct timeline *timeline)
{
	struct timeline journal = { .count = 0 };
	const int rc = events_read(o, why, &journal, area, timeline);
	const char *path = area->path[0] ? area->path : reply_string(why->status, "device");

	timeline_free(&journal);
	if (rc != TOOL_OK)
		return rc;

	/* A daemon that has started without its disk reports the label instead of a path. */
	timeline->storage = path[0] == '/' && !is_device(path) ? STORAGE_FILE : STORAGE_DEVICE;
	host_facts_add(&why->corosync, area, timeline);
	now_finish_timeline(timeline, why->status, why->now_ms);
	if (why->what == WHY_PAGE)
		report_hide_arguments(timeline);
	return TOOL_OK;
}

/* Return the ID of the node with this name or number; 0 if there is none. */
static uint32_t node_find(const struct tool_area *area, const struct timeline *timeline,
			  const char *node)
{
	uint32_t id;

	if (!timeline->from_journal)
		return tool_area_node(area, node);
	for (id = 1; id <= QD_NODE_MAX; id++) {
		if (strcmp(timeline->node[id - 1].name, node) == 0)
			return id;
	}
	return tool_number(node, 1, QD_NODE_MAX, &id) ? id : 0;
}

static int records_show(const struct tool_area *area, const struct timeline *timeline,
			const struct why *why)
{
	const uint32_t id = why->node ? node_find(area, timeline, why->node) : 0;
	int rc;

	if (why->node && id == 0)
		return tool_error(TOOL_USAGE, "%s: unknown node; specify a node's name or ID",
				  why->node);
	rc = timeline_show(area, timeline, why, id);
	if (!wants_cycles(why))
		return rc;
	(void)fputc('\n', stdout);
	return tool_cycles_show(id, tool_area_slot(area, 1), area->slots, stdout);
}

/* Validate the options and parse --since. Return false after printing a usage error. */
static bool options_valid(const struct options *o, struct why *why)
{
	if (o->json && (o->html || o->verbose))
		(void)fputs("qdisk-tool: why --json cannot be combined with --html or --verbose\n",
			    stderr);
	else if (why->what == WHY_PAGE && isatty(STDOUT_FILENO))
		(void)fputs(
			"qdisk-tool: redirect the HTML report to a file: qdisk-tool why --html > "
			"why.html\n",
			stderr);
	else if (o->since && !tool_since(o->since, why->now_s, &why->since_s))
		(void)fprintf(stderr,
			      "qdisk-tool: --since %s: invalid time; examples: " TOOL_SINCE_FORMS
			      "\n",
			      o->since);
	else
		return true;
	return false;
}

int tool_why(const struct options *o)
{
	static struct tool_area area; /* large */
	static struct timeline timeline;
	struct why why = why_of(o);
	char ignored[CS_ERROR_LEN];
	struct timespec now;
	int rc;

	if (!options_valid(o, &why))
		return TOOL_USAGE;
	if (cs_config_read(COROSYNC_MS, &why.corosync, ignored, sizeof(ignored)) != 0)
		memset(&why.corosync, 0, sizeof(why.corosync));
	why.status = status_get(o);
	(void)clock_gettime(CLOCK_REALTIME, &now);
	why.now_ms = (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
	rc = records_read(o, &why, &area, &timeline);
	if (rc == TOOL_OK)
		rc = records_show(&area, &timeline, &why);
	(void)json_object_put(why.status);
	timeline_free(&timeline);
	tool_area_free(&area);
	if (fflush(stdout) == 0 && !ferror(stdout))
		return rc;
	return tool_error(TOOL_NO, "cannot write the output: %s", strerror(errno));
}
