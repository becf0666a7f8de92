/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * qdisk-redact MODE SECRETS copies standard input without its secrets, for qdisk-report and for
 * "qdisk-tool why --html". The modes are:
 *
 *	xml	filter a cluster.conf or a CIB, and append the removed values to the file SECRETS
 *	keys	do the same for the output of "qdisk-setup-helper list"
 *	text	cut each line at the first value from SECRETS that is not part of a node's name
 *	journal	do the same for the output of "journalctl -o short-iso", and remove the entries and
 *		quotations that may contain the output of an agent
 *
 * After any error, the program exits with a nonzero status and a message that never quotes the
 * input. SECRETS may then be incomplete, so the caller must not pass on any messages.
 */
#ifndef QD_REDACT_REDACT_H
#define QD_REDACT_REDACT_H

#include <regex.h>
#include <stdbool.h>
#include <stdio.h>

/** The text that replaces a secret. */
#define REDACT_MARK "[removed]"

/** Messages truncate long values, so this many bytes from the start of a secret identify it. */
#define REDACT_MATCH_BYTES 12u

/** The first character of a line in the file SECRETS, which says what the rest of the line is. */
enum record_kind {
	RECORD_PASSWORD = 'P', /* a removed value whose name says that it is secret */
	RECORD_VALUE = 'V',    /* any other removed value */
	RECORD_NODE = 'N',     /* the name of a node, which is public */
};

/* ---- Regular expressions (pattern.c) ---- */

/** A POSIX extended regular expression, which is compiled at its first use. */
struct pattern {
	const char *source;
	bool is_list; /* spaces separate expressions, of which one must match all the text */
	bool ignores_case;
	bool (*also)(const char *text); /* if not NULL, pattern_matches() also accepts these */
	bool is_compiled;
	regex_t compiled;
};

/** Return true if the pattern occurs in the text, and store where, unless `ret_match` is NULL. */
bool pattern_find(struct pattern *pattern, const char *text, regmatch_t *ret_match);

/** Return true if the pattern occurs in the text. */
bool pattern_matches(struct pattern *pattern, const char *text);

/* ---- The names whose values may remain (allowed.c) ---- */

/** Parameters of fence agents and resource agents. */
extern struct pattern allowed_parameters;

/** Attributes that describe the structure of the CIB or of cluster.conf. */
extern struct pattern allowed_attributes;

/** Cluster properties and meta-attributes of Pacemaker. */
extern struct pattern allowed_options;

/** Keys of corosync.conf. */
extern struct pattern allowed_keys;

/* ---- Values from configuration files (value.c) ---- */

/** The part of a value that may be shown. */
struct remainder {
	size_t size; /* in bytes, from the start of the value */
	bool is_cut; /* REDACT_MARK must follow */
};

/** Return the XML reference that stands for a character in a value, or NULL if it needs none. */
const char *redact_xml_escape(char c);

/** Remove the whole value, and append to `secrets` the forms in which messages may quote it. */
struct remainder redact_secret(FILE *secrets, const char *name, const char *value);

/** Keep the value if its name is allowed and it is not a URL. Otherwise call redact_secret(). */
struct remainder redact_value(FILE *secrets, const char *name, const char *value,
			      struct pattern *allowed);

/** Record a node's name, with and without its domain, so that it remains in messages. */
void redact_record_node(FILE *secrets, const char *name);

/** Keep the program of a shell command, and call redact_secret() for the rest. */
struct remainder redact_command(FILE *secrets, const char *command);

/* ---- The modes, which copy standard input to standard output (xml.c and lines.c) ---- */

/** The mode "xml". It exits without output if the XML is malformed or has a document type. */
void redact_xml(FILE *secrets);

/** The mode "keys". */
void redact_keys(FILE *secrets);

/** The mode "text". */
void redact_text(FILE *secrets);

/** The mode "journal". */
void redact_journal(FILE *secrets);

#endif
