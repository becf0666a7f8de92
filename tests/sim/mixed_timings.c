/* SPDX-License-Identifier: BSD-3-Clause */
/* Mixed timings: each node has its own timings, and they change in any order during the run.
 * Corosync's timeouts are the same on all nodes, and every node's timings satisfy
 * device-timeout-max and sync-timeout-range for them. */
#include "sim.h"

void sim_times_draw(struct sim_world *w, struct sim_rng *rng, struct qd_params *p)
{
	struct qd_timings *t = &p->timings;

	do {
		t->interval_ms =
			w->setup.timings.interval_ms * (uint32_t)sim_rng_range(rng, 3, 30) / 10;
		t->tko = (uint32_t)sim_rng_range(rng, 4, SIM_TKO_MAX);
		t->tko_up = (uint32_t)sim_rng_range(rng, 1, 4);
		t->upgrade_wait = (uint32_t)sim_rng_range(rng, 1, 4);
		t->master_wait = (uint32_t)sim_rng_range(rng, 2, 6);
	} while (t->interval_ms < QD_INTERVAL_MS_MIN || 3 * t->interval_ms > p->device_timeout_ms ||
		 qd_withdraw_timeout_ms(t) < p->device_timeout_ms ||
		 qd_min_sync_timeout_ms(t) > p->sync_timeout_ms);

	/* Some nodes set interval and tko while others do not. Only then can the early verdict hit
	 * a member. */
	p->waits_for_corosync = !w->setup.explicit_timings && (t->tko + t->tko_up) % 2 == 0;
	sim_derive_timeouts(&w->setup, p);
}

void sim_times_mix(struct sim_world *w)
{
	uint32_t device_timeout = (uint32_t)qd_withdraw_timeout_ms(&w->setup.timings) *
				  (uint32_t)sim_rng_range(&w->plan, 30, 100) / 100;
	uint32_t sync_timeout = (uint32_t)qd_min_sync_timeout_ms(&w->setup.timings) *
				(uint32_t)sim_rng_range(&w->plan, 10, 40) / 10;

	device_timeout = device_timeout < 3 * w->setup.timings.interval_ms
				 ? 3 * w->setup.timings.interval_ms
				 : device_timeout;
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		w->node[i].want.device_timeout_ms = device_timeout;
		w->node[i].want.sync_timeout_ms = sync_timeout;
		sim_times_draw(w, &w->plan, &w->node[i].want);
	}
}

void sim_times_change(struct sim_world *w, struct sim_node *n, struct sim_rng *rng)
{
	struct qd_timings *t = &n->want.timings;

	if (!w->setup.mixed || n->is_cman || (n->running && !sim_awake(n)))
		return;
	sim_times_draw(w, rng, &n->want);
	sim_trace_add(w, n->id, "gets other times: interval %llu, tko %llu, dead after %llu",
		      t->interval_ms, t->tko, n->want.eviction_timeout_ms);
	sim_reload(n);
}

/* ---- Advertised timings ---- */

void sim_times_advertised(struct sim_world *w, uint32_t slot, const uint8_t *bytes)
{
	struct qd_block b;

	if (qd_block_decode(bytes, SIM_SECTOR, slot, &b) == QD_CORRUPT_NONE)
		w->storage.eviction_timeout_ms[slot] = b.ext.eviction_timeout_ms;
}

/* Return the node's withdraw_timeout in ms: the advertised one, or the configured one if this
 * daemon has not written yet. */
uint64_t sim_times_withdraw(const struct sim_node *n)
{
	return n->completed_start && n->withdraw_timeout_ms
		       ? n->withdraw_timeout_ms
		       : qd_withdraw_timeout_ms(&n->d.params.timings);
}

/* Return the eviction_timeout, in ms, that `by` must grant node `id`: the shorter of the advertised
 * one and the one that `by` last read. If `by` is NULL, return the timeout that the node applies to
 * itself. That is the shortest one it has enforced since it read its slot, or that its armed
 * watchdog uses. */
uint64_t sim_times_eviction(struct sim_world *w, const struct sim_node *by, uint32_t id)
{
	const struct sim_node *n = sim_by_id(w, id);
	uint64_t ms = w->storage.eviction_timeout_ms[id];

	if (by && by->found[id].eviction_timeout_ms && by->found[id].eviction_timeout_ms < ms)
		ms = by->found[id].eviction_timeout_ms;
	if (n->is_cman)
		return (uint64_t)by->d.params.timings.tko * 1000;
	if (!ms)
		ms = n->d.params.eviction_timeout_ms;
	if (!by && n->d.engine.state.enforced.eviction_timeout_ms < ms)
		ms = n->d.engine.state.enforced.eviction_timeout_ms;
	return !by && n->armed && n->petted_eviction_timeout_ms < ms ? n->petted_eviction_timeout_ms
								     : ms;
}

/* ---- Bounds for the liveness properties ---- */

/* Return the longest heartbeat_timeout of any node plus `cycles` of the longest interval. */
uint64_t sim_times_slowest(const struct sim_world *w, uint32_t cycles)
{
	uint64_t heartbeat_timeout = 0, interval = 0;

	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		const struct qd_timings *t =
			w->node[i].is_cman ? &w->setup.timings : &w->node[i].want_first.timings;

		heartbeat_timeout = qd_heartbeat_timeout_ms(t) > heartbeat_timeout
					    ? qd_heartbeat_timeout_ms(t)
					    : heartbeat_timeout;
		interval = t->interval_ms > interval ? t->interval_ms : interval;
	}
	return 1000 * (heartbeat_timeout + cycles * interval);
}

uint64_t sim_times_start(const struct sim_world *w)
{
	const struct qd_timings *t = &w->setup.timings;

	return sim_times_slowest(
		w, w->setup.mixed ? 24 : t->tko_up + t->upgrade_wait + t->master_wait + 2);
}
