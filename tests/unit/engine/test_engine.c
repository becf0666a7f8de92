/*
 * Tests of engine.c: the steps of one cycle and what they write, that no I/O is submitted while
 * another is in flight, and that nothing is written to a disk with the wrong label.
 */
#include "engine_fixture.h"
#include "qd_history.h"

static struct qd_box box;
static struct qd_block block;

/* ---- One cycle ---- */

CASE(engine_starts_nothing_before_the_first_tick, three, is(w.reads + w.writes + w.votes[0] + w.votes[1], 0))
CASE(engine_cycle_reads_writes_pets_votes_and_publishes, following, follow(1),
     assert_string_equal(w.order, "RWPVPp"))
CASE(engine_cycle_is_one_read_and_one_write, following, follow(100), is(w.reads, 100),
     is(w.writes, 100), is(w.publishes, 100))
CASE(engine_own_slot_is_written_whole, following, follow(1), is(w.write.slot, ME),
     is(w.write.size, QD_STATUS_BYTES))

/* The encoding-round-trip property. */
TEST(engine_written_bytes_decode_to_what_was_meant, following)
{
	memset(&block, 0, sizeof(block)); /* clear the padding too */
	follow(1);
	assert_int_equal(qd_block_decode(w.write.bytes, w.write.size, ME, &block), QD_FINE);
	assert_memory_equal(&block, &engine.state.own.block, sizeof(block));
}

TEST(engine_latencies_are_in_the_block, following)
{
	struct qd_latencies l;

	follow(2);
	l = qd_block_latencies(w.write.bytes);
	assert_int_equal(l.read_us, 300);
	assert_int_equal(l.write_us, 400);
	assert_int_equal(l.average_us, 400);
	assert_int_equal(l.last_us, 400);
}

TEST(engine_cycle_is_in_the_box_of_the_next_write, following)
{
	follow(3);
	assert_true(qd_box_read(w.write.bytes + QD_BOX_OFFSET, ME, &box));
	assert_true(box.recent_count >= 2);
	assert_int_equal(box.recent[box.recent_count - 1].cycle, engine.box_cycle - 1);
	assert_int_equal(box.recent[box.recent_count - 1].master, 1);
	assert_int_equal(box.recent[box.recent_count - 1].vote, QD_VOTE_CASTS);
	assert_int_equal(box.recent[box.recent_count - 1].flags & 7, QD_BOX_TICK | QD_BOX_READ | QD_BOX_WROTE);
}

TEST(engine_last_words_are_the_last_record, following)
{
	const uint8_t *words;
	uint32_t offset, size;

	follow(3);
	words = qd_engine_last_words(&engine, QD_FENCED_EVICTED, &offset, &size);
	assert_int_equal(offset, QD_BOX_OFFSET);
	assert_int_equal(size, QD_BOX_BYTES);
	assert_true(qd_box_read(words, ME, &box));
	assert_int_equal(box.recent[box.recent_count - 1].end, 1 + QD_FENCED_EVICTED);
	assert_int_equal(box.recent[box.recent_count - 2].end, 0);
}

/* The eviction notice shares a 4096-byte sector with the cycle history and must be preserved. */
TEST(engine_last_words_of_4096_keep_the_eviction)
{
	world(2, 4096);
	follow(3);
	assert_int_equal(qd_block_decode(w.lun + ME * SLOT, SLOT, ME, &block), QD_FINE);
	block.state = QD_STATE_EVICTED;
	block.writer_id = 1;
	block.ext.victim_incarnation = block.incarnation;
	qd_block_encode(&block, w.lun + ME * SLOT, 512);
	tick();
	read_ends(QD_IO_OK);
	assert_int_equal(w.self_fence, QD_FENCED_EVICTED);
	assert_int_equal(w.words.offset, 0);
	assert_int_equal(w.words.size, SLOT);
	assert_int_equal(qd_block_decode(w.words.bytes, SLOT, ME, &block), QD_FINE);
	assert_int_equal(block.state, QD_STATE_EVICTED);
	assert_true(qd_box_read(w.words.bytes + QD_BOX_OFFSET, ME, &box));
	assert_int_equal(box.recent[box.recent_count - 1].end, 1 + QD_FENCED_EVICTED);
}

TEST(engine_started_anew_keeps_the_end_of_the_box_before, following)
{
	const struct qd_ports *ports = engine.ports;
	const struct qd_params params = engine.state.p;
	static struct qd_box before;

	follow(12);
	assert_true(qd_box_read(w.write.bytes + QD_BOX_OFFSET, ME, &before));
	qd_engine_init(&engine, ports, &params, &label, 512, 3);
	follow(2);
	assert_true(qd_box_read(w.write.bytes + QD_BOX_OFFSET, ME, &box));
	assert_int_equal(box.earlier_count, QD_BOX_EARLIER);
	assert_int_equal(box.earlier[QD_BOX_EARLIER - 1].cycle, before.recent[before.recent_count - 1].cycle);
	assert_true(box.recent_count < before.recent_count);
}

TEST(engine_late_ticks_are_in_the_box, following)
{
	follow(2);
	tick();
	tick(); /* the previous tick's read is still in flight */
	assert_true(qd_box_read(engine.own + QD_BOX_OFFSET, ME, &box));
	assert_int_equal(box.recent[box.recent_count - 1].flags & (QD_BOX_READ | QD_BOX_WROTE), 0);
}

CASE(engine_armed_watchdog_is_in_the_block, following, follow(2),
     is(qd_block_decode(w.write.bytes, w.write.size, ME, &block), QD_FINE),
     assert_true(block.ext.flags & QD_EXT_ARMED), is(block.ext.watchdog_ms, 2000))
CASE(engine_failed_read_writes_nothing, following, tick(), read_ends(QD_IO_ERROR), is(w.writes, 0),
     is(engine.phase, QD_PHASE_IDLE), tick(), is(w.reads, 2))
CASE(engine_corrupt_slot_is_decoded_as_corrupt, following, w.lun[3 * SLOT + 40] ^= 1, cycle(),
     is(engine.slots[2].result, QD_SLOT_CORRUPT), is(engine.slots[0].result, QD_SLOT_OK))

/*
 * Make this node master and let it evict node 1. The eviction notice is one sector long. It must
 * preserve node 1's cycle history (filled with 0x5a here), which follows the status block and may
 * share its sector.
 */
static void evicts_with(uint32_t sector_size)
{
	world(2, sector_size);
	for (unsigned i = 0; i < 2 * K; i++) { /* node 1 stays in the initializing state */
		struct qd_block one = peer_block(1, QD_STATE_INIT, ++beat);

		slot_put(1, &one);
		cycle();
	}
	assert_int_equal(engine.state.role, QD_STATE_MASTER);
	memset(w.lun + SLOT + QD_BOX_OFFSET, 0x5a, QD_BOX_BYTES);
	for (unsigned i = 0; i < K + 1; i++) {
		w.write.slot = 0;
		tick();
		read_ends(QD_IO_OK);
		if (w.evictions)
			break;
		writes_end(QD_IO_OK);
	}
	assert_int_equal(w.evictions, 1);
}

CASE(engine_eviction_is_one_sector_of_512, NULL, evicts_with(512),
     is(w.lun[SLOT + QD_BOX_OFFSET], 0x5a), is(w.lun[2 * SLOT - 1], 0x5a))

CASE(engine_eviction_is_durable, NULL, evicts_with(512), is(w.durable_writes[1], 1))

TEST(engine_eviction_is_one_sector_of_4096)
{
	evicts_with(4096);
	assert_int_equal(qd_block_decode(w.lun + SLOT, SLOT, 1, &block), QD_FINE);
	assert_int_equal(block.state, QD_STATE_EVICTED);
	for (unsigned i = QD_BOX_OFFSET; i < SLOT; i++)
		assert_int_equal(w.lun[SLOT + i], 0x5a);
}

CASE(engine_cycle_ends_when_all_its_writes_have, NULL, evicts_with(512), is(w.writes_out, 2),
     w.write_out[1] = 0, w.writes_out--, qd_engine_write_done(&engine, 1, QD_IO_OK, 400),
     is(engine.phase, QD_PHASE_WRITING), writes_end(QD_IO_OK), is(engine.phase, QD_PHASE_IDLE))

/* ---- Only one cycle's I/O is in flight at a time ---- */

CASE(engine_read_out_nothing_is_submitted, following, tick(), storm(), is(w.reads, 1), is(w.writes, 0))
CASE(engine_write_out_nothing_is_submitted, following, tick(), read_ends(QD_IO_OK), storm(),
     is(w.reads, 1), is(w.writes, 1))

/* External events must cause neither extra I/O nor a change of the vote. */
TEST(legacy_01_a_thousand_events_in_a_second_cost_nothing, following)
{
	for (unsigned i = 0; i < 5; i++) {
		follow(1);
		for (unsigned j = 0; j < 200; j++) {
			qd_engine_ring(&engine);
			qd_engine_alarm(&engine);
		}
	}
	assert_int_equal(w.reads, 5);
	assert_int_equal(w.evictions, 0);
	assert_int_equal(w.votes[0], 0);
	assert_int_equal(w.votes[1], 5);
}

/* ---- Label ---- */

CASE(label_replaced_nothing_is_written, following, label.uuid[0] ^= 1,
     qd_label_encode(&label, w.lun, 512), follow(3), is(w.writes, 0),
     is(w.noted[QD_NOTE_STRANGER], 1))
CASE(label_garbage_nothing_is_written, following, memset(w.lun, 0, 512), follow(3), is(w.writes, 0))
CASE(label_of_other_timings_nothing_is_written, following, label.timings.tko++,
     qd_label_encode(&label, w.lun, 512), follow(3), is(w.writes, 0))

TEST(label_back_it_is_written_again, following)
{
	uint8_t bytes[512];

	memcpy(bytes, w.lun, sizeof(bytes));
	memset(w.lun, 0, 512);
	follow(2);
	memcpy(w.lun, bytes, sizeof(bytes));
	follow(2);
	assert_int_equal(w.writes, 2);
}

CASE(label_replaced_before_the_first_read_nothing_is_written, three, label.created_s++,
     qd_label_encode(&label, w.lun, 512), cycle(), is(w.writes, 0))
