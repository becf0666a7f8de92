/* SPDX-License-Identifier: BSD-3-Clause */
/* The simulated environment for the engine's unit tests. See engine_fixture.h. */
#include "engine_fixture.h"

#if __has_include(<valgrind/memcheck.h>)
#include <valgrind/memcheck.h>
#else
#define VALGRIND_CHECK_MEM_IS_DEFINED(bytes, size) ((void)(bytes), (void)(size), 0)
#endif

struct engine_world w;
struct qd_engine engine;
struct qd_label label;
uint64_t peer_heartbeat_seq = 100;

static void record_call(char what)
{
	size_t used = strlen(w.order);

	if (used + 1 < sizeof(w.order))
		w.order[used] = what;
}

/* ---- Engine operations ---- */

static void op_clock(void *ctx, uint64_t *ret_now_ms, uint64_t *ret_wall_s)
{
	(void)ctx;
	*ret_now_ms = w.now;
	*ret_wall_s = w.now / 1000;
}

static uint64_t op_random(void *ctx)
{
	(void)ctx;
	return w.random++;
}

static void op_read(void *ctx, uint32_t slot_count)
{
	(void)ctx;
	w.slots_in_read = slot_count;
	assert_false(w.read_in_flight);
	assert_int_equal(w.writes_in_flight, 0);
	w.read_in_flight = true;
	w.read_ms[w.reads++ % 4096] = w.now;
	record_call('R');
}

static void op_write(void *ctx, uint32_t slot, const void *bytes, size_t size, bool durable)
{
	struct qd_block block;

	(void)ctx;
	assert_false(w.read_in_flight);
	is_between(slot, 1, QD_NODE_MAX);
	assert_int_equal(w.write_in_flight[slot], 0);
	assert_int_equal(VALGRIND_CHECK_MEM_IS_DEFINED(bytes, size), 0); /* needs valgrind */
	assert_int_equal(qd_block_decode(bytes, size, slot, &block), QD_CORRUPT_NONE);
	assert_int_equal(block.writer_id, ME);
	/* slot-ownership */
	assert_true(slot == ME || (block.state == QD_STATE_EVICTED && !block.has_ext));
	w.write_in_flight[slot]++;
	w.writes_in_flight++;
	w.durable_writes[slot] += durable;
	w.write_size[slot] = size;
	w.write.slot = slot;
	w.write.size = size;
	memcpy(w.write.bytes, bytes, size);
	memcpy(w.disk + (size_t)slot * SLOT, bytes, size);
	if (slot == ME)
		w.writes++;
	else
		w.evictions++;
	record_call('W');
}

static void op_corosync(void *ctx, uint64_t now_ms, struct qd_corosync *ret_cs)
{
	(void)ctx;
	(void)now_ms;
	*ret_cs = w.cs;
}

static void op_vote(void *ctx, uint64_t seq, struct qd_ring_id ring, bool cast,
		    uint64_t good_until_ms)
{
	(void)ctx;
	assert_true(cast ? good_until_ms >= w.now : good_until_ms == 0);
	w.votes[cast]++;
	record_call('V');
	if (w.votes_unanswered)
		return;
	w.cs.polled_seq = seq;
	w.cs.polled_ring = ring;
	w.cs.polled_cast = cast;
	w.cs.polled_accepted = qd_ring_id_equal(ring, w.cs.ring);
}

static void op_unregister(void *ctx)
{
	(void)ctx;
	w.unregisters++;
	w.cs.registered = false;
}

static void op_kill_peer_corosync(void *ctx, uint32_t node_id)
{
	(void)ctx;
	assert_int_not_equal(node_id, ME);
	w.kills++;
}

static void op_kill_local_corosync(void *ctx)
{
	(void)ctx;
	w.cs = (struct qd_corosync){ .process_exited = true };
}

static void op_fence(void *ctx, uint32_t node_id, struct qd_fence_order order)
{
	(void)ctx;
	(void)order;
	assert_int_not_equal(node_id, ME);
	w.fences++;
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
	w.pets++;
	record_call('P');
}

static void op_send_liveness(void *ctx, struct qd_liveness_msg msg)
{
	(void)ctx;
	w.reports_disk_failed = msg.disk_failed;
	w.liveness_msgs++;
}

static void op_self_fence(void *ctx, enum qd_self_fence reason)
{
	(void)ctx;
	assert_int_equal(w.self_fence, -1);
	assert_int_equal(w.exit, -1);
	w.self_fence = (int)reason;
	w.final_record.bytes = qd_engine_final_record(&engine, reason, &w.final_record.offset,
						      &w.final_record.size);
}

static void op_exit(void *ctx, int status)
{
	(void)ctx;
	assert_int_equal(w.self_fence, -1);
	assert_int_equal(w.exit, -1);
	w.exit = status;
}

static void op_log_message(void *ctx, const struct qd_logmsg *msg)
{
	char text[300];

	(void)ctx;
	is_between(msg->id, 0, QD_LOGMSG_COUNT - 1);
	assert_true(qd_logmsg_format(msg, NULL, text, sizeof(text)) > 0);
	w.logged[msg->id]++;
}

static void op_alarm(void *ctx, uint64_t at_ms)
{
	(void)ctx;
	w.alarm_ms = at_ms;
	w.alarms++;
}

static void op_publish(void *ctx, const struct qd_state *state, uint64_t now_ms, uint64_t wall_s)
{
	(void)now_ms;
	(void)wall_s;
	(void)ctx;
	assert_ptr_equal(state, &engine.state);
	w.publishes++;
	record_call('p');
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

/* ---- Driving the simulation ---- */

void slot_put(uint32_t id, const struct qd_block *block)
{
	qd_block_encode(block, w.disk + (size_t)id * SLOT, 512);
}

void notice_put(uint32_t writer, uint32_t victim)
{
	uint8_t *slot = w.disk + (size_t)writer * SLOT;
	struct qd_block block;

	assert_int_equal(qd_block_decode(w.disk + (size_t)victim * SLOT, SLOT, victim, &block),
			 QD_CORRUPT_NONE);
	(void)qd_notice_encode(&(struct qd_eviction_notice){ .victim = victim,
							     .evictor = writer,
							     .incarnation = block.incarnation },
			       slot);
	assert_int_equal(qd_block_decode(slot, SLOT, writer, &block), QD_CORRUPT_NONE);
	block.ext.notices |= qd_bit(victim);
	slot_put(writer, &block);
}

struct qd_block peer_block(uint32_t id, enum qd_node_state state, uint64_t heartbeat_seq)
{
	return (struct qd_block){ .node_id = id,
				  .writer_id = id,
				  .state = state,
				  .has_ext = true,
				  .incarnation = PEER_INCARNATION(id),
				  .quorate_set = state == QD_STATE_MASTER ? 7 : 0,
				  .ext = { .heartbeat_seq = heartbeat_seq,
					   .interval_ms = INTERVAL,
					   .tko = TKO,
					   .ring = w.cs.ring,
					   .members = w.cs.members } };
}

void ring(uint64_t seq, qd_mask members)
{
	w.cs.ring = (struct qd_ring_id){ qd_lowest(members), seq };
	w.cs.members = w.cs.view = members;
}

void world(uint32_t nodes, uint32_t sector_size)
{
	struct qd_params p = params_of(ME, nodes);

	p.watchdog = p.self_fence_on_timeout = true;
	memset(&w, 0, sizeof(w));
	w.now = 1000000;
	w.random = 1000;
	w.score = 1;
	w.self_fence = w.exit = -1;
	w.alarm_ms = UINT64_MAX;
	w.cs = (struct qd_corosync){
		.connected = true, .registered = true, .quorate = true, .quorum = nodes
	};
	ring(1, p.nodes);
	label = (struct qd_label){ .created_s = 5,
				   .name = "lun",
				   .host = "h",
				   .has_ext = true,
				   .sector_size = sector_size,
				   .capacity = 64,
				   .uuid = { 1, 2, 3 } };
	qd_label_encode(&label, w.disk, 512);
	for (uint32_t id = 1; id <= nodes; id++) {
		struct qd_block b = peer_block(id, QD_STATE_NONE, 1);

		slot_put(id, &b);
	}
	qd_engine_init(&engine, &ops, &p, &label, sector_size, nodes);
}

void three(void)
{
	world(3, 512);
}

void read_ends(enum qd_io io)
{
	assert_true(w.read_in_flight);
	w.read_in_flight = false;
	qd_engine_read_done(&engine, io, io == QD_IO_OK ? w.disk : NULL, 300);
}

void writes_end(enum qd_io io)
{
	for (uint32_t slot = 1; slot <= QD_NODE_MAX; slot++) {
		if (w.write_in_flight[slot] == 0)
			continue;
		w.write_in_flight[slot] = 0;
		w.writes_in_flight--;
		qd_engine_write_done(&engine, slot, io, 400);
	}
}

void tick(void)
{
	w.now += INTERVAL - w.now % INTERVAL;
	qd_engine_tick(&engine, 0);
}

void cycle(void)
{
	tick();
	for (unsigned i = 0; i < 8 && (w.read_in_flight || w.writes_in_flight); i++) {
		w.now += 2;
		if (w.read_in_flight)
			read_ends(QD_IO_OK);
		else
			writes_end(QD_IO_OK);
	}
}

void until_the_next_tick(void)
{
	for (w.now++; w.now % INTERVAL; w.now++) {
		if (w.read_in_flight)
			read_ends(QD_IO_OK);
		else if (w.writes_in_flight)
			writes_end(QD_IO_OK);
		if (w.alarm_ms <= w.now) {
			w.alarm_ms = UINT64_MAX;
			qd_engine_alarm(&engine);
		}
	}
	w.now--;
}

void storm(void)
{
	qd_engine_corosync_changed(&engine);
	qd_engine_alarm(&engine);
	qd_engine_tick(&engine, 0);
	ring(w.cs.ring.seq + 1, 7);
	qd_engine_corosync_changed(&engine);
	w.now += INTERVAL;
	qd_engine_tick(&engine, 0);
	qd_engine_alarm(&engine);
	qd_engine_fence_event(&engine,
			      (struct qd_fence_event){ .kind = QD_FENCE_CONFIRMED, .node = 3 });
	qd_engine_reconfig(&engine, &engine.state.params);
	qd_engine_stop(&engine);
}

void follow(unsigned cycles)
{
	for (unsigned i = 0; i < cycles; i++) {
		struct qd_block one = peer_block(1, QD_STATE_MASTER, ++peer_heartbeat_seq);
		struct qd_block three_ = peer_block(3, QD_STATE_RUN, peer_heartbeat_seq);

		slot_put(1, &one);
		slot_put(3, &three_);
		cycle();
	}
}

void following(void)
{
	three();
	follow(TKO + 5);
	assert_int_equal(engine.state.vote.state, QD_VOTE_CAST);
	w.reads = w.writes = w.publishes = w.alarms = w.votes[0] = w.votes[1] = w.pets = 0;
	engine.immediate_cycles = engine.late_ticks = 0;
	memset(w.order, 0, sizeof(w.order));
}
