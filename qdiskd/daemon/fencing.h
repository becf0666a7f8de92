/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Connect the engine to the code that runs fence agents, and track which incarnation each operation
 * is about. The `ctx`, `arg` and `data` of the callbacks are the struct daemon.
 */
#ifndef QD_DAEMON_FENCING_H
#define QD_DAEMON_FENCING_H

#include "io/fence/fence.h"
#include "log_backoff.h"
#include "qd_protocol.h"

struct daemon;

/** The action that a client has requested for one incarnation of a node. */
struct requested_action {
	uint64_t incarnation; /* 0 if there was no request */
	bool leave_off;	      /* "off" instead of "reboot" */
};

/**
 * The evidence that a fenced node has not returned to the cluster.
 *
 * The quorum disk cannot show that: a node that boots without qdiskd joins corosync and runs
 * services, while its slot still holds the incarnation that was fenced. Memberships are identified
 * by qd_corosync.membership_count, and 0 means none. Arrays are at [node ID - 1].
 */
struct node_returns {
	uint32_t latest; /* the last membership that has been examined */
	qd_mask members; /* its members */
	/* The last membership in which the node was, or may have been, part of the cluster. */
	uint32_t present_in[QD_NODE_MAX];
	/* The last membership that a recorded fencing of the node is known not to precede. */
	uint32_t covered[QD_NODE_MAX];
	uint32_t started_in[QD_NODE_MAX]; /* where the running operation began */
};

/** What news of a peer must be newer than. Times are CLOCK_BOOTTIME, and never decrease. */
struct peer_life {
	uint64_t
		returned_ms; /* when it was last noticed to begin an incarnation, or possibly to join */
	uint64_t alive_ms;		    /* it has certainly run after this time */
	uint64_t incarnation, heartbeat_ms; /* as last examined */
};

/** The daemon's record of fencing. Arrays are at [node ID - 1]. All zero is the initial state. */
struct fencing {
	/* Incarnations. A node whose slot has not been read has the incarnation 0. */
	uint64_t running[QD_NODE_MAX]; /* the one that the running operation fences */
	uint64_t next[QD_NODE_MAX]; /* the one to fence when that operation has ended; 0 if none */
	uint64_t
		requested[QD_NODE_MAX]; /* the one that Pacemaker is still waiting for; 0 if none */
	qd_mask superseded; /* the nodes whose running operation is no longer of interest */
	qd_mask first_hand; /* the nodes for which a success of that operation is first-hand news */
	qd_mask news_only;  /* the nodes for which the engine has not requested that operation */
	uint64_t judged_ms[QD_NODE_MAX]; /* the heard_ms of the last news of fencing_judge_news() */
	struct peer_life life[QD_NODE_MAX];
	uint64_t confirmed_ms[QD_NODE_MAX]; /* see fencing_confirmed() */
	struct requested_action action[QD_NODE_MAX];
	struct node_returns returns;
	struct fence_log_limit log_limit;
};

/**
 * Engine operation: start to fence one incarnation of a node. If an earlier operation on that node
 * is still running, the new one starts after it.
 */
void fencing_request(void *ctx, uint32_t node_id, uint64_t incarnation);

/** Fencing callback: report a result to the engine, or start the operation that was waiting. */
void fencing_on_result(void *arg, uint32_t node_id, enum qd_fence_result result);

/** Fencing callback: log a message from a running fencing operation. */
void fencing_on_message(void *arg, enum fence_msg kind, const char *text);

/** Main loop callback: advance the running fencing operations. */
void fencing_on_event(int fd, void *data);

/**
 * Return true unless this daemon knows that the node has not been part of the cluster since its
 * recorded fencing. The record then says nothing about the present, and no client may be told that
 * the node is fenced. `node_id` must be a peer.
 */
bool fencing_may_be_outdated(struct daemon *d, uint32_t node_id);

/** Callback of fence_news_tick(): give the news to the peer's operation, if it counts. */
void fencing_on_news(struct daemon *d, uint32_t node_id);

/**
 * Start an operation that switches no device, if Pacemaker has reported a fencing for which this
 * node waits, and no operation is there to take the news. Each report is judged in this way once.
 */
void fencing_judge_news(struct daemon *d, uint32_t node_id);

/** Return true if Pacemaker has reported a confirmation for the peer that still counts, and that is
 * newer than the last call of fencing_confirmed(). */
bool fencing_confirmation_waits(struct daemon *d, uint32_t node_id);

/** Note that the daemon has just accepted an administrator's confirmation that the peer is down. */
void fencing_confirmed(struct daemon *d, uint32_t node_id);

/** Return true if the peer has neither returned nor shown a sign of life since fencing_confirmed(). */
bool fencing_confirmation_stands(struct daemon *d, uint32_t node_id);

/** Track each peer's last sign of life and notice fenced nodes that have come back. Call this after
 * each cycle. */
void fencing_track_peers(struct daemon *d, const struct qd_state *state);

#endif
