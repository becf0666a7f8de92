/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The liveness message, which a node sends over CPG to the other members of its partition. It lets
 * them distinguish a node that has lost the quorum disk from a node that is dead.
 *
 * doc/protocol.txt, "Liveness messages", explains why it is sent.
 * qdiskd/io/corosync/liveness_msg.c encodes it.
 */
#ifndef QD_LIVENESS_H
#define QD_LIVENESS_H

#include "qd_format.h"

/** What a node without the disk says about outage mode. The values are part of the wire format. */
enum qd_readiness {
	QD_READINESS_UNSTATED, /* it has the disk, or is one of a pair */
	QD_READINESS_UNREADY,
	QD_READINESS_ASKS, /* it is not ready, and asks for the consent of the other members */
	QD_READINESS_READY,
};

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
	enum qd_readiness readiness;
	qd_mask consents; /* the asking nodes to which the sender consents; see qd_guard_consent() */
	/* The only membership in which that request and that consent may be sent; otherwise zero. */
	struct qd_ring_id ring;
};

/** Return true if the message has any content, and must therefore be repeated. */
static inline bool qd_liveness_msg_repeats(const struct qd_liveness_msg *msg)
{
	return msg->disk_failed || msg->probe || msg->acked || msg->consents;
}

#endif
