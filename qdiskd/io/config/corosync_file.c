/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Reader for the qdisk settings in corosync.conf. It converts them into the same tree as for
 * cluster.conf, so that a setting means the same in both files. attributes.c applies the two
 * differences: in corosync.conf a time needs a unit, and CMAN's obsolete attributes are unknown.
 *
 * The settings are read from the file and not from corosync's cmap, because members of the group
 * haclient can write to cmap, and heuristics run as root. Keys are named as in cmap.
 */

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "corosync_line.h"
#include "internal.h"

#define KEY_LEN	    256
#define KEYS_MAX    256u
#define QDISK	    "quorum.device.qdisk."
#define VOTES	    "quorum.device.votes"
#define HEURISTICS  "quorum.device.heuristics."
#define LOGGING	    "logging."
#define SUBSYS	    "logging.logger_subsys."
#define OUR_LOGGING SUBSYS "QDISKD."

struct pair {
	char key[KEY_LEN];
	const char *value;
	uint32_t line;
};

struct reading {
	struct clusterconf *cc;
	char section[KEY_LEN]; /* key prefix of the current section, such as "quorum.device." */
	const char *cluster;
	uint32_t line, count;
	struct pair pair[KEYS_MAX];
	unsigned attribute_count, element_count;
	struct clusterconf_attribute attribute[KEYS_MAX + 8];
	struct clusterconf_element element[QD_HEURISTICS_MAX + 4];
};

/* Return the rest of the key after `prefix`, or NULL if it does not start with it. */
static const char *after_prefix(const char *key, const char *prefix)
{
	size_t length = strlen(prefix);

	return strncmp(key, prefix, length) == 0 ? key + length : NULL;
}

/* ---- The file ---- */

/* Strip leading and trailing white space, in place. */
static char *trim(char *text)
{
	size_t size;

	text += strspn(text, " \t\r");
	for (size = strlen(text); size && strchr(" \t\r", text[size - 1]);)
		text[--size] = '\0';
	return text;
}

struct corosync_line corosync_line_parse(char *text)
{
	char *line = trim(text), *brace = strchr(line, '{'), *colon = strchr(line, ':');

	if (line[0] == '#')
		return (struct corosync_line){ .kind = COROSYNC_LINE_OTHER,
					       .comment = trim(line + 1) };
	if (brace) {
		*brace = '\0';
		return (struct corosync_line){ .kind = COROSYNC_LINE_BEGIN, .name = trim(line) };
	}
	if (line[0] == '}')
		return (struct corosync_line){ .kind = COROSYNC_LINE_END };
	if (!colon)
		return (struct corosync_line){ .kind = COROSYNC_LINE_OTHER };
	*colon = '\0';
	return (struct corosync_line){ .kind = COROSYNC_LINE_VALUE,
				       .name = trim(line),
				       .value = trim(colon + 1) };
}

/* Return true if qdisk uses this key of corosync.conf. */
static bool key_is_used(const char *key)
{
	if (strcmp(key, VOTES) == 0 || after_prefix(key, QDISK) || after_prefix(key, HEURISTICS))
		return true;
	if (!after_prefix(key, LOGGING))
		return false;

	/* The general logging keys apply to qdiskd, but those of other subsystems do not. */
	return !after_prefix(key, SUBSYS) || after_prefix(key, OUR_LOGGING);
}

/* Record a key and its value if qdisk uses the key. Returns false if the file was rejected. */
static bool pair_record(struct reading *r, const char *name, const char *value)
{
	struct pair *p = &r->pair[r->count];
	char key[KEY_LEN];

	if (snprintf(key, sizeof(key), "%s%s", r->section, name) >= (int)sizeof(key))
		return true; /* too long for any valid corosync key */
	if (strcmp(key, "totem.cluster_name") == 0)
		r->cluster = value;
	if (!key_is_used(key))
		return true;
	if (r->count == KEYS_MAX)
		return clusterconf_reject(
			r->cc, r->line,
			"%s exceeds the limit of %u quorum disk and logging keys; remove "
			"some keys",
			key, KEYS_MAX);
	memcpy(p->key, key, sizeof(key));
	p->value = value;
	p->line = r->line;
	r->count++;
	return true;
}

/*
 * Find the name of a logger_subsys section by looking ahead. cmap keys include that name, but the
 * "subsys:" line can be anywhere in the section.
 */
static void subsys_name(const char *rest, char ret_name[32])
{
	char text[KEY_LEN];

	(void)snprintf(ret_name, 32, "none");
	for (size_t length; *rest; rest += length + (rest[length] == '\n')) {
		struct corosync_line line;

		length = strcspn(rest, "\n");
		(void)snprintf(text, sizeof(text), "%.*s", (int)length, rest);
		line = corosync_line_parse(text);
		if (line.kind == COROSYNC_LINE_BEGIN || line.kind == COROSYNC_LINE_END)
			return;
		if (line.kind == COROSYNC_LINE_VALUE && strcmp(line.name, "subsys") == 0) {
			(void)snprintf(ret_name, 32, "%s", line.value);
			return;
		}
	}
}

static void section_begin(struct reading *r, const char *name, const char *rest)
{
	size_t used = strlen(r->section);
	char subsys[32];

	(void)snprintf(r->section + used, sizeof(r->section) - used, "%s.", name);
	if (strcmp(r->section, SUBSYS) != 0)
		return;
	subsys_name(rest, subsys);
	(void)snprintf(r->section, sizeof(r->section), SUBSYS "%s.", subsys);
}

static void section_end(struct reading *r)
{
	char *dot;

	if (after_prefix(r->section, SUBSYS))
		r->section[sizeof(SUBSYS) - 1] = '\0';
	if (r->section[0])
		r->section[strlen(r->section) - 1] = '\0';
	dot = strrchr(r->section, '.');
	r->section[dot ? dot + 1 - r->section : 0] = '\0';
}

static bool read_lines(struct reading *r, char *text)
{
	bool good = true;

	while (good && text) {
		const struct corosync_line line = corosync_line_parse(strsep(&text, "\n"));

		r->line++;
		if (line.kind == COROSYNC_LINE_BEGIN)
			section_begin(r, line.name, text ? text : "");
		else if (line.kind == COROSYNC_LINE_END)
			section_end(r);
		else if (line.kind == COROSYNC_LINE_VALUE)
			good = pair_record(r, line.name, line.value);
	}
	return good;
}

/* ---- The tree ---- */

static struct clusterconf_element *add_element(struct reading *r,
					       struct clusterconf_element *parent, const char *name,
					       const char *before, const char *after)
{
	struct clusterconf_element *e = &r->element[r->element_count++];

	*e = (struct clusterconf_element){
		.name = name, .key_before = before, .key_after = after, .parent = parent
	};
	if (parent && parent->last_child)
		parent->last_child->next = e;
	else if (parent)
		parent->children = e;
	if (parent)
		parent->last_child = e;
	return e;
}

/*
 * Prepend an attribute. Lookups return the first match, so the attribute that was added last wins.
 * Callers therefore add defaults first, and a repeated key has its last value, as in corosync.
 */
static void add_attribute(struct reading *r, struct clusterconf_element *e, const char *name,
			  const char *value)
{
	struct clusterconf_attribute *a = &r->attribute[r->attribute_count++];

	*a = (struct clusterconf_attribute){ .name = name, .value = value, .next = e->attributes };
	e->attributes = a;
}

/* Return the heuristic that exec_NAME has defined, or NULL. `name` is "_NAME". */
static struct clusterconf_element *find_heuristic(struct clusterconf_element *quorumd,
						  const char *name)
{
	struct clusterconf_element *e = quorumd->children;

	while (e && strcmp(e->key_after, name) != 0)
		e = e->next;
	return e;
}

/*
 * Handle one key of the heuristics section; `suffix` is the key without the section prefix. The
 * keys are sorted, so exec_NAME precedes the other keys of the same heuristic.
 */
static bool add_heuristic(struct reading *r, struct clusterconf_element *quorumd,
			  const struct pair *p, const char *suffix, bool *on)
{
	static const char *const names[] = { "score", "interval", "tko", "timeout" };
	const char *name = after_prefix(suffix, "exec");
	struct clusterconf_element *e;

	if (strcmp(suffix, "mode") == 0) {
		*on = strcmp(p->value, "off") != 0;
		return !*on || strcmp(p->value, "on") == 0 || strcmp(p->value, "sync") == 0 ||
		       clusterconf_reject(
			       r->cc, 0,
			       "%s: \"%.64s\" is invalid; expected: on, sync (same as on), off",
			       p->key, p->value);
	}
	if (name && name[0] == '_' && name[1]) {
		e = find_heuristic(quorumd, name);
		if (!e && r->element_count == sizeof(r->element) / sizeof(r->element[0]))
			return clusterconf_reject(r->cc, 0,
						  "%s: too many heuristics; the maximum is %u",
						  p->key, QD_HEURISTICS_MAX);
		add_attribute(r, e ? e : add_element(r, quorumd, "heuristic", HEURISTICS, name),
			      "program", p->value);
		return true;
	}
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		name = after_prefix(suffix, names[i]);
		e = name ? find_heuristic(quorumd, name) : NULL;
		if (!e)
			continue;
		add_attribute(r, e, names[i], p->value);
		return true;
	}
	return clusterconf_reject(r->cc, 0,
				  "%s: \"%.64s\" is invalid: there is no such key; expected: mode, "
				  "exec_NAME or, if exec_NAME is set, score_NAME, interval_NAME, "
				  "tko_NAME, timeout_NAME",
				  p->key, p->value);
}

static bool add_quorumd(struct reading *r, struct clusterconf_element *root)
{
	struct clusterconf_element *quorumd = add_element(r, root, "quorumd", QDISK, "");
	bool on = true, good = true;

	for (const struct pair *p = r->pair; good && p < r->pair + r->count; p++) {
		const char *name = after_prefix(p->key, QDISK),
			   *suffix = after_prefix(p->key, HEURISTICS);

		if (name && strcmp(name, "votes") == 0)
			return clusterconf_reject(
				r->cc, 0,
				"%s: \"%.64s\" is invalid: there is no such key; set " VOTES
				" instead",
				p->key, p->value);
		if (name || strcmp(p->key, VOTES) == 0)
			add_attribute(r, quorumd, name ? name : "votes", p->value);
		else if (suffix)
			good = add_heuristic(r, quorumd, p, suffix, &on);
	}
	if (!on)
		quorumd->children = NULL;
	return good;
}

/*
 * qdiskd inherits corosync's syslog settings, unless a logger_subsys section for QDISKD overrides
 * them. It does not use corosync's log file. "debug: trace" is treated as "on".
 */
static void add_logging(struct reading *r, struct clusterconf_element *root)
{
	struct clusterconf_element *logging = add_element(r, root, "logging", LOGGING, "");
	struct clusterconf_element *ours =
		add_element(r, logging, "logging_daemon", OUR_LOGGING, "");

	add_attribute(r, logging, "to_logfile", "no");
	add_attribute(r, logging, "syslog_facility", "daemon");
	add_attribute(r, ours, "name", "qdiskd");
	for (const struct pair *p = r->pair; p < r->pair + r->count; p++) {
		const char *name = after_prefix(p->key, OUR_LOGGING);
		const char *value = strcmp(p->value, "trace") == 0 ? "on" : p->value;

		if (name && strcmp(name, "subsys") != 0)
			add_attribute(r, ours, name, value);
		name = after_prefix(p->key, LOGGING);
		if (name && qd_text_is_one_of(name, strlen(name),
					      "to_syslog syslog_facility syslog_priority debug"))
			add_attribute(r, logging, name, value);
	}
}

static int compare(const void *a, const void *b)
{
	const struct pair *x = a, *y = b;
	int order = strcmp(x->key, y->key);

	return order ? order : (x->line > y->line) - (x->line < y->line);
}

int clusterconf_corosync_file(char *text, struct qd_config *ret, char *error, size_t error_size)
{
	struct clusterconf cc = { .file = CLUSTERCONF_COROSYNC_FILE,
				  .config = ret,
				  .error = error,
				  .error_size = error_size };
	static struct reading all, *const r = &all; /* large */
	struct clusterconf_element *root;
	bool good;

	all = (struct reading){ .cc = &cc, .cluster = "" };
	good = read_lines(r, text);
	qsort(r->pair, r->count, sizeof(r->pair[0]), compare);
	clusterconf_init(ret, CLUSTERCONF_COROSYNC_FILE);
	ret->corosync_conf_only = true;
	root = add_element(r, NULL, "cluster", "totem.", "");
	add_attribute(r, root, "name", r->cluster[0] ? r->cluster : "none");
	add_attribute(r, root, "config_version", "0");
	add_logging(r, root);
	good = good && add_quorumd(r, root) && clusterconf_schema(&cc, root) &&
	       clusterconf_cluster(&cc, root) && clusterconf_quorumd(&cc, root);
	if (!r->cluster[0])
		ret->cluster[0] = '\0';
	return good ? 0 : -EINVAL;
}
