/*
 * Encode, decode and track liveness messages. See liveness_msg.h.
 *
 * The wire format is big-endian:
 *
 *   Offset  Type   Content
 *        0  u32    magic
 *        4  u16    version
 *        6  u16    flags: 1 if the sender's quorum disk has failed; 2 if the sender makes an outage
 *                  promise to the nodes that it acknowledges
 *        8  u32    sender's node ID
 *       12  u32    ring ID: node ID
 *       16  u64    ring ID: sequence number
 *       24  u64    message number
 *       32  u64    mask of the nodes whose liveness the sender acknowledges
 *       40  u64[]  for each of those nodes, by ascending ID, the last message number received
 *
 * In version 1, the mask listed all nodes from which a message was received, and acknowledged none.
 */
#include "liveness_msg.h"

#include <endian.h>
#include <string.h>

#define WORD_MAGIC     0x51444C57u /* "QDLW" */
#define WORD_VERSION   2u
#define WORD_VERSION_1 1u
#define WORD_DEAD      1u
#define WORD_PROMISE   2u
#define WORD_HEAD      40u

void ring_words_begin(struct ring_words *w, uint64_t random)
{
	memset(w, 0, sizeof(*w));
	w->number = random >> 1; /* leave room, so that the number never overflows */
}

void ring_words_ring(struct ring_words *w, struct qd_ring ring)
{
	w->ring = ring;
	w->out = w->carried_ms = w->vouched_ms = 0;
	memset(w->heard, 0, sizeof(w->heard));
}

void ring_words_gone(struct ring_words *w, uint32_t node_id)
{
	if (qd_bit(node_id))
		memset(&w->heard[node_id - 1], 0, sizeof(w->heard[0]));
}

void ring_words_sent(struct ring_words *w)
{
	w->out = w->number;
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

size_t ring_words_put(struct ring_words *w, uint32_t node_id, const struct qd_words *words, uint64_t now_ms,
		      uint8_t bytes[RING_WORDS_BYTES])
{
	qd_mask vouch = 0;
	size_t size = WORD_HEAD;

	w->node_id = node_id;
	w->number++;
	w->sent_ms[w->number % RING_WORDS_KEPT] = now_ms;
	for (uint32_t id = 1; id <= QD_NODE_MAX; id++) {
		if (!qd_has(words->vouch, id) || !w->heard[id - 1].number)
			continue;
		vouch |= qd_bit(id);
		put64(bytes + size, w->heard[id - 1].number);
		size += 8;
	}
	put32(bytes, WORD_MAGIC);
	put32(bytes + 4, WORD_VERSION << 16 | (words->lun_dead ? WORD_DEAD : 0) | (words->promise ? WORD_PROMISE : 0));
	put32(bytes + 8, node_id);
	put32(bytes + 12, w->ring.node_id);
	put64(bytes + 16, w->ring.seq);
	put64(bytes + 24, w->number);
	put64(bytes + 32, vouch);
	return size;
}

/* ---- Receiving ---- */

static uint32_t version(const uint8_t *bytes)
{
	return get32(bytes + 4) >> 16;
}

static bool sound(const struct ring_words *w, uint32_t from, const uint8_t *bytes, size_t size)
{
	const struct qd_ring ring = { .node_id = size < WORD_HEAD ? 0 : get32(bytes + 12),
				      .seq = size < WORD_HEAD ? 0 : get64(bytes + 16) };

	return size >= WORD_HEAD && get32(bytes) == WORD_MAGIC && qd_bit(from) &&
	       (version(bytes) == WORD_VERSION || version(bytes) == WORD_VERSION_1) &&
	       !(get32(bytes + 4) & 0xFFFFu & ~(WORD_DEAD | WORD_PROMISE)) && get32(bytes + 8) == from && ring.seq &&
	       qd_ring_equal(ring, w->ring) && get64(bytes + 24) != 0 &&
	       size == WORD_HEAD + 8u * (size_t)__builtin_popcountll(get64(bytes + 32));
}

/* Return when this node sent the message with this number, or 0 if it is unknown or too old. */
static uint64_t sent_ms(const struct ring_words *w, uint64_t number)
{
	if (number > w->number || w->number - number >= RING_WORDS_KEPT)
		return 0;
	return w->sent_ms[number % RING_WORDS_KEPT];
}

static uint64_t later(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

/* Return the number of this node's message that `bytes` acknowledges, or 0 if there is none. */
static uint64_t vouched(const struct ring_words *w, const uint8_t *bytes)
{
	qd_mask vouch = get64(bytes + 32), me = qd_bit(w->node_id);

	if (!(vouch & me) || version(bytes) == WORD_VERSION_1)
		return 0;
	return get64(bytes + WORD_HEAD + 8u * (size_t)__builtin_popcountll(vouch & (me - 1)));
}

bool ring_words_take(struct ring_words *w, uint32_t from, const void *data, size_t size, uint64_t now_ms)
{
	const uint8_t *bytes = data;
	bool dead;

	if (!sound(w, from, bytes, size))
		return false;
	if (from == w->node_id) {
		if (get64(bytes + 24) == w->out)
			w->out = 0;
		w->carried_ms = later(w->carried_ms, sent_ms(w, get64(bytes + 24)));
		return true;
	}
	dead = get32(bytes + 4) & WORD_DEAD;
	w->heard[from - 1].well_ms = dead ? 0 : now_ms;
	w->heard[from - 1].number = get64(bytes + 24);
	w->heard[from - 1].dead = dead;
	w->heard[from - 1].promised_ms = get32(bytes + 4) & WORD_PROMISE ? sent_ms(w, vouched(w, bytes)) : 0;
	w->vouched_ms = later(w->vouched_ms, sent_ms(w, vouched(w, bytes)));
	return true;
}

qd_mask ring_words_dead(const struct ring_words *w, qd_mask members)
{
	qd_mask dead = 0;

	for_each_node(id, members) {
		if (w->heard[id - 1].dead)
			dead |= qd_bit(id);
	}
	return dead;
}

qd_mask ring_words_well(const struct ring_words *w, qd_mask members, uint64_t since_ms)
{
	qd_mask well = 0;

	for_each_node(id, members) {
		if (w->heard[id - 1].well_ms > since_ms)
			well |= qd_bit(id);
	}
	return well;
}

void ring_words_show(const struct ring_words *w, uint64_t well_since_ms, struct qd_corosync *cs)
{
	cs->lun_dead = ring_words_dead(w, cs->members);
	cs->lun_well = ring_words_well(w, cs->members, well_since_ms);
	cs->carried_ms = w->carried_ms;
	cs->vouched_ms = w->vouched_ms;
	cs->promised = cs->promised_ms = 0;
	for_each_node(id, cs->lun_dead) {
		uint64_t at_ms = w->heard[id - 1].promised_ms;

		if (at_ms && (!cs->promised || at_ms < cs->promised_ms))
			cs->promised_ms = at_ms;
		cs->promised |= at_ms ? qd_bit(id) : 0;
	}
}
