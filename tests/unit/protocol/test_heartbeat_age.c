/* Tests what a node does when its own heartbeats stop (qdiskd/protocol/step.c and
 * qdiskd/protocol/own_slot.c): withdraw_timeout, heartbeat_timeout, resuming after a stall, and the next
 * incarnation. See qdisk-rules(7), "Timings" and "Own block". */
#include "protocol_scene.h"

/* ---- withdraw_timeout ---- */

CASE(silence_below_l1_stands, follower, alarm_at(L1 - 1), is(m.votes[0], 0))
CASE(silence_of_l1_casts_0, follower, alarm_at(L1), is(m.cast, 0), is(m.noted[QD_NOTE_SILENCE], 1))
CASE(silence_deadline_is_l1_then_l2, follower, is(m.s.wake_ms, m.tick_ms + L1), alarm_at(L1),
     is(m.s.wake_ms, m.tick_ms + L2))

/* The heartbeat age counts from the start of the write, not from its completion. */
CASE(silence_counts_from_the_start_of_the_write, follower, look(), write_done(150),
     is(qd_silence(&m.s, m.tick_ms + 160), 160))

TEST(silence_failed_write_does_not_end_it, follower)
{
	uint64_t before = m.tick_ms;

	look();
	write_fails(10);
	assert_int_equal(qd_silence(&m.s, m.tick_ms), m.tick_ms - before);
}

/* A node whose corosync hangs is still alive and writes heartbeats. */
CASE(petting_goes_on_when_corosync_stalls, follower, m.s.p.watchdog = true, m.in.cs.stalled = true,
     cycles(3), is(m.pets, 2 * 3))
CASE(petting_goes_on_beside_a_corosync_that_is_dead, follower, m.s.p.watchdog = true,
     m.in.cs = (struct qd_corosync){ .ended = true }, cycles(3), is(m.pets, 2 * 3))

/* ---- Resuming after a stall ---- */

/* Any input may be the first one after a stall. */
CASE(wake_up_by_a_ring_change_casts_0, follower, event(QD_EV_RING, L1 + 50), is(m.cast, 0))
CASE(wake_up_by_a_completion_casts_0, follower, look(), write_done(L1 + 1), is(m.cast, 0))

/* The read that completes when the daemon resumes may predate the stall. */
TEST(wake_up_by_a_read_casts_no_1_in_that_cycle, follower)
{
	tick();
	read_late(L1 - I);
	write_done(L1 - I + 10);
	assert_int_equal(m.votes[1], 0);
	assert_int_equal(m.cast, 0);
	assert_true(m.s.life.was_silent); /* the cycle does not count as a recovery */
}

TEST(wake_up_then_clean_cycles_cast_1, follower)
{
	alarm_at(L1);
	m.tick_ms += L1 - I + 20;
	cycle(); /* finds no eviction, and writes the voting mark */
	cycle();
	assert_int_equal(m.cast, 1);
}

CASE(wake_up_below_l2_keeps_the_master, master, alarm_at(L1 + 10), is(m.s.role, QD_STATE_MASTER), is(m.cast, 0))

/* ---- heartbeat_timeout ---- */

CASE(silence_of_l2_begins_a_new_life, follower, m.in.cs.quorate = false, m.stays_quorate = true,
     alarm_at(L2), is(m.s.life.incarnation, NEXT_LIFE), is(m.s.role, QD_STATE_INIT),
     is(m.self_fence, -1), is(m.cast, 0))

/* Peers take the boot flag as proof that everything that ran on the machine before has stopped. */
TEST(new_life_of_a_daemon_is_no_boot_of_its_machine, follower)
{
	m.s.booted = true;
	cycle();
	assert_true(written()->ext.flags & QD_EXT_BOOTED);
	alarm_at(L2);
	m.tick_ms += L2;
	cycle();
	assert_false(written()->ext.flags & QD_EXT_BOOTED);
}

TEST(silence_is_said_once, follower)
{
	for (unsigned i = 0; i < 2; i++) {
		alarm_at(L1);
		alarm_at(L1 + 5);
		m.tick_ms += L1 - I + 20;
		cycles(2);
		assert_int_equal(m.noted[QD_NOTE_SILENCE], i + 1);
	}
}

CASE(silence_of_l2_while_initialising_begins_a_new_life, fresh, cycles(2), alarm_at(L2),
     is(m.s.life.incarnation, NEXT_LIFE))
CASE(new_life_counts_its_silence_from_its_start, follower, alarm_at(L2),
     is(qd_silence(&m.s, m.tick_ms + L2), 0), is(qd_silence(&m.s, m.tick_ms + L2 + 50), 50))

/* Otherwise a peer that died in the meantime would never be fenced. */
TEST(new_life_keeps_who_was_seen_and_looks_anew_how_they_do, follower)
{
	alarm_at(L2);
	for (uint32_t id = 1; id <= 3; id += 2)
		assert_true(see(id)->known && see(id)->beating && !see(id)->up && !see(id)->tick_known);
	assert_int_equal(m.s.up, 0);
	assert_int_equal(m.s.master, 0);
	assert_int_equal(m.s.master_count, 0);
	assert_int_equal(m.s.elect.last_master, 0);
	assert_int_equal(m.s.elect.leaver_seen, 0);
}

CASE(new_life_begins_without_bid_and_ack, follower, peer_bids(1, 5)->state = QD_STATE_RUN, cycle(),
     is(written()->message, QD_MSG_ACK), alarm_at(L2), m.tick_ms += L2, cycle(),
     is(written()->message, QD_MSG_NONE))
CASE(silence_below_l2_keeps_the_life, follower, alarm_at(L2 - 1), is(m.s.life.incarnation, LIFE))
CASE(silence_of_l2_drops_mastership, master, alarm_at(L2), is(m.s.role, QD_STATE_INIT),
     is(m.s.elect.mask, 0), assert_int_not_equal(m.s.master, 1))

/* A write that completes after heartbeat_timeout does not save the incarnation. */
CASE(silence_of_l2_ended_by_a_completion_is_not_healed, follower, look(), write_done(L2),
     is(m.s.life.incarnation, NEXT_LIFE), assert_false(m.s.life.completed), is(m.votes[1], 0))
CASE(silence_of_l2_fences_one_that_ends_itself, follower, m.s.p.ends_itself = true, alarm_at(L2),
     is(m.self_fence, QD_FENCED_SILENCE))

TEST(silence_of_l2_quorate_by_nodes_alone_fences_nobody, follower)
{
	m.stays_quorate = true;
	m.in.cs.quorate = true; /* all three nodes are members */
	alarm_at(L2);
	assert_int_equal(m.self_fence, -1);
}

/* While the I/O still hangs, the node withdraws at withdraw_timeout and self-fences at
 * heartbeat_timeout. */
TEST(legacy_04_lun_hangs_withdraws_then_fences, follower)
{
	m.s.p.ends_itself = true;
	tick();
	for (unsigned i = 0; i < K - 2; i++)
		read_fails(QD_IO_LATE);
	assert_int_equal(m.cast, 0);
	assert_int_equal(m.self_fence, -1);
	read_fails(QD_IO_LATE);
	assert_int_equal(m.self_fence, QD_FENCED_SILENCE);
}

CASE(write_of_an_earlier_life_does_not_count, follower, look(), alarm_at(L2), write_done(L2 + 5),
     assert_false(m.s.life.completed))

static void evicted_in_the_life_before(void) { evict(2, 1, LIFE); }

/* After a stall, the node reads its slot first and obeys the eviction. */
CASE(new_life_obeys_the_eviction_of_the_life_just_ended, follower, alarm_at(L2), m.tick_ms += L2,
     evicted_in_the_life_before(), forget(), cycle(), is(m.self_fence, QD_FENCED_EVICTED),
     is(m.own_writes, 0))
CASE(new_life_obeys_a_legacy_eviction_of_the_life_just_ended, follower, alarm_at(L2),
     m.tick_ms += L2, evicted_in_the_life_before(), own()->has_ext = false, peer_is_legacy(1),
     cycle(), is(m.self_fence, QD_FENCED_EVICTED))
CASE(new_life_that_has_completed_overwrites_a_late_eviction_of_the_old, follower, alarm_at(L2),
     m.tick_ms += L2, cycle(), evicted_in_the_life_before(), cycle(), is(m.self_fence, -1),
     is(written()->incarnation, NEXT_LIFE))

TEST(new_life_keeps_the_beat_growing, follower)
{
	uint64_t beat = written()->ext.beat;

	alarm_at(L2);
	m.tick_ms += L2;
	cycle();
	assert_true(written()->ext.beat > beat);
}

CASE(new_life_casts_nothing_until_it_runs, follower, alarm_at(L2), m.tick_ms += L2, forget(),
     cycles(K - 1), is(m.votes[1], 0))

/* ---- Outdated reads ---- */

/* An eviction may have been written since, so the node must read again before it writes. */
CASE(read_of_before_the_silence_was_found_is_read_again, follower, tick(), alarm_at(L1 - I),
     read_late(L1 - I + 10), is(m.own_writes, 0), assert_true(m.express))
CASE(read_of_before_this_life_is_read_again, follower, alarm_at(L1), m.tick_ms += L1 + 50,
     alarm_at(I), is(m.s.life.incarnation, NEXT_LIFE), read_late(I + 10), is(m.own_writes, 0))

/* The master may have died in the meantime, and a single heartbeat may be a delayed write. */
CASE(new_life_takes_no_master_on_trust, follower, m.beating &= ~qd_bit(1), alarm_at(L2),
     m.tick_ms += L2, cycle(), is(m.s.master, 0))
