/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Log the beginning and the end of the problems that the table in daemon/status/problem.c marks as
 * logged, with the text and the remedy that the status shows.
 */
#include "problem_log.h"

#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "daemon.h"
#include "events.h"

#define REPEAT_MS 3600000u

/* Return the entry of a problem, which is added if the problem is new; NULL if there is no room. */
static struct tracked_problem *entry_of(struct problem_log *m, const struct problem_search *f)
{
	for (unsigned i = 0; i < m->count; i++) {
		if (m->problem[i].type == f->type && m->problem[i].node == f->node)
			return &m->problem[i];
	}
	if (m->count == TRACKED_PROBLEMS_MAX)
		return NULL;
	m->problem[m->count] = (struct tracked_problem){
		.type = f->type,
		.node = f->node,
		.due_ms = f->now_ms + 1000 * (uint64_t)f->type->log_after_s,
	};
	return &m->problem[m->count++];
}

/* A problem without a delay is logged whenever its text changes. The text of a problem with a delay
 * may contain a duration, so that problem is repeated once an hour instead. */
static void on_problem(const struct problem_search *f, enum problem_level level, const char *text,
		       const char *remedy)
{
	struct daemon *d = f->arg;
	struct tracked_problem *entry = entry_of(&d->problem_log, f);
	char line[2 * PROBLEM_TEXT_LEN];

	if (!entry)
		return;
	entry->found = true;
	if (f->type->log_after_s ? f->now_ms < entry->due_ms : strcmp(entry->logged, text) == 0)
		return;
	entry->due_ms = f->now_ms + REPEAT_MS;
	(void)snprintf(entry->logged, sizeof(entry->logged), "%s", text);
	(void)snprintf(line, sizeof(line), "%s%s%s", text, remedy[0] ? "; remedy: " : "", remedy);
	event_emit(d, level == CRITICAL ? LOG_ERR : LOG_WARNING, f->type->begin_event, f->node,
		   line);
}

/* The message claims no repair, because a problem also ends if this node can no longer see it. */
static void end_log(struct daemon *d, const struct tracked_problem *entry)
{
	char line[2 * PROBLEM_TEXT_LEN];

	(void)snprintf(line, sizeof(line), "problem no longer reported: %s", entry->logged);
	event_emit(d, LOG_NOTICE, entry->type->end_event, entry->node, line);
}

void problems_log(struct daemon *d, uint64_t now_ms)
{
	struct problem_log *m = &d->problem_log;

	for (const struct problem_type *type = problem_types; type->name; type++) {
		if (type->logged)
			type->find(&(struct problem_search){ type, &d->snapshot, now_ms,
							     d->snapshot.node_id, on_problem, d });
	}
	for (unsigned i = m->count; i > 0; i--) {
		struct tracked_problem *entry = &m->problem[i - 1];

		if (!entry->found && entry->logged[0])
			end_log(d, entry);
		if (!entry->found)
			*entry = m->problem[--m->count];
		entry->found = false;
	}
}
