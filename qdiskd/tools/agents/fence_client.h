/* SPDX-License-Identifier: BSD-3-Clause */
/* Requests to the daemon from the programs that run fence agents themselves.
 *
 * `socket` is the daemon's socket, as for tool_ask(). `node` is a name in corosync.conf or a node
 * ID. Each call waits at most three seconds. If the daemon does not reply, the call behaves as if
 * the daemon had no information. */
#ifndef QD_AGENTS_FENCE_CLIENT_H
#define QD_AGENTS_FENCE_CLIENT_H

#include <stdbool.h>
#include <stdint.h>

#include "io/fence/task.h"

/**
 * Ask which incarnation of a node is to be fenced. Call this before the fencing starts, and name
 * the incarnation in the report, so that the result cannot be credited to another one.
 *
 * @return the incarnation, or 0 if it is not known
 */
uint64_t fence_client_incarnation(const char *socket, const char *node);

/**
 * Report the outcome of the node's fence methods, so that the daemon does not repeat a success.
 *
 * @param began_ms  CLOCK_BOOTTIME, from before the incarnation was asked for
 * @return true if the daemon is checking the success on the quorum disk
 */
bool fence_client_report(const char *socket, const char *node, uint64_t incarnation,
			 uint64_t began_ms, enum fence_outcome outcome);

/** Fetch a node's last heartbeat. Return false unless the daemon sees the node running. */
bool fence_client_heartbeat(const char *socket, const char *node, uint64_t *ret_incarnation,
			    uint64_t *ret_sequence);

/** Report the outcome of fence_test() for the status. `problem` is one line; "" if it passed. */
void fence_client_tested(const char *socket, const char *node, enum fence_outcome outcome,
			 const char *problem);

/** Report for the status that the node could not be switched on again after its fencing. */
void fence_client_left_off(const char *socket, uint32_t node_id);

#endif
