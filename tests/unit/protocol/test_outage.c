/* Tests outage mode (qdiskd/protocol/outage.c): the exchange of promises, which partition stays
 * quorate, the return of the disk, and starting during an outage. See qdisk-rules(7), "An outage
 * of the quorum disk". */
#include "protocol_scene.h"

enum { LONG = 4 * FORGETS / I }; /* in ticks; longer than any wait */

#define others() (m.s.p.nodes & ~qd_bit(m.s.p.node_id))
#define bound()	 qd_outage_bound(&m.s)
#define shows(flag) ((written()->ext.flags & (flag)) != 0)

static void others_show(uint32_t flags)
{
	for_each_node(id, others()) {
		peer(id)->ext.flags = QD_EXT_MAY_GO_ON | flags;
		peer(id)->ext.quorum = written()->ext.quorum;
	}
}

/* Run node `self_id` in a cluster with without_disk, in which node 1 is master. */
static void runs_as(uint32_t me, uint32_t nodes)
{
	cluster_of(me, nodes);
	m.s.p.without_disk = true;
	peers_are(others(), QD_STATE_RUN);
	m.acking = others();
	if (me != 1)
		peer_is_master(1, m.s.p.nodes);
	cycles(2);
	others_show(0);
	cycles(LONG);
	assert_int_equal(m.cast, 1);
	forget();
}

static void ticks_without_disk(unsigned ticks)
{
	m.beating = m.following = 0;
	while (ticks--)
		read_fails(QD_IO_ERROR);
}

static void disk_goes_for_all(void)
{
	m.in.cs.lun_dead = m.in.cs.promised = others();
	m.in.cs.promised_ms = UINT64_MAX;
}

static void ring_is(qd_mask members)
{
	m.in.cs.lun_dead &= members;
	m.in.cs.promised &= members;
	ring_comes(m.in.cs.ring.seq + 1, members);
}

static void disk_returns(qd_mask to, unsigned ticks)
{
	m.in.cs.lun_dead &= ~to;
	m.beating = m.following = to;
	cycles(ticks);
}

static void outage_as(uint32_t me, uint32_t nodes)
{
	runs_as(me, nodes);
	disk_goes_for_all();
	ticks_without_disk(LONG);
	assert_true(m.s.outage.goes_on);
	assert_int_equal(m.votes[0], 0);
}

static void begins(void)
{
	runs_as(2, 3);
	disk_goes_for_all();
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
	m.s.p.without_disk = true;
	peers_are(others(), QD_STATE_RUN);
	others_show(0);
	m.beating = m.following = 0;
	ring(2, 2);
}

static void votes_change(void)
{
	struct qd_params next = m.s.p;

	next.node_votes[2] = 2;
	m.in.params = &next;
	event(QD_EV_RECONFIG, 60);
}

/* ---- The promise ---- */

#define no_promise() (ticks_without_disk(LONG), is(m.says.promise, false), is(m.cast, 0))

CASE(outage_promise_names_all_others, one_of_3, is(m.says.promise, true), is(m.says.vouch, 5), is(bound(), 5))

CASE(outage_promise_needs_all_to_lack_the_disk, begins, m.in.cs.lun_dead = 1, no_promise())

CASE(outage_promise_needs_all_to_understand_it, begins, peer(3)->ext.flags = 0, cycle(), no_promise())

CASE(outage_promise_is_not_given_to_a_node_that_i_fence, begins, see(3)->fencing = true, no_promise())

CASE(outage_promise_is_not_given_to_a_node_whose_slot_shows_an_eviction, begins, evict(3, 1, PEER_LIFE(3)), cycle(),
     no_promise())

CASE(outage_promise_needs_a_read_after_a_node_has_ended, begins, ticks_without_disk(2),
     see(3)->fencing = true, fencing_ends(3, PEER_LIFE(3), QD_FENCE_SUCCESS), no_promise())

CASE(outage_vote_needs_every_promise, begins, m.in.cs.promised = 1, ticks_without_disk(LONG), is(m.cast, 0))

CASE(outage_vote_needs_promises_that_are_newer_than_my_last_plain_beat, begins, m.in.cs.promised_ms = m.tick_ms,
     ticks_without_disk(LONG), is(m.cast, 0))

/* ---- Which partition stays quorate ---- */

CASE(outage_majority_goes_on, one_of_3, ring_is(6), ticks_without_disk(LONG), is(m.votes[0], 0), is(m.fenced, 1))

CASE(outage_minority_stops_and_fences_nobody, one_of_3, ring_is(2), is(m.cast, 0), ticks_without_disk(LONG),
     is(m.fences, 0))

CASE(outage_master_of_a_pair_goes_on, master_of_pair, ring_is(1), ticks_without_disk(K + 1), is(m.votes[0], 0),
     is(m.fenced, 2))

CASE(outage_other_of_a_pair_goes_on_when_it_has_fenced, other_of_pair, ring_is(2), is(m.cast, 0),
     ticks_without_disk(K + 1), is(m.fences, 0), ticks_without_disk(LONG), is(m.fenced, 1), is(m.cast, 0),
     fencing_ends(1, PEER_LIFE(1), QD_FENCE_SUCCESS), is(m.cast, 1))

CASE(outage_vote_ends_with_other_votes, one_of_3, votes_change(), ticks_without_disk(1), is(m.cast, 0), is(bound(), 5))

CASE(outage_majority_waits_for_a_node_that_counts_fewer, one_of_3, see(1)->block.ext.quorum = 1, ring_is(6),
     is(qd_outage_awaited(&m.s), 1))

/* ---- The disk returns ---- */

CASE(outage_beats_say_that_i_go_on_until_the_other_is_back, master_of_pair, ring_is(1), disk_returns(0, LONG),
     is(shows(QD_EXT_GOES_ON), true), is(m.votes[0], 0))

CASE(outage_ends_without_a_gap, one_of_3, disk_returns(5, LONG), is(m.votes[0], 0), is(m.noted[QD_NOTE_OUTAGE_OVER], 1),
     is(shows(QD_EXT_GOES_ON | QD_EXT_BOUND), false))

CASE(outage_three_plain_beats_free_me, one_of_3, others_show(QD_EXT_BOUND), disk_returns(0, 2), disk_returns(1, 2),
     is(bound(), 5), cycle(), is(bound(), 4))

CASE(outage_late_write_of_a_bound_node_frees_me_of_no_other, one_of_3, others_show(QD_EXT_BOUND), disk_returns(1, 6),
     others_show(0), cycles(2), is(bound(), 4), cycle(), is(bound(), 0))

CASE(outage_beats_of_one_that_goes_on_free_nobody, one_of_3, others_show(QD_EXT_GOES_ON), disk_returns(5, LONG),
     is(bound(), 5))

CASE(outage_forbids_another_program, one_of_3, others_show(QD_EXT_GOES_ON), disk_returns(5, LONG),
     assert_non_null(qd_hand_on_refusal(&m.s)))

/* ---- Starting during an outage ---- */

CASE(outage_daemon_starts_bound, starts_alone, cycles(LONG), is(m.votes[1], 0), is(m.s.role, QD_STATE_RUN),
     is(m.s.vote.why, QD_WHY_BOUND), is(m.fenced, 5))

CASE(outage_node_that_never_ran_is_not_fenced, starts_alone, peer(1)->ext.flags = 0, peer(1)->incarnation = 0,
     cycles(LONG), is(m.fenced, 4))

CASE(outage_node_that_i_am_bound_to_stays_in_the_cluster, starts_alone, m.s.p.fencing = false, cycles(LONG),
     is(qd_may_remove(&m.s, 3, m.tick_ms), false))

CASE(outage_nobody_is_fenced_by_a_read_that_has_failed, starts_alone, m.s.p.fencing = false, cycles(LONG),
     m.s.p.fencing = true, ticks_without_disk(1), is(m.fences, 0), cycle(), is(m.fenced, 5))

CASE(outage_start_on_a_new_disk_answers_for_a_vote_by_the_old_one, starts_alone, m.s.p.without_disk = false,
     own()->incarnation = 0, m.stays_quorate = m.in.cs.quorate = true, cycles(2), is(marked(), true))

CASE(outage_start_answers_for_the_daemon_before, starts_alone, own()->has_ext = true, own()->incarnation = 7,
     own()->ext.flags = QD_EXT_MAY_GO_ON, m.stays_quorate = m.in.cs.quorate = true, cycles(2),
     is(shows(QD_EXT_GOES_ON), true), is(marked(), true))
