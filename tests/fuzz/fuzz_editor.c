/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fuzzes the editor of corosync.conf. After an edit that it accepts, the file must be readable, the
 * key must have the new value, all other keys must be unchanged, and the same edit must change
 * nothing more.
 *
 * The input consists of the edit, a NUL, and the file.
 */
#include "fuzz.h"

#include <stdlib.h>
#include <string.h>

#include "tools/change/quorum_file.h"

#define EDIT_BYTES 128u
#define PARTS_MAX  8u /* of a key; the reader rejects a file that is nested twice as deep */

/* Make an edit, or without one list the keys. Return the output, or NULL after an error. */
static char *run(char *file, const char *edit)
{
	char copy[EDIT_BYTES], *text = NULL;
	size_t size;
	FILE *in = fmemopen(file, strlen(file), "r"), *out = open_memstream(&text, &size);
	int error;

	MUST(in && out);
	(void)snprintf(copy, sizeof(copy), "%s", edit ? edit : "");
	error = edit ? quorum_file_edit(in, copy, out) : quorum_file_list(in, out);
	MUST(fclose(in) == 0 && fclose(out) == 0);
	if (error == 0)
		return text;
	free(text);
	return NULL;
}

/* Remove the lines of a key, or of the keys in a section, from a list. Return their number. */
static unsigned keys_drop(char *list, const char *key)
{
	const size_t length = strlen(key);
	unsigned count = 0;

	for (char *line = list; *line;) {
		char *next = strchr(line, '\n') + 1;

		if (strncmp(line, key, length) == 0 &&
		    (line[length] == '=' || line[length] == '.')) {
			memmove(line, next, strlen(next) + 1);
			count++;
		} else {
			line = next;
		}
	}
	return count;
}

static void value_check(char *file, const char *key, const char *value)
{
	FILE *in = fmemopen(file, strlen(file), "r");
	char found[EDIT_BYTES] = "";
	const char *rest;

	MUST(in && quorum_file_value(in, key, found, sizeof(found)) == 0 && fclose(in) == 0);
	value += strspn(value, " \t");
	MUST(strncmp(value, found, strlen(found)) == 0);
	rest = value + strlen(found);
	MUST(rest[strspn(rest, " \t")] == '\0');
}

static void result_check(char *old_list, char *new, const char *edit)
{
	const char *value = strchr(edit, '=') + 1;
	char *key = strndup(edit, (size_t)(value - 1 - edit));
	char *new_list = run(new, NULL), *again = NULL;

	MUST(key && new_list);
	if (strcmp(key, "remove-node") == 0) {
		MUST(keys_drop(new_list, "nodelist.node") <= keys_drop(old_list, "nodelist.node"));
	} else {
		(void)keys_drop(old_list, key);
		MUST(keys_drop(new_list, key) == (value[0] ? 1u : 0u));
		value_check(new, key, value);
		again = run(new, edit);
		MUST(again ? strcmp(again, new) == 0 : !value[0]);
	}
	MUST(strcmp(old_list, new_list) == 0);
	free(again);
	free(new_list);
	free(key);
}

/* The other readers must agree with quorum_file_list() on whether the file is readable. */
static void readers_check(char *file, bool is_readable)
{
	static struct qd_cs_config cs; /* large */
	char *trial = NULL;
	size_t size;
	FILE *in = fmemopen(file, strlen(file), "r"), *out = open_memstream(&trial, &size);

	MUST(in && out);
	MUST((quorum_file_trial(in, "host", out) == 0) == is_readable);
	MUST(quorum_file_nodelist(in, &cs) == 0 || !is_readable);
	MUST(cs.node_count <= QD_NODE_MAX);
	rewind(in);
	MUST((quorum_file_nodes(in, out) == 0) == is_readable);
	MUST(fclose(in) == 0 && fclose(out) == 0);
	free(trial);
}

static unsigned parts_count(const char *edit)
{
	unsigned count = 1;

	for (; *edit && *edit != '='; edit++)
		count += *edit == '.';
	return count;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct fuzz f = { data, size };
	char *edit = fuzz_text(&f), *old = edit + strlen(edit) + (strlen(edit) < size);
	char *list = run(old, NULL), *new = NULL;

	readers_check(old, list != NULL);
	if (strlen(edit) < EDIT_BYTES && parts_count(edit) <= PARTS_MAX)
		new = run(old, edit);
	MUST(list || !new);
	if (new)
		result_check(list, new, edit);
	free(new);
	free(list);
	free(edit);
	return 0;
}
