/* SPDX-License-Identifier: BSD-3-Clause */
/* Give this node access to shared storage after it boots, and check that it keeps that access. */
#ifndef QD_DAEMON_UNFENCE_H
#define QD_DAEMON_UNFENCE_H

#include "io/fence/task.h"
#include "log_backoff.h"
#include "daemon/status/server.h"

struct daemon;

/** This node's access to shared storage. */
struct unfencing {
	bool done;	       /* the daemon has nothing more to unfence in this boot */
	bool awaits_pacemaker; /* Pacemaker unfences this node, and has not done so yet */
	struct fence_helper helper;
	char first_problem[STATUS_REASON_LEN]; /* of the running task; "" if none so far */
	uint64_t due_ms;		       /* when to unfence or check next */
	uint32_t failures;		       /* consecutive failed tasks */

	/* Checks that have found no access since Pacemaker has had this node online. */
	uint32_t checks_awaiting;
	struct log_backoff logged;
	struct status_storage status; /* what the status reports */
};

/** Find out whether this node has already been unfenced since boot. Call this once, at startup. */
void unfence_begin(struct daemon *d);

/** Unfence this node or check its access to shared storage, if due. Call this at each tick. */
void unfence_tick(struct daemon *d);

#endif
