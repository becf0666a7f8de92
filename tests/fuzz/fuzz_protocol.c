/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fuzzes the protocol's state machine. Two instances receive the same events and the same arbitrary
 * decoded blocks, but only `with_foreign` also sees blocks in the slots of nodes that are not in
 * the node list. Such nodes must have no influence, so both instances must act identically at every
 * step. Each action must also be valid in itself.
 */
#include "fuzz.h"

#include <stdlib.h>
#include <string.h>

#include "qd_protocol.h"

enum { INTERVAL_MS = 200, TKO = 8, LOCAL_ID = 3, STEPS_MAX = 600 };

struct instance {
	struct qd_state state;
	struct qd_slot slots[QD_NODE_MAX];
	struct qd_actions out;
};
static struct instance plain, with_foreign;
static struct qd_params params;
static struct qd_input in;

static void block_take(struct fuzz *f, uint32_t id)
{
	uint8_t bytes[512];
	struct qd_slot slot = { .result = QD_SLOT_CORRUPT };
	bool is_node = qd_has(params.nodes, id);
	uint8_t how = fuzz_u8(f), at, size;

	/* Start from the slot's current block and overwrite part of it. */
	if (qd_block_valid(&with_foreign.slots[id - 1].block))
		qd_block_encode(&with_foreign.slots[id - 1].block, bytes, sizeof(bytes));
	else
		memset(bytes, 0, sizeof(bytes));
	at = fuzz_u8(f);
	size = fuzz_u8(f) % 96;
	(void)fuzz_bytes(f, bytes + sizeof(struct qd_disk_envelope) + at, size);
	fuzz_seal_status(bytes, sizeof(bytes), how | FUZZ_SEAL | FUZZ_SEAL_MAGIC, id);
	if (qd_block_decode(bytes, sizeof(bytes), id, &slot.block) == QD_CORRUPT_NONE)
		slot.result = QD_SLOT_OK;
	if ((how & 0x10) && slot.result == QD_SLOT_OK) { /* a live peer in this partition */
		slot.block.has_ext = true;
		slot.block.ext.heartbeat_seq =
			with_foreign.slots[id - 1].block.ext.heartbeat_seq + 1;
		slot.block.ext.ring = in.cs.ring;
		slot.block.ext.members = in.cs.members;
	}
	if ((how & 0x20) && slot.result == QD_SLOT_OK)
		slot.block.state = how & 0x40 ? QD_STATE_MASTER : QD_STATE_RUN;
	if ((how & 0x80) && slot.result == QD_SLOT_OK) /* the incarnation has been evicted */
		slot.eviction = (struct qd_eviction_notice){
			.victim = id,
			.incarnation = slot.block.incarnation,
			.fenced = (at & 1) != 0,
			.fenced_seq = qd_block_heartbeat_seq(&slot.block),
		};
	with_foreign.slots[id - 1] = slot;
	if (is_node)
		plain.slots[id - 1] = slot;
}

/* ---- Comparing the two instances ---- */

static void check_block(const struct qd_action *a, const struct qd_action *b)
{
	uint8_t bytes[512], same[512];

	MUST(qd_has(params.nodes, a->node));
	MUST(qd_block_valid(&a->block));
	MUST((a->block.online & ~params.nodes) == 0 || a->node != LOCAL_ID);
	qd_block_encode(&a->block, bytes, sizeof(bytes));
	qd_block_encode(&b->block, same, sizeof(same));
	MUST_BE_DEFINED(bytes, sizeof(bytes));
	MUST(memcmp(bytes, same, sizeof(bytes)) == 0);
}

static void check_vote(const struct qd_action *a, const struct qd_action *b)
{
	MUST(a->vote.seq == b->vote.seq && a->vote.cast == b->vote.cast);
	MUST(a->vote.good_until_ms == b->vote.good_until_ms);
	if (!a->vote.cast)
		return;
	MUST(qd_ring_id_equal(a->vote.ring, in.cs.ring));
	MUST(qd_guard_granted(&plain.state.guard, in.now_ms) ||
	     qd_guard_outage_grant(&plain.state.guard, &params));
	MUST(!qd_outage_blockers(&plain.state));
}

static void check_logmsg(const struct qd_logmsg *a, const struct qd_logmsg *b)
{
	char text[300];

	MUST(a->id == b->id && a->node == b->node && a->a == b->a && a->b == b->b && a->c == b->c);
	MUST(qd_logmsg_format(a, NULL, text, sizeof(text)) < sizeof(text));
	MUST(fuzz_one_line(text));
}

static void check_action(const struct qd_action *a, const struct qd_action *b)
{
	MUST(a->type == b->type);
	switch (a->type) {
	case QD_ACT_LOG:
		check_logmsg(&a->logmsg, &b->logmsg);
		break;
	case QD_ACT_WRITE:
		check_block(a, b);
		break;
	case QD_ACT_VOTE:
		check_vote(a, b);
		break;
	case QD_ACT_KILL_PEER_COROSYNC:
	case QD_ACT_ASK_POWER:
	case QD_ACT_FENCE:
		MUST(a->node == b->node && a->node != LOCAL_ID && qd_has(params.nodes, a->node));
		break;
	case QD_ACT_END_WAIT:
		MUST(qd_ring_id_equal(a->end_wait.ring, b->end_wait.ring));
		MUST(!qd_has(a->end_wait.live, LOCAL_ID));
		break;
	case QD_ACT_SELF_FENCE:
		MUST(a->reason == b->reason);
		break;
	case QD_ACT_EXIT:
		MUST(a->status == b->status);
		break;
	case QD_ACT_UNREGISTER:
	case QD_ACT_KILL_LOCAL_COROSYNC:
	case QD_ACT_PET:
	case QD_ACT_SEND_LIVENESS:
		break;
	}
}

static void both_step(void)
{
	in.disk_slots = plain.state.params.nodes;
	in.slots = with_foreign.slots;
	qd_step(&with_foreign.state, &in, &with_foreign.out);
	in.slots = plain.slots;
	qd_step(&plain.state, &in, &plain.out);
	MUST(with_foreign.out.count <= QD_ACTIONS_MAX);
	MUST(with_foreign.out.count == plain.out.count);
	MUST(with_foreign.out.want_immediate_cycle == plain.out.want_immediate_cycle);
	for (uint32_t i = 0; i < plain.out.count; i++)
		check_action(&with_foreign.out.action[i], &plain.out.action[i]);
	MUST(with_foreign.state.master == plain.state.master);
	MUST(with_foreign.state.up == plain.state.up);
	MUST(with_foreign.state.wake_ms == plain.state.wake_ms);
	MUST(plain.state.wake_ms > in.now_ms); /* otherwise the daemon would spin */
	if (in.random == plain.state.self.incarnation)
		in.random++;
}

/* ---- Events ---- */

static void cycle(struct fuzz *f, uint8_t how)
{
	in.event = QD_INPUT_CYCLE;
	in.tick = !(how & 1);
	in.now_ms += in.tick ? INTERVAL_MS : 5;
	in.cycle_start_ms = in.now_ms;
	in.read = how & 2 ? (enum qd_io)(fuzz_u8(f) % 4) : QD_IO_OK;
	both_step();
	if (plain.state.finished)
		return;
	in.event = QD_INPUT_WRITTEN;
	in.write_start_ms = in.now_ms;
	in.wrote = how & 4 ? (enum qd_io)(fuzz_u8(f) % 3) : QD_IO_OK;
	if (plain.state.own.completed || plain.state.cycle.write_in_flight)
		both_step();
	plain.slots[LOCAL_ID - 1].block = with_foreign.slots[LOCAL_ID - 1].block =
		plain.state.own.block;
	plain.slots[LOCAL_ID - 1].result = with_foreign.slots[LOCAL_ID - 1].result = QD_SLOT_OK;
	in.cs.polled_seq = plain.state.guard.vote.seq;
	in.cs.polled_ring = in.cs.ring;
	in.cs.polled_cast = plain.state.guard.vote.cast;
	in.cs.polled_accepted = !(how & 8);
}

static void ring(struct fuzz *f)
{
	in.cs.members = (fuzz_u64(f) & params.nodes) | qd_bit(LOCAL_ID);
	in.cs.view = in.cs.members;
	in.cs.ring = (struct qd_ring_id){ qd_lowest(in.cs.members), in.cs.ring.seq + 1 };
	in.cs.quorate = fuzz_u8(f) & 1;
	in.cs.syncing = fuzz_u8(f) & 1;
	in.cs.disk_failed = fuzz_u8(f) & 1 ? in.cs.members & ~qd_bit(LOCAL_ID) : 0;
	in.cs.round_trip_sent_ms = in.cs.liveness_acked_ms = in.cs.disk_failed ? in.now_ms : 0;
	in.event = QD_INPUT_COROSYNC;
	both_step();
}

static void fenced(struct fuzz *f)
{
	const uint8_t how = fuzz_u8(f);

	in.event = QD_INPUT_FENCE_EVENT;
	in.fence = (struct qd_fence_event){ .kind = (enum qd_fence_event_kind)(how / 4 % 4),
					    .node = 1 + fuzz_u8(f) % QD_NODE_MAX,
					    .result = (enum qd_fence_result)(1 + how % 4),
					    .began_ms = in.score ? in.now_ms : 0 };
	in.fence.incarnation = plain.state.peer[in.fence.node - 1].evicted_incarnation;
	if (qd_peer_being_fenced(&plain.state.peer[in.fence.node - 1]))
		both_step();
}

static void step(struct fuzz *f)
{
	uint8_t event = fuzz_u8(f);

	switch (event & 7) {
	case 0:
	case 1:
		block_take(f, 1 + fuzz_u8(f) % QD_NODE_MAX);
		break;
	case 2:
		ring(f);
		break;
	case 3:
		fenced(f);
		break;
	case 4:
		in.now_ms += fuzz_u8(f) * 8u;
		in.probe.device_answered_id = plain.state.outage.probe_id;
		in.event = QD_INPUT_TIMER;
		both_step();
		break;
	case 5:
		in.score = fuzz_u8(f) & 1;
		in.event = event & 0x80 && event & 0x40 ? QD_INPUT_STOP : QD_INPUT_TIMER;
		both_step();
		break;
	default:
		cycle(f, event >> 4);
	}
}

static void begin(struct fuzz *f)
{
	const qd_mask nodes = fuzz_u64(f);

	params = (struct qd_params){
		.node_id = LOCAL_ID,
		.nodes = nodes | qd_bit(LOCAL_ID),
		.outage_mode = !qd_has(nodes, LOCAL_ID), /* that bit has no other use */
		.death_proofs = true,
		.fence_delay_ms = 1000,
		.votes = 1,
		.timings = { .interval_ms = INTERVAL_MS,
			     .tko = TKO,
			     .tko_up = 2,
			     .upgrade_wait = 2,
			     .master_wait = 3 },
		.token_ms = 3000,
		.consensus_ms = 3600,
		.device_timeout_ms = (TKO - 1) * INTERVAL_MS,
		.sync_timeout_ms = 3000,
		.eviction_timeout_ms = TKO * INTERVAL_MS,
		.score_stable_ms = 10 * INTERVAL_MS,
		.fencing = true,
		.reboot = true,
		.node_name = "n3",
	};
	params.node_count = (uint32_t)__builtin_popcountll(params.nodes);
	for (uint32_t i = 0; i < QD_NODE_MAX; i++)
		params.node_votes[i] = qd_has(params.nodes, i + 1);
	memset(&plain, 0, sizeof(plain));
	memset(&with_foreign, 0, sizeof(with_foreign));
	in = (struct qd_input){ .now_ms = 100000, .random = 0x2222, .score = 1, .score_max = 1 };
	in.cs = (struct qd_corosync){ .connected = true,
				      .registered = true,
				      .quorate = true,
				      .quorum = 2,
				      .ring = { 1, 1 },
				      .members = params.nodes,
				      .view = params.nodes };
	for (uint32_t id = 1; id <= QD_NODE_MAX; id++)
		plain.slots[id - 1].result = with_foreign.slots[id - 1].result = QD_SLOT_CORRUPT;
	qd_state_init(&plain.state, &params, 0x1111, in.now_ms);
	qd_state_init(&with_foreign.state, &params, 0x1111, in.now_ms);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct fuzz f = { data, size };

	begin(&f);
	for (unsigned i = 0; f.left && !plain.state.finished && i < STEPS_MAX; i++)
		step(&f);
	return 0;
}
