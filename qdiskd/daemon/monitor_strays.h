/* SPDX-License-Identifier: BSD-3-Clause */
/* Find nodes that write heartbeats to the quorum disk, although they are not configured here. */
#ifndef QD_DAEMON_MONITOR_STRAYS_H
#define QD_DAEMON_MONITOR_STRAYS_H

#include "qd_engine.h"
#include "daemon/status/server.h"

/** What has been seen in the slots of those nodes. All zero is the initial state. */
struct stray_monitor {
	struct stray_slot {
		uint64_t heartbeat; /* a digest of the last one; 0 if the slot is not in use */
		/* The cycles in which the current series of heartbeats was first and last seen. */
		uint64_t first_cycle, last_cycle;
	} slot[QD_NODE_MAX];
};

/** Examine the slots that the engine has read, and set s->strays and s->stray_name. */
void strays_update(struct stray_monitor *m, const struct qd_engine *e, struct status_snapshot *s);

#endif
