/* SPDX-License-Identifier: BSD-3-Clause */
/* Read the block devices of this node's services while the node lacks the quorum disk. */
#ifndef QD_DAEMON_MONITOR_STORAGE_H
#define QD_DAEMON_MONITOR_STORAGE_H

#include "io/fence/task.h"
#include "qd_storage.h"

struct daemon;

/** The periodic check of those devices. All zero is the initial state. */
struct storage_monitor {
	struct fence_helper helper;
	uint64_t due_ms;       /* when the next check may start */
	enum qd_storage state; /* what this node reports to its peers */
	uint64_t result_ms;    /* when a check last had a result */
};

/** Start a check if the protocol wants one, and drop a result that no longer applies. The result
 * includes lost_device in d->snapshot. Call this at each tick. */
void storage_monitor_tick(struct daemon *d);

#endif
