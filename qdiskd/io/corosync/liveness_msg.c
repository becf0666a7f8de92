/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Encode, decode and track liveness messages. See liveness_msg.h.
 *
 * The wire format is big-endian:
 *
 *   Offset  Type   Content
 *        0  u32    magic
 *        4  u16    version
 *        6  u16    flags: 1 if the sender's quorum disk has failed
 *        8  u32    sender's node ID
 *       12  u32    ring ID: node ID
 *       16  u64    ring ID: sequence number
 *       24  u64    message number
 *       32  u64    mask of the nodes whose liveness the sender acknowledges
 *       40  u64[]  for each of those nodes, by ascending ID, the last message number received
 */
#include "liveness_msg.h"

#include <endian.h>
#include <string.h>

#define MESSAGE_MAGIC	 0x51444C57u /* "QDLW" */
#define MESSAGE_VERSION	 2u
#define FLAG_DISK_FAILED 1u
#define FLAGS_KNOWN	 FLAG_DISK_FAILED
#define HEADER_BYTES	 40u

void liveness_msg_begin(struct liveness_msg *w, uint64_t random)
{
	memset(w, 0, sizeof(*w));
	w->number = random >> 1; /* leave room, so that the number never overflows */
}

void liveness_msg_new_membership(struct liveness_msg *w, struct qd_ring_id ring)
{
	w->ring = ring;
	w->in_flight = w->round_trip_sent_ms = w->liveness_acked_ms = 0;
	memset(w->heard, 0, sizeof(w->heard));
}

void liveness_msg_gone(struct liveness_msg *w, uint32_t node_id)
{
	if (qd_bit(node_id))
		memset(&w->heard[node_id - 1], 0, sizeof(w->heard[0]));
}

void liveness_msg_sent(struct liveness_msg *w)
{
	w->in_flight = w->number;
}

/* ---- Byte order ---- */

static void put32(uint8_t *bytes, uint32_t value)
{
	value = htobe32(value);
	memcpy(bytes, &value, sizeof(value));
}

static void put64(uint8_t *bytes, uint64_t value)
{
	value = htobe64(value);
	memcpy(bytes, &value, sizeof(value));
}

static uint32_t get32(const uint8_t *bytes)
{
	uint32_t value;

	memcpy(&value, bytes, sizeof(value));
	return be32toh(value);
}

static uint64_t get64(const uint8_t *bytes)
{
	uint64_t value;

	memcpy(&value, bytes, sizeof(value));
	return be64toh(value);
}

/* ---- Sending ---- */

size_t liveness_msg_encode(struct liveness_msg *w, uint32_t node_id,
			   const struct qd_liveness_msg *message, uint64_t now_ms,
			   uint8_t bytes[LIVENESS_MSG_BYTES])
{
	qd_mask acked = 0;
	size_t size = HEADER_BYTES;

	w->node_id = node_id;
	w->number++;
	w->sent_ms[w->number % LIVENESS_MSG_KEPT] = now_ms;
	for (uint32_t id = 1; id <= QD_NODE_MAX; id++) {
		if (!qd_has(message->acked, id) || !w->heard[id - 1].number)
			continue;
		acked |= qd_bit(id);
		put64(bytes + size, w->heard[id - 1].number);
		size += 8;
	}
	put32(bytes, MESSAGE_MAGIC);
	put32(bytes + 4, MESSAGE_VERSION << 16 | (message->disk_failed ? FLAG_DISK_FAILED : 0));
	put32(bytes + 8, node_id);
	put32(bytes + 12, w->ring.node_id);
	put64(bytes + 16, w->ring.seq);
	put64(bytes + 24, w->number);
	put64(bytes + 32, acked);
	return size;
}

/* ---- Receiving ---- */

static uint32_t version(const uint8_t *bytes)
{
	return get32(bytes + 4) >> 16;
}

static bool is_valid(const struct liveness_msg *w, uint32_t from, const uint8_t *bytes, size_t size)
{
	const struct qd_ring_id ring = { .node_id = size < HEADER_BYTES ? 0 : get32(bytes + 12),
					 .seq = size < HEADER_BYTES ? 0 : get64(bytes + 16) };

	return size >= HEADER_BYTES && get32(bytes) == MESSAGE_MAGIC && qd_bit(from) &&
	       version(bytes) == MESSAGE_VERSION && !(get32(bytes + 4) & 0xFFFFu & ~FLAGS_KNOWN) &&
	       get32(bytes + 8) == from && ring.seq && qd_ring_id_equal(ring, w->ring) &&
	       get64(bytes + 24) != 0 &&
	       size == HEADER_BYTES + 8u * (size_t)__builtin_popcountll(get64(bytes + 32));
}

/* Return when this node sent the message with this number, or 0 if it is unknown or too old. */
static uint64_t sent_ms(const struct liveness_msg *w, uint64_t number)
{
	if (number > w->number || w->number - number >= LIVENESS_MSG_KEPT)
		return 0;
	return w->sent_ms[number % LIVENESS_MSG_KEPT];
}

static uint64_t later(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

/* Return the number of this node's message that `bytes` acknowledges, or 0 if there is none. */
static uint64_t acked_number(const struct liveness_msg *w, const uint8_t *bytes)
{
	qd_mask acked = get64(bytes + 32), self = qd_bit(w->node_id);

	if (!(acked & self))
		return 0;
	return get64(bytes + HEADER_BYTES + 8u * (size_t)__builtin_popcountll(acked & (self - 1)));
}

bool liveness_msg_receive(struct liveness_msg *w, uint32_t from, const void *data, size_t size,
			  uint64_t now_ms)
{
	const uint8_t *bytes = data;
	bool failed;

	if (!is_valid(w, from, bytes, size))
		return false;
	if (from == w->node_id) {
		if (get64(bytes + 24) == w->in_flight)
			w->in_flight = 0;
		w->round_trip_sent_ms = later(w->round_trip_sent_ms, sent_ms(w, get64(bytes + 24)));
		return true;
	}
	failed = get32(bytes + 4) & FLAG_DISK_FAILED;
	w->heard[from - 1].arrival_ms = now_ms;
	w->heard[from - 1].number = get64(bytes + 24);
	w->heard[from - 1].disk_failed = failed;
	w->liveness_acked_ms = later(w->liveness_acked_ms, sent_ms(w, acked_number(w, bytes)));
	return true;
}

qd_mask liveness_msg_disk_failed(const struct liveness_msg *w, qd_mask members)
{
	qd_mask failed = 0;

	for_each_node (id, members) {
		if (w->heard[id - 1].disk_failed)
			failed |= qd_bit(id);
	}
	return failed;
}

qd_mask liveness_msg_heard(const struct liveness_msg *w, qd_mask members, uint64_t since_ms)
{
	qd_mask heard = 0;

	for_each_node (id, members) {
		if (w->heard[id - 1].arrival_ms > since_ms)
			heard |= qd_bit(id);
	}
	return heard;
}

void liveness_msg_export(const struct liveness_msg *w, uint64_t heard_since_ms,
			 struct qd_corosync *cs)
{
	cs->disk_failed = liveness_msg_disk_failed(w, cs->members);
	cs->heard = liveness_msg_heard(w, cs->members, heard_since_ms);
	cs->round_trip_sent_ms = w->round_trip_sent_ms;
	cs->liveness_acked_ms = w->liveness_acked_ms;
}
