/* SPDX-License-Identifier: BSD-3-Clause */
/* The command `qdisk-tool why --html`: describes the incidents on a self-contained HTML page. */
#ifndef QD_INCIDENT_REPORT_H
#define QD_INCIDENT_REPORT_H

#include "tools/client/status_reply.h"
#include "incident.h"

/** The inputs of a report. */
struct report {
	const struct tool_area *area; /* the data read from the quorum disk */
	const struct timeline *timeline;
	json_object *status; /* the running daemon's status; NULL if it did not reply */
	/* The period covered, in ms since the epoch, by the local clock. */
	uint64_t since_ms, now_ms;
	const char *host; /* name of the host that creates the report */
	FILE *journal;	  /* this node's log messages; NULL to omit them */
};

/** Remove the arguments of heuristics from all events. Call this after timeline_finish(), which
 * tells heuristics apart by their commands. */
void report_hide_arguments(struct timeline *timeline);

/** Write the HTML page to `out`. Reads r->journal but does not close it. Not reentrant. */
void report_write(const struct report *r, FILE *out);

/**
 * Write the HTML page to stdout, with this host's name and its log messages. Runs journalctl, for
 * at most 20 seconds. `since_s` and `now_s` delimit the period, in seconds since the epoch.
 */
void report_make(const struct tool_area *area, const struct timeline *timeline, json_object *status,
		 uint64_t since_s, uint64_t now_s);

#endif
