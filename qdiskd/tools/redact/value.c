/* SPDX-License-Identifier: BSD-3-Clause */
/* Decides how much of a configured value remains, and records the rest; see redact.h. */
#include <string.h>

#include "qd_format.h"
#include "redact.h"

#define RECORDED_BYTES	512u /* this exceeds the length of any host name */
#define VALUE_BYTES_MIN 4u
#define WORD_BYTES_MIN	6u
#define WORD_SEPARATORS " \t\n=:\"'"

const char *redact_xml_escape(char c)
{
	static const char *const references[UINT8_MAX + 1] = {
		['&'] = "&amp;", ['<'] = "&lt;",   ['>'] = "&gt;",   ['"'] = "&quot;",
		['\t'] = "&#9;", ['\n'] = "&#10;", ['\r'] = "&#13;",
	};

	return references[(uint8_t)c];
}

/* Messages are filtered line by line, so record each line that begins in the identifying bytes. */
static void record_lines(FILE *secrets, enum record_kind kind, const char *text)
{
	for (size_t at = 0, size; at < strnlen(text, REDACT_MATCH_BYTES); at += size + 1) {
		size = strcspn(text + at, "\n");

		/* main() checks the stream. */
		(void)fprintf(secrets, "%c%.*s\n", (char)kind, (int)size, text + at);
	}
}

void redact_record_node(FILE *secrets, const char *name)
{
	(void)fprintf(secrets, "%c%.*s\n", RECORD_NODE, (int)strcspn(name, "\n"), name);
	(void)fprintf(secrets, "%c%.*s\n", RECORD_NODE, (int)strcspn(name, ".\n"), name);
}

/* Record the start of the text as it is, with backslash escapes, and with the escapes of XML. */
static void record(FILE *secrets, enum record_kind kind, const char *text, size_t size)
{
	char plain[RECORDED_BYTES + 1] = "", quoted[sizeof(plain)] = "", xml[sizeof(plain)] = "";

	for (size_t i = 0; i < size && i < RECORDED_BYTES; i++) {
		const char c[] = { text[i], '\0' };
		const char *reference = redact_xml_escape(text[i]);

		plain[i] = text[i];
		qd_text_add(quoted, sizeof(quoted), "%s%s", strpbrk(c, "\"\\") ? "\\" : "", c);
		qd_text_add(xml, sizeof(xml), "%s", reference ? reference : c);
	}
	record_lines(secrets, kind, plain);
	record_lines(secrets, kind, quoted);
	record_lines(secrets, kind, xml);
}

static void record_words(FILE *secrets, enum record_kind kind, const char *text)
{
	while (*text) {
		const size_t size = strcspn(text, WORD_SEPARATORS);

		if (size >= WORD_BYTES_MIN)
			record(secrets, kind, text, size);
		text += size + strspn(text + size, WORD_SEPARATORS);
	}
}

static bool is_password(const char *name)
{
	static struct pattern password = {
		.source = "passw|secret|community|credential|(^|[._])key$",
		.ignores_case = true,
	};

	return pattern_matches(&password, name);
}

/*
 * Values such as "1" and "true" would match most log lines, so only passwords may be that short.
 * User names are often words such as "fence" or "root", so they remain in messages too.
 */
static bool cuts_messages(const char *name, const char *value)
{
	static struct pattern user = { .source = "user username login", .is_list = true };
	static struct pattern boolean = { .source = "true false", .is_list = true };

	if (pattern_matches(&user, name))
		return false;
	if (is_password(name))
		return true;
	return strlen(value) >= VALUE_BYTES_MIN && !pattern_matches(&boolean, value);
}

struct remainder redact_secret(FILE *secrets, const char *name, const char *value)
{
	if (cuts_messages(name, value)) {
		const enum record_kind kind = is_password(name) ? RECORD_PASSWORD : RECORD_VALUE;

		record(secrets, kind, value, strlen(value));
		record_words(secrets, kind, value);
	}
	return (struct remainder){ .is_cut = true };
}

struct remainder redact_value(FILE *secrets, const char *name, const char *value,
			      struct pattern *allowed)
{
	/* A URL can contain a password under any name. */
	static struct pattern url = { .source = ":.*@|://" };

	if (!pattern_matches(allowed, name) || pattern_matches(&url, value))
		return redact_secret(secrets, name, value);
	return (struct remainder){ .size = strlen(value) };
}

struct remainder redact_command(FILE *secrets, const char *command)
{
	static struct pattern only_program = { .source = "^[A-Za-z0-9/._+-]*$" };
	static struct pattern program = { .source = "^[A-Za-z0-9/._+-]+ " };
	struct remainder kept = { .is_cut = true };
	regmatch_t match;

	if (pattern_matches(&only_program, command))
		return (struct remainder){ .size = strlen(command) };
	if (pattern_find(&program, command, &match))
		kept.size = (size_t)match.rm_eo;
	redact_secret(secrets, "", command + kept.size);
	return kept;
}
