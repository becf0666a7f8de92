/* Tests that the vote survives a re-exec, and when a re-exec is rejected
 * (qdiskd/protocol/reexec.c). See qdisk-rules(7), "Change of the program". */
#include "protocol_scene.h"

/* Inherit the state of a program that cast the vote in this membership 100 ms ago. */
static void inherit(qd_mask members, uint64_t alone_ms)
{
	const uint64_t now_ms = m.tick_ms;

	ring(8, members);
	own()->ext.ring = m.in.cs.ring;
	qd_state_inherit(&m.s, &(struct qd_handed_on){ .incarnation = 0x9999,
						       .ring = m.in.cs.ring,
						       .cast_ms = now_ms - 100,
						       .alone_ms = alone_ms });
}

CASE(heir_of_a_last_node_rules_at_once, fresh, inherit(1 << 1, m.tick_ms + L1), cycle(),
     is(m.s.role, QD_STATE_MASTER), is(m.votes[0], 0), is(m.cast, 1))

CASE(heir_of_a_last_node_votes_though_its_corosync_is_new, fresh, inherit(1 << 1, m.tick_ms + L1),
     own()->ext.flags |= QD_EXT_NEW, cycle(), is(m.votes[0], 0), is(m.cast, 1))

/* After withdraw_timeout the node may have been replaced. */
CASE(heir_who_comes_too_late_starts_as_anybody, fresh, inherit(1 << 1, m.tick_ms), cycle(),
     is(m.s.role, QD_STATE_INIT), is(m.s.vote.state, QD_VOTE_HOLDS))

TEST(heir_holds_the_vote_for_v_and_then_withdraws, fresh)
{
	uint64_t cast_ms = m.tick_ms - 100;

	inherit(7, 0);
	while (m.votes[0] == 0 && m.tick_ms < cast_ms + 2 * V)
		cycle();
	assert_true(m.tick_ms + 10 >= cast_ms + V - I);
	assert_true(m.tick_ms <= cast_ms + V);
	assert_int_equal(m.votes[1], 0);
}

CASE(heir_withdraws_in_a_new_ring, fresh, inherit(7, 0), cycle(), is(m.votes[0], 0), ring(12, 6),
     cycle(), is(m.cast, 0))

TEST(heir_of_an_evicted_life_ends, fresh)
{
	inherit(7, 0);
	m.slot[1].block = (struct qd_block){ .node_id = 2,
					     .writer_id = 1,
					     .state = QD_STATE_EVICTED,
					     .incarnation = 0x9999,
					     .has_ext = true,
					     .ext.victim_incarnation = 0x9999 };
	read_done(true, 0);
	assert_int_equal(m.self_fence, QD_FENCED_EVICTED);
}

TEST(program_is_not_changed_while_a_node_is_fenced, master)
{
	assert_null(qd_hand_on_refusal(&m.s));
	m.s.member[1].fencing = true;
	assert_non_null(qd_hand_on_refusal(&m.s));
	m.s.member[1].fencing = false;
	m.in.cs.in_sync = true;
	event(QD_EV_RING, 20);
	assert_non_null(qd_hand_on_refusal(&m.s));
}

/* The member has died, and corosync will notice that only seconds later. */
CASE(program_is_not_changed_while_a_member_of_the_ring_is_silent, master, silent(3, 3),
     assert_non_null(qd_hand_on_refusal(&m.s)), ring(12, 3), cycles(2),
     assert_null(qd_hand_on_refusal(&m.s)))

TEST(master_hands_on_what_corosync_counts, master)
{
	struct qd_handed_on h = qd_hand_on(&m.s, 4711);

	assert_int_equal(h.incarnation, m.s.life.incarnation);
	assert_int_equal(h.cast_ms, 4711);
	assert_true(qd_ring_equal(h.ring, m.s.cs.ring));
	assert_int_equal(h.alone_ms, 0); /* the master is not alone */
}
