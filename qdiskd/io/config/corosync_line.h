/* SPDX-License-Identifier: BSD-3-Clause */
/* The syntax of one line of corosync.conf. */
#ifndef QD_CONFIG_COROSYNC_LINE_H
#define QD_CONFIG_COROSYNC_LINE_H

/** The types of line in corosync.conf. */
enum corosync_line_kind {
	COROSYNC_LINE_OTHER, /* blank, a comment, or not understood */
	COROSYNC_LINE_BEGIN, /* "name {" */
	COROSYNC_LINE_END,   /* "}" */
	COROSYNC_LINE_VALUE, /* "name: value" */
};

/** One parsed line. */
struct corosync_line {
	enum corosync_line_kind kind;
	const char *name;    /* of the section or the key; otherwise NULL */
	const char *value;   /* only for COROSYNC_LINE_VALUE; otherwise NULL */
	const char *comment; /* for a comment line, the text after the '#'; otherwise NULL */
};

/**
 * Split a line into its parts, without the surrounding blanks.
 *
 * @param text  one line without its newline; it is modified, and the result points into it
 */
struct corosync_line corosync_line_parse(char *text);

#endif
