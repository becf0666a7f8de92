/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests for which peers a node waits (qdiskd/core/protocol/fence_confirm.c). */
#include <string.h>

#include "../test.h"

#include "qd_protocol.h"

enum { OLD = 5 }; /* the incarnation of node 2 */

static struct qd_state s;
static struct qd_peer *const peer = &s.peer[1];

/* This is node 1 of three, and it is not the master. Node 2 is active but is not a member. */
static void missing(void)
{
	memset(&s, 0, sizeof(s));
	s.params.node_id = 1;
	s.params.nodes = 7;
	s.params.fencing = s.guard.disk_in_use = s.cs.connected = true;
	s.cs.members = qd_bit(1);
	s.role = QD_STATE_RUN;
	peer->block_valid = true;
	peer->block =
		(struct qd_block){ .state = QD_STATE_RUN, .incarnation = OLD, .has_ext = true };
}

/* ---- Nodes that are awaited ---- */

static void fenced(void)
{
	missing();
	peer->fenced = true;
	peer->fenced_incarnation = OLD;
}

static void shut_down(void)
{
	missing();
	peer->block.state = QD_STATE_NONE;
}

#define AWAITED(wanted) is(qd_peer_awaited(&s, 2), wanted)

CASE(missing_peer_is_awaited, missing, AWAITED(true))
CASE(local_node_is_never_awaited, missing, s.cs.members = 0, s.guard.disk_in_use = false,
     assert_false(qd_peer_awaited(&s, 1)))
CASE(member_is_awaited_only_after_a_fencing_attempt, missing, s.cs.members |= qd_bit(2),
     AWAITED(false), peer->op.attempts = 1, AWAITED(true))
CASE(fenced_peer_is_not_awaited_with_quorum, fenced, s.cs.quorate = true, AWAITED(false))
CASE(fenced_peer_is_awaited_without_quorum_until_it_was_met, fenced, AWAITED(true),
     s.guard.process.met = qd_bit(2), AWAITED(false))
CASE(fabric_fenced_peer_is_awaited, missing, s.cs.quorate = true,
     peer->fabric_fenced_incarnation = OLD, AWAITED(true))
CASE(unseen_peer_is_awaited_only_on_a_fresh_disk, missing, *peer = (struct qd_peer){ 0 },
     AWAITED(false), s.guard.disk_in_use = false, AWAITED(true))
CASE(stopped_peer_is_not_awaited, shut_down, AWAITED(false))
CASE(stopped_peer_is_awaited_if_it_left_a_voting_mark, shut_down,
     peer->block.ext.flags = QD_EXT_VOTING, AWAITED(true))
CASE(stopped_peer_is_awaited_if_it_may_be_in_outage_mode, shut_down, s.guard.cs = s.cs,
     s.guard.peer[1].flags = QD_EXT_OUTAGE_MODE, s.guard.peer[1].nodes = 7, AWAITED(true))
