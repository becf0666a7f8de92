/* SPDX-License-Identifier: BSD-3-Clause */
/* Log the problems of the status. */
#ifndef QD_DAEMON_PROBLEM_LOG_H
#define QD_DAEMON_PROBLEM_LOG_H

#include "daemon/status/problem.h"

struct daemon;

/** Room for three problems of each peer, and for those of this node. Further ones are not logged. */
#define TRACKED_PROBLEMS_MAX (3u * QD_NODE_MAX + 16u)

/** The current problems of the types that are logged. All zero is the initial state. */
struct problem_log {
	struct tracked_problem {
		const struct problem_type *type;
		uint32_t node;
		bool found;	 /* the running call to problems_log() has found it again */
		uint64_t due_ms; /* when to log it next, if its type has a delay */
		char logged[PROBLEM_TEXT_LEN]; /* the text that was last logged; "" if none */
	} problem[TRACKED_PROBLEMS_MAX];
	unsigned count;
};

/** Log the problems that have begun or ended in d->snapshot. Call this after each cycle. */
void problems_log(struct daemon *d, uint64_t now_ms);

#endif
