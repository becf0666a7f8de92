/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Encode and decode the status block, including its extension record, latencies and restart
 * request. include/qd_format.h documents the interface, and qdisk-format(5) gives the layout.
 */
#include <string.h>

#include "bytes.h"

#define TIME_MAX_US ((uint64_t)UINT32_MAX * 1000000u + 999999u)

/* Combine CMAN's pair of seconds and microseconds. CMAN's mkqdisk leaves garbage in these fields,
 * so the result is capped at the largest value that put_time_us() can encode again. */
static uint64_t get_time_us(qd_be32 s, qd_be32 us)
{
	uint64_t v = (uint64_t)qd_get_be32(s) * 1000000u + qd_get_be32(us);

	return v < TIME_MAX_US ? v : TIME_MAX_US;
}

static void put_time_us(qd_be32 *s, qd_be32 *us, uint64_t v)
{
	qd_put_be32(s, (uint32_t)(v / 1000000u));
	qd_put_be32(us, (uint32_t)(v % 1000000u));
}

static bool state_known(uint32_t state)
{
	return state <= QD_STATE_INIT || state == QD_STATE_RUN || state == QD_STATE_MASTER;
}

static bool status_ext_valid(const struct qd_status_ext *x)
{
	return x->successor <= QD_NODE_MAX && x->fence_victim <= QD_NODE_MAX &&
	       (uint32_t)x->fence_result <= QD_FENCE_UNDEFINED &&
	       (x->flags & ~(uint32_t)QD_EXT_FLAGS_KNOWN) == 0 &&
	       x->maintenance_s <= QD_MAINTENANCE_MAX_S &&
	       x->node_name[sizeof(x->node_name) - 1] == '\0' &&
	       x->version[sizeof(x->version) - 1] == '\0';
}

bool qd_block_valid(const struct qd_block *block)
{
	return qd_bit(block->node_id) != 0 && state_known((uint32_t)block->state) &&
	       (uint32_t)block->message <= QD_MSG_NACK &&
	       (!block->has_ext || status_ext_valid(&block->ext));
}

bool qd_slot_has_new_heartbeat(const struct qd_slot *before, const struct qd_slot *after)
{
	if (before->result != QD_SLOT_OK || after->result != QD_SLOT_OK)
		return before->result != after->result;
	return before->block.incarnation != after->block.incarnation ||
	       qd_block_heartbeat_seq(&before->block) != qd_block_heartbeat_seq(&after->block);
}

uint32_t qd_incarnation_tag(uint64_t incarnation)
{
	qd_be32 half[2];
	uint32_t tag;

	memcpy(half, &incarnation, sizeof(half));
	tag = qd_get_be32(half[0]) ^ qd_get_be32(half[1]);
	return tag || !incarnation ? tag : 1;
}

#define EXT_FIELDS(FIELD)                \
	FIELD(be64, heartbeat_seq)       \
	FIELD(be32, interval_ms)         \
	FIELD(be32, tko)                 \
	FIELD(be32, eviction_timeout_ms) \
	FIELD(be32, vote_lifetime_ms)    \
	FIELD(be32, successor)           \
	FIELD(be32, quorum)              \
	FIELD(mask, nodes)               \
	FIELD(mask, members)             \
	FIELD(mask, view)                \
	FIELD(mask, notices)             \
	FIELD(be32, flags)               \
	FIELD(be32, corosync_gone_ms)    \
	FIELD(be32, releases)            \
	FIELD(be32, fence_victim)        \
	FIELD(be32, fence_result)        \
	FIELD(be64, fence_wall_s)        \
	FIELD(be32, maintenance_order)   \
	FIELD(be32, maintenance_s)
QD_FIELDS(ext, struct qd_disk_status_ext, struct qd_status_ext, EXT_FIELDS)

/*
 * Decode an extension record whose CRC is valid. Return false if a value is out of range. Unknown
 * flags are dropped. The members are assigned one by one, because a compound literal would add a
 * copy of the whole structure for each of up to 64 nodes in every cycle.
 */
static bool status_ext_get(const struct qd_disk_status_ext *d, struct qd_status_ext *ret)
{
	if (qd_get_be32(d->fence_result) > QD_FENCE_UNDEFINED)
		return false;
	ext_get(d, ret);
	ret->flags &= QD_EXT_FLAGS_KNOWN;
	ret->ring.node_id = qd_get_be32(d->ring_node);
	ret->ring.seq = qd_get_be64(d->ring_seq);
	ret->last_quorate.generation = qd_get_be64(d->last_quorate_generation);
	ret->last_quorate.members = qd_get_mask(d->last_quorate_members);
	if (ret->maintenance_s > QD_MAINTENANCE_MAX_S)
		ret->maintenance_s = 0; /* a bad value must not suspend fencing indefinitely */
	memcpy(ret->node_name, d->node_name, sizeof(ret->node_name));
	/* The version is only displayed, so truncate it instead of rejecting the record. */
	memcpy(ret->version, d->version, sizeof(ret->version) - 1);
	ret->version[sizeof(ret->version) - 1] = 0;
	if (!status_ext_valid(ret))
		return false;
	qd_text_clean(ret->node_name);
	qd_text_clean(ret->version);
	return true;
}

static void status_ext_put(struct qd_disk_status_ext *d, const struct qd_status_ext *x)
{
	ext_put(d, x);
	qd_put_be32(&d->ring_node, x->ring.node_id);
	qd_put_be64(&d->ring_seq, x->ring.seq);
	qd_put_be64(&d->last_quorate_generation, x->last_quorate.generation);
	qd_put_mask(&d->last_quorate_members, x->last_quorate.members);
	qd_put_text(d->node_name, x->node_name, sizeof(d->node_name));
	qd_put_text(d->version, x->version, sizeof(d->version));
}

static struct qd_percentiles percentiles_get(const struct qd_disk_percentiles *d)
{
	return (struct qd_percentiles){ .median_us = qd_get_be32(d->median_us),
					.p99_us = qd_get_be32(d->p99_us),
					.max_us = qd_get_be32(d->max_us) };
}

static void percentiles_put(struct qd_disk_percentiles *d, const struct qd_percentiles *s)
{
	qd_put_be32(&d->median_us, s->median_us);
	qd_put_be32(&d->p99_us, s->p99_us);
	qd_put_be32(&d->max_us, s->max_us);
}

static void latencies_put(struct qd_disk_status_ext *d, const struct qd_latencies *l)
{
	qd_put_be32(&d->read_us, l->read_us);
	percentiles_put(&d->read, &l->read);
	percentiles_put(&d->read_ever, &l->read_ever);
	percentiles_put(&d->write, &l->write);
	percentiles_put(&d->write_ever, &l->write_ever);
}

struct qd_latencies qd_block_latencies(const void *bytes)
{
	const struct qd_disk_status *s =
		(const void *)((const uint8_t *)bytes + sizeof(struct qd_disk_envelope));
	const struct qd_disk_status_ext *d = (const void *)(s + 1);

	return (struct qd_latencies){
		.average_us = get_time_us(s->average_s, s->average_us),
		.last_us = get_time_us(s->last_s, s->last_us),
		.read_us = qd_get_be32(d->read_us),
		.read = percentiles_get(&d->read),
		.read_ever = percentiles_get(&d->read_ever),
		.write = percentiles_get(&d->write),
		.write_ever = percentiles_get(&d->write_ever),
	};
}

/* ---- The restart request ---- */

static void restart_request_put(struct qd_disk_status_ext *d, const struct qd_restart_request *w)
{
	qd_put_be32(&d->restart_digest, w->digest);
	memcpy(d->restart_uuid, w->uuid, sizeof(d->restart_uuid));
	qd_put_text(d->restart_label, w->label, sizeof(d->restart_label));
}

struct qd_restart_request qd_block_restart_request(const void *bytes)
{
	const struct qd_disk_status_ext *d =
		(const void *)((const uint8_t *)bytes + QD_STATUS_EXT_OFFSET);
	struct qd_restart_request w = { .digest = qd_get_be32(d->restart_digest) };

	memcpy(w.uuid, d->restart_uuid, sizeof(w.uuid));
	qd_get_text(w.label, d->restart_label, sizeof(d->restart_label));
	return w;
}

uint32_t qd_block_restart_digest(const void *bytes)
{
	const struct qd_disk_status_ext *d =
		(const void *)((const uint8_t *)bytes + QD_STATUS_EXT_OFFSET);

	return qd_get_be32(d->restart_digest);
}

uint32_t qd_slot_digest(const void *slot)
{
	/* The owner's CRCs would cancel out of a plain CRC of the sector, which could then be the same
	 * for different heartbeats. FNV-1a has no such relation to them. */
	const uint8_t *bytes = slot;
	uint32_t digest = 2166136261u;

	for (size_t i = 0; i < 512; i++)
		digest = (digest ^ bytes[i]) * 16777619u;
	return digest;
}

uint32_t qd_restart_request_digest(const uint8_t uuid[QD_UUID_LEN], const char *device_name)
{
	uint32_t crc = qd_crc(qd_crc(0, uuid, QD_UUID_LEN), device_name, strlen(device_name));

	return crc ? crc : 1;
}

/* ---- The block ---- */

static enum qd_corrupt status_check(const struct qd_disk_status *d, uint32_t node_id)
{
	if (qd_get_be32(d->magic) != QD_MAGIC_STATUS)
		return QD_BAD_MAGIC;
	if (qd_bit(node_id) == 0 || qd_get_be32(d->node_id) != node_id)
		return QD_BAD_NODE_ID;
	if (!state_known(d->state))
		return QD_BAD_STATE;
	if (d->state != QD_STATE_NONE && qd_get_be16(d->message) > QD_MSG_NACK)
		return QD_BAD_MESSAGE;
	return QD_CORRUPT_NONE;
}

#define STATUS_FIELDS(FIELD)   \
	FIELD(be32, node_id)   \
	FIELD(be32, writer_id) \
	FIELD(be64, wall_s)    \
	FIELD(be16, flags)     \
	FIELD(be16, score)     \
	FIELD(be16, score_max) \
	FIELD(be16, sequence)  \
	FIELD(be32, argument)  \
	FIELD(mask, online)    \
	FIELD(mask, quorate_set)
QD_FIELDS(fields, struct qd_disk_status, struct qd_block, STATUS_FIELDS)

static void status_get(const struct qd_disk_status *d, struct qd_block *ret)
{
	uint16_t message = qd_get_be16(d->message);

	fields_get(d, ret);
	ret->state = (enum qd_node_state)d->state;
	/* CMAN's mkqdisk leaves garbage in the message field of a fresh block, whose state is
	 * QD_STATE_NONE. Treat that as no message. */
	ret->message = message <= QD_MSG_NACK ? (enum qd_message)message : QD_MSG_NONE;
	memcpy(&ret->incarnation, d->incarnation, 8);
}

/* Decode a status block. If `trusted` is true, the CRCs are not checked. */
static enum qd_corrupt block_decode(const void *bytes, size_t size, uint32_t node_id, bool trusted,
				    struct qd_block *ret_block)
{
	const struct qd_disk_envelope *e = bytes;
	const struct qd_disk_status *d = (const void *)(e + 1);
	const struct qd_disk_status_ext *x = (const void *)(d + 1);
	enum qd_corrupt reason;

	if (size < sizeof(*e) + sizeof(*d))
		return QD_BAD_SHORT;
	reason = trusted ? qd_envelope_check_header(e, sizeof(*d))
			 : qd_envelope_check(e, d, sizeof(*d));
	if (reason == QD_CORRUPT_NONE)
		reason = status_check(d, node_id);
	if (reason != QD_CORRUPT_NONE)
		return reason;
	status_get(d, ret_block);
	ret_block->has_ext = size >= QD_STATUS_EXT_OFFSET + sizeof(*x) &&
			     (trusted ? qd_ext_header_valid(&x->head, sizeof(*x))
				      : qd_ext_valid(&x->head, d->incarnation, e, sizeof(*x))) &&
			     status_ext_get(x, &ret_block->ext);
	if (!ret_block->has_ext)
		memset(&ret_block->ext, 0, sizeof(ret_block->ext));
	return QD_CORRUPT_NONE;
}

enum qd_corrupt qd_block_decode(const void *bytes, size_t size, uint32_t node_id,
				struct qd_block *ret_block)
{
	return block_decode(bytes, size, node_id, /* trusted */ false, ret_block);
}

enum qd_corrupt qd_block_decode_trusted(const void *bytes, size_t size, uint32_t node_id,
					struct qd_block *ret_block)
{
	return block_decode(bytes, size, node_id, /* trusted */ true, ret_block);
}

static void status_put(struct qd_disk_status *d, const struct qd_block *block)
{
	qd_put_be32(&d->magic, QD_MAGIC_STATUS);
	fields_put(d, block);
	d->state = (uint8_t)block->state;
	qd_put_be16(&d->message, (uint16_t)block->message);
	memcpy(d->incarnation, &block->incarnation, 8);
}

void qd_block_encode_with(const struct qd_block *block, const struct qd_latencies *latencies,
			  const struct qd_restart_request *request, void *ret_bytes, size_t size)
{
	struct qd_disk_envelope *e = ret_bytes;
	struct qd_disk_status *d = (void *)(e + 1);
	struct qd_disk_status_ext *x = (void *)(d + 1);

	assert(qd_block_valid(block));
	assert(size >= QD_STATUS_EXT_OFFSET + sizeof(*x));
	assert(size <= QD_STATUS_BYTES);
	memset(ret_bytes, 0, size);
	status_put(d, block);
	put_time_us(&d->average_s, &d->average_us, latencies->average_us);
	put_time_us(&d->last_s, &d->last_us, latencies->last_us);
	qd_envelope_put(e, d, sizeof(*d), block->wall_s, &d->zero0);
	if (!block->has_ext)
		return;
	status_ext_put(x, &block->ext);
	latencies_put(x, latencies);
	if (request)
		restart_request_put(x, request);
	qd_ext_seal(&x->head, d->incarnation, e, sizeof(*x));
}

void qd_block_encode(const struct qd_block *block, void *ret_bytes, size_t size)
{
	static const struct qd_latencies none;

	qd_block_encode_with(block, &none, NULL, ret_bytes, size);
}
