/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Text helpers for the tools: safe output to terminals and HTML, and parsing of numbers and times.
 */
#ifndef QD_CLIENT_TEXT_H
#define QD_CLIENT_TEXT_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

/**
 * Print an untrusted text. Control characters become '?', so that it cannot control the terminal.
 */
void tool_text_show(FILE *out, const char *text);

/** Print "qdisk-tool: ", the sanitized message and a newline on stderr. Return `code`. */
__attribute__((format(printf, 2, 3))) int tool_error(int code, const char *format, ...);

/**
 * Parse a decimal number that consists only of digits.
 *
 * @return false, leaving `*ret` unchanged, if the text is not a number from `min` to `max`
 */
bool tool_number(const char *text, unsigned min, unsigned max, unsigned *ret);

/**
 * Parse a duration such as "90s", "30m", "2h" or "3d". The unit is required.
 *
 * @return the duration in seconds; -1 if the text is invalid or the number exceeds 100000
 */
int64_t tool_seconds(const char *text);

/** Size of the buffer for tool_time(), in bytes. */
#define TOOL_TIME_LEN 64

/**
 * Format a time with strftime(3) in the local time zone. Falls back to the number of seconds.
 *
 * @param at_ms  milliseconds since the epoch
 * @return `text`
 */
__attribute__((format(strftime, 1, 0))) const char *tool_time(const char *format, uint64_t at_ms,
							      char text[TOOL_TIME_LEN]);

/**
 * Print HTML like fprintf(), but only with the conversions %s, %u and %%. In %s arguments, markup
 * characters are escaped and control characters become '?'.
 */
__attribute__((format(printf, 2, 3))) void tool_html(FILE *out, const char *format, ...);

#endif
