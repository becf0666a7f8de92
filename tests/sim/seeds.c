/* SPDX-License-Identifier: BSD-3-Clause */
/* Runs a range of seeds in one or more worker processes. The workers share only a memory mapping
 * with their statistics and the lowest failing seed. */
#include <errno.h>
#include <inttypes.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "sim.h"

struct worker {
	struct sim_stats stats;
	uint64_t seed; /* the seed that is running */
	pid_t pid;
};

struct shared {
	_Atomic uint64_t lowest; /* lowest failing seed; UINT64_MAX if none */
	_Atomic uint64_t violations;
	double begin, end; /* real time; end is 0 if there is no limit */
	struct worker worker[];
};

double sim_wall(void)
{
	struct timespec ts;

	(void)clock_gettime(CLOCK_MONOTONIC, &ts); /* never affects a simulated run */
	return (double)ts.tv_sec + (double)ts.tv_nsec / 1e9;
}

static double seconds_of(int who)
{
	struct rusage used;

	(void)getrusage(who, &used); /* for the totals only */
	return (double)(used.ru_utime.tv_sec + used.ru_stime.tv_sec) +
	       (double)(used.ru_utime.tv_usec + used.ru_stime.tv_usec) / 1e6;
}

double sim_cpu(void)
{
	return seconds_of(RUSAGE_SELF) + seconds_of(RUSAGE_CHILDREN);
}

static uint64_t run_once(struct sim_world *w, const struct sim_setup *setup)
{
	sim_world_init(w, setup);
	sim_plan(w);
	sim_run(w, setup->until ? setup->until : SIM_NEVER);
	w->stats.simulated_us += w->now;
	return w->trace.hash;
}

bool sim_seed_run(struct sim_world *w, const struct sim_setup *setup, bool twice)
{
	uint64_t hash = run_once(w, setup);

	w->stats.seeds++;
	sim_exceptions_count(w);
	if (w->check.failed || !twice)
		return !w->check.failed;
	if (run_once(w, setup) != hash)
		sim_fail(w, "deterministic-replay", 0, "the same seed gave another run");
	return !w->check.failed;
}

/* ---- One worker ---- */

static void lower(_Atomic uint64_t *lowest, uint64_t seed)
{
	uint64_t seen = atomic_load(lowest);

	while (seed < seen && !atomic_compare_exchange_weak(lowest, &seen, seed))
		; /* another worker changed it: retry */
}

static bool should_continue(const struct shared *shared, const struct sim_options *o, uint64_t seed)
{
	if (seed > o->last || (shared->end > 0 && sim_wall() >= shared->end))
		return false;
	return o->keep_going || seed < atomic_load(&shared->lowest);
}

/* Return true if the violation is in the comma-separated list, or if there is no list. */
static bool is_expected(const struct sim_world *w, const char *names)
{
	size_t length = strlen(w->check.name);

	for (const char *at = names; at; at = strchr(at, ',')) {
		at += *at == ',';
		if (strncmp(at, w->check.name, length) == 0 &&
		    (at[length] == ',' || at[length] == '\0'))
			return true;
	}
	return names == NULL;
}

static void work(struct sim_world *w, const struct sim_options *o, struct shared *shared,
		 uint32_t index)
{
	for (uint64_t seed = o->first + index; should_continue(shared, o, seed); seed += o->jobs) {
		struct sim_setup setup;
		bool good;

		shared->worker[index].seed = seed;
		sim_options_setup(o, seed, &setup);
		good = sim_seed_run(w, &setup, o->twice);
		shared->worker[index].stats = w->stats;
		if (o->hash)
			printf("%" PRIu64 " %016" PRIx64 "\n", seed, w->trace.hash);
		if (good || !is_expected(w, o->expect))
			continue;
		atomic_fetch_add(&shared->violations, 1);
		lower(&shared->lowest, seed);
		if (o->keep_going) {
			struct sim_options one = sim_options_of(o, seed);

			sim_report_summary(w, &one, "");
		}
	}
}

/* ---- All workers ---- */

static bool workers_start(struct sim_world *w, const struct sim_options *o, struct shared *shared)
{
	(void)fflush(stdout); /* or each worker would print the buffered output again */
	for (uint32_t i = 0; i < o->jobs; i++) {
		/* Use a local variable, because the child must not store its 0 in shared memory. */
		pid_t pid = fork();

		if (pid < 0) {
			perror("fork");
			return false;
		}
		if (pid == 0) {
			work(w, o, shared, i);
			(void)fflush(stdout);
			_exit(0);
		}
		shared->worker[i].pid = pid;
	}
	return true;
}

/* Wait for the workers. Reports each one that crashed, and returns false if any did. */
static bool workers_wait(const struct sim_options *o, const struct shared *shared)
{
	bool good = true;

	for (uint32_t i = 0; i < o->jobs; i++) {
		int status;

		if (shared->worker[i].pid <= 0)
			continue;
		while (waitpid(shared->worker[i].pid, &status, 0) < 0 && errno == EINTR)
			;
		if (WIFEXITED(status) && WEXITSTATUS(status) == 0)
			continue;
		printf("a worker died by signal %d: %s --seeds %" PRIu64 "\n",
		       WIFSIGNALED(status) ? WTERMSIG(status) : 0, o->program,
		       shared->worker[i].seed);
		good = false;
	}
	return good;
}

static void stats_add(struct sim_stats *sum, const struct sim_stats *one)
{
	sum->seeds += one->seeds;
	sum->simulated_us += one->simulated_us;
	sum->events += one->events;
	sum->cycles += one->cycles;
	sum->polls += one->polls;
	sum->elections += one->elections;
	sum->evictions += one->evictions;
	sum->rejoins += one->rejoins;
	sum->self_fences += one->self_fences;
	sum->killed_corosyncs += one->killed_corosyncs;
	sum->outage_mode_entries += one->outage_mode_entries;
	sum->outdated_cycles += one->outdated_cycles;
	sum->memberships += one->memberships;
	sum->fences += one->fences;
	for (unsigned i = 0; i < SIM_F_COUNT; i++)
		sum->fault[i] += one->fault[i];
	for (unsigned p = 0; p < SIM_EXCEPTED; p++) {
		for (unsigned x = 0; x < SIM_EXCEPTIONS; x++)
			sim_usage_add(&sum->usage[p][x], one->usage[p][x]);
	}
}

static struct shared *shared_map(uint32_t jobs)
{
	size_t size = sizeof(struct shared) + jobs * sizeof(struct worker);
	void *memory = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	if (memory != MAP_FAILED)
		return memory;
	perror("mmap");
	return NULL;
}

/* Run the lowest failing seed again and report it in full. */
static void report_lowest(struct sim_world *w, const struct sim_options *o, uint64_t seed)
{
	struct sim_setup setup;

	sim_options_setup(o, seed, &setup);
	(void)sim_seed_run(w, &setup, o->twice);
	if (w->check.failed)
		sim_report_violation(w, o, "");
	else
		printf("seed %" PRIu64 " failed in its worker and not here: it is not determined\n",
		       seed);
}

int sim_seeds(struct sim_world *w, const struct sim_options *o)
{
	struct shared *shared = shared_map(o->jobs);
	struct sim_stats sum = { 0 };
	bool good = shared != NULL;
	double wall, cpu;

	if (!good)
		return 1;
	shared->lowest = UINT64_MAX;
	shared->begin = sim_wall();
	shared->end = o->seconds ? shared->begin + (double)o->seconds : 0;
	if (o->last == UINT64_MAX - 1)
		printf("seeds from %" PRIu64 " on\n", o->first);
	if (o->jobs == 1) {
		work(w, o, shared, 0);
	} else {
		good = workers_start(w, o, shared);
		good = workers_wait(o, shared) && good;
	}
	wall = sim_wall() - shared->begin;
	cpu = sim_cpu();
	for (uint32_t i = 0; i < o->jobs; i++)
		stats_add(&sum, &shared->worker[i].stats);
	if (shared->violations && !o->keep_going)
		report_lowest(w, o, shared->lowest);
	sim_report_totals(&sum, wall, cpu, "");
	if (shared->violations)
		printf("%" PRIu64 " violations\n", shared->violations);
	good = good && !shared->violations;
	(void)munmap(shared, sizeof(*shared) + o->jobs * sizeof(struct worker));
	return good ? 0 : 1;
}
