/* SPDX-License-Identifier: BSD-3-Clause */
/* The command `qdisk-tool check`: inspects this node and reports configuration mistakes. */
#ifndef QD_TOOL_CMD_CHECK_H
#define QD_TOOL_CMD_CHECK_H

#include <stdbool.h>
#include <stdio.h>
#include <sys/types.h>

#include "core/check/disk_report.h"
#include "options.h"
#include "io/fence/session.h"
#include "io/pacemaker/cib.h"
#include "daemon/status/writer.h"

/** A finding names at most this many of Pacemaker's devices, so that it displaces no other finding. */
#define TOOL_CHECK_DEVICES_NAMED 32u

/**
 * Run `qdisk-tool check`.
 *
 * Checks the file given with -c, or else the configuration that qdiskd would use. Prints the
 * findings, and with -v also the timeouts; with --json, prints one JSON object instead. Changes
 * nothing, but may block for several seconds on corosync, the quorum disk and the fence agents.
 *
 * @return TOOL_OK; TOOL_NO if at least one finding is an error; TOOL_CONFIG if there is no
 *         configuration to check
 */
int cmd_check(const struct options *o);

/**
 * Compute the parameters that qdiskd uses on this node, or would use if it were started.
 *
 * Waits up to three seconds for corosync. Uses static storage, so it is not reentrant.
 *
 * @return false if there is no configuration, or if it yields no usable interval and tko. In that
 *         case at most node_id and token_ms are meaningful; they come from corosync.
 */
bool tool_effective_params(struct qd_params *ret_params);

/* ---- Inspection of this host ---- */

/**
 * Find the configured quorum disk and describe it.
 *
 * @param[in,out] ret_disk  must be zeroed by the caller, because values that cannot be determined
 *                          are left unchanged. If the disk is not found or has no valid label, its
 *                          member `error` receives the reason.
 */
void tool_check_disk(const struct qd_config *config, struct check_disk_info *ret_disk);

/**
 * Determine the kind, the NVMe keep-alive timeout and the I/O scheduler of a block device. If the
 * scheduler cannot be read from sysfs, that member of `ret_disk` is left unchanged.
 */
void tool_check_device(dev_t rdev, struct check_disk_info *ret_disk);

/**
 * Run qdisk-check-paths to check the storage paths to the quorum disk. Blocks for up to 5 seconds.
 *
 * @param[in,out] disk  `path` names the device, or is "" if the device is not known. `queue` and
 *                      `queue_ms` are set if multipath queues I/O while no path is available.
 * @param report        receives the findings; may be NULL
 */
void tool_check_paths(struct check_disk_info *disk, struct check_report *report);

/**
 * Begin the session `s` of the next three functions. They share it because it keeps an agent's
 * metadata, and running the agent for that is most of the cost of a check.
 *
 * @return the session, which the caller frees with fence_session_free(); NULL if there are no resources
 *         for one. Those functions then ask no agent.
 */
struct fence_session *tool_check_session_new(const struct qd_config *config);

/**
 * Inspect the fencing and quorum settings in Pacemaker's CIB. Does nothing if there is no CIB file.
 *
 * @param[in,out] inputs  receives the members that describe Pacemaker
 * @param report          receives warnings about fence delays, or about a CIB that cannot be read
 * @return the CIB's contents in static memory, or NULL if there is no CIB that can be read
 */
const struct cib *tool_check_pacemaker(struct fence_session *s, struct check_inputs *inputs,
				       struct check_report *report);

/** Report each node without a power device, which outage mode needs and a node that was added later
 * may lack. */
void tool_check_power_devices(struct fence_session *s, const struct cib *cib,
			      const struct check_inputs *inputs, struct check_report *report);

/**
 * Find the nodes after whose fencing outage mode would give no vote, and warn of those that have
 * methods in cluster.conf. This asks the agents for their metadata.
 *
 * @param cib  the result of tool_check_pacemaker()
 * @return those nodes
 */
qd_mask tool_check_outage_fencing(struct fence_session *s, const struct check_inputs *inputs,
				  const struct cib *cib, struct check_report *report);

/**
 * Return true if the cluster is a pair whose nodes race to fence each other in a partition without
 * the disk, so that it relies on fence_delay. See doc/protocol.txt, "Outage mode".
 *
 * @param cib  the result of tool_check_pacemaker(); may be NULL
 */
bool tool_check_pair_races(const struct qd_params *params, const struct cib *cib);

/**
 * Return true if any file that matches the glob(7) pattern contains `text`. The pattern may contain
 * braces. Only the first 4 KiB of each file are searched.
 */
bool tool_check_file_contains(const char *pattern, const char *text);

/**
 * Check for settings of this host that interfere with fencing even though the fence agent responds.
 *
 * @param cib     the result of tool_check_pacemaker(), whose fence devices count too; may be NULL
 * @param report  receives the findings
 */
void tool_check_fence_host(const struct qd_config *c, const struct cib *cib,
			   struct check_report *report);

/**
 * Check for storage services that systemd may stop before qdiskd at shutdown, which would take the
 * quorum disk away too early. Also warns if pcs is installed without the package qdisk-pcs. Does
 * nothing on a host without systemd. Blocks for up to 5 seconds.
 *
 * @param report  receives the findings
 */
void tool_check_units(struct check_report *report);

/**
 * Read the kernel's timeouts that determine how long I/O stalls when a storage path fails.
 *
 * Examines the block device and all devices beneath it. If there are several paths, the largest
 * value of each timeout is returned.
 *
 * @param sys             mount point of sysfs, normally "/sys"
 * @param[out] ret_paths  overwritten; timeouts that cannot be read are 0
 */
void tool_path_timeouts(const char *sys, dev_t rdev, struct disk_report_paths *ret_paths);

/* ---- Output ---- */

/** Print the findings and a summary as text. With `verbose`, add the timeouts. */
void tool_check_show(const struct check_inputs *inputs, const struct check_report *report,
		     bool verbose, FILE *out);

/** Maximum size of one string in the JSON output, in bytes. Remedies and names are shorter. */
#define TOOL_TEXT_MAX 800u

/** Size of a buffer that holds the JSON output with the maximum number of findings, in bytes. */
#define TOOL_JSON_MAX (CHECK_FINDINGS_MAX * 2u * TOOL_TEXT_MAX + 16384u)

/** Append the member "findings" to the JSON object that is open in `o`. */
void tool_findings_json(struct out *o, const struct check_report *report);

/** Print the result of a check as one JSON object. See qdisk-status(5), "JSON". */
void tool_check_json(const struct check_inputs *inputs, const struct check_report *report,
		     FILE *out);

#endif
