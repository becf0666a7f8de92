/* SPDX-License-Identifier: BSD-3-Clause */
/* Run the heuristics, and keep the score in d->score up to date. */
#ifndef QD_DAEMON_HEURISTICS_H
#define QD_DAEMON_HEURISTICS_H

#include "qd_params.h"

struct daemon;

/** Start the heuristics that are due. Call this at each tick. */
void heuristics_tick(struct daemon *d);

/**
 * Replace the heuristics of d->config with those of `next`, and cancel any that are running. A
 * heuristic that is in both configurations keeps its state.
 */
void heuristics_replace(struct daemon *d, const struct qd_config *next);

/** Engine operation: return the current score and the maximum score. */
void heuristics_score(void *ctx, uint32_t *ret_score, uint32_t *ret_max);

#endif
