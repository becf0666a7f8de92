/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The table of problems, from which the status, the metrics and the daemon's log take their
 * problems. See qdisk-status(5), "PROBLEMS".
 */
#ifndef QD_STATUS_PROBLEM_H
#define QD_STATUS_PROBLEM_H

#include "server.h"

/** Size of a problem's text in bytes, including the NUL. */
#define PROBLEM_TEXT_LEN 512u

/** A problem is critical if this node is not quorate, if shared data is not protected, or if a timeout
 * threatens a node with fencing or a reset. */
enum problem_level { WARNING, CRITICAL };

struct problem_search;

/** One row of the table. */
struct problem_type {
	const char *name; /* a stable interface */
	/*
	 * Reports each occurrence in a snapshot; NULL if tools/client/status_reply.c finds the
	 * problem.
	 */
	void (*find)(struct problem_search *f);
	bool logged;	      /* the daemon logs the problem; its finder then runs in every cycle */
	uint32_t log_after_s; /* how long the problem must last before it is logged */
	const char *begin_event, *end_event; /* the events of a logged problem; NULL if none */
};

/** The table, in the order in which the status lists problems. A row without a name ends it. */
extern const struct problem_type problem_types[];

/** The argument of a finder: where to look, and where to report. The caller sets all members. */
struct problem_search {
	const struct problem_type *type; /* the row whose finder is called */
	const struct status_snapshot *s;
	uint64_t now_ms;
	uint32_t node; /* this node's ID; the finder of a logged problem of peers sets the peer's */
	/* Receives each occurrence. The strings are valid only during the call; `remedy` may be "". */
	void (*found)(const struct problem_search *f, enum problem_level level, const char *text,
		      const char *remedy);
	void *arg; /* for `found` */
};

struct out;

/** Add the member "problems", with up to STATUS_PROBLEMS_MAX entries. `now_ms` is CLOCK_BOOTTIME. */
void put_problems(struct out *o, const struct status_snapshot *s, uint64_t now_ms);

#endif
