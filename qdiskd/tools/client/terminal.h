/* SPDX-License-Identifier: BSD-3-Clause */
/* Terminal output that adapts to the terminal's width and uses colors if they are supported. */
#ifndef QD_CLIENT_TERMINAL_H
#define QD_CLIENT_TERMINAL_H

#include <stdbool.h>
#include <stdio.h>

/** Width in columns if the stream is not a terminal, or if the terminal's width is unknown. */
#define SCREEN_WIDTH 80u

/** Narrower terminals are treated as having this many columns. */
#define SCREEN_WIDTH_MIN 20u

/** An output stream and its capabilities. */
struct screen {
	FILE *out;
	unsigned width; /* columns */
	bool color;	/* true if color escape sequences may be used */
};

/** Text styles: default, bold green, bold red, yellow and dim. */
enum screen_color { SCREEN_PLAIN, SCREEN_GOOD, SCREEN_BAD, SCREEN_WARN, SCREEN_DIM };

/**
 * Determine the capabilities of a stream. Colors are used only on a terminal, and only if NO_COLOR
 * is unset or empty and TERM is set to something other than "dumb".
 */
struct screen screen_of(FILE *out);

/** Switch to a color for the following output. Does nothing if colors are disabled. */
void screen_color(const struct screen *s, enum screen_color color);

/** Return the width of a UTF-8 text in columns, counting one column per character. */
unsigned screen_columns(const char *text);

/**
 * Print a text with word wrapping, followed by a newline. The text may be untrusted, because
 * control characters are replaced.
 *
 * @param column  the column that the cursor is in, counted from 0
 * @param indent  indentation of continuation lines, in columns
 */
void screen_wrap(const struct screen *s, unsigned column, unsigned indent, const char *text);

/**
 * Print a possibly untrusted text, truncated to `columns`, without padding.
 *
 * @return the number of columns left unused
 */
unsigned screen_cell(const struct screen *s, const char *text, unsigned columns);

#endif
