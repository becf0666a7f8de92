/* SPDX-License-Identifier: BSD-3-Clause */
/* qdiskd/tools/client: how the tools adapt their output to a terminal, and how they escape text. */
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "../test.h"

#include "tools/client/terminal.h"
#include "tools/client/text.h"

/* Describe a real terminal with this many columns. NULL unsets a variable. */
static struct screen terminal(unsigned short columns, const char *term, const char *no_color)
{
	const int master = posix_openpt(O_RDWR | O_NOCTTY);
	struct screen screen;
	FILE *out;

	if (master < 0)
		SKIP("there is no pseudo-terminal");
	is(unlockpt(master), 0);
	is(ioctl(master, TIOCSWINSZ, &(struct winsize){ .ws_col = columns }), 0);
	out = fdopen(open(ptsname(master), O_WRONLY | O_NOCTTY), "w");
	assert_non_null(out);
	is(term ? setenv("TERM", term, 1) : unsetenv("TERM"), 0);
	is(no_color ? setenv("NO_COLOR", no_color, 1) : unsetenv("NO_COLOR"), 0);
	screen = screen_of(out);
	(void)fclose(out);
	(void)close(master);
	return screen;
}

CASE(terminal_determines_the_width, NULL, is(terminal(132, "xterm", NULL).width, 132),
     is(terminal(1, "xterm", NULL).width, SCREEN_WIDTH_MIN),
     is(terminal(0, "xterm", NULL).width, SCREEN_WIDTH))

CASE(color_needs_a_capable_terminal_and_can_be_refused, NULL,
     is(terminal(80, "xterm", NULL).color, true), is(terminal(80, "xterm", "").color, true),
     is(terminal(80, "xterm", "1").color, false), is(terminal(80, "dumb", NULL).color, false),
     is(terminal(80, NULL, NULL).color, false))

static char shown[256];
static struct screen narrow = { .width = 10 };

static void begin(void)
{
	narrow.out = fmemopen(shown, sizeof(shown), "w");
	assert_non_null(narrow.out);
}

static void assert_shown(const char *wanted)
{
	is(fclose(narrow.out), 0);
	assert_string_equal(shown, wanted);
}

CASE(file_gets_no_color, begin, setenv("TERM", "xterm", 1), unsetenv("NO_COLOR"),
     is(screen_of(narrow.out).color, false), screen_wrap(&narrow, 0, 0, ""), assert_shown("\n"))

CASE(number_stays_with_its_unit, begin, screen_wrap(&narrow, 0, 2, "after a 12 s, or 13 seconds"),
     assert_shown("after a\n  12 s, or\n  13\n  seconds\n"))

CASE(cell_counts_characters_and_not_bytes, begin, is(screen_cell(&narrow, "n\303\266de", 3), 0),
     is(screen_cell(&narrow, "\303\266", 3), 2), assert_shown("n\303\266d\303\266"))

CASE(html_escapes_arguments_but_not_the_format, begin,
     tool_html(narrow.out, "<b>%s</b> %u%%", "<&\033\177>", 7u),
     assert_shown("<b>&#60;&#38;?"
		  "?&#62;</b> 7%"))
