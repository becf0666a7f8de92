/* Mixed timings: each node has its own timings, and they change in any order during the run.
 * Corosync's timeouts are the same on all nodes, and every node's timings satisfy
 * device-timeout-max and sync-timeout-range for them. */
#include "sim.h"

void sim_times_draw(struct sim_world *w, struct sim_rng *rng, struct qd_params *p)
{
	struct qd_timings *t = &p->t;

	do {
		t->interval_ms = w->setup.t.interval_ms * (uint32_t)sim_rng_range(rng, 3, 30) / 10;
		t->tko = (uint32_t)sim_rng_range(rng, 4, SIM_TKO_MAX);
		t->tko_up = (uint32_t)sim_rng_range(rng, 1, 4);
		t->upgrade_wait = (uint32_t)sim_rng_range(rng, 1, 4);
		t->master_wait = (uint32_t)sim_rng_range(rng, 2, 6);
	} while (t->interval_ms < QD_INTERVAL_MS_MIN || 3 * t->interval_ms > p->v_ms || qd_law_withdraw_ms(t) < p->v_ms ||
		 qd_law_sync_ms(t) > p->y_ms);
	sim_patience(&w->setup, p);
}

void sim_times_mix(struct sim_world *w)
{
	uint32_t v = (uint32_t)qd_law_withdraw_ms(&w->setup.t) * (uint32_t)sim_rng_range(&w->plan, 30, 100) / 100;
	uint32_t y = (uint32_t)qd_law_sync_ms(&w->setup.t) * (uint32_t)sim_rng_range(&w->plan, 10, 40) / 10;

	v = v < 3 * w->setup.t.interval_ms ? 3 * w->setup.t.interval_ms : v;
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		w->node[i].want.v_ms = v;
		w->node[i].want.y_ms = y;
		sim_times_draw(w, &w->plan, &w->node[i].want);
	}
}

void sim_times_change(struct sim_world *w, struct sim_node *n, struct sim_rng *rng)
{
	struct qd_timings *t = &n->want.t;

	if (!w->setup.mixed || n->old || (n->running && !sim_awake(n)))
		return;
	sim_times_draw(w, rng, &n->want);
	sim_say(w, n->id, "gets other times: interval %llu, tko %llu, dead after %llu", t->interval_ms, t->tko,
		n->want.death_ms);
	sim_reload(n);
}

/* ---- Advertised timings ---- */

void sim_times_shown(struct sim_world *w, uint32_t slot, const uint8_t *bytes)
{
	struct qd_block b;

	if (qd_block_decode(bytes, SIM_SECTOR, slot, &b) == QD_FINE)
		w->lun.death_ms[slot] = b.ext.death_ms;
}

/* Return the node's withdraw_timeout in ms: the advertised one, or the configured one if this
 * daemon has not written yet. */
uint64_t sim_times_withdraw(const struct sim_node *n)
{
	return n->completed_start && n->withdraw_ms ? n->withdraw_ms
						    : qd_law_withdraw_ms(&n->d.params.t);
}

/* Return the eviction_timeout, in ms, that `by` must grant node `id`: the shorter of the advertised
 * one and the one that `by` last read. If `by` is NULL, return the timeout that the node applies to
 * itself. That is the shortest one it has enforced since it read its slot, or that its armed
 * watchdog uses. */
uint64_t sim_times_death(struct sim_world *w, const struct sim_node *by, uint32_t id)
{
	const struct sim_node *n = sim_by_id(w, id);
	uint64_t ms = w->lun.death_ms[id];

	if (by && by->found[id].death_ms && by->found[id].death_ms < ms)
		ms = by->found[id].death_ms;
	if (n->old)
		return (uint64_t)by->d.params.t.tko * 1000;
	if (!ms)
		ms = n->d.params.death_ms;
	if (!by && n->d.engine.state.bound.death_ms < ms)
		ms = n->d.engine.state.bound.death_ms;
	return !by && n->armed && n->petted_death_ms < ms ? n->petted_death_ms : ms;
}

/* ---- Bounds for the liveness properties ---- */

/* Return the longest heartbeat_timeout of any node plus `cycles` of the longest interval. */
uint64_t sim_times_slowest(const struct sim_world *w, uint32_t cycles)
{
	uint64_t dead = 0, interval = 0;

	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		const struct qd_timings *t = w->node[i].old ? &w->setup.t : &w->node[i].want_first.t;

		dead = qd_law_replaced_ms(t) > dead ? qd_law_replaced_ms(t) : dead;
		interval = t->interval_ms > interval ? t->interval_ms : interval;
	}
	return 1000 * (dead + cycles * interval);
}

uint64_t sim_times_start(const struct sim_world *w)
{
	const struct qd_timings *t = &w->setup.t;

	return sim_times_slowest(w, w->setup.mixed ? 24 : t->tko_up + t->upgrade_wait + t->master_wait + 2);
}
