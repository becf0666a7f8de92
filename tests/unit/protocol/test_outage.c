/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests outage mode (qdiskd/protocol/outage.c): the exchange of promises, which partition stays
 * quorate, the return of the disk, and starting during an outage. See qdisk-protocol(7),
 * "Outage mode". */
#include "protocol_scene.h"

enum { LONG = 4 * VOTE_LIFETIME / INTERVAL }; /* in ticks; longer than any wait */

#define others()      (m.s.params.nodes & ~qd_bit(m.s.params.node_id))
#define promised_to() qd_outage_promised_to(&m.s)
#define shows(flag)   ((written()->ext.flags & (flag)) != 0)

static void others_show(uint32_t flags)
{
	for_each_node (id, others()) {
		peer(id)->ext.flags = QD_EXT_OUTAGE_CAPABLE | flags;
		peer(id)->ext.quorum = written()->ext.quorum;
	}
}

/* Run node `self_id` in a cluster with outage_mode, in which node 1 is master. */
static void runs_as(uint32_t self_id, uint32_t nodes)
{
	cluster_of(self_id, nodes);
	m.s.params.outage_mode = true;
	peers_are(others(), QD_STATE_RUN);
	m.acking = others();
	if (self_id != 1)
		peer_is_master(1, m.s.params.nodes);
	cycles(2);
	others_show(0);
	cycles(LONG);
	assert_int_equal(m.cast, 1);
	reset_record();
}

static void ticks_without_disk(unsigned ticks)
{
	m.heartbeating = m.following = 0;
	while (ticks--)
		read_fails(QD_IO_ERROR);
}

static void disk_fails_for_all(void)
{
	m.in.cs.disk_failed = m.in.cs.promised_by = others();
	m.in.cs.promised_ms = UINT64_MAX;
}

static void ring_is(qd_mask members)
{
	m.in.cs.disk_failed &= members;
	m.in.cs.promised_by &= members;
	membership_changes(m.in.cs.ring.seq + 1, members);
}

static void disk_returns(qd_mask to, unsigned ticks)
{
	m.in.cs.disk_failed &= ~to;
	m.heartbeating = m.following = to;
	cycles(ticks);
}

static void outage_as(uint32_t self_id, uint32_t nodes)
{
	runs_as(self_id, nodes);
	disk_fails_for_all();
	ticks_without_disk(LONG);
	assert_true(m.s.outage.active);
	assert_int_equal(m.votes[0], 0);
}

static void begins(void)
{
	runs_as(2, 3);
	disk_fails_for_all();
}

static void one_of_3(void)
{
	outage_as(2, 3);
}

static void master_of_pair(void)
{
	outage_as(1, 2);
}

static void other_of_pair(void)
{
	outage_as(2, 2);
}

/* Node 2 starts alone. The peers' last blocks record them as running. */
static void starts_alone(void)
{
	cluster_of(2, 3);
	m.s.params.outage_mode = true;
	peers_are(others(), QD_STATE_RUN);
	others_show(0);
	m.heartbeating = m.following = 0;
	set_membership(2, 2);
}

static void votes_change(void)
{
	struct qd_params next = m.s.params;

	next.node_votes[2] = 2;
	m.in.params = &next;
	event(QD_INPUT_RECONFIG, 60);
}

/* ---- The promise ---- */

#define no_promise() (ticks_without_disk(LONG), is(m.liveness_msg.promise, false), is(m.cast, 0))

CASE(outage_promise_names_all_peers, one_of_3, is(m.liveness_msg.promise, true),
     is(m.liveness_msg.acked, 5), is(promised_to(), 5))

CASE(outage_promise_requires_all_nodes_to_lack_disk, begins, m.in.cs.disk_failed = 1, no_promise())

CASE(outage_promise_requires_all_nodes_to_support_outage_mode, begins, peer(3)->ext.flags = 0,
     cycle(), no_promise())

CASE(outage_promise_is_withheld_while_peer_is_being_fenced, begins, peer_state(3)->fencing = true,
     no_promise())

CASE(outage_promise_is_withheld_while_peer_is_evicted, begins, evict(3, 1, PEER_INCARNATION(3)),
     cycle(), no_promise())

CASE(outage_promise_requires_new_read_after_peer_was_fenced, begins, ticks_without_disk(2),
     peer_state(3)->fencing = true, fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_SUCCESS),
     no_promise())

CASE(outage_mode_requires_promise_of_every_peer, begins, m.in.cs.promised_by = 1,
     ticks_without_disk(LONG), is(m.cast, 0))

CASE(outage_mode_requires_promises_newer_than_own_promise, begins, m.in.cs.promised_ms = m.tick_ms,
     ticks_without_disk(LONG), is(m.cast, 0))

static void runs_as_one_of_3(void)
{
	runs_as(2, 3);
}

/* Node 3 has shut down, starts again unseen, and briefly reports a failed disk. */
TEST(outage_mode_requires_promise_of_stopped_peer_that_was_heard_again, runs_as_one_of_3)
{
	peer(3)->ext.flags |= QD_EXT_LEAVING;
	peer(3)->state = QD_STATE_NONE;
	cycle();
	ticks_without_disk(1);
	m.in.cs.disk_failed = qd_bit(3);
	ticks_without_disk(1);
	m.in.cs.disk_failed = m.in.cs.promised_by = qd_bit(1);
	m.in.cs.promised_ms = UINT64_MAX;
	ticks_without_disk(LONG);
	assert_false(m.s.outage.active);
}

CASE(outage_promise_is_not_released_before_the_first_write, starts_alone, ticks_without_disk(LONG),
     m.in.cs.left = qd_bit(3), ticks_without_disk(1), is(promised_to(), 5))

/* ---- Which partition stays quorate ---- */

CASE(outage_majority_stays_quorate_and_fences_missing_node, one_of_3, ring_is(6),
     ticks_without_disk(LONG), is(m.votes[0], 0), is(m.fenced, 1))

CASE(outage_minority_withdraws_vote_and_does_not_fence, one_of_3, ring_is(2), is(m.cast, 0),
     ticks_without_disk(LONG), is(m.fences, 0))

CASE(outage_master_of_pair_stays_quorate_and_fences_peer, master_of_pair, ring_is(1),
     ticks_without_disk(TKO + 1), is(m.votes[0], 0), is(m.fenced, 2))

CASE(outage_follower_of_pair_votes_only_after_fencing_master, other_of_pair, ring_is(2),
     is(m.cast, 0), ticks_without_disk(TKO + 1), is(m.fences, 0), ticks_without_disk(LONG),
     is(m.fenced, 1), is(m.cast, 0), fencing_ends(1, PEER_INCARNATION(1), QD_FENCE_SUCCESS),
     is(m.cast, 1))

CASE(outage_promise_of_master_claims_pair, master_of_pair, is(m.liveness_msg.claims_pair, true))

CASE(outage_promise_of_follower_does_not_claim_pair, other_of_pair,
     is(m.liveness_msg.promise, true), is(m.liveness_msg.claims_pair, false))

/* Both nodes take themselves for the master, so neither may rely on being the only one. */
CASE(outage_master_of_pair_gives_way_if_peer_claims_pair_too, NULL, runs_as(1, 2),
     disk_fails_for_all(), m.in.cs.pair_claimed_by = others(), ticks_without_disk(LONG), ring_is(1),
     is(m.cast, 0), ticks_without_disk(TKO + 1), is(m.cast, 0), is(m.fences, 0))

CASE(outage_mode_ends_when_node_votes_change, one_of_3, votes_change(), ticks_without_disk(1),
     is(m.cast, 0), is(promised_to(), 5))

CASE(outage_majority_waits_for_peer_with_smaller_quorum, one_of_3,
     peer_state(1)->block.ext.quorum = 1, ring_is(6), is(qd_outage_blockers(&m.s), 1))

/* ---- The disk returns ---- */

CASE(outage_mode_flag_stays_in_block_until_peer_is_back, master_of_pair, ring_is(1),
     disk_returns(0, LONG), is(shows(QD_EXT_OUTAGE_MODE), true), is(m.votes[0], 0))

CASE(outage_mode_ends_without_withdrawing_vote, one_of_3, disk_returns(5, LONG), is(m.votes[0], 0),
     is(m.logged[QD_LOGMSG_OUTAGE_OVER], 1),
     is(shows(QD_EXT_OUTAGE_MODE | QD_EXT_OUTAGE_PROMISED), false))

CASE(outage_promise_is_released_by_three_heartbeats_without_outage_flag, one_of_3,
     others_show(QD_EXT_OUTAGE_PROMISED), disk_returns(0, 2), disk_returns(1, 2),
     is(promised_to(), 5), cycle(), is(promised_to(), 4))

CASE(outage_promises_are_all_released_only_by_three_unpromised_heartbeats, one_of_3,
     others_show(QD_EXT_OUTAGE_PROMISED), disk_returns(1, 6), others_show(0), cycles(2),
     is(promised_to(), 4), cycle(), is(promised_to(), 0))

CASE(outage_promise_is_not_released_by_heartbeats_in_outage_mode, one_of_3,
     others_show(QD_EXT_OUTAGE_MODE), disk_returns(5, LONG), is(promised_to(), 5))

/* ---- Starting during an outage ---- */

CASE(daemon_starts_with_outage_promise_to_all_peers, starts_alone, cycles(LONG), is(m.votes[1], 0),
     is(m.s.role, QD_STATE_RUN), is(m.s.vote.reason, QD_REASON_OUTAGE_PROMISE), is(m.fenced, 5))

CASE(outage_does_not_fence_node_that_never_ran, starts_alone, peer(1)->ext.flags = 0,
     peer(1)->incarnation = 0, cycles(LONG), is(m.fenced, 4))

CASE(outage_promise_blocks_removal_of_peer, starts_alone, m.s.params.fencing = false, cycles(LONG),
     is(qd_may_remove(&m.s, 3), false))

CASE(outage_fencing_does_not_start_after_failed_read, starts_alone, m.s.params.fencing = false,
     cycles(LONG), m.s.params.fencing = true, ticks_without_disk(1), is(m.fences, 0), cycle(),
     is(m.fenced, 5))

CASE(startup_on_fresh_disk_assumes_vote_through_old_disk, starts_alone,
     m.s.params.outage_mode = false, own()->incarnation = 0,
     m.stays_quorate = m.in.cs.quorate = true, cycles(2), is(has_voting_mark(), true))

CASE(startup_assumes_previous_daemon_was_in_outage_mode, starts_alone, own()->has_ext = true,
     own()->incarnation = 7, own()->ext.flags = QD_EXT_OUTAGE_CAPABLE,
     m.stays_quorate = m.in.cs.quorate = true, cycles(2), is(shows(QD_EXT_OUTAGE_MODE), true),
     is(has_voting_mark(), true))
