/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The state of the local corosync, as last observed by the adapter in qdiskd/io/corosync/. The
 * engine passes a snapshot of it to every step of the protocol.
 *
 * Besides their settings, the daemons send three kinds of message over CPG:
 *   - an echo proves to its sender that a vote has been or can be delivered
 *     (qdiskd/io/corosync/echo.h).
 *     It also tells the other daemons that the sender is running, and which quorum disk it uses. Each
 *     daemon therefore sends one in every membership, and whenever another daemon starts;
 *   - a liveness message is sent only while heartbeats are failing or missing, and distinguishes a
 *     node without the disk from a dead one (include/qd_liveness.h);
 *   - a test message is sent when the token stands still or a peer asks, so that a network failure is
 *     noticed before corosync forms a new membership (qdiskd/core/protocol/partition.c).
 */
#ifndef QD_COROSYNC_H
#define QD_COROSYNC_H

#include "qd_format.h"
#include "qd_race.h"

/**
 * Return for how long no token must arrive until it counts as standing still: a fifth of the token
 * timeout. By default, an idle corosync holds the token for slightly less.
 */
static inline uint32_t qd_token_still_ms(uint32_t token_ms)
{
	return token_ms / 10 * 2;
}

/**
 * Return the period at which the adapter looks for a new token. A short consensus timeout leaves the
 * probes little time before the new membership, so it looks twice as often then.
 */
static inline uint32_t qd_token_look_ms(uint32_t token_ms, uint32_t consensus_ms)
{
	return qd_token_still_ms(token_ms) / (consensus_ms < token_ms ? 2 : 1);
}

/** The consent of all other members that this node become ready for outage mode without the disk. */
struct qd_consent {
	qd_mask nodes; /* the membership, which is each member's list of nodes; 0 without consent */
	uint64_t
		asked_ms; /* when this node sent the oldest of the requests that they have answered */
};

/**
 * A snapshot of corosync's state. While the daemon is not connected, all fields are 0 except
 * `process_exited` and the three members that follow it. Times are milliseconds of CLOCK_BOOTTIME.
 */
struct qd_corosync {
	bool connected; /* the daemon has a connection to corosync */
	uint32_t
		instance; /* tells corosync's processes apart: the process ID, or 0 if it is unknown */
	/* There is no connection, and the corosync process is known to have exited. Only this
	 * proves that it no longer reports quorum to its clients. */
	bool process_exited;
	bool restarting;	   /* that process has exited, and a new one accepts connections */
	uint32_t disconnect_count; /* how often this daemon has lost its connection to corosync */
	/* How often `members` has been replaced, by a new membership or by a lost connection. A
	 * reader of snapshots can tell from this whether it has missed a membership. */
	uint32_t membership_count;
	/* A call into corosync has been blocked for more than one interval. Corosync may be gone,
	 * but it may also still be counting the vote. */
	bool stalled;

	/* The newest membership. It is known from the beginning of its sync phase. */
	struct qd_ring_id ring;
	qd_mask members;
	uint32_t members_dropped; /* number of members whose IDs, above 64, do not fit the mask */

	/* What corosync reports to its clients. During the sync phase, `quorate` and `view` still
	 * describe an earlier membership. */
	bool syncing; /* corosync is in the sync phase */
	bool quorate;
	qd_mask view;	   /* the member list that was reported together with `quorate` */
	uint64_t view_seq; /* sequence number of that view's ring ID */

	/* From votequorum_getinfo(). These are read again after each callback, after each accepted
	 * withdrawal, and whenever a vote request has a different outcome than the previous one. */
	uint32_t quorum, total_votes, expected_votes, device_votes;
	bool registered; /* the quorum device is registered with votequorum */
	/* Corosync has disabled the quorum device because its quorum section does not allow one.
	 * It rejects registration and votes until a reload or a restart fixes that. */
	bool device_disabled;

	/* The outcome of the newest vote request (votequorum_qdevice_poll()) that has completed. */
	uint64_t polled_seq; /* the request's sequence number; 0 if there has been none */
	/* False if corosync rejected the request or the connection was lost. The request has then
	 * had no effect. */
	bool polled_accepted;
	/* True if the vote was cast. A cast that misses its deadline is sent as a withdrawal. */
	bool polled_cast;
	struct qd_ring_id polled_ring; /* the ring ID for which the request was made */
	/* Whether the node may still be quorate after a withdrawal. The value false proves that it
	 * is not, even if a new membership is about to form. The value true proves nothing.
	 *
	 * The field is set to false only after an accepted withdrawal, outside the sync phase, if
	 * neither votequorum's QUORATE flag nor the view that clients see indicates quorum. Both
	 * are read after the withdrawal and again after each callback. After any other request, the
	 * field is set to true without asking corosync. */
	bool polled_quorate;

	/* Corosync distributes a vote in a message that is not tied to a ring ID, so the vote can
	 * take effect in a later membership. qdiskd/io/corosync/echo.h explains how this is
	 * tracked. */
	bool stale_cast;	   /* a cast from an earlier membership may count in this one */
	bool stale_cast_inherited; /* the previous daemon may have left such a cast behind */
	bool vote_in_flight; /* the message for a cast or withdrawal may not have arrived yet */
	bool cast_in_flight; /* such a message carries a cast */
	bool late_cast_in_flight; /* that cast was executed late, because corosync was stalled */

	/* What the daemons report to each other over CPG. See qdiskd/core/protocol/liveness.c. */
	qd_mask disk_failed; /* members that have reported that their quorum disk has failed */
	/* Those of them that report being ready for outage mode, and those that report the opposite.
	 * Neither set has the nodes of a pair, or those that run qdisk 1.0.0. */
	qd_mask ready, unready;
	qd_mask asking; /* the `unready` members that ask for this node's consent */
	struct qd_consent consent;
	/* Nodes whose qdiskd has sent a message and is not known to have exited. A node that drops
	 * out of the membership stays in this set. */
	qd_mask daemons;
	/* Those `daemons` that have sent a message since their node joined. */
	qd_mask daemons_since_join;
	/* Nodes whose qdiskd has exited cleanly, whether or not it wrote its shutdown record. */
	qd_mask left;
	/* Members whose latest liveness message arrived within the last interval. A node with a working
	 * disk sends such messages only if it has a reason, such as missing a peer's heartbeats, so a
	 * healthy member is usually not in this set. */
	qd_mask heard;
	/* Current or former members whose latest echo names a different quorum disk. */
	qd_mask other_disk;
	/* When this node sent the latest of its liveness messages that has come back to it in the
	 * current membership; 0 if none has. It proves that corosync's traffic flowed after that
	 * time. */
	uint64_t round_trip_sent_ms;
	uint64_t test_sent_ms; /* when a test message was sent that has not returned; 0 if none */
	/* When this node sent the latest of its liveness messages that a peer has acknowledged in
	 * the current membership; 0 if there is none. The ack itself was given at some later
	 * time. */
	uint64_t liveness_acked_ms;
	/* What the daemons exchange with their settings; see daemon/monitor_cluster.c. */
	struct qd_announced announced;
};

#endif
