/*
 * Derived timeouts, and validation of the configuration.
 *
 * The protocol's timeouts follow from interval, tko and corosync's timeouts. Each formula is
 * defined once, as a function in this header, so that all code uses the same one. qdisk-rules(7),
 * "Timings", explains the timeouts and the constraints between them.
 *
 * The functions perform no I/O and allocate nothing. Except for qd_config_check(), they expect
 * validated values (tko >= QD_TKO_MIN).
 */
#ifndef QD_LAWS_H
#define QD_LAWS_H

#include "qd_config.h"

/**
 * Get withdraw_timeout, the heartbeat age at which a node must withdraw its vote.
 *
 * Peers may elect a new master once a heartbeat is tko intervals old. Withdrawing one interval
 * earlier ensures that the old vote is withdrawn before that can happen.
 *
 * @return (tko - 1) * interval, in milliseconds
 */
static inline uint64_t qd_law_withdraw_ms(const struct qd_timings *t)
{
	return (uint64_t)(t->tko - 1) * t->interval_ms;
}

/**
 * Get heartbeat_timeout, the heartbeat age at which a node has timed out.
 *
 * Its peers may then replace it as master, and the node itself begins a new incarnation. A timeout
 * alone does not cause the node to be fenced.
 *
 * @return tko * interval, in milliseconds
 */
static inline uint64_t qd_law_replaced_ms(const struct qd_timings *t)
{
	return (uint64_t)t->tko * t->interval_ms;
}

/**
 * Length of the survivor lease: how long a sole survivor may keep its vote without access to the
 * quorum disk. It covers the failover of a storage array, which takes up to 30 seconds. A node that
 * starts meanwhile must wait equally long, so all nodes need the same value and it is not
 * configurable. See qdisk-rules(7), "The last man".
 */
#define QD_LEASE_MS 40000u

/**
 * Get the time for which a quorum disk must be watched to find out whether a node writes to it.
 *
 * @param interval_ms  the interval of the nodes that may be using the disk. It is read from the
 *                     disk and may be any value, so it is capped at QD_INTERVAL_MS_MAX.
 * @return two intervals, but at least 3 seconds, in milliseconds
 */
static inline uint32_t qd_law_watch_ms(uint32_t interval_ms)
{
	uint32_t i_ms = interval_ms < QD_INTERVAL_MS_MAX ? interval_ms : QD_INTERVAL_MS_MAX;

	return i_ms > 1500 ? 2 * i_ms : 3000;
}

/**
 * Get the shortest permissible watchdog timeout.
 *
 * The watchdog must not reset a node whose last sign of life is more recent than eviction_timeout.
 * That sign of life can come up to two intervals after the last pet, because a hanging read delays
 * the next pet until the read is found to be late.
 *
 * @return eviction_timeout + 2 * interval, in milliseconds
 */
static inline uint32_t qd_law_watchdog_ms(const struct qd_params *p)
{
	return p->death_ms + 2 * p->t.interval_ms;
}

/** Return qd_law_watchdog_ms() rounded up to whole seconds, the unit of watchdog devices. */
static inline uint32_t qd_law_watchdog_s(const struct qd_params *p)
{
	return (qd_law_watchdog_ms(p) + 999) / 1000;
}

/**
 * Get the number of cycles for which a starting node observes the disk before it may run.
 *
 * @return tko, but at most 8
 */
static inline uint32_t qd_law_look_cycles(const struct qd_timings *t)
{
	return t->tko < 8 ? t->tko : 8;
}

/**
 * Get the time from a master's last heartbeat until a new master has been elected.
 *
 * @return interval * (tko + master_wait + upgrade_wait), in milliseconds
 */
static inline uint64_t qd_law_master_recovery_ms(const struct qd_timings *t)
{
	return (uint64_t)t->interval_ms * (t->tko + t->master_wait + t->upgrade_wait);
}

/**
 * Get the minimum of quorum.device.sync_timeout (the constraint sync-timeout-range).
 *
 * This is also the value that is written to corosync.conf. A larger one has a drawback, because a
 * dead daemon prolongs the sync phase of all nodes by sync_timeout.
 *
 * @return interval * (min(tko, 8) + master_wait + upgrade_wait + 2), in milliseconds
 */
static inline uint64_t qd_law_sync_ms(const struct qd_timings *t)
{
	return (uint64_t)t->interval_ms *
	       (qd_law_look_cycles(t) + t->master_wait + t->upgrade_wait + 2u);
}

/**
 * Get the shortest usable eviction_timeout.
 *
 * This much time is needed to distinguish a dead node from one whose disk path hangs, and to elect
 * a successor meanwhile. If the token timeout is shorter, a node is not declared dead before its
 * heartbeat_timeout.
 *
 * @param timings      supplies master_wait
 * @param interval_ms  the interval to use, which may be that of a slower peer
 * @return max(10, 2 * (master_wait + 1)) intervals, in milliseconds
 */
uint64_t qd_law_least_death_ms(const struct qd_timings *t, uint32_t interval_ms);

/**
 * Extend a duration by the worst-case clock drift between two nodes.
 *
 * The clock rates of running nodes are assumed to differ by less than one part in 2 * tko (the
 * assumption bounded-clock-drift in qdisk-safety(7)).
 *
 * @param ms  a duration as measured by one node
 * @return the longest duration that another node can measure for it, in milliseconds
 */
static inline uint64_t qd_law_drift_ms(const struct qd_timings *t, uint64_t ms)
{
	return ms + ms / (2u * t->tko) + 1;
}

/**
 * Get vote_lifetime, the longest time for which corosync may count a vote after the daemon has
 * stopped renewing it.
 *
 * @return device_timeout + token + consensus + sync_timeout, in milliseconds
 */
static inline uint64_t qd_law_counted_ms(const struct qd_params *p)
{
	return (uint64_t)p->v_ms + p->token_ms + p->consensus_ms + p->y_ms;
}

/**
 * Get vote_expiry_wait, the time that a node must wait until a peer's vote has certainly expired.
 * This assumes that the peer has the same parameters; see also qd_forget_ms().
 *
 * @return vote_lifetime + clock drift + 2 * interval, in milliseconds
 */
static inline uint64_t qd_law_forget_ms(const struct qd_params *p)
{
	return qd_law_drift_ms(&p->t, qd_law_counted_ms(p)) + 2u * (uint64_t)p->t.interval_ms;
}

/**
 * Derive the effective parameters from the configuration and validate them.
 *
 * Applies the defaults of qdisk(5), then checks the timing constraints of qdisk-rules(7). For node
 * IDs, votes and totem timeouts, corosync's values override the file's. Keeps no pointers.
 *
 * @param config           parsed configuration, without defaults
 * @param cs_config        corosync's runtime configuration. If cs_config->known is false, the
 *                         corosync.conf that would be generated is validated instead.
 * @param[out] ret_params  effective parameters; valid only if 0 is returned
 * @param[out] findings    errors, warnings and notices; previous contents are discarded
 * @return the number of errors (not an errno). Warnings are not counted.
 */
unsigned qd_config_check(const struct qd_config *config, const struct qd_facts *facts,
			 struct qd_params *ret_params, struct qd_findings *findings);

/**
 * Format the quorum section of corosync.conf that matches the given parameters.
 *
 * @param[out] text  buffer of `size` bytes, of which 200 are always enough. The output is truncated
 *                   if necessary, and ends with a NUL if `size` is not 0.
 * @return the length of the untruncated output, like snprintf()
 */
size_t qd_corosync_lines(const struct qd_params *params, char *text, size_t size);

#endif
