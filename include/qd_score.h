/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Scheduling of heuristics, and calculation of a node's score from their results.
 *
 * This module decides when each heuristic is to run and how a result changes the score. It runs
 * nothing and reads no clock: the caller executes the commands and reports their outcome. The
 * daemon uses runner.h for that, and the simulator uses simulated commands. Times are milliseconds
 * of CLOCK_BOOTTIME. See doc/protocol.txt, "Heuristics".
 */
#ifndef QD_SCORE_H
#define QD_SCORE_H

#include "qd_config.h"

/** Whether a heuristic's command is currently running. */
enum qd_heuristic_phase { QD_HEUR_IDLE, QD_HEUR_RUNNING };

/** The state of one heuristic. */
struct qd_heuristic_state {
	enum qd_heuristic_phase phase;
	bool up;	       /* it currently contributes to the score */
	bool proven;	       /* it has succeeded at least once since it was configured */
	uint32_t misses;       /* number of consecutive failures; see qd_score_ended() */
	uint32_t uncounted_ms; /* the fraction of an interval that slow failures have left over */
	uint64_t next_ms;      /* when its next run is due */
	uint64_t started_ms;   /* when its latest run began */
	uint32_t limit_ms;     /* how long that run may take; at least 1 and at most timeout_ms */
	/* The settings of struct qd_heuristic, with the defaults applied. */
	uint32_t score, interval_ms, tko, timeout_ms;
	bool timeout_is_derived; /* from the token timeout */
};

/** The state of all heuristics, in the order of the configuration. */
struct qd_score {
	uint32_t count;
	struct qd_heuristic_state heuristic[QD_HEURISTICS_MAX];
};

/**
 * The effect of a run on its heuristic:
 *
 *   QD_HEUR_SAME      there is nothing new to report
 *   QD_HEUR_UP        the heuristic has come up
 *   QD_HEUR_DOWN      the heuristic has gone down, or has failed tko times without having been up
 *   QD_HEUR_MISSED    the run failed, but there have been fewer than tko consecutive failures
 *   QD_HEUR_UNPROVEN  the heuristic has failed tko times but stays up; see qd_score_ended()
 */
enum qd_heuristic_change {
	QD_HEUR_SAME,
	QD_HEUR_UP,
	QD_HEUR_DOWN,
	QD_HEUR_MISSED,
	QD_HEUR_UNPROVEN
};

/**
 * Get the time from the start of one run of a heuristic to the start of the next.
 *
 * @return the configured interval in milliseconds, or else a default between 100 and 2000. The
 *         default aims to let a failure move the master role before corosync has formed a new
 *         membership.
 */
uint32_t qd_heuristic_interval_ms(const struct qd_heuristic *heuristic,
				  const struct qd_params *params);

/**
 * Get the time after which a run of a heuristic is killed.
 *
 * @return the configured timeout in milliseconds, or else the larger of the heuristic's interval
 *         and params->heuristic_timeout_ms
 */
uint32_t qd_heuristic_timeout_ms(const struct qd_heuristic *heuristic,
				 const struct qd_params *params);

/**
 * Get the worst-case time from a failure of what a heuristic tests until the heuristic is down, if
 * its runs end within its interval.
 *
 * @return the heuristic's interval * (its tko + 1), in milliseconds
 */
uint64_t qd_heuristic_down_ms(const struct qd_heuristic *heuristic, const struct qd_params *params);

/**
 * Initialize the state from the configured heuristics. All of them begin down and are due at once.
 * A heuristic's tko defaults to 3.
 *
 * @param[out] score  overwritten completely; it keeps no pointers into `config`
 */
void qd_score_init(struct qd_score *score, const struct qd_config *config,
		   const struct qd_params *params, uint64_t now_ms);

/**
 * Replace the heuristics after a reload. The caller must have canceled all runs.
 *
 * A heuristic whose command is unchanged keeps its state and its count of failures. Every heuristic
 * is next due one interval from now, which gives the canceled runs time to end.
 *
 * @param[in,out] score         the state that belongs to `from`; afterwards it belongs to `to`
 * @param score_was_sufficient  whether the node's score was sufficient before the reload. New
 *                              heuristics begin up if it was, and down otherwise.
 */
void qd_score_change(struct qd_score *score, const struct qd_config *from,
		     const struct qd_config *to, const struct qd_params *params,
		     bool score_was_sufficient, uint64_t now_ms);

/**
 * Select a heuristic that is due, and mark it as running. Call this until it returns -1. The caller
 * must start each selected heuristic, kill it after its limit_ms, and report its outcome with
 * qd_score_ended().
 *
 * @return the heuristic's index in the configuration, or -1 if none is due
 */
int qd_score_due(struct qd_score *score, uint64_t now_ms);

/**
 * The outcome of a run. QD_RUN_OVERDUE means that the run exceeded its timeout and its process
 * group was killed; this counts as a failure.
 */
enum qd_heuristic_end { QD_RUN_OK, QD_RUN_FAILED, QD_RUN_OVERDUE };

/**
 * Record the outcome of a run.
 *
 * One success brings the heuristic up, and tko consecutive failures bring it down. The exception is
 * a heuristic that began up after a reload and has never succeeded. It stays up, so that a typing
 * error in its command cannot take nodes down, and QD_HEUR_UNPROVEN is returned once.
 *
 * A failed run counts once for each of the heuristic's intervals that it took, and at least once.
 *
 * @param index  the index that qd_score_due() returned
 */
enum qd_heuristic_change qd_score_ended(struct qd_score *score, unsigned index,
					enum qd_heuristic_end end, uint64_t now_ms);

/**
 * Calculate the node's score. If there are no heuristics, both results are 1.
 *
 * @param[out] ret_score  the sum of the scores of the heuristics that are up
 * @param[out] ret_max    the sum of the scores of all heuristics
 */
void qd_score_sum(const struct qd_score *score, uint32_t *ret_score, uint32_t *ret_max);

/** Return the lowest sufficient score: min_score, or score_max / 2 + 1 if min_score is 0. */
uint32_t qd_score_required(uint32_t min_score, uint32_t score_max);

#endif
