/* SPDX-License-Identifier: BSD-3-Clause */
/* Fencing operations of the daemon. Nothing in this file blocks.
 *
 * An operation goes through stages until one of them fences the node. Each stage is a task of the
 * helper program (task.h), which does the blocking work (session.h). With fence="auto" the stages
 * are, in this order:
 *
 *	1. If the node has fence methods in cluster.conf, check Pacemaker's history, and wait for
 *	   Pacemaker if it is already fencing the node.
 *	2. Run those methods.
 *	3. Ask Pacemaker to fence the node, unless it has only the same methods.
 *
 * News that Pacemaker has fenced the node takes the place of the remaining stages; see fence_heard().
 * If no operation is there to take the news, the daemon starts one with fence_seen.news_only.
 *
 * A running agent is never killed before its timeout, because that could leave the node powered
 * off between the two halves of a reboot. See qdisk-protocol(7), "Fencing". */
#ifndef QD_FENCE_FENCE_H
#define QD_FENCE_FENCE_H

#include <stdbool.h>
#include <stdint.h>

#include "qd_config.h"
#include "io/system/runner.h"
#include "task.h"

/** Receives the result of an operation, which is never QD_FENCE_NONE. It is not called from within
 * fence_start(), and may itself call fence_start(). */
typedef void (*fence_done_fn)(void *arg, uint32_t node_id, enum qd_fence_result result);

struct fence;

/** State of a node's fencing operation. */
enum fence_state { FENCE_IDLE, FENCE_QUEUED, FENCE_RUNNING };

/** The stages of an operation; see the top of this file. */
enum fence_stage {
	FENCE_STAGE_HISTORY, /* check Pacemaker's history */
	FENCE_STAGE_JOIN,    /* wait for the operation that Pacemaker has started */
	FENCE_STAGE_METHODS,
	FENCE_STAGE_PACEMAKER, /* ask Pacemaker */
	FENCE_STAGE_ACCEPT,    /* decide what Pacemaker's success proves */
	FENCE_STAGE_END,
};

/** News that makes it unnecessary to fence a node. */
enum fence_news_kind {
	FENCE_NEWS_NONE,
	FENCE_NEWS_FENCED,    /* Pacemaker has fenced it with a device */
	FENCE_NEWS_CONFIRMED, /* an administrator has confirmed that it is down */
};

/** The fencing operation for one node. */
struct fence_job {
	struct fence *fence;
	enum fence_state state;
	enum fence_stage stage;
	struct fence_helper helper;
	uint32_t node_id;
	enum fence_news_kind news;    /* see fence_heard() */
	bool news_judged;	      /* FENCE_STAGE_ACCEPT has been started */
	bool methods_tried;	      /* FENCE_STAGE_METHODS has been started */
	uint64_t started_ms;	      /* CLOCK_BOOTTIME */
	bool leave_off, has_quorum;   /* see struct fence_seen */
	bool dropped_by_quorum;	      /* likewise */
	bool same_methods;	      /* likewise */
	bool answers_early;	      /* likewise */
	enum fence_outcome early;     /* of a FENCE_MSG_OUTCOME; 0 if there was none */
	bool answered;		      /* that has been reported, and the node is being turned on */
	bool was_pending, news_only;  /* likewise */
	bool failed;		      /* a stage has failed */
	bool dropped;		      /* start no further stage; see fence_drop() */
	bool awaited;		      /* Pacemaker is waiting for it; see fence_awaited() */
	char name[QD_NODE_NAME_LEN];  /* of the node */
	char agent[QD_NODE_NAME_LEN]; /* the agent that was started last; "" if none */
	uint32_t method, device;      /* the position of that agent, counted from 0 */
};

/** All fencing operations of the daemon. Use it from the main thread only. */
struct fence {
	struct runner *runner;
	struct fence_task defaults; /* the configuration, this node's ID, the timeout and paths */
	int event_fd;		    /* readable while operations are queued */
	fence_done_fn done;
	fence_msg_fn on_message;
	void *arg;
	struct fence_job job[QD_NODE_MAX]; /* indexed by node ID - 1 */
};

/**
 * Initialize `f`. `runner` must outlive it. `arg` is passed to both callbacks.
 *
 * @return 0, or a negative errno
 */
int fence_open(struct fence *f, struct runner *runner, fence_done_fn done, fence_msg_fn on_message,
	       void *arg);

/** Release `f` without reporting results. A fence method that is running completes by itself, and so
 * does a reboot in halves.
 * Call runner_close() next. */
void fence_close(struct fence *f);

/**
 * Use this configuration for every stage that starts from now on.
 *
 * @param config   must stay valid and unchanged until the next call
 * @param self_id  the ID of this node
 */
void fence_configure(struct fence *f, const struct qd_config *config, uint32_t self_id);

/** Return the descriptor to poll for reading. When it is readable, call fence_dispatch(). */
int fence_fd(const struct fence *f);

/** Begin a few of the queued operations, and act on news. `now_ms` is CLOCK_BOOTTIME. */
void fence_dispatch(struct fence *f, uint64_t now_ms);

/** What the daemon knows of a node, apart from its configuration. */
struct fence_seen {
	const char *name; /* its name in corosync; NULL or "": the configured name */
	bool was_pending; /* Pacemaker was last known to be fencing it */
	bool leave_off;	  /* Pacemaker wants it turned off instead of rebooted */
	bool has_quorum;  /* see qd_fences_with_quorum() */
	/* Corosync has dropped the node, and the quorum disk has given quorum to this partition
	 * alone. Pacemaker then fences the node of its own accord, and the daemon will hear of it. */
	bool dropped_by_quorum;
	/* Pacemaker fences it only with its methods in cluster.conf, through fence_qdisk. On any node,
	 * that agent waits for an operation that the master has begun, and for its retries. */
	bool same_methods;
	bool is_retry;
	/* A vote waits for the result, so a success is reported before the node is turned on again. The
	 * operation stays busy until then, and ends by reporting the same result once more. */
	bool answers_early;
	bool news_only; /* switch no device, and only judge the news of fence_heard() */
};

/**
 * Queue a fencing operation. It replaces one with `news_only`, whose result is then not reported.
 *
 * @param seen  is copied; may be NULL
 * @return 0; -EBUSY if an operation for this node has not ended; -EINVAL if the ID is not in
 *         1..QD_NODE_MAX or there is no configuration
 */
int fence_start(struct fence *f, uint32_t node_id, const struct fence_seen *seen);

/**
 * Give news to the node's operation, if there is one. The caller must have checked that the news is
 * newer than the node's last return.
 *
 * The operation uses it at the next fence_dispatch(), or when its running methods have failed. It ignores
 * Pacemaker's devices unless the configuration allows fencing through Pacemaker.
 */
void fence_heard(struct fence *f, uint32_t node_id, enum fence_news_kind news);

/**
 * End an operation early, because the node has returned, has been fenced in another way, or is
 * another node's to fence.
 *
 * The running agent completes, and devices that were turned off are turned on again. Nothing else
 * is started, but Pacemaker cannot cancel a request that it has received. The result is reported as
 * usual, but a failure is logged as "abandoned". Does nothing if there is no operation.
 */
void fence_drop(struct fence *f, uint32_t node_id);

/**
 * Note that Pacemaker's device fence_qdisk is waiting for this node's operation. The operation
 * then skips the stages that wait for Pacemaker, since each would wait for the other.
 *
 * @return false if the operation has no means left but Pacemaker, and has already asked it
 */
bool fence_awaited(struct fence *f, uint32_t node_id, uint64_t now_ms);

/** Return the running operation for a node, which belongs to `f`, or NULL if there is none or it has
 * answered early. */
const struct fence_job *fence_running_job(const struct fence *f, uint32_t node_id);

/** Return true if an operation for this node is queued or running. */
bool fence_busy(const struct fence *f, uint32_t node_id);

/** Return true if qdiskd's own fence methods are running, for any node. */
static inline bool fence_agents_running(const struct fence *f)
{
	for (uint32_t i = 0; i < QD_NODE_MAX; i++) {
		const struct fence_job *job = &f->job[i];

		if (job->state == FENCE_RUNNING && job->stage == FENCE_STAGE_METHODS)
			return true;
	}
	return false;
}

#endif
