/* SPDX-License-Identifier: BSD-3-Clause */
/* The modes that filter lines: "keys", "text" and "journal"; see redact.h. */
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
	for (char *line; (line = line_read(stdin)); free(line)) {
		char *value = line;
		const char *key = strsep(&value, "=");
		struct remainder kept;

		if (!value)
			errx(1, "a line does not have the form KEY=VALUE");
		if (strstr(key, ".exec_"))
			kept = redact_command(secrets, value);
		else
			kept = redact_value(secrets, key, value, &allowed_keys);
		printf("%s=%.*s%s\n", key, (int)kept.size, value, kept.is_cut ? REDACT_MARK : "");
	}
}

/* ---- The recorded secrets ---- */

/* The distinct lines of the file SECRETS that are not blank. */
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
		if (line[strspn(line, " \t")] == '\0' || secrets_have(&s, line)) {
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

/* Return the start of the first secret in the line, or NULL. */
static const char *first_secret(const struct secrets *s, const char *line)
{
	/* This also covers passwords and heuristics that are no longer configured. */
	static struct pattern introduction = {
		.source = "passw[a-z]*[=:]|heuristic:? ['\"]([a-z0-9/._+-]+ )?|"
			  "failing on this node: ",
		.ignores_case = true,
	};
	regmatch_t match;
	const char *first = pattern_find(&introduction, line, &match) ? line + match.rm_eo : NULL;

	for (size_t i = 0; i < s->count; i++) {
		const char *found = strstr(line, s->text[i]);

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
	const char *secret;
	regmatch_t match;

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
