/* SPDX-License-Identifier: BSD-3-Clause */
/* Random timings and corosync settings for --valid-timings. They are redrawn until qd_params_resolve()
 * accepts them without an error or a warning, because there are no guarantees for other
 * configurations. */
#include "sim.h"

#define TRIES 100000u /* if this is reached, validation rejects everything */

static uint32_t unset_or(struct sim_rng *rng, uint32_t low, uint32_t high)
{
	return sim_rng_chance(rng, 500) ? QD_UNSET : (uint32_t)sim_rng_range(rng, low, high);
}

static void config_draw(struct sim_rng *rng, const struct sim_setup *s, struct qd_config *c)
{
	bool default_times = sim_rng_chance(rng, 500);

	c->fence = QD_FENCE_AUTO;
	c->label[0] = 'x';
	c->interval_ms = default_times ? QD_UNSET : (uint32_t)sim_rng_range(rng, 1, 10) * 100;
	c->tko = default_times ? QD_UNSET : unset_or(rng, 4, 14);
	c->tko_up = unset_or(rng, 1, 4);
	c->upgrade_wait = unset_or(rng, 1, 4);
	c->master_wait = unset_or(rng, 2, 6);
	c->path_timeout_ms = QD_UNSET;
	c->votes = c->token_ms = c->expected_votes = QD_UNSET;
	c->min_score = c->reboot = c->allow_kill = c->self_fence_on_timeout = QD_UNSET;
	c->master_wins = !s->heuristics && sim_rng_chance(rng, 500);
}

uint32_t sim_consensus_draw(struct sim_rng *rng, uint32_t token_ms)
{
	switch (sim_rng_range(rng, 0, 3)) {
	case 0:
		return qd_cman_consensus_ms(token_ms, (uint32_t)sim_rng_range(rng, 2, 3));
	case 1:
		return (uint32_t)sim_rng_range(rng, 100, 2 * (uint64_t)token_ms);
	default:
		return qd_default_consensus_ms(token_ms);
	}
}

static void cs_config_draw(struct sim_rng *rng, const struct sim_setup *s, struct qd_cs_config *f)
{
	uint32_t token_ms = (uint32_t)sim_rng_range(rng, 3, 200) * 100;

	f->known = true;
	f->node_id = 1;
	f->node_count = s->nodes - s->spares;
	for (uint32_t i = 0; i < f->node_count; i++) {
		f->node[i].node_id = i + 1;
		f->node[i].votes = 1;
	}
	f->token_ms = token_ms;
	f->consensus_ms = sim_consensus_draw(rng, token_ms);
	memcpy(f->provider, "corosync_votequorum", sizeof("corosync_votequorum"));
	memcpy(f->model, "qdisk", sizeof("qdisk"));
	f->device_votes = f->node_count - 1;
	f->expected_votes = f->node_count + f->device_votes;
}

/* Set device_timeout and sync_timeout to the values that qdiskd generates, or to random ones. */
static void device_draw(struct sim_rng *rng, const struct qd_timings *t, struct qd_cs_config *f)
{
	f->device_timeout_ms = (uint32_t)qd_withdraw_timeout_ms(t);
	f->device_sync_timeout_ms = (uint32_t)qd_min_sync_timeout_ms(t);
	if (sim_rng_chance(rng, 500))
		f->device_timeout_ms = (uint32_t)sim_rng_range(rng, 1, 20) * t->interval_ms;
	if (sim_rng_chance(rng, 500))
		f->device_sync_timeout_ms = (uint32_t)sim_rng_range(rng, 1, 40) * t->interval_ms;
}

static bool without_warning(const struct qd_findings *found)
{
	for (uint32_t i = 0; i < found->count; i++) {
		if (found->finding[i].severity != QD_SEV_INFO)
			return false;
	}
	return true;
}

/* Draw one configuration. Returns false if it causes an error or a warning. */
static bool draw(struct sim_rng *rng, struct sim_setup *s, struct qd_params *p)
{
	static struct qd_config config; /* large */
	static struct qd_findings found;
	struct qd_cs_config cs_config = { 0 };

	config_draw(rng, s, &config);
	cs_config_draw(rng, s, &cs_config);
	/* Only to obtain the resulting timings. */
	(void)qd_params_resolve(&config, &cs_config, p, &found);
	device_draw(rng, &p->timings, &cs_config);
	s->explicit_timings = config.interval_ms != QD_UNSET;
	return qd_params_resolve(&config, &cs_config, p, &found) == 0 && without_warning(&found);
}

void sim_valid_timings_draw(struct sim_setup *s)
{
	struct qd_params p;
	struct sim_rng rng;
	unsigned tries = 1;

	sim_rng_seed(&rng, s->seed ^ 0x6C617773u);
	while (!draw(&rng, s, &p) && tries < TRIES)
		tries++;
	assert(tries < TRIES);
	s->validated = true;
	s->mixed = false; /* all nodes use the same timings */
	s->timings = p.timings;
	s->token_ms = p.token_ms;
	s->consensus_ms = p.consensus_ms;
	/* A path_timeout shorter than the token is invalid. */
	s->path_timeout_ms = s->path_timeout_ms < p.token_ms ? p.token_ms : s->path_timeout_ms;
	s->device_timeout_ms = p.device_timeout_ms;
	s->sync_timeout_ms = p.sync_timeout_ms;
	s->master_wins = p.master_wins;
	sim_setup_agents(s);
}
