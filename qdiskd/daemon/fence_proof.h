/* SPDX-License-Identifier: BSD-3-Clause */
/* Remember when each node's fence devices were last seen to stop it, on all nodes and across restarts.
 * A false success spreads in the same way, and makes every node distrust the devices.
 * The evidence comes from qdiskd/core/protocol/witness.c and from drill.h. */
#ifndef QD_DAEMON_FENCE_PROOF_H
#define QD_DAEMON_FENCE_PROOF_H

#include "io/corosync/cs.h"
#include "io/fence/task.h"

struct daemon;

/** The findings about the fence devices of all nodes. All zero is the initial state. */
struct fence_proofs {
	struct cs_proof_table newest;
	qd_mask unsaved;    /* the nodes whose finding has not been written to its file */
	qd_mask distrusted; /* the distrusted nodes for which a finding has said so */
	uint32_t refuted_digest[QD_NODE_MAX]; /* at [node ID - 1], the digest in that finding */
	/* At [node ID - 1], the last incarnation whose end has been recorded as a proof. */
	uint64_t incarnation[QD_NODE_MAX];

	struct fence_helper helper;
	uint32_t node;	   /* the node whose file the helper writes, or has written last */
	uint64_t retry_ms; /* after a failure, no helper is started before this time */
};

/** Load the findings of earlier daemons. Call this once, after fence_trust_begin(). It blocks on the
 * local file system. */
void fence_proof_begin(struct daemon *d);

/** Record what the protocol has witnessed, exchange the findings with the other nodes, and have new ones
 * saved. Call this at each tick, after fence_trust_tick(). */
void fence_proof_tick(struct daemon *d);

/**
 * Record a finding about the end of a peer's incarnation. A proof also ends the distrust of the devices.
 *
 * @param digest  fence_trust.digest of the devices that were used
 */
void fence_proof_record(struct daemon *d, uint32_t id, uint64_t incarnation,
			enum cs_proof_kind kind, uint32_t digest);

/** Return true if the newest finding is a false success of the node's present devices. */
bool fence_proof_is_refuted(const struct daemon *d, uint32_t id);

/** Return the proof that applies to the node's present devices, or NULL. It belongs to `d`. */
const struct cs_proof *fence_proof_of(const struct daemon *d, uint32_t id);

#endif
