/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Choose the remedy for those problems in the status that can have several causes. All functions
 * are pure.
 */
#ifndef QD_STATUS_REMEDY_H
#define QD_STATUS_REMEDY_H

#include "service.h"

/** A remedy. `qdisk-tool check` repeats it, so it must fit into a finding. */
struct remedy {
	char text[256];
};

/** Size of the buffer for status_node_name(), in bytes. Longer names are truncated. */
#define STATUS_NAME_LEN 64u

/** Write the name of a node to `text`, or "node ID" if it has none. Return `text`. */
const char *status_node_name(const struct status_snapshot *s, uint32_t id,
			     char text[STATUS_NAME_LEN]);

/**
 * Return what to do about a shortage of votes.
 *
 * @param working        the members whose qdiskd is working
 * @param disk_readable  false if this node's knowledge of the peers' heartbeats is outdated
 */
struct remedy remedy_for_votes(const struct status_snapshot *s, qd_mask working,
			       bool disk_readable);

/** Return what to do about a corosync member that is not active on the quorum disk. */
struct remedy remedy_for_member(const struct status_snapshot *s, const struct status_node *node);

/** Return `first_step`, followed by the command that loads this cluster's configuration. */
struct remedy remedy_for_reload(const struct status_snapshot *s, const char *first_step);

/** Return how to stop or postpone the timeout of `node`. */
struct remedy remedy_for_timeout(const struct status_snapshot *s, const struct status_node *node);

/** Return what to do about a vote that is withdrawn or has expired. The text is static. It is empty
 * if the reason is temporary, or if the reason's own text includes the remedy. */
const char *remedy_for_vote_reason(const struct status_snapshot *s);

/** Return what to do about I/O to the quorum disk that fails or hangs. */
struct remedy remedy_for_disk(const struct status_snapshot *s);

/** Return what to do if this node has lost its access to shared storage. */
struct remedy remedy_for_cut_off(const struct status_snapshot *s);

/** Return what to do about a fence device of `node` that has failed this node's test. */
struct remedy remedy_for_fence_device(const struct status_snapshot *s,
				      const struct status_node *node);

/** Return what to do about an obstacle to the recovery of services. */
struct remedy remedy_for_obstacle(const struct status_snapshot *s, struct obstacle obstacle);

/** Return a static text on how to end the suspension of fencing; "" if there is none. */
const char *remedy_for_suspension(enum status_suspension suspension);

/** Return the remedy for a false success of a fence device of the node `id`. */
struct remedy remedy_for_false_success(const struct status_snapshot *s, uint32_t id);

#endif
