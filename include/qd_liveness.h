/*
 * The liveness message, which a node sends over CPG to the other members of its partition. It lets
 * them distinguish a node that has lost the quorum disk from a node that is dead.
 *
 * qdisk-rules(7), "Death", specifies when it is sent. qdiskd/corosync/liveness_msg.c encodes it.
 */
#ifndef QD_LIVENESS_H
#define QD_LIVENESS_H

#include "qd_format.h"

/** The content of a liveness message. If all members are 0, the node has nothing to report. */
struct qd_liveness_msg {
	bool disk_failed; /* the sender cannot write heartbeats to the quorum disk */
	/* The sender is missing a peer's heartbeats. It sends liveness messages even if it has
	 * nothing else to report, because their return shows that corosync's traffic still flows.
	 * This flag is not transmitted, and is unrelated to the probes of struct qd_probe. */
	bool probe;
	/* The sender promises the nodes in `acked` not to conclude from their missing heartbeats
	 * that they have lost quorum, so that they can enter outage mode. See
	 * qdiskd/protocol/outage.c. */
	bool promise;
	/* The nodes whose liveness the sender acknowledges: they are alive without the quorum disk,
	 * and no node has fenced them. */
	qd_mask acked;
};

#endif
