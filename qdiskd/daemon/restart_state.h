/* SPDX-License-Identifier: BSD-3-Clause */
/* The state that survives a coordinated restart. restart_exec.c passes it on. */
#ifndef QD_DAEMON_RESTART_STATE_H
#define QD_DAEMON_RESTART_STATE_H

#include "qd_protocol.h"

/** What a daemon passes to its successor across execv(2). All zero at an ordinary start. */
struct restart {
	bool coordinated; /* the previous daemon has stopped for a coordinated restart */
	/* The ring ID in its last block; all zero if its corosync had recently restarted. */
	struct qd_ring_id ring;
};

#endif
