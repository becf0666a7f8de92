/* SPDX-License-Identifier: BSD-3-Clause */
/* I/O latency, drawn from a lognormal distribution with a Pareto tail. Only tables and integer
 * arithmetic are used, so that the results are the same with every compiler and processor. */
#include "sim.h"

#define STEPS 32u

/* The quantiles i/32 of exp(sigma * z), multiplied by 1024 and clipped at 0.4% and 99.6%. */
static const uint16_t narrow[STEPS + 1] = {
	/* sigma 0.4: a good SAN */
	354,  486,  554,  604,	646,  684,  718,  751,	782,  812,  842,
	872,  901,  931,  962,	992,  1024, 1057, 1091, 1126, 1163, 1203,
	1245, 1291, 1341, 1397, 1460, 1534, 1622, 1735, 1891, 2157, 2958,
};
static const uint16_t wide[STEPS + 1] = {
	/* sigma 1.0: a shared cloud disk */
	72,   159,  221,  274,	324,  373,  422,  471,	522,  574,  628,
	685,  745,  808,  875,	947,  1024, 1108, 1198, 1298, 1408, 1531,
	1669, 1827, 2010, 2226, 2486, 2811, 3235, 3826, 4749, 6596, 14524,
};

static uint64_t lognormal(struct sim_world *w, const uint16_t *quantile, uint64_t median)
{
	uint64_t at = sim_random(w, 0, STEPS * 1024 - 1), low = quantile[at / 1024];
	uint64_t span = quantile[at / 1024 + 1] - low;

	return median * (low * 1024 + span * (at % 1024)) / (1024 * 1024);
}

/* P(X > x) = least / x: half of the values exceed twice the minimum, and a tenth exceed ten times
 * the minimum. Values are capped at `most`, beyond which the I/O would count as a hang. */
static uint64_t pareto(struct sim_world *w, uint64_t least, uint64_t most)
{
	uint64_t us = least * 65536 / sim_random(w, 1, 65536);

	return us < most ? us : most;
}

uint64_t sim_latency_draw(struct sim_world *w, const struct sim_node *n)
{
	uint64_t us = n->latency;

	if (n->shape == SIM_LATENCY_FLAT)
		us += sim_random(w, 0, n->latency_spread);
	else
		us = lognormal(w, n->shape == SIM_LATENCY_WIDE ? wide : narrow, n->latency);
	if (sim_rng_chance(&w->rng, n->tail_per_mille))
		us += pareto(w, n->tail_us, 3 * sim_cycles(w, w->setup.timings.tko));
	if (sim_rng_chance(&w->rng, n->slow_per_mille))
		us += sim_random(w, n->slow_us / 8, n->slow_us);
	return us;
}
