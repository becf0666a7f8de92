/* SPDX-License-Identifier: BSD-3-Clause */
/* Tell the status which timeout threatens a node. */
#ifndef QD_DAEMON_STATUS_TIMEOUT_H
#define QD_DAEMON_STATUS_TIMEOUT_H

#include "daemon/status/server.h"

/** Return the timeout that threatens node `id`, which may be this node. This function is pure. */
enum status_timeout status_timeout_of(const struct qd_state *state, uint32_t id, uint64_t now_ms);

#endif
