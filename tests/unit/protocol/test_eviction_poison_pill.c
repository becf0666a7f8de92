/* Tests poison-pill fencing, fencing on request, the fencing delays, and when an administrator
 * may confirm that a node is off (qdiskd/protocol/fence.c). See qdisk-rules(7), "Fencing" and
 * "Fencing over the LUN". */
#include "protocol_scene.h"

enum { WATCHDOG = 2000 };

/* Node 1 is the master of three nodes with fence="lun". Node 3 records an armed watchdog. */
static void armed(void)
{
	master();
	m.s.p.fence_lun = true;
	peer(3)->ext.flags |= QD_EXT_ARMED;
	peer(3)->ext.watchdog_ms = WATCHDOG;
	cycles(2);
	forget();
}

/* Run at most `most` cycles. Return after how many node 3 counts as fenced, or 0 if it does not. */
static unsigned fenced_after(unsigned most)
{
	for (unsigned cycles = 1; cycles <= most; cycles++) {
		cycle();
		if (see(3)->fenced)
			return cycles;
	}
	return 0;
}

/* The expected wait, in milliseconds and in cycles: the watchdog's timeout plus
 * heartbeat_timeout, increased by 1 part in 2 * tko for a slower clock. The last heartbeat is
 * seen at most one tick after it was written. */
enum { WAIT_MS = (WATCHDOG + K * I) * (2 * K + 1) / (2 * K) + 1, WAIT = (WAIT_MS + I - 1) / I };

TEST(lun_node_counts_as_fenced_after_watchdog_and_k, armed)
{
	m.beating &= ~qd_bit(3);
	assert_in_range(fenced_after(100), WAIT, WAIT + 1);
	assert_int_equal(m.fences, 0); /* no fence agent was run */
	assert_int_equal(m.evicted, qd_bit(3));
	assert_int_equal(m.noted[QD_NOTE_FENCE_OK], 1);
	cycles(2);
	assert_true(m.eviction.ext.flags & QD_EXT_FENCED);
}

/* Node 2 has become master and may send liveness acks to node 3, which would then keep petting
 * its watchdog. */
TEST(lun_wait_ends_where_another_rules, armed)
{
	m.beating &= ~qd_bit(3);
	while (!see(3)->fencing_lun)
		cycle();
	m.s.role = QD_STATE_RUN;
	peer_is_master(2, 6);
	cycle();
	assert_false(see(3)->fencing_lun);
	assert_int_equal(fenced_after(100), 0);
}

/* Assume the slowest clock that the protocol allows. The peer's last pet comes withdraw_timeout
 * after its last heartbeat, and it survives that pet by the watchdog's timeout. */
TEST(lun_wait_outlasts_the_slowest_clock, armed)
{
	const uint64_t lives_ms = (uint64_t)(L1 + WATCHDOG) * (2 * K + 1) / (2 * K);
	uint64_t last_ms = see(3)->may_pet_ms;

	assert_true(lives_ms > WATCHDOG + K * I);
	m.beating &= ~qd_bit(3);
	assert_int_not_equal(fenced_after(100), 0);
	assert_true(m.in.cycle_start_ms > last_ms + lives_ms);
}

/* This node's report of a failed disk may have let node 3 pet its watchdog without a heartbeat. */
TEST(lun_wait_begins_anew_when_my_own_lun_was_dead, armed)
{
	silent(3, WAIT - 5);
	for (unsigned i = 0; i < K - 2; i++) {
		look();
		write_fails(10);
	}
	assert_int_equal(m.words[true], 1);
	assert_false(see(3)->fenced);
	assert_in_range(fenced_after(100), WAIT, WAIT + 2);
}

CASE(lun_wait_is_by_the_larger_k_of_both, armed, peer(3)->ext.tko = 3 * K,
     peer(3)->ext.interval_ms = I, cycles(2), m.beating &= ~qd_bit(3),
     assert_in_range(fenced_after(200), WAIT + 2 * K, WAIT + 2 * K + 1))
CASE(lun_new_beat_begins_the_wait_anew, armed, silent(3, WAIT - 1), writes_again(PEER_LIFE(3)),
     peer(3)->ext.flags = QD_EXT_ARMED, assert_in_range(fenced_after(100), WAIT, WAIT + 1 + 1),
     is(m.noted[QD_NOTE_NODE_UNDEAD], 1))

/* The peer may be writing heartbeats that no node can see. */
CASE(lun_slot_that_cannot_be_read_begins_the_wait_anew, armed, silent(3, K + 1),
     m.evictions_lost = true, m.slot[2].result = QD_SLOT_CORRUPT, cycles(WAIT),
     assert_false(see(3)->fenced), m.slot[2].result = QD_SLOT_OK,
     assert_in_range(fenced_after(100), WAIT, WAIT + 1))

/* Reads that do not complete prove nothing. The next one that does shows that no heartbeat was
 * written in the meantime. */
TEST(lun_late_reads_only_postpone, armed)
{
	silent(3, WAIT - 2);
	for (unsigned i = 0; i < 2; i++) {
		tick();
		alarm_at(10);
		assert_false(see(3)->fenced);
	}
	assert_int_equal(fenced_after(3), 1);
}

/* The eviction may have overwritten heartbeats that this node never saw. */
CASE(lun_eviction_by_another_of_one_not_dead_to_me_counts_from_its_sight, armed, silent(3, 3),
     evict(3, 2, PEER_LIFE(3)), assert_in_range(fenced_after(100), WAIT, WAIT + 1))
CASE(lun_node_without_armed_watchdog_is_refused_once, armed,
     peer(3)->ext.flags &= ~(uint32_t)QD_EXT_ARMED, cycles(2), m.beating &= ~qd_bit(3),
     is(fenced_after(10 * WAIT), 0), is(m.noted[QD_NOTE_FENCE_UNARMED], 1),
     is(m.s.fenced.result, QD_FENCE_UNDEFINED))

/* A node disarms its watchdog after writing its shutdown record, which still has the armed flag.
 * Here the slot was unreadable when the record was written. */
TEST(lun_node_that_has_left_is_not_waited_for, armed)
{
	silent(3, K + 1);
	m.evictions_lost = true;
	m.slot[2].result = QD_SLOT_CORRUPT;
	peer(3)->state = QD_STATE_NONE;
	peer(3)->ext.flags |= QD_EXT_LEAVING;
	peer(3)->ext.beat++;
	cycles(2);
	m.slot[2].result = QD_SLOT_OK;
	assert_int_equal(fenced_after(10 * WAIT), 0);
}

/* As above, but an eviction has overwritten the shutdown record before any node could read it. */
TEST(lun_node_that_may_have_left_under_its_eviction_is_refused, armed)
{
	silent(3, 2);
	m.slot[2].result = QD_SLOT_CORRUPT;
	ring(2, 3);
	peer_ring(2, 2, 3);
	peer(2)->online = 3;
	cycles(2 * K);
	assert_int_equal(m.evicted, qd_bit(3));
	m.slot[2] = (struct qd_slot){ .result = QD_SLOT_OK, .block = m.eviction };
	assert_int_equal(fenced_after(10 * WAIT), 0);
	assert_int_equal(m.noted[QD_NOTE_FENCE_UNARMED], 1);
}

CASE(lun_block_without_extension_is_refused, armed, peer_is_legacy(3), cycles(8),
     m.beating &= ~qd_bit(3), is(fenced_after(20 * WAIT), 0), is(m.noted[QD_NOTE_FENCE_UNARMED], 1))
CASE(lun_switched_off_by_a_reload_goes_on_with_agents, armed, silent(3, K + 2),
     m.s.p.fence_lun = false, cycles(2), is(m.fences, 1))

/* Another partition may send liveness acks until it has seen this node bid or become master. */
TEST(lun_wait_leaves_time_to_hear_of_my_bid_and_of_my_mastership, first_of_3)
{
	ring(9, 3);
	bids_after_w();
	assert_int_equal(see(3)->may_pet_ms, m.tick_ms + L2);
	while (m.s.role != QD_STATE_MASTER)
		cycle();
	assert_int_equal(see(3)->may_pet_ms, m.tick_ms + L2);
}

/* ---- Fencing on request ---- */

static void ask(uint32_t id, bool lun)
{
	m.in.fenced_node = id;
	m.in.fence_lun = lun;
	event(QD_EV_FENCE, 60);
}

CASE(asked_living_node_is_evicted_and_fenced_in_the_next_cycle, master,
     is(qd_fence_ask(&m.s, 3, false), QD_ASK_MAY), ask(3, false),
     is(qd_fence_ask(&m.s, 3, false), QD_ASK_RUNS), cycle(), is(m.evicted, qd_bit(3)),
     is(m.fenced, qd_bit(3)), is(m.fenced_incarnation, PEER_LIFE(3)))

TEST(asked_over_the_lun_no_agent_runs_and_the_wait_is_whole, armed)
{
	m.s.p.fence_lun = false;
	m.s.p.fencing = false;
	ask(3, true);
	m.beating &= ~qd_bit(3); /* the peer obeys its eviction */
	assert_in_range(fenced_after(100), WAIT, WAIT + 2);
	assert_int_equal(m.fences, 0);
	assert_int_equal(qd_fence_ask(&m.s, 3, true), QD_ASK_DONE);
}

/* Fail reads for long enough that this node reports a disk failure, but remains master. */
static void disk_is_away_for_a_moment(void)
{
	for (unsigned i = 0; i < K && !m.says.lun_dead; i++)
		read_fails(QD_IO_ERROR);
	assert_true(m.says.lun_dead);
	cycles(2);
}

/* If fence agents are configured, a node keeps petting its watchdog for as long as it assumes a
 * disk outage. */
TEST(asked_over_the_lun_is_refused_where_the_disk_may_be_away_for_the_victim, armed)
{
	m.s.p.fence_lun = false;
	disk_is_away_for_a_moment();
	assert_int_equal(qd_fence_ask(&m.s, 3, true), QD_ASK_UNARMED);
	cycles((unsigned)(qd_law_counted_ms(&m.s.p) / I) + 2);
	assert_int_equal(qd_fence_ask(&m.s, 3, true), QD_ASK_MAY);
}

CASE(wait_for_a_watchdog_that_has_become_uncertain_leaves_the_node_to_the_agents, armed, m.s.p.fence_lun = false,
     ask(3, true), silent(3, 1), disk_is_away_for_a_moment(), is(m.noted[QD_NOTE_FENCE_UNARMED], 1),
     is(see(3)->fenced, false), is(m.fences, 0), cycles(1000 / I + 1), is(m.fences, 1))

CASE(asked_over_the_lun_beside_agents_that_run, armed, m.s.p.fence_lun = false, silent(3, K + 2),
     is(m.fences, 1), is(qd_fence_ask(&m.s, 3, false), QD_ASK_RUNS),
     is(qd_fence_ask(&m.s, 3, true), QD_ASK_MAY), ask(3, true),
     assert_int_not_equal(fenced_after(WAIT), 0))

/* A node that was never seen running is not evicted, so only the agents act. */
CASE(asked_for_a_node_that_never_beat_agents_are_run, armed, m.s.p.fence_lun = false,
     m.beating &= ~qd_bit(3), see(3)->beating = false, ask(3, false), cycle(), is(m.fences, 1),
     is(m.evictions, 0))

TEST(asked_by_whom_the_rules_forbid_is_refused_with_the_reason, armed)
{
	assert_int_equal(qd_fence_ask(&m.s, 1, false), QD_ASK_MYSELF);
	assert_int_equal(qd_fence_ask(&m.s, 0, false), QD_ASK_NO_SUCH_NODE);
	assert_int_equal(qd_fence_ask(&m.s, 64, false), QD_ASK_NO_SUCH_NODE);
	assert_int_equal(qd_fence_ask(&m.s, 2, true), QD_ASK_UNARMED);
	m.s.p.fence_lun = false;
	see(2)->known = false;
	assert_int_equal(qd_fence_ask(&m.s, 2, false), QD_ASK_UNSEEN);
	see(3)->fence_undefined = true;
	assert_int_equal(qd_fence_ask(&m.s, 3, false), QD_ASK_UNDEFINED);
	m.s.cs.quorate = false;
	assert_int_equal(qd_fence_ask(&m.s, 3, false), QD_ASK_NO_QUORUM);
	m.s.p.fencing = false;
	assert_int_equal(qd_fence_ask(&m.s, 3, false), QD_ASK_OFF);
}

CASE(asked_of_a_follower_is_refused, follower, is(qd_fence_ask(&m.s, 3, false), QD_ASK_NOT_MASTER),
     ask(3, false), cycles(3), is(m.fences + m.evictions, 0), m.s.master = 0,
     is(qd_fence_ask(&m.s, 3, false), QD_ASK_NO_MASTER))

TEST(asked_of_a_follower_while_the_master_fences_says_so, follower)
{
	struct qd_block *b = peer(3);

	silent(3, K);
	evict(3, 1, PEER_LIFE(3));
	cycle();
	assert_int_equal(qd_fence_ask(&m.s, 3, false), QD_ASK_MASTER_DOES);
	b->ext.flags |= QD_EXT_FENCED;
	cycle();
	assert_int_equal(qd_fence_ask(&m.s, 3, false), QD_ASK_DONE);
}

TEST(asked_every_answer_has_words)
{
	for (unsigned a = 0; a <= QD_ASK_UNARMED; a++)
		assert_string_not_equal(qd_fence_answer_text((enum qd_fence_answer)a), "unknown");
	assert_string_equal(qd_fence_answer_text((enum qd_fence_answer)9999), "unknown");
}

/* ---- Delays, false successes and manual confirmation ---- */

TEST(delay_after_a_death_is_waited_for, master)
{
	m.s.p.post_fail_ms = 2000;
	m.s.p.post_join_ms = 6000;
	silent(3, K + 1 + 2000 / I - 1);
	assert_int_equal(m.fences, 0);
	assert_int_equal(m.evicted, qd_bit(3)); /* the eviction is not delayed */
	cycles(2);
	assert_int_equal(m.fences, 1);
}

CASE(delay_after_a_start_counts_where_a_node_has_come_up_meanwhile, master,
     m.s.p.post_fail_ms = 2000, m.s.p.post_join_ms = 6000, silent(3, 3), m.s.joined_ms = m.tick_ms,
     cycles(K + 1 - 3 + 6000 / I - 1), is(m.fences, 0), cycles(2), is(m.fences, 1))

/* A heartbeat after a reported success is logged. From the second time on, the retry is delayed. */
TEST(lied_about_node_is_fenced_again_and_not_in_every_cycle, bereaved)
{
	for (unsigned i = 0; i < 10; i++) {
		fencing_ends(3, PEER_LIFE(3), QD_FENCE_SUCCESS);
		writes_again(PEER_LIFE(3));
		cycle();
	}
	assert_in_range(m.noted[QD_NOTE_FENCE_LIED], 1, 10);
	assert_in_range(m.fences, 2, 3);
	cycles(2000 / I);
	assert_in_range(m.fences, 3, 4);
}

TEST(ack_of_a_node_that_beats_is_refused, master)
{
	assert_true(qd_fence_still_beats(&m.s, 3));
	silent(3, K);
	assert_true(qd_fence_still_beats(&m.s, 3));
	cycle();
	assert_false(qd_fence_still_beats(&m.s, 3));
	writes_again(PEER_LIFE(3));
	cycle();
	assert_true(qd_fence_still_beats(&m.s, 3));
}
