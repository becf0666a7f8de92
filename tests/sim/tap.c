/* SPDX-License-Identifier: BSD-3-Clause */
/* Runs the simulator as a TAP test: all scenarios, all stored traces, and a fixed set of seeds. */
#include <setjmp.h>

#include "sim.h"

#define SEEDS		111u /* of most kinds */
#define CHAOS_SEEDS	800u
#define REAL_SEEDS	300u
#define ADVERSARY_SEEDS 150u

static unsigned result(unsigned number, bool good, const char *name, const char *reason)
{
	printf("%sok %u - %s\n", good ? "" : "not ", number, name);
	if (reason)
		printf("# %s\n", reason);
	return good ? 0 : 1;
}

/* Mostly common cluster sizes, and sometimes larger ones. */
static uint32_t nodes_of(unsigned i)
{
	static const uint32_t nodes[] = { 3, 2, 4, 5, 2,  3, 6, 3, 4, 2, 5, 3,
					  8, 2, 3, 4, 12, 3, 5, 2, 4, 3, 16 };

	return nodes[i % (sizeof(nodes) / sizeof(nodes[0]))];
}

/* Run the seeds of one kind with various cluster sizes and all predefined timings. One run in five
 * uses random valid timings, and one in ten is repeated to check determinism. */
static unsigned seeds_of_kind(struct sim_world *w, const struct sim_options *o, enum sim_kind kind,
			      unsigned number)
{
	unsigned count = kind == SIM_CHAOS ? CHAOS_SEEDS : kind == SIM_REAL ? REAL_SEEDS : SEEDS;
	struct sim_options options = *o;
	struct sim_setup setup;
	bool good = true;
	char name[100];

	if (kind == SIM_TASKS)
		count = SIM_TASKS_MAX * SIM_TASKS_MAX; /* each pair of tasks */
	for (unsigned i = 0; i < count && good; i++) {
		options.first = 10000 * (kind + 1) + i;
		options.kind = (int)kind;
		options.nodes = kind == SIM_REAL ? 0 : nodes_of(i);
		options.timing = (int)(i % sim_timings());
		options.validated = i % 5 == 4;
		options.twice = i % 10 == 0;
		sim_options_setup(&options, options.first, &setup);
		good = sim_seed_run(w, &setup, options.twice);
	}
	(void)snprintf(name, sizeof(name), "%u_seeds_of_kind_%s_violate_nothing", count,
		       sim_kind_text(kind));
	(void)result(number, good, name, NULL);
	if (!good)
		sim_report_violation(w, &options, "# ");
	return good ? 0 : 1;
}

static unsigned adversary_seeds(struct sim_world *w, const struct sim_options *o, unsigned number)
{
	struct sim_options options = *o;
	struct sim_setup setup;
	bool good = true;

	options.adversary = true;
	for (unsigned i = 1; i <= ADVERSARY_SEEDS && good; i++) {
		options.first = i;
		sim_options_setup(&options, options.first, &setup);
		good = sim_seed_run(w, &setup, /* twice */ false);
	}
	(void)result(number, good, "adversary_causes_no_split_brain", NULL);
	if (!good)
		sim_report_violation(w, &options, "# ");
	return good ? 0 : 1;
}

/* ---- Scenarios ---- */

struct sim_scenario *sim_scenarios;
static const char *scenario_failure;
static jmp_buf scenario_end;

void sim_scenario_add(struct sim_scenario *scenario)
{
	struct sim_scenario **last = &sim_scenarios;

	while (*last)
		last = &(*last)->next;
	*last = scenario;
}

void sim_scenario_fail(const char *reason)
{
	scenario_failure = reason;
	longjmp(scenario_end, 1);
}

void sim_expectation_fail(const struct sim_world *w, const char *words)
{
	sim_scenario_fail(w->check.failed ? w->check.text : words);
}

void sim_expect_violation(struct sim_world *w, const char *name)
{
	if (!w->check.failed)
		sim_scenario_fail("nothing is reported");
	if (strcmp(w->check.name, name) != 0)
		sim_scenario_fail(w->check.text);
	w->check.failed = false;
}

const char *sim_scenario_run(struct sim_world *w, const struct sim_scenario *scenario)
{
	scenario_failure = NULL;
	w->check.failed = false;
	if (setjmp(scenario_end) == 0) {
		scenario->run(w);

		/* A violation may have followed the scenario's last expectation. */
		EXPECT(true, "");
	}
	return scenario_failure;
}

static unsigned run_as_test(struct sim_world *w, const char *traces,
			    const struct sim_scenario *scenario, unsigned number)
{
	const char *reason = scenario->traced ? sim_golden_check(w, traces, scenario)
					      : sim_scenario_run(w, scenario);
	char name[100];

	(void)snprintf(name, sizeof(name), scenario->traced ? "trace_%s_is_as_kept" : "%s",
		       scenario->name);
	if (reason && !scenario->traced) {
		printf("# ---- the last %u lines ----\n", SIM_LINES_SHOWN);
		sim_trace_print(w, SIM_LINES_SHOWN, "# ");
	}
	return result(number, reason == NULL, name, reason);
}

int sim_tap(struct sim_world *w, const struct sim_options *o)
{
	unsigned number = 0, failed = 0;
	double begin = sim_wall(), cpu;

	for (const struct sim_scenario *scenario = sim_scenarios; scenario;
	     scenario = scenario->next)
		failed += run_as_test(w, o->traces, scenario, ++number);
	failed += result(++number, sim_golden_files(o->traces), "every_kept_trace_has_its_tale",
			 NULL);
	memset(&w->stats, 0, sizeof(w->stats));
	cpu = sim_cpu();
	for (unsigned kind = 0; kind < SIM_KINDS; kind++)
		failed += seeds_of_kind(w, o, (enum sim_kind)kind, ++number);
	failed += adversary_seeds(w, o, ++number);
	printf("1..%u\n", number);
	sim_report_totals(&w->stats, sim_wall() - begin, sim_cpu() - cpu, "# ");
	return failed ? 1 : 0;
}

int sim_scenario(struct sim_world *w, const char *name)
{
	for (const struct sim_scenario *scenario = sim_scenarios; scenario;
	     scenario = scenario->next) {
		const char *reason;

		if (strcmp(scenario->name, name) != 0)
			continue;
		w->scenario_trace = true;
		reason = sim_scenario_run(w, scenario);
		if (w->check.failed)
			printf("VIOLATION %s: %s\n", w->check.name, w->check.text);
		printf("%s: %s\n", name, reason ? reason : "holds");
		return reason ? 1 : 0;
	}
	fprintf(stderr, "%s: no such scenario\n", name);
	return 2;
}
