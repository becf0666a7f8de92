/* Runs the simulator as a TAP test: all scenarios, all stored traces, and a fixed set of seeds. */
#include <setjmp.h>

#include "sim.h"

#define SEEDS 2000u		/* half of them are of the kind "chaos" */

static unsigned result(unsigned number, bool good, const char *name, const char *why)
{
	printf("%sok %u - %s\n", good ? "" : "not ", number, name);
	if (why)
		printf("# %s\n", why);
	return good ? 0 : 1;
}

/* Mostly common cluster sizes, and sometimes larger ones. */
static uint32_t nodes_of(unsigned i)
{
	static const uint32_t nodes[] = { 3, 2, 4, 5, 2, 3, 6, 3, 4, 2, 5, 3, 8, 2, 3, 4, 12, 3, 5, 2, 4, 3, 16 };

	return nodes[i % (sizeof(nodes) / sizeof(nodes[0]))];
}

/* Run the seeds of one kind with various cluster sizes and all predefined timings. One run in five
 * uses random valid timings, and one in ten is repeated to check determinism. */
static unsigned seeds_of_kind(struct sim_world *w, const struct sim_options *o, enum sim_kind kind, unsigned number)
{
	unsigned count = kind == SIM_CHAOS ? SEEDS / 2 : SEEDS / 2 / (SIM_TASKS - 1);
	struct sim_options told = *o;
	struct sim_setup setup;
	bool good = true;
	char name[100];

	if (kind == SIM_TASKS)
		count = SIM_TASKS_MAX * SIM_TASKS_MAX;	/* each pair of tasks */
	for (unsigned i = 0; i < count && good; i++) {
		told.first = 10000 * (kind + 1) + i;
		told.kind = (int)kind;
		told.nodes = nodes_of(i);
		told.timing = (int)(i % sim_timings());
		told.laws = i % 5 == 4;
		told.twice = i % 10 == 0;
		sim_options_setup(&told, told.first, &setup);
		good = sim_seed_run(w, &setup, told.twice);
	}
	(void)snprintf(name, sizeof(name), "%u_seeds_of_kind_%s_violate_nothing", count, sim_kind_text(kind));
	(void)result(number, good, name, NULL);
	if (!good)
		sim_tell_violation(w, &told, "# ");
	return good ? 0 : 1;
}

/* ---- Scenarios ---- */

struct sim_story *sim_stories;
static const char *story_why;
static jmp_buf story_end;

void sim_story_add(struct sim_story *story)
{
	struct sim_story **last = &sim_stories;

	while (*last)
		last = &(*last)->next;
	*last = story;
}

void sim_story_ends(const char *why)
{
	story_why = why;
	longjmp(story_end, 1);
}

const char *sim_story_run(struct sim_world *w, const struct sim_story *story)
{
	story_why = NULL;
	if (setjmp(story_end) == 0)
		story->run(w);
	return story_why;
}

static unsigned tell_story(struct sim_world *w, const char *traces, const struct sim_story *story, unsigned number)
{
	const char *why =
		story->kept ? sim_golden_check(w, traces, story) : sim_story_run(w, story);
	char name[100];

	(void)snprintf(name, sizeof(name), story->kept ? "trace_%s_is_as_kept" : "%s", story->name);
	if (why && !story->kept) {
		printf("# ---- the last %u lines ----\n", SIM_LINES_SHOWN);
		sim_trace_print(w, SIM_LINES_SHOWN, "# ");
	}
	return result(number, why == NULL, name, why);
}

int sim_tap(struct sim_world *w, const struct sim_options *o)
{
	unsigned number = 0, failed = 0;
	double begin = sim_wall(), cpu;

	for (const struct sim_story *story = sim_stories; story; story = story->next)
		failed += tell_story(w, o->traces, story, ++number);
	failed += result(++number, sim_golden_files(o->traces), "every_kept_trace_has_its_tale", NULL);
	memset(&w->stats, 0, sizeof(w->stats));
	cpu = sim_cpu();
	for (unsigned kind = 0; kind < SIM_KINDS; kind++)
		failed += seeds_of_kind(w, o, (enum sim_kind)kind, ++number);
	printf("1..%u\n", number);
	sim_tell_totals(&w->stats, sim_wall() - begin, sim_cpu() - cpu, "# ");
	return failed ? 1 : 0;
}

int sim_story(struct sim_world *w, const char *name)
{
	for (const struct sim_story *story = sim_stories; story; story = story->next) {
		const char *why;

		if (strcmp(story->name, name) != 0)
			continue;
		w->story_trace = true;
		why = sim_story_run(w, story);
		if (w->check.failed)
			printf("VIOLATION %s: %s\n", w->check.name, w->check.text);
		printf("%s: %s\n", name, why ? why : "holds");
		return why ? 1 : 0;
	}
	fprintf(stderr, "%s: no such story\n", name);
	return 2;
}
