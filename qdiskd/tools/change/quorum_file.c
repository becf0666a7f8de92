/* SPDX-License-Identifier: BSD-3-Clause */
/* Read and edit corosync.conf; see quorum_file.h. */
#include "quorum_file.h"

#include <errno.h>
#include <fnmatch.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "io/config/corosync_syntax.h"

/* Reads a file line by line. */
struct walk {
	FILE *in;
	char *text; /* the current line as it is in the file, with its newline */
	size_t text_size;
	char *parsed; /* the copy that `line` points into */
	struct corosync_parser line;
	int error;
	const char *reason; /* for the error -EINVAL */
};

/* Take the result of the parser. Returns false if it is an error. */
static bool walk_accept(struct walk *w, const char *reason)
{
	w->reason = reason;
	w->error = reason ? -EINVAL : 0;
	return !reason;
}

/* Advance to the next line. Returns false at the end of the file or after an error. */
static bool walk_next(struct walk *w)
{
	const ssize_t length = getline(&w->text, &w->text_size, w->in);

	if (length < 0) {
		if (feof(w->in))
			/* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): walk_done() frees it */
			(void)walk_accept(w, corosync_parse_end(&w->line));
		else
			w->error = -EIO;
		return false;
	}
	free(w->parsed);
	w->parsed = strndup(w->text, strcspn(w->text, "\n"));
	if (!w->parsed) {
		w->error = -ENOMEM;
		return false;
	}
	if (!walk_accept(w, corosync_parse_line(&w->line, w->parsed)))
		return false;
	return strlen(w->text) == (size_t)length || walk_accept(w, "the line contains a zero byte");
}

/* Release the walk and return its result. */
static int walk_done(struct walk *w)
{
	free(w->text);
	free(w->parsed);
	return w->error;
}

static bool walk_is_at(const struct walk *w, enum corosync_line_kind kind, const char *key)
{
	return w->line.kind == kind && strcmp(w->line.key, key) == 0;
}

/* Is the current line this key, or part of the section with this name? */
static bool walk_is_within(const struct walk *w, const char *name)
{
	const size_t length = strlen(name);

	return strncmp(w->line.key, name, length) == 0 &&
	       (w->line.key[length] == '\0' || w->line.key[length] == '.');
}

int quorum_file_get(FILE *in, const char *key, FILE *out)
{
	struct walk w = { .in = in };

	while (walk_next(&w)) {
		if (walk_is_at(&w, COROSYNC_LINE_VALUE, key))
			fprintf(out, "%s\n", w.line.value);
	}
	return walk_done(&w);
}

/* One section of the nodelist. All zero is the state before the first. */
struct node {
	unsigned position; /* from 1 */
	char name[QD_NODE_NAME_LEN], address[QD_NODE_NAME_LEN], id[16];
	unsigned link; /* the number of the link that has `address` */
	uint32_t votes;
};

/* Take a value in a node's section. The last one counts, and the address of the lowest link. */
static void node_take(const struct walk *w, struct node *node)
{
	char key[COROSYNC_KEY_LEN];

	if (walk_is_at(w, COROSYNC_LINE_VALUE, "nodelist.node.name"))
		(void)snprintf(node->name, sizeof(node->name), "%s", w->line.value);
	else if (walk_is_at(w, COROSYNC_LINE_VALUE, "nodelist.node.nodeid"))
		(void)snprintf(node->id, sizeof(node->id), "%s", w->line.value);
	else if (walk_is_at(w, COROSYNC_LINE_VALUE, "nodelist.node.quorum_votes"))
		node->votes = (uint32_t)strtoul(w->line.value, NULL, 10);
	for (unsigned link = 0; link < QD_LINKS_MAX && link <= node->link; link++) {
		(void)snprintf(key, sizeof(key), "nodelist.node.ring%u_addr", link);
		if (!walk_is_at(w, COROSYNC_LINE_VALUE, key))
			continue;
		(void)snprintf(node->address, sizeof(node->address), "%s", w->line.value);
		node->link = link;
	}
}

/*
 * Advance to the end of the next node's section, and return as walk_next(). corosync numbers the
 * nodes of each nodelist section from 0, so a node in a second one would overwrite the first node.
 */
static bool walk_next_node(struct walk *w, struct node *node)
{
	bool is_renumbered = false;

	while (walk_next(w)) {
		if (walk_is_at(w, COROSYNC_LINE_BEGIN, "nodelist")) {
			is_renumbered = node->position > 0;
		} else if (walk_is_at(w, COROSYNC_LINE_BEGIN, "nodelist.node")) {
			if (is_renumbered)
				return walk_accept(
					w, "this node is in a second nodelist section, so corosync "
					   "merges it with the first node; use one such section");
			*node = (struct node){ .position = node->position + 1,
					       .link = QD_LINKS_MAX,
					       .votes = 1 };
		} else if (walk_is_at(w, COROSYNC_LINE_END, "nodelist.node")) {
			if (!node->name[0])
				memcpy(node->name, node->address, sizeof(node->name));
			return true;
		} else if (walk_is_within(w, "nodelist.node")) {
			node_take(w, node);
		}
	}
	return false;
}

int quorum_file_nodes(FILE *in, FILE *out)
{
	struct walk w = { .in = in };
	struct node node = { 0 };

	while (walk_next_node(&w, &node)) {
		if (node.address[0])
			fprintf(out, "%s %s %s\n", node.name, node.address, node.id);
	}
	return walk_done(&w);
}

static void trial_node_begin(unsigned node_id, const char *host, FILE *out)
{
	fprintf(out, "node {\nnodeid: %u\nring0_addr: 127.0.0.%u\n", node_id, node_id);
	if (node_id == 1)
		fprintf(out, "name: %s\n", host);
	else
		fprintf(out, "name: trial-node-%u\n", node_id);
}

int quorum_file_trial(FILE *in, const char *host, FILE *out)
{
	struct walk w = { .in = in };
	unsigned node_id = 0;

	fputs("totem {\nversion: 2\ncluster_name: trial\n}\n"
	      "logging {\nto_stderr: yes\nto_syslog: no\nblackbox: off\ntimestamp: off\n"
	      "logfile_priority: error\nsyslog_priority: error\n}\n"
	      "system {\nsched_rr: no\nmove_to_root_cgroup: no\nstate_dir: /run\n"
	      "allow_knet_handle_fallback: yes\n}\n"
	      "resources {\nwatchdog_device: off\n}\n",
	      out);
	while (walk_next(&w)) {
		if (walk_is_at(&w, COROSYNC_LINE_BEGIN, "nodelist.node"))
			trial_node_begin(++node_id, host, out);
		else if (walk_is_within(&w, "quorum") || strcmp(w.line.key, "nodelist") == 0 ||
			 walk_is_at(&w, COROSYNC_LINE_VALUE, "nodelist.node.quorum_votes") ||
			 walk_is_at(&w, COROSYNC_LINE_END, "nodelist.node"))
			fputs(w.text, out);
	}
	return walk_done(&w);
}

int quorum_file_list(FILE *in, FILE *out)
{
	struct walk w = { .in = in };

	while (walk_next(&w)) {
		if (w.line.kind == COROSYNC_LINE_VALUE)
			fprintf(out, "%s=%s\n", w.line.key, w.line.value);
	}
	return walk_done(&w);
}

/* ---- Changing one value ---- */

static struct walk walk_from_start(FILE *in)
{
	(void)fseek(in, 0, SEEK_SET); /* fails only for a pipe */
	return (struct walk){ .in = in };
}

int quorum_file_value(FILE *in, const char *key, char *ret_value, size_t size)
{
	struct walk w = walk_from_start(in);

	while (walk_next(&w)) {
		if (walk_is_at(&w, COROSYNC_LINE_VALUE, key))
			(void)snprintf(ret_value, size, "%s", w.line.value);
	}
	return walk_done(&w);
}

/* Where a key belongs in a file. */
struct place {
	/* The line of the key, or else the line before which it is added: the first subsection or the
	 * end of its innermost existing section. 0 if there is no such section. */
	unsigned line;
	size_t known;	 /* the length of the part of the key that the file already has */
	char indent[16]; /* one level of the file's indentation */
};

/* If the key could be added before the current line, return the length of the section's name. */
static size_t section_length(const struct walk *w, const char *key)
{
	const bool begins = w->line.kind == COROSYNC_LINE_BEGIN;
	const size_t length = begins ? w->line.key_length[w->line.depth - 1] : strlen(w->line.key);

	if (strncmp(key, w->line.key, length) != 0 || key[length] != '.')
		return 0;
	if (begins)
		return strchr(key + length + 1, '.') ? 0 : length;
	return w->line.kind == COROSYNC_LINE_END ? length : 0;
}

static struct place place_find(FILE *in, const char *key)
{
	struct walk w = walk_from_start(in);
	struct place place = { .indent = "\t" };

	for (unsigned line = 1; walk_next(&w); line++) {
		const size_t known = walk_is_at(&w, COROSYNC_LINE_VALUE, key)
					     ? strlen(key)
					     : section_length(&w, key);

		if (walk_is_at(&w, COROSYNC_LINE_VALUE, "quorum.provider"))
			(void)snprintf(place.indent, sizeof(place.indent), "%.*s",
				       (int)strspn(w.text, " \t"), w.text);
		if (known > place.known) {
			place.known = known;
			place.line = line;
		}
	}
	(void)walk_done(&w); /* the caller's own walk reports any error */
	return place;
}

static void indent_write(const struct place *place, unsigned depth, FILE *out)
{
	for (unsigned i = 0; i < depth; i++)
		fputs(place->indent, out);
}

/* Write a new value. Each part of `name` that is followed by a dot becomes a new section. */
static void value_add(const struct place *place, unsigned depth, const char *name,
		      const char *value, FILE *out)
{
	unsigned inner = depth;

	for (const char *dot = strchr(name, '.'); dot; dot = strchr(name, '.')) {
		indent_write(place, inner++, out);
		fprintf(out, "%.*s {\n", (int)(dot - name), name);
		name = dot + 1;
	}
	indent_write(place, inner, out);
	fprintf(out, "%s: %s\n", name, value);
	while (inner > depth) {
		indent_write(place, --inner, out);
		fputs("}\n", out);
	}
}

static int value_set(FILE *in, const char *key, const char *value, FILE *out)
{
	const struct place place = place_find(in, key);
	struct walk w = walk_from_start(in);
	int error;

	for (unsigned line = 1, depth = 0; walk_next(&w); line++, depth = w.line.depth) {
		const bool gets_value = line == place.line && value[0];

		if (gets_value && walk_is_at(&w, COROSYNC_LINE_VALUE, key))
			fprintf(out, "%.*s: %s\n", (int)strcspn(w.text, ":"), w.text, value);
		else if (gets_value)
			value_add(&place, depth, key + place.known + 1, value, out);
		if (!walk_is_within(&w, key))
			fputs(w.text, out);
	}
	error = walk_done(&w);
	return error == 0 && place.line == 0 ? -ENODATA : error;
}

/* ---- The nodelist ---- */

int quorum_file_nodelist(FILE *in, struct qd_cs_config *cs)
{
	struct walk w = walk_from_start(in);
	struct node node = { 0 };

	memset(cs->node, 0, sizeof(cs->node));
	cs->node_count = 0;
	while (walk_next_node(&w, &node) && cs->node_count < QD_NODE_MAX) {
		typeof(cs->node[0]) *to = &cs->node[cs->node_count++];

		to->node_id = (uint32_t)strtoul(node.id, NULL, 10);
		to->votes = node.votes;
		(void)snprintf(to->name, sizeof(to->name), "%s", node.name);
	}
	return walk_done(&w);
}

/* Find the position of a node in the nodelist, counting from 1; it is 0 if the node is not listed. */
static int node_position(FILE *in, uint32_t node_id, unsigned *ret_position)
{
	struct walk w = walk_from_start(in);
	struct node node = { 0 };

	*ret_position = 0;
	while (walk_next_node(&w, &node)) {
		if (node.id[0] && strtoul(node.id, NULL, 10) == node_id)
			*ret_position = node.position;
	}
	return walk_done(&w);
}

static int node_remove(FILE *in, uint32_t node_id, FILE *out)
{
	unsigned position, count = 0;
	const int error = node_position(in, node_id, &position);
	struct walk w = walk_from_start(in);

	if (error != 0)
		return error;
	while (walk_next(&w)) {
		count += walk_is_at(&w, COROSYNC_LINE_BEGIN, "nodelist.node");
		if (!position || count != position || !walk_is_within(&w, "nodelist.node"))
			fputs(w.text, out);
	}
	return walk_done(&w);
}

void quorum_file_explain(FILE *in, char *ret_text, size_t size)
{
	struct walk w = walk_from_start(in);
	struct node node = { 0 };

	while (walk_next_node(&w, &node))
		continue;
	(void)snprintf(ret_text, size, "line %u: %s", w.line.line,
		       w.reason ? w.reason : "the file has changed");
	(void)walk_done(&w);
}

/* corosync.conf has no quoting, and any line with a '{' begins a section. */
static bool fits_on_line(const char *key, const char *value)
{
	return fnmatch("*[!A-Za-z0-9_.-]*", key, 0) != 0 && fnmatch("*.", key, 0) != 0 &&
	       !strstr(key, "..") && !strpbrk(value, "\n\r{");
}

int quorum_file_edit(FILE *in, char *edit, FILE *out)
{
	const char *key = strsep(&edit, "=");

	if (!edit)
		return -ENODATA;
	if (!fits_on_line(key, edit))
		return -EILSEQ;
	if (strcmp(key, "remove-node") == 0)
		return node_remove(in, (uint32_t)strtoul(edit, NULL, 10), out);
	return value_set(in, key, edit, out);
}
