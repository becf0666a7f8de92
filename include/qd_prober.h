/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The prober turns the protocol's requests for probes into tasks, and their findings and Pacemaker's
 * state into the struct qd_probe for the next step. It decides when to ask, and which answers count.
 *
 * It runs nothing and reads no clock. The daemon carries out its tasks with helper processes, and the
 * simulator answers them from its world. Times are milliseconds of CLOCK_BOOTTIME.
 */
#ifndef QD_PROBER_H
#define QD_PROBER_H

#include "qd_fencer.h"

/** The probes for the ranking log in to a fence device at most this often within this period, so that
 * an unstable network cannot exhaust its sessions or lock its account. Further ones only ping it. */
#define QD_PROBE_LOGINS_MAX	  3u
#define QD_PROBE_LOGINS_PERIOD_MS 600000u

/** The kinds of probes. At most one of each kind runs at a time. */
enum qd_probe_kind {
	QD_PROBE_DEVICE,    /* a peer's fence device, for the ranking */
	QD_PROBE_NETWORK,   /* this node's carrier and gateway */
	QD_PROBE_PACEMAKER, /* this node's services and priority */
	/* Any sign of life from a peer's fence device, for a race or a wait for that device. */
	QD_PROBE_RACE,
	QD_PROBE_KINDS
};

/** What the caller has to do about one kind of probe after qd_prober_tick(). */
struct qd_probe_task {
	bool running;  /* if this is false, cancel the probe; clear it when the probe ends */
	bool starts;   /* start a probe, in place of any that is running */
	bool logs_in;  /* it may log in to the fence device; otherwise it only pings that */
	uint32_t node; /* whose fence device it probes, or else this node */
};

/** The state of the prober. All zero is the initial state. */
struct qd_prober {
	struct qd_probe found; /* for qd_engine_probed(), after each tick and each finding */
	struct qd_probe_task task[QD_PROBE_KINDS];
	bool asks_fencer; /* the caller is to refresh qd_fencer_view.read_ms */

	bool needs_query;     /* the device has failed its last test, so a ping does not count */
	bool device_outdated; /* the device's answer is older than a loss of carrier */
	bool had_turn;	      /* qd_partition.had_turn at the previous tick */
	uint64_t login_allowed_ms[QD_PROBE_LOGINS_MAX]; /* when each login may be used again */

	uint32_t repeat_id; /* the qd_partition.repeat_id for which the network was probed last */
	bool repeats;	    /* that was not its first probe, so only a change is news */
	uint32_t network_results; /* what that probe has found so far */

	uint32_t race_probe_id; /* the qd_state.outage.probe_id for which QD_PROBE_RACE ran last */
	uint64_t race_probe_ms; /* when that was */
	qd_mask race_answered;	/* the rivals whose devices have answered in this race */
	uint64_t race_login_ms; /* when it last logged in */
	uint32_t race_pause_ms; /* from then until the next login; 0 before the first of a race */

	uint64_t begun_ms; /* when the probes for the ranking last began */

	qd_mask known;	       /* the nodes that Pacemaker last showed as online or unclean */
	uint64_t listening_ms; /* the qd_fencer_view.listening_ms for which that holds */
};

/** The latest that is known about the local Pacemaker. Without Pacemaker, all members are zero. */
struct qd_pacemaker_facts {
	bool may_run;
	bool freezes;		 /* see struct qd_fence_progress */
	qd_mask online, unclean; /* as it shows the nodes */
	qd_mask joined;		 /* those of `online` that have joined its cluster */
	uint64_t changed_ms;	 /* when its configuration or the membership last changed */
	uint32_t limit_ms;	 /* the longest time that an operation may take; 0 if unknown */
	uint32_t timeout_ms;	 /* the shortest time after which one may time out */
	struct qd_fencer_view fencer;
};

/** The input of qd_prober_tick(). The device is that of qd_partition.probe_target. */
struct qd_prober_input {
	uint64_t now_ms;
	bool device_failed_test; /* its last periodic test has shown that it cannot fence */
	bool device_in_use;	 /* this daemon is fencing with it */
	struct qd_pacemaker_facts pacemaker;
};

/** Update the tasks and the progress as the protocol's state requires. Call this before each tick. */
void qd_prober_tick(struct qd_prober *prober, const struct qd_state *state,
		    const struct qd_prober_input *input);

/** One finding of a running probe. A probe may have several. */
struct qd_probe_finding {
	enum qd_probe_kind kind;
	uint32_t flags; /* among QD_EXT_PROBE_RESULTS */
	bool queried;	/* a fence device has answered a status query, and not only a ping */
	uint64_t now_ms;
};

/** Record a finding. Return true if it is worth logging, which for QD_PROBE_RACE means that a race has
 * begun with a silent device. */
bool qd_prober_found(struct qd_prober *prober, const struct qd_state *state,
		     struct qd_probe_finding finding);

#endif
