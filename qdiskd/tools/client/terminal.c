/* SPDX-License-Identifier: BSD-3-Clause */
/* Terminal output: colors, word wrapping and table cells. */
#include "terminal.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "text.h"

#define WORD_MAX 512u

struct screen screen_of(FILE *out)
{
	const char *no_color = getenv("NO_COLOR"), *term = getenv("TERM");
	struct winsize size = { 0 };
	struct screen s = { .out = out, .width = SCREEN_WIDTH };

	if (!isatty(fileno(out)))
		return s;
	s.color = !(no_color && *no_color) && term && strcmp(term, "dumb") != 0;
	if (ioctl(fileno(out), TIOCGWINSZ, &size) == 0 && size.ws_col)
		s.width = size.ws_col < SCREEN_WIDTH_MIN ? SCREEN_WIDTH_MIN : size.ws_col;
	return s;
}

void screen_color(const struct screen *s, enum screen_color color)
{
	static const char *const codes[] = {
		[SCREEN_PLAIN] = "\033[0m",  [SCREEN_GOOD] = "\033[1;32m",
		[SCREEN_BAD] = "\033[1;31m", [SCREEN_WARN] = "\033[33m",
		[SCREEN_DIM] = "\033[2m",
	};

	if (s->color)
		(void)fputs(codes[color], s->out);
}

/* Return the number of bytes in the UTF-8 character at `text`, which may be incomplete. */
static size_t character(const char *text)
{
	size_t n = 1;

	while (((unsigned char)text[n] & 0xc0) == 0x80)
		n++;
	return n;
}

unsigned screen_columns(const char *text)
{
	unsigned n = 0;

	for (; *text; text += character(text))
		n++;
	return n;
}

/* Return the number of bytes in the first word. A number and its unit "s" count as one word. */
static size_t word_size(const char *text)
{
	const size_t size = strcspn(text, " ");
	const char *rest = text + size;

	if (size && isdigit((unsigned char)rest[-1]) && strncmp(rest, " s", 2) == 0 &&
	    !isalpha((unsigned char)rest[2]))
		return size + 1 + strcspn(rest + 1, " ");
	return size;
}

void screen_wrap(const struct screen *s, unsigned column, unsigned indent, const char *text)
{
	char word[WORD_MAX];
	bool first = true;

	while (*text) {
		size_t size = word_size(text);

		(void)snprintf(word, sizeof(word), "%.*s", (int)size, text);
		if (!first && column + 1 + screen_columns(word) > s->width) {
			(void)fprintf(s->out, "\n%*s", (int)indent, "");
			column = indent;
		} else if (!first) {
			(void)fputc(' ', s->out);
			column++;
		}
		tool_text_show(s->out, word);
		column += screen_columns(word);
		first = false;
		text += size;
		text += strspn(text, " ");
	}
	(void)fputc('\n', s->out);
}

unsigned screen_cell(const struct screen *s, const char *text, unsigned columns)
{
	char one[8];

	for (; *text && columns; columns--) {
		size_t size = character(text);

		(void)snprintf(one, sizeof(one), "%.*s", (int)size, text);
		tool_text_show(s->out, one);
		text += size;
	}
	return columns;
}
