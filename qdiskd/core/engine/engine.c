/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The engine's main logic: it runs the cycles, feeds input to the protocol and carries out the
 * resulting actions. It decides when an I/O may start, when an I/O is late, and when an immediate
 * cycle runs. All decisions about nodes are left to the protocol. include/qd_engine.h documents the
 * interface and the order of a cycle.
 */
#include <string.h>

#include "internal.h"

/* The number of immediate cycles after each tick that may run without the usual pause. */
#define IMMEDIATE_CYCLES_WITHOUT_PAUSE 5u

/* The least time from the start of any other I/O to the start of a poll. */
#define POLL_PAUSE_MS 20u

static void engine_cycle_start(struct qd_engine *e, bool tick);

/* Fill in the part of the protocol's input that is common to all input types. */
static void engine_input(struct qd_engine *e, enum qd_input_type event, struct qd_input *ret_in)
{
	const struct qd_engine_ops *p = e->ops;

	*ret_in = (struct qd_input){
		.event = event,
		.random = e->next_incarnation,
		.cycle_start_ms = e->cycle_start_ms,
		.write_start_ms = e->write_start_ms,
		.read = QD_IO_LATE,
		.wrote = QD_IO_LATE,
		.slots = e->slots,
		.disk_slots = e->extent.complete ? qd_nodes_up_to(e->extent.slot_count) : 0,
		.probe = e->probe,
		.params = &e->state.params,
		.fencing = e->fencing,
	};
	p->clock(p->ctx, &ret_in->now_ms, &ret_in->wall_s);
	p->corosync(p->ctx, ret_in->now_ms, &ret_in->cs);
	p->score(p->ctx, &ret_in->score, &ret_in->score_max);
}

/* ---- Actions ---- */

static void engine_write(struct qd_engine *e, uint32_t slot, const struct qd_block *block,
			 uint64_t now_ms)
{
	const struct qd_engine_ops *p = e->ops;
	bool own_slot = slot == e->state.params.node_id;
	const uint8_t *bytes;
	bool durable;

	assert(e->phase != QD_PHASE_READING);
	assert(slot >= 1);
	assert(slot <= e->slot_count);
	assert(qd_block_valid(block));
	bytes = engine_encode(e, slot, block);
	durable = engine_write_begin(e, slot, block);
	e->phase = QD_PHASE_WRITING;
	if (e->writes_in_flight++ == 0)
		e->writes.since_ms = now_ms;
	if (own_slot)
		e->write_start_ms = now_ms;
	p->write(p->ctx, slot, bytes, own_slot ? QD_STATUS_BYTES : e->sector_size, durable);
}

static void engine_perform(struct qd_engine *e, const struct qd_action *a, uint64_t now_ms)
{
	const struct qd_engine_ops *p = e->ops;

	switch (a->type) {
	case QD_ACT_LOG:
		p->log_message(p->ctx, &a->logmsg);
		break;
	case QD_ACT_WRITE:
		engine_write(e, a->node, &a->block, now_ms);
		break;
	case QD_ACT_VOTE:
		e->cast_ms = a->vote.cast ? now_ms : 0;
		p->vote(p->ctx, a->vote.seq, a->vote.ring, a->vote.cast, a->vote.good_until_ms);
		break;
	case QD_ACT_UNREGISTER:
		p->unregister(p->ctx);
		break;
	case QD_ACT_KILL_LOCAL_COROSYNC:
		p->kill_local_corosync(p->ctx);
		break;
	case QD_ACT_KILL_PEER_COROSYNC:
		p->kill_peer_corosync(p->ctx, a->node);
		break;
	case QD_ACT_ASK_POWER:
		p->ask_power(p->ctx, a->node);
		break;
	case QD_ACT_END_WAIT:
		p->end_wait(p->ctx, a->end_wait.ring, a->end_wait.live);
		break;
	case QD_ACT_FENCE:
		p->fence(p->ctx, a->node, a->fence);
		break;
	case QD_ACT_PET:
		p->pet(p->ctx);
		break;
	case QD_ACT_SEND_LIVENESS:
		p->send_liveness(p->ctx, a->liveness);
		break;
	case QD_ACT_SELF_FENCE:
		e->ended = true;
		p->self_fence(p->ctx, a->reason);
		break;
	case QD_ACT_EXIT:
		e->ended = true;
		p->exit(p->ctx, a->status);
		break;
	}
}

/* Return when the next poll is due, or UINT64_MAX. After a failed read, only a cycle tries again. */
static uint64_t poll_due_ms(const struct qd_engine *e, uint64_t now_ms)
{
	if (e->phase != QD_PHASE_IDLE || e->immediate_wanted || e->read_io != QD_IO_OK ||
	    !qd_polls_for_notice(&e->state, now_ms))
		return UINT64_MAX;
	return e->cycle_start_ms + POLL_PAUSE_MS;
}

/* Set the alarm for the protocol's next deadline, immediate cycle or poll, whichever is earliest.
 * A pending alarm for an earlier time is left alone, because one unnecessary wakeup every tko - 1
 * cycles is cheaper than moving the alarm in every cycle. */
static void engine_arm(struct qd_engine *e, uint64_t now_ms)
{
	uint64_t at = e->state.wake_ms;

	if (e->immediate_wanted && e->phase == QD_PHASE_IDLE && e->immediate_at_ms < at)
		at = e->immediate_at_ms;
	if (poll_due_ms(e, now_ms) < at)
		at = poll_due_ms(e, now_ms);
	if (at == UINT64_MAX || (e->alarm_ms <= at && e->alarm_ms > now_ms))
		return;
	e->alarm_ms = at;
	e->ops->alarm(e->ops->ctx, at);
}

/* Return the minimum time from the start of one cycle to the start of an immediate cycle. The first
 * few follow almost at once, because peers record a new ring ID within a few milliseconds. */
static uint64_t immediate_pause_ms(const struct qd_engine *e)
{
	return e->immediate_count < IMMEDIATE_CYCLES_WITHOUT_PAUSE
		       ? 1
		       : e->state.params.timings.interval_ms / QD_IMMEDIATE_CYCLES_PER_TICK;
}

/* Schedule an immediate cycle if the last step calls for one. A new ring ID needs one at once,
 * regardless of which type of input revealed it. */
static void engine_schedule_immediate(struct qd_engine *e, bool new_ring, uint64_t now_ms)
{
	if (e->immediate_count >= QD_IMMEDIATE_CYCLES_PER_TICK)
		return;
	if (new_ring) {
		e->immediate_wanted = true;
		e->immediate_at_ms = now_ms;
	} else if (e->out.want_immediate_cycle && !e->immediate_wanted) {
		e->immediate_wanted = true;
		e->immediate_at_ms = e->cycle_start_ms + immediate_pause_ms(e);
		if (e->immediate_at_ms < now_ms)
			e->immediate_at_ms = now_ms;
	}
}

/* Run one step of the protocol, carry out its actions, and set the alarm. */
static void engine_step(struct qd_engine *e, const struct qd_input *in)
{
	struct qd_ring_id ring;

	if (e->ended)
		return;
	assert(!e->stepping);
	e->stepping = true;
	ring = e->state.cs.ring;
	if (e->ops->step)
		e->ops->step(e->ops->ctx, &e->state, in, &e->out);
	else
		qd_step(&e->state, in, &e->out);
	if (e->guard_memory) {
		const struct qd_memory memory = qd_memory(&e->state);

		*e->guard_memory = memory.guard;
		*e->startup_memory = memory.startup;
	}
	if (e->state.self.incarnation == e->next_incarnation)
		e->next_incarnation = e->ops->random(e->ops->ctx);
	for (uint32_t i = 0; i < e->out.count && !e->ended; i++)
		engine_perform(e, &e->out.action[i], in->now_ms);
	engine_schedule_immediate(e, !qd_ring_id_equal(ring, e->state.cs.ring), in->now_ms);
	e->stepping = false;
	if (!e->ended)
		engine_arm(e, in->now_ms);
}

static void engine_event(struct qd_engine *e, enum qd_input_type event)
{
	struct qd_input in;

	engine_input(e, event, &in);
	engine_step(e, &in);
}

/* ---- Half cycles, which carry the notice of a fencing ---- */

/* Let the protocol write without a read. That ends like the write of a cycle. */
static void engine_notice_write(struct qd_engine *e, uint64_t now_ms)
{
	engine_event(e, QD_INPUT_NOTICE);
	if (e->phase == QD_PHASE_IDLE)
		return;
	e->cycle_start_ms = now_ms;
	e->write_io = QD_IO_LATE;
	e->tick = false;
}

/* Read without a write. That counts neither as a cycle nor for a tick. */
static void engine_poll_start(struct qd_engine *e, uint64_t now_ms)
{
	e->phase = QD_PHASE_READING;
	e->polls = true;
	e->reads.since_ms = e->cycle_start_ms = now_ms;
	e->read_io = QD_IO_LATE;
	e->extent.slot_count = qd_highest(e->state.params.nodes);
	e->extent.complete = false;
	e->ops->read(e->ops->ctx, e->extent.slot_count);
}

/* ---- The cycle ---- */

/* Start the I/O that is due between two ticks. Set the alarm in any case, because the protocol's
 * deadlines must be met even if that I/O hangs. */
static void engine_run_immediate(struct qd_engine *e, uint64_t now_ms)
{
	if (e->ended)
		return;
	if (e->phase == QD_PHASE_IDLE && qd_notice_is_due(&e->state))
		engine_notice_write(e, now_ms);
	if (e->ended)
		return;
	if (e->immediate_wanted && e->phase == QD_PHASE_IDLE && e->immediate_at_ms <= now_ms)
		engine_cycle_start(e, /* tick */ false);
	if (poll_due_ms(e, now_ms) <= now_ms)
		engine_poll_start(e, now_ms);
	engine_arm(e, now_ms);
}

/* Record and publish the state, after a cycle has ended or has been found to be late. */
static void engine_publish(struct qd_engine *e, uint64_t now_ms, uint64_t wall_s)
{
	engine_watch_vote(e, now_ms);
	engine_history_record(e, now_ms, wall_s, /* self_fence */ 0);
	e->ops->publish(e->ops->ctx, &e->state, now_ms, wall_s);
}

/* End a cycle whose I/O has all completed: publish the state, and start the next I/O if any is waiting.
 * A notice goes before a tick. */
static void engine_cycle_end(struct qd_engine *e)
{
	uint64_t now_ms, wall_s;

	e->phase = QD_PHASE_IDLE;
	if (e->ended)
		return;
	e->ops->clock(e->ops->ctx, &now_ms, &wall_s);
	if (!e->polls) {
		engine_watch_end(e, &e->writes, e->write_io == QD_IO_OK, now_ms);
		engine_publish(e, now_ms, wall_s);
	}
	e->polls = false;
	if (e->tick_pending && e->phase == QD_PHASE_IDLE && qd_notice_is_due(&e->state))
		engine_notice_write(e, now_ms);
	if (e->tick_pending && e->phase == QD_PHASE_IDLE && !e->ended) {
		e->tick_pending = false;
		engine_cycle_start(e, /* tick */ true);
		return;
	}
	engine_run_immediate(e, now_ms);
}

static void engine_cycle_start(struct qd_engine *e, bool tick)
{
	uint64_t wall_s;

	assert(e->phase == QD_PHASE_IDLE);
	assert(e->writes_in_flight == 0);
	e->ops->clock(e->ops->ctx, &e->cycle_start_ms, &wall_s);
	e->phase = QD_PHASE_READING;
	e->reads.since_ms = e->cycle_start_ms;
	e->read_io = e->write_io = QD_IO_LATE;
	e->tick = tick;
	e->immediate_wanted = false;
	e->cycles++;
	if (tick) {
		e->immediate_count = 0;
	} else {
		e->immediate_count++;
		e->immediate_cycles++;
	}
	e->ops->read(e->ops->ctx, engine_extent_choose(e));
}

void qd_engine_tick(struct qd_engine *e, uint32_t missed)
{
	struct qd_input in;

	if (e->ended)
		return;
	e->late_ticks += missed;
	e->ticks_missed += missed;
	e->ticks_uncounted++;
	if (e->phase == QD_PHASE_IDLE) {
		engine_cycle_start(e, /* tick */ true);
		return;
	}
	engine_input(e, QD_INPUT_CYCLE, &in);
	engine_watch_tick(e, in.now_ms);
	if (!e->tick_pending &&
	    in.now_ms - e->cycle_start_ms < e->state.params.timings.interval_ms) {
		/* The running cycle is not late yet. This tick gets its cycle directly
		 * afterwards. */
		e->tick_pending = true;
		return;
	}
	e->tick_pending = false;
	/* The running cycle is late. The next one follows it directly, because waiting for a tick
	 * would make the next heartbeat later still. */
	e->tick = false;
	e->immediate_count = 0;
	e->immediate_wanted = true;
	e->immediate_at_ms = in.now_ms;
	e->late_ticks++;
	in.tick = true;
	engine_step(e, &in);
	if (!e->ended)
		engine_publish(e, in.now_ms, in.wall_s);
}

/* Decide whether the read that has just completed stands for a tick, and tell the protocol.
 *
 * The read of a punctual cycle that began at a tick always does. A tick that found the disk busy
 * gets no cycle of its own, so it passes to the next read that completes at least one interval after
 * the previous tick's. Failure detection and elections therefore advance at any latency, and the
 * cycles that follow a hang in quick succession do not shorten a wait.
 *
 * A read may take over several ticks. The additional ones count only as far as the previous tick's
 * read had as many, because a single hang says nothing about the peers, which may have shared it.
 * On a slow disk, the number varies by one from read to read, and that must not delay the timeouts. */
static void engine_count_ticks(struct qd_engine *e, struct qd_input *in)
{
	const uint32_t due = e->ticks_uncounted - e->tick_pending;
	const uint32_t limit = e->extra_ticks + (e->state.cycle.slow_ms ? 1 : 0);

	if (due == 0)
		return;
	if (!e->tick && in->now_ms - e->tick_read_ms < e->state.params.timings.interval_ms)
		return;
	in->tick = true;
	in->extra_ticks = due - 1 < limit ? due - 1 : limit;
	e->extra_ticks = due - 1;
	e->ticks_uncounted -= due;
	e->tick_read_ms = in->now_ms;
}

void qd_engine_read_done(struct qd_engine *e, enum qd_io io, const uint8_t *bytes,
			 uint32_t latency_us)
{
	bool completed = io == QD_IO_OK;
	struct qd_input in;

	if (e->ended)
		return;
	assert(e->phase == QD_PHASE_READING);
	e->read_us = latency_us;
	e->phase = QD_PHASE_WRITING; /* the step below may start writes */
	if (!e->polls)
		engine_extent_learn(e, io);
	if (io == QD_IO_OK)
		io = engine_decode(e, bytes);
	e->read_io = io;
	e->read_bytes = bytes;
	engine_input(e, e->polls ? QD_INPUT_POLL : QD_INPUT_CYCLE, &in);
	engine_watch_end(e, &e->reads, completed, in.now_ms);
	if (completed)
		engine_watch_latency(e, &e->reads, latency_us);
	in.read = io;
	if (!e->polls)
		engine_count_ticks(e, &in);
	engine_step(e, &in);
	e->read_bytes = NULL;
	if (e->writes_in_flight == 0)
		engine_cycle_end(e);
}

void qd_engine_write_done(struct qd_engine *e, uint32_t slot, enum qd_io io, uint32_t latency_us)
{
	struct qd_input in;

	if (e->ended)
		return;
	assert(e->writes_in_flight > 0);
	e->writes_in_flight--;
	if (slot == e->state.params.node_id) {
		e->write_io = io;
		e->last_write.succeeded = io == QD_IO_OK;
		e->write_us = latency_us;
		e->write_us_sum += latency_us;
		e->write_count++;
		if (io == QD_IO_OK)
			engine_watch_latency(e, &e->writes, latency_us);
		engine_input(e, QD_INPUT_WRITTEN, &in);
		in.wrote = io;
		engine_step(e, &in);
	}
	if (e->writes_in_flight == 0)
		engine_cycle_end(e);
}

/* ---- Other input ---- */

void qd_engine_alarm(struct qd_engine *e)
{
	uint64_t now_ms, wall_s;

	if (e->ended)
		return;
	e->alarm_ms = UINT64_MAX;
	e->ops->clock(e->ops->ctx, &now_ms, &wall_s);
	if (e->state.wake_ms <= now_ms)
		engine_event(e, QD_INPUT_TIMER);
	engine_run_immediate(e, now_ms);
}

void qd_engine_corosync_changed(struct qd_engine *e)
{
	uint64_t now_ms, wall_s;

	if (e->ended)
		return;
	engine_event(e, QD_INPUT_COROSYNC);
	e->ops->clock(e->ops->ctx, &now_ms, &wall_s);
	engine_run_immediate(e, now_ms);
}

void qd_engine_fence_event(struct qd_engine *e, struct qd_fence_event event)
{
	struct qd_input in;

	engine_input(e, QD_INPUT_FENCE_EVENT, &in);
	in.fence = event;
	engine_step(e, &in);
	if (!e->ended && qd_notice_is_due(&e->state)) {
		e->state.wake_ms = in.now_ms;
		engine_arm(e, in.now_ms);
	}
}

void qd_engine_heard(struct qd_engine *e, const struct qd_fence_news *news)
{
	uint64_t now_ms, wall_s;

	if (e->ended)
		return;
	qd_hear_of_fencing(&e->state, news);
	e->ops->clock(e->ops->ctx, &now_ms, &wall_s);
	e->state.wake_ms = now_ms;
	engine_arm(e, now_ms);
}

void qd_engine_distrust(struct qd_engine *e, uint32_t node_id, bool distrusted)
{
	qd_distrust(&e->state, node_id, distrusted);
}

void qd_engine_power_reported(struct qd_engine *e, struct qd_power_report report)
{
	struct qd_input in;

	engine_input(e, QD_INPUT_POWER, &in);
	in.power = report;
	engine_step(e, &in);
}

void qd_engine_probed(struct qd_engine *e, struct qd_probe probe)
{
	e->probe = probe;
}

void qd_engine_set_fencing(struct qd_engine *e, struct qd_fencing_input fencing)
{
	e->fencing = fencing;
}

enum qd_fence_status qd_engine_fence_request(struct qd_engine *e, uint32_t node_id,
					     uint64_t requested_ms)
{
	uint64_t now_ms, wall_s;

	e->ops->clock(e->ops->ctx, &now_ms, &wall_s);
	return qd_fence_request(&e->state, node_id, requested_ms, now_ms);
}

void qd_engine_maintenance(struct qd_engine *e, uint32_t seconds)
{
	struct qd_input in;

	engine_input(e, QD_INPUT_MAINTENANCE, &in);
	in.maintenance_s = seconds;
	engine_step(e, &in);
}

void qd_engine_accept_outdated(struct qd_engine *e)
{
	engine_event(e, QD_INPUT_ACCEPT_OUTDATED);
}

void qd_engine_reconfig(struct qd_engine *e, const struct qd_params *params)
{
	struct qd_input in;

	engine_input(e, QD_INPUT_RECONFIG, &in);
	in.params = params;
	engine_step(e, &in);
}

bool qd_engine_idle(const struct qd_engine *e)
{
	return e->phase == QD_PHASE_IDLE;
}

void qd_engine_set_restart_request(struct qd_engine *e, const struct qd_restart_request *request)
{
	e->restart_request = request ? *request : (struct qd_restart_request){ 0 };
}

void qd_engine_stop(struct qd_engine *e)
{
	engine_event(e, QD_INPUT_STOP);
}

void qd_engine_init(struct qd_engine *e, const struct qd_engine_ops *ops,
		    const struct qd_params *params, const struct qd_label *label,
		    uint32_t sector_size, uint32_t slot_count)
{
	uint64_t now_ms, wall_s;

	assert(slot_count >= qd_highest(params->nodes));
	assert(slot_count <= QD_NODE_MAX);
	memset(e, 0, sizeof(*e));
	e->ops = ops;
	e->label = *label;
	e->label_io = QD_IO_LATE; /* forces the first read to decode the label */
	e->sector_size = sector_size;
	e->slot_size = qd_slot_size(sector_size);
	e->slot_count = slot_count;
	e->alarm_ms = UINT64_MAX;
	e->next_incarnation = ops->random(ops->ctx);
	ops->clock(ops->ctx, &now_ms, &wall_s);
	qd_state_init(&e->state, params, e->next_incarnation, now_ms);
	engine_history_begin(e, wall_s);
	e->next_incarnation = ops->random(ops->ctx);
}

void qd_engine_set_booted(struct qd_engine *e, bool booted, uint64_t first_start_ms)
{
	e->state.booted = booted;
	e->state.first_start_ms = first_start_ms;
}

void qd_engine_set_memory(struct qd_engine *e, _Atomic uint64_t *guard, _Atomic uint64_t *startup)
{
	e->guard_memory = guard;
	e->startup_memory = startup;
	qd_recall(&e->state, (struct qd_memory){ .guard = *guard, .startup = *startup });
}

void qd_engine_set_diskless_start(struct qd_engine *e)
{
	qd_guard_set_diskless_start(&e->state.guard);
}

void qd_engine_set_past_ring(struct qd_engine *e, struct qd_ring_id ring)
{
	qd_guard_set_past_ring(&e->state.guard, ring);
}
