/* SPDX-License-Identifier: BSD-3-Clause */
/* Test the other nodes' fence devices periodically. */
#ifndef QD_DAEMON_MONITOR_FENCE_H
#define QD_DAEMON_MONITOR_FENCE_H

#include "io/fence/task.h"
#include "daemon/status/server.h"

struct daemon;

/** The periodic test of the peers' fence devices. Arrays are at [node ID - 1]. */
struct fence_monitor {
	uint32_t period_ms; /* the test period; shorter than an hour in tests */
	uint32_t resets;    /* counts the calls of fence_monitor_reset() */
	struct fence_helper helper;
	uint32_t node;	     /* the node whose devices are being tested; 0 if none */
	uint64_t started_ms; /* of that test */
	bool agent_ran;	     /* that test has run an agent, not only asked Pacemaker */
	enum qd_power power; /* what the devices have reported in that test */
	char first_problem[STATUS_REASON_LEN]; /* of that test; "" if none so far */
	uint64_t due_ms[QD_NODE_MAX];	       /* when to test next */
	uint32_t failures[QD_NODE_MAX];	       /* consecutive failed tests */
	uint32_t took_ms[QD_NODE_MAX]; /* how long the devices took to answer; 0 if unknown */
	char problem[QD_NODE_MAX][STATUS_REASON_LEN]; /* what is failing; "" if nothing */
	qd_mask degraded;     /* nodes that have a problem, but can still be fenced */
	qd_mask reported_off; /* running nodes that one of their devices reports as off */
	/* The nodes whose present devices have reported QD_POWER_ON in their last test, and those for
	 * which that is news. power_query.c clears the second set. */
	qd_mask reported_on, power_news;

	/* Set by request_fence.c: the nodes that could not be switched on after a fencing and have not
	 * returned, and their last incarnations. */
	qd_mask left_off;
	uint64_t left_off_incarnation[QD_NODE_MAX];
	/* Set by unfence.c: this node's reservation key is missing, or cannot be read. */
	bool own_key_fails;
	/* Set by pacemaker_watch.c: this node is online in Pacemaker. */
	bool pacemaker_online;
};

/** Schedule the first test of each peer's fence devices, at startup and after a reload. */
void fence_monitor_reset(struct daemon *d);

/** Start a test if one is due, and notice the return of nodes that were left off. Call this at each
 * tick. */
void fence_monitor_tick(struct daemon *d);

/** Cancel and postpone the running test, if any, because a fence device may be needed. */
void fence_monitor_stop(struct daemon *d);

/** Test a node's devices without delay. */
void fence_monitor_test_soon(struct daemon *d, uint32_t id);

/** Return true if the last test found no way to fence the node, or a device that reports it as off. */
bool fence_monitor_cannot_fence(const struct fence_monitor *r, uint32_t id);

/** Record the outcome of a test of node `id`. `problem` is one line, and is copied. */
void fence_monitor_record(struct daemon *d, uint32_t id, enum fence_outcome outcome,
			  const char *problem);

#endif
