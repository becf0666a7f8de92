/* SPDX-License-Identifier: BSD-3-Clause */
/* Find out which of corosync's links are down. */
#ifndef QD_DAEMON_MONITOR_LINKS_H
#define QD_DAEMON_MONITOR_LINKS_H

#include "io/fence/task.h"

struct daemon;

/** The periodic query of the links. All zero is the initial state. */
struct link_monitor {
	struct fence_helper helper;
	qd_mask members; /* corosync's members at the last tick */
	uint64_t due_ms; /* when to ask next */
};

/** Start a query if one is due. It updates link_down and links_unknown in d->snapshot. Call this at
 * each tick. */
void link_monitor_tick(struct daemon *d);

#endif
