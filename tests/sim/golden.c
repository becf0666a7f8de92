/* SPDX-License-Identifier: BSD-3-Clause */
/* Runs each traced scenario and compares its trace, byte for byte, with the file of the same name
 * in tests/sim/traces. `make traces` rewrites the files. The first paragraph of each file is a
 * handwritten introduction and is preserved. */
#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

#include "sim.h"

/* ---- Setting up a traced scenario ---- */

struct sim_setup sim_traced_setup(uint32_t nodes)
{
	struct sim_setup s = sim_stage_setup(nodes);

	s.no_randomness = true;
	return s;
}

struct sim_setup sim_traced_default_times(uint32_t nodes)
{
	struct sim_setup s = sim_stage_default_times(nodes);

	s.no_randomness = true;
	return s;
}

void sim_traced_empty(struct sim_world *w, struct sim_setup setup)
{
	sim_stage_empty(w, setup);
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		w->node[i].latency = 800 + 100 * i;
		w->node[i].latency_spread = 0;
	}
}

void sim_traced_boot(struct sim_world *w, sim_set machines)
{
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		if (machines >> i & 1)
			sim_push(w, w->now + i * w->interval_us / 6, SIM_EV_BOOT, i, 0,
				 w->node[i].power_gen);
	}
}

void sim_traced_begin(struct sim_world *w, struct sim_setup setup)
{
	sim_traced_empty(w, setup);
	sim_traced_boot(w, (1u << setup.nodes) - 1);
	EXPECT(sim_stage_until(w, 60, sim_stage_settled), "the cluster does not start");
	sim_run(w, (w->now / w->interval_us + 5) * w->interval_us);
	w->trace.origin = w->now;
	w->trace.origin_line = w->trace.count;
}

/* ---- Formatting the trace ---- */

static void put_setup(FILE *to, const struct sim_world *w)
{
	const struct sim_setup *s = &w->setup;

	fprintf(to,
		"%u nodes with one vote each, %u votes of the quorum device, quorum %u.\n"
		"interval %u ms, tko %u, tko_up %u, upgrade_wait %u, master_wait %u; token %u ms%s.\n"
		"Equal events of several nodes within one interval share the line of the first.\n\n",
		s->nodes, w->device_votes, w->quorum, s->timings.interval_ms, s->timings.tko,
		s->timings.tko_up, s->timings.upgrade_wait, s->timings.master_wait, s->token_ms,
		s->explicit_timings ? "; interval and tko are set explicitly" : "");
}

static const char *role_text(const struct sim_node *n)
{
	if (n->exited)
		return "qdiskd has ended";
	if (!n->running)
		return "qdiskd does not run";
	if (n->paused)
		return "qdiskd is stalled";
	switch (n->d.engine.state.role) {
	case QD_STATE_NONE:
		return "state none";
	case QD_STATE_EVICTED:
		return "evicted";
	case QD_STATE_INIT:
		return "initializing";
	case QD_STATE_RUN:
		return "running";
	case QD_STATE_MASTER:
		return "master";
	}
	return "?";
}

static void put_ending(FILE *to, const struct sim_world *w)
{
	fprintf(to, "\nIn the end:\n");
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		const struct sim_node *n = &w->node[i];

		fprintf(to, "  node %u: ", n->id);
		if (!n->on) {
			fprintf(to, "switched off\n");
			continue;
		}
		fprintf(to, "%s, %s; corosync %s", role_text(n),
			n->co.cast ? "casts the vote" : "does not vote",
			!n->co.up		 ? "does not run"
			: n->co.reported_quorate ? "quorate with {"
						 : "NOT quorate with {");
		for (uint32_t id = 1, many = 0; n->co.up && id <= QD_NODE_MAX; id++) {
			if (qd_has(n->co.reported_view, id))
				fprintf(to, many++ ? ",%u" : "%u", id);
		}
		fprintf(to, n->co.up ? "}\n" : "\n");
	}
}

static char *file_text(const char *folder, const struct sim_scenario *scenario, char path[500])
{
	FILE *from;
	char *text = NULL;
	size_t size = 0;

	assert(snprintf(path, 500, "%s/%s.txt", folder, scenario->name) < 500);
	from = fopen(path, "r");
	if (!from)
		return NULL;
	if (getdelim(&text, &size, '\0', from) < 0) {
		free(text);
		text = NULL;
	}
	(void)fclose(from); /* read only */
	return text;
}

/* Run the scenario and return the content of its trace file, which the caller must free. The first
 * paragraph is copied from `expected`, which may be NULL. */
static char *trace_text(struct sim_world *w, const struct sim_scenario *scenario,
			const char *expected, const char **ret_reason)
{
	const char *end = expected ? strstr(expected, "\n\n") : NULL;
	char *text = NULL;
	size_t size;
	FILE *to = open_memstream(&text, &size);

	assert(to);
	*ret_reason = sim_scenario_run(w, scenario);
	if (!*ret_reason && w->check.failed)
		*ret_reason = w->check.text;
	fprintf(to, "%.*s\n\n", end ? (int)(end - expected) : 0, end ? expected : "");
	put_setup(to, w);
	sim_trace_write(w, to);
	put_ending(to, w);
	assert(fclose(to) == 0);
	return text;
}

/* ---- Files ---- */

static bool write_one(struct sim_world *w, const char *folder, const struct sim_scenario *scenario)
{
	const char *reason;
	char path[500];
	char *expected = file_text(folder, scenario, path),
	     *text = trace_text(w, scenario, expected, &reason);
	FILE *to = reason ? NULL : fopen(path, "w");
	bool good = to && fputs(text, to) >= 0;

	if (to && fclose(to) != 0)
		good = false;
	if (!good)
		fprintf(stderr, "%s: %s\n", path, reason ? reason : strerror(errno));
	free(expected);
	free(text);
	return good;
}

int sim_golden_write(struct sim_world *w, const char *folder)
{
	bool good = true;

	for (const struct sim_scenario *scenario = sim_scenarios; scenario;
	     scenario = scenario->next)
		good = (!scenario->traced || write_one(w, folder, scenario)) && good;
	return good ? 0 : 1;
}

/* Print the first line that differs. */
static void put_difference(const char *expected, const char *actual)
{
	unsigned line = 1;
	size_t a, b;

	for (;; line++) {
		a = strcspn(expected, "\n");
		b = strcspn(actual, "\n");
		if (a != b || memcmp(expected, actual, a) != 0 || !expected[a] || !actual[b])
			break;
		expected += a + 1;
		actual += b + 1;
	}
	printf("# line %u\n# kept: %.*s\n# told: %.*s\n", line, (int)a, expected, (int)b, actual);
}

const char *sim_golden_check(struct sim_world *w, const char *folder,
			     const struct sim_scenario *scenario)
{
	const char *reason;
	char path[500];
	char *expected = file_text(folder, scenario, path),
	     *actual = trace_text(w, scenario, expected, &reason);

	if (!reason && !expected) {
		reason = "its file cannot be read";
	} else if (!reason && strcmp(actual, expected) != 0) {
		put_difference(expected, actual);
		reason = "it differs; if that is meant: make traces, and read what changed";
	}
	free(actual);
	free(expected);
	return reason;
}

static bool scenario_exists(const char *file)
{
	for (const struct sim_scenario *scenario = sim_scenarios; scenario;
	     scenario = scenario->next) {
		size_t length = strlen(scenario->name);

		if (scenario->traced && strncmp(file, scenario->name, length) == 0 &&
		    strcmp(file + length, ".txt") == 0)
			return true;
	}
	return false;
}

bool sim_golden_files(const char *folder)
{
	DIR *dir = opendir(folder);
	const struct dirent *entry;
	bool good = dir != NULL;

	while (dir && (entry = readdir(dir)) != NULL) {
		if (entry->d_name[0] == '.' || scenario_exists(entry->d_name))
			continue;
		printf("# %s/%s: no tale of this name\n", folder, entry->d_name);
		good = false;
	}
	if (dir)
		(void)closedir(dir); /* read only */
	return good;
}
