/* SPDX-License-Identifier: BSD-3-Clause */
/* Initial states and events that the protocol's unit tests share. See protocol_scene.h. */
#include "protocol_scene.h"

void fresh(void)
{
	cluster_of(2, 3);
}

void follower(void)
{
	cluster_of(2, 3);
	peer_is_master(1, 7);
	peers_are(qd_bit(3), QD_STATE_RUN);
	until_it_runs();
	cycles(3);
	assert_int_equal(m.s.vote.state, QD_VOTE_CAST);
	assert_int_equal(m.cast, 1);
	reset_record();
}

void master(void)
{
	cluster_of(1, 3);
	peers_are(6, QD_STATE_RUN);
	m.acking = 6;
	until_it_runs();
	for (unsigned i = 0; i < 20 && m.s.role != QD_STATE_MASTER; i++)
		cycle();
	assert_int_equal(m.s.role, QD_STATE_MASTER);
	cycles(3);
	assert_int_equal(m.s.vote.state, QD_VOTE_CAST);
	reset_record();
}

void no_master(uint32_t self_id, uint32_t nodes)
{
	cluster_of(self_id, nodes);
	peers_are(m.s.params.nodes & ~qd_bit(self_id), QD_STATE_RUN);
	until_it_runs();
	reset_record();
}

void first_of_3(void)
{
	no_master(1, 3);
	m.acking = 6;
}

void second_of_3(void)
{
	no_master(2, 3);
}

void membership_changes(uint64_t seq, qd_mask members)
{
	set_membership(seq, members);
	event(QD_INPUT_COROSYNC, 50);
}

void alone_and_quorate(void)
{
	m.stays_quorate = true;
	set_membership(2, qd_bit(m.s.params.node_id));
	m.in.cs.quorate = true;
}

void stop_heartbeats(uint32_t id, unsigned ticks)
{
	m.heartbeating &= ~qd_bit(id);
	cycles(ticks);
}

static void notice_put(struct qd_eviction_notice notice)
{
	m.heartbeating &= ~qd_bit(notice.victim);
	peer(notice.evictor)->ext.notices |= qd_bit(notice.victim);
	(void)qd_notice_encode(&notice, m.slot_bytes[notice.evictor - 1]);
}

void evict(uint32_t id, uint32_t writer, uint64_t victim)
{
	notice_put((struct qd_eviction_notice){
		.victim = id, .evictor = writer, .incarnation = victim });
}

void evict_as_fenced(uint32_t id, uint32_t writer)
{
	notice_put((struct qd_eviction_notice){ .victim = id,
						.evictor = writer,
						.incarnation = peer(id)->incarnation,
						.fenced = true,
						.reported_fenced = true,
						.fenced_seq = qd_block_heartbeat_seq(peer(id)) });
}

void evict_by_overwriting(uint32_t id, uint32_t writer)
{
	m.heartbeating &= ~qd_bit(id);
	*peer(id) = (struct qd_block){ .node_id = id,
				       .writer_id = writer,
				       .state = QD_STATE_EVICTED,
				       .incarnation = peer(writer)->incarnation };
}

void writes_again(uint64_t incarnation)
{
	struct qd_block *b = peer(3);

	b->state = QD_STATE_RUN;
	b->writer_id = 3;
	b->incarnation = incarnation;
	b->ext.flags = 0;
	b->ext.heartbeat_seq++;
}

void master_fencing_node_3(void)
{
	master();
	stop_heartbeats(3, TKO + 1);
	assert_int_equal(m.fences, 1);
}

void fenced(void)
{
	master_fencing_node_3();
	fencing_ends(3, PEER_INCARNATION(3), QD_FENCE_SUCCESS);
	cycles(2);
	reset_record();
}

void run_until_bid(void)
{
	for (unsigned i = 0; i < UPGRADE_WAIT + 1 && !bidding(); i++)
		cycle();
	assert_true(bidding());
	reset_record();
}
