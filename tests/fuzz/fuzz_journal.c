/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fuzzes the events that "qdisk-tool why" reads from the journal. An event must survive the journal
 * unchanged. The timeline must be ordered and safe to display, whether it has only the journal's
 * events or merges them with an event log.
 *
 * Each entry of the input begins with a byte of flags. A line of journalctl's output or the fields
 * of an event follow.
 */
#include "fuzz.h"

#include <limits.h>

#include "tools/incident/explain.h"
#include "tools/incident/journal.c"
#include "tools/tool/cmd_why.h"

enum { IS_EVENT = 1, ON_DISK_TOO = 2 };

#define NODES	   2u
#define EVENTS_MAX 32u /* more only make the target slow */

static const uint8_t no_uuid[QD_UUID_LEN];
static uint8_t eventlog[NODES * QD_EVENTLOG_BYTES];

/* The fuzzer cannot guess a CRC, so the event goes through the encoder. */
static void event_make(struct fuzz *f, struct qd_eventlog_event *ret)
{
	*ret = (struct qd_eventlog_event){ .number = 0 };
	fuzz_line(f, ret->name, sizeof(ret->name));
	fuzz_line(f, ret->text, sizeof(ret->text));
	(void)fuzz_bytes(f, ret, offsetof(struct qd_eventlog_event, name));
	ret->number += ret->number == 0;
	ret->writer = (uint8_t)(1 + ret->writer % NODES);
}

static void event_read(struct fuzz *f, bool on_disk_too, struct timeline *journal)
{
	const uint32_t index = journal->count;
	char line[sizeof(FIELD) + QD_EVENT_HEX_LEN] = FIELD;
	struct qd_eventlog_event e;
	const struct qd_eventlog_event *read = &journal->event[index].data;

	event_make(f, &e);
	qd_event_to_hex(&e, line + strlen(FIELD));
	on_line(journal, line);
	if (journal->count == index)
		return;
	MUST(read->number == e.number && read->wall_ms == e.wall_ms && read->writer == e.writer);
	MUST(fuzz_one_line(read->name) && fuzz_one_line(read->text));
	if (on_disk_too)
		qd_event_encode(&e, no_uuid,
				eventlog + (size_t)(e.writer - 1) * QD_EVENTLOG_BYTES +
					(size_t)((e.number - 1) % QD_EVENTLOG_EVENTS) *
						QD_EVENT_BYTES);
}

static void line_read(struct fuzz *f, struct timeline *journal)
{
	const uint32_t count = journal->count;
	char line[1024];

	fuzz_line(f, line, sizeof(line));
	on_line(journal, line);
	MUST(journal->count == count || strncmp(line, FIELD, strlen(FIELD)) == 0);
}

static void timeline_check(struct timeline *timeline)
{
	static char text[INCIDENT_TEXT_LEN];
	struct incident incident[INCIDENTS_MAX];
	struct fuzz_out out;

	timeline_finish(timeline, UINT64_MAX / 2, /* running */ 0);
	for (uint32_t i = 1; i < timeline->count; i++)
		MUST(timeline->event[i - 1].at_ms <= timeline->event[i].at_ms);
	fuzz_out_open(&out);
	(void)tool_events_show(timeline, 0,
			       &(struct screen){ .out = out.stream, .width = UINT_MAX });
	for (uint32_t i = 0, count = incidents_find(timeline, 0, incident); i < count; i++) {
		MUST(incident[i].first <= incident[i].last && incident[i].last < timeline->count);
		(void)incident_title(&incident[i], text);
		MUST(fuzz_one_line(text));
		incident_explain(&incident[i], text);
		(void)fprintf(out.stream, "%s\n", text);
	}
	fuzz_out_check(&out);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static uint8_t slots[(NODES + 1) * QD_SLOT_BYTES];
	static struct tool_area area = { .label = { .has_ext = true },
					 .slots = NODES,
					 .bytes = slots };
	static struct timeline journal, merged; /* large */
	struct fuzz f = { data, size };

	journal = (struct timeline){ .from_journal = true,
				     .event = calloc(EVENTS_MAX, sizeof(*journal.event)) };
	MUST(journal.event);
	memset(eventlog, 0, sizeof(eventlog));
	while (f.left && journal.count < EVENTS_MAX) {
		const unsigned flags = fuzz_u8(&f);

		if (flags & IS_EVENT)
			event_read(&f, flags & ON_DISK_TOO, &journal);
		else
			line_read(&f, &journal);
	}
	MUST(timeline_build(&area, eventlog, NODES, /* local_id */ 1, &journal, &merged) == 0);
	MUST(merged.count <= journal.count); /* an event that both sources have appears once */
	timeline_check(&merged);
	timeline_check(&journal);
	timeline_free(&merged);
	timeline_free(&journal);
	return 0;
}
