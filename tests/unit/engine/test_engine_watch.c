/*
 * Tests of qdiskd/engine/latency_monitor.c: when the engine logs that the quorum disk is slow or hangs, and
 * which latencies it records. The last tests cover restart requests in status blocks.
 */
#include "engine_fixture.h"

enum { QUICK = 300, HALF = I * 1000 / 2 };

/* Run one cycle as a follower, with the given read and write latencies. */
static void cycle_of(uint32_t read_us, uint32_t write_us)
{
	struct qd_block one = peer_block(1, QD_STATE_MASTER, ++beat);
	struct qd_block three_ = peer_block(3, QD_STATE_RUN, beat);

	slot_put(1, &one);
	slot_put(3, &three_);
	tick();
	w.now += 2;
	w.read_out = false;
	qd_engine_read_done(&engine, QD_IO_OK, w.lun, read_us);
	w.now += 2;
	w.write_out[ME] = w.writes_out = 0;
	qd_engine_write_done(&engine, ME, QD_IO_OK, write_us);
}

static void quick(void)
{
	following();
	for (unsigned i = 0; i < QD_LATENCY_RECENT; i++)
		cycle_of(QUICK, QUICK);
	memset(w.noted, 0, sizeof(w.noted));
}

TEST(watch_one_slow_read_is_no_trend, quick)
{
	cycle_of(HALF + 1, QUICK);
	for (unsigned i = 0; i < 100; i++)
		cycle_of(QUICK, QUICK);
	assert_int_equal(w.noted[QD_NOTE_IO_SLOW], 0);
	assert_int_equal(w.noted[QD_NOTE_IO_WELL], 0);
}

TEST(watch_p99_of_just_half_the_interval_is_not_slow, quick)
{
	for (unsigned i = 0; i < 100; i++)
		cycle_of(HALF, HALF);
	assert_int_equal(w.noted[QD_NOTE_IO_SLOW], 0);
	cycle_of(HALF + 1, HALF);
	cycle_of(HALF + 1, HALF);
	assert_int_equal(w.noted[QD_NOTE_IO_SLOW], 1);
}

/* The warning is logged once, not in every cycle. So is the recovery. */
TEST(watch_slow_writes_are_said_once_and_so_is_their_end, quick)
{
	unsigned i;

	for (i = 0; i < 200; i++)
		cycle_of(QUICK, 2 * HALF);
	assert_int_equal(w.noted[QD_NOTE_IO_SLOW], 1);
	for (i = 0; i < 63 + 4 * 64 - 2; i++)
		cycle_of(QUICK, QUICK);
	assert_int_equal(w.noted[QD_NOTE_IO_WELL], 0);
	for (i = 0; i < 64; i++)
		cycle_of(QUICK, QUICK);
	assert_int_equal(w.noted[QD_NOTE_IO_SLOW], 1);
	assert_int_equal(w.noted[QD_NOTE_IO_WELL], 1);
}

/* Two slow reads in every 100 keep the disk classified as slow, so only one message is logged. */
TEST(watch_now_and_then_slow_does_not_flap, quick)
{
	for (unsigned i = 0; i < 2000; i++)
		cycle_of(i % 50 == 0 ? 2 * HALF : QUICK, QUICK);
	assert_int_equal(w.noted[QD_NOTE_IO_SLOW], 1);
	assert_int_equal(w.noted[QD_NOTE_IO_WELL], 0);
}

TEST(watch_failed_io_is_not_measured, quick)
{
	const struct qd_latencies before = qd_engine_latencies(&engine);
	struct qd_latencies after;

	for (unsigned i = 0; i < 3; i++) {
		tick();
		w.read_out = false;
		qd_engine_read_done(&engine, i ? QD_IO_ERROR : QD_IO_LATE, NULL, 9 * HALF);
		writes_end(QD_IO_ERROR);
	}
	after = qd_engine_latencies(&engine);
	assert_memory_equal(&before.read, &after.read, 4 * sizeof(struct qd_spread));
}

TEST(watch_read_out_is_said_after_two_intervals_and_when_it_is_back, quick)
{
	tick();
	tick();
	assert_int_equal(w.noted[QD_NOTE_IO_OUT], 0);
	tick();
	assert_int_equal(w.noted[QD_NOTE_IO_OUT], 1);
	tick();
	tick();
	assert_int_equal(w.noted[QD_NOTE_IO_OUT], 1);
	assert_int_equal(w.noted[QD_NOTE_IO_BACK], 0);
	read_ends(QD_IO_OK);
	assert_int_equal(w.noted[QD_NOTE_IO_BACK], 1);
	writes_end(QD_IO_OK);
	assert_int_equal(w.noted[QD_NOTE_IO_BACK], 1);
}

/* Only a successful write shows that the disk has recovered; a failed write does not. */
CASE(watch_write_out_is_said_and_no_error_ends_it, quick, tick(), read_ends(QD_IO_OK), tick(),
     tick(), is(w.noted[QD_NOTE_IO_OUT], 1), writes_end(QD_IO_ERROR), is(w.noted[QD_NOTE_IO_BACK], 0),
     tick(), read_ends(QD_IO_OK), writes_end(QD_IO_OK), is(w.noted[QD_NOTE_IO_BACK], 1))
CASE(watch_io_back_within_two_intervals_says_nothing, quick, tick(), tick(), w.now += I - 1,
     read_ends(QD_IO_OK), writes_end(QD_IO_OK), is(w.noted[QD_NOTE_IO_OUT], 0),
     is(w.noted[QD_NOTE_IO_BACK], 0))

/* The status must show a hanging I/O while it still hangs. */
CASE(watch_late_tick_is_published, following, tick(), w.publishes = 0, tick(), is(w.publishes, 1),
     is(engine.state.vote.state, QD_VOTE_STANDS), assert_true(engine.reads.since_ms != 0))

/* An administrator may set device_timeout shorter than withdraw_timeout, as it is here. */
TEST(watch_vote_that_stands_longer_than_v_is_said_once, following)
{
	engine.state.p.v_ms = 2 * I;
	tick();
	tick();
	assert_int_equal(w.noted[QD_NOTE_VOTE_FORGOTTEN], 0);
	tick();
	tick();
	assert_int_equal(engine.state.vote.state, QD_VOTE_STANDS);
	assert_int_equal(w.noted[QD_NOTE_VOTE_FORGOTTEN], 1);
	tick();
	assert_int_equal(w.noted[QD_NOTE_VOTE_FORGOTTEN], 1);
}

TEST(watch_own_block_says_what_was_measured, following)
{
	struct qd_latencies l;

	cycle_of(700, 900);
	cycle_of(QUICK, QUICK);
	l = qd_block_latencies(w.write.bytes);
	assert_int_equal(l.read.median_us, QUICK);
	assert_int_equal(l.read.max_us, 700);
	assert_int_equal(l.read_ever.max_us, 700);
	assert_int_equal(l.write.max_us, 900);
	assert_int_equal(l.write_ever.p99_us, 415); /* the fixture's 400 plus at most 1/16 */
}

/* The next master evicts the dead one, whose last measurements may help to explain the failure. */
TEST(watch_eviction_keeps_what_its_victim_had_measured, following)
{
	const struct qd_latencies of_one = { .read = { 100, 200, 300 }, .write_ever = { 5, 6, 7 } };
	struct qd_block one = peer_block(1, QD_STATE_MASTER, ++beat);
	struct qd_latencies l;

	qd_block_encode_with(&one, &of_one, NULL, w.lun + SLOT, 512);
	for (unsigned i = 0; i < 4 * K && w.evictions == 0; i++) {
		struct qd_block three_ = peer_block(3, QD_STATE_RUN, ++beat);

		three_.message = engine.state.elect.bidding ? QD_MSG_ACK : QD_MSG_NONE;
		three_.sequence = engine.state.elect.bid_sequence;
		three_.argument = ME;
		slot_put(3, &three_);
		cycle();
	}
	assert_int_equal(w.evictions, 1);
	l = qd_block_latencies(w.lun + SLOT);
	assert_memory_equal(&l, &of_one, sizeof(l));
}

/* ---- Requests for a coordinated restart, in this node's block and in those of its peers ---- */

TEST(wish_is_in_the_own_block_until_it_is_taken_back, following)
{
	const struct qd_wish wish = { .digest = 7, .label = "rig2" };
	struct qd_wish w7;

	qd_engine_wish(&engine, &wish);
	cycle();
	w7 = qd_block_wish(w.write.bytes);
	assert_memory_equal(&w7, &wish, sizeof(wish));
	qd_engine_wish(&engine, NULL);
	cycle();
	assert_int_equal(qd_block_wish_digest(w.write.bytes), 0);
	qd_engine_wish(&engine, &wish);
	qd_engine_stop(&engine);
	for (unsigned i = 0; i < 4 && !engine.ended; i++)
		cycle();
	assert_true(engine.state.own.block.ext.flags & QD_EXT_LEAVING);
	assert_int_equal(qd_block_wish_digest(w.write.bytes), 7); /* shows why it shut down */
}

TEST(wish_of_others_is_seen_and_an_eviction_has_none, following)
{
	const struct qd_wish wish = { .digest = 7 };
	const struct qd_latencies none = { .read.p99_us = 0 };
	struct qd_block one = peer_block(1, QD_STATE_MASTER, ++beat);

	qd_block_encode_with(&one, &none, &wish, w.lun + SLOT, 512);
	cycle();
	assert_int_equal(engine.wishes[0], 7);
	assert_int_equal(engine.wishes[2], 0);
	one.state = QD_STATE_EVICTED;
	slot_put(1, &one);
	cycle();
	assert_int_equal(engine.wishes[0], 0);
	w.lun[SLOT + 40] ^= 1;
	cycle();
	assert_int_equal(engine.wishes[0], 0);
}
