/*
 * Tests of immediate cycles in engine.c, which run between ticks to answer a membership change
 * quickly: what starts them, how their rate is limited, and what ends them.
 */
#include "engine_fixture.h"

/* Change the membership. The master has not recorded it yet, so corosync gets no answer. */
static void new_ring(void)
{
	ring(2, 7);
	qd_engine_ring(&engine);
}

/* Change the membership at the time of a tick, and run until just before the next tick. */
static void ring_at_a_tick(void)
{
	following();
	w.now += I - w.now % I;
	new_ring();
	until_the_next_tick();
}

CASE(express_ring_change_starts_one_at_once, following, new_ring(), is(w.reads, 1),
     is(engine.express_cycles, 1))
CASE(express_same_ring_starts_none, following, w.cs.quorate = false, qd_engine_ring(&engine), is(w.reads, 0))
CASE(express_ring_change_during_a_cycle_starts_one_after_it, following, tick(), new_ring(),
     is(w.reads, 1), read_ends(QD_IO_OK), writes_end(QD_IO_OK), is(w.reads, 2))

/*
 * Any event may be the first to notice the new membership; here it is a write completion. Because
 * of master_wins, this node has no vote to keep.
 */
TEST(express_ring_change_seen_by_a_completion_starts_one_too, following)
{
	engine.state.p.master_wins = true;
	follow(3);
	w.reads = 0;
	tick();
	read_ends(QD_IO_OK);
	ring(2, 7);
	writes_end(QD_IO_OK);
	qd_engine_ring(&engine);
	until_the_next_tick();
	assert_in_range(w.reads, 2, 3);
}

/* The block records the new ring ID, and the vote cast in the old membership is not repeated. */
TEST(express_cycle_shows_the_new_ring, following)
{
	struct qd_block block;

	new_ring();
	read_ends(QD_IO_OK);
	writes_end(QD_IO_OK);
	assert_int_equal(qd_block_decode(w.write.bytes, 512, ME, &block), QD_FINE);
	assert_int_equal(block.ext.ring.seq, 2);
	assert_int_equal(w.votes[1], 0);
}

/* The cycle's I/O may hang, and the vote must still be withdrawn in time. */
TEST(express_cycle_leaves_the_alarm_set, following)
{
	new_ring();	/* another cycle follows */
	read_ends(QD_IO_OK);
	writes_end(QD_IO_OK);
	w.now = w.alarm_ms;
	w.alarm_ms = UINT64_MAX;
	qd_engine_alarm(&engine);
	assert_true(w.read_out);
	assert_true(w.alarm_ms != UINT64_MAX);
}

/* The first few cycles follow each other at once; the rest are interval / 20 apart. */
TEST(express_is_repeated_i_20_apart, ring_at_a_tick)
{
	enum { EAGER = 5 };

	assert_true(w.reads > 10);
	for (unsigned i = 1; i < w.reads; i++)
		assert_true(w.read_ms[i] - w.read_ms[i - 1] >=
			    (i < EAGER ? 1 : I / QD_EXPRESS_PER_TICK));
}

TEST(express_at_most_20_per_tick, following)
{
	engine.state.p.t.interval_ms = I;
	w.now += I - w.now % I;
	for (unsigned seq = 2; seq < 5; seq++) { /* three membership changes within one tick */
		ring(seq, 7);
		qd_engine_ring(&engine);
		for (unsigned i = 0; i < 60; i++) {
			w.now++;
			if (w.read_out)
				read_ends(QD_IO_OK);
			if (w.writes_out)
				writes_end(QD_IO_OK);
			if (w.alarm_ms <= w.now)
				qd_engine_alarm(&engine);
		}
	}
	assert_in_range(engine.express_cycles, 10, QD_EXPRESS_PER_TICK);
}

TEST(express_next_tick_allows_20_more, ring_at_a_tick)
{
	unsigned first = w.reads;

	assert_in_range(first, 10, QD_EXPRESS_PER_TICK);
	tick();
	until_the_next_tick();
	assert_in_range(w.reads - first, 10, QD_EXPRESS_PER_TICK + 1);
}

TEST(express_ends_with_the_answer, ring_at_a_tick)
{
	assert_in_range(w.reads, 2, QD_EXPRESS_PER_TICK);
	w.reads = 0;
	tick();
	for (unsigned i = 0; i < 2; i++) { /* the master now records the new membership */
		struct qd_block one = peer_block(1, QD_STATE_MASTER, ++beat);

		slot_put(1, &one);
		if (w.read_out)
			read_ends(QD_IO_OK);
		writes_end(QD_IO_OK);
		w.now++;
	}
	until_the_next_tick();
	assert_in_range(w.votes[1], 1, 2);
	assert_int_equal(w.votes[0], 0);
	assert_in_range(w.reads, 1, 2);
}
