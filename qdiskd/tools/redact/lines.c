/* SPDX-License-Identifier: BSD-3-Clause */
/* The modes that filter lines: "keys", "text" and "journal"; see redact.h. */
#include <ctype.h>
#include <err.h>
#include <stdlib.h>
#include <string.h>

#include "redact.h"

/* Return the next line without its newline, or NULL at the end. The caller must free it. */
static char *line_read(FILE *file)
{
	char *line = NULL;
	size_t capacity = 0;

	if (getline(&line, &capacity, file) < 0) {
		if (!feof(file))
			err(1, "cannot read a line");
		free(line);
		return NULL;
	}
	line[strcspn(line, "\n")] = '\0';
	return line;
}

/* ---- corosync.conf ---- */

void redact_keys(FILE *secrets)
{
	static struct pattern node = {
		.source = "^nodelist[.]node[.]([0-9]+[.])?(name|ring0_addr)$"
	};

	for (char *line; (line = line_read(stdin)); free(line)) {
		char *value = line;
		const char *key = strsep(&value, "=");
		struct remainder kept;

		if (!value)
			errx(1, "a line does not have the form KEY=VALUE");
		if (pattern_matches(&node, key))
			redact_record_node(secrets, value);
		if (strstr(key, ".exec_"))
			kept = redact_command(secrets, value);
		else
			kept = redact_value(secrets, key, value, &allowed_keys);
		printf("%s=%.*s%s\n", key, (int)kept.size, value, kept.is_cut ? REDACT_MARK : "");
	}
}

/* ---- The recorded secrets ---- */

/* The distinct lines of the file SECRETS whose text is not blank; see enum record_kind. */
struct secrets {
	char **text;
	size_t count;
};

static bool secrets_have(const struct secrets *s, const char *text)
{
	for (size_t i = 0; i < s->count; i++) {
		if (strcmp(s->text[i], text) == 0)
			return true;
	}
	return false;
}

static struct secrets secrets_read(FILE *file)
{
	struct secrets s = { .count = 0 };

	for (char *line; (line = line_read(file));) {
		if (!line[0] || !line[1 + strspn(line + 1, " \t")] || secrets_have(&s, line)) {
			free(line);
			continue;
		}
		s.text = reallocarray(s.text, s.count + 1, sizeof(*s.text));
		if (!s.text)
			errx(1, "out of memory");
		s.text[s.count++] = line;
	}
	return s;
}

static void secrets_free(struct secrets *s)
{
	for (size_t i = 0; i < s->count; i++)
		free(s->text[i]);
	free(s->text);
}

/* ---- Messages ---- */

/* Return the length of the longest node name in the line that covers `size` bytes at `at`, or 0. */
static size_t covering_name(const struct secrets *s, const char *line, const char *at, size_t size)
{
	size_t longest = 0;

	for (size_t i = 0; i < s->count; i++) {
		const char *name = s->text[i] + 1;

		if (s->text[i][0] != RECORD_NODE || strlen(name) <= longest)
			continue;
		for (const char *p = line; (p = strstr(p, name)) && p <= at; p++) {
			if (at + size <= p + strlen(name))
				longest = strlen(name);
		}
	}
	return longest;
}

/* Return true if the line only names a node where it matches the start of a recorded secret. */
static bool only_names_node(const struct secrets *s, const char *record, const char *line,
			    const char *at)
{
	const char *secret = record + 1;
	size_t size = 0;

	while (secret[size] && secret[size] == at[size])
		size++;

	/* A password that equals a name cannot be told from that name. */
	if (record[0] == RECORD_PASSWORD)
		return covering_name(s, line, at, size) > size;

	/* A list of nodes also matches the separator that follows its first name in a message. */
	while (secret[size] && size > 1 && !isalnum((unsigned char)at[size - 1]))
		size--;
	return covering_name(s, line, at, size) > 0;
}

/* Return the first place at which the line quotes a recorded secret, or NULL. */
static const char *secret_find(const struct secrets *s, const char *record, const char *line)
{
	const size_t size = strnlen(record + 1, REDACT_MATCH_BYTES);

	if (record[0] == RECORD_NODE)
		return NULL;
	for (const char *at = line; (at = memmem(at, strlen(at), record + 1, size)); at++) {
		if (!only_names_node(s, record, line, at))
			return at;
	}
	return NULL;
}

/* Return the start of the first secret in the line, or NULL. */
static const char *first_secret(const struct secrets *s, const char *line)
{
	/* This also covers passwords and heuristics that are no longer configured. */
	static struct pattern introduction = {
		.source = "passw[a-z]*[=:]|heuristic:? ['\"]([a-z0-9/._+-]+ )?|"
			  "failing on this node: ",
		.ignores_case = true,
	};
	/* The warning about a slow heuristic has no quotes around the command. */
	static struct pattern unquoted = { .source = "heuristic .*: with interval " };
	regmatch_t match;
	const char *first = pattern_find(&introduction, line, &match) ? line + match.rm_eo : NULL;

	if (pattern_find(&unquoted, line, &match) && (!first || line + match.rm_so < first))
		first = line + match.rm_so + strlen("heuristic ");
	for (size_t i = 0; i < s->count; i++) {
		const char *found = secret_find(s, s->text[i], line);

		if (found && (!first || found < first))
			first = found;
	}
	return first;
}

/* Print the line up to its first secret. The state of a heuristic at its end also remains. */
static void message_print(const struct secrets *s, const char *line)
{
	static struct pattern state = {
		.source = "' (UP|DOWN( [(][0-9]+/[0-9]+[)]|"
			  " - Exceeded timeout of [0-9]+ seconds)?)$",
	};
	const char *secret = first_secret(s, line);
	regmatch_t match;

	if (secret)
		printf("%.*s" REDACT_MARK "%s\n", (int)(secret - line), line,
		       pattern_find(&state, line, &match) ? line + match.rm_so : "");
	else
		puts(line);
}

void redact_text(FILE *secrets)
{
	struct secrets s = secrets_read(secrets);

	for (char *line; (line = line_read(stdin)); free(line))
		message_print(&s, line);
	secrets_free(&s);
}

/* ---- The journal ---- */

static bool entry_is_allowed(const char *line)
{
	/* Fence agents, sudo and hooks also write to the journal, in the unit of qdiskd. */
	static struct pattern programs = {
		.source = "^[^ ]+ [^ ]+ (qdiskd|qdisk-fence-helper|corosync|systemd)"
			  "([[][0-9]+[]])?: ",
	};
	/* Pacemaker quotes agents in many forms, but not in these messages. */
	static struct pattern pacemaker = {
		.source = "^[^ ]+ [^ ]+ pacemaker[a-z-]+[[][0-9]+[]]: +[a-z]+: "
			  "(Quorum (lost|acquired)|Node [^ ]+ state is now |State transition |"
			  "Requesting (peer )?fencing |Operation '[a-z]+' targeting |"
			  "Peer [^ ]+ was (not )?terminated |"
			  "Starting Pacemaker |Shutting down Pacemaker|Shutdown complete)",
	};
	/* journalctl adds notes such as "-- Boot ... --". */
	static struct pattern note = { .source = "^-- .* --$" };

	return pattern_matches(&programs, line) || pattern_matches(&pacemaker, line) ||
	       pattern_matches(&note, line);
}

static void entry_print(const struct secrets *s, char *line)
{
	/* qdiskd quotes agents and hooks, each after a fixed introduction. */
	static struct pattern introduction = { .source = " output: |event hooks: " };
	/* The time, the host and the program are not part of the message. */
	static struct pattern header = { .source = "^[0-9][^ ]+ [^ ]+ [^ :]+:" };
	const char *secret;
	regmatch_t match;

	if (pattern_find(&header, line, &match)) {
		printf("%.*s", (int)match.rm_eo, line);
		line += match.rm_eo;
	}
	if (!pattern_find(&introduction, line, &match)) {
		message_print(s, line);
		return;
	}
	line[match.rm_eo] = '\0';
	secret = first_secret(s, line);
	printf("%.*s" REDACT_MARK "\n", (int)(secret ? secret - line : match.rm_eo), line);
}

void redact_journal(FILE *secrets)
{
	struct secrets s = secrets_read(secrets);

	for (char *line; (line = line_read(stdin)); free(line)) {
		if (entry_is_allowed(line))
			entry_print(&s, line);
	}
	secrets_free(&s);
}
