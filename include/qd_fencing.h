/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The fencing machine. There is one for each peer, and it decides everything about that peer's
 * fencing: whether, when and by which means; which news counts; whether the peer has returned; and
 * when to retry. The daemon only runs the tasks that it orders, and reports events.
 *
 *                 a reason from fence_decide()
 *      IDLE ------------------------------------> WAITING <-------------------------+
 *       ^  ^                                      | | | |                           |
 *       |  |   an administrator has confirmed;    | | | |  1. Pacemaker reports     |
 *       |  |   fence_qdisk reports a success;     | | | |     a success             |
 *       |  |   every means has failed;            | | | +-------------> JUDGING ----+
 *       |  |   another node has become master     | | |    2. the peer has          |
 *       |  +--------------------------------------+ | |       fence methods         |  the task
 *       |                                           | +---------------> METHODS ----+  fails
 *       |      there is no means                    |      3. Pacemaker may         |
 *   UNDEFINED <-------------------------------------+         be asked              |
 *                                                   +-----------------> REQUEST ----+
 *
 * A task that succeeds leads to IDLE, and so does a new incarnation of the peer, from any stage. If the
 * peer has not booted, METHODS first awaits its result. UNDEFINED also ends when the evicted peer writes
 * a heartbeat.
 *
 * Each means is tried once in an operation. WAITING lasts while an earlier task, Pacemaker or
 * fence_qdisk is at work on the peer, so that it is fenced only once. Nothing that the machine waits
 * for ever waits for it: fence_qdisk runs the methods itself unless they are already running.
 *
 * With quorum, a request would race Pacemaker's controller. The operation against a lost node then only
 * follows the controller's, and that against a member waits while the scheduler is asked to fence it.
 *
 * The machine consists of these files in qdiskd/core/protocol/:
 *
 *   fence_state.c      the transitions
 *   fence_life.c       whether the peer has returned, and so which news counts
 *   fence_decision.c   whether and when an operation begins
 *   fence_controller.c when it is left to Pacemaker's controller
 *   fence_request.c    the answer to fence_qdisk
 *   fence_confirm.c    for which peers this node waits, and which confirmations it accepts
 *   fence.c            what a result means, and when to retry
 *   fence_operation.c  the stages, and the events
 *
 * Times are milliseconds of CLOCK_BOOTTIME, and 0 means unknown or never.
 */
#ifndef QD_FENCING_H
#define QD_FENCING_H

#include "qd_format.h"

/* ---- State ---- */

/** The stages of this node's operation against a peer. */
enum qd_fence_stage {
	QD_STAGE_IDLE,
	QD_STAGE_UNDEFINED, /* there is no means of fencing the peer, so it is not retried */
	QD_STAGE_WAITING,
	QD_STAGE_JUDGING,
	QD_STAGE_METHODS,
	QD_STAGE_REQUEST,
};

/** The blocking work that the daemon does for the machine. At most one task runs for each peer. */
enum qd_fence_task {
	QD_TASK_NONE,
	QD_TASK_JUDGE,	 /* find out what a success of Pacemaker's devices proves; switch nothing */
	QD_TASK_METHODS, /* run the peer's fence methods in cluster.conf */
	QD_TASK_REQUEST, /* ask Pacemaker to fence the peer */
	QD_TASK_CONFIRM, /* repeat an administrator's confirmation to Pacemaker */
};

/** This node's operation against a peer. */
struct qd_fence_op {
	enum qd_fence_stage stage;
	uint32_t attempts; /* the operations that have begun against the peer's incarnation */
	uint64_t next_ms;  /* the earliest time for the next one */
	/* The peer has been fenced while it was running, and has not been evicted yet. */
	bool evict_next_tick;

	/* The last operation that has begun. */
	struct qd_fence_attempt {
		uint64_t incarnation; /* its target */
		uint64_t began_ms;
		uint64_t returned_ms; /* since when the peer may have been back in the cluster */
		uint64_t judged_ms;   /* the heard_ms of the last news that it has used */
		/* It takes the place of a request by Pacemaker, so its target may be running. */
		bool precedes_vote;
		bool second_hand; /* see qd_needs_first_hand_news() */
		bool joined;	  /* it waits for an operation of Pacemaker or fence_qdisk */
		/* Since when it waits for the scheduler to fence a member, and how it has prompted that. */
		uint64_t handed_over_ms;
		bool has_killed, terminates;
		bool methods_tried, pacemaker_tried;
		bool failed;	/* one of these means has failed */
		bool abandoned; /* it is left to another node, and starts no further task */
		/* The peer has rejoined without the disk, so no incarnation would show that a success
		 * concerns an earlier boot. */
		bool voided;
		/* Its target has replaced the original one without a boot, while the methods ran. They
		 * are stopped, and count only if they have cut the power nevertheless. */
		bool inherited;
	} attempt;

	/* The task can outlast its operation, because a running agent is never killed. That could leave
	 * the peer switched off between the two halves of a reboot. */
	enum qd_fence_task task;
	bool task_counts;   /* its result is still wanted */
	bool task_stopping; /* it needs no order to stop, or has had one */

	/* What fence_qdisk has asked for, or what Pacemaker would ask for if it had quorum. */
	uint64_t
		requested; /* the incarnation whose end Pacemaker is still waiting for; 0 if none */
	uint64_t rejoined_ms; /* when the peer may first have joined since that was recorded */
	uint64_t caller_ms;   /* since when it has been running the peer's methods on this node */
};

/** One report of Pacemaker's fencer. */
struct qd_fence_report {
	uint64_t began_after_ms; /* the local fencer knew of no operation then */
	uint64_t ended_after_ms;
	uint64_t heard_ms; /* when the report arrived */
};

/** The latest news about a peer. It is kept until newer news of its kind replaces it. */
struct qd_peer_news {
	struct qd_fence_report fenced, confirmed, failed;
	uint64_t failed_ms;   /* when an attempt of Pacemaker or fence_qdisk last failed */
	uint64_t judged_ms;   /* the heard_ms of the last success that was judged while idle */
	uint64_t accepted_ms; /* when this node last accepted a confirmation */
	uint64_t repeated_ms; /* when it last repeated one to Pacemaker */
	/* This node has accepted a confirmation, and has neither met the peer nor seen it write since. */
	bool known_down;
};

/**
 * The evidence that a peer has returned. The quorum disk is not enough for that: a node that boots
 * without qdiskd joins corosync and runs services, while its slot still holds the fenced incarnation.
 */
struct qd_peer_life {
	uint64_t
		returned_ms; /* when it was last noticed to begin an incarnation, or possibly to join */
	uint64_t alive_ms; /* it has certainly run after this time */
	/* A recorded fencing answers the requests that were made before this time. It is UINT64_MAX
	 * while the peer is known not to have joined since. */
	uint64_t absent_until_ms;
	uint64_t incarnation, heartbeat_ms; /* as last examined */
};

/* ---- Input ---- */

/** The means of fencing, and the state of the local Pacemaker. All zero describes a cluster in which
 * every node has fence methods, and which does not use Pacemaker. */
struct qd_fence_means {
	qd_mask no_methods;  /* the nodes that qdiskd does not fence with methods of cluster.conf */
	bool asks_pacemaker; /* the setting "fence" allows Pacemaker's devices */
	bool only_pacemaker; /* it allows nothing else */
	bool same_methods;   /* fence_qdisk is Pacemaker's only means */
	bool has_cib;	     /* the cluster uses Pacemaker, whether or not that is running */
	bool joined;	     /* Pacemaker shows this node as online */
	/* Pacemaker is running, and has been surveyed since the last membership and the last news. */
	bool current;
	bool needs_quorum; /* it is running, and its controller fences no node without quorum */
	bool controller_fences; /* it may be running, so that with quorum its controller decides */
	qd_mask spared;		/* with `joined`: the nodes that it shows as cleanly stopped */
	bool manages_nothing;	/* it manages no resource, so its scheduler fences no node */
	uint32_t dc;		/* the ID of its DC; 0 if that is unknown */
	bool lacks_quorum; /* that DC has no quorum, so the whole partition counts as without */
	qd_mask unclean;   /* the nodes that the controller does not know to be down */
};

/** What Pacemaker's fencer can report about a node, regardless of the requester. */
enum qd_news_kind {
	QD_NEWS_FENCED,	   /* a device has fenced it */
	QD_NEWS_CONFIRMED, /* an administrator has said that it is down, and no device has acted */
	QD_NEWS_FAILED,
};

/** A report of Pacemaker's fencer, for qd_hear_of_fencing(). */
struct qd_fence_news {
	enum qd_news_kind kind;
	uint32_t node; /* any value is allowed */
	/* A success may have left the node running, as one of storage fencing or sbd does. */
	bool may_leave_running;
	struct qd_fence_report report;
	uint64_t listening_ms; /* the local fencer has run at least since then */
};

/** The kinds of struct qd_fence_event. */
enum qd_fence_event_kind {
	QD_FENCE_TASK_ENDED,
	/* The task has fenced the node, and now switches it on. Its end is reported too. */
	QD_FENCE_TASK_ANSWERED,
	QD_FENCE_REPORTED, /* fence_qdisk or fence_node has run the node's methods */
	/* An administrator confirms that the node is down. The caller must have asked qd_confirm_check(). */
	QD_FENCE_CONFIRMED,
};

/** The data of QD_INPUT_FENCE_EVENT. An event for a node that is no peer is ignored. */
struct qd_fence_event {
	enum qd_fence_event_kind kind;
	uint32_t node;
	enum qd_fence_result result; /* except with QD_FENCE_CONFIRMED */
	/* With QD_FENCE_REPORTED: when the methods began, and the node's incarnation at that time. */
	uint64_t began_ms, incarnation;
};

/* ---- Output ---- */

/** The data of QD_ACT_FENCE. */
struct qd_fence_order {
	/* The task to start. QD_TASK_NONE asks the running one to end as soon as that is safe. */
	enum qd_fence_task task;
	bool has_quorum; /* see qd_fences_with_quorum(); sbd and watchdogs prove nothing without it */
	bool answers_early; /* a vote waits for the result, so QD_FENCE_TASK_ANSWERED is wanted */
	/* Pacemaker does not want the node fenced, so the task must not switch it on if it finds it off. */
	bool keeps_off;
	/* A request should only turn the node off, and leave it to the scheduler to fence it after the vote.
	 * Pacemaker then has no operation, and announces no result. */
	bool unannounced;
};

/** How far the fencing of a node's current incarnation is, or why fence_qdisk may not begin one. */
enum qd_fence_status {
	QD_FENCE_STATUS_ALLOWED, /* the node is not fenced, and nobody is running its methods */
	QD_FENCE_STATUS_DONE,	 /* the node has already been fenced */
	/* The node may still be running, but is cut off from shared storage. That is sufficient for
	 * taking over its services. */
	QD_FENCE_STATUS_FABRIC_FENCED,
	QD_FENCE_STATUS_REBOOTED, /* a reboot has ended the incarnation that was to be fenced */
	QD_FENCE_STATUS_PERHAPS_REBOOTED, /* heartbeats must still confirm that */
	QD_FENCE_STATUS_IN_PROGRESS, /* this node runs the methods, or checks their success on the disk */
	QD_FENCE_STATUS_MASTER_FENCES, /* the master does */
	/* This node is not quorate, or is a master that has not recovered from a lapse of its heartbeats. */
	QD_FENCE_STATUS_NO_QUORUM,
	QD_FENCE_STATUS_NO_SUCH_NODE, /* the node is not configured */
	QD_FENCE_STATUS_SELF,	      /* the target is this node */
	QD_FENCE_STATUS_OFF,	      /* fencing is disabled by fence="none" */
	QD_FENCE_STATUS_UNDEFINED,    /* the node has no fence method */
	QD_FENCE_STATUS_TURN_OVER,    /* this master is passing the turn to another partition */
};

/** Return true if services may start elsewhere. */
static inline bool qd_fence_is_done(enum qd_fence_status status)
{
	return status >= QD_FENCE_STATUS_DONE && status <= QD_FENCE_STATUS_REBOOTED;
}

/** Return true if the status is about to change without a further request. */
static inline bool qd_fence_is_under_way(enum qd_fence_status status)
{
	return status >= QD_FENCE_STATUS_PERHAPS_REBOOTED &&
	       status <= QD_FENCE_STATUS_MASTER_FENCES;
}

/** Whether this node accepts an administrator's confirmation that a peer is down, and if not, why. */
enum qd_confirm_status {
	QD_CONFIRM_ACCEPTED,
	QD_CONFIRM_UNSEEN,	  /* the peer's slot has not been read yet */
	QD_CONFIRM_WRITES,	  /* see qd_peer_may_be_running() */
	QD_CONFIRM_NO_MEMBERSHIP, /* corosync has not reported one */
	QD_CONFIRM_MEMBER,	  /* corosync lists the peer */
	QD_CONFIRM_NO_CONTROLLER, /* Pacemaker could not accept it yet, and might fence the peer later */
	QD_CONFIRM_FOR_MASTER,	    /* it must be given to the master */
	QD_CONFIRM_PACEMAKER_FIRST, /* Pacemaker's controller must accept it first */
};

#endif
