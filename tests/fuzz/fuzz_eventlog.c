/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fuzzes the event logs of two nodes, which any machine with access to the quorum disk can
 * overwrite. qdisk-tool must merge them into an ordered timeline, and both its text output and its
 * HTML report must be safe to display.
 */
#include "fuzz.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <zlib.h>

#include "tools/tool/cmd_why.h"
#include "tools/incident/report.h"
#include "tools/client/exit_status.h"

#define NODES 2u

/* Correct the magic, version, size, disk UUID, writer and CRC of one event. */
static void seal(uint8_t *at, uint32_t node_id)
{
	static const uint8_t head[] = { 0x51, 0x44, 0x45, 0x56, 0, 1, 1, 0 };
	uint32_t crc;

	memcpy(at + 4, head, sizeof(head));
	memset(at + 16, 0, QD_UUID_LEN);
	at[40] = (uint8_t)node_id;
	crc = (uint32_t)crc32_z(0, at + 4, QD_EVENT_BYTES - 4);
	for (unsigned i = 0; i < 4; i++)
		at[i] = (uint8_t)(crc >> (24 - 8 * i));
}

/* Write events from the input to arbitrary positions in either log, and seal some of them. */
static void fill(struct fuzz *f, uint8_t *eventlog)
{
	while (f->left) {
		unsigned how = fuzz_u8(f), place = fuzz_u8(f) % QD_EVENTLOG_EVENTS;
		uint8_t *at =
			eventlog + (how & 1) * QD_EVENTLOG_BYTES + (size_t)place * QD_EVENT_BYTES;

		(void)fuzz_bytes(f, at, QD_EVENT_BYTES);
		if (how & 2)
			seal(at, 1 + (how & 1));
	}
}

/*
 * Assert that data from the disk cannot inject a script or an escape sequence into the HTML report.
 * The report has no script of its own.
 */
static void check_page(const struct tool_area *area, const struct timeline *timeline)
{
	struct report r = { .area = area,
			    .timeline = timeline,
			    .since_ms = 0,
			    .now_ms = UINT64_MAX / 2,
			    .host = "n1" };
	char *page = NULL;
	size_t size = 0;
	FILE *out = open_memstream(&page, &size);

	MUST(out);
	report_write(&r, out);
	MUST(fclose(out) == 0);
	MUST(strlen(page) == size);
	MUST(!strchr(page, '\033') && !strstr(page, "<script"));
	free(page);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct tool_area area = { .path = "/dev/quorum",
				  .size = 8 << 20,
				  .label = { .has_ext = true, .capacity = 16 },
				  .slots = 16 };
	static struct timeline timeline;
	struct fuzz f = { data, size };
	uint8_t *eventlog = calloc(NODES, QD_EVENTLOG_BYTES);
	uint32_t local_id = fuzz_u8(&f) % 4;
	struct fuzz_out out;
	int code;

	area.bytes = calloc(17, QD_SLOT_BYTES);
	MUST(eventlog && area.bytes);
	fill(&f, eventlog);
	MUST(timeline_build(&area, eventlog, NODES, local_id, NULL, &timeline) == 0);
	timeline_finish(&timeline, UINT64_MAX / 2, 0);
	for (uint32_t i = 1; i < timeline.count; i++)
		MUST(timeline.event[i - 1].at_ms <= timeline.event[i].at_ms);
	fuzz_out_open(&out);
	code = tool_events_show(&timeline, 0,
				&(struct screen){ .out = out.stream, .width = UINT_MAX });
	MUST(code == (timeline.count ? TOOL_OK : TOOL_NO));
	timeline_print_limitations(&timeline, &area, "", out.stream);
	fuzz_out_check(&out);
	check_page(&area, &timeline);
	timeline_free(&timeline);
	tool_area_free(&area);
	free(eventlog);
	return 0;
}
