/* SPDX-License-Identifier: BSD-3-Clause */
/* The daemon's part of "qdisk-tool drill": whether a node can be spared, and what the quorum disk shows
 * while the tool has it fenced. The daemon fences no node for a drill. */
#ifndef QD_DAEMON_DRILL_H
#define QD_DAEMON_DRILL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct daemon;

/** The last drill. Times are CLOCK_BOOTTIME. All zero is the initial state. */
struct drill {
	uint32_t node;	      /* the victim; 0 if there is no drill */
	uint64_t incarnation; /* the victim's, when the drill began */
	uint32_t digest;      /* of its fence devices at that time */
	uint32_t membership;  /* qd_corosync.membership_count at that time */
	uint64_t began_ms;
	uint64_t success_ms; /* when this node first heard of the success; 0 if it has not */

	/* The incarnation's last heartbeat was written between these two times. */
	uint64_t heartbeat_after_ms, heartbeat_before_ms;
	uint64_t
		reset_ms; /* when its slot first showed that it has reset itself; 0 if it has not */
};

/** Follow the victim's slot. Call this at each tick. */
void drill_tick(struct daemon *d);

/**
 * Answer the request "drill NODE STEP". Any step may be answered with "refused REASON", or with "later
 * REASON" if the client is to repeat it.
 *
 *   check   "ok ID NAME" if the node can be drilled
 *   begin   the same; the client then has the node fenced at once
 *   judge   the fencing has succeeded. The reply is "ok VERDICT STOP LAG NEEDED DELAY".
 *
 * The verdicts are:
 *
 *   stopped   the device stopped the node before the success; this is recorded as a proof
 *   early     the node wrote a heartbeat after the success, and then stopped
 *   reset     the node reset itself
 *   survived  the node still runs
 *   unclear   the disk did not show what stopped the node
 *
 * The numbers are in ms. STOP is the time from the beginning to the node's last sign of life, and LAG
 * that from the success to it, or 0. NEEDED is the fence_delay that covers STOP. DELAY is fence_delay, or 0
 * if outage mode is off.
 *
 * @param id    the node that the request names; 0 if there is no such node
 * @param text  a buffer of `size` bytes for the reply
 * @return the length of the reply
 */
size_t drill_reply(struct daemon *d, uint32_t id, const char *step, char *text, size_t size);

#endif
