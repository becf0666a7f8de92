/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of the countdowns that qdiskd/daemon/status_timers.c predicts. */
#include <string.h>

#include "../test.h"

#include "daemon/status_timers.h"

enum { NOW_MS = 100000, HEARTBEAT_MS = 90000, PATH_TIMEOUT_MS = 60000, INCARNATION = 7 };

static struct qd_state state;
static struct status_snapshot snapshot;

#define peer state.peer[1]

/* Node 1 is quorate, and its member node 2 has lost the disk. */
static void setup(void)
{
	memset(&state, 0, sizeof(state));
	state.params.node_id = 1;
	state.params.fencing = true;
	state.params.path_timeout_ms = PATH_TIMEOUT_MS;
	state.cs = (struct qd_corosync){ .quorate = true, .members = 3, .disk_failed = 2 };
	peer.block_valid = peer.readable = peer.heartbeat_seen = true;
	peer.block.state = QD_STATE_RUN;
	peer.block.incarnation = INCARNATION;
	peer.last_heartbeat_ms = HEARTBEAT_MS;
	peer.missed = 50;
}

static struct status_timer timer(void)
{
	const struct status_timer reported = { .kind = STATUS_TIMER_NONE };

	snapshot.node_id = 1;
	snapshot.node_count = 1;
	snapshot.node[0].id = 2;
	timers_fill(&snapshot, &state, &reported, NOW_MS);
	return snapshot.node[0].timer;
}

CASE(countdown_runs_from_the_last_heartbeat, setup, is(timer().kind, STATUS_TIMER_PATH),
     is(timer().due_ms, HEARTBEAT_MS + PATH_TIMEOUT_MS))
CASE(there_is_no_countdown_if_path_timeout_is_never, setup,
     state.params.path_timeout_ms = UINT64_MAX, is(timer().kind, STATUS_TIMER_NONE))
CASE(only_the_fencing_of_the_current_incarnation_ends_the_countdown, setup, peer.fenced = true,
     peer.fenced_incarnation = INCARNATION - 1, is(timer().kind, STATUS_TIMER_PATH),
     peer.fenced_incarnation = INCARNATION, is(timer().kind, STATUS_TIMER_NONE))
