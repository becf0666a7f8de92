/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of qdiskd/core/engine/latency_monitor.c: when the engine logs that the quorum disk is slow
 * or hangs, and which latencies it records. The last tests cover restart requests in status blocks.
 */
#include "engine_fixture.h"

enum { QUICK = 300, HALF = INTERVAL * 1000 / 2 };

/* Run one cycle as a follower, with the given read and write latencies. */
static void cycle_of(uint32_t read_us, uint32_t write_us)
{
	struct qd_block one = peer_block(1, QD_STATE_MASTER, ++peer_heartbeat_seq);
	struct qd_block three_ = peer_block(3, QD_STATE_RUN, peer_heartbeat_seq);

	slot_put(1, &one);
	slot_put(3, &three_);
	tick();
	w.now += 2;
	w.read_in_flight = false;
	qd_engine_read_done(&engine, QD_IO_OK, w.disk, read_us);
	w.now += 2;
	w.write_in_flight[ME] = w.writes_in_flight = 0;
	qd_engine_write_done(&engine, ME, QD_IO_OK, write_us);
}

static void quick(void)
{
	following();
	for (unsigned i = 0; i < QD_LATENCY_RECENT; i++)
		cycle_of(QUICK, QUICK);
	memset(w.logged, 0, sizeof(w.logged));
}

TEST(latency_monitor_ignores_a_single_slow_read, quick)
{
	cycle_of(HALF + 1, QUICK);
	for (unsigned i = 0; i < 100; i++)
		cycle_of(QUICK, QUICK);
	assert_int_equal(w.logged[QD_LOGMSG_IO_SLOW], 0);
	assert_int_equal(w.logged[QD_LOGMSG_IO_LATENCY_OK], 0);
}

TEST(latency_monitor_warns_only_when_p99_exceeds_half_the_interval, quick)
{
	for (unsigned i = 0; i < 100; i++)
		cycle_of(HALF, HALF);
	assert_int_equal(w.logged[QD_LOGMSG_IO_SLOW], 0);
	cycle_of(HALF + 1, HALF);
	cycle_of(HALF + 1, HALF);
	assert_int_equal(w.logged[QD_LOGMSG_IO_SLOW], 1);
}

/* The warning is logged once, not in every cycle. So is the recovery. */
TEST(latency_monitor_logs_slow_writes_and_their_recovery_once, quick)
{
	unsigned i;

	for (i = 0; i < 200; i++)
		cycle_of(QUICK, 2 * HALF);
	assert_int_equal(w.logged[QD_LOGMSG_IO_SLOW], 1);
	for (i = 0; i < 63 + 4 * 64 - 2; i++)
		cycle_of(QUICK, QUICK);
	assert_int_equal(w.logged[QD_LOGMSG_IO_LATENCY_OK], 0);
	for (i = 0; i < 64; i++)
		cycle_of(QUICK, QUICK);
	assert_int_equal(w.logged[QD_LOGMSG_IO_SLOW], 1);
	assert_int_equal(w.logged[QD_LOGMSG_IO_LATENCY_OK], 1);
}

/* Two slow reads in every 100 keep the disk classified as slow, so only one message is logged. */
TEST(latency_monitor_does_not_flap_on_occasional_slow_reads, quick)
{
	for (unsigned i = 0; i < 2000; i++)
		cycle_of(i % 50 == 0 ? 2 * HALF : QUICK, QUICK);
	assert_int_equal(w.logged[QD_LOGMSG_IO_SLOW], 1);
	assert_int_equal(w.logged[QD_LOGMSG_IO_LATENCY_OK], 0);
}

TEST(latency_monitor_does_not_measure_failed_io, quick)
{
	const struct qd_latencies before = qd_engine_latencies(&engine);
	struct qd_latencies after;

	for (unsigned i = 0; i < 3; i++) {
		tick();
		w.read_in_flight = false;
		qd_engine_read_done(&engine, i ? QD_IO_ERROR : QD_IO_LATE, NULL, 9 * HALF);
		writes_end(QD_IO_ERROR);
	}
	after = qd_engine_latencies(&engine);
	assert_memory_equal(&before.read, &after.read, 4 * sizeof(struct qd_percentiles));
}

TEST(latency_monitor_logs_a_read_hung_for_two_intervals_and_its_completion, quick)
{
	tick();
	tick();
	assert_int_equal(w.logged[QD_LOGMSG_IO_IN_FLIGHT], 0);
	tick();
	assert_int_equal(w.logged[QD_LOGMSG_IO_IN_FLIGHT], 1);
	tick();
	tick();
	assert_int_equal(w.logged[QD_LOGMSG_IO_IN_FLIGHT], 1);
	assert_int_equal(w.logged[QD_LOGMSG_IO_RECOVERED], 0);
	read_ends(QD_IO_OK);
	assert_int_equal(w.logged[QD_LOGMSG_IO_RECOVERED], 1);
	writes_end(QD_IO_OK);
	assert_int_equal(w.logged[QD_LOGMSG_IO_RECOVERED], 1);
}

/* Only a successful write shows that the disk has recovered; a failed write does not. */
CASE(latency_monitor_logs_recovery_from_a_hung_write_only_after_a_success, quick, tick(),
     read_ends(QD_IO_OK), tick(), tick(), is(w.logged[QD_LOGMSG_IO_IN_FLIGHT], 1),
     writes_end(QD_IO_ERROR), is(w.logged[QD_LOGMSG_IO_RECOVERED], 0), tick(), read_ends(QD_IO_OK),
     writes_end(QD_IO_OK), is(w.logged[QD_LOGMSG_IO_RECOVERED], 1))
CASE(latency_monitor_logs_nothing_if_io_completes_within_two_intervals, quick, tick(), tick(),
     w.now += INTERVAL - 1, read_ends(QD_IO_OK), writes_end(QD_IO_OK),
     is(w.logged[QD_LOGMSG_IO_IN_FLIGHT], 0), is(w.logged[QD_LOGMSG_IO_RECOVERED], 0))

/* The status must show a hanging I/O while it still hangs. */
CASE(engine_publishes_the_status_on_a_late_tick, following, tick(), w.publishes = 0, tick(),
     is(w.publishes, 1), is(engine.state.vote.state, QD_VOTE_UNCHANGED),
     assert_true(engine.reads.since_ms != 0))

/* An administrator may set device_timeout shorter than withdraw_timeout, as it is here. */
TEST(latency_monitor_logs_an_expired_vote_once, following)
{
	engine.state.params.device_timeout_ms = 2 * INTERVAL;
	tick();
	tick();
	assert_int_equal(w.logged[QD_LOGMSG_VOTE_EXPIRED], 0);
	tick();
	tick();
	assert_int_equal(engine.state.vote.state, QD_VOTE_UNCHANGED);
	assert_int_equal(w.logged[QD_LOGMSG_VOTE_EXPIRED], 1);
	tick();
	assert_int_equal(w.logged[QD_LOGMSG_VOTE_EXPIRED], 1);
}

TEST(own_block_records_the_measured_latencies, following)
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
TEST(eviction_notice_preserves_the_latencies_of_the_evicted_node, following)
{
	const struct qd_latencies of_one = { .read = { 100, 200, 300 }, .write_ever = { 5, 6, 7 } };
	struct qd_block one = peer_block(1, QD_STATE_MASTER, ++peer_heartbeat_seq);
	struct qd_latencies l;

	qd_block_encode_with(&one, &of_one, NULL, w.disk + SLOT, 512);
	for (unsigned i = 0; i < 4 * TKO && !engine.own_notices; i++) {
		struct qd_block three_ = peer_block(3, QD_STATE_RUN, ++peer_heartbeat_seq);

		three_.message = engine.state.elect.bidding ? QD_MSG_ACK : QD_MSG_NONE;
		three_.sequence = engine.state.elect.bid_sequence;
		three_.argument = ME;
		slot_put(3, &three_);
		cycle();
	}
	assert_int_equal(engine.own_notices, qd_bit(1));
	l = qd_block_latencies(w.disk + SLOT);
	assert_memory_equal(&l.read, &of_one.read, sizeof(l.read));
	assert_memory_equal(&l.write_ever, &of_one.write_ever, sizeof(l.write_ever));
}

/* ---- Requests for a coordinated restart, in this node's block and in those of its peers ---- */

TEST(restart_request_stays_in_the_own_block_until_it_is_canceled, following)
{
	const struct qd_restart_request request = { .digest = 7, .label = "rig2" };
	struct qd_restart_request decoded;

	qd_engine_set_restart_request(&engine, &request);
	cycle();
	decoded = qd_block_restart_request(w.write.bytes);
	assert_memory_equal(&decoded, &request, sizeof(request));
	qd_engine_set_restart_request(&engine, NULL);
	cycle();
	assert_int_equal(qd_block_restart_digest(w.write.bytes), 0);
	qd_engine_set_restart_request(&engine, &request);
	qd_engine_stop(&engine);
	for (unsigned i = 0; i < 4 && !engine.ended; i++)
		cycle();
	assert_true(engine.state.own.block.ext.flags & QD_EXT_LEAVING);
	assert_int_equal(qd_block_restart_digest(w.write.bytes), 7); /* shows why it shut down */
}

TEST(restart_request_of_a_peer_is_seen_until_the_peer_is_evicted, following)
{
	const struct qd_restart_request request = { .digest = 7 };
	const struct qd_latencies none = { .read.p99_us = 0 };
	struct qd_block one = peer_block(1, QD_STATE_MASTER, ++peer_heartbeat_seq);

	qd_block_encode_with(&one, &none, &request, w.disk + SLOT, 512);
	cycle();
	assert_int_equal(engine.restart_digests[0], 7);
	assert_int_equal(engine.restart_digests[2], 0);
	notice_put(ME, 1);
	cycle();
	assert_int_equal(engine.restart_digests[0], 0);
	w.disk[SLOT + 40] ^= 1;
	cycle();
	assert_int_equal(engine.restart_digests[0], 0);
}
