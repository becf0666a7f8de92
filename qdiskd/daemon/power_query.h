/* SPDX-License-Identifier: BSD-3-Clause */
/* Ask a silent peer's fence devices whether it is off, when core/protocol/proof.c wants to know. Nothing
 * here blocks. */
#ifndef QD_DAEMON_POWER_QUERY_H
#define QD_DAEMON_POWER_QUERY_H

#include "io/fence/task.h"
#include "qd_protocol.h"

struct daemon;

/** The query about one peer. All zero is the initial state. */
struct power_query {
	struct daemon *daemon;
	struct fence_helper helper;
	struct qd_power_report report; /* what the helper has found so far */
};

/** The engine's operation ask_power(). `ctx` is the daemon. */
void power_query_start(void *ctx, uint32_t node_id);

/** Pass on what the periodic test has found about the peers' power. Call this at each tick. */
void power_query_tick(struct daemon *d);

/** Cancel the queries that would keep a device from fencing. Call this after each cycle. */
void power_queries_expire(struct daemon *d);

#endif
