/* SPDX-License-Identifier: BSD-3-Clause */
/* Collect the status from the protocol and the daemon's modules into d->snapshot. */
#ifndef QD_DAEMON_STATUS_SNAPSHOT_H
#define QD_DAEMON_STATUS_SNAPSHOT_H

#include "qd_protocol.h"

struct daemon;

/** Take and publish a snapshot now, for a change that a client may ask about before the cycle. */
void status_refresh(struct daemon *d);

/** Update d->snapshot, and send it to the child that writes the status_file. Does not block. */
void snapshot_take(struct daemon *d, const struct qd_state *state, uint64_t now_ms,
		   uint64_t wall_s);

/**
 * Update only corosync's part of d->snapshot. Corosync's other clients learn of a change at once,
 * so the status must not lag behind until the next cycle.
 */
void snapshot_corosync(struct daemon *d);

#endif
