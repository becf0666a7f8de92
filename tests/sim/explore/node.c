/* SPDX-License-Identifier: BSD-3-Clause */
/* A model of the machines and their daemons, and the operations that it provides to the engines. */
#include "explore.h"

bool xp_awake(const struct xp_node *n)
{
	return n->running && !n->paused && !n->frozen;
}

/* ---- Engine operations ---- */

static struct xp_node *node_of(void *ctx)
{
	struct xp_ops_ctx *ops_ctx = ctx;

	return &ops_ctx->run->w.node[ops_ctx->index];
}

static struct xp_run *run_of(void *ctx)
{
	return ((struct xp_ops_ctx *)ctx)->run;
}

static uint32_t index_of(void *ctx)
{
	return ((struct xp_ops_ctx *)ctx)->index;
}

static void op_clock(void *ctx, uint64_t *ret_now_ms, uint64_t *ret_wall_s)
{
	*ret_now_ms = run_of(ctx)->w.now;
	*ret_wall_s = 1; /* the wall clock affects no decision */
}

/* Return an unused incarnation number. xp_canon() renumbers incarnations afterwards. */
static uint64_t op_random(void *ctx)
{
	return ++run_of(ctx)->w.random;
}

static void op_read(void *ctx, uint32_t slot_count)
{
	struct xp_node *n = node_of(ctx);

	(void)slot_count; /* the engine decodes only the slots that it has asked for */
	if (n->read_in_flight)
		xp_fail(run_of(ctx), "bounded-work: a second read is submitted while one is out");
	n->read_in_flight = true;
	if (n->hangs_late)
		xp_read_capture(run_of(ctx), index_of(ctx));
}

static void op_write(void *ctx, uint32_t slot, const void *bytes, size_t size, bool durable)
{
	struct xp_run *r = run_of(ctx);
	struct xp_node *n = node_of(ctx);
	const uint32_t i = index_of(ctx);

	(void)durable; /* this disk has no cache */
	(void)size;
	for_each_node (victim, r->engine[i].state.own.block.ext.notices) {
		const struct qd_eviction_notice notice = qd_notice_decode(bytes, victim);

		n->writing[victim - 1] =
			(struct xp_notice){ notice.incarnation, notice.fenced_seq };
	}
	xp_check_write(r, i, slot, bytes);
	if (n->write_in_flight)
		xp_fail(r, "bounded-work: two writes to its own slot are in flight");
	n->write_in_flight = true;
	if (n->hangs_late)
		xp_own_write_land(r, i);
}

static void op_corosync(void *ctx, uint64_t now_ms, struct qd_corosync *ret_cs)
{
	(void)now_ms;
	*ret_cs = node_of(ctx)->cs;
}

static void op_vote(void *ctx, uint64_t seq, struct qd_ring_id ring, bool cast,
		    uint64_t good_until_ms)
{
	struct xp_run *r = run_of(ctx);
	struct xp_node *n = node_of(ctx);

	n->call =
		(struct xp_call){ .pending = true,
				  .cast = cast,
				  .seq = seq,
				  .ring = ring,
				  .good_until_ms = good_until_ms,
				  .incarnation = r->engine[index_of(ctx)].state.self.incarnation };
	n->outage_cast = cast && r->engine[index_of(ctx)].state.vote.reason == QD_REASON_OUTAGE;
	if (!r->hold_call)
		xp_cs_vote(r, index_of(ctx));
}

static void op_unregister(void *ctx)
{
	xp_unregister(run_of(ctx), index_of(ctx));
	node_of(ctx)->cs.registered = false;
	node_of(ctx)->notify = true;
}

static void op_kill_local_corosync(void *ctx)
{
	xp_trace(run_of(ctx), "        node %u ends its corosync", xp_id(index_of(ctx)));
	xp_power_off(run_of(ctx), index_of(ctx));
}

static void op_kill_peer_corosync(void *ctx, uint32_t node_id)
{
	(void)ctx;
	(void)node_id;
	assert(false); /* allow_kill is off, because safety must not depend on it */
}

static void op_fence(void *ctx, uint32_t node_id, uint64_t incarnation)
{
	(void)incarnation;
	node_of(ctx)->fences |= (uint8_t)qd_bit(node_id);
}

/* Finish the node's pending fencing operation with the lowest target ID. */
void xp_fence(struct xp_run *r, uint32_t i, bool works)
{
	uint32_t id = qd_lowest(r->w.node[i].fences);

	r->w.node[i].fences &= (uint8_t)~qd_bit(id);
	if (works)
		xp_power_off(r, id - 1);
	qd_engine_fenced(&r->engine[i], id, r->engine[i].state.peer[id - 1].block.incarnation,
			 works ? QD_FENCE_SUCCESS : QD_FENCE_UNDEFINED);
}

/* Nothing is sent, because xp_cs_receive_liveness() reads the message from the engine's state. */
static void op_send_liveness(void *ctx, struct qd_liveness_msg msg)
{
	(void)ctx, (void)msg;
}

static void op_score(void *ctx, uint32_t *ret_score, uint32_t *ret_max)
{
	(void)ctx;
	*ret_score = *ret_max = 1;
}

static uint32_t op_pet(void *ctx)
{
	xp_check_pet(run_of(ctx), index_of(ctx));
	return (uint32_t)qd_heartbeat_timeout_ms(&run_of(ctx)->params[index_of(ctx)].timings);
}

static void op_self_fence(void *ctx, enum qd_self_fence reason)
{
	xp_trace(run_of(ctx), "        node %u resets itself: %s", xp_id(index_of(ctx)),
		 qd_self_fence_text(reason));
	xp_power_off(run_of(ctx), index_of(ctx));
}

static void op_exit(void *ctx, int status)
{
	struct xp_run *r = run_of(ctx);
	uint32_t i = index_of(ctx);

	xp_trace(r, "        the daemon of node %u ends with status %d", xp_id(i), status);
	if (qd_guard_vote_outlives_daemon(&r->engine[i].state.guard, &r->engine[i].state.params)) {
		xp_power_off(r, i);
		return;
	}
	xp_unregister(r, i);
	xp_daemon_gone(r, i);
	r->w.node[i].stopped = true;
}

static void op_log(void *ctx, const struct qd_logmsg *msg)
{
	xp_trace_logmsg(run_of(ctx), index_of(ctx), msg);
}

/* No timer is needed, because event.c reads the alarm time from the engine. */
static void op_alarm(void *ctx, uint64_t at_ms)
{
	(void)ctx;
	(void)at_ms;
}

static void op_publish(void *ctx, const struct qd_state *state, uint64_t now_ms, uint64_t wall_s)
{
	(void)now_ms;
	(void)wall_s;
	(void)state;
	if (run_of(ctx)->engine[index_of(ctx)].immediate_count > QD_IMMEDIATE_CYCLES_PER_TICK)
		xp_fail(run_of(ctx), "bounded-work: more express cycles than a tick may have");
}

/* ---- Machines and daemons ---- */

void xp_daemon_start(struct xp_run *r, uint32_t i, uint64_t first_tick)
{
	struct xp_node *n = &r->w.node[i];
	struct qd_label label;

	if (qd_label_decode(r->image, XP_SECTOR, &label) != QD_CORRUPT_NONE)
		xp_fail(r, "encoding-round-trip: the label does not decode");
	n->running = true;
	n->paused = n->stopped = n->lag = n->unregistered = false;
	n->stall_reset_at = 0;
	n->completed_start = 0;
	n->tick_due = first_tick;
	qd_engine_init(&r->engine[i], &r->ops[i], &r->params[i], &label, XP_SECTOR, r->setup.nodes);
	xp_cs_connect(r, i);
}

void xp_boot(struct xp_run *r, uint32_t i, uint64_t first_tick)
{
	r->w.node[i].on = true;
	xp_corosync_start(r, i);
	xp_daemon_start(r, i, first_tick);
}

/* Clean up after the daemon process has ended, for whatever reason. */
void xp_daemon_gone(struct xp_run *r, uint32_t i)
{
	struct xp_node *n = &r->w.node[i];

	xp_orphan(r, i);
	n->running = n->paused = n->lag = n->notify = n->stopped = false;
	n->hangs = n->hangs_late = false;
	n->fences = 0;
	n->tick_due = n->stall_reset_at = n->completed_start = 0;
	memset(&n->call, 0, sizeof(n->call));
	xp_cs_disconnect(r, i);
}

void xp_power_off(struct xp_run *r, uint32_t i)
{
	struct xp_node *n = &r->w.node[i];

	if (n->running)
		xp_daemon_gone(r, i);
	n->on = n->frozen = n->stopped = false;
	n->stall_reset_at = 0;
	memset(&n->co, 0, sizeof(n->co));
}

/* Stall the daemon, or pause the whole machine. I/O that is in flight still takes effect. */
void xp_stall(struct xp_run *r, uint32_t i, bool machine)
{
	struct xp_node *n = &r->w.node[i];

	if (machine)
		n->frozen = true;
	else
		n->paused = true;
	if (r->setup.stall_reset)
		n->stall_reset_at = r->w.now + qd_vote_lifetime_ms(&r->params[i]);
	if (n->read_in_flight && !n->read_captured && !n->hangs)
		xp_read_capture(r, i);
	if (n->write_in_flight && !n->hangs)
		xp_own_write_land(r, i);
	for (uint32_t k = 0; k < r->w.writes; k++) {
		if (r->w.write[k].node == i && !n->hangs)
			xp_write_land(r, k);
	}
}

void xp_resume(struct xp_run *r, uint32_t i)
{
	struct xp_node *n = &r->w.node[i];

	n->paused = n->frozen = false;
	n->stall_reset_at = 0;
	n->lag = true;
}

/*
 * Complete a read that has just been submitted on a healthy path. Delaying it would add no
 * behavior, because a read that samples the disk later is equivalent to one that starts later.
 */
static void read_complete_now(struct xp_run *r, uint32_t i, bool was_idle)
{
	struct xp_node *n = &r->w.node[i];

	if (was_idle && n->read_in_flight && !n->hangs && !n->hangs_late)
		xp_read_end(r, i, QD_IO_OK);
}

/* Deliver a tick. Like a periodic timer, a late tick reports how many ticks were missed. */
void xp_tick(struct xp_run *r, uint32_t i)
{
	struct xp_node *n = &r->w.node[i];
	uint64_t missed = (r->w.now - n->tick_due) / XP_INTERVAL;
	bool idle = r->engine[i].phase == QD_PHASE_IDLE;

	n->tick_due += (missed + 1) * XP_INTERVAL;
	qd_engine_tick(&r->engine[i], (uint32_t)missed);
	read_complete_now(r, i, idle);
}

void xp_alarm(struct xp_run *r, uint32_t i)
{
	bool idle = r->engine[i].phase == QD_PHASE_IDLE;

	qd_engine_alarm(&r->engine[i]);
	read_complete_now(r, i, idle);
}

/* ---- Setup ---- */

static void params_init(struct xp_run *r, uint32_t i)
{
	struct qd_params *p = &r->params[i];

	*p = (struct qd_params){
		.node_id = xp_id(i),
		.nodes = ((qd_mask)1 << r->setup.nodes) - 1,
		.node_count = r->setup.nodes,
		.timings = { .interval_ms = XP_INTERVAL,
			     .tko = r->setup.outage ? 7 : 3,
			     .tko_up = 1,
			     .upgrade_wait = 1,
			     .master_wait = 2 },
		.token_ms = r->setup.token_ms,
		.consensus_ms = r->setup.consensus_ms,
		.votes = r->setup.nodes - 1,
		.expected = 2 * r->setup.nodes - 1,
		.watchdog = r->setup.watchdog,
		.fencing = r->setup.outage,
		.outage_mode = r->setup.outage,
		.path_timeout_ms = r->setup.outage ? UINT64_MAX : 0,
	};
	p->eviction_timeout_ms = (uint32_t)qd_heartbeat_timeout_ms(&p->timings);
	p->score_stable_ms = 10 * XP_INTERVAL;
	p->device_timeout_ms = (uint32_t)qd_withdraw_timeout_ms(&p->timings);
	p->sync_timeout_ms = (uint32_t)qd_min_sync_timeout_ms(&p->timings);
	for (uint32_t j = 0; j < r->setup.nodes; j++)
		p->node_votes[j] = 1;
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
	.log_message = op_log,
	.alarm = op_alarm,
	.publish = op_publish,
};

/* Initialize a run with all machines off and a freshly labeled quorum disk. */
void xp_run_init(struct xp_run *r, const struct xp_setup *setup)
{
	memset(r, 0, sizeof(*r));
	r->setup = *setup;
	r->step_ms = XP_INTERVAL / setup->steps;
	r->w.now = XP_BASE;
	r->w.ring_next = 1;
	r->w.faults = (uint8_t)setup->faults;
	for (uint32_t i = 0; i < setup->nodes; i++) {
		r->ops_ctx[i] = (struct xp_ops_ctx){ .run = r, .index = i };
		r->ops[i] = ops;
		r->ops[i].ctx = &r->ops_ctx[i];
		params_init(r, i);
	}
	xp_disk_init(r);
}
