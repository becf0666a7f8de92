/* SPDX-License-Identifier: BSD-3-Clause */
/* Keep the protocol's distrust of fence devices across restarts, and end it when a device is changed.
 * The protocol of some node decides which devices deserve it; see qdiskd/core/protocol/witness.c and
 * fence_proof.h. Each node keeps a record of its own, including the one whose devices have lied. */
#ifndef QD_DAEMON_FENCE_TRUST_H
#define QD_DAEMON_FENCE_TRUST_H

#include "daemon/status/server.h"
#include "io/fence/task.h"
#include "qd_eventlog.h"

struct daemon;

/** What is known of the nodes' fence devices. Arrays are at [node ID - 1]. All zero is the initial state. */
struct fence_trust {
	qd_mask powered_off; /* the nodes for which a success of Pacemaker means a loss of power */
	char devices[QD_NODE_MAX][STATUS_DEVICES_LEN]; /* their names, such as "a or b"; or "" */
	qd_mask examined; /* the nodes, including this one, for which the next two are known */
	uint32_t digest[QD_NODE_MAX];	   /* changes with their devices; 0 if they have none */
	uint64_t examined_ms[QD_NODE_MAX]; /* when the devices were last read */
	qd_mask recorded;  /* the nodes for which a file records a false success that applies */
	qd_mask unchecked; /* those whose stored false success awaits a look at the devices */
	qd_mask due;	   /* the nodes whose devices may have changed since they were examined */
	/* This node's bit if its own devices are distrusted. The protocol knows only of the peers'. */
	qd_mask own_distrusted;
	qd_mask adopted; /* the nodes whose record is to be written only for `adopted_digest` */
	uint32_t adopted_digest[QD_NODE_MAX];
	uint32_t resets,
		devices_digest; /* fence_monitor.resets and the survey's digest, as last seen */

	struct fence_helper helper;
	uint32_t node;	     /* the node for which the helper runs, or has run last */
	bool was_distrusted; /* whether that node was distrusted when the helper was started */
	uint64_t retry_ms[QD_NODE_MAX]; /* after a failure, no helper is started before this time */
};

/** Distrust the devices for which an earlier daemon has left a record. Call this once, at startup and
 * after qd_engine_init(). It blocks on the local file system. */
void fence_trust_begin(struct daemon *d);

/** Start a helper if a record must be written or removed, or if devices may have changed. Call this at
 * each tick. */
void fence_trust_tick(struct daemon *d);

/** Return the nodes, including this one, whose devices are distrusted. */
qd_mask fence_trust_distrusted(const struct daemon *d);

/** Distrust a node's devices because of a finding about their present digest. That does not extend to
 * devices that have replaced them by the time that the record is written. */
void fence_trust_adopt(struct daemon *d, uint32_t id);

/** Trust a node's devices again, and have their record removed. */
void fence_trust_end(struct daemon *d, uint32_t id);

/** Return true if the node's devices were read moments ago. Otherwise, have them read again. */
bool fence_trust_is_current(struct daemon *d, uint32_t id);

/**
 * Append " by " and the names of a peer's fence devices to a message, if they are known.
 *
 * @param text, size  a NUL-terminated text in a buffer of `size` bytes; it is truncated to fit
 * @return the detail of the event "false-success", which locates the names
 */
struct qd_event_detail fence_trust_name_devices(const struct fence_trust *trust, uint32_t id,
						char *text, size_t size);

#endif
