/* SPDX-License-Identifier: BSD-3-Clause */
/* Prints reports of violations, and the totals of a series of runs. */
#include <inttypes.h>

#include "sim.h"

static void put_names(FILE *to, const struct sim_world *w)
{
	fprintf(to, "VIOLATION %s: %s (node %u) at %.6f s", w->check.name, w->check.text,
		w->check.node, (double)w->check.at / 1e6);
}

static void put_command(const struct sim_options *o, const char *prefix)
{
	printf("\n%s%s ", prefix, o->program);
	sim_options_put(stdout, o);
	printf("\n");
}

void sim_report_summary(const struct sim_world *w, const struct sim_options *o, const char *prefix)
{
	printf("%s", prefix);
	put_names(stdout, w);
	put_command(o, prefix);
	(void)fflush(stdout); /* several processes may print */
}

/* Print the cluster's size, timings and features. */
static void report_setup(const struct sim_setup *s, const char *prefix)
{
	printf("%s%u nodes; interval %u ms, tko %u, tko_up %u, upgrade_wait %u, master_wait %u; token %u ms, consensus %u ms\n",
	       prefix, s->nodes, s->timings.interval_ms, s->timings.tko, s->timings.tko_up,
	       s->timings.upgrade_wait, s->timings.master_wait, s->token_ms, s->consensus_ms);
	printf("%s%s the assumption that what is frozen for heartbeat_timeout is reset%s%s%s%s%s%s%s%s%s\n",
	       prefix, s->stall_reset ? "with" : "without", s->watchdog ? "; watchdog" : "",
	       s->io_timeout ? "; io_timeout" : "", s->fencing ? "; fencing" : "",
	       s->heuristics ? "; heuristics" : "", s->reboot ? "; reboot" : "",
	       s->restart ? "; daemons are started again" : "",
	       s->boot_max_ms ? "; machines boot again" : "",
	       s->fence_requests ? "; nodes are fenced on demand" : "",
	       s->without_cluster_conf && !sim_kind_has_files(s->kind)
		       ? "; nodes without cluster.conf"
		       : "");
}

static void report_plan(const struct sim_setup *s, const char *prefix)
{
	if (!s->planned) {
		printf("%sthe plan is that of its kind: %s\n", prefix, sim_kind_text(s->kind));
		return;
	}
	printf("%sthe plan: %s\n", prefix, s->fault_count ? "" : "nothing goes wrong");
	for (uint32_t i = 0; i < s->fault_count; i++)
		printf("%s%15.6f s  %s\n", prefix, (double)s->fault[i].at / 1e6,
		       sim_fault_text(s->fault[i].fault));
	if (s->heal_at < SIM_NEVER)
		printf("%s%15.6f s  everything is healed\n", prefix, (double)s->heal_at / 1e6);
}

void sim_report_violation(struct sim_world *w, const struct sim_options *o, const char *prefix)
{
	struct sim_options one = sim_options_of(o, w->setup.seed);
	struct sim_stats stats = w->stats;
	uint32_t faults = w->fault_count;
	unsigned runs;

	printf("%sseed %" PRIu64 " of commit %s violates %s at %.6f s:", prefix, w->setup.seed,
	       SIM_COMMIT, w->check.name, (double)w->check.at / 1e6);
	put_command(&one, prefix);
	if (!o->no_shrink) {
		runs = sim_shrink(w, &one);
		w->stats = stats;
		printf("%sshrunk in %u runs from %u faults to %u:\n", prefix, runs, faults,
		       w->fault_count);
	}
	report_setup(&w->setup, prefix);
	report_plan(&w->setup, prefix);
	if (!w->setup.trace) {
		printf("%s---- the last %u lines ----\n", prefix, SIM_LINES_SHOWN);
		sim_trace_print(w, SIM_LINES_SHOWN, prefix);
	}
	printf("%s", prefix);
	put_names(stdout, w);
	printf("\n%shash %016" PRIx64 ", again by:", prefix, w->trace.hash);
	put_command(&one, prefix);
}

void sim_report_totals(const struct sim_stats *s, double wall, double cpu, const char *prefix)
{
	double hours = (double)s->simulated_us / 3.6e9;

	printf("%s%" PRIu64
	       " seeds, %.1f simulated hours in %.1f s, with %.1f s of CPU: %.1f hours a second\n%s%" PRIu64
	       " events, %" PRIu64 " cycles, %" PRIu64 " polls, %" PRIu64 " rings\n",
	       prefix, s->seeds, hours, wall, cpu, hours / cpu, prefix, s->events, s->cycles,
	       s->polls, s->memberships);
	printf("%s%" PRIu64 " masters by election, %" PRIu64 " evictions, %" PRIu64
	       " self-fences, %" PRIu64 " rejoins, %" PRIu64 " fencings, %" PRIu64
	       " corosyncs ended for a stale vote, %" PRIu64
	       " nodes went on without the disk, %" PRIu64 " cycles in the startup wait\n"
	       "%sfaults:",
	       prefix, s->elections, s->evictions, s->self_fences, s->rejoins, s->fences,
	       s->killed_corosyncs, s->outage_mode_entries, s->outdated_cycles, prefix);
	for (unsigned i = 0; i < SIM_F_COUNT; i++)
		printf("%s %" PRIu64 " %s", i ? "," : "", s->fault[i],
		       sim_fault_text((enum sim_fault)i));
	printf("\n");
	sim_exceptions_report(s, prefix);
}
