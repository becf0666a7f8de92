/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Fuzzes the engine and the protocol together, with arbitrary bytes in any slot, delayed and failed
 * I/O in any order, and arbitrary corosync states. In all cases the engine must act only on nodes
 * of this cluster, must cast the vote only with a recent heartbeat and the current ring ID, and
 * must not spin.
 *
 * The first byte of the input selects the configuration. The rest is a list of events, each of
 * which is one byte followed by that event's parameters.
 */
#include "fuzz.h"

#include <stdlib.h>
#include <string.h>

#include "qd_history.h"
#include "qd_engine.h"

enum { INTERVAL_MS = 200, TKO = 8, NODES = 5, SLOTS = 8, LOCAL_ID = 2, EVENTS_MAX = 2000 };

/* The simulated world outside the engine. */
static struct {
	uint8_t lun[(1 + SLOTS) * QD_SLOT_BYTES];
	uint64_t now_ms, random, alarm_ms;
	struct qd_corosync cs;
	uint32_t score;
	uint64_t vouched_ms; /* when a peer last acknowledged this node's liveness */
	bool read_out, ended;
	uint32_t write_out;		   /* bit n is set while a write to slot n is in flight */
	uint64_t heartbeat_seq[SLOTS + 1]; /* heartbeat sequence numbers of the simulated peers */
	struct {
		uint64_t seq;
		struct qd_ring_id ring;
		bool cast;
	} asked;
	bool task_runs[SLOTS + 1];
} w;
static struct qd_engine engine;
static struct qd_params params;

/* ---- Engine operations, which check each request ---- */

static bool is_node(uint32_t id)
{
	return qd_has(params.nodes, id);
}

static void op_clock(void *ctx, uint64_t *ret_now_ms, uint64_t *ret_wall_s)
{
	(void)ctx;
	*ret_now_ms = w.now_ms;
	*ret_wall_s = w.now_ms / 1000;
}

static uint64_t op_random(void *ctx)
{
	(void)ctx;
	return w.random++;
}

static void op_read(void *ctx, uint32_t slot_count)
{
	(void)ctx;
	MUST(slot_count <= SLOTS);
	MUST(!w.ended && !w.read_out && !w.write_out);
	w.read_out = true;
}

static void check_own(const struct qd_block *b)
{
	MUST((b->online & ~params.nodes) == 0);
	MUST((b->quorate_set & ~params.nodes) == 0);
	MUST(b->quorate_set == 0 ||
	     (b->state == QD_STATE_MASTER && qd_has(b->quorate_set, LOCAL_ID)));
	MUST(b->state != QD_STATE_EVICTED);
	MUST(b->has_ext);
	MUST((b->ext.notices & ~(params.nodes & ~qd_bit(LOCAL_ID))) == 0);
	MUST(b->message != QD_MSG_ACK || is_node(b->argument));
	MUST(b->ext.successor == 0 || is_node(b->ext.successor));
}

static void op_write(void *ctx, uint32_t slot, const void *bytes, size_t size, bool durable)
{
	struct qd_block b;

	(void)durable; /* this disk has no cache */
	(void)ctx;
	MUST(!w.ended && !w.read_out);
	MUST(is_node(slot));
	MUST(!(w.write_out & 1u << slot));
	MUST(size == (slot == LOCAL_ID ? QD_STATUS_BYTES : engine.sector_size));
	MUST_BE_DEFINED(bytes, size);
	MUST(qd_block_decode(bytes, size, slot, &b) == QD_CORRUPT_NONE);
	MUST(b.writer_id == LOCAL_ID);
	if (slot == LOCAL_ID) {
		check_own(&b);
		for_each_node (victim, b.ext.notices)
			MUST(qd_notice_decode(bytes, victim).victim == victim);
	} else {
		MUST(b.state == QD_STATE_EVICTED && !b.has_ext);
		MUST(!engine.state.peer[slot - 1].block.has_ext); /* the victim runs CMAN */
		MUST(engine.label_io == QD_IO_OK); /* never evict after a label mismatch */
		MUST(engine.state.role == QD_STATE_MASTER);
	}
	w.write_out |= 1u << slot;
	memcpy(w.lun + (size_t)slot * QD_SLOT_BYTES, bytes, size);
}

static void op_corosync(void *ctx, uint64_t now_ms, struct qd_corosync *ret_cs)
{
	(void)ctx, (void)now_ms;
	*ret_cs = w.cs;
}

static void op_vote(void *ctx, uint64_t seq, struct qd_ring_id ring, bool cast,
		    uint64_t good_until_ms)
{
	const struct qd_state *s = &engine.state;

	(void)ctx;
	MUST(!w.ended);
	MUST(seq > w.asked.seq);
	if (cast) {
		MUST(qd_ring_id_equal(ring, w.cs.ring));
		MUST(s->self.has_heartbeat);
		MUST(good_until_ms >= w.now_ms);
		MUST(good_until_ms <= s->self.completed_start_ms + (TKO - 1) * INTERVAL_MS);
		MUST(engine.label_io == QD_IO_OK);
		MUST(s->master && is_node(s->master));
		/* A node that has stepped down for a higher-ranked one may keep its vote. */
		MUST(s->role == QD_STATE_RUN || s->role == QD_STATE_MASTER ||
		     (s->role == QD_STATE_NONE && s->ranking.keeps_vote));
	}
	w.asked.seq = seq;
	w.asked.ring = ring;
	w.asked.cast = cast;
}

static void op_unregister(void *ctx)
{
	(void)ctx;
	w.cs.registered = false;
}

static void op_kill_local_corosync(void *ctx)
{
	(void)ctx;
	w.cs = (struct qd_corosync){ .process_exited = true };
}

static void op_kill_peer_corosync(void *ctx, uint32_t id)
{
	(void)ctx;
	MUST(!w.ended && is_node(id) && id != LOCAL_ID);
}

static void op_fence(void *ctx, uint32_t id, struct qd_fence_order order)
{
	(void)ctx;
	MUST(!w.ended && is_node(id) && id != LOCAL_ID);
	MUST(w.task_runs[id] == (order.task == QD_TASK_NONE));
	w.task_runs[id] = true;
}

static void op_score(void *ctx, uint32_t *ret_score, uint32_t *ret_max)
{
	(void)ctx;
	*ret_score = w.score;
	*ret_max = 1;
}

static void op_pet(void *ctx)
{
	(void)ctx;
	MUST(!w.ended && params.watchdog);
	/*
	 * The engine may pet the watchdog only if its heartbeat or a liveness ack is more recent
	 * than withdraw_timeout, or during a disk outage, when no peer can replace this node.
	 */
	MUST(qd_heartbeat_age_ms(&engine.state, w.now_ms) < (TKO - 1) * INTERVAL_MS ||
	     w.now_ms - w.vouched_ms < (TKO - 1) * INTERVAL_MS ||
	     engine.state.liveness.disk_outage);
}

static void op_send_liveness(void *ctx, struct qd_liveness_msg msg)
{
	(void)ctx, (void)msg;
	MUST(!w.ended);
}

static void op_self_fence(void *ctx, enum qd_self_fence reason)
{
	uint32_t offset, size;

	(void)ctx;
	MUST(!w.ended);
	MUST(qd_self_fence_text(reason)[0]);
	(void)qd_engine_final_record(&engine, reason, &offset, &size);
	MUST(offset + size == QD_SLOT_BYTES);
	w.ended = true;
}

static void op_exit(void *ctx, int status)
{
	(void)ctx;
	MUST(!w.ended && (status == 0 || status == QD_EXIT_DUPLICATE_ID));
	w.ended = true;
}

static void op_log_message(void *ctx, const struct qd_logmsg *msg)
{
	char text[300];

	(void)ctx;
	MUST(qd_logmsg_format(msg, NULL, text, sizeof(text)) < sizeof(text));
	MUST(text[0] && fuzz_one_line(text));
	MUST(qd_logmsg_level(msg) >= 0 && qd_logmsg_level(msg) <= 7);
}

static void op_alarm(void *ctx, uint64_t at_ms)
{
	(void)ctx;
	w.alarm_ms = at_ms;
}

static void op_publish(void *ctx, const struct qd_state *s, uint64_t now_ms, uint64_t wall_s)
{
	(void)ctx;
	(void)now_ms;
	(void)wall_s;
	MUST((s->up & ~params.nodes) == 0);
	MUST(s->master == 0 || is_node(s->master));
}

static const struct qd_engine_ops ops = {
	.clock = op_clock,
	.random = op_random,
	.read = op_read,
	.write = op_write,
	.corosync = op_corosync,
	.vote = op_vote,
	.unregister = op_unregister,
	.kill_local_corosync = op_kill_local_corosync,
	.kill_peer_corosync = op_kill_peer_corosync,
	.fence = op_fence,
	.score = op_score,
	.pet = op_pet,
	.send_liveness = op_send_liveness,
	.self_fence = op_self_fence,
	.exit = op_exit,
	.log_message = op_log_message,
	.alarm = op_alarm,
	.publish = op_publish,
};

/* ---- Events ---- */

static void membership_set(uint64_t seq, qd_mask members)
{
	members |= qd_bit(LOCAL_ID);
	w.cs.connected = w.cs.registered = true;
	w.cs.process_exited = false;
	w.cs.ring = (struct qd_ring_id){ qd_lowest(members), seq };
	w.cs.members = w.cs.view = members;
	w.cs.quorum = 3;
	w.cs.quorate = __builtin_popcountll(members) >= 3;
}

/* Put a valid eviction notice into the slot of `id`, and return the mask of its victim. The notice
 * names the victim's block as it was last read, or differs from it slightly. */
static qd_mask notice_put(struct fuzz *f, uint32_t id)
{
	const uint32_t victim = 1 + fuzz_u8(f) % SLOTS;
	const struct qd_block *b = &engine.slots[victim - 1].block;
	const uint8_t how = fuzz_u8(f);
	const struct qd_eviction_notice notice = {
		.victim = victim,
		.evictor = fuzz_u8(f),
		.incarnation = b->incarnation + (how & 1u),
		.fenced = (how & 2u) != 0,
		.fenced_seq = qd_block_heartbeat_seq(b) + (how >> 2 & 1u),
	};

	(void)qd_notice_encode(&notice, w.lun + (size_t)id * QD_SLOT_BYTES);
	return qd_bit(victim);
}

/*
 * Write a valid heartbeat with the current ring ID to a slot, which the fuzzer could hardly produce
 * by itself. The input selects the slot and the remaining fields.
 */
static void peer_writes_heartbeat(struct fuzz *f)
{
	uint32_t id = 1 + fuzz_u8(f) % SLOTS;
	uint8_t how = fuzz_u8(f);
	static const uint8_t states[] = { QD_STATE_RUN, QD_STATE_MASTER, QD_STATE_INIT,
					  QD_STATE_NONE };
	struct qd_block b = {
		.node_id = id,
		.writer_id = id,
		.state = (enum qd_node_state)states[how & 3],
		.incarnation = 0xA000u + id,
		.score = 1,
		.score_max = 1,
		.has_ext = !(how & 1 << 6),
		.message = (enum qd_message)(how >> 2 & 3),
		.wall_s = ++w.heartbeat_seq[id],
		.ext = { .heartbeat_seq = w.heartbeat_seq[id],
			 .interval_ms = INTERVAL_MS,
			 .tko = TKO,
			 .ring = w.cs.ring,
			 .members = w.cs.members },
	};

	if (how & 1 << 7) {
		b.argument = fuzz_u8(f);
		b.sequence = fuzz_u8(f);
		b.quorate_set = fuzz_u8(f);
		b.ext.flags = fuzz_u8(f) & QD_EXT_FLAGS_KNOWN;
		b.ext.view = fuzz_u8(f);
		b.incarnation += fuzz_u8(f);
	} else {
		b.quorate_set = b.state == QD_STATE_MASTER ? params.nodes : 0;
		b.argument = LOCAL_ID;
		b.sequence = engine.state.elect.bid_sequence;
	}
	if (how & 1 << 7 && how & 1 << 5)
		b.ext.notices = notice_put(f, id);
	qd_block_encode(&b, w.lun + (size_t)id * QD_SLOT_BYTES, QD_HISTORY_OFFSET);
}

/* Overwrite part of a slot or of the label with input bytes, and optionally seal the result. */
static void slot_patch(struct fuzz *f)
{
	uint32_t id = fuzz_u8(f) % (SLOTS + 1);
	unsigned how = fuzz_u8(f);
	uint8_t *slot = w.lun + (size_t)id * QD_SLOT_BYTES;
	size_t at = fuzz_u8(f) * 2u, size = fuzz_u8(f) % 64;

	(void)fuzz_bytes(f, slot + at, size);
	if (id)
		fuzz_seal_status(slot, QD_SLOT_BYTES, how, id);
	else
		fuzz_seal_label(slot, QD_SLOT_BYTES, how);
}

static void label_restore(void)
{
	qd_label_encode(&engine.label, w.lun, QD_SLOT_BYTES);
}

static void read_ends(uint8_t how)
{
	if (!w.read_out)
		return;
	w.read_out = false;
	if (how == 0)
		qd_engine_read_done(&engine, QD_IO_ERROR, NULL, 100);
	else
		qd_engine_read_done(&engine, QD_IO_OK, w.lun, 100);
}

static void writes_end(uint8_t how)
{
	for (uint32_t id = 1; id <= SLOTS && !w.ended; id++) {
		if (!(w.write_out & 1u << id))
			continue;
		w.write_out &= ~(1u << id);
		qd_engine_write_done(&engine, id, how == 0 ? QD_IO_ERROR : QD_IO_OK, 100);
	}
}

static void vote_is_answered(bool accepted)
{
	w.cs.polled_seq = w.asked.seq;
	w.cs.polled_ring = w.asked.ring;
	w.cs.polled_cast = w.asked.cast;
	w.cs.polled_accepted = accepted && qd_ring_id_equal(w.asked.ring, w.cs.ring);
	w.cs.polled_quorate = w.cs.quorate;
}

/* Run a complete successful cycle as one event, so that short inputs can reach later states. */
static void cycle_passes(struct fuzz *f)
{
	w.now_ms += INTERVAL_MS;
	for (unsigned n = fuzz_u8(f) % 4; n > 0; n--)
		peer_writes_heartbeat(f);
	qd_engine_tick(&engine, 0);
	read_ends(1);
	writes_end(1);
	vote_is_answered(true);
}

/* Fire the alarm while it is due. The engine must not keep setting an alarm that is already due. */
static void alarm_fires(void)
{
	for (unsigned i = 0; w.alarm_ms <= w.now_ms; i++) {
		MUST(i < 4);
		w.alarm_ms = UINT64_MAX;
		qd_engine_alarm(&engine);
		if (w.ended)
			return;
	}
}

static void corosync_changes(struct fuzz *f)
{
	uint8_t how = fuzz_u8(f);

	w.cs.stalled = how & 1;
	w.cs.syncing = how & 2;
	w.cs.quorate = how & 4;
	w.cs.stale_cast = how & 8;
	w.cs.vote_in_flight = how & 16;
	w.cs.cast_in_flight = how & 32;
	w.cs.disk_failed = how & 128 ? w.cs.members & ~qd_bit(LOCAL_ID) : 0;
	w.cs.round_trip_sent_ms = w.cs.liveness_acked_ms = w.cs.disk_failed ? w.now_ms : 0;
	if (w.cs.liveness_acked_ms)
		w.vouched_ms = w.now_ms;
	if (how & 64)
		w.cs.connected = !w.cs.connected;
	qd_engine_corosync_changed(&engine);
}

static void task_ends(uint8_t how)
{
	const struct qd_fence_event event = { .kind = QD_FENCE_TASK_ENDED,
					      .node = 1 + how % NODES,
					      .result = (enum qd_fence_result)(1 + how / 16 % 3) };

	if (!w.task_runs[event.node])
		return;
	w.task_runs[event.node] = false;
	qd_engine_fence_event(&engine, event);
}

static void event_happens(struct fuzz *f)
{
	uint8_t event = fuzz_u8(f);

	switch (event % 16) {
	case 0:
	case 1:
	case 2:
		cycle_passes(f);
		break;
	case 3:
		peer_writes_heartbeat(f);
		break;
	case 4:
		slot_patch(f);
		break;
	case 5:
		w.now_ms += fuzz_u8(f) * 10u;
		break;
	case 6:
		qd_engine_tick(&engine, fuzz_u8(f) % 4);
		break;
	case 7:
		read_ends(fuzz_u8(f) % 4);
		break;
	case 8:
		writes_end(fuzz_u8(f) % 4);
		break;
	case 9:
		vote_is_answered(fuzz_u8(f) & 1);
		break;
	case 10:
		membership_set(w.cs.ring.seq + 1, fuzz_u8(f) & params.nodes);
		qd_engine_corosync_changed(&engine);
		break;
	case 11:
		corosync_changes(f);
		break;
	case 12:
		task_ends(fuzz_u8(f));
		break;
	case 13:
		w.score = fuzz_u8(f) & 1;
		break;
	case 14:
		label_restore();
		break;
	default:
		qd_engine_stop(&engine);
		break;
	}
	if (!w.ended)
		alarm_fires();
}

static void world_begin(uint8_t flags)
{
	static const struct qd_label label = { .name = "alpha",
					       .sector_size = 512,
					       .has_ext = true,
					       .capacity = QD_NODE_MAX_CMAN,
					       .uuid = { 1 } };

	memset(&w, 0, sizeof(w));
	w.now_ms = 100000;
	w.random = 0x1111;
	w.alarm_ms = UINT64_MAX;
	w.score = 1;
	params = (struct qd_params){
		.node_id = LOCAL_ID,
		.nodes = (1 << NODES) - 1,
		.node_count = NODES,
		.node_votes = { 1, 1, 1, 1, 1 },
		.votes = NODES - 1,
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
		.reboot = flags & 1,
		.allow_kill = flags & 2,
		.self_fence_on_timeout = flags & (4 | 32),
		.watchdog = flags & 32,
		.fencing = !(flags & 64),
		.node_name = "n2",
	};
	membership_set(1, params.nodes);
	qd_engine_init(&engine, &ops, &params, &label, 512, SLOTS);
	label_restore();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct fuzz f = { data, size };

	world_begin(fuzz_u8(&f));
	for (unsigned i = 0; f.left && !w.ended && i < EVENTS_MAX; i++)
		event_happens(&f);
	return 0;
}
