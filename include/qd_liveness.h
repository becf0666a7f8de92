/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The liveness message, which a node sends over CPG to the other members of its partition. It lets
 * them distinguish a node that has lost the quorum disk from a node that is dead.
 *
 * qdisk-protocol(7), "Failure detection", specifies when it is sent.
 * qdiskd/io/corosync/liveness_msg.c encodes it.
 */
#ifndef QD_LIVENESS_H
#define QD_LIVENESS_H

#include "qd_format.h"

/** The content of a liveness message. If all fields are 0, the node has nothing to report. */
struct qd_liveness_msg {
	bool disk_failed; /* the sender cannot write heartbeats to the quorum disk */
	/* A member's heartbeats are missing, so this node wants to test corosync's traffic. It
	 * sends liveness messages even if it has nothing to report, because their return shows that
	 * the traffic still flows. The flag only causes the messages to be sent, and is not part of
	 * them. It is unrelated to the partition probes of struct qd_probe. */
	bool probe;
	/* The nodes whose liveness the sender acknowledges: they are alive without the quorum disk,
	 * and no node has fenced them. */
	qd_mask acked;
};

#endif
