/* SPDX-License-Identifier: BSD-3-Clause */
/* qdiskd/tools/incident/history.c: what `qdisk-tool why -v` makes of a slot. */
#include <stdlib.h>
#include <string.h>

#include "../expected.h"

#include "tools/incident/history.h"
#include "qd_protocol.h"

static uint8_t slots[2 * QD_SLOT_BYTES]; /* of nodes 1 and 2 */
static uint8_t *const slot = slots + QD_SLOT_BYTES;
static char *text;
static int code;

static const struct qd_history_head head = { .node_id = 2,
					     .incarnation = 1,
					     .start_s = 1700000000 };

static void forget(void)
{
	free(text);
	text = NULL;
}

static void evicted(void)
{
	test_after(forget);
	const struct qd_block master = { .node_id = 1,
					 .has_ext = true,
					 .ext = { .notices = qd_bit(2) } };
	const struct qd_eviction_notice notice = {
		.victim = 2, .evictor = 1, .wall_s = 1700000100, .fenced = true
	};
	const struct qd_block block = {
		.node_id = 2,
		.writer_id = 2,
		.state = QD_STATE_RUN,
		.has_ext = true,
		.ext = { .node_name = "n2\033[2J" },
	};

	setenv("TZ", "UTC", 1);
	qd_block_encode(&master, slots, QD_SLOT_BYTES);
	(void)qd_notice_encode(&notice, slots);
	qd_block_encode(&block, slot, QD_SLOT_BYTES);
	qd_history_begin(slot + QD_HISTORY_OFFSET, &head);
}

static void put(uint32_t cycle, uint8_t end)
{
	qd_history_put(slot + QD_HISTORY_OFFSET,
		       &(struct qd_history_record){
			       .cycle = cycle,
			       .now_ms = 5000 + 200 * (uint64_t)cycle,
			       .wall_s = 1700000000 + cycle,
			       .read_us = 300,
			       .write_us = 450,
			       .score = 10,
			       .score_max = 10,
			       .state = QD_STATE_RUN,
			       .vote = QD_VOTE_CAST,
			       .reason = QD_REASON_IN_QUORATE_SET,
			       .master = 1,
			       .up = 7,
			       .members = 6,
			       .ring_node = 2,
			       .ring_seq = 0x1c,
			       .self_fence = end,
			       .heartbeat_age_ms = end ? 1600 : 100,
			       .flags = end ? 0
					    : QD_HISTORY_TICK | QD_HISTORY_READ | QD_HISTORY_WROTE |
							QD_HISTORY_CONNECTED | QD_HISTORY_QUORATE,
		       });
}

static void render(void)
{
	size_t size = 0;
	FILE *out = open_memstream(&text, &size);

	assert_non_null(out);
	code = tool_cycles_show(2, slots, 2, out);
	(void)fclose(out);
}

static void show(void)
{
	render();
	(void)fprintf(output(), "%sexit status %d\n", text, code);
	output_is_expected("cycles.txt");
}

static void assert_shown(const char *words)
{
	if (!strstr(text, words))
		print_error("%s", text);
	has(text, words);
}

TEST(cycles_tells_the_block_and_each_cycle, evicted)
{
	put(1, 0);
	put(2, 0);
	show();
	assert_int_equal(code, 0);
	assert_shown("node 2 (n2?[2J): Evicted by node 1, 2023-11-14 22:15:00, fenced\n");
	assert_shown("the newest daemon started at 2023-11-14 22:13:20\n");
	assert_shown("last cycles of that daemon, until 2023-11-14 22:13:22:\n");
	assert_shown(
		"    -0.200 s  read   0.30 ms  write   0.45 ms  Running      score 10/10  master 1  up {1,2,3}"
		"  membership 2.1c {2,3} quorate  vote cast: this node is in the master's quorate set\n");
	assert_shown("    -0.000 s  read");
}

TEST(cycles_tells_how_its_lun_was, evicted)
{
	const struct qd_latencies l = { .read = { 250, 61000, 90000 },
					.read_ever = { 240, 300, 2000000 } };
	const struct qd_block block = {
		.node_id = 2,
		.writer_id = 1,
		.state = QD_STATE_EVICTED,
		.has_ext = true,
		.ext = { .node_name = "n2" },
	};

	put(1, 0);
	show();
	lacks(text, "latency of reads"); /* not said: a daemon from before that */
	free(text);
	qd_block_encode_with(&block, &l, NULL, slot, QD_HISTORY_OFFSET);
	show();
	assert_shown("latency of reads: median 0.25, p99 61.00, longest 90.00 ms over the last 64; "
		     "since the start 0.24, 0.30, 2000.00 ms\n");
	lacks(text, "latency of writes");
}

/* By a daemon that is newer than this program. */
TEST(history_of_another_version_is_reported, evicted)
{
	put(1, 0);
	slot[QD_HISTORY_OFFSET + 9] = 2;
	show();
	assert_int_equal(code, 1);
	assert_shown(
		"the cycle history has format version 2, but this program supports only version 1\n");
	free(text);
	slot[QD_HISTORY_OFFSET + 4] ^= 1; /* the magic */
	show();
	assert_int_equal(code, 1);
	assert_shown("the slot contains no cycle history\n");
}

CASE(cycles_tells_why_a_node_ended_itself, evicted, put(1, 0), put(2, 1 + QD_SELF_FENCE_HEARTBEAT),
     show(), assert_shown("read     NONE  write     NONE"), assert_shown("NO COROSYNC"),
     assert_shown("NO HEARTBEAT for 1.6 s\n  SELF-FENCED: Failed to send a heartbeat in time\n"))

TEST(cycles_of_the_daemon_before_comes_first, evicted)
{
	static uint8_t before[QD_HISTORY_BYTES];

	put(41, 1 + QD_SELF_FENCE_EVICTED);
	memcpy(before, slot + QD_HISTORY_OFFSET, sizeof(before));
	evicted();
	qd_history_inherit(slot + QD_HISTORY_OFFSET, before);
	show();
	assert_int_equal(code, 0);
	assert_shown("last cycles of the previous daemon, until");
	assert_true(strstr(text, "SELF-FENCED: evicted by the master") <
		    strstr(text, "the newest daemon started at"));
}

CASE(missing_history_is_reported, evicted, memset(slot + QD_HISTORY_OFFSET, 0, QD_HISTORY_BYTES),
     show(), is(code, 1), assert_shown("the slot contains no cycle history\n"))

/* Anyone can write the LUN: nothing there may hurt, and numbers may be unknown. */
TEST(cycles_of_noise_is_no_harm, evicted)
{
	srandom(7);
	for (unsigned round = 0; round < 300; round++) {
		qd_history_put(slot + QD_HISTORY_OFFSET,
			       &(struct qd_history_record){ .cycle = round + 1,
							    .state = (uint8_t)random(),
							    .vote = (uint8_t)random(),
							    .reason = (uint8_t)random(),
							    .self_fence = (uint8_t)random(),
							    .flags = (uint8_t)random(),
							    .ring_node = (uint8_t)random(),
							    .up = (qd_mask)random(),
							    .wall_s = (uint32_t)random() });
		for (unsigned i = 0; i < 20; i++)
			slot[(size_t)random() % QD_SLOT_BYTES] = (uint8_t)random();
		render();
		forget();
	}
	text = strdup("");
}
