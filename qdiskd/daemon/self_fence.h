/* SPDX-License-Identifier: BSD-3-Clause */
/* Self-fencing: reset this node, even if its disks hang. */
#ifndef QD_DAEMON_SELF_FENCE_H
#define QD_DAEMON_SELF_FENCE_H

#include <semaphore.h>

#include "qd_protocol.h"

struct daemon;

/** Resources for self-fencing, prepared at startup in case all I/O hangs later. */
struct node_end {
	bool denied;  /* QDISK_REBOOT=deny is set, or the test marker names another namespace */
	bool machine; /* reboot(2) would restart the machine, not a container */
	int sysrq_fd; /* /proc/sysrq-trigger; -1 if it must not be used or cannot be opened */
	/* How long to wait for the watchdog before reboot(2); 0 if it is not armed. */
	uint32_t watchdog_wait_ms;
	sem_t due; /* wakes the helper threads */
};

/**
 * Open /proc/sysrq-trigger and start the self-fencing threads. Call this before the main loop
 * runs. Return 0 or negative errno.
 */
int self_fence_prepare(struct daemon *d);

/** Reset this node. If reboots are denied or the reset fails, exit with EXIT_DEVICE instead. */
void self_fence_now(struct daemon *d, enum qd_self_fence reason) __attribute__((noreturn));

#endif
