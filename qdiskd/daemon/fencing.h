/* SPDX-License-Identifier: BSD-3-Clause */
/* Carry out the orders of the fencing machine (include/qd_fencing.h), and report their results and the news of Pacemaker to it. The
 * `ctx`, `arg` and `data` of the callbacks are the struct daemon. */
#ifndef QD_DAEMON_FENCING_H
#define QD_DAEMON_FENCING_H

#include "io/fence/jobs.h"
#include "log_backoff.h"
#include "qd_fencer.h"

struct daemon;

/** What the daemon keeps about fencing. All zero is the initial state. */
struct fencing {
	struct fence_log_limit log_limit;
	qd_mask unlogged; /* the nodes whose fencing by Pacemaker is not in the event log yet */
};

/** Engine operation: start or stop the task for a node. */
void fencing_order(void *ctx, uint32_t node_id, struct qd_fence_order order);

/** Fencing callback: report the result of a task to the engine. */
void fencing_on_result(void *arg, struct qd_fence_event event);

/** Fencing callback: log a message from a running task. */
void fencing_on_message(void *arg, enum fence_msg kind, const char *text);

/** Main loop callback: advance the tasks. */
void fencing_on_event(int fd, void *data);

/** Callback of pacemaker_watch_listen(): report a result of Pacemaker's fencer to the engine. */
void fencing_on_news(struct daemon *d, const struct qd_fencer_event *event);

/** Log Pacemaker's latest successes as events. Call this at each tick. */
void fencing_tick(struct daemon *d);

#endif
