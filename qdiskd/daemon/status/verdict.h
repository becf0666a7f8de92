/* SPDX-License-Identifier: BSD-3-Clause */
/* The verdict: the sentence with which "qdisk-tool status" begins. */
#ifndef QD_STATUS_VERDICT_H
#define QD_STATUS_VERDICT_H

#include "prediction.h"

/**
 * Add the members "safe" and "verdict"; see qdisk-status(5), "JSON". This function is pure.
 *
 * @param now_ms  CLOCK_BOOTTIME
 * @param harm    the worst that any single failure would do
 */
void put_verdict(struct out *o, const struct status_snapshot *s, uint64_t now_ms, enum harm harm);

#endif
