/* SPDX-License-Identifier: BSD-3-Clause */
/* The state that survives when the daemon restarts itself. restart_exec.c passes it on. */
#ifndef QD_DAEMON_RESTART_STATE_H
#define QD_DAEMON_RESTART_STATE_H

#include "qd_protocol.h"

/** What a daemon passes to its successor across execv(2). All zero at an ordinary start. */
struct restart {
	bool coordinated; /* the previous daemon has stopped for a coordinated restart */
	bool for_disk;	  /* the previous daemon ran without the disk, and has stopped to use it */
	/* The ring ID in its last block; all zero if its corosync had recently restarted. */
	struct qd_ring_id ring;
};

/** Return true if a daemon has run in this process before, so that no caller awaits the start. */
static inline bool restart_has_happened(const struct restart *restart)
{
	return restart->coordinated || restart->for_disk;
}

#endif
