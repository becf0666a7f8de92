/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Derived timeouts, and validation of the configuration.
 *
 * The protocol's timeouts follow from interval, tko and corosync's timeouts. Each formula is
 * defined once, as a function in this header, so that all code uses the same one. doc/protocol.txt,
 * "Timeouts", explains the timeouts and the constraints between them.
 *
 * The functions perform no I/O and allocate nothing. Except for qd_params_resolve(), they expect
 * validated values (tko >= QD_TKO_MIN).
 */
#ifndef QD_PARAMS_H
#define QD_PARAMS_H

#include "qd_config.h"

/**
 * Get withdraw_timeout, the heartbeat age at which a node must withdraw its vote.
 *
 * Peers may elect a new master once a heartbeat is tko intervals old, so the node stops relying on
 * its last read one interval earlier. The withdrawal alone does not prevent split brain, because
 * corosync may apply it much later. The new master therefore also waits for this node's voting
 * mark; see qdiskd/core/protocol/vote.c.
 *
 * @return (tko - 1) * interval, in milliseconds
 */
static inline uint64_t qd_withdraw_timeout_ms(const struct qd_timings *timings)
{
	return (uint64_t)(timings->tko - 1) * timings->interval_ms;
}

/**
 * Get heartbeat_timeout, the heartbeat age at which a node has timed out.
 *
 * Its peers may then replace it as master, and the node itself begins a new incarnation. A timeout
 * alone does not cause the node to be fenced.
 *
 * @return tko * interval, in milliseconds
 */
static inline uint64_t qd_heartbeat_timeout_ms(const struct qd_timings *timings)
{
	return (uint64_t)timings->tko * timings->interval_ms;
}

/**
 * Length of the survivor lease: how long a sole survivor may keep its vote without access to the
 * quorum disk. It covers the failover of a storage array, which takes up to 30 seconds. A node that
 * starts meanwhile must wait equally long, so all nodes need the same value and it is not
 * configurable. The lease is described in doc/protocol.txt, "Survivor lease".
 */
#define QD_LEASE_MS 40000u

/**
 * Get the time for which a quorum disk must be watched to find out whether a node writes to it.
 *
 * @param interval_ms  the interval of the nodes that may be using the disk. It is read from the
 *                     disk and may be any value, so it is capped at QD_INTERVAL_MS_MAX.
 * @return two intervals, but at least 3 seconds, in milliseconds
 */
static inline uint32_t qd_activity_watch_ms(uint32_t interval_ms)
{
	uint32_t capped_ms = interval_ms < QD_INTERVAL_MS_MAX ? interval_ms : QD_INTERVAL_MS_MAX;

	return capped_ms > 1500 ? 2 * capped_ms : 3000;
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
static inline uint32_t qd_watchdog_timeout_ms(uint64_t eviction_timeout_ms, uint64_t interval_ms)
{
	return (uint32_t)(eviction_timeout_ms + 2 * interval_ms);
}

/** Return qd_watchdog_timeout_ms() rounded up to whole seconds, the unit of watchdog devices. */
static inline uint32_t qd_watchdog_timeout_s(const struct qd_params *params)
{
	return (qd_watchdog_timeout_ms(params->eviction_timeout_ms, params->timings.interval_ms) +
		999) /
	       1000;
}

/**
 * Get the number of cycles for which a starting node observes the disk before it may run.
 *
 * @return tko, but at most 8
 */
static inline uint32_t qd_startup_cycles(const struct qd_timings *timings)
{
	return timings->tko < 8 ? timings->tko : 8;
}

/**
 * Get the time from a master's last heartbeat until a new master has been elected.
 *
 * @return interval * (tko + master_wait + upgrade_wait), in milliseconds
 */
static inline uint64_t qd_master_recovery_ms(const struct qd_timings *timings)
{
	return (uint64_t)timings->interval_ms *
	       (timings->tko + timings->master_wait + timings->upgrade_wait);
}

/**
 * Get the minimum of quorum.device.sync_timeout (the constraint sync-timeout-range).
 *
 * This is also the value that is written to corosync.conf. A larger one has a drawback, because a
 * dead daemon prolongs the sync phase of all nodes by sync_timeout.
 *
 * @return interval * (min(tko, 8) + master_wait + upgrade_wait + 2), in milliseconds
 */
static inline uint64_t qd_min_sync_timeout_ms(const struct qd_timings *timings)
{
	return (uint64_t)timings->interval_ms *
	       (qd_startup_cycles(timings) + timings->master_wait + timings->upgrade_wait + 2u);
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
static inline uint64_t qd_min_eviction_timeout_ms(const struct qd_timings *timings,
						  uint32_t interval_ms)
{
	const uint32_t intervals = 2 * (timings->master_wait + 1);

	return (intervals > 10 ? intervals : 10) * (uint64_t)interval_ms;
}

/**
 * Get the eviction_timeout that applies if neither interval nor tko is configured.
 *
 * @param params  supplies the timings, and corosync's token and consensus timeouts
 * @return in milliseconds; see eviction_timeout_ms in struct qd_params
 */
uint32_t qd_default_eviction_timeout_ms(const struct qd_params *params);

/**
 * Return true if the configured or default path_timeout is 0, so that the master evicts a member as
 * soon as its heartbeat times out. See path_timeout in qdisk(5).
 */
bool qd_evicts_at_tko(const struct qd_config *config);

/**
 * Extend a duration by the worst-case clock drift between two nodes.
 *
 * The clock rates of running nodes are assumed to differ by less than one part in 2 * tko (the
 * assumption bounded-clock-drift in doc/proof.txt).
 *
 * @param ms  a duration as measured by one node
 * @return the longest duration that another node can measure for it, in milliseconds
 */
static inline uint64_t qd_with_drift_ms(const struct qd_timings *timings, uint64_t ms)
{
	return ms + ms / (2u * timings->tko) + 1;
}

/**
 * Get vote_lifetime, the longest time for which corosync may count a vote after the daemon has
 * stopped renewing it.
 *
 * @return device_timeout + token + consensus + sync_timeout, in milliseconds
 */
static inline uint64_t qd_vote_lifetime_ms(const struct qd_params *params)
{
	return (uint64_t)params->device_timeout_ms + params->token_ms + params->consensus_ms +
	       params->sync_timeout_ms;
}

/**
 * Get the time after which systemd restarts a daemon whose main loop hangs.
 *
 * The peers fence such a node after vote_lifetime, or after path_timeout if that is shorter, but never
 * before heartbeat_timeout. Half of that time is left for the restart. With the default timings, the
 * other half exceeds the pause that corosync tolerates.
 *
 * @return milliseconds; at least four intervals, because the daemon reports only at ticks
 */
static inline uint64_t qd_hang_timeout_ms(const struct qd_params *params)
{
	const uint64_t heartbeat_ms = qd_heartbeat_timeout_ms(&params->timings),
		       lifetime_ms = qd_vote_lifetime_ms(params),
		       least_ms = 4 * (uint64_t)params->timings.interval_ms;
	uint64_t fenced_ms =
		params->path_timeout_ms > heartbeat_ms ? params->path_timeout_ms : heartbeat_ms;

	if (fenced_ms > lifetime_ms)
		fenced_ms = lifetime_ms;
	return fenced_ms / 2 > least_ms ? fenced_ms / 2 : least_ms;
}

/**
 * Get vote_expiry_wait, the time that a node must wait until a peer's vote has certainly expired.
 * This assumes that the peer has the same parameters; see also qd_cluster_vote_expiry_wait_ms().
 *
 * @return vote_lifetime + clock drift + 2 * interval, in milliseconds
 */
static inline uint64_t qd_vote_expiry_wait_ms(const struct qd_params *params)
{
	return qd_with_drift_ms(&params->timings, qd_vote_lifetime_ms(params)) +
	       2u * (uint64_t)params->timings.interval_ms;
}

/** The time allowed for the login to a BMC and its cutting the power. */
#define QD_FENCE_DEVICE_MS 15000u

/**
 * Get the default fence_delay for devices without a delay of their own.
 *
 * @return QD_FENCE_DEVICE_MS plus a margin for a delayed write, token + consensus, in milliseconds
 */
static inline uint64_t qd_least_default_fence_delay_ms(const struct qd_params *params)
{
	return (uint64_t)QD_FENCE_DEVICE_MS + params->token_ms + params->consensus_ms;
}

/**
 * Get the consensus timeout that CMAN used if cluster.conf had none.
 *
 * @return in milliseconds, token + 2000 for more than two nodes, and otherwise a fifth of the token
 *         timeout, but between 200 and 2000
 */
static inline uint32_t qd_cman_consensus_ms(uint32_t token_ms, uint32_t node_count)
{
	if (node_count > 2)
		return token_ms + 2000;
	if (token_ms < 1000)
		return 200;
	return token_ms < 10000 ? token_ms / 5 : 2000;
}

/**
 * Derive the effective parameters from the configuration and validate them.
 *
 * Applies the defaults of qdisk(5), then checks the timing constraints of doc/protocol.txt. For node
 * IDs, votes and totem timeouts, corosync's values override the file's. Keeps no pointers.
 *
 * @param config           parsed configuration, without defaults
 * @param cs_config        corosync's runtime configuration. If cs_config->known is false, the
 *                         corosync.conf that would be generated is validated instead.
 * @param[out] ret_params  effective parameters; valid only if 0 is returned
 * @param[out] findings    errors, warnings and notices; previous contents are discarded
 * @return the number of errors (not an errno). Warnings are not counted.
 */
unsigned qd_params_resolve(const struct qd_config *config, const struct qd_cs_config *cs_config,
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
