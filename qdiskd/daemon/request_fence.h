/* SPDX-License-Identifier: BSD-3-Clause */
/* The requests of the programs that fence a node or confirm that it is down. They only translate for the
 * fencing machine (include/qd_fencing.h). Each handler returns the length of its reply.
 *
 * NODE is a name or an ID, and a TIME is in ms of CLOCK_BOOTTIME. The reply "refused" gives a reason.
 *
 * After an upgrade, a new client may meet a daemon of the previous release. A request whose meaning
 * changes therefore needs a new name. "fence" and "fence-done" belong to release 1.0.0. */
#ifndef QD_DAEMON_REQUEST_FENCE_H
#define QD_DAEMON_REQUEST_FENCE_H

#include "request.h"

/** "NODE TIME": Pacemaker has wanted the node fenced since then. The reply is "done"; "runs" or "later",
 * after which the client asks again; or "yours INCARNATION", after which it runs the methods itself. */
size_t on_fence_begin(const struct request *q);

/** "NODE INCARNATION TIME RESULT": the client has run the methods against that incarnation, beginning at
 * that time, with this enum qd_fence_result. The reply is "runs" while the disk checks a success, and
 * otherwise "ok". */
size_t on_fence_result(const struct request *q);

/** "NODE": the reply is "runs" while the disk checks a success, "done" if the node counts as fenced,
 * "rebooted" if a reboot has made that needless, and otherwise "may". */
size_t on_fence_wait(const struct request *q);

/** "NODE": the helper could not switch the node on again after its fencing. The reply is "ok". */
size_t on_fence_left_off(const struct request *q);

/** "NODE": the reply "ok" has the node's incarnation, or 0 if that is unknown. */
size_t on_fence_incarnation(const struct request *q);

/** "NODE": the reply "ok" has the incarnation and the sequence number of a running node's last heartbeat. */
size_t on_fence_heartbeat(const struct request *q);

/** "NODE": the reply is "on", "off" or "unknown". */
size_t on_fence_power(const struct request *q);

/** The reply has one line per node, in the format of a fence agent's "list" action. */
size_t on_fence_list(const struct request *q);

/** The reply "ok" has the names of the nodes that this node is waiting for, one per line. */
size_t on_fence_missing(const struct request *q);

/**
 * "NODE": an administrator confirms that the node is off, or runs neither cluster software nor services.
 * If the node may have newer data, the request must end with the word "discard", or the reply is
 * "outdated". The reply "ok" has the text "NAME ID", for Pacemaker. So has the reply "pacemaker", after
 * which the client must give the confirmation to Pacemaker, and repeat the request.
 */
size_t on_fence_ack(const struct request *q);

/** "NODE OUTCOME PROBLEM": an administrator has tested the node's fence devices. */
size_t on_fence_tested(const struct request *q);

#endif
