/* SPDX-License-Identifier: BSD-3-Clause */
/* The simulator's events, event queue, random generator and trace. */
#ifndef TEST_SIM_EVENT_H
#define TEST_SIM_EVENT_H

#include "qd_logmsg.h"

/* Capacity of the queue, including superseded alarms. An overflow is a bug. */
#define SIM_EVENTS	16384u
#define SIM_MOMENT	4096u /* more events than this at one instant count as a busy loop */
#define SIM_LINES	4096u /* number of trace lines that are kept */
#define SIM_LINES_SHOWN 200u
#define SIM_NEVER	(UINT64_MAX / 4)

/* ---- Events ---- */

enum sim_event_kind {
	/* Events for a daemon and its I/O. dispatch() relies on the order of these groups. */
	SIM_EV_TICK,
	SIM_EV_READ,
	SIM_EV_LAND,
	SIM_EV_WROTE,
	SIM_EV_ALARM,
	SIM_EV_CALL,
	SIM_EV_NOTIFY,
	SIM_EV_CONNECT,
	SIM_EV_LIVENESS,
	SIM_EV_MAIN,
	SIM_EV_POWER,
	SIM_EV_WAIT_ENDS,
	SIM_EV_FENCED,
	/* Events for a machine. */
	SIM_EV_FENCE_HIT,
	SIM_EV_KILL,
	SIM_EV_WATCHDOG,
	SIM_EV_STALL_RESET,
	SIM_EV_BOOT,
	SIM_EV_COROSYNC,
	SIM_EV_DAEMON,
	SIM_EV_LEFT,
	SIM_EV_RESUME,
	SIM_EV_THAW,
	SIM_EV_COROSYNC_RESUME,
	/* Events for corosync. */
	SIM_EV_FORM,
	SIM_EV_INSTALL,
	SIM_EV_REGATHER,
	SIM_EV_INFO,
	SIM_EV_TOKEN,
	SIM_EV_ACTIVATE,
	SIM_EV_VOTE_TIMER,
	SIM_EV_FAULT,
	SIM_EV_UNDO,
	SIM_EV_HEAL,
	SIM_EV_CHECK_GOALS, /* events of the plan */
	SIM_EV_PACEMAKER,
	SIM_EV_SERVICES,
	SIM_EV_COUNT
};

struct sim_event {
	uint64_t at;
	uint32_t seq; /* orders events with the same time: the older one comes first */
	uint32_t gen; /* the event is stale if its owner's generation has changed */
	uint16_t arg;
	uint8_t kind, node;
};

struct sim_rng {
	uint64_t s[4];
	/* Disables randomness: a range yields its midpoint, and a chance its likelier outcome. */
	bool middle;
};

struct sim_queue {
	uint32_t count, seq;
	struct sim_event heap[SIM_EVENTS];
};

/* ---- Trace ---- */

/* One line of the trace: either a log message of the protocol, or a message of the simulator with
 * up to three numbers. It is formatted only when it is printed. */
struct sim_line {
	uint64_t at;
	uint32_t node; /* node ID; 0 if the line concerns no single node */
	bool is_logmsg;
	/* %llu prints an argument as a number, and %llx as a set of nodes. */
	const char *format;
	union {
		struct qd_logmsg logmsg;
		uint64_t arg[3];
	};
};

struct sim_trace {
	bool live; /* print each line immediately */
	uint64_t count;
	uint64_t hash; /* of everything that has happened, for deterministic-replay */
	/* The time and the line at which the scenario proper begins. Printed times are relative to
	 * origin. */
	uint64_t origin, origin_line;
	struct sim_line line[SIM_LINES];
};

#endif
