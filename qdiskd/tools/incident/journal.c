/* SPDX-License-Identifier: BSD-3-Clause */
/* Decodes the field QDISK_RECORD of qdiskd's journal entries; see journal.h. */
#include "journal.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "io/system/command_output.h"
#include "io/system/libexec.h"
#include "io/system/time_limit.h"

#define ENTRIES_MAX 5000u
#define FIELD	    "QDISK_RECORD="

static void on_line(void *arg, const char *line)
{
	struct timeline *s = arg;
	struct timeline_event e = { .at_ms = 0 };

	if (s->count == ENTRIES_MAX || strncmp(line, FIELD, strlen(FIELD)) != 0 ||
	    !qd_event_from_hex(line + strlen(FIELD), &e.data))
		return;
	e.at_ms = e.data.wall_ms;
	s->event[s->count++] = e;
}

int journal_read(struct timeline *ret)
{
	/* Any user can write to the journal under the daemon's name, but cannot forge _UID. A system
	 * without a journal is no error. */
	static const char script[] =
		"command -v journalctl > /dev/null && exec \"$0\" journalctl -q --no-pager "
		"-oexport --output-fields=QDISK_RECORD \"$1\" SYSLOG_IDENTIFIER=qdiskd _UID=0";
	char lines[32], limit[QD_PATH_LEN];
	const char *const argv[] = { "/bin/sh", "-c", script, limit, lines, NULL };

	*ret = (struct timeline){ .from_journal = true };
	ret->event = calloc(ENTRIES_MAX, sizeof(*ret->event));
	if (!ret->event)
		return -ENOMEM;
	(void)snprintf(lines, sizeof(lines), "--lines=%u", ENTRIES_MAX);
	if (libexec_path(TIME_LIMIT_PROGRAM, limit))
		(void)command_output_read(argv[0], argv, on_line, ret);
	return 0;
}
