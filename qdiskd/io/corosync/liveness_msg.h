/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Liveness messages, which the daemons exchange over CPG. A message reports whether the sender's
 * quorum disk has failed, and acknowledges that certain nodes without a disk are alive. Its return
 * to the sender also proves that corosync is delivering messages. These functions are pure; qdiskd
 * and the simulator share them.
 *
 * A message can wait in corosync for as long as the token is lost, so its arrival time does not
 * show when its content was true. Each message therefore has a number, and an acknowledgment names
 * the last number received from the acknowledged node. That node knows by its own clock when it
 * sent that message, and thus the earliest time at which the acknowledgment can have been made. For
 * the same reason, a node sends a message only after its previous one has returned. Messages with
 * another ring ID are ignored.
 *
 * The messages also carry the consent by which a node becomes ready for outage mode without the disk;
 * see qdiskd/core/guard/consent.c. Like an acknowledgment, a consent names the message that it answers.
 */
#ifndef QD_COROSYNC_LIVENESS_MSG_H
#define QD_COROSYNC_LIVENESS_MSG_H

#include "cs.h"

/** Number of recent messages whose send time is kept. An acknowledgment of an older one is void. */
#define LIVENESS_MSG_KEPT 16u
/** How often a message is repeated per interval. */
#define LIVENESS_MSG_PER_INTERVAL 4u
/** Size of the longest message, in bytes. */
#define LIVENESS_MSG_BYTES (40u + 8u * QD_NODE_MAX)

/** What has been sent and received in the current membership. Times are CLOCK_BOOTTIME. */
struct liveness_msg {
	uint32_t node_id;	/* this node's ID; 0 until it has sent a message */
	struct qd_ring_id ring; /* the current ring ID */
	uint64_t number;	/* of this node's last message; the sequence starts at random */
	uint64_t in_flight;	/* number of this node's message in flight; 0 if none */
	uint64_t sent_ms[LIVENESS_MSG_KEPT]; /* at [number % LIVENESS_MSG_KEPT]; 0 if not sent */
	/* When this node sent the latest of its messages that has returned; 0 if none has. */
	uint64_t round_trip_sent_ms;
	/* When this node sent the latest of its messages that a peer has acknowledged; 0 if
	 * none. */
	uint64_t liveness_acked_ms;
	/* The last message from each peer, at [node ID - 1]. */
	struct {
		uint64_t number;  /* 0 if there was no message */
		bool disk_failed; /* it reports that the peer's quorum disk has failed */
		uint64_t arrival_ms;
		enum qd_readiness readiness;
		/* When this node sent the request to which it consents; 0 if it has no consent. */
		uint64_t consented_ms;
	} heard[QD_NODE_MAX];
};

/**
 * Reset the state. `random` seeds the message numbers, to set them apart from another process's.
 */
void liveness_msg_begin(struct liveness_msg *state, uint64_t random);

/** Record a new ring ID, and discard everything that was received under the old one. */
void liveness_msg_new_membership(struct liveness_msg *state, struct qd_ring_id ring);

/** Discard the last message of a node whose daemon has left the group. */
void liveness_msg_gone(struct liveness_msg *state, uint32_t node_id);

/**
 * Encode the next message. It acknowledges only nodes from which a message has been received.
 *
 * @param node_id  this node's ID
 * @param now_ms   the time, which must be read before the message is sent
 * @return the size of the message in `bytes`
 */
size_t liveness_msg_encode(struct liveness_msg *state, uint32_t node_id,
			   const struct qd_liveness_msg *message, uint64_t now_ms,
			   uint8_t bytes[LIVENESS_MSG_BYTES]);

/** Record that the message was sent. The caller must not send another while `in_flight` is set. */
void liveness_msg_sent(struct liveness_msg *state);

/**
 * Process a message that has arrived at `now_ms`.
 *
 * @param from  the sender's node ID, as reported by corosync
 * @return false if the message was ignored, because it is malformed, has an unknown version, or has
 *         another ring ID
 */
bool liveness_msg_receive(struct liveness_msg *state, uint32_t from, const void *bytes, size_t size,
			  uint64_t now_ms);

/** Return those of `members` whose last message reports that their quorum disk has failed. */
qd_mask liveness_msg_disk_failed(const struct liveness_msg *state, qd_mask members);

/** Return those of `members` whose last message arrived after `since_ms`. */
qd_mask liveness_msg_heard(const struct liveness_msg *state, qd_mask members, uint64_t since_ms);

/**
 * Fill in the liveness members of `cs` for the protocol, based on cs->members.
 *
 * @param heard_since_ms  a report of a working disk counts only if it arrived after this time
 */
void liveness_msg_export(const struct liveness_msg *state, uint64_t heard_since_ms,
			 struct qd_corosync *cs);

#endif
