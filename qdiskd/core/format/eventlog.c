/* SPDX-License-Identifier: BSD-3-Clause */
/* Encode and decode the entries of the event log. qdisk-format(5) gives the layout. */
#include "bytes.h"
#include "qd_eventlog.h"

#define EVENT_MAGIC   0x51444556u /* "QDEV" */
#define EVENT_VERSION 1u

struct disk_event {
	qd_be32 crc; /* covers the rest of the entry */
	qd_be32 magic;
	qd_be16 version, size;
	qd_be32 number;
	uint8_t uuid[QD_UUID_LEN];
	qd_be64 wall_ms;
	uint8_t writer, node, level, clock_node;
	qd_be32 ahead_s;
	qd_be16 lost, score, score_max;
	uint8_t state, master, flags, reason, command_offset, command_length;
	qd_be32 read_us, write_us;
	qd_le64 up, members;
	uint8_t name[QD_EVENT_NAME_LEN];
	qd_be32 age_ms;
	uint8_t text[QD_EVENT_TEXT_LEN];
};
static_assert(sizeof(struct disk_event) == QD_EVENT_BYTES, "event");
static_assert(offsetof(struct disk_event, wall_ms) == 32, "event, time");
static_assert(offsetof(struct disk_event, read_us) == 60, "event, latencies");
static_assert(offsetof(struct disk_event, name) == 84, "event, name");
static_assert(offsetof(struct disk_event, age_ms) == 104, "event, age");

#define EVENT_FIELDS(FIELD)    \
	FIELD(be32, number)    \
	FIELD(be64, wall_ms)   \
	FIELD(be16, lost)      \
	FIELD(be16, score)     \
	FIELD(be16, score_max) \
	FIELD(be32, read_us)   \
	FIELD(be32, write_us)  \
	FIELD(le64, up)        \
	FIELD(le64, members)
QD_FIELDS(fields, struct disk_event, struct qd_eventlog_event, EVENT_FIELDS)

static uint32_t crc(const struct disk_event *d)
{
	return qd_crc(0, &d->magic, sizeof(*d) - sizeof(d->crc));
}

bool qd_eventlog_fits(uint64_t disk_bytes, const struct qd_label *label)
{
	return label->has_ext && disk_bytes >= QD_EVENTLOG_END;
}

uint64_t qd_eventlog_offset(uint32_t node_id)
{
	assert(node_id >= 1 && node_id <= QD_NODE_MAX);
	return QD_EVENTLOG_OFFSET + (uint64_t)(node_id - 1) * QD_EVENTLOG_BYTES;
}

void qd_event_encode(const struct qd_eventlog_event *e, const uint8_t uuid[QD_UUID_LEN],
		     uint8_t *bytes)
{
	struct disk_event d = {
		.writer = e->writer,
		.node = e->node,
		.level = e->level,
		.clock_node = e->clock_node,
		.state = e->state,
		.master = e->master,
		.flags = e->flags,
		.reason = e->detail.reason,
		.command_offset = e->detail.command_offset,
		.command_length = e->detail.command_length,
	};

	assert(e->number && e->writer);
	qd_put_be32(&d.magic, EVENT_MAGIC);
	qd_put_be16(&d.version, EVENT_VERSION);
	qd_put_be16(&d.size, QD_EVENT_BYTES);
	fields_put(&d, e);
	memcpy(d.uuid, uuid, sizeof(d.uuid));
	qd_put_be32(&d.ahead_s, (uint32_t)e->ahead_s);
	qd_put_be32(&d.age_ms, e->detail.age_ms);
	qd_put_text(d.name, e->name, sizeof(d.name));
	qd_put_text(d.text, e->text, sizeof(d.text));
	qd_put_be32(&d.crc, crc(&d));
	memcpy(bytes, &d, sizeof(d));
}

static bool values_valid(const struct disk_event *d)
{
	return qd_get_be32(d->number) && d->node >= 1 && d->node <= QD_NODE_MAX &&
	       d->clock_node <= QD_NODE_MAX && d->master <= QD_NODE_MAX && d->level <= 7 &&
	       qd_text_is_terminated(d->name, sizeof(d->name)) &&
	       qd_text_is_terminated(d->text, sizeof(d->text));
}

static void event_get(const struct disk_event *d, struct qd_eventlog_event *ret)
{
	*ret = (struct qd_eventlog_event){
		.writer = d->writer,
		.node = d->node,
		.level = d->level,
		.clock_node = d->clock_node,
		.ahead_s = (int32_t)qd_get_be32(d->ahead_s),
		.state = d->state,
		.master = d->master,
		.flags = d->flags,
		.detail = { .reason = d->reason,
			    .command_offset = d->command_offset,
			    .command_length = d->command_length,
			    .age_ms = qd_get_be32(d->age_ms) },
	};
	fields_get(d, ret);
	qd_get_text(ret->name, d->name, sizeof(ret->name));
	qd_get_text(ret->text, d->text, sizeof(ret->text));
}

enum qd_event_result qd_event_decode(const uint8_t *bytes, const uint8_t uuid[QD_UUID_LEN],
				     uint32_t node_id, struct qd_eventlog_event *ret)
{
	struct disk_event d;

	memcpy(&d, bytes, sizeof(d));
	if (qd_get_be32(d.magic) != EVENT_MAGIC)
		return QD_EVENT_NONE;
	if (qd_get_be32(d.crc) != crc(&d))
		return QD_EVENT_TORN;
	if (qd_get_be16(d.version) != EVENT_VERSION || qd_get_be16(d.size) != QD_EVENT_BYTES)
		return QD_EVENT_NEWER;
	if (memcmp(d.uuid, uuid, sizeof(d.uuid)) != 0 || d.writer != node_id)
		return QD_EVENT_FOREIGN;
	if (!values_valid(&d))
		return QD_EVENT_TORN;
	event_get(&d, ret);
	return QD_EVENT_OK;
}

/* ---- The hexadecimal form ---- */

static const uint8_t no_uuid[QD_UUID_LEN] = { 0 };

void qd_event_to_hex(const struct qd_eventlog_event *event, char hex[QD_EVENT_HEX_LEN])
{
	static const char digits[] = "0123456789abcdef";
	uint8_t bytes[QD_EVENT_BYTES];

	qd_event_encode(event, no_uuid, bytes);
	for (size_t i = 0; i < QD_EVENT_BYTES; i++) {
		hex[2 * i] = digits[bytes[i] >> 4];
		hex[2 * i + 1] = digits[bytes[i] & 15];
	}
	hex[QD_EVENT_HEX_LEN - 1] = '\0';
}

static int digit_value(char c)
{
	if (c >= '0' && c <= '9')
		return c - '0';
	return c >= 'a' && c <= 'f' ? c - 'a' + 10 : -1;
}

bool qd_event_from_hex(const char *hex, struct qd_eventlog_event *ret)
{
	uint8_t bytes[QD_EVENT_BYTES] = { 0 };
	uint32_t writer;

	for (size_t i = 0; i < QD_EVENT_HEX_LEN - 1; i++) {
		const int value = digit_value(hex[i]);

		if (value < 0)
			return false;
		bytes[i / 2] = (uint8_t)(bytes[i / 2] << 4 | value);
	}
	writer = bytes[offsetof(struct disk_event, writer)];
	return qd_bit(writer) && qd_event_decode(bytes, no_uuid, writer, ret) == QD_EVENT_OK;
}
