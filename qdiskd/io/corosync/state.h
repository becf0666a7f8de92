/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The mailbox of the helper thread, and the functions that update its snapshot of corosync's state.
 * The functions are pure, so that test_state.c can test them without corosync.
 */
#ifndef QD_COROSYNC_STATE_H
#define QD_COROSYNC_STATE_H

#include "cs.h"

/** A liveness message to send on behalf of node `node_id`, which is this node. */
struct cs_send_liveness {
	bool pending; /* the message is new and has not been sent yet */
	uint32_t node_id;
	struct qd_liveness_msg message;
};

/** What the side thread has to tell the helper thread. */
struct cs_side_report {
	uint64_t connection;	  /* the connection that it concerns; 0 if there is no report */
	bool config_read;	  /* cs->config has been replaced */
	bool lost;		  /* cmap's connection has failed */
	char error[CS_ERROR_LEN]; /* a message to log, or "" */
};

/** The mailbox: requests that the helper thread has not begun. */
struct cs_mailbox {
	bool vote_pending, unregister, stop; /* which requests are present */
	struct cs_send_liveness liveness;
	struct cs_vote vote;
	struct cs_values values; /* settings to send; all zero if there are none */
	qd_mask kill;		 /* nodes whose corosync is to be killed */
	char reason[CS_REASON_LEN];
	struct cs_side_report side;
};

/** Convert `count` node IDs to a mask. *ret_dropped receives the number of IDs outside 1 to 64. */
qd_mask cs_mask(const uint32_t *ids, uint32_t count, uint32_t *ret_dropped);

/**
 * Apply votequorum's nodelist callback, which reports a new membership and starts the sync phase.
 */
void cs_state_membership(struct qd_corosync *s, struct qd_ring_id ring, const uint32_t *ids,
			 uint32_t count);

/** Apply libquorum's callback, which reports the view that corosync's clients see from now on. */
void cs_state_view(struct qd_corosync *s, bool quorate, uint64_t ring_seq, const uint32_t *ids,
		   uint32_t count);

/**
 * Record the result of a vote request.
 *
 * @param cast  what was actually polled; false if a cast was no longer valid
 * @return true if the result differs from the previous one
 */
bool cs_state_polled(struct qd_corosync *s, const struct cs_vote *vote, bool cast, bool accepted);

/** Clear the state after a disconnection, except for `process_exited` and the counts. */
void cs_state_reset(struct qd_corosync *s);

/** Store an error message for the caller to log. A repetition of the last message is ignored. */
void cs_state_error(struct cs_updates *updates, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

/**
 * Return true if the snapshots differ in a way that must wake the caller. Other changes, such as
 * polled_seq and the times of liveness messages, can wait until the caller's next cycle.
 */
bool cs_state_differs(const struct qd_corosync *a, const struct qd_corosync *b);

/**
 * Return true if the request is a cast that is still valid at `now_ms` (CLOCK_BOOTTIME). Otherwise
 * the vote must be withdrawn. See doc/protocol.txt, "Vote".
 */
bool cs_vote_due(const struct cs_vote *vote, uint64_t now_ms);

/** Parse the number in a cmap key "nodelist.node.NUMBER.FIELD". Return 0, or -EINVAL otherwise. */
int cs_node_position(const char *key, uint32_t *ret_position);

/**
 * Find the last SBD_WATCHDOG_TIMEOUT in the NUL-terminated text of sbd's environment file.
 *
 * @return its value in milliseconds; sbd's default of 5000 if it is not set; or 0 if it is invalid
 */
uint32_t cs_sbd_timeout(const char *text);

/** Buffer size for the paths of sbd's disks, of which it has up to three, in bytes. */
#define CS_SBD_DISKS_LEN 1024u

/** Copy the last SBD_DEVICE in that text, without quotes. Return false if it names no disk. */
bool cs_sbd_disks(const char *text, char ret_disks[CS_SBD_DISKS_LEN]);

#endif
