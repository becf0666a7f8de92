/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Ask the local Pacemaker, through its command-line tools and through qdisk-fencer-client. The tools
 * are run by qdisk-run-client.
 *
 * The functions block, so the daemon calls them only in its helper program. Each runs its command
 * with the runner `r`, and kills it after `limit_ms`. Unless stated otherwise, each returns the
 * command's exit status, or -1 if the command was killed or its output cannot be parsed. A `node` is
 * Pacemaker's name of the node; see cib_node_find().
 */
#ifndef QD_PACEMAKER_TOOLS_H
#define QD_PACEMAKER_TOOLS_H

#include "output.h"
#include "service_disks.h"
#include "io/system/runner_job.h"

/** The tool that sends requests to the fencer, for messages. */
#define PACEMAKER_FENCE_TOOL "stonith_admin"

/** Exit statuses. The first four come only from qdisk-fencer-client. */
enum {
	PACEMAKER_AGENT_FAILED = 1, /* a Pacemaker before 2.1.3 also reports "off" this way */
	PACEMAKER_REPORTED_OFF = 3,
	PACEMAKER_TIMED_OUT = 124,
	PACEMAKER_REFUSED = 69, /* the fencer has not run the device */
	PACEMAKER_BUSY = 75,	/* it may be running, but accepts no connection */
	/* No tool of Pacemaker has this status. Their own, 102, can also mean a full backlog. */
	PACEMAKER_NOT_RUNNING = 121,
	PACEMAKER_NOT_INSTALLED = 127,
};

/**
 * Read the fencing history. The fencer answers at once, even while corosync has no token.
 *
 * @param node              "*" selects all nodes
 * @param[out] ret_pending  whether an operation is in progress; false on failure
 */
int pacemaker_history_fetch(struct runner *r, const char *node, uint64_t limit_ms,
			    bool *ret_pending);

/**
 * Have the fencer fence a node, and wait for the result. The fencer does not check quorum, and it
 * cannot cancel the operation. It starts only when corosync delivers messages, which after a node's
 * death is in the new membership.
 *
 * @param timeout_ms  the fencer allows each device this long, and adds the devices' delays
 * @param[out] job    how the command ended
 */
int pacemaker_fence(struct runner *r, const char *node, bool leave_off, uint64_t timeout_ms,
		    uint64_t limit_ms, struct runner_job *job);

/** Have the fencer turn a node on. The parameters and the result are as for pacemaker_fence(). */
int pacemaker_power_on(struct runner *r, const char *node, uint64_t timeout_ms, uint64_t limit_ms,
		       struct runner_job *job);

/**
 * Have the local fencer turn a node off with one device, and wait for the result. That is no operation: it
 * has no entry in the history, and Pacemaker's controller does not learn of it.
 *
 * @param device  the ID of its resource; the other parameters are as for pacemaker_fence()
 * @return 0; PACEMAKER_REFUSED if no agent was run; any other value after a failure
 */
int pacemaker_device_off(struct runner *r, const char *device, const char *node,
			 uint64_t timeout_ms, uint64_t limit_ms, struct runner_job *job);

/** Update a transient attribute of this node, so that the DC runs its scheduler at once. */
int pacemaker_wake(struct runner *r, uint64_t limit_ms);

/** Set or delete the transient attribute "terminate" of a node, which makes the scheduler fence it. One
 * that somebody else has set is not deleted. */
int pacemaker_terminate(struct runner *r, const char *node, bool wanted, uint64_t limit_ms);

/** Tell the fencer that an administrator has turned the node off. `job` is how the command ended. */
int pacemaker_confirm_off(struct runner *r, const char *node, uint64_t limit_ms,
			  struct runner_job *job);

/**
 * List the devices with which the local fencer can fence a node. A device without a fixed list of
 * targets is asked for it, and is left out if it does not answer within `timeout_ms`.
 *
 * @param[out] ret_ids  `size` bytes for the resource IDs, separated by commas; "" on failure
 */
int pacemaker_devices_list(struct runner *r, const char *node, uint64_t timeout_ms, char *ret_ids,
			   size_t size);

/**
 * Start to ask a device, through the fencer, whether the node is on. The device runs no other action
 * meanwhile, and killing the job does not free it; only `timeout_ms` does. Wait for the job with
 * runner_job_finish(). Its exit status is 0 if the node is on, and otherwise one of those above.
 */
void pacemaker_query_start(struct runner *r, const char *device, const char *node,
			   uint64_t timeout_ms, struct runner_job *job);

/** The time that a tool may take in addition to the timeout that the fencer applies. */
#define PACEMAKER_TOOL_MARGIN_MS 3000u

/** The exit status of qdisk-top-priority for a node that is not favored. */
#define PACEMAKER_NOT_FAVORED 3

/**
 * Ask Pacemaker's scheduler whether priority-fencing-delay, or its saved value, favors a node.
 *
 * @return 0 if so; PACEMAKER_NOT_FAVORED if not; any other value if the answer is unknown
 */
int pacemaker_top_priority(struct runner *r, uint32_t node_id, uint64_t limit_ms);

/** Read the cluster's state from crm_mon. `cib` is as for pacemaker_cluster_read(). */
int pacemaker_cluster_fetch(struct runner *r, const struct cib *cib, uint64_t limit_ms,
			    struct pacemaker_cluster *ret);

/** Ask crm_mon which resources are active on this node, and add their devices to `set`. The arguments
 * are as for service_disks_find(). */
int pacemaker_disks_fetch(struct runner *r, const struct cib *cib, uint32_t node_id,
			  uint64_t limit_ms, struct data_disks *set);

#endif
