/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of engine.c: the steps of one cycle and what they write, that no I/O is submitted while
 * another is in flight, and that nothing is written to a disk with the wrong label.
 */
#include "engine_fixture.h"
#include "qd_history.h"

static struct qd_history history;
static struct qd_block block;

/* ---- One cycle ---- */

CASE(engine_starts_nothing_before_the_first_tick, three,
     is(w.reads + w.writes + w.votes[0] + w.votes[1], 0))
CASE(engine_cycle_reads_writes_pets_votes_and_publishes, following, follow(1),
     assert_string_equal(w.order, "RWPVPp"))
CASE(engine_cycle_is_one_read_and_one_write, following, follow(100), is(w.reads, 100),
     is(w.writes, 100), is(w.publishes, 100))

TEST(engine_reads_unconfigured_slots_once_in_256_cycles_while_it_votes, following)
{
	unsigned long_reads = 0;

	engine.slot_count = 4;
	for (unsigned i = 0; i < 256; i++) {
		follow(1);
		is_between(w.slots_in_read, 3, 4);
		long_reads += w.slots_in_read == 4;
	}
	assert_int_equal(long_reads, 1);
}

/* Complete the next read of a starting node on a disk whose slot 4 has a bad sector. */
static void read_with_bad_sector(void)
{
	engine.slot_count = 4;
	writes_end(QD_IO_OK);
	if (!w.read_in_flight)
		tick();
	read_ends(w.slots_in_read == 4 ? QD_IO_ERROR : QD_IO_OK);
}

TEST(engine_does_without_unused_slots_after_three_errors_in_them, three)
{
	for (unsigned i = 0; i < 5; i++) {
		assert_false(qd_engine_unused_slots_fail(&engine));
		read_with_bad_sector();
		assert_int_equal(engine.state.guard.disk_slots, 0);
	}
	read_with_bad_sector();
	assert_true(qd_engine_unused_slots_fail(&engine));
	assert_int_equal(engine.state.guard.disk_slots, 7);

	/* The sector is repaired. */
	for (unsigned i = 0; i < 256; i++)
		cycle();
	assert_false(qd_engine_unused_slots_fail(&engine));
}

TEST(engine_does_not_blame_unused_slots_if_all_reads_fail, three)
{
	engine.slot_count = 4;
	for (unsigned i = 0; i < 10; i++) {
		tick();
		read_ends(QD_IO_ERROR);
		assert_false(qd_engine_unused_slots_fail(&engine));
	}
}

CASE(engine_first_read_covers_unconfigured_slots, three, engine.slot_count = 4, tick(),
     is(w.slots_in_read, 4))
CASE(engine_own_slot_is_written_whole, following, follow(1), is(w.write.slot, ME),
     is(w.write.size, QD_STATUS_BYTES))

/* The encoding-round-trip property. */
TEST(engine_written_block_decodes_to_the_block_in_memory, following)
{
	memset(&block, 0, sizeof(block)); /* clear the padding too */
	follow(1);
	assert_int_equal(qd_block_decode(w.write.bytes, w.write.size, ME, &block), QD_CORRUPT_NONE);
#if __has_builtin(__builtin_clear_padding)
	/* An assignment may leave anything in the padding, as gcc does on 32-bit ARM. */
	__builtin_clear_padding(&block);
	__builtin_clear_padding(&engine.state.own.block);
#endif
	assert_memory_equal(&block, &engine.state.own.block, sizeof(block));
}

TEST(engine_latencies_are_in_the_block, following)
{
	struct qd_latencies l;

	follow(2);
	l = qd_block_latencies(w.write.bytes);
	assert_int_equal(l.read_us, 300);
	assert_int_equal(l.last_us, 400);
	assert_int_equal(l.average_us, 400);
	assert_int_equal(l.last_us, 400);
}

TEST(engine_cycle_is_recorded_in_the_history_of_the_next_write, following)
{
	follow(3);
	assert_true(qd_history_read(w.write.bytes + QD_HISTORY_OFFSET, ME, &history));
	assert_true(history.recent_count >= 2);
	assert_int_equal(history.recent[history.recent_count - 1].cycle, engine.history_cycle - 1);
	assert_int_equal(history.recent[history.recent_count - 1].master, 1);
	assert_int_equal(history.recent[history.recent_count - 1].vote, QD_VOTE_CAST);
	assert_int_equal(history.recent[history.recent_count - 1].flags & 7,
			 QD_HISTORY_TICK | QD_HISTORY_READ | QD_HISTORY_WROTE);
}

TEST(engine_final_record_is_the_last_history_record, following)
{
	const uint8_t *record;
	uint32_t offset, size;

	follow(3);
	record = qd_engine_final_record(&engine, QD_SELF_FENCE_EVICTED, &offset, &size);
	assert_int_equal(offset, QD_HISTORY_OFFSET);
	assert_int_equal(size, QD_HISTORY_BYTES);
	assert_true(qd_history_read(record, ME, &history));
	assert_int_equal(history.recent[history.recent_count - 1].self_fence,
			 1 + QD_SELF_FENCE_EVICTED);
	assert_int_equal(history.recent[history.recent_count - 2].self_fence, 0);
}

/* The eviction of a CMAN master shares a 4096-byte sector with the cycle history. */
TEST(engine_final_record_preserves_cman_eviction_with_4096_byte_sectors)
{
	world(3, 4096);
	slot_put(3, &(struct qd_block){ .node_id = 3, .writer_id = 3 });
	cycle();
	slot_put(ME,
		 &(struct qd_block){ .node_id = ME, .writer_id = 3, .state = QD_STATE_EVICTED });
	tick();
	read_ends(QD_IO_OK);
	assert_int_equal(w.self_fence, QD_SELF_FENCE_EVICTED);
	assert_int_equal(w.final_record.offset, 0);
	assert_int_equal(w.final_record.size, SLOT);
	assert_int_equal(qd_block_decode(w.final_record.bytes, SLOT, ME, &block), QD_CORRUPT_NONE);
	assert_int_equal(block.state, QD_STATE_EVICTED);
	assert_true(qd_history_read(w.final_record.bytes + QD_HISTORY_OFFSET, ME, &history));
	assert_int_equal(history.recent[history.recent_count - 1].self_fence,
			 1 + QD_SELF_FENCE_EVICTED);
}

TEST(engine_keeps_last_history_records_of_previous_daemon_after_restart, following)
{
	const struct qd_engine_ops *ops = engine.ops;
	const struct qd_params params = engine.state.params;
	static struct qd_history before;

	follow(12);
	assert_true(qd_history_read(w.write.bytes + QD_HISTORY_OFFSET, ME, &before));
	qd_engine_init(&engine, ops, &params, &label, 512, 3);
	follow(2);
	assert_true(qd_history_read(w.write.bytes + QD_HISTORY_OFFSET, ME, &history));
	assert_int_equal(history.earlier_count, QD_HISTORY_EARLIER);
	assert_int_equal(history.earlier[QD_HISTORY_EARLIER - 1].cycle,
			 before.recent[before.recent_count - 1].cycle);
	assert_true(history.recent_count < before.recent_count);
}

TEST(engine_late_ticks_are_recorded_in_the_history, following)
{
	follow(2);
	tick();
	tick(); /* the previous tick's read is still in flight */
	assert_true(qd_history_read(engine.own_slot_bytes + QD_HISTORY_OFFSET, ME, &history));
	assert_int_equal(history.recent[history.recent_count - 1].flags &
				 (QD_HISTORY_READ | QD_HISTORY_WROTE),
			 0);
}

CASE(engine_failed_read_writes_nothing, following, tick(), read_ends(QD_IO_ERROR), is(w.writes, 0),
     is(engine.phase, QD_PHASE_IDLE), tick(), is(w.reads, 2))
CASE(engine_corrupt_slot_is_decoded_as_corrupt, following, w.disk[3 * SLOT + 40] ^= 1, cycle(),
     is(engine.slots[2].result, QD_SLOT_CORRUPT), is(engine.slots[0].result, QD_SLOT_OK))

/* Make this node master, and run until it has submitted the eviction of node 1. */
static void evicts(uint32_t sector_size, bool cman)
{
	world(2, sector_size);
	for (unsigned i = 0; i < 2 * TKO; i++) { /* node 1 stays in the initializing state */
		struct qd_block one = peer_block(1, QD_STATE_INIT, ++peer_heartbeat_seq);

		one.has_ext = !cman;
		one.wall_s = peer_heartbeat_seq;
		slot_put(1, &one);
		cycle();
	}
	for (unsigned i = 0; i < 10 * TKO; i++) {
		w.durable_writes[ME] = 0;
		tick();
		read_ends(QD_IO_OK);
		if (engine.own_notices)
			break;
		writes_end(QD_IO_OK);
	}
	assert_int_equal(engine.own_notices, qd_bit(1));
	assert_int_equal(w.evictions, cman);
}

#define evicts_cman_with(sector_size) evicts(sector_size, /* cman */ true)

TEST(engine_writes_eviction_notice_durably_to_its_own_slot)
{
	evicts(512, /* cman */ false);
	assert_int_equal(w.durable_writes[ME], 1);
	assert_int_equal(qd_notice_decode(w.disk + ME * SLOT, 1).incarnation, PEER_INCARNATION(1));
}

/* Node 64's notice is in the circular buffer of the history. */
TEST(engine_history_does_not_overwrite_an_eviction_notice)
{
	const struct qd_block last = { .node_id = QD_NODE_MAX, .incarnation = 7 };
	const uint8_t *record;
	uint32_t offset, size;

	world(QD_NODE_MAX, 4096);
	slot_put(QD_NODE_MAX, &last);
	follow(1);
	notice_put(ME, QD_NODE_MAX);
	for (unsigned i = 0; i < QD_HISTORY_RECENT; i++) {
		follow(1);
		record = qd_engine_final_record(&engine, QD_SELF_FENCE_SCORE, &offset, &size);
		assert_int_equal(qd_notice_decode(record, QD_NODE_MAX).incarnation, 7);
		record = qd_engine_final_record(&engine, QD_SELF_FENCE_SCORE, &offset, &size);
		assert_int_equal(qd_notice_decode(record, QD_NODE_MAX).incarnation, 7);
	}
}

CASE(engine_cman_eviction_is_one_sector_of_512, NULL, evicts_cman_with(512),
     is(w.write_size[1], 512))
CASE(engine_cman_eviction_is_one_sector_of_4096, NULL, evicts_cman_with(4096),
     is(w.write_size[1], 4096))
CASE(engine_cman_eviction_is_durable, NULL, evicts_cman_with(512), is(w.durable_writes[1], 1))
CASE(engine_cycle_ends_only_when_all_its_writes_have_completed, NULL, evicts_cman_with(512),
     is(w.writes_in_flight, 2), w.write_in_flight[1] = 0, w.writes_in_flight--,
     qd_engine_write_done(&engine, 1, QD_IO_OK, 400), is(engine.phase, QD_PHASE_WRITING),
     writes_end(QD_IO_OK), is(engine.phase, QD_PHASE_IDLE))

/* ---- Only one cycle's I/O is in flight at a time ---- */

CASE(engine_submits_no_io_while_a_read_is_in_flight, following, tick(), storm(), is(w.reads, 1),
     is(w.writes, 0))
CASE(engine_submits_no_io_while_a_write_is_in_flight, following, tick(), read_ends(QD_IO_OK),
     storm(), is(w.reads, 1), is(w.writes, 1))

/* External events must cause neither extra I/O nor a change of the vote. */
TEST(legacy_01_event_flood_causes_no_extra_io_or_votes, following)
{
	for (unsigned i = 0; i < 5; i++) {
		follow(1);
		for (unsigned j = 0; j < 200; j++) {
			qd_engine_corosync_changed(&engine);
			qd_engine_alarm(&engine);
		}
	}
	assert_int_equal(w.reads, 5);
	assert_int_equal(w.evictions, 0);
	assert_int_equal(w.votes[0], 0);
	assert_int_equal(w.votes[1], 5);
}

/* ---- Label ---- */

CASE(engine_writes_nothing_when_the_label_is_replaced, following, label.uuid[0] ^= 1,
     qd_label_encode(&label, w.disk, 512), follow(3), is(w.writes, 0),
     is(w.logged[QD_LOGMSG_LABEL_MISMATCH], 1))
CASE(engine_writes_nothing_when_the_label_is_invalid, following, memset(w.disk, 0, 512), follow(3),
     is(w.writes, 0))

TEST(engine_writes_again_when_the_label_is_restored, following)
{
	uint8_t bytes[512];

	memcpy(bytes, w.disk, sizeof(bytes));
	memset(w.disk, 0, 512);
	follow(2);
	memcpy(w.disk, bytes, sizeof(bytes));
	follow(2);
	assert_int_equal(w.writes, 2);
}

CASE(engine_writes_nothing_when_the_label_is_replaced_before_the_first_read, three,
     label.created_s++, qd_label_encode(&label, w.disk, 512), cycle(), is(w.writes, 0))
