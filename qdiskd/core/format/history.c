/* SPDX-License-Identifier: BSD-3-Clause */
/* Encode and decode the cycle history and the test marker. qdisk-format(5) gives the layout. */
#include "bytes.h"
#include "qd_history.h"

#define HISTORY_MAGIC	     0x51444242u /* "QDBB" */
#define MARKER_MAGIC	     0x5144544du /* "QDTM" */
#define HISTORY_RECORD_BYTES 64u
#define HEARTBEAT_AGE_MAX_MS 0xFFFFFFu

struct disk_head {
	qd_be32 crc; /* covers the rest of the header */
	qd_be32 magic;
	qd_be16 version;
	qd_be16 record_size; /* always 64 */
	qd_be32 node_id;
	uint8_t incarnation[8];
	qd_be64 start_s;
	uint8_t marker[32]; /* a struct disk_mark, or all zeros */
};
static_assert(sizeof(struct disk_head) == HISTORY_RECORD_BYTES, "history header");

struct disk_marker {
	qd_be32 magic;
	qd_be32 run;
	qd_be32 count;
	qd_le64 sees;
	uint8_t host[QD_TEST_MARKER_HOST_LEN];
};
static_assert(sizeof(struct disk_marker) == 32, "test marker");

struct disk_record {
	qd_be32 crc; /* covers the rest of the record */
	qd_be32 cycle;
	qd_be64 now_ms;
	qd_be32 wall_s;
	qd_be32 read_us;
	qd_be32 write_us;
	qd_be16 score, score_max;
	uint8_t state, vote, reason, flags;
	uint8_t master, ack_to, self_fence, ticks_late;
	qd_le64 up, members;
	qd_be32 ring_seq;
	/* The high byte is the ring ID's node ID. The low 24 bits are the heartbeat age in ms. */
	qd_be32 ring_node_and_age;
};
static_assert(sizeof(struct disk_record) == HISTORY_RECORD_BYTES, "history record");
static_assert(offsetof(struct disk_record, state) == 32, "record, state");
static_assert(offsetof(struct disk_record, ring_seq) == 56, "record, ring");
static_assert((1 + QD_HISTORY_RECENT + QD_HISTORY_EARLIER) * HISTORY_RECORD_BYTES ==
		      QD_HISTORY_BYTES,
	      "cycle history");

#define RECORD_FIELDS(FIELD)   \
	FIELD(be32, cycle)     \
	FIELD(be64, now_ms)    \
	FIELD(be32, wall_s)    \
	FIELD(be32, read_us)   \
	FIELD(be32, write_us)  \
	FIELD(be16, score)     \
	FIELD(be16, score_max) \
	FIELD(le64, up)        \
	FIELD(le64, members)   \
	FIELD(be32, ring_seq)
QD_FIELDS(fields, struct disk_record, struct qd_history_record, RECORD_FIELDS)

/* Return the CRC of a header or record. It excludes the first four bytes, in which it is stored. */
static uint32_t crc(const void *bytes)
{
	return qd_crc(0, (const uint8_t *)bytes + 4, HISTORY_RECORD_BYTES - 4);
}

static const uint8_t *recent_at(const uint8_t *history, uint32_t index)
{
	return history + (size_t)(1 + index) * HISTORY_RECORD_BYTES;
}

static const uint8_t *earlier_at(const uint8_t *history, uint32_t index)
{
	return recent_at(history, QD_HISTORY_RECENT + index);
}

/* ---- Encoding ---- */

void qd_history_begin(uint8_t *history, const struct qd_history_head *head)
{
	struct disk_head d = { 0 };

	qd_put_be32(&d.magic, HISTORY_MAGIC);
	qd_put_be16(&d.version, QD_HISTORY_VERSION);
	qd_put_be16(&d.record_size, HISTORY_RECORD_BYTES);
	qd_put_be32(&d.node_id, head->node_id);
	memcpy(d.incarnation, &head->incarnation, 8);
	qd_put_be64(&d.start_s, head->start_s);
	qd_put_be32(&d.crc, crc(&d));
	memset(history, 0, QD_HISTORY_BYTES);
	memcpy(history, &d, sizeof(d));
}

void qd_history_put(uint8_t *history, const struct qd_history_record *r)
{
	uint32_t age_ms = r->heartbeat_age_ms < HEARTBEAT_AGE_MAX_MS ? r->heartbeat_age_ms
								     : HEARTBEAT_AGE_MAX_MS;
	struct disk_record d = {
		.state = r->state,
		.vote = r->vote,
		.reason = r->reason,
		.flags = r->flags,
		.master = r->master,
		.ack_to = r->ack_to,
		.self_fence = r->self_fence,
		.ticks_late = r->ticks_late,
	};

	fields_put(&d, r);
	qd_put_be32(&d.ring_node_and_age, (uint32_t)r->ring_node << 24 | age_ms);
	qd_put_be32(&d.crc, crc(&d));
	memcpy(history + (1 + (size_t)r->cycle % QD_HISTORY_RECENT) * HISTORY_RECORD_BYTES, &d,
	       sizeof(d));
}

qd_mask qd_history_overlaps(uint32_t cycle)
{
	const uint32_t start = (1 + cycle % QD_HISTORY_RECENT) * HISTORY_RECORD_BYTES;
	const uint32_t victim =
		(uint32_t)((QD_HISTORY_BYTES - start) / sizeof(struct qd_disk_notice));

	/* A record is as large as two notices. */
	return qd_bit(victim) | qd_bit(victim - 1);
}

/* ---- Decoding ---- */

/* Decode one record. Return false if it is unused or its CRC is wrong. */
static bool record_get(const uint8_t *bytes, struct qd_history_record *ret)
{
	struct disk_record d;

	memcpy(&d, bytes, sizeof(d));
	if (qd_get_be32(d.cycle) == 0 || qd_get_be32(d.crc) != crc(&d))
		return false;
	*ret = (struct qd_history_record){
		.heartbeat_age_ms = qd_get_be32(d.ring_node_and_age) & HEARTBEAT_AGE_MAX_MS,
		.state = d.state,
		.vote = d.vote,
		.reason = d.reason,
		.flags = d.flags,
		.master = d.master,
		.ack_to = d.ack_to,
		.self_fence = d.self_fence,
		.ticks_late = d.ticks_late,
		.ring_node = (uint8_t)(qd_get_be32(d.ring_node_and_age) >> 24),
	};
	fields_get(&d, ret);
	return true;
}

static bool head_get(const uint8_t *bytes, struct qd_history_head *ret)
{
	struct disk_head d;

	memcpy(&d, bytes, sizeof(d));
	if (qd_get_be32(d.magic) != HISTORY_MAGIC || qd_get_be16(d.version) != QD_HISTORY_VERSION ||
	    qd_get_be16(d.record_size) != HISTORY_RECORD_BYTES || qd_get_be32(d.crc) != crc(&d))
		return false;
	ret->node_id = qd_get_be32(d.node_id);
	ret->start_s = qd_get_be64(d.start_s);
	memcpy(&ret->incarnation, d.incarnation, 8);
	return true;
}

/* Insert a record into a list that is sorted by cycle number. The comparison allows for
 * wraparound. */
static void record_insert(struct qd_history_record *list, uint32_t *count,
			  const struct qd_history_record *r)
{
	uint32_t i = (*count)++;

	for (; i > 0 && (int32_t)(list[i - 1].cycle - r->cycle) > 0; i--)
		list[i] = list[i - 1];
	list[i] = *r;
}

uint32_t qd_history_version(const uint8_t *bytes)
{
	struct disk_head d;

	memcpy(&d, bytes, sizeof(d));
	return qd_get_be32(d.magic) == HISTORY_MAGIC ? qd_get_be16(d.version) : 0;
}

bool qd_history_read(const uint8_t *bytes, uint32_t node_id, struct qd_history *ret)
{
	struct qd_history_record r;

	ret->recent_count = ret->earlier_count = 0;
	if (!head_get(bytes, &ret->head) || ret->head.node_id != node_id)
		return false;
	for (uint32_t i = 0; i < QD_HISTORY_RECENT; i++) {
		if (record_get(recent_at(bytes, i), &r))
			record_insert(ret->recent, &ret->recent_count, &r);
	}
	for (uint32_t i = 0; i < QD_HISTORY_EARLIER; i++) {
		if (record_get(earlier_at(bytes, i), &r))
			record_insert(ret->earlier, &ret->earlier_count, &r);
	}
	return true;
}

bool qd_history_has_self_fence(const uint8_t *bytes)
{
	struct qd_history_record r;

	if (qd_history_version(bytes) != QD_HISTORY_VERSION)
		return false;
	for (uint32_t i = 0; i < QD_HISTORY_RECENT; i++) {
		const uint8_t *record = recent_at(bytes, i);

		if (record[offsetof(struct disk_record, self_fence)] && record_get(record, &r))
			return true;
	}
	return false;
}

/* The records are copied as raw bytes, so that they keep their CRCs. */
void qd_history_inherit(uint8_t *history, const uint8_t *found)
{
	struct qd_history_head new_head, old_head;
	uint32_t newest = 0;
	struct qd_history_record r;

	if (!head_get(history, &new_head) || !head_get(found, &old_head) ||
	    new_head.node_id != old_head.node_id)
		return;
	for (uint32_t i = 0; i < QD_HISTORY_RECENT; i++) {
		if (record_get(recent_at(found, i), &r) &&
		    (newest == 0 || (int32_t)(r.cycle - newest) > 0))
			newest = r.cycle;
	}
	for (uint32_t i = 0; i < QD_HISTORY_EARLIER && newest > i; i++) {
		uint32_t index = (newest - i) % QD_HISTORY_RECENT;

		memcpy(history + (1 + QD_HISTORY_RECENT + (size_t)i) * HISTORY_RECORD_BYTES,
		       recent_at(found, index), HISTORY_RECORD_BYTES);
	}
}

/* ---- The test marker ---- */

void qd_test_marker_put(uint8_t *history, const struct qd_test_marker *marker)
{
	struct disk_marker m = { 0 };
	struct qd_history_head head;
	struct disk_head d;
	bool head_valid = head_get(history, &head);

	qd_put_be32(&m.magic, MARKER_MAGIC);
	qd_put_be32(&m.run, marker->run);
	qd_put_be32(&m.count, marker->count);
	qd_put_le64(&m.sees, marker->sees);
	memcpy(m.host, marker->host, sizeof(m.host));
	memcpy(&d, history, sizeof(d));
	memcpy(d.marker, &m, sizeof(m));
	if (head_valid)
		qd_put_be32(&d.crc, crc(&d));
	memcpy(history, &d, sizeof(d));
}

bool qd_test_marker_get(const uint8_t *history, struct qd_test_marker *ret)
{
	struct disk_marker m;

	memcpy(&m, history + offsetof(struct disk_head, marker), sizeof(m));
	if (qd_get_be32(m.magic) != MARKER_MAGIC || m.host[sizeof(m.host) - 1] != 0)
		return false;
	*ret = (struct qd_test_marker){
		.run = qd_get_be32(m.run),
		.count = qd_get_be32(m.count),
		.sees = qd_get_le64(m.sees),
	};
	memcpy(ret->host, m.host, sizeof(ret->host));
	return true;
}
