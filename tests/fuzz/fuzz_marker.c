/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fuzzes how "qdisk-tool test-disk" reads the markers of other tests, which any machine with access
 * to the quorum disk can write. The test must stop writing if a status block or the rest of its own
 * slot has changed, and the host name in a marker must be safe to display.
 *
 * The input is a list of changes between two reads: a byte that selects the slot and the place, and
 * then either a marker or an offset and one byte.
 */
#include "fuzz.h"

#include <limits.h>

#include "io/disk/disk_test.c"
#include "tools/tool/cmd_test_disk.h"

#define SLOTS	      3u
#define OWN_ID	      1u
#define OWN_RUN	      7u
#define MARKER_OFFSET (QD_HISTORY_OFFSET + 32u)
#define MARKER_BYTES  32u

static uint8_t before[(SLOTS + 1) * QD_SLOT_BYTES], area[sizeof(before)];

static void change_apply(struct fuzz *f)
{
	const unsigned how = fuzz_u8(f);
	uint8_t *slot = area + (size_t)(1 + how % SLOTS) * QD_SLOT_BYTES;

	if (how & 0x80) {
		const uint32_t offset = fuzz_u32(f) % QD_SLOT_BYTES;

		slot[offset] = fuzz_u8(f);
		return;
	}
	qd_test_marker_put(slot + QD_HISTORY_OFFSET, &(struct qd_test_marker){ .run = 0 });
	(void)fuzz_bytes(f, slot + MARKER_OFFSET + 4, MARKER_BYTES - 4); /* all but the magic */
}

/* Return true if these bytes of a slot are the same in both reads. */
static bool is_unchanged(uint32_t id, size_t from, size_t to)
{
	const size_t at = (size_t)id * QD_SLOT_BYTES + from;

	return memcmp(area + at, before + at, to - from) == 0;
}

static void decision_check(const struct disk_test_cycle *c)
{
	struct qd_test_marker m;

	for (uint32_t id = 1; id <= SLOTS; id++) {
		MUST(qd_has(c->heartbeating, id) == !is_unchanged(id, 0, QD_HISTORY_OFFSET));
		MUST(!qd_has(c->tests, id) ||
		     !is_unchanged(id, MARKER_OFFSET, MARKER_OFFSET + MARKER_BYTES));
	}
	MUST(!qd_has(c->tests, OWN_ID) && !(c->seen_by & ~c->tests));
	if (c->stop != DISK_TEST_WROTE)
		return;
	MUST(!c->heartbeating && is_unchanged(OWN_ID, 0, MARKER_OFFSET));
	MUST(is_unchanged(OWN_ID, MARKER_OFFSET + MARKER_BYTES, QD_SLOT_BYTES));
	MUST(is_unchanged(OWN_ID, 0, QD_SLOT_BYTES) ||
	     (qd_test_marker_get(area + OWN_ID * QD_SLOT_BYTES + QD_HISTORY_OFFSET, &m) &&
	      m.run == OWN_RUN));
}

static void output_check(const struct disk_test_cycle *c)
{
	static struct test_disk_results m; /* large */
	struct fuzz_out out;

	m.inputs = (struct disk_report_inputs){ .sector_size = 512,
						.labeled = true,
						.reads = { .count = 1 },
						.stop = c->stop,
						.node_id = OWN_ID,
						.heartbeat_nodes = c->heartbeating,
						.tests = c->tests,
						.seen_by = c->seen_by };
	memcpy(m.inputs.duplicate_host, c->duplicate_host, sizeof(c->duplicate_host));
	disk_report_defaults(/* token_ms */ 3000, &m.params);
	disk_report_evaluate(&m.inputs, &m.params, &m.result);
	fuzz_out_open(&out);
	test_disk_show(&m, &(struct screen){ .out = out.stream, .width = 80 });
	test_disk_json(&m, out.stream);
	fuzz_out_check(&out);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const struct disk_test_plan plan = { .slot_size = QD_SLOT_BYTES,
					     .capacity = SLOTS,
					     .node_id = OWN_ID };
	struct tester t = { .plan = &plan,
			    .area = area,
			    .before = before,
			    .original = before + OWN_ID * QD_SLOT_BYTES,
			    .marked = true,
			    .marker = { .run = OWN_RUN },
			    .cycle = { .stop = DISK_TEST_WROTE } };
	struct fuzz f = { data, size };

	qd_label_encode(&(struct qd_label){ .sector_size = 512 }, before, QD_SLOT_BYTES);
	memcpy(area, before, sizeof(area));
	while (f.left)
		change_apply(&f);
	area_check(&t);
	MUST(t.cycle.stop != DISK_TEST_RELABELED);
	decision_check(&t.cycle);
	output_check(&t.cycle);
	return 0;
}
