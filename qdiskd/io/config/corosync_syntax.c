/* SPDX-License-Identifier: BSD-3-Clause */
/* The syntax of corosync.conf; see corosync_syntax.h. */
#include "corosync_syntax.h"

#include <stdio.h>
#include <string.h>

/*
 * Some versions of corosync also take the byte 0xA0 for a blank, and so cut a UTF-8 character that
 * ends in it. Here it is ordinary text, so a line that is indented with it is an error.
 */
#define BLANKS	       " \t"
#define KEY_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-/:"

/* Return the length of `text` without any of the characters in `set` at its end. */
static size_t length_without(const char *text, const char *set)
{
	size_t length = strlen(text);

	while (length && strchr(set, text[length - 1]))
		length--;
	return length;
}

static bool is_blank(const char *text)
{
	return text[strspn(text, BLANKS)] == '\0';
}

/* Append a name to that of the enclosing section. Colons at its end are not part of a name. */
static const char *key_extend(struct corosync_parser *p, const char *name)
{
	const size_t used = strlen(p->key), length = length_without(name, BLANKS ":");

	if (length == 0)
		return "a name is missing; write it on the same line, before the ':' or '{'";
	if (used + 1 + length >= sizeof(p->key))
		return "the name is too long, together with those of its sections";
	(void)snprintf(p->key + used, sizeof(p->key) - used, "%s%.*s", used ? "." : "", (int)length,
		       name); /* it fits */
	return NULL;
}

static const char *section_begin(struct corosync_parser *p, const char *name, const char *rest)
{
	const char *error = key_extend(p, name);

	if (!is_blank(rest))
		return "text follows a '{'; that character always begins a section, "
		       "so a value cannot contain it";
	if (error)
		return error;
	p->kind = COROSYNC_LINE_BEGIN;
	p->key_length[++p->depth] = (uint8_t)strlen(p->key);
	return NULL;
}

static const char *section_end(struct corosync_parser *p, const char *text)
{
	if (text[0] != '}' || !is_blank(text + 1))
		return "a '}' must be alone on its line";
	if (p->depth == 0)
		return "this '}' closes no section";
	p->kind = COROSYNC_LINE_END;
	p->depth--;
	return NULL;
}

static const char *value_parse(struct corosync_parser *p, const char *name, char *value)
{
	const char *error = key_extend(p, name);

	if (error)
		return error;
	if (p->key[strspn(p->key, KEY_CHARACTERS)])
		return "the name of this key or of its section has a character other than "
		       "ASCII letters, digits and \"._-/\"";
	value += strspn(value, BLANKS);
	value[length_without(value, BLANKS)] = '\0';
	p->kind = COROSYNC_LINE_VALUE;
	p->value = value;
	return NULL;
}

const char *corosync_parse_line(struct corosync_parser *p, char *text)
{
	const size_t length = strlen(text);
	char *rest;

	if (length && text[length - 1] == '\r')
		text[length - 1] = '\0';
	rest = text + strspn(text, BLANKS);
	p->line++;
	p->kind = COROSYNC_LINE_BLANK;
	p->key[p->key_length[p->depth]] = '\0';
	p->value = NULL;
	if (rest[0] == '\0' || rest[0] == '#')
		return NULL;

	/* The order matters: a '{' begins a section even after a ':', and a value may contain '}'. */
	if (strchr(rest, '{')) {
		const char *name = strsep(&rest, "{");

		return section_begin(p, name, rest);
	}
	if (strchr(rest, ':')) {
		const char *name = strsep(&rest, ":");

		return value_parse(p, name, rest);
	}
	if (strchr(rest, '}'))
		return section_end(p, rest);
	return "this line is not understood; expected: \"NAME: VALUE\", \"NAME {\" or \"}\"";
}

const char *corosync_parse_end(const struct corosync_parser *p)
{
	return p->depth ? "the file ends inside a section; a '}' is missing" : NULL;
}
