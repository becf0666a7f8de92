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
 *       32  u64    mask of the nodes that have an entry
 *       40  u64[]  their entries, by ascending ID
 *
 * A peer's entry is the last message number received from it, and acknowledges its liveness. If that
 * message asked for consent, the entry may be a CONSENT instead. The sender's own entry is an enum
 * qd_readiness. qdisk 1.0.0 discards a message with a new flag or version, but it reads only the entry
 * for its own node, and never asks.
 */
#include "liveness_msg.h"

#include <endian.h>
#include <string.h>

#define MESSAGE_MAGIC	 0x51444C57u /* "QDLW" */
#define MESSAGE_VERSION	 2u
#define FLAG_DISK_FAILED 1u
#define FLAGS_KNOWN	 FLAG_DISK_FAILED
#define HEADER_BYTES	 40u

#define CONSENT (UINT64_C(1) << 63) /* the entry is a consent; no message number has this bit */
#define CONSENT_ACKS   (UINT64_C(1) << 62) /* it also acknowledges the node's liveness */
#define CONSENT_NUMBER (CONSENT_ACKS - 1)  /* the low bits of the request's number */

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

/* Return the entry for a node, or 0 if it gets none. */
static uint64_t entry_encode(const struct liveness_msg *w, const struct qd_liveness_msg *message,
			     uint32_t id)
{
	const bool same_ring = qd_ring_id_equal(message->ring, w->ring);
	const uint64_t number = w->heard[id - 1].number;
	const bool acks = qd_has(message->acked, id);

	if (id == w->node_id)
		return message->readiness == QD_READINESS_ASKS && !same_ring ? QD_READINESS_UNREADY
									     : message->readiness;
	if (same_ring && qd_has(message->consents, id) &&
	    w->heard[id - 1].readiness == QD_READINESS_ASKS)
		return CONSENT | (acks ? CONSENT_ACKS : 0) | (number & CONSENT_NUMBER);
	return acks ? number : 0;
}

size_t liveness_msg_encode(struct liveness_msg *w, uint32_t node_id,
			   const struct qd_liveness_msg *message, uint64_t now_ms,
			   uint8_t bytes[LIVENESS_MSG_BYTES])
{
	qd_mask entries = 0;
	size_t size = HEADER_BYTES;

	w->node_id = node_id;
	w->number++;
	w->sent_ms[w->number % LIVENESS_MSG_KEPT] = now_ms;
	for (uint32_t id = 1; id <= QD_NODE_MAX; id++) {
		const uint64_t entry = entry_encode(w, message, id);

		if (!entry)
			continue;
		entries |= qd_bit(id);
		put64(bytes + size, entry);
		size += 8;
	}
	put32(bytes, MESSAGE_MAGIC);
	put32(bytes + 4, MESSAGE_VERSION << 16 | (message->disk_failed ? FLAG_DISK_FAILED : 0));
	put32(bytes + 8, node_id);
	put32(bytes + 12, w->ring.node_id);
	put64(bytes + 16, w->ring.seq);
	put64(bytes + 24, w->number);
	put64(bytes + 32, entries);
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

/* Return the entry for a node in a valid message, or 0 if there is none. */
static uint64_t entry_decode(const uint8_t *bytes, uint32_t id)
{
	qd_mask entries = get64(bytes + 32), node = qd_bit(id);

	if (!(entries & node))
		return 0;
	return get64(bytes + HEADER_BYTES +
		     8u * (size_t)__builtin_popcountll(entries & (node - 1)));
}

/* Record what a peer's message says about outage mode and about this node. */
static void entries_receive(struct liveness_msg *w, uint32_t from, const uint8_t *bytes)
{
	const uint64_t readiness = entry_decode(bytes, from),
		       entry = entry_decode(bytes, w->node_id);
	const bool consents = (entry & CONSENT) != 0;
	const uint64_t age = (w->number - entry) & CONSENT_NUMBER;
	const uint64_t answered_ms = sent_ms(w, consents ? w->number - age : entry);

	w->heard[from - 1].readiness = readiness <= QD_READINESS_READY
					       ? (enum qd_readiness)readiness
					       : QD_READINESS_UNSTATED;
	w->heard[from - 1].consented_ms = consents ? answered_ms : 0;
	if (!consents || (entry & CONSENT_ACKS))
		w->liveness_acked_ms = later(w->liveness_acked_ms, answered_ms);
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
	entries_receive(w, from, bytes);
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

static qd_mask members_with(const struct liveness_msg *w, qd_mask members,
			    enum qd_readiness readiness)
{
	qd_mask nodes = 0;

	for_each_node (id, members)
		nodes |= w->heard[id - 1].readiness == readiness ? qd_bit(id) : 0;
	return nodes;
}

static struct qd_consent consent_of(const struct liveness_msg *w, qd_mask members)
{
	const qd_mask others = members & ~qd_bit(w->node_id);
	uint64_t asked_ms = others ? UINT64_MAX : 0;

	for_each_node (id, others) {
		if (w->heard[id - 1].consented_ms < asked_ms)
			asked_ms = w->heard[id - 1].consented_ms;
	}
	return (struct qd_consent){ .nodes = asked_ms ? members : 0, .asked_ms = asked_ms };
}

void liveness_msg_export(const struct liveness_msg *w, uint64_t heard_since_ms,
			 struct qd_corosync *cs)
{
	cs->disk_failed = liveness_msg_disk_failed(w, cs->members);
	cs->heard = liveness_msg_heard(w, cs->members, heard_since_ms);
	cs->ready = members_with(w, cs->members, QD_READINESS_READY);
	cs->asking = members_with(w, cs->members, QD_READINESS_ASKS);
	cs->unready = members_with(w, cs->members, QD_READINESS_UNREADY) | cs->asking;
	cs->consent = consent_of(w, cs->members);
	cs->round_trip_sent_ms = w->round_trip_sent_ms;
	cs->liveness_acked_ms = w->liveness_acked_ms;
}
