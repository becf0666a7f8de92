/* SPDX-License-Identifier: BSD-3-Clause */
/* The half cycles that carry the notice of a fencing: one write on one side, and one read on the other. */
#include "engine_fixture.h"

enum { SECOND = 1000 / INTERVAL };

/* ---- The write ---- */

/* Node 3 has run for so long that it predates any operation. */
static void node_3_runs(void)
{
	following();
	follow(130 * SECOND);
	w.reads = w.writes = 0;
}

static void success_is_heard(void)
{
	const struct qd_fence_news news = {
		.node = 3, .report = { .began_after_ms = w.now - 2000, .heard_ms = w.now }
	};

	qd_engine_heard(&engine, &news);
	qd_engine_alarm(&engine);
}

static void notice_is_being_written(unsigned reads, unsigned writes)
{
	is(w.reads, reads);
	is(w.writes, writes);
	assert_true(qd_notice_decode(w.write.bytes, 3).reported_fenced);
}

CASE(notice_needs_no_read, node_3_runs, success_is_heard(), notice_is_being_written(0, 1),
     writes_end(QD_IO_OK), until_the_next_tick(), notice_is_being_written(0, 1))
CASE(notice_follows_a_read_in_flight, node_3_runs, tick(), success_is_heard(), read_ends(QD_IO_OK),
     notice_is_being_written(1, 1))
CASE(notice_follows_a_write_in_flight, node_3_runs, tick(), read_ends(QD_IO_OK), success_is_heard(),
     writes_end(QD_IO_OK), notice_is_being_written(1, 2))
CASE(notice_causes_no_further_reads_of_a_failing_disk, node_3_runs, tick(), read_ends(QD_IO_ERROR),
     success_is_heard(), until_the_next_tick(), is(w.reads, 1), is(w.writes, 0))

/* ---- The polls ---- */

static void master_writes(uint32_t flags)
{
	struct qd_block block = peer_block(1, QD_STATE_MASTER, ++peer_heartbeat_seq);

	block.ext.flags |= flags;
	slot_put(1, &block);
	cycle();
	w.reads = w.writes = w.publishes = 0;
}

static void pacemaker_runs(void)
{
	following();
	qd_engine_set_fencing(&engine, (struct qd_fencing_input){ .means.has_cib = true });
}

static void poll_begins(void)
{
	master_writes(QD_EXT_REQUESTS);
	w.now += 20;
	qd_engine_alarm(&engine);
	is(w.reads, 1);
}

CASE(idle_node_does_not_poll, pacemaker_runs, master_writes(0), until_the_next_tick(),
     is(w.reads, 0))
CASE(node_polls_without_writing_while_a_peer_fences, pacemaker_runs, master_writes(QD_EXT_REQUESTS),
     until_the_next_tick(), is_between(w.reads, 8, 10), is(w.writes + w.publishes, 0))
CASE(failed_poll_is_not_repeated, pacemaker_runs, poll_begins(), read_ends(QD_IO_ERROR),
     until_the_next_tick(), is(w.reads, 1))
CASE(tick_gets_a_whole_cycle_after_a_poll, pacemaker_runs, poll_begins(), tick(),
     read_ends(QD_IO_OK), is(w.writes, 0), read_ends(QD_IO_OK), is(w.writes, 1))
CASE(poll_leaves_a_plain_eviction_to_the_cycle, pacemaker_runs, poll_begins(), notice_put(1, ME),
     read_ends(QD_IO_OK), is(w.self_fence, -1))

TEST(poll_that_finds_the_notice_resets_the_node, pacemaker_runs)
{
	const struct qd_eviction_notice notice = { .victim = ME,
						   .evictor = 1,
						   .incarnation = engine.state.self.incarnation,
						   .reported_fenced = true };

	poll_begins();
	notice_put(1, ME);
	(void)qd_notice_encode(&notice, w.disk + SLOT);
	read_ends(QD_IO_OK);
	is(w.self_fence, QD_SELF_FENCE_EVICTED);
}
