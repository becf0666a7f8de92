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
#include <strings.h>

#include "corosync_syntax.h"
#include "internal.h"

#define KEYS_MAX    256u
#define LINE_BYTES  510u /* the longest line that corosync reads, without its newline */
#define QDISK	    "quorum.device.qdisk."
#define VOTES	    "quorum.device.votes"
#define HEURISTICS  "quorum.device.heuristics."
#define LOGGING	    "logging."
#define SUBSYS	    "logging.logger_subsys."
#define DAEMON	    LOGGING "logging_daemon."
#define OUR_LOGGING SUBSYS "QDISKD."

struct pair {
	char key[COROSYNC_KEY_LEN];
	const char *value;
	uint32_t order; /* of several pairs with one key, the one with the highest order counts */
};

/* A logger_subsys or logging_daemon section. Its keys are named after values within it. */
struct logger {
	const char *prefix; /* SUBSYS or DAEMON while such a section is open; otherwise NULL */
	const char *name, *subsys; /* the values of those keys, or NULL */
	uint32_t first;		   /* index of the section's first pair */
};

struct reading {
	struct clusterconf *cc;
	struct corosync_parser parser;
	struct logger logger;
	const char *cluster, *model;
	char stray[CLUSTERCONF_ERROR_LEN]; /* the error for the first stray key or section, or "" */
	uint32_t count;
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

/* Return true if the key is in a logging section that is meant for qdiskd, but misnamed. */
static bool is_misnamed_logging(const char *key)
{
	static const char subsys[] = OUR_LOGGING, daemon[] = DAEMON "qdiskd.";

	if (after_prefix(key, OUR_LOGGING))
		return false;
	return strncasecmp(key, subsys, strlen(subsys)) == 0 ||
	       strncasecmp(key, daemon, strlen(daemon)) == 0;
}

/* Return true if qdisk uses this key of corosync.conf. */
static bool key_is_used(const char *key)
{
	if (strcmp(key, VOTES) == 0 || after_prefix(key, QDISK) || after_prefix(key, HEURISTICS))
		return true;
	if (after_prefix(key, OUR_LOGGING) || is_misnamed_logging(key))
		return true;

	/* The general logging keys apply to qdiskd, but those of other subsystems do not. */
	return after_prefix(key, LOGGING) && !after_prefix(key, SUBSYS) &&
	       !after_prefix(key, DAEMON);
}

/* Record the current line's key and value. Returns false if the file was rejected. */
static bool pair_record(struct reading *r)
{
	const struct corosync_parser *line = &r->parser;
	struct pair *p = &r->pair[r->count];

	if (r->count == KEYS_MAX)
		return clusterconf_reject(
			r->cc, line->line,
			"%s exceeds the limit of %u quorum disk and logging keys; remove "
			"some keys",
			line->key, KEYS_MAX);
	memcpy(p->key, line->key, sizeof(p->key));
	p->value = line->value;
	p->order = line->line;
	r->count++;
	return true;
}

static bool value_take(struct reading *r)
{
	const char *key = r->parser.key, *value = r->parser.value;
	const char *in_logger = r->logger.prefix ? after_prefix(key, r->logger.prefix) : NULL;

	if (strcmp(key, "totem.cluster_name") == 0)
		r->cluster = value;
	else if (strcmp(key, "quorum.device.model") == 0)
		r->model = value;
	else if (in_logger && strcmp(in_logger, "subsys") == 0)
		r->logger.subsys = value;
	else if (in_logger && strcmp(key, DAEMON "name") == 0)
		r->logger.name = value;
	else if (in_logger || key_is_used(key))
		return pair_record(r);
	return true;
}

static void logger_begin(struct reading *r)
{
	if (strcmp(r->parser.key, LOGGING "logger_subsys") == 0)
		r->logger =
			(struct logger){ .prefix = SUBSYS, .name = "corosync", .first = r->count };
	else if (strcmp(r->parser.key, LOGGING "logging_daemon") == 0)
		r->logger = (struct logger){ .prefix = DAEMON, .first = r->count };
}

/* Return true if the current line closes the logger's section. */
static bool logger_is_at_end(const struct reading *r)
{
	const char *rest = r->logger.prefix ? after_prefix(r->logger.prefix, r->parser.key) : NULL;

	return rest && strcmp(rest, ".") == 0;
}

/* Give a pair of the logger's section the key that corosync gives it. */
static void logger_rename(const struct logger *l, struct pair *p)
{
	char key[COROSYNC_KEY_LEN] = "";

	if (strcmp(l->name, "corosync") != 0)
		qd_text_add(key, sizeof(key), DAEMON "%s.", l->name);
	else
		qd_text_add(key, sizeof(key), "%s", l->subsys ? SUBSYS : LOGGING);
	if (l->subsys)
		qd_text_add(key, sizeof(key), "%s.", l->subsys);
	qd_text_add(key, sizeof(key), "%s", p->key + strlen(l->prefix));
	memcpy(p->key, key, sizeof(key));
}

/* Keep the section's keys that qdisk uses. Only here does the first of repeated keys count. */
static bool logger_end(struct reading *r)
{
	const struct logger l = r->logger;
	const uint32_t end = r->count;

	if (!l.name || (!l.subsys && strcmp(l.prefix, SUBSYS) == 0))
		return clusterconf_reject(r->cc, r->parser.line,
					  "the section %s needs a key \"%s\"", r->parser.key,
					  l.name ? "subsys" : "name");
	r->logger.prefix = NULL;
	r->count = l.first;
	for (uint32_t i = l.first; i < end; i++) {
		struct pair p = r->pair[i];

		logger_rename(&l, &p);
		p.order = r->parser.line - (i - l.first);
		if (key_is_used(p.key))
			r->pair[r->count++] = p;
	}
	return true;
}

static bool line_take(struct reading *r, char *text)
{
	const bool is_too_long = strlen(text) > LINE_BYTES;
	const char *error = corosync_parse_line(&r->parser, text);

	if (is_too_long)
		return clusterconf_reject(
			r->cc, r->parser.line,
			"corosync accepts no line of more than %u bytes; shorten it", LINE_BYTES);
	if (error)
		return clusterconf_reject(r->cc, r->parser.line, "%s", error);
	if (!r->stray[0])
		(void)clusterconf_corosync_stray(&r->parser, r->stray, sizeof(r->stray));
	if (r->parser.kind == COROSYNC_LINE_VALUE)
		return value_take(r);
	if (r->parser.kind == COROSYNC_LINE_BEGIN)
		logger_begin(r);
	else if (r->parser.kind == COROSYNC_LINE_END && logger_is_at_end(r))
		return logger_end(r);
	return true;
}

static bool read_lines(struct reading *r, char *text)
{
	const char *error;

	while (text) {
		if (!line_take(r, strsep(&text, "\n")))
			return false;
	}
	error = corosync_parse_end(&r->parser);
	if (error)
		return clusterconf_reject(r->cc, 0, "%s", error);

	/* Another model of quorum device has keys of its own. The check of the model reports it. */
	if (r->stray[0] && (!r->model || strcmp(r->model, "qdisk") == 0))
		return clusterconf_reject(r->cc, 0, "%s", r->stray);
	return true;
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

		if (is_misnamed_logging(p->key))
			clusterconf_warn(r->cc, 0,
					 "%s is ignored; move it to a logger_subsys section with "
					 "\"subsys: QDISKD\"",
					 p->key);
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

	return order ? order : (x->order > y->order) - (x->order < y->order);
}

int clusterconf_corosync_file(char *text, struct qd_config *ret, char *error, size_t error_size)
{
	static struct reading all, *const r = &all; /* large */
	static struct clusterconf cc;		    /* `all` points to it */
	struct clusterconf_element *root;
	bool good;

	cc = (struct clusterconf){ .file = CLUSTERCONF_COROSYNC_FILE,
				   .config = ret,
				   .error = error,
				   .error_size = error_size };
	memset(r, 0, sizeof(*r)); /* a compound literal may be built on the stack */
	r->cc = &cc;
	r->cluster = "";
	if (!read_lines(r, text))
		return -EINVAL;
	qsort(r->pair, r->count, sizeof(r->pair[0]), compare);
	clusterconf_init(ret, CLUSTERCONF_COROSYNC_FILE);
	ret->corosync_conf_only = true;
	root = add_element(r, NULL, "cluster", "totem.", "");
	add_attribute(r, root, "name", r->cluster[0] ? r->cluster : "none");
	add_attribute(r, root, "config_version", "0");
	add_logging(r, root);
	good = add_quorumd(r, root) && clusterconf_schema(&cc, root) &&
	       clusterconf_cluster(&cc, root) && clusterconf_quorumd(&cc, root);
	if (!r->cluster[0])
		ret->cluster[0] = '\0';
	return good ? 0 : -EINVAL;
}
