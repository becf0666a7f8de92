/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Connect the engine to the code that runs fence agents, and track which incarnation each operation
 * is about. The `ctx`, `arg` and `data` of the callbacks are the struct daemon.
 */
#ifndef QD_DAEMON_FENCING_H
#define QD_DAEMON_FENCING_H

#include "fence/fence.h"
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
	/* The last membership in which the node was, or may have been, part of the cluster, and when
	 * that was noticed (CLOCK_BOOTTIME). */
	uint32_t present_in[QD_NODE_MAX];
	uint64_t present_ms[QD_NODE_MAX];
	/* The last membership that a recorded fencing of the node is known not to precede. */
	uint32_t covered[QD_NODE_MAX];
	uint32_t started_in[QD_NODE_MAX]; /* where the running operation began */
};

/**
 * The evidence that an operation in Pacemaker's history has begun after the peer of a pair last
 * returned. The history only shows when an operation has ended, so this daemon must have seen it without
 * a pending one since then. Times are CLOCK_BOOTTIME.
 */
struct history_watch {
	struct fence_helper helper;
	uint64_t incarnation; /* the peer's, as last read */
	uint64_t
		returned_ms; /* when the peer last joined or began an incarnation, as noticed here */
	uint64_t read_ms;    /* when the last read of the history began */
	uint64_t idle_ms;    /* the same, for the last read that showed no pending operation */
	/* The first second of the wall clock that began after that read had ended; 0 until it is known.
	 * The history has whole seconds, so an earlier entry may be from before the read. */
	uint64_t idle_s;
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
	struct history_watch history;
	struct requested_action action[QD_NODE_MAX];
	struct node_returns returns;
	struct fence_heartbeats heartbeats;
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

/** Note that an administrator has just confirmed that the peer is off. */
void fencing_confirmed(struct daemon *d, uint32_t node_id);

/**
 * Track each peer's last sign of life and notice fenced nodes that have come back. Call this after
 * each cycle. `wall_s` is the wall-clock time in seconds.
 */
void fencing_track_peers(struct daemon *d, const struct qd_state *state, uint64_t wall_s);

#endif
