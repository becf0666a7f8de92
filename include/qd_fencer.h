/* SPDX-License-Identifier: BSD-3-Clause */
/* What the daemon hears from the local fencer of Pacemaker: a stream of events, and a snapshot. Both
 * come from qdiskd/daemon/pacemaker_watch.h. Times are in ms of CLOCK_BOOTTIME, and 0 means unknown. */
#ifndef QD_FENCER_H
#define QD_FENCER_H

#include "qd_protocol.h"

/** The size of the names in an event, including the NUL. */
#define QD_FENCER_NAME_LEN 64u

/** How far an operation has come. The values are printable, for the listener's reports. */
enum qd_fencer_result {
	QD_OP_PENDING = 'p',   /* it is under way; this may be reported more than once */
	QD_OP_SUCCEEDED = 's', /* a device has carried out the action */
	QD_OP_CONFIRMED = 'c', /* an administrator has confirmed that the target is down */
	QD_OP_FAILED = 'f',
};

/** What an operation does to its target. The values are printable too. */
enum qd_fencer_action {
	QD_OP_REBOOT = 'r',
	QD_OP_OFF = 'o',
	QD_OP_ON = 'n', /* this is no fencing: the target gets its power or its storage back */
};

/** News of one operation, from any requester. A result is never a replay of an old one. */
struct qd_fencer_event {
	enum qd_fencer_result result;
	enum qd_fencer_action action;
	uint32_t target;   /* a peer's node ID */
	uint32_t origin;   /* the node on which the operation was requested; 0 if unknown */
	uint32_t executor; /* the node that runs the device; 0 if unknown */
	/* The fencer knew of no operation against the target at this time. It is 0 if one was already
	 * pending when the listener connected. */
	uint64_t began_after_ms;
	uint64_t ended_after_ms; /* 0 while the operation is pending */
	uint64_t heard_ms;	 /* when the daemon received the event; not 0 */
	/* The requester, such as "pacemaker-controld.1234", and the device's resource ID. Each is "-" if
	 * unknown, may be truncated, and consists of printable ASCII characters other than the space.
	 * Pacemaker 2.1 names no device. */
	char client[QD_FENCER_NAME_LEN], device[QD_FENCER_NAME_LEN];
};

/** The state of the fencer. It is all zero while the listener is not connected. */
struct qd_fencer_view {
	uint64_t listening_ms; /* since when the listener is connected */
	/* The nodes that have a pending operation with any action, even one from before that time. A
	 * node leaves this mask only after the event with the result, or if none follows within seconds. */
	qd_mask pending;
	qd_mask origins;  /* the nodes on which those were requested; all if one is unknown */
	uint64_t read_ms; /* the fencer has last stated `pending` after this time */
};

#endif
