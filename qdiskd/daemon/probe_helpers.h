/* SPDX-License-Identifier: BSD-3-Clause */
/* Carry out the tasks of the prober (qd_prober.h) with helper processes, and log their findings. The
 * probes themselves are in io/fence/probe.c. Nothing here blocks. */
#ifndef QD_DAEMON_PROBE_HELPERS_H
#define QD_DAEMON_PROBE_HELPERS_H

#include "io/fence/task.h"
#include "qd_prober.h"

struct daemon;

/** State of the probes. All zero is the initial state. */
struct probes {
	struct qd_prober prober;
	struct probe_helper {
		struct fence_helper process;
		struct daemon *daemon;
		enum qd_probe_kind kind;
	} helper[QD_PROBE_KINDS];
};

/** Start and cancel probes as the protocol's state requires. Call this at each tick. */
void probes_tick(struct daemon *d);

#endif
