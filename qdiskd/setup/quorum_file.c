/* SPDX-License-Identifier: BSD-3-Clause */
/* Read and edit corosync.conf; see quorum_file.h. */
#include "quorum_file.h"

#include <errno.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "config/corosync_line.h"

#define KEY_MAX	  256 /* bytes; corosync has the same limit */
#define DEPTH_MAX 16u

/* Reads a file line by line and tracks the enclosing sections. */
struct walk {
	FILE *in;
	char *text; /* the current line as it is in the file, with its newline */
	size_t text_size;
	char *parsed; /* the copy that `line` points into */
	struct corosync_line line;
	/* Full name of the key or section on this line; for other lines, the enclosing section. */
	char key[KEY_MAX];
	size_t key_length[DEPTH_MAX + 1]; /* length of the name of the section at each depth */
	unsigned depth;
	int error;
};

static int walk_track(struct walk *w)
{
	const size_t used = w->key_length[w->depth];

	w->key[used] = '\0';
	if (w->line.name && snprintf(w->key + used, KEY_MAX - used, "%s%s", used ? "." : "",
				     w->line.name) >= (int)(KEY_MAX - used))
		return -EINVAL;
	if (w->line.kind == COROSYNC_LINE_BEGIN) {
		if (w->depth == DEPTH_MAX)
			return -EINVAL;
		w->key_length[++w->depth] = strlen(w->key);
	} else if (w->line.kind == COROSYNC_LINE_END) {
		if (w->depth == 0)
			return -EINVAL;
		w->depth--;
	}
	return 0;
}

/* Advance to the next line. Returns false at the end of the file or after an error. */
static bool walk_next(struct walk *w)
{
	if (getline(&w->text, &w->text_size, w->in) < 0) {
		w->error = !feof(w->in) ? -EIO : w->depth ? -EINVAL : 0;
		return false;
	}
	free(w->parsed);
	w->parsed = strndup(w->text, strcspn(w->text, "\n"));
	if (!w->parsed) {
		w->error = -ENOMEM;
		return false;
	}
	w->line = corosync_line_parse(w->parsed);
	w->error = walk_track(w);
	return w->error == 0;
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
	return w->line.kind == kind && strcmp(w->key, key) == 0;
}

/* Is the current line this key, or part of the section with this name? */
static bool walk_is_within(const struct walk *w, const char *name)
{
	const size_t length = strlen(name);

	return strncmp(w->key, name, length) == 0 &&
	       (w->key[length] == '\0' || w->key[length] == '.');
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

/* Is the current line the address of a node's link, such as ring0_addr? */
static bool walk_is_at_address(const struct walk *w)
{
	char key[KEY_MAX];

	for (unsigned link = 0; link < QD_LINKS_MAX; link++) {
		(void)snprintf(key, sizeof(key), "nodelist.node.ring%u_addr", link);
		if (walk_is_at(w, COROSYNC_LINE_VALUE, key))
			return true;
	}
	return false;
}

int quorum_file_nodes(FILE *in, FILE *out)
{
	struct walk w = { .in = in };
	char name[QD_NODE_NAME_LEN] = "", address[QD_NODE_NAME_LEN] = "", id[16] = "";

	while (walk_next(&w)) {
		if (walk_is_at(&w, COROSYNC_LINE_BEGIN, "nodelist.node"))
			name[0] = address[0] = id[0] = '\0';
		else if (walk_is_at(&w, COROSYNC_LINE_VALUE, "nodelist.node.name"))
			(void)snprintf(name, sizeof(name), "%s", w.line.value);
		else if (walk_is_at(&w, COROSYNC_LINE_VALUE, "nodelist.node.nodeid"))
			(void)snprintf(id, sizeof(id), "%s", w.line.value);
		else if (!address[0] && walk_is_at_address(&w))
			(void)snprintf(address, sizeof(address), "%s", w.line.value);
		else if (address[0] && walk_is_at(&w, COROSYNC_LINE_END, "nodelist.node"))
			fprintf(out, "%s %s %s\n", name[0] ? name : address, address, id);
	}
	return walk_done(&w);
}

int quorum_file_comments(FILE *in, FILE *out)
{
	struct walk w = { .in = in };

	while (walk_next(&w)) {
		if (w.line.comment)
			fprintf(out, "%s\n", w.line.comment);
	}
	return walk_done(&w);
}

int quorum_file_add_node(FILE *in, const struct setup_node *node, FILE *out)
{
	struct walk w = { .in = in };
	bool added = false;
	int error;

	while (walk_next(&w)) {
		if (walk_is_at(&w, COROSYNC_LINE_VALUE, "quorum.votes") ||
		    walk_is_at(&w, COROSYNC_LINE_VALUE, "quorum.expected_votes") ||
		    walk_is_at(&w, COROSYNC_LINE_VALUE, "quorum.device.votes"))
			continue;
		if (!added && walk_is_at(&w, COROSYNC_LINE_END, "nodelist")) {
			generate_node_section(node, out);
			added = true;
		}
		fputs(w.text, out);
	}
	error = walk_done(&w);
	return error == 0 && !added ? -ENODATA : error;
}

int quorum_file_edit(FILE *in, char *const *remove, const char *section, const char *append,
		     FILE *out)
{
	struct walk w = { .in = in };
	bool appended = false;
	int error;

	while (walk_next(&w)) {
		bool keep = true;

		for (char *const *name = remove; *name; name++)
			keep = keep && !walk_is_within(&w, *name);
		if (!appended && walk_is_at(&w, COROSYNC_LINE_END, section)) {
			fputs(append, out);
			appended = true;
		}
		if (keep)
			fputs(w.text, out);
	}
	error = walk_done(&w);
	return error == 0 && !appended ? -ENODATA : error;
}

static void disk_test_node_begin(unsigned node_id, const char *host, FILE *out)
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
			disk_test_node_begin(++node_id, host, out);
		else if (walk_is_within(&w, "quorum") || strcmp(w.key, "nodelist") == 0 ||
			 walk_is_at(&w, COROSYNC_LINE_VALUE, "nodelist.node.quorum_votes") ||
			 walk_is_at(&w, COROSYNC_LINE_END, "nodelist.node"))
			fputs(w.text, out);
	}
	return walk_done(&w);
}
