/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The timings from which the nodes derive the order of a race to fence, and what they have announced
 * to each other about them. The announcements travel over CPG, because a node that races may never
 * have read the quorum disk. See doc/protocol.txt, "Outage mode".
 */
#ifndef QD_RACE_H
#define QD_RACE_H

#include "qd_params.h"

/** Every setting that shifts the race, in milliseconds. */
struct qd_race_timings {
	uint32_t fence_delay_ms, post_fail_ms, token_ms, interval_ms, heartbeat_timeout_ms;
	/* token + consensus: the time in which corosync drops a lost node */
	uint32_t separation_ms;
};

/** What has been announced since a daemon or a node last joined or left. */
struct qd_announced {
	qd_mask nodes; /* those whose announcement has arrived; this node's own must return too */
	qd_mask old;   /* those of `nodes` that run qdisk 1.0.0, which announces no race timings */
	struct qd_race_timings longest; /* the longest values of the `nodes` that are not old */
	/* Those of `nodes` that report QD_STORAGE_HANGS or worse, and those that report
	 * QD_STORAGE_FAILS; see include/qd_storage.h. */
	qd_mask storage_lost, storage_fails;
};

/** Return the race timings of a node with these parameters. */
static inline struct qd_race_timings qd_race_timings_of(const struct qd_params *p)
{
	return (struct qd_race_timings){
		.fence_delay_ms = p->fence_delay_ms,
		.post_fail_ms = p->post_fail_ms,
		.token_ms = p->token_ms,
		.interval_ms = p->timings.interval_ms,
		.heartbeat_timeout_ms = (uint32_t)qd_heartbeat_timeout_ms(&p->timings),
		.separation_ms = p->token_ms + p->consensus_ms,
	};
}

/** Raise each value of `timings` to that of `other`, if that is longer. */
void qd_race_timings_raise(struct qd_race_timings *timings, struct qd_race_timings other);

#endif
