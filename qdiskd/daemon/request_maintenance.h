/* SPDX-License-Identifier: BSD-3-Clause */
/* The requests of "qdisk-tool maintenance". Each handler returns the length of its reply. */
#ifndef QD_DAEMON_REQUEST_MAINTENANCE_H
#define QD_DAEMON_REQUEST_MAINTENANCE_H

#include "request.h"

/** "SECONDS REASON": begin a window, or end it with 0 seconds. The reason is for the log and the status.
 * The reply has the number of the order. */
size_t on_maintenance(const struct request *q);

/**
 * "ORDER": report whether all other nodes have read this maintenance order, and otherwise name those
 * that have not. Until a node has, it still declares peers dead, and an order of its own could be
 * mistaken for the older one.
 */
size_t on_maintenance_wait(const struct request *q);

#endif
