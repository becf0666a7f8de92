/* SPDX-License-Identifier: BSD-3-Clause */
/* Counts the violations that the checker lets pass.
 *
 * A check first finds that a property is violated, and only then names the exceptions that cover the
 * case. An exception that begins to hide a bug thus shows in the totals, which soak.sh limits. */
#include <inttypes.h>

#include "sim.h"

#define NAME_SIZE 32u

static const char *const properties[SIM_EXCEPTED] = {
	"no-split-brain",	"bounded-view-overlap",
	"single-voting-master", "no-vote-after-eviction",
	"no-early-eviction",	"no-false-fencing",
	"no-mutual-fencing",	"no-eviction-of-silent-member",
	"no-unrequested-reset", "fenced-is-dead",
	"no-early-start",	"no-outdated-start",
	"one-side-survives",	"stalled-node-is-fenced",
	"service-runs-once",	"no-early-drop",
	"fenced-once",		"eventual-takeover",
	"members-agree",
};

static unsigned property_index(const char *name)
{
	unsigned i = 0;

	while (properties[i] && strcmp(properties[i], name) != 0)
		i++;
	assert(properties[i]);
	return i;
}

/* Return the name as in exceptions.txt. The next call overwrites it. */
static const char *exception_name(unsigned x)
{
#define IDENTIFIER(name) #name,
	static const char identifiers[][NAME_SIZE] = { SIM_EXCEPTION_LIST(IDENTIFIER) };
	static char name[NAME_SIZE];

	memcpy(name, identifiers[x], sizeof(name));
	for (char *at = strchr(name, '_'); at; at = strchr(at, '_'))
		*at = '-';
	return name;
}

sim_exceptions sim_exception_named(const char *name)
{
	for (unsigned x = 0; x < SIM_EXCEPTIONS; x++) {
		if (strcmp(exception_name(x), name) == 0)
			return (sim_exceptions)1 << x;
	}
	return 0;
}

void sim_fail_unless(struct sim_world *w, sim_exceptions exceptions, const char *name,
		     uint32_t node_id, const char *text)
{
	const sim_exceptions first = exceptions & -exceptions;

	if (!first || (first & w->setup.refused))
		sim_fail(w, name, node_id, text);
	else if (sim_is_checked(w, name))
		w->check.used[property_index(name)] |= first;
}

void sim_usage_add(struct sim_usage *sum, struct sim_usage one)
{
	if (one.runs && (!sum->runs || one.seed < sum->seed))
		sum->seed = one.seed;
	sum->runs += one.runs;
}

void sim_exceptions_count(struct sim_world *w)
{
	for (unsigned p = 0; p < SIM_EXCEPTED; p++) {
		for (unsigned x = 0; x < SIM_EXCEPTIONS; x++)
			sim_usage_add(
				&w->stats.usage[p][x],
				(struct sim_usage){ w->check.used[p] >> x & 1, w->setup.seed });
	}
}

void sim_exceptions_report(const struct sim_stats *s, const char *prefix)
{
	for (unsigned p = 0; p < SIM_EXCEPTED; p++) {
		for (unsigned x = 0; x < SIM_EXCEPTIONS; x++) {
			if (s->usage[p][x].runs)
				printf("%sexception %s %s %" PRIu64 " runs, first seed %" PRIu64
				       "\n",
				       prefix, properties[p], exception_name(x),
				       s->usage[p][x].runs, s->usage[p][x].seed);
		}
	}
}
