/* SPDX-License-Identifier: BSD-3-Clause */
/* Parses the simulator's command line, and prints the options that reproduce a run. */
#include <inttypes.h>
#include <stdlib.h>
#include <sys/random.h>

#include "sim.h"

#define JOBS_MAX 256u

static const char *const withouts[SIM_WITHOUTS] = {
	"tails",   "drift",    "wild",	     "heuristics", "restart", "boot",
	"fencing", "watchdog", "io-timeout", "mixed",	   "spares",  "rules",
};

static const char *const defects[SIM_DEFECTS] = {
	"vote", "slot", "bytes", "own", "twice", "stale", "random", "no-ack", "old-ack",
};

/* Without --kind, the adversary's seeds rotate through these kinds, which have random faults. */
static const enum sim_kind adversary_kinds[] = { SIM_CHAOS,	    SIM_IO,	      SIM_PAUSE,
						 SIM_SOLE_SURVIVOR, SIM_CHAOS,	      SIM_TASKS,
						 SIM_OUTAGE,	    SIM_INTERFERENCE, SIM_CHAOS,
						 SIM_CACHE };

void sim_options_put(FILE *to, const struct sim_options *o)
{
	fprintf(to, "--seeds %" PRIu64 " --kind %s", o->first,
		sim_kind_text((enum sim_kind)o->kind));
	if (o->nodes)
		fprintf(to, " --nodes %" PRIu32, o->nodes);
	if (o->timing >= 0)
		fprintf(to, " --timing %d", o->timing);
	if (o->adversary)
		fprintf(to, " --adversary");
	if (o->slow_agents)
		fprintf(to, " --slow-agents");
	if (o->refused)
		fprintf(to, " --refuse %s", o->refused);
	if (o->no_stall_reset)
		fprintf(to, " --no-stall-reset");
	if (o->validated)
		fprintf(to, " --valid-timings");
	if (o->without) {
		fprintf(to, " --without ");
		sim_put_flags(to, withouts, SIM_WITHOUTS, o->without);
	}
	if (o->defects) {
		fprintf(to, " --defect ");
		sim_put_flags(to, defects, SIM_DEFECTS, o->defects);
	}
	if (o->defect_node)
		fprintf(to, " --defect-node %" PRIu32, o->defect_node);
	if (o->planned)
		sim_put_plan(to, o);
	if (o->until) {
		fprintf(to, " --until ");
		sim_put_seconds(to, o->until);
	}
	if (o->twice)
		fprintf(to, " --twice");
}

struct sim_options sim_options_of(const struct sim_options *o, uint64_t seed)
{
	struct sim_options one = *o;

	one.first = one.last = seed;
	if (o->kind >= 0)
		one.kind = o->kind;
	else if (o->adversary)
		one.kind = (int)adversary_kinds[seed % (sizeof(adversary_kinds) /
							sizeof(adversary_kinds[0]))];
	else
		one.kind = (int)(seed % SIM_TASKS);
	return one;
}

void sim_options_setup(const struct sim_options *o, uint64_t seed, struct sim_setup *ret)
{
	enum sim_kind kind = (enum sim_kind)sim_options_of(o, seed).kind;

	sim_setup_draw(ret, seed, kind, o->nodes, o->timing);
	if (o->validated && kind != SIM_LEGACY && kind != SIM_REAL && !sim_kind_has_files(kind))
		sim_valid_timings_draw(ret);
	if (o->slow_agents)
		sim_slow_agents_enable(ret);
	sim_setup_without(ret, o->without);
	ret->stall_reset = !o->no_stall_reset;
	ret->adversary = o->adversary;
	ret->refused = o->refused ? sim_exception_named(o->refused) : 0;
	ret->trace = o->trace;
	ret->defects = o->defects;
	ret->defect_node = o->defect_node;
	ret->planned = o->planned;
	ret->fault_count = o->fault_count;
	memcpy(ret->fault, o->fault, sizeof(ret->fault));
	ret->heal_at = o->heal_at ? o->heal_at : SIM_NEVER;
	ret->until = o->until;
}

/* ---- Options ---- */

/* Choose a random first seed. It is limited to 40 bits, so that it can be typed. */
static bool fresh_seed(uint64_t *ret)
{
	uint64_t random;

	if (getrandom(&random, sizeof(random), 0) != sizeof(random))
		return false;
	*ret = random >> 24;
	return true;
}

static bool seeds_parse(const char *text, struct sim_options *o)
{
	char *end;

	if (strcmp(text, "fresh") == 0) {
		o->last = UINT64_MAX - 1;
		return fresh_seed(&o->first);
	}
	if (*text < '0' || *text > '9')
		return false;
	o->first = o->last = strtoull(text, &end, 10);
	return *end == '\0' || (*end == '-' && sim_number_parse(end + 1, UINT64_MAX - 1, &o->last));
}

static bool kind_parse(const char *text, struct sim_options *o)
{
	for (int i = 0; i < SIM_KINDS; i++) {
		if (strcmp(text, sim_kind_text((enum sim_kind)i)) == 0) {
			o->kind = i;
			return true;
		}
	}
	return false;
}

static bool count_parse(const char *text, uint32_t least, uint32_t most, uint32_t *ret)
{
	uint64_t number;
	bool good = sim_number_parse(text, most, &number) && number >= least;

	if (good)
		*ret = (uint32_t)number;
	return good;
}

static bool nodes_parse(const char *text, struct sim_options *o)
{
	return count_parse(text, 2, SIM_NODES, &o->nodes);
}

static bool timing_parse(const char *text, struct sim_options *o)
{
	uint64_t number;
	bool good = sim_number_parse(text, sim_timings() - 1, &number);

	o->timing = good ? (int)number : -1;
	return good;
}

static bool jobs_parse(const char *text, struct sim_options *o)
{
	return count_parse(text, 1, JOBS_MAX, &o->jobs);
}

static bool limit_parse(const char *text, struct sim_options *o)
{
	return sim_number_parse(text, 1000000, &o->seconds) && o->seconds >= 1;
}

static bool without_parse(const char *text, struct sim_options *o)
{
	return sim_flags_parse(text, withouts, SIM_WITHOUTS, &o->without);
}

static bool defect_parse(const char *text, struct sim_options *o)
{
	return sim_flags_parse(text, defects, SIM_DEFECTS, &o->defects);
}

static bool defect_node_parse(const char *text, struct sim_options *o)
{
	return count_parse(text, 1, SIM_NODES, &o->defect_node);
}

static bool heal_parse(const char *text, struct sim_options *o)
{
	return sim_seconds_parse(text, &o->heal_at);
}

static bool until_parse(const char *text, struct sim_options *o)
{
	return sim_seconds_parse(text, &o->until);
}

static bool traces_parse(const char *text, struct sim_options *o)
{
	o->traces = text;
	return true;
}

static bool expect_parse(const char *text, struct sim_options *o)
{
	o->expect = text;
	return true;
}

static bool refuse_parse(const char *text, struct sim_options *o)
{
	o->refused = text;
	return sim_exception_named(text) != 0;
}

static bool write_parse(const char *text, struct sim_options *o)
{
	o->mode = SIM_WRITE_TRACES;
	return traces_parse(text, o);
}

static bool scenario_parse(const char *text, struct sim_options *o)
{
	o->mode = SIM_SCENARIO;
	o->scenario = text;
	return true;
}

/* Parse an option that takes a value. Returns false if the option is unknown or the value is
 * invalid. */
static bool value_parse(const char *name, const char *value, struct sim_options *o)
{
	static const struct {
		const char *name;
		bool (*parse)(const char *text, struct sim_options *o);
	} table[] = {
		{ "--seeds", seeds_parse },
		{ "--kind", kind_parse },
		{ "--nodes", nodes_parse },
		{ "--timing", timing_parse },
		{ "--jobs", jobs_parse },
		{ "--seconds", limit_parse },
		{ "--without", without_parse },
		{ "--defect", defect_parse },
		{ "--defect-node", defect_node_parse },
		{ "--plan", sim_plan_parse },
		{ "--heal", heal_parse },
		{ "--until", until_parse },
		{ "--expect", expect_parse },
		{ "--refuse", refuse_parse },
		{ "--traces", traces_parse },
		{ "--write-traces", write_parse },
		{ "--scenario", scenario_parse },
	};

	for (unsigned i = 0; i < sizeof(table) / sizeof(table[0]); i++) {
		if (strcmp(name, table[i].name) == 0)
			return value && table[i].parse(value, o);
	}
	return false;
}

static bool flag_parse(const char *name, struct sim_options *o)
{
	if (strcmp(name, "--no-stall-reset") == 0)
		o->no_stall_reset = true;
	else if (strcmp(name, "--adversary") == 0)
		o->adversary = true;
	else if (strcmp(name, "--slow-agents") == 0)
		o->slow_agents = true;
	else if (strcmp(name, "--valid-timings") == 0)
		o->validated = true;
	else if (strcmp(name, "--twice") == 0)
		o->twice = true;
	else if (strcmp(name, "--trace") == 0)
		o->trace = true;
	else if (strcmp(name, "--hash") == 0)
		o->hash = true;
	else if (strcmp(name, "--no-shrink") == 0)
		o->no_shrink = true;
	else if (strcmp(name, "--keep-going") == 0)
		o->keep_going = true;
	else if (strcmp(name, "--tap") == 0)
		o->mode = SIM_TAP;
	else
		return false;
	return true;
}

/* Return true if the options make sense together. */
static bool options_fit(const struct sim_options *o)
{
	bool endless = o->planned && !o->heal_at && !o->until;

	if (o->slow_agents && o->kind != SIM_REAL)
		return false;
	return o->mode != SIM_SEEDS || (o->first <= o->last && !endless);
}

bool sim_options_parse(int argc, char **argv, struct sim_options *ret)
{
	*ret = (struct sim_options){ .kind = -1,
				     .timing = -1,
				     .first = 1,
				     .last = 0,
				     .jobs = 1,
				     .program = argv[0],
				     .traces = "tests/sim/traces" };
	for (int i = 1; i < argc; i++) {
		if (flag_parse(argv[i], ret))
			continue;
		if (!value_parse(argv[i], i + 1 < argc ? argv[i + 1] : NULL, ret)) {
			fprintf(stderr, "%s: %s %s: not understood\n", argv[0], argv[i],
				i + 1 < argc ? argv[i + 1] : "");
			return false;
		}
		i++;
	}
	return options_fit(ret);
}

int sim_options_usage(const char *program)
{
	fprintf(stderr,
		"usage: %s --seeds A-B|fresh [--kind KIND] [--nodes 2..%u] [--timing 0..%u] [--valid-timings]\n"
		"           [--no-stall-reset] [--twice] [--keep-going] [--jobs N] [--seconds N] [--trace] [--hash] [--no-shrink]\n"
		"           [--adversary] [--expect INVARIANT,...] [--without WORDS] [--defect WORDS] [--defect-node ID]\n"
		"           [--plan SECONDS:FAULT#NUMBER,...|none] [--heal SECONDS] [--until SECONDS] [--refuse EXCEPTION]\n"
		"           [--slow-agents, with --kind real]\n"
		"       %s --tap [--traces FOLDER]\n"
		"       %s --write-traces FOLDER\n"
		"       %s --scenario NAME\nKINDs:",
		program, SIM_NODES, sim_timings() - 1, program, program, program);
	for (unsigned i = 0; i < SIM_KINDS; i++)
		fprintf(stderr, " %s", sim_kind_text((enum sim_kind)i));
	fprintf(stderr, "\n--without: ");
	sim_put_flags(stderr, withouts, SIM_WITHOUTS, UINT32_MAX);
	fprintf(stderr, "\n--defect: ");
	sim_put_flags(stderr, defects, SIM_DEFECTS, UINT32_MAX);
	fprintf(stderr, "\n");
	return 2;
}
