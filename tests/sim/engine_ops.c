/* The engine's operations (struct qd_engine_ops), implemented on top of the simulator's models. */
#include "sim.h"

static struct sim_node *node_of(void *ctx)
{
	return ctx;
}

static void port_clock(void *ctx, uint64_t *ret_now_ms, uint64_t *ret_wall_s)
{
	struct sim_node *n = node_of(ctx);

	*ret_now_ms = sim_local(n, n->world->now) / 1000;
	*ret_wall_s = (uint64_t)((int64_t)(n->world->now / 1000000) + n->wall_s);
}

static uint64_t port_random(void *ctx)
{
	return sim_rng_next(&node_of(ctx)->world->rng) | 1;
}

static void port_read(void *ctx)
{
	struct sim_node *n = node_of(ctx);

	sim_lun_read(n->world, n);
}

/* Apply the lies that alter a block. */
static void block_lie(struct sim_node *n, uint8_t *bytes)
{
	uint32_t lies = n->world->setup.lies;
	struct qd_block block;

	if (lies & SIM_LIE_BYTES)
		bytes[SIM_SECTOR - 1] ^= 1;
	if (!(lies & (SIM_LIE_MUTE | SIM_LIE_OLD_ACK)) || n->id != n->world->setup.liar)
		return;
	if (qd_block_decode(bytes, SIM_SECTOR, n->id, &block) != QD_FINE || block.message != QD_MSG_ACK)
		return;
	if (lies & SIM_LIE_MUTE)
		block.message = QD_MSG_NONE;
	else
		block.sequence--;
	qd_block_encode(&block, bytes, SIM_SECTOR);
}

static void port_write(void *ctx, uint32_t slot, const void *bytes, size_t size, bool durable)
{
	struct sim_node *n = node_of(ctx);
	struct sim_world *w = n->world;
	uint8_t copy[SIM_SECTOR];

	memcpy(copy, bytes, sizeof(copy));
	if (w->setup.lies)
		block_lie(n, copy);
	if (w->setup.lies & SIM_LIE_SLOT && slot == n->id)
		slot = slot % w->setup.nodes + 1;
	if (!(w->setup.lies & (SIM_LIE_MUTE | SIM_LIE_OLD_ACK)))
		sim_check_write(w, n, slot, copy, size);
	sim_lun_write(w, n, slot, copy, durable);
}

static void port_corosync(void *ctx, uint64_t now_ms, struct qd_corosync *ret_cs)
{
	struct sim_node *n = node_of(ctx);

	*ret_cs = n->hand.cs;
	if (n->co.lost_at && n->hand.cs.connected && qd_ring_equal(n->hand.cs.ring, n->co.ring))
		ret_cs->test_sent_ms = sim_local(n, n->co.lost_at) / 1000;
	ret_cs->stalled = n->hand.hung &&
			  now_ms - n->hand.hung_since_ms > n->d.params.t.interval_ms;
}

static void port_vote(void *ctx, uint64_t seq, struct qd_ring ring, bool cast, uint64_t good_until_ms)
{
	struct sim_node *n = node_of(ctx);

	sim_check_vote(n->world, n, ring, cast);
	n->hand.vote.seq = seq;
	n->hand.vote.ring = ring;
	n->hand.vote.cast = cast || n->world->setup.lies & SIM_LIE_VOTE;
	n->hand.vote.good_until_ms = good_until_ms;
	n->hand.vote.incarnation = n->d.engine.state.life.incarnation;
	n->hand.vote_waits = true;
	sim_hand_ring(n->world, n);
}

static void port_unregister(void *ctx)
{
	struct sim_node *n = node_of(ctx);

	sim_say(n->world, n->id, "unregisters the quorum device", 0, 0, 0);
	n->hand.unregister = true;
	sim_hand_ring(n->world, n);
}

static void port_kill(void *ctx, uint32_t node_id)
{
	sim_hand_kill(node_of(ctx)->world, node_of(ctx), node_id);
}

static void port_end_corosync(void *ctx)
{
	struct sim_node *n = node_of(ctx);

	n->world->stats.ended_corosyncs++;
	sim_corosync_stop(n->world, n, /* clean */ false);
	sim_push(n->world, n->world->now + sim_cycles(n->world, 20), SIM_EV_COROSYNC, n->index, 0, n->power);
}

/* Kill the corosync of another member, provided that the message can still be delivered. */
void sim_kill_hit(struct sim_world *w, struct sim_node *n, uint32_t victim)
{
	struct sim_node *v = sim_by_id(w, victim);

	if (!n->co.up || !sim_totem_flows(w, n) || !qd_has(n->co.members, victim) || !v || !v->co.up)
		return;
	sim_say(w, victim, "its corosync is ended by node %llu", n->id, 0, 0);
	sim_corosync_stop(w, v, /* clean */ false);
	sim_push(w, w->now + sim_dice(w, 10, 60) * w->interval_us, SIM_EV_COROSYNC, v->index, 0, v->power);
}

/* ---- Fencing, which succeeds or fails after a random time ---- */

static void port_fence(void *ctx, uint32_t node_id, uint64_t incarnation)
{
	struct sim_node *n = node_of(ctx);
	struct sim_world *w = n->world;
	struct sim_fencing *f = &n->fencing[node_id];
	uint64_t takes = 1000 * sim_dice(w, w->setup.fence_min_ms, w->setup.fence_max_ms);
	bool works = sim_rng_chance(&w->rng, w->setup.fence_ok_per_mille) && sim_reaches_devices(w, n);
	bool lies = sim_rng_chance(&w->rng, w->setup.fence_lie_per_mille) && !w->setup.fence_locks;

	if (!incarnation && !qd_has(w->check.asked | w->check.forged, node_id))
		sim_fail(w, "K1", node_id, "is fenced though it never ran");
	if (sim_by_id(w, node_id) && !sim_life_judged(w, node_id, incarnation))
		sim_check_life(w, n, sim_by_id(w, node_id), "is fenced though it lives");
	f->out = true;
	f->ends = w->now + takes + 1;	/* this cancels an operation that is still in progress */
	f->incarnation = incarnation;
	f->result = works && w->setup.fence_locks ? QD_FENCE_LOCKED
		    : works || lies		  ? QD_FENCE_SUCCESS
						  : QD_FENCE_FAILED;
	f->lies = lies;
	w->stats.fences++;
	sim_say(w, n->id, "fences node %llu, which will take %llu ms", node_id, takes / 1000, 0);
	if (works && !lies && !w->setup.fence_locks)
		sim_push(w, w->now + sim_dice(w, takes / 2, takes), SIM_EV_FENCE_HIT, n->index, node_id, 0);
	sim_push(w, f->ends, SIM_EV_FENCED, n->index, node_id, n->life);
}

void sim_fence_hit(struct sim_world *w, uint32_t victim)
{
	struct sim_node *v = sim_by_id(w, victim);

	if (v && v->on)
		sim_power_off(w, v, "is fenced");
}

void sim_fenced(struct sim_world *w, struct sim_node *n, uint32_t victim)
{
	struct sim_fencing *f = &n->fencing[victim];
	struct sim_node *v = sim_by_id(w, victim);

	if (w->now != f->ends)
		return;
	f->out = false;
	if (f->lies && v && v->on) {
		sim_say(w, v->id, "is not dead, whatever its fencing says", 0, 0, 0);
		w->check.lied |= 1u << v->index;
		v->undead = true;
	}
	qd_engine_fenced(&n->d.engine, victim, f->incarnation, f->result);
}

/* ---- Other operations ---- */

static void port_score(void *ctx, uint32_t *ret_score, uint32_t *ret_max)
{
	struct sim_node *n = node_of(ctx);

	*ret_score = n->score;
	*ret_max = n->score_max;
}

static uint32_t port_pet(void *ctx)
{
	struct sim_node *n = node_of(ctx);

	sim_check_pet(n->world, n);
	sim_pet(n->world, n);
	n->d.watchdog.fd = 0;
	return sim_watchdog_ms(n);
}

static void port_say(void *ctx, struct qd_words words)
{
	sim_cpg_say(node_of(ctx)->world, node_of(ctx), words);
}

static void port_self_fence(void *ctx, enum qd_self_fence reason)
{
	struct sim_node *n = node_of(ctx);

	n->self_fenced = true;
	n->self_fence_reason = reason;
	n->world->stats.self_fences++;
	if (reason == QD_FENCED_SILENCE || reason == QD_FENCED_QUORATE)
		sim_check_life(n->world, NULL, n, "resets itself though others know that it lives");
	if (reason == QD_FENCED_SCORE)
		sim_check_unfit(n->world, n);
	sim_say(n->world, n->id, "resets itself, and this is why:", 0, 0, 0);
	sim_power_off(n->world, n, qd_self_fence_text(reason));
}

static void port_exit(void *ctx, int status)
{
	struct sim_node *n = node_of(ctx);
	bool idle = !n->own_writes && !n->read_out;

	sim_check_exit(n->world, n, status);
	n->exited = true;
	n->exit_status = status;
	sim_say(n->world, n->id, "qdiskd ends with status %llu", (uint64_t)status, 0, 0);
	n->armed = n->forsaken = n->armed && !qd_may_disarm(&n->d.engine.state);
	if (n->co.up && !n->co.frozen)
		sim_vote_unregister(n->world, n);
	if (n->co.up && (qd_vote_outlives(&n->d.engine.state) || (n->d.engine.state.vote.mark && n->co.frozen))) {
		/* The daemon kills it through a pidfd. */
		sim_corosync_stop(n->world, n, /* clean */ false);
		sim_push(n->world, n->world->now + sim_cycles(n->world, 20), SIM_EV_COROSYNC, n->index, 0, n->power);
	}
	sim_daemon_gone(n->world, n);
	if (n->d.pending.phase == PENDING_LEAVES) {
		if (sim_main_leave(n->world, n, idle))
			return;
		status = EXIT_DEVICE;
	}
	/* Restart a failed daemon if so configured, and a stopped one if the faults have been
	 * healed. */
	if ((status ? n->world->setup.restart : n->world->goal.settled_by > 0) && !n->spare)
		sim_push(n->world, n->world->now + 2000000, SIM_EV_DAEMON, n->index, 0, n->power);
}

static void port_note(void *ctx, const struct qd_note *note)
{
	struct sim_node *n = node_of(ctx);

	n->world->stats.evictions += note->id == QD_NOTE_EVICTION;
	n->world->stats.elections += note->id == QD_NOTE_MASTER;
	if (note->id == QD_NOTE_FENCE_OK)
		sim_check_fenced(n->world, n, note->node);
	sim_note(n->world, n->id, note);
	if (note->id == QD_NOTE_OTHER_HALF)
		sim_check_half(n->world, n, note->node);
}

static void port_alarm(void *ctx, uint64_t at_ms)
{
	struct sim_node *n = node_of(ctx);
	uint64_t at = sim_local_to_sim(n, at_ms * 1000);

	n->alarm_at = at > n->world->now ? at : n->world->now;
	n->alarm_gen++;
	sim_push(n->world, n->alarm_at, SIM_EV_ALARM, n->index, n->alarm_gen & 0xFFFF, n->life);
}

static void port_publish(void *ctx, const struct qd_state *state, uint64_t now_ms, uint64_t wall_s)
{
	(void)now_ms;
	(void)wall_s;
	struct sim_node *n = node_of(ctx);

	(void)state;
	n->world->stats.cycles++;
	sim_check_step(n->world, n);
}

void sim_ports_init(struct sim_node *n)
{
	n->ports = (struct qd_ports){
		.ctx = n,
		.clock = port_clock,
		.random = port_random,
		.read = port_read,
		.write = port_write,
		.corosync = port_corosync,
		.vote = port_vote,
		.unregister = port_unregister,
		.end_corosync = port_end_corosync,
		.kill = port_kill,
		.fence = port_fence,
		.score = port_score,
		.pet = port_pet,
		.say = port_say,
		.self_fence = port_self_fence,
		.exit = port_exit,
		.note = port_note,
		.alarm = port_alarm,
		.publish = port_publish,
	};
}
