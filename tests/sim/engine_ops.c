/* SPDX-License-Identifier: BSD-3-Clause */
/* The engine's operations (struct qd_engine_ops), implemented on top of the simulator's models. */
#include "sim.h"
#include "daemon/exit_status.h"

static struct sim_node *node_of(void *ctx)
{
	return ctx;
}

static void op_clock(void *ctx, uint64_t *ret_now_ms, uint64_t *ret_wall_s)
{
	struct sim_node *n = node_of(ctx);

	*ret_now_ms = sim_local(n, n->world->now) / 1000;
	*ret_wall_s = (uint64_t)((int64_t)(n->world->now / 1000000) + n->wall_s);
}

static uint64_t op_random(void *ctx)
{
	return sim_rng_next(&node_of(ctx)->world->rng) | 1;
}

static void op_read(void *ctx, uint32_t slot_count)
{
	struct sim_node *n = node_of(ctx);

	(void)slot_count; /* the engine decodes only the slots that it has asked for */
	sim_disk_read(n->world, n);
}

/* Apply the defects that alter a block. */
static void block_falsify(struct sim_node *n, uint8_t *bytes)
{
	uint32_t defects = n->world->setup.defects;
	struct qd_block block;

	if (defects & SIM_DEFECT_BYTES)
		bytes[SIM_SECTOR - 1] ^= 1;
	if (!(defects & (SIM_DEFECT_NO_ACK | SIM_DEFECT_OLD_ACK)) ||
	    n->id != n->world->setup.defect_node)
		return;
	if (qd_block_decode(bytes, SIM_SECTOR, n->id, &block) != QD_CORRUPT_NONE ||
	    block.message != QD_MSG_ACK)
		return;
	if (defects & SIM_DEFECT_NO_ACK)
		block.message = QD_MSG_NONE;
	else
		block.sequence--;
	qd_block_encode(&block, bytes, SIM_SECTOR);
}

static void op_write(void *ctx, uint32_t slot, const void *bytes, size_t size, bool durable)
{
	struct sim_node *n = node_of(ctx);
	struct sim_world *w = n->world;
	const bool whole_slot = size == QD_SLOT_BYTES;
	uint8_t copy[QD_SLOT_BYTES];

	memcpy(copy, bytes, size);
	if (w->setup.defects)
		block_falsify(n, copy);
	if (w->setup.defects & SIM_DEFECT_SLOT && slot == n->id)
		slot = slot % w->setup.nodes + 1;
	if (!(w->setup.defects & (SIM_DEFECT_NO_ACK | SIM_DEFECT_OLD_ACK)))
		sim_check_write(w, n, slot, copy, size);
	sim_disk_write(w, n, slot, copy, whole_slot ? copy + SIM_NOTICE_OFFSET : NULL, durable);
}

/* Add what a node reports about the storage of its services. Its reads take no time. */
static void storage_announce(const struct sim_node *from, struct qd_announced *announced)
{
	if (from->data == QD_STORAGE_NOT_LOST || from->is_old ||
	    !qd_storage_check_wanted(&from->d.engine.state))
		return;
	announced->storage_lost |= qd_bit(from->id);
	announced->storage_fails |= from->data == QD_STORAGE_FAILS ? qd_bit(from->id) : 0;
}

/* The daemons' settings arrive at once, unless corosync's traffic has stalled. */
static struct qd_announced announced_to(const struct sim_node *n)
{
	struct qd_announced announced = { 0 };

	if (n->is_old || n->co.lost_at || !n->cs_thread.cs.connected)
		return announced;
	for (uint64_t rest = n->co.machines; rest; rest &= rest - 1) {
		const struct sim_node *from = &n->world->node[__builtin_ctzll(rest)];

		if (!from->running || from->is_cman || !from->cs_thread.cs.connected)
			continue;
		announced.nodes |= qd_bit(from->id);
		storage_announce(from, &announced);
		if (from->is_old)
			announced.old |= qd_bit(from->id);
		else
			qd_race_timings_raise(&announced.longest,
					      qd_race_timings_of(&from->d.engine.state.params));
	}
	return announced;
}

/* Return true if the node that passes the token to `n` can still repeat it. */
static bool token_is_repeated(const struct sim_node *n)
{
	const struct sim_world *w = n->world;

	for (uint64_t rest = n->co.machines; rest; rest &= rest - 1) {
		const struct sim_node *from = &w->node[__builtin_ctzll(rest)];

		if (sim_successor(w, from, n->co.machines) == n)
			return from != n && sim_totem_alive(from) && sim_linked(w, from, n);
	}
	return false;
}

/* Return when the adapter finds that the token stands still, at the latest. A token is repeated until
 * its sender's timeout. Qdisk 1.0.0 tests the traffic all the time, and makes its peers do so. */
static uint64_t standstill_found_at(const struct sim_node *n)
{
	const struct sim_world *w = n->world;
	const struct qd_params *p = &n->d.engine.state.params;
	const uint64_t delay_ms = qd_token_look_ms(p->token_ms, p->consensus_ms) +
				  qd_token_still_ms(p->token_ms) +
				  (token_is_repeated(n) ? p->token_ms : 0);

	for (uint64_t rest = n->co.machines; rest; rest &= rest - 1) {
		if (w->node[__builtin_ctzll(rest)].is_old)
			return n->co.lost_at;
	}
	return n->co.lost_at + 1000 * delay_ms;
}

/* Return when the adapter sent the test message that has not returned, or 0 if there is none. */
static uint64_t test_sent_ms(struct sim_node *n)
{
	struct sim_cs_thread *t = &n->cs_thread;
	const uint64_t now = n->world->now;

	if (!n->co.lost_at || !t->cs.connected || !qd_ring_id_equal(t->cs.ring, n->co.ring))
		return 0;
	if (t->test_sent_at < n->co.lost_at && now >= standstill_found_at(n))
		t->test_sent_at = standstill_found_at(n);
	if (t->test_sent_at < n->co.lost_at && qd_traffic_test_wanted(&n->d.engine.state))
		t->test_sent_at = now;
	return t->test_sent_at < n->co.lost_at ? 0 : sim_local(n, t->test_sent_at) / 1000;
}

static void op_corosync(void *ctx, uint64_t now_ms, struct qd_corosync *ret_cs)
{
	struct sim_node *n = node_of(ctx);

	*ret_cs = n->cs_thread.cs;
	ret_cs->announced = announced_to(n);
	ret_cs->restarting = ret_cs->process_exited && n->co.up;
	ret_cs->test_sent_ms = test_sent_ms(n);
	ret_cs->stalled = n->cs_thread.hung &&
			  now_ms - n->cs_thread.hung_since_ms > n->d.params.timings.interval_ms;
}

static void op_vote(void *ctx, uint64_t seq, struct qd_ring_id ring, bool cast,
		    uint64_t good_until_ms)
{
	struct sim_node *n = node_of(ctx);

	sim_check_vote(n->world, n, ring, cast);
	if (cast) {
		sim_check_not_outdated(n->world, n, "casts the vote with outdated data");
		sim_check_startup_wait(n->world, n, "casts the vote during the startup wait");
	}
	n->cs_thread.vote.seq = seq;
	n->cs_thread.vote.ring = ring;
	n->cs_thread.vote.cast = cast || n->world->setup.defects & SIM_DEFECT_VOTE;
	n->cs_thread.vote.good_until_ms = good_until_ms;
	n->cs_thread.vote.incarnation = n->d.engine.state.self.incarnation;
	n->cs_thread.vote_waits = true;
	sim_cs_thread_wake(n->world, n);
}

static void op_unregister(void *ctx)
{
	struct sim_node *n = node_of(ctx);

	sim_trace_add(n->world, n->id, "unregisters the quorum device", 0, 0, 0);
	n->cs_thread.unregister = true;
	sim_cs_thread_wake(n->world, n);
}

static void op_kill_peer_corosync(void *ctx, uint32_t node_id)
{
	sim_cs_thread_kill_peer(node_of(ctx)->world, node_of(ctx), node_id);
}

static void op_kill_local_corosync(void *ctx)
{
	struct sim_node *n = node_of(ctx);

	n->world->stats.killed_corosyncs++;
	sim_corosync_stop(n->world, n, /* clean */ false);
	sim_push(n->world, n->world->now + sim_cycles(n->world, 20), SIM_EV_COROSYNC, n->index, 0,
		 n->power_gen);
}

/* Kill the corosync of another member, provided that the message can still be delivered. */
void sim_kill_hit(struct sim_world *w, struct sim_node *n, uint32_t victim)
{
	struct sim_node *v = sim_by_id(w, victim);

	if (!n->co.up || !sim_totem_flows(w, n) || !qd_has(n->co.members, victim) || !v ||
	    !v->co.up)
		return;
	sim_trace_add(w, victim, "its corosync is killed by node %llu", n->id, 0, 0);
	sim_corosync_stop(w, v, /* clean */ false);
	sim_push(w, w->now + sim_random(w, 10, 60) * w->interval_us, SIM_EV_COROSYNC, v->index, 0,
		 v->power_gen);
}

/* ---- Fencing ---- */

/* Check the decision to fence a node, whatever means will carry it out. */
static void fencing_check(struct sim_world *w, struct sim_node *n, uint32_t node_id)
{
	const struct qd_fence_attempt *attempt = &n->d.engine.state.peer[node_id - 1].op.attempt;
	const struct sim_node *victim = sim_by_id(w, node_id);
	const uint64_t incarnation = attempt->incarnation;

	/* Under freeze, the daemon makes the request that Pacemaker would make if it had quorum. */
	n->fencing[node_id].for_pacemaker = n->pacemaker.freezes &&
					    !qd_has(n->cs_thread.cs.members, node_id) &&
					    attempt->precedes_vote;
	n->fencing[node_id].victim_power_gen = victim ? victim->power_gen : 0;
	if (n->fencing[node_id].for_pacemaker)
		sim_check_fence_requested(w, n, node_id);
	sim_check_not_outdated(w, n, "fences a node although its own data is outdated");
	sim_check_startup_wait(w, n, "fences a node during the startup wait");
	if (victim)
		sim_check_fencing_without_disk(w, n, victim);
	if (!incarnation && !qd_runs_without_disk(&n->d.engine.state))
		sim_fail_unless(w,
				EXCEPTION(requested, qd_has(w->check.fence_requested, node_id)) |
					EXCEPTION(foreign_write, qd_has(w->check.forged, node_id)),
				"no-false-fencing", node_id, "is fenced though it never ran");
	if (victim) {
		sim_check_false_fencing(w, n, victim, incarnation, "is fenced though it lives");
		sim_check_fence_start(w, n, node_id, incarnation);
	}
}

static void op_fence(void *ctx, uint32_t node_id, struct qd_fence_order order)
{
	sim_task_order(node_of(ctx)->world, node_of(ctx), node_id, order);
}

/* ---- Other operations ---- */

static void op_score(void *ctx, uint32_t *ret_score, uint32_t *ret_max)
{
	struct sim_node *n = node_of(ctx);

	*ret_score = n->score;
	*ret_max = n->score_max;
}

static void op_pet(void *ctx)
{
	struct sim_node *n = node_of(ctx);

	sim_check_pet(n->world, n);
	sim_pet(n->world, n);
	n->d.watchdog.device.fd = 0;
}

static void op_send_liveness(void *ctx, struct qd_liveness_msg liveness)
{
	if (node_of(ctx)->is_old) {
		liveness.readiness = QD_READINESS_UNSTATED;
		liveness.consents = 0;
	}
	sim_cpg_set_liveness(node_of(ctx)->world, node_of(ctx), liveness);
}

static void op_self_fence(void *ctx, enum qd_self_fence reason)
{
	struct sim_node *n = node_of(ctx);

	n->self_fenced = true;
	n->self_fence_reason = reason;
	n->world->stats.self_fences++;
	sim_check_reset(n->world, n, reason);
	if (reason == QD_SELF_FENCE_HEARTBEAT || reason == QD_SELF_FENCE_QUORATE)
		sim_check_false_fencing(n->world, NULL, n, 0,
					"resets itself though others know that it lives");
	if (reason == QD_SELF_FENCE_SCORE)
		sim_check_score_reboot(n->world, n);

	/* The record of that is sent in haste, and is sometimes lost. */
	n->reset_recorded =
		n->d.engine.read_bytes && (n->world->setup.no_randomness || n->world->now % 8);
	sim_trace_add(n->world, n->id, "resets itself for this reason:", 0, 0, 0);
	sim_power_off(n->world, n, qd_self_fence_text(reason));
}

/* The slots' histories are not simulated, so add what the engine would find there. */
static void op_step(void *ctx, struct qd_state *s, const struct qd_input *in,
		    struct qd_actions *out)
{
	struct sim_node *n = ctx;

	for (uint32_t i = 0; i < n->world->setup.nodes; i++) {
		struct sim_node *other = &n->world->node[i];

		other->reset_recorded &= !other->running || !other->d.engine.write_count;
		n->d.engine.slots[other->id - 1].self_fenced |= other->reset_recorded;
	}
	if (n->world->setup.adversary)
		sim_adversary_step(ctx, s, in, out);
	else
		qd_step(s, in, out);
}

static void op_exit(void *ctx, int status)
{
	struct sim_node *n = node_of(ctx);
	bool idle = !n->own_writes && !n->read_in_flight;

	sim_check_exit(n->world, n, status);
	n->exited = true;
	n->exit_status = status;
	sim_trace_add(n->world, n->id, "qdiskd ends with status %llu", (uint64_t)status, 0, 0);
	n->armed = n->watchdog_abandoned = n->armed && !qd_may_disarm(&n->d.engine.state);
	if (n->co.up && !n->co.frozen)
		sim_vote_unregister(n->world, n);
	if (n->co.up &&
	    (qd_guard_vote_outlives_daemon(&n->d.engine.state.guard, &n->d.engine.state.params) ||
	     (qd_guard_voting(&n->d.engine.state.guard) && n->co.frozen))) {
		/* The daemon kills it through a pidfd. */
		sim_corosync_stop(n->world, n, /* clean */ false);
		sim_push(n->world, n->world->now + sim_cycles(n->world, 20), SIM_EV_COROSYNC,
			 n->index, 0, n->power_gen);
	}
	n->diskless_start &= !qd_shutdown_recorded(&n->d.engine.state);
	sim_daemon_gone(n->world, n);
	if (n->d.pending.phase == PENDING_STOPPING) {
		if (sim_main_leave(n->world, n, idle))
			return;
		status = EXIT_DEVICE;
	}
	/* Restart a failed daemon if so configured, and a stopped one if the faults have been
	 * healed. */
	if ((status ? n->world->setup.restart : n->world->goal.settled_by > 0) && !n->spare)
		sim_push(n->world, n->world->now + 2000000, SIM_EV_DAEMON, n->index, 0,
			 n->power_gen);
}

static void op_log(void *ctx, const struct qd_logmsg *logmsg)
{
	struct sim_node *n = node_of(ctx);

	n->world->stats.evictions += logmsg->id == QD_LOGMSG_EVICTION;
	n->world->stats.rejoins += logmsg->id == QD_LOGMSG_REJOINING;
	n->world->stats.elections += logmsg->id == QD_LOGMSG_MASTER;
	if (logmsg->id == QD_LOGMSG_FENCE_OK || logmsg->id == QD_LOGMSG_FENCE_WITNESSED)
		sim_check_fenced(n->world, n, logmsg->node);
	sim_trace_logmsg(n->world, n->id, logmsg);
	if (logmsg->id == QD_LOGMSG_FENCE_START)
		fencing_check(n->world, n, logmsg->node);
	if (logmsg->id == QD_LOGMSG_FENCE_BY_NOTICE)
		sim_false_success(n->world, sim_by_id(n->world, logmsg->node));
	if (logmsg->id == QD_LOGMSG_SPLIT_DISK)
		sim_check_split_disk(n->world, n, logmsg->node);
}

static void op_alarm(void *ctx, uint64_t at_ms)
{
	struct sim_node *n = node_of(ctx);
	uint64_t at = sim_local_to_sim(n, at_ms * 1000);

	n->alarm_at = at > n->world->now ? at : n->world->now;
	n->alarm_gen++;
	sim_push(n->world, n->alarm_at, SIM_EV_ALARM, n->index, n->alarm_gen & 0xFFFF,
		 n->daemon_gen);
}

static void op_publish(void *ctx, const struct qd_state *state, uint64_t now_ms, uint64_t wall_s)
{
	(void)now_ms;
	(void)wall_s;
	struct sim_node *n = node_of(ctx);

	for_each_node (id, state->params.nodes) {
		if (state->peer[id - 1].survived_fencing && n->fencing[id].heartbeat_was_hidden)
			n->world->check.forged |= qd_bit(id);
	}
	n->world->stats.cycles++;
	sim_check_step(n->world, n);
	sim_main_cycle_ended(n);
}

void sim_engine_ops_init(struct sim_node *n)
{
	n->ops = (struct qd_engine_ops){
		.ctx = n,
		.clock = op_clock,
		.random = op_random,
		.read = op_read,
		.write = op_write,
		.corosync = op_corosync,
		.vote = op_vote,
		.unregister = op_unregister,
		.kill_local_corosync = op_kill_local_corosync,
		.kill_peer_corosync = op_kill_peer_corosync,
		.ask_power = sim_power_ask,
		.end_wait = sim_wait_end,
		.fence = op_fence,
		.score = op_score,
		.pet = op_pet,
		.send_liveness = op_send_liveness,
		.self_fence = op_self_fence,
		.exit = op_exit,
		.log_message = op_log,
		.alarm = op_alarm,
		.publish = op_publish,
		.step = op_step,
	};
}
