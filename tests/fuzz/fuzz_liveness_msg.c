/*
 * Fuzzes the liveness messages, which the daemons exchange in a CPG group to which any root process
 * on any node can send. Three daemons send valid messages. An intruder, usually node 4, sends both
 * garbage and well-formed messages. The intruder must never be mistaken for one of the daemons, and
 * must not affect which of them are considered to have lost the quorum disk.
 */
#include "fuzz.h"

#include <stdlib.h>
#include <string.h>

#include "corosync/liveness_msg.h"

enum { NODES = 3, STRANGER = 4, STEPS_MAX = 500 };

/* Each daemon's state exists twice. Only `attacked` receives the intruder's messages. */
static struct ring_words calm[NODES + 1], troubled[NODES + 1];
static bool says_dead[NODES + 1]; /* the daemon's last message reported a failed disk */
static uint64_t now_ms, seq;

static void heard_by_all(uint32_t from, const uint8_t *bytes, size_t size)
{
	for (uint32_t id = 1; id <= NODES; id++) {
		MUST(ring_words_take(&calm[id], from, bytes, size, 0));
		MUST(ring_words_take(&troubled[id], from, bytes, size, 0));
	}
}

static void daemon_speaks(uint32_t id, bool dead, qd_mask vouch)
{
	const struct qd_words words = { .lun_dead = dead, .vouch = vouch & ~qd_bit(id) };
	uint8_t bytes[RING_WORDS_BYTES], same[RING_WORDS_BYTES], *exact;
	size_t size = ring_words_put(&calm[id], id, &words, now_ms, bytes);

	MUST(size <= sizeof(bytes));
	(void)ring_words_put(&troubled[id], id, &words, now_ms, same);
	MUST_BE_DEFINED(bytes, size);
	exact = malloc(size);
	MUST(exact);
	memcpy(exact, bytes, size);
	says_dead[id] = dead;
	heard_by_all(id, exact, size);
	free(exact);
}

/* Send either garbage, or a valid message with the current ring ID and some bytes changed. */
static void stranger_speaks(struct fuzz *f)
{
	static struct ring_words his;
	uint8_t bytes[RING_WORDS_BYTES];
	uint8_t how = fuzz_u8(f), from = how & 1 ? STRANGER : fuzz_u8(f);
	size_t size, at;

	if (how & 2) {
		const struct qd_words words = { .lun_dead = how & 8, .vouch = how & 32 ? 7 : 0 };

		his.ring = calm[1].ring;
		for (uint32_t id = 1; id <= NODES; id++)
			his.heard[id - 1].number = calm[id].number + (how & 4 ? fuzz_u8(f) : 0);
		size = ring_words_put(&his, STRANGER, &words, now_ms, bytes);
		at = fuzz_u8(f) % size;
		if (how & 16)
			(void)fuzz_bytes(f, bytes + at, fuzz_u8(f) % (size - at + 1));
	} else {
		size = fuzz_bytes(f, bytes, fuzz_u8(f));
	}
	for (uint32_t id = 1; id <= NODES; id++) {
		struct ring_words before = troubled[id];
		bool taken;

		if (from >= 1 && from <= NODES)
			continue; /* corosync does not let a sender forge its node ID */
		taken = ring_words_take(&troubled[id], from, bytes, size, 0);
		MUST(!taken || (from >= 1 && from <= QD_NODE_MAX));
		MUST(taken || memcmp(&before, &troubled[id], sizeof(before)) == 0);
	}
}

static void check(uint32_t me)
{
	const qd_mask members = (1 << NODES) - 1;
	qd_mask dead = ring_words_dead(&calm[me], members);

	MUST(ring_words_dead(&troubled[me], members) == dead);
	MUST(troubled[me].carried_ms == calm[me].carried_ms);
	MUST((dead & ~members) == 0 && !qd_has(dead, me));
	MUST(calm[me].carried_ms <= now_ms);
	/* A peer cannot acknowledge a message that has not been delivered. */
	MUST(calm[me].vouched_ms <= calm[me].carried_ms);
	MUST(troubled[me].vouched_ms <= now_ms);
	for (uint32_t id = 1; id <= NODES; id++)
		MUST(!qd_has(dead, id) || says_dead[id]);
	MUST((ring_words_dead(&troubled[me], qd_bit(STRANGER)) & ~qd_bit(STRANGER)) == 0);
}

static void ring_changes(void)
{
	seq++;
	for (uint32_t id = 1; id <= NODES; id++) {
		ring_words_ring(&calm[id], (struct qd_ring){ 1, seq });
		ring_words_ring(&troubled[id], (struct qd_ring){ 1, seq });
		says_dead[id] = false;
	}
}

static void step(struct fuzz *f)
{
	uint8_t event = fuzz_u8(f);

	switch (event & 3) {
	case 0:
		daemon_speaks(1 + (event >> 2) % NODES, event & 0x80, fuzz_u8(f) % 8);
		break;
	case 1:
		stranger_speaks(f);
		break;
	case 2:
		now_ms += event >> 2;
		break;
	default:
		if (event & 0x80)
			ring_changes();
		for (uint32_t id = 1; id <= NODES; id++)
			check(id);
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct fuzz f = { data, size };

	now_ms = 1000;
	seq = 0;
	for (uint32_t id = 1; id <= NODES; id++) {
		uint64_t random = fuzz_u64(&f);

		ring_words_begin(&calm[id], random);
		ring_words_begin(&troubled[id], random);
	}
	ring_changes();
	for (unsigned i = 0; f.left && i < STEPS_MAX; i++)
		step(&f);
	return 0;
}
