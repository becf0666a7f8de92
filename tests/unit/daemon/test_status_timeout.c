/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of qdiskd/daemon/status_timeout.c. */
#include <string.h>

#include "../test.h"

#include "daemon/status_timeout.h"

enum { NOW_MS = 100000, HEARTBEAT_MS = 90000, PATH_TIMEOUT_MS = 60000, INCARNATION = 7 };

static struct qd_state state;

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
	peer.missed = 50;
}

/* Node 1 has lost the disk instead. */
static void without_disk(void)
{
	setup();
	state.cs.disk_failed = 1;
	state.liveness.msg.disk_failed = true;
	state.liveness.last_write_ms = state.liveness.known_alive_ms = HEARTBEAT_MS;
	state.enforced.heartbeat_timeout_ms = 6400;
}

#define EXPECT(id, kind) is(status_timeout_of(&state, id, NOW_MS), STATUS_TIMEOUT_##kind)

CASE(path_timeout_threatens_a_peer_unless_it_is_never, setup, EXPECT(1, NONE), EXPECT(2, PATH),
     state.params.path_timeout_ms = UINT64_MAX, EXPECT(2, NONE))
CASE(lost_storage_threatens_a_peer_unless_the_master_is_old, setup, state.storage.lost = 2,
     state.params.path_timeout_ms = UINT64_MAX, EXPECT(2, NONE),
     state.params.storage_timeout_ms = 150000, EXPECT(2, STORAGE), state.master = 3,
     state.cs.announced.old = qd_bit(3), EXPECT(2, NONE))
CASE(dc_without_quorum_is_threatened_unless_the_master_spares_it, setup,
     state.params.storage_timeout_ms = 150000,
     state.means = ((struct qd_fence_means){ .dc = 2, .lacks_quorum = true, .needs_quorum = true }),
     state.role = QD_STATE_RUN, EXPECT(2, DC), state.role = QD_STATE_MASTER, EXPECT(2, PATH),
     state.inquorate_dc.node = 2, EXPECT(2, DC))
CASE(only_the_fencing_of_the_current_incarnation_ends_the_threat, setup, peer.fenced = true,
     peer.fenced_incarnation = INCARNATION - 1, EXPECT(2, PATH),
     peer.fenced_incarnation = INCARNATION, EXPECT(2, NONE))
CASE(suspension_of_fencing_ends_the_threat, setup, state.suspension.active = true, EXPECT(2, NONE))
CASE(failed_peer_awaits_the_end_of_the_window, setup, state.cs.members = 1, peer.timed_out = true,
     EXPECT(2, NONE), state.maintenance.until_ms = NOW_MS + 60000, EXPECT(2, WINDOW))
CASE(path_timeout_threatens_this_node_only_if_a_member_has_the_disk, without_disk, EXPECT(1, PATH),
     state.cs.disk_failed = 3, EXPECT(1, NONE), EXPECT(2, NONE))
CASE(liveness_ack_averts_the_reset, without_disk, state.params.self_fence_on_timeout = true,
     EXPECT(1, SELF_FENCE), state.liveness.known_alive_ms = NOW_MS - 200, EXPECT(1, PATH))
CASE(disk_outage_averts_the_reset, without_disk, state.params.self_fence_on_timeout = true,
     state.cs.disk_failed = 3, EXPECT(1, SELF_FENCE), state.liveness.disk_outage = true,
     EXPECT(1, NONE))
CASE(node_without_quorum_threatens_no_peer, setup, state.cs.quorate = false, EXPECT(2, NONE))
