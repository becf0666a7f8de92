/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fuzzes the liveness messages, which the daemons exchange in a CPG group to which any root process
 * on any node can send. Three daemons send valid messages. An intruder, usually node 4, sends both
 * garbage and well-formed messages. The intruder must never be mistaken for one of the daemons, and
 * must not affect which of them are considered to have lost the quorum disk.
 */
#include "fuzz.h"

#include <stdlib.h>
#include <string.h>

#include "io/corosync/liveness_msg.h"

enum { NODES = 3, INTRUDER = 4, STEPS_MAX = 500 };

/* Each daemon's state exists twice. Only `attacked` receives the intruder's messages. */
static struct liveness_msg baseline[NODES + 1], attacked[NODES + 1];
static bool reported_disk_failed[NODES + 1]; /* the daemon's last message reported a failed disk */
static uint64_t now_ms, seq;

static void deliver_to_all(uint32_t from, const uint8_t *bytes, size_t size)
{
	for (uint32_t id = 1; id <= NODES; id++) {
		MUST(liveness_msg_receive(&baseline[id], from, bytes, size, 0));
		MUST(liveness_msg_receive(&attacked[id], from, bytes, size, 0));
	}
}

static void daemon_sends(uint32_t id, bool dead, qd_mask acked)
{
	const struct qd_liveness_msg msg = { .disk_failed = dead, .acked = acked & ~qd_bit(id) };
	uint8_t bytes[LIVENESS_MSG_BYTES], same[LIVENESS_MSG_BYTES], *exact;
	size_t size = liveness_msg_encode(&baseline[id], id, &msg, now_ms, bytes);

	MUST(size <= sizeof(bytes));
	(void)liveness_msg_encode(&attacked[id], id, &msg, now_ms, same);
	MUST_BE_DEFINED(bytes, size);
	exact = malloc(size);
	MUST(exact);
	memcpy(exact, bytes, size);
	reported_disk_failed[id] = dead;
	deliver_to_all(id, exact, size);
	free(exact);
}

/* Send either garbage, or a valid message with the current ring ID and some bytes changed. */
static void intruder_sends(struct fuzz *f)
{
	static struct liveness_msg intruder;
	uint8_t bytes[LIVENESS_MSG_BYTES];
	uint8_t how = fuzz_u8(f), from = how & 1 ? INTRUDER : fuzz_u8(f);
	size_t size, at;

	if (how & 2) {
		const struct qd_liveness_msg msg = { .disk_failed = how & 8,
						     .acked = how & 32 ? 7 : 0 };

		intruder.ring = baseline[1].ring;
		for (uint32_t id = 1; id <= NODES; id++)
			intruder.heard[id - 1].number =
				baseline[id].number + (how & 4 ? fuzz_u8(f) : 0);
		size = liveness_msg_encode(&intruder, INTRUDER, &msg, now_ms, bytes);
		at = fuzz_u8(f) % size;
		if (how & 16)
			(void)fuzz_bytes(f, bytes + at, fuzz_u8(f) % (size - at + 1));
	} else {
		size = fuzz_bytes(f, bytes, fuzz_u8(f));
	}
	for (uint32_t id = 1; id <= NODES; id++) {
		struct liveness_msg before = attacked[id];
		bool taken;

		if (from >= 1 && from <= NODES)
			continue; /* corosync does not let a sender forge its node ID */
		taken = liveness_msg_receive(&attacked[id], from, bytes, size, 0);
		MUST(!taken || (from >= 1 && from <= QD_NODE_MAX));
		MUST(taken || memcmp(&before, &attacked[id], sizeof(before)) == 0);
	}
}

static void check(uint32_t local_id)
{
	const qd_mask members = (1 << NODES) - 1;
	qd_mask dead = liveness_msg_disk_failed(&baseline[local_id], members);

	MUST(liveness_msg_disk_failed(&attacked[local_id], members) == dead);
	MUST(attacked[local_id].round_trip_sent_ms == baseline[local_id].round_trip_sent_ms);
	MUST((dead & ~members) == 0 && !qd_has(dead, local_id));
	MUST(baseline[local_id].round_trip_sent_ms <= now_ms);
	/* A peer cannot acknowledge a message that has not been delivered. */
	MUST(baseline[local_id].liveness_acked_ms <= baseline[local_id].round_trip_sent_ms);
	MUST(attacked[local_id].liveness_acked_ms <= now_ms);
	for (uint32_t id = 1; id <= NODES; id++)
		MUST(!qd_has(dead, id) || reported_disk_failed[id]);
	MUST((liveness_msg_disk_failed(&attacked[local_id], qd_bit(INTRUDER)) &
	      ~qd_bit(INTRUDER)) == 0);
}

static void membership_changes(void)
{
	seq++;
	for (uint32_t id = 1; id <= NODES; id++) {
		liveness_msg_new_membership(&baseline[id], (struct qd_ring_id){ 1, seq });
		liveness_msg_new_membership(&attacked[id], (struct qd_ring_id){ 1, seq });
		reported_disk_failed[id] = false;
	}
}

static void step(struct fuzz *f)
{
	uint8_t event = fuzz_u8(f);

	switch (event & 3) {
	case 0:
		daemon_sends(1 + (event >> 2) % NODES, event & 0x80, fuzz_u8(f) % 8);
		break;
	case 1:
		intruder_sends(f);
		break;
	case 2:
		now_ms += event >> 2;
		break;
	default:
		if (event & 0x80)
			membership_changes();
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

		liveness_msg_begin(&baseline[id], random);
		liveness_msg_begin(&attacked[id], random);
	}
	membership_changes();
	for (unsigned i = 0; f.left && i < STEPS_MAX; i++)
		step(&f);
	return 0;
}
