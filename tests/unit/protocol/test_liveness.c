/* Tests local liveness (qdiskd/protocol/liveness.c): liveness messages and acks, self-fencing and the
 * watchdog. See qdisk-rules(7), "Death" and "Self-fence". */
#include "protocol_scene.h"

enum { QUIET = 7 * I / 2, COUNTED = FORGETS };

/* Node 2 has lost the disk, is configured to self-fence, and is quorate by the nodes' votes. */
static void without_lun(void)
{
	follower();
	m.s.p.ends_itself = true;
	m.s.p.path_ms = 150000;
	m.stays_quorate = m.in.cs.quorate = true;
	alarm_at(L1);
	assert_int_equal(m.words[true], 1);
}

static void armed(void)
{
	follower();
	m.s.p.watchdog = true;
}

/* ---- Liveness messages ---- */

CASE(word_is_said_long_before_others_can_give_me_up, follower, alarm_at(QUIET - 1),
     is(m.words[true], 0), alarm_at(QUIET), is(m.words[true], 1))

TEST(word_is_given_to_the_hand_once, follower)
{
	for (uint64_t ms = QUIET; ms < 5 * L2; ms += I)
		alarm_at(ms);
	assert_int_equal(m.words[true], 1);
	assert_int_equal(m.words[false], 0);
}

CASE(word_needs_more_than_three_missed_beats, follower, m.s.p.death_ms = 4 * I, times_known(),
     alarm_at(7 * I / 2 - 1), is(m.words[true], 0))

TEST(word_is_taken_back_by_a_completion, follower)
{
	alarm_at(L1);
	tick();
	read_done(/* tick */ true, L1);
	write_done(L1 + 10);
	assert_int_equal(m.words[false], 1);
}

/* Poison-pill fencing counts from a peer's last possible pet, and this node's report of a failed
 * disk may have allowed the peer to keep petting. */
TEST(word_taken_back_lets_watchdogs_have_been_petted_until_now, follower)
{
	alarm_at(L1);
	tick();
	read_done(/* tick */ true, L1);
	write_done(L1 + 10);
	assert_int_equal(see(1)->may_pet_ms, m.tick_ms + L1 + 10);
	assert_int_equal(see(3)->may_pet_ms, m.tick_ms + L1 + 10);
}

CASE(word_is_not_taken_back_by_a_new_life, follower, alarm_at(L2),
     is(m.s.life.incarnation, NEXT_LIFE), alarm_at(L2 + 10), is(m.words[false], 0))

/* A node that can only read is of no use: it cannot become master without writing. */
TEST(word_is_said_though_reads_land, follower)
{
	for (unsigned i = 0; i < K - 2; i++) {
		look();
		write_fails(10);
	}
	assert_int_equal(m.words[true], 1);
}

CASE(ring_is_asked_when_a_member_of_it_misses_two_beats, follower, silent(3, 1),
     assert_false(m.says.ask), cycle(), assert_true(m.says.ask), m.beating |= qd_bit(3), cycle(),
     assert_false(m.says.ask))

/* ---- Liveness acks ---- */

CASE(vouches_for_a_member_without_its_lun, follower, m.s.p.path_ms = 150000,
     m.in.cs.lun_dead = qd_bit(3), silent(3, 3 * K), is(m.says.vouch, qd_bit(3)))
CASE(vouches_for_nobody_whose_path_timeout_is_over, follower, m.s.p.path_ms = 20 * I,
     m.in.cs.lun_dead = qd_bit(3), silent(3, 21), is(m.says.vouch, 0))
CASE(vouches_for_nobody_who_was_evicted, follower, m.s.p.path_ms = 150000,
     m.in.cs.lun_dead = qd_bit(3), cycle(), see(3)->evicted = true,
     see(3)->evicted_incarnation = PEER_LIFE(3), alarm_at(20), is(m.says.vouch, 0))

/* The master does not receive this partition's messages, and may have node 3 fenced. */
CASE(vouches_for_nobody_beside_a_master_outside, follower, m.s.p.path_ms = 150000, ring(2, 6),
     m.stays_quorate = true, m.in.cs.quorate = false, peer_ring(1, 3, 1),
     m.in.cs.lun_dead = qd_bit(3), cycles(3), is(m.says.vouch, 0))
CASE(vouches_without_a_lun_only_where_nobody_has_one, without_lun, m.in.cs.lun_dead = qd_bit(3),
     alarm_at(L1 + 10), is(m.says.vouch, 0), m.in.cs.lun_dead = 5, alarm_at(L1 + 20),
     is(m.says.vouch, 5))
CASE(vouches_without_a_lun_only_where_the_nodes_are_a_quorum, without_lun, m.in.cs.lun_dead = 5,
     m.in.cs.quorum = 4, alarm_at(L1 + 10), is(m.says.vouch, 0))

/* ---- Safety from eviction ---- */

static void patient_follower(void)
{
	follower();
	m.s.p.t.tko = 32;
	m.s.p.death_ms = TOKEN;
	times_known();
}

CASE(given_up_perhaps_casts_0_before_anything_else, patient_follower, alarm_at(TOKEN - I - 1),
     is(m.votes[0], 0), alarm_at(TOKEN - I), is(m.cast, 0), is(m.s.life.incarnation, LIFE))
/* The same limit applies to the vote of a slow cycle. */
CASE(vote_is_good_until_somebody_can_have_given_me_up, patient_follower, cycle(),
     is(m.vote.vote.good_until_ms, m.tick_ms + TOKEN - I - 1))
CASE(ring_that_works_keeps_the_vote, patient_follower, m.in.cs.carried_ms = m.tick_ms + 2 * I,
     alarm_at(TOKEN - 1), is(m.votes[0], 0), alarm_at(TOKEN), is(m.cast, 0))

/* Node 3 is running in another partition, and receives no liveness messages from this one. */
CASE(ring_that_works_says_nothing_beside_a_node_outside, patient_follower, ring(2, 3),
     peer_ring(3, 3, 4), cycles(3), forget(), m.in.cs.carried_ms = m.tick_ms + 5 * I,
     alarm_at(TOKEN - I), is(m.cast, 0))

/* ---- Self-fencing ---- */

CASE(unknown_to_all_ends_itself_when_others_wait_no_longer, without_lun, alarm_at(COUNTED - 1),
     is(m.self_fence, -1), alarm_at(COUNTED), is(m.self_fence, QD_FENCED_SILENCE))

TEST(vouched_for_lives_on, without_lun)
{
	for (uint64_t ms = L2; ms < 20 * COUNTED; ms += I) {
		m.in.cs.vouched_ms = m.tick_ms + ms - I;
		alarm_at(ms);
	}
	assert_int_equal(m.self_fence, -1);
}

CASE(silence_not_configured_ends_nobody, without_lun, m.s.p.ends_itself = false,
     alarm_at(20 * COUNTED), is(m.self_fence, -1))
CASE(by_hand_silence_ends_after_k_intervals, without_lun, m.s.p.path_ms = 0, alarm_at(L2),
     is(m.self_fence, QD_FENCED_SILENCE))

TEST(end_has_a_deadline, without_lun)
{
	alarm_at(L2 + 10); /* starts a new incarnation */
	alarm_at(L2 + 10 + L1);
	assert_int_equal(m.s.wake_ms, m.tick_ms + COUNTED);
}

/* The vote is withdrawn, but corosync still counts it. */
CASE(quorate_by_the_device_ends_itself_when_others_wait_no_longer, follower, alone_and_quorate(),
     alarm_at(COUNTED - 1), is(m.self_fence, -1), alarm_at(COUNTED),
     is(m.self_fence, QD_FENCED_QUORATE))

CASE(longer_count_is_mine_when_my_slot_has_shown_it, follower, alone_and_quorate(), m.s.p.token_ms *= 2,
     alarm_at(COUNTED), is(m.self_fence, QD_FENCED_QUORATE))

/* Corosync already counts a fourth node. The daemon adopts the new configuration only when a
 * read completes, and this read hangs. */
TEST(node_more_ends_nobody_whose_lun_hangs, follower)
{
	m.stays_quorate = true;
	ring(2, 15);
	m.in.cs.quorate = true;
	m.in.cs.quorum = 4;
	m.in.cs.view = 15;
	for (uint64_t ms = L2; ms < 2 * COUNTED; ms += I) {
		m.in.cs.vouched_ms = m.tick_ms + ms - I;
		alarm_at(ms);
	}
	assert_int_equal(m.self_fence, -1);
}

/* The quorum has dropped since the last heartbeat, so corosync no longer needs the quorum disk,
 * and a peer acknowledges this node's liveness. */
CASE(quorate_by_itself_goes_on_while_somebody_vouches, follower, alone_and_quorate(),
     m.in.cs.quorum = 1, alarm_at(COUNTED - I), m.in.cs.vouched_ms = m.tick_ms + COUNTED,
     alarm_at(COUNTED + 1), is(m.self_fence, -1))

/* Corosync reports the new quorum and the quorate flag separately. */
CASE(quorum_that_has_just_risen_ends_nobody, follower, alone_and_quorate(), m.in.cs.quorum = 1,
     m.in.cs.vouched_ms = m.tick_ms + COUNTED - I, alarm_at(COUNTED), m.in.cs.quorum = 3,
     alarm_at(COUNTED + 1), is(m.self_fence, -1), alarm_at(COUNTED + 1 + I),
     is(m.self_fence, QD_FENCED_QUORATE))

/* ---- The watchdog ---- */

static unsigned pets_at(uint64_t after_ms, uint64_t vouched_ms)
{
	unsigned before = m.pets;

	m.in.cs.vouched_ms = vouched_ms;
	read_late(after_ms);
	return m.pets - before;
}

CASE(pets_end_when_others_may_have_given_me_up, armed, is(pets_at(L1 - 1, 0), 1), is(pets_at(L1, 0), 0))

CASE(block_shows_no_armed_watchdog_while_it_is_petted_for_ever, armed, m.in.watchdog_ms = 5000, m.s.p.fencing = true,
     cycle(), is(written()->ext.flags & QD_EXT_ARMED, QD_EXT_ARMED), m.s.alive.away = true, cycle(),
     is(written()->ext.flags & QD_EXT_ARMED, 0))

TEST(pets_go_on_while_somebody_vouches, armed)
{
	for (uint64_t ms = L1; ms < 10 * L2; ms += I)
		assert_int_equal(pets_at(ms, m.tick_ms + ms - I), 1);
	assert_int_equal(pets_at(11 * L2, m.tick_ms + 9 * L2), 0);
}

CASE(pets_arm_nothing_before_anybody_has_seen_this_node, fresh, m.s.p.watchdog = true, look(),
     is(m.pets, 0), write_done(10), is(m.pets, 1))

/* The watchdog's timeout counts from the last pet, and still suits the old interval. */
CASE(pets_come_as_often_as_before_while_a_longer_interval_is_new, armed, m.s.p.t.interval_ms = 3 * I,
     alarm_at(10), is(m.pets, 1), alarm_at(I + 9), is(m.pets, 1), alarm_at(I + 10), is(m.pets, 2))
/* A liveness ack may allow petting again long before the next tick. */
CASE(pet_that_is_not_allowed_is_tried_again_as_often_as_before, armed, m.s.p.t.interval_ms = 3 * I,
     alarm_at(L2 + 10), is(m.pets, 0), m.in.cs.vouched_ms = m.tick_ms + L2, is(m.s.wake_ms, m.tick_ms + L2 + 10 + I),
     alarm_at(L2 + 10 + I), is(m.pets, 1))
