/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Reads what the daemons of release 1.0.0 have stored and sent; see tests/unit/data/released/README.
 *
 * Each decoded value must be the one that the release itself decodes. Encoding the values must give the
 * original bytes again, which shows that nothing was skipped, and that the release can read our output.
 * Never regenerate released.txt with the present code: it would then prove nothing.
 */
#include "../expected.h"

#include <inttypes.h>
#include <string.h>
#include <unistd.h>
#include <zlib.h>

#include "io/corosync/liveness_msg.h"
#include "io/disk/identity.h"
#include "qd_eventlog.h"
#include "qd_history.h"

#define RELEASED  TESTS "/unit/data/released/"
#define LUN_BYTES (8u << 20)
#define NODES	  3u

#define SHOW(value)	  fprintf(output(), " %s=%" PRIu64, member(#value), (uint64_t)(value))
#define SHOW_TEXT(value)  fprintf(output(), " %s='%s'", member(#value), value)
#define SHOW_BYTES(value) bytes_show(member(#value), (const uint8_t *)(value), sizeof(value))

static uint8_t lun[LUN_BYTES];
static struct qd_label label;

/* Return an expression such as "b.ext.tko" without the name of its variable. */
static const char *member(const char *expression)
{
	return expression + strcspn(expression, ".>") + 1;
}

static void bytes_show(const char *name, const uint8_t *bytes, size_t size)
{
	fprintf(output(), " %s=", name);
	for (size_t i = 0; i < size; i++)
		fprintf(output(), "%02x", bytes[i]);
}

/* Read a whole file, which may be compressed, and return its size. */
static size_t load(const char *path, void *ret_bytes, unsigned size)
{
	gzFile file = gzopen(path, "rb");
	int n;

	assert_non_null(file);
	n = gzread(file, ret_bytes, size);
	is(gzgetc(file), -1);
	is(gzclose(file), Z_OK);
	assert_true(n > 0);
	return (size_t)n;
}

static void lun_load(void)
{
	is(load(RELEASED "lun.gz", lun, sizeof(lun)), LUN_BYTES);
	is(qd_label_decode(lun, QD_SLOT_BYTES, &label), QD_CORRUPT_NONE);
}

static const uint8_t *slot_of(uint32_t node_id)
{
	return lun + node_id * QD_SLOT_BYTES;
}

static void shown_is_expected(void)
{
	fputc('\n', output());
	output_is_expected("released.txt");
}

/* ---- The quorum disk ---- */

TEST(label_is_read_whole, lun_load)
{
	uint8_t bytes[QD_SLOT_BYTES];

	SHOW(label.created_s), SHOW_TEXT(label.host), SHOW_TEXT(label.name);
	SHOW(label.sector_size), SHOW(label.has_ext), SHOW_BYTES(label.uuid);
	SHOW_TEXT(label.cluster), SHOW(label.capacity), SHOW(label.reserved);
	SHOW_BYTES(label.replaces);
	shown_is_expected();
	qd_label_encode(&label, bytes, sizeof(bytes));
	assert_memory_equal(bytes, lun, sizeof(bytes));
}

static void block_show(const struct qd_block *b)
{
	fputs("\nblock:", output());
	SHOW(b->node_id), SHOW(b->writer_id), SHOW(b->wall_s), SHOW(b->state), SHOW(b->flags);
	SHOW(b->score), SHOW(b->score_max), SHOW(b->message), SHOW(b->sequence);
	SHOW(b->argument), SHOW(b->online), SHOW(b->quorate_set), SHOW(b->has_ext);
	bytes_show("incarnation", (const uint8_t *)&b->incarnation, sizeof(b->incarnation));
}

static void extension_show(const struct qd_status_ext *e)
{
	fputs("\nextension:", output());
	SHOW(e->heartbeat_seq), SHOW(e->interval_ms), SHOW(e->tko), SHOW(e->eviction_timeout_ms);
	SHOW(e->vote_lifetime_ms), SHOW(e->ring.node_id), SHOW(e->ring.seq), SHOW(e->members);
	SHOW(e->flags), SHOW(e->view), SHOW(e->successor), SHOW(e->quorum), SHOW(e->nodes);
	SHOW(e->notices), SHOW(e->releases), SHOW(e->last_quorate.generation);
	SHOW(e->last_quorate.members), SHOW(e->fence_victim), SHOW(e->fence_result);
	SHOW(e->fence_wall_s), SHOW_TEXT(e->node_name), SHOW_TEXT(e->version);
	SHOW(e->maintenance_order), SHOW(e->maintenance_s);
}

static void percentiles_show(const char *name, struct qd_percentiles p)
{
	fprintf(output(), " %s=%u,%u,%u", name, p.median_us, p.p99_us, p.max_us);
}

static void latencies_show(const struct qd_latencies *l)
{
	fputs("\nlatencies:", output());
	SHOW(l->average_us), SHOW(l->last_us), SHOW(l->read_us);
	percentiles_show("read", l->read);
	percentiles_show("read_ever", l->read_ever);
	percentiles_show("write", l->write);
	percentiles_show("write_ever", l->write_ever);
}

TEST(status_blocks_are_read_whole, lun_load)
{
	for (uint32_t id = 1; id <= NODES; id++) {
		const struct qd_latencies latencies = qd_block_latencies(slot_of(id));
		const struct qd_restart_request request = qd_block_restart_request(slot_of(id));
		uint8_t bytes[QD_HISTORY_OFFSET];
		struct qd_block block;

		is(qd_block_decode(slot_of(id), QD_SLOT_BYTES, id, &block), QD_CORRUPT_NONE);
		block_show(&block);
		extension_show(&block.ext);
		latencies_show(&latencies);
		fputs("\nrestart request:", output());
		SHOW(request.digest), SHOW_BYTES(request.uuid), SHOW_TEXT(request.label);
		qd_block_encode_with(&block, &latencies, &request, bytes, sizeof(bytes));
		assert_memory_equal(bytes, slot_of(id), sizeof(bytes));
	}
	shown_is_expected();
}

TEST(slots_without_a_node_are_valid, lun_load)
{
	struct qd_block block;

	for (uint32_t id = NODES + 1; id <= label.capacity; id++) {
		is(qd_block_decode(slot_of(id), QD_SLOT_BYTES, id, &block), QD_CORRUPT_NONE);
		is(block.state, QD_STATE_NONE);
	}
}

TEST(eviction_notice_is_read_whole, lun_load)
{
	const struct qd_eviction_notice n = qd_notice_decode(slot_of(1), 3);
	uint8_t slot[QD_SLOT_BYTES] = { 0 };
	const size_t at = QD_SLOT_BYTES - 3 * 32;

	SHOW(n.victim), SHOW(n.evictor), SHOW(n.wall_s), SHOW(n.fenced), SHOW(n.fenced_seq);
	SHOW(n.reported_fenced);
	bytes_show("incarnation", (const uint8_t *)&n.incarnation, sizeof(n.incarnation));
	shown_is_expected();
	assert_true(qd_notice_encode(&n, slot));
	assert_memory_equal(slot + at, slot_of(1) + at, 32);
}

static void record_show(const struct qd_history_record *r)
{
	fprintf(output(),
		"\n%u at %" PRIu64 " %u us %u %u age %u score %u/%u state %u vote %u %u flags %u",
		r->cycle, r->now_ms, r->wall_s, r->read_us, r->write_us, r->heartbeat_age_ms,
		r->score, r->score_max, r->state, r->vote, r->reason, r->flags);
	fprintf(output(), " master %u %u fence %u late %u nodes %" PRIu64 " %" PRIu64 " ring %u.%u",
		r->master, r->ack_to, r->self_fence, r->ticks_late, r->up, r->members, r->ring_node,
		r->ring_seq);
}

TEST(cycle_histories_are_read_whole, lun_load)
{
	for (uint32_t id = 1; id <= NODES; id++) {
		const uint8_t *stored = slot_of(id) + QD_HISTORY_OFFSET;
		uint8_t bytes[QD_HISTORY_BYTES];
		struct qd_history h;

		assert_true(qd_history_read(stored, id, &h));
		fputs("\nhistory:", output());
		SHOW(h.head.node_id), SHOW(h.head.start_s);
		SHOW(h.recent_count), SHOW(h.earlier_count);
		for (uint32_t i = 0; i < h.earlier_count; i++)
			record_show(&h.earlier[i]);
		qd_history_begin(bytes, &h.head);
		for (uint32_t i = 0; i < h.recent_count; i++) {
			record_show(&h.recent[i]);
			qd_history_put(bytes, &h.recent[i]);
		}
		assert_memory_equal(bytes, stored, (1 + QD_HISTORY_RECENT) * 64);
	}
	shown_is_expected();
}

static void event_show(const struct qd_eventlog_event *e)
{
	fprintf(output(), "\n%u:%u %s '%s'", e->writer, e->number, e->name, e->text);
	fprintf(output(), "\n  at %" PRIu64 " %u%+d node %u level %u lost %u score %u/%u state %u",
		e->wall_ms, e->clock_node, e->ahead_s, e->node, e->level, e->lost, e->score,
		e->score_max, e->state);
	fprintf(output(), " master %u flags %u us %u %u nodes %" PRIu64 " %" PRIu64, e->master,
		e->flags, e->read_us, e->write_us, e->up, e->members);
	fprintf(output(), " reason %u command %u+%u age %u", e->detail.reason,
		e->detail.command_offset, e->detail.command_length, e->detail.age_ms);
}

TEST(event_logs_are_read_whole, lun_load)
{
	assert_true(qd_eventlog_fits(LUN_BYTES, &label));
	for (uint32_t id = 1; id <= NODES; id++) {
		for (uint32_t i = 0; i < QD_EVENTLOG_EVENTS; i++) {
			const uint8_t *stored = lun + qd_eventlog_offset(id) + i * QD_EVENT_BYTES;
			uint8_t bytes[QD_EVENT_BYTES] = { 0 };
			struct qd_eventlog_event event;

			if (qd_event_decode(stored, label.uuid, id, &event) == QD_EVENT_OK) {
				event_show(&event);
				qd_event_encode(&event, label.uuid, bytes);
			}
			assert_memory_equal(bytes, stored, sizeof(bytes));
		}
	}
	shown_is_expected();
}

/* ---- The identity file ---- */

/* Return the lines of an identity file that follow its comment. */
static const char *identity_lines(const char *path, char text[2048])
{
	text[load(path, text, 2047)] = '\0';
	has(text, "\nname ");
	return strstr(text, "\nname ");
}

TEST(identity_file_is_read_whole, lun_load)
{
	const struct disk_identity_name name = { .label = "rig", .device = "", .cluster = "rig" };
	char path[64], original[2048], copy[2048];
	struct disk_identity k;
	struct qd_label remembered;

	is(disk_identity_read(RELEASED "disk", &k), 0);
	SHOW_TEXT(k.name), SHOW_TEXT(k.cluster), SHOW_BYTES(k.identity), SHOW_BYTES(k.replaces);
	SHOW_TEXT(k.wwid), SHOW_TEXT(k.label), SHOW(k.sector_size), SHOW(k.capacity);
	shown_is_expected();
	assert_true(disk_identity_label(&k, &name, &remembered));
	assert_true(qd_label_same_disk(&remembered, &label));

	(void)snprintf(path, sizeof(path), "%s/disk", work_dir);
	is(disk_identity_write(path, FILE_NO_SYNC, &k), 0);
	has(identity_lines(path, copy), identity_lines(RELEASED "disk", original));
	is(unlink(path), 0);
}

/* ---- Liveness messages: node 3 reports a failed disk, and node 1 acknowledges that ---- */

struct message {
	uint8_t bytes[LIVENESS_MSG_BYTES];
	size_t size;
};

/* Return the big-endian number of eight bytes at this offset. */
static uint64_t number_at(const struct message *m, size_t offset)
{
	uint64_t number = 0;

	for (size_t i = 0; i < 8; i++)
		number = number << 8 | m->bytes[offset + i];
	return number;
}

/* Prepare the state from which the message is the next one to be sent. */
static void sender_begin(struct liveness_msg *state, const struct message *m)
{
	liveness_msg_begin(state, 2 * (number_at(m, 24) - 1));
	liveness_msg_new_membership(state, (struct qd_ring_id){ 1, number_at(m, 16) });
}

static void sender_sends(struct liveness_msg *state, uint32_t node_id, struct qd_liveness_msg what,
			 const struct message *wanted)
{
	uint8_t bytes[LIVENESS_MSG_BYTES];

	is(liveness_msg_encode(state, node_id, &what, 1000, bytes), wanted->size);
	assert_memory_equal(bytes, wanted->bytes, wanted->size);
}

TEST(liveness_messages_are_understood_and_sent_alike)
{
	struct message failed, ack;
	struct liveness_msg n1, n3;
	struct qd_corosync cs = { .members = 7 };

	failed.size = load(RELEASED "liveness-failed", failed.bytes, sizeof(failed.bytes));
	ack.size = load(RELEASED "liveness-ack", ack.bytes, sizeof(ack.bytes));
	sender_begin(&n3, &failed);
	sender_begin(&n1, &ack);

	sender_sends(&n3, 3, (struct qd_liveness_msg){ .disk_failed = true }, &failed);
	assert_true(liveness_msg_receive(&n1, 3, failed.bytes, failed.size, 1010));
	is(liveness_msg_disk_failed(&n1, 7), qd_bit(3));

	sender_sends(&n1, 1, (struct qd_liveness_msg){ .acked = qd_bit(3) }, &ack);
	assert_true(liveness_msg_receive(&n3, 1, ack.bytes, ack.size, 1020));
	liveness_msg_export(&n3, 0, &cs);
	is(cs.heard, qd_bit(1));
	is(cs.disk_failed, 0);
	is(cs.liveness_acked_ms, 1000);
}
