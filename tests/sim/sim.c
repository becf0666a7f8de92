/* SPDX-License-Identifier: BSD-3-Clause */
/* The simulator's main(). See sim.h for an overview and options.c for the command line.
 *
 * The exit status is 0 if there is no violation, 1 if there is one, and 2 for a usage error. */
#include <limits.h>
#include <malloc.h>
#include <stdlib.h>

#include "sim.h"

static int run(struct sim_world *w, const struct sim_options *o)
{
	switch (o->mode) {
	case SIM_SEEDS:
		return sim_seeds(w, o);
	case SIM_TAP:
		return sim_tap(w, o);
	case SIM_WRITE_TRACES:
		return sim_golden_write(w, o->traces);
	case SIM_SCENARIO:
		return sim_scenario(w, o->scenario);
	}
	return 2;
}

int main(int argc, char **argv)
{
	struct sim_options o;
	struct sim_world *w;
	int status;

	if (!sim_options_parse(argc, argv, &o))
		return sim_options_usage(argv[0]);
	/* Never shrink the heap. Releasing and reacquiring pages would take a third of the run
	 * time. */
	(void)mallopt(M_TRIM_THRESHOLD, INT_MAX);
	(void)mallopt(M_MMAP_THRESHOLD, INT_MAX);
	(void)mallopt(M_TOP_PAD, 64 << 20);
	w = aligned_alloc(_Alignof(struct sim_world), sizeof(*w));
	if (!w) {
		perror("sim");
		return 1;
	}
	memset(w, 0, sizeof(*w));
	status = run(w, &o);
	free(w);
	return status;
}
