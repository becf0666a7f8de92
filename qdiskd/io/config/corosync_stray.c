/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Find the keys and sections of corosync.conf that are meant for qdisk, but that nothing would read.
 * corosync accepts any name anywhere, so it never reports them.
 */

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "internal.h"

#define DEVICE	    "quorum.device"
#define DEVICE_KEYS "model votes timeout sync_timeout"
#define QUORUM_KEYS "provider expected_votes two_node wait_for_all"
#define TOTEM_KEYS  "token consensus cluster_name"
/* The settings of a heuristic, without the "_NAME" that follows them. */
#define HEURISTIC_KEYS "exec score interval tko timeout"

static bool is_one_of(const char *name, const char *words)
{
	return qd_text_is_one_of(name, strlen(name), words);
}

/* Return the part of `key` after the name of this section and its dot, or NULL if it is elsewhere. */
static const char *below(const char *key, const char *section)
{
	const size_t length = strlen(section);

	return strncmp(key, section, length) == 0 && key[length] == '.' ? key + length + 1 : NULL;
}

/* Copy the last part of a key, spelled as our names are: in lower case and with underscores. */
static void last_name(const char *key, char ret_name[COROSYNC_KEY_LEN])
{
	const char *dot = strrchr(key, '.');

	(void)snprintf(ret_name, COROSYNC_KEY_LEN, "%s", dot ? dot + 1 : key);
	for (char *c = ret_name; *c; c++)
		*c = (char)(*c == '-' ? '_' : tolower((unsigned char)*c));
}

/* Return the section in which a key with this name belongs, or NULL if there is none. */
static const char *section_of_key(const char *name)
{
	const size_t word = strcspn(name, "_");

	if (is_one_of(name, DEVICE_KEYS))
		return DEVICE;
	if (setting_is_disk_key(name))
		return DEVICE ".qdisk";
	if (strcmp(name, "mode") == 0 ||
	    (name[word] && qd_text_is_one_of(name, word, HEURISTIC_KEYS)))
		return DEVICE ".heuristics";
	if (is_one_of(name, QUORUM_KEYS))
		return "quorum";
	return is_one_of(name, TOTEM_KEYS) ? "totem" : NULL;
}

/* Return the section that is probably meant by one with this name, or NULL. */
static const char *section_meant(const char *name)
{
	if (strncmp(name, "heur", 4) == 0)
		return DEVICE ".heuristics";
	return is_one_of(name, "qdisk qdiskd quorumd") ? DEVICE ".qdisk" : NULL;
}

static bool section_is_stray(const char *key, const char *name, char *ret_text, size_t size)
{
	const char *meant = section_meant(name);
	/* Anything after a blank may be the value of a key, and thus a password. */
	const int shown = (int)strcspn(key, " \t");

	if (meant && strcmp(key, meant) != 0)
		(void)snprintf(ret_text, size, "%.*s: there is no such section; use %s instead",
			       shown, key, meant);
	else if (!meant && below(key, DEVICE))
		(void)snprintf(
			ret_text, size,
			"%.*s: there is no such section; remove it, or move its keys to " DEVICE
			".qdisk or " DEVICE ".heuristics",
			shown, key);
	else
		return false;
	return true;
}

/* Return true if qdisk or corosync reads this key, or the reader of its section has better advice. */
static bool key_is_in_place(const char *key, const char *name, const char *home)
{
	const char *in_device = below(key, DEVICE),
		   *in_heuristics = below(key, DEVICE ".heuristics");

	if (in_heuristics)
		return !home || strcmp(home, DEVICE ".heuristics") == 0 ||
		       qd_text_is_one_of(in_heuristics, strcspn(in_heuristics, "_"),
					 HEURISTIC_KEYS);
	if (below(key, DEVICE ".qdisk"))
		return !home || strcmp(home, DEVICE ".qdisk") == 0;
	if (in_device)
		return strcmp(in_device, name) == 0 && is_one_of(name, DEVICE_KEYS);

	/* Elsewhere, only the quorum section is searched, and only for keys of the device. */
	if (!below(key, "quorum") || strcmp(key, "quorum.votes") == 0)
		return true;
	return !home || strncmp(home, DEVICE, strlen(DEVICE)) != 0;
}

static bool key_is_stray(const char *key, const char *name, char *ret_text, size_t size)
{
	const char *home = section_of_key(name);

	if (key_is_in_place(key, name, home))
		return false;
	if (home)
		(void)snprintf(ret_text, size, "%s: there is no such key; set %s.%s instead", key,
			       home, name);
	else
		(void)snprintf(
			ret_text, size,
			"%s: there is no such key, so remove it or correct its name; expected: " DEVICE_KEYS
			", or a key in " DEVICE ".qdisk or " DEVICE ".heuristics",
			key);
	return true;
}

bool clusterconf_corosync_stray(const struct corosync_parser *parser, char *ret_text, size_t size)
{
	char name[COROSYNC_KEY_LEN];

	last_name(parser->key, name);
	if (parser->kind == COROSYNC_LINE_BEGIN)
		return section_is_stray(parser->key, name, ret_text, size);
	return parser->kind == COROSYNC_LINE_VALUE &&
	       key_is_stray(parser->key, name, ret_text, size);
}
