/* SPDX-License-Identifier: BSD-3-Clause */
/* Reduces a failing run to a smaller one that violates the same property: with fewer faults, fewer
 * nodes, fewer optional features and shorter gaps. Each candidate is run in full, and is accepted
 * only if it still fails with the same code. */
#include "sim.h"

/* The effort is limited by work and not by time, so that the result is the same on every machine. */
#define RUNS_MAX	  2000u
#define SHRINK_EVENTS_MAX 15000000u /* in all runs together; about 20 s on one processor */

struct shrink {
	struct sim_world *w;
	struct sim_options best; /* the smallest failing run so far */
	struct sim_setup setup;	 /* its setup */
	const char *name;	 /* code of the violated property */
	uint64_t failed_at;
	unsigned runs;
	uint64_t events;
};

static bool has_effort(const struct shrink *s)
{
	return s->runs < RUNS_MAX && s->events < SHRINK_EVENTS_MAX;
}

/* Run the candidate, and make it the best one if it violates the same property. */
static bool try(struct shrink *s, const struct sim_options *candidate)
{
	const uint64_t events_before = s->w->stats.events;
	struct sim_setup setup;
	bool passed;

	if (!has_effort(s))
		return false;
	s->runs++;
	sim_options_setup(candidate, candidate->first, &setup);
	setup.trace = false;
	passed = sim_seed_run(s->w, &setup, candidate->twice);
	s->events += s->w->stats.events - events_before;
	if (passed || strcmp(s->w->check.name, s->name) != 0)
		return false;
	s->best = *candidate;
	s->setup = setup;
	s->failed_at = s->w->check.at;
	return true;
}

/* ---- Faults ---- */

static bool try_without_faults(struct shrink *s, uint32_t first, uint32_t count)
{
	struct sim_options c = s->best;

	memmove(c.fault + first, c.fault + first + count,
		(c.fault_count - first - count) * sizeof(c.fault[0]));
	c.fault_count -= count;
	return try(s, &c);
}

/* Try to remove all faults, then each half, each quarter, and so on down to single faults. */
static bool drop_faults(struct shrink *s)
{
	bool better = false;

	for (uint32_t count = s->best.fault_count; count > 0; count /= 2) {
		uint32_t first = 0;

		while (first + count <= s->best.fault_count) {
			if (try_without_faults(s, first, count))
				better = true;
			else
				first += count;
		}
	}
	return better;
}

/* ---- Nodes and optional features ---- */

static bool drop_bits(struct shrink *s)
{
	bool better = false;

	for (unsigned i = 0; i < SIM_WITHOUTS; i++) {
		struct sim_options c = s->best;

		c.without |= 1u << i;
		better |= c.without != s->best.without && try(s, &c);
	}
	return better;
}

/* Some kinds of runs use more nodes than requested, so verify the resulting number. */
static bool drop_nodes(struct shrink *s)
{
	for (uint32_t nodes = 2; nodes < s->setup.nodes - s->setup.spares; nodes++) {
		struct sim_options c = s->best;

		c.nodes = nodes;
		if (try(s, &c) && s->setup.nodes - s->setup.spares == nodes)
			return true;
	}
	return false;
}

/* ---- Time ---- */

/* Move fault `first`, all later faults and the healing earlier by `by` microseconds. */
static bool try_earlier(struct shrink *s, uint32_t first, uint64_t by)
{
	struct sim_options c = s->best;

	for (uint32_t i = first; i < c.fault_count; i++)
		c.fault[i].at -= by;
	if (c.heal_at)
		c.heal_at -= by;
	return try(s, &c);
}

static uint64_t gap_before(const struct sim_options *o, uint32_t i)
{
	uint64_t at = i < o->fault_count ? o->fault[i].at : o->heal_at;

	return i > 0 && at ? at - o->fault[i - 1].at : 0;
}

static bool shorten_gaps(struct shrink *s)
{
	bool better = false;

	for (uint32_t i = 1; i <= s->best.fault_count; i++) {
		uint64_t gap = gap_before(&s->best, i), smallest = s->w->interval_us;

		for (uint64_t by = gap; by >= smallest; by /= 2) {
			if (by <= gap_before(&s->best, i) && try_earlier(s, i, by))
				better = true;
		}
	}
	return better;
}

/* Round the times to make them easier to read. */
static bool round_times(struct shrink *s)
{
	for (uint64_t unit = 1000000; unit >= 1000; unit /= 10) {
		struct sim_options c = s->best;

		for (uint32_t i = 0; i < c.fault_count; i++)
			c.fault[i].at -= c.fault[i].at % unit;
		if (c.heal_at)
			c.heal_at -= c.heal_at % unit;
		if (try(s, &c))
			return true;
	}
	return false;
}

/* ---- The main loop ---- */

/* Turn the randomly drawn plan into an explicit one. A run that failed before its first fault has
 * no plan and needs an end time instead. */
static void plan_take(const struct sim_world *w, struct sim_options *o)
{
	if (o->planned || !(sim_kind_draws(w->setup.kind) || w->setup.kind >= SIM_TASKS))
		return;
	o->planned = true;
	o->fault_count = w->fault_count;
	memcpy(o->fault, w->fault, sizeof(o->fault));
	o->heal_at = w->heal_at < SIM_NEVER ? w->heal_at : 0;
	if (!o->heal_at)
		o->until = w->check.at + w->interval_us;
}

/* Remove everything that comes after the violation. */
static void cut(struct shrink *s)
{
	struct sim_options c = s->best;

	c.until = s->failed_at;
	if (c.heal_at > s->failed_at)
		c.heal_at = 0;
	while (c.fault_count && c.fault[c.fault_count - 1].at > s->failed_at)
		c.fault_count--;
	/* This fails for deterministic-replay, which is checked only at the end of a run. */
	(void)try(s, &c);
}

static void shrink(struct shrink *s)
{
	bool better = true;

	while (better && has_effort(s)) {
		better = drop_faults(s);
		better |= drop_bits(s);
		better |= drop_nodes(s);
		better |= shorten_gaps(s);
	}
	(void)round_times(s);
	cut(s);
}

unsigned sim_shrink(struct sim_world *w, struct sim_options *o)
{
	struct shrink s = { .w = w, .best = *o, .name = w->check.name, .failed_at = w->check.at };
	struct sim_setup setup;

	plan_take(w, &s.best);
	if (try(&s, &s.best)) { /* otherwise it is not reproducible: keep the options */
		shrink(&s);
		*o = s.best;
	}
	sim_options_setup(o, o->first, &setup);
	/* Leave the world exactly as the printed command produces it. */
	(void)sim_seed_run(w, &setup, o->twice);
	return s.runs;
}
