/* SPDX-License-Identifier: BSD-3-Clause */
/* Predict when a timer will have a node fenced, reset or evicted. */
#ifndef QD_DAEMON_STATUS_TIMERS_H
#define QD_DAEMON_STATUS_TIMERS_H

#include "status/server.h"

/**
 * Set the timer of each node in `s`. This function is pure.
 *
 * @param reported  the timer that the peers report for this node, which cannot compute it without
 *                  the disk
 */
void timers_fill(struct status_snapshot *s, const struct qd_state *state,
		 const struct status_timer *reported, uint64_t now_ms);

#endif
