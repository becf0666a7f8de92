/* SPDX-License-Identifier: BSD-3-Clause */
/* The reason for a restart, and the state that survives it. restart_exec.c passes both on. */
#ifndef QD_DAEMON_RESTART_STATE_H
#define QD_DAEMON_RESTART_STATE_H

#include "qd_protocol.h"

/** Why the daemon executes itself again. The values are passed between versions of qdiskd. */
enum restart_kind {
	RESTART_NONE,	     /* an ordinary start */
	RESTART_LOCAL,	     /* a changed setting that concerns only this node */
	RESTART_COORDINATED, /* a changed setting that requires all nodes to restart together */
	RESTART_REEXEC,	     /* a re-exec of the installed program, which keeps the vote */
};

/** What a daemon passes to its successor across execv(2); see restart_exec.c. */
struct restart {
	enum restart_kind kind;
	struct qd_reexec_state inherited; /* its incarnation is 0 unless this is a re-exec */
};

#endif
