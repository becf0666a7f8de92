/* SPDX-License-Identifier: BSD-3-Clause */
/* Ask Pacemaker's scheduler to fence a member, with the node attribute "terminate". */
#ifndef QD_DAEMON_PACEMAKER_TERMINATE_H
#define QD_DAEMON_PACEMAKER_TERMINATE_H

#include "io/fence/task.h"

struct daemon;

/** All zero is the initial state. */
struct pacemaker_terminate {
	struct fence_helper helper;
	uint32_t node;	/* the node for which the helper runs, or has run last */
	bool sets;	/* that helper sets the attribute, and does not delete it */
	qd_mask set;	/* the nodes for which this daemon has set it */
	qd_mask unsure; /* those for which it may be set or not */
	uint64_t
		incarnation; /* the last one of this node for which its own has been due for deletion */
	uint64_t retry_ms; /* after a failure, no helper is started before this time */
};

/** Set or delete one node's attribute if the protocol calls for that. Call this at each tick. */
void pacemaker_terminate_tick(struct daemon *d);

#endif
