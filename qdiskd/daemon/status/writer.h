/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Build a text in a fixed buffer, for the status_file and for the JSON of the daemon and the tools.
 * A lack of space must not end the daemon, so it is only recorded, for the caller to check.
 */
#ifndef QD_STATUS_WRITER_H
#define QD_STATUS_WRITER_H

#include <stdarg.h>
#include <stdio.h>

#include "server.h"

/** An output buffer. Initialize `text` and `size`, and set the other members to 0. */
struct out {
	char *text;
	size_t used, size; /* in bytes; `used` excludes the terminating NUL */
	unsigned depth;	   /* number of open JSON objects and arrays */
	bool overflow;	   /* some text did not fit, so the result is incomplete */
};

/** Append formatted text. If it does not fit, set `overflow` instead. */
__attribute__((format(printf, 2, 3))) static inline void put(struct out *o, const char *format, ...)
{
	va_list ap;
	int n;

	va_start(ap, format);
	n = vsnprintf(o->text + o->used, o->size - o->used, format, ap);
	va_end(ap);
	if (n >= 0 && (size_t)n < o->size - o->used)
		o->used += (size_t)n;
	else
		o->overflow = true;
}

/*
 * ---- json.c ----
 *
 * Each function that takes a `name` adds a member to the open object. If `name` is NULL, it adds an
 * element to the open array. Names are not escaped.
 */

/** Open an object or an array. `bracket` is '{' or '['. */
void put_open(struct out *o, const char *name, char bracket);

/** Close the innermost object or array. `bracket` is '}' or ']'. */
void put_close(struct out *o, char bracket);

/** Add an unsigned integer. */
void put_number(struct out *o, const char *name, uint64_t n);

/** One argument of put_numbers(). */
struct put_number {
	const char *name;
	uint64_t n;
};

/** Add several integers, as in put_numbers(o, { "score", s->score }, { "master", s->master }). */
#define put_numbers(o, ...) \
	put_number_list(o, (const struct put_number[]){ __VA_ARGS__, { NULL, 0 } })

/** Add the integers of `list`, which ends with an entry whose name is NULL. */
void put_number_list(struct out *o, const struct put_number *list);

/** Add a boolean. */
void put_flag(struct out *o, const char *name, bool is);

/**
 * Add a string, replacing invalid UTF-8 with U+FFFD. The string is truncated between two characters
 * to at most `max` bytes after escaping.
 */
void put_text(struct out *o, const char *name, const char *text, size_t max);

/** Add a set of nodes as an array of node IDs. */
void put_mask(struct out *o, const char *name, qd_mask mask);

#endif
