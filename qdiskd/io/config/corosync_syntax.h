/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The syntax of corosync.conf, as corosync 3.1 reads it. Every reader and editor of that file uses
 * this parser. tests/integration/device/corosync_syntax.sh compares it with corosync itself.
 */
#ifndef QD_CONFIG_COROSYNC_SYNTAX_H
#define QD_CONFIG_COROSYNC_SYNTAX_H

#include <stdbool.h>
#include <stdint.h>

/** Buffer size for a key, in bytes. corosync has the same limit. */
#define COROSYNC_KEY_LEN 255u

/** The types of line in corosync.conf. */
enum corosync_line_kind {
	COROSYNC_LINE_BLANK, /* empty, or a comment */
	COROSYNC_LINE_BEGIN, /* "name {" or "name: {" */
	COROSYNC_LINE_END,   /* "}" */
	COROSYNC_LINE_VALUE, /* "name: value" */
};

/** The line that was parsed last, and the sections around it. All zero is the initial state. */
struct corosync_parser {
	uint32_t line; /* its number, from 1 */
	enum corosync_line_kind kind;
	/* The full name of the line's key or section, such as "quorum.device.votes". For a blank line,
	 * that of the enclosing section. */
	char key[COROSYNC_KEY_LEN];
	const char *value; /* for COROSYNC_LINE_VALUE; otherwise NULL */
	unsigned depth;	   /* number of sections that are open after this line */
	/* The length of the full name of the open section at each depth, in bytes. */
	uint8_t key_length[COROSYNC_KEY_LEN / 2 + 1];
};

/**
 * Parse the next line.
 *
 * @param text  the line without its newline; it is modified, and parser->value points into it
 * @return NULL, or a constant text that says why corosync rejects the line. It quotes nothing from
 *         the file. The parser must not be used again after an error.
 */
const char *corosync_parse_line(struct corosync_parser *parser, char *text);

/** Check the end of the file. Returns NULL, or an error as corosync_parse_line() does. */
const char *corosync_parse_end(const struct corosync_parser *parser);

#endif
