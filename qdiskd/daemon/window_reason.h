/* SPDX-License-Identifier: BSD-3-Clause */
/* The reason of a maintenance window. Every node passes it on, so that it outlasts a reboot of the
 * node on which it was given. */
#ifndef QD_DAEMON_WINDOW_REASON_H
#define QD_DAEMON_WINDOW_REASON_H

#include "io/corosync/cs.h"

struct daemon;

/** The text itself is in the snapshot. */
struct window_reason {
	uint32_t order; /* the maintenance order that snapshot.maintenance_reason explains */
};

/** Record the administrator's reason for the current maintenance order. It is truncated to fit. */
void window_reason_set(struct daemon *d, const char *reason);

/** Add the reason, if there is one, to the values that this node sends. */
void window_reason_offer(const struct daemon *d, struct cs_values *local);

/** Forget the reason of an earlier order, and adopt that of a peer if this node has none. */
void window_reason_learn(struct daemon *d, const struct cs_values reported[QD_NODE_MAX]);

#endif
