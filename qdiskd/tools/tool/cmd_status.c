/* SPDX-License-Identifier: BSD-3-Clause */
/* Formats qdiskd's status reply for `qdisk-tool status`. */
#include "cmd_status.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "qd_config.h"
#include "tools/client/status_reply.h"
#include "daemon/status/client.h"
#include "tools/client/text.h"

#define CELL_LEN 64u
#define GAP	 2u /* between two columns */
#define KEY	 20 /* column in which the values of -v begin */

int tool_request_failed(const char *path, int error)
{
	char reason[640];

	tool_ask_explain(error, reason, sizeof(reason));
	return tool_error(TOOL_COROSYNC, "%s: %s", path, reason);
}

/* ---- Summary and problems ---- */

static void show_verdict(const struct screen *s, json_object *r)
{
	char text[512], left[32] = "";

	(void)snprintf(text, sizeof(text), "Cluster %.100s %.200s", reply_string(r, "cluster"),
		       reply_string(r, "verdict"));
	screen_color(s, reply_bool(r, "safe") ? SCREEN_GOOD : SCREEN_BAD);
	screen_wrap(s, 0, 0, text);
	screen_color(s, SCREEN_PLAIN);
	if (reply_number(r, "maintenance_s")) {
		qd_text_add_time(left, sizeof(left),
				 1000 * (uint64_t)reply_factor(r, "maintenance_s"));
		(void)snprintf(
			text, sizeof(text),
			"The maintenance window ends in %s. Until then, evictions are suspended "
			"and warnings are hidden.",
			left);
		if (*reply_string(r, "maintenance_reason"))
			qd_text_add(text, sizeof(text), " Reason: %s",
				    reply_string(r, "maintenance_reason"));
		screen_wrap(s, 0, 0, text);
	}
}

void tool_problem_show(const struct screen *s, enum screen_color color, const char *text,
		       const char *remedy)
{
	screen_color(s, color);
	(void)fputs(color == SCREEN_PLAIN ? "  - " : "  ! ", s->out);
	screen_wrap(s, 4, 4, text);
	screen_color(s, SCREEN_PLAIN);
	if (!*remedy)
		return;
	(void)fputs("    > ", s->out);
	screen_wrap(s, 6, 6, remedy);
}

static void show_problems(const struct screen *s, json_object *all)
{
	for (size_t i = 0; i < reply_count(all); i++) {
		json_object *p = json_object_array_get_idx(all, i);
		bool critical = strcmp(reply_string(p, "level"), "critical") == 0;

		tool_problem_show(s, critical ? SCREEN_BAD : SCREEN_WARN, reply_string(p, "text"),
				  reply_string(p, "remedy"));
	}
}

/* ---- Node table ---- */

enum column {
	COL_NODE,
	COL_STATE,
	COL_SERVICES,
	COL_DISK,
	COL_MEMBERSHIP,
	COL_VOTE,
	COL_SCORE,
	COL_SINCE,
	COLUMNS
};

typedef char row[COLUMNS][CELL_LEN];

/* Return the text of a node's QDISKD column. */
static const char *state_text(json_object *r, json_object *node)
{
	const char *state = reply_string(node, "state"), *disk = reply_string(node, "disk");
	const bool none = strcmp(state, "none") == 0;

	/* The peer's block is outdated: this node cannot read the disk, or the peer is silent. */
	if (strcmp(disk, "?") == 0)
		return "?";
	if (reply_bool(node, "evicted"))
		return "evicted";
	if (strcmp(disk, "DOWN") == 0) {
		if (reply_has(reply_get(r, "initializing"), reply_number(node, "id")))
			return state;
		return none && !reply_bool(node, "stepped_down") ? "stopped" : "timed-out";
	}

	/* A disk failure starts a new incarnation, which cannot initialize without the disk. */
	if (strcmp(state, "initializing") == 0 && strcmp(disk, "ok") != 0)
		return "no-disk";
	return none ? "waiting" : state;
}

/* Return the text of a node's GUESTS column. */
static const char *guests_text(json_object *r, int64_t id)
{
	if (reply_has(reply_get(r, "guests.ha"), id))
		return "HA";
	if (reply_has(reply_get(r, "guests.unmanaged"), id))
		return "non-HA";
	return reply_has(reply_get(r, "guests.none"), id) ? "none" : "?";
}

/* Return the text of a node's SERVICES column. */
static const char *services_text(json_object *r, int64_t id)
{
	if (strcmp(reply_string(r, "pacemaker.state"), "running") != 0)
		return "?";

	/* Pacemaker still lists the services of a node that it has lost and not yet fenced. */
	if (reply_has(reply_get(r, "pacemaker.unclean"), id))
		return "unclean";
	if (!reply_has(reply_get(r, "pacemaker.online"), id))
		return "offline";
	if (!reply_has(reply_get(r, "corosync.members"), id))
		return "?";
	if (reply_has(reply_get(r, "pacemaker.stopping"), id))
		return "stopping";
	if (reply_has(reply_get(r, "pacemaker.serving"), id))
		return "active";
	if (reply_has(reply_get(r, "pacemaker.pending"), id))
		return "pending";
	return reply_has(reply_get(r, "pacemaker.standby"), id) ? "standby" : "none";
}

/* Return the cell that says what runs on a node, or its title if `node` is NULL. It is empty in a
 * cluster that has neither Pacemaker nor guests. */
static const char *services_cell(json_object *r, json_object *node)
{
	if (reply_get(r, "guests"))
		return node ? guests_text(r, reply_number(node, "id")) : "GUESTS";
	if (reply_get(r, "pacemaker"))
		return node ? services_text(r, reply_number(node, "id")) : "SERVICES";
	return "";
}

/* The voting mark of a node without heartbeats shows only that the node voted before they stopped. */
static const char *vote_text(json_object *node, bool spare)
{
	const char *disk = reply_string(node, "disk");

	if (strcmp(disk, "?") == 0)
		return "?";
	if (reply_bool(node, "voting"))
		return strcmp(disk, "DOWN") == 0 ? "?" : "yes";
	return spare ? "spare" : "no";
}

/* Fill in the table row for a node, or the column titles if `node` is NULL. */
static void row_fill(json_object *r, json_object *node, row cells)
{
	static const char *const titles[COLUMNS] = { "NODE",	 "QDISKD", "",	    "DISK",
						     "COROSYNC", "VOTE",   "SCORE", "SINCE" };
	const char *state = reply_string(node, "state"), *disk = reply_string(node, "disk");
	bool up = reply_bool(node, "up");
	bool member = reply_has(reply_get(r, "corosync.members"), reply_number(node, "id"));
	bool spare =
		up && member && strcmp(state, "running") == 0 && reply_bool(r, "vote.master_wins");
	const char *values[COLUMNS] = {
		[COL_NODE] = reply_string(node, "name"),
		[COL_STATE] = state_text(r, node),
		[COL_DISK] = disk,
		[COL_MEMBERSHIP] = member ? "member" : "-",
		[COL_VOTE] = vote_text(node, spare),
		[COL_SCORE] = "-",
		[COL_SINCE] = "",
	};

	for (int c = 0; c < COLUMNS; c++)
		(void)snprintf(cells[c], CELL_LEN, "%s", node ? values[c] : titles[c]);
	(void)snprintf(cells[COL_SERVICES], CELL_LEN, "%s", services_cell(r, node));
	if (!node)
		return;
	if (!cells[COL_NODE][0])
		(void)snprintf(cells[COL_NODE], CELL_LEN, "node %" PRId64,
			       reply_number(node, "id"));
	if (reply_count(reply_get(r, "heuristics")) && reply_number(node, "score_max"))
		(void)snprintf(cells[COL_SCORE], CELL_LEN, "%" PRId64 "/%" PRId64,
			       reply_number(node, "score"), reply_number(node, "score_max"));
	qd_text_add_time(cells[COL_SINCE], CELL_LEN, (uint64_t)reply_number(node, "since_ms"));
}

/*
 * Print the node table. Columns that do not fit the terminal are omitted. On a narrow terminal, the
 * names are truncated so that the state stays visible.
 */
static void show_nodes(const struct screen *s, json_object *r)
{
	static row rows[1 + QD_NODE_MAX]; /* large */
	json_object *nodes = reply_get(r, "nodes");
	size_t count = 1 + (reply_count(nodes) < QD_NODE_MAX ? reply_count(nodes) : QD_NODE_MAX);
	unsigned width[COLUMNS] = { 0 };

	for (size_t i = 0; i < count; i++) {
		row_fill(r, i ? json_object_array_get_idx(nodes, i - 1) : NULL, rows[i]);
		for (int c = 0; c < COLUMNS; c++) {
			if (screen_columns(rows[i][c]) > width[c])
				width[c] = screen_columns(rows[i][c]);
		}
	}
	if (width[COL_STATE] > s->width / 2)
		width[COL_STATE] = s->width / 2;
	if (width[COL_NODE] + GAP + width[COL_STATE] > s->width)
		width[COL_NODE] = s->width - GAP - width[COL_STATE];
	(void)fputc('\n', s->out);
	for (size_t i = 0; i < count; i++) {
		unsigned used = 0, left = 0;

		screen_color(s, i == 0				       ? SCREEN_DIM
				: strcmp(rows[i][COL_DISK], "ok") != 0 ? SCREEN_WARN
								       : SCREEN_PLAIN);
		for (int c = 0; c < COLUMNS; c++) {
			if (!width[c])
				continue;
			used += (c ? GAP : 0) + width[c];
			if (used > s->width)
				break;
			(void)fprintf(s->out, "%*s", c ? (int)(left + GAP) : 0, "");
			left = screen_cell(s, rows[i][c], width[c]);
		}
		(void)fputc('\n', s->out);
		screen_color(s, SCREEN_PLAIN);
	}
}

/* Name the peers whose fence devices can, or cannot, prove that they are off. */
static void show_power_proofs(const struct screen *s, json_object *r, bool can)
{
	json_object *nodes = reply_get(r, "nodes"), *proving = reply_get(r, "proves_off");
	char names[256] = "", text[384];

	for (size_t i = 0; proving && i < reply_count(nodes); i++) {
		json_object *node = json_object_array_get_idx(nodes, i);
		const int64_t id = reply_number(node, "id");

		if (id != reply_number(r, "node_id") && reply_has(proving, id) == can)
			qd_text_add(names, sizeof(names), "%s%s", names[0] ? ", " : "",
				    reply_string(node, "name"));
	}
	if (!names[0])
		return;
	(void)snprintf(text, sizeof(text), "The fence devices %s prove a loss of power: %s",
		       can ? "can" : "cannot", names);
	screen_wrap(s, 0, 0, text);
}

static void show_fencing_order(const struct screen *s, json_object *r)
{
	const bool first = strcmp(reply_string(r, "fencing_order.by"), "qdiskd") == 0;
	char text[384];

	if (!reply_get(r, "fencing_order"))
		return;
	(void)snprintf(text, sizeof(text), "%s the vote: %.256s",
		       first ? "qdiskd fences before" : "Pacemaker fences after",
		       reply_string(r, "fencing_order.text"));
	screen_wrap(s, 0, 0, text);
}

/* ---- Effect of each possible failure ---- */

static void show_title(const struct screen *s, const char *title)
{
	(void)fputc('\n', s->out);
	screen_color(s, SCREEN_DIM);
	screen_wrap(s, 0, 0, title);
	screen_color(s, SCREEN_PLAIN);
}

/* Print a name and its text in two columns. A name that does not fit gets a line of its own. */
static void show_entry(const struct screen *s, const char *name, enum screen_color color,
		       const char *text)
{
	const unsigned column = s->width < 2 * SCREEN_WIDTH_MIN ? 2 : 18;

	if (screen_columns(name) < column) {
		(void)fprintf(s->out, "%*s", (int)screen_cell(s, name, column), "");
	} else {
		screen_wrap(s, 0, 0, name);
		(void)fprintf(s->out, "%*s", (int)column, "");
	}
	screen_color(s, color);
	screen_wrap(s, column, column, text);
	screen_color(s, SCREEN_PLAIN);
}

static void show_losses(const struct screen *s, json_object *all)
{
	bool any = false;

	for (size_t i = 0; i < reply_count(all); i++) {
		json_object *loss = json_object_array_get_idx(all, i);

		if (!reply_get(loss, "then"))
			continue;
		if (!any)
			show_title(s, "IF THIS FAILS NOW");
		any = true;
		show_entry(s, reply_string(loss, "what"),
			   reply_bool(loss, "survives") ? SCREEN_PLAIN : SCREEN_BAD,
			   reply_string(loss, "then"));
	}
}

/* ---- When the fence devices were last proven ---- */

static const char *node_name_of(json_object *r, int64_t id)
{
	json_object *nodes = reply_get(r, "nodes");

	for (size_t i = 0; i < reply_count(nodes); i++) {
		if (reply_number(json_object_array_get_idx(nodes, i), "id") == id)
			return reply_string(json_object_array_get_idx(nodes, i), "name");
	}
	return "?";
}

static void show_proofs(const struct screen *s, json_object *r)
{
	json_object *all = reply_get(r, "fence_proofs");

	if (!reply_count(all))
		return;
	show_title(s, "FENCE DEVICES LAST PROVEN");
	for (size_t i = 0; i < reply_count(all); i++) {
		json_object *proof = json_object_array_get_idx(all, i);
		const int64_t time_s = reply_number(proof, "time_s");
		char text[128] = "not proven; see 'qdisk-tool drill --help'", at[TOOL_TIME_LEN];

		if (time_s > 0)
			(void)snprintf(text, sizeof(text), "%s, by a %s",
				       tool_time("%Y-%m-%d %H:%M", 1000 * (uint64_t)time_s, at),
				       strcmp(reply_string(proof, "by"), "drill") == 0
					       ? "drill"
					       : "real fencing");
		show_entry(s, node_name_of(r, reply_number(proof, "node")), SCREEN_PLAIN, text);
	}
}

/* ---- Verbose output: one line for each member of the reply ---- */

/* Return true for members that have already been displayed, or that are useful only to programs. */
static bool is_left_out(const char *name)
{
	return qd_text_is_one_of(
		name, strlen(name),
		"version if_lost safe verdict problems powers sum_us reason fence_proofs fencing_order");
}

/* Return the length of a member name without a unit suffix such as "_ms" or "_us". */
static int without_unit(const char *name)
{
	size_t length = strlen(name);

	return (int)(length > 3 && strspn(name + length - 3, "_mus") == 3 ? length - 3 : length);
}

/* Print a value in the unit that its name implies: "read_us" with 140 becomes "0.140 ms". */
static void show_value(FILE *out, const char *name, json_object *value)
{
	const char *unit = name + without_unit(name);
	int64_t n = reply_count(value) ? 0 : json_object_get_int64(value);
	char text[32] = "";

	if (!value || (json_object_is_type(value, json_type_array) && !reply_count(value)))
		(void)snprintf(text, sizeof(text), "none");
	else if (json_object_is_type(value, json_type_boolean))
		(void)snprintf(text, sizeof(text), "%s", n ? "yes" : "no");
	else if (strcmp(unit, "_us") == 0)
		(void)snprintf(text, sizeof(text), "%.3f ms", (double)n / 1e3);
	else if (strcmp(unit, "_ms") == 0 && n < 10000)
		(void)snprintf(text, sizeof(text), "%" PRId64 " ms", n);
	else if (strcmp(unit, "_ms") == 0)
		qd_text_add_time(text, sizeof(text), (uint64_t)n);
	tool_text_show(out, text[0]		 ? text
			    : reply_count(value) ? ""
						 : json_object_get_string(value));
	for (size_t i = 0; i < reply_count(value); i++)
		(void)fprintf(out, "%s%" PRId64, i ? " " : "", reply_item(value, i));
}

/* Return true for an object, and for an array of objects. */
static bool is_object(json_object *value)
{
	return json_object_is_type(reply_count(value) ? json_object_array_get_idx(value, 0) : value,
				   json_type_object);
}

/* Print a member name. It is sanitized, because the reply may not have come from qdiskd. */
static void name_show(FILE *out, const char *name, int length)
{
	char text[80];

	(void)snprintf(text, sizeof(text), "%.*s", length, name);
	qd_text_clean(text);
	(void)fputs(text, out);
}

/*
 * Print a member on one line, such as "vote:  cast, votes 1, reason_text ...". Each nested object and each
 * object in an array gets a line of its own.
 */
static void show_member(FILE *out, const char *name, json_object *value)
{
	const int width = without_unit(name);
	char deeper[64];
	const char *comma = "";

	for (size_t i = 0; is_object(value) && i < reply_count(value); i++)
		show_member(out, name, json_object_array_get_idx(value, i));
	if (is_object(value) && reply_count(value))
		return;
	name_show(out, name, width);
	(void)fprintf(out, ":%*s", width + 2 < KEY ? KEY - 1 - width : 1, "");
	if (!is_object(value)) {
		show_value(out, name, value);
		(void)fputc('\n', out);
		return;
	}
	json_object_object_foreach(value, key, member)
	{
		if (is_object(member) || is_left_out(key))
			continue;
		(void)fputs(comma, out);
		if (strcmp(key, "state") != 0) {
			name_show(out, key, without_unit(key));
			(void)fputc(' ', out);
		}
		show_value(out, key, member);
		comma = ", ";
	}
	(void)fputc('\n', out);
	json_object_object_foreach(value, key2, member2)
	{
		(void)snprintf(deeper, sizeof(deeper), "%.30s.%.30s", name, key2);
		if (is_object(member2))
			show_member(out, deeper, member2);
	}
}

/* ---- Single values for scripts ---- */

/* Return the member whose name is the first `length` bytes of `name`, or NULL. */
static json_object *member_of(json_object *object, const char *name, size_t length)
{
	char text[64];
	json_object *member;

	(void)snprintf(text, sizeof(text), "%.*s", (int)length, name);
	return json_object_object_get_ex(object, text, &member) ? member : NULL;
}

/* Print what `path` selects within `value`. Missing values, null and objects print nothing. */
static void path_print(FILE *out, json_object *value, const char *path)
{
	const size_t length = strcspn(path, ".,");

	if (json_object_is_type(value, json_type_array)) {
		for (size_t i = 0; i < reply_count(value); i++) {
			(void)fputs(i ? " " : "", out);
			path_print(out, json_object_array_get_idx(value, i), path);
		}
	} else if (path[length] == ',') {
		path_print(out, member_of(value, path, length), "");
		(void)fputc(',', out);
		path_print(out, value, path + length + 1);
	} else if (path[0]) {
		path_print(out, member_of(value, path, length),
			   path + length + (path[length] == '.'));
	} else if (value && !json_object_is_type(value, json_type_object)) {
		tool_text_show(out, json_object_get_string(value));
	}
}

/* ---- Entry points ---- */

static int exit_status_of(json_object *r)
{
	if (!reply_bool(r, "corosync.connected"))
		return TOOL_COROSYNC;
	return reply_bool(r, "corosync.quorate") ? TOOL_OK : TOOL_NO;
}

int tool_status_get(const char *reply, const char *const *keys, unsigned count, FILE *out)
{
	json_object *r = reply_parse(reply);
	int code;

	if (!r)
		return -EBADMSG;
	for (unsigned i = 0; i < count; i++) {
		path_print(out, r, keys[i]);
		(void)fputc('\n', out);
	}
	code = exit_status_of(r);
	(void)json_object_put(r);
	return code;
}

int tool_status_show(const char *reply, const struct screen *screen, bool detail)
{
	json_object *r = reply_parse(reply);
	int code;

	if (!r)
		return -EBADMSG;
	if (screen) {
		show_verdict(screen, r);
		show_problems(screen, reply_get(r, "problems"));
		show_nodes(screen, r);
		show_power_proofs(screen, r, /* can */ true);
		show_power_proofs(screen, r, /* can */ false);
		show_fencing_order(screen, r);
		show_losses(screen, reply_get(r, "if_lost"));
		show_proofs(screen, r);
	}
	if (screen && detail) {
		(void)fputc('\n', screen->out);
		json_object_object_foreach(r, key, value)
		{
			if (!is_left_out(key))
				show_member(screen->out, key, value);
		}
	}
	code = exit_status_of(r);
	(void)json_object_put(r);
	return code;
}
