/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of immediate cycles in engine.c, which run between ticks to answer a membership change
 * quickly: what starts them, how their rate is limited, and what ends them.
 */
#include "engine_fixture.h"

/* Change the membership. The master has not recorded it yet, so corosync gets no answer. */
static void membership_changes(void)
{
	ring(2, 7);
	qd_engine_corosync_changed(&engine);
}

/* Change the membership at the time of a tick, and run until just before the next tick. */
static void membership_changes_at_a_tick(void)
{
	following();
	w.now += INTERVAL - w.now % INTERVAL;
	membership_changes();
	until_the_next_tick();
}

CASE(immediate_cycle_starts_on_a_membership_change, following, membership_changes(), is(w.reads, 1),
     is(engine.immediate_cycles, 1))
CASE(immediate_cycle_does_not_start_if_the_membership_is_unchanged, following, w.cs.quorate = false,
     qd_engine_corosync_changed(&engine), is(w.reads, 0))
CASE(immediate_cycle_waits_for_the_running_cycle, following, tick(), membership_changes(),
     is(w.reads, 1), read_ends(QD_IO_OK), writes_end(QD_IO_OK), is(w.reads, 2))

/*
 * Any event may be the first to notice the new membership; here it is a write completion. Because
 * of master_wins, this node has no vote to keep.
 */
TEST(immediate_cycle_starts_when_an_io_completion_notices_the_change, following)
{
	engine.state.params.master_wins = true;
	follow(3);
	w.reads = 0;
	tick();
	read_ends(QD_IO_OK);
	ring(2, 7);
	writes_end(QD_IO_OK);
	qd_engine_corosync_changed(&engine);
	until_the_next_tick();
	is_between(w.reads, 2, 3);
}

/* The block records the new ring ID, and the vote cast in the old membership is not repeated. */
TEST(immediate_cycle_records_the_new_ring_id, following)
{
	struct qd_block block;

	membership_changes();
	read_ends(QD_IO_OK);
	writes_end(QD_IO_OK);
	assert_int_equal(qd_block_decode(w.write.bytes, 512, ME, &block), QD_CORRUPT_NONE);
	assert_int_equal(block.ext.ring.seq, 2);
	assert_int_equal(w.votes[1], 0);
}

/* The cycle's I/O may hang, and the vote must still be withdrawn in time. */
TEST(immediate_cycle_leaves_the_alarm_set, following)
{
	membership_changes(); /* another cycle follows */
	read_ends(QD_IO_OK);
	writes_end(QD_IO_OK);
	w.now = w.alarm_ms;
	w.alarm_ms = UINT64_MAX;
	qd_engine_alarm(&engine);
	assert_true(w.read_in_flight);
	assert_true(w.alarm_ms != UINT64_MAX);
}

/* The first few cycles follow each other at once; the rest are interval / 20 apart. */
TEST(immediate_cycles_repeat_at_a_twentieth_of_the_interval, membership_changes_at_a_tick)
{
	enum { EAGER = 5 };

	assert_true(w.reads > 10);
	for (unsigned i = 1; i < w.reads; i++)
		assert_true(w.read_ms[i] - w.read_ms[i - 1] >=
			    (i < EAGER ? 1 : INTERVAL / QD_IMMEDIATE_CYCLES_PER_TICK));
}

TEST(immediate_cycles_are_limited_to_20_per_tick, following)
{
	engine.state.params.timings.interval_ms = INTERVAL;
	w.now += INTERVAL - w.now % INTERVAL;
	for (unsigned seq = 2; seq < 5; seq++) { /* three membership changes within one tick */
		ring(seq, 7);
		qd_engine_corosync_changed(&engine);
		for (unsigned i = 0; i < 60; i++) {
			w.now++;
			if (w.read_in_flight)
				read_ends(QD_IO_OK);
			if (w.writes_in_flight)
				writes_end(QD_IO_OK);
			if (w.alarm_ms <= w.now)
				qd_engine_alarm(&engine);
		}
	}
	is_between(engine.immediate_cycles, 10, QD_IMMEDIATE_CYCLES_PER_TICK);
}

TEST(immediate_cycle_limit_is_reset_by_the_next_tick, membership_changes_at_a_tick)
{
	unsigned first = w.reads;

	is_between(first, 10, QD_IMMEDIATE_CYCLES_PER_TICK);
	tick();
	until_the_next_tick();
	is_between(w.reads - first, 10, QD_IMMEDIATE_CYCLES_PER_TICK + 1);
}

TEST(immediate_cycles_end_when_corosync_has_been_answered, membership_changes_at_a_tick)
{
	is_between(w.reads, 2, QD_IMMEDIATE_CYCLES_PER_TICK);
	w.reads = 0;
	tick();
	for (unsigned i = 0; i < 2; i++) { /* the master now records the new membership */
		struct qd_block one = peer_block(1, QD_STATE_MASTER, ++peer_heartbeat_seq);

		slot_put(1, &one);
		if (w.read_in_flight)
			read_ends(QD_IO_OK);
		writes_end(QD_IO_OK);
		w.now++;
	}
	until_the_next_tick();
	is_between(w.votes[1], 1, 2);
	assert_int_equal(w.votes[0], 0);
	is_between(w.reads, 1, 2);
}
