/* SPDX-License-Identifier: BSD-3-Clause */
/* qdiskd/tools/incident/timeline.c and cmd_why.c: merging the event logs of several nodes. */
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "../expected.h"

#include "qd_history.h"
#include "qd_protocol.h"
#include "tools/tool/cmd_why.h"
#include "tools/client/exit_status.h"

#define NODES 3u
#define NIGHT 1700000000u

static struct tool_area area;
static struct timeline timeline, journal;
static struct timeline_event journal_events[8];
static uint8_t event_log[NODES * QD_EVENTLOG_BYTES];
static uint32_t numbers[NODES];
static char *text;

static void end(void)
{
	timeline_free(&timeline);
	tool_area_free(&area);
	free(text);
	text = NULL;
}

static void begin(void)
{
	test_after(end);
	setenv("TZ", "UTC", 1);
	memset(event_log, 0, sizeof(event_log));
	journal = (struct timeline){ .event = journal_events };
	memset(numbers, 0, sizeof(numbers));
	area = (struct tool_area){ .path = "/dev/quorum",
				   .size = 8 << 20,
				   .label = { .has_ext = true, .capacity = 16 },
				   .slots = 16 };
	area.bytes = calloc(17, QD_SLOT_BYTES);
	assert_true(area.bytes);
}

/* `clock_node` and `ahead_s`: what the writer says of its clock. */
static void put(uint32_t writer, uint32_t at_s, const char *name, uint32_t clock_node,
		int32_t ahead_s)
{
	struct qd_eventlog_event e = { .number = ++numbers[writer - 1],
				       .writer = (uint8_t)writer,
				       .node = (uint8_t)writer,
				       .wall_ms = (uint64_t)at_s * 1000,
				       .clock_node = (uint8_t)clock_node,
				       .ahead_s = ahead_s };

	(void)snprintf(e.name, sizeof(e.name), "%s", name);
	(void)snprintf(e.text, sizeof(e.text), "%s", name);
	qd_event_encode(&e, area.label.uuid,
			event_log + (writer - 1) * QD_EVENTLOG_BYTES +
				e.number % QD_EVENTLOG_EVENTS * QD_EVENT_BYTES);
}

/* The names of all events, in their order. */
static void assert_timeline(uint32_t me, const char *wanted)
{
	char all[512] = "";

	timeline_free(&timeline);
	assert_int_equal(timeline_build(&area, event_log, NODES, me, &journal, &timeline), 0);
	for (uint32_t i = 0; i < timeline.count; i++)
		(void)snprintf(all + strlen(all), sizeof(all) - strlen(all), "%s%s", i ? " " : "",
			       timeline.event[i].data.name);
	assert_string_equal(all, wanted);
}

static void show(uint64_t since_s, int wanted)
{
	size_t size = 0;
	struct screen screen = { .out = open_memstream(&text, &size), .width = UINT_MAX };

	assert_non_null(screen.out);
	assert_int_equal(tool_events_show(&timeline, since_s, &screen), wanted);
	timeline_print_limitations(&timeline, &area, "! ", screen.out);
	(void)fclose(screen.out);
	(void)fputs(text, output());
	output_is_expected("timeline.txt");
}

CASE(timeline_is_in_chronological_order, begin, put(1, NIGHT + 3, "c", 2, 0),
     put(2, NIGHT + 1, "a", 1, 0), put(1, NIGHT + 4, "d", 2, 0), put(2, NIGHT + 2, "b", 1, 0),
     assert_timeline(1, "a b c d"))

/* Add an event of node 1 to the journal, in which each daemon numbers its events from 1. */
static void journal_put(uint32_t number, uint32_t at_s, const char *name)
{
	struct qd_eventlog_event *e = &journal.event[journal.count++].data;

	*e = (struct qd_eventlog_event){
		.number = number, .writer = 1, .node = 1, .wall_ms = at_s * 1000ull
	};
	(void)snprintf(e->name, sizeof(e->name), "%s", name);
	(void)snprintf(e->text, sizeof(e->text), "%s", name);
}

TEST(journal_adds_only_the_events_that_never_reached_the_disk, begin)
{
	put(1, NIGHT, "a", 0, 0);
	put(1, NIGHT + 90, "d", 0, 0);
	journal_put(6, NIGHT - 10, "overwritten");
	journal_put(7, NIGHT, "a");
	journal_put(8, NIGHT + 10, "b");
	journal_put(9, NIGHT + 10, "c");
	journal_put(1, NIGHT + 90, "d");
	assert_timeline(1, "a b c d");
	for (uint32_t i = 0; i < timeline.count; i++)
		assert_int_equal(timeline.event[i].data.number, i + 1);
}

CASE(journal_of_another_cluster_is_ignored, begin, put(1, NIGHT, "a", 0, 0),
     journal_put(1, NIGHT + 1, "a"), assert_timeline(1, "a"))

TEST(state_is_unknown_across_a_gap_in_the_journal, begin)
{
	put(1, NIGHT, "a", 0, 0);
	journal_put(1, NIGHT, "a");
	journal_put(2, NIGHT + 10, "b");
	journal_put(4, NIGHT + 20, "d");
	assert_timeline(1, "a b d");
	timeline_finish(&timeline, (NIGHT + 30) * 1000ull, 0);
	assert_int_equal(timeline.event[0].until_ms, timeline.event[1].at_ms);
	assert_int_equal(timeline.event[1].until_ms, timeline.event[1].at_ms);
}

/* Node 3 compares itself with node 2 only, whose clock is wrong, too. */
TEST(clocks_are_compared_over_others, begin)
{
	put(1, NIGHT + 1, "a", 0, 0);
	put(2, NIGHT + 100 + 2, "b", 1, 100);
	put(3, NIGHT + 40 + 3, "c", 2, -60);
	put(1, NIGHT + 4, "d", 0, 0);
	assert_timeline(1, "a b c d");
	show(0, TOOL_OK);
	has(text, "2023-11-14 22:13:22.0  node 2  b [b]\n");
	has(text, "! node 3: its clock is 40 s ahead of that of node 1, to "
		  "which all times have been converted\n");
	assert_int_equal(timeline.event[2].at_ms, (NIGHT + 3) * 1000ull);
}

TEST(late_heartbeat_is_no_clock_offset, begin)
{
	put(2, NIGHT, "a", 1, 0);
	put(1, NIGHT + 100, "disk-hangs", 0, 0);
	put(2, NIGHT + 101, "b", 1, 3);
	assert_timeline(1, "a disk-hangs b");
	is(timeline.node[1].ahead_s, 0);
	put(2, NIGHT + 200, "c", 1, 3);
	assert_timeline(1, "a b disk-hangs c");
	is(timeline.node[1].ahead_s, 3);
}

CASE(timeline_uses_the_clock_of_the_local_node, begin, put(1, NIGHT + 1, "a", 0, 0),
     put(2, NIGHT + 100 + 2, "b", 1, 100), assert_timeline(2, "a b"),
     is(timeline.event[1].at_ms, (NIGHT + 102) * 1000ull),
     is(timeline.event[0].at_ms, (NIGHT + 101) * 1000ull))

/* It booted in another year, and has the right time since. */
CASE(clock_that_was_set_leaves_the_events_of_before_in_their_place, begin,
     put(2, NIGHT + 1, "a", 1, 0), put(1, NIGHT + 2, "b", 2, 0),
     put(2, NIGHT - 900000 + 3, "c", 0, 0), put(2, NIGHT - 900000 + 4, "d", 1, -900000),
     put(1, NIGHT + 5, "e", 2, 900000), put(2, NIGHT + 6, "f", 1, 0),
     assert_timeline(1, "a b c d e f"))

/* Three hundred events: the oldest are gone, and the rest has its order. */
TEST(ring_tells_the_last_events, begin)
{
	for (uint32_t i = 1; i <= 300; i++)
		put(1, NIGHT + i, "x", 0, 0);
	assert_int_equal(timeline_build(&area, event_log, NODES, 1, NULL, &timeline), 0);
	assert_int_equal(timeline.count, QD_EVENTLOG_EVENTS);
	assert_int_equal(timeline.event[0].data.number, 300 - QD_EVENTLOG_EVENTS + 1);
}

/* It died before the diary had its last event; the black box has it. */
TEST(last_words_come_from_the_slot, begin)
{
	const struct qd_block master = { .node_id = 1, .has_ext = true, .ext.notices = qd_bit(2) };
	const struct qd_eviction_notice notice = { .victim = 2, .evictor = 1, .wall_s = NIGHT + 9 };
	const struct qd_block block = { .node_id = 2,
					.writer_id = 2,
					.state = QD_STATE_RUN,
					.has_ext = true,
					.ext = { .node_name = "<b>n2\033" } };
	uint8_t *slot = area.bytes + 2 * QD_SLOT_BYTES;

	qd_block_encode(&master, area.bytes + QD_SLOT_BYTES, QD_SLOT_BYTES);
	(void)qd_notice_encode(&notice, area.bytes + QD_SLOT_BYTES);
	qd_block_encode(&block, slot, QD_SLOT_BYTES);
	qd_history_begin(
		slot + QD_HISTORY_OFFSET,
		&(struct qd_history_head){ .node_id = 2, .incarnation = 1, .start_s = NIGHT });
	qd_history_put(slot + QD_HISTORY_OFFSET,
		       &(struct qd_history_record){ .cycle = 5,
						    .wall_s = NIGHT + 10,
						    .self_fence = 1 + QD_SELF_FENCE_EVICTED });
	put(2, NIGHT + 1, "started", 1, 0); /* the slot has it too */
	assert_timeline(1, "started node-evicted self-fenced");
	is(timeline.event[2].data.detail.reason, QD_EVENT_REASON(QD_SELF_FENCE_EVICTED));
	show(NIGHT + 10, TOOL_OK);
	has(text, "  <b>n2?  evicted by the master [self-fenced]\n");
	lacks(text, "[started]");
	put(2, NIGHT + 10, "self-fenced", 1, 0);
	assert_timeline(1, "started node-evicted self-fenced");
}

TEST(failed_fencing_comes_from_the_slot_only_if_the_log_ends_before_it, begin)
{
	const struct qd_block block = { .node_id = 1,
					.writer_id = 1,
					.state = QD_STATE_RUN,
					.has_ext = true,
					.ext = { .fence_victim = 2,
						 .fence_result = QD_FENCE_FAILED,
						 .fence_wall_s = NIGHT + 10 } };

	qd_block_encode(&block, area.bytes + QD_SLOT_BYTES, QD_SLOT_BYTES);
	put(1, NIGHT + 5, "a", 0, 0);
	put(2, NIGHT + 11, "b", 0, 0);
	assert_timeline(1, "a fencing-failed b");
	put(1, NIGHT + 10, "node-back", 0, 0);
	assert_timeline(1, "a node-back b");
}

TEST(damaged_and_foreign_events_are_counted, begin)
{
	put(1, NIGHT, "a", 0, 0);
	put(1, NIGHT, "b", 0, 0);
	event_log[QD_EVENT_BYTES + 120] ^= 1;
	memcpy(event_log + QD_EVENTLOG_BYTES, event_log + 2 * QD_EVENT_BYTES, QD_EVENT_BYTES);
	assert_timeline(1, "b");
	show(0, TOOL_OK);
	has(text, "! node 1: skipped 1 event in its event log: damaged\n");
	has(text, "! node 2: skipped 1 event in its event log: from another quorum disk or node\n");
}

CASE(missing_event_log_is_reported_on_small_disk, begin, area.size = 4 << 20,
     is(timeline_build(&area, NULL, 0, 1, NULL, &timeline), 0), show(0, TOOL_NO),
     assert_string_equal(text, "! /dev/quorum is smaller than 5 MiB and has no event log, so "
			       "most events are unknown\n"))

CASE(clock_that_is_behind_is_reported, begin, put(1, NIGHT, "a", 0, 0),
     put(2, NIGHT - 99, "b", 1, -100), assert_timeline(1, "a b"), show(0, TOOL_OK))

CASE(clock_that_was_set_back_unnoticed_is_reported, begin, put(1, NIGHT + 100, "a", 0, 0),
     put(1, NIGHT, "b", 0, 0), assert_timeline(1, "b a"), show(0, TOOL_OK),
     has(text, "\n! node 1: its events are out of order"))

CASE(missing_event_log_is_reported_on_a_disk_of_cman, begin, area.label.has_ext = false,
     is(timeline_build(&area, NULL, 0, 1, NULL, &timeline), 0), show(0, TOOL_NO))

TEST(slot_supplies_a_fencing_and_a_clean_stop, begin)
{
	const struct qd_block block = { .node_id = 1,
					.writer_id = 1,
					.state = QD_STATE_NONE,
					.wall_s = NIGHT + 20,
					.has_ext = true,
					.ext = { .node_name = "n1",
						 .flags = QD_EXT_LEAVING,
						 .fence_victim = 2,
						 .fence_result = QD_FENCE_SUCCESS,
						 .fence_wall_s = NIGHT + 10 } };

	qd_block_encode(&block, area.bytes + QD_SLOT_BYTES, QD_SLOT_BYTES);
	assert_timeline(1, "node-fenced stopping");
	show(0, TOOL_OK);
}

TEST(events_are_colored_by_level_and_wrapped, begin)
{
	const struct screen screen = { .out = output(), .width = 50, .color = true };

	put(1, NIGHT, "error", 0, 0);
	put(1, NIGHT + 1, "warning", 0, 0);
	put(1, NIGHT + 2, "long notice", 0, 0);
	assert_timeline(1, "error warning long notice");
	for (uint8_t i = 0; i < 3; i++)
		timeline.event[i].data.level = 3 + i;
	timeline.event[1].data.lost = 7;
	is(tool_events_show(&timeline, 0, &screen), TOOL_OK);
	output_is_expected("timeline.txt");
}

TEST(since_takes_what_its_message_names)
{
	const uint64_t now = 1700000000; /* 2023-11-14 22:13:20 */
	static const struct {
		const char *text;
		uint64_t is;
	} good[] = {
		{ "90s", 1699999910 },
		{ "30m", 1699998200 },
		{ "2h", 1699992800 },
		{ "3d", 1699740800 },
		{ "03:00", 1699930800 },
		{ "23:00", 1699916400 },
		{ "yesterday", 1699833600 },
		{ "2023-11-14", 1699920000 },
		{ "2023-11-14 03:00", 1699930800 },
		{ "2023-11-14 03:00:07", 1699930807 },
	};
	static const char *const bad[] = {
		"",	 "2",	  "h",	      "-2h",	    "2 h",
		"2h30m", "25:00", "tomorrow", "2023-13-01", "999999999999d"
	};
	uint64_t s;

	setenv("TZ", "UTC", 1);
	for (unsigned i = 0; i < sizeof(good) / sizeof(good[0]); i++) {
		assert_true(tool_since(good[i].text, now, &s));
		assert_int_equal(s, good[i].is);
	}
	for (unsigned i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
		assert_false(tool_since(bad[i], now, &s));
}
