/* SPDX-License-Identifier: BSD-3-Clause */
/* Make Pacemaker act at once on a quorum that has waited for a fencing, or has lapsed before one. */
#ifndef QD_DAEMON_PACEMAKER_WAKE_H
#define QD_DAEMON_PACEMAKER_WAKE_H

#include "io/fence/task.h"

struct daemon;

/** All zero is the initial state. */
struct pacemaker_wake {
	struct fence_helper helper;
	bool wanted;	 /* the vote has waited for a fencing since this node was last quorate */
	bool lapsed;	 /* quorum was lost together with a node, and none has joined since */
	bool renewed;	 /* qd_turn.renewed as last examined */
	qd_mask members; /* the last quorate view, less the nodes lost since; 0 once one has joined */
};

/** Wake Pacemaker if quorum has just returned after such a wait. Call this after each cycle, and
 * whenever corosync's state has changed. */
void pacemaker_wake_update(struct daemon *d);

#endif
