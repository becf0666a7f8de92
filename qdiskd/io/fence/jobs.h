/* SPDX-License-Identifier: BSD-3-Clause */
/* Run the tasks that the fencing machine orders (include/qd_fencing.h), at most one for each node.
 *
 * Each is a task of the helper program (task.h), which does the blocking work (session.h). Nothing in
 * this file blocks, or decides anything. */
#ifndef QD_FENCE_JOBS_H
#define QD_FENCE_JOBS_H

#include <stdbool.h>
#include <stdint.h>

#include "qd_config.h"
#include "qd_fencing.h"
#include "io/system/runner.h"
#include "task.h"

/** Receives a QD_FENCE_TASK_ANSWERED or QD_FENCE_TASK_ENDED. It is not called from within fence_start(),
 * and may itself call that. */
typedef void (*fence_event_fn)(void *arg, struct qd_fence_event event);

struct fence;

/** The task for one node. */
struct fence_job {
	struct fence *fence;
	enum { FENCE_IDLE, FENCE_QUEUED, FENCE_RUNNING } state;
	struct qd_fence_order order;
	struct fence_helper helper;
	uint32_t node_id;
	bool leave_off;		      /* see fence_start() */
	bool stopped;		      /* see fence_stop() */
	enum fence_outcome early;     /* of a FENCE_MSG_OUTCOME; 0 if there was none */
	bool answered;		      /* that has been reported, and the node is being turned on */
	char name[QD_NODE_NAME_LEN];  /* of the node */
	char agent[QD_NODE_NAME_LEN]; /* the agent that was started last; "" if none */
	uint32_t method, device;      /* the position of that agent, counted from 0 */

	char situation[FENCE_SITUATION_LEN]; /* see fence_set_situation(); "" if it is unknown */
};

/** The tasks for all nodes. Use it from the main thread only. */
struct fence {
	struct runner *runner;
	struct fence_task defaults; /* the configuration, this node's ID, the timeout and paths */
	int event_fd;		    /* readable while fence_dispatch() has work */
	fence_event_fn on_event;
	fence_msg_fn on_message;
	void *arg;
	struct fence_job job[QD_NODE_MAX]; /* indexed by node ID - 1 */
};

/**
 * Initialize `f`. `runner` must outlive it. `arg` is passed to both callbacks.
 *
 * @return 0, or a negative errno
 */
int fence_open(struct fence *f, struct runner *runner, fence_event_fn on_event,
	       fence_msg_fn on_message, void *arg);

/** Release `f` without reporting results. A fence method that is running completes by itself, and so
 * does a request that Pacemaker has received. Call runner_close() next. */
void fence_close(struct fence *f);

/**
 * Use this configuration for every task that starts from now on.
 *
 * @param config   must stay valid and unchanged until the next call
 * @param self_id  the ID of this node
 */
void fence_configure(struct fence *f, const struct qd_config *config, uint32_t self_id);

/** Return the descriptor to poll for reading. When it is readable, call fence_dispatch(). */
int fence_fd(const struct fence *f);

/** Begin a few of the queued tasks, and pass on early answers. `now_ms` is CLOCK_BOOTTIME. */
void fence_dispatch(struct fence *f, uint64_t now_ms);

/**
 * Queue a task. Its end is always reported, also if it cannot be started.
 *
 * @param node_id    1 to QD_NODE_MAX; the node must not be fence_busy() (both are asserted)
 * @param name       the node's name in corosync, which is copied
 * @param leave_off  turn the node off instead of rebooting it
 */
void fence_start(struct fence *f, uint32_t node_id, const char *name, struct qd_fence_order order,
		 bool leave_off);

/**
 * Let the task that fence_start() has just queued share its result with other daemons; see fence_once().
 * That also needs defaults.record_dir.
 *
 * @param situation  from fence_situation_describe(); it is copied
 */
void fence_set_situation(struct fence *f, uint32_t node_id, const char *situation);

/**
 * End the node's task early, if it has one. The running agent completes, and devices that were turned
 * off are turned on again, but nothing else is started. The end is reported as usual.
 */
void fence_stop(struct fence *f, uint32_t node_id);

/** Return true if a task for this node is queued or running. */
bool fence_busy(const struct fence *f, uint32_t node_id);

/** Return true if qdiskd's own fence methods are running, for any node. */
static inline bool fence_agents_running(const struct fence *f)
{
	for (uint32_t i = 0; i < QD_NODE_MAX; i++) {
		if (f->job[i].state == FENCE_RUNNING && f->job[i].order.task == QD_TASK_METHODS)
			return true;
	}
	return false;
}

#endif
