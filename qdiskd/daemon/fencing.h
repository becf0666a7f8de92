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

/** The daemon's record of fencing. Arrays are at [node ID - 1]. All zero is the initial state. */
struct fencing {
	/* Incarnations; 0 for none. */
	uint64_t running[QD_NODE_MAX];	 /* the one that the running operation fences */
	uint64_t next[QD_NODE_MAX];	 /* the one to fence when that operation has ended */
	uint64_t requested[QD_NODE_MAX]; /* the one that Pacemaker is still waiting for */
	struct requested_action action[QD_NODE_MAX];
	/* Fenced nodes that have left corosync's membership, and those among them that have
	 * rejoined it without a new incarnation on the quorum disk. */
	qd_mask left, returned;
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
 * Track each peer's last heartbeat and notice fenced nodes that have come back. Call this after
 * each cycle. `wall_s` is the wall-clock time in seconds.
 */
void fencing_track_peers(struct daemon *d, const struct qd_state *state, uint64_t wall_s);

#endif
